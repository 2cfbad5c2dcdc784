#include "sim/drill/risks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "engine/group/coordinator.hpp"
#include "engine/txn/records.hpp"

namespace logarium::drill {
namespace {

using ReplicaIds = std::vector<std::int64_t>;

class RiskFinder {
 public:
  explicit RiskFinder(const Layout& layout) : layout_(layout) {
    for (const auto& [name, topic] : layout.topics) {
      for (const ReplicaIds& replicas : topic.assignment) {
        for (const std::int64_t broker : replicas) ++load_[broker];
      }
    }
  }

  [[nodiscard]] std::vector<std::string> kinds(const Layout::Topic& topic) const {
    bool single = false, tight = false, above = false, one_rack = false, few = false;
    for (const ReplicaIds& replicas : topic.assignment) {
      single = single || replicas.size() == 1;
      if (replicas.size() == 1) continue;
      const std::int64_t needed = topic.min_isr_of(replicas);
      tight = tight || needed == std::ssize(replicas);
      above = above || needed > std::ssize(replicas);
      one_rack = one_rack || survivors(replicas) == 0;
      few = few || (needed < std::ssize(replicas) && survivors(replicas) < needed);
    }
    std::vector<std::string> out;
    if (single) out.emplace_back("replication factor 1");
    if (tight) out.emplace_back("min.insync.replicas equals the replication factor");
    if (above) out.emplace_back("min.insync.replicas exceeds the replication factor");
    if (one_rack) out.emplace_back("all replicas in one rack");
    if (few && !one_rack) out.emplace_back("too few replicas outside one rack");
    return out;
  }

  [[nodiscard]] std::vector<std::size_t> partitions_at_risk(const Layout::Topic& topic) const {
    std::vector<std::size_t> out;
    Layout::Topic one = topic;
    for (std::size_t i = 0; i < topic.assignment.size(); ++i) {
      one.assignment = {topic.assignment[i]};
      if (!kinds(one).empty()) out.push_back(i);
    }
    return out;
  }

  // Changes the topic, and returns how. More replicas are preferred to a lower min.insync.replicas,
  // and that never falls below 2.
  std::string fix(Layout::Topic& topic) {
    const std::int64_t before = scenario::fewest_replicas(topic.assignment);
    const bool tight = before == 1 || topic.min_insync_replicas >= before;
    const std::int64_t factor =
        tight ? std::max(before, std::min<std::int64_t>(3, std::ssize(layout_.brokers))) : before;
    std::vector<std::string> changes;
    const std::int64_t min_isr = topic.min_insync_replicas;
    lower_min_isr(topic, factor - 1);
    bool moved = false;
    for (ReplicaIds& replicas : topic.assignment) {
      if (replicas.size() > 1 && survivors(replicas) < topic.min_insync_replicas) {
        ReplicaIds spread = filled({replicas.front()}, std::ssize(replicas), replicas);
        if (survivors(spread) > survivors(replicas)) {
          replicas = std::move(spread);
          moved = true;
        }
      }
      replicas = filled(replicas, factor, {});
    }
    add_replicas_for_racks(topic, factor);
    std::int64_t left = min_isr;
    for (const ReplicaIds& replicas : topic.assignment) left = std::min(left, survivors(replicas));
    lower_min_isr(topic, left);
    if (topic.min_insync_replicas != min_isr)
      changes.push_back(fmt::format("min.insync.replicas={}", topic.min_insync_replicas));
    if (const std::int64_t after = scenario::fewest_replicas(topic.assignment); after != before)
      changes.insert(changes.begin(), fmt::format("replication factor {}", after));
    if (moved) changes.emplace_back("replicas spread over the racks");
    return fmt::format("{}", fmt::join(changes, " and "));
  }

 private:
  static void lower_min_isr(Layout::Topic& topic, std::int64_t to) {
    if (to < 2 || to >= topic.min_insync_replicas) return;
    topic.min_insync_replicas = to;
    topic.lower_min_isr.clear();
  }

  // The least factor that ends the risk, if there is one. Two racks need twice min.insync.replicas.
  void add_replicas_for_racks(Layout::Topic& topic, std::int64_t factor) {
    if (kinds(topic).empty()) return;
    const std::int64_t most =
        std::min(std::max(factor + 1, 2 * topic.min_insync_replicas), std::ssize(layout_.brokers));
    auto load_before = load_;
    for (Layout::Topic more = topic; factor < most;) {
      ++factor;
      for (ReplicaIds& replicas : more.assignment) replicas = filled(replicas, factor, {});
      if (!kinds(more).empty()) continue;
      topic = std::move(more);
      return;
    }
    load_ = std::move(load_before);
  }

