#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/note_replica.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/client_view.hpp"
#include "sim/checkers/kept_records.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/group_history.hpp"
#include "sim/workload/uid_set.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

using log::file_path;

// The segments that a cleaner has replaced, their replacement, and what follows them in the log.
// Aborted records are left out.
class CleanedSegments {
 public:
  KeptRecords before, after;
  std::map<Offset, std::optional<std::int64_t>> removed_markers;  // with their delete horizons

  CleanedSegments(const ClusterState& state, NodeIndex node, const log::Log& log)
      : state_(state),
        partition_(*state.find(log.identity().partition)),
        replica_(partition_.replica(state.node(node).id)),
        high_watermark_(log.high_watermark()) {}

  // False when a file holds damage. It reads later segments only until each removed record has a
  // successor, or a pass over n segments would read n^2.
  bool read(const world::FileSystem& files, const std::string& directory,
            const note::SegmentCompacted& one) {
    KeptMarkers markers, markers_after;
    if (!read_records(files, file_path(directory, one.base, log::kCleanedSuffix), after,
                      &markers_after))
      return false;
    std::optional<Offset> base = segment_from(files, directory, one.base);
    const auto read_next = [&](KeptRecords& out) {
      const std::string path = file_path(directory, *base, log::kLogSuffix);
      base = segment_from(files, directory, *base + 1);
      return read_records(files, path, out, &markers);
    };
    while (base && *base < one.next) {
      if (!read_next(before)) return false;
    }
    for (const auto& [place, marker] : markers) {
      if (!markers_after.contains(place)) removed_markers[place.second] = marker.delete_horizon;
    }
    for (const auto& [offset, record] : before) {
      if (record.key && !after.contains(offset) && outcome_at(offset) != Outcome::kAborted)
        without_successor_.emplace(*record.key, offset);
    }
    add_successors(before);
    // The marker of an open transaction may be anywhere.
    const bool needs_markers = !undecided_.empty();
    while (base && (needs_markers || !without_successor_.empty())) {
      KeptRecords later;
      if (!read_next(later)) return false;
      add_successors(later);
    }
    for (KeptRecords* records : {&before, &after, &undecided_})
      drop_aborted(state_, partition_.ref, *records, markers);
    for (const auto& [offset, record] : undecided_) add_successor(offset, record);
    return true;
  }
  // Whether the cleaner has removed the record, and its key has no newer one that is committed.
  [[nodiscard]] bool removed_newest(Offset offset, const Kept& record) const {
    return record.key && without_successor_.contains({*record.key, offset});
  }

 private:
  using Outcome = note::TransactionOutcome;

  [[nodiscard]] Outcome outcome_at(Offset offset) const {
    if (state_.transactions().active() && partition_.rewritten(offset)) return Outcome::kUnknown;
    return state_.transactions().outcome_at(partition_, offset);
  }
  // A follower's high watermark falls with a new leader's, also during a pass of its cleaner.
  bool is_committed(Offset offset) {
    if (offset < high_watermark_) return true;
    if (!agreed_) agreed_ = replica_ == nullptr ? Offset(0) : partition_.agreement(*replica_);
    return offset < *agreed_;
  }
  void add_successor(Offset offset, const Kept& record) {
    if (!record.key) return;
    const auto first = without_successor_.lower_bound({*record.key, Offset(INT64_MIN)});
    const auto last = without_successor_.lower_bound({*record.key, offset});
    if (first != last && is_committed(offset)) without_successor_.erase(first, last);
  }
  void add_successors(const KeptRecords& records) {
    for (const auto& [offset, record] : records) {
      const Outcome outcome = outcome_at(offset);
      if (outcome == Outcome::kCommitted) add_successor(offset, record);
      if (outcome == Outcome::kUnknown) undecided_.emplace(offset, record);
    }
  }

  const ClusterState& state_;
  const PartitionState& partition_;
  const ReplicaState* replica_;
  Offset high_watermark_;
  std::optional<Offset> agreed_;
  std::set<std::pair<std::uint64_t, Offset>> without_successor_;  // removed records, by key
  KeptRecords undecided_;
};

