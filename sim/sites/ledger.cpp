#include "sim/sites/ledger.hpp"

#include "engine/base/note_client.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/client/client_node.hpp"
#include "engine/protocol/control.hpp"
#include "engine/protocol/records.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/observers/read_back.hpp"
#include "sim/scenario/sites/layout.hpp"
#include "sim/sites/agenda.hpp"
#include "sim/workload/record_value.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::sites {

void Ledger::on_event(const run::Run& run, const world::EventView& event, Duration now) {
  if (const workload::Application* application = run.world().application(event.node)) {
    if (application->history() == nullptr) return;
    Client& client = clients_[event.node];
    for (const Note& note : event.effects->notes) {
      const auto* reset = note.get_if<note::PositionReset>();
      if (reset == nullptr) continue;
      client.first_positions.try_emplace(reset->partition, reset->to);
      client.positioned_at = client.positioned_at.value_or(now);
    }
    return follow(*application, client, now);
  }
  if (event.input == nullptr && run.world().state(event.node) != world::ProcessState::kUp &&
      dynamic_cast<const client::ClientSetup*>(run.world().setup(event.node).get()) == nullptr) {
    for (auto& [ref, log] : logs_) log.at_risk_since = log.at_risk_since.value_or(now);
  }
  for (const Note& note : event.effects->notes) {
    const auto* moved = note.get_if<note::HighWatermarkMoved>();
    const auto* leads = note.get_if<note::BecameLeader>();
    if (moved == nullptr && leads == nullptr) continue;
    const auto* partition = run.suite().state().find(moved ? moved->partition : leads->partition);
    if (partition != nullptr) follow(run, *partition, now);
  }
}

void Ledger::follow_all(const run::Run& run, Duration now) {
  for (const checkers::PartitionState& partition : run.suite().state().partitions())
    follow(run, partition, now);
}

void Ledger::follow(const run::Run& run, const checkers::PartitionState& partition, Duration now) {
  if (partition.ref == kMetadataPartition || scenario::is_housekeeping(partition.promise.name))
    return;
  Followed& log = logs_[partition.ref];
  const checkers::LogEntries& ghost = partition.ghost;
  const std::size_t held = checkers::entries_below(ghost, run::end_of_copies(partition));
  while (!log.batches.empty() &&
         (log.batches.size() > held ||
          ghost[log.batches.size() - 1].chain != log.batches.back().chain)) {
    for (; log.records.size() > log.batches.back().first_record; log.records.pop_back())
      log.lost_records.push_back({log.records.back(), log.at_risk_since.value_or(now)});
    log.batches.pop_back();
    log.in_transaction.clear();
    log.lost = true;
  }
  while (log.batches.size() < held) {
    const checkers::LogEntry entry = ghost[log.batches.size()];
    log.batches.push_back({entry.chain, log.records.size()});
    const std::optional<protocol::Batch> batch =
        checkers::stored_batch(run.world(), partition, entry);
    if (batch) add(log, *batch, now);
    log.unreadable = log.unreadable || !batch;
    log.at_risk_since.reset();
  }
}

void Ledger::add(Followed& log, const protocol::Batch& batch, Duration now) {
  if (batch.is_control()) {
    const std::optional<protocol::Marker> marker = protocol::marker_of(batch);
    for (const std::size_t index : std::exchange(log.in_transaction[batch.producer_id], {})) {
      log.records[index].visible = now;
      log.records[index].aborted = !marker || !marker->commits();
    }
    return;
  }
  protocol::RecordReader reader(batch);
  for (protocol::RecordView view; reader.next(view);) {
    const std::size_t key = view.key ? std::hash<std::string_view>()(text_of(*view.key)) : 0;
    Record record{view.offset, workload::uid_of(view).value_or(0),
                  key + (view.value ? view.value->size() : 0),
                  batch.is_transactional() ? kForever : now};
    if (view.key) record.key = key;
    for (const protocol::HeaderView& header : view.headers) {
      const Uid number = header.value ? workload::read_value(*header.value).value_or(0) : 0;
      if (header.key == kSourceUid) sources_[record.uid] = record.source_uid = number;
      if (header.key == kSourceOffset)
        record.source_offset = Offset(static_cast<std::int64_t>(number));
    }
    if (batch.is_transactional())
      log.in_transaction[batch.producer_id].push_back(log.records.size());
    log.records.push_back(record);
  }
}

void Ledger::follow(const workload::Application& application, Client& client, Duration now) {
  const workload::History& history = *application.history();
  const workload::TransactionHistory* made = application.transaction_history();
  for (; client.sends_seen < history.sends().size(); ++client.sends_seen) {
    const workload::SendOp send = history.sends()[client.sends_seen];
    if (send.error != 0 || send.partition == workload::SendOp::kNoPartition) continue;
    const bool open = made != nullptr && made->open();
    client.acks.push_back({send.uid, history.partitions()[send.partition], send.offset, now,
                           open ? kForever : now, !open});
  }
  if (made != nullptr &&
      std::exchange(client.transactions_seen, made->ended().size()) < made->ended().size()) {
    for (auto ack = client.acks.rbegin(); ack != client.acks.rend() && ack->promised == kForever;
         ++ack) {
      ack->promised = now;
      ack->committed = made->ended().back().learned == note::TransactionOutcome::kCommitted;
    }
  }
  while (client.deliveries.size() < history.uids().size())
    client.deliveries.push_back({history.uids()[client.deliveries.size()], now});
}

const Ledger::Log& Ledger::log(PartitionRef partition) const {
  static const Log empty;
  const auto found = logs_.find(partition);
  return found == logs_.end() ? empty : found->second;
}

Uid Ledger::source_of(Uid uid) const {
  const auto found = sources_.find(uid);
  return found == sources_.end() ? 0 : found->second;
}

}  // namespace logarium::sites
