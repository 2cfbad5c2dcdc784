#include "sim/lab/ledger.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "engine/base/note_client.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "sim/checkers/stored_batch.hpp"

namespace logarium::lab {
namespace {

using protocol::ErrorCode;

// What a batch costs beside its bytes: here, in three logs and in the checkers.
constexpr std::int64_t kBatchOverheadBytes = 1500;

// For how long a running client may leave an answer in its socket.
constexpr Duration kUnreadFor = milliseconds(250);

// These keep a record's timestamp when they retry it. Others, such as sarama and kafkajs, do not.
bool keeps_timestamps(std::string_view software) {
  constexpr std::array<std::string_view, 5> kKnown = {"apache-kafka-java", "librdkafka",
                                                      "confluent-kafka", "kgo", "logarium"};
  return std::any_of(kKnown.begin(), kKnown.end(),
                     [software](std::string_view name) { return software.starts_with(name); });
}

// After such a refusal, librdkafka reports success without a retry if a later batch succeeds.
bool may_be_acked_later(const Attempt& attempt) {
  return attempt.batch.has_producer_id() &&
         protocol::is_retriable(static_cast<ErrorCode>(attempt.error)) &&
         attempt.client->uses_librdkafka();
}

}  // namespace

Ledger::Line Ledger::open_line(NodeIndex broker) {
  brokers_.push_back(broker);
  opened_.push_back(run_.world().now());
  closed_.emplace_back();
  return closed_.size() - 1;
}

Uuid Ledger::id_of(const std::string& name, Uuid id) const {
  return name.empty() ? id : run_.driver().watch().topic_id(name).value_or(kZeroUuid);
}

Ledger::Entry Ledger::requested(Line line, const Client& client, const Message& request) {
  Entry entry{attempts_.size(), 0};
  if (protocol::is<protocol::InitProducerIdRequest>(request))
    entry.transactional_id =
        protocol::as<protocol::InitProducerIdRequest>(request).transactional_id;
  if (!protocol::is<protocol::ProduceRequest>(request) || totals_.full) return entry;
  const auto& produce = protocol::as<protocol::ProduceRequest>(request);
  for (const auto& topic : produce.topic_data) {
    const Uuid id = id_of(topic.name, topic.topic_id);
    const std::string* known = topic.name.empty() ? run_.driver().watch().name_of(id) : nullptr;
    const std::string& name = *topics_.insert(known == nullptr ? topic.name : *known).first;
    for (const auto& partition : topic.partition_data) {
      // A broker takes exactly one batch for a partition.
      if (!partition.records || partition.records->empty()) continue;
      Attempt& attempt = attempts_.emplace_back();
      attempt.client = &client;
      attempt.topic = &name;
      attempt.partition = {id, PartitionIndex(partition.index)};
      attempt.batch = partition.records->front();
      attempt.acks = produce.acks;
      attempt.outcome = produce.acks == 0 ? Attempt::Outcome::kUnanswered : Attempt::Outcome::kOpen;
      attempt.sent = run_.world().now();
      attempt.line = line;
      attempt.number = attempts_.size() - 1;
      attempt.restamped = !keeps_timestamps(client.software);
      totals_.bytes += static_cast<std::int64_t>(attempt.batch.size_bytes()) + kBatchOverheadBytes;
      ++entry.count;
    }
  }
  if (totals_.bytes > bytes_max_) refuse_more();
  return entry;
}

// No client sends again after this error.
void Ledger::refuse_more() {
  totals_.full = true;
  world::AnswerFault refusal;
  refusal.api_key = static_cast<std::int16_t>(protocol::ApiKey::kProduce);
  refusal.error = static_cast<std::int16_t>(ErrorCode::kPolicyViolation);
  run_.world().begin(refusal, {std::numeric_limits<std::int32_t>::max()});
}

void Ledger::answered(const Client& client, const Entry& entry, const Message& response) {
  if (protocol::is<protocol::ProduceResponse>(response)) {
    acknowledge(protocol::as<protocol::ProduceResponse>(response), entry);
  } else if (protocol::is<protocol::FetchResponse>(response)) {
    deliver(client, protocol::as<protocol::FetchResponse>(response));
  } else if (const std::optional<std::string>& id = entry.transactional_id;
             id && protocol::as<protocol::InitProducerIdResponse>(response).error_code ==
                       ErrorCode::kNone) {
    initialised_by_[transaction_ref(*id)] = {history::Committer::Kind::kTransactions,
                                             client.node.value(), *id};
  }
  run_.world().tell(client.node, notes_);
  notes_.clear();
}

void Ledger::acknowledge(const protocol::ProduceResponse& response, const Entry& entry) {
  std::multimap<std::pair<std::string_view, std::int32_t>, Attempt*> open;
  for (std::size_t i = entry.first; i < entry.first + entry.count; ++i) {
    Attempt& attempt = attempts_[i];
    open.insert({{*attempt.topic, attempt.partition.partition.value()}, &attempt});
  }
  for (const auto& topic : response.responses) {
    const std::string* known = run_.driver().watch().name_of(topic.topic_id);
    const std::string& name = topic.name.empty() && known != nullptr ? *known : topic.name;
    for (const auto& answer : topic.partition_responses) {
      const auto found = open.extract({name, answer.index});
      if (!found) continue;
      Attempt& attempt = *found.mapped();
      attempt.error = static_cast<std::int16_t>(answer.error_code);
      const bool stored = answer.error_code == ErrorCode::kNone;
      end(attempt, stored ? Attempt::Outcome::kAcked : Attempt::Outcome::kRefused);
      if (!stored) {
        if (may_be_acked_later(attempt))
          refused_[{attempt.batch.producer_id, attempt.partition}].push_back(attempt.number);
        continue;
      }
      if (attempt.partition.topic == kZeroUuid)
        attempt.partition.topic = id_of(name, topic.topic_id);
      attempt.partition = written_to(attempt, Offset(answer.base_offset));
      acknowledge_earlier(attempt, Offset(answer.base_offset));
      acked_at(attempt, Offset(answer.base_offset));
    }
  }
  for (const auto& [place, attempt] : open) end(*attempt, Attempt::Outcome::kUnknown);
}

// A request that names its topic may reach the broker after that was re-created.
PartitionRef Ledger::written_to(const Attempt& attempt, Offset base) const {
  const auto& partitions = run_.history().partitions();
  std::optional<PartitionRef> one =
      PartitionRef{id_of(*attempt.topic, kZeroUuid), attempt.partition.partition};
  for (; one && one != attempt.partition && partitions.contains(*one);
       one = partitions.at(*one).predecessor) {
    if (written_as(*one, base, attempt.batch) != nullptr) return *one;
  }
  return attempt.partition;
}

const protocol::Batch* Ledger::written_as(PartitionRef ref, Offset base,
                                          const protocol::Batch& sent) const {
  const protocol::Batch* found = nullptr;
  for (auto at = written_.lower_bound({ref, base, LeaderEpoch(-1)}); at != written_.end(); ++at) {
    const protocol::Batch& stored = at->second;
    if (std::get<0>(at->first) != ref || stored.base_offset != base) break;
    if (stored.record_count == sent.record_count && stored.base_timestamp == sent.base_timestamp)
      found = &stored;
  }
  return found;
}

void Ledger::acked_at(Attempt& attempt, Offset base) {
  attempt.outcome = Attempt::Outcome::kAcked;
  attempt.error = 0;
  attempt.base = base;
  notes_.emplace_back(note::BatchAcked{attempt.partition, base, attempt.batch.record_count,
                                       attempt.acks, content_as_stored(attempt, base)});
}

// The success of a later sequence shows that the refused batches before it are stored.
void Ledger::acknowledge_earlier(const Attempt& later, Offset base) {
  const auto refused = refused_.find({later.batch.producer_id, later.partition});
  if (refused == refused_.end()) return;
  std::erase_if(refused->second, [&](std::size_t number) {
    const protocol::Batch& own = attempts_[number].batch;
    if (own.producer_epoch != later.batch.producer_epoch) return true;
    if (own.base_sequence >= later.batch.base_sequence)
      return own.base_sequence == later.batch.base_sequence;
    if (const std::optional<Offset> at = written_before(later.partition, base, own)) {
      acked_at(attempts_[number], *at);
      attempts_[number].implicit = true;
    }
    return true;
  });
}

// Where a leader last wrote this batch of an idempotent producer, below `end`.
std::optional<Offset> Ledger::written_before(PartitionRef ref, Offset end,
                                             const protocol::Batch& batch) const {
  auto at = written_.lower_bound({ref, end, LeaderEpoch(-1)});
  while (at != written_.begin() && std::get<0>((--at)->first) == ref) {
    const protocol::Batch& one = at->second;
    if (one.producer_id != batch.producer_id || one.producer_epoch != batch.producer_epoch ||
        one.base_sequence > batch.base_sequence)
      continue;
    if (one.base_sequence == batch.base_sequence) return one.base_offset;
    break;
  }
  return std::nullopt;
}

// A leader packs a batch anew where the topic asks for another codec.
std::uint64_t Ledger::content_as_stored(const Attempt& attempt, Offset base) const {
  const protocol::Batch* stored = written_as(attempt.partition, base, attempt.batch);
  return stored != nullptr && stored->codec() != attempt.batch.codec() ? stored->content()
                                                                       : attempt.batch.content();
}

void Ledger::unanswered(const Entry& entry) {
  for (std::size_t i = entry.first; i < entry.first + entry.count; ++i) {
    end(attempts_[i], Attempt::Outcome::kUnknown);
  }
}

void Ledger::end(Attempt& attempt, Attempt::Outcome outcome) {
  if (std::exchange(attempt.outcome, outcome) == Attempt::Outcome::kOpen)
    attempt.ended = run_.world().now();
}

Instant Ledger::repeatable_from(const Attempt& attempt) const {
  const Closed& closed = closed_[attempt.line];
  if (attempt.outcome == Attempt::Outcome::kUnanswered) return closed.orderly ? kNever : closed.at;
  if (attempt.outcome != Attempt::Outcome::kAcked) return attempt.ended;
  // A client that closes abruptly leaves answers unread.
  if (!closed.orderly && !closed.by_us) return closed.at;
  // A client that gives up waiting may close while the answer is on its way.
  const bool slow = attempt.ended - attempt.sent > kPromptAnswer;
  return slow && closed.at - attempt.ended <= kUnreadFor ? closed.at : kNever;
}

Instant Ledger::closed_right_after(const Attempt& attempt) const {
  const Closed& closed = closed_[attempt.line];
  return closed.by_us && closed.at - attempt.ended <= kUnreadFor ? closed.at : kNever;
}

// Tests often write the same records to both topics, so only their timestamps differ.
PartitionRef Ledger::origin_of(PartitionRef named, const protocol::Batch& batch) const {
  const auto& partitions = run_.history().partitions();
  if (!partitions.contains(named) || !partitions.at(named).predecessor) return named;
  for (std::optional one = named; one; one = partitions.at(*one).predecessor) {
    const checkers::LogEntries& log = run_.suite().state().find(*one)->ghost;
    const std::size_t at = checkers::entry_at(log, batch.base_offset);
    if (at == log.size() || log[at].content != batch.content()) continue;
    const auto own = written_.find({*one, batch.base_offset, batch.partition_leader_epoch});
    if (own == written_.end() ? log[at].leader_epoch == batch.partition_leader_epoch
                              : own->second.max_timestamp == batch.max_timestamp)
      return *one;
  }
  return named;
}

void Ledger::deliver(const Client& client, const protocol::FetchResponse& response) {
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (!partition.records || partition.records->empty()) continue;
      const PartitionRef ref =
          origin_of({id_of(topic.topic, topic.topic_id), PartitionIndex(partition.partition_index)},
                    partition.records->front());
      reads_.try_emplace({client.node, ref}, run_.world().now());
      for (const protocol::Batch& batch : *partition.records) {
        if (!batch.readable() || batch.is_control()) continue;
        notes_.emplace_back(note::Delivered{ref, batch.base_offset, batch.next_offset(),
                                            batch.partition_leader_epoch, batch.content()});
        fetched_.try_emplace({ref, batch.base_offset, batch.content()},
                             FetchedBatch{client.node, batch});
      }
    }
  }
}

