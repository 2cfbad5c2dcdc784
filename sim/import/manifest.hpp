#pragma once
// A Compose file, a Kubernetes manifest or a Helm chart's values as the lines of a shell script.

#include <optional>
#include <string>
#include <string_view>

#include "sim/import/config_text.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

inline constexpr std::string_view kOfKafka = "KAFKA_";
inline constexpr std::string_view kNextContainer = "environment:";
inline constexpr std::string_view kNoValue = "${}";
inline constexpr const char* kOtherFiles =
    "variables from an env file or envFrom, unless they are in this file, too";

// The name of a variable with which the text begins; may be empty.
[[nodiscard]] std::string_view variable_at_start(std::string_view text);

// Empty unless the text is YAML with configs or variables of Kafka, an `--override` or a properties
// file.
[[nodiscard]] std::optional<Entries> manifest_leaves(std::string_view text);

// The configs and variables of its ConfigMaps, and then those of each container with its commands.
// A variable is "A='b'", and a line kNextContainer stands before each container.
[[nodiscard]] std::string lines_of_manifest(const Entries& leaves, Notes& notes);

}  // namespace logarium::importer
