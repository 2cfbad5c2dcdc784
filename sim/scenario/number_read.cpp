// Amounts as people type them, and the JSON Schema patterns of the same words.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/config/value_text.hpp"
#include "sim/scenario/number.hpp"

namespace logarium::scenario {
namespace {

// Letter case and a plural "s" do not matter.
struct UnitNames {
  std::string_view names;  // separated by '|'
  std::int64_t factor;
};
constexpr std::int64_t kSecondNs = 1'000'000'000;
constexpr std::array<UnitNames, 8> kTimeNames = {{{"w|week", 604'800 * kSecondNs},
                                                  {"d|day", 86'400 * kSecondNs},
                                                  {"h|hr|hour", 3600 * kSecondNs},
                                                  {"ms|msec|milli|millisecond", 1'000'000},
                                                  {"m|min|minute", 60 * kSecondNs},
                                                  {"s|sec|second", kSecondNs},
                                                  {"us|usec|micro|microsecond", 1000},
                                                  {"ns|nsec|nano|nanosecond", 1}}};
constexpr std::array<UnitNames, 9> kSizeNames = {{{"b|byte", 1},
                                                  {"kb|kbyte|kilobyte", 1000},
                                                  {"mb|mbyte|megabyte", 1'000'000},
                                                  {"gb|gbyte|gigabyte", 1'000'000'000},
                                                  {"tb|tbyte|terabyte", 1'000'000'000'000},
                                                  {"ki|kib|kibibyte", std::int64_t{1} << 10},
                                                  {"mi|mib|mebibyte", std::int64_t{1} << 20},
                                                  {"gi|gib|gibibyte", std::int64_t{1} << 30},
                                                  {"ti|tib|tebibyte", std::int64_t{1} << 40}}};
constexpr std::array<UnitNames, 4> kBitNames = {{{"bit", 1},
                                                 {"kbit|kilobit", 1000},
                                                 {"mbit|megabit", 1'000'000},
                                                 {"gbit|gigabit", 1'000'000'000}}};
constexpr std::array<UnitNames, 1> kEventNames = {
    {{"r|rec|record|msg|message|event|t|tx|transaction|transfer|req|request|op", 1}}};
constexpr std::array<UnitNames, 1> kShareNames = {{{"%|pct|percent|per cent", 10'000}}};
constexpr std::array<UnitNames, 1> kDriftNames = {{{"ppm", 1}}};

std::optional<std::int64_t> factor_in(std::span<const UnitNames> table, std::string_view word) {
  const std::string lower = lower_case(word);
  if (lower.find('|') != std::string::npos) return std::nullopt;
  // "ms" is no plural of "m".
  const bool plural = lower.size() > 2 && lower.back() == 's';
  for (const std::string& wanted : {lower, lower.substr(0, lower.size() - (plural ? 1 : 0))}) {
    for (const UnitNames& row : table) {
      const std::string names = fmt::format("|{}|", row.names);
      if (names.find(fmt::format("|{}|", wanted)) != std::string::npos) return row.factor;
    }
  }
  return std::nullopt;
}

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

// Without the blanks, minus sign and micro signs of word processors.
std::string as_ascii(std::string_view text) {
  constexpr std::pair<std::string_view, std::string_view> kLookalikes[] = {
      {"\u00A0", " "}, {"\u2009", " "}, {"\u202F", " "}, {"\u2212", "-"},
      {"\u00B5", "u"}, {"\u03BC", "u"}, {"\u2019", "'"}};
  std::string out;
  while (!text.empty()) {
    std::pair<std::string_view, std::string_view> next{text.substr(0, 1), text.substr(0, 1)};
    for (const auto& one : kLookalikes) {
      if (text.starts_with(one.first)) next = one;
    }
    out += next.second;
    text.remove_prefix(next.first.size());
  }
  return out;
}

// An exact fraction that is not negative. A part that reaches kHuge stays there.
struct Fraction {
  __extension__ using Wide = unsigned __int128;
  static constexpr Wide kHuge = Wide{1} << 120;
  Wide over = 1, under = 1;

  static Wide product(Wide a, Wide b) { return b != 0 && a >= kHuge / b ? kHuge : a * b; }
  void multiply(std::int64_t by) { over = product(over, static_cast<Wide>(by)); }
  void divide(std::int64_t by) { under = product(under, static_cast<Wide>(by)); }
};

// "1,234,567": one to three digits, then groups of three.
bool is_grouped(std::string_view digits, char mark) {
  if (digits.size() < 5 || digits.size() % 4 == 0 || digits.front() == '0') return false;
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const bool between = (digits.size() - i) % 4 == 0;
    if (between ? digits[i] != mark : !is_decimal_digit(digits[i])) return false;
  }
  return true;
}

// The digits before a decimal mark, without what separates their groups.
std::optional<std::string> whole_digits(std::string_view text) {
  std::string digits(text);
  std::erase(digits, '_');
  const auto mark = std::find_if_not(digits.begin(), digits.end(), is_decimal_digit);
  if (mark == digits.end()) return digits;
  const char separator = *mark;
  if (!is_grouped(digits, separator)) return std::nullopt;
  std::erase(digits, separator);
  return digits;
}

class AmountReader {
 public:
  AmountReader(Unit unit, std::string_view text)
      : unit_(unit), text_(as_ascii(text)), rest_(without_blanks(text_)) {}

  UnitValue read() {
    const bool negative = rest_.starts_with('-');
    if (negative || rest_.starts_with('+')) rest_.remove_prefix(1);
    const std::optional<std::int64_t> value = unit_ == Unit::kDuration ? time() : amount();
    if (value) return {true, negative ? -*value : *value, {}};
    return {false, 0, std::string(unit_example(unit_)) + (cause_.empty() ? "" : "; " + cause_)};
  }

 private:
  std::nullopt_t refuse(std::string cause) {
    cause_ = std::move(cause);
    return std::nullopt;
  }

  // Takes the number at the start. `digits_` keeps it as it was typed.
  std::optional<Fraction> number() {
    digits_ = without_blanks(rest_.substr(0, rest_.find_first_not_of("0123456789.,_' ")));
    rest_ = without_blanks(rest_).substr(digits_.size());
    std::size_t point = digits_.find_last_of(".,");
    if (point != std::string_view::npos && digits_.find(digits_[point]) != point) {
      point = std::string_view::npos;
    }
    const std::optional<std::string> whole = whole_digits(digits_.substr(0, point));
    const std::string_view places = point < digits_.size() ? digits_.substr(point + 1) : "";
    // In "1.s" a digit may be missing.
    if (!whole || digits_.empty() || !is_decimal_digit(digits_.back())) return std::nullopt;
    Fraction out{0, 1};
    for (const char c : *whole + std::string(places)) {
      if (!is_decimal_digit(c)) return std::nullopt;
      out.over = Fraction::product(out.over, 10) + static_cast<unsigned>(c - '0');
    }
    for (std::size_t i = 0; i < places.size(); ++i) out.divide(10);
    take_exponent(out);
    rest_ = without_blanks(rest_);
    return out;
  }

  void take_exponent(Fraction& value) {
    if (!rest_.starts_with('e') && !rest_.starts_with('E')) return;
    const bool down = rest_.substr(1).starts_with('-');
    const std::size_t first = down || rest_.substr(1).starts_with('+') ? 2 : 1;
    std::size_t end = first;
    int exponent = 0;
    for (; end < rest_.size() && is_decimal_digit(rest_[end]); ++end) {
      exponent = std::min(exponent * 10 + (rest_[end] - '0'), 99);
    }
    if (end == first) return;
    rest_.remove_prefix(end);
    for (int i = 0; i < exponent; ++i) down ? value.divide(10) : value.multiply(10);
  }

  // The number in the unit's smallest step. Only in a larger unit is a fraction of that rounded.
  std::optional<std::int64_t> scale(Fraction value, Fraction factor) {
    const bool smallest = factor.over == factor.under;
    // Nobody counts bytes or records in thousandths.
    const bool counted =
        unit_ == Unit::kRate || unit_ == Unit::kDecimal || (smallest && unit_ != Unit::kDuration);
    const std::size_t mark = digits_.size() - 4;
    const bool comma = digits_.size() <= 7 && is_grouped(digits_, ',');
    const bool dot = digits_.size() <= 7 && is_grouped(digits_, '.');
    if ((comma && !counted) || (dot && counted && smallest)) {
      return refuse(fmt::format("{0} is ambiguous: write {1}{2} or {3}", digits_,
                                digits_.substr(0, mark), digits_.substr(mark + 1),
                                decimal_reading(mark)));
    }
    if (comma) value.multiply(1000);
    const Fraction::Wide over = Fraction::product(value.over, factor.over);
    const Fraction::Wide under = Fraction::product(value.under, factor.under);
    if (under == Fraction::kHuge) return refuse("it has too many decimal places");
    const Fraction::Wide rounded = (over + under / 2) / under;
    if (over == Fraction::kHuge || rounded > static_cast<Fraction::Wide>(kValueMax)) {
      return refuse("the number is too large");
    }
    if (over % under != 0 &&
        (smallest || rounded == 0 || unit_ == Unit::kCount || unit_ == Unit::kDecimal)) {
      return unit_ == Unit::kCount
                 ? std::nullopt
                 : refuse(fmt::format("the smallest step is {}", unit_text(unit_, 1)));
    }
    return static_cast<std::int64_t>(rounded);
  }

  // "1.5" of "1,500".
  [[nodiscard]] std::string decimal_reading(std::size_t mark) const {
    std::string out(digits_);
    out[mark] = '.';
    out.erase(out.find_last_not_of('0') + 1);
    if (out.back() == '.') out.pop_back();
    return out;
  }

  // "5 s", "1h 30m", or Java's "PT1M30S": each unit smaller than the one before.
  std::optional<std::int64_t> time() {
    const bool iso = rest_.starts_with("PT");
    if (iso) rest_.remove_prefix(2);
    std::int64_t total = 0;
    std::int64_t before = kValueMax;
    do {
      const std::optional<Fraction> value = number();
      if (!value) return std::nullopt;
      if (rest_.empty() && before == kValueMax) return bare(*value);
      const std::string_view word = rest_.substr(0, rest_.find_first_of("0123456789 "));
      rest_ = without_blanks(rest_.substr(word.size()));
      if (word == "M" && !iso) return refuse("M is ambiguous: write min for minutes");
      const std::optional<std::int64_t> factor = factor_in(kTimeNames, word);
      if (!factor || *factor >= std::exchange(before, *factor)) return std::nullopt;
      const std::optional<std::int64_t> part =
          scale(*value, {static_cast<Fraction::Wide>(*factor)});
      if (!part) return std::nullopt;
      if (*part > kValueMax - total) return refuse("the number is too large");
      total += *part;
    } while (!rest_.empty());
    return total;
  }

  // Only zero is the same in every unit.
  std::optional<std::int64_t> bare(Fraction value) {
    if (value.over == 0) return 0;
    if (unit_ == Unit::kDuration) {
      return refuse(fmt::format("it has no unit: write \"{0}s\" or \"{0}ms\"", digits_));
    }
    if (unit_ != Unit::kShare || value.over > value.under) return refuse("it has no unit");
    const std::optional<std::int64_t> ppm = scale(value, {1'000'000});
    if (!ppm) return std::nullopt;
    return refuse(
        fmt::format("it has no unit: write \"{}\" or \"{}%\"", unit_text(unit_, *ppm), digits_));
  }

  std::optional<std::int64_t> amount() {
    const std::optional<Fraction> value = number();
    if (!value) return std::nullopt;
    if (rest_.empty()) {
      if (unit_ == Unit::kDecimal) return scale(*value, {1000});
      return unit_ == Unit::kCount || unit_ == Unit::kBytes ? scale(*value, {}) : bare(*value);
    }
    const std::optional<Fraction> factor = factor_of(rest_);
    return factor ? scale(*value, *factor) : std::nullopt;
  }

  static std::optional<Fraction> whole_factor(std::optional<std::int64_t> factor) {
    if (!factor) return std::nullopt;
    return Fraction{static_cast<Fraction::Wide>(*factor)};
  }

  std::optional<Fraction> factor_of(std::string_view word) {
    switch (unit_) {
      case Unit::kCount:
        return whole_factor(multiple(word));
      case Unit::kDecimal:
        return whole_factor(multiple(word).transform([](std::int64_t one) { return 1000 * one; }));
      case Unit::kBytes:
        return size(word);
      case Unit::kRate:
      case Unit::kByteRate:
        return rate(word);
      case Unit::kShare:
        return whole_factor(factor_in(kShareNames, word));
      case Unit::kDrift:
        return whole_factor(factor_in(kDriftNames, word));
      case Unit::kDuration:
        break;
    }
    return std::nullopt;
  }

  static std::optional<std::int64_t> multiple(std::string_view word) {
    if (word == "k" || word == "K") return 1000;
    return word == "M" ? std::optional<std::int64_t>(1'000'000) : std::nullopt;
  }

  std::optional<Fraction> size(std::string_view word) {
    const std::size_t prefix = word.size() == 1 ? std::string_view("kmgtKMGT").find(word) : 8;
    if (prefix >= 8) return whole_factor(factor_in(kSizeNames, word));
    return refuse(fmt::format("{0} is ambiguous: write {1}B (powers of 1000) or {1}iB (of 1024)",
                              word, "KMGT"[prefix % 4]));
  }

  // "", "records", "k", "k msg".
  static std::optional<Fraction> events(std::string_view word) {
    if (word.empty() || factor_in(kEventNames, word)) return Fraction{};
    const std::string_view noun = without_blanks(word.substr(1));
    if (!noun.empty() && !factor_in(kEventNames, noun)) return std::nullopt;
    return whole_factor(multiple(word.substr(0, 1)));
  }

  // "MB", "Mbit". `abbreviated`: it stood before "ps", where "b" always means bits.
  enum class Per : std::uint8_t { kWritten, kAbbreviated };
  std::optional<Fraction> data(std::string word, Per per) {
    const bool small_b = word.ends_with('b') && !word.ends_with("ib");
    if (small_b && per == Per::kWritten) {
      return refuse(fmt::format("{} is ambiguous: write B for bytes or bit for bits", word));
    }
    if (small_b) word += "it";
    const std::optional<std::int64_t> bits = factor_in(kBitNames, word);
    if (bits) return Fraction{static_cast<Fraction::Wide>(*bits), 8};
    return size(word);
  }

  // "/s", "records per minute", "per 10 s", "rps", "MiB/s", "Mbps".
  std::optional<Fraction> rate(std::string_view word) {
    const std::string lower = lower_case(word);
    const std::size_t slash = word.find('/');
    const std::size_t per = std::min(slash, lower.find("per "));
    const bool abbreviated = per == std::string_view::npos;
    if (abbreviated && !word.ends_with("ps") && !lower.ends_with("rps") &&
        !lower.ends_with("tps") && !lower.ends_with("hz")) {
      return std::nullopt;
    }
    const std::string_view what =
        without_blanks(word.substr(0, abbreviated ? word.size() - 2 : per));
    const std::string_view period =
        abbreviated ? "s" : without_blanks(word.substr(per + (per == slash ? 1 : 4)));
    if (period.empty()) return std::nullopt;
    const UnitValue span = parse_unit(
        Unit::kDuration, fmt::format("{}{}", is_decimal_digit(period.front()) ? "" : "1", period));
    if (!span.ok || span.value <= 0) return std::nullopt;
    std::optional<Fraction> out =
        unit_ == Unit::kRate
            ? events(what)
            : data(std::string(what), abbreviated ? Per::kAbbreviated : Per::kWritten);
    if (!out) return std::nullopt;
    out->multiply(unit_ == Unit::kRate ? 3600 * kSecondNs : kSecondNs);
    out->divide(span.value);
    return out;
  }

  static constexpr std::int64_t kValueMax = std::numeric_limits<std::int64_t>::max();
  Unit unit_;
  std::string text_;
  std::string_view rest_;    // of text_
  std::string_view digits_;  // of the last number
  std::string cause_;
};

// JSON Schema has no flag for letter case.
std::string any_case(std::string_view names) {
  std::string out;
  for (const char c : names) {
    const bool letter = c >= 'a' && c <= 'z';
    out += letter ? fmt::format("[{}{}]", c, static_cast<char>(c - 'a' + 'A')) : std::string(1, c);
  }
  return out;
}

std::string names_pattern(std::span<const UnitNames> table) {
  std::vector<std::string> rows;
  for (const UnitNames& row : table) rows.push_back(any_case(row.names));
  return fmt::format("({})[sS]?", fmt::join(rows, "|"));
}

std::string pattern_of(Unit unit) {
  const std::string number = "[.,]?[0-9]([0-9.,_'\u2019\\s]*[0-9])?([eE][-+]?[0-9]+)?\\s*";
  const std::string time = fmt::format("({}|(\u00B5|\u03BC)s)", names_pattern(kTimeNames));
  const std::string per =
      fmt::format("\\s*((/|{})\\s*({})?{}|{})", any_case("per "), number, time, any_case("ps|hz"));
  switch (unit) {
    case Unit::kCount:
    case Unit::kDecimal:
      return number + "[kKM]?";
    case Unit::kDuration:
      return fmt::format("(PT)?({}{}\\s*)+", number, time);
    case Unit::kBytes:
      return fmt::format("{}({})?", number, names_pattern(kSizeNames));
    case Unit::kRate:
      return fmt::format("{}([kKM]\\s*)?({})?{}", number, names_pattern(kEventNames), per);
    case Unit::kByteRate:
      return fmt::format("{}({}|{}){}", number, names_pattern(kSizeNames), names_pattern(kBitNames),
                         per);
    case Unit::kShare:
      return number + names_pattern(kShareNames);
    case Unit::kDrift:
      return number + names_pattern(kDriftNames);
  }
  return {};
}

}  // namespace

UnitValue parse_unit(Unit unit, std::string_view text) { return AmountReader(unit, text).read(); }

std::string unit_pattern(Unit unit) {
  return fmt::format("^\\s*([-+]|\u2212)?(0([.,]0*)?|{})\\s*$", pattern_of(unit));
}

}  // namespace logarium::scenario
