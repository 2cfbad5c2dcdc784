#include "engine/client/metadata.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/hash.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::client {
namespace {

using protocol::ErrorCode;
using protocol::MetadataRequest;
using protocol::MetadataResponse;

// The first half of stand-in ids; no id that a cluster draws begins so.
constexpr std::uint64_t kStandIn = 0x6e6f'2069'6420'2020;  // "no id   "

// How often a client whose connections are all full looks for a free one.
constexpr Duration kLookAgain = milliseconds(50);

using Status = rpc::Outbound::Status;

}  // namespace

Uuid stand_in_id(std::string_view topic) { return {kStandIn, hash_text(topic)}; }
bool is_stand_in(Uuid id) { return id.high == kStandIn; }

Metadata::Metadata(const Options& options, const ClientConfig& config,
                   std::vector<Endpoint> bootstrap)
    : options_(options),
      backoff_{milliseconds(config.retry_backoff_ms), milliseconds(config.retry_backoff_max_ms)},
      request_timeout_(milliseconds(config.request_timeout_ms)),
      max_age_(milliseconds(config.metadata_max_age_ms)),
      bootstrap_(std::move(bootstrap)) {
  if (!config.rebootstraps()) return;
  rebootstrap_after_ =
      milliseconds(config.metadata_recovery_rebootstrap_trigger_ms) + milliseconds(1);
}

void Metadata::start(rpc::Port& port) {
  ENSURE(!bootstrap_.empty());
  const std::vector<rpc::Peer> peers = bootstrap_peers();
  for (std::size_t i = 0; i < peers.size(); ++i) {
    port.outbound.set_endpoint(port.step, peers[i].node, bootstrap_[i], rpc::Door::kBroker);
  }
  maybe_send(port);
}

void Metadata::want(rpc::Port& port, const std::string& topic) {
  const auto at = std::lower_bound(wanted_.begin(), wanted_.end(), topic);
  if (at != wanted_.end() && *at == topic) return;
  wanted_.insert(at, topic);
  hurry(port);
}

void Metadata::want_all(rpc::Port& port) {
  if (!std::exchange(wants_all_, true)) hurry(port);
}

// A request for new topics waits for no backoff.
void Metadata::hurry(rpc::Port& port) {
  allowed_at_ = port.step.now();
  repeats_ = 0;
  asked_again_ = in_flight_.has_value();
  request_update(port);
}

void Metadata::request_update(rpc::Port& port) {
  needed_ = true;
  maybe_send(port);
}

void Metadata::wait_until(rpc::Port& port, Instant when) {
  if (rebootstrap_after_ && trying_since_ != kNever) {
    when = std::min(when, trying_since_ + *rebootstrap_after_);
  }
  Timers& timers = port.step.timers();
  if (when == kNever) {
    timers.cancel(timer_);
  } else if (timers.deadline(timer_) != when) {
    timers.rearm(timer_, std::max(when, port.step.now()), Cookie{options_.machine, kTimer, 0, 0});
  }
}

Instant Metadata::due() const {
  return needed_ ? allowed_at_ : std::max(allowed_at_, refreshed_at_ + max_age_);
}

// The request goes only over a connection that is up, so that it never waits for a dead broker
// while another one has become usable.
void Metadata::maybe_send(rpc::Port& port) {
  if (in_flight_) return;
  const Instant now = port.step.now();
  if (due() > now) return wait_until(port, due());
  trying_since_ = std::min(trying_since_, now);
  const std::vector<rpc::Peer> peers = nodes();
  const auto peer = least_loaded(port, peers);
  if (peer && port.outbound.status(*peer) == Status::kUp) return send(port, *peer);
  if (peer) port.outbound.open(port.step, *peer, request_timeout_);
  const bool some_up = std::any_of(peers.begin(), peers.end(), [&port](rpc::Peer one) {
    return port.outbound.status(one) == Status::kUp;
  });
  if (some_up) return wait_until(port, now + kLookAgain);
  if (peer) return wait_until(port, kNever);  // on_connection() goes on
  if (rebootstrap_after_ && !brokers_.empty()) {
    rebootstrap(now);
    return maybe_send(port);
  }
  Instant earliest = kNever;
  for (const rpc::Peer one : peers) earliest = std::min(earliest, port.outbound.ready_at(one, now));
  wait_until(port, earliest);
}

