// Blame: what limits a producer, consumer or follower whose requests all succeed.
#include <algorithm>
#include <optional>
#include <vector>

#include "engine/client/client_node.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::run {
namespace {

// A party flows if it has made progress within this time.
constexpr Duration kFlowing = history::kStall / 2;

Advice larger(std::string_view setting, Advice::Scope scope, std::int64_t value,
              std::int64_t least = 0) {
  return {setting, scope, value, std::max(8 * value, least)};
}

// The limit that decides the size of a response; `each` applies to each of `partitions`. None does
// if another one is about as low.
Advice lowest(const Advice& each, std::int64_t partitions, std::vector<Advice> limits) {
  limits.push_back(each);
  const auto bytes = [&](const Advice& one) { return one.value * (one == each ? partitions : 1); };
  std::ranges::stable_sort(limits, {}, bytes);
  if (2 * bytes(limits[1]) < 3 * bytes(limits[0])) return {};
  return larger(limits[0].setting, limits[0].scope, limits[0].value, 1 << 20);
}

// Whether the records from this offset on may be too many for a fetch of `limit` bytes.
bool may_fill(const replica::Partition* led, Offset from, std::int64_t limit) {
  if (led == nullptr || from < led->log().log_start()) return true;
  const Offset end = led->log_end();
  return from < end && 2 * led->log().bytes_between(from, end, limit).value_or(limit) >= limit;
}

// The follower in the ISR with the shortest log.
std::optional<NodeIndex> last_follower(const checkers::PartitionState& partition) {
  const checkers::ReplicaState* last = nullptr;
  for (const NodeId id : partition.replicas) {
    const checkers::ReplicaState* replica = partition.replica(id);
    if (replica == nullptr || id == partition.leader || !partition.in(partition.isr, id)) continue;
    if (last == nullptr || replica->log_end < last->log_end) last = replica;
  }
  return last == nullptr ? std::nullopt : std::optional(last->node);
}

}  // namespace

// The smaller buffer of the two ends decides, so both may have to grow.
Cause Blame::with_buffers(Cause cause, NodeIndex client, NodeIndex broker,
                          Message::Direction way) const {
  using world::window_of;
  const bool sends = way == Message::Direction::kRequest;
  const auto &near = scene_.world.buffers(client).opened,
             &far = scene_.world.buffers(broker).accepted;
  const Advice own =
      sends ? Advice{"send.buffer.bytes", Advice::Scope::kClient, near.send}
      : cause.peer
          ? Advice{"replica.socket.receive.buffer.bytes", Advice::Scope::kBroker, near.receive}
          : Advice{"receive.buffer.bytes", Advice::Scope::kClient, near.receive};
  const Advice served{sends ? "socket.receive.buffer.bytes" : "socket.send.buffer.bytes",
                      Advice::Scope::kBroker, sends ? far.receive : far.send};
  if (scene_.world.window_use(client, broker, way) == world::WindowUse::kNoWindow) {
    if (own.value > 0) cause.advice = larger(own.setting, own.scope, own.value);
    return cause;
  }
  const std::int64_t least = std::min(window_of(own.value), window_of(served.value));
  const std::int64_t wanted = std::clamp<std::int64_t>(8 * least, 1 << 20, INT32_MAX);
  // The buffers of a real client are not known.
  const bool grows = window_of(own.value) < wanted && (cause.peer || library(client) != nullptr);
  const bool broker_grows = window_of(served.value) < wanted;
  if (!grows && !broker_grows) return cause;
  cause.advice = grows ? own : served;
  cause.advice.other = wanted;
  if (grows && broker_grows) {
    cause.advice.partner = served.setting;
    cause.advice.partner_value = served.value;
  }
  return cause;
}

std::optional<Cause> Blame::full_window(NodeIndex client, NodeIndex broker,
                                        Message::Direction way) const {
  if (scene_.world.window_use(client, broker, way) != world::WindowUse::kLimits)
    return std::nullopt;
  const bool follows = scene_.world.kind(client) != world::NodeKind::kClient;
  return with_buffers(follows ? Cause{.why = Why::kTcpWindow, .node = client, .peer = broker}
                              : Cause{Why::kTcpWindow, broker},
                      client, broker, way);
}

