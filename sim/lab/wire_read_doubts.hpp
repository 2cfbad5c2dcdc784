#pragma once
// ReadDoubts: the times in which a real consumer may have waited for records, although no fetch and
// no membership shows it. They are in no count, and a limit that depends on them is not decided.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/impact/evidence.hpp"
#include "sim/lab/read_loops.hpp"
#include "sim/lab/wire_pauses.hpp"
#include "sim/lab/wire_timestamps.hpp"
#include "sim/lab/wire_unread.hpp"

namespace logarium::lab {

class ReadDoubts {
 public:
  // REQUIRES: both outlive it.
  ReadDoubts(const run::Run& run, const WireTimestamps& timestamps)
      : run_(run), timestamps_(timestamps) {}

  void requested(NodeIndex client, const Message& request);
  void look(const std::function<bool(NodeIndex client, PartitionRef leader_of)>& cannot_connect);
  void line_closed(Ledger::Line line);
  void disconnected(NodeIndex client);

  // `poll_interval` is the member's rebalance timeout, which clients take from
  // max.poll.interval.ms.
  void joins(Ledger::Line line, NodeIndex client, history::ReaderId group, Duration poll_interval);
  void leaves(Ledger::Line line, NodeIndex client, history::ReaderId group);
  // A request shows that the group has a member.
  void has_member(history::ReaderId group);
  // It has left, and closed its connection to the coordinator.
  void closed(NodeIndex client, history::ReaderId group);
  // The group had no member before it. Its topics follow.
  void first_member(NodeIndex client, history::ReaderId group) { first_members_[group] = client; }
  void subscribed(history::ReaderId group, const std::set<std::string>& topics);

  // Of a client that has not read the partition yet, and is in no group. It asks for its start
  // with OffsetFetch or ListOffsets.
  void start_asked(NodeIndex client, PartitionRef ref);
  void start_known(NodeIndex client, PartitionRef ref);
  void first_fetch(NodeIndex client, PartitionRef ref, Offset offset);

  // Consumers that share a client.id differ only in their connections, and the one that reads hides
  // the other's wait. `rebalances` tells them from members that had the partition in turn; empty:
  // they may be of different groups.
  struct Source {
    NodeIndex client, broker;
    history::ReaderId reader = 0;
    PartitionRef partition;
    auto operator<=>(const Source&) const = default;
  };
  void fetches(Ledger::Line line, const Source& source, Offset offset,
               std::optional<std::uint32_t> rebalances);
  [[nodiscard]] Unread& unread() { return unread_; }
  [[nodiscard]] FetchPauses& pauses() { return pauses_; }

  void add_to(run::Evidence& evidence) const;

 private:
  using Member = std::pair<NodeIndex, history::ReaderId>;
  using Start = std::pair<NodeIndex, PartitionRef>;
  using ByTopic = std::map<std::pair<NodeIndex, std::string>, Duration>;
  struct Contact {
    bool consumer = false;              // it has looked for a group's coordinator
    bool known = false;                 // it has joined or fetched, or is no consumer after all
    std::set<std::string> topics = {};  // whose metadata it asked for before that
  };
  struct Polling {
    Duration interval;
    // When it was connected and may have been out of its group for not polling. The last may be
    // open.
    std::vector<history::Period> may_hang;
    // Whenever it left with a lag and did not close: for how long records may have waited by then.
    std::map<Instant, std::map<PartitionRef, Duration>> hangs;
  };
  struct Position {
    Offset offset;
    std::optional<std::uint32_t> rebalances;
    std::optional<Instant> overtaken;  // by another connection
    Duration behind;                   // before that
    [[nodiscard]] Duration behind_at(Instant now) const;
  };

  // For how long within the periods the partition's records waited for a group without members.
  [[nodiscard]] Duration unread_in(history::ReaderId group, PartitionRef ref,
                                   const std::vector<history::Period>& periods) const;
  // For how long since `from` the records that the group has not committed may have waited.
  [[nodiscard]] std::map<PartitionRef, Duration> uncommitted_since(history::ReaderId group,
                                                                   Instant from) const;
  void add_hang(const Member& member, const Polling& polling, run::Evidence& evidence) const;
  void add_death(history::ReaderId group, run::Evidence& evidence) const;
  void raise(ByTopic& longest, const Start& of, Duration time) const;
  void raise_if_untold(ByTopic& longest, const Start& start, history::Period asking) const;
  // The client shows only now that it wants the partition. `outage` has just kept it away.
  void started(const Start& start, std::optional<history::Period> outage);

  const run::Run& run_;
  const WireTimestamps& timestamps_;
  std::map<NodeIndex, Contact> contacts_;
  std::map<NodeIndex, std::pair<Instant, Contact>> former_contacts_;  // with their process's start
  std::map<history::ReaderId, NodeIndex> first_members_;
  std::map<Member, Polling> polling_;
  std::map<NodeIndex, std::set<history::ReaderId>> joined_;  // since the client connected
  // By group: from a member's request until one asks to leave. The last may be open.
  std::map<history::ReaderId, std::vector<history::Period>> attended_;
  Unread unread_{run_};
  FetchPauses pauses_;
  ReadLoops loops_{run_};
  std::map<Ledger::Line, std::pair<Member, Instant>> leaves_;  // the last of `hangs` on each line
  std::map<Start, history::Period> asking_;  // from the first request to the last, without success
  // How long it asked for. A client that fetches nothing after the answer only watches offsets.
  struct Told {
    Duration after;
    Instant at;
  };
  std::map<Start, Told> told_;
  std::map<Start, Instant> leaderless_;  // since when
  std::map<Source, std::map<Ledger::Line, Position>> positions_;
  ByTopic late_starts_, never_started_, overtaken_;
};

}  // namespace logarium::lab
