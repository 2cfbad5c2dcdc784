#include "sim/drill/failures.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/config/value_text.hpp"
#include "engine/group/coordinator.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/disk.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/notices.hpp"
#include "sim/scenario/plan.hpp"

namespace logarium::drill {
namespace {

namespace faults = scenario::faults;
using scenario::Number;

// From the start of the last client until the fault.
constexpr Duration kWarmUp = seconds(15), kWarmUpMax = seconds(600);
// From the end of a fault until producers stop.
constexpr Duration kRecovery = seconds(15);
// What a scenario without phases leaves for the cluster to converge; it may take longer.
constexpr Duration kQuiesce = seconds(20);
constexpr Duration kDiskDelay = milliseconds(50);

std::string seconds_text(Duration time) {
  return fmt::format("{} s", static_cast<double>(time.whole_ms()) / 1000);
}

template <class Type>
scenario::Fault fault_at(Duration at, std::vector<std::string> targets, Type type = {}) {
  type.target = std::move(targets);
  scenario::Fault fault;
  fault.at = Number::of(at);
  fault.action = scenario::Action(type);
  return fault;
}

// Scenarios have no other way to say that a cluster has a quota, or a group its own configs.
bool is_standing(const scenario::Fault& fault) {
  return (fault.action.as<faults::SetQuota>() != nullptr ||
          fault.action.as<faults::ChangeGroupConfig>() != nullptr) &&
         fault.at == Number::of(Duration{}) && !fault.every && !fault.when && fault.after.empty();
}

std::string broker_target(std::int64_t broker) { return fmt::format("broker({})", broker); }
std::string controller_target(std::int64_t id) { return fmt::format("controller({})", id); }

// "brokers 1, 4"
std::string servers_text(std::string_view role, const std::vector<std::int64_t>& ids) {
  return fmt::format("{}{} {}", role, ids.size() > 1 ? "s" : "", fmt::join(ids, ", "));
}

// Until a member has its final assignment and has committed. Joins extend the initial rebalance
// delay once. With KIP-848 the first heartbeat after the assignment interval revokes a partition,
// and another assigns it.
Duration time_to_first_commit(const scenario::Cluster& cluster, const scenario::Client& member) {
  using scenario::ConfigKind;
  constexpr Duration kMargin = seconds(4);
  const auto protocol = member.config.find("group.protocol");
  const auto greatest = [&cluster](const std::string& name) {
    std::int64_t most = 0;
    for (const auto& [id, value] :
         broker_values(cluster, name, scenario::config_number({}, ConfigKind::kServer, name)))
      most = std::max(most, value);
    return most;
  };
  std::int64_t ms = protocol != member.config.end() && protocol->second.text == "consumer"
                        ? greatest("group.consumer.assignment.interval.ms") +
                              2 * greatest("group.consumer.heartbeat.interval.ms")
                        : 2 * greatest("group.initial.rebalance.delay.ms");
  if (member.commit == scenario::CommitKind::kAutomatic)
    ms += scenario::config_number(member.config, ConfigKind::kConsumer, "auto.commit.interval.ms");
  return milliseconds(ms) + kMargin;
}

// Until a commit is on disk, if one power loss can take all of its replicas. An established group
// loses only its latest commits then.
Duration time_to_sync_offsets(const scenario::Model& model, const Layout& layout) {
  const auto offsets = layout.topics.find(std::string(group::kOffsetsTopic));
  if (offsets == layout.topics.end()) return {};
  bool at_risk = false;
  for (const auto& [id, broker] : layout.brokers) at_risk |= offsets->second.depends_on({id});
  for (const auto& [rack, ids] : layout.racks()) at_risk |= offsets->second.depends_on(ids);
  if (!at_risk) return {};
  return model.disk.writeback_after.duration() + model.disk.writeback_interval.duration();
}

Duration warm_up_of(const scenario::Model& model, const Layout& layout,
                    std::vector<std::string>& notes) {
  const Duration sync = time_to_sync_offsets(model, layout);
  Duration out = kWarmUp, longest;
  for (const scenario::Client& client : model.clients) {
    const Duration needs =
        client.group.empty() ? kWarmUp : time_to_first_commit(model.cluster, client) + sync;
    longest = std::max(longest, needs);
    out = std::max(out, client.start.duration() + std::clamp(needs, kWarmUp, kWarmUpMax));
  }
  if (longest > kWarmUpMax)
    notes.push_back(
        fmt::format("failures begin after {}, when a group may have no committed offsets yet",
                    seconds_text(out)));
  return out;
}

class FailureList {
 public:
  FailureList(const scenario::Model& model, const Layout& layout, const FailureOptions& options,
              std::vector<std::string>& notes)
      : model_(model),
        layout_(layout),
        options_(options),
        notes_(notes),
        at_(warm_up_of(model, layout, notes)) {}

