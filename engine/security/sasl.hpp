#pragma once
// What both ends of SASL share: mechanisms, their settings, and the result of one round.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/node.hpp"
#include "engine/security/jwt.hpp"
#include "engine/security/scram_credential.hpp"

namespace logarium::security {

// Recordings store the numbers.
enum class Mechanism : std::uint8_t { kPlain, kScramSha256, kScramSha512, kOAuthBearer };
// "SCRAM-SHA-256"
[[nodiscard]] std::string_view name_of(Mechanism mechanism);
[[nodiscard]] std::optional<Mechanism> find_mechanism(std::string_view name);
// kUnknown for a mechanism that is not SCRAM.
[[nodiscard]] ScramMechanism scram_of(Mechanism mechanism);

struct Login {
  Mechanism mechanism = Mechanism::kPlain;
  std::string user, password;  // for PLAIN and SCRAM
  // OAUTHBEARER sends this token; if it is empty, a new unsecured one with the claims.
  std::string token;
  UnsecuredClaims claims;
  std::map<std::string, std::string> extensions;  // KIP-342
  std::string entropy;                            // Environment::entropy
};

struct SaslListener {
  // The enabled ones, each with its connections.max.reauth.ms; 0: sessions do not expire.
  std::map<Mechanism, std::int64_t> mechanisms;
  std::int64_t receive_bytes_max = 524'288;  // sasl.server.max.receive.size
  std::int64_t failure_delay_ms = 100;       // connection.failed.authentication.delay.ms
  // A recording leaves out the rest.
  std::map<std::string, std::string> passwords;  // PLAIN's, by user
  TokenRules tokens;
  std::string entropy;
};

inline constexpr std::string_view kRepeatedNonce =
    "a client repeats its SCRAM nonce, as librdkafka before 2.6.1 does; Apache Kafka 4 refuses "
    "such a login";

// What one round came to. It holds no secret.
struct SaslResult {
  enum class Kind : std::uint8_t {
    kFailure,
    kSuccess,
    kContinue,
    kRefusing,  // a failure that the server first sends as a challenge (RFC 7628, section 3.2.2)
  };
  Kind kind = Kind::kFailure;
  std::string message = {};     // of a failure, for the client
  std::string cause = {};       // for the server's log: of a failure, or kRepeatedNonce
  std::string user = {};        // of a server's success
  std::int64_t expires_ms = 0;  // Unix time at which the credential expires; 0: never
};
struct SaslRound {
  SaslResult result;
  std::string token = {};  // to send
};

[[nodiscard]] std::string result_text(const SaslResult& result);
// Any other text is a failure.
[[nodiscard]] SaslResult parse_result(std::string_view text);

// Differs for every round of every node, but can be predicted: see make_nonce().
[[nodiscard]] std::string nonce_seed(StepContext& ctx);
// Printable, and unpredictable to whoever lacks the entropy.
[[nodiscard]] std::string make_nonce(std::string_view entropy, std::string_view seed);

// Runs `play(nonce_seed)`, which returns a SaslRound. A recording keeps its result. A replay gets
// that result and an empty token, and calls nothing.
template <class Play>
SaslRound play_round(StepContext& ctx, const Play& play) {
  const std::string seed = nonce_seed(ctx);
  SaslRound round;
  const std::string text = ctx.conceal([&] {
    round = play(seed);
    return result_text(round.result);
  });
  round.result = parse_result(text);
  return round;
}

// Takes a time that depends on the lengths only.
[[nodiscard]] bool same_secret(std::string_view a, std::string_view b);

}  // namespace logarium::security
