#include "sim/explore/checked_runs.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace logarium;
using namespace logarium::explore;
using run::to_annotations;
using run::to_junit;

namespace {

SweepResult some_failed() {
  SweepResult out;
  out.done = {3, 4, 5, 6};
  SeedResult failed;
  failed.seed = 4;
  failed.verdict = run::Verdict::kFail;
  failed.reason = "R3: <gone> & \"lost\"\nfor good";
  out.failures.push_back(failed);
  SeedResult unclear;
  unclear.seed = 5;
  unclear.verdict = run::Verdict::kInconclusive;
  unclear.reason = "not at rest: 50%, still";
  out.unclear.push_back(unclear);
  return out;
}

const Swept kSwept{"outage", "my/outage.json", "my/outage.json --set acks=1"};

}  // namespace

TEST_CASE("JUnit has a case for each seed, with what went wrong as text") {
  const std::string xml = to_junit(checked_runs(some_failed(), kSwept));
  CHECK(xml.find("tests=\"4\" failures=\"1\" errors=\"1\"") != std::string::npos);
  CHECK(xml.find("name=\"seed 3\" file=\"my/outage.json\"/>") != std::string::npos);
  CHECK(xml.find("<failure message=\"R3: &lt;gone&gt; &amp; &quot;lost&quot;&#10;for good\">"
                 "./logarium run my/outage.json --set acks=1 --seed 4</failure>") !=
        std::string::npos);
  CHECK(xml.find("<error message=\"not at rest: 50%, still\">") != std::string::npos);
  CHECK(to_junit({}).find("tests=\"0\"") != std::string::npos);
}

TEST_CASE("annotations name what is not as expected, each on one line") {
  const std::string lines = to_annotations(checked_runs(some_failed(), kSwept));
  CHECK(std::count(lines.begin(), lines.end(), '\n') == 2);
  CHECK(
      lines.starts_with("::error file=my/outage.json,title=outage%2C seed 4%3A fail::R3: <gone>"));
  CHECK(lines.find("50%25, still") != std::string::npos);
  CHECK(to_annotations({}).empty());
}
