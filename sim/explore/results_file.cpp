#include "sim/explore/results_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "engine/base/hash.hpp"
#include "sim/trace/database.hpp"
#include "sim/trace/run_file.hpp"

namespace logarium::explore {
namespace {

using trace::Database;
using trace::kApplicationId;
using trace::Statement;

// The journal outlives a killed process; only a machine that loses its power may damage the file.
constexpr const char* kResultsPatience = "PRAGMA busy_timeout = 20000;";
constexpr const char* kResultsSettings = R"sql(
PRAGMA busy_timeout = 20000;
PRAGMA synchronous = OFF;
)sql";

constexpr const char* kResultsSchema = R"sql(
CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;
CREATE TABLE seed (seed INTEGER PRIMARY KEY, verdict TEXT, signature TEXT, result TEXT,
                   hash INTEGER);
CREATE TABLE part (first INTEGER, last INTEGER, shard INTEGER, shards INTEGER, ended TEXT,
                   PRIMARY KEY (first, last, shard, shards)) WITHOUT ROWID;
)sql";

using Texts = std::pair<const char*, std::string ResultsOf::*>;
constexpr Texts kResultsTexts[] = {{"fingerprint", &ResultsOf::fingerprint},
                                   {"scenario", &ResultsOf::scenario},
                                   {"scenario_name", &ResultsOf::name},
                                   {"path", &ResultsOf::path},
                                   {"arguments", &ResultsOf::arguments}};

Result<bool> is_new(const Database& database) {
  const Result<std::int64_t> tables = database.query("SELECT count(*) FROM sqlite_master");
  if (!tables) return tables.error();
  const Result<std::int64_t> id = database.query("PRAGMA application_id");
  if (!id) return id.error();
  return tables.value() == 0 && id.value() == 0;
}

Result<> check_results_kind(const Database& database) {
  const Result<std::int64_t> id = database.query("PRAGMA application_id");
  if (!id || id.value() != kResultsId) {
    const char* what = !id                            ? "is damaged, or not a results file"
                       : id.value() == kApplicationId ? "is a run file, not a results file"
                                                      : "is not a results file";
    return Error{fmt::format("{}; `logarium sweep SCENARIO --results FILE` writes one", what)};
  }
  const Result<std::int64_t> format = database.query("PRAGMA user_version");
  if (!format) return format.error();
  if (format.value() == kResultsFormat) return Ok{};
  return Error{
      fmt::format("is a results file of format {}; this program reads format {}{}", format.value(),
                  kResultsFormat,
                  format.value() > kResultsFormat ? ": a newer version of Logarium wrote it" : "")};
}

Result<> write_new(Database& database, const ResultsOf& of) {
  const std::string ids = fmt::format("PRAGMA application_id = {}; PRAGMA user_version = {};",
                                      kResultsId, kResultsFormat);
  for (const std::string& sql : {std::string(kResultsSchema), ids}) {
    if (const Result<> made = database.execute(sql); !made) return made;
  }
  Result<Statement> insert = database.prepare("INSERT INTO meta VALUES (?1, ?2)");
  if (!insert) return insert.error();
  for (const auto& [key, text] : kResultsTexts) {
    insert.value().bind(1, std::string_view(key));
    insert.value().bind(2, std::string_view(of.*text));
    if (const Result<> written = insert.value().run(); !written) return written;
  }
  return Ok{};
}

Result<ResultsOf> read_of(const Database& database) {
  ResultsOf out;
  Result<Statement> find = database.prepare("SELECT value FROM meta WHERE key = ?1");
  if (!find) return find.error();
  for (const auto& [key, text] : kResultsTexts) {
    find.value().bind(1, std::string_view(key));
    const Result<bool> row = find.value().next();
    if (!row) return row.error();
    if (!row.value()) return Error{fmt::format("damaged: the metadata key \"{}\" is missing", key)};
    out.*text = find.value().text(0);
    find.value().reset();
  }
  return out;
}

}  // namespace

