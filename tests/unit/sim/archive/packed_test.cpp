#include "sim/archive/packed.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch_test_macros.hpp>
#include <filesystem>

#include "engine/base/ids.hpp"
#include "engine/base/random.hpp"
#include "sim/archive/spill.hpp"

namespace logarium::archive {
namespace {

struct Row {
  std::uint64_t rising = 0, hash = 0;
  std::optional<Offset> offset;
  std::int16_t small = 0;
  bool flag = false;
  bool operator==(const Row&) const = default;
  static auto columns(auto& self) {
    auto& [a, b, c, d, e] = self;
    return std::tie(a, b, c, d, e);
  }
};
using Rows = PackedVector<Row, 8>;

Row row_of(Random& random, std::uint64_t rising) {
  const std::uint64_t hash = random.below(1ULL << 32) << 32 | random.below(1ULL << 32);
  return {rising, hash,
          hash % 3 == 0 ? std::nullopt : std::optional(Offset(random.between(-1, 1LL << 40))),
          static_cast<std::int16_t>(random.between(-32768, 32767)), hash % 2 == 0};
}

bool holds(const Rows& packed, const std::vector<Row>& plain) {
  std::vector<Row> all;
  for (const Row& row : packed) all.push_back(row);
  return all == plain && (plain.empty() || packed.back() == plain.back());
}

void grow(Random& random, Rows& packed, std::vector<Row>& plain, std::uint64_t rows) {
  for (std::uint64_t i = 0; i < rows; ++i) {
    plain.push_back(row_of(random, plain.empty() ? 0 : plain.back().rising + 2));
    packed.push_back(plain.back());
  }
}

// Spills all blocks while it lives.
struct SpillingAll {
  explicit SpillingAll(const std::string& folder) { set_spill({folder, 0}); }
  SpillingAll(const SpillingAll&) = delete;
  SpillingAll& operator=(const SpillingAll&) = delete;
  ~SpillingAll() { set_spill({}); }
};

TEST_CASE("a packed vector holds what a plain one holds, and its copies do not change with it") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Random random(seed);
    Rows packed;
    std::vector<Row> plain;
    for (int step = 0; step < 200; ++step) {
      const Rows copy = packed;
      const std::vector<Row> before = plain;
      const std::size_t n = random.below(plain.size() + 1);
      if (const std::uint64_t what = random.below(8); what == 0) {
        packed.truncate(n);
        plain.resize(n);
      } else if (what == 1) {
        packed.drop_front(n);
        plain.erase(plain.begin(), plain.begin() + static_cast<std::ptrdiff_t>(n));
      } else if (what == 2 && n < plain.size()) {
        plain[n] = row_of(random, plain[n].rising);
        packed.replace(n, plain[n]);
        REQUIRE(packed[n] == plain[n]);
      } else {
        grow(random, packed, plain, random.below(30));
      }
      REQUIRE(holds(packed, plain));
      REQUIRE(holds(copy, before));
      const std::uint64_t limit = plain.empty() ? 0 : random.below(plain.back().rising + 3);
      const auto below = [limit](const Row& row) { return row.rising < limit; };
      REQUIRE(packed.partition_point(below) ==
              static_cast<std::size_t>(std::count_if(plain.begin(), plain.end(), below)));
    }
  }
}

TEST_CASE("a block's view has its own bytes, whichever blocks were read or freed before") {
  Random random(1);
  std::vector<std::string> texts(20, "first");
  std::vector<Block> blocks(texts.size(), Block(view_of("first")));
  for (int step = 0; step < 1000; ++step) {
    const std::size_t at = random.below(texts.size());
    if (step % 3 == 0) {
      texts[at] = std::string(random.below(500), 'x') + std::to_string(step);
      blocks[at] = Block(view_of(texts[at]));
    }
    REQUIRE(text_of(blocks[at].view()) == texts[at]);
  }
}

TEST_CASE("a shared chunk replaces the one that was read last") {
  PackedVector<std::uint64_t, 4> one, other;
  for (std::uint64_t i = 0; i < 9; ++i) one.push_back(i), other.push_back(100 + i);
  REQUIRE(one[5] == 5);
  one.share_chunk(4, other, 0);
  CHECK(one[5] == 101);
  CHECK(one[7] == 103);
  one.share_chunk(1, other, 0);  // no whole chunk
  CHECK(one[1] == 1);
}

TEST_CASE("spilled blocks are read back, also by a forked process that spills its own") {
  const SpillingAll spilling(std::filesystem::temp_directory_path());
  const std::size_t before = spilled_bytes();
  Random random(1);
  Rows packed;
  std::vector<Row> plain;
  grow(random, packed, plain, 400);
  if (std::filesystem::space(std::filesystem::temp_directory_path()).available > 2ULL << 30) {
    REQUIRE(spilled_bytes() - before > 400 * 8);
  }
  // The parent writes on first. A child that wrote to the same file would overwrite that.
  int go[2];
  REQUIRE(pipe(go) == 0);
  const pid_t child = fork();
  if (child == 0) {
    char byte = 0;
    Random own(2);
    const bool told = read(go[0], &byte, 1) == 1;
    grow(own, packed, plain, 400);
    _exit(told && holds(packed, plain) ? 0 : 1);
  }
  grow(random, packed, plain, 400);
  REQUIRE(write(go[1], "x", 1) == 1);
  int status = -1;
  REQUIRE(waitpid(child, &status, 0) == child);
  close(go[0]);
  close(go[1]);
  CHECK(status == 0);
  CHECK(holds(packed, plain));
}

TEST_CASE("blocks stay in memory when the spill file cannot be made") {
  const SpillingAll spilling("/dev/null/no-folder");
  const std::size_t before = spilled_bytes();
  Random random(1);
  Rows packed;
  std::vector<Row> plain;
  grow(random, packed, plain, 100);
  CHECK(spilled_bytes() == before);
  CHECK(holds(packed, plain));
}

TEST_CASE("blocks stay uncompressed up to a limit, and read the same") {
  const std::filesystem::path folder = std::filesystem::temp_directory_path();
  if (std::filesystem::space(folder).available < 2ULL << 30) SKIP("nothing would be spilled");
  const SpillingAll restore(folder);
  set_spill({.folder = folder, .resident_bytes_max = 0, .plain_bytes_max = 4096});
  const auto spills = [](std::uint64_t chunks) {
    const std::size_t before = spilled_bytes();
    PackedVector<std::uint64_t, 256> words;
    for (std::uint64_t i = 0; i < 256 * chunks; ++i) words.push_back(i * i);
    for (std::uint64_t i = 0; i < 256 * chunks; ++i) REQUIRE(words[i] == i * i);
    return spilled_bytes() > before;
  };
  CHECK_FALSE(spills(2));
  CHECK(spills(3));
  CHECK_FALSE(spills(2));
}

}  // namespace
}  // namespace logarium::archive
