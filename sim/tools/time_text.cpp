#include "sim/tools/time_text.hpp"

#include <chrono>
#include <cstdio>

namespace logarium::cli {
namespace {

// "+01:00", "-0530", "Z" or nothing, in minutes. False when it is none of them.
bool read_zone(const std::string& text, int& minutes) {
  minutes = 0;
  if (text.empty() || text == "Z" || text == "z") return true;
  char sign = 0;
  int hours = 0, rest = 0, used = 0;
  const bool apart = std::sscanf(text.c_str(), "%c%2d:%2d%n", &sign, &hours, &rest, &used) == 3;
  if (!apart) used = 0;
  if (!apart && std::sscanf(text.c_str(), "%c%2d%2d%n", &sign, &hours, &rest, &used) != 3) {
    return false;
  }
  if ((sign != '+' && sign != '-') || used != static_cast<int>(text.size())) return false;
  minutes = (sign == '-' ? -1 : 1) * (hours * 60 + rest);
  return hours < 24 && rest < 60;
}

}  // namespace

Result<std::int64_t> parse_time(const std::string& text) {
  const Error wrong{"\"" + text + "\" is not a time such as 2026-11-03T14:05:00 or " +
                    "2026-11-03T14:05:00.250+01:00"};
  int year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, used = 0;
  if (std::sscanf(text.c_str(), "%4d-%2d-%2dT%2d:%2d:%2d%n", &year, &month, &day, &hour, &minute,
                  &second, &used) != 6) {
    return wrong;
  }
  std::string rest = text.substr(static_cast<std::size_t>(used));
  std::int64_t ms = 0;
  if (!rest.empty() && rest.front() == '.') {
    const std::size_t digits = rest.find_first_not_of("0123456789", 1);
    std::string fraction = rest.substr(1, digits == std::string::npos ? digits : digits - 1);
    if (fraction.empty()) return wrong;
    fraction.resize(3, '0');
    ms = std::stoi(fraction);
    rest = digits == std::string::npos ? std::string() : rest.substr(digits);
  }
  int zone = 0;
  const std::chrono::year_month_day date{std::chrono::year(year),
                                         std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day))};
  const bool clock =
      hour >= 0 && hour < 24 && minute >= 0 && minute < 60 && second >= 0 && second < 61;
  if (!date.ok() || !clock || !read_zone(rest, zone)) return wrong;
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  return ((days * 24 + hour) * 60 + minute - zone) * 60'000 + second * 1000 + ms;
}

}  // namespace logarium::cli