  std::vector<Failure> list() && {
    const std::string none(kNoFailure);
    out_.push_back({none, none, "no failure", "", {}, at_ + options_.lasts + kRecovery});
    const std::int64_t busiest = layout_.busiest_broker();
    const std::string name = fmt::format("broker {}", layout_.brokers.at(busiest).real_id);
    if (wants("rack")) add_racks();
    if (wants("broker")) {
      add({"broker",
           "broker",
           name + " lost",
           "power loss of the busiest broker",
           {},
           {},
           {busiest}},
          fault_at<faults::PowerLoss>(at_, {broker_target(busiest)}));
      add_needed_voter(busiest);
      add_only_replicas();
      add_needed_followers();
    }
    if (wants("restart")) add_restart();
    if (wants("disk")) {
      if (model_.sample > 1)
        notes_.emplace_back(
            "a sample only estimates the waits for a slow disk; run with --sample 1");
      faults::DiskSlow slow;
      slow.by = Number::of(kDiskDelay);
      add({"disk",
           "disk",
           "slow disk on " + name,
           fmt::format("each disk operation takes {} ms longer", kDiskDelay.whole_ms()),
           {},
           {}},
          fault_at(at_, {broker_target(busiest)}, slow));
    }
    if (wants("coordinator") || wants("consumer")) add_of_group();
    for (Failure& failure : out_) failure.warm_up = at_;
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool wants(std::string_view kind) const {
    const std::vector<std::string>& only = options_.only;
    return only.empty() || std::find(only.begin(), only.end(), kind) != only.end();
  }

  void add(Failure failure, scenario::Fault fault) {
    failure.detail += " for " + seconds_text(options_.lasts);
    failure.faults = {std::move(fault)};
    failure.chaos = at_ + kRecovery;
    out_.push_back(lasting(std::move(failure), options_.lasts));
  }

  // A quorum of one or two needs each of them. REQUIRES: the last failure is that of `busiest`.
  void add_needed_voter(std::int64_t busiest) {
    if (layout_.quorum_racks.size() > 2) return;
    notes_.push_back(
        fmt::format("no leader is elected while any {} is down; three tolerate one failure",
                    model_.cluster.has_zookeeper() ? "ZooKeeper server" : "controller"));
    out_.back().loses_quorum = is_needed_voter(busiest);
    if (out_.back().loses_quorum || layout_.voting_brokers.empty()) return;
    add_lost_broker(layout_.voting_brokers.front(), "a broker that the controller quorum needs");
  }
  [[nodiscard]] bool is_needed_voter(std::int64_t broker) const {
    return layout_.quorum_racks.size() <= 2 &&
           std::ranges::count(layout_.voting_brokers, broker) > 0;
  }

  void add_lost_broker(std::int64_t id, const std::string& what) {
    add({fmt::format("broker-{}", id),
         "broker",
         fmt::format("broker {} lost", layout_.brokers.at(id).real_id),
         "power loss of " + what,
         {},
         {},
         {id},
         is_needed_voter(id)},
        fault_at<faults::PowerLoss>(at_, {broker_target(id)}));
  }

  // Each topic with replication factor 1 loses a replica in some failure.
  void add_only_replicas() {
    for (const auto& entry : layout_.topics) {
      const Layout::Topic& topic = entry.second;
      const auto hits = [&](const Failure& one) { return topic.depends_on(one.without_power); };
      if (topic.in_use.empty() || std::ranges::any_of(out_, hits)) continue;
      const std::size_t index = std::ranges::max_element(topic.in_use, {}, [](const auto& one) {
                                  return one.second;
                                })->first;
      if (topic.assignment[index].size() > 1) continue;
      add_lost_broker(topic.assignment[index].front(),
                      fmt::format("the only replica of {}-{}", entry.first, index));
    }
  }

  // Each topic that needs one broker for its min.insync.replicas loses it in some failure. A fix
  // shows its gain only in one that leaves the quorum.
  void add_needed_followers() {
    for (const auto& entry : layout_.topics) {
      const Layout::Topic& topic = entry.second;
      const auto hits = [&](const Failure& one) {
        return topic.is_unavailable_without(one.without_power);
      };
      const auto shows = [&](const Failure& one) { return hits(one) && !one.loses_quorum; };
      if (std::ranges::any_of(out_, shows)) continue;
      std::optional<std::int64_t> needed;
      for (const auto& [id, broker] : layout_.brokers) {
        if (topic.is_unavailable_without({id}) &&
            (!needed || (is_needed_voter(*needed) && !is_needed_voter(id))))
          needed = id;
      }
      if (needed && !(is_needed_voter(*needed) && std::ranges::any_of(out_, hits)))
        add_lost_broker(*needed, fmt::format("a replica that a leader of {} needs", entry.first));
    }
  }

  // Notes it if the rest is no majority.
  bool holds_quorum(const std::string& rack) {
    if (!layout_.quorum_needs(rack)) return false;
    const std::int64_t inside = std::ranges::count(layout_.quorum_racks, rack);
    notes_.push_back(fmt::format(
        "rack {} has {} of {} {}, so no leader is elected without it; {}", printable(rack), inside,
        layout_.quorum_racks.size(),
        model_.cluster.has_zookeeper() ? "ZooKeeper servers" : "controllers",
        layout_.quorum_racks.size() == 4 ? "three or five in three racks would survive it"
                                         : "spread them over three racks"));
    return true;
  }

  void add_racks() {
    auto racks = layout_.racks();
    const bool ensemble = model_.cluster.has_zookeeper();
    std::map<std::string, std::vector<std::int64_t>> controllers;  // or ZooKeeper servers
    for (const auto& [id, controller] : layout_.controllers)
      controllers[controller.rack].push_back(id);
    for (std::int64_t id = 0; const std::string& rack : layout_.quorum_racks) {
      if (ensemble) controllers[rack].push_back(++id);
      if (!rack.empty()) racks.try_emplace(rack);
    }
    if (racks.empty()) notes_.emplace_back("no rack was lost: the brokers are in no rack");
    if (!racks.empty() && controllers.contains("")) {
      notes_.push_back(
          fmt::format("{} survive the loss of each rack; \"controller racks\" places them",
                      ensemble ? "ZooKeeper servers" : "separate controllers"));
    }
    for (const auto& [rack, brokers] : racks) {
      std::vector<std::string> targets, lost;
      std::vector<std::int64_t> ids;
      for (const std::int64_t id : brokers) {
        targets.push_back(broker_target(id));
        ids.push_back(layout_.brokers.at(id).real_id);
      }
      for (const std::int64_t id : controllers[rack])
        targets.push_back(ensemble ? fmt::format("zookeeper({})", id) : controller_target(id));
      if (!brokers.empty()) lost.push_back(servers_text("broker", ids));
      if (!controllers[rack].empty())
        lost.push_back(
            servers_text(ensemble ? "ZooKeeper server" : "controller", controllers[rack]));
      // broker.rack may be any text.
      std::string name = "rack-" + rack.substr(0, 100);
      std::replace_if(
          name.begin(), name.end(),
          [](char c) {
            return c != '-' && c != '.' && !std::isalnum(static_cast<unsigned char>(c));
          },
          '_');
      const auto taken = [&name](const Failure& other) { return other.name == name; };
      while (std::any_of(out_.begin(), out_.end(), taken)) name += '_';
      add({name,
           "rack",
           fmt::format("rack {} lost", rack),
           fmt::format("power loss of {}", fmt::join(lost, " and ")),
           {},
           {},
           brokers,
           holds_quorum(rack)},
          fault_at<faults::PowerLoss>(at_, std::move(targets)));
    }
  }

  // A restarted broker registers when its old session has timed out. It is unfenced two heartbeats
  // later, and catches up.
  void add_restart() {
    constexpr Duration kCatchUp = seconds(7), kPerController = seconds(5);
    const Duration start_time = model_.cluster.start_time.duration();
    const auto time_of = [this](const char* name) {
      return milliseconds(
          scenario::config_number(model_.cluster.config, scenario::ConfigKind::kServer, name));
    };
    // In ZooKeeper mode no old session delays a restart, and no real broker starts at once.
    const Duration down =
        model_.cluster.has_zookeeper() && start_time.ns == 0 ? seconds(10) : Duration{};
    const Duration step = start_time + down + kCatchUp + time_of("broker.session.timeout.ms") +
                          std::max(time_of("broker.heartbeat.interval.ms"), seconds(2)) * 2;
    Failure failure{"restart",
                    "restart",
                    "rolling restart",
                    fmt::format("graceful restart of each {} every {}",
                                model_.cluster.has_zookeeper() ? "broker, one" : "server, a broker",
                                seconds_text(step)),
                    {},
                    at_};
    if (down.ns > 0)
      failure.detail +=
          fmt::format(", down for {} unless a \"start time\" is set", seconds_text(down));
    if (down.ns == 0 && start_time.ns == 0)
      failure.detail += ", back at once unless a \"start time\" is set";
    for (const auto& [id, controller] : layout_.controllers) {
      failure.faults.push_back(fault_at<faults::Restart>(failure.chaos, {controller_target(id)}));
      failure.chaos = failure.chaos + start_time + kPerController;
    }
    for (const auto& [id, broker] : layout_.brokers) {
      failure.faults.push_back(down.ns > 0
                                   ? fault_at<faults::Stop>(failure.chaos, {broker_target(id)})
                                   : fault_at<faults::Restart>(failure.chaos, {broker_target(id)}));
      if (down.ns > 0) failure.faults.back().lasts = Number::of(down);
      failure.chaos = failure.chaos + step;
    }
    failure.chaos = failure.chaos + kRecovery;
    out_.push_back(std::move(failure));
  }

  // The one that reads the most bytes, and then has the most members; empty when there is none.
  [[nodiscard]] std::string busiest_group() const {
    std::map<std::string, std::pair<double, std::int64_t>> loads;
    for (const scenario::Client& client : model_.clients) {
      if (client.group.empty()) continue;
      double bytes = 0;
      for (const std::string& topic : client.topics)
        bytes += layout_.topics.at(topic).bytes_per_hour;
      auto& load = loads[client.group];
      load = {std::max(load.first, bytes), load.second + client.count.value()};
    }
    const auto less = [](const auto& a, const auto& b) { return a.second < b.second; };
    return loads.empty() ? "" : std::max_element(loads.begin(), loads.end(), less)->first;
  }

  [[nodiscard]] bool has_idle_members(const std::string& group) const {
    std::int64_t members = 0, partitions = 0;
    for (const scenario::Client& client : model_.clients) {
      if (client.group != group) continue;
      members += client.count.value();
      for (const std::string& topic : client.topics)
        partitions = std::max(partitions, std::ssize(layout_.topics.at(topic).in_use));
    }
    return members > partitions;
  }

  void add_of_group() {
    const std::string group = busiest_group();
    if (group.empty()) {
      notes_.emplace_back("no coordinator hung and no consumer died: there is no consumer group");
      return;
    }
    if (wants("coordinator")) {
      add({"coordinator",
           "coordinator",
           fmt::format("coordinator of {} hangs", group),
           "its broker is paused",
           {},
           {}},
          fault_at<faults::Pause>(at_, {fmt::format("coordinator({})", group)}));
      // Only the run shows which broker that is.
      out_.back().loses_quorum =
          !layout_.voting_brokers.empty() && is_needed_voter(layout_.voting_brokers.front());
    }
    if (wants("consumer")) {
      if (has_idle_members(group)) {
        notes_.push_back(fmt::format(
            "{} has more members than any of its topics has partitions in use, so the one that "
            "dies may have had none",
            group));
      }
      add({"consumer",
           "consumer",
           fmt::format("a consumer of {} dies", group),
           "its first member is killed, and stays away",
           {},
           {}},
          fault_at<faults::Crash>(at_, {fmt::format("members({})[0]", group)}));
    }
  }

  const scenario::Model& model_;
  const Layout& layout_;
  const FailureOptions& options_;
  std::vector<std::string>& notes_;
  Duration at_;
  std::vector<Failure> out_;
};

}  // namespace

scenario::Model steady_model(const scenario::Model& model, std::uint64_t seed,
                             std::vector<std::string>& notes) {
  const auto is_failure = [](const scenario::Fault& fault) { return !is_standing(fault); };
  scenario::Model faultless = model;
  const bool had_failures = std::erase_if(faultless.faults, is_failure) > 0;
  for (std::string& notice : scenario::notices(faultless)) notes.push_back(std::move(notice));
  if (had_failures) notes.emplace_back("the scenario's own faults are left out");
  if (!faultless.faults.empty())
    notes.emplace_back("quotas and group configs that are set at 0 s apply in every run");
  const scenario::Plan plan = scenario::resolve(model, seed);
  scenario::Model out = plan.model;
  out.schema.clear();
  out.proves.clear();
  std::erase_if(out.faults,
                [&](const auto& one) { return is_failure(model.faults.at(one.origin)); });
  for (scenario::Fault& quota : out.faults) quota.optional = true;
  out.phases.clear();
  out.expect = {};
  out.budget = scenario::BudgetKind::kOff;
  out.strict = true;
  const auto late = [&plan](const auto& client) { return client.start.duration() >= plan.chaos; };
  if (std::erase_if(out.clients, late) > 0)
    notes.emplace_back("clients that start after the scenario's chaos are left out");
  bool limited = false;
  for (scenario::Client& client : out.clients)
    limited = std::exchange(client.records, Number::constant(0)).value() > 0 || limited;
  if (limited) notes.emplace_back("producers do not stop at their limit of records");
  return out;
}

std::vector<Failure> failures_of(const scenario::Model& steady, const Layout& layout,
                                 const FailureOptions& options, std::vector<std::string>& notes) {
  return FailureList(steady, layout, options, notes).list();
}

Failure lasting(Failure failure, Duration lasts) {
  failure.faults.front().lasts = Number::of(lasts);
  failure.chaos = failure.chaos + lasts - failure.lasts;
  failure.lasts = lasts;
  return failure;
}

scenario::Model with_failure(scenario::Model steady, const Failure& failure) {
  steady.name = failure.name;
  steady.faults.insert(steady.faults.end(), failure.faults.begin(), failure.faults.end());
  steady.duration = Number::of(failure.chaos + kQuiesce);
  steady.phases = {{scenario::PhaseKind::kChaos, Number::of(failure.chaos)}};
  return steady;
}

}  // namespace logarium::drill
