#pragma once
// What is kept of one seed's run, and ranges of seeds.

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/coverage.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::explore {

struct SeedRange {
  static constexpr std::uint64_t kSeedsMax = 100'000'000;
  static constexpr std::uint64_t kLastSeed = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t first = 1, last = 1;
  [[nodiscard]] std::uint64_t size() const { return last - first + 1; }
};

// A property that was violated, and the event of its first violation.
struct Violated {
  std::string id;
  std::uint64_t event = 0;
};

// Stands for a property when the simulator itself has crashed.
inline constexpr std::string_view kCrash = "CRASH";

struct SeedResult {
  std::uint64_t seed = 0;
  run::Verdict verdict = run::Verdict::kPass;
  bool as_expected = false;
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  std::int64_t simulated_ns = 0;
  std::string property;  // the id of the first violated one
  std::vector<Violated>
      violated;             // each property once, in the order in which they were first violated
  std::string reason;       // why it is not as it should be: the first violation, loss or reason
  std::string loss_behind;  // how the accused node lost its records (signature.hpp)
  std::string signature;    // both without particulars, so that like failures have like ones
  // What two failures must share to be alike at all: the violated property; the signature of an
  // ENSURE or a crash; else Reason::what without particulars. Empty when nothing is wrong.
  std::string failure;
  bool not_read_back = false, expectation_failed = false;  // as in the Outcome
  bool may_miss_loss = false;                              // it is sampled, and has possible losses
  std::map<std::string, std::int64_t> counts;
  std::map<std::string, checkers::Tally> properties;  // by id
  std::optional<Coverage> coverage;                   // if it was wanted
  // Acknowledged records.
  [[nodiscard]] std::int64_t lost() const {
    const auto found = counts.find("lost");
    return found == counts.end() ? 0 : found->second;
  }
  // Neither as expected nor merely inconclusive.
  [[nodiscard]] bool failed() const {
    return !as_expected && (verdict != run::Verdict::kInconclusive || expectation_failed);
  }
};

}  // namespace logarium::explore
