#pragma once
// Recording: a lab as files below one directory. The inputs of each server are written as they
// come, for `logarium replay`. The run file for the viewer is written at the end, when all clients
// are known; until then its events are kept in memory.

#include <string>
#include <vector>

#include "sim/lab/clients.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/replay/input_recorder.hpp"
#include "sim/run/run.hpp"
#include "sim/trace/chunk.hpp"

namespace logarium::lab {

inline constexpr std::string_view kScenarioFileName = "scenario.json";

class Recording final : private world::Observer {
 public:
  // Makes the directory. Error: that fails, or it holds something already.
  [[nodiscard]] static Result<> prepare(const std::string& directory);
  // REQUIRES: the run has not begun, and outlives it.
  Recording(run::Run& run, std::string directory);

  struct Ending {
    run::Outcome outcome;
    std::string as_run;    // a scenario whose faults are the run's, one for one
    std::string to_sweep;  // GET /scenario
    const Clients& clients;
  };
  // Error: the first file that could not be written. REQUIRES: called once.
  [[nodiscard]] Result<> finish(const Ending& ending);

 private:
  void on_event(const world::EventView& event) override;
  [[nodiscard]] Result<> write_run_file(const Ending& ending);

  const run::Run& run_;
  std::string directory_;
  run::InputRecorder inputs_;
  trace::ChunkWriter writer_;
  std::vector<trace::Chunk> chunks_;
};

}  // namespace logarium::lab
