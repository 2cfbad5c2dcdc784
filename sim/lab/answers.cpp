#include "sim/lab/answers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/base/note_group.hpp"
#include "engine/base/text_encoding.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/lab/fates.hpp"
#include "sim/lab/standing.hpp"
#include "sim/report/report.hpp"

namespace logarium::lab {
namespace {

using Json = nlohmann::ordered_json;

constexpr int kIndent = 2;

std::string dumped(const Json& json, int indent = kIndent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace) + "\n";
}

Json status_json(const FaultStatus& status) {
  constexpr std::array<const char*, 3> kStates = {"waiting", "on", "ended"};
  return {{"id", status.id},
          {"fault", status.action},
          {"state", kStates[static_cast<std::size_t>(status.state)]},
          {"targets", status.targets},
          {"seen", status.tally.seen},
          {"fired", status.tally.hits},
          {"fired_at", status.tally.numbers},
          {"missed", status.missed},
          {"nearest", status.nearest.empty() ? Json() : Json(status.nearest)},
          {"remarks", status.remarks}};
}

Json statuses_json(const Lab& lab, const std::vector<std::string>& ids) {
  Json list = Json::array();
  for (const std::string& id : ids) list.push_back(status_json(lab.faults().status(id)));
  return list;
}

Json ids_json(const std::vector<NodeId>& nodes) {
  Json list = Json::array();
  for (const NodeId id : nodes) list.push_back(id.value());
  return list;
}

Json process_json(const world::World& world, NodeIndex node) {
  const bool up = world.state(node) == world::ProcessState::kUp;
  return {{"id", world.node_id(node).value()},
          {"state", !up                  ? "down"
                    : world.paused(node) ? "paused"
                                         : "up"}};
}

Json brokers_json(const Lab& lab) {
  Json list = Json::array();
  for (const Gateway::Door& door : lab.gateway().doors()) {
    const NodeIndex node = lab.run().driver().roster().by_id.at(door.broker);
    Json broker = process_json(lab.run().world(), node);
    broker["host"] = door.advertised.host;
    broker["port"] = door.advertised.port;
    broker["fenced"] = lab.run().suite().state().node(node).fenced;
    list.push_back(std::move(broker));
  }
  return list;
}

Offset stable_end_of(const run::Run& run, const checkers::PartitionState& partition) {
  const checkers::TransactionLedger& transactions = run.suite().state().transactions();
  return transactions.active() ? transactions.stable_end(partition) : partition.ghost_end;
}

Json partitions_json(const run::Run& run) {
  std::map<std::pair<std::string, std::int32_t>, Json> by_name;
  for (const auto& [ref, placed] : run.driver().watch().partitions()) {
    const std::string* topic = run.driver().watch().name_of(ref.topic);
    const checkers::PartitionState* partition = run.suite().state().find(ref);
    if (topic == nullptr || partition == nullptr || metadata::is_internal(*topic)) continue;
    const checkers::ReplicaState* leader =
        placed.leader ? partition->replica(*placed.leader) : nullptr;
    by_name[{*topic, ref.partition.value()}] = {
        {"topic", *topic},
        {"partition", ref.partition.value()},
        {"leader", placed.leader ? Json(placed.leader->value()) : Json()},
        {"leader_epoch", placed.leader_epoch.value()},
        {"replicas", ids_json(placed.replicas)},
        {"isr", ids_json(placed.members(placed.isr))},
        {"log_start", partition->ghost_start.value()},
        {"high_watermark", partition->ghost_end.value()},
        {"last_stable", stable_end_of(run, *partition).value()},
        {"log_end", leader == nullptr ? Json() : Json(leader->log_end.value())}};
  }
  Json list = Json::array();
  for (auto& [name, partition] : by_name) list.push_back(std::move(partition));
  return list;
}

Json offsets_json(const run::Run& run, const checkers::GroupState& group) {
  Json list = Json::array();
  for (const checkers::GroupPartition& one : group.partitions) {
    const std::string* topic = run.driver().watch().name_of(one.ref.topic);
    const checkers::PartitionState* partition = run.suite().state().find(one.ref);
    const std::optional<Offset> committed = one.committed();
    if (topic == nullptr || partition == nullptr || !committed) continue;
    list.push_back({{"topic", *topic},
                    {"partition", one.ref.partition.value()},
                    {"committed", committed->value()},
                    {"lag", run::lag_in(run.suite().state(), one)}});
  }
  return list;
}

Json groups_json(const run::Run& run) {
  const scenario::Watch& watch = run.driver().watch();
  Json list = Json::array();
  for (const checkers::GroupState& group : run.suite().state().groups().all()) {
    if (group.name.empty() || run.suite().state().is_fuzzed(group.ref)) continue;
    const note::GroupStateChanged* known = watch.group(group.name);
    const note::GroupStateChanged told = known == nullptr ? note::GroupStateChanged{} : *known;
    const auto home = scenario::home_of(group::kOffsetsTopic, group.name, watch);
    const std::optional<NodeId> coordinator =
        home ? watch.partitions().at(*home).leader : std::nullopt;
    list.push_back({{"group", group.name},
                    {"state", state_word(told)},
                    {"generation", told.generation.value()},
                    {"members", told.members},
                    {"coordinator", coordinator ? Json(coordinator->value()) : Json()},
                    {"coordinator_available", coordinator && !lacks_coordinator(run, group.name)},
                    {"offsets", offsets_json(run, group)}});
  }
  return list;
}

Json clients_json(const Clients& clients) {
  Json list = Json::array();
  for (const auto& [id, client] : clients.all()) {
    if (client.requests == 0) continue;
    Json groups = Json::array();
    for (const auto& [group, membership] : client.groups) groups.push_back(group);
    list.push_back({{"id", id},
                    {"software", client.software.empty() ? Json() : Json(client.software)},
                    {"connections", client.connections},
                    {"requests", client.requests},
                    {"groups", std::move(groups)}});
  }
  return list;
}

// Bytes that are no UTF-8 stand as "key_hex".
void put_bytes(Json& line, const std::string& name, const std::optional<ByteView>& bytes) {
  const std::string_view text = bytes ? text_of(*bytes) : "";
  const bool is_text = utf8_prefix(text) == text.size();
  line[name] = bytes && is_text ? Json(std::string(text)) : Json();
  if (is_text) return;
  std::string hex;
  for (const std::byte byte : *bytes) hex += fmt::format("{:02x}", static_cast<unsigned>(byte));
  line[name + "_hex"] = std::move(hex);
}

// `fate`: null for a record of a simulated client.
Json record_json(PartitionIndex partition, const protocol::RecordView& record, const Fate* fate) {
  Json line = {{"partition", partition.value()}, {"offset", nullptr}};
  put_bytes(line, "key", record.key);
  put_bytes(line, "value", record.value);
  line["client"] = fate == nullptr ? Json() : Json(fate->last->client->id);
  line["outcome"] = fate == nullptr ? Json() : Json(fate->outcome());
  line["appended"] = fate == nullptr ? 1 : (fate->kept + fate->sent() - 1) / fate->sent();
  line["groups"] = Json::array();
  return line;
}

std::set<std::string> groups_sent(const history::History& history, const StoredRecord& stored) {
  const history::Range range{stored.epoch, stored.record.offset, stored.record.offset + 1};
  std::set<std::string> groups;
  for (const auto& [id, reading] : history.partitions().at(stored.partition.ref).readings) {
    const std::string& group = history.readers()[id].group;
    const bool sent =
        reading.deliveries.at(range).first != history::Deliveries::State::kUndelivered;
    if (sent && !group.empty()) groups.insert(group);
  }
  return groups;
}

}  // namespace

