#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/note_group.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/group/changes.hpp"
#include "engine/group/shard.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/topic_pattern.hpp"
#include "engine/replica/partition.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Property G10; KIP-211, and Kafka's OffsetMetadataManager.cleanupExpiredOffsets. It reads what
// each member has sent, not the coordinator's summary of it. G4 judges the age of acknowledged
// offsets.
class OffsetExpiry final : public CheckerOf<OffsetExpiry> {
 public:
  [[nodiscard]] Property property() const override { return kOffsetsExpireByRule; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::OffsetForgotten>(); }
  void on_note(const ClusterState&, const ClusterState::At&, const Note& note, Findings&) override {
    const auto& gone = note.get<note::OffsetForgotten>();
    if (gone.cause != note::ForgetCause::kTopicDeleted) expired_.push_back(gone);
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    if (expired_.empty()) return;
    const std::vector<Coordinated> shards = coordinated(state, world);
    for (const note::OffsetForgotten& gone : std::exchange(expired_, {})) {
      const PartitionState* partition = state.find(gone.partition);
      if (partition == nullptr || partition->promise.name.empty()) continue;
      findings.checked(kOffsetsExpireByRule);
      const TopicPartition named{partition->promise.name, gone.partition.partition};
      for (const Coordinated& one : shards) {
        if (one.node != at.node) continue;
        std::string why = why_kept(state, one.shard, gone, named);
        if (why.empty() && gone.cause == note::ForgetCause::kExpired &&
            has_fresh_commit(*ServerStep::of(state, world, at), one.shard, gone.group, named))
          why = "its last commit was within its retention";
        if (why.empty()) continue;
        const char* what = gone.cause == note::ForgetCause::kExpired ? "expired" : "was deleted";
        const GroupState& group = *state.groups().find(gone.group);
        report(findings, at,
               {fmt::format("an offset of {} in {} {} while {}", group.text(),
                            name_of(gone.partition), what, why),
                "the offset is kept", fmt::format("it {}", what), causes_in(group)});
      }
    }
  }

 private:
  static bool lists(const std::vector<std::string>& topics, const std::string& topic) {
    return std::find(topics.begin(), topics.end(), topic) != topics.end();
  }
  static bool matches(const std::optional<std::string>& pattern, const std::string& topic) {
    if (!pattern || pattern->empty()) return false;
    const auto parsed = protocol::TopicPattern::parse(*pattern);
    return parsed && parsed.value().matches(topic);
  }
  static std::string why_kept(const ClusterState& state, const group::Group& group,
                              const std::string& topic, note::ForgetCause cause) {
    if (group.members().empty()) return {};
    if (group.state() != group::Group::State::kStable)
      return cause == note::ForgetCause::kExpired ? "the group was rebalancing" : "";
    if (!group.is_of_consumers()) return "the group had members";
    for (const auto& [number, member] : group.members().all()) {
      // A fuzzer's static member returns with other topics, which Kafka reads in the next
      // rebalance.
      if (member.instance_id && state.is_fuzzed(group_ref(group.id()))) continue;
      const auto told = protocol::decode_subscription(member.metadata(*group.protocol()));
      if (!told || lists(told.value().topics, topic)) return "a member subscribed to the topic";
    }
    return {};
  }
  // The offset's last value near the end of the log, whether or not that is replicated.
  static std::optional<group::OffsetCommitValue> recent_commit(const ServerStep& step,
                                                               const std::string& group,
                                                               const TopicPartition& named) {
    constexpr std::int64_t kOffsetsMax = 32;
    const replica::Partition* home = step.home(coordinator::kOffsetsTopic, group);
    if (home == nullptr) return std::nullopt;
    const log::Log& log = home->log();
    std::optional<group::OffsetCommitValue> last;
    const auto take = [&](const protocol::Batch& batch) {
      if (batch.is_control()) return true;
      for (const auto& [at, change] : group::changes_of(batch)) {
        const auto* one = std::get_if<group::OffsetCommitRecord>(&change);
        if (one != nullptr && one->value && one->key.group == group &&
            one->key.topic == named.topic && one->key.partition == named.partition.value())
          last = batch.is_transactional() ? std::nullopt : one->value;
      }
      return true;
    };
    const Offset from = std::max({Offset(log.log_end().value() - kOffsetsMax), log.log_start(),
                                  step.state.find(home->ref())->compacted_below});
    if (!read_log(step.world.files(step.at.node), log, from, log.log_end(), take))
      return std::nullopt;
    const auto& unwritten = log.tail().entries();
    for (std::size_t at = log.tail().find(log.log_end()); at < unwritten.size(); ++at)
      take(unwritten[at].batch);
    return last;
  }
  static bool has_fresh_commit(const ServerStep& step, const group::Shard& shard, GroupRef ref,
                               const TopicPartition& named) {
    for (const auto& [id, offsets] : shard.offsets().all()) {
      const auto last = group_ref(id) == ref ? recent_commit(step, id, named) : std::nullopt;
      if (!last) continue;
      const std::int64_t now_ms = step.at.clocks.wall.unix_ms();
      if (last->expire_timestamp >= 0) return now_ms < last->expire_timestamp;
      // An empty classic group ages as a whole, and may have gone with its last offset.
      const auto classic = shard.groups().find(id);
      const bool by_commit =
          classic == shard.groups().end()
              ? shard.consumers().contains(id)
              : !classic->second.protocol_type() || !classic->second.members().empty();
      const std::int64_t minutes =
          config_in_force(step.world, step.at.node).broker.offsets_retention_minutes;
      return by_commit && last->commit_timestamp > now_ms - minutes * 60'000;
    }
    return false;
  }
  // Empty when the offset may go, or the shard does not have the group.
  static std::string why_kept(const ClusterState& state, const group::Shard& shard,
                              const note::OffsetForgotten& gone, const TopicPartition& named) {
    const GroupRef ref = gone.group;
    for (const auto& [id, offsets] : shard.offsets().all()) {
      if (gone.cause != note::ForgetCause::kExpired) break;
      const auto entry = group_ref(id) == ref ? offsets.find(named) : offsets.end();
      if (entry != offsets.end() && entry->second.pending > 0) {
        return "a transaction had a pending offset for the partition";
      }
    }
    for (const auto& [id, group] : shard.groups()) {
      if (group_ref(id) == ref) return why_kept(state, group, named.topic, gone.cause);
    }
    for (const auto& [id, group] : shard.consumers()) {
      if (group.ref() != ref) continue;
      for (const auto& [member_id, member] : group.members()) {
        if (lists(member.about.subscribed_topic_names, named.topic) ||
            matches(member.about.subscribed_topic_regex, named.topic)) {
          return "a member subscribed to the topic";
        }
      }
    }
    return {};
  }

  std::vector<note::OffsetForgotten> expired_;  // in this event
};

}  // namespace

std::unique_ptr<Checker> make_offset_expiry() { return std::make_unique<OffsetExpiry>(); }

}  // namespace logarium::checkers
