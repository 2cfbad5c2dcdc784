#include "sim/kafka/java_workload.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <set>
#include <sstream>

#include "engine/base/printable.hpp"
#include "sim/lab/requests.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/admin.hpp"

namespace logarium::kafka {
namespace {

using scenario::Client;

// A scenario may use the short names.
std::string assignor_class(const std::string& name) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> kClasses = {{
      {"range", "RangeAssignor"},
      {"roundrobin", "RoundRobinAssignor"},
      {"sticky", "StickyAssignor"},
      {"cooperative-sticky", "CooperativeStickyAssignor"},
  }};
  for (const auto& [word, type] : kClasses) {
    if (word == name) return fmt::format("org.apache.kafka.clients.consumer.{}", type);
  }
  return name;
}

void add_producing(const scenario::Plan& plan, const Client& client, std::int64_t turn,
                   Properties& out) {
  const auto set = [&out](const std::string& key, std::int64_t value) {
    out["workload." + key] = std::to_string(value);
  };
  const Duration spacing = seconds(3600) / client.rate.value();
  const std::int64_t records = client.records.value();
  out["workload.topic"] = client.topic;
  set("first", spacing.ns * (turn + 1));
  set("interval", spacing.ns * client.count.value());
  set("poisson", client.spacing == scenario::SpacingKind::kPoisson ? 1 : 0);
  set("stop", plan.chaos.ns);
  set("records", records > 0 ? records : std::numeric_limits<std::int64_t>::max());
  set("bytes", client.value_size.value());
  set("random", scenario::random_bytes_of(client));
  set("keys", client.keys ? client.keys->high + 1 : 0);
  if (const auto duration = scenario::transaction_duration_of(client)) {
    out["transactional.id"] = scenario::transactional_id(client, out.at("workload.name"));
    set("transaction", duration->value());
    set("aborts", client.aborts.value());
    set("restart", client.restart_after.value());
  }
}

void add_assignment(const scenario::Model& model, const Client& client, Properties& out) {
  std::vector<std::string> partitions;
  for (const std::string& text : client.assign) {
    const auto topic = std::ranges::find(model.topics, text, &scenario::Topic::name);
    if (topic == model.topics.end()) partitions.push_back(text);
    for (std::int64_t i = 0; topic != model.topics.end() && i < topic->partitions.value(); ++i)
      partitions.push_back(fmt::format("{}-{}", text, i));
  }
  out["workload.assign"] = fmt::format("{}", fmt::join(partitions, ","));
  if (client.from == scenario::ReadFrom::kLatest) out["workload.from.end"] = "1";
}

void add_membership(const Client& client, const std::string& name, Properties& out) {
  using scenario::CommitKind;
  out["group.id"] = client.group;
  if (client.is_static) out["group.instance.id"] = name;
  std::vector<std::string> assignors;
  for (const std::string& one : client.assignors) assignors.push_back(assignor_class(one));
  std::string configured = out["partition.assignment.strategy"];
  std::ranges::replace(configured, ',', ' ');
  std::istringstream words(assignors.empty() ? configured : "");
  for (std::string one; words >> one;) assignors.push_back(assignor_class(one));
  out["partition.assignment.strategy"] = fmt::format("{}", fmt::join(assignors, ","));
  if (assignors.empty()) out.erase("partition.assignment.strategy");
  out.try_emplace("auto.offset.reset",
                  client.from == scenario::ReadFrom::kEarliest ? "earliest" : "latest");
  out["workload.topics"] = fmt::format("{}", fmt::join(client.topics, ","));
  out["workload.per.record"] = std::to_string(client.processing.per_record.value());
  out["workload.per.poll"] = std::to_string(client.processing.per_poll.value());
  out["workload.poll.timeout"] = std::to_string(client.poll_timeout.value());
  if (client.commit == CommitKind::kAutomatic) return;
  if (client.commit_on_revoke) out["workload.commits.revoked"] = "1";
  out["enable.auto.commit"] = "false";
  out[client.commit == CommitKind::kAfterProcessing ? "workload.commits.after"
                                                    : "workload.commits.before"] = "1";
}

void add_impossible(const Client& client, std::vector<std::string>& out) {
  const auto add_if = [&](bool given, std::string_view what) {
    if (given) out.push_back(printable(fmt::format("client {}: {}", client_name(client), what)));
  };
  const scenario::Processing& work = client.processing;
  add_if(client.kind != scenario::ClientKind::kProducer &&
             client.kind != scenario::ClientKind::kConsumer,
         "only producers and consumers exist in Java");
  add_if(
      client.has_keys() && (!client.keys || client.keys->shape == scenario::Number::Shape::kZipf),
      "keys must be uniform");
  add_if(client.tombstones.greatest() > 0, "it writes no tombstones");
  add_if(!work.per_record.is_constant() || !work.per_poll.is_constant() ||
             work.more_per_minute.greatest() > 0,
         "processing times must be constant");
  add_if(!scenario::transaction_duration_of(client).value_or(client.restart_after).is_constant() ||
             !client.restart_after.is_constant(),
         "\"transaction duration\" and \"restart after\" must be constant");
  for (const auto& [name, value] : client.config)
    add_if(name.starts_with("logarium."), name + " is no config of Kafka");
}

}  // namespace

