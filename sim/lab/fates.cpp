#include "sim/lab/fates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>

#include "engine/base/hash.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/printable.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/lab/wire_timestamps.hpp"
#include "sim/observers/read_back.hpp"

namespace logarium::lab {
namespace {

using protocol::RecordView;

std::uint64_t hash_of_part(const std::optional<ByteView>& part) {
  return part ? hash_bytes(*part) : 0;
}

// Calls `take` with each record and its identity, with and without its timestamp. Offsets, and
// times that a leader stamped, have no part in that.
template <class Take>
void each_record(protocol::Batch batch, const std::string& topic, PartitionIndex partition,
                 Take&& take) {
  if (!batch.readable() || batch.is_control()) return;
  batch.attributes = static_cast<std::int16_t>(batch.attributes & ~protocol::Batch::kAppendTimeBit);
  const std::uint64_t place = fold(hash_text(topic), static_cast<std::uint64_t>(partition.value()));
  protocol::RecordReader reader(batch);
  for (RecordView record; reader.next(record);) {
    const std::uint64_t identity = hash_of_content(place, record);
    take(record, fold(identity, static_cast<std::uint64_t>(record.timestamp)), identity);
  }
}

void count_outcome(const Attempt& attempt, Fate& fate) {
  switch (attempt.outcome) {
    case Attempt::Outcome::kAcked:
      ++fate.acked;
      return;
    case Attempt::Outcome::kRefused:
      ++fate.failed;
      return;
    case Attempt::Outcome::kUnanswered:
      ++fate.unanswered;
      return;
    case Attempt::Outcome::kOpen:
    case Attempt::Outcome::kUnknown:
      ++fate.unknown;
      return;
  }
}

bool has_failed(const Attempt& attempt) {
  return attempt.outcome == Attempt::Outcome::kRefused ||
         attempt.outcome == Attempt::Outcome::kUnknown;
}

// Each such attempt has put a copy of its own into the log.
bool is_own_copy(const Attempt& attempt) {
  return attempt.outcome == Attempt::Outcome::kAcked && !attempt.batch.has_producer_id();
}

using Sequence = std::tuple<ProducerId, ProducerEpoch, std::int64_t>;

Sequence sequence_of(const Attempt& attempt, std::uint32_t index) {
  const protocol::Batch& batch = attempt.batch;
  return {batch.producer_id, batch.producer_epoch,
          std::int64_t{batch.base_sequence.value()} + index};
}

// A producer has one connection to a broker. If a client writes to a partition over two that are
// open together, several producers share its id.
std::set<NodeIndex> shared_clients(const Ledger& ledger) {
  std::set<NodeIndex> shared;
  std::map<std::tuple<NodeIndex, PartitionRef, NodeIndex>, Ledger::Line> last;
  for (const Attempt& attempt : ledger.attempts()) {
    const std::tuple key(attempt.client->node, attempt.partition, ledger.broker_of(attempt.line));
    const Ledger::Line before =
        std::exchange(last.try_emplace(key, attempt.line).first->second, attempt.line);
    // Connections are numbered as they open, so a return to an older one shows an overlap, too.
    if (before > attempt.line || (before < attempt.line && ledger.closed_at(before) > attempt.sent))
      shared.insert(attempt.client->node);
  }
  return shared;
}

Ledger::Line first_line(const std::map<Ledger::Line, Ledger::Line>& links, Ledger::Line line) {
  while (links.contains(line)) line = links.at(line);
  return line;
}

}  // namespace

bool is_final(const Attempt& attempt) {
  using enum protocol::ErrorCode;
  const auto error = static_cast<protocol::ErrorCode>(attempt.error);
  const bool renumbers = error == kOutOfOrderSequenceNumber || error == kUnknownProducerId ||
                         error == kInvalidProducerEpoch;
  // The Java client and kafka-python, which keep timestamps, split the batch.
  const bool splits =
      error == kMessageTooLarge && attempt.batch.record_count > 1 && !stamps_when_it_sends(attempt);
  return attempt.outcome == Attempt::Outcome::kRefused && !attempt.batch.is_transactional() &&
         !protocol::is_retriable(error) && !renumbers && !splits;
}

std::uint64_t hash_of_content(std::uint64_t seed, const RecordView& record) {
  std::uint64_t hash = fold(fold(seed, hash_of_part(record.key)), hash_of_part(record.value));
  for (const protocol::HeaderView& header : record.headers)
    hash = fold(fold(hash, hash_text(header.key)), hash_of_part(header.value));
  return hash;
}

const char* Fate::outcome() const {
  return unknown > 0 ? "unknown" : acked > 0 ? "acked" : unanswered > 0 ? "acks=0" : "failed";
}

std::vector<const char*> Fate::unstored() const {
  std::vector<const char*> out;
  std::int32_t left = kept;
  for (const auto& [records, name] : {std::pair{acked, "acked"},
                                      {unanswered, "acks=0"},
                                      {unknown, "unknown"},
                                      {failed, "failed"}}) {
    out.insert(out.end(), static_cast<std::size_t>(std::max(records - left, 0)), name);
    left = std::max(left - records, 0);
  }
  return out;
}

Fates::Fates(const run::Run& run, const Ledger& ledger, std::vector<std::string> topics)
    : run_(run), ledger_(ledger), topics_(std::move(topics)) {
  gather_sent();
  if (fates_.empty()) return;
  count_stored();
  for (const Fate& fate : fates_) {
    if (fate.stored < fate.copies && fate.acked < fate.copies)
      with_lost_copy_.insert(fate.identity);
  }
  // kafka-python keeps the timestamp when it retries. A second copy stays a duplicate, though.
  for (const Sending& sending : doubtful_) {
    const Fate& fate = *find(sending.identity);
    if (attempt_of(sending).client->kafka_python && fate.stored <= fate.sent())
      with_new_records_.insert(fate.identity);
  }
  if (!with_lost_copy_.empty() || !with_new_records_.empty()) {
    doubtful_.clear();
    fates_.clear();
    records_.clear();
    gather_sent();
    count_stored();
  }
  drop_rerouted();
}

void Fates::each_sent(const Attempt& attempt,
                      const std::function<void(const RecordView&, std::uint64_t)>& take) const {
  each_record(attempt.batch, *attempt.topic, attempt.partition.partition,
              [&](const RecordView& record, std::uint64_t stamped, std::uint64_t plain) {
                take(record, find(stamped) ? stamped : plain);
              });
}

// From when on equal content with another sequence, or without one, repeats the sending. `alone`:
// the client has not sent such content again for any other reason.
Instant Fates::repeatable_from(const Sending& sending, bool alone) const {
  const Attempt& attempt = attempt_of(sending);
  // An idempotent client that missed an acknowledgement keeps the sequence.
  const bool keeps = attempt.outcome == Attempt::Outcome::kAcked && attempt.batch.has_producer_id();
  // An acknowledged copy that is gone is a loss, whatever the client sent later.
  const bool lost = is_own_copy(attempt) && with_lost_copy_.contains(sending.identity);
  if (keeps || lost) return kNever;
  const Instant from = ledger_.repeatable_from(attempt);
  return alone && is_own_copy(attempt) ? std::min(from, ledger_.closed_right_after(attempt)) : from;
}

// Whether each of these sendings of one identity can be a retry of the one before it.
bool Fates::is_one_record(std::span<const Sending> sendings) const {
  return std::ranges::adjacent_find(sendings, [this](const Sending& one, const Sending& next) {
           const Attempt& first = attempt_of(one);
           const bool anew =
               first.client->kafka_python && is_own_copy(first) && one.stamped != next.stamped;
           return anew || one.attempt == next.attempt ||
                  (repeatable_from(one, true) > attempt_of(next).sent && !timed_out(one, next));
         }) == sendings.end();
}

// Whether these sendings of equal content are several records whose clients all keep a timestamp
// when they retry. kafka-python is known to; others show it by such a retry.
bool Fates::differ_by_timestamp(std::span<const Sending> sendings) const {
  if (sendings.front().identity == sendings.front().stamped ||
      with_lost_copy_.contains(sendings.front().identity) || is_one_record(sendings))
    return false;
  std::map<NodeIndex, bool> keeps;
  std::map<std::pair<NodeIndex, std::uint64_t>, Instant> failed;  // first, by client and timestamp
  for (const Sending& sending : sendings) {
    const Attempt& attempt = attempt_of(sending);
    const std::pair key(attempt.client->node, sending.stamped);
    keeps[key.first] |=
        attempt.client->kafka_python || (failed.contains(key) && failed.at(key) <= attempt.sent);
    if (has_failed(attempt)) failed.try_emplace(key, attempt.ended);
  }
  return std::ranges::all_of(keeps, [](const auto& one) { return one.second; });
}

// Those of one identity that failed, and whose timestamp their client did not send again.
std::set<Fates::Sending> Fates::possibly_given_up(std::span<const Sending> sendings) const {
  if (sendings.size() == 1) return {};
  std::map<std::pair<NodeIndex, std::uint64_t>, std::uint32_t> last_attempts;
  std::set<Sending> out;
  for (auto one = sendings.rbegin(); one != sendings.rend(); ++one) {
    const Attempt& attempt = attempt_of(*one);
    const auto last = last_attempts.try_emplace({attempt.client->node, one->stamped}, one->attempt);
    if (has_failed(attempt) && last.first->second == one->attempt) out.insert(*one);
  }
  return out;
}

// Those of one identity that were refused in a burst of equal records with one timestamp, after
// which their client never paused. A retry comes after a backoff, so they may have been given up.
std::set<Fates::Sending> Fates::followed_at_once(std::span<const Sending> sendings) const {
  constexpr Duration kBackoffMin = milliseconds(5);
  if (sendings.size() < 3) return {};
  struct Burst {
    std::map<std::uint32_t, int> records;  // by attempt
    int succeeded = 0;
    std::uint32_t after_pause = 0;  // the last such attempt
    Instant ended = kNever;
  };
  std::map<std::pair<NodeIndex, std::uint64_t>, Burst> bursts;
  for (const Sending& sending : sendings) {
    const Attempt& attempt = attempt_of(sending);
    Burst& burst = bursts[{attempt.client->node, sending.stamped}];
    if (attempt.sent > burst.ended && attempt.sent - burst.ended > kBackoffMin)
      burst.after_pause = sending.attempt;
    burst.ended = attempt.ended;
    ++burst.records[sending.attempt];
    burst.succeeded += has_failed(attempt) ? 0 : 1;
  }
  std::set<Sending> out;
  for (const Sending& sending : sendings) {
    const Attempt& attempt = attempt_of(sending);
    const Burst& burst = bursts.at({attempt.client->node, sending.stamped});
    if (attempt.outcome == Attempt::Outcome::kRefused && !attempt.batch.has_producer_id() &&
        burst.after_pause <= sending.attempt && burst.succeeded > burst.records.at(sending.attempt))
      out.insert(sending);
  }
  return out;
}

// Of the sendings of one identity, in their order. A record's outcome is that of its last attempt.
void Fates::add_records(std::span<const Sending> sendings) {
  const std::size_t first = records_.size();
  const std::set<Sending> given_up = possibly_given_up(sendings);
  const std::set<Sending> in_burst = followed_at_once(sendings);
  const bool alone = is_one_record(sendings);
  // A record that is yet to come again with its sequence has no other repetition.
  std::map<Sequence, int> to_come;
  for (const Sending& sending : sendings.subspan(1)) {
    const Attempt& attempt = attempt_of(sending);
    if (attempt.batch.has_producer_id()) ++to_come[sequence_of(attempt, sending.index)];
  }
  std::map<Sequence, std::size_t> sequenced;
  // Each client's other records, by when they may be repeated.
  std::multimap<std::pair<NodeIndex, Instant>, std::size_t> repeatable;
  for (const Sending& sending : sendings) {
    const Attempt& attempt = attempt_of(sending);
    const NodeIndex client = attempt.client->node;
    const Sequence sequence = sequence_of(attempt, sending.index);
    const auto later = to_come.find(sequence);
    if (later != to_come.end() && &sending != &sendings.front()) --later->second;
    std::size_t index = records_.size();
    const auto earlier = repeatable.lower_bound({client, Instant{0}});
    if (const auto twin = sequenced.extract(sequence)) {
      index = twin.mapped();
    } else if (earlier != repeatable.end() && earlier->first.first == client &&
               earlier->first.second <= attempt.sent &&
               records_[earlier->second].last.attempt != sending.attempt) {
      index = repeatable.extract(earlier).mapped();
      const Sending& last = records_[index].last;
      if (given_up.contains(last) || in_burst.contains(last)) doubtful_.push_back(last);
    }
    if (index < records_.size()) {
      Record& record = records_[index];
      const Sequence before = sequence_of(attempt_of(record.last), record.last.index);
      record.renumbered = record.renumbered || before != sequence;
      // A retried transaction has its own order.
      if (before != sequence && attempt.batch.is_transactional()) record.first = sending;
      record.last = sending;
    } else {
      records_.push_back({sending, sending});
    }
    if (&sending == &sendings.back()) break;
    if (is_final(attempt)) continue;
    if (later != to_come.end() && later->second > 0) {
      sequenced[sequence] = index;
    } else if (alone && timed_out(sending, *std::next(&sending))) {
      repeatable.emplace(std::pair(client, attempt.sent), index);
    } else if (!attempt.client->kafka_python || !given_up.contains(sending) ||
               !with_new_records_.contains(sending.identity)) {
      repeatable.emplace(std::pair(client, repeatable_from(sending, alone)), index);
    }
  }
  Fate& fate =
      fates_.emplace_back(Fate{.identity = sendings.front().identity,
                               .by_content = sendings.front().identity != sendings.front().stamped,
                               .last = &attempt_of(sendings.back())});
  for (std::size_t i = first; i < records_.size(); ++i)
    count_outcome(attempt_of(records_[i].last), fate);
  for (const Sending& sending : sendings) fate.copies += is_own_copy(attempt_of(sending)) ? 1 : 0;
}

void Fates::gather_sent() {
  std::vector<Sending> all;
  std::map<Writer, std::uint64_t> first_contents;
  for (std::uint32_t i = 0; i < ledger_.attempts().size(); ++i) {
    const Attempt& attempt = ledger_.attempts()[i];
    if (!run::fits_any(topics_, *attempt.topic)) continue;
    std::uint32_t index = 0;
    const std::uint64_t topic = fold(attempt.partition.topic.high, attempt.partition.topic.low);
    each_record(attempt.batch, *attempt.topic, attempt.partition.partition,
                [&](const RecordView& record, std::uint64_t stamped, std::uint64_t plain) {
                  all.push_back({attempt.restamped ? plain : stamped, i, index++,
                                 hash_of_content(topic, record), stamped, !record.key});
                });
    const Writer writer{attempt.client->node, *attempt.topic};
    for (const Sending& one : std::span(all).last(index)) {
      if (first_contents.try_emplace(writer, one.content).first->second != one.content)
        varied_.insert(writer);
    }
  }
  const auto each_identity = [&all](const auto& take) {
    for (auto from = all.begin(); from != all.end();) {
      const auto differs = [from](const Sending& one) { return one.identity != from->identity; };
      const auto to = std::find_if(from, all.end(), differs);
      take(std::span(from, to));
      from = to;
    }
  };
  std::sort(all.begin(), all.end());
  bool split = false;
  each_identity([&](std::span<Sending> sendings) {
    if (!differ_by_timestamp(sendings)) return;
    split = true;
    for (Sending& sending : sendings) sending.identity = sending.stamped;
  });
  if (split) std::sort(all.begin(), all.end());
  each_identity([this](std::span<Sending> sendings) { add_records(sendings); });
}

// A retry shows that two connections belong to one producer. Each is linked to an older one.
std::map<Ledger::Line, Ledger::Line> Fates::link_retries() const {
  std::map<Ledger::Line, Ledger::Line> links;
  for (const Record& record : records_) {
    const Ledger::Line one = first_line(links, attempt_of(record.first).line);
    const Ledger::Line other = first_line(links, attempt_of(record.last).line);
    if (one != other && find(record.last.identity)->sent() == 1)
      links[std::max(one, other)] = std::min(one, other);
  }
  return links;
}

void Fates::add_writes_to(history::History& history) const {
  using history::Outcome;
  using history::Promise;
  const std::set<NodeIndex> shared = shared_clients(ledger_);
  const std::map<Ledger::Line, Ledger::Line> links = link_retries();
  auto record = records_.begin();
  for (const Fate& fate : fates_) {
    std::int32_t failed = fate.failed;
    for (; record != records_.end() && record->last.identity == fate.identity; ++record) {
      const Attempt &first = attempt_of(record->first), &last = attempt_of(record->last);
      const bool idempotent = first.batch.has_producer_id();
      history::Write write{
          .identity = fate.identity,
          .order = std::uint64_t{record->first.attempt} << 32U | record->first.index,
          .writer = history.add_writer(last.client->node.value(), *last.topic),
          .stream = static_cast<std::uint32_t>(
              idempotent ? ~static_cast<std::size_t>(first.batch.producer_id.value())
              : shared.contains(last.client->node) ? first_line(links, first.line)
                                                   : 0),
          .outcome = Outcome::kUnknown,
          .promise = !idempotent          ? Promise::kNone
                     : record->renumbered ? Promise::kRenumbered
                                          : Promise::kIdempotent,
          .doubtful = fate.doubtful(),
          .sent_once = &first == &last && !last.batch.is_transactional()};
      if (last.outcome == Attempt::Outcome::kAcked) {
        write.outcome = Outcome::kAcked;
        write.base = last.base + std::int64_t{record->last.index};
      } else if (last.outcome == Attempt::Outcome::kUnanswered) {
        write.outcome = Outcome::kUnanswered;
      } else if (last.outcome == Attempt::Outcome::kRefused && failed-- > 0) {
        write.outcome = Outcome::kFailed;
        write.error = last.error;
      }
      ++history.writer(write.writer).sent;
      const bool placed =
          history.partitions().contains(last.partition) && write.outcome != Outcome::kFailed;
      history.ended(placed ? std::optional(last.partition) : std::nullopt, write);
    }
  }
  add_resent(history);
}

// Content that is sent only until it succeeds is one record, whoever has retried it.
void Fates::add_doubtful_retries_to(run::Evidence& evidence) const {
  std::vector<Sending> doubtful = doubtful_reroutes_;
  std::ranges::copy_if(doubtful_, std::back_inserter(doubtful),
                       [this](const Sending& one) { return find(one.identity)->sent() > 1; });
  for (const Sending& sending : doubtful) {
    const Attempt& attempt = attempt_of(sending);
    auto& doubts = evidence.doubtful_retries[{attempt.client->node.value(), *attempt.topic}];
    ++(attempt.outcome == Attempt::Outcome::kRefused ? doubts.failed : doubts.unknown);
  }
  for (const auto& [of, doubts] : evidence.doubtful_retries) {
    evidence.remarks.push_back(printable(fmt::format(
        "{} sends equal records to {}, so a retry looks like a new record after a failed send; "
        "give each send its own id, also one that repeats earlier work",
        run::client_name(run_, of.first), of.second)));
  }
  std::set<NodeIndex> limited;
  for (const Record& record : records_) {
    const Attempt& last = attempt_of(record.last);
    if (!last.implicit || record.first == record.last) continue;
    ++evidence.doubtful_retries[{last.client->node.value(), *last.topic}].unknown;
    if (!limited.insert(last.client->node).second) continue;
    evidence.remarks.push_back(printable(fmt::format(
        "{} did not repeat a failed retry; its records are stored, and count as acknowledged "
        "unless its limit on retries was reached",
        run::client_name(run_, last.client->node.value()))));
  }
}

void Fates::add_unstored_to(run::Evidence& evidence) const {
  std::map<std::pair<history::ClientId, std::string>, std::int64_t> unstored;
  std::map<std::uint64_t, std::int32_t> counted;  // by identity
  for (const Record& record : records_) {
    const Attempt& last = attempt_of(record.last);
    if (last.outcome != Attempt::Outcome::kUnknown && last.outcome != Attempt::Outcome::kOpen)
      continue;
    const Fate& fate = *find(record.last.identity);
    if (counted[fate.identity]++ < fate.sent() - fate.failed - fate.stored)
      ++unstored[{last.client->node.value(), *last.topic}];
  }
  for (const auto& [of, records] : unstored) {
    evidence.uncounted.push_back({"failed", of.second, "", {of.first}, records});
    evidence.remarks.push_back(printable(fmt::format(
        "{} got no response for {} record{} that {} not in {}; \"failed\" leaves that out",
        run::client_name(run_, of.first), records, records == 1 ? "" : "s",
        records == 1 ? "is" : "are", of.second)));
  }
  // The equal record that followed may be no retry.
  for (const Sending& sending : doubtful_) {
    const Attempt& attempt = attempt_of(sending);
    const Fate& fate = *find(sending.identity);
    if (attempt.outcome == Attempt::Outcome::kUnknown && fate.sent() > 1 &&
        fate.stored <= fate.sent())
      evidence.uncounted.push_back(
          {"failed", *attempt.topic, "", {attempt.client->node.value()}, 1});
  }
}

// The same content as a new record, after one that was stored although its client was not told so:
// the application may have sent it again, also to another partition or with another producer. It
// may give up before its client does, so the first request need not have ended.
void Fates::add_resent(history::History& history) const {
  std::multiset<std::pair<std::uint64_t, Instant>> untold;  // content, and since when
  for (const Record& record : records_) {
    const Attempt& last = attempt_of(record.last);
    const bool told =
        last.outcome == Attempt::Outcome::kAcked || last.outcome == Attempt::Outcome::kUnanswered;
    const Fate& fate = *find(record.last.identity);
    if (!told && fate.stored > fate.acked)
      untold.emplace(record.last.content, std::min(last.ended, last.sent + kPromptAnswer));
  }
  if (untold.empty()) return;
  for (const Record& record : records_) {
    const Attempt& first = attempt_of(record.first);
    auto earlier = untold.lower_bound({record.first.content, first.sent});
    if (earlier == untold.begin() || (--earlier)->first != record.first.content) continue;
    if (find(record.last.identity)->stored == 0) continue;
    ++history.writer(history.add_writer(first.client->node.value(), *first.topic)).resent;
    untold.erase(earlier);
  }
}

bool Fates::split(const checkers::PartitionState& partition, const checkers::LogEntry& entry,
                  const history::Stored& whole, std::vector<history::Stored>& out) const {
  std::optional<protocol::Batch> batch =
      fates_.empty() ? std::nullopt : ledger_.stored(partition, entry);
  if (!batch) return false;
  const std::size_t before = out.size();
  each_record(
      *std::move(batch), partition.promise.name, partition.ref.partition,
      [&](const RecordView& record, std::uint64_t stamped, std::uint64_t plain) {
        const Fate* fate = find(stamped);
        if (fate == nullptr) fate = find(plain);
        if (fate == nullptr) return;
        out.push_back(
            {{whole.range.epoch, record.offset, record.offset + 1}, fate->identity, whole.kind});
        out.back().keyless = !record.key;
      });
  return out.size() > before;
}

void Fates::count_stored() {
  each_stored([this](const StoredRecord& stored) {
    const Fate* fate = stored.visible ? find(stored.identity) : nullptr;
    if (fate == nullptr) return;
    Fate& own = fates_[static_cast<std::size_t>(fate - fates_.data())];
    ++own.stored;
    if (!stored.deleted) ++own.kept;
  });
  // An error does not say that nothing was stored.
  for (Fate& fate : fates_) {
    const std::int32_t beyond = fate.stored - fate.acked - fate.unanswered - fate.unknown;
    const std::int32_t misled = std::clamp(beyond, 0, fate.failed);
    fate.failed -= misled;
    fate.unknown += misled;
  }
}

const Fate* Fates::find(std::uint64_t identity) const {
  const auto found = std::lower_bound(
      fates_.begin(), fates_.end(), identity,
      [](const Fate& fate, std::uint64_t wanted) { return fate.identity < wanted; });
  return found != fates_.end() && found->identity == identity ? &*found : nullptr;
}

void Fates::each_stored(const std::function<void(const StoredRecord&)>& take) const {
  const checkers::ClusterState& state = run_.suite().state();
  for (const auto& [ref, placed] : run_.history().partitions()) {
    const std::string* topic = run_.driver().watch().name_of(ref.topic);
    const checkers::PartitionState* partition = state.find(ref);
    if (topic == nullptr || partition == nullptr) continue;
    if (metadata::is_internal(*topic) || !run::fits_any(topics_, *topic)) continue;
    const Offset held = run::end_of_copies(*partition);
    const bool deleted = placed.deleted;
    const auto visit = [&, index = ref.partition](const checkers::LogEntry& entry) {
      std::optional<protocol::Batch> batch = ledger_.stored(*partition, entry);
      if (!batch) return;
      const bool visible =
          !batch->is_transactional() || state.transactions().outcome_at(*partition, entry.base) ==
                                            note::TransactionOutcome::kCommitted;
      each_record(*std::move(batch), *topic, index,
                  [&](const RecordView& record, std::uint64_t stamped, std::uint64_t plain) {
                    take({*topic, *partition, record, entry.leader_epoch,
                          find(stamped) ? stamped : plain, visible, deleted});
                  });
    };
    for (const checkers::LogEntry& entry : partition->ghost) {
      if (entry.base < held) visit(entry);
    }
    std::ranges::for_each(run::tail_of(*partition), visit);
  }
}

}  // namespace logarium::lab
