// YAML as properties, as Spring Boot flattens it, or as the paths of its leaves.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <utility>

#include "sim/import/client_file.hpp"

#ifdef LOGARIUM_YAML
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

namespace logarium::importer {
namespace {

class YamlFlattener {
 public:
  explicit YamlFlattener(bool as_paths) : as_paths_(as_paths) {}

  void add(const std::string& name, const YAML::Node& value, int depth) {
    spend(value, name.size() + value.Scalar().size(), depth);
    if (problem) return;
    if (value.IsMap()) {
      std::set<std::string> keys;
      add_members(name, value, keys, depth);
    } else if (value.IsSequence() && value.size() > 0 && as_paths_) {
      std::size_t index = 0;
      for (const YAML::Node& item : value)
        add(fmt::format("{}/{}", name, index++), item, depth + 1);
    } else if ((value.IsNull() || value.IsSequence()) && as_paths_) {
      entries.push_back({name, "${}"});
    } else if (value.IsSequence()) {
      entries.push_back({name, "(a list)"});
    } else if (value.IsScalar()) {
      // "acks:1" is text in YAML.
      if (is_section(name)) return refuse(value, "expected a name, a colon, a space and a value");
      std::string text = value.Scalar();
      const bool number =
          value.Tag() == "?" && text.find_first_not_of("0123456789_") == std::string::npos;
      if (number) std::erase(text, '_');
      entries.push_back({name, std::move(text)});
    }
  }

  // Resources that were joined without "---" are one map, in which their keys come again.
  void add_document(const YAML::Node& document) {
    const auto is_kind = [](const auto& member) { return member.first.Scalar() == "kind"; };
    if (document.IsMap() && std::count_if(document.begin(), document.end(), is_kind) > 1) {
      std::set<std::string> keys;
      for (const auto& member : document) {
        const std::string& key = member.first.Scalar();
        if (!keys.insert(key).second) ++documents_, keys = {key};
        add(fmt::format("{}/{}", documents_, key), member.second, 1);
      }
    } else {
      add(std::to_string(documents_), document, 0);
    }
    ++documents_;
  }

  Entries entries;
  std::optional<std::pair<int, std::string>> problem;  // the first one, with its line

 private:
  void refuse(const YAML::Node& at, const char* why) {
    if (!problem) problem.emplace(at.Mark().line, why);
  }

  static bool is_section(const std::string& name) {
    return name.starts_with("spring.kafka") &&
           (name.ends_with(".kafka") || name.ends_with(".producer") ||
            name.ends_with(".consumer") || name.ends_with(".properties"));
  }

  // Aliases can make a small document huge or endless.
  void spend(const YAML::Node& at, std::size_t bytes, int depth) {
    constexpr std::size_t kBytesMax = std::size_t{16} << 20, kBytesPerNode = 64;
    constexpr int kDepthMax = 100;
    spent_ += kBytesPerNode + bytes;
    if (spent_ > kBytesMax || depth > kDepthMax)
      return refuse(at, "it expands to more than 16 MiB or 100 levels");
  }

  // A map's own keys override those that "<<" merges into it, and earlier merges override later
  // ones.
  void add_members(const std::string& name, const YAML::Node& map, std::set<std::string>& keys,
                   int depth) {
    std::vector<YAML::Node> merged;
    std::set<std::string> own;
    for (const auto& member : map) {
      const std::string& key = member.first.Scalar();
      spend(map, name.size() + key.size(), depth);
      if (problem) return;
      if (!member.first.IsScalar()) {
        entries.push_back({name, as_paths_ ? "${}" : "(a template)"});  // {{ .Values.acks }}
      } else if (key == "<<" && member.second.IsSequence()) {
        for (const YAML::Node& one : member.second) merged.push_back(one);
      } else if (key == "<<") {
        merged.push_back(member.second);
      } else if (!keys.contains(key)) {
        own.insert(key);
        add(name.empty() ? key : fmt::format("{}{}{}", name, as_paths_ ? '/' : '.', key),
            member.second, depth + 1);
      }
    }
    keys.merge(own);
    for (const YAML::Node& one : merged) {
      spend(one, 0, depth);
      if (problem) return;
      if (!one.IsMap()) return refuse(one, "<< needs a map");
      add_members(name, one, keys, depth + 1);
    }
  }

  bool as_paths_;
  int documents_ = 0;
  std::size_t spent_ = 0;
};

// yaml-cpp 0.7 reads a stray token, such as a comma, as an endless series of empty documents.
std::optional<int> line_of_stray_token(const std::string& text) {
  using YAML::anchor_t, YAML::Mark;
  using Style = YAML::EmitterStyle::value;
  struct Starts final : YAML::EventHandler {
    Mark last;
    void OnDocumentStart(const Mark& mark) override { last = mark; }
    void OnDocumentEnd() override {}
    void OnNull(const Mark&, anchor_t) override {}
    void OnAlias(const Mark&, anchor_t) override {}
    void OnScalar(const Mark&, const std::string&, anchor_t, const std::string&) override {}
    void OnSequenceStart(const Mark&, const std::string&, anchor_t, Style) override {}
    void OnSequenceEnd() override {}
    void OnMapStart(const Mark&, const std::string&, anchor_t, Style) override {}
    void OnMapEnd() override {}
  } starts;
  std::istringstream stream(text);
  YAML::Parser parser(stream);
  for (int before = -1; parser.HandleNextDocument(starts); before = starts.last.pos) {
    if (starts.last.pos == before) return starts.last.line;
  }
  return std::nullopt;
}

Result<Entries> flattened(std::string text, int first_line, bool as_paths) {
  // Maven replaces @project.version@ before Spring reads it. YAML reserves that first character.
  for (std::size_t at = 0; (at = text.find(" @", at)) != std::string::npos;) text[++at] = '$';
  try {
    if (const auto line = line_of_stray_token(text))
      return Error{fmt::format("{}: invalid YAML: unexpected character", first_line + *line)};
    YamlFlattener flattener(as_paths);
    for (const YAML::Node& document : YAML::LoadAll(text)) {
      if (!as_paths) flattener.add("", document, 0);
      if (as_paths && (document.IsMap() || document.IsSequence())) flattener.add_document(document);
    }
    if (const auto& problem = flattener.problem)
      return Error{
          fmt::format("{}: invalid YAML: {}", first_line + problem->first, problem->second)};
    return std::move(flattener.entries);
  } catch (const YAML::Exception& error) {
    // After a colon the library quotes the input, which may be a secret.
    return Error{fmt::format("{}: invalid YAML: {}", first_line + error.mark.line,
                             error.msg.substr(0, error.msg.find(':')))};
  }
}

}  // namespace
}  // namespace logarium::importer
#else
namespace logarium::importer {
namespace {

Result<Entries> flattened(std::string, int first_line, bool) {
  return Error{fmt::format("{}: reading YAML needs a build with libyaml-cpp-dev", first_line)};
}

}  // namespace
}  // namespace logarium::importer
#endif

namespace logarium::importer {

Result<Entries> yaml_entries(std::string text, int first_line) {
  return flattened(std::move(text), first_line, false);
}

Result<Entries> yaml_leaves(std::string text) { return flattened(std::move(text), 1, true); }

}  // namespace logarium::importer
