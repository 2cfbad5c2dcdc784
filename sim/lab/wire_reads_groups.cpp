// WireReads: which groups real clients are members of, and what those subscribe to.
#include <algorithm>

#include "engine/metadata/partition.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/protocol/messages/sync_group.hpp"
#include "engine/protocol/touched.hpp"
#include "sim/lab/wire_reads.hpp"

namespace logarium::lab {

using protocol::as;
using protocol::is;

namespace {

// The topics that a pattern may match. With ACLs only the coordinator's assignment shows them.
std::vector<std::string> matchable_topics(const run::Run& run, const history::History& history) {
  std::vector<std::string> out;
  if (!run.world().options().security.super_user.empty()) return out;
  for (const auto& [ref, partition] : history.partitions()) {
    if (ref.partition == PartitionIndex(0) && !partition.deleted &&
        !metadata::is_internal(partition.topic))
      out.push_back(partition.topic);
  }
  return out;
}

}  // namespace

// Real members may join a group of simulated ones.
history::ReaderId WireReads::reader_of_group(const std::string& group) {
  if (const auto found = groups_.find(group); found != groups_.end()) return found->second;
  const std::vector<history::Reader>& all = history().readers();
  const auto simulated = std::find_if(all.begin(), all.end(), [&group](const history::Reader& one) {
    return one.joins && one.group == group;
  });
  return groups_[group] = simulated != all.end()
                              ? static_cast<history::ReaderId>(simulated - all.begin())
                              : history().add_reader({group, group, true});
}

bool WireReads::has_real_member(const std::string& group) {
  const history::ReaderId reader = reader_of_group(group);
  return std::ranges::any_of(history().readers()[reader].clients, [&](history::ClientId client) {
    const auto& groups = memberships_[NodeIndex(client)];
    return groups.contains(group) && groups.at(group).active;
  });
}

WireReads::Membership& WireReads::join(const Client& client, const std::string& group) {
  const auto [membership, fresh] = memberships_[client.node].try_emplace(group);
  if (fresh) history().reader(reader_of_group(group)).clients.push_back(client.node.value());
  const history::ReaderId reader = reader_of_group(group);
  if (!membership->second.active && !has_real_member(group))
    doubts_.first_member(client.node, reader);
  if (!std::exchange(membership->second.active, true))
    membership->second.since = run_.world().now();
  membership->second.disconnected = false;
  doubts_.has_member(reader);
  return membership->second;
}

void WireReads::subscribe(const std::string& group) {
  if (run_.driver().roster().members.contains(group)) return;
  const history::ReaderId reader = reader_of_group(group);
  Subscribers all;
  patterns_.erase(group);
  for (const history::ClientId member : history().readers()[reader].clients) {
    Membership& own = memberships_.at(NodeIndex(member)).at(group);
    if (!own.active) continue;
    match_patterns(group, own);
    own.members.add_to(all, NodeIndex(member));
  }
  Subscription topics;
  for (const auto& [who, members] : all) topics.insert(who.first.begin(), who.first.end());
  doubts_.unread().subscribed(reader, all);
  history().subscribed(reader, topics, run_.world().now());
  for (const PartitionRef ref : std::exchange(taken_over_[reader], {})) {
    if (topics.contains(history().partitions().at(ref).topic))
      history().assigned(reader, ref, run_.world().now());
  }
  doubts_.subscribed(reader, topics);
}

void WireReads::match_patterns(const std::string& group, Membership& own) {
  const std::vector<protocol::TopicPattern> patterns = own.members.patterns();
  if (patterns.empty()) return;
  for (const protocol::TopicPattern& one : patterns) patterns_[group].emplace_back(one, own.since);
  for (const std::string& topic : matchable_topics(run_, history())) {
    if (own.members.match(topic)) history().discovered(reader_of_group(group), topic, own.since);
  }
}

// A group keeps its patterns when its last member has left, as it keeps the names.
void WireReads::match_new_topics() {
  const std::size_t partitions = history().partitions().size();
  if (std::exchange(partitions_matched_, partitions) == partitions || patterns_.empty()) return;
  const std::vector<std::string> names = matchable_topics(run_, history());
  const auto all = patterns_;  // subscribe() changes them
  for (const auto& [group, patterns] : all) {
    const history::ReaderId reader = reader_of_group(group);
    Subscription topics = history().subscriptions().at(reader);
    const std::size_t before = topics.size();
    const bool empty = !has_real_member(group);
    for (const auto& [pattern, since] : patterns) {
      for (const std::string& topic : names) {
        if (pattern.matches(topic) && topics.insert(topic).second && empty)
          history().discovered(reader, topic, since);
      }
    }
    if (topics.size() == before) continue;
    if (!empty) {
      subscribe(group);
      continue;
    }
    history().subscribed(reader, topics, run_.world().now());
    doubts_.subscribed(reader, topics);
  }
}

// A search lasts while a client repeats FindCoordinator, until it is given a broker that runs.
void WireReads::hear_search(const Client& client, const Message& request) {
  if (!is<protocol::FindCoordinatorRequest>(request)) return;
  const Instant now = run_.world().now();
  const auto& own = memberships_[client.node];
  for (const std::string& group : protocol::touched_by(request).groups) {
    sought_groups_[client.node].try_emplace(group, now);
    if (const auto member = own.find(group); member != own.end() && member->second.active) continue;
    const Duration time =
        now - searching_since_.try_emplace({client.node, group}, now).first->second;
    if (time > history::kStall) longest_searches_[group] = std::max(longest_searches_[group], time);
  }
}

// Another member with the same client.id may have left or died.
void WireReads::hear_heartbeat(Ledger::Line line, const Client& client, const std::string& group,
                               const std::string& member) {
  const auto& own = memberships_[client.node];
  const bool active = own.contains(group) && own.at(group).active;
  const Members::Heard heard = join(client, group).members.heard(line, member);
  if (!heard.topics.empty() && (!active || heard.changed)) subscribe(group);
}

void WireReads::hear_membership(Ledger::Line line, const Client& client, const Message& request) {
  const auto leave = [&](const std::string& group, const std::string& member) {
    auto& own = memberships_[client.node];
    if (!own.contains(group)) return;
    own[group].members.left(line, member);
    own[group].active = own[group].disconnected = false;
    doubts_.leaves(line, client.node, reader_of_group(group));
  };
  const auto polls_within = [&](const auto& asked) {
    if (asked.rebalance_timeout_ms <= 0) return;
    doubts_.joins(line, client.node, reader_of_group(asked.group_id),
                  milliseconds(asked.rebalance_timeout_ms));
  };
  if (is<protocol::JoinGroupRequest>(request)) {
    const auto& asked = as<protocol::JoinGroupRequest>(request);
    Membership& own = join(client, asked.group_id);
    polls_within(asked);
    own.join_line = line;
    own.joins_until = kNever;
    if (asked.protocol_type != "consumer" || asked.protocols.empty()) return;
    if (const auto wanted = protocol::decode_subscription(asked.protocols.front().metadata)) {
      Subscription& topics = own.members.heard(line, asked.member_id).topics;
      topics = {wanted.value().topics.begin(), wanted.value().topics.end()};
      // A client resolves a pattern itself, and librdkafka names only topics that exist.
      for (const std::string& topic : topics)
        history().discovered(reader_of_group(asked.group_id), topic, own.since);
    }
    subscribe(asked.group_id);
  } else if (is<protocol::ConsumerGroupHeartbeatRequest>(request)) {
    const auto& asked = as<protocol::ConsumerGroupHeartbeatRequest>(request);
    if (asked.member_epoch < 0) return leave(asked.group_id, asked.member_id);
    hear_heartbeat(line, client, asked.group_id, asked.member_id);
    Membership& own = memberships_[client.node].at(asked.group_id);
    polls_within(asked);
    own.join_line = line;
    own.joins_until = asked.member_epoch == 0 ? kNever : Instant{0};
    if (!asked.subscribed_topic_names && !asked.subscribed_topic_regex) return;
    own.members.subscribes(line, asked.member_id, asked.subscribed_topic_names,
                           asked.subscribed_topic_regex);
    subscribe(asked.group_id);
  } else if (is<protocol::HeartbeatRequest>(request)) {
    const auto& asked = as<protocol::HeartbeatRequest>(request);
    if (memberships_[client.node].contains(asked.group_id))
      hear_heartbeat(line, client, asked.group_id, asked.member_id);
  } else if (is<protocol::LeaveGroupRequest>(request)) {
    const auto& asked = as<protocol::LeaveGroupRequest>(request);
    leave(asked.group_id,
          asked.members.empty() ? asked.member_id : asked.members.front().member_id);
  }
}

void WireReads::hear_assignment(Ledger::Line line, const Client& client, const Message& request,
                                const Message& response) {
  if (is<protocol::SyncGroupResponse>(response)) {
    const std::string& group = as<protocol::SyncGroupRequest>(request).group_id;
    if (!memberships_[client.node].contains(group)) return;
    hear_heartbeat(line, client, group, as<protocol::SyncGroupRequest>(request).member_id);
    Membership& own = memberships_[client.node].at(group);
    if (as<protocol::SyncGroupResponse>(response).error_code == protocol::ErrorCode::kNone)
      own.joins_until = Instant{0};
    history().member_joined(reader_of_group(group), run_.world().now());
  } else if (is<protocol::ConsumerGroupHeartbeatResponse>(response)) {
    const auto& told = as<protocol::ConsumerGroupHeartbeatResponse>(response);
    const auto& asked = as<protocol::ConsumerGroupHeartbeatRequest>(request);
    if (!told.assignment || asked.member_epoch < 0) return;
    Membership& own = join(client, asked.group_id);
    own.joins_until = Instant{0};
    Subscription& topics = own.members.heard(line, told.member_id.value_or(asked.member_id)).topics;
    // The coordinator resolves a pattern.
    for (const auto& topic : told.assignment->topic_partitions) {
      const std::string* name = run_.driver().watch().name_of(topic.topic_id);
      if (name != nullptr && topics.insert(*name).second)
        history().discovered(reader_of_group(asked.group_id), *name, own.since);
    }
    subscribe(asked.group_id);
    history().member_joined(reader_of_group(asked.group_id), run_.world().now());
  }
}

}  // namespace logarium::lab
