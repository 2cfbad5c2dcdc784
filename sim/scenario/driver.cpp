#include "sim/scenario/driver.hpp"

#include <algorithm>

#include "engine/base/note_host.hpp"
#include "engine/base/note_security.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/metadata/image.hpp"
#include "engine/server/expire.hpp"
#include "engine/server/server_node.hpp"
#include "engine/zookeeper/node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/faults/security.hpp"
#include "sim/scenario/security.hpp"
#include "sim/workload/admin_application.hpp"

namespace logarium::scenario {
namespace {

// Empty when the server does not know the topic.
std::string topic_name_at(const world::World& world, world::NodeIndex server, Uuid id) {
  if (const checkers::ForeignServer* foreign = checkers::foreign_server_at(world, server)) {
    return foreign->topic(id).value_or(checkers::TopicPromise{}).name;
  }
  const auto* node = dynamic_cast<const server::ServerNode*>(world.node(server));
  const metadata::ImageRef image = node == nullptr ? nullptr : node->image();
  const metadata::Topic* topic = image == nullptr ? nullptr : image->topic(id);
  return topic == nullptr ? "" : topic->name;
}

}  // namespace

std::string_view stage_name(Stage stage) {
  switch (stage) {
    case Stage::kStarting:
      return "starting";
    case Stage::kChaos:
      return "chaos";
    case Stage::kQuiesce:
      return "quiesce";
    case Stage::kOver:
      return "over";
  }
  return {};
}

Driver::Driver(PlanRef plan, RosterRef roster, Openness openness)
    : plan_(std::move(plan)),
      roster_(std::move(roster)),
      openness_(openness),
      budget_(*plan_),
      heeded_(Watch::interests() | budget_.interests() |
              NoteSet::of<note::ProcessEnded, note::RebalanceCompleted>()) {
  away_ = roster_->to_join;
  // What is armed later must know how things stand.
  const auto has_until = [](const Fault& fault) { return fault.until.has_value(); };
  if (openness != Openness::kClosed ||
      std::any_of(plan_->model.faults.begin(), plan_->model.faults.end(), has_until)) {
    heeded_ = heeded_ | Watch::of_states();
  }
  const std::size_t faults = plan_->model.faults.size();
  outcomes_.resize(faults);
  const Random root = Random(plan_->seed).derive("driver");
  for (std::size_t i = 0; i < faults; ++i) random_.push_back(root.derive("fault", i));
}

void Driver::plan_for(Instant when, Due due) {
  agenda_.emplace(std::pair(when, next_order_++), due);
}

void Driver::start(world::World& world) {
  for (const world::NodeIndex server : roster_->servers) world.start(server);
  world.start(roster_->admin);
  plan_for(world.now() + kReadyMax, Deadline{});
}

std::optional<Instant> Driver::deadline() const {
  if (!ready_at_) return std::nullopt;
  return *ready_at_ + plan_->chaos + quiesce_within();
}

bool Driver::step(world::World& world) {
  if (stage_ == Stage::kOver) return false;
  if (acts_next(world)) {
    perform_next(world);
  } else if (!world.step()) {
    stage_ = Stage::kOver;
  }
  if (stage_ == Stage::kStarting && may_be_ready_) check_ready(world);
  if (stage_ != Stage::kStarting && !watch_.unnamed().empty()) learn_names(world);
  if (triggers_.wants_faults()) look_at_faults(world);
  return stage_ != Stage::kOver;
}

void Driver::perform_next(world::World& world) {
  if (next_due() > world.now()) world.run_until(next_due());
  const Due what = agenda_.begin()->second;
  agenda_.erase(agenda_.begin());
  perform(world, what);
  if (world.failure()) stage_ = Stage::kOver;
}

void Driver::perform(world::World& world, const Due& due) {
  if (const auto* one = std::get_if<Fire>(&due)) {
    if (stage_ == Stage::kChaos) fire(world, one->fault);
  } else if (const auto* end = std::get_if<End>(&due)) {
    end_running(world, end->running);
  } else if (const auto* start = std::get_if<StartNode>(&due)) {
    // The end of the power loss starts a client whose time has come meanwhile.
    const auto has_no_power = [&](const auto& running) {
      return plan_->model.faults[running.second.fault].action.template as<faults::PowerLoss>() !=
                 nullptr &&
             std::ranges::count(running.second.hit.nodes, start->node) > 0;
    };
    if (world.incarnation(start->node) != Incarnation(0) ||
        std::ranges::none_of(running_, has_no_power))
      shutdowns_.start(world, start->node);
  } else if (const auto* next = std::get_if<Give>(&due)) {
    commands_.send_next(world, next->queue);
  } else if (std::holds_alternative<Heal>(due)) {
    heal(world);
  } else if (std::holds_alternative<Readmit>(due)) {
    readmit(world);
  } else {
    never_ready_ = !ready_at_;
    if (never_ready_) failure_ = "the cluster was not ready after " + to_string(kReadyMax);
    stage_ = Stage::kOver;
  }
}

void Driver::prolong(Duration by) {
  ENSURE(stage_ == Stage::kOver && healed_at_);
  prolonged_ = prolonged_ + by;
  stage_ = Stage::kQuiesce;
  plan_for(*healed_at_ + quiesce_within(), Deadline{});
}

void Driver::check_ready(world::World& world) {
  may_be_ready_ = false;
  const auto* admin =
      dynamic_cast<const workload::AdminApplication*>(world.application(roster_->admin));
  if (admin == nullptr) return;
  if (!admin->failure().empty()) {
    failure_ = admin->failure();
    stage_ = Stage::kOver;
  } else if (admin->ready()) {
    // The metadata names leaders before the brokers have created their logs.
    const auto creates_logs = [&world](world::NodeIndex server) {
      return world.disk_backlog(server) > kReadyBacklogMax;
    };
    may_be_ready_ = std::any_of(roster_->servers.begin(), roster_->servers.end(), creates_logs);
    if (!may_be_ready_) become_ready(world);
  }
}

void Driver::become_ready(world::World& world) {
  stage_ = Stage::kChaos;
  ready_at_ = world.now();
  learn_names(world);
  // Those that set up partitions with more replicas than the others of their topic.
  notes_seen_[note_index<note::ReassignmentCompleted>()] = 0;
  notes_at_ready_ = notes_seen_;
  agenda_.clear();
  const Instant ready = world.now();
  const Model& model = plan_->model;
  world.end_load_at(ready + plan_->chaos);
  for (const world::NodeIndex client : roster_->clients) {
    const Duration after = model.clients[roster_->client_of.at(client)].start.duration();
    if (!away_.contains(client)) plan_for(ready + after, StartNode{client});
  }
  for (const world::NodeIndex fuzzer : roster_->fuzzers) plan_for(ready, StartNode{fuzzer});
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const auto& at = model.faults[i].at;
    if (at && at->duration() < plan_->chaos) plan_for(ready + at->duration(), Fire{i});
  }
  if (openness_ != Openness::kEndless) plan_for(ready + plan_->chaos, Heal{});
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    if (model.faults[i].when) arm(ready, i);
  }
}

