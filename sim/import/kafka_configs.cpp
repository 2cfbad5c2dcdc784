#include "sim/import/kafka_configs.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/import/group_table.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/import/markup.hpp"
#include "sim/import/pasted.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

constexpr std::string_view kSensitive = "sensitive=", kFor = "onfigs for ";
constexpr std::string_view kStarts[] = {"C",         "All c",   "Dynamic c",
                                        "Default c", "Quota c", "SCRAM credential c"};

// "All configs for broker 1 are:" or "Configs for topic 'a' are retention.ms=1".
struct Title {
  Listing listing;
  bool all = false;
  std::string rest;
};

Listing::Kind kind_of(std::string_view entity) {
  using enum Listing::Kind;
  const auto has = [entity](std::string_view word) { return entity.find(word) != kNowhere; };
  if (entity.starts_with("topic ")) return kTopic;
  if (entity.starts_with("broker ") || entity.starts_with("brokers '"))
    return has("<default>") ? kAllBrokers : kBroker;
  if (entity.starts_with("brokers ") || entity == "default brokers") return kAllBrokers;
  return has("user-principal") || has("client-id") || entity.starts_with("ip ") ? kQuotas : kOther;
}

std::optional<Title> title_in(std::string_view line) {
  constexpr std::string_view kAre = " are";
  const std::size_t at = line.find(kFor), are = line.find(kAre, at);
  const std::string_view before = line.substr(0, at);
  if (are == kNowhere || are < at + kFor.size() || std::ranges::count(kStarts, before) == 0)
    return std::nullopt;
  const std::string_view entity = line.substr(at + kFor.size(), are - at - kFor.size());
  const std::vector<std::string_view> words = split(entity, " '\"");
  std::string_view rest = line.substr(are + kAre.size());
  if (rest.starts_with(':')) rest.remove_prefix(1);
  if (rest == "*") rest = {};  // the end of bold text
  // A sentence goes on with several words, and no config.
  const bool lists = rest.starts_with(' ') && (rest.find('=') != kNowhere || rest.rfind(' ') == 0);
  if (words.empty() || !(rest.empty() || lists)) return std::nullopt;
  return Title{{kind_of(entity), std::string(words.back())}, before == "All c", std::string(rest)};
}

// A terminal may have wrapped it, within a word or between two. Empties its lines.
std::optional<Title> take_title(TextLines& lines, std::size_t at) {
  const std::string_view line = without_blanks(lines[at]);
  std::optional<Title> title = title_in(line);
  const bool begins = line.find("onfigs for") != kNowhere && at + 1 < lines.size();
  for (const char* gap : {"", " "}) {
    if (title || !begins) break;
    title = title_in(std::string(line).append(gap).append(without_blanks(lines[at + 1])));
    if (title && title->listing.kind == Listing::Kind::kOther && *gap == 0) title.reset();
    if (title) lines[at + 1] = {};
  }
  if (title) lines[at] = {};
  return title;
}

bool is_quota(std::string_view name) {
  return name == "producer_byte_rate" || name == "consumer_byte_rate" ||
         name == "request_percentage" || name == "controller_mutation_rate" ||
         name == "connection_creation_rate";
}

bool sets_config(std::string_view line) {
  const std::size_t equals = line.find('=');
  return equals != kNowhere && is_legal_name(line.substr(0, equals));
}

bool is_known(const std::string& name) {
  return scenario::owner_of(name) || scenario::is_of_servers(name);
}

// Where a title or an entry begins behind a prefix: a container's name, a time or a bullet. 0 if
// there is no prefix, or it makes the line a comment.
std::size_t prefix_size(std::string_view line) {
  constexpr std::size_t kPrefixMax = 1000;
  const std::size_t flag = line.find(kSensitive);
  if (flag == kNowhere && line.find(kFor) == kNowhere) return 0;
  for (std::size_t at = 0; at < std::min({line.size(), flag, kPrefixMax}); ++at) {
    if (at > 0 && line[at - 1] > ' ' && line[at - 1] != '*') continue;
    const std::string_view rest = line.substr(at);
    const std::string name(rest.substr(0, rest.find('=')));
    const bool is_entry =
        flag != kNowhere && sets_config(rest) && (name.find('.') != kNowhere || is_known(name));
    if (!is_entry && !title_in(without_blanks(rest))) continue;
    const std::string_view prefix = without_blanks(line.substr(0, at));
    const bool comment = prefix == "#" || prefix.starts_with("# ") || prefix.starts_with("//");
    return prefix.empty() || comment ? 0 : at;
  }
  return 0;
}

// An entry belongs to a title if its prefix is a bullet, or the title's with other numbers.
bool fits(std::string_view title_prefix, std::string_view entry_prefix) {
  const auto shape = [](std::string_view prefix) {
    std::string out(prefix);
    std::erase_if(out, [](char c) { return c == ' ' || c == '\t' || (c >= '0' && c <= '9'); });
    return out;
  };
  const std::string own = shape(entry_prefix);
  return own.find_first_not_of("-*+.)|•") == kNowhere || own == shape(title_prefix);
}

