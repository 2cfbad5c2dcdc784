#pragma once
// Instance: one consumer instance. Its position is always just after the last record that a
// response carried: what a poll gave beyond that is given back by a seek. So no commit, automatic
// or not, covers a record that the proxy did not send.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/rest/embedded.hpp"
#include "sim/rest/link.hpp"

namespace logarium::rest {

class Instance {
 public:
  struct Settings {
    Api api = Api::kV2;
    Embedded format = Embedded::kBinary;
    std::int64_t request_timeout_ms = 0;  // the longest wait of a read
    ConsumerConfig config;
  };
  Instance(const Upstream& upstream, Settings settings);

  // Requests take turns in the order of their arrival. All calls that return a Task need the turn.
  struct Release {
    std::shared_ptr<Instance> owner;
    void operator()(Instance* instance) const;
  };
  using Turn = std::unique_ptr<Instance, Release>;
  static Task<Turn> turn(std::shared_ptr<Instance> instance);

  // With topics or a pattern; with neither it gives up its subscription or assignment.
  Task<> subscribe(std::shared_ptr<client::Subscribe> command);
  Task<> assign(const std::vector<TopicPartition>& partitions);
  using Seeks = std::vector<std::pair<TopicPartition, client::SeekTarget>>;
  Task<> seek(const Seeks& seeks);
  // Without offsets: the positions.
  Task<> commit(std::shared_ptr<client::Commit> command);

  struct Read {
    std::chrono::milliseconds wait;
    std::int64_t bytes_max = 0;
    const bool& abandoned;  // the HTTP client has gone
  };
  // A JSON array, as soon as there are records.
  Task<std::string> read(const Read& limits);

  // Makes a read end soon, and later requests fail.
  void condemn() { condemned_ = true; }
  [[nodiscard]] bool condemned() const { return condemned_; }
  // Commits if it does so automatically, and leaves its group.
  Task<> close();

  [[nodiscard]] const Settings& settings() const { return settings_; }
  [[nodiscard]] const std::set<TopicPartition>& partitions() const { return partitions_; }
  // With a pattern: the topics of its partitions.
  [[nodiscard]] std::set<std::string> topics() const;
  [[nodiscard]] bool idle_for(std::chrono::milliseconds time) const {
    return !busy_ && Clock::now() - used_ >= time;
  }

 private:
  enum class Mode : std::uint8_t { kNone, kTopics, kPattern, kAssigned };
  [[nodiscard]] std::optional<Refusal> conflict_with(Mode wanted) const;
  Task<> auto_commit();
  Task<> move(const Seeks& seeks);
  Task<> rejoin(ErrorCode error);
  void take_changes(const client::PollResult& result);

  live::Loop& loop_;
  Settings settings_;
  Link link_;
  Mode mode_ = Mode::kNone;
  CommandRef subscription_;
  std::set<std::string> topics_;
  std::set<TopicPartition> partitions_;
  // What stopped the last read after some records; the next one reports it.
  std::optional<Refusal> deferred_;
  // Partitions that stand still until a seek, and why. The consumer says that only once.
  std::map<TopicPartition, Refusal> stuck_;
  bool busy_ = false, condemned_ = false;
  std::deque<std::function<void()>> queue_;  // wakes those that wait for their turn
  Clock::time_point used_ = Clock::now();
};

}  // namespace logarium::rest
