#pragma once
// Records: what became of every record, by producer and by reader, with names. The columns of each
// row add up (sim/history/accounting.hpp).

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/accounting.hpp"

namespace logarium::run {

class Run;
struct Evidence;
struct Outcome;

struct Records {
  struct Producer {
    std::string client;
    history::Writer sent;
    history::WriterAccount stored;
  };
  struct Consumer {
    history::Reader reader;
    history::ReaderAccount account;
    std::string first_skip;  // "orders-1 at offset 0"
  };
  std::vector<Producer> producers;  // by client and topic
  std::vector<Consumer> consumers;  // by reader and topic
  std::string size_limits;          // what caused MESSAGE_TOO_LARGE

  // Of the producers' acknowledged records.
  [[nodiscard]] std::int64_t lost() const {
    std::int64_t sum = 0;
    for (const Producer& one : producers) sum += one.stored.lost;
    return sum;
  }
};

// "offset out of range"
[[nodiscard]] std::string_view to_string(history::Skip reason);

// Sets `outcome.records`. Adds a violation where the sums differ from what the clients say, where a
// lost record has no explanation, and where a real client broke what idempotence promises.
// REQUIRES: the outcome has the checkers' findings and the names of topics.
void account_for_records(Outcome& outcome, const Run& run, const Evidence& evidence);

}  // namespace logarium::run
