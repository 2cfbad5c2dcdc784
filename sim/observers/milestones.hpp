#pragma once
// Milestones: what the cluster did after it was ready, in the few events that an operator would
// look for. Changes of internal topics are left out: 50 partitions of one follow every broker.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/observers/failover_log.hpp"
#include "sim/observers/scene.hpp"

namespace logarium::run {

class Milestones {
 public:
  static constexpr std::size_t kEntriesMax = 1000;
  struct Entry {
    enum class Kind : std::uint8_t {
      kFenced,
      kUnfenced,
      kController,
      kResigned,
      kLeads,
      kLeadsUnclean,
      kLeaderless,
      kLeftIsr,
      kJoinedIsr,
      kExited,
      kOffsetsExpired,
      kReassigned,
    };
    Instant at;
    Kind kind = Kind::kFenced;
    std::optional<NodeIndex> node = {};
    std::set<PartitionRef> partitions = {};
    bool silent = false;      // of kFenced: its session has timed out
    std::string detail = {};  // of kExited: the reason; of kOffsetsExpired: the group
  };

  void on_event(const Scene& scene, const world::EventView& event);
  [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }
  // Beyond kEntriesMax.
  [[nodiscard]] std::uint64_t left_out() const { return left_out_; }
  // The same changes, complete and as data.
  [[nodiscard]] const FailoverLog& failovers() const { return failovers_; }

 private:
  struct Before {
    bool known = false;
    std::optional<NodeId> leader;
    std::vector<NodeId> isr;
  };
  void changed(const Scene& scene, const checkers::PartitionState& partition, bool unclean);
  void add_endings(const Scene& scene, const world::EventView& event, const Note& note);
  void follow_controller(const Scene& scene, const world::EventView& event, const Note& note);
  void add(const Scene& scene, Entry entry);

  std::vector<Entry> entries_;
  std::vector<Before> partitions_;       // by PartitionState::index
  std::vector<bool> fenced_;             // by node
  std::set<NodeId> expired_early_;       // by a command, and not fenced yet
  std::optional<NodeIndex> controller_;  // the last to become active, until it resigns
  std::uint64_t left_out_ = 0;
  FailoverLog failovers_;
};

}  // namespace logarium::run
