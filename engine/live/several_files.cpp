// The plans of several server.properties files as that of one process.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <system_error>
#include <utility>

#include "engine/live/server_properties.hpp"
#include "engine/live/zookeeper_mode.hpp"

namespace logarium::live {
namespace {

struct FilePlan {
  std::string path;
  ClusterPlan plan;
  [[nodiscard]] const NodePlan& node() const { return plan.nodes.front(); }
};

std::filesystem::path real_directory(const NodePlan& node) {
  std::error_code ignored;
  const std::filesystem::path whole = std::filesystem::absolute(node.directory, ignored);
  return std::filesystem::weakly_canonical(whole, ignored) / "";
}

// Why two files cannot be nodes of one cluster; empty when they can.
std::string conflict_of(const FilePlan& a, const FilePlan& b) {
  if (a.plan.zookeeper.has_value() != b.plan.zookeeper.has_value()) {
    return "one is for KRaft mode, the other for ZooKeeper mode";
  }
  if (a.node().id == b.node().id) {
    return fmt::format("both have {}.id={}", a.plan.zookeeper ? "broker" : "node",
                       a.node().id.value());
  }
  if (a.plan.zookeeper && to_string(*a.plan.zookeeper) != to_string(*b.plan.zookeeper)) {
    return "they have different zookeeper.connect";
  }
  if (a.plan.voters != b.plan.voters) return "they have different controller.quorum.voters";
  if (real_directory(a.node()) == real_directory(b.node())) {
    return fmt::format("both keep their logs in {}; give each its own log.dirs, or use --data",
                       a.node().directory);
  }
  for (const auto& [inner, outer] : {std::pair(&a.node(), &b.node()), {&b.node(), &a.node()}}) {
    if (real_directory(*inner).string().starts_with(real_directory(*outer).string())) {
      return fmt::format(
          "the log directory {} is inside {}; give each its own log.dirs, or use --data",
          inner->directory, outer->directory);
    }
  }
  const bool both_named = !a.plan.cluster_id.empty() && !b.plan.cluster_id.empty();
  if (both_named && a.plan.cluster_id != b.plan.cluster_id)
    return "they have different cluster ids";
  return {};
}

void add_file(ClusterPlan& all, const ClusterPlan& one) {
  all.nodes.push_back(one.nodes.front());
  all.voters = one.voters;
  all.zookeeper = one.zookeeper;
  if (all.cluster_id.empty()) all.cluster_id = one.cluster_id;
  all.remarks.insert(all.remarks.end(), one.remarks.begin(), one.remarks.end());
  all.warnings.insert(all.warnings.end(), one.warnings.begin(), one.warnings.end());
}

}  // namespace

Result<ClusterPlan> plan_from_files(const std::vector<ServerFile>& files) {
  std::vector<FilePlan> read;
  std::vector<std::string> mistakes;
  for (const ServerFile& file : files) {
    Result<ClusterPlan> plan = plan_from_file(file);
    if (!plan) {
      mistakes.push_back(plan.error().message);
      continue;
    }
    FilePlan next{file.path, std::move(plan).value()};
    if (file.log_dir && files.size() > 1) {
      next.plan.nodes.front().directory += fmt::format("/node-{}", next.node().id.value());
    }
    for (const FilePlan& before : read) {
      const std::string conflict = conflict_of(before, next);
      if (conflict.empty()) continue;
      mistakes.push_back(fmt::format("{} and {}: {}", before.path, next.path, conflict));
      break;
    }
    read.push_back(std::move(next));
  }
  if (!mistakes.empty()) return Error{fmt::format("{}", fmt::join(mistakes, "\n"))};
  ClusterPlan all;
  for (const FilePlan& one : read) add_file(all, one.plan);
  return all;
}

}  // namespace logarium::live
