#pragma once
// WireReads: what real consumers subscribed to, fetched and committed, for the History.
//
// A Fetch request names no group. It belongs to the groups that its client.id is a member of and
// that read the topic, or else to the client as a consumer with its own assignment.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/lab/ledger.hpp"
#include "sim/lab/wire_namesakes.hpp"
#include "sim/lab/wire_read_doubts.hpp"
#include "sim/lab/wire_stale_fetches.hpp"
#include "sim/lab/wire_subscriptions.hpp"

namespace logarium::protocol {
struct FetchRequest;
struct ListOffsetsResponse;
}  // namespace logarium::protocol

namespace logarium::lab {

class WireReads {
 public:
  // REQUIRES: all three outlive it.
  WireReads(run::Run& run, const Ledger& ledger, const WireTimestamps& timestamps)
      : run_(run), ledger_(ledger), doubts_(run, timestamps) {}

  void requested(Ledger::Line line, const Client& client, NodeIndex broker, const Message& request);
  void answered(Ledger::Line line, const Client& client, const Message& request,
                const Message& response);
  // `gives_up`: whether nothing forced it to stop fetching the partition.
  void closed(Ledger::Line line, const Client& client,
              const std::function<bool(PartitionRef)>& gives_up);
  void look(const std::function<bool(NodeIndex, PartitionRef)>& cannot_connect) {
    match_new_topics();
    doubts_.look(cannot_connect);
  }
  // It has closed its last connection.
  void left(const Client& client);

  // The error of the last response; empty when the line does not fetch the partition.
  [[nodiscard]] std::optional<protocol::ErrorCode> fetches(Ledger::Line line,
                                                           PartitionRef ref) const;
  [[nodiscard]] bool has_fetched(Ledger::Line line, PartitionRef ref) const {
    return fetches_.contains(line) && fetches_.at(line).contains(ref);
  }
  [[nodiscard]] protocol::ErrorCode last_error(NodeIndex client, PartitionRef ref) const;
  [[nodiscard]] bool was_unstable(NodeIndex client, PartitionRef ref) const;
  [[nodiscard]] bool joining(NodeIndex client, const std::string& group) const;
  [[nodiscard]] const ReadDoubts& doubts() const { return doubts_; }
  [[nodiscard]] const Namesakes& namesakes() const { return namesakes_; }
  [[nodiscard]] const StaleFetches& stale_fetches() const { return stale_; }
  // A copy for a verdict. It has brought `history` in line with the offsets that coordinators have:
  // they may have stored a commit whose client got an error or no response, or lost one.
  // REQUIRES: `history` is a copy of the run's, and outlives the result.
  [[nodiscard]] WireReads with_stored_offsets(history::History& history) const;
  // Commits beyond the end of a partition or for a topic without a subscription, and the records
  // that the group has not got because of them.
  void add_wrong_commits(run::Evidence& evidence) const;
  // Records that a member passed, of a topic that was created while it may have waited for that.
  void add_awaited_topics(run::Evidence& evidence) const;
  // Client ids whose fetches fit more than one group.
  [[nodiscard]] const std::set<std::string>& ambiguous() const { return ambiguous_; }
  // By group: the longest that a client which was no member yet looked for the coordinator. Nothing
  // shows which topics it wanted, or whether it was a consumer at all.
  [[nodiscard]] const std::map<std::string, Duration>& coordinator_searches() const {
    return longest_searches_;
  }
  // By client: the groups whose coordinator it has looked for.
  [[nodiscard]] const auto& sought_groups() const { return sought_groups_; }
  // Commits with an error that no retry mends, by group and error.
  using Refused = std::map<std::pair<std::string, protocol::ErrorCode>, std::int64_t>;
  [[nodiscard]] const Refused& refused_commits() const { return refused_; }

 private:
  // One partition on one line.
  struct Fetching {
    std::vector<history::ReaderId> readers;
    Offset asked{-1}, next{-1};  // `next`: behind the last response
    bool current = true;
    std::uint32_t rebalances = 0;  // of its first reader, at the line's last request
    bool read_committed = false;   // so its client drops the aborted records that it is sent
    protocol::ErrorCode error = protocol::ErrorCode::kNone;
    NodeIndex broker = {};
    bool beyond = false;   // `asked` was beyond the log, so it is no position yet
    bool by_name = false;  // so the same fetch goes on in a re-created topic
  };
  struct Asked {
    NodeIndex broker;
    Offset offset;
    bool read_committed = false, by_name = false;
  };
  struct Membership {
    bool active = false;
    bool disconnected = false;  // it is not active since its client closed all connections
    Instant since{0};           // it last became active
    Members members;
    // One member's leave ends `active`, while others with its client.id go on fetching.
    [[nodiscard]] bool may_fetch(const std::string& topic) const {
      return active ? members.may_fetch(topic) : members.has_connected(topic);
    }
    // While it has no assignment: the line of its last request to join, and when it counts as gone.
    Ledger::Line join_line{};
    Instant joins_until{0};
  };
  // What may explain the offset that a client fetches next.
  struct Hint {
    std::optional<Offset> committed;  // negative: its group has none
    std::string group;
    protocol::ErrorCode error = protocol::ErrorCode::kNone;
    bool unstable = false;  // the last answer about the committed offset

