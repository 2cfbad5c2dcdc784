#pragma once
// Facts: what is known of a real cluster, under its own ids and names. Sources add to them in turn,
// and a later source overrides an earlier one. They hold no secret (configs.hpp).

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/definition.hpp"

namespace logarium::importer {

inline constexpr std::int32_t kPartitionsMax = 100'000;  // of all topics together
inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";
inline constexpr std::string_view kTransactionsTopic = "__transaction_state";

using BrokerId = std::int32_t;
using Replicas = std::vector<BrokerId>;

struct BrokerFacts {
  std::string rack;
  std::optional<Properties> config;  // empty: not known
  Properties dynamic = {};           // overrides all others, and says nothing of other brokers
};

// Servers that a deployment configures alike.
struct NodePool {
  std::string name = {};  // empty: the brokers of a Kafka resource of Strimzi
  bool broker = false, controller = false;
  std::int32_t replicas = 0;
  BrokerId first_id = 0;
  std::set<BrokerId> ids = {};            // as far as they are known
  std::optional<Properties> config = {};  // empty: it has the configs of all servers
};

struct TopicFacts {
  std::string id;  // empty: not known
  std::int32_t partitions = 0;
  std::int32_t described_partitions = 0;  // the PartitionCount of kafka-topics
  std::int32_t replication_factor = 0;    // 0: no source has described the topic as a whole
  std::map<std::int32_t, Replicas> replicas;
  std::set<std::int32_t> reassigned;  // partitions
  bool declared = false;              // by a deployment, where 0 stands for the brokers' default
  bool moving = false;                // a source shows replicas that a reassignment is adding
  Properties config;
  std::optional<std::int64_t> records_per_hour;
  std::optional<std::int64_t> record_bytes;
  bool size_observed = false;            // that is of new records, not the average of the log
  std::vector<double> partition_shares;  // of the records; empty: about equal, or not known
};

struct GroupFacts {
  std::set<std::string> topics;
  std::set<std::string> committed;  // topics that have offsets, and no member
  bool rebalancing = false;         // so it has members, and the tool does not list them
  std::set<std::string> members;    // their ids
  std::size_t member_count = 0;     // where only their number is known
  Properties config;                // what its members' protocol shows
  bool has_static = false, has_dynamic = false;  // members
  std::optional<BrokerId> coordinator = {};
  std::map<std::string, std::string> owners = {};  // members, by "topic partition"
  std::string rack = {};                           // client.rack
  std::vector<std::string> files = {};             // of its client properties
  Properties at_coordinator = {};                  // its dynamic group configs
};

// How a scenario differs from the cluster, or may differ.
class Notes {
 public:
  enum class Kind : std::uint8_t { kMapped, kAssumed, kLeftOut };
  void add(Kind kind, std::string text) { add(kind, std::move(text), {}); }
  // Notes with the same text become one, which lists their subjects.
  void add(Kind kind, std::string text, std::string subject);
  [[nodiscard]] bool has(std::string_view text) const;
  // "assumed: ...", in the order of the kinds, without control characters.
  [[nodiscard]] std::vector<std::string> lines() const;

 private:
  struct Note {
    Kind kind;
    std::string text;
    std::set<std::string> seen;
    std::vector<std::string> subjects;
  };
  std::vector<Note> notes_;
};

inline constexpr const char* kUnresolved =
    "configs with a placeholder that has no value in the file";
inline constexpr const char* kQuotas =
    "client quotas, which a \"set quota\" fault at 0s adds, also for a drill";
inline constexpr const char* kReassigned = "reassignments in progress have completed";
inline constexpr const char* kOverRacks =
    "replicas that no source lists are spread over the racks, as Kafka does only with broker.rack";
inline constexpr const char* kRecovered = "offline or under-replicated partitions have recovered";

struct Facts {
  std::map<BrokerId, BrokerFacts> brokers;
  std::set<BrokerId> voters;                         // of the metadata quorum; empty: not known
  std::map<BrokerId, std::string> controller_racks;  // of voters that are no brokers
  // A dynamic quorum (KIP-853) has no list of voters in its files.
  std::set<BrokerId> controllers_with_file;
  std::size_t controller_addresses = 0;  // in controller.quorum.bootstrap.servers
  bool combined = false;                 // a file has both roles
  std::vector<NodePool> pools;
  bool zookeeper = false;
  std::size_t zookeeper_addresses = 0;                     // in zookeeper.connect; 0: not known
  std::optional<bool> elr;                                 // if a source states it
  bool lines_with_elr = false, lines_without_elr = false;  // of kafka-topics
  Properties server_config;                                // of brokers whose id is not known
  Properties inherited;  // static configs of the broker that has listed those of a topic
  std::optional<Properties> controller_config;  // from the files of separate controllers
  // They override the other sources, in any order of the files.
  Properties dynamic_defaults;
  std::map<std::string, Properties> topic_configs;  // from kafka-configs
  std::set<std::string> in_broker_files;            // names of configs
  std::map<std::string, TopicFacts> topics;
  bool has_rollback = false;  // a source has the JSON that undoes a reassignment
  bool knows_groups = false;  // a source has listed them, even if there are none
  std::map<std::string, GroupFacts> groups;
  std::optional<Properties> producer_config;
  std::string producer_rack;                    // client.rack
  bool transactional = false;                   // the producers
  std::map<std::string, GroupFacts> consumers;  // by group.id; "" for all groups
  bool librdkafka = false;                      // some clients use it
  std::set<std::string> unread;  // what the cluster refused to tell: "configs of topics"
  Notes notes;

  void use_zookeeper(std::size_t servers);
  // Forgets the described partitions if the topic had another id before.
  void identify(const std::string& topic, const std::string& id);
  // Notes it if the partition had other replicas before.
  void place(const std::string& topic, std::int32_t partition, Replicas replicas);
  // The same for a planned assignment, which only a later plan overrides.
  void reassign(const std::string& topic, std::int32_t partition, Replicas replicas);
};

// False, and without effect, where that would remove none or all.
[[nodiscard]] bool remove_replicas(Replicas& replicas, const Replicas& ids);
// Whether Kafka allows it as the name of a topic. Scenarios have the same rule for all names.
[[nodiscard]] bool is_legal_name(std::string_view name);
// A legal name that resembles `text` and is not in `taken`, to which it is added.
[[nodiscard]] std::string unique_name(std::string_view text, std::set<std::string>& taken);
// Empty unless the whole text is a number from 0 to 2^31-1.
[[nodiscard]] std::optional<std::int32_t> to_index(std::string_view text);
// The non-empty parts between any of the separators.
[[nodiscard]] std::vector<std::string_view> split(std::string_view text,
                                                  std::string_view separators);

}  // namespace logarium::importer
