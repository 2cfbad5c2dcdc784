#include "sim/explore/event_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <variant>

#include "engine/base/event_hash.hpp"
#include "engine/base/note_list.hpp"
#include "engine/base/time_text.hpp"
#include "engine/protocol/api_key.hpp"
#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/message_tools.hpp"
#include "sim/observers/note_word.hpp"
#include "sim/outcome/outcome.hpp"

namespace logarium::explore {
namespace {

std::string_view operation_name(FileOpKind kind) {
  switch (kind) {
    case FileOpKind::kOpen:
      return "open";
    case FileOpKind::kClose:
      return "close";
    case FileOpKind::kWrite:
      return "write";
    case FileOpKind::kRead:
      return "read";
    case FileOpKind::kTruncate:
      return "truncate";
    case FileOpKind::kSync:
      return "sync";
    case FileOpKind::kSyncDir:
      return "sync directory";
    case FileOpKind::kRename:
      return "rename";
    case FileOpKind::kRemove:
      return "remove";
    case FileOpKind::kMakeDir:
      return "make directory";
    case FileOpKind::kList:
      return "list";
  }
  return "?";
}

std::string_view status_name(IoStatus status) {
  switch (status) {
    case IoStatus::kOk:
      return "ok";
    case IoStatus::kNotFound:
      return "not found";
    case IoStatus::kNoSpace:
      return "no space";
    case IoStatus::kIoError:
      return "I/O error";
  }
  return "?";
}

template <class T>
std::string text_of_number(T value) {
  return fmt::format("{}", value);
}

void add_input_fields(std::vector<EventField>& out, const trace::InputRecord& input,
                      const RunNames& names) {
  const std::string number = text_of_number(input.number);
  switch (input.kind) {
    case trace::InputKind::kStarted:
      out.push_back({"incarnation", number});
      return;
    case trace::InputKind::kCommand:
      out.push_back({"command", number});
      return;
    case trace::InputKind::kReceived:
      out.push_back({"message", message_name(input.api_key, input.direction)});
      out.push_back({"correlation", text_of_number(input.correlation)});
      out.push_back({"connection", number});
      if (input.sent == 0) return;
      out.push_back({"sender", names.node(input.sender)});
      out.push_back({"sent in event", text_of_number(input.sent)});
      return;
    case trace::InputKind::kIoDone:
      out.push_back({"file operation", std::string(operation_name(input.operation))});
      out.push_back({"number of the operation", number});
      out.push_back({"status", std::string(status_name(input.status))});
      return;
    case trace::InputKind::kAccepted:
    case trace::InputKind::kConnected:
    case trace::InputKind::kConnectFailed:
    case trace::InputKind::kDisconnected:
      out.push_back({"connection", number});
      return;
    case trace::InputKind::kShutdownRequested:
    case trace::InputKind::kWake:
    case trace::InputKind::kHost:
      return;
  }
}

// "path: x against y", as the protocol's tools tell a difference.
FieldDifference parsed(const std::string& what, const std::string& text) {
  constexpr std::string_view kAgainst = " against ";
  const std::size_t colon = text.find(": ");
  const std::size_t against = text.find(kAgainst, colon);
  if (colon == std::string::npos || against == std::string::npos) return {what, text, ""};
  return {what + ": " + text.substr(0, colon), text.substr(colon + 2, against - colon - 2),
          text.substr(against + kAgainst.size())};
}

std::string with_article(const std::string& name) {
  constexpr std::string_view kVowels = "AEIOU";
  return (kVowels.find(name.front()) == std::string_view::npos ? "a " : "an ") + name;
}

std::string frame_name(const Frame& frame) {
  return message_name(protocol::carried_api_key(*frame.body), frame.body->direction());
}

// The first field in which the frames differ; REQUIRES: their hashes do.
FieldDifference frame_difference(const std::string& what, const Frame& a, const Frame& b) {
  if (frame_name(a) != frame_name(b)) return {what, frame_name(a), frame_name(b)};
  const std::string name = what + " " + frame_name(a);
  if (a.api_version != b.api_version) {
    return {name + ": version", text_of_number(a.api_version), text_of_number(b.api_version)};
  }
  if (a.correlation_id != b.correlation_id) {
    return {name + ": correlation", text_of_number(a.correlation_id),
            text_of_number(b.correlation_id)};
  }
  const std::string text = protocol::first_difference(*a.body, *b.body, a.api_version);
  if (!text.empty()) return parsed(name, text);
  const auto client = [](const Frame& frame) {
    return frame.client_id == nullptr ? std::string("none") : *frame.client_id;
  };
  if (client(a) != client(b)) return {name + ": client id", client(a), client(b)};
  return {name + ": records", "different contents", "different contents"};
}

FieldDifference action_difference(const Action& a, const Action& b) {
  const auto* sent_a = std::get_if<Send>(&a);
  const auto* sent_b = std::get_if<Send>(&b);
  if (sent_a != nullptr && sent_b != nullptr && sent_a->connection == sent_b->connection) {
    return frame_difference("sent", sent_a->frame, sent_b->frame);
  }
  std::string text_a = action_text(a), text_b = action_text(b);
  if (text_a == text_b) text_a = text_b += ", with different contents";
  return {"asked of the host", text_a, text_b};
}

}  // namespace

std::string RunNames::node(std::uint32_t number) const {
  return number < nodes.size() ? nodes[number] : "?";
}

std::string message_name(std::int16_t api_key, Message::Direction direction) {
  return fmt::format("{} {}", name_of(static_cast<protocol::ApiKey>(api_key)),
                     direction == Message::Direction::kRequest ? "request" : "response");
}

std::string lost_text(const trace::Lost& lost, const RunNames& names) {
  return fmt::format("{}, correlation {}, from {} to {}, sent in event {}",
                     message_name(lost.api_key, lost.direction), lost.correlation,
                     names.node(lost.from), names.node(lost.to), lost.sent);
}

std::string input_text(const trace::InputRecord& input) {
  switch (input.kind) {
    case trace::InputKind::kStarted:
      return "its process starts";
    case trace::InputKind::kShutdownRequested:
      return "it is asked to shut down";
    case trace::InputKind::kCommand:
      return "its application calls it";
    case trace::InputKind::kAccepted:
      return "a connection is accepted";
    case trace::InputKind::kConnected:
      return "a connection is established";
    case trace::InputKind::kConnectFailed:
      return "a connection attempt fails";
    case trace::InputKind::kDisconnected:
      return "a connection closes";
    case trace::InputKind::kReceived:
      return "receives " + with_article(message_name(input.api_key, input.direction));
    case trace::InputKind::kWake:
      return "a timer fires";
    case trace::InputKind::kIoDone:
      return fmt::format("a disk operation completes: {}", operation_name(input.operation));
    case trace::InputKind::kHost:
      return "the host reports a fact";
  }
  return "?";
}

std::vector<EventField> fields_of(const trace::Event& event, const RunNames& names) {
  std::vector<EventField> out = {{"time", in_seconds(event.time, 9) + " s"},
                                 {"node", names.node(event.node)},
                                 {"input", std::string(trace::input_name(event.input.kind))}};
  add_input_fields(out, event.input, names);
  for (std::size_t i = 0; i < event.notes.size(); ++i) {
    const Note& note = event.notes[i];
    const std::string name = fmt::format("note {}", i + 1);
    out.push_back({name, std::string(note_name(note))});
    const auto add = [&](std::string_view field, const auto& /*value*/) {
      out.push_back({fmt::format("{}: {}", name, field),
                     run::with_topic_names(run::word_of(note, field), names.topics)});
    };
    visit_note([&add](const auto& fact) { fact.fields(add); }, note);
  }
  for (std::size_t i = 0; i < event.lost.size(); ++i) {
    out.push_back({fmt::format("lost message {}", i + 1), lost_text(event.lost[i], names)});
  }
  return out;
}

// A name may come several times: the first one of `a` belongs to the first one of `b`.
std::vector<FieldDifference> differences(const std::vector<EventField>& a,
                                         const std::vector<EventField>& b) {
  std::map<std::string_view, std::deque<const EventField*>> others;
  for (const EventField& field : b) others[field.name].push_back(&field);
  std::vector<FieldDifference> out;
  for (const EventField& field : a) {
    const auto other = others.find(field.name);
    if (other == others.end() || other->second.empty()) {
      out.push_back({field.name, field.value, ""});
      continue;
    }
    const EventField& same_name = *other->second.front();
    other->second.pop_front();
    if (same_name.value != field.value) {
      out.push_back({field.name, field.value, same_name.value});
    }
  }
  for (const EventField& field : b) {
    const std::deque<const EventField*>& left = others[field.name];
    if (std::find(left.begin(), left.end(), &field) != left.end()) {
      out.push_back({field.name, "", field.value});
    }
  }
  return out;
}

std::vector<FieldDifference> differences(const Deeds& a, const Deeds& b) {
  std::vector<FieldDifference> out;
  if (a.received && b.received && frame_hash(*a.received) != frame_hash(*b.received)) {
    out.push_back(frame_difference("received", *a.received, *b.received));
  }
  for (std::size_t i = 0; i < std::max(a.actions.size(), b.actions.size()); ++i) {
    if (i >= a.actions.size()) {
      out.push_back({"asked of the host", "", action_text(b.actions[i])});
    } else if (i >= b.actions.size()) {
      out.push_back({"asked of the host", action_text(a.actions[i]), ""});
    } else if (action_hash(a.actions[i]) != action_hash(b.actions[i])) {
      out.push_back(action_difference(a.actions[i], b.actions[i]));
    }
  }
  if (a.random != b.random) {
    out.push_back(
        {"random numbers", fmt::format("{:016x}", a.random), fmt::format("{:016x}", b.random)});
  }
  return out;
}

std::string action_text(const Action& action) {
  return std::visit(
      [](const auto& a) -> std::string {
        using T = std::decay_t<decltype(a)>;
        if constexpr (std::is_same_v<T, Send>) {
          return fmt::format("send {} on connection {}", with_article(frame_name(a.frame)),
                             a.connection.value());
        } else if constexpr (std::is_same_v<T, FileOp>) {
          std::string out = fmt::format("{} {}", operation_name(a.kind), a.path);
          if (a.path.empty())
            out = fmt::format("{} file {}", operation_name(a.kind), a.file.value());
          if (a.kind != FileOpKind::kWrite) return out;
          return out + fmt::format(", {} bytes at {}", a.bytes.size(), a.position);
        } else if constexpr (std::is_same_v<T, Connect>) {
          return fmt::format("connect to {}:{}", a.to.host, a.to.port);
        } else if constexpr (std::is_same_v<T, Disconnect>) {
          return fmt::format("close connection {}", a.connection.value());
        } else if constexpr (std::is_same_v<T, Answer>) {
          return fmt::format("answer command {}", a.command.value());
        } else {
          return a.clean ? std::string("end the process") : "end the process: " + a.reason;
        }
      },
      action);
}

}  // namespace logarium::explore
