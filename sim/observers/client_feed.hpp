#pragma once
// ClientFeed: fills the History with what simulated clients do, and with the partitions that all
// clients see. The lab adds real clients to the same History (sim/lab/wire_feed.hpp).

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/history/history.hpp"
#include "sim/observers/commit_waits.hpp"
#include "sim/observers/key_order.hpp"
#include "sim/observers/scene.hpp"
#include "sim/observers/send_times.hpp"

namespace logarium::client {
struct ProduceResult;
struct PollResult;
}  // namespace logarium::client

namespace logarium::run {

class ClientFeed {
 public:
  ClientFeed(const world::World& world, const scenario::Driver& driver);

  void on_event(const Scene& scene, const world::EventView& event);
  // Tells the history of the records and commits that are still waiting.
  void look(const Scene& scene);
  // At the end of a run: a group without an owner of a truncated partition has only its offset.
  void forget_lost_positions(const Scene& scene);

  [[nodiscard]] const history::History& history() const { return history_; }
  [[nodiscard]] history::History& history() { return history_; }
  [[nodiscard]] const CommitWaits& transactions() const { return transactions_; }
  [[nodiscard]] const KeyOrder& keys() const { return keys_; }
  // Clients whose process ends again and again before they commit a transaction or offsets.
  [[nodiscard]] std::vector<NodeIndex> crashing() const;
  // Of a simulated client; empty for one that writes nothing.
  [[nodiscard]] std::optional<history::WriterId> writer_of(NodeIndex client) const {
    return client.value() < clients_.size() ? clients_[client.value()].writer : std::nullopt;
  }
  // Simulated producers without keys, and copiers that have only their records as inputs.
  [[nodiscard]] std::set<history::WriterId> keyless_writers() const;
  // Whether this command of the admin client reset offsets to the values that they had.
  [[nodiscard]] bool moved_no_offset(CommandId reset) const {
    return moved_.contains(reset) && !moved_.at(reset);
  }
  // Where a group went back to records that it had got, and why it had no committed offset.
  using Rereads = std::map<std::pair<history::ReaderId, PartitionRef>, history::Skip>;
  [[nodiscard]] const Rereads& rereads() const { return rereads_; }
  // The members whose session ended while they were too busy to complete a join, with its timeout.
  [[nodiscard]] const std::map<NodeIndex, std::int64_t>& busy_joins() const { return busy_joins_; }
  // Ends the waits for markers and aborted records in the partition.
  void skip_invisible(const checkers::ClusterState& state, PartitionRef ref);

 private:
  struct Client {
    bool mirrors = false, transfers = false;
    std::optional<history::WriterId> writer;
    std::optional<history::ReaderId> reader;
    // Empty if it makes keys; else the topics from which it copies them.
    std::optional<std::vector<std::string>> keys_from;
    std::uint64_t begun = 0;  // records that the history knows of
    std::size_t polls = 0, abandoned = 0;
    std::vector<std::pair<PartitionRef, history::Range>> last_poll;
    std::uint64_t begun_before_poll = 0;
    std::map<PartitionRef, history::Range> held;  // of that poll, while a pause keeps it from them
    std::set<PartitionRef> without_offset;        // its coordinator had none to tell
    std::optional<history::Period> refusing;      // all of its records, as too large
    std::optional<Instant> commits_since;
    std::optional<Instant> ended;            // its last process
    Duration was_down;                       // before its present one
    std::optional<Instant> processes_since;  // the records of its last poll
    bool polls_late = false;                 // that has taken longer than max.poll.interval.ms
    bool polled_late = false;                // so did the one before it
    std::optional<std::pair<PartitionRef, Offset>> uncommitted;  // a position in its last late poll
  };

  // The records that a reader was given.
  struct Delivered {
    Instant since = kNever;                  // the reader's start
    std::vector<std::vector<bool>> records;  // by application and counter
    // False if it had the record already.
    bool add(workload::Uid uid);
  };

