// WireFeed: the times for which the wire does not show whether a producer waited.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "sim/lab/wire_feed.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::lab {
namespace {

using Work = std::pair<history::WriterId, PartitionRef>;
constexpr history::WriterId kAnyWriter = UINT32_MAX;
constexpr PartitionIndex kAnyPartition{-1};

// Each process may get a new client.id, and may fail in another partition.
std::array<Work, 4> loops_of(const Work& work) {
  const PartitionRef topic{work.second.topic, kAnyPartition};
  return {work, {kAnyWriter, work.second}, {work.first, topic}, {kAnyWriter, topic}};
}

// A test that counts acknowledgements or outputs notices records that were never sent.
bool counts_records(const scenario::Expect& expect, const std::string& topic,
                    const std::string& client) {
  const auto has_topic = [&topic](const scenario::Outputs& one) {
    return std::ranges::count(one.to, topic) > 0;
  };
  const auto counts_acks = [&](const auto& limit) {
    const scenario::CountName name = scenario::parse_count_name(limit.first).value();
    return name.count->name == "acked" && (name.topic.empty() || name.topic == topic) &&
           (name.client.empty() || name.client == client);
  };
  return std::ranges::any_of(expect.outputs, has_topic) ||
         std::ranges::any_of(expect.at_least, counts_acks);
}

}  // namespace

std::optional<history::Period> WireFeed::Writing::in_doubt(Instant until) const {
  if (!unreachable_since || has_work) return std::nullopt;
  const history::Period period{*unreachable_since, std::min(last, until)};
  return period.length() > history::kStall ? std::optional(period) : std::nullopt;
}

void WireFeed::add_doubt(PartitionRef ref, const Writing& writing, Instant until) {
  if (const auto period = writing.in_doubt(until))
    unconnected_[{writing.writer, ref}].push_back(*period);
}

void WireFeed::add_setback(const Work& work, Instant started) {
  const history::Partition& partition = history().partitions().at(work.second);
  const auto waiter = partition.waiters.find(work.first);
  for (const Work& loop : loops_of(work)) {
    const bool own = loop.first != kAnyWriter;
    const Instant success =
        own && waiter != partition.waiters.end() ? waiter->second.last_success() : partition.acked;
    loops_.add(loop, {started, success, run_.world().now(), own});
  }
}

void WireFeed::follow_processes(const Attempt& attempt, const Writing& writing) {
  const Work work{writing.writer, attempt.partition};
  const Instant now = run_.world().now();
  Peer& peer = peers_.at(attempt.client->node);
  Written& last = peer.written[attempt.partition];
  std::int64_t processes = last.processes;
  if (last.ended < peer.started) {
    processes = peer.started - last.ended <= history::kLoopGap ? processes + 1 : 1;
    // The processes that started while all brokers were down have left no trace.
    const std::optional<history::Period>& blackout = timestamps_.blackout();
    if (last.processes > 1 && blackout && last.ended <= blackout->from &&
        blackout->from - last.ended <= history::kLoopGap &&
        now - blackout->to <= history::kLoopGap) {
      for (const Instant time : {blackout->from, blackout->to})
        loops_.add(work, {time, last.ended, time});
      unsent_.ran_unseen(attempt.client->node, *attempt.topic);
    }
  }
  last = {writing.writer, now, writing.error, writing.unacked, processes};
  if (writing.unacked) return;
  for (const Work& loop : loops_of(work)) loops_.end(loop, now);
}

// A process that cannot reach the leader sends nothing. It is taken for a producer if it asked for
// the topic. So is one that has a producer's id or got no response at all, unless it ended at once.
void WireFeed::process_ended(NodeIndex client) {
  const Peer& peer = peers_.at(client);
  const Instant now = run_.world().now();
  // With a new client.id it has no past, so it follows any recent write.
  std::set<PartitionRef> taken_up;
  for (const std::string& topic : unsent_.unwritten_topics(client, peer.started)) {
    for (const PartitionRef ref : history().partitions_of(topic)) {
      const Instant acked = history().partitions().at(ref).acked;
      if (now - peer.started > kLate ||
          (acked > Instant{0} && peer.started - acked <= history::kLoopGap))
        taken_up.insert(ref);
    }
  }
  std::set<PartitionRef> refs = taken_up;
  for (const auto& [ref, last] : peer.written) refs.insert(ref);
  for (const Work& work : loops_.open_keys()) {
    if (work.second.partition != kAnyPartition) refs.insert(work.second);
  }
  for (const PartitionRef ref : refs) {
    const history::Partition& partition = history().partitions().at(ref);
    const bool known = peer.written.contains(ref);
    const Written last = known ? peer.written.at(ref) : Written{kAnyWriter, {}};
    const bool wrote = known && last.ended >= peer.started;
    const bool follows = taken_up.contains(ref) ||
                         loops_.is_open({last.writer, ref}, peer.started) ||
                         (known && peer.started - last.ended <= history::kLoopGap);
    const bool greeted = peer.answered && *peer.answered >= peer.started;
    const bool produces = unsent_.asked_for(client, partition.topic, peer.started) ||
                          ((known || !greeted) && now - peer.started > kLate);
    const bool active = wrote ? is_still_writing(peer, ref) : follows && produces;
    if (!partition.deleted && ((wrote && last.unacked) || (active && cannot_connect(client, ref))))
      add_setback({last.writer, ref}, peer.started);
  }
}

