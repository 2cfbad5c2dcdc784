#include "sim/checkers/compacted_records.hpp"

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <optional>

#include "engine/base/random.hpp"

namespace logarium::checkers::compacted_records_test {
namespace {

constexpr std::int64_t kEnd = 300;
using Times = std::vector<std::optional<Instant>>;  // of removal, by offset

// Cleaners of several replicas cover the same offsets again, and leave different ones.
void compact(Random& random, Instant now, CompactedRecords& records, Times& plain) {
  const auto base = static_cast<std::int64_t>(random.below(kEnd - 60));
  const auto next = base + static_cast<std::int64_t>(random.below(60));
  CompactedRecords::Ranges left;
  for (std::int64_t at = base; at < next; ++at) {
    auto& removed = plain[static_cast<std::size_t>(at)];
    if (random.below(4) == 0) {
      removed = removed.value_or(now);
    } else if (!left.empty() && left.back().second == Offset(at)) {
      left.back().second += 1;
    } else {
      left.emplace_back(Offset(at), Offset(at + 1));
    }
  }
  records.add(Offset(base), Offset(next), left, now);
}

TEST_CASE("compacted records: each offset keeps the time of its first removal") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Random random(seed);
    CompactedRecords records;
    Times plain(kEnd);
    for (std::int64_t step = 1; step <= 60; ++step) compact(random, Instant{step}, records, plain);
    for (const Instant by : {Instant{0}, Instant{7}, Instant{30}, CompactedRecords::kEver}) {
      Offset kept(kEnd);
      for (std::int64_t at = kEnd - 1; at >= 0; --at) {
        const auto& removed = plain[static_cast<std::size_t>(at)];
        if (!removed || *removed > by) kept = Offset(at);
        REQUIRE(records.next_kept(Offset(at), Offset(kEnd), by) == kept);
        REQUIRE(records.has(Offset(at), by) == (kept != Offset(at)));
      }
    }
    std::int64_t kept = 0;
    for (const auto& [from, next] : records.kept_below(Offset(kEnd))) {
      for (Offset at = from; at < next; at += 1, ++kept) REQUIRE(!records.has(at));
    }
    REQUIRE(kept == std::ranges::count(plain, std::optional<Instant>()));
  }
}

}  // namespace
}  // namespace logarium::checkers::compacted_records_test
