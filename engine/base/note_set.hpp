#pragma once
// NoteSet: a set of kinds of notes: whoever watches says by it which ones concern him.

#include <array>
#include <cstddef>
#include <cstdint>

#include "engine/base/note.hpp"

namespace logarium {

class NoteSet {
 public:
  template <class... Notes>
  [[nodiscard]] static constexpr NoteSet of() {
    NoteSet set;
    (set.add(note_index<Notes>()), ...);
    return set;
  }
  // The kinds with an index below `count`.
  [[nodiscard]] static constexpr NoteSet first(std::size_t count) {
    NoteSet set;
    for (std::size_t i = 0; i < count; ++i) set.add(i);
    return set;
  }
  constexpr void add(std::size_t index) { words_[index / 64] |= std::uint64_t{1} << index % 64; }
  [[nodiscard]] constexpr bool has(std::size_t index) const {
    return (words_[index / 64] >> index % 64 & 1) != 0;
  }
  [[nodiscard]] constexpr NoteSet operator|(NoteSet other) const {
    for (std::size_t i = 0; i < words_.size(); ++i) other.words_[i] |= words_[i];
    return other;
  }
  // Those in exactly one of the two.
  [[nodiscard]] constexpr NoteSet operator^(NoteSet other) const {
    for (std::size_t i = 0; i < words_.size(); ++i) other.words_[i] ^= words_[i];
    return other;
  }
  constexpr bool operator==(const NoteSet&) const = default;

 private:
  // Bit i % 64 of word i / 64 stands for the kind with index i.
  std::array<std::uint64_t, kNoteKindsMax / 64> words_{};
};

}  // namespace logarium
