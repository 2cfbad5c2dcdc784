#include "sim/lab/wire_read_doubts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/note_group.hpp"
#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "engine/protocol/touched.hpp"
#include "sim/impact/impact.hpp"
#include "sim/lab/clients.hpp"
#include "sim/lab/standing.hpp"
#include "sim/observers/read_back.hpp"

namespace logarium::lab {

void ReadDoubts::raise(ByTopic& longest, const Start& of, Duration time) const {
  if (time <= history::kStall) return;
  Duration& known = longest[{of.first, run_.history().partitions().at(of.second).topic}];
  known = std::max(known, time);
}

void ReadDoubts::line_closed(Ledger::Line line) {
  pauses_.closed(line);
  const Instant now = run_.world().now();
  if (const auto leave = leaves_.extract(line);
      leave && now - leave.mapped().second <= history::kStall)
    polling_.at(leave.mapped().first).hangs.erase(leave.mapped().second);
  for (auto& [source, lines] : positions_) {
    if (const auto own = lines.extract(line))
      raise(overtaken_, {source.client, source.partition}, own.mapped().behind_at(now));
  }
}

void ReadDoubts::disconnected(NodeIndex client) {
  for (const auto& [start, asking] : asking_) {
    if (start.first == client) raise_if_untold(late_starts_, start, asking);
  }
  loops_.ended(client, timestamps_.started(client));
  for (const auto& [start, since] : leaderless_) {
    if (start.first == client)
      loops_.left_unread(client, timestamps_.started(client), start.second);
  }
  if (auto contact = contacts_.extract(client))
    former_contacts_[client] = {timestamps_.started(client), std::move(contact.mapped())};
  const auto is_own = [client](const auto& one) { return one.first.first == client; };
  std::erase_if(asking_, is_own), std::erase_if(told_, is_own), std::erase_if(leaderless_, is_own);
  for (const history::ReaderId group : std::exchange(joined_[client], {})) closed(client, group);
}

// ---- members that may hang ----------------------------------------------------------------------

void ReadDoubts::joins(Ledger::Line line, NodeIndex client, history::ReaderId group,
                       Duration poll_interval) {
  leaves_.erase(line);
  joined_[client].insert(group);
  Polling& own = polling_[{client, group}];
  own.interval = poll_interval;
  if (!own.may_hang.empty() && own.may_hang.back().to == kNever) return;
  // Its last poll may have come a little before its request.
  own.may_hang.push_back({run_.world().now() + poll_interval - history::kStall, kNever});
}

// A client sends the same request when its application unsubscribes and when it hangs.
void ReadDoubts::leaves(Ledger::Line line, NodeIndex client, history::ReaderId group) {
  Instant& until = attended_.at(group).back().to;
  until = std::min(until, run_.world().now());
  Polling& own = polling_[{client, group}];
  if (own.may_hang.empty()) return;
  if (own.may_hang.back().from > run_.world().now()) return own.may_hang.pop_back();
  if (lag_of(run_, run_.history().readers()[group].group).value_or(0) == 0) return;
  const Instant now = run_.world().now();
  if (leaves_.try_emplace(line, Member{client, group}, now).second)
    own.hangs[now] = uncommitted_since(group, now - own.interval);
}

std::map<PartitionRef, Duration> ReadDoubts::uncommitted_since(history::ReaderId group,
                                                               Instant from) const {
  const history::History& history = run_.history();
  std::map<PartitionRef, std::int64_t> lags = run::lags_of(
      run_.suite().state(), history, run_.group_costs(), history.readers()[group].group);
  std::map<PartitionRef, Duration> out;
  for (const auto& [ref, partition] : history.partitions()) {
    const history::Reading* reading = history.reading(group, ref);
    if (reading == nullptr) continue;
    const Instant until = std::min(run_.world().now(), partition.deleted_at);
    const bool lags_behind =
        partition.deleted ? reading->last_commit < partition.end : lags[ref] > 0;
    if (lags_behind && until > from) out[ref] = until - from;
  }
  return out;
}

void ReadDoubts::closed(NodeIndex client, history::ReaderId group) {
  std::vector<history::Period>& periods = polling_[{client, group}].may_hang;
  if (!periods.empty() && periods.back().from > run_.world().now()) periods.pop_back();
  if (!periods.empty()) periods.back().to = std::min(periods.back().to, run_.world().now());
}

Duration ReadDoubts::unread_in(history::ReaderId group, PartitionRef ref,
                               const std::vector<history::Period>& periods) const {
  const history::Reading& reading = *run_.history().reading(group, ref);
  std::vector<history::Reading::Stall> stalls = reading.stalls;
  if (reading.waiting) stalls.push_back({{*reading.waiting, run_.world().now()}});
  const run::CauseLog::Party party{run::CauseLog::Party::Kind::kReader, group, ref};
  Duration sum;
  for (const auto& stall : stalls) {
    for (const run::CauseLog::Phase& phase : run_.causes().phases(party, stall.period)) {
      if (phase.cause.why != run::Why::kNotRunning) continue;
      for (const history::Period& period : periods) {
        const Duration both = std::min(phase.to, period.to) - std::max(phase.from, period.from);
        if (both > history::kStall) sum = sum + both;
      }
    }
  }
  return sum;
}

// Until it left, its client may have prefetched records that the application did not take.
void ReadDoubts::add_hang(const Member& member, const Polling& polling,
                          run::Evidence& evidence) const {
  const auto& [client, reader] = member;
  ByTopic times, as_member;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (!partition.readings.contains(reader) || !evidence.covers(partition.topic)) continue;
    const Duration unread = unread_in(reader, ref, polling.may_hang);
    Duration before;
    for (const auto& [at, waits] : polling.hangs) {
      if (waits.contains(ref)) before = before + waits.at(ref);
    }
    // A static member sends no request when it leaves.
    if (unread.ns > 0) before = std::max(before, polling.interval);
    raise(times, {client, ref}, unread + before);
    raise(as_member, {client, ref}, before);
  }
  const std::string& group = run_.history().readers()[reader].group;
  for (const auto& [of, time] : times) {
    evidence.unseen_reads.push_back({client.value(), group, of.second, as_member[of], true});
    evidence.memberless_reads.push_back({client.value(), group, of.second, time - as_member[of]});
    evidence.remarks.push_back(printable(fmt::format(
        "{} left group {} and stayed connected, and records of {} waited for up to {} s; it may "
        "have exceeded max.poll.interval.ms",
        run::client_name(run_, client.value()), group, of.second, in_seconds(time, 1))));
  }
}

