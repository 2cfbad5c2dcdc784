#include "sim/fuzz/fuzzer.hpp"

#include <algorithm>

#include "engine/base/state_visitor.hpp"
#include "engine/client/command.hpp"
#include "sim/fuzz/names.hpp"
#include "sim/fuzz/request_writer.hpp"

namespace logarium::fuzz {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;
using enum protocol::ApiKey;

constexpr Duration kMeanPause = milliseconds(10);  // between a response and the next request
constexpr Duration kCallTimeout = milliseconds(1500);
constexpr std::size_t kEarlierMax = 16;

// Left out: the APIs by which servers speak to each other, SASL, which belongs to the connection,
// and UnregisterBroker, UpdateFeatures and WriteTxnMarkers, which cannot be confined to own names.
constexpr ApiKey kClassicMember[] = {kJoinGroup,    kJoinGroup,   kSyncGroup,      kHeartbeat,
                                     kOffsetCommit, kOffsetFetch, kDescribeGroups, kOffsetDelete,
                                     kJoinGroup,    kSyncGroup,   kListGroups,     kLeaveGroup};
constexpr ApiKey kNewerMember[] = {kConsumerGroupHeartbeat, kConsumerGroupHeartbeat, kOffsetCommit,
                                   kConsumerGroupDescribe,  kConsumerGroupHeartbeat, kOffsetFetch,
                                   kOffsetDelete,           kTxnOffsetCommit};
constexpr ApiKey kGroupAdmin[] = {kFindCoordinator, kOffsetCommit, kOffsetFetch,
                                  kOffsetDelete,    kLeaveGroup,   kDeleteGroups};
constexpr ApiKey kTransaction[] = {kInitProducerId,
                                   kAddPartitionsToTxn,
                                   kProduce,
                                   kAddOffsetsToTxn,
                                   kTxnOffsetCommit,
                                   kOffsetFetch,
                                   kDescribeProducers,
                                   kListTransactions,
                                   kDescribeTransactions,
                                   kEndTxn,
                                   kProduce,
                                   kEndTxn};
constexpr ApiKey kTransactionalOffsets[] = {kInitProducerId, kAddOffsetsToTxn, kTxnOffsetCommit,
                                            kOffsetFetch,    kTxnOffsetCommit, kEndTxn,
                                            kOffsetFetch,    kAddOffsetsToTxn, kTxnOffsetCommit,
                                            kOffsetCommit,   kEndTxn,          kOffsetFetch};
constexpr ApiKey kRecords[] = {kMetadata,      kProduce,       kProduce,
                               kProduce,       kFetch,         kFetch,
                               kListOffsets,   kListOffsets,   kOffsetForLeaderEpoch,
                               kDeleteRecords, kInitProducerId};
constexpr ApiKey kIdempotentRecords[] = {kMetadata, kInitProducerId, kProduce,           kProduce,
                                         kProduce,  kProduce,        kDescribeProducers, kProduce,
                                         kFetch,    kProduce};
constexpr ApiKey kCommits[] = {kOffsetCommit, kOffsetCommit, kOffsetFetch};
// A member that commits between the changes of its assignment.
constexpr ApiKey kNewerMemberInTransaction[] = {
    kInitProducerId,  kConsumerGroupHeartbeat, kAddOffsetsToTxn,        kConsumerGroupHeartbeat,
    kTxnOffsetCommit, kOffsetCommit,           kConsumerGroupHeartbeat, kTxnOffsetCommit,
    kOffsetCommit,    kConsumerGroupHeartbeat, kTxnOffsetCommit,        kEndTxn};
constexpr ApiKey kTopicAdmin[] = {kCreateTopics,
                                  kCreatePartitions,
                                  kAlterPartitionReassignments,
                                  kListPartitionReassignments,
                                  kAlterPartitionReassignments,
                                  kElectLeaders,
                                  kDescribeTopicPartitions,
                                  kDescribeLogDirs,
                                  kAlterReplicaLogDirs,
                                  kDeleteTopics,
                                  kCreateTopics};
constexpr ApiKey kConfigAdmin[] = {kIncrementalAlterConfigs, kDescribeConfigs,
                                   kIncrementalAlterConfigs, kAlterConfigs, kListConfigResources};
constexpr ApiKey kClusterAdmin[] = {kAlterClientQuotas,
                                    kDescribeClientQuotas,
                                    kCreateAcls,
                                    kDescribeAcls,
                                    kDeleteAcls,
                                    kAlterUserScramCredentials,
                                    kDescribeUserScramCredentials,
                                    kAlterClientQuotas,
                                    kDescribeCluster,
                                    kDescribeQuorum};
constexpr std::span<const ApiKey> kScripts[] = {kTopicAdmin,
                                                kClassicMember,
                                                kNewerMember,
                                                kGroupAdmin,
                                                kTransaction,
                                                kRecords,
                                                kRecords,
                                                kConfigAdmin,
                                                kClusterAdmin,
                                                kTransactionalOffsets,
                                                kIdempotentRecords,
                                                kCommits,
                                                kNewerMemberInTransaction,
                                                kTransaction};

// These may name the scenario's own topics and groups.
constexpr ApiKey kReadOnly[] = {kFetch,
                                kListOffsets,
                                kOffsetForLeaderEpoch,
                                kOffsetFetch,
                                kDescribeGroups,
                                kConsumerGroupDescribe,
                                kDescribeProducers,
                                kDescribeConfigs,
                                kDescribeLogDirs,
                                kDescribeTopicPartitions};

template <class Items>
const auto& any_of(const Items& items, Random& random) {
  return items[random.below(std::size(items))];
}

std::string route_of(const protocol::ApiEntry& api, const Subject& subject) {
  if (api.on_broker == protocol::ApiOwner::kGroups) return "group " + subject.group;
  if (api.on_broker == protocol::ApiOwner::kTransactions) return "id " + subject.transactional_id;
  return subject.topic + "-" + std::to_string(subject.partition);
}

// Members of one protocol meet in one group, and the scripts without members have a third.
std::string usual_group(std::span<const ApiKey> script) {
  if (std::ranges::count(script, kJoinGroup) > 0) return "fuzz-1";
  return std::ranges::count(script, kConsumerGroupHeartbeat) > 0 ? "fuzz-2" : "fuzz-3";
}

}  // namespace

