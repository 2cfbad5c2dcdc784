#include "viz/model/groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "viz/model/group_words.hpp"

namespace logarium::viz {
namespace {

// A partition that waited less has no story unless it is asked for.
constexpr Duration kWorthAWord = milliseconds(500);

std::optional<Offset> position_of(const trace::NodeView& node, PartitionRef ref) {
  const auto at = std::lower_bound(
      node.positions.begin(), node.positions.end(), ref,
      [](const trace::PositionView& one, PartitionRef wanted) { return one.partition < wanted; });
  if (at == node.positions.end() || at->partition != ref) return std::nullopt;
  return at->next;
}

class GroupMaker {
 public:
  GroupMaker(const RunIndex& index, const Snapshot& now, const GroupHistory& group)
      : index_(index),
        now_(now),
        group_(group),
        labels_(index.labels()),
        state_(group.state_at(now.event)),
        rebalance_(group.rebalance_at(now.event)) {}

  GroupModel make(std::optional<PartitionRef> selected) {
    out_.ref = group_.ref;
    out_.name = group_.name;
    out_.rebalances = rebalance_ != nullptr;
    add_members();
    out_.headline = headline();
    counts_since_ = group_.counts_since(now_.event);
    const run::Rebalance* assembly = group_.first_assembly();
    if (assembly != nullptr && assembly->last <= now_.event) {
      out_.assembly = tell_assembly(index_, group_);
    }
    for (const auto& [ref, holdings] : group_.partitions) add_partition(ref, holdings);
    add_unread();
    tell_members();
    order();
    add_generations();
    tell(selected);
    return std::move(out_);
  }

 private:
  // ---- the group
  [[nodiscard]] std::string headline() const {
    if (state_ == nullptr) return "does not exist yet";
    std::string out = state_->generation.value() < 0
                          ? std::string()
                          : fmt::format("generation {}, ", state_->generation.value());
    if (rebalance_ != nullptr) {
      out += fmt::format("rebalances for {}: {}", how_long(now_.time - rebalance_->began),
                         reasons_of(*rebalance_, labels_));
    } else if (state_->members == 0) {
      out += "no members";
    } else {
      out += "stable, " + counted(state_->members, "member") + idle_members();
    }
    return out + coordinator();
  }
  // ", but w3 is silent": who belongs to the group and reads nothing.
  [[nodiscard]] std::string idle_members() const {
    int silent = 0;
    int down = 0;
    std::string name;
    for (const Membership* one : shown_) {
      if (one->last != 0 && one->last <= now_.event) continue;
      const bool up = now_.view.nodes()[one->node].up;
      if (up && group_.silence_at(one->node, now_.event) == nullptr) continue;
      ++(up ? silent : down);
      name = labels_.brief(one->node);
    }
    if (silent + down == 0) return "";
    const std::string_view how = down == 0 ? "silent" : silent == 0 ? "down" : "silent or down";
    return silent + down == 1 ? fmt::format(", but {} is {}", name, how)
                              : fmt::format(", but {} of them are {}", silent + down, how);
  }
  // Who coordinates it, and who did before.
  [[nodiscard]] std::string coordinator() const {
    if (!group_.home) return "; coordinator " + labels_.brief(state_->coordinator);
    const trace::PartitionView* home = now_.view.find(*group_.home);
    std::string out = "; coordinator ";
    out += home != nullptr && home->leader ? labels_.brief_of(*home->leader) : std::string("none");
    const auto lane = index_.history().partitions.find(*group_.home);
    if (lane == index_.history().partitions.end()) return out;
    const Stay* before = nullptr;
    for (const Stay& stay : lane->second.stays) {
      if (stay.first > now_.event) break;
      if (stay.last <= now_.event && !stay.open) before = &stay;
    }
    if (before == nullptr) return out;
    const std::string was = before->text.substr(0, before->text.find(' '));
    if (before->kind == SpanKind::kReign && out.ends_with(" " + was)) return out;
    return out + fmt::format(" ({} until {} s)", was, labels_.clock().text(before->to));
  }

