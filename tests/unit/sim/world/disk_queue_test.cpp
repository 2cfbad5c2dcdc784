#include "sim/world/disk_queue.hpp"

#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>

#include "engine/base/random.hpp"

namespace logarium::world {
namespace {

FileOp numbered_operation(std::uint32_t number, std::size_t bytes) {
  FileOp op;
  op.kind = number % 50 == 0 ? FileOpKind::kRename : FileOpKind::kWrite;
  op.id = IoId(number);
  op.cookie = {Machine::kProducer, 3, number + 1, number + 2};
  op.file = FileId(number % 7);
  op.position = number * 3LL;
  if (op.kind == FileOpKind::kRename) {
    op.path = std::to_string(number);
    return op;
  }
  if (number % 4 != 0) op.after = IoId(number / 100);
  op.bytes.head_size = static_cast<std::uint8_t>(number % 3);
  op.bytes.body = Bytes::copy_of(std::string(bytes, static_cast<char>(number)));
  return op;
}

bool same_operation(const FileOp& a, const FileOp& b) {
  const auto written = [](const FileOp& op) {
    return std::string(text_of(op.bytes.head_view())).append(text_of(op.bytes.body.view()));
  };
  return a.kind == b.kind && a.id == b.id && a.cookie == b.cookie && a.file == b.file &&
         a.position == b.position && a.path == b.path && a.after == b.after &&
         written(a) == written(b);
}

}  // namespace

TEST_CASE("a disk queue that packs, and its copy, give the operations of one that does not") {
  for (const std::uint64_t bytes_max : {3U, 20'000U}) {
    Random random(bytes_max);
    DiskQueue packed({.packs = true}), plain({.packs = false});
    std::uint32_t number = 0;
    for (const std::size_t length : {3000U, 1500U, 4000U, 0U, 2500U, 0U}) {
      while (plain.size() < length) {
        const FileOp op = numbered_operation(++number, random.below(bytes_max));
        packed.push(op);
        plain.push(op);
      }
      packed = DiskQueue(packed);
      for (; plain.size() > length; plain.drop(), packed.drop()) {
        REQUIRE(packed.size() == plain.size());
        REQUIRE(same_operation(packed.front(), plain.front()));
      }
    }
    CHECK(packed.empty());
  }
}

TEST_CASE("a long disk queue lets go of the buffers of its writes") {
  constexpr std::size_t kBytes = DiskQueue::kPlainBytes;
  DiskQueue queue({.packs = true});
  queue.push(numbered_operation(1, kBytes));
  const std::shared_ptr<const std::byte[]> buffer(new std::byte[kBytes]());
  FileOp op = numbered_operation(3, 0);
  op.bytes.body = Bytes(buffer, kBytes);
  queue.push(op);
  op = {};
  CHECK(buffer.use_count() == 1);
}

}  // namespace logarium::world
