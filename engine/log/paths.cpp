#include "engine/log/paths.hpp"

#include <cstdint>

#include "engine/base/ensure.hpp"
#include "engine/base/file_name.hpp"

namespace logarium::log {
namespace {

constexpr std::size_t kDigits = 20;
constexpr std::string_view kSwapSuffix = ".swap";

// A non-negative decimal number; empty when it is none or does not fit.
std::optional<std::int64_t> parse_digits(std::string_view digits) {
  if (digits.empty()) return std::nullopt;
  std::int64_t value = 0;
  for (const char c : digits) {
    if (c < '0' || c > '9') return std::nullopt;
    const std::int64_t digit = c - '0';
    if (value > (INT64_MAX - digit) / 10) return std::nullopt;
    value = value * 10 + digit;
  }
  return value;
}

}  // namespace

std::string file_path(std::string_view directory, Offset base, std::string_view suffix) {
  ENSURE(base >= Offset(0));
  const std::string digits = std::to_string(base.value());
  std::string path;
  path.reserve(directory.size() + 1 + kDigits + suffix.size());
  path.append(directory).append("/");
  path.append(kDigits - digits.size(), '0').append(digits).append(suffix);
  return path;
}

std::optional<OffsetName> parse_offset_name(std::string_view name) {
  if (name.size() < kDigits) return std::nullopt;
  const auto base = parse_digits(name.substr(0, kDigits));
  if (!base || *base > kOffsetMax) return std::nullopt;
  return OffsetName{Offset(*base), name.substr(kDigits)};
}

std::string swap_path(std::string_view directory, const SwapName& name) {
  const std::string end = file_path({}, name.end, kSwapSuffix);
  return file_path(directory, name.base, "." + end.substr(1));
}

std::optional<SwapName> parse_swap_name(std::string_view name) {
  const auto first = parse_offset_name(name);
  if (!first || first->suffix.empty() || first->suffix.front() != '.') return std::nullopt;
  const auto second = parse_offset_name(first->suffix.substr(1));
  if (!second || second->suffix != kSwapSuffix || second->base <= first->base) return std::nullopt;
  return SwapName{first->base, second->base};
}

std::string doomed_path(std::string_view directory, std::string_view unique,
                        std::string_view suffix) {
  const std::size_t slash = directory.rfind('/');
  const std::string_view name = directory.substr(slash == std::string_view::npos ? 0 : slash + 1);
  const std::string_view topic = name.substr(0, name.rfind('-'));
  std::string rest(name.substr(topic.size()));
  rest.append(".").append(unique).append(suffix);
  ENSURE(rest.size() < kFileNameBytesMax);
  std::string path(directory.substr(0, directory.size() - name.size()));
  return path.append(topic.substr(0, kFileNameBytesMax - rest.size())).append(rest);
}

std::optional<TopicPartition> parse_partition_directory(std::string_view name) {
  const std::size_t dash = name.rfind('-');
  if (dash == std::string_view::npos || dash == 0) return std::nullopt;
  const auto index = parse_digits(name.substr(dash + 1));
  if (!index || *index > INT32_MAX) return std::nullopt;
  return TopicPartition{std::string(name.substr(0, dash)),
                        PartitionIndex(static_cast<std::int32_t>(*index))};
}

}  // namespace logarium::log
