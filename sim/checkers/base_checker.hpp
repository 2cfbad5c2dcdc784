#pragma once
// What every checker shares: its copy and the wording of a violation.

#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "sim/checkers/checker.hpp"
#include "sim/checkers/names.hpp"

namespace logarium::checkers {

// The last causes that touched a partition, oldest first: at most eight, and two missed markers.
[[nodiscard]] std::vector<Cause> recent_causes(const PartitionState& partition);
// What a violation may come from: its causes, and the partition when it is about which records that
// holds.
struct Origin {
  std::vector<Cause> causes;
  const PartitionState* records_of = nullptr;
  std::optional<Cause> loss = {};
};
// Adds the wipe, truncation or recovery that left the log as short as it is, if one did.
[[nodiscard]] Origin with_loss(Origin origin, const PartitionState& partition,
                               const ReplicaState* replica);
[[nodiscard]] Origin causes_in(const PartitionState& partition);
[[nodiscard]] Origin records_of(const PartitionState& partition);
// The last rebalances of the group, and the last changes of the partition's owners in it.
[[nodiscard]] Origin causes_in(const GroupState& group);
[[nodiscard]] Origin causes_in(const GroupState& group, const GroupPartition& partition);

struct Words {
  std::string explanation, expected, seen;
  Origin origin = {};
  std::optional<Fork> fork = {};  // where the logs part that it is about (fork.hpp)
};
// A violation, unless it is about records that a corrupt batch header has changed (Misread).
void tell(const Property& property, const ClusterState::At& at, Findings& findings, Words words);

// The same for a check that read the server's replica of the partition, which bit rot excuses.
void tell(const Property& property, const ServerStep& step, PartitionRef ref, Findings& findings,
          Words words);

// The same for a group's state at its coordinator, which loads its log without checking CRCs, as in
// Kafka.
void tell(const Property& property, const ClusterState& state, GroupRef group, const EventAt& at,
          Findings& findings, Words words);

[[nodiscard]] inline ClusterState::At moment_of(const Moment& moment, NodeIndex node) {
  return {moment.event, moment.time, node};
}

template <class Self>
class CheckerOf : public Checker {
 public:
  [[nodiscard]] std::unique_ptr<Checker> clone() const override {
    return std::make_unique<Self>(static_cast<const Self&>(*this));
  }
  // A member function that Self does not override is one of Checker, by its type.
  [[nodiscard]] bool judges_whole_events() const final {
    constexpr bool notes = !std::is_same_v<decltype(&Self::on_note), decltype(&Checker::on_note)>;
    constexpr bool named =
        !std::is_same_v<decltype(&Self::interests), decltype(&Checker::interests)>;
    constexpr bool whole =
        !std::is_same_v<decltype(&Self::after_event), decltype(&Checker::after_event)>;
    static_assert(notes == named, "on_note() is called for the notes that interests() names");
    static_assert(!whole || notes, "after_event() follows on_note() of the same event");
    return whole;
  }

  [[nodiscard]] bool looks_at_nodes() const final {
    return !std::is_same_v<decltype(&Self::look), decltype(&Checker::look)>;
  }
  [[nodiscard]] bool watches_servers() const final {
    return !std::is_same_v<decltype(&Self::on_exchange), decltype(&Checker::on_exchange)> ||
           !std::is_same_v<decltype(&Self::audit), decltype(&Checker::audit)>;
  }

 protected:
  void report(Findings& findings, const ClusterState::At& at, Words words) const {
    tell(property(), at, findings, std::move(words));
  }
};

// Why an idempotent producer's record may stand at this offset out of order, or at another one
// besides: a cut took what stood here, or the record was on its way when a leader had forgotten the
// producer.
[[nodiscard]] std::optional<Excuse> out_of_sequence(const ClusterState& state,
                                                    const PartitionState& partition, Offset offset);

}  // namespace logarium::checkers
