#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/metadata/image.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property C1: in the batch that fences a broker it leaves every ISR and leads nothing. The last
// member of an ISR stays in it when there is no ELR, but does not lead. Judged as soon as the
// fencing is told, which comes after the partitions of its batch: one event may commit several
// batches, and a later one may bring the broker back.
class FencedLeadNothing final : public CheckerOf<FencedLeadNothing> {
 public:
  [[nodiscard]] Property property() const override { return kFencedLeadNothing; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::BrokerFenced, note::BrokerInControlledShutdown>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    findings.checked(kFencedLeadNothing);
    const auto* fenced = note.get_if<note::BrokerFenced>();
    const NodeId broker =
        fenced != nullptr ? fenced->broker : note.get<note::BrokerInControlledShutdown>().broker;
    for (const PartitionState& partition : state.partitions()) {
      if (partition.deleted || partition.leader != broker) continue;
      report(findings, at,
             {fmt::format("{} was fenced or is shutting down, but still leads {}", name_of(broker),
                          name_of(partition.ref)),
              "another leader, or none, in the same metadata batch", name_of(broker)});
    }
  }
};

// Property C2. An answer comes after the notes of all that was committed with it, which may be the
// next leader already; so what was known before that event counts. The answer of a controller that
// was deposed meanwhile may come late and is not judged by newer epochs.
class AlterPartitionByLeader final : public CheckerOf<AlterPartitionByLeader> {
 public:
  [[nodiscard]] Property property() const override { return kAlterPartitionByLeader; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::AlterPartitionAnswered, note::PartitionCommitted,
                       note::ControllerActive>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* active = note.get_if<note::ControllerActive>()) {
      controller_ = std::max(controller_, active->epoch);
    } else if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
      Known& known = known_.try_emplace(committed->partition).first->second;
      if (known.event != at.event) known.before = known.now;
      known.event = at.event;
      known.now = committed->leader_epoch;
    } else {
      check(state, at, note.get<note::AlterPartitionAnswered>(), findings);
    }
  }

 private:
  // The committed leader epoch: after an event, and before it.
  struct Known {
    LeaderEpoch before{-1}, now{-1};
    std::uint64_t event = 0;
  };

  void check(const ClusterState& state, const ClusterState::At& at,
             const note::AlterPartitionAnswered& answer, Findings& findings) {
    if (answer.error != 0) return;
    findings.checked(kAlterPartitionByLeader);
    const PartitionState& partition = *state.find(answer.partition);
    const Known known = known_[answer.partition];
    const LeaderEpoch newest = known.event == at.event ? known.before : known.now;
    if (answer.leader_epoch < newest && state.node(at.node).quorum_epoch >= controller_) {
      report(findings, at,
             {fmt::format("an ISR change of {} was accepted in leader epoch {} from {}, after that "
                          "epoch had ended",
                          name_of(answer.partition), answer.leader_epoch.value(),
                          name_of(answer.broker)),
              fmt::format("a change in leader epoch {}", newest.value()),
              fmt::format("leader epoch {}", answer.leader_epoch.value())});
      return;
    }
    const auto leader = partition.leaders.find(answer.leader_epoch);
    if (leader == partition.leaders.end() || leader->second == answer.broker) return;
    report(findings, at,
           {fmt::format("an ISR change of {} was accepted from {}, which did not lead epoch {}",
                        name_of(answer.partition), name_of(answer.broker),
                        answer.leader_epoch.value()),
            name_of(leader->second), name_of(answer.broker)});
  }

  std::map<PartitionRef, Known> known_;
  QuorumEpoch controller_{-1};  // the newest one that was active
};

