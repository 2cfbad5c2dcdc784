#pragma once
// HttpServer: HTTP/1.1 on the loop, for a control port. Boost.Beast reads the requests. A request
// may be answered at once or later; its connection carries no other one meanwhile.
//
// What it does not do: routes, access control, TLS.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/live/listener.hpp"

namespace logarium::live {

struct HttpRequest {
  std::string method;
  std::string path;                                        // percent signs are decoded
  std::vector<std::pair<std::string, std::string>> query;  // the same
  std::map<std::string, std::string> headers;              // by their names in lower case
  std::string body;
};

struct HttpResponse {
  int status = 200;
  std::string body;
  std::string content_type = "application/json";
  std::vector<std::pair<std::string, std::string>> headers = {};
};
// {"error": "..."}
[[nodiscard]] HttpResponse http_error(int status, const std::string& message);

class HttpServer {
 public:
  static constexpr std::size_t kBodyBytesMax = std::size_t{1} << 20;
  static constexpr std::size_t kConnectionsMax = 2048;
  // Names a request until it is answered.
  using Ticket = std::uint64_t;
  struct Callbacks {
    std::function<void(Ticket, const HttpRequest&)> on_request;
    // Its client has gone before the answer.
    std::function<void(Ticket)> on_gone;
  };

  // Error: the address cannot be had. REQUIRES: the loop outlives it.
  [[nodiscard]] static Result<std::unique_ptr<HttpServer>> open(Loop& loop, const Endpoint& at);
  HttpServer(Loop& loop, std::unique_ptr<Listener> listener);
  ~HttpServer();

  [[nodiscard]] const Endpoint& endpoint() const { return listener_->endpoint(); }
  void start(Callbacks callbacks);
  // Nothing happens when the client has gone. Calls no callback.
  void answer(Ticket ticket, const HttpResponse& response);

 private:
  class Session;

  Loop& loop_;
  Callbacks callbacks_;
  std::unique_ptr<Listener> listener_;
  std::map<Ticket, std::shared_ptr<Session>> sessions_;
  Ticket next_ = 1;
};

}  // namespace logarium::live
