#include "sim/lab/wire_unread.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "engine/group/coordinator.hpp"
#include "sim/scenario/roles.hpp"

namespace logarium::lab {
namespace {

// The default auto.commit.interval.ms, and time for the application's next poll.
constexpr Duration kCommitDue = seconds(7);

}  // namespace

void Unread::taken(history::ReaderId reader, PartitionRef ref, Offset offset) {
  Offset& known = progress_[{reader, ref}].taken;
  known = std::max(known, offset);
}

bool Unread::cannot_commit(const history::Reader& reader,
                           const CannotConnect& cannot_connect) const {
  const checkers::GroupState* group = run_.suite().state().groups().find(group_ref(reader.group));
  if (group == nullptr) return false;
  const auto home = scenario::home_of(group::kOffsetsTopic, reader.group, run_.driver().watch());
  const auto waits = [&](const auto& one) {
    const auto& [who, waiter] = one;
    const Instant now = run_.world().now();
    if (std::ranges::count(reader.clients, who.client) == 0 ||
        !waiter.waited_after(now - history::kStall))
      return false;
    return waiter.failing() || std::ranges::any_of(waiter.gaps(now), &history::Period::open);
  };
  const auto is_cut_off = [&](history::ClientId client) {
    return home && cannot_connect(NodeIndex(client), *home);
  };
  return std::ranges::any_of(run_.history().commit_waiters(), waits) ||
         std::ranges::any_of(reader.clients, is_cut_off);
}

Offset Unread::next_record(PartitionRef ref, Offset from) const {
  const checkers::ClusterState& state = run_.suite().state();
  return state.transactions().active() ? state.transactions().next_visible(*state.find(ref), from)
                                       : from;
}

void Unread::follow_commits(const Key& key, const history::Reading& reading) {
  const Instant now = run_.world().now();
  const auto& [id, ref] = key;
  Consumer& consumer = consumers_.at(id);
  Progress& own = progress_[key];
  const checkers::GroupState* group =
      run_.suite().state().groups().find(group_ref(run_.history().readers()[id].group));
  const checkers::GroupPartition* stored = group == nullptr ? nullptr : group->find(ref);
  if (stored != nullptr && stored->last_written) {
    taken(id, ref, stored->last_written->offset);
    consumer.first_commit = consumer.first_commit.value_or(now);
  }
  taken(id, ref,
        reading.jumps.empty() ? reading.start.value_or(reading.next) : reading.jumps.back().to);
  // Its group has changed its subscription, or the topic is deleted.
  const bool gave_up = run_.history().readers()[id].joins
                           ? !reading.wanted
                           : run_.history().partitions().at(ref).deleted;
  own.taken = gave_up ? reading.next : std::min(next_record(ref, own.taken), reading.next);

  if (!reading.waiting || now - *reading.waiting <= history::kStall)
    own.clock = own.clock + (now - last_look_);
  own.prefetched.grow(reading.next, own.clock);
  own.prefetched.keep(own.taken, reading.next);
  const Duration age = own.prefetched.oldest(own.clock);
  if (age <= kCommitDue) {
    // An application may read everything and then commit once.
    if (now - consumer.first_commit.value_or(now) > history::kStall)
      own.earlier = own.earlier + own.overdue;
    own.overdue = {};
  } else if (own.overdue.ns > 0 || now - consumer.hindered > kCommitDue) {
    own.overdue = std::max(own.overdue, age);
  }
}

void Unread::look(const CannotConnect& cannot_connect) {
  const Instant now = run_.world().now();
  const std::vector<history::Reader>& readers = run_.history().readers();
  const auto is_real = [this](history::ClientId client) {
    return run_.world().application(NodeIndex(client)) == nullptr;
  };
  for (history::ReaderId id = 0; id < readers.size(); ++id) {
    const history::Reader& reader = readers[id];
    if (reader.clients.empty() || !std::ranges::all_of(reader.clients, is_real)) continue;
    Consumer& own = consumers_[id];
    const bool rebalanced = std::exchange(own.rebalances, reader.rebalances) != reader.rebalances;
    if (rebalanced || cannot_commit(reader, cannot_connect)) own.hindered = now;
  }
  follow();
}

void Unread::follow() {
  const std::vector<history::Reader>& readers = run_.history().readers();
  for (const auto& [ref, partition] : run_.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      if (!consumers_.contains(id)) continue;
      if (!readers[id].group.empty()) follow_commits({id, ref}, reading);
      const bool waits = !readers[id].joins && !reading.wanted && !partition.deleted &&
                         next_record(ref, reading.next) < partition.end;
      std::optional<Instant>& since = progress_[{id, ref}].abandoned;
      since = waits ? std::optional(since.value_or(last_look_)) : std::nullopt;
    }
  }
  last_look_ = run_.world().now();
}

void Unread::add_to(run::Evidence& evidence,
                    const std::function<bool(history::ReaderId)>& has_left) const {
  const Instant now = run_.world().now();
  std::map<std::pair<history::ReaderId, std::string>, Duration> prefetched, abandoned;
  for (const auto& [key, own] : progress_) {
    const auto& [id, ref] = key;
    const std::pair of(id, run_.history().partitions().at(ref).topic);
    if (!consumers_.contains(id) || !evidence.covers(of.second)) continue;
    Duration last = own.overdue;
    // No commit will follow. A group that never commits is taken to have read all that it fetched.
    if (has_left(id))
      last = consumers_.at(id).first_commit ? std::max(last, own.prefetched.oldest(own.clock))
                                            : Duration{};
    prefetched[of] = std::max(prefetched[of], own.earlier + last);
    abandoned[of] = std::max(abandoned[of], now - own.abandoned.value_or(now));
  }
  const auto add = [&](const auto& times, std::string_view remark) {
    for (const auto& [of, time] : times) {
      if (time <= history::kStall) continue;
      const history::Reader& reader = run_.history().readers()[of.first];
      const std::string who =
          reader.joins ? "group " + reader.group : run::client_name(run_, reader.clients.front());
      // An empty group would stand for every group.
      const std::string group = reader.group.empty() ? "no group" : reader.group;
      for (const history::ClientId client : reader.clients)
        evidence.unseen_reads.push_back({client, group, of.second, time});
      evidence.remarks.push_back(
          printable(fmt::format(fmt::runtime(remark), who, of.second, in_seconds(time, 1))));
    }
  };
  add(prefetched,
      "{} fetched records of {} and did not commit them for {} s; its client may have prefetched "
      "them while the application did not poll");
  add(abandoned,
      "{} is gone, and records of {} have waited for {} s; it may have crashed, or finished");
}

}  // namespace logarium::lab
