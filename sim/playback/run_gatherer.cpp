#include "sim/playback/run_gatherer.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"

namespace logarium::trace {

// Whole chunks, and at the end the events that do not make one yet.
class RunGatherer::Source final : public RunSource {
 public:
  Source(RunInfo info, std::vector<Kept> whole, std::vector<Event> tail, Kept tail_keyframe)
      : info_(std::move(info)),
        whole_(std::move(whole)),
        tail_(std::move(tail)),
        tail_keyframe_(std::move(tail_keyframe)) {}

  [[nodiscard]] const RunInfo& info() const override { return info_; }
  [[nodiscard]] std::size_t chunks() const override {
    return whole_.size() + (tail_.empty() ? 0 : 1);
  }
  [[nodiscard]] std::size_t chunk_of(std::uint64_t event) const override {
    ENSURE(event >= 1 && event <= info_.events);
    const auto after = std::upper_bound(
        whole_.begin(), whole_.end(), event,
        [](std::uint64_t wanted, const Kept& kept) { return wanted < kept.chunk->first; });
    const auto before = static_cast<std::size_t>(after - whole_.begin());
    const bool in_tail = !tail_.empty() && event >= tail_.front().number;
    return in_tail ? whole_.size() : before - 1;
  }
  [[nodiscard]] Result<std::vector<Event>> events(std::size_t chunk) const override {
    if (chunk == whole_.size()) return tail_;
    return read_chunk(*whole_[chunk].chunk);
  }
  [[nodiscard]] std::uint64_t first_event(std::size_t chunk) const override {
    return chunk == whole_.size() ? tail_.front().number : whole_[chunk].chunk->first;
  }
  [[nodiscard]] Instant first_time(std::size_t chunk) const override {
    return chunk == whole_.size() ? tail_.front().time : whole_[chunk].chunk->from;
  }
  [[nodiscard]] bool has_keyframe(std::size_t chunk) const override {
    return chunk == 0 || !kept(chunk).chunk->keyframe.empty();
  }
  [[nodiscard]] Result<View> keyframe(std::size_t chunk) const override {
    if (chunk == 0) return View(info_.nodes);
    // Nodes that came later were not there yet.
    const std::size_t known = kept(chunk).nodes;
    const auto later = info_.nodes.begin() + static_cast<std::ptrdiff_t>(known);
    Result<View> view = decode_keyframe(kept(chunk).chunk->keyframe, {info_.nodes.begin(), later});
    if (!view) return view;
    for (auto node = later; node != info_.nodes.end(); ++node) view.value().add_node(*node);
    return view;
  }

 private:
  [[nodiscard]] const Kept& kept(std::size_t chunk) const {
    return chunk == whole_.size() ? tail_keyframe_ : whole_[chunk];
  }

  RunInfo info_;
  std::vector<Kept> whole_;
  std::vector<Event> tail_;
  Kept tail_keyframe_;  // a chunk without events
};

RunGatherer::RunGatherer(const std::vector<NodeInfo>& nodes)
    : view_(nodes), summary_(nodes.size()) {}

void RunGatherer::add_node(const NodeInfo& node) {
  view_.add_node(node);
  summary_.add_node();
}

void RunGatherer::add(Event event) {
  writer_.add(event.number, event.time, event.node, event.input, event.notes, event.lost);
  view_.apply(event);
  summary_.add(event.number, event.time, event.node, event.input, event.notes, view_);
  tail_.push_back(std::move(event));
  if (writer_.full()) hand_on();
}

std::uint64_t RunGatherer::events() const {
  if (!tail_.empty()) return tail_.back().number;
  return chunks_.empty() ? 0 : chunks_.back().chunk->first - 1 + chunks_.back().chunk->events;
}

void RunGatherer::hand_on() {
  Chunk chunk = writer_.take();
  bytes_since_keyframe_ += chunk.bytes.size();
  keyframe_size_ = std::max(keyframe_size_, tail_keyframe_.size());
  chunk.keyframe = std::exchange(tail_keyframe_, {});
  chunks_.push_back({std::make_shared<const Chunk>(std::move(chunk)), tail_nodes_});
  tail_.clear();
  if (bytes_since_keyframe_ < kEventShare * keyframe_size_) return;
  tail_keyframe_ = encode_keyframe(view_);
  tail_nodes_ = view_.nodes().size();
  keyframe_size_ = tail_keyframe_.size();
  bytes_since_keyframe_ = 0;
}

RunGatherer::Published RunGatherer::publish(RunInfo info) const {
  ENSURE(info.nodes.size() == view_.nodes().size());
  info.events = events();
  Chunk keyframe;
  keyframe.keyframe = tail_keyframe_;
  return {std::make_shared<const Source>(
              std::move(info), chunks_, tail_,
              Kept{std::make_shared<const Chunk>(std::move(keyframe)), tail_nodes_}),
          std::make_shared<const Summary>(summary_.summary())};
}

}  // namespace logarium::trace
