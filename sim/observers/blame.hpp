#pragma once
// Blame: why a client makes no progress at this moment. It asks the client what it waits for
// (client::Blocker), and follows the chain through the network, the broker and its followers until
// it finds something that is not in order.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/note_values.hpp"
#include "engine/client/blocker.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/config/client_config.hpp"
#include "engine/protocol/api_key.hpp"
#include "sim/history/history.hpp"
#include "sim/observers/cause.hpp"
#include "sim/observers/scene.hpp"

namespace logarium::client {
class ClientNode;
}

namespace logarium::controller {
class Sessions;
}

namespace logarium::workload {
class GroupConsumerApplication;
}

namespace logarium::run {

// A healthy disk or follower needs some milliseconds.
inline constexpr Duration kUnusual = milliseconds(200);
// A slowed process that handles an input sooner than this explains no wait.
inline constexpr Duration kSlowInput = milliseconds(10);
// A consumer or follower is behind if a record has waited longer for it.
inline constexpr Duration kBehind = milliseconds(600);

// What the wire shows of real clients.
class RealClients {
 public:
  virtual ~RealClients() = default;
  // Tells the history of the writes that are still waiting.
  virtual void look(history::History& history) = 0;
  [[nodiscard]] virtual client::Blocker write_blocker(NodeIndex client, PartitionRef ref) const = 0;
  [[nodiscard]] virtual client::Blocker read_blocker(NodeIndex client, PartitionRef ref) const = 0;
  [[nodiscard]] virtual client::Blocker commit_blocker(const history::Committer& who) const = 0;
  [[nodiscard]] virtual bool connected(NodeIndex client) const = 0;
  // Whether it has fetched the partition over a connection to its leader that is still open.
  [[nodiscard]] virtual bool could_fetch(NodeIndex client, PartitionRef ref) const = 0;
  // It has asked to join the group, and has no assignment yet.
  [[nodiscard]] virtual bool joining(NodeIndex client, const std::string& group) const = 0;
};

// What has happened earlier and is no longer to be seen in the cluster's state.
struct Clues {
  struct End {
    bool orderly = false;
    bool holds_place = false;  // its group waits for its session to end
    GroupRef group;
    MemberRef member;
    Instant at;
    std::optional<Properties> group_config;  // its group's own, by which its session runs
  };
  struct Producer {
    NodeIndex node;
    Incarnation incarnation;
    std::int64_t transaction_timeout_ms = 0;
  };
  std::map<NodeIndex, End> ends;  // of each client's last process
  struct Throttle {
    NodeIndex broker;
    Instant until{0};
    std::string_view quota = {};  // empty if it may be either of two
  };
  std::map<NodeIndex, std::map<ConnectionId, Throttle>> throttles;  // by client
  // A setback that has come twice in a row explains a wait until the third is overdue.
  struct Recurring {
    std::optional<Instant> last;
    Instant until{0};
    void happened(Instant now);
  };
  // The error that last refused a step before a client's first fetch, until that step succeeds.
  struct Refusal {
    protocol::ApiKey api{};
    protocol::ErrorCode error{};
    Recurring recurring = {};
    bool of_producer = false;  // a lookup of the transaction coordinator
  };
  std::map<NodeIndex, Refusal> refusals;
  // Each client's last response to InitProducerId, unless its broker lacked ids.
  std::map<NodeIndex, Instant> id_answers;
  struct RefusedCommits {
    Instant last;
    std::int64_t in_a_row = 0;
    protocol::ErrorCode error{};
    std::optional<NodeId> wrong_broker = {};  // it answered NOT_COORDINATOR
  };
  std::map<NodeIndex, RefusedCommits>
      refused_commits;  // of simulated consumers, until one succeeds
  // By client and broker: the connection whose login failed, until a later one succeeds.
  std::map<std::pair<NodeIndex, NodeIndex>, ConnectionId> unauthenticated;
  struct Answer {
    Instant at;
    protocol::ErrorCode error;
  };
  std::map<NodeIndex, Answer> denials;  // each client's last by the ACLs
  // The last request that a fault refused or, without an error, dropped.
  struct Failure {
    Instant at;
    protocol::ErrorCode error{};
    bool over = false;     // an ordinary response has come since
    Recurring drops = {};  // with the earlier ones of other APIs
  };
  using Failures = std::map<std::pair<NodeIndex, protocol::ApiKey>, Failure>;  // by server and API
  std::map<NodeIndex, Failures> failures;                                      // by sender
  [[nodiscard]] const Failures& failures_of(NodeIndex sender) const;
  // The error of such a failure, if it is recent and not over.
  [[nodiscard]] std::optional<protocol::ErrorCode> failure(NodeIndex sender, NodeIndex server,
                                                           protocol::ApiKey api, Instant now) const;
  // When a client last got an error from a fault.
  std::map<std::pair<NodeIndex, protocol::ErrorCode>, Instant> injected_errors;
  std::map<NodeIndex, Instant> full_disks;  // when each server last found no space
  std::map<ProducerId, Producer> producers;
  std::vector<NodeIndex> stalled;   // clients whose transaction has waited for more than kStall
  std::vector<NodeIndex> crashing;  // clients that keep crashing before they commit
  std::map<TransactionRef, note::TransactionCause> aborted_by;
  // When an unfinished transaction times out, or when it was decided.
  struct Due {
    Instant at;
    bool decided = false;
    Duration lead = {};  // of the coordinator's clock, when the transaction began
  };
  std::map<TransactionRef, Due> due;
  std::set<TransactionRef> aborted_early;  // their last timeout came from a clock that was ahead
  std::set<TransactionRef> expired_ids;    // until their next commit
  std::map<std::pair<NodeIndex, NodeIndex>, Instant>
      lost;  // the last message from one to the other
};

class Blame {
 public:
  // `real` is null outside a lab.
  Blame(const Scene& scene, const history::History& history, const Clues& clues,
        const RealClients* real)
      : scene_(scene), history_(history), clues_(clues), real_(real) {}

