// Faults act only through a Backend: these tests have no world to inject them into.

#include <catch2/catch_test_macros.hpp>
#include <string>
#include <vector>

#include "engine/client/command.hpp"
#include "sim/scenario/faults/described.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::scenario;

namespace {

// Writes down each call, with the number of its node. Node 0 is broker 1.
class CallLog final : public Backend, public Schedule {
 public:
  std::string calls;
  Model empty;

  world::ProcessState state(NodeIndex) const override { return world::ProcessState::kUp; }
  Incarnation incarnation(NodeIndex) const override { return Incarnation(1); }
  NodeId id(NodeIndex) const override { return NodeId(1); }
  bool start(NodeIndex node) override { return log("start", node); }
  bool stop(NodeIndex node) override { return log("stop", node); }
  void start_when_stopped(NodeIndex node) override { log("start when stopped", node); }
  bool restart(NodeIndex node) override { return log("restart", node); }
  bool change_address(NodeIndex node) override { return log("change address", node); }
  bool crash(NodeIndex node) override { return log("crash", node); }
  bool power_off(NodeIndex node) override { return log("power off", node); }
  bool wipe(NodeIndex node) override { return log("wipe", node); }
  bool pause(NodeIndex node) override { return log("pause", node); }
  bool resume(NodeIndex node) override { return log("resume", node); }
  bool slow(NodeIndex node, std::int64_t by) override {
    return log("slow " + std::to_string(by), node);
  }
  void restore_speed(NodeIndex node) override { log("restore speed", node); }
  bool subscribe(NodeIndex node, const std::vector<std::string>&) override {
    return log("subscribe", node);
  }
  world::FaultId begin(const world::LinkFault& fault) override { return began(fault.kind); }
  world::FaultId begin(const world::AnswerFault&) override {
    return began(world::FaultKind::kErrorCode);
  }
  world::FaultId begin(NodeIndex, const world::DiskFault& fault) override {
    return began(fault.kind);
  }
  void end(world::FaultId fault) override { log("end " + std::to_string(fault.value())); }
  bool reset_connections(NodeIndex, NodeIndex b) override { return log("reset", b); }
  bool flip_bit(NodeIndex node, const std::string& path) override {
    return log("flip " + path, node);
  }
  bool offset_clock(NodeIndex node, Duration) override { return log("offset", node); }
  bool drift_clock(NodeIndex node, std::int64_t) override { return log("drift", node); }
  bool step_clock(NodeIndex node, Duration) override { return log("step", node); }
  void restore_offset(NodeIndex node) override { log("restore offset", node); }
  void restore_drift(NodeIndex node) override { log("restore drift", node); }
  bool expire_sessions(const std::vector<NodeIndex>& nodes) override {
    return log("expire", nodes.front());
  }
  bool expire_transaction(const std::string& id) override { return log("expire " + id); }
  bool expire_retention(const std::string& topic, Duration) override {
    return log("retention " + topic);
  }
  bool call(CommandRef command, const std::string&) override {
    MessageRef request = dynamic_cast<const client::AdminCall&>(*command).request;
    return log("API " + std::to_string(request->api_key()));
  }
  bool is_stopping(world::NodeIndex) const override { return false; }
  std::vector<MessageRef> waiting(const std::string&) const override { return {}; }
  std::shared_ptr<const metadata::Image> image(world::NodeIndex) const override { return nullptr; }
  std::string secret() const override { return ""; }
  std::optional<world::FaultId> begin(NodeIndex, const world::HandshakeFault& fault) override {
    return began(fault.kind);
  }
  bool rotate_certificate(NodeIndex node) override { return log("rotate", node); }
  bool end_of_type(const Descriptor& type, const std::vector<NodeIndex>& nodes) override {
    return log("end " + std::string(type.name), nodes.front());
  }
  std::vector<Active> others(std::optional<NodeIndex>) const override { return {}; }
  void continues(const Active&) override {}
  const Model& model() const override { return empty; }
  bool end_labelled(const std::string& label) override { return log("end " + label); }
  bool end_at(const std::vector<NodeIndex>& nodes) override { return log("end at", nodes.front()); }
  bool comes_later(NodeIndex) const override { return false; }
  void send_away(const std::vector<NodeIndex>&) override {}
  void bring_back(const std::vector<NodeIndex>&) override {}

