#pragma once
// Plan: a scenario with every random choice made that a seed can make before the start: numbers,
// whether a fault takes place, and each instant of a repeated fault. What is left to the run is
// which node a role names, and when an event trigger fires.

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/scenario/model.hpp"

namespace logarium::scenario {

inline constexpr std::int64_t kRepetitionsMax = 20'000;

struct Plan {
  std::uint64_t seed = 1;
  // All numbers are constants, `every` has become single faults with `at`; only latencies, value
  // sizes and keys are still distributions, since they are drawn per message or record.
  Model model;
  std::vector<Fault> too_rare;  // chaos ends before their first interval; they are not in `model`
  std::vector<Fault> too_frequent;  // `model` has only their first kRepetitionsMax repetitions
  Duration chaos;                   // faults stop here, counted from ready
  HealKind heal = HealKind::kAll;
  Duration quiesce_within;  // after the heal
};
using PlanRef = std::shared_ptr<const Plan>;

// REQUIRES: a model that read() accepted.
[[nodiscard]] Plan resolve(const Model& model, std::uint64_t seed);

// Whether chaos ends before the first interval of its `every` with any seed.
[[nodiscard]] bool is_too_rare(const Model& model, const Fault& fault);
// Whether it has more than kRepetitionsMax repetitions with any seed.
[[nodiscard]] bool is_too_frequent(const Model& model, const Fault& fault);
// The fewest and the most members that `join` faults may add to a group, over all seeds. They are
// equal in a plan's model.
struct Joining {
  std::int64_t least = 0, most = 0;
};
[[nodiscard]] Joining joining_members(const Model& model, const std::string& group);

// Of what is added to a run that goes on. `every` stays as it is.
[[nodiscard]] Fault resolve(const Fault& fault, const Random& random);
[[nodiscard]] When resolve(When when, const Random& random);

// Draws the numbers of any bound struct.
struct Bound;
void resolve(const Bound& object, const Random& random);

// The model of the seed's plan, as a file may have it. With the same seed it gives the same run.
// REQUIRES: a model that read() accepted.
[[nodiscard]] Model written_out(const Model& model, std::uint64_t seed);

}  // namespace logarium::scenario
