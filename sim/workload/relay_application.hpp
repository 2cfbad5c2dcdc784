#pragma once
// RelayApplication: makes the calls that its owner instructs it to make, and keeps the History of
// them. A mirror spans two worlds, so its logic cannot live in either (sim/sites).

#include <cstdint>

#include "sim/workload/application.hpp"
#include "sim/workload/history.hpp"

namespace logarium::workload {

class RelayApplication final : public Application {
 public:
  // `application` is 0 for one that sends no records.
  explicit RelayApplication(std::uint16_t application) : application_(application) {}

  void started(const Now&, Calls&) override { has_called_ = false; }
  void ended(const Now& now) override { history_.abandon_open(now.monotonic); }
  void on_answer(const Now& now, CommandId id, const CommandResultRef& result, Calls& out) override;
  void wake(const Now&, Calls&) override {}
  // REQUIRES: the records of a Produce have the next uids as their tags.
  void instructed(const Now& now, const Instruction& instruction, Calls& out) override;
  [[nodiscard]] Instant next_deadline() const override { return kNever; }
  [[nodiscard]] const History* history() const override { return &history_; }
  [[nodiscard]] std::unique_ptr<Application> clone() const override;
  void describe(StateVisitor& v) const override;
  [[nodiscard]] std::uint64_t random_fingerprint() const override { return 0; }

  [[nodiscard]] Uid next_uid() const { return make_uid(application_, history_.begun()); }
  // Since its process started.
  [[nodiscard]] bool has_called() const { return has_called_; }

 private:
  std::uint16_t application_;
  History history_;
  bool has_called_ = false;
};

}  // namespace logarium::workload
