#include "sim/scenario/triggers.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/state_visitor.hpp"

namespace logarium::scenario {
namespace {

// Which notes a `when` looks at.
std::size_t note_of(const When& when) {
  if (when.what == when_isr()) return note_index<note::PartitionCommitted>();
  if (when.what == when_high_watermark()) return note_index<note::HighWatermarkMoved>();
  if (when.what == when_group()) return note_index<note::GroupStateChanged>();
  return static_cast<std::size_t>(when.what);
}

struct SubjectFinder {
  std::optional<PartitionRef> partition;
  std::optional<GroupRef> group;
  std::optional<TransactionRef> transaction;
  template <class T>
  void operator()(std::string_view, const T& value) {
    if constexpr (std::is_same_v<T, PartitionRef>) partition = value;
    if constexpr (std::is_same_v<T, GroupRef>) group = value;
    if constexpr (std::is_same_v<T, TransactionRef>) transaction = value;
  }
};

// "any", or what the note says is about the partition, the group or the transactional id.
bool is_about(const std::string& of, const Watch& watch, const Note& note) {
  if (of == "any") return true;
  SubjectFinder finder;
  std::visit([&finder](const auto& one) { one.fields(finder); }, note);
  if (finder.group && *finder.group == group_ref(of)) return true;
  if (finder.transaction == transaction_ref(of)) return true;
  const auto named = parse_partition(of);
  const auto topic = named ? watch.topic_id(named->topic) : std::nullopt;
  return topic && finder.partition == PartitionRef{*topic, PartitionIndex(named->partition)};
}

bool is_in_state(const When& when, const note::GroupStateChanged& group) {
  const bool state = when.state == GroupWish::kAny ||
                     static_cast<int>(when.state) == static_cast<int>(group.state) + 1;
  return state && group.generation.value() >= when.generation.value() &&
         (!when.members || when.members->value() == group.members);
}

template <std::size_t... kIndex>
NoteSubjects find_subjects(std::size_t note, std::index_sequence<kIndex...>) {
  SubjectFinder finder;
  const auto look = [&finder](const auto& one) { one.fields(finder); };
  static_cast<void>(
      ((note == kIndex ? (look(std::variant_alternative_t<kIndex, Note>{}), true) : false) || ...));
  return {finder.partition.has_value(), finder.group.has_value(), finder.transaction.has_value()};
}

bool isr_has_size(const When& when, const Watch& watch) {
  const auto named = parse_partition(when.of);
  const Watch::Partition* partition = named ? watch.find(named->topic, named->partition) : nullptr;
  return partition != nullptr &&
         static_cast<std::int64_t>(partition->isr.size()) == when.size.value();
}

}  // namespace

NoteSubjects subjects_of(std::size_t note) {
  return find_subjects(note, std::make_index_sequence<std::variant_size_v<Note>>{});
}

void Triggers::arm(const Plan& plan, const Watch& watch) {
  disarm_all();
  for (std::size_t i = 0; i < plan.model.faults.size(); ++i) {
    const auto& when = plan.model.faults[i].when;
    if (!when) continue;
    Waiting waiting{i, 0, false};
    if (when->what == when_isr() && isr_has_size(*when, watch)) {
      waiting.was_true = true;
      if (++waiting.seen == static_cast<std::uint64_t>(when->nth.value())) {
        at_once_.push_back(i);
        continue;
      }
    }
    waiting_[note_of(*when)].push_back(waiting);
  }
}

NoteSet Triggers::interests() const {
  NoteSet kinds;
  for (std::size_t kind = 0; kind < waiting_.size(); ++kind) {
    if (!waiting_[kind].empty()) kinds.add(kind);
  }
  return kinds;
}

void Triggers::disarm_all() {
  for (auto& list : waiting_) list.clear();
  at_once_.clear();
}

std::vector<std::size_t> Triggers::take_true_at_once() { return std::exchange(at_once_, {}); }

bool Triggers::matches(const When& when, const Situation& situation, world::NodeIndex node,
                       const Note& note, bool& was_true) {
  if (when.what == when_isr()) {
    const bool is_true = isr_has_size(when, situation.watch);
    return !std::exchange(was_true, is_true) && is_true;
  }
  if (!is_about(when.of, situation.watch, note)) return false;
  if (when.what == when_high_watermark()) {
    const auto& moved = std::get<note::HighWatermarkMoved>(note);
    const bool is_true =
        moved.role == note::Role::kLeader && moved.high_watermark.value() >= when.at_least.value();
    return is_true && !std::exchange(was_true, is_true);
  }
  if (when.what == when_group()) {
    const bool is_true = is_in_state(when, std::get<note::GroupStateChanged>(note));
    return !std::exchange(was_true, is_true) && is_true;
  }
  if (when.becomes != TransactionWish::kAny) {
    const note::TransactionState state = std::get<note::TransactionChanged>(note).state;
    if (static_cast<int>(when.becomes) != static_cast<int>(state) + 1) return false;
  }
  if (when.on.empty()) return true;
  Random none;
  const auto nodes = nodes_of(when.on, situation, none);
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

void Triggers::on_note(const Plan& plan, const Situation& situation, world::NodeIndex node,
                       const Note& note, std::vector<std::size_t>& fired) {
  std::vector<Waiting>& list = waiting_[note.index()];
  for (std::size_t i = 0; i < list.size();) {
    Waiting& waiting = list[i];
    const When& when = *plan.model.faults[waiting.fault].when;
    const bool counts = matches(when, situation, node, note, waiting.was_true);
    if (counts && ++waiting.seen >= static_cast<std::uint64_t>(when.nth.value())) {
      fired.push_back(waiting.fault);
      list.erase(list.begin() + static_cast<std::ptrdiff_t>(i));
    } else {
      ++i;
    }
  }
}

void Triggers::describe(StateVisitor& v) const {
  for (const auto& list : waiting_) {
    for (const Waiting& waiting : list) {
      visit(v, "fault", waiting.fault);
      visit(v, "seen", waiting.seen);
    }
  }
}

}  // namespace logarium::scenario
