#include "sim/experiments/experiments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

#include "engine/group/coordinator.hpp"
#include "sim/impact/wait_lists.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/sample_resolution.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::run {
namespace {

// The wait in which a setting had its greatest part.
struct Claim {
  const WaitList* list = nullptr;
  const Impact::Wait* wait = nullptr;
  const Impact::Reason* reason = nullptr;

  [[nodiscard]] Duration rest() const { return wait->total - reason->lasted; }
};

// Controllers have the shared value, even if each broker has its own.
std::int64_t greatest_of_brokers(const scenario::Cluster& cluster, const std::string& name) {
  const std::int64_t shared =
      scenario::config_number(cluster.config, scenario::ConfigKind::kServer, name);
  std::int64_t most = shared;
  for (const scenario::BrokerOverride& one : cluster.per_broker)
    most = std::max(most, scenario::config_number(one.config, name, shared));
  return most;
}

std::vector<std::string> settings_for(const scenario::Model& resolved, const Advice& advice,
                                      std::int64_t value) {
  constexpr std::array<std::string_view, 4> kScopes = {"broker:", "topic:", "client:", ""};
  std::vector<std::string> out = {fmt::format("{}{}={}",
                                              kScopes[static_cast<std::size_t>(advice.scope)],
                                              advice.setting, value_text(advice, value))};
  if (!advice.bound.empty() && value / advice.bound_divisor <
                                   greatest_of_brokers(resolved.cluster, std::string(advice.bound)))
    out.push_back(fmt::format("broker:{}={}", advice.bound, value / advice.bound_divisor));
  if (!advice.partner.empty()) out.push_back(fmt::format("broker:{}={}", advice.partner, value));
  return out;
}

// A wait names a node, a group or a transactional id. One that names nobody is of all producers of
// its topic.
bool waits(const scenario::Model& resolved, std::size_t index, const Impact::Wait& wait) {
  const scenario::Client& client = resolved.clients.at(index);
  if (wait.who.empty()) return client.topic == wait.topic;
  return client.group == wait.who ||
         std::ranges::any_of(scenario::client_nodes(resolved), [&](const auto& node) {
           return node.client == index &&
                  (node.name == wait.who ||
                   scenario::transactional_id(client, node.name) == wait.who);
         });
}

// What an experiment does to the clients' values, their own or the defaults.
struct Changes {
  bool blamed = false;     // one had the value that the report names
  bool wrong_way = false;  // one went further already
  bool times_out = false;  // a consumer's fetch.max.wait.ms forbids the new request.timeout.ms
};
Changes changes_in(const scenario::Model& resolved, const scenario::Model& changed,
                   const Advice& advice, std::int64_t value) {
  using scenario::ConfigKind;
  const std::string name(advice.setting);
  Changes out;
  const auto add = [&](const auto& before, const auto& after, ConfigKind kind) {
    if (!after.contains(name) || after.at(name).text != value_text(advice, value)) return;
    std::int64_t own = scenario::config_number(before, kind, name);
    // Without its maximum the backoff is constant.
    if (name == "reconnect.backoff.max.ms" && !before.contains(name))
      own = scenario::config_number(before, "reconnect.backoff.ms", own);
    out.blamed = out.blamed || own == advice.value;
    out.wrong_way = out.wrong_way || (own != value && (own < value) == (value < advice.value));
    // Every fetch that the broker holds would time out.
    if (name == "request.timeout.ms" && kind == ConfigKind::kConsumer && value < own)
      out.times_out |= value <= scenario::config_number(before, kind, "fetch.max.wait.ms");
  };
  for (std::size_t i = 0; i < changed.clients.size(); ++i) {
    const scenario::Client &before = resolved.clients.at(i), &after = changed.clients[i];
    const bool produces = before.kind == scenario::ClientKind::kProducer;
    add(before.config, after.config, produces ? ConfigKind::kProducer : ConfigKind::kConsumer);
    add(before.producer_config, after.producer_config, ConfigKind::kProducer);
  }
  return out;
}

// A topic or client keeps its value if that goes further, a client also if its config forbids the
// new one. A setting applies to both halves of a copier.
Result<scenario::Model> changed_model(const scenario::Model& model, const scenario::Model& resolved,
                                      const Claim& claim, std::int64_t value,
                                      Experiment& experiment) {
  const Advice& advice = claim.reason->cause.advice;
  const checkers::SettingChange change{{}, experiment.setting, experiment.from, experiment.to};
  scenario::Model with_faults = model;
  const bool by_fault = change_faults(with_faults, resolved, change);
  const auto apply = [&with_faults](const std::vector<std::string>& settings) {
    return scenario::with_settings(with_faults, settings, scenario::SameValue::kFine);
  };
  if (advice.scope == Advice::Scope::kTopic) {
    auto [some, keeps_any] = topic_settings(model, resolved, change);
    if (by_fault || (keeps_any && !some.empty())) {
      some.insert(some.end(), experiment.settings.begin() + 1, experiment.settings.end());
      experiment.settings = std::move(some);
    }
  }
  if (advice.scope == Advice::Scope::kBroker && advice.setting == "min.insync.replicas") {
    const std::string offsets(group::kOffsetsTopic);
    // The brokers' value stands for that of the offsets topic, unless the scenario lists the topic.
    if (std::ranges::count(model.topics, offsets, &scenario::Topic::name) > 0)
      experiment.settings.front() = fmt::format("topic:{}:{}={}", offsets, advice.setting, value);
    if (by_fault && goes_further(resolved, offsets, change))
      experiment.settings.erase(experiment.settings.begin());
  }
  Result<scenario::Model> everywhere = apply(experiment.settings);
  // A producer that notices new partitions later leaves their readers less to wait for.
  const bool of_readers =
      advice.setting == "metadata.max.age.ms" &&
      (claim.list->waits == &Impact::unreadable || claim.list->waits == &Impact::longest_read);
  if (advice.scope != Advice::Scope::kClient) return everywhere;
  if (everywhere && !of_readers) {
    const Changes all = changes_in(resolved, everywhere.value(), advice, value);
    if (!all.wrong_way && !all.times_out) return everywhere;
  }
  std::vector<std::string> each, one = experiment.settings;
  std::string kept;
  bool changes_blamed = false;
  const std::vector<std::string> addresses = scenario::client_addresses(model);
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    const scenario::Client& client = model.clients[i];
    const std::string& name = addresses[i];
    if (of_readers && client.kind == scenario::ClientKind::kProducer) continue;
    one.front() = fmt::format("client:{}:{}={}", name, experiment.setting, experiment.to);
    const Result<scenario::Model> alone = apply(one);
    if (!alone) {
      // A KIP-848 member beside classic ones has no timers of its own.
      const auto protocol = client.config.find("group.protocol");
      const bool newer = protocol != client.config.end() && protocol->second.text == "consumer";
      if (!everywhere && !newer && waits(resolved, i, *claim.wait)) return everywhere;
      continue;
    }
    const Changes changes = changes_in(resolved, alone.value(), advice, value);
    if (changes.wrong_way && changes.blamed && waits(resolved, i, *claim.wait)) kept = name;
    if (changes.times_out && waits(resolved, i, *claim.wait))
      return Error{fmt::format("it must stay above the fetch.max.wait.ms of {}", name)};
    if (changes.wrong_way || changes.times_out) continue;
    changes_blamed = changes_blamed || changes.blamed;
    each.push_back(one.front());
  }
  if (!everywhere && each.empty()) return everywhere;
  if (!kept.empty() || (everywhere && !changes_blamed)) {
    return Error{fmt::format("that would also {} the value of another consumer or producer {}",
                             value < advice.value ? "raise" : "lower",
                             kept.empty() ? "of the same name" : "named " + kept)};
  }
  each.insert(each.end(), one.begin() + 1, one.end());
  experiment.settings = each;
  return apply(each);
}

