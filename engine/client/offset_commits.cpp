#include "engine/client/offset_commits.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"

namespace logarium::client {
namespace {

using protocol::OffsetCommitRequest;
using protocol::OffsetCommitResponse;

// Who is no member assigns its partitions itself.
ErrorCode refusal(const Member& member) {
  return member.subscribed() ? member.commit_refusal() : ErrorCode::kNone;
}

}  // namespace

OffsetCommits::OffsetCommits(const ClientConfig& config, std::uint8_t what, const Rules& rules)
    : rules_(rules),
      request_timeout_(milliseconds(config.request_timeout_ms)),
      backoff_{milliseconds(config.retry_backoff_ms), milliseconds(config.retry_backoff_max_ms)},
      what_(what) {}

void OffsetCommits::add(Purpose purpose, std::optional<CommandId> command,
                        std::vector<CommittedOffset> offsets, Instant deadline) {
  Waiting entry;
  entry.what.purpose = purpose;
  entry.what.command = command;
  entry.what.offsets = std::move(offsets);
  entry.deadline = deadline;
  waiting_.push_back(std::move(entry));
}

std::vector<CommittedOffset>* OffsetCommits::due_before_rebalance(Instant now) {
  if (waiting_.empty()) return nullptr;
  Waiting& first = waiting_.front();
  const bool due =
      first.what.purpose == Purpose::kRebalance && !first.sent && first.retry_at <= now;
  return due ? &first.what.offsets : nullptr;
}

bool OffsetCommits::has(Purpose purpose) const {
  for (std::size_t i = 0; i < waiting_.size(); ++i) {
    if (waiting_[i].what.purpose == purpose) return true;
  }
  return false;
}

void OffsetCommits::finish(ErrorCode error) {
  Waiting first = waiting_.pop_front();
  first.what.error = error;
  done_.push_back(std::move(first.what));
}

void OffsetCommits::run(Context& c, CoordinatorLink& link, const Member& member) {
  while (!waiting_.empty()) {
    Waiting& first = waiting_.front();
    if (first.deadline <= c.now()) {
      ++number_;  // the answer comes too late
      finish(ErrorCode::kRequestTimedOut);
      continue;
    }
    if (first.sent) return;
    if (const ErrorCode error = refusal(member); error != ErrorCode::kNone) {
      finish(error);
      continue;
    }
    if (first.what.offsets.empty()) {
      finish(ErrorCode::kNone);
      continue;
    }
    link.find(c);
    if (link.known() && first.retry_at <= c.now()) send(c, link, member);
    return;
  }
}

void OffsetCommits::send(Context& c, CoordinatorLink& link, const Member& member) {
  Waiting& first = waiting_.front();
  auto request = std::make_shared<OffsetCommitRequest>();
  request->group_id = link.group();
  if (member.subscribed()) {
    request->generation_id_or_member_epoch = member.generation();
    request->member_id = member.member_id();
    request->group_instance_id = member.instance_id();
  }
  first.what.generation = request->generation_id_or_member_epoch;
  for (CommittedOffset& entry : first.what.offsets) {
    const TopicInfo* info = c.metadata.find(entry.partition.topic);
    if (entry.topic.is_zero() && info != nullptr) entry.topic = info->id;
  }
  std::sort(first.what.offsets.begin(), first.what.offsets.end(), [](const auto& a, const auto& b) {
    return std::tie(a.partition, a.topic) < std::tie(b.partition, b.topic);
  });
  std::optional<std::int16_t> version;
  for (const CommittedOffset& entry : first.what.offsets) {
    const Uuid id = member.uses_topic_ids() && !is_stand_in(entry.topic) ? entry.topic : Uuid{};
    if (id.is_zero()) version = CoordinatorLink::kNewestCommitByName;
    const auto& topics = request->topics;
    if (topics.empty() || topics.back().name != entry.partition.topic ||
        topics.back().topic_id != id) {
      request->topics.push_back({entry.partition.topic, id, {}});
    }
    OffsetCommitRequest::OffsetCommitRequestPartition partition;
    partition.partition_index = entry.partition.partition.value();
    partition.committed_offset = entry.next.value();
    const bool with_epoch = entry.epoch && rules_.on(Rule::kCommitLeaderEpoch);
    partition.committed_leader_epoch = with_epoch ? entry.epoch->value() : -1;
    partition.committed_metadata = "";
    request->topics.back().partitions.push_back(std::move(partition));
  }
  first.sent = true;
  link.send(c, std::move(request), Cookie{Machine::kConsumer, what_, 0, ++number_},
            request_timeout_, version);
}

void OffsetCommits::on_reply(Context& c, CoordinatorLink& link, Member& member,
                             const rpc::Reply& reply) {
  if (reply.cookie.value != number_ || waiting_.empty() || !waiting_.front().sent) return;
  Waiting& first = waiting_.front();
  first.sent = false;
  ErrorCode error = ErrorCode::kNetworkException;
  if (reply.outcome == rpc::Outcome::kAnswered) {
    error = read(c, protocol::as<OffsetCommitResponse>(reply.body));
  }
  last_error_ = error;
  if (error == ErrorCode::kNone) {
    finish(error);
    return;
  }
  // (Kafka: ConsumerCoordinator.OffsetCommitResponseHandler.)
  if (error == ErrorCode::kNetworkException || error == ErrorCode::kNotCoordinator ||
      error == ErrorCode::kCoordinatorNotAvailable || error == ErrorCode::kRequestTimedOut) {
    link.lose(c, error);
  }
  // An error of an earlier generation must not cancel the join for the next one.
  if (first.what.generation >= 0 && first.what.generation == member.generation())
    member.refused(c, error);
  const bool rebalances = first.what.purpose == Purpose::kRebalance;
  // A heartbeat brings the newest epoch, which the next attempt has (KIP-848).
  const bool again =
      protocol::is_retriable(error) || (rebalances && error == ErrorCode::kStaleMemberEpoch);
  // A classic member retries even for a deleted topic, which delays its rebalance.
  const bool deleted =
      rebalances && error == ErrorCode::kUnknownTopicOrPartition && member.uses_topic_ids();
  if (!again || deleted || first.what.purpose == Purpose::kPeriodic) {
    finish(error);
    return;
  }
  first.retry_at = c.now() + backoff_.pause(c.step().random(), ++first.failures);
}

ErrorCode OffsetCommits::read(Context& c, const OffsetCommitResponse& response) {
  auto& offsets = waiting_.front().what.offsets;
  ErrorCode error = ErrorCode::kNone;
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code == ErrorCode::kNone) continue;
      const auto is_it = [&](const CommittedOffset& entry) {
        return (entry.topic == topic.topic_id || entry.partition.topic == topic.name) &&
               entry.partition.partition.value() == partition.partition_index;
      };
      const auto at = std::find_if(offsets.begin(), offsets.end(), is_it);
      if (partition.error_code == ErrorCode::kUnknownTopicId && at != offsets.end()) {
        const TopicInfo* known = c.metadata.find(at->partition.topic);
        const bool gone = known == nullptr || known->id != at->topic ||
                          known->error == ErrorCode::kUnknownTopicOrPartition;
        if (gone) {
          offsets.erase(at);
          continue;
        }
        c.metadata.request_update(c.port);  // the coordinator may know less than this member
      }
      if (error == ErrorCode::kNone) error = partition.error_code;
    }
  }
  return error;
}

std::optional<OffsetCommits::Done> OffsetCommits::next_done() {
  if (done_.empty()) return std::nullopt;
  return done_.pop_front();
}

Instant OffsetCommits::next_deadline(Instant now) const {
  if (waiting_.empty()) return kNever;
  const Waiting& first = waiting_.front();
  return first.retry_at > now ? std::min(first.deadline, first.retry_at) : first.deadline;
}

void OffsetCommits::Waiting::describe(StateVisitor& v) const {
  visit(v, "purpose", what.purpose);
  visit(v, "command", what.command);
  visit(v, "offsets", what.offsets.size());
  visit(v, "deadline", deadline);
  visit(v, "retry at", retry_at);
  visit(v, "sent", sent);
}

void OffsetCommits::describe(StateVisitor& v) const {
  visit(v, "waiting", waiting_);
  visit(v, "done", done_.size());
  visit(v, "number", number_);
}

}  // namespace logarium::client
