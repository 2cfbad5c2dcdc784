#pragma once
// Cluster poller: asks a running cluster again and again how it is, as an ordinary client, and has
// the observers make notes of the answers. Each question is asked anew kEvery after it was asked
// last, and later where answers take long; a broker that is slow or down holds up no other
// question.

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "sim/admin/client.hpp"
#include "sim/attach/cluster_observer.hpp"
#include "sim/attach/groups_observer.hpp"
#include "sim/attach/observed_run.hpp"
#include "sim/playback/feed.hpp"

namespace logarium::attach {

class ClusterPoller {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds kEvery{400};
  // How long a broker may take to answer for itself.
  static constexpr Duration kBrokerPatience = milliseconds(1500);

  struct Callbacks {
    // Answers have come; feed().take() has what they say.
    std::function<void()> on_news;
    // The cluster does not answer any more, or does again; in words.
    std::function<void(const std::string&)> on_reached;
  };

  // REQUIRES: loop and admin outlive it. `name`: of the run. The asking begins at once.
  ClusterPoller(live::Loop& loop, admin::Client& admin, std::string name, Callbacks callbacks);

  [[nodiscard]] trace::FeedWriter& feed() { return feed_; }
  // Every question was answered, or given up, at least once.
  [[nodiscard]] bool whole() const { return whole_; }

 private:
  struct Question {
    std::function<void()> ask;
    Clock::time_point asked, due;
    int open = 0;           // requests without an answer
    bool answered = false;  // or given up, once
    bool failed = false;    // a request of now was given up
  };

  // Adds the question when it is new; it is asked at once.
  void want(const std::string& name, std::function<void()> ask);
  void wake(Clock::time_point when);
  void ask_due();
  // A request of the question that is being asked.
  void send(admin::Call call, admin::Client::Handler handler);
  void publish();
  void settle(const std::string& question, bool answered);
  [[nodiscard]] Instant now() const;

  void ask_quorum();
  void ask_metadata();
  void ask_eligible();
  void ask_offsets(NodeId broker);
  // Groups, in cluster_poller_groups.cpp.
  void ask_groups(NodeId broker);
  void ask_descriptions(NodeId broker);
  void ask_committed(const std::string& group);
  void hear_metadata(const MessageRef& answer);
  void tell_reached(bool reached);

  live::Loop& loop_;
  admin::Client& admin_;
  Callbacks callbacks_;
  std::string bootstrap_;
  Clock::time_point begun_ = Clock::now();
  trace::FeedWriter feed_;
  ObservedRun run_{feed_};
  ClusterObserver cluster_{run_};
  GroupsObserver groups_{run_};
  std::map<std::string, Question> questions_;
  std::string asking_;       // the question that requests belong to now
  bool publishing_ = false;  // publish() is posted
  bool whole_ = false;
  bool reached_ = true;
  bool ask_anybody_ = false;  // the next time for metadata
  Clock::time_point armed_for_ = Clock::time_point::max();
  live::LoopTimer timer_;
};

}  // namespace logarium::attach
