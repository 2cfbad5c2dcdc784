#include "tests/unit/engine/txn/desk.hpp"

#include <catch2/catch_test_macros.hpp>
#include <utility>

#include "engine/metadata/apply.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"

namespace logarium::txn {
namespace {

constexpr PartitionIndex kHome{0};
constexpr Uuid kStateId{7, 1};
constexpr Uuid kOrdersId{7, 2};

metadata::PartitionRecord partition_record(Uuid topic, std::int32_t number) {
  metadata::PartitionRecord partition;
  partition.partition_id = number;
  partition.topic_id = topic;
  partition.leader = number + 1;
  partition.replicas = partition.isr = {partition.leader};
  partition.leader_epoch = partition.partition_epoch = 0;
  return partition;
}

template <class Response>
Desk::Told told_by(const MessageRef& answer) {
  const auto& response = protocol::as<Response>(answer);
  return {response.error_code,
          {ProducerId(response.producer_id), ProducerEpoch(response.producer_epoch)}};
}

}  // namespace

Desk::Desk(const Config& config) : config_(config), coordinator_(config) {
  now_.wall = WallTime{seconds(1'700'000'000).ns};
  tell({metadata::TopicRecord{std::string(kStateTopic), kStateId}, partition_record(kStateId, 0),
        metadata::TopicRecord{"orders", kOrdersId}, partition_record(kOrdersId, 0),
        partition_record(kOrdersId, 1)});
  lead_on();
}

template <class Act>
void Desk::step(Act act) {
  Effects effects;
  StepContext context(now_, core_, effects);
  act(context);
  while (auto event = coordinator_.next_event()) perform(context, *event);
  while (auto request = coordinator_.next_markers()) {
    REQUIRE(in_flight.emplace(request->broker, request->body).second);
  }
}

void Desk::perform(StepContext& context, coordinator::Event& event) {
  if (const auto* answer = std::get_if<coordinator::event::Answer>(&event)) {
    answer_ = answer->response;
  } else if (auto* append = std::get_if<coordinator::event::Append>(&event)) {
    if (refuses_appends)
      return coordinator_.appended(context, {kHome, std::nullopt, ErrorCode::kNotEnoughReplicas});
    append->batch.restamp(end_, append->epoch);
    log_.push_back(append->batch);
    coordinator_.appended(context, {kHome, std::exchange(end_, append->batch.next_offset())});
    if (!holds_commits) committed_ = end_;
  } else {
    coordinator_.loaded(context, {kHome, epoch_, log_, end_, end_});
  }
  coordinator_.committed_to(context, kHome, committed_);
}

void Desk::tell(const std::vector<metadata::Record>& records) {
  const auto applied = metadata::apply_records(image_, records, {});
  REQUIRE(applied);
  image_ = applied.value().next;
  step([&](StepContext& s) { coordinator_.metadata_applied(s, image_); });
}

NewProducerId Desk::new_id() {
  return [this] { return has_producer_ids ? std::optional(ProducerId(next_id_++)) : std::nullopt; };
}

MessageRef Desk::ask(MessageRef request, std::int16_t version) {
  answer_ = nullptr;
  call_ = call_.next();
  step([&](StepContext& s) {
    coordinator_.handle(s, {call_, request, version, "", ""}, new_id());
  });
  return answer_;
}

std::optional<Desk::Told> Desk::told() const {
  if (answer_ == nullptr) return std::nullopt;
  if (protocol::is<protocol::EndTxnResponse>(*answer_))
    return told_by<protocol::EndTxnResponse>(answer_);
  if (protocol::is<protocol::InitProducerIdResponse>(*answer_))
    return told_by<protocol::InitProducerIdResponse>(answer_);
  const auto& added = protocol::as<protocol::AddPartitionsToTxnResponse>(answer_);
  return Told{
      added.results_by_topic_v3_and_below.at(0).results_by_partition.at(0).partition_error_code};
}

std::optional<Desk::Told> Desk::init(std::optional<Producer> expected, std::int16_t version) {
  auto request = std::make_shared<protocol::InitProducerIdRequest>();
  request->transactional_id = id;
  request->transaction_timeout_ms = timeout_ms;
  if (expected) {
    request->producer_id = expected->id.value();
    request->producer_epoch = expected->epoch.value();
  }
  ask(request, version);
  return told();
}

std::optional<Desk::Told> Desk::add(Producer producer,
                                    const std::vector<std::int32_t>& partitions) {
  auto request = std::make_shared<protocol::AddPartitionsToTxnRequest>();
  request->v3_and_below_transactional_id = id;
  request->v3_and_below_producer_id = producer.id.value();
  request->v3_and_below_producer_epoch = producer.epoch.value();
  request->v3_and_below_topics = {{"orders", partitions}};
  ask(request, 3);
  return told();
}

std::optional<Desk::Told> Desk::end(const Ending& ending, std::int16_t version) {
  auto request = std::make_shared<protocol::EndTxnRequest>();
  request->transactional_id = id;
  request->producer_id = ending.producer.id.value();
  request->producer_epoch = ending.producer.epoch.value();
  request->committed = ending.commits;
  ask(request, version);
  return told();
}

Producer Desk::begin() {
  const Producer producer = init().value().producer;
  REQUIRE(add(producer).value().error == ErrorCode::kNone);
  return producer;
}

void Desk::pass(Duration time) {
  const Instant until = now_.monotonic + time;
  const auto go_to = [&](Instant when) { now_ = {when, now_.wall + (when - now_.monotonic)}; };
  while (core_.timers.next_deadline() <= until) {
    go_to(core_.timers.next_deadline());
    step([&](StepContext& s) { coordinator_.on_timer(s, s.timers().fire(), new_id()); });
  }
  go_to(until);
}

std::optional<Duration> Desk::time_out() {
  std::optional<Duration> early;
  step([&](StepContext& s) { early = coordinator_.time_out(s, id, new_id()); });
  return early;
}

void Desk::commit_log() {
  holds_commits = false;
  committed_ = end_;
  step([&](StepContext& s) { coordinator_.committed_to(s, kHome, committed_); });
}

void Desk::answer_markers(ErrorCode error) {
  for (const auto& sent : std::exchange(in_flight, {})) {
    auto response = std::make_shared<protocol::WriteTxnMarkersResponse>();
    for (const auto& marker : protocol::as<protocol::WriteTxnMarkersRequest>(sent.second).markers) {
      const std::int32_t index = marker.topics.at(0).partition_indexes.at(0);
      response->markers.push_back({marker.producer_id, {{"orders", {{index, error}}}}});
    }
    step([&](StepContext& s) { coordinator_.markers_answered(s, sent.first, response); });
  }
}

void Desk::delete_orders() { tell({metadata::RemoveTopicRecord{kOrdersId}}); }

void Desk::lead_on() {
  epoch_ = epoch_.next();
  step([&](StepContext& s) { coordinator_.leadership_gained(s, {kStateId, kHome}, epoch_); });
}

void Desk::fail_over() {
  step([&](StepContext& s) { coordinator_.leadership_lost(s, kHome); });
  core_.timers = {};
  in_flight.clear();
  coordinator_ = Coordinator(config_);
  step([&](StepContext& s) { coordinator_.metadata_applied(s, image_); });
  lead_on();
}

const Transaction& Desk::stored() const {
  const Transaction* found = coordinator_.find(id);
  REQUIRE(found != nullptr);
  return *found;
}

}  // namespace logarium::txn