std::string fault_json(const Lab& lab, const std::string& id) {
  return dumped(status_json(lab.faults().status(id)), -1);
}

std::string faults_json(const Lab& lab, const std::vector<std::string>& ids) {
  return dumped(statuses_json(lab, ids), -1);
}

std::string posted_json(const Lab& lab, const std::vector<std::string>& ids) {
  Json all = statuses_json(lab, ids);
  Json first = all.front();
  first["faults"] = std::move(all);
  return dumped(first, -1);
}

std::string verdict_json(const Lab& lab, const run::Outcome& outcome) {
  return run::to_json(outcome, dumped({{"faults", statuses_json(lab, lab.faults().ids())},
                                       {"report", run::to_text(outcome)}}));
}

std::string state_json(const Lab& lab) {
  const run::Run& run = lab.run();
  Json controllers = Json::array();
  for (const NodeIndex node : run.driver().roster().controllers) {
    controllers.push_back(process_json(run.world(), node));
  }
  Json zookeepers = Json::array();
  for (const NodeIndex node : run.driver().roster().zookeepers) {
    Json& one = zookeepers.emplace_back(process_json(run.world(), node));
    one["id"] = zookeepers.size();
    one["leader"] = run.suite().state().node(node).leads_ensemble;
  }
  const std::optional<NodeIndex> last = run.driver().watch().controller();
  const bool active = last && run.suite().state().node(*last).controls();
  return dumped({{"brokers", brokers_json(lab)},
                 {"controllers", std::move(controllers)},
                 {"zookeepers", std::move(zookeepers)},
                 {"controller", active ? Json(run.world().node_id(*last).value()) : Json()},
                 {"partitions", partitions_json(run)},
                 {"groups", groups_json(run)},
                 {"clients", clients_json(lab.clients())}});
}

