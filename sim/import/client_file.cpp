#include "sim/import/client_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/config/value_text.hpp"

namespace logarium::importer {
namespace {

struct SourceLine {
  int number = 0;
  std::size_t indent = 0;
  std::string_view text;  // without the indent and a YAML comment
  bool tabbed = false;
};
struct SourceDocument {
  int first_line = 1;
  std::string text;
  // In YAML the items that set an environment variable are read apart from the rest.
  std::string yaml, variables;
  std::vector<SourceLine> lines;  // that are neither empty nor comments
};

std::string unquoted(std::string_view text) {
  text = without_blanks(text);
  const bool quoted =
      text.size() > 1 && text.front() == text.back() && (text[0] == '"' || text[0] == '\'');
  return std::string(quoted ? text.substr(1, text.size() - 2) : text);
}

std::vector<SourceDocument> documents_in(std::string_view text) {
  std::vector<SourceDocument> out(1);
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(line.size());
    if (!text.empty()) text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
    const std::string_view bare =
        without_blanks(line.substr(0, std::min(line.find(" #"), line.find("\t#"))));
    if (bare == "---" || bare == "#---" || bare == "!---") {
      out.emplace_back().first_line = number + 1;
      continue;
    }
    const bool listed = bare.starts_with("- ") && unquoted(bare.substr(2)).starts_with("SPRING_");
    const bool variable = listed || bare.starts_with("export SPRING_");
    const std::string own = variable ? unquoted(bare.substr(bare.find(' '))) : std::string(line);
    out.back().text.append(own) += '\n';
    if (variable) out.back().variables.append(own) += '\n';
    out.back().yaml.append(variable ? "" : line) += '\n';
    const std::size_t indent = line.find_first_not_of(" \t");
    if (!bare.empty() && bare.front() != '#' && bare.front() != '!')
      out.back().lines.push_back({number, indent, bare, line.find('\t') < indent});
  }
  return out;
}

bool is_nested(const SourceDocument& document) {
  const auto opens = [](const SourceLine& line, const SourceLine& next) {
    return line.text.ends_with(':') && line.text.find('=') == std::string_view::npos &&
           next.indent > line.indent;
  };
  const auto has_map = [](const SourceLine& line) {
    return std::min(line.text.find(": {"), line.text.find(": &")) < line.text.find('=');
  };
  return std::ranges::adjacent_find(document.lines, opens) != document.lines.end() ||
         std::ranges::any_of(document.lines, has_map);
}

Result<Entries> nested_entries(const SourceDocument& document) {
  for (const SourceLine& line : document.lines) {
    if (line.tabbed && line.text.find(':') < line.text.find('='))
      return Error{fmt::format("{}: YAML is indented with spaces, not tabs", line.number)};
  }
  return yaml_entries(document.yaml, document.first_line);
}

// librdkafka's files have neither escapes nor continuation lines.
Entries flat_entries(const std::string& text) {
  Entries entries = live::parse_properties(text);
  if (Notes unused; !from_librdkafka(entries, unused)) return entries;
  std::string literal;
  for (const char c : text) literal.append(c == '\\' ? 2 : 1, c);
  return live::parse_properties(literal);
}

// "default" and "!test" are active while no profile is chosen.
bool selects_profile(const live::PropertyLine& entry) {
  const bool negated =
      entry.value.starts_with('!') && entry.value.find_first_of("&|(") == std::string::npos;
  return (entry.name == "spring.profiles" || entry.name.starts_with("spring.config.activate.")) &&
         entry.value != "default" && (!negated || entry.value == "!default");
}

}  // namespace

Result<Entries> logged_entries(const LoggedConfigs& logged) {
  std::map<std::string, std::string> seen;
  for (const LoggedConfigs::Dump& dump : logged.dumps) {
    const std::string kind = lower_case(std::string(dump.kind));
    if (kind != "producer" && kind != "consumer") continue;
    for (const live::PropertyLine& entry : dump.entries) {
      if (entry.name == "client.id") continue;
      const auto [known, fresh] = seen.try_emplace(kind + '.' + entry.name, entry.value);
      const bool per_instance =
          entry.name == "group.instance.id" || entry.name == "transactional.id";
      if (fresh || known->second == entry.value || per_instance) continue;
      return Error{
          fmt::format("{}: the log has several {}s that differ; give each a file of its own",
                      entry.line, kind)};
    }
  }
  Entries out;
  for (const auto& [name, value] : seen) out.push_back({name, value});
  return out;
}

Result<Entries> client_entries(std::string_view text, Notes& notes) {
  const std::vector<SourceDocument> documents = documents_in(text);
  const bool yaml = std::ranges::any_of(documents, is_nested);
  Entries out;
  std::vector<Entries> of_profiles;
  for (const SourceDocument& document : documents) {
    const Result<Entries> read =
        yaml ? nested_entries(document) : Result<Entries>(flat_entries(document.text));
    if (!read) return read.error();
    Entries& to =
        std::ranges::any_of(read.value(), selects_profile) ? of_profiles.emplace_back() : out;
    for (const Entries& entries : {read.value(), flat_entries(yaml ? document.variables : "")}) {
      for (const auto& entry : entries) to.push_back({entry.name, unquoted(entry.value)});
    }
  }
  if (of_profiles.empty()) return out;
  if (out.empty() && of_profiles.size() == 1) return of_profiles.front();
  constexpr std::string_view kHow = "to import one, remove the line that names its profile";
  if (out.empty()) return Error{fmt::format("1: all documents are for Spring profiles; {}", kHow)};
  notes.add(Notes::Kind::kLeftOut, fmt::format("documents for Spring profiles; {}", kHow));
  return out;
}

}  // namespace logarium::importer