  [[nodiscard]] Cause of_write(history::WriterId writer, PartitionRef ref) const;
  // Unknown while it has a leader that runs.
  [[nodiscard]] Cause of_partition(PartitionRef ref) const;
  // Whether a simulated producer keeps new records waiting for memory.
  [[nodiscard]] bool is_full(NodeIndex producer) const;
  // What those for this partition wait for; unknown unless it is_full().
  [[nodiscard]] Cause of_buffer(NodeIndex producer, PartitionRef ref) const;
  [[nodiscard]] Cause of_read(history::ReaderId reader, PartitionRef ref) const;
  // Why records with acks=0 or 1 stay above the high watermark, whether it moves or not.
  [[nodiscard]] Cause of_replication(PartitionRef ref) const;
  // Why a simulated reader stays behind. `cause` is that of of_read().
  [[nodiscard]] Cause of_backlog(history::ReaderId reader, PartitionRef ref,
                                 const Cause& cause) const;
  [[nodiscard]] Cause of_commit(const history::Committer& who) const;
  [[nodiscard]] Cause of_transaction(NodeIndex producer) const;
  // The partitions of this id's unfinished transaction in which nothing can be committed.
  [[nodiscard]] std::vector<PartitionRef> blocking(const std::string& transactional_id) const;
  // Why that broker, or without one any, gets no block of producer ids. Empty if nothing is amiss.
  [[nodiscard]] std::optional<Cause> without_ids(std::optional<NodeIndex> broker) const;
  // What keeps happening to the client's requests, if `cause` is only its consequence.
  [[nodiscard]] Cause or_setback(NodeIndex client, Cause cause) const;

 private:
  using PartitionState = checkers::PartitionState;
  struct Request {
    NodeIndex client;
    client::Blocker blocker;
    const PartitionState* partition = nullptr;                   // whose leader it needs
    const ClientConfig* config = nullptr;                        // null for a real client
    bool replicated = false;                                     // the response waits for the ISR
    Message::Direction records = Message::Direction::kResponse;  // the message that has them
  };

