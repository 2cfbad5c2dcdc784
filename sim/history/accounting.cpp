#include "sim/history/accounting.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

namespace logarium::history {
namespace {

std::int64_t size_of(const Stored& stored) { return stored.range.next - stored.range.from; }

// Sets the Writes of one partition beside its log.
class Matcher {
 public:
  Matcher(PartitionRef ref, const Partition& partition, const Log& log, Accounts& out)
      : ref_(ref), partition_(partition), log_(log), out_(out), owners_(log.stored.size()) {
    std::vector<const Write*> unplaced;
    writes_.reserve(partition.writes.size());
    for (const Write& write : partition.writes) writes_.push_back(write);
    for (const Write& write : writes_) {
      if (write.outcome == Outcome::kAcked) acked += write.records;
      if (!place_at_offset(write)) unplaced.push_back(&write);
    }
    if (!unplaced.empty()) place_by_identity(std::move(unplaced));
    find_copies();
    find_split_copies();
    find_reordered();
    gather_runs();
  }

  // The partition's records for its readers: those that share a fate stand together.
  std::vector<Stored> runs;
  std::int64_t acked = 0, unacked = 0, lost = 0;

 private:
  // The entry that holds the offset, or the first after it.
  [[nodiscard]] std::size_t entry_from(Offset offset) const {
    if (guess_ < log_.stored.size() && log_.stored[guess_].range.from == offset) return guess_;
    const auto at =
        std::partition_point(log_.stored.begin(), log_.stored.end(),
                             [offset](const Stored& one) { return one.range.next <= offset; });
    return static_cast<std::size_t>(at - log_.stored.begin());
  }

  void own(std::size_t entry, const Write& write) {
    // A second acknowledgement of the same record.
    if (owners_[entry] != nullptr) {
      acked -= write.records;
    } else if (!counts(entry) && write.outcome == Outcome::kAcked) {
      out_.writers[write.writer].aborted += write.records;
    }
    owners_[entry] = &write;
    if (partition_.deleted && write.outcome == Outcome::kAcked) {
      out_.writers[write.writer].deleted += write.records;
      if (log_.stored[entry].kind == Stored::Kind::kUndecided)
        out_.writers[write.writer].undecided += write.records;
    }
  }

  bool place_at_offset(const Write& write) {
    if (write.outcome != Outcome::kAcked || write.base < Offset(0)) return false;
    const std::size_t entry = entry_from(write.base);
    if (entry == log_.stored.size() || log_.stored[entry].identity != write.identity) return false;
    // Without idempotence each acknowledgement is for an append of its own.
    if (owners_[entry] != nullptr && write.promise == Promise::kNone) return false;
    own(entry, write);
    guess_ = entry + 1;
    return true;
  }

  void place_by_identity(std::vector<const Write*> writes) {
    std::multimap<std::uint64_t, std::size_t> free;
    for (std::size_t i = 0; i < owners_.size(); ++i) {
      if (owners_[i] == nullptr) free.emplace(log_.stored[i].identity, i);
    }
    std::map<std::uint64_t, const Stored*> dropped;
    for (const Stored& one : log_.dropped) dropped[one.identity] = &one;
    std::stable_partition(writes.begin(), writes.end(),
                          [](const Write* write) { return write->outcome == Outcome::kAcked; });
    for (const Write* write : writes) {
      const auto entry = free.lower_bound(write->identity);
      const bool has_place = write->sent_once && write->base >= Offset(0);
      if (entry != free.end() && entry->first == write->identity && !has_place) {
        own(entry->second, *write);
        free.erase(entry);
      } else if (write->outcome == Outcome::kAcked) {
        const auto before = dropped.find(write->identity);
        missing(*write, before == dropped.end() ? nullptr : before->second);
      } else if (write->outcome == Outcome::kUnanswered) {
        WriterAccount& account = out_.writers[write->writer];
        const bool whole = log_.start == Offset(0) && !partition_.deleted;
        (whole ? account.unstored : account.possibly_unstored) += write->records;
      }
    }
  }

  // An acknowledged write that the log does not hold.
  void missing(const Write& write, const Stored* before) {
    const std::size_t entry = entry_from(write.base);
    const bool replaced = entry < log_.stored.size() && log_.stored[entry].range.from <= write.base;
    const bool truncated = before != nullptr && before->kind == Stored::Kind::kTruncated;
    if (before != nullptr && !truncated) {
      runs.push_back(*before);
    } else if (!truncated && !replaced && write.base < log_.start) {
      runs.push_back({{LeaderEpoch(-1), write.base, write.base + std::int64_t{write.records}}});
    } else {
      lost += write.records;
      out_.writers[write.writer].lost += write.records;
      return note(Anomaly::Kind::kLost, write, write.base, write.base);
    }
    if (partition_.deleted) out_.writers[write.writer].deleted += write.records;
  }

