#pragma once
// Lab: a run of the simulator that keeps pace with the real clock, with real clients on real
// sockets (sim/adr/0008). Its start takes no real time: the run is ready before the first client
// can come.
//
// On a busy machine the run falls behind and catches up in order, so no timeout among the servers
// passes for want of a processor.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "sim/lab/fault_book.hpp"
#include "sim/lab/gateway.hpp"
#include "sim/lab/recording.hpp"
#include "sim/lab/servers.hpp"
#include "sim/lab/waits.hpp"
#include "sim/plots/collector.hpp"

namespace logarium::lab {

struct LabOptions {
  scenario::PlanRef plan;  // each fault has a label
  // kOpen: it ends as a simulated run does.
  scenario::Openness openness = scenario::Openness::kEndless;
  std::string host = "127.0.0.1";
  std::string advertised_host;  // empty: as `host` suggests
  std::uint16_t port = 0;       // of the first broker, the others follow; 0: any free ones
  std::int64_t bytes_max = 0;   // of the records that it keeps
  std::string record;           // a directory; empty: nothing is recorded
  bool plots = false;           // are collected, as they are for a recording
  bool logs = false;            // what the servers do, on stderr
  bool ports = true;            // without them it only keeps the pace: no gateway, faults or waits
  std::vector<MirrorClients> mirror_clients = {};
  // Empty: the servers are simulated.
  std::function<Result<std::unique_ptr<Servers>>(live::Loop&)> servers = {};
  std::function<void(run::Run&)> before_start = {};  // to add observers
};

class Lab final : private world::Observer {
 public:
  struct Callbacks {
    // Something may have changed, and nothing is under way at this instant.
    std::function<void()> on_change;
    // The run has come to its end, or an ENSURE has failed in it.
    std::function<void()> on_over;
    std::function<void(const Error&)> on_failure;
  };

  // Binds the ports, and runs the cluster until it is ready or has given up (`run().over()`).
  // Real servers take real time for that, in which the loop runs.
  // REQUIRES: loop and log outlive it.
  [[nodiscard]] static Result<std::unique_ptr<Lab>> open(live::Loop& loop, live::LogLines& log,
                                                         const LabOptions& options);
  Lab(live::Loop& loop, live::LogLines& log, const LabOptions& options,
      const std::vector<Gateway::Door>& doors, std::unique_ptr<Security> security,
      std::unique_ptr<Servers> servers);

  // Real time begins at `since`, which the labs of several sites share, and the ports listen.
  // REQUIRES: the run is not over.
  void start(Callbacks callbacks,
             std::chrono::steady_clock::time_point since = std::chrono::steady_clock::now());
  // Lets all happen that is due by the real clock. To be called before and after any change.
  void advance();

  // The faults end and strike no more. Without labels: all, and servers that are down start.
  void heal(const std::vector<std::string>& labels);
  // The same before a verdict. Returns the servers that the faults with these labels have hit, and
  // that no other fault holds. They are started, and their old sessions end.
  [[nodiscard]] std::set<NodeIndex> heal_for_verdict(const std::vector<std::string>& labels);
  // Whether it runs and, as a broker, is unfenced.
  [[nodiscard]] bool serves(NodeIndex server) const;
  // Names a partition of these topics that may have lost acknowledged records, which will show
  // only when it has a leader again. Empty if there is none.
  [[nodiscard]] std::string possible_loss(const std::vector<std::string>& topics) const;
  // What keeps a healed cluster from being whole; empty: nothing.
  [[nodiscard]] std::string unrest() const;

  // Of the leaders of these topics' partitions; without names of all.
  using LogEnds = std::map<PartitionRef, std::pair<LeaderEpoch, Offset>>;
  [[nodiscard]] LogEnds log_ends(const std::vector<std::string>& topics) const;
  // Whether all up to there is committed, or another leader has taken over.
  [[nodiscard]] bool has_committed(const LogEnds& ends) const;

  [[nodiscard]] const run::Run& run() const { return run_; }
  [[nodiscard]] const Clients& clients() const { return clients_; }
  [[nodiscard]] const Ledger& ledger() const { return ledger_; }
  [[nodiscard]] const WireFeed& feed() const { return feed_; }
  [[nodiscard]] const Gateway& gateway() const { return *gateway_; }
  [[nodiscard]] const FaultBook& faults() const { return *faults_; }
  [[nodiscard]] FaultBook& faults() { return *faults_; }
  [[nodiscard]] Waits& waits() { return *waits_; }
  // Null when they are simulated.
  [[nodiscard]] const Servers* servers() const { return servers_.get(); }
  // Null in a plaintext lab.
  [[nodiscard]] const Security* security() const { return security_.get(); }
  // The user as which the client last asked for metadata; empty when it has none.
  [[nodiscard]] std::string user_of(NodeIndex client) const;
  // For Outcome::plots.
  [[nodiscard]] std::string plots_text() const { return plots_ ? encode(plots_->series()) : ""; }
  // Null when nothing is recorded.
  [[nodiscard]] Recording* recording() { return recording_.get(); }

 private:
  [[nodiscard]] Result<> become_ready(live::Loop& loop, std::vector<Gateway::Door> doors);
  [[nodiscard]] Result<> await_servers(live::Loop& loop, const std::vector<Gateway::Door>& doors);
  [[nodiscard]] bool starting() const;
  void set_clocks(std::chrono::steady_clock::time_point since);
  void on_event(const world::EventView& event) override;
  void note_principal(const world::EventView& event);
  void log_notes(const world::EventView& event);
  [[nodiscard]] Instant real_now() const;
  [[nodiscard]] Instant next_time() const { return run_.driver().next_time(run_.world()); }
  void catch_up();
  void end_sessions_of_dead_brokers(const std::vector<NodeIndex>& brokers);

  live::LogLines& log_;
  bool logs_;
  std::unique_ptr<Security> security_;
  std::map<NodeIndex, std::string> principals_;  // of clients
  std::unique_ptr<Servers> servers_;
  run::Run run_;
  Clients clients_;
  Ledger ledger_;
  WireFeed feed_{run_, ledger_};
  std::optional<plots::Collector> plots_;
  std::unique_ptr<Recording> recording_;
  // From ready on:
  std::optional<FaultBook> faults_;
  std::optional<Waits> waits_;
  std::optional<Gateway> gateway_;
  Callbacks callbacks_;
  std::chrono::steady_clock::time_point origin_;  // of the world's time
  live::LoopTimer timer_;
  Instant armed_for_ = kNever;
  Instant unfenced_at_;  // when a broker was unfenced last
  bool advancing_ = false, again_ = false, told_over_ = false;
};

}  // namespace logarium::lab