    [[nodiscard]] bool resumes_at(Offset offset) const {
      return committed && (committed == offset || *committed < Offset(0));
    }
  };

  struct Commit {
    NodeIndex client;
    std::string group;
    PartitionRef partition;
    Offset offset;
    Offset end;  // of the partition at that time
    bool by_member = false, maybe_tool = false;
    std::optional<history::ReaderId> reader = {};  // a tool's is chosen when it is stored
  };

  struct EarlyCommit {
    history::ClientId client = 0;
    history::ReaderId reader = 0;
    Offset end, offset;  // the partition's end at that time, and the offset
  };

  // Older versions of a message have no topic id.
  template <class Topic>
  static Uuid id_in(const Topic& topic) {
    if constexpr (requires { topic.topic_id; }) return topic.topic_id;
    return kZeroUuid;
  }
  [[nodiscard]] history::History& history() { return *history_; }
  [[nodiscard]] std::optional<PartitionRef> known(const std::string& topic, Uuid id,
                                                  std::int32_t index) const;
  [[nodiscard]] bool others_fetch(Ledger::Line line, history::ReaderId reader,
                                  PartitionRef ref) const;

  // wire_reads_groups.cpp
  history::ReaderId reader_of_group(const std::string& group);
  [[nodiscard]] bool has_real_member(const std::string& group);
  Membership& join(const Client& client, const std::string& group);
  void hear_heartbeat(Ledger::Line line, const Client& client, const std::string& group,
                      const std::string& member);
  void subscribe(const std::string& group);
  void match_patterns(const std::string& group, Membership& own);
  void match_new_topics();
  [[nodiscard]] bool may_have_revoked(const Client& client, history::ReaderId reader,
                                      const Fetching& fetching);
  [[nodiscard]] bool starts_anew(const Client& client, PartitionRef ref, Offset at);
  void hear_search(const Client& client, const Message& request);
  void hear_membership(Ledger::Line line, const Client& client, const Message& request);
  void hear_assignment(Ledger::Line line, const Client& client, const Message& request,
                       const Message& response);

  // wire_reads.cpp
  // Whether nothing in the history shows yet that the client wants the partition.
  [[nodiscard]] bool is_new_to(const Client& client, PartitionRef ref);
  void hear_start(const Client& client, const Message& request);
  void hear_listed(const Client& client, const protocol::ListOffsetsResponse& response);
  void resume_membership(const Client& client, PartitionRef ref, Offset to);
  [[nodiscard]] bool is_empty_group(history::ReaderId reader) const;
  [[nodiscard]] std::vector<history::ReaderId> readers_of(const Fetching& fetching) const;
  void bind(Ledger::Line line, const Client& client, PartitionRef ref, Fetching& fetching);
  void ask(Ledger::Line line, const Client& client, PartitionRef ref, Asked asked);
  // The partition for which the line last named the offset that it fetches in `ref`: that one, or a
  // deleted one with its name. Empty if the line does not fetch it.
  [[nodiscard]] std::optional<PartitionRef> asked_as(Ledger::Line line, PartitionRef ref) const;
  void ask_again(Ledger::Line line, const Client& client, PartitionRef ref);
  void fetch(Ledger::Line line, const Client& client, NodeIndex broker,
             const protocol::FetchRequest& request);
  // How far the other readers that commit for its group have come.
  [[nodiscard]] Offset read_by_peers(history::ReaderId reader, PartitionRef ref);
  [[nodiscard]] history::Skip reason_for(history::ReaderId reader, PartitionRef ref, Offset to,
                                         const Hint& hint);
  void position(const Client& client, history::ReaderId reader, PartitionRef ref, Offset to,
                const Hint& hint, bool new_line);
  void deliver(Ledger::Line line, const Client& client, const protocol::FetchResponse& response);
  void deliver(Ledger::Line line, const Client& client, PartitionRef ref,
               const protocol::Batch& batch);

