#include "sim/checkers/cluster_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "engine/base/note_list.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/loss_judgement.hpp"
#include "sim/checkers/names.hpp"

namespace logarium::checkers {
namespace {

std::optional<NodeId> known(NodeId id) { return id.value() < 0 ? std::nullopt : std::optional(id); }

}  // namespace

struct ClusterState::Folder {
  ClusterState& self;
  const At& at;

  [[nodiscard]] NodeState& node() const { return self.nodes_[at.node.value()]; }
  [[nodiscard]] Cause cause(std::string text) const {
    return {at.event, at.time, at.node, std::move(text)};
  }

  // ---- replicas -------------------------------------------------------------------------------
  void operator()(const note::ReplicaOpened& n) const {
    self.sends_.reloaded(at.node, n.partition, n.log_end);
    ReplicaState& replica = self.replica(at, n.partition);
    replica.open = true;
    replica.leading = false;
    replica.leader_epoch = LeaderEpoch(-1);
    if (n.log_end < replica.log_end) {
      self.partition(n.partition)
          .losses.push_back(
              {LossEvent::Kind::kRecoveryCut,
               cause(fmt::format("after recovery the log of {} ends at {} instead of {}",
                                 name_of(replica.id), n.log_end.value(), replica.log_end.value())),
               replica.id, n.log_end});
      if (node().orderly) {
        misread(n.partition, {{}, replica.id, n.log_end, replica.log_end, true});
      }
    }
    cut(replica.entries, n.log_end);
    self.partition(n.partition).bring_back(replica, n.log_start);
    drop_below(replica.entries, replica.first_chain, n.log_start);
    replica.log_start = n.log_start;
    replica.log_end = n.log_end;
    replica.synced_end = std::min(replica.synced_end, n.log_end);
    replica.high_watermark = n.high_watermark;
    replica.told_chain = n.chain;
  }
  // A write that was under way when the process ended may be on the disk although nobody was told.
  void operator()(const note::BatchRecovered& n) const {
    PartitionState& partition = self.partition(n.partition);
    ReplicaState& replica = self.replica(at, partition);
    const LogEntry found{n.base, n.next, n.leader_epoch, kNoContent, n.content, 0, at.event};
    // The search comes first, so that the first chunk is not unpacked for every batch.
    const std::size_t known = entries_below(replica.entries, n.base);
    const bool older =
        !replica.entries.empty() && known == 0 && n.base < replica.entries.front().base;
    if (older || n.next <= replica.log_start) {
      // A recovery that was broken off begins anew.
      if (!replica.returned.empty() && n.base <= replica.returned.back().base) {
        replica.returned.clear();
      }
      const std::size_t i = entry_at(partition.ghost, n.base);
      if (i < partition.ghost.size() && !partition.reads_as(found, partition.ghost[i]))
        misread(n.partition, {{}, replica.id, n.base, n.next});
      return replica.returned.push_back(found);
    }
    if (known < replica.entries.size() && replica.entries[known].base <= n.base) {
      if (partition.reads_as(found, replica.entries[known])) return;
      misread(n.partition, {{}, replica.id, n.base, n.next});
      cut(replica.entries, n.base);
    } else if (!replica.entries.empty() && n.base > replica.entries.back().next) {
      misread(n.partition, {{}, replica.id, n.base, n.next});
    }
    partition.append_history(replica, found, replica.log_start);
  }
  void misread(PartitionRef ref, Misread found) const {
    PartitionState& partition = self.partition(ref);
    if (!node().rot_in(partition)) return;
    if (partition.misled()) {
      partition.misread->spread |= partition.misread->replica != found.replica;
      return;
    }
    found.cause = cause(found.what());
    partition.losses.push_back({LossEvent::Kind::kMisread, found.cause, found.replica, found.base});
    partition.misread = std::move(found);
  }
  void operator()(const note::ReplicaDeleted& n) const {
    PartitionState& partition = self.partition(n.partition);
    const NodeId id = node().id;
    partition.replica_removed(id, at.event);
    partition.keep_last_leader(id);
    std::erase_if(partition.states, [&](const ReplicaState& r) { return r.id == id; });
  }
  void operator()(const note::BecameLeader& n) const {
    PartitionState& partition = self.partition(n.partition);
    ReplicaState& replica = self.replica(at, partition);
    partition.steps_down(replica, at.event);
    if (partition.misled() && partition.misread->replica == replica.id)
      partition.misread->spread = true;
    replica.role = note::Role::kLeader;
    replica.leading = true;
    replica.has_led = true;
    replica.leader_epoch = n.leader_epoch;
    replica.partition_epoch = n.partition_epoch;
    if (partition.commits(replica)) {
      partition.office = n.leader_epoch;
      partition.office_end = replica.log_end;
    }
    // It commits even if the next epoch has begun, so records that it lacks are lost.
    const bool loses =
        partition.commits(replica) && n.partition != kMetadataPartition &&
        (replica.log_end < partition.ghost_end || !partition.agrees(replica, partition.ghost_end));
    if (loses || partition.legitimate(replica)) self.take_office(at, partition, replica);
  }
  void operator()(const note::BecameFollower& n) const {
    ReplicaState& replica = self.replica(at, n.partition);
    self.partition(n.partition).steps_down(replica, at.event);
    replica.role = note::Role::kFollower;
    replica.leading = false;
    replica.leader_epoch = n.leader_epoch;
    replica.partition_epoch = n.partition_epoch;
  }
  void operator()(const note::Appended& n) const {
    const bool leads = n.role == note::Role::kLeader;
    PartitionState& partition = self.partition(n.partition);
    if (leads) partition.prefetch_logs();
    const ContentNumber sent = leads ? self.sends_.appended(at.event, n) : kNoContent;
    ReplicaState& replica = self.replica(at, partition);
    const LogEntry entry{n.base, n.next, n.leader_epoch, sent, n.content, 0, at.event};
    if (leads) {
      partition.append(replica, entry);
      // A leader that an outsider has replaced writes on alone, and may serve what it writes.
      const bool alone = partition.replaced_from_outside(n.leader_epoch);
      for (GhostCut& cut : partition.cuts) {
        if (alone && n.leader_epoch < cut.leader_epoch) cut.reach = std::max(cut.reach, n.next);
      }
    } else {
      if (n.base > replica.log_end && n.base <= partition.compacted_below)
        self.sends_.reloaded(at.node, n.partition, n.base);
      partition.append_history(replica, entry, replica.log_end);
    }
    replica.log_end = n.next;
    // The first batch of a log that was started anew may begin below its start.
    replica.synced_end = std::min(replica.synced_end, n.base);
    replica.written = at.time;
    replica.told_chain = n.chain;
  }
  // A node that opens its log after a crash counts nothing as synced that it has no checkpoint of;
  // on the disk it is all the same.
  void operator()(const note::Synced& n) const {
    Offset& synced_end = self.replica(at, n.partition).synced_end;
    synced_end = std::max(synced_end, n.end);
  }
  void operator()(const note::Truncated& n) const {
    ReplicaState& replica = self.replica(at, n.partition);
    replica.agreed = self.partition(n.partition).agreement(replica);
    cut(replica.entries, n.to);
    if (n.cause == note::TruncateCause::kOutOfRange && replica.entries.empty()) {
      replica.log_start = std::max(replica.log_start, n.to);
    }
    replica.log_end = n.to;
    replica.told_chain = n.chain;
    replica.synced_end = std::min(replica.synced_end, n.to);
    replica.high_watermark = std::min(replica.high_watermark, n.to);
    if (n.to >= n.from) return;
    self.sends_.reloaded(at.node, n.partition, n.to);
    ++self.counts_.truncations;
    self.counts_.records_truncated += static_cast<std::uint64_t>(n.from - n.to);
    PartitionState& partition = self.partition(n.partition);
    if (n.partition == kMetadataPartition || metadata::is_internal(partition.promise.name))
      self.counts_.internal_records_truncated += static_cast<std::uint64_t>(n.from - n.to);
    // A leader that had not heard of the cut may have written on, and served what it wrote.
    for (GhostCut& cut : partition.cuts) {
      if (n.to <= cut.reach) cut.reach = std::max(cut.reach, n.from);
    }
    partition.losses.push_back(
        {LossEvent::Kind::kTruncation,
         cause(fmt::format("{} truncated its log from {} to {}", name_of(replica.id),
                           n.from.value(), n.to.value())),
         replica.id, n.to});
  }
  void operator()(const note::LogStartMoved& n) const {
    ReplicaState& replica = self.replica(at, n.partition);
    replica.log_start = n.start;
    replica.dropped_below = std::max(replica.dropped_below, n.start);
    drop_below(replica.entries, replica.first_chain, n.start);
    PartitionState& partition = self.partition(n.partition);
    const bool legal = n.cause == note::StartCause::kRetention ||
                       n.cause == note::StartCause::kDeleteRecords ||
                       n.cause == note::StartCause::kSnapshot;
    // A follower begins where its leader does, and may lead from there.
    const bool copied = n.cause == note::StartCause::kLeader && n.start <= partition.ghost_start;
    if (legal || copied) replica.removed_below = std::max(replica.removed_below, n.start);
    if (legal && partition.removals.lower_bound(n.start) == partition.removals.end()) {
      partition.removals[n.start] = at.event;
    }
    if (!legal || !replica.leading) return;
    partition.ghost_start = std::max(partition.ghost_start, n.start);
    partition.losses.push_back(
        {n.cause == note::StartCause::kDeleteRecords ? LossEvent::Kind::kDeleteRecords
                                                     : LossEvent::Kind::kRetention,
         cause(fmt::format("the log now starts at {}", n.start.value())), replica.id, n.start});
  }
  void operator()(const note::SegmentCompacted& n) const {
    PartitionState& partition = self.partition(n.partition);
    partition.compacted_below = std::max(partition.compacted_below, n.next);
  }
  void operator()(const note::HighWatermarkMoved& n) const {
    PartitionState& partition = self.partition(n.partition);
    ReplicaState& replica = self.replica(at, partition);
    replica.high_watermark = n.high_watermark;
    if (n.role == note::Role::kFollower && !replica.leading) return;
    const bool quorum = n.partition == kMetadataPartition;
    // A leader that was deposed and has no successor in office yet still commits: whoever succeeds
    // it comes from the ISR that it waits for, or from the ELR, and has what every member of that
    // ISR has.
    const bool commits = quorum ? n.role == note::Role::kLeader : partition.commits(replica);
    self.commit(partition, replica, commits ? n.high_watermark : partition.commits_below(replica));
  }
  void operator()(const note::ProduceAnswered& n) const {
    const PartitionState* partition = self.find(n.partition);
    const ReplicaState* replica = partition == nullptr ? nullptr : partition->replica(node().id);
    self.sends_.answered(at.node, at.event, n, replica == nullptr ? nullptr : partition, replica);
  }
  void operator()(const note::IsrState& n) const {
    ReplicaState& replica = self.replica(at, n.partition);
    replica.isr = n.committed;
    replica.maximal_isr = n.maximal;
    replica.isr_changed = at.time;
    replica.partition_epoch = n.partition_epoch;
  }

