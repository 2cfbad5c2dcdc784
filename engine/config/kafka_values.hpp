#pragma once
// Values as Kafka's tables (kafka_names.hpp) judge them. Those of configs that no struct here has a
// member for are kept as text, and told by DescribeConfigs.

#include <cstdint>
#include <span>
#include <string_view>

#include "engine/config/definition.hpp"
#include "engine/config/kafka_names.hpp"

namespace logarium {

// Whether the value has the row's type and is allowed. Words may have any case, and of a double
// only the form is checked. Error: what is allowed.
[[nodiscard]] Result<> check_kafka_value(const KafkaConfig& config, std::string_view value);

// A value as Kafka tells it once it has read it: " +07" as "7", "TRUE" as "true". What does not
// have the type stays as it is.
[[nodiscard]] std::string value_as_read(ConfigType type, std::string_view value);

// The default of logarium.kafka.ranges.enable in `serve`: Kafka's ranges, but segment.bytes and
// log.segment.bytes may be smaller than kKafkaSegmentBytesMin, as in Kafka 3.9.
inline constexpr std::string_view kExceptSegmentBytes = "except-segment-bytes";
inline constexpr std::int64_t kKafkaSegmentBytesMin = 1024 * 1024;
// Whether that exception is about this server config.
[[nodiscard]] bool is_segment_size(std::string_view name);

// Whether Kafka takes the values too, as far as `enable`, the value of
// logarium.kafka.ranges.enable, asks for that. Error: the first that it refuses, and how to get it
// taken. REQUIRES: their structs have taken them.
[[nodiscard]] Result<> check_kafka_ranges(std::string_view enable,
                                          std::span<const KafkaConfig> table,
                                          const Properties& given);

// Checks the entries that have no effect by this table, and tells the reader that their names are
// no mistakes. Error: the first invalid one.
[[nodiscard]] Result<> accept_unused(std::span<const KafkaConfig> table, const Properties& given,
                                     PropertyReader& reader);

// The entries of a server's file that Kafka knows and ServerConfig does not hold under their name.
// Passwords are emptied. Those for one listener are left out: a plugin's may be secret.
[[nodiscard]] Properties other_server_configs(const Properties& given);

}  // namespace logarium
