#pragma once
// Changes to the members of consumer groups.

#include <algorithm>
#include <string>
#include <vector>

#include "sim/scenario/faults/process.hpp"

namespace logarium::scenario::faults {

struct Join final : Described<Join, FaultType> {
  static constexpr auto kDescriptor = Descriptor(
      "join", "group", "Starts members of a group: first those that left it, then new ones.",
      {Layer::kMember, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string group;
  Number members = Number::constant(1);

  void fields(Visitor& v) override {
    v.text(
        {"group", "The group; new members copy the first client that names it.", Need::kRequired},
        group, TextKind::kName);
    v.number({"members", "Number of members."}, members, {Unit::kCount, 1, kJoiningMax});
  }
  void validate(const Validation& check) const override {
    check.names.group(group, check.path("group"), check.findings);
  }
  bool aim(Injection& in) const override {
    const auto all = in.situation.roster.members.find(group);
    if (all == in.situation.roster.members.end()) return false;
    std::vector<NodeIndex>& away = in.hit.nodes = all->second;
    std::erase_if(away, [&in](NodeIndex node) {
      const bool gone =
          in.backend.state(node) == world::ProcessState::kDown || in.backend.is_stopping(node);
      return !gone || !(in.situation.away.contains(node) || in.situation.on_leave.contains(node));
    });
    std::stable_partition(away.begin(), away.end(),
                          [&in](NodeIndex node) { return in.backend.has_run(node); });
    away.resize(std::min(away.size(), static_cast<std::size_t>(members.value())));
    return !away.empty();
  }
  bool apply(Injection& in) const override {
    for (const NodeIndex node : in.hit.nodes) in.backend.start_when_stopped(node);
    in.schedule.bring_back(in.hit.nodes);
    return true;
  }
};

inline void require_members(const FaultType& fault, const Validation& check) {
  for (std::size_t i = 0; i < fault.target.size(); ++i) {
    const ParsedTarget parsed = parse_target(fault.target[i]);
    if (!parsed.target || check.names.names_members(*parsed.target)) continue;
    check.refuse(Validation::item("target", i),
                 "this must name members of a consumer group, such as \"members(billing)[0]\"");
  }
}

struct Leave final : Described<Leave, GracefulStop> {
  static constexpr auto kDescriptor = Descriptor(
      "leave", "target",
      "Members leave their group gracefully and stop; the end of chaos does not restart them.",
      {Layer::kMember, Span::kDowntime, Harm::kNone, Fires::kWhenInjected});
  void validate(const Validation& check) const override { require_members(*this, check); }
  bool apply(Injection& in) const override {
    const bool any = GracefulStop::apply(in);
    in.schedule.send_away(in.hit.nodes);
    return any;
  }
  void undo(Injection& in) const override {
    GracefulStop::undo(in);
    for (const NodeIndex node : in.hit.nodes) {
      const auto left_again = [](const Schedule::Active& other) {
        return other.later && &other.fault->descriptor() == &kDescriptor;
      };
      if (std::ranges::none_of(in.schedule.others(node), left_again))
        in.schedule.bring_back({node});
    }
  }
};

struct Subscribe final : Described<Subscribe> {
  static constexpr auto kDescriptor =
      Descriptor("subscribe", "", "Changes the subscription of group members.",
                 {Layer::kMember, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::vector<std::string> topics;

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    v.texts({"topics", "The complete new subscription.", Need::kRequired}, topics,
            TextKind::kTopic);
  }
  void validate(const Validation& check) const override { require_members(*this, check); }
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::subscribe, topics); }
};

}  // namespace logarium::scenario::faults
