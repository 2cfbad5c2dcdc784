#include "sim/lab/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/config/definition.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/checkers/catalogue.hpp"
#include "sim/lab/standing.hpp"
#include "sim/run/judge.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/topic_count.hpp"

namespace logarium::lab {
namespace {

constexpr std::size_t kSkipsShown = 3;

// Adds to an outcome what the simulator cannot know.
class Amender {
 public:
  Amender(const Lab& lab, const Judging& judging, run::Outcome& outcome)
      : lab_(lab), run_(lab.run()), judging_(judging), outcome_(outcome) {}

  void amend() {
    const Fates fates(run_, lab_.ledger(), judging_.topics);
    keep_what_is_known();
    keep_own_topics();
    if (run_.plan().model.clients.empty()) keep_acked_losses();
    add_writes(fates);
    add_duplicates(fates);
    add_skipped();
    add_faults();
    add_lag();
    add_unknown_names();
    const std::vector<std::string> undone =
        left_undone(run_, lab_.clients(), fates, judging_.topics);
    outcome_.remarks.insert(outcome_.remarks.begin(), undone.begin(), undone.end());
    if (lab_.ledger().totals().full) {
      outcome_.reasons.emplace_back(
          "the lab is full: it keeps every record, and has refused more with POLICY_VIOLATION; "
          "--memory gives it room");
    }
  }

 private:
  void keep_what_is_known() {
    if (run_.plan().model.clients.empty()) {
      std::erase_if(outcome_.counts,
                    [](const auto& one) { return is_of_simulated_clients(one.first); });
      outcome_.availability.tells_of_reads = false;
    }
    for (const auto& [id, topic] : outcome_.topic_names)
      outcome_.counts.try_emplace("lost in " + topic);
    outcome_.counts.erase(fmt::format("lost in {}", kMetadataTopic));
    // The other properties hold of simulated clients among themselves.
    const auto has_asked = [](const auto& one) { return one.second.requests > 0; };
    if (std::none_of(lab_.clients().all().begin(), lab_.clients().all().end(), has_asked)) return;
    const auto is_void = [](const checkers::Violation& one) {
      return one.property.id != "ENSURE" && !checkers::is_of_servers(one.property);
    };
    if (std::erase_if(outcome_.violations, is_void) > 0) {
      outcome_.violation_count = outcome_.violations.size();
    }
  }

  void keep_own_topics() {
    std::erase_if(outcome_.explained, [this](const checkers::ExplainedLoss& loss) {
      if (fits_any(judging_.topics, outcome_.topic_names[loss.partition.topic])) return false;
      outcome_.counts["lost"] -= loss.next - loss.base;
      outcome_.counts["explained losses"] -= loss.next - loss.base;
      return true;
    });
  }

  // A loss is told of all that was committed, whether a producer has heard of it or not.
  void keep_acked_losses() {
    if (outcome_.explained.empty()) return;
    std::multimap<std::pair<PartitionRef, Offset>, const Attempt*> acked;  // by the last offset
    for (const Attempt& attempt : lab_.ledger().attempts()) {
      if (attempt.outcome != Attempt::Outcome::kAcked) continue;
      acked.insert(
          {{attempt.partition, attempt.base + (attempt.batch.record_count - 1)}, &attempt});
    }
    for (const checkers::ExplainedLoss& loss : outcome_.explained) {
      run::OffsetRanges gone;
      const auto end = acked.lower_bound({loss.partition, loss.next});
      for (auto at = acked.lower_bound({loss.partition, loss.base}); at != end; ++at) {
        if (at->second->sent > loss.time) continue;
        gone.add(std::max(at->second->base, loss.base), at->first.second + 1);
      }
      std::int64_t others = loss.next - loss.base;
      for (const auto& [from, next] : gone.ranges()) others -= next - from;
      outcome_.counts["lost"] -= others;
      const auto of_topic =
          outcome_.counts.find("lost in " + outcome_.topic_names[loss.partition.topic]);
      if (of_topic != outcome_.counts.end()) of_topic->second -= others;
    }
  }

