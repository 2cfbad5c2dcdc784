#include "sim/scenario/sites/layout.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "engine/protocol/topic_pattern.hpp"
#include "sim/scenario/binding.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/internal_topics.hpp"

namespace logarium::scenario {
namespace {

using Models = std::vector<Model>;

bool any_matches(const std::vector<std::string>& entries, const std::string& name) {
  return std::ranges::any_of(expressions_in(entries), [&name](const std::string& expression) {
    return protocol::TopicPattern::parse(expression).value().matches(name);
  });
}

const Topic* declared(const Model& model, const std::string& topic) {
  const auto found = std::ranges::find(model.topics, topic, &Topic::name);
  return found == model.topics.end() ? nullptr : &*found;
}

Topic copy_for(const Model& site, Topic topic, const Number& replicas) {
  if (!topic.assignment.empty()) topic.partitions = Number::constant(std::ssize(topic.assignment));
  topic.assignment.clear();
  topic.replication_factor =
      Number::constant(std::min(replicas.greatest(), site.cluster.brokers.least()));
  return topic;
}

// Whether its name says that the topic came from that site: "west.east.orders" from both.
bool came_from(const std::string& topic, const std::string& site) {
  return topic.starts_with(site + '.') || topic.find('.' + site + '.') != std::string::npos;
}

// Every site that the client can reach by some sequence of failovers.
std::set<std::size_t> reach_of(const Sites& sites, std::size_t home, const Client& client) {
  std::set<std::size_t> reached = {home};
  for (std::size_t round = 0; round < sites.sites.size() && can_travel(client); ++round) {
    for (const SiteFault& fault : sites.faults) {
      if (moves(fault, client) && reached.contains(sites.index_of(fault.from)))
        reached.insert(sites.index_of(fault.to));
    }
  }
  reached.erase(home);
  return reached;
}

// A producer writes to a topic of the same name wherever it is.
void add_topics_of_standbys(const Sites& sites, Models& models) {
  for (std::size_t home = 0; home < models.size(); ++home) {
    for (const Client& client : models[home].clients) {
      const Topic* topic = declared(models[home], client.topic);
      if (client.kind != ClientKind::kProducer || topic == nullptr) continue;
      const Number replicas = topic->assignment.empty()
                                  ? topic->replication_factor
                                  : Number::constant(fewest_replicas(topic->assignment));
      for (const std::size_t site : reach_of(sites, home, client)) {
        if (declared(models[site], client.topic) == nullptr)
          models[site].topics.push_back(copy_for(models[site], *topic, replicas));
      }
    }
  }
}

// A topic at a site, and the sites that its records have passed under the same name.
struct Spot {
  std::size_t site = 0;
  std::string topic;
  std::set<std::size_t> passed = {};
};

std::vector<Spot> own_topics(const Models& models) {
  std::vector<Spot> out;
  for (std::size_t site = 0; site < models.size(); ++site) {
    for (const Topic& topic : models[site].topics) out.push_back({site, topic.name});
    for (const Fault& fault : models[site].faults) {
      if (const auto* create = fault.action.as<faults::CreateTopic>())
        out.push_back({site, create->topic.name});
    }
  }
  return out;
}

void add_flow(const Mirror& mirror, const Flow& flow, Layout& layout, Models& models) {
  const auto same = [&flow](const Flow& one) {
    return one.mirror == flow.mirror && one.from == flow.from;
  };
  if (std::ranges::any_of(layout.flows, same)) return;
  layout.flows.push_back(flow);
  const Topic* source = declared(models[flow.source], flow.from);
  if (source == nullptr || declared(models[flow.target], flow.to) != nullptr) return;
  Topic remote = copy_for(models[flow.target], *source, mirror.config.replication_factor);
  remote.name = flow.to;
  std::erase_if(remote.config, [](const auto& one) { return !is_copied_config(one.first); });
  models[flow.target].topics.push_back(std::move(remote));
}

void add_flows(const Sites& sites, Layout& layout, Models& models) {
  std::vector<Spot> spots = own_topics(models);
  for (std::size_t next = 0; next < spots.size(); ++next) {
    for (std::size_t i = 0; i < sites.mirrors.size(); ++i) {
      const Mirror& mirror = sites.mirrors[i];
      Spot spot = spots[next];
      if (sites.index_of(mirror.from) != spot.site || !copies(mirror, spot.topic)) continue;
      const Flow flow{i, spot.site, sites.index_of(mirror.to), spot.topic,
                      remote_topic(mirror, spot.topic)};
      spot.passed.insert(flow.source);
      if (spot.passed.contains(flow.target)) {
        layout.circle = i;
        return;
      }
      add_flow(mirror, flow, layout, models);
      spots.push_back({flow.target, flow.to, spot.passed});
    }
  }
}

// What a consumer reads at a site: its topics' originals, what producers write anywhere under the
// names of those, and all copies of these.
std::set<std::string> subscription_at(const Layout& layout, const Models& models, std::size_t home,
                                      std::size_t site, const Client& client) {
  std::set<std::pair<std::size_t, std::string>> family;
  for (std::string topic : client.topics) {
    std::size_t origin = home;
    for (auto flow = layout.flows.rbegin(); flow != layout.flows.rend(); ++flow) {
      if (flow->target != origin || flow->to != topic) continue;
      origin = flow->source;
      topic = flow->from;
    }
    // Of a remote topic, only the copies of that one original count.
    for (std::size_t at = 0; at < models.size(); ++at) {
      const bool same_name = std::ranges::count(client.topics, topic) > 0;
      if ((at == origin || same_name) && declared(models[at], topic) != nullptr)
        family.emplace(at, topic);
    }
  }
  for (const Flow& flow : layout.flows) {
    if (family.contains({flow.source, flow.from})) family.emplace(flow.target, flow.to);
  }
  std::set<std::string> out;
  for (const auto& [at, topic] : family) {
    if (at == site) out.insert(topic);
  }
  return out;
}

void set_unless_there(ConfigMap& config, const std::string& name, const std::string& value) {
  config.try_emplace(name, ConfigValue{value, {}, {}});
}

void add_housekeeping_topic(Model& site, std::string name) {
  if (declared(site, name) != nullptr) return;
  Topic topic;
  topic.name = std::move(name);
  set_unless_there(topic.config, "cleanup.policy", "compact");
  site.topics.push_back(copy_for(site, topic, topic.replication_factor));
}

void add_mirror(const Sites& sites, std::size_t index, Layout& layout, Models& models) {
  const Mirror& mirror = sites.mirrors[index];
  Model& source = models[sites.index_of(mirror.from)];
  Model& target = models[sites.index_of(mirror.to)];
  Client reader;
  reader.kind = ClientKind::kConsumer;
  reader.part = ClientPart::kMirror;
  reader.name = mirror.title() + "-reader";
  reader.config = mirror.consumer_config;
  set_unless_there(reader.config, "auto.offset.reset", "earliest");
  for (Flow& flow : layout.flows) {
    if (flow.mirror != index) continue;
    reader.assign.push_back(flow.from);
    flow.writer = target.clients.size();
    Client& writer = target.clients.emplace_back();
    writer.part = ClientPart::kMirror;
    writer.name = mirror.title() + "-writer";
    writer.topic = flow.to;
    writer.config = writer_config(mirror, flow.to);
  }
  layout.readers[index] = source.clients.size();
  source.clients.push_back(std::move(reader));
  const bool at_source = mirror.config.syncs_location == MirrorConfig::Location::kSource;
  add_housekeeping_topic(at_source ? source : target, offset_syncs_topic(mirror));
  add_housekeeping_topic(target, source_offsets_topic(mirror));
  add_housekeeping_topic(target, checkpoints_topic(mirror));
  add_housekeeping_topic(target, std::string(kHeartbeatsTopic));
  if (mirror.config.is_exactly_once()) add_transaction_topic(target);
  if (mirror.config.sync_group_offsets) add_offsets_topic(target);
}

std::vector<SiteFault> single_faults(const std::vector<SiteFault>& faults, Duration chaos,
                                     const Random& random) {
  std::vector<SiteFault> out;
  std::set<std::string> left_out;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const SiteFault& fault = faults[i];
    Random stream = random.derive("fault", i);
    if (!stream.chance_ppm(fault.chance.draw(stream)) || left_out.contains(fault.after)) {
      if (!fault.label.empty()) left_out.insert(fault.label);
      continue;
    }
    std::int64_t at = fault.every ? fault.every->draw(stream) : 0;
    for (std::uint64_t n = 0; fault.every ? at < chaos.ns : n == 0; ++n) {
      SiteFault& one = out.emplace_back(fault);
      resolve(bound(one), random.derive("fault", i).derive("occurrence", n));
      if (!fault.every) continue;
      one.at = Number::constant(at);
      at += fault.every->draw(stream);
    }
  }
  return out;
}

}  // namespace

