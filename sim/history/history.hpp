#pragma once
// History: what the clients of a run did, in the same terms whether they are simulated or were seen
// on the wire. Accounting (accounting.hpp) and all waits read nothing else. It never looks inside a
// server: of a partition it knows the name, the committed end, how its leader's log grew and when
// its leader changed.
//
// Operations are folded as they come. Only one Write per batch is kept, for the final read-back.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/flat_map.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/ids.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/archive/packed.hpp"
#include "sim/history/backlog.hpp"
#include "sim/history/deliveries.hpp"
#include "sim/history/latencies.hpp"
#include "sim/history/waiter.hpp"

namespace logarium::protocol {
class Batch;
}

namespace logarium::history {

using ClientId = std::uint32_t;
using WriterId = std::uint32_t;
using ReaderId = std::uint32_t;

enum class Outcome : std::uint8_t {
  kAcked,
  kFailed,      // certainly not stored
  kUnknown,     // may be stored
  kUnanswered,  // acks=0
};

// What a real producer has promised about order and duplicates. The checkers judge simulated ones.
enum class Promise : std::uint8_t {
  kNone,
  kIdempotent,
  kRenumbered,  // idempotent, but a leader made it start its sequences anew (KIP-360)
};

// Records that a producer sent together and that ended together.
struct Write {
  std::uint64_t identity = 0;  // as the read-back has it (Stored); 0: never sent
  std::uint64_t order = 0;     // grows within a stream
  Offset base{-1};             // where it was acknowledged, if the broker said so
  std::int32_t records = 1;
  WriterId writer = 0;
  std::uint32_t stream = 0;  // tells apart producers that share a client
  std::int16_t error = 0;    // that the application was given
  Outcome outcome = Outcome::kAcked;
  Promise promise = Promise::kNone;
  bool doubtful = false;   // a second copy may be another record that looks alike
  bool sent_once = false;  // so a copy at another offset is of another record that looks alike
  static auto columns(auto& self) {
    auto& [a, b, c, d, e, f, g, h, i, j, k] = self;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k);
  }
};

// One client's records for one topic.
struct Writer {
  ClientId client = 0;
  std::string topic;
  std::int64_t sent = 0;  // handed to the producer
  std::int64_t acked = 0, failed = 0, unknown = 0, unanswered = 0;
  std::int64_t resent =
      0;  // its application may have sent them again, so that they are stored twice
  std::int64_t blocked = 0;    // failed for lack of time before they were in a batch
  std::int64_t oversized = 0;  // the producer itself refused them as too large
  std::map<std::int16_t, std::int64_t> errors = {};
  std::int16_t last_error = 0;  // 0 after a success
  Latencies latency = {};       // from sending to the acknowledgement

  [[nodiscard]] std::int64_t pending() const {
    return sent - acked - failed - unknown - unanswered;
  }
};

// A consumer with its own assignment, or the members of a group together.
struct Reader {
  std::string name;
  std::string group;   // that it commits for; empty: none
  bool joins = false;  // its clients are the group's members
  bool read_committed = false;
  std::vector<ClientId> clients = {};
  std::uint32_t rebalances = 0;
  // Polls that came later than max.poll.interval.ms allows. The wire does not show them.
  struct LatePolls {
    std::int64_t count = 0;
    Duration longest, limit;
    bool lately = false;  // the last one that followed records was late
    Instant until{0};     // rebalances follow from them, also if other members poll in time
  };
  LatePolls late_polls = {};
  // The group from whose offsets it started. Without a commit it may only be looking at the topic.
  std::string resumed = {};
  // The groups and topics for which a real reader has sent commits, accepted or not.
  std::set<std::pair<std::string, std::string>> commit_topics = {};

  // False if `group` is only a guess from the commit of some other client, which may be a tool.
  [[nodiscard]] bool reads_for_group(const std::string& topic) const {
    return joins || commit_topics.contains({group, topic});
  }
};

