#include "sim/impact/impact.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/client/client_node.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/impact/commit_periods.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/impact/impact_reasons.hpp"
#include "sim/impact/stalls.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {
namespace {

using history::kStall;
using history::Period;
using Phase = CauseLog::Phase;
using Party = CauseLog::Party;
using PartyKind = Party::Kind;

// A wait belongs to the producers that wrote during it or just before, or else to the last one.
std::optional<Period> share_of(const history::Committer& who, const Period& wait,
                               const std::vector<history::History::Turn>& turns) {
  const history::History::Turn* last = nullptr;
  for (const auto& turn : turns) {
    if (turn.period.from >= wait.to) continue;
    last = &turn;
    const Period part{std::max(wait.from, turn.period.from), wait.to, wait.open};
    if (turn.who == who && turn.period.to + kStall > wait.from)
      return part.length() > kStall ? std::optional(part) : std::nullopt;
  }
  return last != nullptr && last->who == who ? std::optional(wait) : std::nullopt;
}

class ImpactFinder {
 public:
  ImpactFinder(const Run& run, const Evidence& evidence)
      : run_(run),
        evidence_(evidence),
        topics_(run.driver().watch().names()),
        now_(run.world().now()) {}

  Impact find() {
    const history::History& history = run_.history();
    out_.warm_up = evidence_.warm_up;
    history::Latencies writes, end_to_end;
    for (const auto& [ref, partition] : history.partitions()) {
      if (!evidence_.covers(partition.topic)) continue;
      add_writes(ref, partition);
      for (const auto& [reader, reading] : partition.readings) add_reads(ref, reader, reading);
      if (!partition.readings.empty()) add_unreplicated(ref, partition);
      end_to_end.add(partition.end_to_end);
    }
    for (const history::Writer& writer : history.writers()) {
      if (evidence_.covers(writer.topic)) writes.add(writer.latency);
    }
    for (const auto& [of, unread] : out_.unread)
      out_.longest_unread = std::max(out_.longest_unread, unread);
    out_.unfetched = unseen_reads(unfetched_);
    out_.maybe_busy = unseen_reads(maybe_busy_);
    add_commits();
    add_longest();
    for (auto* list : {&out_.unwritable, &out_.unacknowledged, &out_.unreadable, &out_.uncommitted,
                       &out_.offset_commits, &out_.unreplicated}) {
      std::stable_sort(list->begin(), list->end(),
                       [](const auto& a, const auto& b) { return a.total > b.total; });
    }
    out_.writes = Impact::Latency::of(writes);
    out_.end_to_end = Impact::Latency::of(end_to_end);
    return std::move(out_);
  }

 private:
  using ByTopic = std::map<std::pair<history::ReaderId, std::string>, Duration>;

  [[nodiscard]] std::vector<Impact::UnseenRead> unseen_reads(const ByTopic& times) const {
    std::vector<Impact::UnseenRead> out;
    for (const auto& [of, time] : times) {
      const history::Reader& reader = run_.history().readers()[of.first];
      out.push_back({reader.clients.front(), reader.group, of.second, time});
    }
    return out;
  }

  [[nodiscard]] std::string topic_of(PartitionRef ref) const {
    const auto topic = topics_.find(ref.topic);
    return topic == topics_.end() ? logarium::to_string(ref.topic) : topic->second;
  }

  [[nodiscard]] Impact::Wait wait_in(PartitionRef ref, std::string who, std::uint32_t id) const {
    Impact::Wait wait;
    wait.topic = topic_of(ref);
    wait.partition = ref.partition.value();
    wait.who = std::move(who);
    wait.id = id;
    return wait;
  }

  [[nodiscard]] std::string why_of(const Cause& cause, PartyKind kind) const {
    using Step = Cause::Step;
    if (kind == PartyKind::kReader && cause.step == Step::kCommit) return "waits for its commit";
    if (cause.why == Why::kRefused) return std::string(protocol::name_of(cause.error));
    const bool coordinates = cause.step != Step::kRecords || kind == PartyKind::kOffsetCommit;
    if (cause.why == Why::kPartitioned && coordinates) return "coordinator not reached";
    const std::string name(row_of(cause.why).name);
    if (!cause.via) return name;
    if (const std::string topic = topic_of(*cause.via); metadata::is_internal(topic))
      return topic + ": " + name;
    return kind == PartyKind::kTransaction ? "one of its partitions: " + name : name;
  }

