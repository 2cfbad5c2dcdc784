#pragma once
// The results file: what a sweep has found of each seed so far, in a SQLite database. Each result
// is written when its seed has ended, so a sweep that was killed can go on, and the parts of a
// divided one can be put together.
//
// Tables: meta(key, value) says whose results these are; seed(seed, verdict, signature, result,
// hash) has a line for each seed, whose `result` belongs to sim/explore; part(first, last, shard,
// shards, ended) says which seeds each sweep was asked for. Several sweeps may write at a time.
//
// A reader believes nothing: foreign, damaged or newer files give an Error.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace logarium::explore {

inline constexpr std::int32_t kResultsId = 0x4c4f4753;  // "LOGS" in the database's header
inline constexpr std::int32_t kResultsFormat = 1;

// Whose results a file holds. The first two must be equal for all that one file, or one report, is
// made of.
struct ResultsOf {
  std::string fingerprint;  // of the program's sources
  std::string scenario;     // in full, with all that the command line changed
  std::string name;         // the scenario's
  std::string path;         // as it was given
  std::string arguments;    // that follow the path: " --set acks=1"
};
// Why results for the one cannot stand beside those of the other, as the end of a sentence that
// begins with the file; empty when they can.
[[nodiscard]] std::string differs(const ResultsOf& file, const ResultsOf& wanted);

// Which seeds a sweep was asked for, and how it ended.
struct ResultsPart {
  std::uint64_t first = 1, last = 1;
  std::uint32_t shard = 1, shards = 1;
  std::string ended;  // empty: it was killed, or goes on
  friend bool operator==(const ResultsPart&, const ResultsPart&) = default;

  // `ended` begins with this if a seed ran out of memory. The message follows.
  static constexpr std::string_view kOutOfMemory = "out of memory: ";
};

struct KeptResult {
  std::uint64_t seed = 0;
  std::string verdict, signature;  // for people with sqlite3
  std::string result;
};

class ResultsFile {
 public:
  // Begins a file, or goes on with one; fails when that holds something else, or results of others.
  [[nodiscard]] static Result<ResultsFile> open(const std::string& path, const ResultsOf& of);
  // One that is there.
  [[nodiscard]] static Result<ResultsFile> read(const std::string& path);
  ResultsFile(ResultsFile&&) noexcept;
  ResultsFile& operator=(ResultsFile&&) noexcept;
  ~ResultsFile();

  [[nodiscard]] const std::string& path() const;
  [[nodiscard]] const ResultsOf& of() const;
  // Those with a result, ascending.
  [[nodiscard]] Result<std::vector<std::uint64_t>> seeds() const;
  // Empty when the seed has none.
  [[nodiscard]] Result<std::optional<std::string>> find(std::uint64_t seed);
  // On disk afterwards, also when the process is killed. Replaces what the seed had.
  [[nodiscard]] Result<> add(const KeptResult& one);
  [[nodiscard]] Result<std::vector<ResultsPart>> parts() const;
  // Replaces the part of the same seeds and shard.
  [[nodiscard]] Result<> add(const ResultsPart& part);

 private:
  struct State;
  explicit ResultsFile(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace logarium::explore
