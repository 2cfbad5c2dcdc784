#pragma once
// InternalPartitions: the entrance by which a coordinator of this process uses the partitions of
// internal topics that this broker leads: it is told when it may (LeadershipGained, LeadershipLost)
// and how far they are committed, appends to them, and reads them back.
//
// It keeps no coordinator's state and answers no requests. Clients read these partitions through
// Fetches like any other and may not write to them (Produces).

#include <cstdint>
#include <map>
#include <optional>
#include <variant>
#include <vector>

#include "engine/base/ring.hpp"
#include "engine/replica/env.hpp"
#include "engine/replica/events.hpp"

namespace logarium::replica {

class InternalPartitions {
 public:
  // See Manager::append_local and Manager::read_local. One read brings the topic's load.buffer.size
  // bytes, unless its first batch is larger.
  std::variant<log::Appended, protocol::ErrorCode> append(Env& env, PartitionRef ref,
                                                          LeaderEpoch epoch, protocol::Batch batch,
                                                          std::optional<log::Guard> guard,
                                                          bool needs_min_isr);
  void read(Env& env, PartitionRef ref, LeaderEpoch epoch, Offset from);

  // The partition changed. REQUIRES: its topic is internal.
  void on_change(Env& env, Slot slot);
  // The disk answered a read of the partition's log; false when it was not for this part.
  bool on_read(Env& env, Slot slot, log::ReadDone& done);
  void on_removed(Env& env, Slot slot) { lose(env, slot); }
  // The broker closes or its log directory failed: nothing is led any more.
  void stop(Env& env);

  [[nodiscard]] bool has_events() const { return !events_.empty(); }
  [[nodiscard]] Event next_event() { return events_.pop_front(); }
  void describe(StateVisitor& v) const;

 private:
  struct Read {
    Offset from;
    // The log's end with the writes that were in flight at the call: what a leader of before had
    // appended here belongs to what is read.
    Offset needs;
    std::optional<log::Ticket> ticket;  // while the disk is asked
    Offset log_end;                     // as of the last look
    void describe(StateVisitor& v) const;
  };
  // What the owner was told about a partition, and what it waits for.
  struct Led {
    PartitionRef ref;
    LeaderEpoch epoch;
    Offset committed;
    std::vector<Read> reads;
    void describe(StateVisitor& v) const;
  };

  // The slot of the partition when the owner was told that this broker leads it in `epoch`.
  [[nodiscard]] std::optional<Slot> led_in(const Env& env, PartitionRef ref,
                                           LeaderEpoch epoch) const;
  void gain(Slot slot, const Partition& partition);
  void lose(Env& env, Slot slot);
  // Answers all reads with NOT_LEADER_OR_FOLLOWER.
  void end_reads(Env& env, Slot slot, Led& led);
  // Looks at the log for the read. False when it has to wait for the disk.
  bool look(Env& env, Slot slot, const Led& led, Read& read);
  void answer(const Led& led, const Read& read, std::vector<protocol::Batch> batches);
  void refuse(PartitionRef ref, LeaderEpoch epoch, Offset from, protocol::ErrorCode error);

  std::map<Slot, Led> led_;
  bool stopped_ = false;
  Ring<Event> events_;
};

}  // namespace logarium::replica
