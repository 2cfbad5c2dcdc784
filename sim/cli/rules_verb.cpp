#include <fmt/format.h>

#include "engine/base/json_string.hpp"
#include "engine/config/rules.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {

ExitCode rules(const RulesVerb& verb) {
  std::string out;
  if (verb.format == Format::kJson) {
    out = "[";
    for (const RuleInfo& rule : rule_table()) {
      out += fmt::format("{}\n  {{ \"name\": {}, \"meaning\": {}, \"source\": {} }}",
                         out.size() > 1 ? "," : "", json_quoted(rule.name),
                         json_quoted(rule.meaning), json_quoted(rule.source));
    }
    out += "\n]\n";
  } else {
    out =
        "Protocol rules. All are on by default; a scenario can switch some off with\n\"rules\": { "
        "\"off\": [\"NAME\", ...] } to show what they prevent.\n\n";
    for (const RuleInfo& rule : rule_table()) {
      out += fmt::format("{}\n    {}\n    Source: {}\n", rule.name, wrapped(rule.meaning, 96, 4),
                         rule.source);
    }
  }
  return print(out) ? ExitCode::kAsExpected : ExitCode::kOwnFailure;
}

}  // namespace logarium::cli
