#pragma once
// Rebalances of one consumer group, as its coordinator's notes tell them: when each began and why,
// who was waited for, and when all members had their assignments. A fold of notes; whether a broker
// may speak for the group is for the caller to know.

#include <cstdint>
#include <vector>

#include "engine/base/note.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/time.hpp"

namespace logarium::run {

struct RebalanceReason {
  Instant at;
  std::uint64_t event = 0;
  note::RebalanceReason reason = note::RebalanceReason::kMemberJoined;
  MemberRef member;  // whom it is about; 0: the group as a whole
  Generation ends;   // that was the group's until then
};

// From the first reason until the group is stable at its coordinator. What else comes up meanwhile
// is a further reason of the same rebalance.
struct Rebalance {
  // kDropped: a new coordinator has loaded the group as stable, and nobody has asked it again.
  enum class End : std::uint8_t { kGoesOn, kStable, kNobodyLeft, kDropped };
  Instant began;
  std::uint64_t first = 0;               // event
  std::vector<RebalanceReason> reasons;  // the first kReasonsMax
  std::uint32_t more_reasons = 0;        // beyond those
  End end = End::kGoesOn;
  Instant ended;              // unless it goes on
  std::uint64_t last = 0;     // event, unless it goes on
  Generation generation{-1};  // that began with it; -1: none yet
  std::int32_t members = 0;   // that have their assignments
  MemberRef slowest;          // whom all others waited for longest; 0: nobody, or unknown
  Duration waited;            // for `slowest` alone
  std::uint32_t moved = 0;    // partitions that went to another member
};

class Rebalances {
 public:
  static constexpr std::size_t kReasonsMax = 20;
  struct At {
    std::uint64_t event = 0;
    Instant time;
  };
  void apply(const At& at, const note::RebalanceStarted& n);
  void apply(const At& at, const note::RebalanceCompleted& n);
  // Of the states only those that end a rebalance matter.
  void apply(const At& at, const note::GroupStateChanged& n);

  [[nodiscard]] const std::vector<Rebalance>& all() const { return all_; }
  // The rebalance by which a member got a partition; null: none. Members may hear of an assignment
  // when the next rebalance has begun already; or before the rebalance is completed, where they get
  // it one by one.
  [[nodiscard]] Rebalance* that_gave(Generation generation);
  // How often a coordinator has reported the end of one that was over.
  [[nodiscard]] std::int64_t repeated() const { return repeated_; }

 private:
  Rebalance& under_way(const At& began);

  std::vector<Rebalance> all_;  // in order
  std::int64_t repeated_ = 0;
};

// Whether the reason takes the member out of its group.
[[nodiscard]] bool puts_out(note::RebalanceReason reason);

}  // namespace logarium::run
