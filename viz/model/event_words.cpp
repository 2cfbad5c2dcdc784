// Notes and inputs in plain words.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <variant>

#include "engine/base/note_list.hpp"
#include "engine/protocol/api_key.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/world/types.hpp"
#include "viz/model/events.hpp"
#include "viz/model/group_words.hpp"
#include "viz/model/zookeeper_words.hpp"

namespace logarium::viz {
namespace {

// A damaged run file may hold any number for an enum.
template <class E, std::size_t n>
std::string_view pick(const std::array<std::string_view, n>& words, E value) {
  const auto index = static_cast<std::size_t>(value);
  return index < n ? words[index] : "?";
}

std::string error_text(std::int16_t error) {
  return std::string(protocol::name_of(static_cast<protocol::ErrorCode>(error)));
}
std::string api_text(std::int16_t key) {
  return std::string(protocol::name_of(static_cast<protocol::ApiKey>(key)));
}
std::string range(Offset from, Offset to) {
  return fmt::format("[{}, {})", from.value(), to.value());
}
// Coordinators do not tell clients the generation of a classic group.
std::string told(Generation generation) {
  return generation.value() < 0 ? "?" : fmt::format("{}", generation.value());
}

struct NoteWords {
  const Labels& labels;

  [[nodiscard]] std::string of(PartitionRef ref) const { return labels.partition(ref); }
  [[nodiscard]] std::string by(NodeId id) const {
    return id.value() < 0 ? std::string("nobody") : labels.brief_of(id);
  }

