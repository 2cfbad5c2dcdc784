#include "sim/judge/remarks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/base/some_of.hpp"
#include "engine/base/time_text.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/security/sasl.hpp"
#include "sim/checkers/names.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/judge/producer_settings.hpp"
#include "sim/judge/record_advice.hpp"
#include "sim/judge/sampled.hpp"
#include "sim/observers/corrupt_batch.hpp"
#include "sim/outcome/finding_names.hpp"
#include "sim/outcome/idle_faults.hpp"
#include "sim/run/groups.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/notices.hpp"

namespace logarium::run {
namespace {

// L3 excuses these followers, so the run may pass with fewer copies than it should have.
void add_stopped_followers(Outcome& outcome, const Run& run) {
  for (const checkers::PartitionState& partition : run.suite().state().partitions()) {
    for (const checkers::ReplicaState& follower : partition.states) {
      if (partition.deleted || !stops_at_corrupt_batch(run.world(), partition, follower.node))
        continue;
      outcome.remarks.push_back(fmt::format(
          "{} stays at offset {} of {}-{}: it cannot get past a flipped bit in the leader's log",
          run.world().name(follower.node), follower.log_end.value(), partition.promise.name,
          partition.ref.partition.value()));
    }
  }
}

// Where a leader refused batches as out of sequence. One that does not know a producer takes any of
// its batches as the first; an earlier one, sent to a leader that died, then waits in vain.
std::string out_of_sequence(const Outcome& outcome) {
  std::set<std::pair<std::string, std::int32_t>> partitions;
  for (const Impact::Wait& wait : outcome.impact.unacknowledged) {
    for (const Impact::Reason& reason : wait.reasons) {
      if (reason.cause.why == Why::kOutOfSequence && reason.lasted > history::kStall)
        partitions.emplace(wait.topic, wait.partition);
    }
  }
  const auto name = [](const auto& one) { return fmt::format("{}-{}", one.first, one.second); };
  return some_of(partitions | std::views::transform(name), 6);
}

// Only the run shows when a fault with `when` or `after` begins.
void add_triggered_cut_short(Outcome& outcome, const Run& run) {
  std::set<std::string> named;
  for (const scenario::Realised& one : run.driver().realised()) {
    const scenario::Fault& fault = run.plan().model.faults[one.fault];
    const Duration left = run.plan().chaos - one.at;
    if (fault.at || fault.optional || !fault.lasts || fault.lasts->duration() <= left ||
        one.lasted.value_or(left) < left || !run.driver().healed_at() ||
        !named.insert(name_of(fault)).second)
      continue;
    outcome.remarks.push_back(fmt::format("a fault was cut short: {} had {} s before chaos ended",
                                          name_of(fault), in_seconds(left, 1)));
  }
}

std::string size_limits(const Records& records, const Run& run) {
  constexpr auto kTooLarge = static_cast<std::int16_t>(protocol::ErrorCode::kMessageTooLarge);
  const bool per_broker =
      std::ranges::any_of(run.plan().model.cluster.per_broker,
                          [](const auto& one) { return one.config.contains("message.max.bytes"); });
  std::set<std::string> limits;
  for (const Records::Producer& one : records.producers) {
    const history::Writer& sent = one.sent;
    if (sent.errors.contains(kTooLarge) && sent.errors.at(kTooLarge) > sent.oversized) {
      limits.insert(
          fmt::format("{}above max.message.bytes of {}{}",
                      run.hindrances().injected().contains(kTooLarge) ? "injected, or " : "",
                      sent.topic, per_broker ? ", by default its leader's message.max.bytes" : ""));
    }
    const auto& clients = run.driver().roster().client_of;
    if (sent.oversized == 0 || !clients.contains(NodeIndex(sent.client))) continue;
    const ProducerConfig config =
        config_of(run.plan().model.clients[clients.at(NodeIndex(sent.client))]);
    if (config.batch_size > config.buffer_memory) {
      limits.insert(fmt::format("batch.size={} is above buffer.memory={}", config.batch_size,
                                config.buffer_memory));
    } else if (config.buffer_memory < config.max_request_size) {
      limits.insert(fmt::format("above buffer.memory={}", config.buffer_memory));
    } else {
      limits.insert(fmt::format("above max.request.size={}", config.max_request_size));
    }
  }
  return fmt::format("{}", fmt::join(limits, "; "));
}

std::string limits_behind(protocol::ErrorCode error, const Records& records) {
  switch (error) {
    case protocol::ErrorCode::kMessageTooLarge:
      return records.size_limits.empty() ? "" : " (" + records.size_limits + ")";
    case protocol::ErrorCode::kRecordListTooLarge:
      return " (see segment.bytes)";
    case protocol::ErrorCode::kInvalidTimestamp:
      return " (see message.timestamp.before.max.ms and message.timestamp.after.max.ms)";
    default:
      return "";
  }
}

void add_unstored_sends(Outcome& outcome) {
  std::int64_t unstored = 0;
  for (const Records::Producer& one : outcome.records.producers) unstored += one.stored.unstored;
  if (unstored == 0 || outcome.lab) return;
  outcome.remarks.push_back(fmt::format(
      "{} of the records sent with acks=0 {} not in the log; \"lost\" does not count that",
      unstored, unstored == 1 ? "is" : "are"));
}

bool is_reported(const Run& run, const Evidence& evidence, const std::string& topic) {
  return evidence.covers(topic) && !run.suite().state().is_fuzzed(topic);
}

void add_refused_batches(Outcome& outcome, const Run& run, const Evidence& evidence) {
  for (const auto& [topic, limit] : run.surprises().too_large) {
    if (!is_reported(run, evidence, topic)) continue;
    outcome.remarks.push_back(
        fmt::format("{} refused batches above max.message.bytes={} (MESSAGE_TOO_LARGE); with "
                    "acks=0 the producer gets no error",
                    topic, limit));
  }
  for (const std::string& topic : run.surprises().need_keys) {
    if (!is_reported(run, evidence, topic)) continue;
    outcome.remarks.push_back(fmt::format(
        "{} refused records without a key (INVALID_RECORD): a compacted topic needs keys", topic));
  }
}

void add_reordered_keys(Outcome& outcome, const Run& run, const Evidence& evidence) {
  for (const auto& [of, records] : run.clients().keys().reordered()) {
    const history::Reader& reader = run.history().readers()[of.first];
    if (!is_reported(run, evidence, of.second)) continue;
    outcome.remarks.push_back(printable(fmt::format(
        "{}{} got {} of the records of {} after a later one with the same key, which had gone to "
        "another partition; \"keys reordered\" counts that, and \"reordered\" does not",
        reader.joins ? "group " : "", reader.name, records * outcome.sample, of.second)));
  }
}

// A follower outside the ISR is in no client's wait.
void add_follower_window(Outcome& outcome, const Run& run) {
  constexpr Duration kNotable = seconds(5);
  const world::World& world = run.world();
  const NodeIndex follower =
      std::ranges::max(run.driver().roster().brokers, {},
                       [&](NodeIndex one) { return world.longest_window_wait(one).lasted; });
  const auto [leader, lasted] = world.longest_window_wait(follower);
  if (lasted < kNotable) return;
  outcome.remarks.push_back(
      fmt::format("for {} s {} fetched from {} as fast as the socket buffers allow "
                  "(replica.socket.receive.buffer.bytes={}, socket.send.buffer.bytes={})",
                  in_seconds(lasted, 1), world.name(follower), world.name(leader),
                  world.buffers(follower).opened.receive, world.buffers(leader).accepted.send));
}

void add_full_disk(Outcome& outcome, const Run& run) {
  const auto& full = run.retention().full_disk;
  if (!full) return;
  std::vector<std::string> parts;
  if (full->deleted_share >= RetentionClues::FullDisk::kNotableShare)
    parts.push_back(fmt::format("{} % were deleted files that wait for file.delete.delay.ms",
                                full->deleted_share));
  if (full->stray_share >= RetentionClues::FullDisk::kNotableShare)
    parts.push_back(
        fmt::format("{} % were stray replicas, which were deleted or moved while the broker was "
                    "down and which it keeps",
                    full->stray_share));
  if (full->topic_share >= RetentionClues::FullDisk::kNotableShare)
    parts.push_back(fmt::format(
        "{} % belonged to topic {}{}", full->topic_share, full->topic,
        full->future
            ? ", whose oldest segment cannot expire: it has a timestamp ahead of the broker's clock"
        : full->unrolled ? ", mostly in active segments, which retention cannot shorten "
                           "(segment.bytes, segment.ms)"
                         : ""));
  if (!parts.empty())
    outcome.remarks.push_back(fmt::format("when the disk of {} filled, {}",
                                          run.world().name(full->broker),
                                          fmt::join(parts, ", and ")));
}

void add_early_deletions(Outcome& outcome, const Run& run, const Evidence& evidence) {
  const auto add_clock = [&](const RetentionClues::FastClock& clock, const std::string& what,
                             std::string_view setting) {
    outcome.remarks.push_back(
        fmt::format("{} deleted {} before {} was over: its clock was {} ahead",
                    run.world().name(clock.broker), what, setting,
                    scenario::unit_words(scenario::Unit::kDuration,
                                         seconds(clock.ahead.whole_ms() / 1000).ns)));
  };
  for (const auto& [topic, clock] : run.retention().fast_clocks) {
    if (is_reported(run, evidence, topic)) add_clock(clock, "records of " + topic, "retention.ms");
  }
  for (const auto& [group, clock] : run.retention().fast_coordinators)
    add_clock(clock, "offsets of group " + printable(group), "offsets.retention.minutes");
  for (const std::string& topic : run.retention().old_timestamps) {
    if (!is_reported(run, evidence, topic)) continue;
    outcome.remarks.push_back(
        fmt::format("records of {} were deleted before retention.ms was over: they were written "
                    "with old timestamps",
                    topic));
  }
}

// A replica that was away for longer than delete.retention.ms.
void add_missed_by_replicas(Outcome& outcome, const Run& run) {
  std::set<std::string> markers, tombstones;
  for (const checkers::PartitionState& partition : run.suite().state().partitions()) {
    for (const checkers::MissedMarker& one : partition.missed_markers)
      markers.insert(fmt::format("{} in {}", checkers::name_of(one.replica),
                                 partition_name(outcome, partition.ref)));
  }
  for (const checkers::ExcuseUse& use : outcome.excuses) {
    if (use.excuse == checkers::Excuse::kCompacted && use.property == checkers::kCompaction.id)
      tombstones.insert(partition_name(outcome, *use.first.partition));
  }
  if (!markers.empty())
    outcome.remarks.push_back(
        fmt::format("missed transaction markers: {}; compaction had removed them after "
                    "delete.retention.ms, so the transactions stay open there, or end like the "
                    "producer's next one",
                    some_of(markers, 3)));
  if (!tombstones.empty())
    outcome.remarks.push_back(
        fmt::format("the replicas of {} differ: one keeps deleted keys, because compaction had "
                    "removed their tombstones after delete.retention.ms",
                    some_of(tombstones, 3)));
}

// What has passed here, and fails on Apache Kafka or with its Java client.
void add_worse_on_kafka(Outcome& outcome, const Run& run) {
  if (run.hindrances().marker_waited() && !run.suite().state().has_zookeeper())
    outcome.remarks.emplace_back(
        "a transaction ended while one of its partitions had no leader; Kafka 4.3.0 to 4.4.0 then "
        "drops the marker (KAFKA-20734), as a run without the rule markers-wait-for-leader shows");
  if (run.hindrances().repeated_nonce()) outcome.remarks.emplace_back(security::kRepeatedNonce);
  if (run.hindrances().offsets_timed_out())
    outcome.remarks.emplace_back(
        "a KIP-848 member could not fetch its committed offsets for default.api.timeout.ms; Java's "
        "poll() may throw TimeoutException then, and the simulated application polls again");
}

void add_expired_producers(Outcome& outcome) {
  std::set<std::string> topics;
  for (const checkers::ExcuseUse& use : outcome.excuses) {
    if (use.excuse == checkers::Excuse::kExpiredProducer &&
        use.property == checkers::kIdempotence.id && use.first.partition)
      topics.insert(topic_name(outcome, use.first.partition->topic));
  }
  if (topics.empty()) return;
  outcome.remarks.push_back(
      fmt::format("retries of an idempotent producer were stored twice in {}, because its producer "
                  "id had expired; producer.id.expiration.ms counts from the records' timestamps",
                  fmt::join(topics, ", ")));
}

// Limits that hold, although records came to a harm that their names suggest.
void add_narrow_limits(Outcome& outcome, const scenario::Expect& expect) {
  const auto limits = [&expect](std::string_view count) {
    return std::ranges::any_of(expect.at_most, [count](const auto& limit) {
      return scenario::parse_count_name(limit.first).value().count->name == count;
    });
  };
  std::int64_t abandoned = 0, doubled = 0;
  for (const Records::Producer& one : outcome.records.producers) {
    abandoned += one.sent.failed + one.sent.unknown;
    for (const auto& [error, records] : one.sent.errors) abandoned -= records;
  }
  for (const Copied& one : outcome.copied) doubled += one.doubled;
  if (abandoned > 0 && limits("failed") && !limits("unknown"))
    outcome.remarks.emplace_back(
        "\"failed\" leaves out the records that a producer still had when it ended; a limit on "
        "\"unknown\" finds those");
  if (doubled > 0 && !limits("inputs doubled") &&
      (limits("duplicates") || limits("stored twice") || limits("delivered twice")))
    outcome.remarks.emplace_back(
        "each output of a copier is a record of its own; only a limit on \"inputs doubled\" finds "
        "an input with several outputs");
  if (!limits("seconds without reads") && !limits("partition-seconds without reads")) return;
  const Impact& impact = outcome.impact;
  const Duration stall = impact.unreadable.empty() ? Duration{} : impact.unreadable.front().total;
  if (!impact.has_slow_read() && impact.longest_unread > stall * 2 + history::kStall * 5 &&
      !limits("longest unread"))
    outcome.remarks.push_back(fmt::format(
        "a record was unread for {} s; a limit on seconds without reads leaves out a group's "
        "first rebalance and the time in which no consumer ran, and one on \"longest unread\" does "
        "not",
        in_seconds(impact.longest_unread, 1)));
  if (!impact.unreplicated.empty() && !limits("seconds without replication"))
    outcome.remarks.emplace_back(
        "a limit on seconds without reads leaves out records above the high watermark; a limit on "
        "\"seconds without replication\" finds those");
}

// A real producer shows its records only when it sends them.
void add_unseen_sends(Outcome& outcome, const scenario::Expect& expect) {
  const std::vector<Impact::Wait>& waits = outcome.impact.unacknowledged;
  if (!waits.empty() && expect.at_most.contains("failed")) {
    outcome.remarks.emplace_back(
        "\"failed\" leaves out records that a producer gave up before it sent them; a limit on "
        "\"acked\" finds those");
  }
  const auto unexplained = std::ranges::find_if(waits, [](const Impact::Wait& wait) {
    return wait.reasons.front().cause.why == Why::kUnknown;
  });
  if (unexplained == waits.end()) return;
  outcome.remarks.push_back(fmt::format(
      "the waits of {} begin at the timestamps of its records, so they include linger.ms and the "
      "age of a timestamp that the application has set",
      printable(unexplained->who)));
}

void add_notices(Outcome& outcome, const Run& run) {
  const scenario::Model& model = run.plan().model;
  if (model.network.mode == scenario::NetworkMode::kDatagram) {
    outcome.remarks.emplace_back(
        "the network drops, duplicates and reorders single messages, which TCP would hide");
  }
  for (std::string& member : members_that_stopped(run.world(), run.driver())) {
    outcome.remarks.push_back(std::move(member));
  }
  for (const history::Reader& reader : run.history().readers()) {
    const history::Reader::LatePolls& late = reader.late_polls;
    if (late.count == 0) continue;
    outcome.remarks.push_back(fmt::format(
        "members of {} exceeded max.poll.interval.ms={} in {} {}; the longest took {} s",
        printable(reader.name), late.limit.whole_ms(), late.count,
        late.count == 1 ? "poll" : "polls", in_seconds(late.longest, 1)));
  }
  for (std::string& notice : scenario::notices(model, &run.driver().roster())) {
    outcome.remarks.push_back(std::move(notice));
  }
  for (const IdleFault& idle : outcome.idle_faults) {
    // A refusal has a note of its own.
    if (!idle.required && idle.kind != IdleFault::Kind::kRefused)
      outcome.remarks.push_back(to_string(idle));
  }
  std::uint64_t spared = 0;
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    spared += run.driver().outcomes()[i].over_budget;
    const bool first = i == 0 || model.faults[i - 1].origin != model.faults[i].origin;
    const bool needed = model.strict && first && model.faults[i].needed_once;
    const bool whole = outcome.lab || (model.faults[i].optional && !needed);
    if (const auto cut = whole ? std::nullopt : scenario::cut_short(model, model.faults[i])) {
      outcome.remarks.push_back(
          fmt::format("a fault was cut short: {} had {} before chaos ended; to run in full it "
                      "needs {}",
                      name_of(model.faults[i]), to_string(cut->left), cut->advice));
    }
  }
  if (!outcome.lab) add_triggered_cut_short(outcome, run);
  if (spared > 0) {
    outcome.remarks.push_back(
        fmt::format("{} faults were skipped, because they would exceed the fault budget", spared));
  }
  for (const std::string& what : model.expect.happened) {
    if (run.driver().happened(what) && !run.driver().happened(what, true))
      outcome.remarks.push_back(
          fmt::format("\"{}\" happened only while the cluster started", what));
  }
  // One letter apart, and the limit would say nothing.
  if (model.expect.at_most.contains("duplicate") && outcome.counts["duplicates"] > 0) {
    outcome.remarks.emplace_back(
        "`duplicate` counts messages that the network duplicated; records read more than once are "
        "`duplicates`");
  }
}

}  // namespace

