#include "sim/explore/lockstep.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "engine/base/note.hpp"
#include "engine/base/note_host.hpp"

namespace logarium::explore {
namespace {

bool tells_of_fault(const Note& note) {
  return note.is<note::FaultBegan>() || note.is<note::FaultEnded>() || note.is<note::FaultSide>();
}

bool same_notes(const std::vector<Note>& a, const std::vector<Note>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const Note& x, const Note& y) {
    return x.index() == y.index() && note_hash(x) == note_hash(y);
  });
}

// Puts what the other list has not into `out`.
void add_only(const std::vector<FaultNews>& news, const std::vector<FaultNews>& others,
              PartedSide& out) {
  for (const FaultNews& one : news) {
    const bool both = std::any_of(others.begin(), others.end(), [&one](const FaultNews& other) {
      return other.time == one.time && other.kind == one.kind && other.begins == one.begins &&
             other.nodes == one.nodes;
    });
    if (both) continue;
    if (out.faults.size() < Parting::kFaultsMax) {
      out.faults.push_back(one);
    } else {
      ++out.more_faults;
    }
  }
}

// The members of a leader's ISR, whose state holds places in its assignment; `path` is the ISR's
// own. The text itself when it is no such set.
std::string members_text(const std::map<std::string_view, std::string_view>& values,
                         std::string_view path, const std::string& places) {
  constexpr std::string_view kIsr = ".isr.";
  const std::size_t leader = path.rfind(kIsr);
  std::uint32_t set = 0;
  const auto [end, error] = std::from_chars(places.data(), places.data() + places.size(), set);
  if (leader == std::string_view::npos || path.ends_with(".state") || error != std::errc()) {
    return places;
  }
  std::vector<std::string_view> members;
  for (std::uint32_t i = 0; set >> i != 0; ++i) {
    const auto member = values.find(fmt::format("{}.replicas[{}]", path.substr(0, leader), i));
    if (member == values.end()) return places;
    if ((set >> i & 1U) != 0) members.push_back(member->second);
  }
  return fmt::format("{{{}}}", fmt::join(members, ","));
}

std::vector<EventField> as_fields(const std::vector<StateLines::Line>& lines) {
  std::map<std::string_view, std::string_view> values;
  for (const StateLines::Line& line : lines) values.emplace(line.path, line.value);
  std::vector<EventField> out;
  out.reserve(lines.size());
  for (const StateLines::Line& line : lines) {
    out.push_back({line.path, members_text(values, line.path, line.value)});
  }
  return out;
}

}  // namespace

// ---- one run ------------------------------------------------------------------------------------

std::string FaultNews::text() const {
  return fault_text(kind, nodes) + (begins ? " begins" : " ends");
}

// A fault of several nodes is told by one event for each.
void Lane::tell_fault(const trace::Event& event, std::int32_t fault, std::int32_t kind,
                      bool begins) {
  const bool goes_on = !faults_.empty() && faults_.back().time == event.time &&
                       faults_.back().fault == fault && faults_.back().begins == begins;
  if (!goes_on) {
    faults_.push_back({event.number, event.time, fault, kind_of_fault(kind), begins, {}});
  }
  FaultNodes& nodes = faults_.back().nodes;
  nodes.add(stream_.nodes()[event.node].name, event);
  // Which links they are is told at the beginning alone.
  FaultNodes& begun = begun_[fault];
  if (begins) {
    begun = nodes;
  } else if (begun.all == nodes.all) {
    nodes = begun;
  }
}

void Lane::tell_faults(const trace::Event& event) {
  for (const Note& note : event.notes) {
    if (const auto* began = note.get_if<note::FaultBegan>()) {
      tell_fault(event, began->fault, began->kind, true);
    } else if (const auto* ended = note.get_if<note::FaultEnded>()) {
      tell_fault(event, ended->fault, ended->kind, false);
    }
  }
}

Result<bool> Lane::next() {
  faults_.clear();
  std::vector<trace::Lost> lost;  // told by events that are passed over
  while (true) {
    const Result<bool> more = stream_.next();
    if (!more) return more.error();
    if (!more.value()) {
      over_ = true;
      return false;
    }
    if (on_event) on_event();
    event_ = &stream_.event();
    const bool faults = std::any_of(event_->notes.begin(), event_->notes.end(), tells_of_fault);
    if (!faults && lost.empty()) return true;
    tell_faults(*event_);
    stripped_ = *event_;
    std::erase_if(stripped_.notes, tells_of_fault);
    lost.insert(lost.end(), stripped_.lost.begin(), stripped_.lost.end());
    if (stripped_.input.kind == trace::InputKind::kHost && stripped_.notes.empty()) {
      skipped_.push_back(event_->number);
      continue;
    }
    stripped_.lost = std::move(lost);
    event_ = &stripped_;
    return true;
  }
}

std::uint64_t Lane::common_number(std::uint64_t event) const {
  const auto after = std::upper_bound(skipped_.begin(), skipped_.end(), event);
  return event - static_cast<std::uint64_t>(after - skipped_.begin());
}

// ---- both ---------------------------------------------------------------------------------------

Lockstep::Lockstep(Lane& a, Lane& b) : a_(a), b_(b) {
  const std::vector<trace::NodeInfo>& known = a.stream().nodes();
  std::map<std::string_view, std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < known.size(); ++i) numbers.emplace(known[i].name, i);
  auto next = static_cast<std::uint32_t>(known.size());
  for (const trace::NodeInfo& one : b.stream().nodes()) {
    const auto found = numbers.find(one.name);
    nodes_of_b_.push_back(found == numbers.end() ? next++ : found->second);
  }
  senders_ = a.stream().tells_senders() && b.stream().tells_senders();
}

