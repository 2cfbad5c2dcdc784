#include "viz/model/replicas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/base/note_list.hpp"
#include "engine/base/note_values.hpp"
#include "sim/observers/note_word.hpp"
#include "viz/model/flight.hpp"

namespace logarium::viz {
namespace {

std::string role_of(const ReplicaLane& lane, const trace::NodeView& node, const Labels& labels) {
  if (lane.down) return "down";
  if (lane.leads) return "leader";
  if (lane.in_isr) return node.fenced ? "in sync, " + labels.fenced() : "in sync";
  return node.fenced ? labels.fenced() : "out of sync";
}

// The leader of the latest epoch that has had one, while it still leads.
std::optional<std::uint32_t> quorum_leader_of(const trace::View& view) {
  const trace::QuorumView* latest = nullptr;
  for (const trace::NodeView& node : view.nodes()) {
    if (!node.quorum || !node.quorum->leader) continue;
    if (latest == nullptr || latest->epoch < node.quorum->epoch) latest = &*node.quorum;
  }
  const auto leader = latest == nullptr ? std::nullopt : view.server(*latest->leader);
  if (!leader) return std::nullopt;
  const auto& own = view.nodes()[*leader].quorum;
  return own && own->role == note::QuorumRole::kLeader ? leader : std::nullopt;
}

// The metadata log has no ISR and no fencing: its replicas have their roles in the KRaft quorum.
void fill_quorum_role(ReplicaLane& lane, const trace::View& view) {
  using Role = note::QuorumRole;
  const auto& quorum = view.nodes()[lane.node].quorum;
  const Role role = quorum ? quorum->role : Role::kUnattached;
  lane.leads = quorum_leader_of(view) == lane.node;
  lane.in_isr = lane.leads || role == Role::kFollower || role == Role::kObserver;
  lane.role = role == Role::kLeader && !lane.leads
                  ? "deposed"
                  : run::word_of(note::QuorumRoleChanged{role, {}, {}}, "role");
}

std::string quorum_headline(const trace::View& view, const Labels& labels) {
  const auto leader = quorum_leader_of(view);
  if (!leader) return "no leader";
  return fmt::format("leader {}, quorum epoch {}", labels.brief(*leader),
                     view.nodes()[*leader].quorum->epoch.value());
}

// Cuts [from, to) at the borders of epochs, of the high watermark and of where it diverges.
std::vector<RecordSpan> spans_of(const trace::LogView& log, Offset committed,
                                 const std::optional<trace::Divergence>& divergence) {
  std::vector<RecordSpan> out;
  for (std::size_t i = 0; i < log.epochs.size(); ++i) {
    const Offset end = i + 1 < log.epochs.size() ? log.epochs[i + 1].start : log.log_end;
    Offset at = std::max(log.epochs[i].start, log.log_start);
    while (at < end) {
      RecordSpan span{at, end, log.epochs[i].epoch, RecordState::kUncommitted};
      if (divergence && at >= divergence->from) {
        span.state = RecordState::kDiverging;
      } else {
        if (at < committed) span.state = RecordState::kCommitted;
        if (at < committed) span.to = std::min(span.to, committed);
        if (divergence) span.to = std::min(span.to, divergence->from);
      }
      at = span.to;
      out.push_back(span);
    }
  }
  return out;
}

// Below where the replica's records are committed: where it does not tell, what the leader says.
Offset committed_for(const trace::PartitionView& partition, const trace::LogView& log) {
  if (log.high_watermark >= Offset(0)) return log.high_watermark;
  const trace::LogView* leader = partition.leader_log();
  return leader == nullptr ? log.high_watermark : leader->high_watermark;
}

void fill_log(ReplicaLane& lane, const trace::PartitionView& partition, const trace::LogView& log) {
  lane.known = true;
  lane.log_start = log.log_start;
  lane.high_watermark = log.high_watermark;
  lane.log_end = log.log_end;
  lane.synced_end = log.synced_end;
  lane.spans = spans_of(log, committed_for(partition, log), trace::divergence(partition, log));
  if (log.synced_end >= Offset(0)) {
    lane.unsynced = std::max<std::int64_t>(0, log.log_end - log.synced_end);
  }
  lane.summary =
      fmt::format("HW {}  LEO {}", offset_text(log.high_watermark), offset_text(log.log_end));
  if (!log.transactions.used) return;
  lane.last_stable = log.last_stable();
  lane.summary = fmt::format("LSO {}  {}", offset_text(log.last_stable()), lane.summary);
}

void fill_cleaned(ReplicaLane& lane, const trace::CleanedRange& cleaned, Instant now) {
  lane.cleaned = cleaned;
  lane.cleaning = fmt::format(
      "cleaned [{}, {}): {} removed, last {} ago", cleaned.from.value(), cleaned.to.value(),
      counted(static_cast<std::int64_t>(cleaned.removed), "record"), how_long(now - cleaned.at));
}

ReplicaLane make_lane(const trace::View& view, const Labels& labels,
                      const trace::PartitionView& partition, std::uint32_t node) {
  const trace::NodeView& state = view.nodes()[node];
  const NodeId id = labels.nodes()[node].id;
  ReplicaLane lane;
  lane.node = node;
  lane.name = labels.brief(node);
  lane.leads = partition.leader == id;
  lane.in_isr = partition.in(partition.isr, id);
  lane.down = !state.up;
  lane.powerless = lane.down && state.ended == note::EndCause::kPowerLoss;
  lane.role = role_of(lane, state, labels);
  if (partition.ref == kMetadataPartition && !lane.down) fill_quorum_role(lane, view);
  const trace::LogView* log = partition.log(node);
  if (log == nullptr) return lane;
  fill_log(lane, partition, *log);
  if (log->cleaned) fill_cleaned(lane, *log->cleaned, view.time());
  lane.brackets = make_brackets(view, labels, partition, *log);
  return lane;
}

std::string set_of(const trace::PartitionView& partition, const Labels& labels, ReplicaSet set) {
  std::string out;
  for (const NodeId id : partition.replicas) {
    if (partition.in(set, id)) out += (out.empty() ? "" : " ") + labels.brief_of(id);
  }
  return out.empty() ? "none" : out;
}

std::string headline(const trace::PartitionView& partition, const Labels& labels) {
  if (partition.deleted) return "deleted";
  const std::string leader =
      partition.leader ? "leader " + labels.brief_of(*partition.leader) : "no leader";
  const std::string elr =
      labels.zookeeper_mode() ? "" : ", ELR " + set_of(partition, labels, partition.elr);
  return fmt::format("{}, leader epoch {}, ISR {}{}", leader, partition.leader_epoch.value(),
                     set_of(partition, labels, partition.isr), elr);
}

// How far each is behind the first lane, which leads.
void compare_with_leader(const trace::View& view, const trace::PartitionView& partition,
                         ReplicasModel& model) {
  const ReplicaLane leader = model.lanes.front();
  for (ReplicaLane& lane : model.lanes) {
    if (!lane.known || lane.node == leader.node) continue;
    lane.compared = leader.known;
    lane.behind = std::max<std::int64_t>(0, leader.log_end - lane.log_end);
    if (lane.high_watermark >= Offset(0)) {
      lane.high_watermark_lag =
          std::max<std::int64_t>(0, leader.high_watermark - lane.high_watermark);
    }
    if (!lane.down) lane.fetched = last_fetch(view, leader.node, lane.node);
    const trace::LogView* log = partition.log(lane.node);
    if (lane.behind > 0 && log != nullptr) {
      lane.lag = counted(lane.behind, "record");
      // A new replica has never caught up.
      if (log->caught_up > Instant{0}) lane.lag += ", " + how_long(view.time() - log->caught_up);
    }
  }
}

// Which nodes have a lane: the assignment in its order, then others that hold a log.
std::vector<std::uint32_t> nodes_of(const trace::View& view,
                                    const trace::PartitionView& partition) {
  std::vector<std::uint32_t> out;
  for (const NodeId id : partition.replicas) {
    if (const auto node = view.server(id)) out.push_back(*node);
  }
  for (const trace::LogView& log : partition.logs) {
    if (std::find(out.begin(), out.end(), log.node) == out.end()) out.push_back(log.node);
  }
  return out;
}

}  // namespace

std::optional<ReplicasModel> make_replicas(const trace::View& view, const Labels& labels,
                                           PartitionRef ref) {
  const trace::PartitionView* partition = view.find(ref);
  if (partition == nullptr) return std::nullopt;
  ReplicasModel model;
  model.partition = labels.partition(ref);
  model.headline =
      ref == kMetadataPartition ? quorum_headline(view, labels) : headline(*partition, labels);
  for (const std::uint32_t node : nodes_of(view, *partition)) {
    model.lanes.push_back(make_lane(view, labels, *partition, node));
  }
  std::stable_partition(model.lanes.begin(), model.lanes.end(),
                        [](const ReplicaLane& lane) { return lane.leads; });
  std::set<LeaderEpoch> epochs;
  bool first = true;
  for (const ReplicaLane& lane : model.lanes) {
    if (!lane.known) continue;
    model.from = first ? lane.log_start : std::min(model.from, lane.log_start);
    model.to = first ? lane.log_end : std::max(model.to, lane.log_end);
    if (first) model.hold = hold_words(view, labels, *partition, *partition->log(lane.node));
    model.transactional = model.transactional || lane.last_stable.has_value();
    first = false;
    for (const RecordSpan& span : lane.spans) epochs.insert(span.epoch);
  }
  if (!model.lanes.empty() && model.lanes.front().leads)
    compare_with_leader(view, *partition, model);
  model.epochs.assign(epochs.begin(), epochs.end());
  return model;
}

std::string dump(const ReplicasModel& model) {
  std::string out = fmt::format("{}  {}\n", model.partition, model.headline);
  if (!model.hold.who.empty()) out += model.hold.who + "\n" + model.hold.why + "\n";
  for (const ReplicaLane& lane : model.lanes) {
    out += fmt::format("{:6} {:16}", lane.name, lane.role);
    if (!lane.known) {
      out += "no log\n";
      continue;
    }
    out += fmt::format("start {}  {}  on disk below {}", lane.log_start.value(), lane.summary,
                       offset_text(lane.synced_end));
    if (lane.unsynced > 0)
      out += (lane.powerless ? "  may have lost " : "  not on disk yet ") +
             counted(lane.unsynced, "record");
    if (!lane.lag.empty()) out += "  behind " + lane.lag;
    if (lane.high_watermark_lag > 0) {
      out += "  HW behind " + counted(lane.high_watermark_lag, "record");
    }
    if (!lane.fetched.empty()) out += "  fetched " + lane.fetched;
    out += "\n";
    for (const RecordSpan& span : lane.spans) {
      const char* state = span.state == RecordState::kCommitted     ? "committed"
                          : span.state == RecordState::kUncommitted ? "uncommitted"
                                                                    : "to be truncated";
      const std::string epoch =
          span.epoch.value() < 0 ? "?" : fmt::format("{}", span.epoch.value());
      out += fmt::format("         epoch {:<4} [{}, {})  {}\n", epoch, span.from.value(),
                         span.to.value(), state);
    }
    if (lane.cleaned) out += fmt::format("         {}\n", lane.cleaning);
    for (const Bracket& bracket : lane.brackets) {
      // The followers' ended transactions repeat the leader's.
      if (!bracket.open() && &lane != &model.lanes.front()) continue;
      out += fmt::format("         {}\n", bracket.detail);
    }
  }
  return out;
}

}  // namespace logarium::viz
