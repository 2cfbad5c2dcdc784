#pragma once
// Records that no count has, although a limit may mean them (Evidence::uncounted).

#include "sim/impact/evidence.hpp"

namespace logarium::run {

class Run;

// Adds the records that a reader passed because its first position came late after its assignment,
// with a note. They count as before its start, and are in doubt for a limit on `skipped`.
void add_late_positions(const Run& run, Evidence& evidence);

// Adds for how long transactional producers held records that were due, with a note. That time is
// in doubt for limits on latency, and records that were never sent for those on `failed` and
// `unknown`.
void add_held_records(const Run& run, Evidence& evidence);

}  // namespace logarium::run