std::string failed_sends(const Outcome& outcome) {
  std::map<std::int16_t, std::int64_t> failed;
  std::int64_t blocked = 0;
  for (const Records::Producer& one : outcome.records.producers) {
    blocked += one.sent.blocked;
    for (const auto& [error, records] : one.sent.errors) failed[error] += records;
  }
  if (failed.empty()) return {};
  std::string remark =
      fmt::format("{} failed:", outcome.counts.at("failed") == 1
                                    ? "1 record"
                                    : fmt::format("{} records", outcome.counts.at("failed")));
  for (const auto& [error, records] : failed) {
    remark += fmt::format("{} {} {}", error == failed.begin()->first ? "" : ",",
                          protocol::name_of(static_cast<protocol::ErrorCode>(error)), records);
    remark += limits_behind(static_cast<protocol::ErrorCode>(error), outcome.records);
  }
  if (blocked > 0) {
    remark += fmt::format(
        "; {} of them got no room in buffer.memory, or no metadata, within max.block.ms", blocked);
  }
  if (const auto read = outcome.counts.find("failed and read");
      read != outcome.counts.end() && read->second > 0) {
    remark += fmt::format(
        "; {} of them {} stored and read anyway, so sending them again creates duplicates",
        read->second, read->second == 1 ? "was" : "were");
  }
  std::int64_t retriable = -blocked;
  for (const auto& [error, records] : failed)
    retriable += protocol::is_retriable(static_cast<protocol::ErrorCode>(error)) ? records : 0;
  if (retriable > 0)
    remark += "; delivery.timeout.ms and retries limit how long a producer retries";
  const bool timed_out =
      failed.contains(static_cast<std::int16_t>(protocol::ErrorCode::kRequestTimedOut));
  if (const std::string where = out_of_sequence(outcome); timed_out && !where.empty()) {
    remark += fmt::format(
        "; leaders of {} refused batches as out of sequence, which they do until "
        "delivery.timeout.ms when a later batch came first (KAFKA-14359)",
        where);
    if (outcome.sample > 1) {
      remark += fmt::format(
          "; each such batch counts as at least {} records here, so the exact run may fail far "
          "fewer",
          outcome.sample);
    }
  }
  return with_topic_names(std::move(remark), outcome.topic_names);
}

