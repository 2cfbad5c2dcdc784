#include "sim/sites_lab/wire_copies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "engine/base/hash.hpp"
#include "engine/base/note_values.hpp"
#include "sim/lab/fates.hpp"
#include "sim/scenario/sites/layout.hpp"
#include "sim/sites/agenda.hpp"

namespace logarium::sites_lab {
namespace {

using checkers::PartitionState;
using protocol::RecordView;
using sites::kForever;
using sites::MirroredPartition;
using Name = std::pair<std::string, std::int32_t>;  // of a partition
using Translations = std::map<Name, std::vector<MirroredPartition::Translation>>;

struct Record {
  Offset offset;
  std::uint64_t content = 0, stamped = 0;  // hashes without and with the timestamp
  Duration visible;                        // in a transaction: when that ended
  bool committed = true;                   // false: its transaction is open or has aborted
  bool aborted = false;
  std::optional<std::uint64_t> key = {};  // a hash
};

struct Log {
  std::vector<Record> records;
  bool lost = false, unreadable = false;
  bool has_mirror = false;  // a client with a mirror's id has written to it
};

std::map<Name, const PartitionState*> partitions_of(const lab::Lab& lab) {
  std::map<Name, const PartitionState*> out;
  for (const auto& [ref, placed] : lab.run().driver().watch().partitions()) {
    const std::string* topic = lab.run().driver().watch().name_of(ref.topic);
    const PartitionState* partition = lab.run().suite().state().find(ref);
    if (topic != nullptr && partition != nullptr && !partition->deleted)
      out[{*topic, ref.partition.value()}] = partition;
  }
  return out;
}

Log read_log(WatchedLab site, const PartitionState& partition,
             const std::function<void(const RecordView&, Duration)>& also = {}) {
  Log log;
  log.lost = std::ranges::any_of(partition.cuts, [](const auto& cut) { return cut.from < cut.to; });
  std::map<ProducerId, std::vector<std::size_t>> in_transaction;
  for (const checkers::LogEntry& entry : partition.ghost) {
    const std::optional<protocol::Batch> batch = site.lab.ledger().stored(partition, entry);
    log.unreadable = log.unreadable || !batch;
    if (!batch) continue;
    const Duration at = site.watch.committed_at(partition.ref, entry.base);
    if (batch->is_control()) {
      for (const std::size_t index : std::exchange(in_transaction[batch->producer_id], {})) {
        log.records[index].visible = at;
        log.records[index].aborted = !log.records[index].committed;
      }
      continue;
    }
    const bool committed = !batch->is_transactional() ||
                           site.lab.run().suite().state().transactions().outcome_at(
                               partition, entry.base) == note::TransactionOutcome::kCommitted;
    protocol::RecordReader reader(*batch);
    for (RecordView view; reader.next(view);) {
      if (batch->is_transactional())
        in_transaction[batch->producer_id].push_back(log.records.size());
      const std::uint64_t content = lab::hash_of_content(0, view);
      const std::uint64_t stamped = fold(content, static_cast<std::uint64_t>(view.timestamp));
      log.records.push_back({view.offset, content, stamped, at, committed});
      if (view.key) log.records.back().key = std::hash<std::string_view>()(text_of(*view.key));
      if (also && committed) also(view, at);
    }
  }
  return log;
}

// The fields of a Kafka struct. After the end of the bytes `ok` is false.
struct Fields {
  std::string_view rest;
  bool ok = true;

