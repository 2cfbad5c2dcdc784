#pragma once
// Refusals: administrative actions of a scenario that the cluster did not carry out. The fault was
// applied, for the request was sent; what the scenario is about may not have happened all the same.

#include <optional>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// In the order of the scenario's faults; equal ones of a fault are one. An answer by which things
// are as the action wants them is no refusal: an earlier attempt may have done it and its answer
// may have been lost.
[[nodiscard]] std::vector<Refusal> refusals_of(const Run& run);

// How often a fault's action was not done, also because things were so already, and Kafka's name of
// the last error.
struct NotDone {
  std::uint64_t times = 0;
  std::string error;
};
[[nodiscard]] NotDone not_done_of(const Run& run, std::size_t fault);
// Set if the cluster has refused each of the fault's requests, or they changed nothing for anybody.
[[nodiscard]] std::optional<IdleFault::Kind> never_done(const Run& run, std::size_t fault);
// "the request of delete topic orders is answered after 30.0 s"
[[nodiscard]] std::string late_answer_text(const Run& run, const scenario::LateAnswer& late);
[[nodiscard]] Reason reason_for(const Refusal& refusal);
// Whether a request of the fault has timed out, or is still waiting.
[[nodiscard]] bool is_unconfirmed(const Run& run, std::size_t fault);

}  // namespace logarium::run
