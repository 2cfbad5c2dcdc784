#include <array>
#include <catch2/catch_test_macros.hpp>
#include <map>
#include <set>
#include <string>

#include "engine/base/note_transaction.hpp"
#include "engine/log/log.hpp"
#include "engine/protocol/control.hpp"
#include "engine/protocol/json_text.hpp"
#include "tests/support/disk/log_host.hpp"

namespace logarium::log::transactions_test {
namespace {

using protocol::ControlType;
using protocol::ErrorCode;
using Values = std::map<std::string, std::string>;

Config small_segments() {
  Config config;
  config.segment_bytes = 400;
  config.tail_bytes = 200;
  config.compacted = true;
  config.delete_retention_ms = 1000;
  config.producer_id_expiration_ms = 1000;
  return config;
}

struct Writer {
  std::int64_t id = 0;
  std::int16_t epoch = 0;
  std::int32_t sequence = 0;
};

protocol::Batch record_of(const Writer& writer, const std::string& key = "k",
                          const std::string& value = "v") {
  protocol::BatchBuilder builder({.producer_id = ProducerId(writer.id),
                                  .producer_epoch = ProducerEpoch(writer.epoch),
                                  .base_sequence = Sequence(writer.sequence),
                                  .kind = protocol::BatchOptions::Kind::kTransactional});
  builder.append({.timestamp = 1, .key = view_of(key), .value = view_of(value)});
  return builder.build();
}

struct Story : test::LogHost {
  Story() : LogHost(small_segments()) { create(); }
  void write(const Writer& writer, const std::string& key = "k", const std::string& value = "v") {
    append(record_of(writer, key, value));
    settle();
  }
  void end(const Writer& writer, ControlType type, std::int32_t coordinator = 0) {
    append(protocol::end_transaction_batch(
        type, {coordinator},
        {.producer_id = ProducerId(writer.id), .producer_epoch = ProducerEpoch(writer.epoch)}, 1));
    settle();
  }
  std::int64_t stable_at(std::int64_t high_watermark) {
    step([&](StepContext& ctx) {
      log().set_high_watermark(ctx, {Offset(high_watermark), LeaderEpoch(0)});
    });
    return log().last_stable_offset().value();
  }
  void roll() {
    step([&](StepContext& ctx) { log().roll(ctx); });
    settle();
  }
  void cut(Offset end) {
    step([&](StepContext& ctx) {
      log().truncate_to(ctx, end, note::TruncateCause::kDivergingEpoch);
    });
    settle();
  }
  void begin_compaction() {
    roll();
    stable_at(INT32_MAX);
    step([&](StepContext& ctx) {
      if (const auto dirt = log().dirt(now().wall)) log().compact(ctx, *dirt, 1 << 16);
    });
  }
  void compact() { begin_compaction(), settle(); }
  std::vector<AbortedTransaction> aborted(std::int64_t from = 0, std::int64_t to = INT32_MAX) {
    return log().segments().aborted(Offset(from), Offset(to));
  }
  // The last value of each key for a read_committed consumer that fetches batch by batch.
  Values values() {
    Values last;
    for (const protocol::Batch& batch : read_all()) {
      bool hidden = batch.is_control();
      for (const auto& one : aborted(batch.base_offset.value(), batch.next_offset().value())) {
        hidden = hidden || one.producer == batch.producer_id;
      }
      protocol::RecordReader reader(batch);
      protocol::RecordView record;
      while (!hidden && reader.next(record))
        last[std::string(text_of(*record.key))] = text_of(*record.value);
    }
    return last;
  }
  std::set<std::int64_t> markers() {
    std::set<std::int64_t> offsets;
    for (const auto& batch : read_all()) {
      if (batch.is_control()) offsets.insert(batch.base_offset.value());
    }
    return offsets;
  }
};

TEST_CASE("the last stable offset waits for the oldest transaction, and for its marker's copies") {
  Story s;
  s.write({1}), s.write({2}), s.write({3});
  CHECK(s.stable_at(3) == 0);
  s.end({2}, ControlType::kCommit), s.end({1}, ControlType::kAbort);
  CHECK(s.stable_at(4) == 0);
  CHECK(s.stable_at(5) == 2);
  CHECK(s.noted<note::UnstableFrom>().back().producer == ProducerId(3));
  s.end({3}, ControlType::kCommit);
  CHECK(s.stable_at(6) == 6);
  CHECK(s.noted<note::UnstableFrom>().back().first == Offset(-1));
}

TEST_CASE(
    "aborted transactions are found by the offsets that they overlap, and filed as by Kafka") {
  Story s;
  s.write({7}), s.write({8}), s.end({8}, ControlType::kAbort), s.roll();
  s.end({7}, ControlType::kAbort), s.write({9});
  CHECK(s.aborted(0, 1) ==
        std::vector<AbortedTransaction>{{ProducerId(7), Offset(0), Offset(3), Offset(4)}});
  CHECK(s.aborted(1, 2).size() == 2);
  CHECK(s.aborted(4, 5).empty());
  CHECK(protocol::hex_text(s.disk().content("t-0/00000000000000000000.txnindex")) ==
        "0000"
        "0000000000000008"
        "0000000000000001"
        "0000000000000002"
        "0000000000000000");
}

TEST_CASE("a damaged index of aborted transactions is made anew") {
  Story s;
  s.write({7}), s.end({7}, ControlType::kAbort), s.roll();
  const auto before = s.aborted();
  s.disk().put("t-0/00000000000000000000.txnindex", {std::byte{1}});
  s.close_and_restart();
  CHECK(s.aborted() == before);
}

TEST_CASE("a transaction whose marker is cut is open again") {
  Story s;
  s.write({1}), s.end({1, 1}, ControlType::kAbort), s.roll();
  SECTION("in the same process") {}
  SECTION("after a restart") { s.close_and_restart(); }
  s.cut(Offset(1));
  CHECK(s.stable_at(1) == 0);
  s.end({1, 1}, ControlType::kCommit);
  s.close_and_restart();
  CHECK(s.aborted().empty());
}

TEST_CASE("a marker ends its own transaction only") {
  Story s;
  const auto check = [&](std::int16_t epoch, std::int32_t coordinator) {
    return s->producers().check(NewMarker{ProducerId(1), ProducerEpoch(epoch), coordinator, true},
                                {});
  };
  s.write({1, 4}), s.end({1, 5}, ControlType::kCommit, 3);
  CHECK(check(5, 3) == ErrorCode::kNone);
  CHECK(check(4, 3) == ErrorCode::kInvalidProducerEpoch);
  CHECK(check(6, 2) == ErrorCode::kTransactionCoordinatorFenced);
  s.write({1, 5});
  CHECK(check(5, 3) == ErrorCode::kInvalidProducerEpoch);
  CHECK(check(6, 3) == ErrorCode::kNone);
}

TEST_CASE("a marker makes void what the coordinator said before it") {
  Story s;
  const auto guard = [&](Joining joining) {
    return s->guard({ProducerId(1), ProducerEpoch(2), Sequence(0), joining}, {});
  };
  const auto old = guard(Joining::kByClient);
  CHECK(std::get<ErrorCode>(s->check_producer(record_of({1, 2, 1}))) ==
        ErrorCode::kOutOfOrderSequenceNumber);
  s.end({1, 2}, ControlType::kAbort);
  const auto next = guard(Joining::kWithFirstBatch);
  CHECK(s->check_transaction(record_of({1, 2}), old) == ErrorCode::kInvalidTxnState);
  s.end({1, 2}, ControlType::kAbort);  // of the transaction before
  CHECK(s->check_transaction(record_of({1, 2}), next) == ErrorCode::kNone);
  s.end({1, 3}, ControlType::kAbort);
  CHECK(s->check_transaction(record_of({1, 2}), next) == ErrorCode::kInvalidProducerEpoch);
}

TEST_CASE(
    "compaction removes aborted records, then their marker, and stops at an open transaction") {
  Story s;
  s.write({1}, "a", "kept"), s.end({1, 1}, ControlType::kCommit);
  s.write({1, 1}, "a", "aborted"), s.end({1, 2}, ControlType::kAbort);
  s.end({1, 3}, ControlType::kAbort);
  const auto again = [&] { s.end({2}, ControlType::kAbort), s.compact(); };
  again(), again(), again();
  CHECK(s.values() == Values{{"a", "kept"}});
  CHECK(s.markers().contains(3));
  s.pass(seconds(2)), again();
  CHECK(s.markers().contains(1));
  CHECK_FALSE(s.markers().contains(3));
  CHECK(s.aborted().empty());
  const Offset open = s->log_end();
  s.write({3}, "a", "open"), s.compact();
  CHECK(s->compacted_end() == open);
}

TEST_CASE("transactions keep their outcomes through compactions, cuts and crashes at any moment") {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    Story s;
    Values committed;
    for (std::int64_t round = 0; round < 25; ++round) {
      const std::array<Writer, 2> writers{{{round / 4}, {100 + round}}};
      const std::array<bool, 2> commits{random.between(0, 1) == 0, random.between(0, 1) == 0};
      for (std::size_t i = 0; i < 4; ++i) {
        const std::string key = std::to_string(random.between(0, 3));
        const std::string value = std::to_string(s->log_end().value());
        s.write(writers.at(i % 2), key, value);
        if (commits.at(i % 2)) committed[key] = value;
      }
      s.end(writers[0], ControlType::kAbort), s.cut(s->log_end() - 1);
      for (std::size_t i = 0; i < 2; ++i) {
        s.end(writers.at(i), commits.at(i) ? ControlType::kCommit : ControlType::kAbort);
      }
      const Offset end = s->log_end();
      s.pass(milliseconds(600));
      s->expire_producers(s.now().wall);
      s.begin_compaction();
      for (std::int64_t n = random.between(0, 300); n > 0; --n) s.perform_one();
      s.power_off(random);
      s.restart({.recovery_point = end, .high_watermark = end});
      REQUIRE(s->last_stable_offset() == end);
      REQUIRE(s.values() == committed);
    }
    CHECK(s.markers().size() < 50);
  }
}

}  // namespace
}  // namespace logarium::log::transactions_test
