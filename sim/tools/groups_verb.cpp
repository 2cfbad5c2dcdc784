#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/describe_groups.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "sim/admin/groups.hpp"
#include "sim/command/output.hpp"
#include "sim/tools/client_verbs.hpp"
#include "sim/tools/text_table.hpp"
#include "sim/tools/time_text.hpp"
#include "sim/tools/tool.hpp"

namespace logarium::cli {
namespace {

using admin::GroupFacts;
using admin::kNewestByName;
using protocol::DescribeGroupsResponse;
using protocol::ErrorCode;
using DescribedGroup = DescribeGroupsResponse::DescribedGroup;
using Member = protocol::DescribeGroupsResponse::DescribedGroupMember;

constexpr std::string_view kNothing = "-";

// Where a group is in one partition; empty: it has no offset there.
using Offsets = std::map<TopicPartition, std::optional<Offset>>;
// One for each group.
using Tables = std::vector<std::string>;

// NAME or NAME:PARTITION[,PARTITION].
struct Chosen {
  std::string topic;
  std::vector<PartitionIndex> partitions;  // empty: all
};

Result<Chosen> parse_topic(const std::string& text) {
  const std::size_t colon = text.find(':');
  Chosen chosen{text.substr(0, colon), {}};
  if (colon == std::string::npos) return chosen;
  const char* at = text.data() + colon + 1;
  const char* const end = text.data() + text.size();
  for (;;) {
    std::int32_t partition = -1;
    const auto [stop, error] = std::from_chars(at, end, partition);
    if (error != std::errc() || partition < 0 || (stop != end && *stop != ',')) {
      return Error{fmt::format(
          "--topic takes NAME or NAME:PARTITION[,PARTITION], such as orders:0,1, not \"{}\"",
          text)};
    }
    chosen.partitions.emplace_back(partition);
    if (stop == end) return chosen;
    at = stop + 1;
  }
}

class GroupsTool {
 public:
  GroupsTool(const GroupsVerb& verb, admin::Target target)
      : verb_(verb), admin_(loop_, log_, std::move(target)) {}

  ExitCode run() {
    switch (verb_.what) {
      case GroupsVerb::What::kList:
        return list();
      case GroupsVerb::What::kDescribe:
        return describe();
      case GroupsVerb::What::kResetOffsets:
        return reset();
      case GroupsVerb::What::kDelete:
        return remove();
    }
    return ExitCode::kOwnFailure;
  }

 private:
  static ExitCode refused(const std::string& text) { return refusal("groups", text); }
  static ExitCode printed(const std::string& text) { return print_result("groups", text); }
  [[nodiscard]] static std::string missing(const std::string& group) {
    return fmt::format("group '{}' does not exist; `logarium groups list` lists the existing ones",
                       group);
  }

  ExitCode list() {
    const auto all = admin::list_groups(admin_);
    if (!all) return refused(all.error().message);
    std::string text;
    for (const std::string& name : all.value()) text += printable(name) + "\n";
    return printed(text);
  }

  // ---- describing -------------------------------------------------------------------------------

  Result<Offsets> committed(const std::string& id) {
    const MessageRef request = admin::offset_fetch_request(id);
    const auto answer = admin::ask_coordinator(admin_, id, request, kNewestByName);
    if (!answer) return answer.error();
    const auto& told = protocol::as<protocol::OffsetFetchResponse>(answer.value());
    Offsets offsets;
    const auto take = [&offsets](const auto& topics) {
      for (const auto& topic : topics) {
        for (const auto& partition : topic.partitions) {
          if (partition.committed_offset < 0) continue;
          offsets[{topic.name, PartitionIndex(partition.partition_index)}] =
              Offset(partition.committed_offset);
        }
      }
    };
    ErrorCode error = told.error_code;
    for (const auto& one : told.groups) {
      if (one.error_code != ErrorCode::kNone) error = one.error_code;
    }
    if (error != ErrorCode::kNone) {
      return Error{fmt::format("cannot fetch the offsets of {}: {}", id, name_of(error))};
    }
    take(told.topics);
    for (const auto& one : told.groups) take(one.topics);
    return offsets;
  }

