#include "sim/lab/clients.hpp"

#include <fmt/format.h>

#include "engine/base/printable.hpp"
#include "engine/protocol/messages/api_versions.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/lab/relay.hpp"
#include "sim/scenario/build.hpp"
#include "sim/world/subjects.hpp"

namespace logarium::lab {
namespace {

constexpr std::size_t kNodeNameMax = 100;
constexpr const char* kOtherClients = "others";

}  // namespace

Client& Clients::get(const std::string& id) {
  return named(clients_.size() < kClientsMax || clients_.contains(id) ? id : kOtherClients);
}

Client& Clients::named(const std::string& id) {
  if (const auto known = clients_.find(id); known != clients_.end()) return known->second;
  std::string name = id.empty() ? "anonymous" : printable(id.substr(0, kNodeNameMax));
  while (run_.world().find(name)) name += '\'';
  Client& client = clients_[id];
  client.id = id;
  client.node = run_.add_foreign_client(id, relay_node(std::move(name)));
  scenario::set_links_of(run_.world(), run_.plan().model, run_.driver().roster(), id);
  for (const MirrorClients& mirror : mirrors_) {
    if (!run::fits_any(mirror.ids, id)) continue;
    client.mirrors = true;
    if (!mirror.link) continue;
    for (const NodeIndex server : run_.driver().roster().servers) {
      run_.world().set_link(client.node, server, *mirror.link);
      run_.world().set_link(server, client.node, *mirror.link);
    }
  }
  return client;
}

Client::Membership& Clients::membership(Client& client, const std::string& group) {
  const auto [at, fresh] = client.groups.try_emplace(group);
  if (fresh) {
    at->second.since = run_.world().now();
    run_.add_foreign_member(group, client.node);
  }
  run_.driver().foreign_member_joined(client.node);
  return at->second;
}

void Clients::hear(Client& client, NodeIndex broker, const Frame& request) {
  using protocol::ApiKey;
  const Message& body = *request.body;
  ++client.requests;
  client.last[{broker, body.api_key()}] = {request, run_.world().now()};
  const auto key = static_cast<ApiKey>(body.api_key());
  if (key == ApiKey::kApiVersions) {
    const auto& hello = protocol::as<protocol::ApiVersionsRequest>(body);
    if (hello.client_software_name.empty()) return;
    client.software = hello.client_software_name + ' ' + hello.client_software_version;
    client.kafka_python = hello.client_software_name == "kafka-python";
  } else if (key == ApiKey::kMetadata && request.api_version == 0) {
    // Its versions that send no name probe the broker with this request.
    client.kafka_python = true;
  } else if (key == ApiKey::kJoinGroup) {
    const auto& join = protocol::as<protocol::JoinGroupRequest>(body);
    Client::Membership& member = membership(client, join.group_id);
    member.joined = true;
    member.session_timeout_ms = join.session_timeout_ms;
  } else if (key == ApiKey::kConsumerGroupHeartbeat) {
    Client::Membership& member = membership(client, world::groups_of(body).front());
    member.joined = member.newer_protocol = true;
  } else if (key == ApiKey::kInitProducerId) {
    const auto& id = protocol::as<protocol::InitProducerIdRequest>(body).transactional_id;
    if (id) client.transactional_ids.insert(*id);
  } else if (key == ApiKey::kOffsetCommit || key == ApiKey::kTxnOffsetCommit) {
    membership(client, world::groups_of(body).front());
  }
  if (key != ApiKey::kJoinGroup && key != ApiKey::kHeartbeat && key != ApiKey::kLeaveGroup &&
      key != ApiKey::kConsumerGroupHeartbeat)
    return;
  const Instant now = run_.world().now();
  for (const std::string& group : world::groups_of(body)) {
    if (!client.groups.contains(group)) continue;
    auto& active = client.groups.at(group).active;
    active.try_emplace(run_.driver().realised().size(), history::Period{now, now})
        .first->second.to = now;
  }
}

std::string advice_on_shared_id(const run::Run& run, const std::string& id) {
  if (id != kOtherClients || run.driver().roster().foreign.size() <= Clients::kClientsMax)
    return "give each consumer its own client.id";
  return fmt::format(
      "all client ids after the first {} count as this one; reuse ids or start a new lab",
      Clients::kClientsMax);
}

}  // namespace logarium::lab
