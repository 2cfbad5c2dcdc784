#include "sim/scenario/check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/note.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/definition.hpp"
#include "sim/fuzz/names.hpp"
#include "sim/scenario/binding.hpp"
#include "sim/scenario/check_expect.hpp"
#include "sim/scenario/check_faults.hpp"
#include "sim/scenario/check_transactions.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/security.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/target.hpp"
#include "sim/scenario/zookeeper.hpp"

namespace logarium::scenario {
namespace {

void check_cluster(const Model& model, const Names& names, Findings& findings) {
  const Cluster& cluster = model.cluster;
  if (cluster.roles == RolesKind::kCombined && !cluster.has_zookeeper() &&
      cluster.controllers.greatest() > cluster.brokers.least()) {
    findings.add_at("cluster.roles",
                    "with combined roles, there cannot be more controllers than brokers");
  }
  for (std::size_t i = 0; i < cluster.per_broker.size(); ++i) {
    names.broker(cluster.per_broker[i].broker, fmt::format("cluster.per broker[{}].broker", i),
                 findings);
  }
  const std::string problem = check_configs(ConfigKind::kServer, cluster.config);
  if (!problem.empty()) findings.add_at("cluster.config", problem);
  for (std::size_t i = 0; i < cluster.per_broker.size() && problem.empty(); ++i) {
    const std::string own =
        check_configs(ConfigKind::kServer, broker_config(cluster, cluster.per_broker[i].broker));
    if (!own.empty()) findings.add_at(fmt::format("cluster.per broker[{}].config", i), own);
  }
}

void check_topics(const Model& model, const Names& names, Findings& findings) {
  std::set<std::string> seen;
  for (std::size_t i = 0; i < model.topics.size(); ++i) {
    const std::string path = fmt::format("topics[{}]", i);
    if (!seen.insert(model.topics[i].name).second) {
      findings.add_at(path + ".name",
                      fmt::format("topic \"{}\" is defined twice", model.topics[i].name));
    }
    check_topic(model.topics[i], path, names, findings);
  }
}

void check_producer(const Client& client, const std::string& at, const Names& names,
                    Findings& findings) {
  names.topic(client.topic, at + ".topic", findings);
  const bool fits = !client.keys || client.keys->shape == Number::Shape::kZipf ||
                    (client.keys->shape == Number::Shape::kUniform && client.keys->low == 0);
  if (!fits)
    findings.add_at(at + ".keys", "\"keys\" must be {\"zipf\": n} or {\"uniform\": [0, n]}");
  if (!client.has_keys() && client.tombstones.high > 0) {
    findings.add_at(at + ".tombstones", "a tombstone needs a key; add \"keys\"");
  }
  if (client.partition_weights.empty()) return;
  const auto refuse = [&](const char* why) { findings.add_at(at + ".partition weights", why); };
  if (client.keys) refuse("the weights choose the keys; remove them or \"keys\"");
  if (std::ranges::max(client.partition_weights) == 0) refuse("one weight must be above 0");
  if (ignores_keys(client)) refuse("the weights have no effect with partitioner.ignore.keys");
}

// Where a file has Client::config.
std::string config_path(const Client& client, const std::string& at) {
  const bool both = client.kind == ClientKind::kTransfers || client.kind == ClientKind::kCopier;
  return at + (both ? ".consumer config" : ".config");
}

// Keys whose meaning a config has, too, exclude that config.
void check_member_configs(const Client& client, const std::string& at, Findings& findings) {
  const auto clash = [&](bool given, std::string_view key, std::string_view config) {
    if (!given || !client.config.contains(std::string(config))) return;
    findings.add_at(fmt::format("{}.{}", config_path(client, at), config),
                    fmt::format("\"{}\" already sets this config; remove one of them", key));
  };
  clash(true, "group", "group.id");
  clash(!client.assignors.empty(), "assignor", "partition.assignment.strategy");
  Properties protocol;
  if (const auto at_protocol = client.config.find("group.protocol");
      at_protocol != client.config.end()) {
    protocol.emplace("group.protocol", at_protocol->second.text);
  }
  if (const auto parsed = parse_consumer_config(protocol);
      !client.assignors.empty() && parsed && parsed.value().has_newer_protocol()) {
    findings.add_at(at + ".assignor",
                    "with \"group.protocol\": \"consumer\" the coordinator assigns the partitions; "
                    "remove this key, or set the config group.remote.assignor");
  }
  clash(client.is_static, "static", "group.instance.id");
  clash(client.commit != CommitKind::kAutomatic || !client.commit_picks.empty(), "commit",
        "enable.auto.commit");
  clash(client.kind == ClientKind::kCopier, "guarantee", "enable.auto.commit");
  if (client.config.contains("group.instance.id") && client.count.greatest() > 1) {
    findings.add_at(config_path(client, at) + ".group.instance.id",
                    "each member needs its own id; use \"static\": true");
  }
}

void check_member(const Client& client, const std::string& at, const Names& names,
                  Findings& findings) {
  if (!client.assign.empty()) {
    findings.add_at(
        at + ".assign",
        "a group assigns the partitions of its members; use \"topics\", or remove \"group\"");
  } else if (client.topics.empty()) {
    findings.add_at(at, "the key \"topics\" is missing; it lists the group's subscription");
  }
  for (std::size_t i = 0; i < client.topics.size(); ++i) {
    const std::string here = fmt::format("{}.topics[{}]", at, i);
    names.topic(client.topics[i], here, findings);
    if (std::count(client.topics.begin(), client.topics.end(), client.topics[i]) > 1) {
      findings.add_at(here, "a topic is listed twice");
    }
  }
  check_member_configs(client, at, findings);
}

void check_consumer(const Client& client, const std::string& at, const Names& names,
                    Findings& findings) {
  if (!client.group.empty()) return check_member(client, at, names, findings);
  for (const std::string_view key : {"topics", "assignor", "static", "commit", "commit on revoke",
                                     "poll timeout", "processing"}) {
    const std::string here = fmt::format("{}.{}", at, key);
    if (!findings.known(here)) continue;
    findings.add_at(here, fmt::format("\"{}\" requires \"group\"{}", key,
                                      key == "topics" ? "; without one use \"assign\"" : ""));
  }
  if (client.assign.empty() && client.topics.empty()) {
    findings.add_at(at, "one of these keys is missing: assign, group");
  }
  for (std::size_t i = 0; i < client.assign.size(); ++i) {
    const std::string here = fmt::format("{}.assign[{}]", at, i);
    if (!names.has_topic(client.assign[i])) names.partition(client.assign[i], here, findings);
  }
}

void check_client(const Client& client, const std::string& path, const Names& names,
                  Findings& findings) {
  const bool produces = client.kind == ClientKind::kProducer;
  const std::string at = fmt::format("{}.{}", path, kind_name(client.kind));
  const ConfigKind kind = produces ? ConfigKind::kProducer : ConfigKind::kConsumer;
  if (const std::string problem = check_configs(kind, client.config); !problem.empty()) {
    // A conflict between two configs is reported at their object.
    std::string place = config_path(client, at);
    const auto alone = std::ranges::find_if(
        client.config, [&](const auto& one) { return check_configs(kind, {one}) == problem; });
    if (alone != client.config.end()) place += '.' + alone->first;
    findings.add_at(place, problem);
  }
  if (produces) {
    check_producer(client, at, names, findings);
  } else if (client.kind == ClientKind::kConsumer) {
    check_consumer(client, at, names, findings);
  } else if (client.kind == ClientKind::kCopier) {
    check_member_configs(client, at, findings);
  }
}

void check_clients(const Model& model, const Names& names, Findings& findings) {
  std::map<std::string, std::string> taken;
  for (std::size_t i = 0; i < model.clients.size(); ++i) {
    const Client& client = model.clients[i];
    const std::string path = fmt::format("clients[{}]", i);
    check_client(client, path, names, findings);
    if (client.start.least() >= model.duration.greatest()) {
      findings.add_at(fmt::format("{}.{}.start", path, kind_name(client.kind)),
                      fmt::format("the client would never start: the run ends at {}",
                                  unit_words(Unit::kDuration, model.duration.greatest())));
    }
    if (client.name == "broker" || client.name == "controller" || client.name == "admin" ||
        (client.name == "zookeeper" && model.cluster.has_zookeeper())) {
      findings.add_at(path, fmt::format("the name \"{}\" is reserved", client.name));
    }
    if (!client.name.empty() && !taken.emplace(client.name, path).second) {
      findings.add_at(
          path, fmt::format("the name \"{}\" is taken by {}", client.name, taken.at(client.name)));
    }
  }
}

// Fuzzers change and delete whatever has their prefix, and their requests match faults.
void check_fuzzers(const Model& model, Findings& findings) {
  const auto check_name = [&](const std::string& name, const std::string& at) {
    if (!name.starts_with(fuzz::kOwnPrefix) && name != kFuzzerName && name != "fuzzer-1") return;
    findings.add_at(at, fmt::format("the name \"{}\" is reserved for fuzzers", name));
  };
  for (std::size_t i = 0; i < model.topics.size(); ++i)
    check_name(model.topics[i].name, fmt::format("topics[{}].name", i));
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const Action& action = model.faults[i].action;
    const std::string at = fmt::format("faults[{}]", i);
    if (const auto* create = action.as<faults::CreateTopic>()) check_name(create->topic.name, at);
    const auto* some = action.as<faults::MessageSelection>();
    if (some != nullptr && action->from.empty() &&
        (some->count.greatest() > 0 || some->nth.greatest() > 1)) {
      findings.add_at(at, "requests of fuzzers would count towards this fault; add \"from\"");
    }
  }
  for (std::size_t i = 0; i < model.clients.size(); ++i) {
    const Client& client = model.clients[i];
    const std::string at = fmt::format("clients[{}]", i);
    for (const std::string& name : {client.name, client.user, client.group}) check_name(name, at);
    if (client.name == "fuzz") check_name("fuzz-1", at);
    for (const ConfigMap* config : {&client.config, &client.producer_config}) {
      for (const char* name : {"client.id", "transactional.id"}) {
        if (config->contains(name)) check_name(config->at(name).text, at);
      }
    }
  }
}

void check_links(const Model& model, const Names& names, Findings& findings) {
  for (std::size_t i = 0; i < model.network.links.size(); ++i) {
    const Link& link = model.network.links[i];
    const std::string path = fmt::format("network.links[{}]", i);
    names.targets(link.from, path + ".from", WhenKnown::kBeforeStart, findings);
    names.targets(link.to, path + ".to", WhenKnown::kBeforeStart, findings);
  }
}

void check_strictly(const Model& model, Findings& findings) {
  for (std::size_t i = 0; model.strict && i < model.faults.size(); ++i) {
    const Fault& fault = model.faults[i];
    const std::optional<CutShort> cut = fault.optional ? std::nullopt : cut_short(model, fault);
    if (!cut) continue;
    findings.add_at(
        fmt::format("faults[{}].for", i),
        fmt::format("chaos ends {} into this fault; give it {}, or add \"optional\": true",
                    to_string(cut->left), cut->advice));
  }
}

void check_phases(const Model& model, Findings& findings) {
  int last = -1;
  for (std::size_t i = 0; i < model.phases.size(); ++i) {
    const int kind = static_cast<int>(model.phases[i].kind);
    if (kind <= last) {
      findings.add_at(fmt::format("phases[{}]", i),
                      "each phase may occur once, in the order chaos, heal, quiesce");
    }
    last = kind;
  }
  const Course course = course_of(model);
  const std::int64_t sum = course.chaos.greatest() + course.quiesce_within.greatest();
  if (sum > model.duration.least()) {
    findings.add_at(
        model.phases.empty() ? "duration" : "phases",
        fmt::format("the phases take {0}, but duration is {1}; \"duration\" must be {0} or more",
                    unit_words(Unit::kDuration, sum),
                    unit_words(Unit::kDuration, model.duration.least())));
  }
}

// A proof is a failure that goes away when the rules are on again.
void check_proof(const Model& model, Findings& findings) {
  if (model.proves.empty()) return;
  if (model.expect.verdict != "fail: " + model.proves) {
    findings.add_at(
        "proves",
        fmt::format("a scenario that proves {0} needs \"verdict\": \"fail: {0}\" in \"expect\"",
                    model.proves));
  } else if (rules_switched_off(model).empty()) {
    findings.add_at("proves",
                    "a scenario that proves a property must switch off a rule in \"rules\"");
  }
}

void check_read_back(const Model& model, Findings& findings) {
  if (model.expect.read_back == ReadBack::kAny) return;
  const std::int64_t end = course_of(model).chaos.greatest();
  const bool any = std::any_of(model.clients.begin(), model.clients.end(), [&](const Client& c) {
    return c.kind == ClientKind::kConsumer && c.start.least() >= end;
  });
  if (any) return;
  // To be typed, so in whole milliseconds.
  const std::int64_t start = Duration{end + milliseconds(1).ns - 1}.whole_ms();
  findings.add_at(
      "expect.read back",
      fmt::format("this needs a consumer that starts after chaos; add one with \"start\": \"{}\"",
                  unit_text(Unit::kDuration, milliseconds(start).ns)));
}

void check_counts(const Expect& expect, Findings& findings) {
  for (const auto& [key, limits] :
       {std::pair{"at least", &expect.at_least}, {"at most", &expect.at_most}}) {
    for (const auto& [name, limit] : *limits) {
      if (!parse_count_name(name).value().count->has(Count::kOfSites)) continue;
      findings.add_at(
          fmt::format("expect.{}.{}", key, name),
          "this count belongs to the top-level \"expect\" of a scenario with \"sites\"");
    }
  }
}

void check_happened(const Model& model, const Names& names, Findings& findings) {
  for (std::size_t i = 0; i < model.expect.happened.size(); ++i) {
    const std::string& what = model.expect.happened[i];
    if (names.has_label(what)) continue;
    std::vector<std::string> known = names.labels();
    bool found = false;
    for (std::size_t n = 0; n < note_kinds(); ++n) {
      found = found || note_name(n) == what;
      known.emplace_back(note_name(n));
    }
    if (found) continue;
    const std::string near = nearest_name(what, known);
    findings.add_at(fmt::format("expect.happened[{}]", i),
                    fmt::format("\"{}\" is neither a note nor the label of a fault{}", what,
                                near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near)));
  }
}

}  // namespace

