// Spring Boot's spring.kafka.* as its KafkaProperties hands them to the Java client.
#include <algorithm>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/import/client_file.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

constexpr std::string_view kSpringPrefix = "spring.kafka.";

// Spring ignores other names here, such as consumer.session-timeout or producer.linger.ms.
constexpr std::pair<std::string_view, std::string_view> kSpringNames[] = {
    {"producer.acks", "acks"},
    {"producer.batch-size", "batch.size"},
    {"producer.buffer-memory", "buffer.memory"},
    {"producer.compression-type", "compression.type"},
    {"producer.retries", "retries"},
    {"producer.transaction-id-prefix", "transactional.id"},
    {"consumer.auto-commit-interval", "auto.commit.interval.ms"},
    {"consumer.auto-offset-reset", "auto.offset.reset"},
    {"consumer.enable-auto-commit", "enable.auto.commit"},
    {"consumer.fetch-max-wait", "fetch.max.wait.ms"},
    {"consumer.fetch-min-size", "fetch.min.bytes"},
    {"consumer.group-id", "group.id"},
    {"consumer.heartbeat-interval", "heartbeat.interval.ms"},
    {"consumer.isolation-level", "isolation.level"},
    {"consumer.max-poll-interval", "max.poll.interval.ms"},
    {"consumer.max-poll-records", "max.poll.records"},
    {"streams.application-id", "application.id"}};

bool is_variable(std::string_view name) { return name.starts_with("SPRING_"); }

std::string without_any(std::string_view text, std::string_view characters) {
  std::string out;
  for (const std::string_view part : split(text, characters)) out += part;
  return out;
}

// "properties[linger.ms]" and SPRING_KAFKA_PROPERTIES_LINGER_MS in lower case, with dots.
std::string dotted_name(std::string_view name) {
  std::string out;
  for (const std::string_view part : split(name, is_variable(name) ? "_" : ".[]"))
    out += (out.empty() ? "" : ".") + lower_case(part);
  return out;
}

// Empty when Spring has no such name. Its binding is relaxed: groupId is group-id.
std::string java_name_of(std::string_view name, std::string_view ignored) {
  for (const auto& [spring, java] : kSpringNames) {
    if (without_any(spring, ignored) == without_any(name, ignored)) return std::string(java);
  }
  return {};
}

