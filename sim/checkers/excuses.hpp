#pragma once
// The table of excuses: every reason for which a checker may decline to judge. A checker names the
// row and the scope of each use (Findings::excuse), and every use is counted.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "engine/base/ids.hpp"

namespace logarium::checkers {

enum class Excuse : std::uint8_t {
  kLostRecords,
  kAcksOne,
  kRemoved,
  kCompacted,
  kDeletedTopic,
  kPositionReset,
  kSentAgain,
  kExpiredProducer,
  kExpelledMember,
  kOvertakenCommit,
  kReplacedMember,
  kLostGroupState,
  kPausedProcess,
  kBitRot,
  kNoLeader,
  kUnreportedChange,
  kUnreliableNetwork,
  kCorruptHeader,
  kLostTransactionState,
  kLostQuorum,
  kUnstoredEmptyGroup,
  kNoCheckQuorum,
};

struct ExcuseRow {
  Excuse excuse;
  std::string_view name;
  std::string_view properties;  // their ids, separated by spaces, or "all"
  std::string_view reason;
  std::string_view scope;     // what a use covers, and where it ends
  std::string_view scenario;  // that needs it
  // True when a use may last to the end of the run. The property is then not judged.
  bool open_ended = false;
};
[[nodiscard]] std::span<const ExcuseRow> all_excuses();
[[nodiscard]] const ExcuseRow& row_of(Excuse excuse);

// What one use of an excuse covers.
struct Scope {
  std::uint64_t event = 0;
  std::optional<PartitionRef> partition = {};
  std::optional<Offset> offset = {};
  std::string subject = {};  // a group, a transactional id or a node
};

// All uses of one excuse by one property for one partition and subject.
struct ExcuseUse {
  std::string_view property;  // its id
  Excuse excuse = Excuse::kLostRecords;
  Scope first;  // with the lowest event and the lowest offset
  std::uint64_t last_event = 0;
  std::optional<Offset> last_offset = {};
  std::uint64_t count = 0;
};

}  // namespace logarium::checkers
