#include "engine/protocol/float64.hpp"

#include <fmt/format.h>

#include <bit>
#include <limits>

#include "engine/base/ensure.hpp"

namespace logarium::protocol {
namespace {

constexpr int kFractionBits = 52;
constexpr std::uint64_t kLeadingBit = std::uint64_t{1} << kFractionBits;
constexpr int kExponentBias = 1023;
constexpr int kExponentMask = 0x7ff;  // all bits set: infinity or NaN
constexpr std::int64_t kThousandthsMax = std::numeric_limits<std::int64_t>::max();

// The magnitude is significand * 2^shift.
struct Unpacked {
  bool negative = false, finite = true, nan = false;
  std::uint64_t significand = 0;
  int shift = 0;
};

Unpacked unpacked(Float64 value) {
  const auto bits = static_cast<std::uint64_t>(value);
  const int exponent = static_cast<int>(bits >> kFractionBits) & kExponentMask;
  const std::uint64_t fraction = bits & (kLeadingBit - 1);
  return {.negative = (bits >> 63) != 0,
          .finite = exponent != kExponentMask,
          .nan = exponent == kExponentMask && fraction != 0,
          .significand = exponent == 0 ? fraction : fraction | kLeadingBit,
          .shift = (exponent == 0 ? 1 : exponent) - kExponentBias - kFractionBits};
}

}  // namespace

std::optional<std::int64_t> thousandths(Float64 value) {
  const Unpacked number = unpacked(value);
  if (number.nan) return std::nullopt;
  const std::uint64_t scaled = number.significand * 1000;  // below 2^63
  std::int64_t magnitude = 0;
  if (number.shift > 0) {
    magnitude = kThousandthsMax;
  } else if (number.shift > -64) {
    const std::uint64_t half = (std::uint64_t{1} << -number.shift) / 2;
    magnitude = static_cast<std::int64_t>((scaled + half) >> -number.shift);
  }
  return number.negative ? -magnitude : magnitude;
}

bool is_positive(Float64 value) {
  const Unpacked number = unpacked(value);
  return !number.negative && !number.nan && number.significand != 0;
}

bool is_whole(Float64 value) {
  const Unpacked number = unpacked(value);
  return number.finite &&
         (number.significand == 0 || std::countr_zero(number.significand) + number.shift >= 0);
}

Float64 float64_of(std::int64_t number) {
  ENSURE(number >= 0);
  if (number == 0) return {};
  const auto magnitude = static_cast<std::uint64_t>(number);
  const int top = 63 - std::countl_zero(magnitude);
  const std::uint64_t significand =
      top > kFractionBits ? magnitude >> (top - kFractionBits) : magnitude << (kFractionBits - top);
  const auto exponent = static_cast<std::uint64_t>(top + kExponentBias);
  return static_cast<Float64>((exponent << kFractionBits) | (significand - kLeadingBit));
}

Float64 float64_of(std::int64_t whole, std::int64_t thousandths) {
  ENSURE(whole >= 0 && thousandths >= 0 && thousandths < 1000);
  if (thousandths == 0 || whole >> kFractionBits != 0) return float64_of(whole);
  // Long division to one bit more than a float64 holds, then the exponent is lowered.
  std::int64_t bits = whole, shift = 0;
  for (std::int64_t rest = thousandths; bits >> (kFractionBits + 1) == 0; rest = 2 * rest % 1000) {
    bits = 2 * bits + 2 * rest / 1000;
    ++shift;
  }
  const auto rounded = static_cast<std::int64_t>(float64_of(bits / 2 + bits % 2));
  return Float64(rounded - (shift - 1) * (std::int64_t{1} << kFractionBits));
}

std::string json_of(Float64 value) {
  const std::optional<std::int64_t> number = thousandths(value);
  if (!number || *number == kThousandthsMax || *number == -kThousandthsMax) {
    return fmt::format("\"0x{:016x}\"", static_cast<std::uint64_t>(value));
  }
  const std::int64_t magnitude = *number < 0 ? -*number : *number;
  std::string text =
      fmt::format("{}{}.{:03}", *number < 0 ? "-" : "", magnitude / 1000, magnitude % 1000);
  for (int i = 0; i < 2 && text.back() == '0'; ++i) text.pop_back();
  return text;
}

}  // namespace logarium::protocol
