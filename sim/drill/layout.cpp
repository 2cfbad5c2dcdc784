#include "sim/drill/layout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <set>
#include <utility>

#include "engine/group/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "sim/judge/judge.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/internal_topics.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/sample_resolution.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::drill {
namespace {

std::int64_t real_id_in(const std::string& story, std::int64_t broker) {
  const std::string key = fmt::format("broker({})=", broker);
  const std::size_t at = story.find(key);
  if (at != std::string::npos)
    std::from_chars(story.data() + at + key.size(), story.data() + story.size(), broker);
  return broker;
}

void inherit_min_isr(const std::map<std::int64_t, std::int64_t>& brokers, Layout::Topic& topic) {
  for (const auto& [id, value] : brokers)
    topic.min_insync_replicas = std::max(topic.min_insync_replicas, value);
  for (const auto& [id, value] : brokers) {
    if (value < topic.min_insync_replicas) topic.lower_min_isr[id] = value;
  }
}

// A copier's outputs have the keys, the rates and the sizes of its inputs.
void add_writes(const scenario::Model& model, const scenario::Client& client,
                std::set<std::string>& visited, Layout::Topic& topic) {
  if (client.kind == scenario::ClientKind::kCopier) {
    for (const std::string& input : client.topics) {
      if (!visited.insert(input).second) continue;
      for (const scenario::Client& source : model.clients) {
        if (source.topic == input) add_writes(model, source, visited, topic);
      }
    }
    if (!scenario::ignores_keys(client) || topic.in_use.empty()) return;
    for (std::size_t i = 0; i < topic.assignment.size(); ++i) topic.in_use.try_emplace(i);
    return;
  }
  const double bytes =
      static_cast<double>(client.rate.value()) * static_cast<double>(client.value_size.value());
  topic.bytes_per_hour += bytes;
  // Transfers write each account to the partition with its number.
  const bool by_account = client.kind == scenario::ClientKind::kTransfers && visited.empty();
  const std::int64_t partitions = std::ssize(topic.assignment);
  const std::vector<double> shares = scenario::partition_shares(
      client, by_account ? std::min(partitions, client.accounts) : partitions);
  for (std::size_t i = 0; i < shares.size(); ++i) {
    if (shares[i] > 0) topic.in_use[i] += shares[i] * bytes;
  }
}

void add_traffic(const scenario::Model& model, Layout& layout) {
  const auto add_coordinator = [&layout](std::string_view name, const std::string& key) {
    const auto topic = layout.topics.find(std::string(name));
    if (topic == layout.topics.end()) return;
    const auto partitions = static_cast<std::int32_t>(topic->second.assignment.size());
    topic->second.in_use.try_emplace(
        static_cast<std::size_t>(coordinator::partition_for(key, partitions).value()));
  };
  for (const std::string& id : scenario::transactional_ids(model))
    add_coordinator(txn::kStateTopic, id);
  std::map<std::pair<std::string, std::string>, std::set<std::string>> copied;
  for (const scenario::Client& client : model.clients) {
    if (!client.group.empty()) add_coordinator(group::kOffsetsTopic, client.group);
    const auto found = layout.topics.find(client.topic);
    if (found == layout.topics.end()) continue;
    Layout::Topic& topic = found->second;
    topic.written = true;
    // Copiers of one group share their inputs.
    std::set<std::string> own;
    std::set<std::string>& visited =
        client.group.empty() ? own : copied[{client.group, client.topic}];
    add_writes(model, client, visited, topic);
  }
}

}  // namespace

std::int64_t Layout::Topic::min_isr_of(const std::vector<std::int64_t>& leaders) const {
  std::int64_t most = 0;
  for (const std::int64_t id : leaders)
    most = std::max(most, lower_min_isr.contains(id) ? lower_min_isr.at(id) : min_insync_replicas);
  return most;
}

bool Layout::Topic::depends_on(const std::vector<std::int64_t>& some) const {
  const auto is_among = [&some](std::int64_t id) { return std::ranges::count(some, id) > 0; };
  return std::ranges::any_of(in_use, [&](const auto& one) {
    return std::ranges::all_of(assignment[one.first], is_among);
  });
}

