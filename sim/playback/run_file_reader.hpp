#pragma once
// RunFileReader: reads a run file of any format. A foreign, damaged or newer file gives an Error.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/playback/run_source.hpp"
#include "sim/trace/run_file.hpp"

namespace logarium::trace {

// What a file of that format does not tell and the newest does; empty for the newest.
[[nodiscard]] std::string lacks_of(std::int32_t format);

class RunFileReader final : public RunSource {
 public:
  [[nodiscard]] static Result<RunFileReader> open(const std::string& path);
  RunFileReader(RunFileReader&&) noexcept;
  RunFileReader& operator=(RunFileReader&&) noexcept;
  ~RunFileReader() override;

  [[nodiscard]] const RunInfo& info() const override;
  [[nodiscard]] std::size_t chunks() const override;
  [[nodiscard]] std::size_t chunk_of(std::uint64_t event) const override;
  [[nodiscard]] Result<std::vector<Event>> events(std::size_t chunk) const override;
  [[nodiscard]] std::uint64_t first_event(std::size_t chunk) const override;
  [[nodiscard]] Instant first_time(std::size_t chunk) const override;
  [[nodiscard]] bool has_keyframe(std::size_t chunk) const override;
  [[nodiscard]] Result<View> keyframe(std::size_t chunk) const override;
  [[nodiscard]] std::uint64_t chunk_bytes() const;
  [[nodiscard]] std::uint64_t keyframe_bytes() const;
  // What the file brings along; null when it has none. Fails when that is damaged, or of other
  // events; the events can be read all the same.
  [[nodiscard]] Result<std::shared_ptr<const Summary>> summary() const;
  // Whether its keyframes and its summary can be used; if not, its events tell all the same.
  [[nodiscard]] bool has_index() const;
  // Which format the file has.
  [[nodiscard]] std::int32_t format() const;

 private:
  [[nodiscard]] Result<Chunk> chunk(std::size_t chunk) const;
  struct State;
  explicit RunFileReader(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

// Writes a run's events as rows into a new SQLite database (docs/reference/run-files.md).
[[nodiscard]] Result<> export_rows(const RunFileReader& run, const std::string& path);

}  // namespace logarium::trace
