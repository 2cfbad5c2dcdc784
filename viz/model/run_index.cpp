#include "viz/model/run_index.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <list>

#include "engine/base/ensure.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_transaction.hpp"
#include "sim/playback/cursor.hpp"
#include "sim/playback/run_file_reader.hpp"
#include "viz/model/felt_lane.hpp"
#include "viz/model/flights.hpp"
#include "viz/model/scanned_source.hpp"
#include "viz/model/violations.hpp"

namespace logarium::viz {
namespace {

constexpr std::size_t kBlocksKept = 64;
constexpr std::size_t kSnapshotsKept = 8;

// The last few values by key.
template <class Key, class Value>
class Lately {
 public:
  explicit Lately(std::size_t most) : most_(most) {}
  [[nodiscard]] const Value* find(const Key& key) {
    for (auto at = list_.begin(); at != list_.end(); ++at) {
      if (at->first != key) continue;
      list_.splice(list_.begin(), list_, at);
      return &list_.front().second;
    }
    return nullptr;
  }
  void put(const Key& key, Value value) {
    list_.emplace_front(key, std::move(value));
    if (list_.size() > most_) list_.pop_back();
  }

 private:
  std::size_t most_;
  std::list<std::pair<Key, Value>> list_;
};

}  // namespace

struct RunIndex::State {
  State(std::shared_ptr<const trace::RunSource> run, std::shared_ptr<const trace::Summary> of_run)
      : source(std::move(run)), summary(std::move(of_run)), cursor(*source) {}

  std::shared_ptr<const trace::RunSource> source;
  std::shared_ptr<const trace::Summary> summary;
  std::string remark;
  bool knows_groups = true;
  plots::Series series;
  Story story;
  Labels labels;
  History history;
  Felt felt;
  std::vector<Notable> notables;
  std::array<std::vector<std::uint64_t>, kNotableKinds> by_kind;  // events, ascending
  std::optional<std::uint64_t> loss;  // what cost the first records of an explained loss
  trace::Cursor cursor;
  Lately<std::size_t, Block> blocks{kBlocksKept};
  Lately<std::uint64_t, SnapshotRef> snapshots{kSnapshotsKept};

