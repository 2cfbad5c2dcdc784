#include "sim/lab/verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "engine/config/definition.hpp"
#include "sim/judge/judge.hpp"
#include "sim/judge/silence.hpp"
#include "sim/lab/offset_conflicts.hpp"
#include "sim/lab/own_assignments.hpp"
#include "sim/lab/repeated_keys.hpp"
#include "sim/lab/standing.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::lab {
namespace {

void add_duplicates(const Fates& fates, const Judging& judging, run::Evidence& evidence) {
  Fates::Duplicates found = fates.duplicates(judging.unique);
  evidence.duplicates = std::move(found.copies);
  evidence.remarks.insert(evidence.remarks.end(), found.examples.begin(), found.examples.end());
  const auto is_unknown = [](const Fate& fate) { return fate.unknown > 0; };
  if (!judging.unique && std::any_of(fates.all().begin(), fates.all().end(), is_unknown)) {
    evidence.remarks.emplace_back(
        "an application that resends a record with an unknown outcome may store it twice; "
        "\"unique\": \"key\" checks for that");
  }
  std::int64_t without = 0;
  for (const auto& [topic, records] : found.without) {
    without += records;
    if (!found.compared.contains(topic)) evidence.uncompared[topic] = records;
  }
  if (without == 0) return;
  (found.compared.empty() ? evidence.doubts : evidence.remarks)
      .push_back(fmt::format(
          "{} records lack the field that \"unique\" names, and were not compared", without));
}

std::string absence_text(std::string_view kind, const std::string& name, const std::string& near) {
  return printable(fmt::format("there has been no {} \"{}\"{}", kind, name,
                               near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near)));
}

// A name that fits nothing would let everything pass.
void add_unfitting(std::string_view kind, const std::vector<std::string>& patterns,
                   const std::vector<std::string>& names, run::Evidence& evidence) {
  for (const std::string& pattern : patterns) {
    const auto fits = [&pattern](const auto& name) {
      return scenario::fits_pattern(pattern, name);
    };
    if (std::any_of(names.begin(), names.end(), fits)) continue;
    evidence.doubts.push_back(absence_text(kind, pattern, nearest_name(pattern, names)));
  }
}

// A topic for dead letters need not exist, unless its name looks misspelt.
void add_missing_topics(const std::vector<scenario::Outputs>& pipelines, const Lab& lab,
                        run::Evidence& evidence) {
  std::set<std::string> named;
  for (const scenario::Outputs& one : pipelines) {
    named.insert(one.from.begin(), one.from.end());
    named.insert(one.to.begin(), one.to.end());
  }
  std::vector<std::string> others;
  for (const auto& [id, name] : lab.run().driver().watch().names()) {
    if (!named.contains(name)) others.push_back(name);
  }
  for (const std::string& topic : named) {
    if (!lab.run().history().destinations_of(topic).empty()) continue;
    const std::string near = nearest_name(topic, others);
    (near.empty() ? evidence.remarks : evidence.doubts)
        .push_back(absence_text("topic", topic, near));
  }
}

void add_faults(const FaultBook& faults, const Judging& judging, run::Evidence& evidence) {
  for (const std::string& id : faults.ids()) {
    if (!run::fits_any(judging.labels, id)) continue;
    const FaultStatus status = faults.status(id);
    if (status.tally.hits > 0 && status.nearest.empty()) {
      if (status.wanted)
        evidence.doubts.insert(evidence.doubts.end(), status.incomplete.begin(),
                               status.incomplete.end());
      if (!status.expires) continue;
      evidence.remarks.insert(evidence.remarks.end(), status.remarks.begin(), status.remarks.end());
    } else if (status.wanted) {
      evidence.doubts.push_back(
          fmt::format("fault {} {} ({}); nearest: {}", id,
                      status.tally.hits > 0 ? "fired without effect" : "never fired",
                      printable(status.action), status.nearest));
    }
  }
  // A test may have no fault. Its pattern is no misspelling if it fits its topics, unless a fault
  // has had no verdict, perhaps because its label is wrong.
  std::vector<std::string> patterns = judging.labels;
  if (faults.all_judged()) {
    std::erase_if(patterns, [&judging](const std::string& one) {
      return std::ranges::count(judging.topics, one) > 0;
    });
  }
  add_unfitting("fault", patterns, faults.ids(), evidence);
}

