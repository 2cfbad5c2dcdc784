#pragma once
// The words that notes use for the values of their enums, for whoever tells the value by itself.

#include <string>
#include <string_view>

#include "engine/base/note.hpp"

namespace logarium::run {

// "session-expired" for the reason of RebalanceStarted{..., kSessionExpired}; "?" when the note has
// no such field.
[[nodiscard]] inline std::string word_of(const Note& note, std::string_view field) {
  const std::string text = logarium::to_string(note);
  const std::string start = ' ' + std::string(field) + '=';
  const auto at = text.find(start);
  if (at == std::string::npos) return "?";
  const std::size_t from = at + start.size();
  return text.substr(from, text.find(' ', from) - from);
}

}  // namespace logarium::run
