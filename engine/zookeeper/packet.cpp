#include "engine/zookeeper/packet.hpp"

#include <memory>
#include <utility>

#include "engine/base/hash.hpp"
#include "engine/protocol/json_text.hpp"
#include "engine/zookeeper/jute.hpp"

namespace logarium::zookeeper {
namespace {

Api api_of_op(Op op) {
  if (is_create(op)) return Api::kCreate;
  if (op == Op::kGetChildren || op == Op::kGetChildren2) return Api::kGetChildren;
  if (op == Op::kSetWatches || op == Op::kSetWatches2) return Api::kSetWatches;
  constexpr std::pair<Op, Api> kOwn[] = {
      {Op::kPing, Api::kPing},       {Op::kDelete, Api::kDelete},
      {Op::kExists, Api::kExists},   {Op::kGetData, Api::kGetData},
      {Op::kSetData, Api::kSetData}, {Op::kMulti, Api::kMulti},
      {Op::kSync, Api::kSync},       {Op::kCloseSession, Api::kCloseSession}};
  for (const auto& [known, api] : kOwn) {
    if (known == op) return api;
  }
  return Api::kOther;
}

struct ApiOfContent {
  Api operator()(const ConnectRequest&) const { return Api::kConnect; }
  Api operator()(const ConnectResponse&) const { return Api::kConnect; }
  Api operator()(const Call& call) const { return api_of_op(call.request.op); }
  Api operator()(const Completion& done) const { return api_of_op(done.response.op); }
  Api operator()(const WatchEvent&) const { return Api::kWatchEvent; }
  Api operator()(const PeerMessage& message) const { return message.kind; }
};

struct ContentWriter {
  JuteWriter& out;

  void operator()(const ConnectRequest& hello) const {
    out.int32(0), out.int64(hello.last_seen), out.int32(hello.timeout_ms);
    out.int64(hello.session), out.text(hello.password);
    if (hello.has_read_only) out.flag(false);
  }
  void operator()(const ConnectResponse& hello) const {
    out.int32(0), out.int32(hello.timeout_ms), out.int64(hello.session), out.text(hello.password);
    if (hello.has_read_only) out.flag(false);
  }
  void operator()(const Call& call) const { out.int32(call.xid), out.request(call.request); }
  void operator()(const Completion& done) const {
    const Response& response = done.response;
    const bool has_body = response.ok() || !response.results.empty();
    out.int32(done.xid), out.int64(done.zxid);
    out.int32(has_body ? 0 : static_cast<std::int32_t>(response.error));
    if (has_body) out.response(response);
  }
  void operator()(const WatchEvent& event) const {
    constexpr std::int32_t kSyncConnected = 3;
    out.int32(kEventXid), out.int64(-1), out.int32(0);
    out.int32(static_cast<std::int32_t>(event.type)), out.int32(kSyncConnected);
    out.text(event.path);
  }
  void operator()(const PeerMessage& m) const {
    out.int32(kPeerMagic), out.int32(static_cast<std::int32_t>(m.kind));
    out.int32(m.sender), out.int32(m.leader), out.int32(m.epoch);
    out.int64(m.round), out.int64(m.zxid), out.int64(m.committed), out.int64(m.ticket);
    out.flag(m.flag), out.count(m.sessions.size());
    for (const SessionId session : m.sessions) out.int64(session);
    out.text(text_of(m.payload.view()));
  }
};

// Zxids and session ids are hexadecimal, as ZooKeeper's tools print them.
struct ContentJson {
  protocol::JsonText& json;

  void number(std::string_view name, std::int64_t value) const {
    json.key(name), json.number(value);
  }
  void text(std::string_view name, std::string_view value) const {
    json.key(name), json.text(value);
  }
  void flag(std::string_view name, bool value) const {
    json.key(name), json.raw(value ? "true" : "false");
  }
  void id(std::string_view name, std::int64_t value) const { text(name, hex_id(value)); }
  void texts(std::string_view name, const std::vector<std::string>& values) const {
    json.key(name), json.open('[');
    for (const std::string& value : values) json.text(value);
    json.close(']');
  }
  template <class T>
  void parts(std::string_view name, const std::vector<T>& values) const {
    json.key(name), json.open('[');
    for (const T& value : values) json.open('{'), fields(value), json.close('}');
    json.close(']');
  }

