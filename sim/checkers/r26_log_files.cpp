// Property R26. A wrong index, epoch cache or config harms a client only if that replica later
// leads and gets the right request. So a log is compared with its batches after each change that
// rebuilds these. An audit reads a bounded part of a few logs.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/note_replica.hpp"
#include "engine/log/checkpoint.hpp"
#include "engine/log/paths.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

class LogMatchesFiles final : public CheckerOf<LogMatchesFiles> {
 public:
  [[nodiscard]] Property property() const override { return kLogMatchesFiles; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::ReplicaOpened, note::Truncated, note::LogStartMoved,
                       note::SegmentCompacted, note::SegmentDeleted, note::FaultBegan>();
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    Broker& broker = brokers_[at.node];
    if (const auto* fault = note.get_if<note::FaultBegan>())
      broker.disk_failed |=
          static_cast<world::FaultKind>(fault->kind) == world::FaultKind::kDiskError;
    if (const auto* deleted = note.get_if<note::SegmentDeleted>())
      broker.just_opened.erase(deleted->partition);
    const auto mark = [&broker](const auto* changed) {
      if (changed == nullptr || changed->partition == kMetadataPartition) return;
      broker.logs.insert(changed->partition);
      broker.changed.insert(changed->partition);
      broker.ends.erase(changed->partition);
      broker.just_opened.erase(changed->partition);
    };
    mark(note.get_if<note::ReplicaOpened>()), mark(note.get_if<note::Truncated>());
    mark(note.get_if<note::LogStartMoved>()), mark(note.get_if<note::SegmentCompacted>());
    if (const auto* opened = note.get_if<note::ReplicaOpened>(); opened && !broker.disk_failed)
      broker.just_opened.insert(opened->partition);
    if (const auto* compacted = note.get_if<note::SegmentCompacted>()) {
      Offset& end = broker.compacted[compacted->partition];
      end = std::max(end, compacted->next);
      broker.truncated.erase(compacted->partition);
    }
    // The checkpoint's file may be older than a truncation.
    if (const auto* opened = note.get_if<note::ReplicaOpened>())
      broker.truncated.erase(opened->partition);
    if (const auto* truncated = note.get_if<note::Truncated>())
      broker.truncated[truncated->partition] = truncated->to;
  }
  void audit(const ServerStep& step, const OpenRequests&, Findings& findings) override {
    constexpr std::size_t kLogsMax = 4;
    Broker& broker = brokers_[step.at.node];
    const metadata::ImageRef image = step.server.image();
    if (image == nullptr || step.server.broker_state() != note::BrokerState::kRunning) return;
    if (!image->configs().same_object(broker.configs)) {
      broker.configs = image->configs();
      broker.ends.clear();
      check_configs(step, *image, broker.logs, findings);
    }
    for (std::size_t i = 0; i < std::min(kLogsMax, broker.logs.size()); ++i) {
      const auto next = broker.logs.upper_bound(broker.last_synced);
      broker.last_synced = next == broker.logs.end() ? *broker.logs.begin() : *next;
      if (const replica::Partition* replica = step.replica(broker.last_synced))
        check_appends(step, *replica, broker, findings);
    }
    for (std::size_t i = 0; i < kLogsMax && !broker.changed.empty(); ++i) {
      auto next = broker.changed.upper_bound(broker.last);
      broker.last =
          broker.changed.extract(next == broker.changed.end() ? broker.changed.begin() : next)
              .value();
      const replica::Partition* replica = step.replica(broker.last);
      if (replica == nullptr) continue;
      check_segments(step, replica->log(), broker.just_opened.contains(broker.last), findings);
      const auto truncated = broker.truncated.extract(broker.last);
      const Offset compacted = broker.compacted[broker.last];
      check_checkpoints(step, replica->log(),
                        truncated ? std::min(compacted, truncated.mapped()) : compacted, findings);
      const bool opened = broker.just_opened.erase(broker.last) > 0;
      if ((opened || truncated) && !broker.disk_failed)
        check_leftovers(
            step, replica->log(),
            opened ? std::nullopt : std::optional(replica->log().segments().active().base),
            findings);
    }
  }
  // The hash by which other properties know a batch leaves out what a leader may change in it.
  void check_fully(const ClusterState& state, const world::World& world, const Moment& moment,
                   Findings& findings) override {
    for (const PartitionState& partition : state.partitions()) {
      if (partition.ghost.empty() || partition.ghost.back().base < partition.compacted_below)
        continue;
      const LogEntry last = partition.ghost.back();
      std::map<std::uint32_t, NodeId> crcs;
      for (const ReplicaState& replica : partition.states) {
        if (const auto batch = stored_batch(world, partition, replica, last))
          crcs.emplace(batch->crc, replica.id);
      }
      const auto text = [](const auto& one) {
        return fmt::format("CRC {:08x} on {}", one.first, name_of(one.second));
      };
      if (crcs.size() > 1)
        report(findings, moment_of(moment, partition.replica(crcs.rbegin()->second)->node),
               {fmt::format("the replicas of {} differ in the batch at offset {}",
                            name_of(partition.ref), last.base.value()),
                text(*crcs.begin()), text(*crcs.rbegin()), records_of(partition)});
    }
  }

