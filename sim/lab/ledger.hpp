#pragma once
// Ledger: what real clients wrote and were sent, read off the wire, and the batches that leaders
// stored. It shares the records' bytes with the logs and does not look into them; fates.hpp does.
// What a client was told is stored or was sent becomes notes of its node, for checkers and viewer.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "engine/base/note_transaction.hpp"
#include "engine/protocol/batch.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/lab/clients.hpp"

namespace logarium::protocol {
struct FetchResponse;
struct ProduceResponse;
}  // namespace logarium::protocol

namespace logarium::lab {

// No client's timeout is shorter.
inline constexpr Duration kPromptAnswer = milliseconds(50);

// One batch in one Produce request.
struct Attempt {
  enum class Outcome : std::uint8_t {
    kOpen,
    kAcked,
    kRefused,     // it may be stored all the same
    kUnknown,     // the connection ended before the client had read an answer
    kUnanswered,  // acks=0
  };
  const Client* client = nullptr;
  const std::string* topic = nullptr;
  PartitionRef partition;  // the topic's id is zero where there was no such topic
  protocol::Batch batch;
  std::int16_t acks = 0, error = 0;
  Outcome outcome = Outcome::kOpen;
  bool restamped = false;  // its client may give each attempt new timestamps
  bool implicit = false;   // it was acknowledged by the success of a later sequence
  Offset base{-1};         // where it was acknowledged
  Instant sent;
  Instant ended = kNever;  // when the client had its answer, or lost the connection
  std::size_t line = 0;
  std::size_t number = 0;  // its index in the ledger
};

class Ledger {
 public:
  // Names a connection.
  using Line = std::size_t;
  // The attempts of one request.
  struct Entry {
    std::size_t first = 0, count = 0;
    std::optional<std::string> transactional_id = {};  // of an InitProducerId request
  };
  // When a client was first sent records of a partition.
  using Reads = std::map<std::pair<NodeIndex, PartitionRef>, Instant>;
  // Each different batch that was fetched, by partition, base offset and content.
  struct FetchedBatch {
    NodeIndex client;  // the first that got it
    protocol::Batch batch;
  };
  using Fetched = std::map<std::tuple<PartitionRef, Offset, std::uint64_t>, FetchedBatch>;

  // Once it holds `bytes_max`, brokers refuse to store more. REQUIRES: the run outlives it.
  Ledger(run::Run& run, std::int64_t bytes_max) : run_(run), bytes_max_(bytes_max) {}

  // ---- between events ---------------------------------------------------------------------------
  [[nodiscard]] Line open_line(NodeIndex broker);
  [[nodiscard]] Entry requested(Line line, const Client& client, const Message& request);
  void answered(const Client& client, const Entry& entry, const Message& response);
  // The client did not get the answer, or did not read it.
  void unanswered(const Entry& entry);
  // `orderly`: the client has closed it, and had read all.
  void close_line(Line line, bool orderly, bool by_us) {
    closed_[line] = {run_.world().now(), orderly, by_us};
  }
  // Of a server. REQUIRES: the run's checkers have seen the event.
  void on_note(const Note& note);

  [[nodiscard]] const std::deque<Attempt>& attempts() const { return attempts_; }
  [[nodiscard]] NodeIndex broker_of(Line line) const { return brokers_[line]; }
  [[nodiscard]] Instant opened_at(Line line) const { return opened_[line]; }
  // kNever while it is open.
  [[nodiscard]] Instant closed_at(Line line) const { return closed_[line].at; }
  // From when on the same records, sent once more, are a repetition of the attempt.
  [[nodiscard]] Instant repeatable_from(const Attempt& attempt) const;
  // When its connection was closed, if that came so soon after the acknowledgement that the client
  // may have met the error first; else kNever.
  [[nodiscard]] Instant closed_right_after(const Attempt& attempt) const;
  // Of an entry of the partition's committed log; empty when nobody has it any more.
  [[nodiscard]] std::optional<protocol::Batch> stored(const checkers::PartitionState& partition,
                                                      const checkers::LogEntry& entry) const;
  // The partition that a fetched batch came from. A response that names its topic may arrive after
  // that was re-created, so this may be a predecessor of the partition that has the name now.
  [[nodiscard]] PartitionRef origin_of(PartitionRef named, const protocol::Batch& batch) const;
  [[nodiscard]] const Reads& reads() const { return reads_; }
  [[nodiscard]] const Fetched& fetched() const { return fetched_; }

  struct Totals {
    // As their coordinators decided.
    std::map<history::Committer, run::Evidence::Transactions> transactions;
    std::int64_t bytes = 0;
    bool full = false;
  };
  [[nodiscard]] const Totals& totals() const { return totals_; }

 private:
  void acknowledge(const protocol::ProduceResponse& response, const Entry& entry);
  [[nodiscard]] PartitionRef written_to(const Attempt& attempt, Offset base) const;
  // The batch as a leader has written it at this offset; else null.
  [[nodiscard]] const protocol::Batch* written_as(PartitionRef ref, Offset base,
                                                  const protocol::Batch& sent) const;
  void acked_at(Attempt& attempt, Offset base);
  void acknowledge_earlier(const Attempt& later, Offset base);
  [[nodiscard]] std::optional<Offset> written_before(PartitionRef ref, Offset end,
                                                     const protocol::Batch& batch) const;
  void end(Attempt& attempt, Attempt::Outcome outcome);
  [[nodiscard]] std::uint64_t content_as_stored(const Attempt& attempt, Offset base) const;
  void deliver(const Client& client, const protocol::FetchResponse& response);
  [[nodiscard]] Uuid id_of(const std::string& name, Uuid id) const;
  void refuse_more();
  void count(const note::TransactionChanged& transaction);

  run::Run& run_;
  std::int64_t bytes_max_;
  std::deque<Attempt> attempts_;
  std::set<std::string> topics_;
  struct Closed {
    Instant at = kNever;
    bool orderly = false, by_us = false;
  };
  std::vector<Instant> opened_;     // by line
  std::vector<Closed> closed_;      // by line
  std::vector<NodeIndex> brokers_;  // by line
  // As leaders wrote them; retention and compaction take nothing away here.
  std::map<std::tuple<PartitionRef, Offset, LeaderEpoch>, protocol::Batch> written_;
  // The attempts that a later success of their producer may acknowledge, too.
  std::map<std::pair<ProducerId, PartitionRef>, std::vector<std::size_t>> refused_;
  Reads reads_;
  Fetched fetched_;
  std::map<TransactionRef, history::Committer> initialised_by_, undecided_;
  std::vector<Note> notes_;  // to be told
  Totals totals_;
};

}  // namespace logarium::lab
