#pragma once
// A lab's run as a scenario file: its cluster and topics, its faults as they were asked for, and
// simulated clients that write and read as the real ones were seen to. The story says what could
// not be carried over.

#include <string>

#include "sim/lab/lab.hpp"

namespace logarium::lab {

// It reads without problems, and the simulator runs it.
[[nodiscard]] std::string as_scenario(const Lab& lab);
// For the viewer, which finds a fault's words by its place: the run's faults one for one, without
// clients. It reads with open naming.
[[nodiscard]] std::string as_it_ran(const Lab& lab);

}  // namespace logarium::lab
