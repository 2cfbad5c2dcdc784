#include "sim/observers/failover_log.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace logarium::run {
namespace {

bool is_active(const cluster::Broker& broker) {
  return !broker.fenced && !broker.in_controlled_shutdown;
}

}  // namespace

void FailoverLog::on_event(const Scene& scene, const world::EventView& event) {
  // One commit may fence several brokers, and their order decides the last known leader. Only the
  // expiry of their sessions shows that order, so it gets an entry, which changes nothing.
  for (const Note& note : event.effects->notes) {
    const auto* expired = note.get_if<note::SessionExpired>();
    if (expired != nullptr)
      brokers_.push_back({event.number, expired->broker, is_active(known_[expired->broker])});
  }
  std::vector<BrokerChange> changes;
  for (const NodeIndex node : scene.driver.roster().brokers) {
    const checkers::NodeState& now = scene.state.node(node);
    const cluster::Broker before = std::exchange(known_[now.id], now);
    if (before != now)
      changes.push_back(
          {event.number, now.id, is_active(now), now.broker_epoch != before.broker_epoch});
  }
  std::ranges::stable_sort(changes, std::greater{}, [this](const BrokerChange& one) {
    return std::ranges::find(brokers_.rbegin(), brokers_.rend(), one.broker, &BrokerChange::broker);
  });
  brokers_.insert(brokers_.end(), changes.begin(), changes.end());
  for (const Note& note : event.effects->notes) {
    const auto* committed = note.get_if<note::PartitionCommitted>();
    const auto* now = committed == nullptr ? nullptr : scene.state.find(committed->partition);
    if (now == nullptr) continue;
    // A leader may have started in this event, without committed records.
    const bool truncated = !now->cuts.empty() && now->cuts.back().event == event.number;
    isrs_[now->ref].push_back({event.number, event.time, now->replicas, now->members(now->isr),
                               now->members(now->elr), now->leader,
                               committed->election == note::ElectionKind::kUnclean,
                               truncated ? now->cuts.back().to : now->ghost_end});
  }
}

}  // namespace logarium::run
