#include "sim/kafka/support.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <set>

#include "engine/base/note_list.hpp"
#include "engine/base/note_set.hpp"
#include "engine/base/printable.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/target.hpp"

namespace logarium::kafka {
namespace {

using scenario::Model;
using Lines = std::vector<std::string>;

// They need only the clients' histories and the logs on disk.
constexpr std::array<std::string_view, 14> kJudged = {"R3", "T1", "T2", "T3", "T5", "K1", "K2",
                                                      "K3", "K4", "K5", "K6", "K7", "K8", "K9"};
constexpr std::array<std::string_view, 8> kUnobserved = {
    "rebalances",         "longest rebalance",
    "partitions moved",   "partition-seconds without owner",
    "time without owner", "missed deletions",
    "votes refused",      "bytes lost"};

// Those of the watches, of the world and of simulated clients.
constexpr NoteSet kObservedNotes = NoteSet::of<
    note::BecameLeader, note::BecameFollower, note::Appended, note::Truncated, note::ReplicaDeleted,
    note::HighWatermarkMoved, note::ProduceAnswered, note::TransactionEnded, note::ControllerActive,
    note::TopicCreated, note::TopicDeleted, note::ReplicaPlaced, note::PartitionCommitted,
    note::BrokerFenced, note::BrokerUnfenced, note::GroupStateChanged, note::RebalanceCompleted,
    note::OffsetCommitted, note::ZooKeeperRoleChanged, note::ErrorInjected, note::ProcessStarted,
    note::ProcessEnded, note::DiskWiped, note::FaultBegan, note::FaultEnded,
    note::ProducerIdAssigned, note::BatchSent, note::BatchSplit, note::BatchAcked,
    note::BatchFailed, note::Delivered, note::PositionReset, note::TruncationDetected,
    note::MemberJoined, note::PartitionAssigned, note::PartitionRevoked, note::CommitAcked,
    note::PositionFromCommit>();

bool names_clients_alone(const scenario::Target& target) {
  using Kind = scenario::TargetKind;
  if (target.kind == Kind::kRandom) return names_clients_alone(target.inner.front());
  return target.kind == Kind::kClient || target.kind == Kind::kClients ||
         target.kind == Kind::kMembers;
}

std::string why_not_action(const scenario::Action& action) {
  using Layer = scenario::Descriptor::Layer;
  const scenario::Descriptor& kind = action.descriptor();
  const bool of_clients = std::ranges::all_of(action->target, [](const std::string& text) {
    const scenario::ParsedTarget parsed = scenario::parse_target(text);
    return parsed.target && names_clients_alone(*parsed.target);
  });
  const auto is = [&kind](auto... names) { return ((kind.name == names) || ...); };
  if (kind.layer == Layer::kDisk) return "Kafka's disks are real";
  if (kind.layer == Layer::kDeadline) return "Kafka's timers cannot be moved";
  if (kind.layer == Layer::kClock && !of_clients) return "Kafka's servers share the real clock";
  if (is("slow node") && !of_clients) return "a JVM cannot be slowed down by a factor";
  if (is("new address")) return "a JVM keeps its address";
  if (is("change broker config", "change group config"))
    return "the judge follows only the configs of topics";
  if (is("reset offsets")) return "the judge does not see who commits an offset";
  if (is("duplicate")) return "TCP never delivers a message twice";
  if (kind.layer == Layer::kTls || is("revoke credentials", "add acl", "remove acl"))
    return "the cluster has no TLS, SASL or ACLs";
  return {};
}

std::string lower_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

// These change batches in the log, where the judge looks for them as they were sent.
void add_configs(const std::string& where, const scenario::ConfigMap& config, Lines& out) {
  for (const auto& [name, value] : config) {
    const std::string text = lower_case(value.text);
    const std::string setting = printable(fmt::format("{}: {}={}", where, name, value.text));
    if (name.starts_with("logarium.")) out.push_back(setting + " is no config of Kafka");
    if (name.ends_with("cleanup.policy") && text.find("compact") != std::string::npos)
      out.push_back(setting + ": compacted logs are not followed");
  }
}

void add_action_configs(const scenario::Action& action, Lines& out) {
  if (const auto* change = action.as<scenario::faults::ChangeConfig>())
    add_configs("topic " + change->topic, change->config, out);
  if (const auto* create = action.as<scenario::faults::CreateTopic>())
    add_configs("topic " + create->topic.name, create->topic.config, out);
}

void add_machines(const Model& model, Lines& out) {
  const auto add_if = [&out](bool given, const char* line) {
    if (given) out.emplace_back(line);
  };
  const auto disk = [](const scenario::Disk& one) {
    return std::tie(one.write_latency, one.read_latency, one.sync_latency, one.capacity);
  };
  const auto tcp = [](const scenario::Tcp& one) {
    return std::tie(one.retransmit_timeout, one.retransmit_timeout_max, one.retries,
                    one.syn_retries, one.keepalive_time, one.keepalive_interval,
                    one.keepalive_probes);
  };
  const Model usual;
  add_if(model.cluster.security.protocol != scenario::SecurityKind::kPlaintext,
         "cluster.security: the proxy needs plaintext");
  add_if(model.network.mode != scenario::NetworkMode::kTcp, "network.mode: Kafka uses TCP");
  add_if(tcp(model.network.tcp) != tcp(usual.network.tcp),
         "network.tcp: the JVMs use the kernel's timers");
  add_if(disk(model.disk) != disk(usual.disk), "disk: Kafka's disks are real");
  add_if(model.clocks.offset != usual.clocks.offset || model.clocks.drift != usual.clocks.drift,
         "clocks: Kafka's servers share the real clock");
  add_if(!scenario::rules_switched_off(model).empty(), "rules: Kafka's cannot be switched off");
  add_if(model.sample != 1, "sample: Kafka needs every record");
  add_if(model.fuzzers > 0, "fuzzers: they need simulated servers");
}

void add_version(const Model& model, const Installation& installation, Lines& out) {
  if (model.cluster.has_zookeeper() && !installation.has_zookeeper())
    out.push_back("cluster.metadata: " + installation.name() + " has no ZooKeeper mode");
  const auto is_newer = [](const scenario::Client& client) {
    const auto protocol = client.config.find("group.protocol");
    return protocol != client.config.end() && protocol->second.text == "consumer";
  };
  if (installation.release.first < 4 && std::ranges::any_of(model.clients, is_newer))
    out.emplace_back("group.protocol=consumer needs Kafka 4");
}

void add_expectations(const scenario::Expect& expect, Lines& out) {
  for (const auto* limits : {&expect.at_least, &expect.at_most}) {
    for (const auto& [name, limit] : *limits) {
      if (std::ranges::count(kUnobserved, scenario::parse_count_name(name).value().count->name) > 0)
        out.push_back(printable(fmt::format("expect: the count \"{}\" is not observable", name)));
    }
  }
  for (std::size_t i = 0; i < note_kinds(); ++i) {
    if (!kObservedNotes.has(i) && std::ranges::count(expect.happened, note_name(i)) > 0)
      out.push_back(fmt::format("expect: \"{}\" is not observable", note_name(i)));
  }
  const auto is_named = [&expect](std::string_view id) { return expect.verdict.ends_with(id); };
  if (expect.verdict.starts_with("fail:") && std::ranges::none_of(kJudged, is_named))
    out.push_back(printable(
        fmt::format("expect: \"{}\" names a property that is not observable", expect.verdict)));
}

}  // namespace

world::ForeignServers describe_servers(const Installation& installation) {
  return {installation.name(),
          {kJudged.begin(), kJudged.end()},
          {kUnobserved.begin(), kUnobserved.end()}};
}

std::string why_not(const scenario::When& when) {
  const auto is = [&when](auto... kinds) { return ((when.what == kinds) || ...); };
  if (is(scenario::when_isr(), scenario::when_high_watermark(), scenario::when_group(),
         scenario::when_request(), scenario::when_fault()))
    return {};
  const auto note = static_cast<std::size_t>(when.what);
  if (note < note_kinds() && kObservedNotes.has(note)) return {};
  return printable(fmt::format("the condition \"{}\" is not observable", when_text(when)));
}

std::string why_not(const scenario::Fault& fault) {
  Lines whys = {why_not_action(fault.action), fault.when ? why_not(*fault.when) : "",
                fault.until ? why_not(*fault.until) : ""};
  add_action_configs(fault.action, whys);
  std::erase(whys, "");
  if (whys.empty()) return {};
  return fmt::format("fault \"{}\": {}", fault.action.descriptor().name, fmt::join(whys, "; "));
}

std::vector<std::string> impossible_in(const scenario::Plan& plan,
                                       const Installation& installation) {
  const Model& model = plan.model;
  Lines out;
  add_machines(model, out);
  add_version(model, installation, out);
  add_configs("cluster", model.cluster.config, out);
  for (const scenario::BrokerOverride& own : model.cluster.per_broker)
    add_configs(fmt::format("broker {}", own.broker), own.config, out);
  for (const scenario::Topic& topic : model.topics) {
    if (!metadata::is_internal(topic.name)) add_configs("topic " + topic.name, topic.config, out);
  }
  for (const scenario::Fault& fault : model.faults) out.push_back(why_not(fault));
  add_expectations(model.expect, out);
  std::set<std::string> seen = {""};
  std::erase_if(out, [&seen](const std::string& line) { return !seen.insert(line).second; });
  return out;
}

std::vector<std::string> caveats_of(const scenario::Plan& plan, const Installation& installation) {
  Lines out;
  const auto cuts_power = [](const scenario::Fault& fault) {
    return fault.action.as<scenario::faults::PowerLoss>() != nullptr;
  };
  if (std::ranges::any_of(plan.model.faults, cuts_power)) {
    out.emplace_back(
        "a power loss keeps the page cache here, so it loses no data; only its timing is real");
  }
  const scenario::Cluster& cluster = plan.model.cluster;
  if (cluster.start_time.greatest() > 0)
    out.emplace_back("\"start time\" has no effect here: a restart takes as long as its JVM needs");
  if (cluster.elr && !cluster.has_zookeeper() && installation.release.first < 4)
    out.push_back(installation.name() + " has no eligible leader replicas (KIP-966)");
  return out;
}

}  // namespace logarium::kafka
