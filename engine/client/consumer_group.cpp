// Consumer, its part in a group: subscriptions, commits, the way out, and where the group is.

#include <algorithm>

#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/client/consumer.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"

namespace logarium::client {
namespace {

using protocol::OffsetFetchRequest;
using protocol::OffsetFetchResponse;
using Preparation = GroupSide::Preparation;
using Purpose = OffsetCommits::Purpose;

// From this version on OffsetFetch asks for several groups at once.
constexpr std::int16_t kFirstWithGroups = 8;

// What a coordinator of any version says of one partition; null when it says nothing.
struct Committed {
  std::int64_t offset = -1;
  std::int32_t leader_epoch = -1;
  ErrorCode error = ErrorCode::kNone;
};
template <class Topics>
std::optional<Committed> find_committed(const Topics& topics, const TopicPartition& partition,
                                        Uuid id) {
  for (const auto& topic : topics) {
    bool same = topic.name == partition.topic;
    if constexpr (requires { topic.topic_id; }) same = same || topic.topic_id == id;
    if (!same) continue;
    for (const auto& told : topic.partitions) {
      if (told.partition_index != partition.partition.value()) continue;
      return Committed{told.committed_offset, told.committed_leader_epoch, told.error_code};
    }
  }
  return std::nullopt;
}

}  // namespace

std::vector<TopicPartition> Consumer::assigned() const {
  std::vector<TopicPartition> out;
  for (const Partition& p : partitions_) {
    if (p.state != State::kUnassigned) out.push_back(p.name);
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<CommittedOffset> Consumer::consumed(Consumed what) const {
  std::vector<CommittedOffset> out;
  for (const Partition& p : partitions_) {
    const bool unvalidated = what == Consumed::kAlsoUnvalidated && p.state == State::kValidate;
    if ((p.state != State::kFetching && !unvalidated) || !p.position) continue;
    if (what == Consumed::kDealtWith && p.read_in_poll == polls_ && p.dealt_with) {
      out.push_back({p.name, *p.dealt_with, p.dealt_with_epoch, p.topic_id});
      continue;
    }
    out.push_back({p.name, *p.position, p.offset_epoch, p.topic_id});
  }
  return out;
}

// A partition's ref is known with its topic's id, which may come later than the partition.
void Consumer::note_owned(Context& c, std::uint32_t slot) {
  if (!group_ || !group_->member().subscribed()) return;
  Partition& p = partitions_[slot];
  p.owned_since = Generation(group_->member().generation());
  c.step().note(note::PartitionAssigned{group_ref(config_.group_id),
                                        {p.topic_id, p.name.partition},
                                        *p.owned_since,
                                        p.position.value_or(Offset(-1))});
}

void Consumer::note_given_up(Context& c, std::uint32_t slot, note::RevokeCause cause) {
  Partition& p = partitions_[slot];
  if (!p.owned_since) return;
  c.step().note(note::PartitionRevoked{
      group_ref(config_.group_id), {p.topic_id, p.name.partition}, *p.owned_since, cause});
  p.owned_since.reset();
}

void Consumer::subscribe(Context& c, CommandId id, const Subscribe& call) {
  ENSURE(group_.has_value());
  GroupSide& g = *group_;
  g.pattern = call.pattern;
  for (const std::string& topic : g.member().topics()) {
    if (std::ranges::count(call.topics, topic) == 0) c.metadata.drop(topic);
  }
  if (g.pattern) {
    c.metadata.want_all(c.port);
    match_topics(c);
  } else if (!call.topics.empty()) {
    g.member().subscribe(call.topics);
    for (const std::string& topic : call.topics) c.metadata.want(c.port, topic);
  } else {
    leave_group(c, "the consumer unsubscribed");
    g.preparation = Preparation::kReading;
    g.changes.clear();
  }
  c.step().act(Answer{id, std::make_shared<AssignResult>()});
  run(c);
}

// Once all topics are known, the member subscribes to those that match.
void Consumer::match_topics(Context& c) {
  GroupSide& g = *group_;
  if (!g.pattern || !c.metadata.listed()) return;
  std::vector<std::string> matching;
  for (const std::string& topic : *c.metadata.listed()) {
    if (g.pattern->matches(topic)) matching.push_back(topic);
  }
  if (!g.member().subscribed() || matching != g.member().topics()) {
    g.member().subscribe(std::move(matching));
  }
}

// Whoever gets the partitions then finds that this member has let go of them.
void Consumer::leave_group(Context& c, std::string_view reason) {
  GroupSide& g = *group_;
  g.given_up = assigned();
  g.why = note::RevokeCause::kClosed;
  drop_given_up(c);
  g.member().leave(c, g.link, reason);
  g.member().unsubscribe();
}

void Consumer::commit(Context& c, CommandId id, const Commit& call) {
  ENSURE(group_.has_value());
  const Instant deadline = c.now() + milliseconds(config_.default_api_timeout_ms);
  const Consumed what = call.unvalidated ? Consumed::kAlsoUnvalidated : Consumed::kGiven;
  std::vector<CommittedOffset> offsets = call.offsets.empty() ? consumed(what) : call.offsets;
  // The application says so far it has dealt with what it was given.
  for (const CommittedOffset& entry : offsets) {
    if (const auto slot = find(entry.partition)) {
      partitions_[*slot].dealt_with = entry.next;
      partitions_[*slot].dealt_with_epoch = entry.epoch;
    }
  }
  group_->commits.add(Purpose::kApplication, id, std::move(offsets), deadline);
  read_join_response(c);
  run(c);
}

void Consumer::close(Context& c, Duration within) {
  if (!group_) return;
  GroupSide& g = *group_;
  g.closing = GroupSide::Closing::kCommitting;
  read_join_response(c);
  if (config_.enable_auto_commit)
    g.commits.add(Purpose::kClosing, std::nullopt, dealt_with(), c.now() + within);
  // The application is in close(), so no poll returns any more.
  waiting_.reset();
  run(c);
}

bool Consumer::closed() const {
  if (!group_ || group_->closing == GroupSide::Closing::kNo) return true;
  return group_->closing == GroupSide::Closing::kLeaving && !group_->member().leaving();
}

void Consumer::close_group(Context& c) {
  GroupSide& g = *group_;
  if (g.closing != GroupSide::Closing::kCommitting) return;
  if (g.commits.has(Purpose::kClosing)) return;
  g.closing = GroupSide::Closing::kLeaving;
  leave_group(c, "the consumer is being closed");
}

void Consumer::run_group(Context& c) {
  GroupSide& g = *group_;
  const auto application = waiting_ ? Member::Application::kPolling : Member::Application::kBusy;
  // A synchronous commit locks the heartbeat thread out.
  const auto* classic = std::get_if<Membership>(&g.place);
  g.link.repeat_slow_lookups(classic != nullptr && classic->has_session() &&
                             !g.commits.has(Purpose::kApplication) &&
                             !g.commits.has(Purpose::kClosing));
  g.member().run(c, g.link, application);
  // As in Java, each attempt has the newest positions: a cooperative member goes on reading.
  if (auto* offsets = g.link.known() ? g.commits.due_before_rebalance(c.now()) : nullptr)
    *offsets = dealt_with();
  do {
    g.commits.run(c, g.link, g.member());
    while (const auto done = g.commits.next_done()) commit_done(c, *done);
  } while (waiting_ && g.changes.empty() && rebalance(c));
  if (!waiting_ && commits_while_busy()) commit_periodically(c);
  if (g.error == ErrorCode::kNone) g.error = g.member().take_error();
  if (g.error == ErrorCode::kNone) g.error = g.link.take_error();
  // A classic member has its new generation for transactions only with its assignment.
  if (classic == nullptr) remember_place();
  close_group(c);
}

void Consumer::remember_place() {
  const Member& member = group_->member();
  GroupMetadata& last = group_->last_place;
  const bool same = last.generation == member.generation() && last.member_id == member.member_id();
  if (same || member.generation() < 0) return;
  last = {config_.group_id, member.generation(), member.member_id(), member.instance_id()};
}

void Consumer::group_answered(Context& c, const rpc::Reply& reply) {
  GroupSide& g = *group_;
  if (reply.cookie.what == g.cookies.find) {
    g.link.on_reply(c, reply);
  } else if (reply.cookie.what == g.cookies.commit) {
    g.commits.on_reply(c, g.link, g.member(), reply);
  } else if (reply.cookie.what == g.cookies.member.join && !waiting_ &&
             !g.commits.has(Purpose::kApplication) && g.closing == GroupSide::Closing::kNo) {
    read_join_response(c);  // of an earlier attempt
    g.unread_join = reply;
  } else {
    g.member().on_reply(c, g.link, reply);
  }
}

// Java's heartbeat thread rests during a join, so only the application's calls read the response.
// Until then a cooperative member, which goes on processing, sends no SyncGroup and no heartbeat.
void Consumer::read_join_response(Context& c) {
  GroupSide& g = *group_;
  if (const auto reply = std::exchange(g.unread_join, std::nullopt))
    g.member().on_reply(c, g.link, *reply);
}

const Membership* Consumer::classic_member() const {
  const auto* classic = group_ ? std::get_if<Membership>(&group_->place) : nullptr;
  return classic != nullptr && classic->subscribed() ? classic : nullptr;
}

// Java's poll gets to resets and validations only when it has nothing left to do for the group.
Blocker::Deferred Consumer::defers_positions() const {
  const Membership* member = classic_member();
  if (member == nullptr) return Blocker::Deferred::kNo;
  if (!group_->link.known()) return Blocker::Deferred::kPositionForCoordinator;
  return member->rebalances() ? Blocker::Deferred::kPositionForRebalance : Blocker::Deferred::kNo;
}

const Consumer::Partition* Consumer::awaited_offset() const {
  for (const std::uint32_t slot : unsettled_) {
    if (partitions_[slot].needs_committed() && !partitions_[slot].topic_id.is_zero())
      return &partitions_[slot];
  }
  return nullptr;
}

// Java's KIP-848 consumer fetches when it has all committed offsets, or has given up on them after
// default.api.timeout.ms. Until then only a poll that takes records sends the next fetches.
bool Consumer::holds_fetches(Context& c) {
  if (!group_ || !std::holds_alternative<HeartbeatMembership>(group_->place)) return false;
  Instant& until = group_->fetches_held_until;
  const Partition* awaited = awaited_offset();
  if (awaited == nullptr) {
    until = kNever;
    return false;
  }
  const bool gives_up = until <= c.now();
  // Java's poll throws then, unless only pending offsets are missing.
  MARK_IF(gives_up && awaited->last_error != ErrorCode::kUnstableOffsetCommit,
          "client: a member's OffsetFetch times out");
  if (gives_up || until == kNever) until = c.now() + milliseconds(config_.default_api_timeout_ms);
  return !gives_up;
}

Instant Consumer::group_deadline(Instant now) const {
  const GroupSide& g = *group_;
  Instant when = std::min(g.member().next_deadline(g.link, now), g.commits.next_deadline(now));
  if (g.fetches_held_until > now) when = std::min(when, g.fetches_held_until);
  if (g.link.next_deadline() > now) when = std::min(when, g.link.next_deadline());
  if ((waiting_ || commits_while_busy()) && config_.enable_auto_commit && g.commit_at > now) {
    when = std::min(when, g.commit_at);
  }
  return when;
}

void Consumer::commit_done(Context& c, const OffsetCommits::Done& done) {
  if (done.purpose == Purpose::kPeriodic && protocol::is_retriable(done.error)) {
    group_->commit_at = c.now() + milliseconds(config_.client.retry_backoff_ms);
  }
  for (const CommittedOffset& entry : done.offsets) {
    if (done.error != ErrorCode::kNone) break;
    c.step().note(note::CommitAcked{group_ref(config_.group_id),
                                    {entry.topic, entry.partition.partition},
                                    entry.next,
                                    Generation(done.generation)});
  }
  if (!done.command) return;
  auto result = std::make_shared<CommitResult>();
  result->error = done.error;
  c.step().act(Answer{*done.command, std::move(result)});
}

// Only with the rule off: what the application works on is committed as if that were done.
bool Consumer::commits_while_busy() const {
  return !rules_.on(Rule::kAutoCommitInPolls) && group_->member().subscribed() &&
         group_->member().commit_refusal() == ErrorCode::kNone;
}

void Consumer::commit_periodically(Context& c) {
  GroupSide& g = *group_;
  if (!config_.enable_auto_commit || g.commit_at > c.now()) return;
  g.commit_at = c.now() + milliseconds(config_.auto_commit_interval_ms);
  if (g.commits.has(Purpose::kPeriodic)) return;
  const Duration timeout = milliseconds(config_.client.request_timeout_ms);
  g.commits.add(Purpose::kPeriodic, std::nullopt, consumed(), c.now() + timeout);
  g.commits.run(c, g.link, g.member());
}

std::shared_ptr<const PollResult> Consumer::take_changes() {
  auto result = std::make_shared<PollResult>();
  result->changes = std::exchange(group_->changes, {});
  result->group_error = std::exchange(group_->error, ErrorCode::kNone);
  return result;
}

// ---- where the group is -------------------------------------------------------------------------

void Consumer::ask_committed(Context& c, const std::vector<std::uint32_t>& slots) {
  GroupSide& g = *group_;
  g.link.find(c);
  if (!g.link.known()) return;
  auto request = std::make_shared<OffsetFetchRequest>();
  OffsetFetchRequest::OffsetFetchRequestGroup group;
  group.group_id = g.link.group();
  if (std::holds_alternative<HeartbeatMembership>(g.place) && g.member().generation() >= 0) {
    group.member_id = g.member().member_id();
    group.member_epoch = g.member().generation();
  }
  request->group_id = g.link.group();
  request->require_stable = true;
  Question question;
  question.number = next_question_++;
  std::vector<TopicPartition> names;
  for (const std::uint32_t slot : slots) {
    partitions_[slot].asking = true;
    question.about.push_back({slot, partitions_[slot].generation, std::nullopt});
    names.push_back(partitions_[slot].name);
  }
  std::sort(names.begin(), names.end());
  std::optional<std::int16_t> version;
  for (auto& topic : grouped(names)) {
    const TopicInfo* info = c.metadata.find(topic.topic);
    const bool by_id = g.member().uses_topic_ids() && info != nullptr && !info->id.is_zero() &&
                       !is_stand_in(info->id);
    if (!by_id) version = CoordinatorLink::kNewestFetchByName;
    request->topics->push_back({topic.topic, topic.partitions});
    group.topics->push_back(
        {std::move(topic.topic), by_id ? info->id : Uuid{}, std::move(topic.partitions)});
  }
  request->groups.push_back(std::move(group));
  const Cookie cookie{Machine::kConsumer, kCommittedReply, 0, question.number};
  questions_.push_back(std::move(question));
  g.link.send(c, std::move(request), cookie, milliseconds(config_.client.request_timeout_ms),
              version);
}

void Consumer::committed_answered(Context& c, const rpc::Reply& reply) {
  const Question question = take_question(reply.cookie.value);
  ErrorCode error = ErrorCode::kNetworkException;
  const OffsetFetchResponse* response = nullptr;
  const OffsetFetchResponse::OffsetFetchResponseGroup* group = nullptr;
  if (reply.outcome == rpc::Outcome::kAnswered) {
    response = &protocol::as<OffsetFetchResponse>(reply.body);
    error = response->error_code;
    if (reply.api_version >= kFirstWithGroups) {
      if (!response->groups.empty()) group = &response->groups.front();
      error = group == nullptr ? ErrorCode::kUnknownServerError : group->error_code;
    }
  }
  if (error == ErrorCode::kNetworkException || error == ErrorCode::kNotCoordinator ||
      error == ErrorCode::kCoordinatorNotAvailable) {
    group_->link.lose(c, error);
  }
  const auto offset_of = [&](const Question::About& about) {
    const Partition& p = partitions_[about.slot];
    return group != nullptr ? find_committed(group->topics, p.name, p.topic_id)
                            : find_committed(response->topics, p.name, p.topic_id);
  };
  // As in Kafka, one pending offset fails the whole request, so the other partitions wait too.
  const auto is_pending = [&](const Question::About& about) {
    const std::optional<Committed> told = offset_of(about);
    return told && told->error == ErrorCode::kUnstableOffsetCommit;
  };
  if (error == ErrorCode::kNone && std::ranges::any_of(question.about, is_pending))
    error = ErrorCode::kUnstableOffsetCommit;
  for (const Question::About& about : question.about) {
    const TopicPartition& name = partitions_[about.slot].name;
    const std::optional<Committed> told =
        error == ErrorCode::kNone ? offset_of(about) : std::nullopt;
    if (!told || told->error != ErrorCode::kNone) {
      again_later(c, about.slot, told ? told->error : error);
      continue;
    }
    c.step().note(note::PositionFromCommit{group_ref(config_.group_id),
                                           {partitions_[about.slot].topic_id, name.partition},
                                           Offset(told->offset)});
    SeekTarget target;
    if (told->offset >= 0) {
      target.kind = SeekTarget::Kind::kOffset;
      target.value = told->offset;
      if (told->leader_epoch >= 0) target.offset_epoch = LeaderEpoch(told->leader_epoch);
    } else if (const std::optional<Offset> own = partitions_[about.slot].reset.uncommitted) {
      target = {SeekTarget::Kind::kOffset, own->value(), std::nullopt};
    }
    if (target.offset_epoch)
      c.metadata.learn_epoch(name.topic, name.partition, *target.offset_epoch);
    move(c, about.slot, target, note::ResetCause::kNoPosition);
  }
}

}  // namespace logarium::client
