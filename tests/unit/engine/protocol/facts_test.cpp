#include <catch2/catch_test_macros.hpp>
#include <vector>

#include "engine/protocol/documentation.hpp"
#include "tests/support/facts/message_facts.hpp"

namespace logarium::protocol {

TEST_CASE("fields, types, versions, tags and defaults are those of Kafka's definitions") {
  const auto facts = test::load_facts("tests/spec/kafka_fields.txt");
  REQUIRE(facts.size() > 2 * api_table().size());
  for (const test::MessageFacts& fact : facts) {
    CAPTURE(fact.name, fact.versions.min, fact.versions.max);
    const ApiEntry* entry = find_api(static_cast<ApiKey>(fact.key));
    REQUIRE(entry != nullptr);
    const ApiDoc api = document(*entry);
    const MessageDoc& ours = fact.name == api.request.name ? api.request : api.response;
    REQUIRE(ours.name == fact.name);
    CHECK(ours.versions.overlap(fact.versions) == fact.versions);
    CHECK(ours.flexible_from == fact.flexible_from);
    test::check_fields(ours.fields, fact);
  }
}

TEST_CASE("tagged fields are described in the order of their tags") {
  for (const ApiEntry& entry : api_table()) {
    const ApiDoc api = document(entry);
    for (const MessageDoc* message : {&api.request, &api.response}) {
      std::vector<const std::vector<FieldDoc>*> levels{&message->fields};
      while (!levels.empty()) {
        const auto& fields = *levels.back();
        levels.pop_back();
        int last = -1;
        for (const FieldDoc& field : fields) {
          CAPTURE(message->name, field.name);
          if (field.tag) {
            CHECK(*field.tag > last);
            last = *field.tag;
          }
          levels.push_back(&field.fields);
        }
      }
    }
  }
}

}  // namespace logarium::protocol
