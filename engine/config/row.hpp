#pragma once
// The one row that defines a config, and the table of a struct's rows. Only this folder includes
// it. A row with a member has a name, the member, Kafka's type, the default, what is allowed and
// a description. An update mode, a status and `Traits` may follow:
//
//   {"num.partitions", &B::num_partitions, kInt, "1", "1..", "Default partition count."},
//
// A number allows a range ("0..100", "1.."), a text its words ("a|b"); "" allows anything. That is
// all that holds in a simulation; `serve` also checks Kafka's range, if the traits name another.
// A row without a member begins like a KafkaConfig. The order of rows is the order of listings,
// state dumps and recordings.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/config/definition.hpp"
#include "engine/config/kafka_names.hpp"

namespace logarium {

struct Range {
  std::int64_t low = INT64_MIN, high = INT64_MAX;
};

// Reads a number of a row. REQUIRES: digits, with an optional minus.
constexpr std::int64_t number_of(std::string_view text) {
  if (text.starts_with('-')) return -number_of(text.substr(1));
  ENSURE(!text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos);
  std::int64_t number = 0;
  for (const char digit : text) number = number * 10 + (digit - '0');
  return number;
}
constexpr Range range_of(std::string_view allowed) {
  if (allowed.empty()) return {};
  const std::size_t dots = allowed.find("..");
  return {number_of(allowed.substr(0, dots)),
          allowed.ends_with("..") ? INT64_MAX : number_of(allowed.substr(dots + 2))};
}

// At most one of the pointers is set.
template <class Values>
struct MemberOf {
  std::int64_t Values::*number = nullptr;
  bool Values::*flag = nullptr;
  std::string Values::*text = nullptr;
  constexpr MemberOf() = default;
  constexpr MemberOf(std::int64_t Values::*member) : number(member) {}
  constexpr MemberOf(bool Values::*member) : flag(member) {}
  constexpr MemberOf(std::string Values::*member) : text(member) {}
  constexpr bool operator==(const MemberOf&) const = default;
};

// Its default and range are ours. Rows are constants, so a failed ENSURE is a compile error.
template <class Values>
struct Row : KafkaConfig {
  using Default = std::optional<std::string_view>;
  MemberOf<Values> member;

  constexpr Row(std::string_view key, ConfigType of_type, ConfigUse its_use, Default initial = {},
                std::string_view values = "", auto... options)
      : KafkaConfig{key, of_type, its_use, initial, values} {
    (set(options), ...);
    ENSURE(use != ConfigUse::kApplied || !traits.synonym_of.empty());
  }
  constexpr Row(std::string_view key, MemberOf<Values> sets, ConfigType of_type, Default initial,
                std::string_view values, std::string_view description, auto... options)
      : KafkaConfig{key, of_type, ConfigUse::kApplied, initial, values}, member(sets) {
    using enum ConfigType;
    (set(options), ...);
    meaning = description;
    ENSURE(!meaning.empty());
    ENSURE((member.number != nullptr) == (type == kInt || type == kShort || type == kLong));
    ENSURE((member.flag != nullptr) == (type == kBoolean));
    if (type == kBoolean) ENSURE(initial == "true" || initial == "false");
    if (member.number == nullptr) return;
    const Range range = range_of(allowed);
    ENSURE(range.low <= number_of(initial.value()) && number_of(*initial) <= range.high);
  }

  void visit(Values& values, FieldVisitor& v) const {
    if (member.number != nullptr) v.visit(*this, {.number = &(values.*member.number)});
    if (member.flag != nullptr) v.visit(*this, {.flag = &(values.*member.flag)});
    if (member.text != nullptr) v.visit(*this, {.text = &(values.*member.text)});
  }

 private:
  constexpr void set(UpdateMode option) { mode = option; }
  constexpr void set(ConfigStatus option) { status = option; }
  constexpr void set(const ConfigTraits& option) { traits = option; }
};

// `Values` is a struct of plain members, and `kParts` are arrays of its rows.
template <class Values, const auto&... kParts>
class ConfigTable {
 public:
  [[nodiscard]] static const Values& defaults() {
    static_assert(!has_members(std::make_index_sequence<kWithMember.size() + 1>()),
                  "a member of the config struct has no row");
    static const Values values = [] {
      Values out{};
      for (const Row<Values>* row : kWithMember) {
        const std::string_view text = row->default_value.value_or("");
        if (row->member.number != nullptr) out.*row->member.number = number_of(text);
        if (row->member.flag != nullptr) out.*row->member.flag = text == "true";
        if (row->member.text != nullptr) out.*row->member.text = text;
      }
      return out;
    }();
    return values;
  }
  static void visit(Values& values, FieldVisitor& v) {
    for (const Row<Values>* row : kWithMember) row->visit(values, v);
  }
  // The row with this name and a member, or null.
  [[nodiscard]] static const Row<Values>* find(std::string_view name) {
    for (const Row<Values>* row : kWithMember) {
      if (row->name == name) return row;
    }
    return nullptr;
  }
  // The rows that Kafka has, as Kafka defines them. `mode` replaces the mode of every row.
  [[nodiscard]] static std::vector<KafkaConfig> kafka_configs(std::optional<UpdateMode> mode = {}) {
    std::vector<KafkaConfig> configs;
    for_each([&](const KafkaConfig& row) {
      KafkaConfig config = row;
      if (config.traits.kafka_default) config.default_value = config.traits.kafka_default;
      config.allowed = config.traits.kafka_allowed.value_or(config.allowed);
      config.mode = mode.value_or(config.mode);
      if (!config.name.starts_with("logarium.")) configs.push_back(config);
    });
    return configs;
  }

 private:
  static constexpr void for_each(auto action) {
    for (const auto part : {std::span<const Row<Values>>(kParts)...}) {
      for (const Row<Values>& row : part) action(row);
    }
  }
  // The rows with a member, and their count. No two rows may set the same member.
  static constexpr auto select_rows() {
    std::array<const Row<Values>*, (std::size(kParts) + ...)> rows{};
    std::size_t count = 0;
    for_each([&](const Row<Values>& row) {
      if (row.meaning.empty()) return;
      for (std::size_t i = 0; i < count; ++i) ENSURE(rows[i]->member != row.member);
      rows[count++] = &row;
    });
    return std::pair(rows, count);
  }
  static constexpr auto kSelected = select_rows();
  static constexpr std::span<const Row<Values>* const> kWithMember{kSelected.first.data(),
                                                                   kSelected.second};
  template <std::size_t>
  struct AnyValue {
    template <class Type>
    operator Type() const;
  };
  // Whether the struct has at least this many members.
  template <std::size_t... kIndex>
  static constexpr bool has_members(std::index_sequence<kIndex...> /*count*/) {
    return requires { Values{AnyValue<kIndex>{}...}; };
  }
};

// Short names for the tables.
namespace config_rows {
using enum ConfigType;
using enum ConfigUse;
using enum ConfigStatus;
using enum TextForm;
using enum UpdateMode;
using B = BrokerValues;
using Traits = ConfigTraits;
inline constexpr Traits kAnyInKafka{.kafka_allowed = ""}, kOfListener{.needs_listener = true};
inline constexpr std::nullopt_t kNone = std::nullopt;  // no default
inline constexpr std::string_view kLongMax = "9223372036854775807";
}  // namespace config_rows

}  // namespace logarium
