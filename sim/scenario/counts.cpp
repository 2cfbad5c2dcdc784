#include "sim/scenario/counts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/config/definition.hpp"
#include "sim/world/effects.hpp"

namespace logarium::scenario {
namespace {

constexpr unsigned kByWriter = Count::kByTopic | Count::kByClient;
constexpr unsigned kOfWriters = kByWriter | Count::kOfProducers;
constexpr unsigned kByAll = Count::kByTopic | Count::kByGroup | Count::kByClient;
constexpr unsigned kOfReaders = kByAll | Count::kOfConsumers;
constexpr unsigned kPerTopic = Count::kByTopic | Count::kEachTopic;
constexpr unsigned kSimulated = Count::kSimulatedOnly;
constexpr unsigned kCluster = Count::kOfCluster;
constexpr unsigned kOfGroup = Count::kByGroup | Count::kOfGroups;
constexpr unsigned kTransactional = Count::kByClient | Count::kOfTransactions;
constexpr unsigned kTransferred = Count::kByClient | kSimulated | Count::kOfTransfers;
constexpr unsigned kWriteWaits = Count::kAfterWriteWaits;
constexpr unsigned kReadWaits = Count::kAfterReadWaits;
constexpr unsigned kFailedSends = Count::kAfterFailedSends;
constexpr unsigned kLag = kReadWaits | Count::kAfterOffsetCommitWaits;
constexpr unsigned kEndToEnd = Count::kByTopic | kSimulated | Count::kOfConsumers | kWriteWaits |
                               Count::kAfterReplicationWaits | kReadWaits;
constexpr unsigned kFalls = Count::kMayFall;
constexpr unsigned kOfCopies = kPerTopic | Count::kByGroup | kSimulated | Count::kOfCopiers;
constexpr unsigned kRecords = Count::kOfRecords;
constexpr unsigned kHarmed = kRecords | Count::kHarm;
constexpr unsigned kWaits = Count::kOfWaits;
constexpr unsigned kRequests = Count::kOfRequests;
constexpr Count::Unit kMs = Count::kMilliseconds;

// "at most" 0 `acked` or `consumed` says that nobody writes or reads, so these need no client.
constexpr Count kOwnCounts[] = {
    {"acked", "acked", "acked", kRecords | kByWriter},
    {"sent with acks=0", "sent with acks=0", "sent with acks=0", kRecords | kOfWriters},
    {"not stored", "record sent with acks=0 and not stored",
     "records sent with acks=0 and not stored", kHarmed | kOfWriters | kSimulated, Count::kNumber,
     "possibly not stored"},
    {"possibly not stored", "record possibly not stored", "records possibly not stored",
     kRecords | kOfWriters | kSimulated},
    {"failed", "failed", "failed", kHarmed | kOfWriters | Count::kMayFallInLab | kFailedSends,
     Count::kNumber, "possibly failed"},
    {"possibly failed", "possibly failed", "possibly failed", kRecords | kOfWriters},
    {"unknown", "with an unknown outcome", "with an unknown outcome",
     kRecords | kOfWriters | Count::kMayFallInLab | kFailedSends},
    {"failed and read", "reported as failed but read", "reported as failed but read",
     kRecords | kOfWriters | kPerTopic | kSimulated | Count::kOfConsumers | kFailedSends},
    {"stored twice", "record stored twice", "records stored twice", kHarmed | kOfWriters,
     Count::kNumber, "possibly stored twice"},
    {"possibly stored twice", "record possibly stored twice", "records possibly stored twice",
     kRecords | kOfWriters},
    {"reordered", "reordered record", "reordered records", kHarmed | kOfWriters},
    {"consumed", "consumed", "consumed", kRecords | kByAll},
    {"acked read back", "acked and read back after chaos", "acked and read back after chaos",
     kRecords | kOfWriters | kSimulated},
    {"acked in deleted topics", "acked in topics deleted since", "acked in topics deleted since",
     kRecords | Count::kByClient},
    {"duplicates", "duplicate", "duplicates", kRecords | kOfReaders},
    {"keys reordered", "record read after a later one with its key",
     "records read after a later one with their key", kHarmed | kOfReaders | kSimulated},
    {"delivered twice", "record delivered twice", "records delivered twice",
     kHarmed | Count::kVaries | kOfReaders, Count::kNumber, "possibly delivered twice"},
    {"delivered twice without a rebalance", "record delivered twice without a rebalance",
     "records delivered twice without a rebalance", kRecords | kOfReaders, Count::kNumber,
     "possibly delivered twice"},
    {"possibly delivered twice", "record possibly delivered twice",
     "records possibly delivered twice", kRecords | kOfReaders},
    {"skipped", "skipped record", "skipped records", kHarmed | kOfReaders | Count::kAfterSkips},
    {"undelivered", "undelivered record", "undelivered records", kHarmed | kOfReaders | kFalls},
    {"never processed", "record delivered but never processed",
     "records delivered but never processed", kHarmed | kOfReaders | kSimulated},
    {"committed transactions", "committed transaction", "committed transactions", kTransactional},
    {"aborted transactions", "aborted transaction", "aborted transactions", kTransactional},
    {"aborted records", "acknowledged record of an aborted transaction",
     "acknowledged records of aborted transactions",
     kHarmed | Count::kVaries | kOfWriters | kTransactional},
    {"fenced transactions", "transaction of a fenced producer", "transactions of fenced producers",
     kTransactional | kSimulated},
    {"unknown transactions", "transaction with an unknown outcome",
     "transactions with an unknown outcome", kTransactional | kSimulated},
    {"committed transfers", "committed transfer", "committed transfers", kTransferred},
    {"aborted transfers", "aborted transfer", "aborted transfers", kTransferred},
    {"inputs lost", "input lost", "inputs lost", Count::kHarm | kOfCopies | kFalls},
    {"inputs doubled", "input doubled", "inputs doubled",
     Count::kHarm | Count::kVaries | kOfCopies},
    {"inputs pending", "input pending", "inputs pending", kOfCopies | kFalls},
    {"seconds without commits", "second without commits", "seconds without commits",
     kTransactional | Count::kAfterTransactionWaits, Count::kSeconds},
    {"seconds without offset commits", "second without offset commits",
     "seconds without offset commits",
     kWaits | kOfGroup | Count::kByClient | Count::kAfterOffsetCommitWaits, Count::kSeconds},
    {"missed deletions", "deletion missed by a consumer", "deletions missed by a consumer",
     kHarmed | kSimulated | kCluster | Count::kOfConsumers},
    {"lost", "acknowledged record lost", "acknowledged records lost",
     kHarmed | kOfWriters | kPerTopic},
    {"explained losses", "record in explained losses", "records in explained losses",
     kRecords | Count::kByTopic},
    {"faults", "fault", "faults"},
    {"elections", "controller election", "controller elections"},
    {"controller changes", "change of the active controller", "changes of the active controller",
     kCluster},
    {"votes refused", "vote for a controller refused", "votes for a controller refused"},
    {"leader changes", "change of a partition leader", "changes of partition leaders",
     Count::kByTopic | kCluster},
    {"unclean elections", "unclean election of a partition leader",
     "unclean elections of partition leaders", kCluster},
    {"isr changes", "ISR change", "ISR changes", Count::kByTopic | kCluster},
    {"coordinator changes", "change of a group's coordinator", "changes of groups' coordinators",
     kOfGroup | kCluster},
    {"rebalances", "rebalance", "rebalances", kOfGroup},
    {"longest rebalance", "", "", kOfGroup, kMs},
    {"partitions moved", "partition moved to another member", "partitions moved to other members",
     kOfGroup | kSimulated},
    {"partition-seconds without owner", "partition-second without an owner",
     "partition-seconds without an owner", kOfGroup | kSimulated | kReadWaits, Count::kSeconds},
    {"time without owner", "", "", kOfGroup | kSimulated | kReadWaits, kMs},
    {"lag", "record of lag", "records of lag",
     kRecords | Count::kByTopic | kOfGroup | Count::kOfConsumers | kFalls | kLag},
    {"greatest lag", "", "", kRecords | kOfGroup | Count::kOfConsumers | kLag},
    {"lag drain time", "", "", kWaits | kSimulated | Count::kOfGroups | kLag, kMs},
    {"seconds without writes", "second without writes to one partition",
     "seconds without writes to one partition", kWaits | kOfWriters | kPerTopic | kWriteWaits,
     Count::kSeconds},
    {"partition-seconds without writes", "partition-second without writes",
     "partition-seconds without writes", kWaits | kOfWriters | kPerTopic | kWriteWaits,
     Count::kSeconds},
    {"seconds without acks", "second without acks for one producer",
     "seconds without acks for one producer", kWaits | kOfWriters | kWriteWaits, Count::kSeconds},
    {"seconds without reads", "second without reads from one partition",
     "seconds without reads from one partition", kWaits | kOfReaders | kPerTopic | kReadWaits,
     Count::kSeconds},
    {"partition-seconds without reads", "partition-second without reads",
     "partition-seconds without reads", kWaits | kOfReaders | kPerTopic | kReadWaits,
     Count::kSeconds},
    {"seconds without replication", "second with new records above the high watermark",
     "seconds with new records above the high watermark",
     kWaits | Count::kByTopic | Count::kOfConsumers | Count::kAfterReplicationWaits,
     Count::kSeconds},
    {"longest unreplicated", "", "",
     kWaits | Count::kByTopic | Count::kOfProducers | Count::kAfterReplicationWaits, kMs},
    {"longest unread", "", "", kWaits | kOfReaders | kReadWaits, kMs},
    {"median write latency", "", "", Count::kOfLatency | kOfWriters | kFalls | kWriteWaits, kMs},
    {"p99 write latency", "", "", Count::kOfLatency | kOfWriters | kFalls | kWriteWaits, kMs},
    {"longest write latency", "", "", kWaits | kOfWriters | kWriteWaits, kMs},
    {"median end-to-end latency", "", "", Count::kOfLatency | kEndToEnd | kFalls, kMs},
    {"p99 end-to-end latency", "", "", Count::kOfLatency | kEndToEnd | kFalls, kMs},
    {"longest end-to-end latency", "", "", kWaits | kEndToEnd, kMs},
    {"throttled responses", "response with a throttle time", "responses with a throttle time",
     kRequests | kCluster},
    {"failed authentications", "failed authentication", "failed authentications",
     kRequests | kCluster},
    {"denied requests", "request denied by ACLs", "requests denied by ACLs", kRequests | kCluster},
    {"fuzzer requests accepted", "fuzzer request accepted", "fuzzer requests accepted",
     kRequests | kSimulated | kCluster},
    {"fuzzer requests refused", "fuzzer request refused", "fuzzer requests refused",
     kRequests | kSimulated | kCluster},
    {"truncations", "log truncation", "log truncations", kRequests | kCluster},
    {"records truncated", "record truncated", "records truncated", kRecords | kCluster},
    {"bytes lost", "unsynced byte lost", "unsynced bytes lost", kRequests | kCluster},
    {"messages", "message", "messages", kRequests | Count::kSizeOfRun},
    {"events", "event", "events", kRequests | Count::kSizeOfRun},
};

constexpr Count kCountsOfSites[] = {
    {"mirrored", "mirrored record", "mirrored records", Count::kOfSites},
    {"mirrored twice", "record mirrored twice", "records mirrored twice", Count::kOfSites},
    {"never mirrored", "record never mirrored", "records never mirrored", Count::kOfSites | kFalls},
    {"aborted and mirrored", "aborted record mirrored", "aborted records mirrored",
     Count::kOfSites},
    {"greatest mirror lag", "", "", Count::kOfSites},
    {"longest mirror delay", "", "", Count::kOfSites, kMs},
    {"rpo records", "record missing at the other site", "records missing at the other site",
     Count::kOfSites},
    {"rpo", "", "", Count::kOfSites, kMs},
    {"rto", "", "", Count::kOfSites, kMs},
    {"read twice", "record read twice", "records read twice", Count::kOfSites},
    {"never read", "record never read", "records never read", Count::kOfSites | kFalls},
};

// Takes " of group NAME" or the like off the end of `text`, and returns NAME.
std::string take_suffix(std::string_view& text, std::string_view words) {
  const std::size_t at = text.find(words);
  if (at == std::string_view::npos || at + words.size() == text.size()) return {};
  std::string name(text.substr(at + words.size()));
  text = text.substr(0, at);
  return name;
}

std::string narrowings_of(const Count& count) {
  std::vector<std::string_view> ways;
  if (count.has(Count::kByTopic)) ways.emplace_back("\"in TOPIC\"");
  if (count.has(Count::kByGroup)) ways.emplace_back("\"of group GROUP\"");
  if (count.has(Count::kByClient)) ways.emplace_back("\"of client CLIENT\"");
  if (ways.empty()) return "it applies only to the whole cluster";
  return fmt::format("it takes {}", fmt::join(ways, " or "));
}

}  // namespace

std::span<const Count> all_counts() {
  static constexpr auto kAll = [] {
    std::array<Count, std::size(kOwnCounts) + world::kFaultKinds> all{};
    auto* next = std::copy(std::begin(kOwnCounts), std::end(kOwnCounts), all.begin());
    for (const world::EffectWords& effect : world::kEffects) {
      *next++ = {effect.name, effect.one, effect.many, Count::kFaultEffect | kRequests};
    }
    return all;
  }();
  return kAll;
}

std::span<const Count> counts_of_sites() { return kCountsOfSites; }

std::vector<std::string_view> counts_to_compare() {
  std::vector<std::string_view> out;
  for (const Count& count : all_counts()) {
    if (!count.has(Count::kSizeOfRun | Count::kFaultEffect)) out.push_back(count.name);
  }
  return out;
}

const Count* find_count(std::string_view name) {
  for (const std::span<const Count> all : {all_counts(), counts_of_sites()}) {
    const auto found = std::ranges::find(all, name, &Count::name);
    if (found != all.end()) return &*found;
  }
  return nullptr;
}

Result<CountName> parse_count_name(std::string_view name) {
  CountName out;
  out.group = take_suffix(name, " of group ");
  if (out.group.empty()) out.client = take_suffix(name, " of client ");
  if (find_count(name) == nullptr) out.topic = take_suffix(name, " in ");
  out.count = find_count(name);
  if (out.count == nullptr) {
    std::vector<std::string> names;
    for (const Count& count : all_counts()) names.emplace_back(count.name);
    for (const Count& count : counts_of_sites()) names.emplace_back(count.name);
    const std::string near = nearest_name(std::string(name), names);
    return Error{fmt::format("there is no count \"{}\"{}", name,
                             near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near))};
  }
  const unsigned wanted = (out.topic.empty() ? 0U : Count::kByTopic) |
                          (out.group.empty() ? 0U : Count::kByGroup) |
                          (out.client.empty() ? 0U : Count::kByClient);
  if ((out.count->traits & wanted) == wanted) return out;
  return Error{
      fmt::format("\"{}\" does not support this qualifier: {}", name, narrowings_of(*out.count))};
}

bool counts_time(std::string_view name) {
  const Result<CountName> parsed = parse_count_name(name);
  return parsed && parsed.value().count->unit == Count::kMilliseconds;
}

bool counts_seconds(std::string_view name) {
  const Result<CountName> parsed = parse_count_name(name);
  return parsed && parsed.value().count->unit == Count::kSeconds;
}

std::string amount_text(std::string_view name, std::int64_t value) {
  return counts_time(name) ? to_string(milliseconds(value)) : std::to_string(value);
}

std::string count_text(std::string_view name, std::int64_t value) {
  const Count& count = *parse_count_name(name).value().count;
  if (count.unit == Count::kMilliseconds) {
    return fmt::format("{} {}", name, to_string(milliseconds(value)));
  }
  if (count.one.empty()) return fmt::format("{} {}", name, value);
  return fmt::format("{} {}{}", value, value == 1 ? count.one : count.many,
                     name.substr(count.name.size()));
}

}  // namespace logarium::scenario
