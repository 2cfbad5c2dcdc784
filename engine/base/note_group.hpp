#pragma once
// Notes of consumer groups: first those of the coordinator (engine/group), then those of the
// members. note.hpp says what notes are.
//
// Ids of groups and members are told by their hashes (GroupRef, MemberRef). Whoever wants the text
// asks the coordinator's own state.

#include <cstdint>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/time.hpp"

namespace logarium::note {

// ---- the coordinator ----------------------------------------------------------------------------

// The broker coordinates the groups of this partition of __consumer_offsets now, and has read it.
struct GroupCoordinatorLoaded {
  static constexpr NoteKind kKind{55, "group coordinator loaded"};
  PartitionRef partition;
  LeaderEpoch leader_epoch;
  std::int32_t groups = 0, offsets = 0;  // that it found there
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("leader epoch", leader_epoch), v("groups", groups),
        v("offsets", offsets);
  }
};
// It does so no more. Follows GroupCoordinatorLoaded only: loading may be given up unsaid.
struct GroupCoordinatorUnloaded {
  static constexpr NoteKind kKind{56, "group coordinator unloaded"};
  PartitionRef partition;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition);
  }
};
struct GroupStateChanged {
  static constexpr NoteKind kKind{57, "group state"};
  GroupRef group;
  GroupState state = GroupState::kEmpty;
  Generation generation;
  std::int32_t members = 0;
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("state", state), v("generation", generation), v("members", members);
  }
};
// All members are asked to rejoin. Another one may start before it is completed.
struct RebalanceStarted {
  static constexpr NoteKind kKind{58, "rebalance started"};
  GroupRef group;
  Generation generation;  // that ends
  RebalanceReason reason = RebalanceReason::kMemberJoined;
  MemberRef member;  // whom the reason is about; 0: the group as a whole
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("generation", generation), v("reason", reason), v("member", member);
  }
};
// The members have their assignments.
struct RebalanceCompleted {
  static constexpr NoteKind kKind{59, "rebalance completed"};
  GroupRef group;
  Generation generation;  // that begins
  std::int32_t members = 0;
  MemberRef slowest;  // whom all others waited for longest; 0: nobody
  Duration took;      // since the group was last stable or empty
  Duration waited;    // for `slowest` alone
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("generation", generation), v("members", members), v("slowest", slowest),
        v("took", took), v("waited", waited);
  }
};
// The coordinator has written the offset to its log. It is stored, and members can see it, once
// that is replicated: the member that committed it notes CommitAcked then. A failover before that
// may lose it, or keep it without another note.
struct OffsetCommitted {
  static constexpr NoteKind kKind{60, "offset committed"};
  GroupRef group;
  PartitionRef partition;  // that the group reads
  Offset offset;
  Generation generation;  // -1: committed by somebody who is not a member
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("partition", partition), v("offset", offset), v("generation", generation);
  }
};
// The same of an offset's removal.
struct OffsetForgotten {
  static constexpr NoteKind kKind{61, "offset forgotten"};
  GroupRef group;
  PartitionRef partition;
  ForgetCause cause = ForgetCause::kExpired;
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("partition", partition), v("cause", cause);
  }
};

// ---- a member -----------------------------------------------------------------------------------

// The consumer belongs to the group and knows its generation.
struct MemberJoined {
  static constexpr NoteKind kKind{62, "member joined"};
  GroupRef group;
  MemberRef member;
  Generation generation;
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("member", member), v("generation", generation);
  }
};
struct PartitionAssigned {
  static constexpr NoteKind kKind{63, "partition assigned"};
  GroupRef group;
  PartitionRef partition;
  Generation generation;
  Offset position;  // -1: not known yet
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("partition", partition), v("generation", generation),
        v("position", position);
  }
};
struct PartitionRevoked {
  static constexpr NoteKind kKind{64, "partition revoked"};
  GroupRef group;
  PartitionRef partition;
  Generation generation;  // in which it was assigned
  RevokeCause cause = RevokeCause::kRevoked;
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("partition", partition), v("generation", generation), v("cause", cause);
  }
};
// The coordinator answered that the offset is stored.
struct CommitAcked {
  static constexpr NoteKind kKind{65, "commit acked"};
  GroupRef group;
  PartitionRef partition;
  Offset offset;
  Generation generation;
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("partition", partition), v("offset", offset), v("generation", generation);
  }
};
// The consumer asked the coordinator where to read on.
struct PositionFromCommit {
  static constexpr NoteKind kKind{66, "position from commit"};
  GroupRef group;
  PartitionRef partition;
  Offset offset;  // -1: none was committed
  template <class V>
  void fields(V&& v) const {
    v("group", group), v("partition", partition), v("offset", offset);
  }
};

}  // namespace logarium::note