void Fuzzer::started(const Now& now, workload::Calls&) { plan(now); }

void Fuzzer::plan(const Now& now) {
  next_at_ = now.monotonic + random_.exponential(kMeanPause);
  if (next_at_ >= stop_at_) next_at_ = kNever;
}

// The first script creates a topic.
void Fuzzer::begin_script() {
  script_ = next_command_ == 1 ? 0 : random_.below(std::size(kScripts));
  step_ = 0;
  steps_left_ = random_.between(3, 30);
  Subject next;
  next.topic = own_name(random_);
  next.partition = static_cast<std::int32_t>(random_.below(4) / 3);
  next.group = random_.below(2) == 0 && !subject_.group.empty() ? subject_.group : own_id(random_);
  if (random_.below(2) == 0) next.group = usual_group(kScripts[script_]);
  next.transactional_id = own_id(random_);
  if (random_.below(5) < 2)
    next.instance = "fuzz-instance-" + std::to_string(random_.between(1, 2));
  next.connect = random_.below(8) == 0;
  next.transactional = kScripts[script_].front() == kInitProducerId;
  next.untimed = random_.below(6) == 0;
  // A log accepts any first sequence, so these wrap within a few batches.
  if (!next.transactional && random_.below(2) == 0)
    next.first_sequence = INT32_MAX - static_cast<std::int32_t>(random_.below(6));
  if (subject_.transactional && known_.producer >= 0)
    known_.former = {subject_.transactional_id, known_.producer, known_.producer_epoch};
  if (next.group != subject_.group) known_.forget_member();
  known_.producer = known_.producer_epoch = -1;
  subject_ = std::move(next);
}

