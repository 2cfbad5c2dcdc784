#pragma once
// What follows from a scenario's clients: their names, configs and transactional ids.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/model.hpp"

namespace logarium::scenario {

// A mirror's failed task stays failed in Kafka Connect. Here its operator restarts the process.
inline constexpr Duration kMirrorRestart = seconds(10);

// The user of all fuzzers; their nodes are fuzzer-1, fuzzer-2, ...
inline constexpr std::string_view kFuzzerName = "fuzzer";

// The name of its kind when the scenario gives none.
[[nodiscard]] std::string client_name(const Client& client);
struct ClientNode {
  std::size_t client = 0;  // index into the model's clients
  std::string name;        // "consumer-3": entries with the same name continue its numbers
};
// In the order of the entries. Without members that only a "join" starts.
[[nodiscard]] std::vector<ClientNode> client_nodes(const Model& model);
// For each entry, what selects it alone in a setting: its name or, if others have that too, its
// first node.
[[nodiscard]] std::vector<std::string> client_addresses(const Model& model);
// Empty for a consumer.
[[nodiscard]] const ConfigMap& producer_configs(const Client& client);
// With those that faults create.
[[nodiscard]] std::vector<const Topic*> all_topics(const Model& model);
// Whether its producer may choose partitions without regard to the keys.
[[nodiscard]] bool ignores_keys(const Client& client);
// A notice if its partition weights are for another number of partitions; else empty.
[[nodiscard]] std::string rehashed_weights(const Model& model, const Client& producer);
// Whether compression.type names a codec. Empty if it is not set.
[[nodiscard]] std::optional<bool> compresses(const ConfigMap& config);
// The topics that one copier, or a chain of them, fills from these.
[[nodiscard]] std::set<std::string> downstream_of(const Model& model,
                                                  const std::vector<std::string>& topics);
// Whether a producer or a leader may compress the client's records, or copies of them.
[[nodiscard]] bool is_compressed(const Model& model, const Client& writer);
// How many bytes of each value do not compress. REQUIRES: the model is resolved.
[[nodiscard]] std::int64_t random_bytes_of(const Client& producer);
[[nodiscard]] bool reads_committed(const Client& client);
// Whether it assigns itself the whole topic, and a fault adds partitions that it will not read.
[[nodiscard]] bool misses_added_partitions(const Model& model, const Client& client,
                                           const std::string& topic);
// Whether it reads all that is committed in the topic, and nothing else of it.
[[nodiscard]] bool audits(const Model& model, const Client& client, const std::string& topic);
// Why inputs that the copier loses or doubles are not counted; empty when they are.
[[nodiscard]] std::string uncounted_outputs(const Model& model, const Client& copier);

// Empty for all but a "producer" that uses transactions.
[[nodiscard]] std::optional<Number> transaction_duration_of(const Client& client);
[[nodiscard]] bool is_transactional(const Client& client);
[[nodiscard]] bool has_transactions(const Model& model);
// What its configs say, else the node's name.
[[nodiscard]] std::string transactional_id(const Client& client, const std::string& node);
struct TransactionalNode {
  std::size_t client = 0;  // index into the model's clients
  std::string id;
};
// Without members that only a "join" starts.
[[nodiscard]] std::vector<TransactionalNode> transactional_nodes(const Model& model);
// Their ids, ascending, each once.
[[nodiscard]] std::vector<std::string> transactional_ids(const Model& model);

}  // namespace logarium::scenario
