// What a seed has drawn, as a scenario that can stand in a file.

#include <set>
#include <string>

#include "engine/base/random.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/plan.hpp"

namespace logarium::scenario {

// Faults keep their places, because the run draws by them.
Model written_out(const Model& model, std::uint64_t seed) {
  Plan plan = resolve(model, seed);
  // The length of chaos may follow from their bounds, so they stay as they are.
  plan.model.duration = model.duration;
  plan.model.phases = model.phases;
  std::set<std::string> labels{""};
  for (Fault& fault : plan.model.faults) {
    labels.insert(fault.label);
    if (fault.at && fault.at->duration() >= plan.chaos) fault.optional = true;
  }
  for (const Fault& fault : plan.too_rare) {
    labels.insert(fault.label);
    plan.model.faults.push_back(fault);
  }
  // Targets and expectations may still name a fault that the seed left out.
  for (const Fault& fault : model.faults) {
    if (labels.contains(fault.label)) continue;
    Fault& absent = plan.model.faults.emplace_back();
    absent.label = fault.label;
    absent.at = absent.chance = Number::constant(0);
    absent.action = resolve(fault, Random(seed)).action;
    if (absent.action.as<faults::Duplicate>() == nullptr) continue;
    absent.action = Action();  // the network that was drawn may not allow it
    absent.action->target = {"servers"};
  }
  return std::move(plan.model);
}

}  // namespace logarium::scenario
