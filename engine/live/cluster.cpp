#include "engine/live/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "engine/base/hash.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/printable.hpp"
#include "engine/config/rules.hpp"
#include "engine/live/buffers.hpp"
#include "engine/live/kafka_directory.hpp"
#include "engine/live/node_meters.hpp"
#include "engine/live/old_elections.hpp"
#include "engine/live/setting_lines.hpp"
#include "engine/live/system.hpp"
#include "engine/live/zookeeper_servers.hpp"
#include "engine/raft/quorum.hpp"
#include "engine/server/server_node.hpp"

namespace logarium::live {
namespace {

constexpr std::chrono::seconds kTidyPeriod{1};

Uuid draw_uuid() { return {draw_seed(), draw_seed()}; }

// Processes that are given the same voters find the same id without talking to each other.
std::string id_of_voters(const std::map<NodeId, Endpoint>& voters) {
  std::string text;
  for (const auto& [id, endpoint] : voters) {
    text += fmt::format("{}@{}:{},", id.value(), endpoint.host, endpoint.port);
  }
  return to_string(Uuid{hash_text(text), hash_text("cluster of " + text)});
}

// The absolute path of the directory that holds a node's partitions.
std::string log_directory_of(const std::string& data, const BrokerConfig& config) {
  std::error_code ignored;
  const std::filesystem::path path =
      std::filesystem::absolute(data, ignored) / config.logarium_log_directory / "";
  return path.lexically_normal().parent_path().string();
}

// `--data DIR` makes DIR/node-ID. In the directory of one node that would begin an empty cluster.
Result<> check_not_within_a_node(const NodePlan& node) {
  const std::filesystem::path directory = node.directory;
  std::error_code ignored;
  if (directory.filename() != fmt::format("node-{}", node.id.value()) ||
      std::filesystem::exists(directory, ignored) ||
      !std::filesystem::exists(directory.parent_path() / "meta.properties", ignored)) {
    return Ok{};
  }
  return Error{
      fmt::format("{} is the data directory of one node; pass only that node's file to --config",
                  directory.parent_path().string())};
}

// All directories are inspected before the first one is changed, if only by its lock.
Result<std::vector<KafkaDirectory>> inspect_directories(const ClusterPlan& plan) {
  std::set<NodeId> voters;
  for (const auto& [id, endpoint] : plan.voters) voters.insert(id);
  for (const NodePlan& node : plan.nodes) {
    if (plan.voters.empty() && node.roles.controller) voters.insert(node.id);
  }
  std::vector<KafkaDirectory> directories;
  for (const NodePlan& node : plan.nodes) {
    if (Result<> apart = check_not_within_a_node(node); !apart) return apart.error();
    Result<KafkaDirectory> directory = KafkaDirectory::inspect(node, voters);
    if (!directory) return directory.error();
    directories.push_back(std::move(directory).value());
  }
  // A majority of empty voters may begin a new cluster, whose brokers delete their partitions.
  const auto used = std::ranges::find_if(directories, [](const KafkaDirectory& one) {
    return one.is_kafkas() || one.has_partitions();
  });
  if (used == directories.end()) return directories;
  std::size_t empty = 0;
  std::string damage;
  for (std::size_t i = 0; i < plan.nodes.size(); ++i) {
    if (!voters.contains(plan.nodes[i].id)) continue;
    if (!directories[i].has_metadata() || !directories[i].damage().empty()) ++empty;
    if (damage.empty()) damage = directories[i].damage();
  }
  if (2 * empty <= voters.size()) return directories;
  if (!damage.empty()) {
    return Error{
        fmt::format("{}, and {} of {} controllers have no sound metadata log; restore it from a "
                    "copy. If you truncate the file there instead, the next start deletes all "
                    "topics that were created later, with their records",
                    damage, empty, voters.size())};
  }
  const std::string& path =
      plan.nodes[static_cast<std::size_t>(used - directories.begin())].directory;
  if (used->is_kafkas() && empty == voters.size())
    return Error{path +
                 " was written by Apache Kafka, but no controller has Kafka's metadata log; copy "
                 "the controllers' directories too"};
  return Error{
      fmt::format("{} has data, but the metadata log is missing on {} of {} controllers, so all "
                  "topics could be deleted; start with the same --brokers, or the same controllers "
                  "and directories, as before",
                  path, empty, voters.size())};
}

// The metadata that a node's notes refer to. A broker has no image before its registration, but
// its controller may be active already. In ZooKeeper mode the controller is ahead of the cache.
metadata::ImageRef noted_image(const server::ServerNode& node) {
  const metadata::ImageRef committed = node.committed_image();
  const bool ahead = committed && (node.zookeeper_mode() != nullptr || !node.image());
  return ahead ? committed : node.image();
}

}  // namespace

const server::ServerNode& Cluster::server_of(const NodeHost& host) {
  return dynamic_cast<const server::ServerNode&>(host.node());
}

Cluster::Cluster(Loop& loop, LogLines& log, ClusterPlan plan, Callbacks callbacks)
    : loop_(loop),
      log_(log),
      plan_(std::move(plan)),
      callbacks_(std::move(callbacks)),
      stop_timer_(loop),
      tidy_timer_(loop) {}

Cluster::~Cluster() = default;

// ---- opening ------------------------------------------------------------------------------------

Result<> Cluster::open() {
  auto directories = inspect_directories(plan_);
  if (!directories) return directories.error();
  for (const NodePlan& node : plan_.nodes) {
    Member& member = members_.emplace_back();
    member.plan = node;
    const FormattedCredentials& formatted = directories.value()[members_.size() - 1].credentials();
    member.plan.security.bootstrap.credentials.insert(formatted.begin(), formatted.end());
    if (Result<> opened = open(member); !opened) return opened;
  }
  if (Result<> chosen = choose_cluster_id(); !chosen) return chosen;
  for (KafkaDirectory& directory : directories.value()) {
    const auto warnings = std::move(directory).take_over();
    if (!warnings) return warnings.error();
    plan_.warnings.insert(plan_.warnings.end(), warnings.value().begin(), warnings.value().end());
  }
  if (Result<> opened = open_ensemble(); !opened) return opened;
  std::map<NodeId, Endpoint> voters = plan_.voters;
  if (voters.empty()) {
    for (const Member& member : members_) {
      for (const server::Listener& listener : member.advertised) {
        if (listener.serves.controller) voters.emplace(member.plan.id, listener.advertised);
      }
    }
  }
  for (Member& member : members_) {
    if (Result<> made = make_host(member, voters); !made) return made;
  }
  return Ok{};
}

Result<> Cluster::open(Member& member) {
  auto lock = DirectoryLock::take(member.plan.directory);
  if (!lock) return lock.error();
  member.lock = std::make_unique<DirectoryLock>(std::move(lock).value());
  for (const ListenerPlan& listener : member.plan.listeners) {
    if (Result<> bound = listen(member, listener); !bound) return bound;
  }
  // The first plaintext listener for clients, or else the first secured one.
  const auto chosen = std::ranges::min_element(member.advertised, {}, [](const auto& listener) {
    return std::pair(!listener.serves.broker, listener.security_protocol != 0);
  });
  if (member.plan.roles.broker) brokers_.push_back({member.plan.id, chosen->advertised});
  return Ok{};
}

Result<> Cluster::listen(Member& member, const ListenerPlan& plan) {
  auto listener = Listener::open(loop_, plan.bind);
  if (!listener) return why_not(member, plan, listener.error());
  const Endpoint bound = listener.value()->endpoint();
  member.listeners.push_back(std::move(listener).value());
  Endpoint advertised = plan.advertised;
  if (advertised.host.empty()) advertised.host = advertised_host(plan.bind.host);
  if (advertised.port == 0) advertised.port = bound.port;
  member.advertised.push_back(
      {plan.name, advertised, plan.serves, static_cast<std::int16_t>(plan.protocol)});
  return Ok{};
}

// One of the node's own listeners may be in the way. The start has failed, so they can be closed
// one by one to see which.
Error Cluster::why_not(Member& member, const ListenerPlan& plan, Error error) {
  while (!member.listeners.empty()) {
    const ListenerPlan& other = member.plan.listeners[member.listeners.size() - 1];
    member.listeners.pop_back();
    if (!Listener::open(loop_, plan.bind)) continue;
    return Error{fmt::format("the listeners {} and {} of node {} share port {}; each needs its own",
                             other.name, plan.name, member.plan.id.value(), plan.bind.port)};
  }
  return error;
}

Result<> Cluster::choose_cluster_id() {
  std::string found = plan_.cluster_id;
  std::string where = "configured";
  for (const Member& member : members_) {
    const std::string id = cluster_id_of(member.plan.directory);
    if (id.empty()) continue;
    if (!found.empty() && id != found) {
      return Error{fmt::format("the directory {} belongs to cluster {}, but cluster {} is {}",
                               member.plan.directory, id, found, where)};
    }
    found = id;
    where = "in " + member.plan.directory;
  }
  if (found.empty()) {
    found = plan_.voters.empty() ? to_string(draw_uuid()) : id_of_voters(plan_.voters);
  }
  // A ZooKeeper that has lost its data must not get the old id: brokers would accept its empty
  // cluster, and delete their replicas.
  cluster_id_ = plan_.zookeeper ? to_string(draw_uuid()) : found;
  return Ok{};
}

Result<> Cluster::make_host(Member& member, const std::map<NodeId, Endpoint>& voters) {
  const NodePlan& plan = member.plan;
  auto setup = std::make_shared<server::ServerSetup>();
  setup->node_id = plan.id;
  setup->roles = plan.roles;
  setup->cluster_id = cluster_id_;
  setup->listeners = member.advertised;
  setup->inter_broker_listener = plan.inter_broker_listener;
  setup->voters = voters;
  if (plan_.zookeeper) {
    setup->zookeepers = plan_.zookeeper->servers;
    setup->zookeeper_chroot = plan_.zookeeper->chroot;
  }
  setup->config = plan.config;
  setup->other_configs = plan.other_configs;
  if (!plan.security.sasl.empty() || plan.security.to_controllers || plan.security.authorizer ||
      !plan.security.bootstrap.credentials.empty()) {
    setup->security = std::make_shared<const security::ServerSecurity>(plan.security);
  }
  // The hashes are for those who compare: replays, and the checkers of simulated runs.
  if (plan_.record.empty()) setup->config.broker.logarium_log_hash_chain = false;
  // A directory of 0.2.0's first days has its partitions in a folder of their own.
  if (std::filesystem::exists(plan.directory + "/logs/meta.properties")) {
    setup->config.broker.logarium_log_directory = "logs";
  }
  setup->config.broker.logarium_log_advertised_directory =
      log_directory_of(plan.directory, setup->config.broker);
  if (plan_.first_sequence == FirstSequence::kAny) {
    setup->rules.switch_off(Rule::kBeginAtSequenceZero);
  }
  NodeOptions options;
  options.name = fmt::format("node-{}", plan.id.value());
  auto node = std::make_unique<server::ServerNode>();
  if (plan_.metered) member.meters = std::make_unique<NodeMeters>(*node);
  options.meters = member.meters.get();
  options.node = std::move(node);
  options.request_bytes_max = static_cast<std::size_t>(plan.config.broker.socket_request_max_bytes);
  if (const std::int64_t idle_ms = plan.config.broker.connections_max_idle_ms; idle_ms >= 0) {
    options.idle_max = std::chrono::milliseconds(idle_ms);
  }
  member.transport = std::make_unique<ServerTransport>(log_, plan_, plan, voters);
  options.transport = member.transport->for_host();
  options.seed = draw_seed();
  options.directory = plan.directory;
  options.durability = plan_.durability;
  if (!plan_.record.empty()) {
    auto recording = Recording::open({.directory = plan_.record,
                                      .fingerprint = plan_.fingerprint,
                                      .name = options.name,
                                      .data = plan.directory,
                                      .seed = options.seed,
                                      .setup = setup});
    if (!recording) return recording.error();
    member.recording = std::move(recording).value();
    options.recording = &member.recording->writer();
    options.incarnation = member.recording->incarnation();
  }
  options.setup = std::move(setup);
  member.host = std::make_unique<NodeHost>(loop_, log_, *this, std::move(options));
  return Ok{};
}

// ---- running ------------------------------------------------------------------------------------

void Cluster::start() {
  for (const std::string& remark : plan_.remarks) log_.line(Level::kInfo, "-", remark);
  for (const std::string& warning : plan_.warnings) log_.line(Level::kWarning, "-", warning);
  if (!ensemble_) return start_nodes();
  ensemble_runs_ = true;
  ensemble_->start();
}

void Cluster::start_nodes() {
  nodes_started_ = true;
  running_ = members_.size();
  tidy();
  for (Member& member : members_) {
    tell_small_segments(small_segments_line(member.plan.config.topic_defaults));
    member.host->start();
  }
}

std::vector<Cluster::Metered> Cluster::metered_nodes() const {
  std::vector<Metered> nodes;
  for (const Member& member : members_) {
    if (!member.meters || !member.host || member.host->ended()) continue;
    nodes.push_back({member.plan.id, &server_of(*member.host), member.meters.get()});
  }
  return nodes;
}

// Two clusters that should be one: each node says so once per stranger, and what to do.
void Cluster::tell_stranger(Member& member) {
  constexpr std::size_t kStrangersMax = 16;
  if (member.host->ended() || member.strangers.size() >= kStrangersMax) return;
  const raft::Quorum* quorum = server_of(*member.host).quorum();
  if (quorum == nullptr || !quorum->stranger()) return;
  const raft::Stranger& stranger = *quorum->stranger();
  if (stranger.cluster_id.empty() && --member.awaits_stranger > 0) return;
  const std::string theirs = is_cluster_id(stranger.cluster_id) ? stranger.cluster_id : "";
  const std::string who =
      fmt::format("node {} has {}", stranger.node.value(),
                  theirs.empty() ? "another cluster.id" : "cluster.id " + theirs);
  if (!member.strangers.insert(who).second) return;
  std::string text =
      fmt::format("{}, this node has {}: they cannot form a cluster", who, cluster_id_);
  if (!quorum->leader()) {
    text += fmt::format(
        ". The id is derived from controller.quorum.voters, which must be identical in every file, "
        "and is stored in meta.properties. If this node has the wrong id, stop it and set "
        "cluster.id={} in {}/meta.properties",
        theirs.empty() ? "(the other nodes' id)" : theirs, member.plan.directory);
  }
  log_.line(Level::kWarning, member.host->name(), text);
}

// Memory of a load that is over is not kept.
void Cluster::tidy() {
  give_back_unneeded();
  log_.sum_up();
  for (Member& member : members_) {
    plan_.zookeeper ? count_missing_session(member) : tell_stranger(member);
  }
  tidy_timer_.arm(std::chrono::steady_clock::now() + kTidyPeriod, [this] { tidy(); });
}

bool Cluster::unfenced(const Member& member) {
  if (!member.plan.roles.broker || member.host->ended()) return false;
  return server_of(*member.host).broker_state() == note::BrokerState::kRunning;
}

// Until a node can answer at a listener, connections wait in its queue. In ZooKeeper mode the
// controller calls a registered broker at the inter-broker listener.
void Cluster::admit_connections() {
  for (Member& member : members_) {
    if (member.host->ended()) continue;
    const server::ServerNode& node = server_of(*member.host);
    const bool quorum =
        !member.admits_quorum && (plan_.zookeeper ? node.listens(0) : node.quorum() != nullptr);
    const bool clients = !member.admits_clients && unfenced(member);
    member.admits_quorum |= quorum;
    member.admits_clients |= clients;
    for (std::size_t i = 0; i < member.listeners.size(); ++i) {
      const server::Listener& listener = member.advertised[i];
      const std::string& between = member.plan.inter_broker_listener;
      const bool of_plane = !plan_.zookeeper  ? listener.serves.controller
                            : between.empty() ? i == 0
                                              : listener.name == between;
      if (!(of_plane ? quorum : clients)) continue;
      member.host->serve(*member.listeners[i], static_cast<std::uint16_t>(i));
    }
  }
}

// A broker serves when it is unfenced; of a cluster that lives in this process every broker shall
// know of all the others, so that the first answer to a client is whole.
bool Cluster::serves(const Member& member) const {
  if (member.host->ended()) return false;
  const server::ServerNode& node = server_of(*member.host);
  if (!member.plan.roles.broker) return node.quorum() != nullptr && node.quorum()->leader();
  if (!unfenced(member)) return false;
  const auto image = node.image();
  if (!image) return false;
  std::size_t unfenced = 0;
  for (const auto& [id, broker] : image->brokers()) unfenced += broker->fenced ? 0U : 1U;
  return unfenced >= brokers_.size();
}

void Cluster::check_ready() {
  if (ready_ || stopping_) return;
  const bool all = std::all_of(members_.begin(), members_.end(),
                               [this](const Member& member) { return serves(member); });
  if (!all) return;
  ready_ = true;
  cluster_id_ = server_of(*members_.front().host).setup()->cluster_id;
  tell_leaderless();
  tell_missing_users();
  callbacks_.on_ready();
}

void Cluster::on_step(const NodeHost& node, const Input& input, const std::vector<Note>& notes) {
  if (!callbacks_.on_step && !plan_.zookeeper) return;
  for (Member& member : members_) {
    if (member.host.get() != &node) continue;
    if (callbacks_.on_step) callbacks_.on_step(member.plan.id, server_of(node), input, notes);
    // No note marks a session or a registration.
    if (plan_.zookeeper) tell_session(member);
    if (plan_.zookeeper && !member.admits_quorum) admit_connections();
    return;
  }
}

// Brokers that stop, or replace a killed incarnation, are fenced and leave partitions without a
// leader. That is no trouble while this process itself starts or stops.
NoteLine Cluster::line_for(const Note& note, const NameSources& names) {
  if (ready_ && !stopping_) return line_of(note, names);
  const auto* partition = note.get_if<note::PartitionCommitted>();
  if (partition != nullptr && partition->election == note::ElectionKind::kNoLeader) {
    leaderless_.insert(partition->partition);
    return {};
  }
  NoteLine line = line_of(note, names);
  const auto is_ours = [this](const auto* gone) {
    return gone && std::ranges::find(brokers_, gone->broker, &Address::id) != brokers_.end();
  };
  if (is_ours(note.get_if<note::BrokerFenced>()) || is_ours(note.get_if<note::SessionExpired>())) {
    line.level = Level::kInfo;
  }
  return line;
}

// Warns of the partitions that lost their leaders during the start and have not got new ones.
void Cluster::tell_leaderless() {
  // In ZooKeeper mode each broker counts positions for itself.
  const auto position = [this](const Member& member) {
    const server::ServerNode& node = server_of(*member.host);
    return std::pair(plan_.zookeeper && node.committed_image() != nullptr,
                     node.image() ? node.image()->position().next : Offset(-1));
  };
  const NodeHost& newest = *std::ranges::max_element(members_, {}, position)->host;
  const metadata::ImageRef image = noted_image(server_of(newest));
  for (const PartitionRef ref : std::exchange(leaderless_, {})) {
    const metadata::Partition* partition = image ? image->partition(ref) : nullptr;
    if (partition == nullptr || partition->leader) continue;
    note::PartitionCommitted lost;
    lost.partition = ref;
    lost.election = note::ElectionKind::kNoLeader;
    const NoteLine line = line_of(Note(lost), {.image = image.get()});
    log_.line(line.level, newest.name(), line.text);
  }
}

// Only a new cluster takes its first users from the plan.
void Cluster::tell_missing_users() {
  const Member& member = members_.front();
  const metadata::ImageRef image = server_of(*member.host).image();
  if (image == nullptr || image->features().empty()) return;
  for (const auto& [user, credential] : member.plan.security.bootstrap.credentials) {
    if (image->scram_credential(user) != nullptr) continue;
    log_.line(Level::kWarning, "-",
              fmt::format("the SCRAM user {} is not created, because the cluster exists already; "
                          "add it with kafka-configs",
                          printable(user.name)));
  }
}

void Cluster::on_notes(NodeHost& node, std::span<const Note> notes) {
  bool progress = false;
  const metadata::ImageRef image = noted_image(server_of(node));
  OldElections elections;
  const NameSources names{image.get(), server_of(node).groups(), server_of(node).transactions(),
                          plan_.zookeeper.has_value()};
  for (const Note& note : notes) {
    progress |= note.is<note::BrokerStateChanged>() || note.is<note::MetadataApplied>() ||
                note.is<note::QuorumRoleChanged>();
    if (elections.is_old(note)) continue;
    const NoteLine line = line_for(note, names);
    if (!line.text.empty()) log_.line(line.level, node.name(), line.text);
  }
  if (!progress) return;
  tell_settings(node);
  admit_connections();
  check_ready();
}

// The active controller tells of changes, so that a cluster has each line once.
void Cluster::tell_settings(NodeHost& node) {
  const server::ServerNode& server = server_of(node);
  const metadata::ImageRef image = server.image();
  for (Member& member : members_) {
    if (member.host.get() != &node) continue;
    member.transport->on_image(image);
    const metadata::ImageRef before = std::exchange(member.settings_told, image);
    if (!image || server.committed_image() == nullptr) return;
    const metadata::ImageRef checked = std::exchange(segments_checked_, image);
    if (!small_segments_told_ && !(checked && checked->configs().same_object(image->configs()))) {
      tell_small_segments(small_segments_line(*image));
    }
    if (!before) return;
    for (const NoteLine& line : setting_lines(*before, *image)) {
      log_.line(line.level, node.name(), line.text);
    }
  }
}

// Once per process: a test suite may create thousands of such topics.
void Cluster::tell_small_segments(const std::string& line) {
  if (line.empty() || std::exchange(small_segments_told_, true)) return;
  log_.line(Level::kInfo, "-", line);
}

void Cluster::on_answer(NodeHost&, const Answer&) {}

void Cluster::on_turned_away(NodeHost& node, const Connection& connection,
                             const std::string& reason) {
  log_.limited(connection.refused() ? Level::kWarning : Level::kInfo, node.name(),
               fmt::format("cannot connect to {}: {}", connection.peer(), reason));
}

}  // namespace logarium::live
