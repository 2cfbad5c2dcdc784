// Blame: what keeps a member from taking part in its group.
#include <algorithm>
#include <set>
#include <vector>

#include "engine/client/client_node.hpp"
#include "engine/group/coordinator.hpp"
#include "sim/observers/blame.hpp"
#include "sim/observers/group_settings.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using protocol::ErrorCode;

// Whether the group rebalances, and still has a member with the client's id.
bool is_awaited(const Scene& scene, const history::Reader& reader, NodeIndex client) {
  const checkers::GroupState* group = scene.state.groups().find(group_ref(reader.group));
  const group::Coordinator* coordinator = coordinator_of(scene, group);
  const auto& client_ids = scene.groups.client_ids();
  if (coordinator == nullptr || !note::rebalances(group->state) || !client_ids.contains(client))
    return false;
  return std::ranges::any_of(coordinator->members_of(client_ids.at(client)),
                             [&reader](const auto& one) { return one.group == reader.group; });
}

// Whether the group still counts on a member id that the client had by that time. Empty if no
// coordinator can tell.
std::optional<bool> is_still_member(const Scene& scene, const history::Reader& reader,
                                    NodeIndex member, Instant by) {
  const checkers::GroupState* group = scene.state.groups().find(group_ref(reader.group));
  const group::Coordinator* coordinator = coordinator_of(scene, group);
  const auto& client_ids = scene.groups.client_ids();
  if (coordinator == nullptr || !client_ids.contains(member)) return std::nullopt;
  // The initial delay passes no sooner without it.
  if (group->state == note::GroupState::kPreparingRebalance && group->generation.value() <= 0)
    return false;
  return std::ranges::any_of(coordinator->members_of(client_ids.at(member)), [&](const auto& one) {
    return scene.groups.node_of(member_ref(one.member), by) == member;
  });
}

// Whether the group has more member ids of these clients than there are clients. A former
// coordinator can make a member drop an id that the present one still has. A client that was
// refused or has died may also have left a pending id.
bool has_unused_id(const Scene& scene, const history::Reader& reader,
                   const std::vector<NodeIndex>& clients) {
  const auto* coordinator =
      coordinator_of(scene, scene.state.groups().find(group_ref(reader.group)));
  if (coordinator == nullptr || clients.empty()) return false;
  std::set<std::string_view> client_ids;
  for (const NodeIndex client : clients) {
    if (scene.groups.client_ids().contains(client))
      client_ids.insert(scene.groups.client_ids().at(client));
  }
  std::size_t members = 0;
  for (const auto& [partition, shard] : coordinator->shards()) {
    const auto group = shard.groups().find(reader.group);
    if (shard.loading() || group == shard.groups().end()) continue;
    if (clients.size() < reader.clients.size() && !group->second.members().pending_empty())
      return true;
    for (const auto& [number, member] : group->second.members().all())
      members += client_ids.count(member.client_id);
  }
  return members > clients.size();
}

// Whether a static member has stopped gracefully. With KIP-848 its coordinator must know that.
bool is_stopped_static(const Scene& scene, const history::Reader& reader, NodeIndex member,
                       const Clues::End& end) {
  const auto* setup = dynamic_cast<const client::ClientSetup*>(scene.world.setup(member).get());
  const auto* own = setup == nullptr ? nullptr : std::get_if<ConsumerConfig>(&setup->config);
  if (!end.orderly || own == nullptr || own->group_instance_id.empty()) return false;
  const auto* coordinator = coordinator_of(scene, scene.state.groups().find(end.group));
  const auto* newer = coordinator == nullptr ? nullptr : coordinator->consumer_group(reader.group);
  return !own->has_newer_protocol() || newer == nullptr ||
         std::ranges::any_of(newer->members(), [&end](const auto& one) {
           return member_ref(one.first) == end.member &&
                  one.second.reading.epoch == group::kLeavesForAWhile;
         });
}

// A static classic member that runs again replaces its former self as soon as it joins.
bool takes_own_place(const ConsumerConfig* running) {
  return running != nullptr && !running->group_instance_id.empty() &&
         !running->has_newer_protocol();
}

}  // namespace

