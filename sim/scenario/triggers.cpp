#include "sim/scenario/triggers.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "engine/base/note_list.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/zookeeper_api.hpp"

namespace logarium::scenario {
namespace {

struct SubjectFinder {
  Occurrence& found;
  template <class T>
  void operator()(std::string_view, const T& value) {
    if constexpr (std::is_same_v<T, PartitionRef>) found.partition = value;
    if constexpr (std::is_same_v<T, GroupRef>) found.group = value;
    if constexpr (std::is_same_v<T, TransactionRef>) found.transaction = value;
  }
};

// "any", or the note is about the partition, the group or the transactional id.
bool is_about(const std::string& of, const Watch& watch, const Occurrence& note) {
  if (of == "any") return true;
  if (note.group && *note.group == group_ref(of)) return true;
  if (note.transaction == transaction_ref(of)) return true;
  return note.partition && note.partition == watch.ref_of(of);
}

// No targets stand for all nodes.
bool is_named(const std::vector<std::string>& targets, const Situation& situation,
              world::NodeIndex node) {
  if (targets.empty()) return true;
  Random none;
  const auto nodes = nodes_of(targets, situation, none);
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

bool is_in_state(const When& when, const note::GroupStateChanged& group) {
  const bool state = when.state == GroupWish::kAny ||
                     static_cast<int>(when.state) == static_cast<int>(group.state) + 1;
  return state && group.generation.value() >= when.generation.value() &&
         (!when.members || when.members->value() == group.members);
}

}  // namespace

bool is_state(const When& when) {
  return when.what == when_isr() || when.what == when_high_watermark() || when.what == when_group();
}

bool holds(const When& when, const Watch& watch) {
  if (when.what == when_group()) {
    const note::GroupStateChanged* group = watch.group(when.of);
    return group != nullptr && is_in_state(when, *group);
  }
  const auto named = parse_partition(when.of);
  const Watch::Partition* partition = named ? watch.find(named->topic, named->partition) : nullptr;
  if (partition == nullptr) return false;
  if (when.what == when_isr()) {
    return std::popcount(partition->isr.value()) == when.size.value();
  }
  return partition->high_watermark && partition->high_watermark->value() >= when.at_least.value();
}

NoteSubjects subjects_of(std::size_t note) {
  const Occurrence found = occurrence_of({}, empty_note(note));
  return {found.partition.has_value(), found.group.has_value(), found.transaction.has_value()};
}

Occurrence occurrence_of(world::NodeIndex node, const Note& note) {
  Occurrence out{.what = static_cast<int>(note.index()), .node = node};
  SubjectFinder finder{out};
  visit_note([&finder](const auto& one) { one.fields(finder); }, note);
  if (const auto* changed = note.get_if<note::TransactionChanged>()) {
    out.becomes = static_cast<TransactionWish>(static_cast<int>(changed->state) + 1);
  }
  return out;
}

std::optional<Occurrence> request_in(const world::EventView& event) {
  const auto* received = std::get_if<Received>(event.input);
  if (received == nullptr || opened_by_node(received->connection)) return std::nullopt;
  return Occurrence{.what = when_request(),
                    .api_key = protocol::carried_api_key(*received->frame.body),
                    .node = event.node,
                    .from = world::NodeIndex(event.origin.node)};
}

bool names_mark(std::string_view of, std::string_view mark) {
  return of == "any" || of == mark || of == mark.substr(0, mark.find(':'));
}

bool counts_for(const When& when, const Situation& situation, const Occurrence& occurrence) {
  if (when.what != occurrence.what) return false;
  if (when.what == when_request()) {
    if (protocol::find_api_key(when.of) != occurrence.api_key) return false;
  } else if (when.what == when_mark()) {
    if (!names_mark(when.of, occurrence.mark)) return false;
  } else if (!is_about(when.of, situation.watch, occurrence)) {
    return false;
  }
  if (when.becomes != TransactionWish::kAny && when.becomes != occurrence.becomes) return false;
  return is_named(when.on, situation, occurrence.node) &&
         is_named(when.from, situation, occurrence.from);
}

std::size_t Triggers::list_of(const When& when) {
  if (when.what == when_isr()) return note_index<note::PartitionCommitted>();
  if (when.what == when_high_watermark()) return note_index<note::HighWatermarkMoved>();
  if (when.what == when_group()) return note_index<note::GroupStateChanged>();
  if (when.what == when_request()) return kRequests;
  if (when.what == when_mark()) return kMarks;
  if (when.what == when_fault()) return kFaults;
  return static_cast<std::size_t>(when.what);
}

bool Triggers::arm(Key key, const When& when, const Watch& watch, std::uint64_t seen) {
  const bool is_true = is_state(when) && holds(when, watch);
  if (is_true) ++seen;
  if (seen >= static_cast<std::uint64_t>(when.nth.value())) return false;
  waiting_[list_of(when)].push_back({key, when, seen, is_true});
  return true;
}

void Triggers::disarm(Key key) {
  for (auto& list : waiting_) {
    std::erase_if(list, [key](const Waiting& waiting) { return waiting.key == key; });
  }
}

void Triggers::disarm_all() {
  for (auto& list : waiting_) list.clear();
}

NoteSet Triggers::interests() const {
  NoteSet kinds;
  for (std::size_t kind = 0; kind < kRequests; ++kind) {
    if (!waiting_[kind].empty()) kinds.add(kind);
  }
  return kinds;
}

template <class Counts>
void Triggers::count(std::size_t list, Counts&& counts, Fired& fired) {
  std::erase_if(waiting_[list], [&](Waiting& waiting) {
    const auto wanted = static_cast<std::uint64_t>(waiting.when.nth.value());
    if (!counts(waiting) || ++waiting.seen < wanted) return false;
    fired.push_back(waiting.key);
    return true;
  });
}

void Triggers::on_note(const Situation& situation, world::NodeIndex node, const Note& note,
                       Fired& fired) {
  if (waiting_[note.index()].empty()) return;
  const Occurrence occurrence = occurrence_of(node, note);
  const auto counts = [&](Waiting& waiting) {
    if (!is_state(waiting.when)) return counts_for(waiting.when, situation, occurrence);
    const bool is_true = holds(waiting.when, situation.watch);
    return !std::exchange(waiting.was_true, is_true) && is_true;
  };
  count(note.index(), counts, fired);
}

void Triggers::on_request(const Situation& situation, const Occurrence& request, Fired& fired) {
  const auto counts = [&](const Waiting& one) { return counts_for(one.when, situation, request); };
  count(kRequests, counts, fired);
}

void Triggers::on_marks(const Situation& situation, const world::EventView& event, Fired& fired) {
  for (const std::string_view mark : event.effects->marks) {
    const Occurrence reached{.what = when_mark(), .node = event.node, .mark = mark};
    const auto counts = [&](const Waiting& one) {
      return counts_for(one.when, situation, reached);
    };
    count(kMarks, counts, fired);
  }
}

void Triggers::on_faults(const std::function<std::uint64_t(const std::string&)>& count_of,
                         Fired& fired) {
  const auto reached = [&](const Waiting& one) {
    return count_of(one.when.of) >= static_cast<std::uint64_t>(one.when.fired.value());
  };
  count(kFaults, reached, fired);
}

std::optional<std::uint64_t> Triggers::seen(Key key) const {
  for (const auto& list : waiting_) {
    for (const Waiting& waiting : list) {
      if (waiting.key == key) return waiting.seen;
    }
  }
  return std::nullopt;
}

void Triggers::describe(StateVisitor& v) const {
  for (const auto& list : waiting_) {
    for (const Waiting& waiting : list) {
      visit(v, "fault", waiting.key);
      visit(v, "seen", waiting.seen);
    }
  }
}

}  // namespace logarium::scenario
