// The kinds of actions and the keys of each: the one description of what a fault can do.

#include <array>
#include <charconv>

#include "sim/scenario/action.hpp"
#include "sim/scenario/binding.hpp"

namespace logarium::scenario {
namespace {

constexpr NumberRule kAboveZeroShare{Unit::kShare, 1, 1'000'000, Draws::kOnce};
constexpr NumberRule kAddedDelay{Unit::kDuration, 0, seconds(600).ns, Draws::kPerMessage};
constexpr NumberRule kWallChange{Unit::kDuration, -seconds(86'400 * 400LL).ns,
                                 seconds(86'400 * 400LL).ns, Draws::kOnce};
constexpr NumberRule kFactor{Unit::kCount, 1, 1'000'000, Draws::kOnce};

constexpr std::array<std::string_view, 2> kWaysWords = {"both", "one way"};
constexpr std::array<std::string_view, 3> kMessageWords = {"any", "request", "response"};
constexpr std::array<std::string_view, 2> kElectionWords = {"preferred", "unclean"};

// In the order of ActionKind.
constexpr std::array<ChoiceInfo, kActionKinds> kKinds = {{
    {"crash", "Kills the process; the machine and its page cache survive.", "target"},
    {"power loss",
     "Powers the machine off; data that is not synced or written back is lost or torn.", "target"},
    {"restart", "Starts a process that is down; a running one is shut down gracefully first.",
     "target"},
    {"stop", "Starts a controlled shutdown (SIGTERM); `for` counts from that signal.", "target"},
    {"wipe", "Kills the process and erases its disk.", "target"},
    {"pause", "Suspends the process (SIGSTOP).", "target"},
    {"resume", "Resumes a paused process.", "target"},
    {"slow node", "Multiplies the processing time of each input by a factor.", "target"},
    {"cut", "Network partition: blocks all traffic between the nodes."},
    {"loss", "Packet loss: drops a share of the messages."},
    {"latency", "Delays a share of the messages, optionally of one API."},
    {"duplicate", "Delivers a share of the messages twice; needs datagram mode."},
    {"reorder", "Reorders a share of the messages; in tcp mode only across connections."},
    {"bandwidth", "Limits the bandwidth of the links."},
    {"filter", "Drops messages of an API; in tcp mode this resets their connection."},
    {"reset", "Resets the connections between the nodes once."},
    {"disk slow", "Slows every disk operation by a `factor`, or `by` a duration.", "target"},
    {"disk full", "Writes fail because the disk is full.", "target"},
    {"disk error", "A share of the disk operations fails.", "target"},
    {"bit rot", "Flips one bit in a file.", "target"},
    {"clock offset", "Clock skew: offsets the wall clock."},
    {"clock drift", "The wall clock and the monotonic clock run faster or slower."},
    {"clock step", "The wall clock jumps."},
    {"error code", "Servers return an error to requests of an API instead of handling them."},
    {"expire", "Expires a session, a transaction or a topic's retention immediately.", "target"},
    {"end", "Ends the active fault with this label.", "fault"},
    {"heal", "Ends the faults on these nodes and starts those that are down.", "target"},
    {"join", "Starts members of a group: first those that left it, then new ones.", "group"},
    {"leave", "Members leave their group gracefully and stop; they do not restart.", "target"},
    {"subscribe", "Changes the subscription of group members."},
    {"move leader", "Triggers a leader election: of the named broker, preferred or unclean.",
     "partition"},
    {"move coordinator", "Moves a group's coordinator to another broker.", "group"},
    {"reassign", "Moves a partition to other brokers."},
    {"change config", "Changes configs of a topic."},
    {"create topic", "Creates a topic."},
    {"delete topic", "Deletes a topic.", "topic"},
    {"add partitions", "Adds partitions to a topic."},
    {"delete records", "Deletes a partition's records before an offset.", "partition"},
    {"remove broker", "Unregisters a broker.", "target"},
    {"set quota", "Sets or removes quotas of a client or a user."},
    {"throttle replication", "Limits the rate at which replicas of a topic catch up."},
}};

void target_field(Action& a, Visitor& v) {
  v.texts({"target", "Nodes.", Need::kRequired}, a.target, TextKind::kTarget);
}
void link_fields(Action& a, Visitor& v) {
  v.texts({"from", "One side; by default all nodes."}, a.from, TextKind::kTarget);
  v.texts({"to", "The other side; by default all nodes."}, a.to, TextKind::kTarget);
  v.word({"ways", "Both directions, or only from `from` to `to`."}, words(a.ways, kWaysWords));
}
void share_field(Action& a, Visitor& v) {
  v.number({"share", "Share of the messages or operations that is affected."}, a.share,
           kAboveZeroShare);
}
void by_field(Action& a, Visitor& v, const NumberRule& rule) {
  v.number({"by", "The amount of time.", Need::kRequired}, a.by, rule);
}
void partition_field(Action& a, Visitor& v) {
  v.text({"partition", "The partition.", Need::kRequired}, a.partition, TextKind::kPartition);
}
void topic_field(Action& a, Visitor& v) {
  v.text({"topic", "The topic.", Need::kRequired}, a.topic, TextKind::kTopic);
}

// The same for filter, latency and error code, beside `from`, `to`, `share` and `api`.
void selection_fields(Action& a, Visitor& v) {
  v.number({"count", "Maximum number of affected messages; 0: no limit."}, a.count,
           {Unit::kCount, 0, 1'000'000});
  v.number({"nth", "The first match to affect; earlier matches pass."}, a.nth,
           {Unit::kCount, 1, 1'000'000'000});
  v.text({"versions", "Only these versions of the API: \"9..12\"."}, a.versions, TextKind::kFree);
  v.text({"topic", "Only messages for this topic."}, a.topic, TextKind::kTopic);
  v.text({"partition", "Only messages for this partition."}, a.partition, TextKind::kPartition);
  v.text({"group", "Only messages for this consumer group."}, a.group, TextKind::kFree);
}

void error_fields(Action& a, Visitor& v) {
  v.text({"api", "Kafka's name of the API.", Need::kRequired}, a.api, TextKind::kApi);
  v.text({"error", "Kafka's name of the error.", Need::kRequired}, a.error, TextKind::kError);
  v.texts({"target", "The servers; by default all."}, a.target, TextKind::kTarget);
  v.texts({"to", "The same as `target`."}, a.to, TextKind::kTarget);
  v.texts({"from", "The senders of the requests; by default all."}, a.from, TextKind::kTarget);
  v.number({"share", "Share of the requests that is affected."}, a.share, kAboveZeroShare);
  selection_fields(a, v);
  v.flag({"handled", "The server still executes the request."}, a.handled);
}

void expire_fields(Action& a, Visitor& v) {
  v.texts({"target", "Brokers or group members whose sessions expire."}, a.target,
          TextKind::kTarget);
  v.text({"transaction", "A transactional id whose transaction times out."}, a.transaction,
         TextKind::kFree);
  v.text({"retention", "A topic whose old records are deleted."}, a.topic, TextKind::kTopic);
  v.number({"by", "For `retention`: acts as if this much more time had passed."}, a.by,
           {Unit::kDuration, 0, seconds(86'400 * 36'500LL).ns});
}

void new_leader_field(Action& a, Visitor& v) {
  v.texts({"to", "The new leader, which must be in the ISR."}, a.to, TextKind::kTarget);
}

void network_fields(ActionKind kind, Action& a, Visitor& v) {
  link_fields(a, v);
  if (kind == ActionKind::kCut || kind == ActionKind::kReset) return;
  if (kind == ActionKind::kBandwidth) {
    v.number({"limit", "Bandwidth of each link.", Need::kRequired}, a.limit,
             {Unit::kByteRate, 1, std::int64_t{1} << 50});
    return;
  }
  share_field(a, v);
  if (kind == ActionKind::kLatency || kind == ActionKind::kReorder) by_field(a, v, kAddedDelay);
  if (!selects_messages(kind)) return;
  v.texts({"target", "The same as `to`."}, a.target, TextKind::kTarget);
  v.text({"api", "Kafka's name of the API; by default any."}, a.api, TextKind::kApi);
  v.word({"messages", "Requests, responses, or both."}, words(a.messages, kMessageWords));
  selection_fields(a, v);
  if (kind != ActionKind::kFilter) return;
  v.flag({"silent", "No reset: the connection stays open but delivers nothing more."}, a.silent);
}

void disk_fields(ActionKind kind, Action& a, Visitor& v) {
  target_field(a, v);
  if (kind == ActionKind::kDiskSlow) {
    v.number({"factor", "Slowdown factor."}, a.factor, kFactor);
    v.number({"by", "Added latency, instead of a factor."}, a.by,
             {Unit::kDuration, 0, seconds(600).ns});
  }
  if (kind == ActionKind::kDiskError) {
    share_field(a, v);
    v.texts({"operations", "write, read, sync, other; by default all."}, a.operations,
            TextKind::kFree);
  }
  if (kind == ActionKind::kDiskError || kind == ActionKind::kBitRot) {
    v.text({"path", "Path prefix of the affected files; by default all files."}, a.path,
           TextKind::kFree);
  }
}

void clock_fields(ActionKind kind, Action& a, Visitor& v) {
  target_field(a, v);
  if (kind == ActionKind::kClockDrift) {
    v.number({"drift", "Drift rate; a positive one is faster.", Need::kRequired}, a.drift,
             {Unit::kDrift, -500'000, 500'000});
  } else {
    by_field(a, v, kWallChange);
  }
}

void member_fields(ActionKind kind, Action& a, Visitor& v) {
  if (kind == ActionKind::kJoin) {
    v.text(
        {"group", "The group; new members copy the first client that names it.", Need::kRequired},
        a.group, TextKind::kName);
    v.number({"members", "Number of members."}, a.members, {Unit::kCount, 1, kJoiningMax});
    return;
  }
  target_field(a, v);
  if (kind != ActionKind::kSubscribe) return;
  v.texts({"topics", "The complete new subscription.", Need::kRequired}, a.topics,
          TextKind::kTopic);
}

void quota_fields(QuotaWish& q, Visitor& v) {
  constexpr NumberRule kBytes{Unit::kByteRate, 0, std::int64_t{1} << 40};
  constexpr NumberRule kWhole{Unit::kCount, 0, 1'000'000};
  v.text({"client.id", "The client id; <default>: each client without its own quota."}, q.client_id,
         TextKind::kFree);
  v.text({"user", "ANONYMOUS (the user of all clients) or <default>."}, q.user, TextKind::kFree);
  v.number({"producer_byte_rate", "Limit per broker; 0 removes the quota."}, q.producer_byte_rate,
           kBytes);
  v.number({"consumer_byte_rate", "Limit per broker; 0 removes the quota."}, q.consumer_byte_rate,
           kBytes);
  v.number(
      {"request_percentage", "1 allows 100 requests per second and broker; 0 removes the quota."},
      q.request_percentage, kWhole);
  v.number({"controller_mutation_rate",
            "Partitions created or deleted per second; 0 removes the quota."},
           q.controller_mutation_rate, kWhole);
}

void admin_fields(ActionKind kind, Action& a, Visitor& v) {
  switch (kind) {
    case ActionKind::kMoveLeader:
      partition_field(a, v);
      v.word({"election", "preferred: the first replica; unclean: any live replica."},
             words(a.election, kElectionWords));
      new_leader_field(a, v);
      return;
    case ActionKind::kMoveCoordinator:
      v.text({"group", "The consumer group.", Need::kRequired}, a.group, TextKind::kFree);
      new_leader_field(a, v);
      return;
    case ActionKind::kReassign:
      partition_field(a, v);
      v.integers({"replicas", "The new replica assignment.", Need::kRequired}, a.replicas);
      return;
    case ActionKind::kChangeConfig:
      topic_field(a, v);
      v.config({"config", "The configs to change.", Need::kRequired}, a.config, ConfigKind::kTopic);
      return;
    case ActionKind::kCreateTopic:
      a.new_topic.fields(v);
      return;
    case ActionKind::kAddPartitions:
      topic_field(a, v);
      v.integer({"partitions", "The new partition count.", Need::kRequired}, a.partitions,
                {Unit::kCount, 1, 100'000});
      return;
    case ActionKind::kDeleteRecords:
      partition_field(a, v);
      v.integer({"before", "An offset; -1: the high watermark."}, a.before,
                {Unit::kCount, -1, std::int64_t{1} << 60});
      return;
    case ActionKind::kSetQuota:
      quota_fields(a.quota, v);
      return;
    case ActionKind::kThrottleReplication:
      topic_field(a, v);
      v.number({"limit", "Rate per broker, for all throttled topics; 0 unthrottles this topic.",
                Need::kRequired},
               a.limit, {Unit::kByteRate, 0, std::int64_t{1} << 40});
      return;
    default:
      topic_field(a, v);
  }
}

}  // namespace

std::string_view action_name(ActionKind kind) {
  return kKinds[static_cast<std::size_t>(kind)].name;
}
bool is_admin(ActionKind kind) { return kind >= ActionKind::kMoveLeader; }
bool loses_state(ActionKind kind) {
  return kind == ActionKind::kPowerLoss || kind == ActionKind::kWipe || kind == ActionKind::kBitRot;
}

bool is_link(ActionKind kind) { return kind >= ActionKind::kCut && kind <= ActionKind::kReset; }
bool hits_messages(ActionKind kind) {
  return (is_link(kind) && kind != ActionKind::kReset) || kind == ActionKind::kErrorCode;
}
bool selects_messages(ActionKind kind) {
  return kind == ActionKind::kFilter || kind == ActionKind::kLatency ||
         kind == ActionKind::kErrorCode;
}
bool counts_hits(ActionKind kind) {
  return (hits_messages(kind) && kind != ActionKind::kDuplicate) || kind == ActionKind::kExpire ||
         (kind >= ActionKind::kDiskSlow && kind <= ActionKind::kDiskError);
}
bool stops_process(ActionKind kind) {
  return kind == ActionKind::kCrash || kind == ActionKind::kPowerLoss ||
         kind == ActionKind::kStop || kind == ActionKind::kWipe || kind == ActionKind::kLeave;
}
bool can_last(ActionKind kind) {
  return stops_process(kind) || hits_messages(kind) || kind == ActionKind::kPause ||
         kind == ActionKind::kSlowNode ||
         (kind >= ActionKind::kDiskSlow && kind <= ActionKind::kDiskError) ||
         kind == ActionKind::kClockOffset || kind == ActionKind::kClockDrift;
}

std::optional<std::pair<std::int16_t, std::int16_t>> parse_versions(std::string_view text) {
  const auto number = [](std::string_view digits) -> std::optional<std::int16_t> {
    std::int16_t value = 0;
    const char* end = digits.data() + digits.size();
    const auto [stopped, failure] = std::from_chars(digits.data(), end, value);
    if (failure != std::errc() || stopped != end || value < 0) return std::nullopt;
    return value;
  };
  const std::size_t dots = text.find("..");
  const auto least = number(text.substr(0, dots));
  const auto greatest = dots == std::string_view::npos ? least : number(text.substr(dots + 2));
  if (!least || !greatest || *least > *greatest) return std::nullopt;
  return std::pair(*least, *greatest);
}

void Action::fields_of(int which, Visitor& v) {
  const auto k = static_cast<ActionKind>(which);
  if (k == ActionKind::kRemoveBroker || k <= ActionKind::kResume || k == ActionKind::kHeal) {
    target_field(*this, v);
  } else if (k == ActionKind::kSlowNode) {
    target_field(*this, v);
    v.number({"factor", "Slowdown factor."}, factor, kFactor);
  } else if (is_link(k)) {
    network_fields(k, *this, v);
  } else if (k >= ActionKind::kDiskSlow && k <= ActionKind::kBitRot) {
    disk_fields(k, *this, v);
  } else if (k >= ActionKind::kClockOffset && k <= ActionKind::kClockStep) {
    clock_fields(k, *this, v);
  } else if (k == ActionKind::kErrorCode) {
    error_fields(*this, v);
  } else if (k == ActionKind::kExpire) {
    expire_fields(*this, v);
  } else if (k >= ActionKind::kJoin && k <= ActionKind::kSubscribe) {
    member_fields(k, *this, v);
  } else if (k == ActionKind::kEnd) {
    v.text({"fault", "The label.", Need::kRequired}, fault, TextKind::kLabel);
  } else {
    admin_fields(k, *this, v);
  }
}

void Action::fields(Visitor& v) {
  v.choice({kKinds, this,
            [](const void* a) { return static_cast<int>(static_cast<const Action*>(a)->kind); },
            [](void* a, int i) { static_cast<Action*>(a)->kind = static_cast<ActionKind>(i); },
            [](void* a, int i, Visitor& inner) { static_cast<Action*>(a)->fields_of(i, inner); },
            []() -> std::shared_ptr<void> { return std::make_shared<Action>(); }});
}

}  // namespace logarium::scenario
