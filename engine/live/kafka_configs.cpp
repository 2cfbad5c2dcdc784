#include "engine/live/kafka_configs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "engine/base/printable.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/config/kafka_values.hpp"
#include "engine/config/value_text.hpp"

namespace logarium::live {
namespace {

constexpr std::string_view kClusterId = "logarium.cluster.id";

// The names that Kafka does not have.
std::vector<std::string> names_of_our_own() {
  std::vector<std::string> names{std::string(kClusterId)};
  for (const ConfigEntry& entry : config_entries(BrokerConfig{})) {
    if (!find_kafka_config(entry.name)) names.push_back(entry.name);
  }
  return names;
}

// "NUM_PARTITIONS" as "num.partitions".
std::string in_kafkas_letters(std::string_view name) {
  std::string out = lower_case(name);
  for (char& c : out) c = c == '_' || c == '-' ? '.' : c;
  return out;
}

// A value by which its config asks for no protection. REQUIRES: Kafka knows the name.
bool asks_for_nothing(std::string_view name, std::string_view value) {
  const ConfigTraits traits = find_kafka_config(name).value().traits;
  const bool any_case = traits.form == TextForm::kAnyCase;
  return value.empty() || (any_case ? lower_case(value) : value) == traits.unprotected_value;
}

// What is missing where a config of this use is set.
std::string_view missing_protection(ConfigUse use) {
  switch (use) {
    case ConfigUse::kEncryption:
      return "connections are not encrypted";
    case ConfigUse::kAuthentication:
      return "clients and servers are not authenticated";
    case ConfigUse::kAccessControl:
      return "ACLs are not enforced, so every client has full access";
    case ConfigUse::kPolicy:
      return "no policy checks topics and their configs";
    case ConfigUse::kApplied:
    case ConfigUse::kProcess:
    case ConfigUse::kRequested:
    case ConfigUse::kNoEffect:
      return {};
  }
  return {};
}

// A warning and no error: nothing here depends on the value. A config provider's is not known.
void warn_of_value(std::string_view where, const std::string& name, const std::string& value,
                   ClusterPlan& plan) {
  const std::optional<KafkaConfig> config = find_kafka_config(name);
  if (!config || value.find("${") != std::string::npos) return;
  if (const Result<> checked = check_kafka_value(*config, value); !checked) {
    plan.warnings.push_back(
        fmt::format("{}: Kafka would refuse this: {}", where, checked.error().message));
  }
}

}  // namespace

std::optional<ConfigUse> use_of(std::string_view name) {
  if (const auto config = find_kafka_config(name)) return config->use;
  if (name == kClusterId) return ConfigUse::kProcess;
  const std::vector<std::string> ours = names_of_our_own();
  if (std::find(ours.begin(), ours.end(), name) != ours.end()) return ConfigUse::kApplied;
  return std::nullopt;
}

NearestConfig nearest_config(std::string_view name) {
  constexpr std::size_t kSlips = 2;
  std::vector<std::string> all = names_of_our_own();
  for (const KafkaConfig& config : kafka_server_configs()) all.emplace_back(config.name);
  const std::string written = in_kafkas_letters(name);
  NearestConfig out{.name = nearest_name(written, all)};
  out.misspelt = !out.name.empty() && letters_apart(written, out.name) <= kSlips;
  return out;
}

void tell_unused_configs(std::string_view where, const Properties& given, ClusterPlan& plan) {
  std::map<ConfigUse, std::vector<std::string_view>> unused;
  std::vector<std::string> unknown;
  for (const auto& [name, value] : given) {
    const std::optional<ConfigUse> use = use_of(name);
    if (!use) {
      const std::string nearest = nearest_config(name).name;
      unknown.push_back(printable(name) +
                        (nearest.empty() ? "" : " (did you mean " + nearest + "?)"));
    } else if (!has_effect(*use)) {
      unused[asks_for_nothing(name, value) ? ConfigUse::kNoEffect : *use].push_back(name);
      warn_of_value(where, name, value, plan);
    }
  }
  for (const auto& [use, names] : unused) {
    const std::string_view missing = missing_protection(use);
    if (missing.empty()) {
      plan.remarks.push_back(fmt::format("{}: ignored configs: {}", where, fmt::join(names, ", ")));
    } else {
      plan.warnings.push_back(
          fmt::format("{}: {}; ignored configs: {}", where, missing, fmt::join(names, ", ")));
    }
  }
  if (!unknown.empty()) {
    plan.warnings.push_back(fmt::format("{}: unknown configs, ignored as plugin configs: {}", where,
                                        fmt::join(unknown, ", ")));
  }
}

}  // namespace logarium::live
