// Counter: whether a run had the clients that a count is about.
#include <algorithm>

#include "sim/judge/counts.hpp"
#include "sim/judge/silence.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/clients.hpp"

namespace logarium::run {

bool Counter::any_producer(const Filter& filter) const {
  const std::vector<history::Writer>& all = run_.history().writers();
  return std::any_of(all.begin(), all.end(), [&](const history::Writer& one) {
    return has_topic(filter, one.topic) && has_client(filter, one.client);
  });
}

// A duplicate counts for the clients that wrote a copy, and for the readers that are to get it.
bool Counter::concerns(const Filter& filter, const Evidence::Duplicate& duplicate) const {
  const history::Partition& partition = run_.history().partitions().at(duplicate.partition);
  if (!has_topic(filter, partition.topic)) return false;
  if (filter.group.empty() && filter.client.empty()) return true;
  const auto is_meant = [&](history::ClientId writer) { return has_client(filter, writer); };
  if (filter.group.empty() && std::ranges::any_of(duplicate.writers, is_meant)) return true;
  return std::ranges::any_of(partition.readings, [&](const auto& one) {
    return has_reader(filter, run_.history().readers()[one.first]) &&
           one.second.start.value_or(Offset(0)) <= duplicate.offset;
  });
}

// The readers of a group answer for each other.
Evidence::HiddenMisses Counter::hidden_misses(const Filter& filter) const {
  const std::vector<history::Reader>& readers = run_.history().readers();
  Evidence::HiddenMisses sum;
  for (const Evidence::HiddenMisses& one : evidence_.hidden_misses) {
    const auto is_peer = [&](const history::Reader& reader) {
      return !one.group.empty() && reader.group == one.group && has_reader(filter, reader);
    };
    const bool wanted = filter.group.empty() ? has_reader(filter, readers[one.reader]) ||
                                                   std::ranges::any_of(readers, is_peer)
                                             : filter.group == one.group;
    if (!wanted || !has_topic(filter, one.topic)) continue;
    sum.skipped += one.skipped;
    sum.undelivered += one.undelivered;
  }
  return sum;
}

bool Counter::any_consumer(const Filter& filter) const {
  const bool in_group = filter.count->has(scenario::Count::kOfGroups);
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (!has_topic(filter, partition.topic)) continue;
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = run_.history().readers()[id];
      // A tool may commit offsets for a group that has no consumer.
      const bool fits =
          in_group ? !reader.group.empty() : !evidence_.lab || !reader.clients.empty();
      if (fits && has_reader(filter, reader)) return true;
    }
  }
  return false;
}

bool Counter::any_group(const Filter& filter) const {
  const std::vector<history::Reader>& all = run_.history().readers();
  return std::any_of(all.begin(), all.end(), [&](const history::Reader& one) {
    return !one.group.empty() && has_reader(filter, one);
  });
}

bool Counter::any_transactional(const Filter& filter) const {
  const bool transfers = filter.count->has(scenario::Count::kOfTransfers);
  for (const auto& [node, entry] : run_.driver().roster().client_of) {
    const scenario::Client& client = run_.plan().model.clients[entry];
    const bool fits = transfers ? client.kind == scenario::ClientKind::kTransfers
                                : scenario::is_transactional(client);
    if (fits && has_client(filter, node.value())) return true;
  }
  if (transfers || !evidence_.real_clients) return false;
  // The evidence has only transactions that have ended.
  return (filter.client.empty() && run_.suite().state().transactions().active()) ||
         std::any_of(evidence_.transactions.begin(), evidence_.transactions.end(),
                     [&](const auto& one) { return has_client(filter, one.first); });
}

std::int64_t Counter::unread_outputs(const Filter& filter) const {
  std::int64_t sum = 0;
  for (const Copied& one : outcome_.copied) {
    if (has_topic(filter, one.topic) && (filter.group.empty() || filter.group == one.group))
      sum += one.unread +
             (filter.count->name == "inputs doubled" ? one.possibly_doubled : one.possibly_lost);
  }
  return sum;
}

