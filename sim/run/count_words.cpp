#include "sim/run/count_words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/scenario/model.hpp"
#include "sim/scenario/topic_count.hpp"

namespace logarium::run {
namespace {

// Without words the name stands before the count.
struct CountWords {
  std::string_view name, one, many;
  bool told_apart = false;  // a report has its own lines for it
};
constexpr std::array<CountWords, 53> kCountWords = {{
    {"acked", "acked", "acked"},
    {"sent with acks=0", "sent with acks=0", "sent with acks=0"},
    {"failed", "failed", "failed"},
    {"failed and read", "failed and read all the same", "failed and read all the same"},
    {"consumed", "consumed", "consumed"},
    {"acked read back", "acked and read back after chaos", "acked and read back after chaos"},
    {"acked in deleted topics", "acked in topics deleted since", "acked in topics deleted since"},
    {"duplicates", "record read more than once", "records read more than once"},
    {"never processed", "record given to a group but processed by nobody",
     "records given to a group but processed by nobody"},
    {"committed transactions", "committed transaction", "committed transactions"},
    {"aborted transactions", "aborted transaction", "aborted transactions"},
    {"fenced transactions", "transaction of a fenced producer", "transactions of fenced producers"},
    {"unknown transactions", "transaction with an unknown end", "transactions with an unknown end"},
    {"committed transfers", "committed transfer", "committed transfers"},
    {"aborted transfers", "aborted transfer", "aborted transfers"},
    {"inputs lost", "input lost", "inputs lost", true},
    {"inputs doubled", "input doubled", "inputs doubled", true},
    {"seconds without commits", "second without commits", "seconds without commits", true},
    {"missed deletions", "deletion that a reader never learned of",
     "deletions that a reader never learned of"},
    {"lost", "acknowledged record lost", "acknowledged records lost", true},
    {"explained losses", "record in explained losses", "records in explained losses"},
    {"faults", "fault", "faults"},
    {"elections", "election of the controller", "elections of the controller"},
    {"controller changes", "change of the active controller", "changes of the active controller"},
    {"votes refused", "vote for a controller refused", "votes for a controller refused"},
    {"leader changes", "change of a partition leader", "changes of partition leaders"},
    {"unclean elections", "unclean election of a partition leader",
     "unclean elections of partition leaders"},
    {"isr changes", "ISR change", "ISR changes"},
    {"rebalances", "rebalance", "rebalances"},
    {"longest rebalance", "", ""},
    {"partitions moved", "partition moved to another member", "partitions moved to other members"},
    {"partition-seconds without owner", "partition-second without an owner",
     "partition-seconds without an owner"},
    {"time without owner", "", ""},
    {"greatest lag", "", ""},
    {"lag drain time", "", ""},
    {"seconds without writes", "second without writes to one partition",
     "seconds without writes to one partition", true},
    {"partition-seconds without writes", "partition-second without writes",
     "partition-seconds without writes", true},
    {"seconds without reads", "second without reads from one partition",
     "seconds without reads from one partition", true},
    {"partition-seconds without reads", "partition-second without reads",
     "partition-seconds without reads", true},
    {"longest unread", "", "", true},
    {"median write latency", "", "", true},
    {"p99 write latency", "", "", true},
    {"longest write latency", "", "", true},
    {"median end-to-end latency", "", "", true},
    {"p99 end-to-end latency", "", "", true},
    {"longest end-to-end latency", "", "", true},
    {"throttled responses", "response with a throttle time", "responses with a throttle time"},
    {"truncations", "truncation of a log", "truncations of logs"},
    {"records truncated", "record truncated", "records truncated"},
    {"bytes lost", "byte lost", "bytes lost"},
    {"messages", "message", "messages"},
    {"message bytes", "byte of messages", "bytes of messages"},
    {"events", "event", "events"},
}};

// What only a lab's report tells by itself, or in other words: it counts duplicates in the log.
constexpr std::array<CountWords, 5> kLabWords = {{
    {"unknown", "with an unknown outcome", "with an unknown outcome"},
    {"duplicates", "duplicate in the log", "duplicates in the log"},
    {"skipped", "record skipped by a group", "records skipped by groups"},
    {"lag", "record of lag", "records of lag"},
    {"coordinator changes", "change of a group's coordinator", "changes of groups' coordinators"},
}};

template <class Table>
const CountWords* words_in(const Table& table, std::string_view name) {
  const auto found = std::find_if(table.begin(), table.end(),
                                  [name](const CountWords& words) { return words.name == name; });
  return found == table.end() ? nullptr : &*found;
}

// By the name of the fault's kind. What is counted: world::FaultCounts.
constexpr std::array<CountWords, 19> kEffectWords = {{
    {"crash", "crash", "crashes"},
    {"power loss", "power loss", "power losses"},
    {"pause", "pause of a process", "pauses of processes"},
    {"wipe", "disk emptied", "disks emptied"},
    {"slow node", "input handled late", "inputs handled late"},
    {"cut", "message or connection cut off", "messages and connections cut off"},
    {"loss", "message lost", "messages lost"},
    {"delay", "message delayed", "messages delayed"},
    {"duplicate", "message doubled", "messages doubled"},
    {"reorder", "message overtaken", "messages overtaken"},
    {"bandwidth", "message held up by a narrow link", "messages held up by narrow links"},
    {"filter", "message filtered out", "messages filtered out"},
    {"connection reset", "connection reset", "connections reset"},
    {"disk slow", "slow disk operation", "slow disk operations"},
    {"disk full", "write refused by a full disk", "writes refused by full disks"},
    {"disk error", "failed disk operation", "failed disk operations"},
    {"bit rot", "bit flipped on a disk", "bits flipped on disks"},
    {"clock", "step at a wrong clock", "steps at a wrong clock"},
    {"error code", "request answered with an injected error",
     "requests answered with injected errors"},
}};

std::string said(const CountWords& words, std::int64_t count) {
  if (words.one.empty()) return fmt::format("{} {}", words.name, count);
  return fmt::format("{} {}", count, count == 1 ? words.one : words.many);
}

}  // namespace

std::string count_text(std::string_view name, std::int64_t count, Venue venue) {
  if (const auto topic = scenario::topic_count(name)) {
    return fmt::format("{} in {}", count_text(topic->count, count), topic->topic);
  }
  if (scenario::counts_time(name))
    return fmt::format("{} {}", name, to_string(milliseconds(count)));
  const CountWords* of_lab = words_in(kLabWords, name);
  const CountWords* usual = words_in(kCountWords, name);
  if (of_lab != nullptr && (venue == Venue::kLab || usual == nullptr)) {
    return said(*of_lab, count);
  }
  if (usual != nullptr) return said(*usual, count);
  return fmt::format("{} {} of {}", count, count == 1 ? "effect" : "effects", name);
}

std::string counts_text(const std::map<std::string, std::int64_t>& counts, Venue venue) {
  std::string out;
  const auto add = [&](std::string_view name) {
    const auto found = counts.find(std::string(name));
    if (found == counts.end() || found->second == 0) return;
    out += (out.empty() ? "" : ", ") + count_text(name, found->second, venue);
  };
  for (const CountWords& words : kCountWords) {
    if (words.told_apart || words.name == "events") continue;
    if (venue == Venue::kSimulator || words.name != "duplicates") {
      add(words.name);
      continue;
    }
    for (const CountWords& of_lab : kLabWords) add(of_lab.name);
  }
  return out;
}

std::string lost_text(std::int64_t records) {
  if (records == 0) return {};
  return fmt::format("  {} acknowledged {} LOST\n", records, records == 1 ? "record" : "records");
}

std::string copies_text(const std::map<std::string, std::int64_t>& counts) {
  std::string out;
  for (const auto& [name, lost] : counts) {
    const auto of = scenario::topic_count(name);
    if (!of || of->count != "inputs lost") continue;
    const std::int64_t doubled = counts.at(fmt::format("inputs doubled in {}", of->topic));
    out += fmt::format("  copied to {}: {}, {} doubled\n", of->topic, count_text(of->count, lost),
                       doubled);
  }
  return out;
}

std::string effects_text(const std::map<std::string, std::uint64_t>& effects) {
  std::string out;
  for (const auto& [kind, count] : effects) {
    const CountWords* words = words_in(kEffectWords, kind);
    if (!out.empty()) out += ", ";
    out += words == nullptr ? fmt::format("{} {}", kind, count)
                            : said(*words, static_cast<std::int64_t>(count));
  }
  return out;
}

std::vector<std::string_view> counts_to_compare() {
  std::vector<std::string_view> out;
  for (const CountWords& words : kCountWords) {
    const bool size_of_run =
        words.name == "events" || words.name == "messages" || words.name == "message bytes";
    if (!size_of_run) out.push_back(words.name);
  }
  return out;
}

}  // namespace logarium::run
