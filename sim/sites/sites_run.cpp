#include "sim/sites/sites_run.hpp"

#include <fmt/format.h>

#include "engine/base/digest.hpp"
#include "sim/run/patience.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/process.hpp"

namespace logarium::sites {
namespace {

using Kind = scenario::SiteFault::Kind;

void inject(Site& site, const scenario::FaultType& type, const scenario::SiteFault& cause) {
  if (site.run().driver().stage() != scenario::Stage::kChaos) return;
  scenario::Fault fault;
  fault.action = scenario::Action(type);
  fault.lasts = cause.lasts;
  fault.optional = true;
  fault.site_outage = cause.kind != Kind::kCut;
  site.run().driver().add_faults(site.world(), {fault});
}

}  // namespace

SitesRun::SitesRun(const scenario::Sites& model, std::uint64_t seed, const run::RunOptions& options)
    : plan_(scenario::resolve(model, seed)) {
  for (const scenario::PlanRef& site : plan_.sites) sites_.emplace_back(site, options, agenda_);
}

bool SitesRun::start() {
  for (Site& site : sites_) {
    if (site.run_until_ready()) continue;
    conclude(site.name() + " was not ready");
    return false;
  }
  for (std::size_t i = 0; i < plan_.model.mirrors.size(); ++i)
    mirrors_.emplace_back(plan_, i, sites_);
  for (Site& site : sites_) site.run().wait_for("the other sites have not converged");
  agenda_.at(plan_.chaos, [this] { heal(); });
  for (std::size_t i = 0; i < plan_.model.faults.size(); ++i) {
    const std::optional<scenario::Number>& at = plan_.model.faults[i].at;
    if (at) agenda_.at(at->duration(), [this, i] { fire(i); });
  }
  return true;
}

bool SitesRun::step() {
  if (!std::exchange(started_, true)) return start();
  Site* first = nullptr;
  Duration earliest = kForever;
  for (Site& site : sites_) {
    if (site.run().over() || (first != nullptr && site.next_time() >= earliest)) continue;
    first = &site;
    earliest = site.next_time();
  }
  if (first == nullptr) return false;
  if (!ending_ && agenda_.next() < earliest) {
    agenda_.perform_next();
  } else if (first->run().step()) {
    first->report_faults([this](const std::string& label, Duration at) { fired(label, at); });
  } else if (!first->run().driver().healed_at()) {
    conclude("the run of " + first->name() + " has ended");
  } else {
    first->ledger().follow_all(first->run(), first->now());
    ending_ = true;
  }
  return true;
}

void SitesRun::to_end() {
  while (step()) {
  }
}

void SitesRun::conclude(const std::string& why) {
  for (Site& site : sites_) site.run().conclude(why);
}

void SitesRun::fired(const std::string& label, Duration at) {
  for (std::size_t i = 0; i < plan_.model.faults.size() && !label.empty(); ++i) {
    const scenario::SiteFault& fault = plan_.model.faults[i];
    if (fault.after == label) agenda_.at(at + fault.delay.duration(), [this, i] { fire(i); });
  }
}

void SitesRun::fire(std::size_t index) {
  const scenario::SiteFault& fault = plan_.model.faults[index];
  const Duration now = agenda_.now();
  if (now >= plan_.chaos) return;
  triggered_.insert(index);
  const Duration end =
      fault.lasts ? std::min(now + fault.lasts->duration(), plan_.chaos) : plan_.chaos;
  if (fault.kind == Kind::kFailOver) {
    if (!failovers_.apply(fault)) return;
  } else if (fault.kind == Kind::kCut) {
    if (!cut(fault)) return;
  } else {
    take_down(fault, end);
  }
  applied_.insert(index);
  const auto note = [this](const std::string& text) {
    timeline_.push_back({Instant{0} + agenda_.now(), text, run::Happening::Kind::kFault});
  };
  note(fault.text());
  if (fault.kind != Kind::kFailOver)
    agenda_.at(end, [note, &fault] { note("end of " + fault.text()); });
  fired(fault.label, now);
}

void SitesRun::take_down(const scenario::SiteFault& fault, Duration end) {
  const std::string site = fault.named("site");
  for (Mirror& mirror : mirrors_) {
    const scenario::Mirror& model = mirror.worker().model;
    if (model.home() == site || model.title() == fault.named("mirror")) hold(mirror, end);
  }
  if (site.empty()) return;
  scenario::faults::Crash crash;
  scenario::faults::PowerLoss power_loss;
  crash.target = power_loss.target = {"servers"};
  const std::size_t index = plan_.model.index_of(site);
  if (fault.kind == Kind::kCrash) inject(sites_[index], crash, fault);
  if (fault.kind == Kind::kPowerLoss) inject(sites_[index], power_loss, fault);
  outages_.push_back({index, agenda_.now(), end});
}

void SitesRun::hold(Mirror& mirror, Duration end) {
  mirror.hold();
  if (end < plan_.chaos) agenda_.at(end, [&mirror] { mirror.release(); });
}

// Only mirrors have connections between sites.
bool SitesRun::cut(const scenario::SiteFault& fault) {
  bool any = false;
  for (const Mirror& mirror : mirrors_) {
    const scenario::Mirror& model = mirror.worker().model;
    if (!fault.cuts(model)) continue;
    scenario::faults::Cut cut;
    cut.from = {"client(" + model.title() + "-*)"};
    cut.to = {"servers"};
    inject(mirror.far_site(), cut, fault);
    any = true;
  }
  return any;
}

void SitesRun::heal() {
  for (Mirror& mirror : mirrors_) mirror.heal();
  agenda_.after(run::RestWatch::kInterval, [this] { look(); });
}

void SitesRun::look() {
  std::string missing = failovers_.missing();
  for (const Mirror& mirror : mirrors_) {
    if (missing.empty()) missing = mirror.missing();
  }
  for (const Site& site : sites_) {
    const std::string& own = site.run().rest().missing();
    if (missing.empty() && !own.empty()) missing = site.name() + ": " + own;
  }
  // Mirrors stop when the first site ends, so all sites wait equally long.
  Duration patience;
  for (const Site& site : sites_)
    patience =
        std::max(patience, run::patience_of(site.run().world(), site.run().driver().plan().model));
  for (Site& site : sites_) {
    site.run().wait_for(missing);
    site.run().raise_patience(patience);
  }
  agenda_.after(run::RestWatch::kInterval, [this] { look(); });
}

std::uint64_t SitesRun::digest() const {
  Digest all;
  for (const Site& site : sites_) all.add(site.run().world().digest());
  return all.value();
}

std::uint64_t SitesRun::events() const {
  std::uint64_t all = 0;
  for (const Site& site : sites_) all += site.run().world().events();
  return all;
}

std::vector<std::string> SitesRun::idle_faults() const {
  std::vector<std::string> out;
  for (std::size_t i = 0; i < plan_.model.faults.size(); ++i) {
    const scenario::SiteFault& fault = plan_.model.faults[i];
    if (applied_.contains(i) || fault.every) continue;
    out.push_back(fmt::format("fault without effect: {} ({})", fault.text(),
                              !triggered_.contains(i)
                                  ? "its trigger did not come before chaos ended"
                              : fault.kind == Kind::kCut ? "no mirror connects these sites"
                                                         : "no such client was there"));
  }
  return out;
}

}  // namespace logarium::sites
