#include "sim/import/group_table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "engine/config/value_text.hpp"
#include "sim/import/configs.hpp"

namespace logarium::importer {
namespace {

bool is_count_or_dash(std::string_view word) {
  return word.find_first_not_of("0123456789-") == std::string_view::npos || word == "unknown";
}

// "/10.0.0.1" or "name/10.0.0.1".
bool is_host(std::string_view word) { return word.find('/') != std::string_view::npos; }

// That of a KIP-848 member is a UUID in Base64.
bool is_member_id(std::string_view word) {
  constexpr std::size_t kBase64Size = 22;
  return ends_with_uuid(word) || word.size() == kBase64Size;
}

template <class Iterator>
std::string with_blanks(Iterator first, Iterator last) {
  return fmt::format("{}", fmt::join(first, last, " "));
}

// The group of "Warning: Consumer group 'billing' is rebalancing."; empty for other lines.
std::string_view rebalancing_group(std::string_view line) {
  constexpr std::string_view kBefore = "Consumer group '", kAfter = "' is rebalancing";
  const std::size_t before = line.find(kBefore), after = line.rfind(kAfter);
  if (before == std::string_view::npos || after == std::string_view::npos) return {};
  const std::size_t from = before + kBefore.size();
  return after > from ? line.substr(from, after - from) : "";
}

}  // namespace

bool ends_with_uuid(std::string_view word) {
  constexpr std::size_t kSize = 36;
  return word.size() > kSize &&
         word.find_first_not_of("0123456789abcdef-", word.size() - kSize) == word.npos;
}

bool is_log_line(std::string_view line) {
  constexpr std::array kStarts = {"SLF4J", "log4j:", "--More--"};
  constexpr std::array kLevels = {"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"};
  constexpr std::size_t kPrefixMax = 48;
  line = without_blanks(line).substr(0, kPrefixMax);
  // A time or a thread's name comes before the level; a group or topic may have a level's name.
  const auto has_level = [line](std::string_view level) {
    const std::size_t at = line.find(level);
    return at != line.npos &&
           (line.starts_with('[') || line.find(':') < std::min(at, line.find('/')));
  };
  return std::ranges::any_of(kStarts, [line](const char* one) { return line.starts_with(one); }) ||
         (line.find_first_of("[0123456789") == 0 && std::ranges::any_of(kLevels, has_level));
}

std::size_t GroupTable::column(std::string_view name) const {
  return static_cast<std::size_t>(std::find(head_.begin(), head_.end(), name) - head_.begin());
}

GroupFacts& GroupTable::group(const Words& words, std::size_t count) {
  const auto end = words.begin() + static_cast<std::ptrdiff_t>(count);
  return facts_.groups[with_blanks(words.begin(), end)];
}

void GroupTable::subscribe(GroupFacts& group, std::string_view topic, std::int32_t partition) {
  group.topics.emplace(topic);
  std::int32_t& partitions = facts_.topics[std::string(topic)].partitions;
  partitions = std::max(partitions, std::min(partition, kPartitionsMax) + 1);
}

// A partition with a second owner shows that the table is a later snapshot of the group.
void GroupTable::add_owner(const std::string& group, const std::string& partition,
                           const std::string& member) {
  GroupFacts& facts = facts_.groups[group];
  std::set<std::string>& listed = listed_[group];
  listed.insert(member);
  facts.members.insert(member);
  std::string& owner = facts.owners[partition];
  if (partition != "- -" && !owner.empty() && owner != member) {
    facts.members = listed;
    facts_.notes.add(Notes::Kind::kAssumed,
                     "of several tables of a group, the last has its members", group);
  }
  owner = member;
}

Result<bool> GroupTable::take(std::string_view line, std::size_t number) {
  if (const Words name = split(rebalancing_group(line), " "); !name.empty()) {
    group(name, name.size()).rebalancing = facts_.knows_groups = true;
    return true;
  }
  // Its rows show the same.
  if (line.find("' has no active members") != std::string_view::npos) return true;
  Words words = split(line, " ");
  if (take_head(words)) {
    if (head_.front() == "group") return true;
    return Error{fmt::format(
        "{}: this table has no column GROUP; use kafka-consumer-groups of Kafka 2.4 or later",
        number)};
  }
  if (head_.empty() || words.size() <= margin_ || is_log_line(line)) return false;
  words.erase(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(margin_));
  const bool row = has("current-offset") ? take_offset(words)
                   : has("#partitions")  ? take_member(with_blank_cells(words))
                                         : take_state(words);
  found_ = found_ || row;
  facts_.knows_groups = facts_.knows_groups || row;
  return row;
}

bool GroupTable::take_head(const Words& words) {
  std::vector<std::string> head;
  for (const std::string_view word : words) {
    std::string name = lower_case(word);
    if (!head.empty() || name == "group" || name == "topic") head.push_back(std::move(name));
  }
  const auto names = [&head](std::string_view name) {
    return std::find(head.begin(), head.end(), name) != head.end();
  };
  const bool offsets = names("topic") && names("partition") && names("current-offset");
  const bool members = names("consumer-id") && names("#partitions");
  if (!offsets && !members && !(names("state") && names("#members"))) return false;
  margin_ = words.size() - head.size();
  head_ = std::move(head);
  listed_.clear();
  return true;
}

// Names of groups may have blanks, which shift the other columns. So may ids of members.
bool GroupTable::take_offset(const Words& words) {
  const std::size_t topic = column("topic"), member = column("consumer-id");
  if (topic + 1 >= member) return false;
  // Without that column, or where a paste ends before it, the members are not known.
  for (std::size_t shift = 0; shift + member <= words.size(); ++shift) {
    const auto at = [&](std::size_t index) {
      return words.begin() + static_cast<std::ptrdiff_t>(shift + index);
    };
    if (!std::all_of(at(topic + 1), at(member), is_count_or_dash)) continue;
    if (!is_legal_name(*at(topic))) {
      facts_.notes.add(Notes::Kind::kLeftOut, "offsets of topics whose names Kafka does not allow",
                       std::string(*at(topic)));
      return true;
    }
    // A member without partitions has a dash in both columns.
    if ((*at(topic) == "-") != (*at(topic + 1) == "-")) continue;
    GroupFacts& facts = group(words, shift + topic);
    const bool named = at(member) != words.end();
    if (named && *at(member) == "-") {
      facts.committed.emplace(*at(topic));
      return true;
    }
    if (named) {
      const auto host = std::find_if(at(member + 1), words.end(), is_host);
      add_owner(with_blanks(words.begin(), at(topic)), with_blanks(at(topic), at(topic + 2)),
                with_blanks(at(member), host == words.end() ? at(member + 1) : host));
    } else {
      facts.member_count = std::max<std::size_t>(facts.member_count, 1);
      facts_.notes.add(Notes::Kind::kAssumed, "a group whose rows name no member has one");
    }
    if (const auto partition = to_index(*at(topic + 1))) subscribe(facts, *at(topic), *partition);
    return true;
  }
  return false;
}

// Kafka prints nothing for a dynamic member's instance id, and for an empty client id.
GroupTable::Words GroupTable::with_blank_cells(Words words) const {
  const auto usual = static_cast<std::ptrdiff_t>(column("host"));
  if (usual < 2 || std::ssize(words) <= usual) return words;
  auto host = std::find_if(words.begin() + usual, words.end(), is_host);
  if (column("group-instance-id") < column("host")) {
    const bool is_short = host == words.end();
    if (is_short) host = words.begin() + usual - 1;
    // An instance id may look like a member id, too.
    if (is_short || (is_member_id(host[-1]) && !is_member_id(host[-2])))
      host = words.insert(host, "-") + 1;
  }
  if (words.end() - host < 2 || !to_index(host[1])) return words;
  // A number follows the host: the client id, or else the number of partitions.
  const auto lacks_client = [](auto word) { return word.starts_with('-') && ends_with_uuid(word); };
  if (host + 2 == words.end() || (!to_index(host[2]) && !has("current-epoch")) ||
      std::any_of(words.begin(), host, lacks_client))
    words.insert(host + 1, "-");
  return words;
}

// With --verbose the row ends with "orders(0,1), refunds(0)" or, from Kafka 4 on, "orders:0,1;...".
bool GroupTable::take_member(const Words& words) {
  const std::size_t host = column("host");
  if (host < 2 || host >= words.size() || column("consumer-id") > host) return false;
  const auto found =
      std::find_if(words.begin() + static_cast<std::ptrdiff_t>(host), words.end(), is_host);
  if (found == words.end()) return false;
  const std::size_t shift = static_cast<std::size_t>(found - words.begin()) - host;
  const std::size_t id = column("consumer-id"), client = shift + host + 1;
  if (client >= words.size()) return false;
  // A member's id begins with its client id, so it has that one's blanks. The others are the
  // group's.
  std::size_t blanks = shift;
  const auto begins_id = [&](std::size_t count) {
    const auto first = words.begin() + static_cast<std::ptrdiff_t>(client);
    return client + count < words.size() &&
           std::equal(first, first + static_cast<std::ptrdiff_t>(count),
                      words.begin() + static_cast<std::ptrdiff_t>(shift + id - count)) &&
           words[shift + id].starts_with(words[client + count]);
  };
  while (blanks > 0 && !begins_id(blanks)) --blanks;
  std::size_t count = shift + blanks + column("#partitions");
  while (count < words.size() && !to_index(words[count])) ++count;
  if (count >= words.size()) return false;
  GroupFacts& facts = group(words, shift - blanks + 1);
  const auto id_end = words.begin() + static_cast<std::ptrdiff_t>(shift + id + 1);
  facts.members.insert(with_blanks(id_end - static_cast<std::ptrdiff_t>(blanks + 1), id_end));
  const auto cell = [&](std::string_view name) {
    const std::size_t at =
        column(name) + (column(name) < host ? shift : count - column("#partitions"));
    return has(name) && at < words.size() ? words[at] : "-";
  };
  (cell("group-instance-id") == "-" ? facts.has_dynamic : facts.has_static) = true;
  if (to_index(cell("current-epoch")) || cell("protocol") == "consumer")
    set_assignor(facts, GroupProtocol::kConsumer, "", facts_.notes);
  for (std::size_t i = count + 1; i < words.size(); ++i) {
    for (const std::string_view part : split(words[i], ";)")) {
      const Words pieces = split(part, "(:,");
      if (pieces.size() < 2 || !is_legal_name(pieces.front())) continue;
      for (const std::string_view piece : Words(pieces.begin() + 1, pieces.end())) {
        if (const auto partition = to_index(piece)) subscribe(facts, pieces.front(), *partition);
      }
    }
  }
  return true;
}

// "billing host:9092 (1) range Stable 3"; an empty group has no assignor. `logarium groups` prints
// "billing 1 range Stable 3 classic".
bool GroupTable::take_state(const Words& words) {
  const auto is_id = [](std::string_view word) {
    return word.size() > 2 && word.front() == '(' && to_index(word.substr(1, word.size() - 2));
  };
  // Only the first columns may have blanks.
  const auto cell = [&](std::string_view name) {
    const std::size_t from_end = head_.size() - column(name);
    return has(name) && from_end <= words.size() ? words[words.size() - from_end] : "-";
  };
  const bool own = has("type") && !has("(id)") && words.size() >= head_.size();
  const auto id = own ? words.end() - std::ssize(head_) + 1 : std::ranges::find_if(words, is_id);
  const auto name_end = id - words.begin() - (own ? 0 : 1);
  const std::optional<std::int32_t> members = to_index(own ? cell("#members") : words.back());
  if (name_end < 1 || words.end() - id < 3 || !members) return false;
  GroupFacts& facts = group(words, static_cast<std::size_t>(name_end));
  facts.member_count = static_cast<std::size_t>(*members);
  facts.coordinator = to_index(own ? *id : id->substr(1, id->size() - 2));
  const std::string assignor(id[1] == "-" || id[1] != lower_case(id[1]) ? "" : id[1]);
  if (assignor == "uniform" || to_index(cell("group-epoch")) || cell("type") == "consumer") {
    set_assignor(facts, GroupProtocol::kConsumer, assignor, facts_.notes);
  } else if (!assignor.empty() && assignor != "range") {
    // Both protocols have "range"; it is the classic one's default.
    set_assignor(facts, GroupProtocol::kClassic, assignor, facts_.notes);
  }
  return true;
}

}  // namespace logarium::importer
