#include "engine/client/heartbeat_membership.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "engine/base/note_group.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/narrow.hpp"

namespace logarium::client {
namespace {

using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;

// In place of a member's epoch.
constexpr std::int32_t kJoins = 0, kLeaves = -1, kLeavesForAWhile = -2;

// As Kafka's clients name themselves: no text that looks like an option of a command.
std::string new_member_id(Random& random) {
  std::string id = to_string(random.uuid());
  while (id.front() == '-') id = to_string(random.uuid());
  return id;
}

}  // namespace

HeartbeatMembership::HeartbeatMembership(const ConsumerConfig& config, Cookies cookies)
    : Member(config), cookies_(cookies) {}

void HeartbeatMembership::run(Context& c, CoordinatorLink& link, Application application) {
  if (application == Application::kPolling) last_poll_ = c.now();
  if (!in_group()) return;
  link.find(c);
  if (!link.known()) {
    // The answer, if one comes, is of a broker that coordinates the group no more.
    if (in_flight_) repeat_at(c.now());
    return;
  }
  if (poll_due() <= c.now()) {
    leave(c, link, "the application has not polled for max.poll.interval.ms");
    return;
  }
  heartbeat_if_due(c, link);
}

Instant HeartbeatMembership::next_deadline(const CoordinatorLink& link, Instant) const {
  if (!in_group() || !link.known()) return kNever;
  return in_flight_ ? poll_due() : std::min(poll_due(), heartbeat_at_);
}

void HeartbeatMembership::join(Context& c, CoordinatorLink& link) {
  ENSURE(wants_to_join());
  if (member_id_.empty()) member_id_ = new_member_id(c.step().random());
  state_ = State::kJoining;
  repeat_at(std::max(c.now(), retry_at_));
  link.find(c);
  heartbeat_if_due(c, link);
}

void HeartbeatMembership::heartbeat_if_due(Context& c, CoordinatorLink& link) {
  if (!link.known() || in_flight_) return;
  if (owned_due_ || heartbeat_at_ <= c.now()) send_heartbeat(c, link);
}

void HeartbeatMembership::send_heartbeat(Context& c, CoordinatorLink& link) {
  auto request = std::make_shared<ConsumerGroupHeartbeatRequest>();
  request->group_id = link.group();
  request->member_id = member_id_;
  request->member_epoch = generation_ < 0 ? kJoins : generation_;
  request->instance_id = instance_id();
  if (all_due_) {
    request->rebalance_timeout_ms = capped_int32(config_.max_poll_interval_ms);
    if (!config_.client_rack.empty()) request->rack_id = config_.client_rack;
    if (!config_.group_remote_assignor.empty()) {
      request->server_assignor = config_.group_remote_assignor;
    }
  }
  if (all_due_ || topics_ != told_topics_) request->subscribed_topic_names = told_topics_ = topics_;
  if (all_due_ || owned_due_) {
    request->topic_partitions = owned_.value_or(Partitions{});
    owned_unconfirmed_ = true;
  }
  all_due_ = owned_due_ = false;
  in_flight_ = true;
  heartbeat_at_ = c.now() + interval_;
  link.send(c, std::move(request),
            Cookie{Machine::kConsumer, cookies_.heartbeat, ++heartbeats_, attempt_},
            milliseconds(config_.client.request_timeout_ms));
}

void HeartbeatMembership::repeat_at(Instant when) {
  all_due_ = true;
  owned_due_ = false;
  in_flight_ = false;
  ++heartbeats_;
  heartbeat_at_ = when;
}

bool HeartbeatMembership::leave(Context& c, CoordinatorLink& link, std::string_view) {
  const bool tell = in_group() && link.known();
  if (tell) {
    auto request = std::make_shared<ConsumerGroupHeartbeatRequest>();
    request->group_id = link.group();
    request->member_id = member_id_;
    request->member_epoch = instance_id() ? kLeavesForAWhile : kLeaves;
    request->instance_id = instance_id();
    leaving_ = true;
    link.send(c, std::move(request), Cookie{Machine::kConsumer, cookies_.leave, 0, 0},
              milliseconds(config_.client.request_timeout_ms));
  }
  if (state_ != State::kFailed) forget_place(State::kOutside);
  return tell;
}

void HeartbeatMembership::forget_place(State state) {
  state_ = state;
  generation_ = -1;
  ++attempt_;
  in_flight_ = false;
  target_.clear();
  wanted_ = {};
  news_ = unresolved_ = reconciling_ = owned_unconfirmed_ = false;
  owned_.reset();
}

// ---- what the coordinator answers ---------------------------------------------------------------

bool HeartbeatMembership::on_reply(Context& c, CoordinatorLink& link, const rpc::Reply& reply) {
  if (reply.cookie.what == cookies_.leave) {
    leaving_ = false;  // whatever came of it, the session ends by itself
    return true;
  }
  if (reply.cookie.what != cookies_.heartbeat) return false;
  if (reply.cookie.value != attempt_ || reply.cookie.slot != heartbeats_) return true;
  in_flight_ = false;
  if (reply.outcome == rpc::Outcome::kUnsupportedVersion) {
    heartbeat_refused(c, link, ErrorCode::kUnsupportedVersion);
  } else if (reply.outcome != rpc::Outcome::kAnswered) {
    heartbeat_refused(c, link, ErrorCode::kCoordinatorNotAvailable);
  } else {
    const auto& response = protocol::as<ConsumerGroupHeartbeatResponse>(reply.body);
    if (response.error_code != ErrorCode::kNone) {
      heartbeat_refused(c, link, response.error_code);
    } else if (response.member_epoch <= 0) {
      heartbeat_refused(c, link, ErrorCode::kUnknownServerError);  // a member has an epoch
    } else {
      accepted(c, response);
    }
  }
  return true;
}

void HeartbeatMembership::accepted(Context& c, const ConsumerGroupHeartbeatResponse& response) {
  failures_ = 0;
  owned_unconfirmed_ = false;
  state_ = State::kMember;
  if (response.member_id && !response.member_id->empty()) member_id_ = *response.member_id;
  const Duration interval = milliseconds(std::max(response.heartbeat_interval_ms, 1));
  if (interval != interval_) {
    interval_ = interval;
    heartbeat_at_ = c.now() + interval_;
  }
  if (response.member_epoch != generation_) {
    generation_ = response.member_epoch;
    c.step().note(note::MemberJoined{group_ref(config_.group_id), member_ref(member_id_),
                                     Generation(generation_)});
  }
  if (!response.assignment) return;
  const Partitions before = std::exchange(target_, response.assignment->topic_partitions);
  for (auto& topic : target_) std::sort(topic.partitions.begin(), topic.partitions.end());
  std::sort(target_.begin(), target_.end(),
            [](const auto& a, const auto& b) { return a.topic_id < b.topic_id; });
  // The coordinator also awaits the revocation of a partition that no poll has taken up.
  reconciling_ = reconciling_ || target_ != before;
  news_ = true;
}

void HeartbeatMembership::heartbeat_refused(Context& c, CoordinatorLink& link, ErrorCode error) {
  switch (error) {
    case ErrorCode::kNotCoordinator:
    case ErrorCode::kCoordinatorNotAvailable:
      link.lose(c);
      repeat_at(c.now());  // as soon as the coordinator is found
      return;
    case ErrorCode::kTopicAuthorizationFailed:
      error_ = error;
      [[fallthrough]];
    case ErrorCode::kCoordinatorLoadInProgress:
      try_later(c);
      repeat_at(retry_at_);
      return;
    case ErrorCode::kFencedMemberEpoch:
    case ErrorCode::kUnknownMemberId:
      if (state_ == State::kJoining) try_later(c);
      forget_place(State::kOutside);
      return;
    default:
      error_ = error;
      forget_place(State::kFailed);
      return;
  }
}

// ---- what it is to read -------------------------------------------------------------------------

void HeartbeatMembership::on_metadata(Context&, CoordinatorLink&) {
  news_ = news_ || unresolved_ || reconciling_;
}

const std::vector<TopicPartition>* HeartbeatMembership::to_reconcile(Context& c) {
  if (owned_unconfirmed_) return nullptr;
  if (std::exchange(news_, false)) resolve_target(c);
  return reconciling_ ? &wanted_.by_name : nullptr;
}

void HeartbeatMembership::resolve_target(Context& c) {
  wanted_ = {};
  unresolved_ = false;
  for (const auto& topic : target_) {
    const TopicInfo* info = c.metadata.find(topic.topic_id);
    if (info == nullptr) {
      unresolved_ = true;
      continue;
    }
    for (const std::int32_t partition : topic.partitions) {
      wanted_.by_name.push_back({info->name, PartitionIndex(partition)});
    }
    wanted_.by_id.push_back(topic);
  }
  std::sort(wanted_.by_name.begin(), wanted_.by_name.end());
  if (unresolved_) c.metadata.request_update(c.port);
  reconciling_ = reconciling_ || owned_ != wanted_.by_id;
}

void HeartbeatMembership::reconciled(Context& c, CoordinatorLink& link) {
  ENSURE(reconciling_);
  reconciling_ = false;
  owned_ = wanted_.by_id;
  owned_due_ = true;
  heartbeat_if_due(c, link);
}

void HeartbeatMembership::describe(StateVisitor& v) const {
  const auto count = [](const Partitions& partitions) {
    std::size_t sum = 0;
    for (const auto& topic : partitions) sum += topic.partitions.size();
    return sum;
  };
  visit(v, "subscribed", subscribed_);
  visit(v, "topics", topics_);
  visit(v, "state", state_);
  visit(v, "member id", member_id_);
  visit(v, "epoch", generation_);
  visit(v, "attempt", attempt_);
  visit(v, "all due", all_due_);
  visit(v, "told topics", told_topics_);
  visit(v, "owned due", owned_due_);
  visit(v, "in flight", in_flight_);
  visit(v, "heartbeat at", heartbeat_at_);
  visit(v, "last poll", last_poll_);
  visit(v, "retry at", retry_at_);
  visit(v, "target", count(target_));
  visit(v, "owned", owned_ ? count(*owned_) : 0);
  visit(v, "owned unconfirmed", owned_unconfirmed_);
  visit(v, "reconciling", reconciling_);
  visit(v, "unresolved", unresolved_);
  visit(v, "leaving", leaving_);
  visit(v, "failures", failures_);
  visit(v, "error", error_);
}

}  // namespace logarium::client
