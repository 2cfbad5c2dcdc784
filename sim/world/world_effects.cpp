// World: performing what a step asked for.

#include <type_traits>
#include <utility>
#include <variant>

#include "engine/base/ensure.hpp"
#include "engine/base/event_hash.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/perform.hpp"
#include "engine/protocol/record_bytes.hpp"
#include "sim/world/world.hpp"

namespace logarium::world {

namespace {

// Size and header around a body, for links with a bandwidth limit; the same in both modes.
constexpr std::int64_t kFrameOverhead = 24;

// Where an action stands in the variant.
template <class A, std::size_t I = 0>
constexpr std::size_t index_of() {
  if constexpr (std::is_same_v<A, std::variant_alternative_t<I, Action>>) {
    return I;
  } else {
    return index_of<A, I + 1>();
  }
}
template <class A>
constexpr std::size_t kIndexOf = index_of<A>();

}  // namespace

// Takes a step's actions (engine/base/perform.hpp) and folds each into the event's hash.
struct World::Performer {
  World& world;
  NodeIndex node;
  std::uint64_t& hash;
  std::optional<note::EndCause> end;

  void send(const Send& effect) {
    hash = absorb(hash, kIndexOf<Send>);
    world.send(node, effect, hash);
  }
  void file(const FileOp& effect) {
    hash = absorb(hash, kIndexOf<FileOp>);
    hash = absorb(hash, file_op_hash(effect));
    world.at(node).disk.submit(world.now_, effect);
    world.schedule_disk(node);
  }
  void connect(const Connect& effect) {
    hash = absorb(hash, kIndexOf<Connect>);
    hash = absorb(absorb(hash, effect.connection.value()), endpoint_hash(effect.to));
    world.open_connection(node, effect);
  }
  void disconnect(const Disconnect& effect) {
    hash = absorb(hash, kIndexOf<Disconnect>);
    hash = absorb(hash, effect.connection.value());
    if (!world.exchanges_.empty()) world.exchanges_.connection_ended(node, effect.connection);
    world.network_.disconnect(world.scope(), node.value(), effect.connection);
  }
  void answer(const Answer& effect) {
    hash = absorb(hash, kIndexOf<Answer>);
    hash = absorb(hash, effect.command.value());
    hash = absorb(hash, effect.result ? effect.result->hash() : 0);
  }
  void exit(const Exit& effect) {
    hash = absorb(hash, kIndexOf<Exit>);
    hash = absorb(hash, exit_hash(effect));
    end = effect.clean ? note::EndCause::kClean : note::EndCause::kOwnFault;
    if (!effect.clean) world.at(node).gave_up = effect.reason;
  }
};

std::optional<note::EndCause> World::perform(NodeIndex node, const Effects& effects,
                                             std::uint64_t& hash) {
  Performer performer{*this, node, hash, std::nullopt};
  logarium::perform(effects, performer);
  return performer.end;
}

void World::send(NodeIndex node, const Send& effect, std::uint64_t& hash) {
  ENSURE(effect.frame.body != nullptr);
  if (!selects() && exchanges_.empty())
    return transmit(node, effect.connection, {effect.frame}, hash);
  if (effect.frame.body->direction() == Message::Direction::kRequest) {
    send_request(node, effect, hash);
  } else {
    send_response(node, effect, hash);
  }
}

void World::transmit(NodeIndex node, ConnectionId connection, const Exchange& exchange,
                     std::uint64_t& hash) {
  const Frame& sent = exchange.message;
  ++counters_.messages;
  std::int64_t bytes = 0;
  if (network_.measured(node.value(), connection)) {
    bytes = static_cast<std::int64_t>(sent.body->encoded_size(sent.api_version)) + kFrameOverhead;
    if (options_.record_weight > 1) {
      bytes += (options_.record_weight - 1) * protocol::record_bytes(*sent.body, internal_topics_);
    }
  }
  hash = absorb(hash, connection.value());
  if (options_.wire == nullptr) {
    counters_.message_bytes += static_cast<std::uint64_t>(bytes);
    const std::uint64_t frame = frame_hash(sent);
    hash = absorb(hash, frame);
    network_.send(scope(), node.value(), connection, exchange, frame, bytes);
    return;
  }
  scratch_.wire.clear();
  const Result<Frame> decoded = options_.wire->round_trip(sent, scratch_.wire);
  if (!decoded) {
    failure_ = EnsureReport{counters_.events, now_, node, "wire: " + decoded.error().message};
    return;
  }
  counters_.message_bytes += scratch_.wire.size();
  const std::uint64_t frame = frame_hash(decoded.value());
  hash = absorb(hash, frame);
  const Exchange arrives{decoded.value(), exchange.request, exchange.sender, exchange.ends,
                         exchange.claimed_by};
  network_.send(scope(), node.value(), connection, arrives, frame, bytes);
}

void World::open_connection(NodeIndex node, const Connect& effect) {
  Process& process = at(node);
  const auto address = by_address_.find(effect.to);
  // No machine has the address any more, so the node's own timeout ends the attempt.
  process.tried_old_address = address != by_address_.end() && !address->second;
  if (process.tried_old_address) return;
  const std::optional<NodeIndex> target =
      address == by_address_.end() ? find(effect.to.host) : address->second;
  if (!target) {
    Network::refuse(scope(), node.value(), process.incarnation, effect.connection);
    return;
  }
  network_.connect(scope(), node.value(), process.incarnation, effect.connection, target->value(),
                   effect.principal);
}

void World::schedule_disk(NodeIndex node) {
  while (const auto due = at(node).disk.begin(now_, fault_counts_)) schedule_disk_at(node, *due);
}

void World::schedule_disk_at(NodeIndex node, Disk::Due due) {
  Pending& pending = scheduler_.push(due.at);
  pending.kind = PendingKind::kDisk;
  pending.node = node.value();
  pending.generation = due.ticket;
}

}  // namespace logarium::world
