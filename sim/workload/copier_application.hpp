#pragma once
// CopierApplication: consume, transform, produce. A member of a consumer group that sends one
// output for each input, with the input's key and size, as soon as it has worked on that record.
// Its guarantee says when it commits the offsets of a poll; with exactly once each poll is a
// transaction (KIP-447).
//
// While the member is "processing":
//   kWorking -> kSending -> [kEnding ->] kReading
//   kEnding --fenced or failed--> kBroken -> kInitialising -> kReading

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/base/ring.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/workload/transactor.hpp"

namespace logarium::workload {

struct CopierLoad {
  std::uint16_t application = 1;  // unique among the world's applications
  Guarantee guarantee = Guarantee::kExactlyOnce;
  std::string group;
  std::string to;
  // Of exactly once.
  std::string transactional_id;
  std::int64_t aborts_ppm = 0;  // share of transactions that it aborts when all is sent
  // An abort does not move a consumer back. Who does not rewind skips the inputs (KAFKA-17582).
  bool rewinds = true;
  Delay restart_after;  // being fenced
};

class CopierApplication final : public GroupConsumerApplication {
 public:
  // REQUIRES: `member` names one topic. Its `commits` is set by the guarantee.
  CopierApplication(GroupLoad member, CopierLoad load, Random random);

  void started(const Now& now, Calls& out) override;
  void ended(const Now& now) override;
  void on_answer(const Now& now, CommandId id, const CommandResultRef& result, Calls& out) override;
  // Its input is fixed.
  void instructed(const Now&, const Instruction&, Calls&) override {}
  [[nodiscard]] const TransactionHistory* transaction_history() const override {
    return transactor_ ? &transactor_->history() : nullptr;
  }
  [[nodiscard]] const CopyHistory* copy_history() const override { return &copies_; }
  [[nodiscard]] std::unique_ptr<Application> clone() const override;
  void describe(StateVisitor& v) const override;
  // The error for which it reads the same inputs again.
  [[nodiscard]] protocol::ErrorCode output_error() const {
    return copier_.guarantee == Guarantee::kAtMostOnce || !copier_.rewinds
               ? protocol::ErrorCode::kNone
               : output_error_;
  }

 private:
  enum class Stage : std::uint8_t { kReading, kWorking, kSending, kEnding, kBroken, kInitialising };
  struct InputRecord {
    Uid uid = 0;
    std::optional<Bytes> key;
    std::optional<std::size_t> value_bytes;  // empty: a tombstone
    std::size_t random_bytes = 0;
  };

  void process(Instant now, Calls& out) override;
  void processed(Instant now, Calls& out) override;
  [[nodiscard]] bool works() const override;
  void keep_inputs(const client::PollResult& polled);
  void send_output(Instant now, Calls& out);
  void outputs_ended(Instant now, Calls& out);
  void send_offsets(Calls& out);
  void transacted(Transactor::News news, Instant now, Calls& out);
  void initialise(Calls& out);
  // To where the last poll began, or to what the group has committed.
  enum class Back : std::uint8_t { kToPoll, kToCommitted };
  void rewind(Back back, Calls& out);
  void read_on(Instant now, Calls& out);

  CopierLoad copier_;
  CopyHistory copies_;
  std::optional<Transactor> transactor_;  // with exactly once
  Stage stage_ = Stage::kReading;
  // Of the last poll.
  Ring<InputRecord> inputs_;  // without an output yet
  std::map<TopicPartition, InputRange> ranges_;
  client::GroupMetadata membership_;
  bool output_failed_ = false;
  protocol::ErrorCode output_error_ = protocol::ErrorCode::kNone;  // since it last made progress
};

}  // namespace logarium::workload
