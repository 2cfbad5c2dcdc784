#pragma once
// Namesakes: real consumers that share a client.id, such as a worker and a test's observer. The
// history has them as one reader, so what one of them fetched hides what the other missed. Here
// their connections distinguish them, and records that only a possible observer got are in
// doubt.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/impact/evidence.hpp"
#include "sim/lab/ledger.hpp"
#include "sim/lab/wire_read_doubts.hpp"

namespace logarium::lab {

class Namesakes {
 public:
  using Source = ReadDoubts::Source;

  // REQUIRES: the run outlives it.
  explicit Namesakes(const run::Run& run) : run_(run) {}

  // It fetches from a new position. `resumed`: the group whose offsets gave that, if any.
  void moved(Ledger::Line line, const Source& source, Offset to, const std::string& resumed);
  // Its fetch from `from` has returned everything below `next`.
  void got(Ledger::Line line, history::ReaderId reader, PartitionRef ref, Offset from, Offset next);
  // The connection is closed, or has returned an error. `by_choice`: nothing forced it to close.
  void ended(Ledger::Line line, PartitionRef ref, bool by_choice);
  // One of the reader's consumers sends a commit.
  void commits(history::ReaderId reader, PartitionRef ref, const std::string& group);
  // The coordinator has accepted an offset, which may be a tool's.
  void committed(const std::string& group, PartitionRef ref, Offset offset);

  // Whether, since the reader's last rebalance, a consumer has appeared beside another one with its
  // client.id, and neither continued one nor started at the group's offset.
  [[nodiscard]] bool has_stranger(NodeIndex client, history::ReaderId reader,
                                  PartitionRef ref) const;
  [[nodiscard]] std::vector<run::Evidence::HiddenMisses> hidden_misses() const;
  // A consumer without commits that changes its connection and seeks forward looks like a new one.
  void add_possible_seeks(run::Evidence& evidence) const;

 private:
  using Span = std::pair<Offset, Offset>;  // from, next
  // One consumer in one partition, followed over reconnects and leader changes.
  struct Consumer {
    Source source;
    Ledger::Line line{};                        // the last that it used
    std::map<Ledger::Line, NodeIndex> brokers;  // of all that it has used
    bool open = true, finished = false;
    Offset asked;               // by the last fetch that returned records
    std::vector<Span> fetched;  // one for each position; never empty
    Instant began;              // when it last started, and the reader's rebalances then
    std::uint32_t generation = 0;
    std::string resumed;                    // the group at whose offsets it started
    std::set<std::string> works_for = {};   // the groups whose commits must have been its own
    std::vector<std::size_t> may_continue;  // consumers that needed a new connection when it began
  };
  using Consumers = std::vector<const Consumer*>;
  struct Partition {
    std::vector<Consumer> consumers;
    std::map<history::ReaderId, Offset> starts;  // that readers had before their first fetch
    std::map<std::string, Span> commits;         // each group's lowest and highest
    std::set<std::tuple<NodeIndex, history::ReaderId, std::uint32_t>> strangers;  // by generation
  };

  [[nodiscard]] Consumer* predecessor(const Source& source, Offset to);
  [[nodiscard]] static bool resumes(const Consumer& one, const std::string& group,
                                    const Consumers& others);
  // `all` have read the partition for the group or, if that is empty, for one reader.
  void add_misses(const Partition& partition, const std::string& group, const Consumers& all,
                  std::vector<run::Evidence::HiddenMisses>& out) const;

  const run::Run& run_;
  std::map<PartitionRef, Partition> partitions_;
};

}  // namespace logarium::lab
