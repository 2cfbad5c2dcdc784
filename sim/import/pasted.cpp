#include "sim/import/pasted.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/import/group_table.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/import/kafka_configs.hpp"
#include "sim/import/properties.hpp"
#include "sim/import/topic_lines.hpp"
#include "sim/import/wrapped_tables.hpp"
#include "sim/scenario/json.hpp"

namespace logarium::importer {
namespace {

namespace json = scenario::json;

using Change = std::pair<std::string_view, std::string_view>;

std::string replaced(std::string_view text, std::initializer_list<Change> changes) {
  std::string out;
  while (!text.empty()) {
    const auto* change = std::ranges::find_if(changes, [&text](const Change& one) {
      return text.front() == one.first.front() && text.starts_with(one.first);
    });
    if (change != changes.end()) {
      out += change->second;
      text.remove_prefix(change->first.size());
    } else if (text.starts_with("\x1b[")) {  // a colour
      text.remove_prefix(std::min(text.find_first_not_of("0123456789;?", 2), text.size() - 1) + 1);
    } else {
      out += text.front();
      text.remove_prefix(1);
    }
  }
  return out;
}

// Without what terminals, browsers, chat programs and Markdown add.
std::string plain_text(std::string_view text) {
  return replaced(without_inline_markup(text), {{"\t", " "}, {"`", " "}, {"|", " "}});
}

// The JSON object at the start of the text, if it begins as a reassignment does; else empty.
std::string_view reassignment_at(std::string_view text) {
  const std::size_t key = text.find_first_not_of(" \n\"'", 1);
  if (key == std::string_view::npos) return {};
  if (!text.substr(key).starts_with("version") && !text.substr(key).starts_with("partitions"))
    return {};
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    depth += text[i] == '{' ? 1 : text[i] == '}' ? -1 : 0;
    if (depth == 0) return text.substr(0, i + 1);
  }
  return text;
}

// -1 unless it is a whole number from 0.
std::int32_t index_in(const json::Value* value) {
  if (value == nullptr) return -1;
  const bool number = value->kind == json::Value::Kind::kNumber;
  return to_index(number ? std::to_string(value->number) : value->text).value_or(-1);
}

// kafka-reassign-partitions prints the present assignment in the format of a plan, for a rollback.
enum class Assignment : std::uint8_t { kPresent, kPlanned };

Result<> read_reassignment(std::string_view text, std::size_t line, Assignment kind, Facts& facts) {
  const auto wrong = [line](json::Place place, std::string_view what) {
    return Error{fmt::format("{}: {}", line + static_cast<std::size_t>(place.line) - 1, what)};
  };
  json::Parsed parsed = json::parse(text);
  if (!parsed.ok) {
    if (json::Parsed joined = json::parse(without_long_line_ends(text)); joined.ok)
      parsed = std::move(joined);
  }
  if (!parsed.ok) return wrong(parsed.place, "the reassignment is not valid JSON: " + parsed.error);
  const auto member = [](const json::Value& object, std::string_view key) {
    const json::Member* found = object.find(key);
    return found == nullptr ? nullptr : &found->value;
  };
  const json::Value* partitions = member(parsed.value, "partitions");
  if (partitions == nullptr || partitions->items.empty())
    return wrong(parsed.value.place, "a reassignment needs a list of \"partitions\"");
  for (const json::Value& entry : partitions->items) {
    const json::Value* topic = member(entry, "topic");
    const json::Value* ids = member(entry, "replicas");
    if (topic == nullptr || ids == nullptr)
      return wrong(entry.place, "a partition needs \"topic\", \"partition\" and \"replicas\"");
    Replicas replicas;
    for (const json::Value& id : ids->items) replicas.push_back(index_in(&id));
    const std::int32_t partition = index_in(member(entry, "partition"));
    const std::string problem = partition_problem(topic->text, partition, replicas);
    if (!problem.empty()) return wrong(entry.place, problem);
    if (kind == Assignment::kPlanned) {
      facts.reassign(topic->text, partition, std::move(replicas));
    } else {
      facts.place(topic->text, partition, std::move(replicas));
    }
  }
  return Ok{};
}

// False of empty lines, and of the fences and rules of Markdown.
bool has_words(std::string_view line) {
  return line.find_first_not_of(" -=#>:+_~") != std::string_view::npos;
}

// Errors begin with the number of a line. True: it found something.
Result<bool> read_lines(std::string_view text, std::set<std::size_t>& skipped, Facts& facts) {
  TopicLines topics(facts, skipped);
  GroupTable groups(facts);
  bool found = false;
  Assignment next = Assignment::kPlanned;
  for (std::size_t at = 0, number = 1; at < text.size();) {
    std::string_view line = text.substr(at, text.find('\n', at) - at);
    const std::size_t brace = line.find('{');
    // A config's value may be JSON, too.
    const bool opens = brace != std::string_view::npos && !line.substr(0, brace).ends_with('=');
    const std::string_view object = opens ? reassignment_at(text.substr(at + brace)) : "";
    if (!object.empty()) line = line.substr(0, brace);
    if (lower_case(line).find("current partition replica assignment") != std::string::npos) {
      next = Assignment::kPresent;
      facts.has_rollback = true;
    } else if (lower_case(line).find("proposed partition reassignment") != std::string::npos) {
      next = Assignment::kPlanned;
    } else if (has_words(line)) {
      if (object.empty()) next = Assignment::kPlanned;
      Result<bool> taken = groups.take(line, number);
      if (taken && !taken.value()) taken = topics.take(line, number);
      if (!taken) return taken;
      if (!taken.value() && object.empty()) skipped.insert(number);
    }
    if (object.empty()) {
      at += line.size() + 1;
      ++number;
      continue;
    }
    if (const Result<> ended = topics.finish(); !ended) return ended.error();
    const Assignment kind = std::exchange(next, Assignment::kPlanned);
    if (const Result<> read = read_reassignment(object, number, kind, facts); !read)
      return read.error();
    found = true;
    at += brace + object.size();
    number += static_cast<std::size_t>(std::count(object.begin(), object.end(), '\n'));
  }
  if (const Result<> ended = topics.finish(); !ended) return ended.error();
  return found || topics.found() || groups.found();
}

}  // namespace