void Driver::arm(Instant now, std::size_t index) {
  if (!triggers_.arm(key_of_fault(index), *plan_->model.faults[index].when, watch_)) {
    fired_.push_back(key_of_fault(index));
    plan_fired(now);
  }
  heeded_ = heeded_ | triggers_.interests();
}

void Driver::plan_fired(Instant now) {
  for (const Triggers::Key key : fired_) {
    const std::size_t index = key / 2;
    if (key == key_of_fault(index)) {
      plan_for(now + plan_->model.faults[index].delay.duration(), Fire{index});
    } else {
      plan_for(now, End{index});
    }
  }
  fired_.clear();
}

void Driver::look_at_faults(const world::World& world) {
  const auto fired_so_far = [&](const std::string& label) {
    std::uint64_t hits = 0;
    for (std::size_t i = 0; i < outcomes_.size(); ++i) {
      if (outcomes_[i].applied == 0 || plan_->model.faults[i].label != label) continue;
      hits += progress(world, i).tally.hits;
    }
    return hits;
  };
  triggers_.on_faults(fired_so_far, fired_);
  plan_fired(world.now());
}

void Driver::learn_names(world::World& world) {
  const std::vector<Uuid> unnamed = watch_.unnamed();
  for (const Uuid id : unnamed) {
    for (const world::NodeIndex server : roster_->servers) {
      const std::string name = topic_name_at(world, server, id);
      if (name.empty()) continue;
      watch_.name_topic(id, name);
      world.name_topic(id, name);
      break;
    }
  }
}

void Driver::on_event(const world::EventView& event) {
  if (event.node == roster_->admin) may_be_ready_ = true;
  for (const Note& note : event.effects->notes) {
    ++notes_seen_[note.index()];
    if (heeded_.has(note.index())) heed(event, note);
    if (note.is<note::RequestDenied>() || note.is<note::AuthenticationFailed>())
      hear_denial(event, note);
  }
  if (!commands_.empty()) hear_answers(event);
  if (triggers_.wants_marks()) {
    triggers_.on_marks(situation(), event, fired_);
    plan_fired(event.time);
  }
  if (!triggers_.wants_requests()) return;
  if (const std::optional<Occurrence> request = request_in(event)) {
    triggers_.on_request(situation(), *request, fired_);
    plan_fired(event.time);
  }
}

