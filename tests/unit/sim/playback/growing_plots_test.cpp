#include <catch2/catch_test_macros.hpp>
#include <memory>

#include "sim/judge/judge.hpp"
#include "sim/playback/growing_run.hpp"
#include "sim/plots/series.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;

TEST_CASE("a run that the viewer makes has plots while it goes on, and at its end") {
  const scenario::ReadResult read =
      scenario::read(R"j({ "name": "short", "topics": [ { "name": "t" } ], "duration": "3s",
    "clients": [ { "producer": { "topic": "t", "rate": "10/s" } } ] })j",
                     "x.json");
  REQUIRE(read.ok());
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run::GrowingRun growing("");
  growing.watch(run);
  while (run.history().writers().front().acked < 5) REQUIRE(run.step());
  const auto early = plots::decode(growing.publish().source->info().plots);
  run.to_end();
  const auto whole = plots::decode(growing.publish(judge(run)).source->info().plots);
  REQUIRE((early && whole));
  CHECK(early->length < seconds(1));
  CHECK(whole->length > seconds(2));
}
