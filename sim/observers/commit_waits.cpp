#include "sim/observers/commit_waits.hpp"

#include <algorithm>
#include <utility>

namespace logarium::run {

void CommitWaits::finish(OfId& id) const {
  if (const auto idle = std::exchange(id.idle, std::nullopt)) {
    const Wait after{idle->second, std::max(idle->second, id.present->to), id.present->client};
    id.present->to = idle->first;
    finish(id);
    id.present = after;
  }
  if (id.present && id.present->to - id.present->from > least_) id.over.push_back(*id.present);
  id.present.reset();
}

void CommitWaits::look(world::NodeIndex node, const workload::Application& application,
                       Instant now) {
  constexpr auto kNoError = protocol::ErrorCode::kNone;
  const workload::TransactionHistory& made = *application.transaction_history();
  const workload::History& sent = *application.history();
  const bool waits = made.calling() || sent.unended() > 0;
  // A copier is not idle after an abort: its inputs wait for the next transaction.
  const bool aborted = application.copy_history() == nullptr && !made.open() &&
                       !made.ended().empty() &&
                       made.ended().back().learned == note::TransactionOutcome::kAborted;
  const OfClient before = std::exchange(
      clients_[node], {made.ended().size(), sent.acked(), made.errors(), waits, aborted});
  OfId& id = ids_[made.transactional_id()];
  if (made.errors() > before.errors) id.idle.reset();
  if (id.present && before.aborted && !before.waited && made.open() &&
      now - id.present->to > least_)
    id.idle = {id.present->to, now};
  if (id.present && before.waited) {
    Wait& wait = *id.present;
    wait.to = now;
    if (made.errors() > before.errors && wait.error == kNoError) wait.error = made.last_error();
    const bool ended = made.ended().size() > before.ended && made.ended().back().error == kNoError;
    const bool goes_on = wait.error == kNoError && (!waits || sent.acked() > before.acked);
    if (ended || goes_on) finish(id);
  }
  if (waits && !id.present) id.present = Wait{now, now, node, kNoError};
}

void CommitWaits::pass_time(Instant now) {
  for (auto& [name, id] : ids_) {
    if (id.present && clients_[id.present->client].waited) id.present->to = now;
  }
}

std::vector<world::NodeIndex> CommitWaits::waiting_before(Instant time) const {
  std::vector<world::NodeIndex> out;
  for (const auto& [name, id] : ids_) {
    if (id.present && id.present->from < time) out.push_back(id.present->client);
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
