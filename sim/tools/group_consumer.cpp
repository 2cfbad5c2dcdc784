#include "sim/tools/group_consumer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "sim/command/output.hpp"
#include "sim/tools/record_output.hpp"
#include "sim/tools/tool.hpp"

namespace logarium::cli {
namespace {

using client::OwnershipChange;
using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds kGoodbye{5};

// "orders-0, orders-1"
std::string names_of(const std::set<TopicPartition>& partitions) {
  std::string out;
  for (const TopicPartition& partition : partitions) {
    out += (out.empty() ? "" : ", ") + to_string(partition);
  }
  return out;
}

class Membership {
 public:
  Membership(const ConsumeVerb& verb, admin::Target target, ConsumerConfig config,
             std::optional<client::TopicPattern> pattern)
      : verb_(verb),
        target_(std::move(target)),
        config_(std::move(config)),
        pattern_(std::move(pattern)) {}

  ExitCode run() {
    loop_.on_signals({SIGINT, SIGTERM}, [this](int) {
      interrupted_ = true;
      loop_.stop();
    });
    if (const auto error = look_up()) {
      return interrupted_ ? ExitCode::kAsExpected : refused(*error);
    }
    const auto on_end = [this] {
      ended_ = true;
      loop_.stop();
    };
    host_ = admin::connect(loop_, log_, target_, config_,
                           {.on_answer = {}, .on_refused = {}, .on_end = on_end});
    auto subscribe = std::make_shared<client::Subscribe>();
    if (pattern_) {
      subscribe->pattern = pattern_;
    } else {
      subscribe->topics = {verb_.topic};
    }
    static_cast<void>(host_->call(std::move(subscribe)));
    const ExitCode code = read();
    leave(*host_);
    output_.say_total();
    return code;
  }

 private:
  static ExitCode refused(const std::string& text) {
    complain("consume: " + text);
    return ExitCode::kNotAsExpected;
  }

  // Commits what was printed, and tells the group, so that others read on at once. Where nobody
  // answers, that ends after kGoodbye, or by a second signal.
  void leave(live::ClientHost& host) {
    interrupted_ = false;
    live::LoopTimer patience(loop_);
    patience.arm(Clock::now() + kGoodbye, [this] {
      interrupted_ = true;
      loop_.stop();
    });
    if (config_.enable_auto_commit)
      static_cast<void>(host.call(std::make_shared<client::Commit>()));
    if (!interrupted_) host.close();
    if (!interrupted_ && !ended_) host.run();  // who owes its group nothing has ended at once
    if (ended_) return;
    complain(
        fmt::format("consume: group {} does not respond: the last offsets may not be committed, "
                    "and other members take over after the session timeout",
                    config_.group_id));
  }

  std::optional<std::string> look_up() {
    admin::Client admin(loop_, log_, target_);
    if (auto error = pattern_ ? std::nullopt : look_up_topic(admin)) return error;
    // A member would wait for its coordinator for ever, and say nothing.
    const auto coordinator = admin.coordinator_of(config_.group_id);
    return coordinator ? std::nullopt : std::optional(coordinator.error().message);
  }

  std::optional<std::string> look_up_topic(admin::Client& admin) {
    const auto chosen = chosen_partitions(admin, verb_.topic, std::nullopt);
    if (!chosen) return chosen.error().message;
    if (!verb_.exit_at_end) return std::nullopt;
    const std::vector<PartitionIndex>& partitions = chosen.value();
    const std::int8_t isolation = config_.isolation_level == "read_committed" ? 1 : 0;
    const auto ends = admin.offsets_at(admin::Client::kAtEnd, verb_.topic, partitions, isolation);
    if (!ends) return ends.error().message;
    for (std::size_t i = 0; i < partitions.size(); ++i) ends_[partitions[i]] = ends.value()[i];
    return std::nullopt;
  }

  [[nodiscard]] std::string_view advice(protocol::ErrorCode error) const {
    if (error == protocol::ErrorCode::kInvalidSessionTimeout) return kSessionBounds;
    const bool too_new =
        error == protocol::ErrorCode::kUnsupportedVersion && config_.has_newer_protocol();
    return too_new ? "; the cluster does not support group.protocol=consumer, try classic" : "";
  }

