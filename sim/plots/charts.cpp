#include "sim/plots/charts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "engine/base/time_text.hpp"

namespace logarium::plots {
namespace {

constexpr double kNsPerSecond = 1e9;

std::string with_commas(double value) {
  std::string out = fmt::format("{:.0f}", value);
  for (std::size_t at = out.size(); at > 3;) out.insert(at -= 3, ",");
  return out;
}

Line line_of(std::string_view name, const Series& series, Unit unit,
             std::int64_t Interval::*figure) {
  Line line{name, {}};
  for (std::size_t i = 0; i < series.intervals.size(); ++i) {
    const Interval& interval = series.intervals[i];
    std::optional<double> value = static_cast<double>(interval.*figure);
    if (unit == Unit::kRate) {
      *value *= kNsPerSecond / static_cast<double>((series.end_of(i) - series.begin_of(i)).ns);
    } else if (unit == Unit::kSeconds) {
      value = interval.acknowledged > 0 ? std::optional(*value / kNsPerSecond) : std::nullopt;
    }
    line.values.push_back(value);
  }
  return line;
}

// The burst after an outage would flatten all other rates, and hide the outage itself.
double usual_rate(std::vector<double> rates) {
  std::erase(rates, 0.0);
  std::sort(rates.begin(), rates.end());
  return rates.empty() ? 0 : rates[rates.size() * 9 / 10];
}

void add_ticks(Chart& chart) {
  std::vector<double> values;
  for (const Line& line : chart.lines) {
    for (const std::optional<double>& value : line.values) {
      if (value) values.push_back(*value);
    }
  }
  if (values.empty()) values.push_back(chart.unit == Unit::kSeconds ? 0.001 : 0);
  const auto [least, most] = std::minmax_element(values.begin(), values.end());
  if (chart.unit == Unit::kSeconds) {
    double tick = 1e-5;
    while (tick * 10 <= *least) tick *= 10;
    chart.ticks = {tick, tick * 10};
    while (chart.ticks.back() < *most) chart.ticks.push_back(chart.ticks.back() * 10);
    return;
  }
  constexpr double kStepsMax = 4;
  const double peak = *most;
  const double top = chart.unit == Unit::kRate ? std::min(peak, 2 * usual_rate(values)) : peak;
  const double step = round_step(std::max(top / kStepsMax, 1.0));
  chart.ticks = {0, step};
  while (chart.ticks.back() < top) chart.ticks.push_back(chart.ticks.back() + step);
  if (peak > chart.ticks.back())
    chart.meaning += fmt::format("; peaks of up to {} are cut off", chart.text_of(peak));
}

}  // namespace

double round_step(double least) {
  double power = 1e-9;
  while (power * 10 < least) power *= 10;
  if (power >= 1) power = std::round(power);
  for (const double factor : {1.0, 2.0, 5.0}) {
    if (power * factor >= least) return power * factor;
  }
  return power * 10;
}

double Chart::height_of(double value) const {
  value = std::clamp(value, ticks.front(), ticks.back());
  if (unit != Unit::kSeconds) return value / ticks.back();
  return std::log(value / ticks.front()) / std::log(ticks.back() / ticks.front());
}

std::string Chart::text_of(double value) const {
  switch (unit) {
    case Unit::kRate:
      return (value < 100 ? fmt::format("{:.3g}", value) : with_commas(value)) + "/s";
    case Unit::kSeconds:
      if (value < 0.9995) return fmt::format("{:.3g} ms", value * 1000);
      return (value < 100 ? fmt::format("{:.3g}", value) : with_commas(value)) + " s";
    case Unit::kCount:
      break;
  }
  return with_commas(value);
}

std::vector<Chart> charts_of(const Series& series) {
  const auto line = [&series](std::string_view name, Unit unit, std::int64_t Interval::*figure) {
    return line_of(name, series, unit, figure);
  };
  std::vector<Chart> out = {{"Throughput",
                             "records per second",
                             Unit::kRate,
                             {line("acknowledged", Unit::kRate, &Interval::acknowledged),
                              line("delivered", Unit::kRate, &Interval::delivered)}},
                            {"Produce latency",
                             "at the time of the acknowledgement",
                             Unit::kSeconds,
                             {line("p50", Unit::kSeconds, &Interval::p50_ns),
                              line("p99", Unit::kSeconds, &Interval::p99_ns)}},
                            {"Consumer lag",
                             "offsets below the high watermark, not read yet",
                             Unit::kCount,
                             {line("records", Unit::kCount, &Interval::lag)}},
                            {"Partitions",
                             "as the controller sees them, with internal topics",
                             Unit::kCount,
                             {line("under-replicated", Unit::kCount, &Interval::under_replicated),
                              line("offline", Unit::kCount, &Interval::offline)}}};
  for (Chart& chart : out) add_ticks(chart);
  return out;
}

std::string elections_text(const Interval& interval) {
  std::string out;
  const auto add = [&out](std::int64_t count, std::string_view kind) {
    if (count == 0) return;
    out += fmt::format("{}{} {} election{}", out.empty() ? "" : ", ", count, kind,
                       count == 1 ? "" : "s");
  };
  add(interval.leader_elections, "leader");
  add(interval.controller_elections, "controller");
  return out;
}

std::string figures_text(const Series& series, const std::vector<Chart>& charts,
                         std::size_t interval) {
  std::string out = fmt::format("{} s to {} s", in_seconds(series.begin_of(interval)),
                                in_seconds(series.end_of(interval)));
  for (const Chart& chart : charts) {
    out += fmt::format("\n{}:", chart.title);
    for (const Line& line : chart.lines) {
      const std::optional<double>& value = line.values[interval];
      out += fmt::format("{} {} {}", &line == chart.lines.data() ? "" : ",",
                         value ? chart.text_of(*value) : "no", line.name);
    }
  }
  const std::string elections = elections_text(series.intervals[interval]);
  return elections.empty() ? out : out + '\n' + elections;
}

}  // namespace logarium::plots
