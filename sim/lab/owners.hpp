#pragma once
// Owners: which partitions the coordinators have told real members to read. It becomes notes of
// their nodes, as a simulated member states them, for reports and the viewer.

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/note_values.hpp"
#include "sim/lab/clients.hpp"

namespace logarium::lab {

class Owners {
 public:
  // REQUIRES: the run outlives it.
  explicit Owners(run::Run& run) : run_(run) {}

  // Between events.
  void answered(const Client& client, const Message& request, const Message& response);

 private:
  using Key = std::pair<GroupRef, MemberRef>;
  struct Member {
    NodeIndex node;
    Generation generation{-1};
    std::set<PartitionRef> partitions;
    bool classic = false;
  };

  void follow_recreations();
  void hear_sync(NodeIndex node, const Message& request, const Message& response);
  void hear_heartbeat(NodeIndex node, const Message& request, const Message& response);
  void join(Key key, NodeIndex node, Generation generation);
  void assign(Key key, const std::set<PartitionRef>& partitions);
  void revoke(Key key, PartitionRef partition, note::RevokeCause cause);
  void leave(Key key);
  void tell(NodeIndex node, const Note& note) { run_.world().tell(node, {&note, 1}); }

  run::Run& run_;
  std::map<Key, Member> members_;
  std::map<std::pair<GroupRef, PartitionRef>, MemberRef> owners_;
  std::size_t partitions_seen_ = 0;  // deleted ones, too
};

}  // namespace logarium::lab
