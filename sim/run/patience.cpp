#include "sim/run/patience.hpp"

#include <algorithm>

#include "engine/client/client_node.hpp"
#include "sim/checkers/group_bounds.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/workload/relay_application.hpp"

namespace logarium::run {

bool has_deadline(const scenario::Model& model) {
  return std::any_of(model.phases.begin(), model.phases.end(), [](const scenario::Phase& phase) {
    return phase.kind == scenario::PhaseKind::kQuiesce;
  });
}

Duration patience_of(const world::World& world, const scenario::Model& model) {
  // A classic group's leader retries its commit for a deleted topic, and then the other members do.
  const bool deletes = std::ranges::any_of(model.faults, [](const scenario::Fault& fault) {
    return fault.action.as<scenario::faults::DeleteTopic>() != nullptr;
  });
  std::int64_t longest_ms = 0;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const auto* node = dynamic_cast<const client::ClientNode*>(world.node(world::NodeIndex(i)));
    if (node == nullptr || node->setup() == nullptr) continue;
    // A mirror's producer never gives up, so there is no timeout to wait for.
    const workload::Application* application = world.application(world::NodeIndex(i));
    const bool mirrors = dynamic_cast<const workload::RelayApplication*>(application) != nullptr;
    if (const ProducerConfig* producer = mirrors ? nullptr : node->setup()->producer_config()) {
      const bool transactional = !producer->transactional_id.empty();
      longest_ms = std::max(
          {longest_ms,
           (milliseconds(producer->max_block_ms) + milliseconds(producer->delivery_timeout_ms))
               .whole_ms(),
           transactional ? producer->transaction_timeout_ms : 0});
    }
    if (const auto* consumer = std::get_if<ConsumerConfig>(&node->setup()->config)) {
      const std::int64_t polls = deletes && !consumer->has_newer_protocol() ? 2 : 1;
      const std::int64_t member_ms = checkers::longest_session(world, *consumer).whole_ms() +
                                     polls * consumer->max_poll_interval_ms;
      longest_ms = std::max({longest_ms, consumer->client.metadata_max_age_ms,
                             consumer->group_id.empty() ? 0 : member_ms});
    }
  }
  // A timeout may be configured to be endless.
  constexpr std::int64_t kDayMs = 86'400'000;
  const checkers::LivenessBounds bounds = checkers::LivenessBounds::of(world);
  return milliseconds(std::min(longest_ms, kDayMs)) + bounds.transaction + bounds.replication +
         model.cluster.start_time.duration();
}

std::uint64_t events_allowed(std::uint64_t events) {
  constexpr std::uint64_t kAnyway = 2'000'000;
  return events + std::max(2 * events, kAnyway);
}

}  // namespace logarium::run
