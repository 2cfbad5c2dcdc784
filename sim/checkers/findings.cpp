#include <algorithm>

#include "sim/checkers/checker.hpp"

namespace logarium::checkers {

void Findings::violation(Violation violation) {
  ++violation_count_;
  const bool told =
      violations_.size() >= kViolationsMax &&
      std::any_of(violations_.begin(), violations_.end(), [&](const Violation& other) {
        return other.property.id == violation.property.id;
      });
  if (!told) violations_.push_back(std::move(violation));
}

bool Findings::excuse(const Property& property, std::optional<Excuse> excuse, const Scope& scope) {
  if (!excuse) return false;
  ExcuseUse& use = uses_[{slot_of(property), *excuse, scope.partition, scope.subject}];
  if (use.count++ == 0) use = {property.id, *excuse, scope, scope.event, scope.offset, 1};
  use.first.event = std::min(use.first.event, scope.event);
  use.last_event = std::max(use.last_event, scope.event);
  if (!scope.offset) return true;
  use.first.offset = std::min(use.first.offset.value_or(*scope.offset), *scope.offset);
  use.last_offset = std::max(use.last_offset, scope.offset);
  return true;
}

std::vector<ExcuseUse> Findings::excuses() const {
  std::vector<ExcuseUse> all;
  for (const auto& [key, use] : uses_) all.push_back(use);
  return all;
}

// Adjoining losses with one explanation are one loss. Offsets may be lost more than once.
void Findings::explained(ExplainedLoss loss) {
  explained_records_ += static_cast<std::uint64_t>(loss.next - loss.base);
  for (auto told = explained_.rbegin(); told != explained_.rend(); ++told) {
    if (told->partition != loss.partition || told->explanation != loss.explanation ||
        told->next != loss.base)
      continue;
    told->next = loss.next;
    return;
  }
  // A fault budget allows losses with acks=1, so they must not crowd out the first other one.
  if (explained_.size() < kExplainedMax ||
      (!loss.acks_one && std::ranges::all_of(explained_, &ExplainedLoss::acks_one)))
    explained_.push_back(std::move(loss));
}

}  // namespace logarium::checkers
