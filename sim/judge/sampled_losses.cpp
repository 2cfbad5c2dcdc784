#include "sim/judge/sampled_losses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <utility>

#include "sim/scenario/config_names.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/sample_resolution.hpp"
#include "sim/scenario/servers.hpp"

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

// A broker that is down is fenced, with or without records.
bool hinders_followers(const Run& run, const scenario::Realised& fired) {
  namespace faults = scenario::faults;
  const scenario::Action& action = run.plan().model.faults[fired.fault].action;
  const auto has_broker = [&brokers = run.driver().roster().brokers](const auto& nodes) {
    return std::ranges::find_first_of(nodes, brokers) != nodes.end();
  };
  const auto* messages = action.as<faults::MessageSelection>();
  if (messages == nullptr && action.as<faults::BetweenNodes>() == nullptr) {
    const std::string_view name = action.descriptor().name;
    return (name == "pause" || name == "slow node" || name == "disk slow") &&
           has_broker(fired.nodes);
  }
  // A side that is left out is everybody else.
  return (messages == nullptr || messages->api.empty() || messages->api == "Fetch") &&
         (action->from.empty() || has_broker(fired.from)) &&
         (action->receivers().empty() || has_broker(fired.to) || has_broker(fired.nodes));
}

// Whether a fault may have kept a follower behind in the exact run, but not in the sample, whose
// records are too rare. An empty topic stands for any.
bool may_hide_lag(const Run& run, const std::string& topic) {
  const scenario::Model& model = run.plan().model;
  const Duration lag_time = milliseconds(
      scenario::config_number(scenario::common_broker_config(model.cluster),
                              scenario::ConfigKind::kServer, "replica.lag.time.max.ms"));
  return std::ranges::any_of(run.driver().realised(),
                             [&run](const auto& one) { return hinders_followers(run, one); }) &&
         scenario::resolution_of(model, topic).spacing > std::min(seconds(1), lag_time / 10);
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
  const bool needs_followers = partition.promise.unclean_leader_election || power_losses ||
                               run.world().fault_counts().of(world::FaultKind::kWipe) > 0;
  if (partition.leader_changes > 0 && needs_followers && may_hide_lag(run, partition.promise.name))
    return "changed its leader, and has too few simulated records to show followers falling behind";
  return {};
}

// A fault or setting that makes replication depend on the number of batches; else empty.
std::string_view replication_bottleneck(const Outcome& outcome, const scenario::Model& model) {
  const auto had = [&outcome](const char* count) { return outcome.counts.at(count) > 0; };
  if (had("disk slow")) return "a disk was slow";
  if (had("disk full")) return "a disk was full";
  if (had("loss")) return "messages were lost";
  if (had("delay") || had("bandwidth")) return "a link was slow";
  return scenario::tight_for_replication(model);
}

}  // namespace

std::optional<Reason> isr_doubt(const Outcome& outcome, const Run& run, const std::string& name,
                                std::int64_t limit) {
  const scenario::CountName parsed = scenario::parse_count_name(name).value();
  const std::string_view count = parsed.count->name;
  const bool unclean = count == "unclean elections";
  if (outcome.sample == 1 || !(unclean || count == "isr changes" || count == "leader changes"))
    return std::nullopt;
  const auto may_be_unclean = [](const checkers::PartitionState& one) {
    return one.promise.unclean_leader_election && one.leader_changes > 0;
  };
  std::string why;
  if (const auto tight = replication_bottleneck(outcome, run.plan().model); !tight.empty()) {
    why = fmt::format("{}, and a sample has other batches than the exact run", tight);
  } else if (outcome.counts.at(name) <= limit && may_hide_lag(run, parsed.topic) &&
             (!unclean || std::ranges::any_of(run.suite().state().partitions(), may_be_unclean))) {
    why = "a follower falls behind only with the next simulated record";
  } else {
    return std::nullopt;
  }
  return Reason{fmt::format("not judged: \"at most {}\"", scenario::count_text(name, limit)),
                why + "; run with --sample 1"};
}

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
