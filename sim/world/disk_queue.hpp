#pragma once
// DiskQueue: the operations that wait for a disk, oldest first. The writes of a long queue are
// packed like old parts of files, because followers that catch up issue hundreds of megabytes at
// once. Packing changes nothing that the disk does with them.

#include <cstddef>
#include <cstdint>

#include "engine/base/io.hpp"
#include "sim/archive/packed.hpp"
#include "sim/world/content.hpp"
#include "sim/world/ring.hpp"

namespace logarium::world {

class DiskQueue {
 public:
  // With `packs`, the operations behind so many or behind so many bytes are packed.
  static constexpr std::size_t kPlainOperations = 1024;
  static constexpr std::int64_t kPlainBytes = std::int64_t{2} << 20;
  struct Options {
    bool packs = false;
  };
  explicit DiskQueue(Options options) : options_(options) {}

  [[nodiscard]] bool empty() const { return plain_.empty(); }
  [[nodiscard]] std::size_t size() const { return plain_.size() + packed_.size(); }
  void push(const FileOp& op);
  // REQUIRES, of both: !empty().
  [[nodiscard]] FileOp& front() { return plain_.front().op; }
  void drop();

 private:
  struct Plain {
    FileOp op;
    std::int64_t bytes = 0;  // the disk takes them out of `op`
  };
  struct Packed {
    bool is_write = false;  // else it is the next of others_
    IoId id;
    Machine machine = Machine::kProcess;
    std::uint8_t what = 0;
    std::uint32_t slot = 0;
    std::uint64_t value = 0;
    FileId file;
    std::int64_t position = 0, bytes = 0;
    bool overtakes = false;
    IoId after;
    bool fetched = false;
    static auto columns(auto& self) {
      auto& [a, b, c, d, e, f, g, h, i, j, k, l] = self;
      return std::tie(a, b, c, d, e, f, g, h, i, j, k, l);
    }
  };

  void push_plain(const FileOp& op);
  void unpack_some();

  Options options_;
  Ring<Plain> plain_;  // empty only when packed_ is
  std::int64_t plain_bytes_ = 0;
  archive::PackedVector<Packed> packed_;
  Ring<FileOp> others_;
  Content written_;  // the bytes of packed_ begin at unpacked_
  std::int64_t unpacked_ = 0;
};

}  // namespace logarium::world
