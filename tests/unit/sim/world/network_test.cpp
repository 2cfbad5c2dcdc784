#include <algorithm>
#include <catch2/catch_test_macros.hpp>

#include "tests/unit/sim/world/probe.hpp"

namespace logarium::world::test {
namespace {

using Story = std::vector<std::string>;

std::string joined(const Story& story) {
  std::string out;
  for (const std::string& line : story) out += line + ";";
  return out;
}

std::int64_t times(const Story& story, const std::string& line) {
  return std::count(story.begin(), story.end(), line);
}

LinkFault link_fault(FaultKind kind, std::vector<NodeIndex> from, std::vector<NodeIndex> to,
                     Ways ways = Ways::kBoth) {
  LinkFault fault;
  fault.kind = kind;
  fault.from = std::move(from);
  fault.to = std::move(to);
  fault.ways = ways;
  return fault;
}

// Two connected probes.
struct NetworkPair : Bench {
  explicit NetworkPair(WorldOptions options = {}) : Bench(options), a(add("a")), b(add("b")) {
    connect(a, "b");
  }
  NodeIndex a, b;
};

TEST_CASE("a connection is accepted under an odd number and connected under the even one") {
  NetworkPair pair;
  CHECK(joined(pair.story(pair.a)) == "connected 2;");
  CHECK(joined(pair.story(pair.b)) == "accepted 1;");
  pair.send(pair.b, 1, "hello");
  pair.run(milliseconds(10));
  CHECK(joined(pair.story(pair.a)) == "connected 2;received hello;");
}

TEST_CASE("messages on a connection keep their order whatever the latencies are") {
  WorldOptions options;
  options.network.link.latency = Delay::uniform({}, milliseconds(50));
  NetworkPair pair(options);
  std::string expected = "accepted 1;";
  for (int i = 0; i < 50; ++i) {
    pair.send(pair.a, 2, std::to_string(i));
    expected += "received " + std::to_string(i) + ";";
  }
  pair.run(seconds(1));
  CHECK(joined(pair.story(pair.b)) == expected);
}

TEST_CASE("loss over tcp delays and keeps the order; too much of it resets the connection") {
  NetworkPair pair;
  auto loss = link_fault(FaultKind::kLoss, {}, {});
  loss.ppm = 300'000;
  const FaultId id = pair.world.begin(loss);
  for (int i = 0; i < 20; ++i) pair.send(pair.a, 2, std::to_string(i));
  pair.run(seconds(20));
  CHECK(pair.world.fault_counts().of(FaultKind::kLoss) > 0);
  Story story = pair.story(pair.b);
  REQUIRE(story.size() == 21);
  for (int i = 0; i < 20; ++i)
    CHECK(story[static_cast<std::size_t>(i) + 1] == "received " + std::to_string(i));
  pair.world.end(id);
  loss.ppm = 1'000'000;
  pair.world.begin(loss);
  pair.send(pair.a, 2, "lost");
  pair.run(seconds(925));
  CHECK(pair.story(pair.a).back() == "closed 2");
  CHECK(pair.story(pair.b).back() == "received 19");
}

TEST_CASE("a retransmission passes once the packet loss has ended") {
  NetworkPair pair;
  pair.send(pair.a, 2, "one");
  const FaultId loss = pair.world.begin(link_fault(FaultKind::kLoss, {}, {}));
  pair.send(pair.a, 2, "two");
  pair.run(seconds(5));
  pair.world.end(loss);
  pair.send(pair.a, 2, "three");
  pair.run(seconds(1));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;received one;");
  pair.run(milliseconds(210));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;received one;received two;received three;");
}

TEST_CASE("after a long network partition the next retransmission is far away") {
  NetworkPair pair;
  const FaultId cut = pair.world.begin(link_fault(FaultKind::kCut, {}, {}));
  pair.send(pair.a, 2, "one");
  pair.run(seconds(60));
  pair.world.end(cut);
  pair.run(seconds(42));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;");
  pair.run(milliseconds(210));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;received one;");
}

TEST_CASE("a rebooted machine answers the next retransmission with a reset") {
  NetworkPair pair;
  pair.world.power_loss(pair.b);
  pair.send(pair.a, 2, "one");
  pair.run(seconds(15));
  pair.world.start(pair.b);
  pair.run(seconds(10));
  CHECK(joined(pair.story(pair.a)) == "connected 2;");
  pair.run(milliseconds(410));
  CHECK(joined(pair.story(pair.a)) == "connected 2;closed 2;");
}

TEST_CASE("keepalive ends an idle connection in a network partition, and only there") {
  WorldOptions options;
  options.network.tcp.keepalive_time = seconds(10);
  options.network.tcp.keepalive_interval = seconds(2);
  options.network.tcp.keepalive_probes = 3;
  NetworkPair pair(options);
  const FaultId cut = pair.world.begin(link_fault(FaultKind::kCut, {}, {}));
  pair.run(seconds(13));
  pair.world.end(cut);
  pair.run(seconds(100));
  pair.send(pair.a, 2, "one");
  pair.send(pair.b, 1, "two");
  pair.run(seconds(1));
  pair.world.begin(link_fault(FaultKind::kCut, {}, {}));
  pair.run(seconds(14));
  CHECK(joined(pair.story(pair.a)) == "connected 2;received two;");
  pair.run(seconds(2));
  CHECK(pair.story(pair.a).back() == "closed 2");
  CHECK(pair.story(pair.b).back() == "closed 1");
}

TEST_CASE("a SYN and a FIN are retransmitted until the network partition ends") {
  NetworkPair pair;
  const FaultId cut = pair.world.begin(link_fault(FaultKind::kCut, {}, {}));
  pair.act(pair.a, {Disconnect{ConnectionId(2)}, Connect{ConnectionId(4), Endpoint{"b", 1}}});
  pair.run(seconds(4));
  pair.world.end(cut);
  pair.run(seconds(2));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;");
  pair.run(milliseconds(1010));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;closed 1;accepted 3;");
  CHECK(pair.story(pair.a).back() == "connected 4");
}

TEST_CASE("a short cut holds messages back; a long one resets the connection") {
  NetworkPair pair;
  const FaultId cut = pair.world.begin(link_fault(FaultKind::kCut, {pair.a}, {pair.b}));
  pair.send(pair.a, 2, "one");
  pair.send(pair.a, 2, "two");
  pair.run(milliseconds(500));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;");
  pair.world.end(cut);
  pair.run(seconds(2));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;received one;received two;");
  CHECK(pair.world.fault_counts().of(FaultKind::kCut) == 2);
  pair.world.begin(link_fault(FaultKind::kCut, {pair.a}, {pair.b}));
  pair.send(pair.a, 2, "three");
  pair.run(seconds(924));
  CHECK(joined(pair.story(pair.a)) == "connected 2;");
  pair.run(seconds(1));
  CHECK(joined(pair.story(pair.a)) == "connected 2;closed 2;");
  pair.run(seconds(7000));
  CHECK(pair.story(pair.b).back() == "closed 1");
}

TEST_CASE("messages in flight when a cut begins are held back too") {
  NetworkPair pair;
  pair.send(pair.a, 2, "one");
  const FaultId cut = pair.world.begin(link_fault(FaultKind::kCut, {}, {}));
  pair.send(pair.a, 2, "two");
  pair.run(milliseconds(300));
  CHECK(times(pair.story(pair.b), "received one") == 0);
  pair.world.end(cut);
  pair.run(seconds(2));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;received one;received two;");
}

TEST_CASE("a one-way cut lets the other way through until acknowledgements are missed") {
  NetworkPair pair;
  pair.world.begin(link_fault(FaultKind::kCut, {pair.a}, {pair.b}, Ways::kOneWay));
  pair.send(pair.b, 1, "to a");
  pair.send(pair.a, 2, "to b");
  pair.run(seconds(1));
  CHECK(times(pair.story(pair.a), "received to a") == 1);
  CHECK(times(pair.story(pair.b), "received to b") == 0);
  pair.send(pair.b, 1, "after the timeout");
  pair.run(seconds(925));
  CHECK(times(pair.story(pair.a), "received after the timeout") == 0);
  CHECK(pair.story(pair.a).back() == "closed 2");
  CHECK(pair.story(pair.b).back() == "closed 1");
  CHECK(times(pair.story(pair.b), "received to b") == 0);
}

TEST_CASE(
    "a connect fails by timeout in a cut, is refused by a dead process, and at once by name") {
  Bench bench;
  const NodeIndex a = bench.add("a");
  const NodeIndex b = bench.add("b");
  bench.act(a, {Connect{ConnectionId(2), Endpoint{"nobody", 1}}});
  bench.run(milliseconds(5));
  CHECK(bench.story(a).back() == "refused 2");
  const FaultId cut = bench.world.begin(link_fault(FaultKind::kCut, {a}, {b}));
  bench.act(a, {Connect{ConnectionId(4), Endpoint{"b", 1}}});
  bench.run(seconds(126));
  CHECK(bench.story(a).back() == "refused 2");
  bench.run(seconds(2));
  CHECK(bench.story(a).back() == "refused 4");
  bench.world.end(cut);
  bench.world.crash(b);
  bench.act(a, {Connect{ConnectionId(6), Endpoint{"b", 1}}});
  bench.run(milliseconds(5));
  CHECK(bench.story(a).back() == "refused 6");
  bench.world.power_loss(b);
  bench.act(a, {Connect{ConnectionId(8), Endpoint{"b", 1}}});
  bench.run(milliseconds(5));
  CHECK(bench.story(a).back() == "refused 6");
  bench.run(seconds(128));
  CHECK(bench.story(a).back() == "refused 8");
}

TEST_CASE("a crash is heard after one latency, a power loss by keepalive or by sending") {
  NetworkPair pair;
  pair.send(pair.b, 1, "last words");
  pair.world.crash(pair.b);
  pair.run(milliseconds(2));
  CHECK(joined(pair.story(pair.a)) == "connected 2;received last words;closed 2;");
  pair.world.start(pair.b);
  pair.run(milliseconds(1));
  pair.connect(pair.a, "b", 4);
  pair.world.power_loss(pair.b);
  pair.run(seconds(7200 + 9 * 75 - 1));
  CHECK(pair.story(pair.a).back() == "connected 4");
  pair.run(seconds(2));
  CHECK(pair.story(pair.a).back() == "closed 4");
  pair.world.start(pair.b);
  pair.run(milliseconds(1));
  pair.connect(pair.a, "b", 6);
  CHECK(pair.story(pair.a).back() == "connected 6");
  pair.world.power_loss(pair.b);
  pair.world.start(pair.b);
  pair.send(pair.a, 6, "who are you");
  pair.run(milliseconds(5));
  CHECK(pair.story(pair.a).back() == "closed 6");
  CHECK(times(pair.story(pair.b), "received who are you") == 0);
}

TEST_CASE("a disconnect arrives after the data, and only at the other end") {
  NetworkPair pair;
  pair.act(pair.a, {Send{ConnectionId(2), text_frame("bye")}, Disconnect{ConnectionId(2)}});
  pair.send(pair.b, 1, "too late");
  pair.run(milliseconds(10));
  CHECK(joined(pair.story(pair.a)) == "connected 2;");
  CHECK(joined(pair.story(pair.b)) == "accepted 1;received bye;closed 1;");
  pair.send(pair.b, 1, "nobody there");
  pair.run(seconds(60));
  CHECK(pair.story(pair.a).size() == 1);
}

TEST_CASE("a filtered message vanishes and resets its connection; others pass") {
  NetworkPair pair;
  auto filter = link_fault(FaultKind::kFilter, {pair.a}, {pair.b}, Ways::kOneWay);
  filter.api_key = 1;
  filter.messages_max = 1;
  pair.world.begin(filter);
  pair.send(pair.a, 2, "fine", 0);
  pair.send(pair.a, 2, "filtered", 1);
  pair.run(milliseconds(10));
  CHECK(joined(pair.story(pair.b)) == "accepted 1;received fine;closed 1;");
  CHECK(pair.story(pair.a).back() == "closed 2");
  CHECK(pair.world.fault_counts().of(FaultKind::kFilter) == 1);
  pair.connect(pair.a, "b", 4);
  pair.send(pair.a, 4, "spent", 1);
  pair.run(milliseconds(10));
  CHECK(pair.story(pair.b).back() == "received spent");
}

TEST_CASE("a reset on demand closes both ends") {
  NetworkPair pair;
  CHECK(pair.world.reset_connections(pair.a, pair.b));
  pair.run(milliseconds(1));
  CHECK(pair.story(pair.a).back() == "closed 2");
  CHECK(pair.story(pair.b).back() == "closed 1");
  CHECK(!pair.world.reset_connections(pair.a, pair.b));
}

TEST_CASE("a bandwidth limit queues messages behind each other") {
  NetworkPair pair;
  auto narrow = link_fault(FaultKind::kBandwidth, {pair.a}, {pair.b}, Ways::kOneWay);
  narrow.bytes_per_second = 1000;
  pair.world.begin(narrow);
  const std::string text(476, 'x');  // half a second with its header
  pair.send(pair.a, 2, text);
  pair.send(pair.a, 2, text);
  CHECK(pair.world.most_behind().by == seconds(1));
  CHECK(pair.world.most_behind().text == "messages wait 1 s on the link from a to b");
  pair.run(milliseconds(499));
  CHECK(times(pair.story(pair.b), "received " + text) == 0);
  pair.run(milliseconds(10));
  CHECK(times(pair.story(pair.b), "received " + text) == 1);
  pair.run(milliseconds(480));
  CHECK(times(pair.story(pair.b), "received " + text) == 1);
  pair.run(milliseconds(20));
  CHECK(times(pair.story(pair.b), "received " + text) == 2);
  CHECK(pair.world.most_behind().text.empty());
}

TEST_CASE("on a narrow link with losses, a disconnect still arrives after all data") {
  NetworkPair pair;
  auto narrow = link_fault(FaultKind::kBandwidth, {pair.a}, {pair.b});
  narrow.bytes_per_second = 100;
  auto loss = link_fault(FaultKind::kLoss, {pair.a}, {pair.b});
  loss.ppm = 300'000;
  pair.world.begin(narrow);
  pair.world.begin(loss);
  std::string expected = "accepted 1;";
  for (int i = 0; i < 20; ++i) {
    pair.send(pair.a, 2, std::to_string(i));
    expected += "received " + std::to_string(i) + ";";
  }
  pair.act(pair.a, {Disconnect{ConnectionId(2)}});
  pair.run(seconds(10));
  CHECK(joined(pair.story(pair.b)) == expected + "closed 1;");
}

TEST_CASE("what a fault slowed arrives as without it once the fault has ended") {
  NetworkPair pair;
  auto narrow = link_fault(FaultKind::kBandwidth, {pair.a}, {pair.b});
  narrow.bytes_per_second = 10;
  auto slow = link_fault(FaultKind::kDelay, {pair.a}, {pair.b});
  slow.delay = Delay::constant(seconds(100));
  for (const LinkFault& fault : {narrow, slow}) {
    const FaultId id = pair.world.begin(fault);
    pair.send(pair.a, 2, "one");
    pair.run(seconds(1));
    pair.send(pair.a, 2, "two");
    pair.world.end(id);
    pair.run({});
    // The rest of it has yet to cross a narrow link.
    if (fault.kind == FaultKind::kDelay) CHECK(pair.story(pair.b).back() == "received one");
    pair.run(milliseconds(10));
    CHECK(pair.story(pair.b).rbegin()[1] == "received one");
    CHECK(pair.story(pair.b).back() == "received two");
  }
  const FaultId first = pair.world.begin(slow);
  const FaultId second = pair.world.begin(slow);
  pair.send(pair.a, 2, "three");
  pair.world.end(first);
  pair.run(seconds(1));
  CHECK(pair.story(pair.b).back() == "received two");
  pair.world.end(second);
  pair.run({});
  CHECK(pair.story(pair.b).back() == "received three");
}

TEST_CASE("a connection keeps its order when a fault that slowed some messages ends") {
  WorldOptions options;
  options.network.link.latency = Delay::uniform({}, milliseconds(50));
  NetworkPair pair(options);
  std::string expected = "accepted 1;";
  int sent = 0;
  const auto send = [&](int count) {
    for (int i = 0; i < count; ++i) {
      pair.send(pair.a, 2, std::to_string(sent));
      expected += "received " + std::to_string(sent++) + ";";
      pair.run(microseconds(100));
    }
  };
  for (int round = 0; round < 20; ++round) {
    send(10);
    auto slow = link_fault(FaultKind::kDelay, {pair.a}, {pair.b});
    slow.delay = Delay::uniform({}, seconds(100));
    slow.ppm = 300'000;
    const FaultId id = pair.world.begin(slow);
    send(10);
    pair.world.end(id);
    send(10);
  }
  pair.act(pair.a, {Disconnect{ConnectionId(2)}});
  pair.run(milliseconds(200));
  CHECK(joined(pair.story(pair.b)) == expected + "closed 1;");
}

TEST_CASE("a delay fault delays; datagrams are lost, doubled and reordered singly") {
  WorldOptions options;
  options.network.transport = Transport::kDatagram;
  NetworkPair pair(options);
  auto slow = link_fault(FaultKind::kDelay, {pair.a}, {pair.b});
  slow.delay = Delay::constant(milliseconds(100));
  const FaultId delay = pair.world.begin(slow);
  pair.send(pair.a, 2, "slow");
  pair.run(milliseconds(99));
  CHECK(times(pair.story(pair.b), "received slow") == 0);
  pair.run(milliseconds(2));
  CHECK(times(pair.story(pair.b), "received slow") == 1);
  pair.world.end(delay);
  auto loss = link_fault(FaultKind::kLoss, {}, {});
  const FaultId lossy = pair.world.begin(loss);
  pair.send(pair.a, 2, "lost");
  pair.world.end(lossy);
  const FaultId doubled = pair.world.begin(link_fault(FaultKind::kDuplicate, {}, {}));
  pair.send(pair.a, 2, "twice");
  pair.world.end(doubled);
  pair.run(milliseconds(10));
  auto shuffle = link_fault(FaultKind::kReorder, {}, {});
  shuffle.delay = Delay::constant(milliseconds(5));
  const FaultId reordered = pair.world.begin(shuffle);
  pair.send(pair.a, 2, "late");
  pair.world.end(reordered);
  pair.send(pair.a, 2, "early");
  pair.run(milliseconds(100));
  CHECK(joined(pair.story(pair.b)) ==
        "accepted 1;received slow;received twice;received twice;received early;received late;");
}

}  // namespace
}  // namespace logarium::world::test
