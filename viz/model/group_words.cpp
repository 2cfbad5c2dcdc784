#include "viz/model/group_words.hpp"

#include <fmt/format.h>

namespace logarium::viz {

std::string_view words_of(note::GroupState state) {
  using note::GroupState;
  switch (state) {
    case GroupState::kEmpty:
      return "has no members";
    case GroupState::kPreparingRebalance:
      return "waits for its members to rejoin";
    case GroupState::kCompletingRebalance:
      return "waits for its leader's assignment";
    case GroupState::kStable:
      return "is stable";
    case GroupState::kDead:
      return "is gone";
    case GroupState::kAssigning:
      return "gets a new assignment";
    case GroupState::kReconciling:
      return "waits for its members to take over their assignment";
  }
  return "?";
}

std::string_view words_of(note::RebalanceReason reason) {
  using note::RebalanceReason;
  switch (reason) {
    case RebalanceReason::kMemberJoined:
      return "joined";
    case RebalanceReason::kMemberLeft:
      return "left";
    case RebalanceReason::kSessionExpired:
      return "sent no heartbeat within its session timeout";
    case RebalanceReason::kSubscriptionChanged:
      return "rejoined with another subscription";
    case RebalanceReason::kLeaderRejoined:
      return "leads the group and rejoined";
    case RebalanceReason::kStaticMemberReplaced:
      return "replaced a static member";
    case RebalanceReason::kNoSyncInTime:
      return "did not ask for its assignment in time";
    case RebalanceReason::kAssignmentNotStored:
      return "the assignment could not be stored";
    case RebalanceReason::kGroupTooLarge:
      return "there are more members than group.max.size";
    case RebalanceReason::kTopicsChanged:
      return "subscribed topics were created, deleted or expanded";
    case RebalanceReason::kNotRevokedInTime:
      return "did not give its partitions up in time";
    case RebalanceReason::kProtocolChanged:
      return "only members of the classic protocol remain";
    case RebalanceReason::kPartitionsGivenUp:
      return "has given partitions up";
  }
  return "?";
}

std::string words_of(Generation generation) {
  return generation.value() < 0 ? "the group" : fmt::format("generation {}", generation.value());
}

}  // namespace logarium::viz
