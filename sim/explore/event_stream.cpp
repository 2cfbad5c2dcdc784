#include "sim/explore/event_stream.hpp"

#include <fmt/format.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/controller/controller.hpp"
#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "sim/judge/judge.hpp"
#include "sim/record/recorder.hpp"
#include "sim/report/report.hpp"

namespace logarium::explore {
namespace {

using EndingJson = nlohmann::json;

// Run files come from anywhere, so nothing is believed to be there.
std::string text_at(const EndingJson& json, const char* name) {
  const auto found = json.find(name);
  return found != json.end() && found->is_string() ? found->get<std::string>() : std::string();
}
bool is_true_at(const EndingJson& json, const char* name) {
  const auto found = json.find(name);
  return found != json.end() && found->is_boolean() && found->get<bool>();
}
std::int64_t number_at(const EndingJson& json, const char* name) {
  const auto found = json.find(name);
  return found != json.end() && found->is_number_integer() ? found->get<std::int64_t>() : 0;
}

std::optional<Instant> ready_at(const EndingJson& json) {
  constexpr double kSecondsMax = 1e9;
  const auto found = json.find("ready_s");
  if (found == json.end() || !found->is_number()) return std::nullopt;
  const auto seconds = found->get<double>();
  if (!(seconds >= 0 && seconds <= kSecondsMax)) return std::nullopt;
  return Instant{std::llround(seconds * 1e6) * 1000};
}

template <class Each>
void for_each_object(const EndingJson& json, const char* name, Each&& each) {
  const auto found = json.find(name);
  if (found == json.end() || !found->is_array()) return;
  for (const EndingJson& one : *found) {
    if (one.is_object()) each(one);
  }
}

}  // namespace

Ending ending_of(const std::string& outcome) {
  Ending out;
  const EndingJson json = EndingJson::parse(outcome, nullptr, false);
  if (!json.is_object()) return out;
  out.verdict = text_at(json, "verdict");
  out.as_expected = is_true_at(json, "as_expected");
  out.interrupted = is_true_at(json, "interrupted");
  out.ready = ready_at(json);
  const auto counts = json.find("counts");
  if (counts != json.end() && counts->is_object()) {
    for (const auto& [name, count] : counts->items()) {
      if (count.is_number_integer()) out.counts[name] = count.get<std::int64_t>();
    }
  }
  for_each_object(json, "violations", [&out](const EndingJson& one) {
    out.findings.push_back(fmt::format("{} {}: {}", text_at(one, "id"), text_at(one, "property"),
                                       text_at(one, "explanation")));
  });
  for_each_object(json, "explained_losses", [&out](const EndingJson& one) {
    out.findings.push_back(fmt::format("explained loss of {} records from offset {} of {}",
                                       number_at(one, "records"), number_at(one, "first"),
                                       text_at(one, "partition")));
  });
  return out;
}

// ---- recorded -----------------------------------------------------------------------------------

Result<bool> RecordedEvents::next() {
  if (at_ + 1 < events_.size()) {
    ++at_;
    return true;
  }
  if (next_chunk_ == run_.chunks()) return false;
  Result<std::vector<trace::Event>> events = run_.events(next_chunk_);
  if (!events) return events.error();
  ++next_chunk_;
  events_ = std::move(events).value();
  at_ = 0;
  ENSURE(!events_.empty());
  return true;
}

Ending RecordedEvents::ending() const {
  const trace::RunInfo& info = run_.info();
  Ending out = ending_of(info.outcome);
  out.verdict = info.verdict;
  out.digest = info.digest;
  out.events = info.events;
  return out;
}

// ---- made now -----------------------------------------------------------------------------------

RunningEvents::RunningEvents(run::Run run)
    : run_(std::move(run)), nodes_(run::node_infos(run_.world())) {
  topics_[kMetadataPartition.topic] = kMetadataTopic;
  run_.add_observer(*this);
}

// The controller that tells of a partition knows its topic, before any broker does.
void RunningEvents::learn_topics(const trace::Event& event) {
  for (const Note& note : event.notes) {
    const auto* committed = note.get_if<note::PartitionCommitted>();
    if (committed == nullptr || topics_.contains(committed->partition.topic)) continue;
    const auto* server =
        dynamic_cast<const server::ServerNode*>(run_.world().node(world::NodeIndex(event.node)));
    const metadata::ImageRef image = server == nullptr ? nullptr : server->committed_image();
    if (image == nullptr) continue;
    for (const auto& [id, topic] : image->topics()) topics_[id] = topic->name;
  }
}

void RunningEvents::on_event(const world::EventView& event) {
  Moment& moment = moments_.emplace_back();
  moment.event = run::recorded(event);
  learn_topics(moment.event);
  if (!with_deeds_) return;
  const world::World& world = run_.world();
  moment.deeds.digest = world.digest();
  if (event.input != nullptr) {
    if (const auto* received = std::get_if<Received>(event.input)) {
      moment.deeds.received = received->frame;
    }
  }
  moment.deeds.actions = event.effects->actions;
  if (const Node* node = world.node(event.node)) moment.deeds.random = node->random_fingerprint();
  if (const workload::Application* application = world.application(event.node)) {
    moment.deeds.random = absorb(moment.deeds.random, application->random_fingerprint());
  }
}

Result<bool> RunningEvents::next() {
  if (!moments_.empty()) moments_.pop_front();
  bool goes_on = true;
  while (moments_.empty() && goes_on) goes_on = run_.step();
  return !moments_.empty();
}

std::vector<StateLines::Line> RunningEvents::state(std::uint32_t node) const {
  const Node* running = run_.world().node(world::NodeIndex(node));
  if (running == nullptr) return {};
  StateLines lines;
  running->describe(lines);
  return lines.lines();
}

Ending RunningEvents::ending() const {
  const run::Outcome outcome = run::judge(run_);
  Ending out = ending_of(run::to_json(outcome));
  out.digest = outcome.digest;
  out.events = outcome.events;
  return out;
}

}  // namespace logarium::explore
