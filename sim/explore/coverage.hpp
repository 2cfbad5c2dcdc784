#pragma once
// Coverage: what runs have reached, and so what a sweep has not tested. It counts marks
// (engine/base/mark.hpp), the effects of the scenario's faults, and the states of the protocol in
// which faults fired. Counts of runs add up in any order, also across shards.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/model.hpp"

namespace logarium::run {
class Run;
}

namespace logarium::explore {

struct Coverage {
  using Counts = std::map<std::string, std::uint64_t>;
  // How far a fault got at best. Results files store the numbers.
  enum class Stage : std::uint8_t {
    kLeftOut,
    kNeverFired,
    kNotApplied,
    kHitNothing,
    kEffect,
    kTooLate,
    kUnaffected,
    kLast = kUnaffected
  };

  std::uint64_t runs = 0;
  Counts marks;                          // by name: the runs that reached it
  std::vector<Stage> faults;             // by place in the scenario
  Counts injected;                       // by type of fault
  std::map<std::string, Counts> states;  // by type of fault, then state: the same
  void add(const Coverage& more);
};

// Steps the run to its end, as Run::to_end() does, and leaves its digest as it would be.
// REQUIRES: `run` is of `model`, has not begun, and is not stepped again.
[[nodiscard]] Coverage cover(run::Run& run, const scenario::Model& model);

}  // namespace logarium::explore
