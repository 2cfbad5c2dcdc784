#include "sim/explore/compare.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/digest.hpp"
#include "engine/base/ensure.hpp"
#include "sim/explore/pool.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/sample_resolution.hpp"

namespace logarium::explore {
namespace {

// A latency is 0 also if there was no record to measure.
bool is_measured(const SeedResult& run, const std::string& count) {
  if (run.counts.at(count) > 0 || !count.ends_with(" latency")) return true;
  const auto records = run.counts.find(count.ends_with("write latency") ? "acked" : "consumed");
  return records != run.counts.end() && records->second > 0;
}

unsigned absent_clients(const scenario::Model& model) {
  using scenario::ClientKind;
  using scenario::Count;
  if (model.sites != nullptr) return 0;
  unsigned absent =
      Count::kOfConsumers | Count::kOfProducers | Count::kOfCopiers | Count::kOfTransactions;
  for (const scenario::Client& client : model.clients) {
    if (client.kind != ClientKind::kProducer) absent &= ~Count::kOfConsumers;
    if (client.kind != ClientKind::kConsumer) absent &= ~Count::kOfProducers;
    if (client.kind == ClientKind::kCopier) absent &= ~Count::kOfCopiers;
    if (scenario::is_transactional(client)) absent &= ~Count::kOfTransactions;
  }
  return absent;
}

// What one variant has shown so far.
class Gathered {
 public:
  explicit Gathered(const Variant& variant) {
    out_.name = variant.name;
    out_.path = variant.path;
    out_.story = variant.model.story;
    out_.settings = variant.settings;
    out_.absent_clients = absent_clients(variant.model);
    out_.sample = variant.model.sample;
    if (out_.sample > 1) out_.spacing = scenario::resolution_of(variant.model).spacing;
  }

  void add(SeedResult one) {
    out_.pass += one.verdict == run::Verdict::kPass ? 1 : 0;
    out_.fail += one.verdict == run::Verdict::kFail ? 1 : 0;
    out_.inconclusive += one.verdict == run::Verdict::kInconclusive ? 1 : 0;
    out_.may_miss_loss = out_.may_miss_loss || one.may_miss_loss;
    out_.as_expected += one.as_expected ? 1 : 0;
    for (const auto& [name, count] : one.counts) {
      std::vector<std::int64_t>& values = values_[name];
      if (is_measured(one, name)) values.push_back(count);
    }
    // Sums, since seeds come in any order.
    Digest events, counts;
    events.add(one.seed);
    events.add(one.digest);
    digests_ += events.value();
    counts.add(one.seed);
    counts.add(static_cast<std::uint64_t>(one.verdict));
    for (const auto& [name, count] : one.counts) counts.add(count);
    digests_of_counts_ += counts.value();
    all_ended_ = all_ended_ && one.events > 0;
    if (!one.as_expected) out_.unexpected.push_back(std::move(one));
  }

  VariantResult result() && {
    std::sort(out_.unexpected.begin(), out_.unexpected.end(),
              [](const SeedResult& a, const SeedResult& b) { return a.seed < b.seed; });
    for (auto& [name, values] : values_) {
      if (values.empty()) {
        out_.unmeasured.insert(name);
        values.push_back(0);
      }
      std::sort(values.begin(), values.end());
      // Of an even number of values the lower one of the middle: a value that there was.
      out_.counts[name] = {values.front(), values[(values.size() - 1) / 2], values.back()};
    }
    const bool any = out_.pass + out_.fail + out_.inconclusive > 0;
    if (any && all_ended_) {
      out_.digest = digests_;
      out_.digest_of_counts = digests_of_counts_;
    }
    return std::move(out_);
  }