// Why a reader's position passed records that it was not given.
enum class Skip : std::uint8_t {
  kNoCommittedOffset,  // and auto.offset.reset=latest
  kOutOfRange,
  kOffsetsExpired,
  kCommittedEarly,
  kCommittedBeyondEnd,  // the records were written after that commit; only accounting tells so
  kSeek,
  kTruncation,  // the log was truncated below the position, and the reader did not notice
  kOffsetsLost,
  kDeletedTopic,    // the group committed an offset of the topic that had this name before
  kOffsetsReset,    // by a tool
  kRecreated,       // the reader kept its position from the topic that had this name before
  kKeyless,         // compaction removed a record without a key, which has no newer value
  kOffsetsDeleted,  // by DeleteGroups or OffsetDelete
  kUnknown,
  kNewStart,  // no skip: another consumer with the same client.id began there, or read up to there
};
inline constexpr std::size_t kSkipReasons = static_cast<std::size_t>(Skip::kNewStart);

// One reader in one partition.
struct Reading {
  struct Jump {
    Offset from, to;
    Skip why = Skip::kUnknown;
    // At that time, of a jump by auto.offset.reset. Empty once a truncation has reached into it.
    std::optional<Offset> log_start = {};
    std::optional<Offset> log_end = {};  // at the time of its commit, if that lay beyond it
  };
  bool wanted = false;
  bool positioned = false, committed = false;
  bool awaits_successor = false;   // it was wanted when its topic was deleted, and still would be
  bool wanted_to_the_end = false;  // it was wanted then, whatever came later
  bool overtaken = false;          // in this wait, records that it waited for were removed
  std::optional<Offset> start;     // records below are not the reader's
  Offset first_position;
  Skip first_position_by = Skip::kUnknown;
  Offset compacted_at_first;       // Partition::compacted_below at that time
  Instant wanted_at = kNever;      // first
  Instant positioned_at = kNever;  // first
  Offset end_when_wanted;          // while it has no start
  Offset reached;                  // its position or committed offset
  Offset last_commit;
  Offset lost_end;       // of the records that it had got and the log has lost
  Offset last_position;  // at which a consumer began, or to which it was moved
  std::vector<Jump> jumps;
  std::vector<Range> resets;  // from its last commit to a position that no member had committed
  std::vector<Range> passed_whole;  // it had passed them when they were first compacted; ascending
  Deliveries deliveries;
  std::map<ClientId, Offset> cursors;  // a member's last position, or the end of its last delivery
  Offset furthest;                     // end of any delivery
  // Offsets that it had passed and went back to, after compaction had removed their records.
  // They are all in epoch 0.
  Deliveries gone_on_return;
  std::map<ClientId, std::int64_t> consumed;

  Offset next;                     // the first record that it may wait for
  std::optional<Instant> waiting;  // since when it could have had that one
  struct Stall {
    Period period;
    // Set if no record ended it: how long the oldest one had waited by then.
    std::optional<Duration> unread = {};
  };
  std::vector<Stall> stalls;
  Backlog backlog;
  // The backlog when it kept a position from a deleted topic; it may still come back for that.
  Backlog passed;
  Offset passed_to;
  Period longest_wait;  // of a record
  // While its subscription lacks the topic: since when its oldest record may have waited.
  std::optional<Instant> unsubscribed;

  // Whether `offset` is in `gone_on_return`. `end` is lowered to where the answer may change.
  [[nodiscard]] bool found_gone(Offset offset, Offset& end) const {
    const auto [state, until] = gone_on_return.at({LeaderEpoch(0), offset, end});
    end = until;
    return state != Deliveries::State::kUndelivered;
  }
};

struct Partition {
  std::string topic;  // empty until it is named
  Offset start;       // records below have been removed
  Offset end;         // of what is committed
  Instant created{0}, deleted_at = kNever;
  std::optional<PartitionRef> predecessor;  // in the topic that had its name before
  bool deleted = false, truncated = false;
  bool listed = false;  // for History::waiting_partitions()
  std::uint32_t leader_changes = 0;
  archive::PackedVector<Write> writes;
  std::map<WriterId, Waiter> waiters;
  Instant acked{0};                      // last, to any producer
  std::vector<Period> silences;          // between two acknowledgements, longer than kStall
  Waiter unstored;                       // records were sent with acks=0, and the log did not grow
  std::optional<Instant> last_unstored;  // the newest such record, which may still be on its way
  // Records that were written with acks=0 or 1 are not committed, and `end` stands still.
  Offset leader_end, written_end;
  std::optional<Instant> unreplicated_since;
  std::vector<Period> unreplicated;  // that are over, longer than kStall
  Backlog uncommitted;               // the same records, also while `end` moves
  Period longest_replication;        // of one that has left `uncommitted`
  Offset compacted_below;
  std::map<ReaderId, Reading> readings;
  Latencies end_to_end;  // from sending to the first delivery to each reader

