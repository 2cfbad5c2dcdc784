#pragma once
// The values that the fuzzer puts into the fields of requests, as tables.
//
// A cell lists choices, separated by '|'. A choice is a literal, or one of:
//   null    the field is null
//   $name   a value that the fuzzer knows (see request_writer.cpp)
//   !value  the value would change something that is not the fuzzer's, so the request only
//   validates

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace logarium::fuzz {

struct Choices {
  std::string_view usual;     // what a correct client might send
  std::string_view odd = {};  // empty: the field always has a usual value
};

[[nodiscard]] std::vector<std::string_view> entries_of(std::string_view cell);

struct FieldPlace {
  std::string_view api;     // "Fetch"
  std::string_view parent;  // the list or struct that holds the field; empty at the top
  std::string_view field;   // for an element of a list, the list's name
};

// Null if the field has no row.
[[nodiscard]] const Choices* value_choices(const FieldPlace& place);
// The length of a list.
[[nodiscard]] const Choices& length_choices(const FieldPlace& place);

// Kafka's ConfigResource.Type.
enum class Resource : std::int8_t { kTopic = 2, kBroker = 4, kGroup = 32 };

struct ConfigRow {
  std::string_view name;
  Choices values;
};
// The configs to set on a resource. Any other type gets those of a topic.
[[nodiscard]] std::span<const ConfigRow> config_rows(Resource resource);

}  // namespace logarium::fuzz
