#include "sim/scenario/scenario_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

#include "engine/base/text_encoding.hpp"
#include "engine/config/rules.hpp"
#include "engine/config/value_text.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/client_properties.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/sites/file.hpp"
#include "sim/world/types.hpp"

namespace logarium::scenario {
namespace {

constexpr std::uintmax_t kFileBytesMax = std::uintmax_t{16} << 20;

std::string first_sentence(const std::string& story) {
  for (std::size_t i = 0; i < story.size(); ++i) {
    const bool ends = story[i] == '.' || story[i] == '?' || story[i] == '!';
    if (ends && (i + 1 == story.size() || story[i + 1] == ' ')) return story.substr(0, i + 1);
  }
  return story;
}

ReadResult failed(const std::string& file, std::string message) {
  ReadResult out;
  out.problems.push_back({file, 1, 1, "", std::move(message)});
  return out;
}

ReadResult not_unicode(const std::string& file, std::string_view text) {
  const std::string_view good = text.substr(0, utf8_prefix(text));
  const std::size_t line = good.rfind('\n') + 1;  // 0 on the first one
  ReadResult out = failed(file, "this character is not valid UTF-8; save the file as UTF-8");
  out.problems.front().line = static_cast<int>(std::count(good.begin(), good.end(), '\n')) + 1;
  out.problems.front().column = static_cast<int>(good.size() - line) + 1;
  return out;
}

// It also adds a broken link and a folder that cannot be read, so that reading them fails.
void add_files(const std::filesystem::path& folder, std::set<std::filesystem::path>& visited,
               std::vector<std::string>& paths) {
  namespace fs = std::filesystem;
  std::error_code failure, ignored;
  if (!visited.insert(fs::weakly_canonical(folder, ignored)).second) return;
  std::set<fs::path> entries;
  for (fs::directory_iterator at(folder, failure), end; !failure && at != end;
       at.increment(failure))
    entries.insert(at->path());
  if (failure) paths.push_back(folder.generic_string());
  for (const fs::path& path : entries) {
    const std::string name = lower_case(path.filename().string());
    // macOS keeps metadata in "._NAME", Emacs a lock in ".#NAME", and Kubernetes a second path to
    // each file in "..data".
    if (name.starts_with("._") || name.starts_with(".#") || name.starts_with("..") ||
        name == "schema.json")
      continue;
    const bool may_be_folder = !path.has_extension() && !fs::exists(path, ignored);
    if (fs::is_directory(path, ignored)) {
      add_files(path, visited, paths);
    } else if (has_scenario_suffix(name) || may_be_folder) {
      paths.push_back(path.generic_string());
    }
  }
}

}  // namespace

std::string to_string(const Problem& problem) {
  const std::string where = problem.path.empty() ? "" : " in " + problem.path;
  return fmt::format("{}:{}:{}: {}{}", problem.file, problem.line, problem.column, problem.message,
                     where);
}

ReadResult read(std::string_view text, std::string_view file, Naming naming) {
  ReadResult out;
  Findings findings{std::string(file)};
  const json::Parsed parsed = json::parse(text);
  if (!parsed.ok) {
    findings.add(parsed.place, "", parsed.error);
  } else if (const json::Member* sites = parsed.value.find("sites")) {
    if (naming == Naming::kSites || naming == Naming::kOpenOrSites) {
      out.model = read_sites(parsed.value, findings);
    } else {
      findings.add(sites->place, "",
                   "a scenario with several sites works only with `run`, `sweep`, `compare`, "
                   "`view` and `lab`, and not on Kafka");
    }
  } else {
    if (naming == Naming::kSites) naming = Naming::kClosed;
    if (naming == Naming::kOpenOrSites) naming = Naming::kOpen;
    Reader(findings).read(parsed.value, bound(out.model), "");
    if (findings.problems().empty() && parsed.value.find("duration") == nullptr)
      out.model.duration = derived_duration(out.model);
    if (findings.problems().empty()) complete_servers(out.model, findings);
    if (findings.problems().empty()) settle_client_properties(out.model, findings);
    if (findings.problems().empty()) check(out.model, naming, findings);
  }
  out.problems = std::move(findings.problems());
  std::stable_sort(out.problems.begin(), out.problems.end(),
                   [](const Problem& a, const Problem& b) {
                     return a.line != b.line ? a.line < b.line : a.column < b.column;
                   });
  return out;
}

ReadResult read_file(const std::string& path, Naming naming) {
  std::error_code failure;
  const std::filesystem::path file(path);
  if (!std::filesystem::exists(file, failure))
    return failed(path, "there is no such file" + near_in_library(path));
  if (std::filesystem::is_directory(file, failure)) {
    const std::filesystem::directory_iterator entries(file, failure);
    if (failure) return failed(path, "this folder cannot be read");
  }
  if (!std::filesystem::is_regular_file(file, failure))
    return failed(path, "this is not a regular file");
  if (std::filesystem::file_size(file, failure) > kFileBytesMax) {
    return failed(path, "the file is larger than 16 MiB, the limit for a scenario");
  }
  std::ifstream in(file, std::ios::binary);
  const std::uintmax_t size = std::filesystem::file_size(file, failure);
  std::string text(failure ? 0 : static_cast<std::size_t>(size), '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (failure || !in) return failed(path, "the file cannot be read");
  if (text.starts_with("SQLite format 3")) {
    return failed(path, "this is a run file, not a scenario; open it with `logarium view`");
  }
  const std::optional<std::string> unicode = unicode_text(text);
  constexpr std::string_view kControls("\0\x01\x02\x03\x04\x05\x06\x0E\x0F\x10\x11\x12", 12);
  if ((unicode ? *unicode : text).find_first_of(kControls) != std::string::npos) {
    return failed(path, "this is a binary file, neither a scenario nor a run file");
  }
  if (!unicode) return not_unicode(path, text);
  return read(*unicode, path, naming);
}

std::string file_as_utf8(const std::string& path) {
  std::ostringstream bytes;
  bytes << std::ifstream(path, std::ios::binary).rdbuf();
  return unicode_text(std::move(bytes).str()).value_or("");
}

bool has_scenario_suffix(const std::string& path) {
  const std::string lower = lower_case(path);
  return lower.ends_with(".json") || lower.ends_with(".jsonc") || lower.ends_with(".json5");
}

std::vector<ListEntry> list(const std::string& directory) {
  std::vector<std::string> paths;
  std::set<std::filesystem::path> visited;
  std::error_code ignored;
  if (std::filesystem::is_directory(directory, ignored)) add_files(directory, visited, paths);
  std::sort(paths.begin(), paths.end());
  std::vector<ListEntry> out;
  for (const std::string& path : paths) {
    ReadResult result = read_file(path, Naming::kSites);
    out.push_back({path, result.model.name, first_sentence(result.model.story),
                   result.model.expect.verdict, std::move(result.problems),
                   result.model.sites != nullptr});
  }
  return out;
}

std::vector<std::string> rules_switched_off(const Model& model) {
  if (model.sites) return rules_switched_off(*model.sites);
  const Rules rules = rules_of(model);
  std::vector<std::string> out;
  for (const RuleInfo& info : rule_table()) {
    const bool by_cluster =
        info.rule == Rule::kElr && (!model.cluster.elr || model.cluster.has_zookeeper());
    if (!rules.on(info.rule) && !by_cluster) out.emplace_back(info.name);
  }
  return out;
}

Model with_rules_on(Model model) {
  if (model.sites) return model_of(with_rules_on(*model.sites));
  model.rules = {};
  model.proves.clear();
  model.expect.verdict = "pass";
  return model;
}

Rules rules_of(const Model& model) {
  Rules rules;
  for (const std::string& name : model.rules.off) {
    if (const auto rule = find_rule(name)) rules.switch_off(*rule);
  }
  if (model.rules.truncation == RuleSwitches::Truncation::kHighWatermark) {
    rules.switch_off(Rule::kTruncateByLeaderEpoch);
  }
  if (!model.cluster.elr || model.cluster.has_zookeeper()) rules.switch_off(Rule::kElr);
  return rules;
}

}  // namespace logarium::scenario
