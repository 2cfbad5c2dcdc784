#include "sim/explore/merge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "engine/base/digest.hpp"
#include "engine/base/ensure.hpp"
#include "engine/base/printable.hpp"

namespace logarium::explore {
namespace {

using Part = ResultsPart;

// Ranges that do not overlap, ascending.
std::vector<SeedRange> asked_for(const std::vector<Part>& parts) {
  std::vector<SeedRange> ranges;
  for (const Part& part : parts) ranges.push_back({part.first, part.last});
  std::sort(ranges.begin(), ranges.end(),
            [](const SeedRange& a, const SeedRange& b) { return a.first < b.first; });
  std::vector<SeedRange> out;
  for (const SeedRange& one : ranges) {
    if (out.empty() || one.first > out.back().last) {
      out.push_back(one);
    } else {
      out.back().last = std::max(out.back().last, one.last);
    }
  }
  return out;
}

// How many seeds of the ranges there are up to `last`.
std::uint64_t count_up_to(const std::vector<SeedRange>& ranges, std::uint64_t last) {
  std::uint64_t out = 0;
  for (const SeedRange& one : ranges) {
    if (one.first <= last) out += std::min(one.last, last) - one.first + 1;
  }
  return out;
}

// Which parts of a divided sweep no file has, or have not come to their end; empty when they all
// ended as they were to.
std::string missing_parts(const std::vector<Part>& parts, const std::vector<std::uint64_t>& seeds) {
  std::map<std::tuple<std::uint64_t, std::uint64_t, std::uint32_t>, std::set<std::uint32_t>> found;
  std::string out;
  const auto tell = [&out](const std::string& what) { out += (out.empty() ? "" : ", ") + what; };
  for (const Part& part : parts) {
    found[{part.first, part.last, part.shards}].insert(part.shard);
    const SeedRange range{part.first, part.last};
    const Shard shard{part.shard, part.shards};
    const bool began =
        shard.size(range) == 0 || std::ranges::binary_search(seeds, shard.seed(range, 0));
    if (began && !part.ended.empty()) continue;
    tell(fmt::format("part {}/{} of seeds {}..{} {}", part.shard, part.shards, part.first,
                     part.last,
                     part.ended.empty() ? "was killed or is still running" : "ran no seed"));
  }
  for (const auto& [of, shards] : found) {
    const auto [first, last, count] = of;
    for (std::uint32_t shard = 1; shard <= count; ++shard) {
      if (shards.contains(shard)) continue;
      if (out.size() > 300) return out + " and more";
      tell(fmt::format("no file has part {}/{} of seeds {}..{}", shard, count, first, last));
    }
  }
  return out;
}

// A part that ran all its seeds, and whose results are not all there; empty when there is none.
std::string lost_results(const std::vector<Part>& parts, const std::vector<std::uint64_t>& seeds) {
  for (const Part& part : parts) {
    if (part.ended != to_string(Stopped::kNo)) continue;
    const SeedRange range{part.first, part.last};
    const Shard shard{part.shard, part.shards};
    for (std::uint64_t place = 0; place < shard.size(range); ++place) {
      const std::uint64_t seed = shard.seed(range, place);
      if (std::binary_search(seeds.begin(), seeds.end(), seed)) continue;
      return fmt::format("part {}/{} of seeds {}..{} has lost the result of seed {}", part.shard,
                         part.shards, part.first, part.last, seed);
    }
  }
  return {};
}

std::uint64_t first_missing(const std::vector<SeedRange>& ranges,
                            const std::vector<std::uint64_t>& seeds) {
  for (const SeedRange& range : ranges) {
    for (std::uint64_t place = 0; place < range.size(); ++place) {
      const std::uint64_t seed = range.first + place;
      if (!std::binary_search(seeds.begin(), seeds.end(), seed)) return seed;
    }
  }
  return SeedRange{}.first;
}

// Each saved result as its seed and the index of its file, ascending.
using SavedSeeds = std::vector<std::pair<std::uint64_t, std::size_t>>;

// The result of one seed, which several files may have.
Result<SeedResult> result_in(std::vector<KeptResults>& files, const SavedSeeds& saved,
                             std::uint64_t seed) {
  std::optional<SeedResult> out;
  const KeptResults* from = nullptr;
  auto at = std::lower_bound(saved.begin(), saved.end(), SavedSeeds::value_type{seed, 0});
  for (; at != saved.end() && at->first == seed; ++at) {
    KeptResults& file = files[at->second];
    Result<std::optional<SeedResult>> found = file.find(seed);
    if (!found) return found.error();
    if (!found.value()) continue;
    // A process may have crashed for want of memory where another one did not.
    if (out && found.value()->property == kCrash) continue;
    if (out && out->property == kCrash) out.reset();
    if (out && out->digest != found.value()->digest) {
      return Error{
          fmt::format("{} and {} disagree on seed {}: digests {} and {}; one file is wrong, "
                      "because a seed gives the same run on every machine",
                      from->file().path(), file.file().path(), seed, to_hex(out->digest),
                      to_hex(found.value()->digest))};
    }
    if (out && (out->coverage || !found.value()->coverage)) continue;
    out = std::move(found).value();
    from = &file;
  }
  ENSURE(out);
  return *std::move(out);
}

Result<SavedSeeds> seeds_in(const std::vector<KeptResults>& files) {
  SavedSeeds out;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const Result<std::vector<std::uint64_t>> seeds = files[i].file().seeds();
    if (!seeds) return seeds.error();
    for (const std::uint64_t seed : seeds.value()) out.emplace_back(seed, i);
  }
  std::sort(out.begin(), out.end());
  return out;
}

Result<std::vector<Part>> parts_in(const std::vector<KeptResults>& files) {
  std::vector<Part> out;
  for (const KeptResults& file : files) {
    const ResultsOf& first = files.front().file().of();
    if (const std::string why = differs(file.file().of(), first); !why.empty()) {
      return Error{
          fmt::format("{}: {}, unlike {}; merged files must have the same scenario and version",
                      file.file().path(), why, files.front().file().path())};
    }
    const Result<std::vector<Part>> parts = file.file().parts();
    if (!parts) return parts.error();
    out.insert(out.end(), parts.value().begin(), parts.value().end());
  }
  return out;
}

bool ended_by(const std::vector<Part>& parts, Stopped stopped) {
  return std::any_of(parts.begin(), parts.end(),
                     [stopped](const Part& part) { return part.ended == to_string(stopped); });
}

bool is_one_sweep(const std::vector<Part>& parts) {
  return std::ranges::all_of(parts, [&parts](const Part& part) {
    return part.first == parts[0].first && part.last == parts[0].last &&
           part.shards == parts[0].shards;
  });
}

}  // namespace

