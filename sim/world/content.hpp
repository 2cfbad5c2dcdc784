#pragma once
// Content: the bytes of a simulated file. The newest are held as the handles that were written
// (extents), which replicas and readers share. Older ones may be packed into blocks. Copies share
// both.

#include <cstddef>
#include <cstdint>
#include <span>

#include "engine/base/bytes.hpp"
#include "engine/base/chunked.hpp"
#include "sim/archive/block.hpp"

namespace logarium::world {

class Content {
 public:
  // Blocks begin at multiples of this, so that the replicas of a log make equal ones.
  static constexpr std::int64_t kBlockBytes = std::int64_t{128} << 10;

  [[nodiscard]] std::int64_t size() const { return size_; }
  void append(FileBytes bytes);
  // REQUIRES: length <= size().
  void cut(std::int64_t length);
  // At most `length` bytes from `position`; fewer, or none, at the end.
  [[nodiscard]] Bytes read(std::int64_t position, std::int64_t length) const;
  // Fills `out`. REQUIRES: there are so many bytes from `position` on.
  void copy(std::int64_t position, std::span<std::byte> out) const;
  // REQUIRES: position < size().
  void flip_bit(std::int64_t position, unsigned bit);
  // Turns all whole blocks' worth of extents into blocks. It changes nothing that can be read.
  void pack() {
    while (size_ - packed_size_ >= kBlockBytes) pack_block();
  }

 private:
  struct Extent {
    std::int64_t position = 0;
    FileBytes bytes;
    [[nodiscard]] std::int64_t end() const { return position + bytes.size(); }
  };

  // Index of the extent that holds `position`, or the number of extents.
  [[nodiscard]] std::size_t find(std::int64_t position) const;
  // Valid as long as archive::Block::view().
  [[nodiscard]] ByteView unpacked(std::int64_t block) const;
  void pack_block();

  std::int64_t size_ = 0;
  std::int64_t packed_size_ = 0;       // a multiple of kBlockBytes
  ChunkedVector<Extent, 64> extents_;  // without gaps, from packed_size_ on
  ChunkedVector<archive::Block, 64> blocks_;
};

}  // namespace logarium::world
