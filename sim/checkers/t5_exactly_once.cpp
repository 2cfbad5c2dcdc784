#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/note_group.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/transaction_view.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

using note::TransactionOutcome;

// Property T5. The inputs of a group's committed transactions follow each other without gap or
// overlap, and no member is sent to where only an aborted transaction had got. That each
// transaction has all its outputs, once, T1 and R15 say.
class ExactlyOnce final : public CheckerOf<ExactlyOnce> {
 public:
  [[nodiscard]] Property property() const override { return kExactlyOnce; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PositionFromCommit, note::PositionReset>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (!state.transactions().active()) return;
    const auto* reset = note.get_if<note::PositionReset>();
    if (reset == nullptr) return positions_.push_back({note.get<note::PositionFromCommit>(), at});
    const GroupState* group = state.groups().group_of(at.node);
    // A group's first position is no cause of anything.
    if (group == nullptr || begun_.emplace(group->ref, reset->partition).second) return;
    if (reset->cause != note::ResetCause::kSeek && !reads_on_for_group(state, at.node, *reset))
      resets_[{group->ref, reset->partition}].push_back({reset->to, at.event});
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment&,
              Findings& findings) override {
    if (!state.transactions().active()) return;
    const std::vector<SeenTransaction> all = seen_transactions(state, world);
    std::map<std::pair<GroupRef, PartitionRef>, Inputs> groups;
    for (const SeenTransaction& one : all) {
      const workload::CopyHistory* copies = world.application(one.node)->copy_history();
      if (copies == nullptr) continue;
      for (const workload::InputRange& range : one.op->inputs)
        groups[{group_ref(copies->group), range.partition}].add(one, range);
    }
    for (const auto& [position, at] : positions_) {
      const auto inputs = groups.find({position.group, position.partition});
      if (inputs == groups.end()) continue;
      const auto end = inputs->second.ends.find(position.offset);
      findings.checked(kExactlyOnce);
      if (end == inputs->second.ends.end() || end->second == nullptr) continue;
      const Case c{state,          world,   position.group, state.find(position.partition),
                   inputs->second, findings};
      if (c.partition != nullptr &&
          excused(c, Offset(position.offset.value() - 1), position.offset, at.event))
        continue;
      // Transactions commit offsets by name, also those of a topic that was re-created since.
      const auto committed_there = [&, offset = position.offset](const auto& one) {
        const PartitionState* former = state.find(one.first.second);
        return one.first.first == c.group && former != nullptr && former->deleted &&
               c.partition != nullptr && former->promise.name == c.partition->promise.name &&
               former->ref.partition == c.partition->ref.partition &&
               one.second.ends.contains(offset) && one.second.ends.at(offset) == nullptr;
      };
      if (std::ranges::any_of(groups, committed_there) &&
          findings.excuse(kExactlyOnce, Excuse::kDeletedTopic,
                          {at.event, position.partition, position.offset}))
        continue;
      report(findings, at,
             {fmt::format("a member received an offset of {} that {} stored but did not commit",
                          name_of(position.partition), end->second->text()),
              "offsets of committed transactions only",
              fmt::format("offset {}", position.offset.value()), end->second->origin(c.state)});
    }
    for (const auto& [key, inputs] : groups) {
      const PartitionState* partition = state.find(key.second);
      if (partition != nullptr) check({state, world, key.first, partition, inputs, findings});
    }
  }

 private:
  struct Inputs {
    Offset first{INT64_MAX};  // of any transaction
    std::vector<std::pair<workload::InputRange, const SeenTransaction*>> all;
    // Of those that committed or may yet, by where their inputs begin.
    std::multimap<Offset, std::pair<Offset, const SeenTransaction*>> kept;
    std::map<Offset, const SeenTransaction*> ends;  // null unless all that end there are aborted

    void add(const SeenTransaction& one, const workload::InputRange& range) {
      all.emplace_back(range, &one);
      first = std::min(first, range.from);
      const bool undecided =
          one.op->asked == workload::TransactionOp::Asked::kCommit &&
          (one.op->records == 0 || one.piece(TransactionOutcome::kUnknown) != nullptr);
      if (undecided || one.piece(TransactionOutcome::kCommitted) != nullptr) {
        kept.emplace(range.from, std::pair(range.next, &one));
        ends[range.next] = nullptr;
      } else {
        ends.try_emplace(range.next, &one);
      }
    }
  };

  struct Reset {
    Offset to;
    std::uint64_t event = 0;
  };

