#include "viz/model/felt_lane.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "viz/model/labels.hpp"

namespace logarium::viz {
namespace {

constexpr std::size_t kLinesMax = 8;

struct Member {
  const FeltPartition* partition = nullptr;
  const FeltStretch* stretch = nullptr;
  [[nodiscard]] bool writes() const { return partition->reader.empty(); }
};

// Goes through all stretches in order of time, and tells of those together that go on together.
class FeltTeller {
 public:
  FeltTeller(const Felt& felt, RunClock clock) : clock_(clock) {
    for (const FeltPartition& partition : felt.partitions()) {
      for (const FeltStretch& stretch : partition.stretches) {
        turns_.push_back({stretch.from, all_.size(), true});
        turns_.push_back({stretch.to, all_.size(), false});
        all_.push_back({&partition, &stretch});
      }
    }
    std::stable_sort(turns_.begin(), turns_.end(),
                     [](const Turn& a, const Turn& b) { return a.at < b.at; });
  }

  std::vector<Stay> tell() {
    for (const Turn& turn : turns_) {
      if (!going_on_.empty() && turn.at - from_ >= kFeltTogether) close(turn.at);
      if (going_on_.empty()) from_ = turn.at;
      turn.begins ? begin(turn.member) : end(turn.member, turn.at);
    }
    // Only at the end of the run anything is open.
    const bool open =
        std::any_of(all_.begin(), all_.end(), [](const Member& one) { return one.stretch->open; });
    if (!out_.empty()) out_.back().open = open;
    return std::move(out_);
  }

 private:
  struct Turn {
    Instant at;
    std::size_t member = 0;
    bool begins = false;
  };

  void begin(std::size_t member) {
    going_on_.insert(member);
    told_.insert(member);
  }
  void end(std::size_t member, Instant now) {
    going_on_.erase(member);
    // Its trouble was told of, and the rest of it was short.
    if (all_[member].stretch->from < from_ && now - from_ < kFeltTogether) told_.erase(member);
    if (going_on_.empty()) close(now);
  }
  // Tells of what went on since `from_`; what still goes on begins anew.
  void close(Instant now) {
    if (told_.empty() && !out_.empty()) {
      out_.back().to = now;
    } else if (now > from_) {
      out_.push_back(stay(now));
    }
    from_ = now;
    told_ = going_on_;
  }
  [[nodiscard]] Stay stay(Instant now) const {
    const bool writes = std::any_of(told_.begin(), told_.end(),
                                    [this](std::size_t one) { return all_[one].writes(); });
    std::set<std::string> partitions;
    FeltCauses causes;
    Stay out{writes ? SpanKind::kNoWrites : SpanKind::kNoReads, 0, 0, from_, now, false, 0, ""};
    for (const std::size_t one : told_) {
      const auto& [partition, stretch] = all_[one];
      if (out.more.size() < kLinesMax) out.more.push_back(line_of(all_[one]));
      if (all_[one].writes() != writes) continue;
      partitions.insert(partition->partition);
      stretch->add_causes(from_, now, causes);
    }
    if (told_.size() > kLinesMax) {
      out.more.push_back(fmt::format("and {} more", told_.size() - kLinesMax));
    }
    out.text = fmt::format("{}: {} ({})", writes ? "writes unavailable" : "reads stalled",
                           partitions.size() == 1
                               ? *partitions.begin()
                               : counted(static_cast<std::int64_t>(partitions.size()), "partition"),
                           words_of(causes));
    return out;
  }
  [[nodiscard]] std::string line_of(const Member& member) const {
    const FeltStretch& stretch = *member.stretch;
    FeltCauses causes;
    stretch.add_causes(stretch.from, stretch.to, causes);
    return fmt::format("{} {} for {}, {} s to {} s ({})",
                       member.writes() ? "writes unavailable on"
                                       : "reads of " + member.partition->reader + " stalled on",
                       member.partition->partition, how_long(stretch.to - stretch.from),
                       clock_.text(stretch.from), clock_.text(stretch.to), words_of(causes));
  }

  RunClock clock_;
  std::vector<Member> all_;
  std::vector<Turn> turns_;
  std::set<std::size_t> going_on_;
  std::set<std::size_t> told_;  // of those since `from_`
  Instant from_;
  std::vector<Stay> out_;
};

}  // namespace

LaneHistory make_felt_lane(const Felt& felt, RunClock clock) {
  LaneHistory lane;
  lane.id = "clients";
  lane.kind = LaneKind::kFelt;
  lane.title = "client impact";
  lane.stays = FeltTeller(felt, clock).tell();
  return lane;
}

void add_felt(const Felt& felt, RunClock clock, History& history) {
  if (felt.empty()) return;
  const auto faults = std::find_if(history.lanes.begin(), history.lanes.end(),
                                   [](const auto& one) { return one.kind == LaneKind::kFaults; });
  const auto after = faults == history.lanes.end() ? faults : std::next(faults);
  history.lanes.insert(after, make_felt_lane(felt, clock));
  for (auto& [ref, lane] : history.partitions) {
    if (lane.stays.empty()) continue;
    for (const FeltStretch& one : felt.without_writes(lane.title)) {
      // A topic that was made again under its name has another lane.
      if (one.to < lane.stays.front().from || one.from > lane.stays.back().to) continue;
      FeltCauses causes;
      one.add_causes(one.from, one.to, causes);
      lane.felt.push_back({SpanKind::kNoWrites, 0, 0, one.from, one.to, one.open, 0,
                           "writes unavailable, " + words_of(causes)});
    }
  }
}

}  // namespace logarium::viz
