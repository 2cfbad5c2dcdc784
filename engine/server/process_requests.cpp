// Which machine of a process answers a request.

#include <utility>

#include "engine/base/note_cluster.hpp"
#include "engine/protocol/enveloping.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/protocol/messages/add_offsets_to_txn.hpp"
#include "engine/protocol/messages/envelope.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/server/process.hpp"

namespace logarium::server {

using protocol::ApiOwner;

bool Process::listens(std::uint16_t listener) const {
  if (listener >= setup_->listeners.size()) return false;
  const bool to_controller = setup_->listeners[listener].serves.controller;
  if (to_controller && setup_->roles.controller) return true;
  return plane_->serves();
}

// What the listener serves at which the request came; a machine of this process may ask anything.
Roles Process::roles_for(const rpc::Request& request) const {
  if (request.connection == ConnectionId{}) return setup_->roles;
  if (request.listener >= setup_->listeners.size()) return {};
  const Roles serves = setup_->listeners[request.listener].serves;
  return {serves.broker && setup_->roles.broker, serves.controller && setup_->roles.controller,
          setup_->roles.zookeeper};
}

ApiOwner Process::owner_for(const rpc::Request& request) const {
  const auto key = static_cast<protocol::ApiKey>(request.body->api_key());
  const protocol::ApiEntry* api = protocol::find_api(key);
  if (api == nullptr || !serves_version(*api, request.api_version)) return ApiOwner::kNobody;
  const Roles roles = roles_for(request);
  const ApiOwner owner = owner_of(*api, roles);
  if (identified_) return plane_->owner_for(request, *api, roles, owner);
  const bool any_time = owner == ApiOwner::kHandlers || owner == ApiOwner::kMetadata;
  return any_time ? owner : ApiOwner::kNobody;
}

HandlerContext Process::context_for(const rpc::Request& request) const {
  const bool named = request.connection != ConnectionId{} || setup_->listeners.size() == 1;
  return {.setup = *setup_,
          .image = image_,
          .controller = plane_->controller_id(),
          .serves = roles_for(request),
          .listener = named && request.listener < setup_->listeners.size()
                          ? std::string_view(setup_->listeners[request.listener].name)
                          : std::string_view()};
}

// The host wants an error in place of what the handlers would say. Where there is none (acks=0),
// the connection is closed, as Kafka does.
void Process::answer_with_error(rpc::Port& port, const rpc::Request& request) {
  const std::int16_t error = *request.injected_error;
  port.step.note(note::ErrorInjected{request.body->api_key(), error});
  MessageRef response = protocol::error_response(*request.body, request.api_version,
                                                 static_cast<protocol::ErrorCode>(error));
  if (response == nullptr) {
    inbound_.close(port.step, request.id);
  } else {
    port.answer(request.id, std::move(response));
  }
}

const metadata::Quotas* Process::quotas() const {
  return image_ == nullptr || image_->quotas().empty() ? nullptr : &image_->quotas();
}

void Process::handle(rpc::Port& port, rpc::Request& request) {
  if (authenticator_ && authenticator_->intercept(port, request, plane_->loader())) return;
  const ApiOwner owner = owner_for(request);
  if (const metadata::Quotas* in_force = quotas()) {
    if (owner != ApiOwner::kNobody && roles_for(request).broker) {
      client_quotas_.admit(port, *in_force, request);
    }
  }
  if (setup_->security) {
    const HandlerContext own = context_for(request);
    // A combined node's controller has the ACLs before its broker has registered.
    const metadata::ImageRef image =
        !own.image && owner == ApiOwner::kController ? plane_->committed_image() : own.image;
    const HandlerContext context{own.setup, image, own.controller, own.serves, own.listener};
    if (!authorization_.admit(port, context, owner, request)) return;
  }
  if (owner == ApiOwner::kHandlers && protocol::is<protocol::EnvelopeRequest>(*request.body)) {
    open_envelope(port, request);
    return;
  }
  if (request.injected_error && owner != ApiOwner::kNobody) {
    answer_with_error(port, request);
    return;
  }
  switch (owner) {
    case ApiOwner::kNobody:
      port.step.note(note::RequestRefused{request.body->api_key(), request.api_version});
      inbound_.close(port.step, request.id);
      return;
    case ApiOwner::kHandlers:
      warn_of_stray_sasl(port, request, *setup_);
      port.answer(request.id, answer(context_for(request), request));
      provide_topics(port, *request.body);
      return;
    case ApiOwner::kMetadata: {
      MetadataAnswers::Answer made = metadata_.answer(context_for(request), request);
      if (!made.to_create.empty()) auto_topics_.create(port, request, made.to_create);
      port.answer(request.id, std::move(made.response));
      return;
    }
    case ApiOwner::kQuorum:
    case ApiOwner::kController:
    case ApiOwner::kZooKeeperMode:
      plane_->handle({port, *this}, owner, request);
      return;
    case ApiOwner::kForward:
      forwarder_.forward(port, request);
      return;
    case ApiOwner::kReplicas:
      replicas_->handle(port, request);
      return;
    case ApiOwner::kGroups:
      groups_->handle({port, *replicas_}, request, verifier_);
      return;
    case ApiOwner::kTransactions:
      // A producer without a transactional id needs no coordinator.
      if (protocol::is<protocol::InitProducerIdRequest>(*request.body) &&
          !protocol::as<protocol::InitProducerIdRequest>(request.body).transactional_id) {
        producer_ids_.handle(port, request);
        return;
      }
      transactions_->handle({port, *replicas_}, request, producer_ids_);
      provide_topics(port, *request.body);
      return;
  }
}

// The request in it takes the Envelope's place, and is handled as the client's (KIP-590).
void Process::open_envelope(rpc::Port& port, const rpc::Request& envelope) {
  auto opened = protocol::unwrap_request(*envelope.body);
  if (const auto* error = std::get_if<protocol::ErrorCode>(&opened)) {
    port.answer(envelope.id, protocol::error_response(*envelope.body, 0, *error));
    return;
  }
  auto& [frame, principal, host] = std::get<protocol::Enveloped>(opened);
  inbound_.hold_answer(envelope, rpc::Inbound::Holder::kEnvelope);
  rpc::Request request = envelope;
  request.body = std::move(frame.body);
  request.api_version = frame.api_version;
  request.client_id = std::move(frame.client_id);
  request.caller =
      std::make_shared<const rpc::Caller>(rpc::Caller{std::move(principal), std::move(host)});
  request.forwarded = true;
  handle(port, request);
}

void Process::answer_in_envelope(rpc::Port& port, rpc::Inbound::HeldAnswer held) {
  held.response = protocol::wrap_response(*held.request.body, held.response);
  inbound_.release(port.step, held, rpc::Inbound::Then::kGoOn);
}

// A coordinator's topic is created when somebody first needs it.
void Process::provide_topics(rpc::Port& port, const Message& request) {
  if (!replicas_) return;
  const std::string_view topic = coordinator_topic(request);
  if (topic == txn::kStateTopic) transactions_->provide_topic(port, auto_topics_);
  if (topic == group::kOffsetsTopic || protocol::is<protocol::AddOffsetsToTxnRequest>(request)) {
    groups_->provide_topic(port, auto_topics_);
  }
}

}  // namespace logarium::server
