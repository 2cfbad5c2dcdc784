#pragma once
// Groups observer: makes notes of what coordinators answer about consumer groups. Each member is a
// client of the run. Only what differs from the answer before becomes a note; what happened in
// between and was undone again is not seen.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/note_values.hpp"
#include "engine/protocol/messages/consumer_group_describe.hpp"
#include "engine/protocol/messages/describe_groups.hpp"
#include "engine/protocol/messages/list_groups.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "sim/attach/observed_run.hpp"

namespace logarium::attach {

// What a coordinator says of one group, whichever protocol its members speak.
struct ToldMember {
  std::string id, client_id;
  std::set<TopicPartition> partitions;
};
struct ToldGroup {
  std::string name;
  note::GroupState state = note::GroupState::kEmpty;
  Generation generation{-1};     // -1: coordinators of classic groups do not tell it
  bool tells_partitions = true;  // classic groups do while they are stable
  std::vector<ToldMember> members;
};
// Nothing: the answer is an error, or of a state that is not known here.
[[nodiscard]] std::optional<ToldGroup> told_group(
    const protocol::DescribeGroupsResponse::DescribedGroup& group);
[[nodiscard]] std::optional<ToldGroup> told_group(
    const protocol::ConsumerGroupDescribeResponse::DescribedGroup& group);

class GroupsObserver {
 public:
  // What it tells of: with kMembers not what coordinators say of themselves already.
  enum class Tells : std::uint8_t { kAll, kMembers };
  // REQUIRES: the run outlives it.
  explicit GroupsObserver(ObservedRun& run, Tells tells = Tells::kAll) : run_(run), tells_(tells) {}

  // The broker coordinates the group; described() passes over groups that nobody is known to.
  void coordinates(NodeId broker, const std::string& group, bool newer);
  // All groups that the broker coordinates.
  void listed(Instant now, NodeId broker, const protocol::ListGroupsResponse& told);
  void described(Instant now, const ToldGroup& told);
  void committed(Instant now, const std::string& group, const protocol::OffsetFetchResponse& told);

  struct Listed {
    std::string name;
    bool newer = false;  // of the newer protocol (KIP-848)
  };
  [[nodiscard]] std::vector<Listed> coordinated_by(NodeId broker) const;
  // Who coordinates it; nothing: there is no such group.
  [[nodiscard]] std::optional<NodeId> coordinator(const std::string& group) const;

 private:
  struct Member {
    std::uint32_t node = 0;
    std::set<PartitionRef> partitions;
  };
  struct Group {
    NodeId coordinator;
    bool newer = false;
    int absent = 0;                         // answers in a row that do not name it
    std::optional<note::GroupState> state;  // before its first description: none
    Generation generation{-1};
    std::optional<Instant> rebalances_since;
    Instant described;
    std::map<std::string, Member> members;
    std::map<PartitionRef, Offset> offsets;
  };
  using Partitions = std::map<std::string, std::set<PartitionRef>>;  // by member

  [[nodiscard]] Partitions partitions_of(const ToldGroup& told, const Group& group) const;
  void tell_beginning(Instant now, Group& group, const ToldGroup& told, const Partitions& parts);
  void tell_losses(Instant now, Group& group, const ToldGroup& told, const Partitions& parts);
  void tell_state(Instant now, Group& group, const ToldGroup& told);
  void tell_gains(Instant now, Group& group, const ToldGroup& told, const Partitions& parts);
  void tell(Instant now, const Group& group, const std::vector<Note>& notes);
  void end(Instant now, const std::string& name, Group& group);

  ObservedRun& run_;
  Tells tells_;
  std::map<std::string, Group> groups_;
};

}  // namespace logarium::attach
