#include "sim/run/availability.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_set.hpp"
#include "engine/client/client_node.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::run {

using checkers::PartitionState;
using workload::History;

void Availability::introduce(world::NodeIndex client, const Reader& reader) {
  if (client.value() >= clients_.size()) clients_.resize(client.value() + 1);
  std::size_t number = 0;
  while (number < readers_.size() && (!reader.group || readers_[number].group != reader.group)) {
    ++number;
  }
  if (number == readers_.size()) readers_.push_back(reader);
  readers_[number].prompt = readers_[number].prompt && reader.prompt;
  clients_[client.value()].reader = static_cast<ReaderNumber>(number);
}

void Availability::on_event(const Seen& seen, const world::EventView& event) {
  const workload::Application* application = seen.world.application(event.node);
  if (application == nullptr) {
    for (const Note& note : event.effects->notes) {
      const auto* moved = note.get_if<note::HighWatermarkMoved>();
      if (moved != nullptr) committed(seen, moved->partition, event.time);
      open_transactions_.on_note(event.node, note, event.time);
    }
    return;
  }
  const History* history = application->history();
  if (history == nullptr) return;
  if (event.node.value() >= clients_.size()) clients_.resize(event.node.value() + 1);
  Client& client = clients_[event.node.value()];
  const bool sends = history->begun() > client.begun || history->sends().size() > client.ended;
  if (sends) sent(*history, client, event.time);
  if (application->transaction_history() != nullptr) {
    commit_waits_.look(event.node, *application, event.time);
  }
  if (!client.reader) return;
  // A reader waits for a partition from when it has a position there, not from its first record.
  for (const Note& note : event.effects->notes) {
    const auto* reset = note.get_if<note::PositionReset>();
    if (reset == nullptr) continue;
    Reads& one = reads_[reset->partition][*client.reader];
    if (one.last_reader) continue;
    one.next = reset->to;
    const PartitionState* partition = seen.state.find(reset->partition);
    const bool behind = partition != nullptr && one.next < partition->ghost_end;
    one.waiting = behind ? std::optional(one.waiting.value_or(event.time)) : std::nullopt;
  }
  if (history->polls().size() > client.polls) read(seen, event.node, *history, client, event.time);
  if (application->group_history() != nullptr) {
    const auto* member = dynamic_cast<const workload::GroupConsumerApplication*>(application);
    const bool polls = member != nullptr && member->idle() && seen.state.node(event.node).up;
    client.polls_since =
        polls ? std::optional(client.polls_since.value_or(event.time)) : std::nullopt;
  }
  if (open_transactions_.any()) passed(seen, event.node, *client.reader);
}

void Availability::look_for_throttle(const world::EventView& event) {
  const auto* received = event.input == nullptr ? nullptr : std::get_if<Received>(event.input);
  if (received == nullptr || received->frame.body == nullptr) return;
  const std::int32_t time_ms = received->frame.body->throttle_ms();
  if (time_ms <= 0 || event.node.value() >= clients_.size()) return;
  Client& client = clients_[event.node.value()];
  if (event.time > client.throttled_until + kStall) client.throttled_from = event.time;
  client.throttled_until = std::max(client.throttled_until, event.time + milliseconds(time_ms));
}

bool Availability::Client::throttled(Instant from, Instant to) const {
  return to > from &&
         (std::min(to, throttled_until) - std::max(from, throttled_from)) * 2 >= to - from;
}

// ---- writing ------------------------------------------------------------------------------------

void Availability::sent(const History& history, Client& client, Instant now) {
  for (; client.ended < history.sends().size(); ++client.ended) {
    const workload::SendOp& send = history.sends()[client.ended];
    const std::optional<Instant> since = sent_at(send.uid);
    const bool acked = send.outcome == workload::SendOutcome::kAcked;
    const bool unanswered = !acked && send.error == 0;  // acks=0, or nobody will ever hear of it
    if (!since || unanswered || send.partition == workload::SendOp::kNoPartition) continue;
    if (acked) writes_.add(now - *since);
    ended(history.partitions()[send.partition], acked, *since, now, &client);
  }
  if (history.begun() == client.begun) return;
  // What an application sends is numbered without gaps; its number is in each uid.
  if (history.open().empty()) return;
  const workload::Uid last = history.open().back().uid;
  const std::size_t application = workload::application_of(last);
  if (application >= sent_.size()) sent_.resize(application + 1);
  while (sent_[application].size() <= workload::counter_of(last)) sent_[application].push_back(now);
  client.begun = history.begun();
}

