#include "engine/base/note.hpp"

#include <fmt/format.h>

#include <array>
#include <span>
#include <type_traits>

#include "engine/base/ensure.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/note_list.hpp"
#include "engine/base/note_words.hpp"

namespace logarium {
namespace {

template <class... Kinds>
constexpr std::array<std::string_view, kNoteKinds> names_of(NoteTypes<Kinds...>) {
  return {Kinds::kKind.name...};
}
constexpr auto kNames = names_of(AllNotes{});

template <class... Kinds>
constexpr std::array<Note (*)(), kNoteKinds> makers_of(NoteTypes<Kinds...>) {
  return {[] { return Note(Kinds{}); }...};
}
constexpr auto kMakers = makers_of(AllNotes{});

struct Hasher {
  std::uint64_t hash;
  template <class T>
  void operator()(std::string_view, const T& value) {
    if constexpr (std::is_same_v<T, PartitionRef>) {
      hash = absorb(absorb(hash, value.topic.high), value.topic.low);
      hash = absorb(hash, static_cast<std::uint64_t>(value.partition.value()));
    } else if constexpr (std::is_same_v<T, Uuid>) {
      hash = absorb(absorb(hash, value.high), value.low);
    } else if constexpr (std::is_same_v<T, Duration> || std::is_same_v<T, WallTime>) {
      hash = absorb(hash, static_cast<std::uint64_t>(value.ns));
    } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
      hash = absorb(hash, static_cast<std::uint64_t>(value));
    } else {
      hash = absorb(hash, static_cast<std::uint64_t>(value.value()));
    }
  }
};

using Words = std::span<const std::string_view>;

template <class E>
constexpr std::array<std::string_view, 0> kWords{};
template <>
constexpr std::array<std::string_view, 2> kWords<note::Role> = {"leader", "follower"};
template <>
constexpr std::array<std::string_view, 5> kWords<note::TruncateCause> = {
    "diverging-epoch", "high-watermark", "out-of-range", "recovery", "snapshot"};
template <>
constexpr std::array<std::string_view, 5> kWords<note::StartCause> = {
    "retention", "delete-records", "leader", "snapshot", "recovery"};
template <>
constexpr std::array<std::string_view, 4> kWords<note::DeleteCause> = {
    "time", "size", "start-offset", "truncation"};
template <>
constexpr std::array<std::string_view, 3> kWords<note::CompactionObstacle> = {
    "damage", "transactions", "too-many-keys"};
template <>
constexpr std::array<std::string_view, 8> kWords<note::ElectionKind> = {
    "initial", "keep", "clean", "preferred", "elr", "last-known", "unclean", "no-leader"};
template <>
constexpr std::array<std::string_view, 7> kWords<note::QuorumRole> = {
    "unattached", "prospective", "candidate", "leader", "follower", "resigned", "observer"};
template <>
constexpr std::array<std::string_view, 6> kWords<note::BrokerState> = {
    "not-running",  "starting", "recovery", "running", "pending-controlled-shutdown",
    "shutting-down"};
template <>
constexpr std::array<std::string_view, 5> kWords<note::EndCause> = {"clean", "crash", "power-loss",
                                                                    "own-fault", "ensure"};
template <>
constexpr std::array<std::string_view, 3> kWords<note::LinkSide> = {"from", "to", "both"};
template <>
constexpr std::array<std::string_view, 5> kWords<note::ResetCause> = {
    "out-of-range", "truncation", "no-position", "seek", "recreated"};
template <>
constexpr std::array<std::string_view, 7> kWords<note::GroupState> = {
    "empty", "preparing-rebalance", "completing-rebalance", "stable",
    "dead",  "assigning",           "reconciling"};
template <>
constexpr std::array<std::string_view, 13> kWords<note::RebalanceReason> = {
    "member-joined",        "member-left",           "session-expired",
    "subscription-changed", "leader-rejoined",       "static-member-replaced",
    "no-sync-in-time",      "assignment-not-stored", "group-too-large",
    "topics-changed",       "not-revoked-in-time",   "protocol-changed",
    "partitions-given-up"};
template <>
constexpr std::array<std::string_view, 3> kWords<note::ForgetCause> = {"expired", "deleted",
                                                                       "topic-deleted"};
template <>
constexpr std::array<std::string_view, 3> kWords<note::RevokeCause> = {"revoked", "lost", "closed"};
template <>
constexpr std::array<std::string_view, 8> kWords<note::TransactionState> = {
    "empty",           "ongoing",        "prepare-commit", "prepare-abort",
    "complete-commit", "complete-abort", "dead",           "prepare-epoch-fence"};
template <>
constexpr std::array<std::string_view, 5> kWords<note::TransactionCause> = {
    "producer", "timed-out", "new-producer", "expired", "markers"};
template <>
constexpr std::array<std::string_view, 4> kWords<note::TransactionOutcome> = {
    "aborted", "committed", "fenced", "unknown"};
template <>
constexpr std::array<std::string_view, 5> kWords<note::AuthenticationProblem> = {
    "bad-credentials", "mechanism", "out-of-order", "session-expired", "timeout"};
template <>
constexpr std::array<std::string_view, 3> kWords<note::ZooKeeperRole> = {"looking", "follower",
                                                                         "leader"};
template <>
constexpr std::array<std::string_view, 4> kWords<note::ZooKeeperSync> = {"disk", "diff", "trunc",
                                                                         "snap"};
template <>
constexpr std::array<std::string_view, 3> kWords<note::ZooKeeperSessionChange> = {
    "opened", "closed", "expired"};

// The word of an enum's value; its number when there is none (a damaged run file).
template <class E>
std::string word(E value) {
  static_assert(!kWords<E>.empty());
  const Words words(kWords<E>);
  const auto index = static_cast<std::size_t>(value);
  return index < words.size() ? std::string(words[index]) : fmt::format("{}", index);
}

std::string members(ReplicaSet set, const std::vector<NodeId>& replicas) {
  if (replicas.empty()) return fmt::format("{}", set.value());
  std::string out;
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    if ((set.value() >> i & 1U) == 0) continue;
    out += fmt::format("{}{}", out.empty() ? "" : ",", replicas[i].value());
  }
  return "{" + out + "}";
}

