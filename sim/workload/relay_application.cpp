#include "sim/workload/relay_application.hpp"

#include "engine/base/state_visitor.hpp"
#include "sim/workload/polled.hpp"
#include "sim/workload/produced.hpp"

namespace logarium::workload {

void RelayApplication::instructed(const Now& now, const Instruction& instruction, Calls& out) {
  has_called_ = true;
  if (instruction.call.command == nullptr) return;
  if (const auto* produce = dynamic_cast<const client::Produce*>(instruction.call.command.get())) {
    for (const client::ProduceRecord& record : produce->records) {
      ENSURE(record.tag == next_uid());
      history_.begin_send(record.tag, now.monotonic);
    }
  }
  out.calls.push_back(instruction.call);
}

void RelayApplication::on_answer(const Now& now, CommandId, const CommandResultRef& result,
                                 Calls&) {
  if (const auto* produced = dynamic_cast<const client::ProduceResult*>(result.get())) {
    remember(*produced, now.monotonic, history_);
  } else if (const auto* polled = dynamic_cast<const client::PollResult*>(result.get())) {
    history_.begin_poll();
    for (const client::PolledBatch& batch : polled->batches)
      remember(batch, now.monotonic, history_);
  }
}

std::unique_ptr<Application> RelayApplication::clone() const {
  return std::make_unique<RelayApplication>(*this);
}

void RelayApplication::describe(StateVisitor& v) const { visit(v, "history", history_); }

}  // namespace logarium::workload
