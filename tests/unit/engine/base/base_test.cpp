#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <limits>
#include <utility>
#include <vector>

#include "engine/base/chunked.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_words.hpp"
#include "engine/base/printable.hpp"
#include "engine/base/random.hpp"
#include "engine/base/time_text.hpp"
#include "engine/base/timers.hpp"
#include "engine/base/uuid.hpp"
#include "engine/base/varint.hpp"

using namespace logarium;

TEST_CASE("control characters of users' text are shown as bytes") {
  CHECK(printable("orders-\xc3\xa9") == "orders-\xc3\xa9");
  CHECK(printable("\xc3\xa9\xfc\xc3\xa9\xe2\x82") == "\xc3\xa9\\xfc\xc3\xa9\\xe2\\x82");
  CHECK(printable("0123456789\xfcghijklmnop") == "0123456789\\xfcghijklmnop");
  CHECK(printable("a\n\x1b[31mb\x7f") == "a\\x0a\\x1b[31mb\\x7f");
  CHECK(printable("a\xc2\x9b"
                  "b") == "a\\xc2\\x9bb");
}

TEST_CASE("CRC-32C has the check value of the catalogue and continues over parts") {
  CHECK(crc32c(view_of("123456789")) == 0xE3069283U);
  CHECK(crc32c_extend(crc32c(view_of("1234")), view_of("56789")) == 0xE3069283U);
}

TEST_CASE("timers fire by instant, and in the order of setting when instants are equal") {
  Timers timers;
  Cookie cookie;
  auto set = [&](std::int64_t when, std::uint64_t value) {
    cookie.value = value;
    return timers.arm(Instant{when}, cookie);
  };
  set(5, 1);
  TimerHandle moved = set(1, 2);
  set(5, 3);
  TimerHandle gone = set(2, 4);
  timers.cancel(gone);
  cookie.value = 2;
  timers.rearm(moved, Instant{5}, cookie);
  CHECK(timers.next_deadline() == Instant{5});
  CHECK(timers.fire().value == 1);
  CHECK(timers.fire().value == 3);
  CHECK(timers.fire().value == 2);
  CHECK(timers.next_deadline() == kNever);
  CHECK_FALSE(timers.armed(moved));
}

TEST_CASE("timers know their deadlines after any operations") {
  Timers timers;
  Random random(7);
  std::vector<TimerHandle> handles(6);
  std::vector<Instant> due(handles.size(), kNever);
  for (int step = 0; step < 2000; ++step) {
    const std::size_t one = random.below(handles.size());
    const std::uint64_t operation = random.below(3);
    if (operation == 0) {
      due[one] = Instant{random.between(1, 50)};
      timers.rearm(handles[one], due[one], Cookie{.value = one});
    } else if (operation == 1) {
      timers.cancel(handles[one]);
      due[one] = kNever;
    } else if (const Instant first = timers.next_deadline(); first != kNever) {
      REQUIRE(std::exchange(due[timers.fire().value], kNever) == first);
    }
    REQUIRE(timers.next_deadline() == std::ranges::min(due));
    for (std::size_t i = 0; i < due.size(); ++i) REQUIRE(timers.deadline(handles[i]) == due[i]);
  }
}

