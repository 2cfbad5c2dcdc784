#pragma once
// replica::Manager: all replicas that live on one broker. It opens their logs at start, follows
// the metadata (become leader, become follower, delete), serves Produce, Fetch, ListOffsets,
// OffsetForLeaderEpoch and DeleteRecords, keeps waiting requests (purgatory), fetches from other
// leaders, and asks the controller for ISR changes (AlterPartition).
//
// Coordinators of the same process use the internal partitions that are led here through
// append_local and read_local.
//
// What it does not do: group coordination, the metadata partition (raft::Quorum), authorisation,
// answering Metadata. It knows other brokers only by id: endpoints belong to rpc::Outbound.
//
// A pure state machine like the rest of the core: one owner, copyable, every call belongs to one
// step. After each call the owner drains next_event().
//
// Life: start -> (Recovered) -> set_broker_epoch, set_controller -> apply_metadata ... -> close ->
// (Closed). Until the first apply_metadata every partition is unknown (NOT_LEADER_OR_FOLLOWER or
// UNKNOWN_TOPIC_OR_PARTITION) to clients, and nothing is fetched or deleted.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/log/log.hpp"
#include "engine/replica/events.hpp"
#include "engine/rpc/outbound.hpp"

namespace logarium {
class StateVisitor;
namespace metadata {
class Image;
struct Delta;
struct Partition;
struct Topic;
using ImageRef = std::shared_ptr<const Image>;
}  // namespace metadata
}  // namespace logarium

namespace logarium::replica {

class Partition;
using log::Joining;

struct Options {
  NodeId self;
  std::shared_ptr<const BrokerConfig> config;
  // Static topic defaults of the server; dynamic ones and the topics' own come with the image.
  TopicConfig topic_defaults;
  Rules rules;
  Uuid cluster;  // written into meta.properties
  // Names of the process's listeners (rpc::Request::listener counts them): a client is told of
  // other brokers under the name at which it came in. Empty: the first of each broker.
  std::vector<std::string> listeners{};
  // Folder of the replicas' logs below the node's data directory, e.g. "logs"; created at start.
  std::string directory = "logs";
  // ZooKeeper mode: replicas follow the controller's commands, and metadata places none.
  bool by_command = false;
};

class Manager {
 public:
  explicit Manager(Options options);
  ~Manager();
  Manager(const Manager& other);
  Manager& operator=(const Manager& other);
  Manager(Manager&&) noexcept;
  Manager& operator=(Manager&&) noexcept;

  // Lists the directory and opens every log found there; ends in Recovered or DirectoryFailed.
  void start(rpc::Port& port);
  // The epoch of this broker's registration, sent in Fetch and AlterPartition (KIP-903).
  void set_broker_epoch(BrokerEpoch epoch);
  // Where AlterPartition goes. Empty: no controller is known, and requests wait.
  void set_controller(rpc::Port& port, std::optional<NodeId> controller);
  // The controller, present or former, that has not answered its AlterPartition request.
  [[nodiscard]] std::optional<NodeId> asked_controller() const;
  // Committed metadata moved on to `image`; `delta` names what changed. The first image after start
  // is taken as a whole: replicas on disk that it does not place here are stray and are renamed.
  void apply_metadata(rpc::Port& port, const std::shared_ptr<const metadata::Image>& image,
                      const metadata::Delta& delta);

  // With Options::by_command. REQUIRES of both: Recovered, and a call of apply_metadata.
  // LeaderAndIsr: leads or follows as `placement` says. Of `topic` only id and name are read.
  void place(rpc::Port& port, const metadata::Topic& topic, PartitionIndex index,
             const metadata::Partition& placement);
  // The broker is shutting down: replicas that become followers do not fetch.
  void prepare_to_stop();
  // StopReplica: deletes the replica, if this broker holds it.
  void remove(rpc::Port& port, PartitionRef ref);