// The user of a real client is not known here, nor that of a forwarded request.
void Driver::hear_denial(const world::EventView& event, const Note& note) {
  const auto client = roster_->client_of.find(world::NodeIndex(event.origin.node));
  const std::string user =
      client == roster_->client_of.end() ? "" : user_of(plan_->model.clients[client->second]);
  std::set<std::size_t> active = being_undone_;
  for (const auto& [key, running] : running_) active.insert(running.fault);
  for (const std::size_t fault : active) {
    const auto* operation = plan_->model.faults[fault].action.as<faults::AdminFault>();
    if (operation == nullptr || !operation->may_cause(note, user)) continue;
    const auto* change = dynamic_cast<const faults::AclChange*>(operation);
    if (change == nullptr || change->covers(note.get<note::RequestDenied>(), event, watch_))
      ++outcomes_[fault].denials;
  }
}

void Driver::hear_answers(const world::EventView& event) {
  for (const Commands::Answered& answered : commands_.take_answers(event)) {
    FaultOutcome& outcome = outcomes_[answered.asked.fault];
    if (const auto* expired = dynamic_cast<const server::Expired*>(answered.result.get())) {
      outcome.tally.seen = outcome.tally.hits += static_cast<std::uint64_t>(expired->deadlines);
      outcome.early = std::max(outcome.early, expired->early);
    }
    if (const auto* ended =
            dynamic_cast<const zookeeper::SessionsExpired*>(answered.result.get())) {
      outcome.tally.seen = outcome.tally.hits += static_cast<std::uint64_t>(ended->sessions);
      outcome.early = std::max(outcome.early, ended->early);
    }
    // It lasts until the request that undoes it is carried out.
    if (std::ranges::count(outcome.commands, answered.id) == 0)
      being_undone_.erase(answered.asked.fault);
    if (event.node == roster_->admin && event.time - answered.asked.at > seconds(1))
      late_answers_.push_back({answered.asked.fault, answered.id, answered.asked.at, event.time});
    if (!commands_.in(answered.asked.queue).empty())
      plan_for(event.time, Give{answered.asked.queue});
  }
}

void Driver::heed(const world::EventView& event, const Note& note) {
  NodeId coordinator;
  if (note.is<note::GroupStateChanged>()) {
    for (const auto& [id, node] : roster_->by_id) {
      if (node == event.node) coordinator = id;
    }
  }
  const bool is_new = watch_.on_note(event.node, note, coordinator);
  budget_.on_note(event.node, note, *roster_, watch_);
  if (const auto* ended = note.get_if<note::ProcessEnded>()) {
    shutdowns_.stopping.erase(event.node);
    commands_.process_ended(event.node);
    if (shutdowns_.to_restart.erase(event.node) > 0) {
      plan_for(event.time, StartNode{event.node});
    } else if (ended->cause == note::EndCause::kOwnFault) {
      revive(event.node, event.time);
    }
  }
  if (stage_ != Stage::kChaos || !is_new) return;
  triggers_.on_note(situation(), event.node, note, fired_);
  plan_fired(event.time);
}

// A broker that could not register for a minute gives up, as Kafka's does
// (initial.broker.registration.timeout.ms), and that may be just after the heal. Whoever looks
// after it starts it again; once, since what is broken for good is to be seen.
void Driver::revive(world::NodeIndex node, Instant now) {
  if (stage_ != Stage::kQuiesce || plan_->heal != HealKind::kAll) return;
  const bool serves = !roster_->client_of.contains(node) && node != roster_->admin;
  if (serves && revived_.insert(node).second) plan_for(now, StartNode{node});
}

bool Driver::happened(const std::string& what, bool since_ready) const {
  bool is_label = false;
  for (std::size_t i = 0; i < outcomes_.size(); ++i) {
    if (plan_->model.faults[i].label != what) continue;
    if (outcomes_[i].applied > 0) return true;
    is_label = true;
  }
  for (std::size_t i = 0; i < note_kinds() && !is_label; ++i) {
    if (note_name(i) == what) return notes_seen_[i] > (since_ready ? notes_at_ready_[i] : 0);
  }
  return false;
}

void Driver::describe(StateVisitor& v) const {
  visit(v, "stage", stage_);
  visit(v, "watch", watch_);
  visit(v, "triggers", triggers_);
  visit(v, "faults applied", realised_.size());
  visit(v, "due", agenda_.size());
}

}  // namespace logarium::scenario
