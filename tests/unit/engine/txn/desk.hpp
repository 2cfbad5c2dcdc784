#pragma once
// Desk: a transaction coordinator on its own, with a log in memory in place of the state topic.
// The topic "orders" has two partitions, led by brokers 1 and 2.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/metadata/records.hpp"
#include "engine/protocol/messages/write_txn_markers.hpp"
#include "engine/txn/coordinator.hpp"

namespace logarium::txn {

using protocol::ErrorCode;

class Desk {
 public:
  explicit Desk(const Config& config = {});

  struct Told {
    ErrorCode error = ErrorCode::kNone;
    Producer producer{};
  };
  // The answer; null while the request waits.
  MessageRef ask(MessageRef request, std::int16_t version);
  // Of InitProducerId, AddPartitionsToTxn 3 and EndTxn; empty while the request waits.
  std::optional<Told> init(std::optional<Producer> expected = std::nullopt,
                           std::int16_t version = 5);
  std::optional<Told> add(Producer producer, const std::vector<std::int32_t>& partitions = {0, 1});
  std::optional<Told> commit(Producer producer, std::int16_t version = 5) {
    return end({producer, true}, version);
  }
  std::optional<Told> abort(Producer producer, std::int16_t version = 5) {
    return end({producer, false}, version);
  }
  // The answer that came last, to one of those.
  [[nodiscard]] std::optional<Told> told() const;
  // A new producer with both partitions in its transaction.
  Producer begin();

  void pass(Duration time);
  std::optional<Duration> time_out();
  void commit_log();
  // Answers the marker requests that are in flight.
  void answer_markers(ErrorCode error = ErrorCode::kNone);
  void delete_orders();
  // This broker leads on in a new epoch.
  void lead_on();
  // Another coordinator reads the log.
  void fail_over();

  [[nodiscard]] const Coordinator& coordinator() const { return coordinator_; }
  [[nodiscard]] const Transaction& stored() const;
  // Of the request in flight to this broker.
  [[nodiscard]] const auto& markers_to(int broker) const {
    return protocol::as<protocol::WriteTxnMarkersRequest>(in_flight.at(NodeId(broker))).markers;
  }

  std::string id = "teller";  // that requests name
  std::int32_t timeout_ms = 60'000;
  bool holds_commits = false;
  bool refuses_appends = false;
  bool has_producer_ids = true;
  std::map<NodeId, MessageRef> in_flight;

 private:
  template <class Act>
  void step(Act act);
  void perform(StepContext& context, coordinator::Event& event);
  void tell(const std::vector<metadata::Record>& records);
  std::optional<Told> end(const Ending& ending, std::int16_t version);
  NewProducerId new_id();

  Config config_;
  NodeCore core_;
  Now now_;
  metadata::ImageRef image_ = metadata::Image::empty();
  Coordinator coordinator_;
  std::vector<protocol::Batch> log_;
  Offset end_, committed_;
  LeaderEpoch epoch_;
  std::int64_t next_id_ = 7;
  coordinator::CallId call_;
  MessageRef answer_;
};

}  // namespace logarium::txn
