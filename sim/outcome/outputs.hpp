#pragma once
// The expectation "every input key has its output" (scenario::Outputs), judged by the final
// read-back. Records of aborted and open transactions are neither inputs nor outputs.

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/model.hpp"

namespace logarium::run {

class Run;
struct Evidence;

struct PipelineResult {
  scenario::Outputs expected;
  std::int64_t inputs = 0;
  std::int64_t missing = 0;   // inputs without an output
  std::int64_t repeated = 0;  // outputs beyond one for each input with their key
  std::vector<std::string> missing_keys = {}, repeated_keys = {};  // the first few
  std::string undecided = {};  // why it cannot be judged; else empty
  // Outputs of aborted inputs, and those that belong to no input in the log.
  std::int64_t of_aborted = 0, unmatched = 0;
  std::vector<std::string> aborted_keys = {};
  bool by_totals = false;    // keys repeat, and outputs do not show which input they are of
  std::int64_t sharing = 0;  // in a lab: those of `missing` whose key has an output
  std::int64_t keyless = 0;  // outputs

  // What is not as expected, in a sentence; empty when all is, or when it is undecided.
  [[nodiscard]] std::string problem() const;
  [[nodiscard]] bool repeats_too_often() const;
  // "orders -> invoices, orders-dlq"
  [[nodiscard]] std::string name() const;
};

[[nodiscard]] PipelineResult judge_pipeline(const Run& run, const Evidence& evidence,
                                            const scenario::Outputs& expected);

}  // namespace logarium::run
