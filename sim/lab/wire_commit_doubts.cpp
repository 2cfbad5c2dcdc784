// WireCommits: the times that may have been waits, and the notes about them.

#include <fmt/format.h>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "sim/lab/wire_commits.hpp"

namespace logarium::lab {
namespace {

using history::Committer;
using protocol::ErrorCode;

// `doubts` begins with the waits that count. False if `more` is hardly longer than those.
bool add_if_longer(std::vector<history::Period>& doubts, const std::vector<history::Period>& more) {
  std::vector<history::Period> all = doubts;
  all.insert(all.end(), more.begin(), more.end());
  if (time_covered(all) - time_covered(doubts) <= history::kStall) return false;
  doubts = std::move(all);
  return true;
}

}  // namespace

// A client sends both requests in one call. The wire cannot tell whether that call still lasts.
void WireCommits::add_withheld_offsets(const Committer& who, std::vector<history::Period>& doubts,
                                       run::Evidence& evidence) const {
  const Committing& state = committers_.at(who);
  std::vector<history::Period> withheld = state.withheld;
  if (const auto open = state.withheld_until(run_.world().now())) withheld.push_back(*open);
  if (withheld.empty()) return;
  doubts.insert(doubts.end(), withheld.begin(), withheld.end());
  evidence.remarks.push_back(printable(fmt::format(
      "{} sent no TxnOffsetCommit for {} s after AddOffsetsToTxn; its application may have been "
      "blocked in sending offsets to the transaction",
      who.key, in_seconds(time_covered(withheld), 1))));
}

// The application may have given up, or have nothing more to commit. A fenced producer is not meant
// to commit again.
void WireCommits::add_last_refusal(const Committer& who, std::vector<history::Period>& doubts,
                                   run::Evidence& evidence) const {
  const Committing& state = committers_.at(who);
  if (state.error == ErrorCode::kNone || !state.pending.empty()) return;
  const std::string client = run::client_name(run_, who.client);
  const bool of_offsets = who.kind == Committer::Kind::kOffsets;
  if (!of_offsets && (state.error == ErrorCode::kProducerFenced ||
                      state.error == ErrorCode::kInvalidProducerEpoch)) {
    evidence.remarks.push_back(printable(
        fmt::format("{} got {} for {} and has not committed since: another producer has taken that "
                    "transactional id, or its transaction has timed out",
                    client, protocol::name_of(state.error), who.key)));
    return;
  }
  const history::Period since{state.attempt_ended, run_.world().now()};
  if (!state.present || !(of_offsets || state.open) ||
      !run_.history().commit_waiters().at(who).failing() || since.length() <= history::kStall)
    return;
  doubts.push_back(since);
  evidence.remarks.push_back(printable(fmt::format(
      "the last {} of {} for {}{} failed with {}, and it has sent none for {} s",
      of_offsets ? "offset commit" : "transaction request", client, of_offsets ? "group " : "",
      who.key, protocol::name_of(state.error), in_seconds(since.length(), 1))));
}

void WireCommits::add_hidden(const Committer& who, std::vector<history::Period>& doubts,
                             run::Evidence& evidence) const {
  if (who.kind != Committer::Kind::kOffsets) return;
  const Committing& state = committers_.at(who);
  HiddenCommitWaits hidden = state.hidden;
  for (const auto& [line, pending] : state.pending)
    hidden.unanswered(line, {pending.since, run_.world().now()});
  const std::vector<history::Period> periods = hidden.periods();
  if (!add_if_longer(doubts, periods)) return;
  evidence.remarks.push_back(printable(fmt::format(
      "offset commits of {} for group {} were refused or unanswered for {} s, while others with "
      "that client.id succeeded or the member did not rejoin",
      run::client_name(run_, who.client), who.key, in_seconds(time_covered(periods), 1))));
}

void WireCommits::add_loops(const Committer& who, const std::vector<history::Period>& loops,
                            std::vector<history::Period>& doubts, run::Evidence& evidence) const {
  if (!add_if_longer(doubts, loops)) return;
  evidence.remarks.push_back(printable(fmt::format(
      "{} ended again and again without committing {} {}, for up to {} s; it may have been in a "
      "crash loop",
      run::client_name(run_, who.client),
      who.kind == Committer::Kind::kOffsets ? "offsets of group" : "a transaction of", who.key,
      in_seconds(time_covered(loops), 1))));
}

std::optional<std::pair<std::string, ErrorCode>> WireCommits::failing_transactions(
    const run::Evidence& evidence) const {
  std::set<std::string> committed;
  for (const auto& [who, state] : committers_) {
    if (who.kind == Committer::Kind::kTransactions && state.committed > Instant{0})
      committed.insert(who.key);
  }
  for (const auto& [who, state] : committers_) {
    if (who.kind == Committer::Kind::kTransactions && state.error != ErrorCode::kNone &&
        !committed.contains(who.key) && !evidence.uncovered.contains(who))
      return std::pair(who.key, state.error);
  }
  return std::nullopt;
}

void WireCommits::add_doubts_to(run::Evidence& evidence,
                                const std::set<history::ClientId>& earlier) const {
  const auto& waiters = run_.history().commit_waiters();
  std::map<Committer, std::vector<history::Period>> possible;
  const auto counted = [&](const Committer& who) {
    return waiters.contains(who) ? waiters.at(who).periods(run_.world().now())
                                 : std::vector<history::Period>{};
  };
  std::map<Committer, std::vector<history::Period>> loops;
  for (const auto& [work, periods] : loops_.all(run_.world().now())) {
    std::vector<history::Period>& own = loops[last_in_loop_.at(work)];
    own.insert(own.end(), periods.begin(), periods.end());
  }
  for (const auto& [who, state] : committers_) {
    if (earlier.contains(who.client) ||
        (!evidence.topics.empty() && !evidence.covers_any(topics_of(who)))) {
      evidence.uncovered.insert(who);
      continue;
    }
    std::vector<history::Period> all = counted(who);
    add_loops(who, loops[who], all, evidence);
    all.insert(all.end(), state.doubts.begin(), state.doubts.end());
    if (state.is_cut_off()) all.push_back(*state.cut_off);
    add_last_refusal(who, all, evidence);
    add_hidden(who, all, evidence);
    if (const auto expelled = times_expelled(who); !expelled.empty()) {
      all.insert(all.end(), expelled.begin(), expelled.end());
      evidence.remarks.push_back(printable(fmt::format(
          "{} joined group {} again as a new member, and committed nothing for {} s; its client "
          "may have refused commits without sending them",
          run::client_name(run_, who.client), who.key, in_seconds(time_covered(expelled), 1))));
    }
    if (!state.late_starts.empty()) {
      all.insert(all.end(), state.late_starts.begin(), state.late_starts.end());
      evidence.remarks.push_back(printable(fmt::format(
          "the producer of {} may have tried to start for up to {} s while it reached no broker",
          who.key, in_seconds(time_covered(state.late_starts), 1))));
    }
    add_withheld_offsets(who, all, evidence);
    if (all.empty()) continue;
    std::set<Committer> affected{who};
    // The count of offset commits leaves transactions out, so a limit on it must not just pass.
    for (const std::string& group : state.groups) {
      affected.insert({Committer::Kind::kOffsets, who.client, group});
      for (const history::Reader& reader : run_.history().readers()) {
        if (reader.group != group) continue;
        for (const history::ClientId client : reader.clients)
          affected.insert({Committer::Kind::kOffsets, client, group});
      }
      evidence.remarks.push_back(printable(fmt::format(
          "transactions of {} commit the offsets of group {}, and waited for up to {} s; the count "
          "for that is \"seconds without commits\"",
          who.key, group, in_seconds(time_covered(all), 1))));
    }
    for (const Committer& one : affected)
      possible[one].insert(possible[one].end(), all.begin(), all.end());
  }
  for (const auto& [who, periods] : possible)
    evidence.doubtful_commits[who] = time_covered(periods) - time_covered(counted(who));
}

}  // namespace logarium::lab
