#include "sim/cli/lab_setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "engine/base/text_encoding.hpp"
#include "engine/zk_mode/defaults.hpp"
#include "sim/lab/plans.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/settings.hpp"
#include "sim/sites_lab/sites_control.hpp"

namespace logarium::cli {
namespace {

constexpr Duration kDetachedIdle = seconds(600);

Result<std::int64_t> amount_of(std::string_view option, scenario::Unit unit,
                               const std::string& text) {
  const scenario::UnitValue parsed = parse_unit(unit, text);
  if (parsed.ok && parsed.value > 0) return parsed.value;
  return Error{fmt::format("{} {}: expected {}", option, text,
                           parsed.ok ? std::string(unit_example(unit)) : parsed.error)};
}

// The first line, without the blanks around it.
Result<std::string> token_in(const std::string& path) {
  std::array<char, 4096> bytes{};
  std::ifstream file(path, std::ios::binary);
  file.read(bytes.data(), bytes.size());
  if (!file.is_open() || file.bad()) return Error{"--token-file: cannot read " + path};
  const std::string text =
      unicode_text({bytes.data(), static_cast<std::size_t>(file.gcount())}).value_or("");
  std::string token = text.substr(0, text.find_first_of("\r\n"));
  token.erase(0, token.find_first_not_of(" \t"));
  token.erase(token.find_last_not_of(" \t") + 1);
  const auto is_plain = [](char c) { return c > ' ' && c <= '~'; };
  if (!token.empty() && std::all_of(token.begin(), token.end(), is_plain)) return token;
  return Error{fmt::format("--token-file: the first line of {} must be one word of ASCII", path)};
}

std::string_view option_of_one_cluster(const LabVerb& verb) {
  if (verb.clients) return "--clients";
  if (verb.kafka.given()) return "--on kafka";
  if (verb.rest.port) return "--rest-port";
  if (!verb.security.empty() || !verb.mechanism.empty()) return "--security";
  if (!verb.record.empty()) return "--record";
  return verb.html.empty() ? "" : "--html";
}

Result<scenario::Model> model_of_lab(const LabVerb& verb) {
  Result<scenario::Model> model = lab::default_model(verb.brokers, verb.topics);
  if (model && verb.kafka.given()) {
    std::erase_if(model.value().cluster.config,
                  [](const auto& config) { return config.first.starts_with("logarium."); });
  }
  if (!verb.scenario.empty()) {
    scenario::ReadResult read = scenario::read_file(verb.scenario, scenario::Naming::kOpenOrSites);
    std::string problems;
    for (const scenario::Problem& problem : read.problems) problems += to_string(problem) + '\n';
    if (!read.ok()) return Error{problems};
    model = std::move(read.model);
  }
  if (model && model.value().sites != nullptr) {
    if (const std::string_view option = option_of_one_cluster(verb); !option.empty())
      return Error{fmt::format("{} does not support a scenario with several sites", option)};
  }
  if (model) model = lab::with_security(std::move(model).value(), verb.security, verb.mechanism);
  if (!model) return model;
  std::vector<std::string> settings = verb.settings;
  // Topics that clients make have what the servers say, and so do those of --topic.
  for (std::string& setting : settings) {
    const Result<scenario::Setting> parsed = scenario::parse_setting(setting);
    const bool of_servers =
        parsed && parsed.value().scope == scenario::SettingScope::kAny &&
        find_config(scenario::ConfigKind::kServer, parsed.value().name) != nullptr;
    if (of_servers && verb.scenario.empty()) setting.insert(0, "broker:");
  }
  model = with_settings(std::move(model).value(), settings, scenario::SameValue::kFine,
                        scenario::Naming::kOpen);
  if (!model) return Error{"--set " + model.error().message};
  if (verb.scenario.empty() && model.value().cluster.has_zookeeper()) {
    // The lab's own defaults are no reason for a note.
    std::erase_if(model.value().cluster.config, [&settings](const auto& config) {
      const auto sets_it = [&config](const std::string& one) { return one.contains(config.first); };
      return zk_mode::is_only_for_kraft(config.first) && std::ranges::none_of(settings, sets_it);
    });
  }
  return model;
}

Result<> add_limits(const LabVerb& verb, LabSetup& setup, lab::LabOptions& options) {
  const Result<std::int64_t> bytes = amount_of("--memory", scenario::Unit::kBytes, verb.memory);
  if (!bytes) return bytes.error();
  options.bytes_max = bytes.value();
  if (verb.detach) setup.idle = kDetachedIdle;
  if (verb.idle.empty()) return Ok{};
  const Result<std::int64_t> idle = amount_of("--idle", scenario::Unit::kDuration, verb.idle);
  if (!idle) return idle.error();
  setup.idle = Duration{idle.value()};
  return Ok{};
}

Result<> add_cluster(const LabVerb& verb, const scenario::Model& model, lab::LabOptions options,
                     LabSetup& setup) {
  if (model.sample > 1) {
    return Error{"real clients and servers cannot be sampled; add --sample 1 for the full rates"};
  }
  Result<scenario::Plan> plan =
      plan_of(model, verb.seed.value_or(static_cast<std::uint64_t>(model.seed)),
              verb.clients ? lab::OwnClients::kRun : lab::OwnClients::kLeftOut);
  if (!plan) return plan.error();
  if (!verb.expect.empty()) {
    lab::Read<scenario::Expect> read = lab::read_expect(verb.expect, plan.value().model);
    if (const auto* refusal = std::get_if<lab::Refusal>(&read))
      return Error{"--expect " + refusal->message};
    setup.control.judging.expect = std::get<scenario::Expect>(std::move(read));
  }
  options.plan = std::make_shared<const scenario::Plan>(std::move(plan).value());
  if (verb.clients && verb.command.empty()) options.openness = scenario::Openness::kOpen;
  options.record = verb.record;
  options.plots = !verb.html.empty();
  setup.labs.push_back(std::move(options));
  return verb.kafka.given() ? put_lab_on_kafka(setup.labs.back(), verb.kafka) : Ok{};
}

// Fixed ports follow each other from site to site.
Result<> add_sites(const LabVerb& verb, scenario::Sites sites, lab::LabOptions options,
                   LabSetup& setup) {
  if (!verb.expect.empty()) {
    const Result<scenario::SitesExpect> expect = sites_lab::read_expect(verb.expect, sites);
    if (!expect) return Error{"--expect " + expect.error().message};
    sites.expect = expect.value();
  }
  Result<sites_lab::SitePlans> plans =
      sites_lab::plans_of(sites, verb.seed.value_or(static_cast<std::uint64_t>(sites.seed)));
  if (!plans) return plans.error();
  std::int64_t port = verb.port;
  for (std::size_t i = 0; i < sites.sites.size(); ++i) {
    if (port > UINT16_MAX || verb.control_port + i >= UINT16_MAX)
      return Error{"there are not enough ports above --port or --control-port for all sites"};
    options.port = static_cast<std::uint16_t>(port);
    options.plan = plans.value().labs[i];
    options.mirror_clients = plans.value().mirror_clients[i];
    setup.labs.push_back(options);
    if (port != 0) port += std::ssize(scenario::broker_ids(options.plan->model.cluster));
  }
  setup.sites = std::move(plans).value();
  return Ok{};
}

}  // namespace

Result<LabSetup> lab_setup(const LabVerb& verb) {
  if (!verb.command.empty() && (verb.detach || !verb.idle.empty())) {
    return Error{
        "--detach and --idle cannot be used with a command: the lab ends when the command does"};
  }
  LabSetup setup;
  if (!verb.token_file.empty()) {
    Result<std::string> token = token_in(verb.token_file);
    if (!token) return token.error();
    setup.control.token = std::move(token).value();
  } else if (!live::is_loopback(verb.host)) {
    return Error{fmt::format(
        "--host {} lets other machines inject faults, so it requires --token-file", verb.host)};
  }
  lab::LabOptions options;
  options.host = verb.host;
  options.advertised_host = verb.advertised_host;
  options.port = verb.port;
  options.logs = verb.verbose;
  if (const Result<> limited = add_limits(verb, setup, options); !limited) return limited.error();
  setup.control.judging.unique = lab::parse_unique(verb.unique);
  if (!verb.unique.empty() && !setup.control.judging.unique)
    return Error{fmt::format("--unique {}: expected key, value or header:NAME", verb.unique)};
  const Result<scenario::Model> model = model_of_lab(verb);
  if (!model) return model.error();
  const Result<> added = model.value().sites == nullptr
                             ? add_cluster(verb, model.value(), std::move(options), setup)
                             : add_sites(verb, *model.value().sites, std::move(options), setup);
  if (!added) return added.error();
  return setup;
}

}  // namespace logarium::cli