void add_timestamps(const Lab& lab, run::Evidence& evidence) {
  for (const std::string& client : lab.feed().timestamps().passing_on()) {
    evidence.remarks.push_back(
        fmt::format("{} passes on the timestamps of its input, so its waits and produce latency "
                    "leave out the age of that input",
                    printable(client)));
  }
  for (const auto& [id, time] : lab.feed().held_back()) {
    const history::Writer& writer = lab.run().history().writers()[id];
    if (!evidence.covers(writer.topic)) continue;
    evidence.remarks.push_back(printable(fmt::format(
        "{} sent records to {} up to {} s after their timestamps although it could reach the "
        "leader, as with linger.ms; the time without writes leaves that out",
        run::client_name(lab.run(), writer.client), writer.topic, in_seconds(time, 1))));
  }
  for (const auto& [of, time] : lab.feed().timestamps().queued()) {
    const auto writer = lab.run().history().find_writer(of.first.value(), of.second);
    if (!writer || !evidence.covers(of.second)) continue;
    evidence.doubtful_percentiles[*writer] = time;
    evidence.remarks.push_back(printable(fmt::format(
        "{} may stamp records when it sends them, so those that queued for {} behind a wait of {} "
        "s may have a higher latency than p50 and p99 show",
        run::client_name(lab.run(), of.first.value()), of.second, in_seconds(time, 1))));
  }
  evidence.backoffs = lab.feed().timestamps().backoffs();
  evidence.doubtful_latencies = lab.feed().doubtful_latencies();
  for (const auto& [id, time] : evidence.doubtful_latencies) {
    const history::Writer& writer = lab.run().history().writers()[id];
    evidence.remarks.push_back(
        fmt::format("{} could not write to {} for up to {}, and the timestamps of its records do "
                    "not show whether they waited",
                    printable(lab.run().world().name(NodeIndex(writer.client))),
                    printable(writer.topic), to_string(time)));
  }
}

// Any observer that reads further than its namesake leaves `undelivered` in doubt, so that gets a
// note only if there is a limit on it.
void add_hidden_misses(const Lab& lab, const Namesakes& namesakes, const scenario::Expect& expect,
                       run::Evidence& evidence) {
  const bool limited = std::ranges::any_of(
      expect.at_most, [](const auto& limit) { return limit.first.starts_with("undelivered"); });
  namesakes.add_possible_seeks(evidence);
  std::set<std::pair<history::ClientId, std::string>> noted;
  for (const run::Evidence::HiddenMisses& one : namesakes.hidden_misses()) {
    evidence.hidden_misses.push_back(one);
    if ((one.skipped == 0 && !limited) || !evidence.covers(one.topic) ||
        !noted.emplace(one.client, one.topic).second)
      continue;
    const std::string id = run::client_name(lab.run(), one.client);
    evidence.remarks.push_back(printable(fmt::format(
        "several consumers read {} with the client.id \"{}\", so one may hide records that "
        "another has missed; {}",
        one.topic, id, advice_on_shared_id(lab.run(), id))));
  }
}

void add_stale_fetches(const StaleFetches& stale, const history::History& history,
                       run::Evidence& evidence) {
  for (const auto& [key, all] : stale.doubtful()) {
    const auto& [reader, ref] = key;
    const history::Partition& partition = history.partitions().at(ref);
    if (all.empty() || partition.deleted || !evidence.covers(partition.topic)) continue;
    const std::string& group = history.readers()[reader].group;
    const Offset committed = partition.readings.at(reader).last_commit;
    run::Evidence::HiddenMisses misses{all.front().client, reader, group, partition.topic};
    for (const StaleFetches::Sent& one : all) {
      (one.passed || committed > one.from ? misses.skipped : misses.undelivered) +=
          one.next - one.from;
    }
    evidence.hidden_misses.push_back(misses);
    evidence.remarks.push_back(printable(fmt::format(
        "group {} may have {} {} records of {}-{} from offset {}: they were sent only to a member "
        "that was giving up the partition, and clients discard such a response",
        group, misses.skipped > 0 ? "skipped" : "missed", misses.skipped + misses.undelivered,
        partition.topic, ref.partition.value(), all.front().from.value())));
  }
}

