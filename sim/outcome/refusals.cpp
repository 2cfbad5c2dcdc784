#include "sim/outcome/refusals.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>
#include <type_traits>

#include "engine/base/time_text.hpp"
#include "engine/client/client_node.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/protocol/messages/alter_client_quotas.hpp"
#include "engine/protocol/messages/alter_partition_reassignments.hpp"
#include "engine/protocol/messages/alter_user_scram_credentials.hpp"
#include "engine/protocol/messages/create_acls.hpp"
#include "engine/protocol/messages/create_partitions.hpp"
#include "engine/protocol/messages/create_topics.hpp"
#include "engine/protocol/messages/delete_acls.hpp"
#include "engine/protocol/messages/delete_records.hpp"
#include "engine/protocol/messages/delete_topics.hpp"
#include "engine/protocol/messages/elect_leaders.hpp"
#include "engine/protocol/messages/incremental_alter_configs.hpp"
#include "engine/protocol/messages/unregister_broker.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/security.hpp"
#include "sim/scenario/security.hpp"
#include "sim/workload/admin_application.hpp"

namespace logarium::run {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;
using scenario::faults::topic_of;

// What the cluster said to an action.
struct Decision {
  ErrorCode error = ErrorCode::kNone;
  std::string message;
  bool partly = false;  // the error is that of some partitions, and others were changed

  [[nodiscard]] bool changed_something() const { return error == ErrorCode::kNone || partly; }
};

// The first error among the items of a response.
template <class Items>
Decision first_error(const Items& items) {
  for (const auto& item : items) {
    if (item.error_code != ErrorCode::kNone) {
      return {item.error_code, item.error_message.value_or("")};
    }
  }
  return {};
}

// An election in all partitions leaves out those that need none.
Decision answer_in(const protocol::ElectLeadersResponse& response) {
  if (response.error_code != ErrorCode::kNone) return {response.error_code, ""};
  Decision first;
  std::size_t elected = 0, refused = 0;
  std::string name;
  for (const auto& topic : response.replica_election_results) {
    for (const auto& one : topic.partition_result) {
      if (one.error_code == ErrorCode::kNone) {
        ++elected;
      } else if (refused++ == 0) {
        first = {one.error_code, one.error_message.value_or("")};
        name = fmt::format("{}-{}", topic.topic, one.partition_id);
      }
    }
  }
  if (elected + refused == 0) return {ErrorCode::kElectionNotNeeded, ""};
  if (refused > 0 && elected + refused > 1) {
    first.message = fmt::format("in {} of {} partitions that need an election, first in {}: {}",
                                refused, elected + refused, name, first.message);
    first.partly = elected > 0;
  }
  return first;
}

Decision answer_in(const protocol::AlterPartitionReassignmentsResponse& response) {
  for (const auto& topic : response.responses) {
    const Decision found = first_error(topic.partitions);
    if (found.error != ErrorCode::kNone) return found;
  }
  return {response.error_code, response.error_message.value_or("")};
}

Decision answer_in(const protocol::DeleteRecordsResponse& response) {
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != ErrorCode::kNone) return {partition.error_code, ""};
    }
  }
  return {};
}

// Kafka reports no error for a filter that matches nothing.
Decision answer_in(const protocol::DeleteAclsResponse& response) {
  const Decision found = first_error(response.filter_results);
  const bool any = std::any_of(response.filter_results.begin(), response.filter_results.end(),
                               [](const auto& one) { return !one.matching_acls.empty(); });
  if (found.error != ErrorCode::kNone || any) return found;
  return {ErrorCode::kResourceNotFound, "no ACL matched"};
}

Decision answer_in(const Message& response) {
  using protocol::as;
  switch (static_cast<ApiKey>(response.api_key())) {
    case ApiKey::kCreateTopics:
      return first_error(as<protocol::CreateTopicsResponse>(response).topics);
    case ApiKey::kDeleteTopics:
      return first_error(as<protocol::DeleteTopicsResponse>(response).responses);
    case ApiKey::kCreatePartitions:
      return first_error(as<protocol::CreatePartitionsResponse>(response).results);
    case ApiKey::kIncrementalAlterConfigs:
      return first_error(as<protocol::IncrementalAlterConfigsResponse>(response).responses);
    case ApiKey::kAlterClientQuotas:
      return first_error(as<protocol::AlterClientQuotasResponse>(response).entries);
    case ApiKey::kCreateAcls:
      return first_error(as<protocol::CreateAclsResponse>(response).results);
    case ApiKey::kDeleteAcls:
      return answer_in(as<protocol::DeleteAclsResponse>(response));
    case ApiKey::kAlterUserScramCredentials:
      return first_error(as<protocol::AlterUserScramCredentialsResponse>(response).results);
    case ApiKey::kElectLeaders:
      return answer_in(as<protocol::ElectLeadersResponse>(response));
    case ApiKey::kAlterPartitionReassignments:
      return answer_in(as<protocol::AlterPartitionReassignmentsResponse>(response));
    case ApiKey::kDeleteRecords:
      return answer_in(as<protocol::DeleteRecordsResponse>(response));
    case ApiKey::kUnregisterBroker: {
      const auto& removed = as<protocol::UnregisterBrokerResponse>(response);
      return {removed.error_code, removed.error_message.value_or("")};
    }
    default:
      return {};
  }
}

