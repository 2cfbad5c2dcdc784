#include "sim/outcome/values_read.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/outcome/copied_inputs.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/copy_history.hpp"
#include "sim/workload/transaction_history.hpp"
#include "sim/workload/uid_set.hpp"

namespace logarium::run {
namespace {

using workload::UidSet;

bool only_reads(const scenario::Client& client) {
  return client.kind == scenario::ClientKind::kConsumer;
}

// What the clients read for which `wanted` holds; empty when there is no such client.
template <class Wanted>
std::optional<UidSet> read_by(const Run& run, const Wanted& wanted) {
  std::optional<UidSet> read;
  for (const auto& [node, index] : run.driver().roster().client_of) {
    const scenario::Client& client = run.plan().model.clients[index];
    if (!wanted(client)) continue;
    if (!read) read.emplace();
    for (const workload::Uid uid : history_of(run, node)->uids()) read->insert(uid);
  }
  return read;
}

// A record that was read in a topic and, after that was deleted, in the next one of its name is in
// both, and in each once.
void add_repeated(const Run& run, history::ReaderId id, ValuesRead& out) {
  std::vector<const workload::History*> members;
  UidSet seen;
  bool any = false;
  for (const history::ClientId client : run.history().readers()[id].clients) {
    const workload::History* own = history_of(run, NodeIndex(client));
    if (own == nullptr) continue;
    members.push_back(own);
    for (const workload::Uid uid : own->uids()) any = !seen.insert(uid) || any;
  }
  if (!any) return;
  std::map<PartitionRef, std::pair<UidSet, std::int64_t>> partitions;
  for (const workload::History* own : members) {
    for (const workload::PollOp& poll : own->polls()) {
      auto& [read, repeats] = partitions[own->partitions()[poll.partition]];
      for (std::uint32_t i = 0; i < poll.records; ++i)
        repeats += read.insert(own->uids()[poll.first_uid + i]) ? 0 : 1;
    }
  }
  for (const auto& [ref, one] : partitions) {
    if (one.second > 0)
      out.repeated.push_back({id, run.history().partitions().at(ref).topic, one.second});
  }
}

void add_unread(const Run& run, NodeIndex client, const workload::SendOp& send,
                const checkers::PartitionState& partition, ValuesRead& out) {
  const auto* made = run.world().application(client)->transaction_history();
  const workload::TransactionOp* op = made == nullptr ? nullptr : made->find(send.uid);
  if (op != nullptr && op->learned != note::TransactionOutcome::kCommitted) {
    ++out.uncommitted;
  } else if (!send.offset) {
    ++out.forgotten;
  } else if (*send.offset < partition.ghost_start || partition.compacted.has(*send.offset)) {
    ++out.removed;
  }
}

}  // namespace

const workload::History* history_of(const Run& run, world::NodeIndex client) {
  const workload::Application* application = run.world().application(client);
  return application ? application->history() : nullptr;
}

std::int64_t records_polled(const Run& run) {
  std::uint64_t sum = 0;
  for (NodeIndex node(0); node.value() < run.world().size(); node = node.next()) {
    if (const workload::History* own = history_of(run, node)) sum += own->read() + own->corrupt();
  }
  return static_cast<std::int64_t>(sum);
}

ValuesRead values_read(const Run& run) {
  ValuesRead out;
  for (history::ReaderId id = 0; id < run.history().readers().size(); ++id)
    add_repeated(run, id, out);
  const auto late = [&run](const scenario::Client& client) {
    return only_reads(client) && client.start.duration() >= run.plan().chaos;
  };
  const std::optional<UidSet> late_readers = read_by(run, late);
  const UidSet read_late = late_readers.value_or(UidSet());
  std::optional<UidSet> read_ever;  // made when a record has failed
  for (const history::Writer& writer : run.history().writers()) {
    const NodeIndex client(writer.client);
    const workload::History* own = history_of(run, client);
    if (own == nullptr || (writer.errors.empty() && !late_readers)) continue;
    if (!writer.errors.empty() && !read_ever) {
      read_ever = read_by(run, [](const scenario::Client& one) {
                    return only_reads(one) || !one.group.empty();
                  }).value_or(UidSet());
    }
    ValuesRead::Sent& sent = out.sent.emplace_back(ValuesRead::Sent{writer.client, writer.topic});
    for (const workload::SendOp& send : own->sends()) {
      if (send.error != 0 && read_ever->contains(send.uid)) ++sent.failed_and_read;
      if (send.outcome != workload::SendOutcome::kAcked || !late_readers) continue;
      const checkers::PartitionState& partition =
          *run.suite().state().find(own->partitions()[send.partition]);
      if (partition.deleted) continue;
      if (read_late.contains(send.uid)) {
        ++sent.read_back;
      } else {
        add_unread(run, client, send, partition, out);
      }
    }
  }
  return out;
}

std::vector<Copied> copied_in(const Run& run) {
  std::vector<Copied> out;
  for (const auto& [group, members] : run.driver().roster().members) {
    const workload::CopyHistory* copies = run.world().application(members.front())->copy_history();
    if (copies == nullptr) continue;
    const auto audits = [&](const scenario::Client& client) {
      return scenario::audits(run.plan().model, client, copies->to);
    };
    if (std::ranges::none_of(run.plan().model.clients, audits)) continue;
    count_inputs(run, members, out.emplace_back(Copied{group, copies->to}));
  }
  return out;
}

}  // namespace logarium::run
