#pragma once
// The members of Wire<T>. Included by the .cpp files of the messages only, each of which describes
// its structs, instantiates Wire explicitly and defines the row of its API.

#include <memory>
#include <optional>
#include <string_view>

#include "engine/protocol/api_row.hpp"
#include "engine/protocol/codec/compiled.hpp"
#include "engine/protocol/codec/described.hpp"
#include "engine/protocol/codec/wire_list.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

template <class T>
[[nodiscard]] constexpr Layout layout_of(std::int16_t version) {
  return {version, version >= T::kFlexibleFrom ? Lengths::kFlexible : Lengths::kFixed};
}

// The APIs of which a cluster sends the most get visitors of their own (compiled.hpp).
[[nodiscard]] constexpr bool is_frequent(ApiKey key) {
  return key == ApiKey::kProduce || key == ApiKey::kFetch;
}

// "Fetch request v17: " and the reason.
[[nodiscard]] Error not_decoded(ApiKey key, Message::Direction way, std::int16_t version,
                                std::string_view reason);

template <class T, ApiKey key, Message::Direction way>
std::uint64_t Wire<T, key, way>::hash(std::int16_t version) const {
  const auto seed = (static_cast<std::uint64_t>(key) << 24) |
                    (static_cast<std::uint64_t>(way) << 16) | static_cast<std::uint16_t>(version);
  const T& self = static_cast<const T&>(*this);
  if constexpr (is_frequent(key)) {
    return hash_compiled(self, version, seed);
  } else {
    return hash_described(erased(self), version, seed);
  }
}

template <class T, ApiKey key, Message::Direction way>
std::size_t Wire<T, key, way>::encoded_size(std::int16_t version) const {
  const T& self = static_cast<const T&>(*this);
  if constexpr (is_frequent(key)) {
    return size_compiled(self, layout_of<T>(version));
  } else {
    return described_size(erased(self), layout_of<T>(version));
  }
}

template <class T, ApiKey key, Message::Direction way>
void Wire<T, key, way>::encode(std::vector<std::byte>& out, std::int16_t version) const {
  ENSURE(T::kVersions.contains(version));
  const T& self = static_cast<const T&>(*this);
  if constexpr (is_frequent(key)) {
    encode_compiled(self, layout_of<T>(version), out);
  } else {
    encode_described(erased(self), layout_of<T>(version), out);
  }
}

template <class T, ApiKey key, Message::Direction way>
void Wire<T, key, way>::gather(Gathered& out, std::int16_t version) const {
  ENSURE(T::kVersions.contains(version));
  const T& self = static_cast<const T&>(*this);
  if constexpr (is_frequent(key)) {
    gather_compiled(self, layout_of<T>(version), out);
  } else {
    gather_described(erased(self), layout_of<T>(version), out);
  }
}

template <class T, ApiKey key, Message::Direction way>
void Wire<T, key, way>::walk(FieldVisitor& visitor, std::int16_t version) const {
  T copy(static_cast<const T&>(*this));
  copy.fill(visitor, version);
}

template <class T, ApiKey key, Message::Direction way>
void Wire<T, key, way>::fill(FieldVisitor& visitor, std::int16_t version) {
  fill_described(erased(static_cast<T&>(*this)), visitor, version);
}

template <class T>
concept HasThrottleTime = requires(T message) {
  message.throttle_time_ms;
};

template <class T, ApiKey key, Message::Direction way>
std::int32_t Wire<T, key, way>::throttle_ms() const {
  if constexpr (HasThrottleTime<T>) {
    return static_cast<const T&>(*this).throttle_time_ms;
  } else {
    return 0;
  }
}

template <class T, ApiKey key, Message::Direction way>
MessageRef Wire<T, key, way>::with_throttle_ms([[maybe_unused]] std::int32_t time_ms) const {
  auto copy = std::make_shared<T>(static_cast<const T&>(*this));
  if constexpr (HasThrottleTime<T>) copy->throttle_time_ms = time_ms;
  return copy;
}

template <class T, ApiKey key, Message::Direction way>
std::shared_ptr<WireMessage> Wire<T, key, way>::make() {
  static_assert(listed_api(key).key == key, "write the API's row, then run make_api_list.py");
  return std::make_shared<T>();
}

template <class T, ApiKey key, Message::Direction way>
Result<MessageRef> Wire<T, key, way>::decode(const Bytes& body, std::int16_t version) {
  if (!T::kVersions.contains(version)) return not_decoded(key, way, version, "no such version");
  // A response may end in a batch that was cut at the size limit; a request must not.
  constexpr Tail kTail =
      way == Message::Direction::kResponse ? Tail::kDropPartial : Tail::kKeepPartial;
  auto message = std::make_shared<T>();
  const Layout layout = layout_of<T>(version);
  std::optional<Error> failed;
  if constexpr (is_frequent(key)) {
    failed = decode_compiled(*message, body, layout, kTail, Rest::kIgnored);
  } else {
    failed = decode_described(erased(*message), body, layout, kTail, Rest::kIgnored);
  }
  if (failed) return not_decoded(key, way, version, failed->message);
  return MessageRef(std::move(message));
}

}  // namespace logarium::protocol
