#include "sim/batch/slurm_sweep.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <optional>
#include <thread>
#include <utility>

#include "engine/base/printable.hpp"
#include "sim/batch/slurm.hpp"

namespace logarium::batch {
namespace {

// Short sweeps end soon, and long ones ask little of slurmctld.
constexpr std::chrono::milliseconds kPollFirst{100};
constexpr std::chrono::milliseconds kPollMax{10'000};

class SlurmSweep {
 public:
  SlurmSweep(const ShardJob& job, const SlurmOptions& options)
      : job_(job), options_(options), folder_(options.folder, job), shards_(job.shards + 1) {}

  Result<> start() {
    const std::string script = job_.script("$SLURM_ARRAY_TASK_ID", "${SLURM_CPUS_PER_TASK:-1}");
    if (const Result<> opened = folder_.open("#!/bin/sh\n" + script); !opened) {
      return Error{fmt::format("--results {}: {}", options_.folder, opened.error().message)};
    }
    if (folder_.path().string().find('\\') != std::string::npos) {
      return Error{fmt::format("--results {}: Slurm cannot write logs to a path with a backslash",
                               options_.folder)};
    }
    for (std::uint32_t shard = 1; shard <= job_.shards; ++shard) {
      verify(shard);
      const ShardState& state = shards_[shard].state;
      known_ += state.done;
      // As in a local sweep, a seed that crashed runs again; it is among those that failed.
      const bool whole = state.done == explore::Shard{shard, job_.shards}.size(job_.seeds);
      if (!state.ended || !whole || state.failed > 0) due_.insert(shard);
    }
    return submit();
  }

  explore::SweepResult finish() {
    const bool interrupted = !watch();
    cancel();
    Result<explore::SweepResult> merged = folder_.merge();
    explore::SweepResult result;
    if (merged) {
      result = std::move(merged).value();
    } else {
      result.complete = true;
      result.asked = job_.seeds.size();
      result.stopped = explore::Stopped::kMissing;
      result.first_missing = job_.seeds.first;
      result.missing = "the results cannot be merged";
      trouble_ = merged.error();
    }
    if (job_.coverage && result.uncovered > 0 && result.missing.empty()) {
      result.stopped = explore::Stopped::kMissing;
      result.first_missing = job_.seeds.first;
      result.missing = fmt::format("{} seeds have not run with --coverage", result.uncovered);
    }
    if (interrupted && result.stopped == explore::Stopped::kMissing) {
      result.stopped = explore::Stopped::kInterrupted;
    }
    result.known = known_;
    result.trouble = trouble_;
    return result;
  }

 private:
  struct Attempts {
    ShardState state;
    std::optional<std::uint64_t> job;  // while it is in the queue
    std::uint64_t done_before = 0;     // that job
    std::uint32_t in_vain = 0, damaged = 0;
  };

  // False when it was interrupted.
  bool watch() {
    std::chrono::milliseconds pause = kPollFirst;
    std::uint32_t failures = 0;
    while (!due_.empty() || !active_jobs().empty()) {
      show_progress();
      for (auto left = pause; left.count() > 0 && !options_.interrupted(); left -= kPollFirst) {
        std::this_thread::sleep_for(std::min(left, kPollFirst));
      }
      if (options_.interrupted()) return false;
      pause = std::min(pause + pause / 8, kPollMax);
      const Result<> polled = poll();
      if (!polled && options_.interrupted()) return false;
      failures = polled ? 0 : failures + 1;
      if (failures == 1) options_.say(polled.error().message + "; trying again");
      if (failures < SlurmOptions::kQueueFailuresMax) continue;
      trouble_ = polled.error();
      break;
    }
    return true;
  }

  // The queue is read first: a task that is not in it has written all that it will.
  Result<> poll() {
    const Result<std::map<Slurm::Task, Slurm::State>> queue = slurm_.queue();
    if (!queue) return queue.error();
    for (std::uint32_t shard = 1; shard <= job_.shards; ++shard) {
      Attempts& one = shards_[shard];
      if (!one.job) continue;
      const auto task = queue.value().find({*one.job, shard});
      if (task == queue.value().end()) {
        left_queue(shard);
      } else if (task->second == Slurm::State::kRunning) {
        if (const auto done = folder_.count(shard)) one.state.done = done.value();
      }
    }
    return submit();
  }

  void verify(std::uint32_t shard) {
    const Result<ShardState> state = folder_.verify(shard);
    shards_[shard].state = state ? state.value() : ShardState{};
    if (state) return;
    options_.say(state.error().message + "; the shard starts over");
    folder_.set_aside(shard);
    // A shard whose file is damaged again and again makes no progress.
    if (++shards_[shard].damaged <= SlurmOptions::kAttemptsMax) shards_[shard].done_before = 0;
  }

  void left_queue(std::uint32_t shard) {
    Attempts& one = shards_[shard];
    one.job.reset();
    verify(shard);
    if (one.state.ended) return;
    one.in_vain = one.state.done > one.done_before ? 0 : one.in_vain + 1;
    if (one.in_vain < SlurmOptions::kAttemptsMax) {
      options_.say(fmt::format("shard {} was lost; submitting it again", shard));
      due_.insert(shard);
      return;
    }
    options_.say(fmt::format("shard {} finished no seed in {} attempts; {}", shard,
                             SlurmOptions::kAttemptsMax, log_text(shard)));
    // The merged result must name it as missing.
    if (const Result<> opened = folder_.reopen(shard); !opened) trouble_ = opened.error();
  }

  [[nodiscard]] std::string log_text(std::uint32_t shard) const {
    const std::string path = folder_.path() / ShardFolder::log_name(std::to_string(shard));
    std::ifstream log(path);
    if (!log) return "it has no log; can the nodes write " + folder_.path().string() + "?";
    std::string last;
    for (std::string line; std::getline(log, line);) {
      if (!line.empty()) last = line;
    }
    return fmt::format("{} ends with: {}", path, printable(last));
  }

  // Slurm replaces %a with the index, also in the name of the folder.
  [[nodiscard]] std::string log_pattern() const {
    std::string folder;
    for (const char c : folder_.path().string()) folder.append(c == '%' ? 2 : 1, c);
    return folder + '/' + ShardFolder::log_name("%a");
  }

  Result<> submit() {
    if (due_.empty()) return Ok{};
    for (const std::uint32_t shard : due_) {
      if (const Result<> opened = folder_.reopen(shard); !opened) return opened;
    }
    // Of two equal options the last one counts.
    std::vector<std::string> options{"--job-name=logarium-sweep"};
    if (job_.jobs > 0) options.push_back(fmt::format("--cpus-per-task={}", job_.jobs));
    options.insert(options.end(), options_.sbatch.begin(), options_.sbatch.end());
    options.insert(options.end(), {"--no-requeue", "--chdir=" + folder_.path().string(),
                                   "--output=" + log_pattern(), "--open-mode=append"});
    std::vector<std::string> command = job_.arguments(folder_.scenario());
    command.insert(command.begin(), {folder_.script(), options_.program});
    const Result<std::uint64_t> id = slurm_.submit(due_, std::move(options), command);
    if (!id) return id.error();
    options_.say(fmt::format("submitted {} shard{} as Slurm job {}", due_.size(),
                             due_.size() == 1 ? "" : "s", id.value()));
    for (const std::uint32_t shard : std::exchange(due_, {})) {
      Attempts& one = shards_[shard];
      one.job = id.value();
      one.done_before = std::max(one.done_before, one.state.done);
    }
    return Ok{};
  }

  [[nodiscard]] std::set<std::uint64_t> active_jobs() const {
    std::set<std::uint64_t> jobs;
    for (const Attempts& one : shards_) {
      if (one.job) jobs.insert(*one.job);
    }
    return jobs;
  }

  void cancel() {
    const std::set<std::uint64_t> jobs = active_jobs();
    if (jobs.empty()) return;
    const Result<> cancelled = slurm_.cancel(jobs);
    options_.say(cancelled ? fmt::format("cancelled Slurm job {}", fmt::join(jobs, ", "))
                           : fmt::format("{}; run `scancel {}` yourself", cancelled.error().message,
                                         fmt::join(jobs, " ")));
  }

  void show_progress() const {
    ShardState sum;
    for (const Attempts& one : shards_) {
      sum.done += one.state.done;
      sum.failed += one.state.failed;
      sum.inconclusive += one.state.inconclusive;
    }
    // The failures of running shards are not counted yet, so the last line waits for the merge.
    if (sum.done < job_.seeds.size()) options_.progress(sum, known_);
  }

  const ShardJob& job_;
  const SlurmOptions& options_;
  ShardFolder folder_;
  Slurm slurm_;
  std::vector<Attempts> shards_;  // by number, from 1
  std::set<std::uint32_t> due_;   // to be submitted
  std::uint64_t known_ = 0;
  std::optional<Error> trouble_;
};

}  // namespace

Result<explore::SweepResult> sweep_on_slurm(const ShardJob& job, const SlurmOptions& options) {
  SlurmSweep sweep(job, options);
  if (const Result<> started = sweep.start(); !started) return started.error();
  return sweep.finish();
}

}  // namespace logarium::batch
