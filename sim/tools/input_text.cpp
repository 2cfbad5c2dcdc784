#include "sim/tools/input_text.hpp"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "engine/base/bytes.hpp"

namespace logarium::cli {

void InputText::read_mark() {
  using namespace std::string_view_literals;
  const std::string_view start = text_of(held_);
  for (const auto& [mark, encoding] :
       {std::pair{kUtf8Mark, Encoding::kBytes}, std::pair{"\xff\xfe"sv, Encoding::kUtf16Little},
        std::pair{"\xfe\xff"sv, Encoding::kUtf16Big}}) {
    if (start.starts_with(mark)) {
      encoding_ = encoding;
      marked_ = true;
      held_.erase(held_.begin(), held_.begin() + std::ssize(mark));
      return;
    }
    if (mark.starts_with(start)) return;
  }
  encoding_ = Encoding::kBytes;
}

std::vector<std::byte> InputText::from_utf16() {
  const std::size_t high = encoding_ == Encoding::kUtf16Big ? 0 : 1;
  std::size_t at = 0;
  for (; at + 1 < held_.size(); at += 2) {
    joiner_.put(std::to_integer<std::uint32_t>(held_[at + high]) << 8 |
                std::to_integer<std::uint32_t>(held_[at + 1 - high]));
  }
  held_.erase(held_.begin(), held_.begin() + static_cast<std::ptrdiff_t>(at));
  const std::string text = std::exchange(decoded_, {});
  const auto bytes = std::as_bytes(std::span(text));
  return {bytes.begin(), bytes.end()};
}

std::vector<std::byte> InputText::decode(std::vector<std::byte> chunk) {
  if (encoding_ == Encoding::kBytes) return chunk;
  held_.insert(held_.end(), chunk.begin(), chunk.end());
  if (encoding_ == Encoding::kUnknown) read_mark();
  if (encoding_ == Encoding::kUnknown) return {};
  return encoding_ == Encoding::kBytes ? std::exchange(held_, {}) : from_utf16();
}

std::vector<std::byte> InputText::finish() {
  constexpr std::uint32_t kReplacement = 0xfffd;
  if (encoding_ == Encoding::kUnknown || encoding_ == Encoding::kBytes) {
    return std::exchange(held_, {});
  }
  joiner_.flush();
  if (!std::exchange(held_, {}).empty()) joiner_.put(kReplacement);
  return from_utf16();
}

bool has_cr_line_ends(std::string_view input) {
  const auto control = [](char c) {
    return static_cast<unsigned char>(c) < ' ' && c != '\r' && c != '\t';
  };
  // One at the very end ends the only line in any case.
  return input.find('\r') < input.size() - 1 && std::none_of(input.begin(), input.end(), control);
}

std::optional<Oddity> first_oddity(std::string_view lines) {
  const std::size_t no_text = std::min(utf8_prefix(lines), lines.find('\0'));
  std::size_t within = lines.find('\r');
  while (within < no_text && (within + 1 == lines.size() || lines[within + 1] == '\n')) {
    within = lines.find('\r', within + 1);
  }
  const std::string_view before = lines.substr(0, std::min(no_text, within));
  if (before.size() == lines.size()) return std::nullopt;
  return Oddity{static_cast<std::size_t>(std::count(before.begin(), before.end(), '\n')),
                within < no_text ? "contains a carriage return" : "is not valid UTF-8"};
}

}  // namespace logarium::cli
