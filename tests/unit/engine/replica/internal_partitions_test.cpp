// How a coordinator in a broker's process uses an internal partition: when it may, what it is told,
// what it reads back after a failover.

#include <catch2/catch_test_macros.hpp>

#include "tests/unit/engine/replica/cluster.hpp"

namespace logarium::replica::test {
namespace {

using protocol::ErrorCode;
using Story = std::vector<std::string>;

ClusterSpec internal_topic() {
  ClusterSpec spec;
  spec.topic = "__consumer_offsets";
  return spec;
}

struct InWords {
  std::string operator()(const Recovered&) const { return "recovered"; }
  std::string operator()(const DirectoryFailed&) const { return "directory failed"; }
  std::string operator()(const MarkerAppended&) const { return "marker"; }
  std::string operator()(const VerificationWanted&) const { return "verification"; }
  std::string operator()(const Closed&) const { return "closed"; }
  std::string operator()(const LeadershipGained& gained) const {
    return "gained in " + std::to_string(gained.epoch.value());
  }
  std::string operator()(const LeadershipLost&) const { return "lost"; }
  std::string operator()(const CommittedTo& committed) const {
    return "committed to " + std::to_string(committed.end.value());
  }
  std::string operator()(const LocalRead& read) const {
    if (read.error != ErrorCode::kNone) {
      return "read refused with " + std::string(protocol::name_of(read.error));
    }
    return "read \"" + text_of(read.batches) + "\" to " + std::to_string(read.next.value()) +
           " of " + std::to_string(read.log_end.value());
  }
};

// What the broker's manager told since the last call.
Story told(Cluster& c, std::int32_t broker) {
  Story story;
  for (const Event& event : std::exchange(c.events(broker), {})) {
    story.push_back(std::visit(InWords{}, event));
  }
  return story;
}

std::string append(Cluster& c, std::int32_t broker, int epoch, const std::string& text) {
  const auto result = c.append_local(broker, epoch, batch_of(text));
  if (const auto* error = std::get_if<ErrorCode>(&result)) {
    return std::string(protocol::name_of(*error));
  }
  const auto& place = std::get<log::Appended>(result);
  return std::to_string(place.base.value()) + " to " + std::to_string(place.next.value());
}

TEST_CASE("a coordinator appends, and is told when that is committed") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  CHECK(told(c, 1) == Story{"recovered", "gained in 0", "committed to 0"});
  CHECK(append(c, 1, 0, "ab") == "0 to 2");
  CHECK(append(c, 1, 0, "c") == "2 to 3");
  CHECK(c.leo(1) == 0);  // nothing is written yet
  CHECK(told(c, 1).empty());
  c.run_ms(50);
  CHECK(told(c, 1).back() == "committed to 3");
  CHECK(c.log_text(2) == "abc");
  CHECK(c.log_text(3) == "abc");
  CHECK(told(c, 2) == Story{"recovered"});
}

TEST_CASE("what no follower has is not committed") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  told(c, 1);
  c.cut(1, 3);
  append(c, 1, 0, "a");
  c.run_ms(50);
  CHECK(c.leo(1) == 1);
  CHECK(told(c, 1).empty());
}

TEST_CASE("after a failover the new leader's coordinator reads what the old one appended") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  append(c, 1, 0, "ab");
  append(c, 1, 0, "cd");
  c.run_ms(20);
  c.kill(1);
  c.elect(2, {2, 3});
  c.run_ms(50);
  CHECK(told(c, 2) == Story{"recovered", "gained in 1", "committed to 0", "committed to 4"});
  c.read_local(2, 1, 0);
  CHECK(told(c, 2) == Story{"read \"abcd\" to 4 of 4"});
  CHECK(append(c, 2, 1, "e") == "4 to 5");
  c.run_ms(50);
  CHECK(told(c, 2) == Story{"committed to 5"});
  c.read_local(2, 1, 4);
  CHECK(told(c, 2) == Story{"read \"e\" to 5 of 5"});
}

