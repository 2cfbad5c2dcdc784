#pragma once
// Transactions: the transaction coordinator of a broker, and who carries for it. Requests go in,
// answers go out, its records go to the state topic and its markers to the leaders of partitions.

#include <optional>
#include <string>

#include "engine/config/broker_config.hpp"
#include "engine/server/producer_ids.hpp"
#include "engine/server/state_topic.hpp"
#include "engine/txn/coordinator.hpp"

namespace logarium::server {

class Transactions {
 public:
  Transactions(const BrokerConfig& config, const Rules& rules);

  // Somebody looks for a transaction's coordinator: the state topic is created if there is none.
  void provide_topic(rpc::Port& port, AutoTopics& topics) const { topic_.provide(port, topics); }
  // REQUIRES: as txn::Coordinator::handle.
  void handle(const Surroundings& with, const rpc::Request& request, ProducerIds& ids);
  void on_timer(const Surroundings& with, Cookie cookie, ProducerIds& ids);
  void on_reply(const Surroundings& with, const rpc::Reply& reply);
  // As txn::Coordinator::time_out.
  [[nodiscard]] std::optional<Duration> time_out(const Surroundings& with, const std::string& id,
                                                 ProducerIds& ids);
  // After the replica manager has it.
  void metadata_applied(const Surroundings& with, const metadata::ImageRef& image);
  // What the replica manager tells of internal partitions; other topics are passed over.
  void take(const Surroundings& with, const replica::Event& event);

  [[nodiscard]] const txn::Coordinator& coordinator() const { return coordinator_; }
  void describe(StateVisitor& v) const;

 private:
  void carry(const Surroundings& with);

  txn::Coordinator coordinator_;
  StateTopic topic_;
};

}  // namespace logarium::server
