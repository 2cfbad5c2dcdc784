#include "sim/scenario/notices.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>

#include "engine/base/printable.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/value_text.hpp"
#include "engine/group/coordinator.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/config_notices.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/faults/clock.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/internal_topics.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/roles.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/sample_resolution.hpp"
#include "sim/scenario/selections.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/sites/file.hpp"
#include "sim/scenario/zookeeper.hpp"

namespace logarium::scenario {
namespace {

// An entry replaces all three values of its links.
void add_replaced_links(const Network& network, const Roster* roster,
                        std::vector<std::string>& out) {
  const Link unset;
  const auto overlap = [roster](const std::vector<std::string>& a,
                                const std::vector<std::string>& b) {
    if (a == b || roster == nullptr) return a == b;
    const auto nodes = static_nodes(a, *roster);
    return std::ranges::find_first_of(nodes, static_nodes(b, *roster)) != nodes.end();
  };
  for (std::size_t i = 0; i < network.links.size(); ++i) {
    const Link& link = network.links[i];
    const auto check = [&](const char* key, Number Link::*own, const Number& general) {
      const auto sets_it = [&](const Link& other) {
        return &other < &link && other.*own != unset.*own && overlap(other.from, link.from) &&
               overlap(other.to, link.to);
      };
      if (link.*own != unset.*own ||
          (general == unset.*own && std::ranges::none_of(network.links, sets_it)))
        return;
      out.push_back(
          fmt::format("network.links[{}] has the default {}, not that of the network or an earlier "
                      "entry; repeat it there",
                      i, key));
    };
    check("latency", &Link::latency, network.latency);
    check("loss", &Link::loss, network.loss);
    check("bandwidth", &Link::bandwidth, network.bandwidth);
  }
}

void add_unapplied_configs(const Cluster& cluster, std::vector<std::string>& out) {
  for (const char* name : {"socket.request.max.bytes", "connections.max.idle.ms"}) {
    if (cluster.config.contains(name))
      out.push_back(fmt::format("simulated servers do not apply {} to simulated clients", name));
  }
  if (cluster.config.contains("broker.rack") && !cluster.racks.empty())
    out.emplace_back(R"(broker.rack has no effect: "racks" gives each broker its rack)");
  for (const char* name : {"queued.max.requests", "log.dir.failure.timeout.ms",
                           "log.flush.start.offset.checkpoint.interval.ms"}) {
    if (cluster.config.contains(name)) out.push_back(fmt::format("{} has no effect", name));
  }
}

// Empty if it is drawn.
std::string group_protocol_of(const Client& client) {
  const auto given = client.config.find("group.protocol");
  return given == client.config.end() ? "classic" : given->second.text;
}

// Each group protocol has its own broker configs.
void add_other_protocol(const Model& model, std::vector<std::string>& out) {
  std::set<std::string> protocols;
  for (const Client& client : model.clients) {
    if (!client.group.empty()) protocols.insert(group_protocol_of(client));
  }
  if (protocols.size() != 1 || protocols.contains("") || model.fuzzers > 0) return;
  constexpr std::string_view kClassic[] = {"group.initial.rebalance.delay.ms", "group.max.size",
                                           "group.min.session.timeout.ms",
                                           "group.max.session.timeout.ms"};
  std::vector<std::string> unused;
  for (const auto& [name, value] : model.cluster.config) {
    if (protocols.contains("classic") ? name.starts_with("group.consumer.")
                                      : std::ranges::count(kClassic, name) > 0)
      unused.push_back(name);
  }
  if (unused.empty()) return;
  out.push_back(
      printable(fmt::format("broker configs without effect on members with group.protocol={}: {}",
                            *protocols.begin(), fmt::join(unused, ", "))));
}

void add_cuts(const Model& model, std::vector<std::string>& out) {
  for (const Fault& fault : model.faults) {
    const Action& action = fault.action;
    if (action.as<faults::Cut>() == nullptr || action->from.empty() || action->from != action->to) {
      continue;
    }
    out.push_back(action_text(action) +
                  ": partitions these nodes from each other; omit \"to\" to isolate them from all "
                  "other nodes");
  }
}

void add_late_faults(const Model& model, std::vector<std::string>& out) {
  for (const Fault& fault : model.faults) {
    if (is_too_rare(model, fault))
      out.push_back(action_text(fault.action) +
                    " never fires: chaos ends before its first interval");
    if (is_too_frequent(model, fault))
      out.push_back(fmt::format("{} stops before chaos ends: a fault is repeated at most {} times",
                                action_text(fault.action), kRepetitionsMax));
  }
}

void add_empty_selections(const Model& model, std::vector<std::string>& out) {
  for (const Fault& fault : model.faults) {
    const std::string why = never_matches(model, fault.action);
    if (why.empty()) continue;
    out.push_back(fmt::format("{} can never match: {}", action_text(fault.action), why));
  }
}

// Its topics are made with what the scenario says of each.
void add_defaults_of_topics(const Model& model, std::vector<std::string>& out) {
  const ConfigMap& config = model.cluster.config;
  for (const auto& [name, topic, key] : kLayoutConfigs) {
    const auto listed = std::ranges::find(model.topics, topic, &Topic::name);
    if (listed == model.topics.end() || listed->implied) continue;
    const std::int64_t own = key == "partitions"          ? listed->partitions.least()
                             : listed->assignment.empty() ? listed->replication_factor.least()
                                                          : std::ssize(listed->assignment.front());
    const auto given = config.find(std::string(name));
    if (given == config.end() || given->second.text == std::to_string(own)) continue;
    out.push_back(fmt::format(R"({} has no effect: "topics" lists {}, whose "{}" is {})", name,
                              topic, key, own));
  }
  for (const auto& [name, topic, key] : kInternalTopicConfigs) {
    const auto listed = std::ranges::find(model.topics, topic, &Topic::name);
    if (listed == model.topics.end() || listed->implied) continue;
    const auto given = constant_config(std::string(name), {&config});
    if (const auto own = constant_config(std::string(key), {&listed->config});
        given && own && given != own)
      out.push_back(fmt::format(R"({} has no effect: "topics" lists {}, whose "{}" is {})", name,
                                topic, key, *own));
  }
  const auto creates = config.find("auto.create.topics.enable");
  const bool on_demand = creates != config.end() && creates->second.text != "false";
  // A scenario without clients is for a lab, whose real clients may create topics.
  if (on_demand || model.clients.empty() || model.fuzzers > 0 || brokers_make_topics(model)) return;
  for (const auto& [name, key] : {std::pair{"default.replication.factor", "replication.factor"},
                                  {"num.partitions", "partitions"}}) {
    if (config.contains(name))
      out.push_back(fmt::format(R"({} has no effect: each topic sets its own "{}")", name, key));
  }
}

// The fault has the defaults of "topics", not those of the brokers.
void add_defaults_of_created_topics(const Model& model, std::vector<std::string>& out) {
  const auto add = [&](const Topic& topic, const char* name, const char* key, const Number& own,
                       const Number& usual) {
    const auto given = model.cluster.config.find(name);
    const std::string value = std::to_string(usual.value());
    if (given == model.cluster.config.end() || own != usual || given->second.text == value) return;
    out.push_back(fmt::format(R"({} has no effect on "create topic": {} has "{}": {})", name,
                              topic.name, key, value));
  };
  const Topic usual;
  for (const Fault& fault : model.faults) {
    const auto* create = fault.action.as<faults::CreateTopic>();
    if (create == nullptr || !create->topic.assignment.empty()) continue;
    const Topic& topic = create->topic;
    add(topic, "default.replication.factor", "replication.factor", topic.replication_factor,
        usual.replication_factor);
    add(topic, "num.partitions", "partitions", topic.partitions, usual.partitions);
  }
}

void add_slowed_members(const Model& model, std::vector<std::string>& out) {
  const auto processes = [](const Client& one) { return one.processing != Processing{}; };
  const auto names_clients = [](const std::string& target) {
    return target.find("client") != std::string::npos || target.find("member") != std::string::npos;
  };
  const auto slows_clients = [&](const Fault& fault) {
    return fault.action.as<faults::SlowNode>() != nullptr &&
           std::ranges::any_of(fault.action->target, names_clients);
  };
  if (std::ranges::any_of(model.clients, processes) &&
      std::ranges::any_of(model.faults, slows_clients)) {
    out.emplace_back(
        R"("slow node" slows a client's library, and has no effect on its "processing")");
  }
}

void add_clock_jumps(const Model& model, std::vector<std::string>& out) {
  constexpr Duration kNotable = seconds(10);
  const auto is_far = [&](const auto* jump) {
    return jump != nullptr && std::max(jump->by.greatest(), -jump->by.least()) >= kNotable.ns;
  };
  if (std::ranges::any_of(model.faults, [&](const Fault& fault) {
        return is_far(fault.action.as<faults::ClockStep>()) ||
               is_far(fault.action.as<faults::ClockOffset>());
      })) {
    out.emplace_back(
        "in Kafka a jump of the wall clock also moves replica.lag.time.max.ms and the Java "
        "client's timeouts; here they follow the monotonic clock");
  }
}

void add_compressed_values(const Model& model, std::vector<std::string>& out) {
  for (const Client& client : model.clients) {
    const bool produces = client.kind == ClientKind::kProducer;
    if ((!produces && client.kind != ClientKind::kTransfers) ||
        client.part == ClientPart::kMirror || client.random_bytes || !is_compressed(model, client))
      continue;
    out.push_back(printable(fmt::format(
        "compression shrinks the values that are written to {} to almost nothing{}", client.topic,
        produces ? R"(; set "random bytes" of its producers to the share that remains of your data)"
                 : "")));
  }
}

void add_other_mode(const Cluster& cluster, std::vector<std::string>& out) {
  ConfigMap all = cluster.config;
  for (const BrokerOverride& one : cluster.per_broker)
    all.insert(one.config.begin(), one.config.end());
  for (const auto& [name, value] : all) {
    const std::string why = other_modes_config(cluster, name);
    if (!why.empty()) out.push_back(fmt::format("{} {}", printable(name), why));
  }
  const Cluster usual;
  if (!cluster.has_zookeeper() &&
      (cluster.zookeepers != usual.zookeepers || cluster.tick_time != usual.tick_time))
    out.emplace_back(
        R"("zookeepers" and "tick time" have no effect without "metadata": "zookeeper")");
}

void add_quotas_of_nobody(const Model& model, std::vector<std::string>& out) {
  for (const Fault& fault : model.faults) {
    const auto* quota = fault.action.as<faults::SetQuota>();
    if (quota == nullptr) continue;
    const std::string& id = quota->client_id;
    const auto may_have_it = [&id](const Client& client) {
      const auto writer = client.producer_config.find("client.id");
      if (writer != client.producer_config.end() &&
          (writer->second.text == id || !writer->second.pick.empty()))
        return true;
      const auto own = client.config.find("client.id");
      return own == client.config.end() ? id.starts_with(client_name(client) + '-')
                                        : own->second.text == id || !own->second.pick.empty();
    };
    if (id.empty() || id == "<default>" || model.clients.empty()) continue;
    if (std::any_of(model.clients.begin(), model.clients.end(), may_have_it)) continue;
    const Client& first = model.clients.front();
    const auto own = first.config.find("client.id");
    const bool named = own != first.config.end();
    out.push_back(fmt::format("no client has the quota's client.id \"{}\"; client ids look like {}",
                              printable(id),
                              named ? printable(own->second.text) : client_name(first) + "-1"));
  }
}

void add_uncounted(const Model& model, std::vector<std::string>& out) {
  for (const Client& client : model.clients) {
    if (client.kind != ClientKind::kCopier) continue;
    const std::string why = uncounted_outputs(model, client);
    if (!why.empty()) out.push_back(why);
  }
}

void add_capped_backoffs(const Model& model, std::vector<std::string>& out) {
  for (const Client& client : model.clients) {
    for (const ConfigMap* config : {&client.config, &client.producer_config}) {
      Properties pauses;
      for (const auto& [name, value] : *config) {
        const bool pause = name.find(".backoff.") != std::string::npos ||
                           name.starts_with("socket.connection.setup.");
        if (pause) pauses[name] = value.text;
      }
      // A value that is still to be drawn does not parse; the run reports it.
      const Result<AdminConfig> parsed = parse_admin_config(pauses);
      if (!parsed) continue;
      for (const std::string& warning : parsed.value().client.warnings()) {
        out.push_back(fmt::format("{}: {}", printable(client_name(client)), warning));
      }
    }
  }
}

void add_unread_by_own_assignment(const Model& model, std::vector<std::string>& out) {
  for (const Client& client : model.clients) {
    const std::string name = printable(client_name(client));
    for (const std::string& topic : client.assign) {
      if (!misses_added_partitions(model, client, topic)) continue;
      out.push_back(
          client.part == ClientPart::kMirror
              ? fmt::format("{} finds the partitions added to {} only every "
                            "refresh.topics.interval.seconds, or when it restarts",
                            name, topic)
              : fmt::format(
                    "{} has its own assignment, so it does not read the partitions added to {}",
                    name, topic));
    }
    if (!client.assign.empty() && client.config.contains("group.id")) {
      out.push_back(name +
                    " has its own assignment and keeps its own offsets; it commits none "
                    "for its group.id");
    }
    const auto reset = client.config.find("auto.offset.reset");
    if (client.assign.empty() || client.from != ReadFrom::kEarliest ||
        client.part == ClientPart::kMirror || reset == client.config.end() ||
        reset->second.text != "latest")
      continue;
    out.push_back(name +
                  " starts \"from\": \"earliest\"; auto.offset.reset=latest applies only when its "
                  "offset is out of range");
  }
}

void add_limits_on_members(const Model& model, std::vector<std::string>& out) {
  for (const auto& limit : model.expect.at_most) {
    const Result<CountName> name = parse_count_name(limit.first);
    if (!name || !name.value().count->has(Count::kOfConsumers)) continue;
    const std::string_view count = name.value().count->name;
    if (count == "consumed" || count == "seconds without offset commits") continue;
    const std::string& meant = name.value().client;
    for (const Client& client : model.clients) {
      const bool all = client_name(client) == meant;
      if (client.group.empty() ||
          !(all || client_name(client) == meant.substr(0, meant.rfind('-'))))
        continue;
      if (std::ranges::count(model.clients, client.group, &Client::group) > 1 ||
          (!all && client.count.greatest() > 1)) {
        out.push_back(printable(
            fmt::format("\"{}\" counts for all members of group {}", limit.first, client.group)));
      }
    }
  }
}

void add_late_starts(const Model& model, std::vector<std::string>& out) {
  if (std::ranges::count(model.phases, PhaseKind::kQuiesce, &Phase::kind) == 0) return;
  const Course course = course_of(model);
  for (const Client& client : model.clients) {
    if (client.start.least() < course.chaos.greatest() + course.quiesce_within.greatest()) continue;
    out.push_back(printable(client_name(client)) +
                  " starts at the heal, because its \"start\" is beyond the phase \"quiesce\"");
  }
}

void add_small_buffers(const Model& model, std::vector<std::string>& out) {
  for (const Client& client : model.clients) {
    if (client.kind == ClientKind::kConsumer) continue;
    Properties sizes;
    for (const auto& [name, value] :
         client.kind == ClientKind::kProducer ? client.config : client.producer_config) {
      if (name == "buffer.memory" || name == "batch.size") sizes[name] = value.text;
    }
    const Result<ProducerConfig> parsed = parse_producer_config(sizes);
    if (!parsed || parsed.value().batch_size <= parsed.value().buffer_memory) continue;
    out.push_back(fmt::format("{}: every send fails, since batch.size={} exceeds buffer.memory={}",
                              printable(client_name(client)), parsed.value().batch_size,
                              parsed.value().buffer_memory));
  }
}

// With those that need a value of another property which the client does not have.
std::set<std::string> unused_properties(const Model& model) {
  std::set<std::string> out(model.unused_client_configs.begin(), model.unused_client_configs.end());
  const auto needs = [&out](const ConfigMap& config, const char* name, const char* other,
                            std::string_view value) {
    const auto given = config.find(other);
    const bool may_have = given != config.end() &&
                          (given->second.text.empty() || lower_case(given->second.text) == value);
    if (config.contains(name) && !may_have) out.insert(name);
  };
  for (const Client& client : model.clients) {
    needs(client.config, "group.remote.assignor", "group.protocol", "consumer");
    if (client.commit != CommitKind::kAutomatic || client.kind == ClientKind::kCopier)
      needs(client.config, "auto.commit.interval.ms", "enable.auto.commit", "true");
  }
  return out;
}

void add_shared_outputs(const Model& model, std::vector<std::string>& out) {
  std::map<std::pair<std::vector<std::string>, std::string>, std::string> groups;
  for (const Client& client : model.clients) {
    if (client.kind != ClientKind::kCopier) continue;
    const std::string& first =
        groups.try_emplace({client.topics, client.topic}, client.group).first->second;
    if (first == client.group) continue;
    out.push_back(
        printable(fmt::format("groups {} and {} copy the same inputs to {}, and inputs doubled "
                              "counts within each group; expect.outputs counts across them",
                              first, client.group, client.topic)));
  }
}

void add_unread_changes(const Model& model, std::vector<std::string>& out) {
  for (const Fault& fault : model.faults) {
    const auto* of_broker = fault.action.as<faults::ChangeBrokerConfig>();
    if (of_broker != nullptr && !of_broker->target.empty() &&
        of_broker->config.contains("unclean.leader.election.enable"))
      out.emplace_back(
          "elections do not use one broker's unclean.leader.election.enable; leave out \"target\"");
    const auto* change = fault.action.as<faults::ChangeGroupConfig>();
    if (change == nullptr || !change->is_classic(model)) continue;
    out.push_back(printable(
        fmt::format("the configs of group {} have no effect on members with group.protocol=classic",
                    change->group)));
  }
}

}  // namespace

std::vector<std::string> notices(const Model& model, const Roster* roster) {
  if (model.sites) return notices(*model.sites);
  std::vector<std::string> out = model.partial_settings;
  if (model.sample > 1) out.push_back(sample_notice(model));
  if (model.cluster.ids_from_assignments) {
    out.push_back("the brokers are those that the assignments name: " +
                  ids_text(model.cluster.broker_ids));
  }
  if (const std::set<std::string> unused = unused_properties(model); !unused.empty()) {
    out.push_back(printable(fmt::format("client properties without effect in a simulation: {}",
                                        fmt::join(unused, ", "))));
  }
  add_other_mode(model.cluster, out);
  add_defaults_of_topics(model, out);
  add_defaults_of_created_topics(model, out);
  add_slowed_members(model, out);
  add_clock_jumps(model, out);
  add_compressed_values(model, out);
  add_config_notices(model, out);
  add_unread_changes(model, out);

  add_shared_outputs(model, out);
  add_cuts(model, out);
  add_late_faults(model, out);
  add_empty_selections(model, out);
  add_uncounted(model, out);
  for (const Client& client : model.clients) {
    if (std::string why = rehashed_weights(model, client); !why.empty()) out.push_back(why);
  }
  add_quotas_of_nobody(model, out);
  add_capped_backoffs(model, out);
  add_unread_by_own_assignment(model, out);
  add_limits_on_members(model, out);
  add_late_starts(model, out);
  add_small_buffers(model, out);
  add_replaced_links(model.network, roster, out);
  add_other_protocol(model, out);
  add_unapplied_configs(model.cluster, out);
  // A plan has a repeated fault many times.
  std::set<std::string> seen;
  std::erase_if(out, [&seen](const std::string& one) { return !seen.insert(one).second; });
  return out;
}

}  // namespace logarium::scenario