TEST_CASE("a read waits for what the leader was still writing as a follower") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  c.hold_disk(2);
  append(c, 1, 0, "ab");
  c.run_ms(20);
  REQUIRE(c.leo(2) == 0);
  REQUIRE(c.at(2).log().pending_end() == Offset(2));
  c.kill(1);
  c.elect(2, {2, 3});
  c.run_ms(20);
  told(c, 2);
  c.read_local(2, 1, 0);
  c.run_ms(20);
  CHECK(told(c, 2).empty());
  c.hold_disk(2, false);
  c.run_ms(1);
  CHECK(told(c, 2).front() == "read \"ab\" to 2 of 2");
}

TEST_CASE("an empty partition is read at once") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  told(c, 1);
  c.read_local(1, 0, 0);
  CHECK(told(c, 1) == Story{"read \"\" to 0 of 0"});
}

TEST_CASE("below min.insync.replicas nothing is appended for a coordinator") {
  ClusterSpec spec = internal_topic();
  spec.min_insync_replicas = 2;
  Cluster c(spec);
  c.create_orders({1, 2, 3});
  c.isolate(2);
  c.isolate(3);
  c.fence(2);
  c.fence(3);
  c.set_isr({1});
  c.run_ms(20);
  CHECK(append(c, 1, 0, "a") == "NOT_ENOUGH_REPLICAS");
  c.run_ms(20);
  CHECK(c.leo(1) == 0);
  c.configure_orders("min.insync.replicas", "1");
  c.run_ms(20);
  CHECK(append(c, 1, 0, "a") == "0 to 1");
}

TEST_CASE("a coordinator's batch is checked like a producer's") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  c.configure_orders("max.message.bytes", "100");
  c.run_ms(20);
  CHECK(append(c, 1, 0, std::string(20, 'a')) == "MESSAGE_TOO_LARGE");
  CHECK(append(c, 1, 0, "a") == "0 to 1");
  c.configure_orders("cleanup.policy", "compact");
  c.run_ms(20);
  CHECK(append(c, 1, 0, "a") == "INVALID_RECORD");  // without a key
}

TEST_CASE("who leads no more, or in another epoch, neither appends nor reads") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  append(c, 1, 0, "a");
  c.run_ms(600);
  told(c, 1);
  c.elect(2, {1, 2, 3});
  c.run_ms(20);
  CHECK(told(c, 1) == Story{"lost"});
  CHECK(append(c, 1, 0, "b") == "NOT_LEADER_OR_FOLLOWER");
  c.read_local(1, 0, 0);
  CHECK(told(c, 1) == Story{"read refused with NOT_LEADER_OR_FOLLOWER"});
  c.elect(1, {1, 2, 3});
  c.run_ms(20);
  CHECK(told(c, 1) == Story{"gained in 2", "committed to 1"});
  CHECK(append(c, 1, 0, "b") == "NOT_LEADER_OR_FOLLOWER");
  CHECK(append(c, 1, 3, "b") == "NOT_LEADER_OR_FOLLOWER");
  CHECK(append(c, 1, 2, "b") == "1 to 2");
}

TEST_CASE("a leader that leads on in a new epoch is told so and keeps what it was appending") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  told(c, 1);
  c.hold_disk(1);
  CHECK(append(c, 1, 0, "ab") == "0 to 2");
  c.read_local(1, 0, 0);
  c.elect(1, {1, 2, 3});
  c.run_ms(20);
  CHECK(told(c, 1) ==
        Story{"read refused with NOT_LEADER_OR_FOLLOWER", "gained in 1", "committed to 0"});
  c.hold_disk(1, false);
  c.run_ms(50);
  CHECK(told(c, 1) == Story{"committed to 2"});
}

