#include "sim/observers/retention_clues.hpp"

#include <algorithm>
#include <variant>

#include "engine/base/note_group.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/log/paths.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"

namespace logarium::run {
namespace {

constexpr std::int64_t kSkewMs = kNotableSkew.whole_ms();

template <class Fits>
std::int64_t bytes_of_files(const world::FileSystem& files, Fits fits) {
  std::int64_t out = 0;
  for (const std::string& path : files.files()) {
    if (fits(path)) out += files.file(files.find(path)).size() * files.weight(files.find(path));
  }
  return out;
}

bool is_stray_file(const std::string& path) {
  return path.contains(std::string(log::kStraySuffix) + '/');
}

bool is_deleted_file(const std::string& path) {
  return !is_stray_file(path) && (path.ends_with(log::kDeletedSuffix) ||
                                  path.contains(std::string(log::kEraseSuffix) + '/'));
}

std::optional<RetentionClues::FullDisk> full_disk_of(const Scene& scene, NodeIndex broker) {
  const world::FileSystem& files = scene.world.files(broker);
  const std::int64_t used = files.used_bytes();
  if (used <= scene.driver.plan().model.disk.capacity.value() / 10 * 9) return std::nullopt;
  RetentionClues::FullDisk out{broker, 100 * bytes_of_files(files, is_deleted_file) / used,
                               100 * bytes_of_files(files, is_stray_file) / used};
  struct Stored {
    std::int64_t bytes = 0, future_ms = 0, unrolled = 0;
  };
  std::map<std::string, Stored> topics;
  for (const checkers::PartitionState& state : scene.state.partitions()) {
    const replica::Partition* held = checkers::partition_at(scene.world, state.ref, broker);
    if (held == nullptr || held->log().segments().empty()) continue;
    Stored& topic = topics[state.promise.name];
    topic.bytes += held->log().size_bytes() * held->topic().record_weight;
    // A timestamp matters only if retention could have applied by now.
    const log::Config& config = *held->topic().log;
    const log::Segments& segments = held->log().segments();
    const std::int64_t now = scene.world.clock(broker).wall.unix_ms();
    const std::int64_t age = (scene.world.now() - Instant{0}).whole_ms();
    if (!config.delete_by_retention) continue;
    const bool by_time = config.retention_ms >= 0 && config.retention_ms < age;
    if (by_time) topic.future_ms = std::max(topic.future_ms, segments.front().newest_ms() - now);
    const std::int64_t size = held->log().size_bytes();
    if (segments.size() == 1 &&
        (by_time || (config.retention_bytes >= 0 && config.retention_bytes < size)))
      topic.unrolled += size * held->topic().record_weight;
  }
  const auto largest =
      std::ranges::max_element(topics, {}, [](const auto& one) { return one.second.bytes; });
  if (largest == topics.end()) return out;
  out.topic = largest->first;
  out.topic_share = std::min<std::int64_t>(100 * largest->second.bytes / used, 100);
  out.future = largest->second.future_ms > kSkewMs;
  out.unrolled = 2 * largest->second.unrolled > largest->second.bytes;
  return out;
}

const checkers::ReplicaState* leading(const Scene& scene, NodeIndex broker, PartitionRef ref) {
  const checkers::PartitionState* state = scene.state.find(ref);
  const NodeId id = scene.state.node(broker).id;
  return state != nullptr && state->leader == id ? state->replica(id) : nullptr;
}

void on_deleted_by_follower(const Scene& scene, NodeIndex broker,
                            const note::SegmentDeleted& deleted, RetentionClues& out) {
  const Duration ahead = clock_lead(scene.world, broker);
  if (deleted.cause != note::DeleteCause::kTime || ahead <= kNotableSkew) return;
  const replica::Partition* held = checkers::partition_at(scene.world, deleted.partition, broker);
  if (held == nullptr) return;
  const std::int64_t age =
      scene.world.clock(broker).wall.unix_ms() - deleted.largest_timestamp.unix_ms();
  const std::int64_t retention = held->topic().log->retention_ms;
  if (age >= retention && age - ahead.whole_ms() + kSkewMs <= retention / 2)
    out.of_followers[{deleted.partition, broker}] = {deleted.next, ahead};
}

// Clients notice a follower's early deletion only if it leads before the others have deleted as
// much.
void on_elected(const Scene& scene, NodeIndex broker, PartitionRef ref, RetentionClues& out) {
  const auto early = out.of_followers.extract({ref, broker});
  if (!early) return;
  const checkers::PartitionState& partition = *scene.state.find(ref);
  const auto has_more = [&](const checkers::ReplicaState& one) {
    return one.log_start < early.mapped().start;
  };
  if (partition.replica(scene.state.node(broker).id)->log_start >= early.mapped().start &&
      std::ranges::any_of(partition.states, has_more))
    out.fast_clocks.insert({partition.promise.name, {broker, early.mapped().ahead}});
}

// An `expire` fault deletes segments whatever the limits.
void add_limit(const Scene& scene, NodeIndex broker, const note::SegmentDeleted& deleted,
               const replica::Partition& held, RetentionClues& out) {
  const log::Config& config = *held.topic().log;
  const std::int64_t age =
      scene.world.clock(broker).wall.unix_ms() - deleted.largest_timestamp.unix_ms();
  using By = RetentionClues::Deletions::By;
  const bool by_size = deleted.cause == note::DeleteCause::kSize;
  if (!by_size && deleted.cause != note::DeleteCause::kTime) return;
  const bool old = config.retention_ms >= 0 && age >= config.retention_ms;
  const RetentionClues::Deletions one{by_size ? By::kSize
                                      : old   ? By::kTime
                                              : By::kFault,
                                      config.retention_ms, config.retention_bytes, deleted.next,
                                      deleted.next};
  std::vector<RetentionClues::Deletions>& all = out.deletions[deleted.partition];
  if (all.empty() || all.back().last_end != deleted.base || all.back().by != one.by ||
      all.back().retention_ms != one.retention_ms ||
      all.back().retention_bytes != one.retention_bytes)
    all.push_back(one);
  all.back().last_end = deleted.next;
}

// Early means that the records stayed for less than half of their time.
void on_deleted(const Scene& scene, NodeIndex broker, const note::SegmentDeleted& deleted,
                RetentionClues& out) {
  if (leading(scene, broker, deleted.partition) == nullptr)
    return on_deleted_by_follower(scene, broker, deleted, out);
  const auto written = out.written.extract({deleted.partition, deleted.next});
  const replica::Partition* held = checkers::partition_at(scene.world, deleted.partition, broker);
  if (held != nullptr) add_limit(scene, broker, deleted, *held, out);
  if (!written || held == nullptr || deleted.cause != note::DeleteCause::kTime ||
      (scene.world.now() - written.mapped()).whole_ms() + kSkewMs >
          held->topic().log->retention_ms / 2)
    return;
  // An `expire` fault deletes segments whatever their age.
  if (scene.world.clock(broker).wall.unix_ms() - deleted.largest_timestamp.unix_ms() <
      held->topic().log->retention_ms)
    return;
  const WallTime true_time = scene.world.options().wall_start + (written.mapped() - Instant{0});
  const Duration ahead = clock_lead(scene.world, broker);
  if (ahead.whole_ms() > true_time.unix_ms() - deleted.largest_timestamp.unix_ms()) {
    out.fast_clocks.insert({held->topic().name, {broker, ahead}});
  } else {
    out.old_timestamps.insert(held->topic().name);
  }
}

// No offset is older than the run.
void on_expired(const Scene& scene, NodeIndex broker, GroupRef ref, RetentionClues& out) {
  const server::ServerNode* server = checkers::server_at(scene.world, broker);
  const checkers::GroupState* group = scene.state.groups().find(ref);
  if (server == nullptr || group == nullptr) return;
  const std::int64_t early_ms = server->setup()->config.broker.offsets_retention_minutes * 60'000 -
                                (scene.world.now() - Instant{0}).whole_ms();
  const Duration ahead = clock_lead(scene.world, broker);
  if (early_ms > kSkewMs && ahead.whole_ms() >= early_ms)
    out.fast_coordinators.insert({group->name, {broker, ahead}});
}

}  // namespace

void RetentionClues::on_event(const Scene& scene, const world::EventView& event) {
  for (const Note& note : event.effects->notes) {
    if (const auto* deleted = note.get_if<note::SegmentDeleted>()) {
      on_deleted(scene, event.node, *deleted, *this);
    } else if (const auto* moved = note.get_if<note::LogStartMoved>()) {
      if (moved->cause == note::StartCause::kDeleteRecords)
        deleted_on_request[moved->partition].insert(moved->start);
    } else if (const auto* gone = note.get_if<note::OffsetForgotten>()) {
      if (gone->cause == note::ForgetCause::kExpired)
        on_expired(scene, event.node, gone->group, *this);
    } else if (const auto* leads = note.get_if<note::BecameLeader>()) {
      on_elected(scene, event.node, leads->partition, *this);
    } else if (const auto* rolled = note.get_if<note::SegmentRolled>()) {
      if (const auto* leader = leading(scene, event.node, rolled->partition))
        written[{rolled->partition, rolled->base}] = leader->written;
    }
  }
  const auto* io = std::get_if<IoDone>(event.input);
  if (io != nullptr && io->status == IoStatus::kNoSpace && !full_disk)
    full_disk = full_disk_of(scene, event.node);
}

}  // namespace logarium::run
