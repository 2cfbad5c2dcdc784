// Property G9. It follows each coordinator's requests and responses, on that broker's own clock, so
// it holds whatever the network and the clients do. When a member is expelled for a timeout, or is
// told UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID or FENCED_MEMBER_EPOCH, a cause must have been
// possible since that coordinator last accepted it. Where the exchange is unclear (requests
// overlap, one was never answered, the coordinator changed), the member is judged again after its
// next accepted heartbeat.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/note_group.hpp"
#include "engine/config/group_config.hpp"
#include "engine/group/shard.hpp"
#include "engine/server/expire.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/member_exchange.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

class FencedForCause final : public CheckerOf<FencedForCause> {
 public:
  [[nodiscard]] Property property() const override { return kFencedForCause; }
  [[nodiscard]] bool watches_group_steps() const override { return true; }
  void on_group_step(const ClusterState& state, const world::World& world,
                     const world::EventView& event, Findings& findings) override {
    if (brokers_.size() <= event.node.value()) brokers_.resize(event.node.value() + 1);
    const Step step{
        state, world, event, findings, brokers_[event.node.value()], event.node_now.monotonic};
    if (event.input != nullptr) hear_input(step);
    for (const Note& note : event.effects->notes) hear_note(step, note);
    if (step.broker.open.empty()) return;
    for (const Action& action : event.effects->actions) {
      if (const auto* sent = std::get_if<Send>(&action)) hear_response(step, *sent);
      if (const auto* closed = std::get_if<Disconnect>(&action)) drop(step, closed->connection);
    }
  }

 private:
  using Kind = MemberRequest::Kind;
  using ErrorCode = protocol::ErrorCode;
  using Key = std::pair<GroupRef, MemberRef>;

  // What a member has asked for at any coordinator; the shortest timeouts count.
  struct Terms {
    Duration session = kCentury, rebalance = kCentury;
    std::optional<std::string> instance;
    std::string group;
    bool newer = false;
    bool accepted = false;  // by JoinGroup; a new member waits for five minutes at most
  };
  // What one coordinator has told a member.
  struct Told {
    std::optional<Instant> renewed;  // its session began no earlier
    std::uint64_t claims_ended = 0;  // of its broker, when it was known to be a member
    std::optional<std::int32_t> epoch, previous_epoch;
    std::optional<std::set<PartitionRef>> assigned;
    std::optional<std::string> instance;  // that its last request named
  };
  struct Standing {
    Told told;
    std::optional<Instant> owes_sync;  // since then, at the earliest
    // A KIP-848 group starts a classic member's rebalance timeout with a heartbeat, whose response
    // may then fail. This is the first one since a response without an error.
    std::optional<Instant> owes_join;
    std::int32_t open = 0;  // requests
    bool left = false;
  };
  struct Open {
    MemberRequest request;
    Instant arrived;
    std::uint64_t claims_ended = 0;
    bool clear = true;   // it overlaps no other request, and no change of the coordinator
    bool waits = false;  // for the rest of the group
  };
  struct Rebalance {
    Instant began, ended = kNever;
  };
  // Requests that may have taken an instance id from its member.
  struct Claims {
    std::int32_t open = 0;
    std::uint64_t last_ended = 0;
  };
  struct Broker {
    metadata::Image::Configs configs;
    std::map<Key, Standing> members;
    std::map<std::pair<ConnectionId, std::int32_t>, Open> open;  // by correlation id
    std::map<GroupRef, std::vector<Rebalance>> rebalances;
    std::map<std::pair<GroupRef, std::string>, Claims> claims;
    std::uint64_t claims_ended = 0;  // orders them, since one event may end several
  };
  struct Step {
    const ClusterState& state;
    const world::World& world;
    const world::EventView& event;
    Findings& findings;
    Broker& broker;
    Instant now;
  };

  static Key key_of(const MemberRequest& request) {
    return {group_ref(request.group), member_ref(request.member)};
  }
  static void doubt_all(Broker& broker) {
    for (auto& [key, standing] : broker.members) standing.told = {};
    for (auto& [id, open] : broker.open) open.clear = false;
  }

