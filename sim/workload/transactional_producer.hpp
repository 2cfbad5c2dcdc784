#pragma once
// TransactionalProducer: a ProducerApplication whose records are sent in transactions. It is one
// thread: records that are due while it initialises or commits go into the next transactions, also
// after the end of the load. It does not send the records of an aborted transaction again.

#include <cstdint>
#include <string>

#include "sim/workload/delay.hpp"
#include "sim/workload/producer_application.hpp"
#include "sim/workload/transactor.hpp"

namespace logarium::workload {

struct TransactionLoad {
  std::string transactional_id;
  Delay duration;  // from its first record until the application commits
  std::int64_t aborts_ppm = 0;
  Delay restart_after;           // being fenced
  std::int64_t backlog_max = 1;  // records that it sends at once
};

class TransactionalProducer final : public Application {
 public:
  TransactionalProducer(const ProducerLoad& records, TransactionLoad load, Random random);

  void started(const Now& now, Calls& out) override;
  void ended(const Now& now) override;
  // It commits its open transaction first, as it does when the load ends.
  [[nodiscard]] bool stop(const Now& now) override;
  [[nodiscard]] bool may_stop() const override { return task_ == Task::kDone; }
  void on_answer(const Now& now, CommandId id, const CommandResultRef& result, Calls& out) override;
  void wake(const Now& now, Calls& out) override;
  void instructed(const Now& now, const Instruction& instruction, Calls& out) override;
  void end_load_at(Instant end) override;
  [[nodiscard]] Instant next_deadline() const override;
  [[nodiscard]] Instant next_record_at() const override {
    return stays_fenced() ? kNever : records_.next_record_at();
  }
  [[nodiscard]] const History* history() const override { return records_.history(); }
  [[nodiscard]] const TransactionHistory* transaction_history() const override {
    return &transactor_.history();
  }
  [[nodiscard]] bool has_transactions_left() const override;
  [[nodiscard]] bool awaits_restart(Instant now) const override;
  [[nodiscard]] std::unique_ptr<Application> clone() const override;
  void describe(StateVisitor& v) const override;
  [[nodiscard]] std::uint64_t random_fingerprint() const override;

  struct Backlog {
    Duration longest;         // from when a record was due until it was sent or given up
    std::int64_t unsent = 0;  // of backlogs that were over a second old
  };
  // As if its process ended now. The records of a producer that stays fenced are none of it.
  [[nodiscard]] Backlog backlog(Instant now) const;
  [[nodiscard]] bool stays_fenced() const {
    return fenced_ && task_ == Task::kDone && !records_.stopped();
  }

 private:
  enum class Task : std::uint8_t {
    kInitialising,
    kIdle,  // until the next record is due
    kSending,
    kFlushing,
    kEnding,
    kBroken,  // until it makes a new producer
    kDone,
  };

  void initialise(Calls& out);
  void take(Transactor::News news, const Now& now, Calls& out);
  void restart_at(Instant at);
  void begin(Instant now, Calls& out);
  // Adds the records that `records_` has sent to the transaction, and ends that when it is time.
  void go_on(Instant now, Calls& out);

  ProducerApplication records_;
  std::uint16_t application_;
  TransactionLoad load_;
  Random random_;
  Transactor transactor_;
  Task task_ = Task::kDone;
  bool stopping_ = false;
  bool broken_ = false;  // also if the load ends before the restart
  bool fenced_ = false;
  Instant next_at_ = kNever;  // the commit, or the restart
  Instant load_end_ = kNever;
  Backlog backlog_;
};

}  // namespace logarium::workload
