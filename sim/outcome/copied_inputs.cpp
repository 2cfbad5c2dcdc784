#include "sim/outcome/copied_inputs.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <unordered_map>

#include "sim/observers/read_back.hpp"
#include "sim/outcome/values_read.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/group_history.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

// For each record of a topic, in how many batches clients have read it with read_committed.
using Copies = std::unordered_map<workload::Uid, std::int32_t>;

Copies copies_read(const Run& run, const std::string& topic) {
  std::vector<std::tuple<workload::Uid, PartitionRef, Offset, Offset>> read;  // with the batch
  for (const auto& [node, index] : run.driver().roster().client_of) {
    if (!scenario::reads_committed(run.plan().model.clients[index])) continue;
    const workload::History& own = *run.world().application(node)->history();
    for (const workload::PollOp& poll : own.polls()) {
      const PartitionRef ref = own.partitions()[poll.partition];
      if (run.suite().state().find(ref)->promise.name != topic) continue;
      for (std::uint32_t i = 0; i < poll.records; ++i)
        read.emplace_back(own.uids()[poll.first_uid + i], ref, poll.from, poll.next);
    }
  }
  std::ranges::sort(read);
  Copies copies;
  for (std::size_t i = 0; i < read.size(); ++i) {
    const auto& [uid, ref, from, next] = read[i];
    const auto& [last_uid, last_ref, last_from, last_next] = read[i == 0 ? 0 : i - 1];
    if (i == 0 || uid != last_uid || ref != last_ref || from >= last_next) ++copies[uid];
  }
  return copies;
}

// The inputs of one group of copiers, each with the number of its outputs.
class CopiedInputs {
 public:
  CopiedInputs(const Run& run, const std::string& group, const std::vector<NodeIndex>& copiers)
      : run_(run),
        copiers_(copiers),
        state_(run.suite().state()),
        group_(state_.groups().find(group_ref(group))) {}

  void count(Copied& out) {
    const Copies outputs = copies_read(run_, out.topic);
    for (const NodeIndex node : copiers_) add_outputs(*run_.world().application(node), outputs);
    for (const NodeIndex node : copiers_) add_given(node);
    add_not_given(run_.world().application(copiers_.front())->copy_history()->from, out);
    for (const auto& [uid, input] : inputs_) {
      const bool passed = input.passed || (input.behind && !input.in_hand);
      if (input.outputs == 0 && !input.superseded) ++(passed ? out.lost : out.pending);
      if (input.outputs == 0 && !input.superseded && passed && input.removed) ++out.removed;
      if (input.outputs > 1) ++out.doubled;
      if (input.aborted && input.outputs > 0) ++out.aborted;
      if (outputs_removed_ && input.outputs <= 1 && input.attempts > 1) ++out.possibly_doubled;
    }
    for (const PartitionRef ref : run_.history().partitions_of(out.topic))
      out.unread += unread_outputs(ref);
    out.lost -= std::min(out.lost, out.unread);
  }

 private:
  struct Input {
    bool passed = false;      // the group will not be given it again
    bool behind = false;      // the position of its partition's owner
    bool in_hand = false;     // a copier may still be working on it
    bool superseded = false;  // compaction removed it before the copier could read it again
    bool copied = false;      // the copier took an output for delivered
    bool removed = false;     // its output was, before an auditor read it
    bool aborted = false;
    std::int32_t outputs = 0;
    std::int32_t attempts = 0;  // outputs that may be stored and committed
  };

  [[nodiscard]] Offset committed_in(PartitionRef ref) const {
    const checkers::GroupPartition* own = group_ == nullptr ? nullptr : group_->find(ref);
    return own == nullptr ? Offset(0) : own->committed().value_or(Offset(0));
  }

  [[nodiscard]] bool is_committed(const checkers::PartitionState& partition, Offset offset) const {
    return state_.transactions().outcome_at(partition, offset) ==
           note::TransactionOutcome::kCommitted;
  }

