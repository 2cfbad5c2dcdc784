#include "sim/command/huge_pages.hpp"

#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>

namespace logarium::cli {

// The heap grows in large steps, so that each is advised before most of it is touched.
void advise_huge_pages() {
  constexpr int kStep = 32 << 20;
  static char* const begin = [] {
    mallopt(M_TOP_PAD, kStep);
    mallopt(M_TRIM_THRESHOLD, 2 * kStep);
    mallopt(M_MMAP_THRESHOLD, kStep / 4);
    char* const end = static_cast<char*>(sbrk(0));
    return end - reinterpret_cast<std::uintptr_t>(end) % static_cast<std::uintptr_t>(getpagesize());
  }();
  const char* const end = static_cast<char*>(sbrk(0));
  if (end > begin) madvise(begin, static_cast<std::size_t>(end - begin), MADV_HUGEPAGE);
}

}  // namespace logarium::cli
