#include "sim/explore/trials.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "engine/base/ensure.hpp"
#include "sim/explore/pool.hpp"

namespace logarium::explore {
namespace {

// One flag for each run, which this process raises and workers see.
class SharedFlags {
 public:
  explicit SharedFlags(std::size_t count) : count_(std::max<std::size_t>(count, 1)) {
    void* memory = ::mmap(nullptr, count_ * sizeof(Flag), PROT_READ | PROT_WRITE,
                          MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    ENSURE(memory != MAP_FAILED);
    flags_ = static_cast<Flag*>(memory);  // zeroed: none is raised
  }
  SharedFlags(const SharedFlags&) = delete;
  SharedFlags& operator=(const SharedFlags&) = delete;
  ~SharedFlags() { ::munmap(flags_, count_ * sizeof(Flag)); }
  void raise(std::size_t i) { flags_[i].store(1, std::memory_order_relaxed); }
  [[nodiscard]] bool raised(std::size_t i) const {
    return flags_[i].load(std::memory_order_relaxed) != 0;
  }

 private:
  using Flag = std::atomic<std::uint8_t>;
  static_assert(Flag::is_always_lock_free);
  std::size_t count_;
  Flag* flags_ = nullptr;
};

// The runs of one call: run i is that of candidate i / seeds with seed i % seeds.
class TrialBatch {
 public:
  enum class Until : std::uint8_t { kFirstFound, kAllCounted };

  TrialBatch(const std::vector<scenario::Model>& candidates, const TrialPlan& plan,
             const TrialOptions& options, Until until)
      : candidates_(candidates),
        plan_(plan),
        options_(options),
        until_(until),
        standings_(candidates.size()),
        limit_(candidates.size()),
        needless_(candidates.size() * plan.seeds.size()) {}

  // False when the system refused worker processes.
  bool run() {
    const NextNumber next = [this] { return next_run(); };
    const Job job = [this](std::uint64_t number) { return try_one(number); };
    return run_jobs(next, options_.jobs, job, [this](const SeedResult& one) { learn(one); });
  }
  [[nodiscard]] std::optional<Found> found() const {
    if (limit_ == candidates_.size()) return std::nullopt;
    return Found{limit_, *standings_[limit_].first};
  }
  [[nodiscard]] Trials::Count count(std::size_t candidate) const {
    return {standings_[candidate].failed, standings_[candidate].first};
  }
  [[nodiscard]] std::uint64_t runs() const { return runs_; }

 private:
  struct Standing {
    std::size_t failed = 0, other = 0;
    bool decided = false;
    std::optional<SeedResult> first;  // with the first seed that failed as wanted
    std::size_t first_seed = 0;
  };

  std::optional<std::uint64_t> next_run() {
    const std::size_t all = candidates_.size() * plan_.seeds.size();
    while (next_ < all && needless_.raised(next_)) ++next_;
    if (next_ == all || (options_.time_is_up && options_.time_is_up())) return std::nullopt;
    return next_++;
  }

  // In a worker process.
  [[nodiscard]] SeedResult try_one(std::uint64_t number) const {
    AttemptLimits limits;
    limits.kind = options_.kind;
    if (limits.kind == FailureKind::kViolation) limits.wanted = options_.failure;
    limits.events_max = plan_.events_max;
    limits.given_up = [this, number] {
      return needless_.raised(number) || (options_.time_is_up && options_.time_is_up());
    };
    SeedResult result;
    if (!limits.given_up()) {
      const std::uint64_t seed = plan_.seeds[number % plan_.seeds.size()];
      result = attempt(candidates_[number / plan_.seeds.size()], seed, limits);
    }
    result.seed = number;
    return result;
  }

  void learn(const SeedResult& one) {
    ++runs_;
    const std::size_t candidate = one.seed / plan_.seeds.size();
    const std::size_t seed = one.seed % plan_.seeds.size();
    Standing& standing = standings_[candidate];
    if (standing.decided) return;
    const bool as_wanted = one.failure == options_.failure &&
                           (options_.signature.empty() || one.signature == options_.signature);
    const bool alike =
        options_.kind == FailureKind::kViolation ? one.failure == options_.failure : as_wanted;
    ++(alike ? standing.failed : standing.other);
    if (as_wanted && (!standing.first || seed < standing.first_seed)) {
      standing.first = one;
      standing.first->seed = plan_.seeds[seed];
      standing.first_seed = seed;
    }
    if (until_ == Until::kAllCounted) return;
    const bool too_few = plan_.seeds.size() - standing.other < plan_.failures;
    const bool first_fails = standing.first && standing.first_seed == 0;
    if (first_fails && standing.failed >= plan_.failures) {
      standing.decided = true;
      limit_ = std::min(limit_, candidate);
      skip(limit_ + 1, candidates_.size());
      skip(candidate, candidate + 1);
    } else if (too_few || (seed == 0 && !as_wanted)) {
      standing.decided = true;
      skip(candidate, candidate + 1);
    }
  }
  // All runs of these candidates.
  void skip(std::size_t from, std::size_t to) {
    for (std::size_t i = from * plan_.seeds.size(); i < to * plan_.seeds.size(); ++i) {
      needless_.raise(i);
    }
  }

  const std::vector<scenario::Model>& candidates_;
  const TrialPlan& plan_;
  const TrialOptions& options_;
  Until until_;
  std::vector<Standing> standings_;
  std::size_t limit_;  // the first candidate found so far
  std::size_t next_ = 0;
  std::uint64_t runs_ = 0;
  SharedFlags needless_;
};

}  // namespace

std::optional<Found> Trials::first(const std::vector<scenario::Model>& candidates,
                                   const TrialPlan& plan) {
  TrialBatch batch(candidates, plan, options_, TrialBatch::Until::kFirstFound);
  const bool ran = batch.run() || time_is_up();
  complete_ = complete_ && ran;
  runs_ += batch.runs();
  return batch.found();
}

std::vector<Trials::Count> Trials::count(const std::vector<scenario::Model>& candidates,
                                         const TrialPlan& plan) {
  TrialBatch batch(candidates, plan, options_, TrialBatch::Until::kAllCounted);
  const bool ran = batch.run() || time_is_up();
  complete_ = complete_ && ran;
  runs_ += batch.runs();
  std::vector<Count> out;
  for (std::size_t i = 0; i < candidates.size(); ++i) out.push_back(batch.count(i));
  return out;
}

}  // namespace logarium::explore
