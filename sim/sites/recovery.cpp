#include "sim/sites/recovery.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/scenario/clients.hpp"
#include "sim/sites/transits.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::sites {
namespace {

using run::SitesOutcome;
using Move = Failovers::Move;
using Origin = std::pair<const Site*, Uid>;  // where a record was first written
using TopicNames = std::set<std::string>;

class Recovery {
 public:
  Recovery(const SitesRun& run, const std::vector<LedgerCopies>& copies)
      : run_(run), copies_(copies) {
    for (const Mirror& mirror : run.mirrors()) {
      for (const Worker::Topic& topic : mirror.worker().topics)
        sources_[{&mirror.worker().target, application_of(topic)}] = &mirror.worker().source;
    }
    for (const Site& site : run.sites()) {
      end_ = std::max(end_, site.now());
      for (const checkers::PartitionState& partition : site.run().suite().state().partitions())
        add_superseded(site, partition);
    }
  }

  [[nodiscard]] SitesOutcome::Mirror mirror(std::size_t index, Duration& wait) const {
    const Worker& worker = run_.mirrors()[index].worker();
    std::vector<Transit> transits;
    for (const Ledger::Ack* ack : acked(worker.source, topics_of(worker))) {
      const bool lost = ack->offset && stored(worker.source, *ack) == nullptr;
      transits.push_back({ack->at, copies_[index].arrival_of(ack->uid), lost});
    }
    wait = std::max(wait, longest_wait(transits, end_));
    SitesOutcome::Mirror out = figures_of(copies_[index], transits, end_);
    out.name = worker.model.title();
    for (const Worker::Topic& topic : worker.topics) out.topics.push_back(topic.to);
    return out;
  }

  void add_points(std::vector<SitesOutcome::RecoveryPoint>& out) const {
    for (const SitesRun::Outage& outage : run_.outages()) {
      const Site& from = run_.sites()[outage.site];
      for (const Mirror& mirror : run_.mirrors()) {
        if (&mirror.worker().source == &from)
          out.push_back(point(from, mirror.worker().target, std::min(outage.to, end_), {}));
      }
    }
    std::map<std::tuple<Duration, std::size_t, std::size_t>, TopicNames> failovers;
    for (const Move& move : run_.failovers().moves()) {
      const scenario::Client& client = client_at(move.traveller, move.from);
      TopicNames& topics = failovers[{move.at, move.from, move.to}];
      topics.insert(client.topics.begin(), client.topics.end());
      if (!client.topic.empty()) topics.insert(client.topic);
    }
    for (const auto& [key, topics] : failovers) {
      const auto& [at, from, to] = key;
      out.push_back(point(run_.sites()[from], run_.sites()[to], at, topics));
      out.back().of_failover = true;
    }
    std::ranges::stable_sort(out, {}, &SitesOutcome::RecoveryPoint::at);
  }

  // Empty if the client was not due to work at its new site, and for all but the first of a group's
  // members that move together.
  [[nodiscard]] std::optional<SitesOutcome::RecoveryTime> time_of(const Move& move) const {
    Duration until = end_, start = kForever;  // until its next move
    for (const Move& other : run_.failovers().moves()) {
      if (other.traveller == move.traveller && &other > &move) until = std::min(until, other.at);
      if (other.at != move.at || other.from != move.from || other.to != move.to ||
          !is_one_application(other.traveller, move.traveller))
        continue;
      if (&other < &move && other.traveller != move.traveller) return std::nullopt;
      start = std::min(start, run_.failovers().client_of(other.traveller).start.duration());
    }
    const scenario::Client& client = run_.failovers().client_of(move.traveller);
    if (start > move.at && (start >= until || (client.group.empty() && start >= run_.plan().chaos)))
      return std::nullopt;
    const std::vector<Duration>& there = successes(move.traveller, move.to);
    const auto first = std::ranges::lower_bound(there, move.at);
    const bool recovered = first != there.end() && *first <= until;
    const Duration back = recovered ? *first : until;
    const Duration since = std::max(last_success(move), std::min(start, back));
    return SitesOutcome::RecoveryTime{
        client.group.empty() ? scenario::client_name(client) : client.group,
        run_.sites()[move.from].name(),
        run_.sites()[move.to].name(),
        move.at,
        back - since,
        recovered,
        !client.group.empty()};
  }

