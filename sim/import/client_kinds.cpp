// Which kind of client each config of a file is for.
#include <algorithm>

#include "sim/import/client_file.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

using scenario::ConfigKind;

// The configs of that kind of client behind these prefixes, of which the first decides. Other names
// with such a prefix are an application's own.
Properties take_prefixed(Properties& given, ConfigKind kind,
                         std::initializer_list<std::string_view> prefixes) {
  Properties out;
  for (const std::string_view prefix : prefixes) {
    for (auto one = given.begin(); one != given.end();) {
      const std::string name =
          one->first.starts_with(prefix) ? one->first.substr(prefix.size()) : "";
      const bool is_config = scenario::has_config(kind, name) || scenario::has_no_effect(name);
      if (is_config) out.emplace(name, one->second);
      one = is_config ? given.erase(one) : std::next(one);
    }
  }
  return out;
}

}  // namespace

bool is_only_of(ConfigKind kind, const std::string& name) {
  const bool producers = scenario::has_config(ConfigKind::kProducer, name);
  return producers != scenario::has_config(ConfigKind::kConsumer, name) &&
         producers == (kind == ConfigKind::kProducer);
}

ClientFile by_kind(const Properties& given) {
  bool writes = false, reads = false, either = false;
  for (const auto& [name, value] : given) {
    // Both of Kafka's clients have both socket buffers.
    if (name == "send.buffer.bytes" || name == "receive.buffer.bytes") {
      either = true;
      continue;
    }
    writes = writes || name.ends_with(".serializer") || is_only_of(ConfigKind::kProducer, name);
    reads = reads || name.ends_with(".deserializer") || is_only_of(ConfigKind::kConsumer, name);
    either = either || name == "bootstrap.servers" || name == "metadata.broker.list" ||
             name == "security.protocol" || scenario::has_config(ConfigKind::kProducer, name);
  }
  ClientFile out;
  if (writes || (either && !reads)) out.producer = ClientConfigs{given};
  if (reads || (either && !writes)) out.consumer = ClientConfigs{given};
  return out;
}

ClientFile by_kind_or_prefix(Properties given, Notes& notes) {
  const Properties of_producer =
      take_prefixed(given, ConfigKind::kProducer, {"producer.override.", "producer."});
  Properties of_consumer = take_prefixed(given, ConfigKind::kConsumer,
                                         {"consumer.override.", "main.consumer.", "consumer."});
  if (given.contains("application.id") && !given.contains("group.id"))
    of_consumer.emplace("group.id", given.extract("application.id").mapped());
  if (of_producer.empty() && of_consumer.empty()) return by_kind(given);
  const auto of_worker = [](const auto& config) {
    return config.first.starts_with("offset.storage.");
  };
  if (std::ranges::any_of(given, of_worker)) {
    notes.add(Notes::Kind::kLeftOut,
              "a Connect worker's configs without a prefix, which do not reach its tasks");
    given.clear();
  }
  ClientFile out = by_kind(given);
  const auto add = [&given](std::optional<ClientConfigs>& client, const Properties& own) {
    if (!client && !own.empty()) client = ClientConfigs{given};
    for (const auto& [name, value] : own) client->given[name] = value;
  };
  add(out.producer, of_producer);
  add(out.consumer, of_consumer);
  return out;
}

}  // namespace logarium::importer
