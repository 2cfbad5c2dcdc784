#include "sim/cli/transactions_at.hpp"

#include <fmt/format.h>

#include "engine/base/json_string.hpp"
#include "engine/base/time_text.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/trace/stable_offset.hpp"

namespace logarium::cli {

TransactionsAt::TransactionsAt(const trace::RunInfo& info, const trace::View& view)
    : info_(info), view_(view) {
  if (view.transactional_ids().by_ref.empty()) return;
  const scenario::ReadResult read =
      scenario::read(info.scenario, info.scenario_name, scenario::Naming::kOpen);
  if (read.ok()) {
    for (const std::string& id : scenario::transactional_ids(read.model)) {
      names_[transaction_ref(id)] = id;
    }
  }
  // A client that joins later has its own name for a transactional id.
  for (const trace::NodeInfo& node : info.nodes) names_[transaction_ref(node.name)] = node.name;
  for (const auto& [ref, id] : view.transactional_ids().by_ref) by_name_[name_of(ref)] = &id;
}

std::string TransactionsAt::name_of(TransactionRef ref) const {
  const auto at = names_.find(ref);
  return at == names_.end() ? fmt::format("{:016x}", ref.value()) : at->second;
}

std::string TransactionsAt::open_in(const trace::PartitionView& partition,
                                    const trace::LogView& log) const {
  std::string out;
  for (const auto& [producer, range] : log.transactions.open) {
    const trace::TransactionalIdView* id = view_.transactional_ids().find(producer);
    out += fmt::format(
        "      transaction open from {} since {} s: {}producer id {}, epoch {}{}\n",
        range.first.value(), in_seconds(range.began), id == nullptr ? "" : name_of(id->ref) + ", ",
        producer.value(), range.epoch.value(),
        trace::hangs(view_, partition, range) ? "; hanging: no coordinator knows of it" : "");
  }
  return out;
}

std::string TransactionsAt::text() const {
  std::string out = by_name_.empty() ? "" : "transactions\n";
  for (const auto& [name, id] : by_name_) {
    out += fmt::format(
        "  {:<16} {} since {} s, producer id {}, epoch {}, partitions {}, coordinator {}\n", name,
        trace::state_name(id->state), in_seconds(id->since), id->producer.value(),
        id->epoch.value(), id->partitions, info_.nodes[id->coordinator].name);
  }
  return out;
}

std::string TransactionsAt::json() const {
  std::string out;
  for (const auto& [name, id] : by_name_) {
    out += fmt::format(
        "{}{{ \"transactional_id\": {}, \"state\": {}, \"producer_id\": {}, "
        "\"producer_epoch\": {}, \"coordinator\": {} }}",
        out.empty() ? "" : ", ", json_quoted(name), json_quoted(trace::state_name(id->state)),
        id->producer.value(), id->epoch.value(), json_quoted(info_.nodes[id->coordinator].name));
  }
  return "[" + out + "]";
}

}  // namespace logarium::cli
