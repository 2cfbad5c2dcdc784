#pragma once
// Marks: rare situations in the engine, as FoundationDB's code probes.
//
//   MARK("txn: EndTxn is repeated");
//
// That line is the whole definition. `sweep --coverage` lists the marks that no run reached, and a
// scenario can fire a fault right after one. A mark is output only: it changes no state, enters no
// digest and no recording, and does nothing unless a host collects marks during the step.
//
// A name is the folder, a colon and the situation. Scenarios refer to it, so it stays as it is.

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <vector>

namespace logarium {

// The names of all marks in this program, sorted.
[[nodiscard]] const std::vector<std::string_view>& all_marks();

// While it lives, the marks that this thread reaches are appended to `reached`. Do not nest them.
class MarkCollector {
 public:
  explicit MarkCollector(std::vector<std::string_view>& reached);
  MarkCollector(const MarkCollector&) = delete;
  MarkCollector& operator=(const MarkCollector&) = delete;
  MarkCollector(MarkCollector&&) = delete;
  MarkCollector& operator=(MarkCollector&&) = delete;
  ~MarkCollector();
};

namespace mark_detail {

template <std::size_t kSize>
struct Name {
  consteval Name(const char (&literal)[kSize]) {  // NOLINT
    std::copy_n(literal, kSize, text.begin());
  }
  std::array<char, kSize> text{};
};

[[nodiscard]] std::string_view enlist(std::string_view name) noexcept;
// Cold, so that the compiler moves marked code out of the steady path.
[[gnu::cold]] void reach(std::string_view name);

// Initialised before main(), so that all_marks() knows a mark that is never reached.
template <Name kName>
struct Entry {
  static inline const std::string_view kText = enlist({kName.text.data(), kName.text.size() - 1});
};

}  // namespace mark_detail
}  // namespace logarium

#define MARK(name) ::logarium::mark_detail::reach(::logarium::mark_detail::Entry<name>::kText)
// The condition must have no side effects.
#define MARK_IF(condition, name) ((condition) ? MARK(name) : static_cast<void>(0))