  [[nodiscard]] std::vector<Period> unreplicated_periods(Instant now) const {
    std::vector<Period> periods = unreplicated;
    if (unreplicated_since && now - *unreplicated_since > kStall)
      periods.push_back({*unreplicated_since, now, true});
    return periods;
  }
  [[nodiscard]] Period longest_unreplicated(Instant now) const {
    const bool longer = uncommitted.oldest(now) > longest_replication.length();
    return longer ? Period{uncommitted.since(), now} : longest_replication;
  }
};

// A client that commits offsets for a group, or transactions under a transactional id.
struct Committer {
  enum class Kind : std::uint8_t { kOffsets, kTransactions };
  Kind kind = Kind::kOffsets;
  ClientId client = 0;
  std::string key;  // the group or the transactional id
  auto operator<=>(const Committer&) const = default;
};

// Whether a rebalance has refused an offset commit with this error.
[[nodiscard]] bool is_of_rebalance(protocol::ErrorCode error);

class History {
 public:
  // ---- partitions -------------------------------------------------------------------------------
  // A reader that had subscribed before the partition existed, or still wants its predecessor,
  // should get all of its records.
  void created(PartitionRef ref, const std::string& topic, Instant now);
  void deleted(PartitionRef ref, Instant now);
  void compacted(PartitionRef ref, Offset below);
  void leader_changed(PartitionRef ref) { ++partition_at(ref).leader_changes; }
  void log_starts_at(PartitionRef ref, Offset start) { partition_at(ref).start = start; }
  void leader_has(PartitionRef ref, Offset log_end, Instant now);
  void log_grew(PartitionRef ref, Instant now);
  void committed_up_to(PartitionRef ref, Offset end, Instant now);

  // ---- producers --------------------------------------------------------------------------------
  // The same one when it exists.
  [[nodiscard]] WriterId add_writer(ClientId client, const std::string& topic);
  [[nodiscard]] std::optional<WriterId> find_writer(ClientId client,
                                                    const std::string& topic) const {
    const auto found = writer_ids_.find({client, topic});
    return found == writer_ids_.end() ? std::nullopt : std::optional(found->second);
  }
  [[nodiscard]] Writer& writer(WriterId id) { return writers_[id]; }
  // Without a partition the records never had one.
  void ended(std::optional<PartitionRef> ref, const Write& write);
  // For how long work for the partition has waited.
  [[nodiscard]] Waiter& waiter(WriterId writer, PartitionRef ref);
  // Those that waiter() has given out since the last call, each once. No other can have waited.
  struct Touched {
    WriterId writer = 0;
    PartitionRef partition;
    const Waiter* waiter = nullptr;  // set by take_touched()
  };
  [[nodiscard]] std::vector<Touched> take_touched();
  void acknowledged(WriterId writer, PartitionRef ref, Instant since, Instant now);
  // The records below `end` are in the leader's log, and their producer waits for no follower.
  void written_to_leader(PartitionRef ref, Offset end, Instant now);
  void sent_without_acks(WriterId writer, PartitionRef ref, Instant since, Instant now);
  // Its transactions wait whenever these writes do.
  void writes_in_transactions(WriterId writer, PartitionRef ref, const Committer& who) {
    transactional_.insert_or_assign({writer, ref}, who);
  }
  // Real producers with one client.id are one writer. A turn is a run of attempts that have the
  // same transactional id, or none.
  struct Turn {
    std::optional<Committer> who;
    Period period;
  };
  void attempted(WriterId writer, PartitionRef ref, const Turn& attempt);
  // Its process has ended: nobody will hear of its pending records.
  void writer_stopped(WriterId writer, const Waiter::Interruption& how);

