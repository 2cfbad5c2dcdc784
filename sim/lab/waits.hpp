#pragma once
// Waits: conditions that tests wait for. A wait is met from the first moment at which its events
// have occurred and its states hold together, so that a short state is not missed. Events may count
// from a fault's injection on, before the wait began.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/note_group.hpp"
#include "sim/lab/fault_book.hpp"
#include "sim/lab/requests.hpp"
#include "sim/scenario/triggers.hpp"

namespace logarium::lab {

class Waits {
 public:
  using Id = std::uint64_t;

  // REQUIRES: both outlive it.
  Waits(const run::Run& run, const FaultBook& faults)
      : run_(run), faults_(faults), known_(run.driver().watch()) {}

  // REQUIRES: the run's driver has seen the event.
  void on_event(const world::EventView& event);

  // REQUIRES: the request was checked.
  [[nodiscard]] Id add(WaitRequest request);
  [[nodiscard]] bool is_met(Id id);
  // Each condition that is not met, with what is true instead.
  [[nodiscard]] std::string unmet_text(Id id) const;
  void remove(Id id);

 private:
  struct Condition {
    scenario::When when;
    scenario::Triggers::Key key = 0;
    std::optional<std::int64_t> lag;
    bool may_pass =
        false;  // a later condition of the wait asks for another state of the same thing
  };
  struct Wait {
    std::vector<Condition> conditions;
    std::string after;  // until that has struck
    bool met = false;
  };
  // How often something occurred between a strike and the next.
  struct Stretch {
    std::uint64_t strike = 0, times = 0;
  };

  void remember(const scenario::Occurrence& occurrence);
  void arm(const Wait& wait, std::optional<std::uint64_t> since);
  [[nodiscard]] bool is_met(const Condition& condition) const;
  [[nodiscard]] std::string instead(const Condition& condition) const;

  const run::Run& run_;
  const FaultBook& faults_;
  scenario::Watch known_;  // recognises the notes that a new controller repeats
  std::map<Id, Wait> waits_;
  scenario::Triggers triggers_;
  std::set<scenario::Triggers::Key> unmet_;
  scenario::Triggers::Fired fired_;
  std::map<scenario::Occurrence, std::vector<Stretch>> history_;  // from the first strike on
  std::uint64_t next_ = 1;                                        // of ids and keys
};

// "preparing rebalance", as scenarios say it.
[[nodiscard]] std::string state_word(const note::GroupStateChanged& group);

}  // namespace logarium::lab
