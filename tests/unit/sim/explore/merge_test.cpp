#include "sim/explore/merge.hpp"

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>
#include <filesystem>
#include <string>
#include <vector>

using namespace logarium;
using namespace logarium::explore;

namespace {

// A folder for results files, gone after the test.
struct MergeFolder {
  MergeFolder()
      : path(std::filesystem::temp_directory_path() /
             ("logarium-merge-" + std::to_string(::getpid()))) {
    std::filesystem::remove_all(path);
    std::filesystem::create_directory(path);
  }
  ~MergeFolder() { std::filesystem::remove_all(path); }
  MergeFolder(const MergeFolder&) = delete;
  MergeFolder& operator=(const MergeFolder&) = delete;

  // What the sweep of a part has kept of seeds 1..4.
  [[nodiscard]] KeptResults keep(std::uint32_t shard, const std::vector<SeedResult>& results,
                                 const std::string& ended = "all done") const {
    const std::string name = std::to_string(++files) + ".results";
    Result<ResultsFile> file =
        ResultsFile::open((path / name).string(), {"0123", "{}", "outage", "outage.json", ""});
    REQUIRE(file);
    KeptResults out(std::move(file).value());
    REQUIRE(out.file().add(ResultsPart{1, 4, shard, 2, ended}).ok());
    for (const SeedResult& one : results) REQUIRE(out.add(one).ok());
    return out;
  }

  std::filesystem::path path;
  mutable int files = 0;
};

SeedResult passed(std::uint64_t seed) {
  SeedResult out;
  out.seed = seed;
  out.as_expected = true;
  out.digest = seed * 100;
  return out;
}

SeedResult ended(std::uint64_t seed, std::string_view property) {
  SeedResult out;
  out.seed = seed;
  out.verdict = run::Verdict::kFail;
  out.property = property;
  return out;
}

Result<SweepResult> merged(KeptResults one, KeptResults two) {
  std::vector<KeptResults> files;
  files.push_back(std::move(one));
  files.push_back(std::move(two));
  return merge(files);
}

}  // namespace

TEST_CASE("two parts are one sweep; what one of them lacks is said") {
  const MergeFolder folder;
  const Result<SweepResult> whole =
      merged(folder.keep(1, {passed(1), passed(3)}), folder.keep(2, {passed(2), ended(4, "R3")}));
  REQUIRE(whole);
  CHECK(whole.value().done == std::vector<std::uint64_t>{1, 2, 3, 4});
  CHECK(whole.value().failures.size() == 1);
  CHECK(whole.value().stopped == Stopped::kNo);
  const Result<SweepResult> killed =
      merged(folder.keep(1, {passed(1), passed(3)}), folder.keep(2, {passed(2)}, ""));
  REQUIRE(killed);
  CHECK(killed.value().stopped == Stopped::kMissing);
  CHECK(killed.value().missing == "part 2/2 of seeds 1..4 was killed or is still running");
}

TEST_CASE("files that differ about a seed are no one sweep") {
  const MergeFolder folder;
  SeedResult other = passed(1);
  other.digest = 7;
  const Result<SweepResult> both = merged(folder.keep(1, {passed(1)}), folder.keep(1, {other}));
  REQUIRE_FALSE(both);
  CHECK(both.error().message.find("disagree on seed 1: digests 0000000000000064 and "
                                  "0000000000000007") != std::string::npos);
}

TEST_CASE("a seed that crashed in one sweep and not in another has not crashed") {
  const MergeFolder folder;
  for (const bool first : {true, false}) {
    KeptResults crashed = folder.keep(1, {ended(1, kCrash), passed(3)});
    KeptResults right = folder.keep(1, {passed(1)});
    const Result<SweepResult> both = first ? merged(std::move(crashed), std::move(right))
                                           : merged(std::move(right), std::move(crashed));
    REQUIRE(both);
    CHECK(both.value().failures.empty());
    CHECK(both.value().as_expected == 2);
  }
}
