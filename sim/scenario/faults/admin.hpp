#pragma once
// Operations of an administrator. They go through Kafka's admin API.

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "engine/metadata/quotas.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/scenario/faults/described.hpp"
#include "sim/workload/admin_actions.hpp"

namespace logarium::world {
class World;
}

namespace logarium::scenario::faults {

struct AdminFault : FaultType {
  // Whether the error only says that the cluster is as the operation wants it.
  [[nodiscard]] virtual bool already_done(protocol::ErrorCode /*error*/) const { return false; }
  // Whether the cluster is in that state already, for operations that Kafka then accepts anyway.
  [[nodiscard]] virtual bool changes_nothing(const metadata::Image& /*image*/,
                                             const world::World& /*world*/) const {
    return false;
  }
  // Set if denials are its only effect: why it had none.
  [[nodiscard]] virtual std::optional<Idle> without_denials() const { return std::nullopt; }
  // Whether it may be the reason for this note of a denial. An empty user is not known.
  [[nodiscard]] virtual bool may_cause(const Note& /*denial*/, const std::string& /*user*/) const {
    return false;
  }
  // Whether the end of chaos undoes it, if it still lasts.
  [[nodiscard]] virtual bool heals() const { return false; }
};

struct TopicOperation : AdminFault {
  std::string topic;

