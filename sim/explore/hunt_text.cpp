#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/explore/hunt.hpp"

namespace logarium::explore {

std::string to_text(const Quarry& quarry) {
  const std::string how = quarry.caught ? fmt::format("{:<5} {} --seed {}", quarry.property,
                                                      quarry.scenario, quarry.seed)
                                        : std::string("not caught");
  return fmt::format("{:<40} {:>7.1f} s {:>6} runs  {}\n", quarry.rule, quarry.cpu_s, quarry.runs,
                     how);
}

std::string summary_of(const Hunt& hunt, double seconds) {
  double all = 0;
  std::vector<double> caught;
  for (const Quarry& one : hunt.rules) {
    all += one.cpu_s;
    if (one.caught) caught.push_back(one.cpu_s);
  }
  std::sort(caught.begin(), caught.end());
  std::string out = fmt::format("\n{} of {} rules caught within {:g} s each, {:.0f} s in all",
                                caught.size(), hunt.rules.size(), seconds, all);
  if (!caught.empty()) {
    out += fmt::format("; median time to catch {:.1f} s", caught[caught.size() / 2]);
  }
  return out + "\n";
}

std::string to_json(const Hunt& hunt) {
  nlohmann::ordered_json rows = nlohmann::ordered_json::array();
  for (const Quarry& one : hunt.rules) {
    nlohmann::ordered_json row{
        {"rule", one.rule}, {"caught", one.caught}, {"cpu_s", one.cpu_s}, {"runs", one.runs}};
    if (one.caught) {
      row["scenario"] = one.scenario;
      row["seed"] = one.seed;
      row["property"] = one.property;
    }
    rows.push_back(std::move(row));
  }
  return rows.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace logarium::explore
