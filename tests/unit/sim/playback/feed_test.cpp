#include "sim/playback/feed.hpp"
#include "engine/base/note_replica.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/playback/cursor.hpp"
#include "sim/playback/run_gatherer.hpp"

using namespace logarium;
using namespace logarium::trace;

namespace {

const PartitionRef kFedOrders{Uuid{1, 2}, PartitionIndex(0)};

Note fed_records(std::int64_t base, std::int64_t next) {
  return note::Appended{
      kFedOrders, Offset(base), Offset(next), LeaderEpoch(0), note::Role::kLeader, 0, 0};
}

// All that a reader makes of the bytes when they come in pieces of that size.
std::vector<FeedItem> read_in_pieces(const std::vector<std::byte>& bytes, std::size_t size) {
  FeedReader reader;
  std::vector<FeedItem> out;
  for (std::size_t at = 0; at < bytes.size(); at += size) {
    reader.add(ByteView(bytes).subspan(at, std::min(size, bytes.size() - at)));
    for (;;) {
      Result<std::optional<FeedItem>> item = reader.next();
      REQUIRE(item);
      if (!item.value()) break;
      out.push_back(std::move(*item.value()));
    }
  }
  return out;
}

}  // namespace

TEST_CASE("a feed is read as it was written, in pieces of any size") {
  FeedWriter writer;
  writer.head({"127.0.0.1:9092", true});
  const std::uint32_t broker = writer.node({"broker-1", "broker", NodeId(1)});
  writer.topic(kFedOrders.topic, "orders");
  writer.group("readers");
  writer.event(Instant{5}, broker, {fed_records(0, 3)});
  writer.event(Instant{7}, broker, {fed_records(3, 4)});
  writer.time(Instant{9});
  writer.whole();
  std::vector<std::byte> bytes = writer.take();
  writer.event(Instant{11}, writer.node({"reader", "client", {}}), {});
  writer.trouble("no answer");
  const std::vector<std::byte> more = writer.take();
  bytes.insert(bytes.end(), more.begin(), more.end());

  for (const std::size_t size : {std::size_t{1}, std::size_t{7}, bytes.size()}) {
    const std::vector<FeedItem> items = read_in_pieces(bytes, size);
    REQUIRE(items.size() == 10);
    CHECK(std::get<FeedHead>(items[0]).name == "127.0.0.1:9092");
    CHECK(std::get<FeedHead>(items[0]).from_answers);
    CHECK(std::get<NodeInfo>(items[1]).id == NodeId(1));
    CHECK(std::get<FeedTopic>(items[2]).name == "orders");
    CHECK(std::get<FeedGroup>(items[3]).name == "readers");
    const auto& events = std::get<std::vector<Event>>(items[4]);
    REQUIRE(events.size() == 2);
    CHECK(events[1].number == 2);
    CHECK(events[1].time == Instant{7});
    CHECK(to_string(events[1].notes.at(0)) == to_string(fed_records(3, 4)));
    CHECK(std::get<FeedTime>(items[5]).time == Instant{9});
    CHECK(std::holds_alternative<FeedWhole>(items[6]));
    CHECK(std::get<NodeInfo>(items[7]).name == "reader");
    CHECK(std::get<std::vector<Event>>(items[8]).front().number == 3);
    CHECK(std::get<FeedTrouble>(items[9]).text == "no answer");
  }
}

TEST_CASE("foreign and damaged feeds are refused") {
  FeedReader other;
  other.add(view_of("SQLite format 3"));
  CHECK_FALSE(other.next());
  FeedWriter writer;
  writer.node({"broker-1", "broker", NodeId(1)});
  writer.event(Instant{5}, 0, {fed_records(0, 3)});
  const std::vector<std::byte> bytes = writer.take();
  for (std::size_t at = kFeedMagic.size(); at < bytes.size(); ++at) {
    std::vector<std::byte> damaged = bytes;
    damaged[at] ^= std::byte{0x55};
    FeedReader reader;
    reader.add(damaged);
    for (int i = 0; i < 3; ++i) {
      const auto item = reader.next();
      if (!item || !item.value()) break;
    }
  }
}

TEST_CASE("nodes may join a run that is gathered, and every instant knows them") {
  std::vector<NodeInfo> nodes{{"broker-1", "broker", NodeId(1)}};
  RunGatherer gatherer(nodes);
  const std::uint64_t last = 3 * kChunkEvents + 5;
  for (std::uint64_t i = 1; i <= last; ++i) {
    if (i == 2 * kChunkEvents) {
      nodes.push_back({"reader", "client", {}});
      gatherer.add_node(nodes.back());
    }
    const auto at = static_cast<std::int64_t>(i);
    const auto node = static_cast<std::uint32_t>(nodes.size() - 1);
    gatherer.add({i, Instant{at}, node, {}, {fed_records(at - 1, at)}, {}});
  }
  gatherer.pass(Instant{1'000'000'000});
  RunInfo info;
  info.nodes = nodes;
  const RunGatherer::Published published = gatherer.publish(info);
  CHECK(published.source->info().events == last);
  CHECK(published.summary->end == Instant{1'000'000'000});
  Cursor cursor(*published.source);
  for (const std::uint64_t event : {last, std::uint64_t{10}, 2 * kChunkEvents + 1}) {
    REQUIRE(cursor.seek(event));
    CHECK(cursor.view().nodes().size() == 2);
    CHECK(cursor.view().counts().records_in == event);
  }
}
