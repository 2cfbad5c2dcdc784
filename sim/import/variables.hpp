#pragma once
// The KAFKA_* variables of a container, from an env file, a shell script, `docker run`, a Compose
// file or a Kubernetes manifest.

#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "sim/import/config_text.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

// Turns the lines with such variables into configs, as Kafka's images do. A server's log stays as
// it is, since it shows what is in force. Error: the variables are those of several containers.
[[nodiscard]] Result<std::string> with_variables_as_configs(std::string_view text, Notes& notes);
// The same of a part of a manifest.
[[nodiscard]] Result<std::string> configs_in_leaves(const Entries& leaves, Notes& notes);

}  // namespace logarium::importer