// A producer that may not describe its topic fails each record itself.
void WireFeed::hear_denials(NodeIndex client, const Message& response) {
  if (!protocol::is<protocol::MetadataResponse>(response)) return;
  const Peer& peer = peers_.at(client);
  const Instant now = run_.world().now();
  for (const auto& topic : protocol::as<protocol::MetadataResponse>(response).topics) {
    if (topic.error_code != protocol::ErrorCode::kTopicAuthorizationFailed || !topic.name) continue;
    for (const PartitionRef ref : history().partitions_of(*topic.name)) {
      const auto last = peer.written.find(ref);
      if (last == peer.written.end()) continue;
      const Work work{last->second.writer, ref};
      if (loops_.is_open(work, now) || now - last->second.ended <= history::kLoopGap)
        add_setback(work, now);
    }
  }
}

// A producer that keeps its records through an outage sends the oldest first. If it has held later
// ones back and the oldest are missing, it may have given those up.
void WireFeed::look_for_gap(const Attempt& attempt, const Writing& writing) {
  const bool unreached = writing.unreachable_since && writing.has_work;
  if (!(unreached || writing.cut_short) || !writing.is_steady() || stamps_when_it_sends(attempt) ||
      timestamps_.passing_on().contains(attempt.client->id))
    return;
  const Instant made = timestamps_.waits_since(attempt);
  if (made + kLate >= attempt.sent && !(unreached && made < writing.last)) return;
  // A single record or a burst need not have had earlier ones. Nor need a stream that has waited
  // for longer than the pause before it.
  constexpr std::size_t kFullBatchBytes = 8192;
  const protocol::Batch& batch = attempt.batch;
  const Writing kept{.last = attempt.sent,
                     .records = batch.record_count,
                     .first_ms = std::max<std::int64_t>(batch.base_timestamp, 0),
                     .last_ms = std::max<std::int64_t>(batch.max_timestamp, 0)};
  const std::int64_t age_ms = (attempt.sent - made - history::kStall).whole_ms();
  const bool goes_on = kept.records > 1 && kept.last_ms - kept.first_ms >= age_ms;
  const bool is_last_part =
      kept.is_steady() && writing.gap_ms(batch) > (attempt.sent - made).whole_ms();
  if (!goes_on && !is_last_part && batch.size_bytes() < kFullBatchBytes) return;
  const std::int64_t spacing_ms =
      std::max<std::int64_t>((writing.last_ms - writing.first_ms) / (writing.records - 1), 1);
  const std::int64_t gap_ms = std::min(writing.gap_ms(batch), Duration{attempt.sent.ns}.whole_ms());
  if (gap_ms <= history::kStall.whole_ms() || gap_ms / 10 <= spacing_ms ||
      gap_ms / 2 <= writing.longest_gap_ms)
    return;
  Gaps& own = gaps_[writing.writer];
  own = {std::max(own.longest, milliseconds(gap_ms)), own.records + gap_ms / spacing_ms - 1};
}

void WireFeed::add_gaps_to(run::Evidence& evidence, const scenario::Expect& expect) const {
  for (const auto& [id, gaps] : gaps_) {
    const history::Writer& writer = run_.history().writers()[id];
    if (!evidence.covers(writer.topic)) continue;
    evidence.remarks.push_back(printable(fmt::format(
        "the timestamps of {} in {} have a gap of {} s at the start of an outage; it may have "
        "given up about {} records before it sent them",
        run::client_name(run_, writer.client), writer.topic, in_seconds(gaps.longest, 1),
        gaps.records)));
    if (!counts_records(expect, writer.topic, run::client_name(run_, writer.client)))
      evidence.uncounted.push_back({"failed", writer.topic, "", {writer.client}, gaps.records});
  }
  unsent_.add_given_up_to(evidence, [&](const std::string& topic, history::ClientId client) {
    return counts_records(expect, topic, run::client_name(run_, client));
  });
}

