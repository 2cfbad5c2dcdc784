#include "engine/txn/transaction.hpp"

#include <algorithm>
#include <array>

#include "engine/base/state_visitor.hpp"

namespace logarium::txn {
namespace {

constexpr std::array<std::string_view, 8> kStateNames = {
    "Empty",          "Ongoing",       "PrepareCommit", "PrepareAbort",
    "CompleteCommit", "CompleteAbort", "Dead",          "PrepareEpochFence"};

}  // namespace

std::string_view state_name(State state) { return kStateNames.at(static_cast<std::size_t>(state)); }

std::optional<State> state_named(std::string_view name) {
  const auto at = std::find(kStateNames.begin(), kStateNames.end(), name);
  if (at == kStateNames.end()) return std::nullopt;
  return static_cast<State>(at - kStateNames.begin());
}

void Producer::describe(StateVisitor& v) const { visit(v, "id", id), visit(v, "epoch", epoch); }

void Transaction::describe(StateVisitor& v) const {
  visit(v, "producer", producer), visit(v, "previous", previous), visit(v, "next id", next_id);
  visit(v, "previous is loaded", previous_is_loaded);
  v.text("state", state_name(state));
  visit(v, "partitions", partitions), visit(v, "timeout ms", timeout_ms);
  visit(v, "started ms", started_ms), visit(v, "updated ms", updated_ms);
  visit(v, "client version", client_version);
}

}  // namespace logarium::txn
