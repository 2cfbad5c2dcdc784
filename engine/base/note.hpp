#pragma once
// Notes: the facts that nodes and the simulated host emit. Checkers, triggers, the run file and the
// viewer read them; nodes never do. Each kind is a struct of fixed size in the header of its theme
// (note_replica.hpp, ...) and a row of note_list.hpp. It names every field once in `fields`, from
// which its hash, its record in a run file and its text are made.
//
// This header knows no kind, so a new one does not rebuild the code that only passes notes on.
//
// A set of replicas is a ReplicaSet: bit i stands for the i-th replica in the assignment order
// that the latest ReplicaPlaced notes gave (an assignment has at most 32 replicas).

#include <cstddef>
#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <type_traits>

#include "engine/base/ensure.hpp"

namespace logarium {

// The member `kKind` of a note's struct.
struct NoteKind {
  std::size_t index;      // run files store it, so a new kind takes the next free number
  std::string_view name;  // in scenarios, reports and run files: "became leader"
};

// Size of tables that have an entry for each kind.
inline constexpr std::size_t kNoteKindsMax = 128;

template <class T>
concept NoteStruct = std::is_same_v<decltype(T::kKind), const NoteKind>;

template <NoteStruct T>
[[nodiscard]] constexpr std::size_t note_index() {
  static_assert(T::kKind.index < kNoteKindsMax);
  return T::kKind.index;
}

// One note of any kind, by value.
class Note {
 public:
  // Kind 0 with all fields zero.
  Note() : bytes_{} {}
  template <NoteStruct T>
  Note(const T& fact) : index_(note_index<T>()) {  // NOLINT
    static_assert(std::is_trivially_copyable_v<T>);
    static_assert(sizeof(T) <= kBytesMax && alignof(T) <= alignof(std::uint64_t));
    ::new (static_cast<void*>(bytes_)) T(fact);
  }

  [[nodiscard]] std::size_t index() const { return index_; }
  template <NoteStruct T>
  [[nodiscard]] bool is() const {
    return index_ == note_index<T>();
  }
  // Null when the note is of another kind.
  template <NoteStruct T>
  [[nodiscard]] const T* get_if() const {
    return is<T>() ? &unchecked<T>() : nullptr;
  }
  template <NoteStruct T>
  [[nodiscard]] T* get_if() {
    return is<T>() ? std::launder(reinterpret_cast<T*>(bytes_)) : nullptr;
  }
  // REQUIRES: is<T>().
  template <NoteStruct T>
  [[nodiscard]] const T& get() const {
    ENSURE(is<T>());
    return unchecked<T>();
  }
  // For a caller that has dispatched on index().
  template <NoteStruct T>
  [[nodiscard]] const T& unchecked() const {
    return *std::launder(reinterpret_cast<const T*>(bytes_));
  }

 private:
  static constexpr std::size_t kBytesMax = 80;

  alignas(std::uint64_t) std::byte bytes_[kBytesMax];
  std::uint8_t index_ = 0;
};

// The number of kinds; their indexes are 0 to one less.
[[nodiscard]] std::size_t note_kinds();
// A note of this kind with the defaults of its fields. REQUIRES: index < note_kinds().
[[nodiscard]] Note empty_note(std::size_t index);

[[nodiscard]] std::string_view note_name(const Note& note);
[[nodiscard]] std::string_view note_name(std::size_t index);
[[nodiscard]] std::uint64_t note_hash(const Note& note);
// "appended partition=...-0 base=12 next=15 ..."
[[nodiscard]] std::string to_string(const Note& note);

}  // namespace logarium
