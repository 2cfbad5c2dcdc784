#pragma once
// Copies: the counts and properties of one mirror, from the logs of its source and its target.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/checkers/verdict.hpp"
#include "sim/sites/offset_syncs.hpp"

namespace logarium::sites {

inline constexpr checkers::Property kMirrorKeepsOrder{
    "M1", "a mirror keeps content and order",
    "Each record is copied unchanged to the same partition, and none before an earlier one."};
inline constexpr checkers::Property kTranslationSkipsNothing{
    "M2", "a translated offset skips no unread record",
    "Each record that a group has not committed has a copy at or after the group's checkpoint."};
inline constexpr checkers::Property kMirroredOnce{
    "M3", "an exactly-once mirror copies each record once", "No record has two committed copies."};

// One partition at both sites. Times count from ready.
struct MirroredPartition {
  struct Original {
    Offset offset;
    bool removed = false;  // by retention, compaction or DeleteRecords
    bool aborted = false;
    std::optional<std::uint64_t> key =
        {};  // a hash; empty without a key, and unless it is committed
  };
  struct Copy {
    Offset offset;
    Duration at;                          // when it was committed
    std::optional<std::size_t> original;  // empty: the source has no such record
    bool again = false;  // without an original: an earlier copy is of the same record
  };
  struct Translation {
    std::string group;
    Sync offsets;
    Duration at;
  };
  std::string name;                 // at the source
  bool lost = false;                // a site has lost committed records of it
  bool unreadable = false;          // a committed batch could not be read
  Offset compacted_below;           // at the source; 0 if the mirror passes over records anyway
  std::vector<Original> originals;  // those that the mirror is to see, in order
  std::vector<Copy> copies;         // in order
  std::vector<Translation> translations;
};

// When the target first had each original; kForever: never. One that compaction may have removed
// arrives with the next record of its key.
[[nodiscard]] std::vector<Duration> arrivals_of(const MirroredPartition& partition);

class Copies {
 public:
  // `from_latest`: without a stored offset the mirror begins at the end, at every start.
  Copies(bool exactly_once, bool from_latest)
      : exactly_once_(exactly_once), from_latest_(from_latest) {}

  [[nodiscard]] bool from_latest() const { return from_latest_; }
  // `caught_up`: when the mirror had finished, so that no record may be missing at the end.
  void add(const MirroredPartition& partition, std::optional<Duration> caught_up);

  std::int64_t mirrored = 0, twice = 0, never = 0, checkpoints = 0;
  std::int64_t aborted = 0;                     // of those that were mirrored
  std::vector<checkers::Violation> violations;  // at most one of a property in a partition
  std::map<std::string_view, checkers::Tally> tallies;
  std::set<std::string> excused;     // partitions in which a site lost committed records
  std::set<std::string> unreadable;  // partitions that could not be compared

 private:
  using Partition = MirroredPartition;
  void count(const Partition& partition, const Partition::Copy& copy, bool again);
  void check_gap(const Partition& partition, std::size_t from, std::size_t to, Duration at);
  void check_translations(const Partition& partition, const std::vector<Offset>& last_copy);
  void violated(const Partition& partition, const checkers::Property& property, Duration at,
                std::string text);

  bool exactly_once_, from_latest_;
  std::set<std::pair<std::string, std::string_view>> reported_;
};

}  // namespace logarium::sites
