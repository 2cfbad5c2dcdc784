#include "sim/scenario/commands.hpp"

#include <algorithm>
#include <utility>

namespace logarium::scenario {

std::optional<CommandId> Commands::give(world::World& world, CommandRef command, Asked asked) {
  if (given_ >= kPerRunMax) return std::nullopt;
  const CommandId id(workload::kFirstOwnerCommand + given_++);
  const bool now = in(asked.queue).empty();
  if (now && !world.command(asked.node, id, command)) return std::nullopt;
  asked.at = world.now();
  open_.emplace(id, Open{std::move(asked), std::move(command), now});
  return id;
}

void Commands::send_next(world::World& world, const std::string& queue) {
  for (auto one = open_.begin(); one != open_.end();) {
    auto& [asked, command, sent] = one->second;
    if (asked.queue != queue) {
      ++one;
    } else if (std::exchange(sent, true) || world.command(asked.node, one->first, command)) {
      return;
    } else {
      one = open_.erase(one);
    }
  }
}

std::set<std::size_t> Commands::faults() const {
  std::set<std::size_t> out;
  for (const auto& [id, open] : open_) out.insert(open.asked.fault);
  return out;
}

std::vector<CommandRef> Commands::in(const std::string& queue) const {
  std::vector<CommandRef> out;
  if (queue.empty()) return out;
  for (const auto& [id, one] : open_) {
    if (one.asked.queue == queue) out.push_back(one.command);
  }
  return out;
}

std::vector<Commands::Answered> Commands::take_answers(const world::EventView& event) {
  std::vector<Answered> out;
  for (const logarium::Action& action : event.effects->actions) {
    const auto* answer = std::get_if<Answer>(&action);
    if (answer == nullptr) continue;
    auto done = open_.extract(answer->command);
    if (!done) continue;
    const Asked& asked = done.mapped().asked;
    for (auto& [id, other] : open_) {
      if (!other.sent && other.asked.fault == asked.fault && other.asked.at == asked.at)
        other.asked.at = event.time;
    }
    out.push_back({done.key(), asked, answer->result});
  }
  return out;
}

void Commands::process_ended(world::NodeIndex node) {
  std::erase_if(open_, [node](const auto& one) { return one.second.asked.node == node; });
}

}  // namespace logarium::scenario
