#pragma once
// Cluster changes: what the cluster of a run did, told so that runs of different seeds can be
// compared: who is the active controller, leaders and ISRs, truncations, brokers that come and go,
// rebalances of consumer groups, faults. Each subject has a history of its own, so it does not
// matter which of two partitions was a microsecond earlier.
//
// With different seeds replicas are compared by their place in the assignment, since each seed
// places them on other brokers.

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/committed.hpp"
#include "sim/explore/event_stream.hpp"
#include "sim/explore/fault_words.hpp"

namespace logarium::explore {

struct ClusterChange {
  std::string subject;  // "orders-0", "active controller", "broker-1"
  std::string key;      // equal for equal changes of two runs
  std::string text;     // "leader 2, ISR {2,3}"
  std::uint64_t event = 0;
  Instant time;
};

// Whether nodes are compared by their names. Where seeds differ, another broker may lead, and
// another controller is elected.
enum class NodesBy : std::uint8_t { kName, kKind };

// Tells the changes of one run.
class ChangeTeller {
 public:
  // `groups`: names of consumer groups. REQUIRES: `run` outlives the teller.
  ChangeTeller(const EventStream& run, std::map<GroupRef, std::string> groups, NodesBy by)
      : run_(run), groups_(std::move(groups)), by_(by) {}

  // Appends what the run's current event changed.
  void tell(std::vector<ClusterChange>& out);
  // For each partition that exists, as its leaders last reported it.
  [[nodiscard]] std::map<std::string, std::int64_t> high_watermarks() const;
  // The replicas of each partition in the order of its assignment.
  [[nodiscard]] std::map<PartitionRef, std::vector<NodeId>> assignments() const;

 private:
  struct Teller;
  struct Partition : cluster::Partition {
    std::string last;  // key of the last change; empty once it is deleted
    Offset high_watermark;
  };
  [[nodiscard]] std::string name(PartitionRef partition) const;
  [[nodiscard]] std::string who(std::uint32_t node) const;

  const EventStream& run_;
  std::map<GroupRef, std::string> groups_;
  NodesBy by_;
  std::map<PartitionRef, Partition> partitions_;
  cluster::Controllers controllers_;
  std::map<NodeId, bool> live_;                             // in ZooKeeper mode
  std::pair<Instant, std::int32_t> last_fault_{kNever, 0};  // when, and its number
  FaultNodes struck_;                                       // by that one, as far as it is told
};

// Where the histories of one subject part.
struct SubjectDifference {
  static constexpr std::size_t kShownMax = 3;

  std::string subject;
  std::uint64_t same = 0;                // changes that both have before
  std::vector<ClusterChange> a, b;       // the next ones, at most kShownMax
  std::uint64_t more_a = 0, more_b = 0;  // further ones
  // Of the earlier of the two.
  [[nodiscard]] Instant time() const;
};

// Compares the changes of two runs as they come. It keeps those that the other run has not made
// yet.
class ChangeComparison {
 public:
  // Of one subject. A run that is that far ahead does something else.
  static constexpr std::size_t kAheadMax = 1000;

  void add_a(const ClusterChange& change) { add(change, 0); }
  void add_b(const ClusterChange& change) { add(change, 1); }
  // What one run alone did is a difference now. REQUIRES: once, after all changes.
  void finish();
  // By time. REQUIRES: finish().
  [[nodiscard]] std::vector<SubjectDifference> differences() const;
  // Changes that both runs made, and subjects that have the same history.
  [[nodiscard]] std::uint64_t same_changes() const;
  [[nodiscard]] std::uint64_t same_subjects() const;

 private:
  struct History {
    std::uint64_t same = 0;
    std::deque<ClusterChange> ahead;  // of one run, in order
    std::size_t ahead_side = 0;
    bool parted = false;
    SubjectDifference difference;
  };
  void add(const ClusterChange& change, std::size_t side);
  static void part(History& history);
  static void put(History& history, const ClusterChange& change, std::size_t side);

  std::map<std::string, History> histories_;
};

}  // namespace logarium::explore
