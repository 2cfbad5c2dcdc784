#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "engine/base/note_client.hpp"
#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/client_view.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/workload/application.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Jepsen's anomalies of order (jepsen.tests.kafka): poll-skip and nonmonotonic-poll, inside a poll
// (int-) and across polls, and nonmonotonic-send. A consumer's position may jump only where it was
// reset or sent to.
class ClientOrder final : public CheckerOf<ClientOrder> {
 public:
  [[nodiscard]] Property property() const override { return kNoPollSkip; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PositionReset, note::SegmentCompacted, note::Delivered>();
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* read = note.get_if<note::Delivered>()) {
      const auto reset = unread_resets_.extract({at.node, read->partition});
      if (reset && reset.mapped() != read->base)
        first_reads_.push_back({at, read->partition, reset.mapped(), read->base});
      return;
    }
    if (const auto* compacted = note.get_if<note::SegmentCompacted>())
      return compacted_.push_back(compacted->partition);
    const auto& reset = note.get<note::PositionReset>();
    jumps_[{at.node, reset.partition}].push_back(reset.to);
    unread_resets_[{at.node, reset.partition}] = reset.to;
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings&) override {
    for (const PartitionRef ref : std::exchange(compacted_, {})) {
      for (const Reader& reader : state.find(ref)->readers) {
        const workload::Application* application = world.application(reader.node);
        if (const workload::History* history = application ? application->history() : nullptr)
          compactions_[{reader.node, ref}].try_emplace(history->polls().size(), at.time);
      }
    }
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    for (const FirstRead& read : first_reads_) check_first_read(state, read, findings);
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      const NodeIndex node(i);
      const workload::Application* application = world.application(node);
      const workload::History* history = application ? application->history() : nullptr;
      if (history == nullptr) continue;
      check_polls(state, *history, node, moment, findings);
      if (state.node(node).idempotent) check_sends(state, *history, node, moment, findings);
    }
  }

 private:
  using Jumps = ChunkedVector<Offset, 32>;
  struct Place {
    bool begun = false;
    Offset next;
    std::uint32_t poll = 0;
    std::size_t jumps_used = 0;
  };
  struct Reading {
    const ClusterState& state;
    NodeIndex node;
    PartitionRef ref;
    Instant time;  // what compaction had removed by then was not there
    std::uint64_t event;
    Findings& findings;
  };
  // A consumer's first batch after a reset, if it begins at another offset.
  struct FirstRead {
    EventAt at;
    PartitionRef ref;
    Offset position, base;
  };

  // The history alone does not show a seek that the consumer has ignored.
  static void check_first_read(const ClusterState& state, const FirstRead& read,
                               Findings& findings) {
    const Reading reading{state, read.at.node, read.ref, read.at.time, read.at.event, findings};
    if (nothing_between(reading, read.position, read.base)) return;
    tell(read.base < read.position ? kMonotonicPoll : kNoPollSkip, read.at, findings,
         {fmt::format("a consumer of {} did not continue at the position of its last seek or reset",
                      name_of(read.ref)),
          fmt::format("offset {}", read.position.value()),
          fmt::format("offset {}", read.base.value()), records_of(*state.find(read.ref))});
  }

  void check_polls(const ClusterState& state, const workload::History& history, NodeIndex node,
                   const Moment& moment, Findings& findings) const {
    findings.checked(kNoPollSkip, history.polls().size());
    findings.checked(kMonotonicPoll, history.polls().size());
    std::vector<Place> places(history.partitions().size());
    std::size_t number = 0;
    for (const workload::PollOp& poll : history.polls()) {
      Place& place = places[poll.partition];
      const PartitionRef ref = history.partitions()[poll.partition];
      const Reading reading{state,        node,    ref, latest_time(node, ref, number++),
                            moment.event, findings};
      if (place.begun && !poll.anew && poll.from != place.next &&
          !nothing_between(reading, place.next, poll.from) && !jumped(reading, poll.from, place)) {
        tell_jump(ref, place, poll, moment, node, findings);
      }
      place.begun = true;
      place.next = poll.next;
      place.poll = poll.poll;
    }
  }
  // Just before the next compaction. The poll's own time is by the consumer's clock, which may
  // drift.
  [[nodiscard]] Instant latest_time(NodeIndex node, PartitionRef ref, std::size_t poll) const {
    const auto times = compactions_.find({node, ref});
    if (times == compactions_.end()) return CompactedRecords::kEver;
    const auto next = times->second.upper_bound(poll);
    return next == times->second.end() ? CompactedRecords::kEver : Instant{next->second.ns - 1};
  }
  // Whether nothing between was for this consumer: it is markers and aborted records, or excused.
  static bool nothing_between(const Reading& r, Offset from, Offset to) {
    const PartitionState* partition = r.state.find(r.ref);
    if (partition == nullptr || to <= from) return false;
    const TransactionLedger& ledger = r.state.transactions();
    if (to <= ledger.next_visible(*partition, from, r.node)) return true;
    const Offset skipped = ledger.next_kept(*partition, from, to, r.time, r.node);
    if (to <= skipped)
      return r.findings.excuse(kNoPollSkip, Excuse::kCompacted, {r.event, r.ref, from});
    return ledger.active() &&
           r.findings.excuse(kNoPollSkip,
                             ledger.damage(*partition, skipped, r.state.node(r.node).first_started),
                             {r.event, r.ref, skipped});
  }
  // Uses up the consumer's jumps in order until one leads there.
  [[nodiscard]] bool jumped(const Reading& reading, Offset to, Place& place) const {
    const auto jumps = jumps_.find({reading.node, reading.ref});
    if (jumps == jumps_.end()) return false;
    for (std::size_t i = place.jumps_used; i < jumps->second.size(); ++i) {
      const Offset jump = jumps->second[i];
      if (jump != to && !nothing_between(reading, jump, to)) continue;
      place.jumps_used = i + 1;
      return true;
    }
    return false;
  }
  static void tell_jump(PartitionRef ref, const Place& place, const workload::PollOp& poll,
                        const Moment& moment, NodeIndex node, Findings& findings) {
    const bool back = poll.from < place.next;
    const char* where = poll.poll == place.poll ? "within one poll" : "from one poll to the next";
    findings.violation({back ? kMonotonicPoll : kNoPollSkip,
                        moment.event,
                        moment.time,
                        node,
                        fmt::format("a consumer of {} {} {}, without a reset", name_of(ref),
                                    back ? "went back" : "skipped records", where),
                        fmt::format("to continue at offset {}", place.next.value()),
                        fmt::format("poll {} continues at offset {}", poll.poll, poll.from.value()),
                        {}});
  }

  using Sent = std::vector<std::pair<Uid, Offset>>;

  // Calls `look` with each acknowledged send: its partition's index in the history, uid and offset.
  template <class Look>
  static void each_acked(const workload::History& history, Look&& look) {
    for (const workload::SendOp& send : history.sends()) {
      if (send.outcome != workload::SendOutcome::kAcked || !send.offset) continue;
      if (send.partition == workload::SendOp::kNoPartition) continue;
      look(send.partition, std::pair(send.uid, *send.offset));
    }
  }
  // By the history's partitions, what was sent there; nothing where uids and offsets rose together
  // as their ends came, which is nearly everywhere.
  static std::vector<Sent> out_of_order(const workload::History& history) {
    struct Last {
      std::pair<Uid, Offset> sent{0, Offset(-1)};
      bool rising = true;
    };
    std::vector<Last> lasts(history.partitions().size());
    bool all_rising = true;
    each_acked(history, [&](std::uint32_t partition, const std::pair<Uid, Offset>& sent) {
      Last& last = lasts[partition];
      if (sent.first < last.sent.first || sent.second <= last.sent.second) {
        last.rising = all_rising = false;
      }
      last.sent = sent;
    });
    std::vector<Sent> out(lasts.size());
    if (all_rising) return out;
    each_acked(history, [&](std::uint32_t partition, const std::pair<Uid, Offset>& sent) {
      if (!lasts[partition].rising) out[partition].push_back(sent);
    });
    return out;
  }

  void check_sends(const ClusterState& state, const workload::History& history, NodeIndex node,
                   const Moment& moment, Findings& findings) const {
    findings.checked(kMonotonicSend, state.node(node).acked);
    std::vector<Sent> sent = out_of_order(history);
    for (std::size_t i = 0; i < sent.size(); ++i) {
      const PartitionRef ref = history.partitions()[i];
      const PartitionState* partition = state.find(ref);
      if (sent[i].empty() || partition == nullptr) continue;
      auto& records = sent[i];
      std::erase_if(records, [&](const auto& record) {
        return findings.excuse(kMonotonicSend, out_of_sequence(state, *partition, record.second),
                               {moment.event, ref, record.second});
      });
      if (!std::is_sorted(records.begin(), records.end())) {
        std::sort(records.begin(), records.end());
      }
      for (std::size_t k = 1; k < records.size(); ++k) {
        if (records[k].second > records[k - 1].second) continue;
        tell(kMonotonicSend, moment_of(moment, node), findings,
             {fmt::format(
                  "records of one idempotent producer were acknowledged in {} out of send order",
                  name_of(ref)),
              fmt::format("record {} after offset {}", workload::counter_of(records[k].first),
                          records[k - 1].second.value()),
              fmt::format("at offset {}", records[k].second.value()), records_of(*partition)});
        break;
      }
    }
  }

  std::map<std::pair<NodeIndex, PartitionRef>, Jumps> jumps_;
  std::map<std::pair<NodeIndex, PartitionRef>, Offset> unread_resets_;
  ChunkedVector<FirstRead, 32> first_reads_;
  std::vector<PartitionRef> compacted_;  // in this event
  // When a partition was first compacted while a consumer's history had so many polls.
  std::map<std::pair<NodeIndex, PartitionRef>, std::map<std::size_t, Instant>> compactions_;
};

}  // namespace

std::unique_ptr<Checker> make_client_order() { return std::make_unique<ClientOrder>(); }

}  // namespace logarium::checkers
