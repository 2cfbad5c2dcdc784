#pragma once
// WireCommits: when real clients waited to commit offsets or transactions. A client without a
// coordinator sends no commit, nor does one that has lost its membership, so those times are in
// doubt.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/impact/evidence.hpp"
#include "sim/lab/crash_loops.hpp"
#include "sim/lab/hidden_commit_waits.hpp"
#include "sim/lab/ledger.hpp"
#include "sim/lab/wire_timestamps.hpp"
#include "sim/world/world.hpp"

namespace logarium::lab {

// REQUIRES: it answers OffsetCommit or a request of a transaction other than Produce.
[[nodiscard]] protocol::ErrorCode commit_error(const Message& response);

class WireCommits {
 public:
  // REQUIRES: both outlive it.
  WireCommits(run::Run& run, const WireTimestamps& timestamps)
      : run_(run), timestamps_(timestamps) {}

  void requested(Ledger::Line line, NodeIndex client, NodeIndex broker, const Message& request);
  void answered(Ledger::Line line, NodeIndex client, const Message& request,
                const Message& response);
  // An attempt to write records, which have waited from `since`, has ended.
  void wrote(const Attempt& attempt, history::WriterId writer, Instant since);
  void closed(Ledger::Line line);
  using CannotConnect = std::function<bool(NodeIndex client, PartitionRef leader_of)>;
  // It has closed its last connection. It has `left`, too, unless a response was overdue.
  void process_ended(NodeIndex client, Instant started, const CannotConnect& cannot_connect);
  void left(NodeIndex client);
  void look(history::History& history, const CannotConnect& cannot_connect);

  // The earliest start of the transaction that writes over this line, if one does.
  [[nodiscard]] std::optional<Instant> transaction_began(Ledger::Line line) const;
  // Whether the writer uses transactions, and has none open.
  [[nodiscard]] bool is_between_transactions(history::WriterId writer, PartitionRef ref) const;
  [[nodiscard]] client::Blocker blocker(const history::Committer& who) const;
  // The topics of its Metadata requests.
  [[nodiscard]] std::set<std::string> asked_for(history::ClientId client) const {
    return asked_for_.contains(client) ? asked_for_.at(client) : std::set<std::string>{};
  }
  // Also fills Evidence::uncovered. `earlier`: the clients of earlier tests.
  void add_doubts_to(run::Evidence& evidence, const std::set<history::ClientId>& earlier) const;
  // A transactional id that has never committed and fails, with its error, if there is one.
  [[nodiscard]] std::optional<std::pair<std::string, protocol::ErrorCode>> failing_transactions(
      const run::Evidence& evidence) const;

 private:
  struct Pending {
    Instant since;
    NodeIndex broker;
  };
  // A member has joined as a new one, and has not committed since. Its client may have refused a
  // commit itself, which is a wait if it gets more records and their commit is refused, too.
  struct Rejoined {
    Instant since;              // its last request as the old member
    std::int64_t consumed = 0;  // records that it had received by then
    bool again = false;         // it has lost its membership with later records, too
  };
  struct Committing {
    std::multimap<Ledger::Line, Pending> pending;            // the oldest of a line first
    protocol::ErrorCode error = protocol::ErrorCode::kNone;  // of its last attempt
    Instant attempt_ended{0}, committed{0};
    bool present = true;
    bool starts = false;  // it has looked for its coordinator, which a new process does first
    bool open = false;    // it has sent a request of a transaction, and has not ended that
    // AddOffsetsToTxn has succeeded, and no offsets have followed.
    std::optional<Instant> announced;
    std::vector<history::Period> withheld;  // earlier such times
    std::optional<NodeIndex> coordinator;   // of its last request
    bool unreachable = false;               // its coordinator, at the last look
    Instant began{0};                       // its present transaction, at the earliest
    bool failing = false;  // a transaction has failed, and none has committed since
    std::optional<history::Period> cut_off;    // from its coordinator, since its last request
    std::vector<history::Period> doubts;       // earlier ones, and pauses; a wait may overlap them
    std::vector<history::Period> late_starts;  // outages just before a process's first request
    std::set<std::string> groups;              // whose offsets its transactions commit
    std::set<std::string> topics;              // that it has written to or committed offsets for
    HiddenCommitWaits hidden;
    std::optional<Instant> lookup;  // since when its FindCoordinator has had no response
    bool found = false;             // its last lookup has succeeded

    std::optional<Instant> member_at;  // its process's last join or heartbeat
    std::optional<Rejoined> rejoined;
    std::vector<history::Period> expelled;  // earlier times of `rejoined` that stay in doubt

    // After a transaction has failed, the application may have no work.
    std::optional<Instant> idle_since;
    bool paused = false;  // there was such a time since the last failure

    [[nodiscard]] bool is_cut_off() const { return cut_off && cut_off->length() > history::kStall; }
    void goes_on(Instant now);
    void searches(Instant now);
    [[nodiscard]] std::optional<history::Period> withheld_until(Instant now) const;
    void ends_announcement(Instant now);
  };

  void hear_membership(NodeIndex client, const Message& request);
  // Those that the FindCoordinator request is for. A group's is a member, or has committed.
  [[nodiscard]] std::vector<Committing*> seekers(NodeIndex client, const Message& request);
  void hear_lookup(NodeIndex client, const Message& request, const Message& response);
  [[nodiscard]] std::optional<PartitionRef> home_of(const history::Committer& who) const;
  void hear_topics(const Message& request, std::set<std::string>& topics) const;
  // Those of its commits, those that its groups read, and those that its client has asked for.
  [[nodiscard]] std::set<std::string> topics_of(const history::Committer& who) const;
  void follow_coordinator(Committing& state, NodeIndex broker, const Message& request);
  void offsets_accepted(Committing& state);
  // Committing::expelled, and the present such time.
  [[nodiscard]] std::vector<history::Period> times_expelled(const history::Committer& who) const;
  void add_last_refusal(const history::Committer& who, std::vector<history::Period>& doubts,
                        run::Evidence& evidence) const;
  void add_withheld_offsets(const history::Committer& who, std::vector<history::Period>& doubts,
                            run::Evidence& evidence) const;
  void add_hidden(const history::Committer& who, std::vector<history::Period>& doubts,
                  run::Evidence& evidence) const;
  void add_loops(const history::Committer& who, const std::vector<history::Period>& loops,
                 std::vector<history::Period>& doubts, run::Evidence& evidence) const;
  void end_attempt(const history::Committer& who, Committing& state, Instant since,
                   protocol::ErrorCode error);

  run::Run& run_;
  const WireTimestamps& timestamps_;
  std::map<history::Committer, Committing> committers_;
  std::map<Ledger::Line, history::Committer> writing_;            // by the line's last Produce
  std::map<history::ClientId, std::set<std::string>> asked_for_;  // in Metadata requests
  CrashLoops<history::Committer> loops_;
  std::map<history::Committer, history::Committer> last_in_loop_;  // by the key of the loop
};

}  // namespace logarium::lab
