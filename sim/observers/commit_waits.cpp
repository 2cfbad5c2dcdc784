#include "sim/observers/commit_waits.hpp"

#include <algorithm>
#include <utility>

#include "sim/history/waiter.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/transfers_application.hpp"

namespace logarium::run {

namespace {

// `transfers` commits one at each start, which moves no money.
bool is_barrier(const workload::TransactionHistory& made, const workload::TransactionOp& op) {
  return made.accounts() && op.amount == 0;
}

// One that has asked for its commit may have got it.
bool was_killed(const workload::TransactionOp& op) {
  return op.learned == note::TransactionOutcome::kUnknown &&
         op.error == protocol::ErrorCode::kNone &&
         op.asked == workload::TransactionOp::Asked::kNothing;
}

// REQUIRES: the application makes transactions.
const workload::TransfersApplication* as_transfers(const workload::Application& application) {
  return application.transaction_history()->accounts()
             ? dynamic_cast<const workload::TransfersApplication*>(&application)
             : nullptr;
}

// The client whose restart a transactional id waits for. There is none if a twin does its work.
std::optional<world::NodeIndex> awaited(const world::World& world,
                                        const std::set<world::NodeIndex>& clients) {
  std::optional<world::NodeIndex> out;
  for (const world::NodeIndex node : clients) {
    const workload::Application& one = *world.application(node);
    if (one.awaits_restart(world.clock(node).monotonic)) {
      out = node;
    } else if (one.has_transactions_left()) {
      return std::nullopt;
    }
  }
  return out;
}

}  // namespace

Duration overdue_by_pause(const world::World& world, world::NodeIndex node) {
  if (!world.paused(node)) return {};
  const Instant now = world.clock(node).monotonic;
  return now - std::min(now, world.application(node)->next_deadline());
}

void CommitWaits::finish(OfId& id) const {
  for (const auto& [from, to] : std::exchange(id.idle, {})) {
    if (from - id.present->from > least_)
      id.over.push_back({id.present->from, from, id.present->client, id.present->error});
    id.present = Wait{to, std::max(to, id.present->to), id.present->client};
  }
  if (id.present && id.present->to - id.present->from > least_) id.over.push_back(*id.present);
  id.present.reset();
  id.crashes = false;
}

// The wait begins with the first of two transactions in a row that a crash has cut off. After a
// long downtime it takes three of a copier, whose inputs wait unless another member commits.
void CommitWaits::follow_crashes(world::NodeIndex node, const workload::Application& application,
                                 const OfClient& before, Instant now) {
  const workload::TransactionHistory& made = *application.transaction_history();
  const workload::CopyHistory* copier = application.copy_history();
  Kills& kills = clients_[node].kills;
  OfId& id = ids_[made.transactional_id()];
  if (kills.last && now - *kills.last > history::kLoopGap) {
    kills.needed = 3;
    if (copier == nullptr || copied_[copier->group] > kills.first) {
      kills = {};
      if (std::exchange(id.crashes, false) && !before.waited) finish(id);
    }
  }
  if (made.open() && !is_barrier(made, *made.open())) kills.last.reset();
  if (made.ended().size() == before.ended || is_barrier(made, made.ended().back())) return;
  if (!was_killed(made.ended().back())) {
    if (made.ended().back().error == protocol::ErrorCode::kNone) id.succeeded = now;
    if (copier != nullptr) copied_[copier->group] = now;
    id.crashes = false;
    kills = {};
    return;
  }
  kills.last = now;
  if (++kills.count == 1) kills.first = now;
  if (kills.count < kills.needed) return;
  const Instant from =
      std::max({kills.first, id.succeeded, id.over.empty() ? Instant{0} : id.over.back().to});
  if (!id.present) id.present = Wait{from, now, node};
  id.present->from = std::min(id.present->from, from);
  id.present->to = now;
  id.crashes = true;
}

// A producer's transaction may be open for long without any wait.
void CommitWaits::add_progress(OfId& id, Duration waited, Instant now) const {
  if (id.idle.empty() || waited > least_) id.idle.emplace_back(now, now);
  id.idle.back().second = now;
}

void CommitWaits::look(const world::World& world, world::NodeIndex node, Instant now) {
  const workload::Application& application = *world.application(node);
  constexpr auto kNoError = protocol::ErrorCode::kNone;
  const workload::TransactionHistory& made = *application.transaction_history();
  const workload::History& sent = *application.history();
  const auto* transfers = as_transfers(application);
  const bool waits =
      made.calling() || sent.unended() > 0 || (transfers != nullptr && transfers->restoring());
  // A copier is not idle after an abort: its inputs wait for the next transaction.
  const bool aborted = transfers != nullptr && !made.open() && !made.ended().empty() &&
                       made.ended().back().learned == note::TransactionOutcome::kAborted;
  const OfClient before = clients_[node];
  clients_[node] = {made.ended().size(), sent.acked(), made.errors(), waits, aborted, before.kills};
  OfId& id = ids_[made.transactional_id()];
  const bool has_load = application.copy_history() == nullptr;
  if (has_load) id.with_load.insert(node);
  follow_crashes(node, application, before, now);
  if (made.errors() > before.errors) id.idle.clear();
  if (id.present && before.aborted && !before.waited && made.open() &&
      now - id.present->to > least_)
    id.idle = {{id.present->to, now}};
  if (has_load && transfers == nullptr && id.present && id.present->error != kNoError &&
      !application.awaits_restart(world.clock(node).monotonic) && !id.crashes &&
      !awaited(world, id.with_load) &&
      (!waits || sent.acked() > before.acked || (!before.waited && !id.idle.empty()))) {
    add_progress(id, before.waited && !id.idle.empty() ? now - id.idle.back().second : Duration{},
                 now);
  }
  if (id.present && before.waited) {
    Wait& wait = *id.present;
    wait.to = now;
    if (made.errors() > before.errors && wait.error == kNoError) wait.error = made.last_error();
    const bool ended = made.ended().size() > before.ended && made.ended().back().error == kNoError;
    const bool goes_on = wait.error == kNoError && (!waits || sent.acked() > before.acked);
    if ((ended || goes_on) && !id.crashes) finish(id);
  }
  if (waits && !id.present) id.present = Wait{now, now, node, kNoError};
}

void CommitWaits::pass_time(const world::World& world) {
  for (auto& [node, client] : clients_) {
    const Duration overdue = overdue_by_pause(world, node);
    const workload::TransactionHistory& made = *world.application(node)->transaction_history();
    if (overdue.ns == 0 || !made.open() || std::exchange(client.waited, true)) continue;
    std::optional<Wait>& wait = ids_[made.transactional_id()].present;
    if (!wait) wait = Wait{world.now() - overdue, world.now(), node};
  }
  for (auto& [name, id] : ids_) {
    if (id.present && clients_[id.present->client].waited) id.present->to = world.now();
    const std::optional<world::NodeIndex> node = awaited(world, id.with_load);
    if (!node) continue;
    const auto error = world.application(*node)->transaction_history()->last_error();
    if (!id.present) id.present = Wait{world.now(), world.now(), *node, error};
    id.present->to = world.now();
  }
}

std::vector<world::NodeIndex> CommitWaits::waiting_before(Instant time) const {
  std::vector<world::NodeIndex> out;
  for (const auto& [name, id] : ids_) {
    if (id.present && id.present->from < time) out.push_back(id.present->client);
  }
  return out;
}

std::vector<world::NodeIndex> CommitWaits::crashing() const {
  std::vector<world::NodeIndex> out;
  for (const auto& [name, id] : ids_) {
    if (id.crashes) out.push_back(id.present->client);
  }
  return out;
}

std::map<std::string, std::vector<CommitWaits::Wait>> CommitWaits::all() const {
  std::map<std::string, std::vector<Wait>> out;
  for (const auto& [name, id] : ids_) {
    OfId whole = id;
    finish(whole);
    if (!whole.over.empty()) out[name] = std::move(whole.over);
  }
  return out;
}

}  // namespace logarium::run
