#pragma once
// Properties files of servers and clients as facts. `text` is UTF-8; `file` names it in messages.

#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

struct ServerFile {
  std::string name, text;
};
// Later files override earlier ones. Error: a file has no config of a server, or a wrong id.
[[nodiscard]] Result<> read_server_files(std::vector<ServerFile> files, Facts& facts);
// Takes zookeeper.connect out of a broker's configs. A broker with process.roles ignores it.
void take_zookeeper(Properties& given, Facts& facts);
// The file is for producers or consumers if it has configs of only that kind, and else for both.
// With a group.id it is for that group alone. Error: it has no config of a client.
[[nodiscard]] Result<> read_client_properties(std::string_view text, const std::string& file,
                                              Facts& facts);

// Takes the output of kafka-configs --describe out of `text`. False: it has none.
[[nodiscard]] Result<bool> read_kafka_configs(std::string& text, const std::string& file,
                                              Facts& facts);
// Call it once, after all sources.
void apply_dynamic_configs(Facts& facts);

}  // namespace logarium::importer