  void note(Anomaly::Kind kind, const Write& write, Offset offset, Offset other) {
    if (!noted_.emplace(kind, write.writer, write.promise).second) return;
    out_.anomalies.push_back({kind, ref_, write.writer, write.promise, offset, other});
  }

  [[nodiscard]] bool counts(std::size_t entry) const {
    return log_.stored[entry].kind != Stored::Kind::kAborted;
  }

  // An entry that no Write owns is a further copy if another one has its identity.
  void find_copies() {
    std::map<std::uint64_t, std::vector<std::size_t>> alike;
    for (std::size_t i = 0; i < owners_.size(); ++i) {
      if (owners_[i] == nullptr && counts(i)) alike[log_.stored[i].identity];
    }
    for (std::size_t i = 0; i < owners_.size() && !alike.empty(); ++i) {
      const auto found = alike.find(log_.stored[i].identity);
      if (found != alike.end() && counts(i)) found->second.push_back(i);
    }
    for (const auto& [identity, entries] : alike) count_copies(entries);
  }

  void count_copies(const std::vector<std::size_t>& entries) {
    const Stored& first = log_.stored[entries.front()];
    copies_.insert(entries.begin() + 1, entries.end());
    std::vector<std::size_t> owned;
    std::copy_if(entries.begin(), entries.end(), std::back_inserter(owned),
                 [this](std::size_t entry) { return owners_[entry] != nullptr; });
    const auto copies =
        static_cast<std::int64_t>(entries.size() - std::max<std::size_t>(owned.size(), 1));
    if (copies == 0 || (owned.empty() && !first.writer)) return;
    const Write write = owned.empty() ? Write{.writer = *first.writer} : *owners_[owned.front()];
    WriterAccount& account = out_.writers[write.writer];
    (write.doubtful ? account.possibly_stored_twice : account.stored_twice) +=
        copies * size_of(first);
    if (!write.doubtful) {
      note(Anomaly::Kind::kStoredTwice, write, log_.stored[entries[1]].range.from,
           first.range.from);
    }
    // The first copy decides about the order.
    if (owned.size() == 1) std::swap(owners_[entries.front()], owners_[owned.front()]);
  }

  // A batch was stored, and its retry was refused as too large. No Write owns it, since its parts
  // took its place.
  void find_split_copies() {
    if (log_.wholes.empty()) return;
    std::set<std::uint64_t> unowned;
    for (std::size_t i = 0; i < owners_.size(); ++i) {
      const Stored& one = log_.stored[i];
      if (!one.writer || !counts(i) || copies_.contains(i)) continue;
      if (owners_[i] == nullptr) unowned.insert(one.identity);
      auto whole = log_.wholes.find(one.identity);
      while (whole != log_.wholes.end() && !unowned.contains(whole->second))
        whole = log_.wholes.find(whole->second);
      if (whole == log_.wholes.end()) continue;
      split_copies_.insert(i);
      out_.writers[*one.writer].stored_twice += size_of(one);
    }
  }

  void find_reordered() {
    struct Newest {
      std::uint64_t order = 0;
      Offset offset;
    };
    std::map<std::pair<WriterId, std::uint32_t>, Newest> streams;
    // The log tells the order of batches that have no Write, since their process died.
    std::map<std::pair<WriterId, std::uint32_t>, std::size_t> last_sent;
    const bool all_owned = std::ranges::count(owners_, nullptr) == 0;
    for (std::size_t i = 0; i < owners_.size(); ++i) {
      const Write* write = owners_[i];
      if (!counts(i) || split_copies_.contains(i)) continue;
      if (const Stored& one = log_.stored[i];
          !all_owned && one.writer && one.order > 0 && !copies_.contains(i)) {
        std::size_t& last = last_sent.try_emplace({*one.writer, one.process}, i).first->second;
        if (one.order >= log_.stored[last].order) {
          last = i;
        } else if (write == nullptr || owners_[last] == nullptr) {
          out_.writers[*one.writer].reordered += size_of(one);
          continue;
        }
      }
      if (write == nullptr) continue;
      Newest& newest = streams[{write->writer, write->stream}];
      if (write->order >= newest.order) {
        newest = {write->order, log_.stored[i].range.from};
      } else if (!write->doubtful) {
        out_.writers[write->writer].reordered += write->records;
        note(Anomaly::Kind::kReordered, *write, log_.stored[i].range.from, newest.offset);
      }
    }
  }