  [[nodiscard]] SitesOutcome::Group group(const std::string& name) const {
    std::map<Origin, int> reads;
    std::map<const Site*, TopicNames> subscribed;
    std::set<Origin> after_start;
    Duration positioned = kForever;
    Duration began = kForever;  // its first record, or its first move with a position
    bool from_latest = false;
    for (const Site& site : run_.sites()) {
      const scenario::Roster& roster = site.run().driver().roster();
      if (!roster.members.contains(name)) continue;
      for (const world::NodeIndex node : roster.members.at(name)) {
        if (!site.ledger().clients().contains(node)) continue;  // it never started
        const auto& member = dynamic_cast<const workload::GroupConsumerApplication&>(
            *site.run().world().application(node));
        subscribed[&site].insert(member.topics().begin(), member.topics().end());
        from_latest = from_latest || starts_at_end(site, node);
        if (starts_at_end(site, node)) add_from_first_positions(site, node, after_start);
        positioned =
            std::min(positioned, site.ledger().clients().at(node).positioned_at.value_or(kForever));
        for (const Ledger::Delivery& one : site.ledger().clients().at(node).deliveries) {
          ++reads[origin_of(site, one.uid)];
          began = std::min(began, one.at);
        }
      }
    }
    for (const Move& move : run_.failovers().moves()) {
      if (move.at >= positioned && run_.failovers().client_of(move.traveller).group == name)
        began = std::min(began, move.at);
    }
    if (!subscribed.empty()) add_unstarted(name, subscribed);
    add_sources(subscribed);
    const SitesOutcome::Group got{
        name, std::ssize(reads),
        std::ranges::count_if(reads, [](const auto& one) { return one.second > 1; })};
    add_what_is_superseded(reads);
    std::set<Origin> unread;
    for (const auto& [site, topics] : subscribed) {
      for (const Ledger::Ack* ack : acked(*site, topics)) {
        const Origin origin = origin_of(*site, ack->uid);
        // Such a group does not want what was written before it began.
        const bool early = from_latest && ack->at < began && began != kForever;
        const bool wanted = origin.first == site && (!early || after_start.contains(origin));
        if (wanted && !reads.contains(origin)) unread.insert(origin);
      }
    }
    return {name, got.read, got.twice, std::ssize(unread)};
  }

 private:
  void add_superseded(const Site& site, const checkers::PartitionState& partition) {
    if (partition.compacted_below <= Offset(0)) return;
    for (std::size_t i = 0; i < copies_.size(); ++i) {
      const Worker& worker = run_.mirrors()[i].worker();
      if (copies_[i].from_latest() && &worker.source == &site &&
          topics_of(worker).contains(partition.promise.name))
        return;
    }
    std::map<std::uint64_t, const Ledger::Record*> last;  // by key
    for (const Ledger::Record& one : site.ledger().log(partition.ref).records) {
      if (!one.key || !site.is_committed(partition, one.offset)) continue;
      const Ledger::Record* older = std::exchange(last[*one.key], &one);
      if (older != nullptr && older->offset < partition.compacted_below)
        supersedes_.emplace(origin_of(site, one.uid), origin_of(site, older->uid));
    }
  }

  // A record that compaction may have removed gets the value of the one that supersedes it.
  template <class Value>
  void add_what_is_superseded(std::map<Origin, Value>& present) const {
    std::vector<std::pair<Origin, Value>> open(present.begin(), present.end());
    while (!open.empty() && !supersedes_.empty()) {
      const std::pair<Origin, Value> newer = open.back();
      open.pop_back();
      for (auto [one, end] = supersedes_.equal_range(newer.first); one != end; ++one) {
        if (present.emplace(one->second, newer.second).second)
          open.emplace_back(one->second, newer.second);
      }
    }
  }

  [[nodiscard]] static TopicNames topics_of(const Worker& worker) {
    TopicNames out;
    for (const Worker::Topic& topic : worker.topics) out.insert(topic.from);
    return out;
  }

  [[nodiscard]] static bool starts_at_end(const Site& site, world::NodeIndex node) {
    const auto& setup = dynamic_cast<const client::ClientSetup&>(*site.run().world().setup(node));
    return std::get<ConsumerConfig>(setup.config).auto_offset_reset == "latest";
  }

  void add_from_first_positions(const Site& site, world::NodeIndex node,
                                std::set<Origin>& out) const {
    for (const auto& [partition, first] : site.ledger().clients().at(node).first_positions) {
      for (const Ledger::Record& record : site.ledger().log(partition).records) {
        if (record.offset >= first) out.insert(origin_of(site, record.uid));
      }
    }
  }

  // Members that moved before their start still want the topics of their home site.
  void add_unstarted(const std::string& group, std::map<const Site*, TopicNames>& topics) const {
    const auto& travellers = run_.plan().layout.travellers;
    for (std::size_t i = 0; i < travellers.size(); ++i) {
      const Site& home = run_.sites()[travellers[i].home];
      const scenario::Client& client = client_at(i, travellers[i].home);
      const auto started = [&home](world::NodeIndex node) {
        return home.ledger().clients().contains(node);
      };
      if (client.group == group &&
          std::ranges::none_of(run_.failovers().nodes_of(i, travellers[i].home), started))
        topics[&home].insert(client.topics.begin(), client.topics.end());
    }
  }

