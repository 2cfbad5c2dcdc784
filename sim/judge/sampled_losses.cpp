#include "sim/judge/sampled_losses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "sim/scenario/sample.hpp"

namespace logarium::run {
namespace {

using checkers::LossEvent;

// Whether the replica became leader after this failure, before it had caught up.
bool leads_after(const FailoverLog& log, PartitionRef partition, const LossEvent& damage) {
  const NodeId id = *damage.replica;
  const auto back = std::ranges::find_if(log.brokers(), [&](const auto& change) {
    return change.broker == id && change.registered && change.event > damage.cause.event;
  });
  if (back == log.brokers().end()) return false;
  bool in_isr = false;
  for (const FailoverLog::IsrChange& change : log.of(partition)) {
    const bool was_in_isr = std::exchange(in_isr, std::ranges::count(change.isr, id) > 0);
    if (change.event < back->event || !change.leader) continue;
    if (change.leader == id) return true;
    if (in_isr && !was_in_isr) return false;
  }
  // In ZooKeeper mode a leader that returns at once may stay in its epoch.
  return log.of(partition).back().leader == id;
}

// Empty if each leader had the committed records of the one before it.
std::string_view risky_election(const Run& run, const checkers::PartitionState& partition) {
  // The machine of a crashed process may lose power later, which leaves no event of its own.
  const bool power_losses = run.world().fault_counts().of(world::FaultKind::kPowerLoss) > 0;
  for (const LossEvent& loss : partition.losses) {
    if (loss.kind == LossEvent::Kind::kUncleanElection) return "had an unclean election";
    const bool damages = loss.kind == LossEvent::Kind::kPowerLoss ||
                         loss.kind == LossEvent::Kind::kWipe ||
                         (loss.kind == LossEvent::Kind::kUncleanStop && power_losses);
    if (damages && leads_after(run.milestones().failovers(), partition.ref, loss))
      return "went on with a replica that may have lost data";
  }
  return {};
}

}  // namespace

std::vector<PossibleLoss> possible_losses(const Run& run) {
  if (run.plan().model.sample == 1) return {};
  std::map<std::string_view, bool> has_acks_one;  // by topic that is written to
  for (const scenario::Client& client : run.plan().model.clients) {
    if (!client.topic.empty()) has_acks_one[client.topic] |= scenario::has_acks_one(client);
  }
  std::map<std::string, PossibleLoss> found;
  for (const checkers::PartitionState& partition : run.suite().state().partitions()) {
    const std::string& topic = partition.promise.name;
    if (!has_acks_one.contains(topic) || partition.leader_epoch.value() < 0) continue;
    const bool known = found.contains(topic);
    if (known && !found.at(topic).acks_one) continue;
    const std::string_view election = risky_election(run, partition);
    if (election.empty() && (known || !has_acks_one.at(topic) || partition.leader_changes == 0))
      continue;
    const std::string text = fmt::format(
        "{}-{} {}, and the sample may miss a loss; run with --sample 1", topic,
        partition.ref.partition.value(),
        election.empty() ? "changed its leader under a producer with acks=1" : election);
    found[topic] = {topic, {.what = text, .of_possible_loss = true}, election.empty()};
  }
  std::vector<PossibleLoss> out;
  for (auto& [topic, loss] : found) out.push_back(std::move(loss));
  return out;
}

}  // namespace logarium::run
