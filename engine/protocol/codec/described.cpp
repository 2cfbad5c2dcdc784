#include "engine/protocol/codec/described.hpp"

#include "engine/protocol/codec/compiled.hpp"
#include "engine/protocol/codec/walker.hpp"

namespace logarium::protocol {

std::size_t described_size(AnyStruct value, Layout layout) { return size_compiled(value, layout); }

void encode_described(AnyStruct value, Layout layout, std::vector<std::byte>& out) {
  encode_compiled(value, layout, out);
}

void gather_described(AnyStruct value, Layout layout, Gathered& out) {
  gather_compiled(value, layout, out);
}

std::optional<Error> decode_described(AnyStruct value, const Bytes& bytes, Layout layout, Tail tail,
                                      Rest rest, std::size_t from) {
  return decode_compiled(value, bytes, layout, tail, rest, from);
}

std::uint64_t hash_described(AnyStruct value, std::int16_t version, std::uint64_t seed) {
  return hash_compiled(value, version, seed);
}

void fill_described(AnyStruct value, FieldVisitor& visitor, std::int16_t version) {
  Walker walker(visitor, version);
  AnyStruct::describe(walker, value);
}

}  // namespace logarium::protocol
