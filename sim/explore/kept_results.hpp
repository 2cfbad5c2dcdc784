#pragma once
// Kept results: what `sweep --results` has written of each seed, as results again. The file itself
// is sim/explore/results_file.hpp.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "engine/base/result.hpp"
#include "sim/explore/results_file.hpp"
#include "sim/explore/seed_result.hpp"

namespace logarium::explore {

// Whose results these are: this program's, of the model as it is run. `path` and `arguments` are
// what the command line said.
[[nodiscard]] ResultsOf results_of(const scenario::Model& model, std::string path,
                                   std::string arguments);

class KeptResults {
 public:
  explicit KeptResults(ResultsFile file) : file_(std::move(file)) {}

  // Empty when the seed has none.
  [[nodiscard]] Result<std::optional<SeedResult>> find(std::uint64_t seed);
  [[nodiscard]] Result<> add(const SeedResult& one);
  [[nodiscard]] ResultsFile& file() { return file_; }
  [[nodiscard]] const ResultsFile& file() const { return file_; }

 private:
  ResultsFile file_;
};

}  // namespace logarium::explore