  // blame_requests.cpp, blame.cpp and blame_followers.cpp: from a client to the brokers
  [[nodiscard]] Cause follow(const Request& request) const;
  [[nodiscard]] std::optional<Cause> unserved(const PartitionState& partition,
                                              bool replicated) const;
  [[nodiscard]] std::optional<Cause> without_controller(std::optional<NodeIndex> failed) const;
  [[nodiscard]] bool has_enough_without(const PartitionState& partition, NodeIndex leader,
                                        NodeIndex follower) const;
  [[nodiscard]] Duration latest_fencing(NodeIndex broker) const;
  [[nodiscard]] std::optional<Cause> not_removed(const PartitionState& partition, NodeIndex leader,
                                                 NodeIndex follower) const;
  [[nodiscard]] std::optional<Cause> not_replaced(const Request& request,
                                                  const PartitionState& partition,
                                                  const Cause& own) const;
  [[nodiscard]] std::optional<Cause> without_takeover(const history::Reader& reader,
                                                      NodeIndex owner, const Cause& own) const;
  [[nodiscard]] std::optional<Cause> without_coordinator(const history::Reader& reader) const;
  [[nodiscard]] std::optional<Cause> under_min_isr(const PartitionState& partition,
                                                   NodeIndex leader) const;
  // The replicas that wait for their old session to expire, in the order in which they will return.
  [[nodiscard]] std::vector<NodeIndex> restarted(const PartitionState& partition) const;
  [[nodiscard]] std::optional<Cause> awaits_restarted(const PartitionState& partition,
                                                      std::int64_t missing) const;
  [[nodiscard]] bool is_cut_from_quorum(NodeIndex broker) const;
  [[nodiscard]] std::optional<Cause> cannot_rejoin(const PartitionState& partition,
                                                   NodeIndex leader, std::int64_t missing) const;
  [[nodiscard]] std::optional<Cause> silent(NodeIndex client, NodeIndex broker) const;
  [[nodiscard]] std::optional<Cause> slow(NodeIndex server,
                                          const PartitionState* written = nullptr) const;
  [[nodiscard]] std::optional<Cause> slow_leader(const PartitionState& partition) const;
  [[nodiscard]] bool has_full_disk(NodeId broker) const;
  // Null unless a KRaft controller is active.
  [[nodiscard]] const controller::Sessions* sessions() const;
  [[nodiscard]] bool shrinks_first(const PartitionState& partition, NodeIndex leader,
                                   NodeIndex follower) const;
  [[nodiscard]] Cause leaderless(const PartitionState& partition, bool successor) const;
  // Adds that a fault keeps the leader from changing its ISR, if one does.
  [[nodiscard]] Cause with_frozen_isr(Cause cause, NodeIndex leader) const;
  [[nodiscard]] Cause of_lookup(const Request& request) const;
  [[nodiscard]] std::optional<Cause> absent_follower(const PartitionState& partition) const;
  [[nodiscard]] std::optional<Cause> unreplicated(const PartitionState& partition) const;
  [[nodiscard]] std::optional<NodeIndex> awaited_follower(const PartitionState* partition) const;
  [[nodiscard]] std::optional<Cause> failing_fetches(NodeIndex leader, NodeIndex follower) const;
  [[nodiscard]] Cause slow_link(NodeIndex leader, NodeIndex follower, PartitionRef ref) const;
  [[nodiscard]] Cause awaited(NodeIndex leader, NodeIndex follower, PartitionRef ref) const;
  [[nodiscard]] std::optional<Cause> flushing(NodeIndex broker, PartitionRef ref) const;
  [[nodiscard]] bool can_shrink(const PartitionState& partition, NodeIndex leader,
                                NodeIndex follower) const;
  [[nodiscard]] std::optional<Cause> uninformed(const Request& request) const;
  [[nodiscard]] std::optional<NodeIndex> stale_broker(NodeIndex client,
                                                      const PartitionState* partition,
                                                      std::optional<NodeId> former) const;
  [[nodiscard]] Cause with_cut(Cause cause, std::optional<NodeIndex> stale) const;
  [[nodiscard]] bool leads_quorum(NodeIndex voter) const;
  [[nodiscard]] bool only_links_hinder(NodeIndex voter) const;
  [[nodiscard]] bool heartbeats_fail(NodeIndex broker) const;
  // What makes them fail, as a Cause::detail; it may be empty.
  [[nodiscard]] std::string_view why_unheard(NodeIndex broker) const;
  [[nodiscard]] std::optional<NodeIndex> slow_controller(NodeId failed) const;
  [[nodiscard]] Cause not_ready(NodeIndex leader) const;
  [[nodiscard]] Advice replica_lag(NodeIndex leader) const;
  [[nodiscard]] std::optional<Cause> throttled(NodeIndex client,
                                               std::optional<NodeIndex> broker) const;
  [[nodiscard]] bool has_locked_out_follower(const checkers::PartitionState& partition,
                                             NodeIndex leader) const;
  [[nodiscard]] std::optional<Cause> slow_follower(const PartitionState& partition,
                                                   NodeIndex leader, NodeIndex follower) const;
  [[nodiscard]] std::optional<Cause> rejoining(const PartitionState& partition,
                                               NodeIndex leader) const;
  [[nodiscard]] std::optional<Cause> corrupt_batch(const PartitionState& partition,
                                                   NodeIndex leader, NodeIndex follower) const;
  [[nodiscard]] std::optional<NodeIndex> throttled_out_of_isr(const PartitionState& partition,
                                                              NodeIndex leader) const;
  [[nodiscard]] Cause lagging(const PartitionState& partition, NodeIndex leader,
                              NodeIndex follower) const;
  [[nodiscard]] std::optional<Cause> unwritable(const PartitionState* partition) const;
  [[nodiscard]] std::optional<Cause> unanswered_metadata(const Request& request,
                                                         std::optional<NodeIndex> broker) const;
  [[nodiscard]] std::optional<Cause> gives_up_early(const Request& request) const;
  [[nodiscard]] std::optional<Cause> stranded(const Request& request) const;
  [[nodiscard]] std::optional<Cause> at_broker(const Request& request, NodeIndex broker) const;
  [[nodiscard]] Cause at_client(const Request& request, std::optional<NodeIndex> broker) const;
  [[nodiscard]] Advice request_timeout(const Request& request) const;
  [[nodiscard]] Advice timeout_of(const Request& request, NodeIndex broker) const;
  [[nodiscard]] Advice message_limit(NodeIndex producer, const PartitionState& partition) const;
  [[nodiscard]] Advice session_timeout(std::optional<NodeIndex> broker) const;
  [[nodiscard]] bool is_forgotten(const PartitionState& partition) const;
  [[nodiscard]] Cause of_high_watermark(PartitionRef ref) const;
  [[nodiscard]] bool runs(NodeIndex node) const;
  [[nodiscard]] bool is_active(NodeId broker) const;
  [[nodiscard]] bool all_replicas_run(const PartitionState& partition) const;
  [[nodiscard]] bool reaches_any(NodeIndex client) const;
  // Network partitions separate it from all brokers that run.
  [[nodiscard]] bool is_isolated(NodeIndex client) const;
  [[nodiscard]] world::Obstacle obstacle(NodeIndex from, NodeIndex to) const;
  [[nodiscard]] bool loses_session(NodeIndex broker) const;
  [[nodiscard]] std::optional<NodeIndex> leader_of(const PartitionState& partition) const;
  // Of that server, even while it is down; without one, of the first.
  [[nodiscard]] const BrokerConfig& config_of(std::optional<NodeIndex> server) const;
  // Null for a real client, and for one that does not run.
  [[nodiscard]] const client::ClientNode* library(NodeIndex client) const;

