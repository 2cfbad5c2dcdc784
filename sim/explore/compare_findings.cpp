#include "sim/explore/compare_findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "engine/base/time.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::explore {
namespace {

std::string without_scope_and_unit(const std::string& setting) {
  const Result<scenario::Setting> parsed = scenario::parse_setting(setting + "=");
  std::string name = parsed ? parsed.value().name : setting;
  constexpr std::string_view kUnit = ".ms";
  if (name.ends_with(kUnit)) name.resize(name.size() - kUnit.size());
  return name;
}

// What tells variants apart: their scenario and each setting.
struct Side {
  std::string name;                 // empty for the scenario
  std::vector<std::string> values;  // of each variant
  [[nodiscard]] bool differs() const {
    return std::any_of(values.begin(), values.end(),
                       [this](const std::string& one) { return one != values.front(); });
  }
  [[nodiscard]] std::string words(const std::string& value) const {
    return name.empty() ? value : name + ' ' + value;
  }
};

std::vector<Side> sides_of(const Comparison& comparison) {
  std::vector<Side> out(1 + comparison.variants.front().settings.size());
  for (std::size_t i = 1; i < out.size(); ++i) out[i].name = short_name(comparison, i - 1);
  for (const VariantResult& one : comparison.variants) {
    out[0].values.push_back(one.name);
    for (std::size_t i = 1; i < out.size(); ++i) {
      out[i].values.push_back(one.settings[i - 1].second);
    }
  }
  return out;
}

// "a", "a and b", "a, b and c"; of many the first ones.
std::string listed(const std::vector<std::string>& words, std::string_view last) {
  constexpr std::size_t kMost = 6;
  std::string out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (i == kMost && words.size() > kMost + 1) {
      return out + fmt::format(" {} {} more", last, words.size() - i);
    }
    if (i > 0) out += i + 1 == words.size() ? fmt::format(" {} ", last) : ", ";
    out += words[i];
  }
  return out;
}

std::vector<std::string> values_in(const Side& side, const std::vector<std::size_t>& variants) {
  std::vector<std::string> out;
  for (const std::size_t one : variants) {
    if (std::find(out.begin(), out.end(), side.values[one]) == out.end()) {
      out.push_back(side.values[one]);
    }
  }
  return out;
}

std::string all_words(const std::vector<Side>& sides, std::size_t variant) {
  std::vector<std::string> out;
  for (const Side& side : sides) out.push_back(side.words(side.values[variant]));
  return listed(out, "and");
}

// What these variants have in common and nobody else has; empty when there is nothing of the kind.
std::string common_words(const std::vector<Side>& sides, const std::vector<std::size_t>& variants) {
  if (variants.empty()) return {};
  const auto only_they_have = [&variants](const std::vector<Side>& common) {
    std::size_t matching = 0;
    for (std::size_t i = 0; i < common.front().values.size(); ++i) {
      const bool matches = std::all_of(common.begin(), common.end(), [&](const Side& side) {
        return side.values[i] == side.values[variants.front()];
      });
      matching += matches ? 1 : 0;
    }
    return matching == variants.size();
  };
  std::vector<Side> common;
  for (const Side& side : sides) {
    if (values_in(side, variants).size() == 1) common.push_back(side);
  }
  if (common.empty() || !only_they_have(common)) return {};
  for (std::size_t i = common.size(); i-- > 0 && common.size() > 1;) {
    std::vector<Side> fewer = common;
    fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
    if (only_they_have(fewer)) common = std::move(fewer);
  }
  return all_words(common, variants.front());
}

// The same for variants without anything in common: first the values that only they have.
std::string words_for_each(const std::vector<Side>& sides, std::vector<std::size_t> variants) {
  const std::vector<std::size_t> all = variants;
  const auto has = [](const std::vector<std::size_t>& in, std::size_t one) {
    return std::find(in.begin(), in.end(), one) != in.end();
  };
  std::vector<std::string> words;
  for (const Side& side : sides) {
    for (const std::string& value : values_in(side, all)) {
      bool theirs = true;
      std::vector<std::size_t> left;
      for (std::size_t i = 0; i < side.values.size(); ++i) {
        theirs = theirs && (side.values[i] != value || has(all, i));
        if (side.values[i] != value && has(variants, i)) left.push_back(i);
      }
      if (!theirs || left.size() == variants.size()) continue;
      words.push_back(side.words(value));
      variants = std::move(left);
    }
  }
  constexpr std::size_t kMost = 3;
  std::string out = fmt::format("{}", fmt::join(words, "; or "));
  for (std::size_t i = 0; i < variants.size(); ++i) {
    if (i == kMost) return out + fmt::format("; or {} more", variants.size() - i);
    out += (out.empty() ? "" : "; or ") + all_words(sides, variants[i]);
  }
  return out;
}

