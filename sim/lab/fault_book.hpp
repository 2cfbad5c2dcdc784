#pragma once
// FaultBook: the faults of a lab by their ids, and where each stands. A fault that has not fired is
// told with what came nearest.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/lab/clients.hpp"

namespace logarium::lab {

struct FaultStatus {
  enum class State : std::uint8_t { kWaiting, kOn, kEnded };
  std::string id;
  std::string action;  // "crash leader(orders-0)"
  State state = State::kEnded;
  std::vector<std::string> targets;  // whom it struck last
  world::Tally tally;                // `hits`: how often it fired
  std::uint64_t missed = 0;          // strikes that named nobody, or were refused
  bool asking = false;               // the cluster has not answered it yet
  bool wanted = true;                // a run in which it never fires shows too little
  std::string nearest;               // why it has not fired, or in vain; else empty
  std::vector<std::string> remarks;
  std::vector<std::string> incomplete;  // the remarks on what its only firing left undone
  bool expires = false;                 // it is an `expire`
};

class FaultBook {
 public:
  static constexpr std::size_t kPostedMax = 1000;

  // With the faults of the run's plan. REQUIRES: run and clients outlive it.
  FaultBook(run::Run& run, Clients& clients);

  // Gives each fault without a label one of its own.
  void label(std::vector<scenario::Fault>& faults) const;
  // Returns their ids. REQUIRES: they were checked, and have labels that are free.
  std::vector<std::string> add(const std::vector<scenario::Fault>& faults);
  void withdraw(const std::string& id);
  // A verdict has ended it, and requires that it has fired.
  void judge(const std::string& id) { judged_.insert(id); }
  [[nodiscard]] bool all_judged() const { return judged_.size() == ids_.size(); }

  [[nodiscard]] bool has(const std::string& id) const { return parts_.contains(id); }
  // In the order of their coming; the first ones are those of the scenario.
  [[nodiscard]] const std::vector<std::string>& ids() const { return ids_; }
  [[nodiscard]] std::size_t of_scenario() const { return of_scenario_; }
  [[nodiscard]] std::size_t posted() const { return ids_.size() - of_scenario_; }
  // When the plan's fault with this index came; ready for those of the scenario.
  [[nodiscard]] Instant came(std::size_t index) const { return came_[index]; }
  // These REQUIRE has(id).
  [[nodiscard]] std::uint64_t fired(const std::string& id) const;
  [[nodiscard]] bool asking(const std::string& id) const;
  // The servers that were its target, unless it only selects their messages.
  [[nodiscard]] std::set<NodeIndex> servers_hit(const std::string& id) const;
  [[nodiscard]] FaultStatus status(const std::string& id) const;

 private:
  void enter(std::size_t index);
  [[nodiscard]] std::string free_id(std::size_t number,
                                    const std::vector<scenario::Fault>& beside) const;

  run::Run& run_;
  Clients& clients_;
  std::vector<std::string> ids_;
  // Indexes into the plan's faults: a scenario's `every` has become many.
  std::map<std::string, std::vector<std::size_t>> parts_;
  std::set<std::string> judged_;
  std::vector<Instant> came_;
  std::size_t of_scenario_ = 0;
};

}  // namespace logarium::lab
