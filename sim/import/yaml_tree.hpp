#pragma once
// YamlTree: the leaves of a YAML file, by their paths.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/base/result.hpp"
#include "sim/import/config_text.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

class YamlTree {
 public:
  explicit YamlTree(const Entries& leaves) {
    for (const live::PropertyLine& leaf : leaves) values_[leaf.name] = leaf.value;
  }

  // Empty if it is not there.
  [[nodiscard]] std::string text(const std::string& path) const {
    const auto found = values_.find(path);
    return found == values_.end() || found->second == "${}" ? "" : found->second;
  }
  [[nodiscard]] std::int32_t number(const std::string& path, std::int32_t otherwise) {
    const std::string given = text(path);
    const std::optional<std::int32_t> value = to_index(given);
    if (!given.empty() && !value && !problem)
      problem = Error{path.substr(path.rfind('/') + 1) + " is not a number"};
    return value.value_or(otherwise);
  }
  // By the rest of their paths.
  [[nodiscard]] Properties below(const std::string& path) const {
    Properties out;
    const std::string prefix = path + '/';
    for (auto at = values_.lower_bound(prefix);
         at != values_.end() && at->first.starts_with(prefix); ++at)
      out[at->first.substr(prefix.size())] = at->second;
    return out;
  }

  std::optional<Error> problem;  // the first one

 private:
  std::map<std::string, std::string> values_;
};

}  // namespace logarium::importer
