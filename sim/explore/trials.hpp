#pragma once
// Trials: which of several variants of a scenario still fail in a wanted way, tried side by side in
// worker processes. What it finds does not depend on how many there are.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/attempt.hpp"

namespace logarium::explore {

struct TrialOptions {
  std::string failure;    // the wanted one's name
  std::string signature;  // which a run must have for a candidate to be found; empty: any
  FailureKind kind = FailureKind::kViolation;
  std::uint32_t jobs = 1;
  std::function<bool()> time_is_up;  // runs are given up then; also called in worker processes
};

// How a candidate is tried: once with each seed. The first one must have the wanted failure and its
// signature, and with it at least so many of all must have that failure. Only a violation may
// have any signature there.
struct TrialPlan {
  std::vector<std::uint64_t> seeds;
  std::size_t failures = 1;
  std::uint64_t events_max = ~std::uint64_t{0};  // of each run
};

struct Found {
  std::size_t candidate = 0;
  SeedResult result;  // with the first seed
};

class Trials {
 public:
  explicit Trials(TrialOptions options) : options_(std::move(options)) {}

  // From now on any signature will do.
  void take_any_signature() { options_.signature.clear(); }
  // The first candidate, in their order, that fails often enough.
  [[nodiscard]] std::optional<Found> first(const std::vector<scenario::Model>& candidates,
                                           const TrialPlan& plan);
  // Tries each candidate with all seeds.
  struct Count {
    std::size_t failures = 0;         // seeds that have the wanted failure
    std::optional<SeedResult> first;  // of the first such seed with the wanted signature
  };
  [[nodiscard]] std::vector<Count> count(const std::vector<scenario::Model>& candidates,
                                         const TrialPlan& plan);
  [[nodiscard]] bool time_is_up() const { return options_.time_is_up && options_.time_is_up(); }
  [[nodiscard]] std::uint64_t runs() const { return runs_; }
  // False once the system has refused worker processes.
  [[nodiscard]] bool complete() const { return complete_; }

 private:
  TrialOptions options_;
  std::uint64_t runs_ = 0;
  bool complete_ = true;
};

}  // namespace logarium::explore
