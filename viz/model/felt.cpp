#include "viz/model/felt.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <nlohmann/json.hpp>
#include <tuple>

#include "viz/model/labels.hpp"

namespace logarium::viz {
namespace {

using Json = nlohmann::json;

constexpr double kSecondsMax = 1e9;

std::string felt_text(const Json& json, const char* key) {
  const auto found = json.find(key);
  return found != json.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::optional<Instant> felt_time(const Json& json, const char* key) {
  const auto found = json.find(key);
  if (found == json.end() || !found->is_number()) return std::nullopt;
  const double seconds = found->get<double>();
  if (!(seconds >= 0 && seconds < kSecondsMax)) return std::nullopt;
  return Instant{std::llround(seconds * 1e6) * 1'000};
}

std::optional<FeltStretch> stretch_of(const Json& json) {
  if (!json.is_object()) return std::nullopt;
  const std::optional<Instant> from = felt_time(json, "from_s");
  const std::optional<Instant> to = felt_time(json, "to_s");
  if (!from || !to || *to < *from) return std::nullopt;
  const auto open = json.find("goes_on");
  FeltStretch out{*from, *to, felt_text(json, "why"),
                  open != json.end() && open->is_boolean() && open->get<bool>()};
  const auto phases = json.find("phases");
  if (phases == json.end() || !phases->is_array()) return out;
  for (const Json& phase : *phases) {
    const auto began = phase.is_object() ? felt_time(phase, "from_s") : std::nullopt;
    if (began) out.phases.emplace_back(*began, felt_text(phase, "why"));
  }
  return out;
}

std::optional<FeltPartition> partition_felt(const Json& json) {
  if (!json.is_object()) return std::nullopt;
  const auto number = json.find("partition");
  const auto stretches = json.find("stretches");
  if (number == json.end() || !number->is_number_integer()) return std::nullopt;
  if (stretches == json.end() || !stretches->is_array()) return std::nullopt;
  FeltPartition out{fmt::format("{}-{}", felt_text(json, "topic"), number->get<std::int64_t>()),
                    felt_text(json, "reader"),
                    {}};
  for (const Json& one : *stretches) {
    if (auto stretch = stretch_of(one)) out.stretches.push_back(std::move(*stretch));
  }
  return out;
}

// A topic that is made again under its name has two lists, which may touch.
void put_in_order(std::vector<FeltStretch>& stretches) {
  std::stable_sort(stretches.begin(), stretches.end(),
                   [](const FeltStretch& a, const FeltStretch& b) { return a.from < b.from; });
  std::vector<FeltStretch> out;
  for (FeltStretch& next : stretches) {
    if (!out.empty() && next.from < out.back().to) next.from = out.back().to;
    if (next.from < next.to || next.open) out.push_back(std::move(next));
  }
  stretches = std::move(out);
}

const FeltStretch* stretch_at(std::span<const FeltStretch> stretches, Instant now) {
  const auto after =
      std::upper_bound(stretches.begin(), stretches.end(), now,
                       [](Instant time, const FeltStretch& one) { return time < one.from; });
  if (after == stretches.begin()) return nullptr;
  const FeltStretch& last = *std::prev(after);
  return last.has(now) ? &last : nullptr;
}

// All of one partition: its writes first, if they ever stood still, then its readers.
std::span<const FeltPartition> entries_of(const std::vector<FeltPartition>& all,
                                          std::string_view partition) {
  const auto first =
      std::lower_bound(all.begin(), all.end(), partition,
                       [](const auto& one, std::string_view name) { return one.partition < name; });
  auto last = first;
  while (last != all.end() && last->partition == partition) ++last;
  return {first, last};
}

}  // namespace

const std::string& FeltStretch::why_at(Instant now) const {
  const auto phase = std::find_if(phases.rbegin(), phases.rend(),
                                  [now](const auto& one) { return one.first <= now; });
  return phase == phases.rend() ? why : phase->second;
}

void FeltStretch::add_causes(Instant begin, Instant end, FeltCauses& causes) const {
  const auto add = [&](const std::string& cause, Instant since, Instant until) {
    const Duration time = std::min(until, end) - std::max(since, begin);
    if (time.ns <= 0 && !phases.empty()) return;
    auto known = std::find_if(causes.begin(), causes.end(),
                              [&cause](const auto& one) { return one.first == cause; });
    if (known == causes.end()) known = causes.emplace(known, cause, Duration{});
    known->second = known->second + time;
  };
  if (phases.empty()) add(why, from, to);
  for (std::size_t i = 0; i < phases.size(); ++i) {
    add(phases[i].second, phases[i].first, i + 1 < phases.size() ? phases[i + 1].first : to);
  }
}

std::string words_of(const FeltCauses& causes) {
  constexpr std::int64_t kMuchShorter = 5;
  const FeltCauses::value_type *longest = nullptr, *second = nullptr;
  for (const auto& one : causes) {
    if (longest == nullptr || one.second > longest->second) {
      second = std::exchange(longest, &one);
    } else if (second == nullptr || one.second > second->second) {
      second = &one;
    }
  }
  if (longest == nullptr) return "unknown";
  if (second == nullptr || second->second * kMuchShorter < longest->second) return longest->first;
  return std::min(longest, second)->first + "; " + std::max(longest, second)->first;
}

std::string words_of(const FeltNow& now) {
  return fmt::format(
      "{} for {} ({})",
      now.reader.empty() ? "writes unavailable" : "reads of " + now.reader + " stalled",
      how_long(now.since), now.why);
}

Felt::Felt(std::vector<FeltPartition> partitions) {
  std::stable_sort(partitions.begin(), partitions.end(), [](const auto& a, const auto& b) {
    return std::tie(a.partition, a.reader) < std::tie(b.partition, b.reader);
  });
  for (FeltPartition& next : partitions) {
    if (next.stretches.empty()) continue;
    if (!partitions_.empty() && partitions_.back().partition == next.partition &&
        partitions_.back().reader == next.reader) {
      std::move(next.stretches.begin(), next.stretches.end(),
                std::back_inserter(partitions_.back().stretches));
    } else {
      partitions_.push_back(std::move(next));
    }
  }
  for (FeltPartition& one : partitions_) put_in_order(one.stretches);
}

Felt Felt::read(const std::string& outcome) {
  const Json json = Json::parse(outcome, nullptr, false);
  if (!json.is_object()) return {};
  const auto availability = json.find("availability");
  if (availability == json.end() || !availability->is_object()) return {};
  std::vector<FeltPartition> partitions;
  for (const std::string key : {"without_writes", "without_reads", "without_replication"}) {
    const auto list = availability->find(key);
    if (list == availability->end() || !list->is_array()) continue;
    for (const Json& one : *list) {
      std::optional<FeltPartition> partition = partition_felt(one);
      if (!partition) continue;
      if (key == "without_replication") partition->reader = "new records";
      partitions.push_back(std::move(*partition));
    }
  }
  return Felt(std::move(partitions));
}

std::span<const FeltStretch> Felt::without_writes(std::string_view partition) const {
  const std::span<const FeltPartition> told = entries_of(partitions_, partition);
  if (told.empty() || !told.front().reader.empty()) return {};
  return told.front().stretches;
}

std::optional<FeltNow> Felt::writes(std::string_view partition, Instant now) const {
  const FeltStretch* stretch = stretch_at(without_writes(partition), now);
  if (stretch == nullptr) return std::nullopt;
  return FeltNow{"", now - stretch->from, stretch->why_at(now)};
}

std::optional<FeltNow> Felt::reads(std::string_view partition, Instant now) const {
  std::optional<FeltNow> out;
  for (const FeltPartition& one : entries_of(partitions_, partition)) {
    const FeltStretch* stretch = one.reader.empty() ? nullptr : stretch_at(one.stretches, now);
    if (stretch == nullptr || (out && now - stretch->from <= out->since)) continue;
    out = FeltNow{one.reader, now - stretch->from, stretch->why_at(now)};
  }
  return out;
}

std::string words_of(const LongestFelt& longest) {
  const Duration lasted = longest.stretch.to - longest.stretch.from;
  std::string out =
      fmt::format("writes to {} were unavailable for {}", longest.partition, how_long(lasted));
  if (longest.others == 0) return out;
  return out + fmt::format("; also affected: {}", counted(longest.others, "other partition"));
}

std::optional<LongestFelt> longest_without_writes(const Felt& felt) {
  std::optional<LongestFelt> out;
  std::int64_t partitions = 0;
  for (const FeltPartition& one : felt.partitions()) {
    if (!one.reader.empty()) continue;
    ++partitions;
    for (const FeltStretch& stretch : one.stretches) {
      if (out && stretch.to - stretch.from <= out->stretch.to - out->stretch.from) continue;
      out = LongestFelt{one.partition, stretch, 0};
    }
  }
  if (out) out->others = partitions - 1;
  return out;
}

}  // namespace logarium::viz
