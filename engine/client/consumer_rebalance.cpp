// Consumer, what a rebalance needs of it and of its application. All of that happens within polls,
// as in Kafka (ConsumerCoordinator.onJoinPrepare and onJoinComplete; AbstractMembershipManager).

#include <algorithm>
#include <iterator>
#include <utility>

#include "engine/base/note_group.hpp"
#include "engine/client/consumer.hpp"
#include "engine/config/rules.hpp"

namespace logarium::client {
namespace {

using Preparation = GroupSide::Preparation;
using Purpose = OffsetCommits::Purpose;

// Ascending.
std::vector<TopicPartition> flat(const OwnedPartitions& grouped) {
  std::vector<TopicPartition> out;
  for (const auto& topic : grouped) {
    for (const std::int32_t partition : topic.partitions) {
      out.push_back({topic.topic, PartitionIndex(partition)});
    }
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::vector<TopicPartition> without(const std::vector<TopicPartition>& all,
                                    const std::vector<TopicPartition>& taken) {
  std::vector<TopicPartition> out;
  std::set_difference(all.begin(), all.end(), taken.begin(), taken.end(), std::back_inserter(out));
  return out;
}

}  // namespace

// Brings the member one step on. True when another may follow at once.
bool Consumer::rebalance(Context& c) {
  GroupSide& g = *group_;
  if (auto* newer = std::get_if<HeartbeatMembership>(&g.place)) return reconcile(c, *newer);
  Membership& member = std::get<Membership>(g.place);
  if (const auto assignment = member.take_assignment()) {
    take_assignment(c, member, flat(*assignment));
    return false;
  }
  if (!member.wants_to_join()) {
    commit_periodically(c);
    return false;
  }
  switch (g.preparation) {
    case Preparation::kReading:
      g.preparation = Preparation::kCommitting;
      if (config_.enable_auto_commit && member.generation() >= 0) {
        const Duration rebalance_timeout = milliseconds(config_.max_poll_interval_ms);
        g.commits.add(Purpose::kRebalance, std::nullopt, consumed(), c.now() + rebalance_timeout);
      }
      return true;
    case Preparation::kCommitting:
      if (g.commits.has(Purpose::kRebalance)) return false;
      g.preparation = Preparation::kReady;
      give_up(member);
      return g.changes.empty();
    case Preparation::kReady:
      break;
  }
  // The place in the group was lost on the way to the next generation.
  if (member.generation() < 0 && !assigned().empty()) {
    give_up(member);
    return false;
  }
  member.join(c, g.link, grouped(assigned()));
  return false;
}

// Before it joins, a member gives up everything; with cooperative assignors only what it does not
// subscribe to any more. Without a generation others may have had its partitions for long.
void Consumer::give_up(const Membership& member) {
  std::vector<TopicPartition> leaving = assigned();
  const bool keeps = member.cooperative() || !rules_.on(Rule::kGiveUpBeforeJoining);
  if (member.generation() >= 0 && keeps) {
    const auto& topics = member.topics();
    std::erase_if(leaving, [&topics](const TopicPartition& partition) {
      return std::binary_search(topics.begin(), topics.end(), partition.topic);
    });
  }
  tell_given_up(std::move(leaving));
}

// The application is told; the next poll says that it has dealt with that.
void Consumer::tell_given_up(std::vector<TopicPartition> leaving) {
  if (leaving.empty()) return;
  GroupSide& g = *group_;
  const bool lost = g.member().generation() < 0;
  const auto kind = lost ? OwnershipChange::Kind::kLost : OwnershipChange::Kind::kRevoked;
  g.changes.push_back({kind, g.member().generation(), leaving});
  g.given_up = std::move(leaving);
  g.why = lost ? note::RevokeCause::kLost : note::RevokeCause::kRevoked;
}

void Consumer::take_assignment(Context& c, Membership& member,
                               const std::vector<TopicPartition>& partitions) {
  const std::vector<TopicPartition> owned = assigned();
  std::vector<TopicPartition> revoked = without(owned, partitions);
  if (!revoked.empty()) {
    // Who gets them is told by a rebalance that follows, when this member has let go (KIP-429).
    member.rejoin("it gave up partitions");
    tell_given_up(std::move(revoked));
  }
  c.step().note(note::MemberJoined{group_ref(config_.group_id), member_ref(member.member_id()),
                                   Generation(member.generation())});
  remember_place();
  take_over(c, without(partitions, owned));
}

// The member reads these as well from now on.
void Consumer::take_over(Context& c, std::vector<TopicPartition> added) {
  GroupSide& g = *group_;
  for (const TopicPartition& partition : added) {
    add(c, {partition, {SeekTarget::Kind::kCommitted, 0, std::nullopt}});
  }
  g.changes.push_back(
      {OwnershipChange::Kind::kAssigned, g.member().generation(), std::move(added)});
  g.preparation = Preparation::kReading;
  g.commit_at = c.now() + milliseconds(config_.auto_commit_interval_ms);
}

// The application has dealt with what it was told: what it gave up is no longer read.
void Consumer::drop_given_up(Context& c) {
  GroupSide& g = *group_;
  if (g.given_up.empty()) return;
  for (std::uint32_t slot = 0; slot < partitions_.size(); ++slot) {
    const Partition& p = partitions_[slot];
    if (p.state == State::kUnassigned) continue;
    if (std::binary_search(g.given_up.begin(), g.given_up.end(), p.name)) {
      drop(c, slot, g.why);
    }
  }
  g.given_up.clear();
  sort_dirty(c);
}

// The same for a member of the newer protocol (KIP-848): it gives partitions up before it takes new
// ones, and then acknowledges. Java's poll handles one event of its background thread for each of
// the three steps, and returns the records that it has in between.
bool Consumer::reconcile(Context& c, HeartbeatMembership& member) {
  GroupSide& g = *group_;
  if (member.subscribed() && member.generation() < 0) {
    g.preparation = Preparation::kReading;
    tell_given_up(assigned());
    // Without a way back into the group there may be no other poll.
    if (member.state() == HeartbeatMembership::State::kFailed) drop_given_up(c);
    if (g.changes.empty() && member.wants_to_join()) member.join(c, g.link);
    return false;
  }
  const std::vector<TopicPartition>* wanted = member.to_reconcile(c);
  if (wanted == nullptr) {
    if (g.preparation == Preparation::kReading) commit_periodically(c);
    return false;
  }
  g.records_first = g.records_first && has_records();
  if (g.records_first) return false;
  const std::vector<TopicPartition> owned = assigned();
  std::vector<TopicPartition> revoked = without(owned, *wanted);
  switch (g.preparation) {
    case Preparation::kReading:
      // Positions must not move past what is committed: the next owner would read it again.
      for (const TopicPartition& partition : revoked) {
        set_flow(*find(partition), Pause::Flow::kStopped);
      }
      g.leaving = std::move(revoked);
      g.records_first = !g.leaving.empty();
      g.preparation = Preparation::kCommitting;
      if (config_.enable_auto_commit) {
        const Duration rebalance_timeout = milliseconds(config_.max_poll_interval_ms);
        g.commits.add(Purpose::kRebalance, std::nullopt, consumed(), c.now() + rebalance_timeout);
      }
      return true;
    case Preparation::kCommitting:
      if (g.commits.has(Purpose::kRebalance)) return false;
      g.preparation = Preparation::kReady;
      g.records_first = !g.leaving.empty();
      tell_given_up(std::exchange(g.leaving, {}));
      return g.changes.empty();
    case Preparation::kReady:
      break;
  }
  g.preparation = Preparation::kReading;
  if (!revoked.empty()) return true;  // the coordinator wants more by now
  take_over(c, without(*wanted, owned));
  member.reconciled(c, g.link);
  return false;
}

bool Consumer::has_records() const {
  for (const Fetched& one : fetched_) {
    const Partition& p = partitions_[one.slot];
    if (p.state == State::kFetching && p.generation == one.generation) return true;
  }
  return false;
}

// Java's poll throws NoOffsetForPartitionException before it takes records of any partition.
bool Consumer::lacks_offset() const {
  return !policy() && std::ranges::any_of(partitions_, [](const Partition& p) {
    return p.state == State::kFailed && !p.position;
  });
}

// While offsets are committed before all partitions are given up, positions must not move past
// them: the records would be read twice.
bool Consumer::gives_up_all() const {
  const auto* classic = group_ ? std::get_if<Membership>(&group_->place) : nullptr;
  if (classic == nullptr) return false;
  // It has lost its partitions, and reports that when its LeaveGroup has ended.
  if (classic->leaving()) return true;
  return group_->preparation == Preparation::kCommitting && !classic->cooperative();
}

}  // namespace logarium::client
