#include "sim/judge/sampled_losses.hpp"

#include <fmt/format.h>

#include <optional>
#include <set>
#include <string_view>
#include <utility>

namespace logarium::run {
namespace {

// Empty if each leader had the records of the one before it.
std::string_view risky_election(const checkers::PartitionState& partition) {
  using Kind = checkers::LossEvent::Kind;
  std::set<NodeId> damaged;
  std::optional<NodeId> leader;
  for (const checkers::LossEvent& event : partition.losses) {
    if (event.kind == Kind::kPowerLoss || event.kind == Kind::kWipe) damaged.insert(*event.replica);
    if (event.kind == Kind::kUncleanElection) return "had an unclean election";
    const bool last_known = event.kind == Kind::kLastKnownElection;
    if ((event.kind != Kind::kElection && !last_known) || !event.replica) continue;
    // A leader follows itself only if no other replica could take over.
    const bool alone = std::exchange(leader, event.replica) == event.replica;
    if ((alone || last_known) && damaged.contains(*event.replica))
      return "went on with a replica that had lost power or its disk";
  }
  return {};
}

}  // namespace

std::map<std::string, Reason> possible_losses(const Run& run) {
  std::map<std::string, Reason> out;
  if (run.plan().model.sample == 1) return out;
  std::set<std::string_view> written;
  for (const scenario::Client& client : run.plan().model.clients) written.insert(client.topic);
  for (const checkers::PartitionState& partition : run.suite().state().partitions()) {
    const std::string& topic = partition.promise.name;
    if (topic.empty() || !written.contains(topic) || out.contains(topic)) continue;
    const std::string_view election = risky_election(partition);
    if (election.empty()) continue;
    out[topic] = {fmt::format("{}-{} {}, and the sample may miss a loss; run with --sample 1",
                              topic, partition.ref.partition.value(), election)};
  }
  return out;
}

}  // namespace logarium::run
