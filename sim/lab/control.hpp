#pragma once
// Control: the routes of a lab's control port (docs/lab.md). A request that has to wait is held,
// and looked at again whenever the lab has changed.

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "engine/live/http_server.hpp"
#include "sim/lab/lab.hpp"
#include "sim/lab/requests.hpp"

namespace logarium::lab {

// Why the request may not be served; empty when it may. Without a token only loopback names are
// answered, and never a web page.
[[nodiscard]] std::optional<live::HttpResponse> denial_of(const live::HttpRequest& request,
                                                          const std::string& token);

class Control {
 public:
  static constexpr std::size_t kHeldMax = 1000;
  struct Options {
    std::string token;  // that each request must carry; empty: none
    Judging judging;    // where a request for a verdict says nothing
  };

  // REQUIRES: loop, server and lab outlive it.
  Control(live::Loop& loop, live::HttpServer& server, Lab& lab, Options options);

  // The lab has changed.
  void look_at_held();
  // Heals as the request says, waits for rest, and judges.
  void judge_at_rest(const VerdictRequest& request, std::function<void(const run::Outcome&)> take);
  // When the last request came; now, while one is held.
  [[nodiscard]] std::chrono::steady_clock::time_point last_heard() const;

 private:
  using Ticket = live::HttpServer::Ticket;
  using Reply = std::optional<live::HttpResponse>;  // empty: it is held
  struct Held {
    std::function<bool()> is_ready;
    std::function<void()> finish;  // when it is ready, or its time is over
    std::function<void()> drop = [] {};
    std::unique_ptr<live::LoopTimer> deadline = nullptr;
  };

  void serve(Ticket ticket, const live::HttpRequest& request);
  [[nodiscard]] Reply route(Ticket ticket, const live::HttpRequest& request);
  [[nodiscard]] Reply of_faults(Ticket ticket, const live::HttpRequest& request);
  [[nodiscard]] Reply of_fault(const live::HttpRequest& request, const std::string& id);
  [[nodiscard]] Reply post_faults(Ticket ticket, const std::string& body);
  [[nodiscard]] Reply post_wait(Ticket ticket, const std::string& body);
  [[nodiscard]] Reply post_verdict(Ticket ticket, const std::string& body);
  [[nodiscard]] Reply get_records(const std::string& topic) const;
  void hold(Ticket ticket, Duration at_most, Held held);
  void hold_for_rest(Ticket ticket, VerdictRequest request,
                     std::function<void(const run::Outcome&)> take);
  void finish(Ticket ticket);

  live::Loop& loop_;
  live::HttpServer& server_;
  Lab& lab_;
  Options options_;
  std::map<Ticket, Held> held_;
  std::chrono::steady_clock::time_point last_heard_ = std::chrono::steady_clock::now();
};

}  // namespace logarium::lab
