#include "sim/playback/feed.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/varint.hpp"

namespace logarium::trace {
namespace {

enum class FrameKind : std::uint8_t {
  kHead,
  kNode,
  kTopic,
  kGroup,
  kEvents,
  kTrouble,
  kTime,
  kWhole,
  kTransactionalId
};

constexpr std::size_t kFrameHead = 5;
constexpr std::size_t kFrameMax = std::size_t{256} * 1024 * 1024;

void put_text(std::vector<std::byte>& out, std::string_view text) {
  put_varint(out, text.size());
  const ByteView bytes = view_of(text);
  out.insert(out.end(), bytes.begin(), bytes.end());
}

// The fields of a frame, in order. After a failure all that follows is empty.
class FrameFields {
 public:
  explicit FrameFields(ByteView in) : in_(in) {}
  std::uint64_t number() {
    std::uint64_t value = 0;
    if (good_ && get_varint(in_, at_, value, kVarlongBytesMax)) return value;
    good_ = false;
    return 0;
  }
  std::int64_t signed_number() { return unzigzag(number()); }
  std::string text() {
    const std::uint64_t size = number();
    if (size > in_.size() - std::min(at_, in_.size())) good_ = false;
    if (!good_) return {};
    const ByteView part = in_.subspan(at_, static_cast<std::size_t>(size));
    at_ += part.size();
    return std::string(text_of(part));
  }
  [[nodiscard]] ByteView rest() const { return good_ ? in_.subspan(at_) : ByteView(); }
  [[nodiscard]] bool good() const { return good_; }