  // ---- members --------------------------------------------------------------------------------
  void operator()(const note::BrokerStateChanged& n) const {
    node().broker_state = n.state;
    node().broker_state_since = at.time;
    if (n.state == note::BrokerState::kRecovery) node().knows_epoch = true;
  }
  void operator()(const note::MetadataApplied& n) const {
    node().metadata_applied = n.next;
    node().image_hash = n.image_hash;
  }
  void operator()(const note::QuorumRoleChanged& n) const {
    NodeState& state = node();
    if (n.role == note::QuorumRole::kLeader && state.quorum_role != n.role)
      ++self.counts_.elections;
    state.quorum_role = n.role;
    state.quorum_epoch = n.epoch;
    state.quorum_leader = known(n.leader);
    self.controllers_.apply(at.node.value(), n);
  }
  void operator()(const note::ControllerActive& n) const {
    self.controllers_.apply(at.node.value(), n);
  }
  void operator()(const note::ControllerKnown& n) const {
    NodeState& state = node();
    const bool own = n.controller == state.id;
    if (own) ++self.counts_.elections;
    state.quorum_role = own ? note::QuorumRole::kLeader : note::QuorumRole::kUnattached;
    state.quorum_epoch = n.epoch;
    state.quorum_leader = known(n.controller);
    self.controllers_.apply(at.node.value(), n);
  }
  void operator()(const note::ZooKeeperRoleChanged& n) const {
    node().leads_ensemble = n.role == note::ZooKeeperRole::kLeader;
    if (n.role != note::ZooKeeperRole::kLooking) node().emptied.reset();
    self.controllers_.apply(at.node.value(), n);
  }
  void operator()(const note::VoteRefused&) const { ++self.counts_.votes_refused; }