// Nobody decided about the action, or nobody could say what came of it: it may have been done.
bool is_uncertain(ErrorCode error) {
  return error == ErrorCode::kRequestTimedOut || error == ErrorCode::kNetworkException ||
         error == ErrorCode::kNotController;
}

Decision decision_in(const workload::AdminApplication::Outcome& outcome) {
  Decision answer = outcome.response ? answer_in(*outcome.response) : Decision{};
  if (answer.error == ErrorCode::kNone) answer.error = outcome.error;
  if (answer.error == ErrorCode::kUnknownMemberId) answer.message = "the group has members";
  return answer;
}

const workload::AdminApplication* admin_of(const Run& run) {
  return dynamic_cast<const workload::AdminApplication*>(
      run.world().application(run.driver().roster().admin));
}

// Empty when there is none, or none that is certain.
std::optional<Decision> answer_to(const Run& run, std::size_t fault, CommandId command) {
  const workload::AdminApplication::Outcome* outcome = admin_of(run)->outcome(command);
  if (outcome == nullptr) return std::nullopt;
  Decision answer = decision_in(*outcome);
  const auto* operation = run.plan().model.faults[fault].action.as<scenario::faults::AdminFault>();
  // In ZooKeeper mode a topic that is still being deleted "exists". Only the message says so.
  const bool deleting = answer.message.ends_with("is marked for deletion.");
  const bool differs = deleting || run.driver().outcomes()[fault].conflicting.contains(command);
  if (operation != nullptr && operation->already_done(answer.error) && !differs) return Decision{};
  return is_uncertain(answer.error) ? std::nullopt : std::optional<Decision>(std::move(answer));
}

// "create topic orders"
std::string words_of(const scenario::Action& action) {
  const scenario::Action::Subjects subjects = action.subjects();
  std::string object = subjects.partition.empty() ? topic_of(action) : subjects.partition;
  if (!subjects.group.empty()) object = subjects.group;
  if (const auto* quota = action.as<scenario::faults::SetQuota>())
    object = quota->client_id.empty() ? quota->user : quota->client_id;
  if (const auto* change = action.as<scenario::faults::AclChange>()) object = change->acl.user;
  if (const auto* revoke = action.as<scenario::faults::RevokeCredentials>()) object = revoke->user;
  if (object.empty()) object = fmt::format("{}", fmt::join(action->target, ", "));
  if (object.empty()) return std::string(action.descriptor().name);
  return fmt::format("{} {}", action.descriptor().name, object);
}

// Whether the same was done for the topic later, by this fault or another.
bool done_later(const Run& run, const scenario::Action& refused, CommandId command) {
  const auto& faults = run.plan().model.faults;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const scenario::Action& action = faults[i].action;
    if (&action.descriptor() != &refused.descriptor() || topic_of(action) != topic_of(refused))
      continue;
    for (const CommandId later : run.driver().outcomes()[i].commands) {
      if (later <= command) continue;
      const auto answer = answer_to(run, i, later);
      if (answer && answer->error == ErrorCode::kNone) return true;
    }
  }
  return false;
}

// Whether a client writes to the topic or reads it, or one of its partitions ("orders-0").
bool is_used(const scenario::Model& model, const std::string& topic) {
  return std::any_of(model.clients.begin(), model.clients.end(), [&](const auto& client) {
    const auto& read = client.topics;
    return client.topic == topic || std::find(read.begin(), read.end(), topic) != read.end() ||
           std::any_of(client.assign.begin(), client.assign.end(), [&](const std::string& one) {
             return one == topic || one.substr(0, one.rfind('-')) == topic;
           });
  });
}

bool fits_quota(const std::string& named, const std::string& own) {
  return named.empty() || named == "<default>" || named == own;
}

