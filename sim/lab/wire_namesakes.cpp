#include "sim/lab/wire_namesakes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/printable.hpp"
#include "sim/impact/impact.hpp"

namespace logarium::lab {
namespace {

// The offsets between the first span and the last that no span has, and the end of the last.
std::pair<std::int64_t, Offset> gaps_and_end(std::vector<std::pair<Offset, Offset>> spans) {
  std::ranges::sort(spans);
  std::int64_t gaps = 0;
  Offset end = spans.front().first;
  for (const auto& [from, next] : spans) {
    gaps += std::max<std::int64_t>(from - end, 0);
    end = std::max(end, next);
  }
  return {gaps, end};
}

}  // namespace

// The consumer that goes on at `to` over another connection. If several could, they may swap their
// identities here, so what was known of them no longer holds.
Namesakes::Consumer* Namesakes::predecessor(const Source& source, Offset to) {
  const history::Reader& reader = run_.history().readers()[source.reader];
  std::vector<Consumer*> found;
  for (Consumer& one : partitions_[source.partition].consumers) {
    if (one.source.client != source.client || one.source.reader != source.reader) continue;
    const Offset next = one.fetched.back().second;
    // Without a group, only its position shows that a consumer has restarted.
    const bool goes_on = one.finished ? reader.group.empty() && to == next
                                      : (!one.open || one.source.broker != source.broker) &&
                                            one.asked <= to && to <= next;
    if (goes_on) found.push_back(&one);
  }
  if (found.empty()) return nullptr;
  std::ranges::stable_sort(found, {}, &Consumer::generation);
  std::erase_if(found,
                [last = found.back()->generation](auto* one) { return one->generation < last; });
  for (Consumer* one : found) {
    if (found.size() == 1) break;
    one->resumed.clear();
    one->works_for.clear();
  }
  return found.back();
}

void Namesakes::moved(Ledger::Line line, const Source& source, Offset to,
                      const std::string& resumed) {
  Partition& partition = partitions_[source.partition];
  std::vector<Consumer>& all = partition.consumers;
  const auto of_reader = [&](const Consumer& one) { return one.source.reader == source.reader; };
  const history::Reading* reading = run_.history().reading(source.reader, source.partition);
  if (reading != nullptr && reading->start && std::ranges::none_of(all, of_reader))
    partition.starts[source.reader] = *reading->start;
  const auto known = std::ranges::find_if(
      all, [&](const Consumer& one) { return one.brokers.contains(line) && of_reader(one); });
  Consumer* own = known != all.end() ? &*known : predecessor(source, to);
  const std::uint32_t generation = run_.history().readers()[source.reader].rebalances;
  const auto is_namesake = [&](const Consumer& one) {
    return of_reader(one) && one.source.client == source.client && one.generation == generation;
  };
  if (own == nullptr && resumed.empty() && std::ranges::any_of(all, is_namesake))
    partition.strangers.emplace(source.client, source.reader, generation);
  if (own == nullptr || !resumed.empty()) {
    if (own == nullptr) {
      own = &all.emplace_back();
      for (std::size_t i = 0; i + 1 < all.size(); ++i) {
        if (of_reader(all[i]) && !all[i].finished &&
            (!all[i].open || all[i].source.broker != source.broker))
          own->may_continue.push_back(i);
      }
    }
    own->began = run_.world().now();
    own->generation = generation;
    own->resumed = resumed;
  }
  own->source = source;
  own->line = line;
  own->brokers[line] = source.broker;
  own->open = true;
  own->finished = false;
  own->asked = to;
  own->fetched.emplace_back(to, to);
}

bool Namesakes::has_stranger(NodeIndex client, history::ReaderId reader, PartitionRef ref) const {
  const auto partition = partitions_.find(ref);
  return partition != partitions_.end() &&
         partition->second.strangers.contains(
             {client, reader, run_.history().readers()[reader].rebalances});
}

void Namesakes::got(Ledger::Line line, history::ReaderId reader, PartitionRef ref, Offset from,
                    Offset next) {
  for (Consumer& one : partitions_[ref].consumers) {
    if (!one.brokers.contains(line) || one.source.reader != reader) continue;
    one.line = line;
    one.source.broker = one.brokers.at(line);
    one.open = true;
    if (from > one.fetched.back().second) one.fetched.emplace_back(from, from);
    one.asked = from;
    one.fetched.back().second = std::max(one.fetched.back().second, next);
  }
}

void Namesakes::ended(Ledger::Line line, PartitionRef ref, bool by_choice) {
  for (Consumer& one : partitions_[ref].consumers) {
    if (one.line != line) continue;
    one.open = false;
    one.finished = by_choice;
  }
}

// OffsetFetch has a connection of its own, so it may belong to any consumer that began at that
// time. Members have a partition in turn, with a rebalance in between.
bool Namesakes::resumes(const Consumer& one, const std::string& group, const Consumers& others) {
  return one.resumed == group && std::ranges::none_of(others, [&](const Consumer* other) {
           const Duration apart = std::max(other->began - one.began, one.began - other->began);
           return other != &one && other->source.client == one.source.client &&
                  other->generation == one.generation &&
                  (other->resumed == group || apart < history::kStall);
         });
}

void Namesakes::commits(history::ReaderId reader, PartitionRef ref, const std::string& group) {
  std::vector<Consumer>& all = partitions_[ref].consumers;
  Consumers open;
  for (const Consumer& one : all) {
    if (one.open && one.source.reader == reader) open.push_back(&one);
  }
  for (Consumer& one : all) {
    if (!one.open || one.source.reader != reader) continue;
    if ((open.size() == 1 && one.resumed.empty()) || resumes(one, group, open))
      one.works_for.insert(group);
  }
}

void Namesakes::committed(const std::string& group, PartitionRef ref, Offset offset) {
  Span& span = partitions_[ref].commits.try_emplace(group, offset, offset).first->second;
  span = {std::min(span.first, offset), std::max(span.second, offset)};
}

// The worst case for each client.id: all of its consumers are observers but those that are known to
// work for the group or, if none is known, but one.
void Namesakes::add_misses(const Partition& partition, const std::string& group,
                           const Consumers& all,
                           std::vector<run::Evidence::HiddenMisses>& out) const {
  std::map<NodeIndex, Consumers> unknown;
  std::set<NodeIndex> known;
  std::vector<Span> owed;
  Offset end;
  for (const Consumer* one : all) {
    const bool joins = run_.history().readers()[one->source.reader].joins;
    if (one->works_for.contains(group) || (joins && resumes(*one, group, all))) {
      known.insert(one->source.client);
    } else {
      unknown[one->source.client].push_back(one);
    }
    if (const auto start = partition.starts.find(one->source.reader);
        start != partition.starts.end())
      owed.emplace_back(start->second, start->second);
    for (const Span& span : one->fetched) end = std::max(end, span.second);
  }
  if (const auto commits = partition.commits.find(group); commits != partition.commits.end()) {
    for (const Offset at : {commits->second.first, commits->second.second})
      owed.emplace_back(at, at);
  }
  for (const auto& [client, suspects] : unknown) {
    if (suspects.size() == 1 && !known.contains(client)) continue;
    std::vector<Span> sure = owed;
    for (const Consumer* one : all) {
      if (!std::ranges::binary_search(suspects, one))
        sure.insert(sure.end(), one->fetched.begin(), one->fetched.end());
    }
    const Source& source = suspects.front()->source;
    run::Evidence::HiddenMisses worst{client.value(), source.reader, group,
                                      run_.history().partitions().at(source.partition).topic};
    for (const Consumer* worker : suspects) {
      std::vector<Span> spans = sure;
      if (!known.contains(client))
        spans.insert(spans.end(), worker->fetched.begin(), worker->fetched.end());
      const auto [gaps, reached] = gaps_and_end(std::move(spans));
      worst.skipped = std::max(worst.skipped, gaps);
      worst.undelivered = std::max(worst.undelivered, end - reached);
    }
    if (worst.skipped + worst.undelivered > 0) out.push_back(std::move(worst));
  }
}

std::vector<run::Evidence::HiddenMisses> Namesakes::hidden_misses() const {
  std::vector<run::Evidence::HiddenMisses> out;
  for (const auto& [ref, partition] : partitions_) {
    const std::string& topic = run_.history().partitions().at(ref).topic;
    std::map<std::string, Consumers> groups;
    std::map<history::ReaderId, Consumers> without_group;
    for (const Consumer& one : partition.consumers) {
      const history::Reader& reader = run_.history().readers()[one.source.reader];
      std::set<std::string> names;
      if (reader.joins) names.insert(reader.group);
      for (const auto& [group, committed_topic] : reader.commit_topics) {
        if (committed_topic == topic) names.insert(group);
      }
      for (const std::string& group : names) groups[group].push_back(&one);
      if (names.empty()) without_group[one.source.reader].push_back(&one);
    }
    for (const auto& [group, all] : groups) add_misses(partition, group, all, out);
    for (const auto& [reader, all] : without_group) add_misses(partition, "", all, out);
  }
  return out;
}

void Namesakes::add_possible_seeks(run::Evidence& evidence) const {
  for (const auto& [ref, partition] : partitions_) {
    const std::string& topic = run_.history().partitions().at(ref).topic;
    if (!evidence.covers(topic)) continue;
    for (const Consumer& one : partition.consumers) {
      const Source& source = one.source;
      if (run_.history().readers()[source.reader].reads_for_group(topic)) continue;
      const auto& jumps = run_.history().reading(source.reader, ref)->jumps;
      const auto jump =
          std::ranges::find(jumps, one.fetched.front().first, &history::Reading::Jump::to);
      if (jump == jumps.end() || jump->why != history::Skip::kNewStart) continue;
      const auto stopped_there = [&all = partition.consumers, jump](std::size_t i) {
        return all[i].fetched.back().second == jump->from;
      };
      if (std::ranges::none_of(one.may_continue, stopped_there)) continue;
      evidence.hidden_misses.push_back(
          {source.client.value(), source.reader, "", topic, jump->to - jump->from});
      evidence.remarks.push_back(
          printable(fmt::format("{} read {}-{} up to offset {}, and from {} over a new connection; "
                                "that is a seek, or another consumer with the same client.id",
                                run::client_name(run_, source.client.value()), topic,
                                ref.partition.value(), jump->from.value(), jump->to.value())));
    }
  }
}

}  // namespace logarium::lab
