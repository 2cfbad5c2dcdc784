#include "sim/lab/standing.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/note_group.hpp"
#include "engine/base/printable.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/protocol/api_key.hpp"
#include "sim/lab/lab.hpp"
#include "sim/scenario/faults/network.hpp"

namespace logarium::lab {
namespace {

constexpr std::size_t kToldMax = 5;  // of each kind

// A client that wants SASL gives up when the broker does not offer it.
bool has_only_greeted(const Client& client) {
  using protocol::ApiKey;
  return std::all_of(client.last.begin(), client.last.end(), [](const auto& one) {
    const auto key = static_cast<ApiKey>(one.first.second);
    return key == ApiKey::kApiVersions || key == ApiKey::kSaslHandshake;
  });
}

std::optional<std::int64_t> summed_lag(const run::Run& run, const std::string& group,
                                       const std::vector<std::string>& topics) {
  const checkers::GroupState* known = run.suite().state().groups().find(group_ref(group));
  if (known == nullptr || known->partitions.empty()) return std::nullopt;
  std::int64_t lag = 0;
  for (const auto& [ref, records] :
       run::lags_of(run.suite().state(), run.history(), run.group_costs(), group)) {
    const std::string* topic = run.driver().watch().name_of(ref.topic);
    if (topic != nullptr && run::fits_any(topics, *topic)) lag += records;
  }
  return lag;
}

void add_groups(const run::Run& run, const std::vector<std::string>& topics,
                std::vector<std::string>& out) {
  const std::size_t enough = out.size() + kToldMax;
  for (const auto& [name, members] : run.driver().roster().foreign_members) {
    const note::GroupStateChanged* group = run.driver().watch().group(name);
    const std::optional<std::int64_t> lag = summed_lag(run, name, topics);
    const bool unsettled = group != nullptr && group->members > 0 && topics.empty() &&
                           group->state != note::GroupState::kStable;
    if (out.size() >= enough || (lag.value_or(0) == 0 && !unsettled)) continue;
    out.push_back(fmt::format(
        "group {} {}{}{}", printable(name), unsettled ? "is rebalancing" : "",
        unsettled && lag > 0 ? ", and " : "",
        lag > 0 ? fmt::format("has a lag of {} beyond its committed offsets", *lag) : ""));
  }
}

// Whether a fault has given the error to an offset commit.
bool was_injected(const run::Run& run, protocol::ErrorCode error) {
  const std::vector<scenario::Fault>& faults = run.plan().model.faults;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto* fault = faults[i].action.as<scenario::faults::InjectedError>();
    if (fault != nullptr && fault->error == protocol::name_of(error) &&
        fault->api.ends_with("OffsetCommit") &&
        run.driver().progress(run.world(), i).tally.hits > 0)
      return true;
  }
  return false;
}

void add_open_transactions(const run::Run& run, const std::vector<std::string>& topics,
                           std::vector<std::string>& out) {
  const checkers::ClusterState& state = run.suite().state();
  if (!state.transactions().any_open()) return;
  const std::size_t enough = out.size() + kToldMax;
  for (const checkers::PartitionState& partition : state.partitions()) {
    const std::string* topic = run.driver().watch().name_of(partition.ref.topic);
    if (topic == nullptr || partition.deleted || metadata::is_internal(*topic)) continue;
    const Offset stable = state.transactions().stable_end(partition);
    if (stable == partition.ghost_end || !run::fits_any(topics, *topic) || out.size() >= enough)
      continue;
    out.push_back(fmt::format(
        "a transaction is open in {}-{}: read_committed consumers are blocked at offset {}", *topic,
        partition.ref.partition.value(), stable.value()));
  }
}

std::string_view why_commit_failed(protocol::ErrorCode error) {
  switch (error) {
    case protocol::ErrorCode::kFencedInstanceId:
      return "another member had joined with the same group.instance.id";
    case protocol::ErrorCode::kIllegalGeneration:
      return "the member had not learned of the group's new generation yet";
    case protocol::ErrorCode::kUnknownMemberId:
      return "it had rebalanced without the member, for example after max.poll.interval.ms or "
             "session.timeout.ms";
    case protocol::ErrorCode::kOffsetMetadataTooLarge:
      return "the metadata exceeds offset.metadata.max.bytes";
    case protocol::ErrorCode::kInvalidCommitOffsetSize:
      return "the offsets exceed the max.message.bytes of __consumer_offsets";
    default:
      return "no ACL allows it";
  }
}

}  // namespace

std::optional<std::int64_t> lag_of(const run::Run& run, const std::string& group) {
  return summed_lag(run, group, {});
}

std::int64_t unreplicated_of(const run::Run& run, const std::string& group) {
  std::int64_t records = 0;
  for (const auto& [ref, lag] :
       run::lags_of(run.suite().state(), run.history(), run.group_costs(), group)) {
    const checkers::PartitionState* partition = run.suite().state().find(ref);
    if (partition == nullptr || partition->deleted || !partition->leader) continue;
    if (const checkers::ReplicaState* leader = partition->replica(*partition->leader))
      records += std::max<std::int64_t>(leader->log_end - partition->ghost_end, 0);
  }
  return records;
}

