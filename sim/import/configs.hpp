#pragma once
// Which of a real cluster's configs a scenario gets. A value is copied only if the config has an
// effect in a simulation, is not about security, and is a number, a flag or one of Kafka's own
// words. Of all others at most the name reaches a note.

#include <string>

#include "sim/import/facts.hpp"
#include "sim/scenario/binding.hpp"

namespace logarium::importer {

// Whether the value has a ${NAME} in it.
[[nodiscard]] bool is_placeholder(const std::string& value);

// Whether controllers read it; their other configs do not reach brokers.
[[nodiscard]] bool is_of_controllers(std::string_view name);

[[nodiscard]] Properties usable_configs(scenario::ConfigKind kind, const Properties& given,
                                        Notes& notes);

// Notes the values that change.
void override_configs(Properties& known, const Properties& given, Notes& notes);
// The configs of a separate controller.
void add_controller(const Properties& given, Facts& facts);

// Those of `more` that are valid together with `base`; the others are noted. REQUIRES: `base` is
// valid, and `more` is usable.
[[nodiscard]] Properties compatible_configs(scenario::ConfigKind kind, const Properties& base,
                                            const Properties& more, Notes& notes);

// What a group's protocol says of its members' configs. `assignor` is Kafka's short name.
enum class GroupProtocol : std::uint8_t { kClassic, kConsumer };
void set_assignor(GroupFacts& group, GroupProtocol protocol, const std::string& assignor,
                  Notes& notes);

[[nodiscard]] scenario::ConfigMap config_map(const Properties& properties);

}  // namespace logarium::importer