  void describe(Impact::Reason& reason, PartyKind kind) const {
    const Cause& cause = reason.cause;
    reason.why = why_of(cause, kind);
    if (cause.node) reason.node = client_name(run_, cause.node->value());
    if (cause.peer) reason.peer = client_name(run_, cause.peer->value());
    if (cause.via)
      reason.via = fmt::format("{}-{}", topic_of(*cause.via), cause.via->partition.value());
    const bool of_clients = cause.why == Why::kOpenTransaction || cause.why == Why::kPendingOffsets;
    const std::string node = cause.node ? reason.node : of_clients ? "a producer" : "a broker";
    reason.text = fmt::format(fmt::runtime(row_of(cause.why).sentence), fmt::arg("node", node),
                              fmt::arg("peer", reason.peer),
                              fmt::arg("error", cause.error == protocol::ErrorCode::kNone
                                                    ? "a failed attempt"
                                                    : protocol::name_of(cause.error)));
    const bool kraft = !run_.suite().state().has_zookeeper();
    if (const std::string_view root = row_of(cause.why).root; cause.peer && !root.empty())
      reason.text +=
          "; " + fmt::format(fmt::runtime(root), fmt::arg("peer", reason.peer),
                             fmt::arg("sessions", kraft ? "the controller" : "ZooKeeper"),
                             fmt::arg("metadata",
                                      kraft ? "the controller" : "the controller or ZooKeeper"));
    else if (cause.peer && cause.why == Why::kNoLeader)
      reason.text += fmt::format("; {} runs, but its heartbeats to {} fail", node, reason.peer);
    else if (cause.peer && row_of(cause.why).sentence.find("{peer}") == std::string_view::npos)
      reason.text += "; the leader is " + reason.peer;
    if (cause.why == Why::kMemberDied && cause.error != protocol::ErrorCode::kNone)
      reason.text += fmt::format("; its next process gets {}", protocol::name_of(cause.error));
    if (cause.why == Why::kMemberStopped)
      reason.text += cause.error == protocol::ErrorCode::kNone
                         ? ", and keeps its place as a static member"
                         : fmt::format(" after {}", protocol::name_of(cause.error));
    if (cause.why == Why::kNoLeader && cause.node && !cause.peer)
      reason.text +=
          fmt::format("; {} has restarted and waits for its old session to expire", node);
    if (!cause.session.empty() && !cause.peer) reason.text += fmt::format("; {}", cause.session);
    if (!cause.detail.empty()) reason.text += fmt::format(": {}", cause.detail);
    if (!cause.effect.empty()) reason.text += fmt::format("; {}", cause.effect);
    const bool queued = kind == PartyKind::kWriter && cause.step == Cause::Step::kRecords;
    if (cause.via)
      reason.text =
          fmt::format("{}{}: {}", queued ? "queued behind " : "", reason.via, reason.text);
    if (kind == PartyKind::kTransaction || cause.step == Cause::Step::kRecords) return;
    // A member that may not describe its topic gets this error for Metadata, from any broker.
    if (cause.step == Cause::Step::kJoin &&
        cause.error == protocol::ErrorCode::kTopicAuthorizationFailed)
      return;
    reason.text = (cause.step == Cause::Step::kJoin     ? "group coordinator: "
                   : cause.step == Cause::Step::kCommit ? "offset commit: "
                                                        : "producer: ") +
                  reason.text;
  }

  // REQUIRES: there are phases, and they follow each other without a gap.
  void add_stretch(Impact::Wait& wait, std::vector<Phase> phases, PartyKind kind, bool open) const {
    use_underlying_causes(phases);
    without_past_failures(phases);
    join_throttled(phases);
    join_cut_off(phases);
    join_roots(phases);
    std::vector<Impact::Reason> reasons = summed(phases);
    sort_longest_first(reasons);
    hide_by_sequel(wait, phases);
    wait.stretches.push_back(
        {phases.front().from, phases.back().to, why_of(reasons.front().cause, kind), open});
    auto& changes = wait.stretches.back().phases;
    for (const auto& [from, to, cause] : phases) {
      std::string why = why_of(cause, kind);
      if (changes.empty() || why != changes.back().why)
        changes.push_back({from, cause.why, std::move(why)});
    }
    wait.total = wait.total + (phases.back().to - phases.front().from);
    for (Impact::Reason& reason : reasons) {
      const auto known =
          std::find_if(wait.reasons.begin(), wait.reasons.end(),
                       [&](const auto& one) { return reads_alike(one.cause, reason.cause); });
      if (known == wait.reasons.end()) {
        describe(wait.reasons.emplace_back(std::move(reason)), kind);
        continue;
      }
      known->lasted = known->lasted + reason.lasted;
      if (known->cause.advice.setting.empty()) known->cause.advice = reason.cause.advice;
    }
  }

