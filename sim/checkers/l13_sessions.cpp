// Property L13. A session without a timer shows in a run only if its owner dies at that moment and
// never returns. So the timers themselves are read.

#include <fmt/format.h>

#include <set>

#include "engine/controller/controller.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "engine/txn/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "engine/txn/timer.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

class SessionsExpire final : public CheckerOf<SessionsExpire> {
 public:
  [[nodiscard]] Property property() const override { return kSessionsExpire; }
  void audit(const ServerStep& step, const OpenRequests& open, Findings& findings) override {
    check_brokers(step, findings);
    if (step.server.groups() == nullptr) return;
    for (const auto& [index, shard] : step.server.groups()->shards()) {
      if (!shard.loading()) check_members(step, shard, findings);
    }
    for (const auto& [connection, request] : open) check_held(step, request, findings);
  }
  void check_fully(const ClusterState& state, const world::World& world, const Moment& moment,
                   Findings& findings) override {
    for (NodeIndex node(0); node.value() < world.size(); node = node.next()) {
      const std::optional<ServerStep> step = ServerStep::of(state, world, moment_of(moment, node));
      if (step) check_tasks(*step, findings);
    }
  }

 private:
  // A periodic task that has stopped does not start again, so one look at the end finds it.
  void check_tasks(const ServerStep& step, Findings& findings) const {
    std::set<std::pair<Machine, std::uint8_t>> armed;
    for (auto timers = step.server.timers(); timers.next_deadline() != kNever;) {
      const Cookie cookie = timers.fire();
      armed.emplace(cookie.machine, cookie.what);
    }
    const auto check = [&](Machine machine, auto timer, std::string_view task) {
      if (armed.contains({machine, static_cast<std::uint8_t>(timer)})) return;
      const char* owner = machine == Machine::kController ? "the controller" : "a coordinator";
      report(findings, step.at,
             {fmt::format("{} would never {}", owner, task), "a periodic timer", "no timer"});
    };
    if (step.server.controller() != nullptr && step.server.controller()->active()) {
      using Timer = controller::Controller::Timer;
      check(Machine::kController, Timer::kUnclean, "look for unclean elections");
      if (step.server.setup()->config.broker.auto_leader_rebalance_enable)
        check(Machine::kController, Timer::kRebalance, "elect preferred leaders");
    }
    const auto serves = [&step](const auto* coordinator) {
      return step.server.broker_state() == note::BrokerState::kRunning && coordinator != nullptr &&
             !coordinator->shards().empty();
    };
    if (serves(step.server.groups()))
      check(Machine::kGroup, group::GroupTimer::kExpireOffsets, "expire offsets");
    if (!serves(step.server.transactions())) return;
    check(Machine::kTransaction, txn::Timer::kExpireIds, "expire transactional ids");
    check(Machine::kTransaction, txn::Timer::kAbortOverdue, "abort a transaction that times out");
  }

  void check_brokers(const ServerStep& step, Findings& findings) const {
    const controller::Controller* controller = step.server.controller();
    if (controller == nullptr || !controller->active()) return;
    for (const auto& broker : controller->image().brokers()) {
      findings.checked(kSessionsExpire);
      const std::optional<Instant> expiry = controller->sessions().expiry(broker.key);
      if (broker.value->fenced || (expiry && controller->sessions().next_expiry() <= *expiry))
        continue;
      return report(findings, step.at,
                    {fmt::format("the controller would never fence {}", name_of(broker.key)),
                     "a session that ends after broker.session.timeout.ms", "no session"});
    }
  }

  void check_members(const ServerStep& step, const group::Shard& shard, Findings& findings) const {
    const auto check = [&](const std::string& group, TimerHandle timer, std::string_view timeout) {
      findings.checked(kSessionsExpire);
      if (step.server.timers().armed(timer)) return;
      report(
          findings, step.at,
          {fmt::format("the coordinator of group {} would never expel one of its members", group),
           fmt::format("a timer for its {} timeout", timeout), "no timer"});
    };
    for (const auto& [id, group] : shard.groups()) {
      for (const auto& [number, member] : group.members().all()) {
        if (!member.join && !member.sync) check(id, member.session, "session");
      }
    }
    for (const auto& [id, group] : shard.consumers()) {
      for (const auto& [name, member] : group.members()) {
        check(id, member.session, "session");
        if (!member.is_classic() && member.reading.state == group::MemberState::kUnrevoked)
          check(id, member.task, "rebalance");
      }
    }
  }

  // The partition whose leader has to answer the request; null for other APIs.
  static const replica::Partition* home_for(const ServerStep& step, const Message& m) {
    using namespace protocol;
    const auto of_group = [&](const auto& asked) {
      return step.home(group::kOffsetsTopic, asked.group_id);
    };
    if (is<JoinGroupRequest>(m)) return of_group(as<JoinGroupRequest>(m));
    if (is<SyncGroupRequest>(m)) return of_group(as<SyncGroupRequest>(m));
    if (is<OffsetCommitRequest>(m)) return of_group(as<OffsetCommitRequest>(m));
    if (is<ConsumerGroupHeartbeatRequest>(m)) return of_group(as<ConsumerGroupHeartbeatRequest>(m));
    std::optional<std::string> id;
    if (is<EndTxnRequest>(m)) id = as<EndTxnRequest>(m).transactional_id;
    if (is<InitProducerIdRequest>(m)) id = as<InitProducerIdRequest>(m).transactional_id;
    return id ? step.home(txn::kStateTopic, *id) : nullptr;
  }
  void check_held(const ServerStep& step, const OpenRequest& request, Findings& findings) const {
    const replica::Partition* home = home_for(step, *request.frame.body);
    if (home == nullptr || home->follower() == nullptr) return;
    report(findings, step.at,
           {fmt::format("a follower of {} holds {}", name_of(home->ref()),
                        protocol::name_of(request.api())),
            "NOT_COORDINATOR", "no response"});
  }
};

}  // namespace

std::unique_ptr<Checker> make_sessions_expire() { return std::make_unique<SessionsExpire>(); }

}  // namespace logarium::checkers
