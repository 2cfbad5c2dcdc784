#pragma once
// Transactor: what transactional applications have in common: their calls to the producer, the
// abort that follows an abortable error, and the TransactionHistory of it all.

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "engine/client/command.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::workload {

// Before an application makes a new producer after a fatal error or a call without an answer.
inline constexpr Duration kPauseAfterFailure = seconds(1);

class Transactor {
 public:
  // Its commands are numbered from here on, those of its application below.
  static constexpr std::uint64_t kFirstCommand = kFirstOwnerCommand / 2;

  explicit Transactor(TransactionHistory history) : history_(std::move(history)) {}

  // With a new producer, which fences all earlier ones of its transactional id.
  void initialise(Calls& out);
  void begin(Uid first_uid, Instant now, Calls& out);
  void send_offsets(std::vector<client::CommittedOffset> offsets, client::GroupMetadata group,
                    Calls& out);
  void flush(Calls& out);
  // REQUIRES: kCommit or kAbort.
  void end(TransactionOp::Asked asked, Calls& out);

  // After kFenced and kFailed only initialise() helps.
  enum class News : std::uint8_t {
    kNone,
    kInitialised,
    kOffsetsSent,
    kCommitted,
    kAborted,
    kFenced,
    kFailed,
  };
  [[nodiscard]] News take(const client::TransactResult& result, Instant now, Calls& out);
  void process_ended(Instant now);

  [[nodiscard]] TransactionHistory& history() { return history_; }
  [[nodiscard]] const TransactionHistory& history() const { return history_; }
  void describe(StateVisitor& v) const;

 private:
  void call(client::Transact::Step step, Calls& out);

  TransactionHistory history_;
  std::uint64_t next_command_ = kFirstCommand;
};

}  // namespace logarium::workload
