#pragma once
// Coordinator: the transaction coordinator of one broker. It coordinates the transactional ids of
// those partitions of `__transaction_state` that this broker leads, and keeps their state there, so
// that the next leader can go on.
//
// It includes neither connections nor replicas. After every call the owner drains next_event(),
// doing what each event says before it calls again, and then next_markers().

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/messages/add_partitions_to_txn.hpp"
#include "engine/txn/records.hpp"
#include "engine/txn/shard.hpp"

namespace logarium::txn {

class Coordinator {
 public:
  using Call = coordinator::Call;

  explicit Coordinator(const Config& config) : config_(config) {}

  // REQUIRES: the API is a protocol::TransactionsApi; InitProducerId has a transactional id.
  void handle(StepContext& step, const Call& call, const NewProducerId& new_id);
  void on_timer(StepContext& step, Cookie cookie, const NewProducerId& new_id);
  // The id's ongoing transaction times out now; says how long before its time. Empty when there is
  // none here, or its end is on its way already.
  [[nodiscard]] std::optional<Duration> time_out(StepContext& step, const std::string& id,
                                                 const NewProducerId& new_id);
  void metadata_applied(StepContext& step, const metadata::ImageRef& image);

  // ---- partitions of the state topic -----------------------------------------------------------
  // Also told when this broker leads on in a new epoch. REQUIRES: metadata was applied.
  void leadership_gained(StepContext& step, const PartitionRef& led, LeaderEpoch epoch);
  void leadership_lost(StepContext& step, PartitionIndex partition);
  void committed_to(StepContext& step, PartitionIndex partition, Offset end);
  void loaded(StepContext& step, const coordinator::Loaded& read);
  void appended(StepContext& step, const coordinator::Appended& outcome);
  [[nodiscard]] std::optional<coordinator::Event> next_event();

  // ---- markers ---------------------------------------------------------------------------------
  [[nodiscard]] std::optional<Markers::Request> next_markers() { return markers_.next_request(); }
  // Once for each request; `response` is null when none came.
  void markers_answered(StepContext& step, NodeId broker, const MessageRef& response);

  // ---- read-only, for checkers, tests and inspection -------------------------------------------
  [[nodiscard]] const std::map<PartitionIndex, Shard>& shards() const { return shards_; }
  [[nodiscard]] const Markers& markers() const { return markers_; }
  // The committed state; null unless this broker coordinates the id and knows it.
  [[nodiscard]] const Transaction* find(const std::string& id) const { return look_up(id).stored; }
  // Nothing loads, no transaction is open, and neither a record nor a marker is on its way.
  [[nodiscard]] bool at_rest() const;
  void describe(StateVisitor& v) const;

 private:
  using ErrorCode = protocol::ErrorCode;
  struct Found {
    ErrorCode error = ErrorCode::kNone;  // why the id is not served here
    PartitionIndex home{};
    const Shard::Entry* entry = nullptr;  // null: the id is not known
    const Transaction* stored = nullptr;
  };
  [[nodiscard]] Found look_up(const std::string& id) const;
  [[nodiscard]] Scene scene(StepContext& step);
  // Hands on what shards and markers have left.
  void flush(StepContext& step);

  // producer_requests.cpp
  using Addition = protocol::AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction;
  using AdditionResult = protocol::AddPartitionsToTxnResponse::AddPartitionsToTxnResult;
  void init_producer(StepContext& step, const Call& call, const Deciding& with);
  void add_partitions(StepContext& step, const Call& call, const Deciding& with);
  void add_to(StepContext& step, const Waiter& waiter, const Addition& asked, const Deciding& with);
  void verify(const Waiter& waiter, const Addition& asked, AdditionResult& result);
  void add_offsets(StepContext& step, const Call& call, const Deciding& with);
  void end_transaction(StepContext& step, const Call& call, const Deciding& with);
  // Stores what `transition_of` makes of the id's state, or answers at once.
  template <class TransitionOf>
  void change(StepContext& step, const Waiter& waiter, const std::string& id,
              const TransitionOf& transition_of);
  // Null while other transactions of the same request wait.
  [[nodiscard]] MessageRef response_to(const Outcome& outcome);
  [[nodiscard]] MessageRef finish_addition(const Waiter& waiter, ErrorCode error);
  // admin_requests.cpp
  [[nodiscard]] MessageRef describe_transactions(const Call& call) const;
  [[nodiscard]] MessageRef list_transactions(const Call& call, std::int64_t now_ms) const;

  // An AddPartitionsToTxn request and what is known of its transactions so far.
  struct Adding {
    std::vector<AdditionResult> results;
    std::size_t left = 0;
  };

  Config config_;
  metadata::ImageRef image_;
  std::int32_t partitions_ = 0;  // of the state topic; 0 while there is none
  std::map<PartitionIndex, Shard> shards_;
  Markers markers_{config_.rules};
  std::map<coordinator::CallId, Adding> adding_;
  bool tasks_run_ = false;         // those that abort transactions and expire ids
  std::vector<Outcome> outcomes_;  // empty between calls
  Ring<coordinator::Event> events_;
};

}  // namespace logarium::txn
