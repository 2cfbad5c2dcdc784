#pragma once
// The verdict of a lab: the same judge as for a simulated run, on a copy of the run. The lab adds
// real clients' writes to its history and gives evidence; it goes on as it was.

#include <functional>
#include <string>

#include "sim/lab/lab.hpp"
#include "sim/lab/requests.hpp"
#include "sim/outcome/outcome.hpp"

namespace logarium::lab {

// Adds what the clients say themselves to what the wire has shown.
using Testimony = std::function<void(history::History&, run::Evidence&)>;

// `unrest`: what had not converged when it should have; empty: nothing.
[[nodiscard]] run::Outcome verdict_of(const Lab& lab, const Judging& judging, std::string unrest,
                                      const Testimony& testimony = {});

}  // namespace logarium::lab