// Acknowledgements to one producer hide the waits of another with the same client.id.
Duration WireFeed::hidden_wait(history::WriterId writer, PartitionRef ref) const {
  const auto& lines = line_waiters_.at({writer, ref});
  const auto& waiters = run_.history().partitions().at(ref).waiters;
  if (lines.size() < 2 || !waiters.contains(writer)) return {};
  const Instant now = run_.world().now();
  std::vector<history::Period> periods = waiters.at(writer).periods(now);
  const Duration known = time_covered(periods);
  for (const auto& [line, waiter] : lines) {
    // One producer has one connection to a broker at a time.
    const auto is_rival = [this, own = line](const auto& one) {
      return one.first != own && ledger_.broker_of(one.first) == ledger_.broker_of(own) &&
             ledger_.opened_at(one.first) < ledger_.closed_at(own) &&
             ledger_.opened_at(own) < ledger_.closed_at(one.first);
    };
    const std::vector<history::Period> waits = waiter.periods(now);
    if (!waits.empty() && std::ranges::any_of(lines, is_rival))
      periods.insert(periods.end(), waits.begin(), waits.end());
  }
  const Duration hidden = time_covered(periods) - known;
  return hidden > history::kStall ? hidden : Duration{};
}

std::vector<history::Period> WireFeed::counted(const Work& loop) const {
  const auto& [writer, ref] = loop;
  const auto& all = run_.history().partitions();
  std::vector<history::Period> out;
  for (auto at = all.lower_bound(ref); at != all.end() && at->first.topic == ref.topic; ++at) {
    for (const auto& [id, waiter] : at->second.waiters) {
      if (writer != kAnyWriter && writer != id) continue;
      for (const history::Period& one : waiter.periods(run_.world().now())) out.push_back(one);
    }
    if (ref.partition != kAnyPartition) break;
  }
  return out;
}

// A producer that stays connected after a failure, as after a fatal error, may fail records itself.
std::optional<history::Period> WireFeed::silent_since_failure(const Peer& peer,
                                                              PartitionRef ref) const {
  const Writing& writing = peer.writing.at(ref);
  const history::Partition& partition = run_.history().partitions().at(ref);
  const history::Period since{writing.last, run_.world().now()};
  const auto goes_on = [&since](const auto& one) { return one.second.ended > since.from + kLate; };
  const auto waiter = partition.waiters.find(writing.writer);
  if (!writing.unacked || rejects_only_its_records(writing.error) || !writing.is_steady() ||
      peer.lines.empty() || partition.deleted || since.length() <= history::kStall ||
      std::ranges::any_of(peer.written, goes_on) || waiter == partition.waiters.end() ||
      waiter->second.waited_after(since.from + kLate))
    return std::nullopt;
  return since;
}

void WireFeed::add_doubtful_waits_to(run::Evidence& evidence) const {
  const auto topic_of = [this](const Work& work) -> const std::string& {
    return run_.history().partitions().lower_bound(work.second)->second.topic;
  };
  auto periods = unconnected_;
  std::set<history::WriterId> told;
  for (const auto& [client, peer] : peers_) {
    for (const auto& [ref, writing] : peer.writing) {
      if (const auto period = writing.in_doubt(kNever))
        periods[{writing.writer, ref}].push_back(*period);
      const auto silent = silent_since_failure(peer, ref);
      if (!silent) continue;
      periods[{writing.writer, ref}].push_back(*silent);
      const std::string& topic = topic_of({writing.writer, ref});
      if (!evidence.covers(topic) || !told.insert(writing.writer).second) continue;
      evidence.remarks.push_back(printable(fmt::format(
          "the last write of {} to {} failed, and it has sent none for {} s; it may have stopped "
          "after a fatal error",
          run::client_name(run_, client.value()), topic, in_seconds(silent->length(), 1))));
    }
  }
  std::map<Work, Duration> all = doubts_;
  std::map<std::string, Duration> in_loops;
  for (const auto& [work, loops] : loops_.all(run_.world().now())) {
    std::vector<history::Period> known = counted(work);
    known.insert(known.end(), periods[work].begin(), periods[work].end());
    const Duration before = time_covered(known);
    known.insert(known.end(), loops.begin(), loops.end());
    const Duration more = time_covered(known) - before;
    if (more <= history::kStall) continue;
    all[work] = all[work] + more;
    in_loops[topic_of(work)] = std::max(in_loops[topic_of(work)], time_covered(loops));
  }
  for (const auto& [work, some] : periods) all[work] = all[work] + time_covered(some);
  for (const auto& [work, lines] : line_waiters_)
    all[work] = all[work] + hidden_wait(work.first, work.second);
  for (const auto& [work, doubt] : all) {
    Duration& longest = evidence.doubtful_waits[topic_of(work)];
    longest = std::max(longest, doubt);
  }
  for (const auto& [topic, time] : in_loops) {
    if (!evidence.covers(topic)) continue;
    evidence.remarks.push_back(printable(fmt::format(
        "a producer of {} ended or was denied again and again without an acknowledgement, for up "
        "to {} s; it may have been in a crash loop, unless a tool shares its client.id",
        topic, in_seconds(time, 1))));
  }
}

}  // namespace logarium::lab
