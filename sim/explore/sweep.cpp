#include "sim/explore/sweep.hpp"

#include <algorithm>
#include <charconv>
#include <new>
#include <utility>

#include "sim/explore/kept_results.hpp"
#include "sim/explore/pool.hpp"
#include "sim/run/memory.hpp"

namespace logarium::explore {
namespace {

std::optional<std::uint64_t> number(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (text.empty() || error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// One sweep: says which seed is next, and gathers what comes of each.
class Sweeping {
 public:
  explicit Sweeping(const SweepOptions& options)
      : options_(options), size_(options.shard.size(options.seeds)) {
    result_.asked = size_;
  }

  std::optional<std::uint64_t> next() {
    while (!over() && begun_ < size_) {
      const std::uint64_t seed = options_.shard.seed(options_.seeds, begun_);
      std::optional<SeedResult> known = find(seed);
      if (result_.trouble) return std::nullopt;
      if (!known) {
        if (options_.stop) result_.stopped = options_.stop();
        if (result_.stopped != Stopped::kNo) return std::nullopt;
        ++begun_;
        return seed;
      }
      ++begun_;
      ++result_.known;
      enter(std::move(*known));
    }
    return std::nullopt;
  }

  void take(const SeedResult& one) {
    if (options_.kept != nullptr) keep(options_.kept->add(one));
    enter(one);
  }

  SweepResult finish(bool complete, std::string out_of_memory = {}) {
    result_.out_of_memory = std::move(out_of_memory);
    result_.complete = complete;
    result_.sort();
    if (result_.stopped == Stopped::kTime || result_.stopped == Stopped::kInterrupted) add_saved();
    const bool broke_off = (!complete || result_.trouble) && result_.seeds < size_;
    if (broke_off && result_.stopped != Stopped::kFailure) name_missing();
    const bool ended = complete && result_.stopped != Stopped::kInterrupted;
    if (options_.kept == nullptr || result_.trouble) return std::move(result_);
    if (ended) keep(options_.kept->file().add(part(to_string(result_.stopped))));
    if (const std::string& why = result_.out_of_memory; !why.empty())
      keep(options_.kept->file().add(part(std::string(ResultsPart::kOutOfMemory) + why)));
    return std::move(result_);
  }

  // Says in the file which seeds it is to have.
  void announce() {
    if (options_.kept != nullptr) keep(options_.kept->file().add(part("")));
  }

 private:
  [[nodiscard]] bool over() const {
    return failed_ || result_.stopped != Stopped::kNo || result_.trouble.has_value();
  }
  [[nodiscard]] ResultsPart part(std::string_view ended) const {
    return {options_.seeds.first, options_.seeds.last, options_.shard.number, options_.shard.of,
            std::string(ended)};
  }
  void name_missing() {
    std::uint64_t place = 0;
    const auto seed = [&] { return options_.shard.seed(options_.seeds, place); };
    while (place < result_.done.size() && result_.done[place] == seed()) ++place;
    result_.stopped = Stopped::kMissing;
    result_.missing = "an error ended the sweep";
    result_.first_missing = seed();
  }
  // Saved seeds are finished, also if this sweep has not come to them. One that lacks the wanted
  // coverage counts only if it was not as expected.
  void add_saved() {
    if (options_.kept == nullptr || result_.trouble) return;
    const Result<std::vector<std::uint64_t>> saved = options_.kept->file().seeds();
    if (!saved) return keep(saved.error());
    const std::vector<std::uint64_t> done = result_.done;
    for (const std::uint64_t seed : saved.value()) {
      if (!options_.shard.has(options_.seeds, seed) || std::ranges::binary_search(done, seed))
        continue;
      const Result<std::optional<SeedResult>> one = options_.kept->find(seed);
      if (!one) {
        keep(one.error());
        break;
      }
      if (options_.coverage && !one.value().value().coverage && one.value()->as_expected) continue;
      ++result_.known;
      result_.add(one.value().value());
      if (options_.until_failure && one.value()->failed()) break;
    }
    result_.sort();
  }
  void keep(const Result<>& written) {
    if (!written && !result_.trouble) result_.trouble = written.error();
  }
  std::optional<SeedResult> find(std::uint64_t seed) {
    if (options_.kept == nullptr) return std::nullopt;
    Result<std::optional<SeedResult>> found = options_.kept->find(seed);
    if (!found) {
      result_.trouble = found.error();
      return std::nullopt;
    }
    // What ended a process, as when memory ran out, may have been no fault of the seed.
    if (found.value() && found.value()->property == kCrash) return std::nullopt;
    if (found.value() && options_.coverage && !found.value()->coverage) return std::nullopt;
    return std::move(found).value();
  }

  void enter(SeedResult one) {
    if (!options_.until_failure) return add(one);
    // Later seeds may end earlier. The first failure is that of the lowest seed, so each waits for
    // those before it.
    failed_ = failed_ || one.failed();
    const std::uint64_t seed = one.seed;
    waiting_.emplace(seed, std::move(one));
    while (!waiting_.empty() && result_.stopped != Stopped::kFailure &&
           waiting_.begin()->first == options_.shard.seed(options_.seeds, result_.seeds)) {
      const SeedResult first = std::move(waiting_.extract(waiting_.begin()).mapped());
      if (first.failed()) result_.stopped = Stopped::kFailure;
      add(first);
    }
  }
  void add(const SeedResult& one) {
    result_.add(one);
    if (options_.progress) options_.progress(result_);
  }

  const SweepOptions& options_;
  std::uint64_t size_;
  std::uint64_t begun_ = 0;
  bool failed_ = false;  // a seed has, and no later one is of interest
  std::map<std::uint64_t, SeedResult> waiting_;
  SweepResult result_;
};

}  // namespace

std::optional<SeedRange> parse_seeds(std::string_view text) {
  const std::size_t dots = text.find("..");
  const auto first = number(text.substr(0, dots));
  const auto last = dots == std::string_view::npos ? first : number(text.substr(dots + 2));
  if (!first || !last || *last < *first || *last - *first >= SeedRange::kSeedsMax) {
    return std::nullopt;
  }
  return SeedRange{*first, *last};
}

std::uint64_t Shard::size(const SeedRange& seeds) const {
  return seeds.size() < number ? 0 : (seeds.size() - number) / of + 1;
}

std::optional<Shard> parse_shard(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const auto which = number(text.substr(0, slash));
  const auto of = number(text.substr(slash + 1));
  if (!which || !of || *which < 1 || *which > *of || *of > Shard::kShardsMax) return std::nullopt;
  return Shard{static_cast<std::uint32_t>(*which), static_cast<std::uint32_t>(*of)};
}

std::string_view to_string(Stopped stopped) {
  switch (stopped) {
    case Stopped::kNo:
      return "all done";
    case Stopped::kFailure:
      return "first failure";
    case Stopped::kTime:
      return "time over";
    case Stopped::kInterrupted:
      return "interrupted";
    case Stopped::kMissing:
      return "parts missing";
  }
  return "?";
}

void SweepResult::add(const SeedResult& one) {
  const auto lost = one.counts.find("explained losses");
  if (one.as_expected && lost != one.counts.end() && lost->second > 0) losses.push_back(one.seed);
  ++seeds;
  done.push_back(one.seed);
  events += one.events;
  simulated_ns += one.simulated_ns;
  switch (one.verdict) {
    case run::Verdict::kPass:
      ++pass;
      break;
    case run::Verdict::kFail:
      ++fail;
      break;
    case run::Verdict::kInconclusive:
      ++inconclusive;
      break;
  }
  for (const auto& [name, count] : one.counts) {
    totals[name] += count;
    const auto [at, added] = least.emplace(name, count);
    if (!added) at->second = std::min(at->second, count);
  }
  for (const auto& [id, tally] : one.properties) {
    properties[id].checked += tally.checked;
    for (const auto& [name, count] : tally.excuses) properties[id].excuses[name] += count;
  }
  if (one.coverage) coverage.add(*one.coverage);
  if (!one.coverage && one.property != kCrash) ++uncovered;
  if (one.as_expected) {
    ++as_expected;
  } else if (one.failed()) {
    failures.push_back(one);
  } else {
    unclear.push_back(one);
  }
}

void SweepResult::sort() {
  const auto by_seed = [](const SeedResult& a, const SeedResult& b) { return a.seed < b.seed; };
  std::sort(failures.begin(), failures.end(), by_seed);
  std::sort(unclear.begin(), unclear.end(), by_seed);
  std::sort(losses.begin(), losses.end());
  std::sort(done.begin(), done.end());
}

SweepResult sweep(const scenario::Model& model, const SweepOptions& options) {
  Sweeping sweeping(options);
  sweeping.announce();
  const auto job = [&model, &options](std::uint64_t seed) {
    return options.coverage ? cover_seed(model, seed) : run_seed(model, seed);
  };
  try {
    return sweeping.finish(run_jobs([&sweeping] { return sweeping.next(); }, options.jobs, job,
                                    [&sweeping](const SeedResult& one) { sweeping.take(one); }));
  } catch (const std::bad_alloc& failure) {
    // The seeds that are done are still worth a report.
    return sweeping.finish(false, run::memory_advice(failure));
  }
}

}  // namespace logarium::explore
