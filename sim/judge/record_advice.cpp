#include "sim/judge/record_advice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/base/some_of.hpp"
#include "engine/base/time_text.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/judge/producer_settings.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using history::Skip;

constexpr const char* kRetention = "retention";
constexpr const char* kOffsetsRetention = "offsets.retention.minutes";
constexpr std::int64_t kSessionTimeoutMax =
    1'800'000;  // the default of group.max.session.timeout.ms

std::int64_t skipped_for(const Records::Consumer& one, Skip why) {
  return one.account.skipped_by[static_cast<std::size_t>(why)];
}

class RecordAdviser {
 public:
  RecordAdviser(Outcome& outcome, const Run& run)
      : outcome_(outcome), run_(run), addresses_(scenario::client_addresses(run.plan().model)) {}

  void add_removals(const Evidence& evidence) {
    for (const auto& [ref, partition] : run_.history().partitions()) {
      for (const auto& [reader, reading] : partition.readings) {
        for (const history::Reading::Jump& jump : reading.jumps)
          add_removers(ref, jump, removers_[partition.topic]);
        // It has not noticed these yet.
        const checkers::PartitionState* log = run_.suite().state().find(ref);
        const Offset next = std::max(reading.reached, reading.start.value_or(Offset(0)));
        const bool wants =
            reading.wanted || reading.awaits_successor || !run_.history().readers()[reader].joins;
        if (wants && log != nullptr && next < log->ghost_start)
          add_removers(ref, {next, log->ghost_start, Skip::kOutOfRange},
                       removers_[partition.topic]);
      }
    }
    for (const auto& [topic, removers] : removers_) {
      std::int64_t out_of_range = 0, still_in_log = 0;
      for (const Records::Consumer& one : outcome_.records.consumers) {
        if (one.account.topic != topic) continue;
        out_of_range += skipped_for(one, Skip::kOutOfRange);
        still_in_log += one.account.reset_past;
      }
      if (!evidence.covers(topic) || out_of_range == 0) continue;
      const bool all_read = out_of_range == still_in_log && sees_log_starts();
      const char* when =
          all_read ? "that a consumer was to read again" : "before a consumer had read them";
      for (const std::string_view action : removers.actions) {
        outcome_.remarks.push_back(fmt::format("{} removed records of {} {}", action, topic, when));
      }
      if (removers.limits.empty()) continue;
      for (const Limits* limits : {&removers.limits, &removers.next_limits}) {
        for (const auto& [name, value] : *limits) {
          const std::int64_t more = name.ends_with(".ms") ? beyond_run(value, 1) : 10 * value;
          advise("skipped", kRetention, {"topic:" + topic + ':', name, text(value), text(more)});
        }
      }
      std::set<std::string> texts;
      for (const auto& [name, value] : removers.limits)
        texts.insert(fmt::format("{}={}", name, value));
      outcome_.remarks.push_back(fmt::format("retention deleted records of {} {} ({})", topic, when,
                                             fmt::join(texts, ", ")));
    }
  }

