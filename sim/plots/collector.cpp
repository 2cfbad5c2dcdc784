#include "sim/plots/collector.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/printable.hpp"
#include "sim/outcome/happenings.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/process.hpp"

namespace logarium::plots {
namespace {

// A sample costs as much as there are partitions and readers. Only the lag needs more than one for
// each interval.
constexpr Duration kSampleMin = milliseconds(125);
constexpr std::int64_t kSamplesPerInterval = 4;

// The heal does not undo everything: members that have left stay away, and a heal of the quorum
// leaves other servers down or paused.
bool outlasts_heal(const scenario::Realised& fired, const run::Run& run) {
  const scenario::Action& action = run.plan().model.faults[fired.fault].action;
  if (action.descriptor().layer == scenario::Descriptor::Layer::kAdmin) return true;
  return std::ranges::any_of(fired.nodes, [&](world::NodeIndex node) {
    if (action.as<scenario::faults::Pause>() != nullptr) return run.world().paused(node);
    return action.descriptor().span == scenario::Descriptor::Span::kDowntime &&
           run.world().state(node) != world::ProcessState::kUp;
  });
}

}  // namespace

void Collector::Bin::add(const Bin& later) {
  latencies.add(later.latencies);
  for (const auto sum :
       {&Interval::delivered, &Interval::leader_elections, &Interval::controller_elections}) {
    figures.*sum += later.figures.*sum;
  }
  for (const auto most : {&Interval::lag, &Interval::under_replicated, &Interval::offline}) {
    figures.*most = std::max(figures.*most, later.figures.*most);
  }
}

Collector::Collector(run::Run& run) : run_(run) { run.add_observer(*this); }

void Collector::on_event(const world::EventView& event) {
  if (event.broken) return;
  if (!ready_ && run_.driver().ready_at()) {
    ready_ = run_.driver().ready_at();
    next_sample_ = *ready_;
    bins_.push_back(empty_bin());
  }
  if (ready_ && event.time >= next_sample_) sample(event.time);
  const checkers::ClusterState& state = run_.suite().state();
  bool changed = false;
  for (const Note& note : event.effects->notes) {
    if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
      const checkers::PartitionState* partition = state.find(committed->partition);
      if (partition != nullptr) follow(*partition);
      changed = true;
    } else if (const auto* deleted = note.get_if<note::TopicDeleted>()) {
      for (const checkers::PartitionState& partition : state.partitions()) {
        if (partition.ref.topic == deleted->topic) follow(partition);
      }
    } else if (ready_ && note.is<note::ControllerActive>()) {
      ++bins_.back().figures.controller_elections;
    } else if (ready_ && (note.is<note::ProcessStarted>() || note.is<note::ProcessEnded>() ||
                          note.is<note::FaultEnded>())) {
      end_downtimes(event);
    }
  }
  if (ready_ && changed) bins_.back().add(empty_bin());
}

void Collector::follow(const checkers::PartitionState& state) {
  if (partitions_.size() <= state.index) partitions_.resize(state.index + 1);
  const bool whole = std::popcount(state.isr.value()) >= std::ssize(state.replicas);
  const Partition now{state.leader, true, !state.deleted && state.leader && !whole,
                      !state.deleted && !state.leader};
  const Partition before = std::exchange(partitions_[state.index], now);
  under_replicated_ += int{now.under_replicated} - int{before.under_replicated};
  offline_ += int{now.offline} - int{before.offline};
  if (ready_ && before.known && now.leader && now.leader != before.leader)
    ++bins_.back().figures.leader_elections;
}

void Collector::end_downtimes(const world::EventView& event) {
  const bool starts = std::ranges::any_of(
      event.effects->notes, [](const Note& note) { return note.is<note::ProcessStarted>(); });
  const std::vector<scenario::Realised>& all = run_.driver().realised();
  for (std::size_t i = 0; i < all.size() && ended_.size() < Series::kFaultsMax; ++i) {
    const scenario::Action& action = run_.plan().model.faults[all[i].fault].action;
    const auto is_over = [&](world::NodeIndex node) {
      if (action.as<scenario::faults::Pause>() != nullptr) return !run_.world().paused(node);
      return starts && action.descriptor().span == scenario::Descriptor::Span::kDowntime &&
             run_.world().state(node) == world::ProcessState::kUp;
    };
    if (std::ranges::count(all[i].nodes, event.node) > 0 &&
        std::ranges::all_of(all[i].nodes, is_over))
      ended_.try_emplace(i, event.time - *ready_);
  }
}

