#include "sim/lab/read_loops.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"

namespace logarium::lab {
namespace {

// Each process may get a new client.id.
constexpr NodeIndex kAnyConsumer{UINT32_MAX};

}  // namespace

bool ReadLoops::settle(const Work& work, const Fetch& fetch) {
  const history::Reading* reading = run_.history().reading(fetch.reader, work.second);
  if (reading == nullptr || std::max(reading->furthest, reading->next) <= fetch.offset)
    return false;
  for (const NodeIndex client : {work.first, kAnyConsumer})
    loops_.end({client, work.second}, run_.world().now());
  return true;
}

void ReadLoops::fetches(NodeIndex client, history::ReaderId reader, PartitionRef ref,
                        Offset offset) {
  const auto [known, fresh] = last_.try_emplace({client, ref});
  if (!fresh) settle(known->first, known->second);
  known->second = {reader, offset};
}

void ReadLoops::ended(NodeIndex client, Instant started) {
  std::erase_if(last_, [&](const auto& one) {
    const auto& [work, fetch] = one;
    if (work.first != client) return false;
    const history::Partition& partition = run_.history().partitions().at(work.second);
    if (!settle(work, fetch) && !run_.history().readers()[fetch.reader].joins &&
        !partition.deleted && fetch.offset < partition.end)
      left_unread(client, started, work.second);
    return true;
  });
}

void ReadLoops::left_unread(NodeIndex client, Instant started, PartitionRef ref) {
  last_ended_.insert_or_assign(ref, client);
  for (const NodeIndex who : {client, kAnyConsumer})
    loops_.add({who, ref}, {started, Instant{0}, run_.world().now(), who == client});
}

void ReadLoops::add_to(run::Evidence& evidence) const {
  std::map<std::string, std::pair<Duration, NodeIndex>> longest;  // by topic
  for (const auto& [work, periods] : loops_.all(run_.world().now())) {
    const NodeIndex client = work.first == kAnyConsumer ? last_ended_.at(work.second) : work.first;
    auto& own = longest[run_.history().partitions().at(work.second).topic];
    own = std::max(own, {time_covered(periods), client});
  }
  for (const auto& [topic, loop] : longest) {
    const auto& [time, client] = loop;
    if (time <= history::kStall || !evidence.covers(topic)) continue;
    evidence.unseen_reads.push_back({client.value(), "", topic, time, true});
    evidence.remarks.push_back(printable(
        fmt::format("a consumer of {} ended again and again without a record, for up to {} s; it "
                    "may have been in a crash loop",
                    topic, in_seconds(time, 1))));
  }
}

}  // namespace logarium::lab
