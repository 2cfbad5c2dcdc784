// A drill as JSON; docs/reference/json.md lists the names.
#include <nlohmann/json.hpp>

#include "engine/base/digest.hpp"
#include "sim/drill/drill.hpp"

namespace logarium::drill {
namespace {

using Json = nlohmann::ordered_json;

double to_seconds(std::int64_t ms) { return static_cast<double>(ms) / 1000; }

Json impact_json(const ClientImpact& impact) {
  return {{"lost", impact.lost},
          {"not_stored", impact.not_stored},
          {"explained_losses", impact.explained_losses},
          {"partitions", impact.partitions},
          {"partition_s", to_seconds(impact.partition_ms)},
          {"writes_s", to_seconds(impact.writes_ms)},
          {"reads_s", to_seconds(impact.reads_ms)},
          {"new_records_s", to_seconds(impact.new_records_ms)},
          {"commits_s", to_seconds(impact.commits_ms)}};
}

Json failure_json(const Failure& failure, const Measured& one) {
  Json out = {{"name", failure.name},
              {"kind", failure.kind},
              {"title", failure.title},
              {"detail", failure.detail},
              {"verdict", to_string(one.verdict)},
              {"reason", one.reason},
              {"digest", to_hex(one.digest)},
              {"failed", one.failed},
              {"outage_s", to_seconds(one.outage_ms)},
              {"errors", one.errors},
              {"records", one.records},
              {"p99_write_latency_s", to_seconds(one.p99_write_ms)},
              {"p99_end_to_end_latency_s", to_seconds(one.p99_end_to_end_ms)}};
  out.update(impact_json(one.all));
  out["causes"] = one.causes;
  out["unended"] = one.unended;
  out["exits"] = one.exits;
  Json& topics = out["topics"] = Json::object();
  for (const auto& [name, impact] : one.topics) topics[name] = impact_json(impact);
  return out;
}

Json risk_json(const Drill& drill, const Risk& risk, const Findings& findings) {
  Json out = {{"topic", risk.topic}, {"risks", risk.kinds},   {"partitions", risk.partitions},
              {"advice", risk.fix},  {"remark", risk.remark}, {"remaining_risks", risk.remaining},
              {"test", nullptr}};
  if (const auto found = findings.fixes.find(risk.topic); found != findings.fixes.end()) {
    const Findings::FixTest& test = found->second;
    out["test"] = {{"failure", drill.failures[test.failure].name},
                   {"before", impact_json(test.before)},
                   {"after", impact_json(test.after)},
                   {"helps", test.helps()},
                   {"problem", test.problem}};
    if (test.extended_to.ns > 0)
      out["test"]["extended_to_s"] = to_seconds(test.extended_to.whole_ms());
  }
  return out;
}

Json setting_json(const Failure& failure, const Trial& trial,
                  const std::vector<std::string>& where) {
  return {{"setting", trial.setting},
          {"from", trial.from},
          {"to", trial.to},
          {"where", where},
          {"set", trial.set},
          {"failure", failure.name},
          {"wait", trial.wait},
          {"before_s", to_seconds(trial.before_ms)},
          {"after_s", to_seconds(trial.after_ms)},
          {"helps", trial.helps},
          {"harmful", trial.harmful},
          {"side_effects", trial.side_effects},
          {"cost", cost_of(trial)},
          {"problem", trial.problem}};
}

}  // namespace

std::string to_json(const Drill& drill, const Findings& findings) {
  Json brokers = Json::array(), failures = Json::array(), risks = Json::array(),
       settings = Json::array();
  for (const auto& [id, broker] : drill.layout.brokers)
    brokers.push_back({{"broker", id}, {"real_id", broker.real_id}, {"rack", broker.rack}});
  for (const auto& [failure, measured] : findings.rows)
    failures.push_back(failure_json(drill.failures[failure], measured));
  for (const Risk& risk : drill.risks.topics) risks.push_back(risk_json(drill, risk, findings));
  for (const auto& [failure, trial, where, needs] : findings.settings) {
    settings.push_back(setting_json(drill.failures[failure], trial, where));
    if (needs.ns > 0) settings.back()["needs_failure_s"] = to_seconds(needs.whole_ms());
  }
  Json out = {{"scenario", drill.steady.name}, {"seed", drill.seed},
              {"complete", findings.complete}, {"brokers", brokers},
              {"failures", failures},          {"topics_at_risk", risks},
              {"settings", settings},          {"notes", drill.notes}};
  out["quorum_needs"] = drill.risks.quorum_needs;
  if (drill.steady.sample > 1) out["sample"] = drill.steady.sample;
  return out.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

}  // namespace logarium::drill
