// InitProducerId without a transactional id, and the blocks of ids behind it.

#include <catch2/catch_test_macros.hpp>

#include "engine/protocol/messages/init_producer_id.hpp"
#include "tests/unit/engine/server/servers.hpp"

namespace logarium::test {
namespace {

using protocol::ErrorCode;

protocol::InitProducerIdResponse init_idempotent(Servers::Client& client) {
  const auto response = client.call<protocol::InitProducerIdResponse>(
      std::make_shared<protocol::InitProducerIdRequest>(), 4);
  REQUIRE(response != nullptr);
  return *response;
}

TEST_CASE("a broker without producer ids refuses at once, and keeps asking for a block") {
  Servers servers({2});
  servers.ready();
  servers.inject(protocol::ApiKey::kAllocateProducerIds, ErrorCode::kNotController);
  Servers::Client& client = servers.connect(2);
  const auto refused = init_idempotent(client);
  CHECK(refused.error_code == ErrorCode::kCoordinatorLoadInProgress);
  CHECK(refused.producer_id == -1);
  CHECK(refused.producer_epoch == -1);
  servers.run_for(seconds(1));
  CHECK(init_idempotent(client).error_code == ErrorCode::kCoordinatorLoadInProgress);
  servers.inject(protocol::ApiKey::kAllocateProducerIds, ErrorCode::kNone);
  servers.run_for(seconds(1));
  CHECK(init_idempotent(client).producer_id == 0);
}

TEST_CASE("the next block of producer ids is there before the current one ends") {
  Servers servers({});
  servers.ready();
  Servers::Client& client = servers.connect();
  REQUIRE(init_idempotent(client).error_code == ErrorCode::kCoordinatorLoadInProgress);
  servers.run_for(milliseconds(100));
  for (std::int64_t id = 0; id < 2'100; ++id) REQUIRE(init_idempotent(client).producer_id == id);
  CHECK(servers.node(1).committed_image()->next_producer_id() == ProducerId(3'000));
}

TEST_CASE("with quick restarts, a broker has producer ids when it begins to serve") {
  Servers servers({3, {{"logarium.quick.restart.enable", "true"}}});
  servers.ready();
  for (int n = 1; n <= 3; ++n) {
    CHECK(init_idempotent(servers.connect(n)).error_code == ErrorCode::kNone);
  }
}

}  // namespace
}  // namespace logarium::test
