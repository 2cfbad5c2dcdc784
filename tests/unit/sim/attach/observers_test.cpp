#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_values.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "sim/attach/cluster_observer.hpp"
#include "sim/attach/groups_observer.hpp"
#include "sim/playback/run_gatherer.hpp"

using namespace logarium;
using namespace logarium::attach;
using protocol::DescribeGroupsResponse;
using protocol::ListGroupsResponse;
using protocol::MetadataResponse;
using protocol::OffsetFetchResponse;

namespace {

// The observers and what a viewer makes of their words.
class Watched {
 public:
  trace::FeedWriter feed;
  ObservedRun run{feed};
  ClusterObserver cluster{run};
  GroupsObserver groups{run};
  trace::View view;
  std::vector<std::string> notes;  // since the last look
  std::vector<trace::NodeInfo> nodes;

  Instant now() { return Instant{++time_}; }
  void look() {
    notes.clear();
    reader_.add(feed.take());
    for (;;) {
      auto item = reader_.next();
      REQUIRE(item);
      if (!item.value()) return;
      if (const auto* node = std::get_if<trace::NodeInfo>(&*item.value())) {
        view.add_node(*node);
        nodes.push_back(*node);
      } else if (const auto* events = std::get_if<std::vector<trace::Event>>(&*item.value())) {
        for (const trace::Event& event : *events) {
          view.apply(event);
          for (const Note& note : event.notes) {
            notes.push_back(nodes[event.node].name + " " + std::string(note_name(note)));
          }
        }
      }
    }
  }
  [[nodiscard]] const trace::PartitionView& partition(const std::string& topic,
                                                      std::int32_t index) const {
    const trace::PartitionView* found = view.find({*run.topic(topic), PartitionIndex(index)});
    REQUIRE(found != nullptr);
    return *found;
  }

 private:
  trace::FeedReader reader_;
  std::int64_t time_ = 0;
};

// Three brokers, and one partition on all of them.
MetadataResponse three_brokers(std::int32_t leader, std::int32_t epoch,
                               std::vector<std::int32_t> isr) {
  MetadataResponse told;
  for (const std::int32_t id : isr) told.brokers.push_back({id, "h", 9092, std::nullopt});
  auto& topic = told.topics.emplace_back();
  topic.name = "orders";
  topic.topic_id = Uuid{7, 7};
  auto& partition = topic.partitions.emplace_back();
  partition.leader_id = leader;
  partition.leader_epoch = epoch;
  partition.replica_nodes = {1, 2, 3};
  partition.isr_nodes = std::move(isr);
  return told;
}

BrokerOffsets offsets(std::int64_t end, std::optional<std::int64_t> committed) {
  ReplicaOffsets one;
  one.start = Offset(0);
  one.end = Offset(end);
  if (committed) one.committed = Offset(*committed);
  one.first_epoch = one.last_epoch = LeaderEpoch(4);
  return {{{"orders", PartitionIndex(0)}, one}};
}

ListGroupsResponse readers_listed() {
  ListGroupsResponse told;
  told.groups.push_back({"readers", "consumer", "Stable", "classic"});
  return told;
}

DescribeGroupsResponse::DescribedGroup readers(
    std::string state, const std::vector<std::pair<std::string, std::vector<std::int32_t>>>& who) {
  DescribeGroupsResponse::DescribedGroup told;
  told.group_id = "readers";
  told.group_state = std::move(state);
  told.protocol_type = "consumer";
  for (const auto& [id, partitions] : who) {
    auto& member = told.members.emplace_back();
    member.member_id = id;
    member.client_id = "app";
    protocol::ConsumerProtocolAssignment assignment;
    assignment.assigned_partitions.push_back({"orders", partitions});
    member.member_assignment = protocol::encode_assignment(assignment);
  }
  return told;
}

bool has(const Watched& w, const std::string& note) {
  return std::find(w.notes.begin(), w.notes.end(), note) != w.notes.end();
}

}  // namespace

TEST_CASE(
    "answers about topics and logs become what a viewer shows, and the same answer is no news") {
  Watched w;
  w.cluster.metadata(w.now(), three_brokers(1, 4, {1, 2, 3}));
  w.cluster.offsets(w.now(), NodeId(2), offsets(90, std::nullopt));
  w.cluster.offsets(w.now(), NodeId(1), offsets(100, 95));
  w.look();
  const trace::PartitionView& orders = w.partition("orders", 0);
  CHECK(orders.leader == NodeId(1));
  CHECK(orders.isr == ReplicaSet(7));
  CHECK(orders.log(0)->log_end == Offset(100));
  CHECK(orders.log(0)->high_watermark == Offset(95));
  CHECK(orders.log(0)->leading);
  CHECK(orders.log(1)->log_end == Offset(90));
  CHECK(orders.log(1)->high_watermark < Offset(0));  // not known
  CHECK(orders.log(2) == nullptr);
  CHECK_FALSE(trace::divergence(orders, *orders.log(1)));
  // What was there before is not what came in.
  CHECK(w.view.counts().records_in == 0);

  w.cluster.metadata(w.now(), three_brokers(1, 4, {1, 2, 3}));
  w.cluster.offsets(w.now(), NodeId(1), offsets(100, 95));
  w.look();
  CHECK(w.notes.empty());
  w.cluster.offsets(w.now(), NodeId(1), offsets(130, 130));
  w.look();
  CHECK(w.view.counts().records_in == 30);
}

