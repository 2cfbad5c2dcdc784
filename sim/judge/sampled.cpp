#include "sim/judge/sampled.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <initializer_list>
#include <map>

#include "engine/base/time_text.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/sample_resolution.hpp"

namespace logarium::run {
namespace {

constexpr Duration kLongRecord = milliseconds(500);
constexpr std::string_view kOversizedPolls =
    "the factor does not divide max.poll.records, so a member without a coordinator may fall "
    "behind in the exact run alone";

void multiply(std::int64_t factor, std::initializer_list<std::int64_t*> numbers) {
  for (std::int64_t* number : numbers) *number *= factor;
}

// About two standard deviations of a count of rare events. A sample that has none of them shows
// only that there are fewer than three times its factor.
std::int64_t records_margin(std::int64_t seen, std::int64_t factor) {
  const std::int64_t simulated = seen / factor;
  return factor * (3 + std::llround(2 * std::sqrt(static_cast<double>(simulated))));
}

// Each producer sends whole simulated records only, so that all of them together may send fewer
// records than in the exact run. A count lacks the same share.
std::int64_t rounding_margin(const Outcome& outcome, const scenario::Model& model,
                             std::int64_t seen) {
  std::int64_t unsent = 0, sent = 0;
  for (const scenario::Client& one : model.clients) {
    if (one.kind == scenario::ClientKind::kProducer)
      unsent += model.sample + one.count.value() * (one.records.value() % model.sample);
  }
  for (const auto& [client, own, stored] : outcome.records.producers) sent += own.sent;
  return sent == 0 ? unsent
                   : std::llround(static_cast<double>(seen) / static_cast<double>(sent) *
                                  static_cast<double>(unsent));
}

// A member cannot interrupt the processing of a simulated record, so a rebalance waits for it.
Duration longest_record(const scenario::Model& model) {
  std::int64_t ns = 0;
  for (const scenario::Client& one : model.clients)
    ns = std::max(ns, one.processing.per_record.greatest() * model.sample);
  return {ns};
}

// Simulated records that arrive together queue at a busy consumer, which the exact ones do not.
Duration longest_queue(const scenario::Model& model) {
  const double load = std::min(scenario::consumer_load(model), 0.75);
  return {std::llround(static_cast<double>(longest_record(model).ns) * 6 * load / (1 - load))};
}

// For how long a producer waited for brokers that are gone.
struct Absence {
  Duration unanswered, down;