// A line, or what would be one if a chat program had kept the line breaks.
struct Piece {
  std::string_view text, container;
  std::size_t prefix = 0;
  bool ends_line = true;
  bool remark = false;  // it follows the last entry of its line
};

// Where the title with kFor at `at` begins, or kNowhere.
std::size_t title_start(std::string_view line, std::size_t at) {
  for (const std::string_view start : kStarts) {
    if (at != kNowhere && line.substr(0, at).ends_with(start)) return at - start.size();
  }
  return kNowhere;
}

// Where the first title or entry of a line ends if more follow, or kNowhere. `flag`: where the line
// has its first kSensitive.
std::size_t lost_break(std::string_view line, std::size_t flag) {
  const std::string_view head = line.substr(0, flag);
  if (const std::size_t title = head.find(kFor); title != kNowhere) {
    // The output of kafka-topics is no prefix.
    const std::size_t start = title_start(head, title);
    if (start != kNowhere && head.substr(0, start).find("Topic:") != kNowhere) return start;
    const std::size_t next = title_start(head, head.find(kFor, title + 1));
    if (next != kNowhere) return next;
    const std::size_t are = flag == kNowhere ? kNowhere : head.find(" are: ", title);
    if (are != kNowhere) return are + 5;
  }
  const std::size_t end = line.find("} ", flag);
  return end == kNowhere || without_blanks(line.substr(end + 1)).empty() ? kNowhere : end + 1;
}

// Also "#8" of a step of `docker build`.
std::string_view source_of(std::string_view line) {
  const std::size_t end = line.find_first_not_of("0123456789", 1);
  return line.starts_with('#') && end > 1 ? line.substr(0, end) : container_of(line);
}

std::vector<Piece> pieces_of(std::string_view text) {
  std::vector<Piece> out;
  for (std::string_view line : lines_with_empty_ones(text)) {
    const std::string_view container = source_of(line);
    std::size_t flag = line.find(kSensitive);
    for (bool last = false, after_entry = false; !last;) {
      const std::string_view part = line.substr(0, lost_break(line, flag));
      last = part.size() == line.size();
      const bool remark = after_entry && last && flag == kNowhere && part.find(kFor) == kNowhere;
      out.push_back({part, container, prefix_size(part), last, remark});
      line.remove_prefix(part.size());
      after_entry = flag < part.size();
      if (flag != kNowhere) flag = after_entry ? line.find(kSensitive) : flag - part.size();
    }
  }
  return out;
}

// The pieces at `places`, without the prefixes that belong to their listings.
TextLines lines_of(const std::vector<Piece>& pieces, const std::vector<std::size_t>& places) {
  TextLines out;
  std::string_view title_prefix;
  for (const std::size_t at : places) {
    const Piece& one = pieces[at];
    const std::string_view prefix = one.text.substr(0, one.prefix);
    const std::string_view rest = one.text.substr(one.prefix);
    if (title_in(without_blanks(rest))) title_prefix = prefix;
    out.push_back(fits(title_prefix, prefix) ? rest : one.text);
  }
  return out;
}

// The first config of this source among the synonyms, or none.
Properties synonym_from(std::string_view source, std::string_view synonyms) {
  const std::size_t at = synonyms.find(source);
  if (at == kNowhere) return {};
  const std::string_view rest = synonyms.substr(at + source.size());
  const std::size_t next = rest.find("_CONFIG:");
  return configs_in(rest.substr(0, next == kNowhere ? rest.find('}') : rest.rfind(',', next)));
}

// "a=1 sensitive=false synonyms={SOURCE:a=1, ...}", in which the first source is the one in force.
void add_entry(std::string_view entry, Title& title) {
  const std::size_t equals = entry.find('='), end = entry.find(kSensitive, equals);
  std::string value(without_blanks(entry.substr(0, end).substr(equals + 1)));
  if (value.size() > 1 && value.ends_with('*')) value.pop_back();  // the end of bold text
  if (value.empty() || value == "null") return;
  const std::size_t brace = entry.find('{', end);
  const std::string_view source = brace == kNowhere ? "" : entry.substr(brace + 1);
  Listing& to = title.listing;
  Properties& configs = !title.all                              ? to.own
                        : source.starts_with("DYNAMIC_DEFAULT") ? to.of_all_brokers
                        : source.starts_with("DYNAMIC_")        ? to.own
                        : source.starts_with("DEFAULT_")        ? to.defaults
                                                                : to.others;
  configs[std::string(entry.substr(0, equals))] = value;
  // Synonyms show the brokers' configs under their own names, also where another value hides them.
  constexpr std::string_view kOfAll = "DYNAMIC_DEFAULT_BROKER_CONFIG:";
  if (to.kind == Listing::Kind::kBroker && !source.starts_with(kOfAll))
    to.of_all_brokers.merge(synonym_from(kOfAll, source));
  if (to.kind != Listing::Kind::kTopic) return;
  to.inherited_dynamic.merge(synonym_from(kOfAll, source));
  to.inherited_static.merge(synonym_from("STATIC_BROKER_CONFIG:", source));
}

