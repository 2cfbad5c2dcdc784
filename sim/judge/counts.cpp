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
#include "sim/impact/wait_sums.hpp"
#include "sim/outcome/values_read.hpp"
#include "sim/run/groups.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using scenario::Count;

std::int64_t signed_count(std::uint64_t n) { return static_cast<std::int64_t>(n); }

// The waits of one client, or of all, for a partition go on when its topic is re-created.
class PartitionWaits {
 public:
  void add(const Impact::Wait& wait, std::uint32_t client = 0) {
    each_.add(wait.total);
    by_name_.add({scenario::without_incarnation(wait.topic), wait.partition, client}, wait);
  }
  [[nodiscard]] Duration worst() const { return std::max(each_.worst, by_name_.sum().worst); }
  [[nodiscard]] Duration all() const { return by_name_.sum().all; }

 private:
  WaitSum each_;
  JoinedWaits<std::tuple<std::string_view, std::int32_t, std::uint32_t>> by_name_;
};

// A run does not wait for a topic without running subscribers, nor for a partition that can have no
// leader. Their records wait until the deadline.
Duration lag_drain_time(const Run& run) {
  const std::optional<Instant> healed = run.driver().healed_at();
  if (!healed) return {};
  // After a heal of the quorum alone, a run without a limit on this count ends with lag.
  if (run.plan().heal == scenario::HealKind::kQuorum && run.unrest().empty() && run.rest().lags())
    return run.driver().quiesce_within();
  for (const auto& [ref, partition] : run.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = run.history().readers()[id];
      const auto runs = [&, topic = ref.topic](history::ClientId client) {
        const NodeIndex node(client);
        return run.suite().state().node(node).up &&
               (!is_member(run.world(), node) ||
                subscribed_topics(run.world(), run.driver(), {node}).contains(topic));
      };
      if (reader.joins && reading.waiting &&
          (!run.suite().state().find(ref)->leader || std::ranges::none_of(reader.clients, runs)))
        return run.driver().quiesce_within();
    }
  }
  return std::max(*healed, run.rest().lagging_until()) - *healed;
}

}  // namespace

Counter::Counter(const Run& run, const Evidence& evidence, const Outcome& outcome,
                 const ValuesRead& values)
    : run_(run), evidence_(evidence), outcome_(outcome), values_(values) {}

bool Counter::has_topic(const Filter& filter, const std::string& topic) const {
  const std::string name(scenario::without_incarnation(topic));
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
    out["aborted records"] += one.stored.aborted;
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
  for (const auto& [of, records] : run_.clients().keys().reordered()) {
    if (has_topic(filter, of.second) && has_reader(filter, run_.history().readers()[of.first]))
      out["keys reordered"] += records;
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
  PartitionWaits writes, reads, replication;
  WaitSum commits, offsets;
  for (const Impact::Wait& wait : impact.unwritable) {
    if (filter.client.empty() && has_topic(filter, wait.topic)) writes.add(wait);
  }
  using Partition = std::pair<std::string_view, std::int32_t>;
  JoinedWaits<Partition> unwritten, unread;
  JoinedWaits<history::ClientId> producers;
  JoinedWaits<std::string_view> transactional_ids;
  for (const Impact::Wait& wait : impact.unacknowledged) {
    if (!has_topic(filter, wait.topic) || !has_client(filter, wait.id)) continue;
    producers.add(wait.id, wait);
    if (filter.client.empty()) continue;
    writes.add(wait, wait.id);
    unwritten.add({scenario::without_incarnation(wait.topic), wait.partition}, wait);
  }
  for (const Impact::Wait& wait : impact.unreadable) {
    if (!has_topic(filter, wait.topic) || !has_reader(filter, run_.history().readers()[wait.id]))
      continue;
    reads.add(wait, wait.id);
    unread.add({scenario::without_incarnation(wait.topic), wait.partition}, wait);
  }
  for (const Impact::Wait& wait : impact.unreplicated) {
    if (has_topic(filter, wait.topic)) replication.add(wait);
  }
  for (const Impact::Wait& wait : impact.uncommitted) {
    Duration own;
    for (const Impact::Stretch& one : wait.stretches) {
      if (has_client(filter, one.client.value_or(wait.id))) own = own + (one.to - one.from);
    }
    commits.add(filter.client.empty() ? wait.total : own);
    // Each real client of a transactional id has a wait of its own.
    if (filter.client.empty() && !wait.who.empty()) transactional_ids.add(wait.who, wait);
  }
  commits.add(transactional_ids.sum().worst);
  for (const Impact::Wait& wait : impact.offset_commits) {
    const bool in_group = filter.group.empty() || wait.group == filter.group;
    if (in_group && has_client(filter, wait.id)) offsets.add(wait.total);
  }
  Duration ownerless;
  for (const auto& [ref, group] : run_.group_costs().groups()) {
    if (filter.group.empty() ? covers(ref) : group_ref(filter.group) == ref)
      ownerless = ownerless + group.partition_time_at(run_.world().now());
  }
  return {{"seconds without writes", writes.worst()},
          {"partition-seconds without writes",
           filter.client.empty() ? writes.all() : unwritten.sum().all},
          {"seconds without acks", producers.sum().worst},
          {"seconds without reads", reads.worst()},
          {"partition-seconds without reads", unread.sum().all},
          {"seconds without replication", replication.worst()},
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
    if (filter.topic.empty() && !evidence_.covers(topic)) continue;
    out["leader changes"] += partition.leader_changes;
    out["isr changes"] += run_.isr_changes(partition);
  }
}

// A verdict on some topics leaves out the groups that read only others.
bool Counter::covers(GroupRef group) const {
  if (evidence_.topics.empty()) return true;
  bool reads_others = false;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      if (group_ref(run_.history().readers()[id].group) != group) continue;
      if (evidence_.covers(partition.topic)) return true;
      reads_others = true;
    }
  }
  return !reads_others;
}

void Counter::add_groups(const Filter& filter, Counts& out) const {
  const checkers::ClusterState& state = run_.suite().state();
  const Instant now = run_.world().now();
  const auto wanted = [&](GroupRef ref) {
    return filter.group.empty() ? !state.is_fuzzed(ref) && covers(ref)
                                : group_ref(filter.group) == ref;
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
  for (const auto& [ref, lag] : lags_of(state, run_.history(), run_.group_costs(), filter.group)) {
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
  if (driver.roster().fuzzers.empty() && evidence_.topics.empty()) {
    out["rebalances"] = signed_count(driver.notes_seen(note_index<note::RebalanceCompleted>()));
    for (const auto& [ref, group] : run_.group_costs().groups())
      out["rebalances"] -= group.rebalances.repeated();
  }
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
