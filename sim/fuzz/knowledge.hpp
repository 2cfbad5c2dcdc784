#pragma once
// Knowledge: what a fuzzer has learnt from responses, so that most of its requests pass the first
// checks of a handler and reach the state behind them.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/message.hpp"
#include "engine/base/uuid.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::fuzz {

inline constexpr std::int32_t kRecordsPerBatch = 2;

// What a series of requests is about.
struct Subject {
  std::string topic;
  std::int32_t partition = 0;
  std::string group;
  std::string transactional_id;
  std::optional<std::string> instance;  // of a static member
  bool connect = false;                 // its classic group is not one of consumers
  bool transactional = false;           // whether its records are
  bool untimed = false;                 // its records have no timestamps
  std::int32_t first_sequence = 0;      // of a producer without transactions
};

struct KnownProducer {
  std::string transactional_id;
  std::int64_t id = -1;
  std::int64_t epoch = -1;
};

struct Knowledge {
  std::map<std::string, Uuid> topic_ids;
  std::string member;
  std::string other_member;
  std::int64_t generation = -1;  // or the member's epoch
  std::int64_t producer = -1;
  std::int64_t producer_epoch = -1;
  KnownProducer former;       // of an earlier script
  std::int64_t sequence = 0;  // from the subject's first; it does not wrap
  std::int64_t offset = 0;    // of the last record that it wrote
  std::int64_t session = 0;
  std::int64_t session_epoch = 0;

  // Returns the response's first error.
  protocol::ErrorCode learn(const Message& response, std::int16_t version);
  void forget_member();
};

}  // namespace logarium::fuzz
