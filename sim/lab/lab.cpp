#include "sim/lab/lab.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/live/cluster.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/rpc/request.hpp"
#include "engine/server/expire.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/unavailability.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/zookeeper.hpp"

namespace logarium::lab {
namespace {

// Steps of the world before sockets get their turn.
constexpr int kStepsPerTurn = 2000;
// While all servers are down nothing else wakes the lab to note what clients wait for.
constexpr Duration kLongestSleep = milliseconds(250);
// A broker with a new disk may lead only a little after it was unfenced.
constexpr Duration kLeaderMayCome = seconds(3);

Result<std::vector<Gateway::Door>> bind_doors(const LabOptions& options) {
  std::vector<std::int64_t> ids = scenario::broker_ids(options.plan->model.cluster);
  std::sort(ids.begin(), ids.end());
  const std::int64_t brokers = std::ssize(ids);
  if (options.port != 0 && options.port + brokers - 1 > 0xffff) {
    return Error{
        fmt::format("there are not enough ports from {} up for {} brokers", options.port, brokers)};
  }
  const std::string host = options.advertised_host.empty() ? live::advertised_host(options.host)
                                                           : options.advertised_host;
  std::vector<Gateway::Door> doors;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const auto number = static_cast<std::uint16_t>(options.port == 0 ? 0 : options.port + i);
    const NodeId broker(static_cast<std::int32_t>(ids[i]));
    Result<Gateway::Door> door = bind_door(broker, {options.host, number}, host);
    if (!door) return door.error();
    doors.push_back(std::move(door).value());
  }
  return doors;
}

run::RunOptions run_options(const std::vector<Gateway::Door>& doors, const Security* security,
                            const Servers* servers, scenario::NewAddressOf new_address = nullptr) {
  run::RunOptions options;
  options.new_address = std::move(new_address);
  if (servers != nullptr) options.foreign = servers->description();
  if (security != nullptr) options.secret = security->secret();
  for (const Gateway::Door& door : doors) options.addresses[door.broker] = door.advertised;
  return options;
}

bool has_leader(const run::Run& run, const checkers::PartitionState& partition) {
  const checkers::ReplicaState* leader =
      partition.leader ? partition.replica(*partition.leader) : nullptr;
  return leader != nullptr && partition.legitimate(*leader) &&
         run.world().state(leader->node) == world::ProcessState::kUp;
}

bool is_leaderless_for_good(const run::Run& run, const checkers::PartitionState& partition,
                            Instant unfenced_at) {
  return run.world().now() - unfenced_at >= kLeaderMayCome &&
         explained_unavailability(run.suite().state(), run.world(), partition).has_value();
}

// Whether its next leader may lack acknowledged records: they are not committed, a replica has
// lost data, or one from outside the ISR may be elected.
bool is_at_risk(const run::Run& run, const Ledger& ledger,
                const checkers::PartitionState& partition) {
  using Kind = checkers::LossEvent::Kind;
  const auto& attempts = ledger.attempts();
  const auto last = std::find_if(attempts.rbegin(), attempts.rend(), [&](const Attempt& one) {
    return one.partition == partition.ref && one.outcome == Attempt::Outcome::kAcked;
  });
  if (last != attempts.rend() && last->base >= partition.ghost_end) return true;
  // The machine of a crashed process may lose power later, which leaves no event of its own.
  const bool power_losses = run.world().fault_counts().of(world::FaultKind::kPowerLoss) > 0;
  const auto keeps_all = [&](const checkers::ReplicaState& replica) {
    return std::ranges::none_of(partition.losses, [&](const checkers::LossEvent& one) {
      return one.replica == replica.id && !one.over &&
             (one.kind == Kind::kPowerLoss || one.kind == Kind::kWipe ||
              (one.kind == Kind::kUncleanStop && power_losses));
    });
  };
  const auto can_succeed = [&](const checkers::ReplicaState& replica) {
    return partition.in(partition.isr, replica.id) && keeps_all(replica) &&
           run.world().state(replica.node) == world::ProcessState::kUp;
  };
  const auto is_whole = [&](const checkers::ReplicaState& replica) {
    return keeps_all(replica) &&
           (replica.log_end >= partition.ghost_end ||
            !(partition.promise.unclean_leader_election || partition.unclean_asked));
  };
  return partition.ghost_end > Offset(0) && std::ranges::none_of(partition.states, can_succeed) &&
         !std::ranges::all_of(partition.states, is_whole);
}

std::string unrest_of(const run::Run& run, const checkers::PartitionState& partition,
                      Instant unfenced_at) {
  if (!has_leader(run, partition))
    return is_leaderless_for_good(run, partition, unfenced_at) ? "" : "has no leader";
  const auto in_sync = [&partition](NodeId id) { return partition.in(partition.isr, id); };
  const bool whole = std::all_of(partition.replicas.begin(), partition.replicas.end(), in_sync);
  return whole ? "" : "has a replica that is not in the ISR";
}

}  // namespace

