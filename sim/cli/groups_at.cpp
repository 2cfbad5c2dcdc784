#include "sim/cli/groups_at.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <type_traits>
#include <variant>
#include <vector>

#include "engine/base/json_string.hpp"
#include "engine/base/note_list.hpp"
#include "engine/base/printable.hpp"
#include "engine/group/coordinator.hpp"
#include "sim/observers/note_word.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/trace/group_coordinators.hpp"

namespace logarium::cli {
namespace {

using checkers::GroupMember;
using checkers::GroupPartition;
using checkers::GroupState;
using checkers::GroupStates;

std::string name_of_group(const GroupsAt& groups, GroupRef ref) {
  const auto name = groups.names.find(ref);
  return name == groups.names.end() ? fmt::format("{:x}", ref.value()) : name->second;
}

// `broker` is the id of the event's node.
void fold(GroupsAt& groups, trace::GroupCoordinators& coordinators, NodeId broker,
          const trace::Event& event) {
  GroupStates& states = groups.states;
  const GroupStates::At at{event.number, event.time, world::NodeIndex(event.node)};
  for (const Note& note : event.notes) {
    if (const auto* committed = note.get_if<note::PartitionCommitted>())
      coordinators.apply(*committed);
    if (const auto* changed = note.get_if<note::GroupStateChanged>()) {
      const std::string name = name_of_group(groups, changed->group);
      if (!coordinators.coordinates(broker, changed->group, name)) continue;
    }
    visit_note(
        [&](const auto& n) {
          if constexpr (requires { states.apply(at, n); }) {
            states.apply(at, n);
          } else if constexpr (std::is_same_v<std::decay_t<decltype(n)>, note::ProcessEnded>) {
            states.process_ended(at.node);
          }
        },
        note);
  }
}

// One group in words, for both ways of printing.
struct Told {
  std::string name, state;
  struct Member {
    std::string name;
    std::int32_t generation = -1;
    std::vector<std::string> partitions;
  };
  std::vector<Member> members;
  struct Partition {
    std::string name;
    std::optional<Offset> committed;
    std::optional<Offset> end;
    [[nodiscard]] std::optional<std::int64_t> lag() const {
      if (!committed || !end) return std::nullopt;
      return std::max<std::int64_t>(*end - *committed, 0);
    }
  };
  std::vector<Partition> partitions;
};

std::string name_of_partition(const trace::RunInfo& info, PartitionRef ref) {
  const auto topic = info.topics.find(ref.topic);
  return to_string(TopicPartition{topic == info.topics.end() ? to_string(ref.topic) : topic->second,
                                  ref.partition});
}

Told told(const GroupsAt& groups, const GroupState& group, const trace::RunInfo& info,
          const trace::View& view) {
  Told out;
  out.name = name_of_group(groups, group.ref);
  out.state = run::word_of(note::GroupStateChanged{{}, group.state, {}, 0}, "state");
  std::replace(out.state.begin(), out.state.end(), '-', ' ');
  std::vector<const GroupPartition*> partitions;
  for (const GroupPartition& one : group.partitions) partitions.push_back(&one);
  std::sort(partitions.begin(), partitions.end(),
            [](const auto* a, const auto* b) { return a->ref < b->ref; });
  std::vector<GroupMember> members = group.members;
  std::sort(members.begin(), members.end(),
            [](const GroupMember& a, const GroupMember& b) { return a.node < b.node; });
  for (const GroupMember& member : members) {
    Told::Member& one = out.members.emplace_back();
    one.name = info.nodes[member.node.value()].name;
    one.generation = member.generation.value();
    for (const GroupPartition* partition : partitions) {
      if (partition->owner(member.node) == nullptr) continue;
      one.partitions.push_back(name_of_partition(info, partition->ref));
    }
  }
  for (const GroupPartition* partition : partitions) {
    const auto& committed = partition->last_written;
    const trace::PartitionView* logs = view.find(partition->ref);
    out.partitions.push_back({name_of_partition(info, partition->ref),
                              committed ? std::optional(committed->offset) : std::nullopt,
                              logs == nullptr ? std::nullopt : logs->committed_end()});
  }
  return out;
}

std::string joined(const std::vector<std::string>& words, std::string_view between) {
  std::string out;
  for (const std::string& word : words) out += (out.empty() ? "" : std::string(between)) + word;
  return out;
}

std::string number_or_null(const std::optional<std::int64_t>& number) {
  return number ? fmt::format("{}", *number) : "null";
}

std::optional<std::int64_t> value_of(const std::optional<Offset>& offset) {
  return offset ? std::optional(offset->value()) : std::nullopt;
}

}  // namespace

Result<GroupsAt> groups_at(const trace::RunFileReader& run, std::uint64_t event) {
  GroupsAt out;
  const auto& topics = run.info().topics;
  const bool any = std::any_of(topics.begin(), topics.end(), [](const auto& topic) {
    return topic.second == group::kOffsetsTopic;
  });
  if (!any) return out;
  const scenario::ReadResult scenario =
      scenario::read(run.info().scenario, "", scenario::Naming::kOpen);
  for (const scenario::Client& client : scenario.model.clients) {
    if (!client.group.empty()) out.names[group_ref(client.group)] = client.group;
  }
  for (const std::string& name : run.info().groups) out.names[group_ref(name)] = name;
  trace::GroupCoordinators coordinators(topics);
  for (std::size_t chunk = 0; chunk < run.chunks() && run.first_event(chunk) <= event; ++chunk) {
    const Result<std::vector<trace::Event>> events = run.events(chunk);
    if (!events) return events.error();
    for (const trace::Event& one : events.value()) {
      if (one.number > event) break;
      fold(out, coordinators, run.info().nodes[one.node].id, one);
    }
  }
  return out;
}

std::string groups_text(const GroupsAt& groups, const trace::RunInfo& info,
                        const trace::View& view) {
  std::string out = groups.states.all().empty() ? "" : "groups\n";
  for (const GroupState& group : groups.states.all()) {
    const Told one = told(groups, group, info, view);
    out += fmt::format("  {}: {}, generation {}\n", printable(one.name), one.state,
                       group.generation.value());
    for (const Told::Member& member : one.members) {
      out += fmt::format("    {:<16} generation {}, has {}\n", member.name, member.generation,
                         member.partitions.empty() ? "nothing" : joined(member.partitions, " "));
    }
    for (const Told::Partition& partition : one.partitions) {
      out += fmt::format("    {:<16} ", partition.name);
      out += partition.committed ? fmt::format("committed {}", partition.committed->value())
                                 : std::string("nothing committed");
      if (partition.end) out += fmt::format(", end {}", partition.end->value());
      if (const auto lag = partition.lag()) out += fmt::format(", lag {}", *lag);
      out += '\n';
    }
  }
  return out;
}

std::string groups_json(const GroupsAt& groups, const trace::RunInfo& info,
                        const trace::View& view) {
  std::string out = "[";
  for (const GroupState& group : groups.states.all()) {
    const Told one = told(groups, group, info, view);
    std::vector<std::string> members, partitions;
    for (const Told::Member& member : one.members) {
      std::vector<std::string> owned;
      for (const std::string& name : member.partitions) owned.push_back(json_quoted(name));
      members.push_back(fmt::format(R"({{ "member": {}, "generation": {}, "partitions": [{}] }})",
                                    json_quoted(member.name), member.generation,
                                    joined(owned, ", ")));
    }
    for (const Told::Partition& partition : one.partitions) {
      partitions.push_back(
          fmt::format(R"({{ "partition": {}, "committed": {}, "end": {}, "lag": {} }})",
                      json_quoted(partition.name), number_or_null(value_of(partition.committed)),
                      number_or_null(value_of(partition.end)), number_or_null(partition.lag())));
    }
    out += fmt::format(
        "{}\n    {{ \"group\": {}, \"state\": {}, \"generation\": {},\n      \"members\": [{}],\n"
        "      \"partitions\": [{}] }}",
        out.size() == 1 ? "" : ",", json_quoted(one.name), json_quoted(one.state),
        group.generation.value(), joined(members, ",\n        "),
        joined(partitions, ",\n        "));
  }
  return out + "]";
}

}  // namespace logarium::cli
