#pragma once
// Review: some checkers judge the whole history at the end, against what the logs hold then. So
// that a later loss cannot hide a violation, they also run just before committed records are lost
// or a topic is deleted.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "sim/checkers/checker.hpp"

namespace logarium::checkers {

class Review {
 public:
  // The only notes before which a review can be due.
  static constexpr NoteSet kInterests = NoteSet::of<note::TopicDeleted, note::BecameLeader>();
  // REQUIRES: `state` does not hold the note yet.
  [[nodiscard]] static bool is_due(const ClusterState& state, const EventAt& at, const Note& note);
  // O(history). It does nothing when reviews come so often that their cost would not be linear.
  void run(std::span<const std::unique_ptr<Checker>> checkers, const ClusterState& state,
           const world::World& world, const EventAt& at);
  // Adds the violations of the properties that `findings` has none of.
  void add_to(Findings& findings) const;

 private:
  Findings found_;
  std::optional<Instant> last_;
  std::uint64_t events_reviewed_ = 0;
};

}  // namespace logarium::checkers
