#include "sim/explore/cluster_changes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "engine/base/note_list.hpp"
#include "sim/observers/note_word.hpp"

namespace logarium::explore {
namespace {

// The place of a broker in an assignment; -1 for none.
std::ptrdiff_t place_of(const std::vector<NodeId>& replicas, NodeId id) {
  const auto found = std::find(replicas.begin(), replicas.end(), id);
  return found == replicas.end() ? -1 : found - replicas.begin();
}

std::string isr_text(const cluster::Partition& partition) {
  std::vector<std::int32_t> ids;
  for (const NodeId id : partition.members(partition.isr)) ids.push_back(id.value());
  std::sort(ids.begin(), ids.end());
  return fmt::format("{{{}}}", fmt::join(ids, ","));
}

}  // namespace

struct ChangeTeller::Teller {
  ChangeTeller& self;
  const trace::Event& event;
  std::vector<ClusterChange>& out;

  void add(std::string subject, std::string key, std::string text) {
    out.push_back({std::move(subject), std::move(key), std::move(text), event.number, event.time});
  }
  // Of a node: told by name in the subject, or in the text.
  void add_of_node(std::uint32_t node, const std::string& what) {
    const std::string& name = self.run_.nodes()[node].name;
    add(self.who(node), what, self.by_ == NodesBy::kName ? what : name + " " + what);
  }
  void add_of_broker(NodeId id, const std::string& what) {
    const auto& nodes = self.run_.nodes();
    for (std::uint32_t i = 0; i < nodes.size(); ++i) {
      if (nodes[i].id == id && nodes[i].kind != "client") return add_of_node(i, what);
    }
  }

