#pragma once
// The subscriptions of a group's real members, which may differ from each other.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/protocol/topic_pattern.hpp"
#include "sim/lab/ledger.hpp"

namespace logarium::lab {

using Subscription = std::set<std::string>;
using Subscriber = std::pair<Subscription, NodeIndex>;
// The number of members with each subscription and client.id.
using Subscribers = std::map<Subscriber, std::size_t>;

// The members of one group that have the same client.id.
class Members {
 public:
  struct Heard {
    Subscription& topics;
    bool changed = false;  // a member is back, or counts as gone now
  };
  // A member has sent a request. Without an id, or with a new one, it is known by its connection.
  // Members whose connection is closed count as gone until they are heard.
  Heard heard(Ledger::Line line, const std::string& id);
  // A KIP-848 heartbeat leaves out what has not changed. REQUIRES: the member was heard.
  void subscribes(Ledger::Line line, const std::string& id,
                  const std::optional<std::vector<std::string>>& names,
                  const std::optional<std::string>& regex);
  // The patterns of the members that are not gone.
  [[nodiscard]] std::vector<protocol::TopicPattern> patterns() const;
  // Gives the topic to the members whose pattern matches it. False if it is new to none.
  bool match(const std::string& topic);
  void left(Ledger::Line line, const std::string& id);
  void closed(Ledger::Line line);

  // Adds each member that is not gone and has named a topic.
  void add_to(Subscribers& out, NodeIndex client) const;
  // Also true if no topic is known. A member that counts as gone may still fetch.
  [[nodiscard]] bool may_fetch(const std::string& topic) const;
  // Whether a member with an open connection subscribes to the topic.
  [[nodiscard]] bool has_connected(const std::string& topic) const;

 private:
  struct Member {
    std::string id;
    Ledger::Line line{};  // of its last request
    Subscription topics;
    Subscription named;  // with KIP-848; its other topics match its pattern
    std::optional<protocol::TopicPattern> pattern;
    bool closed = false, gone = false;
  };
  [[nodiscard]] std::vector<Member>::iterator find(Ledger::Line line, const std::string& id);

  std::vector<Member> members_;
};

// Distinguishes a group's redeployment from the loss of a topic's last member. A subscription
// that is new to a client.id replaces one for which that client.id has lost a member.
class GroupSubscriptions {
 public:
  void update(const Subscribers& current);
  // Whether a subscription has the topic, has no member left, and was not replaced.
  [[nodiscard]] bool abandoned(const std::string& topic) const;

 private:
  struct Use {
    std::size_t members = 0, members_max = 0;
    bool replaced = false;
  };
  void replace_one_with(const Subscriber& added);

  std::map<Subscriber, Use> known_;
};

}  // namespace logarium::lab
