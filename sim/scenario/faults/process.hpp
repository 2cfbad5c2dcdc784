#pragma once
// Faults of processes and their machines.

#include "sim/scenario/faults/described.hpp"

#include <algorithm>

namespace logarium::scenario::faults {

// For undo(): whether the process has not run since, and no later fault keeps it down. Only one
// with an end of its own does, so that a wipe leaves the restart to the crash before it.
inline bool is_to_start(const Injection& in, NodeIndex node) {
  const auto then = in.hit.incarnations.find(node);
  if (then != in.hit.incarnations.end() && then->second != in.backend.incarnation(node))
    return false;
  return std::ranges::none_of(in.schedule.others(node), [](const Schedule::Active& other) {
    return other.later && other.ends && other.fault->descriptor().span == Span::kDowntime;
  });
}

// Its process starts again when the fault ends.
struct ProcessDeath : NodeFault {
  void undo(Injection& in) const override {
    for (const NodeIndex node : in.hit.nodes) {
      if (is_to_start(in, node) && !in.schedule.comes_later(node)) in.backend.start(node);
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
                 {Layer::kProcess, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override {
    const bool any = in.for_each_node([&in](NodeIndex node) {
      const bool runs = in.backend.state(node) == world::ProcessState::kUp;
      return runs ? in.backend.restart(node)
                  : !in.schedule.comes_later(node) && in.backend.start(node);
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
      if (is_to_start(in, node)) in.backend.start_when_stopped(node);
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
      const auto paused_again = [](const Schedule::Active& other) {
        return other.later && &other.fault->descriptor() == &kDescriptor;
      };
      if (std::ranges::none_of(in.schedule.others(node), paused_again)) in.backend.resume(node);
    }
  }
};

struct Resume final : Described<Resume> {
  static constexpr auto kDescriptor =
      Descriptor("resume", "target", "Resumes a paused process.",
                 {Layer::kProcess, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  bool apply(Injection& in) const override { return in.for_each_node(&Backend::resume); }
};

struct SlowNode final : Described<SlowNode, NodeSetting> {
  static constexpr auto kDescriptor =
      Descriptor("slow node", "target", "Multiplies the processing time of each input by a factor.",
                 {Layer::kProcess, Span::kLasting, Harm::kNone, Fires::kWhenInjected});
  Number factor = Number::constant(10);

  void fields(Visitor& v) override {
    NodeFault::fields(v);
    factor_key(v, factor);
  }
  bool set(Backend& backend, NodeIndex node) const override {
    return backend.slow(node, factor.value());
  }
  void restore(Backend& backend, NodeIndex node) const override { backend.restore_speed(node); }
};

}  // namespace logarium::scenario::faults
