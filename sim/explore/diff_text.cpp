#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "engine/base/digest.hpp"
#include "engine/base/note_words.hpp"
#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/message_tools.hpp"
#include "sim/explore/compare.hpp"
#include "sim/explore/diff.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/scenario/counts.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::explore {
namespace {

constexpr std::size_t kValueMax = 240;  // characters of a value; --json has the rest
constexpr std::size_t kFieldsShown = 8;
constexpr std::size_t kSubjectsShown = 6;
constexpr std::size_t kActionsShown = 4;

// Times count from when the cluster was ready, as a scenario's do.
struct DiffClock {
  std::optional<Instant> a, b;  // when it was ready; both are empty where one run does not tell
  // Event by event both runs have one clock: until they are ready they may part in that, too.
  std::optional<Instant> both;

  explicit DiffClock(const RunDiff& diff) {
    if (!diff.a.ending.ready || !diff.b.ending.ready) return;
    a = diff.a.ending.ready;
    b = diff.b.ending.ready;
    if (a == b && (!diff.parting || diff.parting->last_same.time >= *a)) both = a;
  }
  // "12.480 s", "0.480 s after the start"
  [[nodiscard]] std::string event(Instant time, int decimals = 6) const {
    return in_seconds(time - both.value_or(Instant{}), decimals) +
           (both || !a ? " s" : " s after the start");
  }
};

// On one line, and not longer than people read.
std::string shortened(const std::string& value) {
  std::string out = printable(value);
  if (out.size() <= kValueMax) return out;
  std::size_t end = kValueMax;
  while (end > 0 && (static_cast<unsigned char>(out[end]) & 0xc0U) == 0x80U) --end;
  return out.substr(0, end) + "...";
}

std::string or_none(const std::string& value) {
  return value.empty() ? "(none)" : shortened(value);
}

std::string in_words(const MessageFate& fate, const DiffClock& clock) {
  switch (fate.kind) {
    case MessageFate::Kind::kNone:
      return "it never arrives";
    case MessageFate::Kind::kArrived:
      return fmt::format("it arrives at {}, in event {}", clock.event(fate.time), fate.event);
    case MessageFate::Kind::kLost:
      return "it is lost at " + clock.event(fate.time);
  }
  return "?";
}

std::string fields_text(const std::vector<FieldDifference>& fields, std::string_view indent,
                        const RunNames& names) {
  std::string out;
  for (std::size_t i = 0; i < std::min(fields.size(), kFieldsShown); ++i) {
    const FieldDifference& one = fields[i];
    out += fmt::format("{}{}: A {}, B {}\n", indent,
                       shortened(run::with_topic_names(one.name, names.topics)),
                       or_none(run::with_topic_names(one.a, names.topics)),
                       or_none(run::with_topic_names(one.b, names.topics)));
  }
  if (fields.size() > kFieldsShown) {
    out += fmt::format("{}{} more; --json lists them\n", indent, fields.size() - kFieldsShown);
  }
  return out;
}

// Timers and random numbers change with each event and tell little.
std::vector<FieldDifference> telling_first(std::vector<FieldDifference> fields) {
  std::stable_partition(fields.begin(), fields.end(),
                        [](const FieldDifference& one) { return !one.name.starts_with("core."); });
  return fields;
}

std::string faults_text(const PartedSide& side, char run, const DiffClock& clock,
                        std::string_view only = "Before that, only") {
  std::string out;
  for (const FaultNews& fault : side.faults) {
    out += fmt::format("  {} in {}: {}, at {}, event {}.\n", only, run, printable(fault.text()),
                       clock.event(fault.time), fault.event);
  }
  if (side.more_faults > 0) {
    out += fmt::format("  {} more fault starts and ends only in {}.\n", side.more_faults, run);
  }
  return out;
}

std::string deeds_text(const Deeds& deeds) {
  std::string out;
  if (deeds.received) {
    out += "      message   " +
           shortened(protocol::to_json(*deeds.received->body, deeds.received->api_version)) + "\n";
  }
  for (std::size_t i = 0; i < std::min(deeds.actions.size(), kActionsShown); ++i) {
    const auto* send = std::get_if<Send>(&deeds.actions[i]);
    if (send == nullptr) {
      out += "      requests  " + shortened(action_text(deeds.actions[i])) + "\n";
      continue;
    }
    out += fmt::format(
        "      sends     {} {}\n",
        message_name(protocol::carried_api_key(*send->frame.body), send->frame.body->direction()),
        shortened(protocol::to_json(*send->frame.body, send->frame.api_version)));
  }
  if (deeds.actions.size() > kActionsShown) {
    out += fmt::format("      and       {} more actions; --json lists them\n",
                       deeds.actions.size() - kActionsShown);
  }
  return out;
}

std::string event_line(std::uint64_t number, Instant time, std::uint32_t node,
                       const trace::InputRecord& input, const RunNames& names,
                       const DiffClock& clock) {
  return fmt::format("event {}, {}, {}: {}", number, clock.event(time, 9),
                     printable(names.node(node)), input_text(input));
}

// The next event of one run, field by field.
std::string side_text(const PartedSide& side, char run, char other, const RunNames& names,
                      const DiffClock& clock) {
  if (!side.event) return fmt::format("  {}  has ended\n", run);
  const trace::Event& event = *side.event;
  std::string out =
      fmt::format("  {}  {}\n", run,
                  event_line(event.number, event.time, event.node, event.input, names, clock));
  if (event.input.kind == trace::InputKind::kReceived) {
    out += fmt::format("      correlation {}", event.input.correlation);
    if (event.input.sent != 0) {
      out += fmt::format(", from {}, sent in event {}; in {} {}",
                         printable(names.node(event.input.sender)), event.input.sent, other,
                         in_words(side.elsewhere, clock));
    }
    out += '\n';
  }
  const Assignment assignment = [&names](PartitionRef partition) {
    const auto found = names.replicas.find(partition);
    return found == names.replicas.end() ? std::vector<NodeId>() : found->second;
  };
  for (const Note& note : event.notes) {
    out += "      note      " +
           shortened(run::with_topic_names(logarium::to_string(note, assignment), names.topics)) +
           "\n";
  }
  return out + (side.deeds ? deeds_text(*side.deeds) : "");
}

std::string lost_messages_text(const RunDiff& diff, const DiffClock& clock) {
  std::string out;
  for (const LostInOne& one : diff.parting->lost) {
    const RunNames& names = one.in_a ? diff.a.names : diff.b.names;
    out += fmt::format("  {} loses a message at {}: {}.\n  In {} {}.\n", one.in_a ? 'A' : 'B',
                       clock.event(one.lost.time), printable(lost_text(one.lost, names)),
                       one.in_a ? 'B' : 'A', in_words(one.elsewhere, clock));
  }
  return out;
}

// Whether the events are one and the same but for lost messages and what run files do not hold.
bool one_event(const RunDiff& diff) {
  const Parting& parting = *diff.parting;
  if (!parting.a.event || !parting.b.event) return false;
  trace::Event a = *parting.a.event, b = *parting.b.event;
  a.lost.clear();
  b.lost.clear();
  // Numbers differ by the faults that were told before.
  b.input.sent = a.input.sent;
  return fields_of(a, diff.a.names) == fields_of(b, diff.b.names);
}

// Whose next event is the earlier one: there the difference begins.
std::string first_text(const Parting& parting) {
  if (!parting.a.event || !parting.b.event) return {};
  const Instant a = parting.a.event->time, b = parting.b.event->time;
  if (a == b) return "  The next event differs:\n";
  return fmt::format("  Then {} has an event that {} does not have at that time:\n",
                     a < b ? 'A' : 'B', a < b ? 'B' : 'A');
}

std::string one_event_text(const Parting& parting, const RunNames& names, const DiffClock& clock) {
  const trace::Event& event = *parting.a.event;
  const std::string in_b = parting.b.event->number == event.number
                               ? ""
                               : fmt::format(" In B it is event {}.", parting.b.event->number);
  return fmt::format("  {} {}.{}\n", parting.lost.empty() ? "The next one differs:" : "That is in",
                     event_line(event.number, event.time, event.node, event.input, names, clock),
                     in_b);
}

std::string common_text(const Parting& parting, const RunNames& names, const DiffClock& clock) {
  if (parting.same_events == 0) return "  They differ from the first event on.\n";
  const CommonEvent& last = parting.last_same;
  const std::uint64_t news = last.number - parting.same_events;
  const std::string without = news == 0 ? ""
                                        : fmt::format(", not counting {} that {} faults", news,
                                                      news == 1 ? "reports" : "report");
  return fmt::format("  The same {} events{}. The last one: {}.\n", parting.same_events, without,
                     event_line(last.number, last.time, last.node, last.input, names, clock));
}

std::string states_text(const RunDiff& diff) {
  std::string out;
  for (const NodeDifference& node : diff.parting->states) {
    const std::size_t count = node.fields.size();
    out +=
        fmt::format("  {} of {} {} that:\n",
                    count == 1 ? "1 field" : fmt::format("{} fields", count), printable(node.node),
                    node.before  ? "differed before"
                    : count == 1 ? "differs after"
                                 : "differ after") +
        fields_text(telling_first(node.fields), "    ", diff.a.names);
  }
  return out;
}

std::string events_text(const RunDiff& diff, const DiffClock& clock) {
  if (!diff.parting) {
    const std::string faults =
        faults_text(diff.idle.a, 'A', clock, "Only") + faults_text(diff.idle.b, 'B', clock, "Only");
    if (diff.same_deeds || !faults.empty()) {
      return fmt::format("Event by event\n  All nodes do the same in both runs{}.\n{}",
                         diff.same_deeds ? "" : ", as far as run files show", faults);
    }
    return fmt::format(
        "Event by event\n"
        "  All {} events are the same, but the digests differ: {} and {}.\n"
        "  The difference is in data that run files do not hold: message fields, file contents or\n"
        "  random numbers.\n",
        diff.a.ending.events, to_hex(diff.a.ending.digest), to_hex(diff.b.ending.digest));
  }
  const Parting& parting = *diff.parting;
  std::string out = "Event by event\n" + common_text(parting, diff.a.names, clock);
  const bool seeds = diff.a.seed != diff.b.seed;
  if (seeds) {
    out +=
        "  Runs with different seeds diverge at their first random number. See the cluster changes "
        "below.\n";
  }
  out += faults_text(parting.a, 'A', clock) + faults_text(parting.b, 'B', clock) +
         lost_messages_text(diff, clock);
  if (one_event(diff)) {
    out += one_event_text(parting, diff.a.names, clock);
  } else {
    out += first_text(parting) + side_text(parting.a, 'A', 'B', diff.a.names, clock) +
           side_text(parting.b, 'B', 'A', diff.b.names, clock);
  }
  if (!parting.deeds.empty()) {
    out += "  Differences in this event:\n" + fields_text(parting.deeds, "    ", diff.a.names);
  }
  return seeds ? out : out + states_text(diff);
}

std::string history_text(const std::vector<ClusterChange>& changes, std::uint64_t more, char run,
                         std::optional<Instant> ready) {
  if (changes.empty()) return fmt::format("    {}  nothing more\n", run);
  std::string out;
  for (const ClusterChange& change : changes) {
    out += fmt::format("    {}  {:>9} s  {}\n", run,
                       in_seconds(change.time - ready.value_or(Instant{})), printable(change.text));
  }
  if (more > 0) out += fmt::format("    {}  and {} more\n", run, more);
  return out;
}

// Partitions of Kafka's own topics are many and alike: one is enough.
bool is_internal(std::string_view partition) { return partition.starts_with("__"); }

std::string changes_text(const RunDiff& diff, const DiffClock& clock) {
  std::string out = "\nCluster changes\n";
  if (diff.changes.empty()) {
    return out + fmt::format("  The same {} changes of leaders, ISRs, brokers and groups.\n",
                             diff.same_changes);
  }
  out += fmt::format("  The same {} changes. {} of {} histories diverge:\n", diff.same_changes,
                     diff.changes.size(), diff.changes.size() + diff.same_subjects);
  std::vector<SubjectDifference> changes = diff.changes;
  const auto internal =
      std::stable_partition(changes.begin(), changes.end(),
                            [](const SubjectDifference& one) { return !is_internal(one.subject); });
  const auto others = static_cast<std::size_t>(internal - changes.begin());
  const std::size_t shown = std::min({changes.size(), others + 1, kSubjectsShown});
  for (std::size_t i = 0; i < shown; ++i) {
    const SubjectDifference& one = changes[i];
    out += "  " + printable(one.subject);
    if (one.same > 0) {
      out += fmt::format(", after {} that {} the same", one.same, one.same == 1 ? "is" : "are");
    }
    out += "\n" + history_text(one.a, one.more_a, 'A', clock.a) +
           history_text(one.b, one.more_b, 'B', clock.b);
  }
  if (changes.size() > shown) {
    out += fmt::format("  {} more; --json lists them\n", changes.size() - shown);
  }
  return out;
}

std::string count_value(const std::string& name,
                        const std::map<std::string, std::int64_t>& counts) {
  const auto found = counts.find(name);
  return found == counts.end() ? "-" : value_text(name, found->second);
}

// A run may pass and yet exceed a limit. A run file without counts has no outcome that would say
// so.
std::string verdict_words(const Ending& ending) {
  const bool unexpected = ending.verdict == to_string(run::Verdict::kPass) && !ending.as_expected &&
                          !ending.counts.empty();
  return printable(ending.verdict) + (unexpected ? ", not as expected" : "");
}

std::string ending_text(const RunDiff& diff) {
  std::vector<std::vector<std::string>> rows = {{"", "A", "B"}};
  const auto add = [&rows](std::string name, std::string a, std::string b) {
    if (a != b) rows.push_back({std::move(name), std::move(a), std::move(b)});
  };
  rows.push_back({"verdict", verdict_words(diff.a.ending), verdict_words(diff.b.ending)});
  for (const std::string_view name : scenario::counts_to_compare()) {
    const std::string count(name);
    // A run file of an older version has fewer.
    if (!diff.a.ending.counts.contains(count) || !diff.b.ending.counts.contains(count)) continue;
    add(count, count_value(count, diff.a.ending.counts), count_value(count, diff.b.ending.counts));
  }
  std::map<std::string, std::int64_t> partitions = diff.a.high_watermarks;
  partitions.insert(diff.b.high_watermarks.begin(), diff.b.high_watermarks.end());
  std::size_t shown = 0, more = 0;
  for (const auto& [partition, ignored] : partitions) {
    const std::string a = count_value(partition, diff.a.high_watermarks);
    const std::string b = count_value(partition, diff.b.high_watermarks);
    if (a == b) continue;
    if (is_internal(partition) || shown == kSubjectsShown) {
      ++more;
      continue;
    }
    ++shown;
    add("high watermark of " + printable(partition), a, b);
  }
  std::array<std::size_t, 3> widths{};
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < widths.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out = "\nResults\n";
  for (const auto& row : rows) {
    out += fmt::format("  {:<{}}  {:>{}}  {:>{}}\n", row[0], widths[0], row[1], widths[1], row[2],
                       widths[2]);
  }
  if (more > 0) {
    out += fmt::format("  {} more high watermarks differ; --json lists them\n", more);
  }
  return out;
}

std::string findings_text(const Ending& of, const Ending& other, char run) {
  constexpr std::size_t kFindingsShown = 3;
  std::string out;
  std::size_t found = 0;
  for (const std::string& finding : of.findings) {
    const bool both =
        std::find(other.findings.begin(), other.findings.end(), finding) != other.findings.end();
    if (!both && ++found <= kFindingsShown) {
      out += fmt::format("  only {}: {}\n", run, shortened(finding));
    }
  }
  if (found > kFindingsShown) {
    out += fmt::format("  only {}: {} more; --json lists them\n", run, found - kFindingsShown);
  }
  return out;
}

}  // namespace

std::string to_text(const RunDiff& diff) {
  std::string out =
      fmt::format("A  {}: {}\nB  {}: {}\n", printable(diff.a.name), verdict_words(diff.a.ending),
                  printable(diff.b.name), verdict_words(diff.b.ending));
  for (const std::string& remark : diff.remarks) out += "note: " + printable(remark) + "\n";
  if (diff.equal()) {
    return out + fmt::format("\nThe runs are equal: {} events, digest {}.\n", diff.a.ending.events,
                             to_hex(diff.a.ending.digest));
  }
  const DiffClock clock(diff);
  return out + "\n" + events_text(diff, clock) + changes_text(diff, clock) + ending_text(diff) +
         findings_text(diff.a.ending, diff.b.ending, 'A') +
         findings_text(diff.b.ending, diff.a.ending, 'B') +
         (clock.a ? "" : "\nTimes count from the start of the runs.\n");
}

}  // namespace logarium::explore
