#include "engine/client/assignor_user_data.hpp"

#include <string>
#include <utility>

#include "engine/client/assignor.hpp"
#include "engine/protocol/codec/described.hpp"

namespace logarium::client {
namespace {

struct StickyTopic {
  std::string topic = {};
  std::vector<std::int32_t> partitions = {};

  template <class V, class M>
  static void describe(V& v, M& m) {
    v("topic", m.topic, protocol::since(0));
    v("partitions", m.partitions, protocol::since(0));
  }
};

struct StickyUserData {
  std::vector<StickyTopic> previous_assignment = {};
  std::int32_t generation = -1;

  template <class V, class M>
  static void describe(V& v, M& m) {
    v("previous_assignment", m.previous_assignment, protocol::since(0));
    v("generation", m.generation, protocol::since(1));
  }
};

struct CooperativeUserData {
  std::int32_t generation = -1;

  template <class V, class M>
  static void describe(V& v, M& m) {
    v("generation", m.generation, protocol::since(0));
  }
};

constexpr std::int16_t kWithoutGeneration = 0;
constexpr std::int16_t kWithGeneration = 1;

template <class T>
Bytes encode_user_data(const T& value) {
  std::vector<std::byte> out;
  protocol::encode_described(protocol::erased(value), {kWithGeneration, protocol::Lengths::kFixed},
                             out);
  return Bytes(std::move(out));
}

// The versions have no number: a reader tries them.
template <class T>
std::optional<T> decode_user_data(const Bytes& bytes, std::int16_t version) {
  T value;
  const auto error = protocol::decode_described(
      protocol::erased(value), bytes, {version, protocol::Lengths::kFixed},
      protocol::Tail::kKeepPartial, protocol::Rest::kIgnored);
  if (error) return std::nullopt;
  return value;
}

}  // namespace

std::optional<Bytes> subscription_user_data(
    AssignorKind kind, const std::vector<protocol::ConsumerTopicPartitions>& owned,
    std::int32_t generation) {
  if (kind == AssignorKind::kCooperativeSticky) {
    return encode_user_data(CooperativeUserData{generation});
  }
  if (kind != AssignorKind::kSticky || generation < 0) return std::nullopt;
  StickyUserData data;
  data.generation = generation;
  for (const protocol::ConsumerTopicPartitions& one : owned) {
    data.previous_assignment.push_back({one.topic, one.partitions});
  }
  return encode_user_data(data);
}

PreviousAssignment read_sticky_user_data(const std::optional<Bytes>& user_data) {
  if (!user_data || user_data->empty()) return {};
  PreviousAssignment out;
  auto data = decode_user_data<StickyUserData>(*user_data, kWithGeneration);
  if (data) {
    out.generation = data->generation;
  } else {
    data = decode_user_data<StickyUserData>(*user_data, kWithoutGeneration);
    if (!data) return {{}, -1};
  }
  for (StickyTopic& one : data->previous_assignment) {
    out.partitions.push_back({std::move(one.topic), std::move(one.partitions)});
  }
  return out;
}

std::optional<std::int32_t> read_cooperative_user_data(const std::optional<Bytes>& user_data) {
  if (!user_data) return std::nullopt;
  const auto data = decode_user_data<CooperativeUserData>(*user_data, kWithGeneration);
  return data ? data->generation : -1;
}

}  // namespace logarium::client
