#include "sim/world/answers.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::world {
namespace {

bool is_among(const std::vector<NodeIndex>& nodes, NodeIndex node) {
  return nodes.empty() || std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

bool meets(const AnswerFault& fault, NodeIndex node, const Exchange& exchange) {
  const Message& message = *exchange.message.body;
  if (message.direction() != Message::Direction::kRequest) return false;
  if (protocol::carried_api_key(message) != fault.api_key) return false;
  if (fault.handled && !has_response(message)) return false;
  return is_among(fault.nodes, node) && is_among(fault.from, exchange.sender);
}

}  // namespace

void Answers::begin_fault(FaultId id, const AnswerFault& fault) {
  ENSURE(fault.error != 0);
  Selection selection = fault.selection;
  // Clients act on this error only in a partition's entry.
  if (!selection.partitions &&
      fault.api_key == static_cast<std::int16_t>(protocol::ApiKey::kFetch) &&
      fault.error == static_cast<std::int16_t>(protocol::ErrorCode::kOffsetOutOfRange))
    selection.partitions.emplace();
  faults_.emplace(id, Running{fault, root_.derive("fault", id.value()),
                              Selector(std::move(selection), fault.ppm, fault.answers_max)});
  unspent_.insert(id);
  any_begun_ = true;
}

std::optional<Answers::Decision> Answers::decide(NodeIndex node, const Exchange& exchange) {
  for (const FaultId id : unspent_) {
    Running& running = faults_.at(id);
    const AnswerFault& fault = running.fault;
    if (exchange.hidden_from(id) || !meets(fault, node, exchange)) continue;
    if (!running.selector.takes(exchange, running.random)) continue;
    if (running.selector.spent()) unspent_.erase(id);
    return Decision{{fault.error, running.selector.selection().partitions}, fault.handled};
  }
  return std::nullopt;
}

std::optional<FaultId> Answers::first_to_take(NodeIndex node, const Exchange& exchange) const {
  for (const FaultId id : unspent_) {
    const Running& running = faults_.at(id);
    if (meets(running.fault, node, exchange) && running.selector.would_take(exchange)) return id;
  }
  return std::nullopt;
}

const Tally* Answers::tally(FaultId id) const {
  const auto found = faults_.find(id);
  return found == faults_.end() ? nullptr : &found->second.selector.tally();
}

void Answers::add_sender(FaultId id, NodeIndex node) {
  const auto found = faults_.find(id);
  if (found != faults_.end()) found->second.fault.from.push_back(node);
}

void Answers::name_topic(Uuid id, const std::string& name) {
  for (auto& [fault, running] : faults_) running.selector.selection().name_topic(id, name);
}

void Answers::Running::describe(StateVisitor& v) const {
  visit(v, "api key", fault.api_key);
  visit(v, "error", fault.error);
  visit(v, "answers", selector.tally().hits);
  visit(v, "random", random.fingerprint());
}

void Answers::describe(StateVisitor& v) const {
  v.open_list("error codes", faults_.size());
  for (const auto& [id, running] : faults_) visit(v, "", running);
  v.close();
}

}  // namespace logarium::world