  // ---- committed metadata -----------------------------------------------------------------------
  void operator()(const note::ReplicaPlaced& n) const {
    PartitionState& partition = self.partition(n.partition);
    partition.apply(n);
    partition.placed = at.time;
  }
  // Why the controller looked for another leader, where the notes say so.
  [[nodiscard]] std::string reason_to_replace(const PartitionState& partition) const {
    const NodeState* before = partition.leader ? self.server(*partition.leader) : nullptr;
    if (before == nullptr) return {};
    if (before->silent) return fmt::format("; the session of {} had expired", name_of(before->id));
    return before->in_controlled_shutdown
               ? fmt::format("; {} is shutting down", name_of(before->id))
               : std::string();
  }
  void operator()(const note::SessionExpired& n) const {
    NodeState* state = broker(n.broker);
    if (state == nullptr) return;
    // A controller in ZooKeeper mode cannot tell a session that was closed from one that expired.
    const bool stopped =
        state->orderly && (!state->up || state->started > state->registration_changed);
    state->silent = !(self.has_zookeeper_ && stopped);
  }
  void operator()(const note::PartitionCommitted& n) const {
    PartitionState& partition = self.partition(n.partition);
    const std::optional<NodeId> leader = known(n.leader);
    const bool same_isr = partition.has_isr(partition.members(n.isr));
    if (partition.leader_epoch.value() < 0) {
      placed_on_failed(partition);
    } else {
      const std::uint32_t led = leader != partition.leader ? 1 : 0;
      const std::uint32_t synced = same_isr ? 0 : 1;
      partition.leader_changes += led;
      partition.isr_changes += synced;
      self.counts_.leader_changes += led;
      self.counts_.isr_changes += synced;
    }
    const bool unclean = n.election == note::ElectionKind::kUnclean;
    if (unclean) ++self.counts_.unclean_elections;
    const bool last_known = n.election == note::ElectionKind::kLastKnown;
    if (const auto heir = partition.heir(n);
        heir && (leader != partition.leader || unclean || last_known)) {
      const auto kind = unclean      ? LossEvent::Kind::kUncleanElection
                        : last_known ? LossEvent::Kind::kLastKnownElection
                                     : LossEvent::Kind::kElection;
      const char* word = unclean ? "unclean" : last_known ? "last-known-leader" : "clean";
      partition.losses.push_back(
          {kind,
           cause(fmt::format("{} election: {} {} in leader epoch {}, ISR {}{}", word,
                             name_of(*heir), leader ? "leads" : "is to lead",
                             n.leader_epoch.value(), members_text(partition.replicas, n.isr),
                             reason_to_replace(partition))),
           heir, Offset(0)});
    } else if (std::popcount(n.isr.value()) < std::popcount(partition.isr.value())) {
      partition.losses.push_back(
          {LossEvent::Kind::kElection,
           cause(n.isr.value() == 0
                     ? std::string("the ISR became empty")
                     : "the ISR shrank to " + members_text(partition.replicas, n.isr)),
           std::nullopt, Offset(0)});
    }
    auto& assignments = partition.assignments;
    const bool had_too_few = !assignments.empty() && std::ssize(assignments.rbegin()->second) <
                                                         partition.effective_min_isr();
    if (assignments.empty() || assignments.rbegin()->second != partition.replicas) {
      assignments[n.partition_epoch] = partition.replicas;
    }
    const ReplicaSet before =
        partition.placed_now(partition.isr, partition.partition_epoch).value_or(partition.isr);
    for (ReplicaState& replica : partition.states) {
      const bool joins = partition.in(n.isr, replica.id) && !partition.in(before, replica.id);
      if (joins) joined_isr(partition, replica, leader == replica.id);
    }
    const PartitionEpoch expected(partition.partition_epoch.value() + 1);
    if (n.partition_epoch > expected) {
      partition.untold[expected] = PartitionEpoch(n.partition_epoch.value() - 1);
      for (const NodeId id : partition.replicas) partition.protection.add(id);
    }
    const bool new_epoch = n.leader_epoch > partition.leader_epoch;
    partition.apply(n);
    partition.changed = at.time;
    if (had_too_few) partition.weaken("the replication factor was raised");
    partition.follow_isr();
    partition.follow_outsider(n);
    if (leader) led_by(partition, n, new_epoch);
  }
  void led_by(PartitionState& partition, const note::PartitionCommitted& n, bool new_epoch) const {
    partition.leaders.try_emplace(n.leader_epoch, n.leader);
    // A broker may act by what was committed before the controller tells of it.
    const ReplicaState* replica = partition.replica(n.leader);
    const bool leads = replica != nullptr && partition.legitimate(*replica);
    if (!new_epoch || !leads) return;
    partition.office = n.leader_epoch;
    partition.office_end = replica->log_end;
    self.take_office(at, partition, *replica);
  }
  // A misread ends here, not with the wipe: the replica's last fetch may outlive its disk.
  void joined_isr(PartitionState& partition, ReplicaState& replica, bool elected) const {
    replica.joined_isr = at.event;
    const bool whole = replica.log_end >= partition.ghost_end && !partition.misled() &&
                       self.node(replica.node).broker_state == note::BrokerState::kRunning;
    for (LossEvent& loss : partition.losses) {
      if (loss.replica != replica.id) continue;
      loss.over = loss.over || (whole && !elected);
      loss.rejoined = loss.rejoined || !self.node(replica.node).crashed;
      if (partition.misled() && loss.kind == LossEvent::Kind::kWipe &&
          loss.cause.event > partition.misread->cause.event)
        return partition.replica_removed(replica.id, at.event);
    }
  }
  // The controller did not know yet of the crash, or that the disk is another.
  void placed_on_failed(PartitionState& partition) const {
    for (const NodeId id : partition.replicas) {
      const NodeState* state = broker(id);
      if (state == nullptr || partition.replica(id) != nullptr) continue;
      if (state->crashed)
        partition.losses.push_back({LossEvent::Kind::kUncleanStop, *state->crashed, id, Offset(0)});
      if (state->emptied)
        partition.losses.push_back({LossEvent::Kind::kWipe, *state->emptied, id, Offset(0)});
    }
    std::ranges::stable_sort(partition.losses, {}, [](const auto& one) { return one.cause.event; });
  }
  void operator()(const note::TopicDeleted& n) const {
    for (PartitionState& partition : self.partitions_) {
      // A new controller reports it again.
      if (partition.ref.topic != n.topic || std::exchange(partition.deleted, true)) continue;
      for (const ReplicaState& replica : partition.states) {
        if (!replica.open) partition.keep_last_leader(replica.id);
      }
      partition.changed = at.time;
      partition.lost_before_deletion = loss_of_all_copies(partition, at);
    }
  }
  NodeState* broker(NodeId id) const {
    const auto index = self.server_index(id);
    return index ? &self.nodes_[index->value()] : nullptr;
  }
  template <class Change>
  void change_registration(const Change& n) const {
    NodeState* state = broker(n.broker);
    if (state == nullptr) return;
    state->apply(n);
    state->registration_changed = at.time;
  }
  void operator()(const note::BrokerRegistered& n) const {
    NodeState* state = broker(n.broker);
    if (state == nullptr) return;
    if (state->broker_epoch != n.epoch) {
      state->emptied.reset();
      state->crashed.reset();
      // Its clean-shutdown file has an older epoch, which the controller takes for a crash.
      if (!std::exchange(state->knows_epoch, self.has_zookeeper_) && state->fenced &&
          state->orderly)
        self.loss_on(at, n.broker, LossEvent::Kind::kUncleanStop,
                     "{} had stopped while it registered");
    }
    state->silent = false;
    change_registration(n);
  }
  void operator()(const note::BrokerFenced& n) const {
    // A new controller in ZooKeeper mode reports again who is gone.
    const NodeState* state = broker(n.broker);
    if (self.has_zookeeper_ && (state == nullptr || state->fenced)) return;
    ++self.counts_.fenced;
    change_registration(n);
  }
  void operator()(const note::BrokerUnfenced& n) const {
    change_registration(n);
    if (NodeState* state = broker(n.broker)) state->silent = false;
  }
  void operator()(const note::BrokerInControlledShutdown& n) const {
    if (NodeState* state = broker(n.broker)) state->apply(n);
  }

