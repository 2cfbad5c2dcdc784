#include "sim/outcome/records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/checkers/properties.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {
namespace {

using history::Anomaly;
using history::Promise;

checkers::PropertyResult* result_of(Outcome& outcome, const checkers::Property& property) {
  const auto found = std::find_if(outcome.properties.begin(), outcome.properties.end(),
                                  [&property](const auto& one) { return one.id == property.id; });
  return found == outcome.properties.end() ? nullptr : &*found;
}

void add_violation(Outcome& outcome, const Run& run, checkers::Violation violation) {
  violation.event = run.world().events();
  violation.time = run.world().now();
  if (auto* result = result_of(outcome, violation.property)) result->violated = true;
  ++outcome.violation_count;
  outcome.violations.push_back(std::move(violation));
}

void add_excuse(Outcome& outcome, const checkers::Property& property, checkers::Excuse excuse,
                const checkers::Scope& scope) {
  checkers::PropertyResult* result = result_of(outcome, property);
  if (result == nullptr) return;
  ++result->tally.excuses[std::string(checkers::row_of(excuse).name)];
  const auto same = std::ranges::find_if(outcome.excuses, [&](const checkers::ExcuseUse& use) {
    return use.property == property.id && use.excuse == excuse &&
           use.first.partition == scope.partition && use.first.subject == scope.subject;
  });
  checkers::ExcuseUse& use = same != outcome.excuses.end()
                                 ? *same
                                 : outcome.excuses.emplace_back(checkers::ExcuseUse{
                                       property.id, excuse, scope, scope.event, {}, 0});
  use.first.offset = std::min(use.first.offset, scope.offset);
  use.last_offset = std::max(use.last_offset, scope.offset);
  ++use.count;
}

// The history is filled from the client library's answers; its application counts on its own.
void check_sums(Outcome& outcome, const Run& run) {
  const auto differs = [&](history::ClientId client, const std::string& what, std::int64_t expected,
                           std::int64_t seen) {
    if (expected == seen) return;
    add_violation(outcome, run,
                  {kEnsure,
                   0,
                   {},
                   NodeIndex(client),
                   what + " do not add up",
                   std::to_string(expected),
                   std::to_string(seen),
                   {}});
  };
  for (const Records::Producer& one : outcome.records.producers) {
    const workload::Application* application = run.world().application(NodeIndex(one.sent.client));
    if (application == nullptr) continue;
    const workload::History& own = *application->history();
    const std::string what = "the records of " + one.client;
    differs(one.sent.client, what, static_cast<std::int64_t>(own.acked()), one.sent.acked);
    differs(one.sent.client, what, static_cast<std::int64_t>(own.failed()), one.sent.failed);
    differs(one.sent.client, what, static_cast<std::int64_t>(own.unended()), one.sent.pending());
  }
  for (const Records::Consumer& one : outcome.records.consumers) {
    differs(one.reader.clients.empty() ? 0 : one.reader.clients.front(),
            fmt::format("the records of {} for {}", one.account.topic, one.reader.name),
            one.account.acked + one.account.unacked, one.account.fates());
  }
}

void check_anomaly(Outcome& outcome, const Run& run, const Anomaly& anomaly) {
  const history::Writer& writer = run.history().writers()[anomaly.writer];
  const NodeIndex node(writer.client);
  const std::string client = client_name(run, writer.client);
  const std::string partition = partition_name(outcome, anomaly.partition);
  const bool twice = anomaly.kind == Anomaly::Kind::kStoredTwice;
  if (anomaly.kind == Anomaly::Kind::kLost) {
    // The checkers of the servers tell how a record was lost; this tells when none of them did.
    const bool deleted = run.history().partitions().at(anomaly.partition).deleted;
    const bool unavailable =
        std::any_of(outcome.unavailable.begin(), outcome.unavailable.end(),
                    [&anomaly](const auto& one) { return one.partition == anomaly.partition; });
    // The loss of committed records is judged when the next leader takes over without them.
    const checkers::PartitionState* state = run.suite().state().find(anomaly.partition);
    const bool later = state != nullptr && !state->leader && anomaly.offset < state->ghost_end;
    const bool explained = std::ranges::any_of(outcome.explained, [&anomaly](const auto& one) {
      return one.partition == anomaly.partition || one.partition == kMetadataPartition;
    });
    if (outcome.violation_count > 0 || explained || deleted || unavailable || later) return;
    return add_violation(
        outcome, run,
        {checkers::kLostWrite,
         0,
         {},
         node,
         fmt::format("a record of {} was acknowledged at offset {} of {} and is not in the log",
                     client, anomaly.offset.value(), partition),
         "every acknowledged record in the log",
         "it is missing from the final read-back",
         {}});
  }
  const checkers::Property& property = twice ? checkers::kNoDuplicate : checkers::kMonotonicSend;
  if (anomaly.promise == Promise::kRenumbered) {
    add_excuse(outcome, property, checkers::Excuse::kSentAgain,
               {run.world().events(), anomaly.partition, anomaly.offset, client});
  }
  if (anomaly.promise != Promise::kIdempotent) return;
  add_violation(outcome, run,
                {property,
                 0,
                 {},
                 node,
                 fmt::format("a record of the idempotent producer {} is stored {} in {}", client,
                             twice ? "twice" : "out of order", partition),
                 fmt::format("{} offset {}", twice ? "once, at" : "before", anomaly.other.value()),
                 fmt::format("{}at offset {}", twice ? "again " : "", anomaly.offset.value()),
                 {}});
}

std::optional<checkers::Excuse> why_in_conflict(const Run& run, PartitionRef ref, Offset offset) {
  using checkers::Excuse;
  const checkers::ClusterState& state = run.suite().state();
  const checkers::PartitionState* partition = state.find(ref);
  if (partition == nullptr || !run.history().has(ref)) return std::nullopt;
  if (partition->rewritten(offset)) return Excuse::kLostRecords;
  if (partition->misled()) return Excuse::kCorruptHeader;
  // No checksum covers a batch's base offset.
  const auto has_rot = [&](const checkers::ReplicaState& one) {
    return state.node(one.node).rot_in(*partition);
  };
  if (std::ranges::any_of(partition->states, has_rot)) return Excuse::kBitRot;
  // Most requests name a topic without its id, so a broker may have served its namesake.
  const history::Partition& known = run.history().partitions().at(ref);
  const bool namesake =
      known.predecessor || run.history().newest({known.topic, ref.partition}) != ref;
  return namesake ? std::optional(Excuse::kDeletedTopic) : std::nullopt;
}

// Reports the first conflict of each partition.
void check_offsets(Outcome& outcome, const Run& run, const Evidence& evidence) {
  const auto saw = [&run](const Evidence::OffsetConflict::Witness& one) {
    return fmt::format("the record that {} {}", client_name(run, one.client),
                       one.wrote ? "wrote" : "fetched");
  };
  std::optional<PartitionRef> reported;
  std::set<std::pair<PartitionRef, Offset>> seen;
  for (const Evidence::OffsetConflict& one : evidence.offset_conflicts) {
    if (!seen.emplace(one.partition, one.offset).second) continue;
    if (const auto excuse = why_in_conflict(run, one.partition, one.offset)) {
      add_excuse(outcome, checkers::kConsistentOffsets, *excuse,
                 {run.world().events(), one.partition, one.offset});
    } else if (std::exchange(reported, one.partition) != one.partition) {
      add_violation(outcome, run,
                    {checkers::kConsistentOffsets,
                     0,
                     {},
                     NodeIndex(one.second.client),
                     fmt::format("clients saw two different records at offset {} of {}",
                                 one.offset.value(), partition_name(outcome, one.partition)),
                     saw(one.first),
                     "another one, " + saw(one.second),
                     {}});
    }
  }
}

void count_checks(Outcome& outcome, const Run& run, const Evidence& evidence) {
  std::uint64_t acked = 0, idempotent = 0;
  for (const auto& [ref, partition] : run.history().partitions()) {
    for (const history::Write& write : partition.writes) {
      const NodeIndex client(run.history().writers()[write.writer].client);
      if (write.outcome != history::Outcome::kAcked || run.world().application(client)) continue;
      acked += static_cast<std::uint64_t>(write.records);
      if (write.promise != Promise::kNone) idempotent += static_cast<std::uint64_t>(write.records);
    }
  }
  for (const auto& [property, checks] : {std::pair{checkers::kLostWrite, acked},
                                         {checkers::kConsistentOffsets, evidence.offsets_compared},
                                         {checkers::kNoDuplicate, idempotent},
                                         {checkers::kMonotonicSend, idempotent}}) {
    if (auto* result = result_of(outcome, property)) result->tally.checked += checks;
  }
}

}  // namespace