// Whether a client has the quota's user and client id, and sends the requests that it limits.
bool limits_a_client(const Run& run, const scenario::faults::SetQuota& quota) {
  const scenario::Model& model = run.plan().model;
  const scenario::Roster& roster = run.driver().roster();
  const std::string& id = quota.client_id;
  const bool of_all = quota.request_percentage || quota.controller_mutation_rate;
  for (NodeIndex node(0); node.value() < run.world().size(); node = node.next()) {
    const auto* setup = dynamic_cast<const client::ClientSetup*>(run.world().setup(node).get());
    if (setup == nullptr) continue;
    const auto client = roster.client_of.find(node);
    const std::string user = !scenario::has_users(model.cluster.security) ? "ANONYMOUS"
                             : client == roster.client_of.end()
                                 ? std::string(scenario::kClusterUser)
                                 : scenario::user_of(model.clients[client->second]);
    if (!fits_quota(quota.user, user)) continue;
    const auto has_it = [&]<class Config>(const Config& config) {
      const bool limited = std::is_same_v<Config, ProducerConfig>
                               ? quota.producer_byte_rate.has_value()
                               : quota.consumer_byte_rate.has_value();
      return fits_quota(id, config.client.client_id) && (limited || of_all);
    };
    if (std::visit(has_it, setup->config) || (setup->producer && has_it(*setup->producer)))
      return true;
  }
  return std::ranges::any_of(roster.foreign,
                             [&id](const auto& real) { return fits_quota(id, real.first); });
}

bool is_quota_of_nobody(const Run& run, const scenario::Action& action) {
  const auto* quota = action.as<scenario::faults::SetQuota>();
  return quota != nullptr && !limits_a_client(run, *quota);
}

// Whether no leader moved its log start between a `delete records` of this fault and its answer.
bool deleted_no_records(const Run& run, const workload::AdminApplication& admin,
                        std::size_t fault) {
  const auto* deletes = run.plan().model.faults[fault].action.as<scenario::faults::DeleteRecords>();
  if (deletes == nullptr) return false;
  const TopicPartition named = scenario::faults::partition_of(deletes->partition);
  const std::vector<CommandId>& commands = run.driver().outcomes()[fault].commands;
  const auto& late = run.driver().late_answers();
  auto command = commands.begin();
  for (const scenario::Realised& fired : run.driver().realised()) {
    if (fired.fault != fault || command == commands.end()) continue;
    const auto answer = std::ranges::find(late, *command, &scenario::LateAnswer::command);
    const workload::AdminApplication::Outcome* outcome = admin.outcome(*command++);
    if (outcome == nullptr || decision_in(*outcome).error != ErrorCode::kNone) return false;
    // Apache Kafka shows only where its log starts now.
    if (run.world().options().foreign != nullptr) {
      const auto& told = protocol::as<protocol::DeleteRecordsResponse>(*outcome->response);
      if (told.topics.at(0).partitions.at(0).low_watermark > 0) return false;
      continue;
    }
    const Instant until =
        answer != late.end() ? answer->answered : *run.driver().ready_at() + fired.at + seconds(1);
    const auto is_meanwhile = [&](const checkers::LossEvent& one) {
      return one.kind == checkers::LossEvent::Kind::kDeleteRecords &&
             one.cause.event > fired.event && one.cause.time <= until;
    };
    for (const checkers::PartitionState& one : run.suite().state().partitions()) {
      if (one.promise.name == named.topic && one.ref.partition == named.partition &&
          std::ranges::any_of(one.losses, is_meanwhile))
        return false;
    }
  }
  return true;
}

std::optional<IdleFault::Kind> never_carried_out(const Run& run,
                                                 const workload::AdminApplication& admin,
                                                 std::size_t fault) {
  const scenario::FaultOutcome& asked = run.driver().outcomes()[fault];
  if (asked.needless == asked.applied || deleted_no_records(run, admin, fault))
    return IdleFault::Kind::kNotNeeded;
  const scenario::Action& action = run.plan().model.faults[fault].action;
  const auto* of_group = action.as<scenario::faults::ChangeGroupConfig>();
  if (is_quota_of_nobody(run, action) ||
      (of_group != nullptr && of_group->is_classic(run.plan().model)))
    return IdleFault::Kind::kNoTarget;
  std::optional<IdleFault::Kind> out;
  for (const CommandId command : asked.commands) {
    const auto answer = answer_to(run, fault, command);
    if (!answer || (decision_in(*admin.outcome(command)).changed_something() &&
                    !run.clients().moved_no_offset(command)))
      return std::nullopt;
    if (answer->error != ErrorCode::kNone) out = IdleFault::Kind::kRefused;
    if (!out) out = IdleFault::Kind::kNotNeeded;
  }
  return out;
}

