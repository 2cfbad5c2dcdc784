#include "engine/log/aborted_index.hpp"

#include <utility>

#include "engine/base/state_visitor.hpp"
#include "engine/log/big_endian.hpp"
#include "engine/log/paths.hpp"
#include "engine/log/prefix_length.hpp"

namespace logarium::log {
namespace {

constexpr std::int16_t kAbortedVersion = 0;
constexpr std::size_t kAbortedBytes = 34;

}  // namespace

std::size_t AbortedIndex::below(Offset offset) const {
  return prefix_length(entries_,
                       [offset](const AbortedTransaction& a) { return a.marker < offset; });
}

bool AbortedIndex::collect(Offset from, Offset to, std::vector<AbortedTransaction>& found) const {
  for (std::size_t i = below(from); i < entries_.size(); ++i) {
    const AbortedTransaction& aborted = entries_[i];
    if (aborted.first < to) found.push_back(aborted);
    if (aborted.last_stable >= to) return true;
  }
  return false;
}

Bytes AbortedIndex::encode() const {
  std::vector<std::byte> out;
  out.reserve(entries_.size() * kAbortedBytes);
  for (const AbortedTransaction& aborted : entries_) {
    put_big_endian(out, kAbortedVersion);
    put_big_endian(out, aborted.producer.value());
    put_big_endian(out, aborted.first.value());
    put_big_endian(out, aborted.marker.value());
    put_big_endian(out, aborted.last_stable.value());
  }
  return Bytes(std::move(out));
}

bool AbortedIndex::decode(ByteView bytes, Offset base) {
  entries_.clear();
  if (bytes.size() % kAbortedBytes != 0) return false;
  Offset least = base;
  for (std::size_t at = 0; at < bytes.size(); at += kAbortedBytes) {
    const auto field = [&](std::size_t n) {
      return get_big_endian<std::int64_t>(bytes, at + 2 + 8 * n);
    };
    const AbortedTransaction aborted{ProducerId(field(0)), Offset(field(1)), Offset(field(2)),
                                     Offset(field(3))};
    const bool possible = get_big_endian<std::int16_t>(bytes, at) == kAbortedVersion &&
                          aborted.first >= Offset(0) && aborted.first < aborted.marker &&
                          aborted.marker >= least && aborted.marker <= Offset(kOffsetMax);
    if (!possible) {
      entries_.clear();
      return false;
    }
    least = aborted.marker + 1;
    entries_.push_back(aborted);
  }
  return true;
}

void AbortedTransaction::describe(StateVisitor& v) const {
  visit(v, "producer", producer), visit(v, "first", first), visit(v, "marker", marker);
  visit(v, "last stable", last_stable);
}

void AbortedIndex::describe(StateVisitor& v) const { visit(v, "entries", entries_); }

}  // namespace logarium::log