// Durations ("5s", "PT5S") and sizes ("16KB", which is 16384) as numbers, and enums as Kafka's
// words.
std::string java_value_of(std::string_view java, const std::string& value) {
  std::string text = lower_case(value);
  if (java == "isolation.level") {
    std::ranges::replace(text, '-', '_');
    return text;
  }
  if (java == "enable.auto.commit") {
    if (text == "yes" || text == "on" || text == "1") return "true";
    if (text == "no" || text == "off" || text == "0") return "false";
  }
  if (java == "group.id" || java == "application.id") return value;
  using Units = std::map<std::string, std::int64_t>;
  const Units units =
      java.ends_with(".ms")
          ? Units{{"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}}
          : Units{{"b", 1}, {"kb", 1 << 10}, {"mb", 1 << 20}, {"gb", 1 << 30}};
  if (text.starts_with("pt")) text.erase(0, 2);
  const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const auto number = to_index(text.substr(0, digits));
  const auto unit = units.find(text.substr(digits));
  return number && unit != units.end() ? std::to_string(*number * unit->second) : value;
}

std::string relaxed(std::string_view name) { return without_any(lower_case(name), "-"); }

// Replaces ${name} and ${name:default}, the innermost first, as far as the file decides them.
std::string expanded(std::string value, const std::string& java, const Properties& all,
                     Notes& notes) {
  constexpr int kPlaceholdersMax = 8;
  std::string_view config = java;
  for (const std::string_view prefix : {"main.", "consumer.", "producer."}) {  // of Streams
    if (config.starts_with(prefix)) config.remove_prefix(prefix.size());
  }
  if (!scenario::owner_of(std::string(config)) && java != "application.id") return value;
  for (int i = 0; i < kPlaceholdersMax; ++i) {
    const std::size_t from = value.rfind("${"), to = value.find('}', from);
    if (to == std::string::npos) break;
    const std::string inner = value.substr(from + 2, to - from - 2);
    const std::size_t colon = inner.find(':');
    const auto known = all.find(relaxed(inner.substr(0, colon)));
    if (known == all.end()) {
      if (colon == std::string::npos) break;
      notes.add(Notes::Kind::kAssumed, "placeholders have their default value in", java);
    }
    value.replace(from, to + 1 - from,
                  known == all.end() ? inner.substr(colon + 1) : known->second);
  }
  return value;
}

// Of spring.kafka.producer, .consumer or .streams, or of the rest.
struct SpringSection {
  Properties named, properties;

  // A client's own "properties" come first, then its named configs, then what all clients share.
  [[nodiscard]] ClientConfigs over(const SpringSection& shared) const {
    Properties out = properties;
    for (const Properties* more : {&named, &shared.properties, &shared.named})
      out.insert(more->begin(), more->end());
    return {out};
  }
};

}  // namespace

std::optional<ClientFile> from_spring(Entries entries, Notes& notes) {
  // Environment variables override the files.
  std::stable_partition(entries.begin(), entries.end(),
                        [](const auto& one) { return !is_variable(one.name); });
  Properties all;
  for (const live::PropertyLine& entry : entries) {
    const auto [known, fresh] = all.try_emplace(relaxed(entry.name), entry.value);
    if (!fresh && std::exchange(known->second, entry.value) != entry.value &&
        is_variable(entry.name))
      notes.add(Notes::Kind::kAssumed, "of several values, the last holds", entry.name);
  }
  std::map<std::string, SpringSection> sections;
  bool others = false;
  std::string application;
  for (const live::PropertyLine& entry : entries) {
    const std::string whole = dotted_name(entry.name);
    if (!whole.starts_with(kSpringPrefix)) {
      others = true;
      if (whole == "spring.application.name") application = entry.value;
      continue;
    }
    const std::string name = whole.substr(kSpringPrefix.size());
    std::string kind = name.substr(0, name.find('.') + 1);
    if (kind != "producer." && kind != "consumer." && kind != "streams.") kind.clear();
    SpringSection& section = sections[kind];
    std::string java = java_name_of(name, is_variable(entry.name) ? "-." : "-_");
    if (const std::string prefix = kind + "properties."; name.starts_with(prefix)) {
      java = name.substr(prefix.size());
      section.properties[java] = expanded(entry.value, java, all, notes);
    } else {
      section.named[java.empty() ? whole : java] =
          java_value_of(java, expanded(entry.value, java, all, notes));
    }
  }
  if (sections.empty()) return std::nullopt;
  if (others) notes.add(Notes::Kind::kLeftOut, "entries outside spring.kafka");
  const SpringSection& shared = sections[""];
  const SpringSection streams = std::move(sections["streams."]);
  if (streams.named.contains("application.id") || !streams.properties.empty()) {
    if (!sections.contains("producer.") && !sections.contains("consumer.")) {
      Properties given = streams.over(shared).given;
      if (!application.empty() && !given.contains("application.id"))
        given["application.id"] = expanded(application, "application.id", all, notes);
      return by_kind_or_prefix(std::move(given), notes);
    }
    notes.add(Notes::Kind::kLeftOut,
              "spring.kafka.streams beside other clients; give it a file of its own");
  } else {
    sections[""].named.insert(streams.named.begin(), streams.named.end());
  }
  const auto is_for = [&](const char* section, scenario::ConfigKind kind) {
    return sections.contains(section) ||
           std::ranges::any_of(shared.properties, [&](const auto& one) {
             return scenario::has_config(kind, one.first);
           });
  };
  const bool writes = is_for("producer.", scenario::ConfigKind::kProducer);
  const bool reads = is_for("consumer.", scenario::ConfigKind::kConsumer);
  ClientFile out;
  if (writes || !reads) out.producer = sections["producer."].over(shared);
  if (reads || !writes) {
    out.consumer = sections["consumer."].over(shared);
    // Listener containers commit by themselves since Spring Kafka 2.3.
    out.consumer->defaults = {{"enable.auto.commit", "false"}};
  }
  return out;
}

}  // namespace logarium::importer