bool lacks_coordinator(const run::Run& run, const std::string& group) {
  const auto ref = scenario::home_of(group::kOffsetsTopic, group, run.driver().watch());
  const checkers::PartitionState* home = ref ? run.suite().state().find(*ref) : nullptr;
  if (home == nullptr) return false;
  const checkers::ReplicaState* leader = home->leader ? home->replica(*home->leader) : nullptr;
  return leader == nullptr || !home->legitimate(*leader) ||
         !run.suite().state().node(leader->node).up;
}

std::set<history::ClientId> clients_of_earlier_tests(const Lab& lab,
                                                     const run::Evidence& evidence) {
  Instant began = kNever;
  for (const auto& [ref, partition] : lab.run().history().partitions()) {
    if (evidence.covers(partition.topic)) began = std::min(began, partition.created);
  }
  std::set<history::ClientId> out;
  if (evidence.topics.empty() || began == kNever) return out;
  const auto is_recent = [began](const auto& asked) { return asked.second.at >= began; };
  for (const auto& [id, client] : lab.clients().all()) {
    if (std::ranges::none_of(client.last, is_recent)) out.insert(client.node.value());
  }
  return out;
}

void add_silence(const Lab& lab, const Fates& fates, bool wanted, run::Evidence& evidence) {
  const std::string_view hint = lab.security() == nullptr
                                    ? "the lab has no SASL or TLS; set "
                                      "security.protocol=PLAINTEXT, or start it with --security"
                                    : "use the client properties of the lab's ready line";
  std::vector<std::string> stuck;
  bool any_served = false;
  // In a shared lab only the use of a test's topics shows that it was served.
  const auto is_read = [&evidence](const auto& one) {
    return evidence.covers(one.second.topic) && !one.second.readings.empty();
  };
  const bool used = evidence.topics.empty() || !fates.all().empty() ||
                    std::ranges::any_of(lab.run().history().partitions(), is_read);
  const std::set<history::ClientId> earlier = clients_of_earlier_tests(lab, evidence);
  for (const auto& [id, client] : lab.clients().all()) {
    if (client.requests == 0 || earlier.contains(client.node.value())) continue;
    const bool has_sasl = lab.security() != nullptr && lab.security()->has_sasl();
    const bool served = has_sasl ? client.authenticated : !has_only_greeted(client);
    any_served = any_served || served;
    if (served || stuck.size() == kToldMax) continue;
    if (!lab.feed().was_answered(client.node)) {
      stuck.push_back(fmt::format("client {} never got a response", printable(id)));
      continue;
    }
    stuck.push_back(
        fmt::format("client {} {}: {}", printable(id),
                    has_sasl ? "never authenticated" : "sent nothing after its handshake", hint));
  }
  if (const std::int64_t closed = lab.gateway().unreadable(); closed > 0) {
    stuck.push_back(fmt::format("{} connections {}: {}", closed,
                                lab.security() == nullptr ? "did not use the Kafka protocol"
                                                          : "failed before their first request",
                                hint));
  }
  if (!any_served && stuck.empty()) evidence.remarks.emplace_back("no client has connected");
  std::vector<std::string>& lines =
      (any_served && used) || wanted ? evidence.remarks : evidence.doubts;
  lines.insert(lines.end(), stuck.begin(), stuck.end());

  std::int64_t written = 0, in_vain = 0, unstored = 0;
  for (const Fate& fate : fates.all()) {
    written += fate.acked + std::min(fate.unanswered, fate.stored);
    in_vain += fate.failed + fate.unknown;
    unstored += std::clamp(fate.acked + fate.unanswered - fate.stored, 0, fate.unanswered);
  }
  std::vector<std::string>& silence = wanted ? evidence.remarks : evidence.doubts;
  const auto failing = lab.feed().commits().failing_transactions(evidence);
  if (written == 0 && in_vain + unstored > 0) {
    silence.emplace_back("no record was acknowledged");
  } else if (written == 0 && failing) {
    silence.push_back(fmt::format("no record was acknowledged; transactions of {} fail with {}",
                                  printable(failing->first), protocol::name_of(failing->second)));
  }
  if (unstored > 0)
    evidence.remarks.push_back(fmt::format("{} records sent with acks=0 are not stored", unstored));
}

void add_left_undone(const Lab& lab, run::Evidence& evidence) {
  add_groups(lab.run(), evidence.topics, evidence.remarks);
  add_open_transactions(lab.run(), evidence.topics, evidence.remarks);
  for (const auto& [key, commits] : lab.feed().reads().refused_commits()) {
    const std::string_view why = was_injected(lab.run(), key.second)
                                     ? "a fault has injected that error"
                                     : why_commit_failed(key.second);
    evidence.remarks.push_back(fmt::format("group {} rejected {} offset commit{} with {}: {}",
                                           printable(key.first), commits, commits == 1 ? "" : "s",
                                           protocol::name_of(key.second), why));
  }
  for (const auto& [group, time] : evidence.doubtful_reads) {
    evidence.remarks.push_back(fmt::format(
        "a client looked for the coordinator of group {} for {}; the time without reads "
        "leaves that out, because the client had not joined yet",
        printable(group), to_string(milliseconds(time.whole_ms()))));
  }
  for (const std::string& id : lab.feed().reads().ambiguous()) {
    evidence.remarks.push_back(fmt::format(
        "several groups read one topic with the client.id \"{}\", so each is credited with the "
        "others' fetches; {}",
        printable(id), advice_on_shared_id(lab.run(), id)));
  }
}

}  // namespace logarium::lab
