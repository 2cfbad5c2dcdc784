#include "sim/explore/kept_results.hpp"

#include <fmt/format.h>

#include "sim/explore/seed_line.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/trace/run_file.hpp"

namespace logarium::explore {

ResultsOf results_of(const scenario::Model& model, std::string path, std::string arguments) {
  return {trace::source_fingerprint(), scenario::write(model), model.name, std::move(path),
          std::move(arguments)};
}

Result<std::optional<SeedResult>> KeptResults::find(std::uint64_t seed) {
  const Result<std::optional<std::string>> line = file_.find(seed);
  if (!line) return line.error();
  if (!line.value()) return std::optional<SeedResult>();
  std::optional<SeedResult> out = from_line(*line.value());
  if (out && out->seed == seed) return out;
  return Error{fmt::format("{}: damaged: the result of seed {} is invalid", file_.path(), seed)};
}

Result<> KeptResults::add(const SeedResult& one) {
  return file_.add({one.seed, std::string(to_string(one.verdict)), one.signature, to_line(one)});
}

}  // namespace logarium::explore