 private:
  struct End {
    LeaderEpoch epoch;
    Offset offset;
    Offset segment;  // the active one
    std::int64_t bytes = 0, max_timestamp_ms = 0;
    Offset synced = {};
    Instant sync_due = kNever;  // by flush.ms, on the broker's clock
    int overdue = 0;            // audits
  };
  struct Broker {
    std::set<PartitionRef> logs, changed;
    std::set<PartitionRef> just_opened;        // no segment was removed since
    bool disk_failed = false;                  // ever; then it may have failed to remove a file
    std::map<PartitionRef, Offset> compacted;  // the end of what its cleaner has rewritten
    std::map<PartitionRef, Offset> truncated;  // to there, since its cleaner last did that
    PartitionRef last, last_synced;            // that were compared
    std::map<PartitionRef, End> ends;          // of leaders, in an earlier audit
    metadata::Image::Configs configs;
  };
  struct Difference {
    std::string expected, seen;
    bool despite_rot = false;  // no flipped bit can explain it
  };

  static std::string policy_text(const auto& config, bool compacts, bool deletes) {
    return fmt::format(
        "compact={}, delete={}, retention.ms={}, segment.ms={}, delete.retention.ms={}, "
        "min.compaction.lag.ms={}, max.message.bytes={}",
        compacts, deletes, config.retention_ms, config.segment_ms, config.delete_retention_ms,
        config.min_compaction_lag_ms, config.max_message_bytes);
  }
  void check_configs(const ServerStep& step, const metadata::Image& image,
                     std::set<PartitionRef>& logs, Findings& findings) const {
    const auto defaults = config_in_force(step.world, step.at.node).topic_defaults;
    std::erase_if(logs, [&](PartitionRef ref) { return image.topic(ref.topic) == nullptr; });
    const log::Config* compared = nullptr;  // a topic's logs share it
    for (const PartitionRef ref : logs) {
      const replica::Partition* replica = step.replica(ref);
      if (replica == nullptr || !replica->leader_epoch()) continue;
      const log::Config& used = *replica->log().identity().config;
      if (std::exchange(compared, &used) == &used) continue;
      findings.checked(kLogMatchesFiles);
      const TopicConfig config = effective_topic_config(
          defaults, {}, image.config(metadata::ResourceType::kTopic, image.topic(ref.topic)->name));
      const auto has = [&](const char* policy) {
        return config.cleanup_policy.find(policy) != std::string::npos;
      };
      const std::string expected = policy_text(config, has("compact"), has("delete"));
      const std::string seen = policy_text(used, used.compacted, used.delete_by_retention);
      if (expected != seen)
        report(
            findings, step.at,
            {fmt::format("a replica of {} uses outdated configs", name_of(ref)), expected, seen});
    }
  }

  // A timer runs late after a pause, so it gets a few audits.
  static bool misses_flush_ms(const ServerStep& step, const log::Log& log, End& seen) {
    constexpr int kAuditsMax = 3;
    const std::int64_t flush_ms = log.identity().config->flush_ms;
    const Instant now = step.world.clock(step.at.node).monotonic;
    const bool moved = std::exchange(seen.synced, log.synced_end()) != log.synced_end();
    if (moved || log.synced_end() >= log.log_end() || flush_ms > INT32_MAX ||
        step.world.slowed(step.at.node) || step.world.disk_slowed(step.at.node)) {
      seen.sync_due = kNever;
      seen.overdue = 0;
      return false;
    }
    seen.sync_due = std::min(seen.sync_due, now + milliseconds(flush_ms));
    return now > seen.sync_due && step.world.disk_idle(step.at.node) && ++seen.overdue > kAuditsMax;
  }

