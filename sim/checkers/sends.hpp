#pragma once
// Sends: what producers' notes say of the batches that they sent, and what brokers' notes say of
// those they wrote as leaders or refused. Batches are known by their partition and their content: a
// batch that is sent anew under another producer epoch keeps its content. One that is sent to a
// topic, and again to the next topic of that name after the first was deleted, is a batch of each.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/flat_map.hpp"
#include "engine/base/note_client.hpp"
#include "engine/base/note_replica.hpp"
#include "sim/checkers/sent_batches.hpp"
#include "sim/checkers/verdict.hpp"
#include "sim/world/types.hpp"

namespace logarium::checkers {

struct LogEntry;
struct PartitionState;
struct ReplicaState;

class Sends {
 public:
  void sent(NodeIndex node, Incarnation life, std::uint64_t event, const note::BatchSent& note);
  void split(const note::BatchSplit& note);
  // `before`: how many records of the producer were acknowledged already.
  void acked(std::uint64_t event, std::uint32_t before, const note::BatchAcked& note);
  // The batch's number; kNoContent when no producer told of it. REQUIRES: as a leader.
  ContentNumber appended(std::uint64_t event, const note::Appended& note);
  // The replica has read its producers from disk, for a log that ends at `end`, or has copied a log
  // whose batches just below `end` were removed by compaction.
  void reloaded(NodeIndex node, PartitionRef partition, Offset end) {
    loaded_[{node, partition}] = end;
  }
  // `leader` is the answering node's replica; both are null when it has none. Where records have
  // been removed, a producer's first ones may have been among them.
  void answered(NodeIndex node, std::uint64_t event, const note::ProduceAnswered& note,
                const PartitionState* partition, const ReplicaState* leader);
  void set_idle_from(PartitionRef partition, ContentNumber number, std::int64_t ms) {
    batches_of(partition).edit(number).idle_from_ms = ms;
  }
  // A leader refused a sequence of a producer whose id may have expired there.
  void refused_after_expiry(std::uint64_t event, PartitionRef partition, NodeIndex producer) {
    refused_[partition].push_back({event, producer});
  }
  void failed(NodeIndex node, std::uint64_t event, const note::BatchFailed& note);

  // Empty when no producer told of having sent the content there.
  [[nodiscard]] std::optional<SentBatch> find(PartitionRef partition, std::uint64_t content) const {
    const ContentNumber number = number_of(partition, content);
    return number == kNoContent ? std::nullopt : std::optional(at(partition, number));
  }
  // The same in two steps: the number stays the batch's own.
  [[nodiscard]] ContentNumber number_of(PartitionRef partition, std::uint64_t content) const;
  [[nodiscard]] SentBatch at(PartitionRef partition, ContentNumber number) const;
  // Whether the batch was on its way when a leader refused a sequence for what it did not know of
  // the producer, or another batch of the producer for good. The producer then takes a new epoch
  // and sends what is in flight in that partition anew (KIP-360), although it may be in the log, or
  // stand there behind what was sent later.
  //  - A leader that loaded its producers from disk knows only the last batch of each (a producer
  //    snapshot holds no more), so the retry of an earlier one is out of sequence to it.
  //  - A leader that does not know the producer takes any sequence from it. When the producer's
  //    first batch was lost or refused on its way and the next one was not, the leader begins with
  //    that, and the retry of the first is out of sequence (rule begin-at-sequence-zero prevents it
  //    in partitions without records only: once another producer's are there, it may begin so after
  //    it was refused).
  [[nodiscard]] bool sent_anew(PartitionRef partition, const SentBatch& batch) const;

  // Whether one leader wrote `later` and the batch at `earlier`, and no leader has refused a
  // sequence since `later` was sent. It knew that batch then, also if the log had dropped it.
  [[nodiscard]] bool leader_knew(const PartitionState& partition, Offset earlier,
                                 const LogEntry& later) const;

  // The content of the batch from which this one was split.
  [[nodiscard]] std::optional<std::uint64_t> whole_of(std::uint64_t content) const {
    const auto found = wholes_.find(content);
    return found == wholes_.end() ? std::nullopt : std::optional(found->second);
  }
  // The event in which a batch that no leader had written was acknowledged at this offset.
  [[nodiscard]] std::optional<std::uint64_t> acked_unwritten(PartitionRef partition,
                                                             Offset offset) const;

 private:
  struct Refusal {
    std::uint64_t event = 0;
    NodeIndex producer;  // whom it concerns
  };
  // What a leader's log says of producers, as far as it has been read.
  struct Scan {
    struct First {
      ContentNumber number = kNoContent;
      Sequence written_as;
      Incarnation life;
    };
    struct Last {
      Offset base;
      LeaderEpoch epoch;
    };
    std::size_t entries = 0;
    std::uint64_t chain = 0;                                // of the last of them
    std::map<NodeIndex, First> firsts;                      // by idempotent producer
    std::map<NodeIndex, Last> lasts;                        // the same
    std::vector<std::pair<Offset, ContentNumber>> waiting;  // idempotent ones that had not ended
  };
  void read_on(Scan& scan, const PartitionState& partition, const ReplicaState& leader) const;
  [[nodiscard]] std::set<NodeIndex> with_lost_sequences(const Scan& scan,
                                                        const PartitionState& partition) const;
  [[nodiscard]] SentBatches& batches_of(PartitionRef partition);
  // Null when no producer told of having sent the content there.
  [[nodiscard]] SentBatch* edit(PartitionRef partition, std::uint64_t content);

  FlatMap<PartitionRef, std::size_t> places_;  // in sent_
  std::vector<std::pair<PartitionRef, SentBatches>> sent_;
  std::map<PartitionRef, std::map<NodeIndex, Scan>> scans_;      // by leader
  std::vector<std::uint64_t> counts_;                            // by producer: how many it sent
  std::map<std::pair<NodeIndex, PartitionRef>, Offset> loaded_;  // see reloaded()
  std::map<PartitionRef, std::vector<Refusal>> refused_;         // in order of their events
  std::map<PartitionRef, std::uint64_t> last_refused_;           // the event, for any producer
  std::vector<std::pair<note::BatchAcked, std::uint64_t>> unwritten_;  // with their events
  std::map<std::uint64_t, std::uint64_t> wholes_;                      // see whole_of()
  // Who has written since a leader without any records refused a batch.
  std::map<PartitionRef, std::set<NodeIndex>> begun_;
};

}  // namespace logarium::checkers
