#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "engine/base/note_values.hpp"
#include "sim/checkers/balance_books.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/transaction_view.hpp"
#include "sim/workload/application.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

using note::TransactionOutcome;

// Properties T1 to T3, by what applications meant and what the logs hold: one outcome for all
// records of a transaction, one transaction before each marker, and balances that add up.
class TransactionOutcomes final : public CheckerOf<TransactionOutcomes> {
 public:
  [[nodiscard]] Property property() const override { return kOneOutcome; }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    if (!state.transactions().active()) return;
    const std::vector<SeenTransaction> all = seen_transactions(state, world);
    const Case c{state, world, all, moment, findings};
    findings.checked(kOneOutcome, all.size());
    findings.checked(kWithinTransaction, all.size());
    for (const SeenTransaction& one : all) check_outcome(c, one);
    check_brackets(c);
    check_audits(c, check_sums(c));
  }

 private:
  using Piece = SeenTransaction::Piece;
  struct Case {
    const ClusterState& state;
    const world::World& world;
    const std::vector<SeenTransaction>& all;
    const Moment& moment;
    Findings& findings;
  };

  static bool excused(const Case& c, const Property& property, const SeenTransaction& one,
                      std::uint64_t event) {
    return c.findings.excuse(property, one.damage(c.state, c.world, event), one.scope(event));
  }
  // Why the balances of a transactional id may be wrong from `event` on: each follows from those
  // before it.
  static std::optional<Excuse> wrong_balances(const Case& c,
                                              const workload::TransactionHistory& owner,
                                              std::uint64_t event) {
    std::uint64_t since = event;
    for (NodeIndex node(0); node.value() < c.world.size(); node = node.next()) {
      const workload::Application* application = c.world.application(node);
      const auto* own = application == nullptr ? nullptr : application->transaction_history();
      if (own != nullptr && own->transactional_id() == owner.transactional_id())
        since = std::min(since, c.state.node(node).first_started);
    }
    for (const PartitionState& partition : c.state.partitions()) {
      if (partition.promise.name != owner.accounts()->topic) continue;
      if (const auto excuse = c.state.transactions().damage_by(partition, event, since))
        return excuse;
    }
    return forgotten(c.state, owner.transactional_id(), event);
  }

  void check_outcome(const Case& c, const SeenTransaction& one) const {
    const auto wrong = [&](const EventAt& at, Words words) {
      if (!excused(c, kOneOutcome, one, at.event)) report(c.findings, at, std::move(words));
    };
    const Piece* committed = one.piece(TransactionOutcome::kCommitted);
    const Piece* aborted = one.piece(TransactionOutcome::kAborted);
    const bool acknowledged = one.op->learned == TransactionOutcome::kCommitted;
    const bool wanted = one.op->asked == workload::TransactionOp::Asked::kCommit &&
                        one.op->learned != TransactionOutcome::kAborted;
    const auto where = [](const Piece* piece) { return name_of(piece->partition->ref); };
    std::int64_t stored = 0;
    for (const Piece& piece : one.pieces) stored += piece.records;
    if (committed != nullptr && aborted != nullptr) {
      const Piece* last = committed->ended.event > aborted->ended.event ? committed : aborted;
      wrong(last->ended,
            {one.text() + " is only partly committed", "one outcome for all its records",
             fmt::format("committed in {}, aborted in {}", where(committed), where(aborted)),
             one.origin(c.state)});
    } else if (aborted != nullptr && acknowledged) {
      wrong(aborted->ended,
            {one.text() + " is aborted, but its commit was acknowledged to the producer",
             "a commit marker", "an abort marker in " + where(aborted), one.origin(c.state)});
    } else if (committed != nullptr && !wanted) {
      wrong(committed->ended,
            {one.text() + " is committed, but its producer had aborted it or not ended it",
             "an abort marker", "a commit marker in " + where(committed), one.origin(c.state)});
    } else if ((committed != nullptr || acknowledged) && stored < one.op->records &&
               c.moment.quiescent) {
      wrong(committed != nullptr ? committed->ended : moment_of(c.moment, one.node),
            {one.text() + " is committed without all its records",
             fmt::format("{} records", one.op->records), fmt::format("{} in the logs", stored),
             one.origin(c.state)});
    }
  }

  static void check_brackets(const Case& c) {
    std::map<std::pair<PartitionRef, Offset>, const SeenTransaction*> owners;
    for (const SeenTransaction& one : c.all) {
      for (const Piece& piece : one.pieces) {
        const SeenTransaction* other =
            std::exchange(owners[{piece.partition->ref, piece.first}], &one);
        if (other == nullptr || other == &one) continue;
        const EventAt committed = piece.stored(c.state).committed;
        if (excused(c, kWithinTransaction, one, committed.event)) continue;
        tell(kWithinTransaction, committed, c.findings,
             {fmt::format("records of {} became part of another transaction in {}", other->text(),
                          name_of(piece.partition->ref)),
              "a marker between the records of two transactions",
              "one marker ends both it and " + one.text(), other->origin(c.state)});
      }
    }
  }

  using Owners = std::map<std::string, BalanceBooks>;  // by transactional id
  static Owners check_sums(const Case& c) {
    std::multimap<std::uint64_t, std::pair<const SeenTransaction*, const Piece*>> in_order;
    for (const SeenTransaction& one : c.all) {
      const Piece* piece = one.piece(TransactionOutcome::kCommitted);
      if (piece != nullptr && one.history->accounts())
        in_order.emplace(piece->written, std::pair(&one, piece));
    }
    c.findings.checked(kReadCommitted, in_order.size());
    Owners owners;
    std::set<std::string> told;
    for (const auto& [event, found] : in_order) {
      const SeenTransaction& one = *found.first;
      const std::string& id = one.history->transactional_id();
      BalanceBooks& books = owners.try_emplace(id, *one.history->accounts()).first->second;
      books.enter(one, *c.world.application(one.node)->history(), c.findings);
      if (books.surplus() == 0 || !told.insert(id).second) continue;
      const EventAt& ended = found.second->ended;
      if (c.findings.excuse(kReadCommitted, wrong_balances(c, *one.history, ended.event),
                            one.scope(ended.event)) ||
          excused(c, kReadCommitted, one, ended.event))
        continue;
      tell(kReadCommitted, ended, c.findings,
           {"the committed balances do not add up after " + one.text(),
            fmt::format("a sum of {}", books.sum()),
            fmt::format("{}", books.sum() + books.surplus()), one.origin(c.state)});
    }
    return owners;
  }

  static void check_audits(const Case& c, const Owners& owners) {
    const world::World& world = c.world;
    for (std::uint32_t i = 0; i < world.size(); ++i) {
      const workload::Application* application = world.application(NodeIndex(i));
      const auto* history = application == nullptr ? nullptr : application->transaction_history();
      if (history == nullptr || !history->accounts()) continue;
      for (const workload::Audit& audit : history->audits()) {
        const auto books = owners.find(history->transactional_id());
        const std::int64_t sum = books == owners.end()
                                     ? history->accounts()->sum()
                                     : books->second.sum_at(NodeIndex(i), audit.at);
        if (audit.sum == sum) continue;
        const Scope scope{c.moment.event, {}, {}, history->transactional_id()};
        if (c.findings.excuse(kReadCommitted, wrong_balances(c, *history, scope.event), scope))
          continue;
        tell(kReadCommitted, moment_of(c.moment, NodeIndex(i)), c.findings,
             {fmt::format("{} read balances with read_committed that do not add up",
                          world.name(NodeIndex(i))),
              fmt::format("a sum of {}", sum), fmt::format("{}", audit.sum)});
        break;
      }
    }
  }
};

}  // namespace

std::unique_ptr<Checker> make_transaction_outcomes() {
  return std::make_unique<TransactionOutcomes>();
}

}  // namespace logarium::checkers
