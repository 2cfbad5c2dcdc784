#include "sim/kafka/real_time.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "engine/base/time_text.hpp"
#include "engine/live/system.hpp"
#include "sim/judge/judge.hpp"
#include "sim/kafka/java_clients.hpp"
#include "sim/kafka/java_workload.hpp"
#include "sim/kafka/support.hpp"
#include "sim/lab/plans.hpp"
#include "sim/lab/verdict.hpp"
#include "sim/record/recorder.hpp"
#include "sim/run/patience.hpp"

namespace logarium::kafka {
namespace {

// Longer than max.block.ms and delivery.timeout.ms together, by Kafka's defaults.
constexpr Duration kJavaPatience = seconds(200);
constexpr Duration kJavaClosing = seconds(35);
constexpr std::int64_t kJavaRecordBytesMax = std::int64_t{8} << 30;

std::string stalled_reader(const history::History& history) {
  for (const auto& [ref, partition] : history.partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      if (!reading.waiting || partition.deleted) continue;
      return fmt::format("{} has not read {}-{} to its end", history.readers()[id].name,
                         partition.topic, ref.partition.value());
    }
  }
  return {};
}

class RealTimeRun {
 public:
  RealTimeRun(scenario::PlanRef plan, const RealTime& how) : plan_(std::move(plan)), how_(how) {
    ClusterOptions kafka = how.kafka;
    kafka.real_clients = how.clients;
    if (how.servers) options_.servers = kafka_servers(kafka);
    options_.plots = how.plots || !how.record.empty();
    options_.before_start = [this](run::Run& run) {
      run_ = &run;
      if (file_) recorder_.emplace(*file_).watch(run);
      if (how_.before_start) how_.before_start(run);
    };
  }

  // The run takes the course of a simulated one.
  Result<run::Outcome> with_simulated_clients() {
    if (!how_.record.empty()) {
      Result<trace::RunFileWriter> created = trace::RunFileWriter::create(how_.record);
      if (!created) return created.error();
      file_.emplace(std::move(created).value());
    }
    options_.plan = plan_;
    options_.openness = scenario::Openness::kClosed;
    options_.ports = false;
    if (Result<> opened = open(); !opened) return opened.error();
    if (Result<> ran = run_until([] { return false; }); !ran) return ran.error();
    run::Evidence evidence;
    if (interrupted_) run_->conclude(progress());
    add_caveats(evidence);
    run::Outcome outcome = run::judge(*run_, evidence);
    outcome.plots = lab_->plots_text();
    if (!file_) return outcome;
    Result<> written = recorder_->flush();
    if (written) written = file_->finish(run_info(*run_, outcome, how_.scenario_text));
    if (!written) return written.error();
    return outcome;
  }

  // To the lab they are real clients like any others.
  Result<run::Outcome> with_java_clients() {
    Result<scenario::Plan> plan =
        lab::plan_of(plan_->model, plan_->seed, lab::OwnClients::kLeftOut);
    if (!plan) return plan.error();
    options_.plan = std::make_shared<const scenario::Plan>(std::move(plan).value());
    options_.bytes_max = kJavaRecordBytesMax;
    auto launched = JavaClients::launch(loop_, *plan_, how_.kafka.installation, how_.kafka.java);
    if (!launched) return launched.error();
    JavaClients& java = *launched.value();
    if (Result<> opened = open(); !opened) return opened.error();
    if (run_->over()) return run::judge(*run_);
    java.start(lab::bootstrap_of(lab_->gateway().doors()));
    Result<std::string> unrest = follow(java);
    if (unrest && interrupted_) unrest = progress();
    if (!unrest) return unrest.error();
    return lab::verdict_of(
        *lab_, {}, unrest.value(), [&](history::History& history, run::Evidence& evidence) {
          evidence.clients = "the Java client of " + how_.kafka.installation.name();
          java.testify(*lab_, history, evidence);
          add_caveats(evidence);
        });
  }