void add_remarks(Outcome& outcome, const Run& run, const Evidence& evidence) {
  outcome.remarks = evidence.remarks;
  outcome.records.size_limits = size_limits(outcome.records, run);
  if (std::string failed = failed_sends(outcome); !failed.empty())
    outcome.remarks.push_back(std::move(failed));
  add_unstored_sends(outcome);
  add_refused_batches(outcome, run, evidence);
  add_reordered_keys(outcome, run, evidence);
  add_follower_window(outcome, run);
  add_full_disk(outcome, run);
  add_early_deletions(outcome, run, evidence);
  add_record_advice(outcome, run, evidence);
  add_missed_by_replicas(outcome, run);
  add_worse_on_kafka(outcome, run);
  add_expired_producers(outcome);
  add_stopped_followers(outcome, run);
  for (const PipelineResult& one : outcome.pipelines) {
    if (one.by_totals)
      outcome.remarks.push_back(one.name() +
                                ": input keys repeat, so a repeated output can hide a missing one; "
                                "give each input its own key");
  }
  for (std::string& remark : sampling_remarks(outcome, run.plan().model))
    outcome.remarks.push_back(std::move(remark));
  if (!evidence.real_clients) add_narrow_limits(outcome, run.plan().model.expect);
  if (evidence.real_clients && evidence.clients.empty())
    add_unseen_sends(outcome, run.plan().model.expect);
  for (const Impact::UnseenRead& one : outcome.impact.unfetched) {
    outcome.remarks.push_back(
        printable(fmt::format("{} stopped fetching {} while records waited for {} s; it may have "
                              "paused, or given the partition up",
                              client_name(run, one.client), one.topic, in_seconds(one.time, 1))));
  }
  for (const Impact::UnseenRead& one : outcome.impact.maybe_busy) {
    outcome.remarks.push_back(printable(fmt::format(
        "{} sent no fetch for {} s while records of {} waited; the time without reads leaves that "
        "out, because its application may have been processing earlier ones",
        one.group.empty() ? client_name(run, one.client) : "a member of group " + one.group,
        in_seconds(one.time, 1), one.topic)));
  }
  add_notices(outcome, run);
}

}  // namespace logarium::run
