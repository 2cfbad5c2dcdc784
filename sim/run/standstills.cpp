#include "sim/run/standstills.hpp"

#include <algorithm>

#include "engine/base/note_list.hpp"
#include "engine/base/note_set.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/group_history.hpp"

namespace logarium::run {
namespace {

constexpr NoteSet kOfMembers =
    NoteSet::of<note::PartitionAssigned, note::PartitionRevoked, note::ProcessEnded,
                note::FaultBegan, note::FaultEnded>();

template <class Stand>
void close(std::vector<Stand>& stands, Instant now) {
  if (stands.empty() || !stands.back().open) return;
  stands.back().to = now;
  stands.back().open = false;
}

bool pauses(std::int32_t kind) {
  return static_cast<world::FaultKind>(kind) == world::FaultKind::kPause;
}

}  // namespace

struct Standstills::Folder {
  Standstills& self;
  const world::EventView& event;

  void operator()(const note::PartitionAssigned& n) const {
    Place& place = self.places_[{n.group, n.partition}];
    close(place.stands, event.time);
    self.end_commit_of_owner(place, event.time);
    place.owner = event.node;
    place.has = true;
  }
  void operator()(const note::PartitionRevoked& n) const {
    const auto at = self.places_.find({n.group, n.partition});
    if (at == self.places_.end() || at->second.owner != event.node) return;
    self.end_commit_of_owner(at->second, event.time);
    at->second.has = false;
  }
  void operator()(const note::ProcessEnded&) const { self.stop(event.node, true, event.time); }
  void operator()(const note::FaultBegan& n) const {
    if (pauses(n.kind)) self.stop(event.node, false, event.time);
  }
  void operator()(const note::FaultEnded& n) const {
    if (pauses(n.kind)) self.go_on(event.node, event.time);
  }
  template <class Other>
  void operator()(const Other&) const {}
};

void Standstills::on_event(const world::World& world, const world::EventView& event) {
  for (const Note& note : event.effects->notes) {
    if (kOfMembers.has(note.index())) visit_note(Folder{*this, event}, note);
  }
  look_at_commit(world, event.node, event.time);
}

void Standstills::add(Place& place, const Stand& stand) {
  if (place.stands.size() == kKept) place.stands.erase(place.stands.begin());
  place.stands.push_back(stand);
}

void Standstills::stop(world::NodeIndex member, bool died, Instant now) {
  for (auto& [key, place] : places_) {
    if (!place.has || place.owner != member) continue;
    close(place.stands, now);
    end_commit_of_owner(place, now);
    add(place, {now, now, died ? Trouble::kMemberDied : Trouble::kMemberHangs});
    // What died does not go on; whoever starts in its place has to get the partition anew.
    place.has = !died;
  }
}

void Standstills::look_at_commit(const world::World& world, world::NodeIndex member, Instant now) {
  const workload::Application* application = world.application(member);
  const workload::GroupHistory* group =
      application == nullptr ? nullptr : application->group_history();
  if (group == nullptr) return;
  const auto known = commits_.find(member);
  if (group->commits_now() == (known != commits_.end())) return;
  if (known == commits_.end()) {
    commits_.emplace(member, now);
    return;
  }
  if (now - known->second > kSlowCommit) {
    for (auto& [key, place] : places_) {
      if (place.has && place.owner == member) end_commit_of_owner(place, now);
    }
  }
  commits_.erase(known);
}

void Standstills::end_commit_of_owner(Place& place, Instant now) const {
  const auto commit = commits_.find(place.owner);
  if (!place.has || commit == commits_.end() || now - commit->second <= kSlowCommit) return;
  // A member that hung meanwhile is told as such.
  const Instant told = place.stands.empty() ? commit->second : place.stands.back().to;
  const Instant from = std::max(commit->second, told);
  if (from < now) add(place, {from, now, Trouble::kCommitWaits, false});
}

void Standstills::go_on(world::NodeIndex member, Instant now) {
  for (auto& [key, place] : places_) {
    if (place.has && place.owner == member) close(place.stands, now);
  }
}

Troubles::Part Standstills::main(GroupRef group, PartitionRef partition, Instant from,
                                 Instant to) const {
  const auto found = places_.find({group, partition});
  if (found == places_.end()) return {};
  const Place& place = found->second;
  std::map<Trouble, Duration> by_reason;
  Duration all;
  const auto add_common = [&](Instant since, Instant until, Trouble why) {
    const Duration common = std::min(until, to) - std::max(since, from);
    if (common.ns <= 0) return;
    by_reason[why] = by_reason[why] + common;
    all = all + common;
  };
  for (const Stand& stand : place.stands) {
    add_common(stand.from, stand.open ? to : stand.to, stand.why);
  }
  const bool stands = !place.stands.empty() && place.stands.back().open;
  if (const auto commit = commits_.find(place.owner);
      place.has && !stands && commit != commits_.end() && to - commit->second > kSlowCommit) {
    const Instant told = place.stands.empty() ? commit->second : place.stands.back().to;
    add_common(std::max(commit->second, told), to, Trouble::kCommitWaits);
  }
  const auto most =
      std::max_element(by_reason.begin(), by_reason.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  if (most == by_reason.end()) return {};
  return {most->first, all};
}

}  // namespace logarium::run