  // The position of the running copier that owns the partition.
  [[nodiscard]] Offset position_in(const checkers::PartitionState& partition) const {
    const checkers::GroupPartition* own = group_ == nullptr ? nullptr : group_->find(partition.ref);
    std::optional<Offset> least;
    for (const checkers::Reader& reader : partition.readers) {
      if (own != nullptr && own->owner(reader.node) != nullptr && state_.node(reader.node).up)
        least = std::min(least.value_or(reader.next), reader.next);
    }
    return least.value_or(Offset(0));
  }

  [[nodiscard]] const history::Reading& reading_of(const history::Partition& partition,
                                                   const std::string& group) const {
    static const history::Reading kNone;
    for (const auto& [id, reading] : partition.readings) {
      if (run_.history().readers()[id].group == group) return reading;
    }
    return kNone;
  }

  const history::Log& log_of(PartitionRef ref) {
    const auto [log, fresh] = logs_.try_emplace(ref);
    if (fresh) log->second = read_back(state_, run_.clients(), ref, {});
    return log->second;
  }
  // Compaction leaves no newer value of such an input.
  bool compacted_without_key(const checkers::PartitionState& partition, Offset offset) {
    if (offset >= partition.compacted_below) return false;
    const std::vector<history::Stored>& stored = log_of(partition.ref).stored;
    const auto at = std::ranges::partition_point(
        stored, [offset](const auto& one) { return one.range.next <= offset; });
    return at != stored.end() && at->range.from <= offset && at->keyless;
  }

  // What the readers got whose clients are all simulated and read committed records, and how far
  // they have come.
  [[nodiscard]] std::pair<history::Deliveries, Offset> audited(PartitionRef ref) const {
    const auto reads_committed = [this](history::ClientId client) {
      const auto& simulated = run_.driver().roster().client_of;
      const auto known = simulated.find(NodeIndex(client));
      return known != simulated.end() &&
             scenario::reads_committed(run_.plan().model.clients[known->second]);
    };
    history::Deliveries all;
    Offset reached(0);
    for (const auto& [id, reading] : run_.history().partitions().at(ref).readings) {
      if (!std::ranges::all_of(run_.history().readers()[id].clients, reads_committed)) continue;
      all.merge(reading.deliveries);
      reached = std::max(reached, reading.reached);
    }
    return {std::move(all), reached};
  }

  // The group's outputs that no such reader got, and that may still be in the log.
  [[nodiscard]] std::int64_t unread_outputs(PartitionRef ref) const {
    const auto [read, reached] = audited(ref);
    const history::Log log = read_back(state_, run_.clients(), ref, {});
    const Offset removed_below = std::max(log.start, std::min(log.compacted_below, reached));
    std::int64_t unread = 0;
    for (const history::Stored& batch : log.stored) {
      if (batch.kind == history::Stored::Kind::kAborted || !batch.writer) continue;
      const NodeIndex writer(run_.history().writers()[*batch.writer].client);
      if (std::ranges::count(copiers_, writer) == 0) continue;
      history::Range rest = batch.range;
      for (rest.from = std::max(rest.from, removed_below); rest.from < rest.next;) {
        const auto [state, end] = read.at(rest);
        if (state == history::Deliveries::State::kUndelivered) unread += end - rest.from;
        rest.from = end;
      }
    }
    return unread;
  }

  void add_outputs(const workload::Application& copier, const Copies& seen) {
    const workload::History& own = *copier.history();
    const workload::TransactionHistory* transactions = copier.transaction_history();
    for (const workload::SendOp& send : own.sends()) {
      Input& input = inputs_[copier.copy_history()->input_of(send.uid)];
      const workload::TransactionOp* op = transactions ? transactions->find(send.uid) : nullptr;
      input.copied |= op != nullptr
                          ? op->learned == note::TransactionOutcome::kCommitted
                          : send.error == 0 && send.partition != workload::SendOp::kNoPartition;
      if (const auto copies = seen.find(send.uid); copies != seen.end()) {
        input.outputs += copies->second;
        ++input.attempts;
      } else if (send.outcome == workload::SendOutcome::kAcked && send.offset) {
        const checkers::PartitionState& partition = *state_.find(own.partitions()[send.partition]);
        if (!is_committed(partition, *send.offset)) continue;
        ++input.attempts;
        input.removed = input.removed || partition.gone(*send.offset);
        outputs_removed_ = outputs_removed_ || input.removed;
      } else if (send.outcome != workload::SendOutcome::kFailed && transactions == nullptr) {
        ++input.attempts;
      }
    }
  }

