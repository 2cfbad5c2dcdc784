#pragma once
// How one member of a group of the newer protocol gets from what it reads to what it shall read: it
// gives up first, and is given a partition when nobody else has it any more. So a partition has one
// owner at a time without the whole group stopping.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "engine/config/rule_set.hpp"
#include "engine/group/consumer_records.hpp"
#include "engine/group/partition_set.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::group {

// With Kafka's numbers.
enum class MemberState : std::int8_t {
  kStable = 0,      // it reads what it shall read in its epoch
  kUnrevoked = 1,   // it has yet to say that it gave partitions up
  kUnreleased = 2,  // others have yet to give up partitions that it shall read
  kUnknown = 127,   // written by a newer coordinator; the member begins anew
};

// The member epoch in which a member got a partition that it has owned ever since.
struct AssignmentEpoch {
  PartitionRef partition;
  std::int32_t epoch = 0;

  bool operator==(const AssignmentEpoch&) const = default;
  void describe(StateVisitor& v) const;
};

// What a member reads, as its coordinator knows it.
struct Reading {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;  // that the member still believes in if an answer was lost
  MemberState state = MemberState::kStable;
  PartitionSet assigned;
  PartitionSet revoking;                           // that it has yet to give up
  std::vector<AssignmentEpoch> assignment_epochs;  // of both sets, ascending by partition

  // Empty for a partition that the member does not own.
  [[nodiscard]] std::optional<std::int32_t> assignment_epoch(PartitionRef partition) const;
  bool operator==(const Reading&) const = default;
  void describe(StateVisitor& v) const;
};

// In both directions a partition without an assignment epoch gets the member epoch, or 0 if that
// is negative.
[[nodiscard]] Reading reading_of(const CurrentAssignmentValue& value);
[[nodiscard]] CurrentAssignmentValue record_value_of(const Reading& reading);

// How many members read or are giving up a partition: more than none, and it is not free. A count,
// because records of a log that is read anew may give it to the next one first.
class Claims {
 public:
  void add(const Reading& reading);
  void drop(const Reading& reading);
  [[nodiscard]] bool free(PartitionRef partition, const Rules& rules) const;

 private:
  struct Count {
    std::uint32_t reading = 0, revoking = 0;
  };
  static void change(std::map<PartitionRef, Count>& counts, const PartitionSet& partitions,
                     std::uint32_t Count::*which, std::uint32_t by);
  std::map<PartitionRef, Count> counts_;
};

// Removes the partitions of other topics. REQUIRES: `topics` is sorted.
void keep_topics(PartitionSet& partitions, const std::vector<Uuid>& topics);

struct Goal {
  std::int32_t epoch = 0;
  const PartitionSet& partitions;
  // The member's topics, ascending, if this request changes its subscription.
  const std::vector<Uuid>* new_topics = nullptr;
};

// The next step towards the goal. `owned`: what the member says that it reads; none: it said
// nothing. Returns `now` when there is nothing to do yet. REQUIRES: its state is known.
[[nodiscard]] Reading next_step(const Reading& now, const Goal& goal, const Claims& claims,
                                const std::optional<PartitionSet>& owned, const Rules& rules);

// Whether a member that shall read these partitions waits for others to give some up.
[[nodiscard]] bool waits_for_others(const Reading& now, const PartitionSet& goal,
                                    const Claims& claims, const Rules& rules);

// ---- between sets and the lists of records and messages -----------------------------------------

// `List`: of {topic_id, partitions}, in any order.
template <class List>
[[nodiscard]] PartitionSet to_set(const List& topics);
template <class Entry>
[[nodiscard]] std::vector<Entry> to_topics(const PartitionSet& partitions) {
  std::vector<Entry> topics;
  for (const PartitionRef& one : partitions) {
    if (topics.empty() || topics.back().topic_id != one.topic) {
      topics.emplace_back().topic_id = one.topic;
    }
    topics.back().partitions.push_back(one.partition.value());
  }
  return topics;
}

// Sorts and drops repetitions.
void tidy(PartitionSet& partitions);

template <class List>
PartitionSet to_set(const List& topics) {
  PartitionSet partitions;
  for (const auto& topic : topics) {
    for (const std::int32_t one : topic.partitions) {
      partitions.push_back({topic.topic_id, PartitionIndex(one)});
    }
  }
  tidy(partitions);
  return partitions;
}

}  // namespace logarium::group
