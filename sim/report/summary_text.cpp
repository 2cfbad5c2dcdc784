// The sections Records, Cluster, Faults and Checks.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <vector>

#include "engine/base/printable.hpp"
#include "sim/report/sections.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::run {
namespace {

constexpr std::size_t kReadersShown = 6;

// "3 failed, 0 lost"
class Figures {
 public:
  Figures& always(std::int64_t number, std::string_view words) {
    text_ += fmt::format("{}{} {}", text_.empty() ? "" : ", ", number, words);
    return *this;
  }
  Figures& if_any(std::int64_t number, std::string_view words) {
    return number == 0 ? *this : always(number, words);
  }
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string text_;
};

std::int64_t count_in(const Outcome& outcome, std::string_view name) {
  const auto found = outcome.counts.find(std::string(name));
  return found == outcome.counts.end() ? 0 : found->second;
}

std::string producers_line(const Outcome& outcome) {
  std::int64_t pending = 0, uncertain = 0, unknown = 0;
  for (const Records::Producer& one : outcome.records.producers) {
    std::int64_t errors = 0;
    for (const auto& [error, records] : one.sent.errors) errors += records;
    pending += one.sent.pending();
    uncertain += std::max<std::int64_t>(errors - one.sent.failed, 0);
    unknown += one.sent.unknown;
  }
  const auto count = [&outcome](std::string_view name) { return count_in(outcome, name); };
  const std::string failed =
      uncertain == 0 ? "failed" : fmt::format("failed ({} of them may be stored)", uncertain);
  const std::int64_t aborted = count("aborted records");
  const std::string acknowledged =
      aborted == 0 ? "acknowledged" : fmt::format("acknowledged ({} of them aborted)", aborted);
  const std::int64_t internal = count("lost") - outcome.records.lost();
  return Figures()
      .always(count("acked"), acknowledged)
      .if_any(count("sent with acks=0"), "sent with acks=0")
      .always(count("failed"), failed)
      .if_any(count("possibly failed"), "possibly failed")
      .if_any(std::max<std::int64_t>(unknown - uncertain, 0), "with an unknown outcome")
      .if_any(pending, "pending")
      .always(count("lost"), internal <= 0
                                 ? "lost"
                                 : fmt::format("lost ({} of them in internal topics)", internal))
      .always(count("stored twice"), "stored twice")
      .if_any(count("possibly stored twice"), "possibly stored twice")
      .if_any(count("reordered"), "reordered")
      .if_any(
          outcome.lab ? std::max<std::int64_t>(count("duplicates") - count("stored twice"), 0) : 0,
          "more duplicates")
      .text();
}

// REQUIRES: the rows are those of one reader.
std::string reader_line(const std::vector<const Records::Consumer*>& rows) {
  const auto sum = [&rows](const auto& part) {
    std::int64_t all = 0;
    for (const Records::Consumer* row : rows) all += std::invoke(part, row->account);
    return all;
  };
  using Account = history::ReaderAccount;
  std::vector<std::string> reasons;
  for (std::size_t i = 0; i < history::kSkipReasons; ++i) {
    const std::int64_t records = sum([i](const Account& one) { return one.skipped_by[i]; });
    const std::string_view why = to_string(static_cast<history::Skip>(i));
    if (records > 0)
      reasons.push_back(records == sum(&Account::skipped) ? std::string(why)
                                                          : fmt::format("{}: {}", why, records));
  }
  const auto first = std::find_if(rows.begin(), rows.end(),
                                  [](const auto* row) { return !row->first_skip.empty(); });
  const std::int64_t unprovoked =
      sum([](const Account& one) { return one.repeats.without_change; });
  return Figures()
      .always(sum(&Account::delivered), "delivered")
      .if_any(sum(&Account::pending), "pending")
      .if_any(sum(&Account::before_start), "before its start")
      .if_any(sum(&Account::aborted), "aborted")
      .if_any(sum(&Account::compacted), "compacted")
      .if_any(sum(&Account::deleted), "deleted with their topic")
      .if_any(sum(&Account::lost), "lost")
      .if_any(sum(&Account::never_processed),
              std::ranges::none_of(
                  rows, [](const auto* row) { return row->account.unprocessed_without_commit; })
                  ? "never processed (committed before processing)"
                  : "never processed (their consumer died or was replaced)")
      .always(sum(&Account::skipped),
              first == rows.end()
                  ? "skipped"
                  : fmt::format("skipped ({}; first in {})", fmt::join(reasons, "; "),
                                printable((*first)->first_skip)))
      .always(sum([](const Account& one) { return one.repeats.after_change; }) + unprovoked,
              unprovoked == 0
                  ? "delivered twice"
                  : fmt::format("delivered twice ({} without a rebalance or leader change)",
                                unprovoked))
      .if_any(sum([](const Account& one) { return one.repeats.doubtful; }),
              "possibly delivered twice")
      .text();
}

// Readers with the same figures stand in one line, and those with skips or repeats come first.
std::vector<std::string> reader_lines(const Records& records) {
  std::map<history::ReaderId, std::vector<const Records::Consumer*>> readers;
  for (const Records::Consumer& row : records.consumers)
    readers[row.account.reader].push_back(&row);
  struct Line {
    std::string figures, who;
    std::size_t readers = 1;
    bool notable = false;
  };
  std::vector<Line> lines;
  for (const auto& [id, rows] : readers) {
    const history::Reader& reader = rows.front()->reader;
    Line line{reader_line(rows), (reader.joins ? "group " : "") + printable(reader.name)};
    line.notable = std::any_of(rows.begin(), rows.end(), [](const auto* row) {
      const history::ReaderAccount& one = row->account;
      return one.skipped() + one.never_processed + one.repeats.after_change +
                 one.repeats.without_change >
             0;
    });
    const auto same = std::find_if(lines.begin(), lines.end(), [&](const Line& other) {
      return other.figures == line.figures;
    });
    if (same == lines.end()) {
      lines.push_back(std::move(line));
    } else {
      ++same->readers;
    }
  }
  std::stable_partition(lines.begin(), lines.end(), [](const Line& line) { return line.notable; });
  std::vector<std::string> out;
  for (std::size_t i = 0; i < lines.size() && i < kReadersShown; ++i) {
    const Line& line = lines[i];
    out.push_back(
        fmt::format("{}{}: {}", line.who,
                    line.readers == 1 ? "" : fmt::format(" and {} more, each", line.readers - 1),
                    line.figures));
  }
  if (lines.size() > kReadersShown) out.emplace_back("--json lists the other readers");
  return out;
}

std::vector<std::string> records_lines(const Outcome& outcome) {
  std::vector<std::string> out = reader_lines(outcome.records);
  if (!outcome.records.producers.empty()) out.insert(out.begin(), producers_line(outcome));
  Figures transactions;
  for (const std::string_view end : {"committed", "aborted", "fenced", "unknown"}) {
    transactions.if_any(count_in(outcome, fmt::format("{} transactions", end)), end);
  }
  if (!transactions.text().empty()) out.push_back("transactions: " + transactions.text());
  for (const Copied& one : outcome.copied) {
    const bool shares = std::ranges::count(outcome.copied, one.topic, &Copied::topic) > 1;
    out.push_back(fmt::format("copied to {}{}: {}", one.topic,
                              shares ? " by group " + printable(one.group) : "",
                              Figures()
                                  .always(one.lost, "inputs lost")
                                  .if_any(std::min(one.removed, one.lost),
                                          "of them with an output that was removed unread")
                                  .if_any(one.possibly_lost, "more possibly lost")
                                  .always(one.doubled, "doubled")
                                  .if_any(one.aborted, "from aborted transactions")
                                  .if_any(one.pending, "pending")
                                  .if_any(one.unread, "outputs not read")
                                  .text()));
  }
  for (const PipelineResult& one : outcome.pipelines) {
    if (!one.undecided.empty()) continue;
    out.push_back(fmt::format("{}: {}", one.name(),
                              Figures()
                                  .always(one.inputs, "inputs")
                                  .always(one.missing, "without an output")
                                  .always(one.repeated, "outputs repeated")
                                  .if_any(one.of_aborted, "outputs of aborted inputs")
                                  .if_any(one.unmatched, "outputs with other keys")
                                  .text()));
  }
  return out;
}

// The counts above 0 that have the trait.
std::vector<std::string> counts_line(const Outcome& outcome, scenario::Count::Trait trait) {
  std::vector<std::string> parts;
  for (const scenario::Count& count : scenario::all_counts()) {
    std::int64_t value = count.has(trait) ? count_in(outcome, count.name) : 0;
    const auto start_up = outcome.start_up_counts.find(std::string(count.name));
    if (start_up != outcome.start_up_counts.end()) value -= start_up->second;
    if (value > 0) parts.push_back(scenario::count_text(count.name, value));
  }
  if (parts.empty()) return {};
  return {fmt::format("{}", fmt::join(parts, ", "))};
}

std::vector<std::string> checks_line(const Outcome& outcome) {
  if (outcome.properties.empty()) return {};
  std::map<std::string_view, std::int64_t> with;  // by status
  std::vector<std::string_view> all_excused;      // no other line names them
  std::int64_t excused = 0;
  for (const checkers::PropertyResult& one : outcome.properties) {
    ++with[one.status()];
    if (one.status() == "not judged" && one.not_judged.empty()) all_excused.push_back(one.id);
    excused += static_cast<std::int64_t>(one.tally.excused());
  }
  return {Figures()
              .always(with["held"], "properties held")
              .if_any(with["violated"], "violated")
              .if_any(with["not judged"], "not judged")
              .if_any(with["did not apply"], "did not apply")
              .if_any(excused, excused == 1 ? "check excused" : "checks excused")
              .text() +
          (all_excused.empty() ? "" : fmt::format(" (all of {})", fmt::join(all_excused, ", ")))};
}

std::string labelled(std::string_view label, const std::vector<std::string>& lines) {
  std::string out;
  for (const std::string& line : lines)
    out += fmt::format("{:<9}{}\n", out.empty() ? label : "", line);
  return out;
}

}  // namespace

std::string summary_text(const Outcome& outcome) {
  const std::string out = labelled("Records", records_lines(outcome)) +
                          labelled("Cluster", counts_line(outcome, scenario::Count::kOfCluster)) +
                          labelled("Faults", counts_line(outcome, scenario::Count::kFaultEffect)) +
                          labelled("Checks", checks_line(outcome));
  return out.empty() ? out : "\n" + out;
}

}  // namespace logarium::run
