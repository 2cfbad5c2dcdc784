#include "engine/base/bytes.hpp"

#include <algorithm>
#include <cstring>

#include "engine/base/ensure.hpp"

namespace logarium {

Bytes::Bytes(std::vector<std::byte> storage) {
  if (storage.empty()) return;
  auto owner = std::make_shared<const std::vector<std::byte>>(std::move(storage));
  data_ = owner->data();
  size_ = storage_size_ = owner->size();
  owner_ = std::move(owner);
}

Bytes::Bytes(std::shared_ptr<const std::byte[]> storage, std::size_t size) {
  if (size == 0) return;
  ENSURE(storage != nullptr);
  data_ = storage.get();
  size_ = storage_size_ = size;
  owner_ = std::move(storage);
}

Bytes Bytes::copy_of(ByteView source) {
  if (source.empty()) return {};
  auto storage = std::make_shared_for_overwrite<std::byte[]>(source.size());
  std::memcpy(storage.get(), source.data(), source.size());
  return {std::move(storage), source.size()};
}

Bytes Bytes::slice(std::size_t from, std::size_t length) const {
  ENSURE(from <= size_);
  ENSURE(length <= size_ - from);
  Bytes part;
  if (length == 0) return part;
  part.owner_ = owner_;
  part.data_ = data_ + from;
  part.size_ = length;
  part.storage_size_ = storage_size_;
  return part;
}

bool operator==(const Bytes& a, const Bytes& b) {
  return a.size_ == b.size_ && std::equal(a.data_, a.data_ + a.size_, b.data_);
}

}  // namespace logarium
