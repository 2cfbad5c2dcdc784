#pragma once
// What a replica manager tells its owner (drained with Manager::next_event), in the order in which
// it happened.

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/protocol/batch.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::replica {

// ---- the life of the manager --------------------------------------------------------------------

// Every log found on disk is open; the broker may go on to register.
struct Recovered {
  bool clean = false;  // the last stop was clean, so nothing had to be scanned
  std::int32_t replicas = 0;
  Uuid directory;  // id of the log directory, for the registration
  // The broker epoch of the clean-shutdown marker (KIP-966); empty after an unclean stop.
  std::optional<BrokerEpoch> previous_broker_epoch;
};
// The log directory failed (EIO, disk full): all replicas are offline and answer
// KAFKA_STORAGE_ERROR. A broker with one directory stops (Kafka: "all log dirs have failed").
struct DirectoryFailed {
  std::string reason;
};
// close() is finished: logs and checkpoints are synced and the clean-shutdown marker is written.
struct Closed {};

// ---- partitions of internal topics --------------------------------------------------------------
// For the coordinators of this process, which keep their state in such partitions. Of ordinary
// topics none of these is told.

// This broker leads the partition in `epoch` and takes appends. Told again when it leads on in a
// new leader epoch, without a loss between: its log is the same as before, pending appends
// included.
struct LeadershipGained {
  PartitionRef partition;
  LeaderEpoch epoch;
};
// It leads no more: it follows, the partition was deleted or moved away, the log directory failed,
// or the manager closes. No event of that leadership comes afterwards.
struct LeadershipLost {
  PartitionRef partition;
};
// Everything below `end` is committed. Told after each LeadershipGained, and whenever the high
// watermark rises; it never falls within a leadership.
struct CommittedTo {
  PartitionRef partition;
  Offset end;
};
// The answer to one Manager::read_local.
struct LocalRead {
  PartitionRef partition;
  LeaderEpoch epoch;                     // as it was asked
  std::vector<protocol::Batch> batches;  // whole ones; the first may begin before the offset asked
  Offset next;                           // where the next read begins
  Offset log_end;                        // all is read when `next` is here
  // NOT_LEADER_OR_FOLLOWER when that leadership is over, OFFSET_OUT_OF_RANGE beyond the log end,
  // CORRUPT_MESSAGE for damaged bytes. Then there are no batches, and `next` is what was asked for.
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
};

// A transaction's marker is appended at `offset`; a CommittedTo tells when it counts.
struct MarkerAppended {
  PartitionRef partition;
  ProducerId producer;
  Offset offset;
  bool commits = false;
};

// ---- transactions -------------------------------------------------------------------------------

// Batches wait for their coordinator's word that these partitions are in the transaction (KIP-890).
// The owner answers once, with Manager::verified.
struct VerificationWanted {
  std::uint64_t ticket = 0;
  std::string transactional_id;
  ProducerId producer;
  ProducerEpoch epoch;
  bool adds = false;  // transaction.version 2: the coordinator is to add them
  std::vector<TopicPartition> partitions;
};

using Event = std::variant<Recovered, DirectoryFailed, Closed, LeadershipGained, LeadershipLost,
                           CommittedTo, LocalRead, MarkerAppended, VerificationWanted>;

}  // namespace logarium::replica
