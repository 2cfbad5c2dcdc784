// Waits and accounting of histories that are written by hand, without a cluster.

#include "sim/history/history.hpp"

#include <catch2/catch_test_macros.hpp>
#include <vector>

#include "sim/history/accounting.hpp"

using namespace logarium;
using namespace logarium::history;

namespace {

constexpr PartitionRef kOrders{Uuid{1, 2}, PartitionIndex(0)};

Instant at_s(std::int64_t time) { return Instant{seconds(time).ns}; }

Range offsets(std::int64_t from, std::int64_t next, std::int32_t epoch = 0) {
  return {LeaderEpoch(epoch), Offset(from), Offset(next)};
}

// One writer, one reader and a log of single records that are known by their numbers.
struct Story {
  History history;
  Log log;

  Story() {
    history.subscribed(history.add_reader({"g", "g", true}), {"orders"}, at_s(0));
    history.created(kOrders, "orders", at_s(0));
    REQUIRE(history.add_writer(0, "orders") == 0);
  }
  void ack(std::uint64_t record, std::int64_t offset) {
    history.ended(kOrders, {.identity = record, .order = record, .base = Offset(offset)});
  }
  Accounts with_log(const std::vector<std::uint64_t>& records) {
    for (const std::uint64_t record : records) {
      const std::int64_t offset = std::ssize(log.stored);
      log.stored.push_back({offsets(offset, offset + 1), record});
    }
    Accounts accounts = account(history, [this](PartitionRef) { return log; });
    for (const ReaderAccount& one : accounts.readers) CHECK(one.fates() == one.acked + one.unacked);
    return accounts;
  }
};

}  // namespace

TEST_CASE("a wait goes on through failures until the next success") {
  Waiter waiter;
  waiter.succeeded(at_s(1), at_s(1));
  for (std::int64_t time = 2; time < 9; ++time) waiter.failed(at_s(time), at_s(time + 1));
  waiter.succeeded(at_s(9), at_s(10));
  const std::vector<Period> periods = waiter.periods(at_s(20));
  REQUIRE(periods.size() == 1);
  CHECK(periods[0].from == at_s(2));
  CHECK(periods[0].to == at_s(10));
  CHECK_FALSE(periods[0].open);
}

TEST_CASE("time without work after a failure is no wait") {
  Waiter waiter;
  waiter.failed(at_s(1), at_s(4));
  waiter.succeeded(at_s(30), at_s(30));
  REQUIRE(waiter.periods(at_s(40)).size() == 1);
  CHECK(waiter.periods(at_s(40))[0].length() == seconds(3));
}

TEST_CASE("a producer that waits while another is acknowledged causes no outage") {
  History history;
  for (std::int64_t time = 1; time <= 10; ++time)
    history.acknowledged(0, kOrders, at_s(time), at_s(time));
  history.acknowledged(1, kOrders, at_s(2), at_s(10));
  const Partition& partition = history.partitions().at(kOrders);
  CHECK(partition.waiters.at(1).periods(at_s(10)).size() == 1);
  CHECK(without_any_ack(partition, partition.waiters.at(1), at_s(10)).outages.empty());
}

TEST_CASE("a backlog knows how long its oldest record has waited, within a thousandth") {
  Backlog backlog;
  const auto at_ms = [](std::int64_t ms) { return Instant{0} + milliseconds(ms); };
  for (std::int64_t i = 0; i < 100'000; ++i) backlog.grow(Offset(i + 1), at_ms(i));
  for (const std::int64_t next : {0, 1, 7'777, 50'000, 99'999}) {
    backlog.keep(Offset(next), Offset(100'000));
    const std::int64_t error = backlog.oldest(at_ms(100'000)).whole_ms() - (100'000 - next);
    CHECK((error >= 0 && error <= 100));
  }
  backlog.keep(Offset(100'000), Offset(100'000));
  CHECK(backlog.oldest(at_ms(100'000)) == Duration{});
}

TEST_CASE("records that replace truncated ones wait from their own commit") {
  Backlog backlog;
  backlog.grow(Offset(10), at_s(1));
  backlog.keep(Offset(0), Offset(5));
  backlog.grow(Offset(8), at_s(20));
  backlog.keep(Offset(5), Offset(8));
  CHECK(backlog.oldest(at_s(21)) == seconds(1));
}

TEST_CASE("a record that replaced another at its offset is no repeat") {
  Deliveries deliveries;
  deliveries.add(offsets(0, 10), {}, Deliveries::Identity::kSure);
  deliveries.add(offsets(5, 10, 1), {}, Deliveries::Identity::kSure);
  CHECK(deliveries.repeats().without_change == 0);
  deliveries.add(offsets(7, 12, 1), {}, Deliveries::Identity::kSure);
  CHECK(deliveries.repeats().without_change == 3);
  deliveries.add(offsets(0, 2), {.id = 1, .changes = 1}, Deliveries::Identity::kSureAfterChange);
  CHECK(deliveries.repeats().after_change == 2);
  deliveries.add(offsets(0, 1), {.id = 2, .changes = 1}, Deliveries::Identity::kSureAfterChange);
  CHECK(deliveries.repeats().doubtful == 1);
}

TEST_CASE("the read-back finds what is lost, stored twice and reordered") {
  Story story;
  story.ack(1, 0);
  story.ack(2, 3);
  story.ack(3, 1);
  story.ack(4, 2);
  const WriterAccount writer = story.with_log({1, 3, 1, 2}).writers.at(0);
  CHECK(writer.lost == 1);
  CHECK(writer.stored_twice == 1);
  CHECK(writer.reordered == 1);
}

TEST_CASE("each record that a reader was not given has one reason") {
  Story story;
  for (std::uint64_t record = 1; record <= 8; ++record)
    story.ack(record, static_cast<std::int64_t>(record) - 1);
  story.history.positioned(0, kOrders, Offset(2), Skip::kNoCommittedOffset, at_s(1));
  story.history.delivered({}, kOrders, offsets(2, 4), at_s(2));
  story.history.committed(0, kOrders, Offset(5));
  const ReaderAccount reader = story.with_log({1, 2, 3, 4, 5, 6, 7, 8}).readers.at(0);
  CHECK(reader.skipped_by[static_cast<std::size_t>(Skip::kNoCommittedOffset)] == 2);
  CHECK(reader.delivered == 2);
  CHECK(reader.skipped_by[static_cast<std::size_t>(Skip::kCommittedEarly)] == 1);
  CHECK(reader.pending == 3);
}

TEST_CASE("Only partitions with a waiting reader or unreplicated records are listed") {
  Story story;
  History& history = story.history;
  const std::vector<PartitionRef> orders{kOrders};
  CHECK(history.waiting_partitions().empty());
  history.committed_up_to(kOrders, Offset(1), at_s(1));
  history.committed_up_to(kOrders, Offset(2), at_s(2));
  CHECK(history.waiting_partitions() == orders);
  history.delivered({}, kOrders, offsets(0, 2), at_s(3));
  CHECK(history.waiting_partitions().empty());
  history.leader_has(kOrders, Offset(3), at_s(4));
  history.written_to_leader(kOrders, Offset(3), at_s(4));
  CHECK(history.waiting_partitions() == orders);
  history.leader_has(kOrders, Offset(2), at_s(5));
  CHECK(history.waiting_partitions().empty());
}
