#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "sim/admin/groups.hpp"
#include "sim/command/output.hpp"
#include "sim/tools/client_verbs.hpp"
#include "sim/tools/record_output.hpp"
#include "sim/tools/tool.hpp"

namespace logarium::cli {
namespace {

using client::OwnershipChange;
using client::SeekTarget;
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

Result<SeekTarget> start_of(const ConsumeVerb& verb) {
  SeekTarget target;
  target.kind = SeekTarget::Kind::kBeginning;
  if (verb.from_beginning || verb.offset == "earliest") return target;
  target.kind = verb.offset ? SeekTarget::Kind::kEnd : SeekTarget::Kind::kPolicy;
  const std::string offset = verb.offset.value_or("latest");
  if (offset == "latest") return target;
  target.kind = SeekTarget::Kind::kOffset;
  const char* end = offset.data() + offset.size();
  const auto [at, failed] = std::from_chars(offset.data(), end, target.value);
  if (failed != std::errc() || at != end || target.value < 0)
    return Error{fmt::format("--offset {}: expected earliest, latest, or a number from 0", offset)};
  if (!verb.partition)
    return Error{fmt::format("--offset {}: a numeric offset requires --partition N", offset)};
  return target;
}

// What makes no sense for a member of a group, which gets its partitions and where to begin from
// it.
std::string group_conflict(const ConsumeVerb& verb) {
  if (verb.include && !verb.topic.empty()) return "give either TOPIC or --include, not both";
  if (verb.topic.empty() && !verb.include) return "TOPIC is required";
  if (verb.include && !verb.group) return "--include requires --group NAME";
  if (!verb.group) return "";
  if (verb.include && verb.exit_at_end) return "--exit-at-end: needs one TOPIC, not --include";
  if (verb.group->empty()) return "--group: the name must not be empty";
  if (verb.partition)
    return "--partition cannot be used with --group: the group assigns the partitions";
  if (verb.offset && verb.offset != "latest" && verb.offset != "earliest") {
    return fmt::format(
        "--offset {}: a group resumes at its committed offsets; `logarium groups reset-offsets {}` "
        "changes them",
        *verb.offset, *verb.group);
  }
  return "";
}

Result<ConsumerConfig> config_of(const ConsumeVerb& verb, const admin::Target& target,
                                 const SeekTarget& start) {
  const auto settings = admin::parse_settings(verb.settings, "--set");
  if (!settings) return settings.error();
  // Where to go on when retention has removed the position: a number that is not there is an error.
  std::string reset = "latest";
  if (start.kind == SeekTarget::Kind::kBeginning) reset = "earliest";
  if (start.kind == SeekTarget::Kind::kOffset) reset = "none";
  Properties properties{{"client.id", "logarium-consume"},
                        {"auto.offset.reset", reset},
                        {"max.poll.records", verb.group ? "500" : "5000"},
                        {"allow.auto.create.topics", "false"}};
  for (const auto& [name, value] : target.config.among(config_entries(ConsumerConfig{}))) {
    properties[name] = value;
  }
  if (start.kind != SeekTarget::Kind::kPolicy) properties["auto.offset.reset"] = reset;
  if (verb.isolation_level) properties["isolation.level"] = *verb.isolation_level;
  if (verb.group) properties["group.id"] = *verb.group;
  for (const auto& [name, value] : settings.value()) properties[name] = value;
  auto config = parse_consumer_config(properties);
  if (!config) return config;
  for (const std::string& name : unused_client_configs(settings.value(), ClientRole::kConsumer)) {
    complain("--set " + name + " has no effect here");
  }
  for (const std::string& warning : config.value().client.warnings()) complain(warning);
  return config;
}

// Reads until a limit or a signal. A member of a group then commits what was printed, and leaves.
class Consuming {
 public:
  Consuming(const ConsumeVerb& verb, admin::Target target, ConsumerConfig config, SeekTarget start)
      : verb_(verb), target_(std::move(target)), config_(std::move(config)), start_(start) {}

