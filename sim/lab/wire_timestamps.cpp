#include "sim/lab/wire_timestamps.hpp"

#include <algorithm>

#include "engine/base/hash.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "engine/protocol/records.hpp"
#include "sim/lab/fates.hpp"
#include "sim/lab/wire_commits.hpp"

namespace logarium::lab {
namespace {

constexpr Duration kClockError = milliseconds(100);
constexpr std::size_t kLateInputsMax = 100'000;
// Batches of different partitions overlap in time; so many are searched for a timestamp.
constexpr int kOverlapMax = 256;
constexpr std::size_t kRefusedMax = 256;

// Whether it denies a producer something that it needs before it can send records.
bool delays_records(const Message& response) {
  using namespace protocol;
  const auto api = static_cast<ApiKey>(response.api_key());
  if (api == ApiKey::kInitProducerId || api == ApiKey::kAddPartitionsToTxn)
    return commit_error(response) != ErrorCode::kNone;
  if (api != ApiKey::kMetadata) return false;
  const auto fails = [](const auto& one) { return one.error_code != ErrorCode::kNone; };
  const auto& metadata = as<MetadataResponse>(response);
  return fails(metadata) || std::ranges::any_of(metadata.topics, [&](const auto& topic) {
           return fails(topic) || std::ranges::any_of(topic.partitions, fails);
         });
}

// A record without a key may be retried in another partition.
std::uint64_t place_and_content(const Attempt& attempt, const protocol::RecordView& record) {
  const std::int32_t partition = record.key ? attempt.partition.partition.value() : -1;
  return hash_of_content(fold(hash_text(*attempt.topic), static_cast<std::uint64_t>(partition)),
                         record);
}

std::uint64_t first_content(const protocol::Batch& batch) {
  protocol::RecordView record;
  if (!batch.readable()) return 0;
  protocol::RecordReader reader(batch);
  return reader.next(record) ? hash_of_content(0, record) : 0;
}

}  // namespace

auto WireTimestamps::Flow::take_retried(const Attempt& attempt) -> std::optional<Refused> {
  while (!refused.empty() && attempt.sent - refused.front().at > kLongestRetry) refused.pop_front();
  const auto found = std::ranges::find_if(refused, [&batch = attempt.batch](const Refused& one) {
    return one.attempt->batch.base_timestamp == batch.base_timestamp &&
           first_content(one.attempt->batch) == first_content(batch);
  });
  if (found == refused.end()) return std::nullopt;
  const Refused out = *found;
  refused.erase(found);
  return out;
}

void WireTimestamps::Flow::hinder(Instant since, Instant now) {
  hindered = history::Period{still_hindered() ? hindered->from : since, now};
}

void WireTimestamps::extend(std::optional<history::Period>& period) const {
  const Instant now = run_.world().now();
  period = history::Period{period && now - period->to <= history::kStall ? period->from : now, now};
}

void WireTimestamps::connected(NodeIndex client) {
  const Instant now = run_.world().now();
  first_contacts_.try_emplace(client, now);
  Process& own = processes_.try_emplace(client, Process{now}).first->second;
  // A starting client may close its bootstrap connection before it opens the next one.
  const Duration pause = own.lookup_failed ? kLongestReconnect : history::kStall;
  if (own.ended && (own.works || now - *own.ended > pause)) own = {now};
  own.ended.reset();
  own.connected = now;
}

// A client that does not get its metadata or its coordinator is as good as cut off.
void WireTimestamps::follow_lookups(NodeIndex client, const Message& response,
                                    std::optional<Instant> late) {
  using enum protocol::ApiKey;
  const Instant now = run_.world().now();
  const auto api = static_cast<protocol::ApiKey>(response.api_key());
  Process& own = processes_.at(client);
  if (api != kApiVersions && api != kMetadata && api != kFindCoordinator) {
    own.works = own.works || (api != kSaslHandshake && api != kSaslAuthenticate &&
                              api != kGetTelemetrySubscriptions);
    return;
  }
  if (api == kMetadata) {
    own.looked_up = now;
    if (own.lookup_failed) late = std::exchange(own.lookup_failed, std::nullopt);
    const auto& metadata = protocol::as<protocol::MetadataResponse>(response);
    if (metadata.brokers.empty()) own.lookup_failed = now;
    for (const auto& topic : metadata.topics) {
      if (topic.error_code != protocol::ErrorCode::kNone && topic.name &&
          !run_.history().partitions_of(*topic.name).empty())
        own.lookup_failed = now;
    }
  }
  if (!late) return;
  std::optional<history::Period>& period = cut_off_[client];
  const bool goes_on = period && *late - period->to <= history::kStall;
  period = history::Period{goes_on ? std::min(period->from, *late) : *late, now};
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

Instant WireTimestamps::outage_began(NodeIndex client) const {
  const Instant now = run_.world().now();
  Instant began = now;
  const auto include = [&](const std::optional<history::Period>& period) {
    if (period && now - period->to <= history::kStall) began = std::min(began, period->from);
  };
  include(server_down_);
  if (cut_off_.contains(client)) include(cut_off_.at(client));
  for (const auto& [ref, period] : leaderless_) include(period);
  return began;
}

std::optional<history::Period> WireTimestamps::late_start(NodeIndex client) const {
  const Instant now = run_.world().now(), since = started(client);
  Instant from = now;
  if (const auto outage = recent_outage(client, {}, since)) from = std::max(outage->from, since);
  if (blackout_ && now - blackout_->to <= kLongestReconnect) from = std::min(from, blackout_->from);
  return now - from > history::kStall ? std::optional(history::Period{from, now}) : std::nullopt;
}

Instant WireTimestamps::made_at(const Attempt& attempt, std::size_t index,
                                std::int64_t timestamp_ms) const {
  const Wait& wait = waits_[attempt.number];
  const std::int64_t began_ms = run_.world().options().wall_start.unix_ms();
  const std::int64_t sent_ms = began_ms + Duration{attempt.sent.ns}.whole_ms();
  Instant made{milliseconds(std::clamp(timestamp_ms, began_ms, sent_ms) - began_ms + 1).ns};
  if (index < wait.first_made.size()) made = std::min(made, wait.first_made[index]);
  return std::clamp(made, wait.since, attempt.sent);
}

void WireTimestamps::add_latencies(const Attempt& attempt, history::Latencies& latencies) const {
  const Instant now = run_.world().now(), since = waits_since(attempt);
  if (since >= attempt.sent)
    return latencies.add(now - since, static_cast<std::uint32_t>(attempt.batch.record_count));
  protocol::RecordReader reader(attempt.batch);
  std::size_t index = 0;
  for (protocol::RecordView record; reader.next(record); ++index)
    latencies.add(now - made_at(attempt, index, record.timestamp));
}

// Content that the client also sent before the failure may be a new record each time.
void WireTimestamps::await_retry(const Attempt& attempt, const Flow& flow) {
  if (!attempt.batch.readable()) return;
  std::set<std::uint64_t> recurring;
  protocol::RecordView record;
  if (flow.acked != nullptr && flow.acked->batch.readable()) {
    for (protocol::RecordReader reader(flow.acked->batch); reader.next(record);)
      recurring.insert(place_and_content(attempt, record));
  }
  protocol::RecordReader reader(attempt.batch);
  for (std::size_t index = 0; reader.next(record); ++index) {
    const std::uint64_t content = place_and_content(attempt, record);
    if (recurring.contains(content)) continue;
    failures_[attempt.client->node].try_emplace(
        content,
        Failure{made_at(attempt, index, record.timestamp), run_.world().now(), attempt.partition});
  }
}

// Once later records have succeeded, equal content after more than a short backoff may be a late
// retry or a new record.
void WireTimestamps::link_retries(const Attempt& attempt, Flow& flow, Wait& wait) {
  const NodeIndex client = attempt.client->node;
  const auto own = failures_.find(client);
  if (own == failures_.end() || own->second.empty() || !attempt.batch.readable()) return;
  protocol::RecordReader reader(attempt.batch);
  std::size_t index = 0;
  for (protocol::RecordView record; reader.next(record); ++index) {
    const auto earlier = own->second.extract(place_and_content(attempt, record));
    if (!earlier || attempt.sent - earlier.mapped().failed > kLongestRetry) continue;
    const auto& [made, failed, partition] = earlier.mapped();
    const bool keeps_timestamp = time_of(record.timestamp).value_or(kNever) <= failed + kClockError;
    if (!keeps_timestamp && attempt.sent - failed > kLate &&
        failed < std::max(flow.passed, flows_.at({client, partition}).passed)) {
      wait.unseen = std::max(wait.unseen, attempt.sent - made);
      continue;
    }
    wait.first_made.resize(index, attempt.sent);
    wait.first_made.push_back(made);
    if (partition != attempt.partition) flow.hinder(made, attempt.sent);
  }
}

// Records that queued behind a retry leave with it or in a burst after it.
void WireTimestamps::look_for_queue(const Attempt& attempt, const Flow& flow, const Wait& wait) {
  const auto is_retry = [&attempt](Instant made) { return made < attempt.sent; };
  const std::int64_t retries = std::ranges::count_if(wait.first_made, is_retry);
  const std::int64_t fresh = attempt.batch.record_count - retries;
  Duration time;
  if (retries > 0 && fresh > 0) time = attempt.sent - wait.since;
  if (flow.held_up && attempt.sent - flow.held_up->to <= kLate &&
      (fresh > 1 || flow.unanswered > 0))
    time = std::max(time, flow.held_up->length());
  if (time <= history::kStall) return;
  Duration& longest = queued_[{attempt.client->node, *attempt.topic}];
  longest = std::max(longest, time);
}

// A client whose records wait side by side may have had more of them for a leader that it could not
// reach. Their attempts never got to the wire.
void WireTimestamps::held_up(const Attempt& attempt, Flow& flow) {
  const NodeIndex client = attempt.client->node;
  const history::Period wait{waits_since(attempt), run_.world().now()};
  flow.held_up = wait;
  const Instant other = std::exchange(processes_.at(client).held_up_until, wait.to);
  if (other - wait.from <= history::kStall) return;
  for (const PartitionRef ref : run_.history().partitions_of(*attempt.topic)) {
    const std::optional<history::Period> outage = recent_outage(client, ref, wait.from);
    if (!outage) continue;
    Duration& longest = queued_[{client, *attempt.topic}];
    longest = std::max(longest, wait.to - outage->from);
  }
}

// A client connects at the latest when it is given a record, unless the server is down or the
// client still backs off.
bool WireTimestamps::predates_client(const Attempt& attempt, Instant made) const {
  return made + kLate < first_contacts_.at(attempt.client->node) &&
         !(server_down_ && server_down_->to + kLongestReconnect >= made);
}

// Empty unless it lies between the moment when the lab was ready and now.
std::optional<Instant> WireTimestamps::time_of(std::int64_t timestamp_ms) const {
  const std::int64_t began_ms = run_.world().options().wall_start.unix_ms();
  const std::int64_t now_ms = Duration{run_.world().now().ns}.whole_ms();
  if (timestamp_ms < began_ms || timestamp_ms - began_ms > now_ms + kClockError.whole_ms())
    return std::nullopt;
  const Instant time =
      std::min(Instant{milliseconds(timestamp_ms - began_ms + 1).ns}, run_.world().now());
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

// When nothing kept the producer from sending records that it had from `made` on. That is
// linger.ms, an old timestamp or a stuck client, and the wire does not show which.
history::Period WireTimestamps::held(const Attempt& attempt, Flow& flow, Instant made) const {
  made = std::max(made, flow.held_until);
  history::Period free{std::max(made, flow.ended), attempt.sent};
  const NodeIndex client = attempt.client->node;
  // An outage that was over when the client connected for this record leaves no backoff.
  const Instant connected = processes_.at(client).connected;
  if (flow.still_hindered() && (connected <= flow.hindered->to + kLate || made + kLate < connected))
    free.to = std::min(free.to, flow.hindered->from);
  if (const auto known = troubles_.find(client); known != troubles_.end()) {
    const history::Period& trouble = known->second;
    const bool matters =
        trouble.length() > history::kStall || attempt.sent - trouble.to <= history::kStall;
    if (matters && trouble.to >= free.from) free.to = std::min(free.to, trouble.from);
  }
  if (flow.unanswered > 0 || free.length() <= kLate || made + kLate < first_contacts_.at(client))
    return {made, made};
  flow.held_until = free.to;
  return free;
}

Duration WireTimestamps::held_back(const Attempt& attempt) const {
  const history::Period& held = waits_[attempt.number].held;
  const Instant now = run_.world().now();
  if (now - held.from <= history::kStall) return {};
  return (now - held.to > history::kStall ? held.to : now) - held.from;
}

void WireTimestamps::troubled(NodeIndex client, history::Period period) {
  history::Period& last = troubles_.try_emplace(client, period).first->second;
  if (period.from - last.to > history::kStall) last = period;
  last = {std::min(last.from, period.from), std::max(last.to, period.to)};
}

// That lasts until the handshake of its next connection.
void WireTimestamps::broke(NodeIndex client, Instant since) {
  troubled(client, {since, run_.world().now()});
  refused_since_.try_emplace({client, protocol::ApiKey::kApiVersions}, since);
  if (Process& own = processes_.at(client); !own.works && !own.lookup_failed)
    own.lookup_failed = since;
}

void WireTimestamps::interrupted(NodeIndex client, PartitionRef ref) {
  if (const auto flow = flows_.find({client, ref}); flow != flows_.end())
    flow->second.hinder(run_.world().now(), run_.world().now());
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
  Wait wait{.since = made.value_or(attempt.sent), .doubt = {}};
  link_retries(attempt, flow, wait);
  if (!wait.first_made.empty()) {
    wait.since = std::ranges::min(wait.first_made);
  } else if (made && passing_on_.contains(attempt.client->id)) {
    const Instant since = std::max({*made, input.value_or(*made), transaction_began.value_or(*made),
                                    first_contacts_.at(attempt.client->node)});
    const bool held = flow.still_hindered() || (flow.hindered && flow.hindered->to >= since);
    wait.since = held ? std::max(since, flow.hindered->from) : attempt.sent;
    // Its records may have queued behind late or throttled responses.
    const auto trouble = troubles_.find(attempt.client->node);
    if (!held && trouble != troubles_.end() && attempt.sent - trouble->second.to <= kLate)
      wait.unseen = std::max(wait.unseen, attempt.sent - std::max(since, trouble->second.from));
  } else if (flow.still_hindered() && attempt.sent - flow.hindered->to <= kLongestReconnect &&
             (!made ||
              (stamps_when_it_sends(attempt) && flow.sought && *made > flow.hindered->to))) {
    const Duration time = attempt.sent - std::max(flow.active, flow.hindered->from);
    if (time > history::kStall) wait.doubt = time;
  }
  look_for_queue(attempt, flow, wait);
  if (const auto earlier = flow.take_retried(attempt)) {
    const Wait& first = waits_[earlier->attempt->number];
    wait.since = std::min(wait.since, first.since);
    wait.held = {first.held.to, first.held.to};
    if (attempt.sent - earlier->at > kLate) {
      backoffs_[{attempt.client->node.value(), attempt.partition}].push_back(
          {{earlier->at, attempt.sent}, static_cast<protocol::ErrorCode>(earlier->attempt->error)});
    }
  } else {
    wait.held = held(attempt, flow, wait.since);
    const auto refused = refused_topics_.find({attempt.client->node, *attempt.topic});
    if (refused != refused_topics_.end() && refused->second.period.to - wait.since > kLate)
      backoffs_[{attempt.client->node.value(), attempt.partition}].push_back(
          {{refused->second.period.from, attempt.sent}, refused->second.error, true});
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
  const bool invalid = rejects_only_its_records(static_cast<protocol::ErrorCode>(attempt.error));
  if (attempt.acks == 0 || attempt.outcome == Attempt::Outcome::kAcked || invalid) {
    flow.ended = now;
    flow.acked = &attempt;
    flow.sought = false;
    if (stamps_when_it_sends(attempt) && now - waits_since(attempt) > history::kStall)
      held_up(attempt, flow);
    if (waits_[attempt.number].first_made.empty()) flow.passed = attempt.sent;
  } else {
    flow.hinder(attempt.sent, now);
    if (is_final(attempt)) return;
    if (stamps_when_it_sends(attempt)) await_retry(attempt, flow);
    // A client has only a few requests in flight, so it has given up the older ones.
    if (flow.refused.size() == kRefusedMax) flow.refused.pop_front();
    flow.refused.push_back({&attempt, now});
  }
}

void WireTimestamps::follow_refused_topics(NodeIndex client, const Message& response) {
  if (!protocol::is<protocol::MetadataResponse>(response)) return;
  const Instant now = run_.world().now();
  for (const auto& topic : protocol::as<protocol::MetadataResponse>(response).topics) {
    const bool fails = topic.error_code != protocol::ErrorCode::kNone;
    if (!topic.name || (!fails && !refused_topics_.contains({client, *topic.name}))) continue;
    run::Evidence::Backoff& last = refused_topics_[{client, *topic.name}];
    if (!fails && !last.period.open) continue;
    last.period = {last.period.open ? last.period.from : now, now, fails};
    if (fails) last.error = topic.error_code;
  }
}

void WireTimestamps::answered(NodeIndex client, const Message& response,
                              std::optional<Instant> late) {
  const Instant now = run_.world().now(), free = now + milliseconds(response.throttle_ms());
  follow_lookups(client, response, late);
  follow_refused_topics(client, response);
  if (free > now) slowed_until_[client] = free;
  if (late || free > now) troubled(client, {late.value_or(now), free});
  const std::pair step{client, static_cast<protocol::ApiKey>(response.api_key())};
  if (const auto refused = refused_since_.extract(step)) troubled(client, {refused.mapped(), now});
  if (delays_records(response)) refused_since_[step] = now;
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
    if (!cannot_connect(of.first, of.second)) continue;
    flow.hinder(now, now);
    // A client with a record asks for metadata again and again, if it reaches any broker.
    const Instant from = flow.hindered->from;
    const auto is_recent = [from](const std::optional<history::Period>& period) {
      return period && period->to > from;
    };
    flow.sought = flow.sought || processes_.at(of.first).looked_up > from || is_recent(blackout_) ||
                  is_recent(cut_off_[of.first]);
  }
}

}  // namespace logarium::lab
