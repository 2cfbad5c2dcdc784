#include "sim/outcome/failover_replay.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

namespace logarium::run {
namespace {

using checkers::GhostCut;
using checkers::LossEvent;
using IsrChange = FailoverLog::IsrChange;

Duration writeback_time(const scenario::Model& model) {
  const Duration interval{model.disk.writeback_interval.greatest()};
  return interval.ns == 0 ? Duration{INT64_MAX}
                          : interval + Duration{model.disk.writeback_after.greatest()};
}

class FailoverReplay {
 public:
  FailoverReplay(const Run& run, const GhostCut& cut, const Durability& actual,
                 const Durability& settings, const IsrChange& start)
      : cut_(cut),
        settings_(settings),
        writeback_(writeback_time(run.plan().model)),
        same_as_(settings.elr == actual.elr && (!actual.elr || settings.min_isr == actual.min_isr)
                     ? &start
                     : nullptr),
        other_timing_(settings.elr && run.suite().state().has_zookeeper()),
        assignment_(start.replicas),
        isr_(start.isr.begin(), start.isr.end()),
        leader_(start.leader),
        acked_(std::min(start.committed, cut.to)),
        cut_from_(cut.from) {
    for (const NodeId id : assignment_) replicas_[id] = {};
    for (const NodeId id : isr_) replicas_[id] = {.end = acked_, .active = true, .up = true};
  }

  void apply(const LossEvent& loss) {
    if (!loss.replica || !replicas_.contains(*loss.replica)) return;
    Replica& replica = replicas_[*loss.replica];
    using Kind = LossEvent::Kind;
    if (loss.kind == Kind::kTruncation && loss.cause.event > cut_.event) replica.rewritten = true;
    if (loss.kind == Kind::kRecoveryCut && !replica.rewritten) replica.truncate(loss.from);
    if (loss.kind == Kind::kWipe) replica.truncate(Offset(0));
    if (loss.kind != Kind::kWipe && loss.kind != Kind::kPowerLoss &&
        loss.kind != Kind::kUncleanStop)
      return;
    replica.up = false;
    replica.crashed = true;
    replica.synced =
        std::max(replica.synced, replica.rewritten ? std::min(loss.from, cut_.from) : loss.from);
    if (loss.kind != Kind::kPowerLoss) return;
    if (!replica.rewritten) return replica.truncate(loss.held);  // its recovery shows the rest
    if (loss.cause.time - std::max(replica.written, cut_.time) < writeback_)
      replica.truncate(replica.synced);
  }

  void apply(const FailoverLog::BrokerChange& change) {
    if (!replicas_.contains(change.broker)) return;
    Replica& replica = replicas_[change.broker];
    if (change.registered && std::exchange(replica.crashed, false)) replica.distrusted = true;
    replica.active = change.active;
    replica.up = change.active && !replica.crashed;
    std::set<NodeId> rest = isr_;
    // Without an ELR the last member stays in the ISR.
    if (!change.active && (settings_.elr || rest.size() > 1)) rest.erase(change.broker);
    set_isr(std::move(rest));
    elect();
  }

  void apply(const IsrChange& change) {
    const bool after = change.event > cut_.event;
    if (after || (change.unclean && !settings_.unclean_elections)) same_as_ = nullptr;
    if (same_as_ != nullptr) same_as_ = &change;
    follow_run();
    for (const NodeId id : change.isr) replicas_[id].rewritten |= after;
    if (after) replicas_[cut_.leader].rewritten = true;
    // Replicas that were in sync with each other in the run can be so here.
    if (!leads() || !change.leader || std::ranges::count(change.isr, *leader_) == 0) return;
    lose_from(replicas_[*leader_].end);
    std::set<NodeId> next;
    for (const NodeId id : change.isr) {
      Replica& replica = replicas_[id];
      if (replica.up || (replica.active && isr_.contains(id))) next.insert(id);
      if (replica.up && std::exchange(replica.end, acked_) < acked_) replica.written = change.time;
    }
    set_isr(std::move(next));
    if (!after && isr_.contains(*change.leader)) leader_ = change.leader;
  }

  // Until the settings make a difference, the run's own elections count.
  void follow_run() {
    if (same_as_ == nullptr) return;
    leader_ = same_as_->leader;
    isr_ = {same_as_->isr.begin(), same_as_->isr.end()};
    elr_ = {same_as_->elr.begin(), same_as_->elr.end()};
  }

  // Producers retry, so a partition that takes writes again gets all records up to `committed`.
  void write_up_to(Offset committed) {
    if (!leads()) return;
    lose_from(replicas_[*leader_].end);
    if (std::ranges::any_of(isr_, [this](NodeId id) { return !replicas_[id].up; }) ||
        (settings_.acks_all && std::ssize(isr_) < settings_.min_isr))
      return;
    acked_ = std::max(acked_, Offset(committed.value() - lost_.all));
    for (const NodeId id : isr_) replicas_[id].end = acked_;
  }

  // A partition without a leader keeps what the next one will have.
  [[nodiscard]] ReplayedLoss finish() {
    std::set<NodeId> next = isr_.empty() ? elr_ : isr_;
    if (next.empty() && last_leader_) next.insert(*last_leader_);
    Offset kept = next.empty() ? Offset(0) : acked_;
    for (const NodeId id : next) kept = std::min(kept, replicas_.at(id).end);
    lose_from(kept);
    return lost_;
  }

