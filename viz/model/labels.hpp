#pragma once
// Labels: what things are called on the screen. Nodes by a short name that starts with what they
// are (b2, c1001, z1, p1), partitions by topic and number, times in seconds.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "sim/trace/view.hpp"
#include "viz/model/run_clock.hpp"

namespace logarium::viz {

class Labels {
 public:
  Labels() = default;
  // `faults`: what each fault of the schedule does to a link, by its number.
  Labels(std::vector<trace::NodeInfo> nodes, std::map<Uuid, std::string> topics,
         std::vector<std::string> faults = {});

  [[nodiscard]] const std::vector<trace::NodeInfo>& nodes() const { return nodes_; }
  // "broker-2": the name in the run.
  [[nodiscard]] const std::string& name(std::uint32_t node) const { return nodes_[node].name; }
  // "b2" for broker-2, "c1001", "p1" for producer-1, "a" for admin; unique within the run.
  [[nodiscard]] const std::string& brief(std::uint32_t node) const { return briefs_[node]; }
  // What the brief name means: "broker 2 in rack a", "controller 1001", "consumer 1".
  [[nodiscard]] std::string what(std::uint32_t node) const;
  // Clients called name-1, name-2, ... are of that kind: "producer", "consumer".
  void name_clients(const std::string& name, const std::string& kind) { clients_[name] = kind; }
  // Clients of a running cluster chose their names themselves: they are shown as they are.
  void keep_names_of_clients();
  // "rack a"; empty for a node without one.
  void name_racks(std::map<NodeId, std::string> racks) { racks_ = std::move(racks); }
  [[nodiscard]] std::string rack(std::uint32_t node) const;
  // "b2" by a server's id; "?7" for an id that is no node of the run.
  [[nodiscard]] std::string brief_of(NodeId id) const;
  // "orders-0"; the topic's id where its name is not known, "metadata" for the metadata log.
  [[nodiscard]] std::string partition(PartitionRef ref) const;
  [[nodiscard]] std::string topic(const Uuid& id) const;
  [[nodiscard]] const std::map<Uuid, std::string>& topics() const { return topics_; }
  // "billing"; the first half of its number where its name is not known.
  void name_group(const std::string& name);
  [[nodiscard]] std::string group(GroupRef ref) const;
  // What a scenario says of all members of a group.
  struct Members {
    bool newer_protocol = false, are_static = false;
  };
  void describe_group(const std::string& name, Members members);
  [[nodiscard]] Members members_of(GroupRef ref) const;
  // "w1": the client that was this member of a group; "?" and its number where that is not known,
  // as of one that asked to join and never became a member.
  void name_member(MemberRef ref, std::uint32_t node);
  [[nodiscard]] std::string member(MemberRef ref) const;
  [[nodiscard]] bool knows(MemberRef ref) const { return members_.contains(ref); }
  // "bank-1"; the first half of its number where its name is not known.
  void name_transactional_id(const std::string& name) { ids_[transaction_ref(name)] = name; }
  [[nodiscard]] std::string transactional_id(TransactionRef ref) const;
  // The transactional id that had this producer id; "producer id 7" where that is not known.
  void name_producer(ProducerId producer, TransactionRef ref) { producers_[producer] = ref; }
  [[nodiscard]] std::string producer(ProducerId id) const;
  // "bank-1 (producer id 7, epoch 3)".
  [[nodiscard]] std::string producer(ProducerId id, ProducerEpoch epoch) const;
  // The partition or node that a person means by its name, in full or brief.
  [[nodiscard]] std::optional<PartitionRef> find_partition(std::string_view name,
                                                           const trace::View& view) const;
  [[nodiscard]] std::optional<std::uint32_t> find_node(std::string_view name) const;

  // "loss 10 %", "+40 ms": fault number `fault` of the schedule, beside a link; else its kind.
  [[nodiscard]] std::string fault(std::int32_t fault, std::int32_t kind) const;

  // "broker.session.timeout.ms, 9 s": a setting that is a time, with its value where that is known.
  void name_settings(std::map<std::string, std::string, std::less<>> settings);
  [[nodiscard]] std::string timeout(std::string_view setting) const;
  // Its value as text; empty where that is not known.
  [[nodiscard]] std::string setting(std::string_view name) const;

  // Turns the run's instants into text.
  void set_clock(RunClock clock) { clock_ = clock; }
  [[nodiscard]] const RunClock& clock() const { return clock_; }

  // So it is with ZooKeeper servers among the nodes; those of a live cluster may be elsewhere.
  void set_zookeeper_mode() { zookeeper_mode_ = true; }
  [[nodiscard]] bool zookeeper_mode() const { return zookeeper_mode_; }
  [[nodiscard]] std::size_t zookeeper_servers() const;
  // A broker that the controller does not count on: "fenced", in ZooKeeper mode "unregistered".
  [[nodiscard]] std::string fenced() const { return zookeeper_mode_ ? "unregistered" : "fenced"; }

  [[nodiscard]] bool is_zookeeper(std::uint32_t node) const {
    return nodes_[node].kind == "zookeeper";
  }
  // Whether the node serves (broker, controller, both, or ZooKeeper); others are clients.
  [[nodiscard]] bool is_server(std::uint32_t node) const { return nodes_[node].kind != "client"; }
  [[nodiscard]] bool is_broker(std::uint32_t node) const {
    return nodes_[node].kind == "broker" || nodes_[node].kind == "combined";
  }

 private:
  std::vector<trace::NodeInfo> nodes_;
  std::vector<std::string> briefs_;
  std::map<NodeId, std::uint32_t> servers_;
  std::map<Uuid, std::string> topics_;
  std::vector<std::string> faults_;
  std::map<std::string, std::string> clients_;
  std::map<GroupRef, std::string> groups_;
  std::map<GroupRef, Members> group_members_;
  std::map<MemberRef, std::uint32_t> members_;
  std::map<TransactionRef, std::string> ids_;
  std::map<ProducerId, TransactionRef> producers_;
  std::map<std::string, std::string, std::less<>> settings_;
  std::map<NodeId, std::string> racks_;
  RunClock clock_;
  bool zookeeper_mode_ = false;
};

// "crash", "network partition"; "?" for a number that is no world::FaultKind.
[[nodiscard]] std::string fault_kind_text(std::int32_t kind);
// "80 ms", "1.2 s", "41 s": how long, rounded to what fits on the screen.
[[nodiscard]] std::string how_long(Duration duration);
// An offset, or "?" below 0: it is not known.
[[nodiscard]] std::string offset_text(Offset offset);
// "1 record", "3 records": a count with its noun, plural with s.
[[nodiscard]] std::string counted(std::int64_t count, std::string_view noun);

}  // namespace logarium::viz
