#include "sim/world/scheduler.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"

namespace logarium::world {
namespace {

constexpr auto kUnindexed = [](const auto&, std::size_t) {};

}  // namespace

Slab& Slab::operator=(const Slab& other) {
  if (this == &other) return *this;
  chunks_.clear();
  for (const auto& chunk : other.chunks_) {
    chunks_.push_back(std::make_unique<Pending[]>(kChunk));
    std::copy_n(chunk.get(), kChunk, chunks_.back().get());
  }
  free_ = other.free_;
  return *this;
}

std::uint32_t Slab::take() {
  if (free_.empty()) {
    const auto first = static_cast<std::uint32_t>(chunks_.size()) * kChunk;
    chunks_.push_back(std::make_unique<Pending[]>(kChunk));
    for (std::uint32_t i = kChunk; i > 0; --i) free_.push_back(first + i - 1);
  }
  const std::uint32_t slot = free_.back();
  free_.pop_back();
  return slot;
}

// `placed` is called with each key that gets a new index.
template <class Placed>
void Scheduler::sift_up(Key* heap, std::size_t at, Key key, const Placed& placed) {
  for (; at > 0 && before(key, heap[(at - 1) / 2]); at = (at - 1) / 2) {
    placed(heap[at] = heap[(at - 1) / 2], at);
  }
  placed(heap[at] = key, at);
}

// The hole sinks to the bottom first, since that needs no branch which depends on the keys, and
// most keys belong there.
template <class Placed>
void Scheduler::replace(std::vector<Key>& keys, std::size_t at, Key key, const Placed& placed) {
  Key* const heap = keys.data();
  const std::size_t size = keys.size();
  for (std::size_t child = 2 * at + 1; child < size; child = 2 * at + 1) {
    if (child + 1 < size) child += before(heap[child + 1], heap[child]) ? 1U : 0U;
    placed(heap[at] = heap[child], at);
    at = child;
  }
  sift_up(heap, at, key, placed);
}

Pending& Scheduler::push(Instant when) {
  const std::uint32_t slot = slab_.take();
  ENSURE(slot < kSlotMask);
  heap_.emplace_back();
  sift_up(heap_.data(), heap_.size() - 1, {when, (sequence_++ << kSlotBits) | slot}, kUnindexed);
  return slab_[slot];
}

void Scheduler::move(std::vector<Move> moves) {
  if (moves.empty()) return;
  const auto earlier = [](const Move& a, const Move& b) { return a.number < b.number; };
  std::sort(moves.begin(), moves.end(), earlier);
  for (Key& key : heap_) {
    const std::uint64_t number = key.order >> kSlotBits;
    const auto found = std::lower_bound(moves.begin(), moves.end(), Move{number, {}}, earlier);
    if (found != moves.end() && found->number == number) key.time = found->when;
  }
  std::make_heap(heap_.begin(), heap_.end(),
                 [](const Key& a, const Key& b) { return before(b, a); });
}

Pending& Scheduler::take(const Due& due) {
  ENSURE(!due.wake);
  const Key last = heap_.back();
  heap_.pop_back();
  if (!heap_.empty()) replace(heap_, 0, last, kUnindexed);
  return slab_[due.which];
}

void Scheduler::add_node() {
  ENSURE(wakes_.size() < kSlotMask);
  wakes_.emplace_back();
}

void Scheduler::move_wake(std::uint32_t node, Instant when) {
  const auto placed = [wakes = wakes_.data()](const Key& key, std::size_t at) {
    wakes[key.order & kSlotMask].heap_index = static_cast<std::uint32_t>(at);
  };
  NodeWake& wake = wakes_[node];
  const Instant was = std::exchange(wake.time, when);
  const Key key{when, (sequence_++ << kSlotBits) | node};
  if (was == kNever) {
    wake.heap_index = static_cast<std::uint32_t>(wake_heap_.size());
    wake_heap_.emplace_back();
  }
  if (when < was) return sift_up(wake_heap_.data(), wake.heap_index, key, placed);
  if (when != kNever) return replace(wake_heap_, wake.heap_index, key, placed);
  const Key last = wake_heap_.back();
  wake_heap_.pop_back();
  if (wake.heap_index < wake_heap_.size()) replace(wake_heap_, wake.heap_index, last, placed);
}

}  // namespace logarium::world
