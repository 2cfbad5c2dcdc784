#include "engine/protocol/messages/write_txn_markers.hpp"

#include "engine/protocol/codec/wire.hpp"

namespace logarium::protocol {

template <class V, class M>
void WriteTxnMarkersRequest::WritableTxnMarkerTopic::describe(V& v, M& m) {
  v("Name", m.name, since(0));
  v("PartitionIndexes", m.partition_indexes, since(0));
}

template <class V, class M>
void WriteTxnMarkersRequest::WritableTxnMarker::describe(V& v, M& m) {
  v("ProducerId", m.producer_id, since(0));
  v("ProducerEpoch", m.producer_epoch, since(0));
  v("TransactionResult", m.transaction_result, since(0));
  v("Topics", m.topics, since(0));
  v("CoordinatorEpoch", m.coordinator_epoch, since(0));
  v("TransactionVersion", m.transaction_version, since(2));
}

template <class V, class M>
void WriteTxnMarkersRequest::describe(V& v, M& m) {
  v("Markers", m.markers, since(0));
}

template <class V, class M>
void WriteTxnMarkersResponse::WritableTxnMarkerPartitionResult::describe(V& v, M& m) {
  v("PartitionIndex", m.partition_index, since(0));
  v("ErrorCode", m.error_code, since(0));
}

template <class V, class M>
void WriteTxnMarkersResponse::WritableTxnMarkerTopicResult::describe(V& v, M& m) {
  v("Name", m.name, since(0));
  v("Partitions", m.partitions, since(0));
}

template <class V, class M>
void WriteTxnMarkersResponse::WritableTxnMarkerResult::describe(V& v, M& m) {
  v("ProducerId", m.producer_id, since(0));
  v("Topics", m.topics, since(0));
}

template <class V, class M>
void WriteTxnMarkersResponse::describe(V& v, M& m) {
  v("Markers", m.markers, since(0));
}

template struct Wire<WriteTxnMarkersRequest, ApiKey::kWriteTxnMarkers,
                     Message::Direction::kRequest>;
template struct Wire<WriteTxnMarkersResponse, ApiKey::kWriteTxnMarkers,
                     Message::Direction::kResponse>;

}  // namespace logarium::protocol