  // blame_throughput.cpp
  // The partitions of one leader in which a consumer is behind. They take turns in full responses.
  struct Lagging {
    std::int64_t partitions = 0;
    bool flows = false;  // one of them has just moved
  };
  // The leader itself stands for its followers.
  [[nodiscard]] Lagging lagging_at(NodeIndex leader, NodeIndex fetcher) const;
  // Of a broker or a simulated consumer.
  [[nodiscard]] Advice configured(const char* setting, NodeIndex node) const;
  [[nodiscard]] std::optional<Cause> failing_outputs(NodeIndex client) const;
  [[nodiscard]] std::optional<Cause> restoring(NodeIndex client) const;
  [[nodiscard]] std::optional<Cause> poll_limit(NodeIndex client) const;
  [[nodiscard]] bool works_meanwhile(NodeIndex client, const history::Reading* reading,
                                     const Cause& cause) const;
  // Empty unless a TCP window limits what a client or follower sends to a broker, or fetches.
  [[nodiscard]] std::optional<Cause> full_window(NodeIndex client, NodeIndex broker,
                                                 Message::Direction way) const;
  [[nodiscard]] Cause with_buffers(Cause cause, NodeIndex client, NodeIndex broker,
                                   Message::Direction way) const;
  [[nodiscard]] std::optional<Cause> sparse_batches(NodeIndex client) const;
  [[nodiscard]] std::optional<Cause> write_limit(history::WriterId writer,
                                                 const PartitionState& partition) const;

