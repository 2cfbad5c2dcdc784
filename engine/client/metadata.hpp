#pragma once
// Metadata: what a client knows of the cluster: brokers, controller, and the leaders of the topics
// it asked about. Starts from the bootstrap servers, refreshes on request (an error said that
// something is stale), after every lost connection and by age, one request at a time. Whom it asks,
// how it backs off and when it returns to the bootstrap servers follows Kafka's NetworkClient.
//
// A partition's leader is taken over only when its leader epoch is not older than the known one,
// unless the topic id changed (KIP-320, KIP-516): a stale broker cannot move a client back.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/config/client_config.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "engine/rpc/backoff.hpp"
#include "engine/rpc/outbound.hpp"

namespace logarium::client {

struct PartitionInfo {
  std::optional<NodeId> leader;  // empty: none, or none known
  std::optional<LeaderEpoch> leader_epoch;
  void describe(StateVisitor& v) const;
};

// Stands for the id of a topic where the cluster tells none: before Kafka 2.8, or in librdkafka's
// mock cluster. Made from the name, so that two topics differ; never sent.
[[nodiscard]] Uuid stand_in_id(std::string_view topic);
[[nodiscard]] bool is_stand_in(Uuid id);
// The newest versions of Fetch and of Produce that name topics by name.
inline constexpr std::int16_t kNewestFetchByName = 12;
inline constexpr std::int16_t kNewestProduceByName = 12;

struct TopicInfo {
  std::string name;
  // Zero while nothing is known; a stand-in when the cluster told none.
  Uuid id;
  // Of the last answer. With an error the partitions are those of the last good answer, if any.
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
  std::vector<PartitionInfo> partitions;
  // The racks of each partition's replicas, ascending; "" of brokers that name none or that are
  // away. Empty: no broker names one, or the client is no consumer.
  std::vector<std::vector<std::string>> racks;
  std::vector<std::uint64_t> racks_from;  // a hash of what each partition's were worked out from
  void describe(StateVisitor& v) const;
};

class Metadata {
 public:
  // Cookie.what of its request and timer; the machine that owns the client uses larger ones.
  static constexpr std::uint8_t kRequest = 1;
  static constexpr std::uint8_t kTimer = 2;
  static constexpr std::uint8_t kFirstFree = 10;

  enum class AutoCreate : std::uint8_t { kNo, kYes };

  struct Options {
    Machine machine = Machine::kAdmin;  // owns the cookies
    AutoCreate auto_create = AutoCreate::kNo;
    std::size_t in_flight_max = 100;  // requests per connection
  };
  Metadata(const Options& options, const ClientConfig& config, std::vector<Endpoint> bootstrap);

  // Tells the outbound end where the bootstrap servers are and asks for the first time.
  void start(rpc::Port& port);
  // From now on the topic is part of every request; asks at once when it is new.
  void want(rpc::Port& port, const std::string& topic);
  // Ends that, so that a request does not create the topic again. What is known of it stays.
  void drop(const std::string& topic) {
    if (find(topic) != nullptr) std::erase(wanted_, topic);
  }
  // From now on all topics are asked for.
  void want_all(rpc::Port& port);
  // All topics but Kafka's own, ascending, since the first answer after want_all().
  [[nodiscard]] const std::optional<std::vector<std::string>>& listed() const { return listed_; }
  // Something is stale: asks as soon as the backoff allows.
  void request_update(rpc::Port& port);
  // True when the cookie is one of ours. version() tells whether something was learned.
  bool on_reply(rpc::Port& port, const rpc::Reply& reply);
  bool on_timer(rpc::Port& port, Cookie cookie);
  void on_connection(rpc::Port& port, const rpc::ConnectionChange& change);
  // Another request has ended. As in Kafka, one of its own that is due goes before the next.
  void use_free_slot(rpc::Port& port) {
    if (trying_since_ != kNever) maybe_send(port);
  }

