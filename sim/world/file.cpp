#include "sim/world/file.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/ensure.hpp"

namespace logarium::world {
namespace {

constexpr std::int64_t kZeroTailMax = 4096;  // a page

FileBytes zeros(std::int64_t length) {
  return FileBytes::of(Bytes(std::vector<std::byte>(static_cast<std::size_t>(length))));
}

}  // namespace

std::int64_t File::unsynced_bytes() const {
  if (synced_ == nullptr) return size() - synced_size_;
  return std::max<std::int64_t>(size() - touched_from_, 0);
}

void File::keep_synced() {
  if (synced_ != nullptr) return;
  // What was written since the sync is not on stable storage.
  Content synced = content_;
  synced.cut(synced_size_);
  touched_from_ = synced_size_;
  synced_ = std::make_shared<const Content>(std::move(synced));
}

void File::write(std::int64_t position, FileBytes bytes) {
  ENSURE(position >= 0);
  const std::int64_t length = bytes.size();
  if (position == size() && position >= synced_size_) return content_.append(std::move(bytes));
  if (length == 0) return;
  if (position < synced_size_) keep_synced();
  if (synced_ != nullptr) touched_from_ = std::min(touched_from_, position);
  if (position > size()) content_.append(zeros(position - size()));
  // What lies behind the written range is put back after it.
  Bytes behind = content_.read(position + length, size());
  content_.cut(position);
  content_.append(std::move(bytes));
  content_.append(FileBytes::of(std::move(behind)));
}

void File::truncate(std::int64_t length) {
  ENSURE(length >= 0);
  if (length < synced_size_) keep_synced();
  if (synced_ != nullptr) touched_from_ = std::min(touched_from_, length);
  if (length < size()) {
    content_.cut(length);
  } else if (length > size()) {
    content_.append(zeros(length - size()));
  }
}

void File::sync(std::int64_t length) {
  synced_size_ = synced_ == nullptr ? std::max(synced_size_, length) : length;
  synced_ = nullptr;
  touched_from_ = 0;
}

File::Loss File::lose_power(Random& random, std::int64_t torn_ppm) {
  if (clean()) return {};
  const std::int64_t low = synced_ != nullptr ? touched_from_ : synced_size_;
  const std::int64_t before = size();
  Loss loss{unsynced_bytes()};
  if (before > low && random.chance_ppm(torn_ppm)) {
    // Part of the newer content reached the disk: cut anywhere, perhaps with a page of zeros.
    const std::int64_t keep = random.between(low, before);
    loss.bytes = before - keep;
    content_.cut(keep);
    const std::int64_t zero = std::min({before - keep, keep - low, kZeroTailMax});
    if (zero > 0 && random.below(4) == 0) {
      content_.cut(keep - zero);
      content_.append(zeros(zero));
      loss.bytes += zero;
    }
  } else if (synced_ != nullptr) {
    content_ = *synced_;
  } else {
    content_.cut(synced_size_);
  }
  sync();
  return loss;
}

}  // namespace logarium::world
