#pragma once
// TextTable: rows as columns that are as wide as their longest entry, the way Kafka's tools print.

#include <string>
#include <vector>

namespace logarium::cli {

class TextTable {
 public:
  explicit TextTable(std::vector<std::string> heads) { rows_.push_back(std::move(heads)); }
  // Control characters are shown as printable() does. REQUIRES: as many entries as there are heads.
  void add(std::vector<std::string> row);
  [[nodiscard]] std::string text() const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace logarium::cli