  // Who owns which partition now.
  static std::map<TopicPartition, const Member*> owners(const DescribedGroup& group) {
    std::map<TopicPartition, const Member*> owners;
    for (const Member& member : group.members) {
      const auto assignment = protocol::decode_assignment(member.member_assignment);
      if (!assignment) continue;
      for (const auto& topic : assignment.value().assigned_partitions) {
        for (const std::int32_t partition : topic.partitions) {
          owners[{topic.topic, PartitionIndex(partition)}] = &member;
        }
      }
    }
    return owners;
  }

  static std::string offsets_text(const DescribedGroup& group, const Offsets& offsets,
                                  const admin::Client::Ends& ends) {
    const auto owned = owners(group);
    TextTable table({"GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG",
                     "CONSUMER-ID", "HOST", "CLIENT-ID"});
    const auto text = [](const auto& offset) {
      return offset ? std::to_string(offset->value()) : std::string(kNothing);
    };
    for (const auto& [partition, offset] : offsets) {
      const Result<Offset>& end = ends.at(partition);
      const auto known = end ? std::optional(end.value()) : std::nullopt;
      const auto owner = owned.find(partition);
      const Member* member = owner == owned.end() ? nullptr : owner->second;
      const auto of_member = [&](const std::string& value) {
        return value.empty() ? std::string(kNothing) : value;
      };
      table.add({group.group_id, partition.topic, std::to_string(partition.partition.value()),
                 text(offset), text(known),
                 offset && known ? std::to_string(*known - *offset) : std::string(kNothing),
                 of_member(member == nullptr ? "" : member->member_id),
                 of_member(member == nullptr ? "" : member->client_host),
                 of_member(member == nullptr ? "" : member->client_id)});
    }
    return table.text();
  }

  static std::string members_text(const GroupFacts& group) {
    std::map<std::string, std::size_t> partitions;
    for (const auto& [partition, member] : owners(group)) ++partitions[member->member_id];
    TextTable table({"GROUP", "CONSUMER-ID", "HOST", "CLIENT-ID", "#PARTITIONS",
                     "GROUP-INSTANCE-ID", "PROTOCOL"});
    for (std::size_t i = 0; i < group.members.size(); ++i) {
      const Member& member = group.members[i];
      table.add({group.group_id, member.member_id,
                 member.client_host.empty() ? std::string(kNothing) : member.client_host,
                 member.client_id, std::to_string(partitions[member.member_id]),
                 member.group_instance_id.value_or(std::string(kNothing)), group.protocols[i]});
    }
    return table.text();
  }

