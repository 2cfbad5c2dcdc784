#include "sim/explore/scenario_tree.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::explore;

namespace {

Tree parsed(const char* text) {
  scenario::json::Parsed parsed = scenario::json::parse(text);
  REQUIRE(parsed.ok);
  return std::move(parsed.value);
}

}  // namespace

TEST_CASE("faults and clients that speak of what is gone go, too") {
  Tree tree = parsed(R"json({ "name": "s", "topics": [ { "name": "orders" } ],
    "clients": [
      { "producer": { "topic": "gone" } }, { "consumer": { "assign": ["orders", "gone"] } } ],
    "faults": [
      { "at": "1s", "move leader": "gone-0" },
      { "label": "first", "at": "2s", "crash": ["broker(1)", "broker(9)"] },
      { "after": "nobody", "crash": "broker(2)" } ] })json");
  CHECK_FALSE(model_of(tree));
  const std::optional<scenario::Model> rest = model_of_rest(tree);
  REQUIRE(rest);
  REQUIRE(rest->clients.size() == 1);
  CHECK(rest->clients[0].kind == scenario::ClientKind::kConsumer);
  REQUIRE(rest->faults.size() == 1);
  CHECK(rest->faults[0].label == "first");
  CHECK(rest->faults[0].action->target == std::vector<std::string>{"broker(1)"});
  // The tree is what the model was read from.
  CHECK(scenario::write(*model_of(tree)) == scenario::write(*rest));
}

TEST_CASE("what is wrong elsewhere is not repaired") {
  Tree tree = parsed(R"({ "name": "s", "cluster": { "brokers": 0 } })");
  CHECK_FALSE(model_of_rest(tree));
}

TEST_CASE("leaves are texts and numbers under the key that names them, without configs") {
  Tree tree = parsed(R"json({ "name": "s",
    "topics": [ { "name": "orders", "config": { "min.insync.replicas": 2 } } ],
    "faults": [ { "at": "1s", "cut": { "from": "broker(1)", "to": ["broker(2)", "broker(3)"] } } ]
  })json");
  std::vector<std::string> keys;
  for (const Leaf& leaf : leaves(tree)) keys.emplace_back(leaf.key);
  CHECK(keys == std::vector<std::string>{"name", "at", "from", "to", "to"});
}
