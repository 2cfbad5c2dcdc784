#include "engine/protocol/api_table.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "engine/protocol/messages/add_offsets_to_txn.hpp"
#include "engine/protocol/messages/add_partitions_to_txn.hpp"
#include "engine/protocol/messages/allocate_producer_ids.hpp"
#include "engine/protocol/messages/alter_client_quotas.hpp"
#include "engine/protocol/messages/alter_configs.hpp"
#include "engine/protocol/messages/alter_partition.hpp"
#include "engine/protocol/messages/alter_partition_reassignments.hpp"
#include "engine/protocol/messages/alter_replica_log_dirs.hpp"
#include "engine/protocol/messages/api_versions.hpp"
#include "engine/protocol/messages/assign_replicas_to_dirs.hpp"
#include "engine/protocol/messages/begin_quorum_epoch.hpp"
#include "engine/protocol/messages/broker_heartbeat.hpp"
#include "engine/protocol/messages/broker_registration.hpp"
#include "engine/protocol/messages/consumer_group_describe.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/controller_registration.hpp"
#include "engine/protocol/messages/create_acls.hpp"
#include "engine/protocol/messages/create_partitions.hpp"
#include "engine/protocol/messages/create_topics.hpp"
#include "engine/protocol/messages/delete_acls.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/delete_records.hpp"
#include "engine/protocol/messages/delete_topics.hpp"
#include "engine/protocol/messages/describe_acls.hpp"
#include "engine/protocol/messages/describe_client_quotas.hpp"
#include "engine/protocol/messages/describe_cluster.hpp"
#include "engine/protocol/messages/describe_configs.hpp"
#include "engine/protocol/messages/describe_groups.hpp"
#include "engine/protocol/messages/describe_log_dirs.hpp"
#include "engine/protocol/messages/describe_producers.hpp"
#include "engine/protocol/messages/describe_quorum.hpp"
#include "engine/protocol/messages/describe_topic_partitions.hpp"
#include "engine/protocol/messages/describe_transactions.hpp"
#include "engine/protocol/messages/describe_user_scram_credentials.hpp"
#include "engine/protocol/messages/elect_leaders.hpp"
#include "engine/protocol/messages/end_quorum_epoch.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/envelope.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/fetch_snapshot.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/incremental_alter_configs.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/protocol/messages/list_config_resources.hpp"
#include "engine/protocol/messages/list_groups.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/list_partition_reassignments.hpp"
#include "engine/protocol/messages/list_transactions.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_delete.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "engine/protocol/messages/offset_for_leader_epoch.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/messages/sync_group.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/protocol/messages/unregister_broker.hpp"
#include "engine/protocol/messages/update_features.hpp"
#include "engine/protocol/messages/vote.hpp"
#include "engine/protocol/messages/write_txn_markers.hpp"

