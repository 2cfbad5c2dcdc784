#include "sim/cli/varied.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace logarium::cli {
namespace {

Result<std::vector<std::string>> listed(const std::string& text) {
  std::vector<std::string> out;
  if (!text.starts_with('[')) {
    for (std::size_t at = 0; at <= text.size();) {
      const std::size_t end = std::min(text.find(',', at), text.size());
      out.push_back(text.substr(at, end - at));
      at = end + 1;
    }
    return out;
  }
  const nlohmann::json json = nlohmann::json::parse(text, nullptr, false);
  if (!json.is_array()) return Error{"this is not a JSON list such as [\"a,b\",\"c\"]"};
  for (const nlohmann::json& one : json) {
    if (one.is_structured() || one.is_null()) {
      return Error{"a value must be a string, a number, true or false"};
    }
    out.push_back(one.is_string() ? one.get<std::string>() : one.dump());
  }
  return out;
}

}  // namespace

Result<Varied> parse_varied(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos || equals == 0) {
    return Error{text + ": expected NAME=VALUE,VALUE, such as min.insync.replicas=1,2"};
  }
  Result<std::vector<std::string>> values = listed(text.substr(equals + 1));
  if (!values) return Error{fmt::format("{}: {}", text, values.error().message)};
  Varied out{text.substr(0, equals), std::move(values).value()};
  if (out.values.empty()) return Error{text + ": there is no value"};
  for (auto one = out.values.begin(); one != out.values.end(); ++one) {
    if (std::find(out.values.begin(), one, *one) != one) {
      return Error{fmt::format("{}: {} is listed twice", text, *one)};
    }
  }
  return out;
}

std::size_t count_choices(const std::vector<Varied>& varied, Combine combine, std::size_t most) {
  std::size_t count = 1;
  for (const Varied& one : varied) {
    const std::size_t values = one.values.size();
    count = combine == Combine::kAll ? count * values : count + values - 1;
    if (count > most) return most + 1;
  }
  return count;
}

std::vector<Choice> choices_of(const std::vector<Varied>& varied, Combine combine) {
  std::vector<Choice> out{{}};
  if (combine == Combine::kEachAlone) {
    for (const Varied& one : varied) out[0].emplace_back(one.name, one.values.front());
    for (std::size_t i = 0; i < varied.size(); ++i) {
      for (std::size_t value = 1; value < varied[i].values.size(); ++value) {
        out.push_back(out[0]);
        out.back()[i].second = varied[i].values[value];
      }
    }
    return out;
  }
  for (const Varied& one : varied) {
    std::vector<Choice> longer;
    for (const Choice& begin : out) {
      for (const std::string& value : one.values) {
        longer.push_back(begin);
        longer.back().emplace_back(one.name, value);
      }
    }
    out = std::move(longer);
  }
  return out;
}

}  // namespace logarium::cli
