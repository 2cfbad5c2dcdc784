#include "sim/lab/recording.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <utility>

#include "sim/record/recorder.hpp"

namespace logarium::lab {

Result<> Recording::prepare(const std::string& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error)
    return Error{fmt::format("--record: cannot create {}: {}", directory, error.message())};
  if (std::filesystem::is_empty(directory, error)) return Ok{};
  return Error{
      fmt::format("--record: {} is not empty; a lab needs a directory of its own", directory)};
}

Recording::Recording(run::Run& run, std::string directory)
    : run_(run), directory_(std::move(directory)), inputs_(run.world(), {}, directory_) {
  run.add_observer(inputs_);
  run.add_observer(*this);
}

void Recording::on_event(const world::EventView& event) {
  writer_.add(event.number, event.time, event.node.value(), run::input_of(event),
              event.effects->notes, run::lost_of(event));
  if (writer_.full()) chunks_.push_back(writer_.take());
}

Result<> Recording::finish(const Ending& ending) {
  if (Result<> written = write_run_file(ending); !written) return written;
  const std::string path = fmt::format("{}/{}", directory_, kScenarioFileName);
  std::ofstream scenario(path);
  if (!(scenario << ending.to_sweep).flush()) return Error{"cannot write " + path};
  inputs_.finish();
  if (inputs_.failure()) return *inputs_.failure();
  return Ok{};
}

Result<> Recording::write_run_file(const Ending& ending) {
  Result<trace::RunFileWriter> file =
      trace::RunFileWriter::create(fmt::format("{}/{}", directory_, trace::kLabRunFile));
  if (!file) return file.error();
  if (!writer_.empty()) chunks_.push_back(writer_.take());
  run::Recorder recorder(file.value());
  recorder.begin(run_.world());
  for (const trace::Chunk& chunk : chunks_) {
    const Result<std::vector<trace::Event>> events = trace::read_chunk(chunk);
    if (!events) return events.error();
    for (const trace::Event& event : events.value()) recorder.add(event);
  }
  if (Result<> flushed = recorder.flush(); !flushed) return flushed;
  trace::RunInfo info = run::run_info(run_, ending.outcome, ending.as_run);
  for (const auto& [id, client] : ending.clients.all()) {
    for (const auto& [group, membership] : client.groups) info.groups.push_back(group);
    info.transactional_ids.insert(info.transactional_ids.end(), client.transactional_ids.begin(),
                                  client.transactional_ids.end());
  }
  return file.value().finish(info);
}

}  // namespace logarium::lab
