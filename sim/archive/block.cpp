#include "sim/archive/block.hpp"

#include <lz4.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "engine/base/ensure.hpp"
#include "engine/base/hash.hpp"
#include "sim/archive/stored.hpp"

namespace logarium::archive {
namespace {

constexpr std::size_t kBlockBytesMax = std::size_t{1} << 30;
constexpr std::size_t kRecentBlocks = 1024;
constexpr std::size_t kUnpackedBlocks = 8;

std::span<char> scratch(std::size_t size) {
  thread_local std::vector<char> buffer;
  if (buffer.size() < size) buffer.resize(size);
  return std::span(buffer).first(size);
}

}  // namespace

Block::Block(ByteView bytes) {
  ENSURE(!bytes.empty() && bytes.size() <= kBlockBytesMax);
  if (stays_plain(bytes.size())) {
    const auto fresh = std::make_shared<Stored>();
    fresh->resident.assign(text_of(bytes).begin(), text_of(bytes).end());
    fresh->size = static_cast<std::uint32_t>(bytes.size());
    fresh->plain = true;
    count_plain(*fresh);
    stored_ = fresh;
    return;
  }
  struct Recent {
    Hash128 hash;
    std::weak_ptr<const Stored> stored;
  };
  thread_local std::array<Recent, kRecentBlocks> recent;
  const Hash128 hash = hash_bytes_128(bytes);
  Recent& alike = recent[hash.low % kRecentBlocks];
  if (alike.hash == hash) stored_ = alike.stored.lock();
  if (stored_ != nullptr) return;

  const int size = static_cast<int>(bytes.size());
  const std::span<char> room = scratch(static_cast<std::size_t>(LZ4_compressBound(size)));
  const int packed_size =
      LZ4_compress_default(text_of(bytes).data(), room.data(), size, static_cast<int>(room.size()));
  ENSURE(packed_size > 0);
  const auto fresh = std::make_shared<Stored>();
  fresh->resident.assign(room.begin(), room.begin() + packed_size);
  fresh->packed_size = static_cast<std::uint32_t>(packed_size);
  fresh->size = static_cast<std::uint32_t>(size);
  stored_ = fresh;
  alike = {hash, fresh};
  queue_for_spill(fresh);
}

std::size_t Block::size() const { return stored_->size; }

void Block::unpack(std::span<std::byte> out) const {
  ENSURE(out.size() == size());
  const char* packed = stored_->resident.data();
  if (stored_->plain) {
    std::memcpy(out.data(), packed, out.size());
    return;
  }
  if (stored_->file != nullptr) {
    const std::span<char> room = scratch(stored_->packed_size);
    read_spilled(*stored_, room);
    packed = room.data();
  }
  const int size = static_cast<int>(out.size());
  const int unpacked = LZ4_decompress_safe(packed, reinterpret_cast<char*>(out.data()),
                                           static_cast<int>(stored_->packed_size), size);
  ENSURE(unpacked == size);
}

ByteView Block::view() const {
  if (stored_->plain) return std::as_bytes(std::span(stored_->resident));
  struct Unpacked {
    std::weak_ptr<const Stored> stored;
    std::vector<std::byte> bytes;
  };
  thread_local std::array<Unpacked, kUnpackedBlocks> recent;  // the newest first
  auto* found = std::find_if(recent.begin(), recent.end(),
                             [this](const Unpacked& one) { return one.stored.lock() == stored_; });
  if (found == recent.end()) {
    (--found)->stored.reset();
    found->bytes.resize(size());
    unpack(found->bytes);
    found->stored = stored_;
  }
  std::rotate(recent.begin(), found, found + 1);
  return recent.front().bytes;
}

}  // namespace logarium::archive
