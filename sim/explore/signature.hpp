#pragma once
// Signature: what a failure is called, so that one bug has one name in all seeds, and two bugs that
// violate the same property have, as a rule, two.
//
// It is the first violation without its particulars: numbers, nodes, partitions. Of the causes that
// a violation lists it has only the one by which the accused replica lost the records that it
// lacks; under many faults the others are different in each seed.

#include <string>
#include <string_view>

#include "sim/explore/seed_result.hpp"
#include "sim/outcome/outcome.hpp"

namespace logarium::explore {

// Sets what a result says about its failure: property, reason, signature and failure.
void name_failure(const run::Outcome& outcome, SeedResult& result);

// The text with "#" for numbers, ids and topics, "node #" for names of nodes and "partition #" for
// partitions, and lists of these cut to one. Names of properties, KIPs and configs stay.
[[nodiscard]] std::string without_particulars(std::string_view text, const run::Outcome& names);

}  // namespace logarium::explore
