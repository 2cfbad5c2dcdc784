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
  for (history::ReaderId id = 0; !absent_.empty() && id < run_.history().readers().size(); ++id)
    end_absence({client, id});
}

void ReadDoubts::joins(NodeIndex client, history::ReaderId group, Duration poll_interval) {
  end_absence({client, group});
  // Its last poll may have come a little before its request.
  may_time_out_.try_emplace({client, group}, run_.world().now() + poll_interval - history::kStall);
}

// A client sends the same request when its application unsubscribes and when it hangs.
void ReadDoubts::leaves(NodeIndex client, history::ReaderId group) {
  const auto from = may_time_out_.extract({client, group});
  if (from && from.mapped() <= run_.world().now()) absent_[from.key()] = run_.world().now();
}

Duration ReadDoubts::unread_since(const Member& member, Instant left) const {
  Duration longest;
  for (const auto& [ref, partition] : run_.history().partitions()) {
    const auto reading = partition.readings.find(member.second);
    if (reading == partition.readings.end() || !reading->second.waiting) continue;
    longest = std::max(longest, run_.world().now() - std::max(left, *reading->second.waiting));
  }
  return longest > history::kStall ? longest : Duration{};
}

void ReadDoubts::end_absence(const Member& member) {
  if (const auto left = absent_.extract(member))
    absences_[member] = absences_[member] + unread_since(member, left.mapped());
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
  const Instant since = connected_.at(client);
  if (const auto outage = timestamps_.recent_outage(client, ref, since))
    start_delayed({client, ref}, std::max(since, outage->from));
}

void ReadDoubts::add_to(run::Evidence& evidence) const {
  std::map<Member, Duration> absences = absences_;
  for (const auto& [member, left] : absent_)
    absences[member] = absences[member] + unread_since(member, left);
  for (const auto& [member, time] : absences) {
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
