// Controller: what it makes of the znodes that it has read.

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/config/rules.hpp"
#include "engine/controller/leadership.hpp"
#include "engine/controller/notes.hpp"
#include "engine/controller/reassignment.hpp"
#include "engine/controller/topics.hpp"
#include "engine/metadata/apply.hpp"
#include "engine/zk_mode/controller.hpp"
#include "engine/zk_mode/entities.hpp"
#include "engine/zk_mode/znodes.hpp"

namespace logarium::zk_mode {
namespace {

std::map<NodeId, metadata::Broker> registered_brokers(Env& env, const Reading& reading) {
  std::map<NodeId, metadata::Broker> brokers;
  for (const std::string& name : reading.children(znode::kBrokers)) {
    const std::string path = znode::child(znode::kBrokers, name);
    const Found* found = reading.find(path);
    if (found == nullptr) continue;
    const std::int64_t id = parse_decimal(name).value_or(-1);
    const bool is_id = id >= 0 && id <= std::numeric_limits<std::int32_t>::max();
    Result<metadata::Broker> broker =
        is_id ? parse_broker(found->data) : Error{"it is no broker id"};
    if (!broker) {
      env.port.step.warn(fmt::format("{} has no effect: {}", path, broker.error().message));
      continue;
    }
    broker.value().id = NodeId(static_cast<std::int32_t>(id));
    broker.value().epoch = BrokerEpoch(found->stat.czxid);
    broker.value().fenced = false;
    brokers[broker.value().id] = broker.value();
  }
  return brokers;
}

// The assignment, with the states of the partitions from `first` on.
Result<Assignment> topic_in(const Reading& reading, const std::string& name, const Found& found,
                            std::size_t first) {
  if (const std::string wrong = controller::topic_name_error(name); !wrong.empty()) {
    return Error{wrong};
  }
  Result<Assignment> topic = parse_assignment(found.data);
  for (std::size_t i = first; topic && i < topic.value().partitions.size(); ++i) {
    metadata::Partition& partition = topic.value().partitions[i];
    const Found* state = reading.find(znode::state(name, static_cast<std::int32_t>(i)));
    partition.leader_epoch = LeaderEpoch(-1);
    partition.partition_epoch = PartitionEpoch(state == nullptr ? -1 : state->stat.version);
    const Result<> parsed = state == nullptr ? Ok{} : parse_state(state->data, partition);
    if (!parsed)
      return Error{fmt::format("the state of partition {}: {}", i, parsed.error().message)};
  }
  return topic;
}

// A controller that sees a broker restart rewrites the state of each partition with that broker in
// its ISR. So a member whose registration is newer than the state has restarted unseen.
Restarted restarted_unseen(const metadata::Image& image, const Reading& reading) {
  Restarted restarted;
  for (const auto& [id, topic] : image.topics()) {
    for (std::int32_t i = 0; std::cmp_less(i, topic->partitions.size()); ++i) {
      const Found* state = reading.find(znode::state(topic->name, i));
      for (const NodeId node : topic->partition(PartitionIndex(i))->isr) {
        const metadata::Broker* broker = image.broker(node);
        if (broker == nullptr || broker->epoch.value() < state->stat.mzxid) continue;
        restarted[{id, PartitionIndex(i)}].push_back(node);
      }
    }
  }
  return restarted;
}

// The predecessor has reported all that reached this broker's cache, and perhaps no more.
void note_unreported(Env& env, const metadata::Image& image) {
  metadata::Delta delta = *difference(*env.cache, image);
  delta.brokers.clear();
  std::erase_if(delta.partitions, [](const auto& change) {
    return change.before && change.after && change.before->replicas == change.after->replicas &&
           change.before->partition_epoch == change.after->partition_epoch;
  });
  // The predecessor may have elected a broker whose return it has not reported either.
  for (const auto& [id, broker] : image.brokers()) {
    const auto leads = [node = id](const auto& change) {
      return change.after && change.after->leader == node;
    };
    if (env.cache->broker(id) == nullptr && std::ranges::any_of(delta.partitions, leads)) {
      env.port.step.note(note::BrokerUnfenced{id, broker->epoch});
    }
  }
  // It may have reported other replicas since, and an ISR is reported by position.
  std::vector<Note> notes;
  for (const auto& change : delta.partitions) {
    if (change.before && change.after && change.before->replicas == change.after->replicas) {
      controller::note_assignment(change.key, *change.after, notes);
    }
  }
  std::ranges::copy(controller::notes_of(image, delta), std::back_inserter(notes));
  for (const Note& note : notes) {
    const auto* committed = note.get_if<note::PartitionCommitted>();
    const bool stateless = committed != nullptr && committed->partition_epoch.value() < 0;
    // A cache does not know of reassignments.
    if (!stateless && !note.is<note::ReassignmentCompleted>()) env.port.step.note(note);
  }
}

}  // namespace

void Controller::load(Env& env) {
  const Reading& reading = job_->reading;
  std::vector<metadata::Record> records;
  std::vector<Write> ids;
  for (const std::string& name : reading.children(znode::kTopics))
    add_topic(env, name, records, ids);
  if (!ids.empty()) {
    term_->deletions.clear();
    tasks_.push_front({Kind::kLoad});
    return write(env, std::move(ids));
  }
  for (const auto& [id, broker] : registered_brokers(env, reading)) {
    records.emplace_back(metadata::to_record(broker));
  }
  for (const std::string& entity : reading.entities()) {
    if (!znode::below("topics", entity).empty()) continue;
    add_entity_records(env.port.step, metadata::Image(), reading, entity, records);
  }
  const Found* block = reading.find(znode::kProducerIds);
  const Result<std::int64_t> next_id = parse_producer_ids(block == nullptr ? "" : block->data);
  if (!next_id) {
    env.events.emplace_back(event::Failed{
        fmt::format("cannot use {}: {}", znode::kProducerIds, next_id.error().message)});
    return;
  }
  records.emplace_back(metadata::ProducerIdsRecord{.next_producer_id = next_id.value()});
  term_->image = applied(records).next;
  term_->index = controller::Index(*term_->image);
  term_->watched.insert(reading.children(znode::kTopics).begin(),
                        reading.children(znode::kTopics).end());
  if (env.options.rules.on(Rule::kCompareBrokerEpochs)) {
    term_->restarted = restarted_unseen(*term_->image, reading);
  }
  note_unreported(env, *term_->image);
  env.port.step.note(note::ControllerActive{QuorumEpoch(term_->epoch)});
  job_.reset();
  tasks_.insert(tasks_.begin(), {{Kind::kReconcile},
                                 {Kind::kDeleteMarks},
                                 {Kind::kListed, znode::kReassignment},
                                 {Kind::kListed, znode::kPreferredElection}});
}

// Adds what the image lacks of the topic, or a write that gives its znode a topic id.
void Controller::add_topic(Env& env, const std::string& name,
                           std::vector<metadata::Record>& records, std::vector<Write>& ids) {
  const Reading& reading = job_->reading;
  const Found* found = reading.find(znode::topic(name));
  if (found == nullptr || term_->deletions.contains(name)) return;
  const metadata::Topic* known = term_->image ? term_->image->topic(name) : nullptr;
  const std::size_t first = known == nullptr ? 0 : known->partitions.size();
  Result<Assignment> read = topic_in(reading, name, *found, first);
  if (!read) {
    term_->complete = false;
    return env.port.step.warn(
        fmt::format("{} has no effect: {}", znode::topic(name), read.error().message));
  }
  Assignment& topic = read.value();
  const std::vector<std::string>& marked = reading.children(znode::kDeleteTopics);
  if (env.options.config.broker.delete_topic_enable &&
      std::binary_search(marked.begin(), marked.end(), name)) {
    std::vector<metadata::Nodes> replicas;
    for (const metadata::Partition& one : topic.partitions) replicas.push_back(one.replicas);
    env.port.step.note(note::TopicDeleted{topic.topic_id});
    return begin_deletion(env, name, replicas);
  }
  if (topic.topic_id.is_zero()) {
    // An old tool that adds partitions drops the id. With a new one brokers would delete the logs.
    const metadata::Topic* named = known != nullptr ? known : env.cache->topic(name);
    const Found* copy = reading.find(znode::partitions(name));
    std::optional<Uuid> id = copy != nullptr ? parse_uuid(copy->data) : std::nullopt;
    if (!id && named != nullptr) id = named->id;
    topic.topic_id = id && !id->is_zero() ? *id : env.port.step.random().uuid();
    ids.push_back({{zookeeper::Op::kSetData, znode::topic(name), assignment_json(topic),
                    found->stat.version}});
    return;
  }
  if (known == nullptr) {
    records.emplace_back(metadata::TopicRecord{name, topic.topic_id});
    add_entity_records(env.port.step, metadata::Image(), reading, "topics/" + name, records);
  }
  for (std::size_t i = first; i < topic.partitions.size(); ++i) {
    const PartitionRef ref{known == nullptr ? topic.topic_id : known->id,
                           PartitionIndex(static_cast<std::int32_t>(i))};
    records.emplace_back(metadata::to_record(ref, topic.partitions[i]));
  }
}

void Controller::take_topics(Env& env, const std::vector<std::string>& names) {
  std::vector<metadata::Record> records;
  std::vector<Write> ids;
  for (const std::string& name : names) add_topic(env, name, records, ids);
  if (!ids.empty()) {
    tasks_.push_front(job_->task);
    return write(env, std::move(ids));
  }
  for (const std::string& name : names) {
    if (job_->reading.find(znode::topic(name)) != nullptr) term_->watched.insert(name);
  }
  if (!records.empty()) {
    adopt(env, applied(records), {});
    tasks_.push_front({Kind::kReconcile});
  }
  job_.reset();
}

// Brokers that are gone or have restarted leave first. Those that are new join in a second task.
void Controller::take_brokers(Env& env) {
  const std::map<NodeId, metadata::Broker> registered = registered_brokers(env, job_->reading);
  const bool by_epoch = env.options.rules.on(Rule::kCompareBrokerEpochs);
  std::vector<metadata::Record> records;
  for (const auto& [id, known] : term_->image->brokers()) {
    const auto now = registered.find(id);
    if (now != registered.end() && (!by_epoch || now->second.epoch == known->epoch)) continue;
    records.emplace_back(metadata::UnregisterBrokerRecord{id.value(), known->epoch.value()});
  }
  if (records.empty()) {
    for (const auto& [id, broker] : registered) {
      if (term_->image->broker(id) != nullptr) continue;
      records.emplace_back(metadata::to_record(broker));
      job_->greeted.insert(id);
    }
  } else {
    tasks_.push_front({Kind::kBrokers});
  }
  const metadata::ImageRef next = applied(records).next;
  for (metadata::Record& record : reconcile(view(env, next), term_->stopping, {})) {
    records.push_back(std::move(record));
  }
  commit(env, {std::move(records), nullptr, {}});
}

void Controller::take_delete_marks(Env& env) {
  controller::Decision decision;
  for (const std::string& name : job_->reading.children(znode::kDeleteTopics)) {
    const metadata::Topic* topic = term_->image->topic(name);
    if (topic != nullptr && env.options.config.broker.delete_topic_enable) {
      decision.records.emplace_back(metadata::RemoveTopicRecord{topic->id});
    } else if (!term_->deletions.contains(name)) {
      tasks_.push_front({Kind::kDelete, znode::child(znode::kDeleteTopics, name)});
    }
  }
  commit(env, std::move(decision));
}

// The znodes by which old tools ask for reassignments and elections. Each is deleted when its work
// is done.
void Controller::take_listed(Env& env) {
  const std::string path = job_->task.subject;
  const Found* found = job_->reading.find(path);
  if (found == nullptr) return job_.reset();
  Result<std::vector<ListedPartition>> listed = parse_partition_list(found->data);
  if (!listed) {
    env.port.step.warn(fmt::format("{} has no effect: {}", path, listed.error().message));
    listed = std::vector<ListedPartition>();
  }
  protocol::AlterPartitionReassignmentsRequest moves;
  protocol::ElectLeadersRequest elections;
  for (const ListedPartition& one : listed.value()) {
    moves.topics.push_back({one.topic, {{one.index, controller::wire_ids(one.replicas)}}});
    elections.topic_partitions->push_back({one.topic, {one.index}});
  }
  if (path == znode::kReassignment) {
    term_->reassigns_listed = true;
    return commit(env, controller::alter_reassignments(view(env), moves));
  }
  tasks_.push_front({Kind::kDelete, path});
  commit(env, controller::elect_leaders(view(env), elections));
}

}  // namespace logarium::zk_mode
