#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/note_replica.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"
#include "engine/protocol/messages/delete_records.hpp"
#include "engine/server/expire.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Property R17. Other properties excuse what lies below a log start, so each move of it is judged
// here: by the topic's configs, the broker's clock and files, and the requests that it got.
class Retention final : public CheckerOf<Retention> {
 public:
  [[nodiscard]] Property property() const override { return kRetention; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::SegmentDeleted, note::LogStartMoved>();
  }
  void on_request(const ClusterState::At& at, const Input& input) override {
    if (const auto* command = std::get_if<CommandInput>(&input)) {
      const auto* expire = dynamic_cast<const server::Expire*>(command->command.get());
      if (expire != nullptr) early_ = {at.event, std::max(expire->by, Duration{})};
      return;
    }
    const Message& message = *std::get<Received>(input).frame.body;
    if (!protocol::is<protocol::DeleteRecordsRequest>(message)) return;
    for (const auto& topic : protocol::as<protocol::DeleteRecordsRequest>(message).topics) {
      for (const auto& one : topic.partitions) {
        asked_[{at.node, {topic.name, PartitionIndex(one.partition_index)}}].push_back(
            Offset(one.offset));
      }
    }
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* moved = note.get_if<note::LogStartMoved>()) {
      if (moved->partition != kMetadataPartition) moved_.push_back(*moved);
      return;
    }
    const auto& deleted = note.get<note::SegmentDeleted>();
    if (deleted.cause == note::DeleteCause::kTruncation) return;
    if (deleted.partition == kMetadataPartition) return;
    findings.checked(kRetention);
    const PartitionState& partition = *state.find(deleted.partition);
    const ReplicaState* replica = partition.replica(state.node(at.node).id);
    if (replica == nullptr || deleted.next > replica->log_start) deleted_.push_back(deleted);
    const Offset committed = replica == nullptr ? Offset(0) : replica->high_watermark;
    if (deleted.next <= std::max(partition.ghost_end, committed)) return;
    report(findings, at,
           {fmt::format("retention deleted records of {} that were not committed",
                        name_of(deleted.partition)),
            fmt::format("only segments below {}", committed.value()),
            fmt::format("the segment [{}, {})", deleted.base.value(), deleted.next.value())});
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    std::map<PartitionRef, std::int64_t> later_bytes;  // of the segments deleted after this one
    for (const note::SegmentDeleted& deleted : deleted_)
      later_bytes[deleted.partition] += size_of(world, at.node, deleted);
    for (const note::SegmentDeleted& deleted : deleted_) {
      later_bytes[deleted.partition] -= size_of(world, at.node, deleted);
      const std::string kept =
          why_kept(state, world, at, deleted, later_bytes[deleted.partition], findings);
      if (kept.empty()) continue;
      report(findings, at,
             {fmt::format("retention deleted records of {} that the topic's configs retain",
                          name_of(deleted.partition)),
              kept,
              fmt::format("the segment [{}, {}) was deleted", deleted.base.value(),
                          deleted.next.value())});
    }
    for (const note::LogStartMoved& moved : moved_) {
      findings.checked(kRetention);
      if (has_cause(state, world, at, moved)) continue;
      report(findings, at,
             {fmt::format("the log start of {} moved without cause", name_of(moved.partition)),
              "a segment that retention deleted, or a DeleteRecords request for that offset",
              fmt::format("log start {}", moved.start.value())});
    }
    deleted_.clear();
    moved_.clear();
  }

 private:
  // By the broker's own metadata; null when that lacks the topic.
  static const metadata::Topic* topic_at(const world::World& world, NodeIndex node, Uuid topic) {
    const server::ServerNode* server = server_at(world, node);
    return server == nullptr || server->image() == nullptr ? nullptr
                                                           : server->image()->topic(topic);
  }
  // The segment's file is still there when its deletion is noted, unless a compacted one is yet to
  // take its place.
  static std::int64_t newest_ms(const world::FileSystem& files, const log::Log& log,
                                const note::SegmentDeleted& deleted) {
    std::int64_t newest = deleted.largest_timestamp.unix_ms();
    const std::string& directory = log.identity().directory;
    if (files.find(log::file_path(directory, deleted.base, log::kCleanedSuffix)) !=
            world::FileSystem::kNone ||
        files.find(log::swap_path(directory, {deleted.base, deleted.next})) !=
            world::FileSystem::kNone) {
      return newest;
    }
    const auto inode = files.find(log::file_path(directory, deleted.base, log::kLogSuffix));
    if (inode == world::FileSystem::kNone) return newest;
    const world::File& file = files.file(inode);
    for (const protocol::Batch& batch :
         protocol::split_batches(file.read(0, file.size()), protocol::Tail::kDropPartial)) {
      const bool newer = batch.base_offset < deleted.next && batch.max_timestamp > newest;
      if (newer && batch.record_count > 0 && batch.crc_matches()) newest = batch.max_timestamp;
    }
    return newest;
  }
  static std::int64_t size_of(const world::World& world, NodeIndex node,
                              const note::SegmentDeleted& deleted) {
    const log::Log* log = log_of(world, node, deleted.partition);
    if (log == nullptr) return 0;
    const world::FileSystem& files = world.files(node);
    const auto inode =
        files.find(log::file_path(log->identity().directory, deleted.base, log::kLogSuffix));
    return inode == world::FileSystem::kNone ? 0 : files.file(inode).size();
  }
  // What should have kept the segment; empty when it may go.
  [[nodiscard]] std::string why_kept(const ClusterState& state, const world::World& world,
                                     const ClusterState::At& at,
                                     const note::SegmentDeleted& deleted, std::int64_t later_bytes,
                                     Findings& findings) const {
    const log::Log* log = log_of(world, at.node, deleted.partition);
    if (log == nullptr) return {};  // the process or the replica ended in this event
    const metadata::Topic* topic = topic_at(world, at.node, deleted.partition.topic);
    if (topic == nullptr) return "no retention before the broker knows the topic's configs";
    const TopicConfig config = effective_topic_config(
        config_in_force(world, at.node).topic_defaults, {},
        server_at(world, at.node)->image()->config(metadata::ResourceType::kTopic, topic->name));
    if (config.cleanup_policy.find("delete") == std::string::npos) {
      return "no retention with cleanup.policy=" + config.cleanup_policy;
    }
    const std::int64_t weight =
        metadata::is_internal(topic->name) ? 1 : world.options().record_weight;
    const std::int64_t following = log->size_bytes() + later_bytes;
    if (config.retention_bytes >= 0 && following >= config.retention_bytes / weight) return {};
    const std::int64_t age_ms =
        at.clocks.wall.unix_ms() - newest_ms(world.files(at.node), *log, deleted);
    const std::int64_t early_ms = early_.first == at.event ? early_.second.whole_ms() + 1 : 0;
    const auto expired = [&](std::int64_t ms) {
      return config.retention_ms >= 0 && ms + early_ms > config.retention_ms;
    };
    if (expired(age_ms)) return {};
    // As in Kafka, a loaded segment takes its age from its time index, which has no checksum.
    const NodeState& node = state.node(at.node);
    const std::string index =
        log::file_path(log->identity().directory, deleted.base, log::kTimeIndexSuffix);
    if (node.rotten && std::ranges::count(node.rot, index, &world::Disk::Rot::path) > 0 &&
        expired(at.clocks.wall.unix_ms() - deleted.largest_timestamp.unix_ms()) &&
        findings.excuse(kRetention, Excuse::kBitRot,
                        {at.event, deleted.partition, deleted.base, name_of(node.id)})) {
      return {};
    }
    return fmt::format(
        "retention.ms={} and retention.bytes={} keep records that are {} ms old when {} bytes "
        "follow",
        config.retention_ms, config.retention_bytes, age_ms, following * weight);
  }
  bool has_cause(const ClusterState& state, const world::World& world, const ClusterState::At& at,
                 const note::LogStartMoved& moved) {
    switch (moved.cause) {
      case note::StartCause::kLeader:
      case note::StartCause::kRecovery:
        return true;  // these excuse nothing (ClusterState)
      case note::StartCause::kSnapshot:
        return false;
      case note::StartCause::kRetention:
        return std::any_of(deleted_.begin(), deleted_.end(), [&](const auto& deleted) {
          return deleted.partition == moved.partition && deleted.next == moved.start;
        });
      case note::StartCause::kDeleteRecords:
        break;
    }
    const metadata::Topic* topic = topic_at(world, at.node, moved.partition.topic);
    const ReplicaState* replica = state.find(moved.partition)->replica(state.node(at.node).id);
    if (topic == nullptr || replica == nullptr) return true;  // it ended in this event
    std::vector<Offset>& asked = asked_[{at.node, {topic->name, moved.partition.partition}}];
    auto request = std::find(asked.begin(), asked.end(), moved.start);
    if (request == asked.end()) request = std::find(asked.begin(), asked.end(), kHighWatermark);
    if (request == asked.end() || moved.start > replica->high_watermark) return false;
    asked.erase(request);
    return true;
  }

  static constexpr Offset kHighWatermark{-1};  // as DeleteRecords has it
  std::map<std::pair<NodeIndex, TopicPartition>, std::vector<Offset>> asked_;  // and not done yet
  std::pair<std::uint64_t, Duration> early_;   // the last `expire` fault: its event and its `by`
  std::vector<note::SegmentDeleted> deleted_;  // in this event, with records above the log start
  std::vector<note::LogStartMoved> moved_;     // in this event
};

}  // namespace

std::unique_ptr<Checker> make_retention() { return std::make_unique<Retention>(); }

}  // namespace logarium::checkers