Duration longest_stretch(const Impact::Wait& wait) {
  return wait.longest().to - wait.longest().from;
}

// For how long `other` had the causes of `like`.
Duration time_like(const Impact::Wait& other, const Impact::Wait& like) {
  Duration out;
  for (const Impact::Reason& reason : other.reasons) {
    const auto is_alike = [&](const Impact::Reason& one) {
      return one.cause.why == reason.cause.why;
    };
    if (std::ranges::any_of(like.reasons, is_alike)) out = out + reason.lasted;
  }
  return out;
}

// Any change may send records without a key to other partitions, and the wait goes with them. This
// is the longest time that a wait in the topic has the claim's causes, of those in which it
// changed.
Duration moved_wait(const scenario::Model& model, const Claim& claim, const Impact& before,
                    const Impact& after) {
  const Impact::Wait& wait = *claim.wait;
  const auto has_no_keys = [&wait](const scenario::Client& one) {
    return one.kind == scenario::ClientKind::kProducer && one.topic == wait.topic &&
           !one.has_keys();
  };
  Duration out;
  if (claim.list->shown != nullptr || std::ranges::none_of(model.clients, has_no_keys)) return out;
  std::map<std::int32_t, Duration> earlier;
  for (const Impact::Wait& one : before.*claim.list->waits) {
    if (one.topic == wait.topic && one.who == wait.who)
      earlier[one.partition] = time_like(one, wait);
  }
  for (const Impact::Wait& one : after.*claim.list->waits) {
    if (one.topic != wait.topic || one.who != wait.who) continue;
    const Duration time = time_like(one, wait);
    if (std::abs((time - earlier[one.partition]).ns) > history::kStall.ns)
      out = std::max(out, time);
  }
  return out;
}

