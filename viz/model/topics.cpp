#include "viz/model/topics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <tuple>

#include "engine/metadata/partition.hpp"
#include "viz/model/brackets.hpp"

namespace logarium::viz {
namespace {

Health health_of(const trace::View& view, const trace::PartitionView& partition,
                 const PartitionRow& row, int min_isr) {
  if (!partition.leader) return Health::kLeaderless;
  if (row.leader && !view.nodes()[*row.leader].up) return Health::kLeaderDown;
  // The controller keeps an ELR only while the ISR is below min.insync.replicas (KIP-966).
  if (row.eligible > 0 || row.in_sync < std::min(min_isr, row.assigned))
    return Health::kUnderMinIsr;
  if (row.in_sync < row.assigned) return Health::kUnderReplicated;
  if (!partition.replicas.empty() && partition.replicas.front() != *partition.leader) {
    return Health::kNotPreferred;
  }
  return Health::kWell;
}

void read_logs(const trace::View& view, const trace::PartitionView& partition, PartitionRow& row) {
  const trace::LogView* leading = row.leader ? partition.log(*row.leader) : nullptr;
  if (leading == nullptr) {
    // Seen from outside, a leader that has not answered may have any records.
    if (partition.partition_epoch.value() < 0) row.high_watermark = row.log_end = Offset(-1);
    return;
  }
  row.high_watermark = leading->high_watermark;
  row.log_end = leading->log_end;
  for (const NodeId id : partition.replicas) {
    const auto node = view.server(id);
    const trace::LogView* log = node ? partition.log(*node) : nullptr;
    if (log != nullptr) row.behind = std::max(row.behind, leading->log_end - log->log_end);
  }
}

void feel(const Felt& felt, Instant now, PartitionRow& row) {
  std::optional<FeltNow> told = felt.writes(row.name, now);
  row.unwritable = told.has_value();
  if (!told) told = felt.reads(row.name, now);
  if (told) row.felt = words_of(*told);
}

PartitionRow make_row(const trace::View& view, const Labels& labels,
                      const trace::PartitionView& partition, int min_isr) {
  PartitionRow row;
  row.ref = partition.ref;
  row.name = labels.partition(partition.ref);
  row.leader_name = "none";
  if (partition.leader) {
    row.leader = view.server(*partition.leader);
    row.leader_name = labels.brief_of(*partition.leader);
  }
  row.leader_epoch = partition.leader_epoch;
  row.in_sync = std::popcount(partition.isr.value());
  row.eligible = std::popcount(partition.elr.value());
  row.assigned = static_cast<int>(partition.replicas.size());
  row.health = health_of(view, partition, row, min_isr);
  read_logs(view, partition, row);
  if (const trace::LogView* leading = row.leader ? partition.log(*row.leader) : nullptr) {
    const HoldWords hold = hold_words(view, labels, partition, *leading);
    row.held = hold.brief;
    row.hangs = hold.hangs;
  }
  return row;
}

std::string headline(const std::vector<PartitionRow>& rows) {
  std::array<std::int64_t, 6> count{};
  for (const PartitionRow& row : rows) ++count[static_cast<std::size_t>(row.health)];
  std::string out = counted(static_cast<std::int64_t>(rows.size()), "partition");
  const char* before = ": ";
  const auto unwritable = std::count_if(rows.begin(), rows.end(),
                                        [](const PartitionRow& row) { return row.unwritable; });
  if (unwritable > 0) {
    out += fmt::format(": {} unavailable for writes", unwritable);
    before = ", ";
  }
  const auto hanging =
      std::count_if(rows.begin(), rows.end(), [](const PartitionRow& row) { return row.hangs; });
  if (hanging > 0) {
    out += fmt::format("{}{} with a hanging transaction", before, hanging);
    before = ", ";
  }
  for (const Health health :
       {Health::kLeaderless, Health::kLeaderDown, Health::kUnderMinIsr, Health::kUnderReplicated}) {
    const std::int64_t found = count[static_cast<std::size_t>(health)];
    if (found == 0) continue;
    out += fmt::format("{}{} {}", before, found, word(health));
    before = ", ";
  }
  return out;
}

}  // namespace

std::string_view word(Health health) {
  switch (health) {
    case Health::kWell:
      return "healthy";
    case Health::kNotPreferred:
      return "not led by the preferred replica";
    case Health::kUnderReplicated:
      return "under-replicated";
    case Health::kUnderMinIsr:
      return "under min.insync.replicas";
    case Health::kLeaderDown:
      return "with a leader that is down";
    case Health::kLeaderless:
      return "without a leader";
  }
  return "";
}

TopicsModel make_topics(const trace::View& view, const Labels& labels,
                        const std::map<Uuid, int>& min_isr, const Felt& felt) {
  TopicsModel model;
  for (const trace::PartitionView& partition : view.partitions()) {
    if (partition.ref == kMetadataPartition || partition.deleted) continue;
    if (partition.replicas.empty()) continue;
    const auto min = min_isr.find(partition.ref.topic);
    model.rows.push_back(make_row(view, labels, partition, min == min_isr.end() ? 1 : min->second));
    if (!felt.empty()) feel(felt, view.time(), model.rows.back());
  }
  std::sort(model.rows.begin(), model.rows.end(), [&labels](const auto& a, const auto& b) {
    if (a.unwritable != b.unwritable) return a.unwritable;
    if (a.hangs != b.hangs) return a.hangs;
    if (a.health != b.health) return a.health > b.health;
    const std::string first = labels.topic(a.ref.topic);
    const std::string second = labels.topic(b.ref.topic);
    // The 50 partitions of __consumer_offsets are not what people look for first.
    const bool of_kafka = metadata::is_internal(first);
    const bool other_of_kafka = metadata::is_internal(second);
    return std::tie(of_kafka, first, a.ref.partition) <
           std::tie(other_of_kafka, second, b.ref.partition);
  });
  model.headline = headline(model.rows);
  return model;
}

std::string dump(const TopicsModel& model) {
  std::string out = model.headline + "\n";
  for (const PartitionRow& row : model.rows) {
    out += fmt::format("{:16} leader {:6} epoch {:<4} in sync {} of {}  HW {}  LEO {}", row.name,
                       row.leader_name, row.leader_epoch.value(), row.in_sync, row.assigned,
                       offset_text(row.high_watermark), offset_text(row.log_end));
    if (row.behind > 0) out += "  behind " + counted(row.behind, "record");
    if (row.health != Health::kWell) out += fmt::format("  {}", word(row.health));
    if (!row.felt.empty()) out += "  " + row.felt;
    if (!row.held.empty()) out += "  " + row.held;
    out += "\n";
  }
  return out;
}

}  // namespace logarium::viz