  void operator()(const note::ControllerActive& n) {
    const std::string& name = self.run_.nodes()[event.node].name;
    add("active controller", self.by_ == NodesBy::kName ? name : "elected",
        fmt::format("{}, epoch {}", name, n.epoch.value()));
  }
  void operator()(const note::PartitionCommitted& n) {
    Partition& partition = self.partitions_[n.partition];
    const bool new_leader = partition.leader != n.leader;
    partition.apply(n);
    std::string key =
        self.by_ == NodesBy::kName
            ? fmt::format("{} {}", n.leader.value(), isr_text(partition))
            : fmt::format("{} {}", place_of(partition.replicas, n.leader), n.isr.value());
    if (key == partition.last) return;
    partition.last = key;
    std::string leader =
        n.leader == NodeId(-1) ? "no leader" : fmt::format("leader {}", n.leader.value());
    if (new_leader && n.election >= note::ElectionKind::kElr && n.leader != NodeId(-1)) {
      const std::string kind = run::word_of(n, "election");
      leader += fmt::format(" ({} election)", kind);
      key += " " + kind;
    }
    add(self.name(n.partition), std::move(key),
        fmt::format("{}, ISR {}", leader, isr_text(partition)));
  }
  void operator()(const note::Truncated& n) {
    if (n.partition == kMetadataPartition || n.to >= n.from) return;
    const NodeId id = self.run_.nodes()[event.node].id;
    const std::string name = self.name(n.partition);
    // With another seed other records were sent by then.
    const std::string place =
        fmt::format("{}", place_of(self.partitions_[n.partition].replicas, id));
    add(fmt::format("truncations of {}", name),
        self.by_ == NodesBy::kName
            ? fmt::format("{} {} {}", id.value(), n.from.value(), n.to.value())
            : place,
        fmt::format("{} from {} to {} ({})", self.run_.nodes()[event.node].name, n.from.value(),
                    n.to.value(), run::word_of(n, "cause")));
  }
  void operator()(const note::TopicDeleted& n) {
    for (auto& [ref, partition] : self.partitions_) {
      if (ref.topic == n.topic) partition.last.clear();
    }
    const auto topic = self.run_.topics().find(n.topic);
    if (topic == self.run_.topics().end()) return;
    add("topics", "deleted " + topic->second, "deleted: " + topic->second);
  }
  void operator()(const note::BrokerFenced& n) { change_liveness(n); }
  void operator()(const note::BrokerUnfenced& n) { change_liveness(n); }
  // In ZooKeeper mode each new controller reports all brokers again.
  template <class Change>
  void change_liveness(const Change& n) {
    constexpr bool kLive = std::is_same_v<Change, note::BrokerUnfenced>;
    if (!trace::has_zookeeper(self.run_.nodes())) {
      return add_of_broker(n.broker, kLive ? "is unfenced" : "is fenced");
    }
    if (std::exchange(self.live_[n.broker], kLive) == kLive) return;
    add_of_broker(n.broker, kLive ? "is registered" : "is unregistered");
  }
  void operator()(const note::ZooKeeperRoleChanged& n) {
    if (n.role != note::ZooKeeperRole::kLeader) return;
    const std::string& name = self.run_.nodes()[event.node].name;
    add("ZooKeeper leader", self.by_ == NodesBy::kName ? name : "elected",
        fmt::format("{}, epoch {}", name, n.epoch));
  }
  void operator()(const note::DirectoryOffline&) {
    add_of_node(event.node, "loses its log directory");
  }
  // A fault of links is told by each of its nodes, and is whole with the last one.
  void operator()(const note::FaultBegan& n) {
    const std::pair now(event.time, n.fault);
    const bool first = std::exchange(self.last_fault_, now) != now;
    if (first) self.struck_ = {};
    FaultNodes& struck = self.struck_;
    struck.add(self.run_.nodes()[event.node].name, event);
    const bool links = !struck.from.empty() || !struck.to.empty();
    if (nodes_to_come(event) > 0) return;
    const std::string kind = kind_of_fault(n.kind);
    std::string text = fault_text(kind, links ? struck : FaultNodes{{struck.all.back()}, {}, {}});
    std::string key =
        !links ? fmt::format("{} {}", kind, self.who(event.node))
        : self.by_ == NodesBy::kName
            ? fmt::format("{} {} {}", text, fmt::join(struck.from, ","), fmt::join(struck.to, ","))
            : fmt::format("{} {} {}", kind, struck.from.size(), struck.to.size());
    add("faults", std::move(key), std::move(text));
  }
  // A crash and a power loss are faults, which are told already.
  void operator()(const note::ProcessEnded& n) {
    if (n.cause == note::EndCause::kCrash || n.cause == note::EndCause::kPowerLoss) return;
    add_of_node(event.node, n.cause == note::EndCause::kClean ? "shuts down gracefully"
                                                              : "exits with an error");
  }
  void operator()(const note::RebalanceCompleted& n) {
    const auto group = self.groups_.find(n.group);
    add("group " +
            (group == self.groups_.end() ? fmt::format("{:x}", n.group.value()) : group->second),
        fmt::format("{}", n.members), fmt::format("rebalanced, {} members", n.members));
  }
  void operator()(const note::HighWatermarkMoved& n) {
    if (n.role != note::Role::kLeader || n.partition == kMetadataPartition) return;
    self.partitions_[n.partition].high_watermark = n.high_watermark;
  }
  template <class Other>
  void operator()(const Other& /*traffic*/) {}
};

void ChangeTeller::tell(std::vector<ClusterChange>& out) {
  const trace::Event& event = run_.event();
  // A partition's assignment may come after its state.
  for (const Note& note : event.notes) {
    controllers_.apply(event.node, note);
    const auto* placed = note.get_if<note::ReplicaPlaced>();
    if (placed != nullptr && !controllers_.outdated(event.node, note))
      partitions_[placed->partition].apply(*placed);
  }
  Teller teller{*this, event, out};
  for (const Note& note : event.notes) {
    if (!controllers_.outdated(event.node, note)) visit_note(teller, note);
  }
}

std::string ChangeTeller::name(PartitionRef partition) const {
  const auto topic = run_.topics().find(partition.topic);
  const std::string out = topic == run_.topics().end() ? to_string(partition.topic) : topic->second;
  // A topic that was deleted and made again has one history.
  return fmt::format("{}-{}", scenario::without_incarnation(out), partition.partition.value());
}

std::string ChangeTeller::who(std::uint32_t node) const {
  const trace::NodeInfo& info = run_.nodes()[node];
  if (by_ == NodesBy::kName) return info.name;
  return info.kind == "combined" ? "brokers" : info.kind + "s";
}

std::map<std::string, std::int64_t> ChangeTeller::high_watermarks() const {
  std::map<std::string, std::int64_t> out;
  for (const auto& [ref, partition] : partitions_) {
    if (!partition.last.empty()) out[name(ref)] = partition.high_watermark.value();
  }
  return out;
}

std::map<PartitionRef, std::vector<NodeId>> ChangeTeller::assignments() const {
  std::map<PartitionRef, std::vector<NodeId>> out;
  for (const auto& [ref, partition] : partitions_) out[ref] = partition.replicas;
  return out;
}

// ---- two runs -----------------------------------------------------------------------------------

Instant SubjectDifference::time() const {
  if (a.empty()) return b.front().time;
  if (b.empty()) return a.front().time;
  return std::min(a.front().time, b.front().time);
}

void ChangeComparison::add(const ClusterChange& change, std::size_t side) {
  History& history = histories_[change.subject];
  if (history.parted) return put(history, change, side);
  if (history.ahead.empty() || history.ahead_side == side) {
    history.ahead_side = side;
    history.ahead.push_back(change);
    if (history.ahead.size() > kAheadMax) part(history);
    return;
  }
  if (history.ahead.front().key == change.key) {
    history.ahead.pop_front();
    ++history.same;
    return;
  }
  part(history);
  put(history, change, side);
}

void ChangeComparison::part(History& history) {
  history.parted = true;
  for (const ClusterChange& change : history.ahead) put(history, change, history.ahead_side);
  history.ahead.clear();
}

void ChangeComparison::put(History& history, const ClusterChange& change, std::size_t side) {
  SubjectDifference& difference = history.difference;
  std::vector<ClusterChange>& shown = side == 0 ? difference.a : difference.b;
  if (shown.size() < SubjectDifference::kShownMax) {
    shown.push_back(change);
  } else {
    ++(side == 0 ? difference.more_a : difference.more_b);
  }
}

void ChangeComparison::finish() {
  for (auto& [subject, history] : histories_) {
    if (!history.ahead.empty()) part(history);
    history.difference.subject = subject;
    history.difference.same = history.same;
  }
}

std::vector<SubjectDifference> ChangeComparison::differences() const {
  std::vector<SubjectDifference> out;
  for (const auto& [subject, history] : histories_) {
    if (history.parted) out.push_back(history.difference);
  }
  std::stable_sort(out.begin(), out.end(),
                   [](const auto& x, const auto& y) { return x.time() < y.time(); });
  return out;
}

std::uint64_t ChangeComparison::same_changes() const {
  std::uint64_t out = 0;
  for (const auto& [subject, history] : histories_) out += history.same;
  return out;
}

std::uint64_t ChangeComparison::same_subjects() const {
  return static_cast<std::uint64_t>(std::count_if(
      histories_.begin(), histories_.end(), [](const auto& one) { return !one.second.parted; }));
}

}  // namespace logarium::explore
