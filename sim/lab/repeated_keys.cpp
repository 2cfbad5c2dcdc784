#include "sim/lab/repeated_keys.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/hash.hpp"
#include "engine/base/printable.hpp"
#include "sim/lab/fates.hpp"

namespace logarium::lab {
namespace {

constexpr std::size_t kKeyBytesShown = 60;

struct RecordsOfKey {
  std::vector<std::uint64_t> values;  // their hashes, sorted
  std::set<PartitionRef> partitions;
};

std::map<std::string, RecordsOfKey> records_by_key(const run::Run& run, const Ledger& ledger,
                                                   const std::vector<std::string>& topics) {
  std::map<std::string, RecordsOfKey> out;
  const Fates fates(run, ledger, topics);
  fates.each_stored([&out](const StoredRecord& stored) {
    if (stored.deleted || !stored.visible || !stored.record.key) return;
    RecordsOfKey& own = out[std::string(text_of(*stored.record.key))];
    own.values.push_back(stored.record.value ? hash_bytes(*stored.record.value) : 0);
    own.partitions.insert(stored.partition.ref);
  });
  for (auto& [key, own] : out) std::ranges::sort(own.values);
  return out;
}

// The partitions of which a group got records twice. Readers without a group count as one.
std::set<PartitionRef> redelivered_partitions(const history::History& history) {
  std::set<PartitionRef> out;
  for (const auto& [ref, partition] : history.partitions()) {
    std::map<std::string, history::Deliveries> groups;
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = history.readers()[id];
      const history::Deliveries::Repeats& own = reading.deliveries.repeats();
      const std::int64_t shared =
          groups[reader.group.empty() ? reader.resumed : reader.group].merge(reading.deliveries);
      if (shared + own.after_change + own.without_change + own.doubtful > 0) out.insert(ref);
    }
  }
  return out;
}

}  // namespace

void add_repeated_keys(const run::Run& run, const Ledger& ledger, const scenario::Outputs& expected,
                       run::Evidence& evidence) {
  const run::PipelineResult totals = run::judge_pipeline(run, evidence, expected);
  if (!totals.by_totals || !totals.undecided.empty() || !totals.problem().empty()) return;
  const std::set<PartitionRef> redelivered = redelivered_partitions(run.history());
  auto outputs = records_by_key(run, ledger, expected.to);
  for (const auto& [key, inputs] : records_by_key(run, ledger, expected.from)) {
    const std::vector<std::uint64_t>&in = inputs.values, &out = outputs[key].values;
    const std::size_t pairs = std::min(in.size(), out.size());
    if (pairs < 2 || std::ranges::includes(in, out) || std::ranges::includes(out, in)) continue;
    const bool equal = in.front() != in.back() && std::set(out.begin(), out.end()).size() < pairs;
    const auto is_redelivered = [&](PartitionRef ref) { return redelivered.contains(ref); };
    if (!equal && std::ranges::none_of(inputs.partitions, is_redelivered)) continue;
    return evidence.doubts.push_back(
        printable(fmt::format("{} cannot be decided: {} inputs have key \"{}\", and {}",
                              totals.name(), in.size(), key.substr(0, kKeyBytesShown),
                              equal ? "some of their outputs are equal"
                                    : "records of their partition were delivered twice")));
  }
}

}  // namespace logarium::lab
