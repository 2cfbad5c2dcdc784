#include "sim/judge/counts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_security.hpp"
#include "engine/base/note_set.hpp"
#include "engine/config/definition.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/fuzz/fuzzer.hpp"
#include "sim/judge/values_read.hpp"
#include "sim/run/groups.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using scenario::Count;

std::int64_t signed_count(std::uint64_t n) { return static_cast<std::int64_t>(n); }

// Rounded up: 0 means that there was none.
std::int64_t whole_seconds(Duration time) {
  constexpr std::int64_t kSecond = seconds(1).ns;
  return time.ns / kSecond + (time.ns % kSecond > 0 ? 1 : 0);
}

// A run does not wait for a topic without running subscribers. Its records wait until the deadline.
Duration lag_drain_time(const Run& run) {
  const std::optional<Instant> healed = run.driver().healed_at();
  if (!healed) return {};
  for (const auto& [ref, partition] : run.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = run.history().readers()[id];
      const auto runs = [&, topic = ref.topic](history::ClientId client) {
        const NodeIndex node(client);
        return run.suite().state().node(node).up &&
               (!is_member(run.world(), node) ||
                subscribed_topics(run.world(), run.driver(), {node}).contains(topic));
      };
      if (reader.joins && reading.waiting && std::ranges::none_of(reader.clients, runs))
        return run.driver().quiesce_within();
    }
  }
  return std::max(*healed, run.rest().lagging_until()) - *healed;
}

struct WaitSum {
  Duration worst, all;
  void add(Duration one) { worst = std::max(worst, one), all = all + one; }
};

}  // namespace

Counter::Counter(const Run& run, const Evidence& evidence, const Outcome& outcome,
                 const ValuesRead& values)
    : run_(run), evidence_(evidence), outcome_(outcome), values_(values) {}

// "orders#1" is the first topic that had the name "orders".
bool Counter::has_topic(const Filter& filter, const std::string& topic) const {
  const std::string name = topic.substr(0, topic.find('#'));
  return (filter.topic.empty() || filter.topic == name) && evidence_.covers(name);
}

// By its own name, or by that of its entry in the scenario.
bool Counter::has_client(const Filter& filter, history::ClientId client) const {
  if (filter.client.empty() || client_name(run_, client) == filter.client) return true;
  const auto entry = run_.driver().roster().client_of.find(NodeIndex(client));
  return entry != run_.driver().roster().client_of.end() &&
         scenario::client_name(run_.plan().model.clients[entry->second]) == filter.client;
}

bool Counter::has_reader(const Filter& filter, const history::Reader& reader) const {
  if (!filter.group.empty()) return reader.group == filter.group;
  return filter.client.empty() ||
         std::any_of(reader.clients.begin(), reader.clients.end(),
                     [&](history::ClientId one) { return has_client(filter, one); });
}

// Whether the filter's group or client writes or reads the topic.
bool Counter::touches(const Filter& filter, const std::string& topic) const {
  const Records& records = outcome_.records;
  return (filter.group.empty() && filter.client.empty()) ||
         std::any_of(records.producers.begin(), records.producers.end(),
                     [&](const auto& one) {
                       return one.sent.topic == topic && filter.group.empty() &&
                              has_client(filter, one.sent.client);
                     }) ||
         std::any_of(records.consumers.begin(), records.consumers.end(), [&](const auto& one) {
           return one.account.topic == topic && has_reader(filter, one.reader);
         });
}

std::string Counter::topic_of(Uuid id) const {
  const std::string* name = run_.driver().watch().name_of(id);
  return name != nullptr                  ? *name
         : id == kMetadataPartition.topic ? std::string(kMetadataTopic)
                                          : "";
}

Evidence::DoubtfulRetries Counter::doubtful_retries(const Filter& filter) const {
  Evidence::DoubtfulRetries sum;
  for (const auto& [of, one] : evidence_.doubtful_retries) {
    if (!has_client(filter, of.first) || !has_topic(filter, of.second)) continue;
    sum.failed += one.failed;
    sum.unknown += one.unknown;
  }
  return sum;
}

