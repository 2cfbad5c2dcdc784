#include "sim/judge/silence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/note_security.hpp"
#include "engine/base/note_values.hpp"
#include "engine/protocol/error_code.hpp"
#include "sim/judge/producer_settings.hpp"
#include "sim/outcome/values_read.hpp"
#include "sim/run/groups.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/consumer_application.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/workload/history.hpp"

namespace logarium::run {
namespace {

using checkers::PartitionState;
using protocol::ErrorCode;
using scenario::Client;
using scenario::ClientKind;
using workload::History;
using world::NodeIndex;

// The nodes of one entry of the scenario's clients.
struct Group {
  const Client* client = nullptr;
  std::vector<NodeIndex> nodes;
};

std::vector<Group> groups_of(const Run& run, ClientKind kind) {
  std::vector<Group> all(run.plan().model.clients.size());
  for (const NodeIndex node : run.driver().roster().clients) {
    const std::size_t index = run.driver().roster().client_of.at(node);
    all[index].client = &run.plan().model.clients[index];
    all[index].nodes.push_back(node);
  }
  const auto has_moved_before_its_start = [&run](NodeIndex node) {
    return run.world().incarnation(node) == Incarnation(0) &&
           run.driver().situation().away.contains(node);
  };
  std::erase_if(all, [&](const Group& one) {
    return !one.client || one.client->kind != kind ||
           one.client->part != scenario::ClientPart::kDeclared ||
           std::ranges::all_of(one.nodes, has_moved_before_its_start);
  });
  return all;
}

// "producer-1", "producer-1 and producer-2", "producer-1 to producer-5"
std::string names_of(const Run& run, const Group& group) {
  const std::string& first = run.world().name(group.nodes.front());
  if (group.nodes.size() == 1) return first;
  return fmt::format("{} {} {}", first, group.nodes.size() == 2 ? "and" : "to",
                     run.world().name(group.nodes.back()));
}

std::int64_t limit_of(const std::map<std::string, std::int64_t>& limits, const std::string& name,
                      std::int64_t otherwise) {
  const auto found = limits.find(name);
  return found == limits.end() ? otherwise : found->second;
}

std::string joined(const std::vector<std::string>& parts) {
  std::string out;
  for (const std::string& part : parts) out += (out.empty() ? "" : "; ") + part;
  return out;
}

// ---- who was to write ---------------------------------------------------------------------------

struct Sent {
  std::uint64_t begun = 0, unended = 0;
  std::map<std::int16_t, std::uint64_t> failed;  // by the error that the producer was told
  bool heard = false;                            // something was acknowledged, or sent with acks=0
};

Sent sent_by(const Run& run, const Group& group) {
  Sent out;
  for (const NodeIndex node : group.nodes) {
    const History* history = history_of(run, node);
    if (history == nullptr) continue;
    out.begun += history->begun();
    out.unended += history->unended();
    out.heard = out.heard || history->acked() > 0;
    if (out.heard) return out;
    for (const workload::SendOp& send : history->sends()) {
      if (send.error != 0) {
        ++out.failed[send.error];
      } else if (send.partition != workload::SendOp::kNoPartition) {
        out.heard = true;
        return out;
      }
    }
  }
  return out;
}

// Why producers sent nothing at all.
std::string never_sent(const Run& run, const Group& group) {
  const Client& client = *group.client;
  const Duration chaos = run.plan().chaos;
  const Duration start = client.start.duration();
  if (start >= chaos) {
    return fmt::format("\"start\" is {}, and producers send until chaos ends, after {}",
                       to_string(start), to_string(chaos));
  }
  const Duration gap = seconds(3600) * run.plan().model.sample / client.rate.value();
  if (start + gap >= chaos) {
    return fmt::format("at {} the first record comes after {}, and chaos ends after {}",
                       unit_text(scenario::Unit::kRate, client.rate.value()),
                       to_string(start + gap), to_string(chaos));
  }
  const bool stopped = std::ranges::all_of(group.nodes, [&](NodeIndex node) {
    const checkers::NodeState& state = run.suite().state().node(node);
    return state.crashed || state.orderly;
  });
  return fmt::format("{}chaos ended after {}", stopped ? "a fault stopped the process, and " : "",
                     to_string(chaos));
}

std::string error_words(std::int16_t error, const PartitionState* partition) {
  const auto code = static_cast<ErrorCode>(error);
  const std::string name(protocol::name_of(code));
  switch (code) {
    case ErrorCode::kNotEnoughReplicas:
    case ErrorCode::kNotEnoughReplicasAfterAppend:
      return fmt::format("fewer replicas were in sync than min.insync.replicas{} ({})",
                         partition ? fmt::format("={}", partition->effective_min_isr()) : "", name);
    case ErrorCode::kMessageTooLarge:
      return fmt::format("the records or their batches are {} ({})",
                         partition ? "larger than max.message.bytes" : "too large", name);
    default:
      return "refused with " + name;
  }
}

// What brokers answered to batches for the topic.
void add_hindrances(const Run& run, Uuid topic, std::vector<std::string>& reasons) {
  std::map<std::int16_t, const PartitionState*> refused;
  for (const PartitionState& partition : run.suite().state().partitions()) {
    const Hindrances::OfPartition* found = run.hindrances().find(partition.ref);
    if (partition.ref.topic != topic || found == nullptr) continue;
    for (const auto& [error, batches] : found->refused) refused.emplace(error, &partition);
  }
  for (const auto& [error, partition] : refused) reasons.push_back(error_words(error, partition));
  for (const auto& [error, requests] : run.hindrances().injected()) {
    reasons.push_back(fmt::format("a fault made requests fail with {}",
                                  protocol::name_of(static_cast<ErrorCode>(error))));
  }
}

// The longest cause of the producers' longest wait, unless an error already stands for it.
void add_longest_cause(const Impact& impact, const Group& group,
                       std::vector<std::string>& reasons) {
  const auto wait = std::ranges::find_if(impact.unacknowledged, [&group](const Impact::Wait& one) {
    return std::ranges::count(group.nodes, NodeIndex(one.id)) > 0;
  });
  if (wait == impact.unacknowledged.end()) return;
  const Impact::Reason& longest = wait->reasons.front();
  const Cause& cause = longest.cause;
  const bool refused = cause.error != ErrorCode::kNone || is_under_min_isr(cause.why);
  if (!is_vague(cause) && (!refused || reasons.empty())) reasons.push_back(longest.text);
}

// Notes do not say whose login or handshake failed, so neither do these reasons.
void add_security_failures(const Run& run, std::vector<std::string>& reasons) {
  if (run.driver().notes_seen(note_index<note::AuthenticationFailed>()) > 0) {
    reasons.emplace_back("brokers have rejected credentials");
  }
  if (run.world().fault_counts().of(world::FaultKind::kExpiredCertificate) > 0) {
    reasons.emplace_back("TLS handshakes have failed with an expired certificate");
  }
}

std::vector<std::string> why_unheard(const Run& run, const Impact& impact, const Group& group,
                                     const Sent& sent) {
  const std::string& name = group.client->topic;
  const std::optional<Uuid> topic = run.driver().watch().topic_id(name);
  if (!topic) return {fmt::format("there was no topic {}", name)};
  std::vector<std::string> reasons;
  const auto& partitions = run.suite().state().partitions();
  if (std::any_of(partitions.begin(), partitions.end(),
                  [&](const auto& one) { return one.ref.topic == *topic && one.deleted; })) {
    reasons.push_back(fmt::format("topic {} was deleted", name));
  }
  add_hindrances(run, *topic, reasons);
  constexpr auto kTimedOut = static_cast<std::int16_t>(ErrorCode::kRequestTimedOut);
  for (const auto& [error, records] : sent.failed) {
    const std::string_view code = protocol::name_of(static_cast<ErrorCode>(error));
    const bool told = std::any_of(reasons.begin(), reasons.end(), [code](const std::string& one) {
      return one.find(code) != std::string::npos;
    });
    if (error != kTimedOut && !told) reasons.push_back(error_words(error, nullptr));
  }
  add_longest_cause(impact, group, reasons);
  if (reasons.empty()) add_security_failures(run, reasons);
  if (reasons.empty() && sent.failed.contains(kTimedOut)) {
    const ProducerConfig config = config_of(*group.client);
    reasons.push_back(
        fmt::format("no broker answered in time: delivery.timeout.ms is {}, max.block.ms {}",
                    to_string(milliseconds(config.delivery_timeout_ms)),
                    to_string(milliseconds(config.max_block_ms))));
  }
  if (reasons.empty() && sent.unended > 0) reasons.emplace_back("no broker has answered yet");
  if (reasons.empty()) reasons.emplace_back("its process ended before an answer came");
  return reasons;
}

Reason no_acknowledgement(const Run& run, const Impact& impact, const Group& group,
                          const Sent& sent) {
  const std::string names = names_of(run, group);
  const std::string& topic = group.client->topic;
  if (sent.begun == 0) {
    return {fmt::format("{} sent nothing to {}", names, topic), never_sent(run, group)};
  }
  return {fmt::format("nothing that {} sent to {} was acknowledged", names, topic),
          joined(why_unheard(run, impact, group, sent))};
}

// Transfers or transactions of which none ended as it was meant to; empty when one did.
Reason no_transaction(const Run& run, const Group& group) {
  ErrorCode error = ErrorCode::kNone;
  for (const NodeIndex node : group.nodes) {
    const workload::TransactionHistory& made =
        *run.world().application(node)->transaction_history();
    for (const workload::TransactionOp& op : made.ended()) {
      const bool known = op.learned != note::TransactionOutcome::kUnknown;
      if ((op.amount > 0 || !made.accounts()) && known && op.error == ErrorCode::kNone) return {};
    }
    if (error == ErrorCode::kNone) error = made.last_error();
  }
  const bool transfers = group.client->kind == ClientKind::kTransfers;
  if (!transfers && error == ErrorCode::kNone)
    return {names_of(run, group) + " ended no transaction"};
  return {
      names_of(run, group) + (transfers ? " finished no transfer" : " committed no transaction"),
      error == ErrorCode::kNone ? never_sent(run, group)
                                : error_words(static_cast<std::int16_t>(error), nullptr)};
}

// ---- who was to read ----------------------------------------------------------------------------

struct Unread {
  bool heard = false;                // it read something
  std::optional<std::string> where;  // a partition with records that it was to read
  bool began = false;                // it had found its place there
  bool no_position = false;          // auto.offset.reset=none keeps it from finding one
  bool stopped = false;              // after a fatal error of its group
  bool runs = false;                 // any member, at the end
  bool uncommitted = false;          // all that it has not read is aborted or in open transactions
};

// The partitions that the client is to read: those it names, or all of its group's topics.
std::vector<const PartitionState*> wanted_by(const Run& run, NodeIndex node) {
  std::vector<const PartitionState*> out;
  const checkers::ClusterState& state = run.suite().state();
  const scenario::Watch& watch = run.driver().watch();
  const workload::Application* application = run.world().application(node);
  if (const auto* one = dynamic_cast<const workload::ConsumerApplication*>(application)) {
    for (const TopicPartition& wanted : one->partitions()) {
      const std::optional<Uuid> topic = watch.topic_id(wanted.topic);
      if (topic) out.push_back(state.find({*topic, wanted.partition}));
    }
  } else if (const auto* member =
                 dynamic_cast<const workload::GroupConsumerApplication*>(application)) {
    for (const std::string& name : member->topics()) {
      const std::optional<Uuid> topic = watch.topic_id(name);
      for (const PartitionState& partition : state.partitions()) {
        if (partition.ref.topic == topic) out.push_back(&partition);
      }
    }
  }
  std::erase_if(out, [](const PartitionState* one) { return one == nullptr || one->deleted; });
  return out;
}

Unread unread_by(const Run& run, const Group& group) {
  Unread out;
  // A member of a consumer group may have no partition of its own.
  const std::string& shared = group.client->group;
  const auto& readers = shared.empty() ? group.nodes : run.driver().roster().members.at(shared);
  for (const NodeIndex node : readers) {
    const History* history = history_of(run, node);
    if (history == nullptr) continue;
    out.heard = out.heard || history->read() + history->corrupt() > 0;
    const auto* member =
        dynamic_cast<const workload::GroupConsumerApplication*>(run.world().application(node));
    out.runs |= run.suite().state().node(node).up;
    out.stopped |= member != nullptr && member->group_error() != protocol::ErrorCode::kNone;
    for (const PartitionState* partition : wanted_by(run, node)) {
      const auto reader = std::find_if(partition->readers.begin(), partition->readers.end(),
                                       [node](const auto& one) { return one.node == node; });
      const auto is_peer = [&](const auto& one) {
        return std::ranges::count(readers, one.node) > 0;
      };
      if (reader == partition->readers.end() && !shared.empty() &&
          std::ranges::any_of(partition->readers, is_peer))
        continue;
      const bool began = reader != partition->readers.end();
      const Offset from = began ? reader->next : partition->ghost_start;
      if (!out.heard && !no_position_text(run.world(), node, partition->ref).empty())
        out.no_position = true;
      if (from >= partition->ghost_end || out.where) continue;
      if (began && has_read(run.world(), node, *partition)) continue;  // all of it was aborted
      out.where = fmt::format("{}-{}", *run.driver().watch().name_of(partition->ref.topic),
                              partition->ref.partition.value());
      out.began = began;
      const checkers::TransactionLedger& ledger = run.suite().state().transactions();
      out.uncommitted =
          ledger.active() && scenario::reads_committed(*group.client) &&
          ledger.next_visible(*partition, from, node) >= ledger.stable_end(*partition);
    }
  }
  return out;
}

bool wants_no_reads(const scenario::Expect& expect) {
  return limit_of(expect.at_most, "consumed", 1) == 0;
}

void add(std::vector<Reason> silent, bool any_heard, Silence& out) {
  auto& list = any_heard ? out.of_some : out.of_all;
  list.insert(list.end(), std::make_move_iterator(silent.begin()),
              std::make_move_iterator(silent.end()));
}

}  // namespace

bool wants_no_writes(const scenario::Expect& expect) {
  return limit_of(expect.at_most, "acked", 1) == 0 || limit_of(expect.at_least, "failed", 0) > 0;
}

Silence silence_of(const Run& run, const Impact& impact) {
  Silence out;
  const scenario::Expect& expect = run.plan().model.expect;
  if (!run.driver().ready_at()) return out;
  if (!wants_no_writes(expect)) {
    std::vector<Reason> silent;
    bool any_heard = false;
    for (const Group& group : groups_of(run, ClientKind::kProducer)) {
      const Sent sent = sent_by(run, group);
      Reason reason = !sent.heard ? no_acknowledgement(run, impact, group, sent)
                      : scenario::is_transactional(*group.client) ? no_transaction(run, group)
                                                                  : Reason{};
      any_heard = any_heard || reason.what.empty();
      if (!reason.what.empty()) silent.push_back(std::move(reason));
    }
    for (const Group& group : groups_of(run, ClientKind::kTransfers)) {
      Reason reason = no_transaction(run, group);
      any_heard = any_heard || reason.what.empty();
      if (!reason.what.empty()) silent.push_back(std::move(reason));
    }
    add(std::move(silent), any_heard, out);
  }
  if (!wants_no_reads(expect)) {
    std::vector<Reason> silent;
    bool any_heard = false;
    for (const Group& group : groups_of(run, ClientKind::kConsumer)) {
      const Unread unread = unread_by(run, group);
      any_heard = any_heard || unread.heard;
      if (unread.heard || !unread.where) continue;
      const std::string_view why =
          unread.no_position            ? "it has no valid offset, and auto.offset.reset=none"
          : unread.uncommitted          ? "they are aborted, or behind an open transaction"
          : unread.began                ? "no broker delivered any"
          : unread.stopped              ? "a fatal error has stopped a member"
          : group.client->group.empty() ? "no broker returned their start offset"
          : unread.runs                 ? "its group assigned it to no member"
                                        : "no member was assigned it before it stopped";
      silent.push_back({fmt::format("{} read nothing, although {} has records",
                                    names_of(run, group), *unread.where),
                        std::string(why)});
    }
    add(std::move(silent), any_heard, out);
  }
  return out;
}

}  // namespace logarium::run
