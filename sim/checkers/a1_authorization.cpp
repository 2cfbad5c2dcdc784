#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/printable.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/field_visitor.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/touched.hpp"
#include "engine/rpc/request.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

using protocol::ApiKey;
using security::Operation;
using security::ResourceType;

// Kafka's documented permissions. This table and permitted() share nothing with the server's
// authorizer. Requests that the controller authorizes are left out: its ACLs may be newer.
struct NeededOperations {
  ApiKey api;
  Operation topic, group, transactional_id;
};
constexpr Operation kFree = Operation::kUnknown, kToRead = Operation::kRead,
                    kToWrite = Operation::kWrite, kToDescribe = Operation::kDescribe;
constexpr NeededOperations kNeededOperations[] = {
    {ApiKey::kProduce, kToWrite, kFree, kToWrite},
    {ApiKey::kFetch, kToRead, kFree, kFree},
    {ApiKey::kListOffsets, kToDescribe, kFree, kFree},
    {ApiKey::kMetadata, kToDescribe, kFree, kFree},
    {ApiKey::kOffsetCommit, kToRead, kToRead, kFree},
    {ApiKey::kFindCoordinator, kFree, kToDescribe, kToDescribe},
    {ApiKey::kOffsetFetch, kFree, kToDescribe, kFree},
    {ApiKey::kJoinGroup, kFree, kToRead, kFree},
    {ApiKey::kSyncGroup, kFree, kToRead, kFree},
    {ApiKey::kHeartbeat, kFree, kToRead, kFree},
    {ApiKey::kLeaveGroup, kFree, kToRead, kFree},
    {ApiKey::kConsumerGroupHeartbeat, kFree, kToRead, kFree},
    {ApiKey::kDeleteRecords, Operation::kDelete, kFree, kFree},
    {ApiKey::kInitProducerId, kFree, kFree, kToWrite},
    {ApiKey::kAddPartitionsToTxn, kToWrite, kFree, kToWrite},
    {ApiKey::kAddOffsetsToTxn, kFree, kToRead, kToWrite},
    {ApiKey::kEndTxn, kFree, kFree, kToWrite},
    {ApiKey::kTxnOffsetCommit, kToRead, kToRead, kToWrite},
};

const NeededOperations* needed_for(std::int16_t api_key) {
  for (const NeededOperations& row : kNeededOperations) {
    if (static_cast<std::int16_t>(row.api) == api_key) return &row;
  }
  return nullptr;
}

struct AccessAttempt {
  ResourceType type;
  std::string name;
  Operation operation;
};

bool permitted(const metadata::Acls& acls, const rpc::Caller& caller, const AccessAttempt& access) {
  bool allowed = false, denied = false;
  for (const auto [acl, id] : acls) {
    const bool named = acl.pattern_type == security::PatternType::kPrefixed
                           ? access.name.starts_with(acl.resource_name)
                           : acl.resource_name == access.name || acl.resource_name == "*";
    const bool whose = (acl.principal == caller.principal || acl.principal == "User:*") &&
                       (acl.host == caller.host || acl.host == "*");
    if (acl.resource_type != access.type || !named || !whose) continue;
    const bool same = acl.operation == access.operation || acl.operation == Operation::kAll;
    const bool implies =
        access.operation == kToDescribe &&
        (acl.operation == kToRead || acl.operation == kToWrite ||
         acl.operation == Operation::kDelete || acl.operation == Operation::kAlter);
    denied = denied || (same && acl.permission == security::Permission::kDeny);
    allowed = allowed || ((same || implies) && acl.permission == security::Permission::kAllow);
  }
  return allowed && !denied;
}

// Finds the topics for which a response has an entry without an error.
class ServedTopics final : public protocol::FieldVisitor {
 public:
  explicit ServedTopics(const metadata::Image& image) : image_(image) {}

  std::vector<std::string> topics;
  bool refused = false;  // the response has an error of its own, outside its topics