  void gather_runs() {
    for (std::size_t i = 0; i < owners_.size(); ++i) {
      const Stored& one = log_.stored[i];
      if (owners_[i] == nullptr || owners_[i]->outcome != Outcome::kAcked) unacked += size_of(one);
      const bool follows = !runs.empty() && runs.back().range.next == one.range.from &&
                           runs.back().range.epoch == one.range.epoch &&
                           runs.back().kind == one.kind && runs.back().keyless == one.keyless;
      if (follows) {
        runs.back().range.next = one.range.next;
      } else {
        runs.push_back(one);
      }
    }
  }

  PartitionRef ref_;
  const Partition& partition_;
  const Log& log_;
  Accounts& out_;
  std::vector<Write> writes_;
  std::vector<const Write*> owners_;  // by entry of the log
  std::set<std::size_t> copies_;      // entries that repeat an earlier one
  std::set<std::size_t> split_copies_;
  std::size_t guess_ = 0;
  std::set<std::tuple<Anomaly::Kind, WriterId, Promise>> noted_;
};

// Consumers that commit for a group without joining it are readers of their own. What one of them
// got, the group has not skipped; what two of them got was delivered twice.
class Handovers {
 public:
  Handovers(const History& history, const Partition& partition) {
    const std::vector<Reader>& readers = history.readers();
    std::map<std::string_view, std::vector<ReaderId>> sure, unsure;
    for (const auto& [id, reading] : partition.readings) {
      if (readers[id].reads_for_group(partition.topic)) {
        sure[readers[id].group].push_back(id);
      } else if (!readers[id].resumed.empty()) {
        unsure[readers[id].resumed].push_back(id);
      }
    }
    for (const auto& [group, ids] : sure) {
      if (ids.size() == 1 && !unsure.contains(group)) continue;
      Deliveries all;
      for (const ReaderId id : ids)
        repeats[id].after_change = all.merge(partition.readings.at(id).deliveries);
      delivered[group] = all;
      for (const ReaderId id : unsure[group])
        repeats[ids.back()].doubtful += all.merge(partition.readings.at(id).deliveries);
    }
  }

  std::map<std::string_view, Deliveries> delivered;  // by group
  std::map<ReaderId, Deliveries::Repeats> repeats;   // of what another reader got too
};

// Whether a consumer that commits without joining has come furthest in its group. The group still
// wants the records after its offset when that consumer has stopped.
bool is_furthest_of_group(const History& history, const Partition& partition, ReaderId id) {
  const Reader& reader = history.readers()[id];
  const Reading& own = partition.readings.at(id);
  if (reader.joins || !own.committed || !reader.reads_for_group(partition.topic)) return false;
  return std::ranges::none_of(partition.readings, [&](const auto& one) {
    const Reader& other = history.readers()[one.first];
    return one.first != id && (other.group == reader.group || other.resumed == reader.group) &&
           (one.second.wanted ||
            std::pair(one.second.reached, one.first) > std::pair(own.reached, id));
  });
}

// The offset from which another reader of its group answers for the records that this one has left.
std::optional<Offset> start_of_successor(const History& history, const Partition& partition,
                                         ReaderId id) {
  const Reader& reader = history.readers()[id];
  const Reading& own = partition.readings.at(id);
  if ((own.wanted && reader.joins) || reader.group.empty() ||
      !reader.reads_for_group(partition.topic))
    return std::nullopt;
  std::optional<Offset> out;
  for (const auto& [other_id, theirs] : partition.readings) {
    const Reader& other = history.readers()[other_id];
    // One that still runs has handed the partition over if the other has committed beyond it.
    const bool follows = own.wanted
                             ? own.committed && theirs.last_commit > own.reached
                             : !own.positioned || theirs.wanted ||
                                   std::pair(theirs.reached, other_id) > std::pair(own.reached, id);
    if (follows && other_id != id && theirs.positioned && theirs.start &&
        other.group == reader.group && other.reads_for_group(partition.topic))
      out = std::min(out.value_or(*theirs.start), *theirs.start);
  }
  return out;
}

// The part of a reader among those of its group.
struct Share {
  bool furthest = false;
  std::optional<Offset> successor;
};

// Finds the fate of each record of one partition for one reader.
class FateFinder {
 public:
  FateFinder(PartitionRef ref, const Partition& partition, const Log& log, const Reading& reading,
             Share share, ReaderAccount& out)
      : ref_(ref), partition_(partition), log_(log), reading_(reading), share_(share), out_(out) {}