  ExitCode run() {
    if (verb_.include) {
      const auto parsed = client::TopicPattern::parse(*verb_.include);
      if (!parsed) return bad_input("consume", "--include " + parsed.error().message);
      pattern_ = parsed.value();
    }
    loop_.on_signals({SIGINT, SIGTERM}, [this](int) {
      ++signals_;
      interrupted_ = true;
      loop_.stop();
    });
    if (const auto error = look_up()) {
      if (interrupted_) return after_signal();
      return refused(*error);
    }
    live::ClientHost::Callbacks callbacks;
    if (verb_.group) {
      callbacks.on_end = [this] {
        ended_ = true;
        loop_.stop();
      };
    }
    host_ = admin::connect(loop_, log_, target_, config_, std::move(callbacks));
    static_cast<void>(host_->call(verb_.group ? subscription() : assignment()));
    const ExitCode code = poll();
    const bool member = verb_.group && host_->reach().denied.empty();
    const ExitCode left = member ? leave(*host_) : ExitCode::kAsExpected;
    output_.say_total();
    return code == ExitCode::kAsExpected ? left : code;
  }

 private:
  static ExitCode refused(const std::string& text) { return refusal("consume", text); }

  [[nodiscard]] CommandRef assignment() const {
    auto assign = std::make_shared<client::Assign>();
    SeekTarget start = start_;
    if (start.kind == SeekTarget::Kind::kPolicy && config_.auto_offset_reset == "none")
      start.kind = SeekTarget::Kind::kEnd;
    for (const PartitionIndex partition : partitions_) {
      assign->partitions.push_back({{verb_.topic, partition}, start});
    }
    return assign;
  }

  [[nodiscard]] CommandRef subscription() const {
    auto subscribe = std::make_shared<client::Subscribe>();
    subscribe->pattern = pattern_;
    if (!pattern_) subscribe->topics = {verb_.topic};
    return subscribe;
  }

  // Commits what was printed, and tells the group, so that others read on at once. Where nobody
  // answers, that ends after kGoodbye, or by a second signal.
  ExitCode leave(live::ClientHost& host) {
    interrupted_ = false;
    live::LoopTimer patience(loop_);
    patience.arm(Clock::now() + kGoodbye, [this] {
      interrupted_ = true;
      loop_.stop();
    });
    const ExitCode code = config_.enable_auto_commit ? commit(host) : ExitCode::kAsExpected;
    if (!interrupted_) host.close();
    if (!interrupted_ && !ended_) host.run();  // who owes its group nothing has ended at once
    if (ended_) return code;
    complain(
        fmt::format("consume: group {} does not respond: the last offsets may not be committed, "
                    "and other members take over after the session timeout",
                    config_.group_id));
    return code;
  }

  // Fails when the group refuses the positions, or does not respond.
  ExitCode commit(live::ClientHost& host) const {
    if (host.positions().empty()) return ExitCode::kAsExpected;
    auto command = std::make_shared<client::Commit>();
    command->unvalidated = true;
    const CommandResultRef answer = host.call(std::move(command));
    if (answer == nullptr) return ExitCode::kNotAsExpected;
    const protocol::ErrorCode error = static_cast<const client::CommitResult&>(*answer).error;
    if (error == protocol::ErrorCode::kNone) return ExitCode::kAsExpected;
    return refused(
        fmt::format("cannot commit the offsets of group {}: {}; it may read the last records again",
                    config_.group_id, name_of(error)));
  }

  std::optional<std::string> look_up() {
    admin::Client admin(loop_, log_, target_);
    if (auto error = pattern_ ? std::nullopt : look_up_topic(admin)) return error;
    if (!verb_.group) return std::nullopt;
    // A member would wait for its coordinator for ever, and say nothing.
    const auto coordinator = admin.coordinator_of(config_.group_id);
    return coordinator ? std::nullopt : std::optional(coordinator.error().message);
  }

  // Which partitions there are, and where they end.
  std::optional<std::string> look_up_topic(admin::Client& admin) {
    const auto chosen = chosen_partitions(admin, verb_.topic, verb_.partition);
    if (!chosen) return chosen.error().message;
    partitions_ = chosen.value();
    if (!verb_.exit_at_end) return std::nullopt;
    const std::int8_t isolation = config_.isolation_level == "read_committed" ? 1 : 0;
    const auto ends = admin.offsets_at(admin::Client::kAtEnd, verb_.topic, partitions_, isolation);
    if (!ends) return ends.error().message;
    for (std::size_t i = 0; i < partitions_.size(); ++i) ends_[partitions_[i]] = ends.value()[i];
    // Such a position would count as the end before a fetch has been refused.
    if (start_.kind != SeekTarget::Kind::kOffset) return std::nullopt;
    const auto last = admin.offsets_at(admin::Client::kAtEnd, verb_.topic, partitions_);
    if (!last) return last.error().message;
    if (Offset(start_.value) <= last.value().front()) return std::nullopt;
    return fmt::format("offset {} of {}-{} is out of range: the log ends at {}", start_.value,
                       verb_.topic, partitions_.front().value(), last.value().front().value());
  }

