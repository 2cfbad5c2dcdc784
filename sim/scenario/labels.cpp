// Labels of a resolved scenario, so that it can stand in a file.

#include <map>
#include <set>

#include "sim/scenario/faults/schedule.hpp"
#include "sim/scenario/plan.hpp"

namespace logarium::scenario {
namespace {

// "kill.target" and "random(kill.target)" of another label.
void rename_target(std::vector<std::string>& targets, const std::string& from,
                   const std::string& to) {
  const std::string plain = from + ".target";
  for (std::string& target : targets) {
    const std::size_t at = target.find(plain);
    const bool whole = at == 0 || (at != std::string::npos && target[at - 1] == '(');
    if (whole) target.replace(at, from.size(), to);
  }
}

Fault renamed(Fault fault, const std::string& from, const std::string& to) {
  if (fault.after == from) fault.after = to;
  auto* end = fault.action.as<faults::End>();
  if (end != nullptr && end->label == from) end->label = to;
  rename_target(fault.action->target, from, to);
  rename_target(fault.action->from, from, to);
  rename_target(fault.action->to, from, to);
  return fault;
}

}  // namespace

// The first of a kind keeps the label. Each other one gets its own, and its own copies of what
// waits for it; those stand at the end, so that everything else keeps its place.
Model with_own_labels(Model model) {
  std::vector<Fault>& faults = model.faults;
  std::map<std::string, std::vector<std::size_t>> waiting;  // by label: who waits for it or ends it
  std::set<std::string> taken;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const Fault& fault = faults[i];
    taken.insert(fault.label);
    if (!fault.after.empty()) waiting[fault.after].push_back(i);
    const auto* end = fault.action.as<faults::End>();
    if (end != nullptr && end->label != fault.after) waiting[end->label].push_back(i);
  }
  std::set<std::string> given;
  std::map<std::string, std::size_t> last;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const std::string label = faults[i].label;
    if (label.empty() || given.insert(label).second) continue;
    std::size_t& number = last.try_emplace(label, 1).first->second;
    std::string own;
    do {
      own = label + '-' + std::to_string(++number);
    } while (!taken.insert(own).second);
    faults[i].label = own;
    given.insert(own);
    for (const std::size_t follower : waiting[label]) {
      faults.push_back(renamed(faults[follower], label, own));
    }
  }
  return model;
}

}  // namespace logarium::scenario