 private:
  bool log(const std::string& call) {
    calls += (calls.empty() ? "" : ", ") + call;
    return true;
  }
  bool log(const std::string& call, NodeIndex node) {
    return log(call + " at " + std::to_string(node.value()));
  }
  world::FaultId began(world::FaultKind kind) {
    log("begin " + std::string(world::fault_name(kind)));
    return world::FaultId(7);
  }
};

ReadResult scenario_with_fault(const std::string& fault) {
  return read(
      R"({"name": "x", "topics": [{"name": "t"}], "faults": [{"at": "1s", )" + fault + "}]}",
      "x.json");
}

// The calls that inject the fault and end it.
std::string calls_of(const std::string& fault) {
  const ReadResult file = scenario_with_fault(fault);
  for (const Problem& problem : file.problems) FAIL(to_string(problem));
  Roster roster;
  roster.servers = roster.brokers = {world::NodeIndex(0), world::NodeIndex(1)};
  roster.by_id = {{NodeId(1), world::NodeIndex(0)}, {NodeId(2), world::NodeIndex(1)}};
  const Watch watch;
  const std::map<std::string, std::vector<world::NodeIndex>> labels;
  const std::set<world::NodeIndex> away;
  Random random(1);
  Hit hit;
  CallLog log;
  Injection injection{log, log, {roster, watch, labels, away, away}, random, hit, std::nullopt};
  const scenario::Action& action = file.model.faults.front().action;
  REQUIRE(action->aim(injection));
  REQUIRE(action->apply(injection));
  action->undo(injection);
  return log.calls;
}

}  // namespace

TEST_CASE("a fault that lasts takes back what it did") {
  CHECK(calls_of(R"j("crash": "brokers")j") == "crash at 0, crash at 1, start at 0, start at 1");
  CHECK(calls_of(R"j("power loss": "broker(2)")j") == "power off at 1, start at 1");
  CHECK(calls_of(R"j("wipe": "broker(2)")j") == "wipe at 1, start at 1");
  CHECK(calls_of(R"j("stop": "broker(2)")j") == "stop at 1, start when stopped at 1");
  CHECK(calls_of(R"j("pause": "broker(2)")j") == "pause at 1, resume at 1");
  CHECK(calls_of(R"j("slow node": "broker(2)")j") == "slow 10 at 1, restore speed at 1");
  CHECK(calls_of(R"j("cut": {"from": "broker(1)"})j") == "begin cut, end 7");
  CHECK(calls_of(R"j("latency": {"by": "1s"})j") == "begin delay, end 7");
  CHECK(calls_of(R"j("disk full": "broker(1)")j") == "begin disk full, end 7");
  CHECK(calls_of(R"j("error code": {"api": "Produce", "error": "NOT_ENOUGH_REPLICAS"})j") ==
        "begin error code, end 7");
  CHECK(calls_of(R"j("clock offset": {"target": "broker(1)", "by": "1s"})j") ==
        "offset at 0, restore offset at 0");
}

TEST_CASE("an instant fault has nothing to take back") {
  CHECK(calls_of(R"j("restart": "broker(1)")j") == "restart at 0");
  CHECK(calls_of(R"j("new address": "broker(1)")j") == "change address at 0, restart at 0");
  CHECK(calls_of(R"j("bit rot": {"target": "broker(1)", "path": "logs"})j") == "flip logs at 0");
  CHECK(calls_of(R"j("expire": {"retention": "t"})j") == "retention t");
  CHECK(calls_of(R"j("heal": "broker(2)")j") == "end at at 1");
  CHECK(calls_of(R"j("delete topic": "t")j") == "API 20");
}

TEST_CASE("a name in a fault is checked at its own key") {
  const auto path_of = [](const std::string& fault) {
    const ReadResult file = scenario_with_fault(fault);
    REQUIRE(file.problems.size() == 1);
    return file.problems.front().path;
  };
  CHECK(path_of(R"("expire": {"retention": "u"})") == "faults[0].expire.retention");
  CHECK(path_of(R"("delete records": "t-1")") == "faults[0].delete records.partition");
  CHECK(path_of(R"("end": "nothing")") == "faults[0].end.fault");
}

TEST_CASE("a copy of an action is independent of the original") {
  const scenario::Action original =
      scenario_with_fault(R"j("pause": "broker(1)")j").model.faults.front().action;
  scenario::Action copy = original;
  copy->target = {"controller"};
  CHECK(action_text(original) == "pause broker(1)");
  CHECK(action_text(copy) == "pause controller");
}

TEST_CASE("fault targets do not follow a controller that was deposed") {
  const PartitionRef ref{Uuid{1, 2}, PartitionIndex(0)};
  Watch watch;
  watch.name_topic(ref.topic, "t");
  const auto elects = [&](std::uint32_t node, int leader) {
    watch.on_note(
        world::NodeIndex(node),
        note::PartitionCommitted{ref, NodeId(leader), LeaderEpoch(leader), PartitionEpoch(leader),
                                 ReplicaSet(3), ReplicaSet(), note::ElectionKind::kKeep});
  };
  for (const std::uint32_t node : {0U, 1U}) {
    const QuorumEpoch epoch(static_cast<int>(node) + 1);
    watch.on_note(world::NodeIndex(node),
                  note::QuorumRoleChanged{note::QuorumRole::kLeader, epoch, NodeId(1)});
    watch.on_note(world::NodeIndex(node), note::ControllerActive{epoch});
  }
  elects(1, 2);
  elects(0, 1);
  CHECK(watch.find("t", 0)->leader == NodeId(2));
}
