// What went wrong: the property that was violated, what was expected and seen, how it came about,
// and the commands that show it again. Or that nothing did.

#include <fmt/format.h>

#include "sim/scenario/library.hpp"
#include "viz/panels/shown.hpp"
#include "viz/panels/told.hpp"

namespace logarium::viz {
namespace {

class Teller {
 public:
  explicit Teller(std::vector<ToldLine>& out) : out_(out) {}
  void say(std::string text, Tone tone = Tone::kPlain) {
    out_.push_back({std::move(text), tone, 0, {}});
  }
  void cause(const CauseLine& cause) {
    out_.push_back(
        {fmt::format("{}  #{} {}: {}", cause.time_text, cause.event, cause.node_name, cause.text),
         Tone::kCause,
         cause.event,
         {}});
  }
  // Up to the colon stands what, after it why.
  void lost(const ViolationCard& card) {
    const std::string what = card.explanation.substr(0, card.explanation.find(':'));
    out_.push_back({"\u25B2 " + what, Tone::kAlarm, card.event, {}});
  }
  // Where clients could not write all the same, a click goes there.
  void passed(const ViolationsModel& model) {
    const std::string all = model.felt.empty() ? "" : ", but " + model.felt;
    out_.push_back({"\u25CF No property was violated" + all + ".",
                    model.felt.empty() ? Tone::kPlain : Tone::kCause,
                    model.felt_event,
                    {}});
  }
  void copy(const std::string& command) { out_.push_back({command, Tone::kCommand, 0, command}); }

 private:
  std::vector<ToldLine>& out_;
};

void tell(Teller& story, const ViolationsModel& model, const ViolationCard& card,
          std::size_t number) {
  story.say(
      fmt::format("\u25B2 {} of {}: {}  {}", number + 1, model.cards.size(), card.id, card.name),
      Tone::kAlarm);
  story.say(card.meaning, Tone::kFaint);
  story.say(fmt::format("at {} s, event {}, on {}", card.time_text, card.event, card.node_name));
  story.say(card.explanation);
  if (!card.expected.empty()) story.say("expected: " + card.expected);
  if (!card.seen.empty()) story.say("seen: " + card.seen);
  if (!card.causes.empty()) story.say("chain of causes:", Tone::kFaint);
  for (const CauseLine& cause : card.causes) story.cause(cause);
}

// What a person asks first: whether something that was acknowledged is gone. It may be found out
// long after the first violation.
void tell_lost(Teller& story, const ViolationsModel& model, std::uint32_t shown) {
  constexpr std::string_view kNoAcknowledgedLoss = "R3";
  const auto lost =
      std::find_if(model.cards.begin(), model.cards.end(),
                   [&](const ViolationCard& card) { return card.id == kNoAcknowledgedLoss; });
  if (lost == model.cards.end() || &*lost == &model.cards[shown]) return;
  story.lost(*lost);
}

void tell(Teller& story, const LossCard& loss) {
  story.say(fmt::format("\u25B2 explained loss: {} from offset {} of {}",
                        counted(loss.records, "record"), loss.first, loss.partition),
            Tone::kAlarm);
  story.say(loss.explanation);
  for (const CauseLine& cause : loss.causes) story.cause(cause);
}

void tell(Teller& story, const UnavailableCard& card) {
  story.say(fmt::format("\u25B2 explained unavailability: {} has no eligible leader since {} s",
                        card.partition, card.since_text),
            Tone::kAlarm);
  story.say(card.explanation);
  for (const CauseLine& cause : card.causes) story.cause(cause);
}

}  // namespace

std::vector<ToldLine> told_of(const ViolationsModel& model, std::uint32_t number) {
  std::vector<ToldLine> out;
  Teller story(out);
  if (number < model.cards.size()) {
    tell_lost(story, model, number);
    tell(story, model, model.cards[number], number);
  } else if (!model.losses.empty() || !model.unavailable.empty()) {
    for (const LossCard& loss : model.losses) tell(story, loss);
    for (const UnavailableCard& card : model.unavailable) tell(story, card);
  } else if (model.verdict == "pass") {
    story.passed(model);
  } else if (model.verdict.empty()) {
    story.say("The run is in progress. No property has been violated so far.");
  }
  for (const std::string& reason : model.reasons) story.say(reason, Tone::kAlarm);
  if (!model.remark.empty()) story.say(model.remark, Tone::kFaint);
  if (!model.commands.empty()) story.say("to reproduce:", Tone::kFaint);
  if (!model.here.empty()) story.copy(model.here);
  for (const std::string& command : model.commands) {
    if (model.here.empty() || !command.starts_with(scenario::program_command() + " view "))
      story.copy(command);
  }
  if (number < model.cards.size()) {
    for (const LossCard& loss : model.losses) tell(story, loss);
  }
  return out;
}

void draw_violations(Ui& ui, const Rect& area, const Shown& shown, const UiState& state,
                     Actions& out) {
  const std::string_view title = shown.run.failed ? "What went wrong" : "Verdict";
  const Rect inside =
      draw_frame(ui, area, {PanelId::kViolations, title, shown.violations.headline}, state, out);
  const auto line = draw_told(ui, inside, told_of(shown.violations, state.violation),
                              {"violations", state.scroll_lines}, state, out);
  if (line) out.emplace_back(action::ScrollLines{*line});
}

}  // namespace logarium::viz
