#include "sim/lab/wire_read_doubts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "sim/judge/impact.hpp"

namespace logarium::lab {

void ReadDoubts::disconnected(NodeIndex client) {
  connected_.erase(client);
  std::erase_if(refused_, [client](const auto& one) { return one.first.first == client; });
  for (const auto& [member, periods] : may_hang_) {
    if (member.first == client) closed(client, member.second);
  }
}

void ReadDoubts::joins(NodeIndex client, history::ReaderId group, Duration poll_interval) {
  std::vector<history::Period>& periods = may_hang_[{client, group}];
  if (!periods.empty() && periods.back().to == kNever) return;
  // Its last poll may have come a little before its request.
  periods.push_back({run_.world().now() + poll_interval - history::kStall, kNever});
}

// A client sends the same request when its application unsubscribes and when it hangs.
void ReadDoubts::leaves(NodeIndex client, history::ReaderId group) {
  std::vector<history::Period>& periods = may_hang_[{client, group}];
  if (!periods.empty() && periods.back().from > run_.world().now()) periods.pop_back();
}

void ReadDoubts::closed(NodeIndex client, history::ReaderId group) {
  leaves(client, group);
  std::vector<history::Period>& periods = may_hang_[{client, group}];
  if (!periods.empty()) periods.back().to = std::min(periods.back().to, run_.world().now());
}

Duration ReadDoubts::unread_in(history::ReaderId group,
                               const std::vector<history::Period>& periods) const {
  Duration longest;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    const history::Reading* reading = run_.history().reading(group, ref);
    if (reading == nullptr) continue;
    std::vector<history::Reading::Stall> stalls = reading->stalls;
    if (reading->waiting) stalls.push_back({{*reading->waiting, run_.world().now()}});
    const run::CauseLog::Party party{run::CauseLog::Party::Kind::kReader, group, ref};
    Duration sum;
    for (const auto& stall : stalls) {
      for (const run::CauseLog::Phase& phase : run_.causes().phases(party, stall.period)) {
        if (phase.cause.why != run::Why::kNotRunning) continue;
        for (const history::Period& period : periods) {
          const Duration both = std::min(phase.to, period.to) - std::max(phase.from, period.from);
          if (both > history::kStall) sum = sum + both;
        }
      }
    }
    longest = std::max(longest, sum);
  }
  return longest;
}

void ReadDoubts::start_delayed(const Start& start, Instant since) {
  const Duration time = run_.world().now() - since;
  if (time <= history::kStall) return;
  Duration& longest =
      late_starts_[{start.first, run_.history().partitions().at(start.second).topic}];
  longest = std::max(longest, time);
}

void ReadDoubts::offset_listed(NodeIndex client, PartitionRef ref, protocol::ErrorCode error) {
  const auto first = refused_.try_emplace({client, ref}, run_.world().now()).first;
  if (run_.history().partitions().at(ref).end > Offset(0))
    start_delayed(first->first, first->second);
  if (error == protocol::ErrorCode::kNone) refused_.erase(first);
}

void ReadDoubts::first_fetch(NodeIndex client, PartitionRef ref, Offset offset) {
  if (offset >= run_.history().partitions().at(ref).end) return;
  // A producer with the same client.id hides when the consumer connected.
  if (std::ranges::count(run_.history().writers(), client.value(), &history::Writer::client) > 0)
    return;
  const Instant since = connected_.at(client);
  if (const auto outage = timestamps_.recent_outage(client, ref, since))
    start_delayed({client, ref}, std::max(since, outage->from));
}

void ReadDoubts::add_to(run::Evidence& evidence) const {
  for (const auto& [member, periods] : may_hang_) {
    const Duration time = unread_in(member.second, periods);
    if (time == Duration{}) continue;
    const std::string& group = run_.history().readers()[member.second].group;
    evidence.unseen_reads.push_back({member.first.value(), group, "", time});
    evidence.remarks.push_back(printable(fmt::format(
        "{} left group {} and stayed connected while records waited for {} s; it may have exceeded "
        "max.poll.interval.ms",
        run::client_name(run_, member.first.value()), group, in_seconds(time, 1))));
  }
  for (const auto& [of, time] : late_starts_) {
    if (!evidence.covers(of.second)) continue;
    evidence.unseen_reads.push_back({of.first.value(), "", of.second, time});
    evidence.remarks.push_back(printable(fmt::format(
        "{} could not begin to read {} for up to {} s; the time without reads leaves that out, "
        "because it had not fetched yet",
        run::client_name(run_, of.first.value()), of.second, in_seconds(time, 1))));
  }
}

}  // namespace logarium::lab