bool Counter::is_copier_of(const Filter& filter, history::ClientId client) const {
  const workload::Application* application = run_.world().application(NodeIndex(client));
  if (application == nullptr || !application->transaction_history() || !application->copy_history())
    return false;
  return std::ranges::any_of(run_.history().readers(), [&](const history::Reader& one) {
    return has_reader(filter, one) && std::ranges::count(one.clients, client) > 0;
  });
}

// The count of offset commits leaves transactions out, so a limit on it must not just pass.
Duration Counter::longest_copier_wait(const Filter& filter) const {
  Duration longest;
  for (const Impact::Wait& wait : outcome_.impact.uncommitted) {
    if (is_copier_of(filter, wait.id)) longest = std::max(longest, wait.total);
  }
  return longest;
}

// What a time is measured of, if there was none.
std::string_view Counter::missing_measure(const Filter& filter) const {
  const std::string_view name = filter.count->name;
  if (name.ends_with("write latency") && within(filter)["acked"] == 0) return "acknowledged record";
  if (name.ends_with("end-to-end latency") && within(filter)["consumed"] == 0)
    return "delivered record";
  if (name == "keys reordered") {
    const std::set<history::WriterId> keyless = run_.clients().keyless_writers();
    for (history::WriterId id = 0; id < run_.history().writers().size(); ++id) {
      if (!keyless.contains(id) && has_topic(filter, run_.history().writers()[id].topic)) return "";
    }
    return "record with a key";
  }
  if (name != "seconds without offset commits") return "";
  for (const auto& [ref, partition] : run_.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      if (reading.committed && has_reader(filter, run_.history().readers()[id])) return "";
    }
  }
  for (const NodeIndex client : run_.driver().roster().clients) {
    if (!is_copier_of(filter, client.value())) continue;
    for (const auto& op : run_.world().application(client)->transaction_history()->ended()) {
      if (op.learned == note::TransactionOutcome::kCommitted) return "";
    }
  }
  return "offset commit";
}

std::string_view Counter::missing_client(const scenario::CountName& name) const {
  using scenario::Count;
  const Count& count = *name.count;
  const auto no_producer = [this](const Filter& filter) {
    return !wants_no_writes(run_.plan().model.expect) && !any_producer(filter);
  };
  // A lab finds duplicates in the log, whether or not anybody reads them.
  if (evidence_.lab && &count == scenario::find_count("duplicates"))
    return no_producer({&count, name.topic, {}, {}}) ? "producer" : "";
  // With acks=0 alone nothing can count as lost, although records are gone.
  if (&count == scenario::find_count("lost")) {
    Counts counts = within(name);
    if (counts["acked"] == 0 && counts["not stored"] + counts["possibly not stored"] > 0)
      return "acknowledged record";
  }
  // A simulation also counts what coordinators and controllers lose.
  if (!evidence_.lab && &count == scenario::find_count("lost") && !name.narrowed()) return "";
  if (count.has(Count::kOfProducers) && no_producer(name)) return "producer";
  if (count.has(Count::kOfGroups) && !any_group(name)) return "consumer group";
  // Where both are needed, the name's client is the producer.
  const Filter readers = count.has(Count::kOfProducers) ? Filter{&count, name.topic, {}, {}} : name;
  if (count.has(Count::kOfConsumers) && !any_consumer(readers)) return "consumer";
  if (count.has(Count::kOfTransactions) && !any_transactional(name)) return "transactional client";
  if (count.has(Count::kOfTransfers) && !any_transactional(name)) return "\"transfers\" client";
  const auto copies = [&](const Copied& one) {
    return has_topic(name, one.topic) && (name.group.empty() || name.group == one.group);
  };
  const bool no_copier = std::none_of(outcome_.copied.begin(), outcome_.copied.end(), copies);
  return count.has(Count::kOfCopiers) && no_copier ? "copier" : missing_measure(name);
}

}  // namespace logarium::run