  // ---- clients ----------------------------------------------------------------------------------
  void operator()(const note::BatchSent& n) const {
    node().idempotent = n.sequence.value() >= 0;
    self.sends_.sent(at.node, node().incarnation, at.event, n);
  }
  void operator()(const note::BatchSplit& n) const { self.sends_.split(n); }
  void operator()(const note::BatchAcked& n) const {
    self.sends_.acked(at.event, node().acked, n);
    node().acks = n.acks;
    std::uint64_t& count = n.acks == 0 ? self.counts_.unanswered : self.counts_.acked;
    count += static_cast<std::uint64_t>(n.records);
    node().acked += static_cast<std::uint32_t>(n.records);
  }
  void operator()(const note::BatchFailed& n) const {
    self.counts_.failed += static_cast<std::uint64_t>(n.records);
    self.sends_.failed(at.node, at.event, n);
  }
  void operator()(const note::Delivered& n) const {
    self.counts_.consumed += static_cast<std::uint64_t>(n.next - n.base);
    reads_on(n.partition, n.next) = {at.node, n.next, n.next, n.leader_epoch};
    PartitionState& partition = self.partition(n.partition);
    for (GhostCut& cut : partition.cuts) {
      if (n.leader_epoch < cut.leader_epoch && n.next > cut.anew) cut.deposed_until = at.event;
    }
    if (!partition.misled()) return;
    const std::size_t i = entry_at(partition.ghost, n.base);
    partition.misread->spread |=
        i == partition.ghost.size() || partition.ghost[i].content != n.content;
  }
  void operator()(const note::PositionReset& n) const {
    ++self.counts_.resets;
    reads_on(n.partition, n.to).epoch.reset();
  }
  Reader& reads_on(PartitionRef ref, Offset next) const {
    std::vector<Reader>& readers = self.partition(ref).readers;
    for (Reader& reader : readers) {
      if (reader.node != at.node) continue;
      reader.next = next;
      return reader;
    }
    return readers.emplace_back(Reader{at.node, next});
  }

