// What a partition has to say to one reader: the checks of a fetch, and whether its answer is worth
// sending yet.

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/config/rules.hpp"
#include "engine/replica/fetches.hpp"
#include "engine/replica/selector.hpp"

namespace logarium::replica {

using protocol::ErrorCode;

namespace {

// The first version whose clients know zstd (KIP-110).
constexpr std::int16_t kZstdFetchVersion = 10;

// A follower is answered from the leader only; so are consumers that know nothing of racks.
Partition::Serves serves(const Reader& reader) {
  return !reader.replica && reader.knows_replicas ? Partition::Serves::kAnyReplica
                                                  : Partition::Serves::kLeaderOnly;
}

// KIP-903: a fetch of a follower's earlier incarnation, whose session outlived it.
bool stale(const Env& env, const Reader& reader) {
  if (!env.setup.rules.on(Rule::kCheckFollowerBrokerEpoch) || !reader.broker_epoch) return false;
  const BrokerView* broker = env.brokers.find(*reader.replica);
  return broker != nullptr && broker->epoch > *reader.broker_epoch;
}

// Up to where a reader may see the log.
Offset bound_for(const Rules& rules, const Partition& partition, const Reader& reader) {
  // Consumers see what is committed, or a later leader might show them something else.
  if (reader.replica || !rules.on(Rule::kReadBelowHighWatermark)) return partition.log_end();
  const bool stable = reader.read_committed && rules.on(Rule::kReadBelowLastStableOffset);
  return stable ? partition.log().last_stable_offset() : partition.high_watermark();
}

ErrorCode position(const Env& env, const Partition& partition, const Session& session,
                   const Interest& interest, Finding& finding) {
  const Offset from = interest.fetch_offset;
  const Rules& rules = env.setup.rules;
  // KIP-595: a follower whose last record is none of ours has to truncate first.
  if (interest.last_fetched_epoch && rules.on(Rule::kTruncateByLeaderEpoch) &&
      rules.on(Rule::kCheckLastFetchedEpoch)) {
    const auto end = partition.log().end_offset_for(*interest.last_fetched_epoch);
    if (!end) return ErrorCode::kOffsetOutOfRange;
    // Below the log start there is nothing to compare with, diverging or not.
    if (from < partition.log_start()) return ErrorCode::kOffsetOutOfRange;
    if (end->epoch < *interest.last_fetched_epoch || end->end < from) {
      finding.diverging = end;
      return ErrorCode::kNone;
    }
  }
  if (from < partition.log_start() || from > partition.log_end()) {
    return ErrorCode::kOffsetOutOfRange;
  }
  finding.bound = bound_for(rules, partition, session.reader);
  MARK_IF(!session.reader.replica && from > partition.high_watermark(),
          "replica: a consumer is beyond the high watermark");
  // What a consumer has read is committed, also where this replica does not know it yet.
  if (from > finding.bound && !rules.on(Rule::kWaitAboveHighWatermark)) {
    return ErrorCode::kOffsetOutOfRange;
  }
  return ErrorCode::kNone;
}

// Whether the reader may read here, and from where to where.
ErrorCode judge(const Env& env, const Partition& partition, const Session& session,
                const Interest& interest, Finding& finding) {
  const Reader& reader = session.reader;
  const ErrorCode door = partition.check(env.setup, interest.current_epoch, serves(reader));
  if (door != ErrorCode::kNone) return door;
  if (reader.replica) {
    const auto replica = position_of(partition.leading().replicas(), *reader.replica);
    // The assignment is about to change; or a client pretends to be this broker.
    if (!replica || *reader.replica == env.setup.self) return ErrorCode::kUnknownLeaderEpoch;
    if (stale(env, reader)) {
      MARK("replica: a fetch has a stale broker epoch");
      return ErrorCode::kNotLeaderOrFollower;
    }
    finding.replica = *replica;
  }
  if (session.serving->version < kZstdFetchVersion &&
      partition.topic().log->codec == protocol::Codec::kZstd) {
    return ErrorCode::kUnsupportedCompressionType;
  }
  return position(env, partition, session, interest, finding);
}

std::optional<NodeId> preferred_replica(const Env& env, const Partition& partition,
                                        const Session& session, const Interest& interest) {
  const Leader* leader = partition.leader();
  if (leader == nullptr || session.reader.rack.empty()) return std::nullopt;
  const NodeId chosen = select_replica(
      *leader, env.brokers, {.rack = session.reader.rack, .offset = interest.fetch_offset});
  if (chosen == env.setup.self || !env.brokers.active(chosen)) return std::nullopt;
  return chosen;
}

// KIP-73: a follower outside the ISR gets no data while the leader is over its rate.
bool held_back(const Env& env, const Partition& partition, const Finding& finding) {
  return partition.topic().throttled_as_leader.lists(partition.index()) &&
         !contains(partition.leading().isr().maximal(), finding.replica) &&
         env.throttles.leader.exceeded(env.now());
}

}  // namespace

const Partition* look(Env& env, Session& session, Finding& finding) {
  Interest& interest = session.interests[finding.interest];
  if (interest.denied) {
    finding.error = ErrorCode::kTopicAuthorizationFailed;
    return nullptr;
  }
  const Partition* partition = interest.slot ? env.replicas.at(*interest.slot) : nullptr;
  if (partition == nullptr) {
    const Located found = locate(env, interest.topic, interest.ref.topic, interest.ref.partition);
    // It was removed and placed again while the fetch waited. The next fetch finds it.
    finding.error = found.slot ? ErrorCode::kNotLeaderOrFollower : found.error;
    finding.answer_now = true;
    return nullptr;
  }
  finding.error = judge(env, *partition, session, interest, finding);
  if (finding.error == ErrorCode::kNone && !finding.diverging && !session.reader.replica &&
      env.setup.selects_replicas()) {
    finding.preferred = preferred_replica(env, *partition, session, interest);
  }
  if (finding.error != ErrorCode::kNone || finding.diverging || finding.preferred) {
    finding.answer_now = true;
    return partition;
  }
  if (interest.fetch_offset < finding.bound) {
    finding.throttled = env.throttles.leader.limits() && session.reader.replica &&
                        held_back(env, *partition, finding);
    MARK_IF(finding.throttled, "replica: a follower is throttled");
    if (finding.throttled) return partition;
    const auto bytes =
        partition->log().bytes_between(interest.fetch_offset, finding.bound,
                                       std::max<std::int64_t>(1, session.serving->min_bytes));
    // As in Kafka: an older segment has plenty, and a partition counts only what it may return. On
    // arrival that is its first batch at least.
    finding.answer_now = !bytes;
    finding.bytes = bytes.value_or(1);
    if (finding.bytes > interest.max_bytes) {
      const std::int64_t least =
          session.serving->waited ? 1 : partition->log().batch_bytes(interest.fetch_offset);
      finding.bytes = std::min(finding.bytes, std::max(interest.max_bytes, least));
    }
  }
  return partition;
}

namespace {

// Looks; returns whether the partition has anything to say.
bool examine(Env& env, Session& session, Arrival arrival, Finding& finding) {
  const Partition* partition = look(env, session, finding);
  if (partition == nullptr || finding.error != ErrorCode::kNone) return true;
  Interest& interest = session.interests[finding.interest];
  const Offset high_watermark = partition->high_watermark();
  if (arrival == Arrival::kFetch && session.reader.replica && !finding.diverging) {
    interest.high_watermark_at_arrival = high_watermark;
    interest.revisit = false;
    env.replicas.touch(*interest.slot)
        .follower_fetched(env.scene(), {.replica = finding.replica,
                                        .offset = interest.fetch_offset,
                                        .log_start = interest.log_start,
                                        .broker_epoch = session.reader.broker_epoch});
  }
  const bool news = interest.told_high_watermark != high_watermark ||
                    interest.told_log_start != partition->log_start();
  return news || finding.answer_now || finding.bytes > 0 || finding.throttled || interest.revisit;
}

}  // namespace

bool Fetches::gather(Env& env, Session& session, Arrival arrival) {
  std::int64_t bytes = 0;
  std::uint32_t denied = 0;  // as in Kafka, these are reported when the others have waited
  bool now = false;
  found_.clear();
  while (!session.dirty.empty()) {
    Finding& finding = found_.emplace_back();
    finding.interest = session.dirty.pop_front();
    session.interests[finding.interest].dirty = false;
    const bool news = examine(env, session, arrival, finding);
    if (session.interests[finding.interest].denied) ++denied;
    now = now || finding.answer_now;
    bytes += finding.bytes;
    if (!news) found_.pop_back();
  }
  return now || denied == session.used || bytes >= session.serving->min_bytes;
}

void Fetches::put_back(Session& session) {
  for (const Finding& finding : found_) session.mark_dirty(finding.interest);
  found_.clear();
}

}  // namespace logarium::replica
