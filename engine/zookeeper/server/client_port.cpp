#include "engine/zookeeper/server/client_port.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/hash.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::zookeeper {
namespace {

// For a connection to get its session. It also outlives the session timeout by so much.
constexpr Duration kSessionlessTime = seconds(10);

const Call& call_in(const Frame& frame) {
  const Call* call = content_of<Call>(frame);
  ENSURE(call != nullptr);
  return *call;
}

}  // namespace

// ---- connections --------------------------------------------------------------------------------

void ClientPort::accepted(const Scope& scope, const Accepted& input) {
  const std::int32_t limit = scope.setup.max_client_connections;
  const auto alike = [&input](const auto& other) {
    return other.second.listener == kClientListener && other.second.host == input.peer_host;
  };
  if (limit > 0 && input.listener == kClientListener && !input.peer_host.empty() &&
      std::count_if(lines_.begin(), lines_.end(), alike) >= limit) {
    scope.ctx.warn(fmt::format("refused a connection from {}: it has {} already (maxClientCnxns)",
                               input.peer_host, limit));
    return scope.ctx.act(Disconnect{input.connection});
  }
  lines_.emplace(input.connection,
                 Line{input.listener, input.peer_host, scope.ctx.now(), kSessionlessTime});
}

bool ClientPort::release(const Scope& scope, ConnectionId connection) {
  const Line& line = lines_.at(connection);
  const bool allowed =
      line.stage == Stage::kNew && (line.listener == kPeerListener || scope.setup.shared_listener);
  forget(connection);
  return allowed;
}

void ClientPort::forget(ConnectionId connection) {
  const auto line = lines_.extract(connection);
  if (!line || line.mapped().stage != Stage::kOpen) return;
  sessions_.erase(line.mapped().session);
  if (const auto write = line.mapped().last_write; write && tickets_.contains(*write))
    left_writes_[line.mapped().session] = *write;
  data_watches_.remove_all(connection);
  child_watches_.remove_all(connection);
}

void ClientPort::close(const Scope& scope, ConnectionId connection) {
  forget(connection);
  post(scope, {scope.ctx.now(), connection, {}});
}

void ClientPort::on_tick(const Scope& scope) {
  for (auto at = lines_.begin(); at != lines_.end();) {
    const auto& [connection, line] = *at++;
    if (scope.ctx.now() - line.heard > line.silence_max) close(scope, connection);
  }
}

void ClientPort::stop_serving(const Scope& scope) {
  serving_ = false;
  for (auto at = lines_.begin(); at != lines_.end();) {
    const auto& [connection, line] = *at++;
    if (line.stage != Stage::kNew) close(scope, connection);
  }
  tickets_.clear(), left_writes_.clear(), for_leader_.clear(), heard_.clear();
}

void ClientPort::received(const Scope& scope, ConnectionId connection, const Frame& frame) {
  ++received_;
  Line& line = lines_.at(connection);
  line.heard = scope.ctx.now();
  const std::size_t bytes = frame.body->encoded_size(0);
  if (bytes > static_cast<std::size_t>(scope.setup.request_bytes_max)) {
    scope.ctx.warn(
        fmt::format("closing a connection: its request has {} bytes, and jute.maxbuffer "
                    "is {}",
                    bytes, scope.setup.request_bytes_max));
    return close(scope, connection);
  }
  const auto* hello = content_of<ConnectRequest>(frame);
  if (hello != nullptr && line.stage == Stage::kNew) return greet(scope, connection, *hello);
  if (content_of<Call>(frame) == nullptr || line.stage == Stage::kNew) {
    return close(scope, connection);
  }
  line.calls.push_back(frame);
  if (line.stage != Stage::kOpen) return;
  heard_.insert(line.session);
  advance(scope, connection);
}

// ---- sessions -----------------------------------------------------------------------------------

