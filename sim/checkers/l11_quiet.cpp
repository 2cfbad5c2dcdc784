#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <string_view>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "sim/checkers/group_bounds.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Property L11: livelocks and storms. Judged when the last third of the time since the heal lies
// wholly after all that may still come about (L3); one late change is none.
class QuietTail final : public CheckerOf<QuietTail> {
 public:
  [[nodiscard]] Property property() const override { return kQuietTail; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::QuorumRoleChanged, note::ControllerKnown, note::PartitionCommitted,
                       note::PositionReset, note::BrokerFenced, note::RebalanceCompleted,
                       note::ProcessStarted>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* role = note.get_if<note::QuorumRoleChanged>()) {
      if (role->role == note::QuorumRole::kLeader) times_[kElections].push_back(at.time);
    } else if (note.is<note::ControllerKnown>()) {
      if (state.node(at.node).controls()) times_[kElections].push_back(at.time);
    } else if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
      take(at, *committed, *state.find(committed->partition));
    } else if (const auto* reset = note.get_if<note::PositionReset>()) {
      // Retention may overtake a consumer again and again while a backlog is written (R16).
      if (reset->cause == note::ResetCause::kOutOfRange && reset->to > reset->from) return;
      // Members of a group begin anew after each rebalance, and seek back when they abort.
      const bool begins =
          reset->cause == note::ResetCause::kNoPosition || reset->cause == note::ResetCause::kSeek;
      if (!begins || state.groups().group_of(at.node) == nullptr) {
        resets_[{at.node, reset->partition}].push_back(at.time);
      }
    } else if (note.is<note::ProcessStarted>()) {
      // A mirror seeks at each start. No other client is restarted after the heal.
      std::erase_if(resets_, [&at](const auto& one) { return one.first.first == at.node; });
    } else if (const auto* completed = note.get_if<note::RebalanceCompleted>()) {
      // It counts when it began. L6 judges how long it took.
      times_[kRebalances].push_back(at.time - completed->took);
    } else {
      times_[kFenced].push_back(at.time);
    }
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    if (!moment.healed()) return;
    if (loses_for_ever(world)) {
      findings.checked(kQuietTail);
      findings.excuse(kQuietTail, Excuse::kUnreliableNetwork, {moment.event});
      return;
    }
    const Duration tail = moment.time - *moment.healed_since;
    const Instant from = moment.time - tail / 3;
    const Duration replication = LivenessBounds::of(world).replication;
    if (from < *moment.healed_since + replication) return;
    findings.checked(kQuietTail);
    if (!moment.chatter.empty()) {
      report(findings, moment_of(moment, {}),
             {"the healed cluster does not converge: idle nodes keep exchanging messages",
              "long polls and heartbeats, a few per second", moment.chatter});
    }
    const bool groups_settled = from >= *moment.healed_since + groups_settle(state, world);
    for (std::size_t kind = 0; kind < kKinds; ++kind) {
      if (kind == kRebalances && !groups_settled) continue;
      std::size_t count = kind == kResets ? most_resets(from) : since(times_[kind], from);
      if (kind == kIsrs) count += returns(from, *moment.healed_since + replication);
      if (count <= kMost) continue;
      report(findings, moment_of(moment, {}),
             {fmt::format("the healed cluster does not converge: {} continue", kNames[kind]),
              fmt::format("at most {} in the last third of the time since the heal", kMost),
              fmt::format("{} in {}", count, to_string(tail / 3))});
    }
  }

 private:
  // Each message that a network without connections loses costs a timeout, and that a place in an
  // ISR; such a network is never healed.
  static bool loses_for_ever(const world::World& world) {
    const world::NetworkOptions& network = world.options().network;
    return network.transport == world::Transport::kDatagram && network.link.loss_ppm > 0;
  }

  // How long rebalances may follow the heal.
  static Duration groups_settle(const ClusterState& state, const world::World& world) {
    Duration longest;
    for (const GroupState& group : state.groups().all()) {
      longest = std::max(longest, GroupBounds::of(world, group.name).rebalance);
    }
    return longest;
  }

  enum Kind : std::size_t { kElections, kLeaders, kIsrs, kResets, kFenced, kRebalances, kKinds };
  static constexpr std::array<std::string_view, kKinds> kNames = {
      "controller elections",     "partition leader changes", "ISR changes",
      "consumer position resets", "broker fencings",          "consumer group rebalances"};
  static constexpr std::size_t kMost = 1;
  using Times = ChunkedVector<Instant, 64>;

  static std::size_t since(const Times& times, Instant from) {
    std::size_t count = 0;
    for (std::size_t i = 0; i < times.size(); ++i) count += times[i] >= from ? 1U : 0U;
    return count;
  }
  // A consumer that resumes late may reset each of its partitions once.
  [[nodiscard]] std::size_t most_resets(Instant from) const {
    std::size_t most = 0;
    for (const auto& [reader, times] : resets_) most = std::max(most, since(times, from));
    return most;
  }

  // A follower may take any time to copy its log, so its entry counts only after a late exit.
  [[nodiscard]] std::size_t returns(Instant from, Instant late) const {
    std::size_t count = 0;
    for (std::size_t i = 0; i < expansions_.size(); ++i)
      count += expansions_[i].at >= from && expansions_[i].shrunk >= late ? 1U : 0U;
    return count;
  }

  // The controller moves leadership back to the preferred replicas in its own time, and completes
  // a reassignment when its logs are copied.
  void take(const ClusterState::At& at, const note::PartitionCommitted& committed,
            const PartitionState& partition) {
    Isr& isr = isrs_[committed.partition];
    const int size = std::popcount(committed.isr.value());
    const bool grew = std::exchange(isr.size, size) < size;
    switch (committed.election) {
      case note::ElectionKind::kInitial:
      case note::ElectionKind::kPreferred:
        return;
      case note::ElectionKind::kKeep:
        if (partition.placed == at.time) return;
        if (grew) return expansions_.push_back({at.time, isr.shrunk});
        isr.shrunk = at.time;
        times_[kIsrs].push_back(at.time);
        return;
      case note::ElectionKind::kClean:
      case note::ElectionKind::kElr:
      case note::ElectionKind::kLastKnown:
      case note::ElectionKind::kUnclean:
      case note::ElectionKind::kNoLeader:
        times_[kLeaders].push_back(at.time);
        return;
    }
  }

  struct Isr {
    int size = 0;
    Instant shrunk{0};  // last
  };
  struct Expansion {
    Instant at, shrunk;
  };

  std::array<Times, kKinds> times_;
  std::map<PartitionRef, Isr> isrs_;
  ChunkedVector<Expansion, 64> expansions_;
  std::map<std::pair<NodeIndex, PartitionRef>, Times> resets_;
};

}  // namespace

std::unique_ptr<Checker> make_quiet_tail() { return std::make_unique<QuietTail>(); }

}  // namespace logarium::checkers
