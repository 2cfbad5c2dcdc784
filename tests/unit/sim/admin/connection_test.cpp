#include "sim/admin/connection.hpp"

#include <catch2/catch_test_macros.hpp>
#include <string>

namespace logarium::admin {
namespace {

TEST_CASE("bootstrap servers are hosts with ports") {
  const auto some = parse_bootstrap("localhost:9092,PLAINTEXT://10.0.0.1:1,[::1]:65535");
  REQUIRE(some);
  CHECK(some.value() ==
        std::vector<Endpoint>{{"localhost", 9092}, {"10.0.0.1", 1}, {"::1", 65535}});
  for (const char* wrong : {"", "localhost", ":9092", "a:", "a:0", "a:65536", "a:x", "a:1,",
                            "a:1,,b:2", "::1:9092", "[]:1", "a:1 ", "SSL://a:1"}) {
    const auto refused = parse_bootstrap(wrong);
    INFO(wrong);
    REQUIRE(!refused);
    CHECK(refused.error().message.find("HOST:PORT") != std::string::npos);
  }
}

}  // namespace
}  // namespace logarium::admin
