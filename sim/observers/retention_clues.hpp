#pragma once
// RetentionClues: why retention deleted records early, or did not keep a disk from filling.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/observers/scene.hpp"

namespace logarium::run {

struct RetentionClues {
  void on_event(const Scene& scene, const world::EventView& event);

  // The first server that filled its disk. Shares are in percent of its used bytes.
  struct FullDisk {
    static constexpr std::int64_t kNotableShare = 10;
    NodeIndex broker;
    std::int64_t deleted_share = 0;  // files that wait for file.delete.delay.ms
    std::int64_t stray_share = 0;
    std::string topic = {};  // the largest
    std::int64_t topic_share = 0;
    bool future = false;    // an oldest segment of that topic has a timestamp ahead of the clock
    bool unrolled = false;  // most of it is in active segments that are beyond a retention limit
  };
  std::optional<FullDisk> full_disk;

  // The first leader whose clock made records expire early, by topic.
  struct FastClock {
    NodeIndex broker;
    Duration ahead;
  };
  std::map<std::string, FastClock> fast_clocks;
  // The first coordinator whose clock made offsets expire early, by group.
  std::map<std::string, FastClock> fast_coordinators;
  // Where a follower's log starts after its last such deletion.
  struct EarlyStart {
    Offset start;
    Duration ahead;
  };
  std::map<std::pair<PartitionRef, NodeIndex>, EarlyStart> of_followers;
  // Topics whose records expired early because of their own timestamps.
  std::set<std::string> old_timestamps;
  // Adjacent segments that leaders have deleted for one reason, under the same limits.
  struct Deletions {
    enum class By : std::uint8_t { kTime, kSize, kFault };
    By by = By::kTime;
    std::int64_t retention_ms = -1, retention_bytes = -1;
    Offset first_end, last_end;
  };
  std::map<PartitionRef, std::vector<Deletions>> deletions;
  // The offsets to which DeleteRecords has moved the start of a leader's log.
  std::map<PartitionRef, std::set<Offset>> deleted_on_request;
  // When a leader last wrote to each closed segment, by the offset that follows it.
  std::map<std::pair<PartitionRef, Offset>, Instant> written;
};

}  // namespace logarium::run
