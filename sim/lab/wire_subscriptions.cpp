#include "sim/lab/wire_subscriptions.hpp"

#include <algorithm>

namespace logarium::lab {

std::vector<Members::Member>::iterator Members::find(Ledger::Line line, const std::string& id) {
  const auto named = id.empty() ? members_.end() : std::ranges::find(members_, id, &Member::id);
  return named != members_.end() ? named : std::ranges::find(members_, line, &Member::line);
}

Members::Heard Members::heard(Ledger::Line line, const std::string& id) {
  const auto known = find(line, id);
  Member& own = known != members_.end() ? *known : members_.emplace_back();
  own.id = id;
  own.line = line;
  own.closed = false;
  bool changed = false;
  for (Member& one : members_) changed |= std::exchange(one.gone, one.closed) != one.closed;
  return {own.topics, changed};
}

void Members::subscribes(Ledger::Line line, const std::string& id,
                         const std::optional<std::vector<std::string>>& names,
                         const std::optional<std::string>& regex) {
  Member& own = *find(line, id);
  if (names) own.named = {names->begin(), names->end()};
  if (regex) {
    if (auto parsed = protocol::TopicPattern::parse(*regex))
      own.pattern = std::move(parsed).value();
  }
  std::erase_if(own.topics, [&own](const std::string& topic) {
    return !own.pattern || !own.pattern->matches(topic);
  });
  own.topics.insert(own.named.begin(), own.named.end());
}

std::vector<protocol::TopicPattern> Members::patterns() const {
  std::vector<protocol::TopicPattern> out;
  for (const Member& one : members_) {
    if (!one.gone && one.pattern && !one.pattern->text().empty()) out.push_back(*one.pattern);
  }
  return out;
}

bool Members::match(const std::string& topic) {
  bool any = false;
  for (Member& one : members_) {
    if (one.pattern && one.pattern->matches(topic)) any = one.topics.insert(topic).second || any;
  }
  return any;
}

void Members::left(Ledger::Line line, const std::string& id) {
  if (const auto known = find(line, id); known != members_.end()) members_.erase(known);
}

void Members::closed(Ledger::Line line) {
  for (Member& one : members_) one.closed = one.closed || one.line == line;
}

void Members::add_to(Subscribers& out, NodeIndex client) const {
  for (const Member& one : members_) {
    if (!one.gone && !one.topics.empty()) ++out[{one.topics, client}];
  }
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

// The best candidate shares a topic with the new subscription, and gives up the fewest.
void GroupSubscriptions::replace_one_with(const Subscriber& added) {
  Use* best = nullptr;
  std::pair<bool, std::ptrdiff_t> best_rank;
  for (auto& [old, use] : known_) {
    if (old.second != added.second || use.members == use.members_max) continue;
    const auto kept = std::ranges::count_if(
        old.first, [&added](const std::string& topic) { return added.first.contains(topic); });
    const std::pair rank(kept > 0, kept - std::ssize(old.first));
    if ((kept == 0 && use.members > 0) || (best != nullptr && rank <= best_rank)) continue;
    best = &use;
    best_rank = rank;
  }
  if (best != nullptr) best->replaced = true;
}

void GroupSubscriptions::update(const Subscribers& current) {
  for (auto& [who, use] : known_) {
    use.members = current.contains(who) ? current.at(who) : 0;
    use.members_max = std::max(use.members_max, use.members);
  }
  for (const auto& [who, members] : current) {
    if (known_.try_emplace(who, Use{members, members}).second) replace_one_with(who);
  }
  std::erase_if(known_, [&current](const auto& one) {
    const auto takes_over = [&one](const auto& other) {
      return other.first.first == one.first.first;
    };
    return one.second.members == 0 &&
           (one.second.replaced || std::ranges::any_of(current, takes_over));
  });
}

bool GroupSubscriptions::abandoned(const std::string& topic) const {
  return std::ranges::any_of(known_, [&topic](const auto& one) {
    return one.second.members == 0 && one.first.first.contains(topic);
  });
}

}  // namespace logarium::lab
