#include "sim/drill/measured.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <span>
#include <utility>

#include "engine/base/time_text.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/txn/records.hpp"
#include "sim/experiments/experiments.hpp"
#include "sim/judge/judge.hpp"
#include "sim/judge/remarks.hpp"
#include "sim/plots/collector.hpp"
#include "sim/scenario/clients.hpp"

namespace logarium::drill {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ClientImpact, writes_ms, reads_ms, commits_ms, new_records_ms,
                                   partitions, partition_ms, lost, not_stored, explained_losses,
                                   cause, stalls_transactions)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Trial, setting, from, to, set, wait, before_ms, after_ms, helps,
                                   problem, harmful, side_effects)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Measured, verdict, reason, may_miss_loss, possible_losses,
                                   digest, all, transactions, topics, failed, outage_ms, errors,
                                   records, any_acked, p99_write_ms, p99_end_to_end_ms, causes,
                                   exits, settings, owners, trials, plots, unended)

namespace {

using run::Impact;
using PeriodsByPartition =
    std::map<std::pair<std::string, std::int32_t>, std::vector<history::Period>>;

// Calls `visit` with each wait, the topic that it counts for, and the figure that it belongs to.
template <class AnyImpact, class Visit>
void for_each_wait(AnyImpact& impact, const Visit& visit) {
  for (auto& wait : impact.unwritable) visit(wait, wait.topic, &ClientImpact::writes_ms);
  for (auto& wait : impact.unacknowledged) visit(wait, wait.topic, &ClientImpact::writes_ms);
  for (auto& wait : impact.unreadable) visit(wait, wait.topic, &ClientImpact::reads_ms);
  for (auto& wait : impact.unreplicated) visit(wait, wait.topic, &ClientImpact::reads_ms);
  for (auto& wait : impact.offset_commits)
    visit(wait, std::string(group::kOffsetsTopic), &ClientImpact::commits_ms);
  for (auto& wait : impact.uncommitted) {
    const std::string& via = wait.reasons.front().via;
    visit(wait, via.empty() ? std::string(txn::kStateTopic) : via.substr(0, via.rfind('-')),
          &ClientImpact::commits_ms);
  }
}

std::vector<std::string> causes_of(const Impact::Wait& wait) {
  constexpr std::size_t kCausesMax = 2;
  std::vector<std::pair<std::string, Duration>> causes;
  for (const Impact::Reason& reason : wait.reasons) {
    std::string text = reason.text;
    auto same = std::find_if(causes.begin(), causes.end(),
                             [&text](const auto& one) { return one.first == text; });
    if (same == causes.end()) same = causes.insert(same, {std::move(text), Duration{}});
    same->second = same->second + reason.lasted;
  }
  std::stable_sort(causes.begin(), causes.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  std::vector<std::string> out;
  for (const auto& [text, lasted] : causes) {
    if (out.size() == kCausesMax || (!out.empty() && lasted * 5 < wait.total)) break;
    out.push_back(fmt::format("{} s: {}", in_seconds(lasted, 1), text));
    if (const Impact::Stretch& longest = wait.longest();
        out.size() == 1 && (longest.to - longest.from) * 4 < wait.total) {
      out.back() += fmt::format(" ({} waits of up to {} s)", wait.stretches.size(),
                                in_seconds(longest.to - longest.from, 1));
    }
  }
  return out;
}

// Clients by the names that waits have for them: nodes, groups and transactional ids.
using ClientNames = std::map<std::string, std::string>;

ClientNames client_names(const scenario::Model& model) {
  ClientNames out;
  const std::vector<std::string> addresses = scenario::client_addresses(model);
  for (const auto& [index, node] : scenario::client_nodes(model)) {
    const scenario::Client& client = model.clients[index];
    const std::string& own = addresses[index];
    const bool reads = client.kind == scenario::ClientKind::kConsumer;
    const std::string name = client.group.empty() ? (reads ? "consumer " : "producer ") + own
                             : reads              ? "group " + client.group
                                                  : "client " + own;
    out[node] = name;
    if (!client.group.empty()) out.emplace(client.group, name);
    if (scenario::is_transactional(client))
      out.emplace(scenario::transactional_id(client, node), name);
  }
  return out;
}

// Empty for a wait of all producers, each of which has its own wait as well.
std::string setting_owner(const ClientNames& clients, const Impact::Wait& wait,
                          const Impact::Reason& reason) {
  const run::Advice& advice = reason.cause.advice;
  // A value on the brokers would apply to every topic that has none of its own.
  if (advice.setting == "min.insync.replicas" && advice.scope == run::Advice::Scope::kBroker)
    return fmt::format("topic {}", group::kOffsetsTopic);
  if (advice.scope == run::Advice::Scope::kBroker) {
    const bool of_controllers = advice.setting == "broker.session.timeout.ms" ||
                                advice.setting.starts_with("controller.quorum.");
    return of_controllers ? "controllers" : "brokers";
  }
  if (advice.scope == run::Advice::Scope::kTopic) {
    const std::string topic =
        reason.via.empty() ? wait.topic : reason.via.substr(0, reason.via.rfind('-'));
    return topic.empty() ? "" : "topic " + topic;
  }
  // A client may wait for another one's timeout, as a reader does for an open transaction.
  for (const std::string& name : {reason.node, wait.who}) {
    if (clients.contains(name)) return clients.at(name);
  }
  return wait.who;
}

// The configs that create an internal topic have no effect once the scenario lists it, as a drill's
// does if there are enough brokers. Its advice is that of the topics at risk.
bool creates_listed_topic(const scenario::Model& model, std::string_view setting) {
  return std::ranges::any_of(model.topics, [setting](const scenario::Topic& topic) {
    return (topic.name == group::kOffsetsTopic && setting.starts_with("offsets.topic.")) ||
           (topic.name == txn::kStateTopic && setting.starts_with("transaction.state.log."));
  });
}

void add_settings(const scenario::Model& model, const Impact& impact, Measured& out) {
  const ClientNames clients = client_names(model);
  for_each_wait(impact, [&](const Impact::Wait& wait, const std::string&, auto) {
    for (const Impact::Reason& reason : wait.reasons) {
      const run::Advice& advice = reason.cause.advice;
      if (advice.setting.empty() || creates_listed_topic(model, advice.setting)) continue;
      // Durability is not worth a small part of a wait.
      if (!run::risk_of(advice.setting).empty() && reason.lasted * 10 < wait.total) continue;
      const std::string setting(advice.setting);
      out.settings[setting] = std::max(out.settings[setting], reason.lasted.whole_ms());
      if (const std::string owner = setting_owner(clients, wait, reason); !owner.empty())
        out.owners[setting][value_text(advice, advice.value)].insert(owner);
    }
  });
}

// The times in which it did not just wait for a batch or a fetch to fill.
std::vector<history::Period> without_batching(const Impact::Wait& wait) {
  std::vector<history::Period> out;
  for (const Impact::Stretch& one : wait.stretches) {
    const auto& phases = one.phases;
    for (std::size_t i = 0; i < phases.size(); ++i) {
      if (!is_batching(phases[i].cause))
        out.push_back({phases[i].from, i + 1 < phases.size() ? phases[i + 1].from : one.to});
    }
  }
  return out;
}

// Of the waits within a tenth of the longest, the one whose main cause cost all clients most time.
// Batching counts only if nothing else makes a client wait.
const Impact::Wait* typical_longest(const Impact& impact) {
  std::map<run::Why, Duration> costs;
  Duration longest, longest_outage;
  for_each_wait(impact, [&](const Impact::Wait& wait, const std::string&, auto) {
    longest = std::max(longest, wait.total);
    longest_outage = std::max(longest_outage, wait.total - wait.batching());
    for (const Impact::Reason& reason : wait.reasons)
      costs[reason.cause.why] = costs[reason.cause.why] + reason.lasted;
  });
  const auto is_long = [&](const Impact::Wait& wait) {
    return longest_outage > history::kStall
               ? (wait.total - wait.batching()) * 10 >= longest_outage * 9
               : wait.total * 10 >= longest * 9;
  };
  const auto rank = [&costs](const Impact::Wait& wait) {
    return std::pair(costs.at(wait.reasons.front().cause.why), wait.total);
  };
  const Impact::Wait* best = nullptr;
  for_each_wait(impact, [&](const Impact::Wait& wait, const std::string&, auto) {
    if (is_long(wait) && (best == nullptr || rank(wait) > rank(*best))) best = &wait;
  });
  return best;
}

void add_new_records(const Impact& impact, Measured& out) {
  PeriodsByPartition partitions;
  for (const auto* waits : {&impact.unwritable, &impact.unreplicated}) {
    for (const Impact::Wait& wait : *waits) {
      for (const Impact::Stretch& one : wait.stretches)
        partitions[{wait.topic, wait.partition}].push_back({one.from, one.to});
    }
  }
  for (const auto& [partition, periods] : partitions) {
    for (ClientImpact* sum : {&out.all, &out.topics[partition.first]})
      sum->new_records_ms = std::max(sum->new_records_ms, time_covered(periods).whole_ms());
  }
}

void add_wait(const Impact::Wait& wait, std::int64_t ClientImpact::*figure, ClientImpact& sum) {
  const std::int64_t ms = wait.total.whole_ms();
  if (ms > sum.longest_ms()) sum.cause = causes_of(wait).front();
  sum.*figure = std::max(sum.*figure, ms);
}

// No other wait shows how long a transaction has needed an internal topic.
void add_internal_parts(const Impact::Wait& wait, Measured& out) {
  std::map<std::string, Duration> parts;
  for (const Impact::Reason& reason : wait.reasons) {
    const std::string topic = reason.via.substr(0, reason.via.rfind('-'));
    if (metadata::is_internal(topic)) parts[topic] = parts[topic] + reason.lasted;
  }
  for (const auto& [topic, lasted] : parts) {
    if (lasted <= history::kStall) continue;
    std::int64_t& longest = out.topics[topic].commits_ms;
    longest = std::max(longest, lasted.whole_ms());
  }
}

// A client whose transaction is stalled writes to none of its partitions, although none of its
// records may be waiting there.
void add_stalled_writers(const scenario::Model& model, const Layout& layout, const Impact& impact,
                         PeriodsByPartition& partitions, PeriodsByPartition& outages,
                         Measured& out) {
  std::multimap<std::string, std::string> written;  // by transactional id
  for (const scenario::TransactionalNode& node : scenario::transactional_nodes(model))
    written.emplace(node.id, model.clients[node.client].topic);
  for (const Impact::Wait& wait : impact.uncommitted) {
    add_wait(wait, &ClientImpact::commits_ms, out.transactions);
    add_internal_parts(wait, out);
    const std::vector<history::Period> periods = without_batching(wait);
    for (auto [one, end] = written.equal_range(wait.who); one != end; ++one) {
      const std::string& topic = one->second;
      add_wait(wait, &ClientImpact::commits_ms, out.topics[topic]);
      if (!layout.topics.contains(topic)) continue;
      for (const auto& [index, bytes] : layout.topics.at(topic).in_use) {
        for (PeriodsByPartition* of : {&partitions, &outages})
          (*of)[{topic, static_cast<std::int32_t>(index)}].append_range(periods);
      }
    }
  }
}

void add_waits(const scenario::Model& model, const Layout& layout, const Impact& impact,
               Measured& out) {
  PeriodsByPartition partitions, outages;
  for_each_wait(impact, [&](const Impact::Wait& wait, const std::string& topic, auto figure) {
    for (ClientImpact* sum : {&out.all, &out.topics[topic]}) add_wait(wait, figure, *sum);
    if (wait.stretches.back().open) {
      out.unended.insert(figure == &ClientImpact::writes_ms  ? "writes"
                         : figure == &ClientImpact::reads_ms ? "reads"
                                                             : "commits");
    }
    if (wait.topic.empty() && wait.group.empty()) {
      out.topics[topic].stalls_transactions = metadata::is_internal(topic);
      return;
    }
    outages[wait.topic.empty() ? std::pair(wait.group, -1) : std::pair(topic, wait.partition)]
        .append_range(without_batching(wait));
    if (wait.topic.empty()) return;
    for (const Impact::Stretch& one : wait.stretches)
      partitions[{topic, wait.partition}].push_back({one.from, one.to});
  });
  add_stalled_writers(model, layout, impact, partitions, outages, out);
  for (const auto& [partition, periods] : partitions) {
    const std::int64_t ms = history::time_covered(periods).whole_ms();
    for (ClientImpact* sum : {&out.all, &out.topics[partition.first]}) {
      ++sum->partitions;
      sum->partition_ms += ms;
    }
  }
  for (const auto& [partition, periods] : outages)
    out.outage_ms += history::time_covered(periods).whole_ms();
  if (const Impact::Wait* longest = typical_longest(impact)) out.causes = causes_of(*longest);
}

std::vector<Trial> trials_of(const scenario::Model& model, run::Outcome outcome,
                             const std::vector<std::string>& settings) {
  for_each_wait(outcome.impact, [&settings](Impact::Wait& wait, const std::string&, auto) {
    for (Impact::Reason& reason : wait.reasons) {
      if (std::count(settings.begin(), settings.end(), reason.cause.advice.setting) == 0)
        reason.cause.advice = {};
    }
  });
  // A drill ranks no single slow record.
  outcome.impact.longest_write = outcome.impact.longest_replication =
      outcome.impact.longest_read = {};
  std::vector<Trial> out;
  for (const run::Experiment& one : run::try_advice(model, outcome, {})) {
    // A second trial only shows that a longer timeout is worse.
    if (!out.empty() && out.back().setting == one.setting) continue;
    // A wait of up to a second counts as none.
    const bool gains = std::max(one.after, history::kStall) * 20 < one.before * 19;
    out.push_back({one.setting, one.from, one.to, one.settings, one.subject, one.before.whole_ms(),
                   one.after.whole_ms(), one.effect && gains && !one.harmful, one.problem,
                   one.harmful, one.side_effects});
  }
  return out;
}

run::Outcome outcome_of(const scenario::Model& model, std::uint64_t seed, Duration warm_up,
                        const Wanted& wanted, Measured& out) {
  std::optional<plots::Collector> collector;
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(model, seed)));
  if (wanted.plots) collector.emplace(run);
  run.to_end();
  if (collector) out.plots = plots::encode(collector->series());
  for (const run::Milestones::Entry& one : run.milestones().entries()) {
    if (one.kind == run::Milestones::Entry::Kind::kExited)
      out.exits[one.detail].insert(run.world().name(*one.node));
  }
  run::Evidence evidence;
  evidence.warm_up = warm_up;
  run::Outcome outcome = run::judge(run, evidence);
  if (outcome.verdict != run::Verdict::kPass) {
    const run::Reason reason = run::reason_of(outcome);
    out.reason = reason.text();
    out.may_miss_loss = reason.of_possible_loss;
  }
  for (const run::PossibleLoss& loss : outcome.possible_losses) {
    if (!loss.acks_one) out.possible_losses[loss.topic] = loss.reason.text();
  }
  return outcome;
}

