#include "sim/scenario/sites/file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "engine/base/printable.hpp"
#include "sim/scenario/check.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/notices.hpp"
#include "sim/scenario/sites/layout.hpp"
#include "sim/scenario/writer.hpp"

namespace logarium::scenario {
namespace {

bool is_mirror_setting(const Setting& setting) {
  MirrorConfig config;
  return setting.scope == SettingScope::kAny && setting.name != "replication.factor" &&
         Writer(Defaults::kShown).write(bound(config)).find(setting.name) != nullptr;
}

Result<> set_in_mirrors(Sites& sites, const Setting& setting) {
  if (sites.mirrors.empty()) return Error{setting.text + ": the scenario has no mirror"};
  json::Value object = json::Value::object();
  object.put(setting.name, json::Value::of(plain_value(setting.name, setting.value)));
  Findings findings{""};
  for (Mirror& mirror : sites.mirrors) Reader(findings).read(object, bound(mirror.config), "");
  if (findings.problems().empty()) return Ok{};
  return Error{setting.text + ": " + findings.problems().front().message};
}

Result<> set_in_sites(Sites& sites, const Setting& setting) {
  if (setting.name == "sample") return Error{"a scenario with several sites cannot be sampled"};
  std::vector<Error> errors;
  for (Site& site : sites.sites) {
    Model changed = site.model;
    const Result<> applied = apply_setting(changed, setting, SameValue::kFine);
    if (applied) site.model = std::move(changed);
    if (!applied) errors.push_back(applied.error());
  }
  const std::optional<ConfigOwner> owner = owner_of(setting.name);
  const bool of_clients = owner && owner->scope == "client:";
  if (setting.of.empty() && (of_clients || setting.name == "replication.factor")) {
    for (const Mirror& mirror : sites.mirrors) {
      sites.sites[sites.index_of(mirror.to)].model.partial_settings.push_back(fmt::format(
          "{} does not apply to mirror {}; set it in the file", setting.text, mirror.title()));
    }
  }
  if (errors.size() < sites.sites.size()) return Ok{};
  return errors.front();
}

}  // namespace

Model model_of(Sites sites) {
  Model model;
  model.name = sites.name;
  model.story = sites.story;
  model.seed = sites.seed;
  model.expect.verdict = sites.expect.verdict;
  model.sites = std::make_shared<const Sites>(std::move(sites));
  return model;
}

Model read_sites(const json::Value& file, Findings& findings) {
  Sites sites;
  Reader(findings).read(file, bound(sites), "");
  if (findings.problems().empty() && file.find("duration") == nullptr)
    sites.duration = derived_duration(sites.course());
  if (findings.problems().empty()) check(sites, findings);
  return model_of(std::move(sites));
}

std::string write(const Sites& sites) {
  Sites copy = sites;
  return json::to_text(Writer(Defaults::kLeftOut).write(bound(copy)));
}

std::string explain(const Sites& sites) {
  std::string out = fmt::format("{}\n", sites.name);
  if (!sites.story.empty()) out += fmt::format("  {}\n", sites.story);
  std::vector<Model> models = sites.models();
  Layout layout = add_topics(sites, models);
  add_standbys(sites, layout, models);
  out += '\n';
  for (const Flow& flow : layout.flows) {
    out += fmt::format("mirror    {}: {} to {}\n", sites.mirrors[flow.mirror].title(), flow.from,
                       flow.to);
  }
  for (const SiteFault& fault : sites.faults) out += fmt::format("fault     {}\n", fault.text());
  for (const Model& model : models) out += "\nsite " + explain(model);
  return out;
}

std::vector<std::string> mirror_notices(const Sites& sites, const Layout& layout) {
  std::vector<std::string> out;
  for (const Flow& flow : layout.flows) {
    const Mirror& mirror = sites.mirrors[flow.mirror];
    if (mirror.config.keeps_names() || !flow.from.starts_with(mirror.from + '.')) continue;
    out.push_back(printable(fmt::format(
        "since Kafka 4.4, MirrorMaker does not copy {}, which starts with the name of its source; "
        "{} does, like earlier versions",
        flow.from, mirror.title())));
  }
  return out;
}

std::vector<std::string> notices(const Sites& sites) {
  std::vector<Model> models = sites.models();
  std::vector<std::string> out = mirror_notices(sites, add_topics(sites, models));
  for (const Model& model : models) {
    for (const std::string& notice : notices(model)) out.push_back(model.name + ": " + notice);
  }
  return out;
}

std::vector<std::string> rules_switched_off(const Sites& sites) {
  std::vector<std::string> out;
  for (const Site& site : sites.sites) {
    for (std::string& rule : rules_switched_off(site.model)) out.push_back(std::move(rule));
  }
  for (const Mirror& mirror : sites.mirrors)
    out.insert(out.end(), mirror.rules_off.begin(), mirror.rules_off.end());
  return out;
}

Sites with_rules_on(Sites sites) {
  for (Site& site : sites.sites) site.model.rules = {};
  for (Mirror& mirror : sites.mirrors) mirror.rules_off.clear();
  sites.expect.verdict = "pass";
  return sites;
}

Result<Model> with_settings(Sites sites, const std::vector<std::string>& settings, SameValue same) {
  const std::string before = write(sites);
  bool changed = false;
  for (const std::string& text : settings) {
    const Result<Setting> setting = parse_setting(text);
    if (!setting) return setting.error();
    const Result<> applied = is_mirror_setting(setting.value())
                                 ? set_in_mirrors(sites, setting.value())
                                 : set_in_sites(sites, setting.value());
    if (!applied) return applied.error();
    changed = changed || write(sites) != before;
  }
  if (same == SameValue::kRefused && !changed && !settings.empty())
    return Error{settings.back() + ": has no effect: the scenario already has this value"};
  ReadResult again = read(write(sites), sites.name, Naming::kSites);
  if (again.ok()) {
    Sites checked = *again.model.sites;
    for (std::size_t i = 0; i < sites.sites.size(); ++i)
      checked.sites[i].model.partial_settings = sites.sites[i].model.partial_settings;
    return model_of(std::move(checked));
  }
  return Error{fmt::format("{}: {}", fmt::join(settings, ", "), again.problems.front().message)};
}

}  // namespace logarium::scenario
