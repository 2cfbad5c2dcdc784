#include "sim/admin/connection.hpp"
#include "engine/config/value_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace logarium::admin {
namespace {

Result<Endpoint> parse_endpoint(std::string_view text, std::string_view option) {
  const Error error{fmt::format("{} {}: expected HOST:PORT[,HOST:PORT], for example 127.0.0.1:9092",
                                option, text)};
  // Kafka's clients accept a listener's form. Only this protocol is spoken here.
  constexpr std::string_view kPlaintext = "plaintext://";
  if (lower_case(text.substr(0, kPlaintext.size())) == kPlaintext)
    text.remove_prefix(kPlaintext.size());
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return error;
  std::string_view host = text.substr(0, colon);
  const std::string_view port = text.substr(colon + 1);
  if (host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  if (host.empty() || (host.find(':') != std::string_view::npos && text.front() != '[')) {
    return error;
  }
  Endpoint endpoint{std::string(host), 0};
  const auto [end, failed] = std::from_chars(port.data(), port.data() + port.size(), endpoint.port);
  if (failed != std::errc() || end != port.data() + port.size() || endpoint.port == 0) return error;
  return endpoint;
}

}  // namespace

std::unique_ptr<live::ClientHost> connect(live::Loop& loop, live::LogLines& log,
                                          const Target& target, client::ClientConfigVariant config,
                                          live::ClientHost::Callbacks callbacks,
                                          Duration close_timeout) {
  callbacks.on_refused = target.on_refused;
  live::ClientPlan plan{target.command, std::move(config), target.bootstrap,
                        close_timeout,  target.config.tls, target.config.login};
  // A hung broker accepts connections, and must leave time to try the others.
  plan.first_handshake_timeout =
      std::clamp(milliseconds(target.options.timeout_ms) / 4, seconds(1), seconds(5));
  return std::make_unique<live::ClientHost>(loop, log, std::move(plan), std::move(callbacks));
}

Result<std::vector<Endpoint>> parse_bootstrap(const std::string& text, std::string_view option) {
  std::vector<Endpoint> endpoints;
  std::string_view rest = text;
  for (;;) {
    const std::size_t comma = rest.find(',');
    auto endpoint = parse_endpoint(rest.substr(0, comma), option);
    if (!endpoint) return endpoint.error();
    endpoints.push_back(std::move(endpoint).value());
    if (comma == std::string_view::npos) return endpoints;
    rest.remove_prefix(comma + 1);
  }
}

Result<Properties> parse_settings(const std::vector<std::string>& settings,
                                  std::string_view option) {
  Properties properties;
  for (const std::string& setting : settings) {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos || equals == 0) {
      return Error{fmt::format("{} {}: expected NAME=VALUE", option, setting)};
    }
    properties[setting.substr(0, equals)] = setting.substr(equals + 1);
  }
  return properties;
}

std::string within_timeout(const Target& target) {
  return fmt::format("within {} ms (--timeout-ms)", target.options.timeout_ms);
}

std::string interruption(const live::Reach& reach, const Target& target) {
  if (reach.denied.empty()) return "interrupted";
  if (!target.options.command_config.empty()) return reach.denied;
  return reach.denied + " (--command-config FILE gives the settings of TLS and SASL)";
}

std::string unreachable(const live::Reach& reach, const Target& target) {
  if (reach.connected) {
    return fmt::format("{} accepted the connection but sent no Kafka response {}",
                       target.options.bootstrap, within_timeout(target));
  }
  return fmt::format("cannot reach {} {}; {} takes HOST:PORT of a running broker",
                     target.options.bootstrap, within_timeout(target), target.option);
}

}  // namespace logarium::admin
