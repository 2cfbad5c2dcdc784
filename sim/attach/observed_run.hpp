#pragma once
// Observed run: the names of a run that is made of what a running cluster says. Servers, topics,
// groups and members get their numbers here, and the feed hears of each once.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/time.hpp"
#include "sim/playback/feed.hpp"

namespace logarium::attach {

class ObservedRun {
 public:
  // REQUIRES: the feed outlives it.
  explicit ObservedRun(trace::FeedWriter& feed) : feed_(feed) {}

  enum class Serves : std::uint8_t { kBroker, kController, kBoth };
  // Adds the server when it is new; what it serves as stays as it was first said.
  std::uint32_t server(NodeId id, Serves serves);
  [[nodiscard]] std::optional<std::uint32_t> find_server(NodeId id) const;
  // A client, named as it calls itself; a second one at the same time gets a number. Who comes when
  // another one of its name has gone takes its place, with the next incarnation.
  struct Client {
    std::uint32_t node = 0;
    Incarnation incarnation;
  };
  [[nodiscard]] Client client(const std::string& name);
  void client_gone(std::uint32_t node);

  void name_topic(const Uuid& id, const std::string& name);
  // The topic that has the name now.
  [[nodiscard]] std::optional<Uuid> topic(const std::string& name) const;
  void forget_topic(const std::string& name) { topics_.erase(name); }
  GroupRef group(const std::string& name);

  // Something happened at a node; nothing when there are no notes.
  void tell(Instant now, std::uint32_t node, const std::vector<Note>& notes);

 private:
  trace::FeedWriter& feed_;
  std::map<NodeId, std::uint32_t> servers_;
  struct KnownClient {
    Client client;
    bool there = true;
  };
  std::map<std::string, std::vector<KnownClient>> clients_;  // by what they call themselves
  std::map<std::string, Uuid> topics_;
  std::set<std::string> groups_;
};

}  // namespace logarium::attach