  // ---- logs
  std::string operator()(const note::ReplicaOpened& n) const {
    return fmt::format("opened {}: {}, high watermark {}", of(n.partition),
                       range(n.log_start, n.log_end), n.high_watermark.value());
  }
  std::string operator()(const note::BatchRecovered& n) const {
    return fmt::format("found {} of {} on the disk, epoch {}", range(n.base, n.next),
                       of(n.partition), n.leader_epoch.value());
  }
  std::string operator()(const note::ReplicaDeleted& n) const {
    return fmt::format("{} was deleted from this broker", of(n.partition));
  }
  std::string operator()(const note::BecameLeader& n) const {
    return fmt::format("leads {} in epoch {} from {} on", of(n.partition), n.leader_epoch.value(),
                       n.log_end.value());
  }
  std::string operator()(const note::BecameFollower& n) const {
    return fmt::format("follows {} for {} in epoch {}", by(n.leader), of(n.partition),
                       n.leader_epoch.value());
  }
  std::string operator()(const note::Appended& n) const {
    return fmt::format("wrote {} of {}, epoch {}{}", range(n.base, n.next), of(n.partition),
                       n.leader_epoch.value(), n.role == note::Role::kLeader ? ", as leader" : "");
  }
  std::string operator()(const note::Synced& n) const {
    return fmt::format("{} is on disk below {}", of(n.partition), n.end.value());
  }
  std::string operator()(const note::Truncated& n) const {
    static constexpr std::array<std::string_view, 5> kWhy = {
        "the leader's epochs differ", "to its high watermark", "out of the leader's range",
        "damaged or torn", "replaced by a snapshot"};
    return fmt::format("truncated {} from {} to {}: {}", of(n.partition), n.from.value(),
                       n.to.value(), pick(kWhy, n.cause));
  }
  std::string operator()(const note::LogStartMoved& n) const {
    static constexpr std::array<std::string_view, 5> kWhy = {
        "retention", "DeleteRecords", "as its leader", "snapshot", "recovery"};
    return fmt::format("{} starts at {} now: {}", of(n.partition), n.start.value(),
                       pick(kWhy, n.cause));
  }
  std::string operator()(const note::HighWatermarkMoved& n) const {
    return fmt::format("high watermark of {} to {}", of(n.partition), n.high_watermark.value());
  }
  std::string operator()(const note::EpochStarted& n) const {
    return fmt::format("epoch {} of {} starts at {}", n.leader_epoch.value(), of(n.partition),
                       n.start.value());
  }
  std::string operator()(const note::SegmentRolled& n) const {
    return fmt::format("new segment of {} at {}", of(n.partition), n.base.value());
  }
  std::string operator()(const note::SegmentDeleted& n) const {
    static constexpr std::array<std::string_view, 4> kWhy = {"retention time", "retention size",
                                                             "below the log start", "truncated"};
    return fmt::format("deleted segment {} of {}: {}", range(n.base, n.next), of(n.partition),
                       pick(kWhy, n.cause));
  }
  std::string operator()(const note::SegmentCompacted& n) const {
    return fmt::format("compacted {} of {}: {} of {} records left", range(n.base, n.next),
                       of(n.partition), n.records, n.records + n.removed);
  }
  std::string operator()(const note::CompactionRefused& n) const {
    static constexpr std::array<std::string_view, 3> kWhy = {"a damaged batch", "a transaction",
                                                             "a batch of too many keys"};
    return fmt::format("cannot compact {}: {} at {}", of(n.partition), pick(kWhy, n.obstacle),
                       n.offset.value());
  }
  std::string operator()(const note::IsrState& n) const {
    return fmt::format("{} in the ISR of {}, {} with those that are joining",
                       std::popcount(n.committed.value()), of(n.partition),
                       std::popcount(n.maximal.value()));
  }
  std::string operator()(const note::ProduceAnswered& n) const {
    if (n.error != 0) {
      return fmt::format("refused records for {}: {}", of(n.partition), error_text(n.error));
    }
    return fmt::format("acknowledged {} of {}", range(n.base, n.next), of(n.partition));
  }
  std::string operator()(const note::OutOfRange& n) const {
    return fmt::format("offset {} of {} is outside {}", n.asked.value(), of(n.partition),
                       range(n.log_start, n.log_end));
  }
  std::string operator()(const note::EndTold& n) const {
    return fmt::format("answered ListOffsets: {} {} at {}", of(n.partition),
                       n.asked == -1 ? "ends" : "begins", n.offset.value());
  }
  std::string operator()(const note::RequestRefused& n) const {
    return fmt::format("does not serve {} version {}", api_text(n.api_key), n.api_version);
  }
  std::string operator()(const note::ErrorInjected& n) const {
    return fmt::format("answered {} with {} (injected fault)", api_text(n.api_key),
                       error_text(n.error));
  }
  std::string operator()(const note::AuthenticationFailed& n) const {
    switch (n.problem) {
      case note::AuthenticationProblem::kBadCredentials:
        return "refused a connection: invalid credentials";
      case note::AuthenticationProblem::kMechanism:
        return "refused a connection: its SASL mechanism is not enabled";
      case note::AuthenticationProblem::kOutOfOrder:
        return "refused a connection: a request came before authentication";
      case note::AuthenticationProblem::kSessionExpired:
        return "closed a connection: its SASL session expired";
      case note::AuthenticationProblem::kTimeout:
        return "closed a connection: it did not authenticate in time";
    }
    return "refused a connection";
  }
  std::string operator()(const note::RequestDenied& n) const {
    return fmt::format("denied {}: {}", api_text(n.api_key), error_text(n.error));
  }
  std::string operator()(const note::ZooKeeperRoleChanged& n) const { return zookeeper_words(n); }
  std::string operator()(const note::ZooKeeperSynced& n) const { return zookeeper_words(n); }
  std::string operator()(const note::ZooKeeperCommitted& n) const { return zookeeper_words(n); }
  std::string operator()(const note::ZooKeeperSessionChanged& n) const {
    return zookeeper_words(n);
  }
  std::string operator()(const note::ControllerKnown& n) const {
    return zookeeper_words(n, labels);
  }
  std::string operator()(const note::OffsetsTopicRefused& n) const {
    return fmt::format("was refused the topic __consumer_offsets: {}", error_text(n.error));
  }
  std::string operator()(const note::DirectoryOffline&) const {
    return "took its log directory offline";
  }