  void add_stall(Impact::Wait& wait, std::vector<Phase> phases, PartyKind kind, bool open) const {
    const std::optional<Instant> ready = run_.driver().ready_at();
    if (out_.warm_up.ns > 0 && ready && phases.back().to <= *ready + out_.warm_up) return;
    add_stretch(wait, std::move(phases), kind, open);
  }

  // A real producer sends no records while it waits for its producer id or its coordinator.
  [[nodiscard]] std::vector<Phase> observed(const Party& writer, const Period& period) const {
    const auto& transactional = run_.history().transactional();
    const auto who = transactional.find({writer.id, writer.partition});
    const history::ClientId client = run_.history().writers()[writer.id].client;
    std::vector<Phase> phases{{period.from, period.to, {}}};
    if (who == transactional.end()) explain(phases, {PartyKind::kProducerId, client});
    explain(phases, writer);
    if (who != transactional.end()) explain(phases, CauseLog::party_of(who->second));
    explain(phases, {PartyKind::kPartition, 0, writer.partition});
    const auto backoffs = evidence_.backoffs.find({client, writer.partition});
    if (backoffs == evidence_.backoffs.end()) return phases;
    for (auto& [from, to, cause] : phases) {
      const Instant middle = from + (to - from) / 2;
      const auto next = std::ranges::lower_bound(backoffs->second, middle, {},
                                                 [](const auto& one) { return one.period.to; });
      if (cause.why == Why::kUnknown && next != backoffs->second.end() &&
          next->period.from <= middle)
        cause = {.why = next->of_metadata ? Why::kNoMetadata : Why::kRetryBackoff,
                 .error = next->error};
    }
    return phases;
  }
  // Gives the phases without a cause those of the party.
  void explain(std::vector<Phase>& phases, const Party& party) const {
    for (const Phase& phase : std::exchange(phases, {})) {
      if (phase.cause.why != Why::kUnknown) {
        phases.push_back(phase);
        continue;
      }
      for (Phase part : run_.causes().phases(party, {phase.from, phase.to})) {
        if (party.kind == PartyKind::kTransaction && part.cause.why != Why::kUnknown)
          part.cause.step = Cause::Step::kTransaction;
        phases.push_back(part);
      }
    }
  }

  // Records may have waited before their partition existed, also for an older one of its name, and
  // after it was deleted.
  [[nodiscard]] std::vector<Phase> phases_of(const Party& party, const Period& period) const {
    if (party.kind != PartyKind::kWriter) return run_.causes().phases(party, period);
    const history::Partition& partition = run_.history().partitions().at(party.partition);
    const Cause no_topic{Why::kRefused, {}, {}, protocol::ErrorCode::kUnknownTopicOrPartition};
    // The re-created topic has fewer partitions.
    const auto last = run_.history().newest(
        {run_.history().writers()[party.id].topic, party.partition.partition});
    if (partition.topic.empty() && last) return phases_of({party.kind, party.id, *last}, period);
    const Instant from = std::max(period.from, partition.created);
    const Instant to = std::min(period.to, partition.deleted_at);
    if (from >= to) return {{period.from, period.to, no_topic}};
    std::vector<Phase> phases = observed(party, {from, to});
    if (from > period.from) {
      std::vector<Phase> before{{period.from, from, no_topic}};
      if (const auto old = partition.predecessor)
        before = phases_of({party.kind, party.id, *old}, {period.from, from});
      phases.insert(phases.begin(), before.begin(), before.end());
    }
    if (to < period.to) phases.push_back({to, period.to, no_topic});
    return phases;
  }

  void add_period(Impact::Wait& wait, const Party& party, const Period& period) const {
    add_stall(wait, phases_of(party, period), party.kind, period.open);
  }

  // Parties that wait at the same time are one stretch. The first of them says why.
  void add_overlapping(Impact::Wait& wait, std::vector<std::pair<Period, Party>> all,
                       PartyKind kind) const {
    std::stable_sort(all.begin(), all.end(),
                     [](const auto& a, const auto& b) { return a.first.from < b.first.from; });
    for (auto one = all.begin(); one != all.end();) {
      std::vector<Phase> phases;
      bool open = false;
      for (Instant to = one->first.from;
           one != all.end() && (phases.empty() || one->first.from < to); ++one) {
        if (one->first.to <= to) continue;
        for (const Phase& phase : phases_of(one->second, {to, one->first.to}))
          phases.push_back(phase);
        to = one->first.to;
        open = one->first.open;
      }
      add_stall(wait, phases, kind, open);
    }
  }

