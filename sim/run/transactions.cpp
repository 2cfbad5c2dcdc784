#include "sim/run/transactions.hpp"

#include <fmt/format.h>

#include "engine/server/server_node.hpp"
#include "engine/txn/coordinator.hpp"
#include "sim/workload/transfers_application.hpp"

namespace logarium::run {
namespace {

const workload::TransfersApplication* transfers_at(const world::World& world,
                                                   world::NodeIndex client) {
  return dynamic_cast<const workload::TransfersApplication*>(world.application(client));
}

}  // namespace

bool makes_transfers(const world::World& world, world::NodeIndex client) {
  return transfers_at(world, client) != nullptr;
}

std::string transactions_missing(const world::World& world, const scenario::Driver& driver,
                                 const checkers::ClusterState& state) {
  // A quorum that alone was healed may leave a transactional id without its coordinator.
  if (driver.plan().heal == scenario::HealKind::kQuorum) return {};
  for (const world::NodeIndex client : driver.roster().clients) {
    const workload::Application* application = world.application(client);
    if (application == nullptr || !application->has_transactions_left()) continue;
    const workload::TransfersApplication* transfers = transfers_at(world, client);
    if (transfers == nullptr) return world.name(client) + " has not finished its transactions";
    return world.name(client) + (transfers->restoring() ? " is still restoring its balances"
                                                        : " has not finished its transfers");
  }
  for (const world::NodeIndex broker : driver.roster().brokers) {
    const auto* server = dynamic_cast<const server::ServerNode*>(world.node(broker));
    const txn::Coordinator* coordinator = server == nullptr ? nullptr : server->transactions();
    if (coordinator == nullptr || coordinator->at_rest()) continue;
    return world.name(broker) +
           " coordinates a transaction that has not ended (unless its producer ends it, it stays "
           "open until transaction.timeout.ms)";
  }
  // A coordinator that has forgotten a transaction is at rest, too. The logs know better.
  for (const checkers::PartitionState& partition : state.partitions()) {
    const checkers::PartitionLedger& ledger = state.transactions().of(partition);
    if (!ledger.unfinished.empty())
      return fmt::format("the transaction of \"{}\" has not ended",
                         ledger.unfinished.begin()->first);
    if (partition.deleted || ledger.open.empty()) continue;
    return fmt::format("a transaction is open in {}-{} from offset {}", partition.promise.name,
                       partition.ref.partition.value(),
                       state.transactions().stable_end(partition).value());
  }
  return {};
}

}  // namespace logarium::run
