#include "sim/run/rest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/base/note_values.hpp"
#include "engine/client/client_node.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/replica/manager.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/names.hpp"
#include "sim/checkers/unavailability.hpp"
#include "sim/run/groups.hpp"
#include "sim/run/transactions.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/consumer_application.hpp"
#include "sim/workload/history.hpp"

namespace logarium::run {
namespace {

using checkers::ClusterState;
using checkers::PartitionState;
using checkers::ReplicaState;

constexpr std::size_t kCommitsInFlightMax = 64;

std::string name_of(const PartitionState& partition, const scenario::Watch& watch) {
  const std::map<Uuid, std::string> names = watch.names();
  const auto topic = names.find(partition.ref.topic);
  return fmt::format("{}-{}", topic == names.end() ? to_string(partition.ref.topic) : topic->second,
                     partition.ref.partition.value());
}

// " (its disk holds 19.6MiB of 20MiB)" when little room is left: what a broker that cannot write
// stops for.
std::string disk_text(const world::World& world, const scenario::Driver& driver,
                      world::NodeIndex server) {
  const std::int64_t capacity = driver.plan().model.disk.capacity.value();
  const std::int64_t used = world.files(server).used_bytes();
  if (used < capacity / 10 * 9) return {};
  return fmt::format(" (its disk holds {} of {} bytes)", used, capacity);
}

// A quorum that alone was healed may leave servers down for ever.
std::string servers_missing(const world::World& world, const scenario::Driver& driver,
                            const ClusterState& state) {
  if (driver.plan().heal == scenario::HealKind::kQuorum) return {};
  for (const world::NodeIndex server : driver.roster().servers) {
    if (world.state(server) != world::ProcessState::kUp) {
      const std::string& why = world.gave_up(server);
      const bool rotten = !why.empty() && state.node(server).rotten;
      return fmt::format("{} is not running{}{}{}{}", world.name(server), why.empty() ? "" : ": ",
                         why, disk_text(world, driver, server),
                         rotten ? "; bits have flipped on its disk" : "");
    }
    if (world.starting(server)) return world.name(server) + " is still starting";
    const note::BrokerState now = state.node(server).broker_state;
    if (now == note::BrokerState::kPendingControlledShutdown ||
        now == note::BrokerState::kShuttingDown)
      return world.name(server) + " is still shutting down";
  }
  for (const world::NodeIndex broker : driver.roster().brokers) {
    if (state.node(broker).fenced) return world.name(broker) + " is fenced";
  }
  return {};
}

// With acks=0 a send ends long before its record is stored or lost.
bool has_writes_under_way(const world::World& world, const scenario::Driver& driver,
                          world::NodeIndex client) {
  const auto* setup = dynamic_cast<const client::ClientSetup*>(world.setup(client).get());
  const ProducerConfig* config = setup == nullptr ? nullptr : setup->producer_config();
  if (config == nullptr || config->acks_number() != 0) return false;
  // A copier always has a fetch under way.
  const bool only_writes = std::holds_alternative<ProducerConfig>(setup->config);
  return std::ranges::any_of(driver.roster().brokers, [&](world::NodeIndex broker) {
    const world::Obstacle obstacle =
        only_writes ? world.obstacle(client, broker) : world::Obstacle::kNone;
    const server::ServerNode* server = checkers::server_at(world, broker);
    return world.saturated(client, broker) || obstacle == world::Obstacle::kDelay ||
           obstacle == world::Obstacle::kRetransmission ||
           (server != nullptr &&
            server->queued_writes(config->client.client_id) != rpc::Queue::kEmpty);
  });
}

std::string clients_missing(const world::World& world, const scenario::Driver& driver) {
  for (const world::NodeIndex client : driver.roster().clients) {
    if (driver.starts_later(world, client)) return world.name(client) + " has not started yet";
    const workload::Application* application = world.application(client);
    const workload::History* history = application ? application->history() : nullptr;
    if (history != nullptr && history->unended() > 0) {
      return fmt::format(
          "{} waits for the outcome of {} records", world.name(client),
          static_cast<std::int64_t>(history->unended()) * driver.plan().model.sample);
    }
  }
  return {};
}

// Members commit their offsets again and again, also when they read nothing. If that is frequent,
// the followers never catch up with the last commit, so they need only have the older ones.
Offset expected_end(const world::World& world, const PartitionState& partition,
                    const ReplicaState& leader) {
  if (partition.promise.name != coordinator::kOffsetsTopic ||
      world.now() - leader.written >= RestWatch::kQuiet)
    return leader.log_end;
  const std::optional<AutoCommits> commits = auto_commits(world);
  // Members may commit in turn, so together they can be frequent although each is not.
  if (!commits || commits->shortest.ns / commits->members >= RestWatch::kQuiet.ns)
    return leader.log_end;
  const auto in_flight = commits->shortest < RestWatch::kQuiet
                             ? kCommitsInFlightMax
                             : static_cast<std::size_t>(commits->members);
  const std::size_t recent = std::min({leader.entries.size(), in_flight, kCommitsInFlightMax});
  return recent == 0 ? leader.log_end : leader.entries[leader.entries.size() - recent].base;
}

// Replicas fetch in bursts, so at any one look the rate may be within the limit.
std::string_view throttle_text(const world::World& world, const PartitionState& partition,
                               RestWatch::Throttled& throttled) {
  constexpr Duration kLately = seconds(30);
  const auto throttles = [&](const ReplicaState& replica) {
    const server::ServerNode* server = checkers::server_at(world, replica.node);
    return server != nullptr && server->replicas() != nullptr &&
           server->replicas()->throttles(partition.ref, world.clock(replica.node).monotonic);
  };
  if (std::ranges::any_of(partition.states, throttles)) throttled[partition.ref] = world.now();
  return throttled.contains(partition.ref) && world.now() - throttled.at(partition.ref) < kLately
             ? ", and the topic's replication is throttled"
             : "";
}

enum class Replicas : std::uint8_t { kInSync, kAll };
std::string partition_missing(const ClusterState& state, const world::World& world,
                              const PartitionState& partition, Replicas wanted, bool is_written,
                              RestWatch::Throttled& throttled) {
  if (!partition.leader || partition.leader->value() < 0) return "it has no leader";
  const ReplicaState* leader = partition.replica(*partition.leader);
  if (leader == nullptr || !partition.legitimate(*leader)) return "its leader is not active";
  const Offset expected = expected_end(world, partition, *leader);
  for (const NodeId id : partition.replicas) {
    const ReplicaState* replica = partition.replica(id);
    if (!partition.in(partition.isr, id)) {
      const bool stuck = replica != nullptr &&
                         checkers::kept_out_by_rot(state, world, partition, *leader, *replica);
      if (wanted == Replicas::kAll && !stuck)
        return fmt::format("the replica on {} is not in the ISR{}", checkers::name_of(id),
                           throttle_text(world, partition, throttled));
      continue;
    }
    if (replica == nullptr || !partition.current(*replica))
      return "a replica is offline or in a different leader epoch";
    if (is_written) continue;
    const auto lacks = [&](Offset offset) { return offset < expected || offset > leader->log_end; };
    if (lacks(replica->log_end)) return "a replica has not caught up";
    if (!lacks(replica->high_watermark)) continue;
    return lacks(leader->high_watermark)
               ? fmt::format("its last records are not committed; the ISR is {}",
                             checkers::members_text(partition.replicas, partition.isr))
               : "a replica's high watermark is not at the log end";
  }
  return {};
}

// A quorum leader that all servers know.
std::string quorum_missing(const scenario::Driver& driver, const ClusterState& state) {
  if (driver.plan().heal == scenario::HealKind::kQuorum) return {};
  const checkers::NodeState* leader = nullptr;
  for (const checkers::NodeState& node : state.nodes()) {
    if (node.controls() && (leader == nullptr || node.quorum_epoch > leader->quorum_epoch))
      leader = &node;
  }
  const bool kraft = !state.has_zookeeper();
  if (!kraft && std::none_of(state.nodes().begin(), state.nodes().end(),
                             [](const auto& node) { return node.leads_ensemble; })) {
    return "ZooKeeper has no leader";
  }
  if (leader == nullptr)
    return kraft ? "the metadata quorum has no leader" : "there is no controller";
  for (const checkers::NodeState& node : state.nodes()) {
    if (!(node.is_broker() || node.votes()) || !node.up || &node == leader) continue;
    if (node.quorum_epoch == leader->quorum_epoch && node.quorum_leader == leader->id) continue;
    return fmt::format("node {} does not know the {}", node.id.value(),
                       kraft ? "quorum's leader" : "controller");
  }
  return {};
}

// Whether the partition has no leader and faults explain that it can have none. The budget leaves
// out the faults that could do it.
bool unavailable(const world::World& world, const scenario::Driver& driver,
                 const ClusterState& state, const PartitionState& partition) {
  if (driver.plan().model.budget == scenario::BudgetKind::kKeep) return false;
  return explained_unavailability(state, world, partition).has_value();
}

// What was deleted is gone.
std::string deletions_missing(const scenario::Driver& driver, const ClusterState& state) {
  if (driver.plan().heal == scenario::HealKind::kQuorum) return {};
  for (const PartitionState& partition : state.partitions()) {
    if (!partition.deleted) continue;
    for (const ReplicaState& replica : partition.states) {
      if (!replica.open || !state.node(replica.node).up) continue;
      return name_of(partition, driver.watch()) + ": a replica of the deleted topic still exists";
    }
  }
  return {};
}

// A group that is still at work writes to the internal topics and to those of its outputs, so their
// followers may be behind.
std::string partitions_missing(const world::World& world, const scenario::Driver& driver,
                               const ClusterState& state, bool groups_work,
                               RestWatch::Throttled& throttled) {
  const bool all = driver.plan().heal == scenario::HealKind::kAll;
  for (const PartitionState& partition : state.partitions()) {
    if (partition.deleted || partition.ref == kMetadataPartition || partition.replicas.empty()) {
      continue;
    }
    const std::string& topic = partition.promise.name;
    const auto copies_to = [&topic](const scenario::Client& one) {
      return !one.group.empty() && one.topic == topic;
    };
    const bool is_written =
        groups_work && (metadata::is_internal(topic) ||
                        std::ranges::any_of(driver.plan().model.clients, copies_to));
    const std::string missing = partition_missing(
        state, world, partition, all ? Replicas::kAll : Replicas::kInSync, is_written, throttled);
    if (!missing.empty() && unavailable(world, driver, state, partition)) continue;
    if (!missing.empty()) {
      const auto explained = explained_unavailability(state, world, partition);
      return fmt::format("{}: {}{}", name_of(partition, driver.watch()), missing,
                         explained ? ": " + explained->explanation : "");
    }
    const ReplicaState& leader = *partition.replica(*partition.leader);
    if (all && checkers::isr_change_in_flight(world, partition.ref, leader.node)) {
      return name_of(partition, driver.watch()) + ": an ISR change has no response";
    }
  }
  return {};
}

const PartitionState* find_partition(const ClusterState& state, const scenario::Driver& driver,
                                     const TopicPartition& wanted) {
  const std::optional<Uuid> topic = driver.watch().topic_id(wanted.topic);
  return topic ? state.find({*topic, wanted.partition}) : nullptr;
}

// A partition with records that the consumer is to read and in which it has not found its place,
// so that it is not among the partition's readers yet.
std::string places_missing(const world::World& world, const scenario::Driver& driver,
                           const ClusterState& state, const Excused& excused) {
  for (const world::NodeIndex client : driver.roster().clients) {
    if (world.state(client) != world::ProcessState::kUp) continue;
    const auto* consumer =
        dynamic_cast<const workload::ConsumerApplication*>(world.application(client));
    if (consumer == nullptr) continue;
    for (const TopicPartition& wanted : consumer->partitions()) {
      const PartitionState* partition = find_partition(state, driver, wanted);
      if (partition == nullptr || partition->deleted || partition->ghost_end.value() == 0) continue;
      if (excused(*partition)) continue;
      const std::vector<checkers::Reader>& readers = partition->readers;
      if (std::any_of(readers.begin(), readers.end(),
                      [&](const checkers::Reader& reader) { return reader.node == client; })) {
        continue;
      }
      return fmt::format("{} has not begun to read {}", world.name(client),
                         name_of(*partition, driver.watch()));
    }
  }
  return {};
}

// Who reads a partition has read all of it. (A quorum that alone was healed may leave consumers
// without the leader.)
std::string reads_missing(const world::World& world, const scenario::Driver& driver,
                          const ClusterState& state, const Excused& excused) {
  if (driver.plan().heal == scenario::HealKind::kQuorum) return {};
  for (const PartitionState& partition : state.partitions()) {
    if (partition.deleted || partition.replicas.empty() || excused(partition)) continue;
    for (const checkers::Reader& reader : partition.readers) {
      const bool diverged = partition.has_diverged(reader.node);
      if ((reader.next == partition.ghost_end && !diverged) || is_member(world, reader.node))
        continue;
      if (world.state(reader.node) != world::ProcessState::kUp) continue;
      if (world.application(reader.node) == nullptr) continue;  // a real client
      if (makes_transfers(world, reader.node)) continue;
      const std::string_view lost = no_position_text(world, reader.node, partition.ref);
      if ((reader.next > partition.ghost_end || diverged) && lost.empty()) {
        return fmt::format("{} has not learned that {} was truncated", world.name(reader.node),
                           name_of(partition, driver.watch()));
      }
      // Markers and aborted records are passed without being given out.
      if (lost.empty() && has_read(world, reader.node, partition)) continue;
      return fmt::format("{} has not read {} to its end{}{}", world.name(reader.node),
                         name_of(partition, driver.watch()),
                         rot_text(state, world, partition, reader.next), lost);
    }
  }
  return places_missing(world, driver, state, excused);
}

bool is_limited(const scenario::Driver& driver, std::string_view count) {
  return std::ranges::any_of(driver.plan().model.expect.at_most, [count](const auto& one) {
    const auto name = scenario::parse_count_name(one.first);
    return name && name.value().count->name == count;
  });
}

// A limit on lag is about committed offsets, so the next automatic commit is awaited if it comes
// before the deadline.
bool awaits_commit(const world::World& world, const scenario::Driver& driver, Instant last_read) {
  const std::optional<AutoCommits> commits =
      is_limited(driver, "lag") ? auto_commits(world) : std::nullopt;
  if (!commits) return false;
  const Instant committed = last_read + commits->longest + RestWatch::kQuiet;
  return world.now() < committed &&
         (!driver.deadline() || committed + RestWatch::kQuiet < *driver.deadline());
}

// A limit on stalled offset commits is not met while a stall that may exceed it goes on.
std::string commits_missing(const world::World& world, const scenario::Driver& driver,
                            const history::History& history) {
  std::int64_t limit = -1;
  for (const auto& [text, most] : driver.plan().model.expect.at_most) {
    if (text.starts_with("seconds without offset commits")) limit = std::max(limit, most);
  }
  if (limit < 0) return {};
  const Duration retry = auto_commits(world).value_or(AutoCommits{}).longest + history::kStall;
  for (const auto& [who, waiter] : history.commit_waiters()) {
    const world::NodeIndex client(who.client);
    if (!is_member(world, client) || world.state(client) != world::ProcessState::kUp) continue;
    if (!waiter.waited_after(world.now() - retry) ||
        world.now() - waiter.last_success() <= history::kStall)
      continue;
    Duration total;
    for (const history::Period& one : waiter.periods(world.now())) total = total + one.length();
    if (total.whole_ms() / 1000 <= limit) return world.name(client) + " waits for an offset commit";
  }
  return {};
}

}  // namespace

std::string unread_without_loss(const world::World& world, const scenario::Driver& driver,
                                const ClusterState& state) {
  if (driver.plan().heal == scenario::HealKind::kQuorum) return {};
  if (state.removed().took_anything()) return {};
  std::set<std::string> damaged, groups;  // topics, and their readers
  for (const PartitionState& one : state.partitions()) {
    if (std::ranges::all_of(one.cuts, &checkers::GhostCut::took_nothing) && !one.misled() &&
        !unavailable(world, driver, state, one))
      continue;
    if (one.ref == kMetadataPartition || metadata::is_internal(one.promise.name)) return {};
    damaged.insert(one.promise.name);
  }
  // A client that is stuck in one of its topics may hold up the others.
  for (std::size_t known = 0; std::exchange(known, damaged.size()) < damaged.size();) {
    for (const scenario::Client& client : driver.plan().model.clients) {
      std::vector<std::string> topics = client.topics;
      if (!client.topic.empty()) topics.push_back(client.topic);
      if (std::ranges::none_of(topics, [&](const auto& one) { return damaged.contains(one); }))
        continue;
      damaged.insert(topics.begin(), topics.end());
      groups.insert(client.group);
    }
  }
  const Excused excused = [&](const PartitionState& one) {
    return damaged.contains(one.promise.name);
  };
  const std::string unread = reads_missing(world, driver, state, excused);
  return unread.empty() ? groups_missing(world, driver, state, excused, groups) : unread;
}

bool RestWatch::look(const world::World& world, const scenario::Driver& driver,
                     const ClusterState& state, const history::History& history) {
  // A look visits every partition, so large clusters get fewer.
  constexpr Duration kPerPartition = microseconds(50);
  const Instant next =
      world.now() + std::max(kInterval, kPerPartition * std::ssize(state.partitions()));
  // The look that confirms the end of a run may see a commit that has only just begun.
  const bool confirms = std::exchange(next_look_, next) == next && missing_.empty();
  const checkers::Counts& counts = state.counts();
  const std::uint64_t traffic = counts.acked + counts.unanswered + counts.failed + counts.consumed;
  bool idle = traffic == traffic_ && changes_;
  if (traffic != traffic_) busy_until_ = world.now() + kQuiet;
  traffic_ = traffic;
  const std::uint64_t changes =
      counts.elections + counts.leader_changes + counts.isr_changes + counts.fenced + counts.resets;
  idle = idle && changes == changes_;
  if (changes_ && changes != changes_) unsettled_until_ = world.now() + kSettled;
  changes_ = changes;
  const Excused excused = [&](const PartitionState& one) {
    return unavailable(world, driver, state, one);
  };
  std::string lag = groups_missing(world, driver, state, excused);
  lags_ = !lag.empty();
  if (lags_) lagging_until_ = world.now();
  if (driver.plan().heal == scenario::HealKind::kQuorum && !is_limited(driver, "lag drain time") &&
      driver.plan().model.expect.outputs.empty())
    lag.clear();
  missing_ = servers_missing(world, driver, state);
  if (missing_.empty()) missing_ = quorum_missing(driver, state);
  if (missing_.empty())
    missing_ = partitions_missing(world, driver, state, !lag.empty(), throttled_);
  if (missing_.empty()) missing_ = deletions_missing(driver, state);
  if (missing_.empty()) missing_ = transactions_missing(world, driver, state);
  if (missing_.empty()) missing_ = reads_missing(world, driver, state, excused);
  if (missing_.empty()) missing_ = lag;
  const bool all_healed = driver.plan().heal == scenario::HealKind::kAll;
  // A corrupt header may give any replica or consumer a position that no leader ever had.
  const bool misled = std::ranges::any_of(state.partitions(), &PartitionState::misled);
  chatter_.look(world, idle && all_healed && !misled && missing_.empty());
  if (missing_.empty()) missing_ = clients_missing(world, driver);
  const auto still_writes = [&](world::NodeIndex one) {
    return has_writes_under_way(world, driver, one);
  };
  if (counts.unanswered > 0 && std::ranges::any_of(driver.roster().clients, still_writes))
    busy_until_ = world.now() + kQuiet;
  if (missing_.empty() && busy_until_ > world.now()) missing_ = "records are still in flight";
  if (missing_.empty() && unsettled_until_ > world.now()) {
    missing_ = "leaders or ISRs changed recently";
  }
  if (missing_.empty() &&
      (awaits_commit(world, driver, busy_until_) || awaits_commit(world, driver, lagging_until_)))
    missing_ = "an automatic commit is still to come";
  if (missing_.empty() && !confirms) missing_ = commits_missing(world, driver, history);
  if (missing_.empty()) missing_ = chatter_.text();
  if (std::ranges::any_of(driver.roster().servers, [&](auto one) { return world.starting(one); }))
    slow_until_ = world.now();
  const world::World::Behind behind = world.most_behind();
  if (behind.by > kBehind) {
    slow_until_ = world.now();
    missing_ += (missing_.empty() ? "overloaded: " : "; overloaded: ") + behind.text;
  }
  return missing_.empty();
}

}  // namespace logarium::run
