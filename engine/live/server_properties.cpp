#include "engine/live/server_properties.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <climits>
#include <filesystem>
#include <set>
#include <system_error>

#include "engine/base/printable.hpp"
#include "engine/base/uuid.hpp"
#include "engine/config/kafka_values.hpp"
#include "engine/live/environment.hpp"
#include "engine/live/kafka_configs.hpp"
#include "engine/live/node_security.hpp"
#include "engine/live/properties_file.hpp"
#include "engine/live/sockets.hpp"
#include "engine/live/value_parts.hpp"
#include "engine/live/zookeeper_mode.hpp"
#include "engine/zk_mode/defaults.hpp"

namespace logarium::live {
namespace {

using Entries = std::vector<PropertyLine>;

// PropertyLine::line of entries that are not from the file.
constexpr int kFromCommandLine = 0;
constexpr int kFromEnvironment = -1;

bool is_secret(std::string_view name) {
  const auto config = find_kafka_config(name);
  return config && config->type == ConfigType::kPassword;
}

// Reads one node out of the entries, and gathers what is wrong with them.
class Reader {
 public:
  // `entries`: those of the file itself.
  Reader(const ServerFile& file, Entries entries);

  Result<ClusterPlan> read();

 private:
  struct Named {
    std::string name;
    Endpoint endpoint;
  };

  [[nodiscard]] const PropertyLine* find(std::string_view name) const {
    // The last one counts, as in Java.
    const auto at = std::find_if(entries_.rbegin(), entries_.rend(),
                                 [&](const PropertyLine& entry) { return entry.name == name; });
    return at == entries_.rend() ? nullptr : &*at;
  }
  // Kafka takes an empty list for none.
  [[nodiscard]] bool given(std::string_view name) const { return !trimmed(value(name)).empty(); }
  [[nodiscard]] std::string_view value(std::string_view name) const {
    const PropertyLine* entry = find(name);
    return entry == nullptr ? std::string_view{} : std::string_view(entry->value);
  }
  [[nodiscard]] bool roles_known() const { return node_.roles.broker || node_.roles.controller; }
  [[nodiscard]] std::vector<std::string> controller_listeners() const {
    return split(plan_.zookeeper ? "" : value("controller.listener.names"), ',');
  }
  [[nodiscard]] std::string source() const { return file_.path.empty() ? "--env" : file_.path; }
  [[nodiscard]] std::string place_of(const PropertyLine& entry) const;
  void wrong(std::string_view name, std::string_view what);
  [[nodiscard]] std::vector<Named> addresses(std::string_view name);

  void resolve_providers();
  void read_zookeeper();
  void read_configs();
  void read_config(const PropertyLine& entry, Properties& properties);
  void check_ranges(const Properties& properties);
  void read_identity();
  void read_roles();
  void read_protocols();
  void choose_inter_broker_listener();
  void read_security();
  void read_listeners();
  void check_listeners();
  void read_voters();
  void read_own_quorum();
  [[nodiscard]] bool is_own_controller(const Endpoint& server) const;
  void read_directory();

