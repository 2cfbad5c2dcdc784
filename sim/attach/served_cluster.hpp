#pragma once
// Served cluster: the feed of a cluster that runs in this process: every step of every node with
// its notes, as in a recorded run. Members of groups run elsewhere and tell nothing of themselves;
// what they read is taken from their coordinators.

#include <set>
#include <string>
#include <vector>

#include "engine/base/input.hpp"
#include "sim/attach/groups_observer.hpp"
#include "sim/attach/observed_run.hpp"
#include "sim/playback/feed.hpp"

namespace logarium::group {
class ConsumerGroup;
class Group;
}  // namespace logarium::group
namespace logarium::metadata {
class Image;
}
namespace logarium::server {
class ServerNode;
}

namespace logarium::attach {

class ServedCluster {
 public:
  struct Server {
    NodeId id;
    ObservedRun::Serves serves = ObservedRun::Serves::kBoth;
  };
  ServedCluster(std::string name, const std::vector<Server>& servers);

  // A step of one node, which is as it was after it. REQUIRES: times never fall.
  void on_step(Instant now, NodeId id, const server::ServerNode& node, const Input& input,
               const std::vector<Note>& notes);
  void on_end(Instant now);
  [[nodiscard]] trace::FeedWriter& feed() { return feed_; }

 private:
  void learn_topics(Instant now, std::uint32_t teller, const metadata::Image& image);
  void learn_transactional_id(const Input& input);
  void see_group(Instant now, NodeId coordinator, const server::ServerNode& node, GroupRef ref);
  void see(Instant now, NodeId coordinator, const group::Group& group);
  void see(Instant now, NodeId coordinator, const server::ServerNode& node,
           const group::ConsumerGroup& group);

  trace::FeedWriter feed_;
  ObservedRun run_{feed_};
  GroupsObserver groups_{run_, GroupsObserver::Tells::kMembers};
  std::vector<Server> servers_;
  std::set<TransactionRef> named_;
  std::set<PartitionRef> told_;  // partitions whose committed state was noted
  std::size_t partitions_ = 0;   // of the metadata that was looked at last
};

}  // namespace logarium::attach
