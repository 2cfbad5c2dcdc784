#include "sim/cli/place.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/scenario/number.hpp"

namespace logarium::cli {
namespace {

// Empty in run files that do not tell, and where it never was.
std::optional<Instant> ready_in(const trace::RunInfo& info) {
  const auto json = nlohmann::json::parse(info.outcome, nullptr, false);
  if (!json.is_object() || !json.contains("ready_s") || !json["ready_s"].is_number()) return {};
  return Instant{std::llround(json["ready_s"].get<double>() * 1e6) * 1000};
}

}  // namespace

Result<Place> parse_place(std::string_view text, const trace::RunInfo& info) {
  std::uint64_t event = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, event);
  if (error == std::errc() && stop == end) {
    if (event <= info.events) return Place{event, {}};
    return Error{fmt::format("the run has {} events", info.events)};
  }
  const bool after_ready = text.starts_with('+');
  const scenario::UnitValue time =
      scenario::parse_unit(scenario::Unit::kDuration, text.substr(after_ready ? 1 : 0));
  if (!time.ok || time.value < 0) {
    return Error{"expected an event such as 8412, a time such as 12.48s, or +12.48s after ready"};
  }
  if (!after_ready) return Place{{}, Instant{time.value}};
  const std::optional<Instant> ready = ready_in(info);
  if (!ready) return Error{"this run file does not record when the cluster was ready"};
  return Place{{}, *ready + Duration{time.value}};
}

}  // namespace logarium::cli
