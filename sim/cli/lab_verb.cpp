#include "sim/cli/lab_verb.hpp"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <deque>
#include <sstream>
#include <utility>

#include "engine/live/system.hpp"
#include "sim/cli/lab_process.hpp"
#include "sim/cli/lab_setup.hpp"
#include "sim/cli/rest_port.hpp"
#include "sim/command/output.hpp"
#include "sim/command/page_file.hpp"
#include "sim/lab/answers.hpp"
#include "sim/lab/as_scenario.hpp"
#include "sim/lab/verdict.hpp"
#include "sim/plots/page.hpp"
#include "sim/report/report.hpp"
#include "sim/sites_lab/sites_control.hpp"

namespace logarium::cli {
namespace {

using SteadyClock = std::chrono::steady_clock;

ExitCode lab_failed(ExitCode code, const Error& error) {
  std::istringstream lines(error.message);
  for (std::string line; std::getline(lines, line);) complain("lab: " + line);
  return code;
}

// "_US_EAST" of the site "us-east".
std::string variable_suffix(std::string site) {
  for (char& c : site) {
    const auto letter = static_cast<unsigned char>(c);
    c = std::isalnum(letter) != 0 ? static_cast<char>(std::toupper(letter)) : '_';
  }
  return '_' + site;
}

// A lab ends with its command, with its scenario's course, or when its caller has gone.
class LabSession {
 public:
  LabSession(const LabVerb& verb, LabSetup setup) : verb_(verb), setup_(std::move(setup)) {}

  ExitCode run() {
    loop_.on_signals({SIGINT, SIGTERM, SIGHUP, SIGCHLD}, [this](int number) { on_signal(number); });
    if (const Result<> opened = open(); !opened)
      return lab_failed(ExitCode::kOwnFailure, opened.error());
    for (const Cluster& one : clusters_) {
      if (!one.lab->run().over()) continue;
      const std::string name = sites_ ? one.lab->run().plan().model.name : "the cluster";
      return lab_failed(ExitCode::kBadInput,
                        {name + " did not become ready: " + one.lab->run().unrest()});
    }
    start();
    if (verb_.command.empty()) {
      announce();
    } else if (const Result<> started = start_own_command(); !started) {
      return lab_failed(ExitCode::kBadInput, started.error());
    }
    end_chaos_in_time();
    loop_.run();
    const bool saved = save_page();
    const ExitCode code = finish_recording();
    return saved ? code : ExitCode::kOwnFailure;
  }

 private:
  struct Cluster {
    std::unique_ptr<live::HttpServer> server;
    std::unique_ptr<lab::Lab> lab;
    std::optional<lab::Control> control;
  };

  // With several sites, --control-port is that of them all, and theirs follow it.
  Result<> open_server(std::unique_ptr<live::HttpServer>& out, std::size_t number) {
    const std::size_t port = verb_.control_port == 0 ? 0 : verb_.control_port + number;
    auto server = live::HttpServer::open(loop_, {verb_.host, static_cast<std::uint16_t>(port)});
    if (!server) return server.error();
    out = std::move(server).value();
    return Ok{};
  }

  Result<> open() {
    if (setup_.sites) {
      sites_.emplace(*setup_.sites);
      if (Result<> opened = open_server(sites_server_, 0); !opened) return opened;
    }
    for (std::size_t i = 0; i < setup_.labs.size(); ++i) {
      Cluster& one = clusters_.emplace_back();
      if (Result<> opened = open_server(one.server, sites_ ? i + 1 : 0); !opened) return opened;
      lab::LabOptions options = setup_.labs[i];
      if (sites_) {
        options.before_start = [&site = sites_->sites()[i]](run::Run& run) {
          site.watch.watch(run);
        };
      }
      auto opened = lab::Lab::open(loop_, log_, options);
      if (!opened) return opened.error();
      one.lab = std::move(opened).value();
    }
    lab_ = clusters_.front().lab.get();
    auto rest = open_rest_port(loop_, log_, verb_.rest);
    if (!rest) return rest.error();
    rest_ = std::move(rest).value();
    if (rest_ == nullptr) return Ok{};
    const lab::Security* security = lab_->security();
    return start_rest_port(*rest_, lab::bootstrap_of(*lab_),
                           security ? security->users().front().second.java_file : "");
  }