  // ---- consumers --------------------------------------------------------------------------------
  [[nodiscard]] ReaderId add_reader(Reader reader);
  [[nodiscard]] Reader& reader(ReaderId id) { return readers_[id]; }
  void member_joined(ReaderId reader, Instant now);
  // It wants these topics from now on, and no others.
  void subscribed(ReaderId reader, const std::set<std::string>& topics, Instant now);
  void assigned(ReaderId reader, PartitionRef ref, Instant now);
  // The same by name, also for a topic that is created later.
  void assigned(ReaderId reader, const TopicPartition& partition, Instant now);
  void unassigned(ReaderId reader, PartitionRef ref, Instant now);
  // The same, and its records have waited until another reader took them over.
  void handed_over(ReaderId reader, PartitionRef ref, Instant at);
  // `why` is the reason if it passes records. `log_end` is that of Reading::Jump.
  void positioned(ReaderId reader, PartitionRef ref, Offset to, Skip why, Instant now,
                  std::optional<Offset> log_end = {});
  struct Delivery {
    ReaderId reader = 0;
    ClientId client = 0;
    std::uint32_t source = 0;
    Deliveries::Identity identity = Deliveries::Identity::kSure;
    bool consumed = true;  // false: it is counted for another reader that it may belong to
    std::optional<std::uint32_t> rebalances = {};  // its reader's when it was asked for, if known
  };
  void delivered(const Delivery& delivery, PartitionRef ref, const Range& range, Instant now);
  // A simulated member has a new position, which need not be that of its group.
  void member_moved(ReaderId reader, PartitionRef ref, ClientId member, Offset to);
  void abandoned(ReaderId reader, PartitionRef ref, const Range& range);
  // These records wait for the reader again, unless it has got later ones or waits already.
  void given_back(ReaderId reader, PartitionRef ref, const Range& range, Instant now);
  // A tool has moved the offset of the reader's group, so it is to get the records from there on.
  void goes_on_at(ReaderId reader, PartitionRef ref, Offset offset, Instant now);
  // The records below `next` are markers, or aborted ones that the reader is not to get.
  void nothing_to_read(ReaderId reader, PartitionRef ref, Offset next);
  void committed(ReaderId reader, PartitionRef ref, Offset offset);
  // Its offset goes back. Records that only its commits had passed wait for it again.
  void take_back_commits(ReaderId reader, PartitionRef ref, Offset offset);
  // A tool has committed for it. Unread records below `log_start` were out of range already.
  void offset_reset(ReaderId reader, PartitionRef ref, Offset offset, Offset log_start);
  // No consumer holds its position any more, and its group has only the offset `stored`. If that
  // position came from records that the log has lost, it passes none of their replacements beyond
  // that offset. Returns whether this moves it back.
  bool give_up_lost_position(ReaderId reader, PartitionRef ref, std::optional<Offset> stored);
  // It has learned of the topic only now. If that was created after `since`, it should get all
  // records.
  void discovered(ReaderId reader, const std::string& topic, Instant since);
  // It had no start yet, and turns out to have begun here.
  void began(ReaderId reader, PartitionRef ref, Offset start);
  // The reader had to read these records for its group. It has skipped those before its start.
  void owed(ReaderId reader, PartitionRef ref, const Reading::Jump& records);
  [[nodiscard]] Waiter& commit_waiter(const Committer& who) { return commit_waiters_[who]; }
  // A refusal because its partitions go to other members ends a member's wait, unless it keeps
  // getting records and commits none of them. If it has lost its place while the commit was
  // stalled, its offsets wait until any member of the group joins or commits.
  void offset_commit_failed(const Committer& who, protocol::ErrorCode error, Instant since,
                            Instant now);
  // Offsets whose commit had failed have waited until now.
  void offset_commit_succeeded(const Committer& who, Instant since, Instant now);
  void committer_stopped(const Committer& who, Instant last_look);
  // Whether a commit has failed, and none has succeeded since.
  [[nodiscard]] bool owes_commit(const Committer& who) const;
  // Whether it has lost its place during a stalled commit, and that wait goes on.
  [[nodiscard]] bool awaits_group(const Committer& who) const { return expelled_.contains(who); }
  [[nodiscard]] Latencies& end_to_end(PartitionRef ref) { return partition_at(ref).end_to_end; }

