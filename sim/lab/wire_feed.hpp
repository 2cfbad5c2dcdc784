#pragma once
// WireFeed: fills the History with what the wire shows of real clients: when their writes waited,
// and what they fetched and committed (wire_reads.hpp). Which attempts were the same record is
// known only in the end, so Fates adds the writes themselves (fates.hpp).

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "sim/lab/crash_loops.hpp"
#include "sim/lab/ledger.hpp"
#include "sim/lab/wire_commits.hpp"
#include "sim/lab/wire_reads.hpp"
#include "sim/lab/wire_timestamps.hpp"
#include "sim/lab/wire_unsent.hpp"

namespace logarium::lab {

class WireFeed final : public run::RealClients {
 public:
  // REQUIRES: both outlive it.
  WireFeed(run::Run& run, const Ledger& ledger);

  // Between events, each after the ledger has heard of the same.
  void opened(Ledger::Line line, const Client& client, NodeIndex broker);
  void requested(Ledger::Line line, const Ledger::Entry& entry, const Message& request);
  void answered(Ledger::Line line, const Message& request, const Message& response);
  void closed(Ledger::Line line, bool by_client);

  [[nodiscard]] const WireReads& reads() const { return reads_; }
  [[nodiscard]] const WireCommits& commits() const { return commits_; }
  [[nodiscard]] const WireTimestamps& timestamps() const { return timestamps_; }
  [[nodiscard]] const UnsentWrites& unsent() const { return unsent_; }
  void add_doubtful_waits_to(run::Evidence& evidence) const;
  // Records that a producer may have given up before it could send them.
  void add_gaps_to(run::Evidence& evidence, const scenario::Expect& expect) const;
  [[nodiscard]] bool was_answered(NodeIndex client) const {
    return peers_.contains(client) && peers_.at(client).answered;
  }
  [[nodiscard]] const std::map<history::WriterId, Duration>& doubtful_latencies() const {
    return doubtful_latencies_;
  }
  // The longest time for which each held records back although nothing hindered it.
  [[nodiscard]] const std::map<history::WriterId, Duration>& held_back() const {
    return held_back_;
  }

  void look(history::History& history) override;
  [[nodiscard]] client::Blocker write_blocker(NodeIndex client, PartitionRef ref) const override;
  [[nodiscard]] client::Blocker read_blocker(NodeIndex client, PartitionRef ref) const override;
  [[nodiscard]] client::Blocker commit_blocker(const history::Committer& who) const override {
    return commits_.blocker(who);
  }
  [[nodiscard]] bool connected(NodeIndex client) const override;
  [[nodiscard]] bool could_fetch(NodeIndex client, PartitionRef ref) const override;
  [[nodiscard]] bool joining(NodeIndex client, const std::string& group) const override {
    return reads_.joining(client, group);
  }

 private:
  struct Asked {
    Ledger::Entry entry;
    Instant due;  // the response, from a broker that takes no time
    protocol::ApiKey api;
  };
  struct Line {
    NodeIndex broker;
    bool answered = false;
    std::deque<Asked> asked = {};
  };
  // One client's writes to one partition.
  struct Writing {
    history::WriterId writer = 0;
    Instant last;  // when an attempt ended, or it was last seen to wait
    std::optional<Instant> unreachable_since = {};
    protocol::ErrorCode error = protocol::ErrorCode::kNone;  // of its last attempt
    // The records that it has sent without a long pause, and their first and last timestamps.
    std::int64_t records = 0, first_ms = 0, last_ms = 0;
    bool unacked = false;             // its last attempt
    bool interrupted = false;         // a fault has ended its connection to the leader since
    bool has_work = false;            // it was writing steadily when the leader became unreachable
    Ledger::Line line = 0;            // of its last attempt
    bool cut_short = false;           // it was writing steadily when it was `interrupted`
    std::int64_t longest_gap_ms = 0;  // between the timestamps of those records' batches

