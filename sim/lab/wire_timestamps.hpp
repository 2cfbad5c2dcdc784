#pragma once
// WireTimestamps: since when the records of an attempt have waited. While a leader is dead no
// request shows that records wait, but their timestamps do. That does not hold for an application
// that passes on the timestamps of its input, as Kafka Streams does, so such applications are
// recognised.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/protocol/api_key.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/lab/ledger.hpp"

namespace logarium::lab {

// Half of the shortest wait that is reported.
constexpr Duration kLate = milliseconds(500);
// librdkafka backs off for up to 10 s, plus jitter.
constexpr Duration kLongestReconnect = seconds(15);
// The longest default backoff of a client, that of kafkajs.
constexpr Duration kLongestRetry = seconds(30);

// Such a client, like sarama or kafkajs, may have had a record long before its timestamp.
[[nodiscard]] inline bool stamps_when_it_sends(const Attempt& attempt) {
  return attempt.restamped && !attempt.client->kafka_python;
}

// Such an error holds up no other records.
[[nodiscard]] inline bool rejects_only_its_records(protocol::ErrorCode error) {
  using enum protocol::ErrorCode;
  return error == kMessageTooLarge || error == kRecordListTooLarge || error == kInvalidRecord ||
         error == kInvalidTimestamp;
}

class WireTimestamps {
 public:
  // REQUIRES: the run outlives it.
  explicit WireTimestamps(const run::Run& run) : run_(run) {}

  // Call it for each attempt of the ledger, in order. `transaction_began`: the earliest start of
  // the attempt's transaction, if it has one.
  void sent(const Attempt& attempt, std::optional<Instant> transaction_began);
  void ended(const Attempt& attempt);
  // The client has a connection, and had none before.
  void connected(NodeIndex client);
  // It has closed its last connection, and no response was overdue.
  void left(NodeIndex client) { processes_.at(client).ended = run_.world().now(); }
  [[nodiscard]] Instant started(NodeIndex client) const { return processes_.at(client).started; }
  // `late`: since when the response was due, if it took long.
  void answered(NodeIndex client, const Message& response, std::optional<Instant> late);
  // A connection has ended with a request that was due since then.
  void broke(NodeIndex client, Instant since);
  // A fault has ended the connection on which the client wrote to the partition.
  void interrupted(NodeIndex client, PartitionRef ref);
  void look(const std::function<bool(NodeIndex client, PartitionRef leader_of)>& cannot_connect);
  // What holds back a client's first write to a partition. Call them at each look while it lasts.
  void lacks_leader(PartitionRef partition) { extend(leaderless_[partition]); }
  void is_cut_off(NodeIndex client) { extend(cut_off_[client]); }
  void server_is_down() { extend(server_down_); }
  void no_broker_listens() { extend(blackout_); }
  // The latest time in which no broker took connections.
  [[nodiscard]] const std::optional<history::Period>& blackout() const { return blackout_; }

  [[nodiscard]] Instant waits_since(const Attempt& attempt) const {
    return waits_[attempt.number].since;
  }
  // The same without the time in which its producer held them back although nothing hindered it.
  [[nodiscard]] Instant tries_since(const Attempt& attempt) const {
    return waits_[attempt.number].held.to;
  }
  // What that leaves out of the reported wait of an attempt that ends now.
  [[nodiscard]] Duration held_back(const Attempt& attempt) const;
  // For how long the records may have waited before that, if they have no timestamp to show it.
  [[nodiscard]] Duration doubt(const Attempt& attempt) const {
    return waits_[attempt.number].doubt;
  }
  // The same for their latency, which is also in doubt if they may have queued or be a late retry.
  [[nodiscard]] Duration latency_doubt(const Attempt& attempt) const {
    return std::max(doubt(attempt), waits_[attempt.number].unseen);
  }
  // One value for each record of an attempt that is acknowledged now.
  void add_latencies(const Attempt& attempt, history::Latencies& latencies) const;
  // What has just kept the client from the partition's leader, if that lasted beyond `since`.
  [[nodiscard]] std::optional<history::Period> recent_outage(NodeIndex client, PartitionRef ref,
                                                             Instant since) const;
  // Since when servers have been down or out of the client's reach; now, if they are not.
  [[nodiscard]] Instant outage_began(NodeIndex client) const;
  // Since when a client that shows only now what it wants may have tried, if that is long ago.
  [[nodiscard]] std::optional<history::Period> late_start(NodeIndex client) const;
  [[nodiscard]] const run::Evidence::Backoffs& backoffs() const { return backoffs_; }
  // By client and topic: for how long records that were stamped late may have queued behind a
  // retry.
  [[nodiscard]] const auto& queued() const { return queued_; }
  // The ids of the clients that pass on timestamps.
  [[nodiscard]] const std::set<std::string>& passing_on() const { return passing_on_; }

