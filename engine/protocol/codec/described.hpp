#pragma once
// What one can do with any described struct: size, encode, decode, hash, walk. The .cpp that
// describes the struct passes `erased(value)`. Messages do it through codec/wire.hpp.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/protocol/codec/erased.hpp"

namespace logarium::protocol {

class FieldVisitor;
struct Gathered;

struct Layout {
  std::int16_t version = 0;
  Lengths lengths = Lengths::kFlexible;
};

// What bytes after the last field are.
enum class Rest : std::uint8_t {
  kDamage,   // the value is not what it says: records, which Kafka reads so
  kIgnored,  // nobody's matter: messages, as Kafka's own readers take them
};

[[nodiscard]] std::size_t described_size(AnyStruct value, Layout layout);
// Appends the struct.
void encode_described(AnyStruct value, Layout layout, std::vector<std::byte>& out);
// The same without copying long record payloads.
void gather_described(AnyStruct value, Layout layout, Gathered& out);
// Reads from byte `from` on. The error names field and position.
[[nodiscard]] std::optional<Error> decode_described(AnyStruct value, const Bytes& bytes,
                                                    Layout layout, Tail tail, Rest rest,
                                                    std::size_t from = 0);
[[nodiscard]] std::uint64_t hash_described(AnyStruct value, std::int16_t version,
                                           std::uint64_t seed);
// Leads the visitor over the fields of this version; what it writes stays.
void fill_described(AnyStruct value, FieldVisitor& visitor, std::int16_t version);

}  // namespace logarium::protocol
