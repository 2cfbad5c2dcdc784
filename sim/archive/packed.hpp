#pragma once
// PackedVector: a sequence that grows at the end and may be cut at both ends. Its full chunks are
// Blocks, which copies share. Elements are returned by value; the chunk that was read last stays
// unpacked, so reading in order is cheap and reading at random is not. Even const access is for
// one thread at a time.
//
// An element is at most 8 bytes without padding, or it lists such fields:
//   static auto columns(auto& self) { auto& [a, b] = self; return std::tie(a, b); }
// The structured binding stops compiling when a field is added and not listed.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <span>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/base/prefetch.hpp"
#include "sim/archive/block.hpp"

namespace logarium::archive {

// Each word is stored as its difference from the one before.
[[nodiscard]] Block pack_words(std::span<const std::uint64_t> words);
// REQUIRES: `out` has as many words as were packed.
void unpack_words(const Block& block, std::span<std::uint64_t> out);

template <class Field>
struct AsWord {
  static_assert(sizeof(Field) <= 8 && std::has_unique_object_representations_v<Field>);
  static std::uint64_t get(const Field& field) {
    std::uint64_t word = 0;
    std::memcpy(&word, &field, sizeof field);
    return word;
  }
  static void set(Field& field, std::uint64_t word) {
    std::memcpy(static_cast<void*>(&field), &word, sizeof field);
  }
};
template <class Field>
struct AsWord<std::optional<Field>> {
  static constexpr std::uint64_t kEmpty = std::uint64_t{1} << 63;
  static std::uint64_t get(const std::optional<Field>& field) {
    if (!field) return kEmpty;
    const std::uint64_t word = AsWord<Field>::get(*field);
    ENSURE(word != kEmpty);
    return word;
  }
  static void set(std::optional<Field>& field, std::uint64_t word) {
    field.reset();
    if (word != kEmpty) AsWord<Field>::set(field.emplace(), word);
  }
};

template <class T, std::size_t kChunk = 256>
class PackedVector {
 public:
  static constexpr std::size_t kChunkSize = kChunk;

  PackedVector() = default;
  PackedVector(const PackedVector&) = default;
  PackedVector& operator=(const PackedVector&) = default;
  // The other one is left empty.
  PackedVector(PackedVector&& other) noexcept { swap(other); }
  PackedVector& operator=(PackedVector&& other) noexcept {
    PackedVector taken(std::move(other));
    swap(taken);
    return *this;
  }
  ~PackedVector() = default;

  [[nodiscard]] std::size_t size() const { return packed_ + tail_.size() - begin_; }
  [[nodiscard]] bool empty() const { return size() == 0; }
  // The elements from here on are not packed.
  [[nodiscard]] std::size_t first_unpacked() const { return packed_ - std::min(packed_, begin_); }
  [[nodiscard]] T operator[](std::size_t i) const {
    ENSURE(i < size());
    const std::size_t at = begin_ + i;
    return at >= packed_ ? tail_.data()[at - packed_] : packed_at(at);
  }
  [[nodiscard]] T front() const { return (*this)[0]; }
  [[nodiscard]] T back() const {
    ENSURE(!empty());
    return tail_.empty() ? packed_at(packed_ - 1) : tail_.end()[-1];
  }
  void prefetch_end() const {
    if (!tail_.empty()) prefetch(tail_.end()[-1]);
  }
  // As std::partition_point; unpacks one chunk at most.
  template <class Predicate>
  [[nodiscard]] std::size_t partition_point(const Predicate& holds) const {
    const auto chunk = static_cast<std::size_t>(
        std::partition_point(full_.begin(), full_.end(),
                             [&holds](const Chunk& one) { return holds(one.last); }) -
        full_.begin());
    const std::vector<T>& rows = chunk < full_.size() ? opened(chunk) : tail_;
    const auto first = rows.begin() + static_cast<std::ptrdiff_t>(chunk == 0 ? begin_ : 0);
    const auto row = std::partition_point(first, rows.end(), holds) - rows.begin();
    return chunk * kChunk + static_cast<std::size_t>(row) - begin_;
  }