using RunsDigest = std::optional<std::uint64_t> VariantResult::*;

// Whether two values of a side give runs of one digest, whatever the other sides are.
bool alike(const Comparison& comparison, const std::vector<Side>& sides, std::size_t side,
           const std::string& a, const std::string& b, RunsDigest digest) {
  const auto& all = comparison.variants;
  const auto is_pair = [&](std::size_t x, std::size_t y) {
    for (std::size_t i = 0; i < sides.size(); ++i) {
      if (i != side && sides[i].values[x] != sides[i].values[y]) return false;
    }
    return true;
  };
  bool any = false;
  for (std::size_t x = 0; x < all.size(); ++x) {
    if (sides[side].values[x] != a) continue;
    for (std::size_t y = 0; y < all.size(); ++y) {
      if (sides[side].values[y] != b || !is_pair(x, y)) continue;
      if (!(all[x].*digest) || all[x].*digest != all[y].*digest) return false;
      any = true;
    }
  }
  return any;
}

// The values of a side in groups of those that give the same counts in every run.
std::vector<std::vector<std::string>> alike_values(const Comparison& comparison,
                                                   const std::vector<Side>& sides,
                                                   std::size_t side) {
  std::vector<std::size_t> everyone(comparison.variants.size());
  for (std::size_t i = 0; i < everyone.size(); ++i) everyone[i] = i;
  std::vector<std::vector<std::string>> groups;
  for (const std::string& value : values_in(sides[side], everyone)) {
    const auto group = std::find_if(groups.begin(), groups.end(), [&](const auto& one) {
      return alike(comparison, sides, side, one.front(), value, &VariantResult::digest_of_counts);
    });
    if (group == groups.end()) {
      groups.push_back({value});
    } else {
      group->push_back(value);
    }
  }
  return groups;
}

std::int64_t rounded(const FeltCount& felt, std::int64_t value) {
  if (felt.kind != FeltCount::Kind::kMilliseconds) return value;
  const std::int64_t step = value >= 10'000 ? 1000 : value >= 1000 ? 100 : 1;
  return (value + step / 2) / step * step;
}

// Whether one value is above the other by more than chance: a twentieth.
bool is_above(std::int64_t value, std::int64_t other) {
  return value > other && (value - other) * 20 >= value;
}

// Those that are as good as the best, and as bad as the worst.
struct Ranked {
  std::int64_t best = 0, worst = 0;
  std::vector<std::size_t> bests, worsts;
  [[nodiscard]] bool is_clear() const { return is_above(worst, best); }
};
Ranked rank(const std::vector<std::int64_t>& values, const std::vector<std::size_t>& among) {
  const auto [least, greatest] =
      std::ranges::minmax(among, {}, [&values](std::size_t i) { return values[i]; });
  Ranked out{values[least], values[greatest], {}, {}};
  for (const std::size_t i : among) {
    if (!is_above(values[i], out.best)) out.bests.push_back(i);
    if (!is_above(out.worst, values[i])) out.worsts.push_back(i);
  }
  return out;
}

// "35 s", or "35 s to 37 s", of some of the values.
std::string range_words(const FeltCount& felt, const std::vector<std::int64_t>& values,
                        const std::vector<std::size_t>& of) {
  std::int64_t least = values[of.front()], greatest = least;
  for (const std::size_t one : of) {
    least = std::min(least, values[one]);
    greatest = std::max(greatest, values[one]);
  }
  const std::string words = felt_words(felt, greatest);
  return least == greatest ? words : felt_words(felt, least) + " to " + words;
}

std::int64_t records_read(const VariantResult& one) {
  return one.spread("consumed").median - one.spread("delivered twice").median;
}

// The variants in which the count is above 0 in some run.
std::vector<std::size_t> variants_with(const Comparison& comparison, std::string_view count) {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < comparison.variants.size(); ++i) {
    if (comparison.variants[i].spread(count).greatest > 0) out.push_back(i);
  }
  return out;
}