  void add_writes(const Fates& fates) {
    const Ledger::Totals& totals = lab_.ledger().totals();
    std::int64_t acked = 0, unknown = 0, failed = 0, unanswered = 0;
    std::map<std::int16_t, std::int64_t> errors;
    for (const Fate& fate : fates.all()) {
      acked += fate.acked;
      unknown += fate.unknown;
      failed += fate.failed;
      unanswered += fate.unanswered;
      if (fate.failed > 0 && fate.last->error != 0) errors[fate.last->error] += fate.failed;
    }
    auto& counts = outcome_.counts;
    counts["acked"] += acked - totals.told_acked;
    counts["unknown"] += unknown;
    counts["failed"] += failed;
    counts["sent with acks=0"] += unanswered;
    if (!scenario::has_transactions(run_.plan().model)) {
      counts["committed transactions"] = totals.committed;
      counts["aborted transactions"] = totals.aborted;
    }
    for (const auto& [error, records] : errors) {
      outcome_.remarks.push_back(
          fmt::format("{} refused with {} and not stored", records,
                      protocol::name_of(static_cast<protocol::ErrorCode>(error))));
    }
    if (unknown > 0 && !judging_.unique) {
      outcome_.remarks.emplace_back(
          "an application that sends again what has an unknown outcome may store it twice; "
          "\"unique\": \"key\" looks for that");
    }
  }

  void add_duplicates(const Fates& fates) {
    const Fates::Duplicates found = fates.duplicates(judging_.unique);
    outcome_.counts["duplicates"] += found.records;
    for (const std::string& example : found.examples) outcome_.remarks.push_back(example);
    if (found.without == 0) return;
    (found.compared == 0 ? outcome_.reasons : outcome_.remarks)
        .push_back(fmt::format("{} records lack what is to be unique, and were not compared",
                               found.without));
  }

  void add_skipped() {
    const checkers::ClusterState& state = run_.suite().state();
    std::size_t shown = 0;
    for (const auto& [name, members] : run_.driver().roster().foreign_members) {
      const checkers::GroupState* group = state.groups().find(group_ref(name));
      if (group == nullptr || run_.driver().roster().members.contains(name)) continue;
      for (const checkers::GroupPartition& partition : group->partitions) {
        const std::string& topic = outcome_.topic_names[partition.ref.topic];
        if (!fits_any(judging_.topics, topic)) continue;
        const run::Skipped skipped =
            run::skipped_by(state, partition, sent_to_group(lab_, name, partition.ref),
                            lab_.ledger().first_commit(group->ref, partition.ref));
        outcome_.counts["skipped"] += skipped.records;
        if (!skipped.first || ++shown > kSkipsShown) continue;
        outcome_.remarks.push_back(fmt::format(
            "group {} has committed past {} records of {}-{} that no member was sent, from offset "
            "{} on",
            printable(name), skipped.records, topic, partition.ref.partition.value(),
            skipped.first->value()));
      }
    }
  }

  void add_lag() {
    if (judging_.topics.empty()) return;
    std::int64_t& lag = outcome_.counts["lag"] = 0;
    for (const checkers::GroupState& group : run_.suite().state().groups().all()) {
      lag += lag_of(run_, group.name, judging_.topics).value_or(0);
    }
  }

  // A name that fits nothing would let everything pass.
  void add_unknown_names() {
    std::vector<std::string> topics, wanted = judging_.topics;
    for (const auto& [id, name] : outcome_.topic_names) topics.push_back(name);
    const scenario::Expect& expect = judging_.expect ? *judging_.expect : run_.plan().model.expect;
    for (const auto& [name, most] : expect.at_most) {
      if (const auto of_topic = scenario::topic_count(name)) wanted.emplace_back(of_topic->topic);
    }
    add_unfitting("topic", wanted, topics);
    add_unfitting("fault", judging_.labels, lab_.faults().ids());
  }

