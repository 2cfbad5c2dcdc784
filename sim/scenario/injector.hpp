#pragma once
// Driver::Injector: aims, applies and undoes one fault. It is private to the driver.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/driver.hpp"
#include "sim/scenario/faults/schedule.hpp"

namespace logarium::scenario {

// Whether `for`, `until`, an `end` or the return of its site ends the fault.
[[nodiscard]] inline bool has_end(const Fault& fault, const Model& model) {
  const auto ends_it = [&fault](const Fault& other) {
    const auto* end = other.action.as<faults::End>();
    return end != nullptr && end->label == fault.label;
  };
  return fault.lasts || fault.until || fault.site_outage ||
         std::ranges::any_of(model.faults, ends_it);
}

// What one fault acts on: the world, and this driver's schedule.
class Driver::Injector final : public Schedule {
 public:
  Injector(Driver& driver, world::World& world, std::size_t index, Hit& hit)
      : driver_(driver),
        world_(world),
        fault_(driver.plan_->model.faults[index]),
        backend_(world, *driver.roster_, driver.watch_, driver.shutdowns_, driver.commands_, index),
        injection_{backend_, *this, driver.situation(), driver.random_[index], hit, std::nullopt} {
    if (driver.openness_ == Openness::kClosed) return;
    injection_.open_draws =
        Random(driver.plan_->seed).derive(fault_.label, driver.outcomes_[index].fired);
  }

  bool aim() { return fault_.action->aim(injection_); }
  bool apply() {
    // Its own end starts the process, also if a graceful restart is under way.
    if (fault_.action.descriptor().span == Descriptor::Span::kDowntime &&
        has_end(fault_, model())) {
      for (const world::NodeIndex node : injection_.hit.nodes) {
        if (driver_.shutdowns_.to_restart.erase(node) > 0) driver_.shutdowns_.stopping.insert(node);
      }
    }
    if (fault_.site_outage) ++driver_.shutdowns_.site_outages;
    return fault_.action->apply(injection_) || fault_.site_outage;
  }
  void undo(std::size_t realised) {
    ending_ = realised;
    if (fault_.site_outage) {
      --driver_.shutdowns_.site_outages;
      for (const world::NodeIndex node : std::exchange(driver_.shutdowns_.deferred, {})) {
        if (injection_.hit.incarnations.emplace(node, world_.incarnation(node)).second)
          injection_.hit.nodes.push_back(node);
      }
    }
    fault_.action->undo(injection_);
  }
  [[nodiscard]] const std::vector<CommandId>& requests() const { return backend_.requests(); }

  bool end_labelled(const std::string& label) override {
    return driver_.end_those(world_, [&](const Running& running) {
      return driver_.plan_->model.faults[running.fault].label == label;
    });
  }
  bool end_at(const std::vector<world::NodeIndex>& nodes) override {
    return driver_.end_at(world_, nodes);
  }
  bool end_of_type(const Descriptor& type, const std::vector<world::NodeIndex>& nodes) override {
    return driver_.end_those(world_, [&](const Running& running) {
      return &driver_.plan_->model.faults[running.fault].action.descriptor() == &type &&
             std::ranges::all_of(running.hit.nodes, [&nodes](world::NodeIndex node) {
               return std::ranges::count(nodes, node) > 0;
             });
    });
  }
  std::vector<Active> others(std::optional<world::NodeIndex> on) const override {
    std::vector<Active> out;
    for (auto one = driver_.running_.rbegin(); one != driver_.running_.rend(); ++one) {
      const Running& running = one->second;
      if (on && std::ranges::count(running.hit.nodes, *on) == 0) continue;
      const Fault& other = model().faults[running.fault];
      out.push_back({other.action.operator->(), &running.hit, running.fault,
                     running.realised > ending_, has_end(other, model()),
                     driver_.ends_now(world_, running)});
    }
    return out;
  }
  void continues(const Active& other) override {
    if (!other.ends_now) driver_.outcomes_[other.index].continued_other = true;
  }
  const Model& model() const override { return driver_.plan_->model; }
  bool comes_later(world::NodeIndex node) const override {
    const bool joins = driver_.away_.contains(node) && !backend_.has_run(node);
    return (joins || driver_.starts_later(world_, node)) &&
           std::ranges::count(fault_.action->target, target_of(node, *driver_.roster_)) == 0;
  }
  void send_away(const std::vector<world::NodeIndex>& members) override {
    (fault_.lasts ? driver_.on_leave_ : driver_.away_).insert(members.begin(), members.end());
  }
  void bring_back(const std::vector<world::NodeIndex>& members) override {
    for (const world::NodeIndex node : members) {
      driver_.away_.erase(node);
      driver_.on_leave_.erase(node);
    }
  }

 private:
  Driver& driver_;
  world::World& world_;
  const Fault& fault_;
  WorldBackend backend_;
  Injection injection_;
  std::size_t ending_ = 0;  // its index in realised_
};

}  // namespace logarium::scenario
