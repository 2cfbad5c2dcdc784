#include "engine/live/node_meters.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/live/old_elections.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/message_tools.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/raft/quorum.hpp"
#include "engine/server/server_node.hpp"

namespace logarium::live {
namespace {

using ErrorCounts = std::map<std::int16_t, std::int64_t>;

// Kafka's counters of failed requests leave out the errors that it expects of an append or a read,
// and those that arise before or after it.
bool counts_as_failed(protocol::ErrorCode error, bool produce) {
  using enum protocol::ErrorCode;
  static constexpr std::array kExpected{kNone,
                                        kUnknownTopicOrPartition,
                                        kUnknownTopicId,
                                        kNotLeaderOrFollower,
                                        kKafkaStorageError,
                                        kUnknownLeaderEpoch,
                                        kFencedLeaderEpoch,
                                        kReplicaNotAvailable,
                                        kInconsistentTopicId,
                                        kOffsetOutOfRange,
                                        kMessageTooLarge,
                                        kRecordListTooLarge,
                                        kInvalidRequiredAcks,
                                        kInvalidTopicException,
                                        kUnsupportedCompressionType,
                                        kInvalidTxnState,
                                        kTransactionAbortable,
                                        kInvalidProducerIdMapping,
                                        kTransactionalIdAuthorizationFailed,
                                        kTopicAuthorizationFailed,
                                        kRequestTimedOut,
                                        kNotEnoughReplicasAfterAppend};
  return std::ranges::count(kExpected, error) == 0 && !(produce && error == kCorruptMessage);
}

// Counts every error code of a message, NONE too, as Kafka does.
class ErrorCounter final : public protocol::FieldVisitor {
 public:
  explicit ErrorCounter(ErrorCounts& counts) : counts_(counts) {}

 private:
  using Field = protocol::FieldInfo;
  void number(const Field& field, std::int64_t& value) override {
    if (field.type == protocol::FieldType::kErrorCode) ++counts_[static_cast<std::int16_t>(value)];
  }
  void text(const Field&, std::string&) override {}
  void uuid(const Field&, Uuid&) override {}
  void bytes(const Field&, Bytes&) override {}
  void records(const Field&, protocol::Records&) override {}
  bool presence(const Field&, bool present) override { return present; }
  std::size_t open_list(const Field&, std::size_t size) override { return size; }
  void close_list(const Field&) override {}
  void open_struct(const Field&) override {}
  void close_struct(const Field&) override {}

