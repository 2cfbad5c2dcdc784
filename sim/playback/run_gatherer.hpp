#pragma once
// Run gatherer: the events of a run that goes on, kept in memory as a run file would keep them. It
// publishes now and then what there is so far: values that never change afterwards and that another
// thread may read while more events come.

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/playback/run_source.hpp"
#include "sim/trace/chunk.hpp"
#include "sim/trace/summary.hpp"

namespace logarium::trace {

class RunGatherer {
 public:
  struct Published {
    std::shared_ptr<const RunSource> source;
    std::shared_ptr<const Summary> summary;
  };

  explicit RunGatherer(const std::vector<NodeInfo>& nodes = {});

  // One node more; events may name it from now on.
  void add_node(const NodeInfo& node);
  // REQUIRES: numbers from 1 without gaps, times that never fall.
  void add(Event event);
  // Time has gone on to there; nothing happened.
  void pass(Instant time) { summary_.pass(time); }
  [[nodiscard]] std::uint64_t events() const;

  // What there is so far. Costs as much as copying a summary and the events of the last chunk.
  // `info` names all nodes, in order; its `events` is set here.
  [[nodiscard]] Published publish(RunInfo info) const;

 private:
  class Source;
  struct Kept {
    std::shared_ptr<const Chunk> chunk;
    std::size_t nodes = 0;  // that its keyframe knows
  };
  // Bytes of events for each byte of keyframe.
  static constexpr std::size_t kEventShare = 2;
  void hand_on();

  ChunkWriter writer_;
  View view_;
  SummaryBuilder summary_;
  std::vector<Kept> chunks_;
  std::vector<Event> tail_;               // events after the last of them
  std::vector<std::byte> tail_keyframe_;  // before these; may be empty
  std::size_t tail_nodes_ = 0;            // that it knows
  std::size_t bytes_since_keyframe_ = 0;
  std::size_t keyframe_size_ = 0;  // of the last one
};

}  // namespace logarium::trace
