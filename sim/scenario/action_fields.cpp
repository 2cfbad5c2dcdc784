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
    {"crash", "The process dies; its machine and page cache live on.", "target"},
    {"power loss", "The machine dies; what is not synced or written back is lost, or torn.",
     "target"},
    {"restart", "Starts a process that is down; a running one is shut down gracefully first.",
     "target"},
    {"stop", "Asks for a controlled shutdown (SIGTERM); `for` counts from that signal.", "target"},
    {"wipe", "The process dies and its disk is emptied.", "target"},
    {"pause", "The process stands still (SIGSTOP).", "target"},
    {"resume", "A paused process goes on.", "target"},
    {"slow node", "Each input costs so many times the usual time.", "target"},
    {"cut", "Nothing passes between the nodes."},
    {"loss", "A share of the messages is lost."},
    {"latency", "A share of the messages, or of those of an API, takes longer."},
    {"duplicate", "A share of the messages comes twice; needs datagram."},
    {"reorder", "A share of the messages overtakes others, across connections only with tcp."},
    {"bandwidth", "The links carry no more than a limit."},
    {"filter", "Messages of an API are dropped; with tcp their connection is reset."},
    {"reset", "Connections between the nodes are reset once."},
    {"disk slow", "Every operation takes so many times longer, or longer `by` a time.", "target"},
    {"disk full", "Writes fail for want of space.", "target"},
    {"disk error", "A share of the operations fails.", "target"},
    {"bit rot", "One bit of a file flips.", "target"},
    {"clock offset", "The wall clock is wrong by so much."},
    {"clock drift", "Both clocks run faster (or slower)."},
    {"clock step", "The wall clock jumps."},
    {"error code", "Servers answer requests of an API with an error instead of handling them."},
    {"expire", "A deadline comes now: of a session, of a transaction, or of retention.", "target"},
    {"end", "Ends the labelled fault that goes on.", "fault"},
    {"heal", "Ends faults at these nodes and starts them when they are down.", "target"},
    {"join", "Starts members of a group: who has left it, then new ones.", "group"},
    {"leave", "Members leave their group in order and stop; they stay away.", "target"},
    {"subscribe", "Members of a group read other topics from now on."},
    {"move leader", "Has a leader elected: the one named, the preferred one, or an unclean one.",
     "partition"},
    {"move coordinator", "Has another broker elected as the coordinator of a group.", "group"},
    {"reassign", "Moves a partition to other brokers."},
    {"change config", "Changes configs of a topic."},
    {"create topic", "Creates a topic."},
    {"delete topic", "Deletes a topic.", "topic"},
    {"add partitions", "Gives a topic more partitions."},
    {"delete records", "Deletes a partition's records before an offset.", "partition"},
    {"remove broker", "Unregisters a broker.", "target"},
    {"set quota", "Sets or removes quotas of a client or a user."},
    {"throttle replication", "Limits how fast replicas of a topic catch up."},
}};

void target_field(Action& a, Visitor& v) {
  v.texts({"target", "Nodes.", Need::kRequired}, a.target, TextKind::kTarget);
}
void link_fields(Action& a, Visitor& v) {
  v.texts({"from", "One side; without it all nodes."}, a.from, TextKind::kTarget);
  v.texts({"to", "The other side; without it all nodes."}, a.to, TextKind::kTarget);
  v.word({"ways", "Both ways, or only from `from` to `to`."}, words(a.ways, kWaysWords));
}
void share_field(Action& a, Visitor& v) {
  v.number({"share", "Of the messages or operations."}, a.share, kAboveZeroShare);
}
void by_field(Action& a, Visitor& v, const NumberRule& rule) {
  v.number({"by", "How much.", Need::kRequired}, a.by, rule);
}
void partition_field(Action& a, Visitor& v) {
  v.text({"partition", "Which partition.", Need::kRequired}, a.partition, TextKind::kPartition);
}
void topic_field(Action& a, Visitor& v) {
  v.text({"topic", "Which topic.", Need::kRequired}, a.topic, TextKind::kTopic);
}

