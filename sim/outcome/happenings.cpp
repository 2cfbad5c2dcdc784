#include "sim/outcome/happenings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string>

#include "sim/outcome/refusals.hpp"
#include "sim/scenario/faults/network.hpp"

namespace logarium::run {
namespace {

std::string partitions_in(const Milestones::Entry& entry, const Outcome& outcome) {
  constexpr std::size_t kTopicsShown = 2;
  std::map<std::string, std::vector<std::int32_t>> topics;
  for (const PartitionRef ref : entry.partitions)
    topics[topic_name(outcome, ref.topic)].push_back(ref.partition.value());
  if (topics.size() > kTopicsShown) {
    return fmt::format("{} partitions of {} topics", entry.partitions.size(), topics.size());
  }
  std::vector<std::string> parts;
  for (const auto& [topic, numbers] : topics) parts.push_back(partitions_text(topic, numbers));
  return fmt::format("{}", fmt::join(parts, " and "));
}

std::string text_of(const Milestones::Entry& entry, const Run& run, const Outcome& outcome) {
  using Kind = Milestones::Entry::Kind;
  const std::string node = entry.node ? run.world().name(*entry.node) : "";
  const std::string partitions = partitions_in(entry, outcome);
  switch (entry.kind) {
    case Kind::kFenced:
      if (run.suite().state().has_zookeeper()) {
        return node + (entry.silent ? " is gone: its ZooKeeper session has expired" : " is gone");
      }
      return node + (entry.silent ? " is fenced after broker.session.timeout.ms" : " is fenced");
    case Kind::kUnfenced:
      return node + (run.suite().state().has_zookeeper() ? " is registered" : " is unfenced");
    case Kind::kController:
      return node + " becomes the active controller";
    case Kind::kResigned:
      return node + " is no longer the active controller";
    case Kind::kLeads:
      return fmt::format("{} leads {}", node, partitions);
    case Kind::kLeadsUnclean:
      return fmt::format("{} leads {} after an unclean election", node, partitions);
    case Kind::kLeaderless:
      return "no leader for " + partitions;
    case Kind::kLeftIsr:
      return fmt::format("{} leaves the ISR of {}", node, partitions);
    case Kind::kJoinedIsr:
      return fmt::format("{} joins the ISR of {}", node, partitions);
    case Kind::kReassigned:
      return fmt::format("the reassignment of {} is complete", partitions);
    case Kind::kExited:
      return fmt::format("{} exits: {}", node, entry.detail);
    case Kind::kOffsetsExpired:
      return fmt::format("the committed offsets of {} for {} expire", entry.detail, partitions);
  }
  return {};
}

// A deleted topic that clients still use can come back with the brokers' defaults.
void add_auto_created(const Run& run, std::vector<Happening>& out) {
  if (run.world().options().foreign != nullptr) return;
  const checkers::ClusterState& state = run.suite().state();
  const auto& all = run.history().partitions();
  for (const auto& [ref, partition] : all) {
    if (ref.partition != PartitionIndex(0) || !partition.predecessor ||
        state.is_fuzzed(partition.topic))
      continue;
    if (const auto asked = run.surprises().requested.find(partition.topic);
        asked != run.surprises().requested.end() &&
        asked->second.upper_bound(all.at(*partition.predecessor).created) !=
            asked->second.upper_bound(partition.created))
      continue;
    const auto& assignments = state.find(ref)->assignments;
    if (assignments.empty()) continue;
    out.push_back(
        {partition.created, fmt::format("topic {} is auto-created again with replication factor {} "
                                        "(auto.create.topics.enable)",
                                        partition.topic, assignments.begin()->second.size())});
  }
}

}  // namespace

std::string fault_text(const scenario::Realised& fired, const Run& run) {
  constexpr std::size_t kNodesShown = 4;
  const scenario::Action& action = run.plan().model.faults[fired.fault].action;
  const bool of_nodes =
      !action->target.empty() || action.descriptor().layer == scenario::Descriptor::Layer::kMember;
  const std::vector<NodeIndex>& nodes = of_nodes                ? fired.nodes
                                        : !action->from.empty() ? fired.from
                                                                : fired.to;
  std::string out = action_text(action);
  for (std::size_t i = 0; i < nodes.size() && nodes.size() <= kNodesShown; ++i) {
    out += (i == 0 ? ": " : ", ") + run.world().name(nodes[i]);
  }
  return out;
}

std::vector<Happening> timeline_of(const Run& run, const Outcome& outcome) {
  std::vector<Happening> out;
  if (!outcome.ready) return out;
  const auto& faults = run.driver().realised();
  for (std::size_t i = 0; i < faults.size() && i < Milestones::kEntriesMax; ++i) {
    const Instant at = *outcome.ready + faults[i].at;
    const std::string text = fault_text(faults[i], run);
    out.push_back({at, text, Happening::Kind::kFault});
    // A fault with `count` is over with its last match, usually long before it is removed.
    const scenario::Fault& fault = run.plan().model.faults[faults[i].fault];
    const auto* selection = fault.action.as<scenario::faults::MessageSelection>();
    const bool counted = selection != nullptr && selection->count.greatest() > 0;
    if (!faults[i].lasted || !fault.action.descriptor().can_last() ||
        (counted && !fault.lasts && !fault.until))
      continue;
    std::string end = "end of " + text;
    for (const NodeIndex node : faults[i].kept_down)
      end += fmt::format("; another fault keeps {} down", run.world().name(node));
    for (const NodeIndex node : faults[i].stopping)
      end += fmt::format("; {} starts when its shutdown is over", run.world().name(node));
    out.push_back({at + *faults[i].lasted, end, Happening::Kind::kFault});
  }
  for (const scenario::LateAnswer& late : run.driver().late_answers())
    out.push_back({late.answered, late_answer_text(run, late)});
  for (Milestones::Entry entry : run.milestones().entries()) {
    const auto fuzzed = [&](PartitionRef ref) {
      return run.suite().state().is_fuzzed(topic_name(outcome, ref.topic));
    };
    if (std::erase_if(entry.partitions, fuzzed) > 0 && entry.partitions.empty()) continue;
    out.push_back({entry.at, text_of(entry, run, outcome)});
  }
  add_auto_created(run, out);
  const std::optional<Instant> healed = run.driver().healed_at();
  if (healed && !faults.empty()) {
    out.push_back({*healed,
                   run.plan().heal == scenario::HealKind::kAll
                       ? "all faults end, and producers stop"
                       : "faults end for a majority of the servers, and producers stop",
                   Happening::Kind::kHeal});
    for (const auto& [node, how] : run.driver().unhealed())
      out.push_back({*healed, fmt::format("{} is {} from now on", run.world().name(node), how)});
  }
  std::stable_sort(out.begin(), out.end(),
                   [](const auto& a, const auto& b) { return a.at < b.at; });
  if (out.size() > Milestones::kEntriesMax) out.resize(Milestones::kEntriesMax);
  return out;
}

}  // namespace logarium::run
