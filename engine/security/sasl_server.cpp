#include "engine/security/sasl_server.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "engine/config/value_text.hpp"
#include "engine/security/base64.hpp"
#include "engine/security/sasl_syntax.hpp"
#include "engine/security/scram_keys.hpp"

namespace logarium::security {
namespace {

constexpr std::size_t kLoggedNameBytesMax = 100;

SaslRound sasl_refusal(std::string cause, std::string message = {}) {
  return {{.message = std::move(message), .cause = std::move(cause)}};
}
SaslRound user_refusal(std::string_view cause, std::string_view user, std::string message = {}) {
  return sasl_refusal(fmt::format("{} \"{}\"", cause, user.substr(0, kLoggedNameBytesMax)),
                      std::move(message));
}
SaslRound other_identity(std::string_view user) {
  return user_refusal("another authorization id was requested by user", user,
                      "Authentication failed: Client requested an authorization id that is "
                      "different from username");
}

// RFC 4616: the authorization id, the user and the password, with NUL between them.
SaslRound check_plain(std::string_view token, const SaslListener& listener) {
  if (const auto parts = std::ranges::count(token, '\0') + 1; parts != 3) {
    return sasl_refusal("the message is malformed",
                        fmt::format("Invalid SASL/PLAIN response: expected 3 tokens, got {}",
                                    std::min<std::int64_t>(parts, 4)));
  }
  const std::size_t first = token.find('\0'), last = token.rfind('\0');
  const std::string_view identity = token.substr(0, first), password = token.substr(last + 1);
  const std::string user(token.substr(first + 1, last - first - 1));
  if (user.empty()) {
    return sasl_refusal("no user name", "Authentication failed: username not specified");
  }
  if (password.empty()) {
    return user_refusal("no password for user", user,
                        "Authentication failed: password not specified");
  }
  const auto found = listener.passwords.find(user);
  const bool known = found != listener.passwords.end();
  if (!same_secret(password, known ? std::string_view(found->second) : "") || !known) {
    return user_refusal(known ? "wrong password for user" : "unknown user", user,
                        "Authentication failed: Invalid username or password");
  }
  if (!identity.empty() && identity != user) return other_identity(user);
  return {{.kind = SaslResult::Kind::kSuccess, .user = user}};
}

// From "\1KEY=VALUE\1auth=Bearer TOKEN\1\1".
std::optional<std::string_view> bearer_token(std::string_view pairs) {
  constexpr std::string_view kKey = "\1auth=", kScheme = "bearer ";
  const std::size_t at = pairs.find(kKey);
  if (!pairs.starts_with('\1') || !pairs.ends_with("\1\1") || at == std::string_view::npos) {
    return std::nullopt;
  }
  pairs.remove_prefix(at + kKey.size());
  const std::string_view value = pairs.substr(0, pairs.find('\1'));
  if (lower_case(value.substr(0, kScheme.size())) != kScheme) return std::nullopt;
  return without_blanks(value.substr(kScheme.size()));
}

}  // namespace

SaslRound SaslServer::take(std::string_view token, const Context& context) {
  if (std::cmp_greater(token.size(), context.listener.receive_bytes_max)) {
    return sasl_refusal("the message is longer than sasl.server.max.receive.size");
  }
  if (mechanism_ == Mechanism::kPlain) return check_plain(token, context.listener);
  if (mechanism_ == Mechanism::kOAuthBearer) return bearer(token, context);
  return transcript_.empty() ? scram_first(token, context) : scram_final(token);
}

SaslRound SaslServer::scram_first(std::string_view token, const Context& context) {
  const std::optional<std::string> identity = take_gs2_header(token);
  const std::string_view bare = token;
  const std::optional<std::string_view> name = take_attribute(token, 'n');
  const std::optional<std::string_view> nonce = take_attribute(token, 'r');
  if (!identity || !name || !nonce || nonce->empty()) {
    return sasl_refusal("the first message is malformed, or asks for channel binding");
  }
  for (const std::string_view extension : parts_of(token, ',')) {
    if (lower_case(extension) != "tokenauth=true") continue;
    return sasl_refusal("delegation tokens are not supported",
                        "Authentication failed: delegation tokens are not supported");
  }
  user_ = from_saslname(*name).value_or("");
  if (user_.empty()) return sasl_refusal("the user name is empty, not ASCII, or wrongly escaped");
  const ScramCredential* found = context.credential({user_, scram_of(mechanism_)});
  if (found == nullptr) return user_refusal("no credential for user", user_);
  if (!identity->empty() && *identity != user_) return other_identity(user_);
  credential_ = *found;
  nonce_ = std::string(*nonce) + context.nonce;
  std::string challenge = fmt::format("r={},s={},i={}", nonce_,
                                      to_base64(found->salt, Base64::kStandard), found->iterations);
  transcript_ = fmt::format("{},{},", bare, challenge);
  return {{.kind = SaslResult::Kind::kContinue}, std::move(challenge)};
}

SaslRound SaslServer::scram_final(std::string_view token) const {
  const std::size_t proof_at = token.rfind(",p=");
  std::string_view rest = token;
  const bool bound = take_attribute(rest, 'c').has_value();
  const std::optional<std::string_view> nonce = take_attribute(rest, 'r');
  if (!bound || !nonce || proof_at == std::string_view::npos) {
    return user_refusal("a malformed final message from user", user_);
  }
  // Older librdkafka repeats its own nonce before the whole one. Kafka 3.9 takes that, 4 does not.
  if (!nonce->ends_with(nonce_)) return user_refusal("a wrong nonce from user", user_);
  const ScramMechanism hash = scram_of(mechanism_);
  const std::string transcript = transcript_ + std::string(token.substr(0, proof_at));
  const std::string signature = scram_hmac(hash, credential_.stored_key, transcript);
  const std::string proof = from_base64(token.substr(proof_at + 3), Base64::kStandard).value_or("");
  if (proof.size() != signature.size() ||
      !same_secret(scram_hash(hash, exclusive_or(proof, signature)), credential_.stored_key)) {
    return user_refusal("wrong password for user", user_);
  }
  return {
      {.kind = SaslResult::Kind::kSuccess,
       .cause = *nonce == nonce_ ? "" : std::string(kRepeatedNonce),
       .user = user_},
      "v=" + to_base64(scram_hmac(hash, credential_.server_key, transcript), Base64::kStandard)};
}

SaslRound SaslServer::bearer(std::string_view token, const Context& context) {
  if (!refusal_.empty()) return sasl_refusal("the token was refused", refusal_);
  const std::optional<std::string> identity = take_gs2_header(token);
  const std::optional<std::string_view> jwt = bearer_token(token);
  if (!identity || !jwt) return sasl_refusal("the message is malformed");
  const TokenRules& rules = context.listener.tokens;
  const Result<ValidToken> checked = check_token(*jwt, rules, context.now);
  if (!checked || !checked.value().has_scopes) {
    refusal_ = checked ? fmt::format(R"({{"status":"insufficient_scope", "scope":"[{}]"}})",
                                     fmt::join(rules.required_scopes, ", "))
                       : R"({"status":"invalid_token"})";
    return {{.kind = SaslResult::Kind::kRefusing,
             .cause = checked ? "the token lacks a required scope" : checked.error().message},
            refusal_};
  }
  const ValidToken& valid = checked.value();
  if (!identity->empty() && *identity != valid.user) {
    return user_refusal("another authorization id was requested by user", valid.user,
                        fmt::format("Authentication failed: Client requested an authorization id "
                                    "({}) that is different from the token's principal name ({})",
                                    identity->substr(0, kLoggedNameBytesMax),
                                    valid.user.substr(0, kLoggedNameBytesMax)));
  }
  return {{.kind = SaslResult::Kind::kSuccess,
           .user = valid.user,
           .expires_ms = std::max<std::int64_t>(valid.expires_ms, 1)}};
}

}  // namespace logarium::security
