#include "sim/observers/cause.hpp"

#include <algorithm>
#include <iterator>

#include "engine/base/ensure.hpp"

namespace logarium::run {
namespace {

constexpr auto kNoWait = WhyRow::Time::kNoWait;
constexpr auto kAdds = WhyRow::Time::kAdds;
constexpr auto kHides = WhyRow::Time::kHides;
constexpr auto kSlowController = "the controller, {peer}, has a slow link to ZooKeeper";
constexpr auto kStaleBroker =
    "{peer} has stale metadata, because a network partition separates it from {metadata}";

constexpr WhyRow kWhyRows[] = {
    {Why::kUnknown, "unknown", "cause unknown", kHides},
    {Why::kBusy, "busy", "the application is processing other records", kNoWait},
    {Why::kNotRunning, "not running", "no consumer is running", kNoWait},
    {Why::kFirstRebalance, "first rebalance", "the group's first rebalance is delayed", kNoWait},
    {Why::kLeaderDown, "leader down", "leader {node} is down and not replaced yet", kHides,
     kSlowController},
    {Why::kLeaderPaused, "leader down", "leader {node} is paused and not replaced yet", kHides,
     kSlowController},
    {Why::kAllDown, "leader down", "all replicas are down, and no controller is active", kHides},
    {Why::kNoLeader, "no leader", "no replica may become leader", kHides},
    {Why::kNoMajority, "quorum without majority",
     "the controller quorum has no majority to replace {node}", kHides},
    {Why::kNoController, "no active controller", "there is no active controller to replace {node}",
     kHides,
     "links between the controllers are slow or cut, and {peer} needs a slow one for a majority"},
    {Why::kNoCoordinator, "no coordinator", "there is no coordinator", kHides},
    {Why::kUnderMinIsr, "under min ISR", "too few replicas are in sync", kHides,
     "{peer} runs, but its heartbeats to {sessions} fail"},
    {Why::kRestartedReplica, "under min ISR",
     "too few replicas are in sync; {node} has restarted and waits for its old session to expire",
     kHides},
    {Why::kCannotRejoin, "no active controller",
     "too few replicas are in sync, and {node} cannot rejoin the ISR without an active controller",
     kHides},
    {Why::kLeaderNotReady, "leader not ready", "{node} does not know yet that it leads", kHides},
    {Why::kFollower, "followers do not answer", "the leader waits for follower {node}", kHides},
    {Why::kFormerLeader, "former leader", "the client still asks {node}, which no longer leads",
     kHides, kStaleBroker},
    {Why::kLaggingReplica, "lagging replica", "the client fetches from {node}, which lags", kHides},
    {Why::kSlowDisk, "slow disk", "the disk of {node} is slow", kHides},
    {Why::kFlush, "slow disk", "appends wait for the syncs that flush.messages asks for", kHides},
    {Why::kSlowProcess, "slow process", "{node} is slow", kHides},
    {Why::kPartitioned, "leader not reached",
     "a network partition separates the client from {node}", kHides},
    {Why::kSilentBroker, "no response",
     "the client waits for {node}, which is paused or has no power", kHides},
    {Why::kDeadConnection, "dead connection", "a request to {node} or its response was lost",
     kHides},
    {Why::kRetransmission, "TCP retransmission", "TCP waits to retransmit on the link to {node}",
     kHides},
    {Why::kSlowNetwork, "slow network", "the link to {node} is slow", kHides},
    {Why::kConnecting, "connecting", "the attempt to connect to {node} has no answer yet", kHides},
    {Why::kThrottled, "throttled by a quota", "the client is throttled by a quota", kHides},
    {Why::kReconnectBackoff, "reconnect backoff",
     "the client backs off before it connects to {node}", kAdds},
    {Why::kRetryBackoff, "retry backoff", "the client backs off after {error}", kAdds},
    {Why::kRefused, "error response", "requests fail with {error}", kHides, kStaleBroker},
    {Why::kOutOfSequence, "out of sequence",
     "{node} refuses the producer's oldest batch with {error}", kHides},
    {Why::kNoMetadata, "no metadata", "the client has not learned which broker to ask", kAdds},
    {Why::kMirrorStarting, "mirror starting",
     "the mirror is starting, and waits for its topics or its target cluster", kAdds},
    {Why::kNoProducerId, "no producer id", "the producer waits for its producer id", kAdds},
    {Why::kLinger, "linger", "the producer waits for its batch to fill", kAdds},
    {Why::kFetchWait, "fetch wait", "{node} holds the client's fetch until it has enough data",
     kAdds},
    {Why::kNoFetch, "no fetch", "the client sends no fetch", kAdds},
    {Why::kNoPosition, "no position", "{node} has no valid offset, and auto.offset.reset=none",
     kHides},
    {Why::kPausedClient, "client paused", "{node} is paused", kHides},
    {Why::kClientDown, "client down", "{node} is down", kHides},
    {Why::kRestoring, "restoring", "{node} reads its balances from the log", kAdds},
    {Why::kCrashLoop, "client down", "{node} keeps crashing before it commits", kHides},
    {Why::kRestartLoop, "client down", "{node} keeps being stopped before it commits", kHides},
    {Why::kRebalance, "group rebalancing", "the group is rebalancing", kAdds},
    {Why::kInitialDelay, "group rebalancing",
     "the group was empty, so its rebalance waits for more members", kAdds},
    {Why::kAssignmentInterval, "group rebalancing", "the coordinator delays the next assignment",
     kAdds},
    {Why::kAssignmentAhead, "group rebalancing",
     "the next assignment waits because the clock of {node} is behind the last one's timestamp",
     kAdds},
    {Why::kSlowMember, "group rebalancing", "the rebalance waits until {node} polls again", kHides},
    {Why::kMemberDied, "member died", "{node} is gone, and no member has taken over", kHides},
    {Why::kMemberHangs, "member hangs", "{node} is paused, and no member has taken over", kHides},
    {Why::kMemberStopped, "member stopped", "{node} has stopped", kHides},
    {Why::kLatePolls, "late polls",
     "members poll too late and lose their partitions before they commit", kHides},
    {Why::kUnassigned, "partition not assigned", "the group has not noticed the partition yet",
     kHides},
    {Why::kSkippedAssignment, "partition not assigned",
     "the partition was added while {node}, the static group leader, was down, and its return "
     "started no rebalance (KIP-814)",
     kHides},
    {Why::kNoOwner, "partition not assigned",
     "the group is stable, but no member owns the partition", kAdds},
    {Why::kOpenTransaction, "behind an open transaction",
     "an open transaction of {node} holds the last stable offset", kHides},
    {Why::kPendingOffsets, "pending offsets",
     "an open transaction of {node} has pending offsets for the group", kHides},
    {Why::kMissedMarker, "missed marker",
     "a transaction stays open on {node}, because compaction removed its marker before {node} had "
     "copied it",
     kHides},
    {Why::kTransactionTimeout, "transaction timed out",
     "the coordinator aborts transactions that take too long", kHides},
    {Why::kFenced, "fenced", "another producer has taken the transactional id", kHides},
    {Why::kUnverified, "transaction not verified",
     "{node} waits for the transaction coordinator to verify the partition", kHides},
    {Why::kExpiredCertificate, "expired certificate", "the certificate of {node} has expired",
     kHides},
    {Why::kSlowHandshake, "slow handshake", "the TLS handshake with {node} is slow", kHides},
    {Why::kUnauthenticated, "authentication failed", "{node} rejects the client's credentials",
     kHides},
    {Why::kDenied, "not authorized", "the ACLs deny the client's requests with {error}", kHides},
    {Why::kNoEnsemble, "ZooKeeper without leader",
     "ZooKeeper has no leader, so {node} cannot be replaced", kHides},
    {Why::kControllerFailover, "controller failover",
     "the new controller {node} is loading the cluster's state from ZooKeeper", kAdds},
    {Why::kDropped, "messages dropped",
     "requests to {node} or their responses are dropped again and again", kHides},
    {Why::kReplicaFetchWait, "replica fetch wait",
     "the leader holds the fetch of follower {node} until it has enough data", kAdds},
    {Why::kLateHighWatermark, "replica fetch wait",
     "the client fetches from {node}, which learns the high watermark when its own fetch ends",
     kAdds},
    {Why::kOldAddresses, "old addresses",
     "the client tries addresses that the brokers no longer have", kHides},
    {Why::kMetadataLost, "metadata lost", "the topic was lost with the cluster's metadata", kHides},
    {Why::kBufferFull, "buffer full", "records for other partitions fill the producer's buffer",
     kHides},
    {Why::kSparseBatches, "buffer full",
     "each batch reserves its full size, so mostly empty batches use up buffer.memory", kAdds},
    {Why::kCatchingUp, "follower catching up",
     "the leader waits for {node}, which left the ISR recently and is catching up", kHides},
    {Why::kReplicationThrottle, "replication throttle",
     "the leader waits for {node}, which left the ISR recently and is throttled", kHides},
    {Why::kThrottledFollower, "replication throttle",
     "the leader waits for follower {node}, which a replication throttle keeps from fetching",
     kHides},
    {Why::kLeaderCutOff, "leader not ready",
     "{node} does not know yet that it leads: its link to the controller is slow or cut", kHides},
    {Why::kThrottledOutOfIsr, "replication throttle",
     "too few replicas are in sync, and a replication throttle keeps {node} from catching up",
     kHides},
    {Why::kNextCommit, "next commit", "the consumer waits for its next commit after {error}",
     kAdds},
    {Why::kLossyFollower, "followers do not answer",
     "the leader waits for follower {node}, and the link between them loses packets", kHides},
    {Why::kFollowerCutOff, "followers do not answer",
     "the leader waits for follower {node}, and a network partition separates them", kHides},
    {Why::kFollowerRetransmission, "followers do not answer",
     "the leader waits for follower {node}, and TCP waits to retransmit between them", kHides},
    {Why::kFollowerCutOffThenTcp, "followers do not answer",
     "the leader waits for follower {node} during a network partition between them, and then until "
     "TCP retransmits",
     kHides},
    {Why::kQueuedRequests, "round trips",
     "{node} writes and replicates one request of a connection at a time, and the others queue",
     kAdds},
    {Why::kRoundTrips, "round trips",
     "{node} takes one batch of the partition per request, and the producer has more", kAdds},
    {Why::kBandwidth, "slow network", "the link to {node} is at its bandwidth limit", kHides},
    {Why::kTcpWindow, "slow network",
     "the link to {node} is slow, and carries one socket buffer per round trip", kHides},
    {Why::kFetchSize, "round trips",
     "{node} answers one fetch per round trip, and has more records", kAdds},
    {Why::kRequestSize, "round trips",
     "requests to {node} are full, and the producer has batches of more partitions", kAdds},
    {Why::kBufferSize, "round trips",
     "the producer's whole buffer is in flight until {node} answers", kAdds},
    {Why::kReplicaFetchSize, "round trips",
     "follower {node} gets one fetch per round trip, and the leader has more records", kAdds},
    {Why::kOwnWrites, "waits for its commit",
     "the application waits for its outputs and its commit before it polls again", kAdds},
    {Why::kPollSize, "round trips",
     "polls are full, and the application waits for a commit after each", kAdds},
    {Why::kStaleConnect, "no response",
     "the client keeps connecting to {node}, which does not answer and is not the leader, and "
     "meanwhile asks no other broker for metadata",
     kHides},
    {Why::kSendBuffer, "round trips",
     "one send buffer reaches {node} per round trip, and the producer has more", kAdds},
    {Why::kFetchesRefused, "followers do not answer",
     "leader {node} answers the fetches of follower {peer} with {error}", kHides},
    {Why::kFetchesDropped, "followers do not answer",
     "the fetches of follower {peer} from leader {node}, or their responses, are dropped again and "
     "again",
     kHides},
    {Why::kCorruptBatch, "corrupt batch",
     "follower {peer} cannot copy a corrupt batch in the log of leader {node}", kHides},
    {Why::kMarkersRefused, "markers not written",
     "{node} answers the transaction markers of coordinator {peer} with {error}", kHides},
    {Why::kMarkersDropped, "markers not written",
     "the transaction markers from coordinator {peer} to {node}, or their responses, are "
     "dropped",
     kHides},
    {Why::kMarkersCutOff, "markers not written",
     "the link from coordinator {peer} to {node} is cut, or has not recovered, so the transaction "
     "markers do not arrive",
     kHides},
    {Why::kMarkersDelayed, "markers not written",
     "the transaction markers from coordinator {peer} to {node}, or their responses, are delayed",
     kHides},
    {Why::kStaleIsr, "followers do not answer",
     "the leader waits for follower {node}, which has left the ISR: the controller's updates "
     "have not reached leader {peer}",
     kHides},
    {Why::kLeaderCannotFetch, "leader not ready",
     "{node} does not know yet that it leads: its fetches from the controller fail", kHides},
    {Why::kQuorumSplit, "no active controller",
     "a network partition between the controllers leaves no majority to replace {node}", kHides},
    {Why::kEnsembleCutOff, "no active controller",
     "a network partition separates all brokers from ZooKeeper's majority, so {node} cannot "
     "be replaced",
     kHides},
    {Why::kUnusedMemberId, "group rebalancing",
     "the rebalance waits for a member id that no consumer uses any more", kHides},
    {Why::kStaleMetadata, "no metadata",
     "the client gets its metadata from {node}, which has not learned of the new leader", kHides,
     kStaleBroker},
    {Why::kMetadataFails, "no metadata",
     "the client has not learned of the new leader, because its Metadata requests fail", kHides},
    {Why::kNotResumed, "reconnect backoff",
     "the client has lost its connection, and has not written to leader {node} since", kAdds},
    {Why::kNoIdBlock, "no producer id",
     "the producer waits for its producer id, and brokers get no new ids without an active "
     "controller",
     kHides},
    {Why::kFormerController, "no producer id",
     "the producer waits for its producer id, and its broker asks the former controller {node} "
     "until that request times out",
     kHides},
    {Why::kConnectsTimeOut, "timeout too short",
     "the client gives its attempts to connect up before they can succeed", kHides},
    {Why::kRequestsTimeOut, "timeout too short",
     "the client gives its requests up before they are answered", kHides},
    {Why::kStoppedPolling, "member hangs",
     "{node} has exceeded max.poll.interval.ms, and keeps its place until its session ends",
     kHides},
};

}  // namespace

const WhyRow& row_of(Why why) {
  const auto* row = std::find_if(std::begin(kWhyRows), std::end(kWhyRows),
                                 [why](const WhyRow& one) { return one.why == why; });
  ENSURE(row != std::end(kWhyRows));
  return *row;
}

bool is_denial(protocol::ErrorCode error) {
  using enum protocol::ErrorCode;
  return error == kTopicAuthorizationFailed || error == kGroupAuthorizationFailed ||
         error == kClusterAuthorizationFailed || error == kTransactionalIdAuthorizationFailed;
}

std::string value_text(const Advice& advice, std::int64_t value) {
  if (advice.setting.ends_with(".enable")) return value == 0 ? "false" : "true";
  return std::to_string(value);
}

Advice shorter(std::string_view setting, Advice::Scope scope, std::int64_t value_ms,
               std::int64_t least_ms) {
  const std::int64_t lower = std::max(value_ms / 6, least_ms);
  return {setting, scope, value_ms, lower < value_ms ? lower : 2 * value_ms};
}

}  // namespace logarium::run
