#include "sim/scenario/faults/security.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "engine/metadata/image.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/touched.hpp"
#include "engine/security/authorizer.hpp"
#include "sim/scenario/security.hpp"
#include "sim/scenario/watch.hpp"
#include "sim/workload/security_actions.hpp"
#include "sim/world/world.hpp"

namespace logarium::scenario::faults {
namespace {

// Kafka lets one request alter a user only once.
constexpr security::ScramMechanism kScramMechanisms[] = {security::ScramMechanism::kSha512,
                                                         security::ScramMechanism::kSha256};

// The queue of all requests for credentials and ACLs.
constexpr const char* kPermissions = "permissions";

// The real clients of a lab may have created other users and ACLs.
void check_user(const Validation& check, const std::string& user) {
  const bool any = check.names.open() || user == "*";
  if (any && user != kClusterUser && has_users(check.model.cluster.security)) return;
  const std::string problem = user_problem(check.model, user);
  if (!problem.empty()) check.refuse("user", problem);
}

bool is_added(const Model& model, const security::Acl& acl) {
  return std::any_of(model.faults.begin(), model.faults.end(), [&acl](const Fault& fault) {
    const auto* adds = fault.action.as<AddAcl>();
    const std::vector<security::Acl> acls =
        adds ? acls_of(adds->acl) : std::vector<security::Acl>();
    return std::count(acls.begin(), acls.end(), acl) > 0;
  });
}

bool is_removed(const Model& model, const security::Acl& acl) {
  return std::any_of(model.faults.begin(), model.faults.end(), [&acl](const Fault& fault) {
    const auto* removes = fault.action.as<RemoveAcl>();
    const std::vector<security::Acl> acls =
        removes ? acls_of(removes->acl) : std::vector<security::Acl>();
    return std::count(acls.begin(), acls.end(), acl) > 0;
  });
}

std::optional<Schedule::Active> newest_change(const Injection& in, const security::Acl& acl) {
  for (const Schedule::Active& other : in.schedule.others({})) {
    const auto* change = dynamic_cast<const AclChange*>(other.fault);
    if (change != nullptr && std::ranges::count(acls_of(change->acl), acl) > 0) return other;
  }
  return std::nullopt;
}

MessageRef change_of(const std::vector<security::Acl>& acls, bool adds) {
  return adds ? workload::create_acls(acls) : workload::delete_acls(acls);
}

// These requests often queue on their connection, and are denied in a later event.
void add_denied_topics(const Message& response, protocol::TouchedResources& out) {
  using namespace protocol;
  const auto denied = [](const auto& part) {
    return part.error_code == ErrorCode::kTopicAuthorizationFailed;
  };
  if (is<FetchResponse>(response)) {
    for (const auto& one : as<FetchResponse>(response).responses)
      if (std::ranges::any_of(one.partitions, denied)) out.add(one.topic, one.topic_id, {});
  } else if (is<ProduceResponse>(response)) {
    for (const auto& one : as<ProduceResponse>(response).responses)
      if (std::ranges::any_of(one.partition_responses, denied)) out.add(one.name, one.topic_id, {});
  } else if (is<ListOffsetsResponse>(response)) {
    for (const auto& one : as<ListOffsetsResponse>(response).topics)
      if (std::ranges::any_of(one.partitions, denied)) out.add(one.name, kZeroUuid, {});
  } else if (is<MetadataResponse>(response)) {
    for (const auto& one : as<MetadataResponse>(response).topics)
      if (denied(one)) out.add(one.name.value_or(""), one.topic_id, {});
  }
}

// Empty if the event does not show them.
std::vector<std::string> denied_names(security::ResourceType type, std::int16_t api_key,
                                      const world::EventView& event, const Watch& watch) {
  protocol::TouchedResources touched;
  for (const auto& action : event.effects->actions) {
    const auto* send = std::get_if<Send>(&action);
    if (send != nullptr && send->frame.body->api_key() == api_key)
      add_denied_topics(*send->frame.body, touched);
  }
  const auto* received = std::get_if<Received>(event.input);
  if (touched.topics.empty() && received != nullptr && !opened_by_node(received->connection) &&
      received->frame.body->api_key() == api_key)
    touched = protocol::touched_by(*received->frame.body);
  if (type == security::ResourceType::kGroup) return touched.groups;
  if (type == security::ResourceType::kTransactionalId) return touched.transactional_ids;
  if (type != security::ResourceType::kTopic) return {};
  std::vector<std::string> names;
  for (const protocol::TouchedTopic& one : touched.topics) {
    const std::string* name = one.topic.empty() ? watch.name_of(one.id) : &one.topic;
    if (name != nullptr) names.push_back(*name);
  }
  return names;
}

}  // namespace

void RevokeCredentials::validate(const Validation& check) const {
  if (scram_mechanisms(check.model.cluster.security).empty()) {
    check.refuse("",
                 "only SCRAM credentials can be revoked; set \"protocol\" in "
                 "\"cluster.security\" to sasl or sasl-ssl, with a SCRAM \"mechanism\"");
  } else if (user == "*") {
    check.refuse("user", "name one user");
  } else if (const std::string problem = user_problem(check.model, user); !problem.empty()) {
    check.refuse("user", problem);
  }
}

bool RevokeCredentials::apply(Injection& in) const {
  return std::ranges::all_of(kScramMechanisms, [&](security::ScramMechanism mechanism) {
    return in.backend.request(workload::delete_scram_credential({user, mechanism}), kPermissions);
  });
}

void RevokeCredentials::undo(Injection& in) const {
  for (const Schedule::Active& other : in.schedule.others({})) {
    const auto* revoked = dynamic_cast<const RevokeCredentials*>(other.fault);
    if (revoked != nullptr && revoked->user == user) return in.schedule.continues(other);
  }
  for (const security::ScramMechanism mechanism : kScramMechanisms) {
    const SaltedPassword password = salted_password_of(in.backend.secret(), {user, mechanism});
    in.backend.request(
        workload::set_scram_credential({user, mechanism}, password.salt, password.salted),
        kPermissions);
  }
}

// Undoing a change that changed nothing would grant or take away a permission.
void AclChange::check_against_start(const Validation& check, bool present) const {
  check_user(check, acl.user);
  if (!check_acl(acl, check.at, check.findings) || !has_users(check.model.cluster.security)) return;
  const std::vector<security::Acl> at_start = acls_of(check.model);
  for (const security::Acl& one : acls_of(acl)) {
    const bool found = std::count(at_start.begin(), at_start.end(), one) > 0;
    if (present && !found && !is_added(check.model, one)) {
      return check.refuse("",
                          "\"cluster.security.acls\" has no such ACL, so removing it changes "
                          "nothing; to take a permission away, use \"add acl\" with \"deny\"");
    }
    if (!present && found && !is_removed(check.model, one)) {
      return check.refuse("", "the cluster has this ACL from the start");
    }
  }
}

bool AclChange::may_cause(const Note& denial, const std::string& denied) const {
  using protocol::ErrorCode;
  const auto* request = denial.get_if<note::RequestDenied>();
  if (request == nullptr || (!denied.empty() && acl.user != "*" && acl.user != denied))
    return false;
  // A permission for the cluster can stand in for others.
  if (acl.cluster) return true;
  const auto error = static_cast<ErrorCode>(request->error);
  if (error == ErrorCode::kTopicAuthorizationFailed) return !acl.topic.empty();
  if (error == ErrorCode::kGroupAuthorizationFailed) return !acl.group.empty();
  return error != ErrorCode::kTransactionalIdAuthorizationFailed || !acl.transactional_id.empty();
}

bool AclChange::covers(const note::RequestDenied& denial, const world::EventView& event,
                       const Watch& watch) const {
  const protocol::ApiEntry* api = protocol::find_api(static_cast<protocol::ApiKey>(denial.api_key));
  ENSURE(api != nullptr);
  return std::ranges::any_of(acls_of(acl), [&](const security::Acl& one) {
    const auto is_needed = [&one](const protocol::Need& need) {
      // Alone, an ACL that applies decides the opposite of what holds without it.
      security::Acl all = one;
      all.operation = security::Operation::kAll;
      all.permission = security::Permission::kAllow;
      const bool grants = one.permission == all.permission;
      const security::Acl* const acls[] = {&one, grants ? &one : &all};
      return need.resource == one.resource_type &&
             security::allows({}, {one.principal, one.host, need.operation}, acls) == grants;
    };
    const auto is_named = [&](const std::string& name) {
      return acl.prefixed ? name.starts_with(one.resource_name)
                          : one.resource_name == name || one.resource_name == "*";
    };
    const auto names = denied_names(one.resource_type, denial.api_key, event, watch);
    return std::ranges::any_of(api->needs, is_needed) &&
           (names.empty() || std::ranges::any_of(names, is_named));
  });
}

bool AclChange::apply(Injection& in) const {
  const std::vector<security::Acl> at_start = acls_of(in.schedule.model()), acls = acls_of(acl);
  // The real clients of a lab create and delete ACLs, too.
  const std::optional<NodeIndex> controller = in.situation.watch.controller();
  const bool ask = in.open_draws && controller && in.backend.waiting(kPermissions).empty();
  const metadata::ImageRef image = ask ? in.backend.image(*controller) : nullptr;
  const auto exists_without_faults = [&](const security::Acl& one) {
    if (const auto other = newest_change(in, one)) return other->hit->acls_before.contains(one);
    return image != nullptr ? image->acls().find(one) != nullptr
                            : std::ranges::count(at_start, one) > 0;
  };
  for (const security::Acl& one : acls) {
    if (exists_without_faults(one)) in.hit.acls_before.insert(one);
  }
  return in.backend.request(change_of(acls, adds()), kPermissions);
}

void AclChange::undo(Injection& in) const {
  std::vector<security::Acl> acls = acls_of(acl);
  std::erase_if(acls, [&](const security::Acl& one) {
    const std::optional<Schedule::Active> other = newest_change(in, one);
    if (!other) return in.hit.acls_before.contains(one) == adds();
    if (static_cast<const AclChange*>(other->fault)->adds() != adds()) return false;
    const auto opposes = [&](const Schedule::Active& older) {
      const auto* change = dynamic_cast<const AclChange*>(older.fault);
      return change != nullptr && change->adds() != adds() &&
             std::ranges::count(acls_of(change->acl), one) > 0;
    };
    // The other fault has an effect only if the ACL would change without it.
    if (in.hit.acls_before.contains(one) != adds() ||
        std::ranges::any_of(in.schedule.others({}), opposes))
      in.schedule.continues(*other);
    return true;
  });
  if (!acls.empty()) in.backend.request(change_of(acls, !adds()), kPermissions);
}

void TlsFault::validate(const Validation& check) const {
  if (uses_tls(protocol_of(check.model.cluster.security))) return;
  check.refuse("",
               "this fault needs TLS; set \"protocol\" in \"cluster.security\" to ssl, mtls or "
               "sasl-ssl");
}

bool TlsFault::begin(Injection& in, const world::HandshakeFault& fault) const {
  in.hit.handshakes = fault.kind;
  return in.for_each_node([&](NodeIndex node) {
    const std::optional<world::FaultId> id = in.backend.begin(node, fault);
    if (id) in.hit.running.push_back(*id);
    return id.has_value();
  });
}

}  // namespace logarium::scenario::faults