  // Whoever reads a copy wants the records of its source, also those that were never copied.
  void add_sources(std::map<const Site*, TopicNames>& topics) const {
    const std::vector<scenario::Flow>& flows = run_.plan().layout.flows;
    for (auto flow = flows.rbegin(); flow != flows.rend(); ++flow) {
      if (topics[&run_.sites()[flow->target]].contains(flow->to))
        topics[&run_.sites()[flow->source]].insert(flow->from);
    }
  }

  [[nodiscard]] const scenario::Client& client_at(std::size_t traveller, std::size_t site) const {
    const std::size_t entry = run_.plan().layout.travellers[traveller].entries.at(site);
    return run_.plan().sites[site]->model.clients[entry];
  }

  [[nodiscard]] Origin origin_of(const Site& site, Uid uid) const {
    const auto source = sources_.find({&site, workload::application_of(uid)});
    const Uid original = source == sources_.end() ? 0 : site.ledger().source_of(uid);
    return original == 0 ? Origin(&site, uid) : origin_of(*source->second, original);
  }

  // Without the records of aborted transactions, and of topics that were deleted before `at`.
  [[nodiscard]] static std::vector<const Ledger::Ack*> acked(const Site& site,
                                                             const TopicNames& topics,
                                                             Duration at = {}) {
    std::map<PartitionRef, const checkers::PartitionState*> partitions;
    for (const checkers::PartitionState& one : site.run().suite().state().partitions()) {
      const bool gone = one.deleted && one.changed < site.run().driver().ready_at().value() + at;
      if (!gone && topics.contains(one.promise.name)) partitions[one.ref] = &one;
    }
    std::vector<const Ledger::Ack*> out;
    for (const auto& [node, client] : site.ledger().clients()) {
      for (const Ledger::Ack& ack : client.acks) {
        const auto partition = partitions.find(ack.partition);
        if (partition == partitions.end()) continue;
        // Another record may have taken the offset of a lost one.
        if (stored(site, ack) == nullptr ? ack.committed
                                         : site.is_committed(*partition->second, *ack.offset))
          out.push_back(&ack);
      }
    }
    return out;
  }

  // A record of a transaction counts once its application or the log knows that it has committed.
  [[nodiscard]] static bool is_due(const Site& site, const Ledger::Ack& ack, Duration at) {
    if (ack.at > at || ack.promised <= at) return ack.at <= at;
    const Ledger::Record* record = stored(site, ack);
    return record != nullptr && record->visible <= at;
  }

  // Null if the site has lost it, and with acks=0.
  [[nodiscard]] static const Ledger::Record* stored(const Site& site, const Ledger::Ack& ack) {
    if (!ack.offset) return nullptr;
    const std::vector<Ledger::Record>& records = site.ledger().log(ack.partition).records;
    const auto found = std::ranges::lower_bound(records, *ack.offset, {}, &Ledger::Record::offset);
    return found != records.end() && found->uid == ack.uid ? &*found : nullptr;
  }

  // When the site first had a copy of each record, through any number of mirrors. Copies that it
  // had lost by `at` are left out.
  [[nodiscard]] std::map<Origin, Duration> arrivals_at(const Site& site, Duration at) const {
    std::map<Origin, Duration> out;
    const auto add = [&](const Ledger::Record& record) {
      if (record.source_uid == 0) return;
      Duration& first = out.try_emplace(origin_of(site, record.uid), kForever).first->second;
      first = std::min(first, record.visible);
    };
    for (const checkers::PartitionState& partition : site.run().suite().state().partitions()) {
      const Ledger::Log& log = site.ledger().log(partition.ref);
      for (const Ledger::Record& record : log.records) {
        if (site.is_committed(partition, record.offset)) add(record);
      }
      for (const Ledger::LostRecord& lost : log.lost_records) {
        if (!lost.record.aborted && at < lost.held_until) add(lost.record);
      }
    }
    add_what_is_superseded(out);
    return out;
  }

  [[nodiscard]] bool reaches(const Site& from, const std::string& topic, const Site& to) const {
    return std::ranges::any_of(run_.plan().layout.flows, [&](const scenario::Flow& flow) {
      const Site& next = run_.sites()[flow.target];
      return &run_.sites()[flow.source] == &from && flow.from == topic &&
             (&next == &to || reaches(next, flow.to, to));
    });
  }