  // blame_security.cpp
  [[nodiscard]] std::optional<Cause> cannot_connect(NodeIndex broker, NodeIndex other) const;
  // Why a server can open no connection to another, as a Cause::detail; empty if it can.
  [[nodiscard]] std::string_view tls_failure(NodeIndex server,
                                             std::optional<NodeIndex> other) const;
  [[nodiscard]] std::optional<Cause> handshake(NodeIndex client, NodeIndex server) const;
  [[nodiscard]] std::optional<Cause> locked_out(const Request& request,
                                                std::optional<NodeIndex> broker) const;

  // blame_producers.cpp, blame_consumers.cpp and blame_coordinators.cpp
  [[nodiscard]] Cause with_needed_logs(NodeIndex producer, Cause cause) const;
  [[nodiscard]] Cause or_of_consumer(NodeIndex producer, Cause refusal) const;
  [[nodiscard]] Cause of_producer(NodeIndex client, const PartitionState* partition) const;
  [[nodiscard]] Cause of_offset_commit(NodeIndex member, const std::string& group) const;
  // Whether a simulated member cannot rejoin before its offset commit has ended.
  [[nodiscard]] bool commits_first(NodeIndex member, const client::Blocker& blocker) const;
  [[nodiscard]] Cause with_size_limit(Cause cause, NodeIndex member) const;
  [[nodiscard]] Cause of_consumer(history::ReaderId reader, NodeIndex client,
                                  const PartitionState& partition) const;
  [[nodiscard]] std::optional<NodeIndex> owner_of(const history::Reader& reader,
                                                  PartitionRef ref) const;
  [[nodiscard]] Cause of_takeover(const history::Reader& reader, NodeIndex owner,
                                  const PartitionState& partition) const;
  [[nodiscard]] std::optional<Cause> deferred(const history::Reader& reader, Request request) const;
  [[nodiscard]] std::optional<Cause> unvalidated(const history::Reader& reader, NodeIndex client,
                                                 const PartitionState& partition) const;
  [[nodiscard]] Cause of_assigned(history::ReaderId reader, const Request& request) const;
  [[nodiscard]] std::optional<Cause> late_high_watermark(const PartitionState& partition,
                                                         const checkers::ReplicaState& follower,
                                                         Offset next) const;
  [[nodiscard]] Cause of_fetch(history::ReaderId reader, const Request& request) const;
  [[nodiscard]] std::optional<Cause> refused(NodeIndex client) const;
  [[nodiscard]] std::optional<Cause> late_polls_in(const std::string& group) const;
  // Whether the producer's request only takes the usual time of replication.
  [[nodiscard]] bool replicates_as_usual(NodeIndex producer, const Cause& cause) const;
  [[nodiscard]] std::optional<Cause> refused_outputs(NodeIndex member) const;
  [[nodiscard]] Cause of_coordinator(Request request, const std::string& key) const;
  [[nodiscard]] std::optional<Cause> failing_markers(const std::string& transactional_id,
                                                     const PartitionState* only = nullptr) const;
  [[nodiscard]] std::optional<Cause> failing_markers_of(ProducerId producer,
                                                        const PartitionState& partition) const;
  // Empty unless a missed marker keeps the broker's last stable offset at or below `next`.
  [[nodiscard]] std::optional<Cause> missed_marker(const PartitionState& partition,
                                                   std::optional<NodeIndex> broker,
                                                   Offset next) const;
  [[nodiscard]] Cause open_transaction(Why why, const PartitionState& partition) const;
  [[nodiscard]] std::optional<Cause> unfinished_transaction(NodeIndex producer) const;
  [[nodiscard]] std::vector<const PartitionState*> partitions_of_transaction(
      const std::string& transactional_id) const;
  [[nodiscard]] Cause without_idle_advice(NodeIndex producer, Cause cause) const;
  [[nodiscard]] const PartitionState* home(std::string_view topic, const std::string& key) const;
  [[nodiscard]] const BrokerConfig& coordinator_config(std::string_view topic,
                                                       const std::string& key) const;
  [[nodiscard]] const ConsumerConfig* consumer_config(NodeIndex client) const;
  [[nodiscard]] std::optional<Cause> unverified(const Request& request,
                                                const std::string& transactional_id) const;
  [[nodiscard]] static Cause in_step(Cause cause, Cause::Step step);

