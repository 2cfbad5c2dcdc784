// Property L13. A session without a timer shows in a run only if its owner dies at that moment and
// never returns. So the timers themselves are read.

#include <fmt/format.h>

#include "engine/controller/controller.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/properties.hpp"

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
    for (const auto& [connection, request] : open) {
      const Message& body = *request.frame.body;
      if (protocol::is<protocol::JoinGroupRequest>(body))
        check_held(step, protocol::as<protocol::JoinGroupRequest>(body).group_id, findings);
      if (protocol::is<protocol::SyncGroupRequest>(body))
        check_held(step, protocol::as<protocol::SyncGroupRequest>(body).group_id, findings);
    }
  }

 private:
  void check_brokers(const ServerStep& step, Findings& findings) const {
    const controller::Controller* controller = step.server.controller();
    if (controller == nullptr || !controller->active()) return;
    for (const auto& broker : controller->image().brokers()) {
      findings.checked(kSessionsExpire);
      if (!broker.value->active() || controller->sessions().expiry(broker.key)) continue;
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

  void check_held(const ServerStep& step, const std::string& group, Findings& findings) const {
    if (step.home(group::kOffsetsTopic, group) == nullptr || shard_of(step, group) != nullptr)
      return;
    report(
        findings, step.at,
        {fmt::format("a broker holds a request of group {}, which it does not coordinate", group),
         "NOT_COORDINATOR", "no response"});
  }
};

}  // namespace

std::unique_ptr<Checker> make_sessions_expire() { return std::make_unique<SessionsExpire>(); }

}  // namespace logarium::checkers