void Availability::wrote(const Write& write, Instant now) {
  for (std::int32_t i = 0; write.acked && i < write.records; ++i) writes_.add(now - write.since);
  ended(write.partition, write.acked, write.since, now, nullptr);
}

std::optional<Instant> Availability::sent_at(workload::Uid uid) const {
  const std::size_t application = workload::application_of(uid);
  const std::uint64_t counter = workload::counter_of(uid);
  if (application >= sent_.size() || counter >= sent_[application].size()) return std::nullopt;
  return sent_[application][counter];
}

bool Availability::read_first(workload::Uid uid) {
  const std::size_t application = workload::application_of(uid);
  const std::uint64_t counter = workload::counter_of(uid);
  if (application >= read_.size()) read_.resize(application + 1);
  std::vector<bool>& read = read_[application];
  if (counter >= read.size()) read.resize(counter + 1);
  if (read[counter]) return false;
  read[counter] = true;
  return true;
}

void Availability::ended(PartitionRef partition, bool acked, Instant since, Instant now,
                         const Client* client) {
  Writes& one = partitions_[partition];
  one.waited(since, now, client);
  if (acked) one.acked = now;
}

void Availability::Writes::waited(Instant since, Instant now, const Client* client) {
  // It waited through earlier gaps, too.
  for (auto gap = gaps.rbegin(); gap != gaps.rend() && gap->to > since; ++gap) {
    gap->from = std::max(gap->after, std::min(gap->from, since));
  }
  const Instant after = acked.value_or(Instant{0});
  const Instant from = std::max(after, since);
  // Records that were given up, one after the other, waited in the same gap.
  const bool same = !gaps.empty() && gaps.back().after == after;
  if (same && gaps.back().to >= from) {
    gaps.back().to = now;
  } else if (now - after > kStall) {
    gaps.push_back({after, from, now});
  }
  if (client != nullptr && now - from > kStall && client->throttled(from, now)) {
    gaps.back().throttled = true;
  }
}

std::map<PartitionRef, Availability::Writes> Availability::with_open_waits(const Seen& seen) const {
  std::map<PartitionRef, Writes> all = partitions_;
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    if (clients_[i].begun == clients_[i].ended) continue;
    const world::NodeIndex index(static_cast<std::uint32_t>(i));
    const auto* node = dynamic_cast<const client::ClientNode*>(seen.world.node(index));
    if (node == nullptr) continue;
    for (const auto& [ref, uid] : node->oldest_records()) {
      const std::optional<Instant> since = sent_at(uid);
      if (!since || seen.state.find(ref) == nullptr) continue;
      all[ref].waited(*since, seen.world.now(), &clients_[i]);
      all[ref].waits = true;
    }
  }
  return all;
}

std::map<PartitionRef, std::vector<Stall>> Availability::unwritable(const Seen& seen) const {
  std::map<PartitionRef, std::vector<Stall>> out;
  for (const auto& [ref, writes] : with_open_waits(seen)) {
    const PartitionState* partition = seen.state.find(ref);
    for (const Gap& gap : writes.gaps) {
      if (gap.to - gap.from <= kStall) continue;
      const Troubles::Part main = partition == nullptr
                                      ? Troubles::Part{}
                                      : seen.troubles.main(*partition, gap.from, gap.to);
      const bool told = main.lasted * 2 >= gap.to - gap.from;
      const Trouble otherwise = gap.throttled ? Trouble::kThrottled : Trouble::kNotReached;
      const bool open = writes.waits && gap.to == seen.world.now();
      out[ref].push_back({gap.from, gap.to, told ? main.trouble : otherwise, open});
    }
  }
  return out;
}

// ---- reading ------------------------------------------------------------------------------------

void Availability::read(const Seen& seen, world::NodeIndex node, const History& history,
                        Client& client, Instant now) {
  for (; client.polls < history.polls().size(); ++client.polls) {
    const workload::PollOp& poll = history.polls()[client.polls];
    const PartitionRef ref = history.partitions()[poll.partition];
    // Who comes late, as an auditor does, reads what others have read long before.
    for (std::uint32_t i = 0; i < poll.records; ++i) {
      const workload::Uid uid = history.uids()[poll.first_uid + i];
      const std::optional<Instant> since = sent_at(uid);
      if (since && read_first(uid)) end_to_end_.add(now - *since);
    }
    const PartitionState* partition = seen.state.find(ref);
    Reads& one = reads_[ref][*client.reader];
    if (one.waiting && partition != nullptr) {
      const Duration waited = now - *one.waiting;
      longest_unread_ = std::max(longest_unread_, waited);
      if (waited > kStall) {
        auto stall = unread(seen, *client.reader, *partition, *one.waiting, now);
        if (stall && stall->why == Trouble::kNotReached && client.throttled(stall->from, now)) {
          stall->why = Trouble::kThrottled;
        }
        if (stall) one.stalls.push_back(*stall);
      }
    }
    one.next = std::max(one.next, poll.next);
    one.last_reader = node;
    one.waiting.reset();
    if (partition != nullptr && one.next < partition->ghost_end) one.waiting = now;
  }
  client.polls_since.reset();
}

