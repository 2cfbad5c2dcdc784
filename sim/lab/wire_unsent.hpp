#pragma once
// UnsentWrites: the times in which a producer may have had records that it could not send at all.
// The wire then shows only its Metadata requests, so those times and records are in doubt.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/impact/evidence.hpp"
#include "sim/lab/ledger.hpp"
#include "sim/lab/wire_timestamps.hpp"

namespace logarium::lab {

// A client that has not written to a partition for so long is taken to have no work for it.
inline constexpr Duration kStillWriting = seconds(5);

class UnsentWrites {
 public:
  // REQUIRES: both, and all clients, outlive it.
  UnsentWrites(const run::Run& run, const WireTimestamps& timestamps)
      : run_(run), timestamps_(timestamps) {}

  using CannotConnect = std::function<bool(NodeIndex client, PartitionRef leader_of)>;

  // The client has a connection, and had none before.
  void connected(NodeIndex client) { visits_[client] = {run_.world().now()}; }
  // It has closed its last connection. Its process has run since `started`.
  void left(const Client& client, Instant started, const CannotConnect& cannot_connect);
  // The same, while it was waiting to write to the topic.
  void left_waiting(NodeIndex client, const std::string& topic) {
    interests_[client][topic].idle.push_back({waiting_time(client), true});
  }
  // It was writing steadily to the partition, and cannot reach the leader.
  void stream_waits(NodeIndex client, const std::string& topic, PartitionIndex partition) {
    interests_[client][topic].partitions[partition].stream_waited = run_.world().now();
  }
  // A process of the client may have started and ended while all brokers were down.
  void ran_unseen(NodeIndex client, const std::string& topic) {
    interests_[client][topic].in_blackout = true;
  }
  void requested(const Client& client, const Message& request);
  void answered(const Client& client, const Message& response);
  void sent(const Attempt& attempt);
  // Whether the client has named the topic in a Metadata request since then.
  [[nodiscard]] bool asked_for(NodeIndex client, const std::string& topic, Instant since) const;
  // The topics that a client which only produces has asked for since then, without a write.
  [[nodiscard]] std::vector<std::string> unwritten_topics(NodeIndex client, Instant since) const;

  // Of a client that has had a connection since `started`.
  void look(NodeIndex client, Instant started, const CannotConnect& cannot_connect);
  void add_doubts_to(run::Evidence& evidence) const;
  // The records that processes may have given up without sending them. `is_counted`: whether the
  // test would notice that for a topic and a client anyway.
  void add_given_up_to(
      run::Evidence& evidence,
      const std::function<bool(const std::string& topic, history::ClientId)>& is_counted) const;

 private:
  using Periods = std::vector<history::Period>;
  // The time in which a client has had a connection without a break.
  struct Visit {
    Instant since;  // its start, and later its first Metadata response
    bool looked_up = false;
  };
  // A process that has ended without a write while it could not reach a leader.
  struct IdleProcess {
    history::Period waited;  // a record from that time shows that it only closed its connections
    bool like_producer = false;  // also if its client.id never writes
  };
  // One client's dealings with one topic.
  struct Interest {
    const Client* client = nullptr;
    // When it last named the topic in any Metadata request, in one like a producer's, and in
    // Produce.
    std::optional<Instant> named = {}, asked = {}, wrote = {};
    bool missed = false;   // the topic did not exist at the last of its requests like a producer's
    bool refused = false;  // its last Metadata response had an error although the topic exists
    Periods without_topic = {};  // or without any broker
    struct Partition {
      std::optional<Instant> wrote;
      Periods unreached;  // since it last wrote
      Periods before_writes;
      std::optional<Instant> stream_waited;  // last, since it wrote
    };
    std::map<PartitionIndex, Partition> partitions = {};
    std::vector<IdleProcess> idle = {};
    bool in_blackout = false;
  };

  [[nodiscard]] history::Period waiting_time(NodeIndex client) const;
  // The longest time for one partition that is in no wait of the history.
  [[nodiscard]] Duration doubt_of(const std::string& topic, const Interest& interest) const;

  const run::Run& run_;
  const WireTimestamps& timestamps_;
  std::map<NodeIndex, std::map<std::string, Interest>> interests_;
  std::map<NodeIndex, Instant> last_looks_;
  std::map<NodeIndex, Visit> visits_;
  // Idle processes of clients that had not named any topic yet. They count for the first one.
  std::map<NodeIndex, std::vector<IdleProcess>> without_topic_;
};

}  // namespace logarium::lab
