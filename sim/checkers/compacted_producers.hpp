#pragma once
// A part of R24: a replica that rebuilds its producers from a compacted log must find what its
// cleaner knew of them.

#include <optional>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/world/file_system.hpp"

namespace logarium::log {
class Log;
}

namespace logarium::checkers {

// Empty if the new segment keeps all that producers need. `rolled_back`: the log was truncated
// since the cleaner may have begun with it, which can make an older batch a producer's last one.
// REQUIRES: `compacted` is a note of this event, so the old files are still there.
[[nodiscard]] std::optional<Words> lost_to_compaction(const world::FileSystem& files,
                                                      const log::Log& log,
                                                      const note::SegmentCompacted& compacted,
                                                      bool rolled_back);

}  // namespace logarium::checkers
