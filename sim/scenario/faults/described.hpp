#pragma once
// The list of all types of faults, and what their functions are given.

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "sim/scenario/action.hpp"
#include "sim/scenario/binding.hpp"
#include "sim/scenario/faults/backend.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/roles.hpp"

namespace logarium::scenario {

// What a fault may change in the schedule of its run.
class Schedule {
 public:
  virtual ~Schedule() = default;
  // These end active faults. False when there was none.
  virtual bool end_labelled(const std::string& label) = 0;
  virtual bool end_at(const std::vector<world::NodeIndex>& nodes) = 0;
  virtual bool end_of_type(const Descriptor& type, const std::vector<world::NodeIndex>& nodes) = 0;
  struct Active {
    const FaultType* fault = nullptr;
    const Hit* hit = nullptr;
    std::size_t index = 0;  // in the plan
    bool later = false;     // it began after the fault that is ending
    bool ends = false;      // by `for`, `until` or an `end`
    bool ends_now = false;
  };
  // The other faults that are active, the newest first; with a node, those that affect it.
  [[nodiscard]] virtual std::vector<Active> others(std::optional<world::NodeIndex> on) const = 0;
  // It keeps a state beyond the end of another fault, which counts as its effect.
  virtual void continues(const Active& other) = 0;
  [[nodiscard]] virtual const Model& model() const = 0;
  // Whether the client's `start` or `join` is still to come. Only its own name starts it early.
  [[nodiscard]] virtual bool comes_later(world::NodeIndex node) const = 0;
  // Members that are away stay down when chaos ends, unless the fault has `for`.
  virtual void send_away(const std::vector<world::NodeIndex>& members) = 0;
  virtual void bring_back(const std::vector<world::NodeIndex>& members) = 0;
};

struct Injection {
  Backend& backend;
  Schedule& schedule;
  Situation situation;
  Random& random;
  Hit& hit;
  // Set in a run that real clients may join: world::Selection::draws.
  std::optional<Random> open_draws;

  [[nodiscard]] std::vector<world::NodeIndex> nodes_of(const std::vector<std::string>& targets) {
    return scenario::nodes_of(targets, situation, random, &hit.unmatched);
  }
  // Calls `act` for each target, and keeps those for which it returns true.
  template <class Act>
  bool for_each_node(const Act& act) {
    std::erase_if(hit.nodes, [&act](world::NodeIndex node) { return !act(node); });
    return !hit.nodes.empty();
  }
  template <class... Parameters, class... Arguments>
  bool for_each_node(bool (Backend::*act)(world::NodeIndex, Parameters...),
                     const Arguments&... arguments) {
    return for_each_node([&](world::NodeIndex node) { return (backend.*act)(node, arguments...); });
  }
};

struct Validation {
  std::string at;  // "faults[2].crash"
  const Model& model;
  const Names& names;
  Findings& findings;

  // An empty key stands for the whole fault.
  [[nodiscard]] std::string path(const std::string& key) const {
    return key.empty() ? at : at + '.' + key;
  }
  [[nodiscard]] bool given(const std::string& key) const { return findings.known(path(key)); }
  void refuse(const std::string& key, std::string why) const {
    findings.add_at(path(key), std::move(why));
  }
  void exclude(const std::string& one, const std::string& other) const {
    if (!given(one) || !given(other)) return;
    refuse(other, '"' + one + "\" and \"" + other + "\" cannot be used together");
  }
  // "replicas[1]"
  [[nodiscard]] static std::string item(const std::string& key, std::size_t index) {
    return key + '[' + std::to_string(index) + ']';
  }
};

namespace faults {

template <class... T>
struct TypeList {
  static constexpr std::size_t kSize = sizeof...(T);
  template <class One>
  static constexpr bool kHas = (std::is_same_v<One, T> || ...);
};

// In the order in which the schema and the manual list them.
using Types = TypeList<
    struct Crash, struct PowerLoss, struct Restart, struct Stop, struct Wipe, struct Pause,
    struct Resume, struct SlowNode, struct Cut, struct Loss, struct Latency, struct Duplicate,
    struct Reorder, struct Bandwidth, struct Filter, struct Reset, struct DiskSlow, struct DiskFull,
    struct DiskError, struct BitRot, struct ClockOffset, struct ClockDrift, struct ClockStep,
    struct InjectedError, struct Expire, struct End, struct Heal, struct Join, struct Leave,
    struct Subscribe, struct MoveLeader, struct ElectLeaders, struct MoveCoordinator,
    struct Reassign, struct CancelReassignment, struct ChangeConfig, struct ChangeBrokerConfig,
    struct ChangeGroupConfig, struct CreateTopic, struct DeleteTopic, struct AddPartitions,
    struct DeleteRecords, struct ResetOffsets, struct RemoveBroker, struct SetQuota,
    struct ThrottleReplication, struct RevokeCredentials, struct AddAcl, struct RemoveAcl,
    struct ExpireCertificate, struct RotateCertificate, struct SlowHandshake, struct NewAddress>;

using world::NodeIndex;
using Layer = Descriptor::Layer;
using Span = Descriptor::Span;
using Harm = Descriptor::Harm;
using Fires = Descriptor::Fires;

// A fault that names its nodes with `target`.
struct NodeFault : FaultType {
  void fields(Visitor& v) override {
    v.texts({"target", "Nodes.", Need::kRequired}, target, TextKind::kTarget);
  }
};

// T has `static constexpr Descriptor kDescriptor`.
template <class T, class Base = NodeFault>
struct Described : Base {
  static_assert(Types::kHas<T>, "add the fault to faults::Types");
  [[nodiscard]] const Descriptor& descriptor() const final { return T::kDescriptor; }
  [[nodiscard]] std::unique_ptr<FaultType> clone() const final {
    return std::make_unique<T>(static_cast<const T&>(*this));
  }
};

// It sets a value of its nodes. Of several active ones of a type the newest applies.
struct NodeSetting : NodeFault {
  virtual bool set(Backend& backend, NodeIndex node) const = 0;
  virtual void restore(Backend& backend, NodeIndex node) const = 0;

  bool apply(Injection& in) const final {
    return in.for_each_node(
        [&](NodeIndex node) { return set(in.backend, node) || other_on(in, node) != nullptr; });
  }
  void undo(Injection& in) const final {
    for (const NodeIndex node : in.hit.nodes) {
      if (const NodeSetting* other = other_on(in, node)) {
        other->set(in.backend, node);
      } else {
        restore(in.backend, node);
      }
    }
  }

 private:
  [[nodiscard]] const NodeSetting* other_on(const Injection& in, NodeIndex node) const {
    for (const Schedule::Active& other : in.schedule.others(node)) {
      if (&other.fault->descriptor() == &descriptor())
        return static_cast<const NodeSetting*>(other.fault);
    }
    return nullptr;
  }
};

// ---- keys that several types share --------------------------------------------------------------

inline constexpr NumberRule kShareRule{Unit::kShare, 1, 1'000'000};

inline void share_key(Visitor& v, Number& share) {
  v.number({"share", "Share of the messages or operations that is affected."}, share, kShareRule);
}
inline void by_key(Visitor& v, Number& by, const NumberRule& rule) {
  v.number({"by", "The amount of time.", Need::kRequired}, by, rule);
}
inline void factor_key(Visitor& v, Number& factor) {
  v.number({"factor", "Slowdown factor."}, factor, {Unit::kCount, 1, 1'000'000});
}

}  // namespace faults
}  // namespace logarium::scenario