  void push_back(const T& value) {
    tail_.push_back(value);
    if (tail_.size() == kChunk) pack_tail();
  }
  // Packs the element's chunk again, unless that is the last one.
  void replace(std::size_t i, const T& value) {
    ENSURE(i < size());
    const std::size_t at = begin_ + i;
    if (at >= packed_) {
      tail_[at - packed_] = value;
      return;
    }
    const auto rows = std::make_shared<std::vector<T>>(opened(at / kChunk));
    (*rows)[at % kChunk] = value;
    full_[at / kChunk] = pack(*rows);
    opened_ = rows;
  }
  // Cuts the end so that n elements remain. REQUIRES: n <= size().
  void truncate(std::size_t n) {
    ENSURE(n <= size());
    const std::size_t end = begin_ + n;
    if (end < packed_) {
      tail_ = opened(end / kChunk);
      full_.erase(full_.begin() + static_cast<std::ptrdiff_t>(end / kChunk), full_.end());
      packed_ = full_.size() * kChunk;
      opened_ = nullptr;
    }
    tail_.resize(end - packed_);
  }
  // Drops the first n elements; their storage goes when a whole chunk is dropped.
  void drop_front(std::size_t n) {
    ENSURE(n <= size());
    begin_ += n;
    const std::size_t whole = begin_ / kChunk;
    if (whole == 0) return;
    full_.erase(full_.begin(), full_.begin() + static_cast<std::ptrdiff_t>(whole));
    begin_ -= whole * kChunk;
    packed_ -= whole * kChunk;
    opened_ = nullptr;
  }
  // Keeps the other's chunk of the elements from `theirs` on in place of its own from `i` on, where
  // both are whole chunks. REQUIRES: these elements stand for the same.
  void share_chunk(std::size_t i, const PackedVector& other, std::size_t theirs) {
    const std::size_t from = begin_ + i;
    const std::size_t to = other.begin_ + theirs;
    if (from % kChunk != 0 || to % kChunk != 0 || from >= packed_ || to >= other.packed_) return;
    full_[from / kChunk] = other.full_[to / kChunk];
    opened_ = other.opened_chunk_ == to / kChunk ? other.opened_ : nullptr;
    opened_chunk_ = from / kChunk;
  }
  void clear() { *this = PackedVector(); }

  class Iterator {
   public:
    using value_type = T;
    using difference_type = std::ptrdiff_t;
    Iterator(const PackedVector* owner, std::size_t at) : owner_(owner), at_(at) {}
    T operator*() const { return (*owner_)[at_]; }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    bool operator==(const Iterator& other) const { return at_ == other.at_; }

   private:
    const PackedVector* owner_;
    std::size_t at_;
  };
  [[nodiscard]] Iterator begin() const { return {this, 0}; }
  [[nodiscard]] Iterator end() const { return {this, size()}; }

 private:
  struct Chunk {
    Block block;  // column by column
    T last;
  };

  void swap(PackedVector& other) noexcept {
    std::swap(tail_, other.tail_);
    std::swap(packed_, other.packed_);
    std::swap(begin_, other.begin_);
    std::swap(full_, other.full_);
    std::swap(opened_, other.opened_);
    std::swap(opened_chunk_, other.opened_chunk_);
  }
  template <class Row>
  static auto fields_of(Row& row) {
    if constexpr (requires { T::columns(row); }) {
      return T::columns(row);
    } else {
      return std::tie(row);
    }
  }
  // Calls `visit` with each field of each row, and with its word.
  template <class Rows, class Visit>
  static void each_field(Rows& rows, std::vector<std::uint64_t>& words, const Visit& visit) {
    for (std::size_t row = 0; row < kChunk; ++row) {
      std::uint64_t* const first = words.data() + row;
      std::size_t column = 0;
      std::apply([&](auto&... field) { (visit(field, first[kChunk * column++]), ...); },
                 fields_of(rows.data()[row]));
    }
  }
  static std::vector<std::uint64_t> room_for_words() {
    using Fields = decltype(fields_of(std::declval<T&>()));
    return std::vector<std::uint64_t>(kChunk * std::tuple_size_v<Fields>);
  }
  static Chunk pack(const std::vector<T>& rows) {
    std::vector<std::uint64_t> words = room_for_words();
    each_field(rows, words, []<class Field>(const Field& field, std::uint64_t& word) {
      word = AsWord<Field>::get(field);
    });
    return {pack_words(words), rows.back()};
  }
  [[gnu::noinline]] void pack_tail() {
    full_.push_back(pack(tail_));
    packed_ += kChunk;
    tail_.clear();
  }
  // Valid until another chunk is opened.
  [[gnu::noinline]] const std::vector<T>& opened(std::size_t chunk) const {
    if (opened_ != nullptr && opened_chunk_ == chunk) return *opened_;
    std::vector<std::uint64_t> words = room_for_words();
    unpack_words(full_[chunk].block, words);
    const auto rows = std::make_shared<std::vector<T>>(kChunk);
    each_field(*rows, words, []<class Field>(Field& field, std::uint64_t word) {
      AsWord<Field>::set(field, word);
    });
    opened_ = rows;
    opened_chunk_ = chunk;
    return *rows;
  }
  [[nodiscard, gnu::noinline]] const T& packed_at(std::size_t at) const {
    if (at % kChunk == kChunk - 1) return full_[at / kChunk].last;
    return opened(at / kChunk)[at % kChunk];
  }

  // Element i lies at index begin_ + i of the chunks full_[0], full_[1], ..., tail_.
  std::vector<T> tail_;
  std::size_t packed_ = 0;  // full_.size() * kChunk
  std::size_t begin_ = 0;   // below kChunk
  std::vector<Chunk> full_;
  mutable std::shared_ptr<const std::vector<T>> opened_;
  mutable std::size_t opened_chunk_ = 0;
};

}  // namespace logarium::archive
