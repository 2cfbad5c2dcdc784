#pragma once
// Fuzzer: a simulated application that sends requests of every client API, in every version, with
// usual and odd values. It judges nothing itself: assertions and properties judge the servers.
//
// It has one request outstanding. It follows one of a few scripts (join a group, run a transaction)
// for a while, so that it reaches deep states, and departs from it at random. Now and then it
// repeats an earlier request, as if the network had delayed that.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/protocol/api_key.hpp"
#include "sim/fuzz/knowledge.hpp"
#include "sim/workload/application.hpp"

namespace logarium::fuzz {

struct FuzzerLoad {
  std::vector<NodeId> brokers;
  // Of the scenario; it only reads and describes them.
  std::vector<std::string> topics;
  std::vector<std::string> groups;
};

class Fuzzer final : public workload::Application {
 public:
  Fuzzer(FuzzerLoad load, Random random) : load_(std::move(load)), random_(random) {}

  void started(const Now& now, workload::Calls& out) override;
  void ended(const Now&) override { next_at_ = kNever; }
  void on_answer(const Now& now, CommandId id, const CommandResultRef& result,
                 workload::Calls& out) override;
  void end_load_at(Instant end) override { stop_at_ = end; }
  void wake(const Now& now, workload::Calls& out) override;
  [[nodiscard]] Instant next_deadline() const override { return next_at_; }
  [[nodiscard]] std::unique_ptr<Application> clone() const override;
  void describe(StateVisitor& v) const override;
  [[nodiscard]] std::uint64_t random_fingerprint() const override { return random_.fingerprint(); }

  // Requests whose response had no error, and those whose response had one.
  [[nodiscard]] std::int64_t accepted() const { return accepted_; }
  [[nodiscard]] std::int64_t refused() const { return refused_; }

 private:
  struct Sent {
    MessageRef request;
    std::int16_t version = 0;
    std::string route;
  };

  [[nodiscard]] Sent next_request(const Now& now);
  [[nodiscard]] NodeId broker_for(const std::string& route);
  void begin_script();
  [[nodiscard]] protocol::ApiKey next_api();
  [[nodiscard]] Subject subject_for(protocol::ApiKey api);
  void plan(const Now& now);

  FuzzerLoad load_;
  Random random_;
  Instant next_at_ = kNever;
  Instant stop_at_ = kNever;
  std::size_t script_ = 0;
  std::size_t step_ = 0;
  std::int64_t steps_left_ = 0;
  Subject subject_;
  Knowledge known_;
  // Which broker to ask about a partition, a group or a transactional id, as an index. After an
  // error that says that it is the wrong one, the next has its turn.
  std::map<std::string, std::size_t> routes_;
  Sent outstanding_;
  bool repeats_ = false;       // whether that is an earlier request
  std::vector<Sent> earlier_;  // some that were accepted
  std::uint64_t next_command_ = 1;
  std::int64_t accepted_ = 0;
  std::int64_t refused_ = 0;
};

}  // namespace logarium::fuzz
