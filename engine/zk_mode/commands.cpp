#include "engine/zk_mode/commands.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/state_visitor.hpp"
#include "engine/controller/partition_change.hpp"

namespace logarium::zk_mode {
namespace {

using controller::wire_ids;
using protocol::LeaderAndIsrRequest;
using protocol::StopReplicaRequest;
using protocol::UpdateMetadataRequest;

constexpr Duration kCommandBackoff = milliseconds(100);
constexpr std::int8_t kIncremental = 1;

rpc::Peer peer_of(NodeId broker) { return {broker, rpc::Lane::kQuorum, 0}; }

// The request's entry for the topic. Partitions come topic by topic.
template <class Request>
auto& entry_for(Request& request, const metadata::Topic& topic) {
  if (request.topic_states.empty() || request.topic_states.back().topic_name != topic.name) {
    auto& entry = request.topic_states.emplace_back();
    entry.topic_name = topic.name;
    if constexpr (requires { entry.topic_id; }) entry.topic_id = topic.id;
  }
  return request.topic_states.back();
}

// The three commands for one broker.
struct Drafts {
  const metadata::Image& image;
  std::int32_t epoch;
  UpdateMetadataRequest update = {};
  LeaderAndIsrRequest place = {};
  StopReplicaRequest stop = {};

