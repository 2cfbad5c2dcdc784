#pragma once
// House: a group coordinator on its own, with a log in memory in place of the offsets topic, for
// tests that read like a talk between members and their coordinator.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/node.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/metadata/records.hpp"
#include "engine/protocol/control.hpp"

namespace logarium::group {

// A JoinGroup request.
struct Joining {
  std::string member{};
  std::optional<std::string> instance{};
  std::vector<std::string> protocols{"range"};
  std::string type = "consumer";
  std::string topic = "orders";
  std::int32_t session_ms = 10'000;
  std::int32_t rebalance_ms = 60'000;
  std::int16_t version = 9;
};

class House {
 public:
  explicit House(const Config& config = {});

  // ---- requests; the newest version unless told -------------------------------------------------
  // The call's id; its answer, if there is one yet, is in answer<T>().
  CallId ask(MessageRef request, std::int16_t version, const std::string& client = "app");
  template <class Response>
  [[nodiscard]] const Response* answer(CallId call) const {
    const auto at = answers_.find(call);
    return at == answers_.end() ? nullptr : &protocol::as<Response>(at->second);
  }

  CallId join(const Joining& joining = {});
  // A new member as Kafka's clients do it: asks for an id and joins with it.
  struct Member {
    std::string id;
    CallId call;
  };
  Member enter(Joining joining = {});
  CallId sync(const std::string& member, std::int32_t generation,
              const std::map<std::string, std::string>& assignment = {});
  [[nodiscard]] protocol::ErrorCode beat(const std::string& member, std::int32_t generation);
  [[nodiscard]] protocol::ErrorCode leave(const std::string& member);
  struct Committing {
    std::string member{};
    std::int32_t generation = -1;
    std::string topic = "orders";
    std::int64_t offset = 0;
    std::vector<std::int32_t> partitions{0};
    std::int16_t version = 8;
  };
  CallId commit(const Committing& committing);
  [[nodiscard]] protocol::ErrorCode committed(CallId call) const;
  // -1: none.
  [[nodiscard]] std::int64_t offset(const std::string& topic = "orders");
  [[nodiscard]] std::string state();

  // ---- metadata ---------------------------------------------------------------------------------
  // Has the topic with this many partitions from now on; "orders" begins with one.
  void grow(const std::string& topic, std::int32_t partitions);
  // A config of the group.
  void configure(const std::string& name, const std::string& value);
  [[nodiscard]] Uuid topic_id(const std::string& topic) const;

  // ---- time and the log -------------------------------------------------------------------------
  // Fires what is due, in order.
  void pass(Duration time);
  std::optional<Duration> end_session(const std::string& member);
  // Writes are committed at once unless held back.
  void hold_commits() { held_ = true; }
  void commit_all();
  // Appends the marker of a producer's transaction.
  void mark(ProducerId producer, protocol::ControlType type);
  void refuse_appends(protocol::ErrorCode error) { refuse_ = error; }
  void accept_appends() { refuse_.reset(); }
  // Removes the batches from this one to the last but one, as if the replica had missed them.
  void miss_from(std::size_t first) {
    log_.erase(log_.begin() + static_cast<std::ptrdiff_t>(first), log_.end() - 1);
  }
  // The coordinator is gone; another reads the log and goes on.
  void fail_over();
  // The same, but the log is read batch by batch, as the test says.
  void fail_over_slowly();
  [[nodiscard]] bool loading() const { return reading_.has_value(); }
  void load_batch();
  void lose_leadership();

  Coordinator& coordinator() { return coordinator_; }
  [[nodiscard]] const Group* group() const;
  [[nodiscard]] std::size_t log_size() const { return log_.size(); }
  // All notes of one kind since the beginning.
  template <class Kind>
  [[nodiscard]] std::vector<Kind> notes() const {
    std::vector<Kind> out;
    for (const Note& note : notes_) {
      if (const auto* one = note.get_if<Kind>()) out.push_back(*one);
    }
    return out;
  }
  [[nodiscard]] std::size_t note_count() const { return notes_.size(); }

 private:
  template <class Act>
  void step(Act act);
  void drain(StepContext& step);
  void tell(const std::vector<metadata::Record>& records);

  Config config_;
  NodeCore core_;
  Now now_;
  metadata::ImageRef image_;
  std::uint64_t next_topic_ = 100;  // second half of its id; the first is 7
  Coordinator coordinator_;
  std::vector<protocol::Batch> log_;
  Offset end_, committed_;
  LeaderEpoch epoch_{0};
  bool held_ = false;
  bool slow_ = false;                   // reads wait for load_batch()
  std::optional<event::Read> reading_;  // that waits
  std::optional<protocol::ErrorCode> refuse_;
  std::map<CallId, MessageRef> answers_;
  std::vector<Note> notes_;
  std::uint64_t next_call_ = 1;
};

}  // namespace logarium::group
