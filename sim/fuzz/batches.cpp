#include "sim/fuzz/batches.hpp"

#include <array>
#include <string>

#include "engine/protocol/records.hpp"

namespace logarium::fuzz {
namespace {

using protocol::Batch;
using protocol::BatchHeader;

// None sets a delete horizon: a broker would obey it, and remove tombstones sooner than R18 allows.
constexpr auto kHeaderDefects = std::to_array<void (*)(BatchHeader&)>({
    [](BatchHeader& h) { h.base_offset = Offset(7); },
    [](BatchHeader& h) { h.record_count = 0; },
    [](BatchHeader& h) { h.record_count += 1; },
    [](BatchHeader& h) { h.record_count += 1, h.last_offset_delta += 1; },
    [](BatchHeader& h) { h.record_count -= 1, h.last_offset_delta -= 1; },
    [](BatchHeader& h) { h.last_offset_delta = -1; },
    [](BatchHeader& h) { h.attributes |= Batch::kControlBit; },
    [](BatchHeader& h) { h.attributes ^= Batch::kTransactionalBit; },
    [](BatchHeader& h) { h.attributes |= Batch::kAppendTimeBit; },
    [](BatchHeader& h) { h.attributes ^= 1; },
    [](BatchHeader& h) { h.attributes |= Batch::kCodecMask; },
    [](BatchHeader& h) { h.max_timestamp = 0; },
    [](BatchHeader& h) { h.base_timestamp = h.max_timestamp = protocol::kNoTimestamp; },
    [](BatchHeader& h) { h.base_timestamp = h.max_timestamp = INT64_MAX; },
    [](BatchHeader& h) { h.base_timestamp = h.max_timestamp = INT64_MIN; },
    [](BatchHeader& h) { h.base_sequence = protocol::kNoSequence; },
    [](BatchHeader& h) { h.base_sequence = Sequence(0); },
    [](BatchHeader& h) { h.base_sequence = Sequence(INT32_MAX); },
    [](BatchHeader& h) { h.producer_epoch = ProducerEpoch(0); },
    [](BatchHeader& h) { h.producer_epoch = ProducerEpoch(1); },
    [](BatchHeader& h) { h.base_sequence = Sequence(h.base_sequence.value() ^ 1); },
    [](BatchHeader& h) { h.producer_id = protocol::kNoProducerId; },
});

}  // namespace

Batch usual_batch(const Subject& subject, const Knowledge& known, std::int64_t now_ms,
                  Random& random) {
  protocol::BatchOptions options;
  if (random.below(2) == 0) options.codec = static_cast<protocol::Codec>(random.below(5));
  if (known.producer >= 0) {
    options.producer_id = ProducerId(known.producer);
    options.producer_epoch = ProducerEpoch(static_cast<std::int16_t>(known.producer_epoch));
    options.base_sequence =
        Sequence(static_cast<std::int32_t>((subject.first_sequence + known.sequence) & INT32_MAX));
    if (subject.transactional) options.kind = protocol::BatchOptions::Kind::kTransactional;
  }
  protocol::BatchBuilder builder(options);
  for (std::int32_t i = 0; i < kRecordsPerBatch; ++i) {
    const std::string key(random.below(8), 'k');  // one of them is empty
    const std::string value(random.below(10) == 0 ? 0 : random.below(100), 'v');
    protocol::NewRecord record{.timestamp = now_ms - random.between(0, 1500)};
    if (subject.untimed) record.timestamp = protocol::kNoTimestamp;
    if (random.below(10) != 0) record.key = view_of(key);
    if (random.below(10) != 0) record.value = view_of(value);
    const protocol::HeaderView header{"h", record.key};
    if (value.size() % 4 == 0) record.headers = {&header, 1};
    builder.append(record);
  }
  return builder.build();
}

protocol::Records odd_records(const Batch& batch, Random& random) {
  constexpr std::size_t kOtherDefects = 5;
  const std::size_t defect = random.below(kOtherDefects + kHeaderDefects.size());
  if (defect == 0) return {};
  if (defect == 1) return {batch, batch};
  Batch out = batch;
  if (defect == 2) {
    out.crc ^= 1;
  } else if (defect < kOtherDefects) {
    // As a broker reads them from the wire: an older format, or a batch that is cut short.
    constexpr std::size_t kMagicAt = 16;
    std::vector<std::byte> bytes;
    batch.encode(bytes);
    if (defect == 3) bytes[kMagicAt] = std::byte{1};
    if (defect == 4) bytes.pop_back();
    return protocol::split_batches(Bytes(std::move(bytes)), protocol::Tail::kKeepPartial);
  } else {
    kHeaderDefects[defect - kOtherDefects](out);
    out.crc = out.computed_crc();
  }
  return {out};
}

}  // namespace logarium::fuzz
