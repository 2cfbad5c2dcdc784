// Property T7: KIP-98, KIP-360 and KIP-890. Applications recover from most wrong decisions of a
// coordinator, such as an early abort, so T1 to T6 do not see them.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/add_offsets_to_txn.hpp"
#include "engine/protocol/messages/add_partitions_to_txn.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/records.hpp"
#include "engine/server/expire.hpp"
#include "engine/server/server_node.hpp"
#include "engine/txn/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "sim/checkers/committed_fold.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// The last two states of each transactional id in a log.
struct LoggedTransactions {
  struct Id {
    std::string name;
    std::optional<txn::Transaction> before, last;  // empty: not known, or expired
    std::int64_t written_ms = 0;
  };
  std::map<TransactionRef, Id> ids;

  void add(const protocol::Batch& batch) {
    protocol::RecordReader reader(batch);
    for (protocol::RecordView record; !batch.is_control() && reader.next(record);) {
      const auto name = txn::decode_key(record.key ? reader.share(*record.key) : Bytes());
      if (!name) continue;
      Id& id = ids[transaction_ref(name.value())];
      id = {name.value(), std::move(id.last), {}, record.timestamp};
      if (!record.value) continue;
      if (auto value = txn::decode_value(reader.share(*record.value)))
        id.last = std::move(value).value();
    }
  }
};

std::string producer_text(const txn::Producer& producer) {
  return fmt::format("producer {}, epoch {}", producer.id.value(), producer.epoch.value());
}

std::string transaction_text(const std::optional<txn::Transaction>& t) {
  if (!t) return "no state";
  return fmt::format("{} with {}, {} partitions, timeout {} ms, started at {}, version {}{}{}",
                     txn::state_name(t->state), producer_text(t->producer), t->partitions.size(),
                     t->timeout_ms, t->started_ms.value_or(-1), t->client_version,
                     t->previous ? ", formerly " + producer_text(*t->previous) : "",
                     t->next_id ? fmt::format(", next id {}", t->next_id->value()) : "");
}

// Without what Kafka's record does not keep in this transaction.version.
std::optional<txn::Transaction> durable_part(std::optional<txn::Transaction> t,
                                             std::int64_t version) {
  if (!t) return t;
  t->previous_is_loaded = false;
  if (version == 0) t->client_version = 0, t->next_id.reset();
  if (t->client_version < txn::kEpochPerTransaction || !(t->decided() || t->complete()))
    t->previous.reset();
  return t;
}

// What the state machine demands of this step and it lacks. Empty when it is allowed.
std::string_view unmet_by_step(const txn::Transaction& from, const txn::Transaction& to,
                               note::TransactionCause cause) {
  const bool was_ongoing = from.state == txn::State::kOngoing;
  if (from.decided() != to.complete() || (to.complete() && from.commits() != to.commits()))
    return "a completion that follows its decision, with the same outcome";
  if (to.state == txn::State::kEmpty) return was_ongoing ? "an abort before a new producer" : "";
  if (to.timeout_ms != from.timeout_ms) return "the same timeout";
  if (to.complete()) return {};
  if (to.started_ms != (was_ongoing ? from.started_ms : to.updated_ms))
    return "the time of the transaction's first record as its start";
  if (!std::ranges::includes(to.partitions, from.partitions))
    return "all partitions that were added";
  if (to.commits() && !was_ongoing) return "a commit only of an ongoing transaction";
  const bool fences = cause != note::TransactionCause::kProducer;
  if (fences && to.state != txn::State::kPrepareAbort) return "an abort";
  return fences && to.producer == from.producer ? "a new epoch, which fences the producer" : "";
}

