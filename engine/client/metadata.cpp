#include "engine/client/metadata.hpp"

#include <algorithm>
#include <tuple>

#include "engine/base/hash.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::client {
namespace {

using protocol::ErrorCode;
using protocol::MetadataRequest;
using protocol::MetadataResponse;

// The first half of stand-in ids; no id that a cluster draws begins so.
constexpr std::uint64_t kStandIn = 0x6e6f'2069'6420'2020;  // "no id   "

rpc::Peer bootstrap_peer(std::size_t i) {
  return {NodeId(-1 - static_cast<std::int32_t>(i)), rpc::Lane::kBootstrap};
}

// The soundest of `count` peers that can be asked now; among equals the first from `start` on.
template <class PeerAt>
std::optional<rpc::Peer> soundest(rpc::Port& port, std::size_t count, std::size_t start,
                                  const PeerAt& peer_at) {
  const auto merit = [&port](rpc::Peer peer) {
    const rpc::Outbound& outbound = port.outbound;
    return std::tuple(outbound.health(peer), outbound.in_flight(peer), outbound.rested_at(peer));
  };
  std::optional<rpc::Peer> best;
  for (std::size_t i = 0; i < count; ++i) {
    const rpc::Peer peer = peer_at((start + i) % count);
    if (!port.outbound.ready(peer, port.step.now())) continue;
    if (!best || merit(peer) < merit(*best)) best = peer;
  }
  return best;
}

}  // namespace

Uuid stand_in_id(std::string_view topic) { return {kStandIn, hash_text(topic)}; }
bool is_stand_in(Uuid id) { return id.high == kStandIn; }

Metadata::Metadata(Machine machine, const ClientConfig& config, std::vector<Endpoint> bootstrap,
                   AutoCreate auto_create)
    : machine_(machine),
      backoff_{milliseconds(config.retry_backoff_ms), milliseconds(config.retry_backoff_max_ms)},
      request_timeout_(milliseconds(config.request_timeout_ms)),
      max_age_(milliseconds(config.metadata_max_age_ms)),
      auto_create_(auto_create),
      bootstrap_(std::move(bootstrap)) {}

void Metadata::start(rpc::Port& port) {
  ENSURE(!bootstrap_.empty());
  for (std::size_t i = 0; i < bootstrap_.size(); ++i) {
    port.outbound.set_endpoint(port.step, bootstrap_peer(i).node, bootstrap_[i],
                               rpc::Door::kBroker);
  }
  maybe_send(port);
}

void Metadata::want(rpc::Port& port, const std::string& topic) {
  const auto at = std::lower_bound(wanted_.begin(), wanted_.end(), topic);
  if (at != wanted_.end() && *at == topic) return;
  wanted_.insert(at, topic);
  // A new topic need not wait for the pause after the last answer.
  if (failures_ == 0) allowed_at_ = port.step.now();
  asked_again_ = in_flight_;
  request_update(port);
}

void Metadata::want_all(rpc::Port& port) {
  if (wants_all_) return;
  wants_all_ = true;
  if (failures_ == 0) allowed_at_ = port.step.now();
  asked_again_ = in_flight_;
  request_update(port);
}

void Metadata::request_update(rpc::Port& port) {
  needed_ = true;
  maybe_send(port);
}

void Metadata::wait_until(rpc::Port& port, Instant when) {
  if (when == kNever) return;
  port.step.timers().rearm(timer_, when, Cookie{machine_, kTimer, 0, 0});
}

void Metadata::maybe_send(rpc::Port& port) {
  if (in_flight_) return;
  const Instant now = port.step.now();
  const Instant due = needed_ ? allowed_at_ : std::max(allowed_at_, refreshed_at_ + max_age_);
  if (due > now) {
    wait_until(port, due);
    return;
  }
  const auto peer = any_broker(port);
  if (!peer) {
    wait_until(port, next_reachable(port));
    return;
  }
  auto request = std::make_shared<MetadataRequest>();
  asked_all_ = wants_all_;
  if (wants_all_) {
    request->topics.reset();
  } else {
    for (const std::string& topic : wanted_) request->topics->push_back({kZeroUuid, topic});
  }
  request->allow_auto_topic_creation = auto_create_ == AutoCreate::kYes;
  in_flight_ = true;
  needed_ = false;
  asked_again_ = false;
  port.step.timers().cancel(timer_);
  port.send(*peer, std::move(request), Cookie{machine_, kRequest, 0, 0},
            {.timeout = request_timeout_});
}

std::optional<rpc::Peer> Metadata::known_broker(rpc::Port& port, std::size_t start) const {
  return soundest(port, brokers_.size(), start,
                  [this](std::size_t i) { return rpc::Peer{brokers_[i]}; });
}