  // Produce, Fetch (not of the metadata partition), ListOffsets, OffsetForLeaderEpoch,
  // DeleteRecords, WriteTxnMarkers, DescribeProducers, DescribeLogDirs. Each is answered through
  // the port once, now or in a later step.
  void handle(rpc::Port& port, const rpc::Request& request);
  // The answer to VerificationWanted: the coordinator's error for each of its partitions, or
  // COORDINATOR_NOT_AVAILABLE or NETWORK_EXCEPTION.
  void verified(rpc::Port& port, std::uint64_t ticket,
                const std::vector<protocol::ErrorCode>& errors);

  // ---- internal partitions, for the coordinators of this process --------------------------------
  // REQUIRES of all: the partition's topic is internal (metadata::is_internal).
  struct LocalAppend {
    PartitionRef partition;
    LeaderEpoch epoch;
    protocol::Batch batch;  // based at 0; of a transaction with sequence 0, else without producer
    std::optional<log::Guard> guard{};  // of guard_local
    bool needs_min_isr = true;
  };
  // As Partition::guard. When it is empty, the append must follow in the same step.
  [[nodiscard]] std::optional<log::Guard> guard_local(rpc::Port& port, PartitionRef partition,
                                                      ProducerId producer, ProducerEpoch epoch,
                                                      Joining joining);
  // Appends as the leader. The place is told at once, before the write is done; that
  // the batch is committed is told by a CommittedTo whose end is not below its `next`. Errors:
  // NOT_LEADER_OR_FOLLOWER unless LeadershipGained named this epoch last, NOT_ENOUGH_REPLICAS below
  // min.insync.replicas if it needs that, and what log::admit and Log::check_transaction refuse,
  // such as MESSAGE_TOO_LARGE. Then nothing was appended.
  [[nodiscard]] std::variant<log::Appended, protocol::ErrorCode> append_local(rpc::Port& port,
                                                                              LocalAppend append);
  // Reads from `from` towards the log end; from the log start when `from` lies below it. Answered
  // by one LocalRead, in this step or later: after the writes that are in flight now. A long log
  // takes several reads: the next one begins at LocalRead::next.
  void read_local(rpc::Port& port, PartitionRef partition, LeaderEpoch epoch, Offset from);

  // Replies with Machine::kReplica, timers with Machine::kReplica or kLog, file operations with
  // Machine::kReplica or kLog (but not slot log::kMetadataLogSlot).
  void on_reply(rpc::Port& port, const rpc::Reply& reply);
  void on_timer(rpc::Port& port, Cookie cookie);
  void on_io(rpc::Port& port, const IoDone& done);

  // One retention pass over the topic's replicas here, as if `by` more time had passed. For each
  // replica that lost segments: how long before its time the youngest of them went.
  [[nodiscard]] std::vector<Duration> retain_early(rpc::Port& port, const std::string& topic,
                                                   Duration by);

  // Controlled shutdown, last part: stops fetching and serving, syncs every log, writes the
  // checkpoints and the clean-shutdown marker; ends in Closed (or DirectoryFailed).
  void close(rpc::Port& port);

  [[nodiscard]] std::optional<Event> next_event();
  // With the dynamic configs of the last metadata applied.
  [[nodiscard]] const BrokerConfig& config() const;

  // ---- read-only, for checkers, DescribeLogDirs-like inspection and tests -----------------------
  // Null when this broker holds no such replica. Valid until the next non-const call.
  [[nodiscard]] const Partition* find(PartitionRef ref) const;
  // All replicas on this broker in order of their reference.
  [[nodiscard]] std::vector<PartitionRef> partitions() const;
  // Whether a replication throttle of the replica in its present role is used up.
  [[nodiscard]] bool throttles(PartitionRef ref, Instant now) const;
  // Produce requests that wait to be answered.
  [[nodiscard]] std::size_t waiting_produces() const;
  // Produce requests that wait for longer than they asked to.
  [[nodiscard]] std::size_t overdue_produces(Instant now) const;

  void describe(StateVisitor& v) const;

 private:
  struct State;  // manager_state.hpp; held by value semantics: a copy of a Manager copies it
  std::unique_ptr<State> state_;
};

}  // namespace logarium::replica
