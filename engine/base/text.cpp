#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/base/digest.hpp"
#include "engine/base/ensure.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/ids.hpp"
#include "engine/base/time_text.hpp"

namespace logarium {

void ensure_failed(const char* condition, const char* file, int line) {
  throw EnsureFailure(fmt::format("ENSURE({}) failed at {}:{}", condition, file, line));
}

std::string to_string(const TopicPartition& partition) {
  return fmt::format("{}-{}", partition.topic, partition.partition.value());
}

GroupRef group_ref(std::string_view group_id) { return GroupRef(hash_text(group_id)); }
MemberRef member_ref(std::string_view member_id) { return MemberRef(hash_text(member_id)); }
TransactionRef transaction_ref(std::string_view transactional_id) {
  return TransactionRef(hash_text(transactional_id));
}

std::string to_hex(std::uint64_t value) { return fmt::format("{:016x}", value); }

namespace {

struct TimeUnit {
  std::uint64_t ns;
  const char* name;
};
constexpr std::array<TimeUnit, 4> kTimeUnits = {
    {{1'000'000'000, "s"}, {1'000'000, "ms"}, {1'000, "us"}, {1, "ns"}}};

// The size of a duration, also of the most negative one.
std::uint64_t size_of(Duration d) {
  return d.ns < 0 ? ~static_cast<std::uint64_t>(d.ns) + 1 : static_cast<std::uint64_t>(d.ns);
}

}  // namespace

std::string to_string(Duration d) {
  const std::uint64_t size = size_of(d);
  const std::string sign = d.ns < 0 ? "-" : "";
  constexpr std::uint64_t kHour = 3'600'000'000'000;
  if (size == 0) return "0 s";
  if (size % kHour == 0) return fmt::format("{}{} h", sign, size / kHour);
  for (const TimeUnit& unit : kTimeUnits) {
    // 999.96 ms would be 1000.0 ms: it is 1 s.
    if (size + unit.ns / 20'000 < unit.ns) continue;
    const std::uint64_t thousandth = std::max<std::uint64_t>(unit.ns / 1000, 1);
    const std::uint64_t step = size % thousandth == 0 ? thousandth : unit.ns / 10;
    const std::uint64_t rounded = (size + step / 2) / step * step;
    std::string text = fmt::format("{}.{:03}", rounded / unit.ns, rounded % unit.ns / thousandth);
    text.erase(text.find_last_not_of('0') + 1);
    if (text.back() == '.') text.pop_back();
    return sign + text + ' ' + unit.name;
  }
  return {};
}

std::string in_seconds(Duration d, int decimals) {
  ENSURE(decimals >= 1 && decimals <= 9);
  std::uint64_t parts = 1;
  for (int i = 0; i < decimals; ++i) parts *= 10;
  const std::uint64_t step = 1'000'000'000 / parts;
  const std::uint64_t rounded = (size_of(d) + step / 2) / step;
  return fmt::format("{}{}.{:0{}}", d.ns < 0 && rounded > 0 ? "-" : "", rounded / parts,
                     rounded % parts, decimals);
}

}  // namespace logarium
