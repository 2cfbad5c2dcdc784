#pragma once
// Controller: every broker stands for election by creating /controller, and the winner raises
// /controller_epoch in the same transaction. It then reads all of the cluster's state, which takes
// longer with more partitions, and sends it to every broker.
//
// It works through a queue of tasks, one at a time: read, decide, write, then tell the brokers. A
// slow task delays all others. Each write also checks the version of /controller_epoch, so that a
// deposed controller changes nothing.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/controller/decision.hpp"
#include "engine/controller/index.hpp"
#include "engine/controller/mutations.hpp"
#include "engine/zk_mode/commands.hpp"
#include "engine/zk_mode/elections.hpp"
#include "engine/zk_mode/reading.hpp"
#include "engine/zk_mode/writes.hpp"

namespace logarium::zk_mode {

class Controller {
 public:
  // The broker is registered in the present session.
  void stand_for_election(Env& env);
  void session_expired(Env& env);
  // For good.
  void stop(Env& env);
  void watch_fired(Env& env, const std::string& path);
  void config_changed(Env& env, const std::string& entity);
  // A protocol::ControllerApi, or ControlledShutdown. NOT_CONTROLLER unless it holds /controller.
  void handle(Env& env, const rpc::Request& request);
  // Resigns if the broker has heard from a newer controller.
  void check_epoch(Env& env);

  void done(Env& env, std::vector<Outcome> outcomes);
  void on_reply(Env& env, const rpc::Reply& reply);
  void on_timer(Env& env, Cookie cookie);

  [[nodiscard]] bool elected() const { return term_.has_value(); }
  // What ZooKeeper holds, as far as this controller knows. Null unless it is elected and has
  // loaded.
  [[nodiscard]] metadata::ImageRef image() const { return term_ ? term_->image : nullptr; }
  // It has no task, and brokers have answered all commands.
  [[nodiscard]] bool idle() const {
    return !job_ && tasks_.empty() && (!term_ || term_->commands.idle());
  }
  void describe(StateVisitor& v) const;

 private:
  enum class Kind : std::uint8_t {
    kElect,
    kResign,
    kLoad,
    kReconcile,
    kBrokers,
    kTopics,
    kTopic,
    kDeleteMarks,
    kRemoveTopic,
    kConfig,
    kListed,  // /admin/reassign_partitions or /admin/preferred_replica_election
    kDelete,
    kRebalance,
    kRequest,
  };
  struct Task {
    Kind kind = Kind::kElect;
    std::string subject = {};  // a topic, an entity or a path
    rpc::Request request = {};
  };
  struct Job {
    Task task;
    Reading reading = {};
    std::vector<bool> may_fail = {};  // of each write; empty while it reads
    std::optional<metadata::Applied> change = {};
    controller::Decision decision = {};
    std::set<NodeId> greeted = {};
  };
  // A topic keeps its znodes, and its name stays taken, until every replica is deleted.
  struct Deletion {
    std::int32_t partitions = 0;
    std::map<NodeId, std::vector<std::int32_t>> replicas;  // that are left
  };
  struct Term {
    std::int32_t epoch = 0;
    std::int32_t epoch_version = 0;
    Commands commands;
    metadata::ImageRef image = {};  // its brokers are the registered ones
    controller::Index index = {};
    controller::Mutations mutations = {};
    std::set<NodeId> stopping = {};
    std::set<std::string> watched = {};  // topics
    std::map<std::string, Deletion> deletions = {};
    Restarted restarted = {};
    bool announced = false;         // brokers have been sent the state
    bool complete = true;           // every topic's znodes could be used
    bool reassigns_listed = false;  // /admin/reassign_partitions is being carried out
    TimerHandle rebalance = {};
  };

  // controller.cpp: the queue and the election
  void enqueue(Env& env, Task task);
  void run(Env& env);
  void begin(Env& env);
  void read(Env& env);
  void was_read(Env& env);
  void write(Env& env, std::vector<Write> writes);
  void was_written(Env& env, const std::vector<Outcome>& outcomes);
  void elect(Env& env);
  void resign(Env& env);
  void give_up(Env& env, const std::string& reason);
  // controller_changes.cpp: from a decision to ZooKeeper and to the brokers
  [[nodiscard]] controller::View view(const Env& env,
                                      const metadata::ImageRef& next = nullptr) const;
  [[nodiscard]] metadata::Applied applied(const std::vector<metadata::Record>& records) const;
  void commit(Env& env, controller::Decision decision);
  void adopt(Env& env, const metadata::Applied& change, const std::set<NodeId>& greeted);
  void note_change(Env& env, const metadata::Applied& change);
  void note_takeover(Env& env, const metadata::Applied& change);
  void begin_deletion(Env& env, const std::string& topic,
                      const std::vector<metadata::Nodes>& replicas);
  // controller_znodes.cpp: what was read
  void load(Env& env);
  void add_topic(Env& env, const std::string& name, std::vector<metadata::Record>& records,
                 std::vector<Write>& ids);
  void take_topics(Env& env, const std::vector<std::string>& names);
  void take_brokers(Env& env);
  void take_delete_marks(Env& env);
  void take_listed(Env& env);
  // controller_requests.cpp
  [[nodiscard]] controller::Decision decide(Env& env, const rpc::Request& request);
  [[nodiscard]] controller::Decision shut_down(Env& env, const Message& request);
  [[nodiscard]] controller::Decision create_topics(Env& env, rpc::Request request);
  [[nodiscard]] MessageRef prepared_isr_change(const Env& env, const Message& request) const;

  bool eligible_ = false;
  bool stopped_ = false;
  std::optional<Term> term_;
  std::optional<Job> job_;
  std::deque<Task> tasks_;
};

}  // namespace logarium::zk_mode
