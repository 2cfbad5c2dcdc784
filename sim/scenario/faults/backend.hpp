#pragma once
// Backend: the cluster that faults act on. The simulated world is one (world_backend.hpp). A
// backend does what it is asked; it knows no scenario, trigger or budget.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/message.hpp"
#include "engine/security/acl.hpp"
#include "sim/scenario/idle.hpp"
#include "sim/workload/admin_actions.hpp"
#include "sim/world/options.hpp"
#include "sim/world/types.hpp"

namespace logarium::metadata {
class Image;
}

namespace logarium::scenario {

// One injection of a fault.
struct Hit {
  std::vector<world::NodeIndex> nodes;     // the targets; after apply() those that it affected
  std::vector<world::NodeIndex> from, to;  // of links
  std::vector<world::FaultId> running;     // in the backend
  std::vector<std::string> unmatched;      // the targets that named no node
  // Its hits are the backend's count of these handshakes, or of these faults of disks.
  std::optional<world::FaultKind> handshakes;
  std::map<world::NodeIndex, world::FaultId> disks;
  std::map<world::NodeIndex, Incarnation> incarnations;  // of `nodes`, when it was applied
  std::set<security::Acl> acls_before;  // those of its ACLs that exist without any fault
  Idle why_not = Idle::kNoTarget;       // if aim() or apply() returns false
};

// A result of type bool says whether the call took effect: a process that is down cannot crash.
class Backend {
 public:
  using NodeIndex = world::NodeIndex;
  virtual ~Backend() = default;

  // ---- processes --------------------------------------------------------------------------------
  [[nodiscard]] virtual world::ProcessState state(NodeIndex node) const = 0;
  [[nodiscard]] virtual Incarnation incarnation(NodeIndex node) const = 0;
  [[nodiscard]] bool has_run(NodeIndex node) const { return incarnation(node).value() > 0; }
  // Whether a shutdown that stop() began is under way, and no start is to follow yet.
  [[nodiscard]] virtual bool is_stopping(NodeIndex node) const = 0;
  [[nodiscard]] virtual NodeId id(NodeIndex node) const = 0;
  virtual bool start(NodeIndex node) = 0;
  // Begins a controlled shutdown.
  virtual bool stop(NodeIndex node) = 0;
  // Now, or as soon as the shutdown that stop() began is complete.
  virtual void start_when_stopped(NodeIndex node) = 0;
  // A controlled shutdown, then a start.
  virtual bool restart(NodeIndex node) = 0;
  // A broker has another address from its next start on.
  virtual bool change_address(NodeIndex node) = 0;
  virtual bool crash(NodeIndex node) = 0;
  virtual bool power_off(NodeIndex node) = 0;
  virtual bool wipe(NodeIndex node) = 0;
  virtual bool pause(NodeIndex node) = 0;
  virtual bool resume(NodeIndex node) = 0;
  virtual bool slow(NodeIndex node, std::int64_t factor) = 0;
  virtual void restore_speed(NodeIndex node) = 0;
  virtual bool subscribe(NodeIndex member, const std::vector<std::string>& topics) = 0;

  // ---- network and disks ------------------------------------------------------------------------
  virtual world::FaultId begin(const world::LinkFault& fault) = 0;
  virtual world::FaultId begin(const world::AnswerFault& fault) = 0;
  virtual world::FaultId begin(NodeIndex node, const world::DiskFault& fault) = 0;
  virtual void end(world::FaultId fault) = 0;
  virtual bool reset_connections(NodeIndex a, NodeIndex b) = 0;
  virtual bool flip_bit(NodeIndex node, const std::string& path_prefix) = 0;

  // ---- clocks and deadlines ---------------------------------------------------------------------
  virtual bool offset_clock(NodeIndex node, Duration by) = 0;
  virtual bool drift_clock(NodeIndex node, std::int64_t ppm) = 0;
  virtual bool step_clock(NodeIndex node, Duration by) = 0;
  virtual void restore_offset(NodeIndex node) = 0;
  virtual void restore_drift(NodeIndex node) = 0;
  // Of brokers and group members.
  virtual bool expire_sessions(const std::vector<NodeIndex>& nodes) = 0;
  virtual bool expire_transaction(const std::string& transactional_id) = 0;
  virtual bool expire_retention(const std::string& topic, Duration by) = 0;

  // ---- TLS --------------------------------------------------------------------------------------
  // Empty when the node has no certificate that could expire.
  virtual std::optional<world::FaultId> begin(NodeIndex node,
                                              const world::HandshakeFault& fault) = 0;
  virtual bool rotate_certificate(NodeIndex node) = 0;

  // ---- the admin API ----------------------------------------------------------------------------
  // Sends the request when all earlier ones of the queue are answered; at once without a queue.
  bool request(MessageRef request, const std::string& queue) {
    return call(workload::admin_command(std::move(request)), queue);
  }
  virtual bool call(CommandRef command, const std::string& queue) = 0;
  // The requests of the queue that are not answered, the oldest first.
  [[nodiscard]] virtual std::vector<MessageRef> waiting(const std::string& queue) const = 0;
  // What the server has committed; null when it has nothing.
  [[nodiscard]] virtual std::shared_ptr<const metadata::Image> image(NodeIndex server) const = 0;
  // The users' passwords are derived from it.
  [[nodiscard]] virtual std::string secret() const = 0;
};

}  // namespace logarium::scenario
