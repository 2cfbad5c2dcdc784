#include "sim/world/content.hpp"

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "engine/base/ensure.hpp"

namespace logarium::world {
namespace {

// The bytes [from, from + length) of a write.
FileBytes part_of(const FileBytes& bytes, std::int64_t from, std::int64_t length) {
  if (from == 0 && length == bytes.size()) return bytes;
  FileBytes part;
  const auto head = static_cast<std::int64_t>(bytes.head_size);
  const std::int64_t head_from = std::min(from, head);
  const std::int64_t head_end = std::min(from + length, head);
  part.head_size = static_cast<std::uint8_t>(head_end - head_from);
  if (part.head_size > 0)
    std::memcpy(part.head.data(), bytes.head.data() + head_from, part.head_size);
  const std::int64_t body_from = std::max<std::int64_t>(from - head, 0);
  const std::int64_t body_end = std::max<std::int64_t>(from + length - head, 0);
  part.body = bytes.body.slice(static_cast<std::size_t>(body_from),
                               static_cast<std::size_t>(body_end - body_from));
  return part;
}

// Fills `out` with the bytes of a write from `from` on.
void copy_out(const FileBytes& bytes, std::int64_t from, std::span<std::byte> out) {
  auto skip = static_cast<std::size_t>(from);
  for (const ByteView whole : {bytes.head_view(), bytes.body.view()}) {
    const std::size_t begin = std::min(skip, whole.size());
    const ByteView part = whole.subspan(begin, std::min(out.size(), whole.size() - begin));
    std::ranges::copy(part, out.data());
    skip -= begin;
    out = out.subspan(part.size());
  }
  ENSURE(out.empty());
}

}  // namespace

std::size_t Content::find(std::int64_t position) const {
  std::size_t low = 0;
  std::size_t high = extents_.size();
  while (low < high) {
    const std::size_t middle = (low + high) / 2;
    if (extents_[middle].end() <= position) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

ByteView Content::unpacked(std::int64_t block) const {
  return blocks_[static_cast<std::size_t>(block)].view();
}

void Content::append(FileBytes bytes) {
  const std::int64_t length = bytes.size();
  if (length == 0) return;
  extents_.push_back({size_, std::move(bytes)});
  size_ += length;
}

void Content::cut(std::int64_t length) {
  ENSURE(length >= 0 && length <= size_);
  if (length < packed_size_) {
    const std::int64_t block = length / kBlockBytes;
    packed_size_ = size_ = block * kBlockBytes;
    const Bytes rest =
        Bytes::copy_of(unpacked(block).first(static_cast<std::size_t>(length - packed_size_)));
    blocks_.truncate(static_cast<std::size_t>(block));
    extents_.clear();
    return append(FileBytes::of(rest));
  }
  const std::size_t keep = find(length);
  if (keep < extents_.size()) {
    const Extent last = extents_[keep];
    extents_.truncate(keep);
    if (last.position < length) {
      extents_.push_back({last.position, part_of(last.bytes, 0, length - last.position)});
    }
  }
  size_ = length;
}

Bytes Content::read(std::int64_t position, std::int64_t length) const {
  ENSURE(position >= 0);
  const std::int64_t end = std::min(size_, position + std::max<std::int64_t>(length, 0));
  if (position >= end) return {};
  const auto size = static_cast<std::size_t>(end - position);
  if (position >= packed_size_) {
    const Extent& extent = extents_[find(position)];
    const std::int64_t in_body = position - extent.position - extent.bytes.head_size;
    if (in_body >= 0 && end <= extent.end())
      return extent.bytes.body.slice(static_cast<std::size_t>(in_body), size);
  }
  auto storage = std::make_shared_for_overwrite<std::byte[]>(size);
  copy(position, {storage.get(), size});
  return {std::move(storage), size};
}

void Content::copy(std::int64_t position, std::span<std::byte> out) const {
  ENSURE(position >= 0 && position + std::ssize(out) <= size_);
  // The next bytes of `out`, no further than up to `end` of the file.
  const auto take = [&](std::int64_t end) {
    const auto part = out.first(std::min(out.size(), static_cast<std::size_t>(end - position)));
    out = out.subspan(part.size());
    position += std::ssize(part);
    return part;
  };
  while (!out.empty() && position < packed_size_) {
    const std::int64_t block = position / kBlockBytes;
    const ByteView from = unpacked(block).subspan(static_cast<std::size_t>(position % kBlockBytes));
    const std::span<std::byte> part = take((block + 1) * kBlockBytes);
    std::ranges::copy(from.first(part.size()), part.data());
  }
  if (out.empty()) return;
  for (std::size_t at = find(position); !out.empty(); ++at) {
    const Extent& extent = extents_[at];
    const std::int64_t from = position - extent.position;
    copy_out(extent.bytes, from, take(extent.end()));
  }
}

void Content::pack_block() {
  blocks_.push_back(archive::Block(read(packed_size_, kBlockBytes).view()));
  packed_size_ += kBlockBytes;
  // A new sequence, since the old one would hold on to the bytes of a whole chunk.
  const ChunkedVector<Extent, 64> before = std::exchange(extents_, {});
  for (const Extent& extent : before) {
    if (extent.end() <= packed_size_) continue;
    const std::int64_t from = std::max(extent.position, packed_size_);
    extents_.push_back({from, part_of(extent.bytes, from - extent.position, extent.end() - from)});
  }
}

void Content::flip_bit(std::int64_t position, unsigned bit) {
  ENSURE(position >= 0 && position < size_);
  const std::byte mask{static_cast<unsigned char>(1U << bit)};
  if (position < packed_size_) {
    const ByteView before = unpacked(position / kBlockBytes);
    std::vector<std::byte> block(before.begin(), before.end());
    block[static_cast<std::size_t>(position % kBlockBytes)] ^= mask;
    return blocks_.replace(static_cast<std::size_t>(position / kBlockBytes), archive::Block(block));
  }
  const std::size_t at = find(position);
  Extent extent = extents_[at];
  const auto offset = static_cast<std::size_t>(position - extent.position);
  if (offset < extent.bytes.head_size) {
    extent.bytes.head[offset] ^= mask;
  } else {
    const ByteView body = extent.bytes.body.view();
    std::vector<std::byte> changed(body.begin(), body.end());
    changed[offset - extent.bytes.head_size] ^= mask;
    extent.bytes.body = Bytes(std::move(changed));
  }
  extents_.replace(at, std::move(extent));
}

}  // namespace logarium::world
