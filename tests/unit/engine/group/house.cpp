#include "tests/unit/engine/group/house.hpp"

#include <catch2/catch_test_macros.hpp>

#include <algorithm>
#include <utility>

#include "engine/base/effect.hpp"
#include "engine/metadata/apply.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/consumer_protocol.hpp"

namespace logarium::group {

using protocol::ErrorCode;

namespace {

constexpr PartitionIndex kPartition{0};
const std::string kReaders = "readers";

std::vector<metadata::Record> new_topic(const std::string& name, Uuid id) {
  return {metadata::TopicRecord{name, id}};
}

metadata::PartitionRecord new_partition(Uuid topic, std::int32_t number) {
  metadata::PartitionRecord partition;
  partition.partition_id = number;
  partition.topic_id = topic;
  partition.replicas = partition.isr = {1};
  partition.leader = 1;
  partition.leader_epoch = partition.partition_epoch = 0;
  return partition;
}

}  // namespace

House::House(const Config& config)
    : config_(config), image_(metadata::Image::empty()), coordinator_(config) {
  // Most tests let no time pass between their steps; configure() sets an interval.
  config_.consumer.consumer_assignment_interval_ms = 0;
  coordinator_.set_group_defaults(config_.consumer);
  now_.wall = WallTime{seconds(1'700'000'000).ns};
  grow(std::string(kOffsetsTopic), 1);  // which holds all groups
  grow("orders", 1);
  step([&](StepContext& s) {
    coordinator_.leadership_gained(s, {topic_id(std::string(kOffsetsTopic)), kPartition}, epoch_);
  });
}

void House::tell(const std::vector<metadata::Record>& records) {
  const auto applied = metadata::apply_records(image_, records, {});
  REQUIRE(applied);
  image_ = applied.value().next;
  coordinator_.metadata_applied(now_.wall, image_, *applied.value().delta);
}

void House::grow(const std::string& topic, std::int32_t partitions) {
  const metadata::Topic* known = image_->topic(topic);
  const Uuid id = known != nullptr ? known->id : Uuid{7, next_topic_++};
  auto records = known != nullptr ? std::vector<metadata::Record>() : new_topic(topic, id);
  const auto had = known == nullptr ? 0 : static_cast<std::int32_t>(known->partitions.size());
  for (std::int32_t i = had; i < partitions; ++i) records.emplace_back(new_partition(id, i));
  tell(records);
}

void House::configure(const std::string& name, const std::string& value) {
  const auto type = static_cast<std::int8_t>(metadata::ResourceType::kGroup);
  tell({metadata::ConfigRecord{type, kReaders, name, value}});
}

Uuid House::topic_id(const std::string& topic) const { return image_->topic(topic)->id; }

template <class Act>
void House::step(Act act) {
  Effects effects;
  StepContext context(now_, core_, effects);
  act(context);
  drain(context);
  notes_.insert(notes_.end(), effects.notes.begin(), effects.notes.end());
}

void House::drain(StepContext& step) {
  while (auto event = coordinator_.next_event()) {
    if (auto* answer = std::get_if<event::Answer>(&*event)) {
      REQUIRE(answers_.emplace(answer->call, std::move(answer->response)).second);
    } else if (auto* append = std::get_if<event::Append>(&*event)) {
      if (refuse_) {
        coordinator_.appended(step, {kPartition, std::nullopt, *refuse_});
        continue;
      }
      append->batch.restamp(end_, append->epoch);
      const Offset base = std::exchange(end_, append->batch.next_offset());
      log_.push_back(std::move(append->batch));
      coordinator_.appended(step, {kPartition, base, ErrorCode::kNone});
      if (held_) continue;
      committed_ = end_;
      coordinator_.committed_to(step, kPartition, committed_);
    } else {
      const auto& read = std::get<event::Read>(*event);
      if (slow_) {
        reading_ = read;
        continue;
      }
      coordinator_.committed_to(step, kPartition, committed_);
      coordinator_.loaded(step, {kPartition, read.epoch, log_, end_, end_});
    }
  }
}

// ---- requests -----------------------------------------------------------------------------------

CallId House::ask(MessageRef request, std::int16_t version, const std::string& client) {
  const CallId id(next_call_++);
  step([&](StepContext& s) {
    coordinator_.handle(s, {id, std::move(request), version, client, "/127.0.0.1"});
  });
  return id;
}

CallId House::join(const Joining& joining) {
  auto request = std::make_shared<protocol::JoinGroupRequest>();
  request->group_id = kReaders;
  request->member_id = joining.member;
  request->group_instance_id = joining.instance;
  request->session_timeout_ms = joining.session_ms;
  request->rebalance_timeout_ms = joining.rebalance_ms;
  request->protocol_type = joining.type;
  protocol::ConsumerProtocolSubscription subscription;
  subscription.topics = {joining.topic};
  for (const std::string& name : joining.protocols) {
    request->protocols.push_back({name, protocol::encode_subscription(subscription)});
  }
  return ask(std::move(request), joining.version);
}

House::Member House::enter(Joining joining) {
  const CallId first = join(joining);
  const auto* told = answer<protocol::JoinGroupResponse>(first);
  REQUIRE(told != nullptr);
  REQUIRE(told->error_code == ErrorCode::kMemberIdRequired);
  joining.member = told->member_id;
  return {joining.member, join(joining)};
}

CallId House::sync(const std::string& member, std::int32_t generation,
                   const std::map<std::string, std::string>& assignment) {
  auto request = std::make_shared<protocol::SyncGroupRequest>();
  request->group_id = kReaders;
  request->member_id = member;
  request->generation_id = generation;
  for (const auto& [id, part] : assignment) {
    request->assignments.push_back({id, Bytes::copy_of(part)});
  }
  return ask(std::move(request), 5);
}

ErrorCode House::beat(const std::string& member, std::int32_t generation) {
  auto request = std::make_shared<protocol::HeartbeatRequest>();
  request->group_id = kReaders;
  request->member_id = member;
  request->generation_id = generation;
  return answer<protocol::HeartbeatResponse>(ask(std::move(request), 4))->error_code;
}

ErrorCode House::leave(const std::string& member) {
  auto request = std::make_shared<protocol::LeaveGroupRequest>();
  request->group_id = kReaders;
  request->members.emplace_back().member_id = member;
  const CallId call = ask(std::move(request), 5);
  return answer<protocol::LeaveGroupResponse>(call)->members.at(0).error_code;
}

CallId House::commit(const Committing& committing) {
  auto request = std::make_shared<protocol::OffsetCommitRequest>();
  request->group_id = kReaders;
  request->member_id = committing.member;
  request->generation_id_or_member_epoch = committing.generation;
  auto& topic = request->topics.emplace_back();
  topic.name = committing.topic;
  for (const std::int32_t index : committing.partitions) {
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = index;
    partition.committed_offset = committing.offset;
  }
  return ask(std::move(request), committing.version);
}

ErrorCode House::committed(CallId call) const {
  const auto* told = answer<protocol::OffsetCommitResponse>(call);
  REQUIRE(told != nullptr);
  return told->topics.at(0).partitions.at(0).error_code;
}

std::int64_t House::offset(const std::string& topic) {
  auto request = std::make_shared<protocol::OffsetFetchRequest>();
  auto& group = request->groups.emplace_back();
  group.group_id = kReaders;
  group.topics.emplace().emplace_back();
  group.topics->front().name = topic;
  group.topics->front().partition_indexes = {0};
  const CallId call = ask(std::move(request), 8);
  const auto& told = answer<protocol::OffsetFetchResponse>(call)->groups.at(0);
  REQUIRE(told.error_code == ErrorCode::kNone);
  return told.topics.at(0).partitions.at(0).committed_offset;
}

std::string House::state() {
  auto request = std::make_shared<protocol::DescribeGroupsRequest>();
  request->groups = {kReaders};
  const CallId call = ask(std::move(request), 5);
  return answer<protocol::DescribeGroupsResponse>(call)->groups.at(0).group_state;
}

const Group* House::group() const {
  const auto shard = coordinator_.shards().find(kPartition);
  if (shard == coordinator_.shards().end()) return nullptr;
  const auto at = shard->second.groups().find(kReaders);
  return at == shard->second.groups().end() ? nullptr : &at->second;
}

// ---- time and the log ---------------------------------------------------------------------------

void House::pass(Duration time) {
  const Instant until = now_.monotonic + time;
  while (core_.timers.next_deadline() <= until) {
    const Instant due = core_.timers.next_deadline();
    now_.wall = now_.wall + (due - now_.monotonic);
    now_.monotonic = due;
    step([&](StepContext& s) { coordinator_.on_timer(s, s.timers().fire()); });
  }
  now_.wall = now_.wall + (until - now_.monotonic);
  now_.monotonic = until;
}

std::optional<Duration> House::end_session(const std::string& member) {
  std::optional<Duration> early;
  step([&](StepContext& s) { early = coordinator_.end_session(s, {"readers", member}); });
  return early;
}

void House::commit_all() {
  held_ = false;
  committed_ = end_;
  step([&](StepContext& s) { coordinator_.committed_to(s, kPartition, committed_); });
}

void House::mark(ProducerId producer, protocol::ControlType type) {
  const protocol::BatchOptions options{
      .base_offset = end_, .producer_id = producer, .producer_epoch = ProducerEpoch(0)};
  log_.push_back(protocol::end_transaction_batch(type, {}, options, now_.wall.unix_ms()));
  coordinator_.marker_appended(kPartition,
                               {end_, producer, type == protocol::ControlType::kCommit});
  end_ += 1;
  if (!held_) commit_all();
}

void House::fail_over() {
  core_.timers = {};
  coordinator_ = Coordinator(config_);
  coordinator_.metadata_applied(now_.wall, image_, {});
  epoch_ = epoch_.next();
  step([&](StepContext& s) {
    coordinator_.leadership_gained(s, {topic_id(std::string(kOffsetsTopic)), kPartition}, epoch_);
  });
}

void House::fail_over_slowly() {
  slow_ = true;
  fail_over();
}

void House::load_batch() {
  REQUIRE(reading_);
  const event::Read read = *std::exchange(reading_, std::nullopt);
  const auto next = std::find_if(log_.begin(), log_.end(), [&](const protocol::Batch& batch) {
    return batch.next_offset() > read.from;
  });
  REQUIRE(next != log_.end());
  const std::vector<protocol::Batch> one{*next};
  step([&](StepContext& s) {
    coordinator_.committed_to(s, kPartition, committed_);
    coordinator_.loaded(s, {kPartition, read.epoch, one, next->next_offset(), end_});
  });
}

void House::lose_leadership() {
  step([&](StepContext& s) { coordinator_.leadership_lost(s, kPartition); });
}

}  // namespace logarium::group