  // ---- the host ---------------------------------------------------------------------------------
  void operator()(const note::ProcessStarted& n) const {
    NodeState& state = node();
    state.up = true;
    state.incarnation = n.incarnation;
    state.started = at.time;
    if (state.first_started == 0) state.first_started = at.event;
    state.metadata_applied = Offset(0);
    state.image_hash = 0;
  }
  void operator()(const note::ProcessEnded& n) const {
    NodeState& state = node();
    state.up = false;
    state.orderly = n.cause == note::EndCause::kClean;
    if (!state.orderly) state.crashed = cause(name_of(state.id) + " stopped uncleanly");
    state.broker_state = note::BrokerState::kNotRunning;
    state.quorum_role = note::QuorumRole::kUnattached;
    state.quorum_leader = std::nullopt;
    state.leads_ensemble = false;
    self.groups_.process_ended(at.node);
    bool loading = false;
    for (PartitionState& partition : self.partitions_) {
      if (ReplicaState* replica = partition.replica(state.id)) {
        partition.steps_down(*replica, at.event);
        if (partition.deleted) partition.keep_last_leader(state.id);
        loading = loading || (!replica->open && replica->log_end > Offset(0));
        replica->open = false;
        replica->leading = false;
        replica->leader_epoch = LeaderEpoch(-1);
      }
    }
    if (n.cause == note::EndCause::kPowerLoss) {
      self.loss_on(at, state.id, LossEvent::Kind::kPowerLoss, "{} lost power");
    } else if (n.cause != note::EndCause::kClean) {
      self.loss_on(at, state.id, LossEvent::Kind::kUncleanStop, "{} stopped uncleanly");
    } else if (loading) {
      // It leaves no clean-shutdown file (KAFKA-13773).
      self.loss_on(at, state.id, LossEvent::Kind::kUncleanStop,
                   "{} stopped before it had loaded its logs");
    }
  }
  void operator()(const note::BytesLost& n) const { self.counts_.bytes_lost += n.bytes; }
  void operator()(const note::DiskWiped& n) const {
    node().rotten = false;
    node().emptied = cause(fmt::format("the disk of {} was wiped", name_of(node().id)));
    self.counts_.bytes_lost += n.bytes;
    self.loss_on(at, node().id, LossEvent::Kind::kWipe, "the disk of {} was wiped");
    for (PartitionState& partition : self.partitions_) {
      ReplicaState* replica = partition.replica(node().id);
      if (replica == nullptr) continue;
      replica->entries.truncate(0);
      replica->returned.clear();
      replica->removed_below = replica->dropped_below = Offset(0);
      replica->first_chain = 0;
      replica->log_start = replica->log_end = replica->high_watermark = Offset(0);
      replica->emptied_synced = std::exchange(replica->synced_end, Offset(0));
      replica->has_led = false;
    }
  }
  void operator()(const note::FaultBegan& n) const {
    ++self.counts_.faults;
    if (disturbs(n.kind)) ++node().disturbances;
    const bool rots = static_cast<world::FaultKind>(n.kind) == world::FaultKind::kBitRot;
    if (!rots || std::exchange(node().rotten, true)) return;
    // A broker that is still starting may have yet to read the file.
    const bool runs = node().broker_state == note::BrokerState::kRunning;
    node().rotten_since = runs ? at.time : node().started;
  }
  void operator()(const note::FaultEnded& n) const {
    if (!disturbs(n.kind)) return;
    --node().disturbances;
    node().disturbed_until = at.time;
  }
  [[nodiscard]] bool is_deposed(GroupRef group) const {
    const GroupState* known = self.groups_.find(group);
    return known != nullptr && has_successor(self, *known, at.node);
  }
  void operator()(const note::GroupStateChanged& n) const {
    if (!is_deposed(n.group)) return self.groups_.apply(at, n);
    if (n.state == note::GroupState::kDead) self.groups_.may_be_deleted(n.group);
  }
  void operator()(const note::OffsetForgotten& n) const {
    if (is_deposed(n.group)) self.groups_.may_be_forgotten(at, n);
    self.groups_.apply(at, n);
  }
  template <class Other>
  void operator()(const Other& n) const {
    if constexpr (requires { self.groups_.apply(GroupStates::At{}, n); }) {
      self.groups_.apply(at, n);
    }
  }
};

void ClusterState::apply(const At& at, const Note& note) { visit_note(Folder{*this, at}, note); }

}  // namespace logarium::checkers