TEST_CASE("what left memory is read from the disk, a segment at a time") {
  ClusterSpec spec = internal_topic();
  spec.config.logarium_log_tail_bytes = 1;
  Cluster c(spec);
  c.create_orders({1, 2, 3});
  c.configure_orders("segment.bytes", "100");
  c.run_ms(20);
  for (const char* text : {"ab", "cd", "ef"}) append(c, 1, 0, text);
  c.run_ms(600);
  told(c, 1);
  c.hold_disk(1);
  c.read_local(1, 0, 0);
  c.run_ms(20);
  CHECK(told(c, 1).empty());
  c.hold_disk(1, false);
  c.run_ms(20);
  CHECK(told(c, 1) == Story{"read \"ab\" to 2 of 6"});
  c.read_local(1, 0, 2);
  c.run_ms(20);
  CHECK(told(c, 1) == Story{"read \"cd\" to 4 of 6"});

  SECTION("losing the partition ends the read before the loss is told") {
    c.hold_disk(1);
    c.read_local(1, 0, 2);
    c.elect(2, {1, 2, 3});
    c.run_ms(20);
    CHECK(told(c, 1) == Story{"read refused with NOT_LEADER_OR_FOLLOWER", "lost"});
    c.hold_disk(1, false);
    c.run_ms(20);
    CHECK(told(c, 1).empty());
  }
  SECTION("beyond the log end there is nothing to read") {
    c.read_local(1, 0, 7);
    CHECK(told(c, 1) == Story{"read refused with OFFSET_OUT_OF_RANGE"});
  }
}

TEST_CASE("a read whose segment is deleted meanwhile goes on at the log start") {
  ClusterSpec spec = internal_topic();
  spec.config.logarium_log_tail_bytes = 1;
  spec.config.log_initial_task_delay_ms = 1000;
  spec.config.log_retention_check_interval_ms = 1000;
  Cluster c(spec);
  c.create_orders({1, 2, 3});
  c.configure_orders("segment.bytes", "100");
  c.run_ms(20);
  for (const char* text : {"ab", "cd", "ef"}) append(c, 1, 0, text);
  c.run(seconds(2));
  told(c, 1);
  c.hold_disk(1);
  c.read_local(1, 0, 0);
  c.configure_orders("retention.bytes", std::to_string(2 * batch_of("ab").size_bytes()));
  c.run(seconds(2));
  REQUIRE(c.at(1).log_start() == Offset(2));
  CHECK(told(c, 1).empty());
  c.hold_disk(1, false);
  c.run_ms(20);
  CHECK(told(c, 1) == Story{"read \"cd\" to 4 of 6"});
}

TEST_CASE("a coordinator loses its partition with whatever takes it away") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  told(c, 1);
  SECTION("the topic is deleted") {
    c.delete_orders();
    c.run_ms(20);
    CHECK(told(c, 1) == Story{"lost"});
  }
  SECTION("the partition is moved away") {
    c.reassign(0, {2, 3});
    c.run_ms(20);
    CHECK(told(c, 1) == Story{"lost"});
    CHECK(told(c, 2) == Story{"recovered", "gained in 1", "committed to 0"});
  }
  SECTION("the log directory fails") {
    c.fail_next_write(1);
    CHECK(append(c, 1, 0, "a") == "0 to 1");
    c.run_ms(20);
    CHECK(told(c, 1) == Story{"lost", "directory failed"});
  }
  SECTION("the broker closes") {
    c.close(1);
    c.run_ms(20);
    CHECK(told(c, 1) == Story{"lost", "closed"});
  }
  CHECK(append(c, 1, 0, "a") == "NOT_LEADER_OR_FOLLOWER");
}

TEST_CASE("clients read an internal topic and may not write to it") {
  Cluster c(internal_topic());
  c.create_orders({1, 2, 3});
  append(c, 1, 0, "ab");
  const auto sent = c.produce(1, "x", -1);
  c.run_ms(50);
  CHECK(c.produced(sent) == ErrorCode::kInvalidTopicException);
  const auto read = c.fetch(1, 0);
  c.run_ms(5);
  CHECK(text_of(*c.fetched(read).records) == "ab");
}

TEST_CASE("nothing is told of ordinary topics") {
  Cluster c;
  c.create_orders({1, 2, 3});
  c.produce(1, "ab", -1);
  c.run_ms(50);
  c.elect(2, {1, 2, 3});
  c.run_ms(50);
  CHECK(c.hw(1) == 2);
  CHECK(told(c, 1) == Story{"recovered"});
  CHECK(told(c, 2) == Story{"recovered"});
}

}  // namespace
}  // namespace logarium::replica::test
