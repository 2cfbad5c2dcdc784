// A comparison as a page for people who have not seen the scenario.

#include <fmt/format.h>

#include <algorithm>

#include "sim/explore/compare.hpp"
#include "sim/explore/compare_findings.hpp"
#include "sim/report/markup.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::explore {
namespace {

constexpr std::string_view kStyle = R"html(<style>
body { font: 16px/1.5 system-ui, sans-serif; margin: 2em auto; max-width: 60em; padding: 0 1em; }
h1 { margin-bottom: 0; }
h2 { font-size: 1.15em; margin: 2em 0 0; }
p { margin: .4em 0; }
.story { font-size: 1.1em; }
small, .meaning { color: #556; }
table { border-collapse: collapse; margin: .6em 0; }
td, th { padding: .15em .7em .15em 0; text-align: left; vertical-align: top; }
th { font-weight: 600; }
.bars { width: 100%; }
.bars td { white-space: nowrap; }
.bars td.bar { padding-top: .45em; position: relative; width: 55%; }
.bars th.value { min-width: 11em; }
li { margin: .4em 0; }
.bars tr.best td { font-weight: 600; }
.median { background: #9db7cc; height: .9em; min-width: 1px; }
.best .median { background: #0072b2; }
.range { border-top: 3px solid #e69f00; position: absolute; top: .8em; }
details { margin: 3em 0; }
summary { cursor: pointer; font-weight: 600; }
.wide { overflow-x: auto; }
.counts { font-size: .85em; }
.counts td, .counts th { border-bottom: 1px solid #ddd; text-align: right; }
.counts td:first-child, .counts th:first-child { text-align: left; }
.counts small { display: block; }
.counts tr.differs td:first-child { font-weight: 600; }
</style>
)html";

std::string paragraph(std::string_view text, std::string_view style = {}) {
  return fmt::format("<p{}>{}</p>\n", style.empty() ? "" : fmt::format(" class=\"{}\"", style),
                     run::markup_text(text));
}

// What was compared, and with how many runs.
std::string introduction(const Comparison& comparison) {
  const VariantResult& first = comparison.variants.front();
  const bool one_scenario = comparison.is_one_scenario();
  std::string out = "<h1>" + run::markup_text(one_scenario ? first.name : "Comparison") + "</h1>\n";
  if (one_scenario) {
    out += paragraph(first.story, "story");
  } else {
    out += "<table>\n";
    std::vector<std::string> told;
    for (const VariantResult& one : comparison.variants) {
      if (std::find(told.begin(), told.end(), one.name) != told.end()) continue;
      told.push_back(one.name);
      out += "<tr><th>" + run::markup_text(one.name) + "</th><td>" + run::markup_text(one.story) +
             "</td></tr>\n";
    }
    out += "</table>\n";
  }
  if (!comparison.common_settings.empty()) out += paragraph(common_settings_text(comparison));
  if (comparison.is_sampled()) {
    out += paragraph("Records were sampled, so their numbers are estimates.", "story");
  }
  for (std::size_t i = 0; i < first.settings.size(); ++i) {
    std::vector<std::string> values;
    for (const VariantResult& one : comparison.variants) {
      const std::string& value = one.settings[i].second;
      if (std::find(values.begin(), values.end(), value) == values.end()) values.push_back(value);
    }
    out += fmt::format("<p>Compared: <b>{}</b> {}. <span class=\"meaning\">{}</span></p>\n",
                       run::markup_text(first.settings[i].first),
                       run::markup_text(fmt::format("{}", fmt::join(values, ", "))),
                       run::markup_text(scenario::meaning_of(first.settings[i].first)));
  }
  const std::uint64_t seeds = comparison.seeds.size();
  if (comparison.interrupted) {
    out += paragraph(
        fmt::format("Interrupted: {} of {} seeds are done.", seeds, *comparison.interrupted));
  }
  if (seeds == 0) return out;
  out += paragraph(
      seeds == 1
          ? fmt::format("Each variant ran once, with the same seed ({}). Another seed may rank "
                        "them differently.",
                        comparison.seeds.first)
          : fmt::format("Each variant ran {} times, with the same seeds ({} to {}). Bars and first "
                        "values are medians; a line spans the best to the worst run.",
                        seeds, comparison.seeds.first, comparison.seeds.last),
      "meaning");
  return out;
}

// What tells the variants apart, as the first cells of a row.
std::string heading_cells(const Comparison& comparison) {
  const auto& settings = comparison.variants.front().settings;
  std::string out = comparison.is_one_scenario() && !settings.empty() ? "" : "<th>scenario</th>";
  for (std::size_t i = 0; i < settings.size(); ++i) {
    out += "<th>" + run::markup_text(short_name(comparison, i)) + "</th>";
  }
  return out;
}
std::string name_cells(const Comparison& comparison, const VariantResult& one) {
  const bool told = comparison.is_one_scenario() && !one.settings.empty();
  std::string out = told ? "" : "<td>" + run::markup_text(one.name) + "</td>";
  for (const auto& [name, value] : one.settings) out += "<td>" + run::markup_text(value) + "</td>";
  return out;
}

// A bar for each variant: its median, and a line from the least to the greatest of all seeds.
std::string bars(const Comparison& comparison, const FeltCount& felt, const Finding& finding) {
  std::int64_t most = 1;
  for (const VariantResult& one : comparison.variants) {
    most = std::max(most, one.spread(felt.count).greatest);
  }
  const auto share = [most](std::int64_t value) {
    return 100.0 * static_cast<double>(value) / static_cast<double>(most);
  };
  std::string out = "<table class=\"bars\">\n<tr>" + heading_cells(comparison) +
                    "<th></th><th class=\"value\"></th></tr>\n";
  for (std::size_t i = 0; i < comparison.variants.size(); ++i) {
    const VariantResult& one = comparison.variants[i];
    if (std::ranges::count(finding.unmeasured, i) > 0) {
      out += "<tr>" + name_cells(comparison, one) + "<td></td><td>not measured</td></tr>\n";
      continue;
    }
    const Spread spread = one.spread(felt.count);
    const bool best = std::find(finding.best.begin(), finding.best.end(), i) != finding.best.end();
    out += fmt::format(
        "<tr{}>{}<td class=\"bar\"><div class=\"median\" style=\"width:{:.1f}%\"></div>",
        best ? " class=\"best\"" : "", name_cells(comparison, one), share(spread.median));
    const bool range = spread.least != spread.greatest;
    if (range) {
      // The cell is a little wider than its bars.
      out += fmt::format(
          "<div class=\"range\" style=\"left:calc((100% - .7em)*{:.3f});width:calc((100% - "
          ".7em)*{:.3f})\"></div>",
          share(spread.least) / 100, share(spread.greatest - spread.least) / 100);
    }
    out += "</td><td>" + run::markup_text(felt_words(felt, spread.median));
    if (range) {
      out +=
          fmt::format(" <small>{} to {}</small>", run::markup_text(felt_words(felt, spread.least)),
                      run::markup_text(felt_words(felt, spread.greatest)));
    }
    out += "</td></tr>\n";
  }
  return out + "</table>\n";
}

// First what came of it in sentences, then the bars that show it.
std::string what_clients_felt(const Comparison& comparison) {
  std::string told, shown, alike;
  const auto tell = [&told](const std::string& sentence, std::string_view title = {}) {
    told += fmt::format("<li>{}{}</li>\n",
                        title.empty() ? "" : fmt::format("<b>{}.</b> ", run::markup_text(title)),
                        run::markup_text(sentence));
  };
  for (std::size_t i = 0; i < comparison.variants.size(); ++i) {
    for (const auto& [first, seeds] : comparison.variants[i].unexpected_groups()) {
      const std::uint64_t last = comparison.variants[i].unexpected.back().seed;
      const std::uint64_t runs =
          std::max(comparison.seeds.size(), last - comparison.seeds.first + 1);
      tell(fmt::format("{} of {} runs with {} did not end as the scenario expects: {}{}", seeds,
                       runs, words_for(comparison, {i}), first->reason,
                       seeds == 1 ? "" : fmt::format(" (seed {})", first->seed)));
    }
  }
  for (const std::string& sentence : caveats(comparison)) tell(sentence);
  for (const FeltCount& felt : felt_counts()) {
    if (!comparison.differs(felt.count)) continue;
    const Finding finding = find_best(comparison, felt);
    if (finding.best.empty() && finding.unmeasured.empty()) {
      alike += fmt::format("{}{} ({})", alike.empty() ? "" : ", ", felt.title, finding.sentence);
      continue;
    }
    tell(finding.sentence, felt.title);
    shown += fmt::format("<h2>{}</h2>\n", run::markup_text(felt.title)) +
             paragraph(felt.meaning, "meaning") + bars(comparison, felt, finding);
  }
  if (!alike.empty()) tell("Hardly any difference: " + alike + ".");
  for (const std::string& sentence : without_difference(comparison)) tell(sentence);
  if (shown.empty()) {
    std::vector<std::string_view> others = comparison.rows();
    std::erase_if(others, [&comparison](std::string_view count) {
      return !comparison.differs(count) ||
             std::ranges::count(felt_counts(), count, &FeltCount::count) > 0;
    });
    if (!others.empty())
      tell(fmt::format("Counts that differ and are not ranked: {}.", fmt::join(others, ", ")));
  }
  if (told.empty()) tell("No difference.");
  return "<h2>Client impact</h2>\n<ul>\n" + told + "</ul>\n" + shown;
}

std::string all_counts(const Comparison& comparison) {
  std::string out =
      "<details><summary>All counts</summary>\n<div class=\"wide\"><table class=\"counts\">\n";
  const auto row = [&](std::string_view name, const auto& cell) {
    out += "<tr><th>" + run::markup_text(name) + "</th>";
    for (const VariantResult& one : comparison.variants) {
      out += "<th>" + run::markup_text(cell(one)) + "</th>";
    }
    out += "</tr>\n";
  };
  const auto& settings = comparison.variants.front().settings;
  if (!comparison.is_one_scenario() || settings.empty()) {
    row("scenario", [](const VariantResult& one) { return one.name; });
  }
  for (std::size_t i = 0; i < settings.size(); ++i) {
    row(settings[i].first, [i](const VariantResult& one) { return one.settings[i].second; });
  }
  out += "<tr><td>as expected</td>";
  for (const VariantResult& one : comparison.variants) {
    out += fmt::format("<td>{} of {}</td>", one.as_expected, comparison.seeds.size());
  }
  out += "</tr>\n";
  for (const std::string_view count : comparison.rows()) {
    if (comparison.is_never(count)) continue;
    out += fmt::format("<tr{}><td>{}</td>", comparison.differs(count) ? " class=\"differs\"" : "",
                       run::markup_text(count));
    for (const VariantResult& one : comparison.variants) {
      const Spread spread = one.spread(count);
      out += "<td>" + run::markup_text(one.measures(count) ? value_text(count, spread.median)
                                                           : "not measured");
      if (spread.least != spread.greatest) {
        out += fmt::format(" <small>{} to {}</small>",
                           run::markup_text(value_text(count, spread.least)),
                           run::markup_text(value_text(count, spread.greatest)));
      }
      out += "</td>";
    }
    out += "</tr>\n";
  }
  return out + "</table></div></details>\n";
}

}  // namespace

std::string to_html(const Comparison& comparison) {
  const std::string title =
      comparison.is_one_scenario() ? comparison.variants.front().name : "scenarios";
  const bool any = comparison.seeds.size() > 0;
  return fmt::format(
             "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
             "<meta name=\"viewport\" content=\"width=device-width\">"
             "<title>{}: comparison</title>\n",
             run::markup_text(title)) +
         std::string(kStyle) + "</head><body>\n" + introduction(comparison) +
         (any ? what_clients_felt(comparison) + all_counts(comparison)
              : paragraph(unexpected_text(comparison))) +
         "</body></html>\n";
}

}  // namespace logarium::explore
