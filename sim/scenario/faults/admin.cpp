#include "sim/scenario/faults/admin.hpp"

#include <algorithm>
#include <map>

#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/alter_partition_reassignments.hpp"
#include "engine/server/server_node.hpp"
#include "sim/scenario/check_faults.hpp"
#include "sim/scenario/security.hpp"
#include "sim/world/world.hpp"

namespace logarium::scenario::faults {
namespace {

// The replicas that the partition has once all reassignments that were asked for are complete.
std::vector<NodeId> final_replicas(const Injection& in, const TopicPartition& named,
                                   std::vector<NodeId> replicas) {
  using Request = protocol::AlterPartitionReassignmentsRequest;
  const Request::ReassignablePartition* last = nullptr;
  const std::vector<MessageRef> waiting = in.backend.waiting(queue_of(named));
  for (const MessageRef& one : waiting) {
    if (protocol::is<Request>(*one))
      last = &protocol::as<Request>(*one).topics.at(0).partitions.at(0);
  }
  if (last != nullptr && last->replicas) {
    replicas.clear();
    for (const std::int32_t id : *last->replicas) replicas.emplace_back(id);
    return replicas;
  }
  const std::optional<NodeIndex> controller = in.situation.watch.controller();
  const metadata::ImageRef image = controller ? in.backend.image(*controller) : nullptr;
  const metadata::Topic* topic = image == nullptr ? nullptr : image->topic(named.topic);
  if (const metadata::Partition* now =
          topic == nullptr ? nullptr : topic->partition(named.partition)) {
    const auto& leaving = last != nullptr ? now->adding : now->removing;
    std::erase_if(replicas, [&leaving](NodeId id) { return std::ranges::count(leaving, id) > 0; });
  }
  return replicas;
}

}  // namespace

TopicPartition partition_of(const std::string& text) {
  const auto parsed = parse_partition(text);
  ENSURE(parsed);
  return {parsed->topic, PartitionIndex(parsed->partition)};
}

// As with Kafka's tools: the broker becomes the first of the replicas, and is then elected.
bool Election::elect_follower(Injection& in, std::optional<PartitionRef> ref) const {
  const Watch& watch = in.situation.watch;
  const Roster& roster = in.situation.roster;
  const auto found = ref ? watch.partitions().find(*ref) : watch.partitions().end();
  if (found == watch.partitions().end()) return false;
  const Watch::Partition& partition = found->second;
  const TopicPartition named{*watch.name_of(ref->topic), ref->partition};
  const std::string queue = queue_of(named);
  std::vector<NodeId> replicas = final_replicas(in, named, partition.replicas);
  std::vector<NodeId> isr = partition.members(partition.isr);
  const bool waits = !in.backend.waiting(queue).empty();
  const auto named_by_to = [&](NodeId id) {
    return std::ranges::count(in.hit.to, roster.by_id.at(id)) > 0;
  };
  const bool named_in_isr = std::ranges::any_of(isr, named_by_to);
  std::erase_if(isr, [&replicas](NodeId id) { return std::ranges::count(replicas, id) == 0; });
  auto chosen = std::find_if(isr.begin(), isr.end(), [&](NodeId id) {
    return (named_by_to(id) || to.empty()) && id != partition.leader;
  });
  // The leader is about to lose the partition to an earlier move.
  if (chosen == isr.end() && waits) chosen = std::find_if(isr.begin(), isr.end(), named_by_to);
  if (chosen == isr.end()) {
    in.hit.why_not = partition.leader && named_by_to(*partition.leader) ? Idle::kLeadsAlready
                     : named_in_isr                                     ? Idle::kIsRemoved
                                                                        : Idle::kNoFollower;
    return false;
  }
  in.hit.nodes = in.hit.to = std::vector{roster.by_id.at(*chosen)};
  const bool prepared = waits && replicas.front() == *chosen;
  std::stable_partition(replicas.begin(), replicas.end(), [&](NodeId id) { return id == *chosen; });
  return (prepared || in.backend.request(workload::reassign(named, replicas), queue)) &&
         in.backend.request(workload::elect_leader(named, workload::Election::kPreferred), queue);
}

bool MoveCoordinator::apply(Injection& in) const {
  return elect_follower(in, home_of(logarium::group::kOffsetsTopic, group, in.situation.watch));
}

void Reassign::validate(const Validation& check) const {
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const std::string key = Validation::item("replicas", i);
    check.names.broker(replicas[i], check.path(key), check.findings);
    if (std::count(replicas.begin(), replicas.end(), replicas[i]) > 1) {
      check.refuse(key, "a broker is listed twice");
    }
  }
}