  // These configs take effect with a leader's next append.
  static void check_appends(const ServerStep& step, const replica::Partition& replica,
                            Broker& broker, Findings& findings) {
    const log::Log& log = replica.log();
    if (replica.leader() == nullptr || !replica.leader_epoch() || !log.ready()) return;
    const log::Config& config = *log.identity().config;
    const log::Segment& active = log.segments().active();
    const End now{*replica.leader_epoch(), log.pending_end(), active.base, active.size,
                  active.max_timestamp_ms};
    End& before = broker.ends.try_emplace(replica.ref(), now).first->second;
    if (before.epoch != now.epoch) before = now;
    if (log.log_end() <= before.offset) return;
    const auto wrong = [&](std::string_view lacks, std::string expected, std::int64_t seen) {
      tell(kLogMatchesFiles, step, replica.ref(), findings,
           {fmt::format("the leader of {} has not {}", name_of(replica.ref()), lacks),
            std::move(expected), std::to_string(seen)});
    };
    if (log.log_end() - log.synced_end() >= config.flush_messages)
      return wrong(
          "synced its records",
          fmt::format("fewer than flush.messages={} unsynced records", config.flush_messages),
          log.log_end() - log.synced_end());
    if (misses_flush_ms(step, log, before))
      return wrong("synced its records",
                   fmt::format("no unsynced records after flush.ms={}", config.flush_ms),
                   log.log_end() - log.synced_end());
    const bool same = now.segment == before.segment;
    if (same && before.bytes > 0 &&
        now.bytes > std::max<std::int64_t>(before.bytes, config.segment_bytes))
      return wrong("rolled its segment", fmt::format("at most {} bytes", config.segment_bytes),
                   now.bytes);
    const std::int64_t first_ms = active.first_timestamp_ms.value_or(-1);
    const std::int64_t span_ms =
        std::min(config.segment_ms, config.compacted ? config.max_compaction_lag_ms : INT64_MAX);
    if (first_ms >= 0 && (!same || now.max_timestamp_ms > before.max_timestamp_ms) &&
        now.max_timestamp_ms > first_ms && now.max_timestamp_ms - first_ms > span_ms)
      wrong("rolled its segment",
            fmt::format(
                "at most {} ms after its first batch, by segment.ms and max.compaction.lag.ms",
                span_ms),
            now.max_timestamp_ms - first_ms);
  }

  // No later task removes what recovery leaves, so the disk fills. What a truncation leaves from
  // the active segment on returns with the next restart.
  static void check_leftovers(const ServerStep& step, const log::Log& log,
                              std::optional<Offset> from, Findings& findings) {
    if (!log.ready() || !step.world.disk_idle(step.at.node)) return;
    const world::FileSystem& files = step.world.files(step.at.node);
    const std::string& directory = log.identity().directory;
    for (const std::string* name = files.name_after(directory, ""); name != nullptr;
         name = files.name_after(directory, *name)) {
      const auto file = log::parse_offset_name(*name);
      const bool orphan = file &&
                          (file->suffix == log::kLogSuffix || log::is_index_suffix(file->suffix)) &&
                          log.segments()[log.segments().find(file->base)].base != file->base;
      if (from ? !orphan || file->base < *from : !orphan && !name->ends_with(log::kDeletedSuffix))
        continue;
      return tell(kLogMatchesFiles, step, log.identity().partition, findings,
                  {fmt::format("the {} of {} left a file behind", from ? "truncation" : "recovery",
                               name_of(log.identity().partition)),
                   "only the files of its segments", *name});
    }
  }