// Empty unless the buffer is full although writes flow, and far smaller batches would hold as much.
std::optional<Cause> Blame::sparse_batches(NodeIndex client) const {
  constexpr std::int64_t kOverheadBytes = 200;  // a key, and the headers of record and batch
  const client::ClientNode* node = library(client);
  const scenario::Model& model = scene_.driver.plan().model;
  const auto& clients = scene_.driver.roster().client_of;
  if (node == nullptr || !node->buffer_is_full() || model.sample > 1 || !clients.contains(client))
    return std::nullopt;
  const scenario::Client& own = model.clients[clients.at(client)];
  const std::int64_t size = node->setup()->producer_config()->batch_size;
  std::int64_t needed = ProducerConfig().batch_size;
  if (own.kind != scenario::ClientKind::kProducer || size < 4 * needed) return std::nullopt;
  const auto sent = node->in_flight();
  for (const auto& batch : sent)
    needed =
        std::max<std::int64_t>(needed, batch.records * (own.value_size.value() + kOverheadBytes));
  const auto id = history_.find_writer(client.value(), own.topic);
  if (!id || sent.empty() || size < 4 * needed) return std::nullopt;
  for (const auto& [ref, uid] : node->oldest_records()) {
    const PartitionState* held = scene_.state.find(ref);
    if (held == nullptr || held->deleted || unwritable(held) || silent(client, *leader_of(*held)) ||
        scene_.world.saturated(client, *leader_of(*held)))
      return std::nullopt;
  }
  const auto flows = [&](PartitionRef ref) {
    const auto& all = history_.partitions().at(ref).waiters;
    return all.contains(*id) && scene_.world.now() - all.at(*id).last_success() < kFlowing;
  };
  if (std::ranges::none_of(history_.partitions_of(own.topic), flows)) return std::nullopt;
  return Cause{Why::kSparseBatches, {}, {"batch.size", Advice::Scope::kClient, size, needed}};
}

std::optional<Cause> Blame::write_limit(history::WriterId id,
                                        const PartitionState& partition) const {
  using Window = client::Blocker::Window;
  using enum Message::Direction;
  constexpr auto kClient = Advice::Scope::kClient;
  const NodeIndex client(history_.writers()[id].client);
  const client::ClientNode* node = library(client);
  const auto& waiters = history_.partitions().at(partition.ref).waiters;
  if (node == nullptr || !waiters.contains(id)) return std::nullopt;
  if (auto cause = sparse_batches(client)) return cause;
  const history::Waiter& waiter = waiters.at(id);
  const Instant now = scene_.world.now();
  const client::Blocker blocker =
      node->write_blocker(partition.ref, scene_.world.clock(client).monotonic);
  const Window window = blocker.window;
  // Batches that have queued for delivery.timeout.ms expire in flight, and are stored all the same.
  const bool expires = waiter.failing() && blocker.kind == client::Blocker::Kind::kResponse &&
                       window != Window::kNone &&
                       history_.writers()[id].last_error ==
                           static_cast<std::int16_t>(protocol::ErrorCode::kRequestTimedOut);
  const std::optional<NodeIndex> leader = leader_of(partition);
  const auto flows = [&](PartitionRef ref) {
    const PartitionState* other = scene_.state.find(ref);
    const auto& all = history_.partitions().at(ref).waiters;
    if (other == nullptr || other->leader != partition.leader || !all.contains(id)) return false;
    const checkers::ReplicaState* led = leader ? other->replica(*other->leader) : nullptr;
    return now - all.at(id).last_success() < kFlowing ||
           (expires && led != nullptr && now - led->written < kFlowing);
  };
  if (now - waiter.last_succeeded_since() <= history::kStall) return std::nullopt;
  // Partitions take turns in full requests and in a full buffer, so each may wait for long.
  if (!flows(partition.ref) &&
      ((window != Window::kRequestSize && window != Window::kBufferMemory) ||
       std::ranges::none_of(history_.partitions_of(history_.writers()[id].topic), flows)))
    return std::nullopt;
  if (auto cause = leader ? full_window(client, *leader, kRequest) : std::nullopt) return cause;
  if (leader && scene_.world.saturated(client, *leader)) return Cause{Why::kBandwidth, leader};
  const ProducerConfig& config = *node->setup()->producer_config();
  const auto follower = config.acks_number() < 0 ? awaited_follower(&partition) : std::nullopt;
  const auto flush = leader ? flushing(follower.value_or(*leader), partition.ref) : std::nullopt;
  if (flush && (config.acks_number() == 0 || window == Window::kNone)) return flush;
  if (config.acks_number() == 0 && leader)
    return with_buffers({Why::kSendBuffer, leader}, client, *leader, kRequest);
  if (window == Window::kRequestSize)
    return Cause{Why::kRequestSize, leader,
                 larger("max.request.size", kClient, config.max_request_size)};
  if (window == Window::kBufferMemory)
    return Cause{Why::kBufferSize, leader, larger("buffer.memory", kClient, config.buffer_memory)};
  if (window == Window::kNone) return Cause{Why::kQueuedRequests, leader};
  if (flush) return flush;
  Advice advice = larger("batch.size", kClient, config.batch_size, ProducerConfig().batch_size);
  advice.other = std::min(advice.other, config.buffer_memory / 4);
  // A buffer that is full already must hold the larger batches of all requests in flight.
  if (node->buffer_is_full()) {
    const auto partitions = std::ssize(history_.partitions_of(history_.writers()[id].topic));
    advice.other =
        std::min(advice.other, config.buffer_memory / std::max<std::int64_t>(partitions, 1) /
                                   config.max_in_flight_requests_per_connection);
  }
  // Batches above max.message.bytes would be refused and split.
  if (auto* led = leader ? checkers::partition_at(scene_.world, partition.ref, *leader) : nullptr) {
    const std::int64_t most = led->log().identity().config->max_message_bytes;
    advice.other = most < 2 * advice.value ? 0 : std::min(advice.other, most);
  }
  return Cause{Why::kRoundTrips, leader, advice.other > advice.value ? advice : Advice{}};
}

