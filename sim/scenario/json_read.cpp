// JSON as people type it. Libraries take comments, but no trailing commas, and give no places.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/scenario/json.hpp"
#include "sim/scenario/number.hpp"

namespace logarium::scenario::json {
namespace {

constexpr std::string_view kByteOrderMark = "\uFEFF";
constexpr std::array<std::string_view, 8> kBlanks = {" ",      "\t",     "\r",     "\n",
                                                     "\u00A0", "\u202F", "\u200B", kByteOrderMark};
// Word processors replace straight quotes, and not always both of a pair.
struct Quotes {
  std::string_view opening;
  std::array<std::string_view, 3> closing;
};
constexpr std::array<Quotes, 6> kQuotes = {{{"\"", {"\"", "\"", "\""}},
                                            {"'", {"'", "'", "'"}},
                                            {"\u201C", {"\u201D", "\u201C", "\""}},
                                            {"\u201D", {"\u201D", "\u201C", "\""}},
                                            {"\u201E", {"\u201D", "\u201C", "\""}},
                                            {"\u2018", {"\u2019", "\u2018", "'"}}}};

// Each function that returns false has put the reason into `out_`.
class Parser {
 public:
  Parser(std::string_view text, Parsed& out) : rest_(text), out_(out) {
    if (rest_.starts_with(kByteOrderMark)) rest_.remove_prefix(kByteOrderMark.size());
  }

  bool document() {
    if (!value(out_.value, 0) || !skip_blanks()) return false;
    return rest_.empty() || malformed("unexpected text follows the value");
  }

 private:
  bool refuse(Place place, std::string why) {
    out_.place = place;
    out_.error = std::move(why);
    return false;
  }
  bool malformed(std::string_view why) {
    return refuse(place_,
                  fmt::format("invalid JSON: {}", rest_.empty() ? "unexpected end of input" : why));
  }

  void advance(std::size_t bytes) {
    for (; bytes > 0 && !rest_.empty(); --bytes) {
      const bool ends_line = rest_[0] == '\n' || (rest_[0] == '\r' && !rest_.starts_with("\r\n"));
      place_ = ends_line ? Place{place_.line + 1, 1} : Place{place_.line, place_.column + 1};
      rest_.remove_prefix(1);
    }
  }
  bool take(std::string_view token) {
    if (!rest_.starts_with(token)) return false;
    advance(token.size());
    return true;
  }
  template <std::size_t N>
  bool take_any(const std::array<std::string_view, N>& tokens) {
    return std::any_of(tokens.begin(), tokens.end(),
                       [this](std::string_view token) { return take(token); });
  }

  bool skip_blanks() {
    while (true) {
      // A scenario that was copied from Markdown may still have its fence.
      if (rest_.starts_with("//") || rest_.starts_with('#') || rest_.starts_with("```")) {
        advance(rest_.find_first_of("\r\n"));
      } else if (rest_.starts_with("/*")) {
        const std::size_t end = rest_.find("*/", 2);
        if (end == std::string_view::npos) return refuse(place_, "this comment has no closing */");
        advance(end + 2);
      } else if (!take_any(kBlanks)) {
        return true;
      }
    }
  }

  [[nodiscard]] const Quotes* opening_quote() const {
    const auto found = std::find_if(kQuotes.begin(), kQuotes.end(), [this](const Quotes& one) {
      return rest_.starts_with(one.opening);
    });
    return found == kQuotes.end() ? nullptr : &*found;
  }

  // Escapes and the encoding are the library's part.
  bool quoted(const Quotes& quotes, std::string& out) {
    const Place start = place_;
    advance(quotes.opening.size());
    std::string strict = "\"";
    bool plain = true;
    while (!take_any(quotes.closing)) {
      if (rest_.empty() || rest_[0] == '\n' || rest_[0] == '\r') {
        return refuse(start, "this string has no closing quote on its line");
      }
      const std::string_view next = rest_.substr(0, rest_[0] == '\\' ? 2 : 1);
      strict += next == "\\'" ? "'" : next == "\"" ? "\\\"" : next == "\t" ? "\\t" : next;
      plain = plain && next[0] >= ' ' && next[0] <= '~' && next[0] != '\\' && next[0] != '"';
      advance(next.size());
    }
    if (plain) {
      out = strict.substr(1);
      return true;
    }
    const auto decoded = nlohmann::json::parse(strict + '"', nullptr, false);
    if (!decoded.is_string()) {
      return refuse(start, "this string is not UTF-8, or has an unknown escape; write \\ as \\\\");
    }
    out = decoded.get<std::string>();
    return true;
  }

