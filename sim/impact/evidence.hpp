#pragma once
// Evidence: what a lab gives the judge besides the run and its history. It is input to the verdict;
// nobody changes an outcome afterwards.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/protocol/batch.hpp"
#include "sim/impact/impact.hpp"
#include "sim/observers/read_back.hpp"

namespace logarium::run {

struct Evidence {
  bool lab = false;
  bool interrupted = false;         // of any run: Ctrl-C ended it before its time
  bool real_clients = false;        // some have sent requests
  std::string clients;              // Outcome::clients
  std::vector<std::string> topics;  // names or patterns: only their records count; none: all
  Duration warm_up;                 // Impact::warm_up
  SplitBatch split;
  // A committed batch, also when retention or compaction has removed it. Null: read from a log.
  std::function<std::optional<protocol::Batch>(const checkers::PartitionState&,
                                               const checkers::LogEntry&)>
      batch;
  // A further copy of a record in the log.
  struct Duplicate {
    PartitionRef partition;
    Offset offset;
    std::set<history::ClientId> writers = {};  // of any copy
    bool retry = false;                        // its client has sent it, and not its application
  };
  std::vector<Duplicate> duplicates;
  // An offset at which real clients saw two different records.
  struct OffsetConflict {
    struct Witness {
      history::ClientId client = 0;
      bool wrote = false;  // it was acknowledged there; else it was fetched
    };
    PartitionRef partition;
    Offset offset;
    Witness first, second;
  };
  std::vector<OffsetConflict> offset_conflicts;  // by partition
  std::uint64_t offsets_compared = 0;
  // By topic in which no record has what "unique" names: its records.
  std::map<std::string, std::int64_t> uncompared;
  // By client and topic: sends that count as retried, although what followed may be a new record
  // with the same content. They would then have these outcomes.
  struct DoubtfulRetries {
    std::int64_t failed = 0, unknown = 0;
  };
  std::map<std::pair<history::ClientId, std::string>, DoubtfulRetries> doubtful_retries;
  struct Transactions {
    std::int64_t committed = 0, aborted = 0;
  };
  std::map<history::ClientId, Transactions> transactions;
  // By topic: for how long a writer may have waited. Nothing shows that it had work while it could
  // not connect, or why it held records back.
  std::map<std::string, Duration> doubtful_waits;
  // The longest time for which a writer could not connect before it sent records whose timestamps
  // do not show since when they waited.
  std::map<history::WriterId, Duration> doubtful_latencies;
  // The same for records that may have queued behind the slowest one, which only moves percentiles.
  std::map<history::WriterId, Duration> doubtful_percentiles;
  // By group: for how long a client that may be one of its consumers had no coordinator.
  std::map<std::string, Duration> doubtful_reads;
  std::vector<Impact::UnseenRead> unseen_reads;
  // The same while a group had no member. `longest unread` has counted these times.
  std::vector<Impact::UnseenRead> memberless_reads;
  // For how long records may have waited in a client whose application was working on earlier ones.
  std::vector<Impact::UnseenRead> queued_reads;
  // By reader and partition, in order: its client sent no fetch, and had records to process.
  struct Busy {
    history::Period period;
    Duration doubt;  // the part in which no commits showed that
  };
  std::map<std::pair<history::ReaderId, PartitionRef>, std::vector<Busy>> busy;
  // Records of one partition that a reader may have missed, although they were sent to one of the
  // consumers with its client.id.
  struct HiddenMisses {
    history::ClientId client = 0;
    history::ReaderId reader = 0;
    std::string group, topic;  // the group may be empty
    std::int64_t skipped = 0, undelivered = 0;
  };
  std::vector<HiddenMisses> hidden_misses;
  // By client and partition, in the order of their ends: the times between a failed batch and its
  // retry. Only the retry shows that the client has waited.
  struct Backoff {
    history::Period period;
    protocol::ErrorCode error = protocol::ErrorCode::kNone;
    bool of_metadata = false;  // no batch has failed, but the Metadata requests for its topic
  };
  using Backoffs = std::map<std::pair<history::ClientId, PartitionRef>, std::vector<Backoff>>;
  Backoffs backoffs;
  // Records that a count leaves out by its definition, and that are in doubt for a limit on it.
  struct Uncounted {
    std::string_view count;
    std::string topic, group;  // the group may be empty
    std::vector<history::ClientId> clients;
    std::optional<std::int64_t> records = 0;  // empty: any number
    bool only_by_topic = false;               // only for a limit that names the topic
  };
  std::vector<Uncounted> uncounted;
  // For how long a client could not reach its coordinator, and may have had something to commit.
  std::map<history::Committer, Duration> doubtful_commits;
  std::set<history::Committer> uncovered;  // of other tests in a shared lab
  std::vector<std::string> doubts;         // each makes the run inconclusive
  std::vector<std::string> remarks;

  [[nodiscard]] bool covers(const std::string& topic) const;
  // True for none, too: work whose topics are unknown may belong to any test.
  [[nodiscard]] bool covers_any(const std::set<std::string>& names) const {
    return names.empty() ||
           std::ranges::any_of(names, [this](const std::string& one) { return covers(one); });
  }
};

// Names or patterns such as "t7-*"; none stand for all.
[[nodiscard]] bool fits_any(const std::vector<std::string>& patterns, const std::string& name);

}  // namespace logarium::run
