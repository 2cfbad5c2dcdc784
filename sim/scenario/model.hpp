#pragma once
// Model: what a scenario file says, as plain structs. Each struct names its keys once in `fields`
// (binding.hpp): strict reading, the JSON Schema, the explanation and writing back come from it.
//
// A model says what may happen. resolve() (plan.hpp) draws its distributions with a seed; what is
// left to a run is which node a role names when a trigger fires.
//
// Texts that name nodes are targets (target.hpp): "leader(orders-0)", "broker(2)", "kill.target".

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/rule_set.hpp"
#include "sim/scenario/action.hpp"
#include "sim/scenario/number.hpp"

namespace logarium::scenario {

class Visitor;
struct Sites;

// ---- the world ----------------------------------------------------------------------------------

enum class RolesKind : std::uint8_t { kSeparate, kCombined };
enum class MetadataKind : std::uint8_t { kKraft, kZooKeeper };

struct BrokerOverride {
  std::int64_t broker = 1;
  std::string rack;
  ConfigMap config;
  void fields(Visitor& v);
};

// One ACL for each operation and resource that it names.
struct AclEntry {
  std::string user;
  std::vector<std::string> allow, deny;  // operations
  std::string topic, group, transactional_id;
  bool cluster = false;
  bool prefixed = false;
  void fields(Visitor& v);
};

enum class SecurityKind : std::uint8_t { kPlaintext, kSsl, kMtls, kSasl, kSaslSsl };
enum class MechanismKind : std::uint8_t { kScramSha512, kScramSha256, kPlain, kOauthbearer };

struct Security {
  SecurityKind protocol = SecurityKind::kPlaintext;
  MechanismKind mechanism = MechanismKind::kScramSha512;
  Number reauthenticate = Number::constant(0);
  std::vector<std::string> users;
  std::vector<AclEntry> acls;
  void fields(Visitor& v);
};

// servers.hpp says which processes these are.
struct Cluster {
  Number brokers = Number::constant(3);
  Number controllers = Number::constant(3);
  // Empty, or as many as `brokers` and `controllers` say.
  std::vector<std::int64_t> broker_ids, controller_ids;
  bool ids_from_assignments = false;  // the file gave `broker_ids` only through its topics
  RolesKind roles = RolesKind::kSeparate;
  std::vector<std::string> racks;  // of brokers, round-robin
  std::vector<std::string> controller_racks;
  ConfigMap config;  // of every server: Kafka's broker configs
  std::vector<BrokerOverride> per_broker;
  bool elr = true;  // KIP-966 eligible leader replicas
  MetadataKind metadata = MetadataKind::kKraft;
  std::optional<Number> zookeepers;           // zookeeper(1), ...; empty: as many as `controllers`
  Number tick_time = Number::of(seconds(2));  // ZooKeeper's
  Number start_time = Number::constant(0);    // of a server that restarts
  [[nodiscard]] bool has_zookeeper() const { return metadata == MetadataKind::kZooKeeper; }
  [[nodiscard]] const Number& ensemble() const { return zookeepers ? *zookeepers : controllers; }
  Security security;
  void fields(Visitor& v);
};

enum class NetworkMode : std::uint8_t { kTcp, kDatagram };

struct Link {
  std::vector<std::string> from, to;  // targets that are known before the start
  Number latency = Number::of(microseconds(500));
  Number loss = Number::constant(0);
  Number bandwidth = Number::constant(0);  // 0: no limit
  void fields(Visitor& v);
};

// The defaults are those of Linux.
struct Tcp {
  Number retransmit_timeout = Number::of(milliseconds(200));
  Number retransmit_timeout_max = Number::of(seconds(120));
  Number retries = Number::constant(15);
  Number syn_retries = Number::constant(6);
  Number keepalive_time = Number::of(seconds(7200));
  Number keepalive_interval = Number::of(seconds(75));
  Number keepalive_probes = Number::constant(9);
  bool windows = true;
  void fields(Visitor& v);
};

struct Network {
  NetworkMode mode = NetworkMode::kTcp;
  std::vector<int> mode_picks;                     // {"pick": [...]}, until resolved
  Number latency = Number::of(microseconds(500));  // per message, one way
  Number loss = Number::constant(0);
  Number bandwidth = Number::constant(0);
  std::vector<Link> links;
  Tcp tcp;
  void fields(Visitor& v);
};

struct Disk {
  Number write_latency = Number::of(microseconds(10));
  Number read_latency = Number::of(microseconds(20));
  Number sync_latency = Number::of(microseconds(150));
  Number capacity = Number::constant(std::int64_t{1} << 40);
  bool torn = true;  // a power loss may tear unfinished writes
  Number writeback_after = Number::of(seconds(30));
  Number writeback_interval = Number::of(seconds(5));  // 0: never
  void fields(Visitor& v);
};

struct Clocks {
  Number offset = Number::constant(0);  // of each server's wall clock, drawn per node
  Number drift = Number::constant(0);
  void fields(Visitor& v);
};

struct RuleSwitches {
  enum class Truncation : std::uint8_t { kDivergingEpoch, kHighWatermark };
  std::vector<std::string> off;
  Truncation truncation = Truncation::kDivergingEpoch;
  void fields(Visitor& v);
};

// ---- the clients --------------------------------------------------------------------------------

enum class ClientKind : std::uint8_t { kProducer, kConsumer, kTransfers, kCopier };
// "producer", ...: the key in a scenario file.
[[nodiscard]] std::string_view kind_name(ClientKind kind);
enum class GuaranteeKind : std::uint8_t { kAtMostOnce, kAtLeastOnce, kExactlyOnce };
enum class SpacingKind : std::uint8_t { kConstant, kPoisson };
enum class ReadFrom : std::uint8_t { kEarliest, kLatest };

// When a member of a group stores how far it is. automatic: its client does, as the configs of
// Kafka's consumer say.
enum class CommitKind : std::uint8_t { kAutomatic, kAfterProcessing, kBeforeProcessing };

// How long a member of a group works on what a poll gave it, before it polls again.
struct Processing {
  Number per_record = Number::constant(0);       // drawn per record
  Number per_poll = Number::constant(0);         // drawn per poll that gave records
  Number more_per_minute = Number::constant(0);  // of the member's life, on top of `per poll`
  void fields(Visitor& v);
  bool operator==(const Processing&) const = default;
};

// A scenario with several sites adds clients of its own to each (sites/layout.hpp).
enum class ClientPart : std::uint8_t {
  kDeclared,
  kStandby,  // it starts when a failover brings it here
  kMirror,   // the consumer or a producer of a mirror, which tells it what to do
};

struct Client {
  ClientKind kind = ClientKind::kProducer;
  ClientPart part = ClientPart::kDeclared;  // not a key
  std::string name;  // "" is the name of its kind; nodes are name-1, name-2, ...
  Number count = Number::constant(1);
  Number start = Number::constant(0);  // after ready
  ConfigMap config;                    // Kafka's configs of a producer; else of its consumer
  std::string user;                    // "" is its name
  // producer
  std::string topic;
  Number rate = Number::constant(100 * 3600);  // of all `count` together
  Number records = Number::constant(0);        // at most so many per producer; 0: no limit
  Number value_size = Number::constant(100);
  std::optional<Number> random_bytes;  // share of each value; empty: none
  SpacingKind spacing = SpacingKind::kConstant;
  std::optional<Number> keys;                   // key number, drawn per record; empty: no keys
  std::vector<std::int64_t> partition_weights;  // in place of `keys`
  Number tombstones = Number::constant(0);      // share of records that delete their key
  std::optional<Number> transaction_duration;   // see transaction_duration_of()
  // consumer
  std::vector<std::string> assign;  // "orders-0", or "orders" for all its partitions
  ReadFrom from = ReadFrom::kEarliest;
  // consumer in a group
  std::string group;
  std::vector<std::string> topics;
  std::vector<std::string> assignors;  // empty: what Kafka's consumer offers
  bool is_static = false;              // each member's group.instance.id is its node's name
  CommitKind commit = CommitKind::kAutomatic;
  std::vector<int> commit_picks;  // {"pick": [...]}, until resolved
  bool commit_on_revoke = true;
  Number poll_timeout = Number::constant(milliseconds(100).ns);
  Processing processing;
  // transfers and copier: they write to `topic`, and a copier is a member that reads `topics`
  ConfigMap producer_config;
  std::int64_t accounts = 10;
  std::int64_t balance = 1000;
  Number pause = Number::constant(0);  // between the legs of a transfer
  GuaranteeKind guarantee = GuaranteeKind::kExactlyOnce;
  bool rewind = true;
  // all that use transactions
  Number aborts = Number::constant(0);            // share of transactions
  Number restart_after = Number::of(seconds(1));  // being fenced
  [[nodiscard]] bool has_keys() const { return keys || !partition_weights.empty(); }
  void fields_of(int which, Visitor& v);
  void fields(Visitor& v);
};

// ---- the course ---------------------------------------------------------------------------------

// Kafka's states of a group, in the order of note::GroupState.
enum class GroupWish : std::uint8_t {
  kAny,
  kEmpty,
  kPreparingRebalance,
  kCompletingRebalance,
  kStable,
  kDead,
  kAssigning,
  kReconciling,
};

// Kafka's states of a transactional id, in the order of note::TransactionState.
enum class TransactionWish : std::uint8_t {
  kAny,
  kEmpty,
  kOngoing,
  kPrepareCommit,
  kPrepareAbort,
  kCompleteCommit,
  kCompleteAbort,
  kDead,
};

// A moment in the run named by what happened.
struct When {
  int what = -1;  // index of a note name (note.hpp), or when_isr(), when_high_watermark(), ...
  // A partition "orders-0", a group, a transactional id, or "any"; of request: an API; of fault: a
  // label; of mark: its name, or a folder of the engine.
  std::string of = "any";
  std::vector<std::string> from;       // of request: only from these nodes; empty: from any
  Number fired = Number::constant(1);  // of fault
  std::vector<std::string> on;         // only at these nodes; empty: at any
  Number nth = Number::constant(1);
  Number size = Number::constant(1);      // of isr: exactly so many
  Number at_least = Number::constant(1);  // of high watermark
  // of group
  GroupWish state = GroupWish::kAny;
  Number generation = Number::constant(0);          // or a later one
  std::optional<Number> members;                    // exactly so many
  TransactionWish becomes = TransactionWish::kAny;  // of transaction state
  void fields(Visitor& v);
};
// "isr orders-0, size 2": the condition as reports say it.
[[nodiscard]] std::string when_text(const When& when);
[[nodiscard]] int when_isr();
[[nodiscard]] int when_high_watermark();
[[nodiscard]] int when_group();
[[nodiscard]] int when_request();
[[nodiscard]] int when_fault();
[[nodiscard]] int when_mark();

// One thing that happens to the cluster. Exactly one of at, every, after, when triggers it.
struct Fault {
  std::string label;
  std::optional<Number> at;            // since ready
  std::optional<Number> every;         // interval, drawn anew each time
  std::string after;                   // label of a fault: when that has been applied ...
  Number delay = Number::constant(0);  // ... and so long has passed; also after `when`
  std::optional<When> when;
  Number times = Number::constant(1'000'000);   // of every: at most so often
  std::optional<Number> lasts;                  // "for": then it ends by itself
  std::optional<When> until;                    // or then, if that is earlier
  Number chance = Number::constant(1'000'000);  // that the scenario has this fault at all
  bool optional = false;                        // a strict scenario may go without it
  Action action;
  std::size_t origin = 0;    // in a plan: its place among the scenario's faults; not a key
  bool needed_once = false;  // in a plan: it repeats an `every` that is not optional; not a key
  bool site_outage = false;  // no server starts while it lasts, and no budget limits it; not a key
  void fields(Visitor& v);
};

enum class PhaseKind : std::uint8_t { kChaos, kHeal, kQuiesce };
enum class HealKind : std::uint8_t { kAll, kQuorum };

struct Phase {
  PhaseKind kind = PhaseKind::kChaos;
  Number lasts = Number::constant(0);       // chaos
  HealKind heal = HealKind::kAll;           // heal
  Number within = Number::of(seconds(60));  // quiesce: the deadline
  void fields(Visitor& v);
};

// keep: a fault that could lose more than the protocol promises to bear (budget.hpp) is not
// applied, and a lost record that was acknowledged with more than acks=1 fails the run, explained
// or not.
enum class BudgetKind : std::uint8_t { kOff, kKeep };

// The era of the protocol.
enum class ProfileKind : std::uint8_t { kKafka4 };

// all acked: every acknowledged record has been read, and its value was right, by a consumer that
// started when chaos had ended, or the run fails.
enum class ReadBack : std::uint8_t { kAny, kAllAcked };

// Every record of the topics `from` has an output with its key in one of the topics `to`.
struct Outputs {
  enum class Times : std::uint8_t { kExactlyOnce, kAtLeastOnce, kAtMostOnce };
  std::vector<std::string> from, to;
  Times times = Times::kExactlyOnce;
  void fields(Visitor& v);
};

struct Expect {
  // "pass", or "fail: R3": the property's id that must be violated. "explained loss": no
  // property is violated, but records are lost for a reason that a setting and the faults explain;
  // the run's verdict is then "fail" as well. "pass or explained loss": either of the two.
  std::string verdict = "pass";
  std::map<std::string, std::int64_t> at_least;  // by the names of counts.hpp
  std::map<std::string, std::int64_t> at_most;
  std::vector<std::string> happened;  // note names, or labels of faults
  ReadBack read_back = ReadBack::kAny;
  bool topics_may_be_refused = false;
  std::vector<Outputs> outputs;
  void fields(Visitor& v);
};

struct Model {
  std::string schema;
  std::string name;
  std::string story;
  std::int64_t seed = 1;
  Number duration = Number::of(seconds(60));
  std::int64_t sample = 1;  // one record in so many is simulated, with that weight (sample.hpp)
  ProfileKind profile = ProfileKind::kKafka4;
  // "R5": with its rules off the story violates this property, with all rules on it passes. Empty:
  // it proves nothing of the kind. `logarium properties --prove` runs it both ways.
  std::string proves;
  bool wire = false;  // every message makes the round trip through bytes
  // What would only be told otherwise counts: a fault that never strikes makes the run
  // inconclusive, and one that the end of chaos cuts short is an error.
  bool strict = false;
  Cluster cluster;
  Network network;
  Disk disk;
  Clocks clocks;
  RuleSwitches rules;
  std::vector<Topic> topics;
  std::vector<Client> clients;
  std::int64_t fuzzers = 0;  // see sim/fuzz
  // Names of client properties that the file has and that have no effect; their values are dropped.
  std::vector<std::string> unused_client_configs;
  std::vector<std::string> partial_settings;  // notes from reading, `--set` and drawing; not a key
  std::vector<Fault> faults;
  BudgetKind budget = BudgetKind::kOff;
  std::vector<Phase> phases;  // empty: chaos for `duration` (less 20 s), heal all, quiesce
  Expect expect;
  // Of a scenario with several clusters (sites/model.hpp). This model then has only the name, the
  // story, the seed and the expected verdict, and cannot be resolved.
  std::shared_ptr<const Sites> sites;
  void fields(Visitor& v);
  // Those that a site has as well.
  void cluster_fields(Visitor& v);
};

[[nodiscard]] Rules rules_of(const Model& model);
// The rules that the scenario itself switches off, by name, in order of the table of rules.
[[nodiscard]] std::vector<std::string> rules_switched_off(const Model& model);
// The same story with every rule in force that it switches off; it is expected to pass.
[[nodiscard]] Model with_rules_on(Model model);

}  // namespace logarium::scenario