 private:
  Result<> open() {
    Result<std::unique_ptr<lab::Lab>> opened = lab::Lab::open(loop_, log_, options_);
    if (!opened) return opened.error();
    lab_ = std::move(opened).value();
    return Ok{};
  }

  [[nodiscard]] std::string progress() const {
    return fmt::format("{} s of {} s",
                       in_seconds(run_->world().now() - *run_->driver().ready_at(), 1),
                       in_seconds(plan_->chaos, 1));
  }

  // Or until the run is over or interrupted.
  Result<> run_until(std::function<bool()> done) {
    if (run_->over() || interrupted_) return Ok{};
    done_ = std::move(done);
    if (!std::exchange(started_, true)) {
      lab_->start({[this] {
                     interrupted_ = how_.interrupted && !run_->over() && how_.interrupted();
                     if (interrupted_ || done_()) loop_.stop();
                   },
                   [this] { loop_.stop(); },
                   [this](const Error& error) {
                     result_ = error;
                     loop_.stop();
                   }});
    }
    loop_.run();
    loop_.restart();
    return result_;
  }

  // Returns what had not converged.
  Result<std::string> follow(JavaClients& java) {
    const world::World& world = run_->world();
    const Instant healed = *run_->driver().ready_at() + plan_->chaos;
    if (Result<> ran = run_until([&] { return world.now() >= healed; }); !ran) return ran.error();
    if (run_->over() || interrupted_) return run_->unrest();
    for (const std::string& id : lab_->faults().ids()) lab_->faults().withdraw(id);
    run_->driver().start_servers(run_->world());
    const Instant deadline =
        healed + (run::has_deadline(plan_->model) ? plan_->quiesce_within : kJavaPatience);
    Instant calm = healed;
    std::string unrest;
    const auto converged = [&] {
      unrest = java.unfinished(*lab_);
      if (unrest.empty()) unrest = lab_->unrest();
      if (unrest.empty()) unrest = stalled_reader(run_->history());
      if (!unrest.empty()) calm = world.now();
      return world.now() >= std::min(deadline, calm + run::RestWatch::kSettled) || java.ended();
    };
    if (Result<> ran = run_until(converged); !ran) return ran.error();
    if (java.ended()) return Error{"the JVM of the Java clients has ended early"};
    if (!unrest.empty()) return "not converged at the deadline: " + unrest;
    java.stop();
    const Instant closed = world.now() + kJavaClosing;
    if (Result<> ran = run_until([&] { return java.ended() || world.now() >= closed; }); !ran)
      return ran.error();
    return std::string();
  }

  void add_caveats(run::Evidence& evidence) const {
    evidence.interrupted = interrupted_;
    if (!how_.servers) return;
    for (std::string& caveat : caveats_of(*plan_, how_.kafka.installation))
      evidence.remarks.push_back(std::move(caveat));
  }

  scenario::PlanRef plan_;
  const RealTime& how_;
  live::Loop loop_;
  live::LogLines log_;
  lab::LabOptions options_;
  std::optional<trace::RunFileWriter> file_;
  std::optional<run::Recorder> recorder_;
  std::unique_ptr<lab::Lab> lab_;
  run::Run* run_ = nullptr;  // the lab's
  std::function<bool()> done_;
  Result<> result_ = Ok{};
  bool started_ = false, interrupted_ = false;
};

}  // namespace

std::vector<std::string> impossible_in(const scenario::Plan& plan, const RealTime& how) {
  std::vector<std::string> out;
  if (how.servers) out = impossible_in(plan, how.kafka.installation);
  if (!how.clients) return out;
  for (std::string& line : impossible_in_java(plan)) out.push_back(std::move(line));
  return out;
}

Result<run::Outcome> run_in_real_time(const scenario::PlanRef& plan, const RealTime& how) {
  live::prepare_to_serve();
  RealTimeRun real(plan, how);
  return how.clients ? real.with_java_clients() : real.with_simulated_clients();
}

}  // namespace logarium::kafka
