#include "viz/app/flow.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "viz/model/causes.hpp"
#include "viz/model/each_event.hpp"

namespace logarium::viz {
namespace {

// An answer is looked for among so many events.
constexpr std::uint64_t kAnswerWithin = 50'000;

std::optional<std::uint64_t> next_in(const std::vector<std::uint64_t>& events, std::uint64_t event,
                                     int by) {
  if (by > 0) {
    const auto at = std::upper_bound(events.begin(), events.end(), event);
    return at == events.end() ? std::nullopt : std::optional(*at);
  }
  const auto at = std::lower_bound(events.begin(), events.end(), event);
  return at == events.begin() ? std::nullopt : std::optional(*std::prev(at));
}

// Where the answer to the request that an event received arrived; 0: the event received none, or
// it was not answered.
std::uint64_t answer_of(const RunIndex& index, std::uint64_t event) {
  const Result<trace::Event> one = index.event(event);
  if (!one) return 0;
  const trace::InputRecord& asked = one.value().input;
  if (asked.kind != trace::InputKind::kReceived || asked.sent == 0 ||
      asked.direction != Message::Direction::kRequest) {
    return 0;
  }
  std::uint64_t out = 0;
  const std::uint64_t last = std::min(index.events(), event + kAnswerWithin);
  const Result<> looked = each_event(index, event + 1, last, [&](const trace::Event& later) {
    const trace::InputRecord& input = later.input;
    const bool its = input.kind == trace::InputKind::kReceived && later.node == asked.sender &&
                     input.sender == one.value().node && input.api_key == asked.api_key &&
                     input.direction == Message::Direction::kResponse &&
                     input.correlation == asked.correlation;
    if (its) out = later.number;
    return !its;
  });
  return looked ? out : 0;
}

// The trail that the shown event lies on, of the selected record if it is one of its events.
std::optional<RecordTrail> trail_here(const Asked& asked) {
  const std::uint64_t event = asked.state.event;
  const Selection& selection = asked.state.selection;
  const auto found = [&](RecordRef record) -> std::optional<RecordTrail> {
    RecordTrail trail(record);
    if (!trail.look(asked.index)) return std::nullopt;
    const auto& events = trail.events();
    if (!std::binary_search(events.begin(), events.end(), event)) return std::nullopt;
    return trail;
  };
  if (selection.partition && selection.offset) {
    if (auto trail = found({*selection.partition, *selection.offset})) return trail;
  }
  const auto record = record_of(asked.index, event, selection.partition);
  return record && record.value() ? found(*record.value()) : std::nullopt;
}

Actions along(const Asked& asked, RecordRef record, const std::vector<std::uint64_t>& events,
              int by) {
  const auto next = next_in(events, asked.state.event, by);
  if (!next) {
    return {action::Tell{
        fmt::format("the run has no {} event for record {}/{}", by > 0 ? "later" : "earlier",
                    asked.index.labels().partition(record.partition), record.offset.value())}};
  }
  return {seek_to(asked.index, *next), action::SelectPartition{record.partition},
          action::SelectOffset{record.offset}};
}

}  // namespace

std::optional<RecordRef> followed_record(const Asked& asked) {
  const Selection& selection = asked.state.selection;
  if (selection.partition && selection.offset) {
    return RecordRef{*selection.partition, *selection.offset};
  }
  if (selection != Selection{}) return std::nullopt;
  const auto record = record_of(asked.index, asked.state.event, std::nullopt);
  return record ? record.value() : std::nullopt;
}

Actions flow(const Asked& asked, int by) {
  const RunIndex& index = asked.index;
  const std::uint64_t event = asked.state.event;
  // The list of a record that is shown is walked along, wherever one stands.
  if (const auto& followed = asked.shown.followed) {
    return along(asked, followed->record, followed->events, by);
  }
  if (event == 0) return {action::Tell{"nothing has happened yet"}};
  if (const auto other = by > 0 ? effect_of(index, event) : cause_of(index, event)) {
    return jump_to(index, *other, asked.shown.partition);
  }
  if (const auto trail = trail_here(asked)) {
    return along(asked, trail->record(), trail->events(), by);
  }
  const Result<std::uint64_t> message =
      by > 0 ? index.receiving_of(event) : index.sending_of(event);
  std::uint64_t found = message ? message.value() : 0;
  if (found == 0 && by > 0) found = answer_of(index, event);
  if (found != 0) return jump_to(index, found, asked.shown.partition);
  return {action::Tell{by > 0 ? "the run does not record what this event led to"
                              : "the run does not record what led to this event"}};
}

}  // namespace logarium::viz