// Fills in what became of the claim's wait; without `again`, only how long it was.
void compare_wait(Experiment& out, const scenario::Model& model, const Claim& claim,
                  const Outcome& before, const Outcome* again) {
  const Impact::Wait& wait = *claim.wait;
  out.subject = claim.list->subject(wait.who, fmt::format("{}-{}", wait.topic, wait.partition));
  // Batching fills whatever time an outage leaves, and would hide the gain.
  const bool apart = wait.batching() > history::kStall && !is_batching(claim.reason->cause.why) &&
                     claim.list->shown == nullptr;
  const auto total_of = [apart](const Impact::Wait& one) {
    return apart ? one.total - one.batching() : one.total;
  };
  out.before = total_of(wait);
  if (apart) out.subject += ", apart from batching,";
  if (again == nullptr) return;
  const Outcome& after = *again;
  Duration longest;
  for (const Impact::Wait& same : after.impact.*claim.list->waits) {
    if (same.topic != wait.topic || same.partition != wait.partition || same.who != wait.who)
      continue;
    out.after = total_of(same);
    longest = longest_stretch(same);
  }
  if (const Duration moved = moved_wait(model, claim, before.impact, after.impact);
      !apart && out.after < out.before && moved > out.after + history::kStall) {
    out.subject = claim.list->subject(wait.who, wait.topic);
    out.after = moved;
    longest = longest_stretch(wait);
  }
  if (claim.list->waits == &Impact::longest_write) {
    const std::vector<Impact::Wait>& any = after.impact.longest_write;
    out.after = any.empty() ? after.impact.writes.max : any.front().total;
  }
  if (claim.list->waits == &Impact::longest_replication)
    out.after = milliseconds(after.counts.at("longest unreplicated"));
  if (claim.list->waits == &Impact::longest_read) out.after = after.impact.longest_unread;
  // Any change moves some random choices, and with them a backoff or two.
  const Duration noise = std::min(milliseconds(500), claim.reason->lasted / 4);
  out.effect = out.after - out.before > noise || out.before - out.after > noise;
  // Shorter waits that follow each other more often add up to the same.
  if (!out.effect && wait.stretches.size() > 1 && longest * 2 <= longest_stretch(wait)) {
    out.effect = out.of_longest = true;
    out.before = longest_stretch(wait);
    out.after = longest;
  }
  if (!out.harmful)
    out.problem =
        scenario::too_coarse_for(model, wait.topic, out.before - out.after, wait.partition);
  out.effect = out.effect && out.problem.empty();
}