ApiKey Fuzzer::next_api() {
  if (steps_left_-- <= 0) begin_script();
  const std::span<const ApiKey> script = kScripts[script_];
  const std::uint64_t departure = random_.below(20);
  if (departure == 0) return any_of(any_of(kScripts, random_), random_);
  if (departure < 3) step_ = random_.below(script.size());
  return script[step_++ % script.size()];
}

Subject Fuzzer::subject_for(ApiKey api) {
  Subject out = subject_;
  if (std::ranges::count(kReadOnly, api) == 0 || random_.below(3) != 0) return out;
  if (!load_.topics.empty()) out.topic = any_of(load_.topics, random_);
  if (!load_.groups.empty()) out.group = any_of(load_.groups, random_);
  return out;
}

NodeId Fuzzer::broker_for(const std::string& route) {
  return load_.brokers[routes_[route] % load_.brokers.size()];
}

Fuzzer::Sent Fuzzer::next_request(const Now& now) {
  constexpr std::int64_t kOddPpm[] = {0, 0, 0, 30'000, 100'000, 300'000};
  const protocol::ApiEntry& api = *protocol::find_api(next_api());
  const Subject subject = subject_for(api.key);
  const protocol::VersionRange versions = api.versions.overlap(api.kafka);
  Sent out;
  out.version = static_cast<std::int16_t>(
      random_.below(3) == 0 ? versions.max : random_.between(versions.min, versions.max));
  out.route = route_of(api, subject);
  const std::int64_t odd_ppm = any_of(kOddPpm, random_);
  // With one odd field, a request passes all other checks.
  const std::int64_t odd_at = odd_ppm == 0 && random_.below(4) == 0 ? random_.between(0, 15) : -1;
  out.request = write_request({api, out.version, subject, known_, load_.brokers,
                               broker_for(out.route), now.wall.unix_ms(), odd_ppm, odd_at},
                              random_);
  return out;
}

void Fuzzer::wake(const Now& now, workload::Calls& out) {
  next_at_ = kNever;
  repeats_ = !earlier_.empty() && random_.below(12) == 0;
  outstanding_ = repeats_ ? any_of(earlier_, random_) : next_request(now);
  auto call = std::make_shared<client::AdminCall>();
  call->broker = broker_for(outstanding_.route);
  call->version = outstanding_.version;
  call->timeout = kCallTimeout;
  call->request = outstanding_.request;
  out.add(CommandId(next_command_++), std::move(call));
}

void Fuzzer::on_answer(const Now& now, CommandId, const CommandResultRef& result,
                       workload::Calls&) {
  const MessageRef& response = static_cast<const client::AdminResult&>(*result).response;
  plan(now);
  if (response == nullptr) {
    ++routes_[outstanding_.route];
    return;
  }
  // The response to a late request teaches nothing.
  Knowledge ignored;
  const ErrorCode error = (repeats_ ? ignored : known_).learn(*response, outstanding_.version);
  ++(error == ErrorCode::kNone ? accepted_ : refused_);
  if (error == ErrorCode::kNone && !repeats_) {
    if (earlier_.size() == kEarlierMax) earlier_.erase(earlier_.begin());
    earlier_.push_back(outstanding_);
  }
  if (error != ErrorCode::kNotCoordinator && error != ErrorCode::kNotLeaderOrFollower) return;
  ++routes_[outstanding_.route];
  if (step_ > 0 && !repeats_) --step_;
}

std::unique_ptr<workload::Application> Fuzzer::clone() const {
  return std::make_unique<Fuzzer>(*this);
}

void Fuzzer::describe(StateVisitor& v) const {
  visit(v, "next at", next_at_);
  visit(v, "topic", subject_.topic);
  visit(v, "group", subject_.group);
  visit(v, "member", known_.member);
  visit(v, "producer", known_.producer);
  visit(v, "accepted", accepted_);
  visit(v, "refused", refused_);
}

}  // namespace logarium::fuzz
