#pragma once
// The transactions of a recorded run at one instant, in words: for `logarium trace show`.

#include <map>
#include <string>

#include "sim/trace/run_info.hpp"

namespace logarium::cli {

class TransactionsAt {
 public:
  // REQUIRES: both outlive it.
  TransactionsAt(const trace::RunInfo& info, const trace::View& view);

  // A line for each transaction that is open in the log.
  [[nodiscard]] std::string open_in(const trace::PartitionView& partition,
                                    const trace::LogView& log) const;
  // All transactional ids as their coordinators told them last. Empty without any.
  [[nodiscard]] std::string text() const;
  // The same as a list.
  [[nodiscard]] std::string json() const;

 private:
  [[nodiscard]] std::string name_of(TransactionRef ref) const;

  const trace::RunInfo& info_;
  const trace::View& view_;
  std::map<TransactionRef, std::string> names_;  // by the scenario; notes have hashes
  std::map<std::string, const trace::TransactionalIdView*> by_name_;
};

}  // namespace logarium::cli