  // ---- members
  std::string operator()(const note::BrokerStateChanged& n) const {
    static constexpr std::array<std::string_view, 6> kStates = {
        "does not run", "starts", "reads its logs", "runs", "asks to stop", "stops"};
    return std::string(pick(kStates, n.state));
  }
  std::string operator()(const note::MetadataApplied& n) const {
    return fmt::format("applied the metadata below offset {}", n.next.value());
  }
  std::string operator()(const note::QuorumRoleChanged& n) const {
    static constexpr std::array<std::string_view, 7> kRoles = {"knows no leader",
                                                               "asks for pre-votes",
                                                               "stands for election",
                                                               "leads the quorum",
                                                               "follows",
                                                               "resigned",
                                                               "observes"};
    const bool follows = n.leader.value() >= 0 && (n.role == note::QuorumRole::kFollower ||
                                                   n.role == note::QuorumRole::kObserver);
    return fmt::format("{}{} in quorum epoch {}{}", pick(kRoles, n.role),
                       follows ? " " + by(n.leader) : "", n.epoch.value(), why(n));
  }
  // Who wants votes has waited: for its leader, or for any.
  [[nodiscard]] std::string why(const note::QuorumRoleChanged& n) const {
    if (n.role != note::QuorumRole::kProspective) return "";
    if (n.leader.value() < 0) {
      return fmt::format(": it knew of no leader for {} or up to twice as long",
                         labels.timeout("controller.quorum.election.timeout.ms"));
    }
    return fmt::format(": it did not hear from {} for {}", by(n.leader),
                       labels.timeout("controller.quorum.fetch.timeout.ms"));
  }
  std::string operator()(const note::VotePersisted& n) const {
    return fmt::format("votes for {} in quorum epoch {}", by(n.candidate), n.epoch.value());
  }
  std::string operator()(const note::VoteRefused& n) const {
    return fmt::format("refuses {} its vote for quorum epoch {}", by(n.candidate), n.epoch.value());
  }
  std::string operator()(const note::SnapshotWritten& n) const {
    return fmt::format("wrote a snapshot of the metadata below {}", n.end.value());
  }
  std::string operator()(const note::SnapshotLoaded& n) const {
    return fmt::format("loaded a snapshot of the metadata below {}", n.end.value());
  }

  // ---- the controller
  std::string operator()(const note::ControllerActive& n) const {
    return fmt::format("is the active controller of epoch {}", n.epoch.value());
  }
  std::string operator()(const note::TopicCreated& n) const {
    return fmt::format("topic {} created with {}", labels.topic(n.topic),
                       counted(n.partitions, "partition"));
  }
  std::string operator()(const note::TopicDeleted& n) const {
    return fmt::format("topic {} deleted", labels.topic(n.topic));
  }
  std::string operator()(const note::ReplicaPlaced& n) const {
    return fmt::format("replica {} of {} of {} on {}", std::int64_t{n.position} + 1, n.count,
                       of(n.partition), by(n.node));
  }
  std::string operator()(const note::PartitionCommitted& n) const {
    static constexpr std::array<std::string_view, 8> kHow = {"",
                                                             "",
                                                             ", elected from the ISR",
                                                             ", the preferred replica",
                                                             ", elected from the ELR",
                                                             ", the last known leader",
                                                             ", an unclean election",
                                                             ""};
    const std::string leader =
        n.leader.value() < 0 ? std::string("no leader") : "leader " + labels.brief_of(n.leader);
    return fmt::format("{}: {}, epoch {}, {} in sync{}", of(n.partition), leader,
                       n.leader_epoch.value(), std::popcount(n.isr.value()),
                       pick(kHow, n.election));
  }
  std::string operator()(const note::BrokerRegistered& n) const {
    // Seen from outside it has no number.
    if (n.epoch.value() < 0) return fmt::format("{} is registered", by(n.broker));
    return fmt::format("{} registered, broker epoch {}", by(n.broker), n.epoch.value());
  }
  std::string operator()(const note::BrokerFenced& n) const {
    return fmt::format("{} is fenced", by(n.broker));
  }
  std::string operator()(const note::SessionExpired& n) const {
    return fmt::format("{} sent no heartbeat within its session timeout ({})", by(n.broker),
                       labels.timeout("broker.session.timeout.ms"));
  }
  std::string operator()(const note::BrokerUnfenced& n) const {
    return fmt::format("{} is unfenced", by(n.broker));
  }
  std::string operator()(const note::BrokerInControlledShutdown& n) const {
    return fmt::format("{} is in controlled shutdown", by(n.broker));
  }
  std::string operator()(const note::ShutdownGranted& n) const {
    return fmt::format("{} may stop", by(n.broker));
  }
  std::string operator()(const note::ReassignmentCompleted& n) const {
    return fmt::format("reassignment of {} completed", of(n.partition));
  }
  std::string operator()(const note::AlterPartitionAnswered& n) const {
    return fmt::format("ISR change of {} that {} asked for: {}", of(n.partition), by(n.broker),
                       n.error == 0 ? std::string("accepted") : error_text(n.error));
  }