  static std::string state_text(const GroupFacts& group, NodeId coordinator) {
    TextTable table({"GROUP", "COORDINATOR", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS", "TYPE"});
    table.add({group.group_id, std::to_string(coordinator.value()),
               group.protocol_data.empty() ? std::string(kNothing) : group.protocol_data,
               group.group_state, std::to_string(group.members.size()), group.type});
    return table.text();
  }

  static void mention_state(const GroupFacts& group) {
    const std::string& id = group.group_id;
    const std::string& state = group.group_state;
    if (group.members.empty()) {
      complain(fmt::format("groups: group '{}' has no active members", id));
    } else if (state != "Stable") {
      const bool one_by_one = state == "Assigning" || state == "Reconciling";
      complain(fmt::format("groups: group '{}' is rebalancing ({}): {}", printable(id), state,
                           one_by_one ? "its members hand partitions over one by one"
                                      : "its assignment may be missing or out of date"));
    }
  }

  // The ends come last and in one call, which a partition without a leader holds until the
  // deadline.
  Result<Tables> offset_tables(const std::vector<GroupFacts>& groups) {
    std::vector<Offsets> offsets;
    std::set<TopicPartition> partitions;
    for (const GroupFacts& one : groups) {
      mention_state(one);
      auto found = committed(one.group_id);
      if (!found) return found.error();
      for (const auto& [partition, member] : owners(one)) found.value().try_emplace(partition);
      for (const auto& [partition, offset] : found.value()) partitions.insert(partition);
      offsets.push_back(std::move(found).value());
    }
    const auto ends = admin_.ends_of(partitions);
    if (!ends) return ends.error();
    for (const auto& [partition, end] : ends.value()) {
      if (end) continue;
      complain(fmt::format("groups: the end and lag of {} are unknown: {}",
                           printable(to_string(partition)), end.error().message));
    }
    Tables out;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      out.push_back(offsets_text(groups[i], offsets[i], ends.value()));
    }
    return out;
  }

  Result<Tables> tables(const std::vector<GroupFacts>& groups) {
    Tables out;
    switch (verb_.show) {
      case GroupsVerb::Show::kOffsets:
        return offset_tables(groups);
      case GroupsVerb::Show::kMembers:
        for (const GroupFacts& one : groups) out.push_back(members_text(one));
        break;
      case GroupsVerb::Show::kState:
        for (const GroupFacts& one : groups) {
          const auto coordinator = admin_.coordinator_of(one.group_id);
          if (!coordinator) return coordinator.error();
          out.push_back(state_text(one, coordinator.value()));
        }
        break;
    }
    return out;
  }

  ExitCode describe() {
    std::vector<std::string> wanted{verb_.group};
    if (verb_.group.empty()) {
      auto all = admin::list_groups(admin_);
      if (!all) return refused(all.error().message);
      wanted = std::move(all).value();
    }
    std::vector<GroupFacts> groups;
    for (const std::string& id : wanted) {
      auto found = admin::describe_group(admin_, id);
      if (!found) return refused(found.error().message);
      if (!found.value()) return refused(missing(id));
      groups.push_back(*std::move(found).value());
    }
    const auto made = tables(groups);
    if (!made) return refused(made.error().message);
    std::string text;
    for (const std::string& table : made.value()) text += (text.empty() ? "" : "\n") + table;
    return printed(text);
  }

  // ---- resetting --------------------------------------------------------------------------------

  // The partitions that the verb names, with where the group is.
  Result<Offsets> chosen() {
    auto offsets = committed(verb_.group);
    if (!offsets) return offsets.error();
    if (verb_.topic.empty()) {
      if (!offsets.value().empty()) return offsets;
      return Error{fmt::format("group '{}' has no offsets yet; name a --topic", verb_.group)};
    }
    auto asked = parse_topic(verb_.topic);
    if (!asked) return asked.error();
    Chosen& topic = asked.value();
    const auto count = admin_.partitions_of(topic.topic, admin::Client::AutoCreate::kNo);
    if (!count) return count.error();
    for (std::int32_t i = 0; verb_.topic.find(':') == std::string::npos && i < count.value(); ++i) {
      topic.partitions.emplace_back(i);
    }
    Offsets picked;
    for (const PartitionIndex partition : topic.partitions) {
      if (partition.value() >= count.value()) {
        return Error{fmt::format("{} has {} partitions, numbered from 0; there is no partition {}",
                                 topic.topic, count.value(), partition.value())};
      }
      const auto at = offsets.value().find({topic.topic, partition});
      picked[{topic.topic, partition}] = at == offsets.value().end() ? std::nullopt : at->second;
    }
    return picked;
  }

  // Where the partitions of one topic are to be read on.
  Result<std::vector<Offset>> targets(const std::string& topic,
                                      const std::vector<PartitionIndex>& partitions,
                                      const Offsets& now) {
    const auto starts = admin_.offsets_at(admin::Client::kAtStart, topic, partitions);
    if (!starts) return starts;
    const auto ends = admin_.offsets_at(admin::Client::kAtEnd, topic, partitions);
    if (!ends) return ends;
    if (verb_.to == GroupsVerb::To::kEarliest) return starts;
    if (verb_.to == GroupsVerb::To::kLatest) return ends;
    if (verb_.to == GroupsVerb::To::kTime) {
      const auto time = parse_time(verb_.time);
      if (!time) return time.error();
      return admin_.offsets_at(time.value(), topic, partitions);
    }
    std::vector<Offset> out;
    for (std::size_t i = 0; i < partitions.size(); ++i) {
      const std::optional<Offset> here = now.at({topic, partitions[i]});
      Offset to = here.value_or(ends.value()[i]);
      if (verb_.to == GroupsVerb::To::kOffset) to = Offset(verb_.number);
      if (verb_.to == GroupsVerb::To::kShift) {
        if (!here) {
          return Error{
              fmt::format("--shift-by: group '{}' has no committed offset in {}-{}; choose "
                          "partitions with --topic {}:N",
                          verb_.group, topic, partitions[i].value(), topic)};
        }
        const std::int64_t most = ends.value()[i].value();
        to += std::clamp(verb_.number, -most, most);
      }
      out.push_back(std::clamp(to, starts.value()[i], ends.value()[i]));
    }
    return out;
  }

  ExitCode reset() {
    const auto described = admin::describe_group(admin_, verb_.group);
    if (!described) return refused(described.error().message);
    const std::optional<GroupFacts>& found = described.value();
    if (found && found.value().group_state != "Empty") {
      const std::size_t members = found.value().members.size();
      return refused(
          fmt::format("group '{}' is active ({}, {} member{}): stop its members first, or they "
                      "keep their current positions",
                      verb_.group, found.value().group_state, members, members == 1 ? "" : "s"));
    }
    if (!found && !verb_.execute) {
      complain("groups: " + missing(verb_.group) + "; --execute creates it");
    }
    const auto now = chosen();
    if (!now) return refused(now.error().message);
    std::map<std::string, std::vector<PartitionIndex>> topics;
    for (const auto& [partition, offset] : now.value()) {
      topics[partition.topic].push_back(partition.partition);
    }
    auto request = std::make_shared<protocol::OffsetCommitRequest>();
    request->group_id = verb_.group;
    TextTable table({"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"});
    for (const auto& [topic, partitions] : topics) {
      const auto offsets = targets(topic, partitions, now.value());
      if (!offsets) return refused(offsets.error().message);
      auto& told = request->topics.emplace_back();
      told.name = topic;
      for (std::size_t i = 0; i < partitions.size(); ++i) {
        auto& partition = told.partitions.emplace_back();
        partition.partition_index = partitions[i].value();
        partition.committed_offset = offsets.value()[i].value();
        table.add({verb_.group, topic, std::to_string(partitions[i].value()),
                   std::to_string(partition.committed_offset)});
      }
    }
    if (!verb_.execute) {
      complain("groups: this is a dry run; add --execute to reset the offsets");
      return printed(table.text());
    }
    return commit(request, table.text());
  }

  ExitCode commit(const MessageRef& request, const std::string& text) {
    const auto answer = admin::ask_coordinator(admin_, verb_.group, request, kNewestByName);
    if (!answer) return refused(answer.error().message);
    for (const auto& topic : protocol::as<protocol::OffsetCommitResponse>(answer.value()).topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code == ErrorCode::kNone) continue;
        return refused(fmt::format("cannot reset the offset of {}-{}: {}", topic.name,
                                   partition.partition_index, name_of(partition.error_code)));
      }
    }
    return printed(text);
  }

