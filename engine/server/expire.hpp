#pragma once
// Expire: the one command that a server process takes. It makes one deadline come now. The node
// decides with the same code as if it had heard nothing until then. No clock moves, and all other
// deadlines stay.
//
// It comes as a CommandInput and is answered in the same step by an Answer with an Expired. A host
// may send it to every server: one that keeps no such deadline, has not started or is stopping
// answers that none came. So does one whose rules switch that deadline off.

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "engine/base/effect.hpp"
#include "engine/base/ids.hpp"
#include "engine/base/input.hpp"
#include "engine/base/time.hpp"

namespace logarium::server {

struct Expire final : Command {
  // The numbers stand in input logs.
  enum class What : std::uint8_t {
    // The active controller fences the broker, unless it is fenced or unknown.
    kBrokerSession,
    // The group coordinator removes all members with the client id. As in Kafka, a classic member
    // stays while it waits for the answer to JoinGroup or SyncGroup, unless it is new.
    kMemberSession,
    // The transaction coordinator aborts the ongoing transaction and fences its producer.
    kTransaction,
    // The broker's replicas of the topic do one retention pass, as if `by` more time had passed.
    kRetention,
  };
  What what = What::kBrokerSession;
  NodeId broker;     // kBrokerSession
  std::string name;  // client.id of members | transactional id | topic name
  Duration by;       // kRetention; less than 0 counts as 0
  // kMemberSession: only these of the members. Input logs lack it: only simulated clients need it.
  std::optional<std::set<MemberRef>> members;
  [[nodiscard]] std::uint64_t hash() const override;
};

struct Expired final : CommandResult {
  // How many came now; 0: this node keeps none of the kind. Of kRetention: the partitions in which
  // something was deleted.
  std::int32_t deadlines = 0;
  Duration early;  // the most that any of them came before its time; never less than 0
  [[nodiscard]] std::uint64_t hash() const override;
};

}  // namespace logarium::server
