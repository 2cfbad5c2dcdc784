// Both properties read the data tree of the ensemble's leader, not what the controller reports.

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_zookeeper.hpp"
#include "engine/server/server_node.hpp"
#include "engine/zk_mode/broker.hpp"
#include "engine/zookeeper/node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// All that is committed; null while the ensemble has no leader.
const zookeeper::DataTree* committed_tree(const ClusterState& state, const world::World& world) {
  const std::optional<std::uint32_t> leader = state.controllers().zookeeper_leader();
  const auto* server =
      leader ? dynamic_cast<const zookeeper::ServerNode*>(world.node(NodeIndex(*leader))) : nullptr;
  return server != nullptr && server->role() == zookeeper::Role::kLeader ? &server->tree()
                                                                         : nullptr;
}

// The number after `key` in a znode's text; -1 without one.
std::int64_t number_after(std::string_view key, std::string_view text) {
  std::int64_t number = -1;
  if (const std::size_t at = text.find(key); at != std::string_view::npos) {
    std::from_chars(text.data() + at + key.size(), text.data() + text.size(), number);
  }
  return number;
}

// Property Z1. A stale write is looked for when a controller learns that it is none any more, and
// when it reports a change after that.
class NewestControllerRules final : public CheckerOf<NewestControllerRules> {
 public:
  [[nodiscard]] Property property() const override { return kNewestControllerRules; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::ControllerKnown, note::BecameLeader, note::BecameFollower,
                       note::IsrState, note::ReplicaDeleted, note::ProcessEnded,
                       note::PartitionCommitted>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (!state.has_zookeeper()) return;
    const NodeId self = state.node(at.node).id;
    if (const auto* leads = note.get_if<note::BecameLeader>()) {
      roles_.push_back({leads->partition, self, leads->partition_epoch});
    } else if (const auto* follows = note.get_if<note::BecameFollower>()) {
      roles_.push_back({follows->partition, follows->leader, follows->partition_epoch});
    } else if (const auto* isr = note.get_if<note::IsrState>()) {
      roles_.push_back({isr->partition, self, isr->partition_epoch});
    } else if (note.is<note::PartitionCommitted>()) {
      scan_due_ = scan_due_ || !state.node(at.node).controls();
    } else if (const auto* deleted = note.get_if<note::ReplicaDeleted>()) {
      check_deletion(state, at, deleted->partition, findings);
    } else {
      scan_due_ = controllers_.erase(at.node) > 0 || scan_due_;
      if (state.node(at.node).controls()) controllers_.insert(at.node);
      if (note.is<note::ProcessEnded>()) placed_.erase(at.node);
    }
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    const zookeeper::DataTree* tree = committed_tree(state, world);
    for (const Role& role : std::exchange(roles_, {})) {
      placed_[at.node][role.partition] = role.epoch;
      if (tree != nullptr) check_stored(state, *tree, at, role, findings);
    }
    if (tree != nullptr && std::exchange(scan_due_, false)) check_writes(*tree, at, findings);
  }
  void check_fully(const ClusterState& state, const world::World& world, const Moment& moment,
                   Findings& findings) override {
    const zookeeper::DataTree* tree = committed_tree(state, world);
    if (tree != nullptr) check_writes(*tree, moment_of(moment, {}), findings);
  }

 private:
  struct Role {
    PartitionRef partition;
    NodeId leader;
    PartitionEpoch epoch;
  };

  void check_writes(const zookeeper::DataTree& tree, const ClusterState::At& at,
                    Findings& findings) {
    const zookeeper::Znode* newest = tree.find("/controller_epoch");
    if (newest == nullptr) return;
    findings.checked(kNewestControllerRules);
    const std::int64_t epoch = number_after("", newest->text());
    tree.each([&](const std::string& path, const zookeeper::Znode& znode) {
      // /brokers/topics/TOPIC/partitions/N/state; a topic may be named "state", too.
      const bool is_state = path.ends_with("/state") && std::ranges::count(path, '/') == 6;
      if (!is_state || znode.stat.mzxid < newest->stat.mzxid) return;
      const std::int64_t writer = number_after("\"controller_epoch\":", znode.text());
      if (writer >= epoch || !reported_.insert(znode.stat.mzxid).second) return;
      report(findings, at,
             {fmt::format("a deposed controller wrote {} after its successor was elected", path),
              fmt::format("a write in controller epoch {}", epoch),
              fmt::format("one in controller epoch {}", writer)});
    });
  }

