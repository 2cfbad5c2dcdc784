#pragma once
// What a run counts, by the names of scenario::count_names(): effects, not attempts.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sim/run/availability_report.hpp"
#include "sim/run/run.hpp"
#include "sim/workload/history.hpp"

namespace logarium::run {

// What the client sent and read; null for one that does neither.
[[nodiscard]] const workload::History* history_of(const Run& run, world::NodeIndex client);

// What became of the records that producers sent.
struct SendFates {
  std::map<std::int16_t, std::int64_t> failed;  // by the error that the producer was told
  // Acknowledged by a topic that was deleted later: neither lost nor to be read.
  std::int64_t deleted = 0;
  // Of the other acknowledged ones: read by a consumer that started when chaos had ended, and why
  // others were not. All are 0 when there is no such consumer.
  std::int64_t read_back = 0;
  // Their producers were told that they failed, and some consumer has read them.
  std::int64_t failed_and_read = 0;
  std::map<Uuid, std::int64_t> failed_and_read_in;  // by topic
  std::int64_t removed = 0;                         // by retention or DeleteRecords
  std::int64_t forgotten = 0;    // repeated when no broker remembered their offset any more
  std::int64_t uncommitted = 0;  // of transactions that were aborted, or may have been
};
[[nodiscard]] SendFates fates_of(const Run& run);

// Puts a count by topic into `out`, as "lost in payments": for each topic of the scenario, those
// that only a fault makes among them.
void add_of_topics(std::map<std::string, std::int64_t>& out, const Run& run, std::string_view count,
                   const std::map<Uuid, std::int64_t>& by_topic);

// Records that were read more than once.
struct Repeats {
  std::int64_t alone = 0;                        // by consumers without a group, each by itself
  std::map<std::string, std::int64_t> by_group;  // by the members of a group between them
};
[[nodiscard]] Repeats repeats_of(const Run& run);

// Every name of scenario::count_names() but those of losses, which judge() counts; in wire mode
// also "message bytes".
[[nodiscard]] std::map<std::string, std::int64_t> counts_of(const Run& run, const SendFates& fates,
                                                            const Repeats& repeats,
                                                            const AvailabilityReport& availability);
// By kind of fault, those above 0.
[[nodiscard]] std::map<std::string, std::uint64_t> fault_effects_of(const Run& run);

}  // namespace logarium::run
