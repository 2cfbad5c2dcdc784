#include "sim/scenario/check_expect.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "engine/config/definition.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/plan.hpp"

namespace logarium::scenario {
namespace {

struct KnownNames {
  std::string_view kind;
  std::vector<std::string> names = {};

  void check(const std::string& name, const std::string& path, Findings& findings) const {
    if (name.empty() || std::find(names.begin(), names.end(), name) != names.end()) return;
    const std::string near = nearest_name(name, names);
    findings.add_at(path,
                    fmt::format("there is no {} \"{}\"{}", kind, name,
                                near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near)));
  }
};

// The entry whose numbered clients include one with the name of another entry; null without one.
const Client* numbered_namesake(const Model& model, const std::string& name) {
  if (std::ranges::count(model.clients, name, client_name) == 0) return nullptr;
  for (const ClientNode& node : client_nodes(model)) {
    if (node.name == name) return &model.clients[node.client];
  }
  return nullptr;
}

}  // namespace

void check_expected_names(const Model& model, Findings& findings) {
  KnownNames topics{"topic"}, groups{"group"}, clients{"client"};
  for (const Topic& topic : model.topics) topics.names.push_back(topic.name);
  // Topics that only a fault makes have counts, too.
  for (const Fault& fault : model.faults) {
    topics.names.push_back(faults::topic_of(fault.action));
  }
  std::map<std::string, std::int64_t> numbered;  // clients of one name continue its numbers
  for (const Client& client : model.clients) {
    std::int64_t count = client.count.least();
    if (std::ranges::count(groups.names, client.group) == 0)
      count += joining_members(model, client.group).least;
    groups.names.push_back(client.group);
    clients.names.push_back(client_name(client));
    for (std::int64_t i = 1; i <= count; ++i) {
      clients.names.push_back(
          fmt::format("{}-{}", client_name(client), ++numbered[client_name(client)]));
    }
  }
  const Expect& expect = model.expect;
  for (const auto& [key, limits] :
       {std::pair{"at least", &expect.at_least}, {"at most", &expect.at_most}}) {
    for (const auto& [name, limit] : *limits) {
      const CountName count = parse_count_name(name).value();
      const std::string path = fmt::format("expect.{}.{}", key, name);
      topics.check(count.topic, path, findings);
      groups.check(count.group, path, findings);
      clients.check(count.client, path, findings);
      if (const Client* other = numbered_namesake(model, count.client)) {
        findings.add_at(
            path,
            fmt::format(R"("{}" names a client, and also one of the clients "{}"; rename one)",
                        count.client, client_name(*other)));
      }
    }
  }
  for (std::size_t i = 0; i < expect.outputs.size(); ++i) {
    for (const std::string& topic : expect.outputs[i].from) {
      topics.check(topic, fmt::format("expect.outputs[{}].from", i), findings);
    }
    for (const std::string& topic : expect.outputs[i].to) {
      topics.check(topic, fmt::format("expect.outputs[{}].to", i), findings);
    }
  }
}

void check_outputs(const Model& model, Findings& findings) {
  for (std::size_t i = 0; i < model.expect.outputs.size(); ++i) {
    const Outputs& pipeline = model.expect.outputs[i];
    const std::string path = fmt::format("expect.outputs[{}].to", i);
    if (pipeline.from.empty() || pipeline.to.empty()) {
      findings.add_at(path, "\"from\" and \"to\" must each name a topic");
    }
    for (const std::string& topic : pipeline.to) {
      if (std::find(pipeline.from.begin(), pipeline.from.end(), topic) == pipeline.from.end())
        continue;
      findings.add_at(path, fmt::format("\"{}\" is also an input of this pipeline", topic));
    }
  }
}

}  // namespace logarium::scenario
