// What an earlier log or a failed operation left at a log's path is not believed.

#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_values.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"
#include "tests/support/disk/log_host.hpp"

using namespace logarium;
using test::LogHost;
using test::make_batch;

namespace {

log::Config tiny_segments() {
  log::Config config;
  config.segment_bytes = 500;
  config.index_interval_bytes = 100;
  config.producer_id_expiration_ms = INT64_MAX;  // the batches have timestamps of 1970
  return config;
}

// One batch of two records of producer 5 after another, all in one leader epoch.
void append_pairs(LogHost& host, int n, LeaderEpoch epoch) {
  for (int i = 0; i < n; ++i) {
    host.append(make_batch({2, 20, 1000 + i, ProducerId(5), ProducerEpoch(0), Sequence(i * 2)}),
                epoch);
    host.settle();
  }
}

void erase_log(LogHost& host) {
  host.step([&](StepContext& ctx) {
    host->erase(ctx, milliseconds(host->identity().config->file_delete_delay_ms));
  });
  host.settle();
}

std::size_t longest_name(const std::vector<std::string>& paths) {
  std::size_t longest = 0;
  for (const std::string& path : paths) longest = std::max(longest, path.find('/'));
  return longest;
}

}  // namespace

TEST_CASE("an erased log leaves its name, however long that is") {
  for (const std::size_t length : {1U, 222U, 223U, 224U, 249U}) {
    const std::string directory = std::string(length, 'x') + "-0";
    LogHost host({}, {}, directory);
    host.create();
    append_pairs(host, 5, LeaderEpoch(3));
    erase_log(host);
    INFO("a topic's name of " << length << " characters");
    CHECK(host.count<log::Failed>() == 0);
    CHECK_FALSE(host.disk().has(directory + "/00000000000000000000.log"));
    REQUIRE_FALSE(host.disk().paths().empty());
    CHECK(longest_name(host.disk().paths()) == std::min<std::size_t>(length + 32, 255));
    host.pass(seconds(61));
    CHECK(host.count<log::Erased>() == 1);
    CHECK(host.disk().paths().empty());
  }
}

TEST_CASE("the directory of an erased log keeps its partition, its mark and its parent") {
  const std::string topic(249, 'x');
  CHECK(log::doomed_path("orders-0", "ab-c") == "orders-0.ab-c-delete");
  CHECK(log::doomed_path("my-data/a-b-12", "u") == "my-data/a-b-12.u-delete");
  const std::string doomed = log::doomed_path("data/" + topic + "-12", "unique");
  CHECK(doomed == "data/" + topic.substr(0, 255 - 17) + "-12.unique-delete");
  CHECK_FALSE(log::parse_partition_directory(doomed.substr(5)));
}

TEST_CASE("a log whose directory keeps its name has failed") {
  LogHost host;
  host.create();
  host.disk().fail_next(FileOpKind::kRename, IoStatus::kIoError);
  erase_log(host);
  CHECK(host.count<log::Failed>() == 1);
}

TEST_CASE("a directory that is not there counts as erased") {
  LogHost host;
  erase_log(host);
  host.pass(seconds(61));
  CHECK(host.count<log::Failed>() == 0);
  CHECK(host.count<log::Erased>() == 1);
}

TEST_CASE("a new log begins empty, whatever lies at its path") {
  for (const bool clean : {true, false}) {
    LogHost host(tiny_segments());
    host.create();
    append_pairs(host, 20, LeaderEpoch(7));
    REQUIRE(host->segments().size() > 2);
    host.create_anew();
    append_pairs(host, 3, LeaderEpoch(1));
    if (clean) {
      host.close_and_restart();
    } else {
      host.restart({});
    }
    REQUIRE(host->ready());
    CHECK(host->log_end() == Offset(6));
    CHECK(host.read_all().size() == 3);
    CHECK(host->segments().size() == 1);
    CHECK(host->epochs().entries() == std::vector<log::EpochEntry>{{LeaderEpoch(1), Offset(0)}});
    CHECK(host->producers().producers().at(ProducerId(5)).last().last_sequence == Sequence(5));
  }
}

TEST_CASE("a log without segments begins without the epochs and producers that are left of it") {
  LogHost host(tiny_segments());
  host.create();
  append_pairs(host, 20, LeaderEpoch(7));
  // The process died while the log was being started over: the segments went first.
  for (const std::string& path : host.disk().paths()) {
    if (!path.ends_with(".log")) continue;
    FileOp remove;
    remove.kind = FileOpKind::kRemove;
    remove.path = path;
    host.disk().perform(remove);
  }
  host.restart({.log_start = Offset(100)});
  REQUIRE(host->ready());
  CHECK(host->log_end() == Offset(100));
  for (const std::string& path : host.disk().paths()) CHECK_FALSE(path.ends_with(".snapshot"));
  host.close_and_restart();
  REQUIRE(host->ready());
  CHECK(host->log_end() == Offset(100));
  CHECK(host->epochs().entries().empty());
  CHECK(host->producers().producers().empty());
}

TEST_CASE("a log that is started over writes into an empty file") {
  LogHost host(tiny_segments());
  host.create();
  append_pairs(host, 3, LeaderEpoch(0));
  host.step([&](StepContext& ctx) {
    host->truncate_fully_and_start_at(ctx, Offset(0), note::TruncateCause::kOutOfRange);
  });
  host.settle();
  append_pairs(host, 1, LeaderEpoch(1));
  CHECK(host.disk().content("t-0/00000000000000000000.log").size() ==
        static_cast<std::size_t>(host->size_bytes()));
  host.close_and_restart();
  CHECK(host->log_end() == Offset(2));
}

TEST_CASE("a file that should go and stays ends the log") {
  LogHost host(tiny_segments());
  host.create();
  append_pairs(host, 20, LeaderEpoch(0));
  const std::size_t segments = host->segments().size();
  REQUIRE(segments > 2);
  host.disk().fail_next(FileOpKind::kRemove, IoStatus::kIoError);
  host.step([&](StepContext& ctx) {
    host->truncate_to(ctx, Offset(2), note::TruncateCause::kDivergingEpoch);
  });
  host.settle();
  CHECK(host->state() == log::Log::State::kFailed);
  CHECK(host.count<log::Failed>() == 1);
}
