#pragma once
// ShardJob: a sweep as a scheduler runs it, in shards that each keep a results file.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/results_file.hpp"
#include "sim/explore/sweep.hpp"

namespace logarium::batch {

struct ShardJob {
  // Slurm's default MaxArraySize allows no more, and `merge` has all files open at once.
  static constexpr std::uint32_t kShardsMax = 1000;

  explore::ResultsOf of;  // shards run `of.scenario`, and report it as `of.path`
  explore::SeedRange seeds;
  std::uint32_t shards = 1;
  std::uint32_t jobs = 0;  // worker processes of each; 0: not given
  bool coverage = false;
  std::vector<std::string> options;  // passed on: "--until-failure", "--time=10m"

  // "seeds-1..200-shard-3-of-10.results"
  [[nodiscard]] std::string results_name(std::string_view shard) const;
  // The arguments of the program, without those that script() adds.
  [[nodiscard]] std::vector<std::string> arguments(const std::string& scenario_file) const;
  // A shell script that runs "$@" as one shard, in the folder of the results. `shard` and `workers`
  // are shell expressions. A verdict is no failure of the script.
  [[nodiscard]] std::string script(std::string_view shard, std::string_view workers) const;
};

}  // namespace logarium::batch
