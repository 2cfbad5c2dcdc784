#pragma once
// OffsetCommits: writes offsets to a group's coordinator, one request at a time, so that an older
// offset never overtakes a newer one.

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/ring.hpp"
#include "engine/client/command.hpp"
#include "engine/client/context.hpp"
#include "engine/client/coordinator_link.hpp"
#include "engine/client/member.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/rpc/backoff.hpp"

namespace logarium::client {

class OffsetCommits {
 public:
  // Whose commit it is; decides whether it is repeated after a failure.
  enum class Purpose : std::uint8_t {
    kApplication,  // repeated until its time is over
    kPeriodic,     // enable.auto.commit; the next one takes its place
    kRebalance,    // enable.auto.commit, before partitions are given up: repeated as well
    kClosing,
  };
  struct Done {
    Purpose purpose = Purpose::kApplication;
    std::optional<CommandId> command;  // of the application
    std::vector<CommittedOffset> offsets;
    ErrorCode error = ErrorCode::kNone;
    std::int32_t generation = -1;
  };

  OffsetCommits(const ClientConfig& config, std::uint8_t what, const Rules& rules);

  void add(Purpose purpose, std::optional<CommandId> command, std::vector<CommittedOffset> offsets,
           Instant deadline);
  // The offsets of a kRebalance commit that the next run() would send; null if there is none.
  [[nodiscard]] std::vector<CommittedOffset>* due_before_rebalance(Instant now);
  // Whether one for this purpose is not done yet.
  [[nodiscard]] bool has(Purpose purpose) const;
  [[nodiscard]] bool pending() const { return !waiting_.empty(); }
  // Of the last request.
  [[nodiscard]] ErrorCode last_error() const { return last_error_; }

  // Sends what may leave now, and gives up what has run out of time.
  void run(Context& c, CoordinatorLink& link, const Member& member);
  void on_reply(Context& c, CoordinatorLink& link, Member& member, const rpc::Reply& reply);
  [[nodiscard]] std::optional<Done> next_done();
  [[nodiscard]] Instant next_deadline(Instant now) const;
  void describe(StateVisitor& v) const;

 private:
  struct Waiting {
    Done what;
    Instant deadline, retry_at{0};
    std::int32_t failures = 0;
    bool sent = false;
    void describe(StateVisitor& v) const;
  };
  void finish(ErrorCode error);
  void send(Context& c, CoordinatorLink& link, const Member& member);
  // The error of the first part that has one. Offsets of a topic id that is gone are left out.
  ErrorCode read(Context& c, const protocol::OffsetCommitResponse& response);

  Rules rules_;
  Duration request_timeout_;
  rpc::Backoff backoff_;
  std::uint8_t what_;
  Ring<Waiting> waiting_;  // the first may be on its way
  Ring<Done> done_;
  ErrorCode last_error_ = ErrorCode::kNone;
  std::uint64_t number_ = 0;  // of the last request
};

}  // namespace logarium::client