// Property R18, from the files on the simulated disks: what a cleaner left is compared with what
// stood there before, which is still there when it tells of it; and at the end the replicas with
// each other.
class Compaction final : public CheckerOf<Compaction> {
 public:
  [[nodiscard]] Property property() const override { return kCompaction; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::SegmentCompacted, note::MetadataApplied, note::Truncated,
                       note::ReplicaOpened>();
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* cut = note.get_if<note::Truncated>())
      forget_deletions(at.node, cut->partition, cut->to);
    if (const auto* opened = note.get_if<note::ReplicaOpened>())
      forget_deletions(at.node, opened->partition, opened->log_end);
    if (const auto* compacted = note.get_if<note::SegmentCompacted>())
      compacted_.push_back(*compacted);
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    if (const server::ServerNode* server = server_at(world, at.node))
      follow_configs(*server, state.node(at.node).id, at);
    for (const note::SegmentCompacted& one : std::exchange(compacted_, {})) {
      const log::Log* log = log_of(world, at.node, one.partition);
      if (log != nullptr) compare(state, world, *log, one, at, findings);
    }
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    count_missed_deletions(state, world, findings);
    check_deletions(state, world, moment, findings);
    if (!moment.quiescent || !moment.healed_wholly) return;
    for (const PartitionState& partition : state.partitions()) {
      if (partition.compacted_below == Offset(0) || partition.deleted) continue;
      compare_replicas(state, world, partition, moment, findings);
    }
  }

 private:
  using Key = std::pair<PartitionRef, std::uint64_t>;
  // A record with a key that a cleaner has met.
  struct Version {
    Offset offset;
    std::uint64_t key = 0;
    Uid uid = kNoUid;
    bool tombstone = false;
    static auto columns(auto& self) {
      auto& [a, b, c, d] = self;
      return std::tie(a, b, c, d);
    }
  };
  struct Versions {
    archive::PackedVector<Version> all;  // some more than once
    Offset complete_below;               // except where the log was rewritten
  };
  // What a consumer with its own assignment has read, or the members of a group together.
  struct Reads {
    workload::UidSet uids;
    std::map<PartitionRef, Offset> reached;
  };

  // A broker's metadata, and the images with earlier configs, by when they were replaced.
  struct Configs {
    NodeId broker;
    metadata::ImageRef current;
    std::vector<std::pair<Instant, metadata::ImageRef>> replaced;
  };

  void follow_configs(const server::ServerNode& server, NodeId broker, const ClusterState::At& at) {
    const metadata::ImageRef image = server.image();
    if (image == nullptr) return;
    Configs& configs = configs_[at.node];
    if (configs.current != nullptr && !configs.current->configs().same_object(image->configs()))
      configs.replaced.emplace_back(at.time, configs.current);
    configs.broker = broker;
    configs.current = image;
  }
  // The least value that the config had before its current one, from `since` on.
  std::int64_t least_former(std::int64_t TopicConfig::*which, const server::ServerNode& server,
                            const std::string& topic, NodeIndex node, Instant since) {
    std::int64_t least = INT64_MAX;
    for (const auto& [until, image] : configs_[node].replaced) {
      if (until < since || image->topic(topic) == nullptr) continue;
      constexpr auto kBroker = metadata::ResourceType::kBroker;
      const ServerConfig& own = server.setup()->config;
      const TopicConfig defaults =
          effective_topic_config(own.topic_defaults, image->config(kBroker, ""), {});
      const TopicConfig config = effective_topic_config(
          defaults, image->config(kBroker, std::to_string(configs_[node].broker.value())),
          image->config(metadata::ResourceType::kTopic, topic));
      least = std::min(least, config.*which);
    }
    return least;
  }
  // What a cleaner must leave for a while: records for min.compaction.lag.ms, and markers until
  // their delete horizon. A tombstone whose horizon moves may stay for ever.
  void check_ages(const ClusterState& state, const world::World& world, const log::Log& log,
                  const note::SegmentCompacted& one, const CleanedSegments& cleaned,
                  const ClusterState::At& at, Findings& findings) {
    const PartitionState& partition = *state.find(one.partition);
    const std::int64_t now_ms = state.producer_expiry().latest_shown(at).unix_ms();
    for (const auto& [offset, horizon] : cleaned.removed_markers) {
      if (horizon && *horizon <= now_ms) continue;
      return tell(partition, at, findings, one, "markers that stay for delete.retention.ms",
                  fmt::format("the marker at offset {} was removed before that", offset.value()));
    }
    for (const auto& [offset, record] : cleaned.before) {
      const auto kept = record.delete_horizon ? cleaned.after.find(offset) : cleaned.after.end();
      if (kept == cleaned.after.end() || kept->second.delete_horizon == record.delete_horizon)
        continue;
      return tell(partition, at, findings, one, "tombstones that keep their delete horizon",
                  fmt::format("another one for the tombstone at offset {}", offset.value()));
    }
    const server::ServerNode& server = *server_at(world, at.node);
    const metadata::Topic* topic = server.image()->topic(one.partition.topic);
    if (topic == nullptr || log.identity().config->min_compaction_lag_ms == 0) return;
    const auto removed_within = [&](std::int64_t lag_ms) {
      return std::ranges::find_if(cleaned.before, [&](const auto& record) {
        return lag_ms > 0 && record.second.timestamp_ms > now_ms - lag_ms &&
               !cleaned.after.contains(record.first);
      });
    };
    std::int64_t lag_ms = log.identity().config->min_compaction_lag_ms;
    if (removed_within(lag_ms) == cleaned.before.end()) return;
    // A longer lag does not protect what was compacted once before.
    lag_ms = std::min(lag_ms, least_former(&TopicConfig::min_compaction_lag_ms, server, topic->name,
                                           at.node, Instant{0}));
    if (removed_within(lag_ms) == cleaned.before.end()) return;
    tell(partition, at, findings, one,
         fmt::format("records that stay for min.compaction.lag.ms = {}", lag_ms),
         fmt::format("the record at offset {} was removed before that",
                     removed_within(lag_ms)->first.value()));
  }
  // The record was lost, or the marker that decided on it.
  static bool is_lost(const ClusterState& state, const PartitionState& partition, Offset offset) {
    const TransactionLedger& ledger = state.transactions();
    return partition.rewritten(offset) ||
           (!partition.cuts.empty() &&
            (ledger.outcome_at(partition, offset) == note::TransactionOutcome::kAborted ||
             ledger.damage(partition, offset) == Excuse::kLostRecords));
  }
  void remember_versions(const ClusterState& state, const note::SegmentCompacted& one,
                         Offset log_start, const KeptRecords& records) {
    const PartitionState& partition = *state.find(one.partition);
    auto& [all, complete_below] = versions_[partition.ref];
    for (const auto& [offset, record] : records) {
      if (record.key && (offset >= complete_below || is_lost(state, partition, offset)))
        all.push_back({offset, *record.key, record.uid, !record.value});
    }
    if (one.base <= std::max(complete_below, log_start))
      complete_below = std::max(complete_below, one.next);
  }
  static std::vector<Reads> reads_of(const ClusterState& state, const world::World& world) {
    std::vector<Reads> all;
    std::map<GroupRef, std::size_t> groups;
    std::map<NodeIndex, std::size_t> places;
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      const workload::Application* application = world.application(NodeIndex(i));
      const workload::History* history = application ? application->history() : nullptr;
      if (history == nullptr) continue;
      const GroupState* group = state.groups().group_of(NodeIndex(i));
      const std::size_t at =
          group == nullptr ? all.size() : groups.try_emplace(group->ref, all.size()).first->second;
      Reads& reads = at == all.size() ? all.emplace_back() : all[at];
      // A copier may have sent outputs for a part of its last poll.
      const workload::GroupHistory* member =
          application->copy_history() == nullptr ? application->group_history() : nullptr;
      for (const workload::PollOp& poll : history->polls()) {
        if (member != nullptr && std::ranges::binary_search(member->abandoned(), poll.poll))
          continue;
        for (std::uint32_t k = 0; k < poll.records; ++k)
          reads.uids.insert(history->uids()[poll.first_uid + k]);
        Offset& to = reads.reached[history->partitions()[poll.partition]];
        to = std::max(to, poll.next);
      }
      places[NodeIndex(i)] = at;
    }
    // A reset passes records, too.
    for (const PartitionState& partition : state.partitions()) {
      for (const Reader& reader : partition.readers) {
        if (!places.contains(reader.node)) continue;
        Offset& to = all[places.at(reader.node)].reached[partition.ref];
        to = std::max(to, reader.next);
      }
    }
    std::erase_if(all, [](const Reads& one) { return one.uids.empty(); });
    return all;
  }
  // A reader misses a deletion if it holds any value of the key when it passes the tombstone's
  // place, or when the leader removes a tombstone that it has not reached.
  void count_missed_deletions(const ClusterState& state, const world::World& world,
                              Findings& findings) const {
    if (gone_.empty()) return;
    std::map<Key, std::map<Offset, Version>> deleted;
    for (const auto& [ref, versions] : versions_) {
      for (const Version& one : versions.all) {
        if (gone_.contains({ref, one.key})) deleted[{ref, one.key}].emplace(one.offset, one);
      }
    }
    for (Reads& reads : reads_of(state, world)) {
      for (const auto& [key, removed] : gone_) {
        Offset reached = reads.reached[key.first];
        if (gone_at_leader_.contains(key)) reached = std::max(reached, gone_at_leader_.at(key) + 1);
        bool holds = false;
        for (const auto& [offset, version] : deleted[key]) {
          if (reads.uids.contains(version.uid)) {
            holds = !version.tombstone;
          } else if (holds && removed.contains(offset) && offset < reached) {
            findings.missed_deletion();
            holds = false;
          }
        }
      }
    }
  }

  void add_gone(const Key& key, Offset tombstone, bool at_leader) {
    gone_[key].insert(tombstone);
    if (at_leader) gone_at_leader_[key] = std::max(gone_at_leader_[key], tombstone);
  }
  void judge_damage(const ClusterState& state, const note::SegmentCompacted& one,
                    const ClusterState::At& at, Findings& findings) const {
    const NodeState& node = state.node(at.node);
    const PartitionState& partition = *state.find(one.partition);
    if (node.rotten || partition.misled()) {
      findings.excuse(kCompaction, Excuse::kBitRot,
                      {at.event, one.partition, one.base, name_of(node.id)});
      return;
    }
    tell(partition, at, findings, one, "whole batches with valid checksums", "a damaged segment");
  }
  void compare(const ClusterState& state, const world::World& world, const log::Log& log,
               const note::SegmentCompacted& one, const ClusterState::At& at, Findings& findings) {
    const PartitionState& partition = *state.find(one.partition);
    CleanedSegments cleaned(state, at.node, log);
    findings.checked(kCompaction);
    const bool sound = cleaned.read(world.files(at.node), log.identity().directory, one);
    // No CRC covers a batch's offset and length.
    if (!sound || serves_rot(state, world, one.partition, at.node))
      return judge_damage(state, one, at, findings);
    const KeptRecords &before = cleaned.before, &after = cleaned.after;
    remember_versions(state, one, log.log_start(), before);
    // KIP-534: a tombstone's time runs from the start of the pass that met it.
    const Instant began = at.time - (at.clocks.monotonic - log.compaction_began());
    // The config may change during a pass. The cleaner uses it whenever it reads a tombstone.
    const std::int64_t retention_ms =
        std::min(log.identity().config->delete_retention_ms,
                 least_former(&TopicConfig::delete_retention_ms, *server_at(world, at.node),
                              partition.promise.name, at.node, began));
    check_ages(state, world, log, one, cleaned, at, findings);
    for (const auto& [offset, record] : after) {
      const auto old = before.find(offset);
      if (old == before.end() || !is_same_record(old->second, record)) {
        tell(partition, at, findings, one, "only records that were there before",
             fmt::format("a different record at offset {}", offset.value()));
        return;
      }
      if (!record.key || record.value) continue;
      Met& met = met_.try_emplace({one.partition, offset}, Met{began, retention_ms}).first->second;
      met = {std::min(met.at, began), std::min(met.retention_ms, retention_ms),
             std::min(met.wall, at.clocks.wall + (began - at.time))};
    }
    for (const auto& [offset, record] : before) {
      if (!cleaned.removed_newest(offset, record)) continue;
      if (record.value) {
        tell(partition, at, findings, one, "the newest record of each key",
             fmt::format("the record at offset {} is gone, and its key has no newer one",
                         offset.value()));
        return;
      }
      const auto met = met_.find({one.partition, offset});
      const Duration age = met == met_.end() ? Duration{} : at.time - met->second.at;
      const std::int64_t kept_ms =
          met == met_.end() ? retention_ms : std::min(retention_ms, met->second.retention_ms);
      add_gone({one.partition, *record.key}, offset, partition.leader == state.node(at.node).id);
      // As in Kafka, a tombstone below the log start removes no value, and a crash may lower that.
      if (offset >= highest_start(state, at.node, log))
        deletions_[{at.node, one.partition}][*record.key] = offset;
      // Clocks go a little wrong.
      const std::int64_t least_ms = kept_ms - kept_ms / 50;
      if (age.whole_ms() >= least_ms) continue;
      if ((met != met_.end() && (at.clocks.wall - met->second.wall).whole_ms() >= kept_ms) ||
          (disturbed(state.node(at.node), at.time, retention_ms) &&
           (age + state.producer_expiry().greatest_lead(at)).whole_ms() >= least_ms)) {
        findings.excuse(kCompaction, Excuse::kPausedProcess, {at.event, one.partition, offset});
        continue;
      }
      tell(partition, at, findings, one,
           fmt::format("tombstones that stay for delete.retention.ms = {}", kept_ms),
           fmt::format("the tombstone at offset {} was removed {} after the first compaction that "
                       "covered it",
                       offset.value(), to_string(age)));
      return;
    }
  }
  // Whether a fault may have shortened the wait of a tombstone that goes now.
  static bool disturbed(const NodeState& node, Instant now, std::int64_t retention_ms) {
    return node.disturbances > 0 ||
           (node.disturbed_until && (now - *node.disturbed_until).whole_ms() / 2 <= retention_ms);
  }
  void tell(const PartitionState& partition, const ClusterState::At& at, Findings& findings,
            const note::SegmentCompacted& one, std::string expected, std::string seen) const {
    report(findings, at,
           {fmt::format("compaction of {} from {} to {} changed the contents of the log",
                        name_of(one.partition), one.base.value(), one.next.value()),
            std::move(expected), std::move(seen), causes_in(partition)});
  }

  // What the log says of each key; tombstones are as good as nothing.
  using Values = std::map<std::uint64_t, std::pair<Offset, std::uint64_t>>;
  [[nodiscard]] bool read_values(const ClusterState& state, const world::World& world,
                                 const ReplicaState& replica, PartitionRef ref, Values& out) const {
    const log::Log* log = log_of(world, replica.node, ref);
    if (log == nullptr || !log->ready()) return false;
    const std::string& directory = log->identity().directory;
    const world::FileSystem& files = world.files(replica.node);
    if (is_swapping(files, directory)) return false;
    KeptRecords records;
    for (auto base = segment_from(files, directory, Offset(0)); base;
         base = segment_from(files, directory, *base + 1)) {
      if (!read_records(files, file_path(directory, *base, log::kLogSuffix), records)) return false;
    }
    drop_aborted(state, ref, records);
    for (const auto& [offset, record] : records) {
      if (!record.key || offset < log->log_start()) continue;
      if (record.value) {
        out[*record.key] = {offset, *record.value};
      } else {
        out.erase(*record.key);
      }
    }
    return true;
  }
  // From `end` on the replica gets its records anew, perhaps from one that has missed a deletion.
  void forget_deletions(NodeIndex node, PartitionRef ref, Offset end) {
    if (const auto own = deletions_.find({node, ref}); own != deletions_.end())
      std::erase_if(own->second, [end](const auto& one) { return one.second >= end; });
  }
  // A cleaner that removes a tombstone has removed the older values of its key.
  void check_deletions(const ClusterState& state, const world::World& world, const Moment& moment,
                       Findings& findings) const {
    for (const auto& [place, tombstones] : deletions_) {
      const auto& [node, ref] = place;
      const ReplicaState* replica = state.find(ref)->replica(state.node(node).id);
      Values values;
      if (replica == nullptr || !read_values(state, world, *replica, ref, values)) continue;
      for (const auto& [key, tombstone] : tombstones) {
        const auto value = values.find(key);
        if (value == values.end() || value->second.first > tombstone) continue;
        report(
            findings, moment_of(moment, node),
            {fmt::format("a deleted key of {} has its value again on {}", name_of(ref),
                         name_of(replica->id)),
             fmt::format("no value before its removed tombstone at offset {}", tombstone.value()),
             fmt::format("a value at offset {}", value->second.first.value())});
        break;
      }
    }
  }
  [[nodiscard]] Values without_deleted(Values values, PartitionRef ref) const {
    std::erase_if(values, [&](const auto& one) { return gone_.contains({ref, one.first}); });
    return values;
  }
  // A replica may have removed a key's older values in favour of a record that was lost later, or
  // whose commit marker was. It may also have removed a record whose abort marker was lost.
  Values without_lost(Values values, const Values& of_leader, const ClusterState& state,
                      const PartitionState& partition) const {
    if (const auto met = versions_.find(partition.ref); met != versions_.end()) {
      for (const Version& one : met->second.all) {
        if (is_lost(state, partition, one.offset)) values.erase(one.key);
      }
    }
    for (const auto& [key, value] : of_leader) {
      if (is_lost(state, partition, value.first)) values.erase(key);
    }
    return without_deleted(std::move(values), partition.ref);
  }
  void compare_replicas(const ClusterState& state, const world::World& world,
                        const PartitionState& partition, const Moment& moment,
                        Findings& findings) const {
    const ReplicaState* leader = partition.leader ? partition.replica(*partition.leader) : nullptr;
    Values of_leader;
    if (leader == nullptr || !partition.legitimate(*leader)) return;
    if (!read_values(state, world, *leader, partition.ref, of_leader)) return;
    for (const ReplicaState& replica : partition.states) {
      const bool same_log = replica.open && replica.log_end == leader->log_end &&
                            replica.log_start == leader->log_start;
      if (replica.id == leader->id || !same_log) continue;
      Values own;
      if (!read_values(state, world, replica, partition.ref, own)) continue;
      findings.checked(kCompaction);
      const Scope scope{moment.event, partition.ref, {}, name_of(replica.id)};
      if (own == of_leader) continue;
      const bool rot =
          state.node(replica.node).rot_in(partition) || state.node(leader->node).rot_in(partition);
      if (rot && findings.excuse(kCompaction, Excuse::kBitRot, scope)) continue;
      const bool missed =
          without_deleted(own, partition.ref) == without_deleted(of_leader, partition.ref);
      if (missed && findings.excuse(kCompaction, Excuse::kCompacted, scope)) continue;
      const bool lost = without_lost(own, of_leader, state, partition) ==
                        without_lost(of_leader, of_leader, state, partition);
      if (lost && findings.excuse(kCompaction, Excuse::kLostRecords, scope)) continue;
      const std::uint64_t key = first_difference(of_leader, own);
      report(findings, moment_of(moment, replica.node),
             {fmt::format("the compacted logs of {} differ between {} and {}",
                          name_of(partition.ref), name_of(leader->id), name_of(replica.id)),
              "the same newest value for each key",
              fmt::format("a key has {} on {}, and {} on {}", place_of(of_leader, key),
                          name_of(leader->id), place_of(own, key), name_of(replica.id)),
              causes_in(partition)});
    }
  }
  // REQUIRES: they differ.
  static std::uint64_t first_difference(const Values& one, const Values& other) {
    const auto [a, b] = std::ranges::mismatch(one, other);
    return a == one.end() || (b != other.end() && b->first < a->first) ? b->first : a->first;
  }
  static std::string place_of(const Values& values, std::uint64_t key) {
    const auto value = values.find(key);
    return value == values.end()
               ? "no value"
               : fmt::format("its value at offset {}", value->second.first.value());
  }

  std::vector<note::SegmentCompacted> compacted_;  // in this event
  // Keys that had a tombstone which is gone. Like a reader, a replica that was away meanwhile never
  // learns of such a deletion: Kafka's replicas differ then, too.
  std::map<Key, std::set<Offset>> gone_;
  std::map<Key, Offset> gone_at_leader_;  // the last of them that a leader has removed
  // The last tombstone of each key that a replica's own cleaner has removed.
  std::map<std::pair<NodeIndex, PartitionRef>, std::map<std::uint64_t, Offset>> deletions_;
  std::map<PartitionRef, Versions> versions_;
  // When any cleaner first met a tombstone, and with which delete.retention.ms: a later, longer one
  // does not move the batch's delete horizon.
  struct Met {
    Instant at;
    std::int64_t retention_ms = 0;
    WallTime wall{INT64_MAX};  // followers copy a delete horizon that a wrong clock has set
  };
  std::map<std::pair<PartitionRef, Offset>, Met> met_;
  std::map<NodeIndex, Configs> configs_;
};

}  // namespace

std::unique_ptr<Checker> make_compaction() { return std::make_unique<Compaction>(); }

}  // namespace logarium::checkers
