#pragma once
// sweep: one scenario with many seeds in worker processes (pool.hpp). Seeds are begun in their
// order, so that what a sweep reports does not depend on how fast each of them is.
//
// What it does not do: group failures (sweep_groups.hpp), shrink them (shrink.hpp), write run
// files.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/explore/seed_result.hpp"
#include "sim/explore/shrink.hpp"
#include "sim/explore/signature.hpp"

namespace logarium::explore {

class KeptResults;

// "1..200", or "7" for one seed. Empty when it is neither, falls, or has more than kSeedsMax seeds.
[[nodiscard]] std::optional<SeedRange> parse_seeds(std::string_view text);

// One part of a divided sweep: every seed whose place in the range leaves the same remainder.
struct Shard {
  static constexpr std::uint32_t kShardsMax = 10'000;
  std::uint32_t number = 1, of = 1;  // number is from 1 to of
  // How many seeds of the range it has.
  [[nodiscard]] std::uint64_t size(const SeedRange& seeds) const;
  [[nodiscard]] std::uint64_t seed(const SeedRange& seeds, std::uint64_t place) const {
    return seeds.first + place * of + (number - 1);
  }
  [[nodiscard]] bool has(const SeedRange& seeds, std::uint64_t one) const {
    return one >= seeds.first && one <= seeds.last && (one - seeds.first) % of == number - 1;
  }
};
// "2/5". Empty when it is none, or of more than kShardsMax.
[[nodiscard]] std::optional<Shard> parse_shard(std::string_view text);

// Why a sweep ended before its last seed.
enum class Stopped : std::uint8_t {
  kNo,
  kFailure,      // the first one was wanted
  kTime,         // its time was over
  kInterrupted,  // somebody wanted it to end
  kMissing,      // an error ended it, or parts of a divided sweep are absent or were killed
};
[[nodiscard]] std::string_view to_string(Stopped stopped);

// What became of a seed that was to be made small.
struct MadeSmall {
  std::string file = {};                 // with the small scenario; empty: there is none
  std::string why_not = {};              // says why there is none
  ScenarioSize before = {}, after = {};  // of a scenario that there is
};

struct SweepResult {
  std::uint64_t seeds = 0, pass = 0, fail = 0, inconclusive = 0, as_expected = 0;
  std::uint64_t events = 0;
  std::int64_t simulated_ns = 0;
  std::map<std::string, std::int64_t> totals;         // of counts, over all seeds
  std::map<std::string, std::int64_t> least;          // of counts, of any seed
  std::map<std::string, checkers::Tally> properties;  // by id, over all seeds
  std::vector<SeedResult> failures;               // neither as expected nor inconclusive, by seed
  std::vector<SeedResult> unclear;                // inconclusive, not as expected, by seed
  std::vector<std::uint64_t> losses;              // as expected although records were lost
  std::vector<std::uint64_t> done;                // all seeds, ascending
  std::map<std::uint64_t, MadeSmall> made_small;  // by seed; whoever shrinks them fills it in
  std::uint64_t asked = 0;                        // seeds that there are to do; at least `seeds`
  std::uint64_t known = 0;                        // of those done, from an earlier sweep
  Stopped stopped = Stopped::kNo;
  std::string missing;              // what is, in words
  std::uint64_t first_missing = 0;  // of those seeds
  bool complete = false;            // false when the system refused worker processes
  std::optional<Error> trouble;  // results could not be kept, or not be read; the sweep ended then
  std::int64_t sample = 1;       // one record in so many was simulated
  bool has_sites = false;        // its runs cannot be minimised or recorded
  std::string out_of_memory;     // the advice, when the memory limit ended the sweep
  Coverage coverage;             // of the seeds that have one
  std::uint64_t uncovered = 0;   // seeds that have none, although they did not crash
  // Whoever wants coverage in the report sets this to the scenario. Not owned.
  const scenario::Model* coverage_of = nullptr;
  void add(const SeedResult& one);
  // Puts all lists in order, whatever order the seeds came in.
  void sort();
};

struct SweepOptions {
  SeedRange seeds;
  std::uint32_t jobs = 1;
  // Called after each seed.
  std::function<void(const SweepResult& so_far)> progress = {};
  Shard shard = {};
  // Ends at the first seed that fails. Nothing is said of later ones, also when they are done.
  bool until_failure = false;
  // Asked before a seed begins: why it is not to begin, and no other either.
  std::function<Stopped()> stop = {};
  // Where results are kept; seeds that have one are not run again. Null: nowhere. Not owned.
  KeptResults* kept = nullptr;
  // A kept seed without coverage is run again.
  bool coverage = false;
};
[[nodiscard]] SweepResult sweep(const scenario::Model& model, const SweepOptions& options);

// The object that `sweep --json` prints.
[[nodiscard]] std::string to_json(const SweepResult& result, double wall_s);
// For a person; `path` is for the commands that show a failing seed.
[[nodiscard]] std::string to_text(const SweepResult& result, const std::string& path);

}  // namespace logarium::explore
