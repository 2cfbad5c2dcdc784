#pragma once
// MetadataWatch: the notes that the active controller would write, from polling every broker.
//
// A broker's metadata may be old, and has no version that would show it. So a state counts when its
// leader epoch is higher, when a broker has just changed to it, or when all brokers agree on it.

#include <map>
#include <set>
#include <vector>

#include "sim/kafka/controller_watch.hpp"
#include "sim/kafka/poller.hpp"
#include "sim/kafka/replicas.hpp"

namespace logarium::protocol {
struct MetadataResponse;
}

namespace logarium::kafka {

class MetadataWatch {
 public:
  struct Parts {
    run::Run& run;
    Poller& poller;
    Topics& topics;
    Replicas& replicas;
    ControllerWatch& controllers;
  };
  // REQUIRES: the parts outlive it. Its functions are called between events.
  explicit MetadataWatch(Parts parts) : parts_(parts) {}

  void poll();
  // A client learns of no topic and no leader before the run does.
  void on_answered(const Exchange& exchange);
  // Its process has ended.
  void forget(NodeIndex server);

 private:
  struct View {
    std::set<std::int32_t> brokers;
    std::int32_t controller = -1;  // meaningful in ZooKeeper mode
    std::map<PartitionRef, Placement> partitions;
  };
  struct Known {
    Placement placement;
    std::vector<std::int32_t> elr;
    std::int32_t last_leader = -1;
    PartitionEpoch changes{-1};
  };

  [[nodiscard]] View view_of(const protocol::MetadataResponse& response);
  void see(NodeIndex broker, const protocol::MetadataResponse& response);
  void see_changes(const View& before, const View& now);
  void see_newer(const View& view);
  void see_agreement();
  void set_fenced(std::int32_t broker, bool fenced);
  void commit(PartitionRef ref, const Placement& placement);
  [[nodiscard]] note::ElectionKind election(PartitionRef ref, const Known& known,
                                            const Placement& placement) const;
  void add_committed(PartitionRef ref, Known& known, note::ElectionKind election);
  void remove_topic(Uuid topic);
  void ask_eligible(NodeIndex broker);
  void ask_configs(NodeIndex broker);
  void see_altered_configs(const Exchange& exchange);
  void see_config(NodeIndex broker, const std::string& topic, const std::string& name,
                  const std::string& value);
  void flush();

  Parts parts_;
  std::map<NodeIndex, View> views_;  // of running brokers
  std::map<PartitionRef, Known> known_;
  std::set<std::int32_t> unfenced_;
  std::set<Uuid> deleted_, announced_;
  std::vector<Note> notes_;  // of the controller, not told yet
  Instant configs_due_{0};
};

}  // namespace logarium::kafka
