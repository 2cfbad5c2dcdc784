#pragma once
// Compare findings: what a comparison shows, in sentences for people who do not read tables: which
// settings made no difference, and who did best by what clients feel.

#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/compare.hpp"

namespace logarium::explore {

// "broker.session.timeout" for "broker:broker.session.timeout.ms": a setting's name without scope
// and unit, as long as that tells it from the comparison's other settings.
[[nodiscard]] std::string short_name(const Comparison& comparison, std::size_t setting);

// These variants in as few words as tell them from the others: "min.insync.replicas 1" for all that
// have it, "request.timeout 3s or 10s".
// REQUIRES: at least one, in order.
[[nodiscard]] std::string words_for(const Comparison& comparison,
                                    const std::vector<std::size_t>& variants);

// Settings whose values gave the same runs, event for event and with every seed; scenarios alike.
// Each is a sentence.
[[nodiscard]] std::vector<std::string> without_difference(const Comparison& comparison);

// "All runs have acks=1, overriding the scenario."
[[nodiscard]] std::string common_settings_text(const Comparison& comparison);

// Sentences about counts that look better for some variants than they are.
[[nodiscard]] std::vector<std::string> caveats(const Comparison& comparison);

// A count that clients feel. Fewer are better for all of them.
struct FeltCount {
  enum class Kind : std::uint8_t { kMilliseconds, kSeconds, kRecords };
  std::string_view count;
  std::string_view title;    // "Time without writes"
  std::string_view meaning;  // a sentence
  Kind kind = Kind::kMilliseconds;
  bool needs_acks = false;  // records with acks=0 are not in it
};
// What matters most comes first.
[[nodiscard]] const std::vector<FeltCount>& felt_counts();
// "35 s", "9.2 s", "12 records": no more digits than a comparison is good for.
[[nodiscard]] std::string felt_words(const FeltCount& felt, std::int64_t value);

struct Finding {
  std::string sentence;           // who did best, and by how much
  std::vector<std::size_t> best;  // empty: hardly a difference, and `sentence` is "33 s to 34 s"
  std::vector<std::size_t> unmeasured;  // the count misses their records, so they are not ranked
};
// By the medians; where these are alike, and among the best numbers of records, by the worst seeds.
[[nodiscard]] Finding find_best(const Comparison& comparison, const FeltCount& felt);

}  // namespace logarium::explore
