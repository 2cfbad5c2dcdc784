#include "sim/attach/cluster_poller.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/time_text.hpp"
#include "engine/live/sockets.hpp"
#include "engine/protocol/messages/describe_quorum.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/metadata.hpp"

namespace logarium::attach {
namespace {

using protocol::DescribeQuorumRequest;
using protocol::DescribeQuorumResponse;
using protocol::ErrorCode;
using protocol::ListOffsetsRequest;
using protocol::ListOffsetsResponse;
using protocol::MetadataResponse;

constexpr Duration kClusterPatience = seconds(3);
// A question takes at most one part in so many of the time.
constexpr int kRest = 4;

// ListOffsets: who asks, and what for.
constexpr std::int32_t kConsumer = -1;   // is told the high watermark, by leaders alone
constexpr std::int32_t kDebugging = -2;  // is told the log's end, by any replica
constexpr std::int64_t kEnd = admin::Client::kAtEnd;
constexpr std::int64_t kStart = admin::Client::kAtStart;

std::string addresses(const std::vector<Endpoint>& endpoints) {
  std::string out;
  for (const Endpoint& one : endpoints) out += (out.empty() ? "" : ",") + live::to_string(one);
  return out;
}

}  // namespace

ClusterPoller::ClusterPoller(live::Loop& loop, admin::Client& admin, std::string name,
                             Callbacks callbacks)
    : loop_(loop),
      admin_(admin),
      callbacks_(std::move(callbacks)),
      bootstrap_(addresses(admin.target().bootstrap)),
      timer_(loop) {
  feed_.head({std::move(name), true});
  want("quorum", [this] { ask_quorum(); });
}

Instant ClusterPoller::now() const {
  return Instant{
      std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now() - begun_).count()};
}

// ---- when ---------------------------------------------------------------------------------------

void ClusterPoller::want(const std::string& name, std::function<void()> ask) {
  const auto [at, fresh] = questions_.try_emplace(name);
  if (!fresh) return;
  at->second.ask = std::move(ask);
  at->second.due = Clock::now();
  wake(at->second.due);
}

void ClusterPoller::wake(Clock::time_point when) {
  if (when >= armed_for_) return;
  armed_for_ = when;
  timer_.arm(when, [this] { ask_due(); });
}

void ClusterPoller::ask_due() {
  const Clock::time_point at = Clock::now();
  armed_for_ = Clock::time_point::max();
  for (auto& [name, question] : questions_) {
    if (question.open > 0) continue;
    if (question.due > at) {
      wake(question.due);
      continue;
    }
    question.asked = at;
    asking_ = name;
    question.ask();
    if (question.open > 0) continue;
    question.answered = true;  // there is nothing to ask yet
    question.due = at + kEvery;
    wake(question.due);
  }
}

void ClusterPoller::send(admin::Call call, admin::Client::Handler handler) {
  ++questions_.at(asking_).open;
  admin_.send(std::move(call),
              [this, name = asking_, hear = std::move(handler)](const MessageRef& answer) {
                hear(answer);
                settle(name, answer != nullptr);
                // Once for all answers of one turn of the loop.
                if (!std::exchange(publishing_, true)) loop_.post([this] { publish(); });
              });
}

void ClusterPoller::publish() {
  publishing_ = false;
  feed_.time(now());
  const auto answered = [](const auto& one) { return one.second.answered; };
  if (!whole_ && reached_ && std::all_of(questions_.begin(), questions_.end(), answered)) {
    whole_ = true;
    feed_.whole();
  }
  callbacks_.on_news();
}

void ClusterPoller::settle(const std::string& name, bool answered) {
  const auto at = questions_.find(name);
  if (at == questions_.end()) return;
  Question& question = at->second;
  question.failed = question.failed || !answered;
  if (--question.open > 0) return;
  question.answered = true;
  const Clock::time_point at_now = Clock::now();
  const Clock::duration took = at_now - question.asked;
  question.due = question.asked + std::max<Clock::duration>(kEvery, kRest * took);
  // Whoever does not answer has no trouble with it.
  if (std::exchange(question.failed, false)) question.due = at_now + kEvery;
  wake(question.due);
}

// ---- what ---------------------------------------------------------------------------------------

void ClusterPoller::ask_quorum() {
  auto request = std::make_shared<DescribeQuorumRequest>();
  request->topics.push_back({std::string(kMetadataTopic), {{0}}});
  send({std::move(request), std::nullopt, kClusterPatience}, [this](const MessageRef& answer) {
    if (answer != nullptr) cluster_.quorum(now(), protocol::as<DescribeQuorumResponse>(answer));
    // What servers serve as is known now, or never.
    want("metadata", [this] { ask_metadata(); });
  });
}

