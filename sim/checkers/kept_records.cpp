#include "sim/checkers/kept_records.hpp"

#include <fmt/format.h>

#include <tuple>

#include "engine/log/paths.hpp"
#include "engine/protocol/control.hpp"
#include "engine/protocol/records.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/workload/record_value.hpp"

namespace logarium::checkers {

bool is_same_record(const Kept& a, const Kept& b) {
  return std::tie(a.key, a.value, a.uid, a.transaction, a.timestamp_ms) ==
         std::tie(b.key, b.value, b.uid, b.transaction, b.timestamp_ms);
}

bool read_records(const world::FileSystem& files, const std::string& path, KeptRecords& out,
                  KeptMarkers* markers) {
  const auto inode = files.find(path);
  if (inode == world::FileSystem::kNone) return false;
  bool sound = true;
  for_each_batch(files.file(inode), [&](const protocol::Batch& batch) {
    sound = sound && batch.readable() && batch.crc_matches();
    if (!sound) return;
    if (batch.is_control()) {
      const auto marker = markers == nullptr ? std::nullopt : protocol::marker_of(batch);
      if (marker)
        (*markers)[{batch.producer_id, batch.base_offset}] = {marker->commits(),
                                                              batch.delete_horizon()};
      return;
    }
    protocol::RecordReader reader(batch);
    protocol::RecordView record;
    while (reader.next(record)) {
      Kept& kept = out.try_emplace(out.end(), record.offset)->second;
      if (record.key) kept.key = hash_bytes(*record.key);
      if (record.value) kept.value = hash_bytes(*record.value);
      if (batch.is_transactional()) kept.transaction = batch.producer_id;
      if (!record.value) kept.delete_horizon = batch.delete_horizon();
      kept.timestamp_ms = record.timestamp;
      kept.uid = workload::uid_of(record).value_or(kNoUid);
    }
    sound = !reader.error();
  });
  return sound;
}

void drop_aborted(const ClusterState& state, PartitionRef ref, KeptRecords& records,
                  const KeptMarkers& markers) {
  if (!state.transactions().active()) return;
  const PartitionState& partition = *state.find(ref);
  std::erase_if(records, [&](const auto& record) {
    const auto outcome = state.transactions().outcome_at(partition, record.first);
    // After a loss a replica may still have other records there than the committed log.
    if (outcome != note::TransactionOutcome::kUnknown &&
        (markers.empty() || !partition.rewritten(record.first)))
      return outcome == note::TransactionOutcome::kAborted;
    const auto marker = markers.lower_bound({record.second.transaction, record.first});
    return marker != markers.end() && marker->first.first == record.second.transaction &&
           !marker->second.commits;
  });
}

std::optional<Offset> segment_from(const world::FileSystem& files, const std::string& directory,
                                   Offset from) {
  const std::string* name = files.name_after(directory, fmt::format("{:020}", from.value()));
  for (; name != nullptr; name = files.name_after(directory, *name)) {
    const auto parsed = log::parse_offset_name(*name);
    if (parsed && parsed->suffix == log::kLogSuffix) return parsed->base;
  }
  return std::nullopt;
}

}  // namespace logarium::checkers
