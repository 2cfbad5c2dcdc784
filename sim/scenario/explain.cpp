// A scenario in lines for a person: the story, the world as far as it differs from the defaults,
// the course of faults and what is expected.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "engine/base/note.hpp"
#include "engine/config/topic_config.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/json.hpp"
#include "sim/scenario/notices.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/sites/file.hpp"
#include "sim/scenario/writer.hpp"

namespace logarium::scenario {
namespace {

std::string in_words(const Number& number, Unit unit) {
  const auto text = [unit](std::int64_t value) { return unit_words(unit, value); };
  switch (number.shape) {
    case Number::Shape::kConstant:
      return text(number.low);
    case Number::Shape::kUniform:
      return fmt::format("{} to {}", text(number.low), text(number.high));
    case Number::Shape::kLogUniform:
      return fmt::format("{} to {} (log-uniform)", text(number.low), text(number.high));
    case Number::Shape::kExponential: {
      // An interval is at least a moment long, which says nothing beside a longer mean.
      const std::int64_t moment = number.low > number.mean / 100 ? 0 : number.low;
      return fmt::format("about {} (exponential, at most {})",
                         text(number.low + number.mean - moment), text(number.high - moment));
    }
    case Number::Shape::kPick: {
      // A choice that stands there twice is drawn twice as often.
      const std::set<std::int64_t> choices(number.choices.begin(), number.choices.end());
      std::string out;
      for (const std::int64_t choice : choices) {
        const std::string_view comma = choice == *choices.rbegin() ? " or " : ", ";
        out.append(out.empty() ? "" : comma).append(text(choice));
      }
      return out;
    }
    case Number::Shape::kZipf:
      return fmt::format("0 to {} (Zipf)", text(number.high - 1));
  }
  return {};
}

// {"crash": "leader(t-0)"} as: crash leader(t-0)
std::string plain(const json::Value& value) {
  switch (value.kind) {
    case json::Value::Kind::kText:
      return value.text;
    case json::Value::Kind::kNumber:
      return std::to_string(value.number);
    case json::Value::Kind::kFlag:
      return value.flag ? "true" : "false";
    case json::Value::Kind::kNull:
      return "null";
    case json::Value::Kind::kList: {
      std::string out;
      for (const json::Value& item : value.items) out += (out.empty() ? "" : ", ") + plain(item);
      return out;
    }
    case json::Value::Kind::kObject: {
      std::string out;
      for (const json::Member& member : value.members) {
        out += (out.empty() ? "" : ", ") + member.key + ' ' + plain(member.value);
      }
      return out;
    }
  }
  return {};
}

template <class T>
std::string differences(const T& object) {
  T copy = object;
  return plain(Writer(Defaults::kLeftOut, Amounts::kInWords).write(bound(copy)));
}

// "1 broker", "3 to 5 brokers"
std::string number_of(const Number& number, std::string_view noun) {
  return fmt::format("{} {}{}", in_words(number, Unit::kCount), noun,
                     number.greatest() == 1 ? "" : "s");
}

std::string trigger_text(const Fault& fault) {
  std::string out;
  if (fault.at) out = "at " + in_words(*fault.at, Unit::kDuration);
  if (fault.every) {
    out = "every " + in_words(*fault.every, Unit::kDuration);
    if (fault.times != Fault{}.times) {
      out += fmt::format(", {} at most", number_of(fault.times, "time"));
    }
  }
  if (!fault.after.empty()) out = "after \"" + fault.after + '"';
  if (fault.when) out = "when " + when_text(*fault.when);
  if (fault.delay != Number::constant(0)) {
    out += " and " + in_words(fault.delay, Unit::kDuration) + " more";
  }
  return out;
}

std::string fault_text(const Model& model, const Fault& fault) {
  std::string out = trigger_text(fault) + ": " + action_text(fault.action);
  if (fault.lasts) out += ", for " + in_words(*fault.lasts, Unit::kDuration);
  if (fault.until) out += ", until " + when_text(*fault.until);
  if (const std::optional<CutShort> cut = cut_short(model, fault)) {
    out += fmt::format(" (chaos ends {} into this fault; the full fault needs {})",
                       to_string(cut->left), cut->advice);
  }
  if (fault.chance != Number::constant(1'000'000)) {
    out += ", in " + in_words(fault.chance, Unit::kShare) + " of the runs";
  }
  if (!fault.label.empty()) out = '"' + fault.label + "\" " + out;
  return out;
}

// "a: 1, 4; b: 2, 5; c: 3"
std::string racks_text(const std::vector<std::string>& racks, const std::vector<std::int64_t>& ids,
                       const Number& count) {
  std::string out;
  for (std::size_t rack = 0; rack < racks.size(); ++rack) {
    out += fmt::format("{}{}: ", rack == 0 ? "" : "; ", racks[rack]);
    for (std::size_t i = rack; i < static_cast<std::size_t>(count.least()); i += racks.size()) {
      out += fmt::format("{}{}", i == rack ? "" : ", ", ids[i]);
    }
  }
  return out;
}

std::vector<std::string> ids_and_racks(const Cluster& cluster) {
  std::vector<std::string> out;
  if (!cluster.broker_ids.empty()) out.push_back("broker ids " + ids_text(cluster.broker_ids));
  if (!cluster.broker_ids.empty() || !cluster.controller_ids.empty()) {
    out.push_back("controller ids " + ids_text(controller_ids(cluster)));
  }
  if (!cluster.racks.empty()) {
    out.push_back("racks " + racks_text(cluster.racks, broker_ids(cluster), cluster.brokers));
  }
  if (!cluster.controller_racks.empty()) {
    out.push_back("controller racks " + racks_text(cluster.controller_racks,
                                                   controller_ids(cluster), cluster.controllers));
  }
  return out;
}

std::string config_text(const ConfigMap& config) {
  std::string out;
  for (const auto& [name, value] : config) {
    out += (out.empty() ? "" : ", ") + name + '=' + plain(to_json(value));
  }
  return out;
}

std::string topic_text(const Topic& topic) {
  std::string out =
      fmt::format("{}, partitions {}", topic.name, in_words(topic.partitions, Unit::kCount));
  if (topic.assignment.empty()) {
    out += fmt::format(", replication factor {}", in_words(topic.replication_factor, Unit::kCount));
  } else {
    out += fmt::format(" on brokers {}", fmt::join(topic.assignment, ", "));
  }
  return out + (topic.config.empty() ? "" : " with " + config_text(topic.config));
}

// ", static, assignor range, commit after processing, processing per poll 1s"
std::string member_text(const Client& client) {
  Client only;  // what no other part of the line says
  only.kind = ClientKind::kConsumer;
  only.assignors = client.assignors;
  only.commit = client.commit;
  only.commit_picks = client.commit_picks;
  only.commit_on_revoke = client.commit_on_revoke;
  only.poll_timeout = client.poll_timeout;
  only.processing = client.processing;
  std::string out = client.is_static ? ", static" : "";
  const std::string rest = differences(only);
  constexpr std::string_view kKey = "consumer ";
  if (rest.size() > kKey.size()) out += ", " + rest.substr(kKey.size());
  return out;
}

std::string client_text(const Client& client) {
  if (client.kind == ClientKind::kTransfers || client.kind == ClientKind::kCopier) {
    Client rest = client;
    rest.name.clear();
    rest.count = Client{}.count;
    return fmt::format("{} x {}{}", in_words(client.count, Unit::kCount),
                       client.name.empty() ? "" : client.name + ": ", differences(rest));
  }
  std::string config = client.config.empty() ? "" : " with " + config_text(client.config);
  if (client.start != Number::constant(0)) {
    config += ", started at " + in_words(client.start, Unit::kDuration);
  }
  const bool produces = client.kind == ClientKind::kProducer;
  const std::string name = client_name(client);
  const std::string count = in_words(client.count, Unit::kCount);
  if (produces) {
    std::string load = fmt::format("{} in total, values of {}", in_words(client.rate, Unit::kRate),
                                   in_words(client.value_size, Unit::kBytes));
    if (client.random_bytes)
      load += fmt::format(" ({} random)", in_words(*client.random_bytes, Unit::kShare));
    if (client.keys) load += ", keys " + in_words(*client.keys, Unit::kCount);
    if (!client.partition_weights.empty()) load += ", keys by partition weights";
    if (const auto duration = transaction_duration_of(client))
      load += ", in transactions of " + in_words(*duration, Unit::kDuration);
    if (client.aborts != Client{}.aborts)
      load += fmt::format(" ({} aborted)", in_words(client.aborts, Unit::kShare));
    if (client.records != Number::constant(0)) {
      load += fmt::format(", at most {} records each", in_words(client.records, Unit::kCount));
    }
    return fmt::format("{} x {} to {}, {}{}", count, name, client.topic, load, config);
  }
  const std::string_view from = client.from == ReadFrom::kEarliest ? "the beginning" : "the end";
  if (client.group.empty()) {
    return fmt::format("{} x {} reading {} from {}{}", count, name, fmt::join(client.assign, ", "),
                       from, config);
  }
  return fmt::format("{} x {} in group {}, reading {} from {}{}{}", count, name, client.group,
                     fmt::join(client.topics, ", "), from, member_text(client), config);
}

std::string limits_text(std::string_view word, const std::map<std::string, std::int64_t>& limits) {
  std::string out;
  for (const auto& [name, limit] : limits) {
    out += fmt::format("{}{} {}", out.empty() ? word : ", ", name, limit);
  }
  return out;
}

void add_expect(std::string& out, const Expect& expect) {
  std::vector<std::string> lines = {"verdict " + expect.verdict,
                                    limits_text("at least: ", expect.at_least),
                                    limits_text("at most: ", expect.at_most)};
  if (!expect.happened.empty()) {
    lines.push_back(fmt::format("must happen: {}", fmt::join(expect.happened, ", ")));
  }
  if (expect.read_back != ReadBack::kAny) {
    lines.emplace_back("every acknowledged record is read back at the end");
  }
  if (expect.topics_may_be_refused) lines.emplace_back("the cluster may refuse to create topics");
  std::erase_if(lines, [](const std::string& line) { return line.empty(); });
  for (std::size_t i = 0; i < lines.size(); ++i) {
    out += fmt::format("{:<9} {}\n", i == 0 ? "expect" : "", lines[i]);
  }
}

}  // namespace

std::string action_text(const Action& action) {
  std::string text = differences(action);
  const std::string name(action.descriptor().name);
  constexpr std::string_view kKey = " config";
  if (name.ends_with(kKey) && text.starts_with(name + " config "))
    text.erase(name.size(), kKey.size());
  const auto* reset = action.as<faults::ResetOffsets>();
  const bool untold = reset != nullptr && !reset->by && reset->end == workload::LogEnd::kEarliest;
  return untold ? text + ", to earliest" : text;
}

std::string when_text(const When& when) {
  const bool untold = when.what == when_isr() && when.size == When{}.size;
  return differences(when) + (untold ? ", size 1" : "");
}

std::string explain(const Model& model) {
  if (model.sites) return explain(*model.sites);
  std::string out = fmt::format("{}\n", model.name);
  if (!model.story.empty()) out += fmt::format("  {}\n", model.story);
  const Cluster& cluster = model.cluster;
  const bool kraft = !cluster.has_zookeeper();
  out +=
      fmt::format("\ncluster   {}, {}{}\n", number_of(cluster.brokers, "broker"),
                  kraft ? number_of(cluster.controllers, "controller")
                        : number_of(cluster.ensemble(), "ZooKeeper server"),
                  kraft && cluster.roles == RolesKind::kCombined ? " in the same processes" : "");
  const auto section = [&out](std::string_view name, const std::string& text) {
    if (!text.empty()) out += fmt::format("{:<9} {}\n", name, text);
  };
  for (const auto& [name, value] : cluster.config)
    section("", name + " = " + plain(to_json(value)));
  for (const std::string& line : ids_and_racks(cluster)) section("", line);
  for (const BrokerOverride& broker : cluster.per_broker) {
    section("", differences(broker));
  }
  if (!cluster.elr) section("", "without eligible leader replicas (KIP-966)");
  section("network", differences(model.network));
  section("disk", differences(model.disk));
  section("clocks", differences(model.clocks));
  section("rules", differences(model.rules));
  for (const Topic& topic : model.topics) {
    section("topic", topic_text(topic));
  }
  for (const Client& client : model.clients) section("client", client_text(client));
  if (model.fuzzers > 0) section("client", fmt::format("{} x {}", model.fuzzers, kFuzzerName));
  for (const Fault& fault : model.faults) section("fault", fault_text(model, fault));
  if (model.budget == BudgetKind::kKeep) {
    section("budget", "faults that exceed the fault budget are skipped");
  }
  const Course course = course_of(model);
  section("phases", fmt::format("chaos for {}, heal {}, converge within {}",
                                in_words(course.chaos, Unit::kDuration),
                                course.heal == HealKind::kAll ? "all" : "a quorum",
                                in_words(course.quiesce_within, Unit::kDuration)));
  add_expect(out, model.expect);
  section("seed", std::to_string(model.seed));
  for (const std::string& notice : notices(model)) section("note", notice);
  return out;
}

}  // namespace logarium::scenario