Course course_of(const Model& model) {
  Course course;
  const std::int64_t all = model.duration.least();
  const std::int64_t rest = std::min(seconds(20).ns, all / 3);
  course.chaos = Number::constant(all - rest);
  course.quiesce_within = Number::constant(rest);
  bool chaos_given = false;
  for (const Phase& phase : model.phases) {
    if (phase.kind == PhaseKind::kChaos) {
      course.chaos = phase.lasts;
      chaos_given = true;
    } else if (phase.kind == PhaseKind::kHeal) {
      course.heal = phase.heal;
    } else {
      course.quiesce_within = phase.within;
      if (!chaos_given) {
        course.chaos = Number::constant(std::max<std::int64_t>(0, all - phase.within.greatest()));
      }
    }
  }
  return course;
}

Number derived_duration(const Model& model) {
  if (std::ranges::count(model.phases, PhaseKind::kChaos, &Phase::kind) == 0) return model.duration;
  const Course course = course_of(model);
  return Number::constant(std::clamp(course.chaos.greatest() + course.quiesce_within.greatest(),
                                     model.duration.least(), seconds(86'400).ns));
}

std::optional<CutShort> cut_short(const Model& model, const Fault& fault) {
  if (!fault.at || !fault.lasts) return std::nullopt;
  const std::int64_t end = course_of(model).chaos.least();
  const std::int64_t wanted = fault.at->greatest() + fault.lasts->greatest();
  if (wanted <= end || fault.at->greatest() >= end) return std::nullopt;
  const auto has = [&model](PhaseKind kind) {
    return std::ranges::count(model.phases, kind, &Phase::kind) > 0;
  };
  // By default convergence gets a third of the duration, up to 20 s.
  const std::int64_t rest = has(PhaseKind::kQuiesce) ? course_of(model).quiesce_within.greatest()
                                                     : std::min(seconds(20).ns, wanted / 2);
  std::string needed =
      has(PhaseKind::kChaos) ? "a chaos phase of " + to_string(Duration{wanted}) : "";
  if (wanted + rest > model.duration.least())
    needed += (needed.empty() ? "a duration of " : " and a duration of ") +
              to_string(Duration{wanted + rest});
  return CutShort{Duration{end - fault.at->greatest()}, Duration{wanted + rest}, needed};
}

void check_expect(const Model& model, Naming naming, Findings& findings) {
  check_counts(model.expect, findings);
  check_read_back(model, findings);
  check_happened(model, Names(model), findings);
  check_outputs(model, findings);
  if (naming == Naming::kOpen) return;
  check_expected_names(model, findings);
}

void check(const Model& model, Naming naming, Findings& findings) {
  const Names names(model);
  check_cluster(model, names, findings);
  check_security(model, findings);
  check_zookeeper(model, findings);
  check_topics(model, names, findings);
  check_clients(model, names, findings);
  if (model.fuzzers > 0) check_fuzzers(model, findings);
  check_transactions(model, names, findings);
  check_links(model, names, findings);
  check_faults(model, Names(model, naming), findings);
  check_phases(model, findings);
  check_strictly(model, findings);
  check_expect(model, naming, findings);
  check_proof(model, findings);
  if (std::string why = sample_problem(model); !why.empty())
    findings.add_at("sample", std::move(why));
}

}  // namespace logarium::scenario