 private:
  // One client's writes to one partition.
  struct Flow {
    std::int64_t unanswered = 0;
    Instant ended{0};       // its last successful attempt
    Instant held_until{0};  // the producer last held records back
    Instant active{0};      // its last attempt began or ended
    // The latest time in which its attempts failed, or it could not reach the leader.
    std::optional<history::Period> hindered = {};
    // Of a client that stamps each retry anew: its last acknowledged attempt, and its long wait.
    const Attempt* acked = nullptr;
    std::optional<history::Period> held_up = {};
    Instant passed{0};    // when the last successful attempt without a retry was sent
    bool sought = false;  // its client may have looked for the leader while it was hindered
    // The attempts that its client may retry, also after later ones have succeeded.
    struct Refused {
      const Attempt* attempt = nullptr;
      Instant at;
    };
    std::deque<Refused> refused = {};

    // Removes the one that begins with the same record.
    [[nodiscard]] std::optional<Refused> take_retried(const Attempt& attempt);
    void hinder(Instant since, Instant now);
    [[nodiscard]] bool still_hindered() const { return hindered && ended <= hindered->to; }
  };
  // A record of such a client that awaits its retry.
  struct Failure {
    Instant made, failed;
    PartitionRef partition;
  };
  struct Process {
    Instant started;
    Instant connected = {};      // last, after it had no connection
    Instant looked_up = {};      // its last Metadata response
    Instant held_up_until = {};  // the last end of a long wait, if it stamps each retry anew
    bool works = false;          // it has got beyond its lookups
    std::optional<Instant> ended = {};
    std::optional<Instant> lookup_failed = {};  // and no Metadata response has come since
  };
  struct Wait {
    Instant since;
    Duration doubt;
    history::Period held = {};
    Duration unseen = {};  // latency in a queue, or since a failure that later records have passed
    std::vector<Instant> first_made = {};  // by record, if any is a retry with a new timestamp
  };
  // A batch that a consumer was sent long after its first timestamp.
  struct LateInput {
    std::int64_t first_ms = 0;
    Uuid topic;
    Instant delivered;
  };

  void extend(std::optional<history::Period>& period) const;
  [[nodiscard]] Flow& flow_of(const Attempt& attempt);
  [[nodiscard]] Instant made_at(const Attempt& attempt, std::size_t index,
                                std::int64_t timestamp_ms) const;
  void link_retries(const Attempt& attempt, Flow& flow, Wait& wait);
  void await_retry(const Attempt& attempt, const Flow& flow);
  void look_for_queue(const Attempt& attempt, const Flow& flow, const Wait& wait);
  void held_up(const Attempt& attempt, Flow& flow);
  [[nodiscard]] bool predates_client(const Attempt& attempt, Instant made) const;
  [[nodiscard]] std::optional<Instant> time_of(std::int64_t timestamp_ms) const;
  [[nodiscard]] std::optional<Instant> late_input_of(const Attempt& attempt) const;
  [[nodiscard]] bool was_free(const Attempt& attempt, Instant made, Instant until) const;
  [[nodiscard]] history::Period held(const Attempt& attempt, Flow& flow, Instant made) const;
  void troubled(NodeIndex client, history::Period period);
  void follow_refused_topics(NodeIndex client, const Message& response);
  void follow_lookups(NodeIndex client, const Message& response, std::optional<Instant> late);

  const run::Run& run_;
  std::deque<Wait> waits_;  // by attempt
  std::map<NodeIndex, Instant> first_contacts_;
  std::map<NodeIndex, Process> processes_;  // the latest of each client
  // The latest period of each.
  std::map<PartitionRef, std::optional<history::Period>> leaderless_;
  std::map<NodeIndex, std::optional<history::Period>> cut_off_;
  std::optional<history::Period> server_down_, blackout_;
  std::map<std::pair<NodeIndex, PartitionRef>, Flow> flows_;
  std::map<NodeIndex, Instant> slowed_until_;           // by a quota or a late response
  std::multimap<std::int64_t, LateInput> late_inputs_;  // by their highest timestamp
  // The latest time in which a client's requests were late, throttled or refused.
  std::map<NodeIndex, history::Period> troubles_;
  std::map<std::pair<NodeIndex, protocol::ApiKey>, Instant> refused_since_;
  // The latest time in which a client's Metadata requests for a topic failed; open while they do.
  std::map<std::pair<NodeIndex, std::string>, run::Evidence::Backoff> refused_topics_;
  std::set<std::string> passing_on_;
  std::map<NodeIndex, std::map<std::uint64_t, Failure>> failures_;  // by place and content
  std::map<std::pair<NodeIndex, std::string>, Duration> queued_;
  run::Evidence::Backoffs backoffs_;
};

}  // namespace logarium::lab
