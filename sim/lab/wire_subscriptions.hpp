#pragma once
// The subscriptions of a group's real members, which may differ from each other.

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/lab/ledger.hpp"

namespace logarium::lab {

using Subscription = std::set<std::string>;

// The members of one group that have the same client.id.
class Members {
 public:
  // Returns the topics of the member that sent a request. Without an id, or with a new one, it is
  // known by its connection. Members whose connection is closed count as gone until they are heard.
  Subscription& heard(Ledger::Line line, const std::string& id);
  void left(Ledger::Line line, const std::string& id);
  void closed(Ledger::Line line);

  // One for each member that is not gone and has named a topic.
  [[nodiscard]] std::multiset<Subscription> subscriptions() const;
  // Also true if no topic is known. A member that counts as gone may still fetch.
  [[nodiscard]] bool may_fetch(const std::string& topic) const;
  // Whether a member with an open connection subscribes to the topic.
  [[nodiscard]] bool has_connected(const std::string& topic) const;

 private:
  struct Member {
    std::string id;
    Ledger::Line line{};  // of its last request
    Subscription topics;
    bool closed = false, gone = false;
  };
  [[nodiscard]] std::vector<Member>::iterator find(Ledger::Line line, const std::string& id);

  std::vector<Member> members_;
};

// Distinguishes a group's redeployment from the loss of a topic's last member. A new subscription
// replaces those that share a topic with it, and those that lack a member when it appears.
class GroupSubscriptions {
 public:
  void update(const std::multiset<Subscription>& current);
  // Whether a subscription has the topic, has no member left, and was not replaced.
  [[nodiscard]] bool abandoned(const std::string& topic) const;

 private:
  struct Use {
    std::size_t members = 0, members_max = 0;
    bool replaced = false;
  };
  std::map<Subscription, Use> known_;
};

}  // namespace logarium::lab