std::string source_offsets_topic(const Mirror& mirror) {
  return "mm2-offsets." + mirror.from + ".internal";
}

std::string offset_syncs_topic(const Mirror& mirror) {
  const bool at_source = mirror.config.syncs_location == MirrorConfig::Location::kSource;
  return "mm2-offset-syncs." + (at_source ? mirror.to : mirror.from) + ".internal";
}

std::string checkpoints_topic(const Mirror& mirror) {
  return mirror.from + ".checkpoints.internal";
}

bool is_housekeeping(const std::string& topic) {
  return topic.starts_with("__") || topic.ends_with(".internal") || topic == kHeartbeatsTopic ||
         topic.ends_with(".heartbeats");
}

bool copies(const Mirror& mirror, const std::string& topic) {
  return (mirror.topics.empty() || any_matches(mirror.topics, topic)) &&
         !any_matches(mirror.exclude, topic) && !is_housekeeping(topic) &&
         (!mirror.exclude.empty() || !topic.ends_with(".replica")) &&
         (mirror.config.keeps_names() || !came_from(topic, mirror.to));
}

std::string remote_topic(const Mirror& mirror, const std::string& topic) {
  return mirror.config.keeps_names() ? topic : mirror.from + '.' + topic;
}

world::LinkOptions link_of(const Sites& sites, const Mirror& mirror) {
  SiteLink link;
  for (const SiteLink& one : sites.links) {
    if (std::ranges::count(one.between, mirror.from) > 0 &&
        std::ranges::count(one.between, mirror.to) > 0)
      link = one;
  }
  return {to_delay(link.latency), link.bandwidth.value(), link.loss.value()};
}

