#include "sim/explore/shrink.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "sim/explore/failure_causes.hpp"
#include "sim/explore/pool.hpp"
#include "sim/explore/shrink_words.hpp"
#include "sim/explore/simplify.hpp"
#include "sim/explore/steadier.hpp"
#include "sim/explore/trials.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::explore {
namespace {

bool limits_a_percentile(const scenario::Expect& expect) {
  return std::ranges::any_of(expect.at_most, [](const auto& limit) {
    return scenario::parse_count_name(limit.first).value().count->has(scenario::Count::kOfLatency);
  });
}

using Standing = ShrinkResult::Standing;

constexpr std::size_t kCandidatesAtOnce = 16;
constexpr std::size_t kOtherSeeds = 8;
// Of other seeds that must go on failing while a steady scenario gets smaller still.
constexpr std::size_t kMostSeeds = 7;
// With no more than so many, a fault may strike several times.
constexpr std::size_t kFewSeeds = 4;
constexpr int kSteadierRoundsMax = 6;
// Share of the time after which no more is taken out with one seed alone.
constexpr int kFirstPartPercent = 70;
// The look at other seeds at the end may take that much more.
constexpr int kWithLastLookPercent = 110;
constexpr Duration kQuiesceMost = seconds(60);

Duration whole_seconds(std::int64_t ns) {
  return seconds((ns + seconds(1).ns - 1) / seconds(1).ns);
}

void set_course(scenario::Model& model, Duration chaos, Duration quiesce) {
  std::vector<scenario::Phase> phases(3);
  phases[0].lasts = scenario::Number::of(chaos);
  phases[1].kind = scenario::PhaseKind::kHeal;
  phases[1].heal = course_of(model).heal;
  phases[2].kind = scenario::PhaseKind::kQuiesce;
  phases[2].within = scenario::Number::of(quiesce);
  model.phases = std::move(phases);
  model.duration = scenario::Number::of(chaos + quiesce);
}

class Shrinker {
 public:
  Shrinker(const scenario::Model& original, const ShrinkOptions& options)
      : original_(original), options_(options) {}

  ShrinkResult run() {
    if (!look_at_original() || !begin()) return std::move(result_);
    percent_ = kFirstPartPercent;
    drop_limits_that_hold();
    reduce();
    const bool is_small = !time_is_up();
    percent_ = 100;
    // Other seeds cost much time as long as a run is long; then smaller is worth more than
    // steadier.
    if (is_small) make_steady();
    reduce();
    finish();
    return std::move(result_);
  }

 private:
  bool end(Standing standing) {
    result_.standing = standing;
    return false;
  }
  [[nodiscard]] bool time_is_up() const {
    return options_.time_used && options_.time_used() >= percent_;
  }

  bool look_at_original() {
    if (!run_to_end(original_, options_.seed, result_.original)) return end(Standing::kRefused);
    // A scenario that expects its violation is one to shrink, too: the result of a shrink is.
    if (!result_.original.property.empty()) return true;
    if (result_.original.as_expected) return end(Standing::kAsExpected);
    const bool passes =
        result_.original.verdict == run::Verdict::kPass && !result_.original.expectation_failed;
    return (!passes && !result_.original.signature.empty()) || end(Standing::kNoReason);
  }
  // False when the system refuses a worker process.
  static bool run_to_end(const scenario::Model& model, std::uint64_t seed, SeedResult& result) {
    const Job job = [&model](std::uint64_t number) { return run_seed(model, number); };
    return run_jobs(SeedRange{seed, seed}, 1, job,
                    [&result](const SeedResult& one) { result = one; });
  }

  // The scenario without what keeps it large: what has to happen, and what it is to prove.
  [[nodiscard]] scenario::Model bare() const {
    scenario::Model model = original_;
    model.seed = static_cast<std::int64_t>(options_.seed);
    model.proves.clear();
    model.strict = false;
    model.expect.at_least.clear();
    model.expect.happened.clear();
    if (kind_ == FailureKind::kViolation) model.expect = {};
    return model;
  }

  // Runs until the failure that is to stay, and returns what the seed drew.
  scenario::Model fail_once(const scenario::Plan& plan, SeedResult& failed) const {
    constexpr std::string_view kFail = "fail: ";
    const std::string& verdict = original_.expect.verdict;
    std::string property = options_.property;
    if (property.empty() && verdict.starts_with(kFail)) property = verdict.substr(kFail.size());
    while (true) {
      run::Run run(std::make_shared<const scenario::Plan>(plan));
      failed = attempt(run, {.kind = kind_, .wanted = property, .given_up = {}});
      const bool found = property.empty() || failed.property == property;
      if (found || !options_.property.empty()) return run.driver().realised_model();
      property.clear();
    }
  }

