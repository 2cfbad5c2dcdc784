#pragma once
// Outbox: what a decision about a group leaves behind: answers, and records to be written to the
// offsets topic, each with what follows when they are committed or could not be.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/node.hpp"
#include "engine/base/note_group.hpp"
#include "engine/group/call.hpp"
#include "engine/group/config.hpp"
#include "engine/group/members.hpp"
#include "engine/group/records.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::metadata {
class Image;
}

namespace logarium::group {

// Numbers the groups of one coordinator, in timers and in what follows a write.
using GroupNumber = Tagged<struct GroupNumberTag, std::uint32_t>;

// One record of the offsets topic, before it is bytes.
using Change = std::variant<OffsetCommitRecord, GroupMetadataRecord, GroupEpochRecord, MemberRecord,
                            TargetEpochRecord, TargetMemberRecord, CurrentAssignmentRecord>;

// ---- what follows a write ----------------------------------------------------------------------

struct NothingFollows {};
// The request is answered so when the records are committed, with an error otherwise.
struct ReplyFollows {
  CallId call;
  MessageRef request;
  std::int16_t version = 0;
  MessageRef response;
};
// A JoinGroup or SyncGroup: refused if it still waits when the writes before it time out.
struct RefusalFollows {
  GroupNumber group;
  CallId call;
};
// The leader's assignment of a generation: told to all members once it is committed.
struct AssignmentFollows {
  GroupNumber group;
  std::int32_t generation = 0;
  std::map<Members::Number, Bytes> assignment;
};
// A static member that came back under a new id while the group was stable (KIP-345, KIP-814).
struct RejoinFollows {
  GroupNumber group;
  Members::Number member = 0;
  CallId call;
  std::int16_t version = 0;
  // How it was before, should the change not be kept.
  std::string id, leader_id;
  std::int32_t rebalance_timeout_ms = 0, session_timeout_ms = 0;
  std::vector<MemberProtocol> protocols;
};
// A member of a group of the newer protocol is expelled; if that was refused it is tried again.
struct RemovalFollows {
  GroupNumber group;
  Members::Number member = 0;
};
// The members of a group of the newer protocol have what they shall read.
struct CompletionFollows {
  GroupNumber group;
  note::RebalanceCompleted completed;
};
// One group of a DeleteGroups request: what became of it.
struct DeletedGroup {
  CallId call;
  std::size_t index = 0;  // in the request
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
};
using Follows = std::variant<NothingFollows, ReplyFollows, RefusalFollows, AssignmentFollows,
                             RejoinFollows, RemovalFollows, CompletionFollows, DeletedGroup>;

// The producer whose transaction some offsets belong to.
struct InTransaction {
  ProducerId producer;
  ProducerEpoch epoch;
};

// Without changes, what follows waits for the writes before it: nobody is told of a decision that a
// failover could take back.
struct Write {
  std::vector<Change> changes;
  Follows follows;
  std::vector<Note> notes{};                   // what the changes mean, told when they are appended
  std::optional<InTransaction> transaction{};  // then all changes are offsets with a value
  bool keeps_assignment = false;  // a group that becomes classic with this write stays stable
};

struct Outbox {
  std::vector<event::Answer> answers;
  std::vector<Write> writes;
  std::vector<DeletedGroup> deleted;
  std::set<CallId> refused;  // have their answer, though the group still waits with them

  template <class Response>
  void answer(CallId call, Response response) {
    if (refused.erase(call) > 0) return;
    answers.push_back({call, std::make_shared<Response>(std::move(response))});
  }
};

// ---- timers ------------------------------------------------------------------------------------

enum class GroupTimer : std::uint8_t {
  kSession,        // of a member or of an id that was handed out
  kInitialDelay,   // the group waits for more members before its first rebalance
  kJoin,           // the time to rejoin is over
  kSync,           // the time to ask for an assignment is over
  kRevocation,     // the time to give partitions up is over
  kCommitTimeout,  // of a partition's oldest write
  kExpireOffsets,  // of the coordinator
};

// What a group may use during one step.
struct Scene {
  StepContext& step;
  const Config& config;
  Outbox& out;
  PartitionIndex partition;                // of the offsets topic, that the group lives in
  const metadata::Image* image = nullptr;  // null before the first metadata

  // slot: the partition; value: the group above, the member below.
  [[nodiscard]] Cookie cookie(GroupTimer timer, GroupNumber group,
                              Members::Number member = 0) const {
    return {Machine::kGroup, static_cast<std::uint8_t>(timer),
            static_cast<std::uint32_t>(partition.value()),
            static_cast<std::uint64_t>(group.value()) << 32U | member};
  }
};

}  // namespace logarium::group