  ErrorCounts& counts_;
};

std::string_view api_name_of(const Message& message) {
  return protocol::name_of(static_cast<protocol::ApiKey>(message.api_key()));
}

std::int64_t batch_bytes_of(const std::optional<protocol::Records>& records) {
  return records ? static_cast<std::int64_t>(protocol::size_bytes(*records)) : 0;
}

std::int64_t replicated_bytes_of(const protocol::FetchResponse& response) {
  std::int64_t bytes = 0;
  for (const auto& topic : response.responses) {
    if (topic.topic_id == kMetadataPartition.topic) continue;
    for (const auto& partition : topic.partitions) bytes += batch_bytes_of(partition.records);
  }
  return bytes;
}

void report_quantiles(MetricsPage& page, const Metric& metric, std::string_view request,
                      std::vector<Duration> times) {
  // The labels are spelt as the exporter spells them.
  constexpr std::array<std::pair<std::string_view, std::size_t>, 6> kPerMille{
      {{"0.50", 500}, {"0.75", 750}, {"0.95", 950}, {"0.98", 980}, {"0.99", 990}, {"0.999", 999}}};
  if (times.empty()) return;
  std::sort(times.begin(), times.end());
  for (const auto& [quantile, per_mille] : kPerMille) {
    page.add(metric, times[(times.size() * per_mille + 999) / 1000 - 1],
             {{"request", request}, {"quantile", quantile}});
  }
}

}  // namespace

// ---- counting -----------------------------------------------------------------------------------

void NodeMeters::stepped(Instant began, const Input& input, const std::vector<Note>& notes) {
  if (const auto* arrived = std::get_if<Received>(&input)) received(began, *arrived);
  OldElections elections;
  for (const Note& note : notes) {
    if (!elections.is_old(note)) noted(note);
  }
}

std::string_view NodeMeters::name_of(Fetcher fetcher) {
  if (fetcher == Fetcher::kNone) return {};
  return fetcher == Fetcher::kConsumer ? "FetchConsumer" : "FetchFollower";
}

void NodeMeters::received(Instant now, const Received& input) {
  const Message& message = *input.frame.body;
  if (opened_by_node(input.connection)) {
    if (!protocol::is<protocol::FetchResponse>(message)) return;
    replication_bytes_in_ += replicated_bytes_of(protocol::as<protocol::FetchResponse>(message));
    return;
  }
  Waiting waiting{.correlation_id = input.frame.correlation_id, .since = now};
  if (protocol::is<protocol::FetchRequest>(message)) {
    const auto& fetch = protocol::as<protocol::FetchRequest>(message);
    const bool replica = fetch.replica_id >= 0 || fetch.replica_state.replica_id >= 0;
    waiting.fetcher = replica ? Fetcher::kFollower : Fetcher::kConsumer;
    if (raft::Quorum::is_metadata_fetch(message)) waiting.fetcher = Fetcher::kQuorum;
  }
  for (const std::string_view kind : {api_name_of(message), name_of(waiting.fetcher)}) {
    if (!kind.empty()) ++requests_[kind].by_version[input.frame.api_version];
  }
  if (protocol::is<protocol::ProduceRequest>(message)) {
    const auto& produce = protocol::as<protocol::ProduceRequest>(message);
    count_produce(produce);
    if (produce.acks == 0) return;
  }
  waiting_[input.connection].push_back(waiting);
}

void NodeMeters::answered(Instant now, const Send& response) {
  const auto at = waiting_.find(response.connection);
  if (at == waiting_.end() || at->second.empty()) return;
  const Waiting waiting = at->second.front();
  if (waiting.correlation_id != response.frame.correlation_id) return;
  at->second.pop_front();
  const Message& message = *response.frame.body;
  for (const std::string_view kind : {api_name_of(message), name_of(waiting.fetcher)}) {
    if (kind.empty()) continue;
    Requests& requests = requests_[kind];
    const std::size_t place = static_cast<std::size_t>(requests.answered++) % kTimesMax;
    if (place == requests.times.size()) {
      requests.times.emplace_back();
      requests.throttles.emplace_back();
    }
    requests.times[place] = now - waiting.since;
    requests.throttles[place] = milliseconds(std::max(message.throttle_ms(), 0));
  }
  Requests& requests = requests_[api_name_of(message)];
  // A walk copies its message, so the two that come most often are read directly.
  if (protocol::is<protocol::ProduceResponse>(message)) {
    count_answer(protocol::as<protocol::ProduceResponse>(message), requests);
  } else if (protocol::is<protocol::FetchResponse>(message)) {
    count_answer(protocol::as<protocol::FetchResponse>(message), waiting.fetcher, requests);
  } else {
    ErrorCounter counter(requests.by_error);
    protocol::wire_message(message).walk(counter, response.frame.api_version);
  }
}

void NodeMeters::count_produce(const protocol::ProduceRequest& request) {
  for (const auto& data : request.topic_data) {
    const Uuid topic = topic_of(data.topic_id, data.name);
    for (const auto& partition : data.partition_data) {
      count(topic, &Traffic::produces, 1);
      if (!isr_sizes_.contains({topic, PartitionIndex(partition.index)})) continue;
      count(topic, &Traffic::bytes_in, batch_bytes_of(partition.records));
    }
  }
}

void NodeMeters::count_answer(const protocol::ProduceResponse& response, Requests& requests) {
  for (const auto& data : response.responses) {
    for (const auto& partition : data.partition_responses) {
      ++requests.by_error[static_cast<std::int16_t>(partition.error_code)];
      if (!counts_as_failed(partition.error_code, true)) continue;
      count(topic_of(data.topic_id, data.name), &Traffic::failed_produces, 1);
    }
  }
}

void NodeMeters::count_answer(const protocol::FetchResponse& response, Fetcher fetcher,
                              Requests& requests) {
  ++requests.by_error[static_cast<std::int16_t>(response.error_code)];
  for (const auto& data : response.responses) {
    const Uuid topic = topic_of(data.topic_id, data.topic);
    for (const auto& partition : data.partitions) {
      ++requests.by_error[static_cast<std::int16_t>(partition.error_code)];
      if (fetcher == Fetcher::kQuorum) continue;
      const std::int64_t bytes = batch_bytes_of(partition.records);
      count(topic, &Traffic::fetches, 1);
      if (counts_as_failed(partition.error_code, false)) {
        count(topic, &Traffic::failed_fetches, 1);
      }
      if (fetcher == Fetcher::kConsumer) count(topic, &Traffic::bytes_out, bytes);
      if (fetcher == Fetcher::kFollower) replication_bytes_out_ += bytes;
    }
  }
}

void NodeMeters::noted(const Note& note) {
  if (const auto* appended = note.get_if<note::Appended>()) {
    if (appended->role != note::Role::kLeader || appended->partition == kMetadataPartition) return;
    count(topic_of(appended->partition.topic, {}), &Traffic::messages_in,
          appended->next - appended->base);
  } else if (const auto* isr = note.get_if<note::IsrState>()) {
    const int size = std::popcount(isr->committed.value());
    int& before = isr_sizes_.try_emplace(isr->partition, size).first->second;
    isr_shrinks_ += size < before ? 1 : 0;
    isr_expands_ += size > before ? 1 : 0;
    before = size;
  } else if (const auto* follower = note.get_if<note::BecameFollower>()) {
    isr_sizes_.erase(follower->partition);
  } else if (const auto* deleted = note.get_if<note::ReplicaDeleted>()) {
    isr_sizes_.erase(deleted->partition);
  } else if (const auto* committed = note.get_if<note::PartitionCommitted>()) {
    const bool unclean = committed->election == note::ElectionKind::kUnclean ||
                         committed->election == note::ElectionKind::kLastKnown;
    unclean_elections_ += unclean ? 1 : 0;
  } else if (note.is<note::MetadataApplied>()) {
    std::erase_if(topics_,
                  [this](const auto& entry) { return topic_of(entry.first, {}) == kZeroUuid; });
  }
}

Uuid NodeMeters::topic_of(Uuid id, const std::string& name) const {
  const metadata::ImageRef image = node_.image();
  if (!image) return kZeroUuid;
  const metadata::Topic* topic = id == kZeroUuid ? image->topic(name) : image->topic(id);
  return topic == nullptr ? kZeroUuid : topic->id;
}

void NodeMeters::count(Uuid topic, Counter counter, std::int64_t amount) {
  all_topics_.*counter += amount;
  if (topic != kZeroUuid) topics_[topic].*counter += amount;
}

// ---- reporting ----------------------------------------------------------------------------------

void NodeMeters::report(MetricsPage& page) const {
  report_requests(page);
  if (node_.controller() != nullptr || node_.zookeeper_mode() != nullptr) {
    page.add({"kafka_controller_controllerstats_uncleanleaderelections_total",
              "Unclean leader elections (outside the ISR and ELR) by this controller."},
             unclean_elections_);
  }
  if (node_.replicas() == nullptr) return;
  report_traffic(page);
  page.add({"kafka_server_brokertopicmetrics_replicationbytesin_total",
            "Bytes of batches fetched from leaders."},
           replication_bytes_in_);
  page.add({"kafka_server_brokertopicmetrics_replicationbytesout_total",
            "Bytes of batches sent to followers."},
           replication_bytes_out_);
  page.add({"kafka_server_replicamanager_isrshrinks_total",
            "ISR shrinks of partitions that this broker leads."},
           isr_shrinks_);
  page.add({"kafka_server_replicamanager_isrexpands_total",
            "ISR expansions of partitions that this broker leads."},
           isr_expands_);
}

void NodeMeters::report_requests(MetricsPage& page) const {
  for (const auto& [kind, requests] : requests_) {
    for (const auto& [version, count] : requests.by_version) {
      page.add({"kafka_network_requestmetrics_requests_total", "Requests received."}, count,
               {{"request", kind}, {"version", std::to_string(version)}});
    }
    for (const auto& [code, count] : requests.by_error) {
      const std::string_view error = protocol::name_of(static_cast<protocol::ErrorCode>(code));
      page.add({"kafka_network_requestmetrics_errors_total",
                "Error codes in responses, including NONE."},
               count, {{"request", kind}, {"error", error}});
    }
    page.add({"kafka_network_requestmetrics_totaltimems_count", "Requests that were answered."},
             requests.answered, {{"request", kind}});
    report_quantiles(page,
                     {"kafka_network_requestmetrics_totaltimems",
                      "Request latency in milliseconds, over the last 1024 requests."},
                     kind, requests.times);
    report_quantiles(page,
                     {"kafka_network_requestmetrics_throttletimems",
                      "Quota throttle time in milliseconds, over the last 1024 requests."},
                     kind, requests.throttles);
  }
}

void NodeMeters::report_traffic(MetricsPage& page) const {
  constexpr std::array<std::pair<Metric, Counter>, 7> kCounters{{
      {{"kafka_server_brokertopicmetrics_messagesin_total", "Records appended as the leader."},
       &Traffic::messages_in},
      {{"kafka_server_brokertopicmetrics_bytesin_total",
        "Bytes of batches produced to partitions that this broker leads."},
       &Traffic::bytes_in},
      {{"kafka_server_brokertopicmetrics_bytesout_total", "Bytes of batches sent to consumers."},
       &Traffic::bytes_out},
      {{"kafka_server_brokertopicmetrics_totalproducerequests_total",
        "Partitions in Produce requests."},
       &Traffic::produces},
      {{"kafka_server_brokertopicmetrics_failedproducerequests_total",
        "Partitions with an error in Produce responses."},
       &Traffic::failed_produces},
      {{"kafka_server_brokertopicmetrics_totalfetchrequests_total",
        "Partitions in Fetch responses."},
       &Traffic::fetches},
      {{"kafka_server_brokertopicmetrics_failedfetchrequests_total",
        "Partitions with an error in Fetch responses."},
       &Traffic::failed_fetches},
  }};
  const metadata::ImageRef image = node_.image();
  for (const auto& [metric, counter] : kCounters) {
    page.add(metric, all_topics_.*counter);
    for (const auto& [id, traffic] : topics_) {
      const metadata::Topic* topic = image ? image->topic(id) : nullptr;
      if (topic != nullptr) page.add(metric, traffic.*counter, {{"topic", topic->name}});
    }
  }
}

}  // namespace logarium::live
