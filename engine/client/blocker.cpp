// What each client machine is waiting for.
#include "engine/client/blocker.hpp"

#include <algorithm>

#include "engine/client/consumer.hpp"
#include "engine/client/producer.hpp"

namespace logarium::client {

Blocker Blocker::on(const rpc::Outbound& outbound, rpc::Peer peer, Instant now) {
  Blocker out{.node = peer.node};
  if (outbound.status(peer) == rpc::Outbound::Status::kConnecting) {
    out.kind = Kind::kConnection;
    out.connects_again = outbound.has_failed_to_connect(peer);
  } else if (!outbound.ready(peer, now)) {
    out.kind = Kind::kReconnectBackoff;
  } else if (outbound.in_flight(peer) > 0) {
    out.kind = Kind::kResponse;
    out.connection = outbound.connection(peer);
  }
  if (const rpc::AuthenticationFailure* failure = outbound.authentication_failure(peer)) {
    out.error = static_cast<ErrorCode>(failure->error);
  }
  return out;
}

// A refused login is the cause of the wait, whatever error came before it.
static void add_error(Blocker& blocker, ErrorCode error) {
  if (blocker.error == ErrorCode::kNone) blocker.error = error;
}

Blocker CoordinatorLink::blocker(const rpc::Outbound& outbound, Instant now) const {
  const rpc::Lane lane = of_consumer() ? rpc::Lane::kGroup : rpc::Lane::kMain;
  Blocker out =
      node_ ? Blocker::on(outbound, {*node_, lane}, now) : Blocker{.kind = Blocker::Kind::kLookup};
  if (!node_ && asking_) {
    out.asked = asked_;
    out.connects_again = Blocker::on(outbound, {asked_}, now).connects_again;
  }
  out.role = use_ == Use::kTransaction ? Blocker::Role::kTransactionCoordinator
                                       : Blocker::Role::kGroupCoordinator;
  return out;
}

Blocker TransactionManager::blocker(const rpc::Outbound& outbound, Instant now) const {
  const bool sends_offsets = offsets_ && group_added_ && group_;
  Blocker out = (sends_offsets ? *group_ : coordinator_).blocker(outbound, now);
  if (out.kind == Blocker::Kind::kNothing && retry_at_ > now) {
    out.kind = Blocker::Kind::kRetryBackoff;
  }
  add_error(out, error_ == ErrorCode::kNone ? last_error_ : error_);
  return out;
}

Blocker Producer::blocker(const Outlook& view, const PartitionQueue& queue) const {
  std::optional<NodeId> node;
  for (const SentRequest& request : requests_) {
    const bool carries =
        std::any_of(request.batches.begin(), request.batches.end(),
                    [&](const auto& one) { return &partitions_[one.slot] == &queue; });
    if (carries && !node) node = request.node;
  }
  const auto slot = static_cast<std::uint32_t>(&queue - partitions_.data());
  if (!node && transactions_ && !transactions_->may_send(slot)) {
    return transactions_->blocker(view.outbound, view.now);
  }
  if (!node && !may_send()) {
    return {.kind = Blocker::Kind::kProducerId,
            .asked = id_asked_ ? std::optional(id_asked_of_) : std::nullopt};
  }
  const PartitionInfo* info = view.metadata.find(queue.topic, queue.partition);
  const bool sent = node.has_value();
  if (!sent && info != nullptr) node = info->leader;
  Blocker out = node ? Blocker::on(view.outbound, {*node}, view.now)
                     : Blocker{.kind = Blocker::Kind::kMetadata};
  add_error(out, queue.last_error);
  if (const TopicInfo* topic = view.metadata.find(queue.topic)) {
    out.partition = PartitionRef{topic->id, queue.partition};
  }
  if (node && !sent && !queue.waiting.empty() && queue.waiting.front().retry_at > view.now) {
    out.kind = Blocker::Kind::kRetryBackoff;
  } else if (out.kind == Blocker::Kind::kNothing && !queue.waiting.empty()) {
    out.kind = Blocker::Kind::kLinger;
  }
  const auto oldest = std::find_if(requests_.begin(), requests_.end(),
                                   [&](const SentRequest& one) { return one.node == node; });
  if (oldest == requests_.end()) return out;
  const Lane& lane = *std::ranges::find(lanes_, oldest->node, &Lane::node);
  if (lane.request_full) {
    out.window = Blocker::Window::kRequestSize;
  } else if (is_full() && lane.in_flight < config_.max_in_flight_requests_per_connection) {
    out.window = Blocker::Window::kBufferMemory;
  } else if (queue.waiting.size() <= 1 && !is_full()) {
    out.window = Blocker::Window::kNone;  // the next request takes all that waits
  }
  for (const SentBatch& batch : oldest->batches) {
    out.ahead.push_back({batch.topic, partitions_[batch.slot].partition});
  }
  return out;
}

Blocker Producer::blocker(const Outlook& view, std::optional<PartitionRef> partition) const {
  const TopicInfo* topic = partition ? view.metadata.find(partition->topic) : nullptr;
  const PartitionQueue* own = nullptr;
  for (const TopicState& state : topics_) {
    if (topic == nullptr || state.name != topic->name) continue;
    const auto index = static_cast<std::size_t>(partition->partition.value());
    const std::uint32_t slot = index < state.slots.size() ? state.slots[index] : kNoSlot;
    if (slot != kNoSlot) own = &partitions_[slot];
  }
  if (own != nullptr && (!own->waiting.empty() || !own->on_wire.empty()))
    return blocker(view, *own);
  // Its records may wait for buffer.memory, or its transaction for the batches of any partition.
  if (!expiry_.empty() && (!partition || !line_.empty())) {
    return blocker(view, partitions_[expiry_.front().slot]);
  }
  if (!line_.empty()) {
    const auto& call = *line_.front().call;
    const TopicInfo* known = view.metadata.find(call.topic);
    const bool missing =
        known != nullptr &&
        (known->error == ErrorCode::kUnknownTopicOrPartition ||
         (call.partition && view.metadata.find(call.topic, *call.partition) == nullptr));
    return {.kind = Blocker::Kind::kMetadata,
            .error = missing ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kNone};
  }
  if (own != nullptr) return blocker(view, *own);
  return transactions_ ? transactions_->blocker(view.outbound, view.now) : Blocker{};
}

Blocker Consumer::coordinator_blocker(const Outlook& view) const {
  if (!group_) return {};
  Blocker out = group_->link.blocker(view.outbound, view.now);
  add_error(out, group_->commits.last_error());
  const auto* classic = std::get_if<Membership>(&group_->place);
  if (classic != nullptr && classic->joining() && out.kind == Blocker::Kind::kResponse)
    out.rebalance_timeout_ms = config_.max_poll_interval_ms;
  out.unread_join = group_->unread_join.has_value();
  out.heartbeats = classic != nullptr && classic->has_session();
  out.commits_first = group_->commits.has(OffsetCommits::Purpose::kRebalance);
  return out;
}

Blocker Consumer::blocker(const Outlook& view, PartitionRef partition) const {
  const std::optional<std::uint32_t> slot = find(partition);
  if (!slot && !group_) return {.kind = Blocker::Kind::kMetadata};
  const bool commits = group_ && group_->preparation == GroupSide::Preparation::kCommitting;
  if (!slot || gives_up_all() ||
      (commits && std::ranges::binary_search(group_->leaving, partitions_[*slot].name))) {
    const auto* classic = std::get_if<Membership>(&group_->place);
    const TopicInfo* topic = view.metadata.find(partition.topic);
    const bool known =
        topic != nullptr && partition.partition.value() < std::ssize(topic->partitions);
    return {.kind = Blocker::Kind::kAssignment,
            .skipped_assignment = classic != nullptr && classic->skipped_assignment() && known,
            .learns_at = known ? std::nullopt : std::optional(view.metadata.due())};
  }
  const Partition& p = partitions_[*slot];
  if (lacks_offset() || (p.state == State::kFailed && !policy()))
    return {.kind = Blocker::Kind::kPosition};
  if (const std::optional<Blocker> other = behind_offsets(view, p)) return *other;
  // The next fetch from a broker waits until the application has taken all of the last one.
  for (const Fetched& one : fetched_) {
    const bool ahead = one.from == p.session && p.last_error == ErrorCode::kNone;
    if (p.state == State::kFetching && (one.slot == *slot || ahead))
      return {.kind = Blocker::Kind::kPoll,
              .node = one.from,
              .deferred = waiting_ && waiting_->blocked_until
                              ? Blocker::Deferred::kPollForCoordinator
                              : Blocker::Deferred::kNo};
  }
  return request_blocker(view, p);
}

// Empty unless the partition waits for the committed offset of another one.
std::optional<Blocker> Consumer::behind_offsets(const Outlook& view, const Partition& p) const {
  if (!group_ || p.needs_committed() || defers_positions() != Blocker::Deferred::kNo)
    return std::nullopt;
  const auto is_idle = [&p](const FetchSession& session) {
    return session.node == p.session && !session.in_flight && session.buffered == 0;
  };
  const bool held = p.state == State::kReset ? !p.asking
                                             : group_->fetches_held_until != kNever &&
                                                   std::ranges::any_of(sessions_, is_idle);
  const bool blocked = p.state == State::kFetching && waiting_ && waiting_->blocked_until;
  const Partition* awaited = held || blocked ? awaited_offset() : nullptr;
  if (awaited == nullptr) return std::nullopt;
  Blocker out = request_blocker(view, *awaited);
  out.deferred = held ? Blocker::Deferred::kRequestForOffsets : Blocker::Deferred::kPollForOffsets;
  return out;
}

Blocker Consumer::request_blocker(const Outlook& view, const Partition& p) const {
  const PartitionInfo* info = view.metadata.find(p.name.topic, p.name.partition);
  Blocker out{.kind = Blocker::Kind::kMetadata};
  if (p.needs_committed()) {
    out = group_ ? group_->link.blocker(view.outbound, view.now) : Blocker{};
  } else if (p.asking && p.state != State::kFetching) {
    out = Blocker::on(view.outbound, {p.asked}, view.now);
  } else if (p.session) {
    out = Blocker::on(view.outbound, {*p.session}, view.now);
  } else if (info != nullptr && info->leader) {
    out = Blocker::on(view.outbound, {*info->leader}, view.now);
  }
  if ((p.state == State::kReset || p.state == State::kValidate) && !p.asking)
    out.deferred = defers_positions();
  add_error(out, p.last_error);
  if (p.retry_at > view.now && out.kind == Blocker::Kind::kNothing) {
    out.kind = Blocker::Kind::kRetryBackoff;
  }
  return out;
}

}  // namespace logarium::client
