#include "sim/kafka/java_clients.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <sstream>

#include "engine/base/printable.hpp"
#include "sim/kafka/child.hpp"
#include "sim/kafka/java_workload.hpp"

namespace logarium::kafka {
namespace {

// The JVM itself may print before it. False when it has ended instead.
bool await_ready(int socket) {
  std::string heard;
  for (char next = 0; !heard.ends_with("ready\n"); heard += next) {
    if (::recv(socket, &next, 1, 0) != 1) return false;
  }
  return true;
}

}  // namespace

Result<std::unique_ptr<JavaClients>> JavaClients::launch(live::Loop& loop,
                                                         const scenario::Plan& plan,
                                                         const Installation& installation,
                                                         const std::string& java) {
  auto self = std::make_unique<JavaClients>();
  Result<std::unique_ptr<Workspace>> workspace = Workspace::make("");
  if (!workspace) return workspace.error();
  self->workspace_ = std::move(workspace).value();
  const std::string& folder = self->workspace_->path();
  std::vector<std::string> command = java_command(java, installation, folder);
  command.push_back(folder + "/Workload.java");
  Result<> written = write_file(command.back(), workload_source());
  if (written) written = write_logging_configs(folder);
  for (Properties& client : java_workload(plan)) {
    command.push_back(fmt::format("{}/client-{}.properties", folder, command.size()));
    if (written) written = write_file(command.back(), properties_text(client));
    self->clients_[client["workload.name"]] = {client["workload.topic"]};
  }
  if (!written) return written.error();
  Result<std::pair<live::OwnedFd, live::OwnedFd>> ends = socket_pair();
  if (!ends) return ends.error();
  auto& [ours, its] = ends.value();
  const Result<int> pid = spawn({.command = command, .log = self->log_path(), .talks = its.get()});
  if (!pid) return pid.error();
  its.reset();
  if (!await_ready(ours.get())) {
    const int code = wait_for(pid.value());
    return Error{"the Java clients, which need a JDK, ended with " +
                 failure_text(code, read_file(self->log_path()))};
  }
  self->pid_ = pid.value();
  ::fcntl(ours.get(), F_SETFL, O_NONBLOCK);
  self->stream_ =
      std::make_unique<Stream>(loop, std::move(ours), [at = self.get()] { at->hear(); });
  return self;
}

JavaClients::~JavaClients() {
  if (pid_ == 0) return;
  ::kill(pid_, SIGKILL);
  static_cast<void>(wait_for(pid_));
}

void JavaClients::hear() {
  heard_ += text_of(stream_->take_all().value_or(Bytes()).view());
  for (std::size_t end = 0; (end = heard_.find('\n')) != std::string::npos;
       heard_.erase(0, end + 1)) {
    std::istringstream words(heard_.substr(0, end));
    std::string what, name, why;
    words >> what >> name;
    const auto found = clients_.find(name);
    if (found == clients_.end()) continue;
    Client& client = found->second;
    client.busy = what == "busy";
    if (client.busy || what == "idle") continue;
    client.ended = true;
    if (what == "failed" && std::getline(words, why))
      failures_.push_back(printable(fmt::format("{} gave up:{}", name, why)));
    words >> client.sent;
    for (std::int16_t code = 0; words >> code;) words >> client.errors[code];
  }
}

std::string JavaClients::unfinished(const lab::Lab& lab) const {
  for (const auto& [name, client] : clients_) {
    if (client.ended) continue;
    if (client.busy) return name + " is still processing records";
    if (!client.topic.empty()) return name + " waits for the outcome of its records";
    const auto known = lab.clients().all().find(name);
    const auto reads = [&known](const history::Reader& reader) {
      return std::ranges::count(reader.clients, known->second.node.value()) > 0;
    };
    if (known == lab.clients().all().end() ||
        std::ranges::none_of(lab.run().history().readers(), reads))
      return name + " has not begun to read";
  }
  return {};
}

void JavaClients::testify(const lab::Lab& lab, history::History& history,
                          run::Evidence& evidence) const {
  evidence.doubts.insert(evidence.doubts.end(), failures_.begin(), failures_.end());
  for (const auto& [name, client] : clients_) {
    if (client.topic.empty() || !client.ended) continue;
    const auto known = lab.clients().all().find(name);
    if (known == lab.clients().all().end()) {
      evidence.doubts.push_back(name + " never reached a broker");
      continue;
    }
    history::Writer& writer =
        history.writer(history.add_writer(known->second.node.value(), client.topic));
    const std::int64_t unsent = std::max<std::int64_t>(client.sent - writer.sent, 0);
    writer.sent += unsent;
    writer.failed += unsent;
    writer.errors = client.errors;
    std::int64_t late = -writer.failed - writer.unknown;
    for (const auto& [error, records] : client.errors) late += records;
    if (late <= 0) continue;
    evidence.remarks.push_back(
        fmt::format("{} records had expired in {} before their acknowledgement came; they count as "
                    "acknowledged and as failed",
                    late, name));
  }
}

}  // namespace logarium::kafka
