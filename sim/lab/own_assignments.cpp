#include "sim/lab/own_assignments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "engine/base/printable.hpp"
#include "engine/base/some_of.hpp"

namespace logarium::lab {
namespace {

constexpr std::size_t kPartitionsShown = 5;

// The consumers with assign() that read one topic for one group, or for none.
struct Assignees {
  std::string group, topic;
  std::vector<history::ClientId> clients = {};
  bool commit = false;  // for this topic
  bool observe = true;  // they commit nothing at all
};

// Partitions of one topic with their records.
struct Leftover {
  std::vector<std::string> names;
  std::int64_t records = 0;

  void add(const std::string& topic, PartitionRef ref, std::int64_t more) {
    names.push_back(fmt::format("{}-{}", topic, ref.partition.value()));
    records += more;
  }
  [[nodiscard]] std::string text() const {
    return fmt::format("{} ({} record{})", some_of(names, kPartitionsShown), records,
                       records == 1 ? "" : "s");
  }
};

const std::string& group_read_for(const history::Reader& reader) {
  return reader.group.empty() ? reader.resumed : reader.group;
}

std::map<std::pair<std::string, std::string>, Assignees> assignees_of(const run::Run& run) {
  std::map<std::pair<std::string, std::string>, Assignees> out;
  for (const auto& [ref, partition] : run.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      const history::Reader& reader = run.history().readers()[id];
      if (partition.deleted || reader.joins || reader.clients.empty() ||
          run.world().application(world::NodeIndex(reader.clients.front())) != nullptr)
        continue;
      const std::string& group = group_read_for(reader);
      Assignees& own = out.try_emplace({group, partition.topic}, Assignees{group, partition.topic})
                           .first->second;
      if (std::ranges::count(own.clients, reader.clients.front()) == 0)
        own.clients.push_back(reader.clients.front());
      own.observe &= reader.group.empty();
      own.commit |= reader.reads_for_group(partition.topic);
    }
  }
  return out;
}

// Consumers without commits may only be looking, so any other reader covers a partition for them.
void add_leftovers(const run::Run& run, const Assignees& who, run::Evidence& evidence) {
  const checkers::ClusterState& state = run.suite().state();
  std::map<PartitionRef, std::int64_t> counted;
  if (!who.group.empty())
    counted = run::lags_of(state, run.history(), run.group_costs(), who.group);
  Leftover unread, uncommitted;
  for (const PartitionRef ref : run.history().partitions_of(who.topic)) {
    checkers::GroupPartition without_offset;
    without_offset.ref = ref;
    const std::int64_t records = run::lag_in(state, without_offset);
    if (records == 0 || counted.contains(ref)) continue;
    bool fetched = false, delivered = false;
    for (const auto& [id, reading] : run.history().partitions().at(ref).readings) {
      const bool own = group_read_for(run.history().readers()[id]) == who.group;
      fetched |= own || !who.commit;
      delivered |= own && !reading.consumed.empty();
    }
    if (!fetched) unread.add(who.topic, ref, records);
    if (delivered && !who.group.empty()) uncommitted.add(who.topic, ref, records);
  }
  const auto add = [&](std::string_view count, std::int64_t records) {
    evidence.uncounted.push_back({count, who.topic, who.group, who.clients, records, true});
  };
  const std::string client = run::client_name(run, who.clients.front());
  if (unread.records > 0) {
    add("lag", unread.records);
    add("undelivered", unread.records);
    evidence.remarks.push_back(printable(fmt::format(
        "{} uses assign(), and no consumer{} has fetched {}; \"lag\" and \"undelivered\" leave "
        "that out",
        client, who.commit ? " of group " + who.group : "", unread.text())));
  }
  if (uncommitted.records > 0) {
    if (!who.observe) add("lag", uncommitted.records);
    evidence.remarks.push_back(printable(fmt::format(
        "{} uses assign(), and has read {} without a commit for group {}; \"lag\" leaves that out",
        client, uncommitted.text(), who.group)));
  }
}

}  // namespace

void add_own_assignments(const run::Run& run, run::Evidence& evidence) {
  for (const auto& [key, who] : assignees_of(run)) {
    if (evidence.covers(who.topic)) add_leftovers(run, who, evidence);
  }
}

}  // namespace logarium::lab