  // REQUIRES: add_removals() has been called.
  void add_resets() {
    std::set<std::string> notes;
    const char* expiry = nullptr;  // the advice that offsets.retention.minutes belongs to
    for (const Records::Consumer& one : outcome_.records.consumers) {
      // Then neither a kept offset nor kept records would help alone.
      const bool overtaken = skipped_for(one, Skip::kOutOfRange) > 0;
      const Removers& removers = removers_[one.account.topic];
      const bool out_of_range_anyway =
          overtaken && (!removers.actions.empty() || removers.limits.empty());
      bool lacks_offset = skipped_for(one, Skip::kNoCommittedOffset) > 0 ||
                          (overtaken && (skipped_for(one, Skip::kOffsetsDeleted) > 0 ||
                                         skipped_for(one, Skip::kOffsetsLost) > 0));
      if (skipped_for(one, Skip::kOffsetsExpired) > 0) {
        notes.insert(
            fmt::format("group {} skipped records of {}: its committed offsets had expired "
                        "(offsets.retention.minutes), so auto.offset.reset moved it ahead",
                        printable(one.reader.group), one.account.topic));
        if (out_of_range_anyway) {
          lacks_offset = true;
        } else if (overtaken || expiry == nullptr) {
          expiry = overtaken ? kRetention : kOffsetsRetention;
        }
      }
      const bool passed = one.account.reset_past > 0 && sees_log_starts();
      if (passed) {
        notes.insert(fmt::format(
            "{} of the records of {} that {} skipped were still in the log: its offset was out of "
            "range, and auto.offset.reset did not move it to the start",
            one.account.reset_past, one.account.topic, printable(one.reader.name)));
      }
      if (lacks_offset && seeks_to_end(one.reader)) {
        notes.insert(fmt::format(
            "{} had no result from a partition of {} when it restarted, so \"from\": \"latest\" "
            "applied again; auto.offset.reset has no effect on that",
            printable(one.reader.name), one.account.topic));
        lacks_offset = false;
      }
      if (!passed && !lacks_offset) continue;
      for (const history::ClientId client : one.reader.clients) {
        advise_client("skipped", client, "auto.offset.reset", "latest", "earliest",
                      out_of_range_anyway || (overtaken && lacks_offset) ? kRetention : "client");
      }
    }
    if (expiry != nullptr) advise_on_expiry("skipped", expiry);
    for (const auto& [where, why] : run_.clients().rereads()) {
      const auto& [reader, ref] = where;
      const history::Deliveries::Repeats& repeats =
          run_.history().reading(reader, ref)->deliveries.repeats();
      if (repeats.after_change + repeats.without_change == 0) continue;
      if (why == Skip::kOffsetsExpired) advise_on_expiry("delivered twice", kOffsetsRetention);
      notes.insert(fmt::format(
          "records of {} were delivered twice to group {}: its committed offsets {}, so "
          "auto.offset.reset moved it back",
          topic_name(outcome_, ref.topic), printable(run_.history().readers()[reader].group),
          why == Skip::kOffsetsExpired   ? "had expired (offsets.retention.minutes)"
          : why == Skip::kOffsetsDeleted ? "had been deleted"
                                         : "had been lost with records of __consumer_offsets"));
    }
    outcome_.remarks.insert(outcome_.remarks.end(), notes.begin(), notes.end());
  }

  void add_busy_joins() {
    std::map<std::int64_t, std::vector<std::string>> members;  // by session timeout
    for (const auto& [node, session_ms] : run_.clients().busy_joins()) {
      members[session_ms].push_back(printable(run_.world().name(node)));
      const std::int64_t longer = std::min(beyond_run(session_ms, 1), kSessionTimeoutMax);
      if (longer > session_ms && outcome_.counts.at("delivered twice") > 0) {
        advise_client("delivered twice", node.value(), "session.timeout.ms", text(session_ms),
                      text(longer), "session");
      }
    }
    for (const auto& [session_ms, names] : members) {
      outcome_.remarks.push_back(fmt::format(
          "expelled in a rebalance: {}; a cooperative member sends no heartbeat between its "
          "JoinGroup and its next poll, and its processing took longer than session.timeout.ms={}",
          some_of(names, 3), session_ms));
    }
  }

  void add_missed_deletions() {
    const std::int64_t missed = run_.suite().findings().missed_deletions();
    if (missed == 0) return;
    const std::string name = "delete.retention.ms";
    for (const scenario::Topic& topic : run_.plan().model.topics) {
      const std::int64_t value = value_in(topic, name);
      if (topic.implied || milliseconds(value) >= outcome_.simulated) continue;
      advise("missed deletions", name,
             {"topic:" + topic.name + ':', name, text(value), text(beyond_run(value, 1))});
    }
    outcome_.remarks.push_back(
        fmt::format("missed deletions: {}; consumers keep the values of keys whose tombstones "
                    "compaction removed before they were read (delete.retention.ms)",
                    missed * outcome_.sample));
  }

  // Whether the disks would have filled without the files that retention had deleted already.
  void add_deleted_files() {
    const auto& full = run_.retention().full_disk;
    if (!full || full->deleted_share < RetentionClues::FullDisk::kNotableShare ||
        outcome_.impact.unacknowledged.empty())
      return;
    const std::string name = "file.delete.delay.ms";
    for (const scenario::Topic& topic : run_.plan().model.topics) {
      const std::int64_t value = value_in(topic, name);
      if (!topic.implied && value > 0)
        advise("seconds without acks", name, {"topic:" + topic.name + ':', name, text(value), "0"});
    }
  }

