#include "sim/explore/coverage_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "engine/base/mark.hpp"
#include "engine/base/printable.hpp"
#include "sim/checkers/suite.hpp"
#include "sim/explore/protocol_states.hpp"
#include "sim/outcome/idle_faults.hpp"

namespace logarium::explore {
namespace {

// 0 for a name that was never counted.
std::uint64_t covered(const Coverage::Counts& counts, std::string_view name) {
  const auto found = counts.find(std::string(name));
  return found == counts.end() ? 0 : found->second;
}

std::uint64_t fired_in(const Coverage& coverage, const std::string& type, std::string_view state) {
  const auto row = coverage.states.find(type);
  return row == coverage.states.end() ? 0 : covered(row->second, state);
}

std::string_view why_no_effect(Coverage::Stage stage) {
  switch (stage) {
    case Coverage::Stage::kLeftOut:
      return "no seed drew it";
    case Coverage::Stage::kNeverFired:
      return run::to_string(scenario::Idle::kNeverFired);
    case Coverage::Stage::kTooLate:
      return run::to_string(scenario::Idle::kTooLate);
    case Coverage::Stage::kUnaffected:
      return run::to_string(scenario::Idle::kUnaffected);
    case Coverage::Stage::kNotApplied:
      return "it found no target, or the budget excluded it";
    case Coverage::Stage::kHitNothing:
      return "it hit nothing";
    case Coverage::Stage::kEffect:
      break;
  }
  return {};
}

struct FaultWithoutEffect {
  std::size_t index = 0;
  std::string name;
  std::string_view why;
};
std::vector<FaultWithoutEffect> faults_without_effect(const SweepResult& result) {
  std::vector<Coverage::Stage> stages = result.coverage.faults;
  stages.resize(result.coverage_of->faults.size());
  std::vector<FaultWithoutEffect> out;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    if (stages[i] == Coverage::Stage::kEffect) continue;
    out.push_back({i, run::name_of(result.coverage_of->faults[i]), why_no_effect(stages[i])});
  }
  return out;
}

std::vector<std::string_view> properties_never_checked(const SweepResult& result) {
  std::vector<std::string_view> out;
  for (const checkers::Property& property : checkers::all_properties()) {
    const auto found = result.properties.find(std::string(property.id));
    if (found == result.properties.end() || found->second.checked == 0) out.push_back(property.id);
  }
  return out;
}

std::set<std::string> fault_types_of(const SweepResult& result) {
  std::set<std::string> out;
  for (const scenario::Fault& fault : result.coverage_of->faults) {
    out.emplace(fault.action.descriptor().name);
  }
  return out;
}

// A folder of which nothing was reached takes one line.
std::string marks_text(const Coverage& coverage) {
  std::map<std::string_view, std::vector<std::string_view>> by_folder;
  for (const std::string_view mark : all_marks()) {
    by_folder[mark.substr(0, mark.find(':'))].push_back(mark);
  }
  std::string lines;
  std::size_t never = 0;
  for (auto& [folder, marks] : by_folder) {
    const std::size_t reached = std::erase_if(
        marks, [&](std::string_view mark) { return covered(coverage.marks, mark) > 0; });
    never += marks.size();
    if (reached == 0) {
      lines += fmt::format("  {}: all {}\n", folder, marks.size());
      continue;
    }
    for (const std::string_view mark : marks) lines += fmt::format("  {}\n", mark);
  }
  return fmt::format("marks never reached: {} of {}\n{}", never, all_marks().size(), lines);
}

// The words, indented, in lines of at most 100 columns.
std::string in_lines(const std::vector<std::string>& words) {
  constexpr std::size_t kColumns = 100;
  std::string out, line;
  for (const std::string& word : words) {
    if (line.size() + 2 + word.size() > kColumns) out += std::exchange(line, {}) + '\n';
    line += "  " + word;
  }
  return line.empty() ? out : out + line + '\n';
}

std::string matrix_text(const SweepResult& result) {
  const std::set<std::string> types = fault_types_of(result);
  if (types.empty()) return "faults by protocol state: the scenario has no faults\n";
  const std::vector<std::string_view> states = all_states();
  std::size_t names = 0, digits = 3;
  for (const std::string& type : types) {
    names = std::max(names, type.size());
    digits = std::max(digits, std::to_string(covered(result.coverage.injected, type)).size());
  }
  std::string out =
      fmt::format("faults by protocol state:\n  {:{}} {:>{}}", "", names, "all", digits);
  std::vector<std::string> legend;
  for (std::size_t i = 0; i < states.size(); ++i) {
    const auto letter = static_cast<char>('a' + i);
    out += fmt::format(" {:>{}}", letter, digits);
    legend.push_back(fmt::format("{}: {}", letter, states[i]));
  }
  for (const std::string& type : types) {
    out += fmt::format("\n  {:{}} {:>{}}", type, names, covered(result.coverage.injected, type),
                       digits);
    for (const std::string_view state : states) {
      const std::uint64_t count = fired_in(result.coverage, type, state);
      out += fmt::format(" {:>{}}", count == 0 ? "." : std::to_string(count), digits);
    }
  }
  return out + '\n' + in_lines(legend);
}

}  // namespace

std::string coverage_text(const SweepResult& result) {
  const std::uint64_t runs = result.coverage.runs;
  std::string out = fmt::format("\ncoverage of {} run{}\n", runs, runs == 1 ? "" : "s");
  out += marks_text(result.coverage);
  const std::vector<FaultWithoutEffect> faults = faults_without_effect(result);
  out += fmt::format("faults that never had an effect: {} of {}\n", faults.size(),
                     result.coverage_of->faults.size());
  for (const FaultWithoutEffect& fault : faults) {
    out += fmt::format("  faults[{}], {}: {}\n", fault.index, printable(fault.name), fault.why);
  }
  const std::vector<std::string_view> ids = properties_never_checked(result);
  out += fmt::format("properties never checked: {} of {}\n", ids.size(),
                     checkers::all_properties().size());
  return out + in_lines({ids.begin(), ids.end()}) + matrix_text(result);
}

nlohmann::ordered_json coverage_json(const SweepResult& result) {
  using Ordered = nlohmann::ordered_json;
  const Coverage& coverage = result.coverage;
  Ordered never = Ordered::array(), faults = Ordered::array(), matrix = Ordered::object();
  for (const std::string_view mark : all_marks()) {
    if (covered(coverage.marks, mark) == 0) never.push_back(mark);
  }
  for (const FaultWithoutEffect& fault : faults_without_effect(result)) {
    faults.push_back({{"index", fault.index}, {"fault", fault.name}, {"reason", fault.why}});
  }
  for (const std::string& type : fault_types_of(result)) {
    matrix[type]["all"] = covered(coverage.injected, type);
    for (const std::string_view state : all_states()) {
      matrix[type][std::string(state)] = fired_in(coverage, type, state);
    }
  }
  return {{"runs", coverage.runs},
          {"marks_reached", coverage.marks},
          {"marks_never_reached", never},
          {"faults_without_effect", faults},
          {"properties_never_checked", properties_never_checked(result)},
          {"faults_by_state", matrix}};
}

}  // namespace logarium::explore