 private:
  struct Replica {
    Offset end = {}, synced = {};
    Instant written = {};     // when it last caught up
    bool active = false;      // for the controller
    bool up = false;          // active, and its process has not ended since
    bool crashed = false;     // since it registered
    bool distrusted = false;  // it has registered after a crash, and not been in the ISR since
    bool rewritten = false;   // in the run it has followed the cut, so its offsets are others there
    void truncate(Offset to) {
      end = std::min(end, to);
      synced = std::min(synced, to);
    }
  };

  [[nodiscard]] bool leads() const { return leader_ && replicas_.at(*leader_).up; }

  void lose_from(Offset end) {
    const Offset kept = std::min(acked_, end);
    lost_.all += acked_ - kept;
    lost_.of_cut += acked_ - std::min(acked_, std::max(kept, cut_from_));
    if (kept < acked_) cut_from_ = std::min(cut_from_, kept);
    acked_ = kept;
    for (auto& [id, replica] : replicas_) replica.truncate(kept);
  }

  void set_isr(std::set<NodeId> next) {
    elr_.insert(isr_.begin(), isr_.end());
    isr_ = std::move(next);
    const bool keeps = settings_.elr && std::ssize(isr_) < settings_.min_isr;
    std::erase_if(
        elr_, [&](NodeId id) { return !keeps || isr_.contains(id) || replicas_[id].distrusted; });
    for (const NodeId id : isr_) replicas_[id].distrusted = false;
  }

  [[nodiscard]] std::optional<NodeId> first_active(const std::set<NodeId>& among) const {
    for (const NodeId id : assignment_) {
      if (among.contains(id) && replicas_.at(id).active) return id;
    }
    return std::nullopt;
  }

  void elect() {
    if (leader_ && isr_.contains(*leader_) && replicas_[*leader_].active) return;
    if (leader_) last_leader_ = leader_;
    leader_ = first_active(isr_.empty() ? elr_ : isr_);
    if (leader_ && isr_.empty()) set_isr({*leader_});
    if (leader_) return;
    if (isr_.empty() && elr_.empty() && last_leader_) leader_ = first_active({*last_leader_});
    if (!leader_ && settings_.unclean_elections)
      leader_ = first_active({assignment_.begin(), assignment_.end()});
    if (!leader_) return;
    set_isr({*leader_});
    elr_.clear();
    // Under another control plane, any replica may be the first to return or the last to lead.
    for (const auto& [id, replica] : replicas_) {
      if (other_timing_) replicas_[*leader_].truncate(replica.end);
    }
  }

  const GhostCut& cut_;
  Durability settings_;
  Duration writeback_;        // after so long a record is on the disk
  const IsrChange* same_as_;  // null once the settings have changed an ISR or an election
  bool other_timing_;
  std::vector<NodeId> assignment_;
  std::map<NodeId, Replica> replicas_;
  std::set<NodeId> isr_, elr_;
  std::optional<NodeId> leader_, last_leader_;
  Offset acked_, cut_from_;
  ReplayedLoss lost_;
};

// From the last complete ISR before the cut, or from the loss before it, whichever is later.
std::span<const IsrChange> changes_around(const std::vector<IsrChange>& all,
                                          const checkers::PartitionState& partition,
                                          const GhostCut& cut) {
  std::uint64_t earlier = 0;
  for (const GhostCut& one : partition.cuts) {
    if (one.event < cut.event && one.anew < one.to) earlier = one.event;
  }
  std::size_t start = 0;
  for (std::size_t i = 0; i < all.size() && all[i].event < cut.event; ++i) {
    if (all[i].event <= earlier || all[i].isr.size() == all[i].replicas.size()) start = i;
  }
  return std::span(all).subspan(start);
}

}  // namespace

std::optional<ReplayedLoss> replay_loss(const Run& run, const checkers::PartitionState& partition,
                                        const GhostCut& cut, const Durability& actual,
                                        const Durability& settings) {
  if (run.world().options().foreign != nullptr) return std::nullopt;
  const FailoverLog& log = run.milestones().failovers();
  std::span<const IsrChange> isrs = changes_around(log.of(partition.ref), partition, cut);
  const IsrChange& start = isrs.front();
  const auto moved = std::ranges::find_if(
      isrs, [&start](const IsrChange& one) { return one.replicas != start.replicas; });
  if (moved != isrs.end() && moved->event <= cut.event) return std::nullopt;
  const std::uint64_t end = moved == isrs.end() ? UINT64_MAX : moved->event;
  std::span losses(partition.losses);
  std::span brokers(log.brokers());
  while (!losses.empty() && losses.front().cause.event <= start.event) losses = losses.subspan(1);
  while (!brokers.empty() && brokers.front().event <= start.event) brokers = brokers.subspan(1);
  isrs = isrs.subspan(1);
  FailoverReplay replay(run, cut, actual, settings, start);
  for (;;) {
    const bool last = isrs.empty() || isrs.front().event >= cut.event;
    replay.write_up_to(last ? cut.to : std::min(cut.to, isrs.front().committed));
    const std::uint64_t event = std::min({losses.empty() ? end : losses.front().cause.event,
                                          brokers.empty() ? end : brokers.front().event,
                                          isrs.empty() ? end : isrs.front().event});
    if (event >= end) return replay.finish();
    for (; !losses.empty() && losses.front().cause.event == event; losses = losses.subspan(1))
      replay.apply(losses.front());
    for (; !brokers.empty() && brokers.front().event == event; brokers = brokers.subspan(1))
      replay.apply(brokers.front());
    for (; !isrs.empty() && isrs.front().event == event; isrs = isrs.subspan(1))
      replay.apply(isrs.front());
    replay.follow_run();
  }
}

}  // namespace logarium::run