  // ---- clients
  std::string operator()(const note::ProducerIdAssigned& n) const {
    return fmt::format("is producer {} of epoch {}", n.id.value(), n.epoch.value());
  }
  std::string operator()(const note::BatchSent& n) const {
    return fmt::format("sends {} to {}{}", counted(n.records, "record"), of(n.partition),
                       n.attempt > 1 ? fmt::format(", attempt {}", n.attempt) : "");
  }
  std::string operator()(const note::BatchSplit& n) const {
    return fmt::format("splits {} off a batch that is too large for {}",
                       counted(n.records, "record"), of(n.partition));
  }
  std::string operator()(const note::BatchAcked& n) const {
    const std::string where = n.base.value() < 0
                                  ? counted(n.records, "record") + " of " + of(n.partition)
                                  : fmt::format("[{}, {}) of {}", n.base.value(),
                                                static_cast<std::uint64_t>(n.base.value()) +
                                                    static_cast<std::uint64_t>(n.records),
                                                of(n.partition));
    return fmt::format("got the ack for {}", where);
  }
  std::string operator()(const note::BatchFailed& n) const {
    // With as many attempts as one likes only the time can run out.
    const bool timed_out =
        n.error == static_cast<std::int16_t>(protocol::ErrorCode::kRequestTimedOut) &&
        labels.setting("retries") == "2147483647";
    return fmt::format("gave up {} for {}: {}{}", counted(n.records, "record"), of(n.partition),
                       error_text(n.error),
                       timed_out ? " (" + labels.timeout("delivery.timeout.ms") + ")" : "");
  }
  std::string operator()(const note::Delivered& n) const {
    return fmt::format("read {} of {}", range(n.base, n.next), of(n.partition));
  }
  std::string operator()(const note::PositionReset& n) const {
    static constexpr std::array<std::string_view, 4> kWhy = {
        "out of range", "the log was truncated", "it had none", "seek"};
    return fmt::format("position in {} from {} to {}: {}", of(n.partition), n.from.value(),
                       n.to.value(), pick(kWhy, n.cause));
  }
  std::string operator()(const note::TruncationDetected& n) const {
    return fmt::format("its position {} in {} was truncated; the log ends at {}",
                       n.position.value(), of(n.partition), n.end.value());
  }

  // ---- groups
  [[nodiscard]] std::string group(GroupRef ref) const { return "group " + labels.group(ref); }
  [[nodiscard]] std::string member(MemberRef ref) const { return "member " + labels.member(ref); }
  std::string operator()(const note::GroupCoordinatorLoaded& n) const {
    return fmt::format("coordinates the groups of {}: {}, {}", of(n.partition),
                       counted(n.groups, "group"), counted(n.offsets, "offset"));
  }
  std::string operator()(const note::GroupCoordinatorUnloaded& n) const {
    return fmt::format("no longer coordinates the groups of {}", of(n.partition));
  }
  std::string operator()(const note::GroupStateChanged& n) const {
    return fmt::format("{} {}, generation {}, {}", group(n.group), viz::words_of(n.state),
                       told(n.generation), counted(n.members, "member"));
  }
  std::string operator()(const note::RebalanceStarted& n) const {
    return fmt::format("{} rebalances: {}{}{}", group(n.group),
                       n.member.value() == 0 ? "" : member(n.member) + " ", viz::words_of(n.reason),
                       timer_of(n.group, n.reason));
  }
  // Which setting ended the wait for a member; empty where none did.
  [[nodiscard]] std::string timer_of(GroupRef of_group, note::RebalanceReason reason) const {
    if (reason == note::RebalanceReason::kSessionExpired) {
      // With the newer protocol the coordinator says how long a session is.
      const bool newer = labels.members_of(of_group).newer_protocol;
      return fmt::format(" ({})", labels.timeout(newer ? "group.consumer.session.timeout.ms"
                                                       : "session.timeout.ms"));
    }
    if (reason == note::RebalanceReason::kNoSyncInTime) {
      return fmt::format(" ({})", labels.timeout("max.poll.interval.ms"));
    }
    return "";
  }
  std::string operator()(const note::RebalanceCompleted& n) const {
    return fmt::format(
        "{} has rebalanced in {}, generation {}, {}{}", group(n.group), to_string(n.took),
        told(n.generation), counted(n.members, "member"),
        n.slowest.value() == 0
            ? ""
            : fmt::format("; all waited {} for {}", to_string(n.waited), member(n.slowest)));
  }
  std::string operator()(const note::OffsetCommitted& n) const {
    return fmt::format("wrote offset {} of {} for {}", n.offset.value(), of(n.partition),
                       group(n.group));
  }
  std::string operator()(const note::OffsetForgotten& n) const {
    static constexpr std::array<std::string_view, 3> kWhy = {"expired", "deleted",
                                                             "the topic was deleted"};
    return fmt::format("removed the offset of {} for {}: {}", of(n.partition), group(n.group),
                       pick(kWhy, n.cause));
  }
  std::string operator()(const note::MemberJoined& n) const {
    return fmt::format("is a member of {} in generation {}", group(n.group), told(n.generation));
  }
  std::string operator()(const note::PartitionAssigned& n) const {
    return fmt::format("got {} from {} in generation {}", of(n.partition), group(n.group),
                       told(n.generation));
  }
  std::string operator()(const note::PartitionRevoked& n) const {
    static constexpr std::array<std::string_view, 3> kWhy = {"revoked", "lost", "it closes"};
    return fmt::format("gave up {} of {}: {}", of(n.partition), group(n.group),
                       pick(kWhy, n.cause));
  }
  std::string operator()(const note::CommitAcked& n) const {
    return fmt::format("got the ack for the commit of offset {} of {} for {}", n.offset.value(),
                       of(n.partition), group(n.group));
  }
  std::string operator()(const note::PositionFromCommit& n) const {
    if (n.offset.value() < 0) {
      return fmt::format("{} has committed no offset of {}", group(n.group), of(n.partition));
    }
    return fmt::format("reads {} from {} on, as {} committed", of(n.partition), n.offset.value(),
                       group(n.group));
  }

