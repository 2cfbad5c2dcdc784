#pragma once
// The output of kafka-configs --describe, as people paste it beside other text.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/import/facts.hpp"

namespace logarium::importer {

// The configs of one entity, without unset ones.
struct Listing {
  enum class Kind : std::uint8_t { kBroker, kAllBrokers, kTopic, kQuotas, kOther };
  Kind kind = Kind::kOther;
  std::string name;  // of a broker or topic
  // By their source. Only `--all` lists those that are not `own`; `others` are static.
  Properties own = {}, of_all_brokers = {}, defaults = {}, others = {};
  // The brokers' configs that the synonyms of a topic's configs show.
  Properties inherited_dynamic = {}, inherited_static = {};
};

// Empties their lines in `text`, so that all other lines keep their numbers.
[[nodiscard]] std::vector<Listing> take_listings(std::string& text);
// The names of known configs whose entries take_listings() has left.
[[nodiscard]] std::vector<std::string> untitled_configs(std::string_view text);

// "a=1,b=2". A value may have commas: "cleanup.policy=compact,delete,retention.ms=1".
[[nodiscard]] Properties configs_in(std::string_view text);

}  // namespace logarium::importer
