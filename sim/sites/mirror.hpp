#pragma once
// Mirror: one MirrorMaker 2 process for one flow. It is a single process, so when one of its client
// nodes dies, all of them do, and they start together.

#include <optional>
#include <string>
#include <vector>

#include "sim/sites/checkpoint_task.hpp"
#include "sim/sites/source_task.hpp"
#include "sim/sites/topic_task.hpp"

namespace logarium::sites {

class Mirror {
 public:
  // Adds its clients to the sites. REQUIRES: they are ready.
  Mirror(const scenario::SitesPlan& plan, std::size_t index, SiteList& sites);
  Mirror(const Mirror&) = delete;
  Mirror& operator=(const Mirror&) = delete;
  Mirror(Mirror&&) = delete;
  Mirror& operator=(Mirror&&) = delete;
  ~Mirror() = default;

  // It is down while any fault holds it.
  void hold();
  void release();
  void heal();
  // Why the target does not have all records yet; empty when it has.
  [[nodiscard]] std::string missing() const;

  // The site that it does not run at.
  [[nodiscard]] Site& far_site() const;
  [[nodiscard]] const Worker& worker() const { return worker_; }
  [[nodiscard]] const CheckpointTask& checkpoints() const { return checkpoints_; }
  struct Failure {
    Duration at;
    client::ErrorCode error;
  };
  [[nodiscard]] const std::vector<Failure>& failures() const { return failures_; }
  [[nodiscard]] const TopicTask& topics() const { return topics_; }

 private:
  void reconcile();
  void start();
  void fail(client::ErrorCode error);

  Worker worker_;
  CheckpointTask checkpoints_{worker_};
  SourceTask records_;
  TopicTask topics_;
  std::vector<Line*> lines_;
  std::vector<Failure> failures_;
  int holds_ = 0;
  bool running_ = false;
  const Line* struck_ = nullptr;  // a fault of its site has ended it, and is to start it again
};

}  // namespace logarium::sites
