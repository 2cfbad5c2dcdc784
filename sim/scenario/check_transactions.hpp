#pragma once
// The part of checking that concerns transfers, copiers and transactional ids (check.hpp).

#include "sim/scenario/check_faults.hpp"

namespace logarium::scenario {

void check_transactions(const Model& model, const Names& names, Findings& findings);

}  // namespace logarium::scenario
