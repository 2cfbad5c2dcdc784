#pragma once
// Block: immutable bytes that are kept compressed, in memory or in the spill file (spill.hpp).
// Copies share them, and so do equal blocks that are made soon after one another, as those of a
// partition's replicas are.

#include <cstddef>
#include <memory>
#include <span>

#include "engine/base/bytes.hpp"

namespace logarium::archive {

struct Stored;

class Block {
 public:
  // REQUIRES: 1 byte to 1 GiB.
  explicit Block(ByteView bytes);
  [[nodiscard]] std::size_t size() const;
  // REQUIRES: out.size() == size().
  void unpack(std::span<std::byte> out) const;
  // Its bytes, valid until this thread's next call on any block. The last few blocks stay unpacked,
  // so reading one in small pieces unpacks it once.
  [[nodiscard]] ByteView view() const;

 private:
  std::shared_ptr<const Stored> stored_;
};

}  // namespace logarium::archive