  // Writes down what the seed drew, and finds out whether that still fails.
  bool begin() {
    const SeedResult& original = result_.original;
    kind_ = original.property.empty() ? FailureKind::kAny : FailureKind::kViolation;
    SeedResult wanted = original;
    const scenario::Plan plan = scenario::resolve(bare(), options_.seed);
    std::vector<scenario::Model> starts;
    if (original.property != "CRASH") {
      starts.push_back(fail_once(plan, wanted));
      if (wanted.signature.empty()) return end(Standing::kTooLittle);
      const bool other = !options_.property.empty() && wanted.property != options_.property;
      if (other) return end(Standing::kOtherProperty);
      if (wanted.failure != original.failure) {
        result_.original.property = wanted.property;
        result_.original.reason = wanted.reason;
        result_.original.signature = wanted.signature;
      }
    }
    starts.push_back(scenario::written_out(bare(), options_.seed));
    starts.push_back(bare());
    // Without its readers or copiers any scenario would fail like that.
    keeps_clients_ =
        wanted.not_read_back || (kind_ == FailureKind::kAny && !original_.expect.outputs.empty());
    seed_ = options_.seed;
    for (std::uint64_t seed = 1; others_.size() < kOtherSeeds; ++seed) {
      if (seed != seed_) others_.push_back(seed);
    }
    const std::optional<Found> found = first_of(starts, wanted);
    if (!found) return end(trials_->complete() ? Standing::kNotReproduced : Standing::kRefused);
    result_.written_out = found->candidate + 1 < starts.size();
    result_.before = size_of(plan.model, original);
    adopt(std::move(starts[found->candidate]), found->result);
    needs_faults_ = kind_ == FailureKind::kAny && !fails_without_faults(model_);
    // A fault that the failure does not need could become its cause later.
    if (kind_ == FailureKind::kAny && !needs_faults_)
      take(fewer("faults", std::max<std::size_t>(model_.faults.size(), 1)));
    return true;
  }

  [[nodiscard]] bool fails_without_faults(scenario::Model model) {
    model.faults.clear();
    return trials_->count({std::move(model)}, {.seeds = {seed_}})[0].failures > 0;
  }

  // The first that has the failure with its signature, which smaller ones must keep from then on.
  // When none has, only the property counts, or whatever else the failure is named by.
  std::optional<Found> first_of(const std::vector<scenario::Model>& starts,
                                const SeedResult& wanted) {
    percent_ = 1000;
    signature_ = wanted.signature;
    trials_.emplace(TrialOptions{wanted.failure, signature_, kind_, options_.jobs,
                                 [this] { return time_is_up(); }});
    const std::optional<Found> found = trials_->first(starts, {.seeds = {seed_}});
    if (found || signature_.empty() || !trials_->complete()) return found;
    trials_->take_any_signature();
    return trials_->first(starts, {.seeds = {seed_}});
  }

  void adopt(scenario::Model model, const SeedResult& run) {
    model.seed = static_cast<std::int64_t>(run.seed);
    if (run.seed != seed_) {
      std::replace(others_.begin(), others_.end(), run.seed, seed_);
      seed_ = run.seed;
    }
    tree_ = tree_of(model);
    model_ = std::move(model);
    last_ = run;
    if (options_.progress) options_.progress(size_of(model_, {}), trials_->runs());
  }

  [[nodiscard]] std::vector<std::uint64_t> all_seeds() const {
    std::vector<std::uint64_t> out(1 + others_.size(), seed_);
    std::copy(others_.begin(), others_.end(), out.begin() + 1);
    return out;
  }

  [[nodiscard]] TrialPlan trial_plan() const {
    TrialPlan plan{{seed_}, failures_, last_.events + last_.events / 4 + 5000};
    if (failures_ == 1) return plan;
    plan.events_max += last_.events;  // others may take longer
    plan.seeds = all_seeds();
    return plan;
  }

