#pragma once
// Producer: collects records into batches per partition and delivers them: linger and batch.size,
// buffer.memory, in-flight limit per broker, retries with backoff, request and delivery timeout,
// acks 0, 1, all, idempotence with sequences and epoch bumps (KIP-98, KIP-360), splitting of
// batches that are too large. With a transactional.id it has a TransactionManager.
//
// A call never blocks: a Produce whose records find no metadata or no memory waits in a line,
// in order, for max.block.ms at most.
//
// A batch's way: filling -> (full or linger over) listed in the lane of its leader -> on the wire
// -> acknowledged, or back to waiting (retry), or failed. It goes on the wire only over a
// connection that is up, so an attempt to connect uses none of its retries.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/command.hpp"
#include "engine/client/context.hpp"
#include "engine/client/partition_queue.hpp"
#include "engine/client/partitioner.hpp"
#include "engine/client/transaction_manager.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/rpc/backoff.hpp"

namespace logarium::client {

class Producer {
 public:
  Producer(const ProducerConfig& config, const Rules& rules);

  // Does what can be done now; for the start, and when a connection has come or gone.
  void run(Context& c);
  void produce(Context& c, CommandId id, std::shared_ptr<const Produce> call);
  // Answered once nothing is outstanding; until then nothing lingers.
  void flush(Context& c, CommandId id);
  void transact(Context& c, CommandId id, const std::shared_ptr<const Transact>& call);
  void on_reply(Context& c, const rpc::Reply& reply);
  void on_timer(Context& c, Cookie cookie);
  // metadata.version() has grown.
  void on_metadata(Context& c);
  // Takes no further calls; what is outstanding is delivered without linger.
  void close(Context& c);
  // Gives everything up at once.
  void abort(Context& c);
  [[nodiscard]] const std::vector<PartitionQueue>& queues() const { return partitions_; }
  // Whether records wait in line, and buffer.memory has no room for another batch.
  [[nodiscard]] bool is_full() const {
    return !line_.empty() && memory_used_ + config_.batch_size > config_.buffer_memory;
  }
  // What its records for the partition wait for; without one, what its transaction waits for.
  [[nodiscard]] Blocker blocker(const Outlook& view, std::optional<PartitionRef> partition) const;
  [[nodiscard]] bool idle() const { return outstanding_ == 0 && line_.empty(); }
  // Whether close() has nothing left to do.
  [[nodiscard]] bool closed() const {
    return idle() && !(transactions_ && transactions_->in_transaction());
  }
  void describe(StateVisitor& v) const;

 private:
  static constexpr std::uint8_t kProduceReply = Metadata::kFirstFree;
  static constexpr std::uint8_t kInitReply = Metadata::kFirstFree + 1;
  static constexpr std::uint8_t kWorkTimer = Metadata::kFirstFree + 2;
  static constexpr std::uint8_t kProbeReply = Metadata::kFirstFree + 3;
  static constexpr std::uint32_t kNoSlot = 0xffffffff;

  // A call whose records are not all in batches yet.
  struct InLine {
    CommandId command;
    std::shared_ptr<const Produce> call;
    std::uint32_t topic = 0;
    std::uint32_t next = 0;              // record
    Instant deadline;                    // max.block.ms
    std::uint64_t metadata_version = 0;  // when it came
    void describe(StateVisitor& v) const;
  };
  struct TopicState {
    std::string name;
    KeylessPartitioner partitioner;
    CompressionEstimate compression;
    std::vector<std::uint32_t> slots;  // index into partitions_ per partition, or kNoSlot
    std::size_t connected = 0;         // partitions that connect_for_sample() has passed
    Instant next_probe{0};             // see probe_for_sample()
    void describe(StateVisitor& v) const;
  };
  // A broker: the partitions that have something to send to it, in turn.
  struct Lane {
    NodeId node;
    Ring<std::uint32_t> ready;
    std::vector<std::uint32_t> lingering;  // their batches join the next request
    std::int64_t in_flight = 0;
    bool request_full = false;  // max.request.size kept a batch out of the last request
    // With acks=0: the bytes that the broker may not have read, and those after the last probe.
    std::int64_t unread = 0;
    std::int64_t unprobed = 0;
    Instant full_since = kNever;  // it has had a batch to send, and no probe was answered
    Instant checked_at{0};        // a Due exists for that timeout
    Instant woken_at{0};          // a Due exists for the end of this reconnect backoff
    // Since when it has something to send and takes no request; kNever while it does.
    Instant stalled_since = kNever;
    void describe(StateVisitor& v) const;
  };
  struct SentBatch {
    std::uint32_t slot = 0;
    std::uint64_t number = 0;
    Uuid topic;  // as the request names it
  };
  struct SentRequest {
    std::uint64_t number = 0;
    NodeId node;
    std::vector<SentBatch> batches;
    Instant sent;
    void describe(StateVisitor& v) const;
  };
  // At `when` the batch may be sent (linger or backoff over); without a slot: only look again.
  struct Due {
    Instant when;
    std::uint64_t order = 0;
    std::uint32_t slot = kNoSlot;
    std::uint64_t number = 0;
    void describe(StateVisitor& v) const;
  };
  struct Expiry {
    Instant when;
    std::uint32_t slot = 0;
    std::uint64_t number = 0;
    void describe(StateVisitor& v) const;
  };
  // What became of a batch at a broker.
  struct Verdict {
    ErrorCode error = ErrorCode::kNone;
    std::optional<Offset> base;
    std::optional<Offset> log_start;
  };
  enum class Admitted : std::uint8_t { kYes, kRefused, kWait };
  enum class AdjustSequences : std::uint8_t { kNo, kYes };