// As the scenario has it; the nodes of a sampled run have lower limits.
Advice Blame::configured(const char* setting, NodeIndex node) const {
  using scenario::ConfigKind;
  const scenario::Model& model = scene_.driver.plan().model;
  const auto& clients = scene_.driver.roster().client_of;
  const bool consumes = clients.contains(node);
  std::int64_t value = scenario::config_number(
      consumes ? model.clients[clients.at(node)].config : model.cluster.config,
      consumes ? ConfigKind::kConsumer : ConfigKind::kServer, setting);
  for (const scenario::BrokerOverride& own : model.cluster.per_broker) {
    if (scene_.state.server_index(NodeId(static_cast<std::int32_t>(own.broker))) == node)
      value = scenario::config_number(own.config, setting, value);
  }
  return {setting, consumes ? Advice::Scope::kClient : Advice::Scope::kBroker, value};
}

Blame::Lagging Blame::lagging_at(NodeIndex leader, NodeIndex fetcher) const {
  if (!lagging_) {
    const Instant now = scene_.world.now();
    auto& all = lagging_.emplace();
    for (const auto& [ref, partition] : history_.partitions()) {
      const PartitionState* state = partition.listed ? scene_.state.find(ref) : nullptr;
      const std::optional<NodeIndex> from = state == nullptr ? std::nullopt : leader_of(*state);
      const auto add = [&](std::optional<NodeIndex> to, std::optional<Instant> moved) {
        if (!from || !to || !moved) return;
        Lagging& one = all[{*from, *to}];
        one = {one.partitions + 1, one.flows || now - *moved < kFlowing};
      };
      if (partition.uncommitted.oldest(now) > kBehind) add(from, partition.unreplicated_since);
      for (const auto& [id, reading] : partition.readings) {
        if (reading.backlog.oldest(now) > kBehind)
          add(owner_of(history_.readers()[id], ref), reading.waiting);
      }
    }
  }
  const auto found = lagging_->find({leader, fetcher});
  return found == lagging_->end() ? Lagging{} : found->second;
}

// An at-least-once copier reads the same inputs again until their outputs are acknowledged.
std::optional<Cause> Blame::failing_outputs(NodeIndex client) const {
  const workload::CopyHistory* copies = member_application(client)->copy_history();
  if (copies == nullptr || copies->guarantee != workload::Guarantee::kAtLeastOnce)
    return std::nullopt;
  const auto id = history_.find_writer(client.value(), copies->to);
  for (const PartitionRef ref : history_.partitions_of(copies->to)) {
    const auto& waiters = history_.partitions().at(ref).waiters;
    if (!id || !waiters.contains(*id) || !waiters.at(*id).failing() ||
        !waiters.at(*id).waited_after(scene_.world.now() - history::kStall))
      continue;
    Cause cause = in_step(of_write(*id, ref), Cause::Step::kTransaction);
    if (!cause.via) cause.via = ref;
    return cause;
  }
  return std::nullopt;
}