// The same for filter, latency and error code, beside `from`, `to`, `share` and `api`.
void selection_fields(Action& a, Visitor& v) {
  v.number({"count", "At most so many messages; 0: no limit."}, a.count,
           {Unit::kCount, 0, 1'000'000});
  v.number({"nth", "Begins with this match; those before it pass."}, a.nth,
           {Unit::kCount, 1, 1'000'000'000});
  v.text({"versions", "Only these versions of the API: \"9..12\"."}, a.versions, TextKind::kFree);
  v.text({"topic", "Only what is about this topic."}, a.topic, TextKind::kTopic);
  v.text({"partition", "Only what is about this partition."}, a.partition, TextKind::kPartition);
  v.text({"group", "Only what is about this consumer group."}, a.group, TextKind::kFree);
}

void error_fields(Action& a, Visitor& v) {
  v.text({"api", "Kafka's name of the API.", Need::kRequired}, a.api, TextKind::kApi);
  v.text({"error", "Kafka's name of the error.", Need::kRequired}, a.error, TextKind::kError);
  v.texts({"target", "The servers; without it all."}, a.target, TextKind::kTarget);
  v.texts({"to", "The same as `target`."}, a.to, TextKind::kTarget);
  v.texts({"from", "Whose requests; without it anybody's."}, a.from, TextKind::kTarget);
  v.number({"share", "Of the requests."}, a.share, kAboveZeroShare);
  selection_fields(a, v);
  v.flag({"handled", "The request is carried out all the same."}, a.handled);
}

void expire_fields(Action& a, Visitor& v) {
  v.texts({"target", "Brokers or members of groups, whose sessions end."}, a.target,
          TextKind::kTarget);
  v.text({"transaction", "A transactional id whose transaction times out."}, a.transaction,
         TextKind::kFree);
  v.text({"retention", "A topic whose old records are deleted."}, a.topic, TextKind::kTopic);
  v.number({"by", "Of retention: as if so much more time had passed."}, a.by,
           {Unit::kDuration, 0, seconds(86'400 * 36'500LL).ns});
}

void new_leader_field(Action& a, Visitor& v) {
  v.texts({"to", "The new leader, which must be in the ISR."}, a.to, TextKind::kTarget);
}

void network_fields(ActionKind kind, Action& a, Visitor& v) {
  link_fields(a, v);
  if (kind == ActionKind::kCut || kind == ActionKind::kReset) return;
  if (kind == ActionKind::kBandwidth) {
    v.number({"limit", "Of each link.", Need::kRequired}, a.limit,
             {Unit::kByteRate, 1, std::int64_t{1} << 50});
    return;
  }
  share_field(a, v);
  if (kind == ActionKind::kLatency || kind == ActionKind::kReorder) by_field(a, v, kAddedDelay);
  if (!selects_messages(kind)) return;
  v.texts({"target", "The same as `to`."}, a.target, TextKind::kTarget);
  v.text({"api", "Kafka's name of the API; without it any."}, a.api, TextKind::kApi);
  v.word({"messages", "Requests, responses, or both."}, words(a.messages, kMessageWords));
  selection_fields(a, v);
  if (kind != ActionKind::kFilter) return;
  v.flag({"silent", "No reset: the connection stays, and nothing more comes through."}, a.silent);
}

void disk_fields(ActionKind kind, Action& a, Visitor& v) {
  target_field(a, v);
  if (kind == ActionKind::kDiskSlow) {
    v.number({"factor", "How many times longer."}, a.factor, kFactor);
    v.number({"by", "So much longer, in place of a factor."}, a.by,
             {Unit::kDuration, 0, seconds(600).ns});
  }
  if (kind == ActionKind::kDiskError) {
    share_field(a, v);
    v.texts({"operations", "write, read, sync, other; without it all."}, a.operations,
            TextKind::kFree);
  }
  if (kind == ActionKind::kDiskError || kind == ActionKind::kBitRot) {
    v.text({"path", "Files whose path begins so; without it all."}, a.path, TextKind::kFree);
  }
}

void clock_fields(ActionKind kind, Action& a, Visitor& v) {
  target_field(a, v);
  if (kind == ActionKind::kClockDrift) {
    v.number({"drift", "How much faster.", Need::kRequired}, a.drift,
             {Unit::kDrift, -500'000, 500'000});
  } else {
    by_field(a, v, kWallChange);
  }
}

void member_fields(ActionKind kind, Action& a, Visitor& v) {
  if (kind == ActionKind::kJoin) {
    v.text({"group", "Which group; new members are as the first client that names it.",
            Need::kRequired},
           a.group, TextKind::kName);
    v.number({"members", "How many."}, a.members, {Unit::kCount, 1, kJoiningMax});
    return;
  }
  target_field(a, v);
  if (kind != ActionKind::kSubscribe) return;
  v.texts({"topics", "All that they read from now on.", Need::kRequired}, a.topics,
          TextKind::kTopic);
}

void quota_fields(QuotaWish& q, Visitor& v) {
  constexpr NumberRule kBytes{Unit::kByteRate, 0, std::int64_t{1} << 40};
  constexpr NumberRule kWhole{Unit::kCount, 0, 1'000'000};
  v.text({"client.id", "Whose quotas; <default>: of each client without its own."}, q.client_id,
         TextKind::kFree);
  v.text({"user", "ANONYMOUS, who all clients are, or <default>."}, q.user, TextKind::kFree);
  v.number({"producer_byte_rate", "At each broker; 0 removes the quota."}, q.producer_byte_rate,
           kBytes);
  v.number({"consumer_byte_rate", "At each broker; 0 removes the quota."}, q.consumer_byte_rate,
           kBytes);
  v.number({"request_percentage", "1 allows 100 requests a second at each broker; 0 removes it."},
           q.request_percentage, kWhole);
  v.number({"controller_mutation_rate", "Partitions made or deleted a second; 0 removes it."},
           q.controller_mutation_rate, kWhole);
}

void admin_fields(ActionKind kind, Action& a, Visitor& v) {
  switch (kind) {
    case ActionKind::kMoveLeader:
      partition_field(a, v);
      v.word({"election", "preferred: the first replica; unclean: any that lives."},
             words(a.election, kElectionWords));
      new_leader_field(a, v);
      return;
    case ActionKind::kMoveCoordinator:
      v.text({"group", "Which group.", Need::kRequired}, a.group, TextKind::kFree);
      new_leader_field(a, v);
      return;
    case ActionKind::kReassign:
      partition_field(a, v);
      v.integers({"replicas", "Its brokers from now on.", Need::kRequired}, a.replicas);
      return;
    case ActionKind::kChangeConfig:
      topic_field(a, v);
      v.config({"config", "What changes.", Need::kRequired}, a.config, ConfigKind::kTopic);
      return;
    case ActionKind::kCreateTopic:
      a.new_topic.fields(v);
      return;
    case ActionKind::kAddPartitions:
      topic_field(a, v);
      v.integer({"partitions", "The new total.", Need::kRequired}, a.partitions,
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
      v.number({"limit", "Of each broker, for all throttled topics; 0 frees this topic.",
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
    v.number({"factor", "How many times longer."}, factor, kFactor);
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
