#include <fmt/format.h>

#include <array>

#include "engine/base/json_string.hpp"
#include "engine/config/kafka_names.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {
namespace {

// One row of Kafka's tables in words.
struct ListedConfig {
  std::string_view resource;
  const KafkaConfig& row;

  [[nodiscard]] std::string_view type() const {
    constexpr std::array<std::string_view, 9> kTypes{
        "boolean", "string", "int", "short", "long", "double", "list", "class", "password"};
    return kTypes.at(static_cast<std::size_t>(row.type) - 1);
  }
  [[nodiscard]] std::string update() const {
    if (row.mode == UpdateMode::kDynamic) return fmt::format("per-{}", resource);
    if (row.mode == UpdateMode::kReadOnly) return "read-only";
    return row.mode == UpdateMode::kPerBroker ? "per-broker" : "cluster-wide";
  }
  [[nodiscard]] std::string_view status() const {
    if (row.status == ConfigStatus::kCurrent) return "current";
    return row.status == ConfigStatus::kInternal ? "internal" : "removed";
  }

  [[nodiscard]] std::string json() const {
    return fmt::format(
        R"({{ "resource": "{}", "name": "{}", "type": "{}", "default": {}, "allowed": "{}", )"
        R"("update": "{}", "status": "{}", "effect": {} }})",
        resource, row.name, type(), row.default_value ? json_quoted(*row.default_value) : "null",
        row.allowed, update(), status(), can_have_effect(row.use));
  }
  [[nodiscard]] std::string line() const {
    std::string out = fmt::format("{} {}: {}", resource, row.name, type());
    if (!row.allowed.empty()) out += fmt::format(" {}", row.allowed);
    if (row.default_value) out += ", default " + json_quoted(*row.default_value);
    out += ", " + update();
    if (row.status != ConfigStatus::kCurrent) out += fmt::format(", {}", status());
    return out + (can_have_effect(row.use) ? "; has an effect\n" : "; no effect here\n");
  }
};

}  // namespace

ExitCode configs(const ConfigsVerb& verb) {
  const bool json = verb.format == Format::kJson;
  std::string out;
  for (const auto& [resource, table] :
       {std::pair{"server", kafka_server_configs()}, std::pair{"topic", kafka_topic_configs()},
        std::pair{"group", kafka_group_configs()}}) {
    for (const KafkaConfig& row : table) {
      if (row.name.find(verb.part) == std::string_view::npos) continue;
      const ListedConfig listed{resource, row};
      out += json ? (out.empty() ? "[\n  " : ",\n  ") + listed.json() : listed.line();
    }
  }
  if (out.empty()) {
    complain("configs: no Kafka config has " + json_quoted(verb.part) + " in its name");
    return ExitCode::kBadInput;
  }
  return print(json ? out + "\n]\n" : out) ? ExitCode::kAsExpected : ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