TEST_CASE("a broker that dies is silent first, then fenced, and another one leads") {
  Watched w;
  w.cluster.metadata(w.now(), three_brokers(1, 4, {1, 2, 3}));
  for (const std::int32_t id : {1, 2, 3}) {
    w.cluster.offsets(w.now(), NodeId(id),
                      offsets(100, id == 1 ? std::optional(100) : std::nullopt));
  }
  w.look();
  w.cluster.silent(w.now(), NodeId(1));
  w.look();
  CHECK_FALSE(w.view.nodes()[0].up);
  CHECK_FALSE(w.view.nodes()[0].fenced);
  w.cluster.metadata(w.now(), three_brokers(2, 5, {2, 3}));
  w.look();
  CHECK_FALSE(w.view.nodes()[0].fenced);  // one answer may be behind
  w.cluster.metadata(w.now(), three_brokers(2, 5, {2, 3}));
  w.cluster.offsets(w.now(), NodeId(2), offsets(110, 110));
  w.cluster.offsets(w.now(), NodeId(3), offsets(105, std::nullopt));
  w.look();
  CHECK(w.view.nodes()[0].fenced);
  const trace::PartitionView& orders = w.partition("orders", 0);
  CHECK(orders.leader == NodeId(2));
  CHECK(w.view.counts().elections == 1);
  CHECK(w.view.counts().unclean_elections == 0);
  CHECK(w.view.counts().falls == 0);
  CHECK_FALSE(trace::divergence(orders, *orders.log(2)));
  // An answer of the old epoch comes late.
  w.cluster.metadata(w.now(), three_brokers(1, 4, {1, 2, 3}));
  w.look();
  CHECK(w.partition("orders", 0).leader == NodeId(2));
  w.cluster.offsets(w.now(), NodeId(1), offsets(110, std::nullopt));
  w.look();
  CHECK(w.view.nodes()[0].up);
}

TEST_CASE("a leader from the ELR is told from an unclean one") {
  for (const bool eligible : {true, false}) {
    Watched w;
    w.cluster.metadata(w.now(), three_brokers(1, 4, {1}));
    CHECK(w.cluster.thin_topics() == std::vector<std::string>{"orders"});
    protocol::DescribeTopicPartitionsResponse told;
    auto& topic = told.topics.emplace_back();
    topic.name = "orders";
    auto& partition = topic.partitions.emplace_back();
    partition.leader_epoch = 4;
    if (eligible) partition.eligible_leader_replicas = std::vector<std::int32_t>{2};
    w.cluster.eligible(w.now(), told);
    w.look();
    CHECK(w.partition("orders", 0).elr == ReplicaSet(eligible ? 2 : 0));
    w.cluster.metadata(w.now(), three_brokers(2, 5, {2}));
    w.look();
    CHECK(w.partition("orders", 0).elr == ReplicaSet(0));
    CHECK(w.view.counts().unclean_elections == (eligible ? 0 : 1));
  }
}

TEST_CASE("a topic that is made again under its name is another one") {
  Watched w;
  w.cluster.metadata(w.now(), three_brokers(1, 4, {1, 2, 3}));
  MetadataResponse again = three_brokers(1, 0, {1, 2, 3});
  again.topics[0].topic_id = Uuid{8, 8};
  w.cluster.metadata(w.now(), again);
  w.look();
  CHECK(w.view.find({Uuid{7, 7}, PartitionIndex(0)})->deleted);
  CHECK(w.partition("orders", 0).ref.topic == Uuid{8, 8});
  again.topics.clear();
  w.cluster.metadata(w.now(), again);
  w.cluster.metadata(w.now(), again);
  w.look();
  CHECK(has(w, "broker-1 topic deleted"));
}

