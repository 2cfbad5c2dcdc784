#include "sim/trace/view.hpp"

#include <algorithm>
#include <bit>
#include <tuple>

#include "engine/base/ensure.hpp"
#include "engine/base/note_list.hpp"

namespace logarium::trace {
namespace {

std::optional<NodeId> known(NodeId id) { return id.value() < 0 ? std::nullopt : std::optional(id); }

// Crash, power loss, wipe, connection reset and bit rot (world::FaultKind) strike once.
bool momentary(std::int32_t kind) {
  return kind == 0 || kind == 1 || kind == 3 || kind == 12 || kind == 16;
}

constexpr std::int16_t kFetchKey = 1;  // Kafka's API key of Fetch

// Where the partition stands, or would stand.
template <class Positions>
auto place_of(Positions& positions, PartitionRef partition) {
  return std::lower_bound(
      positions.begin(), positions.end(), partition,
      [](const PositionView& one, PartitionRef wanted) { return one.partition < wanted; });
}

bool contains(const std::vector<std::uint32_t>& nodes, std::uint32_t node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace

View::View(const std::vector<NodeInfo>& nodes) {
  nodes_.reserve(nodes.size());
  for (const NodeInfo& node : nodes) add_node(node);
}

void View::add_node(const NodeInfo& node) {
  const bool serves = node.kind != "client";
  const bool zookeeper = node.kind == "zookeeper";
  if (serves && !zookeeper) servers_.emplace(node.id, static_cast<std::uint32_t>(nodes_.size()));
  serves_.push_back(serves);
  nodes_.emplace_back();
  if (zookeeper) nodes_.back().zookeeper = ZooKeeperView{};
}

const PartitionView* View::find(PartitionRef ref) const {
  if (last_ < partitions_.size() && partitions_[last_].ref == ref) return &partitions_[last_];
  const std::size_t* at = index_.find(ref);
  return at == nullptr ? nullptr : &partitions_[*at];
}

PartitionView& View::partition(PartitionRef ref) {
  if (last_ < partitions_.size() && partitions_[last_].ref == ref) return partitions_[last_];
  const auto [at, fresh] = index_.get(ref);
  if (fresh) {
    at = partitions_.size();
    partitions_.emplace_back().ref = ref;
  }
  last_ = at;
  return partitions_[last_];
}

LogView& View::log(std::uint32_t node, PartitionRef ref) {
  std::vector<LogView>& logs = partition(ref).logs;
  auto at = logs.begin();
  while (at != logs.end() && at->node < node) ++at;
  if (at == logs.end() || at->node != node) {
    at = logs.insert(at, LogView{});
    at->node = node;
  }
  return *at;
}

std::optional<Offset> View::committed(GroupRef group, PartitionRef partition) const {
  const auto of = std::lower_bound(
      committed_.begin(), committed_.end(), group,
      [](const CommittedView& one, GroupRef wanted) { return one.group < wanted; });
  if (of == committed_.end() || of->group != group) return std::nullopt;
  const auto at = place_of(of->offsets, partition);
  if (at == of->offsets.end() || at->partition != partition) return std::nullopt;
  return at->next;
}

std::optional<std::uint32_t> View::server(NodeId id) const {
  const auto at = servers_.find(id);
  return at == servers_.end() ? std::nullopt : std::optional(at->second);
}

std::optional<std::uint32_t> View::controller() const {
  std::optional<std::uint32_t> best;
  for (std::uint32_t i = 0; i < nodes_.size(); ++i) {
    if (!nodes_[i].controls) continue;
    if (!best || *nodes_[*best].controls < *nodes_[i].controls) best = i;
  }
  return best;
}

// ---- the fold -----------------------------------------------------------------------------------

struct View::Folder {
  View& self;
  std::uint32_t index;

  [[nodiscard]] NodeView& node() const { return self.nodes_[index]; }
  [[nodiscard]] LogView& log(PartitionRef ref) const { return self.log(index, ref); }

  // ---- logs
  void operator()(const note::ReplicaOpened& n) const {
    LogView& one = log(n.partition);
    one.open = true;
    one.leading = false;
    one.leader_epoch = LeaderEpoch(-1);
    one.isr = one.maximal_isr = ReplicaSet(0);
    one.cut(n.log_end);
    one.transactions.cut(n.log_end);
    one.transactions.unstable_from = Offset(-1);
    one.log_end = n.log_end;
    one.log_start = n.log_start;
    one.drop_below(n.log_start);
    one.high_watermark = n.high_watermark;
    one.synced_end = std::min(one.synced_end, n.log_end);
  }
  void operator()(const note::BatchRecovered& n) const {
    LogView& one = log(n.partition);
    if (n.next <= one.log_start) return;
    // What was told of offsets from here on is told anew, batch by batch.
    one.cut(n.base);
    one.log_end = n.next;
    one.append(n.base, n.leader_epoch);
  }
  void operator()(const note::ReplicaDeleted& n) const {
    std::vector<LogView>& logs = self.partition(n.partition).logs;
    std::erase_if(logs, [this](const LogView& one) { return one.node == index; });
  }
  void operator()(const note::BecameLeader& n) const {
    LogView& one = log(n.partition);
    one.leading = true;
    one.leader_epoch = n.leader_epoch;
  }
  void operator()(const note::BecameFollower& n) const {
    LogView& one = log(n.partition);
    one.leading = false;
    one.leader_epoch = n.leader_epoch;
    one.isr = one.maximal_isr = ReplicaSet(0);
  }
  void operator()(const note::Appended& n) const {
    PartitionView& partition = self.partition(n.partition);
    LogView& one = log(n.partition);
    one.append(n.base, n.leader_epoch);
    if (n.role == note::Role::kLeader) {
      // Followers that had everything fall behind now.
      for (LogView& other : partition.logs) {
        if (other.node != index && other.log_end >= one.log_end) other.caught_up = self.time_;
      }
      one.log_end = n.next;
      self.counts_.records_in += distance(n.base, n.next);
      return;
    }
    one.log_end = n.next;
    const LogView* leader = partition.leader_log();
    if (leader != nullptr && leader->log_end <= n.next) one.caught_up = self.time_;
  }
  // A damaged run file may say anything.
  static std::uint64_t distance(Offset from, Offset to) {
    return static_cast<std::uint64_t>(to.value()) - static_cast<std::uint64_t>(from.value());
  }
  void operator()(const note::Synced& n) const { log(n.partition).synced_end = n.end; }
  void operator()(const note::Truncated& n) const {
    LogView& one = log(n.partition);
    one.cut(n.to);
    one.log_end = n.to;
    one.transactions.cut(n.to);
    one.trim_cleaned();
    if (n.to > n.from) one.epochs.clear();
    one.synced_end = std::min(one.synced_end, n.to);
    ++self.counts_.truncations;
  }
  void operator()(const note::LogStartMoved& n) const {
    LogView& one = log(n.partition);
    one.log_start = n.start;
    one.drop_below(n.start);
  }
  void operator()(const note::HighWatermarkMoved& n) const {
    LogView& one = log(n.partition);
    // Below 0: it is not known any more.
    if (n.high_watermark < one.high_watermark && n.high_watermark >= Offset(0)) {
      ++self.counts_.falls;
    }
    one.high_watermark = n.high_watermark;
  }
  void operator()(const note::IsrState& n) const {
    LogView& one = log(n.partition);
    one.isr = n.committed;
    one.maximal_isr = n.maximal;
  }
  void operator()(const note::SegmentCompacted& n) const {
    LogView& one = log(n.partition);
    const CleanedRange was = one.cleaned.value_or(CleanedRange{n.base, n.next, 0, {}});
    one.cleaned = CleanedRange{std::min(was.from, n.base), std::max(was.to, n.next),
                               was.removed + static_cast<std::uint64_t>(n.removed), self.time_};
    one.trim_cleaned();
  }
  void close_logs() const {
    for (PartitionView& partition : self.partitions_) {
      for (LogView& one : partition.logs) {
        if (one.node != index) continue;
        one.open = one.leading = false;
        one.leader_epoch = LeaderEpoch(-1);
        one.isr = one.maximal_isr = ReplicaSet(0);
      }
    }
  }

  // ---- messages
  void received(const InputRecord& input) const {
    if (input.direction != Message::Direction::kRequest) return;
    if (node().zookeeper) return;
    ++self.counts_.requests;
    if (input.api_key != kFetchKey || input.sent == 0 || !self.is_server(input.sender)) return;
    std::vector<HeardView>& heard = node().heard;
    auto at = heard.begin();
    while (at != heard.end() && at->from < input.sender) ++at;
    if (at == heard.end() || at->from != input.sender)
      at = heard.insert(at, HeardView{input.sender, {}});
    at->at = self.time_;
  }

  // ---- members
  void operator()(const note::BrokerStateChanged& n) const { node().broker_state = n.state; }
  void operator()(const note::MetadataApplied& n) const { node().metadata_next = n.next; }
  void operator()(const note::QuorumRoleChanged& n) const {
    node().quorum = QuorumView{n.role, n.epoch, known(n.leader)};
    if (n.role != note::QuorumRole::kLeader) node().controls = std::nullopt;
    // The metadata log follows whoever leads the quorum.
    if (self.find(kMetadataPartition) == nullptr) return;
    for (LogView& one : self.partition(kMetadataPartition).logs) {
      if (one.node == index) one.leading = n.role == note::QuorumRole::kLeader;
    }
  }
  void operator()(const note::ControllerActive& n) const {
    node().controls = n.epoch;
    ++self.counts_.controllers;
  }
  // It was elected and has yet to load, has resigned, or knows its successor.
  void operator()(const note::ControllerKnown&) const { node().controls = std::nullopt; }
  void operator()(const note::ZooKeeperRoleChanged& n) const {
    if (auto& server = node().zookeeper) server->take(n);
  }
  void operator()(const note::ZooKeeperSynced& n) const {
    if (auto& server = node().zookeeper) server->zxid = n.zxid;
  }
  void operator()(const note::ZooKeeperCommitted& n) const {
    if (auto& server = node().zookeeper) server->zxid = n.zxid;
  }
  void operator()(const note::VotePersisted& n) const {
    node().vote = VoteView{n.epoch, n.candidate};
  }
  void operator()(const note::ProduceAnswered& n) const {
    if (n.error != 0) ++self.counts_.failed_produces;
  }

  // ---- committed metadata
  void operator()(const note::ReplicaPlaced& n) const { self.partition(n.partition).apply(n); }
  void operator()(const note::PartitionCommitted& n) const {
    PartitionView& one = self.partition(n.partition);
    count(one, n);
    one.apply(n);
  }
  void count(const PartitionView& before, const note::PartitionCommitted& n) const {
    CountsView& counts = self.counts_;
    if (n.election == note::ElectionKind::kKeep) {
      const int was = std::popcount(before.isr.value());
      const int now = std::popcount(n.isr.value());
      if (now < was) ++counts.isr_shrinks;
      if (now > was && was > 0) ++counts.isr_expands;
    } else if (n.election != note::ElectionKind::kInitial &&
               n.election != note::ElectionKind::kNoLeader) {
      ++counts.elections;
      if (n.election == note::ElectionKind::kUnclean) ++counts.unclean_elections;
    }
  }
  void operator()(const note::TopicDeleted& n) const {
    for (PartitionView& one : self.partitions_) {
      if (one.ref.topic == n.topic) one.deleted = true;
    }
    for (NodeView& one : self.nodes_) {
      std::erase_if(one.positions, [&n](const PositionView& position) {
        return position.partition.topic == n.topic;
      });
    }
  }
  template <class Change>
  void change_broker(const Change& n) const {
    if (const auto at = self.server(n.broker)) self.nodes_[*at].apply(n);
  }
  void operator()(const note::BrokerRegistered& n) const { change_broker(n); }
  void operator()(const note::BrokerFenced& n) const { change_broker(n); }
  void operator()(const note::BrokerUnfenced& n) const { change_broker(n); }
  void operator()(const note::BrokerInControlledShutdown& n) const { change_broker(n); }

  // ---- consumer groups
  void operator()(const note::OffsetCommitted& n) const { commit(n.group, n.partition, n.offset); }
  // A failover may have lost the last commits.
  void operator()(const note::PositionFromCommit& n) const {
    if (self.committed(n.group, n.partition) <= n.offset) return;
    if (n.offset < Offset(0)) return forget(n.group, n.partition);
    commit(n.group, n.partition, n.offset);
  }
  void operator()(const note::OffsetForgotten& n) const { forget(n.group, n.partition); }
  void commit(GroupRef group, PartitionRef partition, Offset offset) const {
    std::vector<CommittedView>& all = self.committed_;
    auto of = std::lower_bound(
        all.begin(), all.end(), group,
        [](const CommittedView& one, GroupRef wanted) { return one.group < wanted; });
    if (of == all.end() || of->group != group) of = all.insert(of, CommittedView{group, {}});
    auto at = place_of(of->offsets, partition);
    if (at == of->offsets.end() || at->partition != partition) {
      at = of->offsets.insert(at, PositionView{partition, {}});
    }
    at->next = offset;
  }
  void forget(GroupRef group, PartitionRef partition) const {
    for (CommittedView& one : self.committed_) {
      if (one.group != group) continue;
      const auto at = place_of(one.offsets, partition);
      if (at != one.offsets.end() && at->partition == partition) one.offsets.erase(at);
    }
  }

  // ---- transactions
  void operator()(const note::TransactionCoordinatorLoaded& n) const { self.ids_.load(n); }
  void operator()(const note::TransactionChanged& n) const {
    self.ids_.change(n, index, self.time_);
  }
  void operator()(const note::TransactionJoined& n) const { self.ids_.join(n); }
  void operator()(const note::TransactionBegan& n) const {
    TransactionRange range{n.producer, n.epoch, n.first, Offset(-1), false, self.time_, false};
    range.stray = n.role == note::Role::kLeader && self.ids_.excludes(n.producer, n.partition);
    // A copy of the batch, or one that is told again, is as old as the first.
    for (const LogView& other : self.partition(n.partition).logs) {
      const TransactionRange* same = other.transactions.find(n.producer, n.first);
      if (same == nullptr || same->epoch != n.epoch || same->began > range.began) continue;
      range.began = same->began;
      range.stray = same->stray;
    }
    log(n.partition).transactions.begin(range);
  }
  void operator()(const note::TransactionEnded& n) const {
    log(n.partition).transactions.end(n, self.time_);
  }
  void operator()(const note::UnstableFrom& n) const {
    log(n.partition).transactions.hold(n, self.time_);
  }

  // ---- clients
  void operator()(const note::BatchSent& n) const {
    for (InFlightView& one : node().in_flight) {
      if (one.content != n.content) continue;
      one.partition = n.partition;  // its topic may have been deleted and made again
      one.attempt = n.attempt;
      return;
    }
    node().in_flight.push_back({n.partition, n.content, n.records, n.attempt, self.time_});
  }
  // When it first left; nothing for an unknown one.
  std::optional<Instant> landed(std::uint64_t content) const {
    auto& list = node().in_flight;
    const auto at = std::find_if(list.begin(), list.end(), [content](const InFlightView& one) {
      return one.content == content;
    });
    if (at == list.end()) return std::nullopt;
    const Instant sent = at->sent;
    list.erase(at);
    return sent;
  }
  void operator()(const note::BatchAcked& n) const {
    const std::optional<Instant> sent = landed(n.content);
    if (n.acks == 0) return;  // nobody acknowledged it
    node().acked += static_cast<std::uint64_t>(n.records);
    if (!sent) return;
    ++self.counts_.batches_acked;
    self.counts_.ack_ns += static_cast<std::uint64_t>((self.time_ - *sent).ns);
  }
  void operator()(const note::BatchSplit& n) const { static_cast<void>(landed(n.whole)); }
  void operator()(const note::BatchFailed& n) const {
    node().failed += static_cast<std::uint64_t>(n.records);
    static_cast<void>(landed(n.content));
  }
  void operator()(const note::Delivered& n) const {
    node().delivered += distance(n.base, n.next);
    reads_on(n.partition, n.next);
  }
  void operator()(const note::PositionReset& n) const { reads_on(n.partition, n.to); }
  void operator()(const note::PartitionRevoked& n) const {
    std::erase_if(node().positions,
                  [&n](const PositionView& one) { return one.partition == n.partition; });
  }
  // Who has not heard yet that the topic is deleted may still read what it has fetched.
  void reads_on(PartitionRef ref, Offset next) const {
    const PartitionView* partition = self.find(ref);
    if (partition != nullptr && partition->deleted) return;
    auto& list = node().positions;
    auto at = list.begin();
    while (at != list.end() && at->partition < ref) ++at;
    if (at == list.end() || at->partition != ref) at = list.insert(at, PositionView{ref, next});
    at->next = next;
  }

  // ---- the host
  void operator()(const note::ProcessStarted& n) const {
    node().up = true;
    node().since = self.time_;
    node().incarnation = n.incarnation;
    node().metadata_next = Offset(0);
  }
  void operator()(const note::ProcessEnded& n) const {
    NodeView& one = node();
    one.up = false;
    one.since = self.time_;
    one.ended = n.cause;
    one.broker_state = note::BrokerState::kNotRunning;
    one.quorum = std::nullopt;
    one.controls = std::nullopt;
    if (one.zookeeper) one.zookeeper = ZooKeeperView{};
    one.metadata_next = Offset(0);
    one.positions.clear();
    one.in_flight.clear();
    one.heard.clear();
    close_logs();
  }
  void operator()(const note::DiskWiped&) const {
    for (PartitionView& partition : self.partitions_) {
      std::erase_if(partition.logs, [this](const LogView& one) { return one.node == index; });
    }
  }
  void operator()(const note::FaultBegan& n) const {
    if (momentary(n.kind)) return;
    // One fault tells its nodes one after the other, all at the same time.
    const auto same = [&](const FaultView& one) {
      return one.fault == n.fault && one.kind == n.kind && began_now(one) &&
             !contains(one.nodes, index);
    };
    const auto at = std::find_if(self.faults_.begin(), self.faults_.end(), same);
    if (at != self.faults_.end()) {
      at->nodes.push_back(index);
    } else {
      self.faults_.push_back({n.fault, n.kind, self.event_, {index}, false, {}, {}, 0});
    }
    self.last_fault_ = self.time_;
  }
  void operator()(const note::FaultSide& n) const {
    if (self.faults_.empty() || !contains(self.faults_.back().nodes, index)) return;
    FaultView& fault = self.faults_.back();
    fault.one_way = n.one_way;
    fault.untold = n.more;
    if (n.side != note::LinkSide::kTo) fault.from.push_back(index);
    if (n.side != note::LinkSide::kFrom) fault.to.push_back(index);
  }
  [[nodiscard]] bool began_now(const FaultView& one) const {
    return &one == &self.faults_.back() && self.last_fault_ == self.time_;
  }
  void operator()(const note::FaultEnded& n) const {
    for (auto one = self.faults_.begin(); one != self.faults_.end(); ++one) {
      if (one->fault != n.fault || one->kind != n.kind || !contains(one->nodes, index)) continue;
      std::erase(one->nodes, index);
      if (one->nodes.empty()) self.faults_.erase(one);
      return;
    }
  }
  template <class Other>
  void operator()(const Other&) const {}
};

void View::apply(std::uint64_t number, Instant time, std::uint32_t node,
                 const std::vector<Note>& notes, const InputRecord& input,
                 std::size_t messages_lost) {
  ENSURE(node < nodes_.size());
  event_ = number;
  time_ = time;
  counts_.messages_lost += messages_lost;
  const Folder folder{*this, node};
  if (input.kind == InputKind::kReceived) folder.received(input);
  for (const Note& note : notes) {
    // As cluster::Controllers::outdated(), from what a keyframe holds.
    const bool outdated =
        cluster::kCommittedNotes.has(note.index()) && nodes_[node].controls && controller() != node;
    if (!outdated) visit_note(folder, note);
  }
}

void View::apply(const Event& event) {
  apply(event.number, event.time, event.node, event.notes, event.input, event.lost.size());
}

}  // namespace logarium::trace