void Counter::add_writes(const Filter& filter, Counts& out) const {
  out["possibly failed"] = doubtful_retries(filter).failed;
  for (const Records::Producer& one : outcome_.records.producers) {
    if (!has_topic(filter, one.sent.topic) || !has_client(filter, one.sent.client)) continue;
    out["acked"] += one.sent.acked;
    out["sent with acks=0"] += one.sent.unanswered;
    out["not stored"] += one.stored.unstored;
    out["possibly not stored"] += one.stored.possibly_unstored;
    out["unknown"] += one.sent.unknown;
    for (const auto& [error, records] : one.sent.errors) out["failed"] += records;
    out["lost"] += one.stored.lost;
    out["acked in deleted topics"] += one.stored.deleted;
    out["stored twice"] += one.stored.stored_twice;
    out["possibly stored twice"] += one.stored.possibly_stored_twice;
    out["reordered"] += one.stored.reordered;
  }
}

// Coordinators and controllers acknowledge records, too, which no client's history has.
void Counter::add_losses(const Filter& filter, Counts& out) const {
  const checkers::Findings& findings = run_.suite().findings();
  const auto add = [&](Uuid id, std::int64_t records) {
    const std::string topic = topic_of(id);
    const bool internal = metadata::is_internal(topic) || id == kMetadataPartition.topic;
    if (internal && !evidence_.lab && filter.client.empty() && has_topic(filter, topic))
      out["lost"] += records;
  };
  for (const auto& [topic, records] : findings.lost_records()) add(topic, records);
  for (const checkers::ExplainedLoss& loss : outcome_.explained) {
    add(loss.partition.topic, loss.next - loss.base);
    if (has_topic(filter, topic_of(loss.partition.topic)))
      out["explained losses"] += loss.next - loss.base;
  }
  // Beyond kExplainedMax ranges only their records are known.
  if (!filter.narrowed() &&
      findings.explained_losses().size() >= checkers::Findings::kExplainedMax) {
    out["explained losses"] = signed_count(findings.explained_records());
  }
}

void Counter::add_reads(const Filter& filter, Counts& out) const {
  for (const Records::Consumer& one : outcome_.records.consumers) {
    if (!has_topic(filter, one.account.topic) || !has_reader(filter, one.reader)) continue;
    const history::Deliveries::Repeats& repeats = one.account.repeats;
    out["skipped"] += one.account.skipped();
    out["undelivered"] += one.account.pending;
    out["never processed"] += one.account.never_processed;
    out["delivered twice"] += repeats.after_change + repeats.without_change;
    out["delivered twice without a rebalance"] += repeats.without_change;
    out["possibly delivered twice"] += repeats.doubtful;
  }
}

void Counter::add_values(const Filter& filter, Counts& out) const {
  for (const ValuesRead::Sent& one : values_.sent) {
    if (!has_topic(filter, one.topic) || !has_client(filter, one.client)) continue;
    out["acked read back"] += one.read_back;
    out["failed and read"] += one.failed_and_read;
  }
  for (const ValuesRead::Repeated& one : values_.repeated) {
    const bool wanted =
        has_topic(filter, one.topic) && has_reader(filter, run_.history().readers()[one.reader]);
    if (wanted) out["duplicates"] += one.records;
  }
  for (const Evidence::Duplicate& one : evidence_.duplicates) {
    if (concerns(filter, one)) ++out["duplicates"];
  }
  for (const Copied& one : outcome_.copied) {
    if (!has_topic(filter, one.topic) || (!filter.group.empty() && filter.group != one.group))
      continue;
    out["inputs lost"] += one.lost;
    out["inputs doubled"] += one.doubled;
    out["inputs pending"] += one.pending;
  }
}