bool Layout::Topic::is_unavailable_without(const std::vector<std::int64_t>& some) const {
  const auto is_left = [&some](std::int64_t id) { return std::ranges::count(some, id) == 0; };
  return std::ranges::any_of(in_use, [&](const auto& one) {
    const std::size_t index = one.first;
    const auto leader = std::ranges::find_if(assignment[index], is_left);
    if (leader == assignment[index].end()) return true;
    return std::ranges::count_if(assignment[index], is_left) <
           std::min(min_isr_of({*leader}), std::ssize(assignment[index]));
  });
}

bool Layout::quorum_needs(const std::string& rack) const {
  return 2 * std::ranges::count(quorum_racks, rack) >= std::ssize(quorum_racks);
}

std::int64_t Layout::busiest_broker() const {
  std::map<std::int64_t, std::pair<double, std::int64_t>> loads = {{brokers.begin()->first, {}}};
  for (const auto& [name, topic] : topics) {
    for (const auto& [index, written] : topic.in_use) {
      auto& [bytes, partitions] = loads[topic.assignment[index].front()];
      bytes += written;
      partitions += topic.written ? 1 : 0;
    }
  }
  const auto less = [](const auto& a, const auto& b) { return a.second < b.second; };
  return std::max_element(loads.begin(), loads.end(), less)->first;
}

std::map<std::string, std::vector<std::int64_t>> Layout::racks() const {
  std::map<std::string, std::vector<std::int64_t>> out;
  for (const auto& [id, broker] : brokers) {
    if (!broker.rack.empty()) out[broker.rack].push_back(id);
  }
  return out;
}

std::map<std::int64_t, std::int64_t> broker_values(const scenario::Cluster& cluster,
                                                   const std::string& name,
                                                   std::int64_t otherwise) {
  std::map<std::int64_t, std::int64_t> out;
  for (const std::int64_t id : scenario::broker_ids(cluster))
    out[id] = scenario::config_number(cluster.config, name, otherwise);
  if (scenario::is_cluster_wide(cluster, name)) return out;
  for (const scenario::BrokerOverride& one : cluster.per_broker) {
    if (const auto own = out.find(one.broker); own != out.end())
      own->second = scenario::config_number(one.config, name, own->second);
  }
  return out;
}

Result<Layout> layout_of(const scenario::Model& model, std::uint64_t seed) {
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(model, seed)));
  const scenario::Driver& driver = std::as_const(run).driver();
  while (!driver.ready_at()) {
    if (!run.step()) return Error{run::reason_of(run::judge(run)).text()};
  }
  Layout out;
  const scenario::Roster& roster = driver.roster();
  for (const auto& [id, node] : roster.by_id) {
    const auto rack = roster.racks.find(node);
    const Layout::Server server{rack == roster.racks.end() ? "" : rack->second,
                                real_id_in(model.story, id.value())};
    if (std::count(roster.brokers.begin(), roster.brokers.end(), node) > 0) {
      out.brokers[id.value()] = server;
      if (std::ranges::count(roster.quorum(), node) > 0) out.voting_brokers.push_back(id.value());
    } else if (std::count(roster.controllers.begin(), roster.controllers.end(), node) > 0) {
      out.controllers[id.value()] = server;
    }
  }
  for (const world::NodeIndex node : roster.quorum())
    out.quorum_racks.push_back(roster.racks.contains(node) ? roster.racks.at(node) : "");
  const auto min_isr = broker_values(model.cluster, "min.insync.replicas", 1);
  // The transaction log has its own default, also if no client uses it.
  scenario::Model whole = model;
  if (std::ranges::contains(model.topics, txn::kStateTopic, &scenario::Topic::name))
    scenario::add_transaction_topic(whole);
  for (const scenario::Topic& topic : whole.topics) {
    Layout::Topic& placed = out.topics[topic.name];
    placed.min_insync_replicas = scenario::config_number(topic.config, "min.insync.replicas", 1);
    if (!topic.config.contains("min.insync.replicas")) inherit_min_isr(min_isr, placed);
    for (std::int32_t index = 0; index < topic.partitions.value(); ++index) {
      const auto* partition = driver.watch().find(topic.name, index);
      if (partition == nullptr) return Error{fmt::format("topic {} was not created", topic.name)};
      std::vector<std::int64_t>& replicas = placed.assignment.emplace_back();
      for (const NodeId id : partition->replicas) replicas.push_back(id.value());
    }
  }
  add_traffic(model, out);
  return out;
}

}  // namespace logarium::drill
