#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <set>
#include <utility>

#include "engine/base/note_group.hpp"
#include "engine/group/shard.hpp"
#include "engine/replica/partition.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Property G8. What a coordinator knows is what its successor will read: the partition of the
// offsets topic, from its disk, gives the same groups and offsets. A rebalance that is under way is
// not written down yet. And in a leader epoch one broker coordinates.
class CoordinatorState final : public CheckerOf<CoordinatorState> {
 public:
  [[nodiscard]] Property property() const override { return kCoordinatorState; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::GroupCoordinatorLoaded, note::GroupStateChanged>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* changed = note.get_if<note::GroupStateChanged>())
      return hear(state, at, *changed);
    const auto& loaded = note.get<note::GroupCoordinatorLoaded>();
    homes_.insert(loaded.partition);
    const auto [first, fresh] =
        coordinators_.try_emplace({loaded.partition, loaded.leader_epoch}, at.node);
    if (fresh || first->second == at.node) return;
    report(findings, at,
           {fmt::format("two brokers coordinate the groups of {}", name_of(loaded.partition)),
            fmt::format("one broker in leader epoch {}", loaded.leader_epoch.value()),
            name_of(state.node(first->second).id) + " and " + name_of(state.node(at.node).id)});
  }
  void check_fully(const ClusterState& state, const world::World& world, const Moment& moment,
                   Findings& findings) override {
    if (state.groups().all().empty()) return;
    for (const Coordinated& one : coordinated(state, world)) {
      // Otherwise the coordinator knows what is still on its way to the disk.
      if (!one.replica.settled() ||
          is_swapping(world.files(one.node), one.replica.log().identity().directory))
        continue;
      findings.checked(kCoordinatorState);
      if (serves_rot(state, world, one.replica.ref(), one.node) &&
          findings.excuse(kCoordinatorState, Excuse::kBitRot,
                          {moment.event, one.replica.ref(), {}, name_of(state.node(one.node).id)}))
        continue;
      const group::Shard successor = read_again(world, one);
      check_offsets(state, one, successor, moment, findings);
      check_groups(state, one, successor, moment, findings);
    }
  }

 private:
  // Like Kafka's, a coordinator does not repeat the write that says that a classic group is empty.
  void hear(const ClusterState& state, const ClusterState::At& at,
            const note::GroupStateChanged& changed) {
    unstored_.erase({changed.group, at.node});
    if (changed.state != note::GroupState::kEmpty || !state.has_zookeeper()) return;
    // The note does not say which partition keeps the group.
    for (const PartitionRef ref : homes_) {
      const PartitionState* home = state.find(ref);
      if (home != nullptr && std::popcount(home->isr.value()) < home->effective_min_isr())
        unstored_[{changed.group, at.node}].insert(ref);
    }
  }
  bool excused(const ClusterState& state, const std::string& id, const Coordinated& one,
               const Moment& moment, Findings& findings) const {
    const auto found = unstored_.find({group_ref(id), one.node});
    return found != unstored_.end() && found->second.contains(one.replica.ref()) &&
           findings.excuse(kCoordinatorState, Excuse::kUnstoredEmptyGroup,
                           scope_of(state, *state.groups().find(group_ref(id)), moment.event));
  }
  // A coordinator keeps in memory what retention or DeleteRecords takes from its log.
  static bool removed(const ClusterState& state, const Coordinated& one, const Moment& moment,
                      Findings& findings) {
    return state.removed().explains_start(one.replica.ref(), one.replica.log_start(), findings) &&
           findings.excuse(kCoordinatorState, Excuse::kRemoved, {moment.event, one.replica.ref()});
  }

  static group::Shard read_again(const world::World& world, const Coordinated& one) {
    group::Shard shard(one.replica.ref(), one.shard.epoch());
    group::GroupNumber number{1};
    const world::FileSystem& files = world.files(one.node);
    const std::string& folder = one.replica.log().identity().directory;
    std::vector<std::string> names;
    if (files.list(folder, names) != IoStatus::kOk) return shard;
    for (const std::string& name : names) {
      if (!name.ends_with(".log")) continue;
      for_each_batch(
          files.file(files.find(fmt::format("{}/{}", folder, name))),
          [&](const protocol::Batch& batch) {
            if (batch.next_offset() <= one.replica.log_start()) return;
            shard.replay(one.replica.log().identity().rules, nullptr, batch, number);
            shard.replayed_to(std::min(batch.next_offset(), one.replica.high_watermark()));
          });
    }
    return shard;
  }

  using Offsets = std::map<std::pair<std::string, TopicPartition>, std::int64_t>;
  static Offsets offsets_in(const group::OffsetTable& table) {
    Offsets out;
    for (const auto& [group, offsets] : table.all()) {
      for (const auto& [partition, entry] : offsets) {
        if (entry.latest) out[{group, partition}] = entry.latest->offset;
      }
    }
    return out;
  }
  void check_offsets(const ClusterState& state, const Coordinated& one,
                     const group::Shard& successor, const Moment& moment,
                     Findings& findings) const {
    const Offsets known = offsets_in(one.shard.offsets());
    // Offsets of transactions count once their markers are committed.
    group::OffsetTable read = successor.offsets();
    read.committed_to(one.replica.high_watermark());
    const Offsets stored = offsets_in(read);
    if (known == stored) return;
    if (std::ranges::includes(known, stored) && removed(state, one, moment, findings)) return;
    const auto text = [](const Offsets& offsets, const Offsets& others) {
      for (const auto& [key, offset] : offsets) {
        const auto other = others.find(key);
        if (other != others.end() && other->second == offset) continue;
        return fmt::format("offset {} of {} for group {}", offset, to_string(key.second),
                           key.first);
      }
      return std::string("nothing else");
    };
    differ(state, one, moment, findings, text(stored, known), text(known, stored));
  }

  static std::vector<std::pair<std::int32_t, std::int32_t>> timeouts_in(const group::Group& group) {
    std::vector<std::pair<std::int32_t, std::int32_t>> out;
    for (const auto& [number, member] : group.members().all())
      out.emplace_back(member.session_timeout_ms, member.rebalance_timeout_ms);
    return out;
  }
  void check_groups(const ClusterState& state, const Coordinated& one,
                    const group::Shard& successor, const Moment& moment, Findings& findings) const {
    using State = group::Group::State;
    for (const auto& [id, group] : one.shard.groups()) {
      const auto found = successor.groups().find(id);
      const bool stored = found != successor.groups().end();
      const bool settled = group.state() == State::kStable ||
                           (group.state() == State::kEmpty && group.generation() > 0);
      if (!settled) continue;
      const auto text = [](const group::Group& one_group) {
        return fmt::format("group {}: {}, generation {}, {} members", one_group.id(),
                           group::name_of(one_group.state()), one_group.generation(),
                           one_group.members().size());
      };
      if (stored && group.generation() == found->second.generation() &&
          group.described() == found->second.described() &&
          timeouts_in(group) == timeouts_in(found->second) &&
          // The offsets of an empty group expire by this time.
          (group.state() != State::kEmpty ||
           group.state_since().unix_ms() == found->second.state_since().unix_ms())) {
        continue;
      }
      if (excused(state, id, one, moment, findings)) continue;
      if ((!stored || found->second.generation() <= 0) && removed(state, one, moment, findings))
        continue;
      differ(state, one, moment, findings, stored ? text(found->second) : "no group " + id,
             text(group));
      return;
    }
    check_consumers(state, one, successor, moment, findings);
    for (const auto& [id, group] : successor.groups()) {
      if (one.shard.groups().contains(id)) continue;
      // Offsets without the records of their KIP-848 group load as a classic group, which
      // check_consumers() has judged.
      if (one.shard.consumers().contains(id) && !successor.consumers().contains(id)) continue;
      differ(state, one, moment, findings, "group " + id, "no such group");
      return;
    }
  }
  // Groups of the newer protocol have nothing that is not written down.
  void check_consumers(const ClusterState& state, const Coordinated& one,
                       const group::Shard& successor, const Moment& moment,
                       Findings& findings) const {
    const auto text = [](const std::string& id, const group::ConsumerGroup* group) {
      if (group == nullptr) return "no group " + id;
      return fmt::format("group {}: epoch {}, target epoch {}, {} members", id, group->epoch(),
                         group->target_epoch(), group->members().size());
    };
    const auto find = [](const group::Shard& shard, const std::string& id) {
      const auto at = shard.consumers().find(id);
      return at == shard.consumers().end() ? nullptr : &at->second;
    };
    const auto compare = [&](const group::Shard& listed, const group::Shard& other) {
      for (const auto& [id, group] : listed.consumers()) {
        const group::ConsumerGroup* same = find(other, id);
        if (same != nullptr && same->same_as(group)) continue;
        if (one.shard.consumers().contains(id) && removed(state, one, moment, findings)) continue;
        differ(state, one, moment, findings, text(id, find(successor, id)),
               text(id, find(one.shard, id)));
        return false;
      }
      return true;
    };
    if (compare(one.shard, successor)) compare(successor, one.shard);
  }
  void differ(const ClusterState& state, const Coordinated& one, const Moment& moment,
              Findings& findings, std::string stored, std::string known) const {
    if (known == stored) known += ", with other ids, times, subscriptions or assignments";
    report(findings, moment_of(moment, one.node),
           {fmt::format("the state of the coordinator of {} differs from its log",
                        name_of(one.replica.ref())),
            std::move(stored), std::move(known), causes_in(*state.find(one.replica.ref()))});
  }

  std::map<std::pair<PartitionRef, LeaderEpoch>, NodeIndex> coordinators_;
  std::set<PartitionRef> homes_;
  // For an empty group at a coordinator: the homes that were under min ISR when it became empty.
  std::map<std::pair<GroupRef, NodeIndex>, std::set<PartitionRef>> unstored_;
};

}  // namespace

std::unique_ptr<Checker> make_coordinator_state() { return std::make_unique<CoordinatorState>(); }

}  // namespace logarium::checkers
