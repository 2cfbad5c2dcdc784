#include "engine/server/groups.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/server/expire.hpp"

namespace logarium::server {
namespace {

group::Config config_of(const BrokerConfig& config, const Rules& rules, bool zookeeper) {
  return {.session_timeout_min = milliseconds(config.group_min_session_timeout_ms),
          .session_timeout_max = milliseconds(config.group_max_session_timeout_ms),
          .initial_rebalance_delay = milliseconds(config.group_initial_rebalance_delay_ms),
          .size_max = config.group_max_size,
          .consumer = group_defaults(config),
          .consumer_size_max = config.group_consumer_max_size,
          .may_upgrade = config.group_consumer_migration_policy == "bidirectional" ||
                         config.group_consumer_migration_policy == "upgrade",
          .may_downgrade = config.group_consumer_migration_policy == "bidirectional" ||
                           config.group_consumer_migration_policy == "downgrade",
          .consumer_assignor = group::default_assignor(config.group_consumer_assignors),
          .other_assignors = config.group_consumer_assignors.find(',') != std::string::npos,
          .metadata_bytes_max = config.offset_metadata_max_bytes,
          .commit_timeout = milliseconds(config.offsets_commit_timeout_ms),
          .retention = capped_duration(config.offsets_retention_minutes, seconds(60).ns),
          .retention_check_interval = milliseconds(config.offsets_retention_check_interval_ms),
          .members_wait = !zookeeper,
          .rules = rules};
}

StateTopic::Making offsets_topic(const BrokerConfig& config) {
  return {.name = std::string(group::kOffsetsTopic),
          .partitions = static_cast<std::int32_t>(config.offsets_topic_num_partitions),
          .replication_factor = static_cast<std::int16_t>(config.offsets_topic_replication_factor),
          .configs = {{"cleanup.policy", "compact"},
                      {"compression.type", "producer"},
                      {"segment.bytes", std::to_string(config.offsets_topic_segment_bytes)}}};
}

// From this version on no AddOffsetsToTxn comes before TxnOffsetCommit (KIP-890).
constexpr std::int16_t kOffsetsJoinFrom = 5;

}  // namespace

Groups::Groups(const BrokerConfig& config, const Rules& rules, bool zookeeper)
    : coordinator_(config_of(config, rules, zookeeper)),
      topic_(offsets_topic(config), /*needs_min_isr=*/zookeeper) {}

void Groups::handle(const Surroundings& with, const rpc::Request& request, Verifier& verifier) {
  const group::Call call = call_of(request);
  if (protocol::is<protocol::TxnOffsetCommitRequest>(*call.body)) {
    commit_in_transaction(with, call, verifier);
  } else {
    coordinator_.handle(with.port.step, call);
  }
  topic_.carry(with, coordinator_);
}

void Groups::commit_in_transaction(const Surroundings& with, const group::Call& call,
                                   Verifier& verifier) {
  const auto& request = protocol::as<protocol::TxnOffsetCommitRequest>(call.body);
  if (request.producer_id < 0 || request.producer_epoch < 0) {
    return coordinator_.refuse_in_transaction(call, protocol::ErrorCode::kInvalidProducerIdMapping);
  }
  const std::optional<PartitionIndex> home = coordinator_.home_of(request.group_id);
  if (!home) return coordinator_.handle(with.port.step, call);
  const ProducerId producer(request.producer_id);
  const ProducerEpoch epoch(request.producer_epoch);
  const bool adds = call.version >= kOffsetsJoinFrom;
  const auto joining = adds ? replica::Joining::kWithFirstBatch : replica::Joining::kByClient;
  const auto guard =
      with.replicas.guard_local(with.port, topic_.ref(*home), producer, epoch, joining);
  if (!guard) return coordinator_.handle(with.port.step, call);
  unverified_.emplace(call.id.value(), Unverified{call, *guard});
  verifier.ask(with.port, Verifier::Asker::kGroups,
               {.ticket = call.id.value(),
                .transactional_id = request.transactional_id,
                .producer = producer,
                .epoch = epoch,
                .adds = adds,
                .partitions = {{std::string(group::kOffsetsTopic), *home}}});
}

void Groups::verified(const Surroundings& with, const Verifier::Verdict& verdict) {
  ENSURE(verdict.errors.size() == 1);
  const Unverified waited = std::move(unverified_.at(verdict.ticket));
  unverified_.erase(verdict.ticket);
  if (verdict.errors.front() == protocol::ErrorCode::kNone) {
    coordinator_.handle(with.port.step, waited.call);
  } else {
    coordinator_.refuse_in_transaction(waited.call, verdict.errors.front());
  }
  topic_.carry(with, coordinator_, waited.guard);
}

void Groups::on_timer(const Surroundings& with, Cookie cookie) {
  coordinator_.on_timer(with.port.step, cookie);
  topic_.carry(with, coordinator_);
}

std::vector<Duration> Groups::end_sessions(const Surroundings& with, const Expire& command) {
  std::vector<Duration> ended;
  for (const group::Coordinator::MemberName& member : coordinator_.members_of(command.name)) {
    if (command.members && !command.members->contains(member_ref(member.member))) continue;
    if (const auto early = coordinator_.end_session(with.port.step, member))
      ended.push_back(*early);
    // The next removal is decided on what this one has written.
    topic_.carry(with, coordinator_);
  }
  return ended;
}

void Groups::metadata_applied(const Surroundings& with, const metadata::ImageRef& image,
                              const metadata::Delta& delta) {
  topic_.metadata_applied(*image);
  coordinator_.set_group_defaults(group_defaults(with.replicas.config()));
  coordinator_.metadata_applied(with.port.step.wall(), image, delta);
  topic_.carry(with, coordinator_);
}

void Groups::take(const Surroundings& with, const replica::Event& event) {
  const auto* marker = std::get_if<replica::MarkerAppended>(&event);
  if (marker == nullptr) return topic_.take(with, coordinator_, event);
  if (!topic_.leads(marker->partition)) return;
  coordinator_.marker_appended(marker->partition.partition,
                               {marker->offset, marker->producer, marker->commits});
}

void Groups::describe(StateVisitor& v) const {
  visit(v, "coordinator", coordinator_), visit(v, "unverified", unverified_.size());
  topic_.describe(v);
}

}  // namespace logarium::server
