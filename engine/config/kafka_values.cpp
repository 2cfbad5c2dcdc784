#include "engine/config/kafka_values.hpp"

#include <algorithm>
#include <charconv>

#include "engine/config/broker_config.hpp"

namespace logarium {
namespace {

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

std::vector<std::string_view> parts_of(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(separator), text.size());
    parts.push_back(without_blanks(text.substr(0, end)));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

// As Java reads it: with one sign at most.
std::optional<std::int64_t> whole_number(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  std::int64_t value = 0;
  const char* end = text.data() + text.size();
  const auto [stopped, failure] = std::from_chars(text.data(), end, value);
  return failure == std::errc() && stopped == end ? std::optional(value) : std::nullopt;
}

bool is_decimal(std::string_view text) {
  return text.find_first_not_of("0123456789+-.eE") == std::string_view::npos &&
         text.find_first_of("0123456789") != std::string_view::npos &&
         std::count(text.begin(), text.end(), '.') <= 1;
}

bool same_word(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [&](char x, char y) { return lower(x) == lower(y); });
}

bool is_allowed(std::string_view allowed, std::string_view value) {
  const std::optional<std::int64_t> number = whole_number(value);
  for (const std::string_view choice : parts_of(allowed, '|')) {
    if (same_word(choice, value)) return true;
    const std::size_t dots = choice.find("..");
    if (dots == std::string_view::npos || !number) continue;
    const std::int64_t low = whole_number(choice.substr(0, dots)).value_or(kAny.low);
    const std::int64_t high = whole_number(choice.substr(dots + 2)).value_or(kAny.high);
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
  const auto wrong = [&](std::string_view allowed) {
    return Error{"config " + std::string(config.name) + " is \"" + std::string(value) +
                 "\"; allowed is " + std::string(allowed)};
  };
  const std::string_view text = without_blanks(value);
  if (const std::string_view type = missed_type(config.type, text); !type.empty()) {
    return wrong(type);
  }
  if (config.type == ConfigType::kDouble) return Ok{};
  const bool list = config.type == ConfigType::kList;
  for (const std::string_view item : list ? parts_of(text, ',') : std::vector{text}) {
    if (!is_allowed(config.allowed, item)) return wrong(allowed_in_words(config.allowed));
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
    others[name] = config->type == ConfigType::kPassword ? "" : value.substr(0, kToldBytesMax);
  }
  for (const ConfigEntry& entry : config_entries(BrokerConfig{})) others.erase(entry.name);
  for (const ConfigEntry& entry : config_entries(TopicConfig{})) others.erase(entry.server_name);
  return others;
}

}  // namespace logarium
