#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "engine/base/note_client.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/operator_commits.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/group_history.hpp"
#include "sim/workload/history.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

struct Span {
  Offset from, to;
  auto operator<=>(const Span&) const = default;
};
using Spans = std::vector<Span>;
// Offsets that retention had not removed when the group committed past them.
struct Present {
  Offset from, to;
  Instant at;  // compaction removed nothing between that and the commit
};
struct Work {
  Spans spans;  // those that follow one another are joined
  std::uint64_t batches = 0;
};

// Property G6. What a group has committed past, its members have read, and have worked on unless
// their application commits first. Who reads a record again after a rebalance does no harm.
class AtLeastOnce final : public CheckerOf<AtLeastOnce> {
 public:
  [[nodiscard]] Property property() const override { return kAtLeastOnce; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PositionReset, note::OffsetCommitted>();
  }
  // Records that a member was sent past: by its policy, where nothing was committed or what it was
  // to read had been removed.
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* commit = note.get_if<note::OffsetCommitted>()) return hear(state, at, *commit);
    const GroupState* group = state.groups().group_of(at.node);
    if (group == nullptr) return;
    const auto& reset = note.get<note::PositionReset>();
    // Without a position it passes over nothing that the group has committed past before.
    const Key key{group->ref, reset.partition};
    const Offset from =
        reset.from < Offset(0) && last_commits_.contains(key) ? last_commits_.at(key) : reset.from;
    if (from < reset.to && !reads_on_for_group(state, at.node, reset))
      passed_over_[key].push_back({from, reset.to});
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    if (state.groups().all().empty()) return;
    const auto worked_on = work_of(state, world);
    for (const GroupState& group : state.groups().all()) {
      for (const GroupPartition& partition : group.partitions) {
        const auto done = worked_on.find({group.ref, partition.ref});
        if (done != worked_on.end())
          check(state, {world, group, partition, done->second}, moment, findings);
      }
    }
  }

 private:
  using Key = std::pair<GroupRef, PartitionRef>;
  struct Case {
    const world::World& world;
    const GroupState& group;
    const GroupPartition& partition;
    const Work& worked_on;
  };

  void hear(const ClusterState& state, const ClusterState::At& at,
            const note::OffsetCommitted& commit) {
    moved_.hear(state, commit, at.event);
    const PartitionState* records = state.find(commit.partition);
    if (records == nullptr || records->deleted) return;
    last_commits_[{commit.group, commit.partition}] = commit.offset;
    std::vector<Present>& spans = present_[{commit.group, commit.partition}];
    const Offset from =
        std::max(records->retained_from(at.event), spans.empty() ? Offset(0) : spans.back().to);
    if (commit.offset <= from) return;
    if (spans.empty() || spans.back().to < from || records->compacted.any_after(spans.back().at))
      spans.push_back({from, commit.offset, at.time});
    spans.back().to = commit.offset;
  }

  // What the applications of all members have dealt with, by group and partition.
  static std::map<Key, Work> work_of(const ClusterState& state, const world::World& world) {
    std::map<Key, Work> out;
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      const GroupState* group = state.groups().group_of(NodeIndex(i));
      const workload::Application* application = world.application(NodeIndex(i));
      const workload::History* history = application ? application->history() : nullptr;
      if (group == nullptr || history == nullptr) continue;
      const workload::GroupHistory* own = application->group_history();
      for (const workload::PollOp& poll : history->polls()) {
        if (own != nullptr && own->left_undone(poll.poll)) continue;
        const PartitionRef ref = history->partitions()[poll.partition];
        Work& work = out[{group->ref, ref}];
        ++work.batches;
        if (!work.spans.empty() && work.spans.back().to == poll.from) {
          work.spans.back().to = poll.next;
        } else {
          work.spans.push_back({poll.from, poll.next});
        }
      }
    }
    return out;
  }

  void check(const ClusterState& state, const Case& c, const Moment& moment,
             Findings& findings) const {
    const PartitionState* records = state.find(c.partition.ref);
    if (records == nullptr) return;
    findings.checked(kAtLeastOnce, c.worked_on.batches);
    Offset committed(0);
    if (c.partition.acked) committed = c.partition.acked->offset;
    if (c.partition.last_written) committed = std::max(committed, c.partition.last_written->offset);
    Spans dealt_with = c.worked_on.spans;
    const auto passed = passed_over_.find({c.group.ref, c.partition.ref});
    if (passed != passed_over_.end()) {
      dealt_with.insert(dealt_with.end(), passed->second.begin(), passed->second.end());
    }
    for (const auto& [from, to] : moved_.of(state, c.world, c.group.ref, c.partition.ref))
      dealt_with.push_back({from, to});
    std::sort(dealt_with.begin(), dealt_with.end());
    // What lies below the first record that the group read is not its business.
    Offset reached = dealt_with.front().from;
    const auto found = present_.find({c.group.ref, c.partition.ref});
    const auto present = found == present_.end() ? std::vector<Present>{} : found->second;
    // Its offset has expired, or went with the topic.
    if (!c.partition.last_written && !present.empty()) committed = present.back().to;
    const std::uint64_t started = records->cuts.empty() ? 0 : first_started(state, c.group.ref);
    const auto missed = [&](const Span& span) {
      return any_missed(state, *records, span, present, started,
                        {moment.event, records->ref, {}, c.group.text()}, findings);
    };
    for (const Span& span : dealt_with) {
      const Offset missed_to = std::min(span.from, committed);
      if (reached < missed_to && missed({reached, missed_to})) {
        tell_missed(c, moment, {reached, missed_to}, *records, findings);
        return;
      }
      reached = std::max(reached, span.to);
    }
    if (reached < committed && missed({reached, committed})) {
      tell_missed(c, moment, {reached, committed}, *records, findings);
    }
  }
  // Whether committed records stand there that nothing excuses.
  static bool any_missed(const ClusterState& state, const PartitionState& records, const Span& span,
                         const std::vector<Present>& present, std::uint64_t started, Scope scope,
                         Findings& findings) {
    for (Offset at = span.from; at < std::min(span.to, records.ghost_end); at += 1) {
      at = state.transactions().next_visible(records, at);
      if (at >= span.to || entry_at(records.ghost, at) == records.ghost.size()) continue;
      findings.checked(kAtLeastOnce);
      scope.offset = at;
      const auto around = std::ranges::upper_bound(present, at, {}, &Present::to);
      const bool was_there =
          around != present.end() && around->from <= at && !records.compacted.has(at, around->at);
      if (!was_there && findings.excuse(kAtLeastOnce, records.gone(at), scope)) continue;
      if (!findings.excuse(kAtLeastOnce, state.transactions().damage(records, at, started), scope))
        return true;
    }
    return false;
  }
  void tell_missed(const Case& c, const Moment& moment, const Span& span,
                   const PartitionState& records, Findings& findings) const {
    const auto& by = c.partition.last_written ? c.partition.last_written : c.partition.acked;
    report(findings, moment_of(moment, by ? by->node : c.group.coordinator.value_or(NodeIndex(0))),
           {fmt::format("{} committed past records of {} that none of its members processed",
                        c.group.text(), name_of(c.partition.ref)),
            "every record is processed before the group commits past it",
            fmt::format("offsets {} to {}", span.from.value(), span.to.value() - 1),
            records_of(records)});
  }

  std::map<Key, Spans> passed_over_;
  std::map<Key, std::vector<Present>> present_;  // ascending
  std::map<Key, Offset> last_commits_;
  OperatorCommits moved_;
};

}  // namespace

std::unique_ptr<Checker> make_at_least_once() { return std::make_unique<AtLeastOnce>(); }

}  // namespace logarium::checkers