  ExitCode remove() {
    auto request = std::make_shared<protocol::DeleteGroupsRequest>();
    request->groups_names = {verb_.group};
    const auto answer = admin::ask_coordinator(admin_, verb_.group, request);
    if (!answer) return refused(answer.error().message);
    for (const auto& result :
         protocol::as<protocol::DeleteGroupsResponse>(answer.value()).results) {
      if (result.error_code == ErrorCode::kGroupIdNotFound) return refused(missing(verb_.group));
      if (result.error_code == ErrorCode::kNonEmptyGroup) {
        return refused(fmt::format("group '{}' has members: stop them first", verb_.group));
      }
      if (result.error_code != ErrorCode::kNone) {
        return refused(
            fmt::format("cannot delete {}: {}", verb_.group, name_of(result.error_code)));
      }
    }
    return ExitCode::kAsExpected;
  }

  const GroupsVerb& verb_;
  live::Loop loop_;
  live::LogLines log_;
  admin::Client admin_;
};

}  // namespace

ExitCode groups(const GroupsVerb& verb) {
  auto target = parse_target("groups", verb.cluster);
  const auto topic = parse_topic(verb.topic);
  const auto time = verb.time.empty() ? Result<std::int64_t>(0) : parse_time(verb.time);
  if (!target) return bad_input("groups", target.error().message);
  if (!topic) return bad_input("groups", topic.error().message);
  if (!time) return bad_input("groups", time.error().message);
  return GroupsTool(verb, std::move(target).value()).run();
}

}  // namespace logarium::cli