std::string records_json(const Lab& lab, const std::string& topic) {
  const Fates fates(lab.run(), lab.ledger(), {topic});
  struct Hidden {
    const char* transaction = nullptr;
    std::set<std::string> groups;  // that read uncommitted records
  };
  std::map<std::uint64_t, Hidden> hidden;  // by identity
  std::string out;
  fates.each_stored([&](const StoredRecord& stored) {
    if (stored.deleted) return;
    if (!stored.visible) {
      const auto outcome = lab.run().suite().state().transactions().outcome_at(
          stored.partition, stored.record.offset);
      Hidden& one = hidden[stored.identity];
      one.transaction = outcome == note::TransactionOutcome::kUnknown ? "open" : "aborted";
      one.groups.merge(groups_sent(lab.run().history(), stored));
      return;
    }
    const PartitionRef ref = stored.partition.ref;
    Json line = record_json(ref.partition, stored.record, fates.find(stored.identity));
    if (stored.record.offset < stored.partition.ghost_end)
      line["offset"] = stored.record.offset.value();
    line["groups"] = groups_sent(lab.run().history(), stored);
    out += dumped(line, -1);
  });
  std::set<std::uint64_t> listed;
  for (const Attempt& attempt : lab.ledger().attempts()) {
    if (*attempt.topic != topic) continue;
    fates.each_sent(attempt, [&](const protocol::RecordView& record, std::uint64_t identity) {
      const Fate* fate = fates.find(identity);
      if (fate->last != &attempt || fate->kept >= fate->sent() || !listed.insert(identity).second)
        return;
      Json line = record_json(attempt.partition.partition, record, fate);
      if (const auto why = hidden.find(identity); why != hidden.end()) {
        line["transaction"] = why->second.transaction;
        line["groups"] = why->second.groups;
      }
      for (const char* outcome : fate->unstored()) {
        line["outcome"] = outcome;
        out += dumped(line, -1);
      }
    });
  }
  return out;
}

std::string bootstrap_of(const Lab& lab) { return bootstrap_of(lab.gateway().doors()); }

std::string ready_json(const Lab& lab, const std::string& control, const std::string& rest,
                       std::int64_t pid) {
  Json brokers = Json::array();
  for (const Gateway::Door& door : lab.gateway().doors()) {
    brokers.push_back({{"id", door.broker.value()},
                       {"host", door.advertised.host},
                       {"port", door.advertised.port}});
  }
  Json line = {{"ready", true},
               {"bootstrap", bootstrap_of(lab)},
               {"control", control},
               {"brokers", std::move(brokers)},
               {"cluster", scenario::kClusterId},
               {"pid", pid}};
  if (!rest.empty()) line["rest"] = rest;
  if (const Security* security = lab.security()) {
    line["security"] = Json::parse(security->users().front().second.json);
    for (const auto& [name, user] : security->users()) line["users"][name] = Json::parse(user.json);
  }
  return dumped(line, -1);
}

}  // namespace logarium::lab