// The waits that name one setting: in each list that in which it had its greatest part, and that
// with the least time for other causes.
struct Claims {
  Claim main;
  std::array<Claim, 2 * kWaitLists.size()> by_list;

  // A stall shows the effect better than one slow record does, unless it is far shorter.
  void offer(const Claim& claim) {
    const Duration lasted = claim.reason->lasted;
    if (main.reason == nullptr ||
        lasted > main.reason->lasted * (claim.list->shown == nullptr ? 1 : 3))
      main = claim;
    const auto index = static_cast<std::size_t>(claim.list - kWaitLists.data());
    Claim &longest = by_list[index], &purest = by_list[kWaitLists.size() + index];
    if (longest.reason == nullptr || lasted > longest.reason->lasted) longest = claim;
    if (purest.reason == nullptr || claim.rest() < purest.rest()) purest = claim;
  }
};

// Completes `out` by a run of the changed model. Empty when that was stopped.
std::optional<Experiment> measure_wait(Experiment out, const scenario::Model& model,
                                       const Result<scenario::Model>& changed,
                                       const Outcome& before, const RunOptions& options,
                                       const Finisher& finish, const Claims& claims) {
  if (!changed) {
    compare_wait(out, model, claims.main, before, nullptr);
    out.problem = changed.error().message;
    return out;
  }
  const std::optional<Outcome> again = run_again(changed.value(), before, options, finish);
  if (!again) return std::nullopt;
  add_side_effects(before, *again, out);
  compare_wait(out, model, claims.main, before, &*again);
  if (out.effect || out.harmful || !out.problem.empty()) return out;
  for (const Claim& claim : claims.by_list) {
    Experiment other;
    if (claim.reason != nullptr) compare_wait(other, model, claim, before, &*again);
    if (!other.effect || other.of_longest || other.after > other.before) continue;
    out.other_wait = {other.subject, other.before, other.after};
    break;
  }
  return out;
}

std::optional<Experiment> experiment(const scenario::Model& model, const Outcome& before,
                                     const RunOptions& options, const Finisher& finish,
                                     const Claims& claims, std::int64_t value) {
  const Advice& advice = claims.main.reason->cause.advice;
  Experiment out;
  out.setting = advice.setting;
  out.from = value_text(advice, advice.value);
  out.to = value_text(advice, value);
  const scenario::Model resolved = scenario::resolve(model, before.seed).model;
  out.settings = settings_for(resolved, advice, value);
  const Result<scenario::Model> changed = changed_model(model, resolved, claims.main, value, out);
  return measure_wait(std::move(out), model, changed, before, options, finish, claims);
}

constexpr std::string_view kThrottleRate = "*.replication.throttled.rate";

// The quota or throttle behind a cause; empty if there is none.
std::string_view limit_behind(const Cause& cause) {
  if (cause.why == Why::kThrottled) return cause.detail;
  const bool throttled = row_of(cause.why).name == row_of(Why::kReplicationThrottle).name;
  return throttled ? kThrottleRate : "";
}

// Null if the fault does not set it.
scenario::Number* limit_in(scenario::Fault& fault, std::string_view name) {
  if (auto* throttle = fault.action.as<scenario::faults::ThrottleReplication>())
    return name == kThrottleRate ? &throttle->limit : nullptr;
  auto* quota = fault.action.as<scenario::faults::SetQuota>();
  if (quota == nullptr) return nullptr;
  for (const auto& [key, value] : {std::pair{"producer_byte_rate", &quota->producer_byte_rate},
                                   std::pair{"consumer_byte_rate", &quota->consumer_byte_rate},
                                   std::pair{"request_percentage", &quota->request_percentage}}) {
    if (name == key && *value) return &**value;
  }
  return nullptr;
}