std::uint32_t Lockstep::node(const Lane& lane, std::uint32_t number) const {
  return &lane == &b_ ? nodes_of_b_[number] : number;
}

std::optional<MessageIdentity> Lockstep::message(const Lane& lane,
                                                 const trace::Event& event) const {
  const trace::InputRecord& input = event.input;
  if (input.kind != trace::InputKind::kReceived) return std::nullopt;
  MessageIdentity out{
      0, node(lane, event.node), 0, input.api_key, input.direction, input.correlation};
  if (senders_ && input.sent != 0) {
    out.from = node(lane, input.sender);
    out.sent = lane.common_number(input.sent);
  }
  return out;
}

MessageIdentity Lockstep::message(const Lane& lane, const trace::Lost& lost) const {
  return {node(lane, lost.from), node(lane, lost.to), lane.common_number(lost.sent),
          lost.api_key,          lost.direction,      lost.correlation};
}

bool Lockstep::same_input(const trace::Event& a, const trace::Event& b) const {
  trace::InputRecord x = a.input, y = b.input;
  x.sender = y.sender = 0;
  x.sent = y.sent = 0;
  return x == y && message(a_, a) == message(b_, b);
}

bool Lockstep::same_record(const trace::Event& a, const trace::Event& b) const {
  return a.time == b.time && a.node == node(b_, b.node) && same_input(a, b) &&
         same_notes(a.notes, b.notes);
}

bool Lockstep::same_lost(const trace::Event& a, const trace::Event& b) const {
  if (!senders_) return true;
  return std::equal(a.lost.begin(), a.lost.end(), b.lost.begin(), b.lost.end(),
                    [this](const trace::Lost& x, const trace::Lost& y) {
                      return x.time == y.time && message(a_, x) == message(b_, y);
                    });
}

bool Lockstep::same() const {
  if (!same_lost(a_.event(), b_.event())) return false;
  const Deeds* a = a_.deeds();
  const Deeds* b = b_.deeds();
  const bool known = a != nullptr && b != nullptr;
  // Equal digests say that all is equal. Once a fault differs they never are.
  if (known && a->digest == b->digest) return true;
  return same_record(a_.event(), b_.event()) && (!known || differences(*a, *b).empty());
}

void Lockstep::note_faults() {
  if (a_.faults().empty() && b_.faults().empty()) return;
  add_only(a_.faults(), b_.faults(), before_.a);
  add_only(b_.faults(), a_.faults(), before_.b);
}

Result<std::optional<Parting>> Lockstep::run(std::uint64_t events_max) {
  while (same_events_ < events_max) {
    const Result<bool> a = a_.next();
    if (!a) return a.error();
    const Result<bool> b = b_.next();
    if (!b) return b.error();
    note_faults();
    if (!a.value() && !b.value()) break;
    if (!a.value() || !b.value() || !same()) return std::optional(parted());
    ++same_events_;
    const trace::Event& event = a_.event();
    last_same_ = {event.number, event.time, event.node, event.input};
  }
  return std::optional<Parting>();
}

Parting Lockstep::parted() {
  Parting out = std::move(before_);
  out.same_events = same_events_;
  out.last_same = last_same_;
  const auto fill = [](const Lane& lane, PartedSide& side) {
    if (lane.over()) return;
    side.event = lane.event();
    if (lane.deeds() != nullptr) side.deeds = *lane.deeds();
  };
  fill(a_, out.a);
  fill(b_, out.b);
  if (!out.a.event || !out.b.event) return out;
  if (senders_) add_lost(out);
  if (!out.a.deeds || !out.b.deeds) return out;
  if (same_record(*out.a.event, *out.b.event)) out.deeds = differences(*out.a.deeds, *out.b.deeds);
  const trace::Event &a = *out.a.event, &b = *out.b.event;
  if (a.time == b.time && a.node == node(b_, b.node) && same_input(a, b)) {
    out.states = states({a.node});
  }
  return out;
}

void Lockstep::add_lost(Parting& out) const {
  const auto add = [&](const Lane& lane, const trace::Event& event, const Lane& other_lane,
                       const trace::Event& other) {
    for (const trace::Lost& lost : event.lost) {
      const bool both = std::any_of(other.lost.begin(), other.lost.end(), [&](const auto& one) {
        return message(other_lane, one) == message(lane, lost);
      });
      if (!both) out.lost.push_back({&lane == &a_, lost, {}});
    }
  };
  add(a_, *out.a.event, b_, *out.b.event);
  add(b_, *out.b.event, a_, *out.a.event);
}

std::vector<NodeDifference> Lockstep::states(const std::vector<std::uint32_t>& nodes) const {
  std::vector<NodeDifference> out;
  const std::vector<trace::NodeInfo>& known = a_.stream().nodes();
  for (const std::uint32_t number : nodes) {
    const auto in_b = std::find(nodes_of_b_.begin(), nodes_of_b_.end(), number);
    if (in_b == nodes_of_b_.end() || number >= known.size()) continue;
    const auto number_in_b = static_cast<std::uint32_t>(in_b - nodes_of_b_.begin());
    std::vector<FieldDifference> fields = differences(as_fields(a_.stream().state(number)),
                                                      as_fields(b_.stream().state(number_in_b)));
    if (!fields.empty()) out.push_back({known[number].name, false, std::move(fields)});
  }
  return out;
}

}  // namespace logarium::explore