  // ---- members
  void add_members() {
    std::set<std::uint32_t> outdated;
    for (const auto& [ref, holdings] : group_.partitions) {
      for (const Holding& one : holdings) {
        if (one.outdated_at(now_.event)) outdated.insert(one.node);
      }
    }
    for (const Membership& one : group_.members) {
      if (one.first > now_.event) continue;
      const bool gone = one.last != 0 && one.last <= now_.event;
      const bool just_left = rebalance_ != nullptr && one.last >= rebalance_->first;
      if (gone && !just_left && !outdated.contains(one.node)) continue;
      add_member(one);
    }
    std::sort(shown_.begin(), shown_.end(),
              [](const Membership* a, const Membership* b) { return a->node < b->node; });
  }
  // Of several memberships of one process the last counts.
  void add_member(const Membership& one) {
    for (const Membership*& other : shown_) {
      if (other->node == one.node) {
        other = &one;
        return;
      }
    }
    shown_.push_back(&one);
  }
  // Its row; one that gets its first partition has none before.
  std::size_t row_of(std::uint32_t node) {
    for (std::size_t i = 0; i < shown_.size(); ++i) {
      if (shown_[i]->node == node) return i;
    }
    for (auto one = group_.members.rbegin(); one != group_.members.rend(); ++one) {
      if (one->node != node) continue;
      shown_.push_back(&*one);
      return shown_.size() - 1;
    }
    return shown_.size();
  }
  void tell_members() {
    std::vector<int> owned(shown_.size(), 0);
    std::vector<bool> outdated(shown_.size(), false);
    for (const GroupPartition& partition : out_.partitions) {
      for (const GroupCell& cell : partition.cells) {
        if (cell.state == CellState::kOwned || cell.state == CellState::kLeaving) {
          ++owned[cell.member];
        }
        if (cell.state == CellState::kOutdated) outdated[cell.member] = true;
      }
    }
    for (std::size_t i = 0; i < shown_.size(); ++i) {
      out_.members.push_back(member(*shown_[i], owned[i], outdated[i]));
    }
  }
  [[nodiscard]] GroupMember member(const Membership& one, int owned, bool outdated) const {
    GroupMember out{one.node, labels_.brief(one.node), {}, {}, true};
    const trace::NodeView& node = now_.view.nodes()[one.node];
    const Silence* silence = group_.silence_at(one.node, now_.event);
    const std::string since = silence == nullptr ? "" : how_long(now_.time - silence->from);
    if (!node.up) {
      out.doing = "down for " + how_long(now_.time - node.since);
    } else if (outdated && silence != nullptr) {
      out.doing = "was removed from the group and does not know it: silent for " + since;
      out.brief = "removed, silent " + since;
    } else if (outdated) {
      out.doing = "was removed from the group, but does not know it and still reads";
      out.brief = "removed, still reads";
    } else if (silence != nullptr) {
      out.doing = "silent for " + since;
      out.brief = "silent " + since;
    } else {
      out.troubled = false;
      const bool joins = one.steps.empty() || one.steps.front().event > now_.event;
      out.doing = one.last != 0 && one.last <= now_.event ? "has left"
                  : joins                                 ? "joins"
                  : owned == 0                            ? "no partition"
                                                          : counted(owned, "partition");
    }
    if (out.brief.empty()) out.brief = out.doing;
    return out;
  }

