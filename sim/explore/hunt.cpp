#include "sim/explore/hunt.hpp"

#include <algorithm>
#include <ctime>
#include <map>
#include <optional>
#include <utility>

#include "engine/config/rules.hpp"
#include "sim/explore/hunt_schedule.hpp"
#include "sim/explore/pool.hpp"

namespace logarium::explore {
namespace {

constexpr const char* kMicroseconds = "cpu us";  // a count that only hunts have

std::int64_t spent_us() {
  timespec time{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return std::int64_t{time.tv_sec} * 1'000'000 + time.tv_nsec / 1000;
}

// How many events seed 1 of each scenario has with all rules on. Empty when the system refused
// worker processes.
std::vector<std::uint64_t> events_of(const std::vector<Hunter>& scenarios, std::uint32_t jobs) {
  std::vector<std::uint64_t> out(scenarios.size());
  const Job job = [&scenarios](std::uint64_t number) {
    SeedResult result = run_seed(scenarios[number].model, 1);
    result.seed = number;
    return result;
  };
  const auto each = [&out](const SeedResult& one) { out[one.seed] = one.events; };
  if (!run_jobs({0, scenarios.size() - 1}, jobs, job, each)) out.clear();
  return out;
}

// An explained loss that the scenario expects is no catch.
bool fails_unexpectedly(const SeedResult& one, const scenario::Model& model) {
  return one.verdict == run::Verdict::kFail &&
         (model.expect.verdict == "pass" || !one.violated.empty() || one.property == kCrash);
}

// Runs the scenarios with one rule off until one of them fails.
class Chase {
 public:
  Chase(const std::vector<Hunter>& scenarios, const HuntOptions& options, HuntSchedule& schedule,
        const std::string& rule)
      : scenarios_(scenarios), options_(options), schedule_(schedule) {
    quarry_.rule = rule;
    for (const Hunter& hunter : scenarios) {
      broken_.push_back(hunter.model);
      broken_.back().rules.off.push_back(rule);
    }
  }

  // Empty when the system refused worker processes.
  std::optional<Quarry> run() {
    while (true) {
      if (!go_on()) return std::nullopt;
      if (!caught_) return quarry_;
      const SeedResult& one = results_.at(*caught_);
      if (passes_otherwise(*caught_)) {
        quarry_.caught = true;
        const HuntSchedule::Turn turn = schedule_.at(*caught_);
        quarry_.scenario = scenarios_[turn.scenario].path;
        quarry_.seed = turn.seed;
        quarry_.property = one.property;
        return quarry_;
      }
      caught_.reset();  // it fails with all rules on: not this rule's doing
    }
  }

 private:
  [[nodiscard]] bool time_is_up() const { return quarry_.cpu_s >= options_.seconds; }

  bool go_on() {
    const NextNumber next = [this]() -> std::optional<std::uint64_t> {
      if (caught_ || time_is_up()) return std::nullopt;
      return next_++;
    };
    const Job job = [this](std::uint64_t number) {
      const HuntSchedule::Turn turn = schedule_.at(number);
      const std::int64_t before = spent_us();
      SeedResult result = run_seed(broken_[turn.scenario], turn.seed);
      result.seed = number;
      result.counts[kMicroseconds] = spent_us() - before;
      return result;
    };
    const auto each = [this](const SeedResult& one) {
      results_[one.seed] = one;
      look();
    };
    look();  // at what came in after the last catch
    return caught_ || run_jobs(next, options_.jobs, job, each);
  }

  // Results count in the order of their numbers, whichever came first.
  void look() {
    for (auto at = results_.find(looked_at_); !caught_ && at != results_.end();
         at = results_.find(looked_at_)) {
      const SeedResult& one = at->second;
      const auto spent = one.counts.find(kMicroseconds);
      if (spent != one.counts.end()) quarry_.cpu_s += static_cast<double>(spent->second) / 1e6;
      ++quarry_.runs;
      if (fails_unexpectedly(one, broken_[schedule_.at(looked_at_).scenario])) caught_ = looked_at_;
      ++looked_at_;
    }
  }

  [[nodiscard]] bool passes_otherwise(std::uint64_t number) const {
    bool passes = false;
    const HuntSchedule::Turn turn = schedule_.at(number);
    const Job job = [this, turn](std::uint64_t) {
      return run_seed(scenarios_[turn.scenario].model, turn.seed);
    };
    const auto each = [&](const SeedResult& one) {
      passes = !fails_unexpectedly(one, scenarios_[turn.scenario].model);
    };
    return run_jobs({number, number}, 1, job, each) && passes;
  }

  const std::vector<Hunter>& scenarios_;
  const HuntOptions& options_;
  HuntSchedule& schedule_;
  std::vector<scenario::Model> broken_;
  Quarry quarry_;
  std::uint64_t next_ = 0, looked_at_ = 0;
  std::map<std::uint64_t, SeedResult> results_;
  std::optional<std::uint64_t> caught_;
};

}  // namespace

Hunt hunt(const std::vector<Hunter>& scenarios, const HuntOptions& options) {
  Hunt out;
  std::vector<std::uint64_t> events = events_of(scenarios, options.jobs);
  if (events.empty()) return out;
  HuntSchedule schedule(std::move(events));
  std::vector<std::string> rules = options.rules;
  if (rules.empty()) {
    for (const RuleInfo& rule : rule_table()) rules.emplace_back(rule.name);
  }
  for (const std::string& rule : rules) {
    std::optional<Quarry> quarry = Chase(scenarios, options, schedule, rule).run();
    if (!quarry) return out;
    if (options.found) options.found(*quarry);
    out.rules.push_back(std::move(*quarry));
  }
  out.complete = true;
  return out;
}

}  // namespace logarium::explore
