#pragma once
// GroupSide: what a consumer with a group.id has besides its partitions: the way to its group's
// coordinator, its place in the group, the offsets that it commits, and how far the application is
// with the rebalance. consumer_group.cpp has it all work together.

#include <cstdint>
#include <variant>
#include <vector>

#include "engine/base/note_values.hpp"
#include "engine/client/command.hpp"
#include "engine/client/coordinator_link.hpp"
#include "engine/client/heartbeat_membership.hpp"
#include "engine/client/membership.hpp"
#include "engine/client/offset_commits.hpp"

namespace logarium::client {

struct GroupSide {
  struct Cookies {
    std::uint8_t find = 0, commit = 0;
    Membership::Cookies member;
  };
  GroupSide(const ConsumerConfig& config, Cookies c, const Rules& rules)
      : cookies(c),
        link(config.group_id, config.client, c.find, rules,
             config.has_newer_protocol() ? CoordinatorLink::Use::kConsumerGroup
                                         : CoordinatorLink::Use::kClassicGroup),
        place(place_of(config, c.member, rules)),
        commits(config.client, c.commit, rules) {}

  Cookies cookies;
  CoordinatorLink link;
  std::variant<Membership, HeartbeatMembership> place;  // as group.protocol says
  OffsetCommits commits;

  [[nodiscard]] Member& member() {
    return std::visit([](Member& one) -> Member& { return one; }, place);
  }
  [[nodiscard]] const Member& member() const {
    return std::visit([](const Member& one) -> const Member& { return one; }, place);
  }

  std::optional<TopicPattern> pattern;  // that decides what the member subscribes to

  // The response to a JoinGroup that came while the application was busy.
  std::optional<rpc::Reply> unread_join;

  // Before the member joins the next generation, or takes over a new assignment (KIP-848):
  //   kReading -> kCommitting (enable.auto.commit) -> kReady, when partitions are given up
  enum class Preparation : std::uint8_t { kReading, kCommitting, kReady };
  Preparation preparation = Preparation::kReading;
  std::vector<TopicPartition> leaving;  // given up after kCommitting (KIP-848)
  bool records_first = false;  // the next step of that waits until a poll has returned records
  // Told with the next poll's answer; the poll after it says that they are dealt with.
  std::vector<OwnershipChange> changes;
  std::vector<TopicPartition> given_up;  // dropped with that poll; ascending
  note::RevokeCause why = note::RevokeCause::kRevoked;
  ErrorCode error = ErrorCode::kNone;   // told with the next poll's answer
  Instant commit_at{0};                 // the next periodic commit
  Instant fetches_held_until = kNever;  // see Consumer::holds_fetches(); kNever: they are not held

  // The member's last place in the group. One that has lost it must not pass for no member at all,
  // whose offsets a coordinator takes unchecked.
  GroupMetadata last_place;

  // An orderly stop: the last commit, then the member leaves.
  enum class Closing : std::uint8_t { kNo, kCommitting, kLeaving };
  Closing closing = Closing::kNo;

  void describe(StateVisitor& v) const;

 private:
  static std::variant<Membership, HeartbeatMembership> place_of(const ConsumerConfig& config,
                                                                Membership::Cookies c,
                                                                const Rules& rules) {
    if (config.has_newer_protocol()) return HeartbeatMembership(config, {c.heartbeat, c.leave});
    return Membership(config, c, rules);
  }
};

}  // namespace logarium::client