  // ---- partitions
  [[nodiscard]] GroupPartition offsets_of(PartitionRef ref) const {
    GroupPartition one;
    one.ref = ref;
    one.name = labels_.partition(ref);
    one.owner_name = "nobody";
    one.committed = now_.view.committed(group_.ref, ref);
    if (const trace::PartitionView* logs = now_.view.find(ref)) one.end = logs->committed_end();
    if (one.committed && one.end) one.lag = std::max<std::int64_t>(*one.end - *one.committed, 0);
    return one;
  }
  // What the group has offsets of although nobody was seen to read it: a running cluster's group
  // whose members had gone before.
  void add_unread() {
    for (const trace::CommittedView& group : now_.view.committed()) {
      if (group.group != group_.ref) continue;
      for (const trace::PositionView& one : group.offsets) {
        const trace::PartitionView* known = now_.view.find(one.partition);
        if (known != nullptr && known->deleted) continue;
        if (!group_.partitions.contains(one.partition)) {
          out_.partitions.push_back(offsets_of(one.partition));
        }
      }
    }
  }
  void add_partition(PartitionRef ref, const std::vector<Holding>& holdings) {
    const bool added = group_.added.contains(ref) && group_.added.at(ref).event <= now_.event;
    if (!added &&
        (holdings.empty() || (holdings.front().first > now_.event && !coming(&holdings.front()))))
      return;
    const trace::PartitionView* known = now_.view.find(ref);
    if (known != nullptr && known->deleted) return;
    GroupPartition one = offsets_of(ref);
    add_cells(one, holdings);
    one.owner_name = one.owner ? labels_.brief(*one.owner) : "nobody";
    if (one.owner) one.position = position_of(now_.view.nodes()[*one.owner], ref);
    add_gaps(one);
    out_.partitions.push_back(std::move(one));
  }
  void add_gaps(GroupPartition& one) const {
    for (const ReadGap& gap : group_.gaps(one.ref)) {
      if (gap.first > now_.event) return;
      const Instant to = gap.at(now_.event) ? now_.time : gap.to;
      if (gap.at(now_.event)) one.unread = to - gap.from;
      // Of a partition's first reader the group may hear when the others read already.
      const Instant counts =
          (gap.before == nullptr && !gap.added) || !counts_since_ ? to : *counts_since_;
      const Instant middle = std::clamp(counts, gap.from, to);
      one.assembly = one.assembly + (middle - gap.from);
      one.unread_in_all = one.unread_in_all + (to - middle);
    }
  }
  void add_cells(GroupPartition& one, const std::vector<Holding>& holdings) {
    const Holding* next = nullptr;
    for (const Holding& holding : holdings) {
      if (holding.first > now_.event) {
        next = &holding;
        break;
      }
      if (holding.has_at(now_.event)) {
        one.owner = holding.node;
        const bool leaves =
            rebalance_ != nullptr && holding.last != 0 && ends_with_it(holding.last);
        const bool silent = group_.silence_at(holding.node, now_.event) != nullptr;
        add_cell(one, holding.node,
                 silent   ? CellState::kSilent
                 : leaves ? CellState::kLeaving
                          : CellState::kOwned);
      } else if (holding.outdated_at(now_.event)) {
        add_cell(one, holding.node, CellState::kOutdated);
      }
    }
    if (next == nullptr || !coming(next)) return;
    // Who gives it up to get it back is shown as giving it up.
    const std::size_t row = row_of(next->node);
    const bool there = std::any_of(one.cells.begin(), one.cells.end(),
                                   [row](const GroupCell& cell) { return cell.member == row; });
    if (!there) add_cell(one, next->node, CellState::kComing);
  }
  [[nodiscard]] bool ends_with_it(std::uint64_t event) const {
    return rebalance_->end == run::Rebalance::End::kGoesOn || event <= rebalance_->last;
  }
  // Members hear of what they got when the rebalance is over already.
  [[nodiscard]] bool coming(const Holding* next) const {
    if (next == nullptr || state_ == nullptr) return false;
    if (rebalance_ == nullptr) return next->generation == state_->generation;
    return next->generation == rebalance_->generation || ends_with_it(next->first);
  }
  void add_cell(GroupPartition& one, std::uint32_t node, CellState state) {
    const std::size_t row = row_of(node);
    if (row < shown_.size()) one.cells.push_back({row, state});
  }
  void order() {
    if (out_.partitions.size() <= kGroupOrderMax) return;
    const auto trouble = [](const GroupPartition& one) {
      const bool outdated =
          std::any_of(one.cells.begin(), one.cells.end(),
                      [](const GroupCell& cell) { return cell.state == CellState::kOutdated; });
      return std::tuple(!one.unread, -one.unread.value_or(Duration{}).ns, !outdated,
                        -one.lag.value_or(0));
    };
    std::stable_sort(out_.partitions.begin(), out_.partitions.end(),
                     [&trouble](const GroupPartition& a, const GroupPartition& b) {
                       return trouble(a) < trouble(b);
                     });
  }

