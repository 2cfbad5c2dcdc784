#include "sim/lab/waits.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "sim/lab/misses.hpp"
#include "sim/lab/standing.hpp"
#include "sim/observers/note_word.hpp"

namespace logarium::lab {

std::string state_word(const note::GroupStateChanged& group) {
  std::string word = run::word_of(group, "state");
  std::replace(word.begin(), word.end(), '-', ' ');
  return word;
}

void Waits::remember(const scenario::Occurrence& occurrence) {
  const std::uint64_t strike = run_.driver().strikes();
  std::vector<Stretch>& stretches = history_[occurrence];
  if (stretches.empty() || stretches.back().strike != strike) stretches.push_back({strike, 0});
  ++stretches.back().times;
}

void Waits::on_event(const world::EventView& event) {
  const bool remembers = run_.driver().strikes() > 0;
  bool changed = false;  // a state that conditions ask about
  const scenario::Situation situation = run_.driver().situation();
  for (const Note& note : event.effects->notes) {
    if (!known_.on_note(event.node, note)) continue;
    changed = changed || note.is<note::PartitionCommitted>() || note.is<note::GroupStateChanged>();
    if (remembers) remember(scenario::occurrence_of(event.node, note));
    triggers_.on_note(situation, event.node, note, fired_);
  }
  if (const auto request = scenario::request_in(event)) {
    if (remembers) remember(*request);
    triggers_.on_request(situation, *request, fired_);
  }
  for (const std::string_view mark : event.effects->marks) {
    if (remembers) remember({.what = scenario::when_mark(), .node = event.node, .mark = mark});
  }
  triggers_.on_marks(situation, event, fired_);
  for (const scenario::Triggers::Key key : fired_) unmet_.erase(key);
  if (!changed && fired_.empty()) return;
  fired_.clear();
  for (auto& [id, wait] : waits_) wait.met = is_met(id);
}

Waits::Id Waits::add(WaitRequest request) {
  const Id id = next_++;
  Wait& wait = waits_[id];
  wait.after = std::move(request.after);
  for (scenario::When& when : request.until) {
    for (Condition& earlier : wait.conditions)
      earlier.may_pass |= earlier.when.what == when.what && earlier.when.of == when.of;
    wait.conditions.push_back({std::move(when), next_++, {}});
  }
  for (const auto& [number, lag] : request.lags) wait.conditions[number].lag = lag;
  if (wait.after.empty()) arm(wait, std::nullopt);
  return id;
}

void Waits::arm(const Wait& wait, std::optional<std::uint64_t> since) {
  // A member may have left since its request.
  const std::set<NodeIndex> nobody;
  const scenario::Situation now = run_.driver().situation();
  const scenario::Situation situation{now.roster, now.watch, now.labels, nobody, nobody};
  for (const auto& [when, key, lag, may_pass] : wait.conditions) {
    if (when.what == scenario::when_fault()) continue;
    std::uint64_t seen = 0;
    auto at = since ? history_.lower_bound({.what = when.what}) : history_.end();
    for (; at != history_.end() && at->first.what == when.what; ++at) {
      if (!counts_for(when, situation, at->first)) continue;
      for (const Stretch& stretch : at->second)
        seen += stretch.strike >= *since ? stretch.times : 0;
    }
    if (triggers_.arm(key, when, run_.driver().watch(), seen)) unmet_.insert(key);
  }
}

bool Waits::is_met(const Condition& condition) const {
  const scenario::When& when = condition.when;
  if (condition.lag) {
    const std::optional<std::int64_t> lag = lag_of(run_, when.of);
    if (!lag || *lag + unreplicated_of(run_, when.of) > *condition.lag) return false;
    // A group that nobody has joined has offsets, but no state.
    if (when.state == scenario::GroupWish::kAny && !when.members && when.generation.value() == 0)
      return true;
  }
  if (is_state(when) && !condition.may_pass && !holds(when, run_.driver().watch())) return false;
  if (when.what == scenario::when_group() && lacks_coordinator(run_, when.of)) return false;
  if (when.what != scenario::when_fault()) return !unmet_.contains(condition.key);
  return faults_.fired(when.of) >= static_cast<std::uint64_t>(when.fired.value());
}

bool Waits::is_met(Id id) {
  Wait& wait = waits_.at(id);
  if (!wait.after.empty()) {
    const scenario::Realised* struck = run_.driver().last_realised(wait.after);
    if (struck == nullptr) return false;
    wait.after.clear();
    arm(wait, struck->strike);
  }
  return wait.met || std::all_of(wait.conditions.begin(), wait.conditions.end(),
                                 [this](const Condition& condition) { return is_met(condition); });
}

std::string Waits::instead(const Condition& condition) const {
  const scenario::When& when = condition.when;
  const scenario::Watch& watch = run_.driver().watch();
  if (when.what == scenario::when_fault()) {
    const FaultStatus status = faults_.status(when.of);
    return fmt::format("it has fired {} times{}{}", status.tally.hits,
                       status.nearest.empty() ? "" : "; nearest: ", status.nearest);
  }
  if (when.what == scenario::when_group()) {
    const note::GroupStateChanged* group = watch.group(when.of);
    const std::optional<std::int64_t> lag = lag_of(run_, when.of);
    if (group != nullptr && lacks_coordinator(run_, when.of)) return "it has no coordinator";
    if (condition.lag && lag && *lag <= *condition.lag) {
      if (const std::int64_t more = unreplicated_of(run_, when.of); *lag + more > *condition.lag)
        return fmt::format("its lag is {}, and {} more records are above the high watermark", *lag,
                           more);
    }
    if (group == nullptr) {
      std::string missing = missing_group(run_, when.of);
      if (!missing.empty()) return missing;
      return "no member has joined it" + (lag ? fmt::format(", and its lag is {}", *lag) : "");
    }
    return fmt::format("it is {} with {} members in generation {}{}", state_word(*group),
                       group->members, group->generation.value(),
                       !condition.lag ? ""
                       : lag          ? fmt::format(", and its lag is {}", *lag)
                                      : ", and has never been assigned a partition");
  }
  if (when.what != scenario::when_isr() && when.what != scenario::when_high_watermark()) {
    return fmt::format("seen {} times", triggers_.seen(condition.key).value_or(0));
  }
  if (std::string missing = missing_partition(run_, when.of); !missing.empty()) return missing;
  const scenario::Watch::Partition& partition = watch.partitions().at(*watch.ref_of(when.of));
  std::vector<std::int32_t> isr;
  for (const NodeId id : partition.members(partition.isr)) isr.push_back(id.value());
  return fmt::format("its ISR is [{}], its high watermark {}", fmt::join(isr, ", "),
                     partition.high_watermark.value_or(Offset(0)).value());
}

std::string Waits::unmet_text(Id id) const {
  const Wait& wait = waits_.at(id);
  if (!wait.after.empty()) {
    return fmt::format("fault {} has not fired: {}", wait.after,
                       faults_.status(wait.after).nearest);
  }
  std::vector<std::string> parts;
  for (const Condition& condition : wait.conditions) {
    if (!is_met(condition)) parts.push_back(when_text(condition.when) + ": " + instead(condition));
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

void Waits::remove(Id id) {
  for (const Condition& condition : waits_.at(id).conditions) {
    if (unmet_.erase(condition.key) > 0) triggers_.disarm(condition.key);
  }
  waits_.erase(id);
}

}  // namespace logarium::lab