const workload::GroupConsumerApplication* Blame::member_application(NodeIndex node) const {
  return dynamic_cast<const workload::GroupConsumerApplication*>(scene_.world.application(node));
}

// A rebalance waits for a dead member no longer than the greatest max.poll.interval.ms of all
// members. A static one keeps its partitions until it has not synced for as long again, with a new
// session. Empty if its session ends first.
std::optional<Advice> Blame::rebalance_timeout(const history::Reader& reader, NodeIndex member,
                                               const ConsumerConfig& own) const {
  const checkers::GroupState* group = scene_.state.groups().find(group_ref(reader.group));
  if (group == nullptr || !holds_place(reader, member)) return std::nullopt;
  const bool is_static = !own.group_instance_id.empty();
  const bool prepares = group->state == note::GroupState::kPreparingRebalance;
  if (!prepares && !(is_static && group->completed.time > clues_.ends.at(member).at))
    return std::nullopt;
  std::int64_t longest = own.max_poll_interval_ms;
  for (const history::ClientId id : reader.clients) {
    if (const ConsumerConfig* other = consumer_config(NodeIndex(id)))
      longest = std::max<std::int64_t>(longest, other->max_poll_interval_ms);
  }
  const Duration session = milliseconds(own.session_timeout_ms - own.heartbeat_interval_ms);
  const Instant last_seen = prepares ? clues_.ends.at(member).at : group->changed;
  if (group->changed + milliseconds(longest) >= last_seen + session) return std::nullopt;
  return shorter("max.poll.interval.ms", Advice::Scope::kClient, longest,
                 own.heartbeat_interval_ms + 1000);
}

// The timeout after which the group goes on without the member, if another one could take over.
Advice Blame::member_timeout(const history::Reader& reader, NodeIndex member) const {
  const auto could_take_over = [&](history::ClientId id) {
    const NodeIndex other(id);
    return consumer_config(other) != nullptr && runs(other) &&
           (other != member || clues_.ends.contains(member));
  };
  // The world keeps the setup of a process that has ended.
  const auto* setup = dynamic_cast<const client::ClientSetup*>(scene_.world.setup(member).get());
  const auto* own = setup == nullptr ? nullptr : std::get_if<ConsumerConfig>(&setup->config);
  if (own == nullptr || std::ranges::none_of(reader.clients, could_take_over)) return {};
  if (own->has_newer_protocol()) {
    const BrokerConfig& broker = coordinator_config(group::kOffsetsTopic, reader.group);
    const auto at_end =
        holds_place(reader, member) ? clues_.ends.at(member).group_config : std::nullopt;
    return GroupSettings(at_end.value_or(own_config(scene_, reader.group)), broker)
        .session_timeout();
  }
  if (const std::optional<Advice> sooner = rebalance_timeout(reader, member, *own)) return *sooner;
  Advice advice = shorter("session.timeout.ms", Advice::Scope::kClient, own->session_timeout_ms,
                          2 * own->heartbeat_interval_ms);
  advice.bound = "group.min.session.timeout.ms";
  return advice;
}

// Whether a process of the client has ended and is still a member. No note tells of one that
// a rebalance drops, so the coordinator is asked.
bool Blame::holds_place(const history::Reader& reader, NodeIndex member) const {
  const auto end = clues_.ends.find(member);
  if (end == clues_.ends.end()) return false;
  return is_still_member(scene_, reader, member, end->second.at).value_or(end->second.holds_place);
}

bool Blame::stopped_polling(NodeIndex member) const {
  const ConsumerConfig* config = consumer_config(member);
  const auto* application = config == nullptr ? nullptr : member_application(member);
  return application != nullptr && application->since_poll(scene_.world.clock(member).monotonic) >
                                       milliseconds(config->max_poll_interval_ms);
}

// Whether a network partition separates the member from its coordinator, or did until lately.
std::optional<Cause> Blame::cut_off(const history::Reader& reader, NodeIndex member) const {
  const checkers::GroupState* group = scene_.state.groups().find(group_ref(reader.group));
  if (group == nullptr || !group->coordinator) return std::nullopt;
  const std::optional<Cause> cause = silent(member, *group->coordinator);
  if (!cause || (cause->why != Why::kPartitioned && cause->why != Why::kRetransmission))
    return std::nullopt;
  return in_step(*cause, Cause::Step::kJoin);
}

