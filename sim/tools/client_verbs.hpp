#pragma once
// The verbs of `logarium` that are clients of a running cluster, this one or any other that speaks
// Kafka's protocol, with their options as plain data. Exit codes: 0 done, 1 the cluster refused or
// could not be reached, 3 bad arguments, 4 stdin or stdout failed.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/admin/options.hpp"
#include "sim/command/exit_code.hpp"
#include "sim/command/run_verb.hpp"

namespace logarium::cli {

using admin::ClusterOptions;
using admin::ReplicaScope;

struct TopicsVerb {
  enum class What : std::uint8_t { kCreate, kList, kDescribe, kDelete };
  What what = What::kList;
  ClusterOptions cluster;
  std::string topic;                               // describe: empty: all
  std::optional<std::int32_t> partitions;          // empty: the cluster's num.partitions
  std::optional<std::int16_t> replication_factor;  // empty: its default.replication.factor
  std::vector<std::string> configs;                // NAME=VALUE
  bool if_not_exists = false;                      // create: an existing topic is no error
  bool if_exists = false;                          // delete, describe: a missing one is none
};
[[nodiscard]] ExitCode topics(const TopicsVerb& verb);

// Consumer groups, as kafka-consumer-groups.sh shows and changes them.
struct GroupsVerb {
  enum class What : std::uint8_t { kList, kDescribe, kResetOffsets, kDelete };
  enum class Show : std::uint8_t { kOffsets, kMembers, kState };
  // Where a group is to read on.
  enum class To : std::uint8_t { kCurrent, kEarliest, kLatest, kOffset, kShift, kTime };
  What what = What::kList;
  ClusterOptions cluster;
  std::string group;  // describe: empty: all
  Show show = Show::kOffsets;
  std::string topic;  // reset: NAME or NAME:PARTITION[,PARTITION]; empty: all the group has read
  To to = To::kCurrent;
  std::int64_t number = 0;  // an offset, or how far to shift
  std::string time;         // YYYY-MM-DDTHH:mm:SS.sss, in UTC unless it says otherwise
  bool execute = false;     // reset: else only said what would be done
};
[[nodiscard]] ExitCode groups(const GroupsVerb& verb);

// Transactions, as kafka-transactions.sh shows and aborts them (KIP-664).
struct TransactionsVerb {
  enum class What : std::uint8_t { kList, kDescribe, kDescribeProducers, kFindHanging, kAbort };
  What what = What::kList;
  ClusterOptions cluster;
  std::optional<std::string> id;            // describe: empty: all; abort: empty: by `scope`
  std::vector<std::string> states;          // list: empty: all
  std::optional<std::string> id_pattern;    // list
  std::optional<std::int64_t> open_ms_min;  // list
  ReplicaScope scope;
  std::int32_t silent_minutes_min = 0;       // find-hanging
  std::optional<std::int64_t> start_offset;  // abort
  bool force = false;                        // abort: also what does not hang
  Format format = Format::kText;
};
[[nodiscard]] ExitCode transactions(const TransactionsVerb& verb);

// Lines of stdin as records. A '\r' at a line's end belongs to the line break.
struct ProduceVerb {
  ClusterOptions cluster;
  std::string topic;
  std::optional<std::int32_t> partition;  // empty: by key, or sticky
  std::optional<std::string> key_separator;
  std::optional<std::string> transactional_id;  // set: all lines in one transaction
  bool raw = false;                        // no byte is converted or dropped but the line feeds
  std::optional<std::string> acks;         // empty: all
  std::optional<std::string> compression;  // empty: none
  std::optional<bool> idempotence;         // empty: on with acks=all
  std::vector<std::string> settings;       // NAME=VALUE of producer configs
  Format format = Format::kText;           // of the summary; with text there is none
};
[[nodiscard]] ExitCode produce(const ProduceVerb& verb);

// Records of a topic to stdout until a signal ends it, or one of the limits.
struct ConsumeVerb {
  ClusterOptions cluster;
  std::string topic;
  std::optional<std::string> group;       // reads as a member of it
  std::optional<std::string> include;     // a group's topics, as a pattern, in place of `topic`
  std::optional<std::int32_t> partition;  // empty: all
  std::optional<std::string> offset;      // earliest, latest, or with `partition` a number
  bool from_beginning = false;            // the same as earliest
  std::optional<std::int64_t> max_messages;
  bool exit_at_end = false;  // ends at what was the end when it began
  // Ends with an error when no record came for so long; empty: timeout_ms of the cluster with
  // exit_at_end, else never.
  std::optional<std::int64_t> idle_timeout_ms;
  std::optional<std::string> isolation_level;  // empty: read_uncommitted
  bool print_timestamp = false;
  bool print_partition = false;
  bool print_offset = false;
  bool print_key = false;
  std::vector<std::string> settings;  // NAME=VALUE of consumer configs
  Format format = Format::kText;
};
[[nodiscard]] ExitCode consume(const ConsumeVerb& verb);

}  // namespace logarium::cli
