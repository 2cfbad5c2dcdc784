#pragma once
// InputRecorder: records the server nodes of a simulated world as a live host records them: every
// input with the bytes that its message would have on a wire. So what replays a live recording is
// tested on runs that break in every way the simulator knows.
//
// An Observer; it changes nothing about the run. Worlds with the transport `tcp` only.

#include <cstdint>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/runtime/input_log_writer.hpp"
#include "sim/replay/replay.hpp"
#include "sim/world/world.hpp"

namespace logarium::run {

class InputRecorder final : public world::Observer {
 public:
  // Into memory, or below a directory, as `serve --record` does. REQUIRES: the world outlives the
  // recorder, and has not stepped yet.
  InputRecorder(const world::World& world, const runtime::InputLogOptions& options,
                std::string directory = {});

  void on_event(const world::EventView& event) override;

  // The processes that run live on unrecorded. Of a directory only.
  void finish();

  // The first file that could not be written; nothing is recorded after it.
  [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }
  // What was recorded into memory so far, by path. The bytes may be changed to see what a replay
  // makes of it.
  using Logs = std::map<std::string, std::vector<std::byte>>;
  [[nodiscard]] Logs logs() const;

 private:
  // One incarnation's log: in its file when that is open, else in memory.
  struct Log final : runtime::LogSink {
    explicit Log(const runtime::InputLogOptions& options) : writer(*this, options) {}
    Result<> write(std::span<const ByteView> parts) override;
    std::vector<std::byte> bytes;
    std::string path;
    std::ofstream file;
    runtime::InputLogWriter writer;
  };
  void hear_of_host(const world::EventView& event);
  void end_log(world::NodeIndex node);
  [[nodiscard]] Result<> store_files(Log& log, world::NodeIndex node,
                                     const runtime::InputLogStart& start) const;
  void begin(const world::EventView& event);
  void record(Log& log, const world::EventView& event);

  const world::World& world_;
  runtime::InputLogOptions options_;
  std::string directory_;
  std::optional<Error> failure_;
  std::map<world::NodeIndex, Log*> current_;
  std::set<world::NodeIndex> changed_;  // whose files are not what their own inputs made them
  std::map<std::string, std::unique_ptr<Log>> logs_;
};

// Logs in memory as a replay takes them. The bytes are shared, not copied. REQUIRES: `logs`
// outlives the result.
[[nodiscard]] std::vector<RecordedLog> recorded_logs(const InputRecorder::Logs& logs);

}  // namespace logarium::run
