#include "sim/api/include/logarium/logarium.hpp"

#include <algorithm>
#include <mutex>
#include <stdexcept>

#include "sim/api/cluster_reader.hpp"
#include "sim/judge/judge.hpp"
#include "sim/report/report.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium {
namespace {

Verdict verdict_of(run::Verdict verdict) {
  switch (verdict) {
    case run::Verdict::kPass:
      return Verdict::kPass;
    case run::Verdict::kFail:
      return Verdict::kFail;
    case run::Verdict::kInconclusive:
      return Verdict::kInconclusive;
  }
  return Verdict::kInconclusive;
}

Outcome outcome_of(const run::Outcome& judged) {
  Outcome out;
  out.verdict = verdict_of(judged.verdict);
  out.as_expected = judged.as_expected;
  for (const checkers::Violation& violation : judged.violations) {
    std::string id(violation.property.id);
    if (std::find(out.violated.begin(), out.violated.end(), id) == out.violated.end()) {
      out.violated.push_back(std::move(id));
    }
  }
  out.counts = judged.counts;
  out.seed = judged.seed;
  out.digest = judged.digest;
  out.events = judged.events;
  out.report = to_text(judged);
  return out;
}

}  // namespace

struct Scenario::State {
  scenario::Model model;
  std::string path;  // empty: it was given as text
};

struct Run::State {
  scenario::PlanRef plan;
  Outcome outcome;
  std::map<Uuid, std::string> topic_names;
  std::chrono::nanoseconds ready{};  // from which the scenario's times count; 0: it never was
  std::mutex reading;
  std::optional<api::ClusterReader> reader;  // after the first question
};

// ---- Scenario -----------------------------------------------------------------------------------

namespace {

scenario::Model model_of(scenario::ReadResult read) {
  if (read.ok()) return std::move(read.model);
  std::string mistakes;
  for (const scenario::Problem& problem : read.problems) {
    mistakes += (mistakes.empty() ? "" : "\n") + to_string(problem);
  }
  throw std::invalid_argument(mistakes);
}

}  // namespace

Scenario::Scenario(std::shared_ptr<const State> state) : state_(std::move(state)) {}

Scenario Scenario::from_file(const std::string& path) {
  const std::string found = scenario::find_scenario(path);
  return Scenario(
      std::make_shared<const State>(State{model_of(scenario::read_file(found)), found}));
}

Scenario Scenario::from_text(std::string_view json) {
  return Scenario(
      std::make_shared<const State>(State{model_of(scenario::read(json, "scenario")), ""}));
}

Run Scenario::run(std::optional<std::uint64_t> seed) const {
  auto state = std::make_shared<Run::State>();
  const std::uint64_t chosen = seed.value_or(static_cast<std::uint64_t>(state_->model.seed));
  state->plan = std::make_shared<const scenario::Plan>(scenario::resolve(state_->model, chosen));
  const auto start = std::chrono::steady_clock::now();
  run::Run run(state->plan);
  run.to_end();
  run::Outcome judged = run::judge(run);
  judged.scenario_path = state_->path;
  judged.wall =
      nanoseconds(std::chrono::nanoseconds(std::chrono::steady_clock::now() - start).count());
  // What a report says of a failure costs another run; who expects the failure does not read it.
  if (judged.verdict == run::Verdict::kFail && !judged.as_expected) {
    run::add_failure_context(judged, state->plan, {});
  }
  state->outcome = outcome_of(judged);
  state->topic_names = std::move(judged.topic_names);
  if (judged.ready) state->ready = std::chrono::nanoseconds(judged.ready->ns);
  return Run(std::move(state));
}

// ---- Run ----------------------------------------------------------------------------------------

Run::Run(std::shared_ptr<State> state) : state_(std::move(state)) {}

const Outcome& Run::outcome() const { return state_->outcome; }

Cluster Run::cluster_at(std::chrono::nanoseconds time) const {
  const std::lock_guard<std::mutex> alone(state_->reading);
  if (!state_->reader) state_->reader.emplace(state_->plan, state_->topic_names);
  const auto since_start = state_->ready + std::min(time, time.max() - state_->ready);
  Cluster cluster = state_->reader->at(Instant{since_start.count()});
  cluster.time -= state_->ready;
  return cluster;
}

}  // namespace logarium
