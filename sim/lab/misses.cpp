#include "sim/lab/misses.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/config/definition.hpp"
#include "engine/protocol/api_table.hpp"
#include "sim/outcome/idle_faults.hpp"
#include "sim/outcome/refusals.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/network.hpp"

namespace logarium::lab {
namespace {

using scenario::Realised;
using scenario::TargetKind;
using scenario::faults::MessageSelection;

std::string there_is_no(std::string_view kind, const std::string& name,
                        const std::vector<std::string>& known) {
  const std::string near = nearest_name(name, known);
  return fmt::format("there is no {} \"{}\"{}", kind, name,
                     near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near));
}

std::string missing_client(const Clients& clients, const std::string& pattern) {
  std::vector<std::string> heard;
  for (const auto& [id, client] : clients.all()) {
    if (client.requests == 0) continue;
    if (scenario::fits_pattern(pattern, id)) return {};
    heard.push_back(id);
  }
  constexpr std::size_t kShown = 5;
  heard.resize(std::min(heard.size(), kShown));
  return fmt::format(
      "no client has used the client.id \"{}\"{}", pattern,
      heard.empty() ? "" : fmt::format("; clients seen: {}", fmt::join(heard, ", ")));
}

std::string missing_in(const run::Run& run, const Clients& clients,
                       const scenario::Target& target) {
  if (target.kind == TargetKind::kRandom) return missing_in(run, clients, target.inner.front());
  if (target.kind == TargetKind::kClient) {
    return run.world().find(target.name) && !clients.all().contains(target.name)
               ? ""
               : missing_client(clients, target.name);
  }
  if (target.kind == TargetKind::kMembers) return missing_group(run, target.name);
  if (target.topic.empty()) return {};
  return missing_partition(run, fmt::format("{}-{}", target.topic, target.partition));
}

// "; there is no topic ...", of the first name in the fault that names nothing.
std::string hint_at_names(const run::Run& run, const Clients& clients,
                          const scenario::Fault& fault) {
  const scenario::Action& action = fault.action;
  std::vector<std::string> targets = fault.when ? fault.when->from : std::vector<std::string>{};
  for (const auto* side : {&action->target, &action->from, &action->to}) {
    targets.insert(targets.end(), side->begin(), side->end());
  }
  const scenario::Action::Subjects named = action.subjects();
  std::string hint;
  if (!named.partition.empty()) hint = missing_partition(run, named.partition);
  if (hint.empty() && !named.topic.empty()) hint = missing_topic(run, named.topic);
  if (hint.empty() && !named.group.empty()) hint = missing_group(run, named.group);
  for (const std::string& text : targets) {
    if (hint.empty()) hint = missing_in(run, clients, *scenario::parse_target(text).target);
  }
  return hint.empty() ? "" : "; " + hint;
}

std::string without_trigger(const scenario::Fault& fault, const scenario::Progress& progress) {
  if (fault.when) {
    return fmt::format("its trigger did not occur: {} (seen {} times)", when_text(*fault.when),
                       progress.occurrences);
  }
  if (!fault.after.empty()) return fmt::format("it was waiting for fault \"{}\"", fault.after);
  if (fault.every)
    return "its first interval has not passed: every " + to_string(Duration{fault.every->least()});
  return "its time was not reached: at " + to_string(fault.at ? fault.at->duration() : Duration{});
}

// A fault that has no such keys selects all messages.
MessageSelection keys_of(const scenario::Action& action) {
  const auto* keys = action.as<MessageSelection>();
  return keys != nullptr ? *keys : MessageSelection{};
}

// The requests of real clients, measured against a fault of messages as it struck.
class NearestRequest {
 public:
  NearestRequest(const run::Run& run, const scenario::Action& action, const Realised& struck)
      : run_(run),
        action_(action),
        struck_(struck),
        keys_(keys_of(action)),
        selection_(keys_.selection(run.driver().watch())) {}

