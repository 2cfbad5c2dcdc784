#include "sim/scenario/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <optional>
#include <utility>

#include "engine/config/value_text.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/internal_topics.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/sites/file.hpp"
#include "sim/scenario/zookeeper.hpp"

namespace logarium::scenario {
namespace {

bool is_member(const Client& client) {
  return !client.group.empty() || client.config.contains("group.id");
}

// Why a config of brokers changes nothing in this scenario, whatever its value; empty when it may.
std::string without_use(const Model& model, const Setting& setting) {
  const std::string& name = setting.name;
  if (std::string why = other_modes_config(model.cluster, name); !why.empty()) return why;
  const bool of_new_topics = name == "default.replication.factor" || name == "num.partitions";
  if (of_new_topics && !brokers_make_topics(model)) {
    const std::string_view key = name == "num.partitions" ? "partitions" : "replication.factor";
    return fmt::format(
        "has no effect: every topic of a scenario has its own {0}; use topic:{0}={1}", key,
        setting.value);
  }
  const bool of_groups =
      name.starts_with("group.") || name.starts_with("offsets.") || name.starts_with("offset.");
  if (of_groups && std::none_of(model.clients.begin(), model.clients.end(), is_member)) {
    return "has no effect: the scenario has no consumer group";
  }
  const bool of_transactions =
      name.starts_with("transaction") || name.starts_with("logarium.transaction.");
  if (of_transactions && !has_transactions(model)) {
    return "has no effect: no client of the scenario uses transactions";
  }
  return {};
}

// Kafka prefers the config in milliseconds, so only that overrides what a scenario has.
Setting in_milliseconds(Setting setting) {
  constexpr std::pair<std::string_view, std::int64_t> kUnits[] = {
      {"log.retention.hours", 3'600'000},
      {"log.retention.minutes", 60'000},
      {"log.roll.hours", 3'600'000}};
  for (const auto& [name, unit_ms] : kUnits) {
    std::int32_t number = 0;
    const char* const end = setting.value.data() + setting.value.size();
    const auto [stop, error] = std::from_chars(setting.value.data(), end, number);
    if (setting.name != name || error != std::errc() || stop != end) continue;
    setting.name = std::string(name.substr(0, name.rfind('.'))) + ".ms";
    setting.value = std::to_string(std::max<std::int64_t>(number * unit_ms, -1));
  }
  return setting;
}

// Whether something else than Kafka's default may hold where the scenario lacks this broker config.
bool has_other_default(const Model& model, const std::string& name) {
  const Cluster& cluster = model.cluster;
  if (name == "log.retention.ms" || name == "log.roll.ms") {
    const auto in_other_unit = [stem = name.substr(0, name.size() - 2)](const ConfigMap& config) {
      return config.contains(stem + "hours") || config.contains(stem + "minutes");
    };
    return in_other_unit(cluster.config) ||
           std::ranges::any_of(cluster.per_broker, in_other_unit, &BrokerOverride::config);
  }
  if (name == "leader.imbalance.per.broker.percentage" || name == "logarium.transaction.version" ||
      name == "log.message.timestamp.after.max.ms")
    return cluster.has_zookeeper();
  if (name == "offsets.topic.replication.factor" ||
      name == "transaction.state.log.replication.factor")
    return cluster.brokers.least() < 3;
  return name == "auto.create.topics.enable" || name == "transaction.state.log.min.isr" ||
         name == "logarium.log.tail.bytes";
}

// Puts a value into force in one part of a scenario after the other, and keeps account of it.
class Setter {
 public:
  Setter(Model& model, const Setting& setting, Naming naming = Naming::kClosed)
      : model_(model),
        setting_(in_milliseconds(setting)),
        naming_(naming),
        value_(plain_value(setting_.name, setting_.value)) {}

  Result<> apply(SameValue same) {
    const bool any = setting_.scope == SettingScope::kAny;
    if (any && setting_.name == "sample") return sample();
    const bool of_topics = any || setting_.scope == SettingScope::kTopic;
    if (any && setting_.name == "metadata") metadata();
    if (any && setting_.name == "elr") elr();
    if (any || setting_.scope == SettingScope::kBroker) brokers();
    if (of_topics && is_topic_key(setting_.name)) topic_keys(setting_.name, setting_.of);
    if (of_topics) topics();
    if (any || setting_.scope == SettingScope::kClient) clients();
    if (setting_.scope != SettingScope::kClient) config_changes();
    if (!problem_.empty()) return wrong(problem_);
    if (!known_) return wrong(unknown());
    if (!matched_) {
      return wrong(!unfit_.empty()
                       ? unfit_
                       : fmt::format("the scenario has no {} \"{}\"",
                                     setting_.scope == SettingScope::kTopic ? "topic" : "client",
                                     setting_.of));
    }
    if (changed_ || (same == SameValue::kFine && shadow_.empty())) return Ok{};
    return wrong(shadow_.empty()
                     ? fmt::format("has no effect: {} is already {}", setting_.name, value_)
                     : shadow_);
  }

  [[nodiscard]] bool changed() const { return changed_; }

 private:
  [[nodiscard]] Error wrong(const std::string& why) const {
    return Error{fmt::format("{}: {}", setting_.text, why)};
  }

  // It may repeat the scenario's value: `--sample 1` asks for an exact run, whatever the file says.
  Result<> sample() {
    const UnitValue factor = parse_unit(Unit::kCount, setting_.value);
    if (!factor.ok || factor.value < 1 || factor.value > kSampleMax) {
      return wrong(fmt::format("expected a whole number from 1 to {}", kSampleMax));
    }
    model_.sample = factor.value;
    changed_ = true;
    return Ok{};
  }

  // What to say of a name that nothing in the scope has.
  [[nodiscard]] std::string unknown() const {
    const std::string_view where = setting_.scope == SettingScope::kBroker   ? "brokers have"
                                   : setting_.scope == SettingScope::kTopic  ? "topics have"
                                   : setting_.scope == SettingScope::kClient ? "clients have"
                                                                             : "there is";
    if (const auto owner = owner_of(setting_.name)) {
      const bool here = setting_.scope == SettingScope::kAny ||
                        (setting_.scope == SettingScope::kClient && owner->scope == "client:");
      if (here) {
        return fmt::format("it is for {}, and the scenario has none", owner->whom);
      }
      return fmt::format("{} no config {}; {} have it: use {}{}={}", where, setting_.name,
                         owner->whom, owner->scope, setting_.name, setting_.value);
    }
    if (has_no_effect(setting_.name)) {
      return fmt::format("{} is a Kafka config that has no effect here", setting_.name);
    }
    std::vector<std::string> names = {"partitions", "replication.factor", "metadata", "elr"};
    for (const ConfigKind kind :
         {ConfigKind::kServer, ConfigKind::kTopic, ConfigKind::kProducer, ConfigKind::kConsumer}) {
      for (const ConfigEntry& one : config_table(kind)) names.push_back(one.name);
    }
    // What people call it is far from its name.
    const bool isr = setting_.name.find("isr") != std::string::npos;
    const std::string nearest = isr ? "min.insync.replicas" : nearest_name(setting_.name, names);
    return fmt::format("{} no config {}{}", where, setting_.name,
                       nearest.empty() ? "" : "; did you mean " + nearest + "?");
  }

  // `before`: what holds without the entry.
  void put(ConfigMap& config, ConfigKind kind, const std::string& name, const std::string& before) {
    matched_ = true;
    if (problem_.empty()) problem_ = config_problem(kind, name, value_);
    const auto found = config.find(name);
    ConfigValue fresh;
    fresh.text = value_;
    const bool same = found == config.end() ? before == value_ : found->second == fresh;
    changed_ = changed_ || !same;
    config[name] = std::move(fresh);
  }

  void metadata() {
    known_ = matched_ = changed_ = true;  // the scenario's own mode is no mistake
    const std::string mode = lower_case(value_);
    if (mode != "kraft" && mode != "zookeeper") problem_ = "expected kraft or zookeeper";
    model_.cluster.metadata = mode == "kraft" ? MetadataKind::kKraft : MetadataKind::kZooKeeper;
  }

  void elr() {
    known_ = matched_ = true;
    const std::string value = lower_case(value_);
    if (value != "true" && value != "false") problem_ = "expected true or false";
    if (value == "true" && model_.cluster.has_zookeeper())
      problem_ = "ZooKeeper mode has no ELR; set metadata=kraft first";
    changed_ = std::exchange(model_.cluster.elr, value == "true") != (value == "true");
  }

  void brokers() {
    const ConfigEntry* of_topic = find_topic_config(setting_.name);
    const ConfigEntry* own = find_config(ConfigKind::kServer, setting_.name);
    if (of_topic == nullptr && own == nullptr && !is_of_servers(setting_.name)) return;
    known_ = true;
    const std::string name = of_topic == nullptr ? setting_.name : of_topic->server_name;
    const std::string before = of_topic != nullptr ? of_topic->default_value
                               : own != nullptr    ? own->default_value
                                                   : std::string();
    // __consumer_offsets inherits it, unless the scenario lists that topic.
    const bool of_groups =
        name == "min.insync.replicas" && std::ranges::any_of(model_.clients, is_member) &&
        std::ranges::count(model_.topics, group::kOffsetsTopic, &Topic::name) == 0;
    const bool shadowed = of_topic != nullptr && !of_groups &&
                          !reaches_internal_topics(of_topic->name) &&
                          every_topic_sets(of_topic->name);
    const bool changed = changed_;
    // With a kept budget the offsets topic has another min.insync.replicas.
    const bool unsure =
        has_other_default(model_, name) || (of_groups && model_.budget == BudgetKind::kKeep);
    put(model_.cluster.config, ConfigKind::kServer, name, unsure ? "" : before);
    // Clients that the scenario does not know may have a use for anything.
    if (naming_ == Naming::kClosed) shadow_ = without_use(model_, setting_);
    for (BrokerOverride& one : model_.cluster.per_broker) {
      if (one.config.contains(name)) put(one.config, ConfigKind::kServer, name, before);
    }
    for (const auto& [config, topic, key] : kLayoutConfigs) {
      if (name == config && problem_.empty()) topic_keys(key, topic);
    }
    for (const auto& [config, topic, key] : kInternalTopicConfigs) {
      const auto listed = std::ranges::find(model_.topics, topic, &Topic::name);
      if (name == config && listed != model_.topics.end() &&
          listed->config.contains(std::string(key)))
        put(listed->config, ConfigKind::kTopic, std::string(key), "");
    }
    if (of_topic != nullptr && setting_.scope == SettingScope::kBroker && !shadowed)
      note_own_values(of_topic->name);
    if (!shadowed && shadow_.empty()) return;
    changed_ = changed;
    if (!shadow_.empty() || setting_.scope != SettingScope::kBroker) return;
    shadow_ = fmt::format("has no effect: every topic sets {0} itself; use topic:{0}={1}",
                          of_topic->name, setting_.value);
  }
  void note_own_values(const std::string& name) {
    std::vector<std::string> kept;
    for (const Topic& one : all_topics()) {
      const auto own = one.config.find(name);
      if (own != one.config.end() && own->second.text != value_) kept.push_back(one.name);
    }
    note_kept("their own value", kept);
  }
  void note_kept(std::string_view with, const std::vector<std::string>& topics) {
    if (topics.empty()) return;
    model_.partial_settings.push_back(fmt::format(
        "{} does not apply to topics with {}: {}{}", setting_.text, with, topics.front(),
        topics.size() > 1 ? fmt::format(" and {} more", topics.size() - 1) : ""));
  }
  // With those that faults create.
  [[nodiscard]] std::vector<std::reference_wrapper<Topic>> all_topics() const {
    std::vector<std::reference_wrapper<Topic>> out(model_.topics.begin(), model_.topics.end());
    for (Fault& fault : model_.faults) {
      if (auto* created = fault.action.as<faults::CreateTopic>()) out.emplace_back(created->topic);
    }
    return out;
  }
  // They are compacted, and have their own values of the other configs here.
  [[nodiscard]] bool reaches_internal_topics(std::string_view name) const {
    const bool groups = std::ranges::any_of(model_.clients, is_member);
    if (name == "unclean.leader.election.enable") return groups;
    return (groups || has_transactions(model_)) && !name.starts_with("retention.") &&
           name != "cleanup.policy" && name != "segment.bytes" && name != "compression.type" &&
           name != "min.insync.replicas";
  }
  // For the whole run.
  [[nodiscard]] bool every_topic_sets(const std::string& name) const {
    const auto deletes = [&name](const Fault& fault) {
      const auto* change = fault.action.as<faults::ChangeConfig>();
      return change != nullptr && change->deletes(name);
    };
    if (std::ranges::any_of(model_.faults, deletes)) return false;
    return !model_.topics.empty() && std::ranges::all_of(all_topics(), [&name](const Topic& one) {
      return one.config.contains(name);
    });
  }

  // How many partitions and replicas topics have.
  void topic_keys(std::string_view name, std::string_view topic) {
    known_ = true;
    std::int64_t number = 0;
    const char* const end = value_.data() + value_.size();
    const auto [stop, error] = std::from_chars(value_.data(), end, number);
    if (error != std::errc() || stop != end) {
      problem_ = fmt::format("\"{}\" is not a whole number", value_);
      return;
    }
    bool placed = true;  // all of them by the scenario itself
    std::vector<std::string> kept;
    for (Topic& one : all_topics()) {
      const bool named = one.name == topic;
      const bool internal = one.name == group::kOffsetsTopic || one.name == txn::kStateTopic;
      if (!named && (!topic.empty() || internal)) continue;
      matched_ = true;
      Number& key = name == "partitions" ? one.partitions : one.replication_factor;
      if (!one.assignment.empty()) {
        const std::int64_t has =
            name == "partitions" ? std::ssize(one.assignment) : std::ssize(one.assignment.front());
        if (has != number) kept.push_back(one.name);
        continue;
      }
      placed = false;
      changed_ = changed_ || key != Number::constant(number);
      key = Number::constant(number);
    }
    note_kept(R"(an "assignment")", kept);
    if (!matched_ && topic.empty()) unfit_ = "the scenario has no topic";
    if (matched_ && placed && name == setting_.name)
      shadow_ =
          "has no effect: the topic's \"assignment\" decides it; remove that from the scenario";
  }

  void topics() {
    const ConfigEntry* entry = find_topic_config(setting_.name);
    if (entry == nullptr) return;
    known_ = true;
    const bool all = setting_.scope == SettingScope::kTopic;
    for (Topic& one : all_topics()) {
      if (!setting_.of.empty() && one.name != setting_.of) continue;
      // Without a scope the server's default holds wherever no topic has its own.
      if (!all && !one.config.contains(entry->name)) continue;
      // An entry of its own is a metadata record, and holds whatever the brokers' defaults are.
      put(one.config, ConfigKind::kTopic, entry->name, "");
    }
  }

  // The config of that kind which overrides the setting; empty if there is none.
  [[nodiscard]] std::string name_in(ConfigKind kind, const ConfigEntry* of_topic) const {
    constexpr std::string_view kOfGroups = "group.";
    if (kind == ConfigKind::kGroup && setting_.name.starts_with(kOfGroups))
      return setting_.name.substr(kOfGroups.size());
    if (of_topic == nullptr) return setting_.name;
    if (kind == ConfigKind::kTopic) return of_topic->name;
    return setting_.scope == SettingScope::kTopic ? "" : of_topic->server_name;
  }

  // Only faults set a group's own configs. Those of brokers and topics have a value to start with.
  void config_changes() {
    const bool of_group =
        setting_.scope == SettingScope::kAny && has_config(ConfigKind::kGroup, setting_.name);
    if (of_group) {
      known_ = true;
      unfit_ =
          "no \"change group config\" sets it; the default of all groups is group." + setting_.name;
    }
    const ConfigEntry* of_topic = find_topic_config(setting_.name);
    for (Fault& fault : model_.faults) {
      auto* change = fault.action.as<faults::ConfigChange>();
      if (change == nullptr ||
          (!setting_.of.empty() && faults::topic_of(fault.action) != setting_.of))
        continue;
      const std::string name = name_in(change->kind(), of_topic);
      const auto own = change->config.find(name);
      if (of_group && own != change->config.end()) {
        put(change->config, ConfigKind::kGroup, name, "");
      } else if (own != change->config.end() && own->second.text != value_) {
        model_.partial_settings.push_back(
            fmt::format(R"({} does not replace the value that the fault "{}" sets)", setting_.text,
                        change->descriptor().name));
      } else if (setting_.scope == SettingScope::kTopic && change->deletes(name)) {
        model_.partial_settings.push_back(
            fmt::format(R"({} holds only until the fault "{}" deletes it)", setting_.text,
                        change->descriptor().name));
      }
    }
  }

  void clients() {
    const bool by_name = std::ranges::count(model_.clients, setting_.of, client_name) > 0;
    const std::vector<std::string> addresses = client_addresses(model_);
    for (const auto& [index, node] : client_nodes(model_)) {
      if (!by_name && node == setting_.of && node != addresses[index])
        unfit_ = fmt::format("a setting applies to all clients of an entry; write client:{}:{}",
                             addresses[index], setting_.name);
    }
    for (std::size_t i = 0; i < addresses.size(); ++i) {
      Client& one = model_.clients[i];
      const bool meant =
          setting_.of.empty() || (by_name ? client_name(one) : addresses[i]) == setting_.of;
      const bool produces = one.kind == ClientKind::kProducer;
      client(one, one.config, produces ? ConfigKind::kProducer : ConfigKind::kConsumer, meant);
      if (!produces && one.kind != ClientKind::kConsumer)
        client(one, one.producer_config, ConfigKind::kProducer, meant);
    }
  }

  void client(const Client& one, ConfigMap& config, ConfigKind kind, bool meant) {
    const ConfigEntry* entry = find_config(kind, setting_.name);
    if (entry == nullptr) {
      if (meant && !setting_.of.empty() && unfit_.empty()) unfit_ = misplaced(kind, setting_.name);
      return;
    }
    known_ = true;
    if (!meant) return;
    if (is_member_config(setting_.name) && !is_member(one)) {
      unfit_ =
          fmt::format("has no effect: {} is for members of a consumer group, and {} is in none",
                      setting_.name, client_name(one));
      return;
    }
    if (setting_.name == "transaction.timeout.ms" && !is_transactional(one)) {
      unfit_ = fmt::format("has no effect: {} does not use transactions", client_name(one));
      return;
    }
    const bool isolation = setting_.name == "isolation.level";
    if (isolation && one.kind == ClientKind::kTransfers) {
      unfit_ = "has no effect: balances are restored with read_committed";
      return;
    }
    std::string before(entry->default_value);
    if (isolation && reads_committed(one)) before = "read_committed";
    if (setting_.name == "enable.auto.commit" && one.commit != CommitKind::kAutomatic)
      before = "false";
    const bool from_start =
        one.kind != ClientKind::kConsumer || (is_member(one) && one.from == ReadFrom::kEarliest);
    if (setting_.name == "auto.offset.reset" && from_start) before = "earliest";
    put(config, kind, setting_.name, before);
  }

  Model& model_;
  Setting setting_;
  Naming naming_;
  std::string value_;
  std::string problem_;  // with the value
  std::string shadow_;   // why it changes nothing where it is put
  std::string unfit_;    // why it is put nowhere
  bool known_ = false, matched_ = false, changed_ = false;
};

}  // namespace

Result<Setting> parse_setting(std::string_view text) {
  Setting out;
  out.text = text;
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos || equals == 0) {
    return Error{
        fmt::format("{}: expected NAME=VALUE, such as min.insync.replicas=1 or "
                    "topic:min.insync.replicas=1",
                    text)};
  }
  out.value = without_blanks(text.substr(equals + 1));
  std::string_view name = without_blanks(text.substr(0, equals));
  constexpr std::pair<std::string_view, SettingScope> kScopes[] = {
      {"broker:", SettingScope::kBroker},
      {"topic:", SettingScope::kTopic},
      {"client:", SettingScope::kClient}};
  for (const auto& [word, scope] : kScopes) {
    if (!name.starts_with(word)) continue;
    out.scope = scope;
    name.remove_prefix(word.size());
    break;
  }
  if (const std::size_t colon = name.rfind(':'); colon != std::string_view::npos) {
    if (out.scope != SettingScope::kTopic && out.scope != SettingScope::kClient) {
      return Error{fmt::format("{}: expected broker:, topic: or client: before the name", text)};
    }
    out.of = name.substr(0, colon);
    name.remove_prefix(colon + 1);
  }
  out.name = name;
  return out;
}

std::string meaning_of(std::string_view setting) {
  const Result<Setting> parsed = parse_setting(std::string(setting) + "=");
  const std::string name = parsed ? parsed.value().name : std::string(setting);
  if (name == "metadata") return "The control plane: kraft or zookeeper.";
  if (name == "elr") return "Eligible leader replicas (KIP-966): true or false.";
  if (name == "sample") return "One record in so many is simulated.";
  if (name == "partitions") return "Number of partitions of a topic.";
  if (name == "replication.factor") return "Number of replicas of each partition.";
  if (const ConfigEntry* topic = find_topic_config(name)) return topic->meaning;
  for (const ConfigKind kind :
       {ConfigKind::kServer, ConfigKind::kProducer, ConfigKind::kConsumer, ConfigKind::kGroup}) {
    if (const ConfigEntry* entry = find_config(kind, name)) return entry->meaning;
  }
  return {};
}

Result<> apply_setting(Model& model, const Setting& setting, SameValue same) {
  return Setter(model, setting).apply(same);
}

Result<Model> with_settings(Model model, const std::vector<std::string>& settings, SameValue same,
                            Naming naming) {
  if (settings.empty()) return model;
  if (model.sites) return with_settings(*model.sites, settings, same);
  std::vector<std::string> repeated;
  for (const std::string& text : settings) {
    const Result<Setting> setting = parse_setting(text);
    if (!setting) return setting.error();
    Setter setter(model, setting.value(), naming);
    const bool last_chance = repeated.size() + 1 == settings.size();
    if (const Result<> applied = setter.apply(last_chance ? same : SameValue::kFine); !applied) {
      // The one config whose values differ between topics and clients.
      if (setting.value().scope != SettingScope::kAny || setting.value().name != "compression.type")
        return applied.error();
      return Error{applied.error().message +
                   "; write client:compression.type or topic:compression.type"};
    }
    if (!setter.changed()) repeated.push_back(text);
  }
  if (same == SameValue::kRefused && !repeated.empty())
    model.partial_settings.push_back(
        fmt::format("already in force before --set: {}", fmt::join(repeated, ", ")));
  // What a value excludes is found as in a file.
  ReadResult again = read(write(model), model.name, naming);
  // The written model has these no more, and the report is still to name them.
  again.model.unused_client_configs = model.unused_client_configs;
  again.model.partial_settings = model.partial_settings;
  again.model.cluster.ids_from_assignments = model.cluster.ids_from_assignments;
  if (again.ok()) return std::move(again.model);
  const std::string given = settings.size() == 1 ? settings.front() : "these settings together";
  return Error{fmt::format("{}: {}", given, again.problems.front().message)};
}

std::vector<std::string> settings_in_effect(const Model& model,
                                            const std::vector<std::string>& settings) {
  const auto text_with = [&model](std::vector<std::string> some, std::size_t count) {
    some.resize(count);
    const Result<Model> changed = with_settings(model, some, SameValue::kFine);
    return changed ? write(changed.value()) : std::string();
  };
  std::vector<std::string> out;
  for (std::size_t i = 0; i < settings.size(); ++i) {
    const Setting one = parse_setting(settings[i]).value();
    // Another value would matter at its place, and no longer at the end.
    const auto replaces = [&](const std::string& text) {
      const Setting later = parse_setting(text).value();
      if (later.name != one.name) return false;
      std::vector<std::string> others = settings;
      others[i] = one.text.substr(0, one.text.find('=') + 1) + later.value;
      return text_with(others, i + 1) != text_with(settings, i + 1) &&
             text_with(others, settings.size()) == text_with(settings, settings.size());
    };
    if (std::none_of(settings.begin() + static_cast<std::ptrdiff_t>(i) + 1, settings.end(),
                     replaces))
      out.push_back(settings[i]);
  }
  return out;
}

}  // namespace logarium::scenario
