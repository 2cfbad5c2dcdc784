#include "sim/history/deliveries.hpp"

#include <algorithm>
#include <iterator>

namespace logarium::history {

Deliveries::Spans::iterator Deliveries::split(Key key) {
  const auto after = spans_.lower_bound(key);
  if (after == spans_.begin()) return after;
  auto& [before_key, before] = *std::prev(after);
  if (before_key.first != key.first || before.next <= key.second) return after;
  const auto rest = spans_.emplace_hint(after, key, before);
  before.next = key.second;
  return rest;
}

void Deliveries::join_with_previous(Spans::iterator span) {
  if (span == spans_.begin()) return;
  auto& [key, before] = *std::prev(span);
  const bool same = Key(key.first, before.next) == span->first &&
                    before.source == span->second.source &&
                    before.processed == span->second.processed;
  if (!same) return;
  before.next = span->second.next;
  spans_.erase(span);
}

void Deliveries::add(const Range& range, Source source, Identity identity) {
  if (!spans_.empty()) {
    auto& [key, last] = *spans_.rbegin();
    const bool follows = key.first == range.epoch && last.next == range.from;
    if (follows && last.source == source && last.processed == 1) {
      last.next = range.next;
      return;
    }
  }
  split({range.epoch, range.next});
  auto span = split({range.epoch, range.from});
  for (Offset at = range.from; at < range.next;) {
    if (span == spans_.end() || span->first != Key(range.epoch, at)) {
      const bool limits = span != spans_.end() && span->first.first == range.epoch;
      const Offset next = limits ? std::min(range.next, span->first.second) : range.next;
      span = spans_.emplace_hint(span, Key(range.epoch, at), Span{next, source});
    } else {
      Span& known = span->second;
      const bool handed_over =
          identity == Identity::kMember
              ? known.source.id != source.id
              : identity == Identity::kSureAfterChange && known.source.client != source.client;
      const bool changed = handed_over || known.source.changes != source.changes;
      const bool sure = handed_over || known.source.id == source.id ||
                        identity == Identity::kSure ||
                        (changed && identity == Identity::kSureAfterChange);
      (!sure     ? repeats_.doubtful
       : changed ? repeats_.after_change
                 : repeats_.without_change) += known.next - at;
      known.source = source;
      ++known.processed;
    }
    at = span->second.next;
    join_with_previous(span++);
  }
}

std::int64_t Deliveries::merge(const Deliveries& other) {
  const Repeats own = std::exchange(repeats_, {});
  for (const auto& [key, span] : other.spans_)
    add({key.first, key.second, span.next}, {}, Identity::kSure);
  const Repeats shared = std::exchange(repeats_, own);
  return shared.after_change + shared.without_change;
}

void Deliveries::abandon(const Range& range) {
  const auto end = split({range.epoch, range.next});
  for (auto span = split({range.epoch, range.from}); span != end; ++span) --span->second.processed;
}

std::pair<Deliveries::State, Offset> Deliveries::at(const Range& range) const {
  const auto after = spans_.upper_bound({range.epoch, range.from});
  if (after != spans_.begin()) {
    const auto& [key, span] = *std::prev(after);
    if (key.first == range.epoch && span.next > range.from) {
      return {span.processed > 0 ? State::kDelivered : State::kAbandoned,
              std::min(span.next, range.next)};
    }
  }
  const bool limits = after != spans_.end() && after->first.first == range.epoch;
  return {State::kUndelivered, limits ? std::min(range.next, after->first.second) : range.next};
}

}  // namespace logarium::history
