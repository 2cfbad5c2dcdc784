#include "sim/report/junit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/report/markup.hpp"

namespace logarium::run {
namespace {

// What would end a line is escaped as GitHub wants it; in a field also what would end that.
enum class GithubPart : std::uint8_t { kMessage, kField };
std::string github_text(std::string_view text, GithubPart part) {
  std::string out;
  for (const char c : text) {
    const bool ends_field = part == GithubPart::kField && (c == ':' || c == ',');
    if (c == '%' || c == '\r' || c == '\n' || ends_field) {
      out += fmt::format("%{:02X}", static_cast<int>(c));
    } else {
      out += c;
    }
  }
  return out;
}

std::string name_of(const CheckedRun& one) {
  return one.seed ? fmt::format("seed {}", *one.seed) : "remaining seeds";
}

bool unclear(const CheckedRun& one) {
  return !one.as_expected && one.verdict == Verdict::kInconclusive && !one.expectation_failed;
}

}  // namespace

std::string to_junit(const std::vector<CheckedRun>& runs) {
  const auto errors = std::count_if(runs.begin(), runs.end(), unclear);
  const auto failures = std::count_if(runs.begin(), runs.end(), [](const CheckedRun& one) {
    return !one.as_expected && !unclear(one);
  });
  std::string out = fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuites>\n<testsuite name=\"logarium\" tests=\"{}\" failures=\"{}\" errors=\"{}\">\n",
      runs.size(), failures, errors);
  for (const CheckedRun& one : runs) {
    const std::string begin =
        fmt::format("<testcase classname=\"{}\" name=\"{}\" file=\"{}\"", markup_text(one.scenario),
                    name_of(one), markup_text(one.file));
    if (one.as_expected) {
      out += begin + "/>\n";
      continue;
    }
    const std::string_view kind = unclear(one) ? "error" : "failure";
    out += fmt::format("{}><{} message=\"{}\">{}</{}></testcase>\n", begin, kind,
                       markup_text(one.reason), markup_text(one.command), kind);
  }
  return out + "</testsuite>\n</testsuites>\n";
}

std::string to_annotations(const std::vector<CheckedRun>& runs) {
  std::string out;
  for (const CheckedRun& one : runs) {
    if (one.as_expected) continue;
    const std::string title =
        fmt::format("{}, {}: {}", one.scenario, name_of(one), to_string(one.verdict));
    out += fmt::format(
        "::error file={},title={}::{}%0A{}\n", github_text(one.file, GithubPart::kField),
        github_text(title, GithubPart::kField), github_text(one.reason, GithubPart::kMessage),
        github_text(one.command, GithubPart::kMessage));
  }
  return out;
}

}  // namespace logarium::run