// The next coordinator starts all sessions anew, so until then the group waits for that one.
std::optional<Cause> Blame::without_coordinator(const history::Reader& reader) const {
  const PartitionState* offsets = home(group::kOffsetsTopic, reader.group);
  const std::optional<NodeIndex> coordinator = offsets ? leader_of(*offsets) : std::nullopt;
  const bool may_resume = coordinator && scene_.world.paused(*coordinator);
  return offsets == nullptr || may_resume ? std::nullopt : unserved(*offsets, false);
}

// What keeps the other members from taking the partitions of an owner that is paused or cut off,
// apart from its session. `own` is the owner's trouble.
std::optional<Cause> Blame::without_takeover(const history::Reader& reader, NodeIndex owner,
                                             const Cause& own) const {
  std::vector<NodeIndex> others = members_of(reader).working;
  std::erase_if(others,
                [&](NodeIndex one) { return one == owner || !runs(one) || !reaches_any(one); });
  if (others.empty()) return std::nullopt;
  const PartitionState* offsets = home(group::kOffsetsTopic, reader.group);
  std::optional<Cause> cause = without_coordinator(reader);
  if (cause) cause->via = offsets->ref;
  if (!cause && !is_still_member(scene_, reader, owner, scene_.world.now()).value_or(true)) {
    const auto is_cut_off = [&](NodeIndex one) { return cut_off(reader, one).has_value(); };
    cause = std::ranges::all_of(others, is_cut_off) ? cut_off(reader, others.front())
                                                    : unwritable(offsets);
  }
  if (!cause) return std::nullopt;
  cause->underlying = {own.why, own.node, milliseconds(member_timeout(reader, owner).value), true};
  return in_step(*cause, Cause::Step::kJoin);
}

// What keeps one member from taking part in its group.
std::optional<Cause> Blame::of_member(const history::Reader& reader, NodeIndex member) const {
  const bool holds = holds_place(reader, member) && !without_coordinator(reader);
  if (holds && is_stopped_static(scene_, reader, member, clues_.ends.at(member))) {
    if (!scene_.state.node(member).up)
      return Cause{Why::kMemberStopped, member, member_timeout(reader, member)};
  } else if (holds && !takes_own_place(consumer_config(member))) {
    constexpr ErrorCode kUnreleased = ErrorCode::kUnreleasedInstanceId;
    const auto* next = scene_.state.node(member).up ? member_application(member) : nullptr;
    const bool refused = next != nullptr && next->group_error() == kUnreleased;
    return Cause{Why::kMemberDied, member, member_timeout(reader, member),
                 refused ? kUnreleased : ErrorCode::kNone};
  }
  if (scene_.world.paused(member))
    return Cause{Why::kMemberHangs, member, member_timeout(reader, member)};
  if (scene_.world.application(member) == nullptr)
    return real_ != nullptr && real_->connected(member) ? cut_off(reader, member) : std::nullopt;
  const ConsumerConfig* config = consumer_config(member);
  if (config == nullptr) return std::nullopt;
  client::Blocker blocker = library(member)->read_blocker({}, scene_.world.clock(member).monotonic);
  if (const ErrorCode fatal = member_application(member)->group_error();
      fatal != ErrorCode::kNone) {
    if (!is_still_member(scene_, reader, member, scene_.world.now()).value_or(false))
      return std::nullopt;
    Cause stopped{Why::kMemberStopped, member, member_timeout(reader, member), fatal};
    // Its client sends heartbeats until it misses the application's poll.
    if (blocker.heartbeats && !stopped.advice.setting.empty()) {
      stopped.advice = shorter("max.poll.interval.ms", Advice::Scope::kClient,
                               config->max_poll_interval_ms, 2000);
    }
    return stopped;
  }
  if (stopped_polling(member) &&
      is_still_member(scene_, reader, member, scene_.world.now()).value_or(false) &&
      std::ranges::count(clues_.stalled, member) == 0)
    return Cause{Why::kStoppedPolling, member, member_timeout(reader, member)};
  // A copier does not poll while it waits for its producer.
  if (std::ranges::count(clues_.stalled, member) > 0) {
    // It joins only once its producer has been initialised.
    const bool never_joined = scene_.state.groups().group_of(member) == nullptr;
    const Cause work = member_application(member)->transaction_history()->calling()
                           ? of_producer(member, nullptr)
                       : never_joined ? of_transaction(member)
                                      : Cause{};
    if (work.why != Why::kUnknown) return in_step(work, Cause::Step::kTransaction);
  }
  if (blocker.error != ErrorCode::kNone && commits_first(member, blocker)) {
    Cause commit = of_offset_commit(member, reader.group);
    // Its client retries the automatic commit before a rebalance for that long.
    if (blocker.commits_first && commit.error == ErrorCode::kUnknownTopicOrPartition)
      commit.advice = shorter("max.poll.interval.ms", Advice::Scope::kClient,
                              config->max_poll_interval_ms, 2000);
    if (commit.why == Why::kRefused) return in_step(commit, Cause::Step::kCommit);
  }
  blocker.error = ErrorCode::kNone;  // it is that of a commit
  Cause cause = in_step(of_coordinator({member, blocker, nullptr, &config->client}, reader.group),
                        Cause::Step::kJoin);
  // A slow link delays nothing between two heartbeats.
  if (cause.why == Why::kSlowNetwork && blocker.kind == client::Blocker::Kind::kNothing)
    return std::nullopt;
  if (cause.why == Why::kUnknown) return std::nullopt;
  if (cause.why == Why::kNoMetadata) return refused(member).value_or(cause);
  // The end of its session may come first.
  const bool in_group = is_still_member(scene_, reader, member, scene_.world.now()).value_or(false);
  if (cause.advice.setting == "request.timeout.ms" &&
      (cause.why != Why::kDeadConnection || (in_group && reader.clients.size() > 1)))
    cause.advice = {.within_request_timeout = true};
  if (cause.why == Why::kPartitioned) cause.advice = member_timeout(reader, member);
  return cause;
}