  void read_story();
  [[nodiscard]] std::optional<Instant> ready_by_faults() const;
  [[nodiscard]] std::optional<Instant> find_ready() const;
  void find_notables();
  [[nodiscard]] std::uint64_t cause_of_loss(const LossCard& card) const;
  [[nodiscard]] Result<Block> block(std::size_t chunk);
};

RunIndex::RunIndex(std::unique_ptr<State> state) : state_(std::move(state)) {}
RunIndex::~RunIndex() = default;

// ---- opening ------------------------------------------------------------------------------------

Result<std::unique_ptr<RunIndex>> RunIndex::open(const std::string& path, RunClock::Prints prints) {
  Result<trace::RunFileReader> file = trace::RunFileReader::open(path);
  if (!file) return file.error();
  auto source = std::make_shared<trace::RunFileReader>(std::move(file).value());
  std::string remark;
  Result<std::shared_ptr<const trace::Summary>> summary = source->summary();
  if (!summary) {
    remark = summary.error().message + "; the file was read from beginning to end instead";
  } else if (summary.value() == nullptr) {
    const std::string lacks = trace::lacks_of(source->format());
    remark = lacks.empty() ? "the file has no complete index, and was read from beginning to end"
                           : lacks + "; it was read from beginning to end";
  }
  Result<std::unique_ptr<RunIndex>> out =
      make(source, summary ? summary.value() : nullptr, {}, prints);
  if (out) {
    out.value()->state_->remark = remark;
    out.value()->state_->knows_groups = source->format() >= trace::kFormatWithGroups;
  }
  return out;
}

Result<std::unique_ptr<RunIndex>> RunIndex::make(std::shared_ptr<const trace::RunSource> source,
                                                 std::shared_ptr<const trace::Summary> summary,
                                                 std::optional<Instant> ready,
                                                 RunClock::Prints prints) {
  if (summary == nullptr) {
    Result<std::shared_ptr<ScannedSource>> scanned = ScannedSource::scan(source);
    if (!scanned) return scanned.error();
    source = scanned.value();
    summary = scanned.value()->summary();
  }
  auto state = std::make_unique<State>(std::move(source), std::move(summary));
  state->read_story();
  const RunClock clock(ready ? ready : state->find_ready(), prints);
  state->labels.set_clock(clock);
  state->history = make_history(*state->summary, state->labels, state->story, clock.ready());
  state->felt = Felt::read(state->source->info().outcome);
  add_felt(state->felt, clock, state->history);
  state->series = plots::decode(state->source->info().plots).value_or(plots::Series{});
  state->find_notables();
  return std::unique_ptr<RunIndex>(new RunIndex(std::move(state)));
}

void RunIndex::State::read_story() {
  const trace::RunInfo& info = source->info();
  story = viz::read_story(info);
  std::vector<std::string> faults;
  for (const FaultWords& fault : story.faults) faults.push_back(fault.label);
  labels = Labels(info.nodes, info.topics, std::move(faults));
  for (const trace::Event& event : summary->highlights) {
    for (const Note& note : event.notes) {
      if (note.is<note::ControllerKnown>()) labels.set_zookeeper_mode();
    }
  }
  labels.name_settings(story.settings);
  labels.name_racks(story.racks);
  for (const std::string& group : story.groups) {
    labels.name_group(group);
    const auto configs = story.group_configs.find(group);
    const bool newer = configs != story.group_configs.end() &&
                       configs->second.contains("group.protocol") &&
                       configs->second.at("group.protocol") == "consumer";
    labels.describe_group(group, {newer, !story.dynamic_groups.contains(group)});
  }
  for (const auto& [name, kind] : story.clients) labels.name_clients(name, kind);
  for (const std::string& group : info.groups) labels.name_group(group);
  // A client that joins later has its own name for a transactional id.
  for (const trace::NodeInfo& node : info.nodes) labels.name_transactional_id(node.name);
  for (const std::string& id : story.transactional_ids) labels.name_transactional_id(id);
  for (const std::string& id : info.transactional_ids) labels.name_transactional_id(id);
  // Real clients have names that no scenario tells.
  if (story.real_clients || !info.groups.empty()) labels.keep_names_of_clients();
  for (const trace::Event& event : summary->highlights) {
    for (const Note& note : event.notes) {
      const auto* joined = note.get_if<note::MemberJoined>();
      if (joined != nullptr) labels.name_member(joined->member, event.node);
      const auto* changed = note.get_if<note::TransactionChanged>();
      if (changed != nullptr) labels.name_producer(changed->producer, changed->transaction);
    }
  }
}

// When the cluster was ready according to the first fault that was planned for an instant.
std::optional<Instant> RunIndex::State::ready_by_faults() const {
  for (const trace::Event& event : summary->highlights) {
    for (const Note& note : event.notes) {
      const auto* began = note.get_if<note::FaultBegan>();
      if (began == nullptr || began->fault < 0) continue;
      const auto number = static_cast<std::size_t>(began->fault);
      if (number >= story.faults.size() || !story.faults[number].at) continue;
      return event.time - *story.faults[number].at;
    }
  }
  return std::nullopt;
}

// The outcome is exact to the microsecond, and a fault that fired on time to the nanosecond: with
// the latter, "+5s" is the very event of a fault planned for 5 s.
std::optional<Instant> RunIndex::State::find_ready() const {
  const std::optional<Instant> by_faults = ready_by_faults();
  if (story.ready) {
    const bool on_time =
        by_faults && std::abs((*by_faults - *story.ready).ns) <= microseconds(1).ns;
    return on_time ? by_faults : story.ready;
  }
  if (by_faults) return by_faults;
  // A file that holds only the beginning of its run cannot be counted back from its end.
  const Duration simulated = story.simulated.value_or(Duration{});
  if (simulated.ns == 0 || simulated.ns > summary->end.ns) return std::nullopt;
  return summary->end - simulated;
}

// The election that put a replica without the records in charge; an unclean one before others.
std::uint64_t RunIndex::State::cause_of_loss(const LossCard& card) const {
  std::uint64_t clean = 0;
  for (const CauseLine& cause : card.causes) {
    const auto before = [](const trace::Event& one, std::uint64_t n) { return one.number < n; };
    const auto at = std::lower_bound(summary->highlights.begin(), summary->highlights.end(),
                                     cause.event, before);
    if (at == summary->highlights.end() || at->number != cause.event) continue;
    for (const Note& note : at->notes) {
      const auto* committed = note.get_if<note::PartitionCommitted>();
      if (committed == nullptr) continue;
      if (committed->election == note::ElectionKind::kUnclean) return cause.event;
      if (committed->election != note::ElectionKind::kKeep) clean = cause.event;
    }
  }
  return clean != 0 ? clean : card.event;
}

void RunIndex::State::find_notables() {
  notables = make_notables(*summary, labels);
  notables.insert(notables.end(), history.of_transactions.begin(), history.of_transactions.end());
  for (const GroupHistory& group : history.groups) {
    for (const run::Rebalance& one : group.rebalances.all()) {
      const GroupHistory::State* state = group.state_at(one.first);
      notables.push_back({NotableKind::kRebalance, one.first, one.began,
                          state == nullptr ? 0 : state->coordinator, std::nullopt,
                          fmt::format("{} rebalances: {}", group.name, reasons_of(one, labels))});
    }
  }
  const Result<ViolationsModel> verdict = make_violations(source->info(), labels.clock(), "", "");
  if (verdict) {
    for (const ViolationCard& card : verdict.value().cards) {
      if (card.event == 0 || card.event > source->info().events) continue;
      notables.push_back({NotableKind::kViolation, card.event, card.time, card.node, std::nullopt,
                          fmt::format("{} {}", card.id, card.name)});
    }
    if (!verdict.value().losses.empty()) {
      const std::uint64_t event = cause_of_loss(verdict.value().losses.front());
      if (event != 0 && event <= source->info().events) loss = event;
    }
  }
  std::stable_sort(notables.begin(), notables.end(),
                   [](const Notable& a, const Notable& b) { return a.event < b.event; });
  for (const Notable& one : notables) {
    by_kind[static_cast<std::size_t>(one.kind)].push_back(one.event);
  }
}

// ---- what it is ---------------------------------------------------------------------------------

const trace::RunInfo& RunIndex::info() const { return state_->source->info(); }
const Labels& RunIndex::labels() const { return state_->labels; }
const trace::Summary& RunIndex::summary() const { return *state_->summary; }
const std::string& RunIndex::remark() const { return state_->remark; }
const Story& RunIndex::story() const { return state_->story; }
std::optional<Instant> RunIndex::ready() const { return labels().clock().ready(); }
Instant RunIndex::end() const { return state_->summary->end; }
std::map<Uuid, int> RunIndex::min_isr(Instant time) const {
  const std::optional<Instant> ready = labels().clock().ready();
  const auto since_ready = ready ? std::optional(time - *ready) : std::nullopt;
  std::map<Uuid, int> out;
  for (const auto& [id, name] : labels().topics()) {
    out[id] = least_min_isr(state_->story, name, since_ready);
  }
  return out;
}
const std::vector<Notable>& RunIndex::notables() const { return state_->notables; }
bool RunIndex::knows_groups() const { return state_->knows_groups; }
const History& RunIndex::history() const { return state_->history; }
const plots::Series& RunIndex::series() const { return state_->series; }
const Felt& RunIndex::felt() const { return state_->felt; }
const trace::RunSource& RunIndex::source() const { return *state_->source; }

std::optional<std::uint64_t> RunIndex::next(std::uint64_t event, NotableSet kinds) const {
  std::optional<std::uint64_t> best;
  for (std::size_t i = 0; i < kNotableKinds; ++i) {
    if ((kinds >> i & 1) == 0) continue;
    const std::vector<std::uint64_t>& events = state_->by_kind[i];
    const auto at = std::upper_bound(events.begin(), events.end(), event);
    if (at != events.end() && (!best || *at < *best)) best = *at;
  }
  return best;
}

std::optional<std::uint64_t> RunIndex::previous(std::uint64_t event, NotableSet kinds) const {
  std::optional<std::uint64_t> best;
  for (std::size_t i = 0; i < kNotableKinds; ++i) {
    if ((kinds >> i & 1) == 0) continue;
    const std::vector<std::uint64_t>& events = state_->by_kind[i];
    const auto at = std::lower_bound(events.begin(), events.end(), event);
    if (at != events.begin() && (!best || *std::prev(at) > *best)) best = *std::prev(at);
  }
  return best;
}

std::uint64_t RunIndex::first_look() const {
  if (const auto violation = next(0, set_of(NotableKind::kViolation))) return *violation;
  return state_->loss.value_or(events());
}

// ---- events -------------------------------------------------------------------------------------

Result<RunIndex::Block> RunIndex::State::block(std::size_t chunk) {
  if (const Block* kept = blocks.find(chunk)) return *kept;
  Result<std::vector<trace::Event>> events = source->events(chunk);
  if (!events) return events.error();
  Block out = std::make_shared<const std::vector<trace::Event>>(std::move(events).value());
  blocks.put(chunk, out);
  return out;
}

Result<RunIndex::Block> RunIndex::block_of(std::uint64_t event) const {
  ENSURE(event >= 1 && event <= events());
  return state_->block(state_->source->chunk_of(event));
}

Result<trace::Event> RunIndex::event(std::uint64_t event) const {
  const Result<Block> block = block_of(event);
  if (!block) return block.error();
  const std::vector<trace::Event>& list = *block.value();
  return list[static_cast<std::size_t>(event - list.front().number)];
}

Result<Instant> RunIndex::time_of(std::uint64_t event) const {
  const Result<Block> block = block_of(event);
  if (!block) return block.error();
  const std::vector<trace::Event>& list = *block.value();
  return list[static_cast<std::size_t>(event - list.front().number)].time;
}

Result<std::uint64_t> RunIndex::event_at(Instant time) const {
  const trace::RunSource& source = *state_->source;
  if (source.chunks() == 0 || source.first_time(0) > time) return std::uint64_t{0};
  std::size_t low = 0;
  std::size_t high = source.chunks();  // the chunk wanted is in [low, high)
  while (high - low > 1) {
    const std::size_t middle = low + (high - low) / 2;
    (source.first_time(middle) <= time ? low : high) = middle;
  }
  const Result<Block> block = state_->block(low);
  if (!block) return block.error();
  const auto after =
      std::upper_bound(block.value()->begin(), block.value()->end(), time,
                       [](Instant wanted, const trace::Event& one) { return wanted < one.time; });
  return std::prev(after)->number;
}

Result<SnapshotRef> RunIndex::at(std::uint64_t event) const {
  ENSURE(event <= events());
  if (const SnapshotRef* kept = state_->snapshots.find(event)) return *kept;
  if (const Result<> there = state_->cursor.seek(event); !there) return there.error();
  auto out = std::make_shared<Snapshot>();
  out->event = event;
  out->view = state_->cursor.view();
  // A run that goes on may have been quiet since.
  if (event == events()) out->view.pass(end());
  out->time = out->view.time();
  if (const trace::Event* one = state_->cursor.event()) out->at = *one;
  Result<std::vector<Flight>> flights = flights_at(*this, event, out->time);
  if (!flights) return flights.error();
  out->under_way = std::move(flights).value();
  SnapshotRef shared = std::move(out);
  state_->snapshots.put(event, shared);
  return shared;
}

// ---- ways through the run -----------------------------------------------------------------------

Result<std::uint64_t> RunIndex::step_at_node(std::uint64_t event, std::uint32_t node,
                                             bool forward) const {
  static constexpr std::uint64_t kLookMax = 200'000;
  for (std::uint64_t i = 1; i <= kLookMax; ++i) {
    if (forward ? event + i > events() : event <= i) break;
    const std::uint64_t other = forward ? event + i : event - i;
    const Result<Block> block = block_of(other);
    if (!block) return block.error();
    const std::vector<trace::Event>& list = *block.value();
    if (list[static_cast<std::size_t>(other - list.front().number)].node == node) return other;
  }
  return std::uint64_t{0};
}

Result<std::uint64_t> RunIndex::sending_of(std::uint64_t event) const {
  const Result<trace::Event> one = this->event(event);
  if (!one) return one.error();
  return one.value().input.sent;
}

Result<std::uint64_t> RunIndex::receiving_of(std::uint64_t event) const {
  static constexpr std::uint64_t kLookMax = 50'000;
  for (std::uint64_t other = event + 1; other <= std::min(events(), event + kLookMax);) {
    const Result<Block> block = block_of(other);
    if (!block) return block.error();
    for (const trace::Event& one : *block.value()) {
      if (one.number > event && one.input.sent == event) return one.number;
    }
    other = block.value()->back().number + 1;
  }
  return std::uint64_t{0};
}

}  // namespace logarium::viz