  [[nodiscard]] std::string_view advice(protocol::ErrorCode error) const {
    if (error == protocol::ErrorCode::kInvalidSessionTimeout) return kSessionBounds;
    const bool too_new =
        error == protocol::ErrorCode::kUnsupportedVersion && config_.has_newer_protocol();
    return too_new ? "; the cluster does not support group.protocol=consumer, try classic" : "";
  }

  ExitCode poll() {
    auto idle_since = Clock::now(), joined_at = idle_since;
    // A rebalance may wait for that long for another member.
    const std::chrono::milliseconds join_limit(verb_.cluster.timeout_ms +
                                               config_.max_poll_interval_ms);
    auto idle_ms = verb_.idle_timeout_ms;
    if (!idle_ms && verb_.exit_at_end) idle_ms = verb_.cluster.timeout_ms;
    while (!interrupted_) {
      if (output_.full() || at_end()) return ExitCode::kAsExpected;
      auto command = std::make_shared<client::Poll>();
      command->wait = kPollWait;
      const CommandResultRef answer = host_->call(std::move(command));
      if (!host_->reach().denied.empty())
        return refused(admin::interruption(host_->reach(), target_));
      if (answer == nullptr) continue;
      const auto& result = static_cast<const client::PollResult&>(*answer);
      if (result.group_error != protocol::ErrorCode::kNone) {
        return refused(fmt::format("cannot join group {}: {}{}", config_.group_id,
                                   name_of(result.group_error), advice(result.group_error)));
      }
      for (const OwnershipChange& change : result.changes) take(change);
      if (const auto code = print(result)) return *code;
      if (const Result<> known = await_stable_group(); !known)
        return refused(known.error().message);
      const bool busy = has_moved() || (verb_.group && !joined_);
      const bool shown = !result.batches.empty() || !result.changes.empty() || stable_checks_ > 0;
      if (shown || (busy && !verb_.idle_timeout_ms)) idle_since = Clock::now();
      if (!result.errors.empty()) return refused(poll_error_text(result.errors.front()));
      if (idle_ms && Clock::now() - idle_since >= std::chrono::milliseconds(*idle_ms)) {
        return idle(*idle_ms);
      }
      if (joined_ || !verb_.group) joined_at = Clock::now();
      if (verb_.exit_at_end && Clock::now() - joined_at >= join_limit) {
        return refused(fmt::format(
            "cannot join group {} within --timeout-ms and max.poll.interval.ms", config_.group_id));
      }
    }
    return output_.full() || at_end() ? ExitCode::kAsExpected : after_signal();
  }

  [[nodiscard]] ExitCode after_signal() const {
    return verb_.exit_at_end ? refused("interrupted before the end (--exit-at-end)")
                             : ExitCode::kAsExpected;
  }

  // Records that were not printed are for the group's next reader: the positions go back to them.
  std::optional<ExitCode> print(const client::PollResult& result) {
    const std::optional<ExitCode> code = output_.write(result.batches);
    if (!verb_.group) return code;
    for (const auto& [partition, offset] : output_.unprinted()) {
      auto seek = std::make_shared<client::Seek>();
      seek->partition = partition;
      seek->to = {client::SeekTarget::Kind::kOffset, offset.value(), std::nullopt};
      static_cast<void>(host_->call(std::move(seek)));
    }
    return code;
  }

  void take(const OwnershipChange& change) {
    for (const TopicPartition& partition : change.partitions) {
      if (change.kind == OwnershipChange::Kind::kAssigned) {
        owned_.insert(partition);
      } else {
        owned_.erase(partition);
      }
    }
    if (change.kind == OwnershipChange::Kind::kLost && !change.partitions.empty()) {
      complain(fmt::format(
          "consume: has lost {} in group {}, so records may be printed again; if stdout is read "
          "slowly, lower max.poll.records",
          names_of({change.partitions.begin(), change.partitions.end()}), config_.group_id));
    }
    joined_ = change.kind == OwnershipChange::Kind::kAssigned;
    stable_checks_.reset();
    if (!joined_) return;
    if (owned_.empty() && verb_.exit_at_end && config_.has_newer_protocol()) {
      joined_ = false;
      stable_checks_ = 0;
    }
    complain(owned_.empty()
                 ? fmt::format("consume: group {} has no partition for this member (generation {})",
                               config_.group_id, change.generation)
                 : fmt::format("consume: reads {} for group {} (generation {})", names_of(owned_),
                               config_.group_id, change.generation));
  }

