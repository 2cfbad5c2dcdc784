#pragma once
// The functions of described.hpp with the visitors compiled for one struct. That is faster to run
// and much slower to build: it is for the messages of which a cluster sends the most.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/base/result.hpp"
#include "engine/protocol/codec/decoder.hpp"
#include "engine/protocol/codec/described.hpp"
#include "engine/protocol/codec/encoder.hpp"
#include "engine/protocol/codec/hasher.hpp"
#include "engine/protocol/codec/sizer.hpp"

namespace logarium::protocol {

template <class T>
[[nodiscard]] std::size_t size_compiled(const T& value, Layout layout) {
  Sizer sizer(layout.version, layout.lengths);
  sizer.structure(value);
  return sizer.size();
}

template <class T>
void encode_compiled(const T& value, Layout layout, std::vector<std::byte>& out) {
  const std::size_t start = out.size();
  out.resize(start + size_compiled(value, layout));
  Encoder encoder(out.data() + start, layout.version, layout.lengths);
  encoder.structure(value);
  ENSURE(encoder.at() == out.data() + out.size());
}

template <class T>
void gather_compiled(const T& value, Layout layout, Gathered& out) {
  Sizer sizer(layout.version, layout.lengths);
  sizer.structure(value);
  const std::size_t start = out.bytes.size();
  out.bytes.resize(start + sizer.size() - sizer.shared());
  Encoder encoder(out.bytes.data() + start, out, layout.version, layout.lengths);
  encoder.structure(value);
  ENSURE(encoder.at() == out.bytes.data() + out.bytes.size());
}

template <class T>
[[nodiscard]] std::optional<Error> decode_compiled(T& value, const Bytes& bytes, Layout layout,
                                                   Tail tail, Rest rest, std::size_t from = 0) {
  Decoder decoder(bytes, layout.version, layout.lengths, tail);
  if (from > 0) decoder.input().skip(from);
  decoder.structure(value);
  Input& input = decoder.input();
  if (!input.failed() && input.remaining() != 0 && rest == Rest::kDamage) {
    input.fail(std::to_string(input.remaining()) + " bytes left over");
  }
  if (!input.failed()) return std::nullopt;
  return input.error();
}

template <class T>
[[nodiscard]] std::uint64_t hash_compiled(const T& value, std::int16_t version,
                                          std::uint64_t seed) {
  Hasher hasher(version, seed);
  hasher.structure(value);
  return hasher.value();
}

}  // namespace logarium::protocol
