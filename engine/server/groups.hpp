#pragma once
// Groups: the group coordinator of a broker, and who carries for it. Requests of members go in,
// answers go out, its records go to the offsets topic. Offsets of a transaction wait here until the
// transaction's coordinator has confirmed that it knows of them (KIP-890).

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/config/broker_config.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/server/state_topic.hpp"
#include "engine/server/verifier.hpp"

namespace logarium::server {

struct Expire;

class Groups {
 public:
  Groups(const BrokerConfig& config, const Rules& rules, bool zookeeper);

  // Somebody needs a group's coordinator: the offsets topic is created if there is none.
  void provide_topic(rpc::Port& port, AutoTopics& topics) const { topic_.provide(port, topics); }
  // REQUIRES: the request's API is a protocol::GroupsApi.
  void handle(const Surroundings& with, const rpc::Request& request, Verifier& verifier);
  // The answer to what handle() asked of the verifier.
  void verified(const Surroundings& with, const Verifier::Verdict& verdict);
  void on_timer(const Surroundings& with, Cookie cookie);
  // Ends the sessions that the command names. For each: how long before its time.
  [[nodiscard]] std::vector<Duration> end_sessions(const Surroundings& with, const Expire& command);
  // After the replica manager has it.
  void metadata_applied(const Surroundings& with, const metadata::ImageRef& image,
                        const metadata::Delta& delta);
  // What the replica manager tells of internal partitions; other topics than the offsets' are
  // passed over.
  void take(const Surroundings& with, const replica::Event& event);

  [[nodiscard]] const group::Coordinator& coordinator() const { return coordinator_; }
  void describe(StateVisitor& v) const;

 private:
  struct Unverified {
    group::Call call;
    log::Guard guard;
  };
  void commit_in_transaction(const Surroundings& with, const group::Call& call, Verifier& verifier);

  group::Coordinator coordinator_;
  StateTopic topic_;
  std::map<std::uint64_t, Unverified> unverified_;  // by the call's id
};

}  // namespace logarium::server