// A decision may be told again, by a coordinator that takes over.
void Ledger::count(const note::TransactionChanged& transaction) {
  using State = note::TransactionState;
  const auto producer = initialised_by_.find(transaction.transaction);
  if (producer == initialised_by_.end()) return;
  if (transaction.state == State::kOngoing) undecided_.insert(*producer);
  const bool commits =
      transaction.state == State::kPrepareCommit || transaction.state == State::kCompleteCommit;
  const bool aborts =
      transaction.state == State::kPrepareAbort || transaction.state == State::kCompleteAbort;
  if (!commits && !aborts) return;
  if (const auto decided = undecided_.extract(transaction.transaction)) {
    run::Evidence::Transactions& made = totals_.transactions[decided.mapped()];
    ++(commits ? made.committed : made.aborted);
  }
}

void Ledger::on_note(const Note& note) {
  if (const auto* changed = note.get_if<note::TransactionChanged>()) count(*changed);
  const auto* appended = note.get_if<note::Appended>();
  if (appended == nullptr || appended->role != note::Role::kLeader || attempts_.empty()) return;
  const std::string* topic = run_.driver().watch().name_of(appended->partition.topic);
  const checkers::PartitionState* partition = run_.suite().state().find(appended->partition);
  if (topic == nullptr || partition == nullptr || !topics_.contains(*topic)) return;
  const checkers::LogEntry entry{.base = appended->base,
                                 .next = appended->next,
                                 .leader_epoch = appended->leader_epoch,
                                 .content = appended->content};
  if (auto batch = checkers::stored_batch(run_.world(), *partition, entry)) {
    written_.insert_or_assign({partition->ref, entry.base, entry.leader_epoch}, *std::move(batch));
  }
}

std::optional<protocol::Batch> Ledger::stored(const checkers::PartitionState& partition,
                                              const checkers::LogEntry& entry) const {
  const auto found = written_.find({partition.ref, entry.base, entry.leader_epoch});
  if (found != written_.end()) return found->second;
  if (entry.next <= partition.ghost_start) return std::nullopt;
  return checkers::stored_batch(run_.world(), partition, entry);
}

}  // namespace logarium::lab
