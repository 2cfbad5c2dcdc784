#include "sim/explore/diff.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>

#include "sim/outcome/outcome.hpp"
#include "sim/playback/run_file_reader.hpp"
#include "sim/scenario/library.hpp"

namespace logarium::explore {
namespace {

constexpr std::uint64_t kAllEvents = std::numeric_limits<std::uint64_t>::max();

RunNames names_of(const EventStream& run) {
  RunNames out;
  for (const trace::NodeInfo& node : run.nodes()) out.nodes.push_back(node.name);
  out.topics = run.topics();
  return out;
}

// Where a message of one run is looked for in the other one.
struct Sought {
  MessageIdentity message;
  const Lane* where = nullptr;
  MessageFate* fate = nullptr;
};

// Compares two streams to their ends.
class WholeDiff {
 public:
  WholeDiff(EventStream& a, EventStream& b, const DiffRun& of_a, const DiffRun& of_b)
      : a_(a),
        b_(b),
        teller_a_(a, of_a.groups, by(of_a, of_b)),
        teller_b_(b, of_b.groups, by(of_a, of_b)),
        lockstep_(a_, b_) {
    a_.on_event = [this] { take(teller_a_, &ChangeComparison::add_a); };
    b_.on_event = [this] { take(teller_b_, &ChangeComparison::add_b); };
  }

  [[nodiscard]] Result<> run(RunDiff& out) {
    Result<std::optional<Parting>> parting = lockstep_.run(kAllEvents);
    if (!parting) return parting.error();
    out.parting = std::move(parting).value();
    if (out.parting) {
      out.a.names.replicas = teller_a_.assignments();
      out.b.names.replicas = teller_b_.assignments();
      seek(*out.parting);
      if (const Result<> rest = go_on(); !rest) return rest.error();
    } else {
      out.idle = lockstep_.faults_so_far();
    }
    changes_.finish();
    out.changes = changes_.differences();
    out.same_changes = changes_.same_changes();
    out.same_subjects = changes_.same_subjects();
    fill(out.a, a_, teller_a_);
    fill(out.b, b_, teller_b_);
    return Ok{};
  }

 private:
  static NodesBy by(const DiffRun& a, const DiffRun& b) {
    return a.seed == b.seed ? NodesBy::kName : NodesBy::kKind;
  }

  void take(ChangeTeller& teller, void (ChangeComparison::*add)(const ClusterChange&)) {
    news_.clear();
    teller.tell(news_);
    for (const ClusterChange& change : news_) (changes_.*add)(change);
  }

  // What became of the messages where the runs part is seen later on.
  void seek(Parting& parting) {
    const auto add = [this](const std::optional<MessageIdentity>& message, const Lane& where,
                            MessageFate& fate) {
      if (message && message->sent != 0) sought_.push_back({*message, &where, &fate});
    };
    if (parting.a.event) {
      add(lockstep_.message(a_, *parting.a.event), b_, parting.a.elsewhere);
    }
    if (parting.b.event) {
      add(lockstep_.message(b_, *parting.b.event), a_, parting.b.elsewhere);
    }
    for (LostInOne& one : parting.lost) {
      add(lockstep_.message(one.in_a ? a_ : b_, one.lost), one.in_a ? b_ : a_, one.elsewhere);
    }
    look(a_);
    look(b_);
  }

  void look(const Lane& lane) {
    if (lane.over() || sought_.empty()) return;
    const trace::Event& event = lane.event();
    const std::optional<MessageIdentity> message = lockstep_.message(lane, event);
    std::erase_if(sought_, [&](const Sought& one) {
      if (one.where != &lane) return false;
      if (message == one.message) {
        *one.fate = {MessageFate::Kind::kArrived, event.number, event.time};
        return true;
      }
      for (const trace::Lost& lost : event.lost) {
        if (lockstep_.message(lane, lost) != one.message) continue;
        *one.fate = {MessageFate::Kind::kLost, event.number, lost.time};
        return true;
      }
      return false;
    });
  }

