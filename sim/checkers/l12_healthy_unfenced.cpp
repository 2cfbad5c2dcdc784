#include <fmt/format.h>

#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Property L12. Not judged where the network itself, or settings that leave no time for its ways,
// cost a broker its session.
class HealthyUnfenced final : public CheckerOf<HealthyUnfenced> {
 public:
  [[nodiscard]] Property property() const override { return kHealthyUnfenced; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::FaultBegan, note::FaultEnded, note::ProcessStarted, note::ProcessEnded,
                       note::SessionExpired, note::QuorumRoleChanged, note::ZooKeeperRoleChanged>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* expired = note.get_if<note::SessionExpired>()) {
      findings.checked(kHealthyUnfenced);
      const auto broker = state.server_index(expired->broker);
      if (!broker || !state.node(*broker).up || !running_.empty()) return;
      if (state.node(*broker).in_controlled_shutdown) return;
      expired_.push_back({at, expired->broker, at.time - last_trouble_});
      return;
    }
    if (const auto* role = note.get_if<note::QuorumRoleChanged>()) {
      if (role->role == note::QuorumRole::kLeader) last_trouble_ = at.time;
      return;
    }
    if (const auto* began = note.get_if<note::FaultBegan>()) {
      if (lasts(began->kind)) running_.emplace(at.node, began->fault, began->kind);
    } else if (const auto* ended = note.get_if<note::FaultEnded>()) {
      running_.erase({at.node, ended->fault, ended->kind});
    } else if (state.node(at.node).kind == world::NodeKind::kClient) {
      return;
    }
    last_trouble_ = at.time;
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment&,
              Findings& findings) override {
    if (expired_.empty()) return;
    const LivenessBounds bounds = LivenessBounds::of(world);
    const std::optional<Duration> way = world.longest_way();
    const Duration commit = way ? commit_time(state, world) : Duration{};
    for (const Expired& one : expired_) {
      if (one.quiet <= bounds.session) continue;
      if (!way || *way * kWays + commit * 2 >= bounds.spare) {
        findings.excuse(kHealthyUnfenced, Excuse::kUnreliableNetwork,
                        {one.at.event, {}, {}, name_of(one.broker)});
        continue;
      }
      report(findings, one.at,
             {fmt::format(
                  "{} was fenced although it was running and no fault had affected the cluster",
                  name_of(one.broker)),
              "heartbeats that keep its session alive",
              fmt::format("a session that expired {} after the last fault", to_string(one.quiet))});
    }
  }

 private:
  struct Expired {
    ClusterState::At at;
    NodeId broker;
    // Since the last fault ended, the last server started or ended, the last controller was
    // elected.
    Duration quiet;
  };

  // Of a heartbeat, its answer, and a connection that may have to be made first.
  static constexpr std::int64_t kWays = 4;

  // As in Kafka, the answer to a heartbeat waits until pending metadata is committed. That takes up
  // to two fetches. It counts twice, as the round trip does.
  static Duration commit_time(const ClusterState& state, const world::World& world) {
    std::vector<NodeIndex> voters;
    for (std::uint32_t i = 0; i < state.nodes().size() && !state.has_zookeeper(); ++i) {
      if (state.node(NodeIndex(i)).votes()) voters.emplace_back(i);
    }
    return voters.empty() ? Duration{} : world.longest_way(voters).value_or(Duration{}) * 4;
  }

  // Those that do not are over when they are told.
  static bool lasts(std::int32_t kind) {
    switch (static_cast<world::FaultKind>(kind)) {
      case world::FaultKind::kCrash:
      case world::FaultKind::kPowerLoss:
      case world::FaultKind::kWipe:
      case world::FaultKind::kConnectionReset:
      case world::FaultKind::kBitRot:
        return false;
      default:
        return true;
    }
  }

  std::set<std::tuple<NodeIndex, std::int32_t, std::int32_t>> running_;  // node, fault, kind
  Instant last_trouble_;
  std::vector<Expired> expired_;
};

}  // namespace

std::unique_ptr<Checker> make_healthy_unfenced() { return std::make_unique<HealthyUnfenced>(); }

}  // namespace logarium::checkers
