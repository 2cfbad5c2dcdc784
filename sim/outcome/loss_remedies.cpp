#include "sim/outcome/loss_remedies.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "engine/txn/records.hpp"
#include "sim/checkers/loss_judgement.hpp"
#include "sim/checkers/names.hpp"
#include "sim/outcome/failover_replay.hpp"
#include "sim/scenario/faults/admin.hpp"

namespace logarium::run {
namespace {

using checkers::ExplainedLoss;
using checkers::GhostCut;
using checkers::LossEvent;
using checkers::PartitionState;
using checkers::SettingChange;

// Null if no leader's start explains the loss.
const GhostCut* cut_behind(const PartitionState& partition, const ExplainedLoss& loss) {
  const GhostCut* out = nullptr;
  for (const GhostCut& cut : partition.cuts) {
    if (!cut.judgement.facts || cut.judgement.reason != loss.explanation) continue;
    if (cut.event == loss.event || (out == nullptr && cut.from < loss.next)) out = &cut;
  }
  return out;
}

Durability durability_at(const checkers::ClusterState& state, const PartitionState& partition,
                         const GhostCut& cut) {
  Durability out{cut.judgement.facts->unclean_enabled, cut.judgement.facts->min_isr,
                 state.has_elr()};
  for (std::size_t i = entries_below(cut.lost, cut.from); i < cut.lost.size() && out.acks_all;
       ++i) {
    const checkers::ContentNumber sent = cut.lost[i].sent;
    if (sent != checkers::kNoContent)
      out.acks_all = state.node(state.sends().at(partition.ref, sent).producer).acks != 1;
  }
  return out;
}

// The smaller changes come first. A min ISR that one stopped broker undercuts comes last.
std::vector<Durability> safer_than(const Durability& now, std::int64_t replication_factor) {
  std::vector<Durability> out;
  for (const bool acks_all : std::set{now.acks_all, true}) {
    for (const bool elr : std::set{now.elr, true}) {
      for (std::int64_t min_isr = now.min_isr; min_isr <= replication_factor; ++min_isr) {
        for (const bool unclean : std::set{now.unclean_elections, false})
          out.push_back({unclean, min_isr, elr, acks_all});
      }
    }
  }
  std::ranges::stable_sort(out, {}, [&](const Durability& one) {
    return std::pair(one.min_isr > now.min_isr && one.min_isr == replication_factor,
                     (one.unclean_elections != now.unclean_elections) +
                         (one.min_isr != now.min_isr) + (one.elr != now.elr) +
                         (one.acks_all != now.acks_all));
  });
  return out;
}

bool destroys_records(const LossEvent& loss) {
  return loss.kind == LossEvent::Kind::kPowerLoss || loss.kind == LossEvent::Kind::kWipe;
}

struct Remedy {
  Durability settings;
  bool complete = false;  // it keeps all records of the cut
  std::int64_t kept = 0;
};

std::optional<Remedy> remedy_for(const Run& run, const PartitionState& partition,
                                 const GhostCut& cut, const Durability& now) {
  const ReplayedLoss lost = replay_loss(run, partition, cut, now, now).value_or(ReplayedLoss{});
  if (lost.of_cut == 0) {
    // While no replica loses stored data, only an unclean election loses committed records.
    const auto interferes = [&cut](const LossEvent& one) {
      return destroys_records(one) && one.cause.event >= cut.oldest_write;
    };
    if (!now.unclean_elections || !cut.judgement.facts->failure.empty() ||
        std::ranges::any_of(partition.losses, interferes))
      return std::nullopt;
    return Remedy{{false, now.min_isr, now.elr, now.acks_all}, true};
  }
  std::vector<Remedy> all;
  std::int64_t most = 0;
  for (const Durability& one : safer_than(now, cut.judgement.facts->replication_factor)) {
    const ReplayedLoss left = *replay_loss(run, partition, cut, now, one);
    all.push_back(
        {one, left.of_cut == 0, std::min(lost.all - left.all, lost.of_cut - left.of_cut)});
    most = std::max(most, all.back().kept);
  }
  // A smaller gain is within the replay's error.
  const std::int64_t margin = lost.of_cut / 10;
  const auto found = std::ranges::find_if(
      all, [&](const Remedy& one) { return one.kept > margin && one.kept >= most - margin; });
  return found == all.end() ? std::nullopt : std::optional(*found);
}

std::string blame_text(const checkers::LossFacts& facts, const Durability& now,
                       const Remedy& remedy, std::string_view cluster) {
  const bool min_isr = remedy.settings.min_isr != now.min_isr, elr = remedy.settings.elr != now.elr;
  const bool unclean = remedy.settings.unclean_elections != now.unclean_elections;
  std::string out = checkers::unclean_text(unclean ? "unclean.leader.election.enable=true"
                                                   : "an unclean election");
  if (unclean && !min_isr && !elr && remedy.complete) return out;
  if (!facts.failure.empty()) out = unclean ? out + ", and " + facts.failure : facts.failure;
  if (min_isr && elr) {
    return fmt::format(
        "{}; preventing that takes a higher min.insync.replicas and ELR (KIP-966), which {} lacks",
        out, cluster);
  }
  if (elr) {
    return fmt::format("{}; {} has no ELR (KIP-966), so min.insync.replicas does not prevent that",
                       out, cluster);
  }
  if (min_isr) {
    return fmt::format("{}; min.insync.replicas={} {}", out, now.min_isr,
                       checkers::tolerates_text(facts.failure.empty() ? 1 : now.min_isr));
  }
  return facts.limit.empty() ? out : out + "; " + facts.limit;
}

SettingChange all_acks() { return {"client:", "acks", "1", "all"}; }

// Whether the scenario has configs of its own for the topic.
bool is_listed(const scenario::Model& model, const std::string& topic) {
  const auto is_it = [&topic](const scenario::Topic& one) {
    return one.name == topic && !one.implied;
  };
  return std::ranges::any_of(model.topics, is_it) ||
         std::ranges::any_of(model.faults, [&](const scenario::Fault& fault) {
           const auto* created = fault.action.as<scenario::faults::CreateTopic>();
           return created != nullptr && is_it(created->topic);
         });
}

SettingChange sync_each_append(const scenario::Model& model, const std::string& topic) {
  if (!is_listed(model, topic)) return {"broker:", "log.flush.interval.messages", "", "1"};
  return {fmt::format("topic:{}:", topic), "flush.messages", "", "1"};
}

std::vector<SettingChange> changes_between(const Durability& now, const Durability& safer,
                                           const scenario::Model& model, const std::string& topic) {
  const bool listed = is_listed(model, topic);
  const std::string scope = listed ? fmt::format("topic:{}:", topic) : "broker:";
  std::vector<SettingChange> out;
  if (safer.unclean_elections != now.unclean_elections)
    out.push_back({scope, "unclean.leader.election.enable", "true", "false"});
  if (safer.min_isr != now.min_isr) {
    out.push_back({scope,
                   !listed && topic == txn::kStateTopic ? "transaction.state.log.min.isr"
                                                        : "min.insync.replicas",
                   std::to_string(now.min_isr), std::to_string(safer.min_isr)});
  }
  if (safer.elr != now.elr && model.cluster.has_zookeeper())
    out.push_back({"", "metadata", "zookeeper", "kraft"});
  if (safer.elr != now.elr && !model.cluster.elr) out.push_back({"", "elr", "false", "true"});
  if (safer.acks_all != now.acks_all) out.push_back(all_acks());
  return out;
}

// Whether the loss was a failure that was not over at the cut.
bool is_cause(const LossEvent& loss, const GhostCut& cut) {
  return destroys_records(loss) &&
         std::ranges::count(cut.judgement.causes, loss.cause.event, &checkers::Cause::event) > 0;
}

// Whether the new leader had written all of the records, and lacks them only for want of a sync.
bool lost_unsynced(const PartitionState& partition, const GhostCut& cut) {
  bool unsynced = false;
  for (const LossEvent& loss : partition.losses) {
    if (loss.replica != cut.leader || !is_cause(loss, cut)) continue;
    if (loss.kind == LossEvent::Kind::kWipe) return false;
    unsynced = unsynced || (loss.from <= cut.from && loss.held >= cut.to);
  }
  return unsynced;
}

// A replica that was down when the leader started shows only later what it has kept.
std::vector<std::string> survivors_of(const PartitionState& partition, const GhostCut& cut) {
  std::vector<std::string> out;
  for (auto [id, end] : cut.judgement.facts->copies) {
    bool powerless = false;
    for (const LossEvent& loss : partition.losses) {
      if (loss.replica != id) continue;
      if (loss.cause.event < cut.event) {
        if (is_cause(loss, cut)) powerless = true;
        if (loss.kind == LossEvent::Kind::kRecoveryCut) powerless = false;
        continue;
      }
      if (powerless && loss.kind == LossEvent::Kind::kRecoveryCut) end = std::min(end, loss.from);
      break;
    }
    if (end > cut.from) out.push_back(checkers::name_of(id));
  }
  return out;
}

std::string last_copy_text(const PartitionState& partition, const GhostCut& cut) {
  if (const auto survivors = survivors_of(partition, cut); !survivors.empty()) {
    return fmt::format("{} still had some of the records, but {} not elected",
                       fmt::join(survivors, survivors.size() > 2 ? ", " : " and "),
                       survivors.size() == 1 ? "was" : "were");
  }
  const LossEvent* last = nullptr;
  for (const LossEvent& loss : partition.losses) {
    const bool takes = loss.kind == LossEvent::Kind::kWipe || loss.from <= cut.from;
    if (is_cause(loss, cut) && takes && loss.held > cut.from) last = &loss;
  }
  if (last == nullptr) return {};
  return fmt::format(
      "the last copy was destroyed when {}{}", last->cause.text,
      last->kind == LossEvent::Kind::kWipe ? "" : " before it had synced the records");
}

}  // namespace

void add_remedies(Outcome& outcome, const Run& run) {
  const checkers::ClusterState& state = run.suite().state();
  for (ExplainedLoss& loss : outcome.explained) {
    if (loss.acks_one) loss.remedy = {all_acks()};
    const PartitionState* partition = state.find(loss.partition);
    const GhostCut* cut = partition == nullptr ? nullptr : cut_behind(*partition, loss);
    if (cut == nullptr) continue;
    const Durability now = durability_at(state, *partition, *cut);
    const std::optional<Remedy> remedy = remedy_for(run, *partition, *cut, now);
    if (!remedy) {
      loss.advice = last_copy_text(*partition, *cut);
      if (!lost_unsynced(*partition, *cut)) continue;
      loss.remedy = {sync_each_append(run.plan().model, partition->promise.name)};
      loss.advice += fmt::format("{}to prevent it: {}, which syncs every append",
                                 loss.advice.empty() ? "" : "; ", changes_text(loss.remedy));
      continue;
    }
    loss.explanation = blame_text(*cut->judgement.facts, now, *remedy,
                                  state.has_zookeeper() ? "ZooKeeper mode" : "the cluster");
    loss.remedy = changes_between(now, remedy->settings, run.plan().model, partition->promise.name);
    // KRaft fences brokers at other times than ZooKeeper.
    const bool guessed = state.has_zookeeper() && remedy->settings.elr;
    loss.advice = fmt::format("{}: {}",
                              guessed            ? "this may help"
                              : remedy->complete ? "to prevent it"
                                                 : "to reduce it",
                              changes_text(loss.remedy));
    const bool needs_all = remedy->settings.min_isr > now.min_isr &&
                           remedy->settings.min_isr == cut->judgement.facts->replication_factor;
    if ((needs_all || !remedy->complete) && lost_unsynced(*partition, *cut)) {
      loss.advice +=
          fmt::format("; or to prevent it: {}, which syncs every append",
                      changes_text({sync_each_append(run.plan().model, partition->promise.name)}));
    }
  }
}

std::vector<std::string> set_options(const std::vector<SettingChange>& changes) {
  std::vector<std::string> out;
  for (const SettingChange& one : changes)
    out.push_back(fmt::format("{}{}={}", one.scope, one.name, one.to));
  return out;
}

std::string changes_text(const std::vector<SettingChange>& changes) {
  std::vector<std::string> parts;
  for (const SettingChange& one : changes) {
    std::string part = fmt::format("{}={}", one.name, one.to);
    if (std::ranges::count(parts, part) == 0) parts.push_back(std::move(part));
  }
  if (parts.size() < 2) return parts.empty() ? "" : parts.front();
  return fmt::format("{} together with {}", parts.front(),
                     fmt::join(parts.begin() + 1, parts.end(), " and "));
}

}  // namespace logarium::run
