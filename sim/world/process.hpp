#pragma once
// Process: one node slot of a world: the running node, its machine's clock and disk, and the
// inputs that wait while it is paused or slow. Plain state; World holds the logic. A copy clones
// the node and the application.

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "engine/base/input.hpp"
#include "engine/base/node.hpp"
#include "sim/workload/application.hpp"
#include "sim/world/clock.hpp"
#include "sim/world/disk.hpp"
#include "sim/world/options.hpp"
#include "sim/world/ring.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

// A pointer to a polymorphic value that is copied with its holder.
template <class T>
class Cloned {
 public:
  Cloned() = default;
  Cloned(std::unique_ptr<T> value) : value_(std::move(value)) {}  // NOLINT
  Cloned(const Cloned& other) : value_(other.value_ ? other.value_->clone() : nullptr) {}
  Cloned(Cloned&&) noexcept = default;
  Cloned& operator=(const Cloned& other) {
    if (this != &other) value_ = other.value_ ? other.value_->clone() : nullptr;
    return *this;
  }
  Cloned& operator=(Cloned&&) noexcept = default;
  ~Cloned() = default;
  [[nodiscard]] T* get() const { return value_.get(); }
  T* operator->() const { return value_.get(); }
  explicit operator bool() const { return value_ != nullptr; }

 private:
  std::unique_ptr<T> value_;
};

struct WaitingInput {
  std::uint64_t hash = 0;
  Origin origin;
  Input input;
};

struct Process {
  Process(const NodeOptions& options, NodeClock machine_clock, Disk machine_disk)
      : clock(machine_clock),
        name(options.name),
        id(options.id),
        kind(options.kind),
        prototype(options.prototype),
        setup(options.setup),
        start_time(options.start_time),
        principal(options.principal),
        outside_faults(options.outside_faults),
        first_clock(options.clock),
        disk(std::move(machine_disk)) {}

  // Every event reads the members up to `waiting`, so they lie together.
  Cloned<Node> node;  // set exactly in kUp
  Cloned<workload::Application> application;
  ProcessState state = ProcessState::kDown;
  bool started = false;              // Started was given; only now does it listen
  bool application_running = false;  // started() was called in this incarnation
  bool finishing = false;            // asked to stop; its application finishes what it works on
  bool paused = false;
  bool draining = false;  // a kDrain is scheduled
  std::uint32_t incarnation = 0;
  std::int64_t slow_factor = 1;
  Instant busy_until{0};  // a slow node handles its last input until then
  NodeClock clock;
  Ring<WaitingInput> waiting;  // inputs that came while it was paused or busy

  std::string name;
  NodeId id;
  NodeKind kind;
  std::shared_ptr<const Node> prototype;
  NodeSetupRef setup;
  Duration start_time;
  std::string principal;
  bool outside_faults;
  std::uint32_t certificates_rotated = 0;
  bool started_expired = false;                   // with the certificate that it still has
  std::map<FaultKind, std::uint64_t> handshakes;  // that its own faults have affected
  ClockOptions first_clock;                       // what the end of all faults goes back to
  Duration stepped;                // the sum of its wall clock's steps, which outlast an offset
  std::string gave_up;             // why its last process ended by itself; empty unless it did
  bool tried_old_address = false;  // in its last attempt to connect
  Instant paused_at{0};
  Duration longest_input_delay;  // while it was slow
  FaultTag pause_tag, slow_tag, clock_tag;
  Disk disk;
};

}  // namespace logarium::world