  // ---- transactions
  std::string operator()(const note::TransactionCoordinatorLoaded& n) const {
    return fmt::format("coordinates the transactions of {}: {}", of(n.partition),
                       counted(n.transactional_ids, "transactional id"));
  }
  std::string operator()(const note::TransactionCoordinatorUnloaded& n) const {
    return fmt::format("no longer coordinates the transactions of {}", of(n.partition));
  }
  std::string operator()(const note::TransactionTopicRefused& n) const {
    return fmt::format("was refused the topic __transaction_state: {}", error_text(n.error));
  }
  std::string operator()(const note::TransactionChanged& n) const {
    static constexpr std::array<std::string_view, 8> kStates = {
        "has no transaction",   "has an open transaction",
        "is decided to commit", "is decided to abort",
        "has committed",        "has aborted",
        "has expired",          "is fenced"};
    static constexpr std::array<std::string_view, 5> kWhy = {
        "", ": it took longer than its timeout", ": another producer has its transactional id",
        ": it was idle", ""};
    return fmt::format("{} {}{}", writer(n.producer, n.epoch), pick(kStates, n.state),
                       pick(kWhy, n.cause));
  }
  std::string operator()(const note::TransactionJoined& n) const {
    return fmt::format("{} is in the transaction of {}", of(n.partition),
                       writer(n.producer, n.epoch));
  }
  std::string operator()(const note::TransactionBegan& n) const {
    return fmt::format("{} begins a transaction in {} at {}", writer(n.producer, n.epoch),
                       of(n.partition), n.first.value());
  }
  std::string operator()(const note::TransactionEnded& n) const {
    return fmt::format("{} {} in {} at {}", writer(n.producer, n.epoch), ended(n.outcome),
                       of(n.partition), n.marker.value());
  }
  std::string operator()(const note::UnstableFrom& n) const {
    if (n.first < Offset(0)) return fmt::format("no transaction is open in {}", of(n.partition));
    return fmt::format("LSO of {} held at {} by {}", of(n.partition), n.first.value(),
                       n.producer.value() < 0 ? "a transaction" : labels.producer(n.producer));
  }
  std::string operator()(const note::TransactionAnswered& n) const {
    return fmt::format("{} {}", writer(n.producer, n.epoch), ended(n.outcome));
  }
  [[nodiscard]] std::string writer(ProducerId id, ProducerEpoch epoch) const {
    return fmt::format("{} (epoch {})", labels.producer(id), epoch.value());
  }
  [[nodiscard]] static std::string_view ended(note::TransactionOutcome outcome) {
    static constexpr std::array<std::string_view, 4> kHow = {
        "aborted", "committed", "was fenced", "does not know how its transaction ended"};
    return pick(kHow, outcome);
  }