namespace logarium::protocol {
namespace {

// Whether a server of ours answers the API.
enum class Served : std::uint8_t { kYes, kNotYet };

template <class Request, class Response>
ApiEntry entry(std::string_view meaning, VersionRange kafka, Served served = Served::kYes) {
  static_assert(Request::kApiKey == Response::kApiKey);
  static_assert(Request::kVersions == Response::kVersions);
  static_assert(Request::kFlexibleFrom == Response::kFlexibleFrom);
  return {.key = Request::kApiKey,
          .name = name_of(Request::kApiKey),
          .meaning = meaning,
          .versions = Request::kVersions,
          .kafka = kafka,
          .served = served == Served::kYes,
          .flexible_from = Request::kFlexibleFrom,
          .decode_request = &Request::decode,
          .decode_response = &Response::decode,
          .new_request = &Request::make,
          .new_response = &Response::make};
}

using Table = std::vector<ApiEntry>;

Table client_apis() {
  return {
      entry<ProduceRequest, ProduceResponse>("Appends record batches to partitions.", {3, 13}),
      entry<FetchRequest, FetchResponse>(
          "Reads record batches: consumers, followers and the metadata quorum.", {4, 18}),
      entry<ListOffsetsRequest, ListOffsetsResponse>(
          "Returns a partition's earliest or latest offset, or the offset of a timestamp.",
          {1, 11}),
      entry<MetadataRequest, MetadataResponse>("Returns brokers, topics and partition leaders.",
                                               {0, 13}),
      entry<ApiVersionsRequest, ApiVersionsResponse>("Returns a node's API versions and features.",
                                                     {0, 4}),
      entry<FindCoordinatorRequest, FindCoordinatorResponse>(
          "Finds the coordinator of a group or a transaction.", {0, 6}),
      entry<InitProducerIdRequest, InitProducerIdResponse>("Gives a producer its id and epoch.",
                                                           {0, 5}),
      entry<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>(
          "Returns the end offset of a leader epoch in a partition.", {2, 4}),
  };
}

Table admin_apis() {
  return {
      entry<CreateTopicsRequest, CreateTopicsResponse>("Creates topics.", {2, 7}),
      entry<DeleteTopicsRequest, DeleteTopicsResponse>("Deletes topics by name or id.", {1, 6}),
      entry<DeleteRecordsRequest, DeleteRecordsResponse>(
          "Raises the log start offset of partitions.", {0, 2}),
      entry<DescribeConfigsRequest, DescribeConfigsResponse>(
          "Reads the configs of topics and brokers.", {1, 4}),
      entry<AlterConfigsRequest, AlterConfigsResponse>(
          "Replaces all dynamic configs of topics, brokers or groups.", {0, 2}),
      entry<DescribeLogDirsRequest, DescribeLogDirsResponse>(
          "Returns a broker's log directory and the size of each replica in it.", {1, 5}),
      entry<ListConfigResourcesRequest, ListConfigResourcesResponse>(
          "Lists the topics, brokers and groups that have configs.", {0, 1}),
      entry<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(
          "Reads the quotas of users and clients.", {0, 1}),
      entry<AlterClientQuotasRequest, AlterClientQuotasResponse>(
          "Sets or removes quotas of users and clients.", {0, 1}),
      entry<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>(
          "Reports that no user has a SCRAM credential.", {0, 0}),
      entry<CreatePartitionsRequest, CreatePartitionsResponse>(
          "Raises the partition count of topics.", {0, 3}),
      entry<ElectLeadersRequest, ElectLeadersResponse>(
          "Runs a preferred or an unclean leader election.", {0, 2}),
      entry<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
          "Sets, deletes, appends to or subtracts from single configs.", {0, 1}),
      entry<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>(
          "Starts, changes or cancels reassignments.", {0, 1}),
      entry<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>(
          "Lists the reassignments in progress.", {0, 0}),
      entry<DescribeClusterRequest, DescribeClusterResponse>(
          "Lists the brokers or controllers of the cluster.", {0, 2}),
      entry<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>(
          "Lists partitions page by page, with eligible leader replicas.", {0, 0}),
      entry<UnregisterBrokerRequest, UnregisterBrokerResponse>("Removes a broker's registration.",
                                                               {0, 0}),
      entry<DescribeAclsRequest, DescribeAclsResponse>("Reports that there is no access control.",
                                                       {1, 3}),
      entry<CreateAclsRequest, CreateAclsResponse>("Always fails: there is no access control.",
                                                   {1, 3}),
      entry<DeleteAclsRequest, DeleteAclsResponse>("Always fails: there is no access control.",
                                                   {1, 3}),
      entry<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(
          "Confirms that replicas are in a broker's only log directory.", {1, 2}),
      entry<UpdateFeaturesRequest, UpdateFeaturesResponse>(
          "Accepts the current feature levels and rejects changes.", {0, 2}),
  };
}

Table group_apis() {
  return {
      entry<OffsetCommitRequest, OffsetCommitResponse>("Commits a group's offsets.", {2, 10}),
      entry<OffsetFetchRequest, OffsetFetchResponse>("Returns the committed offsets of groups.",
                                                     {1, 10}),
      entry<JoinGroupRequest, JoinGroupResponse>(
          "Joins a member to the next generation of its group.", {0, 9}),
      entry<HeartbeatRequest, HeartbeatResponse>("Keeps a group member's session alive.", {0, 4}),
      entry<LeaveGroupRequest, LeaveGroupResponse>("Members leave their group.", {0, 5}),
      entry<SyncGroupRequest, SyncGroupResponse>(
          "Gives the members of a generation their assignments.", {0, 5}),
      entry<DescribeGroupsRequest, DescribeGroupsResponse>(
          "Returns the state and members of classic groups.", {0, 6}),
      entry<ListGroupsRequest, ListGroupsResponse>("Lists the groups that a broker coordinates.",
                                                   {0, 5}),
      entry<DeleteGroupsRequest, DeleteGroupsResponse>("Deletes groups without members.", {0, 2}),
      entry<OffsetDeleteRequest, OffsetDeleteResponse>("Deletes committed offsets of a group.",
                                                       {0, 0}),
      entry<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
          "Joins, stays in or leaves a KIP-848 group, and returns the assignment.", {0, 1}),
      entry<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(
          "Returns the state and members of KIP-848 groups.", {0, 1}),
  };
}

