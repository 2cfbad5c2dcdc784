#pragma once
// Commands: what faults have asked of nodes (the admin client, or servers) and is not answered yet.
//
// The admin client retries a request, so it may take effect after a later one. Commands whose order
// matters therefore share a queue: each is sent when the one before it has been answered.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/world/world.hpp"

namespace logarium::scenario {

class Commands {
 public:
  struct Asked {
    std::size_t fault = 0;  // index into the plan's faults
    world::NodeIndex node;
    std::string queue;  // empty: it is sent at once
    Instant at = {};    // set by give(); for a fault's second command, the answer to its first
  };
  struct Answered {
    CommandId id;
    Asked asked;
    CommandResultRef result;
  };

  // Empty when the node does not run, or a run has given too many.
  [[nodiscard]] std::optional<CommandId> give(world::World& world, CommandRef command, Asked asked);
  // Sends the first command of the queue, unless it has been sent. Call it after an answer.
  void send_next(world::World& world, const std::string& queue);
  [[nodiscard]] bool empty() const { return open_.empty(); }
  // The faults that have asked.
  [[nodiscard]] std::set<std::size_t> faults() const;
  // The oldest first.
  [[nodiscard]] std::vector<CommandRef> in(const std::string& queue) const;
  // Those that the event answers.
  [[nodiscard]] std::vector<Answered> take_answers(const world::EventView& event);
  void process_ended(world::NodeIndex node);

 private:
  static constexpr std::uint64_t kPerRunMax = 1'000'000;
  struct Open {
    Asked asked;
    CommandRef command;
    bool sent = false;
  };

  std::map<CommandId, Open> open_;
  std::uint64_t given_ = 0;
};

}  // namespace logarium::scenario
