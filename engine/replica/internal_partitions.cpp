#include "engine/replica/internal_partitions.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/log/validation.hpp"

namespace logarium::replica {

using protocol::ErrorCode;

std::optional<Slot> InternalPartitions::led_in(const Env& env, PartitionRef ref,
                                               LeaderEpoch epoch) const {
  const auto slot = env.replicas.find(ref);
  if (!slot) return std::nullopt;
  ENSURE(env.replicas.get(*slot).topic().internal);
  const auto at = led_.find(*slot);
  return at != led_.end() && at->second.epoch == epoch ? slot : std::nullopt;
}

// ---- leadership ---------------------------------------------------------------------------------

void InternalPartitions::on_change(Env& env, Slot slot) {
  const Partition& partition = env.replicas.get(slot);
  const ErrorCode door = partition.check(env.setup, std::nullopt, Partition::Serves::kLeaderOnly);
  if (stopped_ || door != ErrorCode::kNone) {
    lose(env, slot);
    return;
  }
  auto at = led_.find(slot);
  if (at == led_.end() || at->second.epoch != partition.leading().epoch()) {
    if (at != led_.end()) end_reads(env, slot, at->second);
    gain(slot, partition);
    return;
  }
  Led& led = at->second;
  if (partition.high_watermark() > led.committed) {
    led.committed = partition.high_watermark();
    events_.push_back(CommittedTo{led.ref, led.committed});
  }
  for (std::size_t i = 0; i < led.reads.size();) {
    const bool answered = !led.reads[i].ticket && look(env, slot, led, led.reads[i]);
    if (answered) led.reads.erase(led.reads.begin() + static_cast<std::ptrdiff_t>(i));
    i += answered ? 0U : 1U;
  }
}

void InternalPartitions::gain(Slot slot, const Partition& partition) {
  const Led& led = led_[slot] = {.ref = partition.ref(),
                                 .epoch = partition.leading().epoch(),
                                 .committed = partition.high_watermark(),
                                 .reads = {}};
  events_.push_back(LeadershipGained{led.ref, led.epoch});
  events_.push_back(CommittedTo{led.ref, led.committed});
}

void InternalPartitions::lose(Env& env, Slot slot) {
  const auto at = led_.find(slot);
  if (at == led_.end()) return;
  end_reads(env, slot, at->second);
  events_.push_back(LeadershipLost{at->second.ref});
  led_.erase(at);
}

void InternalPartitions::stop(Env& env) {
  stopped_ = true;
  while (!led_.empty()) lose(env, led_.begin()->first);
}

// ---- appending ----------------------------------------------------------------------------------

std::variant<log::Appended, ErrorCode> InternalPartitions::append(Env& env, PartitionRef ref,
                                                                  LeaderEpoch epoch,
                                                                  protocol::Batch batch,
                                                                  std::optional<log::Guard> guard,
                                                                  bool needs_min_isr) {
  const auto slot = led_in(env, ref, epoch);
  if (!slot) return ErrorCode::kNotLeaderOrFollower;
  Partition& partition = env.replicas.touch(*slot);
  if (needs_min_isr && partition.too_few_in_sync(env.setup)) return ErrorCode::kNotEnoughReplicas;
  const auto wrong =
      log::admit(batch, *partition.topic().log, env.port.step.wall(), env.setup.rules);
  if (wrong) return wrong->error;
  const ErrorCode outdated = partition.log().check_transaction(batch, guard);
  if (outdated != ErrorCode::kNone) return outdated;
  return partition.log().append_as_leader(env.port.step, std::move(batch), epoch);
}

// ---- reading ------------------------------------------------------------------------------------

void InternalPartitions::read(Env& env, PartitionRef ref, LeaderEpoch epoch, Offset from) {
  const auto slot = led_in(env, ref, epoch);
  if (!slot) {
    refuse(ref, epoch, from, ErrorCode::kNotLeaderOrFollower);
    return;
  }
  Led& led = led_.at(*slot);
  const Offset needs = env.replicas.get(*slot).log().pending_end();
  Read read{.from = from, .needs = needs, .ticket = {}, .log_end = {}};
  if (!look(env, *slot, led, read)) led.reads.push_back(read);
}

bool InternalPartitions::look(Env& env, Slot slot, const Led& led, Read& read) {
  Partition& partition = env.replicas.quiet(slot);
  if (partition.log_end() < read.needs) return false;
  read.log_end = partition.log_end();
  const BrokerConfig& config = *env.setup.config;
  const std::int64_t buffer_bytes = partition.topic().name == "__transaction_state"
                                        ? config.transaction_state_log_load_buffer_size
                                        : config.offsets_load_buffer_size;
  const log::ReadRequest request{.from = std::max(read.from, partition.log_start()),
                                 .limit = read.log_end,
                                 .max_bytes = buffer_bytes};
  log::ReadResult result = partition.log().read(env.port.step, request);
  if (const auto* pending = std::get_if<log::ReadPending>(&result)) {
    read.ticket = pending->ticket;
    return false;
  }
  if (auto* data = std::get_if<log::ReadData>(&result)) {
    answer(led, read, std::move(data->batches));
  } else {
    refuse(led.ref, led.epoch, read.from, ErrorCode::kOffsetOutOfRange);
  }
  return true;
}

bool InternalPartitions::on_read(Env& env, Slot slot, log::ReadDone& done) {
  const auto at = led_.find(slot);
  if (at == led_.end()) return false;
  Led& led = at->second;
  const auto read = std::find_if(led.reads.begin(), led.reads.end(),
                                 [&](const Read& r) { return r.ticket == done.ticket; });
  if (read == led.reads.end()) return false;
  switch (done.status) {
    case log::ReadStatus::kOk:
      answer(led, *read, std::move(done.batches));
      break;
    case log::ReadStatus::kCorrupt:
      refuse(led.ref, led.epoch, read->from, ErrorCode::kCorruptMessage);
      break;
    case log::ReadStatus::kStale:
      // Segments went at the log's start meanwhile: the read begins anew. A log that failed is not
      // read any more; that the leadership is lost is told next.
      read->ticket.reset();
      if (!env.replicas.get(slot).log().ready() || !look(env, slot, led, *read)) return true;
      break;
  }
  led.reads.erase(read);
  return true;
}

void InternalPartitions::answer(const Led& led, const Read& read,
                                std::vector<protocol::Batch> batches) {
  const Offset next = batches.empty() ? read.log_end : batches.back().next_offset();
  events_.push_back(LocalRead{.partition = led.ref,
                              .epoch = led.epoch,
                              .batches = std::move(batches),
                              .next = next,
                              .log_end = read.log_end});
}

void InternalPartitions::refuse(PartitionRef ref, LeaderEpoch epoch, Offset from, ErrorCode error) {
  events_.push_back(LocalRead{.partition = ref,
                              .epoch = epoch,
                              .batches = {},
                              .next = from,
                              .log_end = from,
                              .error = error});
}

void InternalPartitions::end_reads(Env& env, Slot slot, Led& led) {
  for (const Read& read : std::exchange(led.reads, {})) {
    Partition* partition = env.replicas.reading(slot);
    if (read.ticket && partition != nullptr) partition->log().cancel(*read.ticket);
    refuse(led.ref, led.epoch, read.from, ErrorCode::kNotLeaderOrFollower);
  }
}

// ---- state --------------------------------------------------------------------------------------

void InternalPartitions::Read::describe(StateVisitor& v) const {
  visit(v, "from", from), visit(v, "needs", needs), visit(v, "ticket", ticket);
}
void InternalPartitions::Led::describe(StateVisitor& v) const {
  visit(v, "partition", ref), visit(v, "epoch", epoch), visit(v, "committed", committed);
  visit(v, "reads", reads);
}
void InternalPartitions::describe(StateVisitor& v) const {
  visit(v, "led", led_), visit(v, "stopped", stopped_), visit(v, "events", events_.size());
}

}  // namespace logarium::replica
