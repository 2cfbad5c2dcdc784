// Membership: what it is told and what is due.

#include "engine/client/membership.hpp"

#include <algorithm>
#include <utility>

#include "engine/config/narrow.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/leave_group.hpp"

namespace logarium::client {
namespace {

// How much longer than the rebalance a JoinGroup may take (Kafka: JOIN_GROUP_TIMEOUT_LAPSE).
constexpr Duration kJoinLapse = seconds(5);

}  // namespace

OwnedPartitions grouped(const std::vector<TopicPartition>& ascending) {
  OwnedPartitions out;
  for (const TopicPartition& entry : ascending) {
    if (out.empty() || out.back().topic != entry.topic) out.push_back({entry.topic, {}});
    out.back().partitions.push_back(entry.partition.value());
  }
  return out;
}

Membership::Membership(const ConsumerConfig& config, Cookies cookies, const Rules& rules)
    : Member(config), rules_(rules), cookies_(cookies) {
  for (const std::string& name : config.assignors()) {
    const auto kind = find_assignor(name);
    ENSURE(kind.has_value());  // the config was checked
    assignors_.push_back(*kind);
  }
}

// As in Kafka one assignor that needs all partitions given up decides for all.
bool Membership::cooperative() const {
  return std::all_of(assignors_.begin(), assignors_.end(), is_cooperative);
}

void Membership::subscription_set() {
  if (state_ == State::kMember && topics_ != joined_topics_) {
    rejoin("the subscription has changed");
  }
}

void Membership::rejoin(std::string_view reason) {
  rejoin_ = true;
  reason_ = reason;
}

bool Membership::wants_to_join() const {
  if (!subscribed() || leaving_ || fenced_) return false;
  return state_ == State::kOutside || (state_ == State::kMember && rejoin_);
}

void Membership::run(Context& c, CoordinatorLink& link, Application application) {
  if (application == Application::kPolling) last_poll_ = c.now();
  if (!subscribed()) return;
  link.find(c);
  if (!link.known()) {
    session_ends_ = c.now() + milliseconds(config_.session_timeout_ms);
    forget_heartbeat(c.now());
    return;
  }
  if (!has_session()) return;
  if (poll_due() <= c.now()) {
    leave(c, link, "the application has not polled for max.poll.interval.ms");
    return;
  }
  if (session_ends_ <= c.now()) {
    link.lose(c);
    return;
  }
  if (!heartbeat_sent_ && heartbeat_at_ <= c.now()) send_heartbeat(c, link);
}

Instant Membership::next_deadline(const CoordinatorLink& link, Instant now) const {
  if (!subscribed() || !link.known()) return kNever;
  if (has_session()) {
    Instant when = std::min(poll_due(), session_ends_);
    if (!heartbeat_sent_) when = std::min(when, heartbeat_at_);
    if (rejoin_ && retry_at_ > now) when = std::min(when, retry_at_);
    return when;
  }
  return state_ == State::kOutside && retry_at_ > now ? retry_at_ : kNever;
}

// The next one goes to whoever coordinates the group then.
void Membership::forget_heartbeat(Instant now) {
  heartbeat_sent_ = false;
  heartbeat_at_ = std::min(heartbeat_at_, now);
  ++heartbeats_;
}

void Membership::send_heartbeat(Context& c, CoordinatorLink& link) {
  auto request = std::make_shared<protocol::HeartbeatRequest>();
  request->group_id = link.group();
  request->generation_id = generation_;
  request->member_id = member_id_;
  request->group_instance_id = instance_id();
  heartbeat_sent_ = true;
  heartbeat_at_ = c.now() + milliseconds(config_.heartbeat_interval_ms);
  link.send(c, std::move(request),
            Cookie{Machine::kConsumer, cookies_.heartbeat, ++heartbeats_, attempt_},
            milliseconds(config_.client.request_timeout_ms));
}

void Membership::join(Context& c, CoordinatorLink& link, const OwnedPartitions& owned) {
  if (!link.known() || retry_at_ > c.now()) return;
  auto request = std::make_shared<protocol::JoinGroupRequest>();
  request->group_id = link.group();
  request->session_timeout_ms = capped_int32(config_.session_timeout_ms);
  request->rebalance_timeout_ms = capped_int32(config_.max_poll_interval_ms);
  request->member_id = member_id_;
  request->group_instance_id = instance_id();
  request->protocol_type = protocol::kConsumerProtocolType;
  if (!reason_.empty()) request->reason = reason_;
  for (const AssignorKind kind : assignors_) {
    protocol::ConsumerProtocolSubscription subscription;
    subscription.topics = topics_;
    subscription.user_data = subscription_user_data(
        kind, kind == AssignorKind::kSticky ? last_assignment_ : owned, last_generation_);
    subscription.owned_partitions = owned;
    subscription.generation_id = last_generation_;
    if (!config_.client_rack.empty()) subscription.rack_id = config_.client_rack;
    request->protocols.push_back(
        {std::string(name_of(kind)), protocol::encode_subscription(subscription)});
  }
  state_ = State::kJoining;
  joined_topics_ = topics_;
  rejoin_ = false;
  assignment_.reset();
  ++attempt_;
  heartbeat_sent_ = false;
  const Duration timeout = std::max(milliseconds(config_.client.request_timeout_ms),
                                    milliseconds(config_.max_poll_interval_ms) + kJoinLapse);
  link.send(c, std::move(request), Cookie{Machine::kConsumer, cookies_.join, 0, attempt_}, timeout);
}

std::optional<OwnedPartitions> Membership::take_assignment() {
  return std::exchange(assignment_, std::nullopt);
}

bool Membership::leave(Context& c, CoordinatorLink& link, std::string_view reason) {
  const bool tell = !instance_id() && link.known() && !member_id_.empty() &&
                    state_ != State::kOutside && !leaving_;
  if (tell) {
    auto request = std::make_shared<protocol::LeaveGroupRequest>();
    request->group_id = link.group();
    request->member_id = member_id_;
    request->members.push_back({member_id_, std::nullopt, std::string(reason)});
    leaving_ = true;
    link.send_past(c, std::move(request), Cookie{Machine::kConsumer, cookies_.leave, 0, 0},
                   milliseconds(config_.client.request_timeout_ms));
  }
  reason_ = reason;
  forget_generation(Keep::kNothing);
  return tell;
}

void Membership::forget_generation(Keep keep) {
  state_ = State::kOutside;
  generation_ = -1;
  if (keep == Keep::kNothing) member_id_.clear();
  ++attempt_;
  rejoin_ = false;
  assignment_.reset();
  assigned_for_.reset();
  heartbeat_sent_ = false;
}

protocol::ErrorCode Membership::commit_refusal() const {
  if (state_ == State::kMember) return ErrorCode::kNone;
  return generation_ < 0 ? ErrorCode::kUnknownMemberId : ErrorCode::kRebalanceInProgress;
}

std::optional<PartitionCounts> Membership::counts(const Metadata& metadata) const {
  PartitionCounts out;
  for (const std::string& name : group_topics_) {
    const TopicInfo* topic = metadata.find(name);
    if (topic == nullptr) return std::nullopt;
    // Of a topic that is gone, its last partitions are still known.
    const bool gone = topic->error == protocol::ErrorCode::kUnknownTopicOrPartition;
    if (!gone && !topic->partitions.empty()) {
      const auto count = static_cast<std::int32_t>(topic->partitions.size());
      out.emplace(name, TopicPartitions(count, topic->racks));
    }
  }
  return out;
}

void Membership::on_metadata(Context& c, CoordinatorLink& link) {
  if (state_ == State::kAssigning) assign_if_known(c, link);
  if (state_ != State::kMember || !assigned_for_ || rejoin_) return;
  if (!rules_.on(Rule::kRebalanceOnNewPartitions)) return;
  const auto now = counts(c.metadata);
  if (!now || are_alike(*assigned_for_, *now, config_.client_rack)) return;
  rejoin("partitions of the group's topics have changed");
}

}  // namespace logarium::client
