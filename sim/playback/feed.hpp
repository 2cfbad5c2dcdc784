#pragma once
// Feed: a run that goes on, as a stream of bytes from the program that sees it to the viewer, which
// is a process of its own. What is not known at the beginning follows when it is: nodes, names of
// topics, groups and transactional ids. Both ends are of the same version.
//
// The stream begins with kFeedMagic. Then come frames: 4 bytes length (the least significant
// first), 1 byte kind, and so many bytes.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/trace/chunk.hpp"
#include "sim/trace/view.hpp"

namespace logarium::trace {

// The last character is the format's version.
inline constexpr std::string_view kFeedMagic = "lgrmfee1";

// What a feed says, one thing after the other.
struct FeedHead {
  std::string name;           // of the run
  bool from_answers = false;  // as in RunInfo
};
struct FeedTopic {
  Uuid id;
  std::string name;
};
struct FeedGroup {
  std::string name;
};
struct FeedTransactionalId {
  std::string name;
};
// What the source can see of the run now; empty: all is well.
struct FeedTrouble {
  std::string text;
};
// Time has gone on to there.
struct FeedTime {
  Instant time;
};
// All that there was to know at the beginning has been said.
struct FeedWhole {};
using FeedItem = std::variant<FeedHead, NodeInfo, FeedTopic, FeedGroup, std::vector<Event>,
                              FeedTrouble, FeedTime, FeedWhole, FeedTransactionalId>;

class FeedWriter {
 public:
  FeedWriter();

  void head(const FeedHead& head);
  // Its number, which events name it by.
  std::uint32_t node(const NodeInfo& node);
  void topic(const Uuid& id, std::string_view name);
  void group(std::string_view name);
  void transactional_id(std::string_view name);
  // The next event. REQUIRES: the node was named; times never fall.
  void event(Instant time, std::uint32_t node, const std::vector<Note>& notes,
             const InputRecord& input = {});
  void trouble(std::string_view text);
  void time(Instant time);
  void whole();

  // All that was said since the last call.
  [[nodiscard]] std::vector<std::byte> take();

 private:
  void frame(std::uint8_t kind, const std::vector<std::byte>& payload);
  void end_chunk();

  std::vector<std::byte> out_;
  ChunkWriter events_;
  std::uint64_t next_event_ = 1;
  std::uint32_t nodes_ = 0;
};

class FeedReader {
 public:
  // The bytes that came next, in pieces of any size.
  void add(ByteView bytes);
  // The next thing that is there as a whole; nothing: more bytes are needed. Fails on what no
  // FeedWriter of this version wrote, and then for good.
  [[nodiscard]] Result<std::optional<FeedItem>> next();

 private:
  [[nodiscard]] Result<FeedItem> read(std::uint8_t kind, ByteView payload);
  [[nodiscard]] Result<FeedItem> read_events(ByteView payload);

  std::vector<std::byte> in_;
  std::size_t at_ = 0;  // of in_, what is read
  bool begun_ = false;
  std::uint64_t events_ = 0;
  std::uint32_t nodes_ = 0;
};

}  // namespace logarium::trace
