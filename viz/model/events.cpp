#include "viz/model/events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <variant>

#include "viz/model/partitions_of.hpp"
#include "viz/model/record_trail.hpp"

namespace logarium::viz {
namespace {

// Every event that has one of these kinds is among the run's highlights.
constexpr EventKindSet kInHighlights =
    set_of(EventKind::kFault) | set_of(EventKind::kHeal) | set_of(EventKind::kCrash) |
    set_of(EventKind::kStart) | set_of(EventKind::kDisk) | set_of(EventKind::kElect) |
    set_of(EventKind::kIsr) | set_of(EventKind::kControl) | set_of(EventKind::kQuorum) |
    set_of(EventKind::kVote) | set_of(EventKind::kFence) | set_of(EventKind::kUnfence) |
    set_of(EventKind::kBroker) | set_of(EventKind::kTruncate) | set_of(EventKind::kTopic) |
    set_of(EventKind::kGroup) | set_of(EventKind::kReset) | set_of(EventKind::kClock);

// "51,907".
std::string with_commas(std::uint64_t number) {
  std::string out = std::to_string(number);
  for (std::size_t at = out.size(); at > 3;) {
    at -= 3;
    out.insert(at, ",");
  }
  return out;
}

// Looks for events that pass, one direction at a time.
class Search {
 public:
  Search(const RunIndex& index, const Filter& filter, EventKindSet without)
      : index_(index),
        filter_(filter),
        listed_(filter.listed()),
        without_(filter.kinds() == kAnyKind ? without : 0) {}

  // Up to `most` events beyond `from` (not itself), nearest first.
  Result<> look(std::uint64_t from, bool forward, std::size_t most, std::uint64_t scan_max) {
    found_.clear();
    more_ = false;
    if (listed_) return look_at_listed(from, forward, most);
    const bool by_highlights = (filter_.kinds() & ~kInHighlights) == 0;
    return by_highlights ? look_at_highlights(from, forward, most)
                         : look_at_all(from, forward, most, scan_max);
  }
  [[nodiscard]] const std::vector<trace::Event>& found() const { return found_; }
  // How far it looked, and whether there may be more beyond.
  [[nodiscard]] std::uint64_t reached() const { return reached_; }
  [[nodiscard]] bool more() const { return more_; }

 private:
  Result<> look_at_all(std::uint64_t from, bool forward, std::size_t most, std::uint64_t scan_max) {
    const std::uint64_t room = forward ? index_.events() - from : (from == 0 ? 0 : from - 1);
    const std::uint64_t steps = std::min(room, scan_max);
    reached_ = from;
    RunIndex::Block block;
    for (std::uint64_t i = 1; i <= steps; ++i) {
      const std::uint64_t number = forward ? from + i : from - i;
      if (found_.size() == most) {
        more_ = true;
        return Ok{};
      }
      if (!block || number < block->front().number || number > block->back().number) {
        Result<RunIndex::Block> next = index_.block_of(number);
        if (!next) return next.error();
        block = std::move(next).value();
      }
      const trace::Event& event =
          (*block)[static_cast<std::size_t>(number - block->front().number)];
      const bool wanted = without_ == 0 || (set_of(kind_of(event)) & without_) == 0;
      if (wanted && filter_.passes(event, index_.labels())) found_.push_back(event);
      reached_ = number;
    }
    more_ = steps < room;
    return Ok{};
  }
  // Somebody has found already which events may pass, in a part of the run.
  Result<> look_at_listed(std::uint64_t from, bool forward, std::size_t most) {
    const std::vector<std::uint64_t>& all = listed_->events;
    auto at = std::lower_bound(all.begin(), all.end(), forward ? from + 1 : from) - all.begin();
    if (!forward) --at;
    reached_ = forward ? listed_->to : listed_->from;
    more_ = forward ? listed_->to < index_.events() : listed_->from > 1;
    for (; at >= 0 && at < std::ssize(all); at += forward ? 1 : -1) {
      if (found_.size() == most) {
        more_ = true;
        reached_ = found_.back().number;
        return Ok{};
      }
      Result<trace::Event> event = index_.event(all[static_cast<std::size_t>(at)]);
      if (!event) return event.error();
      if (filter_.passes(event.value(), index_.labels())) {
        found_.push_back(std::move(event).value());
      }
    }
    return Ok{};
  }
  Result<> look_at_highlights(std::uint64_t from, bool forward, std::size_t most) {
    const std::vector<trace::Event>& all = index_.summary().highlights;
    const auto less = [](const trace::Event& event, std::uint64_t n) { return event.number < n; };
    auto at = static_cast<std::ptrdiff_t>(
        std::lower_bound(all.begin(), all.end(), forward ? from + 1 : from, less) - all.begin());
    if (!forward) --at;
    reached_ = forward ? index_.events() : std::min<std::uint64_t>(from, 1);
    for (; at >= 0 && at < static_cast<std::ptrdiff_t>(all.size()); at += forward ? 1 : -1) {
      const trace::Event& told = all[static_cast<std::size_t>(at)];
      if ((kinds_of(told) & filter_.kinds()) == 0) continue;
      if (found_.size() == most) {
        more_ = true;
        reached_ = found_.back().number;
        return Ok{};
      }
      Result<trace::Event> whole = index_.event(told.number);
      if (!whole) return whole.error();
      if (filter_.passes(whole.value(), index_.labels())) {
        found_.push_back(std::move(whole).value());
      }
    }
    return Ok{};
  }

