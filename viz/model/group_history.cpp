#include "viz/model/group_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "engine/base/note_list.hpp"
#include "sim/trace/group_coordinators.hpp"
#include "sim/world/types.hpp"
#include "viz/model/group_words.hpp"

namespace logarium::viz {
namespace {

class GroupHistorian {
 public:
  explicit GroupHistorian(const Labels& labels) : labels_(labels), coordinators_(labels.topics()) {}

  void add(const trace::Event& event) {
    event_ = &event;
    for (const Note& note : event.notes) visit_note(*this, note);
  }
  std::vector<GroupHistory> take() {
    for (GroupHistory& one : out_) {
      one.home = coordinators_.home_of(one.ref, one.name);
      one.silences = silences_;
    }
    return std::move(out_);
  }

  // ---- the coordinator
  void operator()(const note::PartitionCommitted& n) {
    coordinators_.apply(n);
    if (n.election != note::ElectionKind::kInitial) return;
    for (GroupHistory& one : out_) {
      const auto first = one.partitions.find({n.partition.topic, PartitionIndex(0)});
      if (first == one.partitions.end() || first->second.empty() || first->second.back().last != 0)
        continue;
      if (one.partitions.try_emplace(n.partition).second) one.added[n.partition] = at();
    }
  }
  void operator()(const note::GroupStateChanged& n) {
    GroupHistory& one = group(n.group);
    if (!coordinates(one)) return;
    one.rebalances.apply(at(), n);
    one.states.push_back(
        {event_->number, event_->time, n.state, n.generation, n.members, event_->node});
    if (n.state != note::GroupState::kEmpty && n.state != note::GroupState::kDead) return;
    for (Membership& member : one.members) leave(member);
  }
  void operator()(const note::RebalanceStarted& n) {
    GroupHistory& one = group(n.group);
    if (!coordinates(one)) return;
    one.rebalances.apply(at(), n);
    if (n.member.value() == 0) return;
    if (run::puts_out(n.reason)) return put_out(one, n.member);
    announced_.try_emplace(n.member, at());
  }
  void operator()(const note::RebalanceCompleted& n) {
    GroupHistory& one = group(n.group);
    if (coordinates(one)) one.rebalances.apply(at(), n);
  }

  // ---- members
  void operator()(const note::MemberJoined& n) {
    GroupHistory& of = group(n.group);
    Membership* member = member_at(of, event_->node);
    if (member != nullptr && member->id != n.member) {
      leave(*member);
      member = nullptr;
    }
    if (member == nullptr) {
      const auto told = announced_.find(n.member);
      const run::Rebalances::At since = told == announced_.end() ? at() : told->second;
      member = &of.members.emplace_back();
      member->node = event_->node;
      member->id = n.member;
      member->first = since.event;
      member->from = since.time;
    }
    if (member->steps.empty() || member->steps.back().generation != n.generation) {
      member->steps.push_back({event_->number, n.generation});
    }
  }
  void operator()(const note::PartitionAssigned& n) {
    GroupHistory& of = group(n.group);
    std::vector<Holding>& all = of.partitions[n.partition];
    if (Holding* open = open_at(all, event_->node)) {
      if (open->end == HoldingEnd::kGoesOn) return;
      open->let_go = event_->number;
    }
    Holding fresh;
    fresh.node = event_->node;
    fresh.generation = n.generation;
    fresh.first = event_->number;
    fresh.from = event_->time;
    all.push_back(fresh);
    held_[event_->node].emplace(n.group, n.partition);
  }
  void operator()(const note::PartitionRevoked& n) {
    static constexpr HoldingEnd kEnds[] = {HoldingEnd::kGivenUp, HoldingEnd::kLost,
                                           HoldingEnd::kClosed};
    const auto cause = static_cast<std::size_t>(n.cause);
    let_go(n.group, n.partition, cause < std::size(kEnds) ? kEnds[cause] : HoldingEnd::kGivenUp);
    held_[event_->node].erase({n.group, n.partition});
  }
  void operator()(const note::FaultBegan& n) {
    const bool pause = n.kind == static_cast<std::int32_t>(world::FaultKind::kPause);
    if (!pause || labels_.is_server(event_->node) || ++pauses_[event_->node] > 1) return;
    silences_.push_back({event_->node, event_->number, 0, event_->time, {}});
  }
  void operator()(const note::FaultEnded& n) {
    if (n.kind != static_cast<std::int32_t>(world::FaultKind::kPause)) return;
    const auto pauses = pauses_.find(event_->node);
    if (pauses == pauses_.end() || --pauses->second > 0) return;
    pauses_.erase(pauses);
    for (auto one = silences_.rbegin(); one != silences_.rend(); ++one) {
      if (one->node != event_->node) continue;
      one->last = event_->number;
      one->to = event_->time;
      return;
    }
  }
  void operator()(const note::ProcessEnded& n) {
    const auto held = held_.find(event_->node);
    if (held != held_.end()) {
      for (const auto& [ref, partition] : held->second) let_go(ref, partition, HoldingEnd::kDown);
      held_.erase(held);
    }
    // Who stops in good order has told its coordinator so, unless it is a static member.
    if (n.cause != note::EndCause::kClean || labels_.is_server(event_->node)) return;
    for (GroupHistory& one : out_) {
      Membership* member = member_at(one, event_->node);
      if (member != nullptr && !labels_.members_of(one.ref).are_static) leave(*member);
    }
  }
  void operator()(const note::TopicDeleted& n) {
    for (GroupHistory& one : out_) {
      for (auto& [partition, all] : one.partitions) {
        if (partition.topic != n.topic) continue;
        for (Holding& holding : all) close(holding, HoldingEnd::kDeleted);
      }
    }
  }
  template <class T>
  void operator()(const T&) {}

