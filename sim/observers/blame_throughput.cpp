// Blame: what limits a producer, consumer or follower whose requests all succeed.
#include <algorithm>
#include <optional>
#include <vector>

#include "engine/client/client_node.hpp"
#include "sim/observers/blame.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::run {
namespace {

// A party flows if it has made progress within this time.
constexpr Duration kFlowing = history::kStall / 2;

Advice larger(std::string_view setting, Advice::Scope scope, std::int64_t value,
              std::int64_t least = 0) {
  return {setting, scope, value, std::max(8 * value, least)};
}

struct FetchLimit {
  std::string_view setting;
  Advice::Scope scope;
  std::int64_t bytes;
  std::int64_t times = 1;  // in one response
};

// The limit that decides the size of a response. None does if another one is about as low.
Advice lowest(std::vector<FetchLimit> limits) {
  const auto total = [](const FetchLimit& one) { return one.bytes * one.times; };
  std::ranges::stable_sort(limits, {}, total);
  if (2 * total(limits[1]) < 3 * total(limits[0])) return {};
  return larger(limits[0].setting, limits[0].scope, limits[0].bytes, 1 << 20);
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

std::optional<Cause> Blame::write_limit(history::WriterId id,
                                        const PartitionState& partition) const {
  using Window = client::Blocker::Window;
  constexpr auto kClient = Advice::Scope::kClient;
  const NodeIndex client(history_.writers()[id].client);
  const client::ClientNode* node = library(client);
  const auto& waiters = history_.partitions().at(partition.ref).waiters;
  if (node == nullptr || !waiters.contains(id)) return std::nullopt;
  const history::Waiter& waiter = waiters.at(id);
  const Instant now = scene_.world.now();
  const Window window =
      node->write_blocker(partition.ref, scene_.world.clock(client).monotonic).window;
  // Partitions take turns in full requests, so each may wait for long.
  const bool flows = now - waiter.last_success() < kFlowing || window == Window::kRequestSize;
  if (!flows || now - waiter.last_succeeded_since() <= history::kStall) return std::nullopt;
  const std::optional<NodeIndex> leader = leader_of(partition);
  if (leader && scene_.world.saturated(client, *leader)) return Cause{Why::kBandwidth, leader};
  const ProducerConfig& config = *node->setup()->producer_config();
  if (config.acks_number() == 0) {
    const std::int64_t bytes = config.send_buffer_bytes;
    return Cause{Why::kSendBuffer, leader,
                 bytes > 0 ? larger("send.buffer.bytes", kClient, bytes) : Advice{}};
  }
  if (window == Window::kRequestSize)
    return Cause{Why::kRequestSize, leader,
                 larger("max.request.size", kClient, config.max_request_size)};
  if (window == Window::kBufferMemory)
    return Cause{Why::kBufferSize, leader, larger("buffer.memory", kClient, config.buffer_memory)};
  Advice advice = larger("batch.size", kClient, config.batch_size);
  advice.other = std::min(advice.other, config.buffer_memory / 2);
  return Cause{Why::kRoundTrips, leader, advice.other > advice.value ? advice : Advice{}};
}

Cause Blame::of_backlog(history::ReaderId id, PartitionRef ref, const Cause& cause) const {
  const std::optional<NodeIndex> client = owner_of(history_.readers()[id], ref);
  const ConsumerConfig* config = client ? consumer_config(*client) : nullptr;
  if (config == nullptr || (cause.why != Why::kBusy && cause.why != Why::kFetchWait)) return cause;
  const std::int64_t sample = scene_.driver.plan().model.sample;
  if (cause.why == Why::kBusy) {
    const auto* member = member_application(*client);
    if (member == nullptr) return cause;
    const auto& [records, work, whole] = member->last_cycle();
    if (records < config->max_poll_records || work * 2 >= whole) return cause;
    return {Why::kPollSize,
            {},
            larger("max.poll.records", Advice::Scope::kClient, sample * config->max_poll_records)};
  }
  // A broker holds no fetch while it has records, so the reader waits for one on its way.
  const bool flows = scene_.world.now() - *history_.reading(id, ref)->waiting < kFlowing;
  if (!flows || !cause.advice.setting.empty() || !cause.node) return cause;
  if (scene_.world.saturated(*cause.node, *client)) return {Why::kBandwidth, cause.node};
  const client::Blocker blocker =
      library(*client)->read_blocker(ref, scene_.world.clock(*client).monotonic);
  return {
      Why::kFetchSize, cause.node,
      lowest({{"max.partition.fetch.bytes", Advice::Scope::kClient,
               sample * config->max_partition_fetch_bytes, blocker.fetched_together},
              {"fetch.max.bytes", Advice::Scope::kClient, sample * config->fetch_max_bytes},
              {"fetch.max.bytes", Advice::Scope::kBroker, sample * brokers().fetch_max_bytes}})};
}

Cause Blame::of_replication(PartitionRef ref) const {
  Cause cause = of_high_watermark(ref);
  const std::optional<Instant>& since = history_.partitions().at(ref).unreplicated_since;
  const bool healthy = cause.why == Why::kUnknown || cause.why == Why::kFollower;
  if (!since || scene_.world.now() - *since >= kFlowing || !healthy ||
      !cause.advice.setting.empty())
    return cause;
  const PartitionState* partition = scene_.state.find(ref);
  cause.node =
      partition == nullptr || partition->deleted ? std::nullopt : last_follower(*partition);
  if (!cause.node) return {};
  if (scene_.world.saturated(*leader_of(*partition), *cause.node))
    return {Why::kBandwidth, cause.node};
  const std::int64_t sample = scene_.driver.plan().model.sample;
  return {Why::kReplicaFetchSize, cause.node,
          lowest({{"replica.fetch.max.bytes", Advice::Scope::kBroker,
                   sample * brokers().replica_fetch_max_bytes},
                  {"replica.fetch.response.max.bytes", Advice::Scope::kBroker,
                   sample * brokers().replica_fetch_response_max_bytes}})};
}

}  // namespace logarium::run