// Property C3.
class ReassignmentComplete final : public CheckerOf<ReassignmentComplete> {
 public:
  [[nodiscard]] Property property() const override { return kReassignmentComplete; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::ReassignmentCompleted, note::ReplicaPlaced,
                       note::PartitionCommitted>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* done = note.get_if<note::ReassignmentCompleted>()) {
      // Changes of one batch are told as one: with more than this one among them, the ISR that the
      // last left need not be the one that this one had.
      findings.checked(kReassignmentComplete);
      Changes& changes = changes_[done->partition];
      changes.present = changes.replicas;
      if (changes.last <= 1) return check_completed(state, at, *done, findings);
      findings.excuse(kReassignmentComplete, Excuse::kUnreportedChange,
                      {at.event, done->partition});
    } else if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
      Changes& changes = changes_[committed->partition];
      changes.last = committed->partition_epoch.value() - changes.epoch.value();
      changes.epoch = committed->partition_epoch;
      changes.follow(state.find(committed->partition)->replicas);
    } else {
      placed_.insert(note.get<note::ReplicaPlaced>().partition);
      moved_.insert(note.get<note::ReplicaPlaced>().partition);
    }
  }
  // Notes do not show what a reassignment still adds for the one that it replaced.
  void look(const ClusterState& state, const world::World& world, const ClusterState::At&,
            Findings&) override {
    if (moved_.empty()) return;
    const metadata::ImageRef image = controllers_image(state, world);
    for (const PartitionRef ref : std::exchange(moved_, {})) {
      const metadata::Partition* stored = image == nullptr ? nullptr : image->partition(ref);
      Changes& changes = changes_[ref];
      if (stored == nullptr || stored->partition_epoch != changes.epoch) continue;
      for (const NodeId id : stored->adding) std::erase(changes.present, id);
    }
  }
  void after_event(const ClusterState& state, const ClusterState::At& at,
                   Findings& findings) override {
    for (const PartitionRef ref : placed_) {
      const auto& replicas = state.find(ref)->replicas;
      const std::set<NodeId> distinct(replicas.begin(), replicas.end());
      if (distinct.size() == replicas.size()) continue;
      report(findings, at,
             {fmt::format("{} has two replicas on one broker", name_of(ref)), "distinct brokers",
              fmt::format("{} brokers for {} replicas", distinct.size(), replicas.size())});
    }
    placed_.clear();
  }

 private:
  void check_completed(const ClusterState& state, const ClusterState::At& at,
                       const note::ReassignmentCompleted& done, Findings& findings) {
    const PartitionState& partition = *state.find(done.partition);
    const std::vector<NodeId>& old = changes_[done.partition].present_before;
    const bool all = partition.replicas.size() < old.size() || state.has_zookeeper();
    for (const NodeId replica : partition.replicas) {
      if (partition.in(partition.isr, replica)) continue;
      if (!all && std::ranges::count(old, replica) > 0) continue;
      report(findings, at,
             {fmt::format("the reassignment of {} completed without {} in the ISR",
                          name_of(partition.ref), name_of(replica)),
              fmt::format("every {} replica in the ISR{}", all ? "target" : "added",
                          state.has_zookeeper() ? ", as always in ZooKeeper mode" : ""),
              "ISR " + members_text(partition.replicas, partition.isr)});
    }
  }

  struct Changes {
    PartitionEpoch epoch;
    std::int32_t last = 0;  // so many were told at once
    std::vector<NodeId> replicas;
    // Those that are not being added, after the last change and before it.
    std::vector<NodeId> present, present_before;

    void follow(const std::vector<NodeId>& now) {
      present_before = present;
      if (replicas == now) return;
      present = now;
      if (!replicas.empty())
        std::erase_if(present, [this](NodeId id) { return std::ranges::count(replicas, id) == 0; });
      replicas = now;
    }
  };
  std::map<PartitionRef, Changes> changes_;
  std::set<PartitionRef> placed_, moved_;  // in this event, for after_event() and look()
};

