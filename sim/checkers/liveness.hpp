#pragma once
// What the liveness properties share: when a run is judged by them, and by which bounds. They hold
// only after the last fault has ended, and only when the whole cluster was healed. A disk or a link
// that the scenario gives more to do than it can is slow and not stuck: the time counts from when
// it has caught up.

#include <optional>

#include "engine/config/broker_config.hpp"
#include "engine/config/dynamic_config.hpp"
#include "engine/metadata/image.hpp"
#include "sim/checkers/base_checker.hpp"

namespace logarium::replica {
class Manager;
class Partition;
}  // namespace logarium::replica
namespace logarium::server {
class ServerNode;
}

namespace logarium::checkers {

// How long each thing may take after the heal, computed from the servers' configs. Generous by
// design: a run that ends earlier is not judged.
struct LivenessBounds {
  // A leader of the metadata quorum that all servers know: check quorum, a fetch that times out,
  // and five rounds of elections.
  Duration quorum;
  // A leader of every partition that can have one: besides, the session of a broker that is gone,
  // and registration.
  Duration leadership;
  // Every live replica back in the ISR, from when its leader and itself are there: news of it
  // through the quorum, a fetch whose answer never comes, and 15 s for the bytes.
  Duration replication;
  // The answer to an ISR change: two requests that time out.
  Duration alter_partition;
  // From a process's start to serving: recovery and registration.
  Duration start;
  // How long a broker may be silent, and what the way to the controller takes besides.
  Duration session;
  // What is left of a session when a heartbeat leaves: time for it, and for what it waits for.
  Duration spare;
  // One try of a controlled shutdown, once there is a controller to ask.
  Duration shutdown;
  // From a transaction's timeout to its markers: the coordinator's next check, and leaders.
  Duration transaction;

  [[nodiscard]] static LivenessBounds of(const BrokerConfig& config);
  // The most generous ones of all servers that run; by Kafka's defaults when none does.
  [[nodiscard]] static LivenessBounds of(const world::World& world);
};

// The running server process at `node`; null for clients, processes that are down
// and nodes that the world does not have.
[[nodiscard]] const server::ServerNode* server_at(const world::World& world, NodeIndex node);
// That server's replica of the partition, or null.
[[nodiscard]] const replica::Partition* partition_at(const world::World& world, PartitionRef ref,
                                                     NodeIndex node);

// What the active controller has committed; null while there is none.
[[nodiscard]] metadata::ImageRef controllers_image(const ClusterState& state,
                                                   const world::World& world);

// The server's configs, with the dynamic ones of its metadata. REQUIRES: a server runs there.
[[nodiscard]] ServerConfig config_in_force(const world::World& world, NodeIndex node);

// Whether `node` leads the partition and waits for the answer to a change of its ISR. (A shrink
// does not show in the notes: the maximal ISR stays the committed one.)
[[nodiscard]] bool isr_change_in_flight(const world::World& world, PartitionRef ref,
                                        NodeIndex node);

// Whether a read of the replica at `node`, from that offset on, can meet a flipped bit. A leader
// serves its batches without looking at them, as Kafka's does; followers and consumers refuse one
// whose CRC is wrong and ask again, until an operator moves the leadership. The files beside the
// segments are read only at a start.
[[nodiscard]] bool serves_rot(const ClusterState& state, const world::World& world,
                              PartitionRef ref, NodeIndex node, Offset from = Offset(0));

// Whether rot keeps a running follower out of the ISR until an operator steps in: it does not get
// past a rotten batch of its leader; or its own last batch has a leader epoch that no leader ever
// had (no checksum covers that field), and each of its fetches is answered OFFSET_OUT_OF_RANGE.
[[nodiscard]] bool kept_out_by_rot(const ClusterState& state, const world::World& world,
                                   const PartitionState& partition, const ReplicaState& leader,
                                   const ReplicaState& follower);

// Throttled followers share one rate, so each may wait long for its turn. If the replica is one of
// them and lacks committed records, this is when any of them last got records; otherwise 0.
[[nodiscard]] Instant last_throttled_copy(const ClusterState& state, const world::World& world,
                                          const PartitionState& partition, NodeId follower);

// How long something that began at `since` has been so in the healed cluster: from the later of
// that and the heal until now. Empty when the run is not judged by liveness.
[[nodiscard]] std::optional<Duration> lasted(const Moment& moment, Instant since);
[[nodiscard]] bool overdue(const Moment& moment, Instant since, Duration bound);
// "42s after the heal or the last change, bound 33s": the `seen` of a violation.
[[nodiscard]] std::string lasted_text(const Moment& moment, Instant since, Duration bound);

}  // namespace logarium::checkers
