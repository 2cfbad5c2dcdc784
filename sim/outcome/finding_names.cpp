#include "sim/outcome/finding_names.hpp"

#include <string>
#include <utility>

#include "sim/checkers/names.hpp"

namespace logarium::run {
namespace {

void name_controllers(std::string& text, const Run& run) {
  for (const NodeIndex node : run.driver().roster().controllers) {
    const std::string by_id = checkers::name_of(run.world().node_id(node));
    for (std::size_t at = text.find(by_id); at != text.npos; at = text.find(by_id, at + 1)) {
      const char next = text[at + by_id.size()];
      if (next < '0' || next > '9') text.replace(at, by_id.size(), run.world().name(node));
    }
  }
}

}  // namespace

void name_findings(Outcome& outcome, const Run& run) {
  const auto name = [&](std::string& text) {
    name_controllers(text, run);
    text = with_topic_names(std::move(text), outcome.topic_names);
  };
  for (checkers::Violation& violation : outcome.violations) {
    name(violation.explanation);
    name(violation.expected);
    name(violation.seen);
    if (violation.loss) name(violation.loss->text);
    if (violation.fork) name(violation.fork->one.log);
    if (violation.fork) name(violation.fork->other.log);
    for (checkers::Cause& cause : violation.causes) name(cause.text);
  }
  for (checkers::ExplainedLoss& loss : outcome.explained) {
    name(loss.explanation);
    for (checkers::Cause& cause : loss.causes) name(cause.text);
  }
  for (checkers::Unavailability& unavailable : outcome.unavailable) {
    name(unavailable.explanation);
    for (checkers::Cause& cause : unavailable.causes) name(cause.text);
  }
}

}  // namespace logarium::run
