#pragma once
// RenewedSessions: brokers and members that were down or paused during a failover. A new
// controller, ZooKeeper leader or group coordinator starts all sessions anew, so clients wait
// longer than the timeout.

#include <map>
#include <string_view>

#include "engine/base/note_set.hpp"
#include "sim/observers/cause.hpp"
#include "sim/observers/scene.hpp"

namespace logarium::run {

class RenewedSessions {
 public:
  static constexpr NoteSet kNotes =
      NoteSet::of<note::ProcessEnded, note::FaultBegan, note::FaultEnded, note::BrokerRegistered,
                  note::MemberJoined, note::ControllerActive, note::ZooKeeperRoleChanged,
                  note::GroupCoordinatorLoaded>();

  void on_note(const Scene& scene, NodeIndex node, const Note& note);
  // Says so if the cause is such a session, it has run for a while, and the first would be over.
  void add_to(Cause& cause, Instant now) const;

 private:
  struct Silence {
    Instant since;
    std::string_view renewal = {};
    Instant renewed = {};  // first
  };
  std::map<NodeIndex, Silence> silent_;
  std::map<NodeIndex, GroupRef> groups_;  // that each client joined last
};

}  // namespace logarium::run
