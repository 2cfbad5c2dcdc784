#pragma once
// A text with configs as people paste it: properties files, and the configs that a server or a Java
// client logs when it starts.

#include <string>
#include <string_view>
#include <vector>

#include "engine/live/properties_file.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

using Entries = std::vector<live::PropertyLine>;

struct LoggedConfigs {
  struct Dump {
    std::string_view kind;  // "Kafka", "Producer", "Consumer" or empty
    int line = 0;
    Entries entries;  // without unset ones
  };
  std::vector<Dump> dumps;  // none: the text is no log
  std::string properties;   // the log's NAME=VALUE lines, each with its number
};
[[nodiscard]] LoggedConfigs logged_configs(std::string_view text, Notes& notes);

// Joins the lines of a list of addresses that was wrapped without a backslash. A host would
// otherwise be read as the name of a config.
[[nodiscard]] std::string with_whole_addresses(std::string_view text, Notes& notes);

// The configs of each server that the text describes.
[[nodiscard]] std::vector<Entries> server_entries(std::string_view text, Notes& notes);

}  // namespace logarium::importer
