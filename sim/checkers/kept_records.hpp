#pragma once
// The records and markers in the segment files of a compacted log.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "engine/protocol/batch.hpp"
#include "sim/checkers/client_view.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/world/file_system.hpp"

namespace logarium::checkers {

// A record as it lies in a file.
struct Kept {
  std::optional<std::uint64_t> key;
  std::optional<std::uint64_t> value;  // none: a tombstone
  Uid uid = kNoUid;                    // of what a simulated application wrote
  ProducerId transaction = protocol::kNoProducerId;
  std::int64_t timestamp_ms = 0;
  std::optional<std::int64_t> delete_horizon;  // of a tombstone
};
[[nodiscard]] bool is_same_record(const Kept& a, const Kept& b);
using KeptRecords = std::map<Offset, Kept>;
struct KeptMarker {
  bool commits = false;
  std::optional<std::int64_t> delete_horizon;
};
using KeptMarkers = std::map<std::pair<ProducerId, Offset>, KeptMarker>;

// Adds the records of a segment file; false when it holds damage.
[[nodiscard]] bool read_records(const world::FileSystem& files, const std::string& path,
                                KeptRecords& out, KeptMarkers* markers = nullptr);

// Aborted records say nothing of their keys. A marker decides before it is replicated, since its
// coordinator has stored the decision first.
void drop_aborted(const ClusterState& state, PartitionRef ref, KeptRecords& records,
                  const KeptMarkers& markers = {});

// The base offset of the first segment file from `from` on.
[[nodiscard]] std::optional<Offset> segment_from(const world::FileSystem& files,
                                                 const std::string& directory, Offset from);

}  // namespace logarium::checkers