void Collector::end_spent(Instant now) {
  const scenario::Driver& driver = run_.driver();
  for (std::size_t i = 0; i < std::min<std::size_t>(driver.realised().size(), Series::kFaultsMax);
       ++i) {
    const scenario::Realised& fired = driver.realised()[i];
    if (fired.lasted || driver.healed_at() || ended_.contains(i)) continue;
    const auto* some =
        run_.plan().model.faults[fired.fault].action.as<scenario::faults::MessageSelection>();
    if (some != nullptr && some->hits_max() && !driver.progress(run_.world(), fired.fault).on)
      ended_.emplace(i, now - *ready_);
  }
}

Collector::Bin Collector::empty_bin() const {
  Bin bin;
  bin.figures.under_replicated = under_replicated_;
  bin.figures.offline = offline_;
  return bin;
}

Collector::Totals Collector::totals() const {
  Totals out;
  for (const history::Writer& writer : run_.history().writers()) out.latencies.add(writer.latency);
  for (const auto& [ref, partition] : run_.history().partitions()) {
    for (const auto& [reader, reading] : partition.readings) {
      for (const auto& [client, records] : reading.consumed) out.delivered += records;
      // A reader without a position may yet start at the end.
      if (reading.wanted && reading.start)
        out.lag += std::max<std::int64_t>(partition.end - reading.next, 0);
    }
  }
  return out;
}

void Collector::add_since_sample(const Totals& now, Bin& bin) const {
  Bin more;
  more.latencies = now.latencies.since(sampled_.latencies);
  more.figures.delivered = now.delivered - sampled_.delivered;
  more.figures.lag = now.lag;
  bin.add(more);
}

void Collector::sample(Instant now) {
  end_spent(now);
  Totals totals_now = totals();
  add_since_sample(totals_now, bins_.back());
  sampled_ = std::move(totals_now);
  const Duration elapsed = now - *ready_;
  while (elapsed >= step_ * std::ssize(bins_)) {
    if (bins_.size() == Series::kIntervalsMax) {
      std::vector<Bin> halved;
      for (std::size_t i = 0; i < bins_.size(); i += 2)
        halved.emplace_back(std::move(bins_[i])).add(bins_[i + 1]);
      bins_ = std::move(halved);
      step_ = step_ * 2;
    }
    bins_.push_back(empty_bin());
    bins_.back().figures.lag = sampled_.lag;
  }
  const Duration period = std::max(kSampleMin, step_ / kSamplesPerInterval);
  next_sample_ = *ready_ + period * (elapsed.ns / period.ns + 1);
}

void Collector::add_faults(Series& series) const {
  const scenario::Driver& driver = run_.driver();
  const Duration healed = driver.healed_at() ? *driver.healed_at() - series.ready : series.length;
  for (std::size_t index = 0; index < driver.realised().size(); ++index) {
    const scenario::Realised& fired = driver.realised()[index];
    const scenario::Descriptor& kind = run_.plan().model.faults[fired.fault].action.descriptor();
    // An end shows in the length of what it ended.
    if (kind.layer == scenario::Descriptor::Layer::kSchedule) continue;
    if (series.faults.size() == Series::kFaultsMax) {
      ++series.faults_left_out;
      continue;
    }
    Duration to = fired.at;
    if (kind.can_last()) {
      to = fired.lasted                 ? fired.at + *fired.lasted
           : outlasts_heal(fired, run_) ? series.length
                                        : healed;
    }
    if (const auto up = ended_.find(index); up != ended_.end()) to = up->second;
    series.faults.push_back({fired.at, to, printable(run::fault_text(fired, run_))});
  }
}

Series Collector::series() const {
  Series out;
  if (!ready_ || run_.world().now() == *ready_) return out;
  out.ready = *ready_;
  out.step = step_;
  out.length = run_.world().now() - *ready_;
  std::vector<Bin> bins = bins_;
  add_since_sample(totals(), bins.back());
  // The rates of a very short interval would be noise.
  if (bins.size() > 1 && out.length - out.begin_of(bins.size() - 1) < step_ / 2) {
    bins[bins.size() - 2].add(bins.back());
    bins.pop_back();
  }
  for (const Bin& bin : bins) {
    Interval& interval = out.intervals.emplace_back(bin.figures);
    interval.acknowledged = static_cast<std::int64_t>(bin.latencies.count());
    for (std::int64_t* records : {&interval.acknowledged, &interval.delivered, &interval.lag}) {
      *records *= run_.plan().model.sample;
    }
    interval.p50_ns = bin.latencies.percentile(50).ns;
    interval.p99_ns = bin.latencies.percentile(99).ns;
  }
  add_faults(out);
  return out;
}

}  // namespace logarium::plots