struct Printer {
  std::string text;
  const Assignment* assignment = nullptr;
  std::vector<NodeId> replicas = {};  // of the note's partition, which every note names first
  template <class T>
  void operator()(std::string_view name, const T& value) {
    if constexpr (std::is_same_v<T, PartitionRef>) {
      if (assignment != nullptr) replicas = (*assignment)(value);
      text += fmt::format(" {}={}-{}", name, to_string(value.topic), value.partition.value());
    } else if constexpr (std::is_same_v<T, Uuid>) {
      text += fmt::format(" {}={}", name, to_string(value));
    } else if constexpr (std::is_same_v<T, Duration>) {
      text += fmt::format(" {}={}", name, to_string(value));
    } else if constexpr (std::is_same_v<T, WallTime>) {
      text += fmt::format(" {}={}", name, value.unix_ms());
    } else if constexpr (std::is_same_v<T, std::uint64_t>) {
      text += fmt::format(" {}={:016x}", name, value);
    } else if constexpr (RefByHash<T>) {
      text += fmt::format(" {}={:016x}", name, value.value());
    } else if constexpr (std::is_integral_v<T>) {
      text += fmt::format(" {}={}", name, value);
    } else if constexpr (std::is_enum_v<T>) {
      text += fmt::format(" {}={}", name, word(value));
    } else if constexpr (std::is_same_v<T, ReplicaSet>) {
      text += fmt::format(" {}={}", name, members(value, replicas));
    } else {
      text += fmt::format(" {}={}", name, value.value());
    }
  }
};

}  // namespace

std::size_t note_kinds() { return kNoteKinds; }

Note empty_note(std::size_t index) {
  ENSURE(index < kMakers.size());
  return kMakers[index]();
}

std::string_view note_name(std::size_t index) {
  ENSURE(index < kNames.size());
  return kNames[index];
}

std::string_view note_name(const Note& note) { return kNames[note.index()]; }

std::uint64_t note_hash(const Note& note) {
  Hasher hasher{mix64(note.index() + 1)};
  visit_note([&](const auto& fact) { fact.fields(hasher); }, note);
  return hasher.hash;
}

std::string to_string(note::QuorumRole role) { return word(role); }

std::string to_string(const Note& note) {
  Printer printer{std::string(note_name(note))};
  visit_note([&](const auto& fact) { fact.fields(printer); }, note);
  return printer.text;
}

std::string to_string(const Note& note, const Assignment& assignment) {
  Printer printer{std::string(note_name(note)), &assignment};
  visit_note([&](const auto& fact) { fact.fields(printer); }, note);
  return printer.text;
}

}  // namespace logarium
