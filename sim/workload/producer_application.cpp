#include "sim/workload/producer_application.hpp"

#include <algorithm>
#include <typeinfo>

#include "engine/base/state_visitor.hpp"
#include "sim/workload/produced.hpp"
#include "sim/workload/record_value.hpp"

namespace logarium::workload {

using client::ProduceResult;

namespace {

// How long the load takes to make so many records; at most some 70 years.
Duration time_for(const ProducerLoad& load, std::int64_t records) {
  __extension__ using Wide = __int128;
  return {
      static_cast<std::int64_t>(std::min(Wide{load.per.ns} * records / load.rate, Wide{1} << 61))};
}

}  // namespace

ProducerApplication::ProducerApplication(const ProducerLoad& load, Random random)
    : load_(load), random_(random) {
  ENSURE(load_.rate > 0 && load_.per.ns > 0);
  ENSURE(load_.count > 0 && load_.turn >= 0 && load_.turn < load_.count);
  ENSURE(load_.record_bytes >= static_cast<std::int32_t>(kUidBytes));
  ENSURE(load_.records_per_call > 0 && load_.key_count > 0);
  if (load_.keys == ProducerLoad::Keys::kZipf) zipf_.emplace(load_.key_count);
}

void ProducerApplication::started(const Now& now, Calls&) {
  if (!begin_) begin_ = now.monotonic;
  plan_next(now.monotonic);
}

void ProducerApplication::ended(const Now& now) {
  history_.abandon_open(now.monotonic);
  next_at_ = kNever;
}

bool ProducerApplication::stop(const Now&) {
  next_at_ = kNever;
  return true;
}

// Constant: the n-th call of this producer is at begin + (n * count + turn) * calls' spacing.
// Poisson: exponential gaps of the same mean. Time in which the process was down is not made up.
void ProducerApplication::plan_next(Instant now) {
  const std::int64_t per_call = load_.records_per_call;
  if (load_.spacing == ProducerLoad::Spacing::kConstant) {
    const auto at = [&](std::uint64_t slot) {
      const auto turn = static_cast<std::int64_t>(slot) * load_.count + load_.turn + 1;
      return *begin_ + time_for(load_, turn * per_call);
    };
    if (at(slots_) < now) {
      const Duration spacing = time_for(load_, per_call * load_.count);
      const std::int64_t missed = (now - at(slots_)).ns / std::max<std::int64_t>(spacing.ns, 1);
      slots_ += static_cast<std::uint64_t>(missed);
      while (at(slots_) < now) ++slots_;
    }
    next_at_ = at(slots_++);
  } else {
    const Duration mean = time_for(load_, per_call * load_.count);
    next_at_ = now + random_.exponential(mean);
  }
  const bool enough = load_.records_max && counter_ >= *load_.records_max;
  if (enough || next_at_ >= stop_at_) next_at_ = kNever;
}

void ProducerApplication::instructed(const Now& now, const Instruction& instruction, Calls&) {
  if (!instruction.send_for) return;
  stop_at_ = now.monotonic + *instruction.send_for;
  if (next_at_ == kNever) plan_next(now.monotonic);
  if (next_at_ >= stop_at_) next_at_ = kNever;
}

std::optional<Bytes> ProducerApplication::draw_key() {
  std::uint64_t number = 0;
  switch (load_.keys) {
    case ProducerLoad::Keys::kNone:
      return std::nullopt;
    case ProducerLoad::Keys::kUniform:
      number = random_.below(load_.key_count);
      break;
    case ProducerLoad::Keys::kZipf:
      number = zipf_->draw(random_);
      break;
    case ProducerLoad::Keys::kWeighted:
      number = load_.weighted->draw(random_);
      break;
  }
  return key_of(number);
}

void ProducerApplication::send(const Now& now, Calls& out) {
  auto call = std::make_shared<client::Produce>();
  call->topic = load_.topic;
  call->partition = load_.partition;
  std::int64_t count = load_.records_per_call;
  if (load_.records_max) {
    count = std::min(count, static_cast<std::int64_t>(*load_.records_max - counter_));
  }
  for (std::int64_t i = 0; i < count; ++i) {
    const Uid uid = make_uid(load_.application, counter_++);
    history_.begin_send(uid, now.monotonic);
    std::optional<Bytes> key = draw_key();
    const bool deletes = load_.tombstones_ppm > 0 && random_.chance_ppm(load_.tombstones_ppm);
    const auto bytes =
        deletes ? std::nullopt : std::optional(static_cast<std::size_t>(load_.record_bytes));
    call->records.push_back(record_of(uid, std::move(key), bytes, load_.random_bytes));
  }
  out.add(CommandId(next_command_++), std::move(call));
}

void ProducerApplication::wake(const Now& now, Calls& out) {
  if (next_deadline() > now.monotonic) return;
  send(now, out);
  plan_next(now.monotonic);
}

void ProducerApplication::catch_up(const Now& now, std::int64_t records_max, Calls& out) {
  for (std::int64_t sent = 0; next_deadline() <= now.monotonic && sent < records_max;
       sent += load_.records_per_call) {
    send(now, out);
    plan_next(next_at_);
  }
}

std::int64_t ProducerApplication::overdue(Instant now) const {
  if (next_deadline() > now) return 0;
  const Duration behind = std::min({now, load_end_, stop_at_}) - next_at_;
  const std::int64_t records =
      1 + behind.ns / std::max<std::int64_t>(time_for(load_, load_.count).ns, 1);
  return load_.records_max
             ? std::min(records, static_cast<std::int64_t>(*load_.records_max - counter_))
             : records;
}

void ProducerApplication::on_answer(const Now& now, CommandId, const CommandResultRef& result,
                                    Calls&) {
  const CommandResult* given = result.get();
  if (given == nullptr || typeid(*given) != typeid(ProduceResult)) return;
  remember(*static_cast<const ProduceResult*>(given), now.monotonic, history_);
}

std::unique_ptr<Application> ProducerApplication::clone() const {
  return std::make_unique<ProducerApplication>(*this);
}

void ProducerApplication::describe(StateVisitor& v) const {
  visit(v, "history", history_);
  visit(v, "begin", begin_);
  visit(v, "next at", next_at_);
  visit(v, "counter", counter_);
  visit(v, "slots", slots_);
  visit(v, "next command", next_command_);
}

}  // namespace logarium::workload
