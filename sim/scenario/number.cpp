#include "sim/scenario/number.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <span>

#include "engine/base/ensure.hpp"

namespace logarium::scenario {
namespace {

struct Suffix {
  std::string_view text;
  std::int64_t factor;
};
// The largest first, so that printing finds the shortest exact text.
constexpr std::array<Suffix, 6> kDurations = {{{"h", 3'600'000'000'000},
                                               {"m", 60'000'000'000},
                                               {"s", 1'000'000'000},
                                               {"ms", 1'000'000},
                                               {"us", 1'000},
                                               {"ns", 1}}};
constexpr std::array<Suffix, 5> kBytes = {{{"TiB", std::int64_t{1} << 40},
                                           {"GiB", std::int64_t{1} << 30},
                                           {"MiB", std::int64_t{1} << 20},
                                           {"KiB", std::int64_t{1} << 10},
                                           {"B", 1}}};
constexpr std::array<Suffix, 4> kByteRates = {{{"GiB/s", std::int64_t{1} << 30},
                                               {"MiB/s", std::int64_t{1} << 20},
                                               {"KiB/s", std::int64_t{1} << 10},
                                               {"B/s", 1}}};
constexpr std::array<Suffix, 3> kRates = {{{"/s", 3600}, {"/m", 60}, {"/h", 1}}};
constexpr std::array<Suffix, 1> kShares = {{{"%", 10'000}}};
constexpr std::array<Suffix, 1> kDrifts = {{{"ppm", 1}}};

std::span<const Suffix> suffixes(Unit unit) {
  switch (unit) {
    case Unit::kDuration:
      return kDurations;
    case Unit::kBytes:
      return kBytes;
    case Unit::kRate:
      return kRates;
    case Unit::kByteRate:
      return kByteRates;
    case Unit::kShare:
      return kShares;
    case Unit::kDrift:
      return kDrifts;
    case Unit::kCount:
    case Unit::kDecimal:
      break;
  }
  return {};
}

// Each value x has a probability proportional to 1 / x, by rejection sampling over octaves.
std::int64_t draw_log_uniform(Random& random, std::int64_t least, std::int64_t greatest) {
  ENSURE(least > 0);
  const auto low = static_cast<std::uint64_t>(least), high = static_cast<std::uint64_t>(greatest);
  const auto octaves = static_cast<std::uint64_t>(std::bit_width(high / low));
  while (true) {  // more than a third of the attempts succeed
    const std::uint64_t base = low << random.below(octaves);
    const std::uint64_t value = base + random.below(octaves == 1 ? high - low + 1 : base);
    if (value <= high && random.below(value) < base) return static_cast<std::int64_t>(value);
  }
}

// value / per, without zeros at the end. REQUIRES: `per` is a power of ten.
std::string decimal_text(std::int64_t value, std::int64_t per) {
  std::string places = std::to_string(per + std::abs(value % per)).substr(1);
  places.erase(places.find_last_not_of('0') + 1);
  return fmt::format("{}{}{}{}", value < 0 ? "-" : "", std::abs(value / per),
                     places.empty() ? "" : ".", places);
}

}  // namespace

std::int64_t Number::value() const {
  ENSURE(is_constant());
  return low;
}

std::int64_t Number::draw(Random& random) const {
  switch (shape) {
    case Shape::kConstant:
      return low;
    case Shape::kUniform:
      return random.between(low, high);
    case Shape::kLogUniform:
      return draw_log_uniform(random, low, high);
    case Shape::kExponential:
      return std::min(high, low + random.exponential(Duration{mean}).ns);
    case Shape::kPick:
      return choices[static_cast<std::size_t>(random.below(choices.size()))];
    case Shape::kZipf:
      return Zipf(static_cast<std::uint32_t>(high)).draw(random);
  }
  return low;
}

std::int64_t Number::least() const {
  if (shape == Shape::kPick) return *std::min_element(choices.begin(), choices.end());
  return shape == Shape::kZipf ? 0 : low;
}
std::int64_t Number::greatest() const {
  if (shape == Shape::kPick) return *std::max_element(choices.begin(), choices.end());
  return shape == Shape::kZipf ? high - 1 : high;
}

workload::Delay to_delay(const Number& number) {
  switch (number.shape) {
    case Number::Shape::kConstant:
      return workload::Delay::constant({number.low});
    case Number::Shape::kUniform:
      return workload::Delay::uniform({number.low}, {number.high});
    case Number::Shape::kExponential:
      return workload::Delay::exponential({number.mean}, {number.low}, {number.high});
    case Number::Shape::kLogUniform:
    case Number::Shape::kPick:
    case Number::Shape::kZipf:
      break;
  }
  ENSURE(false);
  return {};
}

std::string unit_text(Unit unit, std::int64_t value) {
  if (unit == Unit::kCount) return std::to_string(value);
  if (unit == Unit::kDecimal) return decimal_text(value, 1000);
  if (unit == Unit::kShare) return decimal_text(value, 10'000) + "%";
  const auto list = suffixes(unit);
  if (value == 0) {
    const std::string_view base = unit == Unit::kDuration ? "s" : list.back().text;
    return "0" + std::string(unit == Unit::kRate ? "/s" : base);
  }
  for (const Suffix& suffix : list) {
    if (value % suffix.factor == 0) {
      return std::to_string(value / suffix.factor) + std::string(suffix.text);
    }
  }
  return {};
}

std::string unit_words(Unit unit, std::int64_t value) {
  return unit == Unit::kDuration ? to_string(Duration{value}) : unit_text(unit, value);
}

std::string_view unit_example(Unit unit) {
  switch (unit) {
    case Unit::kCount:
      return "a whole number such as 3";
    case Unit::kDuration:
      return "a time such as \"250ms\" or \"5s\" (h, m, s, ms, us, ns)";
    case Unit::kBytes:
      return "a size such as \"100B\" or \"1MiB\" (B, KB, KiB, MB, MiB, ...)";
    case Unit::kRate:
      return "a rate such as \"500/s\" (/s, /m, /h)";
    case Unit::kByteRate:
      return "a bandwidth such as \"10MiB/s\" (B/s, MB/s, MiB/s, Mbit/s, ...)";
    case Unit::kShare:
      return "a share such as \"5%\"";
    case Unit::kDrift:
      return "a drift such as \"200ppm\"";
    case Unit::kDecimal:
      return "a number such as 3 or 0.5";
  }
  return {};
}

}  // namespace logarium::scenario
