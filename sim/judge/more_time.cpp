#include "sim/judge/more_time.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/run/patience.hpp"
#include "sim/run/unready.hpp"

namespace logarium::run {
namespace {

// So short a run costs little, however long it goes on.
constexpr std::uint64_t kEventsAnyway = 200'000;

std::string after_more_time(const Run& run) {
  Run longer(run);
  longer.prolong(patience_of(run.world(), run.driver().plan().model));
  const std::uint64_t events = run.world().events();
  const std::uint64_t last = events + std::max(events, kEventsAnyway);
  while (longer.world().events() < last && longer.step()) {
  }
  const std::string more = to_string(longer.world().now() - run.world().now());
  if (!longer.over() || !longer.unrest().empty())
    return fmt::format("another {} would not have been enough", more);
  return fmt::format("it converges {} later, as a run without the phase \"quiesce\" shows", more);
}

}  // namespace

Reason why_not_converged(const Run& run) {
  ENSURE(run.over());
  const std::optional<Instant> healed = run.driver().healed_at();
  if (run.driver().never_ready()) {
    return {run.driver().failure(), what_is_not_ready(run.world(), run.suite().state())};
  }
  if (!healed) return {run.unrest()};
  if (!has_deadline(run.plan().model)) {
    const std::string waited = to_string(run.world().now() - *healed);
    return {fmt::format("not converged {} after the faults ended", waited), run.unrest()};
  }
  const bool timed_out =
      !run.world().failure() && !run.broken() && run.world().now() >= *run.driver().deadline();
  // Foreign servers cannot be copied, and a site cannot go on without the others.
  const bool tries = timed_out && run.world().options().foreign == nullptr && !run.has_peers();
  return {"not converged at the deadline", run.unrest(), tries ? after_more_time(run) : ""};
}

}  // namespace logarium::run