  static void keep(Impact::Wait wait, std::vector<Impact::Wait>& list) {
    if (wait.stretches.empty()) return;
    // With a shorter session, packet loss that keeps stalling a client fences the broker again and
    // again, which often costs more.
    for (Impact::Reason& one : wait.reasons) {
      if (one.cause.why == Why::kLossyFollower && wait.stretches.size() > 1 &&
          one.cause.advice.setting.ends_with("session.timeout.ms"))
        one.cause.advice = {};
    }
    sort_longest_first(wait.reasons);
    list.push_back(std::move(wait));
  }

  static bool lingers(const Phase& phase) { return phase.cause.why == Why::kLinger; }
  // A producer that lingers or is paused is not trying to write its records.
  static bool holds_back(const Phase& phase) {
    return lingers(phase) || phase.cause.why == Why::kPausedClient;
  }
  // A refused sequence stops one producer. In a sampled run the others write too seldom for their
  // acknowledgements to show that.
  [[nodiscard]] bool is_no_outage(const Phase& phase) const {
    const bool sampled = run_.plan().model.sample > 1;
    return holds_back(phase) || (sampled && phase.cause.why == Why::kOutOfSequence);
  }

  template <class LeftOut>
  [[nodiscard]] std::vector<Period> without(const LeftOut& left_out, const Party& party,
                                            const Period& period) const {
    std::vector<Period> out;
    for (const std::vector<Phase>& stall : stalls_in(phases_of(party, period), left_out)) {
      out.push_back(
          {stall.front().from, stall.back().to, period.open && stall.back().to == period.to});
    }
    return out;
  }

  void add_writes(PartitionRef ref, const history::Partition& partition) {
    std::vector<std::pair<Period, Party>> outages;
    bool any_gave_up = false;
    const auto no_outage = [this](const Phase& phase) { return is_no_outage(phase); };
    for (const auto& [writer, waiter] : partition.waiters) {
      const std::vector<Period> periods = history::without_overlaps(waiter.gaps(now_));
      if (periods.empty()) continue;
      const history::ClientId client = run_.history().writers()[writer].client;
      const Party party{PartyKind::kWriter, writer, ref};
      Impact::Wait wait = wait_in(ref, client_name(run_, client), client);
      for (const Period& period : periods) {
        add_period(wait, party, period);
        for (const Period& part : without(holds_back, party, period))
          wait.alone = wait.alone + part.length();
      }
      const history::Silences silences = history::without_any_ack(partition, waiter, now_);
      wait.alone = wait.alone - silences.shorter;
      for (const Period& period : silences.outages) {
        for (const Period& part : without(no_outage, party, period)) {
          wait.alone = wait.alone - part.length();
          outages.emplace_back(part, party);
        }
      }
      wait.gave_up = waiter.failing() && waiter.last_success() < periods.back().to;
      any_gave_up = any_gave_up || wait.gave_up;
      keep(std::move(wait), out_.unacknowledged);
    }
    Impact::Wait all = wait_in(ref, "", 0);
    add_overlapping(all, std::move(outages), PartyKind::kWriter);
    all.gave_up =
        any_gave_up && !all.stretches.empty() && partition.acked < all.stretches.back().to;
    keep(std::move(all), out_.unwritable);
  }

  // Of the records that waited for one step, the one that waited longest, if more than kStall.
  struct Slowest {
    Party party;
    Period period;
    void offer(const Party& other, const Period& one) {
      if (one.length() > std::max(period.length(), kStall)) *this = {other, one};
    }
  };

  void add_longest() {
    const history::History& history = run_.history();
    Slowest write, replication, read;
    for (const auto& [ref, partition] : history.partitions()) {
      if (!evidence_.covers(partition.topic)) continue;
      for (const auto& [writer, waiter] : partition.waiters)
        write.offer({PartyKind::kWriter, writer, ref}, waiter.longest_success());
      replication.offer({PartyKind::kReplication, 0, ref}, partition.longest_unreplicated(now_));
      for (const auto& [reader, reading] : partition.readings) {
        if (!evidence_.lab) read.offer({PartyKind::kBacklog, reader, ref}, reading.longest_wait);
      }
    }
    if (write.period.length() > kStall) {
      const history::ClientId client = history.writers()[write.party.id].client;
      out_.longest_write = {latency_of(write, client_name(run_, client), client)};
    }
    if (replication.period.length() > kStall)
      out_.longest_replication = {latency_of(replication, "", 0)};
    if (read.period.length() > kStall)
      out_.longest_read = {latency_of(read, history.readers()[read.party.id].name, read.party.id)};
  }