  void hear_input(const Step& step) {
    const Input& input = *step.event.input;
    if (const auto* received = std::get_if<Received>(&input)) {
      if (opened_by_node(received->connection) || received->injected_error) return;
      for (MemberRequest& request : member_requests(*received->frame.body)) {
        hear_request(step, *received, std::move(request));
      }
    } else if (const auto* closed = std::get_if<Disconnected>(&input)) {
      drop(step, closed->connection);
    } else if (const auto* command = std::get_if<CommandInput>(&input)) {
      const auto* expire = dynamic_cast<const server::Expire*>(command->command.get());
      if (expire != nullptr && expire->what == server::Expire::What::kMemberSession) {
        doubt_all(step.broker);
      }
    } else if (std::holds_alternative<Started>(input)) {
      step.broker = {};
    }
  }

  void hear_note(const Step& step, const Note& note) {
    if (note.is<note::MetadataApplied>()) return follow_group_configs(step);
    if (const auto* started = note.get_if<note::RebalanceStarted>()) return judge(step, *started);
    if (note.is<note::GroupCoordinatorLoaded>() || note.is<note::GroupCoordinatorUnloaded>()) {
      return doubt_all(step.broker);
    }
    const auto* changed = note.get_if<note::GroupStateChanged>();
    if (changed == nullptr) return;
    std::vector<Rebalance>& all = step.broker.rebalances[changed->group];
    const bool goes_on = !all.empty() && all.back().ended == kNever;
    if (goes_on == note::rebalances(changed->state)) return;
    if (goes_on) {
      all.back().ended = step.now;
    } else {
      all.push_back({step.now});
    }
  }

  void hear_request(const Step& step, const Received& received, MemberRequest request) {
    const Key key = key_of(request);
    Standing& standing = step.broker.members[key];
    if (request.claims_instance()) ++step.broker.claims[{key.first, *request.instance}].open;
    if (request.kind == Kind::kLeave) {
      standing.left = true;
      end_claim(step, request);
      return;
    }
    if (!request.member.empty()) learn_terms(step, request);
    if (request.kind == Kind::kJoin) owe_sync(step, key, step.now);
    if (request.kind == Kind::kHeartbeat && !standing.owes_join) standing.owes_join = step.now;
    Open open{std::move(request), step.now, step.broker.claims_ended};
    open.clear = standing.open++ == 0 || open.request.member.empty();
    open.waits = terms_.contains(key) && terms_.at(key).accepted &&
                 waits_for_group(step, open.request, received.connection);
    // The network may deliver a request twice. Its member then stays in doubt.
    step.broker.open.try_emplace({received.connection, received.frame.correlation_id},
                                 std::move(open));
  }

  void learn_terms(const Step& step, const MemberRequest& request) {
    if (!request.rebalance_timeout) return;
    Terms& terms = terms_[key_of(request)];
    terms.group = request.group;
    terms.rebalance = std::min(terms.rebalance, *request.rebalance_timeout);
    if (request.session_timeout) terms.session = std::min(terms.session, *request.session_timeout);
    if (request.kind == Kind::kConsumerHeartbeat)
      terms.session = std::min(terms.session, newer_session(step, request.group));
  }

  // The time for SyncGroup counts from when the generation began.
  static void owe_sync(const Step& step, const Key& key, Instant since) {
    const std::vector<Rebalance>& all = step.broker.rebalances[key.first];
    if (!all.empty()) since = std::min(since, all.back().began);
    std::optional<Instant>& owes = step.broker.members[key].owes_sync;
    owes = std::min(owes.value_or(since), since);
  }

  // A session keeps the timeout with which it was renewed, also if the group's config then changes.
  void follow_group_configs(const Step& step) {
    const server::ServerNode* server = server_at(step.world, step.event.node);
    const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
    if (image == nullptr || image->configs().same_object(step.broker.configs)) return;
    step.broker.configs = image->configs();
    for (auto& [key, terms] : terms_) {
      if (terms.newer) terms.session = std::min(terms.session, newer_session(step, terms.group));
    }
  }

  // KIP-848: the coordinator sets the session timeout.
  static Duration newer_session(const Step& step, const std::string& group) {
    const server::ServerNode* server = server_at(step.world, step.event.node);
    if (server == nullptr || server->image() == nullptr) return kCentury;
    const GroupConfig config = group_config_at(step.world, step.event.node, group);
    return milliseconds(config.consumer_session_timeout_ms);
  }

