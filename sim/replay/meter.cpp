#include "sim/replay/meter.hpp"

#include <ctime>
#include <fstream>

namespace logarium::run {
namespace {

class ProcessMeter final : public Meter {
 public:
  std::int64_t work() override {
    return std::int64_t{std::clock()} * (1'000'000'000 / CLOCKS_PER_SEC);
  }
  // The pages that are resident; 0 where the system does not say.
  std::int64_t bytes() override {
    constexpr std::int64_t kPageBytes = 4096;
    std::ifstream in("/proc/self/statm");
    std::int64_t size = 0, resident = 0;
    in >> size >> resident;
    return in ? resident * kPageBytes : 0;
  }
};

}  // namespace

std::unique_ptr<Meter> process_meter() { return std::make_unique<ProcessMeter>(); }

}  // namespace logarium::run
