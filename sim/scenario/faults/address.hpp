#pragma once
// A broker that keeps its id and its disk, and changes its address.

#include "sim/scenario/faults/described.hpp"

namespace logarium::scenario::faults {

// Refuses each target that can never name a broker.
void require_brokers(const std::vector<std::string>& target, const Validation& check,
                     const std::string& why);

struct NewAddress final : Described<NewAddress> {
  static constexpr auto kDescriptor = Descriptor(
      "new address", "target",
      "Restarts a broker at another address, as a new Kubernetes pod; the old address goes dead.",
      {Layer::kProcess, Span::kInstant, Harm::kNone, Fires::kWhenInjected});
  void validate(const Validation& check) const override {
    require_brokers(target, check, "only a broker can get a new address");
  }
  bool apply(Injection& in) const override;
};

}  // namespace logarium::scenario::faults
