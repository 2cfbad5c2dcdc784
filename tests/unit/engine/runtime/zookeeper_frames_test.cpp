#include <catch2/catch_test_macros.hpp>

#include "engine/protocol/framing.hpp"
#include "engine/protocol/message_tools.hpp"
#include "engine/runtime/frame_decoder.hpp"
#include "engine/zookeeper/packet.hpp"

namespace logarium::zookeeper::test {

TEST_CASE("a host decodes ZooKeeper's frames by what the connection has carried") {
  constexpr auto kRequest = Message::Direction::kRequest, kResponse = Message::Direction::kResponse;
  const auto bytes = [](const Frame& frame) {
    std::vector<std::byte> out;
    protocol::encode_response(frame, out);
    return Bytes::copy_of(ByteView(out).subspan(4));
  };
  runtime::FrameDecoder decoder;
  const ConnectionId connection(2);
  decoder.sent(connection, frame_of(ConnectRequest{}, kRequest));
  decoder.sent(connection, frame_of(Call{7, {Op::kGetData, "/a"}}, kRequest));
  const Frame data = frame_of(Completion{7, 5, {.op = Op::kGetData, .data = "x\n"}}, kResponse);
  for (const Frame& frame : {frame_of(ConnectResponse{6000, 1, "secret"}, kResponse),
                             frame_of(WatchEvent{EventType::kDeleted, "/b"}, kResponse), data}) {
    const std::string json = protocol::to_json(*frame.body, 0);
    CHECK(protocol::to_json(*decoder.decode(connection, bytes(frame)).value().body, 0) == json);
    CHECK(json.find("secret") == std::string::npos);
  }
  CHECK(!decoder.decode(connection, bytes(data)));
  CHECK(protocol::name_of(protocol::ApiKey{data.body->api_key()}) == "ZkGetData");
  CHECK(protocol::find_api_key("zkgetdata") == data.body->api_key());
}

}  // namespace logarium::zookeeper::test