  void check_stored(const ClusterState& state, const zookeeper::DataTree& tree,
                    const ClusterState::At& at, const Role& role, Findings& findings) const {
    const PartitionState& partition = *state.find(role.partition);
    if (partition.deleted || partition.promise.name.empty()) return;
    const zookeeper::Znode* stored =
        tree.find(fmt::format("/brokers/topics/{}/partitions/{}/state", partition.promise.name,
                              role.partition.partition.value()));
    findings.checked(kNewestControllerRules);
    const std::int32_t version = stored == nullptr ? -1 : stored->stat.version;
    if (version > role.epoch.value()) return;
    const std::int64_t leader =
        stored == nullptr ? -1 : number_after("\"leader\":", stored->text());
    // A stopping follower gets no leader.
    if (version == role.epoch.value() &&
        (role.leader.value() < 0 || role.leader.value() == leader)) {
      return;
    }
    report(findings, at,
           {fmt::format("{} acts on a state of {} that ZooKeeper never stored",
                        name_of(state.node(at.node).id), name_of(role.partition)),
            fmt::format("leader {} in partition epoch {}", leader, version),
            fmt::format("leader {} in partition epoch {}", role.leader.value(), role.epoch.value()),
            causes_in(partition)});
  }

  void check_deletion(const ClusterState& state, const ClusterState::At& at, PartitionRef ref,
                      Findings& findings) {
    const auto placed = placed_[at.node].extract(ref);
    const PartitionState& partition = *state.find(ref);
    if (!placed || partition.deleted) return;
    findings.checked(kNewestControllerRules);
    const NodeId self = state.node(at.node).id;
    const auto& all = partition.assignments;
    const bool removed =
        std::any_of(all.upper_bound(placed.mapped()), all.end(), [&](const auto& one) {
          return std::count(one.second.begin(), one.second.end(), self) == 0;
        });
    // A new controller may report a change of the assignment in the same partition epoch.
    if (removed || std::count(partition.replicas.begin(), partition.replicas.end(), self) == 0)
      return;
    report(findings, at,
           {fmt::format("{} deleted its replica of {} on a command from before it was assigned",
                        name_of(self), name_of(ref)),
            "the replica stays", "it is deleted", causes_in(partition)});
  }

  std::set<NodeIndex> controllers_;  // that believe to be one
  bool scan_due_ = false;
  std::set<zookeeper::Zxid> reported_;
  std::vector<Role> roles_;                                             // of this event
  std::map<NodeIndex, std::map<PartitionRef, PartitionEpoch>> placed_;  // by the last role
};

// Property Z2.
class RegistrationsAgree final : public CheckerOf<RegistrationsAgree> {
 public:
  [[nodiscard]] Property property() const override { return kRegistrationsAgree; }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    const zookeeper::DataTree* tree = committed_tree(state, world);
    if (tree == nullptr || !moment.healed()) return;
    const Duration bound = LivenessBounds::of(world).start;
    const metadata::ImageRef known = controllers_image(state, world);
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      const NodeState& node = state.node(NodeIndex(i));
      const server::ServerNode* server = server_at(world, NodeIndex(i));
      if (server == nullptr || server->zookeeper_mode() == nullptr) continue;
      const zookeeper::Znode* znode = tree->find(fmt::format("/brokers/ids/{}", node.id.value()));
      const metadata::Broker* broker = known == nullptr ? nullptr : known->broker(node.id);
      const bool owns = znode != nullptr && znode->stat.ephemeral_owner ==
                                                server->zookeeper_mode()->client().session_id();
      const bool agrees =
          owns &&
          (known == nullptr || (broker != nullptr && broker->epoch.value() == znode->stat.czxid));
      if (!agrees && !overdue(moment, node.started, bound)) continue;
      findings.checked(kRegistrationsAgree);
      if (agrees) continue;
      const std::string lasted = lasted_text(moment, node.started, bound);
      if (!owns) {
        report(findings, moment_of(moment, NodeIndex(i)),
               {name_of(node.id) + " is running, but is not registered in ZooKeeper",
                "a znode that its session owns", "none " + lasted});
      } else {
        report(findings, moment_of(moment, NodeIndex(i)),
               {"the controller has missed the registration of " + name_of(node.id),
                fmt::format("broker epoch {}", znode->stat.czxid),
                fmt::format("{} {}",
                            broker == nullptr ? "none" : std::to_string(broker->epoch.value()),
                            lasted)});
      }
    }
  }
};

}  // namespace

std::unique_ptr<Checker> make_newest_controller_rules() {
  return std::make_unique<NewestControllerRules>();
}
std::unique_ptr<Checker> make_registrations_agree() {
  return std::make_unique<RegistrationsAgree>();
}

}  // namespace logarium::checkers