  // Takes every step that leaves the failure as it is. Whether there was any.
  bool take(const Simplification& kind) {
    bool any = false;
    std::size_t next = 0;
    while (!time_is_up()) {
      std::vector<scenario::Model> candidates;
      std::vector<std::size_t> steps;
      const std::size_t end = kind.steps(tree_);
      for (; next < end && candidates.size() < kCandidatesAtOnce; ++next) {
        Tree tree = tree_;
        if (!kind.take(tree, next)) continue;
        std::optional<scenario::Model> model = model_of_rest(tree);
        if (!model || (keeps_clients_ && model->clients.size() < model_.clients.size())) continue;
        if (!tried_.insert(scenario::write(*model)).second) continue;
        candidates.push_back(std::move(*model));
        steps.push_back(next);
      }
      if (candidates.empty()) return any;
      const std::optional<Found> found = trials_->first(candidates, trial_plan());
      if (!found) continue;
      next = steps[found->candidate];
      for (std::size_t i = found->candidate + 1; i < candidates.size(); ++i) {
        tried_.erase(scenario::write(candidates[i]));
      }
      // A limit may be exceeded for another cause once a setting is gone.
      if (needs_faults_ && fails_without_faults(candidates[found->candidate])) continue;
      any = true;
      adopt(std::move(candidates[found->candidate]), found->result);
    }
    return any;
  }

  bool take_halves(std::string_view list) {
    bool any = false;
    for (std::size_t size = item_count(tree_, list); size > 0; size /= 2) {
      any = take(fewer(list, size)) || any;
    }
    return any;
  }

  // What costs most time goes first: the length of the run, groups of settings, clients. That
  // leaves time for the many faults.
  void reduce() {
    // Any limit is exceeded if the faults are severe enough.
    const bool violates = kind_ == FailureKind::kViolation;
    // Any fault can raise a percentile of few records, so only the full run shows which one does.
    if (!violates && limits_a_percentile(model_.expect)) take_halves("faults");
    bool any = true;
    while (any && !time_is_up()) {
      any = shorten_chaos();
      any = take(fewer_settings(1)) || any;
      any = take_halves("clients") || any;
      any = take_halves("faults") || any;
      any = take(fewer("topics", 1)) || any;
      any = take(fewer_settings(3, violates)) || any;
      any = take(fewer_brokers()) || any;
      any = take(fewer_controllers()) || any;
      any = take(smaller_counts()) || any;
      any = take(shorter_waits()) || any;
      any = take(lower_rates()) || any;
      any = take(round_amounts(violates)) || any;
      any = take(plainer_targets(violates)) || any;
      any = take(fewer_settings(9, violates)) || any;
    }
  }

  // A property that is violated in the chaos phase ends a run there, however long the phase is.
  [[nodiscard]] bool fails_in_chaos() const {
    const Duration chaos{course_of(model_).chaos.least()};
    return kind_ == FailureKind::kViolation && last_.simulated_ns < chaos.ns;
  }

  // The same story with less time, without the faults that would come too late.
  [[nodiscard]] std::optional<scenario::Model> with_chaos_of(Duration chaos,
                                                             Duration quiesce) const {
    scenario::Model shorter = model_;
    set_course(shorter, chaos, quiesce);
    std::erase_if(shorter.faults, [chaos](const scenario::Fault& fault) {
      return fault.at && fault.at->least() >= chaos.ns;
    });
    Tree tree = tree_of(shorter);
    return model_of_rest(tree);
  }

  bool shorten_chaos() {
    const Duration chaos{course_of(model_).chaos.greatest()};
    // With one seed only it would leave the others no time.
    if (fails_in_chaos() && failures_ == 1) return false;
    std::vector<scenario::Model> candidates;
    for (const std::int64_t percent : {5, 10, 20, 30, 50, 70, 85}) {
      const Duration less = whole_seconds(chaos.ns / 100 * percent);
      if (less >= chaos) continue;
      std::optional<scenario::Model> model =
          with_chaos_of(less, Duration{course_of(model_).quiesce_within.greatest()});
      const bool is_new = model && tried_.insert(scenario::write(*model)).second;
      if (is_new) candidates.push_back(std::move(*model));
    }
    if (candidates.empty()) return false;
    const std::optional<Found> found = trials_->first(candidates, trial_plan());
    if (found) adopt(std::move(candidates[found->candidate]), found->result);
    return found.has_value();
  }

  // Leaves other seeds some time beyond that which this one takes, and no more.
  void cut_chaos() {
    if (!fails_in_chaos()) return;
    const Duration wanted = whole_seconds(2 * last_.simulated_ns) + seconds(5);
    const scenario::Course course = course_of(model_);
    std::optional<scenario::Model> model =
        with_chaos_of(std::min(wanted, Duration{course.chaos.least()}),
                      std::min(kQuiesceMost, Duration{course.quiesce_within.least()}));
    if (!model) return;
    const std::vector<scenario::Model> candidates{*std::move(model)};
    const std::optional<Found> found = trials_->first(candidates, trial_plan());
    if (found) adopt(candidates[0], found->result);
  }

