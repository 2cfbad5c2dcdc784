// The viewer says that a transaction hangs where one does, and at no event of other runs.

#include <catch2/catch_test_macros.hpp>

#include "sim/trace/stable_offset.hpp"
#include "tests/viz/recorded_story.hpp"

using namespace logarium;

TEST_CASE("a transaction is said to hang in the story of one, and not over failovers and fencing") {
  for (const std::string story : {"never-ends", "transfers", "torn-transfer", "no-rewind"}) {
    const test::RecordedStory run("transactions/" + story);
    trace::View view(run.index().info().nodes);
    bool held = false;
    bool hung = false;
    for (std::uint64_t event = 1; event <= run.index().events(); ++event) {
      view.apply(run.index().event(event).value());
      for (const trace::PartitionView& partition : view.partitions()) {
        for (const trace::LogView& log : partition.logs) {
          const std::optional<trace::Hold> hold = trace::hold_of(view, partition, log);
          held = held || hold;
          hung = hung || (hold && hold->hangs);
        }
      }
    }
    INFO(story);
    CHECK(held);
    CHECK(hung == (story == "never-ends"));
  }
}
