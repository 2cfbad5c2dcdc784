// The legend's colours, labels in narrow panels, the commands of a run that passed, and racks.

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>

#include "tests/unit/viz/app/layout_lint.hpp"

namespace logarium::viz {
namespace {

const std::string kRackOutage = R"json({
  "name": "racks", "duration": "3s",
  "cluster": {"brokers": 5, "racks": ["a", "b", "c"], "per broker": [{"broker": 5, "rack": "d"}]},
  "topics": [{"name": "payments"}],
  "clients": [{"producer": {"topic": "payments", "rate": "50/s"}}],
  "faults": [{"at": "1s", "cut": {"from": "rack(a)"}, "for": "1s"}]})json";

std::vector<DrawnText> texts_within(const Show& show, const std::string& path) {
  const Rect area = show.viewer.hits().find(path).value();
  std::vector<DrawnText> out;
  for (const DrawnText& one : show.viewer.texts()) {
    if (area.contains(one.box.centre())) out.push_back(one);
  }
  return out;
}

const DrawnText* find_drawn(const std::vector<DrawnText>& texts, const std::string& text) {
  const auto found = std::find_if(texts.begin(), texts.end(),
                                  [&](const DrawnText& one) { return one.text == text; });
  return found == texts.end() ? nullptr : &*found;
}

}  // namespace

TEST_CASE("the legend shows committed records in grey, which no epoch has") {
  Show show(kRackOutage);
  show.viewer.log_texts(true);
  show.settle();
  const std::vector<DrawnText> texts = texts_within(show, "replicas");
  const DrawnText* word = find_drawn(texts, "committed");
  REQUIRE(word != nullptr);
  const Pixel sample = show.stage.picture().at(static_cast<int>(word->box.min.x) - 12,
                                               static_cast<int>(word->box.centre().y));
  CHECK(sample == colour::kFaint);
}

TEST_CASE("the labels of replicas are whole in the groups layout") {
  for (const auto& [width, height] : {std::pair(1280, 800), std::pair(1600, 900)}) {
    Show show(kRackOutage, {width, height, 1});
    show.viewer.log_texts(true);
    show.viewer.act(Command::kGroups);
    show.settle();
    for (const ReplicaLane& lane : show.viewer.shown().replicas.value().lanes) {
      const std::vector<DrawnText> texts = texts_within(show, "replicas/" + lane.name);
      INFO(width << " " << lane.name << " " << lane.role);
      CHECK(find_drawn(texts, lane.role) != nullptr);
      for (const DrawnText& one : texts) CHECK_FALSE(one.text.ends_with("..."));
    }
    check_apart(show);
  }
}

TEST_CASE("a run that passed is recorded under its own name, not as a failure") {
  trace::RunInfo info;
  info.verdict = "pass";
  const Result<ViolationsModel> model =
      make_violations(info, RunClock(), "scenarios/calm.json", "");
  REQUIRE(model);
  CHECK(model.value().commands.back().ends_with(" --record calm.run"));
}

TEST_CASE("brokers show their racks, and a fault of a whole rack names it") {
  Show show(kRackOutage);
  show.viewer.log_texts(true);
  const Instant during = show.viewer.index().ready().value() + milliseconds(1500);
  show.viewer.act(action::Scrub{TimeAxis::kTime, during.ns});
  show.settle();
  CHECK(find_drawn(texts_within(show, "cluster/b1"), "rack a") != nullptr);
  CHECK(find_drawn(texts_within(show, "cluster/b2"), "rack b") != nullptr);
  CHECK(find_drawn(texts_within(show, "cluster/b5"), "rack d") != nullptr);
  const ClusterModel& cluster = show.viewer.shown().cluster;
  CHECK(cluster.servers.at(3).about.starts_with("broker 4 in rack a: "));
  CHECK_THAT(cluster.brief_faults.at(0), Catch::Matchers::ContainsSubstring("rack a <-> "));
  check_texts(show);
  check_apart(show);
}

}  // namespace logarium::viz
