#include "sim/scenario/security.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/security/scram_keys.hpp"
#include "sim/scenario/clients.hpp"

namespace logarium::scenario {
namespace {

using security::ResourceType;
using security::ScramMechanism;

constexpr std::string_view kLoginModules = "org.apache.kafka.common.security";

std::string derived(std::string_view secret, std::string_view purpose, std::string_view user) {
  const std::string bytes =
      security::scram_hmac(ScramMechanism::kSha256, secret, fmt::format("{} {}", purpose, user));
  std::string text;
  for (const char byte : bytes.substr(0, 16)) {
    text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  }
  return text;
}

// Without the closing semicolon.
std::string jaas_line(MechanismKind mechanism, std::string_view user, std::string_view secret) {
  if (mechanism == MechanismKind::kOauthbearer) {
    return fmt::format(R"({}.oauthbearer.OAuthBearerLoginModule required {}="{}")", kLoginModules,
                       "unsecuredLoginStringClaim_sub", user);
  }
  const bool plain = mechanism == MechanismKind::kPlain;
  return fmt::format(R"({}.{}LoginModule required username="{}" password="{}")", kLoginModules,
                     plain ? "plain.Plain" : "scram.Scram", user, password_of(secret, user));
}

// Servers always use PLAIN among themselves, so that they need no metadata to authenticate.
Properties sasl_properties(const Model& model, const std::string& listener,
                           std::string_view secret) {
  const Security& settings = model.cluster.security;
  const auto key = [&listener](std::string_view mechanism) {
    std::string name = fmt::format("listener.name.{}.{}.sasl.jaas.config", listener, mechanism);
    for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return name;
  };
  std::vector<std::string> plain_users;
  if (settings.mechanism == MechanismKind::kPlain) plain_users = users_of(model);
  plain_users.emplace_back(kClusterUser);
  std::string plain = jaas_line(MechanismKind::kPlain, kClusterUser, secret);
  for (const std::string& user : plain_users) {
    plain += fmt::format(R"( user_{}="{}")", user, password_of(secret, user));
  }
  Properties out = {
      {"sasl.enabled.mechanisms", "PLAIN"},
      {"sasl.mechanism.inter.broker.protocol", "PLAIN"},
      {"sasl.mechanism.controller.protocol", "PLAIN"},
      {"connections.max.reauth.ms", std::to_string(settings.reauthenticate.duration().whole_ms())},
      {key("PLAIN"), plain + ';'}};
  const auto enable = [&](MechanismKind mechanism) {
    out["sasl.enabled.mechanisms"] += fmt::format(",{}", mechanism_name(mechanism));
    out[key(mechanism_name(mechanism))] = jaas_line(mechanism, kClusterUser, secret) + ';';
  };
  if (settings.mechanism == MechanismKind::kOauthbearer) enable(MechanismKind::kOauthbearer);
  if (!scram_mechanisms(settings).empty()) {
    enable(MechanismKind::kScramSha256);
    enable(MechanismKind::kScramSha512);
  }
  return out;
}

security::Environment environment_of(std::string_view secret) {
  return {.entropy = derived(secret, "entropy", "")};
}

}  // namespace

security::Protocol protocol_of(const Security& settings) {
  switch (settings.protocol) {
    case SecurityKind::kPlaintext:
      break;
    case SecurityKind::kSsl:
    case SecurityKind::kMtls:
      return security::Protocol::kSsl;
    case SecurityKind::kSasl:
      return security::Protocol::kSaslPlaintext;
    case SecurityKind::kSaslSsl:
      return security::Protocol::kSaslSsl;
  }
  return security::Protocol::kPlaintext;
}

bool has_users(const Security& settings) {
  return settings.protocol == SecurityKind::kMtls || uses_sasl(protocol_of(settings));
}

std::vector<ScramMechanism> scram_mechanisms(const Security& settings) {
  const bool scram = settings.mechanism == MechanismKind::kScramSha256 ||
                     settings.mechanism == MechanismKind::kScramSha512;
  if (!scram || !uses_sasl(protocol_of(settings))) return {};
  return {ScramMechanism::kSha256, ScramMechanism::kSha512};
}

std::string user_of(const Client& client) {
  return client.user.empty() ? client_name(client) : client.user;
}

std::vector<std::string> users_of(const Model& model) {
  std::vector<std::string> users;
  const auto add = [&users](std::string user) {
    if (std::count(users.begin(), users.end(), user) == 0) users.push_back(std::move(user));
  };
  for (const std::string& user : model.cluster.security.users) add(user);
  for (const Client& client : model.clients) add(user_of(client));
  if (model.fuzzers > 0) add(std::string(kFuzzerName));
  return users;
}

std::vector<security::Acl> acls_of(const AclEntry& entry) {
  const std::pair<ResourceType, std::string> resources[] = {
      {ResourceType::kTopic, entry.topic},
      {ResourceType::kGroup, entry.group},
      {ResourceType::kTransactionalId, entry.transactional_id},
      {ResourceType::kCluster, entry.cluster ? std::string(security::kClusterResource) : ""}};
  std::vector<security::Acl> out;
  for (const auto& [type, name] : resources) {
    if (name.empty()) continue;
    const bool prefixed = entry.prefixed && type != ResourceType::kCluster;
    security::Acl acl{type, name,
                      prefixed ? security::PatternType::kPrefixed : security::PatternType::kLiteral,
                      "User:" + entry.user};
    for (const auto* operations : {&entry.allow, &entry.deny}) {
      using security::Permission;
      acl.permission = operations == &entry.allow ? Permission::kAllow : Permission::kDeny;
      for (const std::string& operation : *operations) {
        acl.operation = operation_named(operation);
        out.push_back(acl);
      }
    }
  }
  return out;
}

std::vector<security::Acl> acls_of(const Model& model) {
  std::vector<AclEntry> entries = model.cluster.security.acls;
  if (entries.empty()) {
    for (const std::string& user : users_of(model)) {
      entries.push_back({user, {"all"}, {}, "*", "*", "*", true});
    }
  }
  std::vector<security::Acl> out;
  for (const AclEntry& entry : entries) {
    for (security::Acl& acl : acls_of(entry)) out.push_back(std::move(acl));
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::string password_of(std::string_view secret, std::string_view user) {
  return derived(secret, "password", user);
}

SaltedPassword salted_password_of(std::string_view secret, const security::ScramUser& user) {
  const std::string salt = derived(secret, "salt", user.name);
  return {salt, security::salted_password(user.mechanism, password_of(secret, user.name), salt,
                                          security::kScramIterationsMin)};
}

std::shared_ptr<const security::ServerSecurity> server_security(const Model& model,
                                                                const std::string& listener,
                                                                std::string_view secret) {
  const Security& settings = model.cluster.security;
  if (!has_users(settings)) return nullptr;
  const security::Protocol protocol = protocol_of(settings);
  Properties properties;
  if (uses_sasl(protocol)) properties = sasl_properties(model, listener, secret);
  if (!model.cluster.has_zookeeper()) {
    properties["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  }
  properties["super.users"] = fmt::format("User:{}", kClusterUser);
  Result<security::ServerSecurity> read = security::read_server_security(
      properties, {{{listener, protocol}}, listener, listener}, environment_of(secret));
  ENSURE(read.ok());
  auto out = std::make_shared<security::ServerSecurity>(std::move(read).value());
  out->bootstrap.acls = acls_of(model);
  for (const std::string& name : users_of(model)) {
    for (const ScramMechanism mechanism : scram_mechanisms(settings)) {
      const SaltedPassword password = salted_password_of(secret, {name, mechanism});
      out->bootstrap.credentials[{name, mechanism}] = security::scram_credential(
          mechanism, password.salted, password.salt, security::kScramIterationsMin);
    }
  }
  return out;
}

std::shared_ptr<const security::Login> login_of(const Security& settings, std::string_view user,
                                                std::string_view secret) {
  if (!uses_sasl(protocol_of(settings))) return nullptr;
  const MechanismKind mechanism = user == kClusterUser ? MechanismKind::kPlain : settings.mechanism;
  const auto login =
      security::read_login({{"sasl.mechanism", std::string(mechanism_name(mechanism))},
                            {"sasl.jaas.config", jaas_line(mechanism, user, secret) + ';'}},
                           environment_of(secret));
  ENSURE(login.ok());
  return login.value();
}

}  // namespace logarium::scenario
