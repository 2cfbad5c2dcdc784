#include "sim/run/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/note_values.hpp"
#include "engine/server/server_node.hpp"
#include "engine/txn/coordinator.hpp"
#include "sim/run/counts.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/transfers_application.hpp"

namespace logarium::run {
namespace {

const workload::TransfersApplication* transfers_at(const world::World& world,
                                                   world::NodeIndex client) {
  return dynamic_cast<const workload::TransfersApplication*>(world.application(client));
}

void add_outcomes(std::map<std::string, std::int64_t>& out, const Run& run) {
  // In the order of note::TransactionOutcome.
  constexpr std::array<std::string_view, 4> kOutcomes = {"aborted", "committed", "fenced",
                                                         "unknown"};
  std::array<std::int64_t, kOutcomes.size()> all{};
  std::array<std::int64_t, kOutcomes.size()> transfers{};
  for (const world::NodeIndex client : run.driver().roster().clients) {
    const auto* history = run.world().application(client)->transaction_history();
    if (history == nullptr) continue;
    for (const workload::TransactionOp& op : history->ended()) {
      ++all[static_cast<std::size_t>(op.learned)];
      if (op.amount > 0) ++transfers[static_cast<std::size_t>(op.learned)];
    }
  }
  for (std::size_t i = 0; i < kOutcomes.size(); ++i) {
    out[fmt::format("{} transactions", kOutcomes[i])] = all[i];
    const bool decided = i <= static_cast<std::size_t>(note::TransactionOutcome::kCommitted);
    if (decided) out[fmt::format("{} transfers", kOutcomes[i])] = transfers[i];
  }
}

// What the read_committed consumers of the topic have read; empty when there is none.
std::optional<std::set<workload::Uid>> audited_in(const Run& run, const std::string& topic) {
  std::optional<std::set<workload::Uid>> read;
  for (const auto& [node, index] : run.driver().roster().client_of) {
    if (!scenario::audits(run.plan().model.clients[index], topic)) continue;
    if (!read) read.emplace();
    for (const workload::Uid uid : history_of(run, node)->uids()) read->insert(uid);
  }
  return read;
}

// Acknowledged inputs below where the copiers have read. They may never have been given some, as
// after a reset to the latest offset.
void add_passed_inputs(std::map<workload::Uid, std::int64_t>& out, const Run& run,
                       const std::vector<world::NodeIndex>& copiers) {
  std::map<PartitionRef, Offset> reached;
  for (const world::NodeIndex node : copiers) {
    const workload::History& history = *history_of(run, node);
    for (const workload::PollOp& poll : history.polls()) {
      Offset& next = reached[history.partitions()[poll.partition]];
      next = std::max(next, poll.next);
    }
  }
  const checkers::ClusterState& state = run.suite().state();
  for (const world::NodeIndex node : run.driver().roster().clients) {
    const workload::History* history = history_of(run, node);
    if (history == nullptr) continue;
    for (const workload::SendOp& send : history->sends()) {
      if (send.outcome != workload::SendOutcome::kAcked || !send.offset ||
          send.partition == workload::SendOp::kNoPartition)
        continue;
      const auto next = reached.find(history->partitions()[send.partition]);
      if (next == reached.end() || *send.offset >= next->second) continue;
      const checkers::PartitionState& partition = *state.find(next->first);
      const bool visible = *send.offset >= partition.compacted_below &&
                           state.transactions().outcome_at(partition, *send.offset) ==
                               note::TransactionOutcome::kCommitted;
      if (visible) out.try_emplace(send.uid, 0);
    }
  }
}

// For each input that the copiers were given or passed, how many of its outputs are among `read`.
std::map<workload::Uid, std::int64_t> outputs_by_input(const Run& run,
                                                       const std::vector<world::NodeIndex>& copiers,
                                                       const std::set<workload::Uid>& read) {
  std::map<workload::Uid, std::int64_t> out;
  add_passed_inputs(out, run, copiers);
  for (const world::NodeIndex node : copiers) {
    const workload::Application& copier = *run.world().application(node);
    for (const workload::Uid input : copier.history()->uids()) out.try_emplace(input, 0);
    for (const workload::SendOp& send : copier.history()->sends()) {
      if (read.contains(send.uid)) ++out[copier.copy_history()->input_of(send.uid)];
    }
  }
  return out;
}

void add_copies(std::map<std::string, std::int64_t>& out, const Run& run) {
  out["inputs lost"] = 0;
  out["inputs doubled"] = 0;
  for (const auto& [group, members] : run.driver().roster().members) {
    const workload::CopyHistory* copies = run.world().application(members.front())->copy_history();
    if (copies == nullptr) continue;
    const auto read = audited_in(run, copies->to);
    if (!read) continue;
    std::int64_t lost = 0;
    std::int64_t doubled = 0;
    for (const auto& [input, outputs] : outputs_by_input(run, members, *read)) {
      lost += outputs == 0 ? 1 : 0;
      doubled += outputs > 1 ? 1 : 0;
    }
    for (const std::string& where : {std::string(), " in " + copies->to}) {
      out["inputs lost" + where] += lost;
      out["inputs doubled" + where] += doubled;
    }
  }
}

}  // namespace

bool makes_transfers(const world::World& world, world::NodeIndex client) {
  return transfers_at(world, client) != nullptr;
}

std::string transactions_missing(const world::World& world, const scenario::Driver& driver,
                                 const checkers::ClusterState& state) {
  // A quorum that alone was healed may leave a transactional id without its coordinator.
  if (driver.plan().heal == scenario::HealKind::kQuorum) return {};
  for (const world::NodeIndex client : driver.roster().clients) {
    const workload::TransfersApplication* transfers = transfers_at(world, client);
    if (transfers == nullptr || transfers->done()) continue;
    return world.name(client) +
           (transfers->restoring() ? " still restores its balances" : " is still at work");
  }
  for (const world::NodeIndex broker : driver.roster().brokers) {
    const auto* server = dynamic_cast<const server::ServerNode*>(world.node(broker));
    const txn::Coordinator* coordinator = server == nullptr ? nullptr : server->transactions();
    if (coordinator == nullptr || coordinator->at_rest()) continue;
    return world.name(broker) +
           " coordinates a transaction that has not ended (one without a producer lasts for its "
           "transaction.timeout.ms)";
  }
  // A coordinator that has forgotten a transaction is at rest, too. The logs know better.
  for (const checkers::PartitionState& partition : state.partitions()) {
    const checkers::PartitionLedger& ledger = state.transactions().of(partition);
    if (!ledger.unfinished.empty())
      return fmt::format("the transaction of \"{}\" has not ended", *ledger.unfinished.begin());
    if (partition.deleted || ledger.open.empty()) continue;
    return fmt::format("a transaction is open in {}-{} from offset {}", partition.promise.name,
                       partition.ref.partition.value(),
                       state.transactions().stable_end(partition).value());
  }
  return {};
}

void add_transaction_counts(std::map<std::string, std::int64_t>& out, const Run& run) {
  add_outcomes(out, run);
  add_copies(out, run);
}

}  // namespace logarium::run