 private:
  ByteView in_;
  std::size_t at_ = 0;
  bool good_ = true;
};

Error damaged() { return Error{"the data that the viewer received from logarium is damaged"}; }

}  // namespace

// ---- writing ------------------------------------------------------------------------------------

FeedWriter::FeedWriter() {
  const ByteView magic = view_of(kFeedMagic);
  out_.assign(magic.begin(), magic.end());
}

void FeedWriter::frame(std::uint8_t kind, const std::vector<std::byte>& payload) {
  ENSURE(payload.size() <= kFrameMax);
  for (int shift = 0; shift < 32; shift += 8) {
    out_.push_back(static_cast<std::byte>(payload.size() >> shift & 0xff));
  }
  out_.push_back(static_cast<std::byte>(kind));
  out_.insert(out_.end(), payload.begin(), payload.end());
}

void FeedWriter::head(const FeedHead& head) {
  std::vector<std::byte> payload;
  put_text(payload, head.name);
  put_varint(payload, head.from_answers ? 1 : 0);
  frame(static_cast<std::uint8_t>(FrameKind::kHead), payload);
}

std::uint32_t FeedWriter::node(const NodeInfo& node) {
  std::vector<std::byte> payload;
  put_text(payload, node.name);
  put_text(payload, node.kind);
  put_varint(payload, zigzag(std::int64_t{node.id.value()}));
  frame(static_cast<std::uint8_t>(FrameKind::kNode), payload);
  return nodes_++;
}

void FeedWriter::topic(const Uuid& id, std::string_view name) {
  std::vector<std::byte> payload;
  put_varint(payload, id.high);
  put_varint(payload, id.low);
  put_text(payload, name);
  frame(static_cast<std::uint8_t>(FrameKind::kTopic), payload);
}

void FeedWriter::group(std::string_view name) {
  std::vector<std::byte> payload;
  put_text(payload, name);
  frame(static_cast<std::uint8_t>(FrameKind::kGroup), payload);
}

void FeedWriter::transactional_id(std::string_view name) {
  std::vector<std::byte> payload;
  put_text(payload, name);
  frame(static_cast<std::uint8_t>(FrameKind::kTransactionalId), payload);
}

void FeedWriter::event(Instant time, std::uint32_t node, const std::vector<Note>& notes,
                       const InputRecord& input) {
  ENSURE(node < nodes_);
  events_.add(next_event_++, time, node, input, notes);
  if (events_.full()) end_chunk();
}

void FeedWriter::end_chunk() {
  if (events_.empty()) return;
  const Chunk chunk = events_.take();
  std::vector<std::byte> payload;
  put_varint(payload, chunk.events);
  put_varint(payload, zigzag(chunk.from.ns));
  put_varint(payload, zigzag(chunk.to.ns));
  payload.insert(payload.end(), chunk.bytes.begin(), chunk.bytes.end());
  frame(static_cast<std::uint8_t>(FrameKind::kEvents), payload);
}

void FeedWriter::trouble(std::string_view text) {
  end_chunk();
  std::vector<std::byte> payload;
  put_text(payload, text);
  frame(static_cast<std::uint8_t>(FrameKind::kTrouble), payload);
}

void FeedWriter::time(Instant time) {
  end_chunk();
  std::vector<std::byte> payload;
  put_varint(payload, zigzag(time.ns));
  frame(static_cast<std::uint8_t>(FrameKind::kTime), payload);
}

void FeedWriter::whole() {
  end_chunk();
  frame(static_cast<std::uint8_t>(FrameKind::kWhole), {});
}

std::vector<std::byte> FeedWriter::take() {
  end_chunk();
  return std::exchange(out_, {});
}

// ---- reading ------------------------------------------------------------------------------------

void FeedReader::add(ByteView bytes) {
  in_.erase(in_.begin(), in_.begin() + static_cast<std::ptrdiff_t>(at_));
  at_ = 0;
  in_.insert(in_.end(), bytes.begin(), bytes.end());
}

Result<std::optional<FeedItem>> FeedReader::next() {
  const ByteView rest = ByteView(in_).subspan(at_);
  if (!begun_) {
    if (rest.size() < kFeedMagic.size()) return std::optional<FeedItem>();
    if (text_of(rest.first(kFeedMagic.size())) != kFeedMagic) {
      return Error{"logarium and logarium-viewer have different versions"};
    }
    begun_ = true;
    at_ += kFeedMagic.size();
    return next();
  }
  if (rest.size() < kFrameHead) return std::optional<FeedItem>();
  std::size_t length = 0;
  for (std::size_t i = 0; i < 4; ++i) length |= std::to_integer<std::size_t>(rest[i]) << 8 * i;
  if (length > kFrameMax) return damaged();
  if (rest.size() - kFrameHead < length) return std::optional<FeedItem>();
  Result<FeedItem> item =
      read(std::to_integer<std::uint8_t>(rest[4]), rest.subspan(kFrameHead, length));
  if (!item) return item.error();
  at_ += kFrameHead + length;
  return std::optional(std::move(item).value());
}

Result<FeedItem> FeedReader::read(std::uint8_t kind, ByteView payload) {
  FrameFields fields(payload);
  std::optional<FeedItem> out;
  switch (static_cast<FrameKind>(kind)) {
    case FrameKind::kHead: {
      FeedHead head{fields.text()};
      head.from_answers = fields.number() != 0;
      out = std::move(head);
      break;
    }
    case FrameKind::kNode: {
      NodeInfo node{fields.text(), fields.text(), {}};
      node.id = NodeId(static_cast<std::int32_t>(fields.signed_number()));
      ++nodes_;
      out = std::move(node);
      break;
    }
    case FrameKind::kTopic: {
      FeedTopic topic;
      topic.id.high = fields.number();
      topic.id.low = fields.number();
      topic.name = fields.text();
      out = std::move(topic);
      break;
    }
    case FrameKind::kGroup:
      out = FeedGroup{fields.text()};
      break;
    case FrameKind::kTransactionalId:
      out = FeedTransactionalId{fields.text()};
      break;
    case FrameKind::kEvents:
      return read_events(payload);
    case FrameKind::kTrouble:
      out = FeedTrouble{fields.text()};
      break;
    case FrameKind::kTime:
      out = FeedTime{Instant{fields.signed_number()}};
      break;
    case FrameKind::kWhole:
      out = FeedWhole{};
      break;
  }
  if (!out || !fields.good()) return damaged();
  return std::move(*out);
}

Result<FeedItem> FeedReader::read_events(ByteView payload) {
  FrameFields fields(payload);
  Chunk chunk;
  chunk.first = events_ + 1;
  chunk.events = fields.number();
  chunk.from = Instant{fields.signed_number()};
  chunk.to = Instant{fields.signed_number()};
  const ByteView rest = fields.rest();
  chunk.bytes.assign(rest.begin(), rest.end());
  if (!fields.good() || chunk.events == 0) return damaged();
  Result<std::vector<Event>> events = read_chunk(chunk);
  if (!events) return events.error();
  for (const Event& event : events.value()) {
    if (event.node >= nodes_) return damaged();
  }
  events_ += events.value().size();
  return FeedItem(std::move(events).value());
}

}  // namespace logarium::trace
