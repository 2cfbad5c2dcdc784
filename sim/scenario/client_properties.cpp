#include "sim/scenario/client_properties.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "engine/config/client_config.hpp"
#include "engine/config/value_text.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/reader.hpp"

namespace logarium::scenario {
namespace {

// Any other unknown name may be a misspelt config, and stays an error.
constexpr auto kPluginPrefixes = std::to_array<std::string_view>({"apicurio.",
                                                                  "auto.register.schemas",
                                                                  "avro.",
                                                                  "basic.auth.",
                                                                  "bearer.auth.",
                                                                  "config.providers.",
                                                                  "confluent.",
                                                                  "json.",
                                                                  "key.deserializer.",
                                                                  "key.serializer.",
                                                                  "key.subject.",
                                                                  "latest.compatibility.",
                                                                  "normalize.schemas",
                                                                  "schema.",
                                                                  "specific.",
                                                                  "spring.",
                                                                  "use.latest.",
                                                                  "value.deserializer.",
                                                                  "value.serializer.",
                                                                  "value.subject."});

void take_group_id(Client& client, const std::string& at, Findings& findings) {
  const auto id = client.config.find("group.id");
  if (id == client.config.end() || id->second.text.empty()) return;
  const std::string& name = id->second.text;
  if (client.group.empty() && !client.topics.empty()) {
    client.group = name;
    const std::string problem = text_problem(name, TextKind::kName);
    if (!problem.empty()) findings.add_at(at + ".config.group.id", problem);
  }
  if (client.group == name) client.config.erase(id);
}

}  // namespace

bool is_unused_client_config(ConfigKind kind, std::string_view name) {
  const bool of_client = kind == ConfigKind::kProducer || kind == ConfigKind::kConsumer;
  if (!of_client || has_config(kind, name)) return false;
  // Kafka's clients have both, and one is for the direction without records.
  if (name == "send.buffer.bytes" || name == "receive.buffer.bytes") return true;
  // A producer's config in a consumer, or the other way round, is misplaced.
  if (has_config(ConfigKind::kProducer, name) || has_config(ConfigKind::kConsumer, name))
    return false;
  const auto begins = [name](std::string_view prefix) { return name.starts_with(prefix); };
  return name == "bootstrap.servers" ||
         std::any_of(kPluginPrefixes.begin(), kPluginPrefixes.end(), begins) ||
         !unused_client_configs({{std::string(name), ""}}, ClientRole::kProducer).empty();
}

void settle_client_properties(Model& model, Findings& findings) {
  std::set<std::string> unused;
  const auto take_unused = [&unused](ConfigKind kind, ConfigMap& config) {
    std::erase_if(config, [&](const auto& entry) {
      if (!is_unused_client_config(kind, entry.first)) return false;
      unused.insert(entry.first);
      return true;
    });
  };
  for (std::size_t i = 0; i < model.clients.size(); ++i) {
    Client& client = model.clients[i];
    const bool produces = client.kind == ClientKind::kProducer;
    take_unused(produces ? ConfigKind::kProducer : ConfigKind::kConsumer, client.config);
    take_unused(ConfigKind::kProducer, client.producer_config);
    // Kafka's consumer takes it in any case.
    if (const auto protocol = client.config.find("group.protocol");
        protocol != client.config.end()) {
      protocol->second.text = lower_case(protocol->second.text);
      for (std::string& choice : protocol->second.pick) choice = lower_case(choice);
    }
    take_group_id(client, fmt::format("clients[{}].{}", i, kind_name(client.kind)), findings);
  }
  model.unused_client_configs.assign(unused.begin(), unused.end());
}

}  // namespace logarium::scenario