  // A batch that is out of sequence stays so, however long its producer tries.
  void add_timeouts() {
    constexpr auto kTimedOut = static_cast<std::int16_t>(protocol::ErrorCode::kRequestTimedOut);
    const auto& clients = run_.driver().roster().client_of;
    std::set<history::ClientId> hopeless;
    for (const Impact::Wait& wait : outcome_.impact.unacknowledged) {
      if (wait.reasons.front().cause.why == Why::kOutOfSequence) hopeless.insert(wait.id);
    }
    // The timeout has ended the waits, so they do not show how long the outage was.
    const std::int64_t enough_ms = 1000 * (outcome_.simulated.whole_ms() / 1000 + 1);
    for (const auto& [name, sent, stored] : outcome_.records.producers) {
      if (!sent.errors.contains(kTimedOut) || hopeless.contains(sent.client) ||
          !clients.contains(NodeIndex(sent.client)))
        continue;
      const ProducerConfig config =
          config_of(run_.plan().model.clients[clients.at(NodeIndex(sent.client))]);
      const auto raise = [&, id = sent.client](const char* setting, std::int64_t value) {
        if (value < enough_ms) advise_client("failed", id, setting, text(value), text(enough_ms));
      };
      raise("delivery.timeout.ms", config.delivery_timeout_ms);
      if (sent.blocked > 0) raise("max.block.ms", config.max_block_ms);
    }
  }

  // Copiers and transfers do the work of an aborted transaction again; a producer does not.
  void add_long_transactions() {
    const std::string limit = "transaction.max.timeout.ms";
    const scenario::Model& model = run_.plan().model;
    Duration longest;
    std::int64_t count = 0, timeout_ms = 0;
    std::map<history::ClientId, std::int64_t> timeouts;
    for (const auto& [node, index] : run_.driver().roster().client_of) {
      if (!scenario::transaction_duration_of(model.clients[index])) continue;
      std::optional<std::int64_t> own;
      for (const auto& op : run_.world().application(node)->transaction_history()->ended()) {
        // A call that has timed out was held up by something else.
        if (op.error == protocol::ErrorCode::kNone ||
            op.error == protocol::ErrorCode::kRequestTimedOut)
          continue;
        if (!own) own = config_of(model.clients[index]).transaction_timeout_ms;
        if (op.ended - op.began <= milliseconds(*own)) continue;
        ++count;
        timeouts[node.value()] = *own;
        if (op.ended - op.began > longest) longest = op.ended - op.began, timeout_ms = *own;
      }
    }
    if (count == 0 || outcome_.counts.at("aborted records") == 0) return;
    outcome_.remarks.push_back(
        fmt::format("{} of the transactions that failed had outlasted transaction.timeout.ms={}; "
                    "the longest took {} s",
                    count, timeout_ms, in_seconds(longest, 1)));
    const std::int64_t enough_ms = beyond_run(0, 1);
    for (const auto& [client, own] : timeouts)
      advise_client("aborted records", client, "transaction.timeout.ms", text(own),
                    text(enough_ms));
    const std::int64_t most =
        scenario::config_number(brokers_, scenario::ConfigKind::kServer, limit);
    if (most < enough_ms)
      advise("aborted records", "client", {"broker:", limit, text(most), text(enough_ms)});
  }

 private:
  // Those of Apache Kafka are observed too late to tell what was still in the log.
  [[nodiscard]] bool sees_log_starts() const { return run_.world().options().foreign == nullptr; }

  // A simulated consumer with `assign` seeks to where its `from` says.
  [[nodiscard]] bool seeks_to_end(const history::Reader& reader) const {
    const auto& clients = run_.driver().roster().client_of;
    return reader.group.empty() && std::ranges::any_of(reader.clients, [&](history::ClientId id) {
             const auto entry = clients.find(NodeIndex(id));
             return entry != clients.end() &&
                    run_.plan().model.clients[entry->second].from == scenario::ReadFrom::kLatest;
           });
  }