// The variants that send records with acks=0, unless all do.
std::vector<std::size_t> without_acks(const Comparison& comparison) {
  std::vector<std::size_t> out = variants_with(comparison, "sent with acks=0");
  if (out.size() == comparison.variants.size()) out.clear();
  return out;
}

// The variants whose value of the count says something. A lower bound does so if it is above the
// best value.
std::vector<std::size_t> measured_in(const Comparison& comparison, const FeltCount& felt) {
  std::vector<std::size_t> bounds;
  if (felt.needs_acks) bounds = without_acks(comparison);
  if (felt.count == "rto") bounds = variants_with(comparison, "not recovered");
  if (felt.count == "not stored") bounds = variants_with(comparison, "possibly not stored");
  const scenario::Count* count = scenario::find_count(felt.count);
  std::vector<std::size_t> exact;
  for (std::size_t i = 0; i < comparison.variants.size(); ++i) {
    const VariantResult& one = comparison.variants[i];
    const bool has_clients =
        count == nullptr || !count->has(one.absent_clients) || one.spread(felt.count).greatest > 0;
    if (one.measures(felt.count) && has_clients && std::ranges::count(bounds, i) == 0)
      exact.push_back(i);
  }
  std::vector<std::size_t> out = exact;
  for (const std::size_t i : felt.needs_acks ? bounds : std::vector<std::size_t>()) {
    const Spread own = comparison.variants[i].spread(felt.count);
    const auto is_better = [&](std::size_t other) {
      const Spread spread = comparison.variants[other].spread(felt.count);
      return own.median >= spread.median && is_above(own.greatest, spread.greatest);
    };
    if (comparison.variants[i].spread("acked").greatest > 0 &&
        std::ranges::any_of(exact, is_better))
      out.push_back(i);
  }
  std::ranges::sort(out);
  return out;
}

// A median of records hides a harm that few seeds show.
std::string narrow_by_worst_runs(const FeltCount& felt, const std::vector<std::int64_t>& worsts,
                                 Ranked& ranked) {
  if (felt.kind != FeltCount::Kind::kRecords) return {};
  const Ranked rare = rank(worsts, ranked.bests);
  ranked.bests = rare.bests;
  if (!is_above(rare.best, ranked.best)) return {};
  return fmt::format(" in the median and {} in the worst run",
                     range_words(felt, worsts, rare.bests));
}

}  // namespace

std::string short_name(const Comparison& comparison, std::size_t setting) {
  const auto& settings = comparison.variants.front().settings;
  const std::string name = without_scope_and_unit(settings[setting].first);
  const auto same = std::count_if(settings.begin(), settings.end(), [&name](const auto& one) {
    return without_scope_and_unit(one.first) == name;
  });
  return same == 1 ? name : settings[setting].first;
}

std::string words_for(const Comparison& comparison, const std::vector<std::size_t>& variants) {
  std::vector<Side> telling = sides_of(comparison);
  std::erase_if(telling, [](const Side& side) { return !side.differs(); });
  if (telling.empty()) return comparison.variants.front().name;
  if (telling.size() == 1) {
    return telling[0].words(listed(values_in(telling[0], variants), "or"));
  }
  if (const std::string words = common_words(telling, variants); !words.empty()) return words;
  std::vector<std::size_t> others;
  for (std::size_t i = 0; i < comparison.variants.size(); ++i) {
    if (std::find(variants.begin(), variants.end(), i) == variants.end()) others.push_back(i);
  }
  if (const std::string words = common_words(telling, others); !words.empty()) {
    return "everything but " + words;
  }
  return words_for_each(telling, variants);
}

std::vector<std::string> without_difference(const Comparison& comparison) {
  const std::vector<Side> sides = sides_of(comparison);
  std::vector<std::string> out;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    if (!sides[i].differs()) continue;
    const std::string name = i == 0 ? "" : comparison.variants.front().settings[i - 1].first;
    const auto groups = alike_values(comparison, sides, i);
    for (const std::vector<std::string>& group : groups) {
      if (group.size() < 2) continue;
      const std::string values = listed(group, "and");
      const bool same = std::all_of(group.begin(), group.end(), [&](const std::string& one) {
        return one == group.front() ||
               alike(comparison, sides, i, group.front(), one, &VariantResult::digest);
      });
      const std::string_view how =
          same ? "the runs have identical events" : "all counts are the same in every run";
      if (i == 0) {
        out.push_back(fmt::format("No difference between {}: {}.", values, how));
      } else if (groups.size() == 1) {
        out.push_back(fmt::format("{} makes no difference here: with {} {}.", name, values, how));
      } else {
        out.push_back(
            fmt::format("{} makes no difference here between {}: {}.", name, values, how));
      }
    }
  }
  return out;
}

