#pragma once
// ConsumerGroup::Draft: a member as it will be, with the records that make it so. It is made for
// one request and never kept.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/group/consumer_group.hpp"

namespace logarium::group {

[[nodiscard]] inline CurrentAssignmentRecord stored(const std::string& group,
                                                    const std::string& member,
                                                    const Reading& reading) {
  return {{group, member}, record_value_of(reading)};
}

[[nodiscard]] inline TargetMemberRecord stored_target(const std::string& group,
                                                      const std::string& member,
                                                      const PartitionSet& partitions) {
  TargetMemberValue value;
  value.topic_partitions = to_topics<StoredPartitions>(partitions);
  return {{group, member}, std::move(value)};
}

struct ConsumerGroup::Draft {
  std::string id;
  std::string replaced;  // the member whose instance id it takes over
  MemberValue before, about;
  std::optional<Interests::Number> interest;      // that it had
  const std::vector<Uuid>* new_topics = nullptr;  // see Goal
  Reading reading;
  PartitionSet target;
  std::int32_t epoch = 0, target_epoch = 0;  // of the group, once the records are written
  Write write;

  // Whether the group has no member of this id yet.
  [[nodiscard]] bool is_new() const { return !known_; }
  [[nodiscard]] Goal goal() const { return {target_epoch, target, new_topics}; }
  void take(const ConsumerMember& member) {
    known_ = true;
    copy(member);
  }
  // A static member comes back under another id: it inherits all but the epoch.
  void replace(const std::string& group, const std::string& old, const ConsumerMember& member) {
    replaced = old;
    copy(member);
    reading.epoch = reading.previous_epoch = 0;
    reading.state = MemberState::kStable;
    write.changes.push_back(CurrentAssignmentRecord{{group, old}, {}});
    write.changes.push_back(TargetMemberRecord{{group, old}, {}});
    write.changes.push_back(MemberRecord{{group, old}, {}});
  }
  void store_target(const std::string& group) {
    write.changes.push_back(stored_target(group, id, target));
  }
  void store_reading(const std::string& group) {
    write.changes.push_back(stored(group, id, reading));
  }

 private:
  void copy(const ConsumerMember& member) {
    before = about = member.about;
    interest = member.interest;
    reading = member.reading;
    target = member.target;
  }
  bool known_ = false;
};

}  // namespace logarium::group
