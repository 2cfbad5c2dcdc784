#pragma once
// Verifier: asks transaction coordinators, for the partitions that this broker leads, whether they
// are in a transaction, or has them added (KIP-890; Kafka's AddPartitionsToTxnManager). One request
// per coordinator is in flight, and what gathers meanwhile goes into the next. Every question gets
// one verdict, in bounded time.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/ring.hpp"
#include "engine/metadata/image.hpp"
#include "engine/replica/events.hpp"
#include "engine/rpc/outbound.hpp"

namespace logarium::server {

class Verifier {
 public:
  // Kafka's default of a broker's request.timeout.ms.
  static constexpr Duration kTimeout = seconds(30);
  // A transaction's first batch often comes while the markers of the one before are written. These
  // are Kafka's defaults of add.partitions.to.txn.retry.backoff.ms and .max.ms.
  static constexpr Duration kRetryBackoff = milliseconds(20);
  static constexpr Duration kRetryFor = milliseconds(100);

  enum class Asker : std::uint8_t { kReplicas, kGroups };
  struct Verdict {
    Asker asker = Asker::kReplicas;
    std::uint64_t ticket = 0;
    // One per partition: the coordinator's own, COORDINATOR_NOT_AVAILABLE or NETWORK_EXCEPTION.
    std::vector<protocol::ErrorCode> errors;
  };

  void metadata_applied(const metadata::ImageRef& image) { image_ = image; }
  void ask(rpc::Port& port, Asker asker, replica::VerificationWanted wanted);
  void on_reply(rpc::Port& port, const rpc::Reply& reply);
  void on_timer(rpc::Port& port);
  [[nodiscard]] std::optional<Verdict> next_verdict() {
    if (verdicts_.empty()) return std::nullopt;
    return verdicts_.pop_front();
  }
  void describe(StateVisitor& v) const;

 private:
  struct Question {
    Asker asker = Asker::kReplicas;
    replica::VerificationWanted wanted;
    Instant asked;
    void describe(StateVisitor& v) const;
  };
  struct Channel {
    std::vector<Question> queued;
    std::map<std::string, Question> in_flight;  // by transactional id, as the response names them
    void describe(StateVisitor& v) const;
  };
  [[nodiscard]] std::optional<NodeId> coordinator_of(const std::string& transactional_id) const;
  void route(rpc::Port& port, Question question);
  void send(rpc::Port& port, NodeId coordinator);
  void answered(rpc::Port& port, Question question, std::vector<protocol::ErrorCode> errors);
  void fail(const Question& question, protocol::ErrorCode error);

  metadata::ImageRef image_;
  std::map<NodeId, Channel> channels_;
  Ring<Question> delayed_;  // each has a timer, and all wait equally long
  Ring<Verdict> verdicts_;
};

}  // namespace logarium::server