Result<std::unique_ptr<Lab>> Lab::open(live::Loop& loop, live::LogLines& log,
                                       const LabOptions& options) {
  Result<std::vector<Gateway::Door>> doors = std::vector<Gateway::Door>();
  if (options.ports) doors = bind_doors(options);
  if (!doors) return doors.error();
  if (!options.record.empty()) {
    if (Result<> made = Recording::prepare(options.record); !made) return made.error();
  }
  auto security = Security::open(
      options.plan->model, options.ports ? doors.value().front().advertised.host : options.host);
  if (!security) return security.error();
  if (security.value() != nullptr) {
    const Result<> written = security.value()->write_clients(bootstrap_of(doors.value()));
    if (!written) return written.error();
  }
  Result<std::unique_ptr<Servers>> servers = std::unique_ptr<Servers>();
  if (options.servers) servers = options.servers(loop);
  if (!servers) return servers.error();
  auto lab = std::make_unique<Lab>(loop, log, options, doors.value(), std::move(security).value(),
                                   std::move(servers).value());
  if (Result<> ready = lab->become_ready(loop, std::move(doors).value()); !ready)
    return ready.error();
  return lab;
}

Lab::Lab(live::Loop& loop, live::LogLines& log, const LabOptions& options,
         const std::vector<Gateway::Door>& doors, std::unique_ptr<Security> security,
         std::unique_ptr<Servers> servers)
    : log_(log),
      logs_(options.logs),
      security_(std::move(security)),
      servers_(std::move(servers)),
      run_(options.plan,
           run_options(doors, security_.get(), servers_.get(),
                       [this, host = options.host](NodeId broker) {
                         // Real servers keep the address that they were configured with.
                         const bool can = gateway_ && servers_ == nullptr;
                         return can ? gateway_->add_next_door(broker, host) : std::nullopt;
                       }),
           options.openness),
      clients_(run_, options.mirror_clients),
      ledger_(run_, options.bytes_max),
      timer_(loop) {
  if (options.plots || !options.record.empty()) plots_.emplace(run_);
  if (!options.record.empty()) recording_ = std::make_unique<Recording>(run_, options.record);
  if (options.before_start) options.before_start(run_);
}

bool Lab::starting() const {
  return !run_.over() && run_.driver().stage() == scenario::Stage::kStarting;
}

Result<> Lab::await_servers(live::Loop& loop, const std::vector<Gateway::Door>& doors) {
  const auto addresses = run_options(doors, nullptr, nullptr).addresses;
  if (Result<> attached = servers_->attach(run_, addresses, [this] { advance(); }); !attached)
    return attached;
  Result<> result = Ok{};
  callbacks_ = {[this, &loop] {
                  if (!starting()) loop.stop();
                },
                [] {},
                [&loop, &result](const Error& error) {
                  result = error;
                  loop.stop();
                }};
  set_clocks(std::chrono::steady_clock::now());
  run_.step();
  advance();
  loop.run();
  loop.restart();
  callbacks_ = {[] {}, [] {}, [](const Error&) {}};
  if (result && starting()) return Error{"a signal ended the start of the servers"};
  return result;
}

Result<> Lab::become_ready(live::Loop& loop, std::vector<Gateway::Door> doors) {
  if (servers_ != nullptr) {
    if (Result<> started = await_servers(loop, doors); !started) return started;
  }
  while (starting()) run_.step();
  if (run_.over() || doors.empty()) return Ok{};
  faults_.emplace(run_, clients_);
  waits_.emplace(run_, *faults_);
  gateway_.emplace(Gateway::Parts{loop, log_, run_, clients_, ledger_, feed_, security_.get(),
                                  [this] { advance(); }},
                   std::move(doors));
  run_.add_observer(*this);
  return Ok{};
}

void Lab::start(Callbacks callbacks, std::chrono::steady_clock::time_point since) {
  ENSURE(!run_.over());
  callbacks_ = std::move(callbacks);
  set_clocks(since);
  advance();
}

void Lab::set_clocks(std::chrono::steady_clock::time_point since) {
  origin_ = since - std::chrono::nanoseconds(run_.world().now().ns);
  const std::chrono::nanoseconds wall = std::chrono::system_clock::now().time_since_epoch() -
                                        (std::chrono::steady_clock::now() - since);
  run_.world().set_calendar(WallTime{wall.count()});
}

Instant Lab::real_now() const {
  return Instant{std::chrono::nanoseconds(std::chrono::steady_clock::now() - origin_).count()};
}