  void fields(const Request& request) const {
    const unsigned carried = shape_of(request.op).request;
    text("op", to_string(request.op));
    if ((carried & Shape::kPath) != 0) text("path", request.path);
    if ((carried & Shape::kData) != 0) text("data", request.data);
    if ((carried & Shape::kMode) != 0) number("flags", static_cast<std::int32_t>(request.mode));
    if ((carried & Shape::kVersion) != 0) number("version", request.version);
    if ((carried & Shape::kWatch) != 0) flag("watch", request.watch);
    if (request.op == Op::kMulti) parts("ops", request.ops);
    if (!request.watches) return;
    id("relativeZxid", request.watches->seen);
    texts("dataWatches", request.watches->data);
    texts("existWatches", request.watches->exist);
    texts("childWatches", request.watches->child);
  }
  void fields(const Response& response) const {
    const unsigned carried = response.ok() ? shape_of(response.op).response : 0;
    text("op", to_string(response.op)), text("error", to_string(response.error));
    if ((carried & Shape::kPath) != 0) text("path", response.path);
    if ((carried & Shape::kData) != 0) text("data", response.data);
    if ((carried & Shape::kChildren) != 0) texts("children", response.children);
    if (!response.results.empty()) parts("results", response.results);
    if ((carried & Shape::kStat) == 0) return;
    id("czxid", response.stat.czxid), id("mzxid", response.stat.mzxid);
    number("version", response.stat.version), id("ephemeralOwner", response.stat.ephemeral_owner);
  }

  void operator()(const ConnectRequest& hello) const {
    id("lastZxidSeen", hello.last_seen), number("timeOut", hello.timeout_ms);
    id("sessionId", hello.session);
  }
  void operator()(const ConnectResponse& hello) const {
    number("timeOut", hello.timeout_ms), id("sessionId", hello.session);
  }
  void operator()(const Call& call) const { number("xid", call.xid), fields(call.request); }
  void operator()(const Completion& done) const {
    number("xid", done.xid), id("zxid", done.zxid), fields(done.response);
  }
  void operator()(const WatchEvent& event) const {
    constexpr std::string_view kTypes[] = {"NodeCreated", "NodeDeleted", "NodeDataChanged",
                                           "NodeChildrenChanged"};
    const std::size_t index = static_cast<std::size_t>(event.type) - 1;
    text("type", index < std::size(kTypes) ? kTypes[index] : "unknown"), text("path", event.path);
  }
  void operator()(const PeerMessage& m) const {
    number("sender", m.sender);
    if (m.kind == Api::kVote) {
      number("leader", m.leader), number("round", m.round), flag("decided", m.flag);
    }
    if (m.epoch != 0) number("epoch", m.epoch);
    if (m.zxid != 0) id("zxid", m.zxid);
    if (m.committed != 0) id("committed", m.committed);
    std::vector<std::string> sessions;
    for (const SessionId session : m.sessions) sessions.push_back(hex_id(session));
    if (!sessions.empty()) texts("sessions", sessions);
    if (!m.payload.empty()) number("payloadBytes", static_cast<std::int64_t>(m.payload.size()));
  }
};

}  // namespace

Packet::Packet(Content content, Direction direction, Bytes bytes)
    : ZooKeeperMessage(static_cast<std::int16_t>(std::visit(ApiOfContent{}, content)), direction),
      content_(std::move(content)),
      bytes_(std::move(bytes)) {}

std::uint64_t Packet::hash(std::int16_t /*version*/) const { return hash_bytes(bytes_.view()); }

void Packet::encode(std::vector<std::byte>& out, std::int16_t /*version*/) const {
  const ByteView bytes = bytes_.view();
  out.insert(out.end(), bytes.begin(), bytes.end());
}

std::string Packet::json() const {
  protocol::JsonText out;
  out.open('{');
  std::visit(ContentJson{out}, content_);
  out.close('}');
  return out.take();
}

Frame frame_of(Packet::Content content, Message::Direction direction) {
  JuteWriter out;
  std::visit(ContentWriter{out}, content);
  return frame_of(std::move(content), direction, out.take());
}

Frame frame_of(Packet::Content content, Message::Direction direction, Bytes bytes) {
  std::int32_t xid = std::holds_alternative<WatchEvent>(content) ? kEventXid : 0;
  if (const auto* call = std::get_if<Call>(&content)) xid = call->xid;
  if (const auto* done = std::get_if<Completion>(&content)) xid = done->xid;
  return {std::make_shared<const Packet>(std::move(content), direction, std::move(bytes)), xid, 0,
          nullptr};
}

}  // namespace logarium::zookeeper