  explicit Absence(const Impact::Wait& wait) {
    for (const Impact::Reason& reason : wait.reasons) {
      const Why why = reason.cause.why;
      if (why == Why::kSilentBroker || why == Why::kPartitioned || why == Why::kDeadConnection ||
          why == Why::kRetransmission || why == Why::kStaleConnect)
        unanswered = unanswered + reason.lasted;
      if (is_leader_away(why)) down = down + reason.lasted;
    }
  }
  [[nodiscard]] Duration whole() const { return unanswered + down; }
};

// For how long a consumer may stall in the exact run although it does not in the sample. If a
// record is committed just as its broker fails, its consumer may wait as long as producers do,
// whatever they wait for later. A sample seldom has such a record.
Duration unseen_read_stall(const Outcome& outcome) {
  Duration longest;
  if (outcome.records.consumers.empty()) return longest;
  for (const Impact::Wait& wait : outcome.impact.unacknowledged) {
    const bool failed = Absence(wait).whole().ns > 0 || outcome.counts.at("leader changes") > 0;
    if (failed && !wait.lingers()) longest = std::max(longest, wait.total);
  }
  return longest;
}

// How much longer a partition may be unavailable in the exact run. A producer that has no record in
// flight when the leader stops answering gets through sooner than the others, which ends the
// partition's wait. In the exact run each of them may have one.
Duration unseen_write_outage(const Outcome& outcome, const std::string& topic) {
  std::map<std::pair<std::string_view, std::int32_t>, Duration> outages;
  for (const Impact::Wait& wait : outcome.impact.unwritable) {
    if (topic.empty() || wait.topic == topic) outages[{wait.topic, wait.partition}] = wait.total;
  }
  Duration most;
  for (const Impact::Wait& wait : outcome.impact.unacknowledged) {
    const auto outage = outages.find({wait.topic, wait.partition});
    if (const Absence absence(wait); outage != outages.end() && absence.unanswered.ns > 0)
      most = std::max(most, absence.whole() - outage->second);
  }
  return most;
}

// TCP doubles the time between retransmissions. If one came right after a network partition, that
// of the exact run, whose wait begins earlier, may come just before the end and be lost.
Duration missed_retransmission(const Outcome& outcome, const scenario::Model& model) {
  Duration most;
  for (const Impact::Wait& wait : outcome.impact.unacknowledged) {
    const Duration slack = milliseconds(200) + scenario::producer_spacing(model, wait.topic);
    Duration sum;
    for (const Impact::Stretch& one : wait.stretches) {
      const auto cut = std::ranges::find(one.phases.rbegin(), one.phases.rend(), Why::kPartitioned,
                                         &Impact::Stretch::Phase::cause);
      if (cut == one.phases.rend()) continue;
      const Instant healed = cut == one.phases.rbegin() ? one.to : std::prev(cut)->from;
      if (!one.open && one.to - healed <= slack) sum = sum + (one.to - one.from) + slack;
    }
    most = std::max(most, sum);
  }
  return most;
}

// How long a member waits whose commit is in flight when its coordinator stops answering.
Duration unanswered_commit(const Outcome& outcome, const scenario::Model& model) {
  const auto had = [&outcome](const char* count) { return outcome.counts.at(count) > 0; };
  std::int64_t ms = 0;
  if (!had("power loss") && !had("pause") && !had("cut")) return {};
  for (const scenario::Client& client : model.clients) {
    if (client.commit != scenario::CommitKind::kAutomatic)
      ms = std::max(ms, scenario::config_number(client.config, "request.timeout.ms", 30'000));
  }
  return milliseconds(ms);
}

// How long a producer waits whose only request in flight is lost with its broker's power. It sends
// nothing else that would show it the dead connection.
Duration only_request(const Outcome& outcome, const scenario::Model& model) {
  std::int64_t ms = 0;
  for (const scenario::Client& one : model.clients) {
    if (outcome.counts.at("power loss") > 0 &&
        scenario::config_number(one.config, "max.in.flight.requests.per.connection", 5) == 1)
      ms = std::max(ms, scenario::config_number(one.config, "request.timeout.ms", 30'000));
  }
  return milliseconds(ms);
}

Duration longest_write_wait(const Outcome& outcome) {
  Duration longest;
  for (const Impact::Wait& wait : outcome.impact.unacknowledged)
    longest = std::max(longest, wait.total);
  return longest;
}

Duration longest_wait(const Impact& all) {
  Duration longest;
  for (const auto* waits :
       {&all.unacknowledged, &all.unreplicated, &all.unreadable, &all.offset_commits}) {
    for (const Impact::Wait& wait : *waits) longest = std::max(longest, wait.total);
  }
  return longest;
}

// How far a lag may be off. The records of an outage arrive at once, and it depends on batches and
// on commits in flight how many of them are uncommitted together.
std::int64_t backlog_margin(const Outcome& outcome, const scenario::Model& model) {
  std::map<std::string, double> rates;
  for (const scenario::Client& one : model.clients) {
    if (one.kind == scenario::ClientKind::kProducer)
      rates[one.topic] += static_cast<double>(one.rate.value()) / 3600;
  }
  double per_second = 0;
  for (const Records::Consumer& one : outcome.records.consumers) {
    if (one.reader.joins) per_second = std::max(per_second, rates[one.account.topic]);
  }
  const auto ms = static_cast<double>(longest_wait(outcome.impact).whole_ms());
  return std::llround(per_second * ms / 1000);
}

// A rebalance repeats the part of a backlog that happens to be read and not committed.
bool follows_backlog(const Outcome& outcome, const scenario::Count& count) {
  constexpr Duration kCommitInterval = seconds(5);
  if (count.name != "duplicates" && count.name != "delivered twice")
    return count.name == "greatest lag";
  std::vector<history::Period> waits;
  const Impact& all = outcome.impact;
  for (const auto* list : {&all.unacknowledged, &all.unreplicated, &all.offset_commits}) {
    for (const Impact::Wait& wait : *list) {
      for (const Impact::Stretch& one : wait.stretches)
        waits.push_back({one.from, one.to + kCommitInterval});
    }
  }
  const auto meets_wait = [joined = history::joined(waits)](const GroupReport::Rebalance& one) {
    return std::ranges::any_of(joined, [&one](const history::Period& wait) {
      return one.at <= wait.to && wait.from <= one.at + one.took;
    });
  };
  return std::ranges::any_of(outcome.groups, [&](const GroupReport& group) {
    return std::ranges::any_of(group.rebalances, meets_wait);
  });
}

// A wait that the sample may lack altogether is as long as the longest of any kind. It begins with
// a record that is unreplicated, unread or being committed when a fault fires.
Duration unseen_wait(const Outcome& outcome, const scenario::Model& model,
                     const scenario::Count& count) {
  using scenario::Client;
  using scenario::Count;
  const auto is_exposed = [&count](const Client& client) {
    const scenario::Processing& work = client.processing;
    if (count.has(Count::kAfterReplicationWaits) &&
        scenario::config_number(client.config, "acks", -1) >= 0)
      return true;
    if (count.has(Count::kAfterReadWaits) &&
        work.per_poll.greatest() + work.per_record.greatest() > 0)
      return true;
    return count.has(Count::kAfterOffsetCommitWaits) &&
           client.commit != scenario::CommitKind::kAutomatic;
  };
  if (!count.has(Count::kOfWaits) || count.name == "lag drain time") return {};
  Duration longest;
  if (std::ranges::any_of(model.clients, is_exposed)) longest = longest_wait(outcome.impact);
  if (count.has(Count::kAfterWriteWaits)) longest = std::max(longest, only_request(outcome, model));
  if (count.has(Count::kAfterOffsetCommitWaits)) return longest + unanswered_commit(outcome, model);
  // An end-to-end latency includes a read stall, and the one that the sample has may follow it.
  const Duration stall = unseen_read_stall(outcome);
  if (count.has(Count::kAfterWriteWaits) && count.has(Count::kAfterReadWaits) && stall.ns > 0)
    longest = std::max(longest, stall + outcome.impact.longest_unread);
  return longest;
}

// How many partitions' waits the count adds up.
std::int64_t partitions_summed(const scenario::Model& model, const scenario::CountName& name) {
  if (!name.count->name.starts_with("partition-seconds")) return 1;
  std::int64_t partitions = 0;
  for (const auto& [topic, count] : scenario::partitions_by_topic(model)) {
    if (name.topic.empty() || topic == name.topic) partitions += count;
  }
  return std::max<std::int64_t>(partitions, 1);
}

// A tenth and half a second beyond the resolution, in the count's unit.
std::int64_t wait_margin(const Outcome& outcome, const scenario::Model& model,
                         const scenario::CountName& name, std::int64_t seen, std::int64_t faults) {
  const scenario::Resolution resolution = scenario::resolution_of(model, name.topic);
  std::int64_t spacing = resolution.spacing.whole_ms();
  const std::string_view count = name.count->name;
  if (count == "seconds without acks" ||
      (count.starts_with("longest") && count.ends_with("latency")) ||
      (!name.client.empty() && name.count->has(scenario::Count::kOfProducers)))
    spacing = std::max(spacing, scenario::producer_spacing(model, name.topic).whole_ms());
  std::int64_t ms = 500 + spacing;
  // In a total each fault's wait may be too short, and then so short that it is left out.
  if (name.count->unit == scenario::Count::kSeconds)
    ms = std::max(ms, faults * (spacing + std::min<std::int64_t>(2 * spacing, 1000)));
  if (name.count->has(scenario::Count::kAfterReadWaits) &&
      !name.count->has(scenario::Count::kAfterWriteWaits))
    ms += unseen_read_stall(outcome).whole_ms();
  if (faults > 0 && count.ends_with("seconds without writes"))
    ms += unseen_write_outage(outcome, name.topic).whole_ms();
  if (faults > 0 && name.count->has(scenario::Count::kAfterWriteWaits))
    ms += missed_retransmission(outcome, model).whole_ms();
  // With acks=1 later batches can pass one that waits for a timeout, and a sample has few of them.
  if (faults == 0 && count.ends_with("seconds without writes") &&
      std::ranges::any_of(model.clients, scenario::has_acks_one)) {
    Duration unanswered;
    for (const Impact::Wait& wait : outcome.impact.unacknowledged)
      unanswered = std::max(unanswered, Absence(wait).unanswered);
    ms += unanswered.whole_ms();
  }
  if (faults == 0 && name.count->has(scenario::Count::kAfterReadWaits))
    ms += longest_queue(model).whole_ms();
  // The exact run sends the records that piled up in an outage in more requests.
  if (count == "lag drain time") {
    ms += std::llround(static_cast<double>(longest_write_wait(outcome).whole_ms()) *
                       scenario::round_trip_load(model));
  }
  ms *= partitions_summed(model, name);
  // One of the gaps may be a long one.
  if (faults > 0) ms += (resolution.long_gap() - resolution.spacing).whole_ms();
  return seen / 10 + (name.count->unit == scenario::Count::kSeconds ? (ms + 999) / 1000 : ms);
}

// Whether it counts what a producer suffers whose oldest batch was overtaken, and one did.
bool raised_by_overtaken_batch(const Outcome& outcome, const scenario::Count& count) {
  constexpr std::array<std::string_view, 6> kRaised = {"failed",
                                                       "unknown",
                                                       "reordered",
                                                       "seconds without acks",
                                                       "longest write latency",
                                                       "longest end-to-end latency"};
  const auto overtaken = [](const Impact::Wait& wait) {
    return std::ranges::any_of(wait.reasons, [](const Impact::Reason& reason) {
      return reason.cause.why == Why::kOutOfSequence;
    });
  };
  return std::ranges::count(kRaised, count.name) > 0 &&
         std::ranges::any_of(outcome.impact.unacknowledged, overtaken);
}

// Internal topics are not sampled.
bool is_internal(const Outcome& outcome, const checkers::ExplainedLoss& loss) {
  return loss.partition == kMetadataPartition ||
         metadata::is_internal(topic_name(outcome, loss.partition.topic));
}

std::int64_t internal_losses(const Outcome& outcome, const scenario::CountName& name) {
  const bool counts = name.count->name == "lost" || name.count->name == "explained losses";
  std::int64_t out = 0;
  for (const checkers::ExplainedLoss& loss : outcome.explained) {
    const std::string topic = topic_name(outcome, loss.partition.topic);
    if (counts && is_internal(outcome, loss) && name.client.empty() &&
        (name.topic.empty() || name.topic == topic))
      out += loss.next - loss.base;
  }
  return out;
}

// A request in flight has N records in the sample where the exact run may have one.
// A member whose commit is unanswered stops reading, so in the exact run it may repeat less.
bool counts_requests_in_flight(const Outcome& outcome, const scenario::Model& model,
                               const scenario::Count& count) {
  const bool repeats = count.name == "duplicates" || count.name == "delivered twice";
  const auto is_exposed = [&](const Records::Consumer& one) {
    return one.account.repeats.after_change > 0 &&
           std::ranges::any_of(model.clients, [&one](const scenario::Client& client) {
             return client.group == one.reader.group &&
                    client.commit != scenario::CommitKind::kAutomatic;
           });
  };
  if (repeats && unanswered_commit(outcome, model).ns > 0 &&
      std::ranges::any_of(outcome.records.consumers, is_exposed))
    return true;
  if (count.name == "duplicates" || count.name == "consumed")
    return outcome.counts.at("stored twice") > 0;
  return count.name == "stored twice" || count.name == "reordered" || count.name == "unknown";
}

bool follows_rebalances(const scenario::Count& count) {
  constexpr std::array<std::string_view, 7> kNames = {
      "rebalances",         "longest rebalance",
      "partitions moved",   "partition-seconds without owner",
      "time without owner", "duplicates",
      "delivered twice"};
  return std::ranges::count(kNames, count.name) > 0;
}

// Why a fault may raise the count in the exact run alone; else empty.
std::string_view missed_by_faults(const Outcome& outcome, const scenario::Model& model,
                                  const scenario::Count& count, std::int64_t limit) {
  if (std::ranges::count(outcome.idle_faults, IdleFault::Kind::kHitNothing, &IdleFault::kind) > 0)
    return "a fault hit nothing in the sample, and may hit something in the exact run";
  const Duration most =
      count.unit == scenario::Count::kSeconds ? seconds(limit) : milliseconds(limit);
  const auto pauses_client = [most](const scenario::Fault& fault) {
    const auto is_client = [](const std::string& target) {
      return target.find("client") != std::string::npos;
    };
    return fault.action.as<scenario::faults::Pause>() != nullptr &&
           std::ranges::any_of(fault.action->target, is_client) &&
           (!fault.lasts || fault.lasts->duration() > most);
  };
  if (count.has(scenario::Count::kAfterWriteWaits) &&
      std::ranges::any_of(model.faults, pauses_client))
    return "a client was paused, and seldom holds a record of the sample then";
  if (count.has(scenario::Count::kAfterReadWaits) && outcome.counts.at("faults") > 0 &&
      scenario::has_oversized_polls(model))
    return kOversizedPolls;
  const Duration blocked = longest_wait(outcome.impact) + unanswered_commit(outcome, model);
  const auto polls_late = [blocked](const scenario::Client& one) {
    return one.commit != scenario::CommitKind::kAutomatic &&
           milliseconds(scenario::config_number(one.config, "max.poll.interval.ms", 300'000)) <
               blocked;
  };
  const bool of_members = follows_rebalances(count) || count.has(scenario::Count::kAfterReadWaits);
  return of_members && std::ranges::any_of(model.clients, polls_late)
             ? "a commit that the sample lacks may outlast max.poll.interval.ms"
             : "";
}

// A fault or quota whose effect depends on the number of batches; else empty.
std::string_view bottleneck_of(const Outcome& outcome, const scenario::Model& model) {
  const auto had = [&outcome](const char* count) { return outcome.counts.at(count) > 0; };
  const auto slow = [](const Impact::Wait& wait) {
    const Why why = wait.reasons.front().cause.why;
    return why == Why::kSlowDisk || why == Why::kFlush;
  };
  if (had("disk slow") || std::ranges::any_of(outcome.impact.unacknowledged, slow))
    return "a disk was slow";
  const auto compacted = [](const checkers::PropertyResult& one) {
    return one.id == checkers::kCompaction.id && one.tally.checked > 0;
  };
  if (std::ranges::any_of(outcome.properties, compacted)) return "a log was compacted";
  if (!outcome.impact.unacknowledged.empty() && scenario::has_small_buffer(model))
    return scenario::kFullBuffer;
  if (had("disk full")) return "a disk was full";
  if (had("loss") || had("filter") || had("connection reset")) return "messages were lost";
  if (had("delay") || had("bandwidth")) return "a link was slow";
  return had("throttled responses") ? "a client was throttled" : "";
}

std::string_view tight_setting_of(const Outcome& outcome, const scenario::Model& model) {
  return scenario::may_fill_compressed_buffer(model, longest_write_wait(outcome))
             ? "compressed batches may have filled buffer.memory"
             : scenario::tight_setting(model);
}

}  // namespace

std::vector<std::string> sampling_remarks(const Outcome& outcome, const scenario::Model& model) {
  std::vector<std::string> out;
  if (outcome.sample == 1) return out;
  if (const Duration stall = unseen_read_stall(outcome); stall > outcome.impact.longest_unread) {
    out.push_back(
        fmt::format("the exact run may have read stalls of up to {} s that this sample lacks: a "
                    "single record that is committed as its broker fails causes one",
                    in_seconds(stall, 1)));
  }
  if (const Duration more = unseen_write_outage(outcome, ""); more > history::kStall) {
    out.push_back(
        fmt::format("in the exact run a partition may be unavailable for up to {} s longer: more "
                    "producers have a request in flight when its leader stops answering",
                    in_seconds(more, 1)));
  }
  if (const Duration more = missed_retransmission(outcome, model); more > history::kStall) {
    out.push_back(
        fmt::format("in the exact run writes may wait for up to {} s longer: here a TCP "
                    "retransmission came right after the end of a network partition",
                    in_seconds(more, 1)));
  }
  if (!outcome.impact.offset_commits.empty() && scenario::has_oversized_polls(model))
    out.emplace_back(kOversizedPolls);
  std::string_view limit = bottleneck_of(outcome, model);
  if (limit.empty()) limit = tight_setting_of(outcome, model);
  if (!limit.empty()) out.push_back(scenario::batches_notice(limit));
  if (longest_record(model) > kLongRecord && !outcome.groups.empty()) {
    out.push_back(
        fmt::format("a member takes up to {} s for one simulated record, so the exact run may have "
                    "fewer and shorter rebalances",
                    in_seconds(longest_record(model), 1)));
  }
  return out;
}

std::int64_t records_of(const Outcome& outcome, const checkers::ExplainedLoss& loss) {
  return (loss.next - loss.base) * (is_internal(outcome, loss) ? 1 : outcome.sample);
}

void weigh_records(Outcome& outcome, std::int64_t internal_truncated) {
  const std::int64_t factor = outcome.sample;
  if (factor == 1) return;
  for (auto& [name, value] : outcome.counts) {
    const Result<scenario::CountName> parsed = scenario::parse_count_name(name);
    if (!parsed || !parsed.value().count->has(scenario::Count::kOfRecords)) continue;
    const std::int64_t exact =
        std::min(value, name == "records truncated" ? internal_truncated
                                                    : internal_losses(outcome, parsed.value()));
    value = (value - exact) * factor + exact;
  }
  for (auto& [client, sent, stored] : outcome.records.producers) {
    multiply(factor, {&sent.sent, &sent.acked, &sent.failed, &sent.unknown, &sent.unanswered,
                      &sent.resent, &sent.blocked, &stored.lost, &stored.deleted,
                      &stored.stored_twice, &stored.possibly_stored_twice, &stored.reordered,
                      &stored.unstored, &stored.possibly_unstored});
    for (auto& [error, records] : sent.errors) records *= factor;
  }
  for (Records::Consumer& consumer : outcome.records.consumers) {
    history::ReaderAccount& one = consumer.account;
    multiply(factor, {&one.acked, &one.unacked, &one.delivered, &one.never_processed, &one.pending,
                      &one.before_start, &one.aborted, &one.compacted, &one.deleted, &one.lost,
                      &one.reset_past, &one.repeats.after_change, &one.repeats.without_change,
                      &one.repeats.doubtful});
    for (std::int64_t& records : one.skipped_by) records *= factor;
  }
  for (GroupReport& group : outcome.groups) multiply(factor, {&group.repeated, &group.lag});
  for (PipelineResult& one : outcome.pipelines) {
    multiply(factor, {&one.inputs, &one.missing, &one.repeated, &one.of_aborted, &one.unmatched});
  }
  for (Impact::Latency* latency : {&outcome.impact.writes, &outcome.impact.end_to_end}) {
    latency->records *= static_cast<std::uint64_t>(factor);
  }
}

std::optional<Reason> sampling_doubt(const Outcome& outcome, const scenario::Model& model,
                                     const std::string& name, Bound bound, std::int64_t limit) {
  using scenario::Count;
  if (outcome.sample == 1 || (bound == Bound::kAtLeast && limit <= 0)) return std::nullopt;
  const scenario::CountName parsed = scenario::parse_count_name(name).value();
  const Count& count = *parsed.count;
  const std::int64_t seen = outcome.counts.at(name);
  const bool reached = bound == Bound::kAtLeast ? seen >= limit : seen > limit;
  // That something happens at all, a sample shows as well as the whole.
  const bool happened = reached && limit == (bound == Bound::kAtLeast ? 1 : 0);
  std::string why;
  if (count.has(Count::kOfLatency)) {
    why = "sampling changes latencies";
  } else if (count.name == "keys reordered" && !happened) {
    why = "a sample has fewer records of each key";
  } else if (longest_record(model) > kLongRecord && !outcome.groups.empty() &&
             follows_rebalances(count)) {
    why =
        fmt::format("a member takes up to {} s for one simulated record, and cannot poll meanwhile",
                    in_seconds(longest_record(model), 1));
  } else if (reached && !happened && counts_requests_in_flight(outcome, model, count)) {
    why = "a sample overstates the records that are in flight";
  } else if (reached && raised_by_overtaken_batch(outcome, count)) {
    why = "a batch stayed out of sequence, which a sample overstates";
  } else if (const std::string_view bottleneck = bottleneck_of(outcome, model);
             !bottleneck.empty() &&
             (count.has(Count::kOfWaits) ||
              (count.has(Count::kOfRecords | Count::kOfRequests) && !happened))) {
    why = fmt::format("{}, and a sample has other batches than the exact run", bottleneck);
  } else if (const std::string_view tight = tight_setting_of(outcome, model);
             !tight.empty() && count.has(Count::kOfWaits | Count::kOfRecords) &&
             !(happened && (bound == Bound::kAtLeast || count.name == "lost"))) {
    why = fmt::format("{}, and a sample has other batches than the exact run", tight);
  } else if (happened && count.unit == Count::kSeconds && count.has(Count::kOfWaits) &&
             seen <= wait_margin(outcome, model, parsed, seen, 0) + 1) {
    why = "the sample has only a short wait, which may be below a second in the exact run";
  } else if (count.has(Count::kOfRequests) && !reached) {
    why = "a sampled run has fewer requests and batches";
  } else if (count.has(Count::kOfRecords | Count::kOfWaits) && !happened) {
    const std::int64_t backlog =
        follows_backlog(outcome, count) ? backlog_margin(outcome, model) : 0;
    const std::int64_t margin = count.has(Count::kOfRecords)
                                    ? backlog + std::max(records_margin(seen, outcome.sample),
                                                         rounding_margin(outcome, model, seen))
                                    : wait_margin(outcome, model, parsed, seen,
                                                  seen <= limit ? outcome.counts.at("faults") : 0);
    const std::string_view unit = count.unit == Count::kMilliseconds ? " ms" : "";
    const Duration unseen = unseen_wait(outcome, model, count);
    const std::int64_t most =
        count.unit == Count::kSeconds ? (unseen.whole_ms() + 999) / 1000 : unseen.whole_ms();
    if (std::abs(seen - limit) < margin) {
      why = fmt::format("the sample gives {0}{2}, which may be {1}{2} off", seen, margin, unit);
    } else if (!reached && most > 0 && limit < most * partitions_summed(model, parsed) + margin) {
      why = fmt::format("one record that the sample lacks can cause a wait of {} s",
                        in_seconds(unseen, 1));
    }
  }
  if (why.empty() && bound == Bound::kAtMost && reached &&
      count.has(Count::kOfRecords | Count::kOfWaits | Count::kOfRequests) &&
      outcome.counts.at("failed authentications") > 0)
    why = "logins failed, and a sampled producer connects later than the exact one";
  if (why.empty() && !reached) why = missed_by_faults(outcome, model, count, limit);
  if (why.empty()) return std::nullopt;
  return Reason{fmt::format("not judged: \"at {} {}\"", bound == Bound::kAtLeast ? "least" : "most",
                            scenario::count_text(name, limit)),
                why + "; run with --sample 1"};
}

}  // namespace logarium::run