  // A wrong checkpoint does harm only after a restart, or in a later pass of the cleaner.
  static void check_checkpoints(const ServerStep& step, const log::Log& log, Offset compacted,
                                Findings& findings) {
    if (!log.ready()) return;
    const PartitionRef ref = log.identity().partition;
    compacted = std::max(compacted, highest_start(step.state, step.at.node, log));
    if (log.compacted_end() > compacted)
      return tell(kLogMatchesFiles, step, ref, findings,
                  {fmt::format("the cleaner of {} passes over records", name_of(ref)),
                   fmt::format("a cleaner checkpoint of at most {}", compacted.value()),
                   fmt::format("{}", log.compacted_end().value())});
    const world::FileSystem& files = step.world.files(step.at.node);
    const std::string path = log::join_path(log.identity().directory, log::kEpochCheckpoint);
    const auto inode = files.find(path);
    if (!step.world.disk_idle(step.at.node) || inode == world::FileSystem::kNone) return;
    const Bytes bytes = files.file(inode).read(0, files.file(inode).size());
    const auto stored = log::EpochCache::decode(text_of(bytes.view()));
    if ((stored && stored.value() == log.epochs()) || has_flipped_bit(step, path, ref, findings))
      return;
    tell(kLogMatchesFiles, step, ref, findings,
         {fmt::format("the leader-epoch-checkpoint of {} is outdated", name_of(ref)),
          epochs_text(log.epochs()), stored ? epochs_text(stored.value()) : "a damaged file"});
  }
  // The broker reads the file only when it starts, so the bit excuses nothing else.
  static bool has_flipped_bit(const ServerStep& step, const std::string& path, PartitionRef ref,
                              Findings& findings) {
    const NodeState& node = step.state.node(step.at.node);
    return node.rotten && std::ranges::count(node.rot, path, &world::Disk::Rot::path) > 0 &&
           findings.excuse(kLogMatchesFiles, Excuse::kBitRot,
                           {step.at.event, ref, {}, name_of(node.id)});
  }
  static std::string epochs_text(const log::EpochCache& epochs) {
    std::string text;
    for (const auto& [epoch, start] : epochs.entries())
      text +=
          fmt::format("{}epoch {} from {}", text.empty() ? "" : ", ", epoch.value(), start.value());
    return text.empty() ? "no epochs" : text;
  }

  // The oldest and the newest segments, and those around the end of the compacted part.
  static void check_segments(const ServerStep& step, const log::Log& log, bool recovered,
                             Findings& findings) {
    const log::Segments& segments = log.segments();
    if (log.log_start() >= log.log_end()) return;
    const PartitionState& partition = *step.state.find(log.identity().partition);
    if (partition.compacted_below > Offset(0) &&
        is_swapping(step.world.files(step.at.node), log.identity().directory))
      return;
    std::set<std::size_t> chosen;
    for (const Offset offset :
         {log.log_start(), log.compacted_end(), partition.compacted_below, log.log_end()}) {
      const std::size_t at = segments.find(offset);
      chosen.insert({at - std::min<std::size_t>(at, 1), at});
    }
    // A power loss damages those that were rolled last, and recovery may finish the swap of any.
    const std::size_t newest = recovered && partition.compacted_below > Offset(0) ? 64 : 4;
    for (std::size_t i = 1; i <= std::min(newest, segments.size()); ++i)
      chosen.insert(segments.size() - i);
    findings.checked(kLogMatchesFiles);
    for (const std::size_t at : chosen) {
      std::optional<Difference> wrong = compare(step, log, at);
      if (!wrong) wrong = compare_end(step, log, segments[at]);
      if (!wrong) wrong = compare_aborted(step, log, segments[at], findings);
      if (!wrong) continue;
      Words words{fmt::format("segment {} of {} differs from what its broker knows of it",
                              segments[at].base.value(), name_of(partition.ref)),
                  std::move(wrong->expected), std::move(wrong->seen)};
      if (wrong->despite_rot) return tell(kLogMatchesFiles, step.at, findings, std::move(words));
      return tell(kLogMatchesFiles, step, partition.ref, findings, std::move(words));
    }
  }

  // A restart believes the file of a rolled segment.
  static std::optional<Difference> compare_aborted(const ServerStep& step, const log::Log& log,
                                                   const log::Segment& segment,
                                                   Findings& findings) {
    const world::FileSystem& files = step.world.files(step.at.node);
    const std::string path =
        log::file_path(log.identity().directory, segment.base, log::kAbortedSuffix);
    const auto inode = files.find(path);
    if (&segment == &log.segments().active() || inode == world::FileSystem::kNone ||
        !step.world.disk_idle(step.at.node))
      return std::nullopt;
    const Bytes stored = files.file(inode).read(0, files.file(inode).size());
    const Bytes known = segment.aborted.encode();
    if (std::ranges::equal(stored.view(), known.view())) return std::nullopt;
    if (stored.size() == known.size() &&
        has_flipped_bit(step, path, log.identity().partition, findings))
      return std::nullopt;
    return Difference{
        fmt::format("a .txnindex with its {} bytes of aborted transactions", known.size()),
        fmt::format("another one of {} bytes", stored.size()), stored.size() != known.size()};
  }