  void measure(const Client& client, NodeIndex broker, const Client::Asked& asked) {
    const std::vector<std::string_view> reasons = differences(client, broker, asked);
    const protocol::ApiEntry* api = keys_.api.empty() ? nullptr : protocol::find_api(keys_.api);
    const std::int16_t key = asked.request.body->api_key();
    const bool other_api = api != nullptr && static_cast<std::int16_t>(api->key) != key;
    // Any request of the right API is nearer than one of another; of equals the later one is.
    const Distance distance{other_api, reasons.size(), -asked.at.ns};
    if (best_ && *best_ <= distance) return;
    best_ = distance;
    text_ = fmt::format("{} of client({}) to {}: {}{}{}",
                        protocol::name_of(static_cast<protocol::ApiKey>(key)), client.id,
                        object_of(asked.request, broker), other_api ? "other API" : "",
                        other_api && !reasons.empty() ? ", " : "", fmt::join(reasons, ", "));
    if (!other_api && reasons.empty()) text_ += "it led to no message that the fault matches";
  }
  [[nodiscard]] std::string text() const { return best_ ? text_ : "no client sent a request"; }

 private:
  using Distance = std::tuple<bool, std::size_t, std::int64_t>;

  [[nodiscard]] static bool has(const std::vector<NodeIndex>& nodes, NodeIndex node) {
    return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
  }
  [[nodiscard]] static bool is_on(const std::vector<std::string>& targets,
                                  const std::vector<NodeIndex>& nodes, const Client& client) {
    return targets.empty() || has(nodes, client.node) ||
           scenario::names_foreign(targets, client.id);
  }

  [[nodiscard]] std::vector<std::string_view> differences(const Client& client, NodeIndex broker,
                                                          const Client::Asked& asked) const {
    std::vector<std::string_view> out;
    const bool link = action_.descriptor().is_link();
    const bool sends = is_on(action_->from, struck_.from, client);
    const bool receives = link && is_on(action_->receivers(), struck_.to, client);
    const bool there = has(link ? struck_.to : struck_.nodes, broker);
    const bool back = link && has(struck_.from, broker);
    if (!(sends && there) && !(receives && back)) {
      out.emplace_back(sends || (receives && !there) ? "other broker" : "other client");
    }
    constexpr std::array<std::string_view, 5> kWords = {"", "other version", "other group",
                                                        "other partition", "other topic"};
    const world::Mismatch mismatch = selection_.mismatch({asked.request, &asked.request});
    if (mismatch != world::Mismatch::kNone)
      out.push_back(kWords[static_cast<std::size_t>(mismatch)]);
    const Instant began = *run_.driver().ready_at() + struck_.at;
    if (asked.at < began) out.emplace_back("before the fault began");
    if (struck_.lasted && asked.at > began + *struck_.lasted)
      out.emplace_back("after it had ended");
    return out;
  }

  // "orders-1", or the broker where the request names no partition.
  [[nodiscard]] std::string object_of(const Frame& request, NodeIndex broker) const {
    std::string where = scenario::target_of(broker, run_.driver().roster());
    if (!keys_.versions.empty()) where += fmt::format(" in version {}", request.api_version);
    const std::vector<std::string> groups = world::groups_of(*request.body);
    if (!keys_.group.empty() && !groups.empty()) return "group " + groups.front();
    const std::vector<world::Subject> subjects = world::subjects_of(*request.body);
    if (!selection_.partitions || subjects.empty()) return where;
    const world::Subject& first = subjects.front();
    const std::string* known = run_.driver().watch().name_of(first.id);
    const std::string& topic = known != nullptr ? *known : first.topic;
    return first.partition ? fmt::format("{}-{}", topic, *first.partition) : topic;
  }