  // ---- questions --------------------------------------------------------------------------------
  [[nodiscard]] const std::vector<Writer>& writers() const { return writers_; }
  [[nodiscard]] const std::vector<Reader>& readers() const { return readers_; }
  [[nodiscard]] const std::map<PartitionRef, Partition>& partitions() const { return partitions_; }
  // Those with a waiting reader or unreplicated records, in no order. Linear in the number that
  // have had either since the last call.
  [[nodiscard]] const std::vector<PartitionRef>& waiting_partitions();
  [[nodiscard]] const std::map<ReaderId, std::set<std::string>>& subscriptions() const {
    return subscriptions_;
  }
  [[nodiscard]] bool has(PartitionRef ref) const {
    return shortcuts_.to.find(ref) != nullptr || partitions_.contains(ref);
  }
  [[nodiscard]] const std::map<Committer, Waiter>& commit_waiters() const {
    return commit_waiters_;
  }
  using Transactional = std::map<std::pair<WriterId, PartitionRef>, Committer>;
  [[nodiscard]] const Transactional& transactional() const { return transactional_; }
  using Turns = std::map<std::pair<WriterId, PartitionRef>, std::vector<Turn>>;
  [[nodiscard]] const Turns& turns() const { return turns_; }  // in the order of their ends
  // Those that are not deleted.
  [[nodiscard]] const std::vector<PartitionRef>& partitions_of(const std::string& topic) const;
  // The same, or while the topic does not exist those that it had last.
  [[nodiscard]] const std::vector<PartitionRef>& destinations_of(const std::string& topic) const;
  // The last partition that had this name.
  [[nodiscard]] std::optional<PartitionRef> newest(const TopicPartition& name) const {
    const auto found = newest_.find(name);
    return found == newest_.end() ? std::nullopt : std::optional(found->second);
  }
  // Null when the reader has had nothing to do with the partition.
  [[nodiscard]] const Reading* reading(ReaderId reader, PartitionRef ref) const;

 private:
  struct WriterAt {
    PartitionRef partition;
    WriterId writer = 0;
    bool operator==(const WriterAt&) const = default;
    friend std::uint64_t key_number(const WriterAt& key) {
      return fold(key_number(key.partition), key.writer);
    }
  };
  // Leads into partitions_ faster than its tree does. A copy starts empty.
  struct Shortcuts {
    FlatMap<PartitionRef, Partition*> to;
    FlatMap<WriterAt, Waiter*> waiters;
    Shortcuts() = default;
    Shortcuts(const Shortcuts&) {}
    Shortcuts(Shortcuts&&) = default;
    Shortcuts& operator=(const Shortcuts&) { return *this = Shortcuts(); }
    Shortcuts& operator=(Shortcuts&&) = default;
    ~Shortcuts() = default;
  };
  // Made when it is new.
  Partition& partition_at(PartitionRef ref);
  Waiter& waiter_at(WriterId writer, PartitionRef ref);
  void begin_wait(PartitionRef ref, Partition& partition, Reading& reading, Instant now);
  void begin_unreplicated(PartitionRef ref, Partition& partition, Instant now);
  void end_expulsions(const std::string& group, Instant now);
  // Why the reader's group has committed an offset that the reader has not reached.
  [[nodiscard]] Skip why_committed(ReaderId reader, PartitionRef ref, Offset offset) const;

  Shortcuts shortcuts_;
  std::vector<Touched> touched_;
  std::vector<PartitionRef> waiting_;  // those that are `listed`
  std::uint64_t round_ = 1;            // of take_touched()
  std::vector<Writer> writers_;
  std::map<std::pair<ClientId, std::string>, WriterId> writer_ids_;
  std::vector<Reader> readers_;
  std::map<ReaderId, std::set<std::string>> subscriptions_;
  std::map<TopicPartition, std::set<ReaderId>> assignments_;
  std::map<PartitionRef, Partition> partitions_;
  std::map<std::string, std::vector<PartitionRef>> topics_;
  std::map<Committer, Waiter> commit_waiters_;
  struct Refusals {
    Instant first;
    std::uint64_t deliveries = 0;  // to the client, at the last one
  };
  std::map<Committer, Refusals> refusals_;
  std::set<Committer> expelled_;           // they lost their place during a stalled commit
  std::vector<std::uint64_t> deliveries_;  // by ClientId
  std::map<std::string, std::vector<PartitionRef>> former_topics_;  // the last that was deleted
  std::map<TopicPartition, PartitionRef> newest_;
  Transactional transactional_;
  Turns turns_;
  bool any_without_acks_ = false;
};

// The records of a batch within [from, next): one range, or several where compaction left gaps.
void append_ranges(const protocol::Batch& batch, Offset from, Offset next, std::vector<Range>& out);

// When the producer could not write and nobody else did either.
struct Silences {
  std::vector<Period> outages;  // longer than kStall
  Duration shorter;             // where it waited only for the start or the end of a long silence
};
[[nodiscard]] Silences without_any_ack(const Partition& partition, const Waiter& waiter,
                                       Instant now);

}  // namespace logarium::history