  // The records of a topic that no mirror copies count only if it is among the `used` ones.
  [[nodiscard]] SitesOutcome::RecoveryPoint point(const Site& from, const Site& to, Duration at,
                                                  const TopicNames& used) const {
    SitesOutcome::RecoveryPoint out{from.name(), to.name(), false, at, 0, {}, {}, {}};
    const std::map<Origin, Duration> arrivals = arrivals_at(to, at);
    TopicNames topics;
    for (const auto& [id, name] : from.run().driver().watch().names()) topics.insert(name);
    std::vector<Transit> transits;
    for (const std::string& topic : topics) {
      std::vector<Transit> own;
      for (const Ledger::Ack* ack : acked(from, {topic}, at)) {
        const Origin origin = origin_of(from, ack->uid);
        if (!is_due(from, *ack, at) || origin.first == &to) continue;
        const auto arrival = arrivals.find(origin);
        own.push_back({ack->at, arrival == arrivals.end() ? kForever : arrival->second});
      }
      const auto is_missing = [at](const Transit& one) { return one.arrived > at; };
      const bool unmirrored = std::ranges::any_of(own, is_missing) && !reaches(from, topic, to);
      if (unmirrored) (used.contains(topic) ? out.unmirrored : out.left_out).push_back(topic);
      if (!unmirrored || used.contains(topic))
        transits.insert(transits.end(), own.begin(), own.end());
    }
    std::vector<Outage> outages;
    for (const SitesRun::Outage& one : run_.outages()) {
      if (&run_.sites()[one.site] == &from) outages.push_back({one.from, one.to});
    }
    count_missing(transits, outages, out);
    return out;
  }

  // The entries that one site declares for a group are one application.
  [[nodiscard]] bool is_one_application(std::size_t a, std::size_t b) const {
    const auto& travellers = run_.plan().layout.travellers;
    const std::string& group = run_.failovers().client_of(a).group;
    return a == b || (!group.empty() && group == run_.failovers().client_of(b).group &&
                      travellers[a].home == travellers[b].home);
  }

  // At any site before the move; 0 if there is none. If a site comes back while the client shuts
  // down there, that is no success of the application.
  [[nodiscard]] Duration last_success(const Move& move) const {
    Duration out, arrived;
    for (const Move& left : run_.failovers().moves()) {
      if (left.traveller != move.traveller || &left > &move) continue;
      const std::vector<Duration>& here = successes(left.traveller, left.from);
      const auto later = std::ranges::upper_bound(here, left.at);
      if (later != here.begin() && *(later - 1) >= arrived) out = *(later - 1);
      arrived = left.at;
    }
    return out;
  }

  // When its application had a record acknowledged or delivered there, in order.
  [[nodiscard]] const std::vector<Duration>& successes(std::size_t traveller,
                                                       std::size_t site) const {
    const auto [found, fresh] = successes_.try_emplace({traveller, site});
    std::vector<Duration>& out = found->second;
    if (!fresh) return out;
    const auto& clients = run_.sites()[site].ledger().clients();
    const auto& travellers = run_.plan().layout.travellers;
    for (std::size_t i = 0; i < travellers.size(); ++i) {
      if (!is_one_application(i, traveller) || !travellers[i].entries.contains(site)) continue;
      for (const world::NodeIndex node : run_.failovers().nodes_of(i, site)) {
        if (!clients.contains(node)) continue;
        for (const Ledger::Ack& ack : clients.at(node).acks) out.push_back(ack.at);
        for (const Ledger::Delivery& one : clients.at(node).deliveries) out.push_back(one.at);
      }
    }
    std::sort(out.begin(), out.end());
    return out;
  }

  const SitesRun& run_;
  const std::vector<LedgerCopies>& copies_;
  std::map<std::pair<const Site*, std::uint16_t>, const Site*> sources_;  // by a writer's uids
  mutable std::map<std::pair<std::size_t, std::size_t>, std::vector<Duration>>
      successes_;                             // a cache
  std::multimap<Origin, Origin> supersedes_;  // the newer record first
  Duration end_;
};

}  // namespace

Duration measure_recovery(const SitesRun& run, const std::vector<LedgerCopies>& copies,
                          SitesOutcome& out) {
  const Recovery recovery(run, copies);
  Duration wait;
  for (std::size_t i = 0; i < copies.size(); ++i) out.mirrors.push_back(recovery.mirror(i, wait));
  recovery.add_points(out.recovery_points);
  std::set<std::string> groups;
  for (const Move& move : run.failovers().moves()) {
    if (auto time = recovery.time_of(move)) out.recovery_times.push_back(*std::move(time));
    groups.insert(run.failovers().client_of(move.traveller).group);
  }
  groups.erase("");
  for (const std::string& group : groups) out.groups.push_back(recovery.group(group));
  return wait;
}

}  // namespace logarium::sites
