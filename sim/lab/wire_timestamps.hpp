#pragma once
// WireTimestamps: since when the records of an attempt have waited. While a leader is dead no
// request shows that records wait, but their timestamps do. That does not hold for an application
// that passes on the timestamps of its input, as Kafka Streams does, so such applications are
// recognised.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "sim/lab/ledger.hpp"

namespace logarium::lab {

class WireTimestamps {
 public:
  // REQUIRES: the run outlives it.
  explicit WireTimestamps(const run::Run& run) : run_(run) {}

  // Call it for each attempt of the ledger, in order. `transaction_began`: the earliest start of
  // the attempt's transaction, if it has one.
  void sent(const Attempt& attempt, std::optional<Instant> transaction_began);
  void ended(const Attempt& attempt);
  void answered(NodeIndex client, const Message& response);
  void look(const std::function<bool(NodeIndex client, PartitionRef leader_of)>& cannot_connect);

  [[nodiscard]] Instant waits_since(const Attempt& attempt) const { return since_[attempt.number]; }
  // The ids of the clients that pass on timestamps.
  [[nodiscard]] const std::set<std::string>& passing_on() const { return passing_on_; }

 private:
  // One client's writes to one partition.
  struct Flow {
    std::int64_t unanswered = 0;
    Instant ended{0};  // its last attempt
    // The latest time in which its attempts failed, or it could not reach the leader.
    std::optional<history::Period> hindered = {};

    void hinder(Instant since, Instant now);
  };
  // A batch that a consumer was sent long after its first timestamp.
  struct LateInput {
    std::int64_t first_ms = 0;
    Uuid topic;
    Instant delivered;
  };

  [[nodiscard]] std::optional<Instant> time_of(std::int64_t timestamp_ms) const;
  [[nodiscard]] std::optional<Instant> late_input_of(const Attempt& attempt) const;
  [[nodiscard]] bool was_free(const Attempt& attempt, Instant made, Instant until) const;

  const run::Run& run_;
  std::deque<Instant> since_;  // by attempt
  std::map<std::pair<NodeIndex, PartitionRef>, Flow> flows_;
  std::map<NodeIndex, Instant> slowed_until_;           // by a quota or a late response
  std::multimap<std::int64_t, LateInput> late_inputs_;  // by their highest timestamp
  std::set<std::string> passing_on_;
};

}  // namespace logarium::lab
