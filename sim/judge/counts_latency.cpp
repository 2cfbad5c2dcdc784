// Counter: latencies.
#include <fmt/format.h>

#include <utility>

#include "sim/judge/counts.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

history::Latencies Counter::write_latencies(const Filter& filter) const {
  history::Latencies out;
  for (const Records::Producer& one : outcome_.records.producers) {
    if (has_topic(filter, one.sent.topic) && has_client(filter, one.sent.client))
      out.add(one.sent.latency);
  }
  return out;
}

history::Latencies Counter::end_to_end_latencies(const Filter& filter) const {
  history::Latencies out;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    if (has_topic(filter, partition.topic)) out.add(partition.end_to_end);
  }
  return out;
}

void Counter::add_latencies(const Filter& filter, Counts& out) const {
  for (const auto& [kind, all] : {std::pair{"write", write_latencies(filter)},
                                  std::pair{"end-to-end", end_to_end_latencies(filter)}}) {
    const Impact::Latency latency = Impact::Latency::of(all);
    out[fmt::format("median {} latency", kind)] = latency.p50.whole_ms();
    out[fmt::format("p99 {} latency", kind)] = latency.p99.whole_ms();
    out[fmt::format("longest {} latency", kind)] = latency.max.whole_ms();
  }
}

std::optional<std::int64_t> Counter::least_of(const scenario::CountName& name) const {
  const std::string_view count = name.count->name;
  if (!count.ends_with(" latency") || count.starts_with("longest")) return std::nullopt;
  const history::Latencies all =
      count.ends_with("write latency") ? write_latencies(name) : end_to_end_latencies(name);
  return all.percentile_at_least(count.starts_with("median") ? 50 : 99).whole_ms();
}

}  // namespace logarium::run