void Lab::on_event(const world::EventView& event) {
  if (event.broken) return;
  gateway_->on_event(event);
  waits_->on_event(event);
  for (const Note& note : event.effects->notes) {
    ledger_.on_note(note);
    if (note.is<note::BrokerUnfenced>()) unfenced_at_ = event.time;
  }
  for (const std::string& line : event.effects->warnings) {
    log_.limited(live::Level::kWarning, run_.world().name(event.node), line);
  }
  if (security_ != nullptr) note_principal(event);
  if (logs_) log_notes(event);
}

void Lab::note_principal(const world::EventView& event) {
  constexpr auto kMetadata = static_cast<std::int16_t>(protocol::ApiKey::kMetadata);
  const auto* received = std::get_if<Received>(event.input);
  if (received == nullptr || received->frame.body->api_key() != kMetadata) return;
  const server::ServerNode* server = checkers::server_at(run_.world(), event.node);
  const rpc::Caller* caller = server == nullptr ? nullptr : server->caller(received->connection);
  if (caller != nullptr) principals_[NodeIndex(event.origin.node)] = caller->principal;
}

std::string Lab::user_of(NodeIndex client) const {
  const auto found = principals_.find(client);
  if (found == principals_.end() || found->second == security::kAnonymous) return {};
  return found->second.substr(found->second.find(':') + 1);
}

void Lab::log_notes(const world::EventView& event) {
  const server::ServerNode* server = checkers::server_at(run_.world(), event.node);
  const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
  const live::NameSources names =
      server == nullptr ? live::NameSources{}
                        : live::NameSources{image.get(), server->groups(), server->transactions(),
                                            server->zookeeper_mode() != nullptr};
  const auto& faults = run_.plan().model.faults;
  for (const Note& note : event.effects->notes) {
    live::NoteLine line = live::line_of(note, names);
    const auto* began = note.get_if<note::FaultBegan>();
    const auto* ended = note.get_if<note::FaultEnded>();
    const auto index = static_cast<std::size_t>(began ? began->fault : ended ? ended->fault : -1);
    if (index < faults.size()) {
      line.text = fmt::format("fault {} {}: {}", faults[index].label, began ? "began" : "ended",
                              action_text(faults[index].action));
    }
    if (!line.text.empty()) log_.line(line.level, run_.world().name(event.node), line.text);
  }
}

void Lab::catch_up() {
  Instant now = real_now();
  for (int steps = 0; !run_.over(); ++steps) {
    const Instant due = next_time();
    if (due > now) now = real_now();
    if (due > now) {
      run_.world().run_until(now);
      run_.look_at_waits();
      return;
    }
    if (steps >= kStepsPerTurn && due > run_.world().now()) return;
    run_.step();
    if (gateway_) gateway_->deliver();
    if (servers_) servers_->deliver();
  }
}

void Lab::advance() {
  again_ = true;
  if (std::exchange(advancing_, true)) return;
  while (std::exchange(again_, false)) {
    catch_up();
    if (!run_.over() && gateway_ && gateway_->inject()) catch_up();
    if (!run_.over() && servers_ && servers_->inject()) catch_up();
    Result<> tended = Ok{};
    if (gateway_) tended = gateway_->tend();
    if (tended && servers_) tended = servers_->tend();
    if (!tended) callbacks_.on_failure(tended.error());
    callbacks_.on_change();
  }
  advancing_ = false;
  if (run_.over()) {
    if (!std::exchange(told_over_, true)) callbacks_.on_over();
    return;
  }
  // A timer that fires too early finds nothing due; that is cheaper than moving it each time.
  const Instant next = std::min(next_time(), run_.world().now() + kLongestSleep);
  if (next >= armed_for_) return;
  armed_for_ = next;
  timer_.arm(origin_ + std::chrono::nanoseconds(armed_for_.ns), [this] {
    armed_for_ = kNever;
    advance();
  });
}

void Lab::heal(const std::vector<std::string>& labels) {
  if (run_.over()) return;
  if (labels.empty()) end_sessions_of_dead_brokers(run_.driver().roster().brokers);
  for (const std::string& id : faults_->ids()) {
    if (run::fits_any(labels, id)) faults_->withdraw(id);
  }
  if (labels.empty()) run_.driver().start_servers(run_.world());
}

std::set<NodeIndex> Lab::heal_for_verdict(const std::vector<std::string>& labels) {
  std::set<NodeIndex> own, held;
  for (const std::string& id : faults_->ids()) {
    if (run::fits_any(labels, id)) {
      faults_->judge(id);
      if (!labels.empty()) own.merge(faults_->servers_hit(id));
    } else if (faults_->status(id).state == FaultStatus::State::kOn) {
      held.merge(faults_->servers_hit(id));
    }
  }
  std::erase_if(own, [&](NodeIndex one) { return run_.over() || held.contains(one); });
  std::vector<NodeIndex> brokers = run_.driver().roster().brokers;
  std::erase_if(brokers, [&own](NodeIndex one) { return !own.contains(one); });
  end_sessions_of_dead_brokers(brokers);
  heal(labels);
  const auto is_down = [this](NodeIndex one) {
    return run_.world().state(one) != world::ProcessState::kUp;
  };
  if (std::ranges::any_of(own, is_down) && std::ranges::none_of(held, is_down))
    run_.driver().start_servers(run_.world());
  return own;
}

