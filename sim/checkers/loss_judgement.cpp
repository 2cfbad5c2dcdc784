#include "sim/checkers/loss_judgement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/checkers/names.hpp"

namespace logarium::checkers {
namespace {

bool takes_bytes(const PartitionState& partition, const LossEvent& loss) {
  switch (loss.kind) {
    case LossEvent::Kind::kPowerLoss:
      // It takes what was not synced, and may undo a truncation.
      return loss.from < loss.held || std::ranges::any_of(partition.losses, [&](const auto& one) {
               return one.kind == LossEvent::Kind::kTruncation && one.replica == loss.replica &&
                      one.cause.event < loss.cause.event;
             });
    case LossEvent::Kind::kWipe:
    case LossEvent::Kind::kRecoveryCut:
    case LossEvent::Kind::kMisread:
      return true;
    case LossEvent::Kind::kUncleanStop:
    case LossEvent::Kind::kElection:
    case LossEvent::Kind::kUncleanElection:
    case LossEvent::Kind::kLastKnownElection:
    case LossEvent::Kind::kTruncation:
    case LossEvent::Kind::kRetention:
    case LossEvent::Kind::kDeleteRecords:
      return false;
  }
  return false;
}

// What has happened since the oldest lost record was written, and is not over.
struct Failures {
  std::set<NodeId> damaged;  // lost stored bytes
  std::set<NodeId> hit;      // those of them that protected the records
  std::set<NodeId> stopped;  // protecting replicas that stopped uncleanly, or were hit
  bool unclean = false, last_known = false;  // elections
  std::int64_t outsiders = 0;                // how many of both
  bool leader_shortened = false;             // it protected the records, and lost or truncated some
  std::vector<Cause> causes;
};

// Whether a replica from outside the ISR was elected in an epoch between that of the first lost
// record and that of the cut. It need not have led in that epoch.
bool follows_outsider(const PartitionState& partition, const GhostCut& cut) {
  const std::size_t first = entries_below(cut.lost, cut.from);
  if (first == cut.lost.size()) return false;
  const auto next = partition.outsiders.upper_bound(cut.lost[first].leader_epoch);
  return next != partition.outsiders.end() && next->first <= cut.leader_epoch;
}

Failures failures_before(const PartitionState& partition, const GhostCut& cut) {
  using Kind = LossEvent::Kind;
  Failures out;
  // A deposed leader that is alone in its ISR commits records until it learns of its successor.
  std::uint64_t since = cut.oldest_write;
  const bool deposed = follows_outsider(partition, cut);
  bool pending = false;  // nobody has led since its unclean election
  for (const LossEvent& loss : partition.losses) {
    if (loss.replica != cut.leader || !deposed) continue;
    if (loss.kind == Kind::kUncleanElection) {
      since = std::min(cut.oldest_write, loss.cause.event);
      pending = !loss.over;
    }
    if (loss.kind == Kind::kLastKnownElection && !pending) since = cut.oldest_write;
  }
  for (const LossEvent& loss : partition.losses) {
    const bool stop = loss.kind == Kind::kUncleanStop || loss.kind == Kind::kPowerLoss;
    const bool damages = takes_bytes(partition, loss);
    const bool failure = loss.replica && (damages || stop);
    const bool of_election = loss.kind == Kind::kUncleanElection;
    if (failure && loss.over) continue;
    if (loss.cause.event < (of_election ? since : cut.oldest_write)) {
      // A leader with stale metadata commits with a follower that its restart has made ineligible.
      // A follower that never got the records explains nothing: they had too few copies.
      const ReplicaState* copy =
          stop && !loss.rejoined ? partition.replica(*loss.replica) : nullptr;
      if (copy != nullptr && copy->log_end > cut.from && partition.protection.has(copy->id)) {
        out.stopped.insert(*loss.replica);
        out.causes.push_back(loss.cause);
      }
      continue;
    }
    out.causes.push_back(loss.cause);
    if (loss.over) continue;
    if (failure && damages) out.damaged.insert(*loss.replica);
    if (failure && partition.protection.has(*loss.replica)) {
      out.stopped.insert(*loss.replica);
      if (damages) out.hit.insert(*loss.replica);
    }
    if (loss.replica == cut.leader && (damages || loss.kind == Kind::kTruncation))
      out.leader_shortened = partition.protection.has(cut.leader);
    if (loss.kind == Kind::kUncleanElection || loss.kind == Kind::kLastKnownElection)
      ++out.outsiders;
    out.unclean = out.unclean || loss.kind == Kind::kUncleanElection;
    out.last_known = out.last_known || loss.kind == Kind::kLastKnownElection;
  }
  // The controller may have elected and deposed others before it told of one.
  out.unclean = out.unclean || (out.last_known && partition.promise.unclean_leader_election &&
                                !partition.untold.empty());
  return out;
}

std::string lost_data_text(std::size_t replicas) {
  return fmt::format("{} lost data that {} had stored", replicas_text(replicas),
                     replicas == 1 ? "it" : "they");
}

// The replicas that had some of the lost records when they stopped uncleanly or lost data.
std::set<NodeId> failed_holders(const PartitionState& partition, const GhostCut& cut) {
  std::set<NodeId> out;
  for (const LossEvent& loss : partition.losses) {
    if (loss.replica && !loss.over && loss.held > cut.from && loss.cause.event >= cut.oldest_write)
      out.insert(*loss.replica);
  }
  return out;
}

// A replica that has lost power shows what it lacks only when it has recovered.
Offset remaining_end(const ReplicaState& replica, const Failures& failures) {
  return failures.damaged.contains(replica.id) && !replica.open
             ? std::min(replica.log_end, replica.synced_end)
             : replica.log_end;
}

// "min.insync.replicas=1 tolerates no such loss" is left out: that takes a remedy.
std::string limit_text(const PartitionState& partition, const std::set<NodeId>& failed) {
  const std::size_t factor = partition.replicas.size();
  if (factor > 1 &&
      std::ranges::all_of(partition.replicas, [&](NodeId id) { return failed.contains(id); }))
    return fmt::format("replication factor {} tolerates the loss of {} at best", factor,
                       factor - 1);
  const std::int64_t copies = protected_copies(partition);
  if (const auto& weakened = partition.protection.weakened;
      weakened && copies < partition.effective_min_isr()) {
    return fmt::format("the ISR had only {} when {}",
                       replicas_text(static_cast<std::size_t>(copies)), weakened->when);
  }
  return copies == std::ssize(partition.replicas)
             ? fmt::format("replication factor {} {}", copies, tolerates_text(copies))
             : "";
}

void blame_too_many(const PartitionState& partition, const GhostCut& cut, const Failures& failures,
                    LossFacts& facts) {
  std::set<NodeId> failed = failed_holders(partition, cut);
  failed.insert(failures.hit.begin(), failures.hit.end());
  const auto crashed =
      std::ranges::count_if(failed, [&](NodeId id) { return !failures.damaged.contains(id); });
  facts.failure = lost_data_text(failures.damaged.size()) +
                  (crashed == 0 ? "" : fmt::format(", and {} stopped uncleanly", crashed));
  facts.limit = limit_text(partition, failed);
}

bool another_has_records(const PartitionState& partition, const GhostCut& cut,
                         const Failures& failures) {
  return std::ranges::any_of(partition.states, [&](const ReplicaState& one) {
    return one.id != cut.leader && remaining_end(one, failures) > cut.from;
  });
}

// Why a clean election loses records. The failure is empty if it does not.
LossFacts clean_explanation(const ClusterState& state, const PartitionState& partition,
                            const GhostCut& cut, const Failures& failures) {
  LossFacts out;
  const std::int64_t copies = protected_copies(partition);
  // The failures of others do not say why a cleanly elected leader lacks records.
  const bool too_many =
      std::ssize(failures.hit) >= copies && (failures.leader_shortened || failures.unclean ||
                                             failures.last_known || !partition.untold.empty());
  if (state.last_standing(partition) && failures.hit.contains(cut.leader) &&
      (!too_many || another_has_records(partition, cut, failures))) {
    out.failure =
        fmt::format("{} lost data that it had stored, and led as the last member of the ISR",
                    name_of(cut.leader));
  } else if (too_many) {
    blame_too_many(partition, cut, failures, out);
  } else if (failures.last_known && std::ssize(failures.stopped) >= copies) {
    out.failure = fmt::format(
        "{} stopped uncleanly, so none of them was eligible (KIP-966) and the last known leader "
        "was elected",
        replicas_text(failures.stopped.size()));
    out.limit = limit_text(partition, failed_holders(partition, cut));
  }
  return out;
}

std::map<NodeId, Offset> copies_of(const PartitionState& partition, const GhostCut& cut) {
  std::map<NodeId, Offset> out;
  const std::size_t first = entries_below(cut.lost, cut.from);
  if (first == cut.lost.size()) return out;
  const LogEntry lost = cut.lost[first];
  for (const ReplicaState& one : partition.states) {
    const std::optional<LogEntry> own = entry_from(one.entries, lost.base, 0);
    if (one.id != cut.leader && own && own->content == lost.content) out[one.id] = one.log_end;
  }
  return out;
}

// Empty if nothing explains the loss.
std::optional<LossFacts> facts_of(const ClusterState& state, const PartitionState& partition,
                                  const GhostCut& cut, const Failures& failures) {
  LossFacts out = clean_explanation(state, partition, cut, failures);
  // The config may have changed between the election and the leader's start.
  const bool were_allowed =
      failures.outsiders <= std::ranges::count_if(partition.outsiders, [&](const auto& one) {
        return one.second == partition.protection.since;
      });
  const bool enabled = partition.promise.unclean_leader_election;
  const bool unclean = failures.unclean && (enabled || partition.unclean_asked || were_allowed);
  if (!unclean && out.failure.empty()) return std::nullopt;
  out.min_isr = partition.effective_min_isr();
  out.replication_factor = std::ssize(partition.replicas);
  out.unclean_enabled = enabled || (unclean && !partition.unclean_asked);
  out.copies = copies_of(partition, cut);
  if (unclean && !out.unclean_enabled &&
      (out.failure.empty() || another_has_records(partition, cut, failures))) {
    out.failure = unclean_text("an operator's unclean election") +
                  (out.failure.empty() ? "" : ", and " + out.failure);
  }
  return out;
}

// A corrupt header in a follower takes no records away. It can only leave them with too few copies.
bool misread_explains(const PartitionState& partition, const GhostCut& cut, bool has_other_cause) {
  if (!partition.misled()) return false;
  const Misread& misread = *partition.misread;
  return misread.replica == cut.leader || misread.spread ||
         (!has_other_cause && partition.protection.has(misread.replica));
}

}  // namespace

std::string replicas_text(std::size_t count) {
  return count == 1 ? "1 replica" : fmt::format("{} replicas", count);
}

std::int64_t protected_copies(const PartitionState& partition) {
  const auto& weakened = partition.protection.weakened;
  const std::int64_t min_isr = partition.effective_min_isr();
  return weakened ? std::min(weakened->copies, min_isr) : min_isr;
}

std::string tolerates_text(std::int64_t copies) {
  return copies <= 1 ? "tolerates no such loss"
                     : fmt::format("tolerates the loss of {}", copies - 1);
}

std::string tolerance_text(const PartitionState& partition, const std::set<NodeId>& failed) {
  const std::string limit = limit_text(partition, failed);
  const std::int64_t copies = protected_copies(partition);
  return limit.empty() ? fmt::format("min.insync.replicas={} {}", copies, tolerates_text(copies))
                       : limit;
}

std::string unclean_text(std::string_view by) {
  return fmt::format("{} allowed a replica that lacked records to become leader", by);
}

std::string failure_text(const LossFacts& facts) {
  if (facts.failure.empty()) return unclean_text("an unclean election");
  return facts.limit.empty() ? facts.failure : facts.failure + "; " + facts.limit;
}

std::string inner_difference(const PartitionState& partition, const GhostCut& cut) {
  const ReplicaState* leader = partition.replica(cut.leader);
  if (leader == nullptr || cut.lost.empty() || cut.to <= cut.from) return {};
  const LogEntry last = cut.lost.back();
  const std::optional<LogEntry> own = entry_from(leader->entries, last.base, 0);
  if (!own || own->content != last.content || own->leader_epoch != last.leader_epoch) return {};
  return fmt::format(" with a log that differs from the committed one at offset {}",
                     cut.from.value());
}

std::optional<GhostCut> loss_of_all_copies(const PartitionState& partition,
                                           const ClusterState::At& at) {
  // A broker may have deleted its replica before a controller reports the deletion.
  const auto is_gone = [&partition](NodeId id) { return partition.replica(id) == nullptr; };
  if (std::ranges::any_of(partition.protection.replicas, is_gone)) return std::nullopt;
  GhostCut cut;
  cut.from = partition.ghost_start;
  for (const ReplicaState& replica : partition.states)
    cut.from = std::max(cut.from, replica.log_end);
  const std::size_t first = entries_below(partition.ghost, cut.from);
  if (cut.from >= partition.ghost_end || first == partition.ghost.size()) return std::nullopt;
  cut.to = partition.ghost_end;
  cut.event = at.event;
  cut.time = at.time;
  cut.oldest_write = partition.ghost[first].event;
  Failures failures = failures_before(partition, cut);
  if (std::ssize(failures.hit) < protected_copies(partition)) return std::nullopt;
  LossFacts facts;
  blame_too_many(partition, cut, failures, facts);
  cut.judgement = {true, failure_text(facts), std::move(failures.causes)};
  return cut;
}

LossJudgement judge(const ClusterState& state, const PartitionState& partition,
                    const GhostCut& cut) {
  Failures failures = failures_before(partition, cut);
  const ReplicaState* leader = partition.replica(cut.leader);
  std::string lacks = inner_difference(partition, cut);
  if (lacks.empty() && cut.from < cut.to)
    lacks = fmt::format(" without the committed records {} to {}", cut.from.value(),
                        cut.to.value() - 1);
  failures.causes.push_back({cut.event, cut.time,
                             leader == nullptr ? world::NodeIndex() : leader->node,
                             fmt::format("{} became leader in leader epoch {}{}",
                                         name_of(cut.leader), cut.leader_epoch.value(), lacks)});
  const std::optional<LossFacts> facts = facts_of(state, partition, cut, failures);
  if (misread_explains(partition, cut, facts.has_value()))
    return {true, partition.misread->what(), std::move(failures.causes)};
  if (facts) {
    // The search for a remedy assumes that min.insync.replicas was in force.
    const bool weakened = !facts->failure.empty() && protected_copies(partition) < facts->min_isr;
    return {true, failure_text(*facts), std::move(failures.causes),
            weakened ? std::nullopt : facts};
  }
  std::string reason = "no fault explains it: ";
  if (failures.hit.empty()) {
    reason += "no in-sync replica lost stored data";
  } else if (std::ssize(failures.hit) < protected_copies(partition)) {
    reason += fmt::format("only {}, and {}", lost_data_text(failures.hit.size()),
                          tolerance_text(partition, {}));
  } else {
    reason += "the new leader was not in sync";
  }
  if (failures.unclean) reason += "; the topic does not allow unclean elections";
  return {false, std::move(reason), std::move(failures.causes)};
}

}  // namespace logarium::checkers
