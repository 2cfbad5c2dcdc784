#include "engine/group/consumer_group.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/metadata/image.hpp"

namespace logarium::group {

using protocol::ErrorCode;

namespace {

note::GroupState note_of(ConsumerGroup::State state) {
  switch (state) {
    case ConsumerGroup::State::kEmpty:
      return note::GroupState::kEmpty;
    case ConsumerGroup::State::kAssigning:
      return note::GroupState::kAssigning;
    case ConsumerGroup::State::kReconciling:
      return note::GroupState::kReconciling;
    case ConsumerGroup::State::kStable:
      return note::GroupState::kStable;
  }
  ENSURE(false && "a state of a group");
  return {};
}

}  // namespace

std::string_view name_of(ConsumerGroup::State state) {
  switch (state) {
    case ConsumerGroup::State::kEmpty:
      return "Empty";
    case ConsumerGroup::State::kAssigning:
      return "Assigning";
    case ConsumerGroup::State::kReconciling:
      return "Reconciling";
    case ConsumerGroup::State::kStable:
      return "Stable";
  }
  ENSURE(false && "a state of a group");
  return {};
}

Wish wish_of(const MemberValue& about) {
  Wish wish{about.subscribed_topic_names, about.subscribed_topic_regex.value_or(std::string())};
  std::sort(wish.names.begin(), wish.names.end());
  wish.names.erase(std::unique(wish.names.begin(), wish.names.end()), wish.names.end());
  return wish;
}

ConsumerGroup::ConsumerGroup(std::string id, GroupNumber number)
    : id_(std::move(id)), ref_(group_ref(id_)), number_(number) {}

ConsumerMember* ConsumerGroup::find(Number member) {
  const auto at = numbers_.find(member);
  return at == numbers_.end() ? nullptr : &members_.at(at->second);
}

const std::string* ConsumerGroup::holder_of(const std::optional<std::string>& instance) const {
  if (!instance) return nullptr;
  const auto at = instances_.find(*instance);
  return at == instances_.end() ? nullptr : &at->second;
}

ErrorCode ConsumerGroup::check_member(const std::string& id,
                                      const std::optional<std::string>& instance) const {
  if (instance) {
    const std::string* holder = holder_of(instance);
    if (holder == nullptr) return ErrorCode::kUnknownMemberId;
    if (*holder != id) return ErrorCode::kFencedInstanceId;
  }
  return members_.contains(id) ? ErrorCode::kNone : ErrorCode::kUnknownMemberId;
}

ErrorCode ConsumerGroup::admit(const std::string& member, std::int32_t epoch) const {
  const auto at = members_.find(member);
  if (at == members_.end()) return ErrorCode::kUnknownMemberId;
  if (epoch == at->second.reading.epoch) return ErrorCode::kNone;
  return at->second.is_classic() ? ErrorCode::kIllegalGeneration : ErrorCode::kStaleMemberEpoch;
}

ErrorCode ConsumerGroup::admit_commit(const std::string& member, std::int32_t epoch,
                                      const std::vector<PartitionRef>& partitions) const {
  const ErrorCode error = admit(member, epoch);
  if (error == ErrorCode::kNone || error == ErrorCode::kUnknownMemberId) return error;
  const Reading& reading = members_.at(member).reading;
  const auto owned_since = [&](const PartitionRef& partition) {
    const std::optional<std::int32_t> assigned = reading.assignment_epoch(partition);
    return assigned && *assigned <= epoch;
  };
  const bool valid =
      epoch < reading.epoch && std::all_of(partitions.begin(), partitions.end(), owned_since);
  return valid ? ErrorCode::kNone : error;
}

std::vector<std::string> ConsumerGroup::topics_of(const std::string& member,
                                                  const metadata::Image& image) const {
  std::vector<std::string> names;
  for (const Uuid id : interests_.topics(members_.at(member).interest)) {
    if (const metadata::Topic* topic = image.topic(id)) names.push_back(topic->name);
  }
  std::sort(names.begin(), names.end());
  return names;
}

// ---- records ------------------------------------------------------------------------------------

void ConsumerGroup::apply(Change change, const metadata::Image* image) {
  if (auto* epoch = std::get_if<GroupEpochRecord>(&change)) {
    take(std::move(*epoch));
  } else if (auto* member = std::get_if<MemberRecord>(&change)) {
    take(std::move(*member), image);
  } else if (auto* target_epoch = std::get_if<TargetEpochRecord>(&change)) {
    take(std::move(*target_epoch));
  } else if (auto* target = std::get_if<TargetMemberRecord>(&change)) {
    take(std::move(*target));
  } else {
    take(std::get<CurrentAssignmentRecord>(std::move(change)));
  }
}

void ConsumerGroup::take(GroupEpochRecord record) {
  ENSURE(record.value);  // without a value the group itself is gone
  epoch_ = record.value->epoch;
  topics_hash_ = record.value->metadata_hash;
}

ConsumerMember& ConsumerGroup::member_of(const std::string& id) {
  const auto [at, fresh] = members_.try_emplace(id);
  ConsumerMember& member = at->second;
  if (!fresh) return member;
  member.number = next_member_++;
  member.interest = interests_.number_of({}, nullptr);
  interests_.add_member(member.interest);
  numbers_.emplace(member.number, id);
  return member;
}

void ConsumerGroup::take(MemberRecord record, const metadata::Image* image) {
  if (!record.value) return remove(record.key.member);
  ConsumerMember& member = member_of(record.key.member);
  const Interests::Number interest = interests_.number_of(wish_of(*record.value), image);
  interests_.add_member(interest);
  interests_.drop_member(member.interest);
  member.interest = interest;
  // It may join again under another instance id.
  const std::string* holder = holder_of(member.about.instance_id);
  if (holder != nullptr && *holder == record.key.member)
    instances_.erase(*member.about.instance_id);
  member.about = *std::move(record.value);
  if (member.about.instance_id) instances_[*member.about.instance_id] = record.key.member;
  changed_.push_back(member.number);
}

void ConsumerGroup::remove(const std::string& id) {
  const auto at = members_.find(id);
  if (at == members_.end()) return;
  const ConsumerMember& member = at->second;
  disarm_.push_back(member.session);
  disarm_.push_back(member.task);
  arrived_ -= has_arrived(member) ? 1U : 0U;
  claims_.drop(member.reading);
  interests_.drop_member(member.interest);
  // Another member may have the place of a static one already.
  const std::string* holder = holder_of(member.about.instance_id);
  if (holder != nullptr && *holder == id) instances_.erase(*member.about.instance_id);
  numbers_.erase(member.number);
  members_.erase(at);
}

void ConsumerGroup::take(TargetEpochRecord record) {
  target_epoch_ = record.value ? record.value->assignment_epoch : 0;
  target_timestamp_ = record.value ? record.value->assignment_timestamp : 0;
  count_arrived();
}

void ConsumerGroup::count_arrived() {
  arrived_ = static_cast<std::size_t>(
      std::count_if(members_.begin(), members_.end(),
                    [this](const auto& member) { return has_arrived(member.second); }));
}

void ConsumerGroup::take(TargetMemberRecord record) {
  if (!record.value && !members_.contains(record.key.member)) return;
  member_of(record.key.member).target =
      record.value ? to_set(record.value->topic_partitions) : PartitionSet();
}

void ConsumerGroup::take(CurrentAssignmentRecord record) {
  if (!record.value && !members_.contains(record.key.member)) return;
  ConsumerMember& member = member_of(record.key.member);
  arrived_ -= has_arrived(member) ? 1U : 0U;
  claims_.drop(member.reading);
  const bool blocked = member.reading.state == MemberState::kUnreleased;
  const bool revoked = member.reading.state == MemberState::kUnrevoked;
  const std::int32_t epoch = member.reading.epoch;
  member.reading = record.value ? reading_of(*record.value) : Reading();
  claims_.add(member.reading);
  arrived_ += has_arrived(member) ? 1U : 0U;
  changed_.push_back(member.number);
  const bool releases =
      !record.value || (revoked && member.reading.state != MemberState::kUnrevoked);
  if (epoch != 0 && (has_arrived(member) || releases))
    waited_for_.push_back({record.key.member, blocked ? epoch : epoch + 1, blocked, releases});
}

std::vector<Change> ConsumerGroup::tombstones() const {
  std::vector<Change> changes;
  for (const auto& [id, member] : members_) {
    changes.push_back(CurrentAssignmentRecord{{id_, id}, {}});
    changes.push_back(TargetMemberRecord{{id_, id}, {}});
    changes.push_back(MemberRecord{{id_, id}, {}});
  }
  changes.push_back(TargetEpochRecord{{id_}, {}});
  changes.push_back(GroupEpochRecord{{id_}, {}});
  return changes;
}

// ---- after a decision ---------------------------------------------------------------------------

GroupConfig ConsumerGroup::config(const Scene& scene) const {
  if (scene.image == nullptr) return scene.config.consumer;
  const Properties& own = scene.image->config(metadata::ResourceType::kGroup, id_);
  return own.empty() ? scene.config.consumer : effective_group_config(scene.config.consumer, own);
}

Duration ConsumerGroup::session_of(const Scene& scene, const ConsumerMember& member) const {
  if (!member.is_classic()) return milliseconds(config(scene).consumer_session_timeout_ms);
  return milliseconds(member.about.classic_member_metadata->session_timeout_ms);
}

void ConsumerGroup::renew_session(const Scene& scene, ConsumerMember& member) {
  scene.step.rearm(member.session, session_of(scene, member),
                   scene.cookie(GroupTimer::kSession, number_, member.number));
}

// The group waits for a member from the first epoch that this member has not reached. One that
// waited for partitions itself counts from the last time that another member released any.
void ConsumerGroup::time_rebalance(Instant now) {
  constexpr std::size_t kEpochsMax = 1024;
  // A static member that is away keeps the group from being stable, but begins no rebalance.
  if ((state_ == State::kEmpty || completed_epoch_ == told_epoch_) && epoch_ != told_epoch_) {
    rebalance_.begin(now);
    epoch_starts_.clear();
  }
  epoch_starts_.try_emplace(epoch_, now);
  if (epoch_starts_.size() > kEpochsMax) epoch_starts_.erase(std::next(epoch_starts_.begin()));
  for (const Awaited& one : std::exchange(waited_for_, {})) {
    const auto start = epoch_starts_.lower_bound(one.epoch);
    const Instant since = start == epoch_starts_.end() ? now : start->second;
    rebalance_.waits_since = one.blocked ? std::max(since, last_release_) : since;
    rebalance_.wait_ended(one.member, now);
    if (one.releases) last_release_ = now;
  }
}

void ConsumerGroup::settle(const Scene& scene) {
  // The members of a group that was just loaded or converted have their assignments.
  const bool inherited = !std::exchange(written_, true);
  Timers& timers = scene.step.timers();
  for (TimerHandle& handle : disarm_) timers.cancel(handle);
  disarm_.clear();
  const Instant now = scene.step.now();
  time_rebalance(now);
  std::sort(changed_.begin(), changed_.end());
  changed_.erase(std::unique(changed_.begin(), changed_.end()), changed_.end());
  for (const Number number : std::exchange(changed_, {})) {
    ConsumerMember* member = find(number);
    if (member == nullptr) continue;
    const bool fresh = !timers.armed(member->session);
    if (fresh) renew_session(scene, *member);
    if (member->is_classic()) {
      if (fresh && !inherited) expect(scene, *member, GroupTimer::kSync);
    } else if (member->reading.state == MemberState::kUnrevoked) {
      scene.step.rearm(member->task, milliseconds(member->about.rebalance_timeout_ms),
                       scene.cookie(GroupTimer::kRevocation, number_, number));
    } else if (timers.armed(member->task)) {
      timers.cancel(member->task);
    }
  }
  const State before = std::exchange(state_, state_now());
  if (state_ == before && epoch_ == told_epoch_) return;
  told_epoch_ = epoch_;
  tell_state(scene);
  if (state_ != State::kStable || completed_epoch_ == epoch_) return;
  completed_epoch_ = epoch_;
  // Told when it is replicated: a failover could take it back.
  const note::RebalanceCompleted completed{
      ref_,
      Generation(epoch_),
      static_cast<std::int32_t>(members_.size()),
      rebalance_.slowest.empty() ? MemberRef() : member_ref(rebalance_.slowest),
      now - rebalance_.began,
      rebalance_.waited};
  scene.out.writes.push_back({{}, CompletionFollows{number_, completed}});
}

ConsumerGroup::State ConsumerGroup::state_now() const {
  if (members_.empty()) return State::kEmpty;
  if (epoch_ > target_epoch_) return State::kAssigning;
  return arrived_ < members_.size() ? State::kReconciling : State::kStable;
}

void ConsumerGroup::tell_state(const Scene& scene) const {
  scene.step.note(note::GroupStateChanged{ref_, note_of(state_), Generation(epoch_),
                                          static_cast<std::int32_t>(members_.size())});
}

// ---- loading and unloading ----------------------------------------------------------------------

void ConsumerGroup::begin_sessions(const Scene& scene) {
  count_arrived();
  state_ = state_now();
  told_epoch_ = epoch_;
  completed_epoch_ = state_ == State::kStable ? epoch_ : -1;
  if (state_ != State::kStable) rebalance_.begin(scene.step.now());
  tell_state(scene);
  changed_.clear();
  waited_for_.clear();
  for (const auto& [number, id] : numbers_) changed_.push_back(number);
  // What a pattern means, and which topics there are, may have changed since.
  topics_changed_ = true;
  settle(scene);
}

bool ConsumerGroup::same_as(const ConsumerGroup& other) const {
  return epoch_ == other.epoch_ && target_epoch_ == other.target_epoch_ &&
         topics_hash_ == other.topics_hash_ && target_timestamp_ == other.target_timestamp_ &&
         std::equal(members_.begin(), members_.end(), other.members_.begin(), other.members_.end(),
                    [](const auto& a, const auto& b) {
                      return a.first == b.first && a.second.about == b.second.about &&
                             a.second.target == b.second.target &&
                             a.second.reading == b.second.reading;
                    });
}

void ConsumerGroup::end(const Scene& scene) {
  Timers& timers = scene.step.timers();
  for (auto& [id, member] : members_) {
    timers.cancel(member.session);
    timers.cancel(member.task);
  }
  for (TimerHandle& handle : disarm_) timers.cancel(handle);
}

void ConsumerGroup::die(const Scene& scene) {
  end(scene);
  scene.step.note(note::GroupStateChanged{ref_, note::GroupState::kDead, Generation(epoch_), 0});
}

// ---- telling ------------------------------------------------------------------------------------

namespace {

using Assignment = protocol::ConsumerGroupDescribeResponse::Assignment;

// Partitions of topics that are gone have no name to be told by.
Assignment told(const PartitionSet& partitions, const metadata::Image* image) {
  Assignment assignment;
  for (auto& topic :
       to_topics<protocol::ConsumerGroupDescribeResponse::TopicPartitions>(partitions)) {
    const metadata::Topic* known = image == nullptr ? nullptr : image->topic(topic.topic_id);
    if (known == nullptr) continue;
    topic.topic_name = known->name;
    assignment.topic_partitions.push_back(std::move(topic));
  }
  return assignment;
}

constexpr std::int8_t kClassicMember = 0, kConsumerMember = 1;

}  // namespace

ConsumerGroup::Described ConsumerGroup::described(const metadata::Image* image,
                                                  ServerAssignor usual) const {
  Described group;
  group.group_id = id_;
  group.group_state = std::string(name_of(state_));
  group.group_epoch = epoch_;
  group.assignment_epoch = target_epoch_;
  group.assignor_name = std::string(name_of(assignor_for(usual)));
  for (const auto& [id, member] : members_) {
    auto& one = group.members.emplace_back();
    one.member_id = id;
    one.instance_id = member.about.instance_id;
    one.rack_id = member.about.rack_id;
    one.member_epoch = member.reading.epoch;
    one.client_id = member.about.client_id;
    one.client_host = member.about.client_host;
    one.subscribed_topic_names = member.about.subscribed_topic_names;
    one.subscribed_topic_regex = member.about.subscribed_topic_regex.value_or("");
    PartitionSet owned = member.reading.assigned;
    owned.insert(owned.end(), member.reading.revoking.begin(), member.reading.revoking.end());
    tidy(owned);
    one.assignment = told(owned, image);
    one.target_assignment = told(member.target, image);
    one.member_type = member.is_classic() ? kClassicMember : kConsumerMember;
  }
  return group;
}

void ConsumerMember::describe(StateVisitor& v) const {
  visit(v, "number", number), visit(v, "client", about.client_id);
  visit(v, "topics", about.subscribed_topic_names), visit(v, "interest", interest);
  visit(v, "target", target), visit(v, "reading", reading);
}

void ConsumerGroup::describe(StateVisitor& v) const {
  visit(v, "id", id_), visit(v, "number", number_), visit(v, "state", state_);
  visit(v, "epoch", epoch_), visit(v, "target epoch", target_epoch_);
  visit(v, "topics hash", topics_hash_), visit(v, "members", members_);
  visit(v, "interests", interests_), visit(v, "arrived", arrived_);
  visit(v, "topics changed", topics_changed_), visit(v, "rebalance", rebalance_);
  visit(v, "epoch starts", epoch_starts_), visit(v, "last release", last_release_);
  visit(v, "target timestamp", target_timestamp_);
}

}  // namespace logarium::group
