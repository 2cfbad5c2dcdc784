// `logarium trace show RUN --at EVENT|TIME`: the cluster at one instant, folded from the run file's
// notes; with --exact also what that event did, by running the scenario again.

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/json_string.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_words.hpp"
#include "engine/base/state_json.hpp"
#include "engine/base/time_text.hpp"
#include "sim/cli/groups_at.hpp"
#include "sim/cli/place.hpp"
#include "sim/cli/transactions_at.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/output.hpp"
#include "sim/observers/note_word.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/playback/cursor.hpp"
#include "sim/playback/run_file_reader.hpp"
#include "sim/replay/inspect.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/world/types.hpp"

namespace logarium::cli {
namespace {

using trace::LogView;
using trace::NodeView;
using trace::PartitionView;
using trace::RunInfo;
using trace::View;

std::string partition_text(const RunInfo& info, PartitionRef ref) {
  const auto topic = info.topics.find(ref.topic);
  return fmt::format("{}-{}", topic == info.topics.end() ? to_string(ref.topic) : topic->second,
                     ref.partition.value());
}

std::string replicas_text(const PartitionView& partition, ReplicaSet set) {
  std::string out;
  for (const NodeId id : partition.replicas) {
    if (!partition.in(set, id)) continue;
    out += fmt::format("{}{}", out.empty() ? "" : ",", id.value());
  }
  return "{" + out + "}";
}

std::string node_text(const RunInfo& info, const View& view, std::uint32_t node) {
  const NodeView& one = view.nodes()[node];
  std::string out = fmt::format("  {:<16} {}, incarnation {}", info.nodes[node].name,
                                one.up ? "up" : "down", one.incarnation.value());
  if (info.nodes[node].kind == "client") {
    out += fmt::format(", {} acked, {} delivered, {} failed, {} batches in flight", one.acked,
                       one.delivered, one.failed, one.in_flight.size());
    for (const trace::PositionView& position : one.positions) {
      out += fmt::format("\n    reads {} from {}", partition_text(info, position.partition),
                         position.next.value());
    }
    return out + "\n";
  }
  if (const trace::ZooKeeperView* server = view.zookeeper(node)) {
    if (!server->zxid) return out + "\n";
    out += fmt::format(", {}", trace::role_name(server->role));
    if (server->epoch > 0) out += fmt::format(" of epoch {}", server->epoch);
    return out + fmt::format(", zxid {:#x}\n", *server->zxid);
  }
  if (trace::has_zookeeper(info.nodes)) {
    if (one.controls) {
      out += fmt::format(", {} controller of epoch {}",
                         view.controller() == node ? "active" : "zombie", one.controls->value());
    }
    if (one.up) out += ", " + run::word_of(note::BrokerStateChanged{one.broker_state}, "state");
    return out + (one.fenced ? ", unregistered\n" : ", registered\n");
  }
  if (one.quorum) {
    out += fmt::format(", quorum {} of epoch {}",
                       run::word_of(note::QuorumRoleChanged{one.quorum->role, {}, {}}, "role"),
                       one.quorum->epoch.value());
  }
  if (one.controls) out += ", active controller";
  if (one.up) out += fmt::format(", next metadata offset {}", one.metadata_next.value());
  if (info.nodes[node].kind != "controller") {
    if (one.up) out += ", " + run::word_of(note::BrokerStateChanged{one.broker_state}, "state");
    out += one.fenced ? ", fenced" : one.in_controlled_shutdown ? ", stopping" : ", unfenced";
  }
  return out + "\n";
}

std::string log_text(const RunInfo& info, const PartitionView& partition, const LogView& log) {
  std::string out = fmt::format("    {:<16} {:<9} start {}, high watermark {}, synced {}, end {}",
                                info.nodes[log.node].name,
                                !log.open     ? "closed"
                                : log.leading ? "leader"
                                              : "follower",
                                log.log_start.value(), log.high_watermark.value(),
                                log.synced_end.value(), log.log_end.value());
  if (log.transactions.used) out += fmt::format(", last stable {}", log.last_stable().value());
  if (log.cleaned) {
    out += fmt::format(", cleaned [{}, {})", log.cleaned->from.value(), log.cleaned->to.value());
  }
  if (log.leader_epoch >= LeaderEpoch(0)) {
    out += fmt::format(", leader epoch {}", log.leader_epoch.value());
  }
  if (!log.epochs.empty()) out += ", epochs";
  for (const trace::EpochRange& range : log.epochs) {
    out += fmt::format(" {}@{}", range.epoch.value(), range.start.value());
  }
  if (const auto apart = divergence(partition, log)) {
    out += fmt::format(", diverges from {}", apart->from.value());
  }
  return out + "\n";
}

std::string partition_block(const RunInfo& info, const PartitionView& partition,
                            const TransactionsAt& transactions) {
  std::string out = "  " + partition_text(info, partition.ref);
  if (partition.ref != kMetadataPartition) {
    out += fmt::format(
        ": leader {}, leader epoch {}, ISR {}{}{}",
        partition.leader ? std::to_string(partition.leader->value()) : std::string("none"),
        partition.leader_epoch.value(), replicas_text(partition, partition.isr),
        trace::has_zookeeper(info.nodes) ? "" : ", ELR " + replicas_text(partition, partition.elr),
        partition.deleted ? ", deleted" : "");
  }
  out += "\n";
  for (const LogView& log : partition.logs) {
    out += log_text(info, partition, log) + transactions.open_in(partition, log);
  }
  return out;
}

std::string fault_text(const RunInfo& info, const trace::FaultView& fault) {
  const auto names = [&info](const std::vector<std::uint32_t>& nodes) {
    std::string out;
    for (const std::uint32_t node : nodes) out += " " + info.nodes[node].name;
    return out.empty() ? std::string(" all") : out;
  };
  const std::string_view kind =
      fault.kind >= 0 && static_cast<std::size_t>(fault.kind) < world::kFaultKinds
          ? world::fault_name(static_cast<world::FaultKind>(fault.kind))
          : "?";
  return fmt::format("  {} on{}, since event {}\n", kind, names(fault.nodes), fault.since);
}

std::string view_text(const RunInfo& info, const View& view, const trace::Event* event,
                      const GroupsAt& groups) {
  std::string out = fmt::format("{}: seed {}, event {} of {}, {} s\n", info.scenario_name,
                                info.seed, view.event(), info.events, in_seconds(view.time(), 6));
  if (event != nullptr) {
    out += fmt::format("event     {} {}\n", info.nodes[event->node].name,
                       trace::input_name(event->input.kind));
    const auto assignment = [&view](PartitionRef ref) {
      const auto& all = view.partitions();
      const auto found = std::find_if(all.begin(), all.end(),
                                      [ref](const PartitionView& one) { return one.ref == ref; });
      return found == all.end() ? std::vector<NodeId>() : found->replicas;
    };
    for (const Note& note : event->notes) {
      out += "  " + run::with_topic_names(to_string(note, assignment), info.topics) + "\n";
    }
  }
  out += "nodes\n";
  for (std::uint32_t i = 0; i < view.nodes().size(); ++i) out += node_text(info, view, i);
  out += "partitions\n";
  const TransactionsAt transactions(info, view);
  for (const PartitionView& partition : view.partitions()) {
    out += partition_block(info, partition, transactions);
  }
  out += groups_text(groups, info, view) + transactions.text();
  if (!view.faults().empty()) out += "faults\n";
  for (const trace::FaultView& fault : view.faults()) out += fault_text(info, fault);
  return out;
}

std::string inspection_text(const run::Inspection& found) {
  constexpr std::size_t kChangesMost = 60;
  std::string out = "details from running the scenario again\n";
  if (!found.message.empty()) out += "  received " + found.message + "\n";
  for (const std::string& message : found.messages) out += "  sent " + message + "\n";
  out += fmt::format("  {} file operations, {} fields of the node changed\n", found.file_operations,
                     found.changes.size());
  for (std::size_t i = 0; i < std::min(kChangesMost, found.changes.size()); ++i) {
    const run::FieldChange& change = found.changes[i];
    out += fmt::format("    {}: {} -> {}\n", change.path,
                       change.before.empty() ? "(none)" : change.before,
                       change.after.empty() ? "(none)" : change.after);
  }
  return out;
}

std::string inspection_json(const run::Inspection& found) {
  std::string out = fmt::format("{{ \"received\": {}, \"sent\": [",
                                found.message.empty() ? "null" : found.message);
  for (std::size_t i = 0; i < found.messages.size(); ++i) {
    out += (i == 0 ? "" : ", ") + found.messages[i];
  }
  out += fmt::format("], \"file_operations\": {}, \"changes\": [", found.file_operations);
  for (std::size_t i = 0; i < found.changes.size(); ++i) {
    const run::FieldChange& change = found.changes[i];
    out += fmt::format("{}{{ \"path\": {}, \"before\": {}, \"after\": {} }}", i == 0 ? "" : ", ",
                       json_quoted(change.path), json_quoted(change.before),
                       json_quoted(change.after));
  }
  return out + "] }";
}

std::string view_json(const RunInfo& info, const View& view, const trace::Event* event,
                      const GroupsAt& groups) {
  std::string out = fmt::format("{{\n  \"scenario\": {},\n  \"seed\": {},\n  \"node_names\": [",
                                json_quoted(info.scenario_name), info.seed);
  for (std::size_t i = 0; i < info.nodes.size(); ++i) {
    out += (i == 0 ? "" : ", ") + json_quoted(info.nodes[i].name);
  }
  out += "],\n  \"topics\": {";
  bool first = true;
  for (const auto& [id, name] : info.topics) {
    out +=
        fmt::format("{}{}: {}", first ? "" : ", ", json_quoted(to_string(id)), json_quoted(name));
    first = false;
  }
  out += "},\n  \"notes\": [";
  for (std::size_t i = 0; event != nullptr && i < event->notes.size(); ++i) {
    out += (i == 0 ? "" : ", ") +
           json_quoted(run::with_topic_names(to_string(event->notes[i]), info.topics));
  }
  return out + "],\n  \"groups\": " + groups_json(groups, info, view) +
         ",\n  \"transactions\": " + TransactionsAt(info, view).json() +
         ",\n  \"view\": " + state_json(view);
}

// The event again, by re-execution; the record and the run must be the same.
Result<run::Inspection> again(const RunInfo& info, const trace::Event& event) {
  if (info.fingerprint != trace::source_fingerprint()) {
    return Error{"--exact: the run file was recorded by build " + info.fingerprint +
                 ", this program is " + trace::source_fingerprint()};
  }
  const scenario::ReadResult read =
      scenario::read(info.scenario, info.scenario_name, scenario::Naming::kOpen);
  if (!read.ok()) return Error{"--exact: the scenario in the run file cannot be read"};
  run::Timeline timeline(
      std::make_shared<const scenario::Plan>(scenario::resolve(read.model, info.seed)));
  Result<run::Inspection> found = run::inspect(timeline, event.number);
  if (!found) return Error{"--exact: " + found.error().message};
  const trace::Event& other = found.value().event;
  const auto hash = [](const Note& note) { return note_hash(note); };
  const bool same =
      other.time == event.time && other.node == event.node &&
      std::equal(other.notes.begin(), other.notes.end(), event.notes.begin(), event.notes.end(),
                 [&hash](const Note& a, const Note& b) { return hash(a) == hash(b); });
  if (!same) return Error{"--exact: running the scenario again gives a different event"};
  return found;
}

}  // namespace

ExitCode show(const trace::RunFileReader& run, const TraceVerb& verb) {
  const RunInfo& info = run.info();
  const Result<Place> place = verb.at.empty() ? Place{info.events, {}} : parse_place(verb.at, info);
  if (!place) {
    complain(fmt::format("trace show: --at {}: {}", verb.at, place.error().message));
    return ExitCode::kBadInput;
  }
  const Place& at = place.value();
  trace::Cursor cursor(run);
  const Result<> there = at.event ? cursor.seek(*at.event) : cursor.seek(at.time);
  if (!there) {
    complain(there.error().message);
    return ExitCode::kBadInput;
  }
  const Result<GroupsAt> groups = groups_at(run, cursor.view().event());
  if (!groups) {
    complain(groups.error().message);
    return ExitCode::kBadInput;
  }
  const bool json = verb.format == Format::kJson;
  std::string out = json ? view_json(info, cursor.view(), cursor.event(), groups.value())
                         : view_text(info, cursor.view(), cursor.event(), groups.value());
  if (verb.exact && cursor.event() != nullptr) {
    const Result<run::Inspection> found = again(info, *cursor.event());
    if (!found) {
      complain(verb.file + ": " + found.error().message);
      return ExitCode::kBadInput;
    }
    out +=
        json ? ",\n  \"exact\": " + inspection_json(found.value()) : inspection_text(found.value());
  }
  if (json) out += "\n}\n";
  return print(out) ? ExitCode::kAsExpected : ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