 private:
  VariantResult out_;
  std::map<std::string, std::vector<std::int64_t>> values_;
  std::uint64_t digests_ = 0, digests_of_counts_ = 0;
  bool all_ended_ = true;
};

}  // namespace

std::vector<std::pair<const SeedResult*, std::size_t>> VariantResult::unexpected_groups() const {
  std::vector<std::pair<const SeedResult*, std::size_t>> out;
  std::map<std::pair<bool, std::string_view>, std::size_t> places;
  for (const SeedResult& one : unexpected) {
    const auto [place, fresh] = places.try_emplace({one.failed(), one.signature}, out.size());
    if (fresh) out.emplace_back(&one, 0);
    ++out[place->second].second;
  }
  std::stable_partition(out.begin(), out.end(),
                        [](const auto& group) { return group.first->failed(); });
  return out;
}

Spread VariantResult::spread(std::string_view count) const {
  const auto found = counts.find(std::string(count));
  return found == counts.end() ? Spread{} : found->second;
}

bool Comparison::differs(std::string_view count) const {
  return std::any_of(variants.begin(), variants.end(), [&](const VariantResult& one) {
    return one.spread(count) != variants.front().spread(count);
  });
}

bool Comparison::is_sampled() const {
  return std::any_of(variants.begin(), variants.end(),
                     [](const VariantResult& one) { return one.sample > 1; });
}

bool Comparison::is_one_scenario() const {
  return std::all_of(variants.begin(), variants.end(), [this](const VariantResult& one) {
    return one.name == variants.front().name;
  });
}

std::set<std::string_view> Comparison::count_names() const {
  std::set<std::string_view> out;
  for (const VariantResult& one : variants) {
    for (const auto& [name, spread] : one.counts) out.insert(name);
  }
  return out;
}

std::vector<std::string_view> Comparison::rows() const {
  const std::set<std::string_view> names = count_names();
  std::vector<std::string_view> out = scenario::counts_to_compare();
  for (const scenario::Count& count : scenario::counts_of_sites()) {
    if (names.contains(count.name)) out.push_back(count.name);
  }
  std::set<std::string> topics;
  std::vector<std::string_view> of_topics;
  for (const std::string_view name : names) {
    const auto one = scenario::parse_count_name(name);
    if (!one || one.value().topic.empty()) continue;
    topics.insert(one.value().topic);
    const std::string_view count = one.value().count->name;
    if (count.starts_with("seconds") || count == "lost") of_topics.push_back(name);
  }
  if (topics.size() > 1) out.insert(out.end(), of_topics.begin(), of_topics.end());
  return out;
}

bool Comparison::is_never(std::string_view count) const {
  return std::all_of(variants.begin(), variants.end(),
                     [count](const VariantResult& one) { return one.spread(count).greatest == 0; });
}

// Run i is that of variant i % n, so that all of them get on with the first seeds. A seed counts
// once every variant has run it.
Comparison compare(const std::vector<Variant>& variants, const CompareOptions& options) {
  ENSURE(!variants.empty());
  ENSURE(options.seeds.size() <= CompareOptions::kRunsMax / variants.size());
  const std::uint64_t runs = options.seeds.size() * variants.size();
  const auto seed_of = [&](std::uint64_t number) {
    return options.seeds.first + number / variants.size();
  };
  const auto job = [&](std::uint64_t number) {
    SeedResult result = run_seed(variants[number % variants.size()].model, seed_of(number));
    result.seed = number;
    return result;
  };
  std::uint64_t given = 0;
  const NextNumber next = [&]() -> std::optional<std::uint64_t> {
    if (given == runs || (options.stop && options.stop())) return std::nullopt;
    return given++;
  };
  std::vector<Gathered> gathered(variants.begin(), variants.end());
  std::map<std::uint64_t, std::map<std::size_t, SeedResult>> begun;  // by seed, then by variant
  std::uint64_t done = 0;
  Comparison out;
  out.complete = run_jobs(next, options.jobs, job, [&](const SeedResult& one) {
    SeedResult result = one;
    result.seed = seed_of(one.seed);
    if (options.progress) options.progress(result);
    const auto seed = begun.try_emplace(result.seed).first;
    seed->second.emplace(one.seed % variants.size(), std::move(result));
    if (seed->second.size() < variants.size()) return;
    for (auto& [variant, of_variant] : seed->second) gathered[variant].add(std::move(of_variant));
    begun.erase(seed);
    ++done;
  });
  out.seeds = {options.seeds.first, options.seeds.first + done - 1};
  if (out.complete && given < runs) out.interrupted = options.seeds.size();
  for (Gathered& one : gathered) out.variants.push_back(std::move(one).result());
  for (auto& [seed, of_seed] : begun) {
    for (auto& [variant, one] : of_seed) {
      if (!one.as_expected) out.variants[variant].unexpected.push_back(std::move(one));
    }
  }
  const std::vector<std::string_view> rows = out.rows();
  for (VariantResult& one : out.variants) {
    for (const std::string_view count : rows) {
      if (!one.counts.contains(std::string(count))) one.unmeasured.emplace(count);
    }
  }
  return out;
}

}  // namespace logarium::explore