std::optional<rpc::Peer> Metadata::bootstrap_server(rpc::Port& port, std::size_t start) const {
  return soundest(port, bootstrap_.size(), start, bootstrap_peer);
}

std::optional<rpc::Peer> Metadata::any_broker(rpc::Port& port) const {
  const auto draw = [&port](std::size_t count) {
    return count > 1 ? port.step.random().below(count) : 0;
  };
  const auto broker = known_broker(port, draw(brokers_.size()));
  return broker ? broker : bootstrap_server(port, draw(bootstrap_.size()));
}

bool Metadata::another_is_sound(rpc::Port& port, const rpc::Reply& undelivered) const {
  using Health = rpc::Outbound::Health;
  if (undelivered.outcome != rpc::Outcome::kDisconnected) return false;
  // A full queue is no failure. Each failure leaves fewer that are sound.
  if (port.outbound.health(undelivered.from) != Health::kFailing) return false;
  auto next = known_broker(port, 0);
  if (!next) next = bootstrap_server(port, 0);
  return next && port.outbound.health(*next) != Health::kFailing;
}

Instant Metadata::next_reachable(rpc::Port& port) const {
  const Instant now = port.step.now();
  Instant earliest = kNever;
  for (const NodeId broker : brokers_) {
    earliest = std::min(earliest, port.outbound.ready_at(rpc::Peer{broker}, now));
  }
  for (std::size_t i = 0; i < bootstrap_.size(); ++i) {
    earliest = std::min(earliest, port.outbound.ready_at(bootstrap_peer(i), now));
  }
  return earliest;
}

bool Metadata::on_timer(rpc::Port& port, Cookie cookie) {
  if (cookie.what != kTimer) return false;
  timer_ = TimerHandle{};
  maybe_send(port);
  return true;
}

bool Metadata::on_reply(rpc::Port& port, const rpc::Reply& reply) {
  if (reply.cookie.what != kRequest) return false;
  in_flight_ = false;
  const Instant now = port.step.now();
  // A broker that has just started may know of nobody yet, itself included: such an answer says
  // nothing (Kafka: NetworkClient.handleSuccessfulResponse).
  const auto* response = reply.outcome == rpc::Outcome::kAnswered
                             ? &protocol::as<MetadataResponse>(reply.body)
                             : nullptr;
  if (response == nullptr || response->brokers.empty()) {
    needed_ = true;
    if (!another_is_sound(port, reply)) {
      allowed_at_ = now + backoff_.pause(port.step.random(), ++failures_);
    }
    maybe_send(port);
    return true;
  }
  apply(port, *response);
  refreshed_at_ = now;
  failures_ = needed_ ? failures_ + 1 : 0;
  allowed_at_ = now + backoff_.pause(port.step.random(), failures_ + 1);
  if (asked_again_) {
    needed_ = true;
    allowed_at_ = now;
  }
  maybe_send(port);
  return true;
}

void Metadata::apply(rpc::Port& port, const MetadataResponse& response) {
  ++version_;
  brokers_.clear();
  racks_.clear();
  for (const auto& broker : response.brokers) {
    const NodeId id(broker.node_id);
    if (id.value() < 0 || broker.port < 0 || broker.port > 0xffff) continue;
    brokers_.push_back(id);
    if (broker.rack && !broker.rack->empty()) racks_.emplace(broker.node_id, *broker.rack);
    port.outbound.set_endpoint(
        port.step, id, {broker.host, static_cast<std::uint16_t>(broker.port)}, rpc::Door::kBroker);
  }
  std::sort(brokers_.begin(), brokers_.end());
  brokers_.erase(std::unique(brokers_.begin(), brokers_.end()), brokers_.end());
  controller_.reset();
  if (response.controller_id >= 0) controller_ = NodeId(response.controller_id);
  // No brokers, a topic with an error or a partition without a leader: ask again after a pause.
  if (brokers_.empty()) needed_ = true;
  for (const auto& topic : response.topics) {
    if (apply_topic(topic)) needed_ = true;
  }
  if (asked_all_) list(response);
}

void Metadata::list(const MetadataResponse& response) {
  std::vector<std::string> names;
  for (const auto& topic : response.topics) {
    if (topic.name && !topic.is_internal && topic.error_code == ErrorCode::kNone) {
      names.push_back(*topic.name);
    }
  }
  std::sort(names.begin(), names.end());
  listed_ = std::move(names);
}

TopicInfo& Metadata::entry(std::string_view topic) {
  const auto at =
      std::lower_bound(topics_.begin(), topics_.end(), topic,
                       [](const TopicInfo& t, std::string_view n) { return t.name < n; });
  if (at != topics_.end() && at->name == topic) return *at;
  TopicInfo info;
  info.name = std::string(topic);
  return *topics_.insert(at, std::move(info));
}

