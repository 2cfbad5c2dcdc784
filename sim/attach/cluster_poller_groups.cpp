// Cluster poller: what it asks about consumer groups. A broker lists the groups that it
// coordinates, so each of them is asked about there.

#include <fmt/format.h>

#include <utility>

#include "engine/protocol/messages/consumer_group_describe.hpp"
#include "engine/protocol/messages/describe_groups.hpp"
#include "engine/protocol/messages/list_groups.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "sim/admin/groups.hpp"
#include "sim/attach/cluster_poller.hpp"

namespace logarium::attach {

void ClusterPoller::ask_groups(NodeId broker) {
  send({std::make_shared<protocol::ListGroupsRequest>(), broker, kBrokerPatience},
       [this, broker](const MessageRef& answer) {
         if (answer == nullptr) return;
         groups_.listed(now(), broker, protocol::as<protocol::ListGroupsResponse>(answer));
         for (const GroupsObserver::Listed& group : groups_.coordinated_by(broker)) {
           want("committed " + group.name, [this, name = group.name] { ask_committed(name); });
           want(fmt::format("descriptions {}", broker.value()),
                [this, broker] { ask_descriptions(broker); });
         }
       });
}

void ClusterPoller::ask_descriptions(NodeId broker) {
  auto classic = std::make_shared<protocol::DescribeGroupsRequest>();
  auto newer = std::make_shared<protocol::ConsumerGroupDescribeRequest>();
  for (const GroupsObserver::Listed& group : groups_.coordinated_by(broker)) {
    (group.newer ? newer->group_ids : classic->groups).push_back(group.name);
  }
  const auto hear = [this](const auto& groups) {
    for (const auto& group : groups) {
      if (const auto told = told_group(group)) groups_.described(now(), *told);
    }
  };
  if (!classic->groups.empty()) {
    send({std::move(classic), broker, kBrokerPatience}, [hear](const MessageRef& answer) {
      if (answer != nullptr) hear(protocol::as<protocol::DescribeGroupsResponse>(answer).groups);
    });
  }
  if (!newer->group_ids.empty()) {
    send({std::move(newer), broker, kBrokerPatience}, [hear](const MessageRef& answer) {
      if (answer == nullptr) return;
      hear(protocol::as<protocol::ConsumerGroupDescribeResponse>(answer).groups);
    });
  }
}

void ClusterPoller::ask_committed(const std::string& group) {
  const std::optional<NodeId> coordinator = groups_.coordinator(group);
  if (!coordinator) return;
  send({admin::offset_fetch_request(group), coordinator, kBrokerPatience, admin::kNewestByName},
       [this, group](const MessageRef& answer) {
         if (answer == nullptr) return;
         groups_.committed(now(), group, protocol::as<protocol::OffsetFetchResponse>(answer));
       });
}

}  // namespace logarium::attach