// The line behind an entry that a terminal may have wrapped, and its text.
std::pair<std::size_t, std::string> entry_at(const TextLines& lines, std::size_t first) {
  constexpr std::size_t kPartsMax = 64;
  std::string joined(without_blanks(lines[first]));
  for (std::size_t i = first + 1; !joined.ends_with('}'); ++i) {
    const std::string_view part = i < lines.size() ? without_blanks(lines[i]) : "";
    const bool flagged = joined.find(kSensitive) != kNowhere;
    const bool wrapped =
        flagged || lines[i - 1].size() >= kWrapWidthMin || part.starts_with(kSensitive);
    joined += part;
    if (part.empty() || !wrapped || i - first == kPartsMax || title_in(part) ||
        joined.find(kSensitive) != joined.rfind(kSensitive))
      break;
    if (joined.ends_with('}') && joined.find(kSensitive) != kNowhere) return {i + 1, joined};
  }
  return {first + 1, std::string(without_blanks(lines[first]))};
}

// The configs are in the title's line, which may be wrapped. The values of secrets have commas and
// equals signs, so only known names count.
void take_list(TextLines& lines, std::size_t at, Title& title) {
  std::string list(without_blanks(title.rest));
  for (; at < lines.size(); ++at) {
    const std::string_view next = without_blanks(lines[at]);
    const bool splits = list.find('=', list.rfind(',') + 1) == std::string::npos ||
                        !sets_config(next.substr(0, next.find(',')));
    if (next.empty() || next.find_first_of(" \t") != kNowhere ||
        !(list.ends_with(',') || (splits && next == lines[at])))
      break;
    list += next;
    lines[at] = {};
  }
  title.listing.own = configs_in(list);
  std::erase_if(title.listing.own, [](const auto& config) {
    return !is_known(config.first) && !is_quota(config.first);
  });
}

// Any other line ends the entries, such as a prompt. So does one without the flag "sensitive",
// unless all from the title on lack it and are indented.
void take_entries(TextLines& lines, std::size_t at, Title& title) {
  if (!title.rest.empty() || title.listing.kind == Listing::Kind::kQuotas)
    return take_list(lines, at, title);
  for (bool bare = true; at < lines.size();) {
    const std::size_t time = lines[at].find("[20");  // it may follow a prefix
    if (is_log_line(lines[at].substr(time == kNowhere ? 0 : time)) &&
        lines[at].find(kSensitive) == kNowhere && !sets_config(without_blanks(lines[at]))) {
      ++at;
      continue;
    }
    const auto [next, entry] = entry_at(lines, at);
    const bool flagged = entry.find(kSensitive) != kNowhere;
    const bool empty = entry.empty() || entry == ":";
    if (!empty && !(sets_config(entry) && (flagged || (bare && lines[at].front() <= ' ')))) return;
    if (!empty) add_entry(entry, title);
    bare = bare && !flagged && !entry.empty();
    while (at < next) lines[at++] = {};
  }
}

}  // namespace

std::vector<Listing> take_listings(std::string& text) {
  std::string plain = without_inline_markup(text);
  std::erase(plain, '`');
  std::vector<Piece> pieces = pieces_of(plain);
  std::map<std::string_view, std::vector<std::size_t>> by_container;
  for (std::size_t i = 0; i < pieces.size(); ++i) {
    if (!pieces[i].remark) by_container[pieces[i].container].push_back(i);
  }
  std::map<std::size_t, Listing> found;
  for (const auto& [container, own] : by_container) {
    TextLines lines = lines_of(pieces, own);
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (std::optional<Title> title = take_title(lines, i)) {
        take_entries(lines, i + 1, *title);
        found.emplace(own[i], std::move(title->listing));
      }
      if (lines[i].empty()) pieces[own[i]].text = {};
    }
  }
  std::vector<Listing> out;
  for (auto& [line, listing] : found) out.push_back(std::move(listing));
  if (out.empty()) return out;
  std::string rest;
  for (const Piece& one : pieces) rest.append(one.text).append(one.ends_line ? "\n" : "");
  text = std::move(rest);
  return out;
}

std::vector<std::string> untitled_configs(std::string_view text) {
  std::vector<std::string> out;
  for (const Piece& one : pieces_of(text)) {
    const std::string_view entry = without_blanks(one.text.substr(one.prefix));
    std::string name(entry.substr(0, entry.find('=')));
    if (entry.find(kSensitive) != kNowhere && is_known(name)) out.push_back(std::move(name));
  }
  return out;
}

Properties configs_in(std::string_view text) {
  Properties out;
  std::string* value = nullptr;
  for (const std::string_view part : split(text, ", ")) {
    const std::size_t equals = part.find('=');
    if (equals == kNowhere && value != nullptr) {
      *value += "," + std::string(part);
      continue;
    }
    value = &out[std::string(part.substr(0, equals))];
    *value = equals == kNowhere ? "" : part.substr(equals + 1);
  }
  return out;
}

}  // namespace logarium::importer
