#include "sim/rest/instance.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/rest/record_page.hpp"

namespace logarium::rest {
namespace {

using client::PollError;

// A read notices this soon that it is no longer wanted.
constexpr std::chrono::milliseconds kPollSlice{250};

Refusal poll_failure(const PollError& error) {
  const bool whole_topic = error.partition.partition.value() < 0;
  const std::string name = whole_topic ? error.partition.topic : to_string(error.partition);
  const std::int64_t at = error.position.value_or(Offset(-1)).value();
  std::string text;
  switch (error.kind) {
    case PollError::Kind::kFatal:
      return kafka_refusal(error.error, "cannot read " + name);
    case PollError::Kind::kNoOffset:
      text = fmt::format("the group has no committed offset for {}", name);
      break;
    case PollError::Kind::kOutOfRange:
      text = fmt::format("offset {} of {} is out of range", at, name);
      break;
    case PollError::Kind::kTruncated:
      text = fmt::format("the log of {} was truncated below offset {}", name, at);
      break;
  }
  return {Reason::kKafka, text + ", and auto.offset.reset is none; seek to a position"};
}

Instance::Seeks seeks_to(const std::map<TopicPartition, Offset>& offsets) {
  Instance::Seeks seeks;
  for (const auto& [partition, offset] : offsets) {
    seeks.push_back({partition, {client::SeekTarget::Kind::kOffset, offset.value(), std::nullopt}});
  }
  return seeks;
}

}  // namespace

Instance::Instance(const Upstream& upstream, Settings settings)
    : loop_(upstream.loop),
      settings_(std::move(settings)),
      link_(upstream, settings_.config, milliseconds(upstream.target.options.timeout_ms)) {}

Task<Instance::Turn> Instance::turn(std::shared_ptr<Instance> instance) {
  if (std::exchange(instance->busy_, true)) {
    Signal free(instance->loop_);
    instance->queue_.push_back(free.raiser());
    co_await free;
  }
  Release release;
  release.owner = instance;
  co_return Turn(instance.get(), std::move(release));
}

void Instance::Release::operator()(Instance* instance) const {
  instance->used_ = Clock::now();
  instance->busy_ = !instance->queue_.empty();
  if (!instance->busy_) return;
  instance->queue_.front()();
  instance->queue_.pop_front();
}

// ---- what to read -------------------------------------------------------------------------------

std::optional<Refusal> Instance::conflict_with(Mode wanted) const {
  if (mode_ == Mode::kNone || wanted == Mode::kNone || mode_ == wanted) return std::nullopt;
  return Refusal{Reason::kConflict,
                 "Subscriptions to topics, partitions and patterns are mutually exclusive; delete "
                 "the subscription first"};
}

Task<> Instance::subscribe(std::shared_ptr<client::Subscribe> command) {
  Mode wanted = command->topics.empty() ? Mode::kNone : Mode::kTopics;
  if (command->pattern) wanted = Mode::kPattern;
  if (const auto conflict = conflict_with(wanted)) co_return *conflict;
  CommandRef given = command;
  if (mode_ == Mode::kAssigned) given = std::make_shared<client::Assign>();
  if (wanted == Mode::kNone) {
    partitions_.clear();
    stuck_.clear();
  }
  subscription_ = wanted == Mode::kNone ? nullptr : command;
  mode_ = wanted;
  topics_ = std::set<std::string>(command->topics.begin(), command->topics.end());
  command->topics.assign(topics_.begin(), topics_.end());
  if (wanted == Mode::kTopics) {
    std::erase_if(stuck_, [this](const auto& one) { return !topics_.contains(one.first.topic); });
  }
  deferred_.reset();
  co_await link_.call(given);
  co_return Ok{};
}

Task<> Instance::assign(const std::vector<TopicPartition>& partitions) {
  if (const auto conflict = conflict_with(Mode::kAssigned)) co_return *conflict;
  mode_ = partitions.empty() ? Mode::kNone : Mode::kAssigned;
  partitions_ = std::set<TopicPartition>(partitions.begin(), partitions.end());
  std::erase_if(stuck_, [this](const auto& one) { return !partitions_.contains(one.first); });
  deferred_.reset();
  const auto command = std::make_shared<client::Assign>();
  for (const TopicPartition& partition : partitions_) {
    command->partitions.push_back(
        {partition, {client::SeekTarget::Kind::kCommitted, 0, std::nullopt}});
  }
  co_await link_.call(command);
  co_return Ok{};
}

std::set<std::string> Instance::topics() const {
  std::set<std::string> names = topics_;
  if (mode_ != Mode::kPattern) return names;
  for (const TopicPartition& partition : partitions_) names.insert(partition.topic);
  return names;
}

Task<> Instance::seek(const Seeks& seeks) {
  for (const auto& one : seeks) {
    if (partitions_.contains(one.first)) continue;
    co_return Refusal{Reason::kNotAssigned,
                      fmt::format("No current assignment for partition {}; a subscription gets its "
                                  "partitions while it reads records",
                                  to_string(one.first))};
  }
  for (const auto& one : seeks) stuck_.erase(one.first);
  deferred_.reset();
  co_return co_await move(seeks);
}

Task<> Instance::move(const Seeks& seeks) {
  for (const auto& one : seeks) {
    const auto command = std::make_shared<client::Seek>();
    command->partition = one.first;
    command->to = one.second;
    co_await link_.call(command);
  }
  co_return Ok{};
}

// ---- reading ------------------------------------------------------------------------------------

void Instance::take_changes(const client::PollResult& result) {
  for (const client::OwnershipChange& change : result.changes) {
    for (const TopicPartition& partition : change.partitions) {
      partitions_.erase(partition);
      stuck_.erase(partition);
      if (change.kind == client::OwnershipChange::Kind::kAssigned) partitions_.insert(partition);
    }
  }
  for (const PollError& error : result.errors) {
    if (error.kind != PollError::Kind::kFatal) stuck_.emplace(error.partition, poll_failure(error));
  }
}

// A refused KIP-848 member stays outside the group until it subscribes again.
Task<> Instance::rejoin(ErrorCode error) {
  const bool outside = subscription_ && settings_.config.has_newer_protocol() &&
                       partitions_.empty() && error != ErrorCode::kTopicAuthorizationFailed;
  if (!outside) co_return Ok{};
  const CommandRef nothing = std::make_shared<client::Subscribe>();
  co_await link_.call(nothing);
  co_await link_.call(subscription_);
  co_return Ok{};
}

Task<std::string> Instance::read(const Read& limits) {
  if (mode_ == Mode::kNone) {
    co_return Refusal{Reason::kNotSubscribed,
                      "Consumer is not subscribed to any topics or assigned any partitions"};
  }
  if (deferred_) co_return *std::exchange(deferred_, std::nullopt);
  if (!stuck_.empty()) co_return stuck_.begin()->second;
  const Clock::time_point until = Clock::now() + limits.wait;
  for (bool again = true; again && !limits.abandoned && !condemned_;) {
    const auto command = std::make_shared<client::Poll>();
    const Clock::duration wait =
        std::clamp<Clock::duration>(until - Clock::now(), Clock::duration::zero(), kPollSlice);
    command->wait = nanoseconds(std::chrono::nanoseconds(wait).count());
    const CommandResultRef answer = co_await link_.call(command);
    const auto& result = static_cast<const client::PollResult&>(*answer);
    take_changes(result);
    if (result.group_error != ErrorCode::kNone) co_await rejoin(result.group_error);
    const std::optional<Refusal> denial = link_.take_denial();
    if (denial && result.batches.empty()) co_return *denial;
    if (result.group_error != ErrorCode::kNone) {
      co_return kafka_refusal(result.group_error,
                              "cannot join group " + shown(settings_.config.group_id));
    }
    const std::int64_t room = limits.abandoned ? -1 : limits.bytes_max;
    RecordPage page = page_of(result, settings_.api, settings_.format, room);
    const Seeks back = seeks_to(page.left_out);
    co_await move(back);
    if (!result.errors.empty()) page.obstacle = poll_failure(result.errors.front());
    if (!page.json.empty()) {
      deferred_ = std::move(page.obstacle);
      co_return std::move(page.json);
    }
    if (page.obstacle) co_return *page.obstacle;
    // The consumer lets go of revoked partitions in its next poll.
    again = Clock::now() < until || !result.changes.empty();
  }
  co_return std::string("[]");
}

Task<> Instance::commit(std::shared_ptr<client::Commit> command) {
  command->unvalidated = true;
  const CommandResultRef answer = co_await link_.call(command);
  const ErrorCode error = static_cast<const client::CommitResult&>(*answer).error;
  if (error != ErrorCode::kNone) co_return kafka_refusal(error, "the commit failed");
  co_return Ok{};
}

Task<> Instance::auto_commit() {
  const auto positions = std::make_shared<client::Commit>();
  positions->unvalidated = true;
  if (settings_.config.enable_auto_commit) co_await link_.call(positions);
  co_return Ok{};
}

// Closing alone would leave out the records of the last read.
Task<> Instance::close() {
  co_await auto_commit();
  co_return co_await link_.close();
}

}  // namespace logarium::rest
