// Controller: a decision is written to ZooKeeper, then reported in notes and sent to the brokers.

#include <algorithm>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/controller/notes.hpp"
#include "engine/metadata/apply.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/protocol/messages/allocate_producer_ids.hpp"
#include "engine/protocol/messages/alter_partition.hpp"
#include "engine/zk_mode/controller.hpp"
#include "engine/zk_mode/znodes.hpp"

namespace logarium::zk_mode {
namespace {

// As in Kafka, whatever leader.imbalance.check.interval.seconds says.
constexpr Duration kFirstRebalance = seconds(5);

// A partition epoch is a znode's version, so each partition changes once: by its last record.
// Whatever a leader has not asked for raises the leader epoch, which makes brokers take it.
void prepare_changes(const metadata::Image& image, bool by_leader,
                     std::vector<metadata::Record>& records) {
  std::set<PartitionRef> changed;
  for (auto record = records.rbegin(); record != records.rend(); ++record) {
    auto* change = std::get_if<metadata::PartitionChangeRecord>(&*record);
    if (change == nullptr) continue;
    const PartitionRef ref{change->topic_id, PartitionIndex(change->partition_id)};
    if (!changed.insert(ref).second) {
      *record = metadata::NoOpRecord{};
    } else if (!by_leader && change->leader == metadata::kNoLeaderChange) {
      change->leader = image.partition(ref)->leader.value_or(NodeId(metadata::kNoLeader)).value();
    }
  }
}

// A new partition begins without the brokers that are stopping, if it has others.
void spare_stopping(const std::set<NodeId>& stopping, std::vector<metadata::Record>& records) {
  const auto stops = [&](std::int32_t id) { return stopping.contains(NodeId(id)); };
  for (metadata::Record& record : records) {
    auto* fresh = std::get_if<metadata::PartitionRecord>(&record);
    if (fresh == nullptr || std::all_of(fresh->isr.begin(), fresh->isr.end(), stops)) continue;
    std::erase_if(fresh->isr, stops);
    if (stops(fresh->leader)) fresh->leader = fresh->isr.front();
  }
}

void emit(Env& env, const std::vector<Note>& notes) {
  for (const Note& note : notes) {
    const auto* committed = note.get_if<note::PartitionCommitted>();
    if (committed == nullptr || committed->partition_epoch.value() >= 0) env.port.step.note(note);
  }
}

}  // namespace

controller::View Controller::view(const Env& env, const metadata::ImageRef& next) const {
  return {next ? *next : *term_->image,
          term_->index,
          env.options.config,
          env.options.rules,
          nullptr,
          true};
}

metadata::Applied Controller::applied(const std::vector<metadata::Record>& records) const {
  const metadata::ImageRef base = term_->image ? term_->image : metadata::Image::empty();
  return metadata::apply_records(base, records,
                                 {base->position().next + 1, QuorumEpoch(term_->epoch)})
      .value();
}

void Controller::commit(Env& env, controller::Decision decision) {
  const rpc::Request& request = job_->task.request;
  const bool by_leader =
      request.body && protocol::is<protocol::AlterPartitionRequest>(*request.body);
  prepare_changes(*term_->image, by_leader, decision.records);
  spare_stopping(term_->stopping, decision.records);
  Writer writer{term_->epoch, env.options.self};
  if (request.body && protocol::is<protocol::AllocateProducerIdsRequest>(*request.body)) {
    writer.producer_id_owner =
        NodeId(protocol::as<protocol::AllocateProducerIdsRequest>(request.body).broker_id);
  }
  metadata::Applied change = applied(decision.records);
  Result<std::vector<Write>> writes = writes_for(*term_->image, change, writer);
  if (writes) {
    job_->change = std::move(change);
    job_->decision = std::move(decision);
    return write(env, std::move(writes).value());
  }
  if (request.body) {
    job_->decision.response =
        protocol::error_response(*request.body, request.api_version,
                                 protocol::ErrorCode::kPolicyViolation, writes.error().message);
  } else {
    env.port.step.warn(writes.error().message);
  }
  write(env, {});
}

void Controller::adopt(Env& env, const metadata::Applied& change, const std::set<NodeId>& greeted) {
  Term& term = *term_;
  const metadata::Delta& delta = *change.delta;
  std::set<NodeId> everybody;
  if (term.announced) {
    note_change(env, change);
  } else {
    note_takeover(env, change);
    for (const auto& broker : change.next->brokers()) everybody.insert(broker.key);
    if (env.options.config.broker.auto_leader_rebalance_enable) {
      env.port.step.rearm(term.rebalance, kFirstRebalance, cookie_of(Ask::kRebalance));
    }
  }
  term.image = change.next;
  term.index.apply(delta);
  term.restarted.clear();
  for (const auto& broker : delta.brokers) term.stopping.erase(broker.key);
  const std::set<NodeId>& fresh = std::exchange(term.announced, true) ? greeted : everybody;
  term.commands.announce(env, {*term.image, delta, term.stopping, fresh, term.complete});
  for (const auto& [topic, deletion] : term.deletions) {
    for (const auto& [broker, partitions] : deletion.replicas) {
      if (fresh.contains(broker)) term.commands.delete_replicas(env, broker, topic, partitions);
    }
  }
  for (const auto& topic : delta.topics) {
    if (!topic.removed()) continue;
    std::vector<metadata::Nodes> replicas;
    for (const metadata::PartitionPtr& one : topic.before->partitions) {
      replicas.push_back(one->replicas);
    }
    begin_deletion(env, topic.before->name, replicas);
  }
  // A config may allow an unclean election, and an election may complete a reassignment.
  const bool elected = std::ranges::any_of(delta.partitions, [](const auto& one) {
    return one.before && one.after && one.after->reassigning() && one.after->leader &&
           one.before->leader != one.after->leader;
  });
  if (elected || (!delta.configs.empty() && !term.index.leaderless().empty())) {
    tasks_.push_back({Kind::kReconcile});
  }
  if (term.index.reassigning().empty() && std::exchange(term.reassigns_listed, false)) {
    tasks_.push_back({Kind::kDelete, znode::kReassignment});
  }
}

void Controller::begin_deletion(Env& env, const std::string& topic,
                                const std::vector<metadata::Nodes>& replicas) {
  Deletion& deletion = term_->deletions[topic];
  for (const metadata::Nodes& nodes : replicas) {
    for (const NodeId node : nodes) deletion.replicas[node].push_back(deletion.partitions);
    ++deletion.partitions;
  }
  for (const auto& [broker, partitions] : deletion.replicas) {
    term_->commands.delete_replicas(env, broker, topic, partitions);
  }
}

// A broker that is gone without a controlled shutdown has lost its session.
void Controller::note_change(Env& env, const metadata::Applied& change) {
  for (const auto& broker : change.delta->brokers) {
    if (broker.removed() && !term_->stopping.contains(broker.key)) {
      env.port.step.note(note::SessionExpired{broker.key, broker.before->epoch});
    }
  }
  emit(env, controller::notes_of(*change.next, *change.delta));
}

// The first change of a term also reports all brokers, since the predecessor may not have reported
// its last changes. Those that are gone show in assignments, or in this broker's cache.
void Controller::note_takeover(Env& env, const metadata::Applied& change) {
  const metadata::Image& image = *change.next;
  std::set<NodeId> gone;
  for (const auto& partition : change.delta->partitions) {
    const metadata::Partition& before = *partition.before;
    for (const NodeId node : before.isr) {
      const bool leaves = before.leader == node || before.isr.size() > 1;
      if (leaves && image.broker(node) == nullptr) gone.insert(node);
    }
  }
  const BrokerEpoch unknown(-1);
  for (const NodeId node : gone) env.port.step.note(note::SessionExpired{node, unknown});
  for (const auto& [id, broker] : image.brokers()) {
    env.port.step.note(note::BrokerRegistered{id, broker->epoch});
    env.port.step.note(note::BrokerUnfenced{id, broker->epoch});
  }
  emit(env, controller::notes_of(image, *change.delta));
  for (const auto& [id, broker] : env.cache->brokers()) gone.insert(id);
  for (const auto& [id, topic] : image.topics()) {
    for (const metadata::PartitionPtr& one : topic->partitions) {
      gone.insert(one->replicas.begin(), one->replicas.end());
    }
  }
  std::erase_if(gone, [&](NodeId node) { return image.broker(node) != nullptr; });
  for (const NodeId node : gone) env.port.step.note(note::BrokerFenced{node, unknown});
}

}  // namespace logarium::zk_mode