  void number(const protocol::FieldInfo& field, std::int64_t& value) override {
    if (field.type != protocol::FieldType::kErrorCode) return;
    if (lists_ == 0) refused = refused || value != 0;
    served_ = served_ || (lists_ > 0 && value == 0);
  }
  void text(const protocol::FieldInfo& field, std::string& value) override {
    if (lists_ == 1 && (field.name == "Name" || field.name == "Topic")) topic_ = value;
  }
  void uuid(const protocol::FieldInfo&, Uuid& value) override {
    const metadata::Topic* topic = lists_ == 1 && topic_.empty() ? image_.topic(value) : nullptr;
    if (topic != nullptr) topic_ = topic->name;
  }
  void bytes(const protocol::FieldInfo&, Bytes&) override {}
  void records(const protocol::FieldInfo&, protocol::Records&) override {}
  bool presence(const protocol::FieldInfo&, bool present) override { return present; }
  std::size_t open_list(const protocol::FieldInfo&, std::size_t size) override {
    return ++lists_, size;
  }
  void close_list(const protocol::FieldInfo&) override { --lists_; }
  void open_struct(const protocol::FieldInfo&) override {}
  void close_struct(const protocol::FieldInfo&) override {
    if (lists_ != 1) return;
    if (served_ && !topic_.empty()) topics.push_back(topic_);
    served_ = false;
    topic_.clear();
  }

 private:
  const metadata::Image& image_;
  int lists_ = 0;
  std::string topic_;
  bool served_ = false;
};

// As in Kafka, a Produce without a transactional batch needs no permission for the id that it
// names.
bool is_plain_produce(const Message& request) {
  if (!protocol::is<protocol::ProduceRequest>(request)) return false;
  for (const auto& topic : protocol::as<protocol::ProduceRequest>(request).topic_data) {
    for (const auto& part : topic.partition_data) {
      if (part.records && std::ranges::any_of(*part.records, &protocol::Batch::is_transactional))
        return false;
    }
  }
  return true;
}

// The groups and transactional ids of a request, without those that have an error of their own.
protocol::TouchedResources served_ids(const Message& request, const Message* response) {
  using namespace protocol;
  TouchedResources out = touched_by(request);
  if (is<OffsetFetchRequest>(request)) {
    std::erase(out.groups, "");  // the field of older versions, in a request without groups
    for (const auto& group : as<OffsetFetchResponse>(*response).groups) {
      if (group.error_code != ErrorCode::kNone) std::erase(out.groups, group.group_id);
    }
  } else if (is<FindCoordinatorRequest>(request)) {
    constexpr std::int8_t kGroupKey = 0, kTransactionKey = 1;
    const auto& asked = as<FindCoordinatorRequest>(request);
    std::vector<std::string> keys;
    if (asked.coordinator_keys.empty() && !asked.key.empty()) keys.push_back(asked.key);
    for (const auto& found : as<FindCoordinatorResponse>(*response).coordinators) {
      if (found.error_code == ErrorCode::kNone) keys.push_back(found.key);
    }
    out = {};
    if (asked.key_type == kGroupKey) out.groups = keys;
    if (asked.key_type == kTransactionKey) out.transactional_ids = keys;
  }
  return out;
}

// Property A1. A request is judged by all ACLs that its broker had between its arrival and its
// response, and by the principal that the broker gave the connection.
class Authorization final : public CheckerOf<Authorization> {
 public:
  [[nodiscard]] Property property() const override { return kOnlyAllowedServed; }

  void on_secured_step(const world::World& world, const world::EventView& event,
                       Findings& findings) override {
    const server::ServerNode* server = server_at(world, event.node);
    const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
    if (std::holds_alternative<Started>(*event.input)) brokers_.erase(event.node);
    if (image == nullptr) return;
    Broker& broker = brokers_[event.node];
    if (broker.acls.empty() || !broker.acls.back().same_object(image->acls())) {
      broker.acls.push_back(image->acls());
    }
    const Step step{world, event, *server, *image, broker, findings};
    if (const auto* received = std::get_if<Received>(event.input)) arrived(step, *received);
    if (const auto* gone = std::get_if<Disconnected>(event.input))
      broker.open.erase(gone->connection);
    for (const Action& action : event.effects->actions) {
      if (const auto* send = std::get_if<Send>(&action)) answered(step, *send);
      if (const auto* end = std::get_if<Disconnect>(&action)) broker.open.erase(end->connection);
    }
  }

 private:
  struct Pending {
    Frame request;
    std::size_t first_acls = 0;  // in Broker::acls
  };
  struct Broker {
    std::vector<metadata::Acls> acls;  // each version, the newest last
    std::map<ConnectionId, std::vector<Pending>> open;
  };
  struct Step {
    const world::World& world;
    const world::EventView& event;
    const server::ServerNode& server;
    const metadata::Image& image;
    Broker& broker;
    Findings& findings;
  };