// ---- members that may have died -----------------------------------------------------------------

void ReadDoubts::has_member(history::ReaderId group) {
  std::vector<history::Period>& periods = attended_[group];
  if (periods.empty() || periods.back().to != kNever)
    periods.push_back({run_.world().now(), kNever});
}

// The counted stall ends with the session. A static member that closes looks like one that died.
void ReadDoubts::add_death(history::ReaderId group, run::Evidence& evidence) const {
  const history::Reader& reader = run_.history().readers()[group];
  ByTopic times;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (!partition.readings.contains(group) || !evidence.covers(partition.topic)) continue;
    raise(times, {NodeIndex(reader.clients.front()), ref},
          unread_in(group, ref, attended_.at(group)));
  }
  for (const auto& [of, time] : times) {
    for (const history::ClientId client : reader.clients)
      evidence.memberless_reads.push_back({client, reader.group, of.second, time});
    evidence.remarks.push_back(
        printable(fmt::format("the last member of group {} did not ask to leave, and records of {} "
                              "waited for another {} s; it may have crashed",
                              reader.group, of.second, in_seconds(time, 1))));
  }
}

// ---- consumers that start during an outage ------------------------------------------------------

void ReadDoubts::requested(NodeIndex client, const Message& request) {
  using enum protocol::ApiKey;
  Contact& own = contacts_[client];
  // The same process has only closed its bootstrap connection.
  if (auto former = former_contacts_.extract(client);
      former && former.mapped().first == timestamps_.started(client))
    own = std::move(former.mapped().second);
  if (own.known) return;
  const auto api = static_cast<protocol::ApiKey>(request.api_key());
  // A producer or a tool looks for a coordinator, too, and then shows what it is.
  own.known = api == kFetch || api == kJoinGroup || api == kConsumerGroupHeartbeat ||
              api == kTxnOffsetCommit || api == kDescribeGroups;
  if (own.known)
    std::erase_if(never_started_, [client](const auto& one) { return one.first.first == client; });
  if (api != kMetadata && api != kFindCoordinator) return;
  const protocol::TouchedResources touched = protocol::touched_by(request);
  own.consumer = own.consumer || !touched.groups.empty();
  for (const protocol::TouchedTopic& one : touched.topics) own.topics.insert(one.topic);
}