bool is_copied_config(const std::string& name) {
  return !name.ends_with(".throttled.replicas") && name != "message.timestamp.type" &&
         name != "unclean.leader.election.enable" && name != "min.insync.replicas";
}

std::vector<std::string> expressions_in(const std::vector<std::string>& entries) {
  std::vector<std::string> out;
  for (const std::string& entry : entries) {
    std::istringstream parts(entry);
    for (std::string part; std::getline(parts >> std::ws, part, ',');)
      out.push_back(part.erase(part.find_last_not_of(' ') + 1));
  }
  return out;
}

bool checkpoints_group(const Mirror& mirror, const std::string& group) {
  return (mirror.groups.empty() || any_matches(mirror.groups, group)) &&
         !group.starts_with("console-consumer-") && !group.starts_with("connect-") &&
         !group.starts_with("__");
}

bool can_travel(const Client& client) {
  const bool member = client.kind == ClientKind::kConsumer && !client.group.empty();
  return client.part == ClientPart::kDeclared && (member || client.kind == ClientKind::kProducer);
}

bool moves(const SiteFault& failover, const Client& client) {
  const std::vector<std::string>& names = failover.clients;
  return failover.kind == SiteFault::Kind::kFailOver && can_travel(client) &&
         (names.empty() || std::ranges::count(names, client_name(client)) > 0 ||
          (!client.group.empty() && std::ranges::count(names, client.group) > 0));
}

Layout add_topics(const Sites& sites, Models& models) {
  Layout layout;
  add_topics_of_standbys(sites, models);
  add_flows(sites, layout, models);
  return layout;
}

