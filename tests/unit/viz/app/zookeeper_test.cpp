// The viewer on runs in ZooKeeper mode.

#include "viz/model/zookeeper.hpp"

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>
#include <functional>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "sim/playback/run_file_reader.hpp"
#include "tests/unit/viz/app/layout_lint.hpp"
#include "tests/unit/viz/app/recorded.hpp"
#include "viz/model/causes.hpp"

namespace logarium::viz {
namespace {

using Catch::Matchers::ContainsSubstring;

const std::string kZombie = "zookeeper/zombie-controller";
const std::string kTwoServersCrash = R"json({
  "name": "two-servers-crash", "duration": "30s", "cluster": {"metadata": "zookeeper"},
  "topics": [{"name": "orders", "replication.factor": 3}],
  "faults": [{"at": "1s", "for": "5s", "crash": ["zookeeper(1)", "zookeeper(2)"]},
             {"at": "15s", "stop": "follower(orders-0)"}]})json";

template <class T>
const trace::Event& nth_event(const RunIndex& index, int n,
                              const std::function<bool(const T&)>& wanted = nullptr) {
  for (const trace::Event& event : index.summary().highlights) {
    for (const Note& note : event.notes) {
      const T* found = note.get_if<T>();
      if (found != nullptr && (!wanted || wanted(*found)) && --n == 0) return event;
    }
  }
  throw std::runtime_error("the run has no such event");
}

void seek_event(Show& show, std::uint64_t event) {
  show.viewer.act(action::Scrub{TimeAxis::kEvents, static_cast<std::int64_t>(event)});
  show.settle();
}

void seek_since_ready(Show& show, Duration since) {
  seek_event(show, show.viewer.index().event_at(*show.viewer.index().ready() + since).value());
}

const SessionLine& session_of(const ZooKeeperModel& model, std::uint32_t node) {
  for (const SessionLine& line : model.sessions) {
    if (line.node == node) return line;
  }
  throw std::runtime_error("no session; " + model.remark);
}

const ZnodeLine* find_znode(const ZooKeeperModel& model, const std::string& path) {
  const auto at = std::find_if(model.znodes.begin(), model.znodes.end(),
                               [&](const ZnodeLine& one) { return one.path == path; });
  return at == model.znodes.end() ? nullptr : &*at;
}

// A recorded run whose file says something else about itself.
class Relabelled final : public trace::RunSource {
 public:
  explicit Relabelled(const trace::RunSource& run) : changed(run.info()), run_(run) {}
  trace::RunInfo changed;

  const trace::RunInfo& info() const override { return changed; }
  std::size_t chunks() const override { return run_.chunks(); }
  std::size_t chunk_of(std::uint64_t event) const override { return run_.chunk_of(event); }
  Result<std::vector<trace::Event>> events(std::size_t i) const override { return run_.events(i); }
  std::uint64_t first_event(std::size_t i) const override { return run_.first_event(i); }
  Instant first_time(std::size_t i) const override { return run_.first_time(i); }
  bool has_keyframe(std::size_t i) const override { return run_.has_keyframe(i); }
  Result<trace::View> keyframe(std::size_t i) const override { return run_.keyframe(i); }

 private:
  const trace::RunSource& run_;
};

}  // namespace

TEST_CASE("a paused controller's session runs out when the panel said it would") {
  Show show(kZombie);
  const RunIndex& index = show.viewer.index();
  const ZooKeeperModel& model = show.viewer.shown().zookeeper;
  const std::uint32_t old = nth_event<note::ControllerActive>(index, 1).node;
  const trace::Event successor = nth_event<note::ControllerActive>(index, 2);
  const trace::Event expiry = nth_event<note::ZooKeeperSessionChanged>(
      index, 1, [](const auto& n) { return n.change == note::ZooKeeperSessionChange::kExpired; });
  const std::string registration =
      "/brokers/ids/" + std::to_string(index.labels().nodes()[old].id.value());
  seek_since_ready(show, seconds(12));
  show.key(Key::kF9);

  const SessionLine paused = session_of(model, old);
  CHECK(paused.holds_controller);
  CHECK(paused.client == "paused");
  REQUIRE(paused.left);
  // The note comes with the commit of the expiry.
  const Duration until_commit = expiry.time - show.state().time - *paused.left;
  CHECK(until_commit >= Duration{});
  CHECK(until_commit < milliseconds(100));
  CHECK_FALSE(session_of(model, successor.node).alarming);
  REQUIRE(find_znode(model, registration) != nullptr);
  CHECK(find_znode(model, "/controller")->owner == paused.name);
  CHECK(find_znode(model, "/controller_epoch")->data == "1");

  seek_event(show, successor.number);
  CHECK(session_of(model, old).state == "has ended");
  CHECK(session_of(model, successor.node).holds_controller);
  CHECK(find_znode(model, registration) == nullptr);
  CHECK(find_znode(model, "/controller_epoch")->data == "2");
  CHECK_THAT(model.headline,
             ContainsSubstring(index.labels().brief(successor.node) + " (epoch 2)"));
  CHECK_THAT(show.viewer.dump(PanelId::kCluster), ContainsSubstring("zombie controller"));
  const std::optional<std::uint64_t> cause = cause_of(index, successor.number);
  REQUIRE(cause);
  CHECK(index.event(*cause).value().node == old);

  // Backwards, too.
  seek_since_ready(show, seconds(12));
  CHECK(session_of(model, old).left == paused.left);
  seek_event(show, index.events());
  CHECK_THAT(show.viewer.dump(PanelId::kCluster), !ContainsSubstring("zombie"));
}

