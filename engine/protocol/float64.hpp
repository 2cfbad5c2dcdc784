#pragma once
// Float64: the wire's float64, kept as the bits of an IEEE 754 binary64. The engine does no
// arithmetic with it: decisions are made from its value in thousandths, which is the same on every
// machine.

#include <cstdint>
#include <optional>
#include <string>

namespace logarium::protocol {

enum class Float64 : std::int64_t {};

// The value times 1000, rounded to the nearest. What is too large for that, infinity included,
// gives the largest number of its sign. Empty for NaN.
[[nodiscard]] std::optional<std::int64_t> thousandths(Float64 value);
// Above zero, by however little. NaN is not.
[[nodiscard]] bool is_positive(Float64 value);
// Finite and without a fraction.
[[nodiscard]] bool is_whole(Float64 value);
// Exact up to 2^53; of a larger number the lowest bits are lost. REQUIRES: number >= 0.
[[nodiscard]] Float64 float64_of(std::int64_t number);
// The nearest value to whole + thousandths / 1000. REQUIRES: whole >= 0, 0 <= thousandths < 1000.
[[nodiscard]] Float64 float64_of(std::int64_t whole, std::int64_t thousandths);
// As a value of JSON, to three decimal places: 1024.0, 12.5. What thousandths() cannot tell is a
// string with the bits in hexadecimal.
[[nodiscard]] std::string json_of(Float64 value);

}  // namespace logarium::protocol