  std::string_view take(std::size_t size) {
    ok = ok && size <= rest.size();
    const std::string_view taken = rest.substr(0, size);
    rest.remove_prefix(taken.size());
    return taken;
  }
  std::int64_t number(std::size_t size) {
    std::uint64_t value = 0;
    for (const char byte : take(size)) value = value << 8U | static_cast<unsigned char>(byte);
    return static_cast<std::int64_t>(value);
  }
  std::string text() { return std::string(take(static_cast<std::size_t>(number(2)))); }
};

// A key is the group, the remote topic and the partition. A value of version 0 begins with the
// offsets at the source and at the target.
void add_checkpoint(const RecordView& record, Duration at, Translations& out) {
  if (!record.key || !record.value) return;
  Fields key{text_of(*record.key)};
  Fields value{text_of(*record.value)};
  const std::string group = key.text();
  const Name partition{key.text(), static_cast<std::int32_t>(key.number(4))};
  const std::int64_t version = value.number(2);
  const sites::Sync offsets{Offset(value.number(8)), Offset(value.number(8))};
  if (key.ok && value.ok && version == 0) out[partition].push_back({group, offsets, at});
}

// With `shared`, other producers write to the target's topic too, so a record that the source lacks
// is no copy. Nor is one with another timestamp, unless a mirror may have written it.
void match(const std::vector<Record>& originals, const Log& target, bool shared,
           MirroredPartition& out) {
  std::set<std::uint64_t> stamps;
  for (const Record& original : originals) stamps.insert(original.stamped);
  const auto has_its_time = [&stamps](const Record& copy) { return stamps.contains(copy.stamped); };
  const bool keeps_times =
      (shared && !target.has_mirror) || std::ranges::any_of(target.records, has_its_time);
  const auto hash = keeps_times ? &Record::stamped : &Record::content;
  std::unordered_map<std::uint64_t, std::vector<std::size_t>> alike;
  for (std::size_t i = 0; i < originals.size(); ++i) alike[originals[i].*hash].push_back(i);
  std::size_t next = 0;
  std::set<std::uint64_t> strangers;
  for (const Record& copy : target.records) {
    const auto found = alike.find(copy.*hash);
    if (!copy.committed || (shared && found == alike.end())) continue;
    MirroredPartition::Copy& one = out.copies.emplace_back();
    one = {copy.offset, copy.visible, std::nullopt};
    if (found == alike.end()) {
      one.again = !strangers.insert(copy.*hash).second;
      continue;
    }
    // The next one due, else a repetition, else one beyond a gap.
    const auto later = std::ranges::lower_bound(found->second, next);
    const bool due = later != found->second.end() && *later == next;
    const std::size_t index = due || later == found->second.begin() ? *later : *(later - 1);
    one.original = index;
    next = std::max(next, index + 1);
  }
}

bool has_config(const scenario::ConfigMap& config, const std::string& name,
                std::string_view value) {
  const auto found = config.find(name);
  return found != config.end() && found->second.text == value;
}

// When the target committed the records that have no original, by their content.
std::multimap<std::uint64_t, Duration> without_original(const Log& target,
                                                        const MirroredPartition& pair) {
  std::multimap<std::uint64_t, Duration> out;
  for (const Record& record : target.records) {
    const auto copy =
        std::ranges::lower_bound(pair.copies, record.offset, {}, &MirroredPartition::Copy::offset);
    const bool matched =
        copy != pair.copies.end() && copy->offset == record.offset && copy->original;
    if (record.committed && !matched) out.emplace(record.content, record.visible);
  }
  return out;
}

// The acknowledged records of one partition, each once. A lost one may have been copied before.
void add_transits(const std::vector<const lab::Attempt*>& attempts, const SiteWatch& watch,
                  const Log& log, const Log& target, const MirroredPartition& pair,
                  std::vector<sites::Transit>& out) {
  std::map<Offset, Duration> arrivals;
  const std::vector<Duration> times = sites::arrivals_of(pair);
  for (std::size_t i = 0; i < times.size(); ++i) arrivals[pair.originals[i].offset] = times[i];
  std::set<std::pair<Offset, std::uint64_t>> seen;
  std::multimap<std::uint64_t, Duration> orphans = without_original(target, pair);
  for (const lab::Attempt* attempt : attempts) {
    protocol::RecordReader reader(attempt->batch);
    Offset offset = attempt->base;
    for (RecordView view; reader.next(view); offset = offset + 1) {
      const std::uint64_t content = lab::hash_of_content(0, view);
      const auto stored = std::ranges::lower_bound(log.records, offset, {}, &Record::offset);
      const bool kept =
          stored != log.records.end() && stored->offset == offset && stored->content == content;
      if (!seen.emplace(offset, content).second || (kept && !stored->committed)) continue;
      const auto arrival = kept ? arrivals.find(offset) : arrivals.end();
      out.push_back({watch.since_ready(attempt->ended),
                     arrival == arrivals.end() ? kForever : arrival->second, !kept});
      const auto [copy, end] = orphans.equal_range(content);
      if (kept || copy == end) continue;
      out.back().arrived = copy->second;
      orphans.erase(copy);
    }
  }
}

MirroredPartition pair_logs(const scenario::Mirror& mirror, const PartitionState& source,
                            const Log& from, const Log& to, const sites::Copies& copies) {
  MirroredPartition out;
  out.lost = from.lost || to.lost;
  out.unreadable = from.unreadable || to.unreadable;
  const bool sees_aborted =
      !has_config(mirror.consumer_config, "isolation.level", "read_committed");
  std::vector<Record> wanted;
  for (const Record& record : from.records) {
    if (!sees_aborted && !record.committed) continue;
    wanted.push_back(record);
    out.originals.push_back({record.offset, source.gone(record.offset).has_value(), record.aborted,
                             record.committed ? record.key : std::nullopt});
  }
  if (!copies.from_latest()) out.compacted_below = source.compacted_below;
  match(wanted, to, mirror.config.keeps_names(), out);
  return out;
}

}  // namespace

WireCopies compare_sites(const scenario::Mirror& mirror, WatchedLab source, WatchedLab target) {
  const bool from_latest = has_config(mirror.consumer_config, "auto.offset.reset", "latest");
  WireCopies out{{mirror.config.is_exactly_once(), from_latest}, {}, {}, {}};
  const std::map<Name, const PartitionState*> targets = partitions_of(target.lab);
  Translations translations;
  for (const auto& [name, partition] : targets) {
    if (name.first != scenario::checkpoints_topic(mirror)) continue;
    read_log(target, *partition, [&translations](const RecordView& record, Duration at) {
      add_checkpoint(record, at, translations);
    });
  }
  std::map<PartitionRef, std::vector<const lab::Attempt*>> acked;
  for (const lab::Attempt& attempt : source.lab.ledger().attempts()) {
    if (attempt.outcome == lab::Attempt::Outcome::kAcked && attempt.base >= Offset(0))
      acked[attempt.partition].push_back(&attempt);
  }
  std::set<PartitionRef> mirrored;
  for (const lab::Attempt& attempt : target.lab.ledger().attempts()) {
    if (attempt.client->mirrors) mirrored.insert(attempt.partition);
  }
  for (const auto& [name, partition] : partitions_of(source.lab)) {
    if (!scenario::copies(mirror, name.first)) {
      const bool own =
          !scenario::is_housekeeping(name.first) && !name.first.starts_with(mirror.to + '.');
      if (own && acked.contains(partition->ref) &&
          std::ranges::count(out.left_out, name.first) == 0)
        out.left_out.push_back(name.first);
      continue;
    }
    const Name remote{scenario::remote_topic(mirror, name.first), name.second};
    if (name.second == 0) out.topics.push_back(remote.first);
    const auto copy = targets.find(remote);
    const Log from = read_log(source, *partition);
    Log to = copy == targets.end() ? Log() : read_log(target, *copy->second);
    to.has_mirror = copy != targets.end() && mirrored.contains(copy->second->ref);
    MirroredPartition pair = pair_logs(mirror, *partition, from, to, out.copies);
    pair.name = fmt::format("{}-{}", name.first, name.second);
    pair.translations = std::move(translations[remote]);
    out.copies.add(pair, std::nullopt);
    add_transits(acked[partition->ref], source.watch, from, to, pair, out.transits);
  }
  return out;
}

}  // namespace logarium::sites_lab
