// How the ghost of a partition grows and is cut: the reference log of what was ever committed.
#include <algorithm>

#include "sim/checkers/cluster_state.hpp"
#include "sim/checkers/loss_judgement.hpp"

namespace logarium::checkers {
namespace {

bool holds_all_of(const ReplicaState& leader, const ReplicaState& replica) {
  if (replica.entries.empty()) return replica.log_end <= leader.log_end;
  const LogEntry last = replica.entries.back();
  const std::optional<LogEntry> own = entry_from(leader.entries, last.base, 0);
  return own && own->chain == last.chain;
}

// From where on a leader's log has other records than those that the ghost remembers below its
// start, which agrees() does not compare; 0 if the first ones that both have differ already.
std::optional<Offset> differs_in_removed(const PartitionState& state, const ReplicaState& leader) {
  bool first = true;
  for (std::size_t i = entries_below(leader.entries, leader.log_start); i < leader.entries.size();
       ++i) {
    const LogEntry own = leader.entries[i];
    if (own.base >= state.ghost_start) break;
    const std::size_t place = entry_at(state.ghost, own.base);
    if (place == state.ghost.size()) continue;
    if (state.ghost[place].leader_epoch != own.leader_epoch)
      return first ? Offset(0) : state.ghost[place].base;
    first = false;
  }
  return std::nullopt;
}

}  // namespace

// Takes what the leader has below its high watermark into the ghost.
void ClusterState::commit(PartitionState& state, const ReplicaState& leader, Offset committed) {
  if (committed <= state.ghost_end) return;
  const Offset from = state.ghost.empty() ? state.ghost_start : state.ghost.back().next;
  std::size_t i =
      entries_below(leader.entries, std::max(from, leader.log_start), state.ghost.size());
  if (state.ghost.empty() && i < leader.entries.size()) {
    state.ghost_first_chain = i == 0 ? leader.first_chain : leader.entries[i - 1].chain;
  }
  for (; i < leader.entries.size() && leader.entries[i].next <= committed; ++i) {
    LogEntry entry = leader.entries[i];
    entry.chain = chain_after(state.ghost, state.ghost_first_chain, entry);
    if (entry.sent == kNoContent) entry.sent = sends_.number_of(state.ref, entry.content);
    state.ghost.push_back(entry);
    if (state.ghost.size() % LogEntries::kChunkSize == 0) share_chunk(state);
  }
  state.ghost_end = committed;
}

// The logs of in-sync replicas hold what the ghost holds: most of their entries need to be there
// only once.
void ClusterState::share_chunk(PartitionState& state) const {
  const std::size_t from = state.ghost.size() - LogEntries::kChunkSize;
  const LogEntry last = state.ghost.back();
  for (ReplicaState& replica : state.states) {
    const std::size_t end = entries_below(replica.entries, last.next);
    if (end < LogEntries::kChunkSize) continue;
    const std::size_t begin = end - LogEntries::kChunkSize;
    const bool same = replica.entries[end - 1].chain == last.chain &&
                      replica.entries[begin].base == state.ghost[from].base;
    if (same) replica.entries.share_chunk(begin, state.ghost, from);
  }
}

void ClusterState::take_office(const At& at, PartitionState& state, const ReplicaState& leader) {
  // Retention is each replica's own affair. What it removed before it led is gone from now on.
  const Offset removed = std::min(leader.removed_below, leader.log_start);
  const std::size_t cuts = state.cuts.size();
  if (state.begins_beyond(leader)) {
    cut_ghost(at, state, leader);
    state.ghost_start = removed;
  } else {
    state.ghost_start = std::max(state.ghost_start, removed);
    cut_ghost(at, state, leader);
  }
  if (state.cuts.size() > cuts) {
    GhostCut& made = state.cuts.back();
    made.previous_since = state.protection.since;
    made.previous_end = state.protection.log_end;
    made.judgement = judge(*this, state, made);
  }
  state.protect_from(at.event, leader);
  // What its predecessor committed and told it, before either heard of the election, it holds
  // committed from the first instant on.
  commit(state, leader, std::min(leader.high_watermark, leader.log_end));
}

// A leader that takes office without all committed records ends what was promised about them: the
// ghost goes on from what it has. Whether that was allowed is for the checkers to say.
void ClusterState::cut_ghost(const At& at, PartitionState& state, const ReplicaState& leader) {
  const Offset end = state.ghost.empty() ? state.ghost_start : state.ghost.back().next;
  const LeaderEpoch last_cut =
      state.cuts.empty() ? LeaderEpoch(-1) : state.cuts.back().leader_epoch;
  const std::optional<Offset> differs =
      state.replaced_from_outside(last_cut) ? differs_in_removed(state, leader) : std::nullopt;
  if (!differs && state.agrees(leader, end) && leader.log_end >= state.ghost_end) {
    // An outsider that lacks nothing: its predecessor may not have heard of it, commit on and serve
    // what nobody else has. Truncations will tell how far that went.
    if (state.replaced_from_outside(last_cut)) {
      const Offset at_end = state.ghost_end;
      Offset reach = at_end;
      for (const ReplicaState& replica : state.states) {
        if (!holds_all_of(leader, replica)) reach = std::max(reach, replica.log_end);
      }
      state.cuts.push_back({at_end,
                            at_end,
                            at.event,
                            at.time,
                            leader.id,
                            leader.leader_epoch,
                            0,
                            reach,
                            {},
                            at_end});
    }
    return;
  }
  // Where the ghost starts if it has nothing of it.
  const Offset agreed = differs ? *differs : state.agreement(leader);
  const Offset from = std::max(agreed, state.ghost_start);
  const Offset on = std::min(from, leader.log_end);  // where its log goes on
  // An outsider may hold other records than those that were committed and then removed.
  const bool rewrites = agreed < from && state.replaced_from_outside(last_cut);
  if (from >= state.ghost_end && on == from && !rewrites) return;
  const bool same = agreed <= on && state.agrees(leader, agreed);
  const Offset anew = same ? agreed : Offset(0);
  GhostCut cut_made{from,      std::max(from, state.ghost_end),
                    at.event,  at.time,
                    leader.id, leader.leader_epoch,
                    0,         state.ghost_end,
                    {},        anew};
  const std::size_t first = entries_below(state.ghost, from);
  if (first < state.ghost.size()) cut_made.oldest_write = state.ghost[first].event;
  for (std::size_t i = entries_below(state.ghost, anew); i < state.ghost.size(); ++i) {
    cut_made.lost.push_back(state.ghost[i]);
  }
  for (const ReplicaState& replica : state.states) {
    cut_made.reach = std::max(cut_made.reach, replica.log_end);
  }
  state.cuts.push_back(std::move(cut_made));
  const Offset start = std::min(state.ghost_start, on);
  cut(state.ghost, anew);
  state.ghost_start = state.ghost_end = anew;
  commit(state, leader, on);  // it may hold others where records had been removed
  state.ghost_start = start;
  state.ghost_end = on;
}

}  // namespace logarium::checkers