const Blame::Members& Blame::members_of(const history::Reader& reader) const {
  const auto [known, fresh] = members_.try_emplace(reader.name);
  Members& out = known->second;
  if (!fresh) return out;
  const GroupSettings settings(own_config(scene_, reader.group),
                               coordinator_config(group::kOffsetsTopic, reader.group));
  std::array<std::pair<bool, std::int64_t>, 2>
      latest;  // has not rejoined yet; its heartbeat interval
  for (const history::ClientId id : reader.clients) {
    const NodeIndex member(id);
    if (auto cause = of_member(reader, member)) out.held_up.emplace_back(member, *cause);
    if (!out.kept_out) out.kept_out = refused(member);
    const auto* application = member_application(member);
    if (application == nullptr) {
      out.joining = out.joining || real_->joining(member, reader.group);
      if (!out.kept_out && !real_->connected(member) && is_awaited(scene_, reader, member))
        out.kept_out = cut_off(reader, member).value_or(Cause{Why::kMemberDied, member});
    } else if (consumer_config(member) != nullptr &&
               application->group_error() == ErrorCode::kNone && !stopped_polling(member)) {
      out.working.push_back(member);
      const Instant now = scene_.world.clock(member).monotonic;
      const std::pair late(!library(member)->read_blocker({}, now).rebalance_timeout_ms,
                           settings.heartbeat_interval(*consumer_config(member)).value);
      const std::size_t protocol = consumer_config(member)->has_newer_protocol() ? 1 : 0;
      if (late >= latest[protocol]) out.awaited[protocol] = consumer_config(member);
      latest[protocol] = std::max(latest[protocol], late);
      if (!application->group_history()->commits_now() &&
          application->poll_gap(now) >= history::kStall)
        out.slow.push_back(member);
    }
  }
  out.unused_id = real_ == nullptr && !latest[0].first && out.awaited[1] == nullptr &&
                  has_unused_id(scene_, reader, out.working);
  return out;
}

}  // namespace logarium::run
