#pragma once
// Produces: Produce requests from arrival to answer. A batch is checked, appended to the leader's
// log and answered when it is written (acks=1) or below the high watermark (acks=all); until then
// the request waits here (Kafka's producer purgatory), in queues by partition that are looked at
// only when that partition's log end or high watermark moves.
//
// A request that times out or whose leader steps down is answered with an error, but its records
// stay in the log and may yet be committed.
//
// Transactions (produce_transactions.cpp): a transaction's first batch in a partition waits for its
// coordinator before it is appended. Markers are appended and answered as with acks=all.

#include <cstdint>
#include <map>
#include <vector>

#include "engine/base/ring.hpp"
#include "engine/log/validation.hpp"
#include "engine/protocol/control.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/replica/env.hpp"
#include "engine/replica/events.hpp"

namespace logarium::replica {

class Produces {
 public:
  void handle(Env& env, const rpc::Request& request);
  void write_markers(Env& env, const rpc::Request& request);
  // See Manager::verified.
  void verified(Env& env, std::uint64_t ticket, const std::vector<protocol::ErrorCode>& errors);
  [[nodiscard]] bool has_events() const { return !events_.empty(); }
  [[nodiscard]] Event next_event() { return events_.pop_front(); }
  // The partition's log end, high watermark or role changed.
  void on_change(Env& env, Slot slot, const Partition& partition, Changes changes);
  // The partition is gone from this broker: all that wait for it fail.
  void on_removed(Env& env, Slot slot);
  void on_deadline(Env& env, std::uint64_t operation);
  // Requests that wait.
  [[nodiscard]] std::size_t waiting() const { return operations_.size(); }
  // Requests that have waited for longer than they asked to.
  [[nodiscard]] std::size_t overdue(Instant now) const;
  void describe(StateVisitor& v) const;

 private:
  static constexpr std::int16_t kAcksAll = -1;

  // One partition of a request.
  struct Part {
    std::uint32_t topic_at = 0, partition_at = 0;  // its place in the response
    std::optional<Slot> slot;
    PartitionRef ref;
    Offset base{}, next{};
    bool done = false;
    std::optional<log::Guard> guard{};  // the coordinator is, or was, asked about it
    void describe(StateVisitor& v) const;
  };
  struct Operation {
    rpc::RequestId request;
    std::uint16_t listener = 0;  // at which it came
    std::int16_t version = 0;
    std::int16_t acks = 0;
    protocol::ProduceResponse response;  // filled as the parts end
    // Of WriteTxnMarkers, whose answer is made of `response`; of Produce while its batches wait.
    MessageRef asked;
    std::optional<std::pair<ProducerId, ProducerEpoch>> writer;  // of all its transactional batches
    std::vector<Part> parts;
    std::size_t remaining = 0;
    std::size_t record_errors = 0;  // in all of `response`
    TimerHandle deadline;
    Instant until{0};  // the request's own timeout
    [[nodiscard]] bool writes_markers() const;
    void describe(StateVisitor& v) const;
  };
  struct Wait {
    Offset required;
    std::uint64_t operation = 0;
    std::uint32_t part = 0;
    void describe(StateVisitor& v) const;
  };
  struct Queues {
    Ring<Wait> written, committed;  // each by ascending `required`
    void describe(StateVisitor& v) const;
  };

  // Answers at once, or keeps the operation until its parts have ended.
  void start(Env& env, Operation operation, Duration timeout);
  // Ends the part or gives it a guard, unless its batch may be appended at once.
  static void screen(Env& env, const protocol::ProduceRequest& asked, Operation& operation,
                     Part& part);
  void ask_coordinator(const Env& env, std::uint64_t id, const Operation& operation);
  protocol::ErrorCode append_marker(Env& env, const log::NewMarker& marker,
                                    protocol::ControlType type, Part& part);
  [[nodiscard]] static MessageRef answer_to_markers(const Operation& operation);
  void append(Env& env, Operation& operation, Part& part, const protocol::Records& records);
  static protocol::ErrorCode append_to(Env& env, Partition& partition, Operation& operation,
                                       Part& part, const protocol::Records& records);
  using Answered = protocol::ProduceResponse::PartitionProduceResponse;
  static void tell(const log::Refusal& refusal, Operation& operation, Answered& answered);
  static void end(Env& env, Operation& operation, Part& part, protocol::ErrorCode error);
  static bool satisfied(const Setup& setup, const Partition& partition, const Operation& operation,
                        const Part& part);
  static protocol::ErrorCode verdict(const Setup& setup, const Partition& partition,
                                     std::int16_t acks);
  void wait(const Setup& setup, std::uint64_t id, const Operation& operation, std::uint32_t part);
  void release(Env& env, Ring<Wait>& queue, Offset reached, const Partition& partition);
  void fail_all(Env& env, Ring<Wait>& queue, protocol::ErrorCode error);
  using Operations = std::map<std::uint64_t, Operation>;
  // REQUIRES: the operation waits.
  [[nodiscard]] Operations::iterator find(std::uint64_t operation);
  // Ends a part that waited; answers and forgets the operation if it was the last one.
  void end_waiting(Env& env, Operations::iterator at, std::uint32_t part,
                   protocol::ErrorCode error);
  // Takes the response out of the operation.
  static void answer(Env& env, Operation& operation);
  Queues& queues(Slot slot);

  Operations operations_;
  std::uint64_t next_operation_ = 1;
  std::vector<Queues> queues_;  // by slot
  Ring<Event> events_;
};

}  // namespace logarium::replica
