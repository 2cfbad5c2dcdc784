#pragma once
// Impact: when clients could not write, read or commit, and why. The periods come from the history
// (sim/history), the causes from the parties that waited (sim/observers/cause_log.hpp).

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/history/latencies.hpp"
#include "sim/observers/cause.hpp"

namespace logarium::run {

class Run;
struct Evidence;

struct Impact {
  // One cause of a wait, with names in place of ids. Its advice is left out where something that
  // came later would hide the effect.
  struct Reason {
    Cause cause;
    Duration lasted;
    std::string why;   // "under min ISR"
    std::string text;  // a sentence
    std::string node, peer, via;
  };
  struct Stretch {
    Instant from, to;
    std::string why;    // the longest cause
    bool open = false;  // it went on when the run ended
    struct Phase {
      Instant from;
      Why cause = Why::kUnknown;
      std::string why;
    };
    std::vector<Phase> phases = {};            // when each cause began
    std::optional<std::uint32_t> client = {};  // if clients can share the wait's transactional id
  };
  // All that one party waited for one thing.
  struct Wait {
    std::string topic;  // empty for commits
    std::int32_t partition = 0;
    // A client, a group or a transactional id. Empty: all producers.
    std::string who;
    std::uint32_t id = 0;  // the history's number of the reader or client
    std::string group;     // that it commits offsets for
    std::vector<Stretch> stretches;
    Duration total;
    Duration alone;  // of a producer: while others were acknowledged, apart from linger.ms
    std::vector<Reason> reasons;  // the longest first; never empty
    bool gave_up = false;         // of writes: the last records failed, and no later one succeeded

    [[nodiscard]] const std::string& why() const { return reasons.front().why; }
    [[nodiscard]] std::string_view setting() const { return reasons.front().cause.advice.setting; }
    [[nodiscard]] const Stretch& longest() const;
    // Of a producer: whether it waited for long while others wrote.
    [[nodiscard]] bool stuck() const;
    // Of a producer: whether it mostly waited for its batches to fill, which is no outage.
    [[nodiscard]] bool lingers() const;
    // Of a producer: whether it mostly held records because it was paused itself.
    [[nodiscard]] bool holds() const;
    // For how long it waited for a batch or a fetch to fill.
    [[nodiscard]] Duration batching() const;
  };
  struct Latency {
    std::uint64_t records = 0;
    Duration p50, p99, max;
    [[nodiscard]] static Latency of(const history::Latencies& latencies);
  };
  // For how long a real consumer may have waited. It is in no count.
  struct UnseenRead {
    std::uint32_t client = 0;
    std::string group, topic;  // an empty group: any
    Duration time;
    bool overlaps = false;  // it is another view of a time that others may have, too
  };

  // Stalls that ended within this time after the cluster was ready are left out. Only in a drill.
  Duration warm_up;
  // Each list has the longest first.
  std::vector<Wait> unwritable;      // by partition
  std::vector<Wait> unacknowledged;  // by producer and partition
  std::vector<Wait> unreadable;      // by reader and partition
  std::vector<Wait> uncommitted;     // by transactional id
  std::vector<Wait> offset_commits;  // by member of a group
  std::vector<Wait> unreplicated;    // by partition that has readers; only with acks=0 or 1
  std::vector<Wait> longest_write;   // one, if a record took more than a second
  // The same for a record with acks=0 or 1 until it was committed.
  std::vector<Wait> longest_replication;
  // The same for a committed record until it was read; not in a lab.
  std::vector<Wait> longest_read;
  Latency writes, end_to_end;
  // The longest that a committed record waited to be read, for whatever reason; by topic and
  // reader.
  std::map<std::pair<std::string, std::uint32_t>, Duration> unread;
  Duration longest_unread;
  std::vector<UnseenRead> unfetched;   // consumers without a group that stopped fetching
  std::vector<UnseenRead> maybe_busy;  // real consumers that paused after a large fetch

  // Whether `longest_write` is far longer than any producer's time without acknowledgements.
  [[nodiscard]] bool has_slow_write() const;
  // The same for `longest_read` and stalls, unless no consumer was ready to read.
  [[nodiscard]] bool has_slow_read() const;
  // The same for `longest_replication` and a stalled high watermark.
  [[nodiscard]] bool has_slow_replication() const;
};

[[nodiscard]] Impact impact_of(const Run& run, const Evidence& evidence);

// What reports call the client: its node's name, or the client.id of a real one.
[[nodiscard]] std::string client_name(const Run& run, std::uint32_t client);

}  // namespace logarium::run