const std::vector<FeltCount>& felt_counts() {
  using enum FeltCount::Kind;
  constexpr bool kNeedsAcks = true;
  static const std::vector<FeltCount> all = {
      {"lost", "Lost records", "Acknowledged records that were lost, also in internal topics.",
       kRecords, kNeedsAcks},
      {"not stored", "Records not stored", "They were sent with acks=0 and are not in the log.",
       kRecords},
      {"rpo records", "Recovery point (RPO)",
       "Acknowledged records that the other site lacked at a failover or outage.", kRecords},
      {"rto", "Recovery time (RTO)",
       "From a client's last record before a failover to its first at the other site.",
       kMilliseconds},
      {"never mirrored", "Records never mirrored", "They did not reach the other site.", kRecords},
      {"never read", "Records never read", "A group that failed over got them at no site.",
       kRecords},
      {"read twice", "Records read at both sites",
       "A group that failed over got them more than once.", kRecords},
      {"skipped", "Skipped records", "A consumer moved past them without receiving them.",
       kRecords},
      {"never processed", "Records never processed",
       "A consumer group had already committed past them when the member that fetched them died.",
       kRecords},
      {"undelivered", "Undelivered records", "A consumer had not received them when the run ended.",
       kRecords},
      {"missed deletions", "Missed deletions",
       "A consumer kept a value because compaction removed its tombstone first.", kRecords},
      {"inputs lost", "Inputs without an output",
       "A copier received them, but read_committed consumers saw no output for them.", kRecords},
      {"inputs doubled", "Inputs with several outputs",
       "Inputs for which read_committed consumers saw more than one output of a copier.", kRecords},
      {"failed", "Failed sends", "The producer returned an error for these records.", kRecords,
       kNeedsAcks},
      {"aborted records", "Aborted records",
       "They were acknowledged, but their transaction was aborted.", kRecords},
      {"seconds without writes", "Writes unavailable",
       "How long clients could not write to the worst affected partition.", kSeconds, kNeedsAcks},
      {"seconds without reads", "Reads stalled",
       "How long clients could not read from the worst affected partition.", kSeconds},
      {"seconds without commits", "Transaction commits stalled",
       "How long the worst affected transactional id could not commit.", kSeconds},
      {"p99 write latency", "Produce latency (p99)",
       "The time from sending a record to its acknowledgement.", kMilliseconds, kNeedsAcks},
      {"p99 end-to-end latency", "End-to-end latency (p99)",
       "The time from sending a record until a consumer reads it.", kMilliseconds},
      {"reordered", "Reordered records",
       "They are stored behind a record that their producer sent later.", kRecords},
      {"keys reordered", "Keys read out of order",
       "A consumer got them after a later record with the same key.", kRecords},
      {"stored twice", "Records stored twice", "A producer's retry wrote them to the log again.",
       kRecords},
      {"duplicates", "Records read more than once",
       "One consumer, or the members of one group together, read them more than once.", kRecords}};
  return all;
}

std::string felt_words(const FeltCount& felt, std::int64_t value) {
  switch (felt.kind) {
    case FeltCount::Kind::kMilliseconds:
      return to_string(milliseconds(rounded(felt, value)));
    case FeltCount::Kind::kSeconds:
      return fmt::format("{} s", value);
    case FeltCount::Kind::kRecords:
      return fmt::format("{} {}", value, value == 1 ? "record" : "records");
  }
  return {};
}

