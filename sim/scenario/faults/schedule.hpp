#pragma once
// Faults that end other faults.

#include <string>

#include "sim/scenario/faults/described.hpp"

namespace logarium::scenario::faults {

struct End final : Described<End, FaultType> {
  static constexpr auto kDescriptor =
      Descriptor("end", "fault", "Ends the active fault with this label.",
                 {Layer::kSchedule, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  std::string label;

  void fields(Visitor& v) override {
    v.text({"fault", "The label.", Need::kRequired}, label, TextKind::kLabel);
  }
  bool apply(Injection& in) const override {
    in.hit.why_not = Idle::kNothingToEnd;
    return in.schedule.end_labelled(label);
  }
};

struct Heal final : Described<Heal> {
  static constexpr auto kDescriptor =
      Descriptor("heal", "target", "Ends the faults on these nodes and starts those that are down.",
                 {Layer::kSchedule, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override {
    if (!in.hit.nodes.empty()) in.hit.why_not = Idle::kNothingToEnd;
    bool any = in.schedule.end_at(in.hit.nodes);
    std::erase_if(in.hit.nodes, [&in](NodeIndex node) { return in.schedule.comes_later(node); });
    for (const NodeIndex node : in.hit.nodes) {
      if (in.backend.state(node) != world::ProcessState::kUp) any = in.backend.start(node) || any;
    }
    in.schedule.bring_back(in.hit.nodes);
    return any;
  }
};

}  // namespace logarium::scenario::faults
