// How a stretch without a reader came about and ended, and which settings made it as long.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/note_values.hpp"
#include "viz/model/group_words.hpp"
#include "viz/model/groups.hpp"

namespace logarium::viz {
namespace {

// Waits below this are nobody's trouble.
constexpr Duration kTroubleMin = milliseconds(500);

bool has_newer_protocol(const RunIndex& index, const GroupHistory& group) {
  return index.labels().members_of(group.ref).newer_protocol;
}
std::string session_setting(const RunIndex& index, const GroupHistory& group) {
  return has_newer_protocol(index, group) ? "group.consumer.session.timeout.ms"
                                          : "session.timeout.ms";
}

// "session.timeout.ms = 10000"; the name alone where its value is not known.
std::string setting_of(const RunIndex& index, const GroupHistory& group, const std::string& name) {
  const auto of_group = index.story().group_configs.find(group.name);
  if (of_group != index.story().group_configs.end()) {
    const auto found = of_group->second.find(name);
    if (found != of_group->second.end()) return fmt::format("{} = {}", name, found->second);
  }
  const std::string otherwise(index.labels().setting(name));
  return otherwise.empty() ? name : fmt::format("{} = {}", name, otherwise);
}

class GapTeller {
 public:
  GapTeller(const RunIndex& index, const GroupHistory& group, PartitionRef partition,
            const ReadGap& gap)
      : index_(index), labels_(index.labels()), group_(group), partition_(partition), gap_(gap) {}

  GapStory tell() {
    begin();
    for (const run::Rebalance& one : group_.rebalances.all()) {
      const bool over = one.end != run::Rebalance::End::kGoesOn;
      if (over && one.last < gap_.first) continue;
      if (gap_.last != 0 && one.first > gap_.last) break;
      rebalance(one);
    }
    end();
    std::stable_sort(out_.lines.begin(), out_.lines.end(),
                     [](const CauseLine& a, const CauseLine& b) { return a.event < b.event; });
    return std::move(out_);
  }

 private:
  void line(std::uint64_t event, Instant time, std::uint32_t node, std::string text) {
    out_.lines.push_back({event, labels_.clock().text(time), labels_.brief(node), std::move(text)});
  }
  [[nodiscard]] std::string name() const { return labels_.partition(partition_); }
  [[nodiscard]] std::string setting(const std::string& name) const {
    return setting_of(index_, group_, name);
  }

  void begin() {
    if (gap_.added) {
      line(gap_.first, gap_.from, coordinator_at(gap_.first), name() + " is added to its topic");
      if (!has_newer_protocol(index_, group_))
        advise(fmt::format("the group rebalances when its members notice the partition ({})",
                           setting("metadata.max.age.ms")));
    }
    if (gap_.before == nullptr) return;
    const Holding& was = *gap_.before;
    if (gap_.silence != nullptr) {
      line(gap_.first, gap_.from, was.node, "hangs and stops reading " + name());
      return advise(hangs(*gap_.silence));
    }
    static constexpr std::string_view kHow[] = {
        "has",
        "gave up",
        "learned that it was removed from the group, and lost",
        "closed its consumer and released",
        "died while it owned",
        "was removed from the group while it owned",
        "lost the deleted partition"};
    line(was.last, was.to, was.node,
         fmt::format("{} {}", kHow[static_cast<std::size_t>(was.end)], name()));
  }

  // Until when the group put up with a member that stands still, and by which setting.
  [[nodiscard]] std::string hangs(const Silence& silence) const {
    std::string out = fmt::format("{} hangs since {} s", labels_.brief(silence.node),
                                  labels_.clock().text(silence.from));
    const std::string timeout = setting(session_setting(index_, group_));
    for (const run::Rebalance& rebalance : group_.rebalances.all()) {
      for (const run::RebalanceReason& one : rebalance.reasons) {
        if (one.event < silence.first || !expired(one, silence.node)) continue;
        return out + fmt::format("; {} removes it at {} s", timeout, labels_.clock().text(one.at));
      }
    }
    if (silence.last != 0)
      out += fmt::format(" and resumes at {} s", labels_.clock().text(silence.to));
    return out + fmt::format("; {} sets how long the group waits for it", timeout);
  }
  [[nodiscard]] bool expired(const run::RebalanceReason& reason, std::uint32_t node) const {
    if (reason.reason != note::RebalanceReason::kSessionExpired) return false;
    return std::any_of(group_.members.begin(), group_.members.end(), [&](const Membership& one) {
      return one.id == reason.member && one.node == node;
    });
  }

  void rebalance(const run::Rebalance& one) {
    const std::uint32_t coordinator = coordinator_at(one.first);
    for (std::size_t i = 0; i < one.reasons.size();) {
      const run::RebalanceReason& reason = one.reasons[i];
      std::size_t same = i;  // as when many members come at once
      for (; same < one.reasons.size() && one.reasons[same].reason == reason.reason; ++same) {
        why(one.reasons[same]);
      }
      std::string text = "rebalance: " + reason_of(reason, labels_);
      if (same - i > 1) text += fmt::format(", and {} more", same - i - 1);
      line(reason.event, reason.at, coordinator, std::move(text));
      i = same;
    }
    if (one.end != run::Rebalance::End::kStable) return;
    std::string text = fmt::format("{} is stable with {}", words_of(one.generation),
                                   counted(one.members, "member"));
    const bool waited = one.slowest.value() != 0 && one.waited >= kTroubleMin;
    if (waited) {
      const std::string slowest = labels_.member(one.slowest);
      text += fmt::format("; all others waited {} for {}", how_long(one.waited), slowest);
      slow(one, slowest);
    }
    line(one.last, one.ended, coordinator_at(one.last), std::move(text));
  }
  [[nodiscard]] std::uint32_t coordinator_at(std::uint64_t event) const {
    const GroupHistory::State* state = group_.state_at(event);
    return state != nullptr        ? state->coordinator
           : group_.states.empty() ? 0
                                   : group_.states.front().coordinator;
  }

