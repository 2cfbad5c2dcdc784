#pragma once
// HiddenCommitWaits: waits of one client.id in one group that its count of offset commits may leave
// out. That count ends a wait at any success, also of another member or partition, and takes a
// refusal with the error of a rebalance for one.

#include <map>
#include <tuple>
#include <vector>

#include "engine/protocol/messages/offset_commit.hpp"
#include "sim/history/waiter.hpp"

namespace logarium::lab {

class HiddenCommitWaits {
 public:
  using Line = std::size_t;  // a connection, as the ledger numbers it

  void answered(Line line, history::Period took, const protocol::OffsetCommitResponse& response);
  // A request has had no response.
  void unanswered(Line line, history::Period took);
  // The member joins or has left, so its partitions may go to others.
  void end_refusals(bool by_rebalance);
  [[nodiscard]] std::vector<history::Period> periods() const;

 private:
  struct Refused {
    history::Period period;
    bool of_rebalance = true;  // all its errors
  };
  void keep(history::Period period);

  std::map<Line, Instant> succeeded_;
  std::map<std::tuple<std::string, Uuid, std::int32_t>, Refused> refused_;  // by partition
  std::vector<history::Period> over_;
};

}  // namespace logarium::lab