void add_standbys(const Sites& sites, Layout& layout, Models& models) {
  for (std::size_t home = 0; home < models.size(); ++home) {
    for (std::size_t i = 0; i < models[home].clients.size(); ++i) {
      const Client& client = models[home].clients[i];
      Traveller traveller{home, {{home, i}}};
      for (const std::size_t site : reach_of(sites, home, client)) {
        Client standby = client;
        standby.part = ClientPart::kStandby;
        standby.start = Number::constant(0);
        const std::set<std::string> topics = subscription_at(layout, models, home, site, client);
        standby.topics.assign(topics.begin(), topics.end());
        std::vector<Client>& there = models[site].clients;
        if (std::ranges::count(there, client_name(client), client_name) > 0)
          standby.name = client_name(client) + "-from-" + models[home].name;
        traveller.entries[site] = there.size();
        there.push_back(std::move(standby));
      }
      const auto returns = [&](const SiteFault& fault) {
        return moves(fault, client) && sites.index_of(fault.to) == home &&
               traveller.entries.contains(sites.index_of(fault.from));
      };
      if (std::ranges::any_of(sites.faults, returns)) {
        std::vector<std::string>& own = models[home].clients[i].topics;
        for (const std::string& topic : subscription_at(layout, models, home, home, client)) {
          if (std::ranges::count(own, topic) == 0) own.push_back(topic);
        }
      }
      if (traveller.entries.size() > 1) layout.travellers.push_back(std::move(traveller));
    }
  }
}

// Kafka Connect's settings for the producer of a source task.
ConfigMap writer_config(const Mirror& mirror, const std::string& topic) {
  ConfigMap config = mirror.producer_config;
  const bool once = mirror.config.is_exactly_once();
  set_unless_there(config, "enable.idempotence", once ? "true" : "false");
  set_unless_there(config, "max.in.flight.requests.per.connection", "1");
  set_unless_there(config, "delivery.timeout.ms", "2147483647");
  set_unless_there(config, "max.block.ms", "2147483647");
  if (once) config["transactional.id"] = {mirror.title() + '-' + topic, {}, {}};
  return config;
}

SitesPlan resolve(const Sites& sites, std::uint64_t seed) {
  const Random random = Random(seed).derive("sites");
  const Plan course = resolve(sites.course(), seed);
  SitesPlan out{seed, sites, course.chaos, {}, {}};
  for (std::size_t i = 0; i < sites.links.size(); ++i)
    resolve(bound(out.model.links[i]), random.derive("link", i));
  for (std::size_t i = 0; i < sites.mirrors.size(); ++i)
    resolve(bound(out.model.mirrors[i]), random.derive("mirror", i));
  out.model.faults = single_faults(sites.faults, course.chaos, random);
  std::vector<Plan> plans;
  Models models;
  for (Model& model : sites.models()) {
    if (!model.phases.empty()) {
      model.phases = {{.kind = PhaseKind::kChaos, .lasts = Number::of(course.chaos)}};
      if (std::ranges::count(sites.phases, PhaseKind::kQuiesce, &Phase::kind) > 0)
        model.phases.push_back(
            {.kind = PhaseKind::kQuiesce, .within = Number::of(course.quiesce_within)});
    }
    if (sites.expect.verdict != "pass") model.expect.verdict = "pass or explained loss";
    plans.push_back(resolve(model, random.derive(model.name).fingerprint() >> 2U));
    models.push_back(plans.back().model);
  }
  // By all faults of the file, so that a site has the same topics with every seed.
  Sites whole = out.model;
  whole.faults = sites.faults;
  out.layout = add_topics(whole, models);
  add_standbys(whole, out.layout, models);
  for (std::size_t i = 0; i < sites.mirrors.size(); ++i) add_mirror(whole, i, out.layout, models);
  for (std::size_t i = 0; i < plans.size(); ++i) {
    if (has_groups(models[i])) add_offsets_topic(models[i]);
    plans[i].model = std::move(models[i]);
    out.sites.push_back(std::make_shared<const Plan>(std::move(plans[i])));
  }
  return out;
}

}  // namespace logarium::scenario
