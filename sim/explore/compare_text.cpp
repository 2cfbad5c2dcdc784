#include <fmt/format.h>

#include <algorithm>

#include <nlohmann/json.hpp>

#include "engine/base/digest.hpp"
#include "engine/base/printable.hpp"
#include "sim/explore/compare.hpp"
#include "sim/explore/compare_findings.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/library.hpp"

namespace logarium::explore {
namespace {

using CompareJson = nlohmann::ordered_json;

// Of these fewer are worse.
bool wanted(std::string_view count) {
  return count == "acked" || count == "acked read back" || count == "consumed" ||
         count == "committed transactions" || count == "committed transfers";
}

std::string entry(const Comparison& comparison, const VariantResult& one, std::string_view count) {
  if (!one.measures(count)) return "not measured";
  const Spread spread = one.spread(count);
  const std::string median = value_text(count, spread.median);
  if (comparison.seeds.size() == 1) return median;
  return fmt::format("{} ({})", median,
                     value_text(count, wanted(count) ? spread.least : spread.greatest));
}

std::string verdicts(const Comparison& comparison, const VariantResult& one) {
  std::string out;
  const auto add = [&](std::uint64_t runs, run::Verdict verdict) {
    if (runs == 0) return;
    const std::string number = comparison.seeds.size() == 1 ? "" : fmt::format("{} ", runs);
    out += fmt::format("{}{}{}", out.empty() ? "" : ", ", number, to_string(verdict));
  };
  add(one.pass, run::Verdict::kPass);
  add(one.fail, run::Verdict::kFail);
  add(one.inconclusive, run::Verdict::kInconclusive);
  const auto misleading = std::ranges::count_if(one.unexpected, [&](const SeedResult& result) {
    return result.verdict == run::Verdict::kPass && result.seed <= comparison.seeds.last;
  });
  if (misleading == 0) return out;
  return out +
         (comparison.seeds.size() == 1
              ? ", not as expected"
              : fmt::format("; {} not as expected", comparison.seeds.size() - one.as_expected));
}

// Rows of a mark, a name and one entry for each variant.
class Table {
 public:
  void add(std::string_view mark, std::string_view name, std::vector<std::string> entries) {
    entries.insert(entries.begin(), fmt::format("{:<2}{}", mark, name));
    widths_.resize(entries.size());
    for (std::size_t i = 0; i < entries.size(); ++i) {
      widths_[i] = std::max(widths_[i], entries[i].size());
    }
    rows_.push_back(std::move(entries));
  }
  [[nodiscard]] std::string text() const {
    std::string out;
    for (const auto& row : rows_) {
      out += fmt::format("{:<{}}", row[0], widths_[0]);
      for (std::size_t i = 1; i < row.size(); ++i) {
        out += fmt::format("  {:>{}}", row[i], widths_[i]);
      }
      out.erase(out.find_last_not_of(' ') + 1);
      out += '\n';
    }
    return out;
  }

