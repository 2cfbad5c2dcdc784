#include "sim/lab/wire_unsent.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "engine/protocol/messages/metadata.hpp"

namespace logarium::lab {
namespace {

using history::Period;

// librdkafka may first ask for a topic a second after it was given a record.
constexpr Duration kFirstLookup = seconds(2);
// A tool ends as soon as it has its metadata, and so does a bootstrap connection.
constexpr Duration kAtOnce = milliseconds(50);

// Whether it has sent no request of a consumer or an admin client.
bool only_produces(const Client& client) {
  using enum protocol::ApiKey;
  constexpr protocol::ApiKey kOwn[] = {
      kApiVersions,     kSaslHandshake,   kSaslAuthenticate,
      kMetadata,        kPushTelemetry,   kGetTelemetrySubscriptions,
      kInitProducerId,  kProduce,         kAddPartitionsToTxn,
      kAddOffsetsToTxn, kTxnOffsetCommit, kEndTxn};
  return std::ranges::all_of(client.last, [&](const auto& one) {
    const auto api = static_cast<protocol::ApiKey>(one.first.second);
    return std::ranges::count(kOwn, api) > 0 ||
           (api == kFindCoordinator && !client.transactional_ids.empty());
  });
}

// Whether it is a member of groups, none of which has wanted the topic.
bool reads_other_topics(const history::History& history, const Client& client,
                        const std::string& topic) {
  bool member = false;
  for (const auto& [id, topics] : history.subscriptions()) {
    if (std::ranges::count(history.readers()[id].clients, client.node.value()) == 0) continue;
    const auto has_read = [&, reader = id](PartitionRef ref) {
      return history.partitions().at(ref).readings.contains(reader);
    };
    if (topics.contains(topic) || std::ranges::any_of(history.partitions_of(topic), has_read))
      return false;
    member = true;
  }
  return member;
}

// The waits of a writer, or of all, in a topic and its predecessors.
std::vector<Period> counted(const history::History& history, const std::string& topic,
                            std::optional<history::WriterId> writer, Instant now) {
  std::vector<Period> out;
  for (const PartitionRef newest : history.destinations_of(topic)) {
    for (std::optional ref = newest; ref; ref = history.partitions().at(*ref).predecessor) {
      for (const auto& [id, waiter] : history.partitions().at(*ref).waiters) {
        if (writer.value_or(id) != id) continue;
        for (const Period& one : waiter.periods(now)) out.push_back(one);
      }
    }
  }
  return out;
}

// The first write after an outage may have waited for the client's backoff.
void add_backoff(std::vector<Period>& outages, std::optional<Instant> last_write, Instant now) {
  if (outages.empty()) return;
  Period& last = outages.back();
  if (last.length() > history::kStall && last_write < last.to && now - last.to <= kLongestReconnect)
    last.to = now;
}

}  // namespace

void UnsentWrites::requested(const Client& client, const Message& request) {
  if (!protocol::is<protocol::MetadataRequest>(request)) return;
  const auto& metadata = protocol::as<protocol::MetadataRequest>(request);
  if (!metadata.topics) return;
  // Most producers allow a topic's creation, unlike admin clients and librdkafka's consumers.
  const bool may_produce =
      metadata.allow_auto_topic_creation || (only_produces(client) && !client.kafka_python);
  for (const auto& topic : *metadata.topics) {
    if (!topic.name) continue;
    Interest& interest = interests_[client.node][*topic.name];
    interest.client = &client;
    interest.named = run_.world().now();
    if (!may_produce) continue;
    interest.asked = interest.named;
    interest.missed = run_.history().partitions_of(*topic.name).empty();
  }
}

void UnsentWrites::answered(const Client& client, const Message& response) {
  if (!protocol::is<protocol::MetadataResponse>(response)) return;
  if (Visit& visit = visits_.at(client.node); !visit.looked_up) visit = {run_.world().now(), true};
  auto& own = interests_[client.node];
  for (const auto& topic : protocol::as<protocol::MetadataResponse>(response).topics) {
    if (!topic.name || !own.contains(*topic.name)) continue;
    own.at(*topic.name).refused = topic.error_code != protocol::ErrorCode::kNone &&
                                  !run_.history().partitions_of(*topic.name).empty();
  }
}

void UnsentWrites::sent(const Attempt& attempt) {
  const Instant now = run_.world().now();
  Interest& interest = interests_[attempt.client->node][*attempt.topic];
  interest.client = attempt.client;
  interest.refused = false;
  interest.missed = run_.history().partitions_of(*attempt.topic).empty();
  Interest::Partition& partition = interest.partitions[attempt.partition.partition];
  add_backoff(interest.without_topic, interest.wrote, now);
  add_backoff(partition.unreached, partition.wrote, now);
  if (const NodeIndex client = attempt.client->node; interest.wrote < timestamps_.started(client)) {
    if (const auto late = timestamps_.late_start(client)) interest.without_topic.push_back(*late);
  }
  if (const auto early = without_topic_.extract(attempt.client->node))
    interest.idle.insert_range(interest.idle.begin(), early.mapped());
  const Instant made = timestamps_.waits_since(attempt);
  if (!timestamps_.passing_on().contains(attempt.client->id)) {
    while (!interest.idle.empty() && interest.idle.back().waited.from <= made &&
           made <= interest.idle.back().waited.to)
      interest.idle.pop_back();
  }
  interest.wrote = partition.wrote = now;
  partition.stream_waited.reset();
  for (const Period& one : std::exchange(partition.unreached, {})) {
    if (now - one.to <= kLongestReconnect) partition.before_writes.push_back(one);
  }
}

bool UnsentWrites::asked_for(NodeIndex client, const std::string& topic, Instant since) const {
  const auto own = interests_.find(client);
  return own != interests_.end() && own->second.contains(topic) &&
         own->second.at(topic).named >= since;
}

std::vector<std::string> UnsentWrites::unwritten_topics(NodeIndex client, Instant since) const {
  std::vector<std::string> out;
  if (!interests_.contains(client)) return out;
  for (const auto& [topic, interest] : interests_.at(client)) {
    if (interest.asked >= since && interest.wrote < since && only_produces(*interest.client))
      out.push_back(topic);
  }
  return out;
}

// When a client that closes its last connection now may have got the records that it still holds.
// It would have sent those from before the outage, and a successor's are from a later time.
Period UnsentWrites::waiting_time(NodeIndex client) const {
  return {
      Instant{timestamps_.outage_began(client).ns - kLate.ns},
      std::max(visits_.at(client).since + kAtOnce, Instant{run_.world().now().ns - kAtOnce.ns})};
}

// A process that names no topic may have had records for any that its client.id writes to. One that
// ends at once may also go on without a connection, as librdkafka does while its leader is down.
void UnsentWrites::left(const Client& client, Instant started,
                        const CannotConnect& cannot_connect) {
  const Instant now = run_.world().now();
  if (!only_produces(client)) return;
  const Period time = waiting_time(client.node);
  const bool lasted = now - started > kLate;
  const bool waited = lasted || now - visits_.at(client.node).since > kAtOnce;
  const auto is_unreachable = [&](PartitionRef ref) {
    return !run_.history().partitions().at(ref).deleted && cannot_connect(client.node, ref);
  };
  auto& own = interests_[client.node];
  const bool named = std::ranges::any_of(std::views::values(own), [started](const Interest& one) {
    return one.named >= started || one.wrote >= started;
  });
  const bool has_producer_id = std::ranges::any_of(std::views::keys(client.last), [](auto one) {
    return static_cast<protocol::ApiKey>(one.second) == protocol::ApiKey::kInitProducerId;
  });
  for (auto& [topic, interest] : own) {
    if (interest.wrote < started && (named ? interest.asked >= started : waited) &&
        std::ranges::any_of(run_.history().partitions_of(topic), is_unreachable))
      interest.idle.push_back({time, named && (lasted || has_producer_id)});
  }
  if (own.empty() && waited && run_.driver().faults_applied() > 0 &&
      std::ranges::any_of(std::views::keys(run_.history().partitions()), is_unreachable))
    without_topic_[client.node].push_back({time});
}

// Once a process has written to a partition, WireFeed follows whether it reaches the leader.
void UnsentWrites::look(NodeIndex client, Instant started, const CannotConnect& cannot_connect) {
  const Instant now = run_.world().now(), before = std::exchange(last_looks_[client], now);
  const auto goes_on = [&](const Periods& periods) {
    return !periods.empty() && periods.back().to == before &&
           (before >= started || started - before <= history::kStall);
  };
  const auto extend = [&](Periods& periods) {
    const bool starts =
        now - started <= kFirstLookup && (periods.empty() || periods.back().to < started);
    if (!goes_on(periods)) periods.push_back({starts ? started : now, now});
    periods.back().to = now;
  };
  for (auto& [topic, interest] : interests_[client]) {
    const bool has_work = interest.wrote >= started ? now - *interest.wrote <= kStillWriting
                                                    : interest.asked >= started;
    const std::vector<PartitionRef>& refs = run_.history().partitions_of(topic);
    if (refs.empty() ? interest.missed : interest.refused) {
      if (has_work || goes_on(interest.without_topic)) extend(interest.without_topic);
    } else if (has_work && run_.driver().faults_applied() > 0) {
      for (const PartitionRef ref : refs) {
        Interest::Partition& partition = interest.partitions[ref.partition];
        if (partition.wrote < started && cannot_connect(client, ref)) extend(partition.unreached);
      }
    }
  }
}

// A client that has never written to the topic is taken for a producer only while it keeps asking.
Duration UnsentWrites::doubt_of(const std::string& topic, const Interest& interest) const {
  const history::History& history = run_.history();
  // Only with librdkafka does `asked` leave out the consumers that have the same client.id.
  const bool may_produce = only_produces(*interest.client) || interest.client->uses_librdkafka() ||
                           reads_other_topics(history, *interest.client, topic);
  if (!interest.wrote && !(interest.asked && may_produce)) return {};
  const Instant now = run_.world().now(), until = interest.wrote ? now : *interest.asked;
  const Periods known = counted(
      history, topic,
      interest.wrote ? history.find_writer(interest.client->node.value(), topic) : std::nullopt,
      now);
  const auto beyond_known = [&](const Periods& of_partition) {
    Periods all = known;
    for (const Periods* some : {&interest.without_topic, &of_partition}) {
      for (const Period& one : *some) {
        const Period part{one.from, std::min(one.to, until)};
        if (part.length() > history::kStall) all.push_back(part);
      }
    }
    return time_covered(all) - time_covered(known);
  };
  Duration longest = beyond_known({});
  for (const auto& [index, partition] : interest.partitions) {
    const Periods& periods = interest.wrote ? partition.before_writes : partition.unreached;
    if (!periods.empty()) longest = std::max(longest, beyond_known(periods));
  }
  return longest > history::kStall ? longest : Duration{};
}

void UnsentWrites::add_doubts_to(run::Evidence& evidence) const {
  for (const auto& [client, topics] : interests_) {
    for (const auto& [topic, interest] : topics) {
      const Duration doubt = evidence.covers(topic) ? doubt_of(topic, interest) : Duration{};
      if (doubt.ns == 0) continue;
      evidence.doubtful_waits[topic] = std::max(evidence.doubtful_waits[topic], doubt);
      if (const auto writer = run_.history().find_writer(client.value(), topic))
        evidence.doubtful_latencies[*writer] =
            std::max(evidence.doubtful_latencies[*writer], doubt);
      // A producer of a topic that never came has given its records up, or still holds them.
      if (!interest.wrote && run_.history().destinations_of(topic).empty())
        evidence.uncounted.push_back({"failed", topic, "", {client.value()}, std::nullopt});
      const std::string id = run::client_name(run_, client.value());
      evidence.remarks.push_back(printable(fmt::format(
          "{} had no leader of {} to write to for {} s that no wait includes; {} may have held "
          "records back or given them up{}",
          id, topic, in_seconds(doubt, 1), interest.wrote ? "it" : "if it is a producer, it",
          only_produces(*interest.client)
              ? ""
              : ", unless a consumer or admin client with its client.id was asking")));
    }
  }
}

void UnsentWrites::add_given_up_to(
    run::Evidence& evidence,
    const std::function<bool(const std::string&, history::ClientId)>& is_counted) const {
  std::map<std::string, std::vector<history::ClientId>> idle, silent, unseen;  // by topic
  for (const auto& [client, topics] : interests_) {
    for (const auto& [topic, interest] : topics) {
      if (is_counted(topic, client.value())) continue;
      // A sticky partitioner need not come back to the partition.
      const auto ended_in_outage = [&interest](const Interest::Partition& one) {
        return one.stream_waited && interest.wrote <= *one.stream_waited + history::kStall;
      };
      if (interest.in_blackout) unseen[topic].push_back(client.value());
      if (interest.wrote ? !interest.idle.empty()
                         : std::ranges::any_of(interest.idle, &IdleProcess::like_producer)) {
        idle[topic].push_back(client.value());
      } else if (std::ranges::any_of(std::views::values(interest.partitions), ended_in_outage)) {
        silent[topic].push_back(client.value());
      }
    }
  }
  const auto add = [&](const auto& by_topic, std::string_view what) {
    for (const auto& [topic, clients] : by_topic) {
      if (!evidence.covers(topic)) continue;
      evidence.uncounted.push_back({"failed", topic, "", clients, std::nullopt});
      evidence.remarks.push_back(printable(fmt::format(
          "{}{} {}; if it is a producer of {}, it may have given up records that no count includes",
          run::client_name(run_, clients.front()),
          clients.size() == 1 ? "" : fmt::format(", like {} more clients,", clients.size() - 1),
          what, topic)));
    }
  };
  add(idle, "closed while it could not reach a leader, and had written nothing in that time");
  add(silent,
      "was writing steadily when it lost a leader, and never wrote to that partition again");
  add(unseen, "starts again and again, and may have run while all brokers were down");
}

}  // namespace logarium::lab
