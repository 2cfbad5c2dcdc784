#include "sim/sites_lab/sites_control.hpp"

#include <nlohmann/json.hpp>
#include <utility>

#include "sim/report/report.hpp"
#include "sim/scenario/binding.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/sites/file.hpp"

namespace logarium::sites_lab {
namespace {

using Json = nlohmann::ordered_json;
using SteadyClock = std::chrono::steady_clock;

constexpr auto kLookAtMirrorsEvery = std::chrono::milliseconds(250);

struct SitesVerdictBody {
  std::optional<scenario::SitesExpect> expect;
  scenario::Number within = scenario::Number::of(seconds(60));

  void fields(scenario::Visitor& v) {
    v.object({"expect", "As in a scenario with several sites."}, scenario::bound(expect));
    v.number({"within", "How long to wait for the mirrors, and then for convergence."}, within,
             {scenario::Unit::kDuration, 0, seconds(3600).ns});
  }
};

Result<scenario::SitesExpect> checked(scenario::SitesExpect expect, scenario::Sites model) {
  model.expect = std::move(expect);
  const scenario::ReadResult read = scenario::read(write(model), "", scenario::Naming::kSites);
  if (!read.ok()) return Error{read.problems.front().path + ": " + read.problems.front().message};
  return model.expect;
}

std::string text_of_json(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace) + '\n';
}

}  // namespace

Result<scenario::SitesExpect> read_expect(std::string_view text, scenario::Sites model) {
  scenario::SitesExpect expect;
  if (const auto refusal = lab::read_object(text, scenario::bound(expect), "expect"))
    return Error{refusal->message};
  return checked(std::move(expect), std::move(model));
}

std::string verdict_json(const run::Outcome& outcome) {
  return run::to_json(outcome, text_of_json({{"report", run::to_text(outcome)}}, 2));
}

std::string ready_json(const scenario::Sites& model, const std::string& control,
                       const std::vector<std::string>& sites) {
  const Json first = Json::parse(sites.front());
  Json line = {{"ready", true},
               {"bootstrap", first.at("bootstrap")},
               {"control", control},
               {"pid", first.at("pid")}};
  for (std::size_t i = 0; i < sites.size(); ++i)
    line["sites"][model.sites[i].model.name] = Json::parse(sites[i]);
  return text_of_json(line, -1);
}

SitesControl::SitesControl(live::Loop& loop, live::HttpServer& server, SitesLab& labs,
                           lab::Control::Options options)
    : server_(server), labs_(labs), options_(std::move(options)), timer_(loop) {
  const auto serve = [this](live::HttpServer::Ticket ticket, const live::HttpRequest& request) {
    if (const auto reply = route(ticket, request)) server_.answer(ticket, *reply);
  };
  server.start({serve, [](live::HttpServer::Ticket) {}});
}

SteadyClock::time_point SitesControl::last_heard() const {
  return pending_ ? SteadyClock::now() : last_heard_;
}

std::optional<live::HttpResponse> SitesControl::route(live::HttpServer::Ticket ticket,
                                                      const live::HttpRequest& request) {
  if (auto denial = lab::denial_of(request, options_.token)) return denial;
  last_heard_ = SteadyClock::now();
  if (request.path != "/verdict") {
    return live::http_error(404,
                            "the control port of all sites has only /verdict; the ready line has "
                            "that of each site under \"sites\"");
  }
  if (!request.query.empty()) return live::http_error(400, "/verdict takes no parameter");
  if (request.method == "GET")
    return live::HttpResponse{.body = verdict_json(labs_.verdict_now(options_.judging, ""))};
  if (request.method != "POST") {
    live::HttpResponse refusal = live::http_error(405, "/verdict accepts only GET, POST");
    refusal.headers.emplace_back("Allow", "GET, POST");
    return refusal;
  }
  if (pending_) return live::http_error(lab::Refusal::kConflict, "another verdict is under way");
  SitesVerdictBody body;
  const std::string text = request.body.empty() ? "{}" : request.body;
  if (const auto refusal = lab::read_object(text, scenario::bound(body), ""))
    return live::http_error(refusal->status, refusal->message);
  const auto expect = checked(body.expect.value_or(labs_.model().expect), labs_.model());
  if (!expect) return live::http_error(lab::Refusal::kNotUnderstood, expect.error().message);
  const Duration within{body.within.greatest()};
  judge_at_rest(expect.value(), within, within, [this, ticket](const run::Outcome& outcome) {
    server_.answer(ticket, {.body = verdict_json(outcome)});
  });
  if (pending_) pending_->ticket = ticket;
  return std::nullopt;
}

void SitesControl::judge_at_rest(scenario::SitesExpect expect, Duration for_mirrors,
                                 Duration for_rest, Take take) {
  if (pending_ && pending_->ticket)
    server_.answer(*pending_->ticket, live::http_error(lab::Refusal::kConflict, "the lab ends"));
  ++verdicts_;
  pending_ = {std::move(expect), SteadyClock::now() + std::chrono::nanoseconds(for_mirrors.ns),
              for_rest, std::move(take)};
  for (const SitesLab::Site& site : labs_.sites()) {
    site.lab->advance();
    site.lab->heal({});
    site.lab->advance();
  }
  timer_.arm(SteadyClock::now(), [this] { await_mirrors(); });
}

void SitesControl::await_mirrors() {
  for (const SitesLab::Site& site : labs_.sites()) site.lab->advance();
  const auto is_whole = [](const SitesLab::Site& site) { return site.lab->unrest().empty(); };
  if (SteadyClock::now() >= pending_.value().deadline) return await_rest();
  // A site that comes back may commit further records.
  if (std::ranges::all_of(labs_.sites(), is_whole) && labs_.mirrors_caught_up())
    return await_rest();
  timer_.arm(SteadyClock::now() + kLookAtMirrorsEvery, [this] { await_mirrors(); });
}

void SitesControl::await_rest() {
  const std::size_t count = labs_.sites().size();
  Pending& pending = pending_.value();
  pending.sites_waiting = count;
  pending.outcomes.resize(count);
  const lab::VerdictRequest request{.judging = {}, .within = pending.for_rest};
  for (std::size_t i = 0; i < count; ++i) {
    const auto take = [this, i, number = verdicts_](const run::Outcome& outcome) {
      if (number != verdicts_) return;
      pending_.value().outcomes[i] = outcome;
      if (--pending_.value().sites_waiting > 0) return;
      Pending done = std::exchange(pending_, std::nullopt).value();
      last_heard_ = SteadyClock::now();
      done.take(labs_.verdict(std::move(done.outcomes), done.expect));
    };
    labs_.sites()[i].control->judge_at_rest(request, take);
  }
}

}  // namespace logarium::sites_lab
