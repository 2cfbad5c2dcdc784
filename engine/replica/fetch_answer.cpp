// The answer to a fetch: reading what its partitions have, from memory or the disk, and telling
// only what is new to the session.

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/config/rules.hpp"
#include "engine/replica/fetches.hpp"
#include "engine/replica/leader_hint.hpp"

namespace logarium::replica {

using protocol::ErrorCode;

namespace {

// For a read_committed consumer the records come with the transactions that it must leave out.
void put_records(const Env& env, Slot slot, protocol::Records records,
                 protocol::FetchResponse::PartitionData& part) {
  const auto transactional = [](const protocol::Batch& batch) { return batch.is_transactional(); };
  if (part.aborted_transactions && std::any_of(records.begin(), records.end(), transactional) &&
      env.setup.rules.on(Rule::kTellAbortedTransactions)) {
    const log::Segments& segments = env.replicas.get(slot).log().segments();
    for (const auto& one :
         segments.aborted(records.front().base_offset, records.back().next_offset())) {
      part.aborted_transactions->push_back({one.producer.value(), one.first.value()});
    }
  }
  part.records = std::move(records);
}

// What an answer to a follower takes from the leader's throttle.
void count_throttled(Env& env, const protocol::FetchResponse& response) {
  for (const auto& topic : response.responses) {
    for (const auto& part : topic.partitions) {
      if (!part.records || part.records->empty()) continue;
      const PartitionIndex index(part.partition_index);
      const auto slot = locate(env, topic.topic, topic.topic_id, index).slot;
      if (slot && env.replicas.get(*slot).topic().throttled_as_leader.lists(index)) {
        env.throttles.leader.add(env.now(), *part.records,
                                 env.replicas.get(*slot).topic().record_weight);
      }
    }
  }
}

}  // namespace

void Fetches::collect(Env& env, SessionAt at) {
  Session& session = sessions_.get(at);
  Serving& serving = *session.serving;
  std::int64_t budget = serving.max_bytes;
  // Partitions that found no room go before the others next time, so that none starves (KIP-227).
  const auto collect_from = [&](const Finding& finding) {
    const Again again = collect_one(env, at, finding, budget);
    if (again == Again::kFirst) session.mark_dirty(finding.interest);
    if (again == Again::kYes) again_.push_back(finding.interest);
  };
  if (serving.full) {
    session.dirty.clear();
    for (std::uint32_t i = 0; i < session.interests.size(); ++i) {
      if (!session.interests[i].used) continue;
      session.interests[i].dirty = false;
      Finding finding;
      finding.interest = i;
      look(env, session, finding);
      collect_from(finding);
    }
  } else {
    for (const Finding& finding : found_) collect_from(finding);
  }
  for (const std::uint32_t interest : again_) session.mark_dirty(interest);
  again_.clear();
  found_.clear();
  if (serving.reads == 0) {
    answer(env, at);
  } else {
    serving.phase = Serving::Phase::kReading;
  }
}

void Fetches::collect_error(Env& env, Session& session, const Finding& finding) {
  Interest& interest = session.interests[finding.interest];
  interest.told_high_watermark.reset();
  interest.told_log_start.reset();
  const Partition* partition = interest.slot ? env.replicas.at(*interest.slot) : nullptr;
  // A consumer also gets this error for a LastFetchedEpoch that the log lacks, at any offset.
  const auto made_up_epoch = [&] {
    return !session.reader.replica && interest.last_fetched_epoch &&
           !partition->log().end_offset_for(*interest.last_fetched_epoch);
  };
  if (finding.error == ErrorCode::kOffsetOutOfRange && partition != nullptr && !made_up_epoch()) {
    env.port.step.note(note::OutOfRange{partition->ref(), interest.fetch_offset,
                                        partition->log_start(), partition->log_end(),
                                        *partition->leader_epoch()});
  }
  const PartAt at = session.serving->add_part(interest);
  session.serving->refused.push_back(at);
  auto& data = session.serving->part(at);
  data.error_code = finding.error;
  data.high_watermark = -1;
  if (!session.reader.read_committed) data.aborted_transactions.reset();
}

Fetches::Again Fetches::collect_one(Env& env, SessionAt at, const Finding& finding,
                                    std::int64_t& budget) {
  Session& session = sessions_.get(at);
  Serving& serving = *session.serving;
  Interest& interest = session.interests[finding.interest];
  if (finding.error != ErrorCode::kNone) {
    collect_error(env, session, finding);
    return Again::kYes;
  }
  const Partition& partition = env.replicas.get(*interest.slot);
  // A fetch is answered as of its arrival, before it moved the high watermark by itself; one that
  // waited, as of now.
  const Offset high_watermark = serving.waited || !interest.high_watermark_at_arrival
                                    ? partition.high_watermark()
                                    : *interest.high_watermark_at_arrival;
  interest.high_watermark_at_arrival.reset();
  const bool news = interest.told_high_watermark != high_watermark ||
                    interest.told_log_start != partition.log_start();
  log::ReadResult result = read(env, session, finding, budget);
  auto* data = std::get_if<log::ReadData>(&result);
  const auto* pending = std::get_if<log::ReadPending>(&result);
  const bool reads = pending != nullptr || (data != nullptr && !data->batches.empty());
  const bool told = finding.diverging || finding.preferred || reads;
  // The first batch on the disk may exceed either limit. If it fits, `on_read` corrects the order.
  const bool crowded_out = pending != nullptr ? serving.has_data : !told && finding.bytes > 0;
  if (serving.full || news || told) {
    const PartAt place = serving.add_part(interest);
    auto& part = serving.part(place);
    part.high_watermark = high_watermark.value();
    part.last_stable_offset = partition.log().last_stable_offset().value();
    part.log_start_offset = partition.log_start().value();
    if (!session.reader.read_committed) part.aborted_transactions.reset();
    if (finding.preferred) part.preferred_read_replica = finding.preferred->value();
    if (finding.diverging) {
      part.diverging_epoch = {finding.diverging->epoch.value(), finding.diverging->end.value()};
    } else {
      // A follower that has to truncate takes nothing else from this answer.
      interest.told_high_watermark = high_watermark;
      interest.told_log_start = partition.log_start();
    }
    if (data != nullptr) {
      budget -= static_cast<std::int64_t>(protocol::size_bytes(data->batches));
      put_records(env, *interest.slot, std::move(data->batches), part);
    } else if (pending != nullptr) {
      // What the disk will give is not known yet; it counts as all that may be read.
      budget -= std::clamp<std::int64_t>(budget, 0, interest.max_bytes);
      reads_.emplace(std::pair(*interest.slot, pending->ticket),
                     ReadFor{at, session.generation, place, finding.interest});
      ++serving.reads;
    } else {
      part.error_code = ErrorCode::kOffsetOutOfRange;
    }
    serving.has_data = serving.has_data || reads;
  }
  if (crowded_out) return Again::kFirst;
  const bool more =
      told || finding.throttled || interest.revisit || high_watermark != partition.high_watermark();
  return more ? Again::kYes : Again::kNo;
}

// The records that the answer may hold; none where something else is to be said.
log::ReadResult Fetches::read(Env& env, const Session& session, const Finding& finding,
                              std::int64_t budget) {
  // The first data of an answer comes even if its batch is larger than the limits (KIP-74).
  const bool first = !session.serving->has_data;
  if (finding.diverging || finding.preferred || finding.bytes == 0 || (budget <= 0 && !first)) {
    return log::ReadData{};
  }
  const Interest& interest = session.interests[finding.interest];
  return env.replicas.quiet(*interest.slot)
      .log()
      .read(env.port.step,
            {.from = interest.fetch_offset,
             .limit = finding.bound,
             .max_bytes = std::max<std::int64_t>(0, std::min(interest.max_bytes, budget)),
             .minimum =
                 first ? log::ReadRequest::Minimum::kOneBatch : log::ReadRequest::Minimum::kNone,
             .passes_over_empty = !session.reader.replica});
}

void Fetches::on_read(Env& env, Slot slot, log::ReadDone done) {
  const auto found = reads_.find({slot, done.ticket});
  if (found == reads_.end()) return;
  const ReadFor read = found->second;
  reads_.erase(found);
  Session* session = sessions_.at(read.session);
  if (session == nullptr || session->generation != read.generation || !session->serving) return;
  Serving& serving = *session->serving;
  ENSURE(serving.reads > 0);
  --serving.reads;
  if (!done.batches.empty()) {
    // A partition that got records goes last in the next fetch.
    session->clear_dirty(read.interest);
    session->mark_dirty(read.interest);
  }
  auto& part = serving.part(read.part);
  if (done.status == log::ReadStatus::kOk) {
    put_records(env, slot, std::move(done.batches), part);
  } else if (done.status == log::ReadStatus::kCorrupt) {
    part.error_code = ErrorCode::kCorruptMessage;
  }
  // Stale: the log was cut meanwhile. The answer goes without data and the reader asks again,
  // which then is judged by the log as it is.
  if (serving.reads == 0) answer(env, read.session);
}

void Fetches::drop_reads(Env& env, SessionAt at) {
  Session& session = sessions_.get(at);
  if (!session.serving || session.serving->reads == 0) return;
  for (auto read = reads_.begin(); read != reads_.end();) {
    if (read->second.session != at || read->second.generation != session.generation) {
      ++read;
      continue;
    }
    if (Partition* partition = env.replicas.reading(read->first.first)) {
      partition->log().cancel(read->first.second);
    }
    read = reads_.erase(read);
  }
}

void Fetches::answer(Env& env, SessionAt at) {
  Session& session = sessions_.get(at);
  Serving& serving = *session.serving;
  protocol::FetchResponse& response = serving.response;
  response.session_id = session.id;
  for (const PartAt place : serving.refused) {
    const auto& topic = response.responses[place.topic];
    const PartitionIndex index(serving.part(place).partition_index);
    const Located located = locate(env, topic.topic, topic.topic_id, index);
    hint_leader(env, {located.topic, index}, serving.listener, serving.part(place), response);
  }
  if (env.throttles.leader.limits() && session.reader.replica) count_throttled(env, response);
  env.port.answer(serving.request, std::make_shared<protocol::FetchResponse>(std::move(response)));
  session.serving.reset();
  if (session.id != 0) return;
  for (std::uint32_t i = 0; i < session.interests.size(); ++i) {
    if (session.interests[i].slot) unwatch(at, i, *session.interests[i].slot);
  }
  env.port.step.timers().cancel(session.timer);
  sessions_.remove(at);
}

}  // namespace logarium::replica
