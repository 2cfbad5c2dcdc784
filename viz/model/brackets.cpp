#include "viz/model/brackets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/trace/stable_offset.hpp"

namespace logarium::viz {
namespace {

Bracket ended_bracket(const trace::TransactionRange& range, const Labels& labels) {
  const std::string records =
      range.first == range.marker ? "no records here" : fmt::format("from {}", range.first.value());
  return {
      range.first,
      range.marker + 1,
      range.committed ? BracketState::kCommitted : BracketState::kAborted,
      0,
      labels.producer(range.producer),
      fmt::format("{}: {}, {} marker at {}{}", labels.producer(range.producer, range.epoch),
                  records, range.committed ? "commit" : "abort", range.marker.value(),
                  range.stray ? "; its first batch was written outside of any transaction" : "")};
}

// Each takes the first row that is free.
void stack_brackets(std::vector<Bracket>& all) {
  std::stable_sort(all.begin(), all.end(),
                   [](const Bracket& a, const Bracket& b) { return a.from < b.from; });
  std::multimap<Offset, int> busy;  // rows, by where they are free again
  std::set<int> free;
  for (Bracket& one : all) {
    for (; !busy.empty() && busy.begin()->first <= one.from; busy.erase(busy.begin())) {
      free.insert(busy.begin()->second);
    }
    one.row = free.empty() ? static_cast<int>(busy.size()) : *free.begin();
    free.erase(one.row);
    busy.emplace(one.to, one.row);
  }
}

std::string why_held(const trace::View& view, const Labels& labels, const trace::Hold& hold) {
  if (hold.hangs) {
    return fmt::format(
        "It hangs: no coordinator knows of it{}. read_committed consumers wait there.",
        hold.range->stray ? ", its batch came outside of any transaction" : "");
  }
  if (hold.range != nullptr && !hold.range->open()) {
    return fmt::format("Its marker at {} is not below the high watermark yet.",
                       hold.range->marker.value());
  }
  const trace::TransactionalIdView* id = view.transactional_ids().find(hold.producer);
  if (id == nullptr) return "read_committed consumers wait there.";
  return fmt::format("Its coordinator {} said {} at {} s{}.", labels.brief(id->coordinator),
                     trace::state_name(id->state), labels.clock().text(id->since),
                     view.nodes()[id->coordinator].up ? "" : " and is down");
}

}  // namespace

std::vector<Bracket> make_brackets(const trace::View& view, const Labels& labels,
                                   const trace::PartitionView& partition,
                                   const trace::LogView& log) {
  std::vector<Bracket> out;
  for (const trace::TransactionRange& range : log.transactions.ended) {
    if (range.marker < log.log_end) out.push_back(ended_bracket(range, labels));
  }
  for (const auto& [producer, range] : log.transactions.open) {
    const bool hangs = trace::hangs(view, partition, range);
    out.push_back({range.first, log.log_end, hangs ? BracketState::kHanging : BracketState::kOpen,
                   0, labels.producer(producer),
                   fmt::format("{}: open from {} for {}{}", labels.producer(producer, range.epoch),
                               range.first.value(), how_long(view.time() - range.began),
                               hangs ? "; it hangs" : "")});
  }
  stack_brackets(out);
  return out;
}

HoldWords hold_words(const trace::View& view, const Labels& labels,
                     const trace::PartitionView& partition, const trace::LogView& log) {
  const std::optional<trace::Hold> hold = trace::hold_of(view, partition, log);
  if (!hold) return {};
  const std::string name =
      hold->producer.value() < 0 ? "a transaction" : labels.producer(hold->producer);
  const std::string whole =
      hold->range == nullptr ? name : labels.producer(hold->producer, hold->range->epoch);
  const std::string lasted = how_long(view.time() - hold->since);
  const Offset stable = log.last_stable();
  return {fmt::format("LSO {} is {} behind the HW: held by {} since {} s, for {}.", stable.value(),
                      log.high_watermark - stable, whole, labels.clock().text(hold->since), lasted),
          why_held(view, labels, *hold),
          fmt::format("{}LSO {} held by {} for {}", hold->hangs ? "hangs: " : "", stable.value(),
                      name, lasted),
          hold->hangs};
}

}  // namespace logarium::viz
