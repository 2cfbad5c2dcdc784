#pragma once
// Shard: what this broker knows as the leader of one partition of the state topic: the
// transactional ids that live there, and their records on the way. It is made when the broker
// begins to lead, and thrown away as a whole when that ends.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/note_values.hpp"
#include "engine/base/ring.hpp"
#include "engine/coordinator/call.hpp"
#include "engine/protocol/api_key.hpp"
#include "engine/txn/markers.hpp"
#include "engine/txn/transitions.hpp"

namespace logarium::txn {

// A request that waits for a record.
struct Waiter {
  coordinator::CallId call;
  protocol::ApiKey api{};
  std::int16_t version = 0;
  std::size_t index = 0;  // of the transaction in an AddPartitionsToTxn
};
// What it is to be told.
struct Outcome {
  Waiter waiter;
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
  Producer producer{};  // of no meaning with an error
};

// What a shard may use during one step.
struct Scene {
  StepContext& step;
  const Config& config;
  const metadata::Image& image;
  Markers& markers;
  Ring<coordinator::Event>& events;
  std::vector<Outcome>& outcomes;
};

class Shard {
 public:
  // How long a request waits for its record. The record itself is never given up.
  static constexpr Duration kWriteTimeout = seconds(5);
  static constexpr Duration kCompletionBackoff = milliseconds(100);

  using Cause = note::TransactionCause;
  // One transactional id; it has at least one of the two states.
  struct Entry {
    std::optional<Transaction> stored;   // by its last committed record
    std::optional<Transaction> pending;  // by the one record that is on its way
    Partitions unmarked;                 // of a decided transaction: these lack the marker
    bool timed_out = false;              // by time_out(); only while the stored state is ongoing
    void describe(StateVisitor& v) const;
  };

  Shard(PartitionRef partition, LeaderEpoch epoch) : partition_(partition), epoch_(epoch) {}

  [[nodiscard]] LeaderEpoch epoch() const { return epoch_; }
  [[nodiscard]] bool loading() const { return loading_; }
  [[nodiscard]] const std::map<std::string, Entry>& ids() const { return ids_; }
  // Null when the id is not known.
  [[nodiscard]] const Entry* find(const std::string& id) const;
  // The ids whose transaction is ongoing or decided.
  [[nodiscard]] const std::set<std::string>& open() const { return open_; }
  // The wall time of the last abort_overdue(), or 0.
  [[nodiscard]] std::int64_t checked_ms() const { return checked_ms_; }
  // Loaded, no transaction open, no record on its way.
  [[nodiscard]] bool at_rest() const { return !loading_ && open_.empty() && uncommitted_.empty(); }

  // ---- leadership ------------------------------------------------------------------------------
  // Takes in what a batch of the partition says. Records that cannot be read are passed over.
  void replay(const protocol::Batch& batch);
  // All is read. Loading ends when it is committed, too: a failover could take a decision back.
  void read_to(const Scene& scene, Offset log_end);
  // The same broker leads on. REQUIRES: !loading().
  void lead_on(const Scene& scene, LeaderEpoch epoch);
  // This broker leads no more: who waits is told so.
  void resign(const Scene& scene);

  // ---- writes ----------------------------------------------------------------------------------
  // REQUIRES: the id has no pending state.
  void store(const Scene& scene, const std::string& id, Transaction next, Cause cause,
             std::optional<Waiter> waiter = std::nullopt);
  // The outcome of the oldest Append.
  void appended(const Scene& scene, const coordinator::Appended& outcome);
  void committed_to(const Scene& scene, Offset end);
  void marked(const Scene& scene, const std::string& id, const TopicPartition& partition);

  // ---- timers ----------------------------------------------------------------------------------
  void on_write_timeout(const Scene& scene);
  void retry_completions(const Scene& scene);
  void abort_overdue(const Scene& scene, const Deciding& with);
  // As Coordinator::time_out. While a record of the id is on its way the abort waits for that, and
  // a timer then calls abort_timed_out(). REQUIRES: the id has a stored state.
  [[nodiscard]] std::optional<Duration> time_out(const Scene& scene, const std::string& id,
                                                 const Deciding& with);
  void abort_timed_out(const Scene& scene, const Deciding& with);
  void expire_ids(const Scene& scene);

  void describe(StateVisitor& v) const;

 private:
  struct Write {
    std::string id;
    Cause cause = Cause::kProducer;
    std::optional<Waiter> waiter{};  // empty also when it has waited for too long
    Instant deadline{};
  };
  void finish_loading(const Scene& scene);
  void refused(const Scene& scene, const Write& write, protocol::ErrorCode error);
  void install(const Scene& scene, const Write& write);
  void send_markers(const Scene& scene, const std::string& id, const Transaction& decided);
  void complete_if_marked(const Scene& scene, const std::string& id);
  void abort_if_overdue(const Scene& scene, const std::string& id, const Deciding& with);

  PartitionRef partition_;
  LeaderEpoch epoch_;
  bool loading_ = true;
  std::optional<Offset> read_end_;
  Offset committed_;  // everything below
  std::map<std::string, Entry> ids_;
  std::set<std::string> open_;
  Ring<Write> sent_;  // the process has yet to say where they went
  std::map<Offset, Write> uncommitted_;
  Offset timed_out_;  // nobody waits for the writes below
  std::int64_t checked_ms_ = 0;
  TimerHandle write_timer_, completion_timer_;
};

}  // namespace logarium::txn
