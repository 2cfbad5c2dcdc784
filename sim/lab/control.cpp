#include "sim/lab/control.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "engine/base/time_text.hpp"
#include "engine/config/definition.hpp"
#include "sim/lab/answers.hpp"
#include "sim/lab/as_scenario.hpp"
#include "sim/lab/misses.hpp"
#include "sim/lab/verdict.hpp"

namespace logarium::lab {
namespace {

using live::http_error;
using live::HttpRequest;
using live::HttpResponse;

// Of the program itself; the server's tickets begin at 1.
constexpr live::HttpServer::Ticket kOwnTicket = 0;
// A POST waits so long for the cluster to answer a fault; one without a controller cannot.
constexpr Duration kStrikeMax = seconds(10);

struct Route {
  std::string_view path;  // one that ends in a slash has a name after it
  std::string_view methods;
};
constexpr std::array<Route, 7> kRoutes = {{{"/faults", "GET, POST, DELETE"},
                                           {"/faults/", "GET, DELETE"},
                                           {"/wait", "POST"},
                                           {"/state", "GET"},
                                           {"/records/", "GET"},
                                           {"/verdict", "GET, POST"},
                                           {"/scenario", "GET"}}};

// Empty when there is such a route, with this method and these parameters.
std::optional<HttpResponse> misrouted(const HttpRequest& request) {
  const auto route = std::find_if(kRoutes.begin(), kRoutes.end(), [&request](const Route& one) {
    return one.path.ends_with('/') ? request.path.starts_with(one.path) : request.path == one.path;
  });
  if (route == kRoutes.end()) {
    return http_error(404, fmt::format("there is no route {}; the routes are /faults, /faults/ID, "
                                       "/wait, /state, /records/TOPIC, /verdict and /scenario",
                                       request.path));
  }
  if (fmt::format(" {},", route->methods).find(' ' + request.method + ',') == std::string::npos) {
    HttpResponse refusal =
        http_error(405, fmt::format("{} accepts only {}", request.path, route->methods));
    refusal.headers.emplace_back("Allow", route->methods);
    return refusal;
  }
  for (const auto& [name, value] : request.query) {
    if (name == "label" && request.path == "/faults" && request.method != "POST") continue;
    return http_error(
        400, fmt::format("{} {} takes no parameter \"{}\"", request.method, request.path, name));
  }
  return std::nullopt;
}

// "localhost" of "localhost:40123", "::1" of "[::1]:40123".
std::string host_in(const std::string& header) {
  if (header.starts_with('[')) return header.substr(1, header.find(']') - 1);
  return header.substr(0, header.find(':'));
}

// It takes as long wherever they differ.
bool is_same_secret(std::string_view given, std::string_view wanted) {
  unsigned differences = given.size() == wanted.size() ? 0 : 1;
  for (std::size_t i = 0; i < given.size(); ++i) {
    differences |= static_cast<unsigned char>(given[i] ^ wanted[i % wanted.size()]);
  }
  return differences == 0;
}

HttpResponse refused(const Refusal& refusal) { return http_error(refusal.status, refusal.message); }

// Refuses the first fault or condition that real servers do not allow.
template <class T>
std::optional<HttpResponse> beyond(const Servers* servers, const std::vector<T>& all) {
  for (const T& one : all) {
    const std::string why = servers == nullptr ? "" : servers->refusal(one);
    if (!why.empty()) return http_error(Refusal::kNotInALab, why);
  }
  return std::nullopt;
}

}  // namespace

std::optional<HttpResponse> denial_of(const HttpRequest& request, const std::string& token) {
  const auto header = [&request](const std::string& name) {
    const auto found = request.headers.find(name);
    return found == request.headers.end() ? std::string() : found->second;
  };
  if (request.headers.contains("origin")) {
    return http_error(
        403, "requests with an Origin header are refused, because they come from web pages");
  }
  if (token.empty()) {
    const std::string host = host_in(header("host"));
    if (host.empty() || live::is_loopback(host)) return std::nullopt;
    return http_error(403, "without --token-file, the Host header must be a loopback name");
  }
  const std::string given = header("authorization");
  const bool bearer = given.starts_with("Bearer ") || given.starts_with("bearer ");
  if (bearer && is_same_secret(given.substr(given.find(' ') + 1), token)) return std::nullopt;
  HttpResponse denial =
      http_error(401, "the request needs the header \"Authorization: Bearer TOKEN\"");
  denial.headers.emplace_back("WWW-Authenticate", "Bearer");
  return denial;
}

Control::Control(live::Loop& loop, live::HttpServer& server, Lab& lab, Options options)
    : loop_(loop), server_(server), lab_(lab), options_(std::move(options)) {
  const auto forget = [this](Ticket ticket) {
    if (const auto held = held_.extract(ticket)) held.mapped().drop();
  };
  server.start(
      {[this](Ticket ticket, const HttpRequest& request) { serve(ticket, request); }, forget});
}

std::chrono::steady_clock::time_point Control::last_heard() const {
  return held_.empty() ? last_heard_ : std::chrono::steady_clock::now();
}

void Control::serve(Ticket ticket, const HttpRequest& request) {
  Reply reply = denial_of(request, options_.token);
  if (reply) return server_.answer(ticket, *reply);
  last_heard_ = std::chrono::steady_clock::now();
  lab_.advance();
  reply = route(ticket, request);
  lab_.advance();
  if (reply) server_.answer(ticket, *reply);
}

Control::Reply Control::route(Ticket ticket, const HttpRequest& request) {
  if (Reply wrong = misrouted(request)) return wrong;
  const std::string& path = request.path;
  const bool posts = request.method == "POST";
  if (posts && held_.size() >= kHeldMax) {
    return http_error(429, fmt::format("too many requests: {} are already waiting", kHeldMax));
  }
  const std::string name = path.substr(std::min(path.find('/', 1), path.size() - 1) + 1);
  if (path == "/faults") return of_faults(ticket, request);
  if (path.starts_with("/faults/")) return of_fault(request, name);
  if (path.starts_with("/records/")) return get_records(name);
  if (path == "/wait") return post_wait(ticket, request.body);
  if (path == "/state") return HttpResponse{.body = state_json(lab_)};
  if (path == "/scenario") return HttpResponse{.body = as_scenario(lab_)};
  if (posts) return post_verdict(ticket, request.body);
  return HttpResponse{.body = verdict_json(lab_, verdict_of(lab_, options_.judging, ""))};
}

// ---- faults -------------------------------------------------------------------------------------

Control::Reply Control::of_faults(Ticket ticket, const HttpRequest& request) {
  if (request.method == "POST") return post_faults(ticket, request.body);
  std::vector<std::string> labels;
  for (const auto& [name, value] : request.query) labels.push_back(value);
  if (request.method == "DELETE") lab_.heal(labels);
  std::vector<std::string> ids = lab_.faults().ids();
  std::erase_if(ids, [&labels](const std::string& id) { return !run::fits_any(labels, id); });
  return HttpResponse{.body = faults_json(lab_, ids)};
}

Control::Reply Control::of_fault(const HttpRequest& request, const std::string& id) {
  if (!lab_.faults().has(id)) {
    const std::string near = nearest_name(id, lab_.faults().ids());
    return http_error(404,
                      fmt::format("there is no fault \"{}\"{}", id,
                                  near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near)));
  }
  if (request.method == "DELETE") lab_.heal({id});
  return HttpResponse{.body = fault_json(lab_, id)};
}

