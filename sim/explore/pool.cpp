#include "sim/explore/pool.hpp"

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <list>
#include <memory>
#include <string>

#include "sim/explore/signature.hpp"
#include "sim/explore/worker.hpp"
#include "sim/judge/judge.hpp"
#include "sim/run/memory.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/sites/verdict.hpp"

namespace logarium::explore {
namespace {

constexpr int kMemoryCheckMs = 50;

// Hands out numbers to workers and passes on what they find.
class Pool {
 public:
  Pool(const NextNumber& next, const Job& job, const std::function<void(const SeedResult&)>& each)
      : next_(next), job_(job), each_(each) {}

  bool run(std::uint32_t processes) {
    for (std::uint32_t i = 0; i < processes && more(); ++i) add_worker();
    while (!workers_.empty()) wait();
    return !more();
  }

 private:
  // Whether there is a number to give.
  bool more() {
    if (!waiting_ && !ended_) waiting_ = next_();
    ended_ = !waiting_;
    return !ended_;
  }

  void add_worker() {
    std::vector<int> others;
    for (const Worker& worker : workers_) others.push_back(worker.socket());
    std::optional<Worker> worker = Worker::start(job_, others);
    if (!worker) return;
    workers_.push_back(std::move(*worker));
    give(workers_.back());
  }
  void give(Worker& worker) {
    worker.give(*waiting_);
    waiting_.reset();
  }

  // Each worker holds its own memory against the limit; here it is that of all together.
  void check_memory() {
    const auto now = std::chrono::steady_clock::now();
    if (workers_.size() < 2 || now < next_memory_check_) return;
    next_memory_check_ = now + std::chrono::milliseconds(kMemoryCheckMs);
    std::int64_t bytes = 0;
    for (const Worker& worker : workers_)
      bytes += run::resident_bytes(std::to_string(worker.process()));
    run::check_memory_of_workers(bytes, workers_.size());
  }

  void wait() {
    check_memory();
    std::vector<pollfd> waiting;
    for (const Worker& worker : workers_) waiting.push_back({worker.socket(), POLLIN, 0});
    if (::poll(waiting.data(), waiting.size(), kMemoryCheckMs) <= 0) return;
    std::size_t i = 0;
    for (auto worker = workers_.begin(); i < waiting.size(); ++i) {
      const auto next = std::next(worker);
      if (waiting[i].revents != 0) serve(worker);
      worker = next;
    }
  }

  void serve(std::list<Worker>::iterator worker) {
    const std::optional<SeedResult> one = worker->take();
    if (!one) return;
    each_(*one);
    if (worker->alive() && more()) return give(*worker);
    const bool replace = !worker->alive() && more();
    workers_.erase(worker);
    if (replace) add_worker();
  }

  const NextNumber& next_;
  const Job& job_;
  const std::function<void(const SeedResult&)>& each_;
  std::optional<std::uint64_t> waiting_;  // taken from next_, and given to nobody yet
  bool ended_ = false;                    // next_ had nothing more
  std::list<Worker> workers_;
  std::chrono::steady_clock::time_point next_memory_check_;
};

std::vector<Violated> violated_in(const run::Outcome& outcome) {
  std::vector<Violated> out;
  for (const checkers::Violation& violation : outcome.violations) {
    const bool known = std::any_of(out.begin(), out.end(), [&violation](const Violated& one) {
      return one.id == violation.property.id;
    });
    if (!known) out.push_back({std::string(violation.property.id), violation.event});
  }
  return out;
}

SeedResult seed_result_of(const run::Outcome& outcome, std::uint64_t seed) {
  SeedResult result;
  result.seed = seed;
  result.verdict = outcome.verdict;
  result.as_expected = outcome.as_expected;
  result.expectation_failed = outcome.expectation_failed;
  result.digest = outcome.digest;
  result.events = outcome.events;
  result.simulated_ns = outcome.simulated.ns;
  result.violated = violated_in(outcome);
  name_failure(outcome, result);
  result.counts = outcome.counts;
  if (outcome.sites) result.counts.merge(sites::client_impact(*outcome.sites));
  for (const auto& one : outcome.properties) result.properties[std::string(one.id)] = one.tally;
  return result;
}

}  // namespace

bool run_jobs(const NextNumber& next, std::uint32_t jobs, const Job& job,
              const std::function<void(const SeedResult&)>& each) {
  return Pool(next, job, each).run(jobs);
}

bool run_jobs(const SeedRange& numbers, std::uint32_t jobs, const Job& job,
              const std::function<void(const SeedResult&)>& each) {
  std::uint64_t given = 0;
  const NextNumber next = [&numbers, &given]() -> std::optional<std::uint64_t> {
    if (given == numbers.size()) return std::nullopt;
    return numbers.first + given++;
  };
  return run_jobs(next, jobs, job, each);
}

SeedResult run_seed(const scenario::Model& model, std::uint64_t seed) {
  if (model.sites) {
    sites::SitesRun all(*model.sites, seed);
    all.to_end();
    return seed_result_of(sites::judge(all), seed);
  }
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(model, seed)));
  run.to_end();
  return seed_result_of(run::judge(run), seed);
}

SeedResult cover_seed(const scenario::Model& model, std::uint64_t seed) {
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(model, seed)));
  Coverage coverage = cover(run, model);
  SeedResult result = seed_result_of(run::judge(run), seed);
  result.coverage = std::move(coverage);
  return result;
}

}  // namespace logarium::explore