void ClientPort::greet(const Scope& scope, ConnectionId connection, const ConnectRequest& hello) {
  Line& line = lines_.at(connection);
  if (line.listener != kClientListener) {
    scope.ctx.warn("refused a client at the port for servers; clients connect to clientPort");
    return close(scope, connection);
  }
  if (!serving_) return close(scope, connection);
  if (hello.last_seen > scope.history().committed()) {
    scope.ctx.warn(fmt::format("refused a client that has seen zxid {}: this server is at {}",
                               hex_id(hello.last_seen), hex_id(scope.history().committed())));
    return close(scope, connection);
  }
  line.stage = Stage::kOpening;
  line.session = hello.session;
  line.has_read_only = hello.has_read_only;
  const std::int64_t ticket = new_ticket(connection);
  if (hello.session != 0) {
    return for_leader_.push_back(
        Revalidation{ticket, hello.session, hello.password.substr(0, kPasswordBytes + 1)});
  }
  const Duration wish = milliseconds(std::max(hello.timeout_ms, 0));
  const Duration timeout =
      std::min(std::max(wish, scope.setup.shortest_session()), scope.setup.longest_session());
  Request request{.op = Op::kCreateSession,
                  .version = static_cast<std::int32_t>(timeout.whole_ms())};
  while (request.data.size() < kPasswordBytes) {
    request.data += static_cast<char>(scope.ctx.random().next());
  }
  for_leader_.push_back(Transaction{0, std::move(request), scope.setup.id, ticket});
}

void ClientPort::revalidated(const Scope& scope, std::int64_t ticket, bool valid) {
  const std::optional<ConnectionId> connection = redeem(ticket);
  if (!connection || lines_.at(*connection).stage != Stage::kOpening) return;
  open(scope, *connection, valid ? lines_.at(*connection).session : 0);
}

void ClientPort::open(const Scope& scope, ConnectionId connection, SessionId session) {
  Line& line = lines_.at(connection);
  const Session* known = scope.history().tree().session(session);
  if (known == nullptr) {
    respond(scope, connection,
            ConnectResponse{0, 0, std::string(kPasswordBytes, '\0'), line.has_read_only});
    return close(scope, connection);
  }
  if (const auto old = sessions_.find(session); old != sessions_.end()) close(scope, old->second);
  sessions_[session] = connection;
  line.stage = Stage::kOpen;
  line.session = session;
  line.silence_max = known->timeout + kSessionlessTime;
  respond(scope, connection,
          ConnectResponse{static_cast<std::int32_t>(known->timeout.whole_ms()), session,
                          known->password, line.has_read_only});
  advance(scope, connection);
}

// ---- requests -----------------------------------------------------------------------------------

// A write may go to the leader while a read before it waits. That read is answered as soon as the
// write before it is executed, and so cannot see the later one.
void ClientPort::advance(const Scope& scope, ConnectionId connection) {
  Line& line = lines_.at(connection);
  for (; line.seen < line.calls.size(); ++line.seen) {
    const Request& request = call_in(line.calls[line.seen]).request;
    if (!is_write(request)) continue;
    line.last_write = new_ticket(connection);
    for_leader_.push_back(Transaction{line.session, request, scope.setup.id, *line.last_write});
  }
  if (left_writes_.contains(line.session)) return;
  while (!line.calls.empty() && !is_write(call_in(line.calls.front()).request)) {
    Response response = answer(scope, connection, call_in(line.calls.front()).request);
    const bool refused = response.error == Code::kAuthFailed;
    complete(scope, connection, std::move(response));
    if (refused) return close(scope, connection);
  }
}

void ClientPort::complete(const Scope& scope, ConnectionId connection, Response response) {
  Line& line = lines_.at(connection);
  const std::int32_t xid = call_in(line.calls.pop_front()).xid;
  --line.seen;
  respond(scope, connection, Completion{xid, scope.history().committed(), std::move(response)});
}