// The admin client sends a request again that had no answer within its request.timeout.ms.
bool was_repeated(const Run& run, CommandId command) {
  const Duration timeout = milliseconds(ClientConfig().request_timeout_ms);
  return std::ranges::any_of(run.driver().late_answers(), [&](const scenario::LateAnswer& late) {
    return late.command == command && late.answered - late.asked > timeout;
  });
}

void add_refusal(std::vector<Refusal>& refusals, Refusal refusal) {
  const auto same = std::find_if(refusals.begin(), refusals.end(), [&](const Refusal& other) {
    return other.action == refusal.action && other.error == refusal.error &&
           other.message == refusal.message;
  });
  if (same == refusals.end()) {
    refusals.push_back(std::move(refusal));
    return;
  }
  ++same->times;
  same->for_good = same->for_good || refusal.for_good;
}

}  // namespace

NotDone not_done_of(const Run& run, std::size_t fault) {
  NotDone out;
  const scenario::FaultOutcome& asked = run.driver().outcomes()[fault];
  for (const CommandId command : asked.commands) {
    const workload::AdminApplication::Outcome* outcome = admin_of(run)->outcome(command);
    const Decision answer = outcome == nullptr ? Decision{} : decision_in(*outcome);
    if (answer.changed_something()) continue;
    out.times = std::min(out.times + 1, asked.applied);
    out.error = protocol::name_of(answer.error);
    if (!answer.message.empty()) out.error += fmt::format(" ({})", answer.message);
  }
  return out;
}

std::optional<IdleFault::Kind> never_done(const Run& run, std::size_t fault) {
  const workload::AdminApplication* admin = admin_of(run);
  const scenario::FaultOutcome& asked = run.driver().outcomes()[fault];
  if (admin == nullptr || asked.commands.empty()) {
    const bool needless = asked.needless > 0 && asked.needless == asked.applied;
    return needless ? std::optional(IdleFault::Kind::kNotNeeded) : std::nullopt;
  }
  const std::optional<IdleFault::Kind> kind =
      asked.continued_other ? std::nullopt : never_carried_out(run, *admin, fault);
  const auto* operation = run.plan().model.faults[fault].action.as<scenario::faults::AdminFault>();
  return kind || operation == nullptr || asked.denials > 0 ? kind : operation->without_denials();
}

bool is_unconfirmed(const Run& run, std::size_t fault) {
  return std::ranges::any_of(run.driver().outcomes()[fault].commands,
                             [&](CommandId command) { return !answer_to(run, fault, command); });
}

std::string late_answer_text(const Run& run, const scenario::LateAnswer& late) {
  const workload::AdminApplication::Outcome* outcome = admin_of(run)->outcome(late.command);
  const bool answered = outcome != nullptr && !is_uncertain(decision_in(*outcome).error);
  const scenario::Action& action = run.plan().model.faults[late.fault].action;
  const bool undoes =
      action.descriptor().can_last() &&
      std::ranges::count(run.driver().outcomes()[late.fault].commands, late.command) == 0;
  return fmt::format("the request {}{} {} after {} s", undoes ? "that ends " : "of ",
                     words_of(action), answered ? "is answered" : "times out",
                     in_seconds(late.answered - late.asked, 1));
}

std::vector<Refusal> refusals_of(const Run& run) {
  std::vector<Refusal> out;
  if (admin_of(run) == nullptr) return out;
  const auto& faults = run.plan().model.faults;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const scenario::Action& action = faults[i].action;
    const bool topic_in_use = !run.plan().model.expect.topics_may_be_refused &&
                              (action.as<scenario::faults::CreateTopic>() != nullptr ||
                               action.as<scenario::faults::DeleteTopic>() != nullptr) &&
                              is_used(run.plan().model, topic_of(action));
    for (const CommandId command : run.driver().outcomes()[i].commands) {
      const auto answer = answer_to(run, i, command);
      if (!answer || answer->error == ErrorCode::kNone) continue;
      std::string message = answer->message;
      if (was_repeated(run, command))
        message += fmt::format("{}an attempt that timed out may have succeeded",
                               message.empty() ? "" : " But ");
      add_refusal(out, {.action = words_of(action),
                        .error = std::string(protocol::name_of(answer->error)),
                        .message = message,
                        .for_good = topic_in_use && !done_later(run, action, command)});
    }
  }
  return out;
}

}  // namespace logarium::run
