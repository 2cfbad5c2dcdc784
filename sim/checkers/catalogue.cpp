#include "sim/checkers/catalogue.hpp"

#include <algorithm>
#include <array>

#include "sim/checkers/properties.hpp"
#include "sim/checkers/suite.hpp"

namespace logarium::checkers {
namespace {

struct Entry {
  Property property;
  std::unique_ptr<Checker> (*make)();  // null: the checker of an entry before judges this too
};

constexpr std::array kCatalogue = {
    Entry{kCommittedPrefix, make_committed_prefix},
    Entry{kValidHighWatermark, make_valid_high_watermark},
    Entry{kNoAcknowledgedLoss, make_no_acknowledged_loss},
    Entry{kLeaderCompleteness, make_leader_completeness},
    Entry{kCandidateCompleteness, make_candidate_completeness},
    Entry{kOneLeaderPerEpoch, make_one_leader_per_epoch},
    Entry{kLogMatching, make_log_matching},
    Entry{kLogShape, make_log_shape},
    Entry{kBounds, make_bounds},
    Entry{kMonotonicHighWatermark, make_monotonic_high_watermark},
    Entry{kMembership, make_membership},
    Entry{kQuorumSuperset, make_quorum_superset},
    Entry{kReadConsistency, make_read_consistency},
    Entry{kProducerOrder, make_producer_order},
    Entry{kIdempotence, make_idempotence},
    Entry{kJustifiedOutOfRange, make_justified_out_of_range},
    Entry{kRetention, make_retention},
    Entry{kCompaction, make_compaction},
    Entry{kRecovery, make_recovery},
    Entry{kTruncation, make_truncation},
    Entry{kTrueEnds, make_true_ends},
    Entry{kLogStarts, make_log_starts},
    Entry{kFollowerHighWatermark, make_follower_high_watermark},
    Entry{kProducerState, make_producer_state},
    Entry{kResponsesMatchLog, make_responses_match_log},
    Entry{kLogMatchesFiles, make_log_matches_files},
    Entry{kOneQuorumLeader, make_one_quorum_leader},
    Entry{kOneVote, make_one_vote},
    Entry{kQuorumLogKept, make_quorum_log_kept},
    Entry{kQuorumDurability, make_quorum_durability},
    Entry{kEqualImages, make_equal_images},
    Entry{kFencedLeadNothing, make_fenced_lead_nothing},
    Entry{kAlterPartitionByLeader, make_alter_partition_by_leader},
    Entry{kReassignmentComplete, make_reassignment_complete},
    Entry{kSafeShutdown, make_safe_shutdown},
    Entry{kNewestControllerRules, make_newest_controller_rules},
    Entry{kRegistrationsAgree, make_registrations_agree},
    Entry{kOneOwner, make_group_owners},
    Entry{kWholeAssignment, make_group_assignment},
    Entry{kRisingGenerations, make_group_generations},
    Entry{kCommitsKept, make_group_offsets},
    Entry{kCommitsRise, nullptr},
    Entry{kAtLeastOnce, make_at_least_once},
    Entry{kGivenUpFirst, nullptr},
    Entry{kCoordinatorState, make_coordinator_state},
    Entry{kFencedForCause, make_fenced_for_cause},
    Entry{kOffsetsExpireByRule, make_offset_expiry},
    Entry{kGroupAnswersCommitted, make_group_answers},
    Entry{kMembershipFollowed, make_group_membership},
    Entry{kOneOutcome, make_transaction_outcomes},
    Entry{kReadCommitted, make_read_committed},
    Entry{kWithinTransaction, nullptr},
    Entry{kZombiesFenced, make_producer_epochs},
    Entry{kExactlyOnce, make_exactly_once},
    Entry{kRisingEpochs, nullptr},
    Entry{kTransactionStates, make_transaction_states},
    Entry{kQuorumLeaderKnown, make_quorum_leader_known},
    Entry{kPartitionLeaderKnown, make_partition_leader_known},
    Entry{kReplicasCatchUp, make_replicas_catch_up},
    Entry{kSendsEnd, make_sends_end},
    Entry{kIsrChangeResolves, make_isr_change_resolves},
    Entry{kGroupsSettle, make_groups_at_work},
    Entry{kLagDrains, nullptr},
    Entry{kTransactionsEnd, make_transactions_end},
    Entry{kNothingParked, make_nothing_parked},
    Entry{kAdminWorkEnds, make_admin_work_ends},
    Entry{kQuietTail, make_quiet_tail},
    Entry{kHealthyUnfenced, make_healthy_unfenced},
    Entry{kSessionsExpire, make_sessions_expire},
    Entry{kLostWrite, make_client_records},
    Entry{kSeen, nullptr},
    Entry{kConsistentOffsets, nullptr},
    Entry{kNoDuplicate, nullptr},
    Entry{kIntactValues, nullptr},
    Entry{kNoFailedRead, nullptr},
    Entry{kNoPollSkip, make_client_order},
    Entry{kMonotonicPoll, nullptr},
    Entry{kMonotonicSend, nullptr},
    Entry{kOnlyAllowedServed, make_authorization},
    Entry{kNotesAgree, make_notes_agree},
};

constexpr std::array kUnproved = {
    Unproved{"R22", "followers begin where their leader does",
             "No protocol rule affects it. Unit tests of the checkers let a follower keep records "
             "that its leader removed."},
    Unproved{"Q6", "successive voter sets overlap", "The voter set does not change yet."},
    Unproved{"L12", "healthy brokers are not fenced",
             "No protocol rule affects it: only a bug in heartbeats would violate it. Unit tests "
             "of the checkers let a session expire."},
    Unproved{"F1", "notes agree with the nodes' state",
             "It compares a node's notes with its state, and no protocol rule affects that. Unit "
             "tests of the checkers withhold notes."},
};

constexpr auto kProperties = [] {
  std::array<Property, kCatalogue.size()> properties{};
  for (std::size_t i = 0; i < properties.size(); ++i) properties[i] = kCatalogue[i].property;
  return properties;
}();

}  // namespace

std::vector<std::unique_ptr<Checker>> all_checkers() {
  std::vector<std::unique_ptr<Checker>> checkers;
  for (const Entry& entry : kCatalogue) {
    if (entry.make != nullptr) checkers.push_back(entry.make());
  }
  checkers.push_back(make_direct_view());      // further forms of R2, R9, R11, R22, Q4, Q5
  checkers.push_back(make_controller_view());  // of R11, L2, L10, Q4
  return checkers;
}

bool is_of_servers(const Property& property) {
  constexpr std::array kOfClients = {kReadConsistency.id, kProducerOrder.id, kIdempotence.id};
  return std::string_view("RQCZAF").find(property.id.front()) != std::string_view::npos &&
         std::find(kOfClients.begin(), kOfClients.end(), property.id) == kOfClients.end();
}

std::vector<std::unique_ptr<Checker>> checkers_of_servers() {
  std::vector<std::unique_ptr<Checker>> checkers = all_checkers();
  std::erase_if(checkers, [](const auto& one) { return !is_of_servers(one->property()); });
  return checkers;
}

std::span<const Property> all_properties() { return kProperties; }

std::span<const Unproved> unproved_properties() { return kUnproved; }

}  // namespace logarium::checkers
