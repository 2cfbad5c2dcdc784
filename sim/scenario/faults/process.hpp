#pragma once
// Faults of processes and their machines.

#include "sim/scenario/faults/described.hpp"

namespace logarium::scenario::faults {

// For undo(): whether a later fault with an end of its own keeps the process down.
inline bool stays_down(Injection& in, NodeIndex node) {
  return in.schedule.continued_by([node](const Schedule::Active& other) {
    return other.later && other.ends && other.fault.descriptor().span == Span::kDowntime &&
           std::ranges::count(other.hit.nodes, node) > 0;
  }) != nullptr;
}

// Its process starts again when the fault ends.
struct ProcessDeath : NodeFault {
  void undo(Injection& in) const override {
    for (const NodeIndex node : in.hit.nodes) {
      if (!stays_down(in, node)) in.backend.start(node);
    }
  }
};

struct Crash final : Described<Crash, ProcessDeath> {
  static constexpr auto kDescriptor =
      Descriptor("crash", "target", "Kills the process; the machine and its page cache survive.",
                 {Layer::kProcess, Span::kDowntime, Harm::kUncleanStop, Fires::kWhenInjected});
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::crash); }
};

struct PowerLoss final : Described<PowerLoss, ProcessDeath> {
  static constexpr auto kDescriptor =
      Descriptor("power loss", "target",
                 "Powers the machine off; data that is not synced or written back is lost or torn.",
                 {Layer::kProcess, Span::kDowntime, Harm::kUnsyncedData, Fires::kWhenInjected});
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::power_off); }
};

struct Wipe final : Described<Wipe, ProcessDeath> {
  static constexpr auto kDescriptor =
      Descriptor("wipe", "target", "Kills the process and erases its disk.",
                 {Layer::kProcess, Span::kDowntime, Harm::kAllData, Fires::kWhenInjected});
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::wipe); }
};

struct Restart final : Described<Restart> {
  static constexpr auto kDescriptor =
      Descriptor("restart", "target",
                 "Starts a process that is down; a running one is shut down gracefully first.",
                 {Layer::kProcess, Span::kRecorded, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override {
    const bool any = in.for_each_node([&in](NodeIndex node) {
      const bool runs = in.backend.state(node) == world::ProcessState::kUp;
      return runs ? in.backend.restart(node) : in.backend.start(node);
    });
    in.schedule.bring_back(in.hit.nodes);
    return any;
  }
};

// The shutdown may take longer than the fault.
struct GracefulStop : NodeFault {
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::stop); }
  void undo(Injection& in) const override {
    for (const NodeIndex node : in.hit.nodes) {
      if (!stays_down(in, node)) in.backend.start_when_stopped(node);
    }
  }
};

struct Stop final : Described<Stop, GracefulStop> {
  static constexpr auto kDescriptor = Descriptor(
      "stop", "target", "Starts a controlled shutdown (SIGTERM); `for` counts from that signal.",
      {Layer::kProcess, Span::kDowntime, Harm::kNone, Fires::kWhenInjected});
};

struct Pause final : Described<Pause> {
  static constexpr auto kDescriptor =
      Descriptor("pause", "target", "Suspends the process (SIGSTOP).",
                 {Layer::kProcess, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::pause); }
  void undo(Injection& in) const override {
    for (const NodeIndex node : in.hit.nodes) {
      // An earlier pause has been resumed, or this one would not have applied.
      const auto paused_again = [node](const Schedule::Active& other) {
        return other.later && &other.fault.descriptor() == &kDescriptor &&
               std::ranges::count(other.hit.nodes, node) > 0;
      };
      if (in.schedule.continued_by(paused_again) == nullptr) in.backend.resume(node);
    }
  }
};

struct Resume final : Described<Resume> {
  static constexpr auto kDescriptor =
      Descriptor("resume", "target", "Resumes a paused process.",
                 {Layer::kProcess, Span::kRecorded, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::resume); }
};

struct SlowNode final : Described<SlowNode> {
  static constexpr auto kDescriptor =
      Descriptor("slow node", "target", "Multiplies the processing time of each input by a factor.",
                 {Layer::kProcess, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  Number factor = Number::constant(10);

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    factor_key(v, factor);
  }
  bool apply(Injection& in) const override {
    return in.for_each_node(&Backend::slow, factor.value());
  }
  void undo(Injection& in) const override {
    for (const NodeIndex node : in.hit.nodes) {
      if (const auto* other = other_on<SlowNode>(in, node)) {
        in.backend.slow(node, other->factor.value());
      } else {
        in.backend.restore_speed(node);
      }
    }
  }
};

}  // namespace logarium::scenario::faults