  void start() {
    for (std::size_t i = 0; i < clusters_.size(); ++i) {
      Cluster& one = clusters_[i];
      lab::Control& control = one.control.emplace(loop_, *one.server, *one.lab, setup_.control);
      if (sites_) {
        sites_->sites()[i].lab = one.lab.get();
        sites_->sites()[i].control = &control;
      }
    }
    if (sites_) sites_control_.emplace(loop_, *sites_server_, *sites_, setup_.control);
    const auto now = std::chrono::steady_clock::now();
    for (Cluster& one : clusters_) {
      one.lab->start(
          {[&one] { one.control.value().look_at_held(); }, [this] { on_over(); },
           [this](const Error& error) { end(lab_failed(ExitCode::kOwnFailure, error)); }},
          now);
    }
  }

  [[nodiscard]] std::string url_of(const live::HttpServer& server) const {
    const std::string& host = lab_->gateway().doors().front().advertised.host;
    return "http://" + live::to_string(Endpoint{host, server.endpoint().port});
  }

  [[nodiscard]] std::string control_url() const {
    return url_of(sites_ ? *sites_server_ : *clusters_.front().server);
  }

  void announce() {
    std::vector<std::string> lines;
    for (const Cluster& one : clusters_) {
      lines.push_back(
          lab::ready_json(*one.lab, url_of(*one.server), rest_ ? rest_->url() : "", ::getpid()));
    }
    print(sites_ ? sites_lab::ready_json(sites_->model(), control_url(), lines) : lines.front());
    std::fflush(stdout);
    if (setup_.idle) end_when_idle();
    if (verb_.detach) return let_go_of_caller();
    if (verb_.clients) return;
    if (stdin_is_held()) {
      stdin_.emplace(loop_, [this] { end(ExitCode::kAsExpected); });
    } else if (!verb_.scenario.empty()) {
      ends_with_chaos_ = true;
    } else if (!setup_.idle) {
      complain("lab: stdin is closed, so the lab ends; use --detach to keep it running");
      end(ExitCode::kAsExpected);
    }
  }

  Result<> start_own_command() {
    std::vector<std::pair<std::string, std::string>> variables = {
        {"KAFKA_BOOTSTRAP_SERVERS", lab::bootstrap_of(*lab_)}, {"LOGARIUM_CONTROL", control_url()}};
    for (const Cluster& one : clusters_) {
      if (!sites_) break;
      const std::string site = variable_suffix(one.lab->run().plan().model.name);
      variables.emplace_back("KAFKA_BOOTSTRAP_SERVERS" + site, lab::bootstrap_of(*one.lab));
      variables.emplace_back("LOGARIUM_CONTROL" + site, url_of(*one.server));
    }
    if (rest_) variables.emplace_back("LOGARIUM_REST", rest_->url());
    if (const lab::Security* security = lab_->security()) {
      const tls::GeneratedSecurity::Clients& files = security->users().front().second;
      variables.emplace_back("LOGARIUM_JAVA_PROPERTIES", files.java_file);
      variables.emplace_back("LOGARIUM_LIBRDKAFKA_PROPERTIES", files.librdkafka_file);
    }
    const Result<pid_t> started = start_command(verb_.command, variables);
    if (!started) return started.error();
    command_ = started.value();
    return Ok{};
  }

  // The faults of a scenario end as they do in the simulator, also where the lab goes on.
  void end_chaos_in_time() {
    if (verb_.scenario.empty() || setup_.labs.front().openness != scenario::Openness::kEndless)
      return;
    const scenario::Plan& plan = *setup_.labs.front().plan;
    chaos_timer_.arm(SteadyClock::now() + std::chrono::nanoseconds(plan.chaos.ns), [this, &plan] {
      if (ends_with_chaos_) return judge({.judging = {}, .within = plan.quiesce_within}, 0);
      for (const Cluster& one : clusters_) {
        const std::vector<std::string>& ids = one.lab->faults().ids();
        const std::size_t own = one.lab->faults().of_scenario();
        if (own == 0) continue;
        one.lab->advance();
        one.lab->heal({ids.begin(), ids.begin() + static_cast<std::ptrdiff_t>(own)});
        one.lab->advance();
      }
    });
  }

  void end_when_idle() {
    auto heard = sites_control_ ? sites_control_->last_heard() : SteadyClock::time_point();
    for (const Cluster& one : clusters_)
      heard = std::max({heard, one.control.value().last_heard(), one.lab->gateway().last_heard()});
    const auto due = heard + std::chrono::nanoseconds(setup_.idle->ns);
    if (due <= SteadyClock::now()) return end(ExitCode::kAsExpected);
    idle_timer_.arm(due, [this] { end_when_idle(); });
  }

