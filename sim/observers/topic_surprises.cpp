#include "sim/observers/topic_surprises.hpp"

#include <algorithm>

#include "engine/protocol/codec.hpp"
#include "engine/protocol/messages/create_topics.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/records.hpp"
#include "engine/replica/partition.hpp"
#include "sim/checkers/liveness.hpp"

namespace logarium::run {
namespace {

bool is_invalid_record(const Note& note) {
  const auto* answered = note.get_if<note::ProduceAnswered>();
  return answered != nullptr &&
         answered->error == static_cast<std::int16_t>(protocol::ErrorCode::kInvalidRecord);
}

bool lacks_key(const protocol::Batch& batch) {
  protocol::RecordReader reader(batch);
  for (protocol::RecordView record; reader.next(record);) {
    if (!record.key) return true;
  }
  return false;
}

// The leader checks the size again if it changes the codec.
std::int64_t greatest_size(const protocol::Batch& batch, const log::Config& config) {
  std::size_t payload = batch.payload().size();
  if (batch.readable() && config.codec && *config.codec != batch.codec() &&
      batch.codec() != protocol::Codec::kNone) {
    if (const auto records = protocol::decompress(batch.codec(), batch.payload().view());
        records.ok()) {
      const std::vector<std::byte>& plain = records.value();
      payload = std::max(payload, *config.codec == protocol::Codec::kNone
                                      ? plain.size()
                                      : protocol::compress(*config.codec, plain).size());
    }
  }
  return static_cast<std::int64_t>(batch.size_bytes() - batch.payload().size() + payload);
}

// A simulated producer's request has the topic id in any version.
void on_produce(const Scene& scene, const world::EventView& event,
                const protocol::ProduceRequest& request, TopicSurprises& out) {
  // A batch of a transaction is refused only after its verification.
  if (request.acks != 0 && !request.transactional_id &&
      std::ranges::none_of(event.effects->notes, is_invalid_record))
    return;
  for (const auto& topic : request.topic_data) {
    for (const auto& data : topic.partition_data) {
      const PartitionRef ref{topic.topic_id, PartitionIndex(data.index)};
      const checkers::PartitionState* known = scene.state.find(ref);
      if (known == nullptr || known->leader != scene.state.node(event.node).id) continue;
      const replica::Partition* leader = checkers::partition_at(scene.world, ref, event.node);
      if (leader == nullptr || !data.records || data.records->empty()) continue;
      const log::Config& config = *leader->topic().log;
      const protocol::Batch& batch = data.records->front();
      if (greatest_size(batch, config) > config.max_message_bytes) {
        if (request.acks == 0) out.too_large[known->promise.name] = config.max_message_bytes;
      } else if (config.compacted && lacks_key(batch)) {
        out.need_keys.insert(known->promise.name);
      }
    }
  }
}

}  // namespace

void TopicSurprises::on_event(const Scene& scene, const world::EventView& event) {
  const auto* received = std::get_if<Received>(event.input);
  if (received == nullptr) return;
  const Message& message = *received->frame.body;
  if (protocol::is<protocol::ProduceRequest>(message))
    return on_produce(scene, event, protocol::as<protocol::ProduceRequest>(message), *this);
  if (!protocol::is<protocol::CreateTopicsRequest>(message)) return;
  const std::vector<checkers::NodeState>& nodes = scene.state.nodes();
  if (event.origin.node < nodes.size() && nodes[event.origin.node].is_broker()) return;
  for (const auto& topic : protocol::as<protocol::CreateTopicsRequest>(message).topics)
    requested[topic.name].insert(event.time);
}

}  // namespace logarium::run
