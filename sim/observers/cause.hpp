#pragma once
// Cause: why a client waits, as a value with its subjects. There is no default cause: what was not
// observed is kUnknown.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/ids.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/world/types.hpp"

namespace logarium::run {

enum class Why : std::uint8_t {
  kUnknown,
  kBusy,
  kNotRunning,
  kFirstRebalance,
  kLeaderDown,
  kLeaderPaused,
  kAllDown,
  kNoLeader,
  kNoMajority,
  kNoController,
  kNoCoordinator,
  kUnderMinIsr,
  kLeaderNotReady,
  kFollower,
  kFormerLeader,
  kLaggingReplica,
  kSlowDisk,
  kSlowProcess,
  kPartitioned,
  kSilentBroker,
  kDeadConnection,
  kRetransmission,
  kSlowNetwork,
  kConnecting,
  kThrottled,
  kReconnectBackoff,
  kRetryBackoff,
  kRefused,
  kOutOfSequence,
  kNoMetadata,
  kNoProducerId,
  kLinger,
  kFetchWait,
  kNoFetch,  // with a node: although it has its connection to that leader
  kNoPosition,
  kPausedClient,
  kClientDown,
  kRebalance,
  kInitialDelay,
  kAssignmentInterval,
  kAssignmentAhead,
  kSlowMember,
  kMemberDied,
  kMemberHangs,
  kMemberStopped,
  kUnassigned,
  kNoOwner,
  kOpenTransaction,
  kPendingOffsets,
  kTransactionTimeout,
  kFenced,
  kUnverified,
  kLatePolls,
  kExpiredCertificate,
  kSlowHandshake,
  kUnauthenticated,
  kDenied,
  kNoEnsemble,
  kControllerFailover,
  kDropped,
  kReplicaFetchWait,
  kOldAddresses,
  kMetadataLost,
  kBufferFull,
  kCatchingUp,
  kReplicationThrottle,
  kLeaderCutOff,
  kThrottledOutOfIsr,
  kNextCommit,
  kLossyFollower,
  kRoundTrips,
  kBandwidth,
  kSendBuffer,
  kNoIdBlock,
  kNotResumed,
  kFetchesRefused,
  kFetchesDropped,
  kFetchSize,
  kSkippedAssignment,
  kRequestSize,
  kBufferSize,
  kReplicaFetchSize,
  kPollSize,
  kOwnWrites,
  kStaleConnect,
  kQueuedRequests,
  kFollowerCutOff,
  kFollowerRetransmission,
  kFollowerCutOffThenTcp,
  kMarkersRefused,
  kMarkersDropped,
  kMarkersCutOff,
  kMarkersDelayed,
  kStaleIsr,
  kLeaderCannotFetch,
  kQuorumSplit,
  kEnsembleCutOff,
  kUnusedMemberId,
  kStaleMetadata,
  kMetadataFails,
  kMirrorStarting,
  kFlush,
  kCorruptBatch,
  kSparseBatches,
  kTcpWindow,
  kCrashLoop,
  kRestartLoop,
  kRestoring,
  kStoppedPolling,
  kRestartedReplica,
  kCannotRejoin,
  kConnectsTimeOut,
  kRequestsTimeOut,
  kMissedMarker,
  kThrottledFollower,
  kLateHighWatermark,
  kFormerController,
};

struct WhyRow {
  enum class Time : std::uint8_t {
    kNoWait,  // the reader would not have taken the record anyway
    kAdds,    // it begins when what came before it ends
    kHides,   // it ends at its own time, so shortening what came before it gains nothing
  };
  Why why;
  std::string_view name;      // in JSON
  std::string_view sentence;  // with {node}, {peer} and {error}
  Time time;
  std::string_view root = {};  // what lies behind it, if the cause has a {peer}
};
[[nodiscard]] const WhyRow& row_of(Why why);

// A client waits for a batch or a fetch to fill, as its config asks.
[[nodiscard]] inline bool is_batching(Why why) {
  return why == Why::kLinger || why == Why::kFetchWait;
}

[[nodiscard]] inline bool is_leader_away(Why why) {
  return why == Why::kLeaderDown || why == Why::kLeaderPaused || why == Why::kAllDown;
}

[[nodiscard]] inline bool waits_for_follower(Why why) {
  return row_of(why).name == row_of(Why::kFollower).name;
}

[[nodiscard]] inline bool is_under_min_isr(Why why) {
  return why == Why::kUnderMinIsr || why == Why::kRestartedReplica;
}

[[nodiscard]] inline bool lacks_replicas(Why why) {
  return is_under_min_isr(why) || why == Why::kThrottledOutOfIsr || why == Why::kCorruptBatch ||
         why == Why::kCannotRejoin || waits_for_follower(why);
}

// Whether it is one of Kafka's authorization errors.
[[nodiscard]] bool is_denial(protocol::ErrorCode error);

// A setting that decides how long a cause lasts, and a value that would change that.
struct Advice {
  enum class Scope : std::uint8_t { kBroker, kTopic, kClient, kGroup };
  std::string_view setting = {};  // empty: there is none
  Scope scope = Scope::kBroker;
  std::int64_t value = 0, other = 0;
  std::string_view bound = {};    // a broker setting that must be lowered along with it
  std::string_view partner = {};  // a broker setting that must be raised along with it
  std::int64_t partner_value = 0;
  std::int64_t bound_divisor = 1;       // the bound must be at most the value divided by this
  bool within_request_timeout = false;  // that setting limits the cause, although it is not named

  bool operator==(const Advice&) const = default;
};
// A value of the setting as a config has it.
[[nodiscard]] std::string value_text(const Advice& advice, std::int64_t value);
// A sixth of a timeout, but at least `least`; twice the timeout when it is no longer than that.
[[nodiscard]] Advice shorter(std::string_view setting, Advice::Scope scope, std::int64_t value_ms,
                             std::int64_t least_ms);

struct Cause {
  // What the client was doing.
  enum class Step : std::uint8_t { kRecords, kJoin, kCommit, kTransaction };

  Why why = Why::kUnknown;
  std::optional<world::NodeIndex> node = {};
  Advice advice = {};
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
  std::optional<PartitionRef> via = {};  // the partition in trouble, if it is another one
  Step step = Step::kRecords;
  bool recovering = false;  // the missing replicas run again, so it follows from what came before
  std::optional<world::NodeIndex> peer = {};  // the other end of a link, or see WhyRow::root
  std::string_view detail = {};  // a literal that ends the text: the limit behind the cause
  // With kUnknown: the awaited request to this distant broker, or its response, is under way.
  // That is the cause unless a caller finds a limit of throughput.
  std::optional<world::NodeIndex> in_transit = {};
  // A missing controller or coordinator is no cause of a wait that is too short for it to act.
  struct Underlying {
    Why why = Why::kUnknown;
    std::optional<world::NodeIndex> node = {};
    Duration below = {};     // it is the cause of a wait that is shorter than this
    bool of_member = false;  // so `via` and `step` do not apply to it
    bool operator==(const Underlying&) const = default;
  };
  Underlying underlying = {};
  // A literal about the session of `node`. Unlike `detail` it makes no other cause: a wait has that
  // of the last look.
  std::string_view session = {};
  std::string_view effect = {};  // a literal: how a cause elsewhere holds this party up

  bool operator==(const Cause&) const = default;
};

// Whether the client itself could say no more than that its request has not succeeded.
[[nodiscard]] inline bool is_vague(const Cause& cause) {
  return cause.why == Why::kUnknown || cause.why == Why::kRefused;
}

}  // namespace logarium::run
