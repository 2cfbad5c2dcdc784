#pragma once
// MemberSteps: what each KIP-848 heartbeat changes at one coordinator, compared with the state
// after the member's previous heartbeat and with the response. Part of property G12.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/group/consumer_group.hpp"
#include "sim/checkers/base_checker.hpp"

namespace logarium::checkers {

class MemberSteps {
 public:
  // A request that may change a member waits on this connection. No exchange will show it.
  void request_queued(ConnectionId connection) { queued_.insert(connection); }
  // These return the violation, if there is one. `group` has the request's member, or is null.
  [[nodiscard]] std::optional<Words> classic_member_joins(const Exchange& e,
                                                          const group::ConsumerGroup* group);
  [[nodiscard]] std::optional<Words> arrived(const Exchange& e, const group::ConsumerGroup& group);
  [[nodiscard]] std::optional<Words> answered(const Exchange& e, const group::ConsumerGroup& group);

 private:
  struct Member {
    group::Reading reading;
    std::vector<std::string> topics;
    std::int32_t group_epoch = -1;
    std::uint64_t event = 0;  // in which its last heartbeat arrived
    bool changed = false;     // that heartbeat changed its assignment
  };
  struct Group {
    group::GroupNumber number;
    std::map<std::string, Member> members;
    // By instance id: the member id, and the group epoch at its last heartbeat.
    std::map<std::string, std::pair<std::string, std::int32_t>> holders;
  };
  static std::optional<Words> check_instance(Group& known, const group::ConsumerGroup& group,
                                             const std::string& id);

  std::map<std::string, Group> groups_;
  std::map<std::string, std::map<std::string, group::Reading>> classic_;  // by group and member
  std::set<ConnectionId> queued_;
};

}  // namespace logarium::checkers
