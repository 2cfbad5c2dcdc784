#pragma once
// Ledger: the records of one site, for the judgement across sites. It reads each batch from a
// broker's log when it is committed, and the applications' own histories. It asks no mirror.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.hpp"
#include "sim/workload/history.hpp"

namespace logarium::sites {

using workload::Uid;

// A record's value is its uid, which must be unique in its site. So a copy gets a new one, and
// these headers stand for the content that it has in common with its source.
inline constexpr std::string_view kSourceUid = "source-uid", kSourceOffset = "source-offset";

class Ledger {
 public:
  struct Record {
    Offset offset;
    Uid uid = 0;
    std::uint64_t shape = 0;  // a hash of its key and its size
    Duration visible;         // when it was committed; in a transaction, when that ended
    Uid source_uid = 0;       // 0: it is no copy
    Offset source_offset{-1};
    std::optional<std::uint64_t> key = {};  // a hash
    bool aborted = false;
  };
  struct LostRecord {
    Record record;
    Duration held_until;  // the site certainly had it before this time
  };
  struct Log {
    std::vector<Record> records;
    std::vector<LostRecord> lost_records;
    bool lost = false;        // committed records have left it
    bool unreadable = false;  // a committed batch could not be read
  };
  struct Ack {
    Uid uid = 0;
    PartitionRef partition;
    std::optional<Offset> offset;
    Duration at;        // with acks=0: when it was sent
    Duration promised;  // the same; in a transaction, when its application learned how that ended
    bool committed = true;  // as far as its application knows
  };
  struct Delivery {
    Uid uid = 0;
    Duration at;
  };
  struct Client {
    std::vector<Ack> acks;
    std::vector<Delivery> deliveries;
    std::map<PartitionRef, Offset> first_positions;
    std::optional<Duration> positioned_at;  // when it got the first of them
    std::size_t sends_seen = 0, transactions_seen = 0;
  };

  void on_event(const run::Run& run, const world::EventView& event, Duration now);
  // Takes the changes that no note has announced yet.
  void follow_all(const run::Run& run, Duration now);

  [[nodiscard]] const Log& log(PartitionRef partition) const;
  [[nodiscard]] const std::map<world::NodeIndex, Client>& clients() const { return clients_; }
  // Of a copy, also one that was lost or aborted since; else 0.
  [[nodiscard]] Uid source_of(Uid uid) const;

 private:
  struct Followed : Log {
    struct Batch {
      std::uint64_t chain = 0;
      std::size_t first_record = 0;
    };
    std::vector<Batch> batches;  // one for each entry of the ghost
    std::map<ProducerId, std::vector<std::size_t>> in_transaction;
    // When a server first went down after the last batch. A loss may show only at its restart.
    std::optional<Duration> at_risk_since;
  };
  void follow(const run::Run& run, const checkers::PartitionState& partition, Duration now);
  void add(Followed& log, const protocol::Batch& batch, Duration now);
  void follow(const workload::Application& application, Client& client, Duration now);

  std::map<PartitionRef, Followed> logs_;
  std::map<world::NodeIndex, Client> clients_;
  std::map<Uid, Uid> sources_;
};

}  // namespace logarium::sites
