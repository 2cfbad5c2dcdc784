#pragma once
// Lockstep: two runs, event by event, until they part. Faults that only one of the runs has are
// told apart from what they lead to: that a fault begins or ends is no event here but stands beside
// the events, so that a run with a fault and one without part at the first thing that the fault
// changes.
//
// What it does not do: look at what comes after (diff.hpp).

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/event_fields.hpp"
#include "sim/explore/event_stream.hpp"
#include "sim/explore/fault_words.hpp"

namespace logarium::explore {

struct FaultNews {
  std::uint64_t event = 0;  // the first that tells it
  Instant time;
  std::int32_t fault = 0;  // its number in the schedule
  std::string kind;        // "cut"
  bool begins = false;     // else it ends
  FaultNodes nodes;
  // "cut of broker-1 and 2 more nodes begins"
  [[nodiscard]] std::string text() const;
};

// One of the two runs: its events without the news of faults.
class Lane {
 public:
  // REQUIRES: `stream` outlives the lane.
  explicit Lane(EventStream& stream) : stream_(stream) {}

  // Goes on to the next event. False at the end.
  [[nodiscard]] Result<bool> next();
  // REQUIRES: next() was true.
  [[nodiscard]] const trace::Event& event() const { return *event_; }
  [[nodiscard]] bool over() const { return over_; }
  [[nodiscard]] const Deeds* deeds() const { return stream_.deeds(); }
  [[nodiscard]] EventStream& stream() const { return stream_; }
  // Since the event before.
  [[nodiscard]] const std::vector<FaultNews>& faults() const { return faults_; }
  // An event's number without news of faults: the same in both runs as long as they do the same.
  [[nodiscard]] std::uint64_t common_number(std::uint64_t event) const;
  // Called with each event of the stream, news of faults too.
  std::function<void()> on_event;

 private:
  void tell_faults(const trace::Event& event);
  void tell_fault(const trace::Event& event, std::int32_t fault, std::int32_t kind, bool begins);

  EventStream& stream_;
  const trace::Event* event_ = nullptr;
  trace::Event stripped_;  // the current one, where faults were told in it
  std::vector<FaultNews> faults_;
  std::map<std::int32_t, FaultNodes> begun_;  // by the fault's number
  std::vector<std::uint64_t> skipped_;        // events that only told of faults
  bool over_ = false;
};

// What became of a message in the other run.
struct MessageFate {
  enum class Kind : std::uint8_t { kNone, kArrived, kLost };
  Kind kind = Kind::kNone;
  std::uint64_t event = 0;
  Instant time;
};

// One run at the place where they part.
struct PartedSide {
  std::optional<trace::Event> event;  // none: the run is over
  std::optional<Deeds> deeds;
  std::vector<FaultNews> faults;  // that only this run had before; at most kFaultsMax
  std::uint64_t more_faults = 0;
  MessageFate elsewhere;  // of the event's message, in the other run
};

// A message that is lost in one run only.
struct LostInOne {
  bool in_a = false;
  trace::Lost lost;
  MessageFate elsewhere;  // in the other run
};

struct NodeDifference {
  std::string node;
  bool before = false;  // its state when both runs had done the same, else after the event
  std::vector<FieldDifference> fields;
};

// An event that both runs have, as the first run numbers it.
struct CommonEvent {
  std::uint64_t number = 0;  // 0: they have none
  Instant time;
  std::uint32_t node = 0;
  trace::InputRecord input;
};

struct Parting {
  static constexpr std::size_t kFaultsMax = 10;

  std::uint64_t same_events = 0;  // that both runs have before
  CommonEvent last_same;
  PartedSide a, b;
  std::vector<LostInOne> lost;
  // What run files do not hold, in the first event in which that differs.
  std::vector<FieldDifference> deeds;
  std::vector<NodeDifference> states;
};

// Whether a message is the one: `sent` counts as common_number() says. Nodes as the lanes' first
// run numbers them.
struct MessageIdentity {
  std::uint32_t from = 0, to = 0;
  std::uint64_t sent = 0;  // 0: not known
  std::int16_t api_key = 0;
  Message::Direction direction = Message::Direction::kRequest;
  std::int32_t correlation = 0;
  bool operator==(const MessageIdentity&) const = default;
};

class Lockstep {
 public:
  // REQUIRES: `a` and `b` outlive it and are at their beginning.
  Lockstep(Lane& a, Lane& b);

  // Goes on until the runs part, both are over, or so many events were the same.
  [[nodiscard]] Result<std::optional<Parting>> run(std::uint64_t events_max);
  // The faults that only one run has had. REQUIRES: the runs have not parted.
  [[nodiscard]] const Parting& faults_so_far() const { return before_; }

  // Who a message is, told by a lane's own events. Empty when the event is no message.
  [[nodiscard]] std::optional<MessageIdentity> message(const Lane& lane,
                                                       const trace::Event& event) const;
  [[nodiscard]] MessageIdentity message(const Lane& lane, const trace::Lost& lost) const;

  // A node of that lane as the first run numbers it.
  [[nodiscard]] std::uint32_t node(const Lane& lane, std::uint32_t number) const;
  // Those of the nodes whose states are not the same now.
  [[nodiscard]] std::vector<NodeDifference> states(const std::vector<std::uint32_t>& nodes) const;

 private:
  [[nodiscard]] bool same_input(const trace::Event& a, const trace::Event& b) const;
  [[nodiscard]] bool same_record(const trace::Event& a, const trace::Event& b) const;
  [[nodiscard]] bool same_lost(const trace::Event& a, const trace::Event& b) const;
  [[nodiscard]] bool same() const;
  void note_faults();
  [[nodiscard]] Parting parted();
  void add_lost(Parting& out) const;

  Lane& a_;
  Lane& b_;
  std::vector<std::uint32_t> nodes_of_b_;  // as the first run numbers them
  bool senders_ = true;                    // both tell who sent what
  std::uint64_t same_events_ = 0;
  CommonEvent last_same_;
  Parting before_;  // faults so far
};

}  // namespace logarium::explore
