#pragma once
// Triggers: conditions (When) that somebody waits for. Each fires once. State predicates are looked
// at when what they speak of changes.

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/note_set.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/roles.hpp"

namespace logarium::scenario {

// What notes of a kind are about, beside the node that states them.
struct NoteSubjects {
  bool partition = false, group = false, transaction = false;
};
[[nodiscard]] NoteSubjects subjects_of(std::size_t note);

// A note, a request or a mark, as far as a condition can ask about it.
struct Occurrence {
  int what = -1;  // as When::what
  std::optional<PartitionRef> partition{};
  std::optional<GroupRef> group{};
  std::optional<TransactionRef> transaction{};
  TransactionWish becomes = TransactionWish::kAny;
  std::int16_t api_key = 0;
  world::NodeIndex node{}, from{};
  std::string_view mark{};
  auto operator<=>(const Occurrence&) const = default;
};
[[nodiscard]] Occurrence occurrence_of(world::NodeIndex node, const Note& note);
// Empty unless a request arrives in the event.
[[nodiscard]] std::optional<Occurrence> request_in(const world::EventView& event);
// Whether `of` is the mark's name, its folder, or "any".
[[nodiscard]] bool names_mark(std::string_view of, std::string_view mark);
// Whether it counts for the condition; never for a state predicate.
[[nodiscard]] bool counts_for(const When& when, const Situation& situation,
                              const Occurrence& occurrence);
// Whether the condition is a state predicate, and not an event.
[[nodiscard]] bool is_state(const When& when);
// REQUIRES: is_state(when).
[[nodiscard]] bool holds(const When& when, const Watch& watch);

class Triggers {
 public:
  using Key = std::size_t;  // of the caller's choice
  using Fired = std::vector<Key>;

  // It waits from now on, as if it had seen so many occurrences. False: it has fired at once.
  [[nodiscard]] bool arm(Key key, const When& when, const Watch& watch, std::uint64_t seen = 0);
  void disarm(Key key);
  void disarm_all();

  // The notes that any condition waits for.
  [[nodiscard]] NoteSet interests() const;
  [[nodiscard]] bool wants_requests() const { return !waiting_[kRequests].empty(); }
  [[nodiscard]] bool wants_marks() const { return !waiting_[kMarks].empty(); }
  [[nodiscard]] bool wants_faults() const { return !waiting_[kFaults].empty(); }

  // These append what they set off to `fired`. REQUIRES: the watch has seen the note.
  void on_note(const Situation& situation, world::NodeIndex node, const Note& note, Fired& fired);
  void on_request(const Situation& situation, const Occurrence& request, Fired& fired);
  void on_marks(const Situation& situation, const world::EventView& event, Fired& fired);
  // `count_of` says how often the fault with a label has fired.
  void on_faults(const std::function<std::uint64_t(const std::string&)>& count_of, Fired& fired);

  // Occurrences that counted so far; empty when it does not wait.
  [[nodiscard]] std::optional<std::uint64_t> seen(Key key) const;
  void describe(StateVisitor& v) const;

 private:
  static constexpr std::size_t kRequests = kNoteKindsMax;
  static constexpr std::size_t kMarks = kRequests + 1;
  static constexpr std::size_t kFaults = kMarks + 1;
  struct Waiting {
    Key key = 0;
    When when;
    std::uint64_t seen = 0;  // matches so far
    bool was_true = false;   // of a predicate, before this note
  };
  [[nodiscard]] static std::size_t list_of(const When& when);
  template <class Counts>
  void count(std::size_t list, Counts&& counts, Fired& fired);

  std::array<std::vector<Waiting>, kFaults + 1> waiting_;
};

}  // namespace logarium::scenario