  // blame_members.cpp and blame_groups.cpp
  [[nodiscard]] std::optional<Cause> cut_off(const history::Reader& reader, NodeIndex member) const;
  [[nodiscard]] Cause of_group(const history::Reader& reader,
                               const PartitionState& partition) const;
  // What the members of a group wait for, whichever partition is asked about.
  struct Members {
    std::vector<std::pair<NodeIndex, Cause>> held_up;  // by of_member()
    std::optional<Cause> kept_out;         // the first that is refused, or is real and has gone
    bool joining = false;                  // a real one is
    std::vector<NodeIndex> working, slow;  // simulated ones; those of them that do not poll
    bool unused_id = false;                // all have rejoined, and the group waits for an old id
    // Of the working ones, by has_newer_protocol(): the one that may be the last to rejoin.
    std::array<const ConsumerConfig*, 2> awaited{};
  };
  [[nodiscard]] const Members& members_of(const history::Reader& reader) const;
  [[nodiscard]] std::optional<Cause> of_member(const history::Reader& reader,
                                               NodeIndex member) const;
  // Whether a simulated member's application has been away for more than max.poll.interval.ms.
  [[nodiscard]] bool stopped_polling(NodeIndex member) const;
  [[nodiscard]] bool holds_place(const history::Reader& reader, NodeIndex member) const;
  [[nodiscard]] std::optional<Cause> slow_member(const history::Reader& reader,
                                                 const checkers::GroupState& group,
                                                 PartitionRef ref) const;
  [[nodiscard]] Cause or_unnoticed(const history::Reader& reader, const PartitionState& partition,
                                   const Cause& absent) const;
  [[nodiscard]] Cause of_rebalance(const history::Reader& reader,
                                   const PartitionState& partition) const;
  [[nodiscard]] std::optional<Advice> rebalance_timeout(const history::Reader& reader,
                                                        NodeIndex member,
                                                        const ConsumerConfig& own) const;
  [[nodiscard]] Advice member_timeout(const history::Reader& reader, NodeIndex member) const;
  [[nodiscard]] const workload::GroupConsumerApplication* member_application(NodeIndex node) const;

  const Scene& scene_;
  const history::History& history_;
  const Clues& clues_;
  const RealClients* real_;
  mutable std::optional<std::map<std::pair<NodeIndex, NodeIndex>, Lagging>> lagging_;
  // Nothing changes while a Blame lives, and thousands of partitions ask the same.
  mutable std::map<std::pair<NodeIndex, NodeIndex>, world::Obstacle> obstacles_;
  // By leader and follower: a partition that a reassignment copies between them.
  mutable std::optional<std::map<std::pair<NodeIndex, NodeIndex>, PartitionRef>> reassigned_;
  mutable std::map<std::string, Members> members_;  // by reader
};

}  // namespace logarium::run