  // A reason that a setting has to do with.
  void why(const run::RebalanceReason& reason) {
    using note::RebalanceReason;
    const bool hung = gap_.silence != nullptr && expired(reason, gap_.silence->node);
    if (reason.reason == RebalanceReason::kSessionExpired && !hung) {
      const Duration silent =
          gap_.before != nullptr && gap_.before->end == HoldingEnd::kDown && reason.at > gap_.from
              ? reason.at - gap_.from
              : Duration{};
      advise(fmt::format("the group waited {}for the session of {} to expire ({}); {}",
                         silent >= kTroubleMin ? how_long(silent) + " " : "",
                         labels_.member(reason.member), setting(session_setting(index_, group_)),
                         labels_.members_of(group_.ref).are_static
                             ? "a static member keeps its place also when it closes"
                             : "a consumer that closes cleanly leaves at once"));
    }
    if (reason.reason == RebalanceReason::kMemberLeft && polled_too_late(reason)) {
      advise(
          fmt::format("{} left the group because its application polled too late: lower "
                      "max.poll.records or raise {}",
                      labels_.member(reason.member), setting("max.poll.interval.ms")));
    }
  }
  // It left, and had lost its partitions rather than closed.
  [[nodiscard]] bool polled_too_late(const run::RebalanceReason& reason) const {
    const auto of = std::find_if(group_.members.begin(), group_.members.end(),
                                 [&](const Membership& one) { return one.id == reason.member; });
    if (of == group_.members.end()) return false;
    for (const auto& [ref, holdings] : group_.partitions) {
      for (const Holding& one : holdings) {
        if (one.node == of->node && one.end == HoldingEnd::kLost && one.last <= reason.event &&
            reason.at - one.to < seconds(1)) {
          return true;
        }
      }
    }
    return false;
  }
  void slow(const run::Rebalance& one, const std::string& slowest) {
    if (&one == &group_.rebalances.all().front()) {
      return advise(tell_assembly(index_, group_));
    }
    // It never responded, and the reason for its removal has the advice.
    const auto removes_it = [&one](const run::RebalanceReason& reason) {
      return reason.member == one.slowest &&
             reason.reason == note::RebalanceReason::kSessionExpired;
    };
    if (std::ranges::any_of(one.reasons, removes_it)) return;
    const bool newer = has_newer_protocol(index_, group_);
    advise(fmt::format(
        "the group waited {} for {}, which responds after its next heartbeat ({}) and poll "
        "(max.poll.records); {} limits it",
        how_long(one.waited), slowest,
        setting(newer ? "group.consumer.heartbeat.interval.ms" : "heartbeat.interval.ms"),
        setting("max.poll.interval.ms")));
  }

  void end() {
    if (gap_.after == nullptr) return;
    const Holding& next = *gap_.after;
    const std::string waited = how_long(gap_.to - gap_.from);
    const bool woke = gap_.last != next.first;
    line(gap_.last, gap_.to, next.node,
         woke ? fmt::format("resumes reading {} after {}", name(), waited)
         : gap_.silence != nullptr
             ? fmt::format("got {}, which nobody had read for {}", name(), waited)
             : fmt::format("got {} after {} without an owner", name(), waited));
    const bool back = gap_.before != nullptr && gap_.before->end == HoldingEnd::kGivenUp &&
                      gap_.before->node == next.node;
    if (back && gap_.to - gap_.from >= kTroubleMin) {
      advise(
          fmt::format("{} got it back: with partition.assignment.strategy = cooperative-sticky, "
                      "or group.protocol = consumer, it would have kept it",
                      labels_.brief(next.node)));
    }
  }
  void advise(std::string text) {
    if (std::find(out_.advice.begin(), out_.advice.end(), text) == out_.advice.end()) {
      out_.advice.push_back(std::move(text));
    }
  }

  const RunIndex& index_;
  const Labels& labels_;
  const GroupHistory& group_;
  PartitionRef partition_;
  const ReadGap& gap_;
  GapStory out_;
};

}  // namespace

std::string tell_assembly(const RunIndex& index, const GroupHistory& group) {
  const run::Rebalance* first = group.first_assembly();
  if (first == nullptr || first->ended - first->began < kTroubleMin) return "";
  std::string out = fmt::format("the first rebalance took {}; totals leave it out",
                                how_long(first->ended - first->began));
  if (has_newer_protocol(index, group)) return out;
  return out + fmt::format(": {} makes a new group wait for more members",
                           setting_of(index, group, "group.initial.rebalance.delay.ms"));
}

GapStory tell_gap(const RunIndex& index, const GroupHistory& group, PartitionRef partition,
                  const ReadGap& gap) {
  return GapTeller(index, group, partition, gap).tell();
}

}  // namespace logarium::viz