  ExitCode read() {
    auto idle_since = Clock::now();
    while (!interrupted_) {
      if (output_.full() || at_end()) return ExitCode::kAsExpected;
      auto command = std::make_shared<client::Poll>();
      command->wait = kPollWait;
      const CommandResultRef answer = host_->call(std::move(command));
      if (answer == nullptr) continue;
      const auto& result = static_cast<const client::PollResult&>(*answer);
      if (result.group_error != protocol::ErrorCode::kNone) {
        return refused(fmt::format("cannot join group {}: {}{}", config_.group_id,
                                   name_of(result.group_error), advice(result.group_error)));
      }
      for (const OwnershipChange& change : result.changes) take(change);
      if (!result.batches.empty() || !result.changes.empty()) idle_since = Clock::now();
      if (const auto code = print(result)) return *code;
      if (!result.errors.empty()) return refused(poll_error_text(result.errors.front()));
      if (verb_.idle_timeout_ms &&
          Clock::now() - idle_since >= std::chrono::milliseconds(*verb_.idle_timeout_ms)) {
        return refused(fmt::format("no record arrived for {} ms (--idle-timeout-ms){}",
                                   *verb_.idle_timeout_ms, throttle_remark(host_->reach())));
      }
    }
    return ExitCode::kAsExpected;
  }

  // What --max-messages leaves is for the group's next reader: the position goes back to it.
  std::optional<ExitCode> print(const client::PollResult& result) {
    for (const client::PolledBatch& batch : result.batches) {
      if (const auto code = output_.take(batch)) return code;
      if (output_.next() >= batch.next || !returned_.insert(batch.partition).second) continue;
      auto seek = std::make_shared<client::Seek>();
      seek->partition = batch.partition;
      seek->to = {client::SeekTarget::Kind::kOffset, output_.next().value(), std::nullopt};
      static_cast<void>(host_->call(std::move(seek)));
    }
    return output_.flush();
  }

  void take(const OwnershipChange& change) {
    for (const TopicPartition& partition : change.partitions) {
      if (change.kind == OwnershipChange::Kind::kAssigned) {
        owned_.insert(partition);
      } else {
        owned_.erase(partition);
      }
    }
    if (change.kind != OwnershipChange::Kind::kAssigned) return;
    joined_ = true;
    complain(owned_.empty()
                 ? fmt::format("consume: group {} has no partition for this member (generation {})",
                               config_.group_id, change.generation)
                 : fmt::format("consume: reads {} for group {} (generation {})", names_of(owned_),
                               config_.group_id, change.generation));
  }

  // Whether each of its partitions was read up to where it ended in the beginning.
  [[nodiscard]] bool at_end() const {
    if (!verb_.exit_at_end || !joined_) return false;
    const auto positions = host_->positions();
    return std::all_of(owned_.begin(), owned_.end(), [&](const TopicPartition& owned) {
      const auto end = ends_.find(owned.partition);
      return std::any_of(positions.begin(), positions.end(), [&](const auto& at) {
        return at.first.partition == owned.partition &&
               (end == ends_.end() || at.second >= end->second);
      });
    });
  }

  const ConsumeVerb& verb_;
  admin::Target target_;
  ConsumerConfig config_;
  std::optional<client::TopicPattern> pattern_;  // in place of the topic
  RecordOutput output_{verb_};
  live::Loop loop_;
  live::LogLines log_;
  std::unique_ptr<live::ClientHost> host_;
  std::map<PartitionIndex, Offset> ends_;  // with exit_at_end
  std::set<TopicPartition> owned_;
  std::set<TopicPartition> returned_;  // with records that were not printed
  bool joined_ = false;
  bool interrupted_ = false;
  bool ended_ = false;  // the client
};

}  // namespace

ExitCode consume_as_member(const ConsumeVerb& verb, admin::Target target, ConsumerConfig config) {
  std::optional<client::TopicPattern> pattern;
  if (verb.include) {
    const auto parsed = client::TopicPattern::parse(*verb.include);
    if (!parsed) {
      complain("consume: --include " + parsed.error().message);
      return ExitCode::kBadInput;
    }
    pattern = parsed.value();
  }
  return Membership(verb, std::move(target), std::move(config), std::move(pattern)).run();
}

}  // namespace logarium::cli