std::string differs(const ResultsOf& file, const ResultsOf& wanted) {
  if (file.fingerprint != wanted.fingerprint) {
    return fmt::format("holds results of another version of the program (sources {}, not {})",
                       file.fingerprint, wanted.fingerprint);
  }
  if (file.scenario == wanted.scenario) return {};
  if (file.name != wanted.name) {
    return fmt::format("holds results of the scenario {}, not of {}", file.name, wanted.name);
  }
  return fmt::format("holds results of {} with different contents or settings", file.name);
}

struct ResultsFile::State {
  std::string path;
  ResultsOf of;
  Database database;
  Statement find, insert;

  Result<> prepare() {
    Result<Statement> finds = database.prepare("SELECT result, hash FROM seed WHERE seed = ?1");
    if (!finds) return trace::at(path, finds.error().message);
    find = std::move(finds).value();
    Result<Statement> inserts =
        database.prepare("INSERT OR REPLACE INTO seed VALUES (?1, ?2, ?3, ?4, ?5)");
    if (!inserts) return trace::at(path, inserts.error().message);
    insert = std::move(inserts).value();
    return Ok{};
  }
};

ResultsFile::ResultsFile(std::unique_ptr<State> state) : state_(std::move(state)) {}
ResultsFile::ResultsFile(ResultsFile&&) noexcept = default;
ResultsFile& ResultsFile::operator=(ResultsFile&&) noexcept = default;
ResultsFile::~ResultsFile() = default;

Result<ResultsFile> ResultsFile::open(const std::string& path, const ResultsOf& of) {
  std::error_code failure;
  if (std::filesystem::is_directory(path, failure)) return trace::at(path, "is a folder");
  Result<Database> opened = Database::open(path, Database::Mode::kCreate);
  if (!opened) return trace::at(path, "cannot be written: " + opened.error().message);
  auto state = std::make_unique<State>();
  state->path = path;
  state->database = std::move(opened).value();
  Database& database = state->database;
  // Why it is not to be used: it may be something else altogether.
  const auto refused = [&database, &path](const Error& error) {
    const Result<> kind = check_results_kind(database);
    return trace::at(path, kind ? "cannot be written: " + error.message : kind.error().message);
  };
  if (const Result<> set = database.execute(kResultsSettings); !set) return refused(set.error());
  // Two sweeps may begin one file together.
  const Result<> begun = database.execute("BEGIN IMMEDIATE");
  if (!begun) return refused(begun.error());
  const Result<bool> fresh = is_new(database);
  if (!fresh) return refused(fresh.error());
  const Result<> usable = fresh.value() ? write_new(database, of) : check_results_kind(database);
  if (!usable) return trace::at(path, usable.error().message);
  if (const Result<> done = database.execute("COMMIT"); !done) {
    return trace::at(path, "cannot be written: " + done.error().message);
  }
  Result<ResultsOf> found = read_of(database);
  if (!found) return trace::at(path, found.error().message);
  state->of = std::move(found).value();
  if (const std::string why = differs(state->of, of); !why.empty()) {
    return trace::at(path, why + "; choose another path, or remove it first");
  }
  if (const Result<> ready = state->prepare(); !ready) return ready.error();
  return ResultsFile(std::move(state));
}

Result<ResultsFile> ResultsFile::read(const std::string& path) {
  std::error_code failure;
  if (!std::filesystem::is_regular_file(path, failure))
    return trace::at(path, "there is no such file");
  // Not only to read: what a killed sweep had half written is taken back first.
  Result<Database> opened = Database::open(path, Database::Mode::kCreate);
  if (!opened) return trace::at(path, "cannot be read: " + opened.error().message);
  auto state = std::make_unique<State>();
  state->path = path;
  state->database = std::move(opened).value();
  // First of all, so that a sweep that writes there is waited for.
  if (const Result<> set = state->database.execute(kResultsPatience); !set) {
    return trace::at(path, set.error().message);
  }
  if (const Result<> kind = check_results_kind(state->database); !kind) {
    return trace::at(path, kind.error().message);
  }
  if (const Result<> set = state->database.execute(kResultsSettings); !set) {
    return trace::at(path, set.error().message);
  }
  Result<ResultsOf> found = read_of(state->database);
  if (!found) return trace::at(path, found.error().message);
  state->of = std::move(found).value();
  if (const Result<> ready = state->prepare(); !ready) return ready.error();
  return ResultsFile(std::move(state));
}