// Apart from those of other tests' clients.
void add_coordinator_searches(const Lab& lab, const std::set<history::ClientId>& earlier,
                              run::Evidence& evidence) {
  std::map<std::string, std::vector<NodeIndex>> seekers;
  for (const auto& [client, groups] : lab.feed().reads().sought_groups()) {
    for (const auto& [group, since] : groups) seekers[group].push_back(client);
  }
  const auto is_covered = [&](NodeIndex client) {
    return !earlier.contains(client.value()) &&
           evidence.covers_any(lab.feed().commits().asked_for(client.value()));
  };
  for (const auto& [group, time] : lab.feed().reads().coordinator_searches()) {
    if (seekers[group].empty() || std::ranges::any_of(seekers[group], is_covered))
      evidence.doubtful_reads[group] = time;
  }
}

// REQUIRES: the lab and the fates outlive the result.
run::Evidence evidence_of(const Lab& lab, const Judging& judging, const Fates& fates) {
  run::Evidence evidence;
  evidence.lab = true;
  evidence.real_clients = std::any_of(lab.clients().all().begin(), lab.clients().all().end(),
                                      [](const auto& one) { return one.second.requests > 0; });
  evidence.topics = judging.topics;
  evidence.split = [&fates](const auto& partition, const auto& entry, const auto& whole,
                            auto& out) { return fates.split(partition, entry, whole, out); };
  evidence.batch = [&lab](const auto& partition, const auto& entry) {
    return lab.ledger().stored(partition, entry);
  };
  lab.feed().add_doubtful_waits_to(evidence);
  const std::set<history::ClientId> earlier = clients_of_earlier_tests(lab, evidence);
  lab.feed().commits().add_doubts_to(evidence, earlier);
  for (const auto& [who, made] : lab.ledger().totals().transactions) {
    if (evidence.uncovered.contains(who)) continue;
    evidence.transactions[who.client].committed += made.committed;
    evidence.transactions[who.client].aborted += made.aborted;
  }
  add_coordinator_searches(lab, earlier, evidence);
  lab.feed().reads().doubts().add_to(evidence);
  add_timestamps(lab, evidence);
  lab.feed().unsent().add_doubts_to(evidence);
  add_duplicates(fates, judging, evidence);
  fates.add_doubtful_retries_to(evidence);
  add_offset_conflicts(lab.run(), lab.ledger(), evidence);
  add_faults(lab.faults(), judging, evidence);
  std::vector<std::string> topics;
  for (const auto& [id, name] : lab.run().driver().watch().names()) topics.push_back(name);
  add_unfitting("topic", judging.topics, topics, evidence);
  if (lab.ledger().totals().full) {
    evidence.doubts.emplace_back(
        "the lab is full: it keeps every record, and has rejected further records with "
        "POLICY_VIOLATION; raise --memory");
  }
  return evidence;
}

// A writer is still refused if its last answer for one of its partitions was an error.
void add_last_errors(const Ledger& ledger, history::History& history) {
  std::map<std::tuple<NodeIndex, std::string_view, PartitionIndex>, std::int16_t> last;
  for (const Attempt& one : ledger.attempts()) {
    if (one.outcome == Attempt::Outcome::kAcked || one.outcome == Attempt::Outcome::kRefused)
      last[{one.client->node, *one.topic, one.partition.partition}] =
          one.outcome == Attempt::Outcome::kRefused ? one.error : std::int16_t{0};
  }
  for (const auto& [key, error] : last) {
    const auto& [client, topic, partition] = key;
    if (error != 0)
      history.writer(history.add_writer(client.value(), std::string(topic))).last_error = error;
  }
}

