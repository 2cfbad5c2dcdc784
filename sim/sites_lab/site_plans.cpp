#include "sim/sites_lab/site_plans.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/lab/plans.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/process.hpp"

namespace logarium::sites_lab {
namespace {

using scenario::SiteFault;
using Kind = SiteFault::Kind;

// MirrorMaker 2 begins the ids of its own clients with "FROM->TO", and Kafka Connect those of the
// producers at the target with "connector-".
std::vector<std::string> client_ids_at(const std::string& site, const scenario::Mirror& mirror) {
  std::vector<std::string> out = {mirror.from + "->" + mirror.to + '*', mirror.title() + '*'};
  if (site == mirror.to) out.emplace_back("connector-*");
  return out;
}

// A real mirror creates its own topics and the remote ones.
void leave_out_topics_of_mirrors(const scenario::SitesPlan& whole, std::size_t site,
                                 scenario::Model& model) {
  const std::vector<scenario::Topic>& own = whole.model.sites[site].model.topics;
  std::erase_if(model.topics, [&](const scenario::Topic& topic) {
    const auto fills_it = [&](const scenario::Flow& flow) {
      return flow.target == site && flow.to == topic.name && flow.to != flow.from;
    };
    if (topic.name.starts_with("__") || std::ranges::count(own, topic.name, &scenario::Topic::name))
      return false;
    return scenario::is_housekeeping(topic.name) ||
           std::ranges::any_of(whole.layout.flows, fills_it);
  });
}

class Planner {
 public:
  explicit Planner(SitePlans& out) : out_(out), sites_(out.whole.model) {
    for (const scenario::PlanRef& site : out.whole.sites) plans_.push_back(*site);
  }

  Result<> add_faults() {
    std::map<std::string, std::vector<Duration>> fired;  // by label
    for (const SiteFault& fault : sites_.faults) {
      if (const std::string why = only_simulated(fault); !why.empty())
        return Error{fmt::format("\"{}\" works only in the simulator: {}", fault.text(), why)};
      for (const Duration cause : fault.at ? std::vector{Duration{}} : fired[fault.after]) {
        const Duration at = cause + (fault.at ? *fault.at : fault.delay).duration();
        if (at >= out_.whole.chaos) continue;
        fired[fault.label].push_back(at);
        add(fault, at);
      }
    }
    return Ok{};
  }

  Result<> finish() {
    for (std::size_t i = 0; i < plans_.size(); ++i) {
      leave_out_topics_of_mirrors(out_.whole, i, plans_[i].model);
      Result<scenario::Plan> plan = lab::for_lab(plans_[i], lab::OwnClients::kLeftOut);
      if (!plan) return Error{plans_[i].model.name + ": " + plan.error().message};
      out_.labs.push_back(std::make_shared<const scenario::Plan>(std::move(plan).value()));
    }
    return Ok{};
  }

 private:
  [[nodiscard]] std::string only_simulated(const SiteFault& fault) const {
    if (!fault.named("mirror").empty())
      return "the lab does not control a real mirror's process; let the test kill it";
    const auto has_the_label = [&fault](const scenario::Site& site) {
      return std::ranges::count(site.model.faults, fault.after, &scenario::Fault::label) > 0;
    };
    if (fault.after.empty() || std::ranges::none_of(sites_.sites, has_the_label)) return "";
    return "in a lab, \"after\" cannot name the fault of one site; use \"at\"";
  }

  void add(const SiteFault& fault, Duration at) {
    const auto inject = [&](const std::string& site, const scenario::FaultType& type) {
      scenario::Fault& one = plans_[sites_.index_of(site)].model.faults.emplace_back();
      one.label = fault.label;
      one.at = scenario::Number::of(at);
      one.lasts = fault.lasts;
      one.site_outage = fault.kind != Kind::kCut;
      one.action = scenario::Action(type);
    };
    scenario::faults::Crash crash;
    scenario::faults::PowerLoss power_loss;
    crash.target = power_loss.target = {"servers"};
    if (fault.kind == Kind::kCrash) inject(fault.named("site"), crash);
    if (fault.kind == Kind::kPowerLoss) inject(fault.named("site"), power_loss);
    if (fault.kind == Kind::kFailOver)
      out_.failovers.push_back({sites_.index_of(fault.from), sites_.index_of(fault.to), at});
    for (const scenario::Mirror& mirror : sites_.mirrors) {
      if (!fault.cuts(mirror)) continue;
      scenario::faults::Cut cut;
      for (const std::string& id : client_ids_at(mirror.far(), mirror))
        cut.from.push_back("client(" + id + ')');
      cut.to = {"servers"};
      inject(mirror.far(), cut);
    }
  }

  SitePlans& out_;
  const scenario::Sites& sites_;
  std::vector<scenario::Plan> plans_;
};

}  // namespace

Result<SitePlans> plans_of(const scenario::Sites& sites, std::uint64_t seed) {
  SitePlans out{scenario::resolve(sites, seed), {}, {}, {}};
  const scenario::Sites& drawn = out.whole.model;
  out.mirror_clients.resize(drawn.sites.size());
  for (const scenario::Mirror& mirror : drawn.mirrors) {
    for (const std::string& site : {mirror.from, mirror.to}) {
      out.mirror_clients[drawn.index_of(site)].push_back(
          {client_ids_at(site, mirror),
           site == mirror.far() ? std::optional(scenario::link_of(drawn, mirror)) : std::nullopt});
    }
  }
  Planner planner(out);
  Result<> planned = planner.add_faults();
  if (planned) planned = planner.finish();
  if (!planned) return planned.error();
  return out;
}

}  // namespace logarium::sites_lab