Control::Reply Control::post_faults(Ticket ticket, const std::string& body) {
  Read<FaultsRequest> read = read_faults(body, lab_.run().plan().model);
  if (const auto* refusal = std::get_if<Refusal>(&read)) return refused(*refusal);
  FaultsRequest& request = std::get<FaultsRequest>(read);
  if (Reply refusal = beyond(lab_.servers(), request.faults)) return refusal;
  if (lab_.run().over() || lab_.run().driver().stage() != scenario::Stage::kChaos) {
    return http_error(Refusal::kConflict, "the scenario's chaos phase has ended");
  }
  if (lab_.faults().posted() + request.faults.size() > FaultBook::kPostedMax) {
    return http_error(429,
                      fmt::format("a lab accepts at most {} faults; use \"every\" to repeat one",
                                  FaultBook::kPostedMax));
  }
  lab_.faults().label(request.faults);
  const std::vector<std::string> ids = lab_.faults().add(request.faults);
  const auto have_struck = [this, ids] {
    return std::none_of(ids.begin(), ids.end(),
                        [this](const auto& id) { return lab_.faults().asking(id); });
  };
  const auto tell = [this, ticket, ids, is_list = request.is_list] {
    server_.answer(ticket, {201, is_list ? posted_json(lab_, ids) : fault_json(lab_, ids.front())});
  };
  hold(ticket, kStrikeMax, {have_struck, tell});
  return std::nullopt;
}

// ---- waiting ------------------------------------------------------------------------------------

void Control::hold(Ticket ticket, Duration at_most, Held held) {
  held.deadline = std::make_unique<live::LoopTimer>(loop_);
  held.deadline->arm(std::chrono::steady_clock::now() + std::chrono::nanoseconds(at_most.ns),
                     [this, ticket] {
                       lab_.advance();
                       finish(ticket);
                     });
  held_.insert_or_assign(ticket, std::move(held));
}