void note_counts_of_whole_lab(const scenario::Expect& expect, const FaultBook& faults,
                              run::Evidence& evidence) {
  using scenario::Count;
  std::set<std::string> names(expect.happened.begin(), expect.happened.end());
  std::erase_if(names, [&faults](const std::string& name) { return faults.has(name); });
  for (const auto* limits : {&expect.at_least, &expect.at_most}) {
    for (const auto& [name, limit] : *limits) {
      if (!scenario::parse_count_name(name).value().count->has(Count::kByTopic | Count::kByGroup |
                                                               Count::kByClient))
        names.insert(name);
    }
  }
  if (evidence.topics.empty() || names.empty()) return;
  evidence.remarks.push_back(printable(fmt::format(
      "these expectations count what all tests in this lab did, whatever their topics: {}",
      fmt::join(names, ", "))));
}

// A scenario may expect what only its own clients would tell.
void leave_out_unknowable(scenario::Expect& expect, std::vector<std::string>& remarks) {
  const auto tell = [&remarks](std::string_view name) {
    remarks.push_back(
        fmt::format("\"{}\" is available only for simulated clients, and is not checked", name));
  };
  for (auto* limits : {&expect.at_least, &expect.at_most}) {
    std::erase_if(*limits, [&tell](const auto& limit) {
      if (is_of_simulated_clients(limit.first)) tell(limit.first);
      return is_of_simulated_clients(limit.first);
    });
  }
  if (std::exchange(expect.read_back, scenario::ReadBack::kAny) != scenario::ReadBack::kAny)
    tell("read back");
}

}  // namespace

run::Outcome verdict_of(const Lab& lab, const Judging& judging, std::string unrest,
                        const Testimony& testimony) {
  run::Run copy = lab.run();
  const Fates fates(lab.run(), lab.ledger(), judging.topics);
  fates.add_writes_to(copy.clients().history());
  const WireReads reads = lab.feed().reads().with_stored_offsets(copy.clients().history());
  run::Evidence evidence = evidence_of(lab, judging, fates);
  if (testimony) testimony(copy.clients().history(), evidence);
  scenario::Expect expect = judging.expect.value_or(copy.plan().model.expect);
  add_missing_topics(expect.outputs, lab, evidence);
  note_counts_of_whole_lab(expect, lab.faults(), evidence);
  if (copy.plan().model.clients.empty()) {
    leave_out_unknowable(expect, evidence.remarks);
    add_silence(lab, fates, run::wants_no_writes(expect), evidence);
  }
  // Kafka's own clients in a scenario have an id each, and are not the application under test.
  if (evidence.clients.empty()) {
    fates.add_unstored_to(evidence);
    if (!judging.unique) fates.add_possible_timeouts_to(evidence);
    lab.feed().add_gaps_to(evidence, expect);
    add_hidden_misses(lab, reads.namesakes(), expect, evidence);
    add_stale_fetches(reads.stale_fetches(), copy.history(), evidence);
    add_own_assignments(copy, evidence);
    for (const scenario::Outputs& one : expect.outputs)
      add_repeated_keys(lab.run(), lab.ledger(), one, evidence);
  }
  reads.add_wrong_commits(evidence);
  reads.add_awaited_topics(evidence);
  add_left_undone(lab, evidence);
  if (std::string why = unrest.empty() ? lab.possible_loss(judging.topics) : ""; !why.empty())
    evidence.doubts.push_back(std::move(why));
  if (const std::string why = unrest.empty() && !copy.over() ? lab.unrest() : ""; !why.empty()) {
    evidence.remarks.push_back("the cluster is degraded: " + why);
  }
  copy.driver().expect(expect);
  copy.conclude(std::move(unrest));
  add_last_errors(lab.ledger(), copy.clients().history());
  run::Outcome outcome = run::judge(copy, evidence);
  outcome.wall = outcome.simulated;
  outcome.plots = lab.plots_text();
  return outcome;
}

}  // namespace logarium::lab
