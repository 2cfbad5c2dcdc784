#include "viz/model/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/note_values.hpp"
#include "engine/base/note_words.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/world/types.hpp"

namespace logarium::viz {
namespace {

using world::FaultKind;

ServerState state_of(const trace::View& view, std::uint32_t index, bool broker) {
  const trace::NodeView& node = view.nodes()[index];
  if (!node.up) return ServerState::kDown;
  const auto pauses = [index](const trace::FaultView& fault) {
    return fault.kind == static_cast<std::int32_t>(FaultKind::kPause) &&
           std::ranges::count(fault.nodes, index) > 0;
  };
  if (std::ranges::any_of(view.faults(), pauses)) return ServerState::kPaused;
  if (node.zookeeper) {
    const bool looking = node.zookeeper->role == note::ZooKeeperRole::kLooking;
    return looking ? ServerState::kStarting : ServerState::kWell;
  }
  if (!broker) return node.quorum ? ServerState::kWell : ServerState::kStarting;
  switch (node.broker_state) {
    case note::BrokerState::kNotRunning:
    case note::BrokerState::kStarting:
    case note::BrokerState::kRecovery:
      return ServerState::kStarting;
    case note::BrokerState::kPendingControlledShutdown:
    case note::BrokerState::kShuttingDown:
      return ServerState::kStopping;
    case note::BrokerState::kRunning:
      break;
  }
  return node.fenced ? ServerState::kFenced : ServerState::kWell;
}

std::vector<ReplicaSquare> replicas_on(const trace::View& view, NodeId id) {
  std::vector<ReplicaSquare> out;
  for (const trace::PartitionView& partition : view.partitions()) {
    const auto& all = partition.replicas;
    if (partition.deleted || std::find(all.begin(), all.end(), id) == all.end()) continue;
    ReplicaMark mark = ReplicaMark::kFollows;
    if (partition.leader == id) {
      mark = ReplicaMark::kLeads;
    } else if (!partition.in(partition.isr, id)) {
      mark = ReplicaMark::kOutOfSync;
    }
    out.push_back({partition.ref, mark});
  }
  std::sort(out.begin(), out.end(),
            [](const auto& a, const auto& b) { return a.partition < b.partition; });
  return out;
}

std::string how_it_ended(note::EndCause cause) {
  switch (cause) {
    case note::EndCause::kClean:
      return "stopped";
    case note::EndCause::kCrash:
      return "crashed";
    case note::EndCause::kPowerLoss:
      return "lost power";
    case note::EndCause::kOwnFault:
      return "exited with an error";
    case note::EndCause::kEnsure:
      return "failed an assertion";
  }
  return "down";
}

std::string doing(const trace::View& view, const Labels& labels, const trace::NodeView& node,
                  const ServerBox& box) {
  if (node.zookeeper && node.zookeeper->zxid && box.state != ServerState::kPaused) {
    return "ZooKeeper, " + std::string(trace::role_name(node.zookeeper->role));
  }
  switch (box.state) {
    case ServerState::kDown:
      if (node.incarnation.value() == 0) return "not started";
      return fmt::format("{} {} ago", how_it_ended(node.ended), how_long(view.time() - node.since));
    case ServerState::kStarting:
      if (labels.zookeeper_mode()) {
        return node.broker_state == note::BrokerState::kRecovery ? "registering" : "starting";
      }
      if (box.recovering >= 0 && node.broker_state == note::BrokerState::kRecovery) {
        return fmt::format("recovering {} %", box.recovering);
      }
      return node.broker_state == note::BrokerState::kRecovery ? "reading its logs" : "starting";
    case ServerState::kStopping:
      return "controlled shutdown";
    case ServerState::kPaused:
      return box.broker && node.fenced ? "paused, " + labels.fenced() : "paused";
    case ServerState::kFenced:
      return labels.fenced();
    case ServerState::kWell:
      break;
  }
  if (!box.broker) return box.controls ? "active controller" : "standby controller";
  const auto leads = std::count_if(box.replicas.begin(), box.replicas.end(),
                                   [](const auto& r) { return r.mark == ReplicaMark::kLeads; });
  return leads == 0 ? "leader of none" : fmt::format("leader of {}", leads);
}

// How many of its logs a starting broker has read, in percent; -1: it starts none, or has none.
int recovering(const trace::View& view, std::uint32_t node) {
  std::int64_t all = 0;
  std::int64_t open = 0;
  for (const trace::PartitionView& partition : view.partitions()) {
    const trace::LogView* log = partition.log(node);
    if (log == nullptr || partition.ref == kMetadataPartition) continue;
    ++all;
    open += log->open;
  }
  return all == 0 ? -1 : static_cast<int>(100 * open / all);
}

ServerBox make_box(const trace::View& view, const Labels& labels, std::uint32_t index,
                   std::optional<std::uint32_t> controller) {
  const trace::NodeView& node = view.nodes()[index];
  ServerBox box;
  box.node = index;
  box.broker = labels.is_broker(index);
  box.controls = controller == index;
  box.zombie = labels.zookeeper_mode() && node.controls && !box.controls;
  box.title = labels.brief(index);
  box.rack = labels.rack(index);
  box.state = state_of(view, index, box.broker);
  if (box.broker) box.replicas = replicas_on(view, labels.nodes()[index].id);
  if (box.broker && box.state == ServerState::kStarting) box.recovering = recovering(view, index);
  box.doing = doing(view, labels, node, box);
  return box;
}

std::optional<VoterLine> make_voter(const trace::View& view, const Labels& labels,
                                    std::uint32_t index) {
  if (labels.nodes()[index].kind == "broker" || !labels.is_server(index)) return std::nullopt;
  const trace::NodeView& node = view.nodes()[index];
  VoterLine line;
  line.node = index;
  line.name = labels.brief(index);
  line.role = node.up ? "starting" : "down";
  if (node.zookeeper && node.zookeeper->zxid) {
    line.role = trace::role_name(node.zookeeper->role);
    line.leads = view.zookeeper_leader() == index;
    line.epoch = node.zookeeper->epoch;
    line.zxid = fmt::format("{:#x}", *node.zookeeper->zxid);
  }
  if (node.up && node.quorum) {
    line.role = to_string(node.quorum->role);
    line.leads = node.quorum->role == note::QuorumRole::kLeader;
    line.epoch = node.quorum->epoch.value();
  }
  const trace::PartitionView* metadata = view.metadata_log();
  const trace::LogView* log = metadata == nullptr ? nullptr : metadata->log(index);
  if (log != nullptr) {
    line.log_end = log->log_end;
    line.high_watermark = log->high_watermark;
  }
  if (node.vote) {
    line.voted =
        fmt::format("{} in {}", labels.brief_of(node.vote->candidate), node.vote->epoch.value());
  }
  return line;
}

// How far the others are behind the newest leader, and when it last heard of them.
void compare_with_leader(const trace::View& view, std::vector<VoterLine>& voters) {
  const VoterLine* leader = nullptr;
  for (const VoterLine& one : voters) {
    if (one.leads && (leader == nullptr || one.epoch > leader->epoch)) leader = &one;
  }
  if (leader == nullptr) return;
  const Offset end = leader->log_end;
  const std::uint32_t leads = leader->node;
  for (VoterLine& one : voters) {
    if (one.node == leads) continue;
    one.behind = std::max<std::int64_t>(0, end - one.log_end);
    one.fetched = last_fetch(view, leads, one.node);
  }
}

// "follower epoch 2 zxid 0x200000004", as far as it has these.
std::string ensemble_words(const VoterLine& voter, std::string_view comma) {
  std::string out = voter.role;
  if (voter.epoch > 0) out += fmt::format("{} epoch {}", comma, voter.epoch);
  if (!voter.zxid.empty()) out += fmt::format("{} zxid {}", comma, voter.zxid);
  return out;
}

std::string about(const VoterLine& voter, const Labels& labels) {
  if (labels.is_zookeeper(voter.node)) {
    return labels.what(voter.node) + ": " + ensemble_words(voter, ",") +
           (voter.zxid.empty() ? "" : " (the last transaction that it has applied)");
  }
  std::string out = fmt::format(
      "{}: {} of the metadata quorum, epoch {}; its metadata log ends at {} (LEO), committed below "
      "{} (HW)",
      labels.what(voter.node), voter.role, voter.epoch, voter.log_end.value(),
      voter.high_watermark.value());
  if (voter.behind > 0) out += "; behind " + counted(voter.behind, "record");
  if (!voter.voted.empty()) out += "; voted for " + voter.voted;
  if (!voter.fetched.empty()) out += "; fetched " + voter.fetched;
  return out;
}

std::optional<LinkHarm> harm_of(FaultKind kind) {
  switch (kind) {
    case FaultKind::kCut:
      return LinkHarm::kCut;
    case FaultKind::kLoss:
    case FaultKind::kDuplicate:
    case FaultKind::kReorder:
      return LinkHarm::kLossy;
    case FaultKind::kDelay:
    case FaultKind::kBandwidth:
      return LinkHarm::kSlow;
    case FaultKind::kFilter:
      return LinkHarm::kFiltered;
    default:
      return std::nullopt;
  }
}

// One for each pair of servers between which messages are hit.
std::vector<HarmedLink> links_of(const Labels& labels, const trace::FaultView& fault) {
  std::vector<HarmedLink> out;
  const std::optional<LinkHarm> harm = harm_of(static_cast<FaultKind>(fault.kind));
  if (!harm) return out;
  const auto on = [&fault](const std::vector<std::uint32_t>& side, std::uint32_t node) {
    return (side.empty() && fault.untold == 0) ||
           std::find(side.begin(), side.end(), node) != side.end();
  };
  // A run file that does not say the sides names the ends alone.
  const bool sides = !fault.from.empty() || !fault.to.empty();
  const auto hits = [&](std::uint32_t from, std::uint32_t to) {
    if (!sides) {
      return fault.nodes.size() == 2 && on(fault.nodes, from) && on(fault.nodes, to);
    }
    const bool there = on(fault.from, from) && on(fault.to, to);
    return there || (!fault.one_way && on(fault.from, to) && on(fault.to, from));
  };
  const std::string label = labels.fault(fault.fault, fault.kind);
  for (std::uint32_t a = 0; a < labels.nodes().size(); ++a) {
    for (std::uint32_t b = a + 1; b < labels.nodes().size(); ++b) {
      if (!labels.is_server(a) || !labels.is_server(b)) continue;
      const bool there = hits(a, b);
      const bool back = hits(b, a);
      if (there) out.push_back({a, b, *harm, !back, label});
      if (back && !there) out.push_back({b, a, *harm, true, label});
    }
  }
  return out;
}

// Marks the ends of a fault's links; each mark once, whatever faults say the same.
void add_links(const Labels& labels, const trace::FaultView& fault, ClusterModel& model) {
  std::vector<HarmedLink> links = links_of(labels, fault);
  for (const LinkMark& mark : mark_links(links, labels)) {
    const auto box = std::find_if(model.servers.begin(), model.servers.end(),
                                  [&](const ServerBox& one) { return one.node == mark.node; });
    const auto same = [&](const LinkMark& one) { return one.text == mark.text; };
    if (box == model.servers.end() || std::any_of(box->marks.begin(), box->marks.end(), same)) {
      continue;
    }
    box->marks.push_back(mark);
  }
  model.links.insert(model.links.end(), links.begin(), links.end());
}

// `side`: how the nodes of one side are called, given those of the other.
template <class Side>
std::string fault_line(const trace::FaultView& fault, const Labels& labels, Side&& side) {
  const std::string what = fault_kind_text(fault.kind);
  const std::string label = labels.fault(fault.fault, fault.kind);
  const bool says_all = label.find(what) != std::string::npos;  // "loss 10 %"
  const std::string words = label.empty() ? what : says_all ? label : what + " (" + label + ")";
  if (fault.from.empty() && fault.to.empty()) {
    return fmt::format("{} of {}", words, side(fault.nodes, {}));
  }
  return fmt::format("{} {} {} {}", words, side(fault.from, {}), fault.one_way ? "->" : "<->",
                     side(fault.to, fault.from));
}

void add_fault(const trace::FaultView& fault, const Labels& labels, ClusterModel& model) {
  using Nodes = std::vector<std::uint32_t>;
  const char* nobody = fault.untold == 0 ? "all" : "...";
  model.faults.push_back(fault_line(fault, labels, [&](const Nodes& nodes, const Nodes&) {
    std::string out;
    for (const std::uint32_t node : nodes) out += (out.empty() ? "" : ",") + labels.brief(node);
    return out.empty() ? std::string(nobody) : out;
  }));
  constexpr std::size_t kNames = 3;
  model.brief_faults.push_back(
      fault_line(fault, labels, [&](const Nodes& nodes, const Nodes& other_side) {
        if (nodes.empty()) return std::string(nobody);
        // Whoever stands on both sides is told once, unless nobody else is there.
        const std::string others =
            other_side.size() <= kNames ? servers_text(nodes, other_side, labels, kNames) : "";
        return others.empty() ? servers_text(nodes, {}, labels, kNames) : others;
      }));
}

MessageDot dot_of(const Flight& flight, Instant now, const Labels& labels) {
  MessageDot out;
  out.from = flight.from;
  out.to = flight.to;
  out.response = flight.direction == Message::Direction::kResponse;
  out.lost = flight.lost;
  out.sent = flight.sent;
  const auto whole = static_cast<float>((flight.received_at - flight.sent_at).ns);
  const auto part = static_cast<float>((now - flight.sent_at).ns);
  out.fraction = whole <= 0 ? 0 : std::clamp(part / whole, 0.0F, 1.0F);
  out.text = words_of(flight, labels);
  return out;
}

std::string name_of(const ClusterModel& model, std::uint32_t node) {
  for (const ServerBox& box : model.servers) {
    if (box.node == node) return box.title;
  }
  return "?";
}

// To how many partitions clients cannot write, of how many; Kafka's own are not counted.
std::pair<int, int> unwritable(const trace::View& view, const Labels& labels, const Felt& felt) {
  std::pair<int, int> out;
  if (felt.empty()) return out;
  for (const trace::PartitionView& partition : view.partitions()) {
    if (partition.ref == kMetadataPartition || partition.deleted) continue;
    if (partition.replicas.empty()) continue;
    if (metadata::is_internal(labels.topic(partition.ref.topic))) continue;
    out.first += felt.writes(labels.partition(partition.ref), view.time()).has_value();
    ++out.second;
  }
  return out;
}

std::string headline(const trace::View& view, const Labels& labels, const Felt& felt,
                     ClusterModel& model) {
  int brokers = 0;
  int well = 0;
  for (const ServerBox& box : model.servers) {
    brokers += box.broker;
    well += box.broker && box.state == ServerState::kWell;
  }
  std::string out = fmt::format("{} of {} brokers serve", well, brokers);
  if (const auto [denied, all] = unwritable(view, labels, felt); denied > 0) {
    const std::string partitions = fmt::format("{} of {}", denied, counted(all, "partition"));
    model.brief_headline =
        fmt::format("{} of {} serve; writes unavailable: {}", well, brokers, partitions);
    out += "; writes unavailable on " + partitions;
  }
  if (labels.zookeeper_servers() > 0 && !view.zookeeper_leader()) {
    out += "; no ZooKeeper leader";
    if (model.brief_headline.empty()) {
      model.brief_headline = fmt::format("{} of {} serve; no ZooKeeper leader", well, brokers);
    }
  }
  if (!model.faults.empty()) {
    out += ", " + counted(static_cast<std::int64_t>(model.faults.size()), "fault");
  }
  return out + ", " + controller_text(view, labels);
}

}  // namespace

std::string controller_text(const trace::View& view, const Labels& labels) {
  const std::optional<std::uint32_t> controller = view.controller();
  if (!controller) return "no active controller";
  return fmt::format("controller {} (epoch {})", labels.brief(*controller),
                     view.nodes()[*controller].controls->value());
}

ClusterModel make_cluster(const trace::View& view, const Labels& labels,
                          const std::vector<Flight>& under_way, const Felt& felt) {
  ClusterModel model;
  const auto count = static_cast<std::uint32_t>(view.nodes().size());
  const std::optional<std::uint32_t> controller = view.controller();
  for (const bool brokers : {true, false}) {
    for (std::uint32_t i = 0; i < count; ++i) {
      if (!labels.is_server(i) || labels.is_broker(i) != brokers) continue;
      model.servers.push_back(make_box(view, labels, i, controller));
    }
  }
  for (std::uint32_t i = 0; i < count; ++i) {
    if (auto voter = make_voter(view, labels, i)) model.voters.push_back(std::move(*voter));
  }
  model.zookeeper = labels.zookeeper_mode();
  if (!model.zookeeper) compare_with_leader(view, model.voters);
  for (VoterLine& voter : model.voters) voter.about = about(voter, labels);
  for (const Flight& flight : under_way) {
    model.messages.push_back(dot_of(flight, view.time(), labels));
  }
  for (const trace::FaultView& fault : view.faults()) {
    add_links(labels, fault, model);
    add_fault(fault, labels, model);
  }
  for (ServerBox& box : model.servers) {
    box.about = labels.what(box.node) + ": " + box.doing;
    if (box.zombie) box.about += "; a deposed controller that does not know it";
    for (const LinkMark& mark : box.marks) box.about += "; " + mark.whole;
  }
  model.headline = headline(view, labels, felt, model);
  return model;
}

std::string dump(const ClusterModel& model) {
  std::string out = model.headline + "\n";
  for (const ServerBox& box : model.servers) {
    out += fmt::format("{:8} {}", box.title, box.doing);
    if (box.controls && box.broker) out += ", active controller";
    if (box.zombie) out += ", zombie controller";
    if (!box.rack.empty()) out += ", " + box.rack;
    std::string squares;
    for (const ReplicaSquare& square : box.replicas) {
      squares += square.mark == ReplicaMark::kLeads     ? 'L'
                 : square.mark == ReplicaMark::kFollows ? 'f'
                                                        : '-';
    }
    if (!squares.empty()) out += "  [" + squares + "]";
    for (const LinkMark& mark : box.marks) out += "  " + mark.whole;
    out += "\n";
  }
  for (const VoterLine& voter : model.voters) {
    if (model.zookeeper) {
      out += fmt::format("ensemble {} {}\n", voter.name, ensemble_words(voter, ""));
      continue;
    }
    out += fmt::format("quorum   {} {} epoch {} log end {} committed {}", voter.name, voter.role,
                       voter.epoch, voter.log_end.value(), offset_text(voter.high_watermark));
    if (voter.behind > 0) out += "  behind " + counted(voter.behind, "record");
    if (!voter.voted.empty()) out += "  voted for " + voter.voted;
    if (!voter.fetched.empty()) out += "  fetched " + voter.fetched;
    out += "\n";
  }
  for (const HarmedLink& link : model.links) {
    out += fmt::format("link     {} {} {}  {}\n", name_of(model, link.a),
                       link.one_way ? "->" : "<->", name_of(model, link.b), link.label);
  }
  for (const MessageDot& dot : model.messages) {
    out += fmt::format("in flight  {}, {} % of the way\n", dot.text,
                       static_cast<int>(dot.fraction * 100));
  }
  for (const std::string& fault : model.faults) out += "fault    " + fault + "\n";
  return out;
}

}  // namespace logarium::viz