std::vector<NodeId> Reassign::brokers() const {
  std::vector<NodeId> out;
  for (const std::int64_t id : replicas) out.emplace_back(static_cast<std::int32_t>(id));
  return out;
}

bool Reassign::changes_nothing(const metadata::Image& image, const world::World&) const {
  const TopicPartition named = partition_of(partition);
  const metadata::Topic* topic = image.topic(named.topic);
  const metadata::Partition* now = topic == nullptr ? nullptr : topic->partition(named.partition);
  return now != nullptr && !now->reassigning() && std::ranges::equal(now->replicas, brokers());
}

void ResetOffsets::fields(Visitor& v) {
  static constexpr std::array<std::string_view, 2> kEnds = {"earliest", "latest"};
  v.text({"group", "The consumer group.", Need::kRequired}, group, TextKind::kFree);
  v.text({"topic", "All partitions of this topic."}, topic, TextKind::kTopic);
  v.text({"partition", "One partition."}, partition, TextKind::kPartition);
  v.word({"to", "The log start offset, or the high watermark."}, words(end, kEnds));
  v.number({"by", "To the first record that is at most this old."}, by,
           {Unit::kDuration, 0, seconds(86'400 * 36'500LL).ns});
}

void ResetOffsets::validate(const Validation& check) const {
  check.names.group(group, check.path("group"), check.findings);
  check.exclude("to", "by");
  if (topic.empty() == partition.empty())
    check.refuse("", R"(this needs either "topic" or "partition")");
  const auto copies = [this](const Client& client) {
    return client.group == group && client.kind != ClientKind::kConsumer;
  };
  if (std::ranges::any_of(check.model.clients, copies))
    check.refuse("group", "it has a copier, whose outputs cannot be judged after a reset");
}

bool ResetOffsets::apply(Injection& in) const {
  const Watch& watch = in.situation.watch;
  const std::string name = topic_name();
  std::vector<PartitionIndex> chosen;
  for (PartitionIndex index(0); watch.find(name, index.value()) != nullptr; index = index.next()) {
    if (partition.empty() || partition_of(partition).partition == index) chosen.push_back(index);
  }
  const auto back = by ? std::optional(by->duration()) : std::nullopt;
  return !chosen.empty() && in.backend.call(workload::reset_offsets(group, name, chosen, end, back),
                                            "offsets " + group);
}

void CreateTopic::validate(const Validation& check) const {
  check_topic(topic, check.at, check.names, check.findings);
  for (std::size_t i = 1; i < topic.assignment.size(); ++i) {
    if (topic.assignment[i].size() == topic.assignment[0].size()) continue;
    check.refuse(Validation::item("assignment", i),
                 "all partitions must have the same number of replicas");
  }
}

