#pragma once
// The list of all checkers; each property's file has a function here that makes its checker.

#include <memory>
#include <vector>

#include "sim/checkers/checker.hpp"

namespace logarium::checkers {

[[nodiscard]] std::vector<std::unique_ptr<Checker>> all_checkers();
// Whether a property holds whatever clients do, and is judged by what servers tell and store.
[[nodiscard]] bool is_of_servers(const Property& property);
[[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers_of_servers();

}  // namespace logarium::checkers