std::string_view to_string(history::Skip reason) {
  using history::Skip;
  switch (reason) {
    case Skip::kNoCommittedOffset:
      return "no committed offset and auto.offset.reset=latest";
    case Skip::kOutOfRange:
      return "offset out of range";
    case Skip::kOffsetsExpired:
      return "offsets expired";
    case Skip::kOffsetsDeleted:
      return "offsets deleted";
    case Skip::kOffsetsLost:
      return "offsets lost";
    case Skip::kCommittedEarly:
      return "committed before processing";
    case Skip::kCommittedBeyondEnd:
      return "committed beyond the end of the log";
    case Skip::kDeletedTopic:
      return "offset committed for a deleted topic";
    case Skip::kRecreated:
      return "position kept from a deleted topic";
    case Skip::kOffsetsReset:
      return "offsets reset";
    case Skip::kSeek:
      return "seek";
    case Skip::kTruncation:
      return "log truncated";
    case Skip::kKeyless:
      return "no key in a compacted topic";
    case Skip::kUnknown:
    case Skip::kNewStart:
      break;
  }
  return "unknown";
}

void account_for_records(Outcome& outcome, const Run& run, const Evidence& evidence) {
  const history::History& history = run.history();
  history::Accounts accounts = history::account(history, [&](PartitionRef ref) {
    return evidence.covers(history.partitions().at(ref).topic)
               ? std::optional(read_back(run.suite().state(), run.clients(), ref, evidence.split))
               : std::nullopt;
  });
  for (std::size_t i = 0; i < accounts.writers.size(); ++i) {
    const history::Writer& writer = history.writers()[i];
    if (!evidence.covers(writer.topic)) continue;
    outcome.records.producers.push_back(
        {client_name(run, writer.client), writer, accounts.writers[i]});
  }
  for (const history::ReaderAccount& account : accounts.readers) {
    const auto& skip = account.first_skip;
    outcome.records.consumers.push_back(
        {history.readers()[account.reader], account,
         skip ? fmt::format("{} at offset {}", partition_name(outcome, skip->first),
                            skip->second.value())
              : ""});
  }
  // The last event of a run that broke off was not seen whole.
  if (run.world().failure() || run.broken()) return;
  check_sums(outcome, run);
  if (evidence.real_clients) count_checks(outcome, run, evidence);
  check_offsets(outcome, run, evidence);
  for (const Anomaly& anomaly : accounts.anomalies) check_anomaly(outcome, run, anomaly);
}

}  // namespace logarium::run
