#include "sim/checkers/compacted_producers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"
#include "sim/checkers/stored_batch.hpp"

namespace logarium::checkers {
namespace {

struct ProducerBatch {
  ProducerId producer;
  bool transactional = false, marker = false;
};
using ProducerBatches = std::map<Offset, ProducerBatch>;  // by last offset

void add_producer_batches(const world::FileSystem& files, const log::Log& log, Offset base,
                          std::string_view suffix, ProducerBatches& out) {
  const auto inode = files.find(log::file_path(log.identity().directory, base, suffix));
  if (inode == world::FileSystem::kNone) return;
  for_each_batch(files.file(inode), [&](const protocol::Batch& batch) {
    if (batch.has_producer_id() && batch.base_offset >= log.log_start())
      out[batch.last_offset()] = {batch.producer_id, batch.is_transactional(), batch.is_control()};
  });
}

ProducerBatches replaced_batches(const world::FileSystem& files, const log::Log& log,
                                 const note::SegmentCompacted& compacted) {
  const std::string& directory = log.identity().directory;
  ProducerBatches out;
  // Names sort by their offsets.
  const std::string first = fmt::format("{:020}", compacted.base.value());
  for (const std::string* name = files.name_after(directory, first); name != nullptr;
       name = files.name_after(directory, *name)) {
    const auto file = log::parse_offset_name(*name);
    if (file && file->base >= compacted.next) break;
    if (file && file->suffix == log::kLogSuffix)
      add_producer_batches(files, log, file->base, log::kLogSuffix, out);
  }
  return out;
}

// A batch of its transaction, in the new segment or shortly before it, that no marker would end.
std::optional<Words> orphaned_batch(const world::FileSystem& files, const log::Log& log,
                                    Offset base, ProducerBatches kept,
                                    const ProducerBatches& markers) {
  constexpr std::size_t kSegmentsBefore = 4;
  const std::size_t at = log.segments().find(base);
  for (std::size_t i = at - std::min(at, kSegmentsBefore); i < at; ++i)
    add_producer_batches(files, log, log.segments()[i].base, log::kLogSuffix, kept);
  kept.insert(markers.begin(), markers.end());
  std::map<ProducerId, Offset> open;
  for (const auto& [offset, batch] : kept) {
    if (!batch.transactional) continue;
    if (!batch.marker) {
      open[batch.producer] = offset;
    } else if (const auto ended = open.extract(batch.producer); ended && markers.contains(offset)) {
      return Words{fmt::format("removed the marker at offset {}", offset.value()),
                   "a marker that stays as long as a batch of its transaction",
                   fmt::format("a batch at offset {} without one", ended.mapped().value())};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<Words> lost_to_compaction(const world::FileSystem& files, const log::Log& log,
                                        const note::SegmentCompacted& compacted, bool rolled_back) {
  const auto& known = log.producers().producers();
  if (compacted.bytes_removed <= 0) return std::nullopt;
  ProducerBatches kept, markers;
  add_producer_batches(files, log, compacted.base, log::kCleanedSuffix, kept);
  for (const auto& [offset, batch] : replaced_batches(files, log, compacted)) {
    if (kept.contains(offset)) continue;
    if (batch.marker) markers.emplace(offset, batch);
    const auto entry = known.find(batch.producer);
    if (rolled_back || entry == known.end() || entry->second.count == 0 ||
        entry->second.last().last_offset != offset)
      continue;
    return Words{fmt::format("removed the last batch of producer id {}", batch.producer.value()),
                 fmt::format("a batch, perhaps without records, at offset {}", offset.value()),
                 "no sequence from which the producer can go on"};
  }
  if (markers.empty()) return std::nullopt;
  return orphaned_batch(files, log, compacted.base, std::move(kept), markers);
}

}  // namespace logarium::checkers
