#include <catch2/catch_test_macros.hpp>
#include <map>
#include <string>

#include "engine/base/note_replica.hpp"
#include "engine/config/rules.hpp"
#include "engine/log/io.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"
#include "tests/support/disk/log_host.hpp"

using namespace logarium;
using protocol::Batch;
using test::LogHost;

namespace {

constexpr std::int64_t kWrittenMs = 1'700'000'000'000;
constexpr std::int64_t kBuffer = 1024 * 1024;

log::Config compacted() {
  log::Config c;
  c.segment_bytes = 400;
  c.compacted = true;
  c.delete_by_retention = false;
  c.delete_retention_ms = 1000;
  c.min_dirty_millionths = 0;
  return c;
}

struct Keyed {
  std::string key;
  std::optional<std::string> value;  // none: a tombstone
};

Batch batch_of(const std::vector<Keyed>& records, const protocol::BatchOptions& options = {}) {
  protocol::BatchBuilder builder(options);
  for (const Keyed& one : records) {
    protocol::NewRecord record;
    record.timestamp = kWrittenMs;
    record.key = view_of(one.key);
    if (one.value) record.value = view_of(*one.value);
    builder.append(record);
  }
  return builder.build();
}

void put(LogHost& host, const std::vector<Keyed>& records,
         const protocol::BatchOptions& options = {}) {
  host.append(batch_of(records, options));
  host.settle();
}

// Commits everything and begins to compact; false when there is nothing to compact.
bool begin(LogHost& host, std::int64_t buffer = kBuffer) {
  return host.step([&](StepContext& ctx) {
    host->set_high_watermark(ctx, {host->log_end(), LeaderEpoch(0)});
    const auto dirt = host->dirt(host.now().wall);
    if (dirt) host->compact(ctx, *dirt, buffer);
    return dirt.has_value();
  });
}
bool compact(LogHost& host, std::int64_t buffer = kBuffer) {
  const bool begun = begin(host, buffer);
  host.settle();
  return begun;
}

using Records = std::map<std::int64_t, std::string>;

// "key=value" by offset.
Records records_of(LogHost& host) {
  Records all;
  for (const Batch& batch : host.read_all()) {
    protocol::RecordReader reader(batch);
    protocol::RecordView record;
    while (reader.next(record)) {
      std::string text(text_of(*record.key));
      text += record.value ? "=" + std::string(text_of(*record.value)) : " deleted";
      all[record.offset.value()] = text;
    }
    CHECK_FALSE(reader.error());
    CHECK(batch.crc_matches());
  }
  return all;
}

// The newest value of each key.
std::map<std::string, std::string> values_of(LogHost& host) {
  std::map<std::string, std::string> values;
  for (const auto& [offset, text] : records_of(host)) {
    const std::size_t at = text.find('=');
    if (at == std::string::npos) {
      values.erase(text.substr(0, text.find(' ')));
    } else {
      values[text.substr(0, at)] = text.substr(at + 1);
    }
  }
  return values;
}

}  // namespace

TEST_CASE("of each key the newest record stays, at its offset") {
  LogHost host(compacted());
  host.create();
  for (int i = 0; i < 20; ++i) {
    const std::string value = std::to_string(i) + std::string(40, '.');
    put(host, {{"a", value}, {"b" + std::to_string(i % 4), value}});
  }
  const auto before = values_of(host);
  const Offset end = host->log_end();
  REQUIRE(host->segments().size() > 3);
  const Offset active = host->segments().active().base;
  REQUIRE(compact(host));
  CHECK(values_of(host) == before);
  CHECK(host->log_end() == end);
  CHECK(host->compacted_end() == active);
  // Nothing but the newest is left below the active segment: five keys at most.
  std::size_t left = 0;
  for (const auto& [offset, text] : records_of(host)) left += offset < active.value() ? 1U : 0U;
  CHECK(left <= 5);
  CHECK(host.count<log::Compacted>() == 1);
  CHECK_FALSE(host->dirt(host.now().wall));
  host.close_and_restart();
  CHECK(values_of(host) == before);
  CHECK(host->log_end() == end);
}

