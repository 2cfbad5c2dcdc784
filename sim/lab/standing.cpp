#include "sim/lab/standing.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/note_group.hpp"
#include "engine/base/printable.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/run/skipped.hpp"

namespace logarium::lab {
namespace {

constexpr std::size_t kToldMax = 5;  // of each kind

void add_silence(const Clients& clients, const Fates& fates, std::vector<std::string>& out) {
  const auto has_asked = [](const auto& one) { return one.second.requests > 0; };
  if (std::none_of(clients.all().begin(), clients.all().end(), has_asked)) {
    out.emplace_back("no client has connected");
  }
  std::int64_t acked = 0, in_vain = 0, unstored = 0;
  for (const Fate& fate : fates.all()) {
    acked += fate.acked;
    in_vain += fate.failed + fate.unknown;
    unstored += std::clamp(fate.acked + fate.unanswered - fate.stored, 0, fate.unanswered);
  }
  if (acked == 0 && in_vain > 0) out.emplace_back("NO record was acknowledged");
  if (unstored > 0) out.push_back(fmt::format("{} sent with acks=0 are not stored", unstored));
}

void add_groups(const run::Run& run, const std::vector<std::string>& topics,
                std::vector<std::string>& out) {
  const std::size_t enough = out.size() + kToldMax;
  for (const auto& [name, members] : run.driver().roster().foreign_members) {
    const note::GroupStateChanged* group = run.driver().watch().group(group_ref(name));
    const std::optional<std::int64_t> lag = lag_of(run, name, topics);
    const bool unsettled = group != nullptr && group->members > 0 && topics.empty() &&
                           group->state != note::GroupState::kStable;
    if (out.size() >= enough || (lag.value_or(0) == 0 && !unsettled)) continue;
    out.push_back(fmt::format(
        "group {} {}{}{}", printable(name), unsettled ? "is in the middle of a rebalance" : "",
        unsettled && lag > 0 ? ", and " : "",
        lag > 0 ? fmt::format("has a lag of {}: so many records are beyond its commits", *lag)
                : ""));
  }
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
    if (stable == partition.ghost_end || !fits_any(topics, *topic) || out.size() >= enough)
      continue;
    out.push_back(fmt::format(
        "a transaction is open in {}-{}: read_committed consumers get nothing from offset {} on",
        *topic, partition.ref.partition.value(), stable.value()));
  }
}

}  // namespace

std::optional<std::int64_t> lag_of(const run::Run& run, const std::string& group,
                                   const std::vector<std::string>& topics) {
  const checkers::GroupState* known = run.suite().state().groups().find(group_ref(group));
  if (known == nullptr || known->partitions.empty()) return std::nullopt;
  std::int64_t lag = 0;
  for (const checkers::GroupPartition& one : known->partitions) {
    const std::string* topic = run.driver().watch().name_of(one.ref.topic);
    if (topic != nullptr && fits_any(topics, *topic)) lag += run::lag_in(run.suite().state(), one);
  }
  return lag;
}

std::vector<std::string> left_undone(const run::Run& run, const Clients& clients,
                                     const Fates& fates, const std::vector<std::string>& topics) {
  std::vector<std::string> out;
  if (run.plan().model.clients.empty()) add_silence(clients, fates, out);
  add_groups(run, topics, out);
  add_open_transactions(run, topics, out);
  return out;
}

}  // namespace logarium::lab
