#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/base/digest.hpp"
#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/message_tools.hpp"
#include "sim/explore/diff.hpp"
#include "sim/outcome/outcome.hpp"

namespace logarium::explore {
namespace {

using DiffJson = nlohmann::ordered_json;

double in_json_seconds(Instant time) { return static_cast<double>(time.ns) / 1e9; }

DiffJson fields_json(const std::vector<FieldDifference>& fields, const RunNames& names) {
  DiffJson out = DiffJson::array();
  for (const FieldDifference& one : fields) {
    out.push_back({{"field", run::with_topic_names(one.name, names.topics)},
                   {"a", run::with_topic_names(one.a, names.topics)},
                   {"b", run::with_topic_names(one.b, names.topics)}});
  }
  return out;
}

DiffJson fate_json(const MessageFate& fate) {
  switch (fate.kind) {
    case MessageFate::Kind::kNone:
      return {{"fate", "never arrives"}};
    case MessageFate::Kind::kArrived:
      return {{"fate", "arrives"}, {"time_s", in_json_seconds(fate.time)}, {"event", fate.event}};
    case MessageFate::Kind::kLost:
      return {{"fate", "lost"}, {"time_s", in_json_seconds(fate.time)}};
  }
  return nullptr;
}

DiffJson message_json(const Frame& frame) {
  return {
      {"message", message_name(protocol::carried_api_key(*frame.body), frame.body->direction())},
      {"correlation", frame.correlation_id},
      {"fields",
       DiffJson::parse(protocol::to_json(*frame.body, frame.api_version), nullptr, false)}};
}

// Null when the run is over there.
DiffJson side_json(const PartedSide& side, const RunNames& names) {
  if (!side.event) return nullptr;
  DiffJson out{{"event", side.event->number},
               {"time_s", in_json_seconds(side.event->time)},
               {"node", names.node(side.event->node)}};
  DiffJson fields = DiffJson::object();
  for (const EventField& field : fields_of(*side.event, names)) fields[field.name] = field.value;
  out["fields"] = std::move(fields);
  if (side.event->input.kind == trace::InputKind::kReceived && side.event->input.sent != 0) {
    out["in_the_other_run"] = fate_json(side.elsewhere);
  }
  if (!side.deeds) return out;
  out["received"] = side.deeds->received ? message_json(*side.deeds->received) : DiffJson(nullptr);
  out["sent"] = DiffJson::array();
  out["other_actions"] = DiffJson::array();
  for (const Action& action : side.deeds->actions) {
    if (const auto* send = std::get_if<Send>(&action)) {
      out["sent"].push_back(message_json(send->frame));
    } else {
      out["other_actions"].push_back(action_text(action));
    }
  }
  return out;
}

DiffJson faults_json(const PartedSide& side) {
  DiffJson out = DiffJson::array();
  for (const FaultNews& one : side.faults) {
    out.push_back(
        {{"event", one.event}, {"time_s", in_json_seconds(one.time)}, {"what", one.text()}});
  }
  return out;
}

DiffJson parting_json(const RunDiff& diff) {
  if (!diff.parting) return nullptr;
  const Parting& parting = *diff.parting;
  DiffJson out{{"same_events", parting.same_events},
               {"same_until_s", in_json_seconds(parting.last_same.time)},
               {"a", side_json(parting.a, diff.a.names)},
               {"b", side_json(parting.b, diff.b.names)},
               {"differ", DiffJson::array()},
               {"lost", DiffJson::array()},
               {"states", DiffJson::array()},
               {"faults_only_in_a", faults_json(parting.a)},
               {"faults_only_in_b", faults_json(parting.b)}};
  std::vector<FieldDifference> differ;
  if (parting.a.event && parting.b.event) {
    differ = differences(fields_of(*parting.a.event, diff.a.names),
                         fields_of(*parting.b.event, diff.b.names));
  }
  differ.insert(differ.end(), parting.deeds.begin(), parting.deeds.end());
  out["differ"] = fields_json(differ, diff.a.names);
  for (const LostInOne& one : parting.lost) {
    const RunNames& names = one.in_a ? diff.a.names : diff.b.names;
    out["lost"].push_back({{"run", one.in_a ? "a" : "b"},
                           {"message", message_name(one.lost.api_key, one.lost.direction)},
                           {"correlation", one.lost.correlation},
                           {"from", names.node(one.lost.from)},
                           {"to", names.node(one.lost.to)},
                           {"sent_in_event", one.lost.sent},
                           {"time_s", in_json_seconds(one.lost.time)},
                           {"in_the_other_run", fate_json(one.elsewhere)}});
  }
  for (const NodeDifference& node : parting.states) {
    out["states"].push_back({{"node", node.node},
                             {"when", node.before ? "before" : "after"},
                             {"fields", fields_json(node.fields, diff.a.names)}});
  }
  return out;
}

DiffJson history_json(const std::vector<ClusterChange>& changes) {
  DiffJson out = DiffJson::array();
  for (const ClusterChange& one : changes) {
    out.push_back(
        {{"event", one.event}, {"time_s", in_json_seconds(one.time)}, {"what", one.text}});
  }
  return out;
}

DiffJson run_json(const DiffedRun& run) {
  const Ending& ending = run.ending;
  return {{"run", run.name},
          {"seed", run.seed},
          {"verdict", ending.verdict},
          {"as_expected", ending.as_expected},
          {"digest", to_hex(ending.digest)},
          {"events", ending.events},
          {"ready_s", ending.ready ? DiffJson(in_json_seconds(*ending.ready)) : DiffJson(nullptr)},
          {"counts", ending.counts},
          {"findings", ending.findings},
          {"high_watermarks", run.high_watermarks}};
}

}  // namespace

std::string to_json(const RunDiff& diff) {
  DiffJson json{{"equal", diff.equal()},
                {"a", run_json(diff.a)},
                {"b", run_json(diff.b)},
                {"parting", parting_json(diff)},
                {"same_changes", diff.same_changes},
                {"changes", DiffJson::array()},
                {"remarks", diff.remarks}};
  for (const SubjectDifference& one : diff.changes) {
    json["changes"].push_back({{"subject", one.subject},
                               {"same", one.same},
                               {"a", history_json(one.a)},
                               {"b", history_json(one.b)},
                               {"more_a", one.more_a},
                               {"more_b", one.more_b}});
  }
  return json.dump(2, ' ', false, DiffJson::error_handler_t::replace) + "\n";
}

}  // namespace logarium::explore
