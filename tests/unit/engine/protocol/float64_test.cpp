#include "engine/protocol/float64.hpp"

#include <bit>
#include <catch2/catch_test_macros.hpp>
#include <limits>

namespace logarium::protocol {
namespace {

Float64 bits_of(double value) { return std::bit_cast<Float64>(value); }

TEST_CASE("a float64 is read in thousandths, rounded to the nearest") {
  constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();
  CHECK(thousandths(bits_of(0)) == 0);
  CHECK(thousandths(bits_of(0.1)) == 100);
  CHECK(thousandths(bits_of(0.0004)) == 0);
  CHECK(thousandths(bits_of(0.0006)) == 1);
  CHECK(thousandths(bits_of(-12.5)) == -12'500);
  CHECK(thousandths(bits_of(1e15)) == 1'000'000'000'000'000'000);
  CHECK(thousandths(bits_of(1e16)) == kMost);
  CHECK(thousandths(bits_of(-std::numeric_limits<double>::infinity())) == -kMost);
  CHECK(thousandths(bits_of(std::numeric_limits<double>::denorm_min())) == 0);
  CHECK_FALSE(thousandths(bits_of(std::numeric_limits<double>::quiet_NaN())).has_value());
}

TEST_CASE("a whole number becomes the float64 that the machine makes of it") {
  for (const std::int64_t number : {0L, 1L, 2L, 3L, 1000L, 1'048'576L, (1L << 53) - 1, 1L << 62}) {
    CHECK(float64_of(number) == bits_of(static_cast<double>(number)));
    CHECK(is_whole(float64_of(number)));
    CHECK(is_positive(float64_of(number)) == (number > 0));
  }
  CHECK_FALSE(is_whole(bits_of(1024.5)));
  CHECK_FALSE(is_whole(bits_of(std::numeric_limits<double>::infinity())));
  CHECK(is_positive(bits_of(1e-300)));
  CHECK_FALSE(is_positive(bits_of(-1)));
  CHECK_FALSE(is_positive(bits_of(std::numeric_limits<double>::quiet_NaN())));
}

TEST_CASE("a float64 in JSON is a number where it can be") {
  CHECK(json_of(bits_of(1024)) == "1024.0");
  CHECK(json_of(bits_of(-0.25)) == "-0.25");
  CHECK(json_of(bits_of(std::numeric_limits<double>::infinity())) == "\"0x7ff0000000000000\"");
}

}  // namespace
}  // namespace logarium::protocol
