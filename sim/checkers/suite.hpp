#pragma once
// Suite: all checkers of a run and the state they share. Copyable: a copy of a run copies it.

#include <array>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "engine/metadata/image.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/coverage.hpp"
#include "sim/checkers/quorum_memory.hpp"
#include "sim/checkers/review.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {

class Suite {
 public:
  // With every property's checker.
  Suite();
  // With these only.
  explicit Suite(std::vector<std::unique_ptr<Checker>> checkers);
  Suite(const Suite& other);
  Suite& operator=(const Suite& other);
  Suite(Suite&&) noexcept = default;
  Suite& operator=(Suite&&) noexcept = default;
  ~Suite() = default;

  // Learns the world's nodes. REQUIRES: called before the first event of each.
  void start(const world::World& world);
  void set_elr(bool enabled) { state_.set_elr(enabled); }
  // A node that stands for a real client belongs to the group.
  void hear_of_member(world::NodeIndex node, const std::string& group) {
    state_.introduce_member(node, group, "", false);
  }
  void on_event(const world::World& world, const world::EventView& event);
  // Full forms: at quiescence, at the end, in tests after every event.
  void check_fully(const world::World& world, const Moment& moment);
  void at_end(const world::World& world, const Moment& moment);

  [[nodiscard]] const ClusterState& state() const { return state_; }
  [[nodiscard]] const Findings& findings() const { return findings_; }
  [[nodiscard]] bool quorum_lost() const { return quorum_memory_.lost(); }
  // Empty before at_end().
  [[nodiscard]] const std::vector<PropertyResult>& results() const { return results_; }

 private:
  void hear_of_server_step(const world::World& world, const world::EventView& event);
  void watch_server(const world::World& world, const world::EventView& event);
  void hear_of_input(const world::World& world, const world::EventView& event);
  void hear_of_fatal_error(const world::EventView& event);
  void hear_of_notes(const world::World& world, const world::EventView& event);
  void hear_of_promises(const world::World& world, world::NodeIndex node, const Note& note);
  // False when the node does not know the topic (yet).
  void hear_of_election(const world::World& world, world::NodeIndex node, const Message& message);
  bool learn_promise(const world::World& world, world::NodeIndex node, Uuid topic);
  void hear_of_member(const world::World& world, world::NodeIndex node);
  void forget_promises();  // they are learned again at the end of the event
  void learn_changed_promises(const world::World& world, world::NodeIndex node);

  ClusterState state_;
  std::vector<std::unique_ptr<Checker>> checkers_;
  // Places among the checkers, ascending. Copies of a suite share them.
  struct Interests {
    using Places = std::vector<std::size_t>;
    struct OfNote {
      Places checkers;
      Places judging, looking;  // those of them that have an after_event(), and a look()
    };
    std::array<OfNote, kNoteKindsMax> all, in_followers;  // by kind of note
    Places group_steps, servers;
  };
  std::shared_ptr<const Interests> interests_;
  Interests::Places judging_, looking_;  // of this event's notes, ascending
  std::vector<PropertyResult> results_;
  Findings findings_;
  Review review_;
  Exchanges exchanges_;
  std::vector<Instant> next_audits_;  // by node
  QuorumMemory quorum_memory_;        // once that is lost, no checker is asked any more
  // The newest configs that any server acts by, and up to where they go.
  metadata::Position promised_at_;
  metadata::Image::Configs promised_by_;
  std::set<Uuid> promises_due_;  // topics whose configs are to be looked up
};

// Every property that is checked, in order of id: what `logarium` documents and reports cite.
[[nodiscard]] std::span<const Property> all_properties();

// A property, or a part of one, that no scenario with a rule off can violate, and why. An id that
// is not in all_properties() is kept for what is not judged yet.
struct Unproved {
  std::string_view id;
  std::string_view name;
  std::string_view reason;
};
[[nodiscard]] std::span<const Unproved> unproved_properties();

}  // namespace logarium::checkers
