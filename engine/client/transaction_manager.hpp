#pragma once
// TransactionManager: the transactions of a producer with a transactional.id (KIP-98, KIP-360,
// KIP-447, KIP-890): the application's calls, the requests to the coordinators, and which errors
// end a transaction or the producer. One request is in flight at a time.
//
// What it does not do: batches. The Producer asks it which may be sent and tells it which failed.
//
//   any state   --init-->    kInitialising --> kReady --begin--> kOpen
//   kOpen       --commit-->  kCommitting   --> kReady
//   kOpen, kCommitting --abortable error--> kAbortable
//   kOpen, kAbortable  --abort--> kAborting --> kReady, or kInitialising for a new epoch
//   any state   --fenced, fatal error--> kFatal

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "engine/base/note_values.hpp"
#include "engine/client/command.hpp"
#include "engine/client/coordinator_link.hpp"
#include "engine/client/partition_queue.hpp"

namespace logarium::client {

class TransactionManager {
 public:
  // Its cookies are those of Machine::kProducer from this one on.
  static constexpr std::uint8_t kFirstCookie = Metadata::kFirstFree + 10;

  TransactionManager(const ProducerConfig& config, const Rules& rules);

  // REQUIRES for Step::kInit: all batches have ended.
  void call(Context& c, CommandId id, const std::shared_ptr<const Transact>& command);
  // Answers a call whose max.block.ms is over.
  void expire_call(Context& c);
  // Sends what is due. A transaction ends when all of its batches have.
  enum class Batches : std::uint8_t { kOutstanding, kEnded };
  void run(Context& c, Batches batches);
  void on_reply(Context& c, const rpc::Reply& reply);
  // When run() has something to do, after `now`.
  [[nodiscard]] Instant next_deadline(Instant now) const;
  // Takes no further calls, and aborts what is open when its batches have ended.
  void close() { closing_ = true; }
  [[nodiscard]] bool in_transaction() const;

  // Why no record is taken now; kNone when one is.
  [[nodiscard]] ErrorCode refusal() const;
  // The transaction writes to the partition, which the producer calls `slot`.
  void add(std::uint32_t slot, const PartitionQueue& queue);
  // As in Kafka, all partitions wait while one is being added.
  [[nodiscard]] bool may_send(std::uint32_t slot) const {
    return added_.contains(slot) && next_request(Batches::kOutstanding) != Request::kAddPartitions;
  }
  void send_failed(Context& c, ErrorCode error);
  // Why batches that were never sent are given up; kNone while the transaction may commit.
  [[nodiscard]] ErrorCode doom() const;
  [[nodiscard]] bool failed() const { return state_ == State::kFatal; }
  [[nodiscard]] bool committing() const { return state_ == State::kCommitting; }
  [[nodiscard]] const ProducerIdentity& identity() const { return identity_; }
  [[nodiscard]] Blocker blocker(const rpc::Outbound& outbound, Instant now) const;
  // The newest version of Produce to use; empty: any.
  [[nodiscard]] std::optional<std::int16_t> produce_version() const;
  void describe(StateVisitor& v) const;

 private:
  using Step = Transact::Step;
  using Failure = TransactResult::Failure;
  enum class State : std::uint8_t {
    kUninitialised,
    kInitialising,
    kReady,
    kOpen,
    kAbortable,
    kCommitting,
    kAborting,
    kFatal,
  };
  // Also Cookie.what.
  enum class Request : std::uint8_t {
    kFindCoordinator = kFirstCookie,
    kFindGroup,
    kInit,
    kAddPartitions,
    kAddOffsets,
    kCommitOffsets,
    kEnd,
  };
  // The call that the application waits for, or has to repeat.
  struct Call {
    Step step = Step::kInit;
    std::optional<CommandId> id;  // empty: it has timed out
    Instant deadline;
    std::optional<Failure> result;  // that came after it had timed out
    void describe(StateVisitor& v) const;
  };

  // transaction_manager.cpp: calls and states
  [[nodiscard]] bool allows(Step step) const;
  void perform(Context& c, const std::shared_ptr<const Transact>& command);
  void begin_abort();
  void finish_call(Context& c, Failure failure);
  [[nodiscard]] Failure present_failure() const;
  void fail_transaction(Context& c, ErrorCode error);
  void fail_with_new_epoch(Context& c, ErrorCode error);
  void fail_producer(Context& c, ErrorCode error);
  void forget_transaction(Context& c, note::TransactionOutcome outcome);
  void complete(Context& c);

  // transaction_requests.cpp: what is sent, and what answers mean
  [[nodiscard]] std::optional<Request> next_request(Batches batches) const;
  CoordinatorLink& link_for(Request request);
  void send(Context& c, Request request);
  [[nodiscard]] MessageRef make(Request request) const;
  [[nodiscard]] std::optional<std::int16_t> version_of(Request request) const;
  [[nodiscard]] static ErrorCode error_of(Request request, const rpc::Reply& reply);
  void succeeded(Context& c, Request request, const rpc::Reply& reply);
  void retry(Context& c, Request request, ErrorCode error);
  void refused(Context& c, Request request, ErrorCode error);

  ProducerConfig config_;
  Rules rules_;
  CoordinatorLink coordinator_;
  std::optional<CoordinatorLink> group_;  // of the offsets that were sent last
  State state_ = State::kUninitialised;
  ErrorCode error_ = ErrorCode::kNone;       // of kAbortable and kFatal
  ErrorCode last_error_ = ErrorCode::kNone;  // of the last request; for blocker() alone
  ProducerIdentity identity_;
  bool version_2_ = false;  // the coordinator's transaction.version at the last InitProducerId
  bool can_bump_ = false;   // the coordinator knows KIP-360
  bool closing_ = false;
  std::optional<Call> call_;
  std::optional<std::uint64_t> in_flight_;  // its number; answers to others are passed over
  std::uint64_t next_number_ = 1;
  Instant retry_at_{0};

  // Of the present transaction. Partitions by slot: new_ -> adding_ -> added_.
  std::map<std::uint32_t, TopicPartition> new_, adding_;
  std::set<std::uint32_t> added_;
  std::shared_ptr<const Transact> offsets_;  // until the group's coordinator has them
  bool group_added_ = false;                 // for these offsets
  bool started_ = false;                     // the coordinator may know of it
  bool needs_bump_ = false;                  // sequences are in doubt: a new epoch after the abort
};

}  // namespace logarium::client
