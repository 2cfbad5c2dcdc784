#include "sim/history/latencies.hpp"

#include <algorithm>
#include <bit>

#include "engine/base/ensure.hpp"

namespace logarium::history {
namespace {

constexpr int kPartBits = 5;  // each doubling has 32 bins
constexpr std::uint64_t kParts = 1U << kPartBits;

std::size_t bin_of(std::uint64_t microseconds) {
  if (microseconds < kParts) return microseconds;
  const int shift = static_cast<int>(std::bit_width(microseconds)) - 1 - kPartBits;
  return static_cast<std::size_t>(shift) * kParts + (microseconds >> shift);
}

// A bin is 2 to the power of this wide.
int width_bits(std::size_t bin) {
  return bin < 2 * kParts ? 0 : static_cast<int>(bin / kParts) - 1;
}

// The trailing bits of a place within the bin that are not kept.
int dropped_bits(std::size_t bin) { return std::max(width_bits(bin) - 16, 0); }

std::uint64_t bottom_of(std::size_t bin) {
  return bin < 2 * kParts ? bin : (bin % kParts + kParts) << width_bits(bin);
}

Duration least_in(std::size_t bin, std::uint64_t place) {
  return microseconds(static_cast<std::int64_t>(bottom_of(bin) + (place << dropped_bits(bin))));
}

Duration most_in(std::size_t bin, std::uint64_t place) {
  return least_in(bin, place + 1) - microseconds(1);
}

}  // namespace

void Latencies::add(Duration took, std::uint32_t times) {
  const std::uint64_t us = static_cast<std::uint64_t>(std::max<std::int64_t>(took.ns, 0)) / 1'000;
  const std::size_t index = bin_of(us);
  if (index >= bins_.size()) bins_.resize(index + 1);
  const auto place = static_cast<std::uint16_t>((us - bottom_of(index)) >> dropped_bits(index));
  Bin& bin = bins_[index];
  bin = {bin.count + times, std::min(bin.least, place), std::max(bin.most, place)};
  count_ += times;
  longest_ = std::max(longest_, took);
}

void Latencies::add(const Latencies& other) {
  bins_.resize(std::max(bins_.size(), other.bins_.size()));
  for (std::size_t i = 0; i < other.bins_.size(); ++i) {
    const Bin &a = bins_[i], &b = other.bins_[i];
    bins_[i] = {a.count + b.count, std::min(a.least, b.least), std::max(a.most, b.most)};
  }
  count_ += other.count_;
  longest_ = std::max(longest_, other.longest_);
}

Latencies Latencies::since(const Latencies& earlier) const {
  ENSURE(earlier.count_ <= count_);
  ENSURE(earlier.bins_.size() <= bins_.size());
  Latencies out = *this;
  for (std::size_t i = 0; i < earlier.bins_.size(); ++i)
    out.bins_[i].count -= earlier.bins_[i].count;
  out.count_ -= earlier.count_;
  while (!out.bins_.empty() && out.bins_.back().count == 0) out.bins_.pop_back();
  out.longest_ = out.percentile(100);
  return out;
}

// REQUIRES: it is not empty.
std::size_t Latencies::bin_at(int percent) const {
  ENSURE(percent >= 0 && percent <= 100);
  const std::uint64_t wanted = (count_ * static_cast<std::uint64_t>(percent) + 99) / 100;
  std::size_t bin = 0;
  for (std::uint64_t seen = bins_[0].count; seen < wanted || seen == 0;)
    seen += bins_.at(++bin).count;
  return bin;
}

Duration Latencies::percentile(int percent) const {
  if (count_ == 0) return {};
  const std::size_t bin = bin_at(percent);
  const Duration most = most_in(bin, bins_[bin].most);
  return longest_ - most < microseconds(1) ? longest_ : most;
}

Duration Latencies::percentile_at_least(int percent) const {
  if (count_ == 0) return {};
  const std::size_t bin = bin_at(percent);
  return least_in(bin, bins_[bin].least);
}

}  // namespace logarium::history
