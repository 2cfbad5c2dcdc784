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

  [[nodiscard]] SitesOutcome::Mirror mirror(std::size_t index) const {
    const Worker& worker = run_.mirrors()[index].worker();
    std::vector<Transit> transits;
    for (const Ledger::Ack* ack : acked(worker.source, topics_of(worker)))
      transits.push_back({ack->at, copies_[index].arrival_of(ack->uid)});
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

  // Empty if the client was not due to work at its new site.
  [[nodiscard]] std::optional<SitesOutcome::RecoveryTime> time_of(const Move& move) const {
    Duration until = end_, since;  // its next move, and its previous one
    for (const Move& other : run_.failovers().moves()) {
      if (other.traveller != move.traveller) continue;
      if (&other > &move) until = std::min(until, other.at);
      if (&other < &move) since = other.at;
    }
    const scenario::Client& client = run_.failovers().client_of(move.traveller);
    const Duration start = client.start.duration();
    if (start > move.at && (start >= until || (client.group.empty() && start >= run_.plan().chaos)))
      return std::nullopt;
    const std::vector<Duration> there = successes(move.traveller, move.to);
    const auto first = std::ranges::lower_bound(there, move.at);
    const bool recovered = first != there.end() && *first <= until;
    const Duration back = recovered ? *first : until;
    // If its old site comes back while it shuts down, that is no success of the application.
    const std::vector<Duration> here = successes(move.traveller, move.from);
    const auto later = std::ranges::upper_bound(here, move.at);
    since = std::max(since, std::min(start, back));
    if (later != here.begin()) since = std::max(since, *(later - 1));
    return SitesOutcome::RecoveryTime{
        client.group.empty() ? scenario::client_name(client) : client.group,
        run_.sites()[move.from].name(),
        run_.sites()[move.to].name(),
        move.at,
        back - since,
        recovered};
  }

  [[nodiscard]] SitesOutcome::Group group(const std::string& name) const {
    std::map<Origin, int> reads;
    std::map<const Site*, TopicNames> subscribed;
    Duration first_read = kForever;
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
        for (const Ledger::Delivery& one : site.ledger().clients().at(node).deliveries) {
          ++reads[origin_of(site, one.uid)];
          first_read = std::min(first_read, one.at);
        }
      }
    }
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
        const bool wanted = origin.first == site &&
                            !(from_latest && ack->at < first_read && first_read != kForever);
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

  // Without the records of aborted transactions.
  [[nodiscard]] static std::vector<const Ledger::Ack*> acked(const Site& site,
                                                             const TopicNames& topics) {
    std::map<PartitionRef, const checkers::PartitionState*> partitions;
    for (const std::string& topic : topics) {
      for (const checkers::PartitionState* one : site.partitions_of(topic))
        partitions[one->ref] = one;
    }
    std::vector<const Ledger::Ack*> out;
    for (const auto& [node, client] : site.ledger().clients()) {
      for (const Ledger::Ack& ack : client.acks) {
        const auto partition = partitions.find(ack.partition);
        if (partition == partitions.end()) continue;
        if (!ack.offset || site.is_committed(*partition->second, *ack.offset)) out.push_back(&ack);
      }
    }
    return out;
  }

  // A record of a transaction counts once its application or the log knows that it has committed.
  [[nodiscard]] static bool is_due(const Site& site, const Ledger::Ack& ack, Duration at) {
    if (ack.at > at || ack.promised <= at) return ack.at <= at;
    const std::vector<Ledger::Record>& records = site.ledger().log(ack.partition).records;
    const auto found = std::ranges::lower_bound(records, ack.offset.value_or(Offset(-1)), {},
                                                &Ledger::Record::offset);
    return found != records.end() && found->uid == ack.uid && found->visible <= at;
  }

  // When the site first had a copy of each record, through any number of mirrors.
  [[nodiscard]] const std::map<Origin, Duration>& arrivals_at(const Site& site) const {
    const auto [found, fresh] = arrivals_.try_emplace(&site);
    if (!fresh) return found->second;
    for (const checkers::PartitionState& partition : site.run().suite().state().partitions()) {
      for (const Ledger::Record& record : site.ledger().log(partition.ref).records) {
        if (record.source_uid == 0 || !site.is_committed(partition, record.offset)) continue;
        Duration& first =
            found->second.try_emplace(origin_of(site, record.uid), kForever).first->second;
        first = std::min(first, record.visible);
      }
    }
    add_what_is_superseded(found->second);
    return found->second;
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
    const std::map<Origin, Duration>& arrivals = arrivals_at(to);
    TopicNames topics;
    for (const auto& [id, name] : from.run().driver().watch().names()) topics.insert(name);
    std::vector<Transit> transits;
    for (const std::string& topic : topics) {
      std::vector<Transit> own;
      for (const Ledger::Ack* ack : acked(from, {topic})) {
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

  // When its nodes there had a record acknowledged or delivered, in order.
  [[nodiscard]] std::vector<Duration> successes(std::size_t traveller, std::size_t site) const {
    std::vector<Duration> out;
    const auto& clients = run_.sites()[site].ledger().clients();
    for (const world::NodeIndex node : run_.failovers().nodes_of(traveller, site)) {
      if (!clients.contains(node)) continue;
      for (const Ledger::Ack& ack : clients.at(node).acks) out.push_back(ack.at);
      for (const Ledger::Delivery& one : clients.at(node).deliveries) out.push_back(one.at);
    }
    std::sort(out.begin(), out.end());
    return out;
  }

  const SitesRun& run_;
  const std::vector<LedgerCopies>& copies_;
  std::map<std::pair<const Site*, std::uint16_t>, const Site*> sources_;  // by a writer's uids
  mutable std::map<const Site*, std::map<Origin, Duration>> arrivals_;    // a cache
  std::multimap<Origin, Origin> supersedes_;                              // the newer record first
  Duration end_;
};

}  // namespace

void measure_recovery(const SitesRun& run, const std::vector<LedgerCopies>& copies,
                      SitesOutcome& out) {
  const Recovery recovery(run, copies);
  for (std::size_t i = 0; i < copies.size(); ++i) out.mirrors.push_back(recovery.mirror(i));
  recovery.add_points(out.recovery_points);
  std::set<std::string> groups;
  for (const Move& move : run.failovers().moves()) {
    if (auto time = recovery.time_of(move)) out.recovery_times.push_back(*std::move(time));
    groups.insert(run.failovers().client_of(move.traveller).group);
  }
  groups.erase("");
  for (const std::string& group : groups) out.groups.push_back(recovery.group(group));
}

}  // namespace logarium::sites