void SetQuota::fields(Visitor& v) {
  constexpr NumberRule kBytes{Unit::kByteRate, 0, std::int64_t{1} << 40};
  constexpr NumberRule kDecimal{Unit::kDecimal, 0, 1'000'000'000};
  v.text({"client.id", "The client id; <default>: each client without its own quota."}, client_id,
         TextKind::kFree);
  v.text({"user", "A user, or <default>. Without authentication, every client is ANONYMOUS."}, user,
         TextKind::kFree);
  v.number({"producer_byte_rate", "Limit per broker; 0 removes the quota."}, producer_byte_rate,
           kBytes);
  v.number({"consumer_byte_rate", "Limit per broker; 0 removes the quota."}, consumer_byte_rate,
           kBytes);
  v.number(
      {"request_percentage", "1 allows 100 requests per second and broker; 0 removes the quota."},
      request_percentage, kDecimal);
  v.number({"controller_mutation_rate",
            "Partitions created or deleted per second; 0 removes the quota."},
           controller_mutation_rate, kDecimal);
}

void SetQuota::validate(const Validation& check) const {
  if (user.empty() && client_id.empty()) check.refuse("", R"(a quota needs "client.id" or "user")");
  const bool named = !user.empty() && user != "<default>";
  if (named && has_users(check.model.cluster.security)) {
    const std::string problem = check.names.open() ? "" : user_problem(check.model, user);
    if (!problem.empty()) check.refuse("user", problem);
  } else if (named && user != "ANONYMOUS") {
    check.refuse("user", R"(every client is the user "ANONYMOUS"; name that or "<default>")");
  }
  if (!producer_byte_rate && !consumer_byte_rate && !request_percentage &&
      !controller_mutation_rate) {
    check.refuse("", R"(a quota is missing, such as "producer_byte_rate")");
  }
}

metadata::QuotaValues SetQuota::quotas() const {
  metadata::QuotaValues out;
  const auto add = [&out](const char* key, const std::optional<Number>& value, std::int64_t per) {
    if (value) out[key] = protocol::float64_of(value->value() / per, value->value() % per);
  };
  add("producer_byte_rate", producer_byte_rate, 1);
  add("consumer_byte_rate", consumer_byte_rate, 1);
  add("request_percentage", request_percentage, 1000);
  add("controller_mutation_rate", controller_mutation_rate, 1000);
  return out;
}

bool SetQuota::apply(Injection& in) const {
  return in.backend.request(workload::alter_client_quotas({user, client_id}, quotas()), {});
}

bool SetQuota::changes_nothing(const metadata::Image& image, const world::World&) const {
  using Part = metadata::QuotaEntity::Part;
  const auto part = [](const std::string& name) {
    if (name.empty()) return Part{};
    return name == "<default>" ? Part{Part::Kind::kDefault} : Part{Part::Kind::kNamed, name};
  };
  const auto* found = image.quotas().find({part(user), part(client_id)});
  const metadata::QuotaValues now = found != nullptr ? **found : metadata::QuotaValues();
  return std::ranges::all_of(quotas(), [&now](const auto& quota) {
    const auto& [name, value] = quota;
    return now.contains(name) ? now.at(name) == value : !protocol::is_positive(value);
  });
}

bool ThrottleReplication::changes_nothing(const metadata::Image& image, const world::World&) const {
  const std::int64_t rate = limit.value();
  const Properties& of_topic = image.config(metadata::ResourceType::kTopic, topic);
  const Properties& of_brokers = image.config(metadata::ResourceType::kBroker, "");
  const auto is = [](const Properties& config, const std::string& name, const std::string& value) {
    return config.contains(name) && config.at(name) == value;
  };
  const auto is_set = [&](const std::string& side) {
    const std::string stem = side + ".replication.throttled.";
    if (rate == 0) return !of_topic.contains(stem + "replicas");
    return is(of_topic, stem + "replicas", "*") &&
           is(of_brokers, stem + "rate", std::to_string(rate));
  };
  return image.topic(topic) != nullptr && is_set("leader") && is_set("follower");
}

// The rates are those of all brokers; the topic lists all its replicas, or none.
bool ThrottleReplication::apply(Injection& in) const {
  const std::int64_t rate = limit.value();
  const auto replicas = rate > 0 ? std::optional<std::string>("*") : std::nullopt;
  bool any = false;
  const auto send = [&](MessageRef request) {
    any = in.backend.request(std::move(request), {}) || any;
  };
  for (const char* side : {"leader", "follower"}) {
    const std::string stem = std::string(side) + ".replication.throttled.";
    if (rate > 0) send(workload::alter_broker_config({}, stem + "rate", std::to_string(rate)));
    send(workload::alter_topic_config(topic, stem + "replicas", replicas));
  }
  return any;
}

}  // namespace logarium::scenario::faults
