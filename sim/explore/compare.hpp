#pragma once
// compare: several scenarios, or one with several settings, with the same seeds, side by side: what
// each of them counts, and which counts differ. They run in worker processes (pool.hpp). What that
// means in sentences: compare_findings.hpp.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/explore/seed_result.hpp"

namespace logarium::explore {

// One of those that are compared: a column of the table.
struct Variant {
  std::string name;  // that the others do not have
  std::string path;  // for the command that shows a failing seed
  scenario::Model model;
  // What is varied, and how here: the same names in the same order in all variants.
  std::vector<std::pair<std::string, std::string>> settings = {};
};

// A count over the seeds of one variant.
struct Spread {
  std::int64_t least = 0, median = 0, greatest = 0;
  bool operator==(const Spread&) const = default;
};

struct VariantResult {
  std::string name, path, story;
  std::vector<std::pair<std::string, std::string>> settings;
  std::int64_t sample = 1;  // one record in so many was simulated
  Duration spacing;         // if sampled: between two records of the partition that gets the fewest
  bool may_miss_loss = false;   // in some seed
  unsigned absent_clients = 0;  // traits of scenario::Count, such as kOfConsumers
  std::uint64_t pass = 0, fail = 0, inconclusive = 0, as_expected = 0;
  std::map<std::string, Spread> counts;
  // No run measured them, so they are 0, such as latencies without a record.
  std::set<std::string, std::less<>> unmeasured;
  // Not as expected, by seed. After an interruption, the last one may be beyond Comparison::seeds.
  std::vector<SeedResult> unexpected;
  // Of all runs together; equal where each seed gave the same run, event for event, and where each
  // gave the same counts. Empty when a run came to no end.
  std::optional<std::uint64_t> digest, digest_of_counts;
  // Zeros for a count that it does not have.
  [[nodiscard]] Spread spread(std::string_view count) const;
  [[nodiscard]] bool measures(std::string_view count) const { return !unmeasured.contains(count); }
  // The first seed and the number of seeds of each signature in `unexpected`; failures first.
  [[nodiscard]] std::vector<std::pair<const SeedResult*, std::size_t>> unexpected_groups() const;
};

struct Comparison {
  SeedRange seeds;                      // that every variant has run
  std::vector<VariantResult> variants;  // in the order given
  bool complete = false;                // false when the system refused worker processes
  // After an interruption: how many seeds were wanted; `seeds` are those that were done by then.
  std::optional<std::uint64_t> interrupted;
  std::vector<std::string> common_settings;  // "acks=1": they override all scenarios
  // Whether the variants differ in the count.
  [[nodiscard]] bool differs(std::string_view count) const;
  // Whether any of them is.
  [[nodiscard]] bool is_sampled() const;
  // Whether they are one scenario with several settings.
  [[nodiscard]] bool is_one_scenario() const;
  // Whether a count is 0 in every run of all variants.
  [[nodiscard]] bool is_never(std::string_view count) const;
  // The counts that any variant has.
  [[nodiscard]] std::set<std::string_view> count_names() const;
  // The counts in the order of the table; where there are several topics, also how long each of
  // them could not be written or read.
  [[nodiscard]] std::vector<std::string_view> rows() const;
};

struct CompareOptions {
  static constexpr std::uint64_t kRunsMax = 1'000'000;  // of all variants and seeds

  SeedRange seeds;
  std::uint32_t jobs = 1;
  // Called after each run.
  std::function<void(const SeedResult& one)> progress;
  // Asked before each run: once it says true, none begins any more.
  std::function<bool()> stop = {};
};
// REQUIRES: at least one variant, and at most kRunsMax runs.
[[nodiscard]] Comparison compare(const std::vector<Variant>& variants,
                                 const CompareOptions& options);

// A count's value, with a unit if it is a time.
[[nodiscard]] std::string value_text(std::string_view count, std::int64_t value);
// A line for each count and variant: count, scenario, settings, median, least, greatest.
[[nodiscard]] std::string to_csv(const Comparison& comparison);
// A page that stands alone, for people who have not seen the scenario: its story, the client impact
// in each variant, and below a fold all counts.
[[nodiscard]] std::string to_html(const Comparison& comparison);
// The object that `compare --json` prints.
[[nodiscard]] std::string to_json(const Comparison& comparison);
// One table for a person: a column for each variant, a row for each count that is above 0 in one of
// them. With several seeds it has the median and, in brackets, the worst.
[[nodiscard]] std::string to_text(const Comparison& comparison);
// The end of that text: why runs were not as expected, and how to repeat them.
[[nodiscard]] std::string unexpected_text(const Comparison& comparison);

}  // namespace logarium::explore
