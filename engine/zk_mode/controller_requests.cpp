// Controller: requests. Most are decided as in KRaft mode.

#include <algorithm>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/config/rules.hpp"
#include "engine/controller/requests.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/protocol/messages/alter_partition.hpp"
#include "engine/protocol/messages/controlled_shutdown.hpp"
#include "engine/protocol/messages/create_topics.hpp"
#include "engine/zk_mode/controller.hpp"

namespace logarium::zk_mode {

controller::Decision Controller::decide(Env& env, const rpc::Request& request) {
  using protocol::ApiKey;
  const auto refused = [&](protocol::ErrorCode code, const char* message) {
    return controller::Decision{
        {}, protocol::error_response(*request.body, request.api_version, code, message), {}};
  };
  rpc::Request asked = request;
  switch (static_cast<ApiKey>(request.body->api_key())) {
    case ApiKey::kControlledShutdown:
      return shut_down(env, *request.body);
    case ApiKey::kCreateTopics:
      return create_topics(env, request);
    case ApiKey::kCreateAcls:
    case ApiKey::kDeleteAcls:
      return refused(protocol::ErrorCode::kSecurityDisabled, "ZooKeeper mode has no ACLs.");
    case ApiKey::kAlterUserScramCredentials:
      return refused(protocol::ErrorCode::kUnsupportedSaslMechanism,
                     "ZooKeeper mode has no SCRAM.");
    case ApiKey::kAlterPartition:
      asked.body = prepared_isr_change(env, *request.body);
      break;
    default:
      break;
  }
  return controller::decide_within_quota(env.port.step, view(env), term_->mutations, asked);
}

controller::Decision Controller::shut_down(Env& env, const Message& request) {
  const auto& body = protocol::as<protocol::ControlledShutdownRequest>(request);
  auto response = std::make_shared<protocol::ControlledShutdownResponse>();
  const metadata::Broker* broker = term_->image->broker(NodeId(body.broker_id));
  if (broker == nullptr || body.broker_epoch < broker->epoch.value()) {
    response->error_code = broker == nullptr ? protocol::ErrorCode::kBrokerNotAvailable
                                             : protocol::ErrorCode::kStaleBrokerEpoch;
    return {{}, response, {}};
  }
  term_->stopping.insert(broker->id);
  Handover handover = hand_over(view(env), term_->stopping, broker->id);
  for (const PartitionRef ref : handover.remaining) {
    response->remaining_partitions.push_back(
        {term_->image->topic(ref.topic)->name, ref.partition.value()});
  }
  controller::Decision decision{std::move(handover.records), response, {}};
  if (!handover.still_leads) {
    decision.notes.emplace_back(note::BrokerInControlledShutdown{broker->id, broker->epoch});
  }
  return decision;
}

controller::Decision Controller::create_topics(Env& env, rpc::Request request) {
  auto body = std::make_shared<protocol::CreateTopicsRequest>(
      protocol::as<protocol::CreateTopicsRequest>(request.body));
  std::vector<protocol::CreateTopicsResponse::CreatableTopicResult> taken;
  std::erase_if(body->topics, [&](const auto& topic) {
    if (!term_->deletions.contains(topic.name)) return false;
    taken.push_back({.name = topic.name,
                     .error_code = protocol::ErrorCode::kTopicAlreadyExists,
                     .error_message = "Topic '" + topic.name + "' is marked for deletion."});
    return true;
  });
  request.body = body;
  controller::Decision decision =
      controller::decide_within_quota(env.port.step, view(env), term_->mutations, request);
  auto response = std::make_shared<protocol::CreateTopicsResponse>(
      protocol::as<protocol::CreateTopicsResponse>(decision.response));
  response->topics.insert(response->topics.end(), taken.begin(), taken.end());
  decision.response = response;
  return decision;
}

// Adapts the request to what only this mode has. No metadata log tells a leader the result of a
// change whose answer it missed, so the same change is accepted again. And the image does not show
// who is stopping, so such a broker is given an epoch that makes it ineligible. As in Kafka that
// includes the leader, so a stopping leader cannot change its ISR.
MessageRef Controller::prepared_isr_change(const Env& env, const Message& request) const {
  constexpr std::int64_t kNoSuchEpoch = -2;
  auto body = std::make_shared<protocol::AlterPartitionRequest>(
      protocol::as<protocol::AlterPartitionRequest>(request));
  for (auto& topic : body->topics) {
    for (auto& asked : topic.partitions) {
      const metadata::Partition* stored =
          term_->image->partition({topic.topic_id, PartitionIndex(asked.partition_index)});
      if (stored == nullptr) continue;
      auto& members = asked.new_isr_with_epochs;
      const bool same = members.size() == stored->isr.size() &&
                        std::ranges::all_of(members, [stored](const auto& member) {
                          return metadata::contains(stored->isr, NodeId(member.broker_id));
                        });
      for (auto& member : members) {
        if (!same && term_->stopping.contains(NodeId(member.broker_id)))
          member.broker_epoch = kNoSuchEpoch;
      }
      if (same && asked.partition_epoch < stored->partition_epoch.value() &&
          env.options.rules.on(Rule::kAcceptRepeatedIsrChange)) {
        asked.partition_epoch = stored->partition_epoch.value();
      }
    }
  }
  return body;
}

}  // namespace logarium::zk_mode