  [[nodiscard]] Impact::Wait latency_of(const Slowest& one, std::string who,
                                        std::uint32_t id) const {
    Impact::Wait wait = wait_in(one.party.partition, std::move(who), id);
    const PartyKind kind =
        one.party.kind == PartyKind::kBacklog ? PartyKind::kReader : one.party.kind;
    add_stretch(wait, phases_of(one.party, one.period), kind, false);
    sort_longest_first(wait.reasons);
    // A timeout that did not end a wait does not decide a latency.
    for (Impact::Reason& reason : wait.reasons) {
      const Why why = reason.cause.why;
      if (row_of(why).time != WhyRow::Time::kAdds && why != Why::kFlush && why != Why::kTcpWindow)
        reason.cause.advice = {};
    }
    return wait;
  }

  // The time in which the reader would not have taken a record is no part of a stall.
  void add_reads(PartitionRef ref, history::ReaderId id, const history::Reading& reading) {
    Duration& unread = out_.unread[{topic_of(ref), id}];
    unread = std::max(unread, reading.longest_wait.length());
    const history::Reader& reader = run_.history().readers()[id];
    std::vector<history::Reading::Stall> stalls = reading.stalls;
    if (reading.waiting && now_ - *reading.waiting > kStall)
      stalls.push_back({{*reading.waiting, now_, true}, reading.backlog.oldest(now_)});
    if (stalls.empty()) return;
    Impact::Wait wait = wait_in(ref, reader.name, id);
    Duration unfetched, maybe_busy;
    const auto busy = evidence_.busy.find({id, ref});
    for (const history::Reading::Stall& whole : stalls) {
      const auto& [period, never_read] = whole;
      std::vector<Phase> phases = run_.causes().phases({PartyKind::kReader, id, ref}, period);
      if (busy != evidence_.busy.end()) maybe_busy = maybe_busy + mark_busy(phases, busy->second);
      // The consumers of a scenario keep their partitions.
      if (!reader.joins && (never_read || evidence_.clients.empty()))
        unfetched = unfetched + drop_unfetched(phases, whole);
      // A record that was never read has waited, too, also if its group has no member left.
      std::optional<Instant> waited_until;
      for (const std::vector<Phase>& stall : read_stalls_in(phases)) {
        waited_until = stall.back().to;
        add_stall(wait, stall, PartyKind::kReader, period.open && waited_until == period.to);
      }
      if (reader.joins && (period.open || !evidence_.lab)) waited_until = period.to;
      if (never_read && waited_until)
        unread = std::max(unread, *never_read - (period.to - *waited_until));
    }
    if (unfetched.ns > 0 && evidence_.clients.empty())
      unfetched_[{id, wait.topic}] = std::max(unfetched_[{id, wait.topic}], unfetched);
    if (maybe_busy > kStall)
      maybe_busy_[{id, wait.topic}] = std::max(maybe_busy_[{id, wait.topic}], maybe_busy);
    keep(std::move(wait), out_.unreadable);
  }

  void add_unreplicated(PartitionRef ref, const history::Partition& partition) {
    const std::vector<Period> periods = partition.unreplicated_periods(now_);
    if (periods.empty()) return;
    Impact::Wait wait = wait_in(ref, "", 0);
    for (const Period& period : periods) add_period(wait, {PartyKind::kLeader, 0, ref}, period);
    keep(std::move(wait), out_.unreplicated);
  }

  // When the records of a real client's transactions waited.
  [[nodiscard]] std::vector<std::pair<Period, Party>> writes_of(
      const history::Committer& committer) const {
    std::vector<std::pair<Period, Party>> out;
    for (const auto& [of, turns] : run_.history().turns()) {
      if (!run_.history().transactional().contains(of)) continue;
      const auto& [writer, ref] = of;
      const Party party{PartyKind::kWriter, writer, ref};
      for (const Period& period :
           run_.history().partitions().at(ref).waiters.at(writer).periods(now_)) {
        if (const auto part = share_of(committer, period, turns)) out.emplace_back(*part, party);
      }
    }
    return out;
  }