  const run::Run& run_;
  const scenario::Action& action_;
  const Realised& struck_;
  MessageSelection keys_;
  world::Selection selection_;
  std::optional<Distance> best_;
  std::string text_;
};

std::string without_message(const run::Run& run, const Clients& clients, std::size_t index,
                            std::uint64_t seen) {
  const scenario::Action& action = run.plan().model.faults[index].action;
  if (seen >= static_cast<std::uint64_t>(keys_of(action).nth.value())) {
    return fmt::format("{} matched, but \"share\" selected none", seen);
  }
  if (seen > 0)
    return fmt::format("{} matched, but \"nth\" is {}", seen, keys_of(action).nth.value());
  const auto& all = run.driver().realised();
  const auto last = std::find_if(all.rbegin(), all.rend(),
                                 [index](const Realised& one) { return one.fault == index; });
  NearestRequest nearest(run, action, *last);
  for (const auto& [id, client] : clients.all()) {
    for (const auto& [where, asked] : client.last) nearest.measure(client, where.first, asked);
  }
  return nearest.text();
}

std::string reason_for_miss(const run::Run& run, const Clients& clients, std::size_t index) {
  const scenario::Fault& fault = run.plan().model.faults[index];
  const scenario::Descriptor& kind = fault.action.descriptor();
  const scenario::FaultOutcome& outcome = run.driver().outcomes()[index];
  const scenario::Progress progress = run.driver().progress(run.world(), index);
  if (outcome.fired == 0) return without_trigger(fault, progress);
  if (outcome.applied == 0) {
    if (outcome.over_budget > 0) return "the fault budget did not allow it";
    const bool moves = fault.action.as<scenario::faults::Election>() != nullptr;
    return moves ? "the ISR had no matching broker other than the leader"
                 : "its target matched nothing, or nothing in a suitable state";
  }
  if (progress.asking) return "the cluster has not answered yet";
  if (kind.is_admin()) return "the cluster answered " + run::not_done_of(run, index).error;
  if (kind.layer == scenario::Descriptor::Layer::kDeadline)
    return "no server had such a session or transaction to expire";
  if (kind.layer == scenario::Descriptor::Layer::kTls) return "there was no new TLS handshake";
  if (!kind.hits_messages()) return "no disk operation matched";
  return without_message(run, clients, index, progress.tally.seen);
}

}  // namespace

std::string nearest_miss(const run::Run& run, const Clients& clients, std::size_t index) {
  return printable(reason_for_miss(run, clients, index) +
                   hint_at_names(run, clients, run.plan().model.faults[index]));
}

std::string why_without_effect(const run::Run& run, std::size_t index) {
  if (!run::had_effect(run, index))
    return std::string(run::to_string(*run::why_idle(run, index).begin()));
  // Every name has a coordinator, a misspelt one too.
  const scenario::Action& action = run.plan().model.faults[index].action;
  const auto* moves = action.as<scenario::faults::MoveCoordinator>();
  std::string missing = moves == nullptr ? "" : missing_group(run, moves->group);
  for (const auto* side : {&action->target, &action->from, &action->to}) {
    for (const std::string& text : *side) {
      const scenario::Target target = *scenario::parse_target(text).target;
      if (missing.empty() && target.kind == TargetKind::kCoordinator)
        missing = missing_group(run, target.name);
    }
  }
  return printable(missing);
}

std::string missing_topic(const run::Run& run, const std::string& topic) {
  const scenario::Watch& watch = run.driver().watch();
  if (watch.find(topic, 0) != nullptr) return {};
  std::vector<std::string> known;
  for (const auto& [id, name] : watch.names()) {
    if (watch.find(name, 0) != nullptr) known.push_back(name);
  }
  return there_is_no("topic", topic, known);
}

std::string missing_partition(const run::Run& run, const std::string& partition) {
  const auto named = scenario::parse_partition(partition);
  if (!named) return there_is_no("partition", partition, {});
  if (run.driver().watch().find(named->topic, named->partition) != nullptr) return {};
  const std::string topic = missing_topic(run, named->topic);
  return topic.empty() ? there_is_no("partition", partition, {}) : topic;
}

std::string missing_group(const run::Run& run, const std::string& group) {
  std::vector<std::string> known;
  for (const checkers::GroupState& one : run.suite().state().groups().all()) {
    if (one.name == group) return {};
    known.push_back(one.name);
  }
  return there_is_no("group", group, known);
}

}  // namespace logarium::lab
