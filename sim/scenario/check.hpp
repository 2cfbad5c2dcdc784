#pragma once
// What needs the whole model to judge: labels, topics and brokers that others name, causes that
// wait for each other, phases, and what this version does not support.

#include <optional>

#include "sim/scenario/model.hpp"
#include "sim/scenario/reader.hpp"

namespace logarium::scenario {

// REQUIRES: the model was read without problems. Adds to the findings.
void check(const Model& model, Naming naming, Findings& findings);
// The names in an `expect` that stands at "expect".
void check_expect(const Model& model, Naming naming, Findings& findings);

// The chaos phase, and what follows it.
struct Course {
  Number chaos;
  HealKind heal = HealKind::kAll;
  Number quiesce_within;
};
// Without phases: chaos for all of `duration` but its last third (at most 20 s).
[[nodiscard]] Course course_of(const Model& model);
// For a file without `duration`: the default, or longer if its chaos phase needs that.
[[nodiscard]] Number derived_duration(const Model& model);

// What is left of a fault's time when chaos ends, and the times that it needs; nothing when it
// has all its time, or when that cannot be told before the run.
struct CutShort {
  Duration left, needed;
  std::string advice;  // "a duration of 120 s"
};
[[nodiscard]] std::optional<CutShort> cut_short(const Model& model, const Fault& fault);

}  // namespace logarium::scenario