Result<SweepResult> merge(std::vector<KeptResults>& files) {
  ENSURE(!files.empty());
  const Result<std::vector<Part>> parts = parts_in(files);
  if (!parts) return parts.error();
  const Result<SavedSeeds> saved = seeds_in(files);
  if (!saved) return saved.error();
  std::vector<std::uint64_t> seeds;
  for (const auto& [seed, file] : saved.value()) {
    if (seeds.empty() || seeds.back() != seed) seeds.push_back(seed);
  }
  const std::vector<SeedRange> ranges = asked_for(parts.value());
  SweepResult out;
  out.asked = count_up_to(ranges, SeedRange::kLastSeed);
  // Each part ended at its own first failure. That of the lowest seed is the first of all.
  const bool until_failure = seeds.size() < out.asked && is_one_sweep(parts.value()) &&
                             ended_by(parts.value(), Stopped::kFailure);
  for (const std::uint64_t seed : seeds) {
    const Result<SeedResult> one = result_in(files, saved.value(), seed);
    if (!one) return one.error();
    out.add(one.value());
    if (until_failure && one.value().failed()) {
      out.stopped = Stopped::kFailure;
      break;
    }
  }
  out.sort();
  const bool to_failure = out.stopped == Stopped::kFailure;
  const std::uint64_t wanted = to_failure ? count_up_to(ranges, out.done.back()) : out.asked;
  out.missing = lost_results(parts.value(), seeds);
  if (parts.value().empty()) out.missing = "the sweep was killed before its first seed";
  for (const Part& part : parts.value()) {
    if (out.seeds == wanted || !part.ended.starts_with(Part::kOutOfMemory)) continue;
    out.out_of_memory = printable(part.ended.substr(Part::kOutOfMemory.size()));
    out.missing = "an error ended the sweep";
  }
  if (out.missing.empty() && out.seeds < wanted) {
    out.missing = missing_parts(parts.value(), seeds);
    const bool timed = ended_by(parts.value(), Stopped::kTime);
    out.stopped = timed ? Stopped::kTime : Stopped::kFailure;
    if (out.missing.empty() && !timed && out.failures.empty())
      out.missing = "a part stopped at a crash that did not recur";
  }
  if (!out.missing.empty()) {
    out.stopped = Stopped::kMissing;
    out.first_missing = first_missing(ranges, seeds);
  }
  out.complete = true;
  return out;
}

}  // namespace logarium::explore
