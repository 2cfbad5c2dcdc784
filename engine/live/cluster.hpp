#pragma once
// Cluster: the nodes of one process, from their directories and sockets to the end of the last one.
//
//   open() --> start() --> on_ready once every node serves --> stop() --> on_end
//
// Clients that come before a broker is unfenced wait in its sockets' queues, as with Kafka: it does
// not know yet which topics there are, and would say that there are none.
//
// A stop is a controlled shutdown of every node, and closing logs has no time limit. A broker
// closes its logs without the controller's grant when that does not come in time
// (ClusterPlan::stop_patience), or cannot come any more: all voters are or were in this process,
// and no majority of them is left. In ZooKeeper mode it does not wait when all brokers are
// stopping.
//
// An ensemble in this process starts before the brokers and stops after them.

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "engine/live/directory.hpp"
#include "engine/live/listener.hpp"
#include "engine/live/node_host.hpp"
#include "engine/live/plan.hpp"
#include "engine/live/recording.hpp"
#include "engine/live/server_transport.hpp"

namespace logarium::group {
class Coordinator;
}
namespace logarium::txn {
class Coordinator;
}
namespace logarium::server {
class ServerNode;
}

namespace logarium::live {

class ZooKeeperServers;

// A note as a line for people; empty for those that are not worth one.
struct NoteLine {
  Level level = Level::kInfo;
  std::string text;
};
// Where names come from: the state of the node that noted it, after the step. Null: the node has
// none yet. Topics are told by their ids then, transactions by their producers, and groups not at
// all.
struct NameSources {
  const metadata::Image* image = nullptr;
  const group::Coordinator* groups = nullptr;
  const txn::Coordinator* transactions = nullptr;
  bool zookeeper = false;  // the node is in ZooKeeper mode, where nobody is fenced
};
[[nodiscard]] NoteLine line_of(const Note& note, const NameSources& names);

class Cluster final : public NodeWatcher {
 public:
  struct Callbacks {
    std::function<void()> on_ready;
    // All nodes have ended; `clean` when each went by its own exit in good order.
    std::function<void(bool clean)> on_end;
    // Every step of every node, with the node as it is after it; for whoever shows the cluster.
    std::function<void(NodeId, const server::ServerNode&, const Input&, const std::vector<Note>&)>
        on_step = {};
  };

  // REQUIRES: loop and log outlive it.
  Cluster(Loop& loop, LogLines& log, ClusterPlan plan, Callbacks callbacks);
  ~Cluster() override;

  // Locks directories and binds sockets. Error: what cannot be had.
  [[nodiscard]] Result<> open();
  void start();
  void stop();

  struct Address {
    NodeId id;
    Endpoint endpoint;  // as advertised
  };
  // The brokers of this process. After open().
  [[nodiscard]] const std::vector<Address>& brokers() const { return brokers_; }
  // Set in ZooKeeper mode. After open().
  [[nodiscard]] const std::optional<ZooKeeperConnect>& zookeeper() const { return plan_.zookeeper; }
  // After on_ready.
  [[nodiscard]] const std::string& cluster_id() const { return cluster_id_; }
  [[nodiscard]] bool stopping() const { return stopping_; }
  // What a stop is waiting for, as a clause.
  [[nodiscard]] std::string stop_waits_for() const;

  struct Metered {
    NodeId id;
    const server::ServerNode* node = nullptr;
    const NodeMeters* meters = nullptr;
  };
  // The nodes that run; none unless the plan is `metered`. Valid until the next step of any.
  [[nodiscard]] std::vector<Metered> metered_nodes() const;

 private:
  struct Member {
    NodePlan plan;
    std::unique_ptr<DirectoryLock> lock;
    std::vector<std::unique_ptr<Listener>> listeners;
    std::vector<server::Listener> advertised;  // as `listeners`
    std::unique_ptr<Recording> recording;      // null: it is not recorded
    std::unique_ptr<NodeMeters> meters;        // null: no metrics are served
    std::unique_ptr<ServerTransport> transport;
    std::unique_ptr<NodeHost> host;
    metadata::ImageRef settings_told;  // the image up to which the log has told of settings
    bool admits_quorum = false;        // the listeners for its control plane are served
    bool admits_clients = false;       // its brokers' listeners are served
    bool asked_to_stop = false;
    bool released = false;            // it was told to stop without the controller's grant
    std::set<std::string> strangers;  // of whom the log tells already
    int awaits_stranger = 5;          // seconds, for its own request, which tells its cluster
    bool has_session = false;         // with ZooKeeper, as the log last said
    int without_session = 0;          // seconds
  };

  void on_step(const NodeHost& node, const Input& input, const std::vector<Note>& notes) override;
  void on_notes(NodeHost& node, std::span<const Note> notes) override;
  void on_answer(NodeHost& node, const Answer& answer) override;
  void on_turned_away(NodeHost& node, const Connection& connection,
                      const std::string& reason) override;
  void on_exit(NodeHost& node, const Exit& exit) override;

  [[nodiscard]] static const server::ServerNode& server_of(const NodeHost& host);
  [[nodiscard]] Result<> open(Member& member);
  [[nodiscard]] Result<> listen(Member& member, const ListenerPlan& plan);
  [[nodiscard]] Error why_not(Member& member, const ListenerPlan& plan, Error error);
  [[nodiscard]] Result<> choose_cluster_id();
  [[nodiscard]] Result<> make_host(Member& member, const std::map<NodeId, Endpoint>& voters);
  [[nodiscard]] bool serves(const Member& member) const;
  [[nodiscard]] static bool unfenced(const Member& member);
  void admit_connections();
  [[nodiscard]] NoteLine line_for(const Note& note, const NameSources& names);
  void tell_leaderless();
  void tell_missing_users();
  void check_ready();
  void tell_stranger(Member& member);
  void tell_settings(NodeHost& node);
  void tell_small_segments(const std::string& line);
  void stop_next();
  void watch_stop();
  [[nodiscard]] static bool awaits_grant(const Member& member);
  void release(Member& member, Level level, const std::string& why);
  void give_up_on_controller(Member& member);
  [[nodiscard]] bool quorum_is_lost() const;
  void release_all(const std::string& why);
  void check_over();
  void tidy();
  void start_nodes();
  // cluster_zookeeper.cpp
  [[nodiscard]] Result<> open_ensemble();
  void on_ensemble_end(bool clean);
  void tell_session(Member& member);
  void count_missing_session(Member& member);
  [[nodiscard]] bool has_no_successor(const Member& member) const;
  [[nodiscard]] std::string advice_on_exit(const Member& member) const;

  Loop& loop_;
  LogLines& log_;
  ClusterPlan plan_;
  Callbacks callbacks_;
  std::string cluster_id_;
  std::unique_ptr<ZooKeeperServers> ensemble_;  // null: ZooKeeper is elsewhere, or not used
  std::vector<Member> members_;
  std::vector<Address> brokers_;
  std::size_t running_ = 0;
  bool ensemble_runs_ = false;
  bool nodes_started_ = false;
  bool ready_ = false;
  bool stopping_ = false;
  bool clean_ = true;
  bool ended_ = false;
  bool small_segments_told_ = false;
  metadata::ImageRef segments_checked_;  // the last image that was searched for small segments
  std::set<PartitionRef> leaderless_;    // lost their leaders during the start
  std::chrono::steady_clock::time_point stop_deadline_;
  LoopTimer stop_timer_;
  LoopTimer tidy_timer_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace logarium::live
