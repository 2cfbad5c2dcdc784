#include "sim/run/memory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <limits>
#include <optional>
#include <sstream>
#include <string_view>

#include "sim/run/memory_estimate.hpp"

namespace logarium::run {
namespace {

// Memory is measured before producers can have made so much more of it.
constexpr std::int64_t kBytesBetweenChecks = std::int64_t{32} << 20;
constexpr std::int64_t kStepsBetweenChecksMax = 32'768;
constexpr std::string_view kReduceAnything =
    "\"duration\", the \"rate\" or \"value size\" of producers, or the number of partitions or "
    "clients";

MemoryLimit process_limit;
std::int64_t steps_until_check = 0;

// "1.7 TiB", "300 MiB".
std::string memory_text(std::int64_t bytes) {
  int shift = 20;
  while (shift < 40 && bytes >> (shift + 10) > 0) shift += 10;
  const std::int64_t tenths = (bytes >> (shift - 10)) * 10 / 1024;
  return fmt::format("{}{} {}iB", tenths / 10,
                     tenths % 10 == 0 ? "" : fmt::format(".{}", tenths % 10),
                     "MGT"[shift / 10 - 2]);
}

void exceed(std::string_view cause, std::string_view reduce) {
  process_limit.exceeded(
      OutOfMemory(fmt::format("{}. Reduce {}, or raise the limit with --memory.", cause, reduce)));
}

// The number behind the label in a file of /proc; empty when there is none, as with "unlimited".
std::optional<std::int64_t> labelled_number(const std::string& path, std::string_view label) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with(label)) continue;
    std::istringstream rest(line.substr(label.size()));
    if (std::int64_t number = 0; rest >> number) return number;
  }
  return std::nullopt;
}

// The lowest limit of this process's control groups and those above them, version 1 or 2.
std::int64_t control_group_limit() {
  std::int64_t least = std::numeric_limits<std::int64_t>::max();
  std::ifstream groups("/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const bool unified = line.starts_with("0::");
    if (!unified && line.find(":memory:") == std::string::npos) continue;
    std::string path = line.substr(line.find(':', line.find(':') + 1) + 1) + '/';
    for (std::size_t end = path.rfind('/'); end != std::string::npos; end = path.rfind('/')) {
      path.resize(end);
      std::ifstream file(unified ? "/sys/fs/cgroup" + path + "/memory.max"
                                 : "/sys/fs/cgroup/memory" + path + "/memory.limit_in_bytes");
      if (std::int64_t bytes = 0; file >> bytes && bytes > 0) least = std::min(least, bytes);
    }
  }
  return least;
}

}  // namespace

std::string memory_advice(const std::bad_alloc& failure) {
  if (dynamic_cast<const OutOfMemory*>(&failure) != nullptr) return failure.what();
  return fmt::format("the system has no more memory for this run. Reduce {}.", kReduceAnything);
}

void set_memory_limit(const MemoryLimit& limit) { process_limit = limit; }

const MemoryLimit& memory_limit() { return process_limit; }

std::int64_t default_memory_limit() {
  std::int64_t least = control_group_limit();
  if (const auto kib = labelled_number("/proc/meminfo", "MemTotal:")) {
    least = std::min(least, *kib * 1024);
  }
  least =
      std::min(least, labelled_number("/proc/self/limits", "Max address space").value_or(least));
  return least / 5 * 4;
}

std::int64_t resident_bytes(std::string_view process) {
  return labelled_number(fmt::format("/proc/{}/status", process), "RssAnon:").value_or(0) * 1024;
}

void check_memory_before(const scenario::Plan& plan) {
  if (process_limit.bytes == 0) return;
  steps_until_check = 0;
  const MemoryEstimate estimate = estimate_memory(plan);
  if (estimate.bytes <= process_limit.bytes) return;
  exceed(fmt::format("{} with seed {} needs at least {} of memory, and the limit is {}",
                     plan.model.name, plan.seed, memory_text(estimate.bytes),
                     memory_text(process_limit.bytes)),
         estimate.reduce);
}

void check_memory_during(const scenario::Plan& plan, Instant now) {
  if (process_limit.bytes == 0 || --steps_until_check > 0) return;
  steps_until_check = kStepsBetweenChecksMax;
  for (const scenario::Client& client : plan.model.clients) {
    steps_until_check =
        std::min(steps_until_check, kBytesBetweenChecks / client.value_size.value());
  }
  if (process_limit.checked != nullptr) process_limit.checked();
  if (resident_bytes() <= process_limit.bytes) return;
  exceed(fmt::format("{} with seed {} reached the memory limit of {} after {} of simulated time",
                     plan.model.name, plan.seed, memory_text(process_limit.bytes),
                     to_string(now - Instant{0})),
         kReduceAnything);
}

void check_memory_of_workers(std::int64_t bytes, std::size_t workers) {
  if (process_limit.bytes == 0 || bytes <= process_limit.bytes) return;
  exceed(fmt::format("{} runs at once reached the memory limit of {}", workers,
                     memory_text(process_limit.bytes)),
         fmt::format("--jobs, {}", kReduceAnything));
}

}  // namespace logarium::run
