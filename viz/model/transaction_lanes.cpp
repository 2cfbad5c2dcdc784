#include "viz/model/transaction_lanes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>
#include <variant>

#include "engine/base/note_list.hpp"

namespace logarium::viz {
namespace {

using note::TransactionCause;
using note::TransactionOutcome;
using note::TransactionState;

constexpr std::size_t kPartitionsNamed = 6;
constexpr std::size_t kLanesOnTopMax = 6;

// The transaction that an id's coordinator has now.
struct CurrentTransaction {
  Stay stay;
  ProducerId producer;
  ProducerEpoch epoch;
  std::optional<TransactionState> state;
  std::string states;  // "Ongoing 1.200 s, PrepareCommit 1.300 s"
  std::string_view why;
};

struct IdLanes {
  LaneHistory lane, strays;
  std::optional<CurrentTransaction> current;
  std::set<PartitionRef> joined;                // by the current one
  std::map<PartitionRef, std::size_t> hanging;  // stays of `strays` that go on
  std::optional<std::uint32_t> coordinator;
};

SpanKind outcome_of(TransactionState state) {
  if (state == TransactionState::kOngoing) return SpanKind::kOpen;
  const bool commits =
      state == TransactionState::kPrepareCommit || state == TransactionState::kCompleteCommit;
  return commits ? SpanKind::kCommitted : SpanKind::kAborted;
}

class TransactionHistorian {
 public:
  TransactionHistorian(const Labels& labels, std::vector<Notable>& notables)
      : labels_(labels), notables_(notables) {}

  void add(const trace::Event& event) {
    number_ = event.number;
    time_ = event.time;
    node_ = event.node;
    for (const Note& note : event.notes) visit_note(*this, note);
  }
  void add(const trace::LateRequest& late) {
    IdLanes& id = of(late.transaction);
    number_ = late.event;
    time_ = late.time;
    node_ = id.coordinator.value_or(0);
    mark(id, SpanKind::kMishap,
         fmt::format("late {}, sent at event {} for an earlier transaction, arrives",
                     late.ends ? "EndTxn" : "Produce", late.sent));
  }
  std::vector<LaneHistory> take(const trace::Summary& summary) {
    number_ = summary.events;
    time_ = summary.end;
    std::vector<LaneHistory> out;
    for (auto& [ref, id] : ids_) {
      if (id.current) id.current->stay.open = true;
      finish(id);
      for (const auto& [partition, stay] : id.hanging) extend(id.strays.stays[stay]);
      std::stable_sort(id.lane.marks.begin(), id.lane.marks.end(),
                       [](const Stay& a, const Stay& b) { return a.first < b.first; });
      out.push_back(std::move(id.lane));
      if (!id.strays.stays.empty()) out.push_back(std::move(id.strays));
    }
    std::stable_sort(out.begin(), out.end(),
                     [](const auto& a, const auto& b) { return a.id < b.id; });
    return out;
  }

  void operator()(const note::TransactionChanged& n) {
    IdLanes& id = of(n.transaction);
    owners_[n.producer] = n.transaction;
    if (n.state == TransactionState::kEmpty || n.state == TransactionState::kDead)
      return finish(id);
    const bool complete =
        n.state == TransactionState::kCompleteCommit || n.state == TransactionState::kCompleteAbort;
    if (complete && !id.current) return;
    // A coordinator may die between a change and its note.
    if (id.current && id.current->stay.decided != 0 && n.state == TransactionState::kOngoing)
      finish(id);
    if (!id.current) {
      id.current = CurrentTransaction{here(SpanKind::kOpen, ""), n.producer, n.epoch, {}, {}, {}};
      id.coordinator.reset();
    }
    enter(id, n);
    if (complete) finish(id);
  }
  void operator()(const note::TransactionJoined& n) {
    of(n.transaction).joined.insert(n.partition);
  }
  void operator()(const note::TransactionAnswered& n) {
    IdLanes& id = of(n.transaction);
    const std::string& who = labels_.brief(node_);
    if (n.outcome == TransactionOutcome::kFenced) {
      mark(id, SpanKind::kMishap,
           fmt::format("zombie {} fenced, its epoch {} is over", who, n.epoch.value()));
    } else if (n.outcome == TransactionOutcome::kUnknown) {
      mark(id, SpanKind::kMoment,
           fmt::format("{} got no answer, the outcome is unknown to it", who));
    }
  }
  // Of these two, highlights hold those of stray transactions only.
  void operator()(const note::TransactionBegan& n) {
    IdLanes* id = owner(n.producer);
    if (id == nullptr || !id->hanging.emplace(n.partition, id->strays.stays.size()).second) return;
    Stay stay = here(SpanKind::kHanging,
                     fmt::format("open in {} from offset {}, unknown to its coordinator",
                                 labels_.partition(n.partition), n.first.value()));
    stay.open = true;
    stay.more = {fmt::format("a batch of {} was written outside of any transaction",
                             labels_.producer(n.producer, n.epoch))};
    tell(*id, stay.text, n.partition);
    id->strays.stays.push_back(std::move(stay));
  }
  void operator()(const note::TransactionEnded& n) {
    IdLanes* id = owner(n.producer);
    if (id == nullptr) return;
    const auto was = id->hanging.extract(n.partition);
    if (!was) return;
    Stay& stay = id->strays.stays[was.mapped()];
    extend(stay);
    stay.open = false;
    stay.more.push_back(
        fmt::format("a later marker at offset {} {} it", n.marker.value(),
                    n.outcome == TransactionOutcome::kCommitted ? "committed" : "aborted"));
  }
  template <class T>
  void operator()(const T&) {}