Table transaction_apis() {
  return {
      entry<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(
          "Adds partitions to a transaction, or verifies that they are in it.", {0, 5}),
      entry<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>(
          "Adds a group's offsets to a transaction.", {0, 4}),
      entry<EndTxnRequest, EndTxnResponse>("Commits or aborts a transaction.", {0, 5}),
      entry<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(
          "Writes commit or abort markers to partitions.", {1, 2}),
      entry<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(
          "Commits a group's offsets in a transaction.", {0, 5}),
      entry<DescribeProducersRequest, DescribeProducersResponse>(
          "Lists the producers of partitions and their open transactions.", {0, 0}),
      entry<DescribeTransactionsRequest, DescribeTransactionsResponse>(
          "Returns the state and partitions of transactions.", {0, 0}),
      entry<ListTransactionsRequest, ListTransactionsResponse>(
          "Lists the transactions that a broker coordinates.", {0, 2}),
  };
}

Table cluster_apis() {
  return {
      entry<VoteRequest, VoteResponse>(
          "A candidate of the metadata quorum asks for votes or pre-votes.", {0, 2}),
      entry<BeginQuorumEpochRequest, BeginQuorumEpochResponse>(
          "A new leader of the metadata quorum announces its epoch.", {0, 1}),
      entry<EndQuorumEpochRequest, EndQuorumEpochResponse>(
          "A resigning leader of the metadata quorum names successors.", {0, 1}),
      entry<DescribeQuorumRequest, DescribeQuorumResponse>(
          "Returns the leader, epoch and replica progress of the metadata quorum.", {0, 2}),
      entry<FetchSnapshotRequest, FetchSnapshotResponse>("Reads a part of a metadata snapshot.",
                                                         {0, 1}),
      entry<AlterPartitionRequest, AlterPartitionResponse>(
          "A leader proposes a new ISR or recovery state to the controller.", {2, 3}),
      entry<EnvelopeRequest, EnvelopeResponse>("Forwards a client's request to the controller.",
                                               {0, 0}),
      entry<BrokerRegistrationRequest, BrokerRegistrationResponse>(
          "A starting broker registers with the active controller.", {0, 4}),
      entry<BrokerHeartbeatRequest, BrokerHeartbeatResponse>(
          "Keeps a broker alive; asks for fencing, unfencing or shutdown.", {0, 1}),
      entry<AllocateProducerIdsRequest, AllocateProducerIdsResponse>(
          "A broker asks the controller for a block of producer ids.", {0, 0}),
      entry<ControllerRegistrationRequest, ControllerRegistrationResponse>(
          "A controller registers its listeners and features.", {0, 0}),
      entry<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse>(
          "A broker reports the log directories of its replicas.", {0, 0}),
  };
}

Table build_table() {
  Table table = client_apis();
  for (const Table& more : {admin_apis(), group_apis(), transaction_apis(), cluster_apis()}) {
    table.insert(table.end(), more.begin(), more.end());
  }
  std::sort(table.begin(), table.end(),
            [](const ApiEntry& a, const ApiEntry& b) { return a.key < b.key; });
  return table;
}

Table served_of(std::span<const ApiEntry> known) {
  Table table;
  std::copy_if(known.begin(), known.end(), std::back_inserter(table),
               [](const ApiEntry& entry) { return entry.served; });
  return table;
}

// Null for keys that have no structs.
using ByKey = std::vector<const ApiEntry*>;

ByKey index_by_key() {
  ByKey by_key;
  for (const ApiEntry& entry : known_apis()) {
    by_key.resize(static_cast<std::size_t>(entry.key) + 1);
    by_key.back() = &entry;
  }
  return by_key;
}

char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

bool same_name(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return lower(x) == lower(y); });
}

}  // namespace

std::span<const ApiEntry> known_apis() {
  static const Table table = build_table();
  return table;
}

std::span<const ApiEntry> api_table() {
  static const Table table = served_of(known_apis());
  return table;
}

const ApiEntry* find_api(ApiKey key) {
  static const ByKey by_key = index_by_key();
  const auto at = static_cast<std::size_t>(key);  // a negative key lies beyond all
  return at < by_key.size() ? by_key[at] : nullptr;
}

const ApiEntry* find_api(std::string_view name_or_key) {
  std::int16_t number = 0;
  const char* end = name_or_key.data() + name_or_key.size();
  const auto parsed = std::from_chars(name_or_key.data(), end, number);
  const bool by_key = parsed.ec == std::errc() && parsed.ptr == end;
  for (const ApiEntry& entry : api_table()) {
    const bool same = by_key ? static_cast<std::int16_t>(entry.key) == number
                             : same_name(entry.name, name_or_key);
    if (same) return &entry;
  }
  return nullptr;
}

VersionRange advertised(const ApiEntry& entry) {
  if (entry.key == ApiKey::kProduce) return {0, entry.kafka.max};
  return entry.kafka;
}

std::optional<std::int16_t> newest_common(ApiKey key, VersionRange peer) {
  const ApiEntry* entry = find_api(key);
  if (entry == nullptr) return std::nullopt;
  const VersionRange common = entry->kafka.overlap(peer);
  if (common.empty()) return std::nullopt;
  return common.max;
}

}  // namespace logarium::protocol