TEST_CASE("a tombstone stays until its time has passed since the first compaction") {
  for (const bool rule_on : {true, false}) {
    Rules rules;
    if (!rule_on) rules.switch_off(Rule::kTombstonesAgeFromCleaning);
    LogHost host(compacted(), rules);
    host.create();
    const std::string filler(300, '.');
    put(host, {{"a", "1"}, {"a", std::nullopt}});
    put(host, {{"b", filler}});
    host.pass(milliseconds(5000));  // older than delete.retention.ms, and not compacted yet
    put(host, {{"c", filler}});
    REQUIRE(compact(host));
    CHECK((records_of(host).count(1) == 1) == rule_on);
    host.pass(milliseconds(900));
    put(host, {{"d", filler}});
    REQUIRE(compact(host));
    CHECK((records_of(host).count(1) == 1) == rule_on);
    host.pass(milliseconds(200));
    put(host, {{"e", filler}});
    REQUIRE(compact(host));
    CHECK(records_of(host).count(1) == 0);
  }
}

TEST_CASE("compaction leaves the last batch of each producer") {
  for (const bool rule_on : {true, false}) {
    Rules rules;
    if (!rule_on) rules.switch_off(Rule::kKeepLastBatchOfProducer);
    LogHost host(compacted(), rules);
    host.create();
    const protocol::BatchOptions first{.producer_id = ProducerId(9),
                                       .producer_epoch = ProducerEpoch(0),
                                       .base_sequence = Sequence(0)};
    protocol::BatchOptions second = first;
    second.base_sequence = Sequence(1);
    put(host, {{"a", "1"}}, first);
    put(host, {{"a", "2"}}, second);
    put(host, {{"a", "3"}});  // the last batch of a segment stays in any case
    for (int i = 0; i < 4; ++i) put(host, {{"a", std::string(300, '.')}});
    REQUIRE(compact(host));
    CHECK(records_of(host).size() <= 2);
    // A new process that finds no snapshots learns of producers from the log.
    for (const std::string& path : host.disk().paths()) {
      if (!path.ends_with(".snapshot")) continue;
      FileOp remove;
      remove.kind = FileOpKind::kRemove;
      remove.path = path;
      host.disk().perform(remove);
    }
    host.restart({.recovery_point = host->log_end()});
    const bool known = host->producers().producers().contains(ProducerId(9));
    CHECK(known == rule_on);
  }
}

TEST_CASE("a crash at any moment of a compaction loses nothing") {
  for (int stop = 0;; ++stop) {
    LogHost host(compacted());
    host.create();
    for (int i = 0; i < 16; ++i) {
      put(host, {{"k" + std::to_string(i % 3), std::to_string(i) + std::string(60, '.')}});
    }
    host.step([&](StepContext& ctx) { host->sync(ctx); });
    host.settle();
    const auto before = values_of(host);
    const Offset end = host->log_end();
    REQUIRE(begin(host));
    int done = 0;
    while (done < stop && host.perform_one()) ++done;
    const bool finished = done < stop;
    if (stop % 2 == 0) {
      Random random(static_cast<std::uint64_t>(stop));
      host.power_off(random);
    } else {
      host.die_unanswered();
    }
    host.restart({.recovery_point = end, .high_watermark = end});
    REQUIRE(host->ready());
    CHECK(host->log_end() == end);
    CHECK(values_of(host) == before);
    // What it left behind does not stand in the way of the next one.
    put(host, {{"k0", std::string(390, '.')}});
    put(host, {{"k1", std::string(390, '.')}});
    const auto now = values_of(host);
    compact(host);
    CHECK(values_of(host) == now);
    if (finished) break;
  }
}

TEST_CASE("a crash at any moment of a compaction keeps the greatest timestamps") {
  for (int stop = 0, done = 0; done + 1 >= stop; ++stop) {
    LogHost host(compacted());
    host.create();
    for (int i = 0; i < 12; ++i) put(host, {{std::to_string(i / 2), std::string(60, '.')}});
    host.step([&](StepContext& ctx) { host->sync(ctx); });
    host.settle();
    const Offset end = host->log_end();
    REQUIRE(begin(host));
    for (done = 0; done < stop && host.perform_one();) ++done;
    host.restart({.recovery_point = end, .high_watermark = end});
    for (std::size_t i = 0; i < host->segments().size(); ++i)
      CHECK(host->segments()[i].max_timestamp_ms == kWrittenMs);
  }
}

TEST_CASE("recovery rebuilds an empty time index below the recovery point") {
  LogHost host(compacted());
  host.create();
  for (int i = 0; i < 12; ++i) put(host, {{"k", std::string(60, '.')}});
  host.step([&](StepContext& ctx) {
    log::write_whole(ctx, log::cookie_of(0, log::What::kStep),
                     log::file_path("t-0", Offset(0), log::kTimeIndexSuffix), {});
  });
  host.settle();
  host.close_and_restart();
  REQUIRE_FALSE(host->segments()[0].times.empty());
  CHECK(host->segments()[0].times.back().timestamp_ms == kWrittenMs);
}