// Faults set these limits, and each now sets ten times as much. Empty if none sets this one.
std::optional<Experiment> raise_limit(scenario::Model& model, std::string_view name) {
  constexpr std::int64_t kFactor = 10;
  std::set<std::int64_t> values;
  for (scenario::Fault& fault : model.faults) {
    scenario::Number* limit = limit_in(fault, name);
    if (limit == nullptr || limit->greatest() == 0) continue;
    values.insert({limit->least(), limit->greatest()});
    *limit = scenario::Number::constant(kFactor * limit->greatest());
  }
  if (values.empty()) return std::nullopt;
  const auto unit =
      name == "request_percentage" ? scenario::Unit::kDecimal : scenario::Unit::kCount;
  Experiment out;
  out.setting = name;
  out.from = values.size() == 1 ? unit_text(unit, *values.begin()) : "several";
  out.to = values.size() == 1 ? unit_text(unit, kFactor * *values.begin()) : "ten times each";
  return out;
}

}  // namespace

std::vector<Experiment> try_advice(const scenario::Model& model, const Outcome& outcome,
                                   const RunOptions& options, const Finisher& finish) {
  std::map<std::string_view, Claims> claims, limits;
  for (const WaitList& list : kWaitLists) {
    for (const Impact::Wait& wait : outcome.impact.*list.waits) {
      if (!list.reports(outcome.impact, wait)) continue;
      for (const Impact::Reason& reason : wait.reasons) {
        const Claim claim{&list, &wait, &reason};
        if (!reason.cause.advice.setting.empty()) claims[reason.cause.advice.setting].offer(claim);
        if (!limit_behind(reason.cause).empty() && reason.lasted > history::kStall)
          limits[limit_behind(reason.cause)].offer(claim);
      }
    }
  }
  std::vector<Experiment> out;
  for (const auto& [setting, claim] : claims) {
    const Advice& advice = claim.main.reason->cause.advice;
    auto other = experiment(model, outcome, options, finish, claim, advice.other);
    if (!other) return out;
    out.push_back(*std::move(other));
    // A timeout that cannot be made short enough may still make the wait longer.
    if (out.back().effect || !setting.ends_with(".ms") || advice.other > advice.value ||
        advice.scope == Advice::Scope::kGroup)
      continue;
    auto longer = experiment(model, outcome, options, finish, claim, 2 * advice.value);
    if (!longer) return out;
    if (longer->effect && longer->after > longer->before) out.push_back(*std::move(longer));
  }
  for (const auto& [name, claim] : limits) {
    scenario::Model changed = model;
    std::optional<Experiment> raised = raise_limit(changed, name);
    if (!raised) continue;
    raised = measure_wait(*raised, model, changed, outcome, options, finish, claim);
    if (!raised) break;
    out.push_back(*std::move(raised));
  }
  return out;
}

std::string tried_text(const std::string& setting, const std::string& value) {
  return setting + (value == std::to_string(INT64_MAX) ? " turned off" : "=" + value);
}

std::string bound_text(const std::string& setting, const std::vector<std::string>& settings) {
  constexpr std::string_view kScope = "broker:";
  if (settings.empty() || !settings.back().starts_with(kScope) ||
      settings.back().starts_with(fmt::format("{}{}=", kScope, setting)))
    return {};
  return fmt::format("    needs {} on the brokers\n", settings.back().substr(kScope.size()));
}

std::string_view risk_of(std::string_view setting) {
  const bool risky = setting == "min.insync.replicas" || setting == "flush.messages" ||
                     setting == "transaction.state.log.min.isr" ||
                     setting == "unclean.leader.election.enable";
  return risky ? "a further failure can then lose acknowledged records" : "";
}

}  // namespace logarium::run