// Copiers and transfers do the work of an aborted transaction again.
std::int64_t aborted_by_producers(const scenario::Model& model, const run::Outcome& outcome) {
  std::set<std::string> names;
  for (const auto& [index, name] : scenario::client_nodes(model)) {
    if (scenario::transaction_duration_of(model.clients[index])) names.insert(name);
  }
  std::int64_t sum = 0;
  for (const run::Records::Producer& one : outcome.records.producers)
    sum += names.contains(one.client) ? one.stored.aborted : 0;
  return sum;
}

}  // namespace

std::int64_t ClientImpact::longest_ms() const {
  return std::max({writes_ms, reads_ms, commits_ms, new_records_ms});
}

Measured measure(const scenario::Model& model, std::uint64_t seed, const Layout& layout,
                 Duration warm_up, const Wanted& wanted) {
  Measured out;
  run::Outcome outcome = outcome_of(model, seed, warm_up, wanted, out);
  out.verdict = outcome.verdict;
  out.digest = outcome.digest;
  out.failed = outcome.counts["failed"];
  out.errors = run::failed_sends(outcome);
  using Names = std::span<const char* const>;
  for (const Names names : {Names(kMissed), Names(kDisordered)}) {
    for (const char* name : names) {
      const std::int64_t records = name == std::string_view("aborted records")
                                       ? aborted_by_producers(model, outcome)
                                       : outcome.counts[name];
      if (records > 0) out.records[name] = records;
    }
  }
  out.any_acked = outcome.impact.writes.records > 0;
  out.p99_write_ms = outcome.impact.writes.p99.whole_ms();
  out.p99_end_to_end_ms = outcome.impact.end_to_end.p99.whole_ms();
  add_waits(model, layout, outcome.impact, out);
  add_new_records(outcome.impact, out);
  add_settings(model, outcome.impact, out);
  out.all.lost = outcome.counts["lost"];
  for (const auto& [name, topic] : layout.topics) {
    if (const std::int64_t lost = outcome.counts["lost in " + name]) out.topics[name].lost = lost;
  }
  for (const run::Records::Producer& one : outcome.records.producers) {
    if (one.stored.unstored == 0) continue;
    for (ClientImpact* sum : {&out.all, &out.topics[one.sent.topic]})
      sum->not_stored += one.stored.unstored;
  }
  out.all.explained_losses = outcome.counts["explained losses"];
  for (const checkers::ExplainedLoss& loss : outcome.explained) {
    const auto topic = out.topics.find(outcome.topic_names[loss.partition.topic]);
    if (topic != out.topics.end()) topic->second.explained_losses += loss.next - loss.base;
  }
  if (!wanted.trials.empty()) out.trials = trials_of(model, std::move(outcome), wanted.trials);
  return out;
}

explore::SeedResult to_result(const Measured& measured, std::uint64_t number) {
  explore::SeedResult result;
  result.seed = number;
  result.reason =
      nlohmann::json(measured).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return result;
}

Measured from_result(const explore::SeedResult& result) {
  if (result.property != explore::kCrash)
    return nlohmann::json::parse(result.reason).get<Measured>();
  Measured crashed;
  crashed.verdict = run::Verdict::kFail;
  crashed.reason = result.reason;
  return crashed;
}

}  // namespace logarium::drill
