#pragma once
// Settings: a config that a command line puts over a scenario, whatever that says: "NAME=VALUE" for
// everything that has the config, or for a part of it: "broker:NAME=VALUE", "topic:NAME=VALUE",
// "client:NAME=VALUE", "topic:orders:NAME=VALUE" for one topic, and the same for one entry of the
// clients. Times and sizes may have units: broker.session.timeout.ms=3s. What a topic has beside
// its configs counts as well: topic:partitions=12, replication.factor=5. So does sample=100.

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/scenario/model.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::scenario {

enum class SettingScope : std::uint8_t { kAny, kBroker, kTopic, kClient };

struct Setting {
  SettingScope scope = SettingScope::kAny;
  std::string of;  // a topic, a client name, or one of client_addresses(); empty: all
  std::string name;
  std::string value;
  std::string text;  // as it was given
};
// Fails on what is no "NAME=VALUE"; says what would be right.
[[nodiscard]] Result<Setting> parse_setting(std::string_view text);

// What the config of "broker:NAME" or "NAME" is for, in a sentence; empty when nobody has it.
[[nodiscard]] std::string meaning_of(std::string_view setting);

// What to make of a value that the scenario has already: who varies a setting tries that one, too.
enum class SameValue : std::uint8_t { kRefused, kFine };
// Fails on a name that nothing in the scope has, a value that is not allowed, and on what changes
// nothing: the scenario says the same, or something narrower overrides it.
[[nodiscard]] Result<> apply_setting(Model& model, const Setting& setting,
                                     SameValue same = SameValue::kRefused);
// All of them in order, then the whole scenario is checked again. Values that the scenario has
// already are refused only if no other setting changes anything.
[[nodiscard]] Result<Model> with_settings(Model model, const std::vector<std::string>& settings,
                                          SameValue same = SameValue::kRefused,
                                          Naming naming = Naming::kClosed);
// Without those that later ones replace everywhere.
// REQUIRES: with_settings() accepts them.
[[nodiscard]] std::vector<std::string> settings_in_effect(const Model& model,
                                                          const std::vector<std::string>& settings);

}  // namespace logarium::scenario
