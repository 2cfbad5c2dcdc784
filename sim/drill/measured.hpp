#pragma once
// Measured: what a drill keeps of one run. Waits are those of the report's client impact
// (sim/impact/impact.hpp), in ms; one of a second or less counts as none.

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/drill/layout.hpp"
#include "sim/explore/seed_result.hpp"
#include "sim/outcome/outcome.hpp"

namespace logarium::drill {

// Of one topic, or of all.
struct ClientImpact {
  // The total wait of the partition, or of the member, that waited longest.
  std::int64_t writes_ms = 0, reads_ms = 0, commits_ms = 0;
  // The same for new records, which with acks=1 wait for a leader and then for its followers.
  std::int64_t new_records_ms = 0;
  std::int64_t partitions = 0;        // whose writes or reads waited
  std::int64_t partition_ms = 0;      // the time in which any client waited, summed over those
  std::int64_t lost = 0;              // acknowledged records
  std::int64_t not_stored = 0;        // records with acks=0
  std::int64_t explained_losses = 0;  // committed records, acknowledged or not
  std::string cause;                  // the main one of the longest wait
  bool stalls_transactions = false;   // only of an internal topic

  [[nodiscard]] std::int64_t missing() const { return lost + not_stored; }
  [[nodiscard]] std::int64_t longest_ms() const;
};

// A setting that was changed by try_advice().
struct Trial {
  std::string setting, from, to;
  std::vector<std::string> set;  // as `--set` takes them
  std::string wait;              // "writes to orders-0"
  std::int64_t before_ms = 0, after_ms = 0;
  bool helps = false;
  std::string problem;  // why it could not be tried
  bool harmful = false;
  std::vector<std::string> side_effects = {};
};

// Counts of records that an application missed, and of those that it gets twice or late.
inline constexpr std::array kMissed = {"not stored",  "skipped",          "never processed",
                                       "inputs lost", "missed deletions", "aborted records"};
inline constexpr std::array kDisordered = {"stored twice", "reordered", "delivered twice",
                                           "inputs doubled"};

struct Measured {
  run::Verdict verdict = run::Verdict::kPass;
  std::string reason;          // why it is no pass
  bool may_miss_loss = false;  // that is the reason
  // By topic: why a sample may miss a loss of committed records.
  std::map<std::string, std::string> possible_losses;
  std::uint64_t digest = 0;
  ClientImpact all;
  ClientImpact transactions;  // their waits, for whatever reason
  // Those with any impact. Offset commits count for __consumer_offsets. A transaction counts for
  // the topic that its client writes, and for the one that it mostly waited for, by default
  // __transaction_state; for other internal ones as long as it waited for them.
  std::map<std::string, ClientImpact> topics;
  std::set<std::string> unended;  // "writes", "reads" or "commits" still waited at the end
  std::int64_t failed = 0;        // records
  // As ClientImpact::partition_ms, without the time in which clients waited to fill a batch or
  // fetch. The offset commits of a group count as one partition, and a transaction as all that
  // its client writes.
  std::int64_t outage_ms = 0;
  std::string errors;  // why they failed
  // The counts of kMissed and kDisordered that are not 0. They do not fail a run.
  std::map<std::string, std::int64_t> records;
  bool any_acked = false;
  std::int64_t p99_write_ms = 0, p99_end_to_end_ms = 0;
  std::vector<std::string> causes;                     // of the longest wait
  std::map<std::string, std::set<std::string>> exits;  // servers that gave up, by their reason
  // The settings that waits name, and for how long at most.
  std::map<std::string, std::int64_t> settings;
  // By setting and value, whose it is: "producer shop", "group billing", "topic orders", "brokers".
  std::map<std::string, std::map<std::string, std::set<std::string>>> owners;
  std::vector<Trial> trials;
  std::string plots;  // plots::encode(); empty unless they were wanted
};

struct Wanted {
  std::vector<std::string> trials;  // each of these settings is tested if a wait names it
  bool plots = false;
};

[[nodiscard]] Measured measure(const scenario::Model& model, std::uint64_t seed,
                               const Layout& layout, Duration warm_up, const Wanted& wanted);

// How it travels from a worker of sim/explore. A worker that crashed gives a failed run.
[[nodiscard]] explore::SeedResult to_result(const Measured& measured, std::uint64_t number);
[[nodiscard]] Measured from_result(const explore::SeedResult& result);

}  // namespace logarium::drill