  // Whether the coordinator has parked the request that has just arrived.
  static bool waits_for_group(const Step& step, const MemberRequest& request,
                              ConnectionId connection) {
    if (request.kind != Kind::kJoin && request.kind != Kind::kSync) return false;
    const server::ServerNode* server = server_at(step.world, step.event.node);
    if (server == nullptr || server->unanswered(connection) != 1) return false;
    for (const Coordinated& one : coordinated(step.state, step.world)) {
      const auto group = one.shard.groups().find(request.group);
      if (one.node != step.event.node || group == one.shard.groups().end()) continue;
      const auto number = group->second.members().find(request.member);
      if (!number) return false;
      const group::Member& member = group->second.members().all().at(*number);
      return static_cast<bool>(request.kind == Kind::kJoin ? member.join : member.sync);
    }
    return false;
  }

  static void close(const Step& step, const Open& open) {
    --step.broker.members[key_of(open.request)].open;
    end_claim(step, open.request);
  }
  static void end_claim(const Step& step, const MemberRequest& request) {
    if (!request.claims_instance()) return;
    Claims& claims = step.broker.claims[{group_ref(request.group), *request.instance}];
    --claims.open;
    claims.last_ended = ++step.broker.claims_ended;
  }

  static void drop(const Step& step, ConnectionId connection) {
    std::erase_if(step.broker.open, [&](const auto& one) {
      if (one.first.first != connection) return false;
      close(step, one.second);
      step.broker.members[key_of(one.second.request)].told = {};
      return true;
    });
  }

  void hear_response(const Step& step, const Send& sent) {
    auto found = step.broker.open.extract({sent.connection, sent.frame.correlation_id});
    if (found.empty()) return;
    Open& open = found.mapped();
    // Another request may have taken the instance id while this one waited for its write.
    const bool last_claim =
        open.request.claims_instance() &&
        step.broker.claims[{group_ref(open.request.group), *open.request.instance}].last_ended <=
            open.claims_ended;
    close(step, open);
    const MemberResponse response = member_response(open.request.kind, *sent.frame.body);
    const bool accepted =
        response.error == ErrorCode::kNone || (open.request.kind == Kind::kHeartbeat &&
                                               response.error == ErrorCode::kRebalanceInProgress);
    if (accepted && last_claim) open.claims_ended = step.broker.claims_ended;
    if (accepted && open.request.member.empty()) {
      open.request.member = response.member;
      learn_terms(step, open.request);
    }
    const Key key = key_of(open.request);
    Standing& standing = step.broker.members[key];
    // A member may be refused for another protocol, or for an instance id that it does not hold.
    if (const auto terms = terms_.find(key); accepted && terms != terms_.end()) {
      terms->second.accepted |= open.request.kind == Kind::kJoin;
      terms->second.newer = open.request.kind == Kind::kConsumerHeartbeat;
      if (open.request.instance) terms->second.instance = open.request.instance;
    }
    if (accepted && open.request.kind == Kind::kJoin) owe_sync(step, key, open.arrived);
    if (accepted && open.request.kind == Kind::kSync) standing.owes_sync.reset();
    if (response.error == ErrorCode::kNone && standing.open == 0) standing.owes_join.reset();
    const bool clear = open.clear && standing.open == 0;
    if (clear && terms_.contains(key)) judge(step, open, response.error);
    standing.told = clear && accepted ? told_after(standing.told, open, response) : Told{};
  }

  static Told told_after(Told told, const Open& open, const MemberResponse& response) {
    const Kind kind = open.request.kind;
    if (kind == Kind::kHeartbeat || kind == Kind::kConsumerHeartbeat) told.renewed = open.arrived;
    told.claims_ended = open.claims_ended;
    told.instance = open.request.instance;
    if (kind != Kind::kConsumerHeartbeat) return told;
    const bool moved = told.epoch == open.request.epoch && response.epoch > open.request.epoch;
    told.previous_epoch = moved ? told.epoch : std::nullopt;
    told.epoch = response.epoch;
    if (response.assigned) told.assigned = response.assigned;
    return told;
  }

  void judge(const Step& step, const note::RebalanceStarted& started) const {
    using Reason = note::RebalanceReason;
    const bool timed_out = started.reason == Reason::kSessionExpired ||
                           started.reason == Reason::kNoSyncInTime ||
                           started.reason == Reason::kNotRevokedInTime;
    const Key key{started.group, started.member};
    const auto member = step.broker.members.find(key);
    if (!timed_out || member == step.broker.members.end() || !terms_.contains(key)) return;
    if (!member->second.told.renewed) return;
    step.findings.checked(kFencedForCause);
    tell_of(step, key, "expelled a live member", why_in_time(step, member->second, terms_.at(key)));
    member->second.told = {};
  }

