#include "engine/base/sorted_map.hpp"

#include <catch2/catch_test_macros.hpp>
#include <map>

#include "engine/base/random.hpp"

namespace logarium {
namespace {

TEST_CASE("A sorted map holds the same entries as std::map after any inserts and erasures") {
  using Entries = std::vector<std::pair<std::int64_t, int>>;
  Random random(1);
  SortedMap<std::int64_t, int> sorted;
  std::map<std::int64_t, int> expected;
  for (int i = 0; i < 2000; ++i) {
    const std::int64_t key = random.between(-50, 50);
    REQUIRE(sorted.contains(key) == expected.contains(key));
    REQUIRE((sorted[key] += i) == (expected[key] += i));
    REQUIRE(sorted.at(key) == expected.at(key));
    if (random.below(40) == 0) {
      const auto is_multiple = [i](const auto& entry) { return entry.first % (2 + i % 7) == 0; };
      REQUIRE(sorted.erase_if(is_multiple) == std::erase_if(expected, is_multiple));
    }
    REQUIRE(sorted.size() == expected.size());
    REQUIRE(Entries(sorted.begin(), sorted.end()) == Entries(expected.begin(), expected.end()));
  }
}

}  // namespace
}  // namespace logarium
