#include "sim/kafka/figures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "engine/base/json_string.hpp"
#include "engine/base/time_text.hpp"
#include "engine/metadata/partition.hpp"

namespace logarium::kafka {
namespace {

bool is_time(std::size_t figure) { return kFigures.at(figure).key.ends_with("_s"); }

std::int64_t longest_ms(const std::vector<run::Impact::Wait>& waits) {
  Duration longest;
  for (const run::Impact::Wait& wait : waits)
    longest = std::max(longest, wait.longest().to - wait.longest().from);
  return longest.whole_ms();
}

// 0 of no values.
std::int64_t median_of(std::vector<std::int64_t> values) {
  if (values.empty()) return 0;
  std::sort(values.begin(), values.end());
  return (values[(values.size() - 1) / 2] + values[values.size() / 2] + 1) / 2;
}

// "7.9 s (7.2 to 8.4)": the median, and the range where the runs differ.
std::string cell_text(const Column& column, std::size_t figure) {
  std::vector<std::int64_t> values;
  for (const Measurement& one : column.runs) values.push_back(one.values.at(figure));
  std::sort(values.begin(), values.end());
  const auto text = [figure](std::int64_t value) {
    return is_time(figure) ? in_seconds(milliseconds(value), 2) : std::to_string(value);
  };
  const std::string low = text(values.front()), high = text(values.back());
  return text(median_of(values)) + (is_time(figure) ? " s" : "") +
         (low == high ? "" : fmt::format(" ({} to {})", low, high));
}

std::string verdicts_text(const Column& column) {
  std::string out;
  for (const run::Verdict verdict :
       {run::Verdict::kPass, run::Verdict::kFail, run::Verdict::kInconclusive}) {
    const auto runs = std::ranges::count(column.runs, verdict, &Measurement::verdict);
    if (runs > 0) out += fmt::format("{}{} {}", out.empty() ? "" : ", ", runs, to_string(verdict));
  }
  return out;
}

std::string run_json(const Measurement& one) {
  std::string out = fmt::format(R"({{"seed": {}, "verdict": "{}", "as_expected": {})", one.seed,
                                to_string(one.verdict), one.as_expected);
  for (std::size_t i = 0; i < kFigures.size(); ++i) {
    const std::int64_t value = one.values.at(i);
    out += fmt::format(R"(, "{}": {})", kFigures.at(i).key,
                       is_time(i) ? in_seconds(milliseconds(value), 3) : std::to_string(value));
  }
  return out + '}';
}

}  // namespace

void Meter::watch(run::Run& run) {
  run_ = &run;
  run.add_observer(*this);
}

void Meter::on_event(const world::EventView& event) {
  const scenario::Driver& driver = run_->driver();
  if (driver.realised().empty()) return;
  time_starts(event);
  if (!whole_) until_whole_ = event.time - (*driver.ready_at() + driver.realised().front().at);
  const auto changes = [](const Note& note) { return note.is<note::PartitionCommitted>(); };
  if (std::ranges::none_of(event.effects->notes, changes)) return;
  whole_ = std::ranges::all_of(run_->suite().state().partitions(), [](const auto& partition) {
    return partition.deleted || metadata::is_internal(partition.promise.name) ||
           std::popcount(partition.isr.value()) == std::ssize(partition.replicas);
  });
}

void Meter::time_starts(const world::EventView& event) {
  if (run_->world().kind(event.node) == world::NodeKind::kZooKeeper) return;
  const NodeId node = run_->world().node_id(event.node);
  const bool stops =
      event.input != nullptr && std::holds_alternative<ShutdownRequested>(*event.input);
  if (stops && !run_->plan().model.cluster.has_zookeeper()) shut_down_.insert(node);
  for (const Note& note : event.effects->notes) {
    if (const auto* fenced = note.get_if<note::BrokerFenced>()) fenced_.try_emplace(fenced->broker);
    if (note.is<note::ProcessStarted>() && shut_down_.erase(node) == 0 && fenced_.contains(node))
      fenced_[node] = event.time;
    if (const auto* unfenced = note.get_if<note::BrokerUnfenced>()) {
      const auto entry = fenced_.extract(unfenced->broker);
      if (entry && entry.mapped()) starts_ms_.push_back((event.time - *entry.mapped()).whole_ms());
    }
  }
}

Measurement Meter::measure(const run::Outcome& outcome) const {
  const run::Impact& impact = outcome.impact;
  const auto count = [&outcome](const char* name) { return outcome.counts.at(name); };
  return {outcome.seed,
          outcome.verdict,
          outcome.as_expected,
          outcome.as_expected ? "" : run::reason_of(outcome).text(),
          {longest_ms(impact.unwritable), longest_ms(impact.unreadable),
           impact.writes.p99.whole_ms(), impact.writes.max.whole_ms(), count("failed"),
           count("stored twice") + count("delivered twice"), until_whole_.whole_ms(), count("lost"),
           median_of(starts_ms_)},
          count("sent with acks=0") > 0};
}

std::optional<Duration> measured_start_time(const std::vector<Column>& columns) {
  static_assert(kFigures.back().key == "start_time_s");
  std::vector<std::int64_t> times;
  for (const Column& column : columns) {
    for (const Measurement& one : column.runs) {
      if (column.servers != "simulator" && one.values.back() > 0)
        times.push_back(one.values.back());
    }
  }
  return times.empty() ? std::nullopt : std::optional(milliseconds(median_of(times)));
}

std::string to_text(const std::string& scenario, const std::vector<Column>& columns) {
  std::vector<std::vector<std::string>> rows = {{"servers"}, {"clients"}, {"runs"}};
  const std::size_t heads = rows.size();
  for (const FigureName& figure : kFigures) rows.push_back({std::string(figure.words)});
  std::string reasons;
  for (const Column& column : columns) {
    rows[0].push_back(column.servers);
    rows[1].push_back(column.clients);
    rows[2].push_back(verdicts_text(column));
    for (std::size_t i = 0; i < kFigures.size(); ++i)
      rows[heads + i].push_back(cell_text(column, i));
    const auto odd = std::ranges::find(column.runs, false, &Measurement::as_expected);
    if (odd == column.runs.end()) continue;
    reasons += fmt::format("not as expected on {} with {} clients, seed {}: {}\n", column.servers,
                           column.clients, odd->seed, odd->reason);
  }
  std::vector<std::size_t> widths(columns.size() + 1);
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out = scenario + ": the median of each figure, and its range\n";
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i)
      out += fmt::format("  {:<{}}", row[i], i + 1 == row.size() ? 0 : widths[i]);
    out += '\n';
  }
  const auto without_acks = [](const Column& column) {
    return std::ranges::any_of(column.runs, &Measurement::without_acks);
  };
  if (std::ranges::any_of(columns, without_acks))
    out += "Produce latency, failed and lost records do not cover those sent with acks=0.\n";
  return out + (reasons.empty() ? "" : '\n' + reasons);
}

std::string to_json(const std::string& scenario, const std::vector<Column>& columns) {
  std::string out = fmt::format("{{\"scenario\": {}, \"columns\": [", json_quoted(scenario));
  for (const Column& column : columns) {
    out += fmt::format("{}\n  {{\"servers\": {}, \"clients\": {}, \"runs\": [",
                       &column == &columns.front() ? "" : ",", json_quoted(column.servers),
                       json_quoted(column.clients));
    for (const Measurement& one : column.runs)
      out += (&one == &column.runs.front() ? "\n    " : ",\n    ") + run_json(one);
    out += "]}";
  }
  return out + "]}\n";
}

}  // namespace logarium::kafka
