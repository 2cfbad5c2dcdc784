#include "sim/lab/wire_subscriptions.hpp"

#include <algorithm>

namespace logarium::lab {

std::vector<Members::Member>::iterator Members::find(Ledger::Line line, const std::string& id) {
  const auto named = id.empty() ? members_.end() : std::ranges::find(members_, id, &Member::id);
  return named != members_.end() ? named : std::ranges::find(members_, line, &Member::line);
}

Subscription& Members::heard(Ledger::Line line, const std::string& id) {
  const auto known = find(line, id);
  Member& own = known != members_.end() ? *known : members_.emplace_back();
  own.id = id;
  own.line = line;
  own.closed = false;
  for (Member& one : members_) one.gone = one.closed;
  return own.topics;
}

void Members::left(Ledger::Line line, const std::string& id) {
  if (const auto known = find(line, id); known != members_.end()) members_.erase(known);
}

void Members::closed(Ledger::Line line) {
  for (Member& one : members_) one.closed = one.closed || one.line == line;
}

std::multiset<Subscription> Members::subscriptions() const {
  std::multiset<Subscription> out;
  for (const Member& one : members_) {
    if (!one.gone && !one.topics.empty()) out.insert(one.topics);
  }
  return out;
}

bool Members::may_fetch(const std::string& topic) const {
  return std::ranges::any_of(members_,
                             [&](const Member& one) { return one.topics.contains(topic); }) ||
         std::ranges::all_of(members_, [](const Member& one) { return one.topics.empty(); });
}

bool Members::has_connected(const std::string& topic) const {
  return std::ranges::any_of(
      members_, [&](const Member& one) { return !one.closed && one.topics.contains(topic); });
}

void GroupSubscriptions::update(const std::multiset<Subscription>& current) {
  for (auto& [topics, use] : known_) {
    use.members = current.count(topics);
    use.members_max = std::max(use.members_max, use.members);
  }
  for (const Subscription& added : current) {
    if (known_.contains(added)) continue;
    for (auto& [topics, use] : known_) {
      const bool overlaps = std::ranges::find_first_of(topics, added) != topics.end();
      use.replaced = use.replaced || overlaps || use.members < use.members_max;
    }
    known_[added] = {current.count(added), current.count(added)};
  }
  std::erase_if(known_,
                [](const auto& one) { return one.second.replaced && one.second.members == 0; });
}

bool GroupSubscriptions::abandoned(const std::string& topic) const {
  return std::ranges::any_of(known_, [&topic](const auto& one) {
    return one.second.members == 0 && one.first.contains(topic);
  });
}

}  // namespace logarium::lab
