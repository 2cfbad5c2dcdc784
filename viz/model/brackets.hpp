#pragma once
// Brackets: the transactions in one replica's log, and who holds back its last stable offset.

#include <cstdint>
#include <string>
#include <vector>

#include "viz/model/labels.hpp"

namespace logarium::viz {

enum class BracketState : std::uint8_t { kOpen, kHanging, kCommitted, kAborted };

struct Bracket {
  Offset from, to;  // an open one reaches the log's end; the marker of another is at `to` - 1
  BracketState state = BracketState::kOpen;
  int row = 0;         // brackets that overlap have different rows
  std::string name;    // "bank-1"
  std::string detail;  // "bank-1 (producer id 7, epoch 3): open from 120 for 2 s"

  [[nodiscard]] bool open() const {
    return state == BracketState::kOpen || state == BracketState::kHanging;
  }
};
// All open transactions and the last ended ones, by their first offsets.
[[nodiscard]] std::vector<Bracket> make_brackets(const trace::View& view, const Labels& labels,
                                                 const trace::PartitionView& partition,
                                                 const trace::LogView& log);

// All is empty while the last stable offset is the high watermark.
struct HoldWords {
  std::string who;    // "LSO 120 is 30 behind the HW: held by bank-1 (...) since 4.100 s, for 2 s"
  std::string why;    // "its coordinator b2 has it in state Ongoing"
  std::string brief;  // "LSO 120 held by bank-1 for 2 s"
  bool hangs = false;
};
[[nodiscard]] HoldWords hold_words(const trace::View& view, const Labels& labels,
                                   const trace::PartitionView& partition,
                                   const trace::LogView& log);

}  // namespace logarium::viz
