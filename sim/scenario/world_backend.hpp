#pragma once
// WorldBackend: the simulated world as the Backend of one fault.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/server/expire.hpp"
#include "sim/scenario/build.hpp"
#include "sim/scenario/commands.hpp"
#include "sim/scenario/faults/backend.hpp"
#include "sim/scenario/watch.hpp"
#include "sim/workload/admin_actions.hpp"
#include "sim/world/world.hpp"

namespace logarium::scenario {

// Controlled shutdowns and site outages that are under way.
struct Shutdowns {
  std::set<world::NodeIndex> stopping;
  std::set<world::NodeIndex> to_restart;  // when they have stopped
  int site_outages = 0;
  std::set<world::NodeIndex> deferred;  // servers that start when the site is back

  // As World::start, but a site outage defers the start of a server.
  bool start(world::World& world, world::NodeIndex node);
};

class WorldBackend final : public Backend {
 public:
  // `fault` is its index in the plan.
  WorldBackend(world::World& world, const Roster& roster, const Watch& watch, Shutdowns& shutdowns,
               Commands& commands, std::size_t fault)
      : world_(world),
        roster_(roster),
        watch_(watch),
        shutdowns_(shutdowns),
        commands_(commands),
        fault_(fault),
        tag_{static_cast<std::int32_t>(fault)} {}

  [[nodiscard]] world::ProcessState state(NodeIndex node) const override {
    return world_.state(node);
  }
  [[nodiscard]] Incarnation incarnation(NodeIndex node) const override {
    return world_.incarnation(node);
  }
  [[nodiscard]] bool is_stopping(NodeIndex node) const override {
    return shutdowns_.stopping.contains(node) && !shutdowns_.to_restart.contains(node);
  }
  [[nodiscard]] NodeId id(NodeIndex node) const override { return world_.node_id(node); }
  bool start(NodeIndex node) override { return shutdowns_.start(world_, node); }
  bool stop(NodeIndex node) override { return shut_down(node, shutdowns_.stopping); }
  void start_when_stopped(NodeIndex node) override;
  bool restart(NodeIndex node) override { return shut_down(node, shutdowns_.to_restart); }
  bool change_address(NodeIndex node) override;
  bool crash(NodeIndex node) override { return world_.crash(node, tag_); }
  bool power_off(NodeIndex node) override { return world_.power_loss(node, tag_); }
  bool wipe(NodeIndex node) override { return world_.wipe(node, tag_); }
  bool pause(NodeIndex node) override { return world_.pause(node, tag_); }
  bool resume(NodeIndex node) override { return world_.resume(node); }
  bool slow(NodeIndex node, std::int64_t factor) override {
    return world_.slow(node, factor, tag_);
  }
  void restore_speed(NodeIndex node) override { world_.slow(node, 1); }
  bool subscribe(NodeIndex member, const std::vector<std::string>& topics) override {
    return world_.instruct(member, {topics});
  }

  world::FaultId begin(const world::LinkFault& fault) override { return world_.begin(fault, tag_); }
  world::FaultId begin(const world::AnswerFault& fault) override {
    return world_.begin(fault, tag_);
  }
  world::FaultId begin(NodeIndex node, const world::DiskFault& fault) override {
    return world_.begin(node, fault, tag_);
  }
  void end(world::FaultId fault) override { world_.end(fault); }
  bool reset_connections(NodeIndex a, NodeIndex b) override {
    return world_.reset_connections(a, b, tag_);
  }
  bool flip_bit(NodeIndex node, const std::string& path_prefix) override {
    return world_.rot(node, path_prefix, tag_);
  }

  bool offset_clock(NodeIndex node, Duration by) override {
    return world_.set_wall_offset(node, by, tag_);
  }
  bool drift_clock(NodeIndex node, std::int64_t ppm) override {
    return world_.set_drift(node, ppm, tag_);
  }
  bool step_clock(NodeIndex node, Duration by) override { return world_.step_wall(node, by, tag_); }
  void restore_offset(NodeIndex node) override { world_.restore_wall_offset(node); }
  void restore_drift(NodeIndex node) override { world_.restore_drift(node); }
  bool expire_sessions(const std::vector<NodeIndex>& nodes) override;
  bool expire_transaction(const std::string& transactional_id) override {
    return expire(server::Expire::What::kTransaction, {}, transactional_id, {});
  }
  bool expire_retention(const std::string& topic, Duration by) override {
    return expire(server::Expire::What::kRetention, {}, topic, by);
  }

  std::optional<world::FaultId> begin(NodeIndex node, const world::HandshakeFault& fault) override {
    return world_.begin(node, fault, tag_);
  }
  bool rotate_certificate(NodeIndex node) override { return world_.rotate_certificate(node); }

  bool call(CommandRef command, const std::string& queue) override;
  [[nodiscard]] std::vector<MessageRef> waiting(const std::string& queue) const override;
  [[nodiscard]] std::shared_ptr<const metadata::Image> image(NodeIndex server) const override;
  [[nodiscard]] std::string secret() const override { return roster_.secret; }
  // The ids of the requests that it gave to the admin client.
  [[nodiscard]] const std::vector<CommandId>& requests() const { return requests_; }

 private:
  bool shut_down(NodeIndex node, std::set<NodeIndex>& noted);
  bool expire(server::Expire::What what, NodeId broker, const std::string& name, Duration by,
              std::optional<std::set<MemberRef>> members = {});
  bool expire_member(NodeIndex client);
  [[nodiscard]] std::string client_id_of(NodeIndex client) const;

  world::World& world_;
  const Roster& roster_;
  const Watch& watch_;
  Shutdowns& shutdowns_;
  Commands& commands_;
  std::size_t fault_;
  world::FaultTag tag_;
  std::vector<CommandId> requests_;
};

}  // namespace logarium::scenario
