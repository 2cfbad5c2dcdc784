// What the viewer says of consumer groups in four ways of rebalancing and in a coordinator's
// failover, at each rebalance, compared with the files in tests/golden/viewer. UPDATE_GOLDENS=1
// writes them anew. And its sums are those of the run's own report.

#include <fmt/format.h>

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "tests/viz/recorded_story.hpp"
#include "viz/model/groups.hpp"

using namespace logarium;
using namespace logarium::viz;

namespace {

GroupsModel groups_at(const RunIndex& index, std::uint64_t event) {
  const Result<SnapshotRef> now = index.at(event);
  REQUIRE(now.ok());
  return make_groups(index, *now.value(), {}, {});
}

std::string told_of_groups(const RunIndex& index) {
  std::string out;
  const std::vector<run::Rebalance>& all = index.history().groups.front().rebalances.all();
  for (std::size_t i = 0; i < all.size(); i += std::max<std::size_t>(1, all.size() / 6)) {
    const std::uint64_t last = all[i].last == 0 ? index.events() : all[i].last;
    const std::uint64_t event = all[i].first + (last - all[i].first) / 2;
    out += fmt::format("== in rebalance {}, event {}\n", i + 1, event);
    out += dump(groups_at(index, event));
  }
  return out + "== at the end\n" + dump(groups_at(index, index.events()));
}

// Partition-seconds without an owner, as the run's report has them, with the group's first
// assembly; no member of these stories stands still. With KIP-848 they differ by most of a second.
void compare_with_report(const RunIndex& index) {
  const auto outcome = nlohmann::json::parse(index.info().outcome);
  const double reported = outcome.at("groups").at(0).at("partition_s_without_owner");
  Duration sum;
  const GroupsModel model = groups_at(index, index.events());
  for (const GroupPartition& one : model.shown->partitions) {
    sum = sum + one.assembly + one.unread_in_all;
  }
  CHECK(std::abs(static_cast<double>(sum.ns) / 1e9 - reported) < 1);
}

void compare_groups(const std::string& name) {
  const test::RecordedStory run("groups/" + name);
  compare_with_report(run.index());
  const std::string text = told_of_groups(run.index());
  const std::string path = "tests/golden/viewer/groups-" + name + ".txt";
  if (std::getenv("UPDATE_GOLDENS") != nullptr) std::ofstream(path, std::ios::binary) << text;
  std::ifstream in(path, std::ios::binary);
  const std::string golden{std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
  REQUIRE_FALSE(golden.empty());
  const auto differs = std::mismatch(text.begin(), text.end(), golden.begin(), golden.end());
  INFO(path << " differs from line " << 1 + std::count(text.begin(), differs.first, '\n')
            << " on; UPDATE_GOLDENS=1 writes it anew");
  CHECK((text == golden));
}

}  // namespace

TEST_CASE("the viewer's words for a rebalance storm with an eager assignor") {
  compare_groups("storm-eager");
}
TEST_CASE("the viewer's words for a rebalance storm with a cooperative assignor") {
  compare_groups("storm-cooperative");
}
TEST_CASE("the viewer's words for a rebalance storm with static members") {
  compare_groups("storm-static");
}
TEST_CASE("the viewer's words for a rebalance storm with the newer protocol") {
  compare_groups("storm-newer-protocol");
}
TEST_CASE("the viewer's words for a coordinator that dies while its group assembles") {
  compare_groups("coordinator-killed-in-join");
}