Finding find_best(const Comparison& comparison, const FeltCount& felt) {
  Finding out;
  const std::vector<std::size_t> measured = measured_in(comparison, felt);
  std::vector<std::int64_t> medians, worsts;
  for (const VariantResult& one : comparison.variants) {
    if (std::ranges::count(measured, medians.size()) == 0) out.unmeasured.push_back(medians.size());
    const Spread spread = one.spread(felt.count);
    medians.push_back(rounded(felt, spread.median));
    worsts.push_back(rounded(felt, spread.greatest));
  }
  if (measured.empty()) return {"Not measured.", {}, std::move(out.unmeasured)};
  const std::string end =
      out.unmeasured.empty()
          ? "."
          : fmt::format(". Not measured with {}.", words_for(comparison, out.unmeasured));
  const std::vector<std::int64_t>* by = &medians;
  Ranked ranked = rank(medians, measured);
  if (!ranked.is_clear()) {
    const std::string usual = range_words(felt, medians, measured);
    by = &worsts;
    ranked = rank(worsts, measured);
    if (comparison.seeds.size() == 1 || !ranked.is_clear()) {
      out.sentence =
          out.unmeasured.empty() ? usual : usual + " with " + words_for(comparison, measured) + end;
      return out;
    }
    out.sentence =
        fmt::format("Hardly any difference in the median ({}). In the worst runs: ", usual);
  }
  const std::string rarely = narrow_by_worst_runs(felt, worsts, ranked);
  out.sentence +=
      fmt::format("Best is {}, with {}; worst is {}, with {}", words_for(comparison, ranked.bests),
                  range_words(felt, *by, ranked.bests) + rarely,
                  words_for(comparison, ranked.worsts), range_words(felt, *by, ranked.worsts));
  if (ranked.best > 0) {
    const double times = static_cast<double>(ranked.worst) / static_cast<double>(ranked.best);
    out.sentence += fmt::format(", {:.{}f} times as {}", times, times < 10 ? 1 : 0,
                                felt.kind == FeltCount::Kind::kRecords ? "many" : "long");
  }
  out.sentence += end;
  const auto fails = [&](std::size_t one) {
    return comparison.variants[one].spread("failed").median > 0;
  };
  const std::string best = words_for(comparison, ranked.bests);
  if (felt.kind == FeltCount::Kind::kMilliseconds && std::ranges::any_of(ranked.bests, fails))
    out.sentence += fmt::format(" That leaves out the sends that failed with {}.", best);
  const auto reads_less = [&](std::size_t one) {
    return std::ranges::any_of(comparison.variants, [&](const VariantResult& other) {
      return is_above(records_read(other), records_read(comparison.variants[one]));
    });
  };
  if (felt.count == "p99 end-to-end latency" && std::ranges::any_of(ranked.bests, reads_less))
    out.sentence += fmt::format(" Fewer records were read with {}, and only those count.", best);
  out.best = std::move(ranked.bests);
  return out;
}

std::string common_settings_text(const Comparison& comparison) {
  return fmt::format("All runs have {}, overriding the scenario{}.",
                     fmt::join(comparison.common_settings, ", "),
                     comparison.is_one_scenario() ? "" : "s");
}

std::vector<std::string> caveats(const Comparison& comparison) {
  std::vector<std::string> out;
  std::vector<std::size_t> variants;
  for (std::size_t i = 0; i < comparison.variants.size(); ++i) {
    if (comparison.variants[i].may_miss_loss) variants.push_back(i);
  }
  if (!variants.empty()) {
    out.push_back(
        fmt::format("With {}, the exact run may lose records that the sample does not show: a "
                    "change of leader may have taken the last few.",
                    words_for(comparison, variants)));
  }
  const auto coarsest = std::ranges::max_element(comparison.variants, {}, &VariantResult::spacing);
  if (coarsest->spacing > seconds(1)) {
    out.push_back(
        fmt::format("A partition gets a simulated record only every {}, so the sample may miss "
                    "waits, and differences between them, of that length.",
                    to_string(coarsest->spacing)));
  }
  variants = variants_with(comparison, "not recovered");
  if (!variants.empty()) {
    out.push_back(fmt::format(
        "With {}, a client did not work again after a failover, so rto is only a lower bound.",
        words_for(comparison, variants)));
  }
  variants = without_acks(comparison);
  if (variants.empty()) return out;
  std::int64_t certain = 0, at_most = 0;
  for (const std::size_t i : variants) {
    const std::int64_t own = comparison.variants[i].spread("not stored").greatest;
    certain = std::max(certain, own);
    at_most =
        std::max(at_most, own + comparison.variants[i].spread("possibly not stored").greatest);
  }
  out.push_back(fmt::format(
      "With {}, records are sent with acks=0. Lost records, failed sends, the time without writes "
      "and produce latency do not cover those that left the producer. In the worst run, {} of them "
      "were not stored.",
      words_for(comparison, variants),
      certain == at_most ? std::to_string(certain) : fmt::format("{} to {}", certain, at_most)));
  return out;
}

}  // namespace logarium::explore