TEST_CASE("members of a group are clients that get partitions and lose them") {
  Watched w;
  w.cluster.metadata(w.now(), three_brokers(1, 4, {1, 2, 3}));
  w.look();
  w.groups.listed(w.now(), NodeId(3), readers_listed());
  w.groups.described(w.now(), *told_group(readers("Stable", {{"m1", {0, 1}}})));
  w.look();
  CHECK(w.nodes.back().name == "app");
  CHECK(std::count(w.notes.begin(), w.notes.end(), "app partition assigned") == 2);
  CHECK(has(w, "broker-3 group state"));
  CHECK_FALSE(has(w, "broker-3 rebalance completed"));

  SECTION("another one joins") {
    w.groups.described(w.now(),
                       *told_group(readers("PreparingRebalance", {{"m1", {}}, {"m2", {}}})));
    w.look();
    CHECK(has(w, "broker-3 rebalance started"));
    CHECK(has(w, "app#2 member joined"));
    CHECK_FALSE(has(w, "app partition revoked"));  // coordinators do not tell it now
    w.groups.described(w.now(), *told_group(readers("Stable", {{"m1", {0}}, {"m2", {1}}})));
    w.look();
    CHECK(w.notes == std::vector<std::string>{"app partition revoked",
                                              "broker-3 rebalance completed",
                                              "broker-3 group state", "app#2 partition assigned"});
  }
  SECTION("it leaves, and a new one of its name takes its place") {
    w.groups.described(w.now(), *told_group(readers("Empty", {})));
    w.look();
    CHECK(has(w, "app process ended"));
    w.groups.described(w.now(), *told_group(readers("Stable", {{"m3", {0, 1}}})));
    w.look();
    CHECK(has(w, "app member joined"));
    CHECK(w.view.nodes().back().incarnation == Incarnation(2));
  }
  SECTION("the group is deleted") {
    for (int i = 0; i < 3; ++i) w.groups.listed(w.now(), NodeId(3), ListGroupsResponse());
    w.look();
    CHECK(has(w, "app process ended"));
    CHECK(w.groups.coordinated_by(NodeId(3)).empty());
  }
}

TEST_CASE("offsets of a group are told when they move, and when they are gone") {
  Watched w;
  w.cluster.metadata(w.now(), three_brokers(1, 4, {1, 2, 3}));
  w.groups.listed(w.now(), NodeId(3), readers_listed());
  w.look();
  OffsetFetchResponse told;
  auto& group = told.groups.emplace_back();
  group.group_id = "readers";
  auto& topic = group.topics.emplace_back();
  topic.name = "orders";
  topic.partitions = {{0, 12, -1, std::nullopt, {}}, {1, -1, -1, std::nullopt, {}}};
  for (const bool first : {true, false}) {
    w.groups.committed(w.now(), "readers", told);
    w.look();
    CHECK(w.notes.size() == (first ? 1 : 0));
  }
  told.groups[0].topics.clear();
  w.groups.committed(w.now(), "readers", told);
  w.look();
  CHECK(w.notes == std::vector<std::string>{"broker-3 offset forgotten"});
}

TEST_CASE("a leader's last stable offset is seen while it is below the high watermark") {
  Watched w;
  w.cluster.metadata(w.now(), three_brokers(1, 0, {1, 2, 3}));
  const auto last_stable = [&w](std::int64_t committed, std::optional<Offset> stable) {
    BrokerOffsets told;
    ReplicaOffsets& one = told[{"orders", PartitionIndex(0)}];
    one.start = Offset(0);
    one.end = one.committed = Offset(committed);
    one.stable = stable;
    w.cluster.offsets(w.now(), NodeId(1), told);
    w.look();
    return w.partition("orders", 0).logs.front().last_stable().value();
  };
  // It is asked for later, so it may be ahead.
  CHECK(last_stable(10, Offset(12)) == 10);
  CHECK_FALSE(w.partition("orders", 0).logs.front().transactions.used);
  CHECK(last_stable(20, Offset(14)) == 14);
  CHECK(last_stable(25, std::nullopt) == 14);
  CHECK(last_stable(30, Offset(30)) == 30);
}

TEST_CASE("a lower quorum epoch is believed only of a new cluster") {
  Watched w;
  const auto leader_after = [&](const char* cluster, std::int32_t leader, std::int32_t epoch) {
    MetadataResponse told = three_brokers(1, 4, {1, 2, 3});
    told.cluster_id = cluster;
    w.cluster.metadata(w.now(), told);
    protocol::DescribeQuorumResponse quorum;
    auto& log = quorum.topics.emplace_back().partitions.emplace_back();
    log.leader_id = leader;
    log.leader_epoch = epoch;
    log.current_voters.emplace_back().replica_id = leader;
    w.cluster.quorum(w.now(), quorum);
    return w.cluster.controller();
  };
  CHECK(leader_after("old", 1, 7) == NodeId(1));
  CHECK(leader_after("old", 2, 1) == NodeId(1));
  CHECK(leader_after("new", 2, 1) == NodeId(2));
}