  [[nodiscard]] Blocker blocker(const Outlook& view, const PartitionQueue& queue) const;

  // producer.cpp: from calls to batches
  void admit(Context& c);
  Admitted append(Context& c, const InLine& from, const ProduceRecord& record);
  [[nodiscard]] std::optional<PartitionIndex> choose(Context& c, const InLine& from,
                                                     const protocol::NewRecord& record,
                                                     const TopicInfo& topic);
  void prefer_own_rack(const Metadata& metadata, const TopicInfo& topic);
  void measure_loads(Instant now, const TopicState& state, const TopicInfo& topic);
  void connect_for_sample(Context& c, TopicState& state, const TopicInfo& topic,
                          std::int64_t partitions);
  void probe_for_sample(Context& c, TopicState& state);
  OutBatch* open_batch(Context& c, std::uint32_t slot, const InLine& from,
                       std::size_t record_bytes);
  OutBatch* batch_with_room(Context& c, std::uint32_t slot, const protocol::NewRecord& record);
  void refuse(Context& c, const InLine& from, std::uint64_t tag, ErrorCode error);
  // For a record that was taken: its transaction fails with it.
  void reject(Context& c, const InLine& from, std::uint64_t tag, ErrorCode error);
  void refuse_line(Context& c, ErrorCode error);
  void give_up_all(Context& c, ErrorCode error);
  [[nodiscard]] protocol::BatchBuilder new_builder();
  // What a batch of this size counts as: see ProducerConfig::record_weight.
  [[nodiscard]] std::int64_t weighed(std::int64_t batch_bytes) const {
    constexpr auto kHeader = static_cast<std::int64_t>(protocol::kBatchHeaderBytes);
    return batch_bytes +
           (config_.record_weight - 1) * std::max<std::int64_t>(batch_bytes - kHeader, 0);
  }
  // Whether nothing lingers.
  [[nodiscard]] bool hurried() const;
  void expire_line(Context& c);
  std::uint32_t topic_index(const std::string& name);
  std::uint32_t slot_of(std::uint32_t topic, PartitionIndex partition);

  // producer_send.cpp: from batches to requests
  void add_due(Instant when, std::uint32_t slot, std::uint64_t number);
  void take_due(Context& c);
  void list(Context& c, std::uint32_t slot);
  void list_all(Context& c);
  Lane& lane_of(NodeId node);
  [[nodiscard]] std::optional<NodeId> leader_of(const Context& c,
                                                const PartitionQueue& queue) const;
  void let_linger(Lane& lane, std::uint32_t slot);
  [[nodiscard]] bool gather(Context& c, Lane& lane);
  [[nodiscard]] bool has_lingered(const PartitionQueue& queue, Instant now) const;
  [[nodiscard]] bool sendable(std::uint32_t slot, const PartitionInfo& info, Instant now) const;
  [[nodiscard]] bool sequences_allow(const PartitionQueue& queue) const;
  void drain(Context& c);
  bool send_one(Context& c, std::size_t lane);
  bool connected(Context& c, Lane& lane);
  void send_request(Context& c, NodeId node, std::vector<SentBatch> batches);
  [[nodiscard]] std::int64_t send_buffer() const;
  bool has_room(Context& c, Lane& lane);
  void fill_send_buffer(Context& c, Lane& lane, std::int64_t bytes);
  void probe_answered(Context& c, const rpc::Reply& reply);
  void prepare(PartitionQueue& queue, OutBatch& batch);
  void build(const PartitionQueue& queue, OutBatch& batch, ProducerIdentity identity,
             Sequence sequence);
  void arm_timer(Context& c);

