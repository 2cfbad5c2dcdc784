#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/note_group.hpp"
#include "engine/group/shard.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/topic_pattern.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property G10; KIP-211, and Kafka's OffsetMetadataManager.cleanupExpiredOffsets. It reads what
// each member has sent, not the coordinator's summary of it. G4 judges the age of the offset.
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
        const std::string why = one.node == at.node ? why_kept(one.shard, gone, named) : "";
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
  static std::string why_kept(const group::Group& group, const std::string& topic,
                              note::ForgetCause cause) {
    if (group.members().empty()) return {};
    if (group.state() != group::Group::State::kStable)
      return cause == note::ForgetCause::kExpired ? "the group was rebalancing" : "";
    if (!group.is_of_consumers()) return "the group had members";
    for (const auto& [number, member] : group.members().all()) {
      const auto told = protocol::decode_subscription(member.metadata(*group.protocol()));
      if (!told || lists(told.value().topics, topic)) return "a member subscribed to the topic";
    }
    return {};
  }
  // Empty when the offset may go, or the shard does not have the group.
  static std::string why_kept(const group::Shard& shard, const note::OffsetForgotten& gone,
                              const TopicPartition& named) {
    const GroupRef ref = gone.group;
    for (const auto& [id, offsets] : shard.offsets().all()) {
      if (gone.cause != note::ForgetCause::kExpired) break;
      const auto entry = group_ref(id) == ref ? offsets.find(named) : offsets.end();
      if (entry != offsets.end() && entry->second.pending > 0) {
        return "a transaction had a pending offset for the partition";
      }
    }
    for (const auto& [id, group] : shard.groups()) {
      if (group_ref(id) == ref) return why_kept(group, named.topic, gone.cause);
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
