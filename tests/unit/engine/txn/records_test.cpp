// The records of the state topic, against bytes that the classes of Kafka 4.1.1 wrote.

#include "engine/txn/records.hpp"

#include <catch2/catch_test_macros.hpp>

namespace logarium::txn {
namespace {

Bytes bytes_of_hex(const std::string& hex) {
  std::string text;
  for (std::size_t at = 0; at < hex.size(); at += 2) {
    text.push_back(static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16)));
  }
  return Bytes::copy_of(text);
}

void check_value(const Transaction& transaction, std::int16_t version, const std::string& hex) {
  CHECK(encode_value(transaction, version) == bytes_of_hex(hex));
  CHECK(decode_value(bytes_of_hex(hex)).value() == transaction);
  for (std::size_t size = 0; size < hex.size(); size += 2) {
    CHECK(!decode_value(bytes_of_hex(hex.substr(0, size))));
  }
}

TEST_CASE("keys and values have Kafka's bytes, and cut values are refused") {
  CHECK(encode_key("teller") == bytes_of_hex("0000000674656c6c6572"));
  Transaction transaction{
      .producer = {ProducerId(7), ProducerEpoch(3)}, .timeout_ms = 60'000, .updated_ms = 2000};
  check_value(transaction, 1,
              "0001000000000000000700030000ea60000000000000000007d0ffffffffffffffff00");
  transaction.state = State::kPrepareCommit;
  transaction.started_ms = 1000;
  transaction.partitions = {{"t", PartitionIndex(0)}, {"t", PartitionIndex(2)}};
  check_value(transaction, 0,
              "0000000000000000000700030000ea600200000001000174000000020000000000000002000000000000"
              "07d000000000000003e8");
  transaction.previous = {ProducerId(6), kLastEpoch};
  transaction.next_id = ProducerId(8);
  transaction.client_version = 2;
  check_value(transaction, 1,
              "0001000000000000000700030000ea60020202740300000000000000020000000000000007d000000000"
              "000003e803000800000000000000060108000000000000000802020002");
}

TEST_CASE("a type, version or state that is not known is refused") {
  CHECK(!decode_key(bytes_of_hex("0001000161")));
  CHECK(!decode_value(bytes_of_hex("0002" + std::string(100, '0'))));
  CHECK(!decode_value(encode_value({.state = static_cast<State>(9)}, 1)));
}

}  // namespace
}  // namespace logarium::txn