void Metadata::send(rpc::Port& port, rpc::Peer to) {
  auto request = std::make_shared<MetadataRequest>();
  asked_all_ = wants_all_;
  if (wants_all_) {
    request->topics.reset();
  } else {
    for (const std::string& topic : wanted_) request->topics->push_back({kZeroUuid, topic});
  }
  request->allow_auto_topic_creation = options_.auto_create == AutoCreate::kYes;
  in_flight_ = to.node;
  asked_again_ = false;
  wait_until(port, kNever);
  port.send(to, std::move(request), Cookie{options_.machine, kRequest, 0, 0},
            {.timeout = request_timeout_});
}

// KIP-899: the client forgets brokers and leaders, but not the leader epochs that it has seen.
void Metadata::rebootstrap(Instant now) {
  trying_since_ = now;
  needed_ = true;
  if (brokers_.empty()) return;
  brokers_.clear();
  controller_.reset();
  for (TopicInfo& topic : topics_) {
    for (PartitionInfo& partition : topic.partitions) partition.leader.reset();
  }
  ++version_;
}

std::vector<rpc::Peer> Metadata::bootstrap_peers() const {
  std::vector<rpc::Peer> peers;
  for (std::size_t i = 0; i < bootstrap_.size(); ++i) {
    const NodeId id(-1 - static_cast<std::int32_t>(i));
    peers.push_back({id, rpc::Lane::kBootstrap});
  }
  return peers;
}

std::vector<rpc::Peer> Metadata::nodes() const {
  if (brokers_.empty()) return bootstrap_peers();
  std::vector<rpc::Peer> peers;
  peers.reserve(brokers_.size());
  for (const NodeId broker : brokers_) peers.push_back({broker});
  return peers;
}

std::optional<rpc::Peer> Metadata::least_loaded(rpc::Port& port,
                                                const std::vector<rpc::Peer>& peers) const {
  const rpc::Outbound& outbound = port.outbound;
  const std::size_t start = peers.size() > 1 ? port.step.random().below(peers.size()) : 0;
  std::optional<rpc::Peer> up, connecting, down;
  for (std::size_t i = 0; i < peers.size(); ++i) {
    const rpc::Peer one = peers[(start + i) % peers.size()];
    switch (outbound.status(one)) {
      case Status::kUp:
        if (outbound.in_flight(one) < (up ? outbound.in_flight(*up) : options_.in_flight_max)) {
          up = one;
        }
        break;
      case Status::kConnecting:
        connecting = one;
        break;
      case Status::kDown:
        if (!outbound.ready(one, port.step.now())) break;
        if (!down || outbound.backoff_end(one) < outbound.backoff_end(*down)) down = one;
        break;
    }
  }
  if (up) return up;
  return connecting ? connecting : down;
}

std::optional<rpc::Peer> Metadata::any_broker(rpc::Port& port) const {
  const auto broker = least_loaded(port, nodes());
  if (broker || brokers_.empty() || !rebootstrap_after_) return broker;
  return least_loaded(port, bootstrap_peers());
}

bool Metadata::on_timer(rpc::Port& port, Cookie cookie) {
  if (cookie.what != kTimer) return false;
  timer_ = TimerHandle{};
  const Instant now = port.step.now();
  // KIP-1102: brokers that accept connections and never answer must not hold the client for ever.
  if (rebootstrap_after_ && trying_since_ != kNever && trying_since_ + *rebootstrap_after_ <= now) {
    for (const rpc::Peer one : nodes()) port.outbound.disconnect(port.step, one);
    rebootstrap(now);
  }
  maybe_send(port);
  return true;
}

void Metadata::on_connection(rpc::Port& port, const rpc::ConnectionChange& change) {
  if (change.kind == rpc::ConnectionChange::Kind::kLost) {
    if (!in_flight_ && due() <= port.step.now()) failed(port);
    needed_ = true;
  }
  maybe_send(port);
}

void Metadata::failed(rpc::Port& port) {
  needed_ = true;
  repeats_ = 0;
  allowed_at_ = port.step.now() + backoff_.pause(port.step.random(), ++failures_);
}