  void judge(const Step& step, const Open& open, ErrorCode error) const {
    const MemberRequest& request = open.request;
    const Key key = key_of(request);
    const Standing& standing = step.broker.members.at(key);
    const Terms& terms = terms_.at(key);
    const bool same = terms.newer == (request.kind == Kind::kConsumerHeartbeat) &&
                      (!request.instance || request.instance == terms.instance);
    if (!same || standing.left || !(open.waits || standing.told.renewed)) return;
    step.findings.checked(kFencedForCause);
    std::string seen;
    if (error == ErrorCode::kFencedMemberEpoch) {
      seen = why_epoch_is_valid(standing.told, request);
    } else if (error == ErrorCode::kUnknownMemberId || error == ErrorCode::kFencedInstanceId) {
      seen = why_still_member(step, open, standing, terms);
    }
    if (seen.empty()) return;
    tell_of(step, key, fmt::format("answered a live member with {}", protocol::name_of(error)),
            seen);
  }

  // A violation, unless `seen` is empty.
  void tell_of(const Step& step, const Key& key, std::string_view what,
               const std::string& seen) const {
    const GroupState* group = step.state.groups().find(key.first);
    if (seen.empty() || group == nullptr) return;
    tell(property(), step.state, key.first, {step.event.number, step.event.time, step.event.node},
         step.findings,
         {fmt::format("the coordinator of {} {}", group->text(), what),
          "a member that left, was replaced, missed a timeout or sent an old epoch", seen,
          causes_in(*group)});
  }

  // Empty when it may be invalid.
  static std::string why_epoch_is_valid(const Told& told, const MemberRequest& request) {
    if (told.epoch == request.epoch) return fmt::format("it sent its epoch, {}", request.epoch);
    const bool repeats = told.previous_epoch == request.epoch && request.owned && told.assigned &&
                         std::includes(told.assigned->begin(), told.assigned->end(),
                                       request.owned->begin(), request.owned->end());
    if (!repeats) return {};
    return fmt::format("it sent its previous epoch, {}, and owned only assigned partitions",
                       request.epoch);
  }

  // Empty when there may have been a cause to remove it.
  static std::string why_still_member(const Step& step, const Open& open, const Standing& standing,
                                      const Terms& terms) {
    const GroupRef group = group_ref(open.request.group);
    // It may have come back under its old member id, but without its instance id.
    if (!open.waits && open.request.instance && open.request.instance != standing.told.instance)
      return {};
    if (terms.instance) {
      const Claims& claims = step.broker.claims[{group, *terms.instance}];
      const std::uint64_t known = open.waits ? open.claims_ended : standing.told.claims_ended;
      if (claims.open > 0 || claims.last_ended > known) return {};
    }
    return open.waits ? "it was waiting for the rest of the group"
                      : why_in_time(step, standing, terms);
  }

  // Empty when it may have missed a timeout. REQUIRES: its session was renewed.
  static std::string why_in_time(const Step& step, const Standing& standing, const Terms& terms) {
    const Instant renewed = *standing.told.renewed;
    const Duration session =
        terms.newer ? std::min(terms.session, newer_session(step, terms.group)) : terms.session;
    if (step.now - renewed >= session) return {};
    for (const std::optional<Instant>& since : {standing.owes_sync, standing.owes_join}) {
      if (since && step.now - *since >= terms.rebalance) return {};
    }
    for (const Rebalance& one : step.broker.rebalances[group_ref(terms.group)]) {
      const Instant ended = std::min(one.ended, step.now);
      if (ended >= renewed && ended - one.began >= terms.rebalance) return {};
    }
    return fmt::format(
        "its last heartbeat was {} ago, with a session timeout of {}, and no rebalance waited for "
        "it",
        to_string(step.now - renewed), to_string(session));
  }

  std::map<Key, Terms> terms_;
  std::vector<Broker> brokers_;  // by node
};

}  // namespace

std::unique_ptr<Checker> make_fenced_for_cause() { return std::make_unique<FencedForCause>(); }

}  // namespace logarium::checkers
