#include "sim/cli/import_verb.hpp"

#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>

#include "engine/base/printable.hpp"
#include "engine/live/properties_file.hpp"
#include "sim/command/output.hpp"
#include "sim/import/markup.hpp"
#include "sim/import/pasted.hpp"
#include "sim/import/properties.hpp"
#include "sim/import/running_cluster.hpp"
#include "sim/scenario/number.hpp"
#include "sim/tools/tool.hpp"

namespace logarium::cli {
namespace {

constexpr const char* kImport = "scenario import";

// "-" is stdin.
Result<std::string> import_input(const std::string& path) {
  constexpr std::size_t kBytesMax = std::size_t{32} << 20;
  std::ifstream file;
  if (path != "-") file.open(path, std::ios::binary);
  std::istream& in = path == "-" ? std::cin : file;
  std::string bytes;
  std::array<char, 65'536> buffer{};
  while (in && bytes.size() <= kBytesMax) {
    in.read(buffer.data(), buffer.size());
    bytes.append(buffer.data(), static_cast<std::size_t>(in.gcount()));
  }
  if (bytes.size() > kBytesMax) return Error{"it is larger than 32 MiB, the limit for an input"};
  std::error_code ignored;
  if (!in.eof() || std::filesystem::is_directory(path, ignored))
    return Error{std::filesystem::exists(path, ignored) ? "it cannot be read"
                                                        : "there is no such file"};
  return live::text_from_bytes(bytes);
}

Result<> import_files(const ImportVerb& verb, importer::Facts& facts) {
  const auto each_file = [](const std::vector<std::string>& paths, const auto& read) -> Result<> {
    for (const std::string& path : paths) {
      const std::string name = path == "-" ? "stdin" : path;
      const Result<std::string> text = import_input(path);
      if (!text) return Error{name + ": " + text.error().message};
      if (Result<> done = read(importer::without_json_log(text.value()), name); !done) return done;
    }
    return Ok{};
  };
  std::vector<importer::ServerFile> servers;
  const auto keep = [&servers](std::string text, const std::string& name) -> Result<> {
    servers.push_back({name, std::move(text)});
    return Ok{};
  };
  Result<> done = each_file(verb.described, std::bind_back(importer::read_pasted, std::ref(facts)));
  if (done) done = each_file(verb.servers, keep);
  if (done) done = importer::read_server_files(std::move(servers), facts);
  if (!done) return done;
  return each_file(verb.clients, std::bind_back(importer::read_client_properties, std::ref(facts)));
}

ExitCode write_imported(const importer::Imported& imported, const std::string& out) {
  for (const std::string& note : imported.notes) complain(wrapped(note, 100, 2));
  if (out.empty()) return print_result(kImport, imported.text);
  if (std::ofstream(out) << imported.text << std::flush)
    return print_result(kImport, fmt::format("{}: {}\n", printable(out), imported.summary));
  complain(fmt::format("{}: cannot write {}", kImport, printable(out)));
  return ExitCode::kOwnFailure;
}

}  // namespace

ExitCode import_scenario(ImportVerb verb) {
  const auto wrong = [](const std::string& text) { return bad_input(kImport, printable(text)); };
  if (!verb.from_cluster && verb.described.empty() && verb.servers.empty())
    return wrong("name a cluster with --bootstrap-server, or a file with --describe");
  const scenario::UnitValue observe = parse_unit(scenario::Unit::kDuration, verb.observe);
  if (!observe.ok || observe.value < 0 || observe.value > seconds(3600).ns)
    return wrong(fmt::format("--observe {}: expected a time from 0s to 1h", verb.observe));
  const scenario::UnitValue rate = parse_unit(scenario::Unit::kRate, verb.rate_max);
  if (!rate.ok || rate.value < 1)
    return wrong(fmt::format("--max-rate {}: expected a rate such as 5000/s", verb.rate_max));
  verb.options.rate_max = rate.value;
  if (!verb.out.empty()) verb.options.name = std::filesystem::path(verb.out).stem().string();
  for (const auto* files : {&verb.described, &verb.servers, &verb.clients}) {
    for (const std::string& file : *files) {
      if (std::error_code error; std::filesystem::equivalent(file, verb.out, error))
        return wrong(fmt::format("--out {}: this would overwrite an input", verb.out));
    }
  }
  importer::Facts facts;
  if (verb.from_cluster) {
    const Result<admin::Target> target = parse_target("import", verb.cluster);
    if (!target) return wrong(target.error().message);
    const Result<> read = importer::read_cluster(target.value(), {observe.value}, facts);
    if (!read) return refusal(kImport, read.error().message);
  }
  if (const Result<> read = import_files(verb, facts); !read) return wrong(read.error().message);
  const Result<importer::Imported> imported = importer::imported(std::move(facts), verb.options);
  return imported ? write_imported(imported.value(), verb.out) : wrong(imported.error().message);
}

}  // namespace logarium::cli