  // A KIP-848 member begins without the partitions that others still have to release. Its empty
  // assignment is final once the group is stable, and a poll after that has brought no other.
  Result<> await_stable_group() {
    if (!stable_checks_ || Clock::now() < next_check_) return Ok{};
    admin::Client admin(loop_, log_, target_);
    const auto group = admin::describe_group(admin, config_.group_id);
    if (!group) return interrupted_ ? Result<>(Ok{}) : group.error();
    next_check_ = Clock::now() + std::chrono::seconds(1);
    const bool stable = group.value() && group.value()->group_state == "Stable";
    stable_checks_ = stable ? *stable_checks_ + 1 : 0;
    joined_ = stable_checks_ >= 2;
    return Ok{};
  }

  ExitCode idle(std::int64_t idle_ms) const {
    const char* option = verb_.idle_timeout_ms ? "--idle-timeout-ms" : "--timeout-ms";
    return refused(fmt::format("no record arrived for {} ms ({}){}", idle_ms, option,
                               throttle_remark(host_->reach())));
  }
  // Whether a position has changed since the last call: also by records that are not shown, such as
  // those of aborted transactions.
  bool has_moved() {
    auto positions = host_->positions();
    const bool moved = positions != positions_;
    positions_ = std::move(positions);
    return moved;
  }

  // Whether every partition was read up to where it ended in the beginning.
  [[nodiscard]] bool at_end() const {
    if (!verb_.exit_at_end) return false;
    if (verb_.group) return joined_ && owned_at_end();
    return std::all_of(ends_.begin(), ends_.end(), [this](const auto& end) {
      return std::any_of(positions_.begin(), positions_.end(), [&end](const auto& at) {
        return at.first.partition == end.first && at.second >= end.second;
      });
    });
  }

  [[nodiscard]] bool owned_at_end() const {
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
  SeekTarget start_;
  std::optional<client::TopicPattern> pattern_;  // in place of the topic
  // A member needs its heartbeats. A second signal ends the wait.
  RecordOutput output_{verb_, [this] {
                         host_->pause(milliseconds(2));
                         return signals_ < 2;
                       }};
  live::Loop loop_;
  live::LogLines log_;
  std::unique_ptr<live::ClientHost> host_;
  std::vector<PartitionIndex> partitions_;
  std::map<PartitionIndex, Offset> ends_;                   // with exit_at_end
  std::vector<std::pair<PartitionRef, Offset>> positions_;  // after the last poll
  std::set<TopicPartition> owned_;
  bool joined_ = false;               // it has an assignment, and does not wait for the next one
  std::optional<int> stable_checks_;  // in a row; set while an empty assignment may not be final
  Clock::time_point next_check_;
  int signals_ = 0;
  bool interrupted_ = false;
  bool ended_ = false;  // the client
};

}  // namespace

ExitCode consume(const ConsumeVerb& given) {
  std::signal(SIGPIPE, SIG_IGN);
  ConsumeVerb verb = given;
  auto target = parse_target("consume", verb.cluster, config_entries(ConsumerConfig{}));
  if (!target) return bad_input("consume", target.error().message);
  // What Kafka's tools call --consumer-property group.id=G, or have in their file.
  const auto settings = admin::parse_settings(verb.settings, "--set");
  for (const Properties& layer :
       {settings ? settings.value() : Properties{}, target.value().config.others}) {
    if (!verb.group && layer.contains("group.id")) verb.group = layer.at("group.id");
  }
  if (const auto wrong = group_conflict(verb); !wrong.empty()) return bad_input("consume", wrong);
  const auto start = start_of(verb);
  if (!start) return bad_input("consume", start.error().message);
  auto config = config_of(verb, target.value(), start.value());
  if (!config) return bad_input("consume", config.error().message);
  return Consuming(verb, std::move(target).value(), std::move(config).value(), start.value()).run();
}

}  // namespace logarium::cli