void Control::finish(Ticket ticket) {
  const auto held = held_.extract(ticket);
  if (!held) return;
  last_heard_ = std::chrono::steady_clock::now();
  held.mapped().finish();
  held.mapped().drop();
}

void Control::look_at_held() {
  for (auto at = held_.begin(); at != held_.end();) {
    const Ticket ticket = at->first;
    if (lab_.run().over() || at->second.is_ready()) finish(ticket);
    at = held_.upper_bound(ticket);
  }
}

Control::Reply Control::post_wait(Ticket ticket, const std::string& body) {
  Read<WaitRequest> read = read_wait(body, lab_.run().plan().model);
  if (const auto* refusal = std::get_if<Refusal>(&read)) return refused(*refusal);
  WaitRequest& request = std::get<WaitRequest>(read);
  if (Reply refusal = beyond(lab_.servers(), request.until)) return refusal;
  const Duration within{request.within};
  const Waits::Id id = lab_.waits().add(std::move(request));
  const auto is_met = [this, id] { return lab_.waits().is_met(id); };
  const auto tell = [=, this, since = lab_.run().world().now()] {
    const std::string waited = in_seconds(lab_.run().world().now() - since);
    server_.answer(
        ticket, is_met() ? HttpResponse{.body = fmt::format("{{\"waited_s\": {}}}\n", waited)}
                         : http_error(Refusal::kConflict,
                                      fmt::format("condition not met within {}: {}",
                                                  to_string(within), lab_.waits().unmet_text(id))));
  };
  hold(ticket, within, {is_met, tell, [this, id] { lab_.waits().remove(id); }});
  return std::nullopt;
}

// ---- judging ------------------------------------------------------------------------------------

void Control::hold_for_rest(Ticket ticket, VerdictRequest request,
                            std::function<void(const run::Outcome&)> take) {
  Judging& judging = request.judging;
  if (!judging.expect) judging.expect = options_.judging.expect;
  if (!judging.unique) judging.unique = options_.judging.unique;
  const auto hit = request.heals ? lab_.heal_for_verdict(judging.labels) : std::set<NodeIndex>{};
  // Faults that stay may keep the cluster from being whole.
  const bool whole = request.heals && judging.labels.empty();
  const auto unrest = [this, whole] { return whole ? lab_.unrest() : std::string(); };
  // What waits for its answer now has it first; a client may go on sending for ever.
  const auto is_ready = [this, unrest, whole, hit, request, next = std::size_t{0},
                         sent = lab_.ledger().attempts().size(),
                         ends = std::optional<Lab::LogEnds>()]() mutable {
    const auto& attempts = lab_.ledger().attempts();
    while (next < sent && attempts[next].outcome != Attempt::Outcome::kOpen) ++next;
    if (!request.heals) return true;
    if (whole && (next < sent || !unrest().empty())) return false;
    const auto is_asking = [&](const std::string& id) {
      return run::fits_any(request.judging.labels, id) && lab_.faults().asking(id);
    };
    if (std::ranges::any_of(lab_.faults().ids(), is_asking) ||
        !std::ranges::all_of(hit, [this](NodeIndex one) { return lab_.serves(one); }) ||
        !lab_.possible_loss(request.judging.topics).empty())
      return false;
    // What acks=1 or acks=0 has brought may not be committed yet.
    if (!ends) ends = lab_.log_ends(request.judging.topics);
    return lab_.has_committed(*ends);
  };
  const auto judge = [this, unrest, request, take = std::move(take)] {
    const std::string why = unrest();
    take(verdict_of(
        lab_, request.judging,
        why.empty() ? why
                    : fmt::format("not converged within {}: {}", to_string(request.within), why)));
  };
  hold(ticket, request.within, {is_ready, judge});
}

void Control::judge_at_rest(const VerdictRequest& request,
                            std::function<void(const run::Outcome&)> take) {
  lab_.advance();
  hold_for_rest(kOwnTicket, request, std::move(take));
  lab_.advance();
}

Control::Reply Control::post_verdict(Ticket ticket, const std::string& body) {
  Read<VerdictRequest> read = read_verdict(body, lab_.run().plan().model);
  if (const auto* refusal = std::get_if<Refusal>(&read)) return refused(*refusal);
  hold_for_rest(ticket, std::get<VerdictRequest>(std::move(read)),
                [this, ticket](const run::Outcome& outcome) {
                  server_.answer(ticket, {.body = verdict_json(lab_, outcome)});
                });
  return std::nullopt;
}

Control::Reply Control::get_records(const std::string& topic) const {
  const std::string missing = missing_topic(lab_.run(), topic);
  if (!missing.empty()) return http_error(404, missing);
  return HttpResponse{.body = records_json(lab_, topic), .content_type = "application/x-ndjson"};
}

}  // namespace logarium::lab