bool Lab::serves(NodeIndex server) const {
  const checkers::NodeState& node = run_.suite().state().node(server);
  return run_.world().state(server) == world::ProcessState::kUp &&
         (std::ranges::count(run_.driver().roster().brokers, server) == 0 ||
          (!node.fenced && node.broker_state == note::BrokerState::kRunning));
}

std::string Lab::possible_loss(const std::vector<std::string>& topics) const {
  for (const checkers::PartitionState& partition : run_.suite().state().partitions()) {
    const std::string* topic = run_.driver().watch().name_of(partition.ref.topic);
    if (topic == nullptr || partition.deleted || !partition.exists() ||
        metadata::is_internal(*topic) || !run::fits_any(topics, *topic))
      continue;
    const bool led =
        has_leader(run_, partition) || is_leaderless_for_good(run_, partition, unfenced_at_);
    if (!led && is_at_risk(run_, ledger_, partition)) {
      return fmt::format("{}-{} has no leader, so a loss of its records would not show yet", *topic,
                         partition.ref.partition.value());
    }
  }
  return {};
}

// A broker that comes back is refused for as long as its old session lasts.
void Lab::end_sessions_of_dead_brokers(const std::vector<NodeIndex>& brokers) {
  world::World& world = run_.world();
  for (const NodeIndex broker : brokers) {
    const bool runs = run_.suite().state().node(broker).broker_state == note::BrokerState::kRunning;
    if (world.state(broker) == world::ProcessState::kUp && runs) continue;
    auto expire = std::make_shared<server::Expire>();
    expire->broker = world.node_id(broker);
    for (const NodeIndex controller : run_.driver().roster().controllers) {
      world.command(controller, CommandId(0), expire);
    }
    // A broker in recovery may have registered already.
    if (run_.suite().state().node(broker).broker_state == note::BrokerState::kRecovery) continue;
    for (const NodeIndex server : run_.driver().roster().zookeepers) {
      world.command(server, CommandId(0), scenario::session_expiry(expire->broker));
    }
  }
}

std::string Lab::unrest() const {
  const world::World& world = run_.world();
  const checkers::ClusterState& state = run_.suite().state();
  for (const NodeIndex server : run_.driver().roster().servers) {
    if (world.state(server) == world::ProcessState::kUp) continue;
    const std::string& why = world.gave_up(server);
    return fmt::format("{} is not running{}{}", world.name(server), why.empty() ? "" : ": ", why);
  }
  for (const NodeIndex broker : run_.driver().roster().brokers) {
    if (!serves(broker)) return world.name(broker) + " is fenced";
  }
  for (const auto& [ref, placed] : run_.driver().watch().partitions()) {
    const checkers::PartitionState* partition = state.find(ref);
    const std::string* topic = run_.driver().watch().name_of(ref.topic);
    if (partition == nullptr || topic == nullptr) continue;
    const std::string why = unrest_of(run_, *partition, unfenced_at_);
    if (!why.empty()) return fmt::format("{}-{} {}", *topic, ref.partition.value(), why);
  }
  for (const std::string& id : faults_->ids()) {
    if (faults_->asking(id)) return fmt::format("the cluster has not answered fault {}", id);
  }
  return {};
}

Lab::LogEnds Lab::log_ends(const std::vector<std::string>& topics) const {
  LogEnds ends;
  for (const checkers::PartitionState& partition : run_.suite().state().partitions()) {
    const std::string* topic = run_.driver().watch().name_of(partition.ref.topic);
    const checkers::ReplicaState* leader =
        partition.leader ? partition.replica(*partition.leader) : nullptr;
    if (topic == nullptr || leader == nullptr || partition.ref == kMetadataPartition) continue;
    if (run::fits_any(topics, *topic))
      ends[partition.ref] = {partition.leader_epoch, leader->log_end};
  }
  return ends;
}

bool Lab::has_committed(const LogEnds& ends) const {
  return std::all_of(ends.begin(), ends.end(), [this](const auto& one) {
    const checkers::PartitionState* partition = run_.suite().state().find(one.first);
    const auto [epoch, end] = one.second;
    return partition == nullptr || partition->deleted || partition->leader_epoch != epoch ||
           partition->ghost_end >= end;
  });
}

}  // namespace logarium::lab