  static std::optional<Difference> compare_end(const ServerStep& step, const log::Log& log,
                                               const log::Segment& segment) {
    const auto beyond = [&segment](std::string_view what, std::int64_t position) {
      return Difference{fmt::format("a segment of {} bytes", segment.size),
                        fmt::format("{} at position {}", what, position)};
    };
    if (!segment.index.empty() && segment.index.back().position >= segment.size)
      return beyond("an index entry", segment.index.back().position);
    // The disk may not have truncated the file yet.
    if (!step.world.disk_idle(step.at.node)) return std::nullopt;
    const world::FileSystem& files = step.world.files(step.at.node);
    const auto inode =
        files.find(log::file_path(log.identity().directory, segment.base, log::kLogSuffix));
    if (&segment != &log.segments().active() || inode == world::FileSystem::kNone ||
        files.file(inode).size() <= segment.size)
      return std::nullopt;
    return beyond("the end of its file", files.file(inode).size());
  }

  static std::optional<Difference> compare(const ServerStep& step, const log::Log& log,
                                           std::size_t at) {
    constexpr std::int64_t kReadBytesMax = std::int64_t{16} << 10;
    const log::Segment& segment = log.segments()[at];
    const Offset end = std::min(log.segments().upper_bound(at, log.log_end()), log.log_end());
    const world::FileSystem& files = step.world.files(step.at.node);
    const auto inode =
        files.find(log::file_path(log.identity().directory, segment.base, log::kLogSuffix));
    const Offset start = highest_start(step.state, step.at.node, log);
    if (inode == world::FileSystem::kNone || end <= start) return std::nullopt;
    Offset next = segment.base;
    std::size_t entry = 0;  // of the offset index
    for (std::int64_t position = 0; position < segment.size && next < end;) {
      // Only the start and the end of a large segment are read.
      if (position >= kReadBytesMax && entry + 2 < segment.index.size()) {
        entry = segment.index.size() - 2;
        position = segment.index[entry].position;
        if (segment.base + segment.index[entry].relative >= end) return std::nullopt;
      }
      if (position >= kReadBytesMax && segment.size - position > 16 * kReadBytesMax)
        return std::nullopt;
      const auto batch = batch_at(files.file(inode), position);
      if (!batch && !step.world.disk_idle(step.at.node)) return std::nullopt;
      if (!batch || !batch->crc_matches())
        return {{fmt::format("an intact batch at position {}", position), "a damaged one"}};
      next = batch->next_offset();
      if (auto wrong = next > start ? compare(log, segment, *batch, position) : std::nullopt)
        return wrong;
      const std::int64_t begins =
          std::exchange(position, position + static_cast<std::int64_t>(batch->size_bytes()));
      for (; entry < segment.index.size() && segment.index[entry].position < position; ++entry) {
        const log::IndexEntry indexed = segment.index[entry];
        if (indexed.position == begins && segment.base + indexed.relative == batch->last_offset())
          continue;
        return {{fmt::format("offset {} at position {}", batch->last_offset().value(), begins),
                 fmt::format("an index entry for offset {} at {}",
                             (segment.base + indexed.relative).value(), indexed.position)}};
      }
    }
    if (next >= end || end <= step.state.find(log.identity().partition)->compacted_below)
      return std::nullopt;
    return {{fmt::format("records up to offset {}", end.value()),
             fmt::format("a gap from offset {}", next.value())}};
  }

  static std::optional<Difference> compare(const log::Log& log, const log::Segment& segment,
                                           const protocol::Batch& batch, std::int64_t position) {
    const Offset last = batch.last_offset();
    const auto differs = [last](std::string_view what, std::int64_t expected, std::int64_t seen) {
      return Difference{fmt::format("{} {} for offset {}", what, expected, last.value()),
                        fmt::format("{}", seen)};
    };
    const LeaderEpoch epoch = log.epochs().epoch_at(last).value_or(LeaderEpoch(-1));
    if (epoch != batch.partition_leader_epoch)
      return differs("leader epoch", batch.partition_leader_epoch.value(), epoch.value());
    if (segment.position_before(last) > position)
      return differs("an indexed position of at most", position, segment.position_before(last));
    if (batch.record_count == 0 || batch.max_timestamp < 0) return std::nullopt;
    if (segment.max_timestamp_ms < batch.max_timestamp)
      return differs("a greatest timestamp of at least", batch.max_timestamp,
                     segment.max_timestamp_ms);
    const Offset indexed = segment.offset_before_time(batch.max_timestamp);
    if (indexed > last)
      return differs("a time index entry of at most", last.value(), indexed.value());
    return std::nullopt;
  }

  std::map<NodeIndex, Broker> brokers_;
};

}  // namespace

std::unique_ptr<Checker> make_log_matches_files() { return std::make_unique<LogMatchesFiles>(); }

}  // namespace logarium::checkers