class TransactionStates final : public CheckerOf<TransactionStates> {
 public:
  [[nodiscard]] Property property() const override { return kTransactionStates; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::TransactionCoordinatorLoaded, note::TransactionCoordinatorUnloaded,
                       note::TransactionChanged>();
  }
  void on_request(const ClusterState::At&, const Input& input) override {
    const auto* command = std::get_if<CommandInput>(&input);
    const auto* expire =
        command ? dynamic_cast<const server::Expire*>(command->command.get()) : nullptr;
    if (expire != nullptr && expire->what == server::Expire::What::kTransaction)
      expired_by_fault_.insert(transaction_ref(expire->name));
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* unloaded = note.get_if<note::TransactionCoordinatorUnloaded>()) {
      logs_.erase({at.node, unloaded->partition});
      return;
    }
    notes_.push_back(note);
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    const std::optional<ServerStep> step = ServerStep::of(state, world, at);
    for (const Note& note : std::exchange(notes_, {})) {
      const auto* loaded = note.get_if<note::TransactionCoordinatorLoaded>();
      if (loaded != nullptr) logs_.erase({at.node, loaded->partition});
      if (!step || step->server.transactions() == nullptr) continue;
      loaded ? check_loaded(*step, loaded->partition, findings)
             : check_change(*step, note.get<note::TransactionChanged>(), findings);
    }
  }
  void on_exchange(const Exchange& e, Findings& findings) override {
    if (e.request.api() == protocol::ApiKey::kInitProducerId) {
      const auto& id = e.asked<protocol::InitProducerIdRequest>().transactional_id;
      if (id) names_.try_emplace(transaction_ref(*id), *id);
      if (id && e.response != nullptr) check_init(e, *id, findings);
    } else if (e.request.api() == protocol::ApiKey::kEndTxn && e.response != nullptr) {
      check_end(e, findings);
    } else if (e.request.api() == protocol::ApiKey::kAddPartitionsToTxn) {
      check_verifications(e, findings);
      if (e.response != nullptr) check_additions(e, findings);
    } else if (e.request.api() == protocol::ApiKey::kAddOffsetsToTxn && e.response != nullptr) {
      check_offsets_added(e, findings);
    }
  }
  void audit(const ServerStep& step, const OpenRequests&, Findings& findings) override {
    if (step.server.transactions() == nullptr) return;
    const OverdueIds before = std::exchange(overdue_[step.at.node], {});
    for (const auto& [index, shard] : step.server.transactions()->shards()) {
      for (const std::string& name : shard.open()) {
        if (!shard.loading() && !shard.find(name)->pending)
          check_timeout(step, name, *shard.find(name)->stored, before, findings);
        if (!shard.loading()) check_markers(step, name, *shard.find(name), findings);
        const replica::Partition* home =
            shard.find(name)->pending ? step.home(txn::kStateTopic, name) : nullptr;
        if (home != nullptr && home->index() == index &&
            home->high_watermark() == home->log().pending_end())
          wrong(step, name, findings,
                {"waits for a record that is not on its way", "no pending state",
                 transaction_text(shard.find(name)->pending)});
      }
    }
  }

 private:
  using Id = LoggedTransactions::Id;
  // By id, start of the transaction and partition epoch: the audits in a row that found it overdue.
  using OverdueIds = std::map<std::tuple<std::string, std::int64_t, PartitionEpoch>, std::int64_t>;

  // The next coordinator sends a forgotten marker again, so under chaos L8 seldom sees one.
  static void check_markers(const ServerStep& step, const std::string& name, const auto& entry,
                            Findings& findings) {
    const auto on_its_way = [&step](const txn::Transaction& of, const TopicPartition& partition) {
      return step.server.transactions()->markers().will_send(step.server.timers(), of.producer.id,
                                                             partition);
    };
    for (const TopicPartition& partition : entry.unmarked) {
      const txn::Transaction& decided = entry.pending ? *entry.pending : *entry.stored;
      if (on_its_way(decided, partition)) continue;
      return wrong(step, name, findings,
                   {"waits for a marker that is not on its way",
                    "a marker for " + to_string(partition), transaction_text(decided)});
    }
    // A marker that outlives its transaction can end the producer's next one.
    for (const TopicPartition& partition : entry.stored->partitions) {
      if (entry.unmarked.contains(partition) || !on_its_way(*entry.stored, partition)) continue;
      return wrong(step, name, findings,
                   {"does not wait for a marker that is on its way",
                    "a wait for " + to_string(partition), transaction_text(entry.stored)});
    }
  }

  // Audits are counted in place of time, since a paused broker has none.
  void check_timeout(const ServerStep& step, const std::string& name, const txn::Transaction& held,
                     const OverdueIds& before, Findings& findings) {
    const std::int64_t late_ms = step.world.clock(step.at.node).wall.unix_ms() -
                                 held.started_ms.value_or(0) - held.timeout_ms;
    if (held.state != txn::State::kOngoing || late_ms <= 0) return;
    const replica::Partition* home = step.home(txn::kStateTopic, name);
    if (home == nullptr || !home->partition_epoch() || !is_loaded(step, *home) ||
        std::ssize(home->committed_isr()) < home->effective_min_isr() ||
        step.world.input_delay(step.at.node).ns > 0)
      return;
    // An abort in the last epoch needs a new producer id from the controller.
    if (held.producer.epoch >= txn::kLastEpoch && step.server.lacks_producer_ids()) return;
    // The log refuses a record that may be too large.
    std::size_t bytes = 256 + name.size();
    for (const TopicPartition& one : held.partitions) bytes += one.topic.size() + 16;
    const log::Config& limits = *home->log().identity().config;
    if (std::cmp_greater(bytes,
                         std::min<std::int64_t>(limits.max_message_bytes, limits.segment_bytes)))
      return;
    const std::tuple key(name, held.started_ms.value_or(0), *home->partition_epoch());
    const std::int64_t audits = before.contains(key) ? before.at(key) + 1 : 0;
    overdue_[step.at.node][key] = audits;
    const Duration interval = milliseconds(
        step.server.setup()
            ->config.broker.transaction_abort_timed_out_transaction_cleanup_interval_ms);
    if (kAuditInterval * audits <= interval * 2 + seconds(1)) return;
    wrong(step, name, findings,
          {"did not abort a transaction that has timed out", "an abort at its next check",
           fmt::format("{} ms overdue: {}", late_ms, transaction_text(held))});
  }

  static bool is_loaded(const ServerStep& step, const replica::Partition& home) {
    if (step.server.transactions() == nullptr) return false;
    const auto& shards = step.server.transactions()->shards();
    return shards.contains(home.index()) && !shards.at(home.index()).loading();
  }
  // Null unless the server is the partition's loaded coordinator, and its log can be read.
  const LoggedTransactions* log_at(const ServerStep& step, const replica::Partition* home,
                                   Findings& findings) {
    if (home == nullptr || !is_loaded(step, *home)) return nullptr;
    return logs_[{step.at.node, home->ref()}].read(step, *home, property(), findings);
  }
  const Id* logged(const ServerStep& step, const std::string& name, Findings& findings) {
    static const Id kUnknown;
    const LoggedTransactions* log = log_at(step, step.home(txn::kStateTopic, name), findings);
    if (log == nullptr) return nullptr;
    findings.checked(kTransactionStates);
    const auto found = log->ids.find(transaction_ref(name));
    return found == log->ids.end() ? &kUnknown : &found->second;
  }
  static void wrong(const ServerStep& step, const std::string& name, Findings& findings,
                    Words words) {
    words.explanation = fmt::format("the coordinator of \"{}\" {}", name, words.explanation);
    tell(kTransactionStates, step, step.home(txn::kStateTopic, name)->ref(), findings,
         std::move(words));
  }

  const Id* check_state(const ServerStep& step, const std::string& name, Findings& findings) {
    const Id* id = logged(step, name, findings);
    if (id == nullptr) return nullptr;
    const txn::Transaction* held = step.server.transactions()->find(name);
    if (held != nullptr && *held == id->last) return id;
    const std::int64_t version = step.server.setup()->config.broker.logarium_transaction_version;
    const auto stored = durable_part(id->last, version);
    const auto known = durable_part(held == nullptr ? std::nullopt : std::optional(*held), version);
    if (stored == known) return id;
    wrong(step, name, findings,
          {"has another state than its committed log", "in the log: " + transaction_text(stored),
           transaction_text(known)});
    return nullptr;
  }
  void check_loaded(const ServerStep& step, PartitionRef home, Findings& findings) {
    const LoggedTransactions* log = log_at(step, step.replica(home), findings);
    if (log == nullptr) return;
    std::set<std::string> names;
    for (const auto& [ref, id] : log->ids) names.insert(id.name);
    for (const auto& [name, entry] : step.server.transactions()->shards().at(home.partition).ids())
      names.insert(name);
    const auto& watched = step.server.transactions()->shards().at(home.partition).open();
    for (const std::string& name : names) {
      const Id* id = check_state(step, name, findings);
      if (id != nullptr && id->last && id->last->open() && !watched.contains(name))
        wrong(step, name, findings,
              {"does not watch a transaction that it has loaded", "a timeout, or its markers",
               transaction_text(id->last)});
    }
  }
  void check_change(const ServerStep& step, const note::TransactionChanged& changed,
                    Findings& findings) {
    const auto name = names_.find(changed.transaction);
    const Id* id = name == names_.end() ? nullptr : check_state(step, name->second, findings);
    if (id == nullptr || !id->before) return;
    const txn::Transaction& from = *id->before;
    std::string_view unmet;
    if (id->last) {
      unmet = unmet_by_step(from, *id->last, changed.cause);
    } else if (from.open() ||
               id->written_ms - from.updated_ms <
                   step.server.setup()->config.broker.transactional_id_expiration_ms) {
      unmet = "an id that was idle for transactional.id.expiration.ms";
    }
    if (!from.open()) expired_by_fault_.erase(changed.transaction);
    if (changed.cause == note::TransactionCause::kTimedOut &&
        !expired_by_fault_.contains(changed.transaction) &&
        id->written_ms - from.started_ms.value_or(0) < from.timeout_ms)
      unmet = "no abort before transaction.timeout.ms";
    const txn::Transaction* held = step.server.transactions()->find(name->second);
    if (held != nullptr && held->state == txn::State::kOngoing && held->previous)
      unmet = "an ongoing transaction that no request of a former epoch can end";
    if (unmet.empty()) return;
    wrong(step, id->name, findings,
          {"made a step that is not allowed", std::string(unmet),
           fmt::format("{}; then at {}: {}", transaction_text(from), id->written_ms,
                       transaction_text(id->last))});
  }

  static txn::Producer producer_in(const auto& message) {
    return {ProducerId(message.producer_id), ProducerEpoch(message.producer_epoch)};
  }
  static bool succeeds(const txn::Producer& former, const txn::Producer& next) {
    // The epoch after the last one is kept for markers.
    return former.epoch >= txn::kLastEpoch
               ? next.id != former.id
               : next.id == former.id && next.epoch.value() == former.epoch.value() + 1;
  }
  void check_init(const Exchange& e, const std::string& name, Findings& findings) {
    const auto& told = protocol::as<protocol::InitProducerIdResponse>(*e.response);
    const Id* id =
        told.error_code == protocol::ErrorCode::kNone ? logged(e, name, findings) : nullptr;
    if (id == nullptr) return;
    const auto& asked = e.asked<protocol::InitProducerIdRequest>();
    const txn::Producer given = producer_in(told);
    const bool stored = id->last && id->last->state == txn::State::kEmpty &&
                        id->last->producer == given &&
                        id->last->timeout_ms == asked.transaction_timeout_ms;
    if (!stored)
      return wrong(e, name, findings,
                   {"answered InitProducerId from another state than its log",
                    transaction_text(id->last), producer_text(given)});
    const txn::Transaction* held = e.server.transactions()->find(name);
    // A producer may repeat its own epoch bump, and a fenced one may not return.
    const auto may_repeat =
        asked.producer_id < 0 ? std::nullopt : std::optional(producer_in(asked));
    if (held != nullptr && held->previous != may_repeat)
      return wrong(e, name, findings,
                   {"would mistake who repeats InitProducerId",
                    may_repeat ? "formerly " + producer_text(*may_repeat) : "no former producer",
                    transaction_text(*held)});
    if (asked.producer_id == told.producer_id && told.producer_epoch == 0)
      return wrong(e, name, findings,
                   {"started the epochs of a producer id again", "a new producer id for epoch 0",
                    producer_text(given)});
    // Any producer may take an unknown id, and repeat that request.
    if (!id->before || (id->before->producer == given && asked.producer_id >= 0 &&
                        asked.producer_id != told.producer_id))
      return;
    const txn::Producer former = asked.producer_id < 0 ? id->before->producer : producer_in(asked);
    if (!succeeds(former, given))
      wrong(e, name, findings,
            {"answered InitProducerId with a wrong epoch",
             "the successor of " + producer_text(former), producer_text(given)});
  }
  void check_refusal(const Exchange& e, const std::string& name, const txn::Producer& producer,
                     protocol::ErrorCode error, Findings& findings) {
    using enum protocol::ErrorCode;
    const bool fatal = error == kInvalidProducerIdMapping || error == kProducerFenced ||
                       error == kInvalidProducerEpoch;
    if (!fatal || !e.is_immediate() || e.home(txn::kStateTopic, name) == nullptr) return;
    const bool loaded = is_loaded(e, *e.home(txn::kStateTopic, name));
    const Id* id = logged(e, name, findings);
    if (loaded && (id == nullptr || !id->last || id->last->next_producer() != producer ||
                   producer.epoch > txn::kLastEpoch))
      return;
    wrong(e, name, findings,
          {loaded ? "refused its current producer"
                  : "refused a producer before it had loaded its log",
           "success, or an error that can be retried", std::string(protocol::name_of(error))});
  }
  // Each entry of a batched request either verifies or adds, whatever the others do.
  void check_verifications(const Exchange& e, Findings& findings) {
    using enum protocol::ErrorCode;
    const auto& asked = e.asked<protocol::AddPartitionsToTxnRequest>().transactions;
    if (e.response == nullptr) {
      for (std::size_t i = 0; i < asked.size(); ++i) {
        const Id* id =
            asked[i].verify_only ? logged(e, asked[i].transactional_id, findings) : nullptr;
        if (id != nullptr)
          verifiable_[{e.request.arrived, i}] = id->last ? id->last->partitions : txn::Partitions{};
      }
      return;
    }
    const auto& told =
        protocol::as<protocol::AddPartitionsToTxnResponse>(*e.response).results_by_transaction;
    for (std::size_t i = 0; i < asked.size(); ++i) {
      const auto added = verifiable_.extract({e.request.arrived, i});
      const std::string& name = asked[i].transactional_id;
      if (told.size() != asked.size() || e.home(txn::kStateTopic, name) == nullptr) continue;
      for (const auto& topic : told[i].topic_results) {
        for (const auto& [index, error] : topic.results_by_partition) {
          const TopicPartition partition{topic.name, PartitionIndex(index)};
          if (added && error == kNone && !added.mapped().contains(partition))
            return wrong(e, name, findings,
                         {"verified a partition that was not in the transaction",
                          "an error for " + to_string(partition), "success"});
          if (!asked[i].verify_only &&
              (error == kTransactionAbortable || error == kInvalidTxnState))
            return wrong(
                e, name, findings,
                {"only verified a partition that it was asked to add",
                 "success for " + to_string(partition), std::string(protocol::name_of(error))});
        }
      }
    }
  }
  void check_additions(const Exchange& e, Findings& findings) {
    const auto& asked = e.asked<protocol::AddPartitionsToTxnRequest>();
    const auto& told = protocol::as<protocol::AddPartitionsToTxnResponse>(*e.response);
    // A response for several transactions waits for the slowest, while the others may go on.
    if (asked.transactions.size() != told.results_by_transaction.size() ||
        (asked.transactions.size() > 1 && !e.is_immediate()))
      return;
    for (std::size_t i = 0; i < asked.transactions.size(); ++i) {
      check_results(e, asked.transactions[i].transactional_id, producer_in(asked.transactions[i]),
                    told.results_by_transaction[i].topic_results, findings);
    }
    check_results(e, asked.v3_and_below_transactional_id,
                  {ProducerId(asked.v3_and_below_producer_id),
                   ProducerEpoch(asked.v3_and_below_producer_epoch)},
                  told.results_by_topic_v3_and_below, findings);
  }
  void check_results(const Exchange& e, const std::string& name, const txn::Producer& producer,
                     const auto& topics, Findings& findings) {
    for (const auto& topic : topics) {
      for (const auto& one : topic.results_by_partition) {
        if (one.partition_error_code != protocol::ErrorCode::kNone)
          return check_refusal(e, name, producer, one.partition_error_code, findings);
        check_added(e, name, producer, {topic.name, PartitionIndex(one.partition_index)}, findings);
      }
    }
  }
  void check_offsets_added(const Exchange& e, Findings& findings) {
    const auto& asked = e.asked<protocol::AddOffsetsToTxnRequest>();
    const auto error = protocol::as<protocol::AddOffsetsToTxnResponse>(*e.response).error_code;
    if (error != protocol::ErrorCode::kNone)
      return check_refusal(e, asked.transactional_id, producer_in(asked), error, findings);
    const metadata::Topic* offsets =
        e.server.image()->topic(std::string(coordinator::kOffsetsTopic));
    if (offsets == nullptr) return;
    const auto count = static_cast<std::int32_t>(offsets->partitions.size());
    check_added(e, asked.transactional_id, producer_in(asked),
                {offsets->name, txn::partition_for(asked.group_id, count)}, findings);
  }
  void check_added(const Exchange& e, const std::string& name, const txn::Producer& producer,
                   const TopicPartition& partition, Findings& findings) {
    if (const replica::Partition* home = e.home(txn::kStateTopic, name);
        home != nullptr && e.is_immediate() && !is_loaded(e, *home))
      return wrong(e, name, findings,
                   {"confirmed a partition before it had loaded its log",
                    "an error that can be retried", "success for " + to_string(partition)});
    const Id* id = logged(e, name, findings);
    if (id == nullptr ||
        (id->last && id->last->state == txn::State::kOngoing && id->last->producer == producer &&
         id->last->partitions.contains(partition)))
      return;
    wrong(e, name, findings,
          {fmt::format("answered {} from another state than its log",
                       protocol::name_of(e.request.api())),
           transaction_text(id->last),
           fmt::format("{} is in the transaction of {}", to_string(partition),
                       producer_text(producer))});
  }
  void check_invalid_end(const Exchange& e, Findings& findings) {
    constexpr std::int16_t kBumpsFromVersion = 5;
    const auto& asked = e.asked<protocol::EndTxnRequest>();
    const Id* id = logged(e, asked.transactional_id, findings);
    if (id == nullptr || !id->last) return;
    const txn::Transaction& last = *id->last;
    const bool bumps = e.request.frame.api_version >= kBumpsFromVersion;
    const bool repeats = (last.decided() || last.complete()) && last.commits() == asked.committed &&
                         (bumps ? last.previous : last.producer) == producer_in(asked);
    if (repeats || (last.state == txn::State::kOngoing && last.producer == producer_in(asked)))
      wrong(e, asked.transactional_id, findings,
            {"refused a valid EndTxn", "no fatal error in the state " + transaction_text(last),
             "INVALID_TXN_STATE"});
  }
  void check_end(const Exchange& e, Findings& findings) {
    const auto& asked = e.asked<protocol::EndTxnRequest>();
    const auto& told = protocol::as<protocol::EndTxnResponse>(*e.response);
    check_refusal(e, asked.transactional_id, producer_in(asked), told.error_code, findings);
    if (told.error_code == protocol::ErrorCode::kInvalidTxnState && e.is_immediate())
      return check_invalid_end(e, findings);
    const Id* id = told.error_code == protocol::ErrorCode::kNone
                       ? logged(e, asked.transactional_id, findings)
                       : nullptr;
    if (id == nullptr) return;
    const bool bumps = told.producer_id >= 0;
    const txn::Producer next = bumps ? producer_in(told) : producer_in(asked);
    const std::optional<txn::Transaction>& last = id->last;
    const bool decided =
        last && (last->decided() || last->complete()) && last->commits() == asked.committed;
    const bool exhausted = decided && last->producer.epoch > txn::kLastEpoch;
    if (decided && (!bumps || succeeds(producer_in(asked), next)) &&
        (exhausted && bumps ? next.id != last->producer.id : next == last->producer))
      return;
    wrong(e, asked.transactional_id, findings,
          {"answered EndTxn from another state than its log", transaction_text(last),
           fmt::format("{} of {} succeeded, and it goes on as {}",
                       asked.committed ? "the commit" : "the abort",
                       producer_text(producer_in(asked)), producer_text(next))});
  }

  std::map<std::pair<NodeIndex, PartitionRef>, CommittedFold<LoggedTransactions>> logs_;
  std::map<TransactionRef, std::string> names_;
  std::set<TransactionRef> expired_by_fault_;
  std::map<NodeIndex, OverdueIds> overdue_;
  // By the arrival of a request and its entry: the partitions that the log had then.
  std::map<std::pair<std::uint64_t, std::size_t>, txn::Partitions> verifiable_;
  std::vector<Note> notes_;  // of this event
};

}  // namespace

std::unique_ptr<Checker> make_transaction_states() { return std::make_unique<TransactionStates>(); }

}  // namespace logarium::checkers
