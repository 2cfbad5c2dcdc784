#include "sim/batch/shard_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <utility>

#include "sim/explore/merge.hpp"

namespace logarium::batch {
namespace {

Result<> write_text(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary);
  if (file << text << std::flush) return Ok{};
  return Error{fmt::format("{}: cannot be written", path)};
}

// How the shard's sweep ended; empty when it has not.
Result<std::string> end_in(const explore::ResultsFile& file, const ShardJob& job,
                           std::uint32_t shard) {
  const Result<std::vector<explore::ResultsPart>> parts = file.parts();
  if (!parts) return parts.error();
  for (const explore::ResultsPart& part : parts.value()) {
    const explore::ResultsPart own{job.seeds.first, job.seeds.last, shard, job.shards, part.ended};
    if (part == own) return part.ended;
  }
  return std::string();
}

}  // namespace

ShardFolder::ShardFolder(std::filesystem::path path, const ShardJob& job)
    : path_(std::move(path)), job_(job) {}

ShardFolder::~ShardFolder() {
  if (lock_ >= 0) ::close(lock_);
}

std::string ShardFolder::results(std::uint32_t shard) const {
  return path_ / job_.results_name(std::to_string(shard));
}

std::string ShardFolder::log_name(const std::string& shard) { return "shard-" + shard + ".log"; }

Result<> ShardFolder::open(const std::string& script_text) {
  std::error_code failure;
  std::filesystem::create_directories(path_, failure);
  if (!failure) path_ = std::filesystem::canonical(path_, failure);
  if (failure) return Error{"cannot be used as a folder: " + failure.message()};
  lock_ = ::open((path_ / ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
  if (lock_ < 0) return Error{fmt::format("cannot be written: {}", std::strerror(errno))};
  if (::flock(lock_, LOCK_EX | LOCK_NB) != 0) {
    return Error{errno == EWOULDBLOCK ? "another sweep is using it"
                                      : "its file system has no locks, which results files need"};
  }
  for (const auto& entry : std::filesystem::directory_iterator(path_, failure)) {
    if (entry.path().extension() != ".results") continue;
    const Result<explore::ResultsFile> file = explore::ResultsFile::read(entry.path());
    const std::string why = file ? explore::differs(file.value().of(), job_.of) : "";
    if (!why.empty())
      return Error{
          fmt::format("{} {}; choose another folder", entry.path().filename().string(), why)};
  }
  if (const Result<> written = write_text(script(), script_text); !written) return written;
  return write_text(scenario(), job_.of.scenario);
}

Result<std::uint64_t> ShardFolder::count(std::uint32_t shard) const {
  const Result<explore::ResultsFile> file = explore::ResultsFile::read(results(shard));
  if (!file) return file.error();
  const Result<std::vector<std::uint64_t>> seeds = file.value().seeds();
  if (!seeds) return seeds.error();
  return std::uint64_t{seeds.value().size()};
}

Result<ShardState> ShardFolder::verify(std::uint32_t shard) const {
  std::error_code failure;
  if (!std::filesystem::exists(results(shard), failure)) return ShardState{};
  Result<explore::ResultsFile> file = explore::ResultsFile::read(results(shard));
  if (!file) return file.error();
  explore::KeptResults kept(std::move(file).value());
  const Result<std::string> end = end_in(kept.file(), job_, shard);
  if (!end) return end.error();
  const Result<std::vector<std::uint64_t>> seeds = kept.file().seeds();
  if (!seeds) return seeds.error();
  ShardState state{.ended = !end.value().empty()};
  for (const std::uint64_t seed : seeds.value()) {
    const Result<std::optional<explore::SeedResult>> found = kept.find(seed);
    if (!found) return found.error();
    const std::optional<explore::SeedResult>& one = found.value();
    if (!one) return Error{fmt::format("{}: damaged: seed {} is gone", results(shard), seed)};
    if (job_.coverage && !one->coverage && one->property != explore::kCrash) continue;
    ++state.done;
    if (!one->as_expected) ++(one->failed() ? state.failed : state.inconclusive);
  }
  const bool all = end.value() == to_string(explore::Stopped::kNo);
  if (all && state.done < explore::Shard{shard, job_.shards}.size(job_.seeds)) state.ended = false;
  return state;
}

void ShardFolder::set_aside(std::uint32_t shard) const {
  std::error_code failure;
  std::filesystem::rename(results(shard), results(shard) + ".damaged", failure);
  std::filesystem::remove(results(shard) + "-journal", failure);
}

Result<> ShardFolder::reopen(std::uint32_t shard) const {
  Result<explore::ResultsFile> file = explore::ResultsFile::open(results(shard), job_.of);
  if (!file) return file.error();
  return file.value().add(
      explore::ResultsPart{job_.seeds.first, job_.seeds.last, shard, job_.shards, ""});
}

Result<explore::SweepResult> ShardFolder::merge() const {
  std::vector<explore::KeptResults> files;
  for (std::uint32_t shard = 1; shard <= job_.shards; ++shard) {
    Result<explore::ResultsFile> file = explore::ResultsFile::read(results(shard));
    if (!file) return file.error();
    files.emplace_back(std::move(file).value());
  }
  return explore::merge(files);
}

}  // namespace logarium::batch