  void add(const Stored& run, const Reader& reader, const Deliveries& of_group) {
    const bool aborted = run.kind == Stored::Kind::kAborted;
    for (Range rest = run.range; rest.from < rest.next;) {
      auto [state, end] = reading_.deliveries.at(rest);
      std::int64_t* fate = &out_.delivered;
      if (aborted && (reader.read_committed || state != Deliveries::State::kDelivered)) {
        fate = &out_.aborted;
      } else if (state == Deliveries::State::kUndelivered) {
        std::tie(state, end) = of_group.at({rest.epoch, rest.from, end});
        fate = state == Deliveries::State::kUndelivered  ? &undelivered(run, rest.from, end)
               : below(rest.from, reading_.reached, end) ? &out_.before_start
                                                         : &left(rest.from, end, out_.pending);
      } else if (state == Deliveries::State::kAbandoned) {
        fate = &abandoned(run, rest.from, end);
      }
      *fate += end - rest.from;
      rest.from = end;
    }
  }

 private:
  // Whether `offset` lies below `limit`. If so, `end` goes no further than that.
  static bool below(Offset offset, Offset limit, Offset& end) {
    if (offset < limit) end = std::min(end, limit);
    return offset < limit;
  }

  // The column of a record that the reader has not reached: `own`, unless it is its successor's.
  std::int64_t& left(Offset offset, Offset& end, std::int64_t& own) {
    return !share_.successor || below(offset, *share_.successor, end) ? own : out_.before_start;
  }

  // Whether compaction may have removed it before the reader came by.
  bool compacted(Offset offset, Offset& end) const {
    for (const std::vector<Range>* ranges : {&reading_.passed_whole, &log_.kept}) {
      const auto whole = std::ranges::upper_bound(*ranges, offset, {}, &Range::next);
      if (whole != ranges->end() && !below(offset, whole->from, end) &&
          below(offset, whole->next, end))
        return false;
    }
    return below(offset, log_.compacted_below, end);
  }

  std::int64_t& skipped(Skip why, Offset offset) {
    if (why == Skip::kNewStart) return out_.before_start;
    if (!out_.first_skip) out_.first_skip = {ref_, offset};
    return out_.skipped_by[static_cast<std::size_t>(why)];
  }

  // Compaction leaves no newer value of a record without a key, so it counts like retention.
  std::int64_t& compacted_away(const Stored& run, Offset offset, Offset& end) {
    if (!run.keyless) return out_.compacted;
    const Offset gone_at_start = std::min(reading_.compacted_at_first, reading_.end_when_wanted);
    if (reading_.first_position <= log_.start && below(offset, gone_at_start, end))
      return out_.before_start;
    return skipped(Skip::kKeyless, offset);
  }

  // A commit stands although its reader fetches from an earlier position again. Null without one.
  const Reading::Jump* commit_past(Offset offset, Offset& end) const {
    if (partition_.truncated || !below(offset, reading_.last_commit, end) || compacted(offset, end))
      return nullptr;
    const auto found = std::ranges::find_if(reading_.jumps, [&](const Reading::Jump& jump) {
      return jump.why == Skip::kCommittedEarly && !below(offset, jump.from, end) &&
             below(offset, jump.to, end);
    });
    return found == reading_.jumps.end() ? nullptr : &*found;
  }

  std::int64_t& jumped_over(const Reading::Jump& jump, Offset offset, Offset& end) {
    if (jump.why == Skip::kCommittedEarly && jump.log_end && !below(offset, *jump.log_end, end))
      return skipped(Skip::kCommittedBeyondEnd, offset);
    if (!jump.log_start) return skipped(jump.why, offset);
    // auto.offset.reset may pass both records that are gone and records that are still in the log.
    if (below(offset, *jump.log_start, end)) return skipped(Skip::kOutOfRange, offset);
    if (jump.why == Skip::kOutOfRange && !compacted(offset, end)) out_.reset_past += end - offset;
    return skipped(jump.why, offset);
  }

  // The column of a record whose last member died before it had processed it.
  std::int64_t& abandoned(const Stored& run, Offset offset, Offset& end) {
    const bool gone = reading_.found_gone(offset, end);
    if (gone && !run.keyless) return out_.compacted;
    // `reached` may be the position of the member that died.
    const Offset passed =
        std::min(reading_.reached, std::max(reading_.last_commit, reading_.last_position));
    const bool behind = below(offset, passed, end);
    if (!behind && run.dropped == kNever && !below(offset, log_.start, end))
      return partition_.deleted ? out_.deleted : out_.pending;
    const auto has_it = [&](const Range& reset) {
      return !below(offset, reset.from, end) && below(offset, reset.next, end);
    };
    out_.unprocessed_without_commit |=
        gone || !behind || std::ranges::any_of(reading_.resets, has_it);
    return out_.never_processed;
  }