void ReadDoubts::look(const std::function<bool(NodeIndex, PartitionRef)>& cannot_connect) {
  unread_.look();
  if (run_.driver().faults_applied() == 0) return;
  const Instant now = run_.world().now();
  std::map<Start, Instant> before = std::exchange(leaderless_, {});
  for (const auto& [client, own] : contacts_) {
    if (own.known || !own.consumer) continue;
    for (const std::string& topic : own.topics) {
      for (const PartitionRef ref : run_.history().partitions_of(topic)) {
        if (run_.history().partitions().at(ref).end == Offset(0) || !cannot_connect(client, ref))
          continue;
        const Instant since = leaderless_[{client, ref}] =
            before.try_emplace({client, ref}, now).first->second;
        raise(never_started_, {client, ref}, now - since);
      }
    }
  }
}

void ReadDoubts::started(const Start& start, std::optional<history::Period> outage) {
  const Instant now = run_.world().now();
  if (outage)
    raise(late_starts_, start, now - std::max(timestamps_.started(start.first), outage->from));
  // No connection shows since when it had tried.
  if (const auto& blackout = timestamps_.blackout();
      blackout && now - blackout->to <= kLongestReconnect)
    raise(late_starts_, start, now - blackout->from);
}

void ReadDoubts::subscribed(history::ReaderId group, const std::set<std::string>& topics) {
  const auto first = topics.empty() ? first_members_.end() : first_members_.find(group);
  if (first == first_members_.end()) return;
  const NodeIndex client = first_members_.extract(first).mapped();
  if (!contacts_.contains(client)) return;
  // It needs no partition's leader to join.
  const auto outage = timestamps_.recent_outage(client, {}, timestamps_.started(client));
  for (const std::string& topic : topics) {
    for (const PartitionRef ref : run_.history().partitions_of(topic)) {
      const history::Reading* reading = run_.history().reading(group, ref);
      if (reading != nullptr && reading->waiting) started({client, ref}, outage);
    }
  }
}

void ReadDoubts::start_asked(NodeIndex client, PartitionRef ref) {
  const Instant now = run_.world().now();
  asking_.try_emplace({client, ref}, history::Period{now, now}).first->second.to = now;
  // librdkafka may ask for the topic's metadata only a second later.
  contacts_[client].topics.insert(run_.history().partitions().at(ref).topic);
}

void ReadDoubts::start_known(NodeIndex client, PartitionRef ref) {
  const auto asking = asking_.extract({client, ref});
  const Duration took = asking ? run_.world().now() - asking.mapped().from : Duration{};
  if (took > kLate && run_.history().partitions().at(ref).end > Offset(0))
    told_[asking.key()] = {told_[asking.key()].after + took, run_.world().now()};
}