bool Metadata::on_reply(rpc::Port& port, const rpc::Reply& reply) {
  if (reply.cookie.what != kRequest) return false;
  in_flight_.reset();
  const Instant now = port.step.now();
  // A broker that has just started may know of nobody yet, itself included: such an answer says
  // nothing (Kafka: NetworkClient.handleSuccessfulResponse).
  const auto* response = reply.outcome == rpc::Outcome::kAnswered
                             ? &protocol::as<MetadataResponse>(reply.body)
                             : nullptr;
  if (response == nullptr || response->brokers.empty()) {
    failed(port);
  } else {
    repeats_ = now >= refreshed_at_ + max_age_ ? 1 : repeats_ + 1;
    failures_ = 0;
    needed_ = asked_again_;
    trying_since_ = kNever;
    refreshed_at_ = now;
    apply(port, *response);
    allowed_at_ = asked_again_ ? now : now + backoff_.pause(port.step.random(), repeats_);
  }
  maybe_send(port);
  return true;
}

void Metadata::learn_broker(rpc::Port& port, NodeId id, const std::string& host,
                            std::int32_t tcp_port) {
  if (id.value() < 0 || tcp_port < 0 || tcp_port > 0xffff) return;
  const auto at = std::lower_bound(brokers_.begin(), brokers_.end(), id);
  if (at == brokers_.end() || *at != id) brokers_.insert(at, id);
  port.outbound.set_endpoint(port.step, id, {host, static_cast<std::uint16_t>(tcp_port)},
                             rpc::Door::kBroker);
}

void Metadata::apply(rpc::Port& port, const MetadataResponse& response) {
  ++version_;
  brokers_.clear();
  racks_.clear();
  for (const auto& broker : response.brokers) {
    learn_broker(port, NodeId(broker.node_id), broker.host, broker.port);
    if (broker.rack && !broker.rack->empty()) racks_.emplace(broker.node_id, *broker.rack);
  }
  racks_hash_ = 0;
  for (const auto& [id, rack] : racks_) {
    racks_hash_ = fold(fold(racks_hash_, static_cast<std::uint64_t>(id)), hash_text(rack));
  }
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
    if (partition.leader_epoch >= 0 && std::exchange(known.leader_epoch, epoch) != epoch) {
      repeats_ = 0;
    }
    incomplete = incomplete || !known.leader;
    learn_racks(topic, index, partition.replica_nodes);
  }
  return incomplete;
}

void Metadata::learn_racks(TopicInfo& topic, std::size_t partition,
                           const std::vector<std::int32_t>& replicas) const {
  if (options_.machine != Machine::kConsumer || (racks_.empty() && topic.racks.empty())) return;
  topic.racks.resize(topic.partitions.size());
  topic.racks_from.resize(topic.partitions.size());
  std::uint64_t from = fold(racks_hash_, replicas.size());
  for (const std::int32_t replica : replicas)
    from = fold(from, static_cast<std::uint64_t>(replica));
  if (std::exchange(topic.racks_from[partition], from) == from) return;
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

void Metadata::learn_leader(const std::string& topic, PartitionIndex partition, NodeId leader,
                            LeaderEpoch epoch) {
  if (!std::binary_search(brokers_.begin(), brokers_.end(), leader)) return;
  if (find(topic, partition) == nullptr || epoch.value() < 0) return;
  PartitionInfo& known = entry(topic).partitions[static_cast<std::size_t>(partition.value())];
  if (known.leader_epoch && epoch <= *known.leader_epoch) return;
  known.leader = leader;
  known.leader_epoch = epoch;
  ++version_;
}

void Metadata::learn_epoch(const std::string& topic, PartitionIndex partition, LeaderEpoch epoch) {
  const PartitionInfo* known = find(topic, partition);
  if (known == nullptr || !known->leader_epoch || epoch <= *known->leader_epoch) return;
  entry(topic).partitions[static_cast<std::size_t>(partition.value())] = {std::nullopt, epoch};
  ++version_;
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
  visit(v, "in flight", in_flight_.has_value());
  visit(v, "asked again", asked_again_);
  visit(v, "failures", failures_);
  visit(v, "repeats", repeats_);
  visit(v, "trying since", trying_since_);
  visit(v, "allowed at", allowed_at_);
  visit(v, "refreshed at", refreshed_at_);
}

}  // namespace logarium::client