  [[nodiscard]] std::vector<Trials::Count> count(const std::vector<scenario::Model>& models) {
    return trials_->count(models, {all_seeds(), 1, 2 * last_.events + 20'000});
  }

  // Takes the way to tell the story that fails with most seeds, if these are more than `most`.
  bool tell_steadier(const std::vector<scenario::Model>& ways, std::size_t& most) {
    const std::vector<Trials::Count> counts = count(ways);
    const auto failures = [](const Trials::Count& one) { return one.first ? one.failures : 0; };
    const auto best = std::max_element(
        counts.begin(), counts.end(),
        [&failures](const auto& a, const auto& b) { return failures(a) < failures(b); });
    if (best == counts.end() || failures(*best) <= most) return false;
    most = best->failures;
    adopt(ways[static_cast<std::size_t>(best - counts.begin())], *best->first);
    return true;
  }
  [[nodiscard]] std::vector<scenario::Model> steadier_ways() const {
    std::vector<scenario::Model> out;
    // The run that it looks into is one of this process.
    if (result_.original.property == "CRASH") return out;
    for (const Tree& way : steadier(tree_, circumstances_of(model_, seed_))) {
      if (auto model = model_of(way)) out.push_back(*std::move(model));
    }
    return out;
  }
  [[nodiscard]] std::vector<scenario::Model> repeated_ways() const {
    std::vector<scenario::Model> out;
    const scenario::Course course = course_of(model_);
    for (const Tree& way : repeated(tree_)) {
      auto model = model_of(way);
      if (!model) continue;
      set_course(*model, std::max(kRepeatedChaos, Duration{course.chaos.greatest()}),
                 Duration{course.quiesce_within.greatest()});
      out.push_back(*std::move(model));
    }
    return out;
  }

  // Ties the story to roles and moments until most seeds fail in the same way.
  void make_steady() {
    cut_chaos();
    std::size_t most = count({model_})[0].failures;
    for (int round = 0; round < kSteadierRoundsMax && most < 1 + kOtherSeeds; ++round) {
      if (time_is_up() || !tell_steadier(steadier_ways(), most)) break;
    }
    if (most <= kFewSeeds && !time_is_up()) tell_steadier(repeated_ways(), most);
    failures_ = std::clamp<std::size_t>(most, 1, 1 + kMostSeeds);
  }

  // A limit that holds may be on a topic or client that is no longer needed.
  void drop_limits_that_hold() {
    SeedResult whole;
    if (kind_ == FailureKind::kViolation || !run_to_end(model_, seed_, whole)) return;
    std::vector<scenario::Model> candidates{model_};
    const auto holds = [&whole](const auto& limit) { return !exceeds(whole.counts, limit); };
    if (std::erase_if(candidates[0].expect.at_most, holds) == 0) return;
    if (const std::optional<Found> found = trials_->first(candidates, trial_plan()))
      adopt(candidates[0], found->result);
  }

  void finish() {
    result_.time_was_up = time_is_up();
    percent_ = kWithLastLookPercent;
    const std::size_t failed = count({model_})[0].failures;
    if (failed > 0 && !time_is_up()) {
      result_.other_seeds = others_.size();
      result_.other_seeds_failed = failed - 1;
    }
    if (!signature_.empty() && last_.signature != signature_) result_.other_way = last_.reason;
    result_.runs = trials_->runs();
    scenario::Model model = model_;
    if (kind_ == FailureKind::kViolation) model.expect = expectation_of(last_);
    model.story = story_of(model, last_);
    if (!run_to_end(model, seed_, result_.last)) end(Standing::kRefused);
    result_.after = size_of(scenario::resolve(model, seed_).model, result_.last);
    result_.model = std::move(model);
  }

  const scenario::Model& original_;
  const ShrinkOptions& options_;
  ShrinkResult result_;
  FailureKind kind_ = FailureKind::kViolation;
  bool keeps_clients_ = false;
  bool needs_faults_ = false;  // an expectation is met without them
  std::string signature_;      // of the failure
  std::optional<Trials> trials_;
  int percent_ = 100;  // of the time may be used now
  // The smallest one that fails, with which seed, and how its run ended.
  Tree tree_;
  scenario::Model model_;
  std::uint64_t seed_ = 1;
  SeedResult last_;
  std::vector<std::uint64_t> others_;
  std::size_t failures_ = 1;     // of all seeds, that a smaller one must have
  std::set<std::string> tried_;  // as files
};

}  // namespace

ShrinkResult shrink(const scenario::Model& model, const ShrinkOptions& options) {
  return Shrinker(model, options).run();
}

}  // namespace logarium::explore