const std::string& ResultsFile::path() const { return state_->path; }
const ResultsOf& ResultsFile::of() const { return state_->of; }

Result<std::vector<std::uint64_t>> ResultsFile::seeds() const {
  Result<Statement> rows = state_->database.prepare("SELECT seed FROM seed");
  if (!rows) return trace::at(state_->path, rows.error().message);
  std::vector<std::uint64_t> out;
  while (true) {
    const Result<bool> row = rows.value().next();
    if (!row) return trace::at(state_->path, row.error().message);
    if (!row.value()) break;
    out.push_back(static_cast<std::uint64_t>(rows.value().number(0)));
  }
  // SQLite takes the greatest for negative ones.
  std::sort(out.begin(), out.end());
  return out;
}

Result<std::optional<std::string>> ResultsFile::find(std::uint64_t seed) {
  Statement& find = state_->find;
  find.bind(1, static_cast<std::int64_t>(seed));
  const Result<bool> row = find.next();
  std::optional<std::string> out;
  bool intact = true;
  if (row && row.value()) {
    out = find.text(0);
    intact = find.number(1) == static_cast<std::int64_t>(hash_text(*out));
  }
  find.reset();
  if (!row) return trace::at(state_->path, row.error().message);
  if (!intact)
    return trace::at(state_->path, fmt::format("damaged: the result of seed {} is invalid", seed));
  return out;
}

Result<> ResultsFile::add(const KeptResult& one) {
  Statement& insert = state_->insert;
  insert.bind(1, static_cast<std::int64_t>(one.seed));
  insert.bind(2, std::string_view(one.verdict));
  insert.bind(3, std::string_view(one.signature));
  insert.bind(4, std::string_view(one.result));
  insert.bind(5, static_cast<std::int64_t>(hash_text(one.result)));
  const Result<> written = insert.run();
  if (!written) return trace::at(state_->path, "cannot be written: " + written.error().message);
  return Ok{};
}

Result<std::vector<ResultsPart>> ResultsFile::parts() const {
  Result<Statement> rows =
      state_->database.prepare("SELECT first, last, shard, shards, ended FROM part");
  if (!rows) return trace::at(state_->path, rows.error().message);
  std::vector<ResultsPart> out;
  while (true) {
    const Result<bool> row = rows.value().next();
    if (!row) return trace::at(state_->path, row.error().message);
    if (!row.value()) return out;
    const Statement& one = rows.value();
    out.push_back({static_cast<std::uint64_t>(one.number(0)),
                   static_cast<std::uint64_t>(one.number(1)),
                   static_cast<std::uint32_t>(one.number(2)),
                   static_cast<std::uint32_t>(one.number(3)), one.text(4)});
    const ResultsPart& part = out.back();
    if (part.last < part.first || part.shard < 1 || part.shard > part.shards) {
      return trace::at(state_->path, "damaged: its range of seeds is invalid");
    }
  }
}

Result<> ResultsFile::add(const ResultsPart& part) {
  Result<Statement> insert =
      state_->database.prepare("INSERT OR REPLACE INTO part VALUES (?1, ?2, ?3, ?4, ?5)");
  if (!insert) return trace::at(state_->path, insert.error().message);
  insert.value().bind(1, static_cast<std::int64_t>(part.first));
  insert.value().bind(2, static_cast<std::int64_t>(part.last));
  insert.value().bind(3, std::int64_t{part.shard});
  insert.value().bind(4, std::int64_t{part.shards});
  insert.value().bind(5, std::string_view(part.ended));
  const Result<> written = insert.value().run();
  if (!written) return trace::at(state_->path, "cannot be written: " + written.error().message);
  return Ok{};
}

}  // namespace logarium::explore
