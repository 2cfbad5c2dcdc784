// The keys of a scenario file, each with its meaning: the one description of the format. The
// actions of faults are in faults/.

#include <array>
#include <variant>

#include "engine/base/note.hpp"
#include "engine/base/note_list.hpp"
#include "sim/scenario/binding.hpp"
#include "sim/scenario/model.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::scenario {
namespace {

constexpr NumberRule kTime{Unit::kDuration, 0, std::int64_t{1} << 60, Draws::kOnce};
constexpr NumberRule kLatency{Unit::kDuration, 0, seconds(3600).ns, Draws::kPerMessage};
constexpr NumberRule kWork{Unit::kDuration, 0, seconds(3600).ns, Draws::kPerMessage};
constexpr NumberRule kShareRule{Unit::kShare, 0, 1'000'000, Draws::kOnce};
constexpr NumberRule kBandwidth{Unit::kByteRate, 0, std::int64_t{1} << 50, Draws::kOnce};
constexpr NumberRule kOneOrMore{Unit::kCount, 1, 1'000'000'000, Draws::kOnce};
constexpr NumberRule kZeroOrMore{Unit::kCount, 0, 1'000'000'000'000, Draws::kOnce};

constexpr std::array<std::string_view, 2> kRoleWords = {"separate", "combined"};
constexpr std::array<std::string_view, 2> kMetadataWords = {"kraft", "zookeeper"};
constexpr std::array<std::string_view, 2> kModeWords = {"tcp", "datagram"};
constexpr std::array<std::string_view, 2> kTruncationWords = {"diverging-epoch", "high-watermark"};
constexpr std::array<std::string_view, 2> kFromWords = {"earliest", "latest"};
constexpr std::array<std::string_view, 3> kCommitWords = {"automatic", "after processing",
                                                          "before processing"};
constexpr std::array<std::string_view, 2> kSpacingWords = {"constant", "poisson"};
constexpr std::array<std::string_view, 8> kGroupWords = {
    "any",    "empty", "preparing rebalance", "completing rebalance",
    "stable", "dead",  "assigning",           "reconciling"};
constexpr std::array<std::string_view, 8> kTransactionWords = {
    "any",           "empty",           "ongoing",        "prepare commit",
    "prepare abort", "complete commit", "complete abort", "dead"};
constexpr std::array<std::string_view, 3> kGuaranteeWords = {"at most once", "at least once",
                                                             "exactly once"};
constexpr std::array<std::string_view, 2> kHealWords = {"all", "quorum"};
constexpr std::array<std::string_view, 2> kBudgetWords = {"off", "keep"};
constexpr std::array<std::string_view, 2> kReadBackWords = {"any", "all acked"};
constexpr std::array<std::string_view, 1> kProfileWords = {"kafka-4"};

constexpr std::array<ChoiceInfo, 4> kClientKinds = {
    {{"producer", "Sends records at a rate."},
     {"consumer", "Reads assigned partitions, or reads as a member of a group."},
     {"transfers", "Moves money between its accounts, in transactions."},
     {"copier", "A member of a group that writes one output for each input."}}};
constexpr std::array<ChoiceInfo, 3> kPhaseKinds = {
    {{"chaos", "Faults fire during this phase.", "for"},
     {"heal", "Ends all active faults, or only enough for a working quorum.", "what"},
     {"quiesce", "Producers stop; the cluster must converge by the deadline.", "within"}}};

constexpr std::size_t kWhens = kNoteKinds + 6;

// The notes' names, then the state predicates.
const std::array<ChoiceInfo, kWhens>& when_kinds() {
  static const std::array<ChoiceInfo, kWhens> table = [] {
    std::array<ChoiceInfo, kWhens> out;
    for (std::size_t i = 0; i < kNoteKinds; ++i) {
      out[i] = {note_name(i), "A node reported this about the partition, the group or itself.",
                "of"};
    }
    out[kNoteKinds] = {"isr", "The partition's committed ISR has a given size.", "of"};
    out[kNoteKinds + 1] = {"high watermark", "The leader's high watermark reaches an offset.",
                           "of"};
    out[kNoteKinds + 2] = {"group", "A consumer group enters a state.", "of"};
    out[kNoteKinds + 3] = {"request", "A request of this API arrives at a server.", "of"};
    out[kNoteKinds + 4] = {"fault", "The fault with this label has fired.", "of"};
    out[kNoteKinds + 5] = {"mark", "A node reaches a marked rare situation.", "of"};
    return out;
  }();
  return table;
}

void subject_field(When& when, int what, Visitor& v) {
  if (what == when_request()) {
    v.text({"of", "Kafka's name of the API.", Need::kRequired}, when.of, TextKind::kApi);
  } else if (what == when_fault()) {
    v.text({"of", "The label.", Need::kRequired}, when.of, TextKind::kLabel);
  } else if (what == when_mark()) {
    v.text({"of", "The name of a mark, a folder of the engine (\"txn\"), or \"any\".",
            Need::kRequired},
           when.of, TextKind::kFree);
  } else {
    v.text({"of", "A partition (\"orders-0\"), a group, a transactional id, or \"any\".",
            Need::kRequired},
           when.of, what == when_group() ? TextKind::kFree : TextKind::kPartition);
  }
}

void assignment_fields(Client& c, Visitor& v) {
  v.texts({"assignor", "Partition assignment strategies, in order of preference."}, c.assignors,
          TextKind::kAssignor);
  v.flag({"static", "Static members: group.instance.id is the name of the node."}, c.is_static);
}

void transaction_fields(Client& c, Visitor& v) {
  v.number({"aborts", "Share of transactions that it aborts after sending all records."}, c.aborts,
           kShareRule);
  v.number({"restart after", "Delay before a fenced client creates a new producer."},
           c.restart_after, kWork);
}

// Of a client that has a producer and a consumer.
void application_fields(Client& c, Visitor& v) {
  transaction_fields(c, v);
  v.number({"count", "Number of clients; transactional.id is by default the name of each."},
           c.count, {Unit::kCount, 1, 1000});
  v.number({"start", "Start time, counted from ready."}, c.start, kTime);
  v.config({"producer config", "Kafka's producer configs."}, c.producer_config,
           ConfigKind::kProducer);
  v.config({"consumer config", "Kafka's consumer configs."}, c.config, ConfigKind::kConsumer);
}

void transfers_fields(Client& c, Visitor& v) {
  v.text({"topic", "The topic that stores the balances.", Need::kRequired}, c.topic,
         TextKind::kTopic);
  v.integer({"accounts", "Accounts per transactional.id."}, c.accounts, {Unit::kCount, 2, 100'000});
  v.integer({"balance", "Initial balance of each account."}, c.balance, kZeroOrMore);
  v.number({"rate", "Maximum transfer rate of all `count` clients together."}, c.rate,
           {Unit::kRate, 1, 1'000'000LL * 3600});
  v.number({"transactions", "Maximum number of transfers per client; 0: no limit."}, c.records,
           kZeroOrMore);
  v.number({"pause", "Delay between the two records of a transfer."}, c.pause, kWork);
  v.number({"value size", "Size of each record's value; a distribution is drawn once per run."},
           c.value_size, {Unit::kBytes, 8, 16 << 20});
  application_fields(c, v);
}

void copier_fields(Client& c, Visitor& v) {
  v.text({"group", "Consumer group; its members share the inputs.", Need::kRequired}, c.group,
         TextKind::kName);
  v.texts({"from", "The input topic.", Need::kRequired}, c.topics, TextKind::kTopic);
  v.text({"to", "The output topic.", Need::kRequired}, c.topic, TextKind::kTopic);
  v.word({"guarantee", "Offsets are committed before the outputs, after them, or with them."},
         words(c.guarantee, kGuaranteeWords));
  v.flag({"rewind", "Whether it reads the inputs of an aborted transaction again."}, c.rewind);
  assignment_fields(c, v);
  v.object({"processing", "Processing time before it sends an output."}, bound(c.processing));
  application_fields(c, v);
}

}  // namespace

std::string_view kind_name(ClientKind kind) {
  return kClientKinds[static_cast<std::size_t>(kind)].name;
}

void BrokerOverride::fields(Visitor& v) {
  v.integer({"broker", "The broker's id.", Need::kRequired}, broker, {Unit::kCount, 0, kNodeIdMax});
  v.text({"rack", "The broker's rack."}, rack, TextKind::kName);
  v.config({"config", "Configs that override the cluster's for this broker."}, config,
           ConfigKind::kServer);
}

void Cluster::fields(Visitor& v) {
  v.number({"brokers", "Number of brokers: broker(1), broker(2), ..."}, brokers,
           {Unit::kCount, 1, kBrokersMax});
  v.integers({"broker ids", "The brokers' ids, in place of 1, 2, ..."}, broker_ids);
  v.number({"controllers", "Voters of the metadata quorum; controller(1001), ..."}, controllers,
           {Unit::kCount, 1, kControllersMax});
  v.integers({"controller ids", "The controllers' ids; with combined roles, ids of brokers."},
             controller_ids);
  v.word({"roles", "Controllers run as separate processes, or in the first brokers."},
         words(roles, kRoleWords));
  v.texts({"racks", "Rack names; brokers are assigned to them round-robin."}, racks,
          TextKind::kName);
  v.texts({"controller racks", "Racks of separate controllers, round-robin."}, controller_racks,
          TextKind::kName);
  v.config({"config", "Kafka's server configs, for all servers."}, config, ConfigKind::kServer);
  v.list({"per broker", "Overrides for individual brokers."}, bound(per_broker));
  v.flag({"elr", "Eligible leader replicas (KIP-966)."}, elr);
  v.word({"metadata", "The control plane: a KRaft quorum, or ZooKeeper as in Kafka 3.9."},
         words(metadata, kMetadataWords));
  v.number({"zookeepers",
            "ZooKeeper mode: servers of the ensemble, 1, 3 or 5; by default as many as "
            "\"controllers\"."},
           zookeepers, {Unit::kCount, 1, 5});
  v.number({"tick time", "ZooKeeper's tickTime; a session timeout is between 2 and 20 ticks."},
           tick_time, {Unit::kDuration, milliseconds(10).ns, seconds(60).ns});
  v.number({"start time", "Time that a server needs to restart, such as for the start of a JVM."},
           start_time, {Unit::kDuration, 0, seconds(3600).ns});
  v.object({"security", "TLS, SASL and ACLs."}, bound(security));
}

void Link::fields(Visitor& v) {
  v.texts({"from", "Senders; must be known before the run starts.", Need::kRequired}, from,
          TextKind::kTarget);
  v.texts({"to", "Receivers; must be known before the run starts.", Need::kRequired}, to,
          TextKind::kTarget);
  v.number({"latency", "One-way latency, drawn per message."}, latency, kLatency);
  v.number({"loss", "Share of messages lost; in tcp mode each loss causes a retransmission."}, loss,
           kShareRule);
  v.number({"bandwidth", "Bandwidth of the link; 0B/s: no limit."}, bandwidth, kBandwidth);
}

void Tcp::fields(Visitor& v) {
  constexpr NumberRule kTimer{Unit::kDuration, milliseconds(1).ns, seconds(86'400).ns};
  constexpr NumberRule kTries{Unit::kCount, 1, 127};
  v.number({"retransmit timeout",
            "Timeout of the first retransmission; it doubles each time (net.ipv4.tcp_rto_min_us)."},
           retransmit_timeout, kTimer);
  v.number({"retransmit timeout max", "Maximum retransmission timeout (net.ipv4.tcp_rto_max_ms)."},
           retransmit_timeout_max, kTimer);
  v.number({"retries", "Retransmissions before a connection fails (net.ipv4.tcp_retries2)."},
           retries, kTries);
  v.number({"syn retries", "Retransmissions before a connect fails (net.ipv4.tcp_syn_retries)."},
           syn_retries, kTries);
  v.number({"keepalive time", "Idle time before the first probe (net.ipv4.tcp_keepalive_time)."},
           keepalive_time, kTimer);
  v.number({"keepalive interval", "Time between probes (net.ipv4.tcp_keepalive_intvl)."},
           keepalive_interval, kTimer);
  v.number({"keepalive probes",
            "Unanswered probes before a connection fails (net.ipv4.tcp_keepalive_probes)."},
           keepalive_probes, kTries);
  v.flag({"windows",
          "Beyond a round trip of 2 ms, a connection carries one socket buffer per round trip."},
         windows);
}

void Network::fields(Visitor& v) {
  v.word({"mode",
          "tcp: ordered and reliable per connection. datagram: also faults that Kafka's transport "
          "rules out."},
         words(mode, kModeWords, &mode_picks));
  v.number({"latency", "One-way latency, drawn per message."}, latency, kLatency);
  v.number({"loss", "Share of messages lost; in tcp mode each loss causes a retransmission."}, loss,
           kShareRule);
  v.number({"bandwidth", "Bandwidth of each link; 0B/s: no limit."}, bandwidth, kBandwidth);
  v.list({"links", "Overrides for individual links."}, bound(links));
  v.object({"tcp", "TCP settings of all machines."}, bound(tcp));
}

void Disk::fields(Visitor& v) {
  v.number({"write latency", "Latency of a write to the page cache."}, write_latency, kLatency);
  v.number({"read latency", "Latency of a read."}, read_latency, kLatency);
  v.number({"sync latency", "Latency of a sync (fsync)."}, sync_latency, kLatency);
  v.number({"capacity", "Capacity of each server's disk."}, capacity,
           {Unit::kBytes, 1 << 20, std::int64_t{1} << 50});
  v.flag({"torn", "A power loss may tear unfinished writes."}, torn);
  v.number({"writeback after",
            "Time after which a dirty file is written back (vm.dirty_expire_centisecs)."},
           writeback_after, kTime);
  v.number({"writeback interval",
            "Time between checks for dirty files; 0s: never (vm.dirty_writeback_centisecs)."},
           writeback_interval, kTime);
}

void Clocks::fields(Visitor& v) {
  constexpr std::int64_t kDay = seconds(86'400).ns;
  v.number({"offset", "Offset of each server's wall clock, drawn per server."}, offset,
           {Unit::kDuration, -400 * kDay, 400 * kDay, Draws::kPerNode});
  v.number({"drift", "Drift of each server's clocks, drawn per server."}, drift,
           {Unit::kDrift, -100'000, 100'000, Draws::kPerNode});
}

void RuleSwitches::fields(Visitor& v) {
  v.texts({"off", "Protocol rules to switch off (see `logarium rules`)."}, off, TextKind::kRule);
  v.word({"truncation", "How followers truncate; high-watermark is Kafka before KIP-101."},
         words(truncation, kTruncationWords));
}

void Topic::fields(Visitor& v) {
  v.text({"name", "Topic name.", Need::kRequired}, name, TextKind::kName);
  v.number({"partitions", "Number of partitions."}, partitions, {Unit::kCount, 1, 100'000});
  v.number({"replication.factor", "Number of replicas of each partition."}, replication_factor,
           {Unit::kCount, 1, 32});
  v.integer_lists({"assignment", "Replicas of each partition; the first is the preferred leader."},
                  assignment);
  v.config({"config", "Kafka's topic configs."}, config, ConfigKind::kTopic);
}

void Processing::fields(Visitor& v) {
  v.number({"per record", "Processing time per record."}, per_record, kWork);
  v.number({"per poll", "Processing time per poll that returned records."}, per_poll, kWork);
  v.number({"more per minute", "Increase of `per poll` for each minute that the member has run."},
           more_per_minute, {Unit::kDuration, 0, seconds(3600).ns});
}

void Client::fields_of(int which, Visitor& v) {
  const bool produces = which == static_cast<int>(ClientKind::kProducer);
  v.text({"name", "Its nodes are name-1, name-2, ..."}, name, TextKind::kName);
  v.text({"user", "Its user in a secured cluster; by default its name."}, user, TextKind::kName);
  if (which == static_cast<int>(ClientKind::kTransfers)) return transfers_fields(*this, v);
  if (which == static_cast<int>(ClientKind::kCopier)) return copier_fields(*this, v);
  if (produces) {
    v.text({"topic", "The topic to write to.", Need::kRequired}, topic, TextKind::kTopic);
    v.number({"count", "Number of clients."}, count, {Unit::kCount, 1, 1000});
    v.number({"rate", "Record rate of all `count` clients together."}, rate,
             {Unit::kRate, 1, 100'000'000LL * 3600});
    v.word({"spacing", "Sends records at even or at random intervals."},
           words(spacing, kSpacingWords));
    v.number({"records", "Maximum number of records per client; 0: no limit."}, records,
             kZeroOrMore);
    v.number({"value size", "Size of each record's value; a distribution is drawn once per run."},
             value_size, {Unit::kBytes, 8, 16 << 20});
    v.number({"random bytes", "Share of each value that does not compress; by default none."},
             random_bytes, {Unit::kShare, 0, 1'000'000});
    v.number(
        {"keys", "A record's key: {\"zipf\": n}, or {\"uniform\": [0, n]}; by default no key."},
        keys, {Unit::kCount, 0, 1'000'000, Draws::kPerRecord});
    v.integers({"partition weights",
                "In place of `keys`: each partition's share of the records, such as [8, 1, 1]."},
               partition_weights);
    v.number({"tombstones", "Share of records that are tombstones (null value)."}, tombstones,
             {Unit::kShare, 0, 1'000'000});
    v.number({"transaction duration",
              "Sends in transactions, and commits each after this time; 100ms if the config has "
              "a transactional.id."},
             transaction_duration, kWork);
    transaction_fields(*this, v);
    v.number({"start", "Start time, counted from ready."}, start, kTime);
    v.config({"config", "Kafka's producer configs."}, config, ConfigKind::kProducer);
    return;
  }
  v.texts({"assign", "Partitions (\"orders-0\"), or topics with all their partitions."}, assign,
          TextKind::kPartition);
  v.text({"group", "Consumer group; its members share the partitions of `topics`."}, group,
         TextKind::kName);
  v.texts({"topics", "The topics that a group member subscribes to."}, topics, TextKind::kTopic);
  assignment_fields(*this, v);
  v.word({"commit",
          "When a member commits offsets; automatic: auto commit, by the consumer's configs."},
         words(commit, kCommitWords, &commit_picks));
  v.flag({"commit on revoke",
          "A member that commits by hand also does so when it gives partitions up."},
         commit_on_revoke);
  v.number({"poll timeout",
            "The argument of poll(); a classic member without a coordinator blocks that long."},
           poll_timeout, {Unit::kDuration, 0, kWork.greatest, Draws::kOnce});
  v.object({"processing", "Time that a member takes to process the records of a poll."},
           bound(processing));
  v.word({"from",
          "Start position; in a group, it is the default of auto.offset.reset, which also applies "
          "to an offset that is out of range."},
         words(from, kFromWords));
  v.number({"count", "Number of clients; each reads all of `assign`, or is a member of `group`."},
           count, {Unit::kCount, 1, 1000});
  v.number({"start", "Start time, counted from ready."}, start, kTime);
  v.config({"config", "Kafka's consumer configs."}, config, ConfigKind::kConsumer);
}

void Client::fields(Visitor& v) {
  v.choice({kClientKinds, this,
            [](const void* c) { return static_cast<int>(static_cast<const Client*>(c)->kind); },
            [](void* c, int i) { static_cast<Client*>(c)->kind = static_cast<ClientKind>(i); },
            [](void* c, int i, Visitor& inner) { static_cast<Client*>(c)->fields_of(i, inner); },
            []() -> std::shared_ptr<void> { return std::make_shared<Client>(); }});
}

void When::fields(Visitor& v) {
  v.choice({when_kinds(), this, [](const void* w) { return static_cast<const When*>(w)->what; },
            [](void* w, int i) { static_cast<When*>(w)->what = i; },
            [](void* w, int i, Visitor& inner) { subject_field(*static_cast<When*>(w), i, inner); },
            []() -> std::shared_ptr<void> { return std::make_shared<When>(); }});
  v.texts({"on", "Only events on these nodes."}, on, TextKind::kTarget);
  v.number({"nth", "Fires on the nth occurrence; \"appended\" counts batches, not records."}, nth,
           kOneOrMore);
  v.number({"size", "For `isr`: the exact number of members."}, size, {Unit::kCount, 0, 32});
  v.number({"at least", "For `high watermark`: the offset to reach."}, at_least, kZeroOrMore);
  v.word({"state", "For `group`: the state."}, words(state, kGroupWords));
  v.number({"generation", "For `group`: the generation to reach."}, generation, kZeroOrMore);
  v.number({"members", "For `group`: the exact number of members."}, members,
           {Unit::kCount, 0, 1000});
  v.texts({"from", "For `request`: only requests from these nodes."}, from, TextKind::kTarget);
  v.number({"fired", "For `fault`: the number of times that it has fired."}, fired, kOneOrMore);
  v.word({"becomes", "For `transaction state`: only this state."},
         words(becomes, kTransactionWords));
}

int when_isr() { return static_cast<int>(kNoteKinds); }
int when_high_watermark() { return static_cast<int>(kNoteKinds + 1); }
int when_group() { return static_cast<int>(kNoteKinds + 2); }
int when_request() { return static_cast<int>(kNoteKinds + 3); }
int when_fault() { return static_cast<int>(kNoteKinds + 4); }
int when_mark() { return static_cast<int>(kNoteKinds + 5); }

void Fault::fields(Visitor& v) {
  v.text({"label", "A name for `after`, `end` and targets (\"label.target\")."}, label,
         TextKind::kName);
  v.number({"at", "Trigger: a time, counted from ready."}, at, kTime);
  v.number({"every", "Trigger: an interval; a distribution is drawn again for each repetition."},
           every, {Unit::kDuration, milliseconds(1).ns, std::int64_t{1} << 60});
  v.text({"after", "Trigger: the fault with this label has fired."}, after, TextKind::kLabel);
  v.object({"when", "Trigger: an event or state in the run."}, bound(when));
  v.number({"delay", "Delay between the trigger and the fault."}, delay, kTime);
  v.number({"times", "For `every`: the maximum number of repetitions."}, times, kOneOrMore);
  v.number({"for", "Duration of the fault; a crashed node restarts after it."}, lasts, kTime);
  v.object({"until", "Condition that ends the fault; like `when`, counted from when it fires."},
           bound(until));
  v.number({"chance", "Probability that the run includes this fault, drawn once."}, chance,
           kShareRule);
  v.flag({"optional", "In a strict scenario: allows the fault to never fire or to be cut short."},
         optional);
  action.fields(v);
}

void Phase::fields(Visitor& v) {
  v.choice(
      {kPhaseKinds, this,
       [](const void* p) { return static_cast<int>(static_cast<const Phase*>(p)->kind); },
       [](void* p, int i) { static_cast<Phase*>(p)->kind = static_cast<PhaseKind>(i); },
       [](void* p, int i, Visitor& inner) {
         Phase& phase = *static_cast<Phase*>(p);
         if (i == static_cast<int>(PhaseKind::kChaos)) {
           inner.number({"for", "Duration of the phase.", Need::kRequired}, phase.lasts, kTime);
         } else if (i == static_cast<int>(PhaseKind::kHeal)) {
           inner.word({"what", "Heals all nodes, or a random quorum.", Need::kRequired},
                      words(phase.heal, kHealWords));
         } else {
           inner.number({"within", "Time allowed for convergence.", Need::kRequired}, phase.within,
                        kTime);
         }
       },
       []() -> std::shared_ptr<void> { return std::make_shared<Phase>(); }});
}

void Outputs::fields(Visitor& v) {
  static constexpr std::array<std::string_view, 3> kTimes = {"exactly once", "at least once",
                                                             "at most once"};
  v.texts({"from", "The input topics.", Need::kRequired}, from, TextKind::kName);
  v.texts({"to", "The output topics, such as a result and a dead-letter topic.", Need::kRequired},
          to, TextKind::kName);
  v.word({"times", "How often each input key must occur across the output topics."},
         words(times, kTimes));
}

void Expect::fields(Visitor& v) {
  v.text(
      {"verdict", "pass, explained loss, pass or explained loss, or fail: with a property's id."},
      verdict, TextKind::kVerdict);
  v.counts({"at least", "Lower limits of counts; below one, the run is inconclusive."}, at_least);
  v.counts({"at most", "Upper limits of counts."}, at_most);
  v.texts({"happened", "Notes that must occur, or labels of faults that must fire."}, happened,
          TextKind::kFree);
  v.word({"read back", "Whether all acknowledged records must be read after chaos."},
         words(read_back, kReadBackWords));
  v.flag(
      {"topics may be refused",
       "Whether the cluster may refuse to create or delete a topic of the clients; otherwise the "
       "run is inconclusive."},
      topics_may_be_refused);
  v.list({"outputs", "Pipelines in which every input key must have its output."}, bound(outputs));
}

void Model::cluster_fields(Visitor& v) {
  v.object({"cluster", "Servers."}, bound(cluster));
  v.object({"network", "Links."}, bound(network));
  v.object({"disk", "Disks of all servers."}, bound(disk));
  v.object({"clocks", "Clocks of all servers."}, bound(clocks));
  v.object({"rules", "Switches for protocol rules."}, bound(rules));
  v.list({"topics", "Topics, created before the scenario's time starts."}, bound(topics));
  v.list({"clients", "Producers, consumers, transfers and copiers."}, bound(clients));
  v.list({"faults", "Failures and admin operations to inject."}, bound(faults));
  v.word({"budget", "keep: skips faults that exceed the fault budget of acks=all."},
         words(budget, kBudgetWords));
}

void Model::fields(Visitor& v) {
  v.text({"$schema", "The JSON Schema, for editors."}, schema, TextKind::kFree);
  v.text({"name", "The scenario's name, the same as its file name.", Need::kRequired}, name,
         TextKind::kName);
  v.text({"story", "Description of the scenario and its expectations."}, story, TextKind::kFree);
  v.integer({"seed", "Seed of all random choices; --seed overrides it."}, seed,
            {Unit::kCount, 0, std::int64_t{1} << 62});
  v.number({"duration", "Duration of the run from ready, including all phases."}, duration,
           {Unit::kDuration, seconds(1).ns, seconds(86'400).ns});
  v.integer({"sample", "Simulates one record in so many, with that weight; --sample overrides it."},
            sample, {Unit::kCount, 1, kSampleMax});
  v.word({"profile", "The generation of Kafka's protocol to simulate."},
         words(profile, kProfileWords));
  v.text({"proves", "The property that is violated only with the scenario's rules off."}, proves,
         TextKind::kProperty);
  v.flag({"wire", "Serialises and parses every message."}, wire);
  v.flag({"strict",
          "A fault that has no effect or is incomplete makes the run inconclusive; an `at` fault "
          "that is cut short is "
          "an error."},
         strict);
  cluster_fields(v);
  v.integer({"fuzzers", "Clients that send random requests, valid and invalid, during chaos."},
            fuzzers, {Unit::kCount, 0, 100});
  v.list({"phases", "chaos, heal, quiesce, in this order."}, bound(phases));
  v.object({"expect", "Expectations for the run."}, bound(expect));
}

}  // namespace logarium::scenario