  // The column of the record at `offset`; `end` is lowered to where another may apply.
  std::int64_t& undelivered(const Stored& run, Offset offset, Offset& end) {
    const bool wanted = reading_.wanted || reading_.awaits_successor;
    // It was removed, and then an unclean election put the end of the log below it.
    if (run.dropped != kNever) {
      const bool placed = reading_.positioned_at <= run.dropped;
      if (!placed &&
          (reading_.wanted_at > run.dropped || below(offset, reading_.end_when_wanted, end)))
        return out_.before_start;
      const bool ahead =
          !placed || !below(offset, std::max(reading_.furthest, reading_.first_position), end);
      if (ahead && (wanted || share_.furthest)) return skipped(Skip::kOutOfRange, offset);
    }
    const Offset first = wanted ? std::min(log_.start, reading_.end_when_wanted) : log_.start;
    if (below(offset, reading_.start.value_or(first), end)) return out_.before_start;
    if (!below(offset, reading_.reached, end)) {
      if (const Reading::Jump* jump = commit_past(offset, end))
        return jumped_over(*jump, offset, end);
      if ((wanted || share_.furthest) && below(offset, log_.start, end))
        return skipped(Skip::kOutOfRange, offset);
      return left(offset, end, partition_.deleted ? out_.deleted : out_.pending);
    }
    // The newest jump counts: a reader may have gone back since an older one.
    for (auto jump = reading_.jumps.rbegin(); jump != reading_.jumps.rend(); ++jump) {
      if (!below(offset, jump->from, end) && below(offset, jump->to, end)) {
        // A commit passes what compaction removed before it was read.
        const bool gap = jump->why == Skip::kCommittedEarly && compacted(offset, end);
        return gap ? compacted_away(run, offset, end) : jumped_over(*jump, offset, end);
      }
    }
    if (compacted(offset, end)) return compacted_away(run, offset, end);
    // It can only have missed what stands in the place of dropped records.
    Offset dropped = end;
    for (const Stored& one : log_.dropped) dropped = std::min(dropped, one.range.from);
    const bool rewritten =
        partition_.truncated && (log_.dropped.empty() || !below(offset, dropped, end));
    return skipped(rewritten ? Skip::kTruncation : Skip::kUnknown, offset);
  }

  PartitionRef ref_;
  const Partition& partition_;
  const Log& log_;
  const Reading& reading_;
  Share share_;
  ReaderAccount& out_;
};

}  // namespace

std::int64_t ReaderAccount::skipped() const {
  return std::accumulate(skipped_by.begin(), skipped_by.end(), std::int64_t{0});
}

std::int64_t ReaderAccount::fates() const {
  return delivered + never_processed + pending + before_start + aborted + compacted + deleted +
         lost + skipped();
}

Accounts account(const History& history, const ReadBack& read_back) {
  Accounts out;
  for (const Writer& writer : history.writers()) {
    out.writers.push_back({.possibly_stored_twice = writer.resent});
  }
  std::map<std::pair<ReaderId, std::string>, ReaderAccount> readers;
  for (const auto& [ref, partition] : history.partitions()) {
    const std::optional<Log> found = read_back(ref);
    if (!found) continue;
    const Log& log = *found;
    const Matcher matched(ref, partition, log, out);
    Handovers handovers(history, partition);
    for (const auto& [reader, reading] : partition.readings) {
      const Share share{is_furthest_of_group(history, partition, reader),
                        start_of_successor(history, partition, reader)};
      // A tool has only set the offset from which its successor went on.
      if (share.successor && share.successor <= reading.start && reading.wanted_at == kNever &&
          reading.jumps.empty())
        continue;
      ReaderAccount& one = readers[{reader, partition.topic}];
      one.reader = reader;
      one.topic = partition.topic;
      one.acked += matched.acked;
      one.unacked += matched.unacked;
      one.lost += matched.lost;
      for (const auto& repeats : {reading.deliveries.repeats(), handovers.repeats[reader]}) {
        one.repeats.after_change += repeats.after_change;
        one.repeats.without_change += repeats.without_change;
        one.repeats.doubtful += repeats.doubtful;
      }
      FateFinder finder(ref, partition, log, reading, share, one);
      const Reader& who = history.readers()[reader];
      const Deliveries& of_group = handovers.delivered[who.group];
      for (const Stored& run : matched.runs) finder.add(run, who, of_group);
    }
  }
  for (auto& [key, one] : readers) out.readers.push_back(std::move(one));
  return out;
}

}  // namespace logarium::history
