// Property G11. An answer from uncommitted state harms a client only if the coordinator fails in
// the next milliseconds, so each answer is compared with the coordinator's log.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/group/changes.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/control.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/protocol/topic_lists.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/committed_fold.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/member_exchange.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// The offsets in a log. It shares no code with group::OffsetTable.
struct LoggedOffsets {
  using Key = std::pair<std::string, TopicPartition>;
  using Table = std::map<Key, std::optional<group::OffsetCommitValue>>;
  Table stable;
  // Without a value where a later record has overtaken it, as in compaction.
  std::map<ProducerId, std::map<Key, std::pair<Offset, std::optional<group::OffsetCommitValue>>>>
      pending;
  Duration backdated;  // the most by which a commit's time lies before that of its batch

  void add(const protocol::Batch& batch) {
    if (const auto marker = protocol::marker_of(batch)) {
      auto ended = pending.extract(batch.producer_id);
      if (!ended || !marker->commits()) return;
      for (auto& [key, record] : ended.mapped()) {
        if (record.second) store(key, record.first, std::move(record.second));
      }
      return;
    }
    for (auto& [at, change] : group::changes_of(batch)) {
      auto* record = std::get_if<group::OffsetCommitRecord>(&change);
      if (record == nullptr) continue;
      const Key key{record->key.group, {record->key.topic, PartitionIndex(record->key.partition)}};
      if (record->value)
        backdated = std::max(backdated,
                             milliseconds(batch.max_timestamp - record->value->commit_timestamp));
      if (batch.is_transactional()) {
        pending[batch.producer_id][key] = {at, std::move(record->value)};
      } else {
        store(key, at, std::move(record->value));
      }
    }
  }
  void store(const Key& key, Offset at, std::optional<group::OffsetCommitValue> value) {
    stable[key] = std::move(value);
    for (auto& [producer, records] : pending) {
      const auto older = records.find(key);
      if (older == records.end() || older->second.first >= at) continue;
      older->second.second.reset();
      if (!stable[key]) records.erase(older);  // as in Kafka, a tombstone ends the wait for it
    }
  }
  [[nodiscard]] const group::OffsetCommitValue* find(const Key& key) const {
    const auto found = stable.find(key);
    return found != stable.end() && found->second ? &*found->second : nullptr;
  }
  [[nodiscard]] bool is_unstable(const Key& key) const {
    return std::ranges::any_of(pending,
                               [&key](const auto& one) { return one.second.contains(key); });
  }
};

