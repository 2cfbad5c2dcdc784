#include "sim/explore/signature.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <vector>

namespace logarium::explore {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_word(char c) {
  const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  return letter || is_digit(c) || c == '_' || c == '-' || c == '.' || c == '#';
}

// Text as words, of which names are made, and what stands between them.
std::vector<std::string_view> pieces_of(std::string_view text) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    const bool word = is_word(text.front());
    std::size_t size = 1;
    while (size < text.size() && is_word(text[size]) == word) ++size;
    // A sentence ends with a full stop, and no name does.
    while (word && size > 1 && text[size - 1] == '.') --size;
    out.push_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  return out;
}

// Hashes and ids as the checkers print them.
bool is_hash(std::string_view word) {
  constexpr std::size_t kShortest = 8;
  const bool hex = std::all_of(word.begin(), word.end(), [](char c) {
    return is_digit(c) || (c >= 'a' && c <= 'f') || c == '-';
  });
  return hex && word.size() >= kShortest && std::any_of(word.begin(), word.end(), is_digit);
}

bool is_citation(std::string_view word) {
  return word.starts_with("KIP-") || word.starts_with("KAFKA-");
}

std::string with_marks_for_numbers(std::string_view word) {
  std::string out;
  for (std::size_t i = 0; i < word.size(); ++i) {
    const bool decimal = word[i] == '.' && i > 0 && is_digit(word[i - 1]) && i + 1 < word.size() &&
                         is_digit(word[i + 1]);
    if (!is_digit(word[i]) && !decimal) {
      out += word[i];
    } else if (out.empty() || out.back() != '#') {
      out += '#';
    }
  }
  return out;
}

class Names {
 public:
  explicit Names(const run::Outcome& outcome)
      : nodes_(outcome.node_names.begin(), outcome.node_names.end()) {
    // Kafka's own topics are no particulars: a bug of the metadata log is another one.
    for (const auto& [id, name] : outcome.topic_names) {
      if (!name.starts_with("__")) topics_.insert(name);
    }
  }

  [[nodiscard]] std::string general(std::string_view word) const {
    if (nodes_.contains(word)) return "node #";
    if (topics_.contains(word)) return "#";
    const std::size_t dash = word.rfind('-');
    if (dash != std::string_view::npos && dash + 1 < word.size() &&
        std::all_of(word.begin() + static_cast<std::ptrdiff_t>(dash) + 1, word.end(), is_digit) &&
        topics_.contains(word.substr(0, dash))) {
      return "partition #";
    }
    if (is_citation(word)) return std::string(word);
    return is_hash(word) ? "#" : with_marks_for_numbers(word);
  }

 private:
  std::set<std::string_view, std::less<>> nodes_, topics_;
};

// "node #, node #" is "node #": how many there are is a number, too.
std::string with_short_lists(std::string text) {
  constexpr std::array<std::string_view, 5> kRepeated = {
      "node #, node #", "partition #, partition #", "#, -#", "#, #", "#,#"};
  for (const std::string_view two : kRepeated) {
    const std::size_t one = two.find(',');
    for (std::size_t at = text.find(two); at != std::string::npos; at = text.find(two, at)) {
      text.erase(at + one, two.size() - one);
    }
  }
  return text;
}

// A limit that every seed exceeds must not hide a rare one, nor that of one topic another's.
void add_exceeded_limits(const run::Outcome& outcome, const run::Reason& first,
                         SeedResult& result) {
  for (const run::Reason& reason : outcome.reasons) {
    if (reason.exceeded.empty()) continue;
    const bool further = reason.text() != first.text();
    if (further) result.reason += "; " + reason.text();
    if (further || without_particulars(reason.exceeded, outcome) != reason.exceeded)
      result.signature += " [" + reason.exceeded + "]";
  }
}

}  // namespace

std::string without_particulars(std::string_view text, const run::Outcome& names) {
  const Names known(names);
  std::string out;
  for (const std::string_view piece : pieces_of(text)) {
    out += is_word(piece.front()) ? known.general(piece) : std::string(piece);
  }
  // The unit of a time depends on its number.
  for (std::size_t at = 0; (at = out.find("# ms", at)) != std::string::npos;) out.erase(at + 2, 1);
  return with_short_lists(std::move(out));
}

void name_failure(const run::Outcome& outcome, SeedResult& result) {
  const run::Reason reason = reason_of(outcome);
  result.reason = reason.text();
  result.not_read_back = outcome.not_read_back;
  result.may_miss_loss = !outcome.possible_losses.empty();
  if (outcome.violations.empty()) {
    result.failure = without_particulars(reason.what, outcome);
    result.signature = without_particulars(reason.problem(), outcome);
    return add_exceeded_limits(outcome, reason, result);
  }
  const checkers::Violation& first = outcome.violations.front();
  result.property = first.property.id;
  result.signature = result.property + ": " + without_particulars(first.explanation, outcome);
  if (first.loss) {
    result.loss_behind = first.loss->text;
    result.signature += "; before that, " + without_particulars(first.loss->text, outcome);
  }
  result.failure = first.property.id == run::kEnsure.id ? result.signature : result.property;
}

}  // namespace logarium::explore