  const RunIndex& index_;
  const Filter& filter_;
  std::optional<EventList> listed_;
  EventKindSet without_;
  std::vector<trace::Event> found_;
  std::uint64_t reached_ = 0;
  bool more_ = false;
};

std::string headline(const RunIndex& index, const Filter& filter,
                     std::optional<std::uint64_t> matches) {
  std::string out = with_commas(index.events()) + " events";
  if (filter.everything()) return out;
  if (matches) out = with_commas(*matches) + " of " + out;
  out += ", filter: " + filter.text();
  const std::optional<EventList> listed = filter.listed();
  if (listed && (listed->from > 1 || listed->to < index.events())) {
    out += fmt::format(", looked for among events {} to {}", listed->from, listed->to);
  }
  return out;
}

// Of the partitions that one event changes, its line begins with one that the filter asks for, and
// among those with an unclean election.
void lead_with_wanted(EventRow& row, const trace::Event& event, const Filter& filter,
                      const Labels& labels) {
  trace::Event alone{event.number, event.time, event.node, event.input, {}, {}};
  const note::PartitionCommitted *first = nullptr, *wanted = nullptr;
  for (const Note& note : event.notes) {
    const auto* one = note.get_if<note::PartitionCommitted>();
    if (one == nullptr) continue;
    if (first == nullptr) first = one;
    const bool unclean = one->election == note::ElectionKind::kUnclean;
    alone.notes = {note};
    if ((wanted != nullptr && !unclean) || !filter.passes(alone, labels)) continue;
    wanted = one;
    if (unclean) break;
  }
  if (wanted == nullptr || wanted == first) return;
  const std::string about = labels.partition(wanted->partition) + ": ";
  const auto at =
      std::ranges::find_if(row.notes, [&about](const auto& one) { return one.starts_with(about); });
  if (at == row.notes.end()) return;
  std::iter_swap(row.notes.begin(), at);
  row.text = line_of(row.notes);
}

// With a filter that asks for records a row says what happened to them, and nothing else.
EventRow row_for(const RunIndex& index, const trace::Event& event, const Filter& filter,
                 const std::vector<RecordRef>& records) {
  EventRow row = make_row(index, event);
  if (records.empty()) {
    lead_with_wanted(row, event, filter, index.labels());
    return row;
  }
  trace::Event about = event;
  about.notes = notes_about(event, records);
  if (about.notes.empty()) return row;
  row.kind = kind_of(about);
  row.kind_text = word(row.kind, index.labels());
  row.text.clear();
  for (const Note& note : about.notes) {
    row.text += (row.text.empty() ? "" : "; ") + words_of(note, index.labels());
  }
  return row;
}

}  // namespace

EventRow make_row(const RunIndex& index, const trace::Event& event) {
  EventRow row;
  row.event = event.number;
  row.time = event.time;
  row.time_text = index.labels().clock().text(event.time);
  row.kind = kind_of(event);
  row.kind_text = word(row.kind, index.labels());
  row.node = event.node;
  row.node_name = index.labels().brief(event.node);
  row.partitions = partitions_of(event);
  row.notes = notes_of(event, index.labels());
  const std::vector<Notable>& notables = index.notables();
  auto at = std::lower_bound(notables.begin(), notables.end(), event.number,
                             [](const Notable& one, std::uint64_t n) { return one.event < n; });
  for (; at != notables.end() && at->event == event.number; ++at) {
    row.notable = true;
    row.violation = row.violation || at->kind == NotableKind::kViolation;
    // It knows what was before.
    if (at->kind != NotableKind::kElection && at->kind != NotableKind::kIsrChange) continue;
    const std::string about = index.labels().partition(*at->partition) + ": ";
    const auto note =
        std::find_if(row.notes.begin(), row.notes.end(),
                     [&about](const std::string& one) { return one.starts_with(about); });
    if (note != row.notes.end()) *note = at->text;
  }
  row.text = row.notes.empty() ? line_of(event, index.labels()) : line_of(row.notes);
  return row;
}

Result<EventsModel> make_events(const RunIndex& index, const Filter& filter,
                                const EventsRequest& request) {
  EventsModel model;
  model.headline = headline(index, filter, request.matches);
  const std::uint64_t anchor = std::min(request.anchor, index.events());
  const std::vector<RecordRef> records = filter.records();
  Search search(index, filter, request.without);
  if (Result<> done = search.look(anchor, false, request.before, request.scan_max); !done) {
    return done.error();
  }
  model.searched_from = std::max<std::uint64_t>(search.reached(), 1);
  model.more_before = search.more();
  for (auto at = search.found().rbegin(); at != search.found().rend(); ++at) {
    model.rows.push_back(row_for(index, *at, filter, records));
  }
  if (anchor > 0) {
    const Result<trace::Event> event = index.event(anchor);
    if (!event) return event.error();
    model.anchor_passes = filter.passes(event.value(), index.labels());
    if (model.anchor_passes) model.rows.push_back(row_for(index, event.value(), filter, records));
  }
  if (!model.rows.empty()) model.current = model.rows.size() - 1;
  if (Result<> done = search.look(anchor, true, request.after, request.scan_max); !done) {
    return done.error();
  }
  model.searched_to = std::max(search.reached(), anchor);
  model.more_after = search.more();
  for (const trace::Event& event : search.found()) {
    model.rows.push_back(row_for(index, event, filter, records));
  }
  return model;
}

Result<std::optional<std::uint64_t>> count_matches(const RunIndex& index, const Filter& filter,
                                                   std::uint64_t events_max) {
  if (index.events() > events_max) return std::optional<std::uint64_t>();
  std::uint64_t count = 0;
  for (std::uint64_t number = 1; number <= index.events();) {
    const Result<RunIndex::Block> block = index.block_of(number);
    if (!block) return block.error();
    for (const trace::Event& event : *block.value()) {
      count += filter.passes(event, index.labels()) ? 1U : 0U;
    }
    number = block.value()->back().number + 1;
  }
  return std::optional(count);
}

std::string dump(const EventsModel& model) {
  std::string out = model.headline + "\n";
  for (std::size_t i = 0; i < model.rows.size(); ++i) {
    const EventRow& row = model.rows[i];
    out += fmt::format("{} {:>8} {:>10} s  {:<8} {:<6} {}{}\n",
                       model.current == i && model.anchor_passes ? ">" : " ", row.event,
                       row.time_text, row.kind_text, row.node_name, row.text,
                       row.violation ? "  (a property was violated here)" : "");
    if (model.current == i && !model.anchor_passes) out += ">\n";
  }
  if (model.rows.empty()) out += "  no event passes\n";
  if (model.searched_from > 1 || model.more_after) {
    out += fmt::format("  looked at events {} to {}\n", model.searched_from, model.searched_to);
  }
  return out;
}

}  // namespace logarium::viz