 private:
  IdLanes& of(TransactionRef ref) {
    const auto [at, fresh] = ids_.try_emplace(ref);
    IdLanes& id = at->second;
    if (fresh) {
      id.lane.id = id.lane.title = "txn " + labels_.transactional_id(ref);
      id.strays.id = id.lane.id + " hanging";
      id.strays.title = "  hanging";
      id.lane.kind = id.strays.kind = LaneKind::kTransactions;
    }
    return id;
  }
  IdLanes* owner(ProducerId producer) {
    const auto at = owners_.find(producer);
    return at == owners_.end() ? nullptr : &of(at->second);
  }
  [[nodiscard]] Stay here(SpanKind kind, std::string text) const {
    return {kind, number_, number_, time_, time_, false, 0, std::move(text)};
  }
  void extend(Stay& stay) const {
    stay.last = number_;
    stay.to = time_;
  }
  void tell(const IdLanes& id, const std::string& text, std::optional<PartitionRef> partition) {
    notables_.push_back(
        {NotableKind::kTransaction, number_, time_, node_, partition, id.lane.title + ": " + text});
  }
  void mark(IdLanes& id, SpanKind kind, const std::string& text) {
    id.lane.marks.push_back(here(kind, text));
    tell(id, text, std::nullopt);
  }
  void enter(IdLanes& id, const note::TransactionChanged& n) {
    CurrentTransaction& one = *id.current;
    if (std::exchange(one.state, n.state) == n.state) return;
    one.states += fmt::format("{}{} {} s", one.states.empty() ? "" : ", ",
                              trace::state_name(n.state), labels_.clock().text(time_));
    if (std::exchange(id.coordinator, node_) != node_) one.states += " on " + labels_.brief(node_);
    one.stay.kind = outcome_of(n.state);
    if (n.state == TransactionState::kOngoing || one.stay.decided != 0) return;
    one.stay.decided = number_;
    one.stay.decided_at = time_;
    if (n.cause == TransactionCause::kTimedOut) {
      one.why = " (timed out)";
      mark(id, SpanKind::kMoment, "timed out, " + labels_.timeout("transaction.timeout.ms"));
    } else if (n.cause == TransactionCause::kNewProducer) {
      one.why = " (fenced)";
      mark(id, SpanKind::kMishap, "new producer, the open transaction is aborted");
    }
  }
  [[nodiscard]] std::string partitions_text(const std::set<PartitionRef>& all) const {
    if (all.size() > kPartitionsNamed) return " in " + counted(std::ssize(all), "partition");
    std::set<std::string> names;
    for (const PartitionRef ref : all) names.insert(labels_.partition(ref));
    std::string out;
    for (const std::string& name : names) out += (out.empty() ? " in " : " ") + name;
    return out;
  }
  void finish(IdLanes& id) {
    if (!id.current) return;
    CurrentTransaction& one = *id.current;
    const char* outcome = one.stay.kind == SpanKind::kOpen        ? "open"
                          : one.stay.kind == SpanKind::kCommitted ? "committed"
                                                                  : "aborted";
    extend(one.stay);
    one.stay.text =
        fmt::format("{}{}{}, producer id {}, epoch {}", outcome, one.why,
                    partitions_text(id.joined), one.producer.value(), one.epoch.value());
    one.stay.more.push_back(std::move(one.states));
    id.lane.stays.push_back(std::move(one.stay));
    id.current.reset();
    id.joined.clear();
  }

  const Labels& labels_;
  std::vector<Notable>& notables_;
  // The event that is looked at.
  std::uint64_t number_ = 0;
  Instant time_;
  std::uint32_t node_ = 0;
  std::map<TransactionRef, IdLanes> ids_;
  std::map<ProducerId, TransactionRef> owners_;
};

}  // namespace

void add_transaction_lanes(const trace::Summary& summary, const Labels& labels, History& history) {
  TransactionHistorian historian(labels, history.of_transactions);
  for (const trace::Event& event : summary.highlights) historian.add(event);
  for (const trace::LateRequest& late : summary.late_requests) historian.add(late);
  std::vector<LaneHistory> lanes = historian.take(summary);
  const auto servers =
      std::find_if(history.lanes.begin(), history.lanes.end(),
                   [](const LaneHistory& one) { return one.kind == LaneKind::kServer; });
  history.lanes.insert(lanes.size() > kLanesOnTopMax ? history.lanes.end() : servers,
                       std::make_move_iterator(lanes.begin()),
                       std::make_move_iterator(lanes.end()));
}

}  // namespace logarium::viz
