#pragma once
// Commands: what faults have asked of nodes (the admin client, or servers) and is not answered yet.

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "sim/world/world.hpp"

namespace logarium::scenario {

class Commands {
 public:
  struct Asked {
    std::size_t fault = 0;  // index into the plan's faults
    world::NodeIndex node;
    CommandRef then;  // for the same node, once this is answered; null: nothing
    Instant at = {};  // set by give()
  };
  struct Answered {
    CommandId id;
    Asked asked;
    CommandResultRef result;
  };

  // Empty when the node does not run, or a run has given too many.
  [[nodiscard]] std::optional<CommandId> give(world::World& world, CommandRef command, Asked asked);
  // Queues `asked.then` behind the open commands of its fault.
  void defer(Asked asked) { deferred_.push_back(std::move(asked)); }
  // The oldest deferred command whose fault has no open one.
  [[nodiscard]] std::optional<Asked> take_deferred();
  [[nodiscard]] bool any_deferred() const { return !deferred_.empty(); }
  [[nodiscard]] bool empty() const { return open_.empty(); }
  [[nodiscard]] bool any_of(std::size_t fault) const;
  // The same of the faults that pass the test.
  [[nodiscard]] bool any_of(const std::function<bool(std::size_t)>& test) const;
  // Those that the event answers.
  [[nodiscard]] std::vector<Answered> take_answers(const world::EventView& event);
  void process_ended(world::NodeIndex node);

 private:
  static constexpr std::uint64_t kPerRunMax = 1'000'000;

  std::map<CommandId, Asked> open_;
  std::vector<Asked> deferred_;
  std::uint64_t given_ = 0;
};

}  // namespace logarium::scenario