void ClusterPoller::ask_metadata() {
  // Brokers may be behind each other for a moment, so it is one that is asked; anybody when it is
  // silent.
  const auto broker = std::exchange(ask_anybody_, false) ? std::nullopt : cluster_.controller();
  send({admin::metadata_request(std::nullopt), broker, broker ? kBrokerPatience : kClusterPatience},
       [this, named = broker.has_value()](const MessageRef& answer) {
         ask_anybody_ = named && answer == nullptr;
         if (!ask_anybody_) hear_metadata(answer);
       });
}

void ClusterPoller::hear_metadata(const MessageRef& answer) {
  // A broker that has just started may know of nobody yet.
  const bool good = answer != nullptr && !protocol::as<MetadataResponse>(answer).brokers.empty();
  tell_reached(good);
  if (!good) return;
  cluster_.metadata(now(), protocol::as<MetadataResponse>(answer));
  if (!cluster_.thin_topics().empty()) want("eligible", [this] { ask_eligible(); });
  for (const NodeId broker : cluster_.brokers()) {
    want(fmt::format("offsets {}", broker.value()), [this, broker] { ask_offsets(broker); });
    want(fmt::format("groups {}", broker.value()), [this, broker] { ask_groups(broker); });
  }
}

void ClusterPoller::ask_eligible() {
  // The first page is enough: it is about partitions in trouble.
  auto request = std::make_shared<protocol::DescribeTopicPartitionsRequest>();
  for (const std::string& topic : cluster_.thin_topics()) request->topics.push_back({topic});
  if (request->topics.empty()) return;
  send({std::move(request), cluster_.controller(), kBrokerPatience},
       [this](const MessageRef& answer) {
         if (answer == nullptr) return;
         cluster_.eligible(now(), protocol::as<protocol::DescribeTopicPartitionsResponse>(answer));
       });
}

void ClusterPoller::tell_reached(bool reached) {
  if (std::exchange(reached_, reached) == reached) return;
  const std::string trouble =
      fmt::format("no response from the cluster at {}; trying again", bootstrap_);
  feed_.trouble(reached ? "" : trouble + " since " + in_seconds(now()) + " s");
  callbacks_.on_reached(reached ? "the cluster responds again" : trouble);
}

// All replicas on one broker: where their logs begin and end, and what leaders have committed.
void ClusterPoller::ask_offsets(NodeId broker) {
  const std::vector<ClusterObserver::Held> held = cluster_.held_by(broker);
  const auto told = std::make_shared<BrokerOffsets>();
  const auto left = std::make_shared<int>(4);
  const auto ask = [&](std::int32_t as, std::int64_t place, auto take, std::int8_t isolation = 0) {
    auto request = std::make_shared<ListOffsetsRequest>();
    request->replica_id = as;
    request->isolation_level = isolation;
    for (const ClusterObserver::Held& one : held) {
      if (as == kConsumer && !one.leads) continue;
      if (request->topics.empty() || request->topics.back().name != one.partition.topic) {
        request->topics.push_back({one.partition.topic, {}});
      }
      auto& partition = request->topics.back().partitions.emplace_back();
      partition.partition_index = one.partition.partition.value();
      partition.timestamp = place;
    }
    send({std::move(request), broker, kBrokerPatience},
         [this, broker, told, left, take](const MessageRef& answer) {
           if (answer != nullptr) {
             for (const auto& topic : protocol::as<ListOffsetsResponse>(answer).topics) {
               for (const auto& one : topic.partitions) {
                 if (one.error_code != ErrorCode::kNone || one.offset < 0) continue;
                 take((*told)[{topic.name, PartitionIndex(one.partition_index)}], one);
               }
             }
           } else {
             *left = -1;
           }
           if (*left > 0 && --*left == 0) cluster_.offsets(now(), broker, *told);
           if (*left < 0) cluster_.silent(now(), broker);
         });
  };
  ask(kDebugging, kStart, [](ReplicaOffsets& out, const auto& one) {
    out.start = Offset(one.offset);
    out.first_epoch = LeaderEpoch(one.leader_epoch);
  });
  ask(kDebugging, kEnd, [](ReplicaOffsets& out, const auto& one) {
    out.end = Offset(one.offset);
    out.last_epoch = LeaderEpoch(one.leader_epoch);
  });
  ask(kConsumer, kEnd, [](ReplicaOffsets& out, const auto& one) {
    out.committed = Offset(one.offset);
    // Where nobody but consumers is answered.
    if (!out.end) out.end = out.committed;
  });
  constexpr std::int8_t kReadCommitted = 1;
  const auto stable = [](ReplicaOffsets& out, const auto& one) { out.stable = Offset(one.offset); };
  ask(kConsumer, kEnd, stable, kReadCommitted);
}

}  // namespace logarium::attach