  struct Case {
    const ClusterState& state;
    const world::World& world;
    GroupRef group;
    const PartitionState* partition;  // of the inputs
    const Inputs& inputs;
    Findings& findings;
  };

  // Whether the logs may not show what became of the inputs [from, next) by `event`.
  static bool excused(const Case& c, Offset from, Offset next, std::uint64_t event) {
    const std::uint64_t started = first_started(c.state, c.group);
    std::optional<Excuse> excuse = c.state.transactions().damage(*c.partition, from, started);
    if (!excuse)
      excuse = c.state.transactions().damage(*c.partition, Offset(next.value() - 1), started);
    std::uint64_t since = event;
    for (const auto& [range, one] : c.inputs.all) {
      if (excuse || range.next < from || range.from >= next) continue;
      excuse = one->damage(c.state, c.world, event);
      if (!one->pieces.empty()) since = std::min(since, one->pieces.front().written);
    }
    const GroupState* group = c.state.groups().find(c.group);
    if (group == nullptr) return false;
    if (const auto lost = forgotten(c.state, *group, since, event); lost && !excuse) {
      return c.findings.excuse(kExactlyOnce, lost, scope_of(c.state, *group, event));
    }
    return c.findings.excuse(kExactlyOnce, excuse, {event, c.partition->ref, from, group->text()});
  }

  // Names the last reset to `from`, or below it between the two events at which it was committed.
  [[nodiscard]] std::string reset_text(const Case& c, Offset from, std::uint64_t one,
                                       std::uint64_t other) const {
    const auto found = resets_.find({c.group, c.partition->ref});
    if (found == resets_.end()) return {};
    const auto reset = std::find_if(found->second.rbegin(), found->second.rend(), [&](Reset r) {
      const bool between = std::min(one, other) < r.event && r.event < std::max(one, other);
      return r.to == from || (r.to < from && between);
    });
    if (reset == found->second.rend()) return {};
    return fmt::format("; its consumer had no valid offset, and was reset to {}",
                       reset->to.value());
  }

  void check(const Case& c) const {
    const PartitionState& partition = *c.partition;
    const TransactionLedger& ledger = c.state.transactions();
    c.findings.checked(kExactlyOnce, c.inputs.kept.size());
    Offset covered = c.inputs.first;
    Offset committed(0);
    std::uint64_t committed_at = 0;  // transactions do not end in the order of their inputs
    for (const auto& [from, rest] : c.inputs.kept) {
      const auto& [next, one] = rest;
      Offset missed = ledger.next_visible(partition, covered);
      covered = std::max(covered, next);
      const SeenTransaction::Piece* piece = one->piece(TransactionOutcome::kCommitted);
      if (piece == nullptr) continue;
      const EventAt& ended = piece->ended;
      // What retention or compaction had taken, nobody had to process.
      if (missed < from) {
        const Offset start = std::min(partition.ghost_start, partition.retained_from(ended.event));
        const Offset kept = ledger.next_kept(partition, std::max(missed, start), from, ended.time);
        if (missed < kept) {
          c.findings.excuse(kExactlyOnce, partition.gone(missed),
                            {ended.event, partition.ref, missed});
        }
        missed = kept;
      }
      const bool twice = from < committed;
      if ((twice || missed < from) &&
          !excused(c, twice ? from : missed, twice ? std::min(next, committed) : from,
                   twice ? std::max(ended.event, committed_at) : ended.event)) {
        report(c.findings, ended,
               {fmt::format("{} {} of {}{}", one->text(),
                            twice ? "committed a second output for records"
                                  : "committed past unprocessed records",
                            name_of(partition.ref),
                            reset_text(c, from, twice ? committed_at : ended.event, ended.event)),
                "one committed output for each input",
                fmt::format("{} for offsets {} to {}", twice ? "two" : "none",
                            (twice ? from : missed).value(),
                            (twice ? std::min(next, committed) : from).value() - 1),
                one->origin(c.state)});
        return;
      }
      if (next > committed) committed_at = ended.event;
      committed = std::max(committed, next);
    }
  }

  ChunkedVector<std::pair<note::PositionFromCommit, EventAt>, 32> positions_;
  std::set<std::pair<GroupRef, PartitionRef>> begun_;
  std::map<std::pair<GroupRef, PartitionRef>, std::vector<Reset>> resets_;
};

}  // namespace

std::unique_ptr<Checker> make_exactly_once() { return std::make_unique<ExactlyOnce>(); }

}  // namespace logarium::checkers