 private:
  [[nodiscard]] run::Rebalances::At at() const { return {event_->number, event_->time}; }

  GroupHistory& group(GroupRef ref) {
    const auto [found, fresh] = places_.try_emplace(ref, out_.size());
    if (fresh) {
      out_.emplace_back().ref = ref;
      out_.back().name = labels_.group(ref);
    }
    return out_[found->second];
  }

  [[nodiscard]] bool coordinates(const GroupHistory& one) const {
    return coordinators_.coordinates(labels_.nodes()[event_->node].id, one.ref, one.name);
  }

  static Membership* member_at(GroupHistory& of, std::uint32_t node) {
    for (auto one = of.members.rbegin(); one != of.members.rend(); ++one) {
      if (one->node == node && one->last == 0) return &*one;
    }
    return nullptr;
  }
  void leave(Membership& member) const {
    if (member.last != 0) return;
    member.last = event_->number;
    member.to = event_->time;
  }
  void put_out(GroupHistory& of, MemberRef id) {
    for (auto one = of.members.rbegin(); one != of.members.rend(); ++one) {
      if (one->id != id) continue;
      if (one->last != 0) return;
      leave(*one);
      const auto held = held_.find(one->node);
      if (held == held_.end()) return;
      for (const auto& [ref, partition] : held->second) {
        if (ref != of.ref) continue;
        if (Holding* open = open_at(of.partitions[partition], one->node)) {
          close(*open, HoldingEnd::kPutOut);
        }
      }
      return;
    }
  }

  // What the member has not let go of itself.
  static Holding* open_at(std::vector<Holding>& all, std::uint32_t node) {
    for (auto one = all.rbegin(); one != all.rend(); ++one) {
      if (one->node == node) return one->let_go == 0 ? &*one : nullptr;
    }
    return nullptr;
  }
  void close(Holding& holding, HoldingEnd end) const {
    if (holding.end != HoldingEnd::kGoesOn) return;
    holding.end = end;
    holding.last = event_->number;
    holding.to = event_->time;
  }
  void let_go(GroupRef ref, PartitionRef partition, HoldingEnd end) {
    Holding* open = open_at(group(ref).partitions[partition], event_->node);
    if (open == nullptr) return;
    close(*open, end);
    open->let_go = event_->number;
  }

  const Labels& labels_;
  const trace::Event* event_ = nullptr;
  std::vector<GroupHistory> out_;
  std::map<GroupRef, std::size_t> places_;
  trace::GroupCoordinators coordinators_;
  std::vector<Silence> silences_;
  std::map<std::uint32_t, int> pauses_;  // that go on, by node
  std::map<MemberRef, run::Rebalances::At> announced_;
  std::map<std::uint32_t, std::set<std::pair<GroupRef, PartitionRef>>> held_;
};

}  // namespace

const GroupHistory::State* GroupHistory::state_at(std::uint64_t event) const {
  const auto after =
      std::upper_bound(states.begin(), states.end(), event,
                       [](std::uint64_t wanted, const State& one) { return wanted < one.event; });
  return after == states.begin() ? nullptr : &*std::prev(after);
}

const run::Rebalance* GroupHistory::rebalance_at(std::uint64_t event) const {
  const std::vector<run::Rebalance>& all = rebalances.all();
  const auto after = std::upper_bound(
      all.begin(), all.end(), event,
      [](std::uint64_t wanted, const run::Rebalance& one) { return wanted < one.first; });
  if (after == all.begin()) return nullptr;
  const run::Rebalance& one = *std::prev(after);
  return one.end == run::Rebalance::End::kGoesOn || event < one.last ? &one : nullptr;
}

std::vector<GroupHistory> make_group_histories(const trace::Summary& summary,
                                               const Labels& labels) {
  GroupHistorian historian(labels);
  for (const trace::Event& event : summary.highlights) historian.add(event);
  return historian.take();
}

std::string reason_of(const run::RebalanceReason& reason, const Labels& labels) {
  std::string out;
  if (reason.member.value() != 0) {
    out = labels.knows(reason.member) ? labels.member(reason.member) : std::string("a member");
    out += " ";
  }
  return out + std::string(words_of(reason.reason));
}

std::string reasons_of(const run::Rebalance& rebalance, const Labels& labels) {
  if (rebalance.reasons.empty()) return "for a reason that was not recorded";
  std::string out = reason_of(rebalance.reasons.front(), labels);
  const std::size_t more = rebalance.reasons.size() - 1 + rebalance.more_reasons;
  if (more > 0)
    out += fmt::format(", and {} more", counted(static_cast<std::int64_t>(more), "reason"));
  return out;
}

}  // namespace logarium::viz
