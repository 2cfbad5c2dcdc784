#include "sim/lab/wire_timestamps.hpp"

#include <algorithm>

#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/records.hpp"

namespace logarium::lab {
namespace {

// Half of the shortest wait that is reported.
constexpr Duration kLate = milliseconds(500);
constexpr Duration kClockError = milliseconds(100);
constexpr std::size_t kLateInputsMax = 100'000;
// Batches of different partitions overlap in time; so many are searched for a timestamp.
constexpr int kOverlapMax = 256;

}  // namespace

void WireTimestamps::Flow::hinder(Instant since, Instant now) {
  hindered = history::Period{still_hindered() ? hindered->from : since, now};
}

void WireTimestamps::extend(std::optional<history::Period>& period) const {
  const Instant now = run_.world().now();
  period = history::Period{period && now - period->to <= history::kStall ? period->from : now, now};
}

// A new flow was hindered by what has just kept its client from the partition.
WireTimestamps::Flow& WireTimestamps::flow_of(const Attempt& attempt) {
  const NodeIndex client = attempt.client->node;
  const auto [at, fresh] = flows_.try_emplace({client, attempt.partition});
  Flow& flow = at->second;
  if (!fresh) return flow;
  flow.active = first_contacts_.at(client);
  flow.hindered = recent_outage(client, attempt.partition, flow.active);
  return flow;
}

std::optional<history::Period> WireTimestamps::recent_outage(NodeIndex client, PartitionRef ref,
                                                             Instant since) const {
  std::optional<history::Period> out;
  for (const auto& period : {leaderless_.contains(ref) ? leaderless_.at(ref) : std::nullopt,
                             cut_off_.contains(client) ? cut_off_.at(client) : std::nullopt}) {
    if (!period || period->length() < kLate || period->to < since ||
        run_.world().now() - period->to > kLongestReconnect)
      continue;
    const history::Period other = out.value_or(*period);
    out = history::Period{std::min(other.from, period->from), std::max(other.to, period->to)};
  }
  return out;
}

void WireTimestamps::add_latencies(const Attempt& attempt, history::Latencies& latencies) const {
  const Instant now = run_.world().now(), since = waits_since(attempt);
  if (since >= attempt.sent)
    return latencies.add(now - since, static_cast<std::uint32_t>(attempt.batch.record_count));
  const std::int64_t began_ms = run_.world().options().wall_start.unix_ms();
  const std::int64_t sent_ms = began_ms + Duration{attempt.sent.ns}.whole_ms();
  protocol::RecordReader reader(attempt.batch);
  for (protocol::RecordView record; reader.next(record);) {
    const Instant made{
        milliseconds(std::clamp(record.timestamp, began_ms, sent_ms) - began_ms + 1).ns};
    latencies.add(now - std::clamp(made, since, attempt.sent));
  }
}

// A client connects at the latest when it is given a record, unless the server is down.
bool WireTimestamps::predates_client(const Attempt& attempt, Instant made) const {
  return made + kLate < first_contacts_.at(attempt.client->node) &&
         !(server_down_ && server_down_->to >= made);
}

// Empty unless it lies between the moment when the lab was ready and now.
std::optional<Instant> WireTimestamps::time_of(std::int64_t timestamp_ms) const {
  const std::int64_t began_ms = run_.world().options().wall_start.unix_ms();
  const std::int64_t now_ms = Duration{run_.world().now().ns}.whole_ms();
  if (timestamp_ms < began_ms || timestamp_ms - began_ms >= now_ms - 1) return std::nullopt;
  const Instant time{milliseconds(timestamp_ms - began_ms + 1).ns};
  return time >= *run_.driver().ready_at() ? std::optional(time) : std::nullopt;
}

// When records of another topic with the attempt's first timestamp last reached a consumer late.
std::optional<Instant> WireTimestamps::late_input_of(const Attempt& attempt) const {
  const std::int64_t stamp_ms = attempt.batch.base_timestamp;
  std::optional<Instant> latest;
  auto at = late_inputs_.lower_bound(stamp_ms);
  for (int i = 0; i < kOverlapMax && at != late_inputs_.end(); ++i, ++at) {
    const LateInput& input = at->second;
    if (input.first_ms <= stamp_ms && input.topic != attempt.partition.topic)
      latest = std::max(latest.value_or(input.delivered), input.delivered);
  }
  return latest;
}

// Whether the client could have sent a record that it had from `made` on well before `until`.
bool WireTimestamps::was_free(const Attempt& attempt, Instant made, Instant until) const {
  const auto slowed = slowed_until_.find(attempt.client->node);
  if (slowed != slowed_until_.end() && slowed->second >= made) return false;
  const auto known = flows_.find({attempt.client->node, attempt.partition});
  if (known == flows_.end()) return run_.driver().faults_applied() == 0;
  const Flow& flow = known->second;
  const bool hindered = flow.still_hindered() || (flow.hindered && flow.hindered->to >= made);
  return !hindered && flow.unanswered == 0 && std::max(made, flow.ended) + kLate < until;
}

void WireTimestamps::sent(const Attempt& attempt, std::optional<Instant> transaction_began) {
  ENSURE(attempt.number == waits_.size());
  const std::optional<Instant> made =
      attempt.client->mirrors ? std::nullopt : time_of(attempt.batch.base_timestamp);
  const std::optional<Instant> input =
      made && *made + kLate < attempt.sent ? late_input_of(attempt) : std::nullopt;
  // A record that is older than its transaction or its client was not stamped when it was produced.
  // Nor was one that left right after an input with its timestamp had arrived, although nothing
  // held it back.
  const bool follows = input && attempt.sent - *input <= kLate && was_free(attempt, *made, *input);
  if (made && (transaction_began ? *made + kClockError < *transaction_began
                                 : follows || predates_client(attempt, *made))) {
    passing_on_.insert(attempt.client->id);
  }
  Flow& flow = flow_of(attempt);
  Wait wait{made.value_or(attempt.sent), {}};
  if (made && passing_on_.contains(attempt.client->id)) {
    const Instant since = std::max({*made, input.value_or(*made), transaction_began.value_or(*made),
                                    first_contacts_.at(attempt.client->node)});
    const bool held = flow.still_hindered() || (flow.hindered && flow.hindered->to >= since);
    wait.since = held ? std::max(since, flow.hindered->from) : attempt.sent;
  } else if (!made && flow.still_hindered() &&
             attempt.sent - flow.hindered->to <= kLongestReconnect) {
    const Duration time = attempt.sent - std::max(flow.active, flow.hindered->from);
    if (time > history::kStall) wait.doubt = time;
  }
  ++flow.unanswered;
  flow.active = attempt.sent;
  waits_.push_back(wait);
}

void WireTimestamps::ended(const Attempt& attempt) {
  const Instant now = run_.world().now();
  if (now - attempt.sent > kLate) {
    Instant& until = slowed_until_[attempt.client->node];
    until = std::max(until, now);
  }
  // The ledger learns the id of a topic that the request created only from the response.
  auto known = flows_.find({attempt.client->node, attempt.partition});
  if (known == flows_.end() || known->second.unanswered == 0) return;
  Flow& flow = known->second;
  --flow.unanswered;
  flow.active = now;
  // Such an error is about these records, and holds up no others.
  const auto error = static_cast<protocol::ErrorCode>(attempt.error);
  const bool invalid = error == protocol::ErrorCode::kMessageTooLarge ||
                       error == protocol::ErrorCode::kInvalidRecord ||
                       error == protocol::ErrorCode::kInvalidTimestamp;
  if (attempt.acks == 0 || attempt.outcome == Attempt::Outcome::kAcked || invalid) {
    flow.ended = now;
  } else {
    flow.hinder(attempt.sent, now);
  }
}

void WireTimestamps::answered(NodeIndex client, const Message& response) {
  const Instant now = run_.world().now();
  if (response.throttle_ms() > 0)
    slowed_until_[client] = now + milliseconds(response.throttle_ms());
  if (!protocol::is<protocol::FetchResponse>(response)) return;
  for (const auto& topic : protocol::as<protocol::FetchResponse>(response).responses) {
    const Uuid id = run_.driver().watch().topic_id(topic.topic).value_or(topic.topic_id);
    for (const auto& partition : topic.partitions) {
      if (!partition.records) continue;
      for (const protocol::Batch& batch : *partition.records) {
        const std::optional<Instant> made =
            batch.readable() && !batch.is_control() ? time_of(batch.base_timestamp) : std::nullopt;
        if (!made || now - *made <= kLate) continue;
        late_inputs_.emplace(batch.max_timestamp, LateInput{batch.base_timestamp, id, now});
        if (late_inputs_.size() > kLateInputsMax) late_inputs_.erase(late_inputs_.begin());
      }
    }
  }
}

void WireTimestamps::look(const std::function<bool(NodeIndex, PartitionRef)>& cannot_connect) {
  const Instant now = run_.world().now();
  for (auto& [of, flow] : flows_) {
    if (cannot_connect(of.first, of.second)) flow.hinder(now, now);
  }
}

}  // namespace logarium::lab
