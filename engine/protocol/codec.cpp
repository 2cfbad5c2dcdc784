#include "engine/protocol/codec.hpp"

#include <lz4frame.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <string>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/protocol/codec/big_endian.hpp"

namespace logarium::protocol {
namespace {

using Buffer = std::vector<std::byte>;

constexpr std::size_t kChunk = 64U * 1024U;
constexpr std::size_t kChunkMin = 256;
// The frame of Kafka's Java clients around raw snappy: magic, version 1, least version 1, then
// blocks of int32 length and that many compressed bytes, 32 KiB of input each.
constexpr std::array<unsigned char, 16> kXerialHead = {0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0,
                                                       0,    0,   0,   1,   0,   0,   0,   1};
constexpr std::size_t kXerialMagicBytes = 8;
constexpr std::size_t kXerialBlock = 32U * 1024U;

Error damaged(Codec codec, std::string_view what) {
  return Error{std::string(name_of(codec)) + ": " + std::string(what)};
}
Error too_large(Codec codec) { return damaged(codec, "unpacks to more than 128 MiB"); }

// How much more room an unpacked text gets than it has: small batches need few bytes, and resize()
// clears what it adds.
std::size_t more_room(ByteView packed, std::size_t unpacked) {
  return std::max(std::clamp(4 * packed.size(), kChunkMin, kChunk), unpacked);
}

const char* chars(ByteView bytes) { return reinterpret_cast<const char*>(bytes.data()); }
char* chars(Buffer& bytes, std::size_t at) { return reinterpret_cast<char*>(bytes.data() + at); }

// ---- contexts -----------------------------------------------------------------------------------

template <auto kFree>
struct FreeWith {
  template <class T>
  void operator()(T* context) const {
    kFree(context);
  }
};
template <class T, auto kFree>
using Context = std::unique_ptr<T, FreeWith<kFree>>;

void end_deflate(z_stream* stream) {
  deflateEnd(stream);
  delete stream;
}
void end_inflate(z_stream* stream) {
  inflateEnd(stream);
  delete stream;
}

// What the libraries need while they work on a batch. Making it costs more than most batches do, so
// it is kept for the next one. Who uses a context takes it out and puts it back after a success
// only: then nothing but memory is left in it. After damaged bytes it may hold more (a reset of
// LZ4F_dctx leaves the length that a frame promised), and the next result would depend on them.
struct Contexts {
  Context<z_stream, end_deflate> deflate;
  Context<z_stream, end_inflate> inflate;
  Context<LZ4F_dctx, LZ4F_freeDecompressionContext> unlz4;
  Context<ZSTD_CCtx, ZSTD_freeCCtx> zstd;
  Context<ZSTD_DCtx, ZSTD_freeDCtx> unzstd;
};

Contexts& contexts() {
  thread_local Contexts kept;
  return kept;
}

constexpr int kGzipWindow = 15 + 16;

// Each is as new; null when there is no memory for it.
auto take_deflate() {
  auto stream = std::move(contexts().deflate);
  if (stream && deflateReset(stream.get()) == Z_OK) return stream;
  stream.reset(new z_stream{});
  const int begun = deflateInit2(stream.get(), Z_DEFAULT_COMPRESSION, Z_DEFLATED, kGzipWindow, 8,
                                 Z_DEFAULT_STRATEGY);
  if (begun != Z_OK) stream.reset();
  return stream;
}

auto take_inflate() {
  auto stream = std::move(contexts().inflate);
  if (stream && inflateReset(stream.get()) == Z_OK) return stream;
  stream.reset(new z_stream{});
  if (inflateInit2(stream.get(), kGzipWindow) != Z_OK) stream.reset();
  return stream;
}

auto take_unlz4() {
  auto context = std::move(contexts().unlz4);
  if (context) {
    LZ4F_resetDecompressionContext(context.get());
    return context;
  }
  LZ4F_dctx* made = nullptr;
  const auto result = LZ4F_createDecompressionContext(&made, LZ4F_VERSION);
  if (LZ4F_isError(result) == 0) context.reset(made);
  return context;
}

auto take_zstd() {
  auto context = std::move(contexts().zstd);
  if (!context) context.reset(ZSTD_createCCtx());
  return context;
}

auto take_unzstd() {
  auto context = std::move(contexts().unzstd);
  if (!context) context.reset(ZSTD_createDCtx());
  return context;
}

// ---- codecs -------------------------------------------------------------------------------------

Buffer gzip(ByteView in) {
  auto context = take_deflate();
  ENSURE(context != nullptr);
  z_stream& stream = *context;
  Buffer out(deflateBound(&stream, static_cast<uLong>(in.size())));
  stream.next_in = const_cast<Bytef*>(reinterpret_cast<const Bytef*>(in.data()));
  stream.avail_in = static_cast<uInt>(in.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  const int done = deflate(&stream, Z_FINISH);
  out.resize(stream.total_out);
  ENSURE(done == Z_STREAM_END);
  contexts().deflate = std::move(context);
  return out;
}

// Members may follow each other (RFC 1952). Other bytes behind one are passed over, as Java does.
bool gzip_member_follows(const z_stream& stream) {
  return stream.avail_in >= 2 && stream.next_in[0] == 0x1f && stream.next_in[1] == 0x8b;
}

Result<Buffer> gunzip(ByteView in) {
  auto context = take_inflate();
  if (context == nullptr) return damaged(Codec::kGzip, "out of memory");
  z_stream& stream = *context;
  stream.next_in = const_cast<Bytef*>(reinterpret_cast<const Bytef*>(in.data()));
  stream.avail_in = static_cast<uInt>(in.size());
  Buffer out;
  int status = Z_OK;
  while (status == Z_OK && out.size() < kDecompressedBytesMax) {
    const std::size_t before = out.size();
    out.resize(before + more_room(in, before));
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + before);
    stream.avail_out = static_cast<uInt>(out.size() - before);
    status = inflate(&stream, Z_NO_FLUSH);
    out.resize(out.size() - stream.avail_out);
    if (status == Z_OK && stream.avail_in == 0 && stream.avail_out != 0) status = Z_DATA_ERROR;
    if (status == Z_STREAM_END && gzip_member_follows(stream)) status = inflateReset(&stream);
  }
  if (out.size() > kDecompressedBytesMax) return too_large(Codec::kGzip);
  if (status == Z_OK) return too_large(Codec::kGzip);
  if (status != Z_STREAM_END) return damaged(Codec::kGzip, "damaged or cut");
  contexts().inflate = std::move(context);
  return out;
}

Buffer snappy_compress(ByteView in) {
  Buffer out(kXerialHead.size());
  std::memcpy(out.data(), kXerialHead.data(), kXerialHead.size());
  for (std::size_t at = 0; at < in.size(); at += kXerialBlock) {
    const ByteView block = in.subspan(at, std::min(kXerialBlock, in.size() - at));
    const std::size_t start = out.size();
    out.resize(start + 4 + snappy::MaxCompressedLength(block.size()));
    std::size_t length = 0;
    snappy::RawCompress(chars(block), block.size(), chars(out, start + 4), &length);
    store_big_endian(out.data() + start, static_cast<std::int32_t>(length));
    out.resize(start + 4 + length);
  }
  return out;
}

// Appends one raw snappy block.
bool append_unsnapped(ByteView block, Buffer& out) {
  std::size_t length = 0;
  if (!snappy::GetUncompressedLength(chars(block), block.size(), &length)) return false;
  if (length > kDecompressedBytesMax - out.size()) return false;
  // No snappy block expands by more than 64 bytes per 3 bytes of input.
  if (length > block.size() * 32 + 64) return false;
  const std::size_t start = out.size();
  out.resize(start + length);
  return snappy::RawUncompress(chars(block), block.size(), chars(out, start));
}

Result<Buffer> snappy_decompress(ByteView in) {
  Buffer out;
  const bool framed = in.size() >= kXerialHead.size() &&
                      std::memcmp(in.data(), kXerialHead.data(), kXerialMagicBytes) == 0;
  if (!framed) {
    if (!append_unsnapped(in, out)) return damaged(Codec::kSnappy, "damaged or cut");
    return out;
  }
  std::size_t at = kXerialHead.size();
  while (at < in.size()) {
    if (in.size() - at < 4) return damaged(Codec::kSnappy, "cut in a block's length");
    const auto length = load_big_endian<std::uint32_t>(in.data() + at);
    at += 4;
    if (length > in.size() - at) return damaged(Codec::kSnappy, "cut in a block");
    if (!append_unsnapped(in.subspan(at, length), out)) {
      return damaged(Codec::kSnappy, "damaged block");
    }
    at += length;
  }
  return out;
}

Buffer lz4(ByteView in) {
  LZ4F_preferences_t preferences{};
  preferences.frameInfo.blockMode = LZ4F_blockIndependent;
  Buffer out(LZ4F_compressFrameBound(in.size(), &preferences));
  const std::size_t size =
      LZ4F_compressFrame(out.data(), out.size(), in.data(), in.size(), &preferences);
  ENSURE(LZ4F_isError(size) == 0);
  out.resize(size);
  return out;
}

Result<Buffer> unlz4(ByteView in) {
  auto context = take_unlz4();
  if (context == nullptr) return damaged(Codec::kLz4, "out of memory");
  Buffer out;
  std::size_t at = 0;
  std::size_t hint = 1;
  bool progress = true;
  while (hint != 0 && progress && out.size() <= kDecompressedBytesMax) {
    const std::size_t before = out.size();
    out.resize(before + more_room(in, before));
    std::size_t produced = out.size() - before;
    std::size_t consumed = in.size() - at;
    hint = LZ4F_decompress(context.get(), out.data() + before, &produced, in.data() + at, &consumed,
                           nullptr);
    out.resize(before + produced);
    if (LZ4F_isError(hint) != 0) break;
    at += consumed;
    progress = produced != 0 || consumed != 0;
  }
  if (out.size() > kDecompressedBytesMax) return too_large(Codec::kLz4);
  if (hint != 0) return damaged(Codec::kLz4, "damaged or cut");
  contexts().unlz4 = std::move(context);
  return out;
}

Buffer zstd(ByteView in) {
  auto context = take_zstd();
  ENSURE(context != nullptr);
  Buffer out(ZSTD_compressBound(in.size()));
  const std::size_t size = ZSTD_compressCCtx(context.get(), out.data(), out.size(), in.data(),
                                             in.size(), ZSTD_CLEVEL_DEFAULT);
  ENSURE(ZSTD_isError(size) == 0);
  contexts().zstd = std::move(context);
  out.resize(size);
  return out;
}

// Frames may follow each other (RFC 8878).
bool zstd_frame_begins(ByteView rest) {
  constexpr std::uint32_t kMagic = 0x28b52ffd;
  return rest.size() >= 4 && load_big_endian<std::uint32_t>(rest.data()) == kMagic;
}

Result<Buffer> unzstd(ByteView in) {
  auto context = take_unzstd();
  if (context == nullptr) return damaged(Codec::kZstd, "out of memory");
  Buffer out;
  ZSTD_inBuffer input{in.data(), in.size(), 0};
  std::size_t left = 1;
  bool progress = true;
  while (left != 0 && progress && out.size() <= kDecompressedBytesMax) {
    const std::size_t before = out.size();
    out.resize(before + more_room(in, before));
    ZSTD_outBuffer output{out.data() + before, out.size() - before, 0};
    const std::size_t consumed = input.pos;
    left = ZSTD_decompressStream(context.get(), &output, &input);
    out.resize(before + output.pos);
    if (ZSTD_isError(left) != 0) break;
    progress = output.pos != 0 || input.pos != consumed;
    if (left == 0 && zstd_frame_begins(in.subspan(input.pos))) left = 1;
  }
  if (out.size() > kDecompressedBytesMax) return too_large(Codec::kZstd);
  if (left != 0) return damaged(Codec::kZstd, "damaged or cut");
  contexts().unzstd = std::move(context);
  return out;
}

}  // namespace

std::string_view name_of(Codec codec) {
  switch (codec) {
    case Codec::kNone:
      return "none";
    case Codec::kGzip:
      return "gzip";
    case Codec::kSnappy:
      return "snappy";
    case Codec::kLz4:
      return "lz4";
    case Codec::kZstd:
      return "zstd";
  }
  return "unknown";
}

std::vector<std::byte> compress(Codec codec, ByteView bytes) {
  switch (codec) {
    case Codec::kNone:
      return {bytes.begin(), bytes.end()};
    case Codec::kGzip:
      return gzip(bytes);
    case Codec::kSnappy:
      return snappy_compress(bytes);
    case Codec::kLz4:
      return lz4(bytes);
    case Codec::kZstd:
      return zstd(bytes);
  }
  const bool known_codec = false;
  ENSURE(known_codec);
  return {};
}

Result<std::vector<std::byte>> decompress(Codec codec, ByteView bytes) {
  switch (codec) {
    case Codec::kNone:
      return Buffer(bytes.begin(), bytes.end());
    case Codec::kGzip:
      return gunzip(bytes);
    case Codec::kSnappy:
      return snappy_decompress(bytes);
    case Codec::kLz4:
      return unlz4(bytes);
    case Codec::kZstd:
      return unzstd(bytes);
  }
  return Error{"compression codec " + std::to_string(static_cast<int>(codec)) + " is unknown"};
}

}  // namespace logarium::protocol
