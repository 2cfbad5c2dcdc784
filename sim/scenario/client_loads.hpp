#pragma once
// A scenario's clients as the loads of simulated applications. `application` is the number in the
// uids of its records, and `id` a transactional id. REQUIRES: the model is resolved.

#include <cstdint>
#include <string>

#include "engine/client/client_node.hpp"
#include "sim/scenario/model.hpp"
#include "sim/workload/consumer_application.hpp"
#include "sim/workload/copier_application.hpp"
#include "sim/workload/transactional_producer.hpp"
#include "sim/workload/transfers_application.hpp"

namespace logarium::scenario {

[[nodiscard]] workload::CopierLoad copier_load(const Client& client, std::uint16_t application,
                                               const std::string& id);
[[nodiscard]] workload::TransfersLoad transfers_load(const Model& model, const Client& client,
                                                     std::uint16_t application,
                                                     const std::string& id);
[[nodiscard]] workload::GroupLoad member_load(const Model& model, const Client& client);
// Without its `application` and `turn`.
[[nodiscard]] workload::ProducerLoad producer_load(const Model& model, const Client& client);
[[nodiscard]] workload::ConsumerLoad consumer_load(const Model& model, const Client& client);
[[nodiscard]] workload::TransactionLoad transaction_load(const Client& client,
                                                         const ProducerConfig& config);

}  // namespace logarium::scenario
