#include "viz/app/shown_maker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/scenario/library.hpp"
#include "viz/panels/rows.hpp"
#include "viz/panels/timeline_geometry.hpp"

namespace logarium::viz {
namespace {

// The partition that panels show: the pinned one, the selected one, the one of the event that was
// jumped to, else the one most in trouble.
std::optional<PartitionRef> partition_of(const UiState& state, const TopicsModel& topics) {
  if (state.pinned) return state.pinned;
  if (state.selection.partition) return state.selection.partition;
  if (state.partition) return state.partition;
  if (topics.rows.empty()) return std::nullopt;
  return topics.rows.front().ref;
}

// The command that shows this instant, partition and filter again; empty for a run without a file.
std::string command_for(const std::string& run_path, const UiState& state, const RunIndex& index) {
  if (run_path.empty()) return "";
  std::string out = fmt::format("{} view {} --at {}", scenario::program_command(),
                                scenario::shell_word(run_path), state.event);
  const auto partition = state.pinned ? state.pinned : state.selection.partition;
  const auto shown = partition ? partition : state.partition;
  if (shown) out += " --partition " + index.labels().partition(*shown);
  if (!state.filter.empty()) out += " --filter " + scenario::shell_word(state.filter);
  if (state.preset == Preset::kReplication) out += " --preset replication";
  if (state.preset == Preset::kGroups) out += " --preset groups";
  if (shows_zookeeper(state)) out += " --preset zookeeper";
  return out;
}

}  // namespace

template <class Key>
bool ShownMaker::renew(std::optional<Key>& last, Key now) {
  if (last == now) return false;
  last = std::move(now);
  ++made_;
  return true;
}

template <class T>
bool ShownMaker::take(Result<T> result, T& into) {
  if (!result) {
    shown_.run.trouble = result.error().message;
    return false;
  }
  into = std::move(result.value());
  return true;
}

void ShownMaker::make(const Session& session, const UiState& state, const Layout& layout,
                      float scale) {
  if (session.index() != index_) {
    index_ = session.index();
    ++number_;
  }
  shown_.labels = &index_->labels();
  make_run(session, state);
  make_sites_of(session, state);
  make_instant(*index_, state);
  if (snapshot_ == nullptr) return;
  make_partition(*index_, state);
  make_groups_of(*index_, state);
  make_zookeeper(*index_, state);
  make_record(*index_, state);
  make_lanes(*index_, state, layout, scale);
  make_filter(*index_, state);
  make_timeline_of(*index_, state, layout, scale);
  make_events_of(*index_, state, layout, scale);
  make_hover(*index_, state);
  make_range_of(*index_, state);
  make_metrics_of(*index_, state, layout);
  shown_.violations.here = command_for(session.run_path(), state, *index_);
}

void ShownMaker::make_run(const Session& session, const UiState& state) {
  static_cast<void>(state);
  const bool over = session.over();
  const std::string trouble = session.trouble();
  if (!renew(run_key_, std::make_tuple(number_, over, trouble))) return;
  const trace::RunInfo& info = index_->info();
  shown_.run.name = info.scenario_name;
  shown_.run.story = index_->story().text;
  shown_.run.seed = info.seed;
  shown_.run.verdict = over ? info.verdict : "";
  shown_.run.live = session.live();
  shown_.run.over = over;
  shown_.run.judged = session.judged();
  shown_.run.trouble = trouble;
  if (take(make_violations(info, index_->labels().clock(), session.scenario_path(),
                           session.run_path()),
           shown_.violations)) {
    shown_.violations.remark = index_->remark();
    if (!session.judged()) shown_.violations.headline = "a running cluster gets no verdict";
    shown_.run.failed = !shown_.violations.cards.empty() || !shown_.violations.losses.empty();
    tell_felt();
    if (session.sites() != nullptr)
      shown_.violations.headline.insert(0, "of " + info.scenario_name + " alone: ");
  }
}

void ShownMaker::make_sites_of(const Session& session, const UiState& state) {
  if (session.sites() == nullptr || !renew(sites_key_, std::tuple(state.site, state.time))) return;
  take(make_sites(*session.sites(), state.site, state.time), shown_.sites);
}

// A run may pass although nobody could write for a while.
void ShownMaker::tell_felt() {
  const std::optional<LongestFelt> longest = longest_without_writes(index_->felt());
  if (!longest || shown_.violations.verdict != "pass") return;
  // The report cuts its times to the microsecond.
  const Result<std::uint64_t> event = index_->event_at(longest->stretch.from + microseconds(1));
  if (!event) return;
  shown_.violations.felt = words_of(*longest);
  shown_.violations.felt_event = event.value();
}

void ShownMaker::make_instant(const RunIndex& index, const UiState& state) {
  const std::uint64_t event = std::min(state.event, index.events());
  if (!renew(instant_key_, InstantKey{number_, event})) return;
  if (!take(index.at(event), snapshot_)) return;
  shown_.cluster =
      make_cluster(snapshot_->view, index.labels(), snapshot_->under_way, index.felt());
  shown_.topics = make_topics(snapshot_->view, index.labels(),
                              index.min_isr(snapshot_->view.time()), index.felt());
}

void ShownMaker::make_partition(const RunIndex& index, const UiState& state) {
  const std::optional<PartitionRef> partition = partition_of(state, shown_.topics);
  if (!renew(partition_key_, PartitionKey{number_, snapshot_->event, partition})) return;
  shown_.partition = partition;
  shown_.replicas =
      partition ? make_replicas(snapshot_->view, index.labels(), *partition) : std::nullopt;
}

void ShownMaker::make_groups_of(const RunIndex& index, const UiState& state) {
  const std::optional<PartitionRef> selected = state.selection.partition;
  if (!renew(groups_key_, GroupsKey{number_, snapshot_->event, state.group, selected})) return;
  shown_.groups = make_groups(index, *snapshot_, state.group, selected);
}

void ShownMaker::make_zookeeper(const RunIndex& index, const UiState& state) {
  if (!shows_zookeeper(state)) return;
  if (shown_.zookeeper.replaying) zookeeper_key_.reset();
  const std::optional<std::uint32_t> node = state.selection.node;
  if (!renew(zookeeper_key_, std::make_tuple(number_, snapshot_->event, node))) return;
  shown_.zookeeper = zookeeper_.read(index, *snapshot_, {node, replay_events_max_});
}

ZooKeeperModel ShownMaker::zookeeper(const UiState& state) const {
  if (snapshot_ == nullptr) return {};
  return zookeeper_.read(*index_, *snapshot_, {state.selection.node});
}

// Only of the shown partition, and of a batch that was sent only where it is written soon.
void ShownMaker::make_record(const RunIndex& index, const UiState& state) {
  constexpr std::uint64_t kSoon = 2'000;
  const std::optional<PartitionRef>& partition = shown_.partition;
  if (!renew(record_key_, std::make_tuple(number_, snapshot_->event, partition, state.selection))) {
    return;
  }
  shown_.record.reset();
  if (!partition) return;
  if (state.selection.offset && state.selection.partition.value_or(*partition) == *partition) {
    shown_.record = RecordRef{*partition, *state.selection.offset};
    return;
  }
  std::optional<RecordRef> told;
  if (take(record_of(index, snapshot_->event, partition, kSoon), told) && told &&
      told->partition == *partition) {
    shown_.record = told;
  }
}

void ShownMaker::make_lanes(const RunIndex& index, const UiState& state, const Layout& layout,
                            float scale) {
  const bool large = state.preset == Preset::kReplication;
  std::size_t fitting = 0;
  const std::size_t replicas = shown_.replicas ? shown_.replicas->lanes.size() : 3;
  if (large) {
    const float row = topics_row_height(state, scale, replicas);
    fitting = static_cast<std::size_t>(layout.of(PanelId::kTopics).height() / row) + 1;
  }
  const auto rows = static_cast<std::int64_t>(shown_.topics.rows.size());
  const std::int64_t first = std::clamp<std::int64_t>(
      state.scroll_topics, 0,
      std::max<std::int64_t>(0, rows - static_cast<std::int64_t>(fitting) + 1));
  if (!renew(lanes_key_, LanesKey{number_, snapshot_->event, large, first, fitting})) return;
  shown_.lanes.clear();
  for (std::size_t i = 0; i < fitting; ++i) {
    const auto row = static_cast<std::size_t>(first) + i;
    if (row >= shown_.topics.rows.size()) break;
    auto model = make_replicas(snapshot_->view, index.labels(), shown_.topics.rows[row].ref);
    shown_.lanes.push_back(model ? std::move(*model) : ReplicasModel{});
  }
}

void ShownMaker::make_filter(const RunIndex& index, const UiState& state) {
  if (!renew(filter_key_, std::make_tuple(number_, state.filter, state.filtering))) return;
  Filter::Parsed parsed = state.filtering ? Filter::parse_typed(state.filter, index.labels())
                                          : Filter::parse(state.filter, index.labels());
  shown_.filter_error = std::move(parsed.error);
  take(follow_records(parsed.filter, index, trails_), filter_);
  shown_.followed.reset();
  if (trails_.size() == 1) {
    const RecordTrail& trail = trails_.begin()->second;
    shown_.followed = Followed{trail.record(), trail.events()};
  }
  matches_.reset();
  // While it is typed, or the run grows, counting would come too often.
  if (!state.filtering && shown_.run.over && !filter_.everything()) {
    take(count_matches(index, filter_), matches_);
  }
}

void ShownMaker::make_timeline_of(const RunIndex& index, const UiState& state, const Layout& layout,
                                  float scale) {
  const TimelineGeometry at =
      timeline_geometry(layout.of(PanelId::kTimeline), scale, state, nullptr);
  TimelineKey key{number_,          snapshot_->event,   filter_.text(),     state.window,
                  at.lanes.width(), state.pinned_lanes, state.hidden_lanes, state.bookmarks,
                  shown_.partition, state.folded,       state.plots};
  if (renew(timeline_key_, std::move(key))) make_timeline_for(index, state, at);
  shown_.lanes_fit =
      timeline_geometry(layout.of(PanelId::kTimeline), scale, state, &shown_.timeline).lanes_shown;
}

void ShownMaker::make_timeline_for(const RunIndex& index, const UiState& state,
                                   const TimelineGeometry& at) {
  TimelineRequest request;
  request.window = state.window;
  request.width = at.lanes.width();
  request.cursor = snapshot_->event;
  request.pinned = state.pinned_lanes;
  request.hidden = state.hidden_lanes;
  request.fold_controllers = state.folded;
  request.plots = state.plots;
  request.bookmarks = state.bookmarks;
  if (shown_.partition) request.partitions = {*shown_.partition};
  request.minimap_width = static_cast<std::size_t>(std::max(1.0F, at.minimap.width()));
  take(make_timeline(index, filter_, request), shown_.timeline);
}

void ShownMaker::make_events_of(const RunIndex& index, const UiState& state, const Layout& layout,
                                float scale) {
  const std::size_t rows = event_rows_in(layout.of(PanelId::kEvents), scale);
  if (renew(events_key_, EventsKey{number_, snapshot_->event, filter_.text(), rows,
                                   matches_.has_value(), state.routine})) {
    EventsRequest request;
    request.matches = matches_;
    request.anchor = snapshot_->event;
    request.before = request.after = rows;
    if (!state.routine) request.without = kRoutine;
    take(make_events(index, filter_, request), shown_.events);
  }
  if (!renew(detail_key_, InstantKey{number_, snapshot_->event})) return;
  shown_.detail.reset();
  if (snapshot_->event == 0) return;
  EventDetail detail;
  if (take(make_event_detail(index, snapshot_->event), detail)) shown_.detail = std::move(detail);
  static_cast<void>(state);
}

void ShownMaker::make_hover(const RunIndex& index, const UiState& state) {
  shown_.hover_at.reset();
  if (!state.hover.event || *state.hover.event > index.events()) {
    shown_.hover_row.reset();
    return;
  }
  if (*state.hover.event > 0 &&
      (!shown_.hover_row || shown_.hover_row->event != *state.hover.event)) {
    const Result<trace::Event> event = index.event(*state.hover.event);
    shown_.hover_row = event ? std::optional(make_row(index, event.value())) : std::nullopt;
  }
  shown_.hover_at = static_cast<std::int64_t>(*state.hover.event);
  if (state.window.axis == TimeAxis::kEvents) return;
  const Result<Instant> time =
      *state.hover.event == 0 ? Result<Instant>(Instant{0}) : index.time_of(*state.hover.event);
  shown_.hover_at = time ? std::optional(time.value().ns) : std::nullopt;
}

void ShownMaker::make_range_of(const RunIndex& index, const UiState& state) {
  if (!state.range) {
    shown_.range.reset();
    range_key_.reset();
    return;
  }
  const EventRange range = in_order(state.range->between);
  if (!renew(range_key_, std::make_tuple(number_, range.from.event, range.to.event))) return;
  RangeModel model;
  if (take(make_range(index, range), model)) shown_.range = std::move(model);
}

void ShownMaker::make_metrics_of(const RunIndex& index, const UiState& state,
                                 const Layout& layout) {
  // The bookmark before the instant is what it is compared with; without one, the start.
  const auto after =
      std::upper_bound(state.bookmarks.begin(), state.bookmarks.end(), snapshot_->event);
  std::uint64_t was =
      after == state.bookmarks.begin() ? 0 : std::min(*std::prev(after), index.events());
  std::uint64_t now = snapshot_->event;
  // A chosen range is looked at from end to end instead.
  const bool ranged = state.range.has_value();
  if (ranged) {
    const EventRange range = in_order(state.range->between);
    was = std::min(range.from.event, index.events());
    now = std::min(range.to.event, index.events());
  }
  const auto width =
      static_cast<std::size_t>(std::max(1.0F, layout.of(PanelId::kMetrics).width() - 16.0F));
  if (!renew(metrics_key_,
             MetricsKey{number_, was, now, ranged, state.window, width, state.metric})) {
    return;
  }
  SnapshotRef before;
  SnapshotRef after_it = snapshot_;
  if (!take(index.at(was), before)) return;
  if (ranged && !take(index.at(now), after_it)) return;
  MetricsRequest request;
  request.range = ranged;
  request.window = state.window;
  request.width = width;
  const std::vector<std::string> names = metric_names();
  if (state.metric > 0 && state.metric < names.size()) request.plots = {names[state.metric]};
  shown_.metrics = make_metrics(index, *before, *after_it, request);
}

}  // namespace logarium::viz