  // wire_reads_offsets.cpp
  void offsets_requested(const Client& client, const Message& request);
  void offsets_answered(const Client& client, const Message& request, const Message& response);
  template <class Topics>
  void hear_offsets(const Client& client, const std::string& group, const Topics& topics);
  template <class Request>
  [[nodiscard]] std::vector<Commit> commits_in(const Client& client, const Request& request);
  void hear_progress(std::vector<Commit> commits);
  [[nodiscard]] std::optional<Offset> start_of_group(history::ReaderId reader, PartitionRef ref);
  void continue_group(history::ReaderId reader, PartitionRef ref, Offset offset);
  void cover_predecessors(history::ReaderId reader, PartitionRef ref, Offset from, Offset to);
  void take_over(const Commit& commit, history::ReaderId reader);
  void add_uncommitted_starts();
  void begin_without_fetch(history::ReaderId reader, PartitionRef ref, Offset commit);
  // Whether the group has neither subscribed to the partition nor fetched it.
  [[nodiscard]] bool is_foreign(history::ReaderId reader, PartitionRef ref);
  // Where the log ended when the group last committed, if that was for `offset` and beyond it.
  [[nodiscard]] std::optional<Offset> end_at_commit(const std::string& group, PartitionRef ref,
                                                    Offset offset) const;
  [[nodiscard]] bool has_passed(const EarlyCommit& commit, PartitionRef ref) const;
  void store(const Commit& commit);
  // Whether a real consumer had the reader's position, and its connection is closed.
  [[nodiscard]] bool is_gone(history::ReaderId reader, PartitionRef ref) const;
  void start_without_offset(history::ReaderId reader, PartitionRef ref);
  // The group is seen to have this offset.
  void confirm(const std::string& group, PartitionRef ref, Offset offset);
  template <class Request, class Response>
  void hear_commit(const Client& client, const Request& request, const Response& response);
  // A member that is killed behind a network partition closes no connection.
  [[nodiscard]] bool has_live_member(const std::string& group) {
    return has_real_member(group) && !is_empty_group(reader_of_group(group));
  }
  [[nodiscard]] bool may_commit_for(const Commit& commit, NodeIndex client,
                                    const history::Reading& reading);
  [[nodiscard]] history::ReaderId committer(const Commit& commit);

  run::Run& run_;
  const Ledger& ledger_;
  history::History* history_ = &run_.clients().history();
  ReadDoubts doubts_;
  Namesakes namesakes_{run_};
  StaleFetches stale_;
  std::map<Ledger::Line, std::map<PartitionRef, Fetching>> fetches_;
  std::map<NodeIndex, std::map<std::string, Membership>> memberships_;
  std::map<std::string, history::ReaderId> groups_;
  // By group: the KIP-848 patterns of its last members, and since when each was a member.
  std::map<std::string, std::vector<std::pair<protocol::TopicPattern, Instant>>> patterns_;
  std::size_t partitions_matched_ = 0;
  std::map<NodeIndex, history::ReaderId> alone_;
  std::map<std::pair<NodeIndex, PartitionRef>, Hint> hints_;
  std::map<std::pair<NodeIndex, PartitionRef>, Fetching> interrupted_;  // on a line that has closed
  std::map<std::pair<std::string, PartitionRef>, Offset> commits_;      // the last of each group
  // By producer id and epoch, until the producer ends its transaction.
  std::map<std::pair<std::int64_t, std::int16_t>, std::vector<Commit>> in_transactions_;
  // By group and partition: commits that count if the group is seen to have their offset.
  std::map<std::pair<std::string, PartitionRef>, std::map<Offset, Commit>> unconfirmed_;
  std::map<std::pair<std::string, PartitionRef>, EarlyCommit> beyond_end_;  // of those last ones
  // The first such commit that has made a consumer skip records, and the first for a foreign topic.
  std::map<std::pair<std::string, PartitionRef>, EarlyCommit> overtaken_, foreign_;
  // Why a reader last started where it did, in case that turns out to skip records of its group.
  struct Start {
    history::Skip why;
    std::string group;  // whose offset it had asked for
  };
  std::map<std::pair<history::ReaderId, PartitionRef>, Start> starts_;
  std::map<NodeIndex, std::map<PartitionRef, std::set<Offset>>> listed_;  // by ListOffsets
  std::map<std::pair<std::string, Uuid>, Instant> first_commits_;         // by group and topic
  // By group: what consumers with assign() have read for it since it last had a member.
  std::map<history::ReaderId, std::set<PartitionRef>> taken_over_;
  std::set<std::string> ambiguous_;
  Refused refused_;
  std::map<NodeIndex, std::map<std::string, Instant>> sought_groups_;  // first, by FindCoordinator
  std::map<NodeIndex, Instant> connected_since_;
  // Members that had looked for their coordinator, and stayed, when the partition was created.
  std::map<std::pair<history::ReaderId, PartitionRef>, NodeIndex> awaited_;
  std::map<std::pair<NodeIndex, std::string>, Instant> searching_since_;
  std::map<std::string, Duration> longest_searches_;
};

}  // namespace logarium::lab