  // producer_reply.cpp: answers, retries, the end of batches
  void produce_answered(Context& c, const rpc::Reply& reply);
  void settle(Context& c, const SentBatch& sent, const Verdict& verdict);
  [[nodiscard]] bool can_retry(Context& c, PartitionQueue& queue, const OutBatch& batch,
                               const Verdict& verdict);
  void retry(Context& c, std::uint32_t slot, OutBatch batch);
  void split(Context& c, std::uint32_t slot, OutBatch batch);
  void complete(Context& c, PartitionQueue& queue, const OutBatch& batch,
                std::optional<Offset> base);
  void fail(Context& c, PartitionQueue& queue, const OutBatch& batch, ErrorCode error,
            AdjustSequences adjust);
  void answer_failed(Context& c, const PartitionQueue& queue, const OutBatch& batch,
                     ErrorCode error);
  void doubt(std::uint32_t slot, const OutBatch& batch);
  void release(const OutBatch& batch);
  [[nodiscard]] Instant delivery_deadline(const OutBatch& batch) const;
  void expire_batches(Context& c);
  void expire(Context& c, const Expiry& expiry);
  void finish_flushes(Context& c);

  // producer_identity.cpp: producer id, epoch, sequences
  [[nodiscard]] bool may_send() const { return !config_.enable_idempotence || identity_.valid(); }
  void ask_for_id(Context& c);
  void id_answered(Context& c, const rpc::Reply& reply);
  void request_bump(PartitionQueue& queue);
  void maybe_bump(Context& c);
  void maybe_resolve(Context& c);
  void restart_rewritten();

  // producer_transactions.cpp. REQUIRES: transactions_.
  void run_transactions(Context& c);
  void give_up_unsent(Context& c, ErrorCode error);
  [[nodiscard]] static bool can_retry_in_transaction(const PartitionQueue& queue,
                                                     const OutBatch& batch, const Verdict& verdict);

  ProducerConfig config_;
  Rules rules_;
  std::int16_t acks_;
  rpc::Backoff backoff_;
  protocol::Codec codec_ = protocol::Codec::kNone;

  std::vector<TopicState> topics_;  // in order of first use; few
  std::vector<PartitionQueue> partitions_;
  std::vector<std::optional<std::uint32_t>> loads_;  // of the last draw, kept for its memory
  protocol::BatchBuilder spare_;  // of the last batch that was built, kept for its memory
  Ring<InLine> line_;
  bool lanes_idle_ = true;             // none has a ready partition, or is marked as stalled
  std::vector<Lane> lanes_;            // ascending nodes
  std::vector<std::uint32_t> strays_;  // partitions with something to send but without a leader
  std::vector<Due> due_;               // a heap, earliest first
  Ring<Expiry> expiry_;                // in order of creation; ended ones are dropped at the front
  // Some batch was sent or ended since due_ and expiry_ were rid of such at their fronts.
  bool batches_left_ = false;
  std::vector<SentRequest> requests_;  // unanswered
  std::vector<CommandId> flushes_;
  bool closing_ = false;

  ProducerIdentity identity_;
  bool id_asked_ = false;
  NodeId id_asked_of_;      // last
  bool id_denied_ = false;  // by the last answer: only a batch makes it ask again
  Instant id_allowed_at_{0};
  std::vector<std::uint32_t> doubtful_;  // partitions that may have an unresolved sequence
  bool bump_required_ = false;
  std::optional<ErrorCode> fatal_;
  std::optional<TransactionManager> transactions_;  // with a transactional.id

  std::int64_t memory_used_ = 0;
  std::int64_t outstanding_ = 0;  // batches not ended
  std::uint64_t next_batch_ = 1;
  std::uint64_t next_request_ = 1;
  std::uint64_t next_due_ = 1;
  TimerHandle timer_;
};

}  // namespace logarium::client
