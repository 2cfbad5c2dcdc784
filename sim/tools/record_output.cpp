#include "sim/tools/record_output.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <chrono>
#include <climits>

#include "engine/protocol/records.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {
namespace {

// Printed at once.
constexpr std::size_t kPrintedBytes = std::size_t{256} * 1024;

// A pipe that is ready takes PIPE_BUF bytes without blocking.
bool print_in_pieces(std::string_view text, const std::function<bool()>& while_blocked) {
  constexpr int kTurnMs = 20;
  auto turn = std::chrono::steady_clock::now();
  while (!text.empty()) {
    // A reader that is slow but steady never blocks one piece for long.
    if (std::chrono::steady_clock::now() - turn >= std::chrono::milliseconds(kTurnMs)) {
      if (!while_blocked()) return false;
      turn = std::chrono::steady_clock::now();
    }
    pollfd out{STDOUT_FILENO, POLLOUT, 0};
    if (::poll(&out, 1, kTurnMs) <= 0) continue;
    const std::string_view piece = text.substr(0, PIPE_BUF);
    if (!print(piece)) return false;
    text.remove_prefix(piece.size());
  }
  return true;
}

}  // namespace

std::string poll_error_text(const client::PollError& error) {
  using Kind = client::PollError::Kind;
  const std::string where = to_string(error.partition);
  const std::string at = error.position ? std::to_string(error.position->value()) : "none";
  switch (error.kind) {
    case Kind::kNoOffset:
      return fmt::format("{} has no offset to start from, and auto.offset.reset is none", where);
    case Kind::kOutOfRange:
      return fmt::format("offset {} of {} is out of range: the log begins later or ends earlier",
                         at, where);
    case Kind::kTruncated:
      return fmt::format("{} was truncated below offset {}: records that were read are gone", where,
                         at);
    case Kind::kFatal:
      if (error.error == protocol::ErrorCode::kTopicAuthorizationFailed) {
        return fmt::format("topic {} cannot be read: {}", error.partition.topic,
                           name_of(error.error));
      }
      return fmt::format("{} cannot be read at offset {}: {}", where, at, name_of(error.error));
  }
  return where;
}

std::optional<ExitCode> RecordOutput::write(const std::vector<client::PolledBatch>& batches) {
  progress_.clear();
  for (const client::PolledBatch& batch : batches) {
    const Progress start{batch.from, batch.from, batch.from};
    progress_.try_emplace(batch.partition, start).first->second.polled = batch.next;
  }
  for (const client::PolledBatch& batch : batches) {
    if (full()) break;
    if (const auto code = take(batch)) return code;
  }
  return flush();
}

std::map<TopicPartition, Offset> RecordOutput::unprinted() const {
  std::map<TopicPartition, Offset> out;
  for (const auto& [partition, progress] : progress_) {
    if (progress.written < progress.polled) out[partition] = progress.written;
  }
  return out;
}

std::optional<ExitCode> RecordOutput::take(const client::PolledBatch& batch) {
  RecordText text{.topic = batch.partition.topic,
                  .partition = batch.partition.partition,
                  .timestamp_type = batch.batch.timestamp_type()};
  Offset& buffered = progress_.at(batch.partition).buffered;
  protocol::RecordReader reader(batch.batch);
  protocol::RecordView record;
  while (!full() && reader.next(record)) {
    if (record.offset < batch.from) continue;
    if (record.offset >= batch.next) break;
    if (verb_.format == Format::kJson) {
      append_json(text, record, out_);
    } else {
      append_text(text, record, columns_, out_);
    }
    ++printed_;
    buffered = record.offset + 1;
    if (out_.size() < kPrintedBytes) continue;
    if (const auto code = flush()) return code;
  }
  if (!reader.error()) {
    if (!full()) buffered = batch.next;
    return std::nullopt;
  }
  static_cast<void>(flush());
  complain(fmt::format("consume: a batch of {} at offset {} is corrupt: {}",
                       to_string(batch.partition), batch.batch.base_offset.value(),
                       reader.error()->message));
  return ExitCode::kNotAsExpected;
}

std::optional<ExitCode> RecordOutput::flush() {
  const bool written =
      out_.empty() || (verb_.group ? print_in_pieces(out_, while_blocked_) : print(out_));
  out_.clear();
  if (!written) {
    complain("consume: cannot write to stdout");
    return ExitCode::kOwnFailure;
  }
  for (auto& [partition, progress] : progress_) progress.written = progress.buffered;
  return std::nullopt;
}

void RecordOutput::say_total() const {
  complain(fmt::format("Processed a total of {} messages", printed_));
}

}  // namespace logarium::cli
