#include "sim/tools/text_table.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/base/printable.hpp"

namespace logarium::cli {

void TextTable::add(std::vector<std::string> row) {
  for (std::string& entry : row) entry = printable(entry);
  rows_.push_back(std::move(row));
}

std::string TextTable::text() const {
  std::vector<std::size_t> widths(rows_.front().size());
  for (const auto& row : rows_) {
    ENSURE(row.size() == widths.size());
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out;
  for (const auto& row : rows_) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += row[i];
      if (i + 1 < row.size()) out.append(widths[i] - row[i].size() + 1, ' ');
    }
    out += '\n';
  }
  return out;
}

}  // namespace logarium::cli
