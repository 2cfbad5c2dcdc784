#include "engine/protocol/codec.hpp"

#include <catch2/catch_test_macros.hpp>
#include <thread>

#include "engine/base/random.hpp"

namespace logarium::protocol {
namespace {

using Buffer = std::vector<std::byte>;
constexpr Codec kCodecs[] = {Codec::kGzip, Codec::kSnappy, Codec::kLz4, Codec::kZstd};

// Text that compresses more or less well, now and then a long one.
Buffer some_bytes(Random& random) {
  Buffer bytes(random.below(random.below(20) == 0 ? 200'000 : 3'000));
  const std::uint64_t letters = 1 + random.below(256);
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const bool repeats = i >= 40 && random.below(4) != 0;
    bytes[i] = repeats ? bytes[i - 40] : static_cast<std::byte>(random.below(letters));
  }
  return bytes;
}

// On a thread of its own, where no library has worked before.
template <class Act>
auto anew(Act act) {
  decltype(act()) result;
  std::thread([&] { result = act(); }).join();
  return result;
}

// What was unpacked; empty for damaged bytes.
std::optional<Buffer> unpack(Codec codec, ByteView bytes) {
  auto unpacked = decompress(codec, bytes);
  if (!unpacked.ok()) return std::nullopt;
  return std::move(unpacked).value();
}

}  // namespace

TEST_CASE("frames of gzip and zstd that follow each other are all unpacked") {
  Random random(3);
  for (const Codec codec : {Codec::kGzip, Codec::kZstd}) {
    Buffer whole, packed;
    for (int frames = 1; frames <= 20; ++frames) {
      INFO(name_of(codec) << ", frames: " << frames);
      const Buffer bytes = some_bytes(random);
      const Buffer frame = compress(codec, bytes);
      whole.insert(whole.end(), bytes.begin(), bytes.end());
      packed.insert(packed.end(), frame.begin(), frame.end());
      CHECK(unpack(codec, packed) == whole);
      CHECK_FALSE(unpack(codec, ByteView(packed).first(packed.size() - 1)));
    }
  }
}

TEST_CASE("a batch is packed and unpacked alike whatever came before it, damaged bytes too") {
  for (const Codec codec : kCodecs) {
    Random random(5);
    for (int i = 0; i < 400; ++i) {
      INFO(name_of(codec) << ", text " << i);
      const Buffer bytes = some_bytes(random);
      Buffer packed = compress(codec, bytes);
      REQUIRE(packed == anew([&] { return compress(codec, bytes); }));
      REQUIRE(unpack(codec, packed) == bytes);
      packed[random.below(packed.size())] ^= static_cast<std::byte>(1 + random.below(255));
      REQUIRE(unpack(codec, packed) == anew([&] { return unpack(codec, packed); }));
    }
  }
}

TEST_CASE("a frame that promises more than it holds does not make the next one unreadable") {
  const Buffer bytes(100, std::byte{'x'});
  const Buffer sound = compress(Codec::kLz4, bytes);
  constexpr std::size_t kOptions = 4;  // after the magic number: two bytes and their checksum
  constexpr std::size_t kBlocks = 7;
  Buffer promising(sound.begin(), sound.begin() + kBlocks - 1);
  promising[kOptions] |= std::byte{0x08};  // the length of the content follows: 5 instead of 100
  promising.insert(promising.end(), {std::byte{5}, {}, {}, {}, {}, {}, {}, {}});
  const std::size_t checksum = promising.size();
  promising.push_back({});
  promising.insert(promising.end(), sound.begin() + kBlocks, sound.end());
  for (int value = 0; value < 256; ++value) {
    promising[checksum] = static_cast<std::byte>(value);
    REQUIRE_FALSE(unpack(Codec::kLz4, promising));
    REQUIRE(unpack(Codec::kLz4, sound) == bytes);
  }
}

}  // namespace logarium::protocol
