#pragma once
// TransactionHistory: the transactions of one application as it saw them: input of the checkers of
// transactions, beside the History of what it sent. Times are by the process's monotonic clock. It
// grows with the run; copies share what is full.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/chunked.hpp"
#include "engine/base/ids.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/time.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/workload/history.hpp"

namespace logarium::workload {

// Records [from, next) that a transaction has processed; it commits `next` for its group.
struct InputRange {
  PartitionRef partition;
  Offset from, next;
};

struct TransactionOp {
  // The application's last call. A commit that the client refuses is followed by an abort.
  enum class Asked : std::uint8_t { kNothing, kCommit, kAbort };
  Uid first_uid = 0;  // it sent [first_uid, first_uid + records)
  std::uint32_t records = 0;
  Asked asked = Asked::kNothing;
  // kUnknown: no answer in time, a fatal error, or the process ended. With kFenced and kUnknown it
  // may have committed all the same, but only if `asked` is kCommit.
  note::TransactionOutcome learned = note::TransactionOutcome::kUnknown;
  protocol::ErrorCode error = protocol::ErrorCode::kNone;  // the last one that a call raised
  std::vector<InputRange> inputs;
  std::int64_t amount = 0;  // that a transfer moves; 0 for any other transaction
  Instant began;
  Instant ended = kNever;
};

// The accounts of an application that makes transfers. One without a record has `opening`.
struct Accounts {
  std::string topic;
  std::int32_t count = 0;
  std::int64_t opening = 0;
  [[nodiscard]] std::int64_t sum() const { return opening * count; }
};

// What the balances added up to when the application restored them from the log. It is recorded
// when a later commit has shown that no twin wrote while it read.
struct Audit {
  Instant at;
  std::int64_t sum = 0;
};

class TransactionHistory {
 public:
  explicit TransactionHistory(std::string transactional_id,
                              std::optional<Accounts> accounts = std::nullopt);

  // One transaction at a time. REQUIRES: none is open for begin(), one is for the others.
  void begin(Uid first_uid, Instant at);
  void sent(std::uint32_t records);
  void processed(std::vector<InputRange> inputs);
  void transfers(std::int64_t amount);
  void ask(TransactionOp::Asked asked);
  void end(note::TransactionOutcome learned, Instant at);
  // A call to the producer is made; it has returned, or the process has ended.
  void called() { calling_ = true; }
  void returned() { calling_ = false; }
  // A call has failed, within a transaction or not.
  void raised(protocol::ErrorCode error);
  void audited(const Audit& audit) { audits_.push_back(audit); }

  [[nodiscard]] const std::string& transactional_id() const { return transactional_id_; }
  [[nodiscard]] const std::optional<Accounts>& accounts() const { return accounts_; }
  // In order; their uids ascend.
  [[nodiscard]] const ChunkedVector<TransactionOp>& ended() const { return ended_; }
  [[nodiscard]] const std::optional<TransactionOp>& open() const { return open_; }
  // The transaction that sent the record, the open one included; null when none did. O(log n).
  [[nodiscard]] const TransactionOp* find(Uid uid) const;
  [[nodiscard]] const ChunkedVector<Audit>& audits() const { return audits_; }
  // What a call raised last; kNone when a transaction has committed since.
  [[nodiscard]] protocol::ErrorCode last_error() const { return last_error_; }
  [[nodiscard]] std::uint64_t errors() const { return errors_; }
  [[nodiscard]] bool calling() const { return calling_; }
  void describe(StateVisitor& v) const;

 private:
  std::string transactional_id_;
  std::optional<Accounts> accounts_;
  ChunkedVector<TransactionOp> ended_;
  std::optional<TransactionOp> open_;
  ChunkedVector<Audit> audits_;
  protocol::ErrorCode last_error_ = protocol::ErrorCode::kNone;
  std::uint64_t errors_ = 0;
  bool calling_ = false;
};

}  // namespace logarium::workload