  using Limits = std::set<std::pair<std::string, std::int64_t>>;
  // What removed records that a reader had yet to get.
  struct Removers {
    Limits limits;
    Limits next_limits;                  // that may apply once those are raised
    std::set<std::string_view> actions;  // that no setting prevents
  };
  // A limit does not count for records that DeleteRecords would have removed anyway.
  void add_removers(PartitionRef ref, const history::Reading::Jump& jump, Removers& out) const {
    const bool began_below_start = jump.log_start && jump.from < *jump.log_start;
    if (!began_below_start && jump.why != Skip::kOutOfRange) return;
    const RetentionClues& clues = run_.retention();
    const Offset to = began_below_start ? std::min(jump.to, *jump.log_start) : jump.to;
    Offset from = jump.from;
    if (const auto starts = clues.deleted_on_request.find(ref);
        starts != clues.deleted_on_request.end()) {
      const auto above = starts->second.upper_bound(to);
      if (above != starts->second.begin()) from = std::max(from, *std::prev(above));
    }
    if (from > jump.from) out.actions.insert("DeleteRecords");
    if (from >= to || !clues.deletions.contains(ref)) return;
    for (const RetentionClues::Deletions& one : clues.deletions.at(ref)) {
      using By = RetentionClues::Deletions::By;
      if (one.first_end > to || one.last_end <= from) continue;
      if (one.by == By::kFault) {
        out.actions.insert("the fault `expire`");
        continue;
      }
      const bool by_time = one.by == By::kTime;
      if (by_time || (one.retention_ms >= 0 && one.retention_ms < outcome_.simulated.whole_ms()))
        (by_time ? out.limits : out.next_limits).emplace("retention.ms", one.retention_ms);
      if (one.retention_bytes >= 0)
        (by_time ? out.next_limits : out.limits).emplace("retention.bytes", one.retention_bytes);
    }
  }

  static std::string text(std::int64_t value) { return std::to_string(value); }

  // A topic config at the start of the run.
  [[nodiscard]] std::int64_t value_in(const scenario::Topic& topic, const std::string& name) const {
    return scenario::topic_number(brokers_, topic.config, name);
  }

  // Ten times the value, and no less than twice the run, in whole minutes.
  [[nodiscard]] std::int64_t beyond_run(std::int64_t value, std::int64_t unit_ms) const {
    constexpr std::int64_t kMinuteMs = 60'000;
    return std::max(10 * value,
                    (2 * outcome_.simulated.whole_ms() / kMinuteMs + 1) * kMinuteMs / unit_ms);
  }

  // Changes with one count and `reason` are tried together.
  void advise(const std::string& count, const std::string& reason, checkers::SettingChange change) {
    std::vector<RecordAdvice>& all = outcome_.record_advice;
    const auto [place, fresh] = places_.try_emplace({count, reason}, all.size());
    if (fresh) all.push_back({count, {}});
    std::vector<checkers::SettingChange>& changes = all[place->second].changes;
    const auto is_same = [&change](const checkers::SettingChange& one) {
      return one.scope == change.scope && one.name == change.name;
    };
    if (std::ranges::none_of(changes, is_same)) changes.push_back(std::move(change));
  }

  void advise_client(const std::string& count, history::ClientId client, std::string name,
                     std::string from, std::string to, const std::string& reason = "client") {
    const auto& clients = run_.driver().roster().client_of;
    const auto entry = clients.find(NodeIndex(client));
    if (entry == clients.end()) return;
    advise(count, reason,
           {"client:" + addresses_[entry->second] + ':', std::move(name), std::move(from),
            std::move(to)});
  }

  void advise_on_expiry(const std::string& count, const std::string& reason) {
    const std::int64_t minutes =
        scenario::config_number(brokers_, scenario::ConfigKind::kServer, kOffsetsRetention);
    advise(count, reason,
           {"broker:", kOffsetsRetention, text(minutes), text(beyond_run(minutes, 60'000))});
  }

  Outcome& outcome_;
  const Run& run_;
  scenario::ConfigMap brokers_ = scenario::common_broker_config(run_.plan().model.cluster);
  std::vector<std::string> addresses_;
  std::map<std::string, Removers> removers_;                           // by topic
  std::map<std::pair<std::string, std::string>, std::size_t> places_;  // in `record_advice`
};

}  // namespace

void add_record_advice(Outcome& outcome, const Run& run, const Evidence& evidence) {
  RecordAdviser adviser(outcome, run);
  adviser.add_removals(evidence);
  adviser.add_resets();
  adviser.add_busy_joins();
  adviser.add_missed_deletions();
  adviser.add_deleted_files();
  adviser.add_timeouts();
  adviser.add_long_transactions();
}

}  // namespace logarium::run