    [[nodiscard]] bool is_steady() const;
    [[nodiscard]] std::int64_t gap_ms(const protocol::Batch& next) const {
      return std::max<std::int64_t>(next.base_timestamp, 0) - last_ms;
    }
    // The time without a connection before `until`, unless it is known to be a wait.
    [[nodiscard]] std::optional<history::Period> in_doubt(Instant until) const;
  };
  using Work = std::pair<history::WriterId, PartitionRef>;
  // The last attempt of any of a client's processes.
  struct Written {
    history::WriterId writer = 0;
    Instant ended;
    protocol::ErrorCode error = protocol::ErrorCode::kNone;
    bool unacked = false;
    std::int64_t processes = 0;  // that have written in a row, without a long pause
  };
  struct Peer {
    std::map<Ledger::Line, Line> lines;  // that are open
    Instant started;                     // since when it has had one
    std::optional<Instant> answered;     // last
    std::map<PartitionRef, Writing> writing;
    // What waited when it closed its last connection. A client that bootstraps again after an
    // outage (KIP-899) does that too, and opens the next one at once.
    std::map<PartitionRef, Writing> suspended;
    Instant left;
    std::map<PartitionRef, Written> written;
    std::set<NodeIndex> refusing;  // brokers that have refused its last login
    // Brokers whose connection it has given up, until they answer. An idle one may stay open.
    std::set<NodeIndex> timed_out;
    bool unheard = false;  // no response could tell it of a new leader since the last of those
  };

  [[nodiscard]] history::History& history() { return run_.clients().history(); }
  void follow_line(const Attempt& attempt, history::WriterId writer, Instant since);
  void process_ended(NodeIndex client);
  void hear_denials(NodeIndex client, const Message& response);
  void add_setback(const Work& work, Instant started);
  void follow_processes(const Attempt& attempt, const Writing& writing);
  void add_doubt(PartitionRef ref, const Writing& writing, Instant until);
  void look_for_gap(const Attempt& attempt, const Writing& writing);
  [[nodiscard]] std::vector<history::Period> counted(const Work& loop) const;
  [[nodiscard]] std::optional<client::Blocker> former_leader(NodeIndex client,
                                                             PartitionRef ref) const;
  [[nodiscard]] bool is_still_writing(const Peer& peer, PartitionRef ref) const;
  [[nodiscard]] std::optional<history::Period> silent_since_failure(const Peer& peer,
                                                                    PartitionRef ref) const;
  void end_attempts(const Ledger::Entry& entry);
  [[nodiscard]] Duration hidden_wait(history::WriterId writer, PartitionRef ref) const;
  void follow(const Attempt& attempt, history::WriterId writer, Instant since);
  void look_at_leader(history::History& history, NodeIndex client, PartitionRef ref,
                      Writing& writing);
  void look_at_servers(const history::History& history);
  [[nodiscard]] bool is_down(NodeIndex server) const;
  [[nodiscard]] bool is_cut_off(NodeIndex client, NodeIndex broker) const;
  [[nodiscard]] std::optional<NodeIndex> leader_of(PartitionRef ref) const;
  [[nodiscard]] bool cannot_connect(NodeIndex client, PartitionRef ref) const;
  [[nodiscard]] client::Blocker connecting(PartitionRef ref) const;

  run::Run& run_;
  const Ledger& ledger_;
  WireTimestamps timestamps_{run_};
  WireReads reads_{run_, ledger_, timestamps_};
  WireCommits commits_{run_, timestamps_};
  UnsentWrites unsent_{run_, timestamps_};
  std::map<NodeIndex, Peer> peers_;
  // Times in doubt that are over: without a connection, and for what timestamps leave open.
  std::map<Work, std::vector<history::Period>> unconnected_;
  std::map<Work, Duration> doubts_;
  // In the timestamps of steady producers, at the start of an outage.
  struct Gaps {
    Duration longest;
    std::int64_t records = 0;  // at the producer's rate
  };
  std::map<history::WriterId, Gaps> gaps_;
  CrashLoops<Work> loops_;
  std::map<history::WriterId, Duration> doubtful_latencies_, held_back_;
  std::map<Work, std::map<Ledger::Line, history::Waiter>> line_waiters_;
  // When batches that have failed were first sent, by their first timestamp.
  std::map<std::tuple<history::WriterId, PartitionRef, std::int64_t>, Instant> first_sent_;
  std::map<Ledger::Line, const Client*> clients_;  // of open lines
};

}  // namespace logarium::lab
