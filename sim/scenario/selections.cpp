#include "sim/scenario/selections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "engine/protocol/api_table.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/target.hpp"

namespace logarium::scenario {
namespace {

// Sets of kinds of nodes.
constexpr unsigned kClientNodes = 1, kBrokerNodes = 2, kControllerNodes = 4, kAllNodes = 7;

struct NodeKinds {
  unsigned some = 0, all = 0;
};

NodeKinds kinds_of(const Model& model, const Target& target) {
  switch (target.kind) {
    case TargetKind::kBrokers:
      return {kBrokerNodes, kBrokerNodes};
    case TargetKind::kControllers:
    case TargetKind::kZooKeepers:
      return {kControllerNodes, kControllerNodes};
    case TargetKind::kServers:
      return {kBrokerNodes | kControllerNodes, kBrokerNodes | kControllerNodes};
    case TargetKind::kAll:
      return {kAllNodes, kAllNodes};
    case TargetKind::kLabel:
      return {kAllNodes, 0};
    case TargetKind::kRandom:
      return {kinds_of(model, target.inner.front()).some, 0};
    case TargetKind::kClients:
      return {kClientNodes, kClientNodes};
    case TargetKind::kClient:
    case TargetKind::kMembers:
      return {kClientNodes, 0};
    case TargetKind::kController:
    case TargetKind::kZooKeeper:
    case TargetKind::kZooKeeperLeader:
    case TargetKind::kMinority:
    case TargetKind::kMajority:
      return {kControllerNodes, 0};
    case TargetKind::kRack:
      return {kBrokerNodes | (model.cluster.controller_racks.empty() ? 0 : kControllerNodes), 0};
    case TargetKind::kLeader:
    case TargetKind::kFollower:
    case TargetKind::kIsr:
    case TargetKind::kReplicas:
    case TargetKind::kBroker:
    case TargetKind::kCoordinator:
    case TargetKind::kTransactionCoordinator:
      return {kBrokerNodes, 0};
  }
  return {kAllNodes, 0};
}

NodeKinds kinds_of(const Model& model, const std::vector<std::string>& targets) {
  NodeKinds out;
  for (const std::string& text : targets) {
    const NodeKinds one = kinds_of(model, parse_target(text).target.value_or(Target{}));
    out = {out.some | one.some, out.all | one.all};
  }
  return out;
}

struct ApiRoute {
  unsigned senders = kAllNodes, receivers = kBrokerNodes | kControllerNodes;
  std::string_view words = "to servers";
};

bool has_group_protocol(const Model& model, std::string_view protocol) {
  return std::any_of(model.clients.begin(), model.clients.end(), [protocol](const Client& client) {
    const auto own = client.config.find("group.protocol");
    if (client.group.empty()) return false;
    if (own == client.config.end()) return protocol == "classic";
    const bool known = own->second.text == "classic" || own->second.text == "consumer";
    return !known || own->second.text == protocol;
  });
}

ApiRoute route_of(protocol::ApiKey key, const Model& model) {
  using protocol::ApiKey;
  const bool kraft = !model.cluster.has_zookeeper();
  // A scenario without clients is one for the lab, where any client may come.
  const auto of_clients = [&model](bool sent) {
    return sent || model.clients.empty()
               ? ApiRoute{kClientNodes, kBrokerNodes, "from clients to brokers"}
               : ApiRoute{0, kBrokerNodes, ""};
  };
  switch (key) {
    case ApiKey::kProduce:
    case ApiKey::kOffsetCommit:
    case ApiKey::kOffsetFetch:
    case ApiKey::kFindCoordinator:
      return of_clients(true);
    case ApiKey::kJoinGroup:
    case ApiKey::kSyncGroup:
    case ApiKey::kHeartbeat:
      return of_clients(has_group_protocol(model, "classic"));
    case ApiKey::kConsumerGroupHeartbeat:
      return of_clients(has_group_protocol(model, "consumer"));
    case ApiKey::kEndTxn:
    case ApiKey::kTxnOffsetCommit:
    case ApiKey::kAddOffsetsToTxn:
      return of_clients(has_transactions(model));
    case ApiKey::kAddPartitionsToTxn:
      // Since KIP-890 the partition's leader sends it in the producer's place.
      if (!kraft || model.clients.empty() ||
          model.cluster.config.contains("logarium.transaction.version")) {
        return {kClientNodes | kBrokerNodes, kBrokerNodes, "to brokers"};
      }
      [[fallthrough]];
    case ApiKey::kWriteTxnMarkers:
      return {kBrokerNodes, kBrokerNodes, "between brokers"};
    case ApiKey::kLeaderAndIsr:
    case ApiKey::kStopReplica:
    case ApiKey::kUpdateMetadata:
    case ApiKey::kControlledShutdown:
      return {kraft ? 0 : kBrokerNodes, kBrokerNodes, "between brokers"};
    case ApiKey::kAlterPartition:
      if (!kraft) return {kBrokerNodes, kBrokerNodes, "between brokers"};
      [[fallthrough]];
    case ApiKey::kBrokerHeartbeat:
    case ApiKey::kBrokerRegistration:
      return {kraft ? kBrokerNodes : 0, kControllerNodes, "from brokers to controllers"};
    case ApiKey::kVote:
    case ApiKey::kBeginQuorumEpoch:
    case ApiKey::kEndQuorumEpoch:
      return {kraft ? kControllerNodes : 0, kControllerNodes, "between controllers"};
    default:
      return {};
  }
}

// Whether the targets name only simulated clients of this kind.
bool are_only(ClientKind kind, const std::vector<std::string>& targets, const Model& model) {
  const std::vector<ClientNode> nodes = client_nodes(model);
  return !targets.empty() && std::ranges::all_of(targets, [&](const std::string& text) {
    const Target target = parse_target(text).target.value_or(Target{});
    const auto node = std::ranges::find(nodes, target.name, &ClientNode::name);
    return target.kind == TargetKind::kClient && node != nodes.end() &&
           model.clients[node->client].kind == kind;
  });
}

// Of the nodes alone, whatever their messages.
std::string_view never_meet(const Model& model, const Action& action) {
  const unsigned from = kinds_of(model, action->from).some,
                 to = kinds_of(model, action->receivers()).some;
  if (action.descriptor().layer == faults::Layer::kDisk && to == kClientNodes)
    return "clients have no disk";
  if (!action.descriptor().is_link() || from == 0 || to == 0) return {};
  if ((from | to) == kClientNodes) return "clients do not connect to each other";
  const bool separate =
      model.cluster.roles != RolesKind::kCombined && !model.cluster.has_zookeeper();
  return separate && (from | to) == (kClientNodes | kControllerNodes) && (from & to) == 0
             ? "clients do not connect to controllers"
             : "";
}

}  // namespace

std::string never_matches(const Model& model, const Action& action) {
  if (const std::string_view why = never_meet(model, action); !why.empty()) return std::string(why);
  const auto* selection = action.as<faults::MessageSelection>();
  const protocol::ApiEntry* api =
      selection == nullptr ? nullptr : protocol::find_api(selection->api);
  if (api == nullptr) return {};
  const ApiRoute route = route_of(api->key, model);
  if (route.senders == 0 && !route.words.empty()) {
    return fmt::format("{} mode has no {}", model.cluster.has_zookeeper() ? "ZooKeeper" : "KRaft",
                       api->name);
  }
  if (route.senders == 0) return fmt::format("no client of the scenario sends {}", api->name);
  if (api->key == protocol::ApiKey::kProduce &&
      are_only(ClientKind::kConsumer, action->from, model))
    return "a consumer sends no Produce";
  if (api->key == protocol::ApiKey::kFetch && are_only(ClientKind::kProducer, action->from, model))
    return "a producer sends no Fetch";
  const NodeKinds from = kinds_of(model, action->from), to = kinds_of(model, action->receivers());
  // On a link, a side that is left out is all other nodes.
  const bool link = action.descriptor().is_link();
  // In ZooKeeper mode, too, the controller is a broker.
  const bool combined =
      model.cluster.roles == RolesKind::kCombined || model.cluster.has_zookeeper();
  const auto side = [link, combined](NodeKinds own, NodeKinds other) {
    constexpr unsigned kServers = kBrokerNodes | kControllerNodes;
    const unsigned kinds = own.some != 0 ? own.some : link ? kAllNodes & ~other.all : kAllNodes;
    return combined && (own.some & kServers) != 0 ? kinds | kServers : kinds;
  };
  const unsigned first = side(from, to), second = side(to, from);
  const bool onward = (route.senders & first) != 0 && (route.receivers & second) != 0;
  const bool back = link && (route.senders & second) != 0 && (route.receivers & first) != 0;
  const bool both = !link || action.as<faults::BetweenNodes>()->ways == faults::Ways::kBoth;
  if (onward && (both || selection->messages != faults::Messages::kResponse)) return {};
  if (back && (both || selection->messages != faults::Messages::kRequest)) return {};
  const bool open_side = link && (from.some == 0) != (to.some == 0);
  return fmt::format(
      "{} requests go {}{}", api->name, route.words,
      open_side ? ", and an omitted side means all OTHER nodes; give both \"from\" and \"to\""
                : "");
}

}  // namespace logarium::scenario