TEST_CASE("a stream of random numbers is the same everywhere") {
  Random random(42);
  CHECK(random.next() == 0xbdd732262feb6e95ULL);
  Random link = random.derive("link", 1);
  CHECK(link.fingerprint() != random.derive("link", 2).fingerprint());
  std::int64_t sum = 0;
  for (int i = 0; i < 100'000; ++i) sum += link.exponential(milliseconds(1)).ns;
  CHECK(sum / 100'000 > 990'000);
  CHECK(sum / 100'000 < 1'010'000);
  for (int i = 0; i < 1000; ++i) {
    const std::int64_t value = link.between(-3, 3);
    REQUIRE(value >= -3);
    REQUIRE(value <= 3);
  }
}

TEST_CASE("a chunked vector keeps its elements through growth, cuts at both ends and copies") {
  ChunkedVector<int, 4> values;
  for (int i = 0; i < 23; ++i) values.push_back(i);
  const ChunkedVector<int, 4> copy = values;
  values.truncate(14);
  values.drop_front(5);
  values.push_back(99);
  REQUIRE(values.size() == 10);
  CHECK(values.front() == 5);
  CHECK(values[8] == 13);
  CHECK(values.back() == 99);
  CHECK(copy.size() == 23);
  CHECK(copy[22] == 22);
  values.replace(0, -5);
  CHECK(values.front() == -5);
  CHECK(copy[5] == 5);
}

TEST_CASE("chunked vectors that hold the same may keep it once, and part again") {
  ChunkedVector<int, 4> one;
  ChunkedVector<int, 4> other;
  for (int i = 0; i < 10; ++i) one.push_back(i);
  for (int i = 4; i < 10; ++i) other.push_back(i);
  other.share_chunk(0, one, 4);
  other.share_chunk(4, one, 8);  // no whole chunk: nothing happens
  CHECK(&other[0] == &one[4]);
  CHECK(&other[4] != &one[8]);
  one.truncate(5);
  one.push_back(-1);
  CHECK(one.back() == -1);
  CHECK(other[1] == 5);
  CHECK(other.back() == 9);
}

TEST_CASE("a duration is exact where that is short, and otherwise rounded to one decimal") {
  CHECK(to_string(seconds(9)) == "9 s");
  CHECK(to_string(milliseconds(12'480)) == "12.48 s");
  CHECK(to_string(microseconds(-1500)) == "-1.5 ms");
  CHECK(to_string(milliseconds(250)) == "250 ms");
  CHECK(to_string(nanoseconds(7)) == "7 ns");
  CHECK(to_string(Duration{}) == "0 s");
  CHECK(to_string(seconds(7200)) == "2 h");
  CHECK(to_string(seconds(90)) == "90 s");
  CHECK(to_string(Duration{16'666'666'667}) == "16.7 s");
  CHECK(to_string(Duration{5'317'249'112}) == "5.3 s");
  CHECK(to_string(Duration{960'500'001}) == "960.5 ms");
  CHECK(to_string(Duration{999'960'001}) == "1 s");
  CHECK(to_string(Duration{-999'960'001}) == "-1 s");
  CHECK(to_string(Duration{std::numeric_limits<std::int64_t>::min()}) == "-9223372036.9 s");
}

TEST_CASE("seconds in a column are rounded to their decimals") {
  CHECK(in_seconds(Instant{12'345'678'901}) == "12.346");
  CHECK(in_seconds(Instant{12'345'678'901}, 6) == "12.345679");
  CHECK(in_seconds(Duration{}) == "0.000");
  CHECK(in_seconds(milliseconds(-1500)) == "-1.500");
}

TEST_CASE("ids round-trip, varints round-trip") {
  Random random(7);
  const Uuid id = random.uuid();
  CHECK(parse_uuid(to_string(id)) == id);
  CHECK_FALSE(parse_uuid("AAAAAAAAAAAAAAAAAAAAA!"));
  // Chosen by hand: more bits than a UUID has.
  CHECK(is_cluster_id("MkU3OEVBNTcwNTJENDM2Qk"));
  CHECK_FALSE(is_cluster_id("MkU3OEVBNTcwNTJENDM2"));
  CHECK(cluster_uuid(to_string(id)) == id);
  CHECK(cluster_uuid("MkU3OEVBNTcwNTJENDM2Qk") != cluster_uuid("MkU3OEVBNTcwNTJENDM2Qg"));
  for (const std::uint64_t value : {0ULL, 127ULL, 128ULL, 300ULL, ~0ULL}) {
    std::vector<std::byte> out;
    put_varint(out, value);
    CHECK(out.size() == varint_size(value));
    std::size_t at = 0;
    std::uint64_t read = 1;
    REQUIRE(get_varint(out, at, read, kVarlongBytesMax));
    CHECK(read == value);
  }
  CHECK(unzigzag(zigzag(std::int64_t{-9'000'000'000})) == -9'000'000'000);
}

TEST_CASE("a note tells a set of replicas by its members, where the assignment is known") {
  note::PartitionCommitted fact;
  fact.partition = {kZeroUuid, PartitionIndex(0)};
  fact.isr = ReplicaSet(0b110);
  const Note note(fact);
  CHECK(to_string(note).find(" isr=6 elr=0 ") != std::string::npos);
  const std::vector<NodeId> replicas = {NodeId(3), NodeId(1), NodeId(2)};
  const std::string told = to_string(note, [&](PartitionRef) { return replicas; });
  CHECK(told.find(" isr={1,2} elr={} ") != std::string::npos);
  CHECK(to_string(note, [](PartitionRef) { return std::vector<NodeId>(); }) == to_string(note));
}

TEST_CASE("a note gives its struct back as that kind only") {
  const Note note(note::BytesLost{4096, 2});
  const Note copy = note;  // NOLINT(performance-unnecessary-copy-initialization)
  CHECK(copy.is<note::BytesLost>());
  CHECK(copy.get<note::BytesLost>().files == 2);
  CHECK(copy.get_if<note::DiskWiped>() == nullptr);
  CHECK_THROWS_AS(copy.get<note::DiskWiped>(), EnsureFailure);
  CHECK(to_string(copy) == "bytes lost bytes=4096 files=2");
}

TEST_CASE("an empty note can be made of each kind, and of no other number") {
  for (std::size_t kind = 0; kind < note_kinds(); ++kind) CHECK(empty_note(kind).index() == kind);
  CHECK(to_string(Note()) == to_string(empty_note(0)));
  CHECK_THROWS_AS(empty_note(note_kinds()), EnsureFailure);
}

TEST_CASE("compact() copies a small slice of a large buffer and shares anything else") {
  const Bytes buffer = Bytes::copy_of("0123456789" + std::string(100'000, 'x'));
  const Bytes small = buffer.slice(0, 60'000).slice(2, 3);
  CHECK(text_of(small.compact().view()) == "234");
  CHECK(small.compact().view().data() != small.view().data());
  CHECK(small.compact().is_compact());
  CHECK(buffer.slice(0, 60'000).compact().view().data() == buffer.view().data());
}
