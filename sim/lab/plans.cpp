#include "sim/lab/plans.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "engine/tls/generated_security.hpp"
#include "sim/lab/requests.hpp"
#include "sim/scenario/internal_topics.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/security.hpp"

namespace logarium::lab {
namespace {

constexpr std::int64_t kCopiesMax = 3;

void set_default(scenario::Model& model, const std::string& name, const std::string& value) {
  model.cluster.config.try_emplace(name, scenario::ConfigValue{value, {}, {}});
}

Result<scenario::Topic> parse_topic(const std::string& text, std::int64_t copies) {
  const std::size_t colon = std::min(text.find(':'), text.size());
  scenario::Topic topic;
  topic.name = text.substr(0, colon);
  topic.replication_factor = scenario::Number::constant(copies);
  if (colon == text.size()) return topic;
  std::int64_t partitions = 0;
  const char* end = text.data() + text.size();
  const auto [stopped, failure] = std::from_chars(text.data() + colon + 1, end, partitions);
  if (failure != std::errc() || stopped != end) {
    return Error{fmt::format("--topic {}: expected NAME or NAME:PARTITIONS", text)};
  }
  topic.partitions = scenario::Number::constant(partitions);
  return topic;
}

void label_all(std::vector<scenario::Fault>& faults) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    std::string label = fmt::format("f{}", i + 1);
    const auto has_it = [&label](const scenario::Fault& fault) { return fault.label == label; };
    while (std::any_of(faults.begin(), faults.end(), has_it)) label += '_';
    if (faults[i].label.empty()) faults[i].label = label;
  }
}

}  // namespace

Result<scenario::Model> default_model(std::int32_t brokers,
                                      const std::vector<std::string>& topics) {
  const std::int64_t copies = std::min<std::int64_t>(brokers, kCopiesMax);
  scenario::Model model;
  model.name = "lab";
  model.cluster.brokers = scenario::Number::constant(brokers);
  model.network.latency = scenario::Number::of(kLabLatency);
  set_default(model, "auto.create.topics.enable", "true");
  set_default(model, "default.replication.factor", std::to_string(copies));
  set_default(model, "min.insync.replicas", copies < kCopiesMax ? "1" : "2");
  set_default(model, "offsets.topic.num.partitions", "3");
  set_default(model, "transaction.state.log.num.partitions", "3");
  // What would only make a test wait.
  set_default(model, "group.initial.rebalance.delay.ms", "0");
  set_default(model, "group.consumer.heartbeat.interval.ms", "500");
  set_default(model, "group.consumer.assignment.interval.ms", "0");
  set_default(model, "controller.quorum.append.linger.ms", "0");
  set_default(model, "logarium.quorum.first.election.ms", "100");
  set_default(model, "logarium.registration.replace.silent", "true");
  set_default(model, "logarium.quick.restart.enable", "true");
  for (const std::string& text : topics) {
    Result<scenario::Topic> topic = parse_topic(text, copies);
    if (!topic) return topic.error();
    model.topics.push_back(std::move(topic).value());
  }
  const scenario::ReadResult read = scenario::read(scenario::write(model), "");
  if (!read.ok()) return Error{"--topic: " + read.problems.front().message};
  return model;
}

Result<scenario::Model> with_security(scenario::Model model, const std::string& protocol,
                                      const std::string& mechanism) {
  if (protocol.empty() && mechanism.empty()) return model;
  scenario::Security& secured = model.cluster.security;
  if (!protocol.empty()) secured.protocol = scenario::protocol_named(protocol);
  if (!mechanism.empty()) secured.mechanism = scenario::mechanism_named(mechanism);
  if (!mechanism.empty() && !uses_sasl(protocol_of(secured))) {
    return Error{"--sasl-mechanism requires --security sasl or sasl-ssl"};
  }
  const scenario::ReadResult read =
      scenario::read(scenario::write(model), "", scenario::Naming::kOpen);
  if (read.ok()) return model;
  const scenario::Problem& first = read.problems.front();
  return Error{fmt::format("with --security, {}: {}", first.path, first.message)};
}

Result<scenario::Plan> plan_of(scenario::Model model, std::uint64_t seed, OwnClients clients) {
  label_all(model.faults);
  return for_lab(scenario::resolve(model, seed), clients);
}

Result<scenario::Plan> for_lab(scenario::Plan plan, OwnClients clients) {
  scenario::Model& drawn = plan.model;
  label_all(drawn.faults);
  if (drawn.network.mode == scenario::NetworkMode::kDatagram) {
    return Error{"\"mode\": \"datagram\" works only in the simulator: a lab uses TCP"};
  }
  if (scenario::Security& secured = drawn.cluster.security; has_users(secured)) {
    secured.users = users_of(drawn);
    if (secured.users.empty()) secured.users.emplace_back(tls::GeneratedSecurity::kUser);
  }
  if (clients == OwnClients::kLeftOut) {
    drawn.clients.clear();
    drawn.fuzzers = 0;
  }
  for (const scenario::Fault& fault : drawn.faults) {
    const std::string why = only_simulated(fault.action, drawn);
    if (!why.empty())
      return Error{fmt::format("fault {}: {}; --clients runs the scenario's simulated clients",
                               fault.label, why)};
  }
  // Real clients may need coordinators that the scenario's own do not.
  if (const std::int64_t brokers = drawn.cluster.brokers.value(); brokers < kCopiesMax) {
    set_default(drawn, "offsets.topic.replication.factor", std::to_string(brokers));
    set_default(drawn, "transaction.state.log.replication.factor", std::to_string(brokers));
    set_default(drawn, "transaction.state.log.min.isr", "1");
  }
  if (clients == OwnClients::kLeftOut) scenario::add_offsets_topic(drawn);
  return plan;
}

}  // namespace logarium::lab
