#pragma once
// The outcome of a sampled run (sim/scenario/sample.hpp): its numbers of records, and the limits of
// `expect` that it cannot decide.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::run {

// Multiplies every number of records by outcome.sample. Records of internal topics count once.
// REQUIRES: its counts are filled in.
void weigh_records(Outcome& outcome, std::int64_t internal_truncated);
[[nodiscard]] std::int64_t records_of(const Outcome& outcome, const checkers::ExplainedLoss& loss);

// Where the exact run may differ from this one by more than usual; empty for an exact run.
[[nodiscard]] std::vector<std::string> sampling_remarks(const Outcome& outcome,
                                                        const scenario::Model& model);

enum class Bound : std::uint8_t { kAtLeast, kAtMost };
// Why the exact run may lie on the other side of the limit; empty when it does not, and always in
// an exact run. REQUIRES: weigh_records() was called, and the outcome has the count.
[[nodiscard]] std::optional<Reason> sampling_doubt(const Outcome& outcome,
                                                   const scenario::Model& model,
                                                   const std::string& name, Bound bound,
                                                   std::int64_t limit);

}  // namespace logarium::run
