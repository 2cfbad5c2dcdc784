#include "engine/protocol/consumer_protocol.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/protocol/codec/described.hpp"
#include "engine/protocol/codec/prefixed.hpp"

namespace logarium::protocol {

template <class V, class M>
void ConsumerTopicPartitions::describe(V& v, M& m) {
  v("Topic", m.topic, since(0));
  v("Partitions", m.partitions, since(0));
}

template <class V, class M>
void ConsumerProtocolSubscription::describe(V& v, M& m) {
  v("Topics", m.topics, since(0));
  v("UserData", m.user_data, since(0).nullable());
  v("OwnedPartitions", m.owned_partitions, since(1));
  v("GenerationId", m.generation_id, since(2));
  v("RackId", m.rack_id, since(3).nullable());
}

template <class V, class M>
void ConsumerProtocolAssignment::describe(V& v, M& m) {
  v("AssignedPartitions", m.assigned_partitions, since(0));
  v("UserData", m.user_data, since(0).nullable());
}

namespace {

constexpr Layout layout(std::int16_t version) { return {version, Lengths::kFixed}; }

template <class T>
Bytes encode(const T& value, std::int16_t version) {
  ENSURE(T::kVersions.contains(version));
  return encode_prefixed(version, value, layout(version));
}

template <class T>
Result<T> decode(const Bytes& bytes, const char* what) {
  const std::optional<std::int16_t> version = prefix_of(bytes);
  if (!version) return Error{std::string(what) + ": the bytes end in the version"};
  if (*version < T::kVersions.min) {
    return Error{std::string(what) + ": there is no version " + std::to_string(*version)};
  }
  T value;
  const std::optional<Error> failed =
      decode_prefixed(value, bytes, layout(std::min(*version, T::kVersions.max)));
  if (failed) return Error{std::string(what) + ": " + failed->message};
  return value;
}

}  // namespace

Bytes encode_subscription(const ConsumerProtocolSubscription& subscription, std::int16_t version) {
  return encode(subscription, version);
}
Bytes encode_assignment(const ConsumerProtocolAssignment& assignment, std::int16_t version) {
  return encode(assignment, version);
}

Result<ConsumerProtocolSubscription> decode_subscription(const Bytes& bytes) {
  return decode<ConsumerProtocolSubscription>(bytes, "subscription");
}
Result<ConsumerProtocolAssignment> decode_assignment(const Bytes& bytes) {
  return decode<ConsumerProtocolAssignment>(bytes, "assignment");
}

void fill(ConsumerProtocolSubscription& subscription, FieldVisitor& visitor, std::int16_t version) {
  fill_described(erased(subscription), visitor, version);
}
void fill(ConsumerProtocolAssignment& assignment, FieldVisitor& visitor, std::int16_t version) {
  fill_described(erased(assignment), visitor, version);
}

}  // namespace logarium::protocol
