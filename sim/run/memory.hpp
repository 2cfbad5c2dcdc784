#pragma once
// The memory limit of the runs of this process and of its workers. It only ever ends a run: what a
// run does never depends on it. There is no limit until a program sets one, as the commands of
// sim/command do; a program with a limit has one thread.

#include <cstddef>
#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <utility>

#include "sim/scenario/plan.hpp"

namespace logarium::run {

// An allocation failure that is foreseen, with the cause and what to reduce.
class OutOfMemory final : public std::bad_alloc {
 public:
  explicit OutOfMemory(std::string why) : why_(std::move(why)) {}
  [[nodiscard]] const char* what() const noexcept override { return why_.c_str(); }

 private:
  std::string why_;
};
// The cause and what to reduce, also when it is the system that has refused memory.
[[nodiscard]] std::string memory_advice(const std::bad_alloc& failure);

struct MemoryLimit {
  std::int64_t bytes = 0;  // 0: none
  // Called between events when the limit is exceeded. Like a std::new_handler, it does not return.
  void (*exceeded)(const OutOfMemory&) = nullptr;
  void (*checked)() = nullptr;  // called whenever a run measures its memory
};
void set_memory_limit(const MemoryLimit& limit);
[[nodiscard]] const MemoryLimit& memory_limit();
// Four fifths of what the machine, the control group and `ulimit -v` allow.
[[nodiscard]] std::int64_t default_memory_limit();
// Resident memory that belongs to no file, of a process by its id; 0 when it cannot be told.
[[nodiscard]] std::int64_t resident_bytes(std::string_view process = "self");

// Before a run: holds its estimate against the limit.
void check_memory_before(const scenario::Plan& plan);
// Before each step of a run: now and then, holds the process's memory against the limit.
void check_memory_during(const scenario::Plan& plan, Instant now);
// Holds the memory of several workers together against the limit.
void check_memory_of_workers(std::int64_t bytes, std::size_t workers);

}  // namespace logarium::run