  void add_unfitting(std::string_view kind, const std::vector<std::string>& patterns,
                     const std::vector<std::string>& names) {
    for (const std::string& pattern : patterns) {
      const auto fits = [&pattern](const auto& name) {
        return scenario::fits_pattern(pattern, name);
      };
      if (std::any_of(names.begin(), names.end(), fits)) continue;
      const std::string near = nearest_name(pattern, names);
      outcome_.reasons.push_back(
          printable(fmt::format("there has been no {} \"{}\"{}", kind, pattern,
                                near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near))));
    }
  }

  void add_faults() {
    for (const std::string& id : lab_.faults().ids()) {
      if (!fits_any(judging_.labels, id)) continue;
      const FaultStatus status = lab_.faults().status(id);
      if (status.tally.hits > 0 && status.nearest.empty()) {
        const bool expires = status.action.starts_with("expire");
        if (expires)
          outcome_.remarks.insert(outcome_.remarks.end(), status.remarks.begin(),
                                  status.remarks.end());
      } else if (status.wanted) {
        outcome_.reasons.push_back(
            fmt::format("fault {} {} ({}); nearest: {}", id,
                        status.tally.hits > 0 ? "fired in vain" : "never fired",
                        printable(status.action), status.nearest));
      }
    }
  }

  const Lab& lab_;
  const run::Run& run_;
  const Judging& judging_;
  run::Outcome& outcome_;
};

// A scenario may expect what only its own clients would tell; returns what was left out.
std::vector<std::string> leave_out_unknowable(scenario::Expect& expect) {
  std::vector<std::string> left_out;
  for (auto* limits : {&expect.at_least, &expect.at_most}) {
    std::erase_if(*limits, [&left_out](const auto& limit) {
      if (is_of_simulated_clients(limit.first)) left_out.push_back(limit.first);
      return is_of_simulated_clients(limit.first);
    });
  }
  if (std::exchange(expect.read_back, scenario::ReadBack::kAny) != scenario::ReadBack::kAny) {
    left_out.emplace_back("read back");
  }
  return left_out;
}

}  // namespace

run::OffsetRanges sent_to_group(const Lab& lab, const std::string& group, PartitionRef partition) {
  run::OffsetRanges sent;
  std::vector<NodeIndex> readers = lab.run().driver().roster().foreign_members.at(group);
  // Who commits for a group that nobody joins need not be who reads.
  bool joined = false;
  std::vector<NodeIndex> alone;
  for (const auto& [id, client] : lab.clients().all()) {
    const auto own = client.groups.find(group);
    joined = joined || (own != client.groups.end() && own->second.joined);
    if (client.groups.empty()) alone.push_back(client.node);
  }
  if (!joined) readers.insert(readers.end(), alone.begin(), alone.end());
  for (const NodeIndex member : readers) {
    const auto read = lab.ledger().reads().find({member, partition});
    if (read != lab.ledger().reads().end()) sent.add(read->second.offsets);
  }
  return sent;
}

run::Outcome verdict_of(const Lab& lab, const Judging& judging, std::string unrest) {
  run::Run copy = lab.run();
  scenario::Expect expect = judging.expect.value_or(copy.plan().model.expect);
  std::vector<std::string> left_out;
  if (copy.plan().model.clients.empty()) left_out = leave_out_unknowable(expect);
  copy.driver().expect(expect);
  for (const Attempt& attempt : lab.ledger().attempts()) {
    const bool waits = attempt.outcome == Attempt::Outcome::kOpen;
    if (waits && attempt.partition.topic != kZeroUuid) {
      copy.foreign_write_ended(lab.ledger().write_of(attempt));
    }
  }
  const std::string as_it_stands = unrest.empty() && !copy.over() ? lab.unrest() : "";
  copy.conclude(std::move(unrest));
  run::Outcome outcome = run::judge(copy, [&](run::Outcome& so_far) {
    Amender(lab, judging, so_far).amend();
    if (!as_it_stands.empty())
      so_far.remarks.push_back("the cluster is not whole: " + as_it_stands);
    for (const std::string& name : left_out) {
      so_far.remarks.push_back(
          fmt::format("\"{}\" is known of simulated clients only, and is not judged", name));
    }
  });
  outcome.wall = outcome.simulated;
  return outcome;
}

}  // namespace logarium::lab
