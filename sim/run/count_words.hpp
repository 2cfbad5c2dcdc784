#pragma once
// What the counts of a run are called in a report. Scenario files and `--json` have their short
// names (scenario::count_names()), which do not say, for example, who was elected.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace logarium::run {

// Where a run took place.
enum class Venue : std::uint8_t { kSimulator, kLab };

// "1 election of the controller" for `elections`, "19999 acked" for `acked`.
[[nodiscard]] std::string count_text(std::string_view name, std::int64_t count,
                                     Venue venue = Venue::kSimulator);

// Those above 0 in an order for reading, records first. Without the number of events and the
// effects of faults, which stand in lines of their own.
[[nodiscard]] std::string counts_text(const std::map<std::string, std::int64_t>& counts,
                                      Venue venue = Venue::kSimulator);

// "  4019 acknowledged records LOST" as a line of a report; empty when none was.
[[nodiscard]] std::string lost_text(std::int64_t records);

// "1 crash, 17 messages and connections cut off": what faults of each kind did, by their names.
[[nodiscard]] std::string effects_text(const std::map<std::string, std::uint64_t>& effects);

// The names of the counts by which runs are compared, in the same order: without effects of faults,
// and without how many events and messages it took.
[[nodiscard]] std::vector<std::string_view> counts_to_compare();

// "  copied to out: 3 inputs lost, 0 doubled\n" for each topic of which that was counted.
[[nodiscard]] std::string copies_text(const std::map<std::string, std::int64_t>& counts);

}  // namespace logarium::run
