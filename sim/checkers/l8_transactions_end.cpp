#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <optional>

#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Transactions that are open at the end of a run: for too long (L8), or without their coordinator's
// knowledge, so that no timeout will end them (T3).
class TransactionsEnd final : public CheckerOf<TransactionsEnd> {
 public:
  [[nodiscard]] Property property() const override { return kTransactionsEnd; }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    const TransactionLedger& ledger = state.transactions();
    if (!ledger.active()) return;
    const CoordinatorLog log = coordinator_log(state);
    const Scene scene{state, world, LivenessBounds::of(world), moment, findings};
    for (const PartitionState& partition : state.partitions()) {
      for (const auto& [producer, open] : ledger.of(partition).open) {
        const auto owner = log.ids.find(producer);
        const Bracket& bracket = ledger.of(partition).brackets[open.bracket];
        if (partition.deleted) break;
        if (owner == log.ids.end()) {
          check_unknown(scene, partition, bracket);
        } else {
          check(scene, partition, bracket, *log.last.find(owner->second));
        }
      }
    }
    for (const Id& id : log.last) check(scene, id);
  }

 private:
  using Id = decltype(CoordinatorLog::last)::value_type;
  struct Scene {
    const ClusterState& state;
    const world::World& world;
    LivenessBounds bounds;
    const Moment& moment;
    Findings& findings;
  };

  // Whether the last leader has committed what it took over, so that the ghost lacks nothing.
  static bool is_up_to_date(const PartitionState& partition) {
    return partition.ghost_end >= partition.office_end;
  }
  // Null unless such a leader is at work.
  static const server::ServerNode* leader_of(const world::World& world,
                                             const PartitionState& partition) {
    const ReplicaState* leader = partition.leader ? partition.replica(*partition.leader) : nullptr;
    const bool at_work =
        leader != nullptr && partition.legitimate(*leader) && is_up_to_date(partition);
    return at_work ? server_at(world, leader->node) : nullptr;
  }
  // Why a partition that the transaction needs commits nothing. L2 judges one without a leader.
  static std::optional<Excuse> why_blocked(const Scene& scene, const StoredTransaction& last,
                                           const PartitionState* holder) {
    for (const PartitionState& one : scene.state.partitions()) {
      const bool needed =
          &one == last.home || &one == holder ||
          last.transaction.partitions.contains({one.promise.name, one.ref.partition});
      if (!needed || one.deleted) continue;
      if (leader_of(scene.world, one) == nullptr) return Excuse::kNoLeader;
      const ReplicaState& leader = *one.replica(*one.leader);
      const auto is_stopped = [&](const ReplicaState& follower) {
        return kept_out_by_rot(scene.state, scene.world, one, leader, follower);
      };
      if (std::popcount(one.isr.value()) < one.effective_min_isr() &&
          std::ranges::any_of(one.states, is_stopped))
        return Excuse::kBitRot;
    }
    return std::nullopt;
  }
  // `holder` has the open transaction's records from `first` on; null when that is not the
  // question.
  static bool excused(const Scene& scene, const Property& property, const Id& id,
                      const PartitionState* holder, Offset first) {
    std::optional<Excuse> excuse = forgotten(scene.state, id.first, scene.moment.event);
    if (!excuse && holder != nullptr) excuse = scene.state.transactions().damage(*holder, first);
    if (!excuse && property.id == kTransactionsEnd.id)
      excuse = why_blocked(scene, id.second, holder);
    if (holder == nullptr)
      return scene.findings.excuse(property, excuse, {scene.moment.event, {}, {}, id.first});
    return scene.findings.excuse(property, excuse,
                                 {scene.moment.event, holder->ref, first, id.first});
  }
  static Duration bound_of(const Scene& scene, const StoredTransaction& last) {
    // The timeout runs on the coordinator's wall clock, which may be behind the stored start.
    const ReplicaState* leader = last.home->last_leader();
    const WallTime now = scene.world.clock(leader == nullptr ? last.at.node : leader->node).wall;
    const std::int64_t stored_ms = now.unix_ms() - (scene.moment.time - last.at.time).whole_ms();
    const std::int64_t ahead_ms =
        std::max<std::int64_t>(last.transaction.started_ms.value_or(0) - stored_ms, 0);
    return milliseconds(last.transaction.timeout_ms + ahead_ms) + scene.bounds.transaction;
  }

  void check(const Scene& scene, const PartitionState& partition, const Bracket& bracket,
             const Id& id) const {
    const StoredTransaction& last = id.second;
    check_known(scene, partition, bracket, id);
    const Duration bound = bound_of(scene, last);
    if (!overdue(scene.moment, bracket.began.time, bound)) return;
    if (excused(scene, kTransactionsEnd, id, &partition, bracket.first)) return;
    report(
        scene.findings, moment_of(scene.moment, bracket.began.node),
        {fmt::format("the last stable offset of {} is held at {} by a transaction of \"{}\"",
                     name_of(partition.ref), bracket.first.value(), id.first),
         fmt::format("{}, the high watermark", partition.ghost_end.value()),
         lasted_text(scene.moment, bracket.began.time, bound), steps_before(scene, id, last.at)});
  }
  static void check_known(const Scene& scene, const PartitionState& partition,
                          const Bracket& bracket, const Id& id) {
    const StoredTransaction& last = id.second;
    if (last.transaction.producer.id == bracket.producer &&
        last.transaction.partitions.contains({partition.promise.name, partition.ref.partition}))
      return;
    const Scope scope{scene.moment.event, partition.ref, bracket.first, id.first};
    if (!is_up_to_date(partition) || !is_up_to_date(*last.home)) {
      scene.findings.excuse(kWithinTransaction, Excuse::kNoLeader, scope);
      return;
    }
    // A coordinator may learn of a topic's deletion before the controller reports it, and then
    // completes the transaction without a marker there.
    const server::ServerNode* coordinator = leader_of(scene.world, *last.home);
    if (coordinator != nullptr && coordinator->image()->topic(partition.ref.topic) == nullptr) {
      scene.findings.excuse(kWithinTransaction, Excuse::kDeletedTopic, scope);
      return;
    }
    if (excused(scene, kWithinTransaction, id, &partition, bracket.first)) return;
    tell(kWithinTransaction, bracket.began, scene.findings,
         {fmt::format("a transaction of \"{}\" hangs in {} from offset {}: read_committed "
                      "consumers are blocked",
                      id.first, name_of(partition.ref), bracket.first.value()),
          "a coordinator that knows the transaction and ends it",
          fmt::format("the coordinator has the state {}, without this partition",
                      txn::state_name(last.transaction.state)),
          steps_before(scene, id, bracket.began)});
  }
  // No coordinator has stored the producer id.
  static void check_unknown(const Scene& scene, const PartitionState& partition,
                            const Bracket& bracket) {
    const Scope scope{scene.moment.event, partition.ref, bracket.first};
    if (!scene.moment.healed() ||
        scene.findings.excuse(kWithinTransaction, forgotten(scene.state, "", scope.event), scope))
      return;
    tell(kWithinTransaction, bracket.began, scene.findings,
         {fmt::format("a transaction of producer {} hangs in {} from offset {}",
                      bracket.producer.value(), name_of(partition.ref), bracket.first.value()),
          "a coordinator that knows the transaction and ends it",
          "no coordinator has stored this producer id"});
  }
  void check(const Scene& scene, const Id& id) const {
    const StoredTransaction& last = id.second;
    const Duration bound = bound_of(scene, last);
    if (scene.moment.healed()) scene.findings.checked(kTransactionsEnd);
    if (!last.transaction.open() || !overdue(scene.moment, last.at.time, bound)) return;
    if (excused(scene, kTransactionsEnd, id, nullptr, {})) return;
    report(scene.findings, moment_of(scene.moment, last.at.node),
           {fmt::format("the transaction of \"{}\" stays in the state {}", id.first,
                        txn::state_name(last.transaction.state)),
            "CompleteCommit or CompleteAbort", lasted_text(scene.moment, last.at.time, bound),
            steps_before(scene, id, last.at)});
  }

  // The coordinator's last records up to that event.
  static Origin steps_before(const Scene& scene, const Id& id, const EventAt& until) {
    constexpr std::size_t kStepsTold = 4;
    std::vector<Cause> causes;
    for_each_stored(scene.state, [&](const std::string& name, const StoredTransaction& step) {
      if (name != id.first || step.at.event > until.event) return;
      if (causes.size() == kStepsTold) causes.erase(causes.begin());
      causes.push_back({step.at.event, step.at.time, step.at.node,
                        fmt::format("the coordinator stored {} in producer epoch {}",
                                    txn::state_name(step.transaction.state),
                                    step.transaction.producer.epoch.value())});
    });
    return {std::move(causes)};
  }
};

}  // namespace

std::unique_ptr<Checker> make_transactions_end() { return std::make_unique<TransactionsEnd>(); }

}  // namespace logarium::checkers
