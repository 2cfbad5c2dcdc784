#include "sim/scenario/check_transactions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/scenario/clients.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::scenario {
namespace {

constexpr const char* kIdConfig = "transactional.id";

std::string path_of_client(const Model& model, std::size_t i) {
  return fmt::format("clients[{}].{}", i, kind_name(model.clients[i].kind));
}

// With each value that may be drawn: one that switches idempotence off excludes transactions.
void check_producer_configs(const Client& client, const std::string& at, Findings& findings) {
  ConfigMap config = producer_configs(client);
  if (is_transactional(client)) config.try_emplace(kIdConfig, ConfigValue{"any", {}, {}});
  std::string problem = check_configs(ConfigKind::kProducer, config);
  for (const auto& [name, value] : producer_configs(client)) {
    for (std::size_t i = 1; i < value.pick.size() && problem.empty(); ++i) {
      ConfigMap drawn = config;
      drawn[name] = ConfigValue{value.pick[i], {}, {}};
      problem = check_configs(ConfigKind::kProducer, drawn);
    }
  }
  if (!problem.empty()) findings.add_at(at, problem);
  const auto id = config.find(kIdConfig);
  if (id == config.end()) return;
  const std::string here = at + ".transactional.id";
  if (!is_transactional(client)) {
    findings.add_at(here, "transactional.id requires \"guarantee\": \"exactly once\"");
  } else if (id->second.text.empty() || id->second.number || !id->second.pick.empty()) {
    findings.add_at(here,
                    "this must be a single name; by default each node uses its own name as id");
  }
}

void check_transaction_keys(const Client& client, const std::string& at, std::string_view needed,
                            Findings& findings) {
  for (const std::string_view key : {"aborts", "rewind", "restart after"}) {
    const bool set = key == "aborts"   ? client.aborts != Client{}.aborts
                     : key == "rewind" ? !client.rewind
                                       : client.restart_after != Client{}.restart_after;
    if (is_transactional(client) || !set) continue;
    findings.add_at(fmt::format("{}.{}", at, key), fmt::format("\"{}\" requires {}", key, needed));
  }
}

void check_producer_transactions(const Client& client, const std::string& at, Findings& findings) {
  check_transaction_keys(client, at, "\"transaction duration\" or a transactional.id", findings);
  // Configs that are wrong without transactions, too, have their finding.
  if (is_transactional(client) && check_configs(ConfigKind::kProducer, client.config).empty())
    check_producer_configs(client, at + ".config", findings);
}

void check_transfers(const Client& client, const std::string& at, const Names& names,
                     Findings& findings) {
  names.topic(client.topic, at + ".topic", findings);
  if (!reads_committed(client)) {
    findings.add_at(at + ".consumer config.isolation.level",
                    "a \"transfers\" client must restore its balances with read_committed");
  }
  if (client.config.contains("group.id")) {
    findings.add_at(
        at + ".consumer config.group.id",
        "a \"transfers\" client restores its balances without a group; remove group.id");
  }
}

// Whether copiers bring what this one writes back to where it reads.
bool copies_in_circle(const Model& model, const Client& copier) {
  std::set<std::string> reached{copier.topic};
  for (std::size_t before = 0; before != reached.size();) {
    before = reached.size();
    for (const Client& other : model.clients) {
      const bool copies = other.kind == ClientKind::kCopier && !other.topics.empty();
      if (copies && reached.contains(other.topics.front())) reached.insert(other.topic);
    }
  }
  return reached.contains(copier.topics.front());
}

void check_copier(const Model& model, const Client& client, const std::string& at,
                  const Names& names, Findings& findings) {
  names.topic(client.topic, at + ".to", findings);
  if (client.topics.size() != 1) return findings.add_at(at + ".from", "a copier reads one topic");
  names.topic(client.topics.front(), at + ".from", findings);
  if (copies_in_circle(model, client)) {
    findings.add_at(
        at + ".to",
        "the output topic is also the input topic, or other copiers lead back to that, so records "
        "would be copied forever");
  }
  check_transaction_keys(client, at, "\"guarantee\": \"exactly once\"", findings);
  const auto differs = [&client](const Client& other) {
    return other.group == client.group &&
           (other.topic != client.topic || other.topics != client.topics ||
            other.guarantee != client.guarantee);
  };
  if (std::any_of(model.clients.begin(), model.clients.end(), differs)) {
    findings.add_at(at + ".group",
                    "all members of its group must be copiers with the same \"from\", \"to\" and "
                    "\"guarantee\"");
  }
}

// Twins take over from each other.
void check_twins(const Model& model, Findings& findings) {
  std::map<std::string, std::size_t> first;
  std::set<std::size_t> told;
  for (const TransactionalNode& node : transactional_nodes(model)) {
    const std::size_t other = first.try_emplace(node.id, node.client).first->second;
    const Client& a = model.clients[other];
    const Client& b = model.clients[node.client];
    const bool alike = a.kind == b.kind &&
                       (a.kind == ClientKind::kProducer ||
                        (a.topic == b.topic && a.accounts == b.accounts && a.balance == b.balance));
    if (alike || !told.insert(node.client).second) continue;
    findings.add_at(path_of_client(model, node.client),
                    fmt::format("it shares the transactional.id \"{}\" with clients[{}]; both need "
                                "the same kind, topic, accounts and balance",
                                node.id, other));
  }
}

// A limit on what nobody counts would always hold.
void check_counted(const Model& model, const std::map<std::string, std::int64_t>& limits,
                   std::string_view key, Findings& findings) {
  for (const auto& [name, limit] : limits) {
    const CountName count = parse_count_name(name).value();
    if (!count.count->has(Count::kOfCopiers)) continue;
    const std::string here = fmt::format("expect.{}.{}", key, name);
    const std::string& topic = count.topic;
    bool any = false;
    for (const Client& client : model.clients) {
      if (client.kind != ClientKind::kCopier || (!topic.empty() && topic != client.topic)) continue;
      any = true;
      const std::string missing = uncounted_outputs(model, client);
      if (!missing.empty()) findings.add_at(here, missing);
    }
    if (!any)
      findings.add_at(here, "this count needs a \"copier\", and applies only to its output topic");
  }
}

}  // namespace

void check_transactions(const Model& model, const Names& names, Findings& findings) {
  for (std::size_t i = 0; i < model.clients.size(); ++i) {
    const Client& client = model.clients[i];
    const std::string at = path_of_client(model, i);
    if (client.kind == ClientKind::kProducer) check_producer_transactions(client, at, findings);
    if (client.kind == ClientKind::kProducer || client.kind == ClientKind::kConsumer) continue;
    check_producer_configs(client, at + ".producer config", findings);
    if (client.kind == ClientKind::kTransfers) {
      check_transfers(client, at, names, findings);
    } else {
      check_copier(model, client, at, names, findings);
    }
  }
  check_twins(model, findings);
  check_counted(model, model.expect.at_least, "at least", findings);
  check_counted(model, model.expect.at_most, "at most", findings);
}

}  // namespace logarium::scenario