std::map<std::string_view, Duration> Counter::waits(const Filter& filter) const {
  const Impact& impact = outcome_.impact;
  WaitSum writes, acks, reads, commits, offsets, replication;
  for (const Impact::Wait& wait : impact.unwritable) {
    if (filter.client.empty() && has_topic(filter, wait.topic)) writes.add(wait.total);
  }
  for (const Impact::Wait& wait : impact.unacknowledged) {
    if (!has_topic(filter, wait.topic) || !has_client(filter, wait.id)) continue;
    acks.add(wait.total);
    if (!filter.client.empty()) writes.add(wait.total);
  }
  for (const Impact::Wait& wait : impact.unreadable) {
    if (has_topic(filter, wait.topic) && has_reader(filter, run_.history().readers()[wait.id]))
      reads.add(wait.total);
  }
  for (const Impact::Wait& wait : impact.unreplicated) {
    if (has_topic(filter, wait.topic)) replication.add(wait.total);
  }
  for (const Impact::Wait& wait : impact.uncommitted) {
    if (has_client(filter, wait.id)) commits.add(wait.total);
  }
  for (const Impact::Wait& wait : impact.offset_commits) {
    const bool in_group = filter.group.empty() || wait.group == filter.group;
    if (in_group && has_client(filter, wait.id)) offsets.add(wait.total);
  }
  Duration ownerless;
  for (const auto& [ref, group] : run_.group_costs().groups()) {
    if (filter.group.empty() || group_ref(filter.group) == ref)
      ownerless = ownerless + group.partition_time_at(run_.world().now());
  }
  return {{"seconds without writes", writes.worst},
          {"partition-seconds without writes", writes.all},
          {"seconds without acks", acks.worst},
          {"seconds without reads", reads.worst},
          {"partition-seconds without reads", reads.all},
          {"seconds without replication", replication.worst},
          {"seconds without commits", commits.worst},
          {"seconds without offset commits", offsets.worst},
          {"partition-seconds without owner", ownerless}};
}

Duration Counter::time_of(const Filter& name) const { return waits(name).at(name.count->name); }

void Counter::add_waits(const Filter& filter, Counts& out) const {
  for (const auto& [name, time] : waits(filter)) out[std::string(name)] = whole_seconds(time);
}

// Internal topics are left out: 50 partitions of one follow every broker.
void Counter::add_partitions(const Filter& filter, Counts& out) const {
  Duration unread, unreplicated;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (!has_topic(filter, partition.topic)) continue;
    unreplicated =
        std::max(unreplicated, partition.longest_unreplicated(run_.world().now()).length());
    for (const auto& [id, reading] : partition.readings) {
      if (!has_reader(filter, run_.history().readers()[id])) continue;
      for (const auto& [client, records] : reading.consumed) {
        if (has_client(filter, client)) out["consumed"] += records;
      }
    }
  }
  for (const auto& [of, longest] : outcome_.impact.unread) {
    if (has_topic(filter, of.first) && has_reader(filter, run_.history().readers()[of.second]))
      unread = std::max(unread, longest);
  }
  out["longest unreplicated"] = unreplicated.whole_ms();
  out["longest unread"] = unread.whole_ms();
  for (const checkers::PartitionState& partition : run_.suite().state().partitions()) {
    const std::string& topic = partition.promise.name;
    if (filter.topic.empty() ? metadata::is_internal(topic) : filter.topic != topic) continue;
    if (run_.suite().state().is_fuzzed(topic)) continue;
    out["leader changes"] += partition.leader_changes;
    out["isr changes"] += run_.isr_changes(partition);
  }
}