// Property C4. A broker in controlled shutdown may go when it leads nothing and every active broker
// has applied metadata that says so; a fenced one may go at once, since nobody relies on it. What
// the controller decided to fence before it let the broker go counts as fenced, also when both are
// committed in one event: it did so because it had not heard of the broker. Whom it unfences in the
// event that lets the broker go counts as fenced yet: it may have decided that later.
class SafeShutdown final : public CheckerOf<SafeShutdown> {
 public:
  [[nodiscard]] Property property() const override { return kSafeShutdown; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::ShutdownGranted, note::PartitionCommitted, note::BrokerFenced,
                       note::BrokerUnfenced, note::SessionExpired, note::ControllerActive>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
      const auto led = leaders_.find(committed->partition);
      if (led != leaders_.end() && led->second != committed->leader) lost_.insert(led->second);
      leaders_[committed->partition] = committed->leader;
    } else if (const auto* fenced = note.get_if<note::BrokerFenced>()) {
      fenced_at_[fenced->broker] = at.event;
    } else if (const auto* unfenced = note.get_if<note::BrokerUnfenced>()) {
      unfenced_.insert(unfenced->broker);
    } else if (const auto* expired = note.get_if<note::SessionExpired>()) {
      expired_.insert(expired->broker);
    } else if (note.is<note::ControllerActive>()) {
      expired_.clear();  // what the one before decided may never be committed
    } else {
      findings.checked(kSafeShutdown);
      granted_.push_back(note.get<note::ShutdownGranted>().broker);
      check_leads_nothing(state, at, granted_.back(), findings);
    }
  }
  void after_event(const ClusterState& state, const ClusterState::At& at,
                   Findings& findings) override {
    for (const NodeId broker : lost_) until_[broker] = state.node(at.node).metadata_applied;
    for (const NodeId broker : granted_) check_known(state, at, broker, findings);
    // From here on it is told that they are fenced.
    std::erase_if(expired_, [&](NodeId broker) {
      const auto fenced = fenced_at_.find(broker);
      return fenced != fenced_at_.end() && fenced->second == at.event;
    });
    lost_.clear();
    granted_.clear();
    unfenced_.clear();
  }

 private:
  void check_leads_nothing(const ClusterState& state, const ClusterState::At& at, NodeId broker,
                           Findings& findings) const {
    for (const PartitionState& partition : state.partitions()) {
      if (partition.deleted || partition.leader != broker) continue;
      report(findings, at,
             {fmt::format("{} was allowed to shut down while it leads {}", name_of(broker),
                          name_of(partition.ref)),
              "a broker that leads no partition", name_of(broker)});
    }
  }
  void check_known(const ClusterState& state, const ClusterState::At& at, NodeId broker,
                   Findings& findings) const {
    const auto until = until_.find(broker);
    if (until == until_.end()) return;  // it never led
    const auto fenced = fenced_at_.find(broker);
    const NodeState* stopping = state.server(broker);
    const bool was_fenced = fenced == fenced_at_.end()
                                ? stopping == nullptr || stopping->fenced
                                : fenced->second < at.event || expired_.contains(broker);
    if (was_fenced && (stopping == nullptr || stopping->fenced)) return;
    for (const NodeState& node : state.nodes()) {
      // A process that has not registered yet acts by no metadata, also if a late heartbeat of the
      // one before it has unfenced the broker.
      const bool registered = node.started <= node.registration_changed &&
                              node.broker_state != note::BrokerState::kStarting;
      const bool active = registered && node.up && node.kind != world::NodeKind::kClient &&
                          node.kind != world::NodeKind::kController && !node.fenced &&
                          !node.in_controlled_shutdown && node.id != broker &&
                          !unfenced_.contains(node.id);
      if (!active || node.metadata_applied >= until->second) continue;
      report(findings, at,
             {fmt::format("{} was allowed to shut down before {} knew that it leads no partition",
                          name_of(broker), name_of(node.id)),
              fmt::format("metadata applied up to {}", until->second.value()),
              fmt::format("up to {}", node.metadata_applied.value())});
    }
  }

  std::map<PartitionRef, NodeId> leaders_;  // as committed; -1 without one
  std::map<NodeId, Offset> until_;          // the end of the metadata that took the last leadership
  std::map<NodeId, std::uint64_t> fenced_at_;
  std::vector<NodeId> granted_;  // in this event, as are
  std::set<NodeId> lost_;        // those who lost a leadership
  std::set<NodeId> unfenced_;    // and those who were unfenced
  std::set<NodeId> expired_;     // to be fenced, which was not committed yet
};

}  // namespace

std::unique_ptr<Checker> make_fenced_lead_nothing() {
  return std::make_unique<FencedLeadNothing>();
}
std::unique_ptr<Checker> make_alter_partition_by_leader() {
  return std::make_unique<AlterPartitionByLeader>();
}
std::unique_ptr<Checker> make_reassignment_complete() {
  return std::make_unique<ReassignmentComplete>();
}
std::unique_ptr<Checker> make_safe_shutdown() { return std::make_unique<SafeShutdown>(); }

}  // namespace logarium::checkers