std::string without_odd_blanks(std::string_view text) {
  return replaced(text, {{"\r\r\n", "\n"},
                         {"\r\n", "\n"},
                         {"\r", "\n"},
                         {"\xc2\xa0", " "},      // no-break space
                         {"\xe2\x80\xaf", " "},  // a narrow one
                         {"\xe3\x80\x80", " "},  // ideographic space
                         {"\xe2\x80\x8b", ""},   // zero-width space
                         {"\xef\xbb\xbf", ""},   // byte order mark
                         {"&nbsp;", " "}});
}

std::string without_inline_markup(std::string_view text) {
  return replaced(without_odd_blanks(text), {{"\xef\xbc\x9a", ":"},  // full-width colon
                                             {"\xef\xbc\x8c", ","},  // full-width comma
                                             {"<br>\n", "\n"},
                                             {"<br>", "\n"},
                                             {"\\_", "_"},
                                             {"**", ""}});
}

Result<> read_pasted(std::string_view text, const std::string& file, Facts& facts) {
  std::set<std::size_t> skipped;
  std::string whole = without_quote_marks(text);
  const Result<bool> listed = read_kafka_configs(whole, file, facts);
  if (!listed) return listed.error();
  for (const std::string& name : untitled_configs(whole)) {
    facts.notes.add(Notes::Kind::kLeftOut,
                    "configs in " + file + " that are not right below their \"configs for\" line",
                    name);
  }
  whole = without_hard_wraps(with_joined_rows(whole));
  // An error at the end names the last line.
  if (!text.ends_with('\n') && whole.ends_with('\n')) whole.pop_back();
  const Result<bool> found = read_lines(plain_text(whole), skipped, facts);
  if (!found) return Error{file + ":" + found.error().message};
  if (!found.value() && !listed.value()) {
    return Error{file +
                 ": there is no output of kafka-topics --describe, kafka-consumer-groups "
                 "--describe or kafka-configs --describe in it, and no reassignment JSON; "
                 "properties files go with "
                 "--server-properties or --client-properties"};
  }
  for (auto first = skipped.begin(); first != skipped.end();) {
    auto last = first;
    while (std::next(last) != skipped.end() && *std::next(last) == *last + 1) ++last;
    facts.notes.add(Notes::Kind::kLeftOut, "lines of " + file + " that describe nothing",
                    first == last ? std::to_string(*first) : fmt::format("{}-{}", *first, *last));
    first = std::next(last);
  }
  return Ok{};
}

}  // namespace logarium::importer
