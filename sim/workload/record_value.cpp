#include "sim/workload/record_value.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <span>

#include "engine/base/hash.hpp"
#include "engine/protocol/codec/big_endian.hpp"

namespace logarium::workload {
namespace {

// Position i of a value holds kFiller[i % kFiller.size()].
constexpr std::size_t kPeriod = 23;
constexpr auto kFiller = [] {
  std::array<std::byte, kPeriod * 64> filler{};
  for (std::size_t i = 0; i < filler.size(); ++i) {
    filler[i] = static_cast<std::byte>('a' + i % kPeriod);
  }
  return filler;
}();

using protocol::load_big_endian, protocol::store_big_endian;

// Workload.java writes the same words.
std::uint64_t random_word(Uid uid, std::size_t at) { return mix64(mix64(uid) + at); }

}  // namespace

Bytes make_value(Uid uid, std::size_t size, std::size_t random_bytes) {
  ENSURE(size >= kUidBytes);
  auto storage = std::make_shared_for_overwrite<std::byte[]>(size);
  const std::span value(storage.get(), size);
  store_big_endian(value.data(), uid);
  std::size_t at = kUidBytes;
  // Whole words, so that it is right on average.
  const std::size_t end = std::min<std::size_t>(size, kUidBytes + random_bytes + uid % kUidBytes);
  for (; at + kUidBytes <= end; at += kUidBytes)
    store_big_endian(value.data() + at, random_word(uid, at));
  while (at < size) {
    const std::size_t from = at % kFiller.size();
    const std::size_t length = std::min(size - at, kFiller.size() - from);
    std::memcpy(value.data() + at, kFiller.data() + from, length);
    at += length;
  }
  return {std::move(storage), size};
}

std::size_t random_bytes_in(ByteView value) {
  const Uid uid = load_big_endian<Uid>(value.data());
  std::size_t at = kUidBytes;
  while (at + kUidBytes <= value.size() &&
         load_big_endian<std::uint64_t>(value.data() + at) == random_word(uid, at))
    at += kUidBytes;
  return at - kUidBytes;
}

std::optional<Uid> read_value(ByteView value) {
  if (value.size() < kUidBytes) return std::nullopt;
  for (std::size_t at = kUidBytes + random_bytes_in(value); at < value.size();) {
    const std::size_t from = at % kFiller.size();
    const std::size_t length = std::min(value.size() - at, kFiller.size() - from);
    if (std::memcmp(value.data() + at, kFiller.data() + from, length) != 0) return std::nullopt;
    at += length;
  }
  return load_big_endian<Uid>(value.data());
}

std::optional<Uid> uid_of(const protocol::RecordView& record) {
  if (record.value) return read_value(*record.value);
  for (const protocol::HeaderView& header : record.headers) {
    if (header.key == kUidHeader && header.value) return read_value(*header.value);
  }
  return std::nullopt;
}

}  // namespace logarium::workload
