#pragma once
// Groups panel: one consumer group at one instant: who has which partition, who is about to give
// one up or to get one, how far each is read and committed, and the group's generations over the
// whole run. Of a partition that nobody reads, or read for a while, it tells how that came about.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "viz/model/run_index.hpp"
#include "viz/model/violations.hpp"

namespace logarium::viz {

enum class CellState : std::uint8_t {
  kOwned,
  kLeaving,   // still has it, and gives it up in this rebalance
  kComing,    // will get it by this rebalance
  kOutdated,  // the group has put it out, and it does not know that yet
  kSilent,    // has it and reads nothing: its process stands still
};
struct GroupCell {
  std::size_t member = 0;  // its row
  CellState state = CellState::kOwned;
};

struct GroupPartition {
  PartitionRef ref;
  std::string name;
  std::vector<GroupCell> cells;        // by row
  std::optional<std::uint32_t> owner;  // node
  std::string owner_name;              // "w2", "nobody"
  // Nobody has read it for so long: it has no owner, or one that stands still.
  std::optional<Duration> unread;
  Duration unread_in_all;  // until now, since all members had their partitions for the first time
  Duration assembly;       // the same before that: the group's first assembly
  std::optional<Offset> committed;
  std::optional<Offset> position;   // of its owner: the next record to be read
  std::optional<Offset> end;        // committed in the partition's log: what can be read
  std::optional<std::int64_t> lag;  // from what is committed to the end
};

struct GroupMember {
  std::uint32_t node = 0;
  std::string name;
  std::string doing;  // "5 partitions", "joins", "down for 2.1 s", "silent for 38 s", "left"
  std::string brief;  // the same where there is little room
  bool troubled = false;
};

enum class GenerationKind : std::uint8_t { kStable, kRebalance, kNobody };
// A stretch of the group's life, as a part of the whole run: 0 to 1.
struct GenerationSpan {
  GenerationKind kind = GenerationKind::kStable;
  float from = 0, to = 0;
  std::uint64_t event = 0;  // with which it begins
  std::string text;         // "4"
  std::string detail;
};

struct GroupModel {
  GroupRef ref;
  std::string name;
  std::string headline;  // "generation 4 is stable, 3 members, coordinator b1"
  // How long the first assembly took, and which setting has to do with it; empty: not worth a word.
  std::string assembly;
  bool rebalances = false;
  std::vector<GroupMember> members;
  std::vector<GroupPartition> partitions;  // by name; of many the ones in trouble first
  std::vector<GenerationSpan> generations;
  float now = 0;   // the instant on the scale of `generations`
  Instant end;     // of that scale
  RunClock clock;  // labels it
  // Of the partition that is told of: the selected one, else the one longest without a reader, now
  // or before.
  std::optional<PartitionRef> told;
  std::string told_headline;  // "orders-4 has had no owner for 2.1 s"
  std::vector<CauseLine> story;
  std::vector<std::string> advice;  // which settings would have shortened it
};

struct GroupsModel {
  std::vector<std::pair<GroupRef, std::string>> names;  // of all groups that the run has
  std::optional<GroupModel> shown;
  std::string remark;  // why there is none
};

// More partitions than that are ordered by trouble.
inline constexpr std::size_t kGroupOrderMax = 40;

// `wanted`: the group to be shown, else the first. `partition`: the selected one, if any.
[[nodiscard]] GroupsModel make_groups(const RunIndex& index, const Snapshot& now,
                                      std::optional<GroupRef> wanted,
                                      std::optional<PartitionRef> partition);
[[nodiscard]] std::string dump(const GroupsModel& model);

// How the stretch without a reader came about and ended, from the first event to the last.
struct GapStory {
  std::vector<CauseLine> lines;
  std::vector<std::string> advice;
};
[[nodiscard]] GapStory tell_gap(const RunIndex& index, const GroupHistory& group,
                                PartitionRef partition, const ReadGap& gap);
// What `GroupModel::assembly` says once it is over.
[[nodiscard]] std::string tell_assembly(const RunIndex& index, const GroupHistory& group);

}  // namespace logarium::viz