  void add_commits() {
    for (const auto& [id, waits] : run_.clients().transactions().all()) {
      Impact::Wait wait;
      wait.who = id;
      for (const CommitWaits::Wait& one : waits) {
        wait.id = one.client.value();
        const Party party{PartyKind::kTransaction, wait.id};
        // A commit flushes, so records linger only while the application works.
        for (const Period& part : without(lingers, party, {one.from, one.to, one.to == now_}))
          add_period(wait, party, part);
        for (auto last = wait.stretches.rbegin(); last != wait.stretches.rend() && !last->client;
             ++last)
          last->client = wait.id;
      }
      keep(std::move(wait), out_.uncommitted);
    }
    for (const auto& [who, waiter] : run_.history().commit_waiters()) {
      if (evidence_.uncovered.contains(who)) continue;
      const bool offsets = who.kind == history::Committer::Kind::kOffsets;
      Impact::Wait wait;
      wait.who = offsets ? client_name(run_, who.client) : who.key;
      wait.id = who.client;
      if (offsets) wait.group = who.key;
      std::vector<std::pair<Period, Party>> periods = writes_of(who);
      for (const Period& period : commit_periods(run_, who, waiter))
        periods.emplace_back(period, CauseLog::party_of(who));
      add_overlapping(wait, std::move(periods), CauseLog::party_of(who).kind);
      keep(std::move(wait), offsets ? out_.offset_commits : out_.uncommitted);
    }
  }

  const Run& run_;
  const Evidence& evidence_;
  std::map<Uuid, std::string> topics_;
  Instant now_;
  Impact out_;
  ByTopic unfetched_, maybe_busy_;
};

}  // namespace

const Impact::Stretch& Impact::Wait::longest() const {
  return *std::max_element(
      stretches.begin(), stretches.end(),
      [](const Stretch& a, const Stretch& b) { return a.to - a.from < b.to - b.from; });
}

bool Impact::Wait::stuck() const { return alone > kStall; }

bool Impact::Wait::lingers() const { return !stuck() && reasons.front().cause.why == Why::kLinger; }

bool Impact::Wait::holds() const {
  return !stuck() && reasons.front().cause.why == Why::kPausedClient;
}

Duration Impact::Wait::batching() const {
  Duration sum;
  for (const Reason& one : reasons) {
    if (is_batching(one.cause.why)) sum = sum + one.lasted;
  }
  return sum;
}

// Records with acks=0 have no produce latency.
bool Impact::has_slow_write() const {
  return !longest_write.empty() && (writes.max > kStall || writes.records == 0) &&
         (unacknowledged.empty() || longest_write.front().total > unacknowledged.front().total * 2);
}

bool Impact::has_slow_read() const {
  if (longest_read.empty()) return false;
  const Wait& wait = longest_read.front();
  const auto is_part = [&wait](const Wait& stall) { return stall.total * 2 >= wait.total; };
  const auto counts = [](const Reason& one) {
    return one.cause.why == Why::kBusy || row_of(one.cause.why).time != WhyRow::Time::kNoWait;
  };
  Duration counted;
  for (const Reason& one : wait.reasons)
    counted = counted + (counts(one) ? one.lasted : Duration{});
  return (counts(wait.reasons.front()) || counted * 2 >= wait.total) &&
         std::ranges::none_of(unreadable, is_part);
}

bool Impact::has_slow_replication() const {
  return !longest_replication.empty() &&
         (unreplicated.empty() ||
          longest_replication.front().total > unreplicated.front().total + kStall);
}

Impact::Latency Impact::Latency::of(const history::Latencies& latencies) {
  return {latencies.count(), latencies.percentile(50), latencies.percentile(99),
          latencies.longest()};
}

Impact impact_of(const Run& run, const Evidence& evidence) {
  return ImpactFinder(run, evidence).find();
}

std::string client_name(const Run& run, std::uint32_t client) {
  const std::string* id = run.driver().roster().client_id_of(NodeIndex(client));
  return id != nullptr && !id->empty() ? *id : run.world().name(NodeIndex(client));
}

bool fits_any(const std::vector<std::string>& patterns, const std::string& name) {
  return patterns.empty() ||
         std::any_of(patterns.begin(), patterns.end(),
                     [&](const auto& pattern) { return scenario::fits_pattern(pattern, name); });
}

bool Evidence::covers(const std::string& topic) const { return fits_any(topics, topic); }

}  // namespace logarium::run