std::vector<Properties> java_workload(const scenario::Plan& plan) {
  std::vector<Properties> all;
  std::map<std::string, std::int64_t> named;
  for (const Client& client : plan.model.clients) {
    for (std::int64_t turn = 0; turn < client.count.value(); ++turn) {
      const std::string base = client_name(client);
      const std::string name = fmt::format("{}-{}", base, ++named[base]);
      Properties& out = all.emplace_back();
      for (const auto& [key, value] : client.config) out[key] = value.text;
      // Faults name a real client by its client.id.
      out["client.id"] = out["workload.name"] = name;
      out["workload.application"] = std::to_string(all.size());
      out["workload.seed"] = std::to_string((plan.seed + all.size()) & 0xffff'ffffU);
      out["workload.start"] = std::to_string(client.start.value());
      if (client.kind == scenario::ClientKind::kProducer) {
        add_producing(plan, client, turn, out);
      } else if (client.group.empty()) {
        add_assignment(plan.model, client, out);
      } else {
        add_membership(client, name, out);
      }
    }
  }
  return all;
}

std::vector<std::string> impossible_in_java(const scenario::Plan& plan) {
  const scenario::Model& model = plan.model;
  std::vector<std::string> out;
  if (model.cluster.security.protocol != scenario::SecurityKind::kPlaintext)
    out.emplace_back("cluster.security: the Java clients use plaintext");
  if (model.network.mode != scenario::NetworkMode::kTcp)
    out.emplace_back("network.mode: the Java clients use TCP");
  if (model.sample != 1) out.emplace_back("sample: the Java clients send every record");
  if (plan.heal != scenario::HealKind::kAll) out.emplace_back("phases: all faults must be healed");
  for (const Client& client : model.clients) add_impossible(client, out);
  const bool has_own_id = std::ranges::any_of(
      model.clients, [](const Client& client) { return client.config.contains("client.id"); });
  for (const scenario::Fault& fault : model.faults) {
    const auto* quota = fault.action.as<scenario::faults::SetQuota>();
    if (quota != nullptr && !quota->client_id.empty() && has_own_id)
      out.emplace_back(
          "set quota: a Java client's id is its name; remove client.id from its config");
    if (lab::only_simulated(fault.action, {}).empty()) continue;
    out.push_back(
        fmt::format("fault \"{}\": it needs simulated clients", fault.action.descriptor().name));
  }
  for (const auto* limits : {&model.expect.at_least, &model.expect.at_most}) {
    for (const auto& [name, limit] : *limits) {
      if (lab::is_of_simulated_clients(name))
        out.push_back(
            printable(fmt::format("expect: the count \"{}\" needs simulated clients", name)));
    }
  }
  if (model.expect.read_back != scenario::ReadBack::kAny)
    out.emplace_back("expect: \"read back\" needs simulated clients");
  std::set<std::string> seen;
  std::erase_if(out, [&seen](const std::string& line) { return !seen.insert(line).second; });
  return out;
}

}  // namespace logarium::kafka
