// Replay: what came of it, for people and for scripts.

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>

#include "sim/replay/replay.hpp"

namespace logarium::run {
namespace {

std::string_view end_name(ReplayEnd end) {
  switch (end) {
    case ReplayEnd::kStopped:
      return "stopped";
    case ReplayEnd::kKilled:
      return "killed";
    case ReplayEnd::kEnded:
      return "recording ended";
    case ReplayEnd::kFailed:
      return "failed";
    case ReplayEnd::kDiffers:
      return "differs";
    case ReplayEnd::kNotReplayed:
      return "not replayed";
    case ReplayEnd::kUnreadable:
      return "unreadable";
  }
  return "?";
}

std::string_view result_name(ReplayResult result) {
  switch (result) {
    case ReplayResult::kUnreadable:
      return "unreadable";
    case ReplayResult::kEqual:
      return "equal";
    case ReplayResult::kDamaged:
      return "damaged";
    case ReplayResult::kDiffers:
      return "differs";
    case ReplayResult::kOtherVersion:
      return "other version differs";
  }
  return "?";
}

std::string heading(const IncarnationReplay& one) {
  return fmt::format("{} incarnation {}", one.node, one.incarnation.value());
}

std::string where(const ReplayDifference& difference) {
  if (difference.input == 0) return fmt::format("at its start, {}", difference.field);
  return fmt::format("input {}, {}", difference.input, difference.field);
}

// Of a log that another version recorded: what became of the inputs from the first difference on.
std::string line_behind_difference(const IncarnationReplay& one) {
  if (one.same_sources || one.inputs_read <= one.inputs) return {};
  std::string out = fmt::format("  {} of {} inputs have a different outcome", one.inputs_different,
                                one.inputs_taken);
  if (one.inputs_taken < one.inputs_read) {
    out += fmt::format("; the {} that follow no longer apply and were only read",
                       one.inputs_read - one.inputs_taken);
  }
  return out + '\n';
}

std::string line_of(const IncarnationReplay& one) {
  std::string out = fmt::format("{:<29} ", heading(one));
  if (one.end == ReplayEnd::kNotReplayed)
    return out + "not replayed: the previous incarnation differs\n";
  if (one.end == ReplayEnd::kUnreadable) return out + "unreadable: " + one.unreadable + '\n';
  out += fmt::format(
      "{} inputs, {} effects, {} state digests {}; {}", one.inputs, one.effects, one.state_digests,
      one.end == ReplayEnd::kDiffers ? "equal until then" : "equal", end_name(one.end));
  if (one.cut_bytes > 0) {
    out += fmt::format(", {} bytes of an incomplete entry", one.cut_bytes);
  }
  out += '\n';
  if (one.difference) {
    out += fmt::format("  first difference: {}\n    {}\n", where(*one.difference),
                       one.difference->text);
    out += line_behind_difference(one);
  }
  if (one.damage && one.damage->input != one.difference->input) {
    out += fmt::format("  damaged: {}\n    {}\n", where(*one.damage), one.damage->text);
  }
  return out;
}

nlohmann::ordered_json json_of(const std::optional<ReplayDifference>& difference) {
  if (!difference) return nullptr;
  return {{"input", difference->input}, {"field", difference->field}, {"text", difference->text}};
}

nlohmann::ordered_json json_of(const IncarnationReplay& one) {
  nlohmann::ordered_json out;
  out["log"] = one.path;
  out["node"] = one.node;
  out["incarnation"] = one.incarnation.value();
  out["end"] = end_name(one.end);
  out["inputs"] = one.inputs;
  out["effects"] = one.effects;
  out["state_digests"] = one.state_digests;
  out["cut_bytes"] = one.cut_bytes;
  out["same_sources"] = one.same_sources;
  out["sources"] = one.sources;
  out["inputs_read"] = one.inputs_read;
  out["inputs_taken"] = one.inputs_taken;
  out["inputs_different"] = one.inputs_different;
  out["difference"] = json_of(one.difference);
  out["damage"] = json_of(one.damage);
  if (!one.unreadable.empty()) out["unreadable"] = one.unreadable;
  return out;
}

std::string_view verdict(ReplayResult result) {
  switch (result) {
    case ReplayResult::kUnreadable:
      return "partly unreadable";
    case ReplayResult::kEqual:
      return "equal";
    case ReplayResult::kDamaged:
      return "damaged";
    case ReplayResult::kDiffers:
      return "different";
    case ReplayResult::kOtherVersion:
      return "different in another version";
  }
  return "?";
}

// The logs may hold any bytes as names.
std::string dumped(const nlohmann::ordered_json& json) {
  return json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n';
}

}  // namespace

std::string to_text(const ReplayReport& report) {
  std::string out;
  std::uint64_t inputs = 0;
  std::size_t foreign = 0;
  std::set<std::string> sources;
  for (const IncarnationReplay& one : report.incarnations) {
    out += line_of(one);
    inputs += one.inputs;
    if (one.same_sources) continue;
    ++foreign;
    sources.insert(one.sources);
  }
  if (foreign > 0) {
    out += fmt::format("{} of {} logs were recorded by another version of Logarium: ", foreign,
                       report.incarnations.size());
    out += fmt::format("sources {}; this program's are {}.\n", fmt::join(sources, ", "),
                       report.sources);
  }
  const ReplayResult result = report.result();
  if (result == ReplayResult::kOtherVersion) {
    out += "A recording is only guaranteed to replay as equal in the version that made it.\n";
  }
  out += fmt::format("{} incarnations, {} inputs: {}\n", report.incarnations.size(), inputs,
                     verdict(result));
  return out;
}

std::string to_json(const ReplayReport& report) {
  nlohmann::ordered_json out;
  out["equal"] = report.equal();
  out["result"] = result_name(report.result());
  out["sources"] = report.sources;
  out["incarnations"] = nlohmann::ordered_json::array();
  for (const IncarnationReplay& one : report.incarnations) {
    out["incarnations"].push_back(json_of(one));
  }
  return dumped(out);
}

}  // namespace logarium::run