void Counter::add_groups(const Filter& filter, Counts& out) const {
  const checkers::ClusterState& state = run_.suite().state();
  const Instant now = run_.world().now();
  const auto wanted = [&](GroupRef ref) {
    return filter.group.empty() ? !state.is_fuzzed(ref) : group_ref(filter.group) == ref;
  };
  Duration any_time, longest;
  for (const auto& [ref, group] : run_.group_costs().groups()) {
    if (!wanted(ref)) continue;
    any_time = any_time + group.any_time_at(now);
    out["partitions moved"] += group.moved();
    for (const Rebalance& one : group.rebalances.all()) {
      out["rebalances"] += one.end == Rebalance::End::kStable ? 1 : 0;
      longest =
          std::max(longest, (one.end == Rebalance::End::kGoesOn ? now : one.ended) - one.began);
    }
  }
  for (const auto& [ref, lag] : run_.group_costs().greatest_lags(state, run_.history())) {
    if (wanted(ref)) out["greatest lag"] = std::max(out["greatest lag"], lag.records);
  }
  out["longest rebalance"] = longest.whole_ms();
  out["time without owner"] = any_time.whole_ms();
  for (const auto& [ref, lag] : lags_of(state, run_.history(), &run_.group_costs(), filter.group)) {
    const std::string topic(topic_of(ref.topic));
    if (has_topic(filter, topic) && !state.is_fuzzed(topic)) out["lag"] += lag;
  }
  std::set<PartitionRef> homes;
  for (const checkers::GroupState& group : state.groups().all()) {
    if (!wanted(group.ref)) continue;
    const checkers::PartitionState* home = checkers::home_of(state, group);
    if (home != nullptr && homes.insert(home->ref).second)
      out["coordinator changes"] += home->leader_changes;
  }
}

void Counter::add_transactions(const Filter& filter, Counts& out) const {
  // In the order of note::TransactionOutcome.
  constexpr std::array<std::string_view, 4> kOutcomes = {"aborted", "committed", "fenced",
                                                         "unknown"};
  std::array<std::int64_t, kOutcomes.size()> all{}, transfers{};
  for (const NodeIndex client : run_.driver().roster().clients) {
    const auto* made = run_.world().application(client)->transaction_history();
    if (made == nullptr || !has_client(filter, client.value())) continue;
    for (const workload::TransactionOp& op : made->ended()) {
      ++all[static_cast<std::size_t>(op.learned)];
      if (op.amount > 0) ++transfers[static_cast<std::size_t>(op.learned)];
    }
  }
  for (std::size_t i = 0; i < kOutcomes.size(); ++i) {
    out[fmt::format("{} transactions", kOutcomes[i])] = all[i];
    const bool decided = i <= static_cast<std::size_t>(note::TransactionOutcome::kCommitted);
    if (decided) out[fmt::format("{} transfers", kOutcomes[i])] = transfers[i];
  }
  for (const auto& [client, made] : evidence_.transactions) {
    if (!has_client(filter, client)) continue;
    out["committed transactions"] += made.committed;
    out["aborted transactions"] += made.aborted;
  }
}

// What is counted for the whole cluster.
void Counter::add_cluster(Counts& out) const {
  const checkers::Counts& seen = run_.suite().state().counts();
  const world::World& world = run_.world();
  const scenario::Driver& driver = run_.driver();
  const std::uint64_t controllers = driver.notes_seen(note_index<note::ControllerActive>());
  // These include applications that read only to restore their state, and coordinators that were
  // replaced without knowing it.
  if (!evidence_.lab) out["consumed"] = records_polled(run_);
  if (driver.roster().fuzzers.empty())
    out["rebalances"] = signed_count(driver.notes_seen(note_index<note::RebalanceCompleted>()));
  out["lag drain time"] = lag_drain_time(run_).whole_ms();
  out["faults"] = signed_count(driver.faults_applied());
  out["elections"] = signed_count(seen.elections);
  out["unclean elections"] = signed_count(seen.unclean_elections);
  out["controller changes"] = controllers == 0 ? 0 : signed_count(controllers - 1);
  out["missed deletions"] = run_.suite().findings().missed_deletions();
  out["truncations"] = signed_count(seen.truncations);
  out["records truncated"] = signed_count(seen.records_truncated);
  out["bytes lost"] = world.fault_counts().bytes_lost;
  out["votes refused"] = signed_count(seen.votes_refused);
  out["throttled responses"] = signed_count(run_.hindrances().throttled());
  out["failed authentications"] =
      signed_count(driver.notes_seen(note_index<note::AuthenticationFailed>()));
  out["denied requests"] = signed_count(driver.notes_seen(note_index<note::RequestDenied>()));
  for (const NodeIndex node : driver.roster().fuzzers) {
    const auto& fuzzer = static_cast<const fuzz::Fuzzer&>(*world.application(node));
    out["fuzzer requests accepted"] += fuzzer.accepted();
    out["fuzzer requests refused"] += fuzzer.refused();
  }
  out["messages"] = signed_count(world.counters().messages);
  out["events"] = signed_count(world.events());
  for (const auto& [kind, effects] : fault_effects_of(run_)) out[kind] = signed_count(effects);
}

