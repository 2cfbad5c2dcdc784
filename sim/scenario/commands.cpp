#include "sim/scenario/commands.hpp"

#include <algorithm>
#include <utility>

namespace logarium::scenario {

std::optional<CommandId> Commands::give(world::World& world, CommandRef command, Asked asked) {
  if (given_ >= kPerRunMax) return std::nullopt;
  const CommandId id(workload::kFirstOwnerCommand + given_++);
  if (!world.command(asked.node, id, std::move(command))) return std::nullopt;
  asked.at = world.now();
  open_.emplace(id, std::move(asked));
  return id;
}

bool Commands::any_of(std::size_t fault) const {
  return any_of([fault](std::size_t other) { return other == fault; });
}

bool Commands::any_of(const std::function<bool(std::size_t)>& test) const {
  return std::ranges::any_of(open_, [&test](const auto& one) { return test(one.second.fault); });
}

std::optional<Commands::Asked> Commands::take_deferred() {
  const auto due = std::find_if(deferred_.begin(), deferred_.end(),
                                [this](const Asked& one) { return !any_of(one.fault); });
  if (due == deferred_.end()) return std::nullopt;
  Asked asked = std::move(*due);
  deferred_.erase(due);
  return asked;
}

std::vector<Commands::Answered> Commands::take_answers(const world::EventView& event) {
  std::vector<Answered> out;
  for (const logarium::Action& action : event.effects->actions) {
    const auto* answer = std::get_if<Answer>(&action);
    if (answer == nullptr) continue;
    if (auto open = open_.extract(answer->command)) {
      out.push_back({open.key(), std::move(open.mapped()), answer->result});
    }
  }
  return out;
}

void Commands::process_ended(world::NodeIndex node) {
  std::erase_if(open_, [node](const auto& one) { return one.second.node == node; });
}

}  // namespace logarium::scenario