// Another id is another topic under the old name. A broker that tells none says nothing new.
void Metadata::learn_id(TopicInfo& topic, Uuid told) {
  if (told.is_zero()) {
    if (topic.id.is_zero()) topic.id = stand_in_id(topic.name);
    return;
  }
  const bool recreated = topic.id != told && !topic.id.is_zero() && !is_stand_in(topic.id);
  if (recreated) topic.partitions.clear();
  topic.id = told;
}

// True when the answer leaves something to ask for.
bool Metadata::apply_topic(const MetadataResponse::MetadataResponseTopic& answer) {
  if (!answer.name) return false;
  TopicInfo& topic = entry(*answer.name);
  topic.error = answer.error_code;
  if (answer.error_code != ErrorCode::kNone) return protocol::is_retriable(answer.error_code);
  learn_id(topic, answer.topic_id);
  bool incomplete = false;
  // A stale broker may know fewer partitions than we do; partitions never disappear.
  if (topic.partitions.size() < answer.partitions.size()) {
    topic.partitions.resize(answer.partitions.size());
  }
  for (const auto& partition : answer.partitions) {
    const auto index = static_cast<std::size_t>(partition.partition_index);
    if (partition.partition_index < 0 || index >= topic.partitions.size()) continue;
    PartitionInfo& known = topic.partitions[index];
    const LeaderEpoch epoch(partition.leader_epoch);
    // Not older than known (KIP-320).
    if (known.leader_epoch && epoch < *known.leader_epoch) {
      incomplete = incomplete || !known.leader;
      continue;
    }
    known.leader.reset();
    if (partition.leader_id >= 0) known.leader = NodeId(partition.leader_id);
    if (partition.leader_epoch >= 0) known.leader_epoch = epoch;
    incomplete = incomplete || !known.leader;
    learn_racks(topic, index, partition.replica_nodes);
  }
  return incomplete;
}

void Metadata::learn_racks(TopicInfo& topic, std::size_t partition,
                           const std::vector<std::int32_t>& replicas) const {
  if (racks_.empty() && topic.racks.empty()) return;
  topic.racks.resize(topic.partitions.size());
  std::vector<std::string>& racks = topic.racks[partition];
  racks.clear();
  for (const std::int32_t replica : replicas) {
    const auto found = racks_.find(replica);
    racks.push_back(found != racks_.end() ? found->second : "");
  }
  std::sort(racks.begin(), racks.end());
  racks.erase(std::unique(racks.begin(), racks.end()), racks.end());
}

// Called for every record: one comparison per step, and none after the search.
const TopicInfo* Metadata::find(std::string_view topic) const {
  std::size_t low = 0;
  for (std::size_t high = topics_.size(); low < high;) {
    const std::size_t middle = (low + high) / 2;
    const int order = topic.compare(topics_[middle].name);
    if (order == 0) return &topics_[middle];
    if (order < 0) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return nullptr;
}

const TopicInfo* Metadata::find(Uuid topic) const {
  for (const TopicInfo& info : topics_) {
    if (info.id == topic) return &info;
  }
  return nullptr;
}

const PartitionInfo* Metadata::find(std::string_view topic, PartitionIndex partition) const {
  const TopicInfo* info = find(topic);
  const auto index = static_cast<std::size_t>(partition.value());
  if (info == nullptr || partition.value() < 0 || index >= info->partitions.size()) return nullptr;
  return &info->partitions[index];
}

bool Metadata::learn_leader(const std::string& topic, PartitionIndex partition, NodeId leader,
                            LeaderEpoch epoch) {
  if (find(topic, partition) == nullptr || leader.value() < 0) return false;
  PartitionInfo& known = entry(topic).partitions[static_cast<std::size_t>(partition.value())];
  if (known.leader_epoch && epoch <= *known.leader_epoch) return false;
  known.leader = leader;
  known.leader_epoch = epoch;
  ++version_;
  return true;
}

void PartitionInfo::describe(StateVisitor& v) const {
  visit(v, "leader", leader);
  visit(v, "leader epoch", leader_epoch);
}

void TopicInfo::describe(StateVisitor& v) const {
  visit(v, "name", name);
  visit(v, "id", id);
  visit(v, "error", error);
  visit(v, "partitions", partitions);
  if (!racks.empty()) visit(v, "racks", racks);
}

void Metadata::describe(StateVisitor& v) const {
  visit(v, "brokers", brokers_);
  visit(v, "controller", controller_);
  visit(v, "wanted", wanted_);
  visit(v, "topics", topics_);
  if (listed_) visit(v, "listed", *listed_);
  visit(v, "version", version_);
  visit(v, "needed", needed_);
  visit(v, "in flight", in_flight_);
  visit(v, "asked again", asked_again_);
  visit(v, "failures", failures_);
  visit(v, "allowed at", allowed_at_);
  visit(v, "refreshed at", refreshed_at_);
}

}  // namespace logarium::client
