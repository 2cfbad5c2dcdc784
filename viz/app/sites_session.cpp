#include "viz/app/sites_session.hpp"

#include <deque>
#include <utility>

#include "sim/outcome/sites_outcome.hpp"
#include "sim/playback/growing_run.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/sites/verdict.hpp"

namespace logarium::viz {
namespace {

class SitesSession final : public Session {
 public:
  explicit SitesSession(SiteRuns runs) : runs_(std::move(runs)) {}

  [[nodiscard]] std::shared_ptr<const RunIndex> index() const override {
    return runs_.indexes[shown_];
  }
  [[nodiscard]] const SiteRuns* sites() const override { return &runs_; }
  void show_site(std::size_t site) override { shown_ = site; }
  [[nodiscard]] const std::string& scenario_path() const override { return no_path_; }
  [[nodiscard]] const std::string& run_path() const override { return no_path_; }

 private:
  SiteRuns runs_;
  std::size_t shown_ = 0;
  std::string no_path_;
};

// The panels take the names of faults, clients and configs from a scenario of one cluster. Each
// fault keeps its place in the list, and needs no true trigger for that.
std::string scenario_of_site(const run::Run& run) {
  scenario::Model model = run.plan().model;
  std::erase_if(model.clients,
                [](const auto& client) { return client.part == scenario::ClientPart::kMirror; });
  std::erase_if(model.topics, [](const auto& topic) { return topic.name.starts_with("__"); });
  for (scenario::Fault& fault : model.faults) {
    if (!fault.at && !fault.when && fault.after.empty()) fault.at = scenario::Number::constant(0);
    fault.optional = true;  // so that repetitions may share their label
  }
  for (const scenario::Realised& one : run.driver().realised()) {
    scenario::Fault& fault = model.faults[one.fault];
    if (fault.at) fault.at = scenario::Number::of(one.at);
  }
  return scenario::write(model);
}

}  // namespace

Result<std::unique_ptr<Session>> open_sites(const scenario::Sites& model, std::uint64_t seed,
                                            RunClock::Prints prints) {
  sites::SitesRun run(model, seed);
  std::deque<run::GrowingRun> gatherers;
  for (std::size_t i = 0; i < run.sites().size(); ++i)
    gatherers.emplace_back("").watch(run.run_of(i));
  run.to_end();
  SiteRuns runs{{}, sites::judge(run)};
  for (std::size_t i = 0; i < gatherers.size(); ++i) {
    gatherers[i].set_scenario(scenario_of_site(run.run_of(i)));
    const run::GrowingRun::Published whole = gatherers[i].publish(runs.outcome.sites->sites[i]);
    Result<std::unique_ptr<RunIndex>> index =
        RunIndex::make(whole.source, whole.summary, {}, prints);
    if (!index) return index.error();
    runs.indexes.push_back(std::move(index).value());
  }
  return std::unique_ptr<Session>(std::make_unique<SitesSession>(std::move(runs)));
}

}  // namespace logarium::viz
