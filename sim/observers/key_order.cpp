#include "sim/observers/key_order.hpp"

#include "engine/base/hash.hpp"
#include "engine/client/command.hpp"
#include "engine/protocol/records.hpp"
#include "sim/workload/record_value.hpp"

namespace logarium::run {

void KeyOrder::created(const history::History& history, PartitionRef ref) {
  const history::Partition& partition = history.partitions().at(ref);
  const PartitionRef first = history.partitions_of(partition.topic).front();
  if (history.partitions().at(first).created < partition.created ||
      watched_.contains(partition.topic))
    topics_.try_emplace(ref.topic);
}

void KeyOrder::polled(const history::History& history, history::ReaderId reader,
                      const client::PolledBatch& batch, const PlaceOf& place_of) {
  std::map<Key, Latest>& keys = topics_.at(batch.ref.topic);
  const history::Reading* reading = history.reading(reader, batch.ref);
  const LeaderEpoch epoch = batch.batch.partition_leader_epoch;
  protocol::RecordReader records(batch.batch);
  for (protocol::RecordView record; records.next(record);) {
    if (record.offset < batch.from || record.offset >= batch.next || !record.key) continue;
    const std::optional<workload::Uid> uid = workload::uid_of(record);
    const bool repeated = reading != nullptr &&
                          reading->deliveries.at({epoch, record.offset, record.offset + 1}).first !=
                              history::Deliveries::State::kUndelivered;
    const std::optional<Place> place = uid && !repeated ? place_of(*uid) : std::nullopt;
    if (!place) continue;
    const Latest own{place->order, batch.ref.partition};
    Latest& latest =
        keys.try_emplace({reader, place->source, hash_bytes(*record.key)}, own).first->second;
    if (own.order >= latest.order) {
      latest = own;
    } else if (own.partition != latest.partition) {
      ++reordered_[{reader, batch.partition.topic}];
    }
  }
}

}  // namespace logarium::run