Counter::Counts Counter::within(const Filter& filter) const {
  Counts out;
  add_writes(filter, out);
  add_latencies(filter, out);
  add_losses(filter, out);
  add_reads(filter, out);
  add_values(filter, out);
  add_waits(filter, out);
  add_partitions(filter, out);
  add_groups(filter, out);
  add_transactions(filter, out);
  return out;
}

Counter::Counts Counter::all() const {
  Counts out = within({});
  add_cluster(out);
  for (const auto& [name, value] : out) ENSURE(scenario::find_count(name) != nullptr);
  const bool simulated = !evidence_.lab || !run_.plan().model.clients.empty();
  std::set<std::string> topics;
  for (const auto& [id, name] : outcome_.topic_names) {
    const bool own =
        id != kMetadataPartition.topic && (evidence_.lab || !metadata::is_internal(name));
    if (own) topics.insert(topic_of(id));
  }
  for (const scenario::Topic& topic : run_.plan().model.topics) topics.insert(topic.name);
  for (const scenario::Fault& fault : run_.plan().model.faults)
    topics.insert(fault.action.subjects().topic);
  topics.erase("");
  for (const std::string& topic : topics) {
    Counts own;
    const Filter filter{nullptr, topic, {}, {}};
    add_writes(filter, own);
    add_losses(filter, own);
    add_values(filter, own);
    add_waits(filter, own);
    for (const Count& count : scenario::all_counts()) {
      if (!count.has(Count::kEachTopic) || (!simulated && count.has(Count::kSimulatedOnly)))
        continue;
      // Inputs are counted for the topics that copiers write to.
      if (count.has(Count::kOfCopiers) && !own.contains(std::string(count.name))) continue;
      out[fmt::format("{} in {}", count.name, topic)] = own[std::string(count.name)];
    }
  }
  for (const Count& count : scenario::all_counts()) {
    out.try_emplace(std::string(count.name), 0);
    if (!simulated && count.has(Count::kSimulatedOnly)) out.erase(std::string(count.name));
  }
  const scenario::Expect& expect = run_.plan().model.expect;
  for (const auto* limits : {&expect.at_least, &expect.at_most}) {
    for (const auto& [name, limit] : *limits) {
      const Filter filter = scenario::parse_count_name(name).value();
      if (!out.contains(name)) out[name] = within(filter)[std::string(filter.count->name)];
    }
  }
  // Without bytes on the wire only what a limited bandwidth asked for was measured.
  if (run_.world().options().wire != nullptr) {
    out["message bytes"] = signed_count(run_.world().counters().message_bytes);
  }
  return out;
}

