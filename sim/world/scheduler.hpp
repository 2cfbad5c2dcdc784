#pragma once
// Scheduler: what will happen, ordered by (time, sequence number) and nothing else. Two heaps: one
// of small keys over a slab for everything that happens once, and an indexed one with at most one
// wake-up per node, which is moved in O(log n) when the node's deadline changes.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "engine/base/input.hpp"
#include "engine/base/time.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

enum class PendingKind : std::uint8_t {
  kInput,          // an input for one incarnation of a node
  kConnect,        // a connection request reaches its target
  kConnected,      // the target's consent reaches the connecting end
  kConnectFailed,  // the connecting end gives up
  kMessage,        // a message reaches the end `side`
  kClose,          // the news that the peer closed or reset reaches the end `side`
  kRetransmit,     // the direction towards `side` tries again
  kKeepalive,      // the keepalive timer of the end `side` fires
  kTransmitted,    // a link with a bandwidth limit has sent a part of a message
  kWindowOpened,   // an acknowledgement reaches a sender that waits for it
  kDisk,           // the oldest operation of a node's disk is done
  kDrain,          // a node that was slow or paused takes the next waiting input
};

struct Pending {
  PendingKind kind = PendingKind::kInput;
  std::uint8_t side = 0;
  std::uint8_t retries = 0;  // of a SYN, a FIN or a keepalive probe
  std::uint32_t node = 0;
  std::uint32_t incarnation = 0;
  std::uint32_t connection = 0;
  std::uint32_t generation = 0;  // of the connection, of the drain; a disk's ticket
  std::uint64_t hash = 0;        // of the message; with kTransmitted, the link
  Origin origin;                 // of the message
  Input input;
};

// Slab: things that will happen, each at a place that does not move while others come and go.
class Slab {
 public:
  Slab() = default;
  Slab(const Slab& other) { *this = other; }
  Slab& operator=(const Slab& other);
  Slab(Slab&&) noexcept = default;
  Slab& operator=(Slab&&) noexcept = default;
  ~Slab() = default;

  // A free place, with whatever an earlier thing left there.
  [[nodiscard]] std::uint32_t take();
  // Lets go of what the thing held. REQUIRES: the place is taken.
  void release(std::uint32_t slot) {
    (*this)[slot].input.emplace<Wake>();
    free_.push_back(slot);
  }
  [[nodiscard]] Pending& operator[](std::uint32_t slot) {
    return chunks_[slot / kChunk][slot % kChunk];
  }

 private:
  static constexpr std::uint32_t kChunk = 32;
  std::vector<std::unique_ptr<Pending[]>> chunks_;
  std::vector<std::uint32_t> free_;
};

class Scheduler {
 public:
  // Where the next thing to happen comes from.
  struct Due {
    Instant time = kNever;
    bool wake = false;
    std::uint32_t which = 0;  // slab slot, or node
  };

  // Adds a thing to happen and returns it to be filled in.
  Pending& push(Instant when);
  // What names the next thing that is pushed, for move().
  [[nodiscard]] std::uint64_t next_number() const { return sequence_; }
  struct Move {
    std::uint64_t number = 0;
    Instant when;
  };
  // Gives things another time; those of one time stay in the order in which they were pushed. What
  // has happened already is left out. Takes time in the size of all that is pending.
  void move(std::vector<Move> moves);
  // The earliest; time is kNever when there is nothing. Removes nothing.
  [[nodiscard]] Due next() const {
    const bool wake = !wake_heap_.empty() && (heap_.empty() || before(wake_heap_[0], heap_[0]));
    if (!wake && heap_.empty()) return {};
    const Key& top = wake ? wake_heap_[0] : heap_[0];
    return {top.time, wake, static_cast<std::uint32_t>(top.order & kSlotMask)};
  }
  // Its time.
  [[nodiscard]] Instant next_time() const {
    const Instant once = heap_.empty() ? kNever : heap_[0].time;
    return wake_heap_.empty() ? once : std::min(once, wake_heap_[0].time);
  }
  // Takes the due thing out of the order; it stays where it is until release(). REQUIRES: due is
  // next() and not a wake-up.
  [[nodiscard]] Pending& take(const Due& due);
  // What take() returned is over.
  void release(const Due& due) { slab_.release(due.which); }

  // Sets, moves or (kNever) removes the node's wake-up. The same time again keeps its place.
  void set_wake(std::uint32_t node, Instant when) {
    if (wakes_[node].time != when) move_wake(node, when);
  }
  [[nodiscard]] Instant wake(std::uint32_t node) const { return wakes_[node].time; }
  void add_node();

  [[nodiscard]] std::size_t size() const { return heap_.size() + wake_heap_.size(); }

 private:
  static constexpr unsigned kSlotBits = 24;  // of a key: 16 million pending, 2^40 sequence numbers
  static constexpr std::uint64_t kSlotMask = (1ULL << kSlotBits) - 1;

  struct Key {
    Instant time;
    std::uint64_t order = 0;  // sequence number above, slab slot or node below
  };
  struct NodeWake {
    Instant time = kNever;
    std::uint32_t heap_index = 0;  // unless the time is kNever
  };

  // Needs no branch. Unsigned, so that kNever does not overflow; no time is negative.
  [[nodiscard]] static bool before(const Key& a, const Key& b) {
    return static_cast<std::uint64_t>(a.time.ns) <
           static_cast<std::uint64_t>(b.time.ns) + (a.order < b.order ? 1U : 0U);
  }
  // Both put `key` in the place of the key at `at`; the first requires that it is not later.
  template <class Placed>
  static void sift_up(Key* heap, std::size_t at, Key key, const Placed& placed);
  template <class Placed>
  static void replace(std::vector<Key>& keys, std::size_t at, Key key, const Placed& placed);
  void move_wake(std::uint32_t node, Instant when);

  std::vector<Key> heap_;
  Slab slab_;
  std::vector<Key> wake_heap_;
  std::vector<NodeWake> wakes_;  // by node
  std::uint64_t sequence_ = 1;
};

}  // namespace logarium::world