  // What stands without quotes: a number, a literal, "5s", or a key of one word.
  std::string_view word() {
    std::size_t size = 0;
    for (; size < rest_.size(); ++size) {
      const std::string_view from = rest_.substr(size);
      if (std::string_view(",:[]{}\"'#").find(from[0]) != std::string_view::npos) break;
      if (from.starts_with("//") || from.starts_with("/*")) break;
      if (from[0] < '!' || from[0] > '~') break;
    }
    const std::string_view out = rest_.substr(0, size);
    advance(size);
    return out;
  }

  // A number that is not whole, or has a unit, becomes a text: its key decides what it may be.
  bool unquoted(Value& out) {
    const Place start = place_;
    const std::string_view text = word();
    if (text.empty()) return malformed("a value is missing here");
    const std::string lower = lower_case(text);
    if (lower == "true" || lower == "false") {
      out = Value::of_flag(lower == "true");
    } else if (text.find_first_of("0123456789+-.") == 0) {
      // In a list, [1,000] would be two numbers.
      if (text.size() > 1 && text[0] == '0' && text[1] >= '0' && text[1] <= '9') {
        return refuse(start, fmt::format("the number {} begins with 0; leave out leading zeros and "
                                         "commas between thousands",
                                         text));
      }
      const bool digits = text.find_first_not_of("0123456789+-.eE_") == std::string_view::npos;
      const UnitValue whole = digits ? parse_unit(Unit::kCount, text) : UnitValue{};
      out = whole.ok ? Value::of(whole.value) : Value::of(text);
    } else if (text != "null") {
      return refuse(start,
                    fmt::format("invalid JSON: {} is not a value; a string needs quotes", text));
    }
    return true;
  }

  bool member(Value& object, std::set<std::string>& keys, std::size_t depth) {
    Member out{{}, place_, {}};
    if (const Quotes* quotes = opening_quote()) {
      if (!quoted(*quotes, out.key)) return false;
    } else {
      out.key = word();
      if (out.key.empty()) return malformed("a key is missing here");
      if (out.key[0] >= '0' && out.key[0] <= '9') {
        return refuse(out.place, "a key is missing here; a number with commas needs quotes");
      }
    }
    if (!keys.insert(out.key).second) {
      return refuse(out.place, fmt::format("the key \"{}\" occurs twice in this object", out.key));
    }
    if (!skip_blanks()) return false;
    if (!take(":")) return malformed("a colon is missing here; a key with spaces needs quotes");
    if (!value(out.value, depth)) return false;
    object.members.push_back(std::move(out));
    return true;
  }

  bool container(Value& out, std::size_t depth) {
    if (depth >= kDepthMax) {
      return refuse(place_, fmt::format("nested deeper than {} levels", kDepthMax));
    }
    const bool is_list = rest_[0] == '[';
    const std::string_view closing = is_list ? "]" : "}";
    out = is_list ? Value::list() : Value::object();
    std::set<std::string> keys;
    advance(1);
    while (skip_blanks()) {
      if (take(closing)) return true;
      const bool read =
          is_list ? value(out.items.emplace_back(), depth + 1) : member(out, keys, depth + 1);
      if (!read || !skip_blanks()) return false;
      if (!take(",") && !rest_.starts_with(closing)) {
        return malformed(fmt::format("a comma or {} is missing here", closing));
      }
    }
    return false;
  }

  bool value(Value& out, std::size_t depth) {
    if (!skip_blanks()) return false;
    const Place start = place_;
    bool read = false;
    if (rest_.starts_with('{') || rest_.starts_with('[')) {
      read = container(out, depth);
    } else if (const Quotes* quotes = opening_quote()) {
      out.kind = Value::Kind::kText;
      read = quoted(*quotes, out.text);
    } else {
      read = unquoted(out);
    }
    out.place = start;
    return read;
  }

  std::string_view rest_;
  Place place_;  // of rest_
  Parsed& out_;
};

}  // namespace

Parsed parse(std::string_view text) {
  Parsed out;
  out.ok = Parser(text, out).document();
  return out;
}

}  // namespace logarium::scenario::json
