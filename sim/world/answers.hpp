#pragma once
// Answers: the faults that have servers answer requests with an error instead of handling them.
// Each running fault draws from a stream of its own, and only for requests that it could strike. It
// decides when a request arrives; the server gives the answer in the request's turn
// (Received::injected_error), and says so by its note ErrorInjected. An error for some partitions,
// or for a request that is handled all the same, is written into the response (exchanges.hpp).
//
// What a process sends to itself does not come by here.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "engine/base/message.hpp"
#include "engine/base/random.hpp"
#include "engine/base/state_visitor.hpp"
#include "sim/world/exchanges.hpp"
#include "sim/world/options.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

class Answers {
 public:
  explicit Answers(Random root) : root_(root) {}

  void begin_fault(FaultId id, const AnswerFault& fault);
  void end_fault(FaultId id) {
    faults_.erase(id);
    unspent_.erase(id);
  }
  // No such fault runs.
  [[nodiscard]] bool idle() const { return faults_.empty(); }
  // Such a fault runs or ran: notes may tell of its answers.
  [[nodiscard]] bool any_begun() const { return any_begun_; }
  struct Decision : Amendment {
    bool handled = false;
  };
  // The error that the message arriving at `node` is to be answered with; empty: none. The fault
  // that began first wins.
  [[nodiscard]] std::optional<Decision> decide(NodeIndex node, const Exchange& exchange);
  // The first fault that would take the request if it arrived now.
  [[nodiscard]] std::optional<FaultId> first_to_take(NodeIndex node,
                                                     const Exchange& exchange) const;
  // Null when no such fault runs.
  [[nodiscard]] const Tally* tally(FaultId id) const;
  void add_sender(FaultId id, NodeIndex node);
  void name_topic(Uuid id, const std::string& name);

  void describe(StateVisitor& v) const;

 private:
  struct Running {
    AnswerFault fault;
    Random random;
    Selector selector;
    void describe(StateVisitor& v) const;
  };

  Random root_;
  std::map<FaultId, Running> faults_;
  std::set<FaultId> unspent_;  // the others stay only for their tally
  bool any_begun_ = false;
};

}  // namespace logarium::world
