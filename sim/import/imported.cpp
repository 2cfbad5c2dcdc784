#include "sim/import/imported.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/import/clients.hpp"
#include "sim/import/configs.hpp"
#include "sim/import/node_pools.hpp"
#include "sim/import/properties.hpp"
#include "sim/import/rates.hpp"
#include "sim/import/servers.hpp"
#include "sim/import/topics.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::importer {
namespace {

Result<> set_racks(Facts& facts, const std::vector<std::string>& racks) {
  std::set<BrokerId> seen;
  for (const std::string& text : racks) {
    const auto wrong = [&text](std::string_view what) {
      return Error{fmt::format("--rack {}: {}", text, what)};
    };
    constexpr std::string_view kForm = "expected NAME=ID,ID, such as zone-a=101,104";
    const std::size_t equals = text.rfind('=');
    if (equals == std::string::npos) return wrong(kForm);
    const std::string_view name = without_blanks(std::string_view(text).substr(0, equals));
    const auto ids = split(std::string_view(text).substr(equals + 1), ", ");
    if (name.empty() || ids.empty()) return wrong(kForm);
    for (const std::string_view word : ids) {
      const std::optional<BrokerId> id = to_index(word);
      if (!id) return wrong(kForm);
      if (!seen.insert(*id).second) return wrong(fmt::format("broker {} is named twice", *id));
      if (facts.voters.contains(*id) && !facts.brokers.contains(*id)) {
        facts.controller_racks[*id] = name;
        continue;
      }
      if (!facts.brokers.contains(*id))
        facts.notes.add(Notes::Kind::kAssumed,
                        "brokers that only --rack names; an id counts as a controller only if "
                        "--server-properties lists it as a voter",
                        std::string(word));
      std::string& rack = facts.brokers[*id].rack;
      if (!rack.empty() && rack != name) {
        facts.notes.add(Notes::Kind::kMapped, "--rack replaces the broker.rack of brokers",
                        std::string(word));
      }
      rack = name;
    }
  }
  return Ok{};
}

// A measured record size is that on disk, so it must not shrink again.
void keep_sizes_under_compression(Facts& facts, scenario::Model& model) {
  for (scenario::Client& client : model.clients) {
    if (client.kind != scenario::ClientKind::kProducer || !scenario::is_compressed(model, client))
      continue;
    client.random_bytes = scenario::Number::constant(1'000'000);
    facts.notes.add(Notes::Kind::kAssumed, "the value size is that after compression in",
                    client.topic);
  }
}

std::string comment_text(const std::string& note) {
  constexpr std::size_t kWidth = 100;
  std::string out, line = "//";
  for (const std::string_view word : split(note, " ")) {
    if (line.size() + 1 + word.size() > kWidth) out += std::exchange(line, "//  ") + '\n';
    line += ' ' + std::string(word);
  }
  return out + line + '\n';
}

std::string summary_of(const scenario::Model& model) {
  std::int64_t partitions = 0;
  for (const scenario::Topic& topic : model.topics) partitions += topic.partitions.value();
  const auto groups = std::count_if(model.clients.begin(), model.clients.end(),
                                    [](const auto& client) { return !client.group.empty(); });
  return fmt::format("brokers: {}, topics: {}, partitions: {}, groups: {}",
                     model.cluster.brokers.value(), model.topics.size(), partitions, groups);
}

// A scenario has no other place for them than a fault at its start.
void add_group_configs(Facts& facts, scenario::Model& model) {
  for (const auto& [id, group] : facts.groups) {
    if (group.at_coordinator.empty()) continue;
    if (!std::ranges::contains(model.clients, id, &scenario::Client::group)) {
      facts.notes.add(Notes::Kind::kLeftOut, "the group configs of", id);
      continue;
    }
    scenario::faults::ChangeGroupConfig change;
    change.group = id;
    change.config = config_map(group.at_coordinator);
    scenario::Fault& fault = model.faults.emplace_back();
    fault.at = scenario::Number::of(Duration{});
    fault.action = scenario::Action(change);
    facts.notes.add(Notes::Kind::kMapped, "group configs become a \"change group config\" at 0s",
                    id);
  }
}

}  // namespace

Result<Imported> imported(Facts facts, const ImportOptions& options) {
  constexpr std::size_t kClientsMax = 20'000, kFileBytesMax = std::size_t{16} << 20;
  if (const Result<> applied = apply_node_pools(facts); !applied) return applied.error();
  apply_dynamic_configs(facts);
  assume_voters(facts);
  const auto is_planned = [](const auto& topic) { return !topic.second.reassigned.empty(); };
  if (facts.has_rollback && std::ranges::none_of(facts.topics, is_planned)) {
    facts.notes.add(Notes::Kind::kAssumed,
                    "JSON below \"Current partition replica assignment\" is no plan; give the plan "
                    "to import the cluster after the reassignment");
  }
  if (const Result<> set = set_racks(facts, options.racks); !set) return set.error();
  const Result<std::size_t> brokers = select_topics(facts, options.topics);
  if (!brokers) return brokers.error();
  if (facts.topics.size() + facts.groups.size() > kClientsMax) {
    return Error{fmt::format("there are more than {} topics and groups; select some with --topic",
                             kClientsMax)};
  }
  scenario::Model model;
  std::set<std::string> no_names;
  model.name = unique_name(options.name, no_names);
  if (const Result<> added = add_servers(facts, brokers.value(), model.cluster); !added)
    return added.error();
  model.story = "An imported cluster. Its file begins with what the import assumed.";
  for (const std::string& what : facts.unread)
    model.story += fmt::format(" The import could not read {}.", what);
  if (facts.notes.has(kRecovered))
    model.story += " Some partitions were offline or under-replicated; here they have recovered.";
  if (facts.notes.has(kOverRacks))
    model.story +=
        " Its replicas are spread over the racks; import kafka-topics --describe to see if they "
        "really are.";
  if (facts.notes.has(kQuotas)) model.story += " The import left its client quotas out.";
  if (facts.librdkafka)
    model.story += " For clients on librdkafka, request.timeout.ms stands for socket.timeout.ms.";
  model.topics = scenario_topics(facts);
  model.clients = scenario_clients(facts);
  add_group_configs(facts, model);
  keep_sizes_under_compression(facts, model);
  set_rates(facts, options.rate_max, model);
  facts.notes.add(Notes::Kind::kAssumed,
                  "servers behave as Kafka 4 and start at once, on the default network and disks; "
                  "preferred replicas lead, and logs are empty at the start");
  if (const auto quick = model.cluster.config.find("logarium.quick.restart.enable");
      quick != model.cluster.config.end() && quick->second.text == "true")
    facts.notes.add(
        Notes::Kind::kMapped,
        "the logarium.* configs of \"serve\" make restarts quicker than Kafka's; remove "
        "them to simulate Kafka");
  Imported out{"", summary_of(model), facts.notes.lines()};
  for (const std::string& note : out.notes) out.text += comment_text(note);
  out.text += scenario::write(model);
  if (out.text.size() > kFileBytesMax)
    return Error{"the scenario would be larger than 16 MiB; select some topics with --topic"};
  const scenario::ReadResult read = scenario::read(out.text, model.name);
  if (read.ok()) return out;
  const scenario::Problem& problem = read.problems.front();
  return Error{fmt::format("a scenario cannot express this cluster: {} in {}", problem.message,
                           problem.path)};
}

}  // namespace logarium::importer
