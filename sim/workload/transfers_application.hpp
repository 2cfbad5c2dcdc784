#pragma once
// TransfersApplication: owns some accounts and moves money between two of them in each transaction,
// one record for each new balance (balance.hpp). The sum of the committed balances never changes.
//
// The log is its only store. With each new producer it restores the balances: it commits a barrier
// record to each of its partitions, and reads them with read_committed up to the barriers. Asking
// for the log's end would not do, since a deposed leader may answer.
//
//   kInitialising -> kSending -> kEnding -> kRestoring -> kWaiting     the barriers
//   kWaiting -> kBetweenLegs -> kSending -> kEnding -> kWaiting        a transfer
//   kInitialising, kEnding --fenced or failed--> kBroken -> kInitialising

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/workload/delay.hpp"
#include "sim/workload/transactor.hpp"

namespace logarium::workload {

struct TransfersLoad {
  std::uint16_t application = 1;  // unique among the world's applications
  std::string transactional_id;
  Accounts accounts;                      // two at least
  std::int32_t partitions = 1;            // account n is in partition n % partitions
  Duration interval = milliseconds(100);  // from one transfer's begin to the next, at least
  Delay pause;                            // between the two legs
  std::int64_t aborts_ppm = 0;            // share of transfers that it aborts after both legs
  Delay restart_after;                    // being fenced
  std::size_t record_bytes = 100;
  std::optional<std::uint64_t> transfers_max;
};

class TransfersApplication final : public Application {
 public:
  TransfersApplication(TransfersLoad load, Random random);

  void started(const Now& now, Calls& out) override;
  void ended(const Now& now) override;
  void on_answer(const Now& now, CommandId id, const CommandResultRef& result, Calls& out) override;
  void end_load_at(Instant end) override { stop_at_ = end; }
  void wake(const Now& now, Calls& out) override;
  [[nodiscard]] Instant next_deadline() const override { return next_at_; }
  [[nodiscard]] Instant next_record_at() const override {
    return task_ == Task::kWaiting || task_ == Task::kBetweenLegs ? next_at_ : kNever;
  }
  [[nodiscard]] const History* history() const override { return &history_; }
  [[nodiscard]] const TransactionHistory* transaction_history() const override {
    return &transactor_.history();
  }
  [[nodiscard]] std::unique_ptr<Application> clone() const override;
  void describe(StateVisitor& v) const override;
  [[nodiscard]] std::uint64_t random_fingerprint() const override { return random_.fingerprint(); }
  [[nodiscard]] bool has_transactions_left() const override { return task_ != Task::kDone; }
  [[nodiscard]] bool restoring() const { return task_ == Task::kRestoring; }
  // The offset up to which it has yet to read the partition.
  [[nodiscard]] std::optional<Offset> unrestored(PartitionIndex partition) const {
    const auto barrier = barriers_.find(partition);
    return barrier == barriers_.end() ? std::nullopt : std::optional(barrier->second.offset);
  }
  [[nodiscard]] bool awaits_restart(Instant now) const override {
    return broken_ && now < stop_at_ && transfers_ != load_.transfers_max;
  }

 private:
  enum class Task : std::uint8_t {
    kInitialising,
    kRestoring,
    kWaiting,
    kBetweenLegs,
    kSending,
    kEnding,
    kBroken,
    kDone,
  };
  struct Transfer {
    std::size_t from = 0, to = 0;
    std::int64_t amount = 0;
    void describe(StateVisitor& v) const;
  };
  // A partition that is not restored yet.
  struct Barrier {
    Offset offset;
    bool reading = false;  // some batch has come
    void describe(StateVisitor& v) const;
  };

  void initialise(Calls& out);
  void take(Transactor::News news, Instant now, Calls& out);
  // Goes on with `task` at that instant, unless its work is over by then.
  void plan(Task task, Instant at);
  [[nodiscard]] Uid next_uid() const { return make_uid(load_.application, history_.begun()); }
  [[nodiscard]] std::size_t partitions_used() const;
  void send(std::size_t partition, client::ProduceRecord record, Instant now, Calls& out);
  void flush(Calls& out);
  void send_barriers(Instant now, Calls& out);
  void begin_transfer(Instant now, Calls& out);
  void send_leg(std::size_t account, std::int64_t change, Instant now, Calls& out);
  void produced(const client::ProduceResult& result, Instant now, Calls& out);
  void committed(Instant now, Calls& out);
  void assign_unrestored(Calls& out);
  void restore(const client::PollResult& polled, Instant now, Calls& out);
  void restore(const client::PolledBatch& batch, Instant now);

  TransfersLoad load_;
  Random random_;
  History history_;
  Transactor transactor_;
  Task task_ = Task::kDone;
  bool broken_ = false;                 // also if its work ends before the restart
  std::vector<std::int64_t> balances_;  // as committed; empty before the barriers are
  std::map<PartitionIndex, Barrier> barriers_;
  std::optional<Audit> audit_;  // until a commit confirms it
  Transfer transfer_;
  std::uint64_t transfers_ = 0;  // begun
  Instant stop_at_ = kNever;
  Instant due_{0};  // the next transfer
  Instant next_at_ = kNever;
  std::uint64_t next_command_ = 1;
};

}  // namespace logarium::workload
