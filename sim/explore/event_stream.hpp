#pragma once
// Event stream: the events of one run in their order, whether they lie in a run file or the run is
// made now. Nothing of what has passed is kept, so a run may be of any length.
//
// What it does not do: go back. Compare runs with diff.hpp.

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/effect.hpp"
#include "engine/base/result.hpp"
#include "engine/base/state_visitor.hpp"
#include "sim/playback/run_source.hpp"
#include "sim/run/run.hpp"

namespace logarium::explore {

// What a run file does not hold of an event.
struct Deeds {
  std::uint64_t digest = 0;       // of the run up to here
  std::optional<Frame> received;  // the message that came
  std::vector<Action> actions;    // what the node asked its host for
  std::uint64_t random = 0;       // where the node's random numbers stand afterwards
};

// What came of a whole run.
struct Ending {
  std::string verdict;
  bool as_expected = false, interrupted = false;
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  std::optional<Instant> ready;  // when the cluster was; empty where it never was or nobody tells
  std::map<std::string, std::int64_t> counts;  // by the names of scenario::all_counts()
  std::vector<std::string> findings;           // violations and explained losses, one line each
};

class EventStream {
 public:
  virtual ~EventStream() = default;
  // Goes on to the next event. False when there is none; an error when the run file is damaged.
  [[nodiscard]] virtual Result<bool> next() = 0;
  // REQUIRES: next() was true.
  [[nodiscard]] virtual const trace::Event& event() const = 0;
  // Null where only the run file tells.
  [[nodiscard]] virtual const Deeds* deeds() const = 0;
  // The state of a node as it is now, by path; empty while it is down or where nobody knows.
  [[nodiscard]] virtual std::vector<StateLines::Line> state(std::uint32_t node) const = 0;
  [[nodiscard]] virtual const std::vector<trace::NodeInfo>& nodes() const = 0;
  // Names of topics, as far as they are known now. "orders#1" is an orders that was deleted before.
  [[nodiscard]] virtual const std::map<Uuid, std::string>& topics() const = 0;
  // Whether events tell who sent a message and which ones were lost; run files of format 2 do not.
  [[nodiscard]] virtual bool tells_senders() const = 0;
  // From the next event on nobody asks for deeds(); a run that is made now is faster without.
  virtual void without_deeds() {}
  // REQUIRES: next() was false.
  [[nodiscard]] virtual Ending ending() const = 0;
};

// The events of a recorded run.
class RecordedEvents final : public EventStream {
 public:
  // REQUIRES: `run` outlives the stream.
  RecordedEvents(const trace::RunSource& run, bool tells_senders)
      : run_(run), tells_senders_(tells_senders) {}

  [[nodiscard]] Result<bool> next() override;
  [[nodiscard]] const trace::Event& event() const override { return events_[at_]; }
  [[nodiscard]] const Deeds* deeds() const override { return nullptr; }
  [[nodiscard]] std::vector<StateLines::Line> state(std::uint32_t /*node*/) const override {
    return {};
  }
  [[nodiscard]] const std::vector<trace::NodeInfo>& nodes() const override {
    return run_.info().nodes;
  }
  [[nodiscard]] const std::map<Uuid, std::string>& topics() const override {
    return run_.info().topics;
  }
  [[nodiscard]] bool tells_senders() const override { return tells_senders_; }
  [[nodiscard]] Ending ending() const override;

 private:
  const trace::RunSource& run_;
  bool tells_senders_;
  std::size_t next_chunk_ = 0;
  std::vector<trace::Event> events_;  // of the chunk before
  std::size_t at_ = 0;
};

// The events of a run that is made now.
class RunningEvents final : public EventStream, private world::Observer {
 public:
  // REQUIRES: the run has not begun.
  explicit RunningEvents(run::Run run);
  RunningEvents(const RunningEvents&) = delete;
  RunningEvents& operator=(const RunningEvents&) = delete;
  RunningEvents(RunningEvents&&) = delete;
  RunningEvents& operator=(RunningEvents&&) = delete;
  ~RunningEvents() override = default;

  [[nodiscard]] Result<bool> next() override;
  [[nodiscard]] const trace::Event& event() const override { return moments_.front().event; }
  [[nodiscard]] const Deeds* deeds() const override {
    return with_deeds_ ? &moments_.front().deeds : nullptr;
  }
  [[nodiscard]] std::vector<StateLines::Line> state(std::uint32_t node) const override;
  [[nodiscard]] const std::vector<trace::NodeInfo>& nodes() const override { return nodes_; }
  [[nodiscard]] const std::map<Uuid, std::string>& topics() const override { return topics_; }
  [[nodiscard]] bool tells_senders() const override { return true; }
  [[nodiscard]] Ending ending() const override;
  void without_deeds() override { with_deeds_ = false; }

 private:
  struct Moment {
    trace::Event event;
    Deeds deeds;
  };
  void on_event(const world::EventView& event) override;
  void learn_topics(const trace::Event& event);

  run::Run run_;
  std::vector<trace::NodeInfo> nodes_;
  std::map<Uuid, std::string> topics_;
  std::deque<Moment> moments_;  // the current one and what came with it
  bool with_deeds_ = true;
};

// From the object of `run --json`; a damaged one gives less.
[[nodiscard]] Ending ending_of(const std::string& outcome);

}  // namespace logarium::explore
