#pragma once
// RecordOutput: the records of polls on stdout, as `consume` was told to print them.

#include <cstdint>
#include <optional>
#include <string>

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
  // REQUIRES: verb outlives it.
  explicit RecordOutput(const ConsumeVerb& verb)
      : verb_(verb),
        columns_{.timestamp = verb.print_timestamp,
                 .partition = verb.print_partition,
                 .offset = verb.print_offset,
                 .key = verb.print_key} {}

  // Prints the batch's records, up to --max-messages. Set: the verb is over.
  [[nodiscard]] std::optional<ExitCode> take(const client::PolledBatch& batch);
  // Writes what is kept back. Set: stdout takes no more.
  [[nodiscard]] std::optional<ExitCode> flush();
  [[nodiscard]] bool full() const { return verb_.max_messages && printed_ >= *verb_.max_messages; }
  // The first offset of the last batch that was not printed.
  [[nodiscard]] Offset next() const { return next_; }
  void say_total() const;

 private:
  const ConsumeVerb& verb_;
  RecordColumns columns_;
  std::string out_;
  std::int64_t printed_ = 0;
  Offset next_;
};

}  // namespace logarium::cli
