#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "engine/base/flat_map.hpp"
#include "engine/base/note_client.hpp"
#include "engine/client/client_node.hpp"
#include "engine/group/changes.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/group_bounds.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/unavailability.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

using protocol::ErrorCode;

// Properties L6 and L7: what a group with running members owes when the cluster is healed.
class GroupsAtWork final : public CheckerOf<GroupsAtWork> {
 public:
  [[nodiscard]] Property property() const override { return kGroupsSettle; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::Delivered>(); }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (state.groups().all().empty()) return;
    const GroupState* group = state.groups().group_of(at.node);
    if (group == nullptr) return;
    delivered_[group->ref].get(note.get<note::Delivered>().partition).value = at.time;
    served_.get(at.node.value()).value = at.time;
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    for (const GroupState& group : state.groups().all()) {
      const std::vector<NodeIndex> members = running(state, world, group);
      if (members.empty()) continue;
      const PartitionState* home = home_of(state, group);
      if (!moment.healed()) continue;
      findings.checked(kGroupsSettle);
      findings.checked(kLagDrains, group.partitions.size());
      if (const auto excuse = why_no_coordinator(state, world, home)) {
        for (const Property& property : {kGroupsSettle, kLagDrains}) {
          findings.excuse(property, excuse, {moment.event, home->ref, {}, group.text()});
        }
        continue;
      }
      const auto delay = assignment_delay(world, group.coordinator, group.name);
      const Case c{state,
                   world,
                   group,
                   members,
                   home == nullptr ? Instant{0} : home->changed,
                   delay ? world.now() + delay->left : Instant{0},
                   GroupBounds::of(world, group.name),
                   moment,
                   findings};
      check_settled(c);
      check_lag(c);
    }
  }

 private:
  struct Case {
    const ClusterState& state;
    const world::World& world;
    const GroupState& group;
    const std::vector<NodeIndex>& members;
    Instant coordinated_since;
    Instant assignable_from;
    GroupBounds bounds;
    const Moment& moment;
    Findings& findings;
  };

  static std::optional<Excuse> why_no_coordinator(const ClusterState& state,
                                                  const world::World& world,
                                                  const PartitionState* home) {
    if (home == nullptr) return std::nullopt;
    if (explained_unavailability(state, world, *home)) return Excuse::kNoLeader;
    if (fails_to_load(state, world, *home)) return Excuse::kBitRot;
    return std::nullopt;
  }
  // Null when no consumer runs there.
  static const ConsumerConfig* config_of(const world::World& world, NodeIndex node) {
    const auto* client = dynamic_cast<const client::ClientNode*>(world.node(node));
    if (client == nullptr || client->setup() == nullptr) return nullptr;
    return std::get_if<ConsumerConfig>(&client->setup()->config);
  }
  // By its configuration, if it never became a member.
  static bool belongs_to(const ClusterState& state, const world::World& world,
                         const GroupState& group, NodeIndex node) {
    if (state.groups().group_of(node) == &group) return true;
    const ConsumerConfig* config = config_of(world, node);
    return config != nullptr && !config->group_id.empty() &&
           group_ref(config->group_id) == group.ref;
  }
  struct Work {
    Instant until{0};
    bool late = false;  // it took longer than max.poll.interval.ms
  };
  static Work last_work_of(const world::World& world, NodeIndex node) {
    const auto* member =
        dynamic_cast<const workload::GroupConsumerApplication*>(world.application(node));
    const ConsumerConfig* config = config_of(world, node);
    if (member == nullptr || config == nullptr) return {};
    const auto [from, to] = member->last_work();
    return {world.now() - std::max(world.clock(node).monotonic - to, Duration{}),
            to - from > milliseconds(config->max_poll_interval_ms)};
  }
  // Each start of a process is one member at a time: with fewer starts than group.max.size there
  // was room for all. A static member that polls late returns as another one.
  static bool had_room(const ClusterState& state, const world::World& world,
                       const GroupState& group) {
    std::int64_t starts = 0;
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      if (!belongs_to(state, world, group, NodeIndex(i))) continue;
      starts += state.node(NodeIndex(i)).incarnation.value();
      if (last_work_of(world, NodeIndex(i)).late &&
          !config_of(world, NodeIndex(i))->group_instance_id.empty())
        ++starts;
    }
    return starts <= group_size_max(world);
  }
  // Those that read, or would. A process that was told it cannot be a member has stopped; that the
  // group is full is no excuse where it cannot be.
  static std::vector<NodeIndex> running(const ClusterState& state, const world::World& world,
                                        const GroupState& group) {
    std::vector<NodeIndex> out;
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      const NodeIndex node(i);
      if (!belongs_to(state, world, group, node)) continue;
      if (world.state(node) != world::ProcessState::kUp || world.paused(node)) continue;
      const auto* member =
          dynamic_cast<const workload::GroupConsumerApplication*>(world.application(node));
      const ErrorCode error = member == nullptr ? ErrorCode::kNone : member->group_error();
      const bool excused =
          error != ErrorCode::kGroupMaxSizeReached || !had_room(state, world, group);
      if (error != ErrorCode::kNone && excused) continue;
      out.push_back(node);
    }
    return out;
  }

  void check_settled(const Case& c) const {
    const Duration bound = c.bounds.rebalance;
    const Instant since = std::max({c.group.changed, c.coordinated_since, c.assignable_from});
    const bool stable = c.group.state == note::GroupState::kStable;
    if (!stable && overdue(c.moment, since, bound)) {
      tell(kGroupsSettle, moment_of(c.moment, c.members.front()), c.findings,
           {fmt::format("{} does not become stable", c.group.text()),
            "an assignment for its members", lasted_text(c.moment, since, bound),
            causes_in(c.group)});
      return;
    }
    for (const NodeIndex node : c.members) {
      const GroupMember* member = c.group.member(node);
      const bool current = member != nullptr && member->generation >= c.group.completed.generation;
      const Instant from = std::max({since, c.group.completed.time, c.state.node(node).started});
      if (current || !overdue(c.moment, from, bound)) continue;
      // The coordinator has loaded an older generation.
      if (member != nullptr && member->generation == c.group.generation &&
          forgotten(c.state, c.group, c.group.completed.event) == Excuse::kLostGroupState &&
          c.findings.excuse(kGroupsSettle, Excuse::kLostGroupState,
                            scope_of(c.state, c.group, c.moment.event)))
        continue;
      tell(kGroupsSettle, moment_of(c.moment, node), c.findings,
           {fmt::format("a running member of {} is not part of its newest generation",
                        c.group.text()),
            fmt::format("generation {}", c.group.completed.generation.value()),
            lasted_text(c.moment, from, bound), causes_in(c.group)});
      return;
    }
  }

  // Some member reads each partition to its end. How fast is not judged, only that it goes on.
  void check_lag(const Case& c) const {
    for (const GroupPartition& partition : c.group.partitions) {
      const PartitionState* records = c.state.find(partition.ref);
      if (records == nullptr || records->deleted || is_given_up(c, records->promise.name)) continue;
      const std::optional<Offset> position = position_of(c, partition, *records);
      // The next owner will begin at the committed offset.
      const Offset next = position.value_or(partition.committed().value_or(Offset(-1)));
      if ((next < records->ghost_start || records->rewritten(next)) && never_resets(c, partition))
        continue;
      const TransactionLedger& ledger = c.state.transactions();
      if (ledger.next_visible(*records, std::max(next, Offset(0))) >= ledger.stable_end(*records))
        continue;
      const Instant since = std::max({last_progress(c, partition), records->changed,
                                      last_written(*records), c.coordinated_since,
                                      partition.owners.empty() ? c.assignable_from : Instant{0}});
      if (!overdue(c.moment, since, c.bounds.progress)) continue;
      std::optional<Excuse> excuse = why_offsets_hang(c);
      const ReplicaState* leader = records->leader ? records->replica(*records->leader) : nullptr;
      if (next >= Offset(0) && leader != nullptr &&
          serves_rot(c.state, c.world, partition.ref, leader->node, next))
        excuse = Excuse::kBitRot;
      if (records->misled()) excuse = Excuse::kCorruptHeader;
      if (explained_unavailability(c.state, c.world, *records)) excuse = Excuse::kNoLeader;
      if (c.findings.excuse(kLagDrains, excuse,
                            {c.moment.event, partition.ref, next, c.group.text()}))
        continue;
      tell(kLagDrains, moment_of(c.moment, c.members.front()), c.findings,
           {fmt::format("{} does not read {} to its end", c.group.text(), name_of(partition.ref)),
            fmt::format("all records below {}", records->ghost_end.value()),
            fmt::format("{}, {}", place_text(partition, position),
                        lasted_text(c.moment, since, c.bounds.progress)),
            causes_in(c.group, partition)});
      return;
    }
  }
  // Members wait for the offsets of an open transaction, which a loss may have left without an end.
  static std::optional<Excuse> why_offsets_hang(const Case& c) {
    const PartitionState* home = home_of(c.state, c.group);
    if (home == nullptr) return std::nullopt;
    const TransactionLedger& ledger = c.state.transactions();
    for (const auto& [producer, open] : ledger.of(*home).open) {
      const std::optional<LedgerBatch> first = ledger.of(*home).at(open.first);
      if (!first) continue;
      const auto offsets = group::changes_of(ledger.of(*home).records_of(*first));
      if (offsets.empty() || group::group_of(offsets.front().second) != c.group.name) continue;
      if (ledger.damage(*home, open.first) == Excuse::kLostRecords) return Excuse::kLostRecords;
      if (const auto lost = forgotten(c.state, coordinator_log(c.state), producer, c.moment.event))
        return lost;
    }
    return std::nullopt;
  }
  // A consumer returns all that it has fetched from one partition before it turns to the next. With
  // a slow application, that can take any time, and one that polls late loses its partitions.
  [[nodiscard]] Instant last_progress(const Case& c, const GroupPartition& partition) const {
    Instant last{0};
    const auto add = [&last](const Instant* at) {
      last = at == nullptr ? last : std::max(last, *at);
    };
    if (const auto own = delivered_.find(c.group.ref); own != delivered_.end())
      add(own->second.find(partition.ref));
    for (const Owner& owner : partition.owners) add(served_.find(owner.node.value()));
    for (const NodeIndex node : c.members) {
      const Work work = last_work_of(c.world, node);
      if (work.late || partition.owner(node) != nullptr) add(&work.until);
    }
    return last;
  }
  // Without a valid position its owner reports an error instead. The run does not converge then.
  static bool never_resets(const Case& c, const GroupPartition& partition) {
    return std::ranges::any_of(partition.owners, [&c](const Owner& owner) {
      const ConsumerConfig* config = config_of(c.world, owner.node);
      return config != nullptr && config->auto_offset_reset == "none";
    });
  }
  // Whether every running member is known to subscribe to other topics only.
  static bool is_given_up(const Case& c, const std::string& topic) {
    return !topic.empty() && std::ranges::all_of(c.members, [&](NodeIndex node) {
      const auto* member =
          dynamic_cast<const workload::GroupConsumerApplication*>(c.world.application(node));
      return member != nullptr && std::ranges::count(member->topics(), topic) == 0;
    });
  }
  static std::optional<Offset> position_of(const Case& c, const GroupPartition& partition,
                                           const PartitionState& records) {
    Offset next(-1);
    for (const Reader& reader : records.readers) {
      const bool runs =
          std::find(c.members.begin(), c.members.end(), reader.node) != c.members.end();
      if (runs && partition.owner(reader.node) != nullptr) next = std::max(next, reader.next);
    }
    return next < Offset(0) ? std::nullopt : std::optional(next);
  }
  static std::string place_text(const GroupPartition& partition, std::optional<Offset> position) {
    if (position) return fmt::format("its position is {}", position->value());
    const std::optional<Offset> committed = partition.committed();
    return fmt::format("{}, and {}",
                       partition.owners.empty() ? "it has no owner" : "its owner has no position",
                       committed ? fmt::format("the committed offset is {}", committed->value())
                                 : "no offset is committed");
  }
  static Instant last_written(const PartitionState& records) {
    Instant last{0};
    for (const ReplicaState& replica : records.states) last = std::max(last, replica.written);
    return last;
  }

  // When a member was last given records, by group and partition.
  std::map<GroupRef, FlatMap<PartitionRef, Instant>> delivered_;
  FlatMap<std::uint64_t, Instant> served_;  // the same by node
};

}  // namespace

std::unique_ptr<Checker> make_groups_at_work() { return std::make_unique<GroupsAtWork>(); }

}  // namespace logarium::checkers