// Empty if the application mostly waits for records, or would get no more from a larger poll.
std::optional<Cause> Blame::poll_limit(NodeIndex client) const {
  const auto* member = member_application(client);
  if (member == nullptr) return std::nullopt;
  if (auto cause = failing_outputs(client)) return cause;
  const auto& [all, between_polls, work, polls, records] = member->time_use();
  // The next fetch travels while the application works, so polls wait only if fetches are slower.
  if (work * 2 >= all)
    return between_polls * 10 > all * 9 ? std::optional(Cause{Why::kBusy}) : std::nullopt;
  if (between_polls * 2 < all || polls == 0) return std::nullopt;
  // Such a wait is no single round trip.
  if (member->copy_history() != nullptr && between_polls - work > kFlowing * polls)
    return Cause{Why::kOwnWrites};
  if (2 * records <= polls * consumer_config(client)->max_poll_records) return std::nullopt;
  const Advice limit = configured("max.poll.records", client);
  return Cause{Why::kPollSize, {}, larger(limit.setting, limit.scope, limit.value)};
}

// The next fetch travels while the application works. That is no wait until it polls again.
bool Blame::works_meanwhile(NodeIndex client, const history::Reading* reading,
                            const Cause& cause) const {
  const bool travels = (cause.why == Why::kSlowNetwork || cause.why == Why::kTcpWindow) &&
                       !cause.peer && cause.step == Cause::Step::kRecords;
  const auto* member = travels ? member_application(client) : nullptr;
  if (member == nullptr || member->idle() || reading == nullptr || !reading->waiting) return false;
  return scene_.world.now() - *reading->waiting <=
         member->poll_gap(scene_.world.clock(client).monotonic);
}

Cause Blame::of_backlog(history::ReaderId id, PartitionRef ref, const Cause& cause) const {
  const std::optional<NodeIndex> client = owner_of(history_.readers()[id], ref);
  // A broker holds no fetch while it has records, so the reader waits for one on its way.
  const bool fetches = cause.why == Why::kFetchWait && cause.advice.setting.empty();
  if (!client || consumer_config(*client) == nullptr || (cause.why != Why::kBusy && !fetches))
    return cause;
  if (auto limit = fetches ? std::nullopt : poll_limit(*client)) return *limit;
  const std::optional<NodeIndex> leader = leader_of(*scene_.state.find(ref));
  const Lagging behind = leader ? lagging_at(*leader, *client) : Lagging{};
  if (!behind.flows) return cause;
  // It may read from a follower.
  const std::optional<NodeId> asked =
      library(*client)->read_blocker(ref, scene_.world.clock(*client).monotonic).node;
  const NodeIndex broker = asked ? scene_.state.server_index(*asked).value_or(*leader) : *leader;
  if (auto full = full_window(*client, broker, Message::Direction::kResponse)) return *full;
  if (scene_.world.saturated(broker, *client)) return {Why::kBandwidth, broker};
  const ConsumerConfig& own = *consumer_config(*client);
  const std::int64_t in_all = std::min(own.fetch_max_bytes, config_of(broker).fetch_max_bytes);
  if (!may_fill(checkers::partition_at(scene_.world, ref, *leader),
                history_.partitions().at(ref).readings.at(id).next,
                std::min(own.max_partition_fetch_bytes, in_all / behind.partitions)))
    return cause;
  return {Why::kFetchSize, broker,
          lowest(configured("max.partition.fetch.bytes", *client), behind.partitions,
                 {configured("fetch.max.bytes", *client), configured("fetch.max.bytes", broker)})};
}

Cause Blame::of_replication(PartitionRef ref) const {
  const Cause cause = of_high_watermark(ref);
  const PartitionState* partition = scene_.state.find(ref);
  if ((cause.why != Why::kUnknown && cause.why != Why::kFollower) ||
      !cause.advice.setting.empty() || partition == nullptr || partition->deleted)
    return cause;
  const std::optional<NodeIndex> leader = leader_of(*partition),
                                 follower = last_follower(*partition);
  if (!leader || !follower || !runs(*follower) || silent(*leader, *follower)) return cause;
  const Lagging behind = lagging_at(*leader, *leader);
  if (!behind.flows) return cause;
  if (auto full = full_window(*follower, *leader, Message::Direction::kResponse)) return *full;
  if (scene_.world.saturated(*leader, *follower)) return slow_link(*leader, *follower, ref);
  return {Why::kReplicaFetchSize, follower,
          lowest(configured("replica.fetch.max.bytes", *follower), behind.partitions,
                 {configured("replica.fetch.response.max.bytes", *follower),
                  configured("fetch.max.bytes", *leader)})};
}

}  // namespace logarium::run
