// Whole nodes on real sockets and files, as far as the tests of the program do not reach.

#include "engine/live/cluster.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <catch2/catch_test_macros.hpp>
#include <filesystem>
#include <thread>

#include "engine/live/sockets.hpp"

namespace {
std::atomic<int> sync_delay_ms{0};
}  // namespace

// A slow disk: this takes the place of the C library's function in the test program.
extern "C" int fdatasync(int fd) {
  std::this_thread::sleep_for(std::chrono::milliseconds(sync_delay_ms.load()));
  return static_cast<int>(::syscall(SYS_fdatasync, fd));
}

namespace logarium::live {
namespace {

struct Running {
  Running(Loop& loop, LogLines& log, ClusterPlan plan)
      : cluster(loop, log, std::move(plan),
                {[&loop] { loop.stop(); },
                 [this, &loop](bool clean) {
                   ended = true;
                   ended_clean = clean;
                   loop.stop();
                 }}) {
    if (const Result<> opened = cluster.open(); !opened) FAIL(opened.error().message);
    cluster.start();
  }
  bool ended = false;
  bool ended_clean = false;
  Cluster cluster;
};

TEST_CASE("a broker whose controller is gone stops after its patience, and not before") {
  auto folder = TemporaryDirectory::make();
  REQUIRE(folder.ok());
  Loop loop;
  LogLines log;
  // While it is bound, the system gives the port to nobody else. The controller can still listen.
  const Result<OwnedFd> reserved = bind_for_good({"127.0.0.1", 0});
  REQUIRE(reserved.ok());
  const std::uint16_t port = local_endpoint(reserved.value().get()).port;
  const std::map<NodeId, Endpoint> voters{{NodeId(1), {"127.0.0.1", port}}};
  const Result<ClusterPlan> made =
      plan_quick_cluster({.brokers = 1, .port = 0, .data = folder.value().path()});
  REQUIRE(made.ok());
  ClusterPlan controller = made.value();
  controller.durability = Durability::kPageCache;
  controller.voters = voters;
  controller.nodes[0].listeners.at(1).bind.port = port;
  ClusterPlan broker = controller;
  broker.stop_patience = std::chrono::milliseconds(300);
  NodePlan& node = broker.nodes[0];
  node.id = NodeId(2);
  node.roles = {.broker = true, .controller = false};
  node.directory = folder.value().path() + "/node-2";
  node.listeners.pop_back();

  auto one = std::make_unique<Running>(loop, log, std::move(controller));
  loop.run();
  loop.restart();
  Running two(loop, log, std::move(broker));
  loop.run();
  loop.restart();
  one.reset();  // as by kill -9
  const auto begun = std::chrono::steady_clock::now();
  two.cluster.stop();
  loop.run();
  const auto took = std::chrono::steady_clock::now() - begun;
  CHECK(two.ended);
  CHECK_FALSE(two.ended_clean);
  CHECK(took >= std::chrono::milliseconds(300));
  CHECK(std::filesystem::exists(folder.value().path() + "/node-2/.kafka_cleanshutdown"));
}

TEST_CASE("a stop is clean however long the disk takes") {
  auto folder = TemporaryDirectory::make();
  REQUIRE(folder.ok());
  Loop loop;
  LogLines log;
  Result<ClusterPlan> plan =
      plan_quick_cluster({.brokers = 1, .port = 0, .data = folder.value().path()});
  REQUIRE(plan.ok());
  plan.value().stop_patience = std::chrono::milliseconds(1500);
  Running one(loop, log, std::move(plan).value());
  loop.run();
  loop.restart();
  // The stop syncs two records of the metadata log and the clean-shutdown marker, at least.
  sync_delay_ms = 800;
  one.cluster.stop();
  loop.run();
  sync_delay_ms = 0;
  CHECK(one.ended_clean);
  CHECK(std::filesystem::exists(folder.value().path() + "/node-1/.kafka_cleanshutdown"));
}

}  // namespace
}  // namespace logarium::live
