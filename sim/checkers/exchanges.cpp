#include "sim/checkers/exchanges.hpp"

#include <algorithm>
#include <bit>
#include <cstdlib>

#include "engine/coordinator/state_topic.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/fuzz/fuzzer.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Null unless the event brings a request that is followed.
const Received* followed_request(const ClusterState& state, const world::World& world,
                                 const world::EventView& event) {
  const auto* received = std::get_if<Received>(event.input);
  if (received == nullptr || opened_by_node(received->connection) || received->injected_error)
    return nullptr;
  const Message& message = *received->frame.body;
  const auto api = static_cast<protocol::ApiKey>(message.api_key());
  if (api == protocol::ApiKey::kFetch || api == protocol::ApiKey::kProduce) {
    const bool fuzzed = state.has_fuzzers() && event.origin.node < world.size() &&
                        dynamic_cast<const fuzz::Fuzzer*>(
                            world.application(NodeIndex(event.origin.node))) != nullptr;
    if (!fuzzed) return nullptr;
  }
  return message.direction() == Message::Direction::kRequest ? received : nullptr;
}

// Kafka's choice, by Java's hash of the UTF-16 text. Text that is not UTF-8 is left to the engine.
PartitionIndex home_index(const std::string& key, std::int32_t count) {
  std::uint32_t hash = 0, point = 0;
  int missing = 0;  // bytes of the present character
  for (const char one : key) {
    const auto byte = static_cast<std::uint8_t>(one);
    const int ones = std::countl_one(byte);
    if (ones > 4 || (ones == 1) != (missing > 0)) return coordinator::partition_for(key, count);
    point = (ones == 1 ? point * 64 : 0) + (byte & (0x7fU >> ones));
    missing = ones == 1 ? missing - 1 : std::max(ones - 1, 0);
    if (missing > 0) continue;
    if (point > 0xffff) hash = hash * 31 + 0xd7c0 + point / 1024, point = 0xdc00 + point % 1024;
    hash = hash * 31 + point;
  }
  if (missing > 0) return coordinator::partition_for(key, count);
  return PartitionIndex(hash == 0x80000000U ? 0
                                            : std::abs(static_cast<std::int32_t>(hash)) % count);
}

}  // namespace

LogPosition LogPosition::of(const replica::Partition& replica) {
  const log::Log& log = replica.log();
  const bool compacted = log.identity().config->compacted && !log.segments().empty();
  return {replica.slot(),
          replica.leader_epoch().value_or(LeaderEpoch(-1)),
          log.log_start(),
          log.last_stable_offset(),
          log.high_watermark(),
          log.pending_end(),
          compacted ? log.size_bytes() - log.segments().active().size : 0};
}

std::optional<ServerStep> ServerStep::of(const ClusterState& state, const world::World& world,
                                         const EventAt& at) {
  const server::ServerNode* server = server_at(world, at.node);
  if (server == nullptr) return std::nullopt;
  return ServerStep{state, world, *server, at};
}

const replica::Partition* ServerStep::replica(PartitionRef ref) const {
  const replica::Manager* manager = server.replicas();
  const replica::Partition* found = manager == nullptr ? nullptr : manager->find(ref);
  return found != nullptr && found->log().ready() && state.find(ref) != nullptr ? found : nullptr;
}

const replica::Partition* ServerStep::replica(const std::string& topic, Uuid id,
                                              std::int32_t partition) const {
  const metadata::ImageRef image = server.image();
  const metadata::Topic* named = id.is_zero() && image != nullptr ? image->topic(topic) : nullptr;
  return replica({named == nullptr ? id : named->id, PartitionIndex(partition)});
}

const replica::Partition* ServerStep::home(std::string_view topic, const std::string& key) const {
  const metadata::ImageRef image = server.image();
  const metadata::Topic* found = image == nullptr ? nullptr : image->topic(std::string(topic));
  const auto count = found == nullptr ? 0 : static_cast<std::int32_t>(found->partitions.size());
  return count == 0 ? nullptr : replica({found->id, home_index(key, count)});
}

const LogPosition* Exchange::position_on_arrival(const replica::Partition* of) const {
  if (of == nullptr) return nullptr;
  if (response == nullptr) {
    request.logs.insert_or_assign(of->ref(), LogPosition::of(*of));
    return nullptr;
  }
  const auto then = request.logs.find(of->ref());
  if (then == request.logs.end()) return nullptr;
  const bool only_grew =
      then->second.slot == of->slot() && then->second.epoch == of->leader_epoch() &&
      (of->leader() != nullptr || then->second.pending_end == of->log().pending_end());
  return only_grew ? &then->second : nullptr;
}

void Exchanges::hear(const ClusterState& state, const world::World& world,
                     const world::EventView& event,
                     const std::function<void(const Exchange&)>& take) {
  OpenRequests& open = open_[event.node.value()];
  const auto this_step = [&] {
    return ServerStep::of(state, world, {event.number, event.time, event.node, event.node_now});
  };
  if (const Received* received = followed_request(state, world, event)) {
    const std::optional<ServerStep> step = this_step();
    if (step && !step->server.has_queued_requests(received->connection))
      take({*step, open[received->connection] = {received->frame, event.number}});
  }
  if (open.empty()) return;
  if (std::get_if<Started>(event.input) != nullptr) open.clear();
  if (const auto* closed = std::get_if<Disconnected>(event.input)) open.erase(closed->connection);
  for (const Action& action : event.effects->actions) {
    if (const auto* closed = std::get_if<Disconnect>(&action)) open.erase(closed->connection);
    const auto* sent = std::get_if<Send>(&action);
    if (sent == nullptr) continue;
    const auto one = open.extract(sent->connection);
    // With acks=0 a request gets no response.
    if (!one || one.mapped().frame.correlation_id != sent->frame.correlation_id ||
        one.mapped().frame.body->api_key() != sent->frame.body->api_key())
      continue;
    if (const std::optional<ServerStep> step = this_step())
      take({*step, one.mapped(), sent->frame.body.get()});
  }
}

}  // namespace logarium::checkers
