#include <utility>
#include <variant>

#include "engine/base/ensure.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/note_list.hpp"
#include "engine/base/varint.hpp"
#include "sim/trace/chunk.hpp"

namespace logarium::trace {

namespace {

// The most that a part of an event takes, in numbers of ten bytes.
constexpr std::size_t kHeadBytesMax = 12 * kVarlongBytesMax;
constexpr std::size_t kNoteBytesMax = (kNoteFieldsMax + 8) * kVarlongBytesMax;
constexpr std::size_t kLostBytesMax = 8 * kVarlongBytesMax;
constexpr std::size_t kRoomMin = 4096;

}  // namespace

// Writes where there is room for a whole event.
struct ChunkWriter::Pen {
  std::byte* to;

  void byte(std::size_t value) { *to++ = static_cast<std::byte>(value); }
  void number(std::uint64_t value) {
    for (; value >= 0x80; value >>= 7) byte(value | 0x80);
    byte(value);
  }
  void signed_number(std::int64_t value) { number(zigzag(value)); }

  void lost(std::uint64_t event, Instant time, const std::vector<Lost>& lost) {
    byte(kLostMark);
    number(lost.size());
    for (const Lost& one : lost) {
      number(event - one.sent);
      number(one.from);
      number(one.to);
      signed_number((time - one.time).ns);
      signed_number(one.api_key * 2 + static_cast<std::int16_t>(one.direction));
      signed_number(one.correlation);
    }
  }
};

// Puts the fields of one note; its partition comes first where it has one.
struct ChunkWriter::NoteEncoder {
  ChunkWriter& writer;
  Pen& pen;
  std::size_t kind;
  CoderState::Fields* last = nullptr;
  std::size_t next = 0;

  void operator()(std::string_view, const PartitionRef& value) {
    ENSURE(last == nullptr);
    last = &writer.state_.note(kind, writer.partition(pen, value) + 1);
  }
  void operator()(std::string_view, const Uuid& value) {
    pen.number(value.high);
    pen.number(value.low);
  }
  void operator()(std::string_view, const std::uint64_t& value) { writer.hash(pen, value); }
  template <RefByHash T>
  void operator()(std::string_view, const T& value) {
    writer.hash(pen, value.value());
  }
  template <class T>
  void operator()(std::string_view, const T& value) {
    if (last == nullptr) last = &writer.state_.note(kind, 0);
    ENSURE(next < kNoteFieldsMax);
    const std::int64_t number = plain(value);
    // Modulo 2^64: notes that a fault made hold any numbers.
    pen.signed_number(static_cast<std::int64_t>(static_cast<std::uint64_t>(number) -
                                                static_cast<std::uint64_t>((*last)[next])));
    (*last)[next++] = number;
  }
};

std::byte* ChunkWriter::room(std::size_t bytes) {
  if (chunk_.bytes.size() - used_ < bytes) {
    chunk_.bytes.resize(2 * chunk_.bytes.size() + bytes + kRoomMin);
  }
  return chunk_.bytes.data() + used_;
}

std::uint64_t ChunkWriter::partition(Pen& pen, const PartitionRef& ref) {
  if (last_partition_ == ref) {
    pen.number(last_partition_number_);
    return last_partition_number_;
  }
  const std::uint64_t next = partition_numbers_.size();
  const auto [number, fresh] = partition_numbers_.get(ref);
  if (fresh) number = next;
  last_partition_ = ref;
  last_partition_number_ = number;
  pen.number(number);
  if (fresh) {
    pen.number(ref.topic.high);
    pen.number(ref.topic.low);
    pen.signed_number(ref.partition.value());
  }
  return number;
}

// 0 and the hash at its first use; then how many hashes ago that was.
void ChunkWriter::hash(Pen& pen, std::uint64_t value) {
  SeenHash& seen = seen_hashes_[value % kSeenHashes];
  if (seen.hash == value && seen.number > hashes_before_) {
    return pen.number(hashes_ + 1 - seen.number);
  }
  seen = {value, ++hashes_};
  pen.byte(0);
  for (int shift = 0; shift < 64; shift += 8) pen.byte(value >> shift & 0xff);
}

void ChunkWriter::input(Pen& pen, std::uint64_t number, std::uint32_t node,
                        const InputRecord& input) {
  if (input.kind == InputKind::kHost || input.kind == InputKind::kWake ||
      input.kind == InputKind::kShutdownRequested) {
    return;
  }
  std::int16_t api = 0;
  if (input.kind == InputKind::kReceived) {
    const auto direction = static_cast<std::int16_t>(input.direction);
    api = static_cast<std::int16_t>(input.api_key * 2 + direction);
    pen.signed_number(api);
  } else if (input.kind == InputKind::kIoDone) {
    pen.number(static_cast<std::uint64_t>(input.operation) * 8 +
               static_cast<std::uint64_t>(input.status));
  }
  CoderState::NodeLast& last = state_.last(node, static_cast<std::size_t>(input.kind), api);
  pen.signed_number(static_cast<std::int64_t>(input.number - last.number));
  last.number = input.number;
  if (input.kind == InputKind::kReceived) {
    pen.signed_number(std::int64_t{input.correlation} - last.correlation);
    last.correlation = input.correlation;
    // Every event is sent before it arrives, so 0 says that nothing is known.
    pen.number(input.sent == 0 ? 0 : number - input.sent);
    if (input.sent != 0) pen.number(input.sender);
  }
}

void ChunkWriter::note(Pen& pen, const Note& note) {
  pen.byte(note.index());
  visit_note([&](const auto& one) { one.fields(NoteEncoder{*this, pen, note.index()}); }, note);
}

void ChunkWriter::add(std::uint64_t number, Instant time, std::uint32_t node,
                      const InputRecord& input_record, const std::vector<Note>& notes,
                      const std::vector<Lost>& lost_before) {
  if (chunk_.events == 0) {
    chunk_.first = number;
    chunk_.from = chunk_.to = time;
  }
  ENSURE(number == chunk_.first + chunk_.events);
  ENSURE(time >= chunk_.to);
  ++chunk_.events;
  Pen pen{room(kHeadBytesMax + lost_before.size() * kLostBytesMax + notes.size() * kNoteBytesMax)};
  pen.number(static_cast<std::uint64_t>((time - chunk_.to).ns));
  chunk_.to = time;
  if (!lost_before.empty()) pen.lost(number, time, lost_before);
  // The kind below, the number of notes above; 15 stands for 15 and more, which follow.
  const std::size_t few = notes.size() < 15 ? notes.size() : 15;
  pen.byte(static_cast<std::size_t>(input_record.kind) | few << 4);
  if (few == 15) pen.number(notes.size() - 15);
  pen.number(node);
  input(pen, number, node, input_record);
  for (const Note& one : notes) note(pen, one);
  used_ = static_cast<std::size_t>(pen.to - chunk_.bytes.data());
  ENSURE(used_ <= chunk_.bytes.size());
}

std::uint64_t chunk_hash(const Chunk& chunk) {
  const std::uint64_t hash = hash_bytes(chunk.bytes);
  return chunk.keyframe.empty() ? hash : fold(hash, hash_bytes(chunk.keyframe));
}

Chunk ChunkWriter::take() {
  chunk_.bytes.resize(used_);
  Chunk out = std::exchange(chunk_, {});
  chunk_.bytes.resize(used_ + used_ / 8);
  used_ = 0;
  state_.clear();
  partition_numbers_.clear();
  last_partition_.reset();
  hashes_before_ = hashes_;
  return out;
}

}  // namespace logarium::trace
