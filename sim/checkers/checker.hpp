#pragma once
// Checker: one property, one file. The incremental form sees each note after the ClusterState has
// taken it in, O(what changed). The full form reads the nodes' own state at quiescence and at the
// end (in tests after every event); the two must agree, so that a node which forgets a note cannot
// hide its bug. Checkers draw nothing and schedule nothing; a copy of a run copies them.

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "engine/base/input.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_set.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/checkers/exchanges.hpp"
#include "sim/checkers/excuses.hpp"
#include "sim/checkers/verdict.hpp"

namespace logarium::world {
class World;
}

namespace logarium::checkers {

inline constexpr Duration kAuditInterval = milliseconds(500);

// Where checkers leave what they found. Bounded: after kViolationsMax more are only counted, except
// the first of each property.
class Findings {
 public:
  static constexpr std::size_t kViolationsMax = 100;
  static constexpr std::size_t kExplainedMax = 1000;

  [[gnu::cold]] void violation(Violation violation);
  void explained(ExplainedLoss loss);
  // Counts checks of a property, whatever their result. Once inlined, the slot is a constant.
  [[gnu::always_inline]] void checked(const Property& property, std::uint64_t count = 1) {
    checks_[slot_of(property)] += count;
  }
  // Counts a check that the excuse sets aside. False, and nothing is counted, without an excuse.
  [[gnu::cold]] bool excuse(const Property& property, std::optional<Excuse> excuse,
                            const Scope& scope);
  [[nodiscard]] std::uint64_t checks_of(const Property& property) const {
    return checks_[slot_of(property)];
  }
  [[nodiscard]] std::vector<ExcuseUse> excuses() const;
  [[nodiscard]] const std::vector<Violation>& violations() const { return violations_; }
  [[nodiscard]] const std::vector<ExplainedLoss>& explained_losses() const { return explained_; }
  [[nodiscard]] std::uint64_t violation_count() const { return violation_count_; }
  // Records, not ranges.
  [[nodiscard]] std::uint64_t explained_records() const { return explained_records_; }
  // Acknowledged records that are gone and whose loss nothing explains, by topic.
  void lost(Uuid topic, std::int64_t records) { lost_records_[topic] += records; }
  [[nodiscard]] const std::map<Uuid, std::int64_t>& lost_records() const { return lost_records_; }
  // A consumer had read a key's value and never learned that the key was deleted.
  void missed_deletion() { ++missed_deletions_; }
  [[nodiscard]] std::int64_t missed_deletions() const { return missed_deletions_; }

 private:
  // An id is a letter and a number below kNumbers.
  static constexpr std::size_t kNumbers = 32;
  [[gnu::always_inline]] static constexpr std::size_t slot_of(const Property& property) {
    const char* id = property.id.data();
    const int number = property.id.size() == 2 ? id[1] - '0' : 10 * (id[1] - '0') + (id[2] - '0');
    return static_cast<std::size_t>(id[0] - 'A') * kNumbers + static_cast<std::size_t>(number);
  }

  std::array<std::uint64_t, 26 * kNumbers> checks_{};
  std::map<std::tuple<std::size_t, Excuse, std::optional<PartitionRef>, std::string>, ExcuseUse>
      uses_;
  std::vector<Violation> violations_;
  std::vector<ExplainedLoss> explained_;
  std::uint64_t violation_count_ = 0;
  std::uint64_t explained_records_ = 0;
  std::map<Uuid, std::int64_t> lost_records_;
  std::int64_t missed_deletions_ = 0;
};

// The moment a run is in, for properties that hold only then.
struct Moment {
  std::uint64_t event = 0;
  Instant time;
  bool quiescent = false;  // all faults healed and the load has ended
  // When the last fault had ended and no disk and no link was overloaded any more.
  std::optional<Instant> healed_since;
  // Whether all faults ended; else a quorum was healed and the rest stays broken for ever, and
  // what must come about in the end is not judged.
  bool healed_wholly = true;
  // Which nodes keep each other busy with nothing to do, at the end of a run; empty when none do.
  std::string chatter{};