  // When it sends its next request.
  [[nodiscard]] Instant due() const;
  // Grows with every answer that names a broker, and whenever leaders change without one.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  // Empty if the broker names none.
  [[nodiscard]] std::string_view rack_of(NodeId broker) const {
    const auto found = racks_.find(broker.value());
    return found == racks_.end() ? std::string_view() : found->second;
  }
  // Null when the topic was never answered for.
  [[nodiscard]] const TopicInfo* find(std::string_view topic) const;
  [[nodiscard]] const TopicInfo* find(Uuid topic) const;
  // The partition's leader and its epoch; null when unknown.
  [[nodiscard]] const PartitionInfo* find(std::string_view topic, PartitionIndex partition) const;
  // The endpoints that come with the leader hints of a Produce or Fetch response (KIP-951).
  template <class Response>
  void learn_endpoints(rpc::Port& port, const Response& response) {
    for (const auto& node : response.node_endpoints) {
      learn_broker(port, NodeId(node.node_id), node.host, node.port);
    }
  }
  // A leader hint. It counts if its epoch is newer and the leader's endpoint is known.
  void learn_leader(const std::string& topic, PartitionIndex partition, NodeId leader,
                    LeaderEpoch epoch);
  // The epoch of a committed offset. If it is newer, the known leader is a deposed one (KIP-320).
  void learn_epoch(const std::string& topic, PartitionIndex partition, LeaderEpoch epoch);
  [[nodiscard]] std::optional<NodeId> controller() const { return controller_; }
  // The broker with the unanswered request; negative for a bootstrap server.
  [[nodiscard]] std::optional<NodeId> asked_broker() const { return in_flight_; }
  [[nodiscard]] const std::vector<NodeId>& brokers() const { return brokers_; }
  // A broker for requests that any can serve (Kafka: leastLoadedNode): the connected one with the
  // fewest requests in flight, else one that is being connected to, else the one whose last failure
  // is the longest ago. A bootstrap server while none is known or, if the client may rebootstrap,
  // available.
  [[nodiscard]] std::optional<rpc::Peer> any_broker(rpc::Port& port) const;
  void describe(StateVisitor& v) const;

 private:
  void maybe_send(rpc::Port& port);
  void send(rpc::Port& port, rpc::Peer to);
  void wait_until(rpc::Port& port, Instant when);
  void failed(rpc::Port& port);
  void hurry(rpc::Port& port);
  void rebootstrap(Instant now);
  void learn_broker(rpc::Port& port, NodeId id, const std::string& host, std::int32_t tcp_port);
  void apply(rpc::Port& port, const protocol::MetadataResponse& response);
  void list(const protocol::MetadataResponse& response);
  static void learn_id(TopicInfo& topic, Uuid told);
  bool apply_topic(const protocol::MetadataResponse::MetadataResponseTopic& answer);
  void learn_racks(TopicInfo& topic, std::size_t partition,
                   const std::vector<std::int32_t>& replicas) const;
  TopicInfo& entry(std::string_view topic);
  // The known brokers, or without any the bootstrap servers.
  [[nodiscard]] std::vector<rpc::Peer> nodes() const;
  [[nodiscard]] std::vector<rpc::Peer> bootstrap_peers() const;
  [[nodiscard]] std::optional<rpc::Peer> least_loaded(rpc::Port& port,
                                                      const std::vector<rpc::Peer>& peers) const;

  Options options_;
  rpc::Backoff backoff_;
  Duration request_timeout_;
  Duration max_age_;
  std::optional<Duration> rebootstrap_after_;  // empty: metadata.recovery.strategy=none
  std::vector<Endpoint> bootstrap_;
  std::vector<NodeId> brokers_;                // ascending
  std::map<std::int32_t, std::string> racks_;  // of the brokers that name one
  std::uint64_t racks_hash_ = 0;
  std::optional<NodeId> controller_;
  std::vector<std::string> wanted_;  // ascending
  bool wants_all_ = false;
  bool asked_all_ = false;  // by the latest request
  std::optional<std::vector<std::string>> listed_;
  std::vector<TopicInfo> topics_;  // ascending names
  std::uint64_t version_ = 0;
  bool needed_ = true;
  std::optional<NodeId> in_flight_;  // to this broker
  bool asked_again_ = false;         // a new wish arrived while a request was in flight
  std::int32_t failures_ = 0;        // in a row
  std::int32_t repeats_ = 0;         // answers in a row that named no newer leader epoch
  Instant trying_since_ = kNever;    // to get an answer
  Instant allowed_at_{0};            // not before: backoff after the last answer or failure
  Instant refreshed_at_{0};
  TimerHandle timer_;
};

}  // namespace logarium::client