// A consumer may wait after its last request, too, if it takes the error for final.
void ReadDoubts::raise_if_untold(ByTopic& longest, const Start& start,
                                 history::Period asking) const {
  if (run_.history().partitions().at(start.second).end == Offset(0)) return;
  if (contacts_.contains(start.first) && contacts_.at(start.first).consumer)
    asking.to = run_.world().now();
  raise(longest, start,
        asking.length() + (told_.contains(start) ? told_.at(start).after : Duration{}));
}

void ReadDoubts::first_fetch(NodeIndex client, PartitionRef ref, Offset offset) {
  start_known(client, ref);
  if (const auto asked = told_.extract({client, ref}))
    raise(late_starts_, asked.key(), asked.mapped().after);
  if (offset >= run_.history().partitions().at(ref).end) return;
  started({client, ref}, timestamps_.recent_outage(client, ref, timestamps_.started(client)));
}

// ---- consumers that share a client.id -----------------------------------------------------------

Duration ReadDoubts::Position::behind_at(Instant now) const {
  return overtaken && now - *overtaken > history::kStall ? behind + (now - *overtaken) : behind;
}

void ReadDoubts::fetches(Ledger::Line line, const Source& source, Offset offset,
                         std::optional<std::uint32_t> rebalances) {
  const Instant now = run_.world().now();
  loops_.fetches(source.client, source.reader, source.partition, offset);
  std::map<Ledger::Line, Position>& lines = positions_[source];
  Position& own = lines[line];
  if (own.offset != offset) own = {offset, {}, {}, own.behind_at(now)};
  own.rebalances = rebalances;
  for (auto& [id, other] : lines) {
    const bool together = !rebalances || other.rebalances == rebalances;
    if (together && other.offset < offset && !other.overtaken) other.overtaken = now;
  }
}

void ReadDoubts::add_to(run::Evidence& evidence) const {
  for (const auto& [member, polling] : polling_) add_hang(member, polling, evidence);
  for (const auto& [group, periods] : attended_) add_death(group, evidence);
  loops_.add_to(evidence);
  evidence.busy = pauses_.busy();
  // A last fetch or commit may have come since the last look.
  Unread unread = unread_;
  unread.look();
  unread.add_to(evidence, [this](history::ReaderId reader) {
    const note::GroupStateChanged* group =
        run_.driver().watch().group(run_.history().readers()[reader].group);
    return attended_.contains(reader) && attended_.at(reader).back().to != kNever &&
           (group == nullptr || group->members == 0);
  });
  ByTopic late = late_starts_, overtaken = overtaken_;
  for (const auto& [of, time] : never_started_) late[of] = std::max(late[of], time);
  for (const auto& [start, asking] : asking_) raise_if_untold(late, start, asking);
  // It has had no time to fetch, as when the verdict ends a fault.
  for (const auto& [start, told] : told_) {
    if (run_.world().now() - told.at <= kLate) raise(late, start, told.after);
  }
  for (const auto& [source, lines] : positions_) {
    for (const auto& [line, own] : lines)
      raise(overtaken, {source.client, source.partition}, own.behind_at(run_.world().now()));
  }
  const auto add = [&](const ByTopic& times, std::string_view remark) {
    for (const auto& [of, time] : times) {
      if (!evidence.covers(of.second)) continue;
      evidence.unseen_reads.push_back(
          {of.first.value(), "", of.second, time, &times == &overtaken});
      const std::string id = run::client_name(run_, of.first.value());
      evidence.remarks.push_back(
          printable(fmt::format(fmt::runtime(remark), id, of.second, in_seconds(time, 1),
                                advice_on_shared_id(run_, id))));
    }
  };
  add(late,
      "{} could not begin to read {} for up to {} s; the time without reads leaves that out, "
      "because the wire does not show when it started");
  add(overtaken,
      "several consumers have the client.id \"{}\", and one did not read {} for {} s while another "
      "did; {}");
}

}  // namespace logarium::lab