TEST_CASE("without a majority the ensemble has no leader and no session has a deadline") {
  Show show(kTwoServersCrash);
  show.click("cluster/znodes");
  const ZooKeeperModel& model = show.viewer.shown().zookeeper;
  seek_since_ready(show, seconds(4));
  const std::string cluster = show.viewer.dump(PanelId::kCluster);
  for (const char* words : {"3 of 3 brokers serve; no ZooKeeper leader", "ensemble z1 down\n",
                            "ensemble z3 looking zxid 0x1"}) {
    CHECK_THAT(cluster, ContainsSubstring(words));
  }
  REQUIRE(model.sessions.size() == 3);
  for (const SessionLine& line : model.sessions) CHECK_FALSE(line.left);
  CHECK_THAT(model.source, ContainsSubstring("on z3 (looking)"));

  seek_since_ready(show, seconds(14));
  CHECK_THAT(show.viewer.dump(PanelId::kCluster), ContainsSubstring("leader epoch 2 zxid 0x"));
  for (const SessionLine& line : model.sessions) CHECK(line.left);
  for (const std::string server : {"z1", "z2", "z3"}) {
    show.click("cluster/quorum/" + server);
    CHECK_THAT(model.source, ContainsSubstring(" on " + server));
  }
}

TEST_CASE("in ZooKeeper mode nothing is fenced, and a controlled shutdown is no lag") {
  for (const std::string& scenario : {kZombie, kTwoServersCrash}) {
    Show show(scenario);
    const RunIndex& index = show.viewer.index();
    std::string text;
    for (const trace::Event& event : index.summary().highlights) {
      text += dump(make_event_detail(index, event.number).value());
    }
    for (const Notable& notable : index.notables()) text += notable.text + "\n";
    seek_event(show, nth_event<note::BrokerFenced>(index, 1).number);
    for (const PanelId panel : {PanelId::kCluster, PanelId::kReplicas, PanelId::kTimeline,
                                PanelId::kEvents, PanelId::kMetrics}) {
      text += show.viewer.dump(panel);
    }
    for (const char* words : {"fenced", "Fenced", "FENCE", "broker.session", "quorum", "?0"}) {
      CHECK_THAT(text, !ContainsSubstring(words));
    }
    CHECK_THAT(text, ContainsSubstring("is unregistered"));
    CHECK_THAT(text, ContainsSubstring("zookeeper.session.timeout.ms"));
    if (scenario != kZombie) CHECK_THAT(text, !ContainsSubstring("did not keep up"));
  }
}

TEST_CASE("sessions and znodes are shown only from a replay that is the recorded run") {
  const std::unique_ptr<RunIndex> index = RunIndex::open(recorded(kTwoServersCrash)).value();
  const auto read_changed = [&](const std::function<void(trace::RunInfo&)>& change) {
    auto source = std::make_shared<Relabelled>(index->source());
    change(source->changed);
    const std::unique_ptr<RunIndex> other = RunIndex::make(source).value();
    const ZooKeeperModel model = ZooKeeperReader().read(*other, *other->at(1000).value());
    CHECK(model.znodes.empty() == !model.remark.empty());
    CHECK(model.sessions.empty() == !model.remark.empty());
    CHECK_THAT(model.headline, ContainsSubstring("leader z"));
    return model.remark;
  };
  CHECK(read_changed([](trace::RunInfo&) {}).empty());
  CHECK_THAT(read_changed([](trace::RunInfo& info) { ++info.seed; }), ContainsSubstring("differs"));
  CHECK_THAT(read_changed([](trace::RunInfo& info) { info.fingerprint = "other"; }),
             ContainsSubstring("Another build"));
  CHECK_THAT(read_changed([](trace::RunInfo& info) { info.scenario.clear(); }),
             ContainsSubstring("no scenario"));

  ZooKeeperReader reader;
  const SnapshotRef at = index->at(1000).value();
  int calls = 1;
  while (calls < 10 && reader.read(*index, *at, {.events_max = 300}).replaying) ++calls;
  CHECK(calls == 4);
  // After the first of two crashes of one fault, a replay is already after the second.
  const std::uint64_t crash = nth_event<note::ProcessEnded>(*index, 1).number;
  CHECK_THAT(reader.read(*index, *index->at(crash).value()).remark, ContainsSubstring("one fault"));
}

TEST_CASE("the ZooKeeper panel scrolls, and is whole and legible at any size") {
  for (const Stage::Options size :
       {Stage::Options{1280, 720, 1.25F}, Stage::Options{1600, 900, 1}}) {
    Show show(kZombie, size);
    show.viewer.log_texts(true);
    seek_event(show, nth_event<note::ControllerActive>(show.viewer.index(), 2).number);
    for (const Key key : {Key::kF9, Key::kF2}) {
      show.key(key);
      INFO(size.width);
      CHECK(show.viewer.hits().find("zookeeper").has_value() == (key == Key::kF9));
      check_hits(show);
      check_texts(show);
      check_contrast(show);
      check_apart(show);
    }
    show.key(Key::kF9);
    show.wheel("zookeeper/znode-0", -1);
    CHECK_FALSE(show.viewer.hits().find("zookeeper/znode-0"));
    CHECK(show.viewer.hits().find("zookeeper/znode-3"));
  }
}

}  // namespace logarium::viz
