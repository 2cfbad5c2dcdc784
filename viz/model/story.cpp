#include "viz/model/story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/config/broker_config.hpp"
#include "engine/config/client_config.hpp"
#include "engine/txn/records.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/servers.hpp"
#include "viz/model/labels.hpp"

namespace logarium::viz {
namespace {

using scenario::Action;
namespace faults = scenario::faults;

std::string percent(std::int64_t ppm) {
  std::string out = fmt::format("{}.{:04}", ppm / 10'000, ppm % 10'000);
  out.erase(out.find_last_not_of('0') + 1);
  if (out.back() == '.') out.pop_back();
  return out + " %";
}

// What stands beside a link that the action harms.
std::string link_label(const Action& action) {
  const auto* some = action.as<faults::PartialLinkFault>();
  const bool all =
      some == nullptr || !some->share.is_constant() || some->share.value() == 1'000'000;
  const std::string share = all ? "" : " " + percent(some->share.value());
  if (const auto* latency = action.as<faults::Latency>()) {
    return fmt::format("+{}{}{}", how_long(Duration{latency->by.greatest()}),
                       latency->by.is_constant() ? "" : " at most", all ? "" : " of" + share);
  }
  if (const auto* filter = action.as<faults::Filter>())
    return "filter " + (filter->api.empty() ? "all" : filter->api);
  if (const auto* bandwidth = action.as<faults::Bandwidth>())
    return scenario::unit_text(scenario::Unit::kByteRate, bandwidth->limit.greatest());
  if (action.as<faults::Cut>() != nullptr) return "network partition";
  return std::string(action.descriptor().name) + share;
}

constexpr const char* kMinIsr = "min.insync.replicas";

int min_isr_of(const scenario::ConfigMap& config, int otherwise, const char* name = kMinIsr) {
  const auto found = config.find(name);
  if (found == config.end()) return otherwise;
  const scenario::ConfigValue& value = found->second;
  if (value.number && value.number->is_constant()) return static_cast<int>(value.number->value());
  int read = otherwise;
  std::from_chars(value.text.data(), value.text.data() + value.text.size(), read);
  return read;
}

int least_among_brokers(const scenario::Model& model, const char* name) {
  int least = min_isr_of(model.cluster.config, 1, name);
  for (const scenario::BrokerOverride& one : model.cluster.per_broker) {
    least = std::min(least, min_isr_of(one.config, least, name));
  }
  return least;
}

std::optional<Duration> planned_time(const scenario::Fault& fault) {
  return fault.at && fault.at->is_constant() ? std::optional(fault.at->duration()) : std::nullopt;
}

void read_min_isr(const scenario::Model& model, Story& out) {
  out.default_min_isr = least_among_brokers(model, kMinIsr);
  for (const auto* config : faults::changed_configs(model, scenario::ConfigKind::kServer))
    out.default_min_isr = std::min(out.default_min_isr, min_isr_of(*config, out.default_min_isr));
  out.min_isr[std::string(txn::kStateTopic)] =
      least_among_brokers(model, "transaction.state.log.min.isr");
  for (const scenario::Topic& topic : model.topics) {
    out.min_isr[topic.name] = min_isr_of(topic.config, out.default_min_isr);
  }
  for (const scenario::Fault& fault : model.faults) {
    const auto add = [&](const std::string& topic, const scenario::ConfigMap& config) {
      out.min_isr_requests.push_back(
          {topic, min_isr_of(config, out.default_min_isr), planned_time(fault)});
    };
    const auto* change = fault.action.as<faults::ChangeConfig>();
    if (change != nullptr && (change->config.contains(kMinIsr) || change->deletes(kMinIsr)))
      add(change->topic, change->config);
    if (const auto* create = fault.action.as<faults::CreateTopic>())
      add(create->topic.name, create->topic.config);
    // A client may auto-create the topic again.
    if (const auto* deletion = fault.action.as<faults::DeleteTopic>()) add(deletion->topic, {});
  }
}

std::optional<Duration> outcome_seconds(const nlohmann::json& json, const char* key) {
  if (!json.is_object()) return std::nullopt;
  const auto found = json.find(key);
  if (found == json.end() || !found->is_number()) return std::nullopt;
  const double seconds_since = found->get<double>();
  if (!(seconds_since >= 0 && seconds_since < 1e9)) return std::nullopt;
  return microseconds(static_cast<std::int64_t>(std::llround(seconds_since * 1e6)));
}

using Settings = std::map<std::string, std::string, std::less<>>;

// A config as the scenario sets it; what it says wrongly, or of another kind, is passed over.
template <class C>
void add_settings(const scenario::ConfigMap& config, Settings& out, std::set<std::string>& mixed) {
  Properties properties;
  for (const auto& [name, value] : config) properties[name] = value.text;
  C parsed;
  PropertyReader reader(properties, NameKind::kOwn);
  parsed.fields(reader);
  for (const ConfigEntry& entry : config_entries(parsed)) {
    const auto [at, fresh] = out.try_emplace(entry.name, entry.value);
    if (!fresh && at->second != entry.value) mixed.insert(entry.name);
  }
}

Settings settings_of(const scenario::Model& model) {
  Settings out;
  std::set<std::string> mixed;
  add_settings<BrokerConfig>(model.cluster.config, out, mixed);
  for (const scenario::BrokerOverride& one : model.cluster.per_broker) {
    for (const auto& [name, value] : one.config) mixed.insert(name);
  }
  for (const scenario::Client& client : model.clients) {
    if (client.kind != scenario::ClientKind::kConsumer) {
      add_settings<ProducerConfig>(scenario::producer_configs(client), out, mixed);
    }
    if (client.kind != scenario::ClientKind::kProducer) {
      add_settings<ConsumerConfig>(client.config, out, mixed);
    }
  }
  for (const scenario::Fault& fault : model.faults) {
    const auto* change = fault.action.as<scenario::faults::ConfigChange>();
    if (change == nullptr || change->kind() == scenario::ConfigKind::kTopic) continue;
    const bool of_group = change->kind() == scenario::ConfigKind::kGroup;
    for (const auto& [name, value] : change->config)
      mixed.insert(of_group ? "group." + name : name);
  }
  for (const std::string& name : mixed) out.erase(name);
  return out;
}

}  // namespace

Story read_story(const trace::RunInfo& info) {
  Story out;
  const nlohmann::json outcome = nlohmann::json::parse(info.outcome, nullptr, false);
  if (const auto ready = outcome_seconds(outcome, "ready_s")) out.ready = Instant{ready->ns};
  out.simulated = outcome_seconds(outcome, "simulated_s");
  if (info.scenario.empty()) return out;
  const scenario::ReadResult read =
      scenario::read(info.scenario, info.scenario_name, scenario::Naming::kOpen);
  if (!read.ok()) return out;
  const scenario::Plan plan = scenario::resolve(read.model, info.seed);
  out.text = plan.model.story;
  out.transactional_ids = scenario::transactional_ids(plan.model);
  out.settings = settings_of(plan.model);
  for (const scenario::Server& server : scenario::servers_of(plan.model.cluster)) {
    if (!server.rack.empty()) out.racks[server.id] = server.rack;
  }
  const auto is_client = [](const trace::NodeInfo& node) { return node.kind == "client"; };
  out.real_clients = plan.model.clients.empty() &&
                     std::count_if(info.nodes.begin(), info.nodes.end(), is_client) > 1;
  read_min_isr(plan.model, out);
  for (const scenario::Client& client : plan.model.clients) {
    if (!client.name.empty()) out.clients[client.name] = scenario::kind_name(client.kind);
    if (client.group.empty()) continue;
    out.groups.push_back(client.group);
    if (!client.is_static && !client.config.contains("group.instance.id"))
      out.dynamic_groups.insert(client.group);
    for (const auto& [name, value] : client.config) {
      const bool number = value.number && value.number->is_constant();
      const std::string text = number ? fmt::format("{}", value.number->value()) : value.text;
      if (!text.empty()) out.group_configs[client.group].try_emplace(name, text);
    }
  }
  for (const scenario::Fault& fault : plan.model.faults) {
    FaultWords words{scenario::action_text(fault.action), link_label(fault.action), {}, {}};
    if (!fault.label.empty()) words.text = fmt::format("{} ({})", words.text, fault.label);
    words.at = planned_time(fault);
    if (fault.lasts && fault.lasts->is_constant()) words.lasts = fault.lasts->duration();
    out.faults.push_back(std::move(words));
  }
  return out;
}

int least_min_isr(const Story& story, const std::string& topic,
                  std::optional<Duration> since_ready) {
  if (story.real_clients) return 1;
  const auto created = story.min_isr.find(topic);
  int least = created == story.min_isr.end() ? story.default_min_isr : created->second;
  for (const MinIsrRequest& request : story.min_isr_requests) {
    const bool later = request.at && since_ready && *request.at > *since_ready;
    if (request.topic == topic && !later) least = std::min(least, request.value);
  }
  return least;
}

}  // namespace logarium::viz