  // Whether the liveness properties apply.
  [[nodiscard]] bool healed() const { return healed_since && healed_wholly; }
};

// Whether a following replica tells it, of a batch or of its high watermark. Two of three such
// notes are, and many properties are of leaders.
[[nodiscard]] inline bool told_by_follower(const Note& note) {
  if (const auto* moved = note.get_if<note::HighWatermarkMoved>()) {
    return moved->role == note::Role::kFollower;
  }
  const auto* appended = note.get_if<note::Appended>();
  return appended != nullptr && appended->role == note::Role::kFollower;
}

class Checker {
 public:
  virtual ~Checker() = default;
  [[nodiscard]] virtual Property property() const = 0;
  // The notes that on_note wants to see.
  [[nodiscard]] virtual NoteSet interests() const { return {}; }
  // Those of them that it does not want to see of followers (told_by_follower).
  [[nodiscard]] virtual NoteSet of_leaders_only() const { return {}; }
  // What the two say of one note; the suite asks once for all of a kind.
  [[nodiscard]] bool wants(const Note& note) const {
    return interests().has(note.index()) &&
           !(told_by_follower(note) && of_leaders_only().has(note.index()));
  }
  // A server gets what allows it to remove data: DeleteRecords, OffsetCommit with its retention
  // time, or the command of an `expire` fault. Called before the notes of that event.
  virtual void on_request(const ClusterState::At& at, const Input& input) {
    static_cast<void>(at), static_cast<void>(input);
  }
  // Each step of a server in a cluster with an authorizer.
  virtual void on_secured_step(const world::World& /*world*/, const world::EventView& /*event*/,
                               Findings& /*findings*/) {}
  // Whether on_group_step() is to be called.
  [[nodiscard]] virtual bool watches_group_steps() const { return false; }
  // Each step of a server once a consumer group exists, before the notes of that event.
  virtual void on_group_step(const ClusterState& /*state*/, const world::World& /*world*/,
                             const world::EventView& /*event*/, Findings& /*findings*/) {}
  // Whether the next two are to be called; CheckerOf sees whether there is one.
  [[nodiscard]] virtual bool watches_servers() const = 0;
  // A request has arrived at a server, or it has responded. After the notes of that event.
  virtual void on_exchange(const Exchange& /*exchange*/, Findings& /*findings*/) {}
  // After an event of a server, at most once per kAuditInterval: for what must always hold, and
  // costs too much to check at each event.
  virtual void audit(const ServerStep& /*step*/, const OpenRequests& /*open*/,
                     Findings& /*findings*/) {}
  // After ClusterState::apply. `state` already holds the note.
  virtual void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
                       Findings& findings) {
    static_cast<void>(state), static_cast<void>(at), static_cast<void>(note);
    static_cast<void>(findings);
  }
  // Whether after_event() is to be called; CheckerOf sees whether there is one.
  [[nodiscard]] virtual bool judges_whole_events() const = 0;
  // After the last note of an event in which on_note was called: for what must hold when a whole
  // batch of metadata has been taken in.
  virtual void after_event(const ClusterState& state, const ClusterState::At& at,
                           Findings& findings) {
    static_cast<void>(state), static_cast<void>(at), static_cast<void>(findings);
  }
  // Whether look() is to be called; CheckerOf sees whether there is one.
  [[nodiscard]] virtual bool looks_at_nodes() const = 0;
  // After the last note of an event in which on_note was called: for what is gone soon after.
  virtual void look(const ClusterState& state, const world::World& world,
                    const ClusterState::At& at, Findings& findings) {
    static_cast<void>(state), static_cast<void>(world), static_cast<void>(at);
    static_cast<void>(findings);
  }
  // Reads the nodes themselves.
  virtual void check_fully(const ClusterState& state, const world::World& world,
                           const Moment& moment, Findings& findings) {
    static_cast<void>(state), static_cast<void>(world), static_cast<void>(moment);
    static_cast<void>(findings);
  }
  // Once, when the run is over.
  virtual void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
                      Findings& findings) {
    static_cast<void>(state), static_cast<void>(world), static_cast<void>(moment);
    static_cast<void>(findings);
  }
  [[nodiscard]] virtual std::unique_ptr<Checker> clone() const = 0;

 protected:
  Checker() = default;
  Checker(const Checker&) = default;
  Checker& operator=(const Checker&) = default;
};

}  // namespace logarium::checkers
