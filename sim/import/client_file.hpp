#pragma once
// A client's config file under the names of the Java client, which the simulator models. The values
// are not checked yet, and may be secrets (configs.hpp).

#include <optional>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/import/config_text.hpp"
#include "sim/import/facts.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {

struct ClientConfigs {
  Properties given;
  Properties defaults{};  // of the client's library, where they differ from the Java client's
};
// A kind of client is empty if the file is not for it.
struct ClientFile {
  std::optional<ClientConfigs> producer, consumer;
};

// The entries of a properties file, or of nested YAML with its keys joined by dots. Documents for a
// Spring profile are left out. Error: "LINE: ...", for YAML that is not read.
[[nodiscard]] Result<Entries> client_entries(std::string_view text, Notes& notes);
[[nodiscard]] Result<Entries> yaml_entries(std::string text, int first_line);
// Each leaf with its path, such as "0/services/kafka/environment/2", which begins with the number
// of its document. One without a value has the placeholder "${}".
[[nodiscard]] Result<Entries> yaml_leaves(std::string text);
// Of "ProducerConfig values:" and "ConsumerConfig values:" in a log, as "producer.acks" and so on.
[[nodiscard]] Result<Entries> logged_entries(const LoggedConfigs& logged);

// Whether producers or consumers have the config, and the other kind does not.
[[nodiscard]] bool is_only_of(scenario::ConfigKind kind, const std::string& name);
// For neither kind if no name is a client's.
[[nodiscard]] ClientFile by_kind(const Properties& given);
// Connect and Streams name a client's configs "producer.acks". Streams gives its clients the others
// too, and a Connect worker keeps them, with its group.id, to itself.
[[nodiscard]] ClientFile by_kind_or_prefix(Properties given, Notes& notes);

// Empty unless an entry begins with spring.kafka.
[[nodiscard]] std::optional<ClientFile> from_spring(Entries entries, Notes& notes);

// Empty unless a name is librdkafka's alone, and none is the Java client's alone.
[[nodiscard]] std::optional<Properties> from_librdkafka(const Entries& entries, Notes& notes);
void add_librdkafka_defaults(ClientFile& file);

}  // namespace logarium::importer