  const ServerFile& file_;
  Entries entries_;
  Properties variables_;  // by config: the variable that sets it
  Properties all_;        // the entries that count
  security::Listeners listeners_;
  ClusterPlan plan_;
  NodePlan node_;
  bool id_known_ = false;
  // By line; what is missing, the environment and the command line come last.
  std::multimap<int, std::string> mistakes_;
};

Reader::Reader(const ServerFile& file, Entries entries)
    : file_(file), entries_(std::move(entries)) {
  for (const EnvironmentSetting& setting : settings_in(file.environment)) {
    const auto text = setting.value_is_file ? read_text_file(setting.value) : setting.value;
    entries_.push_back({setting.name, text ? std::string(trimmed(text.value())) : "",
                        kFromEnvironment, text ? "" : text.error().message});
    variables_[setting.name] = setting.variable;
  }
  if (variables_.contains("advertised.listeners") && !given("listeners")) {
    const std::string listeners = listeners_for(std::string(value("advertised.listeners")));
    entries_.push_back({"listeners", listeners, kFromEnvironment});
    variables_["listeners"] = "listeners, derived from KAFKA_ADVERTISED_LISTENERS";
  }
  for (const auto& [name, text] : file.overrides)
    entries_.push_back({name, text, kFromCommandLine});
}

std::string Reader::place_of(const PropertyLine& entry) const {
  if (entry.line == kFromCommandLine) return "on the command line";
  if (entry.line == kFromEnvironment) return "from " + variables_.at(entry.name);
  return fmt::format("in line {}", entry.line);
}

void Reader::wrong(std::string_view name, std::string_view what) {
  constexpr int kMissing = INT_MAX - 1;
  constexpr int kLast = INT_MAX;
  const PropertyLine* entry = find(name);
  if (entry == nullptr) {
    mistakes_.emplace(kMissing, fmt::format("{}: {} {}", source(), name, what));
    return;
  }
  const bool secret = is_secret(name) || is_secret(nearest_config(name).name);
  const std::string value = secret ? "[hidden]" : printable(entry->value);
  if (entry->line == kFromCommandLine) {
    mistakes_.emplace(kLast, fmt::format("--set {}={}: {}", name, value, what));
  } else if (entry->line == kFromEnvironment) {
    mistakes_.emplace(kLast, fmt::format("{}={}: {}", variables_.at(entry->name), value, what));
  } else {
    mistakes_.emplace(entry->line,
                      fmt::format("{}:{}: {}={}: {}", file_.path, entry->line, name, value, what));
  }
}

Result<ClusterPlan> Reader::read() {
  if (!given("process.roles") && given("zookeeper.connect")) plan_.zookeeper.emplace();
  resolve_providers();
  if (plan_.zookeeper) read_zookeeper();
  read_configs();
  read_identity();
  read_roles();
  read_listeners();
  if (!plan_.zookeeper) read_voters();
  read_directory();
  if (mistakes_.empty()) read_security();
  if (!mistakes_.empty()) {
    std::vector<std::string_view> lines;
    for (const auto& [line, text] : mistakes_) lines.emplace_back(text);
    return Error{fmt::format("{}", fmt::join(lines, "\n"))};
  }
  plan_.nodes.push_back(std::move(node_));
  return std::move(plan_);
}

void Reader::read_zookeeper() {
  auto connect = parse_zookeeper_connect(value("zookeeper.connect"));
  if (connect) plan_.zookeeper = connect.value();
  if (!connect) wrong("zookeeper.connect", connect.error().message);
  for (const DerivedListener& listener : derived_listeners(all_)) {
    const std::string& first = listener.sources.front();
    if (first.ends_with("port") && !parse_address(fmt::format(":{}", value(first)))) {
      wrong(first, "expected a port");
      continue;
    }
    entries_.push_back({listener.name, listener.value, find(first)->line});
    variables_[listener.name] = listener.name;
    all_[listener.name] = listener.value;
    for (const std::string& used : listener.sources) all_.erase(used);
  }
}

void Reader::read_identity() {
  const bool old_name = find("broker.id") != nullptr || plan_.zookeeper;
  const std::string_view name = find("node.id") == nullptr && old_name ? "broker.id" : "node.id";
  const std::string generated = plan_.zookeeper ? ". Generated broker ids are not supported" : "";
  if (find(name) == nullptr && !file_.node) {
    return wrong(name, "is missing; set it, or give --node ID" + generated);
  }
  const auto id = find(name) == nullptr ? file_.node : parse_node_id(value(name));
  if (!id) return wrong(name, "expected a non-negative integer" + generated);
  node_.id = *id;
  id_known_ = true;
  if (file_.node && *file_.node != node_.id) {
    wrong(name, fmt::format("conflicts with --node {}", file_.node->value()));
  }
  const PropertyLine* other = find("broker.id");
  if (other == nullptr || parse_number(other->value) == node_.id.value()) return;
  const PropertyLine& entry = *find("node.id");
  wrong("broker.id",
        fmt::format("must be the same as node.id={} {}", entry.value, place_of(entry)));
}

void Reader::read_roles() {
  constexpr std::string_view kName = "process.roles";
  constexpr std::string_view kExpected = "expected broker, controller or broker,controller";
  if (plan_.zookeeper) {
    node_.roles = {.broker = true, .controller = false, .zookeeper = true};
  } else if (!given(kName)) {
    wrong(kName, fmt::format("is missing; {}, or zookeeper.connect for ZooKeeper mode", kExpected));
  }
  for (const std::string& role : split(value(kName), ',')) {
    if (role == "broker") {
      node_.roles.broker = true;
    } else if (role == "controller") {
      node_.roles.controller = true;
    } else {
      node_.roles = {};  // what depends on them is not judged
      return wrong(kName, kExpected);
    }
  }
}

std::vector<Reader::Named> Reader::addresses(std::string_view name) {
  std::vector<Named> out;
  for (const std::string& listener : split(value(name), ',')) {
    const std::size_t scheme = listener.find("://");
    const auto address = scheme == std::string::npos
                             ? std::nullopt
                             : parse_address(std::string_view(listener).substr(scheme + 3));
    if (!address) {
      wrong(name, "expected NAME://HOST:PORT, found " + listener);
    } else {
      out.push_back({capitals(std::string_view(listener).substr(0, scheme)), *address});
    }
  }
  return out;
}

// listener.security.protocol.map, and names that are protocols by themselves.
void Reader::read_protocols() {
  constexpr std::string_view kMap = "listener.security.protocol.map";
  std::map<std::string, security::Protocol> mapped;
  for (const std::string& pair : split(value(kMap), ',')) {
    const std::size_t colon = pair.find(':');
    const auto protocol = tls::protocol_named(std::string_view(pair).substr(colon + 1));
    if (colon == std::string::npos) {
      wrong(kMap, "expected NAME:PROTOCOL, found " + pair);
    } else if (!protocol) {
      wrong(kMap, "expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, found " + pair);
    } else {
      mapped[capitals(std::string_view(pair).substr(0, colon))] = *protocol;
    }
  }
  // Kafka's shipped files map each protocol to itself, which says nothing.
  const bool secures = std::ranges::any_of(mapped, [](const auto& one) {
    return one.second != security::Protocol::kPlaintext && !tls::protocol_named(one.first);
  });
  const auto add = [&](const std::string& name) {
    if (listeners_.protocols.contains(name)) return;
    if (secures && !mapped.contains(name) && !tls::protocol_named(name)) {
      plan_.warnings.push_back(fmt::format("{}: listener {} is not in {}, so it is PLAINTEXT",
                                           source(), printable(name), kMap));
    }
    const auto own = tls::protocol_named(name).value_or(security::Protocol::kPlaintext);
    listeners_.protocols[name] = mapped.contains(name) ? mapped.at(name) : own;
  };
  for (const ListenerPlan& listener : node_.listeners) add(listener.name);
  const std::vector<std::string> of_controller = controller_listeners();
  if (!of_controller.empty()) add(listeners_.controller = capitals(of_controller.front()));
}

// Kafka takes the listener that is named like the protocol. Without one the first will do.
void Reader::choose_inter_broker_listener() {
  constexpr std::string_view kProtocol = "security.inter.broker.protocol";
  if (!node_.roles.broker) return;
  std::string& chosen = node_.inter_broker_listener;
  const std::string named = given(kProtocol) ? capitals(value(kProtocol)) : "PLAINTEXT";
  const auto first =
      std::ranges::find_if(node_.listeners, [](auto& one) { return one.serves.broker; });
  if (first == node_.listeners.end()) return;
  const auto protocol_of = [this](const std::string& name) {
    return tls::protocol_name(listeners_.protocols.at(name));
  };
  if (chosen.empty() && protocol_of(first->name) != named && named != listeners_.controller &&
      listeners_.protocols.contains(named)) {
    chosen = named;
  }
  listeners_.inter_broker = chosen.empty() ? first->name : chosen;
  if (!given(kProtocol) || protocol_of(listeners_.inter_broker) == named) return;
  wrong(kProtocol, fmt::format("the listener between brokers, {}, has the protocol {}",
                               listeners_.inter_broker, protocol_of(listeners_.inter_broker)));
}

void Reader::read_security() {
  const bool has_tls = std::ranges::any_of(
      listeners_.protocols, [](const auto& one) { return security::uses_tls(one.second); });
  for (const auto& [name, text] : all_) {
    if (has_tls && is_unsupported(name, text)) return wrong(name, "is not supported");
  }
  tell_unused_security(source(), all_, listeners_, plan_);
  const Properties properties = with_jaas_file(all_, file_.variables);
  Result<> secured = secure_node(node_, properties, listeners_);
  if (secured && plan_.zookeeper) secured = check_no_zookeeper_login(properties, file_.variables);
  if (!secured) mistakes_.emplace(0, source() + ": " + secured.error().message);
}

void Reader::read_listeners() {
  std::set<std::string> of_controller;
  for (const std::string& name : controller_listeners()) of_controller.insert(capitals(name));
  const std::size_t mistakes = mistakes_.size();
  std::vector<Named> listeners = addresses("listeners");
  if (!given("listeners") && node_.roles.broker) listeners.push_back({"PLAINTEXT", {"", 9092}});
  const std::vector<Named> advertised = addresses("advertised.listeners");
  for (const Named& one : advertised) {
    if (node_.roles.broker && !of_controller.contains(one.name) &&
        std::ranges::count(listeners, one.name, &Named::name) == 0)
      plan_.warnings.push_back(fmt::format(
          "{}: advertised.listeners has {}, which is not in listeners, so it is not advertised",
          source(), one.name));
    if (one.endpoint.host == "0.0.0.0")
      plan_.warnings.push_back(
          fmt::format("{}: advertised.listeners has the address 0.0.0.0 for {}, which other "
                      "machines cannot connect to; Kafka refuses that",
                      source(), one.name));
    if (&*std::ranges::find(advertised, one.name, &Named::name) != &one)
      plan_.warnings.push_back(
          fmt::format("{}: advertised.listeners has {} more than once; the last one is used",
                      source(), one.name));
  }
  for (const Named& listener : listeners) {
    ListenerPlan plan{listener.name, {}, listener.endpoint, {}};
    plan.serves.controller = of_controller.contains(listener.name);
    plan.serves.broker = !plan.serves.controller;
    for (const Named& other : advertised) {
      if (other.name == listener.name) plan.advertised = other.endpoint;
    }
    for (const ListenerPlan& other : node_.listeners) {
      if (other.name == plan.name) wrong("listeners", "has two listeners named " + plan.name);
    }
    const bool wanted = plan.serves.controller ? node_.roles.controller : node_.roles.broker;
    if (wanted) node_.listeners.push_back(std::move(plan));
  }
  read_protocols();
  if (mistakes_.size() == mistakes) check_listeners();
}

void Reader::check_listeners() {
  const auto any = [this](bool server::Roles::*role) {
    return std::any_of(node_.listeners.begin(), node_.listeners.end(),
                       [&](const ListenerPlan& plan) { return plan.serves.*role; });
  };
  if (node_.roles.controller && !any(&server::Roles::controller)) {
    wrong("controller.listener.names", "must name the controller's listener in `listeners`");
  }
  if (node_.roles.broker && !any(&server::Roles::broker)) {
    wrong("listeners",
          "has no listener for clients; a broker needs one that is not a controller listener");
  }
  node_.inter_broker_listener = capitals(value("inter.broker.listener.name"));
  const bool known =
      node_.inter_broker_listener.empty() || !node_.roles.broker ||
      std::any_of(node_.listeners.begin(), node_.listeners.end(), [this](const ListenerPlan& plan) {
        return plan.serves.broker && plan.name == node_.inter_broker_listener;
      });
  if (!known) return wrong("inter.broker.listener.name", "is not a broker listener in `listeners`");
  choose_inter_broker_listener();
}

void Reader::read_voters() {
  constexpr std::string_view kName = "controller.quorum.voters";
  if (!given(kName)) {
    if (given("controller.quorum.bootstrap.servers")) return read_own_quorum();
    return wrong(kName, "is missing; expected ID@HOST:PORT,...");
  }
  for (const std::string& voter : split(value(kName), ',')) {
    const std::size_t sign = voter.find('@');
    const auto id = parse_node_id(std::string_view(voter).substr(0, sign));
    const auto address = sign == std::string::npos
                             ? std::nullopt
                             : parse_address(std::string_view(voter).substr(sign + 1));
    if (!id || !address || address->host.empty()) {
      return wrong(kName, "expected ID@HOST:PORT, found " + voter);
    }
    if (!plan_.voters.insert_or_assign(*id, *address).second)
      plan_.warnings.push_back(fmt::format(
          "{}: {} has node {} more than once; the last one is used", source(), kName, id->value()));
  }
  if (!id_known_ || !roles_known()) return;
  if (node_.roles.controller == plan_.voters.contains(node_.id)) return;
  wrong(kName,
        node_.roles.controller
            ? fmt::format("node {} is a controller and must be among the voters", node_.id.value())
            : fmt::format("node {} is not a controller and must not be among the voters",
                          node_.id.value()));
}

// As after Kafka's `kafka-storage format --standalone`: a controller that knows itself alone is the
// quorum. Of others the file does not say the ids, which Kafka keeps in the formatted directory.
void Reader::read_own_quorum() {
  constexpr std::string_view kName = "controller.quorum.bootstrap.servers";
  const bool listens =
      std::any_of(node_.listeners.begin(), node_.listeners.end(),
                  [](const ListenerPlan& listener) { return listener.serves.controller; });
  // What is missing there is said already.
  if (!id_known_ || !roles_known() || node_.roles.controller != listens) return;
  const std::vector<std::string> servers = split(value(kName), ',');
  for (const std::string& server : servers) {
    const auto address = parse_address(server);
    if (!address || address->host.empty()) {
      return wrong(kName, "expected HOST:PORT, found " + server);
    }
    if (!is_own_controller(*address)) {
      return wrong(
          kName,
          fmt::format("does not include the voters' ids; also set controller.quorum.voters=ID@{}{}",
                      server, servers.size() > 1 ? ", and so on" : ""));
    }
    plan_.voters[node_.id] = *address;
  }
}

bool Reader::is_own_controller(const Endpoint& server) const {
  return std::any_of(node_.listeners.begin(), node_.listeners.end(),
                     [&server](const ListenerPlan& listener) {
                       if (!listener.serves.controller) return false;
                       if (server == listener.advertised || server == listener.bind) return true;
                       // Only an address of this machine can be bound to.
                       return server.port == listener.bind.port && listen_on({server.host, 0}).ok();
                     });
}

void Reader::read_directory() {
  constexpr std::string_view kId = "logarium.cluster.id";
  if (!plan_.zookeeper) plan_.cluster_id = trimmed(value(kId));
  if (!plan_.cluster_id.empty() && !is_cluster_id(plan_.cluster_id)) {
    wrong(kId, "expected 22 characters of URL-safe base64");
  }
  if (file_.log_dir) {
    node_.directory = *file_.log_dir;
    return;
  }
  const std::string_view name = given("log.dirs") ? "log.dirs" : "log.dir";
  const std::vector<std::string> directories = split(value(name), ',');
  if (directories.empty() && file_.default_log_dir) {
    node_.directory = *file_.default_log_dir;
  } else if (directories.empty()) {
    wrong("log.dirs", "is missing; set it to the node's log directory");
  } else if (directories.size() > 1) {
    wrong(name, "only one log directory per node is supported");
  } else {
    node_.directory = directories.front();
  }
}

// One entry by itself, so that its error has a line.
void Reader::read_config(const PropertyLine& entry, Properties& properties) {
  if (!entry.wrong.empty()) return wrong(entry.name, entry.wrong);
  if (plan_.zookeeper) {
    const std::string lack = lack_in_zookeeper_mode(entry.name, entry.value);
    if (!lack.empty()) return wrong(entry.name, lack);
    if (is_of_kafka_2(entry.name)) return;
  }
  const std::optional<ConfigUse> use = use_of(entry.name);
  if (!use) {
    const NearestConfig nearest = nearest_config(entry.name);
    const bool typed = entry.line == kFromCommandLine;
    // Helm charts set logs.dir beside log.dir, for their scripts.
    const bool of_chart = entry.name == "logs.dir" && given("log.dir");
    if ((!nearest.misspelt || of_chart) && !typed) return;
    const bool near = !nearest.name.empty();
    return wrong(entry.name,
                 "unknown config" + (near ? "; did you mean " + nearest.name + "?" : ""));
  }
  // read_security() checks `ssl.*`, which only a listener with TLS reads.
  const bool of_tls = tls::without_listener(entry.name).starts_with("ssl.");
  if (!of_tls && is_unsupported(entry.name, entry.value)) {
    return wrong(entry.name, "is not supported");
  }
  // DescribeConfigs also returns what only a simulation uses.
  const std::optional<KafkaConfig> row = find_kafka_config(entry.name);
  const bool kept =
      row && row->use == ConfigUse::kApplied && check_kafka_value(*row, entry.value).ok();
  if (*use != ConfigUse::kApplied && !kept) return;
  ServerConfig alone;
  alone.broker.broker_session_timeout_ms = INT64_MAX;
  alone.broker.broker_heartbeat_interval_ms = 0;
  alone.broker.group_consumer_session_timeout_ms = INT64_MAX;
  alone.broker.group_consumer_heartbeat_interval_ms = 0;
  if (const auto parsed = parse_server_config({{entry.name, entry.value}}, alone); !parsed) {
    return wrong(entry.name, parsed.error().message);
  }
  properties[entry.name] = entry.value;
}

// What is typed behind --set is meant for this program, and may use its wider ranges. Small
// segments are refused there too, since that happens only on request.
void Reader::check_ranges(const Properties& properties) {
  for (const auto& property : properties) {
    if (find(property.first)->line == kFromCommandLine && !is_segment_size(property.first))
      continue;
    const Result<> checked = check_kafka_ranges(node_.config.broker.logarium_kafka_ranges_enable,
                                                kafka_server_configs(), {property});
    if (!checked) wrong(property.first, checked.error().message);
  }
}

// Configs without an effect stay as they are, so their sources need not exist here.
void Reader::resolve_providers() {
  for (const PropertyLine& entry : entries_) all_[entry.name] = entry.value;
  node_.providers = ConfigProviders(all_, file_.variables);
  for (PropertyLine& entry : entries_) {
    if (entry.value.find("${") == std::string::npos || &entry != find(entry.name)) continue;
    const bool old = plan_.zookeeper && is_of_kafka_2(entry.name);
    if (!old && !can_have_effect(use_of(entry.name).value_or(ConfigUse::kNoEffect))) continue;
    if (is_of_other_mode(entry.name, plan_) && use_of(entry.name) != ConfigUse::kApplied) continue;
    const Result<std::string> resolved = node_.providers.resolve(entry.value);
    if (!resolved) {
      entry.wrong = resolved.error().message;
    } else if (resolved.value() == entry.value && entry.value.starts_with("${")) {
      plan_.warnings.push_back(
          fmt::format("{}: {} is taken literally, since config.providers lacks its provider",
                      source(), printable(entry.name)));
    } else {
      all_[entry.name] = entry.value = resolved.value();
    }
  }
}

void Reader::read_configs() {
  Properties properties;
  for (const PropertyLine& entry : entries_) {
    if (&entry == find(entry.name)) read_config(entry, properties);
  }
  tell_unused_configs(source(), all_, plan_);
  node_.other_configs = other_server_configs(all_);
  ServerConfig start = plan_.zookeeper ? zk_mode::with_defaults({}) : ServerConfig{};
  start.broker.logarium_quick_restart_enable = true;
  start.broker.logarium_log_directory.clear();
  start.broker.logarium_kafka_ranges_enable = kExceptSegmentBytes;
  start.broker.logarium_quorum_first_election_ms = 100;
  start.broker.logarium_log_tail_unreplicated_bytes = kTailUnreplicatedBytes;
  const auto parsed = parse_server_config(properties, start);
  if (parsed) {
    node_.config = parsed.value();
    check_ranges(properties);
  } else {
    // Each is right by itself, so two do not fit together. The message names them.
    const std::string& message = parsed.error().message;
    const std::vector<std::string> words = split(message, ' ');
    const auto named =
        std::ranges::find_if(words, [this](const auto& word) { return find(word) != nullptr; });
    wrong(named == words.end() ? "" : *named, message);
  }
}

}  // namespace

Result<ClusterPlan> plan_from_file(const ServerFile& file) {
  if (file.path.empty()) {
    if (!settings_in(file.environment).empty()) return Reader(file, {}).read();
    return Error{"--env: no KAFKA_... variable is set; without --env `serve` needs no settings"};
  }
  if (std::error_code ignored; std::filesystem::is_directory(file.path, ignored)) {
    return Error{file.path + " is a directory; expected a server.properties file"};
  }
  const Result<std::string> text = read_text_file(file.path);
  if (!text) return text.error();
  return Reader(file, parse_properties(text.value())).read();
}

}  // namespace logarium::live
