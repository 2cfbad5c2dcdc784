#pragma once
// Reader: a member of the KIP-848 group "readers", for tests of the coordinator.

#include <catch2/catch_test_macros.hpp>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "tests/unit/engine/group/house.hpp"

namespace logarium::group {

using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;
using protocol::ErrorCode;
using Numbers = std::set<std::int32_t>;

// A consumer that does what it is told with every heartbeat.
class Reader {
 public:
  Reader(House& house, std::string id, std::vector<std::string> topics = {"orders"})
      : house_(house), id_(std::move(id)), topics_(std::move(topics)) {}

  std::optional<std::string> instance{}, pattern{}, assignor{};
  bool stubborn = false;  // gives nothing up

  // Tells all there is to tell: when it joins, and when it has something new to say.
  ErrorCode tell_all() {
    auto request = begin();
    request->instance_id = instance;
    request->rebalance_timeout_ms = 60'000;
    request->subscribed_topic_names = topics_;
    request->subscribed_topic_regex = pattern;
    request->server_assignor = assignor;
    return take(house_.ask(std::move(request), 1));
  }
  ErrorCode join() {
    epoch_ = 0;
    owned_.clear();
    return tell_all();
  }
  ErrorCode beat() { return take(house_.ask(begin(), 1)); }
  ErrorCode leave(std::int32_t epoch = -1) {
    auto request = std::make_shared<ConsumerGroupHeartbeatRequest>();
    request->group_id = "readers";
    request->member_id = id_;
    request->instance_id = instance;
    request->member_epoch = epoch;
    return error_of(house_.ask(std::move(request), 1));
  }
  void want(std::vector<std::string> topics) { topics_ = std::move(topics); }

  [[nodiscard]] std::int32_t epoch() const { return epoch_; }
  [[nodiscard]] Numbers owned(const std::string& topic = "orders") const {
    const auto at = owned_.find(house_.topic_id(topic));
    return at == owned_.end() ? Numbers() : at->second;
  }
  [[nodiscard]] const std::string& id() const { return id_; }

  std::shared_ptr<ConsumerGroupHeartbeatRequest> begin() const {
    auto request = std::make_shared<ConsumerGroupHeartbeatRequest>();
    request->group_id = "readers";
    request->member_id = id_;
    request->member_epoch = epoch_;
    auto& owned = request->topic_partitions.emplace();
    for (const auto& [topic, numbers] : owned_) {
      owned.push_back({topic, {numbers.begin(), numbers.end()}});
    }
    return request;
  }

 private:
  ErrorCode error_of(CallId call) const {
    const auto* answer = house_.answer<ConsumerGroupHeartbeatResponse>(call);
    REQUIRE(answer != nullptr);
    return answer->error_code;
  }
  ErrorCode take(CallId call) {
    const auto* answer = house_.answer<ConsumerGroupHeartbeatResponse>(call);
    REQUIRE(answer != nullptr);
    if (answer->error_code != ErrorCode::kNone) return answer->error_code;
    epoch_ = answer->member_epoch;
    if (!answer->assignment || stubborn) return ErrorCode::kNone;
    owned_.clear();
    for (const auto& topic : answer->assignment->topic_partitions) {
      owned_[topic.topic_id].insert(topic.partitions.begin(), topic.partitions.end());
    }
    return ErrorCode::kNone;
  }

  House& house_;
  std::string id_;
  std::vector<std::string> topics_;
  std::int32_t epoch_ = 0;
  std::map<Uuid, Numbers> owned_;
};

}  // namespace logarium::group
