#include "engine/protocol/api_table.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/protocol/api_list.hpp"

namespace logarium::protocol {
namespace {

std::vector<ApiEntry> build_table() {
  std::vector<ApiEntry> table;
  for (const ListedApi& api : ApiList::kAll) table.emplace_back(*api.row).name = name_of(api.key);
  return table;
}

// Null for keys that have no structs.
using ByKey = std::vector<const ApiEntry*>;

ByKey index_by_key() {
  ByKey by_key;
  for (const ApiEntry& entry : api_table()) {
    by_key.resize(static_cast<std::size_t>(entry.key) + 1);
    by_key.back() = &entry;
  }
  return by_key;
}

char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

bool same_name(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return lower(x) == lower(y); });
}

}  // namespace

std::span<const ApiEntry> api_table() {
  static const std::vector<ApiEntry> table = build_table();
  return table;
}

const ApiEntry* find_api(ApiKey key) {
  static const ByKey by_key = index_by_key();
  const auto at = static_cast<std::size_t>(key);  // a negative key lies beyond all
  return at < by_key.size() ? by_key[at] : nullptr;
}

const ApiEntry* find_api(std::string_view name_or_key) {
  std::int16_t number = 0;
  const char* end = name_or_key.data() + name_or_key.size();
  const auto parsed = std::from_chars(name_or_key.data(), end, number);
  const bool by_key = parsed.ec == std::errc() && parsed.ptr == end;
  for (const ApiEntry& entry : api_table()) {
    const bool same = by_key ? static_cast<std::int16_t>(entry.key) == number
                             : same_name(entry.name, name_or_key);
    if (same) return &entry;
  }
  return nullptr;
}

const ApiEntry& api_of(const Message& message) {
  const ApiEntry* entry = find_api(static_cast<ApiKey>(message.api_key()));
  ENSURE(entry != nullptr);
  return *entry;
}

VersionRange advertised(const ApiEntry& entry) {
  if (entry.key == ApiKey::kProduce) return {0, entry.kafka.max};
  return entry.kafka;
}

std::optional<std::int16_t> newest_common(ApiKey key, VersionRange peer) {
  const ApiEntry* entry = find_api(key);
  if (entry == nullptr) return std::nullopt;
  const VersionRange common = entry->kafka.overlap(peer);
  if (common.empty()) return std::nullopt;
  return common.max;
}

}  // namespace logarium::protocol