  [[nodiscard]] std::int64_t in_rack_of(std::int64_t broker, const ReplicaIds& replicas) const {
    const std::string& rack = layout_.brokers.at(broker).rack;
    return std::count_if(replicas.begin(), replicas.end(), [&](std::int64_t other) {
      return !rack.empty() && layout_.brokers.at(other).rack == rack;
    });
  }

  // The replicas that the worst loss of a rack leaves.
  [[nodiscard]] std::int64_t survivors(const ReplicaIds& replicas) const {
    std::int64_t lost = 0;
    for (const std::int64_t broker : replicas) lost = std::max(lost, in_rack_of(broker, replicas));
    return std::ssize(replicas) - lost;
  }

  // Adds replicas: in the emptiest rack, then one of `former`, then on the emptiest broker. A
  // broker without a rack comes last, since it may share the fate of any rack.
  ReplicaIds filled(ReplicaIds replicas, std::int64_t factor, const ReplicaIds& former) {
    const auto cost = [&](std::int64_t broker) {
      return std::tuple(std::count(replicas.begin(), replicas.end(), broker),
                        layout_.brokers.at(broker).rack.empty(), in_rack_of(broker, replicas),
                        -std::count(former.begin(), former.end(), broker), load_[broker]);
    };
    while (std::ssize(replicas) < factor) {
      std::int64_t best = layout_.brokers.begin()->first;
      for (const auto& [id, broker] : layout_.brokers) best = cost(id) < cost(best) ? id : best;
      ++load_[best];
      replicas.push_back(best);
    }
    return replicas;
  }

  const Layout& layout_;
  std::map<std::int64_t, std::int64_t> load_;  // replicas by broker
};

// The brokers' configs for these topics apply only when Kafka creates them. __consumer_offsets has
// no min.insync.replicas of its own, so that of the brokers applies as to any topic.
std::string remark_on_fix(const std::string& topic, const Layout::Topic& before,
                          const Layout::Topic& after) {
  if (topic != group::kOffsetsTopic && topic != txn::kStateTopic) return {};
  std::vector<std::string> steps;
  if (after.assignment != before.assignment) steps.emplace_back("reassign the partitions of");
  if (after.min_insync_replicas != before.min_insync_replicas && topic == txn::kStateTopic)
    steps.emplace_back("set min.insync.replicas on");
  if (steps.empty()) return {};
  return fmt::format("{} {}; the brokers' own configs for it apply only when Kafka creates it",
                     fmt::join(steps, " and "), topic);
}

std::vector<std::string> needed_by_quorum(const Layout& layout) {
  std::vector<std::string> out;
  for (const auto& [rack, brokers] : layout.racks()) {
    if (layout.quorum_needs(rack)) out.push_back("rack " + rack);
  }
  for (const std::int64_t id : layout.voting_brokers) {
    if (layout.quorum_racks.size() <= 2)
      out.push_back(fmt::format("broker {}", layout.brokers.at(id).real_id));
  }
  return out;
}

}  // namespace

Risks risks_of(const scenario::Model& steady, const Layout& layout) {
  RiskFinder finder(layout);
  Risks out{{}, needed_by_quorum(layout), steady};
  for (scenario::Topic& topic : out.fixed.topics) {
    const Layout::Topic& before = layout.topics.at(topic.name);
    Layout::Topic after = before;
    if (std::vector<std::string> kinds = finder.kinds(before); !kinds.empty()) {
      std::string fix = finder.fix(after);
      out.topics.push_back({topic.name, std::move(kinds), finder.partitions_at_risk(before),
                            std::move(fix), after, finder.kinds(after),
                            remark_on_fix(topic.name, before, after)});
    }
    topic.replication_factor =
        scenario::Number::constant(scenario::fewest_replicas(after.assignment));
    topic.assignment = std::move(after.assignment);
    if (after.min_insync_replicas != before.min_insync_replicas)
      topic.config["min.insync.replicas"].text = std::to_string(after.min_insync_replicas);
  }
  return out;
}

}  // namespace logarium::drill
