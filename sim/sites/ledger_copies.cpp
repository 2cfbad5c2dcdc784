#include "sim/sites/ledger_copies.hpp"

#include <fmt/format.h>

namespace logarium::sites {
namespace {

const ConsumerConfig& reader_config(const Worker& worker) {
  const NodeSetupRef& setup = worker.source.run().world().setup(worker.reader.node());
  return std::get<ConsumerConfig>(dynamic_cast<const client::ClientSetup&>(*setup).config);
}

std::optional<std::size_t> original_of(const Ledger::Record& copy,
                                       const std::vector<Ledger::Record>& wanted) {
  const auto found =
      std::ranges::lower_bound(wanted, copy.source_offset, {}, &Ledger::Record::offset);
  const bool same = found != wanted.end() && found->offset == copy.source_offset &&
                    found->uid == copy.source_uid && found->shape == copy.shape;
  return same ? std::optional(static_cast<std::size_t>(found - wanted.begin())) : std::nullopt;
}

}  // namespace

LedgerCopies::LedgerCopies(const Mirror& mirror, bool complete)
    : Copies(mirror.worker().model.config.is_exactly_once(),
             reader_config(mirror.worker()).auto_offset_reset == "latest") {
  const Worker& worker = mirror.worker();
  for (const Worker::Topic& topic : worker.topics) {
    const auto sources = worker.source.partitions_of(topic.from);
    const auto targets = worker.target.partitions_of(topic.to);
    for (std::size_t i = 0; i < sources.size(); ++i) {
      MirroredPartition both =
          pair(worker, topic, *sources[i], i < targets.size() ? targets[i] : nullptr);
      for (const Checkpoint& one : mirror.checkpoints().stored()) {
        if (one.partition == TopicPartition{topic.from, sources[i]->ref.partition})
          both.translations.push_back({one.group, one.offsets, one.at});
      }
      add(both, complete ? std::optional(worker.target.now()) : std::nullopt);
    }
  }
}

MirroredPartition LedgerCopies::pair(const Worker& worker, const Worker::Topic& topic,
                                     const checkers::PartitionState& source,
                                     const checkers::PartitionState* target) {
  const Ledger::Log& from = worker.source.ledger().log(source.ref);
  const Ledger::Log& to = worker.target.ledger().log(target ? target->ref : PartitionRef{});
  MirroredPartition out;
  out.name = fmt::format("{}-{}", topic.from, source.ref.partition.value());
  out.lost = from.lost || to.lost;
  out.unreadable = from.unreadable || to.unreadable;
  const bool sees_aborted = reader_config(worker).isolation_level != "read_committed";
  std::vector<Ledger::Record> wanted;
  for (const Ledger::Record& record : from.records) {
    const bool committed = worker.source.is_committed(source, record.offset);
    if (!sees_aborted && !committed) continue;
    wanted.push_back(record);
    out.originals.push_back({record.offset, source.gone(record.offset).has_value(),
                             !committed && record.visible != kForever,
                             committed ? record.key : std::nullopt});
  }
  if (!from_latest()) out.compacted_below = source.compacted_below;
  if (target == nullptr) return out;
  const std::uint16_t writer = application_of(topic);
  for (const Ledger::Record& copy : to.records) {
    if (workload::application_of(copy.uid) != writer) continue;
    if (!worker.target.is_committed(*target, copy.offset)) continue;
    const bool first = arrivals_.try_emplace(copy.source_uid, copy.visible).second;
    out.copies.push_back({copy.offset, copy.visible, original_of(copy, wanted), !first});
  }
  const std::vector<Duration> arrivals = arrivals_of(out);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (arrivals[i] != kForever) arrivals_.try_emplace(wanted[i].uid, arrivals[i]);
  }
  return out;
}

Duration LedgerCopies::arrival_of(Uid uid) const {
  const auto found = arrivals_.find(uid);
  return found == arrivals_.end() ? kForever : found->second;
}

}  // namespace logarium::sites
