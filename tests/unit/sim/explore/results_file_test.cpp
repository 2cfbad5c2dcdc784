#include "sim/explore/results_file.hpp"

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>
#include <filesystem>
#include <fstream>
#include <limits>

#include "sim/trace/database.hpp"
#include "sim/trace/run_file.hpp"

using namespace logarium;
using namespace logarium::explore;
using trace::Database;
using trace::kApplicationId;

namespace {

const ResultsOf kOfOutage{"0123", "{ \"name\": \"outage\" }", "outage", "my/outage.json", ""};
constexpr std::uint64_t kGreatest = std::numeric_limits<std::uint64_t>::max();

// A path at which nothing stands, before the test and after it.
struct ResultsPath {
  explicit ResultsPath(const std::string& name)
      : path((std::filesystem::temp_directory_path() /
              (name + "-" + std::to_string(::getpid()) + ".results"))
                 .string()) {
    std::filesystem::remove(path);
  }
  ~ResultsPath() { std::filesystem::remove(path); }
  ResultsPath(const ResultsPath&) = delete;
  ResultsPath& operator=(const ResultsPath&) = delete;
  std::string path;
};

std::string refusal(const std::string& path, const ResultsOf& of) {
  const Result<ResultsFile> file = ResultsFile::open(path, of);
  return file ? "" : file.error().message.substr(path.size());
}

}  // namespace

TEST_CASE("results are there when the file is opened again, also by two at a time") {
  const ResultsPath at("again");
  Result<ResultsFile> one = ResultsFile::open(at.path, kOfOutage);
  REQUIRE(one);
  Result<ResultsFile> two = ResultsFile::open(at.path, kOfOutage);
  REQUIRE(two);
  CHECK(one.value().add(KeptResult{kGreatest, "pass", "", "the last"}).ok());
  CHECK(two.value().add(KeptResult{7, "fail", "R3", "first"}).ok());
  CHECK(one.value().add(KeptResult{7, "fail", "R3", "second"}).ok());
  const Result<ResultsFile> again = ResultsFile::read(at.path);
  REQUIRE(again);
  CHECK(again.value().seeds().value() == std::vector<std::uint64_t>{7, kGreatest});
  CHECK(two.value().find(7).value() == "second");
  CHECK(two.value().find(kGreatest).value() == "the last");
  CHECK_FALSE(two.value().find(8).value());
  CHECK(again.value().of().path == "my/outage.json");
}

TEST_CASE("a part of a sweep is told once, with its latest end") {
  const ResultsPath at("parts");
  Result<ResultsFile> file = ResultsFile::open(at.path, kOfOutage);
  REQUIRE(file);
  const ResultsPart first{1, kGreatest, 1, 2, ""};
  const ResultsPart ended{1, kGreatest, 1, 2, "all done"};
  const ResultsPart second{1, kGreatest, 2, 2, ""};
  for (const ResultsPart& part : {first, second, ended}) CHECK(file.value().add(part).ok());
  CHECK(file.value().parts().value() == std::vector<ResultsPart>{ended, second});
}

TEST_CASE("results of another version, scenario or setting are refused with a sentence") {
  const ResultsPath at("others");
  REQUIRE(ResultsFile::open(at.path, kOfOutage));
  ResultsOf other = kOfOutage;
  CHECK(refusal(at.path, other).empty());
  other.scenario = "{ \"name\": \"outage\", \"seed\": 2 }";
  CHECK(refusal(at.path, other) ==
        ": holds results of outage with different contents or settings; choose another path, or "
        "remove it first");
  other.name = "storm";
  CHECK(
      refusal(at.path, other).starts_with(": holds results of the scenario outage, not of storm"));
  other.fingerprint = "4567";
  CHECK(refusal(at.path, other)
            .starts_with(
                ": holds results of another version of the program (sources 0123, not 4567)"));
}

TEST_CASE("what is no results file is left as it is") {
  const ResultsPath at("foreign");
  std::ofstream(at.path) << "seed 7 failed\n";
  CHECK(refusal(at.path, kOfOutage).starts_with(": is damaged, or not a results file"));
  CHECK_FALSE(ResultsFile::read(at.path));
  CHECK(std::filesystem::file_size(at.path) == 14);
  std::filesystem::remove(at.path);
  CHECK(ResultsFile::read(at.path).error().message == at.path + ": there is no such file");
  CHECK_FALSE(std::filesystem::exists(at.path));
  {
    Result<Database> run = Database::open(at.path, Database::Mode::kCreate);
    REQUIRE(run);
    REQUIRE(run.value().execute("CREATE TABLE meta (key); PRAGMA application_id = " +
                                std::to_string(kApplicationId)));
  }
  CHECK(refusal(at.path, kOfOutage).starts_with(": is a run file, not a results file"));
}

TEST_CASE("a newer format and damaged results are named") {
  const ResultsPath at("damaged");
  {
    Result<ResultsFile> file = ResultsFile::open(at.path, kOfOutage);
    REQUIRE(file);
    REQUIRE(file.value().add(KeptResult{7, "pass", "", "right"}));
  }
  Result<Database> database = Database::open(at.path, Database::Mode::kCreate);
  REQUIRE(database);
  REQUIRE(database.value().execute("UPDATE seed SET result = 'wrong'"));
  Result<ResultsFile> damaged = ResultsFile::read(at.path);
  REQUIRE(damaged);
  CHECK(damaged.value().find(7).error().message ==
        at.path + ": damaged: the result of seed 7 is invalid");
  REQUIRE(database.value().execute("PRAGMA user_version = 99"));
  CHECK(refusal(at.path, kOfOutage) ==
        ": is a results file of format 99; this program reads format 1: a newer version of "
        "Logarium wrote it");
}
