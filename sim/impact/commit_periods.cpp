#include "sim/impact/commit_periods.hpp"

#include <algorithm>
#include <utility>

#include "engine/client/client_node.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::run {
namespace {

using history::kStall;
using history::Period;

const workload::GroupConsumerApplication* committing_member(const Run& run, NodeIndex node) {
  return dynamic_cast<const workload::GroupConsumerApplication*>(run.world().application(node));
}

bool has_no_next_commit(const Run& run, const history::Committer& who, Instant since) {
  const auto* member = committing_member(run, NodeIndex(who.client));
  return member != nullptr && member->group_error() != protocol::ErrorCode::kNone &&
         std::ranges::none_of(run.history().commit_waiters(), [&](const auto& other) {
           return other.first.key == who.key && other.second.last_success() > since;
         });
}

}  // namespace

std::vector<Period> commit_periods(const Run& run, const history::Committer& who,
                                   const history::Waiter& waiter) {
  const world::World& world = run.world();
  const NodeIndex node(who.client);
  std::vector<Period> out = waiter.periods(world.now());
  if (waiter.failing() && world.now() - waiter.failures().from > kStall &&
      (run.history().awaits_group(who) || has_no_next_commit(run, who, waiter.failures().to))) {
    out.push_back({waiter.failures().from, world.now(), true});
    return history::joined(std::move(out));
  }
  if (out.empty() || !waiter.failing() || out.back().to <= waiter.last_success() ||
      world.application(node) == nullptr)
    return out;
  const auto* setup = dynamic_cast<const client::ClientSetup*>(world.setup(node).get());
  const auto* own = setup == nullptr ? nullptr : std::get_if<ConsumerConfig>(&setup->config);
  if (own == nullptr) return out;
  const Duration retry = milliseconds(own->enable_auto_commit ? own->auto_commit_interval_ms : 0);
  // A member commits only after it has processed its poll.
  const auto* member = committing_member(run, node);
  const bool works =
      member != nullptr && !member->idle() && member->group_error() == protocol::ErrorCode::kNone;
  if (works || world.now() - out.back().to <= retry + kStall)
    out.back() = {out.back().from, world.now(), true};
  return out;
}

}  // namespace logarium::run
