#include "sim/world/disk_queue.hpp"

#include <algorithm>

namespace logarium::world {

void DiskQueue::push_plain(const FileOp& op) {
  Plain& last = plain_.extend();
  last.op = op;
  last.bytes = op.bytes.size();
  plain_bytes_ += last.bytes;
}

void DiskQueue::push(const FileOp& op) {
  const bool is_short =
      packed_.empty() && plain_.size() < kPlainOperations && plain_bytes_ < kPlainBytes;
  if (is_short || !options_.packs) return push_plain(op);
  if (op.kind != FileOpKind::kWrite) {
    others_.push(op);
    return packed_.push_back({});
  }
  const auto& [machine, what, slot, value] = op.cookie;
  packed_.push_back({true, op.id, machine, what, slot, value, op.file, op.position, op.bytes.size(),
                     op.after.has_value(), op.after.value_or(IoId{}), op.fetched});
  written_.append(op.bytes);
  written_.pack();
}

void DiskQueue::drop() {
  plain_bytes_ -= plain_.front().bytes;
  plain_.drop();
  if (plain_.empty() && !packed_.empty()) unpack_some();
}

void DiskQueue::unpack_some() {
  std::size_t count = 0;
  std::int64_t length = 0;
  while (count < std::min(packed_.size(), kPlainOperations) && length < kPlainBytes / 2)
    length += packed_[count++].bytes;
  const Bytes bytes = written_.read(unpacked_, length);
  FileOp write;
  write.kind = FileOpKind::kWrite;
  for (std::size_t i = 0, at = 0; i < count; ++i) {
    const Packed one = packed_[i];
    if (!one.is_write) {
      push_plain(others_.front());
      others_.drop();
      continue;
    }
    write.id = one.id;
    write.cookie = {one.machine, one.what, one.slot, one.value};
    write.file = one.file;
    write.fetched = one.fetched;
    write.after = one.overtakes ? std::optional(one.after) : std::nullopt;
    write.position = one.position;
    write.bytes.body = bytes.slice(at, static_cast<std::size_t>(one.bytes));
    at += write.bytes.body.size();
    push_plain(write);
  }
  packed_.drop_front(count);
  unpacked_ += length;
  if (!packed_.empty()) return;
  written_ = {};
  unpacked_ = 0;
}

}  // namespace logarium::world
