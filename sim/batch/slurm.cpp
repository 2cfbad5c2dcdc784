#include "sim/batch/slurm.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <sstream>

#include "engine/base/printable.hpp"
#include "sim/batch/program.hpp"

namespace logarium::batch {
namespace {

// "1-3,7"
std::string array_text(const std::set<std::uint32_t>& indexes) {
  std::string out;
  for (const std::uint32_t index : indexes) {
    if (!indexes.contains(index - 1)) {
      out += fmt::format("{}{}", out.empty() ? "" : ",", index);
    } else if (!indexes.contains(index + 1)) {
      out += fmt::format("-{}", index);
    }
  }
  return out;
}

}  // namespace

std::vector<std::string> Slurm::at_cluster(std::vector<std::string> words) const {
  if (!cluster_.empty()) words.push_back("--clusters=" + cluster_);
  return words;
}

Result<std::uint64_t> Slurm::submit(const std::set<std::uint32_t>& indexes,
                                    std::vector<std::string> options,
                                    const std::vector<std::string>& command) {
  options.insert(options.begin(), "sbatch");
  std::vector<std::string> words = at_cluster(std::move(options));
  words.insert(words.end(), {"--parsable", "--array=" + array_text(indexes)});
  words.insert(words.end(), command.begin(), command.end());
  const Result<std::string> said = output_of(std::move(words));
  if (!said) return said.error();
  // "ID" or "ID;CLUSTER". A site's wrapper may print lines before it.
  std::istringstream line(said.value().substr(said.value().rfind('\n') + 1));
  std::uint64_t id = 0;
  if (!(line >> id)) return Error{"sbatch printed no job id: " + printable(said.value())};
  if (line.get() == ';') line >> cluster_;
  return id;
}

// A user's defaults, such as SQUEUE_STATES, could hide tasks.
Result<std::map<Slurm::Task, Slurm::State>> Slurm::queue() const {
  const Result<std::string> said =
      output_of(at_cluster({"squeue", "--noheader", "--array", "--all",
                            fmt::format("--user={}", ::getuid()), "--format=%F %K %T"}),
                "SQUEUE_", AtSignal::kKill);
  if (!said) return said.error();
  std::map<Task, State> tasks;
  std::istringstream lines(said.value());
  for (std::string text; std::getline(lines, text);) {
    std::istringstream line(text);
    Task task;
    std::string state;
    // A task on a dead node may be COMPLETING for a long time.
    if (!(line >> task.first >> task.second >> state) || state == "COMPLETING") continue;
    tasks[task] = state == "PENDING" ? State::kPending : State::kRunning;
  }
  return tasks;
}

Result<> Slurm::cancel(const std::set<std::uint64_t>& jobs) const {
  std::vector<std::string> words = at_cluster({"scancel", "--quiet"});
  for (const std::uint64_t job : jobs) words.push_back(std::to_string(job));
  const Result<std::string> said = output_of(std::move(words), "SCANCEL_");
  if (!said) return said.error();
  return Ok{};
}

}  // namespace logarium::batch
