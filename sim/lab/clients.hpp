#pragma once
// Clients: the real clients of a lab, each known by its client.id, and what their requests have
// told of them. Processes that share a client.id are one client here.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/run/run.hpp"

namespace logarium::lab {

using world::NodeIndex;

struct Client {
  std::string id;
  NodeIndex node;
  std::string software;  // "librdkafka 2.0.2", where it told (KIP-511)
  std::int64_t connections = 0, requests = 0;
  bool authenticated = false;  // by SASL, at least once
  bool kafka_python = false;   // by its requests
  bool mirrors = false;        // its records have the timestamps of their originals
  // The groups that it joined or committed for.
  struct Membership {
    Instant since;
    bool joined = false, newer_protocol = false;
    std::int32_t session_timeout_ms = 0;
    // From its first request as a member to its last, by the number of faults injected before.
    std::map<std::size_t, history::Period> active;
  };
  std::map<std::string, Membership> groups;
  std::set<std::string> transactional_ids;
  [[nodiscard]] bool uses_librdkafka() const {
    return software.starts_with("librdkafka") || software.starts_with("confluent-kafka");
  }
  // Its last request of each API to each broker.
  struct Asked {
    Frame request;
    Instant at;
  };
  std::map<std::pair<NodeIndex, std::int16_t>, Asked> last;
};

// The clients of a mirror between sites.
struct MirrorClients {
  std::vector<std::string> ids;            // patterns
  std::optional<world::LinkOptions> link;  // empty: the mirror runs at this site
};

class Clients {
 public:
  // More than so many ids are one client together, "others".
  static constexpr std::size_t kClientsMax = 1000;

  // REQUIRES: the run outlives it.
  explicit Clients(run::Run& run, std::vector<MirrorClients> mirrors = {})
      : run_(run), mirrors_(std::move(mirrors)) {}

  // A new one gets its node. The reference stays valid.
  Client& get(const std::string& id);
  // The same beyond the limit, for an id that a fault names.
  Client& named(const std::string& id);
  void hear(Client& client, NodeIndex broker, const Frame& request);
  [[nodiscard]] const std::map<std::string, Client>& all() const { return clients_; }

 private:
  Client::Membership& membership(Client& client, const std::string& group);

  run::Run& run_;
  std::vector<MirrorClients> mirrors_;
  std::map<std::string, Client> clients_;
};

// What to do about several consumers that count as the client `id`.
[[nodiscard]] std::string advice_on_shared_id(const run::Run& run, const std::string& id);

}  // namespace logarium::lab
