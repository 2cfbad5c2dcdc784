#pragma once
// InputText: the stdin of `produce`, piece by piece, as editors and Windows save it. A byte order
// mark at the beginning is dropped, and UTF-16 behind its mark becomes UTF-8. All other bytes stay
// as they are: records need not be text.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/text_encoding.hpp"

namespace logarium::cli {

class InputText {
 public:
  InputText() = default;
  InputText(const InputText&) = delete;
  InputText& operator=(const InputText&) = delete;

  // What these bytes give. Those that may begin a mark or a character come with the next ones.
  [[nodiscard]] std::vector<std::byte> decode(std::vector<std::byte> chunk);
  // The rest, at the end of the input. Half a character of UTF-16 becomes U+FFFD.
  [[nodiscard]] std::vector<std::byte> finish();

  // Whether the input began with a mark, and with that of UTF-16.
  [[nodiscard]] bool was_utf16() const { return marked_ && encoding_ != Encoding::kBytes; }

 private:
  enum class Encoding : std::uint8_t { kUnknown, kBytes, kUtf16Little, kUtf16Big };
  void read_mark();
  [[nodiscard]] std::vector<std::byte> from_utf16();

  Encoding encoding_ = Encoding::kUnknown;
  bool marked_ = false;
  std::vector<std::byte> held_;
  std::string decoded_;
  Utf16Joiner joiner_{decoded_};
};

inline constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";

// Whether a whole input is text whose lines end with CR, as spreadsheets on a Mac write it.
[[nodiscard]] bool has_cr_line_ends(std::string_view input);

// The first thing in these lines that a reader of text would not expect.
struct Oddity {
  std::size_t line = 0;   // from 0
  std::string_view what;  // "is no UTF-8 text"
};
[[nodiscard]] std::optional<Oddity> first_oddity(std::string_view lines);

}  // namespace logarium::cli
