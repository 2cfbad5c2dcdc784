#include "sim/checkers/coverage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/checkers/catalogue.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/names.hpp"
#include "sim/checkers/suite.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/history.hpp"

namespace logarium::checkers {
namespace {

// The safety properties that must have been checked, by what happened in the run. Any other
// applies when its checker sees what it is about: a truncation, a compaction, a shutdown.
std::set<std::string_view> applying(const ClusterState& state, const world::World& world) {
  std::set<std::string_view> ids;
  const bool kraft = !state.has_zookeeper();
  if (state.counts().elections > 0) ids.insert("F1");
  if (state.counts().elections > 0 && kraft) ids.insert({"Q1", "Q3"});
  if (state.counts().acked > 0 && !kraft) ids.insert({"Z1", "Q3"});
  if (state.counts().acked > 0) ids.insert("R3");
  if (state.counts().acked > 0 && kraft && !world.options().security.super_user.empty()) {
    ids.insert("A1");
  }
  for (const PartitionState& partition : state.partitions()) {
    if (partition.ghost.empty()) continue;
    if (partition.ref == kMetadataPartition) {
      ids.insert("Q4");
    } else {
      ids.insert({"R1", "R2", "R4", "R6", "R8", "R9", "R10", "R11"});
    }
  }
  for (const GroupState& group : state.groups().all()) {
    for (const GroupPartition& partition : group.partitions) {
      if (!partition.owners.empty()) ids.insert({"G1", "G3", "G7"});
    }
  }
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const workload::Application* application = world.application(NodeIndex(i));
    const workload::History* history = application ? application->history() : nullptr;
    if (history == nullptr) continue;
    if (!history->polls().empty()) ids.insert({"R13", "K3", "K4", "K5", "K7", "K8"});
    const NodeState& node = state.node(NodeIndex(i));
    if (node.acked == 0 || node.acks != std::int16_t{-1}) continue;
    if (node.idempotent) ids.insert({"R14", "R15", "K9"});
    if (application->transaction_history() != nullptr) ids.insert({"T1", "T3", "T4", "T6"});
  }
  return ids;
}

bool never_ended(const ClusterState& state, const ExcuseUse& use) {
  if (use.excuse != Excuse::kCorruptHeader) return row_of(use.excuse).open_ended;
  return !use.first.partition || state.find(*use.first.partition)->misled();
}

std::string switched_off_text(const ExcuseUse& use) {
  const std::string where = use.first.partition ? name_of(*use.first.partition) : use.first.subject;
  return fmt::format("switched off{}{} ({})", where.empty() ? "" : " for ", where,
                     row_of(use.excuse).name);
}

}  // namespace

std::vector<PropertyResult> results_of(const ClusterState& state, const world::World& world,
                                       const Findings& findings, Judged judged) {
  const std::set<std::string_view> applies = applying(state, world);
  const std::vector<ExcuseUse> uses = findings.excuses();
  std::vector<PropertyResult> results;
  for (const Property& property : all_properties()) {
    PropertyResult& result = results.emplace_back();
    result.id = property.id;
    result.tally.checked = findings.checks_of(property);
    result.violated = std::any_of(findings.violations().begin(), findings.violations().end(),
                                  [&](const auto& one) { return one.property.id == property.id; });
    const bool safety = !property.id.starts_with('L');
    for (const ExcuseUse& use : uses) {
      if (use.property != property.id) continue;
      result.tally.excuses[std::string(row_of(use.excuse).name)] += use.count;
      if ((safety || use.excuse == Excuse::kLostQuorum) && result.not_judged.empty() &&
          never_ended(state, use)) {
        result.not_judged = switched_off_text(use);
      }
    }
    const bool due =
        applies.contains(property.id) && (judged == Judged::kAll || is_of_servers(property));
    if (due && result.tally.checked == 0 && result.tally.excuses.empty()) {
      result.not_judged = "never checked";
    }
    const world::ForeignServers* foreign = world.options().foreign.get();
    if (foreign != nullptr && std::ranges::count(foreign->properties, property.id) == 0) {
      result.not_judged = kNotObservable;
    }
  }
  return results;
}

}  // namespace logarium::checkers
