#include "sim/outcome/outputs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/protocol/records.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/record_value.hpp"
#include "sim/workload/transactional_producer.hpp"

namespace logarium::run {
namespace {

constexpr std::size_t kKeysShown = 3, kKeyBytesShown = 60;

using RecordCounts = std::map<workload::Uid, std::int64_t>;  // real clients' records have uid 0
using ByKey = std::map<std::string, RecordCounts, std::less<>>;

struct KeyCounts {
  ByKey keys;
  ByKey aborted, open;                          // by their transactions
  std::map<std::string, std::int64_t> retries;  // copies that a real client's retry has stored
  std::set<std::string> erased;  // they end with a tombstone that a reader may have missed
  std::map<std::uint16_t, std::int64_t> keyless;  // by the number of their application
  std::string undecided;
  std::string deleted;    // a topic that was deleted with records
  std::string compacted;  // one from which compaction may have removed records
};

// Compaction has removed the record, and some reader has not got it.
bool may_be_compacted(const Run& run, const checkers::PartitionState& partition,
                      const history::Range& record) {
  return partition.compacted.has(record.from) &&
         std::ranges::any_of(run.history().partitions().at(partition.ref).readings,
                             [&record](const auto& one) {
                               return one.second.deliveries.at(record).first !=
                                      history::Deliveries::State::kDelivered;
                             });
}

void count_keys(const Run& run, const Evidence& evidence, const checkers::PartitionState& partition,
                KeyCounts& out) {
  const checkers::TransactionLedger& ledger = run.suite().state().transactions();
  std::set<Offset> retries;
  for (const Evidence::Duplicate& copy : evidence.duplicates) {
    if (copy.retry && copy.partition == partition.ref) retries.insert(copy.offset);
  }
  for (const checkers::LogEntry& entry : partition.ghost) {
    const auto outcome = ledger.outcome_at(partition, entry.base);
    const bool committed = outcome == note::TransactionOutcome::kCommitted;
    const bool aborted = outcome == note::TransactionOutcome::kAborted;
    auto& keys = committed ? out.keys : aborted ? out.aborted : out.open;
    // The ledger keeps the batches of transactions, also those that the log has removed.
    const std::optional<checkers::LedgerBatch> kept = ledger.of(partition).at(entry.base);
    if (kept && kept->is_control()) continue;
    const auto batch = kept             ? std::optional(ledger.of(partition).records_of(*kept))
                       : evidence.batch ? evidence.batch(partition, entry)
                       : entry.next <= partition.ghost_start
                           ? std::nullopt
                           : checkers::stored_batch(run.world(), partition, entry);
    if (!batch && !committed && !aborted) continue;
    if (!batch) {
      out.undecided = fmt::format(
          "{}-{} cannot be read back completely: records were removed, or no replica is running",
          partition.promise.name, partition.ref.partition.value());
      return;
    }
    if (batch->is_control()) continue;
    protocol::RecordReader reader(*batch);
    for (protocol::RecordView record; reader.next(record);) {
      if (record.key) {
        const std::string key(logarium::text_of(*record.key));
        ++keys[key][workload::uid_of(record).value_or(0)];
        if (retries.contains(record.offset)) ++out.retries[key];
        if (committed && !record.value &&
            may_be_compacted(run, partition,
                             {entry.leader_epoch, record.offset, record.offset + 1})) {
          out.erased.insert(key);
        } else if (committed) {
          out.erased.erase(key);
        }
      } else if (committed) {
        ++out.keyless[workload::application_of(workload::uid_of(record).value_or(0))];
      }
    }
  }
}

KeyCounts keys_in(const Run& run, const Evidence& evidence,
                  const std::vector<std::string>& topics) {
  KeyCounts out;
  for (const auto& [ref, partition] : run.history().partitions()) {
    if (std::ranges::count(topics, partition.topic) == 0) continue;
    if (partition.deleted && partition.end > Offset(0)) out.deleted = partition.topic;
    if (!partition.deleted && partition.compacted_below > Offset(0))
      out.compacted = partition.topic;
  }
  for (const std::string& topic : std::set(topics.begin(), topics.end())) {
    for (const PartitionRef ref : run.history().partitions_of(topic)) {
      count_keys(run, evidence, *run.suite().state().find(ref), out);
    }
  }
  return out;
}

const RecordCounts& with_key(const ByKey& all, const std::string& key) {
  static const RecordCounts none;
  return all.contains(key) ? all.at(key) : none;
}

std::int64_t total_of(const RecordCounts& records) {
  std::int64_t sum = 0;
  for (const auto& [uid, times] : records) sum += times;
  return sum;
}

// By the number of their application; null for a plain producer.
using Copiers = std::map<std::uint16_t, const workload::CopyHistory*>;

Copiers copiers_of(const Run& run) {
  Copiers out;
  bool has_copier = false;
  for (const NodeIndex node : run.driver().roster().clients) {
    const workload::Application* application = run.world().application(node);
    if (application == nullptr ||
        (application->copy_history() == nullptr &&
         dynamic_cast<const workload::ProducerApplication*>(application) == nullptr &&
         dynamic_cast<const workload::TransactionalProducer*>(application) == nullptr))
      continue;
    has_copier = has_copier || application->copy_history() != nullptr;
    const workload::History& own = *application->history();
    if (own.begun() == 0) continue;
    const workload::Uid any = own.sends().empty() ? own.open().front().uid : own.sends().back().uid;
    out[workload::application_of(any)] = application->copy_history();
  }
  // Without a copier, producers may stand for both ends of a pipeline.
  if (!has_copier) out.clear();
  return out;
}

// Without the records of producers beside a copier.
std::int64_t keyless_in(const KeyCounts& records, const Copiers& copiers = {}) {
  std::int64_t sum = 0;
  for (const auto& [application, count] : records.keyless) {
    if (!copiers.contains(application) || copiers.at(application) != nullptr) sum += count;
  }
  return sum;
}

struct KeyBalance {
  std::int64_t missing = 0, repeated = 0;
  bool by_totals = false;
  std::int64_t of_aborted = 0, unmatched = 0;
};

// The record from which a simulated copier has made this one, if any.
std::optional<workload::Uid> input_of(workload::Uid uid, const Copiers& copiers) {
  const auto copier = copiers.find(workload::application_of(uid));
  if (copier == copiers.end() || copier->second == nullptr ||
      workload::counter_of(uid) >= copier->second->inputs.size())
    return std::nullopt;
  return copier->second->input_of(uid);
}

// The same along a chain of copiers, among `records`.
std::optional<workload::Uid> input_among(workload::Uid uid, const RecordCounts& records,
                                         const Copiers& copiers) {
  std::optional<workload::Uid> input = input_of(uid, copiers);
  while (input && !records.contains(*input)) input = input_of(*input, copiers);
  return input;
}

// Two topics that are both copies of a third are compared by the records that they came from.
void replace_by_origins(KeyCounts& inputs, const Copiers& copiers) {
  for (ByKey* all : {&inputs.keys, &inputs.aborted, &inputs.open}) {
    for (auto& [key, records] : *all) {
      for (const auto& [uid, times] : std::exchange(records, {})) {
        workload::Uid origin = uid;
        while (const auto input = input_of(origin, copiers)) origin = *input;
        records[origin] += times;
      }
    }
  }
}

// Whether the output may be of one of these records with its key.
bool may_be_of(workload::Uid uid, const RecordCounts& records, const Copiers& copiers) {
  if (!copiers.contains(workload::application_of(uid))) return !records.empty();
  return input_among(uid, records, copiers).has_value();
}

// An output whose origin is not known stands for any input. One whose input was lost repeats none.
KeyBalance balance_of(const RecordCounts& records, const RecordCounts& aborted,
                      const RecordCounts& outputs, const Copiers& copiers) {
  RecordCounts inputs = records;
  KeyBalance out;
  std::int64_t untraced = 0;
  for (const auto& [uid, times] : outputs) {
    if (const auto input = input_among(uid, records, copiers)) {
      inputs[*input] -= times;
    } else if (input_among(uid, aborted, copiers)) {
      out.of_aborted += times;
    } else if (copiers.contains(workload::application_of(uid)) && !records.contains(uid)) {
      out.unmatched += times;
    } else {
      untraced += times;
    }
  }
  for (const auto& [uid, left] : inputs) (left > 0 ? out.missing : out.repeated) += std::abs(left);
  const std::int64_t matched = std::min(untraced, out.missing);
  return {out.missing - matched, out.repeated + untraced - matched,
          total_of(records) > 1 && untraced > 1, out.of_aborted, out.unmatched};
}

std::string keys_text(const std::vector<std::string>& keys) {
  std::string out;
  for (const std::string& key : keys) {
    out +=
        fmt::format("{}\"{}\"", out.empty() ? "" : ", ", printable(key.substr(0, kKeyBytesShown)));
  }
  return out;
}

// Why the result cannot be judged; empty if it can.
std::string doubt_about(const PipelineResult& result, const KeyCounts& inputs,
                        const KeyCounts& outputs, bool lab, std::int64_t superseded,
                        std::int64_t retries, std::int64_t of_open) {
  using Times = scenario::Outputs::Times;
  const Times times = result.expected.times;
  if (!inputs.undecided.empty()) return inputs.undecided;
  if (!outputs.undecided.empty()) return outputs.undecided;
  // A test in a lab may start anew by deleting its inputs and its outputs.
  const bool anew = lab && !inputs.deleted.empty() && !outputs.deleted.empty();
  if (const std::string& topic = inputs.deleted.empty() ? outputs.deleted : inputs.deleted;
      !topic.empty() && !anew)
    return topic + " was deleted with its records";
  const bool only_missing =
      result.missing > 0 && !result.repeats_too_often() && times != Times::kAtMostOnce;
  if (only_missing && retries == result.missing) {
    return fmt::format(
        "every key has an output, and the {} be {} that a producer's retry stored "
        "(enable.idempotence)",
        retries == 1 ? "input without its own may"
                     : fmt::format("{} inputs without their own may", retries),
        retries == 1 ? "a copy" : "copies");
  }
  if (only_missing && !inputs.compacted.empty() && superseded == result.missing) {
    return fmt::format("compaction of {} may have removed the {} inputs without an output",
                       inputs.compacted, superseded);
  }
  if (!inputs.keyless.empty()) return fmt::format("{} inputs have no key", keyless_in(inputs));
  if (result.inputs == 0) return "there are no inputs";
  // Each may be the output of one input.
  if (result.missing > 0 && !result.repeats_too_often() &&
      result.keyless >= (times == Times::kAtMostOnce ? 1 : result.missing))
    return fmt::format("{} outputs have no key", result.keyless);
  if (times == Times::kAtMostOnce && result.missing == result.inputs && result.unmatched > 0)
    return "no output has the key of an input";
  if (of_open == 0 || times == Times::kAtLeastOnce || !result.problem().empty()) return {};
  return fmt::format("{} {} only an input whose transaction is open (see isolation.level)", of_open,
                     of_open == 1 ? "output has" : "outputs have");
}

}  // namespace

std::string PipelineResult::name() const {
  return fmt::format("{} -> {}", fmt::join(expected.from, ", "), fmt::join(expected.to, ", "));
}

bool PipelineResult::repeats_too_often() const {
  return repeated + of_aborted > 0 && expected.times != scenario::Outputs::Times::kAtLeastOnce;
}

std::string PipelineResult::problem() const {
  using Times = scenario::Outputs::Times;
  if (!undecided.empty()) return {};
  std::vector<std::string> parts;
  if (missing > 0 && expected.times != Times::kAtMostOnce) {
    parts.push_back(fmt::format("{} of {} inputs {} no output{}, such as key {}", missing, inputs,
                                missing == 1 ? "has" : "have",
                                sharing == 0   ? ""
                                : missing == 1 ? " of its own"
                                               : " of their own",
                                keys_text(missing_keys)));
    if (sharing > 0)
      parts.push_back(
          fmt::format("for {} of them another input with the same key has one", sharing));
    if (keyless > 0)
      parts.push_back(
          fmt::format("up to {} of them may have one without a key", std::min(keyless, missing)));
  }
  if (of_aborted > 0 && repeats_too_often()) {
    parts.push_back(fmt::format("{} {} only an aborted input, such as key {} (see isolation.level)",
                                of_aborted, of_aborted == 1 ? "output has" : "outputs have",
                                keys_text(aborted_keys)));
  }
  if (repeated > 0 && repeats_too_often()) {
    parts.push_back(fmt::format("{} {} repeated, such as key {}", repeated,
                                repeated == 1 ? "output is" : "outputs are",
                                keys_text(repeated_keys)));
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

PipelineResult judge_pipeline(const Run& run, const Evidence& evidence,
                              const scenario::Outputs& expected) {
  PipelineResult out{expected};
  KeyCounts inputs = keys_in(run, evidence, expected.from);
  const KeyCounts outputs = keys_in(run, evidence, expected.to);
  std::int64_t superseded = 0;  // missing, of keys that have an output
  std::int64_t retries = 0;     // of those, as many as their key has copies from retries
  std::int64_t erased = 0;      // missing, of other keys that compaction may have removed
  std::int64_t of_open = 0;     // outputs for which only an input in an open transaction is left
  const Copiers copiers = copiers_of(run);
  const std::set<std::string> copies = scenario::downstream_of(run.plan().model, expected.from);
  if (std::ranges::find_first_of(expected.to, copies) == expected.to.end())
    replace_by_origins(inputs, copiers);
  for (const auto& [key, records] : inputs.keys) {
    const auto found = outputs.keys.find(key);
    const bool has_output = found != outputs.keys.end();
    const RecordCounts& aborted = with_key(inputs.aborted, key);
    KeyBalance balance = has_output ? balance_of(records, aborted, found->second, copiers)
                                    : KeyBalance{total_of(records)};
    std::int64_t open = total_of(with_key(inputs.open, key));
    for (std::int64_t* excess : {&balance.unmatched, &balance.repeated}) {
      const std::int64_t some = std::min(open, *excess);
      open -= some, *excess -= some, of_open += some;
    }
    out.of_aborted += balance.of_aborted;
    out.unmatched += balance.unmatched;
    if (balance.of_aborted > 0 && out.aborted_keys.size() < kKeysShown)
      out.aborted_keys.push_back(key);
    out.inputs += total_of(records);
    out.missing += balance.missing;
    out.repeated += balance.repeated;
    out.by_totals |= balance.by_totals;
    if (has_output) superseded += balance.missing;
    if (!has_output && inputs.erased.contains(key)) erased += balance.missing;
    if (has_output && inputs.retries.contains(key))
      retries += std::min(balance.missing, inputs.retries.at(key));
    if (balance.missing > 0 && out.missing_keys.size() < kKeysShown)
      out.missing_keys.push_back(key);
    if (balance.repeated > 0 && out.repeated_keys.size() < kKeysShown)
      out.repeated_keys.push_back(key);
  }
  for (const auto& [key, records] : outputs.keys) {
    if (inputs.keys.contains(key)) continue;
    const std::int64_t before = out.of_aborted;
    for (const auto& [uid, times] : records) {
      (may_be_of(uid, with_key(inputs.aborted, key), copiers) ? out.of_aborted
       : may_be_of(uid, with_key(inputs.open, key), copiers)  ? of_open
                                                              : out.unmatched) += times;
    }
    if (out.of_aborted > before && out.aborted_keys.size() < kKeysShown)
      out.aborted_keys.push_back(key);
  }
  out.keyless = keyless_in(outputs, copiers);
  if (evidence.real_clients) out.sharing = superseded;
  out.undecided =
      doubt_about(out, inputs, outputs, evidence.lab, superseded + erased, retries, of_open);
  return out;
}

}  // namespace logarium::run