class GroupAnswers final : public CheckerOf<GroupAnswers> {
 public:
  [[nodiscard]] Property property() const override { return kGroupAnswersCommitted; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::GroupCoordinatorLoaded, note::GroupCoordinatorUnloaded,
                       note::MetadataApplied>();
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (note.is<note::MetadataApplied>()) return;
    if (const auto* unloaded = note.get_if<note::GroupCoordinatorUnloaded>()) {
      logs_.erase({at.node, unloaded->partition});
      return;
    }
    loaded_.push_back(note.get<note::GroupCoordinatorLoaded>().partition);
    logs_.erase({at.node, loaded_.back()});
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    const std::optional<ServerStep> step = ServerStep::of(state, world, at);
    if (step && step->server.groups() != nullptr) check_deleted_topics(*step, findings);
    for (const PartitionRef home : std::exchange(loaded_, {})) {
      if (step && step->replica(home) != nullptr)
        check_loaded(*step, *step->replica(home), findings);
    }
  }
  void on_exchange(const Exchange& e, Findings& findings) override {
    using namespace protocol;
    const ApiKey api = e.request.api();
    if (api == ApiKey::kOffsetCommit) {
      check_write<OffsetCommitRequest, OffsetCommitResponse>(e, "OffsetCommit", findings);
      if (e.response != nullptr) check_errors(e, findings);
    } else if (api == ApiKey::kDeleteGroups) {
      check_deletion(e, findings);
    } else if (api == ApiKey::kTxnOffsetCommit) {
      check_write<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(e, "TxnOffsetCommit", findings);
    } else if (api == ApiKey::kConsumerGroupHeartbeat) {
      check_write<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
          e, "ConsumerGroupHeartbeat", findings);
    } else if (api == ApiKey::kOffsetFetch && e.response != nullptr && e.is_immediate()) {
      const auto& told = as<OffsetFetchResponse>(*e.response);
      if (told.error_code != ErrorCode::kNone) return;
      check_fetch(e, e.asked<OffsetFetchRequest>().group_id, told.topics, findings);
      for (const auto& group : told.groups) {
        if (group.error_code == ErrorCode::kNone)
          check_fetch(e, group.group_id, group.topics, findings);
      }
    }
  }
  void audit(const ServerStep& step, const OpenRequests&, Findings& findings) override {
    const std::optional<Uuid> topic = step.state.groups().offsets_topic();
    if (step.server.groups() == nullptr || !topic) return;
    for (const auto& [index, shard] : step.server.groups()->shards()) {
      const replica::Partition* home = step.replica({*topic, index});
      // Its clients would never look for the new coordinator.
      if (home != nullptr && home->follower() != nullptr)
        report(findings, step.at,
               {fmt::format("a follower of {} is still its coordinator", name_of(home->ref())),
                "a resignation", shard.loading() ? "a load in progress" : "loaded groups"});
      if (home == nullptr || home->leader() == nullptr || !home->leader_epoch()) continue;
      // Fuzzers overwrite most offsets before anybody fetches them.
      if (step.state.has_fuzzers()) check_loaded(step, *home, findings);
      // A read or write in a former leader epoch is refused, until the partition moves again.
      if (*home->leader_epoch() <= shard.epoch()) continue;
      report(
          findings, step.at,
          {fmt::format("the coordinator of {} is in a former leader epoch", name_of(home->ref())),
           fmt::format("epoch {}", home->leader_epoch()->value()),
           fmt::format("epoch {}", shard.epoch().value())});
    }
  }

 private:
  // Calls `take` with the batches between the high watermark and `end`, in order. Markers do
  // not count: they change no group. False when the files cannot tell.
  static bool read_uncommitted(const Exchange& e, const log::Log& log, Offset end,
                               const std::function<void(const protocol::Batch&)>& take) {
    if (log.high_watermark() >= end) return true;
    const auto goes_on = [&](const protocol::Batch& batch) {
      if (batch.base_offset < end && !batch.is_control()) take(batch);
      return true;
    };
    if (!read_log(e.world.files(e.at.node), log, log.high_watermark(), end, goes_on)) return false;
    const auto& in_memory = log.tail().entries();
    for (std::size_t at = log.tail().find(log.log_end()); at < in_memory.size(); ++at)
      goes_on(in_memory[at].batch);
    return true;
  }

  template <class Request, class Response>
  void check_write(const Exchange& e, std::string_view api, Findings& findings) const {
    check_committed(e, e.asked<Request>().group_id, api,
                    e.response != nullptr && acknowledges(protocol::as<Response>(*e.response)),
                    findings);
  }
  void check_committed(const Exchange& e, const std::string& group, std::string_view api,
                       bool acknowledged, Findings& findings) const {
    const replica::Partition* home = e.home(coordinator::kOffsetsTopic, group);
    const LogPosition* then = e.position_on_arrival(home);
    if (then == nullptr || !acknowledged) return;
    findings.checked(kGroupAnswersCommitted);
    bool found = false;
    const auto take = [&found](const protocol::Batch&) { found = true; };
    if (!read_uncommitted(e, home->log(), then->pending_end, take) || !found) return;
    report(findings, e.at,
           {fmt::format("the coordinator of group {} acknowledged {} before its log was committed",
                        group, api),
            fmt::format("a high watermark of at least {} in {}", then->pending_end.value(),
                        name_of(home->ref())),
            fmt::format("high watermark {}", home->high_watermark().value())});
  }

  // Clients do not retry a commit after these errors, so a failed write has to become another one.
  void check_errors(const Exchange& e, Findings& findings) const {
    using enum protocol::ErrorCode;
    for (const auto& topic : protocol::as<protocol::OffsetCommitResponse>(*e.response).topics) {
      for (const auto& told : topic.partitions) {
        const protocol::ErrorCode error = told.error_code;
        if (error == kNotEnoughReplicas || error == kNotEnoughReplicasAfterAppend ||
            error == kNotLeaderOrFollower || error == kKafkaStorageError ||
            (error == kUnknownServerError && fits_into_log(e)))
          return report(
              findings, e.at,
              {fmt::format("a commit of group {} failed with an error that clients do not retry",
                           e.asked<protocol::OffsetCommitRequest>().group_id),
               "COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR",
               std::string(protocol::name_of(error))});
      }
    }
  }
  static bool fits_into_log(const Exchange& e) {
    constexpr std::int64_t kOverheadMax = 400;  // of a record, with a topic name
    const auto& request = e.asked<protocol::OffsetCommitRequest>();
    const replica::Partition* home = e.home(coordinator::kOffsetsTopic, request.group_id);
    if (home == nullptr) return false;
    std::int64_t bytes = kOverheadMax;
    for (const auto& topic : request.topics) {
      for (const auto& one : topic.partitions)
        bytes += kOverheadMax + std::ssize(request.group_id) +
                 std::ssize(one.committed_metadata.value_or(""));
    }
    const log::Config& config = *home->log().identity().config;
    return bytes <= config.max_message_bytes && bytes <= config.segment_bytes;
  }

  static bool is_there(const Exchange& e, const std::string& group) {
    const group::Shard* shard = shard_of(e, group);
    if (shard == nullptr) return false;
    if (shard->groups().contains(group) || shard->consumers().contains(group)) return true;
    const auto* offsets = shard->offsets().of(group);
    return offsets != nullptr && std::ranges::any_of(*offsets, [](const auto& one) {
             return one.second.latest != nullptr;
           });
  }

  void check_deletion(const Exchange& e, Findings& findings) {
    if (e.response == nullptr) {
      for (const std::string& group : e.asked<protocol::DeleteGroupsRequest>().groups_names) {
        check_committed(e, group, "DeleteGroups", false, findings);
        if (is_there(e, group)) not_deleted_.emplace(e.request.arrived, group);
      }
      return;
    }
    for (const auto& told : protocol::as<protocol::DeleteGroupsResponse>(*e.response).results) {
      check_committed(e, told.group_id, "DeleteGroups", acknowledges(told), findings);
      // A write that the end of its coordinator cuts off has failed.
      if (acknowledges(told) && shard_of(e, told.group_id) == nullptr &&
          e.asked<protocol::DeleteGroupsRequest>().groups_names.size() == 1)
        report(findings, e.at,
               {fmt::format("a broker that does not coordinate group {} acknowledged its deletion",
                            told.group_id),
                "NOT_COORDINATOR", "no error"});
      const bool remain = not_deleted_.erase({e.request.arrived, told.group_id}) > 0 ||
                          (e.is_immediate() && is_there(e, told.group_id));
      if (remain && acknowledges(told))
        report(findings, e.at,
               {fmt::format("group {} outlived its acknowledged deletion", told.group_id),
                "tombstones for the group and each offset", "a group or an offset that remains"});
    }
  }

  // Kafka makes one attempt, in the partitions that are loaded and can be written.
  void check_deleted_topics(const ServerStep& step, Findings& findings) {
    const metadata::ImageRef now = step.server.image();
    const metadata::ImageRef before = std::exchange(images_[step.at.node], now);
    if (!before || !now || before->topic_names().same_object(now->topic_names()) ||
        !loaded_.empty())
      return;
    for (const auto& [index, shard] : step.server.groups()->shards()) {
      for (const auto& [group, offsets] : shard.offsets().all()) {
        const replica::Partition* home = step.home(coordinator::kOffsetsTopic, group);
        if (shard.loading() || home == nullptr || !takes_tombstones(*home, *before, offsets.size()))
          continue;
        for (const auto& [partition, entry] : offsets) {
          const metadata::Topic* topic = before->topic(partition.topic);
          // Pending offsets go when the tombstone is committed.
          const bool kept = entry.latest != nullptr ||
                            (entry.pending > 0 && entry.latest_at < home->high_watermark());
          if (topic == nullptr || now->topic(topic->id) != nullptr || !kept) continue;
          return tell(kGroupAnswersCommitted, step, home->ref(), findings,
                      {fmt::format("group {} kept an offset of a deleted topic", group),
                       "a tombstone for " + to_string(partition), "an offset that remains"});
        }
      }
    }
  }
  static bool takes_tombstones(const replica::Partition& home, const metadata::Image& before,
                               std::size_t count) {
    constexpr std::size_t kTombstoneBytesMax = 1000;
    const metadata::Partition* then = before.partition(home.ref());
    const log::Config& config = *home.log().identity().config;
    return then != nullptr && home.leader() != nullptr &&
           then->partition_epoch == home.partition_epoch() &&
           std::ssize(home.committed_isr()) >= home.effective_min_isr() &&
           std::cmp_less(count * kTombstoneBytesMax,
                         std::min<std::int64_t>(config.max_message_bytes, config.segment_bytes));
  }

  static std::string text_of(std::int64_t offset, std::int32_t epoch, std::string_view metadata) {
    return fmt::format("offset {}, leader epoch {}, metadata \"{}\"", offset, epoch, metadata);
  }
  static std::string text_of(const group::OffsetCommitValue* value) {
    return value == nullptr ? text_of(-1, -1, "")
                            : text_of(value->offset, value->leader_epoch, value->metadata);
  }

  void check_loaded(const ServerStep& step, const replica::Partition& home, Findings& findings) {
    const auto& shards = step.server.groups()->shards();
    const auto shard = shards.find(home.index());
    if (shard == shards.end() || shard->second.loading()) return;
    const LoggedOffsets* log =
        logs_[{step.at.node, home.ref()}].read(step, home, property(), findings);
    if (log == nullptr) return;
    // Offsets expire by that time.
    if (log->backdated > seconds(3600))
      return tell(kGroupAnswersCommitted, step, home.ref(), findings,
                  {fmt::format("an offset in {} is older than its commit", name_of(home.ref())),
                   "the time of its batch", fmt::format("{} earlier", to_string(log->backdated))});
    for (const auto& [group, offsets] : shard->second.offsets().all()) {
      for (const auto& [partition, entry] : offsets) {
        findings.checked(kGroupAnswersCommitted);
        std::string expected = text_of(log->find({group, partition})),
                    seen = text_of(entry.committed.get());
        if (expected == seen) continue;
        return tell(kGroupAnswersCommitted, step, home.ref(), findings,
                    {fmt::format("the offset of group {} in {} differs from the committed log",
                                 group, to_string(partition)),
                     std::move(expected), std::move(seen)});
      }
    }
    for (const auto& [key, value] : log->stable) {
      const auto* offsets = shard->second.offsets().of(key.first);
      if (!value || (offsets != nullptr && offsets->contains(key.second))) continue;
      return tell(kGroupAnswersCommitted, step, home.ref(), findings,
                  {fmt::format("group {} lacks its offset in {}", key.first, to_string(key.second)),
                   text_of(&*value), "no offset"});
    }
  }

  void check_fetch(const Exchange& e, const std::string& group, const auto& topics,
                   Findings& findings) {
    const replica::Partition* home =
        topics.empty() ? nullptr : e.home(coordinator::kOffsetsTopic, group);
    if (home == nullptr) return;
    if (shard_of(e, group) == nullptr) {
      if (std::ranges::any_of(topics, [](const auto& one) { return acknowledges(one); }))
        report(
            findings, e.at,
            {fmt::format("a broker returned offsets of group {} without having loaded them", group),
             "NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS", "success"});
      return;
    }
    const LoggedOffsets* log = logs_[{e.at.node, home->ref()}].read(e, *home, property(), findings);
    if (log == nullptr) return;
    constexpr const char* kUnstable = "UNSTABLE_OFFSET_COMMIT";
    const bool stable_only = e.asked<protocol::OffsetFetchRequest>().require_stable;
    // A former coordinator may have acknowledged these.
    LoggedOffsets later;
    const auto take = [&later](const protocol::Batch& batch) { later.add(batch); };
    if (stable_only && !read_uncommitted(e, home->log(), home->log().pending_end(), take))
      later = {};
    for (const auto& topic : topics) {
      const Uuid id = protocol::id_in(topic);
      const metadata::Topic* known = id.is_zero() ? nullptr : e.server.image()->topic(id);
      for (const auto& told : topic.partitions) {
        // An uncommitted record may make it unstable, too.
        const bool unstable = told.error_code == protocol::ErrorCode::kUnstableOffsetCommit &&
                              home->high_watermark() == home->log().pending_end();
        if (told.error_code != protocol::ErrorCode::kNone && !unstable) continue;
        const TopicPartition partition{known == nullptr ? topic.name : known->name,
                                       PartitionIndex(told.partition_index)};
        const group::OffsetCommitValue* value = log->find({group, partition});
        // Whether the offset of a former topic of this name is returned depends on how it was asked
        // for.
        if (value != nullptr && !id.is_zero() && !value->topic_id.is_zero() &&
            value->topic_id != id)
          continue;
        findings.checked(kGroupAnswersCommitted);
        const bool waits = log->is_unstable({group, partition}) || later.find({group, partition});
        std::string expected = stable_only && waits ? kUnstable : text_of(value);
        std::string seen = unstable ? kUnstable
                                    : text_of(told.committed_offset, told.committed_leader_epoch,
                                              told.metadata.value_or(""));
        if (expected == seen) continue;
        return tell(
            kGroupAnswersCommitted, e, home->ref(), findings,
            {fmt::format("the fetched offset of group {} in {} differs from the committed log",
                         group, to_string(partition)),
             std::move(expected), std::move(seen)});
      }
    }
  }

  std::map<std::pair<NodeIndex, PartitionRef>, CommittedFold<LoggedOffsets>> logs_;
  std::map<NodeIndex, metadata::ImageRef> images_;  // of each coordinator, before this event
  std::vector<PartitionRef> loaded_;                // in this event
  // Groups that were still there after the event in which a DeleteGroups arrived.
  std::set<std::pair<std::uint64_t, std::string>> not_deleted_;
};

}  // namespace

std::unique_ptr<Checker> make_group_answers() { return std::make_unique<GroupAnswers>(); }

}  // namespace logarium::checkers
