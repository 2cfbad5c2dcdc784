#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/config/rules.hpp"
#include "engine/raft/quorum.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property Q1; Raft's Election Safety. Also: a node's quorum epoch never falls, unless its disk
// was wiped.
class OneQuorumLeader final : public CheckerOf<OneQuorumLeader> {
 public:
  [[nodiscard]] Property property() const override { return kOneQuorumLeader; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::QuorumRoleChanged, note::DiskWiped>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto* role = note.get_if<note::QuorumRoleChanged>();
    if (role == nullptr) {
      epochs_.erase(at.node);
      return;
    }
    findings.checked(kOneQuorumLeader);
    const NodeId id = state.node(at.node).id;
    QuorumEpoch& last = epochs_.try_emplace(at.node, role->epoch).first->second;
    if (role->epoch < last) {
      report(findings, at,
             {fmt::format("the quorum epoch of {} decreased", name_of(id)),
              fmt::format("at least {}", last.value()), fmt::format("{}", role->epoch.value())});
    }
    last = role->epoch;
    if (role->role != note::QuorumRole::kLeader) return;
    const auto [leader, fresh] = leaders_.try_emplace(role->epoch, id);
    if (fresh || leader->second == id) return;
    report(findings, at,
           {fmt::format("two leaders of the metadata quorum in epoch {}", role->epoch.value()),
            fmt::format("only {}", name_of(leader->second)), name_of(id)});
  }
  // A leader checks every 1.5 fetch timeouts that a majority has fetched (KAFKA-15489).
  void audit(const ServerStep& step, const OpenRequests&, Findings& findings) override {
    const raft::Quorum* quorum = step.server.quorum();
    if (quorum == nullptr || quorum->leading() == nullptr ||
        leaders_.upper_bound(quorum->epoch()) == leaders_.end())
      return;
    const Duration limit =
        milliseconds(3 * step.server.setup()->config.broker.controller_quorum_fetch_timeout_ms);
    const Instant now = step.at.clocks.monotonic;
    Instant& since = deposed_.try_emplace(quorum->epoch(), now).first->second;
    // A paused or slowed process may have inputs to handle before its timers, and a leader's timers
    // wait for its sync.
    if (step.server.timers().next_deadline() <= now || !quorum->takes_input()) since = now;
    const auto& voters = quorum->leading()->progress.voters();
    const auto fetching = std::ranges::count_if(
        voters, [&](const auto& one) { return one.second.last_fetch >= now - limit; });
    if (now - since <= limit || 2 * (fetching + 1) > std::ssize(voters)) return;
    const std::string name = name_of(step.state.node(step.at.node).id);
    if (!step.server.setup()->rules.on(Rule::kCheckQuorum) &&
        findings.excuse(kOneQuorumLeader, Excuse::kNoCheckQuorum, {step.at.event, {}, {}, name}))
      return;
    report(findings, step.at,
           {fmt::format("{} still leads quorum epoch {} without a majority", name,
                        quorum->epoch().value()),
            "it resigns within " + to_string(limit),
            "it has had a successor for " + to_string(now - since)});
  }

 private:
  std::map<QuorumEpoch, Instant> deposed_;  // since when, on its leader's clock
  std::map<QuorumEpoch, NodeId> leaders_;
  std::map<NodeIndex, QuorumEpoch> epochs_;
};

// Property Q2.
class OneVote final : public CheckerOf<OneVote> {
 public:
  [[nodiscard]] Property property() const override { return kOneVote; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::VotePersisted, note::DiskWiped, note::QuorumRoleChanged>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto* vote = note.get_if<note::VotePersisted>();
    if (vote == nullptr) {
      if (note.is<note::DiskWiped>()) votes_.erase(at.node);
      return;
    }
    findings.checked(kOneVote);
    const auto [first, fresh] = votes_[at.node].try_emplace(vote->epoch, vote->candidate);
    if (fresh || first->second == vote->candidate) return;
    report(findings, at,
           {fmt::format("{} voted twice in quorum epoch {}", name_of(state.node(at.node).id),
                        vote->epoch.value()),
            fmt::format("one vote, for {}", name_of(first->second)), name_of(vote->candidate)});
  }
  // A forgotten vote does harm only if a second candidate asks for it, which is rare.
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    const server::ServerNode* server = server_at(world, at.node);
    if (server == nullptr || server->quorum() == nullptr || state.node(at.node).rotten) return;
    const raft::ElectionState& election = server->quorum()->election();
    const auto vote = votes_[at.node].find(election.epoch);
    if (election.voted || election.leader || vote == votes_[at.node].end()) return;
    report(findings, at,
           {fmt::format("{} has forgotten its vote in quorum epoch {}",
                        name_of(state.node(at.node).id), election.epoch.value()),
            "a vote for " + name_of(vote->second), "no vote"});
  }

 private:
  std::map<NodeIndex, std::map<QuorumEpoch, NodeId>> votes_;
};

}  // namespace

std::unique_ptr<Checker> make_one_quorum_leader() { return std::make_unique<OneQuorumLeader>(); }
std::unique_ptr<Checker> make_one_vote() { return std::make_unique<OneVote>(); }

}  // namespace logarium::checkers
