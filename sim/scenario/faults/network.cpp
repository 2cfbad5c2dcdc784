#include "sim/scenario/faults/network.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <tuple>

#include "engine/protocol/api_table.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/protocol/zookeeper_api.hpp"
#include "sim/world/subjects.hpp"

namespace logarium::scenario::faults {
namespace {

// "9..12" or "9"; empty when it is neither.
std::optional<std::pair<std::int16_t, std::int16_t>> parse_versions(std::string_view text) {
  const auto number = [](std::string_view digits) -> std::optional<std::int16_t> {
    std::int16_t value = 0;
    const char* end = digits.data() + digits.size();
    const auto [stopped, failure] = std::from_chars(digits.data(), end, value);
    if (failure != std::errc() || stopped != end || value < 0) return std::nullopt;
    return value;
  };
  const std::size_t dots = text.find("..");
  const auto least = number(text.substr(0, dots));
  const auto greatest = dots == std::string_view::npos ? least : number(text.substr(dots + 2));
  if (!least || !greatest || *least > *greatest) return std::nullopt;
  return std::pair(*least, *greatest);
}

std::int16_t key_of_api(const std::string& name) {
  const std::optional<std::int16_t> key = protocol::find_api_key(name);
  ENSURE(key);
  return *key;
}

bool names_zookeeper_api(const std::string& name) {
  return protocol::is_zookeeper_api(protocol::find_api_key(name).value_or(0));
}

// Refuses the key unless requests of the API name what it selects.
void require_api(const Validation& check, const std::string& key, const protocol::ApiEntry& api,
                 bool (*names)(std::int16_t)) {
  if (names(static_cast<std::int16_t>(api.key))) return;
  std::string others;
  for (const protocol::ApiEntry& other : protocol::api_table()) {
    if (names(static_cast<std::int16_t>(other.key)))
      others.append(others.empty() ? "" : ", ").append(other.name);
  }
  check.refuse(key, fmt::format("this key is not supported for {}, only for {}", api.name, others));
}

// A fault of messages waits for a real client that it names.
bool is_resolved(const FaultType& fault, const Injection& in, const std::vector<NodeIndex>& nodes,
                 const std::vector<std::string>& targets) {
  const bool may_wait = in.open_draws && fault.descriptor().hits_messages();
  return !nodes.empty() || (may_wait && names_foreign(targets, std::nullopt));
}

// A side with all clients includes the members that join while the fault lasts.
std::vector<NodeIndex> side_of(const std::vector<std::string>& targets, Injection& in) {
  const std::vector<NodeIndex> named =
      targets.empty() ? nodes_of(Target{}, in.situation, in.random) : in.nodes_of(targets);
  std::set<NodeIndex> side(named.begin(), named.end());
  if (targets.empty() || names_foreign(targets, ""))
    side.insert(in.situation.away.begin(), in.situation.away.end());
  return {side.begin(), side.end()};
}

void remove_nodes(std::vector<NodeIndex>& nodes, const std::vector<NodeIndex>& others) {
  std::erase_if(nodes, [&others](NodeIndex node) {
    return std::find(others.begin(), others.end(), node) != others.end();
  });
}

}  // namespace

void MessageSelection::selection_keys(Visitor& v) {
  v.number({"count", "Maximum number of affected messages; 0: no limit."}, count,
           {Unit::kCount, 0, 1'000'000});
  v.number({"nth", "The first match to affect; earlier matches pass."}, nth,
           {Unit::kCount, 1, 1'000'000'000});
  v.text({"versions", "Only these versions of the API: \"9..12\"."}, versions, TextKind::kFree);
  v.text({"topic", "Only messages for this topic."}, topic, TextKind::kTopic);
  v.text({"partition", "Only messages for this partition."}, partition, TextKind::kPartition);
  v.text({"group", "Only messages for this consumer group."}, group, TextKind::kFree);
}

void MessageSelection::link_selection_keys(Visitor& v, FaultType& fault) {
  static constexpr std::array<std::string_view, 3> kWords = {"any", "request", "response"};
  v.texts({"target", "The same as `to`."}, fault.target, TextKind::kTarget);
  v.text({"api", "Kafka's name of the API; by default any."}, api, TextKind::kApi);
  v.word({"messages", "Requests, responses, or both."}, words(messages, kWords));
  selection_keys(v);
}

void MessageSelection::validate_selection(const FaultType& fault, const Validation& check) const {
  if (!fault.to.empty() && !fault.target.empty()) {
    check.refuse("target", R"("to" and "target" mean the same; give one of them)");
  }
  if (!topic.empty() && !partition.empty()) {
    check.refuse("topic", "\"partition\" already includes the topic");
  }
  if (!versions.empty() && !parse_versions(versions)) {
    check.refuse("versions",
                 fmt::format(R"("{}" is not a version range such as "9..12" or "9")", versions));
  }
  if (!group.empty()) check.names.group(group, check.path("group"), check.findings);
  const bool narrowed = !topic.empty() || !partition.empty() || !group.empty() || !versions.empty();
  if (narrowed && names_zookeeper_api(api)) {
    check.refuse("api", "messages of ZooKeeper have no topic, partition, group or version");
  }
  const protocol::ApiEntry* entry = api.empty() ? nullptr : protocol::find_api(api);
  if (entry == nullptr) return;
  if (entry->key == protocol::ApiKey::kEnvelope) {
    check.refuse("api", "name the API of the request in the Envelope, such as CreateTopics");
  }
  if (!topic.empty() || !partition.empty()) {
    require_api(check, topic.empty() ? "partition" : "topic", *entry, world::names_partitions);
  }
  if (!group.empty()) require_api(check, "group", *entry, world::names_groups);
}

world::Selection MessageSelection::selection(const Watch& watch,
                                             std::optional<Random> draws) const {
  world::Selection out;
  out.nth = static_cast<std::uint64_t>(nth.value());
  out.group = group;
  out.draws = draws;
  if (const auto range = parse_versions(versions)) {
    std::tie(out.version_min, out.version_max) = *range;
  }
  const auto one = parse_partition(partition);
  const std::string name = one ? one->topic : topic;
  if (name.empty()) return out;
  out.partitions = world::PartitionChoice{name, std::nullopt, {}};
  if (one) out.partitions->partition = one->partition;
  if (const auto id = watch.topic_id(name)) out.partitions->ids.push_back(*id);
  return out;
}

std::optional<std::uint64_t> MessageSelection::hits_max() const {
  if (count.value() == 0) return std::nullopt;
  return static_cast<std::uint64_t>(count.value());
}

void MessageSelection::select(const Injection& in, world::LinkFault& fault) const {
  fault.selection = selection(in.situation.watch, in.open_draws);
  fault.messages_max = hits_max();
  if (!api.empty()) fault.api_key = key_of_api(api);
  if (messages == Messages::kRequest) fault.direction = Message::Direction::kRequest;
  if (messages == Messages::kResponse) fault.direction = Message::Direction::kResponse;
}

void BetweenNodes::fields(Visitor& v) {
  static constexpr std::array<std::string_view, 2> kWords = {"both", "one way"};
  v.texts({"from", "One side; by default all nodes."}, from, TextKind::kTarget);
  v.texts({"to", "The other side; by default all nodes."}, to, TextKind::kTarget);
  v.word({"ways", "Both directions, or only from `from` to `to`."}, words(ways, kWords));
}

bool BetweenNodes::aim(Injection& in) const {
  Hit& hit = in.hit;
  hit.from = side_of(from, in);
  hit.to = side_of(receivers(), in);
  if (from.empty() && !receivers().empty()) remove_nodes(hit.from, hit.to);
  if (receivers().empty() && !from.empty()) remove_nodes(hit.to, hit.from);
  return is_resolved(*this, in, hit.from, from) && is_resolved(*this, in, hit.to, receivers());
}

void BetweenNodes::require_side(const Validation& check) const {
  if (from.empty() && to.empty()) check.refuse("", R"("from" or "to" must name nodes)");
}

bool LastingLinkFault::apply(Injection& in) const {
  if (in.hit.from.empty() || in.hit.to.empty()) return false;
  world::LinkFault fault;
  fault.from = in.hit.from;
  fault.to = in.hit.to;
  fault.ways = ways == Ways::kBoth ? world::Ways::kBoth : world::Ways::kOneWay;
  describe(in, fault);
  in.hit.running.push_back(in.backend.begin(fault));
  return true;
}

bool Reset::apply(Injection& in) const {
  in.hit.why_not = Idle::kHitNothing;
  bool any = false;
  for (const NodeIndex a : in.hit.from) {
    for (const NodeIndex b : in.hit.to) {
      if (a != b) any = in.backend.reset_connections(a, b) || any;
    }
  }
  return any;
}

void InjectedError::fields(Visitor& v) {
  v.text({"api", "Kafka's name of the API.", Need::kRequired}, api, TextKind::kApi);
  v.text({"error", "Kafka's name of the error.", Need::kRequired}, error, TextKind::kError);
  v.texts({"target", "The servers; by default all."}, target, TextKind::kTarget);
  v.texts({"to", "The same as `target`."}, to, TextKind::kTarget);
  v.texts({"from", "The senders of the requests; by default all."}, from, TextKind::kTarget);
  v.number({"share", "Share of the requests that is affected."}, share, kShareRule);
  selection_keys(v);
  v.flag({"handled", "The server still executes the request."}, handled);
}

void InjectedError::validate(const Validation& check) const {
  if (names_zookeeper_api(api)) {
    check.refuse("api", "only Kafka's APIs take an error code; drop or delay these messages");
  }
  for (std::size_t i = 0; i < receivers().size(); ++i) {
    const std::optional<Target> one = parse_target(receivers()[i]).target;
    if (!one || (one->kind != TargetKind::kClient && one->kind != TargetKind::kClients)) continue;
    check.refuse(Validation::item(to.empty() ? "target" : "to", i),
                 "clients do not handle requests; name servers such as \"brokers\"");
  }
  validate_selection(*this, check);
}

bool InjectedError::aim(Injection& in) const {
  in.hit.nodes = receivers().empty() ? in.situation.roster.servers : in.nodes_of(receivers());
  if (!from.empty()) in.hit.from = side_of(from, in);
  return !in.hit.nodes.empty() && (from.empty() || is_resolved(*this, in, in.hit.from, from));
}

bool InjectedError::apply(Injection& in) const {
  if (in.hit.nodes.empty() || in.hit.from.empty() != from.empty()) return false;
  const std::optional<protocol::ErrorCode> code = protocol::find_error(error);
  ENSURE(code);
  in.hit.running.push_back(
      in.backend.begin(world::AnswerFault{.nodes = in.hit.nodes,
                                          .api_key = key_of_api(api),
                                          .error = static_cast<std::int16_t>(*code),
                                          .ppm = share.value(),
                                          .answers_max = hits_max(),
                                          .from = in.hit.from,
                                          .selection = selection(in.situation.watch, in.open_draws),
                                          .handled = handled}));
  return true;
}

}  // namespace logarium::scenario::faults