// A group whose clients never found their coordinator may have wanted any record.
std::int64_t Counter::unclaimed_records(const Filter& filter) const {
  const std::vector<history::Reader>& readers = run_.history().readers();
  const bool any = std::any_of(evidence_.doubtful_reads.begin(), evidence_.doubtful_reads.end(),
                               [&](const auto& search) {
                                 const auto is_it = [&search](const history::Reader& one) {
                                   return one.group == search.first;
                                 };
                                 return (filter.group.empty() || filter.group == search.first) &&
                                        std::none_of(readers.begin(), readers.end(), is_it);
                               });
  std::int64_t records = 0;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (any && !partition.deleted && has_topic(filter, partition.topic))
      records += partition.end.value();
  }
  return records;
}

// A producer with acks=0 does not wait, even if nothing that it sends is stored.
Duration Counter::doubt_of_writes(const scenario::CountName& name) const {
  WaitSum in_vain;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    Duration sum;
    for (const history::Period& period : partition.unstored.periods(run_.world().now()))
      sum = sum + period.length();
    if (sum.ns > 0 && has_topic(name, partition.topic) && touches(name, partition.topic))
      in_vain.add(sum);
  }
  for (const auto& [topic, wait] : evidence_.doubtful_waits) {
    if (!has_topic(name, topic) || !touches(name, topic)) continue;
    for (std::size_t i = run_.history().destinations_of(topic).size(); i > 0; --i)
      in_vain.add(wait);
  }
  Duration doubt = name.count->name.starts_with("partition-") ? in_vain.all : in_vain.worst;
  // Other producers may keep the log growing. Then only the share of its own records tells.
  for (const Records::Producer& one : outcome_.records.producers) {
    if (name.client.empty() || one.stored.unstored == 0 || !has_topic(name, one.sent.topic) ||
        !has_client(name, one.sent.client)) {
      continue;
    }
    const std::int64_t sent = std::max(one.sent.unanswered, one.stored.unstored);
    const Duration share{outcome_.simulated.ns / sent * one.stored.unstored};
    if (share > history::kStall) doubt = std::max(doubt, share);
  }
  return doubt;
}

Duration Counter::doubt_of_reads(const scenario::CountName& name) const {
  Duration longest;
  for (const auto& [group, wait] : evidence_.doubtful_reads) {
    if (name.group.empty() || name.group == group) longest = std::max(longest, wait);
  }
  // One consumer's doubts about one topic add up.
  std::map<std::pair<history::ClientId, std::string>, Duration> sums;
  for (const auto* list :
       {&evidence_.unseen_reads, &evidence_.memberless_reads, &outcome_.impact.unfetched}) {
    if (list == &evidence_.memberless_reads && name.count->name == "longest unread") continue;
    for (const Impact::UnseenRead& one : *list) {
      const bool in_group = name.group.empty() || one.group.empty() || name.group == one.group;
      if (!in_group || !has_topic(name, one.topic) || !has_client(name, one.client)) continue;
      Duration& sum = sums[{one.client, one.topic}];
      sum = sum + one.time;
      longest = std::max(longest, sum);
    }
  }
  return longest;
}

Duration Counter::doubt_of_commits(const scenario::CountName& name) const {
  using Kind = history::Committer::Kind;
  const Kind kind = name.count->has(Count::kOfGroups) ? Kind::kOffsets : Kind::kTransactions;
  Duration longest;
  for (const auto& [who, wait] : evidence_.doubtful_commits) {
    const bool in_group = name.group.empty() || name.group == who.key;
    if (who.kind == kind && in_group && has_client(name, who.client))
      longest = std::max(longest, wait);
  }
  if (kind == Kind::kOffsets) return std::max(longest, longest_copier_wait(name));
  for (const auto& [of, who] : run_.history().transactional()) {
    const auto doubt = evidence_.doubtful_waits.find(run_.history().writers()[of.first].topic);
    if (doubt != evidence_.doubtful_waits.end() && has_client(name, who.client))
      longest = std::max(longest, doubt->second);
  }
  return longest;
}

