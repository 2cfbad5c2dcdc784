#pragma once
// Notes of the simulated host. note.hpp says what notes are.

#include <cstdint>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/time.hpp"

namespace logarium::note {

struct ProcessStarted {
  static constexpr NoteKind kKind{42, "process started"};
  Incarnation incarnation;
  template <class V>
  void fields(V&& v) const {
    v("incarnation", incarnation);
  }
};
struct ProcessEnded {
  static constexpr NoteKind kKind{43, "process ended"};
  Incarnation incarnation;
  EndCause cause = EndCause::kClean;
  template <class V>
  void fields(V&& v) const {
    v("incarnation", incarnation), v("cause", cause);
  }
};
// A power loss or a wipe took bytes that were written but not synced (or all of them).
struct BytesLost {
  static constexpr NoteKind kKind{44, "bytes lost"};
  std::int64_t bytes = 0;
  std::int64_t files = 0;
  template <class V>
  void fields(V&& v) const {
    v("bytes", bytes), v("files", files);
  }
};
struct DiskWiped {
  static constexpr NoteKind kKind{45, "disk wiped"};
  std::int64_t bytes = 0;
  template <class V>
  void fields(V&& v) const {
    v("bytes", bytes);
  }
};
// Fault number `fault` of the schedule took effect on this node (or ended).
struct FaultBegan {
  static constexpr NoteKind kKind{46, "fault began"};
  std::int32_t fault = 0;
  std::int32_t kind = 0;
  template <class V>
  void fields(V&& v) const {
    v("fault", fault), v("kind", kind);
  }
};
struct FaultEnded {
  static constexpr NoteKind kKind{47, "fault ended"};
  std::int32_t fault = 0;
  std::int32_t kind = 0;
  template <class V>
  void fields(V&& v) const {
    v("fault", fault), v("kind", kind);
  }
};
// Follows FaultBegan of a fault of links. A side on which no node stands is all nodes.
struct FaultSide {
  static constexpr NoteKind kKind{52, "fault side"};
  LinkSide side = LinkSide::kBoth;
  bool one_way = false;   // only messages from kFrom to kTo are hit
  std::int32_t more = 0;  // nodes of the fault that are told after this one
  template <class V>
  void fields(V&& v) const {
    v("side", side), v("one way", one_way), v("more", more);
  }
};
struct ClockChanged {
  static constexpr NoteKind kKind{48, "clock changed"};
  Duration offset;             // wall clock against true time
  std::int64_t drift_ppm = 0;  // of both clocks
  template <class V>
  void fields(V&& v) const {
    v("offset", offset), v("drift ppm", drift_ppm);
  }
};

}  // namespace logarium::note