  // A group has started over in a partition without committing what it had read there.
  struct Rewind {
    Offset to;  // the last time
    Instant at;
    std::optional<Instant> since;     // its first records after that
    std::optional<NodeIndex> reader;  // the member that has got records since the last time
    std::optional<NodeIndex> waiter;  // the last one that has not committed them either
    bool was_down = false;            // for more than kLoopGap, since `since`
  };

  void on_server_note(const Scene& scene, NodeIndex node, const Note& note);
  void follow_resets(const world::EventView& event);
  void on_reset(const Scene& scene, NodeIndex coordinator, const note::OffsetCommitted& commit);
  void follow_leader(const Scene& scene, PartitionRef ref);
  void name_partitions(const checkers::ClusterState& state, Instant now);

  void count_sent(const workload::History& own, NodeIndex node, Instant now);
  void abandon_poll(const Scene& scene, NodeIndex node, Client& client);
  void end_hold(Client& client, Instant now);
  // False if the group has committed past them, and the member will not process them any more.
  bool give_back(const Scene& scene, NodeIndex node, PartitionRef ref, const history::Range& range);
  void follow_pause(const Scene& scene, NodeIndex node, Client& client);
  void on_answers(const Scene& scene, const world::EventView& event, Client& client);
  void produced(const client::ProduceResult& result, std::uint64_t content, Client& client,
                Instant now);
  void follow_refusals(Client& client, bool refused, Instant now);
  void polled(const Scene& scene, NodeIndex node, const client::PollResult& result, Client& client);
  void measure_end_to_end(const workload::History& own, Client& client, Instant now);
  void on_command(const Scene& scene, const Command& command, history::ReaderId reader);
  void on_poll(const Scene& scene, NodeIndex node, Client& client);
  void drop_auto_commit(NodeIndex node, Client& client, Instant now);
  void follow_rewind(const Scene& scene, NodeIndex node, const note::PositionReset& reset);
  void read_again(Rewind& rewind, NodeIndex node, Instant now);
  void end_loop(Rewind& rewind);
  void end_rewind(NodeIndex node, const note::CommitAcked& commit, Instant now);
  void on_expired(const Scene& scene, MemberRef member);
  void follow_poll(const Scene& scene, NodeIndex node, Client& client);
  void on_reader_note(const Scene& scene, NodeIndex node, const Note& note, Client& client);
  [[nodiscard]] history::Committer committer(NodeIndex member) const;
  [[nodiscard]] history::Waiter& commit_waiter(NodeIndex member) {
    return history_.commit_waiter(committer(member));
  }
  void follow_own_refusals(const world::EventView& event);
  void follow_commits(const Scene& scene, const world::EventView& event, Client& client);
  void look_at_producer(const Scene& scene, NodeIndex node, history::WriterId writer);
  [[nodiscard]] std::optional<Instant> sent_at(workload::Uid uid) const;
  [[nodiscard]] std::optional<KeyOrder::Place> place_of(workload::Uid uid) const;

  history::History history_;
  Instant last_look_{0};
  CommitWaits transactions_{history::kStall};
  KeyOrder keys_;
  std::vector<Client> clients_;                    // by node
  std::vector<SendTimes> sent_;                    // by application
  std::vector<std::optional<NodeIndex>> senders_;  // the same
  std::map<CommandId, std::string> resets_;        // the groups whose offsets are being reset
  std::map<CommandId, bool> moved_;  // by reset that was written: it changed an offset
  // At the site of a mirror, the last offsets that no member committed.
  std::map<std::pair<GroupRef, PartitionRef>, Offset> checkpoints_;
  std::map<std::pair<history::ReaderId, PartitionRef>, Rewind> rewinds_;
  Rereads rereads_;
  std::map<NodeIndex, std::int64_t> busy_joins_;
  std::set<NodeIndex> crash_loops_;  // members, until they commit
  Delivered to_anybody_;
  std::vector<Delivered> to_reader_;            // by ReaderId
  std::vector<std::optional<NodeId>> leaders_;  // by PartitionState::index
  std::vector<std::size_t> unnamed_;            // the same indexes
  std::vector<history::Range> ranges_;          // kept for its memory
};

}  // namespace logarium::run
