#include "sim/checkers/loss_judgement.hpp"

#include <fmt/format.h>

#include <set>

#include "sim/checkers/names.hpp"

namespace logarium::checkers {
namespace {

bool takes_bytes(LossEvent::Kind kind) {
  switch (kind) {
    case LossEvent::Kind::kPowerLoss:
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

}  // namespace

std::string replicas_text(std::size_t count) {
  return count == 1 ? "1 replica" : fmt::format("{} replicas", count);
}

std::string protection_text(std::int64_t min_isr) {
  return min_isr <= 1
             ? "min.insync.replicas=1 tolerates no such loss"
             : fmt::format("min.insync.replicas={} tolerates the loss of {}", min_isr, min_isr - 1);
}

LossJudgement judge(const PartitionState& partition, const GhostCut& cut) {
  LossJudgement judgement;
  std::set<NodeId> hit;
  std::set<NodeId> stopped;
  bool unclean = false;
  bool last_known = false;
  for (const LossEvent& loss : partition.losses) {
    if (loss.cause.event < cut.oldest_write || loss.cause.event > cut.event) continue;
    const bool failure = takes_bytes(loss.kind) || loss.kind == LossEvent::Kind::kUncleanStop;
    if (failure && loss.recovered && *loss.recovered < cut.event) continue;
    judgement.causes.push_back(loss.cause);
    if (takes_bytes(loss.kind) && loss.replica) hit.insert(*loss.replica);
    if (loss.kind == LossEvent::Kind::kUncleanStop && loss.replica) stopped.insert(*loss.replica);
    unclean = unclean || loss.kind == LossEvent::Kind::kUncleanElection;
    // The controller may have elected and deposed others before it told of one.
    unclean = unclean || (loss.kind == LossEvent::Kind::kLastKnownElection &&
                          partition.promise.unclean_leader_election && !partition.untold.empty());
    last_known = last_known || loss.kind == LossEvent::Kind::kLastKnownElection;
  }
  const ReplicaState* leader = partition.replica(cut.leader);
  judgement.causes.push_back(
      {cut.event, cut.time, leader == nullptr ? world::NodeIndex() : leader->node,
       fmt::format("{} became leader in leader epoch {} without the committed records {} to {}",
                   name_of(cut.leader), cut.leader_epoch.value(), cut.from.value(),
                   cut.to.value() - 1)});
  const std::int64_t promised = partition.least_min_isr();
  stopped.insert(hit.begin(), hit.end());
  if (partition.misled() && partition.misread->cause.event <= cut.event) {
    judgement.explained = true;
    judgement.reason = partition.misread->what();
  } else if (unclean && partition.promise.unclean_leader_election) {
    judgement.explained = true;
    judgement.reason =
        "unclean.leader.election.enable=true allowed a replica that lacked records to become "
        "leader";
  } else if (unclean && partition.unclean_asked) {
    judgement.explained = true;
    judgement.reason =
        "an operator's unclean election allowed a replica that lacked records to become leader";
  } else if (static_cast<std::int64_t>(hit.size()) >= promised) {
    judgement.explained = true;
    judgement.reason = fmt::format("{} lost data that {} had stored; {}", replicas_text(hit.size()),
                                   hit.size() == 1 ? "it" : "they", protection_text(promised));
  } else if (cut.last_standing && hit.contains(cut.leader)) {
    judgement.explained = true;
    judgement.reason = fmt::format(
        "{} lost data that it had stored, and led as the last member of the ISR; ZooKeeper mode "
        "has no ELR (KIP-966), so min.insync.replicas does not prevent that",
        name_of(cut.leader));
  } else if (last_known && static_cast<std::int64_t>(stopped.size()) >= promised) {
    judgement.explained = true;
    judgement.reason = fmt::format(
        "{} stopped uncleanly, so none of them was eligible (KIP-966) and the last known leader "
        "was elected; {}",
        replicas_text(stopped.size()), protection_text(promised));
  } else {
    judgement.reason = "no fault explains it: ";
    judgement.reason +=
        hit.empty()
            ? "no replica lost stored data"
            : fmt::format("only {} lost data that {} had stored, and {}", replicas_text(hit.size()),
                          hit.size() == 1 ? "it" : "they", protection_text(promised));
    if (unclean) judgement.reason += "; the topic does not allow unclean elections";
  }
  return judgement;
}

}  // namespace logarium::checkers
