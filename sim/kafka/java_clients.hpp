#pragma once
// JavaClients: the JVM that runs Workload.java, and what it says of its producers.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/kafka/installation.hpp"
#include "sim/kafka/stream.hpp"
#include "sim/kafka/workspace.hpp"
#include "sim/lab/lab.hpp"

namespace logarium::kafka {

class JavaClients {
 public:
  // Starts the JVM and waits until it is ready. REQUIRES: the loop outlives it.
  [[nodiscard]] static Result<std::unique_ptr<JavaClients>> launch(live::Loop& loop,
                                                                   const scenario::Plan& plan,
                                                                   const Installation& installation,
                                                                   const std::string& java);
  JavaClients() = default;
  ~JavaClients();
  JavaClients(const JavaClients&) = delete;
  JavaClients& operator=(const JavaClients&) = delete;

  void start(const std::string& bootstrap) { stream_->send(view_of(bootstrap + '\n')); }
  // Consumers commit and leave their groups.
  void stop() { stream_->send(view_of("stop\n")); }
  [[nodiscard]] bool ended() const { return stream_->ended(); }
  // A producer that still runs, or a consumer that has not connected yet; empty when there is none.
  [[nodiscard]] std::string unfinished(const lab::Lab& lab) const;
  // The wire shows neither the records that a producer never sent nor the errors that it reported.
  void testify(const lab::Lab& lab, history::History& history, run::Evidence& evidence) const;

 private:
  struct Client {
    std::string topic;  // of a producer
    bool ended = false;
    bool busy = false;  // a consumer processes the records of a poll
    std::int64_t sent = 0;
    std::map<std::int16_t, std::int64_t> errors = {};
  };
  void hear();
  [[nodiscard]] std::string log_path() const { return workspace_->path() + "/clients.log"; }

  std::unique_ptr<Workspace> workspace_;
  int pid_ = 0;
  std::unique_ptr<Stream> stream_;
  std::string heard_;
  std::map<std::string, Client> clients_;
  std::vector<std::string> failures_;
};

}  // namespace logarium::kafka