std::int64_t Counter::margin_of(const scenario::CountName& name) const {
  if (name.count->name.ends_with("without writes") || name.count->name == "seconds without acks")
    return whole_seconds(doubt_of_writes(name));
  if (name.count->name == "inputs lost" || name.count->name == "inputs doubled")
    return unread_outputs(name);
  if (name.count->name == "not stored") return within(name)[std::string(name.count->doubtful)];
  if (name.count->name.ends_with("commits")) return whole_seconds(doubt_of_commits(name));
  if (!evidence_.real_clients) return 0;
  if (name.count->name.ends_with("write latency")) {
    Duration longest;
    for (const auto& [id, wait] : evidence_.doubtful_latencies) {
      const history::Writer& writer = run_.history().writers()[id];
      if (has_topic(name, writer.topic) && has_client(name, writer.client))
        longest = std::max(longest, wait);
    }
    return longest.whole_ms();
  }
  if (name.count->name == "longest unread") return doubt_of_reads(name).whole_ms();
  if (name.count->name.ends_with("without reads")) {
    const Duration longest = doubt_of_reads(name);
    // It may have wanted every partition.
    const bool summed = name.count->name != "seconds without reads";
    return whole_seconds(longest) * (summed ? std::ssize(run_.history().partitions()) : 1);
  }
  if (name.count->name == "unknown") return doubtful_retries(name).unknown;
  if (name.count->name == "lag") return unclaimed_records(name);
  if (name.count->name == "undelivered")
    return unclaimed_records(name) + hidden_misses(name).undelivered;
  if (name.count->name == "skipped") return hidden_misses(name).skipped;
  Counts counts = within(name);
  if (!name.count->doubtful.empty()) return counts[std::string(name.count->doubtful)];
  if (name.count != scenario::find_count("duplicates")) return 0;
  // What an application sends again is no duplicate of this kind, unless `unique` says so.
  std::int64_t margin = 0;
  for (const Records::Producer& one : outcome_.records.producers) {
    if (has_topic(name, one.sent.topic) && touches(name, one.sent.topic)) {
      margin += one.stored.possibly_stored_twice - one.sent.resent;
    }
  }
  for (const auto& [topic, records] : evidence_.uncompared) {
    if (name.narrowed() && has_topic(name, topic) && touches(name, topic)) margin += records;
  }
  return margin;
}

std::string Counter::unknown_in(const scenario::CountName& name) const {
  const auto missing = [](std::string_view kind, const std::string& wanted,
                          const std::vector<std::string>& known) {
    if (wanted.empty() || std::count(known.begin(), known.end(), wanted) > 0) return std::string();
    const std::string near = nearest_name(wanted, known);
    return fmt::format("there has been no {} \"{}\"{}", kind, wanted,
                       near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near));
  };
  std::vector<std::string> topics, groups, clients;
  for (const auto& [id, topic] : outcome_.topic_names) topics.push_back(topic);
  for (const checkers::GroupState& group : run_.suite().state().groups().all())
    groups.push_back(group.name);
  for (const auto& [id, node] : run_.driver().roster().foreign) clients.push_back(id);
  for (const auto& [node, entry] : run_.driver().roster().client_of) {
    clients.push_back(run_.world().name(node));
    clients.push_back(scenario::client_name(run_.plan().model.clients[entry]));
  }
  for (const std::string& why :
       {missing("topic", name.topic, topics), missing("group", name.group, groups),
        missing("client", name.client, clients)}) {
    if (!why.empty()) return why;
  }
  return {};
}

std::map<std::string, std::uint64_t> fault_effects_of(const Run& run) {
  std::map<std::string, std::uint64_t> out;
  for (std::size_t i = 0; i < world::kFaultKinds; ++i) {
    const auto kind = static_cast<world::FaultKind>(i);
    const std::uint64_t effects = run.world().fault_counts().of(kind);
    if (effects > 0) out.emplace(world::fault_name(kind), effects);
  }
  return out;
}

}  // namespace logarium::run
