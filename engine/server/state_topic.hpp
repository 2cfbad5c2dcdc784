#pragma once
// StateTopic: the internal topic in which a coordinator keeps its state, and the carrying between
// the two. What the replica manager says of the topic goes in; answers, appends and reads come out.
// What an event asks for is done before the coordinator hears anything else, so each decision sees
// the records of those before it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "engine/coordinator/call.hpp"
#include "engine/replica/manager.hpp"
#include "engine/rpc/outbound.hpp"
#include "engine/server/auto_topics.hpp"

namespace logarium::server {

// What a coordinator's carrier may use during one step.
struct Surroundings {
  rpc::Port& port;
  replica::Manager& replicas;
};

[[nodiscard]] coordinator::Call call_of(const rpc::Request& request);

class StateTopic {
 public:
  // How the topic is made.
  struct Making {
    std::string name;
    std::int32_t partitions = 0;
    std::int16_t replication_factor = 0;
    Properties configs;
  };
  // Without `needs_min_isr` a write is appended under min ISR, and committed when the ISR has
  // grown.
  explicit StateTopic(Making making, bool needs_min_isr = true)
      : making_(std::move(making)), needs_min_isr_(needs_min_isr) {}

  // Has the topic created if there is none.
  void provide(rpc::Port& port, AutoTopics& topics) const;
  void metadata_applied(const metadata::Image& image);
  [[nodiscard]] bool leads(PartitionRef partition) const;
  // REQUIRES: this broker leads it.
  [[nodiscard]] PartitionRef ref(PartitionIndex partition) const {
    return {leading_.at(partition), partition};
  }

  // Tells the coordinator of leadership, commits and reads in this topic; passes over all else.
  template <class Coordinator>
  void take(const Surroundings& with, Coordinator& coordinator, const replica::Event& event) {
    StepContext& step = with.port.step;
    if (const auto* gained = std::get_if<replica::LeadershipGained>(&event)) {
      if (id_ != gained->partition.topic) return;
      leading_[gained->partition.partition] = gained->partition.topic;
      coordinator.leadership_gained(step, gained->partition, gained->epoch);
    } else if (const auto* lost = std::get_if<replica::LeadershipLost>(&event)) {
      // The topic may have been deleted and made again meanwhile, under another id.
      if (!leads(lost->partition)) return;
      coordinator.leadership_lost(step, lost->partition.partition);
      leading_.erase(lost->partition.partition);
    } else if (const auto* committed = std::get_if<replica::CommittedTo>(&event)) {
      if (!leads(committed->partition)) return;
      coordinator.committed_to(step, committed->partition.partition, committed->end);
    } else if (const auto* read = std::get_if<replica::LocalRead>(&event)) {
      if (!leads(read->partition)) return;
      coordinator.loaded(step, {read->partition.partition, read->epoch, read->batches, read->next,
                                read->log_end, read->error});
    }
    carry(with, coordinator);
  }

  // Does what the coordinator's events say. `guard` goes with its appends.
  template <class Coordinator>
  void carry(const Surroundings& with, Coordinator& coordinator,
             std::optional<log::Guard> guard = std::nullopt) const {
    while (auto event = coordinator.next_event()) {
      if (const auto outcome = perform(with, *event, guard))
        coordinator.appended(with.port.step, *outcome);
    }
  }

  void describe(StateVisitor& v) const;

 private:
  // Only an Append has a result.
  std::optional<coordinator::Appended> perform(const Surroundings& with, coordinator::Event& event,
                                               std::optional<log::Guard> guard) const;

  Making making_;
  bool needs_min_isr_;
  std::optional<Uuid> id_;
  // Partitions that this broker leads, under the id that the topic had when that began.
  std::map<PartitionIndex, Uuid> leading_;
};

}  // namespace logarium::server