  void arrived(const Step& step, const Received& received) const {
    const Message& body = *received.frame.body;
    if (opened_by_node(received.connection) || needed_for(body.api_key()) == nullptr) return;
    const Pending pending{received.frame, step.broker.acls.size() - 1};
    if (!protocol::is<protocol::ProduceRequest>(body) ||
        protocol::as<protocol::ProduceRequest>(body).acks != 0) {
      return step.broker.open[received.connection].push_back(pending);
    }
    // Without a response, a broker that has handled the request refuses it by disconnecting.
    if (step.server.unanswered(received.connection) > 1) return;
    const auto writes = [](const Action& one) { return std::holds_alternative<FileOp>(one); };
    const std::vector<Action>& actions = step.event.effects->actions;
    if (std::none_of(actions.begin(), actions.end(), writes)) return;
    std::vector<std::string> topics;
    for (const protocol::TouchedTopic& one : protocol::touched_by(body).topics) {
      const metadata::Topic* topic = step.image.topic(one.id);
      topics.push_back(topic == nullptr ? one.topic : topic->name);
    }
    // With several topics the write may be that of an allowed one.
    if (!topics.empty() &&
        std::count(topics.begin(), topics.end(), topics.front()) == std::ssize(topics)) {
      judge(step, received.connection, pending, nullptr, topics);
    }
  }

  void answered(const Step& step, const Send& send) const {
    const auto open = step.broker.open.find(send.connection);
    if (open == step.broker.open.end() || open->second.empty() ||
        open->second.front().request.correlation_id != send.frame.correlation_id) {
      return;
    }
    const Pending pending = std::move(open->second.front());
    open->second.erase(open->second.begin());
    ServedTopics served(step.image);
    static_cast<const protocol::WireMessage&>(*send.frame.body)
        .walk(served, send.frame.api_version);
    // Before version 2, OffsetFetch has errors only for partitions.
    const bool of_topics = needed_for(send.frame.body->api_key())->topic != kFree ||
                           (protocol::is<protocol::OffsetFetchResponse>(*send.frame.body) &&
                            send.frame.api_version < 2);
    if (of_topics ? !served.topics.empty() : !served.refused) {
      judge(step, send.connection, pending, send.frame.body.get(), served.topics);
    }
  }

  void judge(const Step& step, ConnectionId connection, const Pending& pending,
             const Message* response, const std::vector<std::string>& topics) const {
    const rpc::Caller* caller = step.server.caller(connection);
    if (caller == nullptr || caller->principal == step.world.options().security.super_user) return;
    const Message& request = *pending.request.body;
    const NeededOperations& needed = *needed_for(request.api_key());
    const protocol::TouchedResources touched = served_ids(request, response);
    step.findings.checked(kOnlyAllowedServed);
    const auto check = [&](std::string_view kind, ResourceType type, Operation operation,
                           const std::vector<std::string>& names) {
      for (const std::string& name : names) {
        const auto allows = [&](const metadata::Acls& acls) {
          return permitted(acls, *caller, {type, name, operation});
        };
        const auto first =
            step.broker.acls.begin() + static_cast<std::ptrdiff_t>(pending.first_acls);
        if (operation == kFree || std::any_of(first, step.broker.acls.end(), allows)) continue;
        report(step.findings, {step.event.number, step.event.time, step.event.node},
               {fmt::format("{} served the {} request of {} for {} {}, which its ACLs deny",
                            step.world.name(step.event.node), protocol::api_of(request).name,
                            printable(caller->principal), kind, printable(name)),
                "an authorization error", "no error"});
      }
    };
    check("topic", ResourceType::kTopic, needed.topic, topics);
    check("group", ResourceType::kGroup, needed.group, touched.groups);
    if (is_plain_produce(request)) return;
    check("transactional id", ResourceType::kTransactionalId, needed.transactional_id,
          touched.transactional_ids);
  }

  std::map<NodeIndex, Broker> brokers_;
};

}  // namespace

std::unique_ptr<Checker> make_authorization() { return std::make_unique<Authorization>(); }

}  // namespace logarium::checkers
