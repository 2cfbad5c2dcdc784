#include "sim/lab/wire_unread.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"

namespace logarium::lab {
namespace {

// The default auto.commit.interval.ms, and time for the application's next poll.
constexpr Duration kCommitDue = seconds(7);

// The age of the oldest prefetched record, less the stall that the history has in that time. Only
// the longest stall is subtracted, because `longest unread` does not add stalls up.
Duration uncounted_age(const history::Backlog& prefetched, const history::Reading& reading,
                       Instant now) {
  const Duration age = prefetched.oldest(now);
  Duration counted;
  const auto consider = [&](const history::Period& stall) {
    if (stall.length() > history::kStall)
      counted = std::max(counted, stall.to - std::max(stall.from, now - age));
  };
  for (const history::Reading::Stall& stall : reading.stalls) consider(stall.period);
  consider({reading.waiting.value_or(now), now});
  return age - counted;
}

}  // namespace

bool Unread::Progress::works(Instant now) const {
  const auto [before, last] = advanced;
  return before > Instant{0} && std::max(last - before, now - last) <= history::kStall;
}

void Unread::taken(history::ReaderId reader, PartitionRef ref, Offset offset) {
  Offset& known = progress_[{reader, ref}].taken;
  known = std::max(known, offset);
}

bool Unread::commits(history::ReaderId reader, PartitionRef ref, Offset offset) {
  const Instant now = run_.world().now();
  taken(reader, ref, offset);
  first_commits_.try_emplace(reader, now);
  Progress& own = progress_[{reader, ref}];
  if (offset <= own.committed) return false;
  if (own.works(now)) own.queued = std::max(own.queued, own.prefetched.oldest(now));
  own.prefetched.keep(offset, Offset(INT64_MAX));
  own.committed = offset;
  own.advanced = {own.advanced.back(), now};
  return true;
}

Offset Unread::next_record(PartitionRef ref, Offset from) const {
  const checkers::ClusterState& state = run_.suite().state();
  return state.transactions().active() ? state.transactions().next_visible(*state.find(ref), from)
                                       : from;
}

bool Unread::lost_its_member(const Key& key, const history::Reading& reading) const {
  const history::Partition& partition = run_.history().partitions().at(key.second);
  return !reading.wanted && !partition.deleted && subscriptions_.contains(key.first) &&
         subscriptions_.at(key.first).abandoned(partition.topic);
}

void Unread::follow_commits(const Key& key, const history::Reading& reading) {
  const Instant now = run_.world().now();
  const auto& [id, ref] = key;
  Progress& own = progress_[key];
  const checkers::GroupState* group =
      run_.suite().state().groups().find(group_ref(run_.history().readers()[id].group));
  const checkers::GroupPartition* stored = group == nullptr ? nullptr : group->find(ref);
  if (stored != nullptr && stored->last_written) commits(id, ref, stored->last_written->offset);
  taken(id, ref,
        reading.jumps.empty() ? reading.start.value_or(reading.next) : reading.jumps.back().to);
  // Its group has changed its subscription, or the topic is deleted.
  const bool gave_up =
      run_.history().readers()[id].joins
          ? !reading.wanted && !(first_commits_.contains(id) && lost_its_member(key, reading))
          : run_.history().partitions().at(ref).deleted;
  own.taken = gave_up ? reading.next : std::min(next_record(ref, own.taken), reading.next);

  own.prefetched.grow(reading.next, now);
  own.prefetched.keep(own.taken, reading.next);
  if (own.prefetched.oldest(now) > kCommitDue) {
    if (own.works(now)) return;
    own.overdue = std::max(own.overdue, uncounted_age(own.prefetched, reading, now));
    return;
  }
  // An application may read everything and then commit once.
  if (first_commits_.contains(id) && now - first_commits_.at(id) > history::kStall)
    own.earlier = own.earlier + own.overdue;
  own.overdue = {};
}

std::optional<Instant> Unread::taken_over(const Key& key, const history::Reading& reading) const {
  const auto& [id, ref] = key;
  const std::vector<history::Reader>& readers = run_.history().readers();
  if (readers[id].group.empty()) return std::nullopt;
  for (const auto& [other, theirs] : run_.history().partitions().at(ref).readings) {
    if (readers[other].group != readers[id].group) continue;
    if (!theirs.wanted && theirs.next <= reading.next) continue;
    const auto known = progress_.find({other, ref});
    return known == progress_.end() ? last_look_ : known->second.arrived.value_or(last_look_);
  }
  return std::nullopt;
}

void Unread::follow_absence(const Key& key, const history::Reading& reading) {
  const auto& [id, ref] = key;
  const history::Reader& reader = run_.history().readers()[id];
  const history::Partition& partition = run_.history().partitions().at(ref);
  Progress& own = progress_[key];
  own.arrived = reading.wanted ? std::optional(own.arrived.value_or(last_look_)) : std::nullopt;
  const bool absent =
      reader.joins ? lost_its_member(key, reading) : !reading.wanted && !partition.deleted;
  // Its group has changed its subscription.
  if (reader.joins && !reading.wanted && !absent && !partition.deleted) own.abandoned.reset();
  const bool left_records = absent && next_record(ref, reading.next) < partition.end;
  const std::optional<Instant> until = left_records ? taken_over(key, reading) : run_.world().now();
  if (!until) {
    own.abandoned = own.abandoned.value_or(last_look_);
    return;
  }
  const Duration gap = *until - std::exchange(own.abandoned, std::nullopt).value_or(*until);
  // Without a group id, the next consumer with this client.id may be a new reader.
  if (!reader.group.empty() && gap > history::kStall) own.handovers = own.handovers + gap;
}

void Unread::look() {
  const auto is_real = [this](history::ClientId client) {
    return run_.world().application(NodeIndex(client)) == nullptr;
  };
  for (const auto& [ref, partition] : run_.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = run_.history().readers()[id];
      if (reader.clients.empty() || !std::ranges::all_of(reader.clients, is_real)) continue;
      if (!reader.group.empty()) follow_commits({id, ref}, reading);
      follow_absence({id, ref}, reading);
    }
  }
  last_look_ = run_.world().now();
}

