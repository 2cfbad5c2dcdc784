// The outcome as JSON. Scripts depend on its names.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/base/digest.hpp"
#include "sim/judge/sampled.hpp"
#include "sim/outcome/loss_remedies.hpp"
#include "sim/outcome/sites_outcome.hpp"
#include "sim/report/report.hpp"

namespace logarium::run {
namespace {

using Json = nlohmann::ordered_json;

// A number of seconds with its decimals exact to the microsecond.
double seconds_of(std::int64_t ns) {
  const std::int64_t us = ns / 1000;
  return static_cast<double>(us) / 1e6;
}

Json causes_json(const Outcome& outcome, const std::vector<checkers::Cause>& causes) {
  Json list = Json::array();
  for (const checkers::Cause& cause : causes) {
    list.push_back({{"event", cause.event},
                    {"time_s", seconds_of(cause.time.ns)},
                    {"node", node_name(outcome, cause.node)},
                    {"what", cause.text}});
  }
  return list;
}

Json side_json(const Outcome& outcome, const checkers::ForkSide& side) {
  Json out = {{"log", side.log}};
  if (!side.batch) return out;
  const checkers::ForkSide::Batch& batch = *side.batch;
  out["first"] = batch.base.value();
  out["records"] = batch.next - batch.base;
  out["leader_epoch"] = batch.leader_epoch.value();
  if (batch.event != 0) out["event"] = batch.event;
  if (!batch.producer) return out;
  out["producer"] = node_name(outcome, *batch.producer);
  out["batch"] = batch.order;
  return out;
}

Json violation_json(const Outcome& outcome, const checkers::Violation& violation) {
  Json out = {{"property", violation.property.name},
              {"id", violation.property.id},
              {"event", violation.event},
              {"time_s", seconds_of(violation.time.ns)},
              {"node", node_name(outcome, violation.node)},
              {"explanation", violation.explanation},
              {"expected", violation.expected},
              {"seen", violation.seen},
              {"causes", causes_json(outcome, violation.causes)}};
  if (const auto& fork = violation.fork) {
    out["fork"] = {{"offset", fork->at.value()},
                   {"logs", {side_json(outcome, fork->one), side_json(outcome, fork->other)}}};
  }
  return out;
}

Json loss_json(const Outcome& outcome, const checkers::ExplainedLoss& loss) {
  return {{"partition", partition_name(outcome, loss.partition)},
          {"first", loss.base.value()},
          {"records", run::records_of(outcome, loss)},
          {"event", loss.event},
          {"time_s", seconds_of(loss.time.ns)},
          {"explanation", loss.explanation},
          {"advice", loss.advice},
          {"remedy", run::set_options(loss.remedy)},
          {"causes", causes_json(outcome, loss.causes)}};
}

Json unavailable_json(const Outcome& outcome, const checkers::Unavailability& unavailable) {
  return {{"partition", partition_name(outcome, unavailable.partition)},
          {"since_s", seconds_of(unavailable.since.ns)},
          {"explanation", unavailable.explanation},
          {"causes", causes_json(outcome, unavailable.causes)}};
}

Json properties_json(const Outcome& outcome) {
  Json out = Json::object();
  for (const checkers::PropertyResult& one : outcome.properties) {
    out[std::string(one.id)] = {{"status", one.status()},
                                {"checked", one.tally.checked},
                                {"excused", one.tally.excused()},
                                {"excuses", one.tally.excuses}};
  }
  return out;
}

Json excuse_json(const Outcome& outcome, const checkers::ExcuseUse& use) {
  Json out = {{"excuse", checkers::row_of(use.excuse).name},
              {"id", use.property},
              {"count", use.count},
              {"events", {use.first.event, use.last_event}}};
  if (use.first.partition) out["partition"] = partition_name(outcome, *use.first.partition);
  if (use.last_offset) out["offsets"] = {use.first.offset->value(), use.last_offset->value()};
  if (!use.first.subject.empty()) out["subject"] = use.first.subject;
  return out;
}

Json rebalance_json(const GroupReport::Rebalance& one) {
  Json reasons = Json::array();
  for (const GroupReport::Reason& reason : one.reasons) {
    reasons.push_back(
        {{"time_s", seconds_of(reason.at.ns)}, {"reason", reason.what}, {"member", reason.member}});
  }
  return {{"time_s", seconds_of(one.at.ns)},
          {"reasons", std::move(reasons)},
          {"more_reasons", one.more_reasons},
          {"end", one.end},
          {"took_s", seconds_of(one.took.ns)},
          {"generation", one.generation},
          {"members", one.members},
          {"waited_for", one.waited_for},
          {"waited_s", seconds_of(one.waited.ns)},
          {"partitions_moved", one.moved}};
}

Json group_json(const GroupReport& group) {
  Json rebalances = Json::array();
  for (const auto& one : group.rebalances) rebalances.push_back(rebalance_json(one));
  return {{"group", group.group},
          {"partition_s_without_owner", seconds_of(group.partition_time.ns)},
          {"without_owner_s", seconds_of(group.any_time.ns)},
          {"partitions_moved", group.moved},
          {"records_read_twice", group.repeated},
          {"greatest_lag", group.lag},
          {"greatest_lag_partition", group.lag_partition},
          {"rebalances", std::move(rebalances)}};
}

Json reason_json(const Impact::Reason& reason) {
  const Cause& cause = reason.cause;
  Json out = {
      {"why", reason.why}, {"lasted_s", seconds_of(reason.lasted.ns)}, {"text", reason.text}};
  if (cause.node) out["node"] = reason.node;
  if (cause.peer) out["peer"] = reason.peer;
  if (cause.via) out["partition"] = reason.via;
  if (cause.error != protocol::ErrorCode::kNone) out["error"] = protocol::name_of(cause.error);
  if (cause.advice.setting.empty()) return out;
  out["setting"] = cause.advice.setting;
  out["value"] = value_text(cause.advice, cause.advice.value);
  return out;
}

// `who`: the name under which the waiting party stands; empty for none.
Json waits_json(const std::vector<Impact::Wait>& waits, const std::string& who) {
  Json list = Json::array();
  for (const Impact::Wait& wait : waits) {
    Json out;
    if (!wait.topic.empty()) out = {{"topic", wait.topic}, {"partition", wait.partition}};
    if (!who.empty()) out[who] = wait.who;
    out["total_s"] = seconds_of(wait.total.ns);
    out["times"] = wait.stretches.size();
    out["longest_from_s"] = seconds_of(wait.longest().from.ns);
    if (wait.gave_up) out["gave_up"] = true;
    out["why"] = wait.why();
    out["setting"] = wait.setting();
    for (const Impact::Reason& reason : wait.reasons) out["causes"].push_back(reason_json(reason));
    for (const Impact::Stretch& stretch : wait.stretches) {
      out["stretches"].push_back({{"from_s", seconds_of(stretch.from.ns)},
                                  {"to_s", seconds_of(stretch.to.ns)},
                                  {"why", stretch.why},
                                  {"goes_on", stretch.open}});
      if (stretch.phases.size() < 2) continue;
      for (const auto& [from, cause, why] : stretch.phases) {
        out["stretches"].back()["phases"].push_back(
            {{"from_s", seconds_of(from.ns)}, {"why", why}});
      }
    }
    list.push_back(std::move(out));
  }
  return list;
}

Json latency_json(const Impact::Latency& latency) {
  return {{"records", latency.records},
          {"median_s", seconds_of(latency.p50.ns)},
          {"p99_s", seconds_of(latency.p99.ns)},
          {"longest_s", seconds_of(latency.max.ns)}};
}

Json availability_json(const Impact& impact) {
  Json producers = waits_json(impact.unacknowledged, "client");
  for (std::size_t i = 0; i < producers.size(); ++i)
    producers[i]["stuck"] = impact.unacknowledged[i].stuck();
  return {{"without_writes", waits_json(impact.unwritable, "")},
          {"without_reads", waits_json(impact.unreadable, "reader")},
          {"without_commits", waits_json(impact.uncommitted, "transactional_id")},
          {"write_latency", latency_json(impact.writes)},
          {"end_to_end_latency", latency_json(impact.end_to_end)},
          {"longest_unread_s", seconds_of(impact.longest_unread.ns)},
          {"without_acks", std::move(producers)},
          {"without_offset_commits", waits_json(impact.offset_commits, "client")},
          {"without_replication", waits_json(impact.unreplicated, "")},
          {"longest_write", waits_json(impact.longest_write, "client")},
          {"longest_replication", waits_json(impact.longest_replication, "")},
          {"longest_read", waits_json(impact.longest_read, "reader")}};
}

// Built in a loop: each pair of an initializer list costs the compiler much.
void put_numbers(Json& out, std::initializer_list<std::pair<const char*, std::int64_t>> numbers) {
  for (const auto& [name, number] : numbers) out[name] = number;
}

Json records_json(const Records& records) {
  Json producers = Json::array(), consumers = Json::array();
  for (const auto& [client, sent, stored] : records.producers) {
    Json& out = producers.emplace_back(Json{{"client", client}, {"topic", sent.topic}});
    put_numbers(out, {{"sent", sent.sent},
                      {"acknowledged", sent.acked},
                      {"failed", sent.failed},
                      {"unknown", sent.unknown + sent.unanswered},
                      {"pending", sent.pending()},
                      {"lost", stored.lost},
                      {"aborted", stored.aborted},
                      {"stored_twice", stored.stored_twice},
                      {"possibly_stored_twice", stored.possibly_stored_twice},
                      {"reordered", stored.reordered}});
  }
  for (const auto& [reader, one, first_skip] : records.consumers) {
    Json& out = consumers.emplace_back(
        Json{{"reader", reader.name}, {"group", reader.group}, {"topic", one.topic}});
    put_numbers(out, {{"acknowledged", one.acked},
                      {"stored_without_ack", one.unacked},
                      {"delivered", one.delivered},
                      {"skipped", one.skipped()},
                      {"never_processed", one.never_processed},
                      {"pending", one.pending},
                      {"before_start", one.before_start},
                      {"aborted", one.aborted},
                      {"compacted", one.compacted},
                      {"deleted", one.deleted},
                      {"lost", one.lost},
                      {"delivered_twice", one.repeats.after_change + one.repeats.without_change},
                      {"delivered_twice_without_rebalance", one.repeats.without_change},
                      {"possibly_delivered_twice", one.repeats.doubtful}});
    Json& reasons = out["skip_reasons"] = Json::object();
    for (std::size_t i = 0; i < one.skipped_by.size(); ++i) {
      if (one.skipped_by[i] > 0)
        reasons[std::string(to_string(static_cast<history::Skip>(i)))] = one.skipped_by[i];
    }
  }
  return {{"producers", std::move(producers)}, {"consumers", std::move(consumers)}};
}

void add_lists(const Outcome& outcome, Json& json) {
  json["outputs"] = json["faults_without_effect"] = json["incomplete_faults"] = json["timeline"] =
      Json::array();
  for (const PipelineResult& one : outcome.pipelines) {
    Json& out =
        json["outputs"].emplace_back(Json{{"from", one.expected.from}, {"to", one.expected.to}});
    put_numbers(out, {{"inputs", one.inputs},
                      {"missing", one.missing},
                      {"repeated", one.repeated},
                      {"of_aborted", one.of_aborted},
                      {"unmatched", one.unmatched}});
    out["undecided"] = one.undecided;
  }
  for (const IdleFault& one : outcome.idle_faults) {
    json[one.partly ? "incomplete_faults" : "faults_without_effect"].push_back(
        {{"fault", one.name}, {"why", to_string(one.kind)}});
  }
  for (const Happening& one : outcome.timeline) {
    json["timeline"].push_back({{"time_s", seconds_of(one.at.ns)},
                                {"what", one.text},
                                {"injected", one.kind != Happening::Kind::kCluster}});
  }
  if (const auto& loss = outcome.loss_experiment) {
    json["loss_experiment"] = {{"set", run::set_options(loss->advice.changes)},
                               {"lost_before", loss->before},
                               {"lost_after", loss->after},
                               {"side_effects", loss->side_effects},
                               {"problem", loss->problem}};
  }
  if (!outcome.experiments) return;
  json["record_experiments"] = Json::array();
  for (const CountExperiment& one : outcome.record_experiments) {
    json["record_experiments"].push_back({{"count", one.advice.count},
                                          {"set", run::set_options(one.advice.changes)},
                                          {"before", one.before},
                                          {"after", one.after},
                                          {"side_effects", one.side_effects},
                                          {"problem", one.problem}});
  }
  json["experiments"] = Json::array();
  for (const Experiment& one : *outcome.experiments) {
    json["experiments"].push_back({{"setting", one.setting},
                                   {"from", one.from},
                                   {"to", one.to},
                                   {"set", one.settings},
                                   {"wait", one.subject},
                                   {"before_s", seconds_of(one.before.ns)},
                                   {"after_s", seconds_of(one.after.ns)},
                                   {"of_longest", one.of_longest},
                                   {"effect", one.effect},
                                   {"harmful", one.harmful},
                                   {"side_effects", one.side_effects},
                                   {"problem", one.problem},
                                   {"other_wait", nullptr}});
    if (const auto& other = one.other_wait) {
      json["experiments"].back()["other_wait"] = {{"wait", other->subject},
                                                  {"before_s", seconds_of(other->before.ns)},
                                                  {"after_s", seconds_of(other->after.ns)}};
    }
  }
}

Json fault_experiment_json(const FaultExperiment& one) {
  Json json{{"fault", one.fault},
            {"index", one.origin ? Json(*one.origin) : Json()},
            {"verdict", to_string(one.verdict)},
            {"violations_gone", one.violations_gone},
            {"violations_new", one.violations_new},
            {"counts", Json::object()},
            {"waits", Json::array()},
            {"faults_gone", one.faults_gone},
            {"faults_new", one.faults_new},
            {"faults_changed", one.faults_changed}};
  for (const auto& [name, before, after] : one.counts)
    json["counts"][name] = {{"before", before}, {"after", after}};
  for (const std::vector<FaultExperiment::Wait>& alike : one.waits) {
    for (const auto& [subject, before, after] : alike) {
      json["waits"].push_back({{"wait", subject},
                               {"before_s", seconds_of(before.ns)},
                               {"after_s", seconds_of(after.ns)}});
    }
  }
  return json;
}

Json outcome_json(const Outcome& outcome) {
  Json json;
  json["scenario"] = outcome.scenario;
  json["seed"] = outcome.seed;
  if (!outcome.servers.empty()) json["servers"] = outcome.servers;
  if (!outcome.clients.empty()) json["clients"] = outcome.clients;
  json["rules_off"] = outcome.rules_off;
  json["verdict"] = to_string(outcome.verdict);
  json["as_expected"] = outcome.as_expected;
  json["expectation_failed"] = outcome.expectation_failed;
  if (outcome.interrupted) json["interrupted"] = true;
  json["digest"] = to_hex(outcome.digest);
  json["events"] = outcome.events;
  if (outcome.sample > 1) json["sample"] = outcome.sample;
  if (outcome.ready) json["ready_s"] = seconds_of(outcome.ready->ns);
  json["simulated_s"] = seconds_of(outcome.simulated.ns);
  json["wall_s"] = seconds_of(outcome.wall.ns);
  json["counts"] = outcome.counts;
  json["fault_effects"] = outcome.fault_effects;
  json["violations"] = Json::array();
  for (const auto& violation : outcome.violations) {
    json["violations"].push_back(violation_json(outcome, violation));
  }
  json["violation_count"] = outcome.violation_count;
  json["explained_losses"] = Json::array();
  for (const auto& loss : outcome.explained) {
    json["explained_losses"].push_back(loss_json(outcome, loss));
  }
  json["unavailable"] = Json::array();
  for (const auto& unavailable : outcome.unavailable) {
    json["unavailable"].push_back(unavailable_json(outcome, unavailable));
  }
  json["refused"] = Json::array();
  for (const Refusal& refusal : outcome.refused) {
    json["refused"].push_back({{"action", refusal.action},
                               {"error", refusal.error},
                               {"message", refusal.message},
                               {"times", refusal.times}});
  }
  json["availability"] = availability_json(outcome.impact);
  json["groups"] = Json::array();
  for (const GroupReport& group : outcome.groups) json["groups"].push_back(group_json(group));
  json["expected"] = outcome.expected;
  json["reasons"] = Json::array();
  for (const Reason& reason : outcome.reasons) json["reasons"].push_back(reason.text());
  if (!outcome.as_expected && outcome.reasons.empty() && outcome.violations.empty())
    json["reasons"].push_back(reason_of(outcome).text());
  json["remarks"] = outcome.remarks;
  json["properties"] = properties_json(outcome);
  json["excuses"] = Json::array();
  for (const auto& use : outcome.excuses) json["excuses"].push_back(excuse_json(outcome, use));
  json["records"] = records_json(outcome.records);
  add_lists(outcome, json);
  if (outcome.fault_experiments) {
    Json& list = json["fault_experiments"] = Json::array();
    for (const FaultExperiment& one : *outcome.fault_experiments)
      list.push_back(fault_experiment_json(one));
  }
  return json;
}

void add_sites(const SitesOutcome& across, Json& json) {
  for (const char* key :
       {"fault_effects", "explained_losses", "unavailable", "refused", "availability", "groups",
        "excuses", "records", "outputs", "faults_without_effect", "incomplete_faults"})
    json.erase(key);
  json["mirrors"] = json["recovery_points"] = json["recovery_times"] = json["groups"] =
      Json::array();
  for (const SitesOutcome::Mirror& one : across.mirrors) {
    json["mirrors"].push_back({{"name", one.name},
                               {"topics", one.topics},
                               {"mirrored", one.mirrored},
                               {"mirrored_twice", one.twice},
                               {"never_mirrored", one.never},
                               {"aborted_and_mirrored", one.aborted},
                               {"checkpoints", one.checkpoints},
                               {"median_delay_s", seconds_of(one.median_delay.ns)},
                               {"longest_delay_s", seconds_of(one.longest_delay.ns)},
                               {"lag_by_second", one.lag}});
  }
  for (const SitesOutcome::RecoveryPoint& one : across.recovery_points) {
    json["recovery_points"].push_back({{"from", one.from},
                                       {"to", one.to},
                                       {"of", one.of_failover ? "failover" : "outage"},
                                       {"time_s", seconds_of(one.at.ns)},
                                       {"records", one.records},
                                       {"span_s", seconds_of(one.span.ns)},
                                       {"unmirrored", one.unmirrored},
                                       {"left_out", one.left_out}});
  }
  for (const SitesOutcome::RecoveryTime& one : across.recovery_times) {
    json["recovery_times"].push_back({{"client", one.client},
                                      {"from", one.from},
                                      {"to", one.to},
                                      {"time_s", seconds_of(one.at.ns)},
                                      {"took_s", seconds_of(one.took.ns)},
                                      {"recovered", one.recovered}});
  }
  for (const SitesOutcome::Group& one : across.groups) {
    json["groups"].push_back({{"group", one.name},
                              {"read", one.read},
                              {"read_twice", one.twice},
                              {"never_read", one.never}});
  }
  for (const Outcome& site : across.sites) json["sites"][site.scenario] = outcome_json(site);
}

}  // namespace

std::string to_json(const Outcome& outcome, const std::string& more) {
  Json json = outcome_json(outcome);
  if (outcome.sites) add_sites(*outcome.sites, json);
  json.update(Json::parse(more));
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace logarium::run