Response ClientPort::answer(const Scope& scope, ConnectionId connection, const Request& request) {
  const Op op = request.op;
  if (op == Op::kPing) return {op};
  if (op == Op::kReconfig) return {op, Code::kReconfigDisabled};
  if (op == Op::kAuth || op == Op::kSasl) {
    scope.ctx.warn("closing a connection: it wants to authenticate, which is not supported");
    return {op, Code::kAuthFailed};
  }
  if (op == Op::kSetWatches || op == Op::kSetWatches2) {
    return {op, set_watches(scope, connection, request.watches.value_or(WatchList{}))};
  }
  if (op == Op::kCheckWatches || op == Op::kRemoveWatches) {
    return {op, find_watches(connection, request)};
  }
  Response response = read_tree(scope.history().tree(), lines_.at(connection).session, request);
  if (response.error == Code::kUnimplemented) {
    const Op unknown = request.ops.empty() ? op : request.ops.back().op;
    scope.ctx.warn(fmt::format("operation {} is not supported", to_string(unknown)));
  }
  const bool awaited = op == Op::kExists && response.error == Code::kNoNode;
  if (request.watch && (response.ok() || awaited)) {
    if (op == Op::kExists || op == Op::kGetData) data_watches_.add(connection, request.path);
    if (op == Op::kGetChildren || op == Op::kGetChildren2) {
      child_watches_.add(connection, request.path);
    }
  }
  return response;
}

Executed ClientPort::commit_next(const Scope& scope) {
  const LogEntry* entry = scope.history().next_through(scope.history().last());
  ENSURE(entry != nullptr);
  scope.ctx.note(note::ZooKeeperCommitted{static_cast<std::uint64_t>(entry->zxid),
                                          static_cast<std::uint64_t>(scope.history().committed()),
                                          hash_bytes(entry->transaction.view())});
  Executed done = scope.store.commit_next(scope.setup);
  for (const WatchEvent& change : done.changes) fire(scope, change);
  const Transaction& transaction = done.transaction;
  const Op op = transaction.request.op;
  const std::optional<ConnectionId> connection =
      transaction.origin == scope.setup.id ? redeem(transaction.ticket) : std::nullopt;
  if (connection && lines_.at(*connection).stage == Stage::kOpening) {
    open(scope, *connection, done.session);
  } else if (connection && transaction.refusal != Code::kOk) {
    close(scope, *connection);
  } else if (connection) {
    complete(scope, *connection, std::move(done.response));
    op == Op::kCloseSession ? close(scope, *connection) : advance(scope, *connection);
  }
  const auto ended = sessions_.find(done.session);
  if (op == Op::kCloseSession && ended != sessions_.end()) close(scope, ended->second);
  const auto left = left_writes_.find(transaction.session);
  if (left != left_writes_.end() && !tickets_.contains(left->second)) {
    left_writes_.erase(left);
    if (sessions_.contains(transaction.session)) advance(scope, sessions_.at(transaction.session));
  }
  return done;
}

std::int64_t ClientPort::new_ticket(ConnectionId connection) {
  tickets_.emplace(next_ticket_, connection);
  return next_ticket_++;
}

std::optional<ConnectionId> ClientPort::redeem(std::int64_t ticket) {
  const auto found = tickets_.extract(ticket);
  return found && has(found.mapped()) ? std::optional(found.mapped()) : std::nullopt;
}

std::optional<ForLeader> ClientPort::next_for_leader() {
  if (for_leader_.empty()) return std::nullopt;
  return for_leader_.pop_front();
}

// ---- watches ------------------------------------------------------------------------------------

void ClientPort::fire(const Scope& scope, const WatchEvent& change) {
  std::set<ConnectionId> watchers;
  if (change.type != EventType::kChildrenChanged) data_watches_.fire(change.path, watchers);
  if (change.type == EventType::kChildrenChanged || change.type == EventType::kDeleted) {
    child_watches_.fire(change.path, watchers);
  }
  for (const ConnectionId connection : watchers) respond(scope, connection, change);
}