// A consumer moves past markers and aborted records without a word to its application.
void Availability::passed(const Seen& seen, world::NodeIndex node, ReaderNumber reader) {
  const auto* consumer = dynamic_cast<const client::ClientNode*>(seen.world.node(node));
  if (consumer == nullptr) return;
  for (const auto& [ref, position] : consumer->positions()) {
    if (!open_transactions_.knows(ref)) continue;
    Reads& one = reads_[ref][reader];
    one.next = std::max(one.next, position);
    const PartitionState* partition = seen.state.find(ref);
    if (partition != nullptr && one.next >= partition->ghost_end) one.waiting.reset();
  }
}

void Availability::committed(const Seen& seen, PartitionRef ref, Instant now) {
  const auto found = reads_.find(ref);
  if (found == reads_.end()) return;
  const PartitionState* partition = seen.state.find(ref);
  if (partition == nullptr || partition->deleted) return;
  for (auto& [reader, one] : found->second) {
    // After a loss the log ends before the reader's position, and what comes next is new to it.
    one.next = std::min(one.next, partition->ghost_end);
    if (!one.waiting && one.next < partition->ghost_end) one.waiting = now;
  }
}

std::optional<Stall> Availability::unread(const Seen& seen, ReaderNumber number,
                                          const PartitionState& partition, Instant from,
                                          Instant to) const {
  const Reader& reader = readers_[number];
  Troubles::Part main = seen.troubles.main(partition, from, to);
  // What is refused to producers can be read all the same.
  const bool hinders =
      main.trouble != Trouble::kUnderMinIsr && main.trouble != Trouble::kNotReplicated;
  if (!hinders) main = {};
  if (reader.group) {
    const Duration alone = seen.groups.alone(*reader.group, partition.ref, from, to);
    if (alone > main.lasted) main = {Trouble::kNoOwner, alone};
    // The group noticed later that nobody had the partition.
    const Troubles::Part still = seen.standstills.main(*reader.group, partition.ref, from, to);
    if (still.lasted.ns > 0 && still.lasted >= main.lasted) main = still;
  }
  if (reader.read_committed) {
    // What hinders readers keeps transactions open, too: only the time beyond that speaks for them.
    const Duration held = open_transactions_.held(partition.ref, from, to);
    if (held > main.lasted * 2) main = {Trouble::kOpenTransaction, held};
  }
  if (reader.prompt) {
    const bool told = main.lasted * 2 >= to - from;
    return Stall{from, to, told ? main.trouble : Trouble::kNotReached, false};
  }
  // The member that read here last has asked in vain, and nothing above tells why.
  if (const auto member = reads_.at(partition.ref).at(number).last_reader) {
    const Instant asks = std::max(from, clients_[member->value()].polls_since.value_or(to));
    if (to - asks > kStall + main.lasted * 2) return Stall{asks, to, Trouble::kNotReached, false};
  }
  if (main.lasted <= kStall) return std::nullopt;
  return Stall{to - main.lasted, to, main.trouble, false};
}

std::map<std::pair<Availability::ReaderNumber, PartitionRef>, std::vector<Stall>>
Availability::unreadable(const Seen& seen) const {
  std::map<std::pair<ReaderNumber, PartitionRef>, std::vector<Stall>> out;
  const Instant now = seen.world.now();
  for (const auto& [ref, readers] : reads_) {
    const PartitionState* partition = seen.state.find(ref);
    for (const auto& [number, one] : readers) {
      if (!one.stalls.empty()) out[{number, ref}] = one.stalls;
      const bool waits = one.waiting && now - *one.waiting > kStall && partition != nullptr;
      if (!waits || partition->deleted) continue;
      std::optional<Stall> stall = unread(seen, number, *partition, *one.waiting, now);
      if (!stall) continue;
      stall->open = true;
      out[{number, ref}].push_back(*stall);
    }
  }
  return out;
}

}  // namespace logarium::run
