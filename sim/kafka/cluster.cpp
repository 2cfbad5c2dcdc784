#include "sim/kafka/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/note_host.hpp"
#include "engine/config/broker_config.hpp"
#include "sim/kafka/group_watch.hpp"
#include "sim/kafka/metadata_watch.hpp"
#include "sim/kafka/server_node.hpp"
#include "sim/kafka/support.hpp"
#include "sim/kafka/workspace.hpp"

namespace logarium::kafka {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kTick{25};
constexpr std::uint64_t kTicksPerPoll = 4;

// All that needs the run.
struct Attached {
  Attached(live::Loop& loop, run::Run& attached_run, Site where, const std::function<void()>& wake)
      : run(attached_run),
        site(std::move(where)),
        poller(loop, jvms, wake),
        proxy({loop, run.world(), site, jvms, wake,
               [this](const Exchange& exchange) {
                 metadata.on_answered(exchange);
                 replicas.on_answered(exchange);
                 groups.on_answered(exchange);
               },
               [this](NodeIndex node, const Message& one) { replicas.on_calling(node, one); }}) {}

  run::Run& run;
  Site site;
  Jvms jvms;
  Topics topics;
  Poller poller;
  Proxy proxy;
  Replicas replicas{run, site, jvms, topics};
  ControllerWatch controllers{run, poller};
  MetadataWatch metadata{{run, poller, topics, replicas, controllers}};
  GroupWatch groups{run, poller};
};

class Cluster final : public lab::Servers, private world::Observer {
 public:
  Cluster(live::Loop& loop, ClusterOptions options, std::unique_ptr<Workspace> workspace)
      : loop_(loop), options_(std::move(options)), workspace_(std::move(workspace)), timer_(loop) {}

  [[nodiscard]] std::shared_ptr<const world::ForeignServers> description() const override {
    world::ForeignServers servers = describe_servers(options_.installation);
    for (const char* end : {"committed", "aborted", "fenced", "unknown"}) {
      if (options_.real_clients) servers.unobserved.push_back(fmt::format("{} transactions", end));
    }
    return std::make_shared<const world::ForeignServers>(std::move(servers));
  }
  [[nodiscard]] std::string refusal(const scenario::Fault& fault) const override {
    return why_not(fault);
  }
  [[nodiscard]] std::string refusal(const scenario::When& when) const override {
    return why_not(when);
  }

  [[nodiscard]] Result<> attach(run::Run& run, const std::map<NodeId, Endpoint>& addresses,
                                std::function<void()> wake) override {
    Site site{run, workspace_->path(), {}, addresses};
    // The numbers stay taken, so that another run without namespaces gets other ones.
    for (std::uint16_t& number : site.ports) {
      Result<live::OwnedFd> socket = live::bind_for_good({"127.77.0.1", 0});
      if (!socket) return socket.error();
      number = live::local_endpoint(socket.value().get()).port;
      reserved_.push_back(std::move(socket).value());
    }
    const auto java = java_command(options_.java, options_.installation, site.workspace);
    Result<> done = write_logging_configs(site.workspace);
    if (done) done = write_server_files(site, options_.installation, java);
    if (!done) return done;
    wake_ = std::move(wake);
    Attached& all = all_.emplace(loop_, run, std::move(site), wake_);
    for (const NodeIndex server : run.driver().roster().servers) {
      const Jvm& jvm =
          all.jvms.try_emplace(server, all.site, server, server_command(all.site, server, java))
              .first->second;
      const Result<ServerConfig> config = parse_server_config(scenario_properties(run, server));
      if (!config) return config.error();
      run.world().set_prototype(
          server, make_server_node(server, jvm, config.value().broker, all.topics, all.replicas));
    }
    run.add_observer(*this);
    arm();
    return all.proxy.bind();
  }

  bool inject() override {
    deliver();
    const bool ticked = std::exchange(tick_due_, false);
    if (ticked) tick();
    const bool answered = all_->poller.take_answers();
    return all_->proxy.inject() || answered || ticked;
  }

  void deliver() override {
    all_->proxy.deliver();
    for (const NodeIndex server : std::exchange(ended_, {})) {
      all_->poller.forget(server);
      all_->controllers.forget(server);
      all_->metadata.forget(server);
    }
  }

  [[nodiscard]] Result<> tend() override {
    deliver();
    return failure_ ? *failure_ : all_->proxy.tend();
  }

 private:
  // Signals leave at once; all that writes notes waits for deliver().
  void on_event(const world::EventView& event) override {
    all_->proxy.on_event(event);
    const auto found = all_->jvms.find(event.node);
    if (found == all_->jvms.end()) return;
    Jvm& jvm = found->second;
    if (event.input != nullptr) {
      if (std::holds_alternative<ShutdownRequested>(*event.input)) jvm.stop();
      return;
    }
    for (const Note& note : event.effects->notes) {
      if (note.is<note::ProcessStarted>()) jvm.start();
      if (note.is<note::ProcessEnded>()) {
        jvm.kill();
        ended_.push_back(event.node);
      }
      if (note.is<note::DiskWiped>()) {
        jvm.wipe();
        all_->replicas.wiped(event.node);
      }
    }
    jvm.set_paused(all_->run.world().paused(event.node));
  }

  void arm() {
    timer_.arm(SteadyClock::now() + kTick, [this] {
      tick_due_ = true;
      arm();
      wake_();
    });
  }

  void tick() {
    for (auto& [server, jvm] : all_->jvms) tend(server, jvm);
    if (++ticks_ % kTicksPerPoll != 0) return;
    all_->controllers.poll();
    all_->metadata.poll();
    all_->groups.poll();
    all_->replicas.sweep();
  }

  void tend(NodeIndex server, Jvm& jvm) {
    const Result<std::optional<Exit>> ended = jvm.tend();
    jvm.probe();
    if (std::exchange(listening_[server], jvm.listening()) != jvm.listening()) all_->proxy.touch();
    if (!ended) failure_ = ended.error();
    if (!ended || !ended.value()) return;
    world::World& world = all_->run.world();
    if (all_->run.driver().stage() == scenario::Stage::kStarting) {
      failure_ = Error{fmt::format("{} ended with {}", world.name(server), ended.value()->reason)};
    }
    perform(world, server, *ended.value());
  }

  live::Loop& loop_;
  ClusterOptions options_;
  std::unique_ptr<Workspace> workspace_;
  std::vector<live::OwnedFd> reserved_;
  std::function<void()> wake_;
  std::optional<Attached> all_;
  live::LoopTimer timer_;
  std::vector<NodeIndex> ended_;
  std::map<NodeIndex, std::set<Listener>> listening_;
  std::optional<Error> failure_;
  std::uint64_t ticks_ = 0;
  bool tick_due_ = true;
};

}  // namespace

std::function<Result<std::unique_ptr<lab::Servers>>(live::Loop&)> kafka_servers(
    ClusterOptions options) {
  return [options = std::move(options)](live::Loop& loop) -> Result<std::unique_ptr<lab::Servers>> {
    Result<std::unique_ptr<Workspace>> workspace = Workspace::make(options.kept);
    if (!workspace) return workspace.error();
    return std::unique_ptr<lab::Servers>(
        std::make_unique<Cluster>(loop, options, std::move(workspace).value()));
  };
}

}  // namespace logarium::kafka
