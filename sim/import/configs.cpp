#include "sim/import/configs.hpp"

#include <algorithm>
#include <array>

#include "engine/config/definition.hpp"
#include "engine/config/value_text.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/reader.hpp"

namespace logarium::importer {
namespace {

using scenario::ConfigKind;

// Their values are checked against fixed lists of words.
constexpr std::array<std::string_view, 14> kWordConfigs = {"acks",
                                                           "auto.offset.reset",
                                                           "cleanup.policy",
                                                           "compression.type",
                                                           "group.consumer.assignors",
                                                           "group.consumer.migration.policy",
                                                           "group.protocol",
                                                           "isolation.level",
                                                           "log.cleanup.policy",
                                                           "log.message.timestamp.type",
                                                           "message.timestamp.type",
                                                           "metadata.recovery.strategy",
                                                           "partition.assignment.strategy",
                                                           "replica.selector.class"};

bool is_about_security(std::string_view name) {
  constexpr std::array<std::string_view, 13> kWords = {
      "ssl",  "sasl", "security", "password",  "secret",      "token",     "jaas",
      "auth", "acl",  "reauth",   "principal", "credentials", "authorizer"};
  const std::vector<std::string_view> words = split(name, "._-");
  return name == "super.users" || std::find_first_of(words.begin(), words.end(), kWords.begin(),
                                                     kWords.end()) != words.end();
}

// A line of a key or a password that has slipped out of its value is read as a name, too. The end
// of a wrapped JAAS config has its closing quote or semicolon.
bool looks_like_config(std::string_view name, const std::string& value) {
  constexpr std::size_t kLengthMax = 120;
  const bool of_librdkafka = name == "partitioner" || name == "debug" || name == "log_level";
  return !value.empty() && value.find_first_of("\"';") == std::string::npos &&
         name.size() <= kLengthMax && (of_librdkafka || name.find('.') != std::string_view::npos) &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string::npos;
}

bool is_number_or_flag(const std::string& value) {
  if (value == "true" || value == "false") return true;
  return !value.empty() && value.find_first_not_of("0123456789+-.eE") == std::string::npos;
}

bool is_simulated(ConfigKind kind, const std::string& name) {
  // They name something of the real cluster: clients, racks, or brokers by their ids.
  const bool names = name.ends_with(".id") || name.ends_with(".rack") ||
                     name.ends_with(".throttled.replicas") || name.starts_with("logarium.log.");
  return !names && scenario::has_config(kind, name);
}

// "acks" of "- acks=0"; else empty.
std::string config_within(ConfigKind kind, std::string_view line) {
  constexpr std::string_view kOfNames = "abcdefghijklmnopqrstuvwxyz0123456789._";
  for (const std::string_view part : split(line.substr(0, line.rfind('=')), "=")) {
    const std::string_view before = without_blanks(part);
    std::string name(before.substr(before.find_last_not_of(kOfNames) + 1));
    if (is_simulated(kind, name)) return name;
  }
  return {};
}

// The config that a misspelt name stands for; else empty. The name itself may be part of a secret.
std::string resembled_config(ConfigKind kind, const std::string& name) {
  constexpr std::size_t kLengthMax = 80;
  if (name.size() > kLengthMax) return {};
  std::string dotted = lower_case(name);
  std::ranges::replace_if(
      dotted, [](char one) { return one == '_' || one == '-'; }, '.');
  std::vector<std::string> names;
  for (const ConfigEntry& entry : scenario::config_table(kind)) names.emplace_back(entry.name);
  return nearest_name(dotted, names);
}

bool is_accepted(ConfigKind kind, const std::string& name, const std::string& value) {
  if (!is_number_or_flag(value) && std::ranges::count(kWordConfigs, name) == 0) return false;
  // Only a consumer's whole config checks its assignors.
  if (name == "partition.assignment.strategy")
    return scenario::config_problem(kind, {{name, value}}).empty();
  return scenario::config_problem(kind, name, value).empty();
}

}  // namespace

bool is_placeholder(const std::string& value) { return value.find("${") != std::string::npos; }

bool is_of_controllers(std::string_view name) {
  return name == "broker.session.timeout.ms" || name == "auto.leader.rebalance.enable" ||
         name.starts_with("controller.") || name.starts_with("leader.imbalance.") ||
         name.starts_with("unclean.leader.") || name.starts_with("metadata.");
}

Properties usable_configs(ConfigKind kind, const Properties& given, Notes& notes) {
  constexpr Notes::Kind kLeftOut = Notes::Kind::kLeftOut;
  Properties out;
  for (const auto& [name, text] : given) {
    const std::string lower = lower_case(text);
    const std::string& value = lower == "true" || lower == "false" ? lower : text;
    if (is_about_security(name)) {
      notes.add(kLeftOut, "all security configs; the scenario has no authentication or encryption");
    } else if (name == "processing.guarantee" && lower.starts_with("exactly_once")) {
      notes.add(kLeftOut,
                "transactions, so waits for their coordinator do not show; to see them, add a "
                "client \"copier\"");
    } else if (is_simulated(kind, name)) {
      if (name == "auto.offset.reset" && lower == "none") {
        notes.add(kLeftOut, "auto.offset.reset=none, since simulated groups start without offsets");
      } else if (is_accepted(kind, name, value)) {
        out[name] = value;
      } else if (is_placeholder(value)) {
        notes.add(kLeftOut, kUnresolved, name);
      } else {
        notes.add(kLeftOut, "configs whose value a scenario does not accept", name);
      }
    } else if (looks_like_config(name, value) || scenario::has_no_effect(name) ||
               scenario::is_of_servers(name) || scenario::has_config(kind, name)) {
      notes.add(kLeftOut, "configs that are not simulated", name);
    } else if (const std::string hidden = config_within(kind, name + '=' + value);
               !hidden.empty()) {
      notes.add(kLeftOut, "configs with other text before them on their line", hidden);
    } else if (const std::string meant = resembled_config(kind, name); !meant.empty()) {
      notes.add(kLeftOut, "entries that look like a misspelling of", meant);
    } else {
      notes.add(kLeftOut, "entries that are empty or not named like a config of Kafka");
    }
  }
  return out;
}

void override_configs(Properties& known, const Properties& given, Notes& notes) {
  for (const auto& [name, value] : given) {
    if (const auto at = known.find(name); at != known.end() && at->second != value)
      notes.add(Notes::Kind::kAssumed, "of several values of a config, the last one holds", name);
    known[name] = value;
  }
}

void add_controller(const Properties& given, Facts& facts) {
  Properties usable = usable_configs(ConfigKind::kServer, given, facts.notes);
  std::erase_if(usable, [&facts](const auto& config) {
    if (is_of_controllers(config.first)) return false;
    facts.notes.add(Notes::Kind::kLeftOut, "brokers' configs in a controller's file", config.first);
    return true;
  });
  if (!facts.controller_config) facts.controller_config.emplace();
  override_configs(*facts.controller_config, usable, facts.notes);
}

Properties compatible_configs(ConfigKind kind, const Properties& base, const Properties& more,
                              Notes& notes) {
  const auto valid = [&](Properties added) {
    added.insert(base.begin(), base.end());
    return scenario::config_problem(kind, added).empty();
  };
  if (valid(more)) return more;
  // A delivery.timeout.ms that leaves no room for linger.ms was written for an older client.
  if (Properties older = more;
      kind == ConfigKind::kProducer && older.emplace("linger.ms", "0").second && valid(older)) {
    notes.add(Notes::Kind::kAssumed,
              "linger.ms=0 as before Kafka 4, since delivery.timeout.ms needs that");
    return older;
  }
  // A config may be valid only once another one is there.
  Properties out;
  for (std::size_t before = more.size() + 1; before != out.size();) {
    before = out.size();
    for (const auto& config : more) {
      if (out.insert(config).second && !valid(out)) out.erase(config.first);
    }
  }
  for (const auto& [name, value] : more) {
    if (!out.contains(name))
      notes.add(Notes::Kind::kLeftOut, "configs that conflict with other configs", name);
  }
  return out;
}

void set_assignor(GroupFacts& group, GroupProtocol protocol, const std::string& assignor,
                  Notes& notes) {
  const bool classic = protocol == GroupProtocol::kClassic;
  const std::string name = classic ? "classic" : "consumer";
  // Another table may have shown the assignor.
  if (group.config["group.protocol"] != name || !assignor.empty())
    group.config = {{"group.protocol", name}};
  if (assignor.empty()) return;
  const std::vector<std::string> known =
      classic ? scenario::assignor_names() : std::vector<std::string>{"uniform", "range"};
  if (std::count(known.begin(), known.end(), assignor) > 0) {
    group.config[classic ? "partition.assignment.strategy" : "group.remote.assignor"] = assignor;
  } else {
    notes.add(Notes::Kind::kMapped, "assignors that are not simulated become the default one",
              assignor);
  }
}

scenario::ConfigMap config_map(const Properties& properties) {
  scenario::ConfigMap out;
  for (const auto& [name, value] : properties) out[name].text = value;
  return out;
}

}  // namespace logarium::importer
