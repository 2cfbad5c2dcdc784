#pragma once
// `sweep --scheduler`: its options, and the calls to sim/batch.

#include <variant>

#include "sim/batch/shard_job.hpp"
#include "sim/cli/progress.hpp"
#include "sim/cli/verbs.hpp"

namespace logarium::cli {

// False, and complained of, when an option is missing or does not go with the scheduler, or none.
[[nodiscard]] bool scheduler_options_fit(const SweepVerb& verb);

// A hash of the program's version, the scenario, the seeds, and whether there is a time limit.
[[nodiscard]] std::string sweep_id(const explore::ResultsOf& of, explore::SeedRange seeds,
                                   bool timed);
[[nodiscard]] batch::ShardJob shard_job(const SweepVerb& verb, explore::SeedRange seeds,
                                        explore::ResultsOf of);
// An exit code, and complained of, when nothing could be submitted.
[[nodiscard]] std::variant<explore::SweepResult, ExitCode> sweep_on_slurm(
    const SweepVerb& verb, const batch::ShardJob& job, Progress& progress);
[[nodiscard]] ExitCode print_manifest(const SweepVerb& verb, const batch::ShardJob& job);

}  // namespace logarium::cli