  // Whether compaction has removed the poll's record `i` by now. In a batch with gaps only its
  // acknowledgement tells its offset.
  bool is_compacted(const checkers::PartitionState& partition, const workload::PollOp& poll,
                    std::uint32_t i, workload::Uid uid) {
    if (poll.next - poll.from == poll.records) return partition.compacted.has(poll.from + i);
    const auto [offsets, fresh] = acked_offsets_.try_emplace(partition.ref);
    for (NodeIndex node(0); fresh && node.value() < run_.world().size(); node = node.next()) {
      const workload::History* own = history_of(run_, node);
      if (own == nullptr) continue;
      for (const workload::SendOp& send : own->sends()) {
        if (send.offset && own->partitions()[send.partition] == partition.ref)
          offsets->second.emplace(send.uid, *send.offset);
      }
    }
    const auto acked = offsets->second.find(uid);
    return acked == offsets->second.end() || acked->second < poll.from ||
           acked->second >= poll.next || partition.compacted.has(acked->second);
  }

  void add_given(NodeIndex node) {
    const workload::Application& copier = *run_.world().application(node);
    const workload::History& own = *copier.history();
    const bool retries =
        copier.copy_history()->guarantee != workload::Guarantee::kAtMostOnce &&
        run_.plan().model.clients[run_.driver().roster().client_of.at(node)].rewind;
    for (const workload::PollOp& poll : own.polls()) {
      const PartitionRef ref = own.partitions()[poll.partition];
      const checkers::PartitionState& partition = *state_.find(ref);
      const Offset passed = std::max(committed_in(ref), partition.ghost_start);
      const Offset position = position_in(partition);
      const bool in_hand = poll.poll == own.polls().back().poll &&
                           std::ranges::count(copier.group_history()->abandoned(), poll.poll) == 0;
      const bool aborted = !partition.rewritten(poll.from) &&
                           state_.transactions().outcome_at(partition, poll.from) ==
                               note::TransactionOutcome::kAborted;
      const bool destroyed = compacted_without_key(partition, poll.from);
      const history::Reading& reading =
          reading_of(run_.history().partitions().at(ref), copier.copy_history()->group);
      for (std::uint32_t i = 0; i < poll.records; ++i) {
        const workload::Uid uid = own.uids()[poll.first_uid + i];
        Input& input = inputs_[uid];
        const auto took_it = [&](const checkers::GhostCut& cut) {
          return poll.at <= cut.time && cut.anew <= poll.from + i && poll.from + i < cut.to;
        };
        input.passed |= partition.deleted || poll.from + i < passed ||
                        std::ranges::any_of(partition.cuts, took_it);
        input.behind |= poll.from + i < position;
        input.aborted = aborted;
        input.in_hand |= in_hand;
        Offset end = poll.from + i + 1;
        const bool came_back = retries || reading.found_gone(poll.from + i, end);
        input.superseded = came_back && !destroyed && input.outputs == 0 && !input.copied &&
                           !partition.deleted && poll.from >= partition.ghost_start &&
                           is_compacted(partition, poll, i, uid);
      }
      Offset& reached = reached_[ref];
      reached = std::max(reached, poll.next);
    }
  }

  // What became of an input that no copier was given. Of a record's copies the greatest counts.
  enum class Fate : std::uint8_t { kNotCounted, kPossiblyLost, kLost, kPending };

