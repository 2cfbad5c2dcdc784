#pragma once
// Log marks: what the replicas panel adds for transactions and compaction.

#include "viz/panels/lanes.hpp"

namespace logarium::viz {

// One bracket over the width of the box. It ends in a dot (commit), a cross (abort) or an arrow.
void draw_bracket(Ui& ui, const Rect& box, BracketState state);
// The lane's brackets that are in sight, in as many rows as the area has room for.
void draw_brackets(Ui& ui, const Rect& area, const ReplicaLane& lane, const OffsetScale& scale);
// Who holds back the last stable offset: two lines, or few words where the area has room for one.
void draw_hold(Ui& ui, Rect area, const HoldWords& hold);
// The whole log in one line, with its cleaned range and the part that `shown` covers.
// REQUIRES: lane.cleaned.
void draw_whole_log(Ui& ui, Rect line, const ReplicaLane& lane, const OffsetScale& shown);

}  // namespace logarium::viz
