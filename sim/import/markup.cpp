#include "sim/import/markup.hpp"

#include <algorithm>
#include <vector>

#include "engine/config/value_text.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/import/pasted.hpp"
#include "sim/scenario/json.hpp"

namespace logarium::importer {
namespace {

// A fence may touch the first and the last line of its block.
struct FencedLine {
  std::string_view text;
  bool fence_before = false, fence_after = false;
};

FencedLine without_fences(std::string_view line, bool inside) {
  FencedLine out{line};
  const std::string_view bare = without_blanks(line);
  if (bare.starts_with("```") || bare.starts_with("~~~")) {
    // A word after it names a language.
    const bool has_config = bare.find_first_of("=:") != std::string_view::npos;
    out = {has_config ? bare.substr(bare.find_first_not_of(bare.front())) : "", true};
  } else if ((bare.starts_with("{code") || bare.starts_with("{noformat")) &&
             bare.find('}') != std::string_view::npos) {
    out = {bare.substr(bare.find('}') + 1), true};
  } else if (bare.size() > 2 && bare.front() == '`' && bare.find('`', 1) == bare.size() - 1) {
    return {bare.substr(1, bare.size() - 2)};
  }
  for (const std::string_view fence : {"```", "{code}", "{noformat}"}) {
    if (inside == out.fence_before || !without_blanks(out.text).ends_with(fence)) continue;
    // Code within one line is no block.
    return {out.text.substr(0, out.text.rfind(fence)), false, inside};
  }
  return out;
}

}  // namespace

std::string_view without_reply_marks(std::string_view line) {
  while (without_blanks(line).starts_with('>') && line.find('>') < 2) {
    line.remove_prefix(line.find('>') + 1);
    if (line.starts_with(' ')) line.remove_prefix(1);
  }
  return line;
}

std::string_view container_of(std::string_view line) {
  const std::size_t end = line.find(line.starts_with("[pod/") ? "] " : " |");
  const std::string_view before = without_blanks(line.substr(0, end == kNowhere ? 0 : end));
  return before.find_first_of(" \t=:,") == kNowhere ? before : "";
}

std::string without_json_log(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    const bool is_object =
        without_blanks(line).starts_with('{') && line.find("\"log\"") != kNowhere;
    const auto parsed = is_object ? scenario::json::parse(line) : scenario::json::Parsed{};
    const auto* log = parsed.ok ? parsed.value.find("log") : nullptr;
    if (log == nullptr) {
      out += line;
      continue;
    }
    out += log->value.text;
    // Docker splits a line at 16 KiB. Log collectors drop the line break of shorter ones.
    constexpr std::size_t kSplitBytes = 16'384;
    if (!out.ends_with('\n') && log->value.text.size() < kSplitBytes) out += '\n';
  }
  return out;
}

std::string without_markup(std::string_view text, const std::string& file, Notes& notes) {
  const std::string plain = without_odd_blanks(text);
  std::vector<FencedLine> lines;
  int fences = 0;
  for (const std::string_view line : lines_with_empty_ones(plain)) {
    const FencedLine& one =
        lines.emplace_back(without_fences(without_reply_marks(line), fences % 2 != 0));
    fences += (one.fence_before ? 1 : 0) + (one.fence_after ? 1 : 0);
  }
  const bool has_blocks = fences > 0 && fences % 2 == 0;
  std::string out;
  bool inside = false;
  for (const auto& [line, fence_before, fence_after] : lines) {
    inside = inside != fence_before;
    if (inside || !has_blocks) {
      out += line;
    } else if (!without_blanks(line).empty()) {
      notes.add(Notes::Kind::kLeftOut, "the text outside the code blocks of", file);
    }
    inside = inside != fence_after;
    out += '\n';
  }
  return out;
}

}  // namespace logarium::importer
