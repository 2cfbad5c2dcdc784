#pragma once
// Cluster observer: makes notes of what a cluster answers about its brokers, its quorum, its topics
// and its logs. Only what differs from the answer before becomes a note. It asks nobody itself
// (cluster_poller.hpp does) and knows no more than the answers say: what followers have committed,
// what is on stable storage, and the epochs of other changes than of leaders are -1, not known.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"
#include "engine/protocol/messages/describe_quorum.hpp"
#include "engine/protocol/messages/describe_topic_partitions.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "sim/attach/log_notes.hpp"
#include "sim/attach/observed_run.hpp"

namespace logarium::attach {

// By topic name.
using BrokerOffsets = std::map<TopicPartition, ReplicaOffsets>;

class ClusterObserver {
 public:
  // REQUIRES: the run outlives it.
  explicit ClusterObserver(ObservedRun& run) : run_(run) {}

  // Who is in the quorum, and who leads it. Should come before the first metadata(), so that it is
  // known what each server serves as; a cluster that cannot tell has no quorum.
  void quorum(Instant now, const protocol::DescribeQuorumResponse& told);
  // All brokers and topics.
  void metadata(Instant now, const protocol::MetadataResponse& told);
  // Who may lead although it left the ISR (KIP-966), of thin_topics().
  void eligible(Instant now, const protocol::DescribeTopicPartitionsResponse& told);
  void offsets(Instant now, NodeId broker, const BrokerOffsets& told);
  // The broker does not answer; it counts as answering again with the next offsets().
  void silent(Instant now, NodeId broker);

  // Those that the cluster counts on.
  [[nodiscard]] std::vector<NodeId> brokers() const;
  struct Held {
    TopicPartition partition;
    bool leads = false;
  };
  // What the broker has replicas of, in order.
  [[nodiscard]] std::vector<Held> held_by(NodeId broker) const;
  // Topics with fewer replicas in sync than assigned: only those have eligible ones besides.
  [[nodiscard]] std::vector<std::string> thin_topics() const;
  // Whose view of the metadata is the newest, where that is a broker.
  [[nodiscard]] std::optional<NodeId> controller() const;

 private:
  using ToldTopic = protocol::MetadataResponse::MetadataResponseTopic;
  using ToldPartition = protocol::MetadataResponse::MetadataResponsePartition;

  struct Broker {
    bool told = false;  // that it is registered
    bool fenced = true;
    bool silent = false;
    int absent = 0;  // answers in a row that do not name it
  };
  struct Log {
    SeenLog seen;
    LeaderEpoch role_of{-2};  // the epoch in which it was told to lead or to follow
  };
  struct Partition {
    std::vector<std::int32_t> replicas, isr, elr;
    std::int32_t leader = -1;
    LeaderEpoch epoch{-1};
    SeenEpochs epochs;
    std::map<NodeId, Log> logs;
  };
  struct Topic {
    Uuid id;
    std::map<std::int32_t, Partition> partitions;
    int absent = 0;
  };

  // New brokers, each by itself.
  void meet_brokers(Instant now, const protocol::MetadataResponse& told);
  void see_brokers(const protocol::MetadataResponse& told, std::vector<Note>& notes);
  void see_topic(const ToldTopic& told, std::vector<Note>& notes);
  void forget_topics(const std::set<std::string>& there, std::vector<Note>& notes);
  static void see_partition(PartitionRef ref, Partition& known, const ToldPartition& told,
                            std::vector<Note>& notes);
  static void see_log(PartitionRef ref, Partition& partition, NodeId broker,
                      const ReplicaOffsets& told, std::vector<Note>& notes);
  static void see_epoch(Partition& partition, const ReplicaOffsets& told, bool leads);
  void see_quorum(Instant now, const protocol::DescribeQuorumResponse::PartitionData& told);
  void see_voter(Instant now, const protocol::DescribeQuorumResponse::PartitionData& told,
                 const protocol::DescribeQuorumResponse::ReplicaState& voter);
  // At whom the committed changes are told.
  [[nodiscard]] std::uint32_t teller() const;

  ObservedRun& run_;
  std::map<NodeId, Broker> brokers_;
  std::map<std::string, Topic> topics_;
  std::set<NodeId> voters_;
  std::map<NodeId, SeenLog> metadata_logs_;
  std::optional<protocol::DescribeQuorumResponse::PartitionData> early_quorum_;  // before brokers
  std::optional<NodeId> quorum_leader_;
  std::string cluster_id_;
  QuorumEpoch quorum_epoch_{-1};
  Instant quorum_told_;
};

}  // namespace logarium::attach