  Fate fate_of(const checkers::PartitionState& partition, const history::Reading& reading,
               Offset offset) {
    const bool removed = offset < partition.ghost_start;
    const bool passed =
        removed || offset < std::max(reached_[partition.ref], position_in(partition));
    if (!passed && partition.deleted) return Fate::kNotCounted;
    const bool before_start = offset < reading.first_position;
    const auto whole =
        std::ranges::upper_bound(reading.passed_whole, offset, {}, &history::Range::next);
    const bool was_there = before_start
                               ? offset >= reading.compacted_at_first
                               : whole != reading.passed_whole.end() && whole->from <= offset;
    if (was_there || compacted_without_key(partition, offset) || !partition.compacted.has(offset))
      return passed ? Fate::kLost : Fate::kPending;
    return removed || before_start ? unless_fetched(reading, offset) : Fate::kNotCounted;
  }
  // Fetches that went across the offset got whatever was there for the group.
  static Fate unless_fetched(const history::Reading& reading, Offset offset) {
    const auto leaps = [offset](const auto& jump) {
      return jump.from <= offset && offset < jump.to;
    };
    const bool fetched = reading.start <= offset && offset < reading.reached &&
                         std::ranges::none_of(reading.jumps, leaps);
    return fetched ? Fate::kNotCounted : Fate::kPossiblyLost;
  }
  // The log had removed it, and then lost its place. Nothing tells whether it was aborted.
  [[nodiscard]] Fate fate_of_dropped(const checkers::PartitionState& partition,
                                     const history::Reading& reading, Offset offset) const {
    const bool plain =
        !partition.compacted.has(offset) && state_.transactions().of(partition).bytes.size() == 0;
    return plain ? Fate::kLost : unless_fetched(reading, offset);
  }

  // The copiers may never have been given some, as after a reset to the latest offset.
  void add_not_given(const std::string& topic, Copied& out) {
    using Record = std::pair<std::uint64_t, std::int64_t>;  // a batch, and the place in it
    std::map<Record, Fate> fates;
    std::vector<std::pair<Record, Record>> given;  // ranges
    for (const auto& [ref, known] : run_.history().partitions()) {
      if (known.topic != topic) continue;
      const history::Reading& reading = reading_of(known, out.group);
      const history::Log& log = log_of(ref);
      for (const auto* batches : {&log.stored, &log.dropped}) {
        for (const history::Stored& batch : *batches) {
          const auto record = [&batch](Offset at) {
            return Record{batch.identity, at - batch.range.from};
          };
          for (history::Range rest = batch.range; batch.writer && rest.from < rest.next;) {
            const auto [state, end] = reading.deliveries.at(rest);
            if (state != history::Deliveries::State::kUndelivered) {
              given.emplace_back(record(rest.from), record(end));
            } else if (batch.kind == history::Stored::Kind::kVisible) {
              for (Offset at = rest.from; at < end; at += 1)
                fates[record(at)] = std::max(fates[record(at)],
                                             batches == &log.dropped
                                                 ? fate_of_dropped(*state_.find(ref), reading, at)
                                                 : fate_of(*state_.find(ref), reading, at));
            }
            rest.from = end;
          }
        }
      }
      logs_.erase(ref);
    }
    for (const auto& [from, to] : given)
      fates.erase(fates.lower_bound(from), fates.lower_bound(to));
    for (const auto& [record, fate] : fates) {
      if (fate != Fate::kNotCounted)
        ++(fate == Fate::kLost      ? out.lost
           : fate == Fate::kPending ? out.pending
                                    : out.possibly_lost);
    }
  }

  const Run& run_;
  const std::vector<NodeIndex>& copiers_;
  const checkers::ClusterState& state_;
  const checkers::GroupState* group_;
  std::map<workload::Uid, Input> inputs_;
  std::map<PartitionRef, Offset> reached_;
  std::map<PartitionRef, std::unordered_map<workload::Uid, Offset>> acked_offsets_;
  std::map<PartitionRef, history::Log> logs_;  // until their inputs are counted
  bool outputs_removed_ = false;               // before an auditor read them
};

}  // namespace

void count_inputs(const Run& run, const std::vector<NodeIndex>& copiers, Copied& out) {
  CopiedInputs(run, out.group, copiers).count(out);
}

}  // namespace logarium::run
