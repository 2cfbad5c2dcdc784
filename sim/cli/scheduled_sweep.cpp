#include "sim/cli/scheduled_sweep.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include "engine/base/digest.hpp"
#include "engine/base/printable.hpp"
#include "sim/batch/kubernetes.hpp"
#include "sim/batch/slurm_sweep.hpp"
#include "sim/command/interrupt.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {

bool scheduler_options_fit(const SweepVerb& verb) {
  const bool slurm = verb.scheduler == "slurm";
  const bool kubernetes = verb.scheduler == "kubernetes";
  const bool reports = verb.format == Format::kJson || verb.ci.wanted() || verb.shrink;
  const std::array<std::pair<bool, std::string_view>, 7> errors{{
      {verb.shards > 0 && verb.scheduler.empty(),
       "--shards requires --scheduler; --shard I/N runs one shard here"},
      {!verb.shard.empty() && !verb.scheduler.empty(),
       "--shard cannot be used with --scheduler; --shards N sets the number of shards"},
      {!verb.sbatch.empty() && !slurm, "--sbatch requires --scheduler slurm"},
      {slurm && verb.results.empty(),
       "--scheduler slurm requires --results FOLDER, a folder that all nodes share"},
      {!kubernetes && !(verb.image.empty() && verb.volume.empty()),
       "--image and --volume require --scheduler kubernetes"},
      {kubernetes && (verb.image.empty() || verb.volume.empty()),
       "--scheduler kubernetes requires --image and --volume"},
      {kubernetes && reports,
       "--scheduler kubernetes only prints a Job; give --json, --junit and --github to `sweep "
       "merge`, which also prints the commands that minimise failures"},
  }};
  for (const auto& [wrong, message] : errors) {
    if (!wrong) continue;
    complain(fmt::format("sweep: {}", message));
    return false;
  }
  for (const std::string& option : verb.sbatch) {
    constexpr std::array<std::string_view, 8> kOwn = {"--array", "-a", "--output",  "-o",
                                                      "--chdir", "-D", "--requeue", "--open-mode"};
    if (std::ranges::any_of(kOwn, [&](std::string_view one) { return option.starts_with(one); })) {
      complain(fmt::format("sweep: note: --sbatch {} has no effect; the sweep sets that itself",
                           printable(option)));
    }
    // Any other word would be taken for the script.
    if (option.starts_with('-') && option != "-" && option != "--") continue;
    complain(
        fmt::format("sweep: --sbatch {}: expected one option of sbatch with its value, as in "
                    "--sbatch=--partition=short",
                    printable(option)));
    return false;
  }
  return true;
}

std::string sweep_id(const explore::ResultsOf& of, explore::SeedRange seeds, bool timed) {
  return to_hex(hash_text(fmt::format("{} {}..{} {}{}", of.fingerprint, seeds.first, seeds.last,
                                      of.scenario, timed ? "" : " to the end")));
}

batch::ShardJob shard_job(const SweepVerb& verb, explore::SeedRange seeds, explore::ResultsOf of) {
  constexpr std::uint64_t kShardsUsual = 10;
  const auto usual = static_cast<std::uint32_t>(std::min(kShardsUsual, seeds.size()));
  batch::ShardJob job{std::move(of), seeds,         verb.shards > 0 ? verb.shards : usual,
                      verb.jobs,     verb.coverage, {}};
  if (verb.until_failure) job.options.emplace_back("--until-failure");
  if (!verb.time.empty()) job.options.push_back("--time=" + verb.time);
  if (!verb.memory.empty()) job.options.push_back("--memory=" + verb.memory);
  return job;
}

std::variant<explore::SweepResult, ExitCode> sweep_on_slurm(const SweepVerb& verb,
                                                            const batch::ShardJob& job,
                                                            Progress& progress) {
  std::error_code failure;
  const batch::SlurmOptions options{
      .folder = verb.results,
      .program = std::filesystem::read_symlink("/proc/self/exe", failure),
      .sbatch = verb.sbatch,
      .interrupted = Interrupt::asked,
      .progress =
          [&progress](const batch::ShardState& sum, std::uint64_t known) {
            progress.show({sum.done, sum.failed, sum.inconclusive, known});
          },
      .say = [&progress](const std::string& line) { progress.say("sweep: " + line); }};
  Result<explore::SweepResult> result = batch::sweep_on_slurm(job, options);
  if (result) return std::move(result).value();
  complain("sweep: " + result.error().message);
  return ExitCode::kBadInput;
}

ExitCode print_manifest(const SweepVerb& verb, const batch::ShardJob& job) {
  const Result<batch::Manifest> manifest =
      batch::manifest_of(job, {verb.image, verb.volume, verb.results});
  if (!manifest) {
    complain("sweep: " + manifest.error().message);
    return ExitCode::kBadInput;
  }
  if (!print(manifest.value().yaml)) return ExitCode::kOwnFailure;
  complain(fmt::format(
      "sweep: create the Job {} with `kubectl create -f`; when it has ended, run "
      "this in its volume: logarium sweep merge{}{} {}/*.results",
      manifest.value().name, verb.coverage ? " --coverage" : "",
      verb.results.empty() ? "" : " --id " + sweep_id(job.of, job.seeds, !verb.time.empty()),
      printable(shell_word(manifest.value().folder))));
  return ExitCode::kAsExpected;
}

}  // namespace logarium::cli