TEST_CASE("many keys take several passes") {
  LogHost host(compacted());
  host.create();
  constexpr int kKeys = 200;
  for (int round = 0; round < 2; ++round) {
    for (int i = 0; i < kKeys; ++i) put(host, {{"k" + std::to_string(i), std::to_string(round)}});
  }
  const auto before = values_of(host);
  int passes = 0;
  while (compact(host, 64 * 24)) ++passes;  // room for 56 keys
  CHECK(passes >= 2 * kKeys / 64);
  CHECK(values_of(host) == before);
}

TEST_CASE("a follower takes the gaps of a compacted log, and cuts back to a batch") {
  LogHost leader(compacted());
  leader.create();
  for (int i = 0; i < 12; ++i) put(leader, {{"a", std::to_string(i) + std::string(90, '.')}});
  REQUIRE(compact(leader));
  LogHost follower(compacted());
  follower.create();
  std::vector<Offset> ends;
  for (const Batch& batch : leader.read_all()) {
    REQUIRE(follower.step(
        [&](StepContext& ctx) { return follower->append_as_follower(ctx, batch).has_value(); }));
    follower.settle();
    ends.push_back(follower->log_end());
  }
  CHECK(records_of(follower) == records_of(leader));
  CHECK(follower->log_end() == leader->log_end());
  follower.restart({.recovery_point = Offset(0)});
  CHECK(records_of(follower) == records_of(leader));
  REQUIRE(ends.size() > 1);
  REQUIRE(ends.back() > ends[ends.size() - 2]);
  follower.step([&](StepContext& ctx) {
    follower->truncate_to(ctx, ends.back() - 1, note::TruncateCause::kDivergingEpoch);
  });
  follower.settle();
  CHECK(follower->log_end() == ends[ends.size() - 2]);
}

TEST_CASE("a consumer is not given batches without records where others follow") {
  LogHost host(compacted());
  host.create();
  for (int i = 0; i < 12; ++i) put(host, {{"a", std::to_string(i) + std::string(300, '.')}});
  REQUIRE(compact(host));
  log::ReadRequest request{Offset(0), host->log_end(), 1000, log::ReadRequest::Minimum::kOneBatch};
  CHECK(host.read(request)->front().record_count == 0);
  request.passes_over_empty = true;
  const auto read = host.read(request);
  REQUIRE(read);
  CHECK(read->front().record_count == 1);
  // Alone it is given, so that who reads comes to the end.
  request.limit = host->segments()[1].base;
  CHECK(host.read(request)->front().record_count == 0);
}

TEST_CASE("what holds damage is not compacted, and says so") {
  LogHost host(compacted());
  host.create();
  put(host, {{"a", "1"}});
  put(host, {{"a", std::string(390, '.')}});
  put(host, {{"a", "3"}});
  host.disk().flip("t-0/00000000000000000000.log", 66, std::byte{1});
  REQUIRE(compact(host));
  CHECK_FALSE(host->has_dirt());
  const auto refused = host.noted<note::CompactionRefused>();
  REQUIRE(refused.size() == 1);
  CHECK(refused.front().obstacle == note::CompactionObstacle::kDamage);
  CHECK(records_of(host).size() == 3);
}

TEST_CASE("what is not committed, too young or active is not compacted") {
  log::Config config = compacted();
  config.min_compaction_lag_ms = 10'000;
  LogHost host(config);
  host.create();
  for (int i = 0; i < 6; ++i) put(host, {{"a", std::string(300, '.')}});
  CHECK_FALSE(begin(host));
  host.pass(milliseconds(11'000));
  host.step([&](StepContext&) { return 0; });
  const auto dirt = host->dirt(host.now().wall);
  REQUIRE(dirt);
  CHECK(dirt->to == host->segments().active().base);
  CHECK(dirt->millionths == 1'000'000);
}

TEST_CASE("max.compaction.lag.ms counts from a segment's first batch, also after a restart") {
  log::Config config = compacted();
  config.min_dirty_millionths = 1'000'000;
  config.max_compaction_lag_ms = 10'000;
  LogHost host(config);
  host.create();
  for (int i = 0; i < 3; ++i) put(host, {{"a", std::string(300, '.')}});
  host.step([&](StepContext& ctx) {
    host->set_high_watermark(ctx, {host->log_end(), LeaderEpoch(0)});
  });
  host.pass(milliseconds(10'000));
  host.close_and_restart();
  CHECK_FALSE(host->dirt(host.now().wall).value().due);
  host.pass(milliseconds(1));
  CHECK(host->dirt(host.now().wall).value().due);
}