// The history counts no skips in a partition that the group does not subscribe to.
void Unread::add_misses(const Key& key, const history::Reading& reading,
                        run::Evidence& evidence) const {
  const auto& [id, ref] = key;
  const history::Reader& reader = run_.history().readers()[id];
  const history::Partition& partition = run_.history().partitions().at(ref);
  const Offset from = next_record(ref, reading.next);
  const Offset kept = std::max(from, run_.suite().state().find(ref)->ghost_start);
  evidence.hidden_misses.push_back(
      {reader.clients.front(), id, reader.group, partition.topic, kept - from});
}

void Unread::add_to(run::Evidence& evidence,
                    const std::function<bool(history::ReaderId)>& has_left) const {
  const Instant now = run_.world().now();
  std::map<std::pair<history::ReaderId, std::string>, Duration> prefetched, queued, abandoned,
      handovers;
  for (const auto& [key, own] : progress_) {
    const auto& [id, ref] = key;
    const std::pair of(id, run_.history().partitions().at(ref).topic);
    const history::Reading* reading = run_.history().reading(id, ref);
    if (reading == nullptr || !evidence.covers(of.second)) continue;
    if (own.abandoned && lost_its_member(key, *reading)) add_misses(key, *reading, evidence);
    Duration last = own.overdue;
    // No commit will follow. A group that never commits is taken to have read all that it fetched.
    if (has_left(id))
      last = first_commits_.contains(id)
                 ? std::max(last, uncounted_age(own.prefetched, *reading, now))
                 : Duration{};
    prefetched[of] = std::max(prefetched[of], own.earlier + last);
    const Duration age =
        std::max(own.queued, own.works(now) ? own.prefetched.oldest(now) : Duration{});
    if (age > own.earlier + last) queued[of] = std::max(queued[of], age);
    abandoned[of] = std::max(abandoned[of], now - own.abandoned.value_or(now));
    handovers[of] = std::max(handovers[of], own.handovers);
  }
  const auto add = [&](const auto& times, auto& list, std::string_view remark) {
    for (const auto& [of, time] : times) {
      if (time <= history::kStall) continue;
      const history::Reader& reader = run_.history().readers()[of.first];
      const std::string who = reader.joins ? "a member of group " + reader.group
                                           : run::client_name(run_, reader.clients.front());
      // An empty group would stand for every group.
      const std::string group = reader.group.empty() ? "no group" : reader.group;
      for (const history::ClientId client : reader.clients)
        list.push_back({client, group, of.second, time});
      evidence.remarks.push_back(
          printable(fmt::format(fmt::runtime(remark), who, of.second, in_seconds(time, 1))));
    }
  };
  add(prefetched, evidence.unseen_reads,
      "{} fetched records of {} and did not commit them for {} s; its client may have prefetched "
      "them while the application did not poll, or the application keeps failing on one of them");
  add(queued, evidence.queued_reads,
      "{} committed records of {} up to {} s after it had fetched them; they may have waited in "
      "its client while the application processed earlier ones");
  add(abandoned, evidence.unseen_reads,
      "{} is gone, and records of {} have waited for {} s; it may have crashed, or finished");
  add(handovers, evidence.unseen_reads,
      "{} was gone, and records of {} waited for {} s for a consumer with its group id");
}

}  // namespace logarium::lab