 private:
  std::vector<std::vector<std::string>> rows_;
  std::vector<std::size_t> widths_;
};

template <class Each>
std::vector<std::string> entries_of(const Comparison& comparison, Each&& each) {
  std::vector<std::string> out;
  for (const VariantResult& one : comparison.variants) out.push_back(each(one));
  return out;
}

// What went wrong, and how to see it.
std::string unexpected_text(const VariantResult& one) {
  std::string out;
  for (const auto& [first, seeds] : one.unexpected_groups()) {
    out += fmt::format("\n{} is not as expected with seed {}{}: {}\n{} run {} --seed {}\n",
                       printable(one.name), first->seed,
                       seeds == 1 ? "" : fmt::format(" and {} more", seeds - 1), first->reason,
                       scenario::program_command(), one.path, first->seed);
  }
  return out;
}

CompareJson variant_json(const VariantResult& one) {
  CompareJson counts = CompareJson::object();
  for (const auto& [name, spread] : one.counts) {
    counts[name] = {
        {"median", spread.median}, {"least", spread.least}, {"greatest", spread.greatest}};
  }
  CompareJson unexpected = CompareJson::array();
  for (const SeedResult& seed : one.unexpected) {
    unexpected.push_back({{"seed", seed.seed},
                          {"verdict", to_string(seed.verdict)},
                          {"reason", seed.reason},
                          {"digest", to_hex(seed.digest)}});
  }
  CompareJson settings = CompareJson::object();
  for (const auto& [name, value] : one.settings) settings[name] = value;
  CompareJson out = {{"scenario", one.name},
                     {"file", one.path},
                     {"settings", std::move(settings)},
                     {"pass", one.pass},
                     {"fail", one.fail},
                     {"inconclusive", one.inconclusive},
                     {"as_expected", one.as_expected},
                     {"counts", std::move(counts)},
                     {"unexpected", std::move(unexpected)}};
  if (!one.unmeasured.empty()) out["not_measured"] = one.unmeasured;
  if (one.sample > 1) out["sample"] = one.sample;
  return out;
}

}  // namespace

std::string value_text(std::string_view count, std::int64_t value) {
  return scenario::counts_time(count) ? to_string(milliseconds(value)) : fmt::format("{}", value);
}

std::string to_json(const Comparison& comparison) {
  CompareJson json{{"first_seed", comparison.seeds.first},
                   {"last_seed", comparison.seeds.last},
                   {"scenarios", CompareJson::array()},
                   {"differ", CompareJson::array()},
                   {"without_difference", without_difference(comparison)},
                   {"caveats", caveats(comparison)},
                   {"interrupted", comparison.interrupted.has_value()}};
  if (!comparison.common_settings.empty()) json["set"] = comparison.common_settings;
  for (const VariantResult& one : comparison.variants) {
    json["scenarios"].push_back(variant_json(one));
  }
  for (const std::string_view name : comparison.count_names()) {
    if (comparison.differs(name)) json["differ"].push_back(name);
  }
  return json.dump(2, ' ', false, CompareJson::error_handler_t::replace) + "\n";
}

std::string to_text(const Comparison& comparison) {
  const bool many = comparison.seeds.size() > 1;
  if (comparison.seeds.size() == 0)
    return "interrupted before any seed finished\n" + unexpected_text(comparison);
  // Variants of one scenario are told by their settings alone.
  const bool by_settings =
      comparison.is_one_scenario() && !comparison.variants.front().settings.empty();
  Table table;
  table.add("",
            many ? fmt::format("seeds {}..{}", comparison.seeds.first, comparison.seeds.last)
                 : fmt::format("seed {}", comparison.seeds.first),
            entries_of(comparison, [&](const VariantResult& one) {
              return by_settings ? std::string() : printable(one.name);
            }));
  for (std::size_t i = 0; i < comparison.variants.front().settings.size(); ++i) {
    table.add("", comparison.variants.front().settings[i].first,
              entries_of(comparison, [i](const VariantResult& one) {
                return printable(one.settings[i].second);
              }));
  }
  if (comparison.is_sampled()) {
    table.add("", "sampled", entries_of(comparison, [](const VariantResult& one) {
                return fmt::format("1 in {}", one.sample);
              }));
  }
  const std::vector<std::string> verdict =
      entries_of(comparison, [&](const VariantResult& one) { return verdicts(comparison, one); });
  const bool agree = std::all_of(verdict.begin(), verdict.end(),
                                 [&](const std::string& one) { return one == verdict.front(); });
  table.add(agree ? "" : "*", "verdict", verdict);
  bool any = !agree;
  for (const std::string_view count : comparison.rows()) {
    if (comparison.is_never(count)) continue;
    const bool differs = comparison.differs(count);
    any = any || differs;
    table.add(differs ? "*" : "", count, entries_of(comparison, [&](const VariantResult& one) {
                return entry(comparison, one, count);
              }));
  }
  std::string out = table.text();
  if (any) out += many ? "* differs; the median and (the worst) of all seeds\n" : "* differs\n";
  if (!comparison.common_settings.empty())
    out += printable(common_settings_text(comparison)) + "\n";
  for (const std::string& sentence : caveats(comparison)) out += printable(sentence) + "\n";
  for (const std::string& sentence : without_difference(comparison)) {
    out += printable(sentence) + "\n";
  }
  if (comparison.interrupted) {
    out += fmt::format("interrupted: {} of {} seeds are done\n", comparison.seeds.size(),
                       *comparison.interrupted);
  }
  return out + unexpected_text(comparison);
}

std::string unexpected_text(const Comparison& comparison) {
  std::string out;
  for (const VariantResult& one : comparison.variants) out += unexpected_text(one);
  return out;
}

}  // namespace logarium::explore
