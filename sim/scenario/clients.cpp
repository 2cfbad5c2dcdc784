#include "sim/scenario/clients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/config.hpp"

namespace logarium::scenario {

std::string client_name(const Client& client) {
  return client.name.empty() ? std::string(kind_name(client.kind)) : client.name;
}

std::vector<ClientNode> client_nodes(const Model& model) {
  std::vector<ClientNode> out;
  std::map<std::string, std::int64_t> named;
  for (std::size_t i = 0; i < model.clients.size(); ++i) {
    const std::string name = client_name(model.clients[i]);
    for (std::int64_t n = 0; n < model.clients[i].count.greatest(); ++n)
      out.push_back({i, name + "-" + std::to_string(++named[name])});
  }
  return out;
}

std::vector<std::string> client_addresses(const Model& model) {
  std::vector<std::string> out;
  std::map<std::string, std::int64_t> entries;
  for (const Client& client : model.clients) ++entries[out.emplace_back(client_name(client))];
  std::optional<std::size_t> last;
  for (const auto& [index, node] : client_nodes(model)) {
    if (std::exchange(last, index) != index && entries.at(out[index]) > 1) out[index] = node;
  }
  return out;
}

const ConfigMap& producer_configs(const Client& client) {
  return client.kind == ClientKind::kProducer ? client.config : client.producer_config;
}

bool reads_committed(const Client& client) {
  const auto level = client.config.find("isolation.level");
  if (level != client.config.end()) return level->second.text == "read_committed";
  return client.kind == ClientKind::kTransfers || client.kind == ClientKind::kCopier;
}

bool misses_added_partitions(const Model& model, const Client& client, const std::string& topic) {
  std::int64_t partitions = 0;
  for (const Topic& one : model.topics) {
    if (one.name == topic)
      partitions = std::max(one.partitions.least(), std::ssize(one.assignment));
  }
  const auto adds = [&](const Fault& fault) {
    if (const auto* again = fault.action.as<faults::CreateTopic>();
        again != nullptr && partitions > 0)
      return again->topic.name == topic && again->topic.partitions.greatest() > partitions;
    const auto* added = fault.action.as<faults::AddPartitions>();
    return added != nullptr && added->topic == topic && added->partitions > partitions;
  };
  return std::ranges::any_of(model.faults, adds) && std::ranges::count(client.assign, topic) > 0;
}

bool audits(const Model& model, const Client& client, const std::string& topic) {
  if (misses_added_partitions(model, client, topic)) return false;
  const std::vector<std::string>& read = client.group.empty() ? client.assign : client.topics;
  return reads_committed(client) && client.from == ReadFrom::kEarliest &&
         std::find(read.begin(), read.end(), topic) != read.end();
}

std::string uncounted_outputs(const Model& model, const Client& copier) {
  const auto reads = [&](const Client& one) { return audits(model, one, copier.topic); };
  if (std::any_of(model.clients.begin(), model.clients.end(), reads)) return {};
  return "inputs lost and doubled are counted only if a consumer reads all of " + copier.topic +
         " with isolation.level=read_committed";
}

std::vector<const Topic*> all_topics(const Model& model) {
  std::vector<const Topic*> out;
  for (const Topic& topic : model.topics) out.push_back(&topic);
  for (const Fault& fault : model.faults) {
    if (const auto* create = fault.action.as<faults::CreateTopic>()) out.push_back(&create->topic);
  }
  return out;
}

bool ignores_keys(const Client& client) {
  const ConfigMap& config = producer_configs(client);
  const auto given = config.find("partitioner.ignore.keys");
  return given != config.end() && lower_case(given->second.text) != "false";
}

std::string rehashed_weights(const Model& model, const Client& producer) {
  const std::int64_t weights = std::ssize(producer.partition_weights);
  if (weights == 0) return {};
  for (const Topic* topic : all_topics(model)) {
    const Number partitions = topic->assignment.empty()
                                  ? topic->partitions
                                  : Number::constant(std::ssize(topic->assignment));
    if (topic->name != producer.topic || partitions == Number::constant(weights)) continue;
    return fmt::format(
        "\"partition weights\" are for {} partitions; {} has another number, so their keys spread "
        "differently",
        weights, producer.topic);
  }
  return {};
}

std::optional<bool> compresses(const ConfigMap& config) {
  const auto given = config.find("compression.type");
  if (given == config.end()) return std::nullopt;
  const std::string codec = lower_case(given->second.text);
  return codec != "none" && codec != "producer" && codec != "uncompressed";
}

namespace {

bool leaders_compress(const Model& model, const std::string& name) {
  bool by_default = compresses(model.cluster.config).value_or(false);
  for (const BrokerOverride& one : model.cluster.per_broker)
    by_default |= compresses(one.config).value_or(false);
  for (const Fault& fault : model.faults) {
    if (const auto* change = fault.action.as<faults::ChangeBrokerConfig>())
      by_default |= compresses(change->config).value_or(false);
    const auto* change = fault.action.as<faults::ChangeConfig>();
    if (change != nullptr && change->topic == name && compresses(change->config) == true)
      return true;
    const auto* create = fault.action.as<faults::CreateTopic>();
    if (create != nullptr && create->topic.name == name && compresses(create->topic.config) == true)
      return true;
  }
  const auto topic = std::ranges::find(model.topics, name, &Topic::name);
  return topic == model.topics.end() ? by_default : compresses(topic->config).value_or(by_default);
}

}  // namespace

std::set<std::string> downstream_of(const Model& model, const std::vector<std::string>& topics) {
  std::set<std::string> out;
  for (std::vector<std::string> open = topics; !open.empty();) {
    const std::string input = std::move(open.back());
    open.pop_back();
    for (const Client& one : model.clients) {
      if (one.kind == ClientKind::kCopier && std::ranges::contains(one.topics, input) &&
          out.insert(one.topic).second)
        open.push_back(one.topic);
    }
  }
  return out;
}

bool is_compressed(const Model& model, const Client& writer) {
  // Copiers keep the random bytes of their inputs.
  std::set<std::string> reached = downstream_of(model, {writer.topic});
  reached.insert(writer.topic);
  const auto compresses_copies = [&reached](const Client& one) {
    return one.kind == ClientKind::kCopier && compresses(one.producer_config) == true &&
           std::ranges::find_first_of(one.topics, reached) != one.topics.end();
  };
  return compresses(producer_configs(writer)) == true ||
         std::ranges::any_of(model.clients, compresses_copies) ||
         std::ranges::any_of(reached,
                             [&](const auto& one) { return leaders_compress(model, one); });
}

std::int64_t random_bytes_of(const Client& producer) {
  const std::int64_t ppm = producer.random_bytes ? producer.random_bytes->value() : 0;
  return producer.value_size.value() * ppm / 1'000'000;
}

std::optional<Number> transaction_duration_of(const Client& client) {
  if (client.kind != ClientKind::kProducer || client.part == ClientPart::kMirror) return {};
  if (client.transaction_duration || !client.config.contains("transactional.id"))
    return client.transaction_duration;
  return Number::of(milliseconds(100));
}

bool is_transactional(const Client& client) {
  return client.kind == ClientKind::kTransfers || transaction_duration_of(client) ||
         (client.kind == ClientKind::kCopier && client.guarantee == GuaranteeKind::kExactlyOnce);
}

bool has_transactions(const Model& model) {
  return std::any_of(model.clients.begin(), model.clients.end(), is_transactional);
}

std::string transactional_id(const Client& client, const std::string& node) {
  const auto given = producer_configs(client).find("transactional.id");
  return given == producer_configs(client).end() ? node : given->second.text;
}

std::vector<TransactionalNode> transactional_nodes(const Model& model) {
  std::vector<TransactionalNode> out;
  for (const auto& [index, name] : client_nodes(model)) {
    if (is_transactional(model.clients[index]))
      out.push_back({index, transactional_id(model.clients[index], name)});
  }
  return out;
}

std::vector<std::string> transactional_ids(const Model& model) {
  std::set<std::string> ids;
  for (const TransactionalNode& node : transactional_nodes(model)) ids.insert(node.id);
  return {ids.begin(), ids.end()};
}

}  // namespace logarium::scenario
