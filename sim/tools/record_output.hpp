#pragma once
// RecordOutput: the records of polls on stdout, as `consume` was told to print them.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/command.hpp"
#include "sim/tools/client_verbs.hpp"
#include "sim/tools/record_text.hpp"

namespace logarium::cli {

// A poll without records is over after this, to look at the limits.
inline constexpr Duration kPollWait = milliseconds(200);

// What an error of a poll means, for people.
[[nodiscard]] std::string poll_error_text(const client::PollError& error);

class RecordOutput {
 public:
  // For a member of a group, `while_blocked` is called again and again while stdout waits for its
  // reader. It returns false to give up.
  // REQUIRES: verb outlives it.
  RecordOutput(const ConsumeVerb& verb, std::function<bool()> while_blocked)
      : verb_(verb),
        while_blocked_(std::move(while_blocked)),
        columns_{.timestamp = verb.print_timestamp,
                 .partition = verb.print_partition,
                 .offset = verb.print_offset,
                 .key = verb.print_key} {}

  // Prints the records of one poll, up to --max-messages. Set: the verb has failed.
  [[nodiscard]] std::optional<ExitCode> write(const std::vector<client::PolledBatch>& batches);
  [[nodiscard]] bool full() const { return verb_.max_messages && printed_ >= *verb_.max_messages; }
  // The first offset that the last write() did not print, for each partition that has one. All
  // records of a failed write to stdout count as not printed.
  [[nodiscard]] std::map<TopicPartition, Offset> unprinted() const;
  void say_total() const;

 private:
  // How far a partition's records of one poll have come: written <= buffered <= polled.
  struct Progress {
    Offset written, buffered, polled;
  };
  [[nodiscard]] std::optional<ExitCode> take(const client::PolledBatch& batch);
  [[nodiscard]] std::optional<ExitCode> flush();

  const ConsumeVerb& verb_;
  std::function<bool()> while_blocked_;
  RecordColumns columns_;
  std::string out_;
  std::int64_t printed_ = 0;
  std::map<TopicPartition, Progress> progress_;
};

}  // namespace logarium::cli
