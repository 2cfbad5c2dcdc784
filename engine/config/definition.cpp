#include "engine/config/definition.hpp"

#include <algorithm>
#include <set>

#include "engine/base/state_visitor.hpp"
#include "engine/config/row.hpp"
#include "engine/config/value_text.hpp"

namespace logarium {
namespace {

std::string allowed_range(std::string_view allowed) {
  if (allowed.empty()) return "";
  const auto [low, high] = range_of(allowed);
  return std::to_string(low) + (high == INT64_MAX ? " or more" : " to " + std::to_string(high));
}

std::string allowed_words(std::string_view words) {
  const std::vector<std::string_view> list = parts_of(words, '|');
  std::string out;
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (i > 0) out += i + 1 == list.size() ? " or " : ", ";
    out += list[i].empty() ? "nothing" : list[i];
  }
  return out;
}

// Sets the member from a text. Result: what is allowed if the text is not, else empty.
std::string read_member(const KafkaConfig& row, ConfigMember member, std::string_view text) {
  if (member.number != nullptr) {
    const std::optional<std::int64_t> value = whole_number(without_blanks(text));
    const Range range = range_of(row.allowed);
    if (!value || *value < range.low || *value > range.high) {
      return row.allowed.empty() ? "a whole number"
                                 : "a whole number, " + allowed_range(row.allowed);
    }
    *member.number = *value;
  } else if (member.flag != nullptr) {
    const std::string value = lower_case(without_blanks(text));
    if (value != "true" && value != "false") return "true or false";
    *member.flag = value == "true";
  } else {
    const std::vector<std::string_view> words = parts_of(row.allowed, '|');
    const bool list = row.allowed.find(',') != std::string_view::npos;
    std::string value = list ? plain_list(text) : std::string(without_blanks(text));
    if (!words.empty() && std::find(words.begin(), words.end(), value) == words.end()) {
      return allowed_words(row.allowed);
    }
    *member.text = std::move(value);
  }
  return {};
}

}  // namespace

// By three rows of the table of distances between beginnings.
std::size_t letters_apart(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1), above(b.size() + 1), row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    before.swap(above);
    above.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = above[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({above[j] + 1, row[j - 1] + 1, replaced});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) row[j] = std::min(row[j], before[j - 2] + 1);
    }
  }
  return row[b.size()];
}

std::string nearest_name(std::string_view name, const std::vector<std::string>& candidates) {
  std::size_t best = name.size() / 3 + 1;
  std::string nearest;
  for (const std::string& candidate : candidates) {
    // The distance is never below the difference of the lengths.
    const auto [shorter, longer] = std::minmax({name.size(), candidate.size()});
    if (longer - shorter >= best) continue;
    const std::size_t distance = letters_apart(name, candidate);
    if (distance < best) {
      best = distance;
      nearest = candidate;
    }
  }
  return nearest;
}

Error wrong_value(std::string_view name, std::string_view value, std::string_view allowed) {
  return Error{"config " + std::string(name) + " is \"" + std::string(value) + "\"; allowed is " +
               std::string(allowed)};
}

void PropertyReader::visit(const KafkaConfig& row, ConfigMember member) {
  if (properties_.empty()) return;
  const std::string& name = names_.emplace_back(row.name_as(kind_));
  const auto given = properties_.find(name);
  if (given == properties_.end()) return;
  const std::string allowed = read_member(row, member, given->second);
  if (!allowed.empty() && !error_) error_ = wrong_value(name, given->second, allowed);
}

Result<> PropertyReader::finish_known() const {
  if (error_) return *error_;
  return Ok{};
}

Result<> PropertyReader::finish() const {
  if (error_) return *error_;
  for (const auto& [name, value] : properties_) {
    if (std::ranges::contains(names_, name)) continue;
    const std::set<std::string> sorted(names_.begin(), names_.end());
    const std::string nearest =
        nearest_name(name, std::vector<std::string>(sorted.begin(), sorted.end()));
    std::string message = "there is no config " + name;
    if (!nearest.empty()) message += "; the nearest is " + nearest;
    return Error{message};
  }
  return Ok{};
}

void EntryLister::visit(const KafkaConfig& row, ConfigMember member) {
  const auto add = [&](std::string value, const char* type, std::string allowed) {
    entries.push_back({std::string(row.name), std::string(row.name_as(NameKind::kServer)),
                       std::move(value), std::string(row.default_value.value_or("")), type,
                       std::move(allowed), std::string(row.meaning), row.traits.form});
  };
  if (member.number != nullptr)
    add(std::to_string(*member.number), "long", allowed_range(row.allowed));
  if (member.flag != nullptr) add(*member.flag ? "true" : "false", "boolean", "true or false");
  if (member.text != nullptr) add(*member.text, "string", allowed_words(row.allowed));
}

void StateLister::visit(const KafkaConfig& row, ConfigMember member) {
  if (member.number != nullptr) out_.number(row.name, *member.number);
  if (member.flag != nullptr) out_.number(row.name, *member.flag ? 1 : 0);
  if (member.text != nullptr) out_.text(row.name, *member.text);
}

}  // namespace logarium
