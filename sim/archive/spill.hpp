#pragma once
// The spill file takes the oldest blocks out of memory. It has no name, so it goes with the last
// block in it or with the process. If it cannot be written, or its disk has less than 1 GiB left,
// blocks stay in memory. What a run does never depends on it.

#include <cstddef>
#include <string>

namespace logarium::archive {

struct SpillOptions {
  std::string folder;  // empty: nothing is spilled
  std::size_t resident_bytes_max = std::size_t{16} << 20;
  // New blocks stay uncompressed while the process has no more than this of them, so a short run
  // does not pay for compression.
  std::size_t plain_bytes_max = 0;
};
// For the blocks that this thread makes from now on. REQUIRES: no other thread uses them. A forked
// process may.
void set_spill(const SpillOptions& options);
// $TMPDIR, or else /var/tmp, since /tmp often lies in memory.
[[nodiscard]] std::string default_spill_folder();
// What this thread has written to spill files so far.
[[nodiscard]] std::size_t spilled_bytes();

}  // namespace logarium::archive