  // Both runs to their ends, whichever is behind first.
  [[nodiscard]] Result<> go_on() {
    for (EventStream* stream : {&a_.stream(), &b_.stream()}) stream->without_deeds();
    while (!a_.over() || !b_.over()) {
      const bool first = !a_.over() && (b_.over() || a_.event().time <= b_.event().time);
      Lane& behind = first ? a_ : b_;
      const Result<bool> more = behind.next();
      if (!more) return more.error();
      if (more.value()) look(behind);
    }
    return Ok{};
  }

  static void fill(DiffedRun& out, const Lane& lane, const ChangeTeller& teller) {
    RunNames names = names_of(lane.stream());
    names.replicas = std::move(out.names.replicas);
    out.names = std::move(names);
    out.ending = lane.stream().ending();
    out.high_watermarks = teller.high_watermarks();
  }

  Lane a_, b_;
  ChangeTeller teller_a_, teller_b_;
  Lockstep lockstep_;
  ChangeComparison changes_;
  std::vector<ClusterChange> news_;
  std::vector<Sought> sought_;
};

std::unique_ptr<EventStream> stream_of(const DiffRun& run) {
  if (run.file != nullptr) return std::make_unique<RecordedEvents>(*run.file, run.tells_senders);
  return std::make_unique<RunningEvents>(run::Run(run.plan));
}

// The runs once more, up to where their files part: what an event did in full is known only then.
Result<std::optional<Parting>> part_again(const DiffRun& a, const DiffRun& b,
                                          std::uint64_t events_max) {
  RunningEvents stream_a{run::Run(a.plan)};
  RunningEvents stream_b{run::Run(b.plan)};
  Lane lane_a(stream_a), lane_b(stream_b);
  return Lockstep(lane_a, lane_b).run(events_max);
}

bool same_event(const std::optional<trace::Event>& a, const std::optional<trace::Event>& b,
                const RunNames& names) {
  if (!a || !b) return !a && !b;
  return fields_of(*a, names) == fields_of(*b, names);
}

// Whether the scenario of a run file gives the recorded run. Adds a remark if it does not.
bool repeats_its_file(const DiffRun& run, const Ending& ending, char who, RunDiff& out) {
  if (run.file == nullptr || ending.interrupted) return true;
  run::Run again(run.plan);
  again.to_end();
  if (again.world().digest() == ending.digest) return true;
  out.remarks.push_back(
      fmt::format("{}: its scenario does not give the recorded run. That is normal for a lab, "
                  "which runs in real "
                  "time; otherwise {} run SCENARIO --verify looks for the cause",
                  who, scenario::program_command()));
  return false;
}

// Adds what run files do not hold. Where the runs differed before in something that no file holds,
// that is where they part. False if reruns say nothing about the recorded runs.
Result<bool> add_deeds(RunDiff& out, const DiffRun& a, const DiffRun& b) {
  const std::uint64_t until = out.parting ? out.parting->same_events + 1 : kAllEvents;
  Result<std::optional<Parting>> found = part_again(a, b, until);
  if (!found) return found.error();
  std::optional<Parting>& again = found.value();
  const bool same_place = again && out.parting && again->same_events == out.parting->same_events;
  const bool same_events = same_place &&
                           same_event(again->a.event, out.parting->a.event, out.a.names) &&
                           same_event(again->b.event, out.parting->b.event, out.b.names);
  if (same_events) {
    Parting& parting = *out.parting;
    parting.a.deeds = std::move(again->a.deeds);
    parting.b.deeds = std::move(again->b.deeds);
    parting.states = std::move(again->states);
    return true;
  }
  if (!repeats_its_file(a, out.a.ending, 'A', out) || !repeats_its_file(b, out.b.ending, 'B', out))
    return false;
  if (again && (!out.parting || again->same_events < out.parting->same_events)) {
    out.parting = std::move(again);
    // It is one event in both.
    PartedSide &in_a = out.parting->a, &in_b = out.parting->b;
    const auto arrived = MessageFate::Kind::kArrived;
    if (in_b.event) in_a.elsewhere = {arrived, in_b.event->number, in_b.event->time};
    if (in_a.event) in_b.elsewhere = {arrived, in_a.event->number, in_a.event->time};
  }
  return true;
}

// Where one run does something that the other one does not do then, the nodes differed before.
Result<> add_states_before(Parting& out, const DiffRun& a, const DiffRun& b) {
  if (!out.a.event || !out.b.event || !out.states.empty() || !out.deeds.empty()) return Ok{};
  RunningEvents stream_a{run::Run(a.plan)};
  RunningEvents stream_b{run::Run(b.plan)};
  Lane lane_a(stream_a), lane_b(stream_b);
  Lockstep lockstep(lane_a, lane_b);
  const Result<std::optional<Parting>> parted = lockstep.run(out.same_events);
  if (!parted) return parted.error();
  if (parted.value()) return Ok{};  // a program that is not deterministic
  std::vector<std::uint32_t> nodes;
  const Instant first = std::min(out.a.event->time, out.b.event->time);
  if (out.a.event->time == first) nodes.push_back(out.a.event->node);
  if (out.b.event->time == first) {
    const std::uint32_t other = lockstep.node(lane_b, out.b.event->node);
    if (nodes.empty() || other != nodes.front()) nodes.push_back(other);
  }
  out.states = lockstep.states(nodes);
  for (NodeDifference& node : out.states) node.before = true;
  return Ok{};
}

}  // namespace

Result<RunDiff> diff(const DiffRun& a, const DiffRun& b) {
  RunDiff out;
  out.a.name = a.name;
  out.b.name = b.name;
  out.a.seed = a.seed;
  out.b.seed = b.seed;
  const std::unique_ptr<EventStream> stream_a = stream_of(a);
  const std::unique_ptr<EventStream> stream_b = stream_of(b);
  if (const Result<> done = WholeDiff(*stream_a, *stream_b, a, b).run(out); !done) {
    return done.error();
  }
  if (out.equal()) return out;
  for (const DiffRun* run : {&a, &b}) {
    const std::string who = run == &a ? "A: " : "B: ";
    if ((run == &a ? out.a : out.b).ending.interrupted)
      out.remarks.push_back(who + "was interrupted, so it covers only a part of its scenario");
    if (run->plan == nullptr) out.remarks.push_back(who + run->why_not);
    if (!run->tells_senders) out.remarks.push_back(who + trace::lacks_of(trace::kOldestFormat));
  }
  if (a.plan == nullptr || b.plan == nullptr) return out;
  if (a.file != nullptr || b.file != nullptr) {
    const Result<bool> added = add_deeds(out, a, b);
    if (!added) return added.error();
    if (!added.value()) return out;
  }
  out.same_deeds = !out.parting;
  // With different seeds all is different.
  if (out.parting && a.seed == b.seed) {
    if (const Result<> added = add_states_before(*out.parting, a, b); !added) return added.error();
  }
  return out;
}

std::string first_difference(run::Run a, run::Run b) {
  RunningEvents stream_a(std::move(a));
  RunningEvents stream_b(std::move(b));
  Lane lane_a(stream_a), lane_b(stream_b);
  const Result<std::optional<Parting>> found = Lockstep(lane_a, lane_b).run(kAllEvents);
  if (!found || !found.value()) return {};
  const Parting& parting = *found.value();
  const auto& event = parting.a.event ? parting.a.event : parting.b.event;
  RunNames names = names_of(stream_a);
  std::string out = fmt::format("event {} ({}): ", event->number, names.node(event->node));
  if (!parting.a.event || !parting.b.event) return out + "one run has it, the other has ended";
  std::vector<FieldDifference> fields =
      differences(fields_of(*parting.a.event, names), fields_of(*parting.b.event, names));
  fields.insert(fields.end(), parting.deeds.begin(), parting.deeds.end());
  if (fields.empty()) return out + "the difference is in no recorded field";
  const FieldDifference& first = fields.front();
  return run::with_topic_names(
      out + fmt::format("{} is {}, then {}", first.name, first.a.empty() ? "absent" : first.a,
                        first.b.empty() ? "absent" : first.b),
      names.topics);
}

}  // namespace logarium::explore