  void fields(Visitor& v) override {
    v.text({"topic", "The topic.", Need::kRequired}, topic, TextKind::kTopic);
  }
};

inline void partition_key(Visitor& v, std::string& partition) {
  v.text({"partition", "The partition.", Need::kRequired}, partition, TextKind::kPartition);
}
// REQUIRES: the text is "orders-0" or the like.
[[nodiscard]] TopicPartition partition_of(const std::string& text);

// The elections and reassignments of one partition are requested in the order of their faults.
[[nodiscard]] inline std::string queue_of(const TopicPartition& named) {
  return "partition " + named.topic + '-' + std::to_string(named.partition.value());
}

inline void election_key(Visitor& v, workload::Election& election, Need need) {
  static constexpr std::array<std::string_view, 2> kWords = {"preferred", "unclean"};
  v.word({"election", "preferred: the first replica; unclean: any live replica.", need},
         words(election, kWords));
}

struct Election : AdminFault {
  void new_leader_key(Visitor& v) {
    v.texts({"to", "The new leader, which must be in the ISR."}, to, TextKind::kTarget);
  }
  [[nodiscard]] bool already_done(protocol::ErrorCode error) const override {
    return error == protocol::ErrorCode::kElectionNotNeeded;
  }
  // Elects the first follower in the ISR that `to` names.
  bool elect_follower(Injection& in, std::optional<PartitionRef> ref) const;
};

struct MoveLeader final : Described<MoveLeader, Election> {
  static constexpr auto kDescriptor =
      Descriptor("move leader", "partition",
                 "Triggers a leader election: of the named broker, preferred or unclean.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string partition;
  workload::Election election = workload::Election::kPreferred;

  void fields(Visitor& v) override {
    partition_key(v, partition);
    election_key(v, election, Need::kOptional);
    new_leader_key(v);
  }
  void validate(const Validation& check) const override { check.exclude("election", "to"); }
  bool apply(Injection& in) const override {
    if (!to.empty()) return elect_follower(in, in.situation.watch.ref_of(partition));
    const TopicPartition named = partition_of(partition);
    return in.backend.request(workload::elect_leader(named, election), queue_of(named));
  }
};

struct ElectLeaders final : Described<ElectLeaders, Election> {
  static constexpr auto kDescriptor =
      Descriptor("elect leaders", "election",
                 "Triggers a preferred or unclean election in all partitions that need one.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  workload::Election election = workload::Election::kPreferred;

  void fields(Visitor& v) override { election_key(v, election, Need::kRequired); }
  bool apply(Injection& in) const override {
    return in.backend.request(workload::elect_leader(std::nullopt, election), {});
  }
};

struct MoveCoordinator final : Described<MoveCoordinator, Election> {
  static constexpr auto kDescriptor =
      Descriptor("move coordinator", "group", "Moves a group's coordinator to another broker.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string group;

  void fields(Visitor& v) override {
    v.text({"group", "The consumer group.", Need::kRequired}, group, TextKind::kFree);
    new_leader_key(v);
  }
  void validate(const Validation& check) const override {
    check.names.group(group, check.path("group"), check.findings);
  }
  bool apply(Injection& in) const override;
};

struct Reassign final : Described<Reassign, AdminFault> {
  static constexpr auto kDescriptor =
      Descriptor("reassign", "", "Moves a partition to other brokers.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string partition;
  std::vector<std::int64_t> replicas;

  void fields(Visitor& v) override {
    partition_key(v, partition);
    v.integers({"replicas", "The new replica assignment.", Need::kRequired}, replicas);
  }
  void validate(const Validation& check) const override;
  [[nodiscard]] std::vector<NodeId> brokers() const;
  [[nodiscard]] bool changes_nothing(const metadata::Image& image,
                                     const world::World& world) const override;
  bool apply(Injection& in) const override {
    const TopicPartition named = partition_of(partition);
    return in.backend.request(workload::reassign(named, brokers()), queue_of(named));
  }
};

struct CancelReassignment final : Described<CancelReassignment, AdminFault> {
  static constexpr auto kDescriptor =
      Descriptor("cancel reassignment", "partition",
                 "Cancels a partition's reassignment; it keeps its former replicas.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string partition;

  void fields(Visitor& v) override { partition_key(v, partition); }
  [[nodiscard]] bool already_done(protocol::ErrorCode error) const override {
    return error == protocol::ErrorCode::kNoReassignmentInProgress;
  }
  bool apply(Injection& in) const override {
    const TopicPartition named = partition_of(partition);
    return in.backend.request(workload::reassign(named, std::nullopt), queue_of(named));
  }
};

struct CreateTopic final : Described<CreateTopic, AdminFault> {
  static constexpr auto kDescriptor =
      Descriptor("create topic", "", "Creates a topic.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNewReplicas, Fires::kWhenInjected});
  Topic topic;

  void fields(Visitor& v) override { topic.fields(v); }
  void validate(const Validation& check) const override;
  [[nodiscard]] bool already_done(protocol::ErrorCode error) const override {
    return error == protocol::ErrorCode::kTopicAlreadyExists;
  }
  bool apply(Injection& in) const override {
    return in.backend.request(workload::create_topics({topic_spec(topic)}), {});
  }
};

// The topic that it creates, or else the one that it names; empty when there is none.
[[nodiscard]] inline std::string topic_of(const Action& action) {
  const auto* creates = action.as<CreateTopic>();
  return creates != nullptr ? creates->topic.name : action.subjects().topic;
}

struct DeleteTopic final : Described<DeleteTopic, TopicOperation> {
  static constexpr auto kDescriptor =
      Descriptor("delete topic", "topic", "Deletes a topic.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  [[nodiscard]] bool already_done(protocol::ErrorCode error) const override {
    return error == protocol::ErrorCode::kUnknownTopicOrPartition;
  }
  bool apply(Injection& in) const override {
    return in.backend.request(workload::delete_topic(topic), {});
  }
};

struct AddPartitions final : Described<AddPartitions, TopicOperation> {
  static constexpr auto kDescriptor =
      Descriptor("add partitions", "", "Adds partitions to a topic.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNewReplicas, Fires::kWhenInjected});
  std::int64_t partitions = 0;

  void fields(Visitor& v) override {
    TopicOperation::fields(v);
    v.integer({"partitions", "The new partition count.", Need::kRequired}, partitions,
              {Unit::kCount, 1, 100'000});
  }
  bool apply(Injection& in) const override {
    const auto total = static_cast<std::int32_t>(partitions);
    return in.backend.request(workload::create_partitions(topic, total), {});
  }
};

struct DeleteRecords final : Described<DeleteRecords, AdminFault> {
  static constexpr auto kDescriptor =
      Descriptor("delete records", "partition", "Deletes a partition's records before an offset.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string partition;
  std::int64_t before = -1;

  void fields(Visitor& v) override {
    partition_key(v, partition);
    v.integer({"before", "An offset; -1: the high watermark."}, before,
              {Unit::kCount, -1, std::int64_t{1} << 60});
  }
  bool apply(Injection& in) const override {
    const auto offset = before < 0 ? std::nullopt : std::optional(Offset(before));
    return in.backend.request(workload::delete_records(partition_of(partition), offset), {});
  }
};

struct ResetOffsets final : Described<ResetOffsets, AdminFault> {
  static constexpr auto kDescriptor = Descriptor(
      "reset offsets", "", "Resets the committed offsets of a group that has no members.",
      {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string group, topic, partition;
  workload::LogEnd end = workload::LogEnd::kEarliest;
  std::optional<Number> by;

  void fields(Visitor& v) override;
  void validate(const Validation& check) const override;
  bool apply(Injection& in) const override;

 private:
  [[nodiscard]] std::string topic_name() const {
    return topic.empty() ? partition.substr(0, partition.rfind('-')) : topic;
  }
};

struct RemoveBroker final : Described<RemoveBroker> {
  static constexpr auto kDescriptor =
      Descriptor("remove broker", "target", "Unregisters a broker.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override {
    return in.for_each_node([&in](NodeIndex node) {
      return in.backend.request(workload::unregister_broker(in.backend.id(node)), {});
    });
  }
};

// A quota that is not given stays as it is.
struct SetQuota final : Described<SetQuota, AdminFault> {
  static constexpr auto kDescriptor =
      Descriptor("set quota", "", "Sets or removes quotas of a client or a user.",
                 {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string user, client_id;
  std::optional<Number> producer_byte_rate, consumer_byte_rate, request_percentage,
      controller_mutation_rate;

  void fields(Visitor& v) override;
  void validate(const Validation& check) const override;
  bool apply(Injection& in) const override;
  [[nodiscard]] bool changes_nothing(const metadata::Image& image,
                                     const world::World& world) const override;
  // By Kafka's name of the quota; 0 removes it.
  [[nodiscard]] metadata::QuotaValues quotas() const;
};

struct ThrottleReplication final : Described<ThrottleReplication, TopicOperation> {
  static constexpr auto kDescriptor = Descriptor(
      "throttle replication", "", "Limits the rate at which replicas of a topic catch up.",
      {Layer::kAdmin, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  Number limit = Number::constant(0);

  void fields(Visitor& v) override {
    TopicOperation::fields(v);
    v.number({"limit", "Rate per broker, for all throttled topics; 0 unthrottles this topic.",
              Need::kRequired},
             limit, {Unit::kByteRate, 0, std::int64_t{1} << 40});
  }
  bool apply(Injection& in) const override;
  [[nodiscard]] bool changes_nothing(const metadata::Image& image,
                                     const world::World& world) const override;
};

}  // namespace logarium::scenario::faults