  void add_update(const metadata::Topic& topic, PartitionIndex index,
                  const metadata::Partition& partition, bool deleted) {
    auto& state = entry_for(update, topic).partition_states.emplace_back();
    state = {.partition_index = index.value(),
             .controller_epoch = epoch,
             .leader = deleted ? kDeleted : partition.leader.value_or(NodeId(-1)).value(),
             .leader_epoch = partition.leader_epoch.value(),
             .isr = wire_ids(partition.isr),
             .zk_version = partition.partition_epoch.value(),
             .replicas = wire_ids(partition.replicas)};
    for (const NodeId node : partition.replicas) {
      if (image.broker(node) == nullptr) state.offline_replicas.push_back(node.value());
    }
  }
  void add_place(const metadata::Topic& topic, PartitionIndex index,
                 const metadata::Partition& partition) {
    entry_for(place, topic)
        .partition_states.push_back(
            {.partition_index = index.value(),
             .controller_epoch = epoch,
             .leader = partition.leader.value_or(NodeId(-1)).value(),
             .leader_epoch = partition.leader_epoch.value(),
             .isr = wire_ids(partition.isr),
             .partition_epoch = partition.partition_epoch.value(),
             .replicas = wire_ids(partition.replicas),
             .adding_replicas = wire_ids(partition.adding),
             .removing_replicas = wire_ids(partition.removing),
             .is_new = partition.partition_epoch.value() == 0,
             .leader_recovery_state = static_cast<std::int8_t>(partition.recovery)});
  }
  void add_everything(NodeId broker) {
    for (const auto& [id, topic] : image.topics()) {
      PartitionIndex index(0);
      for (const metadata::PartitionPtr& partition : topic->partitions) {
        add_update(*topic, index, *partition, false);
        if (has_state(*partition) && metadata::contains(partition->replicas, broker)) {
          add_place(*topic, index, *partition);
        }
        index = PartitionIndex(index.value() + 1);
      }
    }
  }
  void add_change(const metadata::Change<PartitionRef, metadata::Partition>& change, NodeId broker,
                  bool stopping) {
    const metadata::Topic& topic = *image.topic(change.key.topic);
    const PartitionIndex index = change.key.partition;
    const metadata::Partition& after = *change.after;
    add_update(topic, index, after, false);
    // A leader learns of its own ISR change from the answer, and followers need not know.
    const bool same_epoch = change.before && change.before->leader_epoch == after.leader_epoch;
    if (!has_state(after) || same_epoch) return;
    const bool had = change.before && metadata::contains(change.before->replicas, broker);
    const bool has = metadata::contains(after.replicas, broker);
    const bool leads = after.leader == broker || (had && change.before->leader == broker);
    if (has && (!stopping || leads)) {
      add_place(topic, index, after);
    } else if (had) {
      entry_for(stop, topic)
          .partition_states.push_back({index.value(), after.leader_epoch.value(), !has});
    }
  }
  void add_brokers(const std::string& listener) {
    std::set<std::int32_t> leaders;
    for (const auto& topic : place.topic_states) {
      for (const auto& state : topic.partition_states) leaders.insert(state.leader);
    }
    for (const auto& [id, broker] : image.brokers()) {
      auto& live = update.live_brokers.emplace_back();
      live.id = id.value();
      live.rack = broker->rack;
      for (const metadata::Listener& at : broker->listeners) {
        live.endpoints.push_back({at.port, at.host, at.name, at.security_protocol});
      }
      const metadata::Listener* at = broker->listener(listener);
      if (at == nullptr || !leaders.contains(id.value())) continue;
      place.live_leaders.push_back({id.value(), at->host, at->port});
    }
  }
};

}  // namespace

void Commands::announce(Env& env, const News& news) {
  for (const auto& change : news.delta.brokers) {
    if (channels_.erase(change.key) > 0)
      env.port.outbound.close(env.port.step, peer_of(change.key));
  }
  for (const auto& [id, broker] : news.image.brokers()) {
    if (news.greeted.contains(id)) {
      env.set_endpoint(*broker);
      channels_[id] = {broker->epoch};
    }
    if (channels_.contains(id)) tell(env, news, id);
  }
}

void Commands::tell(Env& env, const News& news, NodeId broker) {
  const bool greeted = news.greeted.contains(broker);
  if (!greeted && news.delta.partitions.empty() && news.delta.brokers.empty()) return;
  Drafts drafts{news.image, epoch_};
  drafts.update.type = drafts.place.type = greeted && news.complete ? kWhole : kIncremental;
  // A broker must know a partition and its leader before it can take it.
  bool update_first = greeted || !news.greeted.empty();
  if (greeted) {
    drafts.add_everything(broker);
  } else {
    for (const auto& change : news.delta.partitions) {
      if (change.after) drafts.add_change(change, broker, news.stopping.contains(broker));
      update_first = update_first || change.created();
    }
    for (const auto& change : news.delta.topics) {
      if (!change.removed()) continue;
      PartitionIndex index(0);
      for (const metadata::PartitionPtr& partition : change.before->partitions) {
        drafts.add_update(*change.before, index, *partition, true);
        index = PartitionIndex(index.value() + 1);
      }
    }
  }
  drafts.add_brokers(env.options.inter_broker_listener);
  if (update_first) enqueue(env, broker, drafts.update);
  if (greeted || !drafts.place.topic_states.empty()) enqueue(env, broker, std::move(drafts.place));
  if (!update_first) enqueue(env, broker, std::move(drafts.update));
  if (!drafts.stop.topic_states.empty()) enqueue(env, broker, std::move(drafts.stop));
}

void Commands::delete_replicas(Env& env, NodeId broker, const std::string& topic,
                               const std::vector<std::int32_t>& partitions) {
  if (!channels_.contains(broker)) return;
  StopReplicaRequest request;
  auto& entry = request.topic_states.emplace_back();
  entry.topic_name = topic;
  for (const std::int32_t index : partitions) {
    entry.partition_states.push_back({index, kDeleted, true});
  }
  enqueue(env, broker, std::move(request), topic);
}

template <class Request>
void Commands::enqueue(Env& env, NodeId broker, Request request, std::string deleted_topic) {
  Channel& channel = channels_.at(broker);
  request.controller_id = controller_.value();
  request.controller_epoch = epoch_;
  request.broker_epoch = channel.epoch.value();
  channel.queue.push_back(
      {std::make_shared<const Request>(std::move(request)), std::move(deleted_topic)});
  if (channel.queue.size() == 1) send(env, broker, channel);
}

void Commands::send(Env& env, NodeId broker, Channel& channel) {
  channel.attempt = std::uint64_t{static_cast<std::uint32_t>(epoch_)} << 32U | ++attempts_;
  env.port.send(
      peer_of(broker), channel.queue.front().request,
      cookie_of(Ask::kCommand, static_cast<std::uint32_t>(broker.value()), channel.attempt));
}

Commands::Channel* Commands::channel_of(Cookie cookie) {
  const auto at = channels_.find(NodeId(static_cast<std::int32_t>(cookie.slot)));
  return at == channels_.end() || at->second.attempt != cookie.value ? nullptr : &at->second;
}

std::optional<Commands::Deleted> Commands::on_reply(Env& env, const rpc::Reply& reply) {
  Channel* channel = channel_of(reply.cookie);
  if (channel == nullptr) return std::nullopt;
  if (reply.outcome != rpc::Outcome::kAnswered) {
    // As in Kafka, so the timeout of the next attempt to connect does not grow.
    env.port.outbound.close(env.port.step, peer_of(reply.from.node));
    env.port.step.arm(kCommandBackoff, reply.cookie);
    return std::nullopt;
  }
  Deleted deleted{reply.from.node, std::move(channel->queue.front().deleted_topic)};
  channel->queue.pop_front();
  if (!channel->queue.empty()) send(env, deleted.broker, *channel);
  if (deleted.topic.empty()) return std::nullopt;
  // A broker that refused has a newer registration or controller, and will be asked again.
  const auto& response = protocol::as<protocol::StopReplicaResponse>(reply.body);
  return response.error_code == protocol::ErrorCode::kNone ? std::optional(deleted) : std::nullopt;
}

void Commands::on_timer(Env& env, Cookie cookie) {
  Channel* channel = channel_of(cookie);
  if (channel != nullptr) send(env, NodeId(static_cast<std::int32_t>(cookie.slot)), *channel);
}

void Commands::close(Env& env) {
  for (const auto& [broker, channel] : std::exchange(channels_, {})) {
    env.port.outbound.close(env.port.step, peer_of(broker));
  }
}

bool Commands::idle() const {
  return std::all_of(channels_.begin(), channels_.end(),
                     [](const auto& entry) { return entry.second.queue.empty(); });
}

void Commands::describe(StateVisitor& v) const {
  for (const auto& [broker, channel] : channels_) {
    visit(v, "unanswered by broker " + std::to_string(broker.value()), channel.queue.size());
  }
}

}  // namespace logarium::zk_mode
