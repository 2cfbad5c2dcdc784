#pragma once
// Words for people: those that notes use for the values of their enums, and notes whose sets of
// replicas are told by their members.

#include <functional>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"

namespace logarium {

// "prospective", "leader", ...; the number of a role that is none (a damaged run file).
[[nodiscard]] std::string to_string(note::QuorumRole role);

// The replicas of a partition in the order of its assignment; empty when it is not known.
using Assignment = std::function<std::vector<NodeId>(PartitionRef)>;
// As to_string(note), with each ReplicaSet as its members: "isr={2,3}" in place of "isr=6". Of a
// partition whose assignment is not known the set stays a number.
[[nodiscard]] std::string to_string(const Note& note, const Assignment& assignment);

}  // namespace logarium
