#include "sim/outcome/group_report.hpp"

#include <algorithm>

#include "engine/base/note_group.hpp"
#include "sim/observers/note_word.hpp"
#include "sim/outcome/values_read.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {
namespace {

std::string reason_text(note::RebalanceReason reason) {
  std::string text = word_of(note::RebalanceStarted{{}, {}, reason, {}}, "reason");
  std::replace(text.begin(), text.end(), '-', ' ');
  return text;
}

std::string_view end_text(Rebalance::End end) {
  switch (end) {
    case Rebalance::End::kGoesOn:
      return "goes on";
    case Rebalance::End::kStable:
      return "stable";
    case Rebalance::End::kNobodyLeft:
      return "nobody left";
    case Rebalance::End::kDropped:
      return "dropped";
  }
  return "?";
}

class Teller {
 public:
  explicit Teller(const Run& run) : run_(run), topics_(run.driver().watch().names()) {}

  [[nodiscard]] GroupReport report(GroupRef ref, const GroupCosts::Group& group,
                                   const GroupCosts::Lag& lag) const {
    const Instant now = run_.world().now();
    const checkers::GroupState* known = run_.suite().state().groups().find(ref);
    GroupReport out;
    if (known != nullptr) out.group = known->name;
    const scenario::Roster& roster = run_.driver().roster();
    for (const auto& [name, members] : roster.members) {
      if (out.group.empty() && group_ref(name) == ref) out.group = name;
    }
    out.foreign = !roster.foreign.empty() && !roster.members.contains(out.group);
    for (const Rebalance& one : group.rebalances.all()) {
      out.rebalances.push_back(rebalance(one, now));
    }
    out.partition_time = group.partition_time_at(now);
    out.any_time = group.any_time_at(now);
    out.moved = group.moved();
    out.lag = lag.records;
    if (lag.records > 0) out.lag_partition = name_of(lag.partition);
    return out;
  }

 private:
  [[nodiscard]] std::string name_of(MemberRef member) const {
    const auto node = run_.group_costs().node_of(member);
    return node ? run_.world().name(*node) : std::string();
  }
  [[nodiscard]] std::string name_of(PartitionRef partition) const {
    const auto topic = topics_.find(partition.topic);
    const std::string name =
        topic == topics_.end() ? logarium::to_string(partition.topic) : topic->second;
    return logarium::to_string(TopicPartition{name, partition.partition});
  }
  [[nodiscard]] GroupReport::Rebalance rebalance(const Rebalance& one, Instant now) const {
    GroupReport::Rebalance out;
    out.at = one.began;
    for (const RebalanceReason& reason : one.reasons) {
      out.reasons.push_back({reason.at, reason_text(reason.reason), name_of(reason.member)});
    }
    out.more_reasons = one.more_reasons;
    out.end = end_text(one.end);
    const bool over = one.end != Rebalance::End::kGoesOn;
    out.took = (over ? one.ended : now) - one.began;
    out.generation = one.generation.value();
    out.members = one.members;
    out.waited_for = name_of(one.slowest);
    out.waited = one.waited;
    out.moved = one.moved;
    return out;
  }

  const Run& run_;
  std::map<Uuid, std::string> topics_;
};

}  // namespace

std::vector<GroupReport> group_reports(const Run& run, const ValuesRead& values) {
  const Teller teller(run);
  const auto lags = run.group_costs().greatest_lags(run.suite().state(), run.history());
  std::vector<GroupReport> out;
  for (const auto& [ref, group] : run.group_costs().groups()) {
    if (run.suite().state().is_fuzzed(ref)) continue;
    GroupReport& report = out.emplace_back(teller.report(ref, group, lags.at(ref)));
    for (const ValuesRead::Repeated& one : values.repeated) {
      if (run.history().readers()[one.reader].group == report.group) report.repeated += one.records;
    }
  }
  std::sort(out.begin(), out.end(),
            [](const GroupReport& a, const GroupReport& b) { return a.group < b.group; });
  return out;
}

}  // namespace logarium::run