  // ---- the host
  std::string operator()(const note::ProcessStarted& n) const {
    return n.incarnation.value() <= 1
               ? std::string("started")
               : fmt::format("restarted, incarnation {}", n.incarnation.value());
  }
  std::string operator()(const note::ProcessEnded& n) const {
    static constexpr std::array<std::string_view, 6> kHow = {
        "shut down gracefully", "crashed",        "lost power", "exited with an error",
        "failed an assertion",  "does not answer"};
    return std::string(pick(kHow, n.cause));
  }
  std::string operator()(const note::BytesLost& n) const {
    return fmt::format("lost {} of {} that were not on disk yet", counted(n.bytes, "byte"),
                       counted(n.files, "file"));
  }
  std::string operator()(const note::DiskWiped& n) const {
    return fmt::format("its disk was wiped: {}", counted(n.bytes, "byte"));
  }
  std::string operator()(const note::FaultBegan& n) const {
    return fmt::format("fault {}", fault_kind_text(n.kind));
  }
  std::string operator()(const note::FaultEnded& n) const {
    return fmt::format("fault {} is over", fault_kind_text(n.kind));
  }
  std::string operator()(const note::FaultSide& n) const {
    static constexpr std::array<std::string_view, 3> kSides = {"from here", "to here", "here"};
    return fmt::format("links {}{}", pick(kSides, n.side), n.one_way ? ", one way" : "");
  }
  std::string operator()(const note::ClockChanged& n) const {
    return fmt::format("its wall clock is off by {} and drifts by {} ppm", to_string(n.offset),
                       n.drift_ppm);
  }
};

std::string input_words(const trace::Event& event, const Labels& labels) {
  using trace::InputKind;
  const trace::InputRecord& input = event.input;
  switch (input.kind) {
    case InputKind::kReceived: {
      const bool request = input.direction == Message::Direction::kRequest;
      const std::string from = input.sent == 0 ? "" : " from " + labels.brief(input.sender);
      return fmt::format("{} {} {}{}", api_text(input.api_key), request ? "request" : "response",
                         input.correlation, from);
    }
    case InputKind::kAccepted:
      return fmt::format("accepted connection {}", input.number);
    case InputKind::kConnected:
      return fmt::format("connection {} is open", input.number);
    case InputKind::kConnectFailed:
      return fmt::format("connection {} failed", input.number);
    case InputKind::kDisconnected:
      return fmt::format("connection {} is closed", input.number);
    case InputKind::kIoDone: {
      static constexpr std::array<std::string_view, 5> kStatus = {"", ": not found", ": full",
                                                                  ": failed", ": failed"};
      return fmt::format("file operation {} done{}", input.number, pick(kStatus, input.status));
    }
    case InputKind::kStarted:
      return "begins";
    case InputKind::kShutdownRequested:
      return "is asked to stop";
    case InputKind::kCommand:
      return fmt::format("command {} of its application", input.number);
    case InputKind::kWake:
      return "timer";
    case InputKind::kHost:
      return "";
  }
  return "";
}

}  // namespace

std::string words_of(const Note& note, const Labels& labels) {
  std::string words = labels.zookeeper_mode() ? zookeeper_mode_words(note, labels) : "";
  return words.empty() ? visit_note(NoteWords{labels}, note) : words;
}

std::string input_of(const trace::Event& event, const Labels& labels) {
  return input_words(event, labels);
}

std::vector<std::string> notes_of(const trace::Event& event, const Labels& labels) {
  std::vector<const Note*> notes;
  for (const Note& note : event.notes) notes.push_back(&note);
  std::stable_sort(notes.begin(), notes.end(),
                   [](const Note* a, const Note* b) { return kind_of(*a) < kind_of(*b); });
  // A fenced broker is why partitions change: it is told after the first of them.
  const auto fence = std::find_if(notes.begin(), notes.end(), [](const Note* note) {
    return kind_of(*note) == EventKind::kFence || kind_of(*note) == EventKind::kUnfence;
  });
  if (fence != notes.end() && fence != notes.begin()) {
    std::rotate(std::next(notes.begin()), fence, std::next(fence));
  }
  std::vector<std::string> out;
  for (const Note* note : notes) out.push_back(words_of(*note, labels));
  return out;
}

std::string line_of(const std::vector<std::string>& notes) {
  if (notes.size() < 2) return notes.empty() ? std::string() : notes.front();
  return fmt::format("{}; and {} more: {}{}", notes[0], notes.size() - 1, notes[1],
                     notes.size() > 2 ? "; ..." : "");
}

std::string line_of(const trace::Event& event, const Labels& labels) {
  return event.notes.empty() ? input_words(event, labels) : line_of(notes_of(event, labels));
}

}  // namespace logarium::viz