  // ---- the whole run
  [[nodiscard]] float part(Instant time) const {
    return static_cast<float>(static_cast<double>(time.ns) /
                              static_cast<double>(std::max<std::int64_t>(index_.end().ns, 1)));
  }
  void add_generations() {
    out_.now = part(now_.time);
    out_.end = index_.end();
    out_.clock = labels_.clock();
    const std::vector<run::Rebalance>& all = group_.rebalances.all();
    for (std::size_t i = 0; i < all.size(); ++i) {
      const run::Rebalance& one = all[i];
      const bool over = one.end != run::Rebalance::End::kGoesOn;
      const Instant ended = over ? one.ended : index_.end();
      const std::string reasons = reasons_of(one, labels_);
      out_.generations.push_back(
          {GenerationKind::kRebalance, part(one.began), part(ended), one.first, "",
           fmt::format("rebalance of {} at {} s: {}", how_long(ended - one.began),
                       labels_.clock().text(one.began), reasons)});
      if (!over) continue;
      const Instant until = i + 1 < all.size() ? all[i + 1].began : index_.end();
      const bool stable = one.end == run::Rebalance::End::kStable;
      out_.generations.push_back(
          {stable ? GenerationKind::kStable : GenerationKind::kNobody, part(ended), part(until),
           one.last,
           stable && one.generation.value() >= 0 ? fmt::format("{}", one.generation.value()) : "",
           stable ? fmt::format("{}: stable for {} with {}", words_of(one.generation),
                                how_long(until - ended), counted(one.members, "member"))
                  : "no members for " + how_long(until - ended)});
    }
  }

  // ---- how it came about
  [[nodiscard]] const GroupPartition* told_of(std::optional<PartitionRef> selected) const {
    const auto waits = [](const GroupPartition& one) {
      return std::pair(one.unread.value_or(Duration{}), one.unread_in_all);
    };
    const GroupPartition* out = nullptr;
    for (const GroupPartition& one : out_.partitions) {
      if (selected == one.ref) return &one;
      if (!one.unread && one.unread_in_all < kWorthAWord) continue;
      if (out == nullptr || waits(one) > waits(*out)) out = &one;
    }
    return out;
  }
  // The stretch that the instant lies in, else the longest one before it.
  [[nodiscard]] std::optional<ReadGap> gap_to_tell(PartitionRef ref) const {
    std::optional<ReadGap> out;
    for (const ReadGap& one : group_.gaps(ref)) {
      if (one.first > now_.event) break;
      if (one.at(now_.event)) return one;
      const bool longer = out && one.to - one.from >= out->to - out->from;
      if (!out || (out->before == nullptr && !out->added) || longer) out = one;
    }
    return out;
  }
  [[nodiscard]] std::string headline_of(const GroupPartition& one, const ReadGap& gap) const {
    if (gap.at(now_.event)) {
      const std::string since = how_long(now_.time - gap.from);
      if (one.owner) return fmt::format("reads of {} have been stalled for {}", one.name, since);
      return fmt::format("{} has had no owner for {}", one.name, since);
    }
    if (gap.before == nullptr && !gap.added) {
      return one.name + " has had a reader since the first rebalance";
    }
    const std::string what =
        gap.silence != nullptr ? "reads of " + one.name + " stalled" : one.name + " had no owner";
    return fmt::format("{} for {}, until {} s", what, how_long(gap.to - gap.from),
                       labels_.clock().text(gap.to));
  }
  void tell(std::optional<PartitionRef> selected) {
    const GroupPartition* of = told_of(selected);
    if (of == nullptr) return;
    out_.told = of->ref;
    const std::optional<ReadGap> gap = gap_to_tell(of->ref);
    if (!gap) {
      out_.told_headline = of->name + " has always had a reader";
      return;
    }
    out_.told_headline = headline_of(*of, *gap);
    GapStory story = tell_gap(index_, group_, of->ref, *gap);
    out_.story = std::move(story.lines);
    out_.advice = std::move(story.advice);
  }

  const RunIndex& index_;
  const Snapshot& now_;
  const GroupHistory& group_;
  const Labels& labels_;
  const GroupHistory::State* state_;
  const run::Rebalance* rebalance_;
  std::optional<Instant> counts_since_;   // nothing: the group assembles for the first time
  std::vector<const Membership*> shown_;  // by row
  GroupModel out_;
};

}  // namespace

GroupsModel make_groups(const RunIndex& index, const Snapshot& now, std::optional<GroupRef> wanted,
                        std::optional<PartitionRef> partition) {
  GroupsModel out;
  const std::vector<GroupHistory>& all = index.history().groups;
  const GroupHistory* shown = all.empty() ? nullptr : &all.front();
  for (const GroupHistory& one : all) {
    out.names.emplace_back(one.ref, one.name);
    if (wanted == one.ref) shown = &one;
  }
  if (shown != nullptr) {
    out.shown = GroupMaker(index, now, *shown).make(partition);
  } else {
    out.remark = index.knows_groups()
                     ? "this run has no consumer group"
                     : "not recorded: an older version made this file, without consumer groups";
  }
  return out;
}

}  // namespace logarium::viz