Code ClientPort::set_watches(const Scope& scope, ConnectionId connection, const WatchList& list) {
  const DataTree& tree = scope.history().tree();
  const auto restore = [&](const std::string& path, Watches& watches, Zxid Stat::*changed,
                           EventType change) {
    const Znode* znode = tree.find(path);
    if (znode != nullptr && znode->stat.*changed <= list.seen) return watches.add(connection, path);
    respond(scope, connection, WatchEvent{znode == nullptr ? EventType::kDeleted : change, path});
  };
  for (const std::string& path : list.data) {
    restore(path, data_watches_, &Stat::mzxid, EventType::kDataChanged);
  }
  for (const std::string& path : list.exist) {
    if (tree.find(path) == nullptr) {
      data_watches_.add(connection, path);
    } else {
      respond(scope, connection, WatchEvent{EventType::kCreated, path});
    }
  }
  for (const std::string& path : list.child) {
    restore(path, child_watches_, &Stat::pzxid, EventType::kChildrenChanged);
  }
  return list.persistent.empty() && list.recursive.empty() ? Code::kOk : Code::kUnimplemented;
}

Code ClientPort::find_watches(ConnectionId connection, const Request& request) {
  constexpr std::int32_t kChild = 1, kData = 2, kAny = 3;
  bool found = false;
  for (const auto& [type, watches] :
       {std::pair(kChild, &child_watches_), {kData, &data_watches_}}) {
    if (request.version != type && request.version != kAny) continue;
    found = found || watches->has(connection, request.path);
    if (request.op == Op::kRemoveWatches) watches->remove(connection, request.path);
  }
  return found ? Code::kOk : Code::kNoWatcher;
}

// ---- responses ----------------------------------------------------------------------------------

void ClientPort::respond(const Scope& scope, ConnectionId connection, Packet::Content content) {
  ++sent_;
  Frame frame = frame_of(std::move(content), Message::Direction::kResponse);
  const auto bytes = static_cast<std::int64_t>(frame.body->encoded_size(0));
  const Instant now = scope.ctx.now();
  const Instant begin = outbox_.empty() ? now : std::max(now, outbox_.back().due);
  post(scope, {begin + scope.setup.response_cost + scope.setup.response_byte_cost * bytes,
               connection, std::move(frame)});
}

void ClientPort::post(const Scope& scope, Outgoing outgoing) {
  if (!outbox_.empty()) outgoing.due = std::max(outgoing.due, outbox_.back().due);
  outbox_.push_back(std::move(outgoing));
  if (!scope.ctx.timers().armed(response_timer_)) on_response_timer(scope);
}

void ClientPort::on_response_timer(const Scope& scope) {
  while (!outbox_.empty() && outbox_.front().due <= scope.ctx.now()) {
    Outgoing next = outbox_.pop_front();
    if (next.frame.body) {
      scope.ctx.act(Send{next.connection, std::move(next.frame)});
    } else {
      scope.ctx.act(Disconnect{next.connection});
    }
  }
  if (outbox_.empty()) return;
  response_timer_ = scope.ctx.timers().arm(outbox_.front().due, cookie_of(ServerTimer::kResponse));
}

std::size_t ClientPort::unanswered(ConnectionId connection) const {
  const auto line = lines_.find(connection);
  return line == lines_.end() ? 0 : line->second.calls.size();
}

ServerCounts ClientPort::counts() const {
  ServerCounts counts{received_, sent_};
  counts.watches = std::ssize(data_watches_.all()) + std::ssize(child_watches_.all());
  for (const auto& [connection, line] : lines_) {
    if (line.listener == kClientListener) ++counts.connections;
    counts.outstanding += std::ssize(line.calls);
  }
  return counts;
}

void ClientPort::describe(StateVisitor& v) const {
  v.open_list("connections", lines_.size());
  for (const auto& [connection, line] : lines_) {
    v.open_struct("");
    visit(v, "connection", connection);
    visit(v, "session", hex_id(line.session));
    visit(v, "heard", line.heard);
    visit(v, "unanswered", line.calls.size());
    v.close();
  }
  v.close();
  visit(v, "data watches", data_watches_.all());
  visit(v, "child watches", child_watches_.all());
  visit(v, "next ticket", next_ticket_);
  visit(v, "delayed responses", outbox_.size());
}

}  // namespace logarium::zookeeper