  void on_signal(int number) {
    interrupted_ = interrupted_ || number == SIGINT;
    if (lab_ == nullptr) {  // real servers are starting
      if (number != SIGCHLD) loop_.stop();
    } else if (command_ && number != SIGCHLD) {
      ::kill(*command_, number);
    } else if (command_) {
      const std::optional<int> code = exit_code_of_command(*command_);
      if (!code) return;
      command_.reset();
      if (!interrupted_) return judge({}, *code);
      lab_->advance();
      report(last_verdict(), *code);
    } else if (number != SIGCHLD) {
      const bool was_to_judge = !verb_.command.empty() || verb_.clients || ends_with_chaos_;
      if (!was_to_judge) return end(ExitCode::kAsExpected);
      lab_->advance();
      report(verdict_now("a signal ended the lab early"), 0);
    }
  }

  void on_over() {
    if (command_) ::kill(*command_, SIGTERM);
    report(verdict_now(""), 0);
  }

  void judge(const lab::VerdictRequest& request, int code_of_command) {
    const auto take = [this, code_of_command](const run::Outcome& outcome) {
      report(outcome, code_of_command);
    };
    if (!sites_control_) return clusters_.front().control.value().judge_at_rest(request, take);
    // A command's mirror has ended with it.
    const Duration for_mirrors = verb_.command.empty() ? request.within : Duration{};
    sites_control_->judge_at_rest(sites_.value().model().expect, for_mirrors, request.within, take);
  }

  // Stdout belongs to a command, unless JSON is asked for.
  void report(const run::Outcome& outcome, int code_of_command) {
    if (reported_) return;
    reported_ = outcome;
    if (code_of_command != 0) {
      reported_->reasons.push_back(
          {"the command FAILED with exit code " + std::to_string(code_of_command)});
    }
    if (verb_.format == Format::kJson) {
      print(sites_ ? sites_lab::verdict_json(outcome) : lab::verdict_json(*lab_, outcome));
    } else if (verb_.command.empty()) {
      print(run::to_text(outcome));
    } else {
      std::fputs(run::to_text(outcome).c_str(), stderr);
    }
    if (code_of_command != 0) complain("lab: " + reported_->reasons.back().text());
    end(code_of_command == 0 ? exit_code_of(outcome) : static_cast<ExitCode>(code_of_command));
  }

  void end(ExitCode code) {
    code_ = code;
    loop_.stop();
  }

  [[nodiscard]] run::Outcome verdict_now(const std::string& unrest) const {
    return sites_ ? sites_->verdict_now(setup_.control.judging, unrest)
                  : lab::verdict_of(*lab_, setup_.control.judging, unrest);
  }

  [[nodiscard]] run::Outcome last_verdict() const {
    return verdict_now(interrupted_ ? "Ctrl-C ended the lab" : "");
  }

  bool save_page() {
    if (verb_.html.empty()) return true;
    return write_page(verb_.html, plots::to_html(reported_ ? *reported_ : last_verdict(),
                                                 setup_.labs.front().plan->model.story));
  }

  ExitCode finish_recording() {
    if (lab_->recording() == nullptr) return code_;
    const Result<> written = lab_->recording()->finish(
        {last_verdict(), lab::as_it_ran(*lab_), lab::as_scenario(*lab_), lab_->clients()});
    return written ? code_ : lab_failed(ExitCode::kOwnFailure, written.error());
  }

  const LabVerb& verb_;
  LabSetup setup_;
  live::Loop loop_;
  live::LogLines log_;
  std::optional<sites_lab::SitesLab> sites_;
  std::deque<Cluster> clusters_;
  lab::Lab* lab_ = nullptr;  // the first, once all are open
  std::unique_ptr<live::HttpServer> sites_server_;
  std::optional<sites_lab::SitesControl> sites_control_;
  std::unique_ptr<rest::Proxy> rest_;
  std::optional<StdinWatch> stdin_;
  live::LoopTimer chaos_timer_{loop_}, idle_timer_{loop_};
  std::optional<pid_t> command_;  // while it runs
  std::optional<run::Outcome> reported_;
  bool ends_with_chaos_ = false, interrupted_ = false;
  ExitCode code_ = ExitCode::kAsExpected;
};

}  // namespace

ExitCode run_lab(const LabVerb& verb) {
  Result<LabSetup> setup = lab_setup(verb);
  if (!setup) return lab_failed(ExitCode::kBadInput, setup.error());
  if (!can_write_page(verb.html)) return ExitCode::kBadInput;
  if (verb.detach) {
    const Result<std::optional<int>> parent = detach();
    if (!parent) return lab_failed(ExitCode::kOwnFailure, parent.error());
    if (parent.value()) return static_cast<ExitCode>(*parent.value());
  }
  live::prepare_to_serve();
  return LabSession(verb, std::move(setup).value()).run();
}

}  // namespace logarium::cli
