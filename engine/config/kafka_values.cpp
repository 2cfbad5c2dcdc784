#include "engine/config/kafka_values.hpp"

#include <algorithm>

#include "engine/config/value_text.hpp"

namespace logarium {
namespace {

bool is_decimal(std::string_view text) {
  return text.find_first_not_of("0123456789+-.eE") == std::string_view::npos &&
         text.find_first_of("0123456789") != std::string_view::npos &&
         std::count(text.begin(), text.end(), '.') <= 1;
}

bool is_allowed(std::string_view allowed, std::string_view value) {
  const std::optional<std::int64_t> number = whole_number(value);
  for (const std::string_view choice : parts_of(allowed, '|')) {
    if (lower_case(choice) == lower_case(value)) return true;
    const std::size_t dots = choice.find("..");
    if (dots == std::string_view::npos || !number) continue;
    const std::int64_t low = whole_number(choice.substr(0, dots)).value_or(INT64_MIN);
    const std::int64_t high = whole_number(choice.substr(dots + 2)).value_or(INT64_MAX);
    if (low <= *number && *number <= high) return true;
  }
  return allowed.empty();
}

// What the value should be and is not; empty when it has the type.
std::string_view missed_type(ConfigType type, std::string_view value) {
  switch (type) {
    case ConfigType::kBoolean:
      return is_allowed("true|false", value) ? "" : "true or false";
    case ConfigType::kShort:
      return is_allowed("-32768..32767", value) ? "" : "a whole number of 16 bits";
    case ConfigType::kInt:
      return is_allowed("-2147483648..2147483647", value) ? "" : "a whole number of 32 bits";
    case ConfigType::kLong:
      return whole_number(value) ? "" : "a whole number of 64 bits";
    case ConfigType::kDouble:
      return is_decimal(value) ? "" : "a number";
    case ConfigType::kString:
    case ConfigType::kList:
    case ConfigType::kClass:
    case ConfigType::kPassword:
      return "";
  }
  return "";
}

// "1..9|-1" as "1 to 9 or -1".
std::string allowed_in_words(std::string_view allowed) {
  std::string out;
  for (const std::string_view choice : parts_of(allowed, '|')) {
    std::string words(choice);
    if (const std::size_t dots = words.find(".."); dots != std::string::npos) {
      words.replace(dots, 2, words.ends_with("..") ? " or more" : " to ");
    }
    out += (out.empty() ? "" : " or ") + words;
  }
  return out;
}

}  // namespace

Result<> check_kafka_value(const KafkaConfig& config, std::string_view value) {
  const std::string_view text = without_blanks(value);
  if (const std::string_view type = missed_type(config.type, text); !type.empty()) {
    return wrong_value(config.name, value, type);
  }
  if (config.type == ConfigType::kDouble) return Ok{};
  const bool list = config.type == ConfigType::kList;
  for (const std::string_view item : list ? parts_of(text, ',') : std::vector{text}) {
    if (is_allowed(config.allowed, item)) continue;
    return wrong_value(config.name, value, allowed_in_words(config.allowed));
  }
  return Ok{};
}

std::string value_as_read(ConfigType type, std::string_view value) {
  const std::string_view text = without_blanks(value);
  switch (type) {
    case ConfigType::kBoolean:
      return lower_case(text);
    case ConfigType::kShort:
    case ConfigType::kInt:
    case ConfigType::kLong: {
      const std::optional<std::int64_t> number = whole_number(text);
      return number ? std::to_string(*number) : std::string(text);
    }
    case ConfigType::kDouble:
      return double_text(text).value_or(std::string(text));
    case ConfigType::kList:
      return plain_list(text);
    case ConfigType::kString:
    case ConfigType::kClass:
    case ConfigType::kPassword:
      break;
  }
  return std::string(text);
}

bool is_segment_size(std::string_view name) {
  const KafkaConfig* config = find_in(kafka_server_configs(), name);
  return config != nullptr && config->traits.segment_size;
}

Result<> check_kafka_ranges(std::string_view enable, std::span<const KafkaConfig> table,
                            const Properties& given) {
  if (enable == "false") return Ok{};
  for (const auto& [name, value] : given) {
    const KafkaConfig* config = find_in(table, name);
    if (config == nullptr) continue;
    if (config->traits.segment_size && enable == kExceptSegmentBytes) continue;
    const Result<> checked = check_kafka_value(*config, value);
    if (checked) continue;
    std::string way = "logarium.kafka.ranges.enable=false takes it";
    for (const KafkaConfig& other : table) {
      if (config->traits.segment_size && other.traits.synonym_of == name)
        way = std::string(other.name) + " may be smaller";
    }
    return Error{checked.error().message + ", as in Kafka; " + way};
  }
  return Ok{};
}

Result<> accept_unused(std::span<const KafkaConfig> table, const Properties& given,
                       PropertyReader& reader) {
  for (const auto& [name, value] : given) {
    const KafkaConfig* config = find_in(table, name);
    if (config == nullptr || has_effect(config->use)) continue;
    if (Result<> checked = check_kafka_value(*config, value); !checked) return checked;
    reader.know(name);
  }
  return Ok{};
}

Properties other_server_configs(const Properties& given) {
  // The longest string that DescribeConfigs can tell in every version.
  constexpr std::size_t kToldBytesMax = 32'767;
  Properties others;
  for (const auto& [name, value] : given) {
    const KafkaConfig* config = find_in(kafka_server_configs(), name);
    if (config == nullptr) continue;
    if (config->use == ConfigUse::kApplied && config->traits.synonym_of.empty()) continue;
    others[name] = config->type == ConfigType::kPassword ? "" : value.substr(0, kToldBytesMax);
  }
  return others;
}

}  // namespace logarium
