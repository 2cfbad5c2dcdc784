#include "viz/panels/terms.hpp"

#include <fmt/format.h>

namespace logarium::viz {
namespace {

constexpr Term kTerms[] = {
    {"ISR", "in-sync replicas; a record is committed when all of them have it."},
    {"LEO", "log end offset; the offset of the next record that a replica writes."},
    {"HW", "high watermark; records below it are committed, and consumers read only these."},
    {"LSO", "last stable offset; read_committed consumers stop there, at an open transaction."},
    {"ELR",
     "eligible leader replicas; no longer in the ISR, but they have every committed record and may "
     "lead when the ISR is empty."},
    {"epoch", "numbers the leaders of a partition or of the quorum; the highest epoch wins."},
    {"fenced",
     "the broker has no active session with the controller, so it cannot lead or join an ISR."},
    {"quorum",
     "the controllers; a majority of them elects the active one and stores the cluster's "
     "metadata."},
};

// As a word of its own, whatever stands around it.
bool has_word(std::string_view text, std::string_view word) {
  const auto letter = [&](std::size_t at) {
    const char c = at < text.size() ? text[at] : ' ';
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  };
  for (std::size_t at = text.find(word); at != std::string_view::npos;
       at = text.find(word, at + 1)) {
    if ((at == 0 || !letter(at - 1)) && !letter(at + word.size())) return true;
  }
  return false;
}

}  // namespace

std::span<const Term> terms() { return kTerms; }

std::string help_for(std::string_view label) {
  std::string out;
  for (const Term& term : kTerms) {
    const bool said =
        has_word(label, term.word) || (term.word == "ISR" && has_word(label, "in sync"));
    if (said) out += fmt::format("{}{}: {}", out.empty() ? "" : "\n", term.word, term.meaning);
  }
  return out;
}

}  // namespace logarium::viz
